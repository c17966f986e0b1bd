//! Revokes certificates for the whole cluster.

use alert_cluster_config::identity::{Issued, normal_serial};
use alert_core::{
    pb::{self, trust_service_server::TrustService},
    state::{Revoked, command::Command, read_revoked},
};
use alert_runtime::backend::AdminError;
use tonic::Request;

use super::Reply;
use crate::{
    errors::{ApiError, ApiResult},
    pipeline::unary::{Api, Operate},
    request::{call::Call, operations, operations::Operation},
};

const SERIAL_DIGITS_MAX: usize = 64;
const ISSUER_BYTES_MAX: usize = 1024;

#[tonic::async_trait]
impl TrustService for Api {
    async fn revoke(&self, request: Request<pb::RevokeCertificateRequest>) -> Reply<pb::RevokedCertificates> {
        self.unary(request).await
    }

    async fn list(&self, request: Request<pb::ListRevocationsRequest>) -> Reply<pb::RevokedCertificates> {
        self.administer(&operations::LIST_REVOCATIONS, request, |admin, _, _| async {
            Ok(listed(admin.enforced_revocations()))
        })
        .await
    }
}

fn listed(revoked: Revoked) -> pb::RevokedCertificates {
    let certificates = revoked.into_iter().map(|(serial, issuer)| pb::RevokedCertificate { serial, issuer }).collect();
    pb::RevokedCertificates { certificates, answer: None }
}

impl Operate for pb::RevokeCertificateRequest {
    const OPERATION: &'static Operation = &operations::REVOKE_CERTIFICATE;
    type Reply = pb::RevokedCertificates;

    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let pb::RevokedCertificate { serial, issuer } = self.certificate.clone().unwrap_or_default();
        let serial = normal_serial(&serial)
            .filter(|serial| serial.len() <= SERIAL_DIGITS_MAX && issuer.len() <= ISSUER_BYTES_MAX);
        let serial =
            serial.ok_or_else(|| ApiError::field("certificate", "MALFORMED", "needs a hexadecimal serial number"))?;
        let issued = Issued { serial, issuer };
        // Either mistake could leave nobody who can undo it.
        if !self.undo {
            if issued.serial == call.peer.certificate_serial {
                return Err(AdminError::Refused(
                    "your own certificate has this serial number; use another operator's".into(),
                )
                .into());
            }
            api.admin().check_unused(&issued).await?;
        }
        let done = api
            .propose(
                call,
                0,
                Command::RevokeCertificate { serial: issued.serial, issuer: issued.issuer, undo: self.undo },
            )
            .await?;
        let revoked = read_revoked(&*api.applied_here(call).await?)?;
        Ok(pb::RevokedCertificates { answer: Some(api.written(call, &done).await?), ..listed(revoked) })
    }
}

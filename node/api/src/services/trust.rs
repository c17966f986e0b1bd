//! Revokes certificates for the whole cluster.

use alert_cluster_config::identity::{Issued, normal_serial};
use alert_core::{
    pb,
    state::{Revoked, command::Command, read_revoked},
};
use alert_runtime::backend::{AdminError, Deadline};

use crate::{
    errors::{ApiError, ApiResult},
    pipeline::{admin::Administer, api::Api, call::Call, unary::Operate},
};

const SERIAL_DIGITS_MAX: usize = 64;
const ISSUER_BYTES_MAX: usize = 1024;

impl Administer for pb::ListRevocationsRequest {
    async fn administer(self, api: &Api, _: Deadline) -> Result<Self::Reply, AdminError> {
        Ok(listed(api.admin().enforced_revocations()))
    }
}

fn listed(revoked: Revoked) -> pb::RevokedCertificates {
    let certificates = revoked.into_iter().map(|(serial, issuer)| pb::RevokedCertificate { serial, issuer }).collect();
    pb::RevokedCertificates { certificates, answer: None }
}

impl Operate for pb::RevokeCertificateRequest {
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

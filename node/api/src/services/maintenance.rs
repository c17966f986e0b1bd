//! Encrypted backups and diagnostics, for operators. Neither exposes alerts.

use alert_core::pb::{self, access_service_server::AccessService, maintenance_service_server::MaintenanceService};
use alert_runtime::backend::{AdminError, MaintenanceBackend};
use tonic::Request;

use super::Reply;
use crate::{pipeline::unary::Api, request::operations};

impl Api {
    fn maintenance_backend(&self) -> Result<&dyn MaintenanceBackend, AdminError> {
        let missing = || AdminError::Refused("this node offers no backups and no diagnostics".into());
        self.maintenance().get().map(|backend| &**backend).ok_or_else(missing)
    }
}

#[tonic::async_trait]
impl MaintenanceService for Api {
    /// The caller learns the session only once the audit record is durable, so no backup is read without one.
    async fn begin_backup(&self, request: Request<pb::BeginBackupRequest>) -> Reply<pb::BeginBackupResponse> {
        self.administer(&operations::BEGIN_BACKUP, request, |_, _, _| async {
            Ok(pb::BeginBackupResponse { session: self.maintenance_backend()?.begin_backup()?, answer: None })
        })
        .await
    }

    async fn await_backup(&self, request: Request<pb::AwaitBackupRequest>) -> Reply<pb::AwaitBackupResponse> {
        self.administer(&operations::AWAIT_BACKUP, request, |_, asked, deadline| async move {
            let index = self.maintenance_backend()?.await_backup(&asked.session, deadline).await?;
            Ok(pb::AwaitBackupResponse { index: index.unwrap_or_default(), answer: None })
        })
        .await
    }

    async fn read_backup(&self, request: Request<pb::ReadBackupRequest>) -> Reply<pb::ReadBackupResponse> {
        self.administer(&operations::READ_BACKUP, request, |_, asked, _| async move {
            let encrypted = self.maintenance_backend()?.read_backup(&asked.session, asked.file, asked.piece).await?;
            Ok(pb::ReadBackupResponse { encrypted, answer: None })
        })
        .await
    }

    async fn end_backup(&self, request: Request<pb::EndBackupRequest>) -> Reply<pb::EndBackupResponse> {
        self.administer(&operations::END_BACKUP, request, |_, asked, _| async move {
            self.maintenance_backend()?.end_backup(&asked.session, asked.stored)?;
            Ok(pb::EndBackupResponse::default())
        })
        .await
    }

    async fn diagnostics(&self, request: Request<pb::DiagnosticsRequest>) -> Reply<pb::DiagnosticsResponse> {
        self.administer(&operations::DIAGNOSTICS, request, |_, _, _| async {
            Ok(self.maintenance_backend()?.diagnostics())
        })
        .await
    }
}

#[tonic::async_trait]
impl AccessService for Api {
    async fn report(&self, request: Request<pb::AccessReportRequest>) -> Reply<pb::AccessReport> {
        self.administer(&operations::ACCESS_REPORT, request, |_, asked, _| async move {
            self.maintenance_backend()?.access_report(asked.with_callers)
        })
        .await
    }
}

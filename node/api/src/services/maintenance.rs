//! Encrypted backups and diagnostics, for operators. Neither exposes alerts.

use alert_core::pb;
use alert_runtime::backend::{AdminError, Deadline, MaintenanceBackend};

use crate::pipeline::{admin::Administer, api::Api};

impl Api {
    fn maintenance_backend(&self) -> Result<&dyn MaintenanceBackend, AdminError> {
        let missing = || AdminError::Refused("this node offers no backups and no diagnostics".into());
        self.maintenance().get().map(|backend| &**backend).ok_or_else(missing)
    }
}

/// The caller learns the session only once the audit record is durable, so no backup is read without one.
impl Administer for pb::BeginBackupRequest {
    async fn administer(self, api: &Api, _: Deadline) -> Result<Self::Reply, AdminError> {
        Ok(pb::BeginBackupResponse { session: api.maintenance_backend()?.begin_backup()?, answer: None })
    }
}

impl Administer for pb::AwaitBackupRequest {
    async fn administer(self, api: &Api, deadline: Deadline) -> Result<Self::Reply, AdminError> {
        let index = api.maintenance_backend()?.await_backup(&self.session, deadline).await?;
        Ok(pb::AwaitBackupResponse { index: index.unwrap_or_default(), answer: None })
    }
}

impl Administer for pb::ReadBackupRequest {
    async fn administer(self, api: &Api, _: Deadline) -> Result<Self::Reply, AdminError> {
        let encrypted = api.maintenance_backend()?.read_backup(&self.session, self.file, self.piece).await?;
        Ok(pb::ReadBackupResponse { encrypted, answer: None })
    }
}

impl Administer for pb::EndBackupRequest {
    async fn administer(self, api: &Api, _: Deadline) -> Result<Self::Reply, AdminError> {
        api.maintenance_backend()?.end_backup(&self.session, self.stored)?;
        Ok(pb::EndBackupResponse::default())
    }
}

impl Administer for pb::DiagnosticsRequest {
    async fn administer(self, api: &Api, _: Deadline) -> Result<Self::Reply, AdminError> {
        Ok(api.maintenance_backend()?.diagnostics())
    }
}

impl Administer for pb::AccessReportRequest {
    async fn administer(self, api: &Api, _: Deadline) -> Result<Self::Reply, AdminError> {
        api.maintenance_backend()?.access_report(self.with_callers)
    }
}

//! Versions and the end of a rolling upgrade, for operators.

use alert_core::pb::{self, upgrade_service_server::UpgradeService};
use tonic::{Request, Response, Status};

use crate::api::{pipeline::unary::Api, request::operations};

#[tonic::async_trait]
impl UpgradeService for Api {
    async fn get_versions(&self, request: Request<pb::GetVersionsRequest>) -> Result<Response<pb::Versions>, Status> {
        self.administer(&operations::GET_VERSIONS, request, |admin, _, _| async { admin.versions() }).await
    }

    async fn finalise_upgrade(
        &self,
        request: Request<pb::FinaliseUpgradeRequest>,
    ) -> Result<Response<pb::FinaliseUpgradeResponse>, Status> {
        self.administer(&operations::FINALISE_UPGRADE, request, |admin, _, deadline| admin.finalise_upgrade(deadline))
            .await
    }
}

//! Versions and the end of a rolling upgrade, for operators.

use alert_core::pb::{self, upgrade_service_server::UpgradeService};
use tonic::Request;

use super::Reply;
use crate::{pipeline::unary::Api, request::operations};

#[tonic::async_trait]
impl UpgradeService for Api {
    async fn get_versions(&self, request: Request<pb::GetVersionsRequest>) -> Reply<pb::Versions> {
        self.administer(&operations::GET_VERSIONS, request, |admin, _, _| async { admin.versions() }).await
    }

    async fn finalise_upgrade(
        &self,
        request: Request<pb::FinaliseUpgradeRequest>,
    ) -> Reply<pb::FinaliseUpgradeResponse> {
        self.administer(&operations::FINALISE_UPGRADE, request, |admin, _, deadline| admin.finalise_upgrade(deadline))
            .await
    }
}

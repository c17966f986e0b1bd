//! The acceptance of a possible loss of writes, after a restore or recovery.

use alert_core::pb::{self, recovery_service_server::RecoveryService};
use tonic::Request;

use super::Reply;
use crate::{pipeline::unary::Api, request::operations};

#[tonic::async_trait]
impl RecoveryService for Api {
    async fn accept_loss(&self, request: Request<pb::AcceptLossRequest>) -> Reply<pb::AcceptLossResponse> {
        self.administer(&operations::ACCEPT_LOSS, request, |admin, asked, deadline| {
            admin.accept_loss(asked.loss, deadline)
        })
        .await
    }
}

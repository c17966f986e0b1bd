//! The possible loss of writes after a restore or recovery: in search results, and its acceptance by an operator.

use alert_core::{
    alert::time::from_ms,
    pb::{
        recovery_service_server::RecoveryService,
        {self},
    },
    state::read_loss,
};
use tonic::Request;

use super::Reply;
use crate::api::{
    errors::ApiResult,
    pipeline::{read::Reading, unary::Api},
    request::operations,
};

#[tonic::async_trait]
impl RecoveryService for Api {
    async fn accept_loss(&self, request: Request<pb::AcceptLossRequest>) -> Reply<pb::AcceptLossResponse> {
        self.administer(&operations::ACCEPT_LOSS, request, |admin, asked, deadline| {
            admin.accept_loss(asked.loss, deadline)
        })
        .await
    }
}

/// A result without candidates that makes a search incomplete, while a loss has not been accepted.
pub(super) fn possible_loss(reading: &Reading) -> ApiResult<Option<pb::SourceAnswer>> {
    Ok(read_loss(&*reading.handle.view)?.map(|loss| pb::SourceAnswer {
        source: reading.rules.own_source().into(),
        as_of: Some(from_ms(loss.from_ms)),
        status: pb::SourceStatus::Stale as i32,
        reason: loss.to_string(),
        ..Default::default()
    }))
}

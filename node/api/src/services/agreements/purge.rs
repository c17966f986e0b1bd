//! A partner's side of the end of an agreement: the order to purge, and the proof.

use alert_core::{
    pb,
    state::{
        command::Command,
        exchange::{ExchangeCommand, may_hold_copy, read_copies},
        purge_order, read_agreement,
    },
};
use alert_runtime::backend::Level;
use prost::Message;

use super::checked_proof;
use crate::{
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::{api::Api, call::Call, read::Reading, unary::Operate},
};

pub fn own_agreement(reading: &Reading) -> ApiResult<&pb::Agreement> {
    reading.agreement.as_deref().ok_or_else(|| ApiError::plain(ErrorCode::AgreementUnknown))
}

/// The encoded proof of a request.
pub fn required_proof(proof: Option<&pb::PurgeProof>) -> ApiResult<Vec<u8>> {
    let proof = checked_proof("proof", &proof.cloned().unwrap_or_default())?;
    for (field, text) in [("proof.statement", &proof.statement), ("proof.stated_by", &proof.stated_by)] {
        if text.trim().is_empty() {
            return Err(ApiError::field(field, "REQUIRED", "a proof of purge needs a statement and its author"));
        }
    }
    Ok(proof.encode_to_vec())
}

/// The order for the calling system: the agreement has ended, or the system has lost its right to its copies.
fn order(reading: &Reading, agreement: &pb::Agreement) -> ApiResult<Option<pb::PurgeOrder>> {
    let caller = reading.viewer.caller();
    if may_hold_copy(caller, agreement, &reading.rules) {
        return Ok(None);
    }
    let own = read_copies(&*reading.handle.view, agreement)?.into_iter().find(|copy| copy.holder == *caller);
    Ok(purge_order(agreement, reading.now_ms).or(own.map(|copy| copy.order(agreement, reading.now_ms))))
}

fn response(
    answer: pb::AnswerContext,
    agreement: &pb::Agreement,
    reading: &Reading,
) -> ApiResult<pb::PurgeOrderResponse> {
    Ok(pb::PurgeOrderResponse { answer: Some(answer), state: agreement.state, order: order(reading, agreement)? })
}

impl Operate for pb::GetPurgeOrderRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let reading = api.reading_at(call, Level::Linearizable).await?;
        let agreement = own_agreement(&reading)?;
        response(api.disclose(call, &reading, Vec::new()).await?, agreement, &reading)
    }
}

impl Operate for pb::ConfirmPurgeRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let proof = required_proof(self.proof.as_ref())?;
        let reading = api.reading_at(call, Level::Linearizable).await?;
        let agreement = own_agreement(&reading)?;
        let id = agreement.id.clone();
        let command = if order(&reading, agreement)?.is_some() {
            ExchangeCommand::ProvePurge { agreement: id, holder: call.caller().clone(), id: String::new(), proof }
                .into()
        } else if agreement.state() == pb::AgreementState::Ended {
            // An end is permanent, so after this check the command cannot end the agreement.
            Command::SetAgreementState { id, state: agreement.state, purge_proof: Some(proof) }
        } else {
            return Err(ApiError::new(ErrorCode::WrongState, "the agreement has not ended, so no purge is ordered"));
        };
        let done = api.propose(call, reading.handle.meta.rules_revision, command).await?;
        let stored = read_agreement(&*api.applied_here(call).await?, &agreement.id)?;
        response(api.written(call, &done).await?, stored.as_ref().unwrap_or(agreement), &reading)
    }
}

//! A partner's side of the end of an agreement: the order to purge, and the proof.

use alert_core::{
    pb,
    state::{command::Command, purge_order, read_agreement},
};
use prost::Message;

use super::{checked_proof, require_duties};
use crate::{
    api::{
        errors::{ApiError, ApiResult, ErrorCode},
        pipeline::{
            read::Reading,
            unary::{Api, Operate},
        },
        request::{
            call::Call,
            operations::{
                Operation, {self},
            },
        },
    },
    backend::Level,
};

fn own_agreement(reading: &Reading) -> ApiResult<&pb::Agreement> {
    reading.agreement.as_deref().ok_or_else(|| ApiError::plain(ErrorCode::AgreementUnknown))
}

fn response(answer: pb::AnswerContext, agreement: &pb::Agreement, now_ms: u64) -> pb::PurgeOrderResponse {
    pb::PurgeOrderResponse { answer: Some(answer), state: agreement.state, order: purge_order(agreement, now_ms) }
}

impl Operate for pb::GetPurgeOrderRequest {
    const OPERATION: &'static Operation = &operations::GET_PURGE_ORDER;
    type Reply = pb::PurgeOrderResponse;

    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let reading = api.reading_at(call, Level::Linearizable).await?;
        let agreement = own_agreement(&reading)?;
        Ok(response(api.disclose(call, &reading, Vec::new()).await?, agreement, reading.now_ms))
    }
}

impl Operate for pb::ConfirmPurgeRequest {
    const OPERATION: &'static Operation = &operations::CONFIRM_PURGE;
    type Reply = pb::PurgeOrderResponse;

    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let proof = checked_proof("proof", &self.proof.clone().unwrap_or_default())?;
        for (field, text) in [("proof.statement", &proof.statement), ("proof.stated_by", &proof.stated_by)] {
            if text.trim().is_empty() {
                return Err(ApiError::field(field, "REQUIRED", "a proof of purge needs a statement and its author"));
            }
        }
        let reading = api.reading_at(call, Level::Linearizable).await?;
        let agreement = own_agreement(&reading)?;
        // An end is permanent, so after this check the command cannot end the agreement.
        if agreement.state() != pb::AgreementState::Ended {
            return Err(ApiError::new(ErrorCode::WrongState, "the agreement has not ended, so no purge is ordered"));
        }
        require_duties(&reading, "proofs from partners")?;
        let (id, purge_proof) = (agreement.id.clone(), Some(proof.encode_to_vec()));
        let command = Command::SetAgreementState { id, state: agreement.state, purge_proof };
        let done = api.propose(call, reading.handle.meta.rules_revision, command).await?;
        let stored = read_agreement(&*api.applied_here(call).await?, &agreement.id)?;
        Ok(response(api.written(call, &done).await?, stored.as_ref().unwrap_or(agreement), reading.now_ms))
    }
}

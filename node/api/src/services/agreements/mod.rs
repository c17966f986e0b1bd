//! The agreement service. An agreement defines a partner's rights. The policy role administers agreements.

pub(super) mod purge;
mod quota;
mod report;
mod usage;

use alert_core::{
    alert::{ReceivedState, time::from_ms, validate::validate_agreement},
    pb,
    state::{View, command::Command, purge_order, read_agreement, read_agreements, read_received_sources},
};
use prost::Message;

use crate::{
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::{
        api::Api,
        call::Call,
        read::Reading,
        redact::{free_text, short_text},
        unary::Operate,
        write::{Judge, Judged},
    },
};

impl Api {
    /// Proposes a change of an agreement and reads it back.
    async fn change_agreement(
        &self,
        call: &Call,
        id: &str,
        judge: impl FnOnce(&Reading) -> Judged,
    ) -> ApiResult<pb::AgreementResponse> {
        let here = self.here(call).await?;
        let (now_ms, judged) = (here.now_ms, judge(&here));
        let done = self.propose_policy(call, here, judged).await?;
        let view = self.applied_here(call).await?;
        let response = response(&*view, read_agreement(&*view, id)?, now_ms)?;
        Ok(pb::AgreementResponse { answer: Some(self.written(call, &done).await?), ..response })
    }

    async fn set_agreement_state(
        &self,
        call: &Call,
        id: &str,
        state: pb::AgreementState,
        purge_proof: Option<Vec<u8>>,
    ) -> ApiResult<pb::AgreementResponse> {
        required_id(id)?;
        let command = Command::SetAgreementState { id: id.into(), state: state as i32, purge_proof };
        self.change_agreement(call, id, |_| Ok((command, Vec::new()))).await
    }
}

/// An agreement with the state of its purge and erasure.
fn response(view: &dyn View, agreement: Option<pb::Agreement>, now_ms: u64) -> ApiResult<pb::AgreementResponse> {
    let Some(agreement) = agreement else { return Ok(pb::AgreementResponse::default()) };
    let is_erasing = read_received_sources(view)?
        .iter()
        .any(|source| source.agreement == agreement.id && source.state == ReceivedState::Erasing);
    let purge_order = purge_order(&agreement, now_ms);
    Ok(pb::AgreementResponse { agreement: Some(agreement), purge_order, is_erasing, ..Default::default() })
}

/// The agreement that a request names in `agreement_id`.
pub(super) fn named_agreement(reading: &Reading, id: &str) -> ApiResult<pb::Agreement> {
    required_id(id)?;
    read_agreement(&*reading.handle.view, id)?.ok_or_else(|| ApiError::not_found("agreement"))
}

/// A proof of purge whose texts are fit to be stored. `path` is its field in the request.
fn checked_proof(path: &str, proof: &pb::PurgeProof) -> ApiResult<pb::PurgeProof> {
    Ok(pb::PurgeProof {
        statement: free_text(&format!("{path}.statement"), &proof.statement)?,
        stated_by: short_text(&format!("{path}.stated_by"), &proof.stated_by)?,
        stated_at: proof.stated_at,
        contents_hash: short_text(&format!("{path}.contents_hash"), &proof.contents_hash)?,
    })
}

fn required_id(id: &str) -> ApiResult<()> {
    match id {
        "" => Err(ApiError::field("agreement_id", "REQUIRED", "the agreement id is required")),
        _ => Ok(()),
    }
}

impl Judge for pb::PutAgreementRequest {
    fn judge(&self, _: &Api, here: &Reading) -> Judged {
        let agreement = self
            .agreement
            .as_ref()
            .ok_or_else(|| ApiError::field("agreement", "REQUIRED", "the agreement is required"))?;
        let agreement = here.canonical(agreement);
        if agreement.may_watch_lists {
            here.require_level(alert_core::state::LIST_WATCH_LEVEL)?;
        }
        let faults = validate_agreement(&agreement, &here.rules);
        let warnings = ApiError::unless_valid(ErrorCode::RecordInvalid, "agreement", faults)?;
        let (agreement, expected_version) = (agreement.encode_to_vec(), self.expected_version);
        Ok((Command::PutAgreement { agreement, expected_version }, warnings))
    }
}

impl Operate for pb::PutAgreementRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let id = self.agreement.as_ref().map_or("", |it| &it.id);
        api.change_agreement(call, id, |here| self.judge(api, here)).await
    }
}

impl Operate for pb::GetAgreementRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let reading = api.reading(call, self.read.as_ref()).await?;
        let agreement = named_agreement(&reading, &self.agreement_id)?;
        let acknowledgements = api.acknowledgements(call, &reading, &agreement).await?;
        let response = response(&*reading.handle.view, Some(agreement), reading.now_ms)?;
        let answer = api.disclose(call, &reading, Vec::new()).await?;
        Ok(pb::AgreementResponse { answer: Some(answer), acknowledgements, ..response })
    }
}

impl Operate for pb::ListAgreementsRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let reading = api.reading(call, self.read.as_ref()).await?;
        let agreements = read_agreements(&*reading.handle.view)?;
        let answer = api.disclose(call, &reading, Vec::new()).await?;
        Ok(pb::ListAgreementsResponse { answer: Some(answer), agreements })
    }
}

impl Operate for pb::SuspendAgreementRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        api.set_agreement_state(call, &self.agreement_id, pb::AgreementState::Suspended, None).await
    }
}

impl Operate for pb::ResumeAgreementRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        api.set_agreement_state(call, &self.agreement_id, pb::AgreementState::Active, None).await
    }
}

impl Operate for pb::EndAgreementRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let proof = self.purge_proof.as_ref().map(|proof| -> ApiResult<Vec<u8>> {
            let mut proof = checked_proof("purge_proof", proof)?;
            proof.stated_at.get_or_insert_with(|| from_ms(api.host().clock.wall_ms()));
            Ok(proof.encode_to_vec())
        });
        api.set_agreement_state(call, &self.agreement_id, pb::AgreementState::Ended, proof.transpose()?).await
    }
}

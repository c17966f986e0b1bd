//! The copies that partners hold: their registration and their proofs of purge.

use alert_core::{
    pb,
    state::{
        View,
        exchange::{ExchangeCommand, read_copies},
        read_agreement,
    },
};
use alert_runtime::backend::Level;
use tonic::Status;

use crate::{
    errors::{ApiError, ApiResult},
    pipeline::{
        api::Api,
        call::Call,
        read::Reading,
        unary::{Operate, Origin},
    },
    services::agreements::{
        named_agreement,
        purge::{own_agreement, required_proof},
    },
};

const COPY_ID_BYTES_MAX: usize = 128;

impl Operate for pb::RegisterCopyRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte);
        if self.copy_id.len() > COPY_ID_BYTES_MAX || !self.copy_id.bytes().all(is_plain) {
            let message = format!("must be at most {COPY_ID_BYTES_MAX} letters, digits or - _ .");
            return Err(ApiError::field("copy_id", "BAD_FORMAT", message));
        }
        let reading = api.reading_at(call, Level::Linearizable).await?;
        let (agreement, holder) = (own_agreement(&reading)?.id.clone(), call.caller().clone());
        let command = ExchangeCommand::RegisterCopy {
            agreement,
            holder,
            id: self.copy_id.clone(),
            was_unnamed: self.was_unnamed,
        };
        let done = api.propose(call, reading.handle.meta.rules_revision, command.into()).await?;
        Ok(pb::CopiesResponse {
            answer: Some(api.written(call, &done).await?),
            copies: Vec::new(),
            export_token: api.export_start_token(),
        })
    }
}

impl Operate for pb::ConfirmCopyPurgeRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let proof = required_proof(self.proof.as_ref())?;
        let reading = api.reading_at(call, Level::Linearizable).await?;
        let (agreement, holder, id) = if call.is_partner() {
            // A restore may have lost the registration, so an unknown id is no error. It proves nothing for other copies.
            let id = self.copy.chars().take(COPY_ID_BYTES_MAX + 1).collect();
            (own_agreement(&reading)?.clone(), call.caller().clone(), id)
        } else {
            let agreement = named_agreement(&reading, &self.agreement_id)?;
            let copy = read_copies(&*reading.handle.view, &agreement)?.into_iter().find(|it| it.name() == self.copy);
            let copy = copy.ok_or_else(|| ApiError::not_found("copy"))?;
            (agreement, copy.holder, copy.id)
        };
        let command = ExchangeCommand::ProvePurge { agreement: agreement.id.clone(), holder, id, proof };
        let done = api.propose(call, reading.handle.meta.rules_revision, command.into()).await?;
        let copies =
            if call.is_partner() { Vec::new() } else { list(&*api.applied_here(call).await?, &agreement, &reading)? };
        Ok(pb::CopiesResponse { answer: Some(api.written(call, &done).await?), copies, export_token: Vec::new() })
    }
}

impl Operate for pb::ListCopiesRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let reading = api.reading(call, self.read.as_ref()).await?;
        let copies = list(&*reading.handle.view, &named_agreement(&reading, &self.agreement_id)?, &reading)?;
        Ok(pb::CopiesResponse {
            answer: Some(api.disclose(call, &reading, Vec::new()).await?),
            copies,
            export_token: Vec::new(),
        })
    }
}

fn list(view: &dyn View, agreement: &pb::Agreement, reading: &Reading) -> ApiResult<Vec<pb::RegisteredCopy>> {
    let copies = read_copies(view, agreement)?;
    Ok(copies.iter().map(|copy| copy.to_proto(agreement, &reading.rules, reading.now_ms)).collect())
}

impl Api {
    /// Registers an unnamed copy for a partner's system that exports without the token of a registered one.
    pub(crate) async fn register_export(&self, call: &Call) -> Result<(), Status> {
        if !self.step(call, self.lacks_registration(call)).await? {
            return Ok(());
        }
        let request = pb::RegisterCopyRequest { context: Some(call.context.message.clone()), ..Default::default() };
        let (peer, deadline, trace) = (call.peer.clone(), call.deadline, call.trace.context());
        let origin = Origin { trace, officer: call.officer.clone(), ..Origin::new(peer, deadline) };
        self.unary_from(origin, Box::new(request)).await.map(drop)
    }

    async fn lacks_registration(&self, call: &Call) -> ApiResult<bool> {
        let view = self.store().read(Level::Local, call.deadline).await?.view;
        let agreement = read_agreement(&*view, &call.context.message.agreement_id)?;
        let copies = agreement.map(|agreement| read_copies(&*view, &agreement)).transpose()?.unwrap_or_default();
        Ok(!copies.iter().any(|copy| copy.id.is_empty() && copy.is_held_by(call.caller())))
    }
}

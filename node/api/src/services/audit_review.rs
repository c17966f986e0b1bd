//! Accepts audit gaps, and describes the alerts and officers that audit records name.

use alert_audit::completeness::Gap;
use alert_core::{
    alert::{AlertId, Partition, Role, StoredAlert, spelling::fold, time::from_ms},
    pb,
    state::{
        audit_review::{read_accepted_gaps, read_officer_name},
        command::Command,
        family::Family,
        read_reference,
    },
};
use alert_runtime::backend::record_of;
use prost::Message;

use crate::{
    admission::Class,
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::{api::Api, call::Call, read::Reading, unary::Operate, worker::Gone},
};

const DESCRIBED_MAX: usize = 1000;
const GAP_BYTES_MAX: usize = 1024;

impl Operate for pb::AcceptAuditGapRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        if self.gap.as_ref().is_none_or(|gap| gap.encoded_len() > GAP_BYTES_MAX) {
            return Err(ApiError::field("gap", "INVALID", format!("give a gap of at most {GAP_BYTES_MAX} bytes")));
        }
        let pb::CallContext { officer_ref, justification, .. } = call.context.message.clone();
        if justification.trim().is_empty() {
            return Err(ApiError::field("context.justification", "REQUIRED", "say why the gap is accepted"));
        }
        let (gap, now_ms) = (Gap::from(self.gap.clone().unwrap_or_default()), api.host().clock.wall_ms());
        gap.check_acceptable(now_ms)
            .map_err(|why| ApiError::field("gap", "INVALID", format!("cannot be accepted: {why}")))?;
        if api.options().has_audit_archive && !self.has_read_archive {
            let message = "the archive in the nodes' audit_store may have these records; read it first";
            return Err(ApiError::field("has_read_archive", "REQUIRED", message));
        }
        let pb::AuditRecord { at, caller, officer_verified_by, .. } =
            record_of(api.audit_entry(call, Vec::new(), 0, tonic::Code::Ok), "");
        let acceptance =
            pb::AcceptedAuditGap { gap: self.gap.clone(), at, caller, officer_ref, officer_verified_by, justification };
        let hash = *gap.hash().as_bytes();
        let done =
            api.propose(call, 0, Command::AcceptAuditGap { hash, acceptance: acceptance.encode_to_vec() }).await?;
        let stored = read_accepted_gaps(&*api.applied_here(call).await?)?.into_iter().find(|it| it.0 == hash);
        Ok(pb::AcceptAuditGapResponse {
            answer: Some(api.written(call, &done).await?),
            accepted: stored.map(|it| it.1),
        })
    }
}

impl Operate for pb::DescribeAuditRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let reference = ("reference", usize::from(!self.reference.is_empty()));
        for (field, count) in [("alert_ids", self.alert_ids.len()), ("officers", self.officers.len()), reference] {
            if count > 0 && call.caller().role != Role::Auditor {
                return Err(ApiError::new(ErrorCode::NotPermitted, "only auditors may look up alerts and officers"));
            } else if count > DESCRIBED_MAX {
                return Err(ApiError::field(field, "TOO_MANY", format!("give at most {DESCRIBED_MAX}")));
            }
        }
        let (reading, worker, asked) = (api.reading(call, self.read.as_ref()).await?, api.clone(), self.clone());
        let work = move |state: &Reading, _: &Gone| {
            let view = &*state.handle.view;
            let name = |it: &pb::AuditOfficer| {
                Ok(read_officer_name(view, &it.verified_by, &it.officer_ref)?.map(|it| it.name).unwrap_or_default())
            };
            Ok(pb::AuditDescription {
                answer: None,
                alerts: asked.alert_ids.iter().map(|id| describe(&worker, state, id)).collect::<ApiResult<_>>()?,
                officer_names: asked.officers.iter().map(name).collect::<ApiResult<_>>()?,
                accepted_gaps: read_accepted_gaps(view)?.into_iter().map(|it| it.1).collect(),
                alerts_with_reference: with_reference(&worker, state, &asked.reference)?,
                authority: authority_named(state, &asked.authority_name).unwrap_or_default(),
            })
        };
        let (reading, described) = api.work_on(call, Class::Batch, reading, work).await?;
        Ok(pb::AuditDescription { answer: Some(api.disclose(call, &reading, Vec::new()).await?), ..described })
    }
}

fn authority_named(reading: &Reading, name: &str) -> Option<String> {
    let mut entries = reading.rules.list("authority")?.entries();
    let found = entries.find(|(_, entry)| entry.label("en").is_some_and(|label| fold(label) == fold(name)));
    found.map(|(value, _)| value.to_string())
}

/// The stored alert, and whether an auditor may know its reference.
fn stored(api: &Api, reading: &Reading, id: AlertId) -> ApiResult<Option<(StoredAlert, bool)>> {
    let Some(bytes) = reading.handle.view.get(Family::Alerts, id.as_bytes())? else { return Ok(None) };
    let stored = StoredAlert::decode(&bytes).map_err(ApiError::internal)?;
    let label = api.labels(reading).get(stored.header.label)?;
    Ok(Some((stored, label.partition == Partition::Open && label.handling.is_empty() && !label.blocked)))
}

fn with_reference(api: &Api, reading: &Reading, text: &str) -> ApiResult<Vec<String>> {
    let mut ids = Vec::new();
    for origin in api.origins(reading)?.iter().filter(|_| !text.is_empty()) {
        let after_system = text.split_once(' ').filter(|(system, _)| system.eq_ignore_ascii_case(&origin.system));
        for reference in after_system.map(|(_, reference)| reference).into_iter().chain([text]) {
            if let Some((id, _)) = read_reference(&*reading.handle.view, origin, reference)?
                && stored(api, reading, id)?.is_some_and(|(_, is_open)| is_open)
                && !ids.contains(&id.to_string())
            {
                ids.push(id.to_string());
            }
        }
    }
    Ok(ids)
}

fn describe(api: &Api, reading: &Reading, id: &str) -> ApiResult<pb::DescribedAlert> {
    let Ok(id) = id.parse::<AlertId>() else { return Ok(Default::default()) };
    let Some((stored, is_open)) = stored(api, reading, id)? else { return Ok(Default::default()) };
    let alert = pb::Alert::decode(&stored.alert[..]).map_err(ApiError::internal)?;
    let source = alert.core.and_then(|core| core.source).filter(|it| is_open && !it.reference.is_empty());
    Ok(pb::DescribedAlert {
        // A creation in the future shows that the replicated time was set back since.
        created_at: Some(stored.header.created_at_ms).filter(|it| *it <= reading.handle.meta.time_ms).map(from_ms),
        reference: source.map(|it| format!("{} {}", it.system, it.reference)).unwrap_or_default(),
    })
}

//! The audit service. It serves this node's audit log only, so auditors query every node.

use alert_audit::{Filter, completeness::Gap};
use alert_core::{
    alert::{AlertId, Role, party, spelling, time::from_ms, validate::split_remote_id},
    audit::Chain,
    pb,
    state::{
        command::Command,
        exchange::{read_earlier_records, read_mirrored_records},
        family::Family,
        read_anchored_nodes, read_audit_anchors, read_retirement,
    },
};
use alert_runtime::{
    backend::{AuditPage, AuditQuestion, Level},
    limits::ANSWER_BYTES_MAX,
};
use prost::Message;

use super::alerts::Page;
use crate::{
    errors::{ApiError, ApiResult},
    pipeline::{
        api::Api,
        call::Call,
        redact::{known_party, parse_id, time_ms, unknown_code},
        unary::Operate,
    },
    services::live::RemoteId,
};

/// Bytes of an anchor in an answer, at most.
const ANCHOR_BYTES: usize = 80;

impl Api {
    /// Refuses an id for which the answer would wrongly be that nobody saw the alert.
    async fn check_source(&self, call: &Call, field: &str, alert_id: &str, must_be_live: bool) -> ApiResult<()> {
        if let Ok(id) = alert_id.parse() {
            return check_local(self, call, field, id).await;
        }
        let Some((source, _)) = split_remote_id(alert_id) else { return Ok(()) };
        let here = self.reading_at(call, Level::Local).await?;
        if source.eq_ignore_ascii_case(here.rules.own_source()) {
            return Err(ApiError::field(field, "MALFORMED", format!("{source} is this store; give the UUID alone")));
        }
        if must_be_live && !here.rules.live_sources().iter().any(|live| live.name.eq_ignore_ascii_case(source)) {
            let message = format!("{source} is not a live source; check the name, or give a stored alert's UUID alone");
            return Err(unknown_code(field, message));
        }
        Ok(())
    }

    async fn find_audit_records(
        &self,
        call: &Call,
        question: AuditQuestion,
        alert_id: &str,
        times: [&Option<prost_types::Timestamp>; 2],
        page: Page,
    ) -> ApiResult<pb::AuditRecords> {
        let from_ms = time_ms("from", times[0])?.unwrap_or(0);
        let until_ms = time_ms("until", times[1])?.unwrap_or(u64::MAX);
        let after = page.after_number();
        let country = match &question {
            AuditQuestion::WhatDidAsk { country, .. } => country.clone(),
            _ => String::new(),
        };
        let unconfirmed = if after == 0 { self.copy_committed(call).await? } else { None };
        let AuditPage { records, next, mut missing } =
            self.audit_log().find(question, from_ms, until_ms, after, page.size).await?;
        missing.extend(unconfirmed);
        // A certificate may carry a code that is in no table, so it is unknown only if no record has it either.
        if !country.is_empty() && records.is_empty() && after == 0 && next.is_none() {
            known_party("caller.country", &country)?;
        }
        let next_page_token = next.map(|last| page.next(self, &last.to_be_bytes())).unwrap_or_default();
        // The answer depends on no state but the retirement and the members. An auditor's question is logged too.
        let here = self.reading_at(call, Level::Local).await?;
        for id in alert_id.parse().map_or(Ok(Vec::new()), |id| read_earlier_records(&*here.handle.view, id))? {
            missing.push(Gap::earlier_id(id).into());
        }
        let coverage = self.audit_coverage(&*here.handle.view, missing, true).await?;
        Ok(pb::AuditRecords {
            answer: Some(self.disclose(call, &here, Vec::new()).await?),
            records,
            next_page_token,
            coverage: Some(coverage),
        })
    }
}

/// The log has a followed alert under its ids here, so its owner's id would find nobody.
async fn check_local(api: &Api, call: &Call, field: &str, id: AlertId) -> ApiResult<()> {
    let here = api.reading_at(call, Level::Local).await?;
    for source in here.rules.received() {
        let ids = Vec::from_iter(
            read_mirrored_records(&*here.handle.view, &source.system, id)?.iter().map(AlertId::to_string),
        );
        if !ids.is_empty() && here.handle.view.get(Family::Alerts, id.as_bytes())?.is_none() {
            let message = format!("this is the owner's id; ask for the alert's ids here: {}", ids.join(", "));
            return Err(ApiError::field(field, "INVALID", message));
        }
    }
    Ok(())
}

impl Operate for pb::WhoSawRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        api.check_source(call, "alert_id", &self.alert_id, false).await?;
        let question = match RemoteId::parse(&self.alert_id) {
            Some(_) => AuditQuestion::WhoSawRemote { alert_id: self.alert_id.clone() },
            None => AuditQuestion::WhoSaw { alert_id: parse_id("alert_id", &self.alert_id)? },
        };
        let asked = Self { page_token: Vec::new(), page_size: 0, ..self.clone() }.encode_to_vec();
        let page = Page::open(api, call, self.page_size, &self.page_token, &asked)?;
        api.find_audit_records(call, question, &self.alert_id, [&self.from, &self.until], page).await
    }
}

impl Operate for pb::WhatDidAskRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let question = match (&self.caller, self.receipt.as_str()) {
            (_, receipt) if !receipt.is_empty() => {
                let receipt = api.open_receipt("receipt", receipt)?;
                // No log has a record 0.
                let sequence = receipt.sequence().unwrap_or(0);
                match alert_core::audit::change_receipt_ms(&receipt.0) {
                    Some(_) => AuditQuestion::Change(receipt),
                    None => AuditQuestion::Receipt { receipt, sequence },
                }
            }
            (Some(caller), _) => AuditQuestion::WhatDidAsk {
                country: country(caller).map(|text| party::code_for(text).unwrap_or(text.into())).unwrap_or_default(),
                authority: caller.authority.clone(),
                system: caller.system.clone(),
                role: role(&caller.role)?,
            },
            (None, _) => return Err(ApiError::field("caller", "REQUIRED", "a caller or a receipt is required")),
        };
        let asked = Self { page_token: Vec::new(), page_size: 0, ..self.clone() }.encode_to_vec();
        let page = Page::open(api, call, self.page_size, &self.page_token, &asked)?;
        api.find_audit_records(call, question, "", [&self.from, &self.until], page).await
    }
}

impl Operate for pb::FindAuditRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let terms = self.filter.clone().unwrap_or_default();
        if call.caller().role == Role::SubjectAccess
            && [&terms.alert_id, &terms.number, &terms.name].iter().all(|it| it.is_empty())
        {
            let message = "the role subject-access reads only the audit records of an alert, a number or a name";
            return Err(ApiError::new(crate::errors::ErrorCode::NotPermitted, message));
        }
        api.check_source(call, "filter.alert_id", &terms.alert_id, self.require_live_source).await?;
        role(terms.caller.as_ref().map_or("", |caller| &caller.role))?;
        let filter =
            Filter::new(terms).map_err(|(field, why)| ApiError::field(&format!("filter.{field}"), "MALFORMED", why))?;
        let asked = Self { page_token: Vec::new(), page_size: 0, ..self.clone() }.encode_to_vec();
        let page = Page::open(api, call, self.page_size, &self.page_token, &asked)?;
        api.find_audit_records(
            call,
            AuditQuestion::Matching(Box::new(filter)),
            self.filter.as_ref().map_or("", |it| &it.alert_id),
            [&self.from, &self.until],
            page,
        )
        .await
    }
}

fn country(caller: &pb::AuditCaller) -> Option<&str> {
    caller.country.as_ref().map(|country| country.code.as_str())
}

/// A role's name in any case; empty = any role.
fn role(text: &str) -> ApiResult<String> {
    let names = Role::NAMES.map(|(_, name)| name);
    if text.is_empty() || names.iter().any(|name| name.eq_ignore_ascii_case(text)) {
        return Ok(text.into());
    }
    Err(unknown_code("caller.role", format!("unknown role; {}", spelling::allowed(text, &names))))
}

/// Where an earlier call ended its part of the check; `None` = the check begins.
fn begun(request: &pb::VerifyAuditRequest) -> ApiResult<Option<Chain>> {
    if request.after == 0 {
        return Ok(None);
    }
    let head = request.after_hash.as_slice().try_into();
    let head = head.map_err(|_| ApiError::field("after_hash", "MALFORMED", "must be a hash of 32 bytes"))?;
    Ok(Some(Chain { next_sequence: request.after.saturating_add(1), head }))
}

impl Operate for pb::VerifyAuditRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        // Read before the log: what is anchored now is in the log by then.
        let here = api.reading_at(call, Level::Local).await?;
        let anchors = read_audit_anchors(&*here.handle.view, api.store().node().node_id)?;
        let unconfirmed = api.copy_committed(call).await?;
        let verdict = api.audit_log().verify(begun(self)?, anchors).await?;
        Ok(pb::VerifyAuditResponse {
            coverage: Some(api.audit_coverage(&*here.handle.view, Vec::from_iter(unconfirmed), false).await?),
            answer: Some(api.disclose(call, &here, Vec::new()).await?),
            intact: verdict.intact,
            records: verdict.records,
            head_hash: verdict.head_hash.to_vec(),
            first_fault: verdict.first_fault,
            anchors: verdict.anchors_met,
            anchored_until: verdict.anchored_until_ms.map(from_ms),
            next_after: verdict.next.unwrap_or(0),
        })
    }
}

impl Operate for pb::AuditAnchorsRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let reading = api.reading(call, self.read.as_ref()).await?;
        let view = &*reading.handle.view;
        let mut nodes = match self.node_id {
            0 => read_anchored_nodes(view)?,
            node_id => vec![node_id],
        };
        nodes.retain(|node_id| *node_id >= self.from_node_id);
        let (mut anchors, mut next_node_id) = (Vec::new(), 0);
        for node_id in nodes {
            let of_node = read_audit_anchors(view, node_id)?;
            // Those of one node fit into a message, however many years they are from.
            if !anchors.is_empty() && (anchors.len() + of_node.len()) * ANCHOR_BYTES > ANSWER_BYTES_MAX {
                next_node_id = node_id;
                break;
            }
            anchors.extend(of_node.into_iter().map(|anchor| pb::AuditAnchor {
                node_id,
                sequence: anchor.sequence,
                head_hash: anchor.head.to_vec(),
                at: Some(from_ms(anchor.at_ms)),
            }));
        }
        let answer = Some(api.disclose(call, &reading, Vec::new()).await?);
        Ok(pb::AuditAnchorsResponse { answer, anchors, next_node_id })
    }
}

impl Operate for pb::RetireAuditRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let before_ms = time_ms("before", &self.before)?
            .ok_or_else(|| ApiError::field("before", "REQUIRED", "a time is required"))?;
        let done = api.propose(call, 0, Command::RetireAudit { before_ms }).await?;
        let retirement = read_retirement(&*api.applied_here(call).await?)?;
        let retired_before = retirement.map(|retirement| from_ms(retirement.before_ms));
        Ok(pb::RetireAuditResponse { answer: Some(api.written(call, &done).await?), retired_before })
    }
}

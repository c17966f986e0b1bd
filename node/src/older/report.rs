//! Stores the results of a recheck in the cluster. The leader proposes each with an audit record.

use std::{collections::BTreeMap, time::Duration};

use alert_core::{
    alert::{Caller, party},
    codec, pb,
    state::{
        command::{Command, Proposal},
        findings::id_of,
        sites::{SiteCommand, Unchecked},
    },
};
use alert_raft::RaftNode;
use alert_runtime::backend::{Store, record_of};
use prost::Message;
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, timeout};

use super::search::Search;
use crate::audit::AuditLog;

/// `ForwardRequest::method`; no method of the client port has this name.
pub(crate) const METHOD: &str = "/alertstore.internal/ReportRecheck";
/// In the audit log.
pub const OPERATION: &str = "recheck";
const TIMEOUT: Duration = Duration::from_secs(10);
const SEARCHES_PER_COMMAND: usize = 256;

const NOT_SHOWN: &str = "The search used older data, which lacked this alert, so the officer may not have seen it. \
    The store found this candidate afterwards, and nobody has confirmed it.";
const WRONGLY_SHOWN: &str = "The search used older data, and showed this alert after it had ended or changed. \
    Check whether any action was taken.";

#[derive(Serialize, Deserialize)]
enum Report {
    /// An encoded `pb::Hit`, for the caller of the search that has this receipt.
    Hit {
        caller: Caller,
        receipt: String,
        hit: Vec<u8>,
        was_shown: bool,
    },
    Unchecked(Unchecked),
    /// An encoded `pb::Finding`. Feature version 6.
    Finding(Vec<u8>),
}

/// Stores the findings, each with all its searches. Returns `None` if the attempt must be repeated.
pub(super) async fn findings(node: &RaftNode, audit: &AuditLog, reports: Vec<pb::Finding>) -> Option<()> {
    let mut merged = BTreeMap::<_, pb::Finding>::new();
    for mut report in reports {
        let (id, searches) = (id_of(&report), std::mem::take(&mut report.searches));
        merged.entry(id).or_insert(report).searches.extend(searches);
    }
    for mut finding in merged.into_values() {
        if !finding.doubt.is_empty() {
            warn_unchecked(finding.searches.len() as u64, &finding.doubt);
        }
        for searches in std::mem::take(&mut finding.searches).chunks(SEARCHES_PER_COMMAND) {
            let part = pb::Finding { searches: searches.to_vec(), ..finding.clone() };
            send(node, audit, Report::Finding(part.encode_to_vec())).await?.then_some(())?;
        }
    }
    Some(())
}

/// At feature version 5, stores a finding as a hit. Returns false if the cluster refuses it, and `None` if the attempt must
/// be repeated.
pub(super) async fn hit(node: &RaftNode, audit: &AuditLog, search: &Search, finding: &pb::Finding) -> Option<bool> {
    let (caller, named) = (search.caller()?, finding.searches.first()?.clone());
    let was_shown = !finding.differences.contains(&pb::AnswerDifference::NewCandidate.into());
    let (what, reason) = if was_shown { ("wrongly shown", WRONGLY_SHOWN) } else { ("not shown", NOT_SHOWN) };
    let key = if named.key.is_empty() { String::new() } else { format!(", batch key {}", named.key) };
    let report = pb::HitReport {
        place: Some(pb::Place { text: format!("{}: {what} (second check)", finding.site), ..Default::default() }),
        time: named.at,
        circumstances: format!("Searched for: {}{key}", finding.query),
        ..Default::default()
    };
    let hit = pb::Hit {
        alert_id: finding.alert_id.clone(),
        version_seen: finding.version,
        search_id: named.search_id,
        receipt: named.receipt.clone(),
        outcome: Some(pb::Code::new("hit-outcome", "not-possible")),
        reason_not_possible: reason.into(),
        report: Some(report),
        reported_by: Some(pb::Party::new(party::canonical(&caller.country))),
        reporting_authority: named.authority,
        conversation: vec![pb::HitMessage { sent_by: named.officer, ..Default::default() }],
        ..Default::default()
    };
    send(node, audit, Report::Hit { caller, receipt: named.receipt, hit: hit.encode_to_vec(), was_shown }).await
}

/// Reports a period whose searches are not named. Returns `None` if the attempt must be repeated.
pub(super) async fn unchecked(node: &RaftNode, audit: &AuditLog, unchecked: Unchecked) -> Option<()> {
    warn_unchecked(unchecked.searches, &unchecked.reason);
    send(node, audit, Report::Unchecked(unchecked)).await?.then_some(())
}

fn warn_unchecked(searches: u64, reason: &str) {
    tracing::warn!(searches, reason, "cannot check searches of older data again");
}

async fn send(node: &RaftNode, audit: &AuditLog, report: Report) -> Option<bool> {
    if node.view().leads() {
        return propose(node, audit, report).await;
    }
    let mut leader = node.peers().client(node.view().leader_id()?, TIMEOUT).await.ok()?;
    let request =
        pb::ForwardRequest { method: METHOD.into(), message: codec::encode(&report).into(), ..Default::default() };
    let response = timeout(TIMEOUT, leader.forward(request)).await.ok()?.ok()?.into_inner();
    codec::decode(&response.message).ok()?
}

/// The leader's side.
pub(crate) async fn forwarded(node: &RaftNode, audit: &AuditLog, message: &[u8]) -> pb::ForwardResponse {
    let is_stored = match codec::decode(message) {
        Ok(report) => propose(node, audit, report).await,
        Err(_) => None,
    };
    pb::ForwardResponse { message: codec::encode(&is_stored).into(), ..Default::default() }
}

async fn propose(node: &RaftNode, audit: &AuditLog, report: Report) -> Option<bool> {
    let (caller, command, detail) = match report {
        Report::Hit { caller, receipt, hit, was_shown } => {
            let id = node.host().id_at(node.host().clock.wall_ms());
            let detail = format!("a finding of the search {receipt} by {caller}");
            (Some(caller), SiteCommand::ReportRecheck { id, hit, was_shown }, detail)
        }
        Report::Unchecked(unchecked) => {
            let detail = format!("searches on {} could not be checked: {}", unchecked.node, unchecked.reason);
            (None, SiteCommand::ReportUnchecked(unchecked), detail)
        }
        Report::Finding(bytes) => {
            let finding = pb::Finding::decode(&bytes[..]).ok()?;
            let detail = format!("a finding about {} searches on {}", finding.searches.len(), finding.node);
            (None, SiteCommand::ReportFinding { finding: bytes }, detail)
        }
    };
    let entry = audit.own_entry(node.options().home, OPERATION, detail);
    let record = pb::AuditRecord { attempt: 1, ..record_of(entry, &node.options().node.name) }.encode_to_vec();
    let command = Command::Audited { node_id: node.id(), record, command: Box::new(Command::Site(command.into())) };
    let proposal = Proposal { caller, request: None, rules_revision: 0, command };
    node.propose(proposal, Instant::now() + TIMEOUT).await.ok().map(|answer| answer.is_ok())
}

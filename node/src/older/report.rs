//! Stores the results of a recheck in the cluster. The leader proposes each with an audit record.

use std::time::Duration;

use alert_core::{
    alert::Caller,
    codec, pb,
    state::{
        command::{Command, Proposal},
        sites::{SiteCommand, Unchecked},
    },
};
use alert_raft::RaftNode;
use alert_runtime::backend::{Store, record_of};
use prost::Message;
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, timeout};

use super::search::{Found, Search};
use crate::audit::AuditLog;

/// `ForwardRequest::method`; no method of the client port has this name.
pub(crate) const METHOD: &str = "/alertstore.internal/ReportRecheck";
/// In the audit log.
pub const OPERATION: &str = "recheck";
const TIMEOUT: Duration = Duration::from_secs(10);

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
}

/// Returns false if the cluster refuses the hit, and `None` if the attempt must be repeated.
pub(super) async fn hit(node: &RaftNode, audit: &AuditLog, search: &Search, found: &Found) -> Option<bool> {
    let (caller, receipt) = (search.caller()?, search.record.receipt.clone());
    send(node, audit, Report::Hit { caller, receipt, hit: found.hit.encode_to_vec(), was_shown: found.was_shown }).await
}

/// Returns `None` if the attempt must be repeated.
pub(super) async fn unchecked(node: &RaftNode, audit: &AuditLog, unchecked: Unchecked) -> Option<()> {
    tracing::warn!(
        searches = unchecked.searches,
        reason = unchecked.reason,
        "cannot check searches of older data again"
    );
    send(node, audit, Report::Unchecked(unchecked)).await?.then_some(())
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
    };
    let entry = audit.own_entry(node.options().home, OPERATION, detail);
    let record = pb::AuditRecord { attempt: 1, ..record_of(entry, &node.options().node.name) }.encode_to_vec();
    let command = Command::Audited { node_id: node.id(), record, command: Box::new(Command::Site(command.into())) };
    let proposal = Proposal { caller, request: None, rules_revision: 0, command };
    node.propose(proposal, Instant::now() + TIMEOUT).await.ok().map(|answer| answer.is_ok())
}

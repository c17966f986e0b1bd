//! Reports and accepts a possible loss of acknowledged writes.

use std::time::Duration;

use alert_core::{
    pb,
    state::{
        Loss,
        command::{Command, Outcome},
        read_loss,
    },
};
use tokio::time::{Instant, sleep, timeout};

use super::{RaftNode, node::Inner, tasks::store_proposal, transport::peers::ConnectionKind};
use crate::{
    backend::{AdminError, Deadline},
    storage::{
        inspect,
        log::entry::proposed_at_ms,
        types::{LogId, log_id},
    },
};

/// How long a report may take.
const REPORT_TIMEOUT: Duration = Duration::from_secs(10);
const RETRY_AFTER: Duration = Duration::from_millis(200);
/// The entries that are searched for the start of a lost period.
const SEARCHED_ENTRIES_MAX: usize = 10_000;

fn described(loss: Loss) -> String {
    format!("{loss}; no search is complete until 'alertctl cluster accept-loss'")
}

impl Inner {
    fn loss(&self) -> Result<Option<Loss>, AdminError> {
        read_loss(&*self.reads.newest()?.view).map_err(|error| AdminError::NotReady(error.to_string()))
    }

    /// The detail of the status check "loss".
    pub(super) fn loss_check(&self) -> Option<String> {
        self.loss().ok().flatten().map(described)
    }

    async fn propose_loss(&self, command: Command, deadline: Deadline) -> Result<Outcome, AdminError> {
        let answer = self.proposer.propose(store_proposal(command), deadline).await?;
        let advice = "this needs feature version 3: upgrade every node, and run 'alertctl cluster finalise-upgrade'";
        answer.map(|done| done.outcome).map_err(|_| AdminError::Refused(advice.into()))
    }

    pub(super) async fn accept_loss(
        &self,
        seen: String,
        deadline: Deadline,
    ) -> Result<pb::AcceptLossResponse, AdminError> {
        self.changes.check_leads()?;
        if let Some(conflict) = self.profile.forks.conflict() {
            return Err(AdminError::Refused(conflict));
        }
        let Some(loss) = self.loss()? else { return Ok(pb::AcceptLossResponse::default()) };
        if described(loss) != seen
            || self.propose_loss(Command::AcceptLoss { loss }, deadline).await? != Outcome::Changed
        {
            return Err(AdminError::Refused("the period of the loss has changed; run the command again".into()));
        }
        Ok(pb::AcceptLossResponse { accepted_now: true, answer: None })
    }

    /// On the leader: records a loss that lasts until now.
    pub(super) async fn record_loss(&self, evidence: pb::PeerLoss) -> Result<(), AdminError> {
        self.changes.check_leads()?;
        let from_ms = match evidence.entry {
            Some(lost) => self.time_before(log_id(lost.term, lost.index)).await,
            None => evidence.from_ms,
        };
        let loss = Loss { from_ms, to_ms: self.cluster.time_ms() };
        self.propose_loss(Command::ReportLoss { loss }, Instant::now() + REPORT_TIMEOUT).await.map(drop)
    }

    /// The time of this log's last entry before `lost`; 0 if it is unknown.
    async fn time_before(&self, lost: LogId) -> u64 {
        for index in (0..=lost.index.min(self.storage.log.last_index())).rev().take(SEARCHED_ENTRIES_MAX) {
            let entries = inspect::entries(&self.storage.log, index, index + 1).await.unwrap_or_default();
            if let Some(at_ms) = entries.first().filter(|entry| entry.log_id < lost).and_then(proposed_at_ms) {
                return at_ms;
            }
        }
        0
    }

    /// Tells whichever member leads, and returns false if none recorded it. It works after consensus has stopped here.
    pub(super) async fn report_loss(&self, evidence: pb::PeerLoss) -> bool {
        let members = self.hello.members();
        let report = async {
            for id in members.keys().cycle() {
                let is_recorded = match self.peers.connection(*id, ConnectionKind::Control, RETRY_AFTER).await {
                    Ok(connection) => connection.link_client().report_loss(evidence).await.is_ok(),
                    Err(_) => self.record_loss(evidence).await.is_ok(),
                };
                if is_recorded {
                    return;
                }
                sleep(RETRY_AFTER).await;
            }
        };
        let failure = "failed to tell the cluster that it has lost writes, so its searches do not warn of that";
        timeout(REPORT_TIMEOUT, report).await.inspect_err(|_| tracing::error!("{failure}")).is_ok()
    }
}

impl RaftNode {
    /// Reports that writes since `from_ms` may be lost. Returns false if no leader recorded it.
    pub async fn report_loss_since(&self, from_ms: u64) -> bool {
        self.0.report_loss(pb::PeerLoss { entry: None, from_ms }).await
    }
}

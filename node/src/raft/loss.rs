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

use super::{node::Inner, tasks::store_proposal, transport::peers::ConnectionKind};
use crate::{
    backend::{AdminError, Deadline},
    storage::{inspect, log::entry::proposed_at_ms, types::LogId},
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

    pub(super) async fn report_loss(&self, loss: Loss) -> Result<(), AdminError> {
        self.propose_loss(Command::ReportLoss { loss }, Instant::now() + REPORT_TIMEOUT).await.map(drop)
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

    /// On the leader: a member has committed `lost`, which this log lacks. The period starts at the last earlier entry.
    pub(super) async fn record_lost_entry(&self, lost: LogId) -> Result<(), AdminError> {
        self.changes.check_leads()?;
        let mut from_ms = 0;
        for index in (0..=lost.index.min(self.storage.log.last_index())).rev().take(SEARCHED_ENTRIES_MAX) {
            let entries = inspect::entries(&self.storage.log, index, index + 1).await.unwrap_or_default();
            if let Some(at_ms) = entries.first().filter(|entry| entry.log_id < lost).and_then(proposed_at_ms) {
                from_ms = at_ms;
                break;
            }
        }
        self.report_loss(Loss { from_ms, to_ms: self.cluster.time_ms() }).await
    }

    /// On a node that leaves because the cluster lacks its committed entry `lost`: tells whichever member leads.
    pub(super) async fn report_lost_entry(&self, lost: LogId) {
        let entry = pb::PeerEntry { node_id: self.options.node_id, term: lost.leader_id.term, index: lost.index };
        let members = self.hello.members();
        let report = async {
            for id in members.keys().cycle() {
                if let Ok(connection) = self.peers.connection(*id, ConnectionKind::Control, RETRY_AFTER).await
                    && connection.link_client().report_loss(entry).await.is_ok()
                {
                    return;
                }
                sleep(RETRY_AFTER).await;
            }
        };
        if timeout(REPORT_TIMEOUT, report).await.is_err() {
            tracing::error!("failed to tell the cluster that it has lost writes, so its searches do not warn of that");
        }
    }
}

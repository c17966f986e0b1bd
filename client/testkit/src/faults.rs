//! Injects faults between the node's real services and its consensus.

use std::sync::Arc;

use alert_client::{Bytes, pb, tonic::Status};
use alert_core::state::command::{Answer, Proposal};
use alert_runtime::backend::{
    Applied, BoxFuture, ClusterAbout, Deadline, ForwardError, ForwardedCaller, Leadership, Level, NodeAbout,
    ProposeError, ReadError, ReadHandle, Store,
};
use tokio::sync::watch;

/// A failure of the cluster. A call that it affects retries until its deadline, so give the client a short one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Fault {
    /// Searches and writes fail. A search at the local read level is not fully searched.
    LostQuorum,
    /// A write is applied, but fails with `maybe_applied`.
    UnknownOutcomeApplied,
    /// A write is lost, and fails with `maybe_applied`.
    UnknownOutcomeLost,
}

pub(crate) struct FaultyStore {
    pub real: Arc<dyn Store>,
    pub fault: watch::Receiver<Option<Fault>>,
}

impl FaultyStore {
    fn has_quorum(&self) -> bool {
        *self.fault.borrow() != Some(Fault::LostQuorum)
    }
}

impl Store for FaultyStore {
    fn propose(&self, proposal: Proposal, deadline: Deadline) -> BoxFuture<'_, Result<Answer, ProposeError>> {
        let fault = *self.fault.borrow();
        Box::pin(async move {
            match fault {
                None => self.real.propose(proposal, deadline).await,
                Some(Fault::LostQuorum) => Err(ProposeError::NoLeader),
                Some(Fault::UnknownOutcomeLost) => Err(ProposeError::MaybeApplied),
                Some(Fault::UnknownOutcomeApplied) => {
                    self.real.propose(proposal, deadline).await.and(Err(ProposeError::MaybeApplied))
                }
            }
        })
    }

    fn read(&self, level: Level, deadline: Deadline) -> BoxFuture<'_, Result<ReadHandle, ReadError>> {
        Box::pin(async move {
            let handle = self.real.read(level, deadline).await?;
            match level {
                _ if self.has_quorum() => Ok(handle),
                Level::Linearizable | Level::Bounded(_) => Err(ReadError::NoQuorum),
                Level::Session { .. } | Level::Local => {
                    Ok(ReadHandle { proven_at: None, without_quorum: true, ..handle })
                }
            }
        })
    }

    fn topology(&self) -> pb::Topology {
        let no_quorum = if self.has_quorum() { "" } else { "no quorum: node 1 reaches 1 of 3 voters and needs 2" };
        pb::Topology { no_quorum: no_quorum.into(), ..self.real.topology() }
    }

    fn leadership(&self) -> watch::Receiver<Leadership> {
        self.real.leadership()
    }

    fn applied(&self) -> watch::Receiver<Applied> {
        self.real.applied()
    }

    fn ready(&self) -> watch::Receiver<bool> {
        self.real.ready()
    }

    fn node(&self) -> NodeAbout {
        self.real.node()
    }

    fn cluster(&self) -> ClusterAbout {
        self.real.cluster()
    }

    fn lineage(&self) -> u64 {
        self.real.lineage()
    }

    fn forward(
        &self,
        to: pb::LeaderHint,
        method: &'static str,
        message: Bytes,
        caller: ForwardedCaller,
        deadline: Deadline,
    ) -> BoxFuture<'_, Result<Result<Bytes, Status>, ForwardError>> {
        self.real.forward(to, method, message, caller, deadline)
    }
}

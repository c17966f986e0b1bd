//! Brings a node with an empty or damaged disk back into its cluster, under a new Raft identity.
//!
//! Nothing on the disk changes until a leader with a healthy quorum agrees (`readmit`). A running node then marks
//! its data and restarts, so data is moved only by a process that has not opened it.

use std::{io, sync::Arc, time::Duration};

use alert_cluster_config::identity::first_id;
use alert_core::pb;
use alert_raft::RaftNode;
use alert_runtime::{
    health::{Condition, Duty, Effect, Health, Round},
    seam::{Connector, Host, Lane},
};
use alert_storage::set_aside::{Disks, NO_DATA, SUPERSEDED};
use tokio::time::sleep;

use super::readmit::{ask, other_identity};

const INTERVAL: Duration = Duration::from_millis(500);

/// The node's side of a rejoin.
#[derive(Clone)]
pub struct Rejoin {
    pub(crate) host: Host,
    pub(crate) disks: Disks,
    pub(crate) connector: Arc<dyn Connector>,
    pub(crate) seeds: Vec<String>,
    /// They may be behind thin links, so only a node without data asks them.
    pub(crate) other_members: Vec<String>,
    pub(crate) health: Health,
    pub(crate) own: pb::PeerRejoin,
    /// The log and the state had no identity before this start.
    pub(crate) was_empty: bool,
}

impl std::fmt::Debug for Rejoin {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.debug_struct("Rejoin").field("disks", &self.disks).finish_non_exhaustive()
    }
}

impl Rejoin {
    pub(crate) async fn on_disk<T: Send + 'static>(&self, work: impl FnOnce(&Disks, &Host) -> T + Send + 'static) -> T {
        let (disks, host) = (self.disks.clone(), self.host.clone());
        self.host.run(Lane::Snapshot, move || work(&disks, &host)).await
    }

    /// Returns the new id, once the leader has agreed.
    async fn ask(&self, disk: pb::PeerRejoin) -> Option<u64> {
        let pb::PeerRejoin { cluster_id, name, raft_address, is_listed_as_voter, .. } = self.own.clone();
        let seeds = [&self.seeds[..], if disk.is_empty || disk.is_damaged { &self.other_members } else { &[] }];
        let answer = match disk.is_damaged && matches!(self.on_disk(Disks::expire).await, Ok(Some(_))) {
            true => Err("its data was damaged twice within six hours; replace the disk".into()),
            false => {
                ask(
                    &*self.connector,
                    &seeds,
                    &pb::PeerRejoin { cluster_id, name, raft_address, is_listed_as_voter, ..disk },
                )
                .await
            }
        };
        let is_own = |id: u64| id == 0 || first_id(id) == first_id(self.disks.data.node_id);
        let answer = answer.and_then(|id| if is_own(id) { Ok(id) } else { Err(other_identity(first_id(id))) });
        let waits = answer.as_ref().err().filter(|_| disk.is_empty || disk.is_damaged);
        self.health.set(Condition::RejoinWaits, waits.map(|reason| format!("waiting: {reason}")));
        answer.ok().filter(|id| *id != 0)
    }

    /// Waits for the leader's consent, and sets the data aside. The node must then start again.
    pub async fn renew(&self, damage: String) -> io::Result<()> {
        tracing::warn!(reason = damage, "asking to rejoin under a new identity; /readyz says what it waits for");
        self.health.raise(Condition::Starting, &damage);
        let disk = pb::PeerRejoin { is_empty: damage == NO_DATA, is_damaged: damage != NO_DATA, ..Default::default() };
        loop {
            if let Some(node_id) = self.ask(disk.clone()).await {
                tracing::warn!(node_id, "setting the data aside, and starting under a new Raft id");
                return self.on_disk(move |disks, host| disks.renew(host, &damage, node_id)).await;
            }
            sleep(INTERVAL).await;
        }
    }
}

/// Asks while the running node does not serve. Once the leader agrees, it marks the data and has the node exit.
impl Duty<RaftNode> for Rejoin {
    async fn round(&mut self, node: &RaftNode) -> Round {
        let damage = self.health.cause(Effect::Rejoin);
        if damage.is_none() && node.is_serving()
            || self.health.has(Effect::Exit)
            || self.health.is_raised(Condition::Stopping)
        {
            self.health.clear(Condition::RejoinWaits);
            return Some(INTERVAL);
        }
        let (node_id, incarnation, is_empty) =
            (node.id(), node.options().node.incarnation.clone(), node.is_empty().await);
        let disk =
            pb::PeerRejoin { node_id, incarnation, is_empty, is_damaged: damage.is_some(), ..Default::default() };
        if self.ask(disk).await.is_some() {
            let reason = damage.unwrap_or_else(|| if is_empty { NO_DATA } else { SUPERSEDED }.into());
            match self.on_disk(move |disks, host| disks.condemn(&*host.files, &reason)).await {
                Ok(()) => self.health.raise(Condition::RejoinAgreed, "it must rejoin"),
                Err(error) => self
                    .health
                    .raise(Condition::TaskFailed, format!("failed to set the data aside for a rejoin: {error}")),
            };
        }
        Some(INTERVAL)
    }
}

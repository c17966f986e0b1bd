//! Brings a node with an empty or damaged disk back into its cluster, under a new Raft identity.
//!
//! Nothing on the disk changes until a leader with a healthy quorum agrees (`raft::rejoin`). A running node then marks
//! its data and restarts, so data is moved only by a process that has not opened it.

use std::{io, sync::Arc, time::Duration};

use alert_core::pb;
use tokio::time::sleep;

use crate::{
    assembly::{AssemblyError, Blueprint},
    audit,
    ops::Health,
    raft::{RaftNode, rejoin::ask},
    seam::{Connector, Host, Lane, run},
    storage::{
        OpenError,
        checkpoint::CheckpointError,
        data_directory::DirectoryError,
        engine::{CORRUPT_DATA, EngineError},
        log::LogError,
        set_aside::{Disks, NO_DATA},
        state::StateError,
    },
};

const INTERVAL: Duration = Duration::from_millis(500);
const CHECK: &str = "rejoin";

/// The node's side of a rejoin.
#[derive(Clone)]
pub struct Rejoin {
    host: Host,
    disks: Disks,
    connector: Arc<dyn Connector>,
    seeds: Vec<String>,
    health: Health,
    own: pb::PeerRejoin,
    /// The log and the state had no identity before this start.
    was_empty: bool,
}

impl std::fmt::Debug for Rejoin {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.debug_struct("Rejoin").field("disks", &self.disks).finish_non_exhaustive()
    }
}

impl Rejoin {
    /// `seeds` are Raft addresses of members. Call it before the directories are opened.
    pub fn new(blueprint: &Blueprint, seeds: Vec<String>) -> Self {
        let Blueprint { host, directories, audit, raft, connector, .. } = blueprint;
        let own = pb::PeerRejoin {
            cluster_id: raft.cluster_id.clone(),
            name: raft.node.name.clone(),
            raft_address: raft.node.raft_address.clone(),
            ..Default::default()
        };
        let disks = Disks { data: directories.clone(), audit: audit.directory.clone() };
        let was_empty = disks.are_unclaimed(&*host.files);
        Self {
            was_empty,
            host: host.clone(),
            disks,
            connector: connector.clone(),
            seeds,
            health: raft.health.clone(),
            own,
        }
    }

    async fn on_disk<T: Send + 'static>(&self, work: impl FnOnce(&Disks, &Host) -> T + Send + 'static) -> T {
        let (disks, host) = (self.disks.clone(), self.host.clone());
        run(&*self.host.blocking, Lane::Snapshot, move || work(&disks, &host)).await
    }

    /// Returns the new id, once the leader has agreed.
    async fn ask(&self, disk: pb::PeerRejoin) -> Option<u64> {
        let pb::PeerRejoin { cluster_id, name, raft_address, .. } = self.own.clone();
        let answer = match disk.is_damaged && matches!(self.on_disk(Disks::expire).await, Ok(Some(_))) {
            true => Err("its data was damaged twice within six hours; replace the disk".into()),
            false => {
                ask(&*self.connector, &self.seeds, &pb::PeerRejoin { cluster_id, name, raft_address, ..disk }).await
            }
        };
        match &answer {
            Err(reason) if disk.is_empty || disk.is_damaged => {
                self.health.set_advisory(CHECK, false, format!("waiting: {reason}"))
            }
            _ => self.health.clear(CHECK),
        }
        answer.ok().filter(|id| *id != 0)
    }

    /// Returns when the running node has marked its data, and must restart.
    pub async fn watch(&self, node: &RaftNode) -> io::Result<()> {
        loop {
            match node.rejoin_request().await {
                Some((disk, damage)) if self.ask(disk.clone()).await.is_some() => {
                    let reason = damage.unwrap_or_else(|| {
                        if disk.is_empty { NO_DATA } else { "the node has since rejoined with another disk" }.into()
                    });
                    return self.on_disk(move |disks, host| disks.condemn(&*host.files, &reason)).await;
                }
                Some(_) => {}
                None => self.health.clear(CHECK),
            }
            sleep(INTERVAL).await;
        }
    }

    /// The damage behind a failed start; `None` if it failed for another reason.
    pub async fn damage(&self, error: &AssemblyError) -> Option<String> {
        let damage = match error {
            AssemblyError::Storage(OpenError::Directory(DirectoryError::OtherAudit(_))) if self.was_empty => {
                Some(NO_DATA.into())
            }
            error => is_damage(error).then(|| error.to_string()),
        };
        self.on_disk(|disks, host| disks.condemned(&*host.files).or(damage).filter(|_| disks.are_own(&*host.files)))
            .await
    }

    /// Waits for the leader's consent, and sets the data aside. The node must then start again.
    pub async fn renew(&self, damage: String) -> io::Result<()> {
        tracing::warn!(reason = damage, "asking to rejoin under a new identity; /readyz says what it waits for");
        self.health.set_ready("started", false, &damage);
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

/// A full disk, a missing permission or the data of a newer release is no damage.
fn is_damage(error: &AssemblyError) -> bool {
    use DirectoryError::{Half, Mixed, OtherAudit, Suspect, Unreadable};
    if error.to_string().contains(CORRUPT_DATA) {
        return true;
    }
    let AssemblyError::Storage(error) = error else {
        return matches!(error, AssemblyError::Audit(audit::OpenError::Damaged { .. }));
    };
    match error {
        OpenError::Directory(Unreadable { path, .. }) => path.ends_with("identity.json"),
        OpenError::Directory(error) => matches!(error, Half { .. } | Mixed { .. } | OtherAudit(_) | Suspect { .. }),
        OpenError::Log(LogError::Engine(error))
        | OpenError::State(CheckpointError::State(StateError::Engine(error))) => {
            matches!(error, EngineError::NotFound(_))
        }
        OpenError::Log(error) | OpenError::State(CheckpointError::Log(error)) => {
            matches!(error, LogError::Damaged { .. })
        }
        OpenError::State(error) => {
            matches!(error, CheckpointError::State(StateError::Corrupt { .. } | StateError::Pointer(_)))
        }
    }
}

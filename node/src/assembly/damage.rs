//! Tells a start that failed on damaged data, which a rejoin can mend, from any other failed start.

use alert_core::pb;
use alert_storage::{
    OpenError,
    checkpoint::CheckpointError,
    data_directory::DirectoryError,
    engine::{CORRUPT_DATA, EngineError},
    log::LogError,
    set_aside::{Disks, NO_DATA},
    state::StateError,
};

use super::{AssemblyError, Blueprint};
use crate::{audit, recovery::rejoin::Rejoin};

impl Rejoin {
    /// `seeds` are Raft addresses of members. Call it before the directories are opened.
    pub fn new(blueprint: &Blueprint, seeds: Vec<String>) -> Self {
        let Blueprint { host, directories, audit, raft, connector, .. } = blueprint;
        let own = pb::PeerRejoin {
            cluster_id: raft.cluster_id.clone(),
            name: raft.node.name.clone(),
            raft_address: raft.node.raft_address.clone(),
            is_listed_as_voter: raft.cluster.initial_members.contains(&raft.node.raft_address),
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
            other_members: raft.cluster.other_members.clone().unwrap_or_default(),
            health: raft.health.clone(),
            own,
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

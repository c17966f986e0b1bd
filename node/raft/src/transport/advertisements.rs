//! The addresses that this node and its peers advertise in their handshakes.
//!
//! A node that restarts at a new address is dialled there as soon as it has called. The membership cannot come first,
//! because changing it may need that node's vote.

use std::collections::BTreeMap;

use alert_core::pb::Advertisement;
use alert_runtime::seam::FileSystem;
use alert_storage::{
    data_directory::{DataDirectory, replace_file},
    types::{Node, NodeId},
};
use parking_lot::Mutex;

/// This node's advertisement, and the latest one from each peer.
#[derive(Default)]
pub struct Advertisements {
    own: Mutex<Option<Advertisement>>,
    /// With the incarnation that sent it.
    peers: Mutex<BTreeMap<NodeId, (String, Advertisement)>>,
}

impl Advertisements {
    pub fn own(&self) -> Option<Advertisement> {
        self.own.lock().clone()
    }

    pub fn set_own(&self, node: &Node, wants_vote: bool) {
        let Node { raft_address, client_address, name, data_centre, .. } = node.clone();
        *self.own.lock() = Some(Advertisement { name, data_centre, raft_address, client_address, wants_vote });
    }

    /// Records what a peer sent. A peer of release 0.1.0 sends nothing.
    pub fn note(&self, id: NodeId, incarnation: &str, advertisement: Option<&Advertisement>) {
        let mut peers = self.peers.lock();
        match advertisement {
            Some(advertisement) => peers.insert(id, (incarnation.to_owned(), advertisement.clone())),
            None => peers.remove(&id),
        };
    }

    /// The latest advertisement from the data directory that the membership lists for `id`.
    pub fn of(&self, id: NodeId, member: &Node) -> Option<Advertisement> {
        let peers = self.peers.lock();
        let (incarnation, advertisement) = peers.get(&id)?;
        (*incarnation == member.incarnation).then(|| advertisement.clone())
    }

    /// Where to dial a member after `failures` failed attempts. The advertised and the stored address take turns, so a
    /// wrong advertisement cannot cut off a node that the stored address still reaches.
    pub fn raft_address(&self, id: NodeId, member: &Node, failures: u64) -> String {
        let advertised = self.of(id, member).filter(|_| failures.is_multiple_of(2));
        advertised.map_or_else(|| member.raft_address.clone(), |advertised| advertised.raft_address)
    }
}

/// `member` with the addresses and data centre of `advertisement`. The name stays, because the audit log is bound to
/// it.
pub fn moved(member: &Node, advertisement: &Advertisement) -> Node {
    let Advertisement { raft_address, client_address, data_centre, .. } = advertisement.clone();
    Node { raft_address, client_address, data_centre, ..member.clone() }
}

/// The file beside the Raft log that says what the node was added as. Only [`VOTER`] leads to automatic promotion, so a
/// learner from release 0.1.0, which has no such file, stays a learner.
const JOINED_AS: &str = "joined-as";
const VOTER: &[u8] = b"voter\n";
const LEARNER: &[u8] = b"learner\n";

/// True if this node was added to become a voter.
pub(crate) fn wants_vote(files: &dyn FileSystem, directory: &DataDirectory) -> bool {
    files.read(&directory.log_root().join(JOINED_AS)).is_ok_and(|joined_as| joined_as == VOTER)
}

/// Stores the answer of [`wants_vote`]. Blocks.
pub fn store_wants_vote(files: &dyn FileSystem, directory: &DataDirectory, votes: bool) -> Result<(), String> {
    let file = directory.log_root().join(JOINED_AS);
    replace_file(files, &file, if votes { VOTER } else { LEARNER })
        .map_err(|error| format!("failed to write {}: {error}", file.display()))
}

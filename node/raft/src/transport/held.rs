//! The last committed entry that each member is known to have stored. A log that ends before it was rolled back.
//!
//! The leader learns it from acknowledgements, pings spread it, and every node saves it. Entries compare by term first,
//! as in an election: a member that has since followed a later leader is left to [`crate::divergence`].

use std::{collections::BTreeMap, io, path::Path};

use alert_core::pb::PeerEntry;
use alert_runtime::seam::FileSystem;
use alert_storage::{
    data_directory::replace_file,
    records::{LogIdRecord, seal, unseal},
    types::NodeId,
};
use parking_lot::Mutex;

/// The handshake header with the entry that the receiver is known to have stored.
pub(crate) const HELD_HEADER: &str = "alertstore-held-bin";
/// Beside the Raft log.
const FILE: &str = "member-progress";

/// By node id.
#[derive(Default)]
pub struct Held(Mutex<BTreeMap<NodeId, LogIdRecord>>);

impl Held {
    /// What is known of one member.
    pub fn by(&self, node_id: NodeId) -> Option<LogIdRecord> {
        self.0.lock().get(&node_id).copied()
    }

    /// What is known of all.
    pub fn entries(&self) -> Vec<PeerEntry> {
        self.0.lock().iter().map(|(id, held)| PeerEntry { node_id: *id, term: held.term, index: held.index }).collect()
    }

    /// Keeps the later entry for each member.
    pub fn merge(&self, entries: impl IntoIterator<Item = PeerEntry>) {
        let mut all = self.0.lock();
        for PeerEntry { node_id, term, index } in entries {
            let known = all.entry(node_id).or_insert(LogIdRecord { term, index });
            *known = LogIdRecord { term, index }.max(*known);
        }
    }

    /// A missing or corrupt file means that nothing is known. Blocks.
    pub fn load(&self, files: &dyn FileSystem, directory: &Path) {
        *self.0.lock() =
            files.read(&directory.join(FILE)).ok().and_then(|bytes| unseal(&bytes).ok()).unwrap_or_default();
    }

    /// Blocks.
    pub fn save(&self, files: &dyn FileSystem, directory: &Path) -> io::Result<()> {
        let bytes = seal(&*self.0.lock());
        replace_file(files, &directory.join(FILE), &bytes)
    }
}

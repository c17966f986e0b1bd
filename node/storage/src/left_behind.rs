//! Members and audit anchors from the time after the exact replay of a restore or recovery. The audit logs of that time still count.

use std::{collections::BTreeMap, io};

use alert_core::{
    codec,
    state::family::{Family, sys},
};
use alert_runtime::backend::members::{LogEnd, read_log_ends};

use super::{node_ids::read_used_node_ids, state::StateStore};

#[derive(Default)]
pub struct LeftBehind {
    /// Ids and incarnations.
    pub members: BTreeMap<u64, String>,
    /// Ids and anchored sequences.
    pub anchors: Vec<(u64, u64)>,
}

impl LeftBehind {
    /// Also marks the ids as used. Writes without a log entry, so the state keeps its position.
    pub fn store(&self, state: &StateStore, now_ms: u64) -> io::Result<()> {
        let view = state.read()?;
        let used = read_used_node_ids(&view).map_err(io::Error::other)?;
        let mut ends = read_log_ends(&view).map_err(io::Error::other)?;
        for (id, sequence) in self.members.keys().map(|id| (*id, 0)).chain(self.anchors.iter().copied()) {
            let end = ends.entry(id).or_default();
            *end = LogEnd { until_ms: now_ms, sequence: sequence.max(end.sequence) };
        }
        let unknown = self.members.iter().filter(|(id, _)| !used.contains_key(id));
        let mut writes =
            Vec::from_iter(unknown.map(|(id, data)| (Family::Sys, sys::used_node_id(*id), Some(codec::encode(data)))));
        writes.push((Family::Sys, sys::LEFT_BEHIND.to_vec(), Some(codec::encode(&ends))));
        Ok(state.apply_batch(writes, state.raft_meta()).map(drop)?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_stored_bytes_never_change() {
        assert_eq!(codec::encode(&BTreeMap::from([(2u64, LogEnd { until_ms: 3, sequence: 4 })])), [1, 1, 2, 3, 4]);
    }
}

//! Where an epoch left the history of the one before, by a restore or a recovery.

use alert_core::{
    codec,
    state::{
        Caches, Loss, View, ViewError, Write,
        exchange::unconfirm_sources,
        family::{Family, sys},
        sites::report_left_behind,
    },
};
use serde::{Deserialize, Serialize};

use super::{
    records::NodeRecord,
    state::{StateError, StateStore},
};

/// The last state that two epochs have in common.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fork {
    pub parent_epoch: u64,
    pub log_index: u64,
    pub revision: u64,
    /// When the operator made the fork, in milliseconds since 1970.
    pub at_ms: u64,
    /// The members that were left behind. A drill lists none, because it must not contact them.
    pub former_members: Vec<NodeRecord>,
    /// A drill never writes to a backup store.
    pub is_drill: bool,
}

impl Fork {
    /// `None` in the first epoch, and in one that an older release began.
    pub fn read(view: &dyn View) -> Result<Option<Self>, ViewError> {
        Ok(view.get(Family::Sys, sys::FORK)?.map(|bytes| codec::decode(&bytes)).transpose()?)
    }

    /// Makes followed sources incomplete until their owners confirm them, and reports the searches of older data that
    /// the former members can no longer check. A drill is exempt.
    pub(super) fn note_doubts(&self, state: &StateStore) -> Result<(), StateError> {
        if self.is_drill {
            return Ok(());
        }
        let writes = unconfirm_sources(&state.read()?, &mut Caches::new(state.normalisers()))?;
        state.apply_batch(writes, state.raft_meta())?;
        let members = self.former_members.iter().map(|it| (it.name.as_str(), it.data_centre.as_str()));
        let writes = report_left_behind(&state.read()?, &mut Caches::new(state.normalisers()), members, self.at_ms)?;
        state.apply_batch(writes, state.raft_meta()).map(drop)
    }

    /// The writes that begin `epoch`.
    pub(super) fn writes(&self, epoch: u64, loss: Loss) -> Vec<Write> {
        let put = |key: &[u8], value| (Family::Sys, key.to_vec(), Some(value));
        vec![put(sys::EPOCH, codec::encode(&epoch)), put(sys::FORK, codec::encode(self)), loss.write()]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_stored_bytes_never_change() {
        let fork =
            Fork { parent_epoch: 2, log_index: 3, revision: 4, at_ms: 5, former_members: Vec::new(), is_drill: true };
        let values = fork.writes(6, Loss { from_ms: 7, to_ms: 8 }).into_iter().filter_map(|(.., value)| value);
        assert_eq!(Vec::from_iter(values), [&[1, 6][..], &[1, 2, 3, 4, 5, 0, 1], &[1, 7, 8]]);
    }
}

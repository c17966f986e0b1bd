//! Compares the state hashes of all nodes through the log.
//!
//! `MarkHash` makes each node note its hash at one point of the log. The leader collects the notes and proposes
//! `ConfirmHash` with the majority's. Each node then compares, learners and lagging nodes too. Neither command changes the
//! state hash or the revision.

use serde::{Deserialize, Serialize};

use super::{
    View, ViewError,
    command::Outcome,
    context::Applied,
    family::{Family, sys},
    writer::Writer,
};
use crate::codec;

/// A state hash at the `MarkHash` of one round.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct HashMark {
    /// Counts the `MarkHash` commands.
    pub round: u64,
    pub hash: u128,
}

/// This node's state differs from the majority's.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Divergence {
    pub own_hash: u128,
    pub majority_hash: u128,
}

/// The newest mark of this node.
pub fn read_hash_mark(view: &dyn View) -> Result<Option<HashMark>, ViewError> {
    Ok(view.get(Family::Sys, sys::HASH_MARK)?.map(|bytes| codec::decode(&bytes)).transpose()?)
}

/// The result of the last comparison, if it failed.
pub fn read_divergence(view: &dyn View) -> Result<Option<Divergence>, ViewError> {
    Ok(view.get(Family::Sys, sys::DIVERGED)?.map(|bytes| codec::decode(&bytes)).transpose()?)
}

pub(super) fn mark(writer: &mut Writer<'_>) -> Applied {
    let round = read_hash_mark(writer.view())?.map_or(1, |last| last.round + 1);
    let mark = HashMark { round, hash: writer.meta.state_hash };
    writer.set(Family::Sys, sys::HASH_MARK.to_vec(), Some(codec::encode(&mark)))?;
    Ok(writer.done_without_id(Outcome::Unchanged))
}

/// True if any node's state may be the wrong one.
pub fn is_hash_in_doubt(view: &dyn View) -> Result<bool, ViewError> {
    Ok(view.get(Family::Sys, sys::HASH_IN_DOUBT)?.is_some())
}

pub(super) fn doubt(writer: &mut Writer<'_>) -> Applied {
    writer.set(Family::Sys, sys::HASH_IN_DOUBT.to_vec(), Some(Vec::new()))?;
    Ok(writer.done_without_id(Outcome::Unchanged))
}

pub(super) fn confirm(writer: &mut Writer<'_>, majority: HashMark) -> Applied {
    if is_hash_in_doubt(writer.view())? {
        writer.set(Family::Sys, sys::HASH_IN_DOUBT.to_vec(), None)?;
    }
    if let Some(own) = read_hash_mark(writer.view())?.filter(|own| own.round == majority.round) {
        let divergence = (own != majority).then_some(Divergence { own_hash: own.hash, majority_hash: majority.hash });
        writer.set(Family::Sys, sys::DIVERGED.to_vec(), divergence.as_ref().map(codec::encode))?;
    }
    Ok(writer.done_without_id(Outcome::Unchanged))
}

//! What a restore from a store would read, and how far it would get.

use std::collections::BTreeMap;

use alert_base::time::iso_text;

use crate::{Catalogue, Error, Index, Position, Segment, Store};

/// The period in which one epoch wrote to a store.
#[derive(Debug, Clone, PartialEq, Eq)]
struct History {
    epoch: u64,
    began_ms: u64,
    ended_ms: u64,
    /// The id of its newest backup.
    backup: String,
}

impl Catalogue {
    /// Fails if an epoch went on after a later one began. Only an operator can say which of them is real.
    pub fn check_one_history(&self, positions: &BTreeMap<u64, Position>) -> Result<(), Error> {
        let history = |backups: &[Index]| {
            let (newest, times) =
                (backups.last()?, || backups.iter().filter(|it| !it.without_quorum).map(|it| it.taken_ms));
            let position = positions.get(&newest.epoch);
            let began_ms = times().chain(position.map(|it| it.began_ms)).min()?;
            let ended_ms = times().chain(position.map(|it| it.written_ms)).max()?;
            Some(History { epoch: newest.epoch, began_ms, ended_ms, backup: newest.id.clone() })
        };
        let histories: Vec<_> =
            self.backups.chunk_by(|one, next| one.epoch == next.epoch).filter_map(history).collect();
        let Some((last, earlier)) = histories.split_last() else { return Ok(()) };
        let Some(rival) = earlier.iter().rfind(|history| history.ended_ms > last.began_ms) else { return Ok(()) };
        let [one, other] = [rival, last].map(|History { epoch, began_ms, ended_ms, backup }| {
            format!("epoch {epoch} from {} to {} (newest backup {backup})", iso_text(*began_ms), iso_text(*ended_ms))
        });
        Err(Error::Invalid(format!(
            "the store has two histories that ran at the same time, {one} and {other}: restore the real one with \
             '--backup ID --until end'"
        )))
    }
}

/// The log after one backup.
#[derive(Debug)]
pub struct Plan {
    /// Also those beyond a hole.
    pub segments: Vec<Segment>,
    /// The last entry that can be replayed.
    pub reach: u64,
    /// The last entry that is known to have been shipped. A lower `reach` means a hole.
    pub shipped: u64,
    /// A restore has every write that was acknowledged before this time, in milliseconds since 1970.
    pub complete_ms: u64,
}

impl Store {
    /// `position` is that of the backup's epoch. Read it before this call, so that its segments are listed.
    pub async fn plan(&self, index: &Index, position: Option<&Position>) -> Result<Plan, Error> {
        let segments = self.segments(index.epoch, index.log_index).await?;
        let reach = Segment::reach(&segments, index.log_index);
        let shipped = position.map_or(0, |it| it.last_index).max(reach);
        let log_ms = position.filter(|_| reach == shipped).map_or(0, |it| it.complete_ms);
        Ok(Plan { segments, reach, shipped, complete_ms: index.complete_ms().max(log_ms) })
    }
}

//! Compares the progress of partners' copies with their agreements' sharing timescales.

use std::{
    collections::{BTreeMap, btree_map::Entry},
    ops::Range,
    time::Duration,
};

use super::{
    AGREEMENT_DUTIES_LEVEL, Change, FeedEntries, Meta, View, ViewError,
    family::{self, Family},
    read_acknowledgements, read_agreement, read_command_level, read_label, scan_prefix,
    writer::Writer,
};
use crate::{
    alert::{Agreement, Caller, Partition, RuleSet, Sight, Viewer},
    codec,
    limits::LATE_SCAN_ENTRIES_MAX,
    pb,
};

const HOUR_MS: u64 = 60 * 60 * 1000;

/// A change from before this time is late at `now_ms`. `None` if the agreement has no sharing timescale.
fn late_before_ms(agreement: &pb::Agreement, now_ms: u64) -> Option<u64> {
    let timescale = Duration::try_from(agreement.sharing_timescale?).ok()?;
    Some(now_ms.saturating_sub(u64::try_from(timescale.as_millis()).unwrap_or(u64::MAX)))
}

/// The late changes in a part of the feed.
#[derive(Default)]
struct Late {
    /// Changes of open alerts.
    open: u64,
    /// Some change is late, or there were too many old entries to tell.
    any: bool,
}

/// The changes in `revisions` from before `before_ms` that are visible to `viewer`.
fn late(view: &dyn View, viewer: &Viewer, revisions: Range<u64>, before_ms: u64) -> Result<Late, ViewError> {
    let mut entries = FeedEntries::after(view, revisions.start.saturating_sub(1))?;
    let (mut late, mut partitions) = (Late::default(), BTreeMap::new());
    for _ in 0..LATE_SCAN_ENTRIES_MAX {
        let entry = entries.next_entry()?;
        let entry = entry.filter(|(revision, entry)| revisions.contains(revision) && entry.at_ms < before_ms);
        let Some((_, entry)) = entry else { return Ok(late) };
        let Change::Alert { before, after, .. } = entry.change else { continue };
        let mut is_open = false;
        for id in before.into_iter().chain(after) {
            let visible = match partitions.entry(id) {
                Entry::Occupied(known) => *known.get(),
                Entry::Vacant(new) => {
                    let label = read_label(view, id)?;
                    *new.insert((viewer.sight(&label) != Sight::Hidden).then_some(label.partition))
                }
            };
            late.any |= visible.is_some();
            is_open |= visible == Some(Partition::Open);
        }
        late.open += u64::from(is_open);
    }
    Ok(Late { any: true, ..late })
}

/// Adds the late ones among the `revisions` that `caller` acknowledges now to the agreement's count for this hour.
/// `oldest_ms` is the time of the oldest of these changes that is visible to the caller.
pub(super) fn note_late(
    writer: &mut Writer<'_>,
    caller: &Caller,
    agreement: &str,
    revisions: Range<u64>,
    oldest_ms: u64,
) -> Result<(), ViewError> {
    let now_ms = writer.meta.time_ms;
    let Some(agreement) = read_agreement(writer.view(), agreement)? else { return Ok(()) };
    let Some(before_ms) = late_before_ms(&agreement, now_ms).filter(|before_ms| oldest_ms < *before_ms) else {
        return Ok(());
    };
    if read_command_level(writer.view())? < AGREEMENT_DUTIES_LEVEL {
        return Ok(());
    }
    let Some(rules) = writer.rules()? else { return Ok(()) };
    let viewer = Viewer::of_authority(caller.clone(), Some(Agreement::new(&agreement)), &rules);
    let count = late(writer.view(), &viewer, revisions, before_ms)?.open;
    if count == 0 {
        return Ok(());
    }
    let key = family::key(&[&family::late_changes(&agreement.id), &(now_ms / HOUR_MS).to_be_bytes()]);
    let earlier: Option<u64> = writer.get(Family::Rules, &key)?.map(|bytes| codec::decode(&bytes)).transpose()?;
    writer.set(Family::Rules, key, Some(codec::encode(&(earlier.unwrap_or(0) + count))))
}

/// The changes of open alerts that were acknowledged late, in the hours that overlap `span_ms`.
pub fn read_late_changes(view: &dyn View, agreement: &str, span_ms: &Range<u64>) -> Result<u64, ViewError> {
    let mut sum = 0;
    scan_prefix(view, Family::Rules, &family::late_changes(agreement), |key, value| {
        let hour_ms = key.last_chunk().map_or(0, |hour| u64::from_be_bytes(*hour)) * HOUR_MS;
        if hour_ms < span_ms.end && span_ms.start < hour_ms + HOUR_MS {
            sum += codec::decode::<u64>(value)?;
        }
        Ok(true)
    })?;
    Ok(sum)
}

/// The partner's copies for which a change has now waited longer than the sharing timescale. Nothing is owed under an
/// agreement that is not in force.
pub fn count_late_copies(
    view: &dyn View,
    rules: &RuleSet,
    agreement: &pb::Agreement,
    now_ms: u64,
) -> Result<u64, ViewError> {
    let terms = Agreement::new(agreement);
    let Some(before_ms) = late_before_ms(agreement, now_ms).filter(|_| terms.in_force(now_ms)) else { return Ok(0) };
    let compacted_before = Meta::read(view)?.feed_compacted_before;
    let mut count = 0;
    for (caller, held) in read_acknowledgements(view, &agreement.id)? {
        if !terms.is_for(&caller) {
            continue;
        }
        let viewer = Viewer::of_authority(caller, Some(terms.clone()), rules);
        let is_lost = held.revision + 1 < compacted_before && held.at_ms < before_ms;
        count += u64::from(is_lost || late(view, &viewer, held.revision + 1..u64::MAX, before_ms)?.any);
    }
    Ok(count)
}

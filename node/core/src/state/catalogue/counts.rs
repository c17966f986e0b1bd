//! The number of alerts with each label: now, and created or ended on each day (UTC).

use std::ops::Range;

use super::{
    alerts::{Listed, by_id},
    corrupt, field, successor,
};
use crate::{
    alert::{AlertId, LabelId},
    state::{
        DAY_MS, Overlay, View, ViewError,
        family::{Family, key},
        scan_prefix,
    },
};

/// Ids start with their time, and those with this prefix span under five hours. A period that cuts a day reads only the
/// index entries with the prefixes of that day's counters.
const ID_PREFIX_BYTES: usize = 3;

/// The number is the position of its time in an alert's index entry.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum AlertEvent {
    Created = 0,
    Ended = 1,
}

fn of_day(at_ms: u64) -> Vec<u8> {
    key(&[b"d", &(at_ms / DAY_MS).to_be_bytes()])
}

pub(super) fn add(state: &mut Overlay<'_>, id: AlertId, alert: &Listed, change: i64) -> Result<(), ViewError> {
    let label = alert.label.to_be_bytes();
    let daily =
        |event: AlertEvent, at_ms| key(&[&of_day(at_ms), &[event as u8], &label, &id.as_bytes()[..ID_PREFIX_BYTES]]);
    let ended = alert.ended_ms.map(|at_ms| daily(AlertEvent::Ended, at_ms));
    for key in [key(&[b"c", &label]), daily(AlertEvent::Created, alert.created_ms)].into_iter().chain(ended) {
        let before = state.get(Family::Catalogue, &key)?.map_or(Ok([0; 8]), |value| field(&value, 0))?;
        let count = u64::from_be_bytes(before).checked_add_signed(change).ok_or_else(corrupt)?;
        state.set(Family::Catalogue, key, (count > 0).then(|| count.to_be_bytes().into()));
    }
    Ok(())
}

/// Each label that has alerts, with their number.
pub fn count_alerts(view: &dyn View) -> Result<Vec<(LabelId, u64)>, ViewError> {
    let mut counts = Vec::new();
    scan_prefix(view, Family::Catalogue, b"c", |key, value| {
        counts.push((LabelId::from_be_bytes(field(key, 1)?), u64::from_be_bytes(field(value, 0)?)));
        Ok(true)
    })?;
    Ok(counts)
}

/// Visits partial counts of the events in `period`, by the alerts' current labels. `labels` must be sorted. If `visit`
/// returns false, this returns the `from` with which to continue.
pub fn count_events<E: From<ViewError>>(
    view: &dyn View,
    labels: &[LabelId],
    period: &Range<u64>,
    from: &[u8],
    mut visit: impl FnMut(AlertEvent, LabelId, u64) -> Result<bool, E>,
) -> Result<Option<Vec<u8>>, E> {
    let mut counters = view.cursor(Family::Catalogue);
    counters.seek(from.max(&of_day(period.start)), b"d")?;
    while let Some((counter, value)) = counters.entry() {
        let day_ms = u64::from_be_bytes(field(counter, 1)?) * DAY_MS;
        if day_ms >= period.end {
            break;
        }
        let event =
            if field(counter, 9)? == [AlertEvent::Created as u8] { AlertEvent::Created } else { AlertEvent::Ended };
        let label = LabelId::from_be_bytes(field(counter, 10)?);
        if labels.binary_search(&label).is_ok() {
            let (part, mut count) = (period.start.max(day_ms)..period.end.min(day_ms + DAY_MS), 0);
            if part.end - part.start == DAY_MS {
                count = u64::from_be_bytes(field(value, 0)?);
            } else {
                scan_prefix(view, Family::Catalogue, &key(&[&by_id(label), &counter[14..]]), |_, times| {
                    count += u64::from(part.contains(&u64::from_be_bytes(field(times, 8 * event as usize)?)));
                    Ok(true)
                })?;
            }
            if !visit(event, label, count)? {
                return Ok(Some(successor(counter)));
            }
        }
        counters.next()?;
    }
    Ok(None)
}

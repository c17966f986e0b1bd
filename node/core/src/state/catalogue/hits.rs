//! Hits by the authorities that they concern, and by time.

use std::ops::Range;

use super::{field, successor};
use crate::{
    alert::{AlertId, Label, Role, Viewer, party, time::field_ms},
    pb,
    state::{
        Overlay, View, ViewError,
        family::{Family, key, text},
        read_home, scan_prefix,
    },
};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum HitEvent {
    Reported = 0,
    Answered = 1,
}

/// All foreign owners and live sources share the list with empty names.
fn list(party: &str, authority: &str) -> Vec<u8> {
    key(&[b"h", &text(party), &text(authority)])
}

/// The prefixes of the lists with the hits that may concern the viewer.
pub(in crate::state) fn hit_lists(view: &dyn View, viewer: &Viewer) -> Result<Vec<Vec<u8>>, ViewError> {
    let (caller, country) = (viewer.caller(), party::canonical(&viewer.caller().country));
    let keeps_foreign = caller.role == Role::Bureau && (viewer.is_gateway() || country != read_home(view)?);
    Ok([list(&country, &caller.authority)].into_iter().chain(keeps_foreign.then(|| list("", ""))).collect())
}

/// The hits that the authorities of a foreign party have reported.
pub(in crate::state) fn hits_of_party(view: &dyn View, party: &str) -> Result<Vec<AlertId>, ViewError> {
    let mut ids = Vec::new();
    scan_prefix(view, Family::Catalogue, &key(&[b"h", &text(party)]), |key, _| {
        ids.extend(key.last_chunk().copied().map(AlertId::from_bytes));
        Ok(true)
    })?;
    Ok(ids)
}

/// Adds or removes the entries of a hit. `alert` is the current label of its alert.
pub(in crate::state) fn note_hit(
    state: &mut Overlay<'_>,
    id: AlertId,
    hit: &pb::Hit,
    alert: Option<&Label>,
    is_added: bool,
) -> Result<(), ViewError> {
    let home = read_home(state)?;
    let owner =
        alert.filter(|it| it.owner_party == home).map_or_else(|| list("", ""), |it| list(home, &it.owner_authority));
    let reporter = list(
        hit.reported_by.as_ref().map_or("", |it| &it.code),
        hit.reporting_authority.as_ref().map_or("", |it| &it.value),
    );
    let events = [(HitEvent::Reported, &hit.reported_at), (HitEvent::Answered, &hit.answered_at)].into_iter();
    let times = events.filter_map(|(event, at)| Some(key(&[b"t", &field_ms(at)?.to_be_bytes(), &[event as u8]])));
    for prefix in times.chain([owner, reporter]) {
        state.set(Family::Catalogue, key(&[&prefix, id.as_bytes()]), is_added.then(Vec::new));
    }
    Ok(())
}

/// Visits the hits that were reported or answered in `period`. If `visit` returns false, this returns the `from` with
/// which to continue.
pub fn scan_hit_events<E: From<ViewError>>(
    view: &dyn View,
    period: &Range<u64>,
    from: &[u8],
    mut visit: impl FnMut(HitEvent, AlertId) -> Result<bool, E>,
) -> Result<Option<Vec<u8>>, E> {
    let mut cursor = view.cursor(Family::Catalogue);
    cursor.seek(from.max(&key(&[b"t", &period.start.to_be_bytes()])), b"t")?;
    while let Some((key, _)) = cursor.entry()
        && u64::from_be_bytes(field(key, 1)?) < period.end
    {
        let event = if field(key, 9)? == [HitEvent::Reported as u8] { HitEvent::Reported } else { HitEvent::Answered };
        if !visit(event, AlertId::from_bytes(field(key, 10)?))? {
            return Ok(Some(successor(key)));
        }
        cursor.next()?;
    }
    Ok(None)
}

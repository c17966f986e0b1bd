//! The alerts of each label, by id and by expiry.

use super::{Merged, corrupt, counts, field, successor};
use crate::{
    alert::{AlertId, LabelId, StoredAlert, sections, time::field_ms},
    pb,
    state::{
        Overlay, View, ViewError,
        alerts::{Loaded, ends_ms},
        exchange::lineage,
        family::{Family, key},
    },
};

/// Up to this many expiring alerts are sorted in memory. Beyond it, their labels are read in id order.
const SORTED_EXPIRIES_MAX: usize = 16_384;

pub(super) fn by_id(label: LabelId) -> Vec<u8> {
    key(&[b"a", &label.to_be_bytes()])
}

fn by_expiry(label: LabelId, is_mirrored: bool) -> Vec<u8> {
    key(&[if is_mirrored { b"f" } else { b"e" }, &label.to_be_bytes()])
}

/// What the lists by label have of an alert.
#[derive(PartialEq, Eq)]
pub(super) struct Listed {
    pub label: LabelId,
    pub created_ms: u64,
    pub ended_ms: Option<u64>,
    expires_ms: Option<u64>,
    is_mirrored: bool,
}

impl Listed {
    fn of(view: &dyn View, id: AlertId, loaded: &Loaded) -> Result<Self, ViewError> {
        let header = &loaded.stored.header;
        // A tombstone does not change, so its last change was the end.
        let ended_ms = loaded.is_ended().then_some(header.changed_at_ms);
        Ok(Self {
            label: header.label,
            created_ms: header.created_at_ms,
            ended_ms,
            expires_ms: ends_ms(&loaded.alert),
            is_mirrored: lineage::came_from_feed(view, id, &loaded.alert)?,
        })
    }

    fn write(&self, state: &mut Overlay<'_>, id: AlertId, is_added: bool) -> Result<(), ViewError> {
        let times =
            || [self.created_ms, self.ended_ms.or(self.expires_ms).unwrap_or(u64::MAX)].map(u64::to_be_bytes).concat();
        state.set(Family::Catalogue, key(&[&by_id(self.label), id.as_bytes()]), is_added.then(times));
        self.write_expiry(state, id, is_added);
        counts::add(state, id, self, if is_added { 1 } else { -1 })
    }

    fn write_expiry(&self, state: &mut Overlay<'_>, id: AlertId, is_added: bool) {
        if let Some(at_ms) = self.expires_ms {
            state.set(
                Family::Catalogue,
                key(&[&by_expiry(self.label, self.is_mirrored), &at_ms.to_be_bytes(), id.as_bytes()]),
                is_added.then(Vec::new),
            );
        }
    }
}

/// Replaces the entries of `before` with those of `after`.
pub(in crate::state) fn note_alert(
    state: &mut Overlay<'_>,
    id: AlertId,
    before: Option<&Loaded>,
    after: Option<&Loaded>,
) -> Result<(), ViewError> {
    super::aliases::note(state, id, before, after);
    let [before, after] = [before, after].map(|it| it.map(|it| Listed::of(state, id, it)).transpose());
    let (before, after) = (before?, after?);
    if before != after {
        before.iter().try_for_each(|it| it.write(state, id, false))?;
        after.iter().try_for_each(|it| it.write(state, id, true))?;
    }
    Ok(())
}

/// [`note_alert`] for a new alert that is in force, and does not look like a followed one.
pub(in crate::state) fn note_new_alert(
    state: &mut Overlay<'_>,
    id: AlertId,
    label: LabelId,
    created_ms: u64,
    expires_ms: u64,
) -> Result<(), ViewError> {
    Listed { label, created_ms, ended_ms: None, expires_ms: Some(expires_ms), is_mirrored: false }
        .write(state, id, true)
}

/// Moves the expiry of a record that has just joined a followed alert's lineage.
pub(in crate::state) fn note_mirrored(state: &mut Overlay<'_>, id: AlertId, loaded: &Loaded) -> Result<(), ViewError> {
    let listed = Listed::of(state, id, loaded)?;
    Listed { is_mirrored: false, ..listed }.write_expiry(state, id, false);
    listed.write_expiry(state, id, true);
    Ok(())
}

/// The alerts that a scan visits.
pub struct Selection {
    labels: Vec<LabelId>,
    expires_before_ms: Option<u64>,
}

impl Selection {
    /// The alerts with one of these labels, optionally only those that expire before a time.
    pub fn new(mut labels: Vec<LabelId>, expires_before_ms: Option<u64>) -> Self {
        labels.sort_unstable();
        Self { labels, expires_before_ms }
    }

    fn take(&self, record: &[u8]) -> Result<Option<StoredAlert>, ViewError> {
        let stored = StoredAlert::decode(record)?;
        let mut is_taken = self.labels.binary_search(&stored.header.label).is_ok();
        if let Some(before_ms) = self.expires_before_ms.filter(|_| is_taken) {
            let lifecycle: pb::Lifecycle = stored.section(sections::LIFECYCLE)?;
            is_taken = field_ms(&lifecycle.expires_at).is_some_and(|at_ms| at_ms < before_ms);
        }
        Ok(is_taken.then_some(stored))
    }

    /// The sorted ids, if the expiry selects few.
    fn expiring(&self, view: &dyn View) -> Result<Option<Vec<AlertId>>, ViewError> {
        let (Some(before_ms), mut ids) = (self.expires_before_ms, Vec::new()) else { return Ok(None) };
        scan_expiries(view, &self.labels, &self.labels, None, |at_ms, id| {
            ids.extend((at_ms < before_ms).then_some(id));
            Ok::<_, ViewError>(at_ms < before_ms && ids.len() < SORTED_EXPIRIES_MAX)
        })?;
        ids.sort_unstable();
        Ok((ids.len() < SORTED_EXPIRIES_MAX).then_some(ids))
    }
}

/// Visits the selected alerts after `after` in id order, until `visit` returns false. It may also get `None` for an
/// alert that has a selected label but expires too late. It never learns of other labels.
pub fn scan_alerts<E: From<ViewError>>(
    view: &dyn View,
    selection: &Selection,
    after: Option<AlertId>,
    mut visit: impl FnMut(AlertId, Option<StoredAlert>) -> Result<bool, E>,
) -> Result<(), E> {
    // The index costs a seek for each label. So the records are read directly until as many have been skipped.
    let (mut records, mut skipped) = (view.cursor(Family::Alerts), 0);
    records.seek(&after.map(|id| successor(id.as_bytes())).unwrap_or_default(), b"")?;
    let last = loop {
        let Some((key, value)) = records.entry() else { return Ok(()) };
        let id = AlertId::from_bytes(field(key, 0)?);
        match selection.take(value)? {
            None if skipped == selection.labels.len() => break id,
            None => skipped += 1,
            taken => {
                if !visit(id, taken)? {
                    return Ok(());
                }
            }
        }
        records.next()?;
    };
    let read = |id: AlertId| selection.take(&view.get(Family::Alerts, id.as_bytes())?.ok_or_else(corrupt)?);
    if let Some(ids) = selection.expiring(view)? {
        for id in ids.into_iter().filter(|id| *id > last) {
            if !visit(id, read(id)?)? {
                break;
            }
        }
        return Ok(());
    }
    let mut listed =
        Merged::new(view, Family::Catalogue, selection.labels.iter().copied().map(by_id), last.as_bytes())?;
    while let Some((key, times)) = listed.next_entry()? {
        let (id, until_ms) = (AlertId::from_bytes(field(&key, 0)?), u64::from_be_bytes(field(&times, 8)?));
        let may_be_taken = selection.expires_before_ms.is_none_or(|before_ms| until_ms < before_ms);
        if !visit(id, if may_be_taken { read(id)? } else { None })? {
            break;
        }
    }
    Ok(())
}

/// Visits the alerts of these labels by expiry and id, after `after`, until `visit` returns false. Records that
/// came from a partner's feed are visited only for the labels in `mirrored`.
pub fn scan_expiries<E: From<ViewError>>(
    view: &dyn View,
    labels: &[LabelId],
    mirrored: &[LabelId],
    after: Option<(u64, AlertId)>,
    mut visit: impl FnMut(u64, AlertId) -> Result<bool, E>,
) -> Result<(), E> {
    let after = after.map(|(at_ms, id)| key(&[&at_ms.to_be_bytes(), id.as_bytes()])).unwrap_or_default();
    let lists = labels.iter().map(|it| by_expiry(*it, false)).chain(mirrored.iter().map(|it| by_expiry(*it, true)));
    let mut listed = Merged::new(view, Family::Catalogue, lists, &after)?;
    while let Some((key, _)) = listed.next_entry()?
        && visit(u64::from_be_bytes(field(&key, 0)?), AlertId::from_bytes(field(&key, 8)?))?
    {}
    Ok(())
}

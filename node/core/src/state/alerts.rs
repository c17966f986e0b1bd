//! Stores one alert: its record and all data derived from it.
//!
//! Index entries, due times and counts are pure functions of the stored record. A write computes them for the old and
//! the new record and stores the difference, so no stale entry remains.

use std::{collections::BTreeMap, sync::Arc};

use prost::Message;

use super::{
    View, ViewError, Write, catalogue,
    commands::{attachments, hit_notices, hits, upsert::parent_of},
    family::{self, Due, Family, Hanging},
    feed::Change,
    held, indexing, register,
    writer::Writer,
};
use crate::{
    alert::{
        AlertId, Caller, Header, Label, RecordError, RuleSet, StoredAlert,
        lifecycle::{next_boundary, next_effect_boundary},
        priority, sections,
        time::field_ms,
        victim,
    },
    mutants::Mutant,
    pb,
    search::{
        Normaliser,
        index::{self, IndexInput},
    },
};

impl From<RecordError> for ViewError {
    fn from(error: RecordError) -> Self {
        Self(error.to_string())
    }
}

/// A record read for a change: stored form, decoded content, and its label.
pub(super) struct Loaded {
    pub stored: StoredAlert,
    pub alert: pb::Alert,
    pub label: Label,
}

impl Loaded {
    pub fn new(view: &dyn View, stored: StoredAlert) -> Result<Self, ViewError> {
        Ok(Self {
            alert: stored.to_alert()?,
            label: Arc::unwrap_or_clone(super::read_label(view, stored.header.label)?),
            stored,
        })
    }

    fn as_version(&self) -> held::Version<'_> {
        (&self.alert, self.state() == pb::AlertState::Active)
    }

    pub fn state(&self) -> pb::AlertState {
        pb::AlertState::try_from(self.stored.header.state).unwrap_or(pb::AlertState::Unspecified)
    }

    pub fn version(&self) -> u64 {
        self.stored.header.version
    }

    /// The last version with content, unless the history is purged.
    pub fn last_content(&self, view: &dyn View, id: AlertId) -> Result<Option<pb::Alert>, ViewError> {
        if !self.is_ended() {
            return Ok(Some(self.alert.clone()));
        }
        Ok(read_version(view, id, self.version() - 1)?.map(|last| last.to_alert()).transpose()?)
    }

    /// A tombstone is all that is left.
    pub fn is_ended(&self) -> bool {
        matches!(self.state(), pb::AlertState::Expired | pb::AlertState::Deleted)
    }
}

pub(super) fn load(writer: &Writer<'_>, id: AlertId) -> Result<Option<Loaded>, ViewError> {
    let Some(bytes) = writer.get(Family::Alerts, id.as_bytes())? else { return Ok(None) };
    Loaded::new(writer.view(), StoredAlert::decode(&bytes)?).map(Some)
}

/// One version of an alert: the one that it has, or one before it that is kept.
pub fn read_version(view: &dyn View, id: AlertId, version: u64) -> Result<Option<StoredAlert>, ViewError> {
    let stored = |bytes: Option<Vec<u8>>| bytes.map(|bytes| StoredAlert::decode(&bytes)).transpose();
    let current = stored(view.get(Family::Alerts, id.as_bytes())?)?;
    if current.as_ref().is_some_and(|current| current.header.version == version) {
        return Ok(current);
    }
    Ok(stored(view.get(Family::History, &family::history(id, version))?)?)
}

/// Visits the kept versions of an alert, oldest first.
pub(crate) fn scan_versions(
    view: &dyn View,
    id: AlertId,
    current: StoredAlert,
    mut visit: impl FnMut(StoredAlert) -> Result<(), ViewError>,
) -> Result<(), ViewError> {
    if current.header.version > 1 {
        super::scan_prefix(view, Family::History, id.as_bytes(), |_, value| {
            visit(StoredAlert::decode(value)?).map(|()| true)
        })?;
    }
    visit(current)
}

/// When an alert ends by itself.
pub(super) fn ends_ms(alert: &pb::Alert) -> Option<u64> {
    field_ms(&alert.lifecycle.as_ref()?.expires_at)
}

/// The `Header::change` of a first version.
pub(super) const CREATE: &str = "create";

/// A new version of an alert, before it is stored.
pub(super) struct Draft {
    pub id: AlertId,
    /// Encoded content sections. A lifecycle among them gives way to that of `alert`.
    pub content: Vec<u8>,
    /// The same content decoded, with its new lifecycle.
    pub alert: pb::Alert,
    pub state: pb::AlertState,
    /// "create", "update"...
    pub change: &'static str,
    pub by: Option<Caller>,
}

/// Stores a new version; `before` is what it replaces: without it the id is free. Gives back its version.
pub(super) fn store(
    writer: &mut Writer<'_>,
    rules: &RuleSet,
    before: Option<&Loaded>,
    draft: Draft,
) -> Result<u64, ViewError> {
    writer.meta.revision += 1;
    let meta = &writer.meta;
    let mut stored = StoredAlert {
        header: Header {
            data_key_id: 0,
            version: before.map_or(1, |loaded| loaded.version() + 1),
            revision: meta.revision,
            created_at_ms: before.map_or(meta.time_ms, |loaded| loaded.stored.header.created_at_ms),
            changed_at_ms: meta.time_ms,
            state: draft.state as i32,
            label: 0,
            change: draft.change.into(),
            changed_by: draft.by,
            priority: 0,
        },
        alert: draft.content,
    };
    let mut alert = draft.alert;
    let lifecycle = alert.lifecycle.get_or_insert_default().encode_to_vec();
    stored.replace_section(sections::LIFECYCLE, Some(&lifecycle))?;
    let label = super::purposes::as_enforced(
        writer.view(),
        Label::of(&alert, draft.state, rules, stored.header.changed_at_ms),
    )?;
    stored.header.label = writer.intern(&label)?;
    stored.header.priority = priority(&alert, rules);
    let after = Loaded { stored, alert, label };

    let (key, bytes) = (draft.id.as_bytes().to_vec(), after.stored.encode());
    match before {
        None => writer.insert(Family::Alerts, key, bytes),
        Some(before) => {
            let history = family::history(draft.id, before.version());
            writer.insert(Family::History, history, before.stored.encode());
            attachments::keep_referenced(writer, draft.id, &before.alert, Some(&after.alert))?;
            writer.set(Family::Alerts, key, Some(bytes))?;
            hits::follow_owner(writer, draft.id, &before.label, &after.label)?;
        }
    }
    write_derived(writer, rules, draft.id, before, Some(&after))?;
    if register::is_enabled(writer.view())? {
        before.map(|before| register::note_version(writer, draft.id, before, &after)).transpose()?;
    } else {
        super::restrictions::note_version(writer, rules, draft.id, before, &after)?;
    }
    let change = Change::Alert {
        id: draft.id,
        version: after.version(),
        before: before.map(|loaded| loaded.stored.header.label),
        after: Some(after.stored.header.label),
    };
    writer.tell(change);
    before.map_or(Ok(()), |before| hit_notices::follow(writer, rules, draft.id, before, &after))?;
    Ok(after.version())
}

/// Removes the record and every version before it. The feed tells it as a removal.
pub(super) fn erase(writer: &mut Writer<'_>, rules: &RuleSet, id: AlertId, loaded: &Loaded) -> Result<(), ViewError> {
    writer.meta.revision += 1;
    purge_history(writer, rules, id)?;
    held::remove(writer, rules, id, vec![(Family::Alerts, id.as_bytes().to_vec(), None)])?;
    if !Mutant::ErasedKeyLeft.is_planted() {
        write_derived(writer, rules, id, Some(loaded), None)?;
    }

    attachments::keep_referenced(writer, id, &loaded.alert, None)?;
    let change =
        Change::Alert { id, version: loaded.version() + 1, before: Some(loaded.stored.header.label), after: None };
    writer.tell(change);
    Ok(())
}

/// Removes every superseded version of an alert.
pub(super) fn purge_history(writer: &mut Writer<'_>, rules: &RuleSet, id: AlertId) -> Result<(), ViewError> {
    super::decisions::forget(writer, id)?;
    super::runs::notes::Notes::change(writer, id, |notes| *notes = Default::default())?;
    super::submitters::note(writer, id, None)?;
    super::exchange::attachments::forget(writer, id)?;
    let mut keys = Vec::new();
    super::scan_prefix(writer.view(), Family::History, id.as_bytes(), |key, _| {
        keys.push((Family::History, key.to_vec(), None));
        Ok(true)
    })?;
    held::remove(writer, rules, id, keys)
}

/// Removes the data of victims from every superseded version of an alert. Which consents were withdrawn stays.
pub(super) fn forget_victims(writer: &mut Writer<'_>, rules: &RuleSet, id: AlertId) -> Result<(), ViewError> {
    let mut without = Vec::new();
    super::scan_prefix(writer.view(), Family::History, id.as_bytes(), |key, value| {
        let mut stored = StoredAlert::decode(value)?;
        let told: pb::VictimSection = stored.section(sections::VICTIMS)?;
        let left = pb::VictimSection { victims: victim::withdrawals(&told.victims) }.encode_to_vec();
        stored.replace_section(sections::VICTIMS, Some(left.as_slice()).filter(|left| !left.is_empty()))?;
        let stored = stored.encode();
        if stored != value {
            without.push((Family::History, key.to_vec(), Some(stored)));
        }
        Ok(true)
    })?;
    held::remove(writer, rules, id, without)
}

/// From feature version 6 the index has scheduled alerts too, so that a search finds them from their start.
fn is_indexed(view: &dyn View, loaded: &Loaded) -> Result<bool, ViewError> {
    Ok(loaded.state() == pb::AlertState::Active
        || loaded.state() == pb::AlertState::Scheduled && register::migration::is_newer(view, &loaded.stored.header)?)
}

/// An alert as the index sees it.
fn index_input(id: AlertId, loaded: &Loaded, normaliser: Normaliser) -> IndexInput<'_> {
    IndexInput {
        id,
        partition: loaded.label.partition,
        label: loaded.stored.header.label,
        priority: loaded.stored.header.priority,
        created_at_ms: loaded.stored.header.created_at_ms,
        normaliser,
        alert: &loaded.alert,
    }
}

/// What puts a stored alert into an index that lacks it.
pub(super) fn index_entries(
    view: &dyn View,
    id: AlertId,
    loaded: &Loaded,
    normaliser: Normaliser,
) -> Result<Vec<Write>, ViewError> {
    let mut writes = held::entries(view, id, loaded.stored.clone(), &[normaliser])?;
    if is_indexed(view, loaded)? {
        index::derive(&index_input(id, loaded, normaliser), &mut |family, key, value| {
            writes.push((family, key, Some(value)))
        });
    }
    Ok(writes)
}

type Derived = BTreeMap<(Family, Vec<u8>), Vec<u8>>;

/// Everything that follows from a record alone, whatever rules are in force by now: index entries, due times, what it
/// hangs on.
fn derived(view: &dyn View, id: AlertId, loaded: &Loaded, normalisers: &[Normaliser]) -> Result<Derived, ViewError> {
    let mut entries = Derived::new();
    for normaliser in if is_indexed(view, loaded)? { normalisers } else { &[] } {
        index::derive(&index_input(id, loaded, *normaliser), &mut |family, key, value| {
            entries.insert((family, key), value);
        });
    }
    for (at_ms, due) in due_times(loaded) {
        entries.insert((Family::Expiry, family::due(at_ms, due, id)), Vec::new());
    }
    if let Some(parent) = parent_of(&loaded.alert).filter(|_| !loaded.is_ended()) {
        entries.insert((Family::Links, family::hanging(parent, Hanging::Child, id)), Vec::new());
    }
    Ok(entries)
}

fn due_times(loaded: &Loaded) -> Vec<(u64, Due)> {
    let Some(lifecycle) = &loaded.alert.lifecycle else { return Vec::new() };
    if loaded.is_ended() {
        let until = lifecycle.tombstone.as_ref().and_then(|tombstone| field_ms(&tombstone.history_until));
        return until.map(|at| (at, Due::PurgeHistory)).into_iter().collect();
    }
    let start = field_ms(&lifecycle.valid_from).filter(|_| loaded.state() == pb::AlertState::Scheduled);
    let changed_at_ms = loaded.stored.header.changed_at_ms;
    let action = loaded.alert.action.as_ref().filter(|_| loaded.state() == pb::AlertState::Active);
    let effect = action.and_then(|action| next_effect_boundary(action, changed_at_ms));
    let boundary = next_boundary(lifecycle, changed_at_ms).into_iter().chain(effect).min();
    [
        start.map(|at| (at, Due::Activate)),
        field_ms(&lifecycle.expires_at).map(|at| (at, Due::Expire)),
        boundary.map(|at| (at, Due::Restriction)),
    ]
    .into_iter()
    .flatten()
    .collect()
}

fn write_derived(
    writer: &mut Writer<'_>,
    rules: &RuleSet,
    id: AlertId,
    before: Option<&Loaded>,
    after: Option<&Loaded>,
) -> Result<(), ViewError> {
    let normalisers = indexing::kept(writer, rules, id)?;
    catalogue::note_alert(writer.unhashed(), id, before, after)?;
    if let Some(after) = after {
        for normaliser in &normalisers {
            held::add(writer.unhashed(), id, *normaliser, before.map(Loaded::as_version), after.as_version())?;
        }
    }
    let new = after.map(|loaded| derived(writer.view(), id, loaded, &normalisers)).transpose()?.unwrap_or_default();
    match before {
        // Each of these keys holds the id, so none is there yet.
        None => new.into_iter().for_each(|((family, key), value)| writer.insert(family, key, value)),
        Some(before) => {
            let mut old = derived(writer.view(), id, before, &normalisers)?;
            for (place, value) in new {
                if old.remove(&place).as_ref() != Some(&value) {
                    writer.set(place.0, place.1, Some(value))?;
                }
            }
            for (family, key) in old.into_keys() {
                writer.set(family, key, None)?;
            }
        }
    }
    let counts = &mut writer.meta.alerts_by_state;
    if let Some(before) = before {
        let count = counts.entry(before.stored.header.state).or_default();
        *count = count.checked_sub(1).expect("a stored alert was counted when it was stored");
    }
    if let Some(after) = after {
        *counts.entry(after.stored.header.state).or_default() += 1;
    }
    counts.retain(|_, count| *count > 0);
    Ok(())
}

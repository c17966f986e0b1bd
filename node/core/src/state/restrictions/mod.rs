//! The register of restrictions of feature version 5. From version 6, [`register`](super::register) replaces it. A
//! cluster that holds version 5 and the replay of older logs still need it, so its behaviour must not change.
//!
//! Each restricted alert has one [`Entry`], indexed by hashes of its references and its subject.
//!
//! * `entry`: the stored form and its index
//! * `inherit`: gives new content the restrictions of the entries that it matches
//! * `migration`: registers the restrictions of earlier feature versions

pub(super) mod entry;
mod inherit;
pub(super) mod migration;

use entry::Scope;
pub use entry::{Entry, scan_entries};
pub(super) use inherit::Inherited;
use inherit::are_held_elsewhere;
pub use migration::is_running as is_migrating;

use super::{
    RESTRICTIONS_LEVEL, View, ViewError,
    alerts::{self, Loaded},
    approval,
    command::{Done, Outcome, Rejection},
    commands::revert::REVERT,
    context::{Applied, Context, check_length, invalid},
    decisions::{is_restricted, reviews},
    exchange::erasure::is_purge,
    family::{self, Due, Family},
    read_command_level,
    runs::undo::UNDO,
    writer::Writer,
};
use crate::{
    alert::{AlertId, RuleSet, Viewer, retention::history_until, time::from_ms},
    limits, pb,
    search::subject_keys::SubjectKeys,
};

pub(super) fn is_enabled(view: &dyn View) -> Result<bool, ViewError> {
    Ok(read_command_level(view)? >= RESTRICTIONS_LEVEL)
}

/// True if this version got a restriction from another alert, or an earlier copy still awaits its review.
pub fn has_inherited(view: &dyn View, id: AlertId, version: u64) -> Result<bool, ViewError> {
    let Some(entry) = Entry::read(view, id)?.filter(|it| !it.has_ended) else { return Ok(false) };
    Ok(entry.inherited_in == Some(version) || reviews::read(view, id)?.is_some_and(|it| it.blocked_like.is_some()))
}

/// False if a new alert with this label certainly inherits no restriction.
pub(super) fn may_inherit(view: &dyn View, label: &crate::alert::Label, rules: &RuleSet) -> Result<bool, ViewError> {
    let (party, authority, system) = (label.owner_party.clone(), label.owner_authority.clone(), label.source.clone());
    Scope::of_origin(super::Origin { party, authority, system }, rules).is_used(view)
}

/// For each stored version of an alert.
pub(super) fn note_version(
    writer: &mut Writer<'_>,
    rules: &RuleSet,
    id: AlertId,
    before: Option<&Loaded>,
    after: &Loaded,
) -> Result<(), ViewError> {
    let has_any = |loaded: &Loaded| loaded.alert.lifecycle.as_ref().is_some_and(|it| !it.restrictions.is_empty());
    if (has_any(after) || before.is_some_and(has_any)) && is_enabled(writer.view())? {
        register(writer, rules, id, after)?;
    }
    Ok(())
}

/// Brings the entry of an alert up to date with its current version.
fn register(writer: &mut Writer<'_>, rules: &RuleSet, id: AlertId, current: &Loaded) -> Result<(), ViewError> {
    let (view, now_ms) = (writer.view(), writer.meta.time_ms);
    if !current.is_ended() && !is_restricted(&current.alert, now_ms) {
        reviews::change(writer, id, |review| (review.blocked_like, review.has_changed_subject) = (None, false))?;
        return Entry::store(writer, id, None);
    }
    let entry = match Entry::read(view, id)? {
        None => first_entry(view, rules, id, current, now_ms)?,
        stored => stored,
    };
    let Some(mut entry) = entry else { return Ok(()) };
    if current.is_ended() {
        entry.has_ended = true;
        return Entry::store(writer, id, Some(&entry));
    }
    entry.follow(&current.alert, rules);
    // A mistaken write must not spread a restriction to another person, so the bureau confirms a doubtful subject.
    let subject = SubjectKeys::in_any_spelling(&current.alert);
    if [UNDO, REVERT].contains(&current.stored.header.change.as_str()) && subject.is_subset(&entry.subjects) {
        reviews::change(writer, id, |review| review.has_changed_subject = false)?;
    }
    if !subject.is_empty() && subject.is_disjoint(&entry.all_subjects()) {
        reviews::change(writer, id, |review| review.has_changed_subject = true)?;
    } else if reviews::read(writer.view(), id)?.is_none_or(|it| it.blocked_like.is_none() && !it.has_changed_subject) {
        entry.latest_subjects.clone_from(&subject);
    }
    entry.doubtful_subjects = &subject - &entry.all_subjects();
    Entry::store(writer, id, Some(&entry))
}

/// The entry of an alert that has none yet, with the subject that it had when it was restricted.
fn first_entry(
    view: &dyn View,
    rules: &RuleSet,
    id: AlertId,
    current: &Loaded,
    now_ms: u64,
) -> Result<Option<Entry>, ViewError> {
    let mut found = None;
    alerts::scan_versions(view, id, current.stored.clone(), |stored| {
        let version = stored.to_alert()?;
        if is_restricted(&version, now_ms) {
            let first = || Entry {
                scope: Scope::of(&version, rules),
                subjects: SubjectKeys::in_any_spelling(&version),
                ..Entry::default()
            };
            found.get_or_insert_with(first).follow(&version, rules);
        } else if version.lifecycle.is_none_or(|it| it.tombstone.is_none()) {
            found = None;
        }
        Ok(())
    })?;
    Ok(found)
}

/// The bureau has restricted the alert or closed its review, so the restrictions are meant for this subject.
pub(super) fn confirm_subject(writer: &mut Writer<'_>, id: AlertId, alert: &pb::Alert) -> Result<(), ViewError> {
    let Some(mut entry) = Entry::read(writer.view(), id)? else { return Ok(()) };
    entry.subjects.extend(SubjectKeys::in_any_spelling(alert));
    Entry::store(writer, id, Some(&entry))
}

/// For an alert that was just erased. The hashes of its subject stay for one history period, unless its source is purged.
pub(super) fn note_erasure(
    step: &mut Context<'_, '_>,
    (id, loaded): (AlertId, &Loaded),
    ground: &str,
    by: &str,
) -> Result<(), ViewError> {
    if is_purge(ground, by) {
        return forget_subject(step.writer, id);
    }
    let Some(entry) = Entry::read(step.writer.view(), id)? else { return Ok(()) };
    let until_ms = history_until(&loaded.alert, step.rules, step.now_ms());
    step.writer.set(Family::Expiry, family::due(until_ms, Due::PurgeHistory, id), Some(Vec::new()))?;
    let remains = entry.without_texts(step.now_ms());
    Entry::store(step.writer, id, remains.as_ref())
}

/// For the end of an alert's history period. Its restrictions stay with the hashes of its references.
pub(super) fn forget_subject(writer: &mut Writer<'_>, id: AlertId) -> Result<(), ViewError> {
    let Some(entry) = Entry::read(writer.view(), id)? else { return Ok(()) };
    let (subjects, latest_subjects, doubtful_subjects) = Default::default();
    let remains = Entry { subjects, latest_subjects, doubtful_subjects, ..entry }.without_texts(writer.meta.time_ms);
    Entry::store(writer, id, remains.as_ref())
}

/// Refuses an undo to `earlier` that would remove the last restriction of the alert's current subject.
pub(super) fn check_undo(step: &Context<'_, '_>, id: AlertId, current: &pb::Alert, earlier: &pb::Alert) -> Applied<()> {
    let [own, kept] = [current, earlier].map(|it| it.lifecycle.clone().unwrap_or_default().restrictions);
    let removed = own.iter().filter(|it| kept.iter().all(|kept| kept.number != it.number));
    if is_enabled(step.writer.view())? && !are_held_elsewhere(step, id, current, removed)? {
        return Err(invalid("alert_id", "it has the only restriction of its current subject; revert it instead"));
    }
    Ok(())
}

/// For an alert that an undo has cancelled. Its restrictions go if they are only copies.
pub(super) fn forget_copies(step: &mut Context<'_, '_>, id: AlertId, last: &pb::Alert) -> Result<(), ViewError> {
    let is_unreviewed = reviews::read(step.writer.view(), id)?.is_some_and(|it| it.blocked_like.is_some());
    if let Some(entry) = Entry::read(step.writer.view(), id)?.filter(|it| is_unreviewed && !it.is_successor)
        && are_held_elsewhere(step, id, last, &entry.restrictions)?
    {
        Entry::store(step.writer, id, Some(&Entry { scope: entry.scope, has_ended: true, ..Entry::default() }))?;
    }
    Ok(())
}

/// Restricts an ended alert, in case it returns. Returns `None` unless its history is kept, and no later alert has its
/// reference.
pub(super) fn restrict_ended(
    step: &mut Context<'_, '_>,
    id: AlertId,
    expected_version: u64,
    restriction: &pb::Restriction,
) -> Applied<Option<Done>> {
    let loaded = step.load_owned(id)?;
    if !loaded.is_ended() || ![0, loaded.version()].contains(&expected_version) || !is_enabled(step.writer.view())? {
        return Ok(None);
    }
    let Some(last) = loaded.last_content(step.writer.view(), id)? else { return Ok(None) };
    if step.source_entry(&last)?.is_some_and(|entry| entry.id != id) {
        return Ok(None);
    }
    approval::check_flag(step, &last, restriction)?;
    let stored = match Entry::read(step.writer.view(), id)? {
        None => first_entry(step.writer.view(), step.rules, id, &loaded, step.now_ms())?,
        stored => stored,
    };
    let mut entry = stored.unwrap_or(Entry { scope: Scope::of(&last, step.rules), ..Entry::default() });
    let mut all = std::mem::take(&mut entry.restrictions);
    let (number, from) = (all.iter().map(|it| it.number).max().unwrap_or(0) + 1, Some(from_ms(step.now_ms())));
    all.push(pb::Restriction { number, from: restriction.from.or(from), ..restriction.clone() });
    check_length(&all, limits::RESTRICTIONS_MAX, limits::LIFE_BYTES_MAX, "restrictions of one alert")?;
    entry.follow(&last, step.rules);
    entry.subjects.extend(SubjectKeys::in_any_spelling(&last));
    Entry::store(step.writer, id, Some(&Entry { restrictions: all, has_ended: true, ..entry }))?;
    step.writer.meta.revision += 1;
    step.done_as_stored(id, Outcome::Changed).map(Some)
}

/// Lifts a restriction that has outlasted its alert. Returns `None` if the caller has no such entry.
pub(super) fn lift(
    step: &mut Context<'_, '_>,
    id: AlertId,
    expected_version: u64,
    number: u32,
    by: &str,
) -> Applied<Option<Done>> {
    let is_own = |entry: &Entry| {
        step.caller.is_some_and(|caller| entry.is_kept_by(&Viewer::of_authority(caller.clone(), None, step.rules)))
    };
    let entry = Entry::read(step.writer.view(), id)?.filter(|it| it.has_ended && is_own(it));
    let Some(mut entry) = entry else { return Ok(None) };
    if entry.restrictions.is_empty() {
        return Err(invalid(
            "alert_id",
            "its restrictions have moved to a later alert; list the restrictions to find it",
        ));
    }
    let restriction = entry.restrictions.iter_mut().find(|it| it.number == number).ok_or(Rejection::NotFound)?;
    let (loaded, mut outcome) = (alerts::load(step.writer, id)?, Outcome::Unchanged);
    let (version, state) = loaded.as_ref().map_or((0, pb::AlertState::Deleted), |it| (it.version(), it.state()));
    if ![0, version].contains(&expected_version) {
        return Err(Rejection::VersionConflict { current: version }.into());
    }
    if restriction.lifted_at.is_none() {
        (restriction.lifted_at, restriction.lifted_by) = (Some(from_ms(step.now_ms())), by.into());
        // An alert that returns from its history must find the restriction lifted.
        let last = loaded.as_ref().map(|it| it.last_content(step.writer.view(), id)).transpose()?.flatten();
        let remains = if last.is_some() { Some(entry) } else { entry.without_texts(step.now_ms()) };
        Entry::store(step.writer, id, remains.as_ref())?;
        step.writer.meta.revision += 1;
        outcome = Outcome::Changed;
    }
    Ok(Some(step.done(id, version, state as i32, outcome)))
}

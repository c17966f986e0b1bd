//! Moves to feature version 6. The restrictions of version 5 enter the register at once, so that none of them pauses.
//! A sweep of all alerts, in bounded steps of the command `Due`, does the rest: it registers the bureau's earlier edits
//! and cancellations, activates waiting alerts, and indexes scheduled ones.

use super::{
    content::Author,
    ends,
    entry::{Entry, Role},
    form::{Form, Owner, digest},
    orders,
};
use crate::{
    alert::{AlertId, Header, StoredAlert, lifecycle::is_over, limits::Limits, sections},
    codec,
    limits::{SWEEP_RECORDS_PER_COMMAND, SWEEP_REVISIONS_PER_COMMAND},
    pb,
    state::{
        View, ViewError,
        alerts::{self, Loaded},
        approval::APPROVED,
        commands::{amend::ACTIVATED, upsert::read_source_entry},
        context::{Applied, Context},
        exchange::read,
        family::{self, Family},
        restrictions::{self, entry as earlier},
        scan_from, scan_prefix,
        writer::Writer,
    },
};

/// An alert with a history takes several random reads, so it counts as this many records.
const HISTORY_WEIGHT: usize = 8;

pub(in crate::state) fn begin(writer: &mut Writer<'_>) -> Applied<()> {
    writer.set(Family::Rules, family::REGISTER_REVISION.to_vec(), Some(codec::encode(&writer.meta.revision)))?;
    let Some(rules) = writer.rules()? else { return Ok(()) };
    let step = &mut Context { writer, rules: &rules, caller: None, rules_changed: false };
    let mut ids = Vec::new();
    restrictions::scan_entries(step.writer.view(), None, |id, _| {
        ids.push(id);
        Ok::<_, ViewError>(true)
    })?;
    ids.into_iter().try_for_each(|id| convert(step, id))?;
    let first = (step.writer.meta.alerts() > 0).then(Vec::new);
    Ok(step.writer.set(Family::Rules, family::UNREGISTERED_DECISIONS.to_vec(), first)?)
}

/// True if this version is from feature version 6 or later.
pub(in crate::state) fn is_newer(view: &dyn View, header: &Header) -> Result<bool, ViewError> {
    Ok(read::<u64>(view, Family::Rules, family::REGISTER_REVISION)?.is_some_and(|it| header.revision > it))
}

pub fn is_running(view: &dyn View) -> Result<bool, ViewError> {
    Ok(view.get(Family::Rules, family::UNREGISTERED_DECISIONS)?.is_some())
}

/// Replaces the alert's entry of feature version 5. Each of its restrictions keeps its reach.
fn convert(step: &mut Context<'_, '_>, id: AlertId) -> Result<(), ViewError> {
    let Some(old) = earlier::Entry::read(step.writer.view(), id)? else { return Ok(()) };
    earlier::Entry::store(step.writer, id, None)?;
    let last = alerts::load(step.writer, id)?.map(|it| it.last_content(step.writer.view(), id)).transpose()?.flatten();
    let (source, category) = (old.scope.source.clone(), old.category.clone());
    let named = Form { source, category, subjects: old.all_subjects(), ..Form::default() };
    let owner = Owner { party: old.scope.party.clone(), authority: old.scope.authority.clone() };
    let mut entry = Entry::of(owner, last.map_or_else(|| named.clone(), |it| Form::of(&it, step.rules)));
    entry.references.extend(&old.references);
    for restriction in old.restrictions.iter().filter(|it| !is_over(it, step.now_ms())) {
        let mut held = orders::original(restriction.clone(), id, 0, &named);
        if let Role::Original(reach) = &mut held.role {
            reach.whole_sources = old.former_scopes.iter().chain([&old.scope]).map(|it| it.source.clone()).collect();
        }
        entry.restrictions.push(held);
    }
    entry.store(step.writer, id)
}

fn done_key(id: AlertId) -> Vec<u8> {
    family::key(&[family::REGISTERED_EARLY, id.as_bytes()])
}

/// Registers an alert ahead of its turn, because a command depends on its entry.
pub(in crate::state) fn catch_up(step: &mut Context<'_, '_>, id: AlertId) -> Result<(), ViewError> {
    let next = step.writer.get(Family::Rules, family::UNREGISTERED_DECISIONS)?;
    if next.is_some_and(|next| next[..] <= id.as_bytes()[..])
        && step.writer.get(Family::Sources, &done_key(id))?.is_none()
    {
        step.writer.set(Family::Sources, done_key(id), Some(Vec::new()))?;
        register(step, id)?;
    }
    Ok(())
}

fn register(step: &mut Context<'_, '_>, id: AlertId) -> Result<(), ViewError> {
    if Entry::read(step.writer.view(), id)?.is_none() {
        restrictions::migration::register_unless_swept(step, id)?;
        convert(step, id)?;
    }
    let Some(loaded) = alerts::load(step.writer, id)? else { return Ok(()) };
    let (view, rules) = (step.writer.view(), step.rules);
    let Some(last) = loaded.last_content(view, id)? else { return Ok(()) };
    // A later alert may have its reference.
    let Some(source) = read_source_entry(view, &last)?.filter(|it| it.id == id) else { return Ok(()) };
    let owner = Owner::of(&last, rules);
    let is_put = source.has_had_no_line() && digest(&last).is_none();
    let (mut limits, mut listed, mut before, mut was_in_force) = (Limits::default(), None, None::<pb::Alert>, false);
    alerts::scan_versions(view, id, loaded.stored.clone(), |stored| {
        let version = Loaded::new(view, stored)?;
        if version.is_ended() {
            return Ok(());
        }
        let is_edit = ["update", APPROVED].contains(&version.stored.header.change.as_str())
            && Author::of(before.as_ref(), &version.alert) == Author::Bureau;
        let own = Limits::of(&version.alert, rules);
        match &before {
            Some(before) if is_edit => limits.follow_edit(&Limits::of(before, rules), &own, &owner.party),
            None if is_put => limits = own,
            // A limit that a list has removed since is not imposed again.
            _ if own.and(&limits, "").ok() != Some(own) => limits = Limits::default(),
            _ => {}
        }
        listed = listed.take().or(before.take()).filter(|_| is_edit);
        was_in_force = !matches!(version.state(), pb::AlertState::Draft | pb::AlertState::PendingReview);
        before = Some(version.alert);
        Ok(())
    })?;
    if !limits.is_empty() || listed.is_some() {
        let entry = Entry::read(view, id)?.unwrap_or_else(|| Entry::new(&last, rules));
        let edited = listed.map(|it| Form::of(&it, rules)).filter(|it| !it.is_like(&entry.latest, true));
        Entry { limits, edited: edited.into_iter().collect(), ..entry }.store(step.writer, id)?;
    }
    let tombstone = loaded.alert.lifecycle.and_then(|it| it.tombstone).unwrap_or_default();
    let reason = tombstone.reason.unwrap_or_default().value;
    if was_in_force
        && loaded.stored.header.change == "cancel"
        && !tombstone.deleted_by.is_empty()
        && reason != ends::UNLISTED
    {
        ends::note_cancellation(step, (id, &last), &reason)?;
    }
    Ok(())
}

/// Adds its random read to `records`.
fn is_put_with_limits(step: &Context<'_, '_>, stored: &StoredAlert, records: &mut usize) -> Result<bool, ViewError> {
    let alert = pb::Alert { core: Some(stored.section(sections::CORE)?), ..Default::default() };
    if Limits::of(&alert, step.rules).is_empty() {
        return Ok(false);
    }
    *records += 1;
    Ok(read_source_entry(step.writer.view(), &alert)?.is_some_and(|it| it.has_had_no_line()))
}

/// Takes one step. Returns false if there is nothing to do.
pub(in crate::state) fn advance(step: &mut Context<'_, '_>) -> Applied<bool> {
    let Some(from) = step.writer.get(Family::Rules, family::UNREGISTERED_DECISIONS)? else { return Ok(false) };
    let (mut found, mut records, mut next) = (Vec::new(), 0, None);
    scan_from(step.writer.view(), Family::Alerts, &from, |key, value| {
        if records + found.len() * HISTORY_WEIGHT >= SWEEP_RECORDS_PER_COMMAND
            || found.len() as u64 >= SWEEP_REVISIONS_PER_COMMAND
        {
            next = Some(key.to_vec());
            return Ok(false);
        }
        let stored = StoredAlert::decode(value)?;
        if stored.header.version > 1
            || stored.header.state != pb::AlertState::Active as i32
            || !stored.section::<pb::Lifecycle>(sections::LIFECYCLE)?.restrictions.is_empty()
            || is_put_with_limits(step, &stored, &mut records)?
        {
            found.extend(AlertId::from_slice(key));
        }
        records += 1;
        Ok(true)
    })?;
    for id in found {
        catch_up(step, id)?;
        let Some(loaded) = alerts::load(step.writer, id)? else { continue };
        match loaded.state() {
            pb::AlertState::Waiting => _ = step.change_and_settle(id, loaded, None, ACTIVATED)?,
            state @ pb::AlertState::Scheduled if !is_newer(step.writer.view(), &loaded.stored.header)? => {
                step.change_life(id, loaded, None, state, ACTIVATED)?;
            }
            _ => {}
        }
    }
    let mut passed = Vec::new();
    scan_prefix(step.writer.view(), Family::Sources, family::REGISTERED_EARLY, |key, _| {
        let is_passed = next.as_ref().is_none_or(|next| key[family::REGISTERED_EARLY.len()..] < next[..]);
        passed.extend(is_passed.then(|| key.to_vec()));
        Ok(is_passed)
    })?;
    passed.into_iter().try_for_each(|key| step.writer.set(Family::Sources, key, None))?;
    if next.is_none() {
        step.writer.set(Family::Rules, family::UNREGISTERED_RESTRICTIONS.to_vec(), None)?;
    }
    step.writer.set(Family::Rules, family::UNREGISTERED_DECISIONS.to_vec(), next)?;
    Ok(true)
}

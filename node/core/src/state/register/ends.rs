//! The bureau's cancellations, erasures and transfers. Each holds back the list entry of its alert.

use super::{
    entry::{self, End, EndKind, Entry, Listed, Role},
    form::{Form, Owner},
    is_enabled, migration, orders,
};
use crate::{
    alert::{AlertId, retention::history_until},
    mutants::SightMutant,
    pb,
    search::subject_keys::hash,
    state::{
        ViewError,
        alerts::Loaded,
        command::Rejection,
        context::{Applied, Context, Refusal},
        exchange::{erasure::is_purge, lineage::came_from_feed},
        family::{self, Due, Family},
    },
};

/// The reason with which a run cancels an alert that its list no longer has.
pub(in crate::state) const UNLISTED: &str = "withdrawn";

pub(in crate::state) fn held_back(is_guess: bool) -> Refusal {
    if SightMutant::DecidedIsGap.is_planted() { Rejection::DuplicateSource } else { Rejection::HeldBack { is_guess } }
        .into()
}

/// Rejects a list's content if one of `others` has ended its entry, and notes there that the list still has it.
pub(super) fn hold_back(step: &mut Context<'_, '_>, others: &mut [(AlertId, Entry)], form: &Form) -> Applied<()> {
    let authority = step.caller.map_or("", |it| &it.authority);
    let mut records = step.rules.sources().iter();
    let record = records.find(|it| it.system.eq_ignore_ascii_case(&form.source) && it.authority == authority);
    // A restore has no caller, and renumbers nothing.
    let unrecorded = if step.caller.is_some() { 0..u64::MAX } else { 0..0 };
    let since_last_list = record.map_or(unrecorded, |it| it.progress.since_last_list());
    let (revision, mut is_held_back, mut is_guess) = (step.writer.meta.revision, false, true);
    for (id, entry) in others.iter_mut().filter(|it| it.1.end.is_some() && it.1.is_entry_of(form)) {
        let is_certain = entry.has_reference_of(form) || form.has_warrant;
        let Some(End { listed, kind }) = &mut entry.end else { continue };
        // A person can go missing twice. So another reference is the same entry only if it replaces the earlier one,
        // or if that one was erased.
        let guessed_in = match () {
            () if is_certain => 0,
            () if listed.bare_reference == form.bare_reference => listed.guessed_in,
            () if *kind == EndKind::Erased || since_last_list.contains(&listed.revision) => {
                since_last_list.end.min(revision)
            }
            () => continue,
        };
        *listed = Listed { guessed_in, ..Listed::certainly(form, revision) };
        entry.clone().store(step.writer, *id)?;
        is_held_back = true;
        // A guess is reported until a whole sync has ended with it.
        is_guess &= guessed_in > since_last_list.start;
    }
    if is_held_back { Err(held_back(is_guess)) } else { Ok(()) }
}

/// What the bureau has decided about a line whose reference leads to no alert in force.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::state) enum Verdict {
    HeldBack {
        is_guess: bool,
    },
    /// It has ended the alert that had this reference, but the line is another case.
    OtherCase,
    /// It had ended an alert under this reference, and has issued that entry again.
    Reissued,
    Undecided,
}

/// `earlier` is the alert that had the reference.
pub(in crate::state) fn judge(step: &mut Context<'_, '_>, earlier: AlertId, alert: &pb::Alert) -> Applied<Verdict> {
    migration::catch_up(step, earlier)?;
    let form = Form::of(alert, step.rules);
    let mut others = entry::find(step.writer.view(), form.keys(&Owner::of(alert, step.rules)))?;
    match hold_back(step, &mut others, &form) {
        Err(Refusal::Rejected(it)) => {
            return Ok(Verdict::HeldBack { is_guess: it == Rejection::HeldBack { is_guess: true } });
        }
        other => other?,
    }
    let has_ended = |it: &&Entry| it.end.is_some() && form.reference.is_some_and(|own| it.references.contains(&own));
    let ended = Vec::from_iter(others.iter().map(|it| &it.1).filter(has_ended));
    Ok(match () {
        () if ended.is_empty() => Verdict::Undecided,
        // See `note_takeover`.
        () if ended.iter().all(|it| it.latest.reference.is_none()) => Verdict::Reissued,
        () => Verdict::OtherCase,
    })
}

/// True if the bureau has cancelled this alert.
pub(in crate::state) fn is_decided(
    step: &mut Context<'_, '_>,
    id: AlertId,
    loaded: &Loaded,
) -> Result<bool, ViewError> {
    if !is_enabled(step.writer.view())? || !loaded.is_ended() {
        return Ok(false);
    }
    migration::catch_up(step, id)?;
    Ok(Entry::read(step.writer.view(), id)?.is_some_and(|it| it.end.is_some()))
}

fn end(entry: &mut Entry, kind: EndKind, revision: u64) {
    // No list has an alert without a reference.
    let mutant = if kind == EndKind::Erased { SightMutant::ErasedReturns } else { SightMutant::CancelledReturns };
    if entry.latest.reference.is_some() && !mutant.is_planted() {
        entry.end = Some(End { kind, listed: Listed::certainly(&entry.latest, revision) });
    }
}

/// For an alert with the last content `last`, which the bureau has cancelled.
pub(in crate::state) fn note_cancellation(
    step: &mut Context<'_, '_>,
    (id, last): (AlertId, &pb::Alert),
    reason: &str,
) -> Result<(), ViewError> {
    let mut entry = Entry::read(step.writer.view(), id)?.unwrap_or_else(|| Entry::new(last, step.rules));
    let kind = if ["error", "duplicate"].contains(&reason) { EndKind::Discarded } else { EndKind::Closed };
    end(&mut entry, kind, step.writer.meta.revision);
    entry.store(step.writer, id)
}

fn transfer_id(former: &Owner, id: AlertId) -> AlertId {
    AlertId::from_bytes(former.key(&hash(id)))
}

/// Returns the former owner's side of a transfer. An order stays with the bureau that gave it, and the alert takes a copy
/// along. If the alert returns to an owner, it gets that owner's orders back. `over` are its earlier restrictions.
pub(super) fn transfer(
    step: &Context<'_, '_>,
    id: AlertId,
    entry: &mut Entry,
    to: &Owner,
    over: &[pb::Restriction],
) -> Result<Entry, ViewError> {
    let Entry { owner, latest, edited, references, mut restrictions, .. } = entry.clone();
    restrictions.retain(|it| it.reach().is_some());
    entry.restrictions.retain(|it| !it.is_detached());
    entry.restrictions.iter_mut().for_each(|it| it.role = Role::Copy(None));
    for held in Entry::read(step.writer.view(), transfer_id(to, id))?.unwrap_or_default().restrictions {
        orders::add(entry, held, over);
    }
    Ok(Entry { owner, latest, edited, references, restrictions, ..Entry::default() })
}

/// Keeps the result of [`transfer`] under an id of its own.
pub(super) fn note_transfer(
    step: &mut Context<'_, '_>,
    id: AlertId,
    mut former: Entry,
    to: &Owner,
) -> Result<(), ViewError> {
    // A return ends the earlier transfer.
    Entry::default().store(step.writer, transfer_id(to, id))?;
    end(&mut former, EndKind::Closed, step.writer.meta.revision);
    let until_ms = history_until(&pb::Alert::default(), step.rules, step.now_ms());
    keep_until(step, transfer_id(&former.owner, id), former, until_ms)
}

/// Keeps the limits that the alert `of` had for its former subject, for one history period.
pub(super) fn keep_aside(step: &mut Context<'_, '_>, of: AlertId, entry: Entry) -> Result<(), ViewError> {
    let id = AlertId::from_bytes(hash((of, step.writer.meta.revision)));
    let until_ms = history_until(&pb::Alert::default(), step.rules, step.now_ms());
    keep_until(step, id, entry, until_ms)
}

/// Ends the decisions about an alert, which another one has taken over. An erasure still holds once that one has ended.
pub(super) fn note_takeover(step: &mut Context<'_, '_>, id: AlertId) -> Result<(), ViewError> {
    let entry = Entry::read(step.writer.view(), id)?.unwrap_or_default();
    if entry.is_erased() {
        return Entry { restrictions: Vec::new(), limits: Default::default(), ..entry }.store(step.writer, id);
    }
    let is_gone = step.writer.get(Family::Alerts, id.as_bytes())?.is_none();
    // A reference that leads to neither an alert nor an entry counts as erased before feature version 6, and holds every
    // line back. So an entry stays that matches no content.
    let Entry { owner, references, end, .. } = Some(entry).filter(|_| is_gone).unwrap_or_default();
    Entry { owner, references, end, ..Entry::default() }.store(step.writer, id)
}

/// Stores an entry that has no alert. It loses the hashes of its subject at `until_ms`.
fn keep_until(step: &mut Context<'_, '_>, id: AlertId, entry: Entry, until_ms: u64) -> Result<(), ViewError> {
    entry.store(step.writer, id)?;
    if Entry::read(step.writer.view(), id)?.is_some() {
        step.writer.set(Family::Expiry, family::due(until_ms, Due::PurgeHistory, id), Some(Vec::new()))?;
    }
    Ok(())
}

/// For an alert that is about to be erased. The hashes of its subject stay for one history period, unless its source
/// is purged.
pub(in crate::state) fn note_erasure(
    step: &mut Context<'_, '_>,
    (id, loaded): (AlertId, &Loaded),
    ground: &str,
    by: &str,
) -> Result<(), ViewError> {
    if is_purge(ground, by) {
        return forget_subject(step, id);
    }
    migration::catch_up(step, id)?;
    let last = loaded.last_content(step.writer.view(), id)?;
    let entry = Entry::read(step.writer.view(), id)?.or_else(|| last.as_ref().map(|it| Entry::new(it, step.rules)));
    let Some(mut entry) = entry else { return Ok(()) };
    entry.forget_texts();
    // The owner of a followed alert decides whether it returns.
    if !last.map_or(Ok(false), |it| came_from_feed(step.writer.view(), id, &it))? {
        end(&mut entry, EndKind::Erased, step.writer.meta.revision);
    }
    keep_until(step, id, entry, history_until(&loaded.alert, step.rules, step.now_ms()))
}

/// For the end of an alert's history period. Its decisions stay with the hashes of its references.
pub(in crate::state) fn forget_subject(step: &mut Context<'_, '_>, id: AlertId) -> Result<(), ViewError> {
    migration::catch_up(step, id)?;
    let Some(mut entry) = Entry::read(step.writer.view(), id)? else { return Ok(()) };
    entry.forget_texts();
    entry.forget_subjects();
    entry.store(step.writer, id)
}

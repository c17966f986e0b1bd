//! Returns one alert to its content before a run, as a new version. Repeating it changes nothing.

use super::{Run, Side, notes::Notes};
use crate::{
    alert::{AlertId, LabelId, StoredAlert, victim},
    pb,
    state::{
        Change, View, ViewError,
        alerts::{self, Draft, Loaded},
        approval,
        command::{Outcome, Rejection},
        commands::{
            amend::{ACTIVATED, OUTRANKED, PARENT_EXTENDED},
            attachments, sources,
            upsert::Line,
        },
        context::{Applied, Context, invalid},
        decisions::{Consequences, reviews},
        exchange::record,
        family::{Family, Hanging},
        feed::read_change,
        read_version,
        register::{self, Author, Decided},
        restrictions,
    },
};

/// `Header::change` of the versions that an undo makes.
pub(in crate::state) const UNDO: &str = "undo";

/// True for a version that follows from the time or from another alert.
fn is_automatic(version: &StoredAlert) -> bool {
    [ACTIVATED, OUTRANKED, PARENT_EXTENDED, "restriction-time", "expire"].contains(&version.header.change.as_str())
}

/// Visits each alert that the run changed before a revision once, newest first, until `visit` returns false. It gets
/// the revision of the run's last change to it, and also the label if the alert was erased since.
pub fn scan_run<E: From<ViewError>>(
    view: &dyn View,
    run: &Run,
    mut before: u64,
    mut visit: impl FnMut(u64, AlertId, Option<LabelId>) -> Result<bool, E>,
) -> Result<(), E> {
    while let Some(revision) = run.floor(view, Side::Made, before.saturating_sub(1))? {
        before = revision;
        let Some(Change::Alert { id, version, after, .. }) = read_change(view, revision)? else { continue };
        let current = view
            .get(Family::Alerts, id.as_bytes())?
            .map(|it| StoredAlert::decode(&it))
            .transpose()
            .map_err(ViewError::from)?;
        let (mut is_kept, mut last) = (false, None);
        if let Some(current) = current {
            alerts::scan_versions(view, id, current, |it| {
                is_kept |= it.header.version == version;
                if it.header.version >= version
                    && !is_automatic(&it)
                    && run.has(view, Side::Made, it.header.revision)?
                {
                    last = Some(it.header.version);
                }
                Ok(())
            })?;
        }
        if (!is_kept || last == Some(version)) && !visit(revision, id, after.filter(|_| !is_kept))? {
            break;
        }
    }
    Ok(())
}

/// The version that an alert had before the run first changed it: 0 if the run created it, and `None` if its history
/// has no change by the run.
pub fn version_before(view: &dyn View, run: &Run, id: AlertId, current: StoredAlert) -> Result<Option<u64>, ViewError> {
    let mut found = None;
    alerts::scan_versions(view, id, current, |it| {
        if found.is_none() && !is_automatic(&it) && run.has(view, Side::Made, it.header.revision)? {
            found = Some(it.header.version - 1);
        }
        Ok(())
    })?;
    Ok(found)
}

/// The content and the decisions of a version, without the times that the store computes.
fn substance(version: &StoredAlert) -> Result<impl PartialEq + use<>, ViewError> {
    let mut alert = version.to_alert()?;
    let pb::Lifecycle { restrictions, extensions, .. } = alert.lifecycle.take().unwrap_or_default();
    Ok((alert, restrictions, extensions))
}

/// The first version that the run has made and that is not undone. Fails if anyone else has changed the alert since.
fn first_to_undo(view: &dyn View, run: &Run, id: AlertId, current: &StoredAlert) -> Applied<Option<u64>> {
    let (mut first, mut last, mut other) = (None, None, None::<StoredAlert>);
    let (mut is_mixed, mut is_known) = (false, false);
    alerts::scan_versions(view, id, current.clone(), |it| {
        if is_automatic(&it) {
            return Ok(());
        }
        if run.has(view, Side::Made, it.header.revision)? {
            first.get_or_insert(it.header.version);
            (is_mixed, is_known, last) = (is_mixed || other.is_some(), true, Some(it));
        } else if run.has(view, Side::Undone, it.header.revision)? {
            (first, last, other, is_known) = (None, None, None, true);
        } else if first.is_some() {
            // A withdrawal of consent also rewrites the history, so no comparison shows it.
            is_mixed |= it.header.change == "withdraw-consent";
            other = Some(it);
        }
        Ok(())
    })?;
    // A later run that was undone itself is no obstacle.
    if let Some((last, other)) = last.zip(other)
        && (is_mixed || other.header.change != UNDO || substance(&last)? != substance(&other)?)
    {
        return Err(Rejection::VersionConflict { current: current.header.version }.into());
    }
    if is_known { Ok(first) } else { Err(Rejection::NotFound.into()) }
}

/// `NotFound` means that the alert or its history is gone, and `VersionConflict` that it was changed since.
pub(in crate::state) fn undo(step: &mut Context<'_, '_>, run: AlertId, id: AlertId, by: &str) -> Applied {
    let (caller, revision) = (step.caller.ok_or(Rejection::NotOwner)?, step.writer.meta.revision);
    let mut run = Run::read(step.writer.view(), caller, run)?.ok_or(Rejection::NotFound)?;
    let loaded = alerts::load(step.writer, id)?.ok_or(Rejection::NotFound)?;
    let first = first_to_undo(step.writer.view(), &run, id, &loaded.stored)?;
    step.check_owned(&loaded).map_err(|it| it.told_as(Rejection::NotOwner))?;
    let source = loaded.label.source.clone();
    match first {
        None => {}
        Some(1) => remove(step, id, loaded, by)?,
        Some(first) => {
            let earlier = read_version(step.writer.view(), id, first - 1)?.ok_or(Rejection::NotFound)?;
            reinstate(step, id, &loaded, Loaded::new(step.writer.view(), earlier)?)?;
        }
    }
    if step.writer.meta.revision == revision {
        return step.done_as_stored(id, Outcome::Unchanged);
    }
    if let Some(record) = run.record.take() {
        record.put_back(step.writer, caller)?;
    }
    // A later sync has relied on what is undone here.
    sources::doubt_later_sync(step, caller, &source, run.started_ms)?;
    run.undone += 1;
    run.extend(step.writer, Side::Undone, revision)?;
    step.done_as_stored(id, Outcome::Changed)
}

/// Cancels an alert that the run created, and frees its reference for a corrected file.
pub(in crate::state) fn remove(step: &mut Context<'_, '_>, id: AlertId, loaded: Loaded, by: &str) -> Applied<()> {
    let last = loaded.last_content(step.writer.view(), id)?.unwrap_or_default();
    if !step.hanging_on(id, Hanging::Child)?.is_empty() {
        return Err(invalid("alert_id", "other alerts would end with it"));
    }
    if !loaded.is_ended() {
        record::check_change(step, Some(&loaded.alert), None)?;
        step.bury(id, loaded, pb::AlertState::Deleted, "error", by, UNDO)?;
        restrictions::forget_copies(step, id, &last)?;
        step.release_waiting(id)?;
    }
    let predecessor = Notes::read(step.writer.view(), id)?.predecessor;
    step.release_source(id, &last, predecessor)
}

fn reinstate(step: &mut Context<'_, '_>, id: AlertId, loaded: &Loaded, earlier: Loaded) -> Applied<()> {
    let last = loaded.last_content(step.writer.view(), id)?.ok_or(Rejection::NotFound)?;
    let line_hash = Notes::read(step.writer.view(), id)?.line_at(earlier.version());
    let (state, mut content, mut alert) = (earlier.state(), earlier.stored.alert, earlier.alert);
    let entry = step.source_entry(&alert)?;
    if entry.is_some_and(|entry| entry.id != id) {
        return Err(invalid("core.source", "a later alert has taken its reference"));
    }
    if !loaded.is_ended() && !register::is_enabled(step.writer.view())? {
        restrictions::check_undo(step, id, &last, &alert)?;
    }
    let is_draft = matches!(state, pb::AlertState::Draft | pb::AlertState::PendingReview);
    let this = (id, Some((loaded, &last)));
    let mut decided = Decided::apply(step, this, (&mut alert, &mut content), Author::List, is_draft)?;
    let consequences = Consequences::apply(step, (id, &last), (&mut alert, &mut content), true)?;
    alert.lifecycle = Some(step.with_expiry(id, &alert, alert.lifecycle.clone().unwrap_or_default())?);
    decided.restrict(step, id, Some(loaded), &mut alert)?;
    let (state, held) = match state {
        pb::AlertState::Draft | pb::AlertState::PendingReview => (state, Default::default()),
        // It may revive an alert that the run cancelled.
        _ => approval::check(step, Some(&last), &alert).and_then(|()| step.settle(id, &alert))?,
    };
    step.check_received(Some(&last), &alert)?;
    // Neither the run's line nor a reference that it gave counts as stored any longer.
    step.forget_source(id, &last)?;
    step.forget_source(id, &alert)?;
    let hash = line_hash.or(entry.map(|it| it.line_hash)).unwrap_or(0);
    step.insert_source(id, &alert, Line { hash, position: None });
    consequences.note(step.writer, id)?;
    decided.note(step, id)?;
    step.store_settled(loaded, Draft { id, content, alert, state, change: UNDO, by: step.caller.cloned() }, held)
        .map(drop)
}

/// The parts that an alert lacks after an undo.
pub fn read_lacking_parts(view: &dyn View, id: AlertId) -> Result<Vec<&'static str>, ViewError> {
    let Some(bytes) = view.get(Family::Alerts, id.as_bytes())? else { return Ok(Vec::new()) };
    let loaded = Loaded::new(view, StoredAlert::decode(&bytes)?)?;
    let parts = [
        ("the victims' data", Notes::read(view, id)?.has_lost_victims && !has_victims(&loaded.alert)),
        ("the content of attachments", attachments::lacks_content(view, id, &loaded.alert)?),
        ("a certificate, which has lapsed", reviews::read(view, id)?.is_some_and(|it| it.has_lapsed_certificate)),
    ];
    Ok(parts.into_iter().filter(|it| it.1 && !loaded.is_ended()).map(|it| it.0).collect())
}

/// True if the alert has more of a victim than withdrawals of consent.
pub(in crate::state) fn has_victims(alert: &pb::Alert) -> bool {
    alert.victims.as_ref().is_some_and(|it| victim::withdrawals(&it.victims) != it.victims)
}

//! Binds the decisions from before feature version 4, in bounded steps of the command `Due`. It reads only alerts with
//! a history, because no other has changed since a decision.

use prost::Message;

use super::{Consequences, blocks, is_restricted, reviews, scan_history};
use crate::{
    alert::{AlertId, sections},
    limits::{SWEEP_RECORDS_PER_COMMAND, SWEEP_REVISIONS_PER_COMMAND},
    pb,
    search::subject_keys::SubjectKeys,
    state::{
        View, ViewError, alerts,
        context::{Applied, Context},
        exchange::{mirror, read_mirrored_records},
        family::{self, Family},
        scan_from,
        writer::Writer,
    },
};

fn first_with_history(view: &dyn View, from: &[u8]) -> Result<Option<AlertId>, ViewError> {
    let mut id = None;
    scan_from(view, Family::History, from, |key, _| {
        id = key.first_chunk().copied().map(AlertId::from_bytes);
        Ok(false)
    })?;
    Ok(id)
}

fn continue_at(writer: &mut Writer<'_>, id: Option<AlertId>) -> Result<(), ViewError> {
    writer.set(Family::Rules, family::UNBOUND_DECISIONS.to_vec(), id.map(|id| id.as_bytes().to_vec()))
}

pub(in crate::state) fn begin(writer: &mut Writer<'_>) -> Result<(), ViewError> {
    continue_at(writer, first_with_history(writer.view(), b"")?)
}

/// `None` once the migration is complete.
pub(in crate::state) fn next_alert(view: &dyn View) -> Result<Option<AlertId>, ViewError> {
    Ok(view.get(Family::Rules, family::UNBOUND_DECISIONS)?.as_deref().and_then(AlertId::from_slice))
}

/// Takes one step. Returns false if there is nothing to do.
pub(in crate::state) fn advance(step: &mut Context<'_, '_>) -> Applied<bool> {
    let mut next @ Some(_) = next_alert(step.writer.view())? else { return Ok(false) };
    let revision_max = step.writer.meta.revision + SWEEP_REVISIONS_PER_COMMAND;
    // Each alert takes several random reads.
    for _ in 0..SWEEP_RECORDS_PER_COMMAND / 8 {
        let Some(id) = next.filter(|_| step.writer.meta.revision < revision_max) else { break };
        bind(step, id)?;
        next = first_with_history(step.writer.view(), &family::history(id, u64::MAX))?;
    }
    continue_at(step.writer, next)?;
    Ok(true)
}

fn bind(step: &mut Context<'_, '_>, id: AlertId) -> Applied<()> {
    let loaded = alerts::load(step.writer, id)?.filter(|it| it.label.owner_party != step.rules.home());
    let Some(loaded) = loaded else { return Ok(()) };
    let Some(mut alert) = loaded.last_content(step.writer.view(), id)? else { return Ok(()) };
    // A later record has taken over the decisions, and may have no history of its own.
    if let Some((source, remote)) = mirror::origin(&alert)
        && let [earlier @ .., last] = &read_mirrored_records(step.writer.view(), &source.system, remote)?[..]
        && loaded.is_ended()
        && earlier.contains(&id)
    {
        return bind(step, *last);
    }
    if is_restricted(&alert, step.now_ms()) {
        let mut decided = None;
        scan_history(step, id, &alert, |version| {
            if is_restricted(&version, step.now_ms()) {
                decided.get_or_insert(version);
            } else if version.lifecycle.is_none_or(|it| it.tombstone.is_none()) {
                decided = None;
            }
        })?;
        let decided = pb::Alert { lifecycle: alert.lifecycle.clone(), ..decided.unwrap_or_else(|| alert.clone()) };
        blocks::index(step, id, &decided)?;
        let has_changed = SubjectKeys::of(&decided).whole != SubjectKeys::of(&alert).whole;
        reviews::change(step.writer, id, |review| review.has_changed_subject |= has_changed)?;
    }
    // An ended alert's certificates are checked when it returns.
    if !loaded.is_ended() {
        Consequences::apply(step, (id, &loaded.alert), (&mut alert, &mut Vec::new()), false)?.note(step.writer, id)?;
        if alert.action != loaded.alert.action {
            let action = alert.action.unwrap_or_default().encode_to_vec();
            step.change_section(id, loaded, sections::ACTION, &action, "certificate-lapsed")?;
        }
    }
    Ok(())
}

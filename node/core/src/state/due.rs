//! Transitions at a set time. They run in order of time, but starts and restrictions overtake a backlog.

use super::{
    Meta, View, ViewError,
    command::Outcome,
    commands::{policy, received},
    context::{Applied, Context},
    decisions,
    family::{Due, Family, Hanging, hanging_prefix, parse_due},
    level::{DUE_FIRST_LEVEL, read_command_level},
    purposes, register, restrictions, scan_from,
    writer::read_due_from,
};
use crate::limits;

/// The most items that one call of [`urgent_items`] reads.
const BACKLOG_SCAN_ITEMS: usize = 65_536;

/// Handles what has fallen due, earliest first, at most so many: the leader proposes again while more is due.
pub(super) fn earliest(step: &mut Context<'_, '_>) -> Applied {
    let now = step.now_ms();
    let mut fallen = Vec::new();
    scan_from(step.writer.view(), Family::Expiry, &read_due_from(step.writer.view())?, |key, _| {
        if parse_due(key)?.0 > now || fallen.len() == limits::DUE_ITEMS_PER_COMMAND {
            return Ok(false);
        }
        fallen.push(key.to_vec());
        Ok(true)
    })?;
    if let Some(last) = fallen.last() {
        step.writer.set_due_from(last.clone());
    }
    let mut has_changed = handle(step, fallen)?;
    has_changed |= policy::end_lapsed(step)?;
    has_changed |= received::refresh(step.writer)?;
    has_changed |= received::sweep(step)?;
    has_changed |= purposes::relabel(step)?;
    has_changed |= decisions::migration::advance(step)?;
    has_changed |= restrictions::migration::advance(step)?;
    has_changed |= register::migration::advance(step)?;
    Ok(step.writer.done_without_id(if has_changed { Outcome::Changed } else { Outcome::Unchanged }))
}

/// When the next item falls due or an agreement needs the command `Due`, in replicated milliseconds.
pub fn next_due_ms(view: &dyn View) -> Result<Option<u64>, ViewError> {
    if purposes::is_relabelling(view)?
        || decisions::migration::next_alert(view)?.is_some()
        || restrictions::is_migrating(view)?
        || register::migration::is_running(view)?
    {
        return Ok(Some(0));
    }
    let mut next = policy::next_agreement_ms(view)?;
    scan_from(view, Family::Expiry, &read_due_from(view)?, |key, _| {
        let (due_ms, ..) = parse_due(key)?;
        next = Some(next.map_or(due_ms, |begins_ms| begins_ms.min(due_ms)));
        Ok(false)
    })?;
    Ok(next)
}

pub(super) fn first(step: &mut Context<'_, '_>, keys: Vec<Vec<u8>>) -> Applied {
    let outcome = if handle(step, keys)? { Outcome::Changed } else { Outcome::Unchanged };
    Ok(step.writer.done_without_id(outcome))
}

/// Returns true if any of the items was still due.
fn handle(step: &mut Context<'_, '_>, keys: Vec<Vec<u8>>) -> Applied<bool> {
    let mut has_changed = false;
    for key in keys {
        // An earlier item may have removed this one.
        if step.writer.get(Family::Expiry, &key)?.is_some()
            && let (at_ms, due, id) = parse_due(&key)?
            && at_ms <= step.now_ms()
        {
            step.writer.set(Family::Expiry, key, None)?;
            step.fall_due(due, id)?;
            has_changed = true;
        }
    }
    Ok(has_changed)
}

/// The overdue items from the key `from` whose delay is a missed hit or a disclosure: starts, restrictions, and expiries
/// that another alert waits for. They are for the command `DueFirst`. Also returns the key for the next call.
pub fn urgent_items(view: &dyn View, from: Vec<u8>) -> Result<(Vec<Vec<u8>>, Vec<u8>), ViewError> {
    let (mut keys, mut next, mut read) = (Vec::new(), from.max(read_due_from(view)?), 0);
    if read_command_level(view)? < DUE_FIRST_LEVEL {
        return Ok((keys, next));
    }
    let (now_ms, mut links) = (Meta::read(view)?.time_ms, view.cursor(Family::Links));
    scan_from(view, Family::Expiry, &next.clone(), |key, _| {
        let (at_ms, due, id) = parse_due(key)?;
        if at_ms > now_ms {
            return Ok(false);
        }
        let is_urgent = match due {
            Due::Activate | Due::Restriction => true,
            Due::Expire => {
                let waiting = hanging_prefix(id, Hanging::Waiting);
                links.seek(&waiting, &waiting)?;
                links.entry().is_some()
            }
            Due::PurgeHistory | Due::PurgeHit | Due::PurgeFinding => false,
        };
        keys.extend(is_urgent.then(|| key.to_vec()));
        key.clone_into(&mut next);
        read += 1;
        Ok(read < BACKLOG_SCAN_ITEMS && keys.len() < limits::DUE_ITEMS_PER_COMMAND)
    })?;
    Ok((keys, next))
}

//! Registers the restrictions from before feature version 5. It reads every alert, in bounded steps of the command `Due`.

use super::{
    entry::{Entry, Scope, repeats},
    register,
};
use crate::{
    alert::{AlertId, StoredAlert, lifecycle::is_over, sections},
    limits::SWEEP_RECORDS_PER_COMMAND,
    pb,
    state::{
        View, ViewError, alerts,
        commands::upsert::read_source_entry,
        context::{Applied, Context},
        decisions::{blocks, is_restricted},
        family::{Family, UNREGISTERED_RESTRICTIONS},
        scan_from,
        writer::Writer,
    },
};

/// An ended or restricted alert takes several random reads, so it counts as this many records.
const HISTORY_WEIGHT: usize = 8;

/// Takes over the blocks of feature version 4 at once, so that none of them pauses.
pub(in crate::state) fn begin(writer: &mut Writer<'_>) -> Applied<()> {
    let Some(rules) = writer.rules()? else { return Ok(()) };
    let step = &mut Context { writer, rules: &rules, caller: None, rules_changed: false };
    for blocks::Indexed { id, party, source, subjects, block } in blocks::drain(step)? {
        let scope = Scope { party, authority: String::new(), source: source.to_ascii_uppercase() };
        let mut entry = Entry { scope, subjects, restrictions: vec![block], has_ended: true, ..Entry::default() };
        if let Some(loaded) = alerts::load(step.writer, id)? {
            loaded.last_content(step.writer.view(), id)?.inspect(|last| entry.follow(last, &rules));
            entry.has_ended = loaded.is_ended();
        }
        Entry::store(step.writer, id, Some(&entry))?;
    }
    let first = (step.writer.meta.alerts_by_state.values().sum::<u64>() > 0).then(Vec::new);
    Ok(step.writer.set(Family::Rules, UNREGISTERED_RESTRICTIONS.to_vec(), first)?)
}

pub fn is_running(view: &dyn View) -> Result<bool, ViewError> {
    Ok(view.get(Family::Rules, UNREGISTERED_RESTRICTIONS)?.is_some())
}

/// Registers an alert ahead of its turn, because a command depends on its entry.
pub(in crate::state) fn register_early(step: &mut Context<'_, '_>, id: AlertId) -> Result<(), ViewError> {
    if crate::state::register::is_enabled(step.writer.view())? {
        return crate::state::register::migration::catch_up(step, id);
    }
    if is_running(step.writer.view())? { register_now(step, id) } else { Ok(()) }
}

/// For the migration to feature version 6, which takes this one's place.
pub(in crate::state) fn register_unless_swept(step: &mut Context<'_, '_>, id: AlertId) -> Result<(), ViewError> {
    let next = step.writer.get(Family::Rules, UNREGISTERED_RESTRICTIONS)?;
    if next.is_some_and(|next| next[..] <= id.as_bytes()[..]) { register_now(step, id) } else { Ok(()) }
}

fn register_now(step: &mut Context<'_, '_>, id: AlertId) -> Result<(), ViewError> {
    if let Some(loaded) = alerts::load(step.writer, id)?
        && !has_passed_on(step, id, &loaded)?
    {
        register(step.writer, step.rules, id, &loaded)?;
    }
    Ok(())
}

/// True if a later alert with its reference has got all its restrictions. The bureau may have lifted them there.
fn has_passed_on(step: &Context<'_, '_>, id: AlertId, loaded: &alerts::Loaded) -> Result<bool, ViewError> {
    let view = step.writer.view();
    let Some(last) = loaded.last_content(view, id)?.filter(|it| is_restricted(it, step.now_ms())) else {
        return Ok(false);
    };
    let Some(later) = read_source_entry(view, &last)?.filter(|it| it.id != id) else { return Ok(false) };
    let later = alerts::load(step.writer, later.id)?.map(|it| it.last_content(view, later.id)).transpose()?.flatten();
    let [own, passed] = [Some(last), later].map(|it| it.and_then(|it| it.lifecycle).unwrap_or_default().restrictions);
    Ok(own.iter().all(|it| is_over(it, step.now_ms()) || passed.iter().any(|copy| repeats(copy, it, true))))
}

/// Takes one step. Returns false if there is nothing to do.
pub(in crate::state) fn advance(step: &mut Context<'_, '_>) -> Result<bool, ViewError> {
    let is_replaced = crate::state::register::is_enabled(step.writer.view())?;
    let Some(from) = step.writer.get(Family::Rules, UNREGISTERED_RESTRICTIONS)?.filter(|_| !is_replaced) else {
        return Ok(false);
    };
    let (mut found, mut records, mut next) = (Vec::new(), 0, None);
    scan_from(step.writer.view(), Family::Alerts, &from, |key, value| {
        if records + found.len() * HISTORY_WEIGHT >= SWEEP_RECORDS_PER_COMMAND {
            next = Some(key.to_vec());
            return Ok(false);
        }
        let lifecycle: pb::Lifecycle = StoredAlert::decode(value)?.section(sections::LIFECYCLE)?;
        if lifecycle.tombstone.is_some() || !lifecycle.restrictions.is_empty() {
            found.extend(AlertId::from_slice(key));
        }
        records += 1;
        Ok(true)
    })?;
    found.into_iter().try_for_each(|id| register_early(step, id))?;
    step.writer.set(Family::Rules, UNREGISTERED_RESTRICTIONS.to_vec(), next)?;
    Ok(true)
}

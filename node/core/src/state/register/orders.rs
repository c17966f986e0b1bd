//! Sets and lifts restrictions. The alert that the bureau names has the *original*, and each other one in its reach a
//! *copy*.

use std::collections::BTreeSet;

use super::{
    entry::{self, Entry, Held, Reach, Role},
    form::{Form, Owner},
    migration,
};
use crate::{
    alert::{
        AlertId, RuleSet, StoredAlert, Viewer,
        lifecycle::{Step, is_over, transition},
        time::from_ms,
    },
    limits,
    mutants::SightMutant,
    pb,
    search::{Normaliser, duplicates::namesakes, subject_keys::hash},
    state::{
        Change, FeedEntries, View, ViewError,
        alerts::{self, Loaded},
        approval,
        command::{Outcome, Rejection},
        context::{Applied, Context, check_length},
        decisions::reviews,
        family::Family,
        read_source,
        restrictions::entry::{repeats, terms},
    },
};

pub(super) const TOO_MANY: &str = "restrictions of one alert";

/// Numbers `new`, and adds it unless the alert has its order already. An original or an exemption replaces a copy. `others` are the
/// restrictions of the alert's record.
pub(super) fn add(entry: &mut Entry, mut new: Held, others: &[pb::Restriction]) -> bool {
    if let Some(own) = entry.restrictions.iter_mut().find(|it| it.order == new.order) {
        if own.reach().is_none() && (new.reach().is_some() || new.is_exemption()) {
            new.restriction.number = own.restriction.number;
            *own = new;
        }
        return false;
    }
    let numbers = entry.restrictions.iter().map(|it| &it.restriction).chain(others).map(|it| it.number);
    new.restriction.number = numbers.max().unwrap_or(0) + 1;
    entry.restrictions.push(new);
    true
}

/// `cause` is the content before the change that has brought the alert into the order's reach.
pub(super) fn copy(of: &Held, cause: Option<Form>, rules: &RuleSet) -> Held {
    // Callers read these texts who may not know of the other alert.
    let (requested_by, decision) = (rules.own_source().into(), "held for review by the bureau".into());
    let restriction = pb::Restriction { requested_by, decision, whole_person: None, ..terms(&of.restriction) };
    Held { restriction, order: of.order, role: Role::Copy(cause) }
}

/// An original for the alert `id`, whose content is `form`. `salt` tells the originals of one alert apart.
pub(super) fn original(restriction: pb::Restriction, id: AlertId, salt: u64, form: &Form) -> Held {
    let (category, subjects) = (form.category.clone(), form.subjects.clone());
    let reach = Reach { category, subjects, whole_sources: BTreeSet::new(), detached: None };
    Held { order: hash((id, salt, restriction.number)), restriction, role: Role::Original(reach) }
}

/// Adds the restrictions that a new alert brings along, unless it has taken them over.
pub(super) fn adopt(entry: &mut Entry, id: AlertId, form: &Form, restrictions: Vec<pb::Restriction>) {
    for restriction in restrictions {
        if !entry.restrictions.iter().any(|it| it.reach().is_some() && repeats(&it.restriction, &restriction, false)) {
            add(entry, original(restriction, id, 0, form), &[]);
        }
    }
}

/// The restrictions of the alert's record: those of its entry, and the other ones among `earlier`.
pub(super) fn materialise(entry: &Entry, mut earlier: Vec<pb::Restriction>) -> Vec<pb::Restriction> {
    earlier.retain(|old| entry.restrictions.iter().all(|it| it.restriction.number != old.number));
    for held in &entry.restrictions {
        let mut restriction = held.restriction.clone();
        if let Some((at_ms, by)) = held.reach().and_then(|it| it.detached.clone()) {
            (restriction.lifted_at, restriction.lifted_by) = (Some(from_ms(at_ms)), by);
        }
        earlier.push(restriction);
    }
    earlier.sort_by_key(|it| it.number);
    earlier
}

fn restrictions_of(alert: &pb::Alert) -> Vec<pb::Restriction> {
    alert.lifecycle.iter().flat_map(|it| it.restrictions.clone()).collect()
}

fn load(view: &dyn View, id: AlertId) -> Result<Option<Loaded>, ViewError> {
    view.get(Family::Alerts, id.as_bytes())?.map(|it| Loaded::new(view, StoredAlert::decode(&it)?)).transpose()
}

/// Those of `ids` that can be restricted, and are in the reach of `held`, an original of `entry`.
fn in_reach(
    view: &dyn View,
    rules: &RuleSet,
    (entry, held): (&Entry, &Held),
    ids: BTreeSet<AlertId>,
) -> Result<Vec<(AlertId, Loaded)>, ViewError> {
    let mut found = Vec::new();
    for id in ids {
        let is_reached = |it: &Loaded| {
            transition(it.state(), Step::Restrict).is_ok()
                && !SightMutant::BlockSkipsStored.is_planted()
                && Owner::of_label(&it.label, rules) == entry.owner
                && held.reaches(&Form::of(&it.alert, rules), &entry.references)
        };
        found.extend(load(view, id)?.filter(is_reached).map(|it| (id, it)));
    }
    Ok(found)
}

/// A stored alert that a new restriction reaches.
#[derive(Debug, Clone, Copy)]
pub struct Reached {
    pub id: AlertId,
    /// Its source is hidden for now, even from the bureau.
    pub is_withheld: bool,
}

/// The other stored alerts that a new restriction of the alert `id` reaches. It reads the name index, which `apply`
/// cannot use. So the leader calls it, and the command names the alerts.
pub fn stored_in_reach(
    view: &dyn View,
    (rules, normaliser): (&RuleSet, Normaliser),
    viewer: &Viewer,
    id: AlertId,
    restriction: &pb::Restriction,
) -> Result<Vec<Reached>, ViewError> {
    let own = load(view, id)?.filter(|it| viewer.owns(&it.label));
    let Some(last) = own.map(|it| it.last_content(view, id)).transpose()?.flatten() else { return Ok(Vec::new()) };
    let (entry, mut ids) = (Entry::new(&last, rules), namesakes(view, &last, normaliser, viewer, rules)?);
    ids.extend(read_source(view, &last)?);
    ids.remove(&id);
    let found = in_reach(view, rules, (&entry, &original(restriction.clone(), id, 0, &entry.latest)), ids)?;
    Ok(found.into_iter().map(|(id, it)| Reached { id, is_withheld: viewer.is_withheld(&it.label) }).collect())
}

/// Stores `entry`, and unless its alert has ended, a version with its restrictions.
fn store(step: &mut Context<'_, '_>, id: AlertId, entry: Entry, change: &'static str) -> Applied<()> {
    let Some(loaded) = alerts::load(step.writer, id)?.filter(|it| !it.is_ended()) else {
        step.writer.meta.revision += 1;
        return Ok(entry.store(step.writer, id)?);
    };
    let restrictions = materialise(&entry, restrictions_of(&loaded.alert));
    entry.store(step.writer, id)?;
    let lifecycle = pb::Lifecycle { restrictions, ..loaded.alert.lifecycle.clone().unwrap_or_default() };
    step.change_and_settle(id, loaded, Some(lifecycle), change).map(drop)
}

/// Restricts the alert `id` and the stored alerts in its reach. The leader has found `others` at revision `as_of`.
pub(in crate::state) fn restrict(
    step: &mut Context<'_, '_>,
    (id, expected_version): (AlertId, u64),
    restriction: pb::Restriction,
    (others, as_of): (Vec<AlertId>, u64),
) -> Applied {
    migration::catch_up(step, id)?;
    let loaded = step.load_owned(id)?;
    let last = loaded.last_content(step.writer.view(), id)?.filter(|_| loaded.is_ended());
    let last = match last {
        Some(last) if [0, loaded.version()].contains(&expected_version) => last,
        _ => step.load_for(id, expected_version, Step::Restrict)?.0.alert,
    };
    approval::check_flag(step, &last, &restriction)?;
    let mut entry = Entry::read(step.writer.view(), id)?.unwrap_or_else(|| Entry::new(&last, step.rules));
    let form = Form::of(&last, step.rules);
    let held = original(restriction, id, step.writer.meta.revision + 1, &form);
    confirm(&mut entry, &form);

    let (mut ids, mut feed) = (BTreeSet::from_iter(others), FeedEntries::after(step.writer.view(), as_of)?);
    while let Some((_, entry)) = feed.next_entry()? {
        if let Change::Alert { id, .. } = entry.change {
            ids.insert(id);
        }
    }
    drop(feed);
    ids.remove(&id);
    let mut copies = Vec::new();
    for (id, other) in in_reach(step.writer.view(), step.rules, (&entry, &held), ids)? {
        migration::catch_up(step, id)?;
        let mut entry = Entry::read(step.writer.view(), id)?.unwrap_or_else(|| Entry::new(&other.alert, step.rules));
        add_checked(&mut entry, copy(&held, None, step.rules), &other.alert)?;
        copies.push((id, entry));
    }
    add_checked(&mut entry, held, &last)?;
    for (other, entry) in copies {
        store(step, other, entry, "restrict")?;
    }
    store(step, id, entry, "restrict")?;
    step.done_as_stored(id, Outcome::Changed)
}

fn add_checked(entry: &mut Entry, new: Held, alert: &pb::Alert) -> Applied<()> {
    add(entry, new, &restrictions_of(alert));
    let all = materialise(entry, restrictions_of(alert));
    check_length(&all, limits::RESTRICTIONS_MAX, limits::LIFE_BYTES_MAX, TOO_MANY)
}

fn confirm(entry: &mut Entry, form: &Form) {
    for held in &mut entry.restrictions {
        match &mut held.role {
            Role::Original(reach) if reach.detached.is_none() => reach.subjects.extend(&form.subjects),
            Role::Original(_) => {}
            Role::Copy(cause) => *cause = None,
        }
    }
}

/// The bureau has closed the alert's review, so its restrictions are meant for this subject too.
pub(in crate::state) fn confirm_subject(
    step: &mut Context<'_, '_>,
    id: AlertId,
    alert: &pb::Alert,
) -> Result<(), ViewError> {
    migration::catch_up(step, id)?;
    let Some(mut entry) = Entry::read(step.writer.view(), id)? else { return Ok(()) };
    confirm(&mut entry, &Form::of(alert, step.rules));
    entry.store(step.writer, id)
}

/// Lifts a copy from its alert, or an original with all its copies. An original whose alert has another subject by now
/// first leaves only that alert, so that freeing the wrong person does not free the right one.
pub(in crate::state) fn lift(
    step: &mut Context<'_, '_>,
    (id, expected_version): (AlertId, u64),
    number: u32,
    by: String,
) -> Applied {
    migration::catch_up(step, id)?;
    let entry = Entry::read(step.writer.view(), id)?;
    let viewer = step.caller.map(|caller| Viewer::of_authority(caller.clone(), None, step.rules));
    if !entry.as_ref().is_some_and(|entry| viewer.is_none_or(|it| entry.owner.is_kept_by(&it))) {
        step.load_owned(id)?;
    }
    // An alert that expired under the restriction must not be disclosed. Its expiry is a version of its own.
    step.expire_overdue(&[id])?;
    let loaded = alerts::load(step.writer, id)?;
    let (version, state) = loaded.as_ref().map_or((0, pb::AlertState::Deleted), |it| (it.version(), it.state()));
    if ![0, version].contains(&expected_version) {
        return Err(Rejection::VersionConflict { current: version }.into());
    }
    let (mut entry, now_ms) = (entry.unwrap_or_default(), step.now_ms());
    let is_it = |it: &&mut Held| it.restriction.number == number && !is_over(&it.restriction, now_ms);
    let Some(held) = entry.restrictions.iter_mut().find(is_it) else {
        let last = loaded.map(|it| it.last_content(step.writer.view(), id)).transpose()?.flatten().unwrap_or_default();
        return match restrictions_of(&last).iter().find(|it| it.number == number && is_over(it, now_ms)) {
            Some(_) => Ok(step.done(id, version, state as i32, Outcome::Unchanged)),
            None => Err(Rejection::NotFound.into()),
        };
    };
    let lift = |held: &mut Held| {
        (held.restriction.lifted_at, held.restriction.lifted_by) = (Some(from_ms(now_ms)), by.clone())
    };
    let (order, is_live) = (held.order, loaded.is_some_and(|it| !it.is_ended()));
    let is_of_another = |reach: &Reach| !reach.subjects.is_empty() && !entry.latest.has_subject(&reach.subjects);
    match &mut held.role {
        Role::Original(reach) if is_live && reach.detached.is_none() && is_of_another(reach) => {
            (reach.detached, entry.detached_in) = (Some((now_ms, by.clone())), Some(version + 1));
        }
        Role::Copy(_) => lift(held),
        Role::Original(reach) => {
            reach.detached = None;
            lift(held);
            for other in &entry::look_up(step.writer.view(), [entry.owner.key(&order)])? - &BTreeSet::from([id]) {
                step.expire_overdue(&[other])?;
                let mut copies = Entry::read(step.writer.view(), other)?.unwrap_or_default();
                let mut is_changed = false;
                for held in copies.restrictions.iter_mut().filter(|it| it.order == order) {
                    is_changed |= held.restriction.lifted_at.is_none();
                    lift(held);
                }
                if is_changed {
                    store(step, other, copies, "lift-restriction")?;
                }
                // It is no exemption, because its order has ended.
                let mut copies = Entry::read(step.writer.view(), other)?.unwrap_or_default();
                copies.restrictions.retain(|it| it.order != order);
                copies.store(step.writer, other)?;
            }
        }
    }
    let has_copy = entry.standing(now_ms).any(|it| it.reach().is_none());
    reviews::change(step.writer, id, |review| review.blocked_like = review.blocked_like.filter(|_| has_copy))?;
    store(step, id, entry, "lift-restriction")?;
    let version = version + u64::from(is_live);
    Ok(step.done(id, version, state as i32, Outcome::Changed))
}

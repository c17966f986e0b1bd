//! The effect of commands that are not committed. [`apply`] runs them on an overlay, which is then read and dropped.

mod audiences;

use std::collections::BTreeMap;

pub(super) use audiences::{Audiences, Reach};
use serde::{Deserialize, Serialize};

use super::{
    Caches, Change, FeedEntries, Meta, Overlay, View, ViewError, apply,
    catalogue::count_alerts,
    command::{Answer, Batch, Command, Proposal},
    commands::additions::IMPORTED,
    hit_subject, read_hit, read_label, read_rules, read_version,
    runs::undo::UNDO,
};
use crate::{
    alert::{AlertId, Label, Partition, Role, Sight, Viewer, subject_name},
    limits::PAGE_RECORDS_MAX,
    pb,
    search::{Normalisers, subject_keys::SubjectKeys},
};

/// What one version did to its alert.
pub(super) enum Effect {
    Created,
    /// With the old and the new content, if the subject has changed.
    Overwritten(Option<Box<[pb::Alert; 2]>>),
    Cancelled,
    Other,
}

fn has_ended(state: i32) -> bool {
    [pb::AlertState::Expired, pb::AlertState::Deleted].map(i32::from).contains(&state)
}

impl Effect {
    pub fn of(view: &dyn View, id: AlertId, version: u64) -> Result<Self, ViewError> {
        if version == 1 {
            return Ok(Self::Created);
        }
        let Some((old, new)) = read_version(view, id, version - 1)?.zip(read_version(view, id, version)?) else {
            return Ok(Self::Other);
        };
        Ok(match new.header.change.as_str() {
            "cancel" | UNDO if has_ended(new.header.state) => Self::Cancelled,
            UNDO if has_ended(old.header.state) => Self::Created,
            "update" | IMPORTED | UNDO => {
                let [old, new] = [old.to_alert()?, new.to_alert()?];
                let is_changed = (&old.identities, &old.objects) != (&new.identities, &new.objects)
                    && !SubjectKeys::of(&old).is_within(&SubjectKeys::of(&new));
                Self::Overwritten(is_changed.then(|| Box::new([old, new])))
            }
            _ => Self::Other,
        })
    }
}

/// See `pb::ChangeCounts`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Counts {
    pub created: u64,
    pub overwritten: u64,
    pub cancelled: u64,
    pub changed_subjects: u64,
}

impl Counts {
    pub(super) fn add(&mut self, effect: &Effect) {
        self.created += u64::from(matches!(effect, Effect::Created));
        self.overwritten += u64::from(matches!(effect, Effect::Overwritten(_)));
        self.changed_subjects += u64::from(matches!(effect, Effect::Overwritten(Some(_))));
        self.cancelled += u64::from(matches!(effect, Effect::Cancelled));
    }
}

impl From<Counts> for pb::ChangeCounts {
    fn from(Counts { created, overwritten, cancelled, changed_subjects }: Counts) -> Self {
        Self { created, overwritten, cancelled, changed_subjects }
    }
}

#[non_exhaustive]
pub struct Preview<'a> {
    /// One for each command.
    pub answers: Vec<Answer>,
    /// Only alerts that the viewer may know of count.
    pub effect: pb::Preview,
    pub after: Overlay<'a>,
}

/// Applies the viewer's `commands` to `view` at `now_ms`, without storing anything.
pub fn preview<'a>(
    view: &'a dyn View,
    normalisers: Normalisers,
    viewer: &Viewer,
    now_ms: u64,
    commands: Vec<Command>,
) -> Result<Preview<'a>, ViewError> {
    let (Meta { revision, rules_revision, .. }, caller) = (Meta::read(view)?, viewer.caller());
    let propose = |command| Proposal { caller: Some(caller.clone()), request: None, rules_revision, command };
    let batch = Batch { proposed_at_ms: now_ms, proposals: commands.into_iter().map(propose).collect() };
    let (applied, mut after) = (apply(view, &mut Caches::new(normalisers), &[batch])?, Overlay::new(view));
    applied.writes.into_iter().for_each(|(family, key, value)| after.set(family, key, value));

    let rules_in = |view| read_rules(view)?.ok_or_else(|| ViewError("the state has no rules".into()));
    let (rules, new_rules, is_policy) = (rules_in(view)?, rules_in(&after)?, caller.role == Role::Policy);
    let is_counted = |it: &Label| {
        if is_policy { it.partition == Partition::Open } else { viewer.owns(it) || viewer.sight(it) != Sight::Hidden }
    };
    let (mut counts, mut subjects, mut moved) = (Counts::default(), Vec::new(), BTreeMap::new());
    let (mut feed, mut open_hits) = (FeedEntries::after(&after, revision)?, Vec::new());
    while let Some((_, entry)) = feed.next_entry()? {
        if let Change::Hit { id } = entry.change
            && is_policy
            && open_hits.len() < PAGE_RECORDS_MAX
        {
            open_hits.extend(open_hit(&after, id)?);
        }
        let Change::Alert { id, version, before, after: Some(label) } = entry.change else { continue };
        moved.entry(id).or_insert((before, label)).1 = label;
        let (effect, label) = (Effect::of(&after, id, version)?, read_label(&after, before.unwrap_or(label))?);
        if is_counted(&label) {
            counts.add(&effect);
        }
        if let (Effect::Overwritten(Some(both)), Sight::Owner) = (effect, viewer.sight(&label)) {
            let reference = both[0].core.as_ref().and_then(|it| it.source.clone()).unwrap_or_default().reference;
            let [before, after] = both.map(|it| subject_name(&it, &rules));
            subjects.push(pb::ChangedSubject {
                alert_id: id.to_string(),
                version: version - 1,
                reference,
                before,
                after,
            });
        }
    }
    drop(feed);

    // A change of policy leaves the labels as they are, and changes who sees each.
    let stored = if is_policy { count_alerts(view)? } else { Vec::new() };
    let mut alerts = BTreeMap::from_iter(stored.into_iter().map(|(label, count)| ((Some(label), label), count)));
    moved.into_values().for_each(|labels| *alerts.entry(labels).or_default() += 1);
    let (audiences, mut reach) = (Audiences::read([(view, &rules), (&after, &new_rules)], now_ms)?, Reach::default());
    for ((old, new), count) in alerts {
        let (old, new) = (old.map(|it| read_label(&after, it)).transpose()?, read_label(&after, new)?);
        if !is_counted(old.as_ref().unwrap_or(&new)) {
            continue;
        }
        reach.add(&audiences, old.as_deref(), &new, count);
        let is_unfollowed = rules.followed(&new.source).is_some() && new_rules.followed(&new.source).is_none();
        if is_unfollowed && new.owner_party != rules.home() && !has_ended(new.state) {
            counts.cancelled += count;
        }
    }
    let effect = pb::Preview {
        counts: Some(counts.into()),
        withdrawn: reach.withdrawn,
        disclosed: reach.disclosed,
        audiences: reach.by_audience.into_values().collect(),
        subjects,
        open_hits,
        omits_covert: is_policy && audiences.may_change_covert,
    };
    Ok(Preview { answers: applied.answers.concat(), effect, after })
}

/// A hit as the role `policy` may know it. `None` if it is on a covert version.
fn open_hit(view: &dyn View, id: AlertId) -> Result<Option<pb::Hit>, ViewError> {
    let Some(hit) = read_hit(view, id)? else { return Ok(None) };
    let Some(seen) = read_version(view, hit_subject(&hit.alert_id), hit.version_seen)? else { return Ok(None) };
    let pb::Hit { id, outcome, reported_by, reporting_authority, reported_at, .. } = hit;
    let hit = pb::Hit { id, outcome, reported_by, reporting_authority, reported_at, ..Default::default() };
    Ok((read_label(view, seen.header.label)?.partition == Partition::Open).then_some(hit))
}

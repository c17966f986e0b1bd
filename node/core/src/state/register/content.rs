//! Derives the record that is stored from new content and the decisions that reach it.

use std::collections::BTreeSet;

use prost::Message;

use super::{
    ends,
    entry::{self, Entry, Held, Role},
    form::{Form, Key, Owner, digest},
    is_enabled, migration, orders,
};
use crate::{
    alert::{
        AlertId, RuleSet,
        lifecycle::{Step, is_over, transition},
        limits::{Disjoint, Limits},
        rules::lists,
        sections, with_section,
    },
    limits,
    mutants::SightMutant,
    pb,
    search::subject_keys::are_unrelated,
    state::{
        ViewError,
        alerts::{self, Loaded},
        approval,
        context::{Applied, Context, Refusal, check_length, invalid},
        decisions::{is_restricted, reviews},
        restrictions::{Inherited, entry::category_of},
        writer::Writer,
    },
};

/// Who has written new content.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::state) enum Author {
    /// An officer. The content's limits are a decision.
    Bureau,
    /// An import, a sync, a feed, an undo or a restore. The decisions overrule the content.
    List,
    /// An officer who returns to earlier content. It can add to the limits, but remove none.
    Revert,
}

impl Author {
    /// For a plain create or update, which a sync uses too. Only a sync gives an alert a new digest.
    pub fn of(before: Option<&pb::Alert>, alert: &pb::Alert) -> Self {
        if digest(alert).is_some_and(|new| Some(new) != before.and_then(digest)) { Self::List } else { Self::Bureau }
    }
}

/// The current version of an alert, and its last content.
pub(in crate::state) type Before<'a> = Option<(&'a Loaded, &'a pb::Alert)>;

/// The changes of the register that one write causes. Nothing is stored before [`Self::note`], because the command may
/// still be rejected.
#[derive(Default)]
#[must_use]
pub(in crate::state) struct Decided {
    /// `None` before feature version 6.
    restrictions: Option<Vec<pb::Restriction>>,
    entry: Option<Entry>,
    /// The entry as the former owner had it, if the bureau has transferred the alert.
    transferred: Option<Entry>,
    /// The limits of the subject that a list has replaced.
    set_aside: Option<Entry>,
    /// The ended alerts whose entries it has taken over.
    taken: Vec<AlertId>,
    /// An alert from which it has got a copy.
    copied_from: Option<AlertId>,
    /// Set if the subject or the list's category has changed: true if a decision was not meant for the new one.
    is_doubtful: Option<bool>,
    inherited: Inherited,
}

fn disjoint(Disjoint(field): Disjoint) -> Refusal {
    invalid(
        &format!("core.{field}"),
        "none of these is among those that the bureau has set; edit the alert or the list",
    )
}

/// True if the two have the same form, judged without the cost of deriving it.
fn is_alike(one: &pb::Alert, other: &pb::Alert) -> bool {
    let parts = |alert: &pb::Alert| {
        let core = alert.core.clone().unwrap_or_default();
        let source = core.source.map(|it| (it.system, it.reference));
        (source, core.category, core.subject_kind, core.decision, core.valid_from, digest(alert).is_some())
    };
    (&one.identities, &one.objects) == (&other.identities, &other.objects) && parts(one) == parts(other)
}

/// Imposes the limits of `entry` on an alert and its encoding. True if that has changed them.
fn impose(
    entry: &Entry,
    (alert, content): (&mut pb::Alert, &mut Vec<u8>),
    last: Option<&pb::Alert>,
    rules: &RuleSet,
) -> Applied<bool> {
    if SightMutant::ListDropsLimits.is_planted() || !entry.limits.impose(alert, last, rules).map_err(disjoint)? {
        return Ok(false);
    }
    *content = with_section(content, sections::CORE, alert.core.as_ref().map(Message::encode_to_vec).as_deref())?;
    *content = with_section(content, sections::ACTION, alert.action.as_ref().map(Message::encode_to_vec).as_deref())?;
    Ok(true)
}

impl Decided {
    /// Imposes the bureau's limits on `alert` and on `content`, which is its encoding. Rejects a list's content that
    /// the bureau has ended.
    pub fn apply(
        step: &mut Context<'_, '_>,
        (id, before): (AlertId, Before<'_>),
        (alert, content): (&mut pb::Alert, &mut Vec<u8>),
        author: Author,
        is_draft: bool,
    ) -> Applied<Self> {
        if !is_enabled(step.writer.view())? {
            return Ok(Self::default());
        }
        migration::catch_up(step, id)?;
        let (rules, now_ms, last) = (step.rules, step.now_ms(), before.map(|it| it.1));
        let owner = Owner::of(alert, rules);
        let is_transfer = last.is_some_and(|it| Owner::of(it, rules) != owner);
        // A draft meets the decisions about other alerts at its approval.
        let is_entering = is_transfer || before.is_none_or(|it| transition(it.0.state(), Step::Restrict).is_err());
        let stored = if before.is_some() { Entry::read(step.writer.view(), id)? } else { None };
        let is_alike = last.is_some_and(|it| is_alike(it, alert));
        let may_match = !is_draft
            && (is_entering || !is_alike)
            && (stored.is_some() || entry::may_reach(step.writer.view(), &owner, category_of(alert), rules)?);
        let old_limits = last.map(|it| Limits::of(it, rules)).unwrap_or_default();
        let is_edit = author != Author::List && old_limits != Limits::of(alert, rules)
            || author == Author::Bureau && !is_entering && !is_alike;

        let mut restrictions = last.unwrap_or(alert).lifecycle.clone().unwrap_or_default().restrictions;
        let brought = if last.is_none() { std::mem::take(&mut restrictions) } else { Vec::new() };
        if before.is_some_and(|it| it.0.is_ended()) || stored.is_some() {
            restrictions.retain(|it| is_over(it, now_ms));
        }
        let mut this = Self::default();
        if stored.is_none() && brought.is_empty() && !(may_match || is_edit || is_transfer) {
            return Ok(Self { restrictions: Some(restrictions), ..this });
        }

        let (line, version) = (Form::of(alert, rules), before.map_or(1, |it| it.0.version() + 1));
        let mut entry = match (stored, last) {
            (Some(stored), _) => Entry { end: None, ..stored },
            (None, Some(last)) => Entry::new(last, rules),
            (None, None) => Entry::of(owner.clone(), line.clone()),
        };
        if is_transfer {
            if author == Author::Bureau && !is_draft {
                this.transferred = Some(ends::transfer(step, id, &mut entry, &owner, &restrictions)?);
            }
            (entry.owner, entry.references) = (owner, BTreeSet::new());
        }
        let mut others = entry::find(step.writer.view(), line.keys(&entry.owner).filter(|_| may_match))?;
        others.retain(|(other, it)| {
            let is_planted = SightMutant::BlockStaysInSource.is_planted() && !it.restrictions.is_empty();
            *other != id && (!is_planted || it.latest.source == line.source)
        });
        let former = entry.latest.clone();
        let has_new_category = author != Author::Bureau && entry.forms().all(|it| it.category != line.category);
        if author != Author::Bureau {
            let change = ListChange { last, alert, line: &line, is_entering, has_new_category };
            this.inherit_limits(step, &mut entry, &change, &mut others)?;
            if impose(&entry, (alert, content), last, rules)? {
                entry.limited_in = Some(version);
            }
        }
        // No list can overwrite an alert without a reference.
        if author != Author::List && line.reference.is_some() {
            entry.limits.follow_edit(&old_limits, &Limits::of(alert, rules), &entry.owner.party);
        }

        let form = Form { category: rules.resolve(lists::CATEGORY, category_of(alert)).into(), ..line.clone() };
        let mut reaching = BTreeSet::new();
        if may_match {
            let former = (!is_entering).then_some(&former);
            let meeting =
                Meeting { alert, line: &line, form: &form, former, is_put: author == Author::Bureau && !is_transfer };
            let orders = |entry: &Entry| BTreeSet::from_iter(entry.standing(now_ms).map(|it| it.order));
            let earlier = orders(&entry);
            reaching = this.meet(step, &mut entry, &meeting, others, &restrictions)?;
            if orders(&entry).is_subset(&earlier) {
                this.copied_from = None;
            } else {
                entry.restricted_in = Some(version);
            }
        }
        orders::adopt(&mut entry, id, &form, brought);
        for held in &mut entry.restrictions {
            if let Role::Original(reach) = &mut held.role
                && reach.detached.take_if(|_| form.has_subject(&reach.subjects)).is_some()
            {
                entry.restricted_in = Some(version);
            }
        }
        if has_new_category || !form.subjects.is_empty() && !form.has_subject(&former.subjects) {
            let is_meant = |it: &Held| match it.reach() {
                Some(reach) => {
                    reach.detached.is_some() || form.has_subject(&reach.subjects) && it.has_category_of(&form)
                }
                None => reaching.contains(&it.order),
            };
            this.is_doubtful = this.is_doubtful.or(Some(!entry.standing(now_ms).all(is_meant)));
        }
        entry.follow(line);
        entry.follow(form);
        entry.written_in = Some(version);
        let restrictions = orders::materialise(&entry, restrictions);
        check_length(&restrictions, limits::RESTRICTIONS_MAX, limits::LIFE_BYTES_MAX, orders::TOO_MANY)?;
        Ok(Self { restrictions: Some(restrictions), entry: Some(entry), ..this })
    }

    /// Gives `own` the limits that reach a list's content, unless one of `others` holds that content back.
    fn inherit_limits(
        &mut self,
        step: &mut Context<'_, '_>,
        own: &mut Entry,
        &ListChange { last, alert, line, is_entering, has_new_category }: &ListChange<'_>,
        others: &mut [(AlertId, Entry)],
    ) -> Applied<()> {
        let is_same_entry = own.forms().any(|it| it.is_like(line, true));
        // An alert that stays the entry it was does not return, even if the bureau has ended its duplicate.
        let meets_others = is_entering || !is_same_entry;
        if meets_others && step.caller.is_some() {
            ends::hold_back(step, others, line)?;
        }
        if !is_same_entry {
            let is_stranger = !own.limits.is_empty()
                && own.all_forms().all(|it| !line.has_subject(&it.subjects))
                && last.is_some_and(|it| are_unrelated(it, alert));
            self.set_aside = is_stranger.then(|| own.set_limits_aside());
            own.replace(line.clone());
        }
        // Either outcome could be wrong: a disclosure, or a discreet check in place of an arrest.
        self.is_doubtful = (has_new_category && own.limits.is_covert()).then_some(true);
        for (id, other) in others.iter().filter(|it| meets_others && it.1.end.is_none() && it.1.limits_reach(line)) {
            own.limits = own.limits.and(&other.limits, &own.owner.party).map_err(disjoint)?;
            self.taken.extend(other.is_set_aside.then_some(*id));
        }
        Ok(())
    }

    /// Adds the restrictions of `others` that reach the content to `own`, and returns their orders. `over` are the
    /// alert's earlier restrictions.
    fn meet(
        &mut self,
        step: &Context<'_, '_>,
        own: &mut Entry,
        Meeting { alert, line, form, former, is_put }: &Meeting<'_>,
        others: Vec<(AlertId, Entry)>,
        over: &[pb::Restriction],
    ) -> Applied<BTreeSet<Key>> {
        let (mut reaching, now_ms) = (BTreeSet::new(), step.now_ms());
        for (id, other) in others {
            // An entry that the bureau ended, and that has not held the content back, is another case. Only the bureau
            // itself can take it up again.
            let has_reference = other.has_reference_of(line);
            let is_open = other.end.is_none() || *is_put && has_reference;
            let is_entry = is_open && former.is_none() && other.is_entry_of(line);
            let is_successor =
                is_entry && has_reference && alerts::load(step.writer, id)?.is_none_or(|it| it.is_ended());
            for held in &other.restrictions {
                let applies = match held.is_exemption() {
                    true => is_entry && (has_reference || form.has_warrant),
                    false => {
                        !is_over(&held.restriction, now_ms)
                            && (is_successor
                                || is_entry && !held.is_detached()
                                || held.reaches(form, &other.references))
                    }
                };
                reaching.extend(applies.then_some(held.order));
                if !applies
                    || former.is_some_and(|it| held.reaches(it, &other.references))
                    // One officer can flag an alert of another category.
                    || other.latest.category != form.category && approval::forbids(step, alert, &held.restriction)?
                {
                    continue;
                }
                let new = if is_successor { held.clone() } else { orders::copy(held, former.cloned(), step.rules) };
                if orders::add(own, new, over) && !is_successor {
                    self.copied_from.get_or_insert(id);
                }
            }
            // An erasure alone is not taken over, and its reference may be another alert's by now.
            let is_erasure = other.is_erased() && other.restrictions.is_empty() && other.limits.is_empty();
            if is_successor && !is_erasure {
                own.references.extend(other.references);
                self.taken.push(id);
            }
        }
        // A mistaken change that is taken back leaves no copy.
        let returns_to = |cause: &Form| cause.category == form.category && form.has_subject(&cause.subjects);
        own.restrictions.retain(|held| match &held.role {
            Role::Copy(Some(cause)) => held.is_exemption() || reaching.contains(&held.order) || !returns_to(cause),
            _ => true,
        });
        Ok(reaching)
    }

    /// Gives `alert`, whose life cycle is otherwise complete, its restrictions.
    pub fn restrict(
        &mut self,
        step: &Context<'_, '_>,
        id: AlertId,
        before: Option<&Loaded>,
        alert: &mut pb::Alert,
    ) -> Applied<()> {
        match self.restrictions.take() {
            Some(restrictions) => alert.lifecycle.get_or_insert_default().restrictions = restrictions,
            None => self.inherited = Inherited::apply(step, id, before, alert)?,
        }
        Ok(())
    }

    /// Stores the changes, just before the new version.
    pub fn note(self, step: &mut Context<'_, '_>, id: AlertId) -> Result<(), ViewError> {
        self.inherited.note(step.writer, id)?;
        let Some(entry) = self.entry else { return Ok(()) };
        self.transferred.map(|it| ends::note_transfer(step, id, it, &entry.owner)).transpose()?;
        self.set_aside.map(|it| ends::keep_aside(step, id, it)).transpose()?;
        let mut copied_from = self.copied_from;
        for other in self.taken {
            copied_from = copied_from.or(reviews::read(step.writer.view(), other)?.and_then(|it| it.blocked_like));
            ends::note_takeover(step, other)?;
        }
        let is_restricted = entry.standing(step.now_ms()).next().is_some();
        let may_be_wrong = is_restricted || entry.limits.is_covert();
        reviews::change(step.writer, id, |review| {
            review.blocked_like = review.blocked_like.or(copied_from).filter(|_| is_restricted);
            review.has_changed_subject = self.is_doubtful.unwrap_or(review.has_changed_subject) && may_be_wrong;
        })?;
        entry.store(step.writer, id)
    }
}

/// A list's new content for an alert.
struct ListChange<'a> {
    last: Option<&'a pb::Alert>,
    alert: &'a pb::Alert,
    line: &'a Form,
    /// The alert is new, or was not in force.
    is_entering: bool,
    has_new_category: bool,
}

/// New content that may meet decisions about other alerts.
struct Meeting<'a> {
    alert: &'a pb::Alert,
    /// As its author wrote it.
    line: &'a Form,
    /// As it is stored, within the limits.
    form: &'a Form,
    /// The content that it replaces, if that has met them already.
    former: Option<&'a Form>,
    /// The owner's own bureau wrote it.
    is_put: bool,
}

/// For each stored version of an alert. Its review ends with its last restriction, unless the bureau made it covert.
pub(in crate::state) fn note_version(
    writer: &mut Writer<'_>,
    id: AlertId,
    before: &Loaded,
    after: &Loaded,
) -> Result<(), ViewError> {
    if SightMutant::RestoreDropsDecisions.is_planted()
        && after.stored.header.change == "undo"
        && after.stored.header.changed_by.is_none()
    {
        Entry::default().store(writer, id)?;
    }
    let was_restricted = before.is_ended() || is_restricted(&before.alert, before.stored.header.changed_at_ms);
    if was_restricted && !after.is_ended() && !is_restricted(&after.alert, writer.meta.time_ms) {
        let is_covert = Entry::read(writer.view(), id)?.is_some_and(|it| it.limits.is_covert());
        reviews::change(writer, id, |review| {
            (review.blocked_like, review.has_changed_subject) = (None, review.has_changed_subject && is_covert)
        })?;
    }
    Ok(())
}

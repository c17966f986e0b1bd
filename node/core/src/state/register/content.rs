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
        AlertId,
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
    /// Set if the subject has changed: true if a restriction was not meant for the new one.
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
        let may_match = !is_draft
            && (is_entering || last.is_none_or(|it| !is_alike(it, alert)))
            && (stored.is_some() || entry::may_reach(step.writer.view(), &owner, category_of(alert), rules)?);
        let old_limits = last.map(|it| Limits::of(it, rules)).unwrap_or_default();
        let is_edit = author != Author::List && old_limits != Limits::of(alert, rules);

        let mut restrictions = last.unwrap_or(alert).lifecycle.clone().unwrap_or_default().restrictions;
        let brought = if last.is_none() { std::mem::take(&mut restrictions) } else { Vec::new() };
        if before.is_some_and(|it| it.0.is_ended()) || stored.is_some() {
            restrictions.retain(|it| is_over(it, now_ms));
        }
        let mut this = Self::default();
        if stored.is_none() && brought.is_empty() && !(may_match || is_edit || is_transfer) {
            return Ok(Self { restrictions: Some(restrictions), ..this });
        }

        let (form, version) = (Form::of(alert, rules), before.map_or(1, |it| it.0.version() + 1));
        let mut entry = match (stored, last) {
            (Some(stored), _) => Entry { end: None, ..stored },
            (None, Some(last)) => Entry::new(last, rules),
            (None, None) => Entry { owner: owner.clone(), latest: form.clone(), ..Entry::default() },
        };
        if is_transfer {
            this.transferred = (author == Author::Bureau && !is_draft).then(|| entry.clone());
            (entry.owner, entry.references) = (owner, BTreeSet::new());
        }
        let former = entry.latest.clone();
        if may_match {
            let mut others = entry::find(step.writer.view(), form.keys(&entry.owner))?;
            others.retain(|it| it.0 != id);
            others.retain(|it| {
                !SightMutant::BlockStaysInSource.is_planted()
                    || it.1.restrictions.is_empty()
                    || it.1.latest.source == form.source
            });
            // An alert that stays the entry it was does not return, even if the bureau has ended its duplicate.
            if author != Author::Bureau && step.caller.is_some() && (is_entering || !entry.is_entry_of(&form)) {
                ends::hold_back(step, &mut others, &form)?;
            }
            if author != Author::Bureau
                && !is_entering
                && !entry.limits.is_empty()
                && entry.decided.iter().all(|it| !form.has_subject(&it.subjects))
                && last.is_some_and(|it| are_unrelated(it, alert))
            {
                this.set_aside = Some(entry.set_limits_aside());
            }
            let meeting =
                Meeting { alert, form: &form, former: (!is_entering).then_some(&former), author, is_transfer };
            let orders = |entry: &Entry| BTreeSet::from_iter(entry.standing(now_ms).map(|it| it.order));
            let earlier = orders(&entry);
            this.meet(step, &mut entry, &meeting, others, &restrictions)?;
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
        if !form.subjects.is_empty() && !form.has_subject(&former.subjects) {
            let is_meant = |it: &Held| match &it.role {
                Role::Original(reach) => reach.detached.is_some() || form.has_subject(&reach.subjects),
                Role::Copy(cause) => cause.as_ref() == Some(&former),
            };
            this.is_doubtful = Some(!entry.standing(now_ms).all(is_meant));
        }

        if author != Author::Bureau
            && !SightMutant::ListDropsLimits.is_planted()
            && entry.limits.impose(alert, last, rules).map_err(disjoint)?
        {
            let [core, action] =
                [alert.core.as_ref().map(Message::encode_to_vec), alert.action.as_ref().map(Message::encode_to_vec)];
            *content = with_section(content, sections::CORE, core.as_deref())?;
            *content = with_section(content, sections::ACTION, action.as_deref())?;
            entry.limited_in = Some(version);
        }
        // No list can overwrite an alert without a reference.
        if author != Author::List && form.reference.is_some() {
            let limits = entry.limits.clone();
            entry.limits.follow_edit(&old_limits, &Limits::of(alert, rules));
            if entry.limits != limits {
                entry.mark_decided(&former);
                entry.limits_before = None;
            }
        }
        let stored = rules.resolve(lists::CATEGORY, category_of(alert));
        let listed = former.categories().map(String::as_str);
        let other = [stored].into_iter().chain(listed).find(|it| *it != form.category);
        let other_category = other.filter(|_| entry.limits.is_covert()).map(str::to_owned);
        entry.follow(Form { other_category, ..form });
        entry.written_in = Some(version);
        let restrictions = orders::materialise(&entry, restrictions);
        check_length(&restrictions, limits::RESTRICTIONS_MAX, limits::LIFE_BYTES_MAX, orders::TOO_MANY)?;
        Ok(Self { restrictions: Some(restrictions), entry: Some(entry), ..this })
    }

    /// Adds the decisions of `others` that reach the content to `own`. `over` are the alert's earlier restrictions.
    fn meet(
        &mut self,
        step: &Context<'_, '_>,
        own: &mut Entry,
        Meeting { alert, form, former, author, is_transfer }: &Meeting<'_>,
        others: Vec<(AlertId, Entry)>,
        over: &[pb::Restriction],
    ) -> Applied<()> {
        let (mut reaching, now_ms) = (BTreeSet::<Key>::new(), step.now_ms());
        // A mistaken change that is taken back leaves no limits.
        let returns_to = |cause: &Form| cause.category == form.category && form.has_subject(&cause.subjects);
        if let Some((_, limits)) = own.limits_before.take_if(|it| returns_to(&it.0)) {
            own.limits = limits;
            own.decided.retain(|it| Some(it) != *former);
        }
        for (id, other) in others {
            // An entry that the bureau ended, and that has not held the content back, is another case. Only the bureau
            // itself can take it up again.
            let has_reference = other.has_reference_of(form);
            let is_open = other.end.is_none() || *author == Author::Bureau && !is_transfer && has_reference;
            let is_entry = is_open && former.is_none() && other.is_entry_of(form);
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
            if *author != Author::Bureau && is_open && other.limits_reach(form, *former) {
                let limits = own.limits.and(&other.limits, &own.owner.party).map_err(disjoint)?;
                if limits != own.limits {
                    let before = std::mem::replace(&mut own.limits, limits);
                    own.limits_before = own.limits_before.take().or(former.map(|it| (it.clone(), before)));
                    own.mark_decided(form);
                }
                if other.is_set_aside {
                    other.decided.iter().for_each(|it| own.mark_decided(it));
                    self.taken.push(id);
                }
            }
            // An erasure alone is not taken over, and its reference may be another alert's by now.
            let is_erasure = other.is_erased() && other.restrictions.is_empty() && other.limits.is_empty();
            if is_successor && !is_erasure {
                own.references.extend(other.references);
                self.taken.push(id);
            }
        }
        // Nor does it leave a copy. But a list's category does not take the bureau's covert one back.
        let stays_covert = *author != Author::Bureau && own.limits.is_covert();
        let is_taken_back = |cause: &Form| {
            returns_to(cause) && !(stays_covert && former.is_some_and(|it| it.has_subject(&cause.subjects)))
        };
        own.restrictions.retain(|held| match &held.role {
            Role::Copy(Some(cause)) => held.is_exemption() || reaching.contains(&held.order) || !is_taken_back(cause),
            _ => true,
        });
        Ok(())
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
        reviews::change(step.writer, id, |review| {
            review.blocked_like = review.blocked_like.or(copied_from);
            review.has_changed_subject = self.is_doubtful.unwrap_or(review.has_changed_subject);
        })?;
        entry.store(step.writer, id)
    }
}

/// New content that may meet decisions about other alerts.
struct Meeting<'a> {
    alert: &'a pb::Alert,
    form: &'a Form,
    /// The content that it replaces, if that has met them already.
    former: Option<&'a Form>,
    author: Author,
    /// The author is then the former owner's bureau.
    is_transfer: bool,
}

/// For each stored version of an alert. Its review ends with its last restriction.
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
        reviews::change(writer, id, |review| (review.blocked_like, review.has_changed_subject) = (None, false))?;
    }
    Ok(())
}

//! Tells the reporter of a hit how its alert has changed, as the reporter sees it. It needs feature version 5.
//!
//! A notice is a message in the hit's conversation, so every client and partner gets it. The reporter has the turn
//! until it has read each one.

use serde::{Deserialize, Serialize};

use super::{hit_status::HitStatus, hits, notice_messages as messages, notices_of_version_5};
use crate::{
    alert::{Agreement, AlertId, Caller, LabelId, Partition, Role, RuleSet, Sight, Viewer, party, time::field_ms},
    pb::{self, AnswerDifference as Difference},
    search::difference::{Shown, compare},
    state::{
        DAY_MS, DIFFERENCES_LEVEL, View, ViewError,
        alerts::{self, Loaded},
        catalogue,
        command::{Done, Outcome},
        context::Context,
        exchange::read_delivery,
        family::{self, Due, Family},
        feed::{Change, read_change},
        level::HIT_NOTICES_LEVEL,
        read_agreements, read_command_level, read_label, read_version,
        writer::Writer,
    },
};

/// How long the notice of an erased alert waits for its reporter.
const REMNANT_KEPT_MS: u64 = 30 * DAY_MS;

/// The part of a [`HitStatus`] that is about notices.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(in crate::state) struct Notices {
    /// One of them is unread.
    pub is_pending: bool,
    /// No agreement in force lets the reporter read the last one.
    is_unreachable: bool,
    /// The reporter's; `None` for a hit from before feature version 5, or one recovered after a restore.
    pub role: Option<Role>,
    /// Once the alert is erased, and only the notice is left: the label of the version that the reporter saw.
    pub remnant_of: Option<LabelId>,
    /// The times of a followed owner's notices. They are not stored, because our record decides what a reporter sees.
    pub skipped_ms: Vec<u64>,
}

pub(in crate::state) fn is_enabled(view: &dyn View) -> Result<bool, ViewError> {
    Ok(read_command_level(view)? >= HIT_NOTICES_LEVEL)
}

/// True if notices have their differences, and only a call that names one marks it as read.
pub(super) fn are_named(view: &dyn View) -> Result<bool, ViewError> {
    Ok(read_command_level(view)? >= DIFFERENCES_LEVEL)
}

/// False for an agreement that has ended or run out.
pub(super) fn lasts(agreement: &pb::Agreement, now_ms: u64) -> bool {
    agreement.state() != pb::AgreementState::Ended && field_ms(&agreement.valid_until).is_none_or(|it| it > now_ms)
}

/// The content of one notice. Without differences there is none.
pub(super) struct Told {
    pub differences: Vec<Difference>,
    /// See `pb::Notice`.
    pub open_differences: Vec<Difference>,
    /// No agreement in force lets the reporter read it.
    pub is_unreachable: bool,
}

/// One side of a comparison: a version, or none after an erasure, and the reporter's agreement if it is a partner.
type Side<'a> = (Option<&'a Loaded>, Option<&'a pb::Agreement>);

/// A hit, with the version that its reporter saw.
pub(super) struct Case {
    id: AlertId,
    hit: pb::Hit,
    pub status: HitStatus,
    pub seen: Loaded,
}

impl Case {
    fn read(view: &dyn View, id: AlertId) -> Result<Option<Self>, ViewError> {
        let Some(hit) = hits::read_stored_hit(view, id)? else { return Ok(None) };
        let Some(seen) = read_version(view, hits::hit_subject(&hit.alert_id), hit.version_seen)? else {
            return Ok(None);
        };
        let mut seen = Loaded::new(view, seen)?;
        // A search finds a scheduled version from its start.
        if seen.state() == pb::AlertState::Scheduled
            && crate::state::register::migration::is_newer(view, &seen.stored.header)?
        {
            (seen.stored.header.state, seen.label.state) =
                (pb::AlertState::Active.into(), pb::AlertState::Active.into());
        }
        Ok(Some(Self { id, hit, status: HitStatus::read(view, id)?, seen }))
    }

    fn all(view: &dyn View, alert: AlertId) -> Result<Vec<Self>, ViewError> {
        let ids = hits::ids_of_alert(view, alert)?;
        if ids.is_empty() || !is_enabled(view)? {
            return Ok(Vec::new());
        }
        ids.into_iter().filter_map(|id| Self::read(view, id).transpose()).collect()
    }

    /// The reporter, as a partner or an officer.
    pub fn caller(&self, rules: &RuleSet) -> Caller {
        let country = self.hit.reported_by.clone().unwrap_or_default().code;
        let role = if country == rules.home() { Role::Search } else { Role::Partner };
        let authority = self.hit.reporting_authority.clone().unwrap_or_default().value;
        Caller { country, authority, system: String::new(), role }
    }

    /// The agreement by which a partner reads the hit: its own while that lasts, or else one that covers the alert.
    fn agreement<'a>(&self, all: &'a [pb::Agreement], rules: &RuleSet, now_ms: u64) -> Option<&'a pb::Agreement> {
        let covers = |it: &pb::Agreement| {
            let viewer = Viewer::of_authority(self.caller(rules), Some(Agreement::new(it)), rules);
            viewer.agreement().is_some() && viewer.is_concerned(&self.seen.label)
        };
        let is_own = |it: &pb::Agreement| it.id == self.hit.agreement_id;
        all.iter().filter(|it| is_own(it) || covers(it)).min_by_key(|it| (!lasts(it, now_ms), !is_own(it)))
    }

    /// The reporter, and the same caller without the right to covert alerts.
    fn viewers(&self, agreement: Option<&pb::Agreement>, rules: &RuleSet) -> [Viewer; 2] {
        let caller = self.caller(rules);
        let is_own_agreement = agreement.is_none_or(|it| it.id == self.hit.agreement_id);
        let purpose = self.hit.purpose.as_ref().filter(|_| is_own_agreement).map(|it| it.value.as_str());
        let terms = agreement.map(Agreement::new).filter(|it| purpose.is_none_or(|purpose| it.allows_purpose(purpose)));
        let roles = match caller.role {
            Role::Partner => [Role::Partner; 2],
            role => [self.status.notices.role.unwrap_or(role), Role::SearchOpen],
        };
        // The reporter reads its notices once a suspended source is back.
        let [reporter, open] = roles.map(|role| {
            Viewer::of_authority(Caller { role, ..caller.clone() }, terms.clone(), rules)
                .for_purpose(purpose)
                .with_every_source()
        });
        [reporter, open.within(&pb::CallerScope::default())]
    }

    fn compare(&self, before: Side<'_>, after: Side<'_>, rules: &RuleSet, now_ms: u64) -> Result<Told, ViewError> {
        let shown = |(version, agreement): Side<'_>| -> Result<[Option<Shown>; 2], ViewError> {
            let [reporter, open] = self.viewers(agreement, rules);
            let is_in_force = |it: &&Loaded| it.state() == pb::AlertState::Active && !it.label.blocked;
            let Some(version) = version.filter(|it| is_in_force(it) && reporter.sight(&it.label) != Sight::Hidden)
            else {
                return Ok([None, None]);
            };
            let shown = Shown::of(&version.stored, &reporter, rules, version.stored.header.changed_at_ms)?;
            // A hit on a covert version has no other readers.
            let is_open = self.seen.label.partition != Partition::Open || open.sight(&version.label) != Sight::Hidden;
            Ok([Some(shown.clone()), is_open.then_some(shown)])
        };
        let (old, new) = (shown(before)?, shown(after)?);
        let [differences, open_differences] = [0, 1].map(|it| compare(old[it].as_ref(), new[it].as_ref()));
        let caller = self.caller(rules);
        let is_reachable = after.1.map(Agreement::new).is_some_and(|it| it.is_for(&caller) && it.in_force(now_ms));
        Ok(Told {
            differences: if differences.is_empty() { open_differences.clone() } else { differences },
            open_differences,
            is_unreachable: caller.role == Role::Partner && !is_reachable,
        })
    }

    /// Writes a notice if the step from `before` to `after` concerns the reporter. No `after` is an erasure.
    fn tell(
        &self,
        writer: &mut Writer<'_>,
        rules: &RuleSet,
        before: &Loaded,
        after: Option<&Loaded>,
    ) -> Result<(), ViewError> {
        let (view, now_ms) = (writer.view(), writer.meta.time_ms);
        let told = if are_named(view)? {
            let all = if self.caller(rules).role == Role::Partner { read_agreements(view)? } else { Vec::new() };
            let agreement = self.agreement(&all, rules, now_ms);
            self.compare((Some(before), agreement), (after, agreement), rules, now_ms)?
        } else {
            notices_of_version_5::told(writer, rules, self, before, after)?
        };
        self.write(writer, rules, &told, after.unwrap_or(before))
    }

    fn write(&self, writer: &mut Writer<'_>, rules: &RuleSet, told: &Told, current: &Loaded) -> Result<(), ViewError> {
        // Nobody acts on a cleared namesake.
        if told.differences.is_empty() || hits::is_cleared(&self.hit) {
            return Ok(());
        }
        let from = read_delivery(writer.view(), self.id)?.is_none().then(|| pb::Party::new(rules.home()));
        let (mut hit, now_ms) = (self.hit.clone(), writer.meta.time_ms);
        let notice = if are_named(writer.view())? {
            messages::upgrade(&mut hit.conversation, self.status.has_notice());
            messages::unread(&hit, [&told.differences, &told.open_differences], from, now_ms)
        } else {
            messages::plain(&told.differences, from, now_ms)
        };
        let (id, is_covert) = (self.id, messages::is_covert(&notice));
        messages::append(&mut hit, notice);
        HitStatus::change(writer, id, |status| {
            (status.notices.is_pending, status.notices.is_unreachable) = (true, told.is_unreachable);
        })?;
        hits::set_unanswered(writer, id, &hit, Some(&current.label), true)?;
        hits::store_for(writer, id, &hit, is_covert)
    }
}

/// For an agreement that is about to get the terms `new`.
pub(super) fn follow_terms(step: &mut Context<'_, '_>, new: &pb::Agreement) -> Result<(), ViewError> {
    let (all, now_ms) = (read_agreements(step.writer.view())?, step.now_ms());
    let Some(old) = all.iter().find(|it| it.id == new.id) else { return Ok(()) };
    if !are_named(step.writer.view())?
        || Agreement::new(old) == Agreement::new(&pb::Agreement { version: old.version, ..new.clone() })
    {
        return Ok(());
    }
    let partner = party::canonical(old.partner.as_ref().map_or("", |it| &it.code));
    for id in catalogue::hits_of_party(step.writer.view(), &partner)? {
        let Some(mut case) = Case::read(step.writer.view(), id)? else { continue };
        if case.agreement(&all, step.rules, now_ms).is_none_or(|it| it.id != new.id) {
            continue;
        }
        // The partner keeps the hit under any later terms.
        if case.hit.agreement_id != new.id {
            (case.hit.agreement_id, case.hit.purpose) = (new.id.clone(), None);
            step.writer.set(Family::Hits, family::hit(id), Some(prost::Message::encode_to_vec(&case.hit)))?;
        }
        let Some(current) = alerts::load(step.writer, hits::hit_subject(&case.hit.alert_id))? else { continue };
        let told = case.compare((Some(&current), Some(old)), (Some(&current), Some(new)), step.rules, now_ms)?;
        case.write(step.writer, step.rules, &told, &current)?;
    }
    Ok(())
}

/// For each new version of a stored alert.
pub(in crate::state) fn follow(
    writer: &mut Writer<'_>,
    rules: &RuleSet,
    alert: AlertId,
    before: &Loaded,
    after: &Loaded,
) -> Result<(), ViewError> {
    Case::all(writer.view(), alert)?.iter().try_for_each(|case| case.tell(writer, rules, before, Some(after)))
}

/// For a new hit, whose officer may have seen an earlier version than `current`. With `None`, the officer saw none.
pub(in crate::state) fn open(
    step: &mut Context<'_, '_>,
    id: AlertId,
    current: Option<&Loaded>,
) -> Result<(), ViewError> {
    if !is_enabled(step.writer.view())? {
        return Ok(());
    }
    let role = step.caller.map(|caller| caller.role);
    HitStatus::change(step.writer, id, |status| status.notices.role = role)?;
    let Some(current) = current else { return Ok(()) };
    Case::read(step.writer.view(), id)?
        .map_or(Ok(()), |case| case.tell(step.writer, step.rules, &case.seen, Some(current)))
}

/// For the notices among the new messages of a foreign owner. `hit` has the other ones already.
pub(in crate::state) fn receive(
    writer: &mut Writer<'_>,
    id: AlertId,
    hit: &mut pb::Hit,
    notices: Vec<pb::HitMessage>,
) -> Result<(), ViewError> {
    // A message that the owner wrote before our own notice must not read as its last word.
    for mut at in 1..hit.conversation.len() {
        while let [.., notice, late] = &hit.conversation[..=at]
            && messages::is_local(notice)
            && field_ms(&late.sent_at) < field_ms(&notice.sent_at)
        {
            hit.conversation.swap(at - 1, at);
            at -= 1;
        }
    }
    let is_stored_here = hit.alert_id.parse::<AlertId>().is_ok();
    let are_named = are_named(writer.view())?;
    HitStatus::change(writer, id, |status| {
        for mut notice in notices {
            if is_stored_here {
                status.notices.skipped_ms.push(field_ms(&notice.sent_at).unwrap_or(0));
                continue;
            }
            if are_named {
                messages::upgrade(&mut hit.conversation, status.notices.is_pending);
                messages::upgrade(std::slice::from_mut(&mut notice), true);
                notice.notice.iter_mut().for_each(|it| it.is_unread = true);
            }
            status.notices.is_pending = true;
            messages::append(hit, notice);
        }
    })
}

/// The hits that got a notice from one write.
#[derive(Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Notified {
    pub hits: usize,
    /// Those of them whose reporter has no agreement in force.
    pub unreachable: usize,
}

impl Notified {
    /// It includes the hits on other alerts of the same owner, such as the children that end with a parent.
    pub fn by(view: &dyn View, done: &Done) -> Result<Self, ViewError> {
        let mut notified = Self::default();
        let is_changed = done.version > 1 && done.outcome == Outcome::Changed;
        let stored = if is_changed { read_version(view, done.id, done.version)? } else { None };
        let Some(written) = stored.map(|it| it.header) else { return Ok(notified) };
        // A change of the register of restrictions makes no version, and no entry in the feed.
        if read_change(view, done.revision)?.is_none() {
            return Ok(notified);
        }
        let owner_of = |label| read_label(view, label).map(|it| (it.owner_party.clone(), it.owner_authority.clone()));
        let (owner, mut is_own) = (owner_of(written.label)?, true);
        // The feed has the notices of a version right after it.
        for revision in written.revision + 1..=done.revision {
            match read_change(view, revision)? {
                Some(Change::Alert { after: Some(label), .. }) => is_own = owner_of(label)? == owner,
                Some(Change::Hit { id } | Change::CovertNotice { id }) if is_own => {
                    notified.hits += 1;
                    notified.unreachable += usize::from(HitStatus::read(view, id)?.notices.is_unreachable);
                }
                _ => {}
            }
        }
        Ok(notified)
    }
}

/// The notice on a hit that is erased with its alert. Its stored form has nothing about the subject.
pub(in crate::state) struct Remnant {
    id: AlertId,
    hit: pb::Hit,
    officer: String,
    seen: Loaded,
}

impl Remnant {
    /// Notifies the reporters of an alert that is about to be erased, and returns the notices that are unread.
    pub fn collect(step: &mut Context<'_, '_>, alert: AlertId, current: &Loaded) -> Result<Vec<Self>, ViewError> {
        let (mut remnants, now_ms) = (Vec::new(), step.now_ms());
        for case in Case::all(step.writer.view(), alert)?.into_iter().filter(|it| !hits::is_cleared(&it.hit)) {
            case.tell(step.writer, step.rules, current, None)?;
            let (view, Case { id, hit, seen, .. }) = (step.writer.view(), case);
            let (status, from) = (HitStatus::read(view, id)?, Some(pb::Party::new(step.rules.home())));
            let notice = if are_named(view)? {
                let mut told = hits::read_stored_hit(view, id)?.unwrap_or_default();
                messages::upgrade(&mut told.conversation, status.has_notice());
                messages::hide_covert(&mut told);
                let open: &[_] = if messages::has_unread(&told) { &[Difference::Gone] } else { &[] };
                messages::unread(&pb::Hit::default(), [&[Difference::Gone], open], from, now_ms)
            } else {
                messages::plain(&[Difference::Gone], from, now_ms)
            };
            let hit = pb::Hit {
                receipt: String::new(),
                reason_not_possible: String::new(),
                report: None,
                traveller: None,
                conversation: vec![notice],
                ..hit
            };
            if status.notices.is_pending {
                remnants.push(Self { id, hit, officer: status.officer, seen });
            }
        }
        Ok(remnants)
    }

    /// Takes the place of its hit, unless that has outlasted a purge.
    pub fn store(self, step: &mut Context<'_, '_>) -> Result<(), ViewError> {
        if hits::read_stored_hit(step.writer.view(), self.id)?.is_some() {
            return Ok(());
        }
        HitStatus::change(step.writer, self.id, |status| {
            (status.officer, status.detached) = (self.officer, Some(self.seen.label.partition));
            status.notices =
                Notices { is_pending: true, remnant_of: Some(self.seen.stored.header.label), ..Notices::default() };
        })?;
        hits::add(step, self.id, &self.hit, None)?;
        let due = family::due(step.now_ms() + REMNANT_KEPT_MS, Due::PurgeHit, self.id);
        step.writer.set(Family::Expiry, due, Some(Vec::new()))
    }
}

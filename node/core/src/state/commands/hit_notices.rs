//! Tells the reporter of a hit that its alert has ended, is restricted or has changed. It needs feature version 5.
//!
//! A notice is a message in the hit's conversation, so every client and partner gets it. The reporter has the turn
//! until it replies. A hit names neither the reporter's agreement nor its purpose, and its whole authority can read it. So
//! an alert counts as withdrawn if any caller of that authority has lost sight of it.

use serde::{Deserialize, Serialize};

use super::{hit_status::HitStatus, hits};
use crate::{
    alert::{
        Agreement, AlertId, Caller, LabelId, Partition, Role, RuleSet, Sight, Viewer,
        lifecycle::action_for,
        rules::lists,
        time::{field_ms, from_ms},
    },
    limits::HIT_ANSWERS_RESERVED,
    pb,
    search::subject_keys::SubjectKeys,
    state::{
        DAY_MS, View, ViewError,
        alerts::Loaded,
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

/// `HitMessage.sent_by` of a notice. Partners' stores recognise it.
const SENDER: &str = "alert store";
/// A conversation keeps only this many, so that notices leave room for answers.
const NOTICES_MAX: usize = HIT_ANSWERS_RESERVED / 2;
/// How long the notice of an erased alert waits for its reporter.
const REMNANT_KEPT_MS: u64 = 30 * DAY_MS;

/// The texts count in the state hash, so they must never change. One text covers every loss of sight, because its
/// cause may be secret.
const WITHDRAWN: &str = "This alert has ended, or is no longer available to you. \
    Check with its owner before you take or continue any action, and reply here. \
    If a search still finds it, report a new hit.";
const CHANGED: &str = "The subject or the requested action of this alert has changed. \
    Read it again before you take or continue any action, and reply here.";
const RESTORED: &str = "This alert is in force again. Read it again before you take any action, and reply here.";

/// The part of a [`HitStatus`] that is about notices.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(in crate::state) struct Notices {
    /// The reporter has not replied to the last one.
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

pub(in crate::state) fn is_notice(message: &pb::HitMessage) -> bool {
    message.sent_by == SENDER && [WITHDRAWN, CHANGED, RESTORED].contains(&message.text.as_str())
}

/// True for a notice about a followed alert that this store wrote. It has no sender, and the owner does not get it.
pub(in crate::state) fn is_local(message: &pb::HitMessage) -> bool {
    message.from.is_none() && is_notice(message)
}

/// What one caller is asked to do.
#[derive(PartialEq)]
struct Request<'a> {
    category: &'a str,
    action: Option<pb::Code>,
    /// The owner's texts reach a caller even beside a substitute action.
    texts: &'a [pb::LocalisedText],
}

/// The callers of the reporter's authority that could see the version in its hit.
struct Reporter {
    viewers: Vec<Viewer>,
    partition: Partition,
    /// The role that reported; `None` if it is not known.
    role: Option<Role>,
}

impl Reporter {
    fn of(writer: &Writer<'_>, rules: &RuleSet, Case { id, hit, seen }: &Case) -> Result<Self, ViewError> {
        let country = hit.reported_by.clone().unwrap_or_default().code;
        let (is_partner, authority) = (country != rules.home(), hit.reporting_authority.clone().unwrap_or_default());
        let role = if is_partner { Role::Partner } else { Role::Search };
        let caller = Caller { country, authority: authority.value, system: String::new(), role };
        let mut agreements = vec![None];
        if is_partner {
            let lasts = |it: &&pb::Agreement| {
                it.state() != pb::AgreementState::Ended
                    && field_ms(&it.valid_until).is_none_or(|until_ms| until_ms > writer.meta.time_ms)
            };
            let all = read_agreements(writer.view())?;
            agreements =
                all.iter().filter(lasts).map(Agreement::new).filter(|it| it.is_for(&caller)).map(Some).collect();
        }
        let mut viewers = Vec::new();
        for agreement in agreements {
            let viewer = Viewer::of_authority(caller.clone(), agreement, rules);
            let purposes =
                rules.list(lists::PURPOSE).into_iter().flat_map(|list| list.entries()).map(|(value, _)| value);
            let purposes = purposes.filter(|purpose| viewer.agreement().is_none_or(|it| it.allows_purpose(purpose)));
            viewers.extend(purposes.map(|purpose| viewer.clone().for_purpose(Some(purpose))));
        }
        viewers.retain(|viewer| viewer.sight(&seen.label) != Sight::Hidden);
        Ok(Self { viewers, partition: seen.label.partition, role: HitStatus::read(writer.view(), *id)?.notices.role })
    }

    /// True for a covert version of the open alert that it saw. Open desks can read the hit.
    fn must_not_describe(&self, version: &Loaded) -> bool {
        self.partition == Partition::Open && version.label.partition != Partition::Open
    }

    /// `None` if the version is not in force for the viewer. Without a viewer, only its state and a block count.
    fn request<'a>(&self, viewer: Option<&Viewer>, version: &'a Loaded, rules: &RuleSet) -> Option<Request<'a>> {
        let Loaded { alert, label, stored } = version;
        let is_shown = version.state() == pb::AlertState::Active
            && !label.blocked
            && !(self.role == Some(Role::SearchOpen) && self.must_not_describe(version))
            && viewer.is_none_or(|it| it.sight(label) != Sight::Hidden);
        is_shown.then(|| Request {
            category: &label.category,
            action: viewer
                .and_then(|it| action_for(alert, it.territories(), rules, stored.header.changed_at_ms).action),
            texts: alert.action.as_ref().map_or(&[], |section| &section.texts),
        })
    }

    /// The gravest notice that any of its callers needs. No `after` is an erasure.
    fn notice(&self, before: &Loaded, after: Option<&Loaded>, rules: &RuleSet) -> Option<&'static str> {
        let has_same_subject = after.is_none_or(|after| is_same_subject(&before.alert, &after.alert));
        let for_viewer = |viewer| match (
            self.request(viewer, before, rules),
            after.and_then(|after| self.request(viewer, after, rules)),
        ) {
            (None, None) => None,
            (Some(_), None) => Some(WITHDRAWN),
            (None, Some(_)) => Some(RESTORED),
            (Some(old), Some(new)) => (old != new || !has_same_subject).then_some(CHANGED),
        };
        // The reporter's rights may have changed since, or it is the owner's bureau, which sees more.
        let viewers = self.viewers.iter().map(Some).chain(self.viewers.is_empty().then_some(None));
        let needed = Vec::from_iter(viewers.filter_map(for_viewer));
        let gravest = [WITHDRAWN, CHANGED, RESTORED].into_iter().find(|notice| needed.contains(notice));
        gravest.map(|notice| if after.is_some_and(|it| self.must_not_describe(it)) { WITHDRAWN } else { notice })
    }
}

/// A further alias or number leaves the person who was stopped the subject.
fn is_same_subject(before: &pb::Alert, after: &pb::Alert) -> bool {
    let [old, new] = [before, after].map(|it| it.identities.clone().unwrap_or_default());
    let keeps_gender =
        |it: &pb::Identity| it.gender.is_none() || new.identities.iter().any(|new| new.gender == it.gender);
    SubjectKeys::of(before).is_within(&SubjectKeys::of(after))
        && old.roles == new.roles
        && old.identities.iter().all(keeps_gender)
}

/// A hit whose reporter may have acted, with the version that it saw.
struct Case {
    id: AlertId,
    hit: pb::Hit,
    seen: Loaded,
}

impl Case {
    fn read(view: &dyn View, id: AlertId) -> Result<Option<Self>, ViewError> {
        let is_open = |hit: &pb::Hit| hit.outcome.as_ref().is_none_or(|it| it.value != "not-the-subject");
        let Some(hit) = hits::read_stored_hit(view, id)?.filter(is_open) else { return Ok(None) };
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
        Ok(Some(Self { id, hit, seen }))
    }

    fn all(view: &dyn View, alert: AlertId) -> Result<Vec<Self>, ViewError> {
        let ids = hits::ids_of_alert(view, alert)?;
        if ids.is_empty() || !is_enabled(view)? {
            return Ok(Vec::new());
        }
        ids.into_iter().filter_map(|id| Self::read(view, id).transpose()).collect()
    }

    /// Writes a notice if the step from `before` to `after` concerns the reporter.
    fn tell(
        &self,
        writer: &mut Writer<'_>,
        rules: &RuleSet,
        before: &Loaded,
        after: Option<&Loaded>,
    ) -> Result<(), ViewError> {
        let reporter = Reporter::of(writer, rules, self)?;
        let Some(text) = reporter.notice(before, after, rules) else { return Ok(()) };
        let from = read_delivery(writer.view(), self.id)?.is_none().then(|| pb::Party::new(rules.home()));
        let (mut hit, current) = (self.hit.clone(), after.unwrap_or(before));
        append(&mut hit, message(text, from, writer.meta.time_ms));
        let is_partner = hit.reported_by.as_ref().is_some_and(|it| it.code != rules.home());
        let is_unreachable = is_partner
            && !reporter.viewers.iter().flat_map(Viewer::agreement).any(|it| it.in_force(writer.meta.time_ms));
        HitStatus::change(writer, self.id, |status| {
            (status.notices.is_pending, status.notices.is_unreachable) = (true, is_unreachable);
        })?;
        hits::set_unanswered(writer, self.id, &hit, Some(&current.label), true)?;
        hits::store(writer, self.id, &hit)
    }
}

fn message(text: &str, from: Option<pb::Party>, now_ms: u64) -> pb::HitMessage {
    pb::HitMessage { from, sent_at: Some(from_ms(now_ms)), text: text.into(), sent_by: SENDER.into() }
}

fn append(hit: &mut pb::Hit, notice: pb::HitMessage) {
    hit.conversation.push(notice);
    if hit.conversation.iter().filter(|it| is_notice(it)).count() > NOTICES_MAX
        && let Some(oldest) = hit.conversation.iter().position(is_notice)
    {
        hit.conversation.remove(oldest);
    }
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
            && is_local(notice)
            && field_ms(&late.sent_at) < field_ms(&notice.sent_at)
        {
            hit.conversation.swap(at - 1, at);
            at -= 1;
        }
    }
    let is_stored_here = hit.alert_id.parse::<AlertId>().is_ok();
    HitStatus::change(writer, id, |status| {
        for notice in notices {
            if is_stored_here {
                status.notices.skipped_ms.push(field_ms(&notice.sent_at).unwrap_or(0));
            } else {
                status.notices.is_pending = true;
                append(hit, notice);
            }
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
                Some(Change::Hit { id }) if is_own => {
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
    /// Notifies the reporters of an alert that is about to be erased, and returns the notices that await a reply.
    pub fn collect(step: &mut Context<'_, '_>, alert: AlertId, current: &Loaded) -> Result<Vec<Self>, ViewError> {
        let (mut remnants, now_ms) = (Vec::new(), step.now_ms());
        for case in Case::all(step.writer.view(), alert)? {
            case.tell(step.writer, step.rules, current, None)?;
            let (status, Case { id, hit, seen }) = (HitStatus::read(step.writer.view(), case.id)?, case);
            let hit = pb::Hit {
                receipt: String::new(),
                reason_not_possible: String::new(),
                report: None,
                conversation: vec![message(WITHDRAWN, Some(pb::Party::new(step.rules.home())), now_ms)],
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

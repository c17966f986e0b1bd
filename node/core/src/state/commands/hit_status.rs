//! Whose turn a hit is, who reported it, and whether it has outlasted its alert. It is stored from feature version 4.

use serde::{Deserialize, Serialize};

use super::{
    hit_notices::{self, Notices},
    hits, notice_messages,
};
use crate::{
    alert::{
        AlertId, Label, LabelId, Partition, RuleSet,
        time::{add_months, field_ms},
    },
    codec, pb,
    state::{
        DAY_MS, OWNERS_RECORD_LEVEL, View, ViewError, alerts,
        catalogue::{HitEvent, scan_hit_events},
        context::Context,
        exchange::read_delivery,
        family::{self, Due, Family},
        read_command_level, read_label, read_version,
        writer::Writer,
    },
};

/// The migration is one command, so it reads only the latest answered hits.
const MIGRATED_MS: u64 = 30 * DAY_MS;
const MIGRATED_HITS_MAX: usize = 16_384;

/// The conversation since the report, or since the owner's last answer.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
enum Since {
    #[default]
    Nothing,
    /// The reporter has written, first at this time.
    Reporter(u64),
    /// The owner has written unasked, or without answering.
    Owner,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct HitStatus {
    pub officer: String,
    since: Since,
    /// The partition of the version that the hit is about, once that version is gone.
    pub detached: Option<Partition>,
    /// The times of the owner's messages that a purge has removed.
    pub(in crate::state) purged_ms: Vec<u64>,
    /// Stored after the other fields, unless it is the default. So a status without notices keeps its bytes.
    #[serde(skip)]
    pub(in crate::state) notices: Notices,
}

fn key(id: AlertId) -> Vec<u8> {
    family::key(&[family::HIT_STATUS, id.as_bytes()])
}

/// The time that the owner has for each reply. `hit` is from [`hits::read_hit`].
fn allowed_ms(hit: &pb::Hit) -> u64 {
    field_ms(&hit.answer_due_at).unwrap_or(0).saturating_sub(field_ms(&hit.reported_at).unwrap_or(0))
}

impl HitStatus {
    pub fn read(view: &dyn View, id: AlertId) -> Result<Self, ViewError> {
        let Some(bytes) = view.get(Family::Hits, &key(id))? else { return Ok(Self::default()) };
        let (status, rest) = codec::decode_prefix(&bytes)?;
        Ok(if rest.is_empty() { status } else { Self { notices: codec::decode(rest)?, ..status } })
    }

    fn encode(&self) -> Vec<u8> {
        let mut bytes = codec::encode(self);
        if self.notices != Notices::default() {
            bytes.extend(codec::encode(&self.notices));
        }
        bytes
    }

    /// Leaves of `hit` and of its status what a caller may know, and gives every notice its `notice`.
    pub fn narrow(&mut self, hit: &mut pb::Hit, sees_covert: bool) {
        notice_messages::upgrade(&mut hit.conversation, self.notices.is_pending);
        if !sees_covert {
            notice_messages::hide_covert(hit);
        }
        self.notices.is_pending = notice_messages::has_unread(hit);
    }

    /// True while a notice that its alert has ended or changed is unread.
    pub fn has_notice(&self) -> bool {
        self.notices.is_pending
    }

    /// If the alert was erased, and the hit has only its notice left: the label of the version that it was about.
    pub fn remnant_of(&self) -> Option<LabelId> {
        self.notices.remnant_of
    }

    pub(in crate::state) fn change(
        writer: &mut Writer<'_>,
        id: AlertId,
        change: impl FnOnce(&mut Self),
    ) -> Result<(), ViewError> {
        if read_command_level(writer.view())? < OWNERS_RECORD_LEVEL {
            return Ok(());
        }
        let mut status = Self::read(writer.view(), id)?;
        change(&mut status);
        writer.set(Family::Hits, key(id), (status != Self::default()).then(|| status.encode()))
    }

    pub(in crate::state) fn reporter_writes(&mut self, now_ms: u64) {
        if !matches!(self.since, Since::Reporter(_)) {
            self.since = Since::Reporter(now_ms);
        }
    }

    /// `before` is the hit without the message. After the first answer, any message counts as a reply.
    pub(in crate::state) fn owner_writes(&mut self, before: &pb::Hit, answers: bool) {
        let replies = if before.answered_at.is_none() { answers } else { matches!(self.since, Since::Reporter(_)) };
        self.since = if replies { Since::Nothing } else { Since::Owner };
    }

    /// True for a message of the owner that must not be fetched again.
    pub fn has_purged(&self, message: &pb::HitMessage) -> bool {
        let times = if notice_messages::is_notice(message) { &self.notices.skipped_ms } else { &self.purged_ms };
        times.contains(&field_ms(&message.sent_at).unwrap_or(0))
    }

    /// For a further message of the owner, after its reply.
    pub(in crate::state) fn owner_adds(&mut self) {
        self.since = Since::Owner;
    }

    pub fn turn(&self, hit: &pb::Hit) -> pb::HitTurn {
        match self.since {
            _ if self.notices.is_pending => pb::HitTurn::Reporter,
            _ if self.notices.remnant_of.is_some() => pb::HitTurn::Nobody,
            Since::Owner => pb::HitTurn::Reporter,
            Since::Nothing if hit.answered_at.is_some() => pb::HitTurn::Nobody,
            _ => pb::HitTurn::Owner,
        }
    }

    /// When the owner's reply is due; `None` if it owes none. A question does not put off the first answer.
    pub fn due_ms(&self, hit: &pb::Hit) -> Option<u64> {
        match self.since {
            _ if self.notices.remnant_of.is_some() => None,
            _ if hit.answered_at.is_none() => field_ms(&hit.answer_due_at),
            Since::Reporter(at_ms) => Some(at_ms + allowed_ms(hit)),
            _ => None,
        }
    }

    pub fn is_urgent(hit: &pb::Hit, rules: &RuleSet) -> bool {
        rules.is_urgent_deadline(allowed_ms(hit))
    }

    /// Lower for a more urgent hit. A bare report that it was not the subject comes after all others that wait.
    pub fn rank(&self, hit: &pb::Hit, rules: &RuleSet) -> impl Ord + use<> {
        let is_routine =
            hit.conversation.is_empty() && hit.outcome.as_ref().is_some_and(|it| it.value == "not-the-subject");
        let due_ms = self.due_ms(hit).unwrap_or(u64::MAX);
        (self.turn(hit) == pb::HitTurn::Nobody, is_routine, !Self::is_urgent(hit, rules), due_ms)
    }
}

/// Removes a hit without an alert after as long as the history of a deleted alert is kept.
pub(in crate::state) fn schedule_removal(
    step: &mut Context<'_, '_>,
    id: AlertId,
    category: &str,
    source: &str,
) -> Result<(), ViewError> {
    let until_ms = add_months(step.now_ms(), step.rules.retention(category, source).history_months.max(1));
    step.writer.set(Family::Expiry, family::due(until_ms, Due::PurgeHit, id), Some(Vec::new()))
}

pub(in crate::state) fn remove_owners_messages(
    step: &mut Context<'_, '_>,
    id: AlertId,
    mut hit: pb::Hit,
) -> Result<(), ViewError> {
    let (home, has_notices) = (step.rules.home(), hit_notices::is_enabled(step.writer.view())?);
    let is_owners = |it: &mut pb::HitMessage| {
        it.from.as_ref().is_none_or(|from| from.code != home) && !(has_notices && notice_messages::is_notice(it))
    };
    let removed = hit.conversation.extract_if(.., is_owners);
    let times = Vec::from_iter(removed.map(|it| field_ms(&it.sent_at).unwrap_or(0)));
    HitStatus::change(step.writer, id, |status| status.purged_ms.extend(times))?;
    hits::store(step.writer, id, &hit)
}

/// Keeps our officers' hits on a foreign alert whose versions are about to be removed. The owner's messages go.
pub(in crate::state) fn detach(
    step: &mut Context<'_, '_>,
    alert: AlertId,
    label: &Label,
    only_undelivered: bool,
) -> Result<(), ViewError> {
    let home = step.rules.home();
    if label.owner_party == home || read_command_level(step.writer.view())? < OWNERS_RECORD_LEVEL {
        return Ok(());
    }
    let is_ours = |party: &Option<pb::Party>| party.as_ref().is_some_and(|it| it.code == home);
    for id in hits::ids_of_alert(step.writer.view(), alert)? {
        let view = step.writer.view();
        let Some(hit) = hits::read_stored_hit(view, id)?.filter(|it| is_ours(&it.reported_by)) else { continue };
        if only_undelivered && !read_delivery(view, id)?.map_or(Ok(false), |it| it.is_outstanding(view, id, home))? {
            continue;
        }
        let seen =
            read_version(view, alert, hit.version_seen)?.map(|it| read_label(view, it.header.label)).transpose()?;
        remove_owners_messages(step, id, hit)?;
        if let Some(seen) = seen {
            HitStatus::change(step.writer, id, |status| status.detached = Some(seen.partition))?;
            schedule_removal(step, id, &seen.category, &seen.source)?;
        }
    }
    Ok(())
}

/// For the start of feature version 4: reopens the recent hits whose reporter wrote last, after the answer. Earlier
/// versions did not record a message's side, so it goes by the sender's country and name.
pub(in crate::state) fn migrate(writer: &mut Writer<'_>) -> Result<(), ViewError> {
    let (period, mut ids) = (writer.meta.time_ms.saturating_sub(MIGRATED_MS)..u64::MAX, Vec::new());
    scan_hit_events(writer.view(), &period, &[], |event, id| {
        ids.extend((event == HitEvent::Answered).then_some(id));
        Ok::<_, ViewError>(true)
    })?;
    for id in ids.into_iter().rev().take(MIGRATED_HITS_MAX) {
        let hit = hits::read_hit(writer.view(), id)?.unwrap_or_default();
        let answer = hit.conversation.iter().find(|it| it.sent_at == hit.answered_at);
        if let Some(last) = hit.conversation.last().filter(|it| it.from == hit.reported_by)
            && let Some(at_ms) = field_ms(&last.sent_at).filter(|it| Some(*it) > field_ms(&hit.answered_at))
            && answer.is_none_or(|it| (&it.from, &it.sent_by) != (&last.from, &last.sent_by))
        {
            HitStatus::change(writer, id, |status| status.reporter_writes(at_ms))?;
            let label = alerts::load(writer, hits::hit_subject(&hit.alert_id))?.map(|it| it.label);
            hits::set_unanswered(writer, id, &hit, label.as_ref(), true)?;
        }
    }
    Ok(())
}

//! The outbox of hits on foreign alerts. A hit commits together with its entry here, and the leader delivers it.

use prost::Message;
use serde::{Deserialize, Serialize};

use super::{mirror, read};
use crate::{
    alert::{AlertId, Caller},
    codec,
    limits::{HIT_MESSAGES_BYTES_MAX, HIT_MESSAGES_MAX},
    pb,
    state::{
        View, ViewError,
        command::Rejection,
        commands::{
            hit_notices,
            hit_status::{self, HitStatus},
            hits,
            notice_messages::{hide_covert, is_notice, is_same_message},
        },
        context::{Applied, Context, check_length, undecodable},
        family::{self, Family},
        read_home, scan_prefix,
        writer::Writer,
    },
};

/// The values of an open delivery: something must be sent or fetched, or the owner's answer is awaited.
pub(super) const HAS_WORK: &[u8] = &[1];
const WAITS: &[u8] = &[0];

/// The way of one hit to the alert's owner.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Delivery {
    /// The live or followed source.
    pub source: String,
    /// The alert's id and version at the source.
    pub alert_id: String,
    pub version: u64,
    /// The reporter's purpose; `None` for a followed source, which has its own.
    pub purpose: Option<String>,
    /// For the alert of a live source: only callers that may know of covert alerts see the hit.
    pub is_covert: bool,
    /// A reporter that may not know of covert alerts, until the source has shown that this one is open.
    pub unchecked: Option<Caller>,
    /// The hit's id at the source, and when it was delivered.
    pub delivered: Option<(String, u64)>,
    /// How many of our messages the source has.
    pub sent: usize,
    /// Why the last attempt failed.
    pub problem: String,
}

impl Delivery {
    /// The messages that were written here.
    pub fn own_messages<'a>(hit: &'a pb::Hit, home: &str) -> Vec<&'a pb::HitMessage> {
        hit.conversation.iter().filter(|it| it.from.as_ref().is_some_and(|from| from.code == home)).collect()
    }

    /// How many of them the source does not have.
    pub fn messages_waiting(&self, hit: &pb::Hit, home: &str) -> usize {
        Self::own_messages(hit, home).len().saturating_sub(self.sent)
    }

    /// True if the owner lacks the report or a message, and no gateway bureau has answered in its place.
    pub fn is_outstanding(&self, view: &dyn View, id: AlertId, home: &str) -> Result<bool, ViewError> {
        let Some(hit) = hits::read_hit(view, id)? else { return Ok(false) };
        Ok((self.delivered.is_none() || self.messages_waiting(&hit, home) > 0)
            && HitStatus::read(view, id)?.due_ms(&hit).is_some())
    }

    fn open_key(&self, id: AlertId) -> Vec<u8> {
        family::key(&[&family::of_source(family::OPEN_DELIVERIES, &self.source), id.as_bytes()])
    }

    pub(super) fn store(&self, writer: &mut Writer<'_>, id: AlertId, open: Option<&[u8]>) -> Result<(), ViewError> {
        writer.set(Family::Hits, family::delivery(id), Some(codec::encode(self)))?;
        writer.set(Family::Hits, self.open_key(id), open.map(Vec::from))
    }
}

/// The result of one exchange with the owner.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HitSync {
    pub delivery: Delivery,
    /// The owner's `pb::HitMessage`s. Those that the hit has already are skipped.
    pub messages: Vec<Vec<u8>>,
    pub is_answered: bool,
    /// Nothing more is expected, unless either side writes again.
    pub is_finished: bool,
}

/// The delivery of a hit; `None` if its alert is of neither a live nor a followed source.
pub fn read_delivery(view: &dyn View, id: AlertId) -> Result<Option<Delivery>, ViewError> {
    read(view, Family::Hits, &family::delivery(id))
}

/// The hits whose exchange with a source is not finished, oldest first. True marks those with work to do.
pub fn read_open_deliveries(view: &dyn View, source: &str) -> Result<Vec<(AlertId, bool)>, ViewError> {
    read_open(view, &family::of_source(family::OPEN_DELIVERIES, source))
}

/// The hits that the source has confirmed, whether or not their exchange is finished.
pub fn read_delivered_hits(view: &dyn View, source: &str) -> Result<Vec<AlertId>, ViewError> {
    let mut ids = Vec::new();
    scan_prefix(view, Family::Hits, family::DELIVERIES, |key, value| {
        let delivery: Delivery = codec::decode(value)?;
        if delivery.delivered.is_some() && delivery.source.eq_ignore_ascii_case(source) {
            ids.extend(key.last_chunk().copied().map(AlertId::from_bytes));
        }
        Ok(true)
    })?;
    Ok(ids)
}

fn read_open(view: &dyn View, prefix: &[u8]) -> Result<Vec<(AlertId, bool)>, ViewError> {
    let mut open = Vec::new();
    scan_prefix(view, Family::Hits, prefix, |key, value| {
        open.extend(key.last_chunk().map(|id| (AlertId::from_bytes(*id), value == HAS_WORK)));
        Ok(true)
    })?;
    Ok(open)
}

/// The hits whose delivery [is outstanding](Delivery::is_outstanding).
pub fn count_undelivered_hits(view: &dyn View) -> Result<u64, ViewError> {
    let (mut count, home) = (0, read_home(view)?);
    for (id, _) in read_open(view, family::OPEN_DELIVERIES)? {
        count += u64::from(read_delivery(view, id)?.map_or(Ok(false), |it| it.is_outstanding(view, id, home))?);
    }
    Ok(count)
}

/// The position in a source's list of changed hits; `None` before the first hit.
pub fn read_hit_cursor(view: &dyn View, source: &str) -> Result<Option<Vec<u8>>, ViewError> {
    view.get(Family::Hits, &family::of_source(family::HIT_CURSOR, source))
}

/// `seen` is the version that the hit is about.
pub(in crate::state) fn enqueue_if_followed(
    step: &mut Context<'_, '_>,
    id: AlertId,
    seen: &pb::Alert,
) -> Result<(), ViewError> {
    if let Some((source, remote)) = mirror::followed_origin(seen, step.rules) {
        let (source, version) = (source.system.clone(), source.source_version);
        let delivery = Delivery { source, alert_id: remote.to_string(), version, ..Delivery::default() };
        delivery.store(step.writer, id, Some(HAS_WORK))?;
    }
    Ok(())
}

/// The hit is kept for as long as the history of a deleted alert.
pub(super) fn report_remote(
    step: &mut Context<'_, '_>,
    id: AlertId,
    hit: &[u8],
    is_urgent: bool,
    category: &str,
    delivery: &Delivery,
) -> Applied {
    let done = hits::insert(step, id, pb::Hit::decode(hit).map_err(undecodable)?, is_urgent, None)?;
    delivery.store(step.writer, id, Some(HAS_WORK))?;
    hit_status::schedule_removal(step, id, category, &delivery.source)?;
    Ok(done)
}

pub(in crate::state) fn note_work(writer: &mut Writer<'_>, id: AlertId) -> Result<(), ViewError> {
    read_delivery(writer.view(), id)?.map_or(Ok(()), |delivery| delivery.store(writer, id, Some(HAS_WORK)))
}

pub(in crate::state) fn remove(writer: &mut Writer<'_>, id: AlertId) -> Result<(), ViewError> {
    let Some(delivery) = read_delivery(writer.view(), id)? else { return Ok(()) };
    writer.set(Family::Hits, delivery.open_key(id), None)?;
    writer.set(Family::Hits, family::delivery(id), None)
}

pub(super) fn note_changes(
    writer: &mut Writer<'_>,
    source: &str,
    cursor: Vec<u8>,
    mut hits: Vec<AlertId>,
    has_others: bool,
) -> Applied<()> {
    if has_others {
        hits.extend(read_open_deliveries(writer.view(), source)?.into_iter().map(|(id, _)| id));
    }
    hits.into_iter().try_for_each(|id| note_work(writer, id))?;
    Ok(writer.set(Family::Hits, family::of_source(family::HIT_CURSOR, source), Some(cursor))?)
}

pub(super) fn sync(step: &mut Context<'_, '_>, id: AlertId, sync: HitSync) -> Applied<()> {
    let HitSync { delivery, messages, is_answered, is_finished } = sync;
    let before = hits::read_stored_hit(step.writer.view(), id)?.ok_or(Rejection::NotFound)?;
    let (mut hit, mut notices) = (before.clone(), Vec::new());
    let has_notices = hit_notices::is_enabled(step.writer.view())?;
    for message in messages {
        let message = pb::HitMessage::decode(message.as_slice()).map_err(undecodable)?;
        if !before.conversation.iter().any(|it| is_same_message(it, &message)) {
            let list = if has_notices && is_notice(&message) { &mut notices } else { &mut hit.conversation };
            list.push(message);
        }
    }
    // Each side has the limits of one conversation.
    check_length(&hit.conversation, 2 * HIT_MESSAGES_MAX, 2 * HIT_MESSAGES_BYTES_MAX, "messages about one hit")?;
    let (stored, home, now_ms) = (read_delivery(step.writer.view(), id)?, step.rules.home(), step.now_ms());
    // The owner wrote without having read our last message.
    let has_crossed = stored.as_ref().is_some_and(|it| it.messages_waiting(&before, home) > 0);
    let is_lost =
        !is_finished && delivery.delivered.is_none() && stored.as_ref().is_some_and(|it| it.delivered.is_some());
    let new = &hit.conversation[before.conversation.len()..];
    // Any of our own among them were lost by our restore.
    let of_owner = new.iter().rev().take_while(|it| it.from.as_ref().is_none_or(|from| from.code != home)).count();
    HitStatus::change(step.writer, id, |status| {
        if is_lost || of_owner < new.len() {
            status.reporter_writes(now_ms);
        }
        if !has_crossed && (of_owner > 0 || new.is_empty() && is_answered && before.answered_at.is_none()) {
            status.owner_writes(&before, is_answered);
            if of_owner > 1 {
                status.owner_adds();
            }
        }
    })?;
    if has_notices {
        hit_notices::receive(step.writer, id, &mut hit, notices)?;
    }
    hits::relist(step, id, &mut hit, is_answered)?;
    if hit != before || stored.as_ref() != Some(&delivery) {
        let (mut was_open, mut is_open) = (before, hit.clone());
        [&mut was_open, &mut is_open].into_iter().for_each(hide_covert);
        hits::store_for(step.writer, id, &hit, was_open == is_open && stored.as_ref() == Some(&delivery))?;
    }
    let open = match (delivery.problem.is_empty(), is_finished) {
        // A message may have been added while the leader was waiting for the source.
        (true, _) if delivery.messages_waiting(&hit, step.rules.home()) > 0 => Some(HAS_WORK),
        (_, true) => None,
        (true, false) => Some(WAITS),
        (false, false) => Some(HAS_WORK),
    };
    Ok(delivery.store(step.writer, id, open)?)
}

//! The deduplication table, which makes a retried request take effect only once.
//!
//! The first response for (caller, session, sequence) is stored and returned to retries. Replicated limits on age and
//! count bound the table. Each session has a low watermark (`Floor`) that covers the evicted sequence numbers. A
//! request at or below it that has no stored response fails with REQUEST_EXPIRED and is never executed again.
//!
//! Time keys find the responses that are due for eviction. Evicting one evicts all lower sequence numbers of its session,
//! so a log entry needs only one time key for each session.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{
    View, ViewError,
    command::{Answer, Done, Rejection, RequestKey},
    family::{Family, key},
    level::{GROUPS_LEVEL, read_command_level},
    writer::Writer,
};
use crate::{alert::Caller, codec, limits};

/// What is closed of a session.
#[derive(Debug, Default, Serialize, Deserialize)]
struct Floor {
    /// This one and all before it.
    sequence: u64,
    /// When it was closed.
    at_ms: u64,
}

#[derive(Debug, Serialize, Deserialize)]
struct Kept {
    content_hash: [u8; 16],
    answer: Answer,
    at_ms: u64,
}

/// What is known of a request before it is executed.
pub(super) enum Seen {
    /// Execute it, then [`keep`] its answer.
    New(Place),
    /// Answer this.
    Before(Answer),
}

/// Where the answer to a new request goes.
pub(super) struct Place {
    caller: [u8; 16],
    answer_key: Vec<u8>,
    /// Of the session, up to which sequence all is closed.
    closed: u64,
}

/// The time keys of the log entry that is being applied.
pub(super) enum TimeKeys {
    /// Before feature version 5, each response has its own.
    PerRequest,
    /// The highest sequence number of each session so far.
    PerEntry(BTreeMap<TimedSession, u64>),
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct TimedSession {
    /// A command can set the time within an entry.
    at_ms: u64,
    caller: [u8; 16],
    session: [u8; 16],
}

impl TimeKeys {
    pub fn new(view: &dyn View) -> Result<Self, ViewError> {
        Ok(if read_command_level(view)? < GROUPS_LEVEL { Self::PerRequest } else { Self::PerEntry(BTreeMap::new()) })
    }

    fn add(&mut self, writer: &mut Writer<'_>, place: &Place, request: &RequestKey) {
        let at_ms = writer.meta.time_ms;
        match self {
            Self::PerRequest => writer.insert(Family::Requests, time_key(at_ms, &place.answer_key), Vec::new()),
            Self::PerEntry(sessions) => {
                let session = TimedSession { at_ms, caller: place.caller, session: request.session };
                let highest = sessions.entry(session).or_default();
                *highest = request.sequence.max(*highest);
            }
        }
    }

    pub fn store(self, writer: &mut Writer<'_>) -> Result<(), ViewError> {
        let Self::PerEntry(sessions) = self else { return Ok(()) };
        for (TimedSession { at_ms, caller, session }, sequence) in sessions {
            writer.set(
                Family::Requests,
                time_key(at_ms, &answer_key(&caller, &session, sequence)),
                Some(Vec::new()),
            )?;
        }
        Ok(())
    }
}

fn caller_key(caller: &Caller) -> [u8; 16] {
    let hash = blake3::hash(&codec::encode(caller));
    hash.as_bytes()[..16].try_into().expect("a hash of 32 bytes has a first half")
}

fn answer_key(caller: &[u8; 16], session: &[u8; 16], sequence: u64) -> Vec<u8> {
    key(&[b"a", caller, session, &sequence.to_be_bytes()])
}

fn floor_key(caller: &[u8; 16], session: &[u8; 16]) -> Vec<u8> {
    key(&[b"f", caller, session])
}

pub(super) fn is_floor_key(key: &[u8]) -> bool {
    key.starts_with(b"f")
}

/// `('t', time, caller, session, sequence)`.
fn time_key(at_ms: u64, answer_key: &[u8]) -> Vec<u8> {
    key(&[b"t", &at_ms.to_be_bytes(), &answer_key[1..]])
}

/// `('s', time, caller, session)`.
fn floor_time_key(at_ms: u64, floor_key: &[u8]) -> Vec<u8> {
    key(&[b"s", &at_ms.to_be_bytes(), &floor_key[1..]])
}

fn floor(view: &dyn View, caller: &[u8; 16], session: &[u8; 16]) -> Result<Floor, ViewError> {
    let kept = view.get(Family::Requests, &floor_key(caller, session))?;
    Ok(kept.map(|bytes| codec::decode(&bytes)).transpose()?.unwrap_or_default())
}

fn set_floor(writer: &mut Writer<'_>, caller: &[u8; 16], session: &[u8; 16], sequence: u64) -> Result<(), ViewError> {
    let (key, old) = (floor_key(caller, session), floor(writer.view(), caller, session)?);
    if old.sequence > 0 {
        writer.set(Family::Requests, floor_time_key(old.at_ms, &key), None)?;
    }
    let new = Floor { sequence, at_ms: writer.meta.time_ms };
    writer.set(Family::Requests, floor_time_key(new.at_ms, &key), Some(Vec::new()))?;
    writer.set(Family::Requests, key, Some(codec::encode(&new)))
}

pub(super) fn seen(view: &dyn View, caller: &Caller, request: &RequestKey) -> Result<Seen, ViewError> {
    let caller = caller_key(caller);
    let answer_key = answer_key(&caller, &request.session, request.sequence);
    if let Some(bytes) = view.get(Family::Requests, &answer_key)? {
        let kept: Kept = codec::decode(&bytes)?;
        if kept.content_hash != request.content_hash {
            return Ok(Seen::Before(Err(Rejection::RequestIdReused)));
        }
        return Ok(Seen::Before(kept.answer.map(|mut done| {
            done.repeated = true;
            done
        })));
    }
    let closed = floor(view, &caller, &request.session)?.sequence;
    if request.sequence <= closed {
        return Ok(Seen::Before(Err(Rejection::RequestExpired)));
    }
    Ok(Seen::New(Place { caller, answer_key, closed }))
}

/// What became of a change that took effect under this request id; `None` where none did, as far as `view` knows.
pub fn done_before(view: &dyn View, caller: &Caller, request: &RequestKey) -> Result<Option<Done>, ViewError> {
    Ok(match seen(view, caller, request)? {
        Seen::Before(Ok(done)) => Some(done),
        Seen::Before(Err(_)) | Seen::New(_) => None,
    })
}

pub(super) fn keep(
    writer: &mut Writer<'_>,
    times: &mut TimeKeys,
    place: Place,
    request: &RequestKey,
    answer: &Answer,
) -> Result<(), ViewError> {
    let at_ms = writer.meta.time_ms;
    let kept = Kept { content_hash: request.content_hash, answer: answer.clone(), at_ms };
    times.add(writer, &place, request);
    writer.insert(Family::Requests, place.answer_key, codec::encode(&kept));
    // The newest so many of a session are kept, whatever their age; what is beyond them is closed many at a time, for
    // finding the first of them costs more than dropping it.
    let closed = request.sequence.saturating_sub(limits::REQUESTS_PER_SESSION);
    if closed < place.closed + limits::REQUESTS_CLOSED_AT_ONCE {
        return Ok(());
    }
    close(writer, times, &place.caller, &request.session, closed)
}

/// Raises the floor of a session to `sequence` and drops what it closes.
fn close(
    writer: &mut Writer<'_>,
    times: &TimeKeys,
    caller: &[u8; 16],
    session: &[u8; 16],
    sequence: u64,
) -> Result<(), ViewError> {
    let old = floor(writer.view(), caller, session)?.sequence;
    if sequence <= old {
        return Ok(());
    }
    let (mut dropped, last) = (Vec::new(), answer_key(caller, session, sequence));
    let mut cursor = View::cursor(writer.view(), Family::Requests);
    cursor.seek(&answer_key(caller, session, old + 1), &key(&[b"a", caller, session]))?;
    while let Some((key, value)) = cursor.entry().filter(|(key, _)| *key <= last.as_slice()) {
        let kept: Kept = codec::decode(value)?;
        dropped.push((key.to_vec(), value.to_vec(), kept.at_ms));
        cursor.next()?;
    }
    drop(cursor);
    let mut dropped = dropped.into_iter().peekable();
    while let Some((key, value, at_ms)) = dropped.next() {
        // This misses the key of another entry in the same millisecond. That one is deleted when it is due.
        let is_highest = dropped.peek().is_none_or(|(.., next_ms)| *next_ms != at_ms);
        if is_highest || matches!(times, TimeKeys::PerRequest) {
            writer.set(Family::Requests, time_key(at_ms, &key), None)?;
        }
        writer.replace(Family::Requests, key, Some(value), None);
    }
    set_floor(writer, caller, session, sequence)
}

/// Closes answers that are older than the time they are kept, and forgets sessions that have been silent for long; a
/// bounded number at each call.
pub(super) fn expire(writer: &mut Writer<'_>, times: &TimeKeys) -> Result<(), ViewError> {
    let since = writer.caches.requests_since_ms;
    let (due, since) = take_due(writer, b"t", limits::REQUEST_TTL_MS, since)?;
    writer.caches.requests_since_ms = since;
    for key in due {
        let (caller, session) = owner(&key);
        let sequence = u64::from_be_bytes(key[41..49].try_into().expect("a time key ends in a sequence"));
        close(writer, times, &caller, &session, sequence)?;
        // Its answer may have been closed before under another time.
        writer.set(Family::Requests, key, None)?;
    }
    let since = writer.caches.sessions_since_ms;
    let (due, since) = take_due(writer, b"s", limits::REQUEST_SESSION_TTL_MS, since)?;
    writer.caches.sessions_since_ms = since;
    for key in due {
        let (caller, session) = owner(&key);
        writer.set(Family::Requests, floor_key(&caller, &session), None)?;
        writer.set(Family::Requests, key, None)?;
    }
    Ok(())
}

/// Caller and session in a key that begins with a byte and a time.
fn owner(key: &[u8]) -> ([u8; 16], [u8; 16]) {
    let field = |from: usize| key[from..from + 16].try_into().expect("a time key has this length");
    (field(9), field(25))
}

/// The oldest keys under `prefix`, a bounded number, whose time is more than `ttl_ms` ago. Nothing is older than
/// `since_ms`: known, it spares the search in nearly every batch, and, where one is due, the walk over all that was
/// dropped before it. With it, the same of what is left.
fn take_due(
    writer: &Writer<'_>,
    prefix: &[u8; 1],
    ttl_ms: u64,
    since_ms: Option<u64>,
) -> Result<(Vec<Vec<u8>>, Option<u64>), ViewError> {
    const AT_ONCE: usize = 64;
    let mut due = Vec::new();
    let since = since_ms.unwrap_or(0);
    let Some(before) = writer.meta.time_ms.checked_sub(ttl_ms).filter(|before| since < *before) else {
        return Ok((due, since_ms));
    };
    let mut oldest_left = None;
    let mut cursor = View::cursor(writer.view(), Family::Requests);
    cursor.seek(&key(&[prefix, &since.to_be_bytes()]), prefix)?;
    while let Some((key, _)) = cursor.entry() {
        let at_ms = u64::from_be_bytes(key[1..9].try_into().expect("a time key holds 8 bytes of time"));
        if at_ms >= before || due.len() == AT_ONCE {
            oldest_left = Some(at_ms);
            break;
        }
        due.push(key.to_vec());
        cursor.next()?;
    }
    // Where none is left, all that come are of now or later: replicated time never goes back.
    Ok((due, Some(oldest_left.unwrap_or(writer.meta.time_ms))))
}

//! A write with an unknown outcome leaves its request id to its repetition, so it is applied once.
//!
//! Only the client can tell a repetition from a second write: two passengers of one batch may get identical reports.

use std::{
    collections::VecDeque,
    hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash},
    sync::Arc,
    time::Duration,
};

use parking_lot::Mutex;
use prost::Message;
use tokio::time::Instant;
use tracing::warn;

use super::Call;
use crate::{AlertClient, Error, pb};

const KEPT_MAX: usize = 4096;
/// Less than the hour for which the cluster knows a request id.
const KEPT_FOR: Duration = Duration::from_secs(50 * 60);

/// Each write has its own session, so that later writes cannot push it out of the deduplication window.
type Session = [u8; 16];

/// A write, as hashes.
#[derive(Clone, Copy, PartialEq)]
struct Key {
    /// Later writes with the same subject can correct it.
    subject: u64,
    /// `report_hit` does not say which query of a batch found the alert.
    query: Option<u64>,
    outcome: u64,
    /// The whole request, its context, and the holder of the token.
    content: u64,
}

#[derive(Clone)]
struct Write {
    key: Key,
    session: Session,
    first_sent: Instant,
    /// `None` while it is in flight.
    dropped_at: Option<Instant>,
    is_corrected: bool,
    basis: Option<Basis>,
}

/// The record from which a write was made. Its repetition needs it, because the write has changed the stored one.
#[derive(Clone)]
pub(crate) struct Basis {
    /// The hash of the name by which the caller has asked for the alert.
    pub name: u64,
    pub record: Arc<pb::AlertRecord>,
}

impl Write {
    /// `None` if either query is unknown.
    fn corrects(&self, earlier: &Self) -> Option<bool> {
        let (this, other) = (self.key, earlier.key);
        if this.subject != other.subject || self.first_sent <= earlier.first_sent {
            return Some(false);
        }
        Some(this.query? == other.query? && this.content != other.content)
    }

    /// Another outcome may also be another passenger's, but a duplicate does less harm than a lost confirmation.
    fn may_correct(&self, earlier: &Self) -> bool {
        self.corrects(earlier).unwrap_or_else(|| {
            self.key.outcome != earlier.key.outcome && earlier.dropped_at.is_some_and(|at| at < self.first_sent)
        })
    }
}

/// The writes whose outcome is unknown.
#[derive(Default)]
pub(crate) struct UnsettledWrites(Mutex<VecDeque<Write>>);

/// How a write relates to an identical one that was dropped.
#[derive(Clone, Copy, PartialEq)]
enum Kind {
    First,
    Repetition,
    /// It follows a correction, so it is stored again.
    Renewal,
}

impl UnsettledWrites {
    fn begin(&self, mut write: Write) -> InFlight<'_> {
        let (mut all, mut kind) = (self.0.lock(), Kind::First);
        all.retain(|it| write.first_sent - it.first_sent < KEPT_FOR);
        let index = all.iter().position(|it| it.key == write.key && it.dropped_at.is_some());
        if let Some(earlier) = index.and_then(|index| all.remove(index)) {
            if earlier.is_corrected || all.iter().any(|it| it.corrects(&earlier) == Some(true)) {
                kind = Kind::Renewal;
            } else {
                (kind, write) = (Kind::Repetition, Write { dropped_at: None, ..earlier });
            }
        }
        all.push_front(write.clone());
        all.truncate(KEPT_MAX);
        InFlight { writes: self, write, kind }
    }

    /// The records behind the dropped writes on the alert with this name.
    pub(crate) fn bases(&self, name: u64) -> Vec<Basis> {
        let all = self.0.lock();
        all.iter().filter_map(|it| it.dropped_at.and(it.basis.clone())).filter(|it| it.name == name).collect()
    }

    fn note_stored(&self, write: &Write) {
        self.0.lock().iter_mut().for_each(|it| it.is_corrected |= write.may_correct(it));
    }
}

/// Unless it is settled, its session goes to a repetition when it is dropped.
struct InFlight<'a> {
    writes: &'a UnsettledWrites,
    write: Write,
    kind: Kind,
}

impl InFlight<'_> {
    fn settle(self) {
        self.writes.0.lock().retain(|it| it.session != self.write.session);
    }
}

impl Drop for InFlight<'_> {
    fn drop(&mut self) {
        if let Some(write) = self.writes.0.lock().iter_mut().find(|it| it.session == self.write.session) {
            write.dropped_at = Some(Instant::now());
        }
    }
}

pub(crate) fn hash(value: impl Hash) -> u64 {
    BuildHasherDefault::<DefaultHasher>::new().hash_one(value)
}

/// The issuer and subject of a JSON Web Token. They stay the same when the token is renewed.
fn holder_of(token: &str) -> Option<String> {
    let payload = data_encoding::BASE64URL_NOPAD.decode(token.split('.').nth(1)?.as_bytes()).ok()?;
    let claims: serde_json::Value = serde_json::from_slice(&payload).ok()?;
    Some(format!("{} {}", claims.get("iss")?, claims.get("sub")?))
}

impl AlertClient {
    /// Fills in the context of `request`. No other write corrects one with this key.
    fn key_of<C: Call + Message>(&self, request: &mut C) -> Key {
        let context = request.context_mut().expect("every write has a context");
        super::fill_context(context, self.defaults(), self.routing().random());
        let mut content = request.clone();
        if let Some(Some(context)) = content.context_mut() {
            (context.search_id, context.request_id) = (String::new(), None);
        }
        let officer = self.headers().officer_token.map(|current| current()).map(|it| holder_of(&it).unwrap_or(it));
        let content = hash((C::METHOD, content.encode_to_vec(), officer));
        Key { subject: content, query: Some(0), outcome: 0, content }
    }

    fn new_write(&self, key: Key, basis: Option<Basis>) -> Write {
        let (session, first_sent) = (self.routing().random().bytes(), Instant::now());
        Write { key, session, first_sent, dropped_at: None, is_corrected: false, basis }
    }

    /// True if `request` would repeat a write whose outcome is unknown.
    pub(crate) fn would_repeat<C: Call + Message>(&self, request: &C) -> bool {
        let key = self.key_of(&mut request.clone());
        let all = self.unsettled_writes().0.lock();
        all.iter().any(|it| it.key == key && it.dropped_at.is_some() && it.first_sent.elapsed() < KEPT_FOR)
    }

    /// Leaves the write unsettled.
    async fn send<C: Call>(&self, mut request: C, in_flight: &InFlight<'_>) -> Result<C::Answer, Error> {
        let id = pb::RequestId { session: in_flight.write.session.to_vec(), sequence: 1 };
        request.context_mut().expect("every write has a context").get_or_insert_default().request_id = Some(id);
        let mut result = self.call(request).await;
        match &mut result {
            Ok(_) => in_flight.writes.note_stored(&in_flight.write),
            Err(error) => error.maybe_applied |= in_flight.kind == Kind::Repetition && !error.settles(),
        }
        result
    }

    /// Sends a typed write. `confirm` gets the response to a repetition, and can still fail it.
    pub(crate) async fn write_once<C: Call + Message, F: Future<Output = Result<C::Answer, Error>>>(
        &self,
        mut request: C,
        basis: Option<Basis>,
        confirm: impl FnOnce(C::Answer) -> F,
    ) -> Result<C::Answer, Error> {
        let key = self.key_of(&mut request);
        let in_flight = self.unsettled_writes().begin(self.new_write(key, basis));
        let result = match self.send(request, &in_flight).await {
            Ok(answer) if in_flight.kind == Kind::Repetition => confirm(answer).await,
            other => other,
        };
        // An invalid request fails every repetition, so a caller that repeats it would never stop.
        if !result.as_ref().is_err_and(|error| error.maybe_applied && error.grpc != tonic::Code::InvalidArgument) {
            in_flight.settle();
        }
        result
    }

    /// The typed API passes `query_key`, and the client then keeps the request id after an error. Otherwise the caller
    /// gets the id. If both had it, two reports could use it.
    pub(crate) async fn report_once(
        &self,
        mut request: pb::ReportHitRequest,
        query_key: Option<&str>,
    ) -> Result<pb::HitResponse, Error> {
        let Some(pb::Hit { search_id, alert_id, outcome, .. }) = request.hit.clone() else {
            return self.call(request).await;
        };
        let (subject, outcome) = (hash((&search_id, alert_id)), hash(outcome.map(|it| it.value)));
        let key = Key { subject, query: query_key.map(hash), outcome, ..self.key_of(&mut request) };
        let (writes, write) = (self.unsettled_writes(), self.new_write(key, None));
        if request.context.as_ref().is_some_and(|it| it.request_id.is_some()) {
            return self.call(request).await.inspect(|_| writes.note_stored(&write));
        }
        let in_flight = writes.begin(write);
        match in_flight.kind {
            Kind::First => {}
            Kind::Repetition => {
                warn!(search_id, "this hit report repeats an unacknowledged one, and adds no second hit")
            }
            Kind::Renewal => {
                warn!(search_id, "this hit report follows a different one, and may be stored a second time")
            }
        }
        let mut result = self.send(request, &in_flight).await;
        match &mut result {
            Err(error) if error.maybe_applied && query_key.is_some() => error.request_id = None,
            _ => in_flight.settle(),
        }
        result
    }
}

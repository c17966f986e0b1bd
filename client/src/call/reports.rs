//! A hit report that was dropped leaves its request id to its repetition, so the hit is stored once.
//!
//! Only the client can tell a repetition from a second report: two passengers of one batch may get identical ones.

use std::{
    collections::VecDeque,
    hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash},
    time::Duration,
};

use parking_lot::Mutex;
use prost::Message;
use tokio::time::Instant;
use tracing::warn;

use crate::{AlertClient, Error, pb};

const KEPT_MAX: usize = 4096;
/// Less than the hour for which the cluster knows a request id.
const KEPT_FOR: Duration = Duration::from_secs(50 * 60);

/// Each report has its own session, so that later writes cannot push it out of the deduplication window.
type Session = [u8; 16];

/// A report, as hashes.
#[derive(Clone, Copy, PartialEq)]
struct Key {
    search_and_alert: u64,
    /// `report_hit` does not say which query of a batch found the alert.
    query: Option<u64>,
    outcome: u64,
    /// The whole hit, its context, and the holder of the token.
    content: u64,
}

#[derive(Clone, Copy)]
struct Report {
    key: Key,
    session: Session,
    first_sent: Instant,
    /// `None` while it is in flight.
    dropped_at: Option<Instant>,
    is_corrected: bool,
}

impl Report {
    /// `None` if either query is unknown.
    fn corrects(&self, earlier: &Self) -> Option<bool> {
        let (this, other) = (self.key, earlier.key);
        if this.search_and_alert != other.search_and_alert || self.first_sent <= earlier.first_sent {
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

/// The reports whose outcome is unknown.
#[derive(Default)]
pub(crate) struct UnsettledReports(Mutex<VecDeque<Report>>);

/// How a report relates to an identical one that was dropped.
#[derive(Clone, Copy, PartialEq)]
enum Kind {
    First,
    Repetition,
    /// It follows a correction, so it is stored again.
    Renewal,
}

impl UnsettledReports {
    fn begin(&self, mut report: Report) -> InFlight<'_> {
        let (mut all, mut kind) = (self.0.lock(), Kind::First);
        all.retain(|it| report.first_sent - it.first_sent < KEPT_FOR);
        let index = all.iter().position(|it| it.key == report.key && it.dropped_at.is_some());
        if let Some(earlier) = index.and_then(|index| all.remove(index)) {
            if earlier.is_corrected || all.iter().any(|it| it.corrects(&earlier) == Some(true)) {
                kind = Kind::Renewal;
            } else {
                (kind, report) = (Kind::Repetition, Report { dropped_at: None, ..earlier });
            }
        }
        all.push_front(report);
        all.truncate(KEPT_MAX);
        InFlight { reports: self, report, kind }
    }

    fn note_stored(&self, report: &Report) {
        self.0.lock().iter_mut().for_each(|it| it.is_corrected |= report.may_correct(it));
    }
}

/// Unless it is settled, its session goes to a repetition when it is dropped.
struct InFlight<'a> {
    reports: &'a UnsettledReports,
    report: Report,
    kind: Kind,
}

impl InFlight<'_> {
    fn settle(self) {
        self.reports.0.lock().retain(|it| it.session != self.report.session);
    }
}

impl Drop for InFlight<'_> {
    fn drop(&mut self) {
        if let Some(report) = self.reports.0.lock().iter_mut().find(|it| it.session == self.report.session) {
            report.dropped_at = Some(Instant::now());
        }
    }
}

fn hash(value: impl Hash) -> u64 {
    BuildHasherDefault::<DefaultHasher>::new().hash_one(value)
}

/// The issuer and subject of a JSON Web Token. They stay the same when the token is renewed.
fn holder_of(token: &str) -> Option<String> {
    let payload = data_encoding::BASE64URL_NOPAD.decode(token.split('.').nth(1)?.as_bytes()).ok()?;
    let claims: serde_json::Value = serde_json::from_slice(&payload).ok()?;
    Some(format!("{} {}", claims.get("iss")?, claims.get("sub")?))
}

impl AlertClient {
    /// The typed API passes `query_key`, and the client then keeps the request id after an error. Otherwise the caller
    /// gets the id. If both had it, two reports could use it.
    pub(crate) async fn report_once(
        &self,
        mut request: pb::ReportHitRequest,
        query_key: Option<&str>,
    ) -> Result<pb::HitResponse, Error> {
        super::fill_context(&mut request.context, self.defaults(), self.routing().random());
        let context = request.context.get_or_insert_default();
        let Some(hit) = &request.hit else {
            return self.call(request).await;
        };
        let sender = pb::CallContext { search_id: String::new(), request_id: None, ..context.clone() };
        let officer = self.headers().officer_token.map(|current| current()).map(|it| holder_of(&it).unwrap_or(it));
        let key = Key {
            search_and_alert: hash((&hit.search_id, &hit.alert_id)),
            query: query_key.map(hash),
            outcome: hash(hit.outcome.as_ref().map(|it| &it.value)),
            content: hash((sender.encode_to_vec(), hit.encode_to_vec(), officer)),
        };
        let (reports, session) = (self.unsettled_reports(), self.routing().random().bytes());
        let report = Report { key, session, first_sent: Instant::now(), dropped_at: None, is_corrected: false };
        if context.request_id.is_some() {
            return self.call(request).await.inspect(|_| reports.note_stored(&report));
        }
        let in_flight = reports.begin(report);
        context.request_id = Some(pb::RequestId { session: in_flight.report.session.to_vec(), sequence: 1 });
        let search_id = &hit.search_id;
        match in_flight.kind {
            Kind::First => {}
            Kind::Repetition => {
                warn!(search_id, "this hit report repeats an unacknowledged one, and adds no second hit")
            }
            Kind::Renewal => {
                warn!(search_id, "this hit report follows a different one, and may be stored a second time")
            }
        }

        let mut result = self.call(request).await;
        match &mut result {
            Ok(_) => reports.note_stored(&in_flight.report),
            Err(error) => {
                error.maybe_applied |= in_flight.kind == Kind::Repetition && !error.settles();
                if error.maybe_applied && query_key.is_some() {
                    error.request_id = None;
                    return result;
                }
            }
        }
        in_flight.settle();
        result
    }
}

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

use crate::{AlertClient, Error, pb};

const KEPT_MAX: usize = 4096;
/// Less than the hour for which the cluster knows a request id.
const KEPT_FOR: Duration = Duration::from_secs(50 * 60);

/// Each report has its own session, so that later writes cannot push it out of the deduplication window.
type Session = [u8; 16];

/// What a report is about, as hashes. `report_hit` does not say which query of a batch found the alert.
#[derive(Clone, Copy, PartialEq)]
struct CandidateKey {
    search_and_alert: u64,
    query: Option<u64>,
}

impl CandidateKey {
    fn may_be(self, other: Self) -> bool {
        self.search_and_alert == other.search_and_alert && self.query.zip(other.query).is_none_or(|(a, b)| a == b)
    }
}

struct Report {
    candidate: CandidateKey,
    /// The hash of the hit and its context.
    content: u64,
    session: Session,
    first_sent: Instant,
    is_in_flight: bool,
}

/// The reports whose outcome is unknown.
#[derive(Default)]
pub(crate) struct UnsettledReports(Mutex<VecDeque<Report>>);

impl UnsettledReports {
    /// After a different report, the earlier one is a correction and no repetition, so it must be stored again.
    fn forget_others(&self, candidate: CandidateKey, content: u64) {
        self.0.lock().retain(|it| it.content == content || !it.candidate.may_be(candidate));
    }

    fn begin(&self, candidate: CandidateKey, content: u64, fresh: Session) -> InFlight<'_> {
        let (mut all, now) = (self.0.lock(), Instant::now());
        all.retain(|it| now - it.first_sent < KEPT_FOR);
        if let Some(earlier) =
            all.iter_mut().find(|it| (it.candidate, it.content) == (candidate, content) && !it.is_in_flight)
        {
            earlier.is_in_flight = true;
            return InFlight { reports: self, session: earlier.session, is_repetition: true };
        }
        all.push_front(Report { candidate, content, session: fresh, first_sent: now, is_in_flight: true });
        all.truncate(KEPT_MAX);
        InFlight { reports: self, session: fresh, is_repetition: false }
    }
}

/// Unless it is settled, its session goes to a repetition when it is dropped.
struct InFlight<'a> {
    reports: &'a UnsettledReports,
    session: Session,
    is_repetition: bool,
}

impl InFlight<'_> {
    fn settle(self) {
        self.reports.0.lock().retain(|it| it.session != self.session);
    }
}

impl Drop for InFlight<'_> {
    fn drop(&mut self) {
        if let Some(report) = self.reports.0.lock().iter_mut().find(|it| it.session == self.session) {
            report.is_in_flight = false;
        }
    }
}

fn hash(value: impl Hash) -> u64 {
    BuildHasherDefault::<DefaultHasher>::new().hash_one(value)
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
        let candidate =
            CandidateKey { search_and_alert: hash((&hit.search_id, &hit.alert_id)), query: query_key.map(hash) };
        let sender = pb::CallContext { search_id: String::new(), request_id: None, ..context.clone() };
        let content = hash((sender.encode_to_vec(), hit.encode_to_vec()));
        self.unsettled_reports().forget_others(candidate, content);
        if context.request_id.is_some() {
            return self.call(request).await;
        }
        let in_flight = self.unsettled_reports().begin(candidate, content, self.routing().random().bytes());
        context.request_id = Some(pb::RequestId { session: in_flight.session.to_vec(), sequence: 1 });

        let mut result = self.call(request).await;
        if let Err(error) = &mut result {
            error.maybe_applied |= in_flight.is_repetition && !error.settles();
            if error.maybe_applied && query_key.is_some() {
                error.request_id = None;
                return result;
            }
        }
        in_flight.settle();
        result
    }
}

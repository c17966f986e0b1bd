//! A hit report that was dropped leaves its request id to its repetition, so the hit is stored once.
//!
//! Only the client can tell a repetition from a second report: two passengers of one batch may get identical ones.

use std::{
    collections::VecDeque,
    hash::{DefaultHasher, Hash, Hasher},
    time::Duration,
};

use parking_lot::Mutex;
use prost::Message;
use tokio::time::Instant;

use crate::{AlertClient, Error, pb};

const KEPT_MAX: usize = 4096;
/// Less than the hour for which the cluster knows a request id.
const KEPT_FOR: Duration = Duration::from_secs(50 * 60);

#[derive(Clone, Copy)]
struct Report {
    content_hash: u64,
    /// Each report has its own, so that later writes cannot push it out of the deduplication window.
    session: [u8; 16],
    first_sent: Instant,
}

/// The reports that are not in flight and whose outcome is unknown.
#[derive(Default)]
pub(crate) struct UnsettledReports(Mutex<VecDeque<Report>>);

impl UnsettledReports {
    fn take(&self, content_hash: u64) -> Option<Report> {
        let mut all = self.0.lock();
        let index = all.iter().position(|it| it.content_hash == content_hash && it.first_sent.elapsed() < KEPT_FOR)?;
        all.remove(index)
    }
}

/// Returns its report to the unsettled ones when it is dropped.
struct InFlight<'a>(&'a UnsettledReports, Option<Report>);

impl Drop for InFlight<'_> {
    fn drop(&mut self) {
        if let Some(report) = self.1 {
            let mut all = self.0.0.lock();
            all.push_front(report);
            all.truncate(KEPT_MAX);
        }
    }
}

/// Who gets the request id after an error. If both did, two reports could use it.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum FailedId {
    Caller,
    Client,
}

impl AlertClient {
    pub(crate) async fn report_once(
        &self,
        mut request: pb::ReportHitRequest,
        failed_id: FailedId,
    ) -> Result<pb::HitResponse, Error> {
        super::fill_context(&mut request.context, self.defaults(), self.routing().random());
        let context = request.context.get_or_insert_default();
        if context.request_id.is_some() {
            return self.call(request).await;
        }
        let mut hasher = DefaultHasher::new();
        pb::CallContext { search_id: String::new(), ..context.clone() }.encode_to_vec().hash(&mut hasher);
        request.hit.as_ref().map(Message::encode_to_vec).hash(&mut hasher);
        let (content_hash, unsettled) = (hasher.finish(), self.unsettled_reports());
        let earlier = unsettled.take(content_hash);
        let report = earlier.unwrap_or_else(|| Report {
            content_hash,
            session: self.routing().random().bytes(),
            first_sent: Instant::now(),
        });
        context.request_id = Some(pb::RequestId { session: report.session.to_vec(), sequence: 1 });

        let mut in_flight = InFlight(unsettled, Some(report));
        let mut result = self.call(request).await;
        if let Err(error) = &mut result {
            error.maybe_applied |= earlier.is_some() && !error.settles();
            if error.maybe_applied && failed_id == FailedId::Client {
                error.request_id = None;
                return result;
            }
        }
        in_flight.1.take();
        result
    }
}

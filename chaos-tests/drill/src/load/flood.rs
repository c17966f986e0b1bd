//! The fault `overload`: one partner sends searches at a fixed rate, whatever the cluster answers.

use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use alert_client::{AlertClient, codes};
use alert_harness::traffic::Stream;
use futures::future::join_all;

use super::{alerts, cause_of};

/// Short, so that the client library does not wait for the quota and thereby reduce the load.
const DEADLINE: Duration = Duration::from_millis(250);
/// A busy host skips ticks of a faster timer, so higher rates are sent in bursts.
const BURSTS_PER_S_MAX: u32 = 50;

/// A running overload. Dropping it ends it.
pub struct Flood {
    _stream: Stream,
    rejected: Arc<AtomicU64>,
}

impl Flood {
    pub fn start(partner: &AlertClient, searches_per_s: u32) -> Self {
        let rejected = Arc::<AtomicU64>::default();
        let (partner, counter) = (partner.with_deadline(DEADLINE), rejected.clone());
        let burst = searches_per_s.div_ceil(BURSTS_PER_S_MAX);
        let stream = Stream::start(Duration::from_secs(burst.into()) / searches_per_s, move |number| {
            let (partner, counter) = (partner.clone(), counter.clone());
            async move {
                let results = join_all((0..burst).map(|_| partner.search(alerts::search_request(number)))).await;
                let errors = results.iter().filter_map(|result| result.as_ref().err());
                let rejected = errors.filter(|error| [codes::QUOTA_EXCEEDED, "OVERLOADED"].contains(&cause_of(error)));
                counter.fetch_add(rejected.count() as u64, Ordering::Relaxed);
                anyhow::Ok(None)
            }
        });
        Self { _stream: stream, rejected }
    }

    /// Returns how many searches admission control rejected.
    pub fn stop(self) -> u64 {
        self.rejected.load(Ordering::Relaxed)
    }
}

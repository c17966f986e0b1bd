//! The faults in which one partner sends searches, whatever the cluster answers.

use std::{
    sync::{
        Arc, LazyLock,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use alert_client::{AlertClient, BatchOptions, Error, codes, pb};
use alert_harness::traffic::Stream;
use alert_synth::Generator;
use futures::{StreamExt, future::join_all, stream};
use tokio::{
    runtime::{Builder, Runtime},
    task::JoinSet,
    time::sleep,
};

use super::{alerts, cause_of};

/// Short, so that the client library does not wait for the quota and thereby reduce the load.
const DEADLINE: Duration = Duration::from_millis(250);
/// A busy host skips ticks of a faster timer, so higher rates are sent in bursts.
const BURSTS_PER_S_MAX: u32 = 50;

/// The callers of a flood. The batches are more than three nodes admit.
const IDLE_BATCHES: usize = 200;
const BUSY_BATCHES: usize = 6;
const SEARCHERS: usize = 48;
const FLOOD_DEADLINE: Duration = Duration::from_secs(3);
const PERSONS: u64 = 20_000;

/// The client of an overload, flood or surge runs here, so that its work does not delay the drill's own calls.
pub(crate) static OVERLOAD_RUNTIME: LazyLock<Runtime> = LazyLock::new(|| {
    Builder::new_multi_thread()
        .worker_threads(1)
        .thread_name("overload")
        .enable_all()
        .build()
        .expect("a thread can be started")
});

/// The persons of a local cluster, which make a search by name expensive.
pub(crate) fn flood_persons(authority: &'static str) -> impl Iterator<Item = pb::Alert> {
    let generator = Generator::new(1);
    (0..PERSONS).map(move |number| {
        let mut alert = generator.person(number);
        let owner = alert.core.get_or_insert_default().owner.get_or_insert_default();
        if owner.party == Some(pb::Party::new("GB")) {
            owner.authority = Some(pb::Code::new("authority", authority));
        }
        alert
    })
}

/// The most expensive queries have many common names and no date of birth.
pub(super) fn expensive(number: usize) -> pb::Query {
    const NAMES: [&str; 11] =
        ["Mohammed", "Smith", "Maria", "Ali", "John", "Ahmed", "Jones", "David", "Khan", "Anna", "Singh"];
    pb::Query::person([0, 1, 2, 3, 4, 5].map(|at| NAMES[(number + at) % NAMES.len()]).join(" "))
}

pub(super) fn is_rejection(error: &Error) -> bool {
    [codes::QUOTA_EXCEEDED, codes::OVERLOADED].contains(&cause_of(error))
}

/// One caller of a flood, until its first error.
async fn flood(partner: &AlertClient, caller: usize) -> Result<(), Error> {
    let query = move |at: usize| expensive(caller + at);
    if caller < SEARCHERS {
        for at in 0.. {
            partner.search(query(at).into()).await?;
        }
    }
    let count = if caller < SEARCHERS + BUSY_BATCHES { usize::MAX } else { 1 };
    let keyed = (0..count).map(move |at| pb::KeyedQuery { key: at.to_string(), query: Some(query(at)) });
    let mut answers = partner.search_batch(BatchOptions::default(), stream::iter(keyed).chain(stream::pending()));
    while answers.next().await.transpose()?.is_some() {}
    Ok(())
}

/// A running overload. Dropping it ends it.
pub struct Flood {
    _stream: Option<Stream>,
    _callers: JoinSet<()>,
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
                let rejected = errors.filter(|error| is_rejection(error));
                counter.fetch_add(rejected.count() as u64, Ordering::Relaxed);
                anyhow::Ok(None)
            }
        });
        Self { _stream: Some(stream), _callers: JoinSet::new(), rejected }
    }

    /// Keeps the workers busy with expensive queries, and holds as many batches open as it can.
    pub(crate) fn saturate(partner: &AlertClient) -> Self {
        let _runtime = OVERLOAD_RUNTIME.enter();
        let (rejected, mut callers) = (Arc::<AtomicU64>::default(), JoinSet::new());
        for caller in 0..SEARCHERS + BUSY_BATCHES + IDLE_BATCHES {
            let (partner, rejected) = (partner.with_deadline(FLOOD_DEADLINE), rejected.clone());
            callers.spawn(async move {
                sleep(Duration::from_millis(5) * caller as u32).await;
                while let Err(error) = flood(&partner, caller).await {
                    rejected.fetch_add(is_rejection(&error).into(), Ordering::Relaxed);
                    sleep(DEADLINE).await;
                }
            });
        }
        Self { _stream: None, _callers: callers, rejected }
    }

    /// Returns how many searches admission control rejected.
    pub fn stop(self) -> u64 {
        self.rejected.load(Ordering::Relaxed)
    }
}

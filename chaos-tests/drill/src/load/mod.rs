//! The open-loop load: writes, searches and reads from each site.

pub mod alerts;
mod flood;
pub(crate) mod listing;
pub mod probe;
mod registers;
mod surge;

use std::{
    collections::BTreeMap,
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    time::Duration,
};

use alert_client::{AlertClient, Error, OlderData, present::Verdict};
use alert_harness::traffic::{Acknowledged, Stream};
use alert_history::Level;
use anyhow::Context;
use futures::{StreamExt, TryFutureExt, TryStreamExt, future::try_join_all, stream};
use parking_lot::Mutex;
use tokio::task::JoinHandle;

pub use flood::Flood;
pub(crate) use flood::{OVERLOAD_RUNTIME, flood_persons};
pub use registers::Registers;
pub(crate) use surge::Surge;

use self::probe::Probe;
use crate::{
    cluster::Clients,
    monitor::Observed,
    plan::Member,
    progress::Clock,
    recording::{CallRecord, Quality, Service, Sighting, Usage},
    scenario,
};

/// Each site must have this many writes and searches answered before the first fault.
const WARM_UP_CALLS: usize = 5;
const PROBE_DEADLINE_MIN: Duration = Duration::from_secs(1);
const FINAL_READS_IN_FLIGHT: usize = 8;
const FINAL_READ_DEADLINE: Duration = Duration::from_secs(30);

/// The answer to a search.
#[derive(Clone, Default)]
struct Answered {
    node: Option<String>,
    quality: Quality,
}

/// The results of the load so far.
pub struct Results {
    pub registers: Registers,
    pub calls: Mutex<Vec<CallRecord>>,
    /// Searches that returned a drill alert.
    pub leaks: AtomicU64,
    pub sightings: Mutex<Vec<Sighting>>,
    pub incomplete: Mutex<BTreeMap<String, u64>>,
    pub usage: Mutex<Vec<Usage>>,
    /// One search in four is a batch, as in passenger screening.
    screens: bool,
    clock: Clock,
}

impl Results {
    pub fn new(run: &str, authority: &str, clock: Clock) -> Self {
        Self {
            registers: Registers::new(run, authority, clock),
            calls: Mutex::default(),
            leaks: 0.into(),
            sightings: Mutex::default(),
            incomplete: Mutex::default(),
            usage: Mutex::default(),
            screens: false,
            clock,
        }
    }

    pub(crate) fn with_screening(self, screens: bool) -> Self {
        Self { screens, ..self }
    }

    /// Records a call, and the answer if it is a search. Returns its result in the form that a [`Stream`] takes.
    async fn timed(
        &self,
        service: Service,
        site: usize,
        call: impl Future<Output = Result<Option<Answered>, Error>>,
    ) -> Result<Option<Acknowledged>, Error> {
        let called_us = self.clock.now_us();
        let result = call.await;
        let error = result.as_ref().err().map(|error| cause_of(error).to_owned());
        let Answered { node, quality } = result.as_ref().ok().cloned().flatten().unwrap_or_default();
        let mut calls = self.calls.lock();
        calls.push(CallRecord { service, site, called_us, returned_us: self.clock.now_us(), error, node, quality });
        result.map(|_| None)
    }

    async fn search(&self, client: &AlertClient, number: u64) -> Result<Option<Answered>, Error> {
        let request = alerts::search_request(number);
        let response = if self.screens && number % 4 == 1 {
            let found = client.check_all(request.query).await?[0].raw().clone();
            let answer = found.context.as_deref().cloned();
            alert_client::pb::SearchResponse { answer, sources: found.answer.sources, ..Default::default() }
        } else {
            client.search(request).await?
        };
        let verdict = Verdict::from(&response);
        if !verdict.is_complete() {
            *self.incomplete.lock().entry(verdict.to_string()).or_default() += 1;
        }
        self.leaks.fetch_add(alerts::shows_a_drill_alert(&response).into(), Ordering::Relaxed);
        let quality = match OlderData::as_of(&response.sources, response.answer.as_ref()) {
            _ if !verdict.is_complete() => Quality::Incomplete,
            Some(_) => Quality::Older,
            None => Quality::Fresh,
        };
        Ok(Some(Answered { node: response.answer.map(|it| it.node), quality }))
    }

    /// Reads every drill alert at one node, linearizably.
    pub async fn read_all_at(&self, bureau: &AlertClient, node: &Member) -> anyhow::Result<()> {
        let (bureau, created) = (bureau.with_deadline(FINAL_READ_DEADLINE), self.registers.created());
        let reads = stream::iter(&created).map(|alert| self.registers.read(&bureau, node, alert, Level::Linearizable));
        let done: Result<(), Error> = reads.buffer_unordered(FINAL_READS_IN_FLIGHT).try_collect().await;
        done.with_context(|| format!("failed to read the drill alerts back from node {}", node.id))
    }
}

/// The running streams.
pub struct Load {
    /// Writes and searches, each with its description.
    served: Vec<(String, Stream)>,
    reads: Vec<Stream>,
    is_stopping: Arc<AtomicBool>,
    probe: Option<JoinHandle<anyhow::Result<()>>>,
}

impl Load {
    pub fn start(
        settings: scenario::Load,
        clients: &Clients,
        results: &Arc<Results>,
        observed: &Arc<Mutex<Observed>>,
    ) -> Self {
        let deadline = Duration::from_millis(settings.deadline_ms.into());
        let every = |per_s: u32| Duration::from_secs(1) / per_s;
        let is_stopping = Arc::<AtomicBool>::default();
        let probe = clients.is_local.then(|| {
            let probe = Probe::new(
                &clients.sites[0].bureau,
                &clients.sites[0].search,
                results.clock,
                deadline.max(PROBE_DEADLINE_MIN),
            );
            tokio::spawn(run_probe(probe, results.clone(), observed.clone(), is_stopping.clone()))
        });
        let mut load = Self { served: Vec::new(), reads: Vec::new(), is_stopping, probe };
        for (index, site) in clients.sites.iter().enumerate() {
            let own = site.balanced.as_ref().map_or([&site.bureau, &site.search], |both| both.each_ref());
            let [writer, searcher] = own.map(|client| client.with_deadline(deadline));
            let bureau = site.bureau.with_deadline(deadline);
            let shared = (results.clone(), searcher.accepting_age(Duration::from_secs(settings.accept_age_s.into())));
            let searches = Stream::start(every(settings.searches_per_s), move |number| {
                let (results, client) = shared.clone();
                async move { results.timed(Service::Search, index, results.search(&client, number)).await }
            });
            load.served.push((format!("searches from {}", site.name), searches));
            if site.is_port {
                continue;
            }
            let shared = (results.clone(), writer);
            let writes = Stream::start(every(settings.writes_per_s), move |_| {
                let (results, bureau) = shared.clone();
                async move {
                    let write = results.registers.write(&bureau).map_ok(|()| None);
                    results.timed(Service::Write, index, write).await
                }
            });
            load.served.push((format!("writes from {}", site.name), writes));
            load.reads.push(reads(every(settings.reads_per_s), bureau, results.clone(), observed.clone()));
        }
        load
    }

    /// Waits until every site has had some more writes and searches answered.
    pub async fn wait_served(&self, limit: Duration) -> anyhow::Result<()> {
        let waits = self.served.iter().map(|(what, stream)| async move {
            stream.more(WARM_UP_CALLS, limit).await.with_context(|| format!("{what} are not served"))
        });
        try_join_all(waits).await.map(drop)
    }

    /// Stops all streams at once, and waits for the calls in flight.
    pub async fn stop(self) -> anyhow::Result<()> {
        let streams = self.served.into_iter().map(|(_, stream)| stream).chain(self.reads);
        self.is_stopping.store(true, Ordering::Relaxed);
        try_join_all(streams.map(Stream::stop)).await?;
        try_join_all(self.probe).await.context("the probe failed")?.into_iter().collect()
    }
}

/// Its last two rounds begin after the load has ended, so that even a short drill sees an alert come and go.
async fn run_probe(
    mut probe: Probe,
    results: Arc<Results>,
    observed: Arc<Mutex<Observed>>,
    is_stopping: Arc<AtomicBool>,
) -> anyhow::Result<()> {
    probe.export().await.context("failed to export the alerts")?;
    let mut last_rounds = 2;
    while last_rounds > 0 {
        last_rounds -= u32::from(is_stopping.load(Ordering::Relaxed));
        let members = observed.lock().topology().members;
        let sightings = probe.round(&members).await;
        results.sightings.lock().extend(sightings);
    }
    Ok(())
}

/// Reads from every member in turn, also from one under a fault, at the linearizable and the bounded level.
fn reads(every: Duration, bureau: AlertClient, results: Arc<Results>, observed: Arc<Mutex<Observed>>) -> Stream {
    Stream::start(every, move |number| {
        let (bureau, results) = (bureau.clone(), results.clone());
        let mut members = observed.lock().topology().members;
        let node = members.swap_remove((number / 2) as usize % members.len());
        let level = if number.is_multiple_of(2) { Level::Linearizable } else { Level::Bounded { bound_us: 1_000_000 } };
        async move {
            let Some(alert) = results.registers.next_to_read() else { return Ok(None) };
            results.registers.read(&bureau, &node, &alert, level).await.map(|()| None)
        }
    })
}

/// The code of an error. If the deadline ended the call, the code of its last attempt.
fn cause_of(error: &Error) -> &str {
    &error.cause.as_ref().unwrap_or(error).code
}

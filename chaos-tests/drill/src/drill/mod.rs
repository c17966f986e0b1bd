//! Runs one drill: health check, warm-up, faults, recovery, final reads and cleanup.

mod guard;
mod schedule;

use std::{
    collections::BTreeSet,
    mem,
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

use anyhow::Context;
use parking_lot::Mutex;
use tokio::time::{sleep, timeout};

use self::guard::Guard;
use crate::{
    cluster::{Clients, Injector},
    load::{Load, Results},
    monitor::Monitor,
    plan::{Step, Topology},
    progress::Clock,
    recording::Recording,
    rules::Scraper,
    scenario::Fault,
    stop::{INTERRUPTED, Stop},
};

const LAST_STEP_LIMIT: Duration = Duration::from_secs(45);

/// A drill that is ready to run.
pub struct Drill<'a> {
    clients: &'a Clients,
    stop: Stop,
    clock: Clock,
    monitor: Monitor,
    scraper: Option<Scraper>,
    results: Arc<Results>,
    /// The nodes that are under a fault or recovering from one.
    targeted: Arc<Mutex<BTreeSet<u64>>>,
    recording: Recording,
}

impl<'a> Drill<'a> {
    /// Starts polling the nodes. `recording` holds the scenario and its description. `run` marks the drill alerts.
    pub fn new(recording: Recording, run: &str, clients: &'a Clients, topology: Topology, stop: Stop) -> Self {
        let clock = Clock::start();
        let has_flood = recording.scenario.uses(|kind| kind == crate::scenario::Kind::Flood);
        let started_at = format!("{:.0}", jiff::Timestamp::now());
        let sites = clients.sites.iter().map(|site| site.name.clone()).collect();
        let ports = clients.sites.iter().filter(|site| site.is_port).count();
        Self {
            clients,
            stop,
            clock,
            monitor: Monitor::start(&clients.operator, topology.members, clock),
            scraper: None,
            results: Arc::new(Results::new(run, &clients.authority, clock).with_screening(has_flood)),
            targeted: Arc::default(),
            recording: Recording { started_at, sites, ports, ..recording },
        }
    }

    /// Injects and heals the faults under load.
    pub async fn run(mut self, injector: &mut impl Injector, steps: &[Step]) -> Recording {
        let planned_s = steps.iter().map(|step| &step.fault).map(Fault::end_s).fold(0.0, f64::max);
        let Some(load) = self.begin(planned_s).await else { return self.finish().await };
        let guard = Guard::start(&self, Some(self.recording.scenario.abort));
        self.run_schedule(injector, steps).await;
        if self.is_going_well() {
            self.pause(self.recording.scenario.load.settle_s).await;
            self.wait_served(&load).await;
            self.await_findings().await;
        }
        drop(guard);
        self.recording.aborted = self.stop.reason();
        self.end(load).await
    }

    /// Sends the load while someone else causes faults. A signal is the normal way to end it early.
    pub async fn watch(mut self, duration_s: f64) -> Recording {
        self.recording.watched = true;
        let Some(load) = self.begin(duration_s).await else { return self.finish().await };
        let guard = Guard::start(&self, None);
        self.clock.say("watching: cause the fault now, and press Ctrl-C when it is healed");
        self.pause(duration_s).await;
        self.wait_recovered().await;
        drop(guard);
        self.end(load).await
    }

    /// Starts the load on a healthy cluster. Returns `None`, with the reason recorded, if no fault may follow.
    async fn begin(&mut self, planned_s: f64) -> Option<Load> {
        self.scraper = Scraper::start(&self.clients.ops, planned_s, self.clock);
        let healthy = self.stop.unless_requested(self.monitor.wait_healthy(self.recovery_limit())).await;
        self.note(healthy.unwrap_or(Ok(())).context("the cluster was not healthy before the drill"));
        if self.is_going_well() {
            let load = Load::start(self.recording.scenario.load, self.clients, &self.results, &self.monitor.observed);
            self.wait_served(&load).await;
            if self.is_going_well() {
                self.recording.measured_from_us = self.clock.now_us();
                self.clock.say("the cluster is healthy and serves every site");
                return Some(load);
            }
            self.note(self.bounded("stopping the load", load.stop()).await);
        }
        self.recording.aborted = self.stop.reason();
        None
    }

    async fn end(mut self, load: Load) -> Recording {
        self.recording.measured_until_us = self.clock.now_us();
        self.note(self.bounded("stopping the load", load.stop()).await);
        self.finish().await
    }

    /// Reads every alert back from every ready node, and removes the alerts.
    async fn finish(mut self) -> Recording {
        self.recording.metrics = self.scraper.take().map(|scraper| scraper.metrics());
        let bureau = &self.clients.sites[0].bureau;
        self.recording.final_reads_from_us = self.clock.now_us();
        self.clock.say(format!("reading {} drill alerts back from every node", self.results.registers.created().len()));
        let skipped = if self.is_recovered() { BTreeSet::new() } else { self.monitor.observed.lock().not_ready() };
        for node in self.monitor.topology().members.iter().filter(|node| !skipped.contains(&node.id)) {
            let read =
                self.stop.unless_repeated(self.bounded("reading back", self.results.read_all_at(bureau, node))).await;
            self.note(read.context(INTERRUPTED).flatten());
        }
        let removed = self.bounded("the removal", self.results.registers.remove_all(bureau)).await;
        if let Some(removed) = self.note(removed.context("drill alerts remain; remove them with `alert-chaos heal`")) {
            self.recording.alerts_removed = removed;
            self.clock.say(format!("removed {removed} drill alerts"));
        }
        let calls = mem::take(&mut *self.results.calls.lock());
        let mut observed = self.monitor.observed.lock();
        Recording {
            members: observed.all_members.values().cloned().collect(),
            polls: mem::take(&mut observed.polls),
            calls,
            sightings: self.clients.is_local.then(|| mem::take(&mut *self.results.sightings.lock())),
            incomplete: mem::take(&mut *self.results.incomplete.lock()),
            usage: mem::take(&mut *self.results.usage.lock()),
            leaks: self.results.leaks.load(Ordering::Relaxed),
            history: self.results.registers.history(),
            ..self.recording
        }
    }

    /// Waits until the cluster is healthy, and returns the time.
    async fn wait_recovered(&mut self) -> Option<u64> {
        match self.stop.unless_repeated(self.monitor.wait_healthy(self.recovery_limit())).await? {
            Ok(()) => {
                self.clock.say("the cluster is healthy");
                return Some(self.clock.now_us());
            }
            Err(reason) => self.recording.not_recovered = Some(reason.to_string()),
        }
        None
    }

    async fn wait_served(&mut self, load: &Load) {
        let served = self.stop.unless_requested(load.wait_served(self.recovery_limit())).await;
        self.note(served.unwrap_or(Ok(())));
    }

    /// Sleeps until the time is over or a stop is requested.
    async fn pause(&self, seconds: f64) {
        self.stop.unless_requested(sleep(Duration::from_secs_f64(seconds))).await;
    }

    /// Limits one of the last steps. A long drill has more to read back, and stored alerts may still be exported.
    async fn bounded<T>(&self, what: &str, step: impl Future<Output = anyhow::Result<T>>) -> anyhow::Result<T> {
        let export = Duration::from_millis(20) * self.recording.scenario.cluster.alerts;
        let limit = LAST_STEP_LIMIT + Duration::from_micros(self.recording.measured_until_us / 10) + export;
        timeout(limit, step).await.with_context(|| format!("{what} took more than {} s", limit.as_secs()))?
    }

    fn recovery_limit(&self) -> Duration {
        Duration::from_secs_f64(self.recording.scenario.abort.recovery_s)
    }

    fn is_recovered(&self) -> bool {
        self.recording.not_recovered.is_none() && self.recording.problems.is_empty()
    }

    fn is_going_well(&self) -> bool {
        self.is_recovered() && self.stop.reason().is_none()
    }

    /// Records and prints a failure of the drill itself.
    fn note<T>(&mut self, result: anyhow::Result<T>) -> Option<T> {
        let record = |error| {
            self.clock.say(format!("PROBLEM: {error:#}"));
            self.recording.problems.push(format!("{error:#}"));
        };
        result.map_err(record).ok()
    }
}

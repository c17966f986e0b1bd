//! Availability, latency and gaps of writes and searches.

use std::{
    collections::BTreeMap,
    ops::Range,
    time::{Duration, Instant},
};

use alert_harness::traffic::{longest_gap, percentile};
use serde::Serialize;

use crate::{
    progress::seconds,
    recording::{CallRecord, Quality, Recording, Service},
};

/// A plot has at most this many points for each site.
const POINTS_MAX: u64 = 600;
const POINT_WIDTH_MIN_US: u64 = 250_000;

/// One site's writes or searches.
#[derive(Debug, Serialize)]
pub struct SiteService {
    pub site: String,
    pub service: Service,
    #[serde(flatten)]
    pub total: Figures,
    /// The longest time without a successful call.
    pub longest_gap_ms: f64,
    /// The p99 of all calls. A failed call counts as lasting until the deadline.
    pub p99_with_failures_ms: Option<f64>,
    /// The number of failed calls for each error code.
    pub errors: BTreeMap<String, u64>,
    pub series: Vec<Point>,
}

/// The figures of some calls. Latency is that of the successful calls.
#[derive(Debug, Serialize)]
pub struct Figures {
    pub calls: usize,
    pub failed: usize,
    pub availability_percent: Option<f64>,
    /// Of all calls: those with a complete answer, and those with a complete answer from fresh data.
    pub complete_percent: Option<f64>,
    pub fresh_percent: Option<f64>,
    pub p50_ms: Option<f64>,
    pub p99_ms: Option<f64>,
}

/// The calls that started in one interval.
#[derive(Debug, Serialize)]
pub struct Point {
    /// The middle of the interval.
    pub at_s: f64,
    #[serde(flatten)]
    pub figures: Figures,
}

pub(super) fn measure(recording: &Recording) -> Vec<SiteService> {
    let span = recording.measured_from_us..recording.measured_until_us;
    let width_us = ((span.end - span.start) / POINTS_MAX).max(POINT_WIDTH_MIN_US);
    let mut measured = Vec::new();
    for service in [Service::Write, Service::Search] {
        for index in sending(recording, service) {
            let calls: Vec<&CallRecord> =
                calls_of(recording, service, index).filter(|call| span.contains(&call.called_us)).collect();
            let (mut errors, mut intervals) = (BTreeMap::new(), BTreeMap::<u64, Vec<&CallRecord>>::new());
            for call in &calls {
                intervals.entry(call.called_us / width_us).or_default().push(call);
                call.error.iter().for_each(|code| *errors.entry(code.clone()).or_default() += 1);
            }
            let point = |(number, calls): (&u64, &Vec<&CallRecord>)| Point {
                at_s: seconds(number * width_us + width_us / 2),
                figures: figures(calls),
            };
            measured.push(SiteService {
                site: recording.sites[index].clone(),
                service,
                total: figures(&calls),
                longest_gap_ms: gap_ms(calls_of(recording, service, index), &span),
                p99_with_failures_ms: p99_with_failures_ms(&calls, recording.scenario.load.deadline_ms),
                errors,
                series: intervals.iter().map(point).collect(),
            });
        }
    }
    measured
}

/// The share of the scenario's writes and searches that were sent. An overloaded host skips calls.
pub(super) fn sent_percent(recording: &Recording, services: &[SiteService]) -> f64 {
    let load = recording.scenario.load;
    let sites = |service| sending(recording, service).count() as f64;
    let per_s =
        f64::from(load.writes_per_s) * sites(Service::Write) + f64::from(load.searches_per_s) * sites(Service::Search);
    let planned = per_s * seconds(recording.measured_until_us - recording.measured_from_us);
    let sent: usize = services.iter().map(|site| site.total.calls).sum();
    (100.0 * sent as f64 / planned.max(1.0)).min(100.0)
}

/// The largest share of one site's searches that one node has answered.
pub(super) fn largest_share_percent(recording: &Recording) -> Option<f64> {
    let of_site = |site| {
        let calls = calls_of(recording, Service::Search, site).filter(|it| it.called_us >= recording.measured_from_us);
        let mut counts = BTreeMap::<&String, u32>::new();
        calls.filter_map(|it| it.node.as_ref()).for_each(|node| *counts.entry(node).or_default() += 1);
        Some(100.0 * f64::from(*counts.values().max()?) / f64::from(counts.values().sum::<u32>()))
    };
    (0..recording.sites.len()).filter_map(of_site).reduce(f64::max)
}

/// The longest gap that any one site had within `span`.
pub(super) fn worst_gap_ms(recording: &Recording, service: Service, span: &Range<u64>) -> f64 {
    sending(recording, service).map(|site| gap_ms(calls_of(recording, service, site), span)).fold(0.0, f64::max)
}

/// Of all sites' searches that started within `span`.
pub(super) fn search_p99_ms(recording: &Recording, span: &Range<u64>) -> f64 {
    let calls = recording.calls.iter().filter(|call| call.service == Service::Search && span.contains(&call.called_us));
    p99_with_failures_ms(&Vec::from_iter(calls), recording.scenario.load.deadline_ms).unwrap_or(f64::NAN)
}

/// The sites that send calls of this kind. Ports come last, and send no writes.
fn sending(recording: &Recording, service: Service) -> impl Iterator<Item = usize> {
    0..recording.sites.len().saturating_sub(if service == Service::Write { recording.ports } else { 0 })
}

fn calls_of(recording: &Recording, service: Service, site: usize) -> impl Iterator<Item = &CallRecord> {
    recording.calls.iter().filter(move |call| call.service == service && call.site == site)
}

fn gap_ms<'a>(calls: impl Iterator<Item = &'a CallRecord>, span: &Range<u64>) -> f64 {
    let origin = Instant::now();
    let at = |time_us| origin + Duration::from_micros(time_us);
    let good = calls.filter(|call| call.error.is_none() && span.contains(&call.returned_us));
    let answers: Vec<Instant> = good.map(|call| at(call.returned_us)).collect();
    milliseconds(longest_gap(&answers, at(span.start), at(span.end)))
}

fn p99_with_failures_ms(calls: &[&CallRecord], deadline_ms: u32) -> Option<f64> {
    let latency = |call: &&CallRecord| match call.error {
        Some(_) => Duration::from_millis(deadline_ms.into()),
        None => Duration::from_micros(call.returned_us.saturating_sub(call.called_us)),
    };
    (!calls.is_empty()).then(|| milliseconds(percentile(&calls.iter().map(latency).collect::<Vec<_>>(), 99)))
}

fn figures(calls: &[&CallRecord]) -> Figures {
    let good = calls.iter().filter(|call| call.error.is_none());
    let latencies: Vec<Duration> =
        good.map(|call| Duration::from_micros(call.returned_us.saturating_sub(call.called_us))).collect();
    let at = |percent| (!latencies.is_empty()).then(|| milliseconds(percentile(&latencies, percent)));
    let share = |least| {
        let count = calls.iter().filter(|call| call.error.is_none() && call.quality >= least).count();
        (!calls.is_empty()).then(|| 100.0 * count as f64 / calls.len() as f64)
    };
    Figures {
        calls: calls.len(),
        failed: calls.len() - latencies.len(),
        availability_percent: share(Quality::Incomplete),
        complete_percent: share(Quality::Older),
        fresh_percent: share(Quality::Fresh),
        p50_ms: at(50),
        p99_ms: at(99),
    }
}

pub(super) fn milliseconds(time: Duration) -> f64 {
    time.as_micros() as f64 / 1000.0
}

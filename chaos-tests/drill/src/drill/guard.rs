//! Checks the abort conditions while a drill runs, prints its progress, and samples the nodes' resources.

use std::{collections::BTreeSet, time::Duration};

use alert_harness::process::NodeProcess;
use tokio::{task::JoinHandle, time::sleep};

use super::Drill;
use crate::{
    monitor::Observed,
    plan::ids,
    progress::seconds,
    recording::{CallRecord, Service, Usage},
    scenario::Abort,
};

const CHECK_INTERVAL: Duration = Duration::from_millis(100);
const PROGRESS_INTERVAL_US: u64 = 2_000_000;

/// Runs until it is dropped.
pub(super) struct Guard(JoinHandle<()>);

impl Guard {
    /// Without `abort`, it only prints the progress.
    pub fn start(drill: &Drill<'_>, abort: Option<Abort>) -> Self {
        let (clock, stop, results) = (drill.clock, drill.stop.clone(), drill.results.clone());
        let (observed, targeted) = (drill.monitor.observed.clone(), drill.targeted.clone());
        let nodes = drill.clients.nodes.clone();
        Self(tokio::spawn(async move {
            let (mut printed_us, mut printed_calls) = (clock.now_us(), results.calls.lock().len());
            loop {
                sleep(CHECK_INTERVAL).await;
                let (calls, now_us) = (results.calls.lock(), clock.now_us());
                if let Some(abort) = abort.filter(|_| stop.reason().is_none())
                    && let Some(reason) = outage(abort, &calls, now_us)
                        .or_else(|| other_node_down(abort, &observed.lock(), &targeted.lock(), now_us))
                {
                    clock.say(format!("ABORT: {reason}"));
                    stop.request(reason);
                }
                if now_us - printed_us >= PROGRESS_INTERVAL_US {
                    let recent = &calls[printed_calls..];
                    clock.say(format!(
                        "writes {}   searches {}",
                        tally(recent, Service::Write),
                        tally(recent, Service::Search)
                    ));
                    (printed_us, printed_calls) = (now_us, calls.len());
                    drop(calls);
                    results.usage.lock().extend(nodes.iter().filter_map(|node| usage(node, now_us)));
                }
            }
        }))
    }
}

impl Drop for Guard {
    fn drop(&mut self) {
        self.0.abort();
    }
}

fn outage(abort: Abort, calls: &[CallRecord], now_us: u64) -> Option<String> {
    let limits = [(Service::Write, "write", abort.write_gap_s), (Service::Search, "search", abort.search_gap_s)];
    limits.into_iter().find_map(|(service, name, limit_s)| {
        let last = calls.iter().rfind(|call| call.service == service && call.error.is_none())?;
        let is_over = seconds(now_us.saturating_sub(last.returned_us)) > limit_s;
        is_over.then(|| format!("no {name} succeeded for {limit_s} s (abort.{name}_gap_s)"))
    })
}

fn other_node_down(abort: Abort, observed: &Observed, targeted: &BTreeSet<u64>, now_us: u64) -> Option<String> {
    let limit_s = abort.other_node_down_s;
    ids(&observed.topology().members).into_iter().filter(|id| !targeted.contains(id)).find_map(|id| {
        let is_over = seconds(now_us.saturating_sub(*observed.silent_since_us.get(&id)?)) > limit_s;
        is_over
            .then(|| format!("node {id} is no target and has not answered for {limit_s} s (abort.other_node_down_s)"))
    })
}

fn tally(calls: &[CallRecord], service: Service) -> String {
    let count = |failed| calls.iter().filter(|call| call.service == service && call.error.is_some() == failed).count();
    format!("{:>4} ok {:>3} failed", count(false), count(true))
}

fn usage(node: &NodeProcess, at_us: u64) -> Option<Usage> {
    let status = std::fs::read_to_string(format!("/proc/{}/status", node.pid()?)).ok()?;
    let field = |name| status.split_once(name)?.1.split_whitespace().next()?.parse::<u64>().ok();
    let disk_mib = node.files().ok()?.iter().map(|file| file.bytes).sum::<u64>() >> 20;
    Some(Usage { node: node.id(), at_us, memory_mib: field("VmRSS:")? >> 10, threads: field("Threads:")?, disk_mib })
}

//! Checks the guarantees that hold in every drill: no lost write, linearizability, read levels and equal states.

use std::collections::BTreeMap;

use alert_history::{
    Call, Change, CheckerBounds, Findings, History, Operation, Outcome, Verdict, check_levels, check_linearizable,
};
use serde::Serialize;

use crate::recording::{CallRecord, Injection, Listing, Recording, Service, Sighting};

/// The drill's clock and a node's may run at slightly different rates.
const CLOCK_ERROR_US: u64 = 1000;
/// A restore may lose the writes of this time before the disaster.
const RESTORE_LOSS_US_MAX: u64 = 5_000_000;

/// The result of the safety checks.
#[derive(Debug, Default, Serialize)]
pub struct Safety {
    pub writes_acknowledged: u64,
    pub writes_lost: u64,
    /// Acknowledged writes that were not read back, and so may be lost.
    pub writes_unknown: u64,
    /// Writes acknowledged just before a disaster, which a restore may lose. They are not in `writes_lost`.
    pub writes_lost_to_restore: u64,
    /// From the first of those writes to the disaster; `None` without a restore.
    pub restore_lost_ms: Option<f64>,
    /// From the start of the restore to the first search that succeeded.
    pub restore_served_ms: Option<f64>,
    pub checks: Vec<Check>,
    /// The guarantees that this kind of drill cannot check.
    pub unknown: Vec<&'static str>,
}

/// One guarantee.
#[derive(Debug, Serialize)]
pub struct Check {
    pub name: &'static str,
    pub verdict: Verdict,
    #[serde(flatten)]
    pub findings: Findings,
}

pub(super) fn check(recording: &Recording) -> Safety {
    let restores: Vec<&Injection> = recording.faults.iter().filter(|one| one.fault.kind.may_lose_writes()).collect();
    let served_ms = |restore: &&Injection| {
        let searches = recording.calls.iter().filter(|call| call.service == Service::Search && call.error.is_none());
        searches.filter_map(|call| call.returned_us.checked_sub(restore.healing_us)).min().map(|us| us as f64 / 1e3)
    };
    let restore_served_ms = restores.iter().filter_map(served_ms).reduce(f64::max);
    let mut safety = Safety { restore_lost_ms: restores.first().map(|_| 0.0), restore_served_ms, ..Safety::default() };
    let durability = check_durability(recording, &restores, &mut safety);
    let history = until_restores(&recording.history, &restores);
    let checks = [
        ("no acknowledged write lost", durability),
        ("linearizability", check_linearizable(&history, CheckerBounds::default())),
        ("read levels", check_read_levels(&history)),
        ("equal state on all nodes", check_state_hashes(recording)),
        ("searches return no drill alert", check_leaks(recording)),
    ];
    safety.checks = checks.map(|(name, findings)| Check { name, verdict: findings.verdict(), findings }).into();
    for (name, is_active, in_feed) in [
        ("searches find active alerts", true, false),
        ("searches return no cancelled alert", false, false),
        ("the feed delivers active alerts", true, true),
        ("the feed removes cancelled alerts", false, true),
    ] {
        let Some(sightings) = &recording.sightings else {
            safety.unknown.push(name);
            continue;
        };
        let of_kind = sightings.iter().filter(|seen| seen.is_active == is_active && seen.node.is_none() == in_feed);
        let findings = check_sightings(of_kind, &restores);
        safety.checks.push(Check { name, verdict: findings.verdict(), findings });
    }
    if recording.scenario.load.list_during_cut {
        let findings = check_listings(&recording.listings);
        safety.checks.push(Check {
            name: "a port reports the alerts it missed",
            verdict: findings.verdict(),
            findings,
        });
    }
    safety
}

fn check_listings(listings: &[Listing]) -> Findings {
    let mut findings = Findings { checked: listings.len() as u64, ..Findings::default() };
    for Listing { alert, search_id, searched_us, has_finding } in listings {
        match has_finding {
            Some(true) => {}
            Some(false) => {
                let what = format!("no finding says that the search {search_id} missed the alert {alert}");
                findings.violation("second check", *searched_us, what);
            }
            None => findings.inconclusive.push(format!("the finding about the alert {alert} was not awaited")),
        }
    }
    findings
}

fn safe_until_us(restore: &Injection) -> u64 {
    restore.started_us.saturating_sub(RESTORE_LOSS_US_MAX)
}

/// A restore between the write and the sighting may have undone the write.
fn check_sightings<'a>(sightings: impl Iterator<Item = &'a Sighting>, restores: &[&Injection]) -> Findings {
    let mut findings = Findings::default();
    for seen in sightings {
        if restores.iter().any(|restore| {
            seen.seen_us >= restore.started_us
                && (safe_until_us(restore)..restore.injected_us).contains(&seen.written_us)
        }) {
            continue;
        }
        findings.checked += 1;
        let (alert, place) =
            (&seen.alert, seen.node.map_or_else(|| "the feed".to_owned(), |node| format!("node {node}")));
        match (seen.is_active, seen.found) {
            (true, false) => {
                findings.violation("missed hit", seen.seen_us, format!("{place} missed the active alert {alert}"))
            }
            (false, true) => {
                findings.violation("cancellation", seen.seen_us, format!("{place} served the cancelled alert {alert}"))
            }
            _ => {}
        }
    }
    findings
}

/// Compares each acknowledged write with the oldest version that any node returned in the final reads.
fn check_durability(recording: &Recording, restores: &[&Injection], safety: &mut Safety) -> Findings {
    let operations = &recording.history.operations;
    let mut oldest: BTreeMap<&str, &Operation> = BTreeMap::new();
    for read in operations.iter().filter(|one| one.is_answered_read() && one.called_us >= recording.final_reads_from_us)
    {
        let known = oldest.entry(&read.alert).or_insert(read);
        if read.version() < known.version() {
            *known = read;
        }
    }
    let (mut findings, mut unread) = (Findings::default(), 0);
    for write in operations.iter().filter(|operation| operation.is_acknowledged()) {
        safety.writes_acknowledged += 1;
        let Some(read) = oldest.get(write.alert.as_str()) else {
            unread += 1;
            continue;
        };
        findings.checked += 1;
        let [written, found] = [write, read].map(|operation| operation.version().unwrap_or(0));
        if written <= found {
            continue;
        }
        let returned_us = write.returned_us.unwrap_or(0);
        if let Some(restore) =
            restores.iter().find(|it| returned_us >= safe_until_us(it) && write.called_us < it.injected_us)
        {
            let lost_ms = restore.started_us.saturating_sub(returned_us) as f64 / 1e3;
            safety.restore_lost_ms = safety.restore_lost_ms.map(|longest| longest.max(lost_ms));
            safety.writes_lost_to_restore += 1;
        } else {
            safety.writes_lost += 1;
            let (alert, node) = (&write.alert, read.node.unwrap_or(0));
            let what =
                format!("alert {alert}: version {written} was acknowledged, but node {node} has version {found}");
            findings.violation("lost write", write.called_us, what);
        }
    }
    safety.writes_unknown = unread;
    if unread > 0 {
        findings.inconclusive.push(format!("{unread} acknowledged writes were not read back"));
    }
    findings
}

/// A restore rolls alerts back by design. So an alert that is older than a restore keeps its history only up to the
/// disaster.
fn until_restores(history: &History, restores: &[&Injection]) -> History {
    let mut created_us: BTreeMap<&str, u64> = BTreeMap::new();
    for operation in &history.operations {
        let first = created_us.entry(&operation.alert).or_insert(operation.called_us);
        *first = operation.called_us.min(*first);
    }
    let keep = |operation: &Operation| {
        let restore = restores.iter().find(|restore| created_us[operation.alert.as_str()] < restore.injected_us);
        let Some(end_us) = restore.map(|restore| restore.started_us) else { return Some(operation.clone()) };
        if operation.returned_us.is_some_and(|returned_us| returned_us < end_us) {
            return Some(operation.clone());
        }
        let was_in_flight = operation.called_us < end_us && matches!(operation.call, Call::Write { .. });
        was_in_flight.then(|| Operation { returned_us: None, outcome: Outcome::Unknown, ..operation.clone() })
    };
    History { operations: history.operations.iter().filter_map(keep).collect() }
}

fn check_read_levels(history: &History) -> Findings {
    let mut findings = check_levels(history, CLOCK_ERROR_US);
    check_values(history, &mut findings);
    let is_bounded = |read: &Operation| matches!(read.call, Call::Read { level: alert_history::Level::Bounded { .. } });
    if !history.operations.iter().any(is_bounded) {
        findings.inconclusive.push("no bounded read was answered".to_owned());
    }
    findings
}

/// A read at any level returns a value that a write gave to that version, or may have given.
fn check_values(history: &History, findings: &mut Findings) {
    let mut written = BTreeMap::new();
    for write in &history.operations {
        if let Call::Write { change: Change::Set(value), .. } = write.call {
            written.entry((&write.alert, value)).or_insert_with(Vec::new).push(write.outcome);
        }
    }
    for read in &history.operations {
        let Outcome::Found { version: version @ 1.., value, .. } = read.outcome else { continue };
        let outcomes = written.get(&(&read.alert, value)).map_or(&[][..], Vec::as_slice);
        if !outcomes.contains(&Outcome::Written { version }) && !outcomes.contains(&Outcome::Unknown) {
            let what = format!(
                "alert {}: version {version} was read with the value {value}, which no write gave it",
                read.alert
            );
            findings.violation("invented value", read.called_us, what);
        }
    }
}

/// Two statuses with the same epoch and applied index must have the same state hash.
fn check_state_hashes(recording: &Recording) -> Findings {
    let (mut findings, mut first_seen) = (Findings::default(), BTreeMap::new());
    for (poll, status) in recording.statuses().filter(|(_, status)| status.ready) {
        let position = (status.epoch, status.applied_index);
        let (node, hash) = *first_seen.entry(position).or_insert((poll.node, &status.state_hash));
        findings.checked += u64::from(node != poll.node);
        if *hash != status.state_hash {
            let what = format!("nodes {node} and {} have different states at log index {}", poll.node, position.1);
            findings.violation("equal state", poll.returned_us, what);
        }
    }
    findings
}

fn check_leaks(recording: &Recording) -> Findings {
    let is_search = |call: &&CallRecord| call.service == Service::Search;
    let checked = recording.calls.iter().filter(is_search).filter(|call| call.error.is_none()).count() as u64;
    let mut findings = Findings { checked, ..Findings::default() };
    if recording.leaks > 0 {
        let what = format!("{} searches returned a draft of the drill", recording.leaks);
        findings.violation("visibility", recording.measured_until_us, what);
    }
    findings
}

//! Verdicts on a made-up recording with planted anomalies.

use alert_history::{Call, Change, Expects, Level, Operation, Outcome};

use super::*;
use crate::{
    plan::Topology,
    recording::{CallRecord, Injection, Listing, Poll, Service, Sighting, Status, SurgeRecord, Tally},
    scenario::{Fault, Kind, Shape, Target},
};

const SECOND: u64 = 1_000_000;

fn operation(called_us: u64, call: Call, outcome: Outcome) -> Operation {
    let returned_us = Some(called_us + 1000);
    Operation { client: 1, called_us, returned_us, node: Some(2), alert: "a".into(), call, outcome }
}

fn read(called_us: u64, level: Level, version: u64) -> Operation {
    operation(called_us, Call::Read { level }, Outcome::Found { version, value: version, staleness_us: None })
}

/// Ten seconds. The leader, node 1, is down from second 3 to 7, and node 2 leads from second 4. Calls fail in between.
/// One alert is written at seconds 1, 2 and 5.
fn leader_killed() -> Recording {
    let members = Topology::of_shape(&Shape::default()).members;
    let mut recording = Recording {
        faults: vec![Injection {
            fault: Fault::new(Kind::Kill, Target::Leader, 3.0, 3.0),
            targets: members[..1].to_vec(),
            started_us: 3 * SECOND,
            injected_us: 3 * SECOND,
            healing_us: 6 * SECOND,
            recovered_us: Some(7 * SECOND),
            rejected: 0,
            affected_bytes: 0,
            failed: false,
            surge: None,
        }],
        members,
        sites: vec!["lon".into()],
        measured_until_us: 10 * SECOND,
        final_reads_from_us: 10 * SECOND,
        ..Recording::default()
    };
    (recording.scenario.load.writes_per_s, recording.scenario.load.searches_per_s) = (10, 10);
    for tenth in 0..100 {
        let (called_us, returned_us) = (tenth * SECOND / 10, tenth * SECOND / 10 + 1000);
        let term = if tenth < 40 { 1 } else { 2 };
        for node in 1..=3 {
            let status = Status { ready: true, leads: node == term, term, applied_index: tenth, ..Status::default() };
            let status = (node != 1 || !(30..70).contains(&tenth)).then_some(status);
            recording.polls.push(Poll { node, called_us, returned_us, status });
        }
        for service in [Service::Write, Service::Search] {
            let error = (30..40).contains(&tenth).then(|| "NO_QUORUM".to_owned());
            recording.calls.push(CallRecord {
                service,
                site: 0,
                called_us,
                returned_us,
                error,
                node: None,
                quality: Default::default(),
            });
        }
    }
    for (second, version, expects) in
        [(1, 1, Expects::Absent), (2, 2, Expects::Version(1)), (5, 3, Expects::Version(2))]
    {
        let call = Call::Write { expects, change: Change::Set(version) };
        recording.history.operations.push(operation(second * SECOND, call, Outcome::Written { version }));
    }
    recording.history.operations.push(read(SECOND + 9000, Level::Bounded { bound_us: SECOND }, 1));
    recording.history.operations.push(read(11 * SECOND, Level::Linearizable, 3));
    recording
}

#[track_caller]
fn assert_verdict(expected: Verdict, reason: &str, plant: impl FnOnce(&mut Recording)) -> Report {
    let mut recording = leader_killed();
    plant(&mut recording);
    let report = judge(&recording);
    assert_eq!(report.verdict, expected, "{:?}", report.reasons);
    assert!(report.reasons[0].contains(reason), "{:?}", report.reasons);
    report
}

fn roll_back_to(recording: &mut Recording, version: u64) {
    recording.history.operations.push(read(12 * SECOND, Level::Linearizable, version));
}

#[test]
fn a_clean_failover_holds_and_is_measured() {
    let report = judge(&leader_killed());
    assert_eq!((report.verdict, &report.reasons), (Verdict::Held, &Vec::new()));
    let fault = &report.faults[0];
    assert_eq!((fault.detect_ms, fault.new_leader_ms, fault.recover_ms), (Some(1001.0), Some(1001.0), Some(1000.0)));
    assert_eq!(report.leaders.iter().map(|leader| leader.node).collect::<Vec<_>>(), [1, 2]);
    let writes = &report.services[0];
    assert_eq!((writes.total.availability_percent, writes.longest_gap_ms), (Some(90.0), 1100.0));
    assert_eq!(writes.errors["NO_QUORUM"], 10);
}

#[test]
fn a_lost_write_is_a_violation_even_in_an_aborted_drill() {
    let report =
        assert_verdict(Verdict::Violated, "version 2 was acknowledged, but node 2 has version 1", |recording| {
            roll_back_to(recording, 1);
            recording.aborted = Some("interrupted".into());
        });
    assert_eq!(report.safety.writes_lost, 2);
}

#[test]
fn a_stale_read_is_a_violation() {
    for (level, reason) in [(Level::Linearizable, "linearizable"), (Level::Bounded { bound_us: SECOND }, "bounded")] {
        assert_verdict(Verdict::Violated, reason, |it| it.history.operations.push(read(8 * SECOND, level, 2)));
    }
}

#[test]
fn diverged_states_and_visible_drill_alerts_are_violations() {
    assert_verdict(Verdict::Violated, "different states", |it| {
        it.polls[1].status.as_mut().unwrap().state_hash = "x".into()
    });
    assert_verdict(Verdict::Violated, "returned a draft", |it| it.leaks = 1);
}

#[test]
fn a_missed_objective_or_recovery_is_a_violation() {
    assert_verdict(Verdict::Violated, "measured 1100", |it| it.scenario.objectives.write_gap_max_ms = Some(1000));
    assert_verdict(Verdict::Violated, "measured 90", |it| {
        it.scenario.objectives.search_availability_min_percent = Some(91.0)
    });
    assert_verdict(Verdict::Violated, "measured 1000", |it| it.scenario.objectives.search_p99_max_ms = Some(500));
    assert_verdict(Verdict::Violated, "leader_changes_max", |it| it.scenario.objectives.leader_changes_max = Some(0));
    assert_verdict(Verdict::Violated, "no recovery", |it| it.not_recovered = Some("node 1 is not ready".into()));
}

#[test]
fn an_objective_missed_through_the_drills_own_failure_is_inconclusive() {
    assert_verdict(Verdict::Inconclusive, "it sent 50 % of the load", |recording| {
        recording.scenario.objectives.write_gap_max_ms = Some(1000);
        recording.scenario.load.searches_per_s = 30;
    });
    assert_verdict(Verdict::Inconclusive, "no recovery", |recording| {
        recording.not_recovered = Some("node 1 does not answer".into());
        recording.faults[0].failed = true;
    });
}

#[test]
fn an_outage_is_a_violation_whatever_became_of_the_fault() {
    assert_verdict(Verdict::Violated, "search_gap_max_ms", |recording| {
        recording.scenario.objectives.search_gap_max_ms = Some(1000);
        recording
            .calls
            .iter_mut()
            .filter(|call| call.called_us > 2 * SECOND)
            .for_each(|call| call.error = Some("NO_QUORUM".into()));
        (recording.faults[0].targets, recording.faults[0].failed) = (recording.members[2..].to_vec(), true);
    });
}

#[test]
fn a_fault_of_any_kind_without_effect_is_inconclusive() {
    for kind in <Kind as clap::ValueEnum>::value_variants() {
        assert_verdict(Verdict::Inconclusive, "did not take effect", |recording| {
            recording.scenario.objectives.write_gap_max_ms = Some(1000);
            recording.faults[0].targets = recording.members[2..].to_vec();
            recording.faults[0].fault = Fault { kind: *kind, delay_ms: Some(50), ..recording.faults[0].fault.clone() };
        });
    }
}

#[test]
fn a_killed_node_must_be_silent_until_healing() {
    assert_verdict(Verdict::Inconclusive, "never stayed down", |it| it.faults[0].healing_us = 9 * SECOND);
    assert_verdict(Verdict::Inconclusive, "never stayed down", |recording| {
        recording.polls.iter_mut().for_each(|poll| _ = poll.status.get_or_insert_default());
    });
}

#[test]
fn overlapping_faults_recover_from_the_last_healing() {
    let mut recording = leader_killed();
    recording.faults.push(Injection { healing_us: 4 * SECOND, ..recording.faults[0].clone() });
    assert!(judge(&recording).faults.iter().all(|fault| fault.recover_ms == Some(1000.0)));
}

#[test]
fn missing_evidence_is_inconclusive() {
    assert_verdict(Verdict::Inconclusive, "no bounded read", |it| drop(it.history.operations.remove(3)));
    assert_verdict(Verdict::Inconclusive, "equal state on all nodes", |recording| {
        let statuses = recording.polls.iter_mut().filter_map(|poll| Some((poll.node, poll.status.as_mut()?)));
        statuses.for_each(|(node, status)| status.applied_index += 1000 * node);
    });
    assert_verdict(Verdict::Inconclusive, "3 acknowledged writes were not read back", |it| {
        drop(it.history.operations.pop())
    });
    assert_verdict(Verdict::Inconclusive, "no fault was injected", |it| it.faults.clear());
    assert_eq!(judge(&Recording::default()).verdict, Verdict::Inconclusive);
}

#[test]
fn a_watch_finds_the_fault_by_itself() {
    let report = judge(&Recording { watched: true, faults: Vec::new(), ..leader_killed() });
    assert_eq!(report.verdict, Verdict::Held);
    assert_eq!(report.faults.iter().map(|it| (it.nodes[0], it.started_us)).collect::<Vec<_>>(), [(1, 3 * SECOND)]);
    assert_verdict(Verdict::Inconclusive, "no fault was observed", |recording| {
        recording.watched = true;
        recording.polls.truncate(60);
    });
}

#[test]
fn a_restore_may_lose_only_the_last_five_seconds() {
    let restored_to = |version| {
        let mut recording = leader_killed();
        (recording.faults[0].fault.kind, recording.faults[0].injected_us) = (Kind::Restore, 8 * SECOND);
        (recording.faults[0].started_us, recording.faults[0].healing_us) = (8 * SECOND, 8 * SECOND);
        recording.faults[0].recovered_us = Some(10 * SECOND);
        let after = recording.polls.iter_mut().filter(|poll| poll.called_us > 8 * SECOND);
        after.filter_map(|poll| poll.status.as_mut()).for_each(|status| status.epoch = 1);
        recording.history.operations.push(read(SECOND + 5000, Level::Linearizable, 1));
        roll_back_to(&mut recording, version);
        let report = judge(&recording);
        assert_eq!(report.safety.restore_lost_ms.map(|ms| (ms / 1e3).round()), Some(3.0));
        (report.verdict, report.safety.writes_lost, report.safety.writes_lost_to_restore)
    };
    assert_eq!(restored_to(2), (Verdict::Held, 0, 1));
    assert_eq!(restored_to(1), (Verdict::Violated, 1, 1));
}

#[test]
fn a_long_outage_is_violated_without_any_objective_and_is_stated() {
    let report = assert_verdict(Verdict::Violated, "write_gap_max_ms is 10000", |recording| {
        let last = recording.calls[0].clone();
        let failed = (100..350)
            .flat_map(|tenth| [Service::Write, Service::Search].map(|service| (service, tenth * SECOND / 10)));
        recording.calls.extend(failed.map(|(service, called_us)| CallRecord {
            service,
            called_us,
            error: Some("CONNECTION".into()),
            ..last.clone()
        }));
        recording.measured_until_us = 35 * SECOND;
    });
    assert!(crate::report::text(&report).contains("Longest outage at any site: writes 25.10 s, searches 25.10 s."));
}

#[test]
fn a_missed_hit_a_served_cancelled_alert_and_an_invented_value_are_violations() {
    for (node, is_active, reason) in [
        (Some(2), true, "node 2 missed the active alert"),
        (Some(3), false, "node 3 served the cancelled alert"),
        (None, true, "the feed missed the active alert"),
        (None, false, "the feed served the cancelled alert"),
    ] {
        let seen =
            Sighting { alert: "b".into(), is_active, written_us: 0, seen_us: 2 * SECOND, node, found: !is_active };
        assert_verdict(Verdict::Violated, reason, |recording| recording.sightings = Some(vec![seen]));
    }
    for value in [2, 99] {
        assert_verdict(Verdict::Violated, "which no write gave it", |recording| {
            recording.history.operations[3].outcome = Outcome::Found { version: 1, value, staleness_us: None };
        });
    }
}

#[test]
fn what_was_not_checked_is_unknown() {
    assert_verdict(Verdict::Inconclusive, "searches find active alerts", |it| it.sightings = Some(Vec::new()));
    let report = assert_verdict(Verdict::Inconclusive, "not read back", |it| it.final_reads_from_us = 99 * SECOND);
    let text = crate::report::text(&report);
    assert!(text.contains("writes lost: unknown; 3 of 3") && text.contains("only drafts: searches find"), "{text}");
}

#[test]
fn a_majority_that_is_only_slow_keeps_the_default_objectives() {
    for (kind, has_default) in [(Kind::SlowDisk, true), (Kind::Kill, false)] {
        let mut recording = leader_killed();
        recording.scenario.loses_quorum = true;
        recording.scenario.faults = vec![Fault { kind, ..recording.faults[0].fault.clone() }];
        let objectives = judge(&recording).objectives;
        assert_eq!(objectives.iter().any(|objective| objective.name == "search_gap_max_ms"), has_default);
    }
}

#[test]
fn searches_that_stay_on_one_node_miss_the_spread() {
    let spread = |recording: &mut Recording, nodes: u32| {
        recording.scenario.objectives.search_share_max_percent = Some(75);
        let searches = recording.calls.iter_mut().filter(|it| it.service == Service::Search);
        searches.zip(0..).for_each(|(call, number)| call.node = Some(format!("node{}", number % nodes)));
    };
    assert_verdict(Verdict::Violated, "is 75, but the drill measured 100", |recording| spread(recording, 1));
    let mut recording = leader_killed();
    spread(&mut recording, 2);
    assert_eq!(judge(&recording).verdict, Verdict::Held);
}

/// Adds a surge of 400 searches a second for 2 s, against a usual rate of 100. Both objectives hold.
fn add_surge(recording: &mut Recording) -> &mut SurgeRecord {
    let objectives = &mut recording.scenario.objectives;
    (objectives.surge_answers_min_percent, objectives.surge_dated_p99_max_ms) = (Some(80.0), Some(500));
    let usual = Tally { duration_us: 3 * SECOND, sent: 300, answered: 300, ..Tally::default() };
    let undated =
        Tally { duration_us: 2 * SECOND, sent: 800, answered: 180, failed: 600, refused: 590, attempts_of_failed: 900 };
    recording.faults.push(Injection {
        fault: Fault::new(Kind::Surge, Target::All, 3.0, 2.0),
        targets: Vec::new(),
        ..recording.faults[0].clone()
    });
    let surge = SurgeRecord { usual, undated, dated_us: vec![20_000; 50], dated_errors: Vec::new() };
    recording.faults.last_mut().unwrap().surge.insert(surge)
}

#[test]
fn a_surge_is_measured_against_its_usual_rate() {
    let mut recording = leader_killed();
    add_surge(&mut recording);
    let report = judge(&recording);
    assert_eq!(report.verdict, Verdict::Held, "{:?}", report.reasons);
    let text = Vec::from_iter(crate::report::text(&report).split_whitespace().map(str::to_owned)).join(" ");
    assert!(text.contains("3.0 s 100/s 400/s 90/s 90 % 1.50 0 of 50 20 ms"), "{text}");
}

#[test]
fn the_worst_surge_counts_even_if_nothing_was_refused() {
    assert_verdict(Verdict::Violated, "surge_answers_min_percent is 80, but the drill measured 7.00", |recording| {
        add_surge(recording);
        let collapsed = &mut add_surge(recording).undated;
        (collapsed.answered, collapsed.refused) = (14, 0);
    });
    assert_verdict(Verdict::Violated, "surge_dated_p99_max_ms is 500, but the drill measured 700", |recording| {
        add_surge(recording).dated_errors.push("OVERLOADED".into());
        add_surge(recording);
    });
}

#[test]
fn a_surge_that_overloads_nothing_is_inconclusive() {
    assert_verdict(Verdict::Inconclusive, "did not take effect: only 10 of 800", |recording| {
        let undated = &mut add_surge(recording).undated;
        (undated.answered, undated.failed, undated.refused) = (790, 10, 10);
    });
    assert_verdict(Verdict::Inconclusive, "surge_answers_min_percent could not be measured", |recording| {
        recording.scenario.objectives.surge_answers_min_percent = Some(80.0);
    });
}

#[test]
fn a_person_who_was_listed_during_a_cut_needs_a_finding() {
    let listed = |has_finding| {
        move |recording: &mut Recording| {
            recording.scenario.load.list_during_cut = true;
            recording.listings =
                vec![Listing { alert: "p".into(), search_id: "s".into(), searched_us: 0, has_finding }];
        }
    };
    assert_verdict(Verdict::Violated, "no finding says that the search s missed the alert p", listed(Some(false)));
    assert_verdict(Verdict::Inconclusive, "was not awaited", listed(None));
    assert_verdict(Verdict::Inconclusive, "nothing to check", |it| it.scenario.load.list_during_cut = true);
}

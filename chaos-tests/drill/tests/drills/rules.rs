//! The shipped alert rules and dashboard on the metrics of real nodes.

use std::{fs, process::Command};

use alert_drill::recording::Recording;
use alert_harness::process::not_run;
use serde_json::Value;

use crate::program::{HELD, Running, Workspace, scenario};

/// A search that its client saw take less was neither slow nor retried on a stale node.
const PROMPT_US: u64 = 500_000;

#[tokio::test]
async fn a_healthy_cluster_pages_nobody_and_each_outage_pages_once() {
    if Command::new("promtool").arg("--version").output().is_err() {
        return not_run("the alert rules on a drill's metrics", "promtool is not installed");
    }
    let workspace = Workspace::new();
    let mut text = scenario("loses_quorum = true", &[]);
    for (target, at_s) in [("site:edi", 4), ("all", 11)] {
        text += &format!("[[faults]]\nkind = 'kill'\ntarget = '{target}'\nat_s = {at_s}\nfor_s = 6\n");
    }
    workspace.write("outages.toml", &text);
    let output = workspace.run("run outages.toml --out out", HELD, "an extended replay is a projection").await;
    let (report, recording) = (workspace.report(), Recording::load(&workspace.path("out")).unwrap());
    // On a machine that stalls, searches do fail or slow down.
    let calls = recording.calls.iter().filter(|call| call.called_us < recording.faults[0].healing_us);
    let has_stalled = calls.filter(|call| call.node.is_some()).any(|it| it.returned_us - it.called_us > PROMPT_US);
    let pages = |name: &str| {
        let replays = report["rules"]["replays"].as_array().unwrap();
        let replay = replays.iter().find(|it| it["name"].as_str().unwrap().starts_with(name)).expect(&output);
        let pages = replay["pages"].as_array().unwrap().iter();
        let pages = pages.map(|page| format!("{} {}", page["alerts"], page["rule"].as_str().unwrap()));
        Vec::from_iter(pages.filter(|page| !(has_stalled && page.contains("Searches"))))
    };
    assert_eq!(pages("healthy"), [""; 0], "{output}");
    assert_eq!(pages("kill site:edi"), ["1 AlertStoreSiteDown"], "{output}");
    assert_eq!(pages("kill all"), ["1 AlertStoreNoLeader"], "{output}");
    let page = fs::read_to_string(workspace.path("out/report.html")).unwrap();
    assert!([output, page].iter().all(|it| it.contains("AlertStoreSiteDown after 300 s")));
    check_dashboard(&recording);

    let mut without_promtool = workspace.command("check out");
    without_promtool.env("PATH", workspace.path("tmp"));
    Running::start(without_promtool).ends(HELD, "The alert rules were not checked: promtool is not on the PATH").await;
    assert_eq!(workspace.report()["rules"]["checked"], false);
}

/// Every query has a result while a site is dead, and the first panel does not show that site as working.
fn check_dashboard(recording: &Recording) {
    let dashboard: Value =
        serde_json::from_str(include_str!("../../../../cluster-config/deploy/grafana-dashboard.json")).unwrap();
    let mut queries = Vec::new();
    for panel in dashboard["panels"].as_array().unwrap() {
        for target in panel["targets"].as_array().into_iter().flatten() {
            let query = target["expr"].as_str().unwrap().replace("$__rate_interval", "2m");
            queries.push((panel["title"].as_str().unwrap(), format!("max by (member_site) ({query})")));
        }
    }
    let (titles, queries): (Vec<_>, Vec<_>) = queries.into_iter().unzip();
    let fault = &recording.faults[0];
    let input = recording.metrics.as_ref().unwrap().extended(fault.injected_us..fault.healing_us).unwrap();
    let results = input.query(&queries).unwrap();
    for (title, result) in titles.iter().zip(&results) {
        // Their series appear with the first rejection.
        let may_be_empty = ["Rejected calls", "Admission rejections"].contains(title);
        assert!(!result.is_empty() || may_be_empty, "the panel '{title}' is empty");
    }
    let is_seen = Vec::from_iter(results[0].iter().map(|(labels, state)| (&*labels["member_site"], *state > 0.0)));
    assert_eq!(is_seen, [("edi", false), ("lon", true), ("man", true)], "{:?}", results[0]);
}

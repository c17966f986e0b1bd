//! Drills on a cluster that the program starts.

use std::{
    fs,
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
    process::Command,
};

use alert_drill::recording::{Quality, Recording};
use alert_harness::process::{LoopDisk, not_run};
use alert_history::{Call, Change, Level, Operation, Outcome};

use crate::program::{HELD, Running, VIOLATED, Workspace, is_paused, scenario};

#[tokio::test]
async fn a_leader_kill_holds_and_the_same_history_with_planted_anomalies_does_not() {
    let workspace = Workspace::new();
    workspace.write("kill.toml", &scenario("", &[("kill", "leader", 4)]));
    workspace.run("run kill.toml --out out", HELD, "Verdict: held\nReport: out/report.html").await;
    let report = workspace.report();
    assert_eq!(report["safety"]["writes_lost"], 0);
    assert_eq!(report["faults"][0]["took_effect"], true);
    assert_eq!(report["repeat"], "alert-chaos run kill.toml");
    workspace.run("check out", HELD, "Verdict: held").await;
    assert_eq!(workspace.report(), report, "a saved drill gives the same report");
    let recording = Recording::load(&workspace.path("out")).unwrap();
    assert!(recording.incomplete.is_empty(), "a failover leaves no search incomplete: {:?}", recording.incomplete);
    open_in_a_browser(&workspace).await;

    // The newest acknowledged write of an alert that was written more than once, and the value before it.
    let writes = || recording.history.operations.iter().filter(|operation| operation.is_acknowledged());
    let newest = writes().max_by_key(|write| write.version()).unwrap();
    let version = newest.version().unwrap() - 1;
    let before = writes().find(|write| write.alert == newest.alert && write.version() == Some(version)).unwrap();
    let Call::Write { change: Change::Set(value), .. } = before.call else { panic!("{before:?}") };
    let with_old_read_at = |called_us| {
        let mut planted = recording.clone();
        planted.history.operations.push(Operation {
            called_us,
            returned_us: Some(called_us + 1),
            call: Call::Read { level: Level::Linearizable },
            outcome: Outcome::Found { version, value, staleness_us: None },
            ..newest.clone()
        });
        planted.save(&workspace.path("out")).unwrap();
    };

    // A stale read: just after the acknowledgement, a node returns the old version.
    with_old_read_at(newest.returned_us.unwrap() + 1);
    workspace.run("check out", VIOLATED, "Verdict: violated\n  - linearizable at").await;
    assert_eq!(workspace.report()["safety"]["writes_lost"], 0);
    // A lost write: a node still has the old version at the end.
    with_old_read_at(recording.final_reads_from_us);
    workspace.run("check out", VIOLATED, "Verdict: violated\n  - lost write at").await;
    assert_eq!(workspace.report()["safety"]["writes_lost"], 1);
}

/// Opens a copy of the page, away from all other files, and checks the document that Chromium built.
async fn open_in_a_browser(workspace: &Workspace) {
    let page = fs::read_to_string(workspace.path("out/report.html")).unwrap();
    for reference in ["<script", "<link", "src=", "href=", "url(", "@import"] {
        assert!(!page.contains(reference), "the page is not self-contained: {reference}");
    }
    if !Command::new("chromium").arg("--version").output().is_ok_and(|output| output.status.success()) {
        return not_run("the drill report in a browser", "chromium is not installed");
    }
    workspace.write("alone.html", &page);
    let mut chromium = Command::new("chromium");
    chromium.args(["--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-sync", "--dump-dom"]);
    chromium.args(["--disable-background-networking", "--disable-component-update", "--disable-dev-shm-usage"]);
    // Log lines would be mixed into the document.
    chromium.args(["--log-level=3", "--host-resolver-rules=MAP * ~NOTFOUND"]);
    // Chromium refuses to start its sandbox as root.
    chromium.args((fs::metadata("/proc/self").unwrap().uid() == 0).then_some("--no-sandbox"));
    chromium.arg(format!("--user-data-dir={}", workspace.path("browser").display()));
    chromium.arg(format!("file://{}", workspace.path("alone.html").display()));
    let document = Running::start(chromium).ends(0, r#"<span id="verdict" class="held">held</span>"#).await;
    for text in [
        "Faults and leaders",
        "<title>kill leader</title></rect>",
        "<title>leader, term ",
        "Write availability",
        "Search latency, p99",
        "Acknowledged writes lost: 0 of",
        r#"<td class="held">"#,
        "<pre>alert-chaos run kill.toml</pre>",
    ] {
        assert!(document.contains(text), "'{text}' is not in:\n{document}");
    }
    // Seven plots, with a line for each site or node. The browser closes each path, so it parsed them as SVG.
    assert_eq!(document.matches(r#"<path class="series""#).count(), 21);
    assert!(document.contains(r#""></path><text"#) && !document.contains(r#"d="""#) && !document.contains("NaN"));
}

#[tokio::test]
async fn distant_sites_survive_a_partition_and_a_restore() {
    let workspace = Workspace::new();
    let head = "loses_quorum = true\n[cluster]\nround_trip_ms = 40";
    workspace.write("sites.toml", &scenario(head, &[("isolate", "leader-site", 4), ("restore", "all", 2)]));
    workspace.run("run sites.toml --out out", HELD, "every target gave way to a new epoch").await;
    let recording = Recording::load(&workspace.path("out")).unwrap();
    assert_eq!(recording.members.iter().map(|member| member.id).collect::<Vec<_>>(), [1, 2, 3, 4, 5, 6]);
    // Every write needs a second site. A busy machine only adds to the delay.
    let writes = recording.history.operations.iter().filter(|operation| operation.is_acknowledged());
    let before_restore = writes.filter(|write| write.returned_us < Some(recording.faults[1].started_us));
    let fastest_us = before_restore.map(|write| write.returned_us.unwrap() - write.called_us).min().unwrap();
    assert!(fastest_us >= 40_000, "{fastest_us}");
}

#[tokio::test]
async fn a_port_answers_from_older_data_while_its_link_is_cut_and_then_reports_what_it_missed() {
    let workspace = Workspace::new();
    let text = scenario("[cluster]\nread_replicas = ['dover']", &[("link", "site:dover", 8)]);
    let text = text.replace("[load]", "[load]\naccept_age_s = 1800\nlist_during_cut = true")
        + "to = 'all'\nboth_ways = true\n";
    workspace.write("port.toml", &text);
    workspace.run("run port.toml --out out", HELD, "bytes were delayed or held back").await;
    let recording = Recording::load(&workspace.path("out")).unwrap();
    let at_port = Vec::from_iter(recording.calls.iter().filter(|it| recording.sites[it.site] == "dover"));
    assert!(at_port.iter().all(|it| it.error.is_none() && it.quality >= Quality::Older));
    assert!(at_port.iter().any(|it| it.quality == Quality::Older));
    assert_eq!(Vec::from_iter(recording.listings.iter().map(|it| it.has_finding)), [Some(true)]);
}

#[tokio::test]
async fn two_sites_switch_their_majority_and_recover_from_its_loss() {
    let workspace = Workspace::new();
    let head = "loses_quorum = true\n[cluster]\nsites = ['lon', 'man']\nread_replicas = ['man']";
    for (kind, effect) in [("switch-majority", "became a read replica"), ("site-loss", "gave way to a new epoch")] {
        workspace.write("two.toml", &scenario(head, &[(kind, "site:lon", 3)]));
        workspace.run(&format!("run two.toml --out {kind}"), HELD, effect).await;
    }
}

#[tokio::test]
async fn sigkill_leaves_no_process_mount_or_file() {
    let workspace = Workspace::new();
    let mut faults = vec![("pause", "follower", 600)];
    match LoopDisk::missing() {
        // It is never reached, but it puts every node on a loop device.
        None => faults.push(("disk-full", "leader", 5)),
        Some(reason) => not_run("unmounting a killed drill's disks", &reason),
    }
    workspace.write("pause.toml", &scenario("", &faults));
    let tmp = workspace.path("tmp");
    let mounts = || fs::read_to_string("/proc/mounts").unwrap().matches(tmp.to_str().unwrap()).count();
    let drill = workspace.start("run pause.toml --out out");
    drill.prints("INJECT pause").await;
    drill.until("a paused node", || processes_in(&tmp).iter().any(|process| is_paused(process))).await;
    assert_eq!(mounts(), 3 * (faults.len() - 1));
    drill.signal(libc::SIGKILL);
    let is_clean = || processes_in(&tmp).is_empty() && mounts() == 0 && fs::read_dir(&tmp).unwrap().count() == 0;
    drill.until("no process, mount or file", is_clean).await;
}

/// The `/proc` directories of the processes that have `directory` in their arguments.
fn processes_in(directory: &Path) -> Vec<PathBuf> {
    let uses_it = |process: &PathBuf| {
        fs::read_to_string(process.join("cmdline")).is_ok_and(|line| line.contains(directory.to_str().unwrap()))
    };
    fs::read_dir("/proc").unwrap().flatten().map(|entry| entry.path()).filter(uses_it).collect()
}

//! The verbs that start no cluster, and bad input.

use crate::program::{ABORTED, HELD, INCONCLUSIVE, Running, Workspace, scenario};

#[tokio::test]
async fn a_listed_scenario_can_be_copied_and_planned() {
    let workspace = Workspace::new();
    assert_eq!(
        workspace.run("list", HELD, "leader-killed").await.lines().count(),
        alert_drill::scenario::SHIPPED.len()
    );
    workspace.write("mine.toml", &workspace.run("list rolling-restart", HELD, "[[faults]]").await);
    let plan = workspace.run("plan mine.toml", HELD, "2 of 3 voters left, 2 needed: quorum kept").await;
    assert_eq!(plan.matches("stop node:").count(), 3, "{plan}");
    assert!(!workspace.path("drill-reports").exists());
}

#[tokio::test]
async fn a_fault_that_the_host_cannot_inject_is_not_run_and_not_passed() {
    let workspace = Workspace::new();
    let without_programs = |arguments| {
        let mut command = workspace.command(arguments);
        command.env("PATH", workspace.path("tmp"));
        Running::start(command)
    };
    without_programs("run disk-stall").ends(INCONCLUSIVE, "NOT RUN: cannot inject disk-stall: strace is not").await;
    let doctor = without_programs("doctor").ends(HELD, "disk-stall          no: strace is not installed").await;
    assert!(doctor.contains("kill                yes"), "{doctor}");
}

#[tokio::test]
async fn bad_input_starts_nothing_and_says_why() {
    let workspace = Workspace::new();
    workspace.write("typo.toml", "[load]\nwrites = 5\n");
    workspace.write("all.toml", &scenario("", &[("kill", "all", 5)]));
    for (arguments, expected) in [
        ("run nonsense", "neither a shipped scenario"),
        ("run typo.toml", "invalid scenario typo.toml: TOML parse error at line 2"),
        ("run all.toml", "set loses_quorum = true"),
        ("run leader-killed --round-trip-ms 5000", "round_trip_ms must be from 0 to 400"),
        ("run leader-killed --cluster typo.toml", "invalid cluster file typo.toml"),
        ("soak --faults restore", "a soak cannot repeat the kind restore"),
        ("soak --target all", "loses the quorum"),
        ("check tmp", "recording.json"),
        ("run", "Usage:"),
    ] {
        workspace.run(arguments, ABORTED, expected).await;
    }
    assert!(!workspace.path("drill-reports").exists());
}

//! Programs and nodes report their build, and only an operator raises the feature version.

use std::process::Command;

use alert_core::state::COMMAND_LEVEL;
use alert_harness::process::find;

use crate::{
    desk::{Desk, Form},
    stage::{form_when_serving, three},
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_feature_version_is_held_until_an_operator_finalises_it_with_every_member() {
    let cluster = three().write().unwrap();
    let [holder, absent] = [1, 3].map(|id| cluster.node(id).unwrap());
    holder.set_environment("ALERTD_FIRST_FEATURE_VERSION", "0");
    cluster.start_all().unwrap();
    form_when_serving(&cluster).await;
    holder.wait_for_log("enabled the lowest supported feature version").await.unwrap();
    // Only the floor is enabled without an operator, also by a later leader.
    cluster.client("operator").unwrap().admin().transfer_leader(2).await.unwrap();

    let desk = Desk::new(&cluster);
    let status = desk.run("operator", &["status", "-o", "json"]).json();
    let (version, commit) = (env!("CARGO_PKG_VERSION"), status["nodes"][0]["commit"].as_str().unwrap());
    let printed = Command::new(find("alertd", "alert-node").unwrap()).arg("--version").output().unwrap().stdout;
    assert_eq!(String::from_utf8(printed).unwrap(), format!("alertd {version} ({commit})\n"));
    let in_git = Command::new("git").args(["rev-parse", "HEAD"]).output().is_ok_and(|git| git.status.success());
    assert!(!in_git || commit != "unknown");
    let metric = format!("alertstore_build_info{{version=\"{version}\",commit=\"{commit}\"}} 1");
    assert!(holder.ops("/metrics").await.unwrap().body.contains(&metric));
    desk.run("operator", &["status"]).shows(&[version, commit, &format!("5 of {COMMAND_LEVEL}, held")]);
    crate::probes::until_readyz(&holder, 200, "run 'alertctl cluster finalise-upgrade'").await;

    let finalise = ["cluster", "finalise-upgrade", "--yes"];
    desk.refused("bureau", &finalise, 1, "NOT_PERMITTED");
    absent.kill().unwrap();
    desk.refused("operator", &finalise, 1, "node3 is unreachable");
    absent.start().unwrap();
    absent.wait_ready().await.unwrap();
    desk.done("operator", Form::Table, &finalise).shows(&[&format!("is {COMMAND_LEVEL}; it was 5")]);
    desk.done("operator", Form::Table, &finalise).shows(&["nothing changed"]);
}

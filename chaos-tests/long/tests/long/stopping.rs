//! A node stops when the quorum can spare it, whatever its backup store does.

use std::process::Command;

use alert_harness::process::{HungStore, LocalCluster, find};

use crate::{
    probes::until_metric,
    stage::{LIMIT, three},
};

/// The exit code and the output.
fn may_stop(cluster: &LocalCluster, id: &str) -> (Option<i32>, String) {
    let mut command = Command::new(find("alertctl", "alert-client").unwrap());
    command.env("ALERTCTL_CONFIG", cluster.client_config_path("operator").unwrap());
    let output = command.args(["cluster", "may-stop", id]).output().unwrap();
    (output.status.code(), String::from_utf8(output.stdout).unwrap())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_command_the_gauge_and_a_signal_agree_on_who_may_stop() {
    let cluster = three().environment("ALERTD_WAIT_TO_STOP", "true").start().await.unwrap();
    let [down, needed] = [2, 3].map(|id| cluster.node(id).unwrap());
    until_metric(&needed, "alertstore_may_stop", |value| value == 1.0).await;
    assert!(down.terminate(LIMIT).await.unwrap().success());
    until_metric(&needed, "alertstore_may_stop", |value| value == 0.0).await;
    let (code, said) = may_stop(&cluster, "3");
    assert!(code == Some(1) && said.contains("node2 is not ready"), "{code:?}: {said}");
    assert_eq!([may_stop(&cluster, "2").0, may_stop(&cluster, "9").0], [Some(0), Some(3)]);
    let (stopped, ()) = tokio::join!(needed.terminate(LIMIT), async {
        needed.wait_for_log("waiting to stop").await.unwrap();
        needed.wait_ready().await.unwrap();
        down.start().unwrap();
    });
    assert!(stopped.unwrap().success());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_hung_backup_store_prevents_neither_a_stop_nor_a_start() {
    let cluster = three().nodes(1).write().unwrap();
    let (node, store) = (cluster.node(1).unwrap(), cluster.directory().join("store"));
    let settings = (Some(store.display().to_string()), Some(vec![alert_backup::generate_identity().1]));
    node.configure(|config| (config.backup.store, config.backup.recipients) = settings).unwrap();
    cluster.bring_up().await.unwrap();
    node.wait_for_log("backup stored").await.unwrap();
    // A round that finds no backup due succeeds too. Otherwise the back-off after failures would never reset.
    assert!(node.terminate(LIMIT).await.unwrap().success());
    node.start().unwrap();
    node.wait_ready().await.unwrap();
    until_metric(&node, "alertstore_task_success_age_seconds{task=\"backups\"}", f64::is_finite).await;
    let _hung = HungStore::inject(&store).unwrap();
    assert!(node.terminate(LIMIT).await.unwrap().success());
    assert!(node.log_tail(20).contains("a task did not finish"), "{}", node.log_tail(20));
    node.start().unwrap();
    node.wait_ready().await.unwrap();
}

//! A node stops when the quorum can spare it, whatever its backup store does.

use std::{
    fs,
    process::Command,
    sync::atomic::{AtomicBool, Ordering::Relaxed},
    time::Duration,
};

use alert_client::pb;
use alert_harness::{
    process::{HungStore, LocalCluster, find},
    traffic::create,
};
use alert_synth::plain;
use tokio::time::sleep;

use crate::{
    desk::{Desk, Ran},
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

/// Runs `cluster restart`. Its command leaves a file, for which this function stops the node, and starts it unless
/// it is `broken`. Also returns the ids in their order.
async fn restart_all(desk: &Desk<'_>, options: &[&str], broken: u64) -> (Ran, Vec<u64>) {
    let script = format!("touch {0}; while [ -e {0} ]; do sleep 0.1; done", desk.path("restart-{node}").display());
    let arguments = [&["--yes", "cluster", "restart"], options, &["--", "sh", "-c", &script]].concat();
    let mut command = desk.command("operator", &arguments);
    let (running, mut order) = (tokio::task::spawn_blocking(move || command.output().unwrap()), Vec::new());
    while !running.is_finished() {
        for node in desk.cluster.nodes() {
            let request = desk.path(&format!("restart-node{}", node.id()));
            if request.exists() {
                if node.pid().is_some() {
                    assert!(node.terminate(LIMIT).await.unwrap().success());
                }
                if node.id() != broken {
                    node.start().unwrap();
                }
                order.push(node.id());
                fs::remove_file(request).unwrap();
            }
        }
        sleep(Duration::from_millis(50)).await;
    }
    (Ran::new(&arguments, &running.await.unwrap()), order)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_rolling_restart_fails_no_call_stops_at_a_broken_node_and_resumes() {
    let cluster = three().start().await.unwrap();
    let (desk, bureau, is_over) = (Desk::new(&cluster), cluster.client("bureau").unwrap(), AtomicBool::new(false));
    let calls = async {
        for number in (1..).take_while(|_| !is_over.load(Relaxed)) {
            create(&bureau, plain::person(number, format!("R-{number}"))).await.unwrap();
            bureau.search(pb::SearchRequest::new(pb::Query::document(plain::passport(number)))).await.unwrap();
            sleep(Duration::from_millis(50)).await;
        }
    };
    let restarts = async {
        let (stopped, order) = restart_all(&desk, &["--wait", "20s"], 2).await;
        assert!(stopped.code == 1 && order == [1, 2] && stopped.talk.contains("--from node2"), "{}", stopped.talk);
        assert!(desk.run("operator", &["status"]).data.contains("node2 is in maintenance"));
        let (resumed, order) = restart_all(&desk, &["--from", "node2"], 0).await;
        assert!(resumed.code == 0 && order == [2, 3], "{}", resumed.talk);
        assert!(!desk.run("operator", &["status"]).data.contains("maintenance"));
        is_over.store(true, Relaxed);
    };
    tokio::join!(calls, restarts);
}

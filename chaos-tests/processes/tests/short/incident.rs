//! What an on-call engineer reads: the status, the timeline, the links and the log.

use std::fs;

use crate::{
    desk::{Desk, Form, until_shown},
    stage::three,
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_killed_leader_is_told_by_name_in_the_status_the_timeline_the_links_and_the_log() {
    let cluster = three().data_centres(&["lon", "man", "lon"]).log_filter("info").start().await.unwrap();
    let desk = Desk::new(&cluster);
    let healthy = until_shown(&desk, "operator", "status", "HEALTHY: 3 of 3 nodes are ready. The leader is node").await;
    healthy.shows(&["warning: sites"]);
    until_shown(&desk, "operator", "cluster links", "3 of 3 links work").await;

    let acknowledge = |check| ["cluster", "acknowledge", check, "--reason", "planned", "--yes"];
    desk.refused("operator", &acknowledge("quorum"), 2, "checks that warn: backups, sites");
    desk.done("operator", Form::Table, &acknowledge("sites"));
    desk.done("operator", Form::Table, &acknowledge("backups"));
    until_shown(&desk, "operator", "status", "(planned): backups").await;
    let strict = async || Ok((desk.run("operator", &["status", "--strict"]).code == 0).then_some(()));
    alert_harness::process::wait_until("no warning", crate::stage::LIMIT, strict).await.unwrap();

    let old = cluster.wait_leader().await.unwrap();
    cluster.node(old).unwrap().kill().unwrap();
    let new = cluster.node(cluster.wait_leader().await.unwrap()).unwrap();
    let degraded = format!("DEGRADED: 2 of 3 nodes are ready, and there is no status from node{old}");
    assert_eq!(until_shown(&desk, "operator", "status", &degraded).await.code, 5);
    let events = until_shown(&desk, "operator", "cluster events", &format!("check 'node{old}' fails")).await;
    assert!(events.code == 5 && events.talk.contains(&format!("node{old} is left out")), "{events:?}");
    events.shows(&[&format!("node{} is the leader in term", new.id())]);
    assert_eq!(until_shown(&desk, "operator", "cluster links", "1 of 3 links work").await.code, 5);

    let log = fs::read_to_string(new.log_path()).unwrap();
    assert!(log.contains("alert_node::events: ready: ") && !log.contains(" openraft"), "{log}");
    new.configure(|config| config.log.filter = "info,openraft=info".into()).unwrap();
    new.wait_for_log(" openraft::").await.unwrap();
    new.configure(|config| config.log.filter = "inof".into()).unwrap();
    new.wait_for_log("check 'log filter' warns: the node would not restart: log filter 'inof'").await.unwrap();
    let checks = new.ops("/readyz").await.unwrap().body;
    assert!(!checks.contains("need a restart") && !checks.contains("[FAILED] reload"), "{checks}");
}

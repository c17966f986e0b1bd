//! With `--rejoin`, a node that has lost its data comes back by itself.

use std::fs;

use alert_harness::{
    process::{LocalCluster, NodeProcess, wait_until},
    traffic,
};

use crate::{
    desk::Desk,
    encrypted_backup::files_in,
    probes::until_readyz,
    stage::{LIMIT, SOME, WRITE_EVERY, bureau, three},
};

fn start(cluster: &LocalCluster, node: &NodeProcess) {
    let seeds = cluster.nodes()[..3].iter().map(|node| node.config().unwrap().raft_address()).collect();
    node.configure(|config| config.cluster.initial_members = seeds).unwrap();
    node.set_environment("ALERTD_REJOIN", "true");
    node.start().unwrap();
}

/// Waits until node 1 lists exactly these members, and all are ready.
async fn until_members(cluster: &LocalCluster, expected: &str) {
    wait_until(expected, LIMIT, || async {
        let Ok(status) = cluster.status(1).await else { return Ok(None) };
        let members = Vec::from_iter(status.members.iter().map(|it| format!("{} {}", it.kind, it.node_id)));
        Ok((members.join(", ") == expected).then_some(()))
    })
    .await
    .unwrap();
    cluster.wait_all_ready().await.unwrap();
}

async fn formed() -> LocalCluster {
    let cluster = three().write().unwrap();
    cluster.nodes().iter().for_each(|node| start(&cluster, node));
    until_members(&cluster, "voter 1, voter 2, voter 3").await;
    for node in cluster.nodes() {
        crate::probes::until_metric(&node, "alertstore_feature_version", |version| version >= 4.0).await;
    }
    cluster
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_empty_and_a_damaged_disk_rejoin_under_load_and_a_new_node_becomes_a_replica() {
    let cluster = formed().await;
    let (node, client) = (cluster.node(3).unwrap(), bureau(&cluster));
    let writes = traffic::writes(client.clone(), "rejoin", WRITE_EVERY);
    writes.more(SOME, LIMIT).await.unwrap();
    node.kill().unwrap();
    node.wipe().unwrap();
    node.start().unwrap();
    until_members(&cluster, "voter 1, voter 2, voter 1000003").await;

    let [log, state, audit] = node.directories().unwrap();
    let damage = || {
        node.kill().unwrap();
        fs::write(log.join("log/CURRENT"), "garbage").unwrap();
        node.start().unwrap();
    };
    damage();
    until_members(&cluster, "voter 1, voter 2, voter 2000003").await;
    until_readyz(&node, 200, "[WARNING] set aside").await;
    let aside =
        [&log, &state, &audit].map(|directory| files_in(&directory.join("set-aside")).into_iter().max().unwrap());
    assert_eq!(fs::read(aside[0].join("log/CURRENT")).unwrap(), b"garbage");

    // A disk that fails again waits until the earlier data has expired.
    damage();
    until_readyz(&node, 503, "damaged twice").await;
    aside.iter().rev().for_each(|folder| fs::rename(folder, folder.with_file_name("1000")).unwrap());
    start(&cluster, &cluster.write_node().unwrap());
    until_members(&cluster, "voter 1, voter 2, learner 4, voter 3000003").await;
    assert_eq!(aside.map(|folder| folder.with_file_name("1000").exists()), [false, false, true]);

    let writes = writes.stop().await.unwrap();
    assert_eq!(writes.failed, Vec::<String>::new());
    assert_eq!(traffic::held_by_every_node(&cluster, &client, &writes.acknowledged).await.unwrap().len(), 4);
    Desk::new(&cluster).run("operator", &["status", "-o", "json"]).shows(&["3000003"]);
    Desk::new(&cluster).run("auditor", &["audit", "asked", "--by", "rejoin"]).shows(&["1000003", "3000003"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nothing_is_set_aside_without_a_quorum_or_in_the_directory_of_another_node() {
    let cluster = formed().await;
    let [second, third] = [2, 3].map(|id| cluster.node(id).unwrap());
    [&second, &third].into_iter().for_each(|node| node.kill().unwrap());
    let ([log, state, _], [_, foreign, _]) = (third.directories().unwrap(), second.directories().unwrap());
    third.configure(|config| config.storage.state_directory = foreign).unwrap();
    third.start().unwrap();
    assert_eq!(third.wait_ended(LIMIT).await.unwrap().code(), Some(1));

    fs::remove_dir_all(&state).unwrap();
    third.configure(|config| config.storage.state_directory = state).unwrap();
    third.start().unwrap();
    until_readyz(&third, 503, "[FAILED] rejoin: waiting").await;
    assert!(third.terminate(LIMIT).await.unwrap().success());
    assert!(log.join("log").exists() && !log.join("SUSPECT").exists());
    [&second, &third].into_iter().for_each(|node| node.start().unwrap());
    until_members(&cluster, "voter 1, voter 2, voter 1000003").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_rejoins_with_only_its_audit_log_and_with_corrupt_files() {
    let cluster = formed().await;
    let [second, third] = [2, 3].map(|id| cluster.node(id).unwrap());
    let [log, state, _] = third.directories().unwrap();
    third.kill().unwrap();
    [&log, &state].into_iter().for_each(|directory| fs::remove_dir_all(directory).unwrap());
    third.start().unwrap();
    until_members(&cluster, "voter 1, voter 2, voter 1000003").await;

    third.kill().unwrap();
    fs::write(log.join("audit-history.json"), "garbage").unwrap();
    third.start().unwrap();
    until_members(&cluster, "voter 1, voter 2, voter 2000003").await;

    let tables = || {
        let databases = files_in(&second.directories().unwrap()[1]).into_iter().filter(|it| it.is_dir());
        databases.flat_map(|it| files_in(&it)).filter(|it| it.extension().is_some_and(|it| it == "sst"))
    };
    // Before its first snapshot, a node has no table to damage.
    cluster.client("operator").unwrap().admin().at(second.client_address().unwrap()).trigger_snapshot().await.unwrap();
    wait_until("a table", LIMIT, || async { Ok(tables().next()) }).await.unwrap();
    second.terminate(LIMIT).await.unwrap();
    for table in tables() {
        let mut bytes = fs::read(&table).unwrap();
        bytes[10] ^= 0xff;
        fs::write(table, bytes).unwrap();
    }
    second.start().unwrap();
    until_members(&cluster, "voter 1, voter 1000002, voter 2000003").await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_removed_machine_waits_for_an_operator_and_a_missing_mount_is_no_lost_disk() {
    let cluster = formed().await;
    let (desk, node) = (Desk::new(&cluster), cluster.node(3).unwrap());
    node.terminate(LIMIT).await.unwrap();
    assert_eq!(desk.run("operator", &["cluster", "remove", "3", "--yes"]).code, 0);
    node.wipe().unwrap();
    node.start().unwrap();
    until_readyz(&node, 503, "an operator has removed this node").await;
    assert_eq!(cluster.status(1).await.unwrap().members.len(), 2);
    assert_eq!(desk.run("operator", &["cluster", "add", &node.config().unwrap().raft_address()]).code, 0);
    until_members(&cluster, "voter 1, voter 2, voter 1000003").await;

    node.kill().unwrap();
    node.wipe().unwrap();
    let options = cluster.directory().join("node3.options");
    fs::write(&options, format!("--require-mounts=/proc,{}", desk.path("").display())).unwrap();
    assert!(
        String::from_utf8_lossy(&node.run_verb(&["recover"]).unwrap().stderr).contains("no file system is mounted")
    );
    node.start().unwrap();
    assert_eq!(node.wait_ended(LIMIT).await.unwrap().code(), Some(1));
    assert!(node.directories().unwrap().iter().all(|it| !it.join("identity.json").exists()));
    fs::write(&options, "--require-mounts=/proc").unwrap();
    node.start().unwrap();
    until_members(&cluster, "voter 1, voter 2, voter 2000003").await;
    fs::remove_file(options).unwrap();
    until_readyz(&node, 200, "options file needs a restart").await;

    let new = cluster.write_node().unwrap();
    start(&cluster, &new);
    until_members(&cluster, "voter 1, voter 2, learner 4, voter 2000003").await;
    let replaced =
        desk.run("operator", &["cluster", "replace", "node3", &new.config().unwrap().raft_address(), "--yes"]);
    assert!(replaced.talk.contains("node4 has replaced node3"), "{replaced:?}");
}

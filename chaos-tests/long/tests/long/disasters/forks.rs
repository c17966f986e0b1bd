//! A restore or recovery beside a healthy cluster.

use std::os::unix::fs::chown;

use alert_harness::process::not_run;

use super::*;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restore_at_a_lost_nodes_address_is_refused_and_captures_no_client() {
    let site = Site::new(3).start().await;
    let (lost, backup, running) = (site.node(1), site.path("backup"), site.searcher());
    let cancelled = site.put(1).await;
    site.cluster.wait_same_state().await.unwrap();
    lost.kill().unwrap();
    alertd(&lost, &["backup", "--to", &backup]).shows(&[" 1 alerts"]);
    site.put(2).await;
    site.cancel(&cancelled).await;
    let fork = site.new_node();
    fork.configure(|config| config.listen = lost.config().unwrap().listen).unwrap();
    let (restore, before) = (["restore", "--from", &backup, "--erased-may-come-back"], listing(&fork));
    assert_refused(alertd(&fork, &restore), "stop every node first");
    assert_eq!(listing(&fork), before);

    // The members are down just while the command asks.
    site.cluster.kill_all().unwrap();
    alertd(&fork, &restore).shows(&["alertctl cluster accept-loss"]);
    [2, 3].into_iter().for_each(|id| site.node(id).start().unwrap());
    site.put(3).await;
    fork.start().unwrap();
    until_not_ready(&fork, "still works").await;
    for _ in 0..10 {
        for client in [&running, &site.searcher()] {
            assert!(search(client, 1).await.is_clear() && search(client, 2).await.count() == 1);
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_recovery_of_a_replica_that_the_voters_refuse_stops_no_voter() {
    let site = Site::new(3).start().await;
    let (voters, replica) = (site.cluster.nodes(), site.new_node());
    started(&replica).await;
    site.cluster.join_as_learner(&replica).await.unwrap();
    replica.wait_ready().await.unwrap();
    replica.kill().unwrap();
    site.put(2).await;
    let running = site.searcher();
    let pem = fs::read(replica.config().unwrap().tls.certificate.unwrap()).unwrap();
    let serial = x509_parser::pem::parse_x509_pem(&pem).unwrap().1.parse_x509().unwrap().raw_serial_as_string();
    let deny = |serials: Vec<String>| {
        for voter in &voters {
            voter.configure(|config| config.tls.deny_serials.clone_from(&serials)).unwrap();
            voter.reload().unwrap();
        }
    };
    deny(vec![serial]);
    for voter in &voters {
        voter.wait_for_log("certificates reloaded").await.unwrap();
    }
    let before = listing(&replica);
    assert_refused(alertd(&replica, &["recover", "--yes"]), "a member may be running");
    let ignored: Vec<_> =
        voters.iter().map(|it| format!("--ignore-address={}", it.config().unwrap().raft_address())).collect();
    let forced = ["recover", &ignored[0], &ignored[1], &ignored[2], "--yes"];
    assert_refused(alertd(&replica, &forced[..4]), "pass --yes");
    assert_eq!(listing(&replica), before);

    // The fork cannot reach the voters, so it serves. Clients stay with the quorum.
    alertd(&replica, &forced).shows(&["recovered in epoch"]);
    assert_eq!(site.found_after_start(&replica).await, [0; 0]);
    assert!(!site.verdict_at(&replica, 2).await.is_complete());
    for _ in 0..10 {
        for client in [&running, &site.searcher()] {
            assert_eq!(search(client, 2).await.count(), 1);
        }
    }
    deny(Vec::new());
    until_not_ready(&replica, "still works").await;
    site.put(3).await;
    for voter in &voters {
        assert_eq!(site.verdict_at(voter, 3).await.count(), 1);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_wrong_user_is_refused_before_any_file_is_written() {
    let site = Site::new(1).start().await;
    let (old, new) = (site.node(1), site.new_node());
    old.kill().unwrap();
    let [old_log, new_log] = [&old, &new].map(|node| node.config().unwrap().storage.log_directory);
    fs::create_dir_all(&new_log).unwrap();
    if [old_log.join("identity.json"), new_log].iter().any(|path| chown(path, Some(4242), None).is_err()) {
        return not_run("recovery as the wrong user", "it needs root");
    }
    let before = [listing(&old), listing(&new)];
    assert_refused(alertd(&old, &["recover", "--yes"]), "belongs to user 4242");
    assert_refused(site.restore(&new, &[]), "belongs to user 4242");
    assert_eq!([listing(&old), listing(&new)], before);
}

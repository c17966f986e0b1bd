//! Restores that replay the shipped log.

use super::*;
use crate::{encrypted_backup::erase, stage::ours};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_restore_replays_the_log_across_a_failover_and_warns_until_the_loss_is_accepted() {
    let site = Site::new(3).start_with_store().await;
    let (cancelled, erased, _) = (site.put(1).await, site.put(2).await, site.put(3).await);
    // One of them leads, and one ships.
    for node in site.cluster.nodes() {
        node.kill().unwrap();
        site.shipped().await;
        node.start().unwrap();
        node.wait_ready().await.unwrap();
    }
    site.cancel(&cancelled).await;
    site.shipped().await;
    let before_mistake = now().to_string();
    site.shipped().await;
    site.put(4).await;
    site.shipped().await;
    let with_mistake = files_below(&site.path("store/log"));
    erase(&site.cluster, &erased).await;
    site.shipped().await;
    until("the metric", async || {
        metric(&site.node(1), "alertstore_restore_loss_seconds").await.is_some_and(f64::is_finite)
    })
    .await;
    site.cluster.kill_all().unwrap();

    let node = site.new_node();
    site.restore(&node, &["--signatures", "require"]).shows(&["alertctl cluster accept-loss"]);
    assert_eq!(site.found_after_start(&node).await, [3, 4]);
    let verdict = site.verdict_at(&node, 5).await;
    assert!(!verdict.is_complete() && verdict.to_string().contains("may be lost"), "{verdict}");
    let (desk, address) = (Desk::new(&site.cluster), node.client_address().unwrap());
    assert_eq!(site.operator(&["status", "--node", &address]).shows(&["may be lost"]).code, 5);
    let accept = ["cluster", "accept-loss", "--yes", "--node", &address, "-o", "json"];
    desk.refused("bureau", &accept, 1, "NOT_PERMITTED");
    let receipt = site.operator(&accept).json()["answer"]["receipt"].take();
    desk.run("auditor", &["audit", "receipt", receipt.as_str().unwrap(), "--node", &address]).shows(&["accept-loss"]);
    assert!(site.verdict_at(&node, 5).await.is_clear());

    node.kill().unwrap();
    node.wipe().unwrap();
    site.restore(&node, &["--until", &before_mistake, "--drill"]).shows(&["1 erased again"]);
    assert_eq!(site.found_after_start(&node).await, [3]);

    // The replay ends at a hole, but the erasures beyond it apply.
    node.kill().unwrap();
    node.wipe().unwrap();
    let is_after = |path: &&PathBuf| {
        path.metadata().unwrap().modified().unwrap()
            > std::time::SystemTime::from(before_mistake.parse::<jiff::Timestamp>().unwrap())
    };
    with_mistake.iter().filter(is_after).for_each(|path| fs::write(path, "noise").unwrap());
    assert_eq!(site.operator(&["backup", "verify", &site.path("store")]).shows(&["missing or corrupt"]).code, 1);
    assert_refused(site.restore(&node, &["--drill"]), "has a hole");
    site.restore(&node, &["--drill", "--erased-may-come-back"]).shows(&["1 erased again"]);
    assert_eq!(site.found_after_start(&node).await, [3]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_rehearsal_needs_only_the_store_and_its_key_and_leaves_nothing() {
    let site = Site::new(1).start_with_store().await;
    site.put(1).await;
    site.shipped().await;
    let [store, key, work, other] = ["store", "key", "work", "other-key"].map(|it| site.path(it));
    fs::create_dir(&work).unwrap();
    let rehearse = |key: &str, more: &[&str]| {
        let arguments = [&["rehearse", "--from", &store, "--identity", key, "--work-directory", &work], more].concat();
        let ran = Ran::new(&arguments, &Command::new(site.node(1).program()).args(&arguments).output().unwrap());
        assert_eq!(fs::read_dir(&work).unwrap().count(), 0, "{ran:?}");
        ran
    };
    assert_eq!(rehearse(&key, &[]).shows(&[" 1 alerts", "verified", "NOT CHECKED", " s until"]).code, 0);
    let token_key = site.node(1).config().unwrap().tls.token_key.unwrap().display().to_string();
    assert_eq!(rehearse(&key, &["--token-key", &token_key]).shows(&["signatures  checked"]).code, 0);

    fs::copy(&token_key, &other).unwrap();
    fs::write(&other, "ab".repeat(32)).unwrap();
    assert_refused(rehearse(&key, &["--token-key", &other]), "not signed");
    fs::write(&other, alert_backup::generate_identity().0).unwrap();
    assert_eq!(rehearse(&other, &[]).code, 1);
    let pieces = alert_harness::audit_log::files(site.path("store/pieces").as_ref(), "age").unwrap();
    fs::write(pieces.iter().max_by_key(|it| it.metadata().unwrap().len()).unwrap(), "noise").unwrap();
    assert_eq!(rehearse(&key, &[]).code, 1);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_drill_writes_nothing_and_a_second_history_must_be_chosen() {
    let site = Site::new(1).start_with_store().await;
    let (real, copy, last) = (site.node(1), site.new_node(), site.new_node());
    site.give_store(&copy);
    site.put(1).await;
    site.shipped().await;
    assert_refused(site.restore(&copy, &[]), "pass --drill");
    site.restore(&copy, &["--drill"]).shows(&["It is a drill"]);
    assert_eq!(site.found_after_start(&copy).await, [1]);
    let by_hand = site.operator(&["backup", "--to", &site.path("store"), "--node", &copy.client_address().unwrap()]);
    assert!(by_hand.talk.contains("another cluster"), "{by_hand:?}");
    copy.terminate(LIMIT).await.unwrap();
    let count = |name| fs::read_dir(site.path(name)).unwrap().count();
    assert_eq!((count("store/backups"), site.later_positions().len(), site.fetch_audit().1.len()), (1, 0, 1));

    // Without --drill, while the real cluster is down.
    copy.wipe().unwrap();
    real.kill().unwrap();
    site.restore(&copy, &[]).shows(&["restored"]);
    copy.start().unwrap();
    copy.wait_for_log("backup stored").await.unwrap();
    copy.kill().unwrap();
    real.start().unwrap();
    until_not_ready(&real, "restored or recovered elsewhere").await;
    // The operator abandons the restore.
    let later = Vec::from_iter(site.later_positions().into_iter().map(|it| (fs::read(&it).unwrap(), it)));
    later.iter().for_each(|(_, path)| fs::remove_file(path).unwrap());
    site.put(2).await;
    assert!(!site.verdict_at(&real, 5).await.is_complete(), "the other history may have taken writes");
    real.terminate(LIMIT).await.unwrap();
    later.iter().for_each(|(content, path)| fs::write(path, content).unwrap());
    assert_refused(site.restore(&last, &[]), "two histories");
    let id = site.operator(&["backup", "list", &site.path("store"), "-o", "json"]).json()["backups"][0]["id"].take();
    site.restore(&last, &["--backup", id.as_str().unwrap(), "--until", "end"]).shows(&["restored"]);
    assert_eq!(site.found_after_start(&last).await, [1, 2]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_hidden_cluster_is_found_through_the_store_and_withdrawn_consent_stays_withdrawn() {
    let site = Site::new(1);
    site.node(1).configure(|config| config.advertise.raft = Some("127.0.0.1:1".into())).unwrap();
    let site = site.start_with_store().await;
    let client = bureau(&site.cluster).with_defaults(|it| it.purpose = "alert-management".into());
    let generator = alert_synth::Generator::new(1);
    let alert = (0..).map(|number| generator.person(number)).find(|alert| alert.victims.is_some()).unwrap();
    let alert_id = traffic::create(&client, ours(alert, "victim")).await.unwrap().alert_id;
    site.shipped().await;
    let (before, node) = (now().to_string(), site.new_node());
    assert_refused(site.restore(&node, &[]), "still writes to");
    let victim = async |node: &NodeProcess| {
        let found = client.at_node(node.client_address().unwrap()).get(pb::GetRequest::new(&alert_id)).await.unwrap();
        found.record.unwrap().alert.unwrap().victims.unwrap().victims.remove(0).identity
    };
    let given = victim(&site.node(1)).await;
    let request = pb::WithdrawConsentRequest { alert_id: alert_id.clone(), expected_version: 1, ..Default::default() };
    client.withdraw_consent(request).await.unwrap();
    let withdrawn = victim(&site.node(1)).await;
    assert_ne!(given, withdrawn);
    site.shipped().await;
    site.restore(&node, &["--drill", "--until", &before]).shows(&["restored"]);
    site.found_after_start(&node).await;
    assert_eq!(victim(&node).await, withdrawn);
}

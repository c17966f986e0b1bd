//! Disks that are rolled back, as by a snapshot of a virtual machine.

use super::*;

fn copy_disks(node: &NodeProcess) {
    for directory in node.directories().unwrap() {
        assert!(
            Command::new("cp")
                .arg("-a")
                .args([&directory, &directory.with_extension("copy")])
                .status()
                .unwrap()
                .success()
        );
    }
}

fn roll_back(node: &NodeProcess) {
    for directory in node.directories().unwrap() {
        fs::remove_dir_all(&directory).unwrap();
        fs::rename(directory.with_extension("copy"), directory).unwrap();
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_write_that_only_a_diverged_node_holds_is_reported_and_can_be_salvaged() {
    let site = Site::new(3).start().await;
    let [holder, rolled_back, behind] = [1, 2, 3].map(|id| site.node(id));
    site.put(1).await;
    // Node 3 stops first, so it witnesses nothing after the copy.
    behind.kill().unwrap();
    rolled_back.kill().unwrap();
    copy_disks(&rolled_back);
    started(&rolled_back).await;
    site.put(2).await;
    site.cluster.wait_same_state().await.unwrap();
    let term = site.cluster.status(1).await.unwrap().term;
    site.cluster.kill_all().unwrap();
    roll_back(&rolled_back);
    tokio::join!(started(&rolled_back), started(&behind));
    site.put(3).await;
    while site.cluster.status(3).await.unwrap().term <= term {
        site.operator(&["cluster", "transfer-leader", "--yes"]);
    }
    site.put(4).await;
    holder.start().unwrap();
    assert!(!holder.wait_ended(LIMIT).await.unwrap().success());
    let verdict = search(&site.searcher(), 2).await;
    assert!(!verdict.is_complete() && verdict.to_string().contains("may be lost"), "{verdict}");

    let (backup, before, copy) = (site.path("salvaged"), listing(&holder), site.new_node());
    alertd(&holder, &["backup", "--to", &backup]).shows(&[" 2 alerts"]);
    // Only the audit directory changes, which is listed last: it gets the command's record.
    assert_eq!(listing(&holder).split("/audit ").next(), before.split("/audit ").next());
    alertd(&copy, &["restore", "--drill", "--from", &backup, "--erased-may-come-back"]).shows(&["restored"]);
    assert_eq!(site.found_after_start(&copy).await, [1, 2]);
    // Without the state, the snapshot and the log have it all.
    fs::remove_file(holder.config().unwrap().storage.state_directory.join("CURRENT")).unwrap();
    alertd(&holder, &["backup", "--to", &site.path("from-log")]).shows(&[" 2 alerts"]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_cluster_that_is_behind_its_store_does_not_serve_and_spoils_no_archive() {
    let site = Site::new(3).start_with_store().await;
    let nodes = site.cluster.nodes();
    site.put(1).await;
    site.cluster.kill_all().unwrap();
    nodes.iter().for_each(|node| copy_disks(node));
    let site = site.start().await;
    site.put(2).await;
    site.shipped().await;
    for node in &nodes {
        site.verdict_at(node, 2).await;
    }
    for node in &nodes {
        node.terminate(LIMIT).await.unwrap();
        roll_back(node);
    }
    for _ in 0..2 {
        site.cluster.start_all().unwrap();
        for node in &nodes {
            until_not_ready(node, "disks were rolled back").await;
        }
        assert_eq!(site.operator(&["status"]).code, 5);
        for node in &nodes {
            node.terminate(LIMIT).await.unwrap();
        }
    }
    let (fetched, archives) = site.fetch_audit();
    assert_eq!((fetched.code, archives.len()), (0, 6), "{fetched:?}");
    for archive in archives {
        assert_eq!(site.operator(&["audit", "verify", &archive]).shows(&["intact"]).code, 0);
    }
    assert_refused(alertd(&nodes[0], &["recover", "--yes"]), "has log entries that this node lacks");
    assert_refused(alertd(&nodes[0], &["recover", "--ignore-store"]), "pass --yes");
    let node = site.new_node();
    site.restore(&node, &[]).shows(&["restored"]);
    assert_eq!(site.found_after_start(&node).await, [1, 2]);
}

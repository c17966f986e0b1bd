//! Stores that belong to another cluster, vanish or lose data.

use alert_harness::audit_log;

use super::*;
use crate::{
    audit_coverage::{next_second, split},
    desk::Form,
};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_cluster_forms_beside_backups_and_a_second_cluster_cannot_add_any() {
    let site = Site::new(3).start_with_store().await;
    site.cluster.kill_all().unwrap();
    site.cluster.nodes().iter().for_each(|node| node.wipe().unwrap());
    site.cluster.start_all().unwrap();
    site.node(1).wait_for_log("its backup store holds the backups of a cluster").await.unwrap();
    assert!(site.cluster.status(1).await.unwrap().members.is_empty());
    site.cluster.kill_all().unwrap();

    let mut second = Site::new(1).start().await;
    let (node, before) = (second.node(1), files_below(&site.path("store/pieces")));
    second.section.store = site.section.store.clone();
    second.give_store(&node);
    node.kill().unwrap();
    started(&node).await;
    until_failure(&node, "backup").await;
    until_failure(&node, "log").await;
    second.put(1).await;
    assert_eq!(metric(&node, "alertstore_restore_loss_seconds").await, Some(f64::INFINITY));
    assert_eq!(files_below(&site.path("store/pieces")), before);
    assert_refused(second.restore(&second.new_node(), &["--drill"]), "not signed with this node's token key");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_truncated_piece_is_counted_and_uploaded_again() {
    let mut site = Site::new(1);
    site.section.interval_s = Some(1);
    let site = site.start_with_store().await;
    files_below(&site.path("store/pieces")).iter().for_each(|piece| fs::write(piece, "age").unwrap());
    until_failure(&site.node(1), "verify").await;
    until("an intact backup", async || site.operator(&["backup", "verify", &site.path("store")]).code == 0).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_dropped_mount_is_a_failure_and_leaves_no_hole() {
    let site = Site::new(1).start_with_store().await;
    let (node, [store, away]) = (site.node(1), ["store", "away"].map(|name| site.path(name)));
    until("an archive", async || site.fetch_audit().0.code == 0).await;
    node.kill().unwrap();
    fs::rename(&store, &away).unwrap();
    fs::create_dir(&store).unwrap();
    started(&node).await;
    site.put(1).await;
    until_failure(&node, "audit").await;
    until_failure(&node, "log").await;
    // This fails if anything was written to the mount point.
    fs::remove_dir(&store).unwrap();
    fs::rename(&away, &store).unwrap();
    let log = node.audit_log_file().unwrap();
    let archived = || fs::read(PathBuf::from(&site.fetch_audit().1[0]).join(log.file_name().unwrap())).unwrap();
    let mut last = String::new();
    for number in 2..4 {
        last = site.put(number).await;
        until("the whole archive", async || archived() == fs::read(&log).unwrap()).await;
    }
    site.shipped().await;

    // Records after a hole stay readable, and the node fills it.
    node.kill().unwrap();
    fs::remove_file(&files_below(&site.path("store/audit"))[1]).unwrap();
    let (fetched, archives) = site.fetch_audit();
    assert!(fetched.code == 5 && fetched.talk.contains("are missing"), "{fetched:?}");
    assert_eq!(
        site.operator(&["audit", "who-saw", &last, "--offline", "--archive", &archives[0]]).shows(&["create"]).code,
        5
    );
    fs::remove_dir_all(site.path("store/log")).unwrap();
    assert_eq!(site.operator(&["backup", "list", &store]).code, 5);
    node.start().unwrap();
    until("the hole to be filled", async || site.fetch_audit().0.code == 0).await;
    until("a new backup", async || site.operator(&["backup", "list", &store]).code == 0).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn retired_audit_files_stay_until_they_are_archived() {
    let site = Site::new(1).start().await;
    let node = site.node(1);
    site.put(1).await;
    site.put(2).await;
    // The records of changes reach the log after their responses. A query waits for them.
    Desk::new(&site.cluster).done("auditor", Form::Table, &["audit", "asked", "--by", "nobody"]);
    let before = next_second().await;
    node.terminate(LIMIT).await.unwrap();
    let first = node.audit_log_file().unwrap();
    split(first.parent().unwrap());
    fs::write(site.path("store"), "a file is in the way").unwrap();
    site.give_store(&node);
    started(&node).await;
    site.put(3).await;
    Desk::new(&site.cluster).done("policy", Form::Table, &["audit", "retire", "--before", &before, "--yes"]);
    let failures = async || metric(&node, "alertstore_backup_failures_total{task=\"audit\"}").await.unwrap();
    let enough = failures().await + 3.0;
    until("more attempts", async || failures().await >= enough).await;
    let content = fs::read(&first).unwrap();
    fs::remove_file(site.path("store")).unwrap();
    until("the retirement", async || !first.exists()).await;
    assert_eq!(fs::read(PathBuf::from(&site.fetch_audit().1[0]).join(first.file_name().unwrap())).unwrap(), content);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_audit_file_that_was_sealed_before_its_upload_is_archived_whole() {
    let site = Site::new(1).start().await;
    let node = site.node(1);
    let directory = node.config().unwrap().storage.audit_directory;
    site.put(1).await;
    node.terminate(LIMIT).await.unwrap();
    audit_log::append(&node, 5000, 1 << 20).unwrap();
    let full = audit_log::files(&directory, "log").unwrap().remove(1);
    let content = fs::read(&full).unwrap();
    started(&node).await;
    audit_log::until_sealed(&directory, LIMIT).await.unwrap();
    node.terminate(LIMIT).await.unwrap();
    site.give_store(&node);
    started(&node).await;
    site.put(2).await;
    node.terminate(LIMIT).await.unwrap();
    assert!(fs::read(PathBuf::from(&site.fetch_audit().1[0]).join(full.file_name().unwrap())).unwrap() == content);
}

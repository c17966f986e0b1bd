//! The audit log outlives disks and nodes, and an answer names what it lacks.

use std::collections::BTreeSet;

use alert_cluster_config::Config;
use alert_harness::{
    audit_log::{self, ALERT, SIGHTINGS},
    process::{LoopDisk, not_run},
};

use super::*;
use crate::{audit_coverage::next_second, desk::Form};

impl Site {
    /// Runs a command that also reads the archive.
    pub(super) fn with_archive(&self, client: &str, arguments: &[&str]) -> Ran {
        let archive = ["--store", &self.path("store"), "--identity", &self.path("key"), "-o", "json"];
        Desk::new(&self.cluster).run(client, &[arguments, &archive].concat())
    }

    fn audit(&self, arguments: &[&str]) -> Ran {
        Desk::new(&self.cluster).run("auditor", &[&["audit", "-o", "json"], arguments].concat())
    }

    /// Finds alert 1 on a node, and returns the receipt.
    async fn see(&self, id: u64) -> String {
        let request = pb::SearchRequest::new(alert_synth::query_for(&known::numbered("disaster", 1)).unwrap());
        let client = self.searcher().at_node(self.node(id).client_address().unwrap());
        client.with_read_level(pb::ReadLevel::Linearizable).search(request).await.unwrap().answer.unwrap().receipt
    }

    async fn add_replica(&self, has_store: bool) -> Arc<NodeProcess> {
        let node = self.new_node();
        if has_store {
            self.give_store(&node);
        }
        started(&node).await;
        let added = self.operator(&["cluster", "add", &node.config().unwrap().raft_address(), "--read-replica"]);
        assert_eq!(added.code, 0, "{added:?}");
        node.wait_ready().await.unwrap();
        if has_store {
            node.wait_for_log("backup stored").await.unwrap();
        }
        node
    }

    pub(super) fn give_audit_disk(&self, id: u64, mib: u64) -> LoopDisk {
        let disk = LoopDisk::create(mib).unwrap();
        self.node(id).configure(|it| it.storage.audit_directory = disk.path().join("audit")).unwrap();
        disk
    }

    /// Deletes the first `count` of a node's directories, and waits until it is a voter again.
    pub(super) async fn lose_disks(&self, id: u64, count: usize) {
        let (node, former) = (self.node(id), self.cluster.status(id).await.unwrap().node_id);
        node.kill().unwrap();
        node.directories().unwrap()[..count].iter().for_each(|path| fs::remove_dir_all(path).unwrap());
        node.start().unwrap();
        let is_back = |it: pb::StatusResponse| {
            it.members.len() == 3 && it.members.iter().all(|it| it.kind == "voter" && it.node_id != former)
        };
        until("the rejoin", async || self.cluster.status(id).await.is_ok_and(is_back)).await;
        self.cluster.wait_all_ready().await.unwrap();
    }
}

#[track_caller]
pub fn receipts(ran: &Ran, code: i32) -> BTreeSet<String> {
    assert_eq!(ran.code, code, "{}", ran.talk);
    ran.json()["records"].as_array().unwrap().iter().map(|it| it["receipt"].as_str().unwrap().into()).collect()
}

/// One node with a long log on a small disk. Returns the receipts for [`ALERT`].
async fn with_long_log() -> (Site, LoopDisk, BTreeSet<String>) {
    let site = Site::new(1);
    let disk = site.give_audit_disk(1, 32);
    let site = site.start().await;
    site.put(1).await;
    site.node(1).terminate(LIMIT).await.unwrap();
    audit_log::append(&site.node(1), 40_000, 1 << 20).unwrap();
    started(&site.node(1)).await;
    site.node(1).wait_ready().await.unwrap();
    audit_log::until_sealed(&disk.path().join("audit"), LIMIT).await.unwrap();
    let seen = receipts(&site.audit(&["who-saw", ALERT]), 0);
    assert_eq!(seen.len() as u64, SIGHTINGS);
    (site, disk, seen)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_full_node_starts_moves_its_files_to_the_archive_and_loses_no_record() {
    if let Some(reason) = LoopDisk::missing() {
        return not_run("a full audit disk with an archive", &reason);
    }
    let (site, disk, seen) = with_long_log().await;
    let node = site.node(1);
    node.kill().unwrap();
    disk.fill().unwrap();
    site.give_store(&node);
    started(&node).await;
    until("the eviction", async || audit_log::files(&disk.path().join("audit"), "sealed").unwrap().is_empty()).await;
    site.see(1).await;
    assert!(receipts(&site.audit(&["who-saw", ALERT]), 5).len() < seen.len());
    assert_eq!(receipts(&site.with_archive("auditor", &["audit", "who-saw", ALERT]), 0), seen);
    assert_eq!(receipts(&site.with_archive("auditor", &["audit", "who-saw", ALERT, "--offline"]), 5), seen);
    let first = seen.first().unwrap();
    assert_eq!(receipts(&site.with_archive("auditor", &["audit", "receipt", first]), 0), [first.clone()].into());
    assert_eq!(site.with_archive("auditor", &["audit", "verify"]).code, 0);
    let asked =
        site.with_archive("subject-access", &["subject-access", "--number", &audit_log::document(7), "--to", "out"]);
    assert_eq!(asked.shows(&["\"searches\": 1"]).code, 0);
    let exported = site.with_archive("auditor", &["audit", "export", "--to", "out"]);
    assert!(exported.code == 0 && exported.json()["logs"][0]["added"].as_u64() > Some(40_000), "{exported:?}");

    let fetch = [
        "backup",
        "fetch-audit",
        &site.path("store"),
        "--identity",
        &site.path("key"),
        "--to",
        &site.path("copy"),
        "-o",
        "json",
    ];
    let [all, again] = [(); 2].map(|()| site.operator(&fetch).json()["logs"][0].take());
    assert!(again["bytes"].as_u64().unwrap() < all["bytes"].as_u64().unwrap() / 100);
    assert_eq!(site.audit(&["verify", all["directory"].as_str().unwrap()]).code, 0);
    assert_eq!(site.audit(&["close", all["directory"].as_str().unwrap(), "--by", "tester"]).code, 2);

    // After a rollback, the evicted files still count, and the doubt ends when the new archive begins.
    node.terminate(LIMIT).await.unwrap();
    let open = audit_log::files(&disk.path().join("audit"), "log").unwrap().pop().unwrap();
    fs::File::options().write(true).open(&open).unwrap().set_len(open.metadata().unwrap().len() - 1).unwrap();
    started(&node).await;
    node.wait_for_log("starting a new archive").await.unwrap();
    site.audit(&["who-saw", ALERT]).shows(&["its audit disk was rolled back"]);
    until("a bounded gap", async || {
        let answer = site.with_archive("auditor", &["audit", "who-saw", ALERT]);
        let missing = answer.json()["missing"].take();
        let is_late = |it: &serde_json::Value| it["until"].is_string() && it["firstSequence"] != "1";
        answer.code == 5 && receipts(&answer, 5) == seen && missing.as_array().unwrap().iter().all(is_late)
    })
    .await;

    // An expiry rule takes one file.
    let sealed = files_below(&site.path("store/audit")).into_iter().find(|it| it.to_str().unwrap().contains(".sealed"));
    fs::remove_file(sealed.unwrap()).unwrap();
    assert!(receipts(&site.with_archive("auditor", &["audit", "who-saw", ALERT]), 5).len() < seen.len());
    node.kill().unwrap();
    started(&node).await;
    until("a warning", async || site.operator(&["status"]).data.contains("check the store's expiry rules")).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_full_node_without_an_archive_discloses_nothing_and_is_repaired_by_a_retirement() {
    if let Some(reason) = LoopDisk::missing() {
        return not_run("a full audit disk", &reason);
    }
    let (site, disk, _) = with_long_log().await;
    site.operator(&["status"]).shows(&["warning: audit space: the audit disk has room for "]);
    let (node, desk, before) = (site.node(1), Desk::new(&site.cluster), next_second().await);
    node.kill().unwrap();
    disk.fill().unwrap();
    started(&node).await;
    let search = || desk.run("search", &["search", "number", "X1234567", "--deadline", "1s"]);
    until("a refusal", async || search().talk.contains("could not be made durable")).await;
    until_not_ready(&node, "the audit disk is full").await;
    desk.done("policy", Form::Table, &["audit", "retire", "--before", &before, "--yes", "--deadline", "60s"]);
    node.wait_ready().await.unwrap();
    site.see(1).await;
    assert_eq!(site.audit(&["verify"]).code, 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_kept_log_is_complete_after_a_rejoin_and_a_lost_one_is_open_ended() {
    let site = Site::new(3);
    site.cluster.nodes().iter().for_each(|node| node.set_environment("ALERTD_REJOIN", "true"));
    let site = site.start_with_store().await;
    let (desk, id) = (Desk::new(&site.cluster), site.put(1).await);
    let terms = desk.file("terms.json", include_str!("../../../../../client/examples/agreement.json"));
    desk.done("policy", Form::Table, &["agreement", "put", &terms]);
    site.cluster.wait_same_state().await.unwrap();
    desk.run("partner-fr", &["search", "number", "X1234567", "--node", &site.node(3).client_address().unwrap()]);
    let (kept, report) = (site.see(3).await, ["agreement", "report", "agreement-fr"]);
    site.lose_disks(3, 2).await;
    assert!(receipts(&site.audit(&["who-saw", &id]), 0).contains(&kept));
    assert_eq!(desk.done("policy", Form::Json, &report).json()["searches"], 1);

    let archived = site.see(3).await;
    until("the archives", async || {
        site.with_archive("auditor", &["audit", "verify"]).code == 0
            && site.with_archive("auditor", &["audit", "who-saw", &id, "--offline"]).data.contains(&archived)
    })
    .await;
    assert!(std::process::Command::new("cp").args(["-a", &site.path("store"), &site.path("copy")]).status().is_ok());
    site.lose_disks(3, 3).await;
    let answer = site.with_archive("auditor", &["audit", "who-saw", &id]);
    assert!(receipts(&answer, 5).is_superset(&[kept, archived].into()));
    let missing = answer.json()["missing"].take();
    assert!(
        matches!(&missing.as_array().unwrap()[..], [it] if it["nodeId"] == "1000003" && it["from"].is_string()),
        "{missing}"
    );
    assert_eq!(site.with_archive("policy", &report).json()["searches"], 1);

    // The gap ends when the node is back, so a later alert is not in doubt.
    let who_saw = |id: &str| desk.run("auditor", &["audit", "who-saw", id]);
    let with_store = async || site.with_archive("auditor", &["audit", "who-saw", &id]).talk.contains("an auditor can");
    until("the end of the gap", with_store).await;
    let skipped = who_saw(&id);
    assert!(skipped.talk.contains("Ask again with --store") && !skipped.talk.contains("accept"), "{skipped:?}");
    let later = site.put(2).await;
    assert_eq!(who_saw(&later).code, 0);
    let doubted = site.with_archive("auditor", &["audit", "who-saw", &id]);
    assert!(doubted.talk.contains("MISSING: an earlier log of node3") && !doubted.talk.contains("--store"));
    let missing = doubted.json()["missing"].take();

    // Its acceptance covers only what was shown: not the records that the archive has.
    let accept = ["audit", "accept", &doubted.talk.split("accept").last().unwrap().trim_start()[..8], "--yes"];
    let accept = [&accept[..], &["--justification", "incident 7"]].concat();
    desk.refused("auditor", &accept, 2, "before the archive is read");
    let (copy, key) = (site.path("copy"), site.path("key"));
    desk.refused("auditor", &[&accept[..], &["--store", &copy, "--identity", &key]].concat(), 2, "current log");
    assert_eq!(site.with_archive("auditor", &accept).code, 0);
    let accepted = site.with_archive("auditor", &["audit", "who-saw", &id]);
    assert!(accepted.code == 0 && accepted.talk.contains("ACCEPTED GAP: an earlier log of node3"), "{accepted:?}");
    assert_eq!(accepted.json()["accepted"][0]["justification"], "incident 7");
    assert_eq!((site.with_archive("policy", &report).code, who_saw(&id).code), (0, 5));
    let subject =
        site.with_archive("subject-access", &["subject-access", "--number", "X1234567", "--to", &site.path("out")]);
    assert_eq!((subject.code, &subject.json()["coverage"]["complete"]), (0, &false.into()));
    let has_reason =
        crate::subject_access::files(&desk, &site.path("out")).map(|it| it.to_string().contains("incident 7"));
    assert_eq!(has_reason, [false, true]);

    // A node that is removed and then stopped closes its log.
    site.cluster.client("operator").unwrap().with_deadline(LIMIT).admin().remove(2).await.unwrap();
    until_not_ready(&site.node(2), "was removed").await;
    site.node(2).terminate(LIMIT).await.unwrap();
    let answer = site.with_archive("auditor", &["audit", "who-saw", &id]);
    assert_eq!((answer.code, &answer.json()["missing"]), (0, &missing));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_rolled_back_log_is_incomplete_during_an_outage_of_its_archive_and_in_every_copy() {
    let site = Site::new(1).start_with_store().await;
    let (node, id) = (site.node(1), site.put(1).await);
    let audit = node.directories().unwrap()[2].display().to_string();
    node.terminate(LIMIT).await.unwrap();
    assert!(std::process::Command::new("cp").args(["-a", &audit, &site.path("earlier")]).status().unwrap().success());
    started(&node).await;
    node.wait_ready().await.unwrap();
    let lost = site.see(1).await;
    assert!(receipts(&site.audit(&["who-saw", &id]), 0).contains(&lost));
    node.terminate(LIMIT).await.unwrap();
    fs::remove_dir_all(&audit).unwrap();
    fs::rename(site.path("earlier"), &audit).unwrap();

    fs::rename(site.path("store/marker"), site.path("marker")).unwrap();
    node.configure(|it| it.backup.store = None).unwrap();
    started(&node).await;
    node.wait_ready().await.unwrap();
    assert!(!receipts(&site.audit(&["who-saw", &id]).shows(&["has not compared"]), 5).contains(&lost));
    assert_eq!(site.audit(&["who-saw", &id, "--offline", "--archive", &audit]).shows(&["has not compared"]).code, 5);
    fs::rename(site.path("marker"), site.path("store/marker")).unwrap();
    until("the comparison", async || site.audit(&["who-saw", &id]).data.contains("was rolled back")).await;
    node.terminate(LIMIT).await.unwrap();
    assert!(receipts(&site.with_archive("auditor", &["audit", "who-saw", &id, "--offline"]), 5).contains(&lost));

    let fetch =
        ["backup", "fetch-audit", &site.path("store"), "--identity", &site.path("key"), "--to", &site.path("out")];
    assert_eq!(site.operator(&fetch).code, 0);
    let later = fs::read_dir(site.path("out")).unwrap().map(|it| it.unwrap().path()).max().unwrap();
    for copy in [&audit, later.to_str().unwrap()] {
        assert_eq!(site.audit(&["who-saw", &id, "--offline", "--archive", copy]).shows(&["was rolled back"]).code, 5);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_machine_without_its_mount_founds_no_second_store() {
    let site = Site::new(1).start().await;
    // The leader has no store.
    let node = site.add_replica(true).await;
    site.shipped().await;
    site.shipped().await;
    node.terminate(LIMIT).await.unwrap();
    // Only the replicated state still knows the store.
    for name in ["used-store", "used-audit-store"] {
        fs::remove_file(node.directories().unwrap()[0].join(name)).unwrap();
    }
    fs::rename(site.path("store"), site.path("away")).unwrap();
    started(&node).await;
    until_failure(&node, "audit").await;
    assert_eq!(site.operator(&["status", "--strict"]).shows(&["lacks the marker of this cluster's store"]).code, 5);
    assert_eq!(fs::read_dir(site.path("store")).unwrap().count(), 0);
    fs::write(site.path("store/marker"), "").unwrap();
    node.wait_for_log("backup stored").await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn refusals_and_administration_are_on_record_across_a_restore() {
    const FLOOD: usize = 500;
    let site = Site::new(1).start_with_store().await;
    let (node, id, operator) = (site.node(1), site.put(1).await, site.cluster.client("operator").unwrap());
    let receipt = site.see(1).await;
    assert_eq!(site.operator(&["search", "number", "PY1000011", "--officer", "X"]).code, 1);
    for _ in 1..FLOOD {
        operator.search(pb::SearchRequest::new(pb::Query::document("PY1000011"))).await.unwrap_err();
    }
    node.configure(|it| it.tls.deny_serials.push("abc123".into())).unwrap();
    node.wait_for_log("change-trust").await.unwrap();
    node.terminate(LIMIT).await.unwrap();
    let log = fs::read_to_string(node.log_path()).unwrap();
    assert!(log.contains("security: refusal") && !log.contains("PY1000011"), "{log}");

    assert_eq!(alertd(&node, &["backup", "--to", &site.path("plain")]).code, 0);
    assert_eq!(alertd(&node, &["recover", "--yes"]).code, 0);
    node.directories().unwrap()[..2].iter().for_each(|path| fs::remove_dir_all(path).unwrap());
    site.restore(&node, &[]).shows(&["restored"]);
    assert_eq!(site.found_after_start(&node).await, [1]);
    assert!(receipts(&site.audit(&["who-saw", &id]), 0).contains(&receipt));
    site.audit(&["asked", "--by", "X", "--number", "PY1000011"]).shows(&["PermissionDenied"]);
    let records =
        |terms: [&str; 2]| site.audit(&["asked", terms[0], terms[1]]).json()["records"].as_array().unwrap().clone();
    let done = || {
        Vec::from_iter(
            records(["--by", "alertd"]).iter().filter(|it| it["outcome"] == "Ok").map(|it| it["operation"].clone()),
        )
    };
    until("their records", async || done() == ["change-trust", "plaintext-backup", "recover", "restore"]).await;
    let counts =
        Vec::from_iter(records(["--system", "operator"]).iter().filter(|it| it["outcome"] == "PermissionDenied").map(
            |it| match it["operation"].as_str() {
                Some("more-refusals") => {
                    it["context"]["justification"].as_str().unwrap().split(' ').next().unwrap().parse().unwrap()
                }
                _ => 1,
            },
        ));
    assert!(counts.len() < FLOOD / 4 && counts.iter().sum::<usize>() == FLOOD, "{counts:?}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_that_joined_after_the_restored_state_is_reported_as_missing() {
    let site = Site::new(1).start_with_store().await;
    let (first, id, plain) = (site.node(1), site.put(1).await, site.path("plain"));
    first.terminate(LIMIT).await.unwrap();
    assert_eq!(alertd(&first, &["backup", "--to", &plain]).code, 0);
    let before = now().to_string();
    started(&first).await;
    first.wait_ready().await.unwrap();
    let (late, receipt) = (site.add_replica(false).await, site.see(2).await);
    site.shipped().await;
    let [first_log, late_log] = [&first, &late].map(|it| it.directories().unwrap()[2].display().to_string());
    until("the list", async || fs::read_to_string(format!("{first_log}/members")).unwrap().lines().count() == 2).await;
    [&first, &late].iter().for_each(|it| it.kill().unwrap());
    for log in [&first_log, &late_log] {
        assert_eq!(site.audit(&["close", log, "--by", "tester"]).code, 0);
    }
    let from_plain = ["restore", "--from", &plain, "--erased-may-come-back"];
    let check = async |node: &NodeProcess, archives: &[&str]| {
        assert_eq!(site.found_after_start(node).await, [1]);
        let mut auditor = site.cluster.client_config("auditor").unwrap();
        auditor.cluster.seeds = vec![node.client_address().unwrap()];
        fs::write(site.cluster.client_config_path("auditor").unwrap(), auditor.to_toml()).unwrap();
        let ask = [&["who-saw", &id], archives].concat();
        let missing = site.audit(&ask).json()["missing"].take();
        assert!(
            missing.as_array().unwrap().iter().any(|it| it["nodeId"] == "2" && it["until"].is_string()),
            "{missing}"
        );
        let answer = site.audit(&[&ask[..], &["--archive", &late_log]].concat());
        node.kill().unwrap();
        answer
    };

    // Only the later Raft log names it.
    let node = site.new_node();
    site.restore(&node, &["--until", &before]).shows(&["restored"]);
    assert!(receipts(&check(&node, &[]).await, 5).contains(&receipt));
    // Only the closing record of an archive does.
    let node = site.new_node();
    alertd(&node, &from_plain).shows(&["restored"]);
    assert!(receipts(&check(&node, &["--archive", &first_log]).await, 0).contains(&receipt));
    // Only the kept audit directory does.
    first.directories().unwrap()[..2].iter().for_each(|path| fs::remove_dir_all(path).unwrap());
    first.configure(|it| it.backup = Default::default()).unwrap();
    let lock = fs::File::open(&first_log).unwrap();
    lock.lock_shared().unwrap();
    assert_refused(alertd(&first, &from_plain), "another process is using");
    drop(lock);
    alertd(&first, &from_plain).shows(&["restored"]);
    assert!(receipts(&check(&first, &[]).await, 0).contains(&receipt));
}

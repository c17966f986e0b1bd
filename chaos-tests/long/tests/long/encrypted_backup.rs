//! Encrypted backups and audit archives, in a directory, in S3 and in Azure Blob Storage.

use std::{
    fs,
    path::{Path, PathBuf},
    sync::Arc,
};

use alert_cluster_config::node::BackupSection;
use alert_harness::{
    azure_server::AzureServer,
    process::{LocalCluster, NodeProcess, not_run, wait_until},
    s3_server::{BUCKET, S3Server},
    traffic,
};
use alert_proto::v1 as pb;
use alert_synth::known;
use serde_json::Value;

use crate::{
    desk::{Desk, Form, Ran},
    stage::{LIMIT, bureau, form_when_serving},
};

const DAY_MS: u64 = 24 * 3600 * 1000;

/// Generates a key pair. Returns the identity file and the recipient.
pub fn keygen(desk: &Desk, name: &str) -> (String, String) {
    let recipient = desk.done("operator", Form::Table, &["backup", "keygen", name]).data.trim().to_owned();
    (desk.path(name).display().to_string(), recipient)
}

async fn create(cluster: &LocalCluster, number: u64) -> String {
    traffic::create(&bureau(cluster), known::numbered("backed-up", number)).await.unwrap().alert_id
}

pub async fn erase(cluster: &LocalCluster, alert_id: &str) {
    let request = pb::EraseRequest { alert_id: alert_id.into(), ground: "court order".into(), ..Default::default() };
    bureau(cluster).erase(request).await.unwrap();
}

async fn holds(node: &NodeProcess, cluster: &LocalCluster, alert_id: &str) -> bool {
    let client = bureau(cluster).at_node(node.client_address().unwrap());
    let found = client.get(pb::GetRequest { alert_id: alert_id.into(), ..Default::default() }).await;
    found.inspect_err(|error| assert_eq!(error.code, "NOT_FOUND")).is_ok()
}

fn restore(node: &NodeProcess, arguments: &[&str]) -> Ran {
    Ran::new(arguments, &node.run_verb(&[&["restore"], arguments].concat()).unwrap())
}

/// Kills all nodes, and writes the configuration of an empty one.
pub fn lose_all(cluster: &LocalCluster) -> Arc<NodeProcess> {
    cluster.kill_all().unwrap();
    cluster.nodes().iter().for_each(|node| node.wipe().unwrap());
    cluster.write_node().unwrap()
}

pub fn files_in(directory: &Path) -> Vec<PathBuf> {
    fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path()).collect()
}

pub async fn metric(node: &NodeProcess, series: &str) -> Option<f64> {
    let text = node.ops("/metrics").await.unwrap().body;
    text.lines().find_map(|line| line.strip_prefix(series)?.trim().parse().ok())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_operator_takes_incremental_backups_that_only_the_key_holder_restores() {
    let cluster = LocalCluster::builder().nodes(2).write().unwrap();
    let desk = Desk::new(&cluster);
    let ((identity, recipient), (stranger, _)) = (keygen(&desk, "key"), keygen(&desk, "other-key"));
    desk.refused("operator", &["backup", "keygen", "key"], 1, "exists");
    let [first, second] = [1, 2].map(|id| cluster.node(id).unwrap());
    second.configure(|config| config.backup.recipients = Some(vec!["age1mistyped".into()])).unwrap();
    let checked = Ran::new(&[], &second.run_verb(&["--check"]).unwrap());
    assert!(checked.code == 1 && checked.talk.contains("backup.recipients: recipient 1 is not"), "{checked:?}");
    second.configure(|config| config.backup.recipients = Some(vec![recipient.clone()])).unwrap();
    cluster.start_all().unwrap();
    form_when_serving(&cluster).await;
    let (kept, erased) = (create(&cluster, 1).await, create(&cluster, 2).await);

    let [first_address, second_address] = [&first, &second].map(|node| node.client_address().unwrap());
    desk.refused("operator", &["backup", "--to", "store", "--node", &first_address], 1, "set backup.recipients");
    desk.refused("bureau", &["backup", "--to", "store", "--node", &second_address], 1, "NOT_PERMITTED");
    desk.refused("operator", &["backup", "verify", "store"], 3, "no complete backup");
    let guessed = pb::ReadBackupRequest { session: "0".repeat(32), ..Default::default() };
    let operator = cluster.client("operator").unwrap().at_node(&second_address);
    assert_eq!(operator.read_backup(guessed).await.unwrap_err().code, "ADMIN_REFUSED");

    let old = desk.done("operator", Form::Json, &["backup", "--to", "store", "--node", &second_address]).json();
    desk.done("auditor", Form::Table, &["audit", "receipt", old["receipt"].as_str().unwrap()]).shows(&["begin-backup"]);
    erase(&cluster, &erased).await;
    let later = create(&cluster, 3).await;
    let new = desk.done("operator", Form::Json, &["backup", "--to", "store"]).json();
    assert_eq!((&old["alerts"], &new["nodeId"]), (&2.into(), &2.into()), "only node 2 has recipients");
    let [old_id, new_id] = [&old, &new].map(|backup| backup["id"].as_str().unwrap());
    let store = desk.path("store");
    let index = |id: &str| -> Value {
        serde_json::from_slice(&fs::read(store.join(format!("backups/{id}.json"))).unwrap()).unwrap()
    };
    // Which files are unchanged depends on RocksDB's compactions, but some always are.
    let uploaded = |backup: &Value| backup["uploadedBytes"].as_u64().unwrap();
    assert!(uploaded(&old) > old["sizeBytes"].as_u64().unwrap(), "the first backup is a full one: {old}");
    assert!(uploaded(&new) < new["sizeBytes"].as_u64().unwrap(), "the second one is incremental: {new}");
    let pieces = files_in(&store.join("pieces"));
    let stored: u64 = pieces.iter().map(|path| path.metadata().unwrap().len()).sum();
    assert_eq!(stored, uploaded(&old) + uploaded(&new));
    assert!(pieces.iter().all(|path| fs::read(path).unwrap().starts_with(b"age-encryption.org/v1\n")));
    let age = || async { Ok(metric(&second, "alertstore_backup_age_seconds{kind=\"remote\"}").await) };
    assert!(wait_until("the age metric", LIMIT, age).await.unwrap().is_finite());

    desk.done("operator", Form::Table, &["backup", "list", "store"]).shows(&[old_id, new_id]);
    desk.done("operator", Form::Table, &["backup", "verify", "store"]).shows(&[new_id, "not decrypted"]);
    let verify_old = ["backup", "verify", "store", "--backup", old_id, "--identity", &identity];
    desk.done("operator", Form::Table, &verify_old).shows(&[old_id, "decrypted and checked"]);
    desk.refused("operator", &["backup", "verify", "store", "--identity", &stranger], 2, "other recipients");

    // The old backup is restored. The erasure list of the new one is applied without being named.
    let node = lose_all(&cluster);
    node.configure(|config| config.backup.recipients = Some(vec![recipient.clone()])).unwrap();
    let from = store.to_str().unwrap();
    for (arguments, expected) in [
        (&["--erased-may-come-back"][..], "pass the secret key with --identity"),
        (&["--identity", &identity], "no erasure list is newer"),
        (&["--identity", &stranger, "--erased-may-come-back"], "other recipients"),
        (&["--identity", &identity, "--backup", "unknown"], "no readable backup 'unknown'"),
    ] {
        let ran = restore(&node, &[&["--from", from], arguments].concat());
        assert!(ran.code == 1 && ran.talk.contains(expected), "{ran:?}");
    }
    restore(&node, &["--from", from, "--identity", &identity, "--backup", old_id]).shows(&["1 erased again"]);
    assert!(!node.config().unwrap().storage.state_directory.with_file_name("alertd-restore.tmp").exists());
    node.start().unwrap();
    node.wait_ready().await.unwrap();
    for (alert_id, expected) in [(&kept, true), (&erased, false), (&later, false)] {
        assert_eq!(holds(&node, &cluster, alert_id).await, expected);
    }

    // Eight days later, a backup of another node deletes the lost node's backups, and with them the erased alert.
    for id in [old_id, new_id] {
        let mut aged = index(id);
        aged["taken_ms"] = (aged["taken_ms"].as_u64().unwrap() - 8 * DAY_MS).into();
        fs::write(store.join(format!("backups/{id}.json")), aged.to_string()).unwrap();
    }
    let last =
        desk.done("operator", Form::Json, &["backup", "--to", "store", "--node", &node.client_address().unwrap()]);
    assert_eq!(last.json()["expiredBackups"], 2);
    let needed = index(last.json()["id"].as_str().unwrap()).to_string();
    let left = files_in(&store.join("pieces"));
    assert!(left.iter().all(|path| needed.contains(&path.file_name().unwrap().to_str().unwrap()[..64])));
    desk.done("operator", Form::Table, &["backup", "verify", "store", "--identity", &identity]);

    let mut bytes = fs::read(&left[0]).unwrap();
    *bytes.last_mut().unwrap() ^= 1;
    fs::write(&left[0], bytes).unwrap();
    assert_eq!(desk.run("operator", &["backup", "verify", "store"]).shows(&["is corrupt"]).code, 1);
}

/// A node stores backups and its audit log by itself, and is then lost. `s3` has the flags for `alertctl`.
async fn a_node_outlives_its_disks(section: BackupSection, s3: &[&str]) {
    let cluster = LocalCluster::builder().nodes(1).write().unwrap();
    let desk = Desk::new(&cluster);
    let ((identity, recipient), (auditor_identity, auditor)) = (keygen(&desk, "key"), keygen(&desk, "audit-key"));
    let section = BackupSection {
        recipients: Some(vec![recipient]),
        interval_s: Some(1),
        audit_store: section.store.clone(),
        audit_recipients: Some(vec![auditor]),
        audit_interval_s: Some(1),
        ..section
    };
    let store = section.store.clone().unwrap();
    let backup = |arguments: &[&str]| desk.run("operator", &[&["backup", "-o", "json"], arguments, s3].concat());
    let node = cluster.node(1).unwrap();
    node.configure(|config| config.backup = section.clone()).unwrap();
    cluster.start_all().unwrap();
    form_when_serving(&cluster).await;
    let alert_id = create(&cluster, 1).await;
    wait_until("a scheduled backup with the alert", LIMIT, || async {
        let listed = backup(&["list", &store]);
        let has_alert = || listed.json()["backups"].as_array().unwrap().iter().any(|backup| backup["alerts"] == 1);
        tokio::time::sleep(LIMIT / 300).await;
        Ok((listed.code == 0 && has_alert()).then_some(()))
    })
    .await
    .unwrap_or_else(|error| panic!("{error}: {}", node.log_tail(20)));
    for series in ["alertstore_backup_age_seconds{kind=\"scheduled\"}", "alertstore_audit_archive_age_seconds"] {
        let age = || async { Ok(metric(&node, series).await.filter(|age| age.is_finite())) };
        wait_until(series, LIMIT, age).await.unwrap();
    }
    backup(&["--to", &store]).shows(&["uploadedBytes"]);

    // After a restart the archive continues, and a graceful stop copies the last records.
    node.kill().unwrap();
    node.configure(|config| config.backup.audit_interval_s = Some(3600)).unwrap();
    node.start().unwrap();
    node.wait_ready().await.unwrap();
    assert!(holds(&node, &cluster, &alert_id).await);
    assert!(node.terminate(LIMIT).await.unwrap().success());
    let audit_directory = node.config().unwrap().storage.audit_directory;
    let log_name = "audit-00000000000000000001.log";
    let written = fs::read(audit_directory.join(log_name)).unwrap();
    let new = lose_all(&cluster);

    assert_eq!(backup(&["fetch-audit", &store, "--identity", &identity, "--to", "denied"]).code, 2);
    let fetched = backup(&["fetch-audit", &store, "--identity", &auditor_identity, "--to", "audit"]);
    assert_eq!(fetched.code, 0, "{fetched:?}");
    let archive = fetched.value(Form::Json, "/logs/0/directory", "");
    assert!(fs::read(desk.path(&archive).join(log_name)).unwrap() == written, "the archive is the whole log");
    desk.done("auditor", Form::Table, &["audit", "verify", &archive]);
    desk.run("auditor", &["audit", "who-saw", &alert_id, "--offline", "--archive", &archive]).shows(&["get"]);
    let cluster_id = new.config().unwrap().node.cluster_id;
    let asked = ["audit", "asked", "--country", "GB", "--authority", &cluster_id, "--offline", "--archive", &archive];
    desk.run("auditor", &asked).shows(&["scheduled-backup"]);

    assert_eq!(backup(&["verify", &store, "--identity", &identity]).json()["intact"], true);
    new.configure(|config| config.backup = section.clone()).unwrap();
    restore(&new, &["--from", &store, "--identity", &identity, "--erased-may-come-back"]).shows(&["1 alerts"]);
    new.start().unwrap();
    new.wait_ready().await.unwrap();
    assert!(holds(&new, &cluster, &alert_id).await);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn scheduled_backups_and_audit_logs_in_a_directory_outlive_their_node() {
    let directory = tempfile::tempdir().unwrap();
    let store = Some(directory.path().join("store").display().to_string());
    a_node_outlives_its_disks(BackupSection { store, ..Default::default() }, &[]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn scheduled_backups_and_audit_logs_in_s3_outlive_their_node() {
    let Some(server) = S3Server::start().await else {
        return not_run("backups in S3", "it needs SeaweedFS (weed)");
    };
    let section = BackupSection {
        store: Some(format!("s3://{BUCKET}/uk/alerts")),
        s3_endpoint: Some(server.endpoint.clone()),
        s3_credentials_file: Some(server.credentials_file.clone()),
        ..Default::default()
    };
    let flags = ["--s3-endpoint", &server.endpoint, "--s3-credentials-file", server.credentials_file.to_str().unwrap()];
    a_node_outlives_its_disks(section, &flags).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn scheduled_backups_and_audit_logs_in_azure_outlive_their_node() {
    let Some(server) = AzureServer::start().await else {
        return not_run("backups in Azure Blob Storage", "it needs Azurite");
    };
    let store = alert_backup::Store::open(&server.store, &Default::default()).unwrap();
    assert_eq!(store.probe_deletion(1).await.unwrap(), alert_backup::Deletion::Final);
    a_node_outlives_its_disks(BackupSection { store: Some(server.store.clone()), ..Default::default() }, &[]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_broken_store_is_reported_and_the_node_keeps_serving() {
    let cluster = LocalCluster::builder().nodes(1).write().unwrap();
    let (desk, node) = (Desk::new(&cluster), cluster.node(1).unwrap());
    let store = desk.file("store", "a file is in the way");
    let recipients = Some(vec![keygen(&desk, "key").1]);
    let section = BackupSection { recipients, store: Some(store.clone()), interval_s: Some(1), ..Default::default() };
    node.configure(|config| config.backup = section).unwrap();
    cluster.start_all().unwrap();
    form_when_serving(&cluster).await;
    node.wait_for_log("the scheduled backup failed").await.unwrap();
    create(&cluster, 1).await;
    assert!(metric(&node, "alertstore_backup_failures_total{task=\"backup\"}").await >= Some(1.0));
    assert_eq!(metric(&node, "alertstore_backup_age_seconds{kind=\"scheduled\"}").await, Some(f64::INFINITY));
    fs::remove_file(&store).unwrap();
    node.wait_for_log("backup stored").await.unwrap();
}

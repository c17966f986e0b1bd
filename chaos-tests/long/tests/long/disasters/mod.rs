//! Disasters, and the mistakes that operators make in them.

mod archives;
mod callers;
mod forks;
mod going_back;
mod point_in_time;
mod rollbacks;
mod stores;
mod unsteady_s3;
mod year;

use std::{fs, path::PathBuf, process::Command, sync::Arc, time::Duration};

use alert_client::{AlertClient, pb, present::Verdict};
use alert_cluster_config::node::BackupSection;
use alert_harness::{
    process::{LocalCluster, NodeProcess, wait_until},
    traffic,
};
use alert_synth::known;

use crate::{
    desk::{Desk, Ran},
    encrypted_backup::metric,
    membership::{list_initial_members, started},
    stage::{LIMIT, bureau, form_when_serving},
};

/// A cluster with a key pair and a place for a store.
struct Site {
    cluster: LocalCluster,
    section: BackupSection,
}

impl Site {
    fn new(nodes: u64) -> Self {
        let cluster = LocalCluster::builder().nodes(nodes).configure(|it| it.raft.round_trip_ms = 150).write().unwrap();
        if nodes > 1 {
            list_initial_members(&cluster);
        }
        let (identity, recipient) = alert_backup::generate_identity();
        fs::write(cluster.directory().join("key"), identity).unwrap();
        let (recipients, store) =
            (Some(vec![recipient]), Some(cluster.directory().join("store").display().to_string()));
        let section = BackupSection {
            recipients,
            audit_store: store.clone(),
            store,
            audit_interval_s: Some(1),
            ..Default::default()
        };
        Self { cluster, section }
    }

    /// Starts the nodes, and waits for the current feature version.
    async fn start(self) -> Self {
        self.cluster.start_all().unwrap();
        if self.cluster.nodes().len() == 1 {
            form_when_serving(&self.cluster).await;
        }
        self.cluster.wait_all_ready().await.unwrap();
        for node in self.cluster.nodes() {
            until("the feature version", async || metric(&node, "alertstore_feature_version ").await >= Some(3.0))
                .await;
        }
        self
    }

    /// Starts the nodes with the store, and waits for a backup of each.
    async fn start_with_store(self) -> Self {
        self.cluster.nodes().iter().for_each(|node| self.give_store(node));
        let this = self.start().await;
        for node in this.cluster.nodes() {
            node.wait_for_log("backup stored").await.unwrap();
        }
        this
    }

    fn give_store(&self, node: &NodeProcess) {
        node.configure(|config| config.backup = self.section.clone()).unwrap();
    }

    fn path(&self, name: &str) -> String {
        self.cluster.directory().join(name).display().to_string()
    }

    fn node(&self, id: u64) -> Arc<NodeProcess> {
        self.cluster.node(id).unwrap()
    }

    /// An empty node that knows no other.
    fn new_node(&self) -> Arc<NodeProcess> {
        let node = self.cluster.write_node().unwrap();
        node.configure(|config| config.cluster.initial_members.clear()).unwrap();
        node
    }

    fn operator(&self, arguments: &[&str]) -> Ran {
        Desk::new(&self.cluster).run("operator", arguments)
    }

    async fn put(&self, number: u64) -> String {
        let client = bureau(&self.cluster).with_deadline(LIMIT);
        traffic::create(&client, known::numbered("disaster", number)).await.unwrap().alert_id
    }

    async fn cancel(&self, alert_id: &str) {
        let reason = Some(pb::Code::new("deletion-reason", "located"));
        let request = pb::CancelRequest { alert_id: alert_id.into(), reason, ..Default::default() };
        bureau(&self.cluster).with_deadline(LIMIT).cancel(request).await.unwrap();
    }

    fn searcher(&self) -> AlertClient {
        self.cluster.client("search").unwrap().with_deadline(LIMIT)
    }

    async fn verdict_at(&self, node: &NodeProcess, number: u64) -> Verdict {
        search(&self.searcher().at_node(node.client_address().unwrap()), number).await
    }

    /// Starts a restored node, and returns which of the alerts 1 to 9 it finds.
    async fn found_after_start(&self, node: &NodeProcess) -> Vec<u64> {
        started(node).await;
        node.wait_ready().await.unwrap();
        let found = (1..10).map(async |number| (self.verdict_at(node, number).await.count() > 0).then_some(number));
        futures::future::join_all(found).await.into_iter().flatten().collect()
    }

    /// Waits until the store has every write so far.
    async fn shipped(&self) {
        let (now, store) = (now(), self.path("store"));
        let restorable = || self.operator(&["backup", "list", &store, "-o", "json"]).json()["restorableUntil"].take();
        until("the log to be shipped", async || restorable().as_str().map(|it| it.parse().unwrap()) > Some(now)).await;
    }

    fn restore(&self, node: &NodeProcess, arguments: &[&str]) -> Ran {
        let from = ["restore", "--from", self.section.store.as_ref().unwrap(), "--identity", &self.path("key")];
        alertd(node, &[&from, arguments].concat())
    }

    /// The files with the positions of the epochs after the first.
    fn later_positions(&self) -> Vec<PathBuf> {
        let mut files = alert_harness::audit_log::files(self.path("store/positions").as_ref(), "json").unwrap();
        files.retain(|it| it.file_name().unwrap().to_str().unwrap().split(['_', '.']).next() != Some("1"));
        files
    }

    /// Decrypts the audit archives into a new directory.
    fn fetch_audit(&self) -> (Ran, Vec<String>) {
        let (store, key, to) = (self.path("store"), self.path("key"), self.path(&now().as_nanosecond().to_string()));
        let ran = self.operator(&["backup", "fetch-audit", &store, "--identity", &key, "--to", &to]);
        (ran, fs::read_dir(to).into_iter().flatten().map(|it| it.unwrap().path().display().to_string()).collect())
    }
}

fn now() -> jiff::Timestamp {
    jiff::Timestamp::now()
}

async fn until(what: &str, holds: impl AsyncFn() -> bool) {
    let poll = || async {
        tokio::time::sleep(Duration::from_millis(200)).await;
        Ok(holds().await.then_some(()))
    };
    wait_until(what, LIMIT, poll).await.unwrap();
}

async fn until_not_ready(node: &NodeProcess, reason: &str) {
    until(reason, async || node.ops("/readyz").await.is_ok_and(|it| it.status == 503 && it.body.contains(reason)))
        .await;
}

async fn until_failure(node: &NodeProcess, task: &str) {
    let series = format!("alertstore_backup_failures_total{{task=\"{task}\"}}");
    until(&series, async || metric(node, &series).await >= Some(1.0)).await;
}

async fn search(client: &AlertClient, number: u64) -> Verdict {
    let request = pb::SearchRequest::new(alert_synth::query_for(&known::numbered("disaster", number)).unwrap());
    Verdict::from(&client.with_read_level(pb::ReadLevel::Linearizable).search(request).await.unwrap())
}

fn alertd(node: &NodeProcess, arguments: &[&str]) -> Ran {
    Ran::new(arguments, &node.run_verb(arguments).unwrap())
}

#[track_caller]
fn assert_refused(ran: Ran, reason: &str) {
    assert!(ran.code == 1 && ran.talk.contains(reason), "{ran:?}");
}

/// The name, size and time of change of everything in a node's directories.
fn listing(node: &NodeProcess) -> String {
    let found = Command::new("find").args(node.directories().unwrap()).args(["-printf", "%p %s %C@\n"]).output();
    String::from_utf8(found.unwrap().stdout).unwrap()
}

/// The files below a directory, sorted.
fn files_below(directory: &str) -> Vec<PathBuf> {
    let found = Command::new("find").args([directory, "-type", "f", "-name", "*.age"]).output().unwrap();
    let mut files: Vec<_> = String::from_utf8(found.stdout).unwrap().lines().map(PathBuf::from).collect();
    files.sort();
    files
}

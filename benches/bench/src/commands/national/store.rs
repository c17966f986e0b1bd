//! The cluster of a run, and its load.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Stdio,
    time::{Duration, Instant},
};

use alert_cluster_config::node::StorageSection;
use alert_harness::process::{LocalCluster, NodeProcess, find, wait_until};
use alert_synth::{kinds::Stored, plain};
use anyhow::{Context, ensure};
use tokio::process::Command;

use super::{Figures, Progress};
use crate::{
    cpu,
    target::{Records, Target},
};

/// The longest that any one step may take.
pub const LIMIT: Duration = Duration::from_secs(3600);
pub const MIB: f64 = 1_048_576.0;
/// The progress is saved after this many alerts, and one hit is planted among them.
const CHUNK_ALERTS: u64 = 250_000;
const PROGRESS: &str = "progress.json";

pub struct Store {
    pub target: Target,
    pub records: Records,
    pub progress: Progress,
}

impl Store {
    /// The nodes have the default caches.
    pub async fn open(directory: &Path, nodes: u64) -> anyhow::Result<Self> {
        let builder = LocalCluster::builder().nodes(nodes).resumable(directory).ready_limit(LIMIT);
        let cluster = builder
            .configure(|config| {
                let usual = StorageSection::default();
                (config.storage.block_cache_mib, config.storage.write_buffer_mib) =
                    (usual.block_cache_mib, usual.write_buffer_mib);
                (config.limits.caller_calls_per_s, config.limits.caller_burst_calls) = (1_000_000, 1_000_000);
            })
            .write()?;
        let mut store = Self { target: Target::of(cluster)?, records: Records::new(1), progress: Progress::default() };
        if store.path(PROGRESS).exists() {
            store.progress = serde_json::from_slice(&fs::read(store.path(PROGRESS))?).context(PROGRESS)?;
        }
        let recipient = store.path("backup.recipient");
        if !recipient.exists() {
            fs::write(&recipient, store.alertctl("operator", &["backup", "keygen", "backup.key"]).await?)?;
        }
        let recipients = Vec::from_iter(
            fs::read_to_string(recipient)?.split_whitespace().filter(|it| it.starts_with("age1")).map(str::to_owned),
        );
        for node in store.cluster().nodes() {
            node.configure(|config| config.backup.recipients = Some(recipients.clone()))?;
        }
        if store.progress.has_grown {
            store.allow_rejoins()?;
        }
        store.cluster().start_all()?;
        store.cluster().wait_all_live().await?;
        if !store.path(PROGRESS).exists() {
            store.cluster().init(1).await?;
        }
        store.cluster().node(1)?.wait_ready().await?;
        Ok(store)
    }

    /// Adds the other nodes to the first. Copying a loaded state is much faster than loading it on each node.
    pub async fn grow(&mut self) -> anyhow::Result<()> {
        let cluster = self.cluster();
        if !self.progress.has_grown && cluster.nodes().len() > 1 {
            let members = cluster.status(1).await?.members;
            for node in cluster.nodes() {
                match members.iter().find(|it| it.node_id == node.id()) {
                    None => cluster.join(&node).await?,
                    Some(member) if member.kind != "voter" => cluster.promote(node.id()).await?,
                    Some(_) => {}
                }
                println!("node {} votes", node.id());
            }
            self.allow_rejoins()?;
            self.progress.has_grown = true;
            self.save()?;
        }
        self.cluster().wait_all_ready().await
    }

    /// Takes effect at each node's next start.
    fn allow_rejoins(&self) -> anyhow::Result<()> {
        let nodes = self.cluster().nodes();
        let members = nodes.iter().map(|node| Ok(node.config()?.raft_address())).collect::<anyhow::Result<Vec<_>>>()?;
        for node in nodes {
            node.configure(|config| config.cluster.initial_members.clone_from(&members))?;
            node.set_environment("ALERTD_REJOIN", "true");
        }
        Ok(())
    }

    pub fn cluster(&self) -> &LocalCluster {
        self.target.cluster().expect("it was started here")
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.cluster().directory().join(name)
    }

    pub fn save(&self) -> anyhow::Result<()> {
        fs::write(self.path("progress.new"), serde_json::to_vec_pretty(&self.progress)?)?;
        Ok(fs::rename(self.path("progress.new"), self.path(PROGRESS))?)
    }

    pub fn stored(&self) -> Stored {
        Stored { persons: self.progress.persons, objects: self.progress.objects }
    }

    /// The planted hits are the first so many of [`plain::person`].
    pub fn planted(&self) -> u64 {
        (self.progress.persons + self.progress.objects) / CHUNK_ALERTS + 1
    }

    /// Returns the standard output.
    pub async fn alertctl(&self, client: &str, arguments: &[&str]) -> anyhow::Result<String> {
        let mut command = Command::new(find("alertctl", "alert-client")?);
        command
            .env("ALERTCTL_CONFIG", self.cluster().client_config_path(client)?)
            .current_dir(self.cluster().directory());
        let output =
            tokio::time::timeout(LIMIT, command.args(arguments).stdin(Stdio::null()).kill_on_drop(true).output())
                .await??;
        ensure!(
            output.status.success(),
            "alertctl {} failed: {}",
            arguments.join(" "),
            String::from_utf8_lossy(&output.stderr)
        );
        Ok(String::from_utf8(output.stdout)?)
    }

    pub async fn load(&mut self, to: Stored) -> anyhow::Result<()> {
        loop {
            let from = self.stored();
            ensure!(
                from.persons <= to.persons && from.objects <= to.objects,
                "the store already has {}+{} alerts",
                from.persons,
                from.objects
            );
            let left = to.persons - from.persons + to.objects - from.objects;
            if left == 0 {
                return Ok(());
            }
            let count = left.min(CHUNK_ALERTS);
            let persons = (to.persons - from.persons) * count / left;
            (self.progress.persons, self.progress.objects) = (from.persons + persons, from.objects + count - persons);
            let alerts = self.records.mixed(from.persons..self.progress.persons, from.objects..self.progress.objects);
            let planted = (0..self.planted()).map(|number| plain::person(number, format!("planted-{number}")));
            let pids = self.target.pids();
            let (began, written, used_us) = (Instant::now(), cpu::written_bytes(&pids), cpu::used_us(&pids));
            self.target.import(futures::stream::iter(alerts.chain(planted))).await?;
            let progress = &mut self.progress;
            progress.load_s += began.elapsed().as_secs_f64();
            let rate = count as f64 / began.elapsed().as_secs_f64();
            progress.written_bytes += cpu::written_bytes(&pids).saturating_sub(written);
            progress.results.clear();
            println!(
                "{} alerts, {:.0} a second, {} us of server CPU each, {:.0} minutes left",
                progress.persons + progress.objects,
                rate,
                cpu::used_us(&pids).saturating_sub(used_us) / count,
                (left - count) as f64 / rate / 60.0
            );
            self.save()?;
        }
    }

    /// Waits until compactions, merges and the warm-up have ended. The scrub may still run.
    pub async fn settle(&self) -> anyhow::Result<()> {
        /// Longer than a node waits before it merges the name index.
        const QUIET: Duration = Duration::from_secs(12);
        let pids = self.target.pids();
        wait_until("idle nodes", LIMIT, || async {
            let before_us = cpu::used_us(&pids);
            tokio::time::sleep(QUIET).await;
            Ok((Duration::from_micros(cpu::used_us(&pids).saturating_sub(before_us)) < QUIET / 5).then_some(()))
        })
        .await
    }

    pub fn size(&self) -> anyhow::Result<Figures> {
        let Progress { persons, objects, load_s, written_bytes, .. } = self.progress;
        let state: u64 = state_files(&*self.cluster().node(1)?)?.iter().map(|(_, bytes)| bytes).sum();
        Ok(vec![
            ("alerts a second".into(), (persons + objects) as f64 / load_s),
            ("written by all nodes, MiB".into(), written_bytes as f64 / MIB),
            ("state of one node, MiB".into(), state as f64 / MIB),
            ("its audit log, MiB".into(), self.target.bytes_on_disk(1)?[2] as f64 / MIB),
            self.memory(),
        ])
    }

    pub fn memory(&self) -> (String, f64) {
        let most = self.target.pids().into_iter().filter_map(cpu::peak_bytes).max();
        ("peak memory of a node, MiB".into(), most.unwrap_or(0) as f64 / MIB)
    }
}

/// The SST files of a node's state with their sizes, without those of its checkpoints.
pub fn state_files(node: &NodeProcess) -> anyhow::Result<Vec<(PathBuf, u64)>> {
    let [_, state, _] = node.directories()?;
    let is_live =
        |path: &Path| path.extension().is_some_and(|it| it == "sst") && path.ancestors().nth(2) == Some(&state);
    Ok(node.files()?.into_iter().filter(|file| is_live(&file.path)).map(|file| (file.path, file.bytes)).collect())
}

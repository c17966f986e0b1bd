//! Upgrades a three-node cluster, takes all of it back on the same data directories, upgrades it again and finalises.
//!
//! While the feature version is held, the new build leads, takes snapshots and applies many kinds of write. If it
//! stores or sends anything that the release cannot read, the release fails to start, to follow or to give the same
//! answers and state hash.

use std::process::Command;

use alert_synth::known;
use anyhow::{Context, ensure};

use super::{
    Release,
    fixture::{self, Answers, Question},
    manager,
    rolling::{self, LIMIT, Load},
    runs, succeed,
};
use crate::{
    process::{LocalCluster, NodeProcess, wait_until},
    traffic::{self, Acknowledged},
};

/// When the cluster goes back, this node is killed instead of stopped, so that the release recovers the new build's
/// write-ahead logs.
const KILLED_NODE: u64 = 2;

struct Scenario<'a> {
    old: &'a Release,
    cluster: LocalCluster,
    /// The alert that the old `alertctl` reads.
    van: String,
    /// The release's feature version.
    feature_version: u32,
    acknowledged: Vec<Acknowledged>,
}

pub(super) async fn run(old: &Release, new: &Release) -> anyhow::Result<()> {
    let mut scenario = Scenario::start(old).await?;
    println!("Three nodes of the old build are running, at feature version {}.", scenario.feature_version);

    scenario.switch_all(new, "upgrade", None).await?;
    let answers = scenario.write_while_held().await?;

    let reversal = async {
        scenario.switch_all(old, "reversal", Some(KILLED_NODE)).await?;
        scenario.check(&answers).await
    };
    reversal.await.context("failed to go back; a new format must wait until the upgrade is finalised")?;
    println!("The whole cluster is back on the old build, and gives the answers that the new build gave.");

    scenario.switch_all(new, "second-upgrade", None).await?;
    scenario.add_old_learner().await?;
    let has_risen = scenario.finalise().await?;
    scenario.check(&answers).await?;
    if has_risen {
        let node = scenario.cluster.node(1)?;
        node.terminate(LIMIT).await?;
        node.set_program(&old.program("alertd"));
        node.start()?;
        ensure!(!node.wait_ended(LIMIT).await?.success(), "the old build started on finalised data");
        println!("The old build refuses the finalised data: {}", node.log_tail(1).trim());
    }
    Ok(())
}

impl<'a> Scenario<'a> {
    async fn start(old: &'a Release) -> anyhow::Result<Self> {
        let cluster = old.start(LocalCluster::builder().nodes(3)).await?;
        let admin = cluster.client("operator")?.admin();
        let feature_version = wait_until("the release's feature version", LIMIT, || async {
            let versions = admin.versions().await?;
            Ok(Some(versions.feature_version).filter(|it| *it == versions.feature_version_supported))
        })
        .await?;
        let van = rolling::create_van(&cluster).await?;
        Ok(Self { old, cluster, van, feature_version, acknowledged: Vec::new() })
    }

    /// Restarts one node after another with `build`, under load. The node `killed` gets no time to shut down.
    async fn switch_all(&mut self, build: &Release, phase: &str, killed: Option<u64>) -> anyhow::Result<()> {
        let load = Load::start(&self.cluster, phase)?;
        for node in self.cluster.nodes() {
            load.more().await?;
            if killed == Some(node.id()) {
                node.kill()?;
            } else {
                node.terminate(LIMIT).await?;
            }
            rolling::start_as(build, self.old, &self.cluster, &node, &self.van).await?;
            println!(
                "Node {} runs {}, and the old alertctl works against it.",
                node.id(),
                self.held_by(&node, build).await?
            );
            rolling::kill_leader(&self.cluster, &load).await?;
        }
        load.finish(&self.cluster, &mut self.acknowledged).await
    }

    /// Checks that `node` runs `build` and holds the release's feature version. Returns the build's name.
    async fn held_by(&self, node: &NodeProcess, build: &Release) -> anyhow::Result<String> {
        let versions = self.cluster.client("operator")?.admin().at(node.client_address()?).versions().await?;
        let name = format!("alertd {} ({})", versions.version, versions.commit);
        let expected = succeed(Command::new(build.program("alertd")).arg("--version").output()?)?;
        ensure!(name == expected.trim(), "node {} runs {name} instead of {expected}", node.id());
        // The release supports no later version, so it has nothing to hold.
        let cannot_rise = versions.holds_feature_version || versions.feature_version_supported == self.feature_version;
        let is_held = cannot_rise && versions.feature_version == self.feature_version;
        ensure!(is_held, "feature version {} was not held: {versions:?}", self.feature_version);
        Ok(name)
    }

    /// Makes the kinds of write that the load lacks. Returns the running build's answers about them.
    async fn write_while_held(&self) -> anyhow::Result<Answers> {
        let (bureau, mut ids) = (manager(&self.cluster, "bureau")?, Vec::new());
        for number in 0..5 {
            ids.push(traffic::create(&bureau, known::numbered("held", number)).await?.alert_id);
        }
        self.cluster.wait_same_state().await?;
        let mut questions = Vec::from(fixture::change_alerts(&bureau, &ids).await?);
        questions.extend(ids.into_iter().map(Question::Record));
        questions.push(runs::fill(&self.cluster).await?);
        self.cluster.wait_same_state().await?;
        Answers::record(questions, &self.cluster, &*self.cluster.node(1)?).await
    }

    async fn check(&self, answers: &Answers) -> anyhow::Result<()> {
        for node in self.cluster.nodes() {
            answers.check(&self.cluster, &node).await.with_context(|| format!("node {}", node.id()))?;
        }
        Ok(())
    }

    /// Makes an empty node of the release copy the whole state from a leader of the new build, and removes it again.
    async fn add_old_learner(&self) -> anyhow::Result<()> {
        let learner = self.cluster.write_node()?;
        self.old.restrict_config(&learner)?;
        learner.start()?;
        learner.wait_live().await?;
        self.cluster.join_as_learner(&learner).await?;
        self.cluster.wait_same_state().await.context("the old build failed to catch up with the new one")?;
        let admin = self.cluster.client("operator")?.admin();
        let supported = admin.at(self.cluster.node(1)?.client_address()?).versions().await?.feature_version_supported;
        let has_new_features = supported > self.feature_version;
        ensure!(!has_new_features || admin.finalise_upgrade().await.is_err(), "finalised beside an old node");
        self.cluster.remove(learner.id()).await?;
        println!("A learner of the old build joined the upgraded cluster, and reached its state hash.");
        self.cluster.discard_node(learner.id())
    }

    /// Finalises the upgrade under load. Returns true if that has raised the feature version.
    async fn finalise(&mut self) -> anyhow::Result<bool> {
        let load = Load::start(&self.cluster, "finalised")?;
        load.more().await?;
        let finalised = self.cluster.client("operator")?.admin().finalise_upgrade().await?;
        ensure!(finalised.previous_feature_version == self.feature_version, "the feature version was not held");
        println!("The upgrade is finalised at feature version {}.", finalised.feature_version);
        load.more().await?;
        load.finish(&self.cluster, &mut self.acknowledged).await?;
        Ok(finalised.feature_version > self.feature_version)
    }
}

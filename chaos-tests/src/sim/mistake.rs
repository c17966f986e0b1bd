//! The operator recovers or restores one node of a healthy cluster, under load.
//!
//! The command must refuse. It is then forced, as if a partition had hidden the members. The fork must never serve, and
//! the real cluster must go on.

use std::{error::Error, path::Path, time::Duration};

use alert_node::{assembly::Blueprint, recovery::survivors::Survivors};
use alert_storage::{Stopped, Storage, backup, backup::RestoreOptions, data_directory::DirectoryOptions, recover};

use super::{World, handover::written_since, lasting::SETTLE, process::CLUSTER};
use crate::validate::Findings;

pub const RULE: &str = "a fork never beats a working quorum";
/// How long the fork runs beside the cluster.
const DURATION: Duration = Duration::from_secs(5);
/// The id of a restored node.
const RESTORED_ID: u64 = 100;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Mistake {
    Recover,
    /// A backup of the node is restored at its address, under a new id.
    Restore,
}

impl Mistake {
    pub const ALL: [Self; 2] = [Self::Recover, Self::Restore];

    /// Makes the mistake on `victim`, and checks the other `members`.
    pub fn check(self, world: &mut World, victim: u64, members: &[u64], findings: &mut Findings) -> Result<(), String> {
        // A fork rightly fences a member that has just come back, and serves while the members do not.
        let mut ready_since_us = world.time.now_us();
        let is_settled = |world: &mut World| {
            if members.iter().any(|id| !world.observer.node(*id).ready) {
                ready_since_us = world.time.now_us();
            }
            Duration::from_micros(world.time.now_us() - ready_since_us) >= SETTLE
        };
        if !world.step_until(10 * DURATION, is_settled)? {
            return Err("the members of the healed cluster do not stay ready".into());
        }
        world.timeline.note("operator", format!("{self:?} on node {victim}, by mistake"));
        *world.machines[&victim].mistake.lock() = Some(self);
        world.take_down(victim, 100_000);
        let is_made = world.step_until(10 * DURATION, |world| world.machines[&victim].mistake.lock().is_none())?;
        findings.inconclusive.extend((!is_made).then(|| "the fork never started".into()));
        // The victim's crash may cause an election. The observer reports any member that is fenced, however briefly.
        let others = || members.iter().copied().filter(|id| *id != victim);
        let has_stopped = world.step_until(DURATION, |world| others().any(|id| !world.runs(id)))?;
        let now_us = world.time.now_us();
        let serves =
            |world: &mut World| others().all(|id| world.observer.node(id).ready) && written_since(world, now_us) > 0;
        findings.checked += 1;
        if has_stopped || !world.step_until(2 * DURATION, serves)? {
            findings.violation(RULE, now_us, format!("the cluster stopped serving after the fork of node {victim}"));
        }
        Ok(())
    }

    /// Turns the stopped node of `blueprint` into a fork.
    pub(super) async fn make(self, blueprint: &mut Blueprint) -> Result<(), Box<dyn Error>> {
        let Blueprint { host, engines, directories, audit, raft, connector, .. } = blueprint;
        let stopped = Stopped::open(host, engines, directories)?;
        let survey = recover::survey(&stopped).await?;
        let addresses = survey.membership.nodes().map(|(_, node)| node.raft_address.clone());
        let others = addresses.filter(|address| *address != raft.node.raft_address).collect();
        let survivors = Survivors::ask(&**connector, CLUSTER, others, &[]).await;
        if survivors.check_none().is_ok() || survivors.check_recovery(raft.node_id, &survey).is_ok() {
            return Err("the command was not refused".into());
        }
        if self == Self::Recover {
            drop(stopped);
            let storage = Storage::open(host, engines, directories)?;
            recover::recover(host, &storage, &survey, raft.node.clone()).await?;
            return Ok(storage.close().await?);
        }
        let path = |name| Path::new("/fork").join(name);
        backup::salvage(&stopped, &path("copy")).await?;
        backup::take(
            &*host.files,
            &**engines,
            &DirectoryOptions { state: path("copy"), ..directories.clone() },
            &path("backup"),
        )?;
        (directories.log, directories.state, audit.directory, audit.history_file) =
            (path("log"), path("state"), path("audit"), path("history"));
        (directories.node_id, raft.node_id) = (RESTORED_ID, RESTORED_ID);
        let options = RestoreOptions {
            directories: directories.clone(),
            audit_directory: audit.directory.clone(),
            node: raft.node.clone(),
            from: path("backup"),
            erasures: Vec::new(),
            replay: Default::default(),
            is_drill: false,
        };
        Ok(backup::restore(host, engines, &options).await.map(drop)?)
    }
}

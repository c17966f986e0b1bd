//! A cluster that the drill did not start. The operator's own commands inject and heal its faults.

mod command;
mod file;
mod journal;

use std::{
    collections::BTreeSet,
    env,
    fs::File,
    io::{self, Write},
    path::Path,
    process::{self, Child, Stdio},
};

use alert_client::{AlertClient, ClientConfig, Config};
use alert_cluster_config::identity::first_id;
use alert_harness::process::{kill_group, spawn};
use anyhow::{Context, ensure};

use self::journal::Journal;
pub use self::{command::shell_line, file::ClusterFile};
use super::{Clients, Injector, SiteClients, client};
use crate::{
    monitor,
    plan::{Member, Topology, ids},
    progress::say,
    remove_drill_alerts,
    rules::Targets,
    scenario::Fault,
};

/// Connects to the cluster, and checks that its members are the nodes in the file. Writes nothing.
pub async fn connect(file: &ClusterFile) -> anyhow::Result<(Clients, Topology)> {
    let operator = client_of(file, &file.clients.operator, None)?;
    let topology = monitor::topology(&operator).await?;
    let named: BTreeSet<u64> = file.nodes.iter().map(|node| first_id(node.id)).collect();
    let members = BTreeSet::from_iter(ids(&topology.members).into_iter().map(first_id));
    ensure!(
        named == members && file.nodes.len() == topology.members.len(),
        "the cluster file names the nodes {named:?}, but the members are {members:?}: update it"
    );
    let site = |name: String| {
        let [bureau, search] =
            [&file.clients.bureau, &file.clients.search].map(|path| client_of(file, path, Some(&name)));
        anyhow::Ok(SiteClients { name, is_port: false, bureau: bureau?, search: search?, balanced: None })
    };
    let sites = topology.sites().into_iter().map(site).collect::<Result<_, _>>()?;
    let partner = file.clients.partner.as_ref().map(|path| {
        let _runtime = crate::load::OVERLOAD_RUNTIME.enter();
        client_of(file, path, None)
    });
    let partner = partner.transpose()?;
    let ops = Targets::default();
    ops.lock().extend(file.nodes.iter().filter_map(|node| node.ops.clone()));
    let authority = file.authority.clone();
    Ok((
        Clients { operator, sites, partner, surge: None, authority, is_local: false, nodes: Vec::new(), ops },
        topology,
    ))
}

fn client_of(file: &ClusterFile, path: &Path, site: Option<&str>) -> anyhow::Result<AlertClient> {
    let config = ClientConfig::load(&file.directory().join(path))?;
    let has_caller = config.caller.officer.is_some() && config.caller.purpose.is_some();
    ensure!(has_caller, "{} must set caller.officer and caller.purpose", path.display());
    client(config, site, |builder| builder.cluster_id(&file.cluster_id))
}

/// Runs the pending heal commands and removes the drill alerts. With `after_run`, it first waits for that drill's
/// process to end, and removes only its alerts.
pub async fn heal(file: &ClusterFile, after_run: Option<&str>) -> anyhow::Result<()> {
    if after_run.is_some() {
        kill_injections_after_drill();
    }
    let mut journal = Journal::open(&file.journal_path(), after_run.is_some())?;
    let pending = journal.pending().to_vec();
    say(format!("Faults to heal: {}.", pending.len()));
    journal.heal(&pending, file.command_timeout()).await?;
    let no_watch = journal.exclude_watches()?;
    ensure!(
        no_watch.is_some() || after_run.is_some(),
        "the drill alerts were kept, because a watch is using them: run `alert-chaos heal` again when it has ended"
    );
    let removed = remove_drill_alerts(&client_of(file, &file.clients.bureau, None)?, after_run).await?;
    drop(journal);
    say(format!("Drill alerts removed: {removed}."));
    Ok(())
}

/// Marks a watch as running until the result is dropped, so that [`heal`] keeps its alerts.
pub fn lock_for_watch(file: &ClusterFile) -> anyhow::Result<File> {
    Journal::lock_for_watch(&file.journal_path())
}

/// Waits for the drill to end, and kills the inject commands that it left running. The drill writes the process group
/// of each to the watchdog's standard input, and an empty line when all have ended.
fn kill_injections_after_drill() {
    let mut groups = Vec::new();
    for line in io::stdin().lines().map_while(Result::ok) {
        match line.parse() {
            Ok(group) => groups.push(group),
            Err(_) => groups.clear(),
        }
    }
    groups.into_iter().for_each(kill_group);
}

/// Injects faults with the commands of a cluster file.
pub struct Existing<'a> {
    file: &'a ClusterFile,
    journal: Journal,
    /// An `alert-chaos heal` that waits for the journal's lock. It heals the faults if this process dies.
    watchdog: Child,
}

impl<'a> Existing<'a> {
    /// Locks the journal and starts the watchdog.
    pub fn take(file: &'a ClusterFile, run: &str) -> anyhow::Result<Self> {
        let journal = Journal::open(&file.journal_path(), false)?;
        ensure!(journal.pending().is_empty(), "an earlier drill left faults in place: run `alert-chaos heal` first");
        let mut command = process::Command::new(env::current_exe()?);
        command.args(["heal", "--after-run", run, "--cluster"]).arg(&file.path).stdin(Stdio::piped());
        let watchdog = spawn(command, true).context("failed to start the watchdog process")?;
        Ok(Self { file, journal, watchdog })
    }

    fn tell_watchdog(&self, line: &str) {
        // Without a watchdog the drill still heals its own faults.
        let _ = self.watchdog.stdin.as_ref().map(|mut input| input.write_all(format!("{line}\n").as_bytes()));
    }

    /// Stops the watchdog after a drill that ran to its end. After a panic this is not called, and the watchdog heals.
    pub fn release(mut self) -> anyhow::Result<()> {
        self.watchdog.kill()?;
        self.watchdog.wait()?;
        Ok(())
    }
}

impl Injector for Existing<'_> {
    async fn inject(&mut self, fault: &Fault, targets: &[Member]) -> anyhow::Result<()> {
        let mut injections = Vec::new();
        for member in targets {
            injections.push(self.file.commands(fault, member)?);
        }
        for (inject, heal) in &injections {
            self.journal.add(heal.clone())?;
            say(format!("           $ {inject}"));
        }
        // All at once, as a site or a power supply fails. Each runs to its end, so that healing comes after it.
        let announce = |group: u32| self.tell_watchdog(&group.to_string());
        let runs = injections.iter().map(|(inject, _)| inject.run_announced(self.file.command_timeout(), announce));
        let results = futures::future::join_all(runs).await;
        self.tell_watchdog("");
        results.into_iter().collect()
    }

    async fn heal(&mut self, fault: &Fault, targets: &[Member]) -> anyhow::Result<()> {
        // A node without commands had no fault injected.
        let heals: Vec<_> = targets.iter().filter_map(|node| Some(self.file.commands(fault, node).ok()?.1)).collect();
        self.journal.heal(&heals, self.file.command_timeout()).await
    }
}

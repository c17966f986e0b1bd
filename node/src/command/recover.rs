//! `alertd recover`: makes a working cluster from one stopped survivor. docs/recovery.md has the procedure.

use std::{
    io::{self, IsTerminal},
    path::PathBuf,
    time::Duration,
};

use alert_backup::{Identities, Segment, Store};
use alert_cluster_config::NodeConfig;
use alert_core::alert::time::iso_text;
use alert_runtime::{
    net::Transport,
    seam::{Host, RealFiles},
};
use alert_storage::{
    Stopped, Storage,
    backup::{Choices, Epoch, Later, LogSegment, entry_checksum},
    recover,
    recover::Survey,
    state::StateStore,
};
use anyhow::{Error, anyhow};

use super::guard::{
    Members, {self},
};
use crate::{
    maintenance::{s3_options, signing_key},
    server::{data_directories, raft_options, rocks_engines},
};

/// How long a recovery waits for the backup store.
const STORE_TIMEOUT: Duration = Duration::from_secs(10);

/// The checks that the operator overrules.
#[derive(Default, clap::Args)]
pub struct Overrides {
    #[command(flatten)]
    members: Members,
    /// Recover although the backup store has later writes than this node. They are lost, including their erasures,
    /// cancellations and restrictions.
    #[arg(long)]
    ignore_store: bool,
    /// A file with the backup store's age secret key. Later writes in the store then take effect. May be repeated.
    #[arg(long, value_name = "FILE", conflicts_with = "ignore_store")]
    identity: Vec<PathBuf>,
    #[command(flatten)]
    choices: Choices,
}

/// Says what may be lost, asks unless `confirmed`, and makes the node of `config` the only member of its cluster.
///
/// # Errors
/// One sentence.
pub fn recover(config: &NodeConfig, confirmed: bool, overrides: &Overrides) -> Result<String, String> {
    guard::run(async {
        guard::check_user(config)?;
        let (host, directories) = (Host::real(), data_directories(config));
        let engines = rocks_engines(config);
        let unusable = |error| anyhow!("recovery needs a stopped node with intact data: {error}");
        let stopped = Stopped::open(&host, &engines, &directories).map_err(unusable)?;
        let survey = recover::survey(&stopped).await?;
        if !recover::is_unfinished(&*host.files, &stopped.directory) {
            let others = survey.membership.nodes().filter(|(id, _)| **id != config.node.id);
            let survivors = overrides.members.ask(config, others.map(|(_, node)| node.raft_address.clone())).await?;
            survivors.check_recovery(config.node.id, &survey).map_err(Error::msg)?;
        }
        if let Some(location) =
            config.backup.store().filter(|_| !overrides.ignore_store && overrides.identity.is_empty())
        {
            check_store(config, location, &stopped, &survey).await?;
        }
        let later = match &overrides.identity[..] {
            [] => None,
            identity => Some(read_later_log(config, identity, &stopped, &survey).await?),
        };
        let foreseen = later.as_ref().map(|it| it.against(&stopped.state()?, &overrides.choices, true)).transpose()?;
        foreseen.iter().try_for_each(Later::check_names)?;
        eprintln!(
            "{}{}",
            consequences(config, &survey),
            foreseen.filter(|_| !confirmed).map(|it| it.report()).unwrap_or_default()
        );
        if !confirmed {
            confirm().map_err(Error::msg)?;
        }
        drop(stopped);
        let storage = Storage::open(&host, &engines, &directories).map_err(unusable)?;
        let mut report = String::new();
        let repeat = |state: &StateStore| {
            let Some(log) = later else { return Ok(()) };
            let later = log.against(state, &overrides.choices, false)?;
            report = later.report();
            later.left_behind.store(state, host.clock.wall_ms())?;
            later.erase(state)
        };
        let recover =
            async { Ok(recover::recover_and(&host, &storage, &survey, raft_options(config).node, repeat).await?) };
        let detail = format!("from log index {} of epoch {}", survey.last_index, survey.epoch);
        let recovered = super::record::recorded(config, "recover", detail, recover).await;
        let alerts = storage.state.read()?.meta().alerts();
        let closed = storage.close().await;
        let (epoch, loss) =
            recovered.map_err(|error| anyhow!("recovery failed; run it again before starting the node: {error}"))?;
        closed?;
        Ok(format!(
            "cluster '{}' recovered in epoch {epoch} with {alerts} alerts; start node '{}', then add new nodes with \
             'alertctl cluster add', unless they rejoin\n{}{report}",
            config.node.cluster_id,
            config.node.name,
            guard::loss_advice(loss),
        ))
    })
}

/// Refuses if a restore would lose less. The store may have been lost with the quorum, so its failure only warns.
async fn check_store(config: &NodeConfig, location: &str, node: &Stopped, survey: &Survey) -> anyhow::Result<()> {
    let read = async { Store::open(location, &s3_options(&config.backup))?.positions().await };
    let Ok(Ok(positions)) = tokio::time::timeout(STORE_TIMEOUT, read).await else {
        eprintln!("alertd: warning: {location} cannot be read; it may have later writes than this node");
        return Ok(());
    };
    for position in positions.range(survey.epoch..).map(|(_, position)| position) {
        let is_ahead = if position.epoch == survey.epoch {
            let both = entry_checksum(&node.log()?, position.last_index).await?.zip(position.last_checksum);
            position.last_index > survey.last_index || both.is_some_and(|(own, stored)| own != stored)
        } else {
            position.written_ms > survey.last_entry_ms
        };
        anyhow::ensure!(
            !is_ahead,
            "{location} has log entries that this node lacks, up to {}: recover another node, restore instead \
             (docs/backup.md#restore), pass --identity to repeat them, or pass --ignore-store to lose them; nothing changed",
            iso_text(position.written_ms)
        );
    }
    Ok(())
}

/// The store's entries that the survivor may lack.
struct LaterLog {
    /// For each epoch: the first index to read, and the segments.
    epochs: Vec<(Epoch, u64, Vec<LogSegment>)>,
    is_complete: bool,
}

impl LaterLog {
    fn against(&self, state: &StateStore, choices: &Choices, is_dry_run: bool) -> io::Result<Later> {
        let mut later = Later::new(choices, self.is_complete);
        later.is_dry_run = is_dry_run;
        for (epoch, next, segments) in &self.epochs {
            later.add(state, *epoch, *next, segments.iter().cloned().map(Ok))?;
        }
        Ok(later)
    }
}

async fn read_later_log(
    config: &NodeConfig,
    identity: &[PathBuf],
    node: &Stopped,
    survey: &Survey,
) -> anyhow::Result<LaterLog> {
    let location =
        config.backup.store().ok_or_else(|| anyhow!("--identity needs backup.store in the configuration"))?;
    let (store, identities) = (Store::open(location, &s3_options(&config.backup))?, Identities::read(identity)?);
    let (key, positions) = (signing_key(&Transport::open(config)?, &config.node.cluster_id), store.positions().await?);
    let mut later = LaterLog { epochs: Vec::new(), is_complete: positions.contains_key(&survey.epoch) };
    for (&epoch, position) in positions.range(survey.epoch..) {
        let known =
            if epoch == survey.epoch { survey.last_index - survey.unconfirmed_entries } else { position.base_index };
        let (listed, mut segments) = (store.segments(epoch, known).await?, Vec::<LogSegment>::new());
        later.is_complete &= Segment::reach(&listed, known) >= position.last_index;
        for segment in &listed {
            segments.push(alert_core::codec::decode(&store.read_segment(segment, &identities, Some(&key)).await?)?);
        }
        let (mut next, mut whose) = (known + 1, Epoch::Other);
        if epoch == survey.epoch {
            let log = node.log()?;
            for segment in &segments {
                segment.skip_shared(&log, &mut next).await?;
            }
            // An interrupted recovery may have repeated some entries already.
            let is_exact = next > survey.last_index && !recover::is_unfinished(&RealFiles, &node.directory);
            whose = Epoch::Own { is_exact, until_ms: None };
        }
        later.epochs.push((whose, next, segments));
    }
    Ok(later)
}

fn consequences(config: &NodeConfig, survey: &Survey) -> String {
    let own_end = format!("term {}, index {}", survey.last_term, survey.last_index);
    let others = survey.membership.nodes().filter(|(id, _)| **id != config.node.id);
    let others: Vec<String> = others.map(|(id, node)| format!("node {id} ({})", node.name)).collect();
    let last_entry = iso_text(survey.last_entry_ms);
    format!(
        "This makes node {} ({}) the only member of cluster '{}'. It cannot be undone.\n\
         \x20 Removed for good: {}. Make sure that none of them runs or will start again.\n\
         \x20 This node's log ends at {own_end}, at {last_entry}.\n\
         \x20 Recover the survivor with the highest term and, among those, the highest index.\n\
         \x20 MAY BE LOST: writes acknowledged after {last_entry}. Alerts that were cancelled, restricted or erased\n\
         \x20 after that time would be in force again, unless --identity finds that in the backup store.\n\
         \x20 Log entries not known to be committed: {}. They are kept, even if their callers got an error.\n\
         \x20 All session tokens and feed cursors become invalid, so national copies must export again.",
        config.node.id,
        config.node.name,
        config.node.cluster_id,
        if others.is_empty() { "no other node".to_owned() } else { others.join(", ") },
        survey.unconfirmed_entries,
    )
}

fn confirm() -> Result<(), String> {
    if !io::stdin().is_terminal() {
        return Err("cannot prompt for confirmation without a terminal: pass --yes; nothing changed".into());
    }
    eprint!("Type 'yes' to continue: ");
    let mut answer = String::new();
    io::stdin().read_line(&mut answer).map_err(|error| format!("failed to read the confirmation: {error}"))?;
    if answer.trim() == "yes" { Ok(()) } else { Err("cancelled; nothing changed".into()) }
}

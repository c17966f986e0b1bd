//! A cluster of real processes on this machine, and its faults.
//!
//! No fault outlives the drill's process. The kernel kills the nodes with it, the proxies run inside it, and the
//! harness's cleanup processes unmount the disks and remove the files.

mod busy;
mod network;
mod rebuild;
mod two_sites;

use std::{collections::BTreeMap, fs, path::Path, sync::Arc, time::Duration};

use alert_client::{AlertClient, pb};
use alert_harness::{
    demo::{partner_agreement, partner_name},
    process::{Ailment, Balancer, FakeClock, HungStore, LocalCluster, LoopDisk, NodeProcess, SickDisk, State},
};
use alert_synth::known;
use anyhow::{Context, ensure};
use futures::{TryStreamExt, stream};

use self::{busy::BusyCores, network::Network};
use super::{Clients, Injector, SiteClients, client};
use crate::{
    load::{OVERLOAD_RUNTIME, flood_persons},
    plan::{Member, Topology},
    rules::Targets,
    scenario::{Fault, Kind, Scenario},
};

/// The size of a node's disk. The image is sparse.
const DISK_MIB: u64 = 512;
const DISK_MIB_PER_MINUTE: u64 = 6;
/// Below the default reserve, which is a tenth of the disk.
const LOW_DISK_FREE_MIB: u64 = 40;
/// The time that a node has to stop after SIGTERM.
const STOP_LIMIT: Duration = Duration::from_secs(60);
/// The partner's quota on each node.
const PARTNER_SEARCHES_PER_S: u32 = 20;
/// The largest caller quota that a node accepts.
const CALLER_CALLS_MAX: u64 = 10_000_000;
/// The authority of the harness's bureau.
const AUTHORITY: &str = "nca";

/// Why this host cannot inject a kind of fault; `None` if it can.
pub fn missing(kind: Kind) -> Option<String> {
    match kind {
        _ if needs_disks(kind) => LoopDisk::missing(),
        Kind::DiskStall | Kind::SlowDisk | Kind::SlowAuditDisk => SickDisk::missing(),
        Kind::ClockJump => FakeClock::missing(),
        _ => None,
    }
}

fn needs_disks(kind: Kind) -> bool {
    matches!(kind, Kind::DiskFull | Kind::PowerLoss | Kind::DiskLow)
}

/// A running local cluster. The fields are dropped in this order, so the nodes end before their disks are unmounted.
pub struct Local {
    scenario: Scenario,
    stalls: BTreeMap<u64, SickDisk>,
    cluster: LocalCluster,
    network: Option<Network>,
    disks: BTreeMap<u64, LoopDisk>,
    clocks: BTreeMap<u64, FakeClock>,
    /// The identity and the recipient of backups.
    backup_keys: (String, String),
    balancer: Option<Balancer>,
    hung_store: Option<HungStore>,
    busy: Option<BusyCores>,
    ops: Targets,
}

impl Local {
    /// Starts a cluster with the proxies, disks and clocks that the scenario needs.
    pub async fn start(scenario: &Scenario) -> anyhow::Result<Self> {
        let shape = &scenario.cluster;
        let planned = Topology::of_shape(shape).members;
        let mut sites: Vec<&str> = planned.iter().map(|it| it.site.as_str()).collect();
        // Without read replicas the list repeats, and the nodes of a site share an address.
        sites.truncate(if shape.read_replicas.is_empty() { shape.sites.len() } else { planned.len() });
        let cluster = LocalCluster::builder().nodes(planned.len() as u64).data_centres(&sites).write()?;
        let needs_proxies = shape.round_trip_ms + shape.client_round_trip_ms > 0
            || shape.client_kbit_per_s.is_some()
            || scenario.uses(|kind| kind.is_network() || matches!(kind, Kind::FallBehind | Kind::Link));
        let network = if needs_proxies { Some(Network::of(&cluster, shape).await?) } else { None };
        let (stalls, disks, clocks, balancer, hung_store, busy) = Default::default();
        let mut local = Self {
            scenario: scenario.clone(),
            stalls,
            cluster,
            network,
            disks,
            clocks,
            backup_keys: alert_backup::generate_identity(),
            balancer,
            hung_store,
            busy,
            ops: Targets::default(),
        };
        let nodes = local.cluster.nodes();
        // With `--rejoin`, the other nodes join as read replicas.
        let members = nodes
            .iter()
            .take(shape.nodes as usize)
            .map(|node| Ok(node.config()?.raft_address()))
            .collect::<anyhow::Result<Vec<_>>>()?;
        for node in &nodes {
            local.equip(node)?;
            node.configure(|config| config.cluster.initial_members.clone_from(&members))?;
            node.set_environment("ALERTD_REJOIN", "true");
            node.unset_environment("ALERTD_DRAIN_S");
        }
        local.cluster.start_all()?;
        for node in &nodes {
            node.wait_for_log("backup stored").await?;
        }
        for site in Topology::of_shape(shape).sites().into_iter().filter(|_| scenario.load.accept_age_s > 0) {
            let request = pb::PutMaxAgeRequest { site, max_age_s: scenario.load.accept_age_s, context: None };
            local.client("policy", None)?.put_max_age(request).await.context("failed to set the maximum age")?;
        }
        if shape.balancer {
            local.balancer = Some(Balancer::start_shipped(&local.cluster).await?);
        }
        local.import("stored", shape.alerts).await?;
        let has_flood = scenario.uses(|kind| kind == Kind::Flood);
        if has_flood || scenario.uses(|kind| kind == Kind::Surge) {
            local.import_alerts(flood_persons(AUTHORITY)).await?;
        }
        if scenario.uses(Kind::is_partner_load) {
            let quota = Some(pb::Quota { per_second: PARTNER_SEARCHES_PER_S, ..Default::default() });
            let quota = quota.filter(|_| !has_flood);
            let agreement = Some(pb::Agreement { quota, ..partner_agreement(&local.cluster)? });
            let request = pb::PutAgreementRequest { agreement, ..Default::default() };
            local.client("policy", None)?.put_agreement(request).await.context("failed to put the agreement")?;
        }
        Ok(local)
    }

    /// Imports number plates whose references start with `run`.
    async fn import(&self, run: &str, alerts: u32) -> anyhow::Result<()> {
        if alerts == 0 {
            return Ok(());
        }
        let run = run.to_owned();
        self.import_alerts((1..=alerts.into()).map(move |line| known::numbered(&run, line))).await
    }

    async fn import_alerts(&self, alerts: impl Iterator<Item = pb::Alert> + Send + 'static) -> anyhow::Result<()> {
        let lines = alerts.zip(1..).map(|(alert, line)| pb::ImportLine { line, alert: Some(alert) });
        let mut results = self.client("bureau", None)?.import(stream::iter(lines));
        while let Some(result) = results.try_next().await.context("failed to import alerts")? {
            ensure!(!result.alert_id.is_empty(), "an imported alert was rejected: {:?}", result.faults);
        }
        Ok(())
    }

    /// Gives a node that is not yet started the backup store, and its own disk and clock if a fault needs them.
    fn equip(&mut self, node: &NodeProcess) -> anyhow::Result<()> {
        self.configure_backups(node)?;
        self.ops.lock().insert(node.config()?.listen.ops);
        node.configure(|config| config.policy.local_without_quorum = self.scenario.cluster.local_without_quorum)?;
        if let Some(mib) = self.scenario.cluster.cache_mib {
            node.configure(|config| (config.storage.block_cache_mib, config.storage.write_buffer_mib) = (mib, mib))?;
            node.configure(|config| config.storage.snapshot_log_bytes = mib << 20)?;
        }
        if self.scenario.uses(|kind| kind == Kind::Surge) {
            // On a fast host, the caller's quota would stop the surge before it reaches the workers.
            node.configure(|config| config.limits.caller_calls_per_s = CALLER_CALLS_MAX)?;
        }
        if self.scenario.uses(needs_disks) {
            // The Raft log and the audit log grow throughout a soak.
            let minutes = self.scenario.faults.iter().map(Fault::end_s).fold(0.0, f64::max) as u64 / 60;
            let disk = LoopDisk::create(DISK_MIB + DISK_MIB_PER_MINUTE * minutes)?;
            node.configure(|config| {
                let storage = &mut config.storage;
                [storage.log_directory, storage.state_directory, storage.audit_directory] =
                    ["log", "state", "audit"].map(|name| disk.path().join(name));
            })?;
            self.disks.insert(node.id(), disk);
        }
        if self.scenario.uses(|kind| kind == Kind::ClockJump) {
            self.clocks.insert(node.id(), FakeClock::of(node)?);
        }
        Ok(())
    }

    pub fn clients(&self) -> anyhow::Result<Clients> {
        let site = |name: &String| {
            let [bureau, search] = ["bureau", "search"].map(|role| self.client(role, Some(name)));
            let behind = |balancer: &Balancer, role| {
                let mut config = self.cluster.client_config(role)?;
                config.cluster.data_centre = None;
                anyhow::Ok(balancer.client(config)?.build()?)
            };
            let balanced = self.balancer.as_ref().map(|it| anyhow::Ok([behind(it, "bureau")?, behind(it, "search")?]));
            anyhow::Ok(SiteClients {
                name: name.clone(),
                is_port: !self.scenario.cluster.sites.contains(name),
                bureau: bureau?,
                search: search?,
                balanced: balanced.transpose()?,
            })
        };
        let overloading = |name: &str| {
            let _runtime = OVERLOAD_RUNTIME.enter();
            self.client(name, None)
        };
        Ok(Clients {
            is_local: true,
            nodes: self.cluster.nodes(),
            ops: self.ops.clone(),
            operator: self.client("operator", None)?,
            sites: Topology::of_shape(&self.scenario.cluster).sites().iter().map(site).collect::<Result<_, _>>()?,
            partner: self.scenario.uses(Kind::is_partner_load).then(|| overloading(&partner_name())).transpose()?,
            surge: self.scenario.uses(|kind| kind == Kind::Surge).then(|| overloading("search")).transpose()?,
            authority: AUTHORITY.to_owned(),
        })
    }

    fn client(&self, name: &str, site: Option<&str>) -> anyhow::Result<AlertClient> {
        let mut config = self.cluster.client_config(name)?;
        config.cluster.seeds =
            self.cluster.nodes().iter().map(|node| node.client_address()).collect::<Result<_, _>>()?;
        let Some(network) = &self.network else { return client(config, site, |builder| builder) };
        let connector = network.connector(&config, site)?;
        client(config, site, |builder| builder.connector(connector))
    }

    /// Copies the nodes' logs to a directory.
    pub fn save_logs(&self, directory: &Path) -> anyhow::Result<()> {
        for node in self.cluster.nodes().iter().filter(|node| node.log_path().exists()) {
            let copy = directory.join(format!("node{}.log", node.id()));
            fs::copy(node.log_path(), &copy).with_context(|| format!("failed to write {}", copy.display()))?;
        }
        Ok(())
    }

    fn processes(&self, targets: &[Member]) -> anyhow::Result<Vec<Arc<NodeProcess>>> {
        targets.iter().map(|member| self.cluster.node(member.id)).collect()
    }

    fn set_network_fault(&mut self, targets: &[Member], fault: Option<&Fault>) -> anyhow::Result<()> {
        let ids = Vec::from_iter(self.processes(targets)?.iter().map(|node| node.id()));
        self.network.as_mut().context("the cluster has no proxies")?.set_fault(&ids, fault);
        Ok(())
    }
}

impl Injector for Local {
    async fn inject(&mut self, fault: &Fault, targets: &[Member]) -> anyhow::Result<()> {
        let nodes = self.processes(targets)?;
        match fault.kind {
            Kind::Kill => nodes.iter().try_for_each(|node| node.kill()),
            Kind::FallBehind => {
                let (network, kbit_per_s) =
                    self.network.as_ref().zip(fault.kbit_per_s).context("no link to throttle")?;
                for node in &nodes {
                    node.kill()?;
                    network.throttle_node(node.id(), kbit_per_s);
                }
                self.import(&format!("backlog-{:.0}", fault.at_s), fault.alerts.unwrap_or(0)).await
            }
            Kind::Stop => {
                futures::future::try_join_all(nodes.iter().map(|node| node.terminate(STOP_LIMIT))).await.map(drop)
            }
            Kind::Pause => nodes.iter().try_for_each(|node| node.pause()),
            Kind::Isolate | Kind::PartitionOutbound | Kind::PartitionInbound | Kind::Slow => {
                self.set_network_fault(targets, Some(fault))
            }
            Kind::DiskFull => nodes.iter().try_for_each(|node| self.disks[&node.id()].fill()),
            Kind::DiskStall | Kind::SlowDisk | Kind::SlowAuditDisk => {
                for node in &nodes {
                    let pid = node.pid().with_context(|| format!("node {} is not running", node.id()))?;
                    let file =
                        if fault.kind == Kind::SlowAuditDisk { node.audit_log_file() } else { node.raft_log_file() };
                    let delay = fault.delay_ms.map(|delay_ms| Duration::from_millis(delay_ms.into()));
                    let stall =
                        SickDisk::inject(pid, &file?, delay.map_or(Ailment::StandsStill, Ailment::Slow)).await?;
                    self.stalls.insert(node.id(), stall);
                }
                Ok(())
            }
            Kind::PowerLoss => {
                // Paused first, so that no node sees the result of an fsync that the power loss interrupts.
                nodes.iter().try_for_each(|node| node.pause())?;
                nodes.iter().try_for_each(|node| self.disks[&node.id()].cut_power())?;
                nodes.iter().try_for_each(|node| node.kill())
            }
            Kind::ClockJump => {
                nodes.iter().try_for_each(|node| self.clocks[&node.id()].set_offset(fault.offset_s.unwrap_or(0)))
            }
            Kind::DiskLow => nodes.iter().try_for_each(|node| self.disks[&node.id()].fill_nearly(LOW_DISK_FREE_MIB)),
            Kind::StoreHang => HungStore::inject(&self.cluster.directory().join(rebuild::STORE))
                .map(|hung| self.hung_store = Some(hung)),
            Kind::CpuBusy => {
                Ok(BusyCores::start(fault.threads_per_core.unwrap_or_default()).map(|busy| self.busy = Some(busy))?)
            }
            Kind::Link => {
                let senders = Vec::from_iter(nodes.iter().map(|node| node.id()));
                self.network.as_mut().context("the cluster has no proxies").map(|it| it.impair(&senders, fault))
            }
            Kind::SwitchMajority => self.switch_majority(targets).await,
            Kind::Replace | Kind::Wipe | Kind::Restore | Kind::SiteLoss => rebuild::destroy(&nodes),
            Kind::Overload | Kind::Flood | Kind::Surge => unreachable!("the drill sends an overload itself"),
        }
    }

    fn affected_bytes(&self, fault: &Fault) -> u64 {
        self.network.as_ref().map_or(0, |network| network.affected_bytes(fault))
    }

    async fn heal(&mut self, fault: &Fault, targets: &[Member]) -> anyhow::Result<()> {
        let nodes = self.processes(targets)?;
        if matches!(fault.kind, Kind::Replace | Kind::Restore | Kind::SiteLoss) {
            // An operator also takes a node out of Prometheus when it is gone for good.
            for node in &nodes {
                self.ops.lock().remove(&node.config()?.listen.ops);
            }
        }
        match fault.kind {
            Kind::Replace => return self.replace(targets).await,
            Kind::Restore => return self.restore(targets).await,
            Kind::SiteLoss => return self.recover_without(targets).await,
            Kind::SwitchMajority => return self.drain(&targets[0].site, true).await,
            Kind::Link => {
                return self.network.as_mut().context("the cluster has no proxies").map(|it| it.repair(fault));
            }
            kind if kind.is_network() => return self.set_network_fault(targets, None),
            Kind::ClockJump => return nodes.iter().try_for_each(|node| self.clocks[&node.id()].set_offset(0)),
            Kind::DiskStall | Kind::SlowDisk | Kind::SlowAuditDisk => {
                self.stalls.retain(|id, _| nodes.iter().all(|node| node.id() != *id));
                return Ok(());
            }
            Kind::DiskLow => return nodes.iter().try_for_each(|node| self.disks[&node.id()].free()),
            Kind::StoreHang => return self.hung_store.take().map_or(Ok(()), HungStore::heal),
            Kind::CpuBusy => self.busy = None,
            Kind::Pause => return nodes.iter().try_for_each(|node| node.resume()),
            Kind::DiskFull => nodes.iter().try_for_each(|node| self.disks[&node.id()].free())?,
            Kind::PowerLoss => {
                for node in &nodes {
                    node.kill()?;
                    self.disks[&node.id()].power_on().await?;
                }
            }
            _ => {}
        }
        // Only faults that stop a node get here. A node that crashes under another fault stays down.
        nodes.iter().filter(|node| node.state() == State::Stopped).try_for_each(|node| node.start())
    }
}

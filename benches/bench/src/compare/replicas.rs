//! Measures how many searches one client gets from three and five nodes, in each set-up that the manual advises.
//!
//! All nodes run on one machine, so each gets the same small CPU quota. A node then adds capacity, as another machine
//! would. The client chooses the nodes by itself.

use std::{collections::BTreeMap, net::SocketAddr, path::Path, sync::Arc, time::Duration};

use alert_client::{AlertClient, AlertClientBuilder};
use alert_cluster_config::identity::roles;
use alert_harness::process::{Balancer, Links, LocalCluster, site_connector};
use alert_synth::Questions;
use anyhow::{Context, ensure};

use super::CompareOptions;
use crate::{
    cpu::Groups,
    load::{Outcome, Work, closed, median, open},
    mix::{Searches, Write},
    report::{Report, Table},
    row,
    target::{Records, Target, lift_quota},
};

const VOTERS: u64 = 3;
/// Node N is at site N, and the read replicas are at the first two.
const SITES: [&str; 3] = ["lon", "man", "edi"];
const ROUND_TRIP: Duration = Duration::from_millis(10);
/// The link id of the clients at the first site. Those after the last site's are at none.
const FIRST_CLIENTS: u64 = 100;
/// Cores for each node. On two cores, this leaves the client and the links enough.
const QUOTA_CORES: f64 = 0.2;
/// Enough to keep every node busy.
const CALLERS_PER_NODE: usize = 32;
const QUERIES: u64 = 4096;
const WRITES_PER_S: f64 = 20.0;
const WARM_UP: Duration = Duration::from_secs(1);

pub(super) async fn compare(
    directory: &Path,
    records: &Records,
    options: &CompareOptions,
    report: &mut Report,
) -> anyhow::Result<()> {
    for nodes in [VOTERS, VOTERS + 2] {
        let own = tempfile::tempdir_in(directory)?;
        let sites = Sites::start(own.path(), nodes, records, options.objects).await?;
        let Some(_quotas) = Groups::with_quota(&sites.target.pids(), QUOTA_CORES) else {
            report.note("Replicas skipped: CPU quotas need permission to create control groups.");
            return Ok(());
        };
        Balancer::missing().into_iter().for_each(|why| report.note(format!("The load balancer is skipped: {why}.")));
        report.table(measure(&sites, records, options).await?);
    }
    Ok(())
}

/// One way to set up the client.
struct SetUp {
    name: &'static str,
    client: AlertClient,
    /// The same client, pinned to its nearest node.
    nearest: AlertClient,
}

/// The rounds of one set-up.
#[derive(Default)]
struct Measured {
    rates: Vec<f64>,
    searches: Outcome,
    writes: Outcome,
    light: Outcome,
    light_pinned: Outcome,
}

async fn measure(sites: &Sites, records: &Records, options: &CompareOptions) -> anyhow::Result<Table> {
    let (cluster, time) = (sites.cluster(), options.time);
    let (leader, callers) = (cluster.wait_leader().await?, CALLERS_PER_NODE * cluster.nodes().len());
    let (set_ups, _balancer) = sites.set_ups(leader).await?;
    let questions = Questions::new(records.generator(), options.objects, 11);
    let queries = Vec::from_iter((0..QUERIES).map(|number| questions.at(number)));
    let searches = |client: &AlertClient| Searches::of_client(client.clone(), queries.clone()).work();
    let writes: Arc<dyn Work> = Write::few(&sites.target, records, 1)?.work();
    let mut results = Vec::from_iter(set_ups.iter().map(|_| Measured::default()));
    for round in 0..options.rounds {
        for (number, (set_up, measured)) in set_ups.iter().zip(&mut results).enumerate() {
            let (work, first) = (searches(&set_up.client), ((round * set_ups.len() + number) as u64) << 32);
            let (full, written) = tokio::join!(
                closed(&work, callers, 0, WARM_UP, time),
                open(&writes, WRITES_PER_S, first, WARM_UP, time)
            );
            let light = open(&work, full.rate() / 10.0, 0, WARM_UP / 2, time / 2).await;
            let pinned = open(&searches(&set_up.nearest), full.rate() / 10.0, 0, WARM_UP / 2, time / 2).await;
            let error = [&full, &written, &light, &pinned].into_iter().find_map(|it| it.first_error.as_ref());
            ensure!(error.is_none(), "{}: {}", set_up.name, error.cloned().unwrap_or_default());
            println!("round {} {}: {:.0}/s", round + 1, set_up.name, full.rate());
            measured.rates.push(full.rate());
            measured.searches.add(full);
            measured.writes.add(written);
            measured.light.add(light);
            measured.light_pinned.add(pinned);
        }
    }
    ensure!(cluster.wait_leader().await? == leader, "the leader has changed during the measurement");

    let columns = [
        "client",
        "per second",
        "x one node",
        "leader's share %",
        "p50 ms",
        "writes' p99 ms",
        "p50 ms at a tenth",
        "the same on the nearest node",
    ];
    let title = format!("{} nodes with {QUOTA_CORES} cores each, {callers} callers", cluster.nodes().len());
    let mut table = Table::new(title, &columns);
    for (set_up, it) in set_ups.iter().zip(&results) {
        let ratio = median(it.rates.iter().zip(&results[0].rates).map(|(own, base)| own / base).collect());
        let of_leader = it.searches.by_node.get(&format!("node{leader}")).map_or(0, |latencies| latencies.len());
        let share = 100.0 * of_leader as f64 / it.searches.latency.len() as f64;
        let (rate, light, pinned) = (median(it.rates.clone()), it.light.ms(0.5), it.light_pinned.ms(0.5));
        table.push(row![set_up.name, rate, ratio, share, it.searches.ms(0.5), it.writes.ms(0.99), light, pinned]);
    }
    Ok(table)
}

/// A loaded cluster whose sites are [`ROUND_TRIP`] apart.
struct Sites {
    target: Target,
    _links: Links,
    /// By the index of the clients' site, and by node id.
    addresses: Vec<BTreeMap<u64, SocketAddr>>,
}

fn site_of(node: u64) -> usize {
    (node - 1) as usize % SITES.len()
}

impl Sites {
    async fn start(directory: &Path, nodes: u64, records: &Records, alerts: u64) -> anyhow::Result<Self> {
        let builder = LocalCluster::builder().nodes(nodes).data_centres(&SITES).directory(directory).log_filter("warn");
        let cluster = builder
            .configure(|it| {
                lift_quota(it);
                it.raft.round_trip_ms = 100;
            })
            .write()?;
        let mut links = Links::of(&cluster).await?;
        cluster.start_all()?;
        cluster.wait_all_live().await?;
        cluster.init(1).await?;
        for node in cluster.nodes().iter().skip(1) {
            if node.id() <= VOTERS { cluster.join(node).await? } else { cluster.join_as_learner(node).await? }
        }
        cluster.wait_all_ready().await?;
        let (members, target) = (cluster.nodes(), Target::of(cluster)?);
        target.import(futures::stream::iter(records.mixed(0..alerts, 0..alerts))).await?;

        let mut addresses = vec![BTreeMap::new(); SITES.len() + 1];
        for node in &members {
            let (id, own) = (node.id(), node.config()?.listen.client);
            members
                .iter()
                .filter(|it| site_of(it.id()) != site_of(id))
                .for_each(|it| links.delay(id, it.id(), ROUND_TRIP / 2));
            for (site, addresses) in addresses.iter_mut().enumerate() {
                let clients = FIRST_CLIENTS + site as u64;
                addresses
                    .insert(id, if site == site_of(id) { own } else { links.add_client_link(clients, node).await? });
                links.delay(clients, id, ROUND_TRIP / 2);
                links.delay(id, clients, ROUND_TRIP / 2);
            }
        }
        Ok(Self { target, _links: links, addresses })
    }

    fn cluster(&self) -> &LocalCluster {
        self.target.cluster().expect("it was started here")
    }

    /// A client at the site with this index. It is not told its data centre.
    fn client_at(&self, site: usize) -> anyhow::Result<AlertClientBuilder> {
        let mut config = self.cluster().client_config(roles::SEARCH)?;
        (config.cluster.seeds, config.cluster.data_centre) = (self.target.addresses().into(), None);
        let own = self.addresses[site].values().map(SocketAddr::to_string);
        let routes: BTreeMap<_, _> = self.target.addresses().iter().cloned().zip(own).collect();
        let connector = site_connector(self.target.tls(roles::SEARCH)?, move |address| routes.get(address).cloned());
        Ok(AlertClient::builder().config(&config).connector(connector))
    }

    /// The first one uses a single node.
    async fn set_ups(&self, leader: u64) -> anyhow::Result<(Vec<SetUp>, Option<Balancer>)> {
        let follower = (1..=VOTERS).find(|id| *id != leader).context("there is no follower")?;
        let pinned = |site, node: u64| {
            anyhow::Ok(self.client_at(site)?.build()?.at_node(&self.target.addresses()[node as usize - 1]))
        };
        let at_home = |name, node, setting: fn(AlertClientBuilder) -> AlertClientBuilder| {
            let client = setting(self.client_at(site_of(node))?.data_centre(SITES[site_of(node)])).build()?;
            anyhow::Ok(SetUp { name, client, nearest: pinned(site_of(node), node)? })
        };
        let (one, nowhere) = (pinned(site_of(follower), follower)?, SITES.len());
        let mut all = vec![
            SetUp { name: "pinned to one follower", client: one.clone(), nearest: one.clone() },
            SetUp { name: "no home", client: self.client_at(nowhere)?.build()?, nearest: pinned(nowhere, follower)? },
            at_home("at the leader's site", leader, |it| it)?,
            at_home("at a follower's site", follower, |it| it)?,
            at_home("only at the leader's site", leader, AlertClientBuilder::reads_only_at_home)?,
        ];
        if Balancer::missing().is_some() {
            return Ok((all, None));
        }
        let addresses = &self.addresses[site_of(follower)];
        let balancer = Balancer::start_through(self.cluster(), |id| addresses.get(&id).copied()).await?;
        let mut config = self.cluster().client_config(roles::SEARCH)?;
        config.cluster.data_centre = None;
        all.push(SetUp { name: "through HAProxy", client: balancer.client(config)?.build()?, nearest: one });
        Ok((all, Some(balancer)))
    }
}

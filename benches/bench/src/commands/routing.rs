//! `alert-bench routing`: measures how hedging cuts the tail latency when a follower is slow.

use std::{path::Path, sync::Arc, time::Duration};

use alert_client::{AlertClient, AlertClientBuilder, pb};
use alert_cluster_config::identity::roles;
use alert_harness::process::{CLIENTS, Links, LocalCluster, NodeProcess};
use alert_synth::{Generator, known, query_for};
use anyhow::{Context, bail};
use clap::Args;
use metrics_exporter_prometheus::{PrometheusBuilder, PrometheusHandle};
use tokio::time::sleep;

use crate::{
    load::{Outcome, Work, median, open},
    mix::Searches,
    report::{Report, Table},
    row,
    target::{Target, lift_quota},
};

/// The nodes before it are voters.
const LEARNER: u64 = 4;
const CONNECTIONS_PER_NODE: usize = 4;
/// Far below the nodes' capacity, so that the latency comes from the links.
const HEDGED_SEARCHES_PER_S: f64 = 400.0;
/// Added to the responses of the slow follower.
const DELAY: Duration = Duration::from_millis(100);
const SECOND: Duration = Duration::from_secs(1);
/// Each case, and the part of each second in which the follower is slow.
const SLOW_CASES: [(&str, Duration); 3] = [
    ("as fast as the others", Duration::ZERO),
    ("100 ms late for 200 ms of each second", Duration::from_millis(200)),
    ("always 100 ms late", SECOND),
];

/// Arguments of `routing`.
#[derive(Args)]
pub struct Options {
    /// Object alerts to store before measuring.
    #[arg(long, default_value_t = 5000, value_parser = clap::value_parser!(u64).range(1..))]
    objects: u64,
    /// Rounds of each hedging case. The table shows medians.
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u32).range(1..))]
    rounds: u32,
}

/// # Errors
/// The cluster does not start, or a search fails.
pub async fn run(data: &Path, options: &Options, time: Duration) -> anyhow::Result<Report> {
    let mut report = Report::begin("routing", "Hedging");
    let directory = tempfile::tempdir_in(data)?;
    let fixture = Fixture::start(directory.path(), options.objects).await?;
    report.table(hedging(&fixture, options.rounds, time).await?);
    report.note("Three voters and a learner serve searches for numbers. Half of the searches have a hit.");
    Ok(report)
}

/// Latency at a fixed rate while one follower is slow, with and without hedging.
async fn hedging(fixture: &Fixture, rounds: u32, time: Duration) -> anyhow::Result<Table> {
    let columns = ["one follower", "hedging", "p50 ms", "p99 ms", "p99.9 ms", "max ms", "attempts per 1,000 searches"];
    let mut table = Table::new(format!("{HEDGED_SEARCHES_PER_S} searches a second"), &columns);
    let follower = fixture.follower().await?.id();
    for (case, slow_time) in SLOW_CASES {
        for (hedging, without_hedges) in [("off", true), ("on", false)] {
            let (mut outcomes, mut attempts) = (Vec::new(), Vec::new());
            for _ in 0..rounds {
                let client = fixture.client()?.build()?.with_defaults(|it| it.without_hedges = without_hedges);
                let work = fixture.searches(client);
                // A new client must first learn the usual latency.
                without_failures(open(&work, HEDGED_SEARCHES_PER_S, 0, Duration::ZERO, SECOND).await)?;
                let attempts_before = fixture.attempts();
                let outcome = tokio::select! {
                    outcome = open(&work, HEDGED_SEARCHES_PER_S, 0, Duration::ZERO, time) => without_failures(outcome)?,
                    () = fixture.slow_down(follower, slow_time) => unreachable!("the delay runs until it is dropped"),
                };
                fixture.links.heal();
                attempts.push(1000.0 * (fixture.attempts() - attempts_before) / outcome.latency.len() as f64);
                outcomes.push(outcome);
            }
            let ms = |quantile| median(outcomes.iter().map(|outcome| outcome.ms(quantile)).collect());
            table.push(row![case, hedging, ms(0.5), ms(0.99), ms(0.999), ms(1.0), median(attempts)]);
        }
    }
    Ok(table)
}

fn without_failures(outcome: Outcome) -> anyhow::Result<Outcome> {
    match &outcome.first_error {
        Some(error) => bail!("a search failed: {error}"),
        None => Ok(outcome),
    }
}

/// Three voters and a learner, loaded with alerts, behind links that can be delayed.
struct Fixture {
    target: Target,
    links: Links,
    queries: Vec<pb::Query>,
    client_metrics: PrometheusHandle,
}

impl Fixture {
    async fn start(directory: &Path, objects: u64) -> anyhow::Result<Self> {
        let builder = LocalCluster::builder().nodes(LEARNER).directory(directory).log_filter("warn");
        let cluster = builder.configure(lift_quota).write()?;
        let links = Links::of(&cluster).await?;
        cluster.start_all()?;
        cluster.wait_all_live().await?;
        cluster.init(1).await?;
        for node in cluster.nodes() {
            match node.id() {
                1 => {}
                LEARNER => cluster.join_as_learner(&node).await?,
                _ => cluster.join(&node).await?,
            }
        }
        cluster.wait_all_ready().await?;
        let target = Target::of(cluster)?;
        let stored: Vec<pb::Alert> = (0..objects).map(|number| known::numbered("routing", number)).collect();
        let others = Generator::new(1);
        let misses = (0..objects).filter_map(|number| query_for(&others.object(number)));
        let queries = stored.iter().filter_map(query_for).zip(misses).flat_map(|(hit, miss)| [hit, miss]).collect();
        target.import(futures::stream::iter(stored)).await?;
        Ok(Self { target, links, queries, client_metrics: PrometheusBuilder::new().install_recorder()? })
    }

    fn cluster(&self) -> &LocalCluster {
        self.target.cluster().expect("the fixture started the cluster")
    }

    /// The first voter that is not the leader.
    async fn follower(&self) -> anyhow::Result<Arc<NodeProcess>> {
        let leader = self.cluster().wait_leader().await?;
        self.cluster().nodes().into_iter().find(|node| node.id() != leader).context("the cluster has no follower")
    }

    /// A client without a data centre, which connects through the links.
    fn client(&self) -> anyhow::Result<AlertClientBuilder> {
        let mut config = self.cluster().client_config(roles::SEARCH)?;
        config.cluster.data_centre = None;
        let seeds = self.target.addresses().to_vec();
        Ok(AlertClient::builder().config(&config).seeds(seeds).connections_per_node(CONNECTIONS_PER_NODE))
    }

    fn searches(&self, client: AlertClient) -> Arc<dyn Work> {
        Searches::of_client(client, self.queries.clone()).work()
    }

    /// The attempts that all clients of this process have sent, including hedges and retries.
    fn attempts(&self) -> f64 {
        let page = self.client_metrics.render();
        let lines = page.lines().filter(|line| line.starts_with(alert_client::metric::ATTEMPTS));
        lines.filter_map(|line| line.rsplit(' ').next()?.parse::<f64>().ok()).sum()
    }

    /// Delays a node's responses to clients for the first `slow_time` of each second. Never returns.
    async fn slow_down(&self, node: u64, slow_time: Duration) {
        loop {
            if !slow_time.is_zero() {
                self.links.delay(node, CLIENTS, DELAY);
                sleep(slow_time).await;
            }
            if slow_time < SECOND {
                self.links.heal();
                sleep(SECOND - slow_time).await;
            }
        }
    }
}

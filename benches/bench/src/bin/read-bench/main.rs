//! `read-bench`: measures reads against real node processes on this machine and prints tables to stdout.
//!
//! It reports the cost of each read level, the number of reads per ReadIndex request, the spread of a client's reads
//! over the nodes, and the effect of hedging on tail latency when one node is slow.
//!
//! ```text
//! cargo build --release -p alert-node --bin alertd && cargo run --release --bin read-bench
//! ```

mod fixture;

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use alert_bench::{
    load::{self, Outcome, Work},
    mix::Searches,
};
use alert_client::{AlertClient, pb};
use alert_harness::process::CLIENTS;
use clap::Parser;
use comfy_table::{Table, presets::ASCII_MARKDOWN};

use crate::fixture::Scene;

/// Measures read levels, load balancing and hedging on a local cluster.
#[derive(Debug, Parser)]
#[command(version)]
struct Arguments {
    /// Alerts in the store.
    #[arg(long, default_value_t = 5000)]
    alerts: u64,
    /// Concurrent callers.
    #[arg(long, default_value_t = 64)]
    callers: usize,
    /// Duration of each measurement, in seconds.
    #[arg(long, default_value_t = 8)]
    seconds: u64,
    /// Number of rounds. The tables show the median of each figure.
    #[arg(long, default_value_t = 3)]
    rounds: usize,
}

/// One answer of the slow node comes later by this.
const SLOW: Duration = Duration::from_millis(100);
/// It is slow in the first so many milliseconds of each second.
const SLOW_MILLIS: u64 = 200;
/// Reads a second of the measurement of the tail: far from the nodes' limit, so that waiting is the network's.
const TAIL_RATE: f64 = 400.0;

#[tokio::main]
async fn main() -> anyhow::Result<()> {
    let arguments = Arguments::parse();
    eprintln!("starting three voters and a learner and importing {} alerts ...", arguments.alerts);
    let scene = Scene::set(arguments.alerts).await?;
    println!("{}", levels(&scene, &arguments).await?);
    println!("{}", spread(&scene, &arguments).await?);
    println!("{}", tail(&scene, &arguments).await?);
    Ok(())
}

fn searches(client: AlertClient, scene: &Scene) -> Arc<dyn Work> {
    Arc::new(Searches::of_client(client, scene.queries.clone()))
}

fn without_failures(outcome: Outcome) -> anyhow::Result<Outcome> {
    match &outcome.first_error {
        Some(error) => anyhow::bail!("a search failed: {error}"),
        None => Ok(outcome),
    }
}

async fn closed(client: AlertClient, scene: &Scene, arguments: &Arguments) -> anyhow::Result<Outcome> {
    let time = Duration::from_secs(arguments.seconds);
    without_failures(load::closed(&searches(client, scene), arguments.callers, 0, time / 8, time).await)
}

fn table(head: &[&str]) -> Table {
    let mut table = Table::new();
    table.load_style(ASCII_MARKDOWN).set_header(head);
    table
}

fn median<T: PartialOrd + Copy>(mut figures: Vec<T>) -> T {
    figures.sort_by(|one, other| one.partial_cmp(other).unwrap_or(std::cmp::Ordering::Equal));
    figures[figures.len() / 2]
}

/// Searches on one follower, all callers at once.
async fn levels(scene: &Scene, arguments: &Arguments) -> anyhow::Result<Table> {
    let mut table = table(&["level", "reads/s on one follower", "p50 ms", "p99 ms", "reads per ReadIndex request"]);
    let follower = scene.follower().await?;
    let levels = [
        ("local", pb::ReadLevel::Local),
        ("session", pb::ReadLevel::Session),
        ("bounded 1 s", pb::ReadLevel::Bounded),
        ("linearizable", pb::ReadLevel::Linearizable),
    ];
    // Rounds over all levels, so that a busy moment of the machine meets all alike.
    let mut rates: BTreeMap<&str, Vec<(f64, f64, f64, f64)>> = BTreeMap::new();
    for _ in 0..arguments.rounds {
        for (name, level) in levels {
            let client = scene.client()?.at_node(follower.address.clone()).with_read_level(level);
            // A session begins with an answer.
            let first = pb::SearchRequest { query: scene.queries.first().cloned(), ..Default::default() };
            client.with_read_level(pb::ReadLevel::Linearizable).search(first).await?;
            let probes_before = follower.probes().await?;
            let outcome = closed(client, scene, arguments).await?;
            let probes = (follower.probes().await? - probes_before).max(1.0);
            let answered = outcome.latency.len() as f64;
            let rate = answered / outcome.time.as_secs_f64();
            rates.entry(name).or_default().push((rate, outcome.ms(0.5), outcome.ms(0.99), answered / probes));
        }
    }
    for (name, level) in levels {
        let figures = &rates[name];
        let of = |pick: fn(&(f64, f64, f64, f64)) -> f64| median(figures.iter().map(pick).collect());
        let shares = match level {
            pb::ReadLevel::Linearizable => format!("{:.1}", of(|one| one.3)),
            _ => "-".to_owned(),
        };
        table.add_row([
            name.to_owned(),
            format!("{:.0}", of(|one| one.0)),
            format!("{:.2}", of(|one| one.1)),
            format!("{:.2}", of(|one| one.2)),
            shares,
        ]);
    }
    Ok(table)
}

/// Where the reads of one client go.
async fn spread(scene: &Scene, arguments: &Arguments) -> anyhow::Result<Table> {
    let mut head = vec!["client".to_owned(), "reads/s".to_owned()];
    head.extend(scene.nodes().await?.iter().map(|(name, role)| format!("{name} ({role})")));
    let mut table = Table::new();
    table.load_style(ASCII_MARKDOWN).set_header(&head);
    let names: Vec<String> = scene.nodes().await?.into_iter().map(|(name, _)| name).collect();
    let far = scene.data_centre_of_a_follower().await?;
    for (what, data_centre) in [("no data centre".to_owned(), None), (format!("in {far}"), Some(far))] {
        let client = scene.client_in(data_centre.as_deref())?;
        let outcome = closed(client, scene, arguments).await?;
        let answered = outcome.latency.len() as f64;
        let mut row = vec![what, format!("{:.0}", answered / outcome.time.as_secs_f64())];
        row.extend(names.iter().map(|name| {
            let share = outcome.by_node.get(name).map_or(0, |latencies| latencies.len()) as f64 / answered;
            format!("{:.1} %", share * 100.0)
        }));
        table.add_row(row);
    }
    Ok(table)
}

/// Searches at a fixed rate while one follower answers late, now and then or always.
async fn tail(scene: &Scene, arguments: &Arguments) -> anyhow::Result<Table> {
    let mut table = table(&["one follower", "hedging", "p50 ms", "p99 ms", "p99.9 ms", "max ms", "attempts per read"]);
    let slow = scene.follower().await?;
    for (what, slow_millis) in [
        ("as fast as the others", 0),
        ("100 ms late for 200 ms of each second", SLOW_MILLIS),
        ("always 100 ms late", 1000),
    ] {
        for hedges in [false, true] {
            let (mut outcomes, mut attempts) = (Vec::new(), Vec::new());
            for _ in 0..arguments.rounds {
                let client: AlertClient = scene.client()?.with_defaults(|defaults| defaults.without_hedges = !hedges);
                let work = searches(client, scene);
                // A client that has just begun does not know yet how long reads take.
                without_failures(load::open(&work, TAIL_RATE, 0, Duration::ZERO, Duration::from_secs(1)).await)?;
                let attempts_before = scene.attempts();
                let time = Duration::from_secs(arguments.seconds);
                let troubles = trouble(scene, slow.id, slow_millis);
                let outcome = tokio::select! {
                    outcome = load::open(&work, TAIL_RATE, 0, Duration::ZERO, time) => without_failures(outcome)?,
                    never = troubles => never,
                };
                scene.links.heal();
                attempts.push((scene.attempts() - attempts_before) as f64 / outcome.latency.len() as f64);
                outcomes.push(outcome);
            }
            let of = |pick: &dyn Fn(&Outcome) -> f64| median(outcomes.iter().map(pick).collect());
            table.add_row([
                what.to_owned(),
                if hedges { "on" } else { "off" }.to_owned(),
                format!("{:.2}", of(&|one| one.ms(0.5))),
                format!("{:.2}", of(&|one| one.ms(0.99))),
                format!("{:.2}", of(&|one| one.ms(0.999))),
                format!("{:.1}", of(&|one| one.ms(1.0))),
                format!("{:.3}", median(attempts)),
            ]);
        }
    }
    Ok(table)
}

/// Delays what the node says to clients, in the first `millis` of each second.
async fn trouble(scene: &Scene, node: u64, millis: u64) -> Outcome {
    loop {
        if millis > 0 {
            scene.links.delay(node, CLIENTS, SLOW);
        }
        tokio::time::sleep(Duration::from_millis(millis)).await;
        if millis < 1000 {
            scene.links.heal();
            tokio::time::sleep(Duration::from_millis(1000 - millis)).await;
        }
    }
}

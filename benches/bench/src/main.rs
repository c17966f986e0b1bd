//! `alert-bench`: measures the store, and compares it with other systems and hardware baselines.

use std::{path::PathBuf, time::Duration};

use alert_bench::{
    commands::{
        audit, counters, exchange, failover,
        load::{self, Level, LoadOptions, Mix},
        national, reconcile, routing, slow, undo, watch,
    },
    compare::{self, Against, CompareOptions, Row, builds},
    floor,
    target::Target,
};
use clap::{Args, Parser, Subcommand};
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// The load generator shares the cores with the nodes. The C allocator would take a tenth of them in an import.
#[cfg(not(debug_assertions))]
#[global_allocator]
static MEMORY: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;

/// Measures the alert store. Each command prints a table and writes NAME.json and NAME.html.
#[derive(Parser)]
#[command(version)]
struct Arguments {
    #[command(flatten)]
    common: Common,
    #[command(subcommand)]
    command: Command,
}

#[derive(Args)]
struct Common {
    /// Directory for reports.
    #[arg(long, global = true, default_value = "bench-results")]
    out: PathBuf,
    /// Data directory for the nodes and the compared systems, on the disk to measure. The data is removed at the end.
    /// Default: the system's temporary directory.
    #[arg(long, global = true)]
    data: Option<PathBuf>,
    /// Duration of each measurement, in seconds.
    #[arg(long, global = true, default_value_t = 5.0)]
    seconds: f64,
}

#[derive(Subcommand)]
enum Command {
    /// Measures the hardware baselines (floors) of this machine.
    Floor,
    /// Runs closed-loop load, then raises open-loop load until the cluster saturates.
    Load {
        #[arg(long, value_enum, default_value_t = Mix::Border)]
        mix: Mix,
        /// Read levels of searches.
        #[arg(long, value_enum, value_delimiter = ',', default_value = "bounded")]
        levels: Vec<Level>,
        /// Person alerts to store before measuring.
        #[arg(long, default_value_t = 2000)]
        persons: u64,
        /// Object alerts to store before measuring.
        #[arg(long, default_value_t = 20_000)]
        objects: u64,
        /// Client counts for the closed loop.
        #[arg(long, value_delimiter = ',', default_value = "1,16,64")]
        clients: Vec<usize>,
        /// Open-loop rates, in operations per second. Default: multiples of the closed loop's peak rate.
        #[arg(long, value_delimiter = ',')]
        rates: Vec<f64>,
        #[arg(long, default_value_t = 8)]
        connections: usize,
        /// Alerts per second to import during the measurement.
        #[arg(long, default_value_t = 0.0)]
        importing: f64,
        #[arg(long, default_value_t = 3)]
        nodes: u64,
        /// Use a running cluster, given the directory with its client configuration files.
        #[arg(long)]
        cluster: Option<PathBuf>,
    },
    /// Measures hedging with a slow follower.
    Routing(routing::Options),
    /// Runs the same workloads on the store, etcd, PostgreSQL and plain RocksDB.
    Compare {
        #[arg(long, value_enum, value_delimiter = ',', default_value = "reads,writes,persons,import")]
        against: Vec<Against>,
        /// Client counts for the durable write comparison. Sustained writes use the highest.
        #[arg(long, value_delimiter = ',', default_value = "1,64,256")]
        clients: Vec<usize>,
        /// Client counts for the read comparison. Sustained searches use the highest.
        #[arg(long, value_delimiter = ',', default_value = "64")]
        readers: Vec<usize>,
        /// The rows of the read comparison, each measured beside its peers. Default: all.
        #[arg(long, value_enum, value_delimiter = ',')]
        rows: Vec<Row>,
        /// Duration of each sustained round, in seconds. Searches must fill and seal an audit file of 64 MiB in it.
        #[arg(long, default_value_t = 60)]
        sustained_seconds: u64,
        #[arg(long, default_value_t = 8)]
        connections: usize,
        #[arg(long, default_value_t = 5)]
        rounds: usize,
        /// Person alerts to store for the search comparison.
        #[arg(long, default_value_t = 100_000)]
        persons: u64,
        /// Object alerts to store before the write and read comparisons. A tenth as many person alerts are added.
        #[arg(long, default_value_t = 10_000)]
        objects: u64,
    },
    /// Compares this build of alertd with another, to find regressions.
    Builds(builds::BuildsOptions),
    /// Slows the links and disks of the store and of etcd, and counts the calls that succeed. Disks need root.
    Slow,
    /// Measures the exchange between two states at a round trip of 100 ms.
    Exchange,
    /// Counts the bytes that two stores exchange to compare equal alerts.
    Reconcile {
        /// The alerts in each store.
        #[arg(long, default_value_t = 1_000_000, value_parser = clap::value_parser!(u64).range(1..))]
        alerts: u64,
    },
    /// Imports 100,000 alerts and undoes that, beside searches.
    Undo,
    /// Measures sealing and audit queries on a log, and on one a tenth as long.
    Audit {
        /// Millions of records in the long log. Each million needs 400 MB of disk.
        #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u64).range(3..=40))]
        millions: u64,
    },
    /// Kills and pauses the leader of the store and of etcd, and measures the gaps in writes and reads.
    Failover {
        /// Failovers for each system and kind of fault.
        #[arg(long, default_value_t = 30, value_parser = clap::value_parser!(u32).range(1..))]
        rounds: u32,
    },
    /// Loads a store of national size, and runs everyday work and failures on it under load. It can resume.
    National(national::Options),
    /// Keeps flights under watch, and measures how soon a new alert reaches them and what that costs.
    Watch(watch::Options),
    /// Counts fsyncs, ReadIndex requests, allocations and bytes per operation.
    Counters,
    /// Counts the instructions and allocations of the hot paths.
    Instructions,
}

#[tokio::main]
async fn main() -> anyhow::Result<()> {
    let Arguments { common, command } = Arguments::parse();
    let time = Duration::from_secs_f64(common.seconds);
    let data = common.data.unwrap_or_else(std::env::temp_dir);
    std::fs::create_dir_all(&data)?;
    // On tmpfs an fsync costs nothing. Instructions are counted without a disk.
    if !matches!(command, Command::Instructions) && rustix::fs::statfs(&data)?.f_type == 0x0102_1994 {
        anyhow::bail!("{} is on tmpfs: pass a directory on a disk to --data", data.display());
    }
    // Each HTTP/1.1 caller has a connection, and the usual soft limit is 1,024 open files.
    let files = getrlimit(Resource::Nofile);
    setrlimit(Resource::Nofile, Rlimit { current: files.maximum, ..files })?;
    let report = match command {
        Command::Floor => floor::report(&data, time).await?,
        Command::Load { mix, levels, persons, objects, clients, rates, connections, importing, nodes, cluster } => {
            let target = match cluster {
                Some(configs) => Target::existing(&configs)?,
                None => Target::start(nodes, Some(&data)).await?,
            };
            let options = LoadOptions { mix, levels, persons, objects, clients, rates, connections, importing, time };
            load::run(&target, &data, &options).await?
        }
        Command::Routing(options) => routing::run(&data, &options, time).await?,
        Command::Compare {
            against,
            clients,
            readers,
            rows,
            sustained_seconds,
            connections,
            rounds,
            persons,
            objects,
        } => {
            let sustained_time = Duration::from_secs(sustained_seconds);
            let options = CompareOptions {
                against,
                clients,
                readers,
                rows,
                connections,
                rounds,
                time,
                sustained_time,
                persons,
                objects,
            };
            compare::run(&data, &options).await?
        }
        Command::Audit { millions } => audit::run(millions * 1_000_000).await?,
        Command::Builds(options) => builds::run(&data, &options, time).await?,
        Command::Exchange => exchange::run().await?,
        Command::Reconcile { alerts } => reconcile::run(alerts).await?,
        Command::Undo => undo::run().await?,
        Command::Slow => slow::run(&data).await?,
        Command::Failover { rounds } => failover::run(&data, rounds).await?,
        Command::National(options) => national::run(&data, &options, time).await?,
        Command::Watch(options) => watch::run(&data, &options).await?,
        Command::Counters => counters::counters(&data, time).await?,
        Command::Instructions => counters::instructions()?,
    };
    report.write(&common.out)?;
    Ok(())
}

//! `alert-bench`: measures the store, and compares it with other systems and hardware baselines.

use std::{
    path::{Path, PathBuf},
    time::Duration,
};

use alert_bench::{
    commands::{
        counters,
        grow::{self, GrowOptions},
        load::{self, Level, LoadOptions, Mix},
        searches::{self, SearchesOptions},
    },
    compare::{self, Against, CompareOptions},
    floor,
    target::Target,
};
use alert_synth::kinds::Stored;
use clap::{Args, Parser, Subcommand};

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
    /// Where reports go.
    #[arg(long, global = true, default_value = "bench-results")]
    out: PathBuf,
    /// Where data of nodes and peers goes, on the disk that is measured; removed at the end. Default: the system's
    /// temporary directory.
    #[arg(long, global = true)]
    data: Option<PathBuf>,
    /// Seconds of each measurement.
    #[arg(long, global = true, default_value_t = 5.0)]
    seconds: f64,
}

#[derive(Subcommand)]
enum Command {
    /// What this machine can do at all.
    Floor,
    /// A closed loop and an open one, up to the knee.
    Load {
        #[arg(long, value_enum, default_value_t = Mix::Border)]
        mix: Mix,
        /// Read levels of searches.
        #[arg(long, value_enum, value_delimiter = ',', default_value = "bounded")]
        levels: Vec<Level>,
        /// Persons stored before.
        #[arg(long, default_value_t = 2000)]
        persons: u64,
        /// Objects stored before.
        #[arg(long, default_value_t = 20_000)]
        objects: u64,
        /// Clients of the closed loop.
        #[arg(long, value_delimiter = ',', default_value = "1,16,64")]
        clients: Vec<usize>,
        /// Operations a second of the open loop; default: shares of what the closed loop reached.
        #[arg(long, value_delimiter = ',')]
        rates: Vec<f64>,
        #[arg(long, default_value_t = 8)]
        connections: usize,
        /// Alerts a second that are imported meanwhile.
        #[arg(long, default_value_t = 0.0)]
        importing: f64,
        #[arg(long, default_value_t = 3)]
        nodes: u64,
        /// Loads a cluster that runs already: the directory with its clients' configuration.
        #[arg(long)]
        cluster: Option<PathBuf>,
    },
    /// What each kind of search costs, among as many alerts as asked.
    Searches {
        /// Persons and objects stored, step by step.
        #[arg(long, value_delimiter = ',', default_value = "100000+100000,1000000+1000000")]
        stored: Vec<Stored>,
        #[arg(long, default_value_t = 16)]
        clients: usize,
        #[arg(long, default_value_t = 8)]
        connections: usize,
        /// Alerts a second that are imported while all is measured once more.
        #[arg(long, default_value_t = 0.0)]
        importing: f64,
        #[arg(long, default_value_t = 1)]
        nodes: u64,
        /// Asks a cluster that runs already and holds what `stored` says: the directory with its clients' configuration.
        #[arg(long)]
        cluster: Option<PathBuf>,
    },
    /// The same work side by side with etcd, PostgreSQL and a bare RocksDB.
    Compare {
        #[arg(long, value_enum, value_delimiter = ',', default_value = "writes,reads,persons,import")]
        against: Vec<Against>,
        /// Clients of the durable writes.
        #[arg(long, value_delimiter = ',', default_value = "1,64,256")]
        clients: Vec<usize>,
        #[arg(long, default_value_t = 8)]
        connections: usize,
        #[arg(long, default_value_t = 5)]
        rounds: usize,
        /// Persons that are searched among.
        #[arg(long, default_value_t = 100_000)]
        persons: u64,
        /// Objects stored before writes and reads, with a tenth as many persons.
        #[arg(long, default_value_t = 10_000)]
        objects: u64,
    },
    /// What growth costs.
    Grow {
        /// Alerts in all, step by step.
        #[arg(long, value_delimiter = ',', default_value = "100000,1000000,10000000")]
        sizes: Vec<u64>,
        /// Of a hundred alerts so many are persons.
        #[arg(long, default_value_t = 17)]
        persons_per_hundred: u64,
    },
    /// fsyncs, probes, allocations and bytes for each operation.
    Counters,
    /// Instructions and allocations of the hot paths.
    Instructions {
        /// Fails when a path is above its bound, or has none.
        #[arg(long)]
        check: bool,
    },
}

#[tokio::main]
async fn main() -> anyhow::Result<()> {
    let Arguments { common, command } = Arguments::parse();
    let time = Duration::from_secs_f64(common.seconds);
    let data = common.data.unwrap_or_else(std::env::temp_dir);
    std::fs::create_dir_all(&data)?;
    // On tmpfs an fsync costs nothing. Instructions are counted without a disk.
    if !matches!(command, Command::Instructions { .. }) && rustix::fs::statfs(&data)?.f_type == 0x0102_1994 {
        anyhow::bail!("{} lies in memory: name a directory on a disk with --data", data.display());
    }
    let report = match command {
        Command::Floor => floor::report(&data, time).await?,
        Command::Load { mix, levels, persons, objects, clients, rates, connections, importing, nodes, cluster } => {
            let target = target(cluster, nodes, &data).await?;
            let options = LoadOptions { mix, levels, persons, objects, clients, rates, connections, importing, time };
            load::run(&target, &data, &options).await?
        }
        Command::Searches { stored, clients, connections, importing, nodes, cluster } => {
            let is_filled = cluster.is_some();
            let target = target(cluster, nodes, &data).await?;
            let options = SearchesOptions { stored, is_filled, clients, connections, importing, time };
            searches::run(&target, &data, &options).await?
        }
        Command::Compare { against, clients, connections, rounds, persons, objects } => {
            let options = CompareOptions { against, clients, connections, rounds, time, persons, objects };
            compare::run(&data, &options).await?
        }
        Command::Grow { sizes, persons_per_hundred } => {
            grow::run(&data, &GrowOptions { sizes, persons_per_hundred, time }).await?
        }
        Command::Counters => counters::counters(&data, time).await?,
        Command::Instructions { check } => counters::instructions(check)?,
    };
    report.write(&common.out)?;
    Ok(())
}

/// The cluster whose files are in `running`, or a new one.
async fn target(running: Option<PathBuf>, nodes: u64, data: &Path) -> anyhow::Result<Target> {
    match running {
        Some(configs) => Target::existing(&configs),
        None => Target::start(nodes, Some(data)).await,
    }
}

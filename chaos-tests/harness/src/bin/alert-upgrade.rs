//! `alert-upgrade`: tests an upgrade from a released build, or records that build's data as a fixture.

use std::path::PathBuf;

use alert_harness::upgrade::{Release, fixture, rolling};
use clap::Parser;

/// Upgrades a local three-node cluster from an older build to this one, one node at a time, under load. It also
/// takes the whole cluster back before it finalises the upgrade.
#[derive(Parser)]
#[command(name = "alert-upgrade", version)]
struct Arguments {
    /// The directory with the older build's alertd, alertctl and alert-config.
    release: PathBuf,
    /// Instead, write a data directory, a backup and an audit log of that build to this .tar.gz file.
    #[arg(long, value_name = "FILE")]
    fixture: Option<PathBuf>,
}

#[tokio::main]
async fn main() -> anyhow::Result<()> {
    let arguments = Arguments::parse();
    let release = Release::in_directory(&arguments.release)?;
    match arguments.fixture {
        Some(file) => fixture::write(&release, &file).await,
        None => rolling::run(&release).await,
    }
}

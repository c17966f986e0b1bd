//! Syncs an invented sanctions list and screens an invented flight, with `alertctl`.

use std::{fs, path::Path};

use alert_synth::{
    Generator,
    lists::{LISTED_PASSENGER_EVERY, write_flight, write_list},
};
use anyhow::ensure;
use tokio::process::Command;

use super::stage::{Stage, thousands};
use crate::process::{LocalCluster, find};

const ENTRIES: u64 = 500;
const PASSENGERS: u64 = 150;
/// Lines of the screening that are shown: its verdict, and the top of its table.
const LINES_SHOWN: usize = 8;

pub(super) async fn sync_and_screen(cluster: &LocalCluster, seed: u64, stage: &mut Stage) -> anyhow::Result<()> {
    stage.heading(&format!("A sanctions list of {} entries, and a flight of {PASSENGERS}", thousands(ENTRIES)));
    let (generator, mut list, mut flight) = (Generator::new(seed), Vec::new(), Vec::new());
    write_list(&generator, 0..ENTRIES, &mut list)?;
    write_flight(&generator, PASSENGERS, &mut flight)?;
    fs::write(cluster.directory().join("sanctions.xml"), list)?;
    fs::write(cluster.directory().join("flight.edi"), flight)?;

    let alertctl = find("alertctl", "alert-client")?;
    let bureau = ("bureau", "alert-management");
    for count in ["added", "unchanged"] {
        let report = run(&alertctl, cluster, bureau, "sync --source UK-SANCTIONS sanctions.xml", stage).await?;
        let expected = [count.to_owned(), ENTRIES.to_string()];
        let line = report.lines().find(|line| line.split_whitespace().eq(&expected));
        ensure!(line.is_some(), "expected {ENTRIES} entries to be {count}:\n{report}");
        stage.block(line.unwrap_or_default());
    }
    let sources = run(&alertctl, cluster, bureau, "sources", stage).await?;
    stage.block(&sources);
    let command = "screen flight.edi --read-level linearizable";
    let verdicts = run(&alertctl, cluster, ("search", "border-control"), command, stage).await?;
    stage.block(&verdicts.lines().take(LINES_SHOWN).chain(["..."]).collect::<Vec<_>>().join("\n"));
    for entry in 0..PASSENGERS.div_ceil(LISTED_PASSENGER_EVERY) {
        ensure!(verdicts.contains(&format!("UK-SANCTIONS SYN{entry:07}")), "entry {entry} was not found:\n{verdicts}");
    }
    Ok(())
}

/// Shows the command and returns its output. Exit code 5 passes, because a common name may truncate a search.
async fn run(
    alertctl: &Path,
    cluster: &LocalCluster,
    (client, purpose): (&str, &str),
    arguments: &str,
    stage: &Stage,
) -> anyhow::Result<String> {
    stage.line(&format!("$ alertctl {arguments}"));
    let mut command = Command::new(alertctl);
    command.args(arguments.split(' ')).args(["--purpose", purpose]).current_dir(cluster.directory());
    let output = command.env("ALERTCTL_CONFIG", cluster.client_config_path(client)?).output().await?;
    let errors = String::from_utf8_lossy(&output.stderr);
    ensure!(matches!(output.status.code(), Some(0 | 5)), "alertctl {arguments} failed: {errors}");
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

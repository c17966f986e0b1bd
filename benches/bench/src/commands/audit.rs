//! Sealing and `alertctl audit` on one node with a long log.

use std::{
    path::{Path, PathBuf},
    process::Command,
    time::{Duration, Instant},
};

use alert_core::{alert::time::iso_text, audit::first_sequence};
use alert_harness::{
    audit_log::{self, ALERT, OFFICER, OFFICER_SEARCHES, SIGHTINGS, files},
    process::{LocalCluster, find},
};
use anyhow::{Context, ensure};

use crate::{
    cpu,
    report::{Report, Table},
    row,
};

const FILE_BYTES: usize = 64 << 20;
const ROUNDS: usize = 5;
const LIMIT: Duration = Duration::from_secs(3600);
const DAY_MS: u64 = 24 * 3600 * 1000;

pub async fn run(records: u64) -> anyhow::Result<Report> {
    let mut report = Report::begin("audit", "Audit queries");
    let mut table = Table::new(
        format!("Logs of {} and {records} searches", records / 10),
        &["figure", "short log", "long log", "long / short"],
    );
    for ((name, short), (_, long)) in measure(records / 10).await?.into_iter().zip(measure(records).await?) {
        table.push(row![name, short, long, long / short]);
    }
    report.table(table);
    Ok(report)
}

fn bytes(files: Vec<PathBuf>) -> anyhow::Result<f64> {
    files.iter().map(|file| Ok(file.metadata()?.len() as f64)).sum()
}

/// The milliseconds from the start of `alertctl` to its end.
fn query(cluster: &LocalCluster, words: &[&str], expected: u64) -> anyhow::Result<f64> {
    let (mut command, began) = (Command::new(find("alertctl", "alert-client")?), Instant::now());
    let output =
        command.arg("--config").arg(cluster.client_config_path("auditor")?).arg("audit").args(words).output()?;
    let (took, rows) = (began.elapsed(), String::from_utf8_lossy(&output.stdout).lines().skip(1).count() as u64);
    ensure!(
        output.status.success() && rows == expected,
        "{words:?}: {rows} rows; {}",
        String::from_utf8_lossy(&output.stderr)
    );
    Ok(took.as_secs_f64() * 1e3)
}

fn sealed_records(directory: &Path) -> anyhow::Result<f64> {
    let last = files(directory, "log")?.pop().and_then(|path| first_sequence(path.file_name()?.to_str()?));
    Ok(last.context("no plain file")? as f64)
}

async fn measure(records: u64) -> anyhow::Result<Vec<(&'static str, f64)>> {
    let cluster = LocalCluster::builder().nodes(1).start().await?;
    let node = cluster.node(1)?;
    let directory = node.config()?.storage.audit_directory;
    query(&cluster, &["who-saw", ALERT], 0)?;
    node.terminate(LIMIT).await?;
    audit_log::append(&node, records, FILE_BYTES)?;
    let mut figures = vec![("bytes per plain record", bytes(files(&directory, "log")?)? / records as f64)];
    node.start()?;
    node.wait_ready().await?;
    audit_log::until_sealed(&directory, LIMIT).await?;
    let (pid, sealed) = (node.pid().context("the node has ended")?, sealed_records(&directory)?);
    figures.extend([
        ("bytes per sealed record", bytes(files(&directory, "sealed")?)? / sealed),
        ("index bytes per sealed record", bytes(files(&directory, "index")?)? / sealed),
        ("CPU us to seal a record", cpu::used_us(&[pid]) as f64 / sealed),
        ("first who-saw after the start, ms", query(&cluster, &["who-saw", ALERT], SIGHTINGS)?),
    ]);
    let day = iso_text(jiff::Timestamp::now().as_millisecond() as u64 - DAY_MS);
    for (name, words, expected) in [
        ("who-saw, ms", &["who-saw", ALERT][..], SIGHTINGS),
        ("one officer's day, ms", &["asked", "--by", OFFICER, "--from", &day], OFFICER_SEARCHES),
        ("searches for a number, ms", &["asked", "--number", &audit_log::document(7)], 1),
        ("searches for a name, ms", &["asked", "--name", &audit_log::name(7)], 1),
    ] {
        let mut times = (0..ROUNDS).map(|_| query(&cluster, words, expected)).collect::<anyhow::Result<Vec<_>>>()?;
        times.sort_by(f64::total_cmp);
        figures.push((name, times[ROUNDS / 2]));
    }
    figures.push(("peak memory of the node, MB", crate::cpu::peak_bytes(pid).context("no peak memory")? as f64 / 1e6));
    Ok(figures)
}

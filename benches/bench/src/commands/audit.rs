//! Sealing and `alertctl audit` on one node with a long log.

use std::{
    path::{Path, PathBuf},
    process::Command,
    time::{Duration, Instant},
};

use alert_core::{alert::time::iso_text, audit::first_sequence};
use alert_harness::{
    audit_log::{self, ALERT, OFFICER, OFFICER_SEARCHES, SIGHTINGS, files},
    process::{CLIENTS, Links, LocalCluster, find, wait_until},
    s3_server::{BUCKET, S3Server},
};
use anyhow::{Context, ensure};

use crate::{
    cpu,
    report::{Report, Table},
    row,
};

const FILE_BYTES: usize = 64 << 20;
const STORE_ROUND_TRIP: Duration = Duration::from_millis(30);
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
    query(&cluster, &["asked", "--by", OFFICER], 0)?;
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
        figures.push((name, median(&cluster, words, expected)?));
    }
    figures.push(("peak memory of the node, MB", crate::cpu::peak_bytes(pid).context("no peak memory")? as f64 / 1e6));
    match S3Server::start().await {
        Some(server) => figures.extend(measure_archive(&cluster, &server).await?),
        None => eprintln!("The archive is not measured, because SeaweedFS (weed) is not installed."),
    }
    Ok(figures)
}

fn median(cluster: &LocalCluster, words: &[&str], expected: u64) -> anyhow::Result<f64> {
    let mut times = (0..ROUNDS).map(|_| query(cluster, words, expected)).collect::<anyhow::Result<Vec<_>>>()?;
    times.sort_by(f64::total_cmp);
    Ok(times[ROUNDS / 2])
}

/// Has the node archive its log, and queries only the archive.
async fn measure_archive(cluster: &LocalCluster, server: &S3Server) -> anyhow::Result<[(&'static str, f64); 2]> {
    let (node, store, key) = (cluster.node(1)?, format!("s3://{BUCKET}"), cluster.directory().join("key"));
    let recipient =
        Command::new(find("alertctl", "alert-client")?).args(["backup", "keygen"]).arg(&key).output()?.stdout;
    let until = iso_text(jiff::Timestamp::now().as_second() as u64 * 1000);
    query(cluster, &["who-saw", ALERT], SIGHTINGS)?;
    node.terminate(LIMIT).await?;
    node.configure(|it| {
        (it.backup.audit_store, it.backup.s3_endpoint) = (Some(store.clone()), Some(server.endpoint.clone()));
        it.backup.audit_recipients = Some(vec![String::from_utf8_lossy(&recipient).trim().into()]);
        it.backup.s3_credentials_file = Some(server.credentials_file.clone());
    })?;
    node.start()?;
    node.wait_ready().await?;
    wait_until("the archive", LIMIT, || async {
        tokio::time::sleep(Duration::from_secs(1)).await;
        let metrics = node.ops("/metrics").await?.body;
        Ok(metrics
            .lines()
            .find_map(|it| it.strip_prefix("alertstore_audit_archive_age_seconds ")?.parse::<f64>().ok())
            .filter(|it| it.is_finite()))
    })
    .await?;
    node.terminate(LIMIT).await?;

    let (mut links, behind) = (Links::default(), server.endpoint.trim_start_matches("http://").parse()?);
    let endpoint = format!("http://{}", links.listen(([127, 0, 0, 1], 0).into(), Some(CLIENTS), 1, behind).await?);
    links.delay(CLIENTS, 1, STORE_ROUND_TRIP / 2);
    links.delay(1, CLIENTS, STORE_ROUND_TRIP / 2);
    let (key, credentials) = (key.to_string_lossy(), server.credentials_file.to_string_lossy());
    let place =
        ["--store", &store, "--identity", &key, "--s3-endpoint", &endpoint, "--s3-credentials-file", &credentials];
    let took_ms =
        median(cluster, &[&["who-saw", ALERT, "--offline", "--until", &until][..], &place].concat(), SIGHTINGS)?;
    Ok([
        ("who-saw in the archive, ms", took_ms),
        ("MB that it fetches", links.bytes_sent() as f64 / 1e6 / ROUNDS as f64),
    ])
}

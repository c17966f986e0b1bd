//! Restarts, a lost disk, mass expiry, backup and restore.

use std::{
    fs,
    time::{Duration, Instant, SystemTime},
};

use alert_client::AlertClient;
use alert_harness::process::wait_until;
use alert_proto::v1 as pb;
use alert_synth::plain;
use anyhow::ensure;
use futures::stream;
use tokio::{task::spawn_blocking, time::sleep};

use super::{
    Figures,
    store::{LIMIT, Store},
    traffic::finds_planted,
};

const SAMPLE_PARTS: u32 = 20;

fn since(what: &str, began: Instant) -> (String, f64) {
    (format!("{what}, s"), began.elapsed().as_secs_f64())
}

/// Kills the leader.
pub async fn restart(store: &Store) -> anyhow::Result<Figures> {
    let node = store.cluster().node(store.cluster().wait_leader().await?)?;
    let (began, killed) = (Instant::now(), node.clone());
    spawn_blocking(move || killed.restart()).await??;
    node.wait_ready().await?;
    Ok(vec![since("until ready", began), store.memory()])
}

/// The leader loses its disk, and rejoins.
pub async fn replace(store: &Store) -> anyhow::Result<Figures> {
    let node = store.cluster().node(store.cluster().wait_leader().await?)?;
    let (began, lost) = (Instant::now(), node.clone());
    spawn_blocking(move || lost.kill().and_then(|()| lost.wipe()).and_then(|()| lost.start())).await??;
    node.wait_ready().await?;
    wait_until("the promotion", LIMIT, || async {
        Ok(store
            .cluster()
            .status(node.id())
            .await
            .ok()
            .filter(|it| it.members.iter().all(|member| member.kind == "voter")))
    })
    .await?;
    Ok(vec![since("until it votes", began), store.memory()])
}

async fn count(client: &AlertClient, is_counted: impl Fn(pb::AlertState) -> bool) -> anyhow::Result<u64> {
    let rows = client.statistics(pb::StatisticsRequest::default()).await?.rows;
    Ok(rows.iter().filter(|row| is_counted(row.state())).map(|row| row.count).sum())
}

/// Imports alerts with one expiry and one that starts right after it, and waits for that time. Returns how many alerts
/// must then be expired.
pub async fn await_expiry(store: &Store, alerts: u64) -> anyhow::Result<u64> {
    let bureau = store.target.client("bureau", 1)?;
    let (all, expired) =
        (count(&bureau, |_| true).await?, count(&bureau, |state| state == pb::AlertState::Expired).await?);
    // Beyond the loaded objects, and beyond those of an earlier attempt.
    let first = 300_000_000 + 2 * all;
    // A sample predicts the duration of the import.
    let (began, sample) = (Instant::now(), alerts.div_ceil(SAMPLE_PARTS.into()));
    store.target.import(stream::iter(store.records.mixed(0..0, first..first + sample))).await?;
    let at = SystemTime::now() + Duration::from_secs(5) + began.elapsed().mul_f64(1.5) * SAMPLE_PARTS;
    let expiring = store.records.mixed(0..0, first + sample..first + sample + alerts).map(move |mut alert| {
        alert.core.get_or_insert_default().requested_expiry = Some(at.into());
        alert
    });
    let expected = expired + store.target.import(stream::iter(expiring)).await?;
    let number = store.planted() + expected;
    let mut scheduled = plain::person(number, format!("planted-{number}"));
    scheduled.core.get_or_insert_default().valid_from = Some((at + Duration::from_millis(1)).into());
    store.target.import(stream::iter([scheduled])).await?;
    sleep(at.duration_since(SystemTime::now()).unwrap_or_default()).await;
    Ok(expected)
}

pub async fn expire(store: &Store, expected: u64) -> anyhow::Result<Figures> {
    let (began, bureau) = (Instant::now(), store.target.client("bureau", 1)?);
    wait_until("the scheduled alert", LIMIT, || async {
        Ok(finds_planted(&bureau, 2 * (store.planted() + expected)).await?.then_some(()))
    })
    .await?;
    let scheduled = since("until an alert that starts meanwhile is found", began);
    wait_until("the expiry", LIMIT, || async {
        sleep(Duration::from_secs(1)).await;
        Ok((count(&bureau, |state| state == pb::AlertState::Expired).await? >= expected).then_some(()))
    })
    .await?;
    Ok(vec![scheduled, since("until all have expired", began), store.memory()])
}

/// Deletes the backup and the copy afterwards.
pub async fn backup_and_restore(store: &Store) -> anyhow::Result<Figures> {
    let (began, held) = (Instant::now(), count(&store.target.client("bureau", 1)?, |_| true).await?);
    store.alertctl("operator", &["backup", "--to", "backups"]).await?;
    let backup = since("backup", began);

    let (began, copy) = (Instant::now(), store.cluster().write_node()?);
    let [from, key] = [("from", "backups"), ("identity", "backup.key")]
        .map(|(flag, name)| format!("--{flag}={}", store.path(name).display()));
    let (restored, backups) = (copy.clone(), store.path("backups"));
    spawn_blocking(move || {
        restored.wipe()?;
        let output = restored.run_verb(&["restore", "--drill", "--erased-may-come-back", &from, &key])?;
        ensure!(output.status.success(), "the restore failed: {}", String::from_utf8_lossy(&output.stderr));
        fs::remove_dir_all(backups)?;
        restored.start()
    })
    .await??;
    copy.wait_ready().await?;
    let restore = since("restore, until ready", began);

    let mut config = store.cluster().client_config("bureau")?;
    config.cluster.seeds = vec![copy.client_address()?];
    let client = AlertClient::builder().config(&config).build()?;
    ensure!(count(&client, |_| true).await? >= held, "the restored copy has fewer than {held} alerts");
    for number in 0..2 * store.planted() {
        ensure!(finds_planted(&client, number).await?, "the restored copy lacks a planted hit");
    }
    spawn_blocking(move || copy.kill().and_then(|()| copy.wipe())).await??;
    Ok(vec![backup, restore, store.memory()])
}

//! One long round for each contender. Short rounds end before most sealing and compaction, so here the clock runs
//! until the servers are idle.

use std::time::{Duration, Instant};

use super::rounds::Contender;
use crate::{
    cpu,
    load::{closed, connect},
    report::{Report, Table},
    row,
    target::Target,
};

/// Runs each contender with `clients` for `time`. Returns how many audit files `target` sealed under load.
pub(super) async fn compare(
    target: &Target,
    contenders: Vec<Contender>,
    clients: usize,
    time: Duration,
    report: &mut Report,
) -> anyhow::Result<usize> {
    let columns = [
        "workload",
        "per second",
        "then busy s",
        "per second until idle",
        "p99 ms",
        "server CPU us",
        "failed",
        "files sealed under load",
        "sealed afterwards",
    ];
    let mut table = Table::new(format!("Sustained load, {clients} callers for {time:?} each"), &columns);
    let mut sealed_under_load = 0;
    for Contender { name, work, pids, .. } in contenders {
        println!("sustained {name}");
        connect(&work, clients, 1 << 32).await;
        let before_us = cpu::used_us_when_idle(&pids).await?;
        let (sealed_before, began) = (target.sealed_audit_files()?, Instant::now());
        let outcome = closed(&work, clients, 0, Duration::ZERO, time).await;
        let sealed_at_end = target.sealed_audit_files()?;
        outcome.first_error.iter().for_each(|error| println!("{name}: first error: {error}"));
        let used_us = cpu::used_us_when_idle(&pids).await?.saturating_sub(before_us) as f64;
        let (units, took_s) = (outcome.units as f64, began.elapsed().as_secs_f64());
        table.push(row![
            name,
            outcome.rate(),
            took_s - time.as_secs_f64(),
            units / took_s,
            outcome.ms(0.99),
            used_us / units,
            outcome.failed.to_string(),
            (sealed_at_end - sealed_before).to_string(),
            (target.sealed_audit_files()? - sealed_at_end).to_string(),
        ]);
        sealed_under_load += sealed_at_end - sealed_before;
    }
    report.table(table);
    Ok(sealed_under_load)
}

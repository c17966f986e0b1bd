//! One long round of exact searches, and one of object writes. Short rounds end before most sealing and compaction, so
//! here the clock runs until the servers are idle.

use std::time::{Duration, Instant};

use alert_peers::Etcd;
use alert_proto::v1 as pb;

use super::{
    CompareOptions,
    builds::cpu_us_when_idle,
    etcd::{Gets, Puts},
    reads::{filled_follower, follower, is_exact},
};
use crate::{
    cpu,
    load::closed,
    mix::{Searches, Subjects, Write},
    report::Table,
    row,
    target::{Records, Target},
};

pub(super) async fn compare(
    target: &Target,
    etcd: Option<&Etcd>,
    records: &Records,
    options: &CompareOptions,
) -> anyhow::Result<Table> {
    let (connections, at) = (options.connections, follower(target).await?);
    let searches = Searches::for_strangers(target, records, pb::ReadLevel::Bounded, connections, Some(&at), is_exact)?;
    let writes = Write::new(target, records, Subjects::Objects, connections)?;
    let bytes = writes.mean_bytes();
    let mut runs = vec![
        ("exact search, bounded", searches.work(), target.pids()),
        ("object alerts", writes.work(), target.pids()),
    ];
    if let Some(etcd) = etcd {
        let (member, keys) = filled_follower(etcd, options).await?;
        runs.push((
            "etcd get, serializable",
            Gets::of(etcd, member, connections, keys, true).await?.work(),
            etcd.pids(),
        ));
        runs.push(("etcd puts", Puts::to_leader(etcd, connections, bytes).await?.work(), etcd.pids()));
    }
    let columns =
        ["workload", "per second", "then busy s", "per second until idle", "p99 ms", "server CPU us", "failed"];
    let mut table = Table::new(format!("{} callers for {:?} each", options.readers, options.time), &columns);
    for (name, work, pids) in runs {
        println!("{name}");
        let (before_us, began) = (cpu::used_us(&pids), Instant::now());
        let outcome = closed(&work, options.readers, 0, Duration::ZERO, options.time).await;
        outcome.first_error.iter().for_each(|error| println!("{name}: first error: {error}"));
        let used_us = cpu_us_when_idle(&pids).await?.saturating_sub(before_us) as f64;
        let (units, took_s) = (outcome.units as f64, began.elapsed().as_secs_f64());
        let (busy_s, failed) = (took_s - options.time.as_secs_f64(), outcome.failed.to_string());
        table.push(row![name, outcome.rate(), busy_s, units / took_s, outcome.ms(0.99), used_us / units, failed]);
    }
    Ok(table)
}

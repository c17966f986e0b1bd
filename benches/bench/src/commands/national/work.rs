//! Searches and everyday commands.

use std::{
    fs,
    time::{Duration, Instant},
};

use alert_proto::v1 as pb;
use alert_synth::{Generator, kinds::Kind, lists::write_list, plain};
use anyhow::ensure;

use super::{Figures, store::Store};
use crate::{commands::load::measured_of, load::closed, mix::Searches};

const CALLERS: usize = 8;
const LIST_ENTRIES: usize = 50;
const SOURCE: &str = "--source=NATIONAL-LIST";
const SYNC: [&str; 4] = ["sync", SOURCE, "--max-age=never", "list.xml"];

pub async fn searches(store: &Store, time: Duration) -> anyhow::Result<Figures> {
    store.settle().await?;
    let mut figures = Figures::new();
    for kind in [
        Kind::StrangersNumber,
        Kind::ObjectsNumber,
        Kind::StrangersZone,
        Kind::StrangersNameAndDate,
        Kind::StrangersName,
    ] {
        let queries = kind.queries(store.records.generator(), store.stored());
        let work = Searches::new(&store.target, queries, pb::ReadLevel::Bounded, CALLERS, None)?.work();
        // A node in service has warm caches.
        closed(&work, CALLERS, 0, Duration::ZERO, time).await;
        let (outcome, cpu_us) =
            measured_of(&store.target.pids(), closed(&work, CALLERS, 0, Duration::ZERO, time)).await;
        ensure!(outcome.failed == 0, "a search failed: {}", outcome.first_error.unwrap_or_default());
        let measured = [("a second", outcome.rate()), ("p99, ms", outcome.ms(0.99)), ("server CPU, us", cpu_us)];
        figures.extend(measured.map(|(name, value)| (format!("{}: {name}", kind.name()), value)));
    }
    figures.push(store.memory());
    Ok(figures)
}

/// Searches are incomplete during a first sync, so it runs without load.
pub async fn first_sync(store: &Store) -> anyhow::Result<()> {
    write_list(&Generator::new(2), 0..LIST_ENTRIES as u64, &mut fs::File::create(store.path("list.xml"))?)?;
    store.alertctl("bureau", &SYNC).await?;
    // Bounded reads may be a second old.
    tokio::time::sleep(Duration::from_secs(1)).await;
    Ok(())
}

/// Each time is that of `alertctl`, from its start to its end.
pub async fn everyday(store: &Store) -> anyhow::Result<Figures> {
    let reports = tempfile::tempdir_in(store.path(""))?;
    let (number, to) = (plain::passport(0), format!("--to={}/out", reports.path().display()));
    let mut figures = Figures::new();
    for (client, arguments) in [
        ("bureau", &SYNC[..]),
        ("bureau", &["list", SOURCE]),
        ("bureau", &["export", SOURCE]),
        ("bureau", &["statistics"]),
        ("subject-access", &["subject-access", "--name=Anna Eriksson", "--born=1974-08-12", "--number", &number, &to]),
    ] {
        let began = Instant::now();
        let lines = store.alertctl(client, arguments).await?.lines().count();
        figures.push((format!("{}, s", arguments[0]), began.elapsed().as_secs_f64()));
        ensure!(arguments[0] != "export" || lines == LIST_ENTRIES, "the export has {lines} of {LIST_ENTRIES} alerts");
    }
    Ok(figures)
}

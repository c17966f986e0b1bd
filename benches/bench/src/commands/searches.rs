//! `alert-bench searches`: measures each kind of search at given store sizes, with and without concurrent writes.

use std::{path::Path, time::Duration};

use alert_proto::v1 as pb;
use alert_synth::kinds::{Kind, Stored};

use crate::{
    commands::load::{Beside, measured_of},
    floor::{self, Floor},
    load::closed,
    mix::{Passengers, Searches},
    report::{Cell, Report, Table},
    row,
    target::{Records, Target},
};

/// What is asked, and among how many.
#[derive(Debug, Clone)]
pub struct SearchesOptions {
    /// Sizes, each no smaller than the one before.
    pub stored: Vec<Stored>,
    /// The store has them already.
    pub is_filled: bool,
    pub clients: usize,
    pub connections: usize,
    /// Alerts a second that are imported while every search is measured a second time; 0 = it is measured once.
    pub importing: f64,
    pub time: Duration,
}

const WARM_UP: Duration = Duration::from_secs(1);

/// Fills the store step by step and asks each kind of question at every size; the floors are those of the disk below `directory`.
///
/// # Errors
/// The nodes fail.
pub async fn run(target: &Target, directory: &Path, options: &SearchesOptions) -> anyhow::Result<Report> {
    let mut report = Report::begin("searches", "Cost by kind of search");
    let floors = floor::below(directory, &mut report).await?;
    let records = Records::new(1);
    let columns =
        ["persons", "objects", "search", "per second", "p50 ms", "p99 ms", "nodes' CPU us", "concurrent imports/s"];
    let mut costs = Table::new(format!("{} concurrent calls", options.clients), &columns);
    let mut sizes = Table::new("The store", &["persons", "objects", "imported/s", "state B/alert"]);
    let beside = |rate| Beside::new(target, &records, options.connections, rate, options.time);
    let mut ways = vec![beside(0.0)?];
    if options.importing > 0.0 {
        ways.push(beside(options.importing)?);
    }
    let (mut before, mut first) = (Stored { persons: 0, objects: 0 }, 0);
    for &stored in &options.stored {
        let Stored { persons, objects } = stored;
        if !options.is_filled {
            anyhow::ensure!(
                persons >= before.persons && objects >= before.objects,
                "the sizes in --stored must not decrease"
            );
            let begun = std::time::Instant::now();
            let more = records.mixed(before.persons..persons, before.objects..objects);
            let created = target.import(futures::stream::iter(more)).await?;
            let [_, state, _] = target.bytes_on_disk(1)?;
            let rate = created as f64 / begun.elapsed().as_secs_f64();
            sizes.push(row![persons, objects, rate, state as f64 / (persons + objects).max(1) as f64]);
            before = stored;
        }
        for kind in Kind::ALL {
            let (name, queries) = (kind.name(), kind.queries(records.generator(), stored));
            if queries.is_empty() {
                continue;
            }
            let (work, clients) = match kind {
                // The node works on several passengers of a list at once.
                Kind::PassengerList => (Passengers::of(target, queries, 1)?.work(), 1),
                _ => {
                    let searches = Searches::new(target, queries, pb::ReadLevel::Bounded, options.connections, None)?;
                    (searches.work(), options.clients)
                }
            };
            for way in &ways {
                first += 1 << 40;
                let nodes = target.pids();
                let run = measured_of(&nodes, closed(&work, clients, first, WARM_UP, options.time));
                let ((outcome, cpu), imported) = way.run(first, run).await;
                if let Some(error) = &outcome.first_error {
                    report.note(format!("{name}: {} searches failed; first error: {error}", outcome.failed));
                }
                println!("{persons}+{objects} {name}: {:.0}/s, {} us", outcome.rate(), Cell::from(cpu).shown());
                let (rate, p50, p99) = (outcome.rate(), outcome.ms(0.5), outcome.ms(0.99));
                costs.push(row![persons, objects, name, rate, p50, p99, cpu, imported]);
            }
        }
    }
    if target.cluster().is_some() {
        let memory_mib = || (crate::cpu::resident_bytes(&target.pids()) >> 20) as f64;
        let (before, start) = (memory_mib(), super::grow::reopen(target).await?);
        let mut restart =
            Table::new("Restart of one node", &["all nodes' MiB before", "seconds until ready", "MiB after"]);
        restart.push(row![before, start.as_secs_f64(), memory_mib()]);
        report.table(restart);
    }
    report.table(costs.beside("per second", Floor::of_calls(&floors)).with_bars("per second"));
    if !options.is_filled {
        report.table(sizes.beside("imported/s", Floor::of_records(&floors)));
    }
    report.note(
        "For a batch, rate and CPU time are per passenger, and p50 and p99 are per list. The target is three times \
         the rate of single non-matching MRZ searches.",
    );
    report.note(match target.cluster() {
        Some(_) => "CPU time covers all nodes, including any concurrent import.",
        None => "The nodes' CPU time is unknown, because alert-bench did not start them.",
    });
    report.note("`alert-quality` counts the names, patterns and records that each kind of search reads.");
    Ok(report)
}

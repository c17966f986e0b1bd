//! `alert-bench load`: raises the load in steps until the cluster saturates.

use std::{path::Path, sync::Arc, time::Duration};

use alert_proto::v1 as pb;
use clap::ValueEnum;

use crate::{
    cpu,
    floor::{self, Floor},
    load::{Outcome, Work, closed, in_ms, open},
    mix::{Batches, Border, Import, Subjects, Write},
    report::{Cell, Plot, Report, Series, Table},
    row,
    target::{Records, Target},
};

/// The workload.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Mix {
    /// 640 searches per write, nearly all with no hit. One partner sends a quarter of them.
    Border,
    /// Creates one object alert per call.
    Write,
    /// Creates one person alert per call.
    WritePersons,
    /// Import streams, 98 % objects.
    Import,
    /// Lists of 300 passengers.
    PassengerLists,
}

/// The read level of a search.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Level {
    Linearizable,
    /// Never older than the same client's earlier responses.
    Session,
    /// At most one second stale. The default for searches.
    Bounded,
    Local,
}

impl Level {
    fn to_proto(self) -> pb::ReadLevel {
        match self {
            Self::Linearizable => pb::ReadLevel::Linearizable,
            Self::Session => pb::ReadLevel::Session,
            Self::Bounded => pb::ReadLevel::Bounded,
            Self::Local => pb::ReadLevel::Local,
        }
    }
}

/// What is loaded, and how hard.
#[derive(Debug, Clone)]
pub struct LoadOptions {
    pub mix: Mix,
    pub levels: Vec<Level>,
    /// Stored before the load begins.
    pub persons: u64,
    pub objects: u64,
    /// Clients of the closed loop, step by step.
    pub clients: Vec<usize>,
    /// Rates of the open loop; empty: steps up to the knee, from what the closed loop reached.
    pub rates: Vec<f64>,
    pub connections: usize,
    /// Alerts a second that are imported beside the load; 0 = none.
    pub importing: f64,
    pub time: Duration,
}

/// A step that has answered less than this share of what was asked when it ends is beyond the knee. The rest is for a
/// stall just before the end: a quarter of a second in five.
const KEPT_UP: f64 = 0.95;
/// Shares of the closed loop's rate that the open loop tries, up to the first that is not kept up. A closed loop of few
/// clients stays below what the nodes can do, so they go on beyond it.
const STEPS: [f64; 14] = [0.2, 0.4, 0.6, 0.8, 0.9, 1.0, 1.1, 1.25, 1.5, 2.0, 3.0, 4.0, 6.0, 8.0];
const WARM_UP: Duration = Duration::from_secs(1);

const COLUMNS: [&str; 13] = [
    "level",
    "loop",
    "offered/s",
    "completed/s",
    "p50 ms",
    "p90 ms",
    "p99 ms",
    "p99.9 ms",
    "max ms",
    "failed",
    "missed",
    "CPU us/op",
    "imported/s",
];

/// Loads `target` and reports; the floors are those of the disk below `directory`.
///
/// # Errors
/// Clients cannot be made, or the records to begin with cannot be stored.
pub async fn run(target: &Target, directory: &Path, options: &LoadOptions) -> anyhow::Result<Report> {
    let LoadOptions { mix, persons, objects, connections, .. } = *options;
    let mix_name = mix.to_possible_value().map(|value| value.get_name().to_owned()).unwrap_or_default();
    let mut report = Report::begin(format!("load-{mix_name}"), format!("Load: {mix_name}"));
    let floors = floor::below(directory, &mut report).await?;
    let records = Records::new(1);
    if persons + objects > 0 {
        println!("storing {persons} persons and {objects} objects");
        target.import(futures::stream::iter(records.mixed(0..persons, 0..objects))).await?;
    }
    let sides = target.cluster().and_then(|_| cpu::Groups::part(&target.pids()));
    report.note(match (target.cluster(), &sides) {
        (None, _) => "The nodes' CPU time is unknown, because alert-bench did not start them.",
        (_, Some(_)) => "Client and servers are in separate control groups.",
        (_, None) => "Client and servers share the CPUs: no permission to create control groups.",
    });
    let beside = Beside::new(target, &records, connections, options.importing, options.time)?;
    let is_search = matches!(mix, Mix::Border);
    let levels = if is_search { options.levels.clone() } else { vec![Level::Bounded] };
    let mut table = Table::new(format!("{mix_name}, {persons} persons and {objects} objects stored"), &COLUMNS);
    let mut parts = Table::new(
        "Latency by kind and node (of the last closed-loop step)",
        &["level", "kind or node", "count", "p50 ms", "p99 ms"],
    );
    let mut curves = Vec::new();
    let mut first = 0;
    for level in levels {
        let shown = if is_search { format!("{level:?}").to_lowercase() } else { "-".into() };
        let work: Arc<dyn Work> = match mix {
            Mix::Border => {
                Border::new(target, &records, persons.min(objects), level.to_proto(), connections).await?.work()
            }
            Mix::Write => Write::new(target, &records, Subjects::Objects, connections)?.work(),
            Mix::WritePersons => Write::new(target, &records, Subjects::Persons, connections)?.work(),
            Mix::Import => Import::new(target, &records, connections)?.work(),
            Mix::PassengerLists => Batches::of_passengers(target, &records, connections)?.work(),
        };
        let mut best = 0.0;
        for &clients in &options.clients {
            let run = measured(target, closed(&work, clients, first, WARM_UP, options.time));
            let ((outcome, cpu_us), imported) = beside.run(first, run).await;
            first += 1 << 40;
            best = f64::max(best, outcome.rate());
            table.push(cells(&shown, &format!("closed, {clients}"), None, &outcome, cpu_us, imported));
            println!("{shown} closed {clients}: {:.0}/s", outcome.rate());
            note_failure(&mut report, &outcome);
            parts.rows.retain(|row| row[0].shown() != shown);
            by_part(&mut parts, &shown, &outcome);
        }
        let per_operation = units_per_operation(mix);
        let rates = match options.rates.is_empty() {
            true => STEPS.iter().map(|share| share * best / per_operation).collect(),
            false => options.rates.clone(),
        };
        let mut curve = Vec::new();
        let mut last_kept_up = None;
        for rate in rates.into_iter().filter(|rate| *rate > 0.0) {
            let run = measured(target, open(&work, rate, first, WARM_UP, options.time));
            let ((outcome, cpu_us), imported) = beside.run(first, run).await;
            first += 1 << 40;
            let asked = rate * per_operation;
            table.push(cells(&shown, "open", Some(asked), &outcome, cpu_us, imported));
            println!("{shown} open {asked:.0}/s: {:.0}/s, p99 {:.1} ms", outcome.rate(), outcome.ms(0.99));
            note_failure(&mut report, &outcome);
            let kept_up = is_kept_up(asked, &outcome);
            curve.push((asked, outcome));
            if !kept_up {
                break;
            }
            last_kept_up = Some(table.rows.len() - 1);
        }
        if let Some(row) = last_kept_up {
            table.rows[row][1] = "open, last sustained".into();
        }
        let line = |quantile: f64| curve.iter().map(|(asked, outcome)| (*asked, outcome.ms(quantile))).collect();
        curves.push(Series::new(format!("{shown} p50"), line(0.5)));
        curves.push(Series::new(format!("{shown} p99"), line(0.99)));
    }
    let floor = match mix {
        Mix::Border | Mix::PassengerLists => {
            let calls = Floor::of_calls(&floors);
            Floor { per_second: calls.per_second * units_per_operation(mix), ..calls }
        }
        Mix::Write | Mix::WritePersons | Mix::Import => Floor::of_records(&floors),
    };
    report.table(table.beside("completed/s", floor));
    report.table(parts);
    report.plots.push(Plot::lines("Latency by rate (open loop)", "offered per second", "ms", curves).logarithmic());
    if is_search {
        report.note(
            "Assumed: 40 % plate or VIN, 40 % passport MRZ (document and holder), 15 % name and date, 5 % other \
             numbers; 26 hits per million. One partner sends a quarter of the searches, at the default level in place \
             of `local`.",
        );
    }
    report.note("Open loop: latency counts from the time an operation was due (corrected for coordinated omission).");
    if target.cluster().is_some() {
        report.note("CPU time covers the client and all nodes, including any concurrent import.");
    }
    report.note(format!(
        "A step is sustained if {:.0} % of the offered operations complete by its end. If the final step is \
         sustained, the saturation point is higher still.",
        KEPT_UP * 100.0
    ));
    Ok(report)
}

/// An import at a steady rate while something else is measured.
struct Beside {
    import: Option<Arc<dyn Work>>,
    alerts_per_second: f64,
    time: Duration,
}

impl Beside {
    /// Nothing is imported at a rate of 0.
    ///
    /// # Errors
    /// A client's files are missing.
    fn new(
        target: &Target,
        records: &Records,
        connections: usize,
        alerts_per_second: f64,
        time: Duration,
    ) -> anyhow::Result<Self> {
        let wanted = alerts_per_second > 0.0;
        let import = wanted.then(|| Import::new(target, records, connections)).transpose()?.map(Import::work);
        Ok(Self { import, alerts_per_second, time })
    }

    /// With how many alerts a second were imported meanwhile.
    async fn run<T>(&self, first: u64, measured: impl Future<Output = T>) -> (T, Option<f64>) {
        let Some(import) = &self.import else { return (measured.await, None) };
        let streams = self.alerts_per_second / units_per_operation(Mix::Import);
        let (measured, imported) = tokio::join!(measured, open(import, streams, first, WARM_UP, self.time));
        (measured, Some(imported.rate()))
    }
}

/// Whether a step answered as much a second as was `asked`.
fn is_kept_up(asked: f64, outcome: &Outcome) -> bool {
    outcome.rate() >= KEPT_UP * asked
}

fn units_per_operation(mix: Mix) -> f64 {
    match mix {
        Mix::Import => 1000.0,
        Mix::PassengerLists => crate::mix::PASSENGERS as f64,
        _ => 1.0,
    }
}

/// A run with the processor time of one of its units, client and servers, in microseconds; not a number where the
/// servers were not started here.
async fn measured(target: &Target, run: impl Future<Output = Outcome>) -> (Outcome, f64) {
    let mut pids = target.pids();
    if !pids.is_empty() {
        pids.push(std::process::id());
    }
    measured_of(&pids, run).await
}

/// The same over given processes; not a number where there are none.
pub async fn measured_of(pids: &[u32], run: impl Future<Output = Outcome>) -> (Outcome, f64) {
    let (before, begun) = (cpu::used_us(pids), std::time::Instant::now());
    let outcome = run.await;
    let used = cpu::used_us(pids).saturating_sub(before) as f64;
    // The warm-up works as hard as what is counted.
    let share = (outcome.time.as_secs_f64() / begun.elapsed().as_secs_f64()).min(1.0);
    let cpu_us = if pids.is_empty() { f64::NAN } else { used * share / outcome.units.max(1) as f64 };
    (outcome, cpu_us)
}

fn cells(
    level: &str,
    how: &str,
    asked: Option<f64>,
    outcome: &Outcome,
    cpu_us: f64,
    imported: Option<f64>,
) -> Vec<Cell> {
    row![
        level,
        how,
        asked,
        outcome.rate(),
        outcome.ms(0.5),
        outcome.ms(0.9),
        outcome.ms(0.99),
        outcome.ms(0.999),
        outcome.ms(1.0),
        outcome.failed,
        outcome.missed,
        cpu_us,
        imported
    ]
}

fn by_part(table: &mut Table, level: &str, outcome: &Outcome) {
    let kinds = outcome.by_kind.iter().map(|(kind, histogram)| ((*kind).to_owned(), histogram));
    let nodes = outcome.by_node.iter().map(|(node, histogram)| (format!("node {node}"), histogram));
    for (what, histogram) in kinds.chain(nodes) {
        table.push(row![level, what, histogram.len(), in_ms(histogram, 0.5), in_ms(histogram, 0.99)]);
    }
}

fn note_failure(report: &mut Report, outcome: &Outcome) {
    if let Some(error) = &outcome.first_error {
        report.note(format!("{} operations failed; first error: {error}", outcome.failed));
    }
}

#[cfg(test)]
mod tests {
    use futures::future::BoxFuture;
    use tokio::sync::Mutex;

    use super::*;
    use crate::load::Done;

    /// Does a hundred a second, one after the other.
    struct Hundred(Mutex<()>);

    impl Work for Hundred {
        fn once(&self, _: usize, _: u64) -> BoxFuture<'_, Result<Done, String>> {
            Box::pin(async {
                let _turn = self.0.lock().await;
                tokio::time::sleep(Duration::from_millis(10)).await;
                Ok(Done::one("x"))
            })
        }
    }

    #[tokio::test(start_paused = true)]
    async fn the_steps_go_on_to_the_first_that_is_not_kept_up() {
        let work: Arc<dyn Work> = Arc::new(Hundred(Mutex::default()));
        let mut lost = None;
        for rate in STEPS.map(|share| share * 100.0) {
            let outcome = open(&work, rate, 0, WARM_UP, Duration::from_secs(5)).await;
            if !is_kept_up(rate, &outcome) {
                lost = Some(rate);
                break;
            }
        }
        assert!(lost.is_some_and(|rate| (101.0..120.0).contains(&rate)), "{lost:?}");
    }

    #[test]
    fn searches_can_be_loaded_at_every_read_level() {
        for level in (1_i32..).map_while(|number| pb::ReadLevel::try_from(number).ok()) {
            let is_known = Level::value_variants().iter().any(|known| known.to_proto() == level);
            assert!(is_known, "{level:?}");
        }
    }
}

//! Measures the wall-clock cost of each kind of search on RocksDB. One thread takes a snapshot, parses the query,
//! searches and builds the candidates. A node does the same between receiving a request and writing its audit record.

use std::{
    cmp::Reverse,
    sync::mpsc::{self, RecvTimeoutError},
    time::{Duration, Instant},
};

use alert_core::{
    alert::RuleSet,
    pb,
    search::{
        Batch, Normaliser, SearchLimits,
        candidate::{self, CandidateScope},
        query,
    },
};
use alert_synth::kinds::{Kind, Stored};
use anyhow::{Result, anyhow};

use crate::{
    evaluate::{self, YEAR},
    population::Population,
    store::{Database, OneLabel},
    tally::Tally,
};

/// So often each query is asked with its blocks in the cache; the round with the median rate is shown.
const ROUNDS: usize = 3;
/// The same where single queries are timed: one round in a few meets a pause of the machine's.
const ROUNDS_OF_EACH: usize = 9;
/// Queries that a node answers from one snapshot, of a batch.
const SLICE: usize = 16;
/// Alerts are written for so long before anything is measured beside them: tables in memory are then full, and merging has begun.
const WRITTEN_BEFORE: Duration = Duration::from_secs(20);

/// The searches of one kind, each asked once.
#[derive(Default, Clone)]
struct Round {
    all: Tally,
    /// Those that show nobody.
    without_hit: Tally,
    /// What each took, in the order of the queries.
    times: Vec<Duration>,
}

/// Prints the head of the table that [`measure`] continues.
pub fn print_head() {
    println!(
        "| persons + objects, bytes per alert | search | n | per second | p50 ms | p99 ms | cold cache: p50 | p99 | during writes: per second | p50 | p99 | candidates | truncated % | records read | names | patterns |"
    );
    println!("|---|---|{}", "--:|".repeat(14));
}

/// Prints a row for each of `kinds`, of at most `each` queries, and one more for those of its searches that show nobody where some do. All are asked once
/// more while `writing` persons a second are written, unless that is 0.
pub fn measure(mut database: Database, population: &Population, kinds: &[Kind], each: u64, writing: u32) -> Result<()> {
    let bytes = database.bytes_on_disk() / population.alerts().max(1);
    let (stored, asked) = (stored(population), asked(population, kinds, each));
    let mut measured = Vec::new();
    for (kind, queries) in &asked {
        database = database.with_empty_cache()?;
        let first = round(&database, *kind, queries)?;
        measured.push((first, median_round(&database, *kind, queries)?));
    }
    let rounds = || asked.iter().map(|(kind, queries)| median_round(&database, *kind, queries)).collect();
    let beside: Vec<Round> =
        if writing == 0 { Vec::new() } else { beside_writes(&database, population, writing, rounds)? };
    let mut size = format!("{} + {}, {bytes}", stored.persons, stored.objects);
    for (at, ((kind, _), (first, again))) in asked.iter().zip(&measured).enumerate() {
        let beside = beside.get(at);
        print_row(&std::mem::take(&mut size), kind.name(), &again.all, &first.all, beside.map(|round| &round.all));
        let is_for_strangers = matches!(kind, Kind::StrangersZone | Kind::StrangersNameAndDate | Kind::StrangersName);
        if is_for_strangers && again.without_hit.asked > 0 {
            let beside = beside.map(|round| &round.without_hit);
            print_row("", "of these, no hit", &again.without_hit, &first.without_hit, beside);
        }
    }
    Ok(())
}

/// Prints what the queries of each kind take one by one, by the median of several rounds: all in a line, then the `count` slowest.
pub fn print_slowest(
    database: &Database,
    population: &Population,
    kinds: &[Kind],
    each: u64,
    count: usize,
) -> Result<()> {
    for (kind, queries) in asked(population, kinds, each) {
        let rounds = (0..ROUNDS_OF_EACH).map(|_| round(database, kind, &queries)).collect::<Result<Vec<_>>>()?;
        let median = |at: usize| {
            let mut times: Vec<Duration> = rounds.iter().map(|round| round.times[at]).collect();
            *times.select_nth_unstable(ROUNDS_OF_EACH / 2).1
        };
        let mut slowest: Vec<_> = queries.iter().enumerate().map(|(at, query)| (median(at), query)).collect();
        slowest.sort_by_key(|(took, _)| Reverse(*took));
        let [p50, p90, p99] = [2, 10, 100].map(|part| slowest[slowest.len() / part].0);
        println!("{}, {} queries: p50 {p50:.2?}, p90 {p90:.2?}, p99 {p99:.2?}", kind.name(), slowest.len());
        for (took, query) in slowest.into_iter().take(count) {
            println!("{took:>10.2?} {}", query.person.as_ref().map_or_else(|| format!("{query:?}"), evaluate::text));
        }
    }
    Ok(())
}

fn stored(population: &Population) -> Stored {
    Stored { persons: population.len(), objects: population.alerts() - population.len() }
}

/// At most `each` queries of those kinds that have any.
fn asked(population: &Population, kinds: &[Kind], each: u64) -> Vec<(Kind, Vec<pb::Query>)> {
    let asked = kinds.iter().map(|kind| {
        let queries = kind.queries(population.generator(), stored(population));
        let step = queries.len().div_ceil(each.max(1) as usize).max(1);
        (*kind, queries.into_iter().step_by(step).collect::<Vec<_>>())
    });
    asked.filter(|(_, queries)| !queries.is_empty()).collect()
}

fn print_row(size: &str, name: &str, cached: &Tally, first: &Tally, beside: Option<&Tally>) {
    let times = |tally: &Tally| {
        let mut tally = tally.clone();
        let [p50, p99] = [500, 990].map(|per_mille| f64::from(tally.micros_at(per_mille)) / 1e3);
        format!("{p50:.3} | {p99:.2}")
    };
    let with_rate = |tally: &Tally| format!("{:.0} | {}", tally.each_second(), times(tally));
    println!(
        "| {size} | {name} | {} | {} | {} | {} | {:.2} | {:.2} | {:.1} | {:.0} | {:.0} |",
        cached.asked,
        with_rate(cached),
        times(first),
        beside.map_or("- | - | -".into(), with_rate),
        cached.mean(cached.others),
        100.0 * cached.mean(cached.truncated),
        cached.mean(cached.scored),
        cached.mean(cached.names),
        cached.mean(cached.patterns),
    );
}

fn median_round(database: &Database, kind: Kind, queries: &[pb::Query]) -> Result<Round> {
    let mut rounds = (0..ROUNDS).map(|_| round(database, kind, queries)).collect::<Result<Vec<_>>>()?;
    rounds.sort_by(|a, b| a.all.each_second().total_cmp(&b.all.each_second()));
    Ok(rounds.swap_remove(ROUNDS / 2))
}

fn round(database: &Database, kind: Kind, queries: &[pb::Query]) -> Result<Round> {
    let (rules, labels, viewer) = (RuleSet::defaults(), OneLabel::new(), evaluate::viewer());
    let scope = CandidateScope { viewer: &viewer, rules: &rules, now_ms: 0, may_have: &|_| true };
    let mut round = Round::default();
    for slice in queries.chunks(if kind == Kind::PassengerList { SLICE } else { 1 }) {
        let mut started = Instant::now();
        let mut answers = Vec::with_capacity(slice.len());
        {
            let view = database.view()?;
            let mut batch = Batch::new(&view, Normaliser::default(), &viewer, &labels, rules.search_profile())?;
            for query in slice {
                let parsed = query::parse(query, YEAR, Normaliser::default());
                let parsed = parsed.map_err(|faults| anyhow!("invalid query {query:?}: {faults:?}"))?;
                let mut answer = batch.search(&parsed, SearchLimits::default())?;
                let mut shown = Vec::new();
                for found in answer.found.drain(..) {
                    std::hint::black_box(candidate::to_proto(&found, &scope)?);
                    shown.push(found.id);
                }
                answers.push((answer, shown, std::mem::replace(&mut started, Instant::now()).elapsed()));
            }
        }
        // Giving up the snapshot, its cursors and all that was read counts for the last.
        answers.last_mut().into_iter().for_each(|(.., took)| *took += started.elapsed());
        for (answer, shown, took) in answers {
            round.times.push(took);
            let tallies = [Some(&mut round.all), shown.is_empty().then_some(&mut round.without_hit)];
            for tally in tallies.into_iter().flatten() {
                tally.add_ids(&shown, None, took);
                tally.add_cost(&answer);
            }
        }
    }
    Ok(round)
}

/// Does `work` while another thread writes `rate` new persons a second, and says how many it did write.
fn beside_writes<T>(
    database: &Database,
    population: &Population,
    rate: u32,
    work: impl FnOnce() -> Result<T>,
) -> Result<T> {
    let started = Instant::now();
    std::thread::scope(|scope| {
        // The writer ends when the sender is gone, however `work` ends.
        let (is_working, ended) = mpsc::channel::<()>();
        let writer = scope.spawn(move || -> Result<u32> {
            let mut written = 0;
            // Whoever is behind catches up.
            let until_due = |written| (Duration::from_secs(1) * written / rate).saturating_sub(started.elapsed());
            while ended.recv_timeout(until_due(written)) == Err(RecvTimeoutError::Timeout) {
                let number = population.alerts() + u64::from(written);
                database.put(number, &population.alert(number))?;
                written += 1;
            }
            Ok(written)
        });
        std::thread::sleep(WRITTEN_BEFORE);
        let done = work();
        drop(is_working);
        let written = writer.join().map_err(|_| anyhow!("the writer thread panicked"))??;
        eprintln!("wrote {:.0} persons per second", f64::from(written) / started.elapsed().as_secs_f64());
        done
    })
}

//! Runs the compared systems in alternating rounds, so that background load affects all of them equally.

use std::{sync::Arc, time::Duration};

use crate::{
    commands::load::measured_of,
    floor::Floor,
    load::{Work, closed, connect, median},
    report::Table,
    row,
};

const WARM_UP: Duration = Duration::from_millis(500);

/// One side of a comparison.
pub(super) struct Contender {
    pub name: String,
    pub work: Arc<dyn Work>,
    pub pids: Vec<u32>,
    waits_until_idle: bool,
}

impl Contender {
    /// `pids`: its servers, whose processor time counts.
    pub fn new(name: impl Into<String>, work: Arc<dyn Work>, pids: Vec<u32>) -> Self {
        Self { name: name.into(), work, pids, waits_until_idle: false }
    }

    /// Lets its servers finish their deferred work after each round, so that it does not slow the next contender.
    pub fn waiting_until_idle(self) -> Self {
        Self { waits_until_idle: true, ..self }
    }
}

/// How they take turns.
pub(super) struct Rounds {
    pub clients: usize,
    pub rounds: usize,
    pub time: Duration,
}

/// What one round of one contender came to. What was not measured is not a number.
#[derive(Debug, Clone, Copy)]
pub(super) struct Round {
    pub rate: f64,
    pub p50_ms: f64,
    pub p99_ms: f64,
    pub server_cpu_us: f64,
    pub client_cpu_us: f64,
}

impl Rounds {
    /// Runs all rounds.
    ///
    /// # Errors
    /// A contender did nothing but fail.
    pub async fn run(&self, contenders: Vec<Contender>) -> anyhow::Result<Results> {
        let mut results: Vec<_> = contenders.iter().map(|contender| (contender.name.clone(), Vec::new())).collect();
        let mut first = 0;
        for contender in &contenders {
            connect(&contender.work, self.clients, first).await;
            first += 1 << 32;
        }
        for round in 0..self.rounds {
            for (contender, (_, results)) in contenders.iter().zip(&mut results) {
                let own = [std::process::id()];
                let run = closed(&contender.work, self.clients, first, WARM_UP, self.time);
                let ((outcome, server_cpu_us), client_cpu_us) = {
                    let before = crate::cpu::used_us(&own);
                    let measured = measured_of(&contender.pids, run).await;
                    let used = (crate::cpu::used_us(&own) - before) as f64;
                    let share = self.time.as_secs_f64() / (self.time + WARM_UP).as_secs_f64();
                    let units = measured.0.units.max(1) as f64;
                    (measured, used * share / units)
                };
                first += 1 << 32;
                if contender.waits_until_idle {
                    crate::cpu::used_us_when_idle(&contender.pids).await?;
                }
                if let Some(error) = &outcome.first_error {
                    anyhow::ensure!(!outcome.latency.is_empty(), "{}: {error}", contender.name);
                    println!("{}: {} failed; first error: {error}", contender.name, outcome.failed);
                }
                println!("round {} {}: {:.0}/s", round + 1, contender.name, outcome.rate());
                results.push(Round {
                    rate: outcome.rate(),
                    p50_ms: outcome.ms(0.5),
                    p99_ms: outcome.ms(0.99),
                    server_cpu_us,
                    client_cpu_us,
                });
            }
        }
        Ok(Results { clients: self.clients, rounds: results })
    }
}

/// The rounds of each contender.
pub(super) struct Results {
    pub clients: usize,
    pub rounds: Vec<(String, Vec<Round>)>,
}

impl Results {
    /// See [`table`].
    pub fn table(&self, title: &str, base: Option<usize>, floor: Floor) -> Table {
        let named: Vec<_> = self.rounds.iter().map(|(name, rounds)| (name.as_str(), rounds.clone())).collect();
        table(title, &named, base, floor)
    }

    pub fn position(&self, name: &str) -> Option<usize> {
        self.rounds.iter().position(|(contender, _)| contender == name)
    }

    pub fn median(&self, contender: usize, of: fn(&Round) -> f64) -> f64 {
        median(self.rounds[contender].1.iter().map(of).collect())
    }

    /// The rate of `contender` divided by that of `base`.
    pub fn ratio(&self, contender: usize, base: usize) -> f64 {
        ratio(&self.rounds[contender].1, &self.rounds[base].1)
    }
}

/// The median of the ratios of the rates, round by round.
fn ratio(rounds: &[Round], base: &[Round]) -> f64 {
    median(base.iter().zip(rounds).map(|(base, round)| round.rate / base.rate).collect())
}

/// Medians and spread by contender. `base` is the contender that the others' rates are divided by, round by round.
pub(super) fn table(title: &str, results: &[(&str, Vec<Round>)], base: Option<usize>, floor: Floor) -> Table {
    let of = match base {
        Some(base) => format!("x {}", results[base].0),
        None => "ratio".to_owned(),
    };
    let of_floor = format!("x {}", floor.name);
    let columns = [
        "workload",
        "per second",
        "lowest",
        "highest",
        of.as_str(),
        of_floor.as_str(),
        "p50 ms",
        "p99 ms",
        "server CPU us",
        "client CPU us",
    ];
    let mut table = Table::new(title, &columns);
    for (name, rounds) in results {
        let all = |of: fn(&Round) -> f64| rounds.iter().map(of).collect::<Vec<f64>>();
        let rates = all(|round| round.rate);
        let ratio = base.map(|base| ratio(rounds, &results[base].1));
        let rate = median(rates.clone());
        table.push(row![
            *name,
            rate,
            rates.iter().copied().fold(f64::INFINITY, f64::min),
            rates.iter().copied().fold(0.0, f64::max),
            ratio,
            rate / floor.per_second,
            median(all(|round| round.p50_ms)),
            median(all(|round| round.p99_ms)),
            median(all(|round| round.server_cpu_us)),
            median(all(|round| round.client_cpu_us)),
        ]);
    }
    let none = None::<f64>;
    table.push(row![floor.name, floor.per_second, none, none, none, 1.0, none, none, none, none]);
    table.with_bars("per second")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::report::Cell;

    #[test]
    fn the_middle_is_not_moved_by_one_bad_round() {
        assert_eq!(median(vec![3.0, 1.0, 900.0]), 3.0);
        assert_eq!(median(vec![1.0, 2.0]), 1.5);
        assert!(median(Vec::new()).is_nan());
    }

    #[test]
    fn a_rate_stands_beside_its_spread_its_peer_and_its_floor() {
        let rounds = |rates: [f64; 3]| {
            let round = |rate| Round { rate, p50_ms: f64::NAN, p99_ms: 2.0, server_cpu_us: 3.0, client_cpu_us: 4.0 };
            rates.map(round).to_vec()
        };
        let results = [("ours", rounds([10.0, 30.0, 20.0])), ("peer", rounds([20.0, 20.0, 40.0]))];
        let table = table("Writes", &results, Some(1), Floor { name: "fsync", per_second: 200.0 });
        assert_eq!(table.columns[4..6], ["x peer", "x fsync"]);
        let shown = |row: usize| table.rows[row].iter().map(Cell::shown).collect::<Vec<_>>();
        assert_eq!(shown(0), ["ours", "20.0", "10.0", "30.0", "0.50", "0.10", "-", "2.00", "3.00", "4.00"]);
        assert_eq!(shown(2)[..6], ["fsync", "200", "-", "-", "-", "1.00"]);
    }
}

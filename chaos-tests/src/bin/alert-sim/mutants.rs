//! Tests the checkers: enables each mutant and counts the seeds until it is caught.

use std::{
    sync::{
        Mutex,
        atomic::{AtomicBool, AtomicU64, Ordering::Relaxed},
    },
    thread,
    time::Instant,
};

use alert_chaos::validate::Verdict;
use alert_core::mutants::Mutant;

use crate::batch::simulate;

/// Plants each in turn; held when every one was caught.
pub fn run_all(first: u64, seeds: u64, jobs: usize, chosen: &[&str]) -> Verdict {
    let (mut missed, mut broken) = (Vec::new(), Vec::new());
    println!("{:<34} {:>6}  caught by", "mutant", "seeds");
    for mutant in chosen {
        let began = Instant::now();
        match hunt(mutant, first, seeds, jobs, &mut broken) {
            Some((count, seed, how)) => {
                let took = began.elapsed().as_secs();
                println!("{:<34} {count:>6}  seed {seed}, {took} s: {how}", mutant);
            }
            None => {
                println!("{:<34}      -  not caught within {seeds} seeds", mutant);
                missed.push(mutant);
            }
        }
    }
    println!("{} of {} caught", chosen.len() - missed.len(), chosen.len());
    broken.iter().for_each(|(seed, how)| println!("seed {seed} fails without a mutant: {how}"));
    if missed.is_empty() && broken.is_empty() { Verdict::Held } else { Verdict::Violated }
}

/// The verb of the command line.
pub fn run(first: u64, seeds: u64, jobs: usize, only: &[String]) -> Verdict {
    let is_chosen =
        |it: &&Mutant| if only.is_empty() { !it.was_real() } else { only.iter().any(|name| name == it.name()) };
    let chosen = Vec::from_iter(Mutant::ALL.iter().filter(is_chosen).map(|it| it.name()));
    run_all(first, seeds, jobs, &chosen)
}

/// The number of seeds up to the first one that finds a violation, that seed, and what it found. What a seed finds
/// without the bug goes to `broken`.
fn hunt(
    mutant: &str,
    first: u64,
    seeds: u64,
    jobs: usize,
    broken: &mut Vec<(u64, String)>,
) -> Option<(u64, u64, String)> {
    let (next, found) = (AtomicU64::new(0), AtomicBool::new(false));
    let broken = Mutex::new(broken);
    let caught: Mutex<Option<(u64, u64, String)>> = Mutex::new(None);
    thread::scope(|scope| {
        for _ in 0..jobs {
            scope.spawn(|| {
                loop {
                    let number = next.fetch_add(1, Relaxed);
                    if number >= seeds || found.load(Relaxed) {
                        return;
                    }
                    let seed = first + number;
                    let outcome = simulate(seed, Some(mutant), None);
                    let Some(how) = outcome.violations.into_iter().next() else { continue };
                    // It is the planted bug that was seen only if the seed holds without it.
                    if let Some(real) = simulate(seed, None, None).violations.into_iter().next() {
                        broken.lock().expect("nobody panics with it").push((seed, real));
                        continue;
                    }
                    found.store(true, Relaxed);
                    let mut caught = caught.lock().expect("nobody panics with it");
                    if caught.as_ref().is_none_or(|(count, ..)| number + 1 < *count) {
                        *caught = Some((number + 1, seed, how));
                    }
                }
            });
        }
    });
    caught.into_inner().expect("nobody panics with it")
}

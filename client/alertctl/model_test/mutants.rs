//! The model test must detect each kind of fault that release 0.5.0 had.

use alert_base::mutants::SightMutant::{self, *};

use super::{check::run_seed, shrink::shrink};

/// A change of the generator gives each seed other steps. The test then searches this many for a new one.
const SEARCHED_SEEDS_MAX: u64 = 2000;

/// Each mutant with a seed that detects it, and the kind of difference.
const DETECTED: [(SightMutant, u64, &str); 12] = [
    (ListDropsLimits, 2, "LEAK"),
    (OutrankedWaits, 16, "MISSED"),
    (BlockSpansCategories, 10, "MISSED"),
    (BlockSkipsStored, 1, "LEAK"),
    (BlockStaysInSource, 56, "LEAK"),
    (CancelledReturns, 7, "LEAK"),
    (ErasedReturns, 35, "LEAK"),
    (SyncCancelsAny, 24, "MISSED"),
    (DecidedIsGap, 14, "GAP"),
    (ExpiryAwaitsDue, 80, "LEAK"),
    (StartAwaitsDue, 30, "MISSED"),
    (RestoreDropsDecisions, 25, "LEAK"),
];

fn detects(mutant: SightMutant, seed: u64, kind: &str) -> bool {
    SightMutant::plant(Some(mutant));
    let result = run_seed(seed);
    SightMutant::plant(None);
    result.is_err_and(|failure| failure.kind() == kind) && run_seed(seed).is_ok()
}

#[test]
fn each_mutant_is_detected() {
    let mut advice = Vec::new();
    for (mutant, _, kind) in DETECTED.into_iter().filter(|&(mutant, seed, kind)| !detects(mutant, seed, kind)) {
        let found = (1..=SEARCHED_SEEDS_MAX).find(|seed| detects(mutant, *seed, kind));
        SightMutant::plant(Some(mutant));
        advice.push(match found.and_then(|seed| Some((seed, shrink(run_seed(seed).err()?)))) {
            Some((seed, failure)) => format!("{mutant:?} needs another seed; record {seed}:\n{failure}"),
            None => format!("{mutant:?} is not detected by any of {SEARCHED_SEEDS_MAX} seeds"),
        });
    }
    assert!(advice.is_empty(), "{}", advice.join("\n"));
}

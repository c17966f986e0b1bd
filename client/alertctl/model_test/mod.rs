//! The model test of three rules: an alert in force is found by everyone entitled to it, nobody else sees it, and a
//! reader that relies on an answer is told of each difference that it can see.
//!
//! `generate` chooses everyday jobs (`step`) on a few colliding subjects (`content`). `product` does them with the real
//! code, and `model` as the manual says. After each, `check` compares every search and feed of four readers,
//! `notices` their hits, and `watches` their lists under watch. `shrink` shortens a failure.
//!
//! The test is part of `alertctl`, because it runs the real `sync`.
//!
//! `MODEL_SEQUENCES=n` sets the number of sequences, `MODEL_SEED=n` the seed of the first, and
//! `MODEL_FAILURES=n` how many failures end the test.

mod cases;
mod check;
mod content;
mod generate;
mod model;
#[cfg(debug_assertions)]
mod mutants;
mod notices;
mod product;
mod shrink;
mod step;
pub mod transcript;
mod watches;

const SEQUENCES_DEFAULT: u64 = 100;

fn variable(name: &str) -> Option<u64> {
    std::env::var(name).ok().map(|text| text.parse().unwrap_or_else(|_| panic!("{name} must be a whole number")))
}

#[test]
fn an_alert_in_force_is_found_by_everyone_entitled_to_it_and_by_nobody_else() {
    let first = variable("MODEL_SEED").unwrap_or_else(|| alert_synth::test_seed().wrapping_mul(1_000_000));
    let sequences = variable("MODEL_SEQUENCES").unwrap_or(SEQUENCES_DEFAULT);
    let (mut compared, mut failures) = (0, 0);
    for seed in (0..sequences).map(|it| first.wrapping_add(it)) {
        match check::run_seed(seed) {
            Ok(steps) => compared += steps as u64,
            Err(failure) => {
                println!("MODEL_SEED={seed} MODEL_SEQUENCES=1 fails. Shrunk:\n{}", shrink::shrink(failure));
                failures += 1;
                assert!(failures < variable("MODEL_FAILURES").unwrap_or(1), "the product and the model disagree");
            }
        }
    }
    assert_eq!(failures, 0, "the product and the model disagree");
    let planned = sequences * check::STEPS_PER_SEQUENCE as u64;
    println!("{sequences} sequences from seed {first} pass, with {compared} of {planned} steps compared");
    assert!(sequences < SEQUENCES_DEFAULT || compared > planned * 9 / 10, "the model leaves too many steps undecided");
}

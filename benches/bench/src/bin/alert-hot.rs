//! Runs one hot path a given number of times. `alert-bench` uses it to count allocations, and to count instructions
//! under `valgrind --tool=callgrind`.

use std::alloc::System;

use alert_bench::hot::{Hot, Path};
use clap::Parser;
use stats_alloc::{INSTRUMENTED_SYSTEM, Region, StatsAlloc};

#[global_allocator]
static ALLOCATOR: &StatsAlloc<System> = &INSTRUMENTED_SYSTEM;

#[derive(Parser)]
struct Arguments {
    #[arg(value_enum)]
    path: Path,
    times: usize,
    /// Prepare inputs for this many iterations, so that two runs have the same setup cost.
    #[arg(long)]
    made_for: Option<usize>,
}

fn main() {
    let Arguments { path, times, made_for } = Arguments::parse();
    let mut hot = Hot::new(path, made_for.unwrap_or(times));
    let region = Region::new(ALLOCATOR);
    let mut sum = 0;
    for _ in 0..times {
        sum += std::hint::black_box(hot.go());
    }
    let used = region.change();
    println!("allocations {}", used.allocations + used.reallocations);
    println!("bytes {}", used.bytes_allocated);
    println!("result {sum}");
}

//! The library behind `alert-bench`: measures the store, and compares it with other systems and hardware baselines.
//!
//! * [`floor`]: hardware baselines
//! * [`load`], [`mix`], [`commands::load`]: load generators, workloads and `alert-bench load`
//! * [`compare`]: comparisons with etcd, PostgreSQL and plain RocksDB
//! * [`commands::routing`]: load balancing and hedging
//! * [`hot`], [`commands::counters`]: in-memory hot paths, and counts of instructions, allocations and fsyncs
//! * [`target`], [`cpu`], [`machine`], [`report`]: the cluster under test, resource use, hardware details and reports

pub mod commands;
pub mod compare;
pub mod cpu;
pub mod floor;
pub mod hot;
pub mod load;
pub mod machine;
pub mod mix;
pub mod report;
pub mod target;

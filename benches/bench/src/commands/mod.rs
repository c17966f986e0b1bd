//! Subcommands of `alert-bench`.

pub mod audit;
pub mod counters;
pub mod exchange;
pub mod failover;
pub mod load;
pub mod national;
pub mod reconcile;
pub mod routing;
pub mod slow;
pub mod undo;
pub mod watch;

//! The subcommands of `alert-bench` that need no folder of their own.

pub mod counters;
pub mod grow;
pub mod load;
pub mod searches;

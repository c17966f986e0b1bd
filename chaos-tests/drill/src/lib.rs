//! Failure drills: the library behind the program `alert-chaos`. `docs/drills.md` is the manual.
//!
//! A drill goes through the modules in this order:
//!
//! 1. [`scenario`] reads the faults and objectives, and [`plan`] resolves their targets and checks the quorum.
//! 2. [`cluster`] starts a local cluster or connects to an existing one. It injects and heals the faults.
//! 3. [`drill`] runs the schedule, while `load` sends calls and [`monitor`] polls every node.
//! 4. [`recording`] saves the observations. [`judge`] reads only them, so a saved drill can be checked again.
//! 5. [`rules`] replays the recorded metrics through the shipped alert rules.
//! 6. [`report`] writes the result as text, JSON and HTML.

pub mod cluster;
pub mod drill;
pub mod judge;
mod load;
pub mod monitor;
pub mod plan;
pub mod progress;
pub mod recording;
pub mod report;
pub mod rules;
pub mod scenario;
pub mod stop;

pub use load::{
    alerts::{SOURCE_SYSTEM, drill_alerts, remove_drill_alerts},
    probe::Probe,
};

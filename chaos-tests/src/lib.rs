//! The deterministic simulator and the history checkers. The harness for real processes is the crate `alert-harness`.
//!
//! * [`model`]: call histories and the specification of an alert
//! * [`validate`]: checks histories
//! * [`sim`]: whole clusters in one thread on virtual time, repeatable from a seed
//! * [`clients`]: the workload of a simulated cluster
//! * [`faults`]: fault injection in a simulated cluster
//! * [`report`]: timelines and HTML reports of a run

pub mod clients;
pub mod faults;
pub mod model;
pub mod report;
pub mod sim;
pub mod validate;

//! What a node may do, and the tasks that it runs.
//!
//! * `table`: every [`Condition`], with its check and its effects
//! * `registry`: the conditions that are raised now. Detectors raise and clear them; all other code asks for an effect.
//! * `journal`: the events, which are the changes of conditions, readiness, leader and membership
//! * `supervisor`: starts, restarts and stops every long-lived [`Task`]

mod journal;
mod registry;
mod supervisor;
mod table;
#[cfg(test)]
mod tests;

pub use journal::SavedEvents;
pub use registry::{Health, Readiness, check_lines};
pub use supervisor::{Duty, Phase, Round};
pub use table::{Condition, Effect};

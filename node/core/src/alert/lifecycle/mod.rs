//! The alert life cycle, as pure functions of values and a time.
//!
//! * `transition`: state transitions, activation and compatibility
//! * `restriction`: the restrictions in effect at a given time, and the time of their next change
//! * `action`: the action shown to a caller in given territories
//! * `tombstone`: the record that remains of an ended alert

mod action;
mod restriction;
mod tombstone;
mod transition;

pub use action::{ActionGround, ShownAction, action_for, next_effect_boundary, owners_text};
pub use restriction::{ActiveFlag, EffectiveRestrictions, effective, is_over, next_boundary};
pub use tombstone::tombstone;
pub use transition::{Next, Standing, Step, WrongState, settle, standing, transition};

#[cfg(test)]
mod tests;

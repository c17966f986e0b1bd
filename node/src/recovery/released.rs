//! The paths of release 0.2.0.

pub use crate::command::backup::{back_up, restore, restore_encrypted};

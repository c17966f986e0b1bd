//! Fault injection: selects the faults for a seed and records whether each took effect.

mod nemesis;
mod operator;
mod plan;
mod tally;

pub use nemesis::Nemesis;
pub use operator::{Operator, Order};
pub use plan::{Kind, Plan};
pub use tally::Tally;

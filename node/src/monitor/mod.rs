//! Background tasks that turn the state of the node and its machine into health checks and metrics.

mod machine;
mod node;
mod sources;

pub use machine::watch_machine;
pub use node::watch_node;

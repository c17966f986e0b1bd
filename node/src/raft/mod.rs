//! Consensus. The only place, the log store apart, that names openraft.
//!
//! * [`node`]: everything together: [`RaftNode`] is the store, and its administration, to the rest of the node
//! * [`types`], [`wire`], [`options`], [`limits`]: what consensus is made of, its bytes, what it is told
//! * [`hello`], [`peers`], [`channel`], [`append_link`], [`network`]: to other nodes
//! * [`server`], [`service`], [`history`]: from other nodes
//! * [`state_machine`], [`snapshot_policy`], [`snapshot_send`], [`snapshot_receive`]: the state
//! * [`propose`], [`anchors`]: changes; [`duty`]: those that the leader makes by itself: [`due`], [`feed_compaction`],
//!   [`tick`], [`command_level`]; [`next_index`]: a change of normaliser
//! * [`read_pump`], [`prober`], [`reads`]: reads
//! * [`leadership`], [`clocks`]: who leads, and what time it is
//! * [`membership`], [`transfer`], [`admin`]: for operators; [`stuck_disk`]: a transfer that no operator has to ask for

pub mod admin;
pub mod divergence;
pub mod leadership;
pub mod limits;
pub mod membership;
pub mod network;
pub mod node;
pub mod options;
pub mod propose;
pub mod read;
pub mod server;
pub mod service;
pub mod snapshot;
pub mod state_machine;
pub mod tasks;
#[cfg(test)]
pub(crate) mod tests;
pub mod transfer;
pub mod transport;

pub use node::{RaftNode, StartError};
pub use options::{RaftOptions, Timings};
pub use service::ForwardHandler;

/// openraft's handle.
pub type Consensus = openraft::Raft<crate::storage::types::TypeConfig, state_machine::StateMachine>;

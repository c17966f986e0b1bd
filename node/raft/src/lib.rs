//! Consensus, built on openraft.
//!
//! * [`node`]: [`RaftNode`], the handle that the rest of the node uses
//! * [`options`], [`limits`]: settings
//! * [`transport`], [`network`]: calls to other nodes; [`server`], [`service`], `link_service`: calls from other nodes
//! * [`propose`]: writes; [`read`]: reads; [`state_machine`], [`snapshot`]: the applied state
//! * [`leadership`]: the current leader; [`failure_detector`]: its liveness; `delivery`: its service;
//!   [`transfer`]: its change
//! * [`membership`]: changes of the members; [`divergence`]: the log divergence check
//! * [`disk_space`]: whether a quorum has room; [`time_guard`]: the time that entries carry

mod changes_seen;
mod delivery;
pub mod disk_space;
pub mod divergence;
pub mod failure_detector;
pub mod leadership;
pub mod limits;
mod link_service;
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
pub mod time_guard;
pub mod transfer;
pub mod transport;
mod write_latency;

pub use node::{RaftNode, StartError};
pub use options::{RaftOptions, Timings};

/// openraft's handle.
pub type Consensus = openraft::Raft<alert_storage::types::TypeConfig, state_machine::StateMachine>;

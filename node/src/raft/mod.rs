//! Consensus, built on openraft.
//!
//! * [`node`]: [`RaftNode`], the store and its administration as the rest of the node sees them
//! * [`options`], [`limits`]: settings
//! * [`transport`], [`network`]: calls to other nodes; [`server`], [`service`], `link_service`: calls from other nodes
//! * [`propose`]: writes; [`read`]: reads; [`state_machine`], [`snapshot`]: the applied state
//! * [`tasks`]: background tasks, most of them on the leader
//! * [`leadership`]: the current leader; [`failure_detector`]: its liveness; [`divergence`]: the log divergence check
//! * [`fence`], `fork_guard`, `loss`, [`survivors`]: guards against restores, recoveries and rollbacks
//! * [`disk_space`]: nearly full disks
//! * [`membership`], `join`, [`transfer`], `upgrade`, [`admin`]: operator commands
//! * `report`, `lineage`: what this node tells other nodes and clients about itself and its cluster

#[path = "../cluster/admin.rs"]
pub mod admin;
mod checks;
#[path = "../cluster/cluster_checks.rs"]
mod cluster_checks;
pub mod disk_space;
pub mod divergence;
pub mod failure_detector;
pub mod fence;
#[path = "../recovery/fork_guard.rs"]
mod fork_guard;
#[path = "../cluster/join.rs"]
mod join;
pub mod leadership;
pub mod limits;
mod lineage;
mod link_service;
#[path = "../recovery/loss.rs"]
mod loss;
pub mod membership;
pub mod network;
pub mod node;
pub mod options;
pub mod propose;
pub mod read;
#[path = "../recovery/readmit.rs"]
pub mod rejoin;
#[path = "../cluster/report.rs"]
mod report;
pub mod server;
pub mod service;
pub mod snapshot;
pub mod state_machine;
#[path = "../recovery/survivors.rs"]
pub mod survivors;
pub mod tasks;
#[cfg(test)]
pub(crate) mod tests;
pub mod time_guard;
pub mod transfer;
pub mod transport;
#[path = "../cluster/upgrade.rs"]
mod upgrade;

pub use node::{RaftNode, StartError};
pub use options::{RaftOptions, Timings};
pub use service::ForwardHandler;

/// openraft's handle.
pub type Consensus = openraft::Raft<crate::storage::types::TypeConfig, state_machine::StateMachine>;

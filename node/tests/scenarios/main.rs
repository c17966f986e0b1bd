//! Scenarios on assembled nodes in one process, and the order of the node's modules.

mod api;
mod layers;
mod raft;

//! Tests that span the log, the state and its checkpoints.

mod migration;

//! The parts of a node that only scenario tests inspect.

use std::sync::Arc;

use tokio::sync::watch;

use super::RaftNode;
use crate::{
    Consensus,
    read::{Reads, read_index::ReadPump},
    transport::clocks::VoterClocks,
};

impl RaftNode {
    pub fn consensus(&self) -> &Consensus {
        &self.0.raft
    }

    pub fn clocks(&self) -> &Arc<VoterClocks> {
        &self.0.clocks
    }

    pub fn pump(&self) -> &ReadPump {
        &self.0.pump
    }

    pub fn reads(&self) -> &Reads {
        &self.0.reads
    }

    /// True unless a change of the members holds the turn.
    pub fn is_turn_free(&self) -> bool {
        self.0.changes.one_at_a_time.try_lock().is_ok()
    }

    /// How many snapshots are on their way here.
    pub fn snapshots_under_way(&self) -> watch::Receiver<usize> {
        self.0.snapshots.under_way()
    }
}

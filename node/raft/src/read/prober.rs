//! Sends a ReadIndex request: to the quorum if this node is the leader, otherwise to the leader.

use std::{sync::Arc, time::Duration};

use alert_storage::types::NodeId;
use futures::{FutureExt, future::BoxFuture};

use super::{
    confirm::{self, HeartbeatRounds},
    read_index::Prober,
};
use crate::{
    Consensus,
    leadership::ClusterView,
    transport::{
        clocks::VoterClocks,
        peers::{ConnectionKind, Peers},
        wire,
    },
};

/// Asks consensus.
#[derive(Clone)]
pub struct RaftProber {
    pub(crate) raft: Consensus,
    pub(crate) cluster: Arc<ClusterView>,
    pub(crate) peers: Peers,
    pub(crate) clocks: Arc<VoterClocks>,
    pub(crate) rounds: Arc<HeartbeatRounds>,
}

impl Prober for RaftProber {
    fn probe(&self, patience: Duration) -> BoxFuture<'static, Result<u64, String>> {
        self.clone().follow_leader(patience).boxed()
    }

    fn is_port(&self) -> bool {
        self.peers.is_port_link(self.cluster.own_id())
    }
}

impl RaftProber {
    /// Asks the leader. If it is replaced meanwhile, asks its successor without waiting for a timeout.
    async fn follow_leader(self, patience: Duration) -> Result<u64, String> {
        let mut leader = self.cluster.leader_id().ok_or("there is no leader at present")?;
        loop {
            let request = async {
                if leader == self.cluster.own_id() {
                    self.rounds.read_index(&self.raft).await
                } else {
                    self.ask(leader, patience).await
                }
            };
            leader = tokio::select! {
                biased;
                result = request => return result,
                successor = self.cluster.successor_of(leader) => successor,
            };
        }
    }

    async fn ask(&self, leader: NodeId, patience: Duration) -> Result<u64, String> {
        let wall_clock_ms = self.clocks.own_ms();
        let connection = self.peers.connection(leader, ConnectionKind::Control, patience).await;
        let mut client = connection.map_err(|error| error.to_string())?.client();
        let asked = wire::ReadIndexAsked { patience_ms: patience.as_millis() as u64, wall_clock_ms };
        let mut frame = self.cluster.low_disks.request(wire::frame(&asked));
        confirm::add_term(&self.raft, frame.metadata_mut()).await;
        let reply = client.read_index(frame).await.map_err(|status| status.message().to_owned())?;
        self.peers.note_contact(leader);
        match wire::decode(&reply.into_inner().payload).map_err(|error| error.to_string())? {
            wire::ReadIndexReply::Index(index) => Ok(index),
            wire::ReadIndexReply::NotLeader(other) => {
                Err(format!("node {leader} is not the leader; it follows {other:?}"))
            }
            wire::ReadIndexReply::NoQuorum => Err(format!("leader {leader} cannot reach a quorum")),
        }
    }
}

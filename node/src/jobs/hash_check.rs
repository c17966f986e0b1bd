//! The leader's part in comparing state hashes; see `alert_core::state::hash_check`.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use alert_core::{
    pb::RaftFrame,
    state::{HashMark, Meta, command::Command, read_hash_mark},
};
use arc_swap::ArcSwapOption;
use futures::future::join_all;
use tokio::time::{Instant, sleep, timeout};

use super::{Duty, Leader};
use crate::{
    raft::transport::{
        peers::{ConnectionKind, Peers},
        wire,
    },
    storage::types::NodeId,
};

/// How long a request waits for a connection to a voter.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);
/// A voter that has not applied the mark yet is asked so many times, with this pause.
const ATTEMPTS: u32 = 10;
const PAUSE: Duration = Duration::from_millis(200);
/// A state that does not change is still compared this often.
const UNCHANGED_INTERVAL: Duration = Duration::from_secs(6 * 3600);

/// Why the last comparison was inconclusive although hashes differed.
pub type Disagreement = Arc<ArcSwapOption<String>>;

/// Compares the hashes once per interval.
pub struct HashCheck {
    peers: Peers,
    interval: Duration,
    disagreement: Disagreement,
    due: Instant,
    /// The last hash on which all answers agreed, and when.
    agreed: Option<(u128, Instant)>,
}

impl HashCheck {
    pub fn new(peers: Peers, interval: Duration, disagreement: Disagreement) -> Self {
        Self { peers, interval, disagreement, due: Instant::now() + interval, agreed: None }
    }

    async fn compare(&mut self, leader: &Leader) -> Option<()> {
        let hash = leader.read("the state hash", Meta::read).await?.state_hash;
        let is_unchanged = self.agreed.is_some_and(|(agreed, at)| agreed == hash && at.elapsed() < UNCHANGED_INTERVAL);
        if is_unchanged || !leader.proposer.takes(&Command::MarkHash) {
            return None;
        }
        leader.propose("a state hash mark", Command::MarkHash).await.ok()?.ok()?;
        let own = leader.read("the state hash mark", read_hash_mark).await??;
        let voters: Vec<NodeId> = leader.cluster.membership().voter_ids().collect();
        let own_id = leader.cluster.own_id();
        let peers = &self.peers;
        let asked = voters.iter().map(|&id| async move {
            Some((id, if id == own_id { own.hash } else { hash_of(peers, id, own.round).await? }))
        });
        let hashes: BTreeMap<NodeId, u128> = join_all(asked).await.into_iter().flatten().collect();
        let count = |hash: u128| hashes.values().filter(|other| **other == hash).count();
        let majority = hashes.values().copied().find(|hash| 2 * count(*hash) > voters.len());
        let is_unanimous = count(own.hash) == hashes.len();
        let disagreement = (majority.is_none() && !is_unanimous).then(|| {
            let listed: Vec<String> = hashes.iter().map(|(id, hash)| format!("node {id} has {hash:032x}")).collect();
            format!("the voters' state hashes differ and none has a majority: {}", listed.join(", "))
        });
        if let Some(reason) = &disagreement {
            tracing::error!(reason, "failed to confirm the state hash");
        }
        self.disagreement.store(disagreement.map(Arc::new));
        let mark = HashMark { round: own.round, hash: majority? };
        leader.propose("the majority's state hash", Command::ConfirmHash { mark }).await.ok()?.ok()?;
        self.agreed = is_unanimous.then(|| (own.hash, Instant::now()));
        Some(())
    }
}

impl Duty for HashCheck {
    async fn look(&mut self, leader: &Leader) -> Duration {
        if Instant::now() >= self.due {
            self.compare(leader).await;
            self.due = Instant::now() + self.interval;
        }
        self.due.saturating_duration_since(Instant::now())
    }
}

/// The hash that a voter noted in `round`; `None` if it does not answer or lags.
async fn hash_of(peers: &Peers, node: NodeId, round: u64) -> Option<u128> {
    for _ in 0..ATTEMPTS {
        let connection = peers.connection(node, ConnectionKind::Forward, CONNECT_TIMEOUT).await.ok()?;
        let mut client = connection.client();
        let asked = client.hash_mark(RaftFrame { payload: wire::encode(&()) });
        let reply = timeout(peers.reply_timeout(node), asked).await.ok()?.ok()?;
        match wire::decode::<Option<HashMark>>(&reply.into_inner().payload).ok()? {
            Some(mark) if mark.round == round => return Some(mark.hash),
            _ => sleep(PAUSE).await,
        }
    }
    None
}

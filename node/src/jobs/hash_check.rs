//! The leader's part in comparing state hashes; see `alert_core::state::hash_check`.

use std::{collections::BTreeMap, time::Duration};

use alert_core::state::{HashMark, Meta, command::Command, is_hash_in_doubt, read_hash_mark};
use alert_raft::{
    RaftNode,
    transport::{peers::Peers, wire},
};
use alert_runtime::health::{Condition, Duty, Round};
use alert_storage::types::NodeId;
use futures::future::join_all;
use tokio::time::{Instant, sleep, timeout};

/// How long a request waits for a connection to a voter.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);
/// A voter that has not applied the mark yet is asked so many times, with this pause.
const ATTEMPTS: u32 = 10;
const PAUSE: Duration = Duration::from_millis(200);
/// A state that does not change is still compared this often.
const UNCHANGED_INTERVAL: Duration = Duration::from_secs(6 * 3600);

/// Compares the hashes once per interval.
pub struct HashCheck {
    interval: Duration,
    due: Instant,
    /// The last hash on which all answers agreed, and when.
    agreed: Option<(u128, Instant)>,
    /// The finding of the last comparison.
    disagreement: Option<String>,
}

impl HashCheck {
    pub fn new(interval: Duration) -> Self {
        Self { interval, due: Instant::now() + interval, agreed: None, disagreement: None }
    }

    async fn compare(&mut self, node: &RaftNode) -> Option<()> {
        let hash = node.inspect("the state hash", Meta::read).await?.state_hash;
        let is_unchanged = self.agreed.is_some_and(|(agreed, at)| agreed == hash && at.elapsed() < UNCHANGED_INTERVAL);
        if is_unchanged || !node.proposer().takes(&Command::MarkHash) {
            return Some(());
        }
        node.commit("a state hash mark", Command::MarkHash).await?;
        let own = node.inspect("the state hash mark", read_hash_mark).await??;
        let voters: Vec<NodeId> = node.view().membership().voter_ids().collect();
        let own_id = node.view().own_id();
        let peers = node.peers();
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
        node.health().set(Condition::HashesDiffer, disagreement.as_ref());
        self.disagreement = disagreement;
        self.agreed = None;
        if self.disagreement.is_some() && node.proposer().takes(&Command::DoubtHash) {
            node.commit("a disagreement of state hashes", Command::DoubtHash).await?;
        }
        let Some(hash) = majority else { return Some(()) };
        let mark = HashMark { round: own.round, hash };
        node.commit("the majority's state hash", Command::ConfirmHash { mark }).await?;
        self.agreed = is_unanimous.then(|| (own.hash, Instant::now()));
        Some(())
    }
}

impl Duty<RaftNode> for HashCheck {
    async fn round(&mut self, node: &RaftNode) -> Round {
        // The condition is cleared while the node does not lead.
        node.health().set(Condition::HashesDiffer, self.disagreement.as_ref());
        // A doubt of an earlier leader, or one that a restore has brought along, may be over.
        if self.disagreement.is_none() && node.inspect("the doubt about the hashes", is_hash_in_doubt).await? {
            (self.agreed, self.due) = (None, Instant::now());
        }
        if Instant::now() >= self.due {
            self.compare(node).await?;
            self.due = Instant::now() + self.interval;
        }
        let left = self.due.saturating_duration_since(Instant::now());
        Some(if self.disagreement.is_some() { left.min(PAUSE) } else { left })
    }
}

/// The hash that a voter noted in `round`; `None` if it does not answer or lags.
async fn hash_of(peers: &Peers, node: NodeId, round: u64) -> Option<u128> {
    for _ in 0..ATTEMPTS {
        let mut client = peers.client(node, CONNECT_TIMEOUT).await.ok()?;
        let asked = client.hash_mark(wire::frame(&()));
        let reply = timeout(peers.reply_timeout(node), asked).await.ok()?.ok()?;
        match wire::decode::<Option<HashMark>>(&reply.into_inner().payload).ok()? {
            Some(mark) if mark.round == round => return Some(mark.hash),
            _ => sleep(PAUSE).await,
        }
    }
    None
}

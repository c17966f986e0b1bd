//! The handshake that starts each connection between nodes, and the checks that reject a peer.
//!
//! The incarnation is generated with the data directory and stored in the membership. A node whose disk was wiped
//! returns with the same id and certificate but a new incarnation. It has lost its votes and its log, so it is rejected
//! in both directions and must join under a new id.
//!
//! A rolled-back disk has the right incarnation. The leader detects it by missing entries, because an acknowledged and
//! committed entry is never truncated. Other members detect it through [`super::held`]. A node that still holds the
//! lost entries detects their loss through [`crate::divergence`].

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{
        Arc, OnceLock,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use alert_core::{mutants::Mutant, pb::RaftHello, state::FLOOR_LEVEL};
use alert_runtime::health::{Condition, Health};
use alert_storage::{
    records::LogIdRecord,
    types::{LogId, Membership, Node, NodeId},
};
use arc_swap::{ArcSwap, ArcSwapOption};
use thiserror::Error;
use tonic::metadata::MetadataMap;

use super::{
    advertisements::Advertisements,
    clocks::VoterClocks,
    held::{HELD_HEADER, Held},
    ports::PortLinks,
    wire::{self, WIRE_VERSION, WIRE_VERSION_MAX, common_version},
};

/// Why two nodes do not talk.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum HelloError {
    #[error("node {node_id} belongs to cluster '{theirs}', but this node belongs to '{ours}'")]
    OtherCluster { node_id: NodeId, theirs: String, ours: String },
    #[error("the certificate is for node {certificate}, but the handshake is from node {hello}")]
    OtherCertificate { certificate: NodeId, hello: NodeId },
    #[error("expected the Raft id {meant}, but reached {reached}; check the Raft address")]
    WrongNode { meant: NodeId, reached: NodeId },
    #[error(
        "node {node_id} has data directory {theirs}, but the membership expects {expected}: its disk was wiped or \
         replaced; remove it and add it again under a new id"
    )]
    OtherIncarnation { node_id: NodeId, theirs: String, expected: String },
    #[error(
        "node {node_id} was removed from this cluster, and ids are never reused: empty its directories and add it \
         under a new id"
    )]
    Removed { node_id: NodeId },
    #[error(
        "node {node_id} was a member before this cluster was recovered or restored; see \
         docs/operating.md#separate-clusters"
    )]
    EarlierEpoch { node_id: NodeId },
    #[error(
        "node {node_id} has log entries up to {holds}, but had acknowledged entry {held}: its disk was rolled back or \
         lost synced writes; remove it and add it again under a new id"
    )]
    PutBack { node_id: NodeId, holds: u64, held: u64 },
    #[error(
        "node {node_id} has committed entry {ours}, but leader {leader} has entry {theirs} from a diverged log: \
         another node's disk was rolled back and lost acknowledged writes; salvage them with 'alertd backup', \
         remove it and add it again under a new id"
    )]
    OtherLog { node_id: NodeId, ours: LogId, leader: NodeId, theirs: LogId },
    #[error(
        "node {node_id} uses protocol versions {oldest} to {newest}, but this node uses {WIRE_VERSION} to \
         {WIRE_VERSION_MAX}: upgrade the node with the older release"
    )]
    OtherProtocol { node_id: NodeId, oldest: u32, newest: u32 },
    #[error(
        "node {node_id} runs a release before 0.5.0: upgrade through 0.5.0, or stop every node and start them all with \
         this release; see {FLOOR_ADVICE}"
    )]
    BelowFloor { node_id: NodeId },
}

/// The page about releases before 0.5.0.
pub const FLOOR_ADVICE: &str = "docs/upgrading.md#from-a-release-before-050";

/// The highest feature version of the node that answered a handshake with `headers`.
///
/// # Errors
/// Its release is below the floor.
pub fn supported_level(node_id: NodeId, headers: &MetadataMap) -> Result<u32, HelloError> {
    let level = headers.get(wire::FEATURE_VERSION_HEADER).and_then(|value| value.to_str().ok()?.parse().ok());
    level.filter(|level| *level >= FLOOR_LEVEL).ok_or(HelloError::BelowFloor { node_id })
}

/// What is known of logs.
pub trait LogWitness: Send + Sync {
    /// Index of the last entry that this node holds, in its log or its state; 0 = none.
    fn last_index(&self) -> u64;

    /// Up to which index a member is known to have held committed entries; 0 = not known.
    fn held_by(&self, node_id: NodeId) -> u64;

    /// The epoch of this node's state.
    fn epoch(&self) -> u64 {
        1
    }

    /// The id of the entry at [`LogWitness::last_index`].
    fn last_id(&self) -> Option<LogId> {
        None
    }
}

/// Who this node is, and who the members are: what both ends of a hello are checked against.
pub struct Hello {
    pub advertisements: Advertisements,
    pub held: Held,
    /// A committed entry of this node that the leader lacks, until the leader has been told.
    pub unreported_loss: ArcSwapOption<LogId>,
    cluster_id: String,
    node_id: NodeId,
    incarnation: String,
    pristine: AtomicBool,
    members: ArcSwap<BTreeMap<NodeId, Node>>,
    pub(crate) port_links: PortLinks,
    /// Nodes that were members once, as far as this node has applied the log.
    removed: ArcSwap<BTreeSet<NodeId>>,
    clocks: Arc<VoterClocks>,
    /// Until it is set, nothing is known.
    witness: OnceLock<Arc<dyn LogWitness>>,
    pub(super) health: Health,
    /// Members call this often while they are refused.
    called_within: Duration,
}

impl Hello {
    /// Without members yet, and not known to be empty.
    pub fn new(cluster_id: String, node_id: NodeId, incarnation: String, clocks: Arc<VoterClocks>) -> Self {
        Self {
            advertisements: Advertisements::default(),
            held: Held::default(),
            unreported_loss: ArcSwapOption::empty(),
            cluster_id,
            node_id,
            incarnation,
            pristine: AtomicBool::new(false),
            members: ArcSwap::default(),
            port_links: PortLinks::default(),
            removed: ArcSwap::default(),
            clocks,
            witness: OnceLock::new(),
            health: Health::default(),
            called_within: Duration::ZERO,
        }
    }

    /// Raises the conditions that handshakes reveal in `health`.
    pub(crate) fn reporting_to(self, health: Health, called_within: Duration) -> Self {
        Self { health, called_within, ..self }
    }

    /// From now on what was acknowledged is compared with what is held.
    pub fn set_witness(&self, witness: Arc<dyn LogWitness>) {
        // A second witness would know the same.
        let _ = self.witness.set(witness);
    }

    /// From now on this node takes no further part.
    pub fn leave(&self, reason: &HelloError) {
        if let HelloError::OtherLog { ours, .. } = reason
            && !self.health.is_raised(Condition::LogDiverged)
        {
            self.unreported_loss.store(Some(Arc::new(*ours)));
        }
        self.health.raise(Condition::LogDiverged, reason.to_string());
    }

    /// Nodes that were members and are no longer, by what was applied: a removal that is only in the log may still be
    /// taken back, and the node be needed for a quorum.
    pub fn set_removed(&self, removed: BTreeSet<NodeId>) {
        self.removed.store(Arc::new(removed));
    }

    /// The membership in effect, committed or not.
    pub fn set_members(&self, membership: &Membership) {
        let members: BTreeMap<NodeId, Node> = membership.nodes().map(|(id, node)| (*id, node.clone())).collect();
        if !members.is_empty() {
            self.pristine.store(false, Ordering::Relaxed);
        }
        self.members.store(Arc::new(members));
        self.port_links.set_members(self.node_id, membership);
    }

    /// Whether this node's directory holds nothing of any cluster.
    pub fn set_pristine(&self, pristine: bool) {
        self.pristine.store(pristine, Ordering::Relaxed);
    }

    /// The member of this id.
    pub fn member(&self, node_id: NodeId) -> Option<Node> {
        self.members.load().get(&node_id).cloned()
    }

    /// All members.
    pub fn members(&self) -> Arc<BTreeMap<NodeId, Node>> {
        self.members.load_full()
    }

    /// This node.
    pub fn node_id(&self) -> NodeId {
        self.node_id
    }

    /// What this node says to `to`. An empty incarnation asks for it.
    pub fn say(&self, to: NodeId, to_incarnation: &str) -> RaftHello {
        RaftHello {
            cluster_id: self.cluster_id.clone(),
            node_id: self.node_id,
            incarnation: self.incarnation.clone(),
            pristine: self.pristine.load(Ordering::Relaxed),
            protocol_version: WIRE_VERSION,
            protocol_version_max: WIRE_VERSION_MAX,
            to_node_id: to,
            to_incarnation: to_incarnation.to_owned(),
            wall_clock_ms: self.clocks.own_ms() as i64,
            last_log_index: self.witness.get().map_or(0, |witness| witness.last_index()),
            to_held_index: self.held_by(to),
            // Otherwise a leader of an older release would raise the feature version by itself.
            command_level: 0,
            advertisement: self.advertisements.own(),
            epoch: self.epoch(),
        }
    }

    fn epoch(&self) -> u64 {
        self.witness.get().map_or(1, |witness| witness.epoch())
    }

    /// Refuses a node from before a recovery or restore, also one that joined too late to be listed as removed. A new
    /// member has an earlier epoch until its first snapshot.
    fn check_epoch(&self, hello: &RaftHello) -> Result<(), HelloError> {
        let is_earlier = hello.epoch.max(1) < self.epoch() && self.member(hello.node_id).is_none();
        if is_earlier { Err(HelloError::EarlierEpoch { node_id: hello.node_id }) } else { Ok(()) }
    }

    /// Adds the entry that `peer` is known to have stored to the headers of a handshake.
    pub fn add_held(&self, peer: NodeId, headers: &mut MetadataMap) {
        self.held.by(peer).inspect(|held| wire::put_header(headers, HELD_HEADER, held));
    }

    /// Checks this node's log against the headers of a member's handshake.
    ///
    /// # Errors
    /// This node's disk was rolled back.
    pub fn check_held(&self, headers: &MetadataMap) -> Result<(), HelloError> {
        let Some((held, witness)) = wire::header::<LogIdRecord>(headers, HELD_HEADER).zip(self.witness.get()) else {
            return Ok(());
        };
        if witness.last_id() >= Some(held.into()) || Mutant::WipedDiskAccepted.is_planted() {
            return Ok(());
        }
        let error = HelloError::PutBack { node_id: self.node_id, holds: witness.last_index(), held: held.index };
        self.leave(&error);
        Err(error)
    }

    fn held_by(&self, node_id: NodeId) -> u64 {
        self.witness.get().map_or(0, |witness| witness.held_by(node_id))
    }

    /// Checks that this node has lost nothing that a peer knows it to have held. What it holds is looked up after the
    /// peer said so: it can only be more by then.
    fn check_own(&self, held: u64) -> Result<(), HelloError> {
        let Some(witness) = self.witness.get() else { return Ok(()) };
        let holds = witness.last_index();
        if holds < held {
            let error = HelloError::PutBack { node_id: self.node_id, holds, held };
            self.leave(&error);
            return Err(error);
        }
        Ok(())
    }

    /// Checks what a caller says, whose certificate is of node `certificate`. How much log it says that it has is not
    /// compared with what it acknowledged: an acknowledgement on another connection may have overtaken its hello. It
    /// finds out by the answer.
    ///
    /// # Errors
    /// Why it is refused.
    pub fn check_caller(&self, hello: &RaftHello, certificate: NodeId) -> Result<(), HelloError> {
        if !alert_cluster_config::identity::certifies(certificate, hello.node_id) {
            return Err(HelloError::OtherCertificate { certificate, hello: hello.node_id });
        }
        self.check_common(hello)?;
        if hello.to_node_id != self.node_id {
            return Err(HelloError::WrongNode { meant: hello.to_node_id, reached: self.node_id });
        }
        self.check_epoch(hello)?;
        let wrong = !hello.to_incarnation.is_empty() && hello.to_incarnation != self.incarnation;
        if wrong && !Mutant::WipedDiskAccepted.is_planted() {
            let error = HelloError::OtherIncarnation {
                node_id: self.node_id,
                theirs: self.incarnation.clone(),
                expected: hello.to_incarnation.clone(),
            };
            self.health.raise_for(Condition::UnknownDisk, error.to_string(), self.called_within);
            return Err(error);
        }
        self.check_member(hello.node_id, &hello.incarnation)?;
        self.check_own(hello.to_held_index)?;
        self.advertisements.note(hello.node_id, &hello.incarnation, hello.advertisement.as_ref());
        self.clocks.note(hello.node_id, hello.wall_clock_ms.max(0) as u64);
        Ok(())
    }

    /// Checks what a node answers to what this one `said`: it is the node that was meant, of the incarnation that was
    /// named unless that was empty, and holds what was known of it when this node spoke.
    ///
    /// # Errors
    /// Why this node does not talk to it.
    pub fn check_answer(&self, said: &RaftHello, answer: &RaftHello) -> Result<(), HelloError> {
        self.check_common(answer)?;
        let (target, incarnation) = (said.to_node_id, &said.to_incarnation);
        if answer.node_id != target {
            return Err(HelloError::WrongNode { meant: target, reached: answer.node_id });
        }
        let wrong = !incarnation.is_empty() && answer.incarnation != *incarnation;
        if wrong && !Mutant::WipedDiskAccepted.is_planted() {
            return Err(HelloError::OtherIncarnation {
                node_id: target,
                theirs: answer.incarnation.clone(),
                expected: incarnation.clone(),
            });
        }
        if !incarnation.is_empty() {
            let (holds, held) = (answer.last_log_index, said.to_held_index);
            if holds < held {
                return Err(HelloError::PutBack { node_id: target, holds, held });
            }
            self.check_own(answer.to_held_index)?;
            self.advertisements.note(target, &answer.incarnation, answer.advertisement.as_ref());
        }
        self.clocks.note(target, answer.wall_clock_ms.max(0) as u64);
        Ok(())
    }

    /// Checks a peer again, later: the membership may have moved on. A node that the membership never named is let
    /// through: this node's own membership may be the older one.
    ///
    /// # Errors
    /// The membership names another incarnation, or named the node once.
    pub fn check_member(&self, node_id: NodeId, incarnation: &str) -> Result<(), HelloError> {
        match self.members.load().get(&node_id) {
            Some(member) if member.incarnation != incarnation && !Mutant::WipedDiskAccepted.is_planted() => {
                Err(HelloError::OtherIncarnation {
                    node_id,
                    theirs: incarnation.to_owned(),
                    expected: member.incarnation.clone(),
                })
            }
            Some(_) => Ok(()),
            None if self.removed.load().contains(&node_id) => Err(HelloError::Removed { node_id }),
            None => Ok(()),
        }
    }

    fn check_common(&self, hello: &RaftHello) -> Result<(), HelloError> {
        if hello.cluster_id != self.cluster_id {
            return Err(HelloError::OtherCluster {
                node_id: hello.node_id,
                theirs: hello.cluster_id.clone(),
                ours: self.cluster_id.clone(),
            });
        }
        // A node that holds its feature version announces 0. It is refused when this node calls it.
        if (1..FLOOR_LEVEL).contains(&hello.command_level) {
            return Err(HelloError::BelowFloor { node_id: hello.node_id });
        }
        wire_version(hello).map(drop)
    }
}

/// The newest wire version that this node and the sender of `hello` both speak.
///
/// # Errors
/// They have none in common.
pub fn wire_version(hello: &RaftHello) -> Result<u32, HelloError> {
    let (oldest, newest) = (hello.protocol_version, hello.protocol_version_max.max(hello.protocol_version));
    common_version(WIRE_VERSION..=WIRE_VERSION_MAX, oldest..=newest).ok_or(HelloError::OtherProtocol {
        node_id: hello.node_id,
        oldest,
        newest,
    })
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::AtomicU64;

    use alert_runtime::seam::SystemClock;
    use tokio::time::advance;

    use super::*;

    const WINDOW: Duration = Duration::from_secs(2);

    fn node(id: NodeId, incarnation: &str, members: &[(NodeId, &str)]) -> Hello {
        let clocks = Arc::new(VoterClocks::new(Arc::new(SystemClock)));
        let hello = Hello::new("c".into(), id, incarnation.into(), clocks).reporting_to(Health::default(), WINDOW);
        hello.set_pristine(true);
        let nodes: BTreeMap<NodeId, Node> = members
            .iter()
            .map(|(id, incarnation)| (*id, Node { incarnation: (*incarnation).into(), ..Node::default() }))
            .collect();
        let voters: BTreeSet<NodeId> = nodes.keys().copied().collect();
        if !nodes.is_empty() {
            hello.set_members(&Membership::new(vec![voters], nodes).unwrap());
        }
        hello
    }

    #[test]
    fn a_wiped_node_is_refused_both_ways_under_its_old_id() {
        let members = [(1, "one"), (2, "two")];
        let (one, wiped) = (node(1, "one", &members), node(2, "fresh", &[]));
        let from_wiped = one.check_caller(&wiped.say(1, "one"), 2);
        assert!(matches!(from_wiped, Err(HelloError::OtherIncarnation { node_id: 2, .. })), "{from_wiped:?}");
        let to_wiped = wiped.check_caller(&one.say(2, "two"), 1);
        assert!(matches!(to_wiped, Err(HelloError::OtherIncarnation { node_id: 2, .. })), "{to_wiped:?}");
        assert_eq!(
            wiped.health.reason(Condition::UnknownDisk),
            to_wiped.err().map(|error| error.to_string()),
            "it can say so itself"
        );
        assert_eq!(one.health.reason(Condition::UnknownDisk), None);
        let answer = one.check_answer(&one.say(2, "two"), &wiped.say(1, "one"));
        assert!(matches!(answer, Err(HelloError::OtherIncarnation { node_id: 2, .. })), "{answer:?}");
    }

    #[tokio::test(start_paused = true)]
    async fn a_member_that_learns_better_or_is_gone_leaves_no_mark() {
        let members = [(1, "one"), (3, "three")];
        let (one, three, two) = (node(1, "one", &members), node(3, "three", &members), node(2, "two", &[]));
        assert!(two.check_caller(&one.say(2, "before"), 1).is_err());
        assert_eq!(two.check_caller(&three.say(2, "two"), 3), Ok(()));
        two.health.expire();
        assert!(two.health.reason(Condition::UnknownDisk).is_some(), "node 1 still knows it by another name");
        advance(WINDOW * 2).await;
        two.health.expire();
        assert_eq!(two.health.reason(Condition::UnknownDisk), None);
    }

    #[test]
    fn an_empty_node_may_be_asked_who_it_is() {
        let (one, fresh) = (node(1, "one", &[(1, "one")]), node(2, "fresh", &[]));
        assert_eq!(fresh.check_caller(&one.say(2, ""), 1), Ok(()));
        let answer = fresh.say(1, "one");
        assert_eq!(one.check_answer(&one.say(2, ""), &answer), Ok(()));
        assert!(answer.pristine);
        assert!(!one.say(2, "").pristine, "a member is not empty");
    }

    #[test]
    fn a_release_below_the_floor_is_refused_with_the_remedy() {
        let (one, two) = (node(1, "one", &[]), node(2, "two", &[]));
        let announcing = |command_level| one.check_caller(&RaftHello { command_level, ..two.say(1, "one") }, 2);
        assert_eq!([announcing(0), announcing(5)], [Ok(()), Ok(())]);
        assert!(announcing(4).unwrap_err().to_string().contains("upgrade through 0.5.0"));
        let mut headers = MetadataMap::new();
        assert_eq!(supported_level(2, &headers), Err(HelloError::BelowFloor { node_id: 2 }));
        for (level, is_supported) in [(4u32, false), (5, true), (99, true)] {
            headers.insert(wire::FEATURE_VERSION_HEADER, level.into());
            assert_eq!(supported_level(2, &headers).ok(), is_supported.then_some(level));
        }
    }

    #[test]
    fn a_certificate_of_another_node_another_cluster_and_a_wrong_address_are_refused() {
        let (one, two) = (node(1, "one", &[]), node(2, "two", &[]));
        let hello = two.say(1, "one");
        assert!(matches!(one.check_caller(&hello, 3), Err(HelloError::OtherCertificate { .. })));
        let strange = RaftHello { cluster_id: "x".into(), ..hello.clone() };
        assert!(matches!(one.check_caller(&strange, 2), Err(HelloError::OtherCluster { .. })));
        // Release 0.1.0 sends no maximum. A later one may speak more versions than this one.
        for (protocol_version_max, agreed) in [(0, 1), (1, 1), (99, WIRE_VERSION_MAX)] {
            let peer = RaftHello { protocol_version_max, ..hello.clone() };
            assert_eq!(one.check_caller(&peer, 2), Ok(()));
            assert_eq!(wire_version(&peer), Ok(agreed));
        }
        assert_eq!(common_version(1..=3, 2..=5), Some(3));
        assert_eq!(common_version(3..=4, 1..=2), None);
        let newer = RaftHello { protocol_version: 99, ..hello.clone() };
        assert!(matches!(one.check_caller(&newer, 2), Err(HelloError::OtherProtocol { .. })));
        assert!(matches!(one.check_answer(&one.say(3, ""), &hello), Err(HelloError::WrongNode { .. })));
        let astray = RaftHello { to_node_id: 7, ..hello };
        assert!(matches!(one.check_caller(&astray, 2), Err(HelloError::WrongNode { .. })));
    }

    #[test]
    fn a_node_that_was_removed_is_refused_and_one_that_is_still_a_member_is_not() {
        let (one, two) = (node(1, "one", &[(1, "one")]), node(2, "two", &[]));
        assert_eq!(one.check_caller(&two.say(1, "one"), 2), Ok(()), "a node not heard of yet");
        one.set_removed(BTreeSet::from([2]));
        assert_eq!(one.check_caller(&two.say(1, "one"), 2), Err(HelloError::Removed { node_id: 2 }));
        let still = node(1, "one", &[(1, "one"), (2, "two")]);
        still.set_removed(BTreeSet::from([2]));
        assert_eq!(still.check_caller(&two.say(1, "one"), 2), Ok(()));
    }

    #[test]
    fn a_recovered_node_refuses_an_old_member_that_it_never_heard_of() {
        struct Recovered;
        impl LogWitness for Recovered {
            fn last_index(&self) -> u64 {
                0
            }
            fn held_by(&self, _: NodeId) -> u64 {
                0
            }
            fn epoch(&self) -> u64 {
                2
            }
        }
        let recovered = node(1, "one", &[(1, "one"), (5, "five")]);
        recovered.set_witness(Arc::new(Recovered));
        let old = node(4, "four", &[(1, "one"), (4, "four")]).say(1, "one");
        assert_eq!(recovered.check_caller(&old, 4), Err(HelloError::EarlierEpoch { node_id: 4 }));
        assert_eq!(recovered.check_caller(&node(5, "five", &[]).say(1, "one"), 5), Ok(()), "a new member");
    }

    #[derive(Default)]
    struct Known {
        last: AtomicU64,
        /// Of node 2.
        held: AtomicU64,
    }

    impl Known {
        fn of(last: u64, held: u64) -> Arc<Self> {
            Arc::new(Self { last: last.into(), held: held.into() })
        }
    }

    impl LogWitness for Known {
        fn last_index(&self) -> u64 {
            self.last.load(Ordering::Relaxed)
        }

        fn held_by(&self, node_id: NodeId) -> u64 {
            if node_id == 2 { self.held.load(Ordering::Relaxed) } else { 0 }
        }
    }

    const MEMBERS: [(NodeId, &str); 3] = [(1, "one"), (2, "two"), (3, "three")];

    #[test]
    fn a_disk_that_was_put_back_is_refused_by_the_leader_and_knows_it_itself() {
        let meet = |leader_knows: u64, holds: u64| {
            let (leader, follower) = (node(1, "one", &MEMBERS), node(2, "two", &MEMBERS));
            leader.set_witness(Known::of(100, leader_knows));
            follower.set_witness(Known::of(holds, 0));
            // The leader calls: the follower knows, and if it did not, the leader would.
            let said = leader.say(2, "two");
            let asked = follower.check_caller(&said, 1);
            assert_eq!(leader.check_answer(&said, &follower.say(1, "one")), asked);
            let knows = follower.health.reason(Condition::LogDiverged);
            assert_eq!(knows, asked.clone().err().map(|error| error.to_string()));
            // The follower calls: it finds out by the answer.
            let said = follower.say(1, "one");
            assert_eq!(leader.check_caller(&said, 2), Ok(()));
            assert_eq!(follower.check_answer(&said, &leader.say(2, "two")), asked);
            asked
        };
        assert_eq!(meet(90, 90), Ok(()));
        assert_eq!(meet(90, 97), Ok(()), "what was not known to be committed");
        assert_eq!(meet(0, 0), Ok(()), "a leader that was elected just now");
        assert_eq!(meet(90, 89), Err(HelloError::PutBack { node_id: 2, holds: 89, held: 90 }));
    }

    #[test]
    fn an_acknowledgement_that_overtakes_a_hello_is_no_sign_of_another_disk() {
        let (leader, follower) = (node(1, "one", &MEMBERS), node(2, "two", &MEMBERS));
        let (at_leader, at_follower) = (Known::of(100, 90), Known::of(90, 0));
        leader.set_witness(at_leader.clone());
        follower.set_witness(at_follower.clone());
        let (called, calling) = (leader.say(2, "two"), follower.say(1, "one"));
        let answer = follower.say(1, "one");
        // Entries flow on another connection while these are on their way.
        at_follower.last.store(95, Ordering::Relaxed);
        at_leader.held.store(95, Ordering::Relaxed);
        assert_eq!(leader.check_caller(&calling, 2), Ok(()));
        assert_eq!(follower.check_answer(&calling, &leader.say(2, "two")), Ok(()));
        assert_eq!(follower.check_caller(&called, 1), Ok(()));
        assert_eq!(leader.check_answer(&called, &answer), Ok(()));
        assert_eq!(follower.health.reason(Condition::LogDiverged), None);
    }

    #[test]
    fn a_member_replaced_since_the_hello_is_refused() {
        let one = node(1, "one", &[(1, "one"), (2, "two")]);
        assert_eq!(one.check_member(2, "two"), Ok(()));
        assert_eq!(one.check_member(9, "unknown"), Ok(()), "this node's membership may be the older one");
        assert!(one.check_member(2, "other").is_err());
    }
}

//! On the leader: follows the members' new addresses, moves the membership towards the layout one step at a time, and
//! reports what still differs.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use alert_cluster_config::identity::first_id;
use alert_core::state::layout::{Layout, Machine};
use alert_raft::{RaftNode, transport::advertisements::moved};
use alert_runtime::{
    backend::{AdminError, Level, ReadHandle, Store},
    health::{Condition, Duty, Round},
};
use alert_storage::types::{LogId, Node, NodeId};
use openraft::ChangeMembers;
use parking_lot::Mutex;
use tokio::time::Instant;

use super::{
    Admin,
    convergence::{self, Difference, Member, Step},
    join::report_unchecked,
    layout, leases,
};

const INTERVAL: Duration = Duration::from_millis(250);
/// Pause after an advertised address did not work.
const RETRY_INTERVAL: Duration = Duration::from_secs(2);
/// A voter must be spare for this long before it loses its vote. A new leader does not know at once who is reachable.
const SPARE_FOR: Duration = Duration::from_secs(3);
/// A waiting machine asks more often than this.
const REFUSAL_LASTS: Duration = Duration::from_secs(10);
const CAUSE: &str = "the layout asks for it";

/// By a machine's name: when this leader last refused to let it in, and why.
#[derive(Default)]
pub struct Refusals(Mutex<BTreeMap<String, (Instant, String)>>);

impl Refusals {
    pub fn note(&self, name: String, reason: Option<String>) {
        let mut all = self.0.lock();
        all.retain(|known, (at, _)| *known != name && at.elapsed() < REFUSAL_LASTS);
        all.extend(reason.map(|reason| (name, (Instant::now(), reason))));
    }

    fn recent(&self) -> BTreeMap<String, String> {
        let all = self.0.lock();
        let recent = all.iter().filter(|(_, (at, _))| at.elapsed() < REFUSAL_LASTS);
        recent.map(|(name, (_, reason))| (name.clone(), reason.clone())).collect()
    }
}

impl Admin {
    /// The layout of `state`, and how the members differ from it.
    fn compare(&self, state: &ReadHandle) -> Option<(Layout, Vec<Difference>)> {
        let (node, membership) = (&self.node, self.node.view().membership());
        let (layout, leased) = (layout::read(node, &*state.view).ok()?, leases::members(node, &leases::open(node)?));
        let member = |(&id, entry): (&NodeId, &Node)| {
            // A draining learner still keeps up.
            let is_stopping = node.peers().measured(id).is_some_and(|peer| peer.wants_to_stop);
            Some(Member {
                id,
                name: entry.name.clone(),
                role: layout::role_of(&layout, id, entry)?,
                votes: membership.voter_ids().any(|voter| voter == id),
                is_reachable: id == node.id() || node.peers().reachable(id),
                keeps_up: id == node.id() || node.changes().keeps_up(id) && !is_stopping,
                is_leased: leased.contains(&id),
            })
        };
        let members = membership.nodes().map(member).collect::<Option<Vec<_>>>()?;
        let differences = convergence::differences(&layout, &members);
        Some((layout, differences))
    }

    /// Updates the check *layout*. Only the leader knows the reasons.
    pub(super) fn detect_layout(&self) {
        let (node, health, membership) = (&self.node, self.node.health(), self.node.view().membership());
        // A drill copy must not wait for the machines of the real cluster.
        if !node.view().leads() || health.is_raised(Condition::Drill) {
            return health.clear(Condition::LayoutDiffers);
        }
        let Some((layout, differences)) = node.newest().ok().and_then(|state| self.compare(&state)) else { return };
        let mut refusals = self.refusals.recent();
        // It has got in since.
        for (_, member) in membership.nodes().filter(|(id, _)| node.peers().reachable(**id)) {
            refusals.remove(&member.name);
        }
        let is_missing = |it: &&Machine| membership.nodes().all(|(id, member)| !it.is(first_id(*id), &member.name));
        let missing = layout.wanted().filter(is_missing).filter(|it| !refusals.contains_key(&it.name)).map(|it| {
            let Machine { name, raft_address, .. } = it;
            let remedy = match node.options().admits_rejoins {
                true => format!("start it at {raft_address} with empty log and state directories"),
                false => format!("start an empty node with an unused id at {raft_address} and add it"),
            };
            format!("{name} is missing: {remedy}, or run 'alertctl cluster remove {name}'")
        });
        let mut texts = Vec::from_iter(missing.chain(differences.into_iter().map(|it| it.text)));
        texts.extend(refusals.iter().map(|(name, why)| format!("{name} waits to join: {why}")));
        health.set(Condition::LayoutDiffers, (!texts.is_empty()).then(|| texts.join("; ")));
    }

    /// Takes `step` if a confirmed state still asks for it, and the membership is still the one at `seen`.
    async fn take(&self, step: Step, seen: Option<LogId>) -> Result<(), AdminError> {
        let (node, deadline) = (&self.node, Instant::now() + RETRY_INTERVAL);
        let compared = self.compare(&node.read(Level::Linearizable, deadline).await?);
        if !compared.is_some_and(|(_, all)| all.iter().any(|it| it.step == Some(step))) {
            return Ok(());
        }
        let change = match step {
            Step::Promote(id) => ChangeMembers::AddVoterIds(BTreeSet::from([id])),
            Step::Demote(id) | Step::Remove(id) if id == node.id() => {
                return self.placement.give_up_vote(deadline).await;
            }
            Step::Demote(id) | Step::Remove(id) => node.changes().removal(id, deadline).await?,
        };
        if let Step::Remove(id) = step {
            report_unchecked(node, id, deadline).await?;
        }
        node.changes().change_if_idle(seen, change, !matches!(step, Step::Remove(_)), CAUSE).await;
        Ok(())
    }
}

#[derive(Default)]
pub struct MemberUpkeep {
    /// Since when each step has been safe, in this term of leadership.
    safe_since: BTreeMap<Step, Instant>,
    term: u64,
    /// When an unreachable advertised address may be tried again.
    retry_at: BTreeMap<NodeId, Instant>,
}

impl MemberUpkeep {
    /// The new entry of a member that has moved. Another node's new Raft address must reach that node.
    async fn new_entry(&mut self, node: &RaftNode, id: NodeId, member: &Node) -> Option<Node> {
        let advertisements = &node.hello().advertisements;
        if id == node.id() {
            return Some(moved(member, &advertisements.own()?)).filter(|entry| entry != member);
        }
        let entry = Some(moved(member, &advertisements.of(id, member)?)).filter(|entry| entry != member)?;
        if self.retry_at.get(&id).is_some_and(|at| Instant::now() < *at) {
            return None;
        }
        if let Ok(hello) = node.peers().interview(id, &entry.raft_address).await
            && hello.incarnation == member.incarnation
            && hello.advertisement.is_some_and(|now| moved(member, &now) == entry)
        {
            self.retry_at.remove(&id);
            return Some(entry);
        }
        if self.retry_at.insert(id, Instant::now() + RETRY_INTERVAL).is_none() {
            tracing::warn!(
                node_id = id,
                address = entry.raft_address,
                "cannot reach a member at its advertised address"
            );
        }
        None
    }

    /// The first step that has been safe for long enough.
    fn due(&mut self, node: &RaftNode, differences: Vec<Difference>) -> Option<Step> {
        let steps = differences.into_iter().filter_map(|it| it.step);
        self.safe_since =
            steps.map(|it| (it, self.safe_since.get(&it).copied().unwrap_or_else(Instant::now))).collect();
        let wait =
            |step: &Step| if matches!(step, Step::Promote(_)) { node.options().promote_after } else { SPARE_FOR };
        self.safe_since.iter().find(|(step, since)| since.elapsed() >= wait(step)).map(|(step, _)| *step)
    }
}

impl Duty<Admin> for MemberUpkeep {
    async fn round(&mut self, admin: &Admin) -> Round {
        let (node, term) = (&admin.node, admin.node.metrics().current_term);
        if std::mem::replace(&mut self.term, term) != term {
            self.safe_since.clear();
        }
        let membership = node.view().membership();
        for (id, member) in membership.nodes() {
            if let Some(entry) = self.new_entry(node, *id, member).await {
                // Safe, because the incarnation stays: no other node can answer for this id.
                let change = ChangeMembers::SetNodes(BTreeMap::from([(*id, entry)]));
                node.changes()
                    .change_if_idle(*membership.log_id(), change, true, "its configuration has changed")
                    .await;
                return Some(INTERVAL);
            }
        }
        // A fenced node proposes nothing.
        if node.is_serving() {
            let differences = node.newest().ok().and_then(|state| admin.compare(&state)).unwrap_or_default().1;
            let mut result = layout::adopt(node, Instant::now() + RETRY_INTERVAL).await.map(drop);
            if let Some(step) = self.due(node, differences) {
                result = admin.take(step, *membership.log_id()).await;
                self.safe_since.remove(&step);
            }
            result.unwrap_or_else(
                |error| tracing::info!(%error, "a step towards the layout failed, and will be repeated"),
            );
        }
        Some(INTERVAL)
    }
}

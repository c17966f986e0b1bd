//! Polls the status of every member, and follows changes of the leader and the membership.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

use alert_client::{Admin, AlertClient, pb};
use alert_harness::process::wait_until;
use anyhow::{Context, bail, ensure};
use parking_lot::Mutex;
use tokio::{
    task::{JoinHandle, JoinSet},
    time::{Instant, sleep, sleep_until},
};

use crate::{
    plan::{Member, Topology, ids},
    progress::Clock,
    recording::{Poll, Status},
};

const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// A node that takes longer counts as not answering.
pub(crate) const POLL_TIMEOUT: Duration = Duration::from_secs(1);
const TOPOLOGY_TIMEOUT: Duration = Duration::from_secs(30);

/// Asks the cluster for its members and its leader. Waits for an election to end.
pub async fn topology(operator: &AlertClient) -> anyhow::Result<Topology> {
    let admin = operator.with_deadline(TOPOLOGY_TIMEOUT).admin();
    wait_until("a leader", TOPOLOGY_TIMEOUT, || async {
        let status = admin.status().await.context("failed to get the cluster's status as the operator")?;
        Ok((status.leader_id != 0).then(|| Topology { members: members_of(&status), leader: Some(status.leader_id) }))
    })
    .await
}

fn members_of(status: &pb::StatusResponse) -> Vec<Member> {
    let members = status.members.iter().map(|member| Member {
        id: member.node_id,
        name: member.name.clone(),
        site: member.data_centre.clone(),
        address: member.client_address.clone(),
        voter: member.kind == "voter",
    });
    members.collect()
}

/// The observations so far.
#[derive(Debug, Default)]
pub struct Observed {
    pub polls: Vec<Poll>,
    /// Every node that was a member at some time.
    pub all_members: BTreeMap<u64, Member>,
    members: Vec<Member>,
    /// The epoch and applied index of the status that `members` is from.
    pub newest: (u64, u64),
    latest: BTreeMap<u64, Poll>,
    /// For each node that is not answering: the start of its first unanswered poll.
    pub silent_since_us: BTreeMap<u64, u64>,
    /// The epoch and term of the newest leader.
    era: (u64, u64),
    /// The number of voters at the start.
    voters: usize,
}

impl Observed {
    fn status(&self, id: u64) -> Option<&Status> {
        self.latest.get(&id)?.status.as_ref()
    }

    /// The leader is absent if the newest leader no longer says that it leads.
    pub fn topology(&self) -> Topology {
        let leads = |id: &u64| self.status(*id).is_some_and(|status| status.leads && status.era() == self.era);
        Topology { members: self.members.clone(), leader: ids(&self.members).into_iter().find(leads) }
    }

    /// The members that were not ready at their last poll.
    pub fn not_ready(&self) -> BTreeSet<u64> {
        ids(&self.members).into_iter().filter(|id| !self.latest.get(id).is_some_and(Poll::is_ready)).collect()
    }

    /// Fails with the reason unless there is a leader, and every member has passed all its checks after `since_us` and
    /// has applied the log up to `position`.
    fn check_healthy(&self, since_us: u64, position: (u64, u64)) -> anyhow::Result<()> {
        for id in ids(&self.members) {
            let poll = self.latest.get(&id).filter(|poll| poll.called_us >= since_us);
            let Some(status) = poll.and_then(|poll| poll.status.as_ref()) else { bail!("node {id} does not answer") };
            ensure!(status.failing.is_empty(), "node {id} fails the checks: {}", status.failing.join(", "));
            ensure!(status.ready, "node {id} is not ready");
            ensure!((status.epoch, status.applied_index) >= position, "node {id} has not caught up");
        }
        let voters = self.members.iter().filter(|member| member.voter).count();
        ensure!(voters >= self.voters, "the cluster has {voters} of its {} voters", self.voters);
        self.topology().leader.map(drop).context("the cluster has no leader")
    }

    fn add(&mut self, clock: Clock, node: u64, called_us: u64, answer: Option<pb::StatusResponse>) {
        let is_newest = |answer: &&pb::StatusResponse| (answer.epoch, answer.applied_index) >= self.newest;
        if let Some(answer) = answer.as_ref().filter(is_newest).filter(|answer| !answer.members.is_empty()) {
            self.newest = (answer.epoch, answer.applied_index);
            self.members = members_of(answer);
            self.all_members.extend(self.members.iter().map(|member| (member.id, member.clone())));
        }
        // Another node may have taken over the address.
        let status = answer.filter(|answer| answer.node_id == node).map(|answer| Status {
            ready: answer.ready,
            leads: answer.role == "leader",
            is_learner: answer.role == "learner",
            epoch: answer.epoch,
            term: answer.term,
            applied_index: answer.applied_index,
            state_hash: answer.state_hash,
            members: answer.members.iter().map(|member| member.node_id).collect(),
            failing: answer.checks.into_iter().filter(|check| !check.ok).map(|check| check.name).collect(),
        });
        match &status {
            Some(_) if self.silent_since_us.remove(&node).is_some() => clock.say(format!("node {node} answers again")),
            None if !self.silent_since_us.contains_key(&node) => {
                self.silent_since_us.insert(node, called_us);
                clock.say(format!("node {node} does not answer"));
            }
            _ => {}
        }
        if let Some(status) = status.as_ref().filter(|status| status.leads && status.era() > self.era) {
            self.era = status.era();
            clock.say(format!("node {node} leads in term {}", status.term));
        }
        let poll = Poll { node, called_us, returned_us: clock.now_us(), status };
        self.latest.insert(node, poll.clone());
        self.polls.push(poll);
    }
}

/// Polls until it is dropped.
pub struct Monitor {
    pub observed: Arc<Mutex<Observed>>,
    clock: Clock,
    task: JoinHandle<()>,
}

impl Monitor {
    pub fn start(operator: &AlertClient, members: Vec<Member>, clock: Clock) -> Self {
        let all_members = members.iter().map(|member| (member.id, member.clone())).collect();
        let voters = members.iter().filter(|member| member.voter).count();
        let observed = Arc::new(Mutex::new(Observed { members, voters, all_members, ..Observed::default() }));
        let task = tokio::spawn(poll_members(operator.with_deadline(POLL_TIMEOUT).admin(), observed.clone(), clock));
        Self { observed, clock, task }
    }

    pub fn topology(&self) -> Topology {
        self.observed.lock().topology()
    }

    /// Waits until there is a leader and every member is healthy and has caught up.
    ///
    /// # Errors
    /// The reason why the cluster is not healthy after `limit`.
    pub async fn wait_healthy(&self, limit: Duration) -> anyhow::Result<()> {
        let (since_us, position) = (self.clock.now_us(), self.observed.lock().newest);
        let end = Instant::now() + limit;
        loop {
            let health = self.observed.lock().check_healthy(since_us, position);
            if health.is_ok() || Instant::now() >= end {
                return health;
            }
            sleep(POLL_INTERVAL / 4).await;
        }
    }
}

impl Drop for Monitor {
    fn drop(&mut self) {
        self.task.abort();
    }
}

/// Keeps one poll in flight for each member, so that a silent node does not delay the others.
async fn poll_members(admin: Admin, observed: Arc<Mutex<Observed>>, clock: Clock) {
    let (mut polls, mut in_flight) = (JoinSet::new(), BTreeSet::new());
    loop {
        let members = observed.lock().members.clone();
        for member in members.into_iter().filter(|member| in_flight.insert(member.id)) {
            let (admin, observed) = (admin.at(member.address), observed.clone());
            polls.spawn(async move {
                let (next, called_us) = (Instant::now() + POLL_INTERVAL, clock.now_us());
                let answer = admin.status().await.ok();
                observed.lock().add(clock, member.id, called_us, answer);
                sleep_until(next).await;
                member.id
            });
        }
        let Some(Ok(id)) = polls.join_next().await else { return };
        in_flight.remove(&id);
    }
}

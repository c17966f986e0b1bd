//! The background task that refreshes the topology and detects an unresponsive node within a second.
//!
//! A health check (`look`) is a topology request. Every node is checked periodically and soon after a failure. While
//! the client is busy, any node that has been silent for a short time is checked too. This detects a partitioned node
//! while calls wait for it, and detects its recovery without risking a call.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

use alert_proto::v1::{
    topology_service_client::TopologyServiceClient,
    {self as pb},
};
use futures::{FutureExt, StreamExt, future::BoxFuture, stream::FuturesUnordered};
use tokio::{
    task::JoinHandle,
    time::{Instant, sleep_until, timeout},
};
use tonic::Status;
use tracing::{debug, warn};

use super::{Node, Routing, node::Said};
use crate::{codes, error::Error, limits};

/// The task; it ends with the last handle of its client.
pub(crate) struct Watcher(JoinHandle<()>);

impl Watcher {
    /// Starts it on the current runtime, which must exist.
    pub fn start(routing: Arc<Routing>) -> Self {
        Self(tokio::spawn(watch(routing)))
    }

    /// The task never returns, so this means that its runtime has shut down.
    pub fn has_ended(&self) -> bool {
        self.0.is_finished()
    }
}

impl Drop for Watcher {
    fn drop(&mut self) {
        self.0.abort();
    }
}

struct Seen {
    node: Arc<Node>,
    sent_at: Instant,
    /// `None`: nothing within the node's timeout.
    answer: Option<Result<pb::Topology, Status>>,
}

/// A topology request in flight.
type Pending = BoxFuture<'static, Result<pb::Topology, Status>>;

async fn watch(routing: Arc<Routing>) {
    let mut looks = FuturesUnordered::new();
    // At most one overdue check for each address.
    let (mut overdue, mut has_overdue) = (FuturesUnordered::new(), BTreeSet::new());
    let mut checked_at: BTreeMap<String, Instant> = BTreeMap::new();
    let mut all_asked_at: Option<Instant> = None;
    let mut ask_all_at = Instant::now();
    loop {
        let now = Instant::now();
        let asks_all = now >= ask_all_at;
        if asks_all {
            all_asked_at = Some(now);
            ask_all_at = now + next_round(&routing);
        }
        let is_busy = routing.unused_for() < limits::BUSY_FOR;
        if is_busy {
            routing.tend_paths(now);
        }
        for node in routing.known_nodes() {
            // A distant node is checked less often, as its timeout is longer.
            let spacing = (node.timeout(limits::LOOK_TIMEOUT) - limits::LOOK_TIMEOUT) / 4;
            let is_due = |at: &Instant| now >= *at + spacing && needs_look(&node, is_busy, now);
            if asks_all || checked_at.get(node.address()).is_none_or(is_due) {
                checked_at.insert(node.address().to_owned(), now);
                looks.push(look(node));
            }
        }
        if asks_all {
            // Closed paths never return.
            checked_at.retain(|_, at| *at == now);
        }
        let mut wake = if is_busy { ask_all_at.min(now + limits::LOOK_INTERVAL / 2) } else { ask_all_at };
        routing.watcher_rests.store(!is_busy, Ordering::Relaxed);
        loop {
            tokio::select! {
                biased;
                Some((seen, late)) = looks.next(), if !looks.is_empty() => {
                    if let Some(late) = late && has_overdue.insert(seen.node.address().to_owned()) {
                        let (node, sent_at) = (seen.node.clone(), seen.sent_at);
                        let late = timeout(limits::LOOK_LATE_MAX, late);
                        overdue.push(late.map(move |answer| Seen { node, sent_at, answer: answer.ok() }));
                    }
                    take_in(&routing, seen);
                    // A new member gets no reads before its first check.
                    if routing.known_nodes().iter().any(|node| !checked_at.contains_key(node.address())) {
                        break;
                    }
                }
                Some(seen) = overdue.next(), if !overdue.is_empty() => {
                    has_overdue.remove(seen.node.address());
                    take_in_late(&routing, seen);
                }
                () = routing.refresh.notified() => {
                    // However many calls fail, the nodes are not asked more often than this.
                    let soonest = all_asked_at.map_or(now, |at| at + limits::TOPOLOGY_INTERVAL_MIN);
                    ask_all_at = ask_all_at.min(soonest);
                    wake = wake.min(ask_all_at);
                    if !is_busy {
                        // A call has come since it went to rest.
                        break;
                    }
                }
                () = sleep_until(wake) => break,
            }
        }
    }
}

/// How long until every node is asked again.
fn next_round(routing: &Routing) -> Duration {
    if routing.view().leader_address().is_none() {
        return limits::TOPOLOGY_INTERVAL_MIN * 3;
    }
    // Many clients should not ask in step.
    routing.random.jitter(limits::TOPOLOGY_INTERVAL, 0.8..1.2)
}

/// While calls are made, every node that was not heard of lately: one that no call has come to since it fell silent would
/// be found out only by the call that then has to wait for it.
fn needs_look(node: &Node, is_busy: bool, now: Instant) -> bool {
    let heard_lately = node.heard_at().is_some_and(|heard| now.duration_since(heard) < limits::LOOK_INTERVAL);
    is_busy && node.is_unmeasured()
        || !heard_lately && (is_busy || node.trouble().is_some() || node.owes_a_word(limits::LOOK_INTERVAL, now))
}

/// Also returns the request if it is overdue.
async fn look(node: Arc<Node>) -> (Seen, Option<Pending>) {
    let sent_at = Instant::now();
    let mut client = TopologyServiceClient::new(node.channel_for_look());
    let mut request = async move { Ok(client.get(pb::TopologyRequest {}).await?.into_inner()) }.boxed();
    let answer = tokio::select! {
        biased;
        answer = &mut request => Some(answer),
        () = node.received.stalled(node.timeout(limits::LOOK_TIMEOUT)) => None,
    };
    let late = answer.is_none().then_some(request);
    (Seen { node, sent_at, answer }, late)
}

/// A late response always counts. A late failure counts only if the node has not been heard since.
fn take_in_late(routing: &Routing, seen: Seen) {
    let is_newest = seen.node.heard_at().is_none_or(|heard| heard <= seen.sent_at);
    match seen.answer {
        None if is_newest => seen.node.renew_connections(),
        None => {}
        Some(Err(_)) if !is_newest => {}
        Some(_) => take_in(routing, seen),
    }
}

fn take_in(routing: &Routing, seen: Seen) {
    let Seen { node, sent_at, answer } = seen;
    if let Some(Err(status)) = &answer {
        let error = Error::from_status(status);
        if error.code == codes::CERTIFICATE {
            routing.note_refusal(node.address(), error);
        } else {
            routing.note_failed_look(node.address(), error);
        }
    }
    // A slow response does not take back what the node said before.
    if matches!((&answer, node.said()), (Some(Err(_)), _) | (None, Said::NotTried)) {
        node.set_said(Said::Nothing);
        routing.count_seeds();
    }
    match answer {
        Some(Ok(topology)) => {
            node.note_check(sent_at.elapsed(), topology.answered_by);
            match why_not_read_from(&topology) {
                None if routing.is_foreign_topology(&topology) => {
                    // A load balancer may choose a node of the right cluster next time.
                    node.renew_connections();
                    if node.serves_not() {
                        let (cluster, epoch) = (&topology.cluster_id, topology.epoch);
                        warn!(node = node.address(), cluster, epoch, "a node of another cluster or epoch responded");
                    }
                }
                None => node.serves(),
                Some(reason) => {
                    routing.redial_gateway(&node);
                    if node.serves_not() {
                        debug!(node = node.address(), reason, "node is not serving reads");
                    }
                }
            }
            routing.learn(node.address(), topology);
        }
        Some(Err(status))
            if matches!(status.code(), tonic::Code::Unavailable | tonic::Code::Cancelled | tonic::Code::Unknown) =>
        {
            debug!(node = node.address(), %status, "topology request failed");
            miss(routing, &node, sent_at);
        }
        // It said something, if only that it does not know this question or caller.
        Some(Err(status)) => {
            debug!(node = node.address(), %status, "topology request failed");
            node.heard();
        }
        None => miss(routing, &node, sent_at),
    }
}

fn miss(routing: &Routing, node: &Node, sent_at: Instant) {
    let another_responds =
        routing.known_nodes().iter().any(|other| other.address() != node.address() && other.responds());
    if node.missed(sent_at, another_responds) {
        // Perhaps it led: another may have taken over.
        routing.refresh_soon();
    }
}

/// What the node says of its own state.
fn why_not_read_from(topology: &pb::Topology) -> Option<String> {
    if !topology.serves_no_reads_because.is_empty() {
        return Some(topology.serves_no_reads_because.clone());
    }
    let staleness = topology.staleness.and_then(|staleness| Duration::try_from(staleness).ok())?;
    (staleness > limits::STALENESS_MAX).then(|| format!("its state is {staleness:?} old"))
}

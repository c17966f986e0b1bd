//! Stream failover: node selection, backoff and stall detection across connections.

use std::{slice, sync::Arc, time::Duration};

use alert_proto::v1 as pb;
use metrics::counter;
use parking_lot::Mutex;
use tokio::time::sleep;

use crate::{
    AlertClient,
    call::Headers,
    call::backoff,
    codes,
    error::Error,
    limits, metric,
    routing::{Node, Trouble},
    session::{Demand, Mark},
};

/// The node on which one stream of a batch begins, and then the one that it has moved to.
pub(super) type Place = Arc<Mutex<Arc<Node>>>;

/// What a stream keeps while its connections come and go.
#[derive(Clone)]
pub(super) struct Course {
    pub client: AlertClient,
    /// The span in which the stream was started.
    pub headers: Headers,
    /// What was filled in for the session.
    demand: Demand,
    mark: Mark,
    /// Nodes asked in this round, since the last good answer.
    tried: Vec<Arc<Node>>,
    /// Connections lost since then.
    failures: u32,
    pub place: Option<Place>,
}

impl Course {
    pub fn new(client: AlertClient, demand: Demand) -> Self {
        let mark = client.session().mark();
        Self { headers: client.headers(), client, demand, mark, tried: Vec::new(), failures: 0, place: None }
    }

    /// The whole stream gives up when nothing moves for this long.
    pub fn stall(&self) -> Duration {
        self.client.defaults().deadline.unwrap_or(limits::STREAM_STALL)
    }

    /// One connection is given up when nothing moves for this long: there is time for others before the stream gives up.
    pub fn patience(&self) -> Duration {
        // A node may work on one message for 400 ms, and wait for its turn before.
        let stall = self.stall();
        limits::STREAM_ATTEMPT_STALL.min((stall / 3).max(limits::READ_ATTEMPT)).min(stall)
    }

    /// Waits for a node of the configured cluster, and fails if the stream may go to none.
    pub async fn find_cluster(&self, to_leader: bool) -> Result<(), Error> {
        self.client.find_cluster(self.stall()).await?;
        if to_leader || self.client.defaults().only_node.is_some() {
            Ok(())
        } else {
            self.client.routing().check_home()
        }
    }

    /// The node for the next connection: with `to_leader` the one that leads, where that is known.
    pub fn choose(&self, to_leader: bool) -> Arc<Node> {
        let routing = self.client.routing();
        if let Some(mut place) = self.place.as_ref().map(|it| it.lock()) {
            if self.failures > 0 {
                *place = routing.pick(&self.tried);
            }
            return place.clone();
        }
        match &self.client.defaults().only_node {
            Some(address) => routing.node(address),
            None if to_leader => routing.leader().unwrap_or_else(|| routing.pick_any(&self.tried)),
            None => routing.pick(&self.tried),
        }
    }

    /// An answer came, which the session takes note of.
    pub fn note(&mut self, answer: &pb::AnswerContext) {
        self.client.session().note(answer, &mut self.mark);
    }

    /// Rejects a response from another cluster, unless the caller named the node.
    pub fn check(&self, answer: Option<&pb::AnswerContext>) -> Result<(), Error> {
        let answer = answer.filter(|_| self.client.defaults().only_node.is_none());
        answer.map_or(Ok(()), |answer| self.client.routing().check_answer(answer))
    }

    /// The answer was a good one: whatever was lost before it is forgotten.
    pub fn begin_anew(&mut self) {
        self.tried.clear();
        self.failures = 0;
    }

    /// True when a node in favour was not asked since the last good answer, beside `node`. After a whole round of lost
    /// connections every node was, and the next answer counts, however old.
    pub fn has_another(&self, node: &Arc<Node>) -> bool {
        let routing = self.client.routing();
        let asked = [&self.tried[..], slice::from_ref(node)].concat();
        self.client.defaults().only_node.is_none()
            && (self.failures as usize) < routing.node_count()
            && routing.pick_another(&asked).is_some()
    }

    /// True when a read that ended with `error` goes on at another node: what one node's own fault is, says nothing of the
    /// others.
    pub fn may_go_on_elsewhere(&self, error: &Error) -> bool {
        error.is_fault_of_the_node()
            && self.client.defaults().only_node.is_none()
            && self.client.routing().pick_another(&self.tried).is_some()
    }

    /// The connection of the stream `name` to `node` ended with `error`, which says something of the node. `reads`: it was
    /// asked to serve a read.
    pub fn lost(&mut self, node: Arc<Node>, error: &mut Error, name: &'static str, reads: bool) {
        counter!(metric::STREAMS_LOST, "stream" => name).increment(1);
        let pause = error.retry_after.unwrap_or_default();
        if error.is_loss() {
            node.fall(Trouble::Unreachable, Duration::ZERO);
        } else if error.is_overload() {
            node.rest(pause);
        } else if reads && error.stops_all_reads() {
            node.fall(Trouble::NotServing, pause);
        }
        error.node = Some(node.host_and_port().to_owned());
        self.tried.push(node);
    }

    /// Waits for the time of the next connection. There is none when the stream does not go on after `error`, when nothing
    /// moved for all of `stalled`, and when the node asks for more than [`Self::stall`], after which the stream would be given
    /// up anyway: who has used up the quota of a day is told so at once. Then the stream's last error comes back.
    pub async fn pause(&mut self, error: Error, goes_on: bool, stalled: Option<Duration>) -> Result<(), Error> {
        if !goes_on {
            self.client.session().refused(&self.demand, &error.code);
            return Err(error);
        }
        if let Some(time) = stalled {
            let mut stalled = Error::deadline(time, Some(error));
            codes::STALLED.clone_into(&mut stalled.code);
            return Err(self.client.routing().explain(stalled, self.client.defaults().only_node.as_deref()));
        }
        let asked = error.retry_after.unwrap_or_default();
        if asked >= self.stall() {
            return Err(error);
        }
        let routing = self.client.routing();
        sleep(backoff(routing.random(), self.failures).max(asked)).await;
        self.failures += 1;
        if self.tried.len() >= routing.node_count() {
            self.tried.clear();
        }
        Ok(())
    }
}

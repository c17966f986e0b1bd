//! One attempt of a call on one node.

use std::{future::poll_fn, sync::Arc, task::Poll, time::Duration};

use tokio::time::{Instant, sleep_until, timeout_at};

use super::{
    AnyAnswer, AnyCall, Kind,
    erased::Shape,
    response::{Outgoing, Response},
};
use crate::{
    call::Headers,
    codes,
    error::Error,
    limits,
    routing::{Expected, Node, Routing, Trouble},
};

/// Why an attempt is made; a label of metrics.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Cause {
    First,
    Retry,
    /// A refusing node said who leads.
    Hint,
    /// A read that waits longer than usual is asked of a second node as well.
    Hedge,
}

impl Cause {
    pub const fn name(self) -> &'static str {
        match self {
            Self::First => "first",
            Self::Retry => "retry",
            Self::Hint => "hint",
            Self::Hedge => "hedge",
        }
    }
}

/// What became of it.
pub(super) struct Done {
    pub node: Arc<Node>,
    pub cause: Cause,
    pub result: Result<AnyAnswer, Error>,
    /// The answer is one that another node may better.
    pub is_doubtful: bool,
    /// The response to an attempt that timed out or whose leader was replaced. It may still arrive.
    pub late: Option<Box<Response>>,
}

/// Until when an attempt may take, and what ends it sooner.
pub(super) struct Terms {
    pub began: Instant,
    /// No later than the deadline.
    pub until: Instant,
    /// The call polls the attempt at this time in any case, so it needs no timer of its own before.
    pub polled_at: Option<Instant>,
    pub deadline: Instant,
    /// The caller named this node: nothing but time ends the attempt.
    pub is_bound: bool,
    pub expected: Option<Expected>,
    /// A multiplexed response has none.
    pub needs_metadata: bool,
    pub headers: Headers,
}

/// Sends the request once. Ends when the node answers, when its time is over, when the node is given up for lost, and, for
/// a write, when leadership moved to another node. (Administration, which cannot be repeated after a silence, waits.)
pub(super) async fn attempt(
    routing: &Routing,
    node: Arc<Node>,
    request: Arc<dyn AnyCall>,
    cause: Cause,
    terms: Terms,
) -> Done {
    let shape = request.shape();
    shape.metrics.record_attempt(cause);
    let began = terms.began;
    let timed = matches!(shape.kind, Kind::Read) && !terms.is_bound;
    let under_way = node.begin().timed(terms.expected.filter(|_| timed));
    let connection = if shape.is_large { node.bulk_connection() } else { node.connection() };
    let Terms { deadline, headers, needs_metadata, .. } = terms;
    let mut response = Outgoing { connection, request, deadline, headers, needs_metadata }.send();
    let time = terms.until.saturating_duration_since(began);
    // Every call has room for this future, so the waits that a search never needs are boxed when they begin.
    let overdue = async {
        if let Some(at) = terms.polled_at.filter(|_| shape.path.is_some()) {
            poll_fn(|_| if Instant::now() < at { Poll::Pending } else { Poll::Ready(()) }).await;
        }
        match shape.path {
            Some(_) => sleep_until(terms.until).await,
            // A second copy of a large response would only slow the first one down.
            None => drop(Box::pin(timeout_at(deadline, node.received.stalled(time + limits::ATTEMPT_GRACE))).await),
        }
    };
    let moved = async { Box::pin(moved_away(routing, node.address())).await };
    let mut late = None;
    let result = tokio::select! {
        biased;
        result = &mut response => result,
        () = overdue => {
            late = Some(Box::new(response));
            Err(Error::attempt_timeout(time))
        }
        () = node.lost(), if !terms.is_bound && shape.kind != Kind::Admin => Err(Error::node_lost()),
        () = moved, if shape.kind == Kind::Write && !terms.is_bound => {
            late = Some(Box::new(response));
            Err(Error::leader_moved())
        }
    };
    // A caller that names a node gets that node's response, whichever cluster it is in. A membership change may
    // itself extend the lineage, and cannot be repeated.
    let is_checked = !terms.is_bound && shape.kind != Kind::Admin;
    let result = result.and_then(|answer| match (shape.answer_context)(&answer).filter(|_| is_checked) {
        Some(context) => routing.check_answer(context).map(|()| answer),
        None => Ok(answer),
    });
    match &result {
        Ok(_) => {
            let latency = under_way.answered();
            if timed {
                routing.latencies().note(shape.method, latency);
            }
        }
        Err(error) if error.is_loss() => drop(under_way),
        Err(error) if error.grpc == tonic::Code::DeadlineExceeded => {
            under_way.answered();
        }
        Err(_) => under_way.refused(),
    }
    let context = result.as_ref().ok().and_then(shape.answer_context);
    let is_doubtful = shape.kind == Kind::Read && context.is_some_and(|context| routing.is_doubtful(context));
    if is_doubtful {
        if node.serves_not() {
            routing.refresh_soon();
        }
    } else {
        note_standing(routing, &node, result.as_ref().err(), shape.kind, began);
    }
    Done { node, cause, result, is_doubtful, late }
}

/// True if a late response settles its call: it comes from the right cluster, and no other node would better it.
pub(super) fn is_final(routing: &Routing, shape: Shape, answer: &AnyAnswer) -> bool {
    (shape.answer_context)(answer).is_none_or(|context| {
        routing.check_answer(context).is_ok() && !(shape.kind == Kind::Read && routing.is_doubtful(context))
    })
}

async fn moved_away(routing: &Routing, address: &str) {
    routing.leader_moved_from(address).await;
    // It may be about to answer: it leads no more, and knows what became of what it began.
    tokio::time::sleep(limits::LEADER_MOVED_GRACE).await;
}

/// What the attempt says of the node. A node that cannot be reached, or was silent all the time, is left alone by every
/// call; one that says that it cannot serve, or fails at reads again and again, by reads. That a write finds no leader says
/// nothing about the node that says so.
fn note_standing(routing: &Routing, node: &Arc<Node>, error: Option<&Error>, kind: Kind, began: Instant) {
    let Some(error) = error else {
        match kind {
            Kind::Read => node.served(),
            Kind::Write | Kind::Admin | Kind::AdminRead => node.heard(),
        }
        return;
    };
    if error.is_loss() {
        // A caller in a hurry, and a leader that moved, say nothing of a node that others have just heard.
        let was_silent = node.heard_at().is_none_or(|heard| heard < began);
        let in_a_hurry =
            error.grpc == tonic::Code::DeadlineExceeded && began.elapsed() < node.timeout(limits::LOOK_TIMEOUT);
        if was_silent && !in_a_hurry {
            node.fall(Trouble::Unreachable, Duration::ZERO);
        }
        routing.refresh_soon();
        return;
    }
    node.heard();
    let pause = error.retry_after.unwrap_or_default();
    if error.is_overload() {
        node.rest(pause.max(limits::BACKOFF_MIN));
        return;
    }
    // The connection may only have reached its maximum age, and the next one can lead to any node.
    if error.code == codes::STOPPING && routing.is_gateway(node) {
        node.renew_connections();
        node.rest(limits::BACKOFF_MIN);
        return;
    }
    let says_go = error.code == codes::STOPPING || error.code == codes::NODE_NOT_READY;
    let cannot_serve = kind == Kind::Read && error.stops_all_reads();
    if says_go || cannot_serve {
        node.fall(Trouble::NotServing, pause);
        routing.refresh_soon();
    } else if kind == Kind::Read && error.is_fault_of_the_node() {
        node.failed();
    }
}

//! The retry loop of a unary call.
//!
//! A failed read moves to another node, and backs off only after every node has been tried. A slow read is hedged on a
//! second node, and the first response wins. A write goes to the leader and follows leader hints. It is retried under
//! the same request id until its outcome is known or its deadline passes. An administration call is retried only if it
//! cannot have taken effect. A timeout starts another attempt, but the late response still counts. All calls of a client
//! share the retry and hedge budgets.

use std::{future::poll_fn, ops::ControlFlow, pin::pin, sync::Arc, time::Duration};

use alert_base::mutants::Mutant;
use alert_proto::v1 as pb;
use futures::future::OptionFuture;
use metrics::counter;
use tokio::time::{Instant, sleep_until};
use tracing::{Span, debug};

use super::{
    AnyAnswer, AnyCall, Kind, answer_of,
    attempt::{Cause, Done, Terms, attempt, is_final},
    budget::Budget,
    erased::Shape,
    running::{Running, poll_any},
};
use crate::{
    call::Headers,
    codes,
    error::Error,
    limits, metric,
    random::Random,
    routing::{Expected, Node, Routing, pause},
};

/// What the calls of a client share in extra attempts.
pub(crate) struct Budgets {
    retries: Budget,
    hedges: Budget,
}

impl Default for Budgets {
    fn default() -> Self {
        Self {
            retries: Budget::new(limits::RETRIES_PER_CALL, limits::RETRIES_PER_SECOND, limits::RETRIES_SAVED_MAX),
            hedges: Budget::new(limits::HEDGES_PER_READ, limits::HEDGES_PER_SECOND, limits::HEDGES_SAVED_MAX),
        }
    }
}

/// How a call is made.
pub(crate) struct Manner<'a> {
    pub only_node: Option<&'a str>,
    /// No other node is asked whether it knows better than a doubtful answer.
    pub takes_first_answer: bool,
    /// After this long, an older answer will do.
    pub older_after: Option<Duration>,
    pub limit: Duration,
    pub may_hedge: bool,
    pub needs_metadata: bool,
    pub headers: Headers,
}

/// Sends `request` until it is answered, refused for good, or out of time.
pub(crate) fn run<'a>(
    routing: &'a Routing,
    budgets: &'a Budgets,
    manner: Manner<'a>,
    request: Arc<dyn AnyCall>,
) -> impl Future<Output = Result<AnyAnswer, Error>> {
    // No `async fn`, whose future would keep room for its arguments beside their copies.
    let mut attempts = Attempts::new(routing, budgets, manner);
    async move { attempts.run(request).await.map_err(|error| routing.explain(error, attempts.manner.only_node)) }
}

/// With a cluster's name configured, nothing is sent before a node of it has answered. A node that the caller names
/// answers for itself: the seeds may be gone, as after a restore.
pub(crate) async fn find_cluster(
    routing: &Routing,
    budgets: &Budgets,
    only_node: Option<&str>,
    limit: Duration,
) -> Result<(), Error> {
    let Some(address) = only_node else { return routing.find_cluster(limit).await };
    if routing.has_found_cluster() {
        return Ok(());
    }
    let manner = Manner {
        only_node,
        takes_first_answer: true,
        older_after: None,
        limit,
        may_hedge: false,
        headers: Headers::default(),
        needs_metadata: false,
    };
    let asked = Arc::new(pb::TopologyRequest {});
    let topology = answer_of::<pb::TopologyRequest>(
        Box::pin(async { Attempts::new(routing, budgets, manner).all(asked, &mut None).await }).await?,
    );
    routing.check_cluster(address, &topology)?;
    routing.learn(address, topology);
    Ok(())
}

struct Attempts<'a> {
    routing: &'a Routing,
    budgets: &'a Budgets,
    manner: Manner<'a>,
    deadline: Instant,
    count: u32,
    hints_followed: u32,
    pauses: u32,
    /// Nodes asked since the last pause.
    tried: Vec<Arc<Node>>,
    /// The nodes of the running attempts, if an older answer will do.
    awaited: Vec<Arc<Node>>,
    /// The node asked last.
    asked: Option<Arc<Node>>,
    /// Some attempt may have taken effect.
    maybe_applied: bool,
    last: Option<Error>,
    expected: Option<Expected>,
}

/// What to do after a failed attempt.
enum Next {
    GiveUp,
    AtOnce(Cause),
    After(Duration),
}

/// The next attempt.
#[derive(Clone, Copy)]
struct Launch {
    at: Instant,
    cause: Cause,
    /// It asks a node to work that has worked for this call already, or may have.
    costs_budget: bool,
}

impl<'a> Attempts<'a> {
    fn new(routing: &'a Routing, budgets: &'a Budgets, manner: Manner<'a>) -> Self {
        Self {
            routing,
            budgets,
            deadline: Instant::now() + manner.limit,
            manner,
            count: 0,
            hints_followed: 0,
            pauses: 0,
            tried: Vec::new(),
            awaited: Vec::new(),
            asked: None,
            maybe_applied: false,
            last: None,
            expected: None,
        }
    }

    async fn run(&mut self, request: Arc<dyn AnyCall>) -> Result<AnyAnswer, Error> {
        let shape = request.shape();
        let (limit, is_bound) = (self.manner.limit, self.manner.only_node.is_some());
        // An operator who names a node means that node, also before it belongs to any cluster.
        if !(is_bound && matches!(shape.kind, Kind::Admin | Kind::AdminRead)) {
            find_cluster(self.routing, self.budgets, self.manner.only_node, limit).await?;
        }
        if matches!(shape.kind, Kind::Write | Kind::Admin) && !is_bound {
            self.routing.first_look(limits::TOPOLOGY_FIRST_WAIT.min(limit / 2)).await;
        }
        self.budgets.retries.earn();
        if shape.kind == Kind::Read {
            self.budgets.hedges.earn();
            self.expected = self.routing.latencies().expected(shape.method);
        }
        let mut doubtful = None;
        let result = match self.all(request, &mut doubtful).await {
            // A doubtful answer is better than none. What another node refuses for good is answered: it knows better.
            Err(error) if error.retryable || error.is_fault_of_the_node() => doubtful.ok_or(error),
            result => result,
        };
        // Whatever a hedge overtook has left its mark on its node's pace by now.
        self.tried.iter().for_each(|node| self.routing.judge_pace(node));
        Span::current().record("attempts", self.count);
        result
    }

    /// Keeps an answer that another node may better in `doubtful`, and asks that other node.
    async fn all(&mut self, request: Arc<dyn AnyCall>, doubtful: &mut Option<AnyAnswer>) -> Result<AnyAnswer, Error> {
        let shape = request.shape();
        let slot = pin!(None);
        let (mut running, mut late) = (Running::new(slot), Vec::new());
        let called_at = self.deadline - self.manner.limit;
        let mut next = Some(Launch { at: called_at, cause: Cause::First, costs_budget: false });
        let mut hedge_at = None;
        let mut older_at = self.manner.older_after.filter(|_| self.manner.only_node.is_none()).map(|it| called_at + it);
        loop {
            // At once means now: a timer that is due already still rings at the next full millisecond.
            let now = Instant::now();
            if let Some(launch) = next.take_if(|launch| launch.at <= now) {
                if now >= self.deadline {
                    return Err(self.out_of_time());
                }
                if launch.costs_budget && !self.has_new_leader(shape.kind) && !self.budgets.retries.take() {
                    counter!(metric::RETRIES_HELD).increment(1);
                    let at = now + self.routing.random().jitter(limits::RETRY_BUDGET_POLL, 0.5..1.5);
                    next = Some(Launch { at: at.min(self.deadline), ..launch });
                    continue;
                }
                if shape.kind == Kind::Read && self.manner.only_node.is_none() {
                    self.routing.check_home()?;
                }
                let node = self.choose(shape.kind);
                let mut sent = request.clone();
                if self.count > 0 && shape.kind == Kind::Write && Mutant::RetryWithoutRequestId.is_planted() {
                    sent = with_other_request_id(&*request, self.count);
                }
                hedge_at = self.hedge_at(&node, now);
                running.push(self.start(node, sent, launch.cause, now, hedge_at));
            }
            let wake_at = [next.map(|launch| launch.at), older_at, hedge_at].into_iter().flatten().min();
            tokio::select! {
                biased;
                result = poll_fn(|context| poll_any(&mut late, context)) => {
                    if let Ok(answer) = result && is_final(self.routing, shape, &answer) {
                        return Ok(answer);
                    }
                }
                mut done = running.next() => {
                    late.extend(done.late.take());
                    match self.conclude(shape, done, running.is_empty(), doubtful) {
                        ControlFlow::Break(result) => return result,
                        ControlFlow::Continue(launch) => next = launch,
                    }
                }
                Some(()) = OptionFuture::from(wake_at.map(sleep_until)) => {
                    if older_at == wake_at {
                        if let Some(answer) = doubtful.take() {
                            return Ok(answer);
                        }
                        // It looks again, because the only node within reach may be restarting.
                        (older_at, self.manner.takes_first_answer) = (Some(Instant::now() + limits::OLDER_POLL), true);
                        if let Some(node) = self.routing.pick_stale(&self.awaited) {
                            running.push(self.start(node, request.clone(), Cause::Retry, Instant::now(), None));
                        }
                    } else if hedge_at.take_if(|at| Some(*at) == wake_at).is_some()
                        && running.len() == 1
                        && let Some(node) = self.routing.pick_another(&self.tried)
                        && self.budgets.hedges.take()
                    {
                        running.push(self.start(node, request.clone(), Cause::Hedge, Instant::now(), None));
                    }
                }
            }
        }
    }

    /// What comes of an attempt that has ended: the result of the call, or the next attempt. While another one goes on, unless
    /// it `was_alone`, that one is the retry.
    fn conclude(
        &mut self,
        shape: Shape,
        done: Done,
        was_alone: bool,
        doubtful: &mut Option<AnyAnswer>,
    ) -> ControlFlow<Result<AnyAnswer, Error>, Option<Launch>> {
        let Done { node, cause, result, is_doubtful, .. } = done;
        self.awaited.retain(|it| !Arc::ptr_eq(it, &node));
        let now = Instant::now();
        let is_enough = !is_doubtful || self.manner.takes_first_answer;
        let error = match result {
            Ok(answer) if !is_enough && (!was_alone || self.has_another()) => {
                *doubtful = Some(answer);
                // Without a budget: the node is out of favour now, and few calls come this way.
                let retry = Launch { at: now, cause: Cause::Retry, costs_budget: false };
                return ControlFlow::Continue(was_alone.then_some(retry));
            }
            Ok(answer) => {
                Span::current().record("node", node.address());
                if cause == Cause::Hedge {
                    counter!(metric::HEDGES_WON, "method" => shape.method).increment(1);
                }
                return ControlFlow::Break(Ok(answer));
            }
            Err(error) => self.note(error, &node, shape.kind),
        };
        if doubtful.is_some() && was_alone && !self.has_another() {
            return ControlFlow::Break(Err(self.final_word(error)));
        }
        let (at, cause) = match self.judge(&error, shape.kind) {
            // One node's own fault: the other attempt, at another node, may yet be answered.
            Next::GiveUp if !was_alone && error.is_fault_of_the_node() => {
                self.last = Some(error);
                return ControlFlow::Continue(None);
            }
            Next::GiveUp => return ControlFlow::Break(Err(self.final_word(error))),
            Next::AtOnce(cause) => (now, cause),
            Next::After(time) => (now + time, Cause::Retry),
        };
        self.maybe_applied |= error.maybe_applied;
        // What is not retryable goes on only at a node that was not asked yet, after a fault of the one that was. Were that to
        // count, one broken node would spend the retries of all calls.
        let costs_budget = error.retryable && error.may_have_cost_work() && cause != Cause::Hint;
        // Refusals can empty the budget. A read whose node is lost still moves once, because that node does no more for it.
        let is_node_lost = error.is_loss() && error.grpc != tonic::Code::DeadlineExceeded;
        let costs_budget = costs_budget && !(shape.kind == Kind::Read && is_node_lost && self.last.is_none());
        self.last = Some(error);
        if !was_alone {
            return ControlFlow::Continue(None);
        }
        if at >= self.deadline {
            return ControlFlow::Break(Err(self.out_of_time()));
        }
        if at > now {
            self.tried.clear();
        }
        ControlFlow::Continue(Some(Launch { at, cause, costs_budget }))
    }

    /// A node in favour was not asked yet.
    fn has_another(&self) -> bool {
        self.manner.only_node.is_none() && self.routing.pick_another(&self.tried).is_some()
    }

    fn choose(&self, kind: Kind) -> Arc<Node> {
        if let Some(address) = self.manner.only_node {
            return self.routing.node(address);
        }
        let lacks_trust = self.last.as_ref().is_some_and(|last| last.code == codes::CERTIFICATE);
        let leader = match kind {
            Kind::Write if lacks_trust => None,
            Kind::Write | Kind::Admin => self.routing.leader(),
            Kind::Read => return self.routing.pick(&self.tried),
            Kind::AdminRead => None,
        };
        leader.unwrap_or_else(|| self.routing.pick_any(&self.tried))
    }

    /// Another node leads than the one that had this write last. It has done nothing for it yet, so asking it multiplies no
    /// work; and when a leader has kept many waiting, they all come to the next one at once.
    fn has_new_leader(&self, kind: Kind) -> bool {
        let (Kind::Write, Some(asked)) = (kind, &self.asked) else { return false };
        self.routing.leader().is_some_and(|leader| leader.address() != asked.address())
    }

    fn start(
        &mut self,
        node: Arc<Node>,
        request: Arc<dyn AnyCall>,
        cause: Cause,
        now: Instant,
        polled_at: Option<Instant>,
    ) -> impl Future<Output = Done> + use<'a> {
        let shape = request.shape();
        self.count += 1;
        self.tried.push(node.clone());
        if self.manner.older_after.is_some() {
            self.awaited.push(node.clone());
        }
        self.asked = Some(node.clone());
        let limit = self.manner.limit;
        let first = match shape.kind {
            Kind::Read if shape.is_scan => limit,
            // Megabytes take the time that the line needs.
            Kind::Read if shape.is_large => limit / 3,
            Kind::Write if shape.is_large => limit / 2,
            Kind::Read | Kind::AdminRead => limits::READ_ATTEMPT.min(limit / 3),
            Kind::Write => limits::WRITE_ATTEMPT.min(limit / 2),
            // It cannot be repeated after a silence, so it may take all the time there is.
            Kind::Admin => limit,
        };
        // However distant the node, half of the deadline is left for another one.
        let first = node.timeout(first).min(first.max(limit / 2));
        let is_bound = self.manner.only_node.is_some();
        let until = if is_bound { self.deadline } else { self.deadline.min(now + pause(first, limit, self.count - 1)) };
        let terms = Terms {
            began: now,
            until,
            polled_at: polled_at.filter(|at| *at <= until),
            deadline: self.deadline,
            is_bound,
            expected: self.expected,
            headers: self.manner.headers.clone(),
            needs_metadata: self.manner.needs_metadata,
        };
        attempt(self.routing, node, request, cause, terms)
    }

    fn hedge_at(&self, node: &Node, now: Instant) -> Option<Instant> {
        if !self.manner.may_hedge || self.manner.only_node.is_some() {
            return None;
        }
        Some(now + node.distance() + self.expected.map_or(limits::HEDGE_AFTER_UNKNOWN, |expected| expected.hedge_after))
    }

    fn note(&self, mut error: Error, node: &Node, kind: Kind) -> Error {
        error.node = Some(node.host_and_port().to_owned());
        debug!(
            node = node.address(),
            attempt = self.count,
            code = error.code,
            message = error.message,
            "attempt failed"
        );
        if matches!(kind, Kind::Read | Kind::AdminRead) {
            error.maybe_applied = false;
        }
        error
    }

    fn judge(&mut self, error: &Error, kind: Kind) -> Next {
        if let Some(hint) = error.leader.as_ref().filter(|_| matches!(kind, Kind::Write | Kind::Admin)) {
            self.routing.follow(hint);
            self.routing.refresh_soon();
        }
        let is_read = matches!(kind, Kind::Read | Kind::AdminRead);
        let is_free = self.manner.only_node.is_none();
        let has_another = self.has_another();
        let has_untried = is_free && self.tried.len() < self.routing.node_count();
        // What one node's own fault is, another node may well answer.
        if is_read && error.is_fault_of_the_node() && has_another {
            return Next::AtOnce(Cause::Retry);
        }
        // Nothing is sent to a leader without trust; any other node sends the write on to it.
        if kind == Kind::Write && error.code == codes::CERTIFICATE && has_untried {
            return Next::AtOnce(Cause::Retry);
        }
        // Who asked one node to lead or to change the members has named the wrong one: it would say the same again.
        let leads_elsewhere = kind == Kind::Admin && !is_free && error.leader.is_some();
        let may_repeat = error.retryable && (kind != Kind::Admin || !error.maybe_applied);
        if !may_repeat || leads_elsewhere {
            return Next::GiveUp;
        }
        let hinted = error.leader.is_some() && error.retry_after.is_none() && is_free;
        if !is_read && hinted && self.hints_followed < limits::HINTS_AT_ONCE {
            self.hints_followed += 1;
            return Next::AtOnce(Cause::Hint);
        }
        // The quota of a caller is the same everywhere; the queues of a node are its own.
        let is_everywhere = error.code == codes::QUOTA_EXCEEDED;
        // During an election the reachable nodes refuse for a moment. The failed leader would use up the deadline.
        let has_untried = has_untried && !self.routing.has_only_unreachable_left(&self.tried);
        if is_read && !is_everywhere && (has_another || has_untried && error.grpc != tonic::Code::ResourceExhausted) {
            return Next::AtOnce(Cause::Retry);
        }
        // The leader is gone, and somebody else will know the next one: a write need not wait.
        if kind == Kind::Write && is_free && self.pauses == 0 && error.is_loss() {
            self.pauses += 1;
            return Next::AtOnce(Cause::Retry);
        }
        let own = backoff(self.routing.random(), self.pauses);
        self.pauses += 1;
        let asked = error.retry_after.unwrap_or_default();
        // Callers who were refused together should not come back together.
        Next::After(own.max(self.routing.random().jitter(asked, 1.0..1.25)))
    }

    fn final_word(&self, mut error: Error) -> Error {
        let unsettled = self.maybe_applied && !error.settles();
        error.maybe_applied |= unsettled;
        error.attempts = self.count;
        error
    }

    fn out_of_time(&mut self) -> Error {
        let mut error = match self.last.take() {
            // The node has responded. Its quota ends after the deadline.
            Some(refusal) if refusal.code == codes::QUOTA_EXCEEDED => refusal,
            last => Error::deadline(self.manner.limit, last),
        };
        error.attempts = self.count;
        error.maybe_applied = self.maybe_applied;
        error
    }
}

/// For [`Mutant::RetryWithoutRequestId`]: the repeated call looks like one of another client.
fn with_other_request_id(request: &dyn AnyCall, count: u32) -> Arc<dyn AnyCall> {
    let mut request = request.duplicate();
    let context = request.context().and_then(Option::as_mut);
    let id = context.and_then(|context| context.request_id.as_mut());
    if let Some(byte) = id.and_then(|id| id.session.last_mut()) {
        *byte ^= count as u8;
    }
    request.into()
}

/// The pause before another round: exponential, with full jitter above a half, so that clients do not come in step.
pub(crate) fn backoff(random: &Random, round: u32) -> Duration {
    random.jitter(pause(limits::BACKOFF_MIN, limits::BACKOFF_MAX, round), 0.5..1.0)
}

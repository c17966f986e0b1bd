//! The connections to live sources, and one call over them.

use std::{
    error::Error,
    fmt, io,
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::Duration,
};

use alert_core::pb;
use alert_runtime::{
    backend::{
        Deadline,
        gate::{CALLS_NOBODY, CallGate},
    },
    limits::{ANSWER_MARGIN, KEEPALIVE_INTERVAL, KEEPALIVE_TIMEOUT, RETRY_AFTER_MIN},
    seam::{SourceConnector, SourceTarget},
};
use hyper_util::rt::TokioIo;
use parking_lot::Mutex;
use tokio::{
    sync::{Semaphore, SemaphorePermit},
    time::{timeout, timeout_at},
};
use tonic::{
    Code, Request, Status,
    transport::{Channel, Endpoint},
};

use super::{
    breaker::Breaker,
    limits::{BATCH_QUERIES_IN_FLIGHT_MAX, CALLS_IN_FLIGHT_MAX, CONNECT_TIMEOUT},
    outgoing::Outgoing,
    pacer::Pacer,
};
use crate::errors::{ErrorCode, detail_of};

/// Why a source gave no usable response. It holds none of the source's own text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Failure {
    /// The circuit breaker is open. Nothing was sent.
    Skipped,
    /// Too many calls are in flight. Nothing was sent.
    Busy,
    TimedOut,
    Unreachable,
    Malformed,
    NotFound,
    /// With the name of an error code, or the description of a gRPC code.
    Refused(&'static str),
    /// The source does not have the call.
    Unsupported,
    /// The source asks us to wait this long.
    Throttled(Duration),
    /// Our agreement with the source is not known to be in force. Nothing was sent.
    NotInForce,
    /// This cluster is a drill copy. Nothing was sent.
    Drill,
}

impl Failure {
    pub fn of(status: &Status, until: Deadline) -> Self {
        if let Some(pause) = retry_after(status) {
            return Self::Throttled(pause);
        }
        match status.code() {
            Code::DeadlineExceeded => Self::TimedOut,
            // The channel enforces the request's timeout too, and reports it as a cancellation.
            Code::Cancelled if Deadline::now() + ANSWER_MARGIN >= until => Self::TimedOut,
            Code::Unavailable | Code::Unknown | Code::Cancelled => Self::Unreachable,
            Code::Internal | Code::DataLoss | Code::OutOfRange | Code::Ok => Self::Malformed,
            Code::Unimplemented => Self::Unsupported,
            Code::NotFound => Self::NotFound,
            code => {
                let named = detail_of(status).unwrap_or_default().code;
                let known = ErrorCode::ALL.iter().map(|code| code.row().name).find(|name| *name == named);
                Self::Refused(known.unwrap_or(code.description()))
            }
        }
    }

    /// The label in metrics.
    pub fn outcome(self) -> &'static str {
        match self {
            Self::Skipped | Self::Drill => "skipped",
            Self::Busy => "busy",
            Self::TimedOut => "timed-out",
            Self::Unreachable => "unreachable",
            Self::Malformed => "malformed",
            Self::NotFound => "not-found",
            Self::Refused(_) | Self::Unsupported | Self::Throttled(_) => "refused",
            Self::NotInForce => "not-in-force",
        }
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::Skipped => "it was skipped because recent calls to it failed",
            Self::Drill => CALLS_NOBODY,
            Self::Busy => "too many calls to it are in flight",
            Self::TimedOut => "no response arrived before the deadline",
            Self::Unreachable => "it could not be reached",
            Self::Malformed => "its response was malformed, too large or an internal error",
            Self::NotFound => "it responded with NOT_FOUND",
            Self::Unsupported => "it refused the call: UNIMPLEMENTED",
            Self::Throttled(_) => "it refused the call: its quota is used up, or it is overloaded",
            Self::NotInForce => "our agreement with it is not in force, or this node cannot confirm that it is",
            Self::Refused(code) => return write!(formatter, "it refused the call: {code}"),
        })
    }
}

/// Single calls and batches have separate slots, so that a passenger list never displaces an officer's search.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Lane {
    Single,
    Batch,
}

/// The links to all sources. Each is made on first use, and again when its rule has changed.
#[derive(Default)]
pub struct Links(Mutex<Pool>);

#[derive(Default)]
struct Pool {
    connector: Option<Arc<dyn SourceConnector>>,
    links: Vec<Arc<Link>>,
    gate: Option<Box<dyn CallGate>>,
}

impl Links {
    /// Uses `connector` from now on. Open connections close when their calls have ended.
    pub fn connect_with(&self, connector: Arc<dyn SourceConnector>) {
        let mut pool = self.0.lock();
        (pool.connector, pool.links) = (Some(connector), Vec::new());
    }

    pub fn set_gate(&self, gate: Box<dyn CallGate>) {
        self.0.lock().gate = Some(gate);
    }

    /// The link to `source`, which is one of `all`.
    pub fn to(&self, source: &pb::LiveSource, all: &[pb::LiveSource]) -> Arc<Link> {
        let mut pool = self.0.lock();
        pool.links.retain(|link| all.contains(&link.source));
        if let Some(link) = pool.links.iter().find(|link| link.source.name == source.name) {
            return Arc::clone(link);
        }
        if pool.gate.as_ref().is_some_and(|gate| gate.is_closed()) {
            return Arc::new(Link { is_barred: true, ..Link::new(source, None) });
        }
        let link = Arc::new(Link::new(source, pool.connector.as_ref()));
        pool.links.push(Arc::clone(&link));
        link
    }
}

pub struct Link {
    source: pb::LiveSource,
    /// On a drill copy. Its channels then have no connector.
    is_barred: bool,
    /// One for each address.
    channels: Vec<Channel>,
    /// The position of the channel in use. It moves on after a failure.
    current: AtomicUsize,
    single_slots: Semaphore,
    batch_slots: Semaphore,
    pub(crate) breaker: Mutex<Breaker>,
    pub(crate) pacer: Mutex<Pacer>,
    /// Until when the source is assumed to lack the exchange service.
    pub(crate) basic_until: Mutex<Option<Deadline>>,
}

impl Link {
    fn new(source: &pb::LiveSource, connector: Option<&Arc<dyn SourceConnector>>) -> Self {
        let channel_to = |address: &String| {
            let server_name = Some(source.server_name.clone()).filter(|name| !name.is_empty());
            let target = SourceTarget { source: source.name.clone(), address: address.clone(), server_name };
            channel(target, connector.cloned())
        };
        Self {
            source: source.clone(),
            is_barred: false,
            channels: source.addresses.iter().map(channel_to).collect(),
            current: AtomicUsize::new(0),
            single_slots: Semaphore::new(CALLS_IN_FLIGHT_MAX),
            batch_slots: Semaphore::new(BATCH_QUERIES_IN_FLIGHT_MAX),
            breaker: Mutex::default(),
            pacer: Mutex::default(),
            basic_until: Mutex::default(),
        }
    }

    /// A slot for one call. Only a batch waits for it, at most until `until`.
    pub async fn slot(&self, lane: Lane, until: Deadline) -> Option<SemaphorePermit<'_>> {
        match lane {
            Lane::Single => self.single_slots.try_acquire().ok(),
            Lane::Batch => timeout_at(until, self.batch_slots.acquire()).await.ok()?.ok(),
        }
    }

    /// The channel in use, and its position.
    pub fn channel(&self) -> Option<(usize, Channel)> {
        let position = self.current.load(Ordering::Relaxed);
        Some((position, self.channels.get(position)?.clone()))
    }

    /// Moves on to the next address after a failure at `position`.
    pub fn leave(&self, position: usize) {
        let next = (position + 1) % self.channels.len();
        // It fails if another call has moved on already.
        let _ = self.current.compare_exchange(position, next, Ordering::Relaxed, Ordering::Relaxed);
    }

    /// Tries each address, and the first one twice, because its connection may have been closed while it was idle.
    pub async fn call<M: Outgoing>(&self, message: &M, until: Deadline) -> Result<M::Answer, Failure> {
        if self.is_barred {
            return Err(Failure::Drill);
        }
        let mut failure = Failure::Unreachable;
        for _ in 0..=self.channels.len() {
            let Some((position, channel)) = self.channel() else { break };
            let mut request = Request::new(message.clone());
            request.set_timeout(until.saturating_duration_since(Deadline::now()));
            let status = match timeout_at(until, M::send(channel, request)).await {
                Ok(Ok(response)) => return Ok(response.into_inner()),
                Ok(Err(status)) => status,
                Err(_) => Status::deadline_exceeded(""),
            };
            failure = Failure::of(&status, until);
            // Only an error of this side has a source. The message of any other is the remote side's text.
            if let Some(error) = status.source().filter(|_| failure == Failure::Unreachable) {
                let (source, address) = (&self.source.name, &self.source.addresses[position]);
                tracing::warn!(source, address, error = root_cause(error), "failed to reach a live source");
            }
            if matches!(failure, Failure::Unreachable | Failure::TimedOut | Failure::Malformed) {
                self.leave(position);
            }
            if failure != Failure::Unreachable {
                break;
            }
        }
        Err(failure)
    }
}

/// How long an overloaded source asks us to wait.
fn retry_after(status: &Status) -> Option<Duration> {
    let asked = detail_of(status).filter(|_| status.code() == Code::ResourceExhausted)?.retry_after?;
    Some(Duration::try_from(asked).ok()?.max(RETRY_AFTER_MIN))
}

fn root_cause(error: &(dyn Error + 'static)) -> String {
    error.source().map_or_else(|| error.to_string(), root_cause)
}

/// A channel that connects on first use, and again after its connection is lost.
fn channel(target: SourceTarget, connector: Option<Arc<dyn SourceConnector>>) -> Channel {
    // The URI only supplies the request's scheme and authority. The connector does the TLS.
    let origin = format!("https://{}", target.address).parse();
    let mut endpoint = Endpoint::from_static("http://live-source")
        .http2_keep_alive_interval(KEEPALIVE_INTERVAL)
        .keep_alive_timeout(KEEPALIVE_TIMEOUT)
        .keep_alive_while_idle(true);
    if let Ok(origin) = origin {
        endpoint = endpoint.origin(origin);
    }
    endpoint.connect_with_connector_lazy(tower::service_fn(move |_| {
        let connecting = connector.as_ref().map(|connector| connector.connect(target.clone()));
        async move {
            let connecting = connecting.ok_or_else(|| io::Error::other("this node cannot call live sources"))?;
            Ok::<_, io::Error>(TokioIo::new(timeout(CONNECT_TIMEOUT, connecting).await??))
        }
    }))
}

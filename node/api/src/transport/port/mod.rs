//! Serves the connections of the client port and the HTTP port.
//!
//! A load balancer chooses a node only for a new connection. So a node that cannot serve, or is about to stop, sends
//! its callers away: with GOAWAY over HTTP/2, and with `Connection: close` over HTTP/1.1. Calls in flight go on. It
//! does the same when a connection reaches its maximum age, so that a node that returns gets its share of the callers.

mod executor;
mod stream;

use std::{
    convert::Infallible,
    future::pending,
    hash::{BuildHasher, BuildHasherDefault, DefaultHasher},
    io,
    pin::pin,
    sync::{
        OnceLock,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use alert_core::{alert::Role, operations::Declared, pb};
use alert_runtime::{
    health::Effect,
    limits::{
        CONNECTION_WINDOW_BYTES, HTTP_HEADER_BYTES_MAX, HTTP_IDLE_TIMEOUT, KEEPALIVE_INTERVAL, KEEPALIVE_TIMEOUT,
        SHUTDOWN_GRACE, STREAM_WINDOW_BYTES,
    },
    ops::metric,
    seam::{Listener, low_priority_runtime, requeued},
};
use futures::{FutureExt, TryFutureExt};
use http::{
    HeaderValue, Request, Response, Version,
    header::{CONNECTION, USER_AGENT},
};
use hyper::{body::Incoming, service::service_fn};
use hyper_util::{
    rt::{TokioIo, TokioTimer},
    server::conn::auto::Builder,
};
use tokio::{
    runtime::Handle,
    task::JoinSet,
    time::{Instant, sleep, sleep_until, timeout},
};
use tokio_util::sync::CancellationToken;
use tonic::body::Body;
use tower::{Service, ServiceExt};

use self::executor::Streams;
use super::port::stream::{PeerStream, peer_stream};
use crate::{
    admission::Account,
    pipeline::{api::Api, officer::Officer},
    request::peer::Aged,
};

/// A new connection is kept for a twentieth of the time that the node has sent callers away, within these bounds. At
/// first the balancer has not noticed. Later callers have chosen this node, and would only come back.
const STAY: (Duration, Duration) = (Duration::from_millis(200), Duration::from_secs(4));

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Protocol {
    Grpc,
    Http,
}

pub(super) trait Routes:
    Service<Request<Body>, Response = Response<Body>, Error = Infallible, Future: Send>
{
}
impl<S: Service<Request<Body>, Response = Response<Body>, Error = Infallible, Future: Send>> Routes for S {}

/// Serves until [`Api::stop`], then waits at most [`SHUTDOWN_GRACE`] for the requests in flight.
pub(super) async fn serve<S: Routes + Clone + Send + Sync + 'static>(
    api: &Api,
    mut listener: Box<dyn Listener>,
    protocol: Protocol,
    service: S,
) -> io::Result<()> {
    let mut connections = JoinSet::new();
    while let Some(stream) = api.stopping().run_until_cancelled(accept(api, &mut *listener)).await {
        while connections.try_join_next().is_some() {}
        let stream = stream?;
        let runtime =
            if stream.rider().peer.0.caller.role == Role::Partner { low_priority_runtime() } else { Handle::current() };
        connections.spawn_on(serve_connection(api.clone(), protocol, service.clone(), stream), &runtime);
    }
    drop(listener);
    // Dropping the set closes the connections that are left.
    let _ = timeout(SHUTDOWN_GRACE, async { while connections.join_next().await.is_some() {} }).await;
    Ok(())
}

/// Accepts the next connection that gets a slot.
async fn accept(api: &Api, listener: &mut dyn Listener) -> io::Result<PeerStream> {
    loop {
        let accepted = listener.accept().await?;
        match api.connections().take(Account::from(&accepted.peer.caller)) {
            Ok(permit) => return Ok(peer_stream(accepted, permit)),
            // Closed at once: the caller goes to another node.
            Err(why) => {
                metrics::counter!(metric::OVERLOADS, "class" => why.class()).increment(1);
                tracing::warn!(remote = accepted.remote_address, caller = %accepted.peer.caller, "{why}");
            }
        }
    }
}

async fn serve_connection<S: Routes + Clone + Send + Sync + 'static>(
    api: Api,
    protocol: Protocol,
    service: S,
    stream: PeerStream,
) {
    let (peer, opened_at, first) = (stream.rider().peer.clone(), Instant::now(), OnceLock::new());
    let fails_on_goaway = AtomicBool::new(false);
    // These roles ask about this very node, above all when it does not serve.
    let may_move = !matches!(peer.0.caller.role, Role::Operator | Role::Auditor);
    let (aged, streams, is_padded) = (CancellationToken::new(), Streams::default(), api.pads(&peer.0.caller));
    let service = service_fn(|mut request: Request<Incoming>| {
        let (version, _) = first.get_or_init(|| {
            fails_on_goaway.store(is_plain_tonic(&request), Ordering::Relaxed);
            (request.version(), request.uri().authority().cloned())
        });
        let is_http1 = *version < Version::HTTP_2;
        let health = (is_http1 && may_move).then(|| api.health().clone());
        let is_aged = is_http1 && aged.is_cancelled();
        let is_search = request.uri().path() == pb::SearchRequest::OPERATION.method;
        streams.keep_next(is_search && !is_padded && !request.headers().contains_key(Officer::HEADER));
        request.extensions_mut().insert(peer.clone());
        if request.uri().path().ends_with("MultiplexService/Open") {
            request.extensions_mut().insert(Aged(aged.clone()));
        }
        service.clone().oneshot(request.map(Body::new)).map_ok(move |mut response| {
            // Closing an idle connection instead would fail a request that is already on its way.
            if is_aged || health.is_some_and(|health| health.has(Effect::SendAway)) {
                response.headers_mut().insert(CONNECTION, HeaderValue::from_static("close"));
            }
            response
        })
    });
    let calls_max = api.options().calls_per_connection_max;
    let builder = match protocol {
        // The multiplexed stream never ends, so it must not take the slot of a call.
        Protocol::Grpc => builder(streams.clone(), calls_max.saturating_add(1)).http2_only(),
        Protocol::Http => builder(streams.clone(), calls_max),
    };
    let mut connection = pin!(builder.serve_connection(TokioIo::new(stream), service));
    // hyper's timers start only once the first bytes have shown the HTTP version.
    let unused = async {
        sleep(HTTP_IDLE_TIMEOUT).await;
        protocol == Protocol::Http && first.get().is_none()
    };
    let sent_away = async {
        loop {
            let since = api.health().sends_away().await;
            sleep_until(opened_at + (since.elapsed() / 20).clamp(STAY.0, STAY.1)).await;
            let would_move = match first.get() {
                Some((_, Some(authority))) if is_own_address(&api, authority.as_str()) => return pending().await,
                Some((version, _)) => *version == Version::HTTP_2,
                None => protocol == Protocol::Grpc && (opened_at <= since || opened_at.elapsed() >= STAY.1),
            };
            if may_move && would_move && api.health().has(Effect::SendAway) {
                return;
            }
            sleep(STAY.0).await;
        }
    };
    let too_old = async {
        let Some(age) = api.options().connection_age.filter(|_| may_move) else { return pending().await };
        sleep_until(opened_at + with_jitter(age, api.host().clock.boot())).await;
        while first.get().is_none() {
            sleep(STAY.1).await;
        }
        let (version, authority) = first.get().expect("it was awaited");
        let is_direct = authority.as_ref().is_some_and(|it| is_own_address(&api, it.as_str()));
        if !is_direct && !fails_on_goaway.load(Ordering::Relaxed) {
            aged.cancel();
            if *version == Version::HTTP_2 {
                return;
            }
        }
        pending().await
    };
    let should_move = async {
        tokio::select! {
            biased;
            () = sent_away => {}
            () = too_old => {}
        }
    };
    let served = async {
        let serving = match protocol {
            // Calls that finish together then share one TLS record and system call.
            Protocol::Grpc => requeued(&mut connection).left_future(),
            Protocol::Http => (&mut connection).right_future(),
        };
        tokio::select! {
            biased;
            result = serving => result,
            true = unused => Ok(()),
            _ = api.stopping().run_until_cancelled(should_move) => {
                connection.as_mut().graceful_shutdown();
                connection.await
            }
        }
    };
    let result = tokio::select! {
        biased;
        result = served => result,
        never = streams.run() => match never {},
    };
    if let Err(error) = result {
        tracing::debug!(%error, "a caller's connection failed");
    }
}

/// Unlike other gRPC libraries and our client, a tonic channel does not resend a call that meets a GOAWAY.
fn is_plain_tonic(request: &Request<Incoming>) -> bool {
    let agent = request.headers().get(USER_AGENT).and_then(|it| it.to_str().ok()).unwrap_or_default();
    agent.contains("tonic/") && !agent.starts_with("alert-client")
}

/// From three to five quarters of `age`, so that connections that opened together do not close together.
fn with_jitter(age: Duration, seed: Duration) -> Duration {
    let hash = BuildHasherDefault::<DefaultHasher>::new().hash_one(seed);
    age.mul_f64(0.75 + (hash % 1000) as f64 / 2000.0)
}

/// A caller that named this node alone would only come back, and its handshakes would prolong an overload.
fn is_own_address(api: &Api, authority: &str) -> bool {
    let named = api.store().topology().nodes.into_iter().filter(|node| node.client_address == authority);
    named.map(|node| node.node_id).eq([api.store().node().node_id])
}

fn builder(streams: Streams, streams_max: u32) -> Builder<Streams> {
    let mut builder = Builder::new(streams);
    builder
        .http1()
        .timer(TokioTimer::new())
        .header_read_timeout(HTTP_IDLE_TIMEOUT)
        .max_buf_size(HTTP_HEADER_BYTES_MAX as usize);
    builder
        .http2()
        .timer(TokioTimer::new())
        .max_header_list_size(HTTP_HEADER_BYTES_MAX)
        .max_concurrent_streams(streams_max)
        .max_pending_accept_reset_streams(streams_max as usize)
        .initial_connection_window_size(CONNECTION_WINDOW_BYTES)
        .initial_stream_window_size(STREAM_WINDOW_BYTES)
        .keep_alive_interval(KEEPALIVE_INTERVAL)
        .keep_alive_timeout(KEEPALIVE_TIMEOUT);
    builder
}

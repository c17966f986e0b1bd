//! The HTTP port: serves HTTP/1.1 and HTTP/2 over authenticated connections.

use std::{
    io,
    pin::pin,
    sync::atomic::{AtomicBool, Ordering},
};

use axum::Router;
use hyper::{Request, body::Incoming, service::service_fn};
use hyper_util::{
    rt::{TokioExecutor, TokioIo, TokioTimer},
    server::conn::auto::Builder,
};
use tokio::{
    task::JoinSet,
    time::{sleep, timeout},
};
use tonic::transport::server::Connected;
use tower::ServiceExt;

use super::{Callers, router::router, verdict::Verdicts};
use crate::{
    api::{pipeline::unary::Api, request::peer::PeerStream, server::accept},
    limits::{
        CONNECTION_WINDOW_BYTES, HTTP_HEADER_BYTES_MAX, HTTP_IDLE_TIMEOUT, KEEPALIVE_INTERVAL, KEEPALIVE_TIMEOUT,
        SHUTDOWN_GRACE, STREAM_WINDOW_BYTES,
    },
    seam::Listener,
};

/// Serves until [`Api::stop`], then waits at most [`SHUTDOWN_GRACE`] for the requests in flight.
///
/// # Errors
/// The listener has failed.
pub async fn serve(api: Api, listener: Box<dyn Listener>) -> io::Result<()> {
    serve_with(api, listener, Callers::default()).await
}

/// Like [`serve`]. The callers in `omit_verdict` get search results in the form of release 0.2.0.
///
/// # Errors
/// The listener has failed.
pub async fn serve_with(api: Api, mut listener: Box<dyn Listener>, omit_verdict: Callers) -> io::Result<()> {
    let callers = Vec::from_iter(omit_verdict.patterns()).join(",");
    if !callers.is_empty() {
        tracing::info!(callers, "HTTP search results omit the verdict for these callers");
    }
    let [including, omitting] = [Verdicts::Included, Verdicts::Omitted].map(|verdicts| router(&api, verdicts));
    let mut connections = JoinSet::new();
    while let Some(stream) = api.stopping().run_until_cancelled(accept(&api, &mut *listener)).await {
        while connections.try_join_next().is_some() {}
        let stream = stream?;
        let router = if omit_verdict.contains(&stream.connect_info().0.caller) { &omitting } else { &including };
        connections.spawn(serve_connection(api.clone(), router.clone(), stream));
    }
    drop(listener);
    // Dropping the set closes the connections that are left.
    let _ = timeout(SHUTDOWN_GRACE, async { while connections.join_next().await.is_some() {} }).await;
    Ok(())
}

async fn serve_connection(api: Api, router: Router, stream: PeerStream) {
    let (peer, is_used) = (stream.connect_info(), AtomicBool::new(false));
    let service = service_fn(|mut request: Request<Incoming>| {
        is_used.store(true, Ordering::Relaxed);
        request.extensions_mut().insert(peer.clone());
        router.clone().oneshot(request)
    });
    let builder = builder(api.options().calls_per_connection_max);
    let mut connection = pin!(builder.serve_connection(TokioIo::new(stream), service));
    // hyper's timers start only once the first bytes have shown the HTTP version.
    let unused = async {
        sleep(HTTP_IDLE_TIMEOUT).await;
        !is_used.load(Ordering::Relaxed)
    };
    let result = tokio::select! {
        result = &mut connection => result,
        true = unused => return,
        () = api.stopping().cancelled() => {
            connection.as_mut().graceful_shutdown();
            connection.await
        }
    };
    if let Err(error) = result {
        tracing::debug!(%error, "an HTTP connection failed");
    }
}

fn builder(streams_max: u32) -> Builder<TokioExecutor> {
    let mut builder = Builder::new(TokioExecutor::new());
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

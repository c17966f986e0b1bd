//! The HTTP port: serves HTTP/1.1 and HTTP/2 over authenticated connections.

use std::io;

use alert_runtime::seam::Listener;
use futures::{FutureExt, future::BoxFuture};

use super::{Callers, router::Router, writer::Verdicts};
use crate::{pipeline::unary::Api, port, port::Protocol};

/// Serves until [`Api::stop`], then waits a limited time for the requests in flight.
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
pub fn serve_with(api: Api, listener: Box<dyn Listener>, omit_verdict: Callers) -> BoxFuture<'static, io::Result<()>> {
    // Boxed, or the calling crate would compile the server.
    Box::pin(run(api, listener, omit_verdict))
}

async fn run(api: Api, listener: Box<dyn Listener>, omit_verdict: Callers) -> io::Result<()> {
    let callers = Vec::from_iter(omit_verdict.patterns()).join(",");
    if !callers.is_empty() {
        tracing::info!(callers, "HTTP search results omit the verdict for these callers");
    }
    let [including, omitting] =
        [Verdicts::Included, Verdicts::Omitted].map(|verdicts| Router::new(api.clone(), verdicts));
    port::serve(&api, listener, Protocol::Http, |caller| {
        let router = if omit_verdict.contains(caller) { &omitting } else { &including }.clone();
        tower::service_fn(move |request| router.clone().serve(request).map(Ok))
    })
    .await
}

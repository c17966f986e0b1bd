//! The HTTP port: serves HTTP/1.1 and HTTP/2 over authenticated connections.

use std::io;

use alert_runtime::seam::Listener;
use futures::{FutureExt, future::BoxFuture};

use super::router::Router;
use crate::{
    pipeline::api::Api,
    transport::{port, port::Protocol},
};

/// Serves until [`Api::stop`], then waits a limited time for the requests in flight.
///
/// # Errors
/// The listener has failed.
pub fn serve(api: Api, listener: Box<dyn Listener>) -> BoxFuture<'static, io::Result<()>> {
    // Boxed, or the calling crate would compile the server.
    Box::pin(async move {
        let router = Router::new(api.clone());
        let service = tower::service_fn(move |request| router.clone().serve(request).map(Ok));
        port::serve(&api, listener, Protocol::Http, service).await
    })
}

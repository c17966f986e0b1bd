//! Counts received bytes, so that a large response on a thin link is not mistaken for silence.

use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    task::{Context, Poll},
    time::Duration,
};

use futures::{FutureExt, TryFutureExt, future::BoxFuture};
use http_body_util::BodyExt;
use tokio::time::sleep;
use tonic::{
    body::Body,
    codegen::http::{Request, Response},
    transport::{self, Channel},
};
use tower::Service;

/// Fewer bytes may be only HTTP/2's own frames, which a node sends even if it serves nothing.
const PROGRESS_BYTES_MIN: u64 = 1024;

/// A count of bytes. Clones share it.
#[derive(Clone, Default)]
pub(crate) struct Progress(Arc<AtomicU64>);

impl Progress {
    pub fn add(&self, bytes: usize) {
        self.0.fetch_add(bytes as u64, Ordering::Relaxed);
    }

    pub fn bytes(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }

    /// Returns after a whole `period` without progress.
    pub async fn stalled(&self, period: Duration) {
        loop {
            let before = self.bytes();
            sleep(period).await;
            if self.bytes() - before < PROGRESS_BYTES_MIN {
                return;
            }
        }
    }
}

/// A channel that counts the bytes of its own responses.
pub(crate) struct CountingChannel(pub Channel, pub Progress);

impl Service<Request<Body>> for CountingChannel {
    type Response = Response<Body>;
    type Error = transport::Error;
    type Future = BoxFuture<'static, Result<Response<Body>, transport::Error>>;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), Self::Error>> {
        self.0.poll_ready(context)
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        let progress = self.1.clone();
        let count = |body: Body| {
            Body::new(body.map_frame(move |frame| {
                progress.add(frame.data_ref().map_or(0, |data| data.len()));
                frame
            }))
        };
        self.0.call(request).map_ok(|response| response.map(count)).boxed()
    }
}

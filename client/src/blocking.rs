//! The client for programs without `async`. Calls block the calling thread, and streams are iterators.
//!
//! ```no_run
//! use alert_client::{AlertClient, blocking::BlockingClient, pb};
//!
//! # fn example(config: alert_client::ClientConfig) -> Result<(), alert_client::Error> {
//! let client = BlockingClient::new(AlertClient::builder().config(&config))?;
//! let query = pb::Query { any_number: "AB 123 456".into(), ..Default::default() };
//! let answer = client.search(pb::SearchRequest { query: Some(query), ..Default::default() })?;
//! print!("{}", alert_client::present::search(&answer));
//! # Ok(())
//! # }
//! ```

use std::{
    future::Future,
    iter,
    panic::{AssertUnwindSafe, catch_unwind, resume_unwind},
    sync::Arc,
};

use alert_proto::v1 as pb;
use futures::{Stream, StreamExt};
use parking_lot::Mutex;
use tokio::{
    runtime::{Builder, Handle, Runtime},
    sync::mpsc,
};
use tokio_stream::wrappers::ReceiverStream;

use crate::{AlertClient, AlertClientBuilder, BatchAnswer, BatchOptions, Error, Paged, limits};

/// A blocking client. Cheap to clone: clones share all state and one background thread that refreshes the topology.
/// Inside an async runtime, use [`AlertClient`] instead.
#[derive(Clone)]
pub struct BlockingClient {
    client: AlertClient,
    runtime: Arc<Background>,
}

/// The runtime; `None` only while it is dropped.
struct Background(Option<Runtime>);

impl Drop for Background {
    fn drop(&mut self) {
        // Without waiting: the last handle may go inside another runtime, where waiting would panic.
        if let Some(runtime) = self.0.take() {
            runtime.shutdown_background();
        }
    }
}

impl BlockingClient {
    /// Creates a client with its own runtime.
    ///
    /// # Errors
    /// `CONFIGURATION` if [`AlertClientBuilder::build`] fails or the runtime cannot be started.
    pub fn new(builder: AlertClientBuilder) -> Result<Self, Error> {
        let runtime = Builder::new_multi_thread()
            .worker_threads(1)
            .thread_name("alert-client")
            .enable_all()
            .build()
            .map_err(|error| Error::configuration(format!("failed to start the client's runtime: {error}")))?;
        let client = runtime.block_on(async { builder.build() })?;
        Ok(Self { client, runtime: Arc::new(Background(Some(runtime))) })
    }

    /// The underlying async client, for settings such as `with_deadline` and for calls that have no blocking form.
    pub fn inner(&self) -> &AlertClient {
        &self.client
    }

    /// Returns a handle with the settings that `change` produces, for example another deadline.
    #[must_use]
    pub fn with(&self, change: impl FnOnce(&AlertClient) -> AlertClient) -> Self {
        Self { client: change(&self.client), runtime: self.runtime.clone() }
    }

    /// Runs any call of the async client to completion.
    pub fn wait<F: Future>(&self, call: F) -> F::Output {
        self.handle().block_on(call)
    }

    fn handle(&self) -> &Handle {
        self.runtime.0.as_ref().expect("taken by drop alone").handle()
    }

    /// Blocking [`AlertClient::search_batch`]. `queries` is read only as fast as the results are consumed.
    pub fn search_batch<I>(&self, options: BatchOptions, queries: I) -> impl Iterator<Item = Result<BatchAnswer, Error>>
    where
        I: IntoIterator<Item = pb::KeyedQuery, IntoIter: Send + 'static>,
    {
        let _inside = self.handle().enter();
        let (queries, panic) = self.read_apart(queries);
        self.iterate(self.client.search_batch(options, queries)).chain(panic)
    }

    /// Blocking [`AlertClient::import`]. `lines` is read only as fast as the outcomes are consumed.
    pub fn import<I>(&self, lines: I) -> impl Iterator<Item = Result<pb::ImportOutcome, Error>>
    where
        I: IntoIterator<Item = pb::ImportLine, IntoIter: Send + 'static>,
    {
        let _inside = self.handle().enter();
        let (lines, panic) = self.read_apart(lines);
        self.iterate(self.client.import(lines)).chain(panic)
    }

    /// Blocking [`AlertClient::export`].
    pub fn export(&self, request: pb::ExportRequest) -> impl Iterator<Item = Result<pb::ExportResponse, Error>> {
        self.iterate(self.client.export(request))
    }

    /// Blocking [`AlertClient::watch`].
    pub fn watch(&self, request: pb::WatchRequest) -> impl Iterator<Item = Result<pb::WatchResponse, Error>> {
        self.iterate(self.client.watch(request))
    }

    /// Blocking [`AlertClient::watch_list`].
    pub fn watch_list(
        &self,
        request: pb::WatchListRequest,
    ) -> impl Iterator<Item = Result<pb::WatchListResponse, Error>> {
        self.iterate(self.client.watch_list(request))
    }

    /// See [`AlertClient::pages`].
    pub fn pages<R: Paged>(&self, request: R) -> impl Iterator<Item = Result<R::Page, Error>> {
        self.iterate(self.client.pages(request))
    }

    /// Reads `items` on a thread of their own: one that waits for a file or a user would hold up every call. What comes
    /// after the answers panics if reading did, as it would have here: the answers are not all there would be.
    fn read_apart<I, T>(&self, items: I) -> (ReceiverStream<I::Item>, impl Iterator<Item = T> + use<I, T>)
    where
        I: IntoIterator<Item: Send + 'static, IntoIter: Send + 'static>,
    {
        let (sender, receiver) = mpsc::channel(limits::ITERATOR_READ_AHEAD);
        let mut items = items.into_iter();
        let panicked = Arc::new(Mutex::new(None));
        let seen = panicked.clone();
        self.handle().spawn_blocking(move || {
            let read = AssertUnwindSafe(|| items.try_for_each(|item| sender.blocking_send(item)));
            if let Err(panic) = catch_unwind(read) {
                *seen.lock() = Some(panic);
            }
            // The end of the items is seen after the panic that caused it.
            drop(sender);
        });
        let panic = iter::from_fn(move || {
            if let Some(panic) = panicked.lock().take() {
                resume_unwind(panic);
            }
            None
        });
        (ReceiverStream::new(receiver), panic)
    }

    fn iterate<T, S: Stream<Item = T> + Unpin>(&self, mut stream: S) -> impl Iterator<Item = T> + use<T, S> {
        let client = self.clone();
        iter::from_fn(move || client.wait(stream.next()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_blocking_client_lives_without_a_runtime_and_may_be_dropped_inside_one() {
        let client = BlockingClient::new(AlertClient::builder().seeds(["127.0.0.1:1"]).plaintext_loopback()).unwrap();
        let hasty = client.with(|client| client.with_deadline(std::time::Duration::from_millis(50)));
        assert!(hasty.search(pb::SearchRequest::default()).unwrap_err().is_unavailable());
        let runtime = Builder::new_current_thread().build().unwrap();
        runtime.block_on(async move { drop((client, hasty)) });
    }

    #[test]
    fn a_source_that_panics_does_not_look_like_one_that_ended() {
        let client = BlockingClient::new(AlertClient::builder().seeds(["127.0.0.1:1"]).plaintext_loopback()).unwrap();
        let read = |items: Vec<Option<u8>>| {
            let items = items.into_iter().map(|item| item.expect("the file broke off"));
            let (items, panic) = client.read_apart::<_, u8>(items);
            client.iterate(items).chain(panic).collect::<Vec<_>>()
        };
        assert_eq!(read(vec![Some(1), Some(2)]), [1, 2]);
        let panic = catch_unwind(AssertUnwindSafe(|| read(vec![Some(1), None]))).unwrap_err();
        assert_eq!(panic.downcast_ref(), Some(&"the file broke off".to_owned()));
    }
}

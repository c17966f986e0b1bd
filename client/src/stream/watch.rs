//! The change feed: all changes after a cursor, without gaps or duplicates.

use std::{pin::Pin, time::Duration};

use alert_proto::v1::{
    feed_service_client::FeedServiceClient,
    watch_response::Item,
    {self as pb},
};
use futures::Stream;
use tonic::{Request, Response, Status, Streaming};

use super::resume::{
    Resume, {self},
};
use crate::{AlertClient, Error, call::fill_context, limits, routing::progress::CountingChannel, session::Demand};

/// Messages of the feed.
pub type WatchStream = Pin<Box<dyn Stream<Item = Result<pb::WatchResponse, Error>> + Send>>;

impl AlertClient {
    /// Streams the changes after `request.cursor`. If the connection is lost or silent for 10 s, the feed resumes after
    /// the last cursor on any node. A healthy node reports progress every 2 s.
    ///
    /// It connects at its first poll, so **without a cursor it misses the changes until then**. That use is deprecated:
    /// call [`feed`](Self::feed).
    ///
    /// The stream ends after a `FeedRestart` (start again with an export) or a non-retryable error. It fails with
    /// `STALLED` if no message arrives within the client's deadline (default 60 s), but only after each node that
    /// accepts the feed has had its 10 s.
    ///
    /// ```no_run
    /// use alert_client::{AlertClient, pb};
    /// use futures::StreamExt;
    /// # async fn example(client: AlertClient, cursor: Vec<u8>) -> Result<(), alert_client::Error> {
    /// let mut feed = client.watch(pb::WatchRequest { cursor, ..Default::default() });
    /// while let Some(message) = feed.next().await {
    ///     println!("{:?}", message?.item);
    /// }
    /// # Ok(())
    /// # }
    /// ```
    pub fn watch(&self, mut request: pb::WatchRequest) -> WatchStream {
        fill_context(&mut request.context, self.defaults(), self.routing().random());
        Box::pin(resume::start(self.clone(), request, Demand::Nothing))
    }
}

impl Resume for pb::WatchRequest {
    type Message = pb::WatchResponse;
    const NAME: &'static str = "watch";
    const SILENCE_MAX: Option<Duration> = Some(limits::WATCH_SILENCE_MAX);
    const IS_ENDLESS: bool = true;

    async fn open(
        channel: CountingChannel,
        request: Request<Self>,
    ) -> Result<Response<Streaming<pb::WatchResponse>>, Status> {
        FeedServiceClient::new(channel).max_decoding_message_size(limits::MESSAGE_BYTES_MAX).watch(request).await
    }

    fn advance(&mut self, message: &pb::WatchResponse) {
        let cursor = match &message.item {
            Some(Item::Events(events)) => events.events.last().map(|event| &event.cursor),
            Some(Item::Progress(progress)) => Some(&progress.cursor),
            Some(Item::Restart(_)) | None => None,
        };
        if let Some(cursor) = cursor.filter(|cursor| !cursor.is_empty()) {
            self.cursor.clone_from(cursor);
        }
    }

    fn answer_context(message: &pb::WatchResponse) -> Option<&pb::AnswerContext> {
        message.answer.as_ref()
    }

    /// Nodes tell no changes from an old state, and the cursor keeps the place.
    fn takes_old(&self) -> bool {
        true
    }

    fn is_last(message: &pb::WatchResponse) -> bool {
        matches!(message.item, Some(Item::Restart(_)))
    }
}

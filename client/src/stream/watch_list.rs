//! A list under watch: the first result of each query, and then each result that changes.

use std::{pin::Pin, time::Duration};

use alert_proto::v1::{self as pb, search_service_client::SearchServiceClient};
use futures::Stream;
use tonic::{Request, Response, Status, Streaming};

use super::resume::{self, Resume};
use crate::{
    AlertClient, Error,
    call::{await_own_writes, fill_context, fill_read},
    limits,
    routing::progress::CountingChannel,
};

/// The messages of a watch, each with the token that continues after it.
pub type WatchListStream = Pin<Box<dyn Stream<Item = Result<pb::WatchListResponse, Error>> + Send>>;

impl AlertClient {
    /// Searches for up to 2,000 queries, and then streams each result that changes until `request.until`. If the
    /// connection is lost or silent for 10 s, the watch resumes from the last token on any node, and misses no change.
    /// For passenger lists of any length, use `watch_lists` of the module `screening`.
    ///
    /// The stream ends after the message with `has_ended`, or after one error. It fails with `STALLED` as
    /// [`watch`](Self::watch) does. To continue after an error, repeat the request with the last message's token.
    pub fn watch_list(&self, mut request: pb::WatchListRequest) -> WatchListStream {
        fill_context(&mut request.context, self.defaults(), self.routing().random());
        let demand = fill_read(&mut request.read, self.defaults(), self.session());
        await_own_writes(&mut request.read, self.session());
        Box::pin(resume::start(self.clone(), request, demand))
    }
}

impl Resume for pb::WatchListRequest {
    type Message = pb::WatchListResponse;
    const NAME: &'static str = "watch-list";
    const SILENCE_MAX: Option<Duration> = Some(limits::WATCH_SILENCE_MAX);
    /// Only `has_ended` ends a watch.
    const IS_ENDLESS: bool = true;

    async fn open(
        channel: CountingChannel,
        request: Request<Self>,
    ) -> Result<Response<Streaming<pb::WatchListResponse>>, Status> {
        SearchServiceClient::new(channel).max_decoding_message_size(limits::MESSAGE_BYTES_MAX).watch_list(request).await
    }

    fn advance(&mut self, message: &pb::WatchListResponse) {
        if !message.token.is_empty() {
            self.token.clone_from(&message.token);
            // The token has the freshness from now on. Unlike a session token, it outlasts a restore.
            self.read = None;
        }
    }

    fn answer_context(message: &pb::WatchListResponse) -> Option<&pb::AnswerContext> {
        message.answer.as_ref()
    }

    fn takes_old(&self) -> bool {
        false
    }

    fn is_last(message: &pb::WatchListResponse) -> bool {
        message.has_ended
    }
}

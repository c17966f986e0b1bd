//! Batch search: many queries, such as a passenger list, in few streams.

use std::sync::Arc;

use alert_proto::v1::{
    search_service_client::SearchServiceClient,
    {self as pb},
};
use futures::Stream;
use prost::Message;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Response, Status, Streaming, transport::Channel};

use super::{
    course::Course,
    duplex::{self, Answered, Answers, Duplex},
    spread,
};
use crate::{
    AlertClient,
    call::{await_own_writes, fill_context, fill_read, takes_old},
    codes, limits,
};

/// Options for a whole batch.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct BatchOptions {
    /// Optional: empty fields are filled in from the client's defaults. Its `search_id` identifies the batch.
    pub context: Option<pb::CallContext>,
    /// Read options. `None` means the default for searches.
    pub read: Option<pb::ReadOptions>,
    /// Maximum candidates per query. 0 means the default of the search profile.
    pub max_candidates: u32,
}

/// The result of one query in a batch.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct BatchAnswer {
    /// The result, with the caller's key.
    pub answer: pb::KeyedAnswer,
    /// The responding node and the freshness, shared by the results of one message. `None` if the query was never sent.
    pub context: Option<Arc<pb::AnswerContext>>,
}

impl AlertClient {
    /// Runs many searches, on several nodes if that is faster. Each query gets one result, in any order, with the
    /// caller's key. Keys must be unique in the batch. A query above 512 KiB is not sent and gets the error `REQUEST`.
    ///
    /// `queries` is read only as fast as results arrive. If a connection is lost, the unanswered queries are resent to
    /// another node under the same `search_id`. They count against the agreement's quota again. The batch also leaves a
    /// node that has lost its quorum if another node is healthy. Results served without a quorum are marked.
    ///
    /// The batch has no overall deadline. It fails with `STALLED` if no result arrives within the client's deadline
    /// (default 60 s). Drop the stream to cancel the unanswered queries, on the node too.
    pub fn search_batch(
        &self,
        options: BatchOptions,
        queries: impl Stream<Item = pb::KeyedQuery> + Send + 'static,
    ) -> Answers<BatchAnswer> {
        let BatchOptions { mut context, mut read, max_candidates } = options;
        fill_context(&mut context, self.defaults(), self.routing().random());
        let demand = fill_read(&mut read, self.defaults(), self.session());
        await_own_writes(&mut read, self.session());
        let (course, batch) = (Course::new(self.clone(), demand), Batch { context, read, max_candidates });
        match self.defaults().only_node {
            Some(_) => duplex::start(course, batch, queries),
            None => spread::start(course, batch, Box::pin(queries)),
        }
    }
}

#[derive(Clone)]
pub(super) struct Batch {
    context: Option<pb::CallContext>,
    read: Option<pb::ReadOptions>,
    max_candidates: u32,
}

impl Duplex for Batch {
    type Item = pb::KeyedQuery;
    type Key = String;
    type Outcome = BatchAnswer;
    type Request = pb::SearchBatchRequest;
    type Response = pb::SearchBatchResponse;

    const NAME: &'static str = "batch";
    const TO_LEADER: bool = false;
    const WINDOW: usize = limits::BATCH_WINDOW_QUERIES;
    const MESSAGE_ITEMS: usize = limits::BATCH_MESSAGE_NUMBERS;
    const MESSAGE_BYTES: usize = limits::IMPORT_MESSAGE_BYTES;

    fn key(query: &pb::KeyedQuery) -> String {
        query.key.clone()
    }

    fn bytes(query: &pb::KeyedQuery) -> usize {
        query.encoded_len()
    }

    fn weight(query: &pb::KeyedQuery) -> usize {
        let has_name = query.query.as_ref().is_some_and(pb::Query::may_have_name);
        if has_name { limits::BATCH_MESSAGE_NUMBERS / limits::BATCH_MESSAGE_QUERIES } else { 1 }
    }

    fn refusal(query: &pb::KeyedQuery) -> Option<BatchAnswer> {
        let bytes = query.encoded_len();
        if bytes <= Self::MESSAGE_BYTES {
            return None;
        }
        let message = format!("the query has {bytes} bytes; the limit is {}", Self::MESSAGE_BYTES);
        let error = pb::ErrorDetail { code: codes::REQUEST.to_owned(), message, ..Default::default() };
        let answer = pb::KeyedAnswer { key: query.key.clone(), error: Some(error), ..Default::default() };
        Some(BatchAnswer { answer, context: None })
    }

    fn message(&self, is_first: bool, queries: Vec<(u64, pb::KeyedQuery)>) -> pb::SearchBatchRequest {
        let queries = queries.into_iter().map(|(_, query)| query).collect();
        let (context, read) = if is_first { (self.context.clone(), self.read.clone()) } else { (None, None) };
        pb::SearchBatchRequest { context, read, queries, max_candidates: self.max_candidates }
    }

    fn answers(response: pb::SearchBatchResponse) -> Answered<String, BatchAnswer> {
        let context = response.answer.map(Arc::new);
        let answers = response.answers.into_iter();
        let outcomes =
            answers.map(|answer| (answer.key.clone(), BatchAnswer { answer, context: context.clone() })).collect();
        Answered { context, outcomes }
    }

    fn takes_old(&self) -> bool {
        takes_old(self.read.as_ref())
    }

    async fn open(
        channel: Channel,
        requests: Request<ReceiverStream<pb::SearchBatchRequest>>,
    ) -> Result<Response<Streaming<pb::SearchBatchResponse>>, Status> {
        SearchServiceClient::new(channel)
            .max_decoding_message_size(limits::MESSAGE_BYTES_MAX)
            .search_batch(requests)
            .await
    }
}

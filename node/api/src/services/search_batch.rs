//! Batch search: many queries from one caller, processed together and answered in any order.
//!
//! A message is processed in slices. Each slice reads a fresh state, so responses do not become stale in a long
//! message. The queries of a slice share its state, audit record, label decisions, cursors and records.
//! Slices wait in their class's fair queue, so a passenger list delays neither an officer nor another list.

use std::{
    collections::VecDeque,
    sync::Arc,
    task::{Poll, ready},
};

use alert_core::{
    limits::{BATCH_QUERIES_PER_MESSAGE_MAX, QUERY_BYTES_MAX, QUERY_TEXT_BYTES_MAX},
    pb,
};
use alert_runtime::{
    backend::Deadline,
    limits::{ANSWER_BYTES_MAX, BATCH_IDLE_TIMEOUT, BATCH_SLICE_NUMBERS, BATCH_SLICE_QUERIES, RETRY_AFTER_MIN},
};
use futures::{StreamExt, stream};
use prost::Message as _;
use tokio_util::sync::CancellationToken;
use tonic::{Code, Request, Response, Status};

use super::find::{Asked, Found};
use crate::{
    admission::{Account, Class},
    errors::{ApiError, ApiResult, ErrorCode},
    outbound::link::Lane,
    pipeline::{
        api::Api,
        call::Call,
        read::Reading,
        stream::{AnswerStream, StreamCall, over, until_idle},
    },
    services::live,
};

const SMALL_QUERY_BYTES: usize = 1024;

/// A query with its key.
type Keyed = (String, Arc<Asked>);

/// Some answers, and the state that they are from.
pub(crate) struct Slice {
    pub response: pb::SearchBatchResponse,
    pub reading: Reading,
}

/// One message of a batch on its way.
pub(crate) struct Message {
    api: Api,
    call: Arc<StreamCall>,
    read: Option<pb::ReadOptions>,
    max_candidates: u32,
    /// Those without an answer.
    waiting: VecDeque<Keyed>,
    /// Nothing was answered yet.
    first: bool,
}

impl Message {
    /// Read options and most candidates are those of the stream's first message.
    pub fn new(
        api: Api,
        call: Arc<StreamCall>,
        (read, max_candidates): (Option<pb::ReadOptions>, u32),
        queries: Vec<pb::KeyedQuery>,
    ) -> Self {
        let keyed = |pb::KeyedQuery { key, query }| {
            (key, Asked::new(pb::SearchRequest { query, read: read.clone(), max_candidates, ..Default::default() }))
        };
        let waiting = queries.into_iter().map(keyed).collect();
        Self { api, call, read, max_candidates, waiting, first: true }
    }

    /// The next answers, and the rest of the message.
    pub async fn slice(mut self) -> Result<(Slice, Option<Self>), Status> {
        if self.call.is_over() {
            return Err(over());
        }
        let (in_all, mut work) = (self.waiting.len(), 0);
        let fits = |(key, asked): &&Keyed| {
            // Long queries count like names, so that the audit log keeps the whole slice instead of its hash.
            let is_small = key.len() + asked.request.encoded_len() <= SMALL_QUERY_BYTES && !asked.may_have_name();
            work += if is_small { 1 } else { BATCH_SLICE_NUMBERS / BATCH_SLICE_QUERIES };
            work <= BATCH_SLICE_NUMBERS
        };
        let count = self.waiting.iter().take_while(fits).count();
        let queries = Vec::from_iter(self.waiting.drain(..count));
        let mut call = self.call.step(&self.request(&queries));
        // The whole message counts when it comes.
        call.counts_as = if self.first { u32::try_from(in_all).unwrap_or(u32::MAX) } else { 0 };
        self.first = false;
        let (slice, left) = self.api.step(&call, self.answer(&call, in_all, &queries)).await?;
        self.api.searches().answered_batch(&slice.response);
        left.into_iter().rev().for_each(|keyed| self.waiting.push_front(keyed));
        let rest = (!self.waiting.is_empty()).then_some(self);
        Ok((slice, rest))
    }

    /// For the audit log, which keeps only the key of a query that is too large.
    fn request<'a>(&self, queries: impl IntoIterator<Item = &'a Keyed>) -> pb::SearchBatchRequest {
        let keyed = |(key, asked): &Keyed| pb::KeyedQuery {
            key: key.clone(),
            query: asked.request.query.as_ref().filter(|query| query.encoded_len() <= QUERY_BYTES_MAX).cloned(),
        };
        let queries = queries.into_iter().map(keyed).collect();
        pb::SearchBatchRequest { queries, max_candidates: self.max_candidates, ..Default::default() }
    }

    async fn answer(&self, call: &Call, in_all: usize, queries: &[Keyed]) -> ApiResult<(Slice, Vec<Keyed>)> {
        if in_all > BATCH_QUERIES_PER_MESSAGE_MAX {
            let message = format!("a message may hold at most {BATCH_QUERIES_PER_MESSAGE_MAX} queries");
            return Err(ApiError::field("queries", "TOO_MANY", message));
        }
        if queries.iter().any(|(key, _)| key.len() > QUERY_TEXT_BYTES_MAX) {
            let message = format!("must be at most {QUERY_TEXT_BYTES_MAX} bytes");
            return Err(ApiError::field("queries.key", "TOO_LONG", message));
        }
        // An empty message costs an audit record too.
        self.api.hold_back(call, if in_all == 0 { 1 } else { call.counts_as }).await?;
        self.api.fresh_or_older(call, self.read.as_ref(), |reading| self.answer_from(call, reading, queries)).await
    }

    /// Also returns the queries that there was no time or no room for. It answers at least one.
    async fn answer_from(&self, call: &Call, reading: Reading, queries: &[Keyed]) -> ApiResult<(Slice, Vec<Keyed>)> {
        let mut asked = Vec::from_iter(queries.iter().map(|(_, asked)| asked.clone()));
        if live::applies(call, &reading) {
            asked.truncate(BATCH_SLICE_QUERIES);
            asked.truncate(self.api.room_at_live_sources(call, &reading, &asked));
        }
        let (reading, mut results) = self.api.find_hits(call, reading, &asked, Lane::Batch).await?;
        results.resize_with(queries.len(), || None);
        let (mut answers, mut answered, mut left) = (Vec::with_capacity(queries.len()), Vec::new(), Vec::new());
        let (mut all_disclosed, mut bytes) = (Vec::new(), 0);
        for (keyed, result) in queries.iter().zip(results) {
            let key = keyed.0.clone();
            let (answer, disclosed) = match result {
                Some(Ok(Found { sources, warnings, disclosed })) => {
                    (pb::KeyedAnswer { key, sources, warnings, ..Default::default() }, disclosed)
                }
                // This query alone is refused.
                Some(Err(error)) if error.code.row().grpc == Code::InvalidArgument => {
                    (pb::KeyedAnswer { key, error: Some(error.detail()), ..Default::default() }, Vec::new())
                }
                Some(Err(error)) => return Err(error),
                None => {
                    left.push(keyed.clone());
                    continue;
                }
            };
            bytes += answer.encoded_len();
            if bytes > ANSWER_BYTES_MAX && !answers.is_empty() {
                left.push(keyed.clone());
                continue;
            }
            all_disclosed.extend(disclosed);
            answers.push(answer);
            answered.push(keyed);
        }
        // Logged with what was asked and answered here.
        let part = (!left.is_empty()).then(|| call.about(&self.request(answered)));
        let answer = self.api.disclose(part.as_ref().unwrap_or(call), &reading, all_disclosed).await?;
        Ok((Slice { response: pb::SearchBatchResponse { answer: Some(answer), answers }, reading }, left))
    }
}

/// Holds back a refusal for lack of quota or capacity until the messages in flight are answered, because those have been
/// counted. It cancels `refused`, which must stop further messages.
fn refusal_last<T: Send + 'static>(mut answers: AnswerStream<T>, refused: CancellationToken) -> AnswerStream<T> {
    let mut refusal = None;
    Box::pin(stream::poll_fn(move |context| {
        loop {
            match ready!(answers.poll_next_unpin(context)) {
                Some(Err(status)) if status.code() == tonic::Code::ResourceExhausted => {
                    refusal.get_or_insert(status);
                    refused.cancel();
                }
                answer => return Poll::Ready(answer.or_else(|| refusal.take().map(Err))),
            }
        }
    }))
}

impl Api {
    pub(crate) async fn batch_stream(
        &self,
        request: Request<AnswerStream<pb::SearchBatchRequest>>,
    ) -> super::Reply<AnswerStream<pb::SearchBatchResponse>> {
        let (call, first, messages) = self.enter_streams(request).await?;
        let account = call.call.account();
        let options = (first.read, first.max_candidates);
        let (call, api) = (Arc::new(call), self.clone());
        let refused = CancellationToken::new();
        let answers = messages
            .take_until(refused.clone().cancelled_owned())
            .map(move |message| {
                let message =
                    message.map(|message| Message::new(api.clone(), call.clone(), options.clone(), message.queries));
                // A message that could not be read ends the stream.
                let (message, broken) = match message {
                    Ok(message) => (Some(message), None),
                    Err(status) => (None, Some(Err(status))),
                };
                let answers = stream::try_unfold(message, |message| async {
                    let Some(message) = message else { return Ok(None) };
                    message.slice().await.map(|(slice, rest)| Some((slice.response, rest)))
                });
                stream::iter(broken).chain(answers).boxed()
            })
            .flatten_unordered(self.options().admission.batch_messages_in_flight());
        let api = self.clone();
        Ok(Response::new(until_idle(refusal_last(answers.boxed(), refused), move || api.clone().idle(account))))
    }

    /// Waits until an idle batch must give up its slot, and returns its error.
    async fn idle(self, account: Account) -> Status {
        loop {
            // A message has its answer or its error well within this time.
            tokio::time::sleep(BATCH_IDLE_TIMEOUT).await;
            if self.admission().should_yield(Class::Batch, account) {
                let message = format!("the batch was idle for {BATCH_IDLE_TIMEOUT:?}; open another one");
                return ApiError::new(ErrorCode::Overloaded, message).into();
            }
        }
    }

    /// Counts the queries of a message as so many calls of their caller. One that has made too many waits: the stream
    /// behind it is held back.
    async fn hold_back(&self, call: &Call, calls: u32) -> ApiResult<()> {
        while let Err(wait) = self.admission().count_or_wait(call.caller_key(), calls, self.now()) {
            if Deadline::now() + wait >= call.deadline {
                return self.admission().count_caller(call.caller_key(), calls, self.now());
            }
            tokio::time::sleep(wait.max(RETRY_AFTER_MIN)).await;
        }
        Ok(())
    }
}

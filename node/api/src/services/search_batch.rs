//! Batch search: many queries from one caller, processed together and answered in any order.
//!
//! A message is processed in slices. Each slice reads a fresh state, so responses do not become stale in a long
//! message. The queries of a slice share its state, audit record, label decisions, cursors, records and key lookup
//! order. Slices wait in their class's fair queue, so a passenger list delays neither an officer nor another list.

use std::{
    collections::BTreeMap,
    sync::Arc,
    task::{Poll, ready},
};

use alert_core::{
    limits::{BATCH_QUERIES_PER_MESSAGE_MAX, QUERY_BYTES_MAX, QUERY_TEXT_BYTES_MAX},
    pb,
    search::{Batch, SearchLimits},
};
use alert_runtime::{
    backend::Deadline,
    limits::{ANSWER_BYTES_MAX, BATCH_IDLE_TIMEOUT, BATCH_SLICE_QUERIES, PAGE_SCAN_TIME_MAX, RETRY_AFTER_MIN},
};
use futures::{
    StreamExt,
    future::{try_join, try_join_all},
    stream,
};
use parking_lot::Mutex;
use prost::Message as _;
use tokio_util::sync::CancellationToken;
use tonic::{Request, Response, Status};

use super::search::{left_out_warning, parsed, source_answers};
use crate::{
    admission::{Account, Class},
    errors::{ApiError, ApiResult, ErrorCode},
    outbound::link::Lane,
    pipeline::{
        api::Api,
        call::Call,
        extent::Interest,
        read::Reading,
        stream::{AnswerStream, StreamCall, over, until_idle},
        worker::Gone,
    },
    services::live,
};

/// One message of a batch on its way.
pub(crate) struct Message {
    api: Api,
    call: Arc<StreamCall>,
    read: Option<pb::ReadOptions>,
    max_candidates: u32,
    /// Those without an answer, in reverse: the next ones are at the end.
    waiting: Vec<pb::KeyedQuery>,
    /// Nothing was answered yet.
    first: bool,
    /// The results of live sources, by encoded query. A query that is left for a later slice is not sent again.
    remote: Mutex<BTreeMap<Vec<u8>, Vec<pb::SourceAnswer>>>,
}

/// What a slice comes to.
struct Slice {
    /// The queries of `answers`, for the audit log.
    answered: Vec<pb::KeyedQuery>,
    answers: Vec<pb::KeyedAnswer>,
    disclosed: Vec<pb::AuditDisclosure>,
    /// Those that there was no time or no room for.
    left: Vec<pb::KeyedQuery>,
}

impl Message {
    /// Read options and most candidates are those of the stream's first message.
    pub fn new(
        api: Api,
        call: Arc<StreamCall>,
        (read, max_candidates): (Option<pb::ReadOptions>, u32),
        mut queries: Vec<pb::KeyedQuery>,
    ) -> Self {
        queries.reverse();
        Self { api, call, read, max_candidates, waiting: queries, first: true, remote: Mutex::default() }
    }

    /// The next answers, and the rest of the message.
    pub async fn slice(mut self) -> Result<(pb::SearchBatchResponse, Option<Self>), Status> {
        if self.call.is_over() {
            return Err(over());
        }
        let queries = self.waiting.split_off(self.waiting.len().saturating_sub(BATCH_SLICE_QUERIES));
        let in_all = self.waiting.len() + queries.len();
        let mut call = self.call.step(&self.request(&queries));
        // The whole message counts when it comes.
        call.counts_as = if self.first { u32::try_from(in_all).unwrap_or(u32::MAX) } else { 0 };
        self.first = false;
        let work = self.answer(&call, in_all, queries);
        let (response, left) = self.api.step(&call, work).await?;
        self.api.searches().answered_batch(&response);
        self.waiting.extend(left);
        let rest = (!self.waiting.is_empty()).then_some(self);
        Ok((response, rest))
    }

    fn request(&self, queries: &[pb::KeyedQuery]) -> pb::SearchBatchRequest {
        pb::SearchBatchRequest { queries: queries.to_vec(), max_candidates: self.max_candidates, ..Default::default() }
    }

    async fn answer(
        &self,
        call: &Call,
        in_all: usize,
        queries: Vec<pb::KeyedQuery>,
    ) -> ApiResult<(pb::SearchBatchResponse, Vec<pb::KeyedQuery>)> {
        if in_all > BATCH_QUERIES_PER_MESSAGE_MAX {
            let message = format!("a message may hold at most {BATCH_QUERIES_PER_MESSAGE_MAX} queries");
            return Err(ApiError::field("queries", "TOO_MANY", message));
        }
        if queries.iter().any(|keyed| keyed.key.len() > QUERY_TEXT_BYTES_MAX) {
            let message = format!("must be at most {QUERY_TEXT_BYTES_MAX} bytes");
            return Err(ApiError::field("queries.key", "TOO_LONG", message));
        }
        // An empty message costs an audit record too.
        self.api.hold_back(call, if in_all == 0 { 1 } else { call.counts_as }).await?;
        if call.accepts_age.is_some() {
            let answer = |reading| self.answer_from(call, reading, queries.clone());
            return Box::pin(self.api.fresh_or_older(call, self.read.as_ref(), answer)).await;
        }
        let reading = self.api.reading(call, self.read.as_ref()).await?;
        self.answer_from(call, reading, queries).await
    }

    async fn answer_from(
        &self,
        call: &Call,
        reading: Reading,
        queries: Vec<pb::KeyedQuery>,
    ) -> ApiResult<(pb::SearchBatchResponse, Vec<pb::KeyedQuery>)> {
        let (reading, slice) = match live::applies(call, &reading) {
            true => Box::pin(self.search_with_live_sources(call, reading, queries)).await?,
            false => self.search_here(call, reading, queries).await?,
        };
        let Slice { answered, answers, disclosed, left } = slice;
        // Logged with what was asked and answered here.
        let answered = call.about(&self.request(&answered));
        let answer = self.api.disclose(&answered, &reading, disclosed).await?;
        Ok((pb::SearchBatchResponse { answer: Some(answer), answers }, left))
    }

    async fn search_here(
        &self,
        call: &Call,
        reading: Reading,
        queries: Vec<pb::KeyedQuery>,
    ) -> ApiResult<(Reading, Slice)> {
        let (api, max_candidates) = (self.api.clone(), self.max_candidates);
        let work = move |state: &Reading, gone: &Gone| api.slice(state, max_candidates, queries, gone);
        self.api.work_on(call, Class::Batch, reading, work).await
    }

    /// If the sources took so long that the local results are stale, the store is searched again.
    async fn search_with_live_sources(
        &self,
        call: &Call,
        reading: Reading,
        mut queries: Vec<pb::KeyedQuery>,
    ) -> ApiResult<(Reading, Slice)> {
        let room = self.api.room_at_live_sources(call, &reading, &queries);
        let mut left: Vec<_> = queries.drain(..queries.len().saturating_sub(room)).collect();
        let remote = try_join_all(queries.iter().map(|keyed| self.ask_live_sources(call, &reading, keyed)));
        let (_, mut local) = try_join(remote, self.search_here(call, reading.clone(), queries.clone())).await?;
        if let Some(newer) = self.api.newer_after_wait(call, &local.0, self.read.as_ref()).await? {
            local = self.search_here(call, newer, queries).await?;
        }
        let (reading, local) = local;
        left.extend(local.left);
        let mut slice = Slice { answered: Vec::new(), answers: Vec::new(), disclosed: Vec::new(), left };
        let (mut remote, mut bytes) = (self.remote.lock(), 0);
        for (keyed, mut answer) in local.answered.into_iter().zip(local.answers) {
            let mut results = remote.get(&keyed.encode_to_vec()).cloned().unwrap_or_default();
            live::withdraw_unentitled(call, &reading, &mut results);
            live::weigh_left_out(&results, &mut answer.warnings);
            answer.sources.extend(results);
            answer.warnings.extend(keyed.query.iter().flat_map(|it| live::not_asked::sources(call, &reading, it, &[])));
            bytes += answer.encoded_len();
            // A refused query is small, and `keyed` may have lost its text.
            if bytes > ANSWER_BYTES_MAX && !slice.answers.is_empty() && answer.error.is_none() {
                slice.left.push(keyed);
                continue;
            }
            slice.disclosed.extend(live::disclosures(&answer.sources));
            slice.answers.push(answer);
            slice.answered.push(keyed);
        }
        let left: Vec<_> = slice.left.iter().map(pb::KeyedQuery::encode_to_vec).collect();
        remote.retain(|query, _| left.contains(query));
        drop(remote);
        Ok((reading, slice))
    }

    /// Adds the results of one query to `self.remote`. An invalid query does not leave the node.
    async fn ask_live_sources(&self, call: &Call, reading: &Reading, keyed: &pb::KeyedQuery) -> ApiResult<()> {
        let encoded = keyed.encode_to_vec();
        let is_asked = self.remote.lock().contains_key(&encoded);
        if let Some(query) = keyed.query.as_ref().filter(|query| !is_asked && parsed(reading, Some(query)).is_ok()) {
            let results =
                self.api.ask_live_sources(call, reading, query, &[], self.max_candidates, Lane::Batch).await?;
            self.remote.lock().insert(encoded, results);
        }
        Ok(())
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
                    message.slice().await.map(Some)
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

    /// Answers to `queries`: to as many as there is time for before the state grows old, and room for in one message; to one
    /// at least.
    fn slice(
        &self,
        reading: &Reading,
        max_candidates: u32,
        queries: Vec<pb::KeyedQuery>,
        gone: &Gone,
    ) -> ApiResult<Slice> {
        let until = Deadline::now() + PAGE_SCAN_TIME_MAX;
        let (mut answered, mut answers, mut waiting) = (Vec::new(), Vec::new(), Vec::new());
        for keyed in queries {
            match parsed(reading, keyed.query.as_ref()) {
                Ok(query) => waiting.push((keyed, query)),
                // This query alone is refused.
                Err(error) => {
                    let key = keyed.key.clone();
                    answers.push(pb::KeyedAnswer { key, error: Some(error.detail()), ..Default::default() });
                    // Of one that is too large the audit log keeps the key alone.
                    let query = keyed.query.filter(|query| query.encoded_len() <= QUERY_BYTES_MAX);
                    answered.push(pb::KeyedQuery { key: keyed.key, query });
                }
            }
        }
        // Neighbours in the index one after the other: what one has read, the next finds in the cache.
        waiting.sort_by_cached_key(|(_, query)| query.place_in_index());
        let labels = self.labels(reading);
        let profile = reading.rules.search_profile();
        let mut batch = Batch::new(&*reading.handle.view, reading.normaliser, &reading.viewer, &labels, profile)?
            .in_force(&reading.rules, reading.moment());
        let (mut disclosed, mut left, mut bytes) = (Vec::new(), Vec::new(), 0);
        for (keyed, mut query) in waiting {
            gone.check()?;
            if !answers.is_empty() && (bytes >= ANSWER_BYTES_MAX || Deadline::now() >= until) {
                left.push(keyed);
                continue;
            }
            let found = batch.search(&query, SearchLimits { max_candidates, except: None })?;
            let interest = Interest::of_query(keyed.query.as_ref());
            let sources = source_answers(reading, found, interest.as_ref(), &mut disclosed)?;
            query.warnings.extend(batch.needs_second_look().map(left_out_warning));
            let key = keyed.key.clone();
            let answer = pb::KeyedAnswer { key, sources, warnings: query.warnings, ..Default::default() };
            bytes += answer.encoded_len();
            answers.push(answer);
            answered.push(keyed);
        }
        Ok(Slice { answered, answers, disclosed, left })
    }
}

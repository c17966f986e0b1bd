//! Keeps a list of queries under watch. The caller holds the list and a token, so any node can continue the watch.
//!
//! A query is *due* when it is new, when a changed alert may alter its result, or when the caller's rights have changed.
//! Due queries run as a slice of an ordinary batch, with its rights, quota, gaps and audit record.
//!
//! * `list`: the queries, and which of them a change concerns
//! * `position`: the content of the token

mod list;
mod position;

use std::{collections::HashMap, sync::Arc, time::Duration};

use alert_core::{
    alert::time::from_ms,
    pb,
    state::{DAY_MS, LIST_WATCH_LEVEL},
};
use alert_proto::{Findings, Gap};
use alert_runtime::{
    backend::{Deadline, Level, Receipt},
    limits::WATCH_PROGRESS_INTERVAL,
};
use futures::stream;
use tokio::time::sleep_until;
use tonic::{Code, Request, Status};

use self::{list::List, position::Position};
use super::{
    Reply, live,
    search_batch::{Message, Slice},
};
use crate::{
    admission::Class,
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::{
        api::Api,
        call::Call,
        read::Reading,
        redact::time_ms,
        stream::{AnswerStream, StreamCall, over},
        worker::Gone,
    },
    request::tokens::TokenKind,
};

const DURATION_MAX_MS: u64 = 3 * DAY_MS;
/// A caller that was away at the end can fetch the last changes for this long.
const GRACE_MS: u64 = 3_600_000;
/// A watch reads the feed at most this often, so that its cost does not grow with the rate of writes.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

impl Api {
    pub(crate) async fn watch_list_stream(
        &self,
        request: Request<pb::WatchListRequest>,
    ) -> Reply<AnswerStream<pb::WatchListResponse>> {
        let (mut stream, request) = self.enter_stream(request).await?;
        stream.call.accepts_age = None;
        let max_candidates = request.max_candidates;
        let (list, position, until_ms) = self.step(&stream.call, self.begin_list_watch(&stream.call, request)).await?;
        let gaps = stream.call.gaps();
        let watch = Watch {
            api: self.clone(),
            stream: Arc::new(stream),
            list: Arc::new(list),
            max_candidates,
            until_ms,
            position,
            told_gaps: None,
            progress_due: Deadline::now() + WATCH_PROGRESS_INTERVAL,
            idle_since: None,
            has_ended: false,
        };
        let responses = stream::try_unfold(watch, |mut watch| async move {
            let response = watch.next().await?;
            Ok(response.map(|response| (response, watch)))
        });
        Ok(Gap::respond(Box::pin(responses) as AnswerStream<_>, &gaps))
    }

    /// Also returns the end of the watch.
    async fn begin_list_watch(&self, call: &Call, request: pb::WatchListRequest) -> ApiResult<(List, Position, u64)> {
        let until_ms = time_ms("until", &request.until)?
            .ok_or_else(|| ApiError::field("until", "REQUIRED", "the end of the watch is required"))?;
        if request.read.as_ref().is_some_and(|it| it.level() == pb::ReadLevel::Local) {
            return Err(ApiError::new(ErrorCode::LevelNotAllowed, "a watch cannot use the local read level"));
        }
        let list = List::new(request.queries)?;
        let reading = self.reading(call, request.read.as_ref()).await?;
        check_right(&reading)?;
        let position = Position::open(self, &request.token, &list, request.max_candidates, &reading)?;
        let latest_ms = position.started_ms + DURATION_MAX_MS;
        if reading.now_ms > latest_ms + GRACE_MS {
            return Err(ApiError::new(ErrorCode::TokenInvalid, "the watch began over three days ago; start a new one"));
        }
        if until_ms > latest_ms || request.token.is_empty() && until_ms <= reading.now_ms {
            let message = "must be in the future, and at most three days after the start of the watch";
            return Err(ApiError::field("until", "OUT_OF_RANGE", message));
        }
        self.audit(call, Vec::new(), reading.handle.meta.revision, Code::Ok).await?;
        Ok((list, position, until_ms))
    }
}

fn check_right(reading: &Reading) -> ApiResult<()> {
    reading.require_level(LIST_WATCH_LEVEL)?;
    if reading.agreement.as_ref().is_some_and(|it| !it.may_watch_lists) {
        let message = "the agreement does not permit lists under watch; it needs 'may_watch_lists'";
        return Err(ApiError::new(ErrorCode::NotPermitted, message));
    }
    Ok(())
}

struct Watch {
    api: Api,
    stream: Arc<StreamCall>,
    list: Arc<List>,
    max_candidates: u32,
    until_ms: u64,
    position: Position,
    /// The gaps of the last response with `as_of`.
    told_gaps: Option<Vec<Gap>>,
    progress_due: Deadline,
    /// The start of the last round, if it left no work.
    idle_since: Option<Deadline>,
    has_ended: bool,
}

impl Watch {
    async fn next(&mut self) -> Result<Option<pb::WatchListResponse>, Status> {
        while !self.has_ended {
            self.wait_for_work().await?;
            if let Some(response) = self.round().await? {
                return Ok(Some(response));
            }
        }
        Ok(None)
    }

    async fn wait_for_work(&self) -> Result<(), Status> {
        let has_work = async {
            let Some(since) = self.idle_since else { return };
            let mut applied = self.api.store().applied();
            tokio::select! {
                biased;
                _ = applied.wait_for(|it| it.revision > self.position.revision) => {}
                () = sleep_until(self.progress_due) => {}
            }
            sleep_until(since + POLL_INTERVAL).await;
        };
        tokio::select! {
            biased;
            () = self.api.stopping().cancelled() => Err(ApiError::plain(ErrorCode::Stopping).into()),
            () = has_work => if self.stream.is_over() { Err(over()) } else { Ok(()) },
        }
    }

    /// Reads some changes, and searches for some due queries. `None` if there is nothing to tell yet.
    async fn round(&mut self) -> Result<Option<pb::WatchListResponse>, Status> {
        let (api, began) = (self.api.clone(), Deadline::now());
        let call = self.stream.step(&pb::WatchListRequest::default());
        let reading = api.step(&call, self.read_changes(&call)).await?;
        let (answers, searched_in) = self.search_due(&call).await?;

        let is_current = self.position.revision >= reading.handle.meta.revision && self.position.due().next().is_none();
        self.idle_since = is_current.then_some(began);
        self.has_ended = is_current && reading.as_of_ms >= self.until_ms;
        let gaps = Vec::from_iter(reading.gaps.iter().filter(|gap| self.list.is_concerned(gap, &reading.rules)));
        let are_told = |told: &Vec<Gap>| {
            told.len() == gaps.len() && told.iter().zip(&gaps).all(|(told, now)| told.is_same(&now.gap))
        };
        let has_news =
            !answers.is_empty() || self.has_ended || is_current && !self.told_gaps.as_ref().is_some_and(are_told);
        if !has_news && Deadline::now() < self.progress_due {
            return Ok(None);
        }
        self.progress_due = Deadline::now() + WATCH_PROGRESS_INTERVAL;
        if is_current {
            self.told_gaps = Some(gaps.iter().map(|it| it.gap.clone()).collect());
        }
        let answer = match searched_in {
            Some(context) => context,
            None => {
                api.keep_step(&call).await;
                api.context_of(&call, &reading, Receipt(String::new()))
            }
        };
        Ok(Some(pb::WatchListResponse {
            answer: Some(answer),
            answers,
            token: api.step(&call, async { self.position.token(&api) }).await?,
            as_of: is_current.then(|| from_ms(reading.as_of_ms)),
            reasons: gaps.iter().flat_map(|gap| Findings::of(&[gap.to_source()], None).reasons).collect(),
            not_watched: live::entitled_names(&call, &reading),
            has_ended: self.has_ended,
        }))
    }

    /// Marks the queries that the next changes make due. Returns the state that it read.
    async fn read_changes(&mut self, call: &Call) -> ApiResult<Reading> {
        let reading = self.api.reading_at(call, Level::Session { revision: self.position.newest_revision }).await?;
        check_right(&reading)?;
        self.position.follow(&self.api, &reading);
        if self.position.revision >= reading.handle.meta.revision && self.list.has_sieve() {
            return Ok(reading);
        }
        let (api, list, after) = (self.api.clone(), self.list.clone(), self.position.revision);
        let work = move |state: &Reading, gone: &Gone| list.changes(&api, state, after, gone);
        let (reading, changes) = self.api.work_on(call, Class::Feed, reading, work).await?;
        self.position.note_changes(changes);
        // The work may have got a newer state.
        self.position.follow(&self.api, &reading);
        Ok(reading)
    }

    /// Runs one slice of the due queries. Returns the results that differ, and the context of that search.
    async fn search_due(&mut self, call: &Call) -> Result<(Vec<pb::WatchedAnswer>, Option<pb::AnswerContext>), Status> {
        let due = self.list.slice(self.position.due());
        if due.is_empty() {
            return Ok(Default::default());
        }
        let positions = HashMap::<_, _>::from_iter(due.iter().map(|(position, it)| (it.key.clone(), *position)));
        let (api, cluster) = (&self.api, self.api.store().cluster());
        let token = api.sealer().seal(TokenKind::Session, &cluster, self.position.newest_revision);
        let read = pb::ReadOptions { level: pb::ReadLevel::Session.into(), token, bound: None };
        let queries = due.into_iter().map(|(_, query)| query).collect();
        let message = Message::new(api.clone(), self.stream.clone(), (Some(read), self.max_candidates), queries);
        // The queries that it leaves stay due.
        let (Slice { response, reading }, _) = message.slice().await?;
        let note =
            |result: pb::KeyedAnswer| self.position.note_result(positions[&result.key], result, &reading).transpose();
        let answers = response.answers.into_iter().filter_map(note).collect::<ApiResult<_>>();
        Ok((api.step(call, async { answers }).await?, response.answer))
    }
}

//! The response stream of a watch.

use std::sync::Arc;

use alert_core::{alert::time::from_ms, mutants::Mutant, pb};
use alert_proto::Gap;
use alert_runtime::{
    backend::{Deadline, Level, Receipt},
    limits::{RETRY_AFTER_MIN, WATCH_PROGRESS_INTERVAL, WORK_STALENESS_MAX},
};
use futures::stream;
use tonic::{Request, Status};

use super::{
    cursor::{Position, Scope, feed_cursor, open_cursor},
    event::{Look, Stretch, is_compacted},
};
use crate::{
    admission::Class,
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::{
        api::Api,
        call::Call,
        extent::Interest,
        read::Reading,
        stream::{AnswerStream, StreamCall, over},
        worker::Gone,
    },
    services::{Reply, alerts::Filter},
};

impl Api {
    pub(crate) async fn watch_stream(
        &self,
        request: Request<pb::WatchRequest>,
    ) -> Reply<AnswerStream<pb::WatchResponse>> {
        let (stream, request) = self.enter_stream(request).await?;
        let (filter, position) = self.step(&stream.call, self.begin_watch(&stream.call, &request)).await?;
        let gaps = Vec::from_iter(stream.call.gaps().into_iter().filter(|gap| gap.code != Gap::NO_QUORUM));
        let mut watching = Watching {
            api: self.clone(),
            stream,
            request,
            filter: Arc::new(filter),
            position,
            // Who begins from now on learns at once from where: a connection lost before the first event loses nothing.
            progress_due: Deadline::now(),
            marked_at: Deadline::now(),
            mark: None,
            gaps: gaps.clone(),
            waits: false,
            ended: false,
        };
        watching.note_place();
        let answers = stream::try_unfold(watching, |mut state| async move {
            let answer = state.next().await?;
            Ok(answer.map(|answer| (answer, state)))
        });
        Ok(Gap::respond(Box::pin(answers) as AnswerStream<_>, &gaps))
    }
}

impl Api {
    async fn begin_watch(&self, call: &Call, request: &pb::WatchRequest) -> ApiResult<(Filter, Position)> {
        let filter = Filter::new(request.filter.as_ref())?;
        call.asks_for(Interest::of_filter(request.filter.as_ref()));
        if filter.needs_record() {
            let message =
                "a watch cannot filter by expiry, because an alert approaches its expiry without a feed event";
            return Err(ApiError::field("filter.expires_before", "INVALID", message));
        }
        let position = match request.cursor.as_slice() {
            // From now on: after all that was acknowledged before the call.
            [] => {
                let reading = self.reading_at(call, Level::Linearizable).await?;
                Position { revision: reading.handle.meta.revision, scope: Scope::of(&reading, request.filter.as_ref()) }
            }
            cursor => {
                let mut position = open_cursor(self, cursor)?;
                position.revision += u64::from(Mutant::FeedOffByOne.is_planted());
                let reading = self.reading_at(call, Level::Bounded(WORK_STALENESS_MAX));
                if self.is_ahead(position) {
                    self.patiently(position, reading).await?
                } else {
                    reading.await.map(Some)?
                };
                position
            }
        };
        self.audit(call, Vec::new(), position.revision, tonic::Code::Ok).await?;
        Ok((filter, position))
    }
}

impl Api {
    /// Whether this node's state does not reach up to `cursor`.
    fn is_ahead(&self, cursor: Position) -> bool {
        self.store().applied().borrow().revision < cursor.revision
    }

    /// Does `read` for a watch whose cursor is ahead of this node, or was until now. `None`: the node lags far behind, receives
    /// a snapshot or is cut off, and cannot tell yet how old its state is or whom the state of the cursor serves. What the
    /// cursor waits for comes when that is over.
    async fn patiently<T>(&self, cursor: Position, read: impl Future<Output = ApiResult<T>>) -> ApiResult<Option<T>> {
        use ErrorCode::{AgreementNotInForce, AgreementUnknown, Behind, NoQuorum, NodeNotReady, PurposeNotAllowed};
        let not_yet = [Behind, NodeNotReady, NoQuorum];
        // What a state says of an agreement counts from the cursor on.
        let of_the_past = [AgreementUnknown, AgreementNotInForce, PurposeNotAllowed];
        // Asked before: the state may catch up while it is being read.
        let was_ahead = self.is_ahead(cursor);
        match tokio::time::timeout(WATCH_PROGRESS_INTERVAL, read).await {
            Err(_) => Ok(None),
            Ok(Err(error)) if not_yet.contains(&error.code) => Ok(None),
            Ok(Err(error)) if was_ahead && of_the_past.contains(&error.code) => Ok(None),
            Ok(read) => read.map(Some),
        }
    }
}

/// One watch.
struct Watching {
    api: Api,
    stream: StreamCall,
    request: pb::WatchRequest,
    filter: Arc<Filter>,
    /// Changes up to here have been looked at.
    position: Position,
    progress_due: Deadline,
    /// When the last progress mark was made. A busy feed sends them too, so that a copy knows its age.
    marked_at: Deadline,
    /// A mark that follows the events of the last message.
    mark: Option<pb::WatchResponse>,
    /// The cursor was ahead of this node, and nothing has been read since: a node that has caught up may still have to prove
    /// how young its state is.
    waits: bool,
    ended: bool,
    /// The gaps that the headers name.
    gaps: Vec<Gap>,
}

impl Watching {
    /// From here the next events go on. Their audit record says so; otherwise they would be taken for another attempt.
    fn note_place(&mut self) {
        self.request.cursor = feed_cursor(&self.api, self.position.revision, self.position.scope);
    }

    /// The next message: events as soon as there are any, else how far the watch is.
    async fn next(&mut self) -> Result<Option<pb::WatchResponse>, Status> {
        if let Some(mark) = self.mark.take() {
            return Ok(Some(mark));
        }
        let mut applied = self.api.store().applied();
        while !self.ended {
            if self.stream.is_over() {
                return Err(over());
            }
            if self.api.stopping().is_cancelled() {
                return Err(ApiError::plain(ErrorCode::Stopping).into());
            }
            // A cursor ahead of this node: it will catch up, and until then there is nothing to look at.
            let behind = applied.borrow_and_update().revision > self.position.revision;
            let progress = Deadline::now() >= self.progress_due;
            if (behind || progress)
                && let Some(message) = self.look(progress).await?
            {
                return Ok(Some(message));
            }
            if self.ended || applied.borrow().revision > self.position.revision {
                continue;
            }
            let stopping = self.api.stopping().clone();
            tokio::select! {
                biased;
                () = stopping.cancelled() => {}
                changed = applied.changed() => if changed.is_err() {
                    return Err(ApiError::plain(ErrorCode::Stopping).into());
                },
                () = tokio::time::sleep_until(self.progress_due) => {}
            }
        }
        Ok(None)
    }

    /// Looks at the changes that there are. `None`: nothing for this caller, and no time for a progress mark.
    async fn look(&mut self, progress: bool) -> Result<Option<pb::WatchResponse>, Status> {
        let call = self.stream.step(&self.request);
        let api = self.api.clone();
        self.waits |= api.is_ahead(self.position);
        let found = if self.waits {
            api.step(&call, api.patiently(self.position, self.find(&call))).await?
        } else {
            api.step(&call, self.find(&call)).await.map(Some)?
        };
        let Some((reading, found)) = found else {
            // A node that has caught up and cannot prove it yet would be asked without end.
            tokio::time::sleep(RETRY_AFTER_MIN).await;
            self.progress_due = Deadline::now() + WATCH_PROGRESS_INTERVAL;
            return Ok(None);
        };
        self.waits = api.is_ahead(self.position);
        let (item, disclosed) = match found {
            Found::Restart(code) => {
                self.ended = true;
                (pb::watch_response::Item::Restart(restart(code)), Vec::new())
            }
            Found::Stretch(stretch) => {
                self.position.revision = stretch.read.max(self.position.revision);
                if !stretch.events.is_empty() {
                    self.note_place();
                    (pb::watch_response::Item::Events(pb::FeedEvents { events: stretch.events }), stretch.disclosed)
                } else if progress {
                    self.marked_at = Deadline::now();
                    (pb::watch_response::Item::Progress(self.progress(&reading)), Vec::new())
                } else {
                    return Ok(None);
                }
            }
        };
        let answer = if disclosed.is_empty() {
            // Nothing is given out, so nothing is logged.
            api.keep_step(&call).await;
            api.context_of(&call, &reading, Receipt(String::new()))
        } else {
            api.step(&call, api.disclose(&call, &reading, disclosed)).await?
        };
        self.progress_due = Deadline::now() + WATCH_PROGRESS_INTERVAL;
        if !self.ended
            && self.marked_at.elapsed() >= WATCH_PROGRESS_INTERVAL
            && self.position.revision == reading.handle.meta.revision
        {
            let answer = Some(api.context_of(&call, &reading, Receipt(String::new())));
            let item = Some(pb::watch_response::Item::Progress(self.progress(&reading)));
            (self.mark, self.marked_at) = (Some(pb::WatchResponse { answer, item }), Deadline::now());
        }
        Ok(Some(pb::WatchResponse { answer: Some(answer), item: Some(item) }))
    }

    async fn find(&self, call: &Call) -> ApiResult<(Reading, Found)> {
        let reading = self.api.reading_at(call, Level::Bounded(WORK_STALENESS_MAX)).await?;
        let (api, position, filter) = (self.api.clone(), self.position, Arc::clone(&self.filter));
        let asked = self.request.filter.clone();
        let work = move |reading: &Reading, gone: &Gone| {
            // Ahead of this node, whatever it thinks of agreement and rules is of the past.
            if reading.handle.meta.revision < position.revision {
                return Ok(Found::Stretch(Stretch { read: position.revision, ..Stretch::default() }));
            }
            if !position.scope.fits(reading, asked.as_ref()) {
                return Ok(Found::Restart(RESYNC));
            }
            if is_compacted(reading, position.revision) {
                return Ok(Found::Restart(COMPACTED));
            }
            let filter = Arc::new(filter.resolve(&api, reading)?);
            let mut look = Look::new(api, reading.clone(), filter, position.scope);
            look.stretch(position.revision, gone).map(Found::Stretch)
        };
        let (reading, found) = self.api.work_on(call, Class::Feed, reading, work).await?;
        if matches!(found, Found::Stretch(_)) {
            reading.check_gaps_are(&self.gaps)?;
        }
        Ok((reading, found))
    }

    /// Everything up to this mark has been sent. From when that is, is told where this state ends there.
    fn progress(&self, reading: &Reading) -> pb::FeedProgress {
        let complete = self.position.revision == reading.handle.meta.revision;
        // Later writes may have been acknowledged and lost.
        let lost_from_ms = reading.gaps.iter().find(|it| it.gap.code == Gap::POSSIBLE_LOSS).and_then(|it| it.as_of_ms);
        pb::FeedProgress {
            cursor: feed_cursor(&self.api, self.position.revision, self.position.scope),
            as_of: complete.then(|| from_ms(lost_from_ms.unwrap_or(reading.as_of_ms))),
        }
    }
}

enum Found {
    Stretch(Stretch),
    Restart(&'static str),
}

const RESYNC: &str = "RESYNC";
const COMPACTED: &str = "COMPACTED";

fn restart(code: &str) -> pb::FeedRestart {
    let how = match code {
        RESYNC => {
            "the agreement, filter, caller's role, purpose or location, code lists or received sources changed: \
             export again, then watch from the export's feed cursor"
        }
        _ => "the changes after this cursor are no longer kept: export again, then watch from the export's feed cursor",
    };
    pb::FeedRestart { code: code.into(), how: how.into() }
}

//! Export: every alert visible to the caller, in id order. An export starts at one revision and continues over later
//! ones; replaying the feed from the starting revision makes the copy exact. A broken stream resumes after its last
//! message, on any node.

use alert_core::{alert::AlertId, pb};
use alert_proto::Gap;
use alert_runtime::{backend::Level, limits::EXPORT_RECORDS_PER_MESSAGE};
use futures::{StreamExt, stream};
use serde::{Deserialize, Serialize};
use tonic::{Request, Status};

use super::Filter;
use crate::{
    admission::Class,
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::{
        api::Api,
        call::Call,
        extent::Interest,
        read::Reading,
        stream::{AnswerStream, StreamCall, over},
    },
    request::tokens::TokenKind,
    services::{
        Reply,
        feed::{Scope, feed_cursor},
    },
};

/// Where an export is.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
struct Position {
    /// Revision at which it began, and for whom; absent before the first message.
    start: Option<(u64, Scope)>,
    /// The last id looked at.
    after: Option<AlertId>,
}

struct Exporting {
    api: Api,
    stream: StreamCall,
    request: pb::ExportRequest,
    filter: Filter,
    position: Position,
    /// True until the first message of this stream, resumed ones too.
    first: bool,
    done: bool,
    /// The gaps of the first message, which the headers name.
    gaps: Vec<Gap>,
}

impl Api {
    /// A resume token for an export from the beginning.
    pub(crate) fn export_start_token(&self) -> Vec<u8> {
        self.sealer().seal(TokenKind::Export, &self.store().cluster(), Position { start: None, after: None })
    }

    pub(crate) async fn export_stream(
        &self,
        request: Request<pb::ExportRequest>,
    ) -> Reply<AnswerStream<pb::ExportResponse>> {
        let (stream, request) = self.enter_stream(request).await?;
        let begin = || -> ApiResult<(Filter, Position)> {
            let filter = Filter::new(request.filter.as_ref())?;
            stream.call.asks_for(Interest::of_filter(request.filter.as_ref()));
            let position = match request.resume_token.as_slice() {
                [] => Position { start: None, after: None },
                token => self.sealer().open(TokenKind::Export, &self.store().cluster(), token)?,
            };
            Ok((filter, position))
        };
        let (filter, position) = match begin() {
            Ok(begun) => begun,
            Err(error) => return Err(self.refuse(&stream.call, error).await.into()),
        };
        let mut state = Exporting {
            api: self.clone(),
            stream,
            request,
            filter,
            position,
            first: true,
            done: false,
            gaps: Vec::new(),
        };
        let first = state.next().await;
        state.done |= first.is_err();
        let gaps = state.gaps.clone();
        let answers = stream::try_unfold(state, |mut state| async move {
            let answer = state.next().await?;
            Ok(answer.map(|answer| (answer, state)))
        });
        Ok(Gap::respond(stream::iter(first.transpose()).chain(answers).boxed(), &gaps))
    }
}

impl Exporting {
    async fn next(&mut self) -> Result<Option<pb::ExportResponse>, Status> {
        if self.done {
            return Ok(None);
        }
        if self.stream.is_over() {
            return Err(over());
        }
        let mut step = self.stream.step(&self.request);
        if self.request.resume_token.is_empty() && step.is_partner() {
            Box::pin(self.api.register_export(&step)).await?;
        }
        // Under an agreement's quota a stream counts as one call, resumed or not.
        step.counts_as = u32::from(self.first);
        let (api, position) = (self.api.clone(), self.position);
        let (answer, position) = api.step(&step, self.message(&step, position)).await?;
        self.done = position.is_none();
        self.position = position.unwrap_or(self.position);
        self.first = false;
        // The audit record of the next message says from where it went on; otherwise it would be taken for another attempt.
        self.request.resume_token.clone_from(&answer.resume_token);
        Ok(Some(answer))
    }

    /// One message, and where the next one begins.
    async fn message(&mut self, call: &Call, position: Position) -> ApiResult<(pb::ExportResponse, Option<Position>)> {
        let reading = self.read(call, position).await?;
        let (reading, found) =
            self.api.scan(call, Class::Feed, reading, &self.filter, position.after, EXPORT_RECORDS_PER_MESSAGE).await?;
        let scope = Scope::of(&reading, self.request.filter.as_ref());
        let start = position.start.unwrap_or((reading.handle.meta.revision, scope));
        if !start.1.fits(&reading, self.request.filter.as_ref()) {
            // What was given so far would not fit what is to come.
            let message = "the agreement, filter, caller's role or location, or code lists changed since the export \
                           began; start a new export";
            return Err(ApiError::new(ErrorCode::TokenInvalid, message));
        }
        if self.first {
            self.gaps = reading.state_gaps();
        }
        reading.check_gaps_are(&self.gaps)?;
        let next = found.last.map(|last| Position { start: Some(start), after: Some(last) });
        let cluster = self.api.store().cluster();
        let answer = Some(self.api.disclose(call, &reading, found.disclosed).await?);
        let response = pb::ExportResponse {
            answer,
            records: found.records,
            resume_token: next
                .map(|position| self.api.sealer().seal(TokenKind::Export, &cluster, position))
                .unwrap_or_default(),
            feed_cursor: feed_cursor(&self.api, start.0, start.1),
        };
        Ok((response, next))
    }

    /// The state for one message: fresh each time, so that nothing is held open, and what was cancelled or suspended
    /// meanwhile is not given out.
    async fn read(&self, call: &Call, position: Position) -> ApiResult<Reading> {
        match (self.first, position.start) {
            (true, None) => self.api.reading(call, self.request.read.as_ref()).await,
            // Resumed, perhaps on another node: never before the revision it began at.
            (true, Some((revision, _))) => {
                self.api.store().read(Level::Session { revision }, call.deadline).await?;
                self.api.reading_on(call, self.request.read.as_ref()).await
            }
            (false, _) => self.api.reading_on(call, self.request.read.as_ref()).await,
        }
    }
}

#[cfg(test)]
mod tests {
    use alert_core::codec;

    use super::*;

    #[test]
    fn bytes_of_a_place_in_an_export_do_not_change() {
        let position = Position { start: None, after: Some(AlertId::from_bytes([7; 16])) };
        assert_eq!(codec::encode(&position), [&[1, 0, 1][..], &[7; 16]].concat());
    }
}

//! The response to a batch search: `{"parts": [SearchBatchResponse, ...], "failedQueries": N}`.
//!
//! Each part is sent as soon as it is ready. Holding it until the last one could serve a cancelled alert for longer
//! than the one-second bound. The HTTP status is therefore sent before the outcome is known. If the search fails later,
//! a last part gives each remaining query that error. If the connection breaks, the body is not valid JSON.

use std::collections::BTreeSet;

use alert_core::pb;
use axum::{body::Body, response::Response};
use bytes::Bytes;
use futures::{StreamExt, stream};
use prost::Message;
use tonic::Streaming;

use super::{failure::Failure, transcode::Transcoder};
use crate::api::errors::{ApiError, ErrorCode};

/// The keys of an encoded `SearchBatchRequest`. They must be unique, or one result could stand in for another.
pub fn keys(request: Bytes) -> Result<BTreeSet<String>, Failure> {
    let request: pb::SearchBatchRequest =
        alert_proto::decode(request).map_err(|status| Failure::of_service(&status, false))?;
    if request.queries.is_empty() {
        return Err(ApiError::field("queries", "REQUIRED", "a batch needs at least one query").into());
    }
    let mut keys = BTreeSet::new();
    for (index, query) in request.queries.into_iter().enumerate() {
        if !keys.insert(query.key) {
            let path = format!("queries[{index}].key");
            return Err(ApiError::field(&path, "DUPLICATE", "each query needs a key of its own").into());
        }
    }
    Ok(keys)
}

/// Waits for the first part, so that a batch that fails as a whole gets an error status.
pub async fn respond(
    transcoder: Transcoder,
    keys: BTreeSet<String>,
    responses: Streaming<Bytes>,
) -> Result<Response, Failure> {
    let mut batch = Batch { transcoder, responses, unanswered: keys, failed: 0 };
    let first = [br#"{"parts":["#.as_slice(), &batch.next_part().await?].concat();
    let rest = stream::try_unfold(Some(batch), |batch| async {
        let Some(mut batch) = batch else { return Ok(None) };
        if batch.unanswered.is_empty() {
            return Ok(Some((format!("],\"failedQueries\":{}}}\n", batch.failed).into_bytes(), None)));
        }
        let part = match batch.next_part().await {
            Ok(part) => part,
            // An error here aborts the response.
            Err(failure) => batch.fail_unanswered(&failure).await.map_err(|_| ErrorCode::Internal.row().meaning)?,
        };
        Ok::<_, &str>(Some(([b",".as_slice(), &part].concat(), Some(batch))))
    });
    Ok(Response::new(Body::from_stream(stream::iter([Ok(first)]).chain(rest))))
}

struct Batch {
    transcoder: Transcoder,
    responses: Streaming<Bytes>,
    unanswered: BTreeSet<String>,
    /// The number of results with an error.
    failed: usize,
}

impl Batch {
    async fn next_part(&mut self) -> Result<Vec<u8>, Failure> {
        let part = self.transcoder.next(&mut self.responses).await?;
        self.record(part).await
    }

    async fn fail_unanswered(&mut self, failure: &Failure) -> Result<Vec<u8>, Failure> {
        let failed = |key: &String| pb::KeyedAnswer {
            key: key.clone(),
            error: Some(*failure.detail.clone()),
            ..Default::default()
        };
        let part = pb::SearchBatchResponse { answers: self.unanswered.iter().map(failed).collect(), answer: None };
        self.record(part.encode_to_vec().into()).await
    }

    /// Converts a part to JSON. Only then do its queries count as answered.
    async fn record(&mut self, part: Bytes) -> Result<Vec<u8>, Failure> {
        let answers = pb::SearchBatchResponse::decode(part.clone()).map_err(ApiError::internal)?.answers;
        let json = self.transcoder.encode(part).await?;
        for answer in answers {
            self.unanswered.remove(&answer.key);
            self.failed += usize::from(answer.error.is_some());
        }
        Ok(json)
    }
}

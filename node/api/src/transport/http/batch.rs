//! The response to a batch search: `{"parts": [SearchBatchResponse, ...], "failedQueries": N}`.
//!
//! Each part is sent as soon as it is ready. Holding it until the last one could serve a cancelled alert for longer
//! than the one-second bound. The HTTP status is therefore sent before the outcome is known. If the search fails later,
//! a last part gives each remaining query that error. If the connection breaks, the body is not valid JSON.

use std::{collections::BTreeSet, sync::Arc};

use alert_core::pb;
use alert_runtime::limits::{HTTP_PART_TIMEOUT, HTTP_TIME_PER_BYTE};
use bytes::Bytes;
use futures::{StreamExt, TryStreamExt, stream};
use http::Response;
use http_body_util::StreamBody;
use hyper::body::Frame;
use prost::Message;
use tokio::{
    sync::{mpsc, oneshot},
    time::timeout,
};
use tokio_util::task::AbortOnDropHandle;
use tonic::body::Body;

use super::{failure::Failure, transcode::Transcoder};
use crate::{errors::ApiError, transport::methods::Messages};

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
    transcoder: Arc<Transcoder>,
    keys: BTreeSet<String>,
    responses: Messages,
) -> Result<Response<Body>, Failure> {
    let mut batch = Batch { transcoder, responses, unanswered: keys, failed: 0 };
    let first = [br#"{"parts":["#.as_slice(), &batch.next_part().await?].concat();
    let (demand, demands) = mpsc::channel(1);
    // Dropping the body aborts the task, which cancels the search.
    let task = AbortOnDropHandle::new(tokio::spawn(batch.send_rest(demands, first.len())));
    // An error here aborts the response.
    let end = stream::once(async { task.await.ok().flatten().ok_or("the batch was abandoned") });
    // A part is made only when hyper asks for it, so none becomes stale in a queue.
    let rest = stream::unfold(demand, async |demand| {
        let (slot, part) = oneshot::channel();
        demand.send(slot).await.ok()?;
        Some((part.await.ok()?, demand))
    });
    let parts = stream::iter([first]).chain(rest);
    let frames = parts.map(Ok).chain(end).map_ok(|part| Frame::data(Bytes::from(part)));
    Ok(Response::new(Body::new(StreamBody::new(frames))))
}

struct Batch {
    transcoder: Arc<Transcoder>,
    responses: Messages,
    unanswered: BTreeSet<String>,
    /// The number of results with an error.
    failed: usize,
}

impl Batch {
    /// Sends the remaining parts and returns the end of the body, or `None` if the caller stops reading.
    ///
    /// It needs a task of its own, because hyper does not poll a body while the caller is not reading. A search that is
    /// not polled keeps its turn in the fair queue, and so blocks the batches of other callers.
    async fn send_rest(
        mut self,
        mut demands: mpsc::Receiver<oneshot::Sender<Vec<u8>>>,
        mut sent_bytes: usize,
    ) -> Option<Vec<u8>> {
        while !self.unanswered.is_empty() {
            let slot =
                timeout(HTTP_PART_TIMEOUT + HTTP_TIME_PER_BYTE * sent_bytes as u32, demands.recv()).await.ok()??;
            let part = match self.next_part().await {
                Ok(part) => part,
                Err(failure) => self.fail_unanswered(&failure).await.ok()?,
            };
            sent_bytes += part.len();
            slot.send([b",".as_slice(), &part].concat()).ok()?;
        }
        Some(format!("],\"failedQueries\":{}}}\n", self.failed).into_bytes())
    }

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
        self.record(alert_proto::encode(part)).await
    }

    /// Converts a part to JSON. Only then do its queries count as answered.
    async fn record(&mut self, part: Vec<u8>) -> Result<Vec<u8>, Failure> {
        let answers = pb::SearchBatchResponse::decode(part.as_slice()).map_err(ApiError::internal)?.answers;
        let json = self.transcoder.encode(part).await?;
        for answer in answers {
            self.unanswered.remove(&answer.key);
            self.failed += usize::from(answer.error.is_some());
        }
        Ok(json)
    }
}

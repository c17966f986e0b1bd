//! The streams from a partner's store, and the acknowledgements that go back.

use std::{sync::Arc, time::Duration};

use alert_core::pb::{self, alert_service_client::AlertServiceClient, feed_service_client::FeedServiceClient};
use alert_runtime::{backend::Deadline, limits::MESSAGE_BYTES_MAX};
use tokio::{
    sync::watch,
    time::{sleep, timeout_at},
};
use tonic::{Code, Response, Status, Streaming, transport::Channel};

use super::courier::{Courier, Here, Step};
use crate::outbound::link::{Failure, Link};

/// Each acknowledgement is a replicated write at the partner.
const ACKNOWLEDGE_INTERVAL: Duration = Duration::from_secs(1);

/// One export, watch or attachment. After a failure, the link moves on to the partner's next node.
pub struct Feed<T> {
    /// The partner's store may lack alerts.
    pub has_gaps: bool,
    messages: Streaming<T>,
    line: Line,
}

struct Line {
    link: Arc<Link>,
    position: usize,
    silence_max: Duration,
}

impl Line {
    async fn wait<T>(&self, step: impl Future<Output = Result<T, Status>>) -> Step<T> {
        let until = Deadline::now() + self.silence_max;
        let result = timeout_at(until, step).await.unwrap_or_else(|_| Err(Status::deadline_exceeded("")));
        result.map_err(|status| {
            if status.code() != Code::NotFound {
                self.link.leave(self.position);
            }
            Failure::of(&status, until).into()
        })
    }
}

impl<T> Feed<T> {
    async fn open<F>(link: Arc<Link>, silence_max: Duration, call: impl FnOnce(Channel) -> F) -> Step<Self>
    where
        F: Future<Output = Result<Response<Streaming<T>>, Status>>,
    {
        let (position, channel) = link.channel().ok_or(Failure::Unreachable)?;
        let line = Line { link, position, silence_max };
        let (metadata, messages, _) = line.wait(call(channel)).await?.into_parts();
        Ok(Self { has_gaps: metadata.contains_key(alert_proto::Gap::HEADER), messages, line })
    }

    /// The next message. The last one says that it is, so any end of the stream is a failure.
    pub async fn next(&mut self) -> Step<T> {
        self.line.wait(async { self.messages.message().await?.ok_or_else(|| Status::unavailable("")) }).await
    }

    /// False once the node has loaded other certificates.
    pub fn is_current(&self, courier: &Courier, here: &Here) -> bool {
        Arc::ptr_eq(&self.line.link, &courier.link(here))
    }
}

pub async fn export(
    courier: &Courier,
    here: &Here,
    resume_token: Vec<u8>,
    silence_max: Duration,
) -> Step<Feed<pb::ExportResponse>> {
    let request = pb::ExportRequest { context: Some(courier.context(here)), resume_token, ..Default::default() };
    let call = |channel| async {
        AlertServiceClient::new(channel).max_decoding_message_size(MESSAGE_BYTES_MAX).export(request).await
    };
    Feed::open(courier.link(here), silence_max, call).await
}

pub async fn watch(
    courier: &Courier,
    here: &Here,
    cursor: Vec<u8>,
    silence_max: Duration,
) -> Step<Feed<pb::WatchResponse>> {
    let request = pb::WatchRequest { context: Some(courier.context(here)), cursor, filter: None };
    let call = |channel| async {
        FeedServiceClient::new(channel).max_decoding_message_size(MESSAGE_BYTES_MAX).watch(request).await
    };
    Feed::open(courier.link(here), silence_max, call).await
}

pub async fn attachment(
    courier: &Courier,
    here: &Here,
    request: pb::GetAttachmentRequest,
    silence_max: Duration,
) -> Step<Feed<pb::GetAttachmentResponse>> {
    let call = |channel| async {
        AlertServiceClient::new(channel).max_decoding_message_size(MESSAGE_BYTES_MAX).get_attachment(request).await
    };
    Feed::open(courier.link(here), silence_max, call).await
}

/// Acknowledges the newest stored cursor, so that the feed never waits for the round trip.
pub async fn acknowledge(courier: &Courier, mut cursors: watch::Receiver<Vec<u8>>) {
    let mut request_id = pb::RequestId { session: courier.api.new_id().as_bytes().to_vec(), sequence: 0 };
    while cursors.changed().await.is_ok() {
        let Ok(here) = courier.here().await else { continue };
        request_id.sequence += 1;
        let context = Some(pb::CallContext { request_id: Some(request_id.clone()), ..courier.context(&here) });
        let cursor = cursors.borrow_and_update().clone();
        // The next one makes up for a failure.
        if let Err(problem) = courier.call(pb::AcknowledgeRequest { context, cursor }).await {
            tracing::debug!(source = courier.source.name, %problem, "failed to acknowledge a partner's feed");
        }
        sleep(ACKNOWLEDGE_INTERVAL).await;
    }
}

//! Export: every record visible to the caller, in pages.

use std::{pin::Pin, time::Duration};

use alert_proto::v1::{
    alert_service_client::AlertServiceClient,
    {self as pb},
};
use futures::Stream;
use tonic::{Request, Response, Status, Streaming};

use super::resume::{
    Resume, {self},
};
use crate::{
    AlertClient, Error,
    call::{fill_context, fill_read, takes_old},
    limits,
    routing::progress::CountingChannel,
};

/// The pages of an export, each with a resume token.
pub type ExportStream = Pin<Box<dyn Stream<Item = Result<pb::ExportResponse, Error>> + Send>>;

impl AlertClient {
    /// Exports the matching records. If the connection is lost, the export resumes after the last page on any node,
    /// without duplicates. It also leaves a node that has lost its quorum if another node is healthy. Pages served
    /// without a quorum are marked.
    ///
    /// The export has no overall deadline. It fails with `STALLED` if no page arrives within the client's deadline
    /// (default 60 s).
    ///
    /// Discard the pages and start a new export after `TOKEN_INVALID` (the agreement or the code lists changed),
    /// `TOKEN_EPOCH` or `TOKEN_FROM_FUTURE` (the store was restored).
    ///
    /// ```no_run
    /// use alert_client::{AlertClient, pb};
    /// use futures::StreamExt;
    /// # async fn example(client: AlertClient) -> Result<(), alert_client::Error> {
    /// let mut pages = client.export(pb::ExportRequest::default());
    /// while let Some(page) = pages.next().await {
    ///     println!("{} records", page?.records.len());
    /// }
    /// # Ok(())
    /// # }
    /// ```
    pub fn export(&self, mut request: pb::ExportRequest) -> ExportStream {
        fill_context(&mut request.context, self.defaults(), self.routing().random());
        let demand = fill_read(&mut request.read, self.defaults(), self.session());
        Box::pin(resume::start(self.clone(), request, demand))
    }
}

impl Resume for pb::ExportRequest {
    type Message = pb::ExportResponse;
    const NAME: &'static str = "export";
    const SILENCE_MAX: Option<Duration> = None;
    const IS_ENDLESS: bool = false;

    async fn open(
        channel: CountingChannel,
        request: Request<Self>,
    ) -> Result<Response<Streaming<pb::ExportResponse>>, Status> {
        AlertServiceClient::new(channel).max_decoding_message_size(limits::MESSAGE_BYTES_MAX).export(request).await
    }

    fn advance(&mut self, page: &pb::ExportResponse) {
        self.resume_token.clone_from(&page.resume_token);
    }

    fn answer_context(page: &pb::ExportResponse) -> Option<&pb::AnswerContext> {
        page.answer.as_ref()
    }

    fn takes_old(&self) -> bool {
        takes_old(self.read.as_ref())
    }

    /// The last page alone names no place to go on from.
    fn is_last(page: &pb::ExportResponse) -> bool {
        page.resume_token.is_empty()
    }
}

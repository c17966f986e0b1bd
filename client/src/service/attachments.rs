//! Attachments (photos and documents). They are transferred in chunks, and each transfer is audited separately.

use std::sync::Arc;

use alert_base::attachment::{hash_of, hash_text};
use alert_proto::v1::{
    alert_service_client::AlertServiceClient,
    {self as pb},
};
use bytes::Bytes;
use tonic::{Request, Response, Status, transport::Channel};

use crate::{
    AlertClient,
    call::{Call, Kind},
    codes,
    error::Error,
    limits,
};

/// An attachment to store.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct NewAttachment {
    /// Optional: empty fields are filled in from the client's defaults.
    pub context: Option<pb::CallContext>,
    /// The alert that the attachment belongs to.
    pub alert_id: String,
    /// The attachment's metadata. The node verifies the hash and size.
    pub reference: pb::AttachmentReference,
    /// The complete content, at most 16 MiB.
    pub content: Bytes,
}

/// A fetched attachment.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Attachment {
    /// The response context.
    pub answer: Option<pb::AnswerContext>,
    /// The attachment's metadata.
    pub reference: pb::AttachmentReference,
    /// The complete content.
    pub content: Vec<u8>,
}

impl AlertClient {
    /// Stores an attachment.
    ///
    /// # Errors
    /// [`Error`] if the attachment is too large, the call was rejected, or no node responded before the deadline.
    pub async fn put_attachment(&self, attachment: NewAttachment) -> Result<pb::PutAttachmentResponse, Error> {
        if attachment.content.len() > limits::ATTACHMENT_BYTES_MAX {
            let size = attachment.content.len();
            return Err(Error::local(
                codes::REQUEST,
                format!("the attachment has {size} bytes; the limit is {}", limits::ATTACHMENT_BYTES_MAX),
            ));
        }
        self.call(attachment).await
    }

    /// Fetches a complete attachment.
    ///
    /// # Errors
    /// [`Error`] if the call was rejected, the content exceeds 16 MiB or does not match its hash, or no node responded
    /// before the deadline.
    pub async fn get_attachment(&self, request: pb::GetAttachmentRequest) -> Result<Attachment, Error> {
        self.call(request).await
    }
}

impl Call for NewAttachment {
    type Answer = pb::PutAttachmentResponse;
    const METHOD: &'static str = "put_attachment";
    const KIND: Kind = Kind::Write;
    const IS_LARGE: bool = true;

    fn context_mut(&mut self) -> Option<&mut Option<pb::CallContext>> {
        Some(&mut self.context)
    }

    fn answer_context(answer: &Self::Answer) -> Option<&pb::AnswerContext> {
        answer.answer.as_ref()
    }

    async fn send(channel: Channel, request: Request<Arc<Self>>) -> Result<Response<Self::Answer>, Status> {
        let request = request.map(|attachment| {
            let head = pb::PutAttachmentRequest {
                context: attachment.context.clone(),
                alert_id: attachment.alert_id.clone(),
                reference: Some(attachment.reference.clone()),
                ..Default::default()
            };
            let content = attachment.content.clone();
            let chunks = (0..content.len()).step_by(limits::ATTACHMENT_CHUNK_BYTES).map(move |from| {
                let to = content.len().min(from + limits::ATTACHMENT_CHUNK_BYTES);
                pb::PutAttachmentRequest { chunk: content[from..to].to_vec(), ..Default::default() }
            });
            tokio_stream::iter(std::iter::once(head).chain(chunks))
        });
        AlertServiceClient::new(channel).put_attachment(request).await
    }
}

impl Call for pb::GetAttachmentRequest {
    type Answer = Attachment;
    const METHOD: &'static str = "get_attachment";
    const KIND: Kind = Kind::Read;
    const IS_LARGE: bool = true;

    fn context_mut(&mut self) -> Option<&mut Option<pb::CallContext>> {
        Some(&mut self.context)
    }

    fn read_mut(&mut self) -> Option<&mut Option<pb::ReadOptions>> {
        Some(&mut self.read)
    }

    fn answer_context(answer: &Self::Answer) -> Option<&pb::AnswerContext> {
        answer.answer.as_ref()
    }

    async fn send(channel: Channel, request: Request<Arc<Self>>) -> Result<Response<Self::Answer>, Status> {
        let request = request.map(|message| (*message).clone());
        let mut chunks = AlertServiceClient::new(channel).get_attachment(request).await?.into_inner();
        let mut attachment = Attachment::default();
        while let Some(part) = chunks.message().await? {
            if attachment.content.len() + part.chunk.len() > limits::ATTACHMENT_BYTES_MAX {
                return Err(Status::resource_exhausted("the attachment exceeds the client's size limit"));
            }
            attachment.answer = attachment.answer.or(part.answer);
            if let Some(reference) = part.reference {
                attachment.reference = reference;
            }
            attachment.content.extend_from_slice(&part.chunk);
        }
        if hash_text(&hash_of(&attachment.content)) != attachment.reference.content_hash {
            return Err(Status::data_loss("the attachment's content does not match its hash"));
        }
        Ok(Response::new(attachment))
    }
}

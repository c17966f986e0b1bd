//! Sends a unary call with a shared (`Arc`) message. The generated clients take the message by value and would move a
//! kilobyte or more through a dozen futures.

use std::sync::Arc;

use alert_proto::Unary;
use bytes::{Buf, Bytes};
use futures::future::BoxFuture;
use prost::{EncodeError, Message};
use tonic::{
    Request, Response, Status,
    client::Grpc,
    codec::{BufferSettings, Codec, DecodeBuf, Decoder, EncodeBuf, Encoder},
    codegen::http::uri::PathAndQuery,
    transport::Channel,
};

use crate::limits;

/// Sends it once. Only encoding and decoding are compiled for each type.
///
/// # Errors
/// The refusal, or what became of the connection.
pub(crate) async fn unary<C: Unary + 'static>(
    channel: Channel,
    request: Request<Arc<C>>,
) -> Result<Response<C::Answer>, Status> {
    let (metadata, answer, extensions) = send(channel, C::PATH, request.map(|it| Shared(it))).await?.into_parts();
    // The status that tonic's decoder gives.
    let answer = Message::decode(answer).map_err(|error| Status::internal(error.to_string()))?;
    Ok(Response::from_parts(metadata, answer, extensions))
}

fn send(
    channel: Channel,
    path: &'static str,
    request: Request<Shared>,
) -> BoxFuture<'static, Result<Response<Bytes>, Status>> {
    Box::pin(async move {
        let mut grpc = Grpc::new(channel).max_decoding_message_size(limits::MESSAGE_BYTES_MAX);
        grpc.ready().await.map_err(|error| Status::unknown(format!("the connection is not ready: {error}")))?;
        grpc.unary(request, PathAndQuery::from_static(path), SharedCodec).await
    })
}

/// A request of any type.
struct Shared(Arc<dyn Encode>);

trait Encode: Send + Sync {
    fn encode_to(&self, to: &mut EncodeBuf<'_>) -> Result<(), EncodeError>;
}

impl<M: Message> Encode for M {
    fn encode_to(&self, to: &mut EncodeBuf<'_>) -> Result<(), EncodeError> {
        self.encode(to)
    }
}

/// Encodes a shared message, and leaves its answer encoded.
struct SharedCodec;

impl Codec for SharedCodec {
    type Encode = Shared;
    type Decode = Bytes;
    type Encoder = Self;
    type Decoder = Self;

    fn encoder(&mut self) -> Self {
        Self
    }

    fn decoder(&mut self) -> Self {
        Self
    }
}

impl Encoder for SharedCodec {
    type Item = Shared;
    type Error = Status;

    fn encode(&mut self, message: Shared, to: &mut EncodeBuf<'_>) -> Result<(), Status> {
        message.0.encode_to(to).map_err(|error| Status::internal(error.to_string()))
    }

    fn buffer_settings(&self) -> BufferSettings {
        buffers()
    }
}

impl Decoder for SharedCodec {
    type Item = Bytes;
    type Error = Status;

    fn decode(&mut self, answer: &mut DecodeBuf<'_>) -> Result<Option<Bytes>, Status> {
        Ok(Some(answer.copy_to_bytes(answer.remaining())))
    }

    fn buffer_settings(&self) -> BufferSettings {
        buffers()
    }
}

/// Most messages are far smaller than the 8 KiB that are usual; larger ones make their buffers grow.
fn buffers() -> BufferSettings {
    BufferSettings::new(1024, 32 * 1024)
}

//! Sends a unary call with a shared (`Arc`) message. The generated clients take the message by value and would move a
//! kilobyte or more through a dozen futures.

use std::{marker::PhantomData, sync::Arc};

use alert_proto::Unary;
use tonic::{
    Request, Response, Status,
    client::Grpc,
    codec::{BufferSettings, Codec, EncodeBuf, Encoder},
    codegen::http::uri::PathAndQuery,
    transport::Channel,
};
use tonic_prost::{ProstCodec, ProstDecoder};

use crate::limits;

/// Sends it once.
///
/// # Errors
/// The refusal, or what became of the connection.
pub(crate) async fn unary<C: Unary + 'static>(
    channel: Channel,
    request: Request<Arc<C>>,
) -> Result<Response<C::Answer>, Status> {
    let mut grpc = Grpc::new(channel).max_decoding_message_size(limits::MESSAGE_BYTES_MAX);
    grpc.ready().await.map_err(|error| Status::unknown(format!("the connection is not ready: {error}")))?;
    grpc.unary(request, PathAndQuery::from_static(C::PATH), Shared::<C>(PhantomData)).await
}

/// Encodes a shared message, decodes its answer.
struct Shared<C>(PhantomData<fn() -> C>);

impl<C: Unary + 'static> Codec for Shared<C> {
    type Encode = Arc<C>;
    type Decode = C::Answer;
    type Encoder = Self;
    type Decoder = ProstDecoder<C::Answer>;

    fn encoder(&mut self) -> Self {
        Self(PhantomData)
    }

    fn decoder(&mut self) -> Self::Decoder {
        ProstCodec::<(), C::Answer>::raw_decoder(buffers())
    }
}

impl<C: Unary + 'static> Encoder for Shared<C> {
    type Item = Arc<C>;
    type Error = Status;

    fn encode(&mut self, message: Arc<C>, to: &mut EncodeBuf<'_>) -> Result<(), Status> {
        message.encode(to).map_err(|error| Status::internal(error.to_string()))
    }

    fn buffer_settings(&self) -> BufferSettings {
        buffers()
    }
}

/// Most messages are far smaller than the 8 KiB that are usual; larger ones make their buffers grow.
fn buffers() -> BufferSettings {
    BufferSettings::new(1024, 32 * 1024)
}

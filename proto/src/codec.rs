//! The services' codec: checks a message's decoded size in memory before prost decodes it. An empty message in a
//! repeated field takes two bytes on the wire and up to two kilobytes in memory, so 4 MiB of them would expand to
//! gigabytes.

use std::marker::PhantomData;

use prost::{
    DecodeError, Message,
    bytes::{Buf, Bytes},
    encoding::{self, DecodeContext, WireType},
};
use tonic::{
    Status,
    codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder},
};
use tonic_prost::ProstDecoder;

use crate::v1;

/// Most bytes that the messages in all lists of one message take in memory, their texts not counted: sixteen times the largest
/// message of a caller. Records take less than ten times their bytes.
const LISTED_BYTES_MAX: usize = 64 * 1024 * 1024;

/// A field that holds messages.
pub struct Part {
    number: u32,
    /// In memory, of each message of a list; 0 for a single one, which lies within the message that has it.
    bytes: usize,
    parts: &'static [Part],
}

/// A message of the contracts. One that could hold itself would not compile: none is deeper than the contracts say.
pub trait Parts {
    /// Its fields that hold messages.
    const PARTS: &'static [Part];
}

include!(concat!(env!("OUT_DIR"), "/parts.rs"));

/// Encodes `T` and decodes `U`.
pub struct BoundedCodec<T, U>(PhantomData<(T, U)>);

impl<T, U> Default for BoundedCodec<T, U> {
    fn default() -> Self {
        Self(PhantomData)
    }
}

impl<T, U> Codec for BoundedCodec<T, U>
where
    T: Message + Send + 'static,
    U: Message + Default + Parts + Send + 'static,
{
    type Encode = T;
    type Decode = U;
    type Encoder = VerdictEncoder<T>;
    type Decoder = BoundedDecoder<U>;

    fn encoder(&mut self) -> Self::Encoder {
        VerdictEncoder(PhantomData)
    }

    fn decoder(&mut self) -> Self::Decoder {
        BoundedDecoder(ProstDecoder::default())
    }
}

/// See [`crate::encode`].
pub struct VerdictEncoder<T>(PhantomData<T>);

impl<T: Message + 'static> Encoder for VerdictEncoder<T> {
    type Item = T;
    type Error = Status;

    fn encode(&mut self, mut message: T, into: &mut EncodeBuf<'_>) -> Result<(), Status> {
        crate::verdict::fill_verdicts(&mut message);
        message.encode_raw(into);
        Ok(())
    }
}

/// Decodes `U` unless it would take too much memory.
pub struct BoundedDecoder<U>(ProstDecoder<U>);

impl<U: Message + Default + Parts> Decoder for BoundedDecoder<U> {
    type Item = U;
    type Error = Status;

    fn decode(&mut self, message: &mut DecodeBuf<'_>) -> Result<Option<U>, Status> {
        // tonic hands each message over in one piece.
        check::<U>(message.chunk())?;
        self.0.decode(message)
    }
}

/// Decodes a message that arrived inside another one, with the same checks and errors as the services' codec.
///
/// # Errors
/// The message is malformed, or would take too much memory.
pub fn decode<U: Message + Default + Parts>(message: Bytes) -> Result<U, Status> {
    check::<U>(&message)?;
    U::decode(message).map_err(|error| Status::internal(error.to_string()))
}

fn check<U: Parts>(message: &[u8]) -> Result<(), Status> {
    let mut left = LISTED_BYTES_MAX;
    take(U::PARTS, message, &mut left)
}

/// Takes from `left` what the messages in the lists of `message` need. What breaks off is refused here: prost reads on behind the
/// end of a message before it says so.
fn take(parts: &[Part], mut message: &[u8], left: &mut usize) -> Result<(), Status> {
    // Texts and numbers alone, which take at most twelve times their bytes: so are most messages, and those of consensus.
    if parts.is_empty() {
        return Ok(());
    }
    // The code that prost has for it.
    let malformed = |error: DecodeError| Status::internal(error.to_string());
    while !message.is_empty() {
        let (number, wire_type) = encoding::decode_key(&mut message).map_err(malformed)?;
        let part = parts.iter().find(|part| part.number == number && wire_type == WireType::LengthDelimited);
        let Some(part) = part else {
            encoding::skip_field(wire_type, number, &mut message, DecodeContext::default()).map_err(malformed)?;
            continue;
        };
        let length = encoding::decode_varint(&mut message).map_err(malformed)?;
        let split = message.split_at_checked(usize::try_from(length).unwrap_or(usize::MAX));
        let (held, rest) = split.ok_or_else(|| Status::internal("a field is longer than its message"))?;
        message = rest;
        *left = left.checked_sub(part.bytes).ok_or_else(|| {
            let most = LISTED_BYTES_MAX >> 20;
            Status::out_of_range(format!("the lists of the message would take more than {most} MiB in memory"))
        })?;
        take(part.parts, held, left)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use tonic::Code;

    use super::*;

    fn refusal<U: Parts>(message: &[u8]) -> Option<Code> {
        check::<U>(message).err().map(|status| status.code())
    }

    #[test]
    fn a_message_that_would_fill_the_memory_is_refused_wherever_its_parts_lie() {
        let lines = |count| v1::ImportRequest { lines: vec![v1::ImportLine::default(); count], ..Default::default() };
        let most = LISTED_BYTES_MAX / size_of::<v1::ImportLine>();
        assert_eq!(refusal::<v1::ImportRequest>(&lines(most).encode_to_vec()), None);
        assert_eq!(refusal::<v1::ImportRequest>(&lines(most + 1).encode_to_vec()), Some(Code::OutOfRange));

        let identities = vec![v1::Identity::default(); LISTED_BYTES_MAX / size_of::<v1::Identity>() + 1];
        let identities = Some(v1::IdentitySection { identities, ..Default::default() });
        let alert = Some(v1::Alert { identities, ..Default::default() });
        let create = v1::CreateRequest { alert, ..Default::default() }.encode_to_vec();
        assert!(create.len() < 1024 * 1024);
        assert_eq!(refusal::<v1::CreateRequest>(&create), Some(Code::OutOfRange));
    }

    #[test]
    fn a_part_that_goes_on_behind_the_end_of_its_message_is_refused() {
        // A line of one byte, the key of its alert, whose identities would follow behind the line's end.
        let alert = v1::Alert { identities: Some(v1::IdentitySection::default()), ..Default::default() };
        let line = v1::ImportLine { alert: Some(alert), ..Default::default() };
        let mut request = v1::ImportRequest { lines: vec![line], ..Default::default() }.encode_to_vec();
        assert_eq!(refusal::<v1::ImportRequest>(&request), None);
        request[1] = 1;
        assert_eq!(refusal::<v1::ImportRequest>(&request), Some(Code::Internal));
    }

    #[test]
    fn messages_of_consensus_are_not_looked_through() {
        // Whatever is in them: these bytes are no message.
        assert_eq!((refusal::<v1::RaftFrame>(&[0]), refusal::<v1::SnapshotChunk>(&[0])), (None, None));
        assert_eq!(refusal::<v1::ImportRequest>(&[0]), Some(Code::Internal));
    }
}

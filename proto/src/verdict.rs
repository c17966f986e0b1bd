//! Encodes search results with their `verdict` and `reasons`.
//!
//! The Rust messages do not have these two fields (`build.rs`), because a new field would break released programs. They
//! are derived from the message when it is sent, so they cannot contradict it.

use std::any::Any;

use prost::{
    Message,
    bytes::BufMut,
    encoding::{WireType, encode_key, encode_varint, message},
};

use crate::{Findings, v1 as pb};

/// The derived fields of `SearchResponse` and `KeyedAnswer`.
#[derive(Message)]
struct Verdict {
    #[prost(string, tag = "14")]
    verdict: String,
    #[prost(string, repeated, tag = "15")]
    reasons: Vec<String>,
}

impl From<Findings> for Verdict {
    fn from(findings: Findings) -> Self {
        Self { verdict: findings.verdict().into(), reasons: findings.reasons }
    }
}

/// Encodes a message as the services send it: each search result gets its verdict.
pub fn encode<M: Message + 'static>(message: &M) -> Vec<u8> {
    const VERDICT_BYTES: usize = 20;
    let mut bytes = Vec::with_capacity(message.encoded_len() + VERDICT_BYTES);
    encode_into(message, &mut bytes);
    bytes
}

pub(crate) fn encode_into<M: Message + 'static>(message: &M, into: &mut impl BufMut) {
    if let Some(batch) = (message as &dyn Any).downcast_ref() {
        return encode_batch(batch, into);
    }
    message.encode_raw(into);
    if let Some(pb::SearchResponse { answer, sources, .. }) = (message as &dyn Any).downcast_ref() {
        Verdict::from(Findings::of(sources, answer.as_ref())).encode_raw(into);
    }
}

fn encode_batch(pb::SearchBatchResponse { answer, answers }: &pb::SearchBatchResponse, into: &mut impl BufMut) {
    answer.iter().for_each(|answer| message::encode(1, answer, into));
    for result in answers {
        let verdict = Verdict::from(Findings::of_batch(result, answer.as_ref()));
        encode_key(2, WireType::LengthDelimited, into);
        encode_varint((result.encoded_len() + verdict.encoded_len()) as u64, into);
        result.encode_raw(into);
        verdict.encode_raw(into);
    }
}

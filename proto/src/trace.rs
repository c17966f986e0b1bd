//! W3C trace context, and how it travels with a call.

use std::fmt;

use prost::{Message, bytes::Bytes};
use tonic::metadata::MetadataMap;

use crate::v1::CallMetadata;

/// The span that a call belongs to. Its text form is the W3C header `traceparent`.
///
/// The header `tracestate` is not carried: it is free text, and could bring personal data into a node's spans.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct TraceContext {
    /// The id of the trace.
    pub trace_id: [u8; 16],
    /// The id of the calling span.
    pub span_id: [u8; 8],
    /// True if the caller records this trace.
    pub is_sampled: bool,
}

impl TraceContext {
    /// The name of the HTTP and gRPC header.
    pub const HEADER: &str = "traceparent";

    /// Returns `None` if an id is all zeros, which means that there is no span.
    pub fn new(trace_id: [u8; 16], span_id: [u8; 8], is_sampled: bool) -> Option<Self> {
        (trace_id != [0; 16] && span_id != [0; 8]).then_some(Self { trace_id, span_id, is_sampled })
    }

    /// Parses a `traceparent`. Returns `None` if it is invalid, which must not fail the call.
    pub fn parse(traceparent: &str) -> Option<Self> {
        let mut parts = traceparent.trim().split('-');
        let mut hex = |digits: usize| {
            let is_hex = |part: &&str| part.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'));
            u128::from_str_radix(parts.next().filter(|part| part.len() == digits).filter(is_hex)?, 16).ok()
        };
        let (version, trace_id, span_id, flags) = (hex(2)?, hex(32)?, hex(16)? as u64, hex(2)?);
        // A later version may have more parts.
        if version == 0xff || version == 0 && parts.next().is_some() {
            return None;
        }
        Self::new(trace_id.to_be_bytes(), span_id.to_be_bytes(), flags & 1 == 1)
    }

    /// Reads it from the headers of a gRPC call.
    pub fn from_metadata(metadata: &MetadataMap) -> Option<Self> {
        Self::parse(metadata.get(Self::HEADER)?.to_str().ok()?)
    }

    /// Writes it to the headers of a gRPC call.
    pub fn add_to_metadata(self, metadata: &mut MetadataMap) {
        metadata.insert(Self::HEADER, self.to_string().parse().expect("it has only digits, letters and hyphens"));
    }

    /// Reads it from the [`CallMetadata`] of an encoded request.
    pub fn from_message(request: &[u8]) -> Option<Self> {
        Self::parse(&CallMetadata::decode(request).ok()?.traceparent)
    }

    /// Appends it to an encoded request, as [`CallMetadata`].
    pub fn add_to_message(self, request: &mut Bytes) {
        *request = [request, &CallMetadata { traceparent: self.to_string() }.encode_to_vec()[..]].concat().into();
    }
}

impl fmt::Display for TraceContext {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (trace_id, span_id) = (u128::from_be_bytes(self.trace_id), u64::from_be_bytes(self.span_id));
        write!(formatter, "00-{trace_id:032x}-{span_id:016x}-{:02x}", u8::from(self.is_sampled))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::v1::GetRequest;

    const VALID: &str = "00-000102030405060708090a0b0c0d0e0f-00000000000000ab-01";

    #[test]
    fn only_a_valid_header_is_parsed() {
        assert_eq!(TraceContext::parse(VALID).unwrap().to_string(), VALID);
        assert_eq!(TraceContext::parse(&format!("07{}-more", &VALID[2..])), TraceContext::parse(VALID));
        assert!(!TraceContext::parse(&VALID.replace("-01", "-02")).unwrap().is_sampled);
        for (valid, invalid) in
            [("00-", "ff-"), ("ab", "AB"), ("ab", "00"), ("-01", "-+1"), ("-01", "-01-"), ("-01", "")]
        {
            assert_eq!(TraceContext::parse(&VALID.replace(valid, invalid)), None, "{invalid}");
        }
    }

    #[test]
    fn appended_metadata_leaves_the_request_unchanged() {
        let (request, context) = (GetRequest::new("id"), TraceContext::parse(VALID).unwrap());
        let mut bytes = Bytes::from(request.encode_to_vec());
        assert_eq!(TraceContext::from_message(&bytes), None);
        context.add_to_message(&mut bytes);
        assert_eq!(TraceContext::from_message(&bytes), Some(context));
        assert_eq!(crate::decode::<GetRequest>(bytes).unwrap(), request);
    }
}

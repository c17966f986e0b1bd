//! The reasons why a read may lack alerts. They travel as response metadata, and as faults of a `NOT_FOUND`.

use std::fmt;

use tonic::metadata::MetadataMap;

use crate::v1 as pb;

/// Headers are limited in size, so a response names only this many gaps.
const GAPS_MAX: usize = 12;
const HEADER_BYTES_MAX: usize = 250;

/// A reason why a read may lack alerts. While there is one, a missing alert is not a negative result.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Gap {
    /// One of the constants below. Later releases may add codes.
    pub code: String,
    /// The list, the partner or the store itself.
    pub source: String,
    /// For people. It has no personal data.
    pub reason: String,
}

impl Gap {
    /// The name of the gRPC metadata and the HTTP header. Each value is `CODE; SOURCE; REASON`.
    pub const HEADER: &'static str = "alertstore-gap";
    /// The `Fault.code` of a gap.
    pub const FAULT: &'static str = "GAP";

    /// The node answered without a quorum.
    pub const NO_QUORUM: &'static str = "NO_QUORUM";
    /// The search accepted older data, and got it.
    pub const OLDER_DATA: &'static str = "OLDER_DATA";
    /// A restore or recovery may have lost writes.
    pub const POSSIBLE_LOSS: &'static str = "POSSIBLE_LOSS";
    /// The nodes' states differ, and no majority shows which is right.
    pub const STATE_IN_DOUBT: &'static str = "STATE_IN_DOUBT";
    /// No bureau has declared the store loaded.
    pub const NOT_LOADED: &'static str = "NOT_LOADED";
    /// The agreement of a received source is not in force.
    pub const SOURCE_WITHHELD: &'static str = "SOURCE_WITHHELD";
    /// The copy of a followed source is old or incomplete.
    pub const SOURCE_BEHIND: &'static str = "SOURCE_BEHIND";
    /// A synchronised list is older than its maximum age.
    pub const LIST_STALE: &'static str = "LIST_STALE";
    /// Some entries of a synchronised list could not be stored.
    pub const ENTRIES_REJECTED: &'static str = "ENTRIES_REJECTED";

    /// A source record with this name declares the store loaded.
    pub const INITIAL_LOAD: &'static str = "INITIAL-LOAD";

    /// A gap.
    pub fn new(code: &str, source: &str, reason: &str) -> Self {
        Self { code: code.into(), source: source.into(), reason: reason.into() }
    }

    /// The gap of a response that is marked `without_quorum`.
    pub fn no_quorum(node: &str) -> Self {
        Self::new(Self::NO_QUORUM, node, "the node had no quorum, so the newest alerts may be missing")
    }

    /// True if both differ at most in their reason, which may hold a time.
    pub fn is_same(&self, other: &Self) -> bool {
        self.code == other.code && self.source == other.source
    }

    /// The gaps of a response. A malformed value is still a gap.
    pub fn from_metadata(metadata: &MetadataMap) -> Vec<Self> {
        let parse = |text: &str| {
            let mut parts = text.splitn(3, "; ");
            let [code, source, reason] = [(); 3].map(|()| parts.next().unwrap_or_default());
            Self::new(code, source, reason)
        };
        metadata.get_all(Self::HEADER).iter().map(|value| parse(value.to_str().unwrap_or_default())).collect()
    }

    /// A response with `gaps` in its metadata.
    pub fn respond<T>(message: T, gaps: &[Self]) -> tonic::Response<T> {
        let mut response = tonic::Response::new(message);
        for Self { code, source, reason } in gaps.iter().take(GAPS_MAX) {
            let mut text = format!("{code}; {source}; {reason}").replace(|it| !matches!(it, ' '..='~'), "?");
            text.truncate(HEADER_BYTES_MAX);
            response.metadata_mut().append(Self::HEADER, text.trim_end().parse().expect("the text is printable ASCII"));
        }
        response
    }

    /// The gap as a fault of an error.
    pub fn to_fault(&self) -> pb::Fault {
        pb::Fault { field_path: String::new(), code: Self::FAULT.into(), message: self.to_string(), warning: true }
    }
}

impl fmt::Display for Gap {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}: {}", self.source, self.reason)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_text_and_any_number_of_gaps_fit_the_headers() {
        let received = |gaps: &[Gap]| Gap::from_metadata(Gap::respond((), gaps).metadata());
        let plain = [Gap::new(Gap::LIST_STALE, "A", "one; two")];
        assert_eq!(received(&plain), plain);
        let odd = received(&vec![Gap::new(Gap::SOURCE_WITHHELD, "Å\n", &"é".repeat(9_000)); 500]);
        assert_eq!((odd.len(), &*odd[0].code, &*odd[0].source), (GAPS_MAX, Gap::SOURCE_WITHHELD, "??"));
        assert!(odd[0].reason.len() < HEADER_BYTES_MAX);
    }
}

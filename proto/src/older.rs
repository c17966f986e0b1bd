//! How a search asks for older data, and how its response says that it got some.

use std::time::Duration;

use prost_types::Timestamp;

use crate::v1 as pb;

/// The names that callers and nodes share.
#[non_exhaustive]
pub struct OlderData;

impl OlderData {
    /// The HTTP and gRPC header with the oldest data that a search accepts, in whole seconds.
    pub const HEADER: &'static str = "alertstore-accept-age";
    /// No caller and no policy can accept more.
    pub const AGE_MAX: Duration = Duration::from_secs(24 * 3600);
    /// `SourceAnswer.reason` of the store's own result. Release 0.5.0 has only this in place of `is_older_data`.
    pub const REASON: &'static str = "older data was accepted";

    /// The time of the data, if the store answered from older data.
    pub fn as_of(sources: &[pb::SourceAnswer], context: Option<&pb::AnswerContext>) -> Option<Timestamp> {
        let (context, own) = context.zip(sources.first())?;
        let is_older_by_reason =
            || context.without_quorum && context.level() == pb::ReadLevel::Bounded && own.reason == Self::REASON;
        own.as_of.filter(|_| context.is_older_data || is_older_by_reason())
    }
}

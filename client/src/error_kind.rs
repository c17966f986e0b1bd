//! Sorts errors by what the caller should do next.

use tonic::Code;

use crate::{Error, codes};

/// What an [`Error`] means for its caller. [`code`](crate::ErrorInfo::code) has the exact cause.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum ErrorKind {
    /// The write may have been applied. [Repeat it](crate::typed#repeat-a-write).
    OutcomeUnknown,
    /// An earlier attempt of this write was applied, but a later write has followed it. Read the current state.
    Superseded,
    /// Nothing was done, or the store cannot tell whether a record exists. Try again later.
    Unavailable,
    /// Wait for [`retry_after`](crate::ErrorInfo::retry_after).
    QuotaExceeded,
    /// The record does not exist, has ended, or is not visible to this caller.
    NotFound,
    /// The request is wrong. [`faults`](crate::ErrorInfo::faults) names the fields.
    Invalid,
    /// The certificate, officer, role, agreement or purpose does not allow the call.
    NotPermitted,
    /// The stored record does not allow the write. Read it again.
    Conflict,
    /// A feed's cursor or a token no longer works. Start again without it.
    CursorInvalid,
    /// The client's settings are wrong.
    Configuration,
    /// Anything else. Tell the operator.
    Internal,
}

impl Error {
    /// The kind, to match on.
    pub fn kind(&self) -> ErrorKind {
        match (self.code.as_str(), self.grpc) {
            _ if self.maybe_applied => ErrorKind::OutcomeUnknown,
            (codes::SUPERSEDED, _) => ErrorKind::Superseded,
            (codes::QUOTA_EXCEEDED, _) => ErrorKind::QuotaExceeded,
            _ if self.is_unavailable() || self.has_gaps() => ErrorKind::Unavailable,
            (codes::TOKEN_INVALID | codes::TOKEN_EPOCH | codes::TOKEN_FROM_FUTURE, _) => ErrorKind::CursorInvalid,
            (codes::CONFIGURATION | codes::CERTIFICATE | codes::OTHER_CLUSTER, _) => ErrorKind::Configuration,
            (_, Code::NotFound) => ErrorKind::NotFound,
            (codes::REQUEST, _) | (_, Code::InvalidArgument | Code::OutOfRange) => ErrorKind::Invalid,
            (_, Code::PermissionDenied | Code::Unauthenticated) => ErrorKind::NotPermitted,
            (codes::WRONG_STATE, _) | (_, Code::Aborted | Code::AlreadyExists | Code::FailedPrecondition) => {
                ErrorKind::Conflict
            }
            _ => ErrorKind::Internal,
        }
    }
}

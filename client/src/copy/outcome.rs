//! The progress, end and errors of the copy loop.

use std::fmt;

use crate::{Error, Gap, present};

/// Progress of the loop. Its text is a log line.
#[derive(Debug)]
#[non_exhaustive]
pub enum Event {
    /// An export with this many alerts has replaced the copy.
    Exported(usize),
    /// The cursor was rejected, so an export follows.
    CannotResume(Error),
    /// The feed restarted with this code, so an export follows.
    Restarted(String),
    /// A step failed and will be retried.
    Unavailable(Error),
    /// An acknowledgement failed. The next one makes up for it.
    NotAcknowledged(Error),
    /// The store did not say whether the copy must be purged, so it stays locked.
    PurgeOrderUnknown(Error),
    /// The right to a copy under this agreement has ended, and the purge begins.
    Purging(String),
    /// The storage cannot be scrubbed yet.
    ScrubBlocked,
    /// The store's gaps have changed. While it has any, the copy is not current.
    Gaps(Vec<Gap>),
}

impl fmt::Display for Event {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Exported(count) => write!(formatter, "exported {count} alerts"),
            Self::CannotResume(error) => write!(formatter, "cannot resume ({error}); exporting again"),
            Self::Restarted(code) => write!(formatter, "the feed restarted ({code}); exporting again"),
            Self::Unavailable(error) => write!(formatter, "the store is unavailable ({error}); retrying"),
            Self::NotAcknowledged(error) => write!(formatter, "not acknowledged yet: {error}"),
            Self::PurgeOrderUnknown(error) => write!(formatter, "failed to ask for a purge order: {error}"),
            Self::Purging(agreement) => write!(formatter, "purging the copy under agreement {agreement}"),
            Self::Gaps(gaps) => formatter.write_str(&present::gaps(gaps)),
            Self::ScrubBlocked => formatter.write_str("the storage is in use, so the purge cannot finish yet"),
        }
    }
}

/// Why the loop ended without an error.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
#[must_use = "the copy may have been purged"]
pub enum End {
    /// The copy has every change. Only [`catch_up`](super::NationalCopy::catch_up) ends so.
    UpToDate,
    /// This many alerts are purged, and the store has the proof.
    Purged(u64),
    /// The copy has every change, but the store has [gaps](Event::Gaps). Only `catch_up` ends so.
    Incomplete,
}

/// Why the loop failed. The storage has its last committed state, from which a later run resumes.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum CopyError<E> {
    /// A call failed.
    #[error(transparent)]
    Call(#[from] Error),
    /// The storage failed.
    #[error("{0}")]
    Storage(E),
    /// The agreement is not in force, and there is no order to purge.
    #[error("{}. The copy is kept, but locked until the agreement is in force", .0.message)]
    NotInForce(Error),
    /// The storage holds the copy of another cluster or agreement.
    #[error("{0}")]
    OtherCopy(String),
    /// The alerts are deleted, but the storage could not be scrubbed.
    #[error("the storage is in use, so the purge cannot finish; try again later")]
    ScrubBlocked,
}

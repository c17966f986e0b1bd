//! How the services get a state that is not fresh, for callers that accept one.

use std::{sync::Arc, time::Duration};

use super::ReadHandle;

/// `AuditDisclosure.what` of the entry that marks a search of older data.
pub const AUDIT_MARK: &str = "older-data";

/// The terms under which an older state is searched.
#[derive(Clone)]
pub struct Older {
    /// An upper bound, at `at_ms`.
    pub age: Duration,
    /// The replicated time of the search, milliseconds since 1970.
    pub at_ms: u64,
    /// The time since boot at which the state becomes too old.
    pub expires_at: Duration,
    /// Kept until the search's audit record is queued, so that the second check waits for that record.
    pub pending: Arc<()>,
}

impl Older {
    /// The state has every write that was acknowledged before this time.
    pub fn as_of_ms(&self) -> u64 {
        self.at_ms.saturating_sub(self.age.as_millis() as u64)
    }
}

pub trait OlderStates: Send + Sync + 'static {
    /// The age of the state that [`Self::read`] would give.
    fn age(&self, accepted: Duration) -> Result<Duration, String>;

    /// The newest state, if both the caller and this site's policy accept its age. The error says why not.
    fn read(&self, accepted: Duration) -> Result<(ReadHandle, Older), String>;
}

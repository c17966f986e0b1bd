//! The interface between the copy loop and a service's own database.

use std::time::{Duration, SystemTime};

use alert_proto::v1 as pb;

use crate::Timestamp;

/// The state of a copy. Store it by its [`name`](State::name).
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum State {
    /// No export has completed. The storage may hold a part of the alerts.
    #[default]
    Empty,
    /// The copy follows the feed.
    Current,
    /// The copy is complete but old, and a new export will replace it.
    Resyncing,
    /// The agreement is not in force. The alerts are kept, but must not be used.
    Suspended,
    /// The alerts are deleted, but the store does not have the proof yet.
    Purging,
    /// The store has the proof.
    Purged,
}

impl State {
    const ALL: [Self; 6] = [Self::Empty, Self::Current, Self::Resyncing, Self::Suspended, Self::Purging, Self::Purged];

    /// A stable name, such as "current".
    pub fn name(self) -> &'static str {
        match self {
            Self::Empty => "empty",
            Self::Current => "current",
            Self::Resyncing => "resyncing",
            Self::Suspended => "suspended",
            Self::Purging => "purging",
            Self::Purged => "purged",
        }
    }

    /// The state with this name.
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|state| state.name() == name)
    }

    /// True if readers may use the alerts. In any other state, a search of the copy proves nothing.
    pub fn is_usable(self) -> bool {
        matches!(self, Self::Current | Self::Resyncing)
    }
}

/// The position of a copy. A storage keeps every field. A new copy has the default.
#[derive(Debug, Clone, Default, PartialEq)]
#[non_exhaustive]
pub struct Status {
    /// The state.
    pub state: State,
    /// The agreement of the alerts; empty for a national caller.
    pub agreement: String,
    /// The cluster id; empty until the first export.
    pub cluster: String,
    /// The id under which the store has registered this copy; empty until then.
    pub copy_id: String,
    /// The position in the feed; empty = the next step is an export. In [`State::Empty`], the position in the export.
    pub cursor: Vec<u8>,
    /// The copy holds every change that was acknowledged before this time. `None` while the store has a gap.
    pub as_of: Option<Timestamp>,
    /// The number of alerts that the purge deleted.
    pub purged_alerts: u64,
    /// Their [`Storage::digest`].
    pub purged_hash: String,
}

impl Status {
    /// True if a missing alert is a negative result: the copy was up to date at most `max_age` ago. A copy that is no
    /// longer refreshed keeps its last `state`, so check this for each search.
    pub fn is_current(&self, max_age: Duration) -> bool {
        let as_of = self.as_of.and_then(|at| SystemTime::try_from(at).ok());
        self.state == State::Current && as_of.is_some_and(|at| at.elapsed().unwrap_or_default() <= max_age)
    }
}

/// A transactional database for one copy. Its methods can be implemented as `async fn`.
///
/// Changes happen between `begin` and `commit`. Readers must not see them earlier, and a crash must lose all or none.
pub trait Storage: Send {
    /// An error of the database. It ends the loop.
    type Error: Send;

    /// Returns the status of the last commit.
    fn status(&mut self) -> impl Future<Output = Result<Status, Self::Error>> + Send;
    /// Begins a transaction.
    fn begin(&mut self) -> impl Future<Output = Result<(), Self::Error>> + Send;
    /// Inserts or replaces an alert.
    fn put(&mut self, id: &str, record: &pb::AlertRecord) -> impl Future<Output = Result<(), Self::Error>> + Send;
    /// Deletes an alert, if it exists. It may have been erased, so leave no trace of it.
    fn remove(&mut self, id: &str) -> impl Future<Output = Result<(), Self::Error>> + Send;
    /// Deletes every alert.
    fn clear(&mut self) -> impl Future<Output = Result<(), Self::Error>> + Send;
    /// Makes the changes durable together with `status`.
    fn commit(&mut self, status: &Status) -> impl Future<Output = Result<(), Self::Error>> + Send;
    /// Discards the open transaction, if there is one.
    fn rollback(&mut self) -> impl Future<Output = Result<(), Self::Error>> + Send;
    /// Returns the number of alerts and a hash of them in hexadecimal, for the proof of purge.
    fn digest(&mut self) -> impl Future<Output = Result<(u64, String), Self::Error>> + Send;
    /// Removes all traces of the purged alerts, for example from journals. Returns a sentence for the proof of purge
    /// that says what was done, or `None` if it must be tried again later.
    fn scrub(&mut self) -> impl Future<Output = Result<Option<String>, Self::Error>> + Send;
}

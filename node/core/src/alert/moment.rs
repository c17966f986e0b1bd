//! A start or an expiry counts from its time, also while the command that applies it waits in a backlog.

use prost::Message;

use super::{Label, RecordError, Sight, StoredAlert, Viewer, sections, time::field_ms};
use crate::{mutants::SightMutant, pb, state::Meta};

/// The time of a read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Moment {
    /// The replicated time, so that all nodes agree, and a wrong clock hides nothing.
    now_ms: u64,
    /// `None` if the state has no scheduled alert.
    started_by_ms: Option<u64>,
}

/// What a read needs of `pb::Lifecycle`, under the same field numbers.
#[derive(Message)]
struct Period {
    #[prost(message, optional, tag = "1")]
    valid_from: Option<prost_types::Timestamp>,
    #[prost(message, optional, tag = "2")]
    expires_at: Option<prost_types::Timestamp>,
}

impl Moment {
    pub fn of(meta: &Meta) -> Self {
        let has_scheduled = meta.alerts_by_state.contains_key(&(pb::AlertState::Scheduled as i32))
            && !SightMutant::StartAwaitsDue.is_planted();
        Self { now_ms: meta.time_ms, started_by_ms: has_scheduled.then_some(meta.time_ms) }
    }

    /// An earlier replicated time.
    pub(crate) fn at(time_ms: u64) -> Self {
        Self { now_ms: time_ms, started_by_ms: Some(time_ms) }
    }

    /// For a node without a quorum, whose replicated time has stopped. Its clock can only start an alert.
    #[must_use]
    pub fn with_own_clock(self, clock_ms: u64) -> Self {
        Self { started_by_ms: self.started_by_ms.map(|it| it.max(clock_ms)), ..self }
    }

    pub(crate) fn has_scheduled(self) -> bool {
        self.started_by_ms.is_some()
    }

    /// True for a scheduled version whose start has come.
    pub fn has_started(self, stored: &StoredAlert) -> Result<bool, RecordError> {
        let by_ms = self.started_by_ms.unwrap_or(self.now_ms);
        Ok(stored.header.state == pb::AlertState::Scheduled as i32
            && field_ms(&stored.section::<Period>(sections::LIFECYCLE)?.valid_from).is_some_and(|it| it <= by_ms))
    }

    /// True between the start and the expiry.
    pub fn is_in_force(self, stored: &StoredAlert) -> Result<bool, RecordError> {
        let expires_ms = field_ms(&stored.section::<Period>(sections::LIFECYCLE)?.expires_at);
        Ok((stored.header.state == pb::AlertState::Active as i32 || self.has_started(stored)?)
            && expires_ms.is_none_or(|it| self.now_ms < it || SightMutant::ExpiryAwaitsDue.is_planted()))
    }
}

impl Viewer {
    /// How it sees a scheduled alert with this label after its start. `Hidden` for any other label.
    pub fn sight_once_started(&self, label: &Label) -> Sight {
        if label.state != pb::AlertState::Scheduled as i32 {
            return Sight::Hidden;
        }
        self.sight(&Label { state: pb::AlertState::Active as i32, ..label.clone() })
    }
}

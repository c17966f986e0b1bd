//! Creating, changing and cancelling alerts.

use tokio::time::{Instant, sleep};

use crate::{AlertClient, Error, call::backoff, codes, limits, pb};

/// An alert after a write.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct Stored {
    /// The alert's id.
    pub id: String,
    /// Its version.
    pub version: u64,
    /// Its state.
    pub state: pb::AlertState,
    /// Show them to the officer: a search may miss an alert with damaged text, for example.
    pub warnings: Vec<pb::Fault>,
}

fn stored(response: pb::WriteResponse) -> Stored {
    Stored { state: response.state(), id: response.alert_id, version: response.version, warnings: response.warnings }
}

impl AlertClient {
    /// Stores and publishes a new alert.
    ///
    /// # Errors
    /// The alert was rejected, with [`faults`](crate::ErrorInfo::faults), or no node responded.
    pub async fn create_alert(&self, alert: pb::Alert) -> Result<Stored, Error> {
        self.create(pb::CreateRequest::new(alert)).await.map(stored)
    }

    /// Reads an alert, applies `change` to it, and stores the result. If another caller changes the alert in between,
    /// it starts again, so `change` can run several times. It writes nothing if `change` has no effect.
    ///
    /// # Errors
    /// The alert was not found, the change was rejected, or no node responded. `VERSION_CONFLICT` if the conflicts
    /// lasted for the deadline of a write.
    pub async fn change_alert(&self, id: &str, mut change: impl FnMut(&mut pb::Alert)) -> Result<Stored, Error> {
        let (began, limit) = (Instant::now(), self.defaults().deadline.unwrap_or(limits::WRITE_DEADLINE));
        let reader = self.with_read_level(pb::ReadLevel::Linearizable);
        let mut conflicts = 0;
        loop {
            let record = reader.get(pb::GetRequest::new(id)).await?.record.unwrap_or_default();
            let (Some(info), Some(before)) = (record.info, record.alert) else {
                return Err(Error::protocol("the response has no record"));
            };
            if info.state() == pb::AlertState::Deleted {
                return Err(Error::local(codes::WRONG_STATE, "the alert is cancelled; create a new one"));
            }
            // An update would remove them.
            if !record.sections_withheld.is_empty() {
                let sections = record.sections_withheld.join(", ");
                let message = format!("this caller may not read all of the alert, so it cannot change it: {sections}");
                return Err(Error::local(codes::REQUEST, message));
            }
            let mut alert = before.clone();
            change(&mut alert);
            // A replacement has no id, and another id must not redirect the write.
            alert.id.clone_from(&before.id);
            if alert == before {
                return Ok(Stored { state: info.state(), id: info.id, version: info.version, warnings: Vec::new() });
            }
            let request = pb::UpdateRequest { context: None, alert: Some(alert), expected_version: info.version };
            let pause = backoff(self.routing().random(), conflicts);
            match self.update(request).await {
                Err(error) if error.code == codes::VERSION_CONFLICT && began.elapsed() + pause < limit => {
                    sleep(pause).await
                }
                result => return result.map(stored),
            }
            conflicts += 1;
        }
    }

    /// Ends an alert, whatever its version. `reason` is a value of the code list "deletion-reason", such as "located".
    ///
    /// # Errors
    /// The alert was not found, the reason is unknown, or no node responded.
    pub async fn cancel_alert(&self, id: &str, reason: &str) -> Result<Stored, Error> {
        let reason = Some(pb::Code::new("deletion-reason", reason));
        self.cancel(pb::CancelRequest { alert_id: id.into(), reason, ..Default::default() }).await.map(stored)
    }
}

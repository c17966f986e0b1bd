//! A bureau's writes.

use std::{sync::Arc, time::SystemTime};

use prost::Message;
use tokio::time::{Instant, sleep};

use super::{AlertName, DeletionReason};
use crate::{
    AlertClient, Error,
    call::{Basis, Call, backoff, hash},
    codes, limits, pb,
};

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

/// An officer's finding that an alert is still needed.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Retention {
    /// The officer who has reviewed the alert.
    pub reviewed_by: String,
    /// Why it is still needed.
    pub assessment: String,
    /// The new expiry. `None` is one more retention period of its category.
    pub until: Option<SystemTime>,
}

fn stored(response: pb::WriteResponse) -> Stored {
    Stored { state: response.state(), id: response.alert_id, version: response.version, warnings: response.warnings }
}

/// How much of an alert a write is made from.
#[derive(Clone, Copy, PartialEq)]
enum Needs {
    Id,
    Record,
}

/// # Typed API: a bureau's alerts
///
/// After an [unknown outcome](crate::ErrorKind::OutcomeUnknown), [repeat](crate::typed#repeat-a-write) the call.
impl AlertClient {
    /// Stores and publishes a new alert.
    ///
    /// # Errors
    /// The alert was rejected, with [`faults`](crate::ErrorInfo::faults), or no node responded.
    pub async fn create_alert(&self, alert: pb::Alert) -> Result<Stored, Error> {
        self.write(pb::CreateRequest::new(alert), None).await
    }

    /// Stores a new alert as a draft, which no search finds. [Submit](Self::submit_alert) it for approval.
    ///
    /// # Errors
    /// As [`create_alert`](Self::create_alert).
    pub async fn draft_alert(&self, alert: pb::Alert) -> Result<Stored, Error> {
        self.write(pb::CreateRequest { as_draft: true, ..pb::CreateRequest::new(alert) }, None).await
    }

    /// Reads an alert, applies `change` to it, and stores the result. If another caller changes the alert in between,
    /// it starts again, so `change` can run several times. It writes nothing if `change` has no effect.
    ///
    /// # Errors
    /// The alert was not found, the change was rejected, or no node responded. `VERSION_CONFLICT` if the conflicts
    /// lasted for the deadline of a write.
    pub async fn change_alert(
        &self,
        alert: impl Into<AlertName>,
        mut change: impl FnMut(&mut pb::Alert),
    ) -> Result<Stored, Error> {
        self.write_on(alert.into(), Needs::Record, |record| {
            let (alert, expected_version) = (changed(record, &mut change)?, record.version());
            Ok((alert != record.alert).then_some(pb::UpdateRequest { context: None, alert, expected_version }))
        })
        .await
    }

    /// Like [`change_alert`](Self::change_alert), for a change that needs approval. Returns a draft with an id of its
    /// own. The alert stays as it is until that draft is approved.
    ///
    /// # Errors
    /// As [`change_alert`](Self::change_alert).
    pub async fn draft_alert_change(
        &self,
        alert: impl Into<AlertName>,
        mut change: impl FnMut(&mut pb::Alert),
    ) -> Result<Stored, Error> {
        self.write_on(alert.into(), Needs::Record, |record| {
            let (alert, expected_version) = (changed(record, &mut change)?, record.version());
            Ok(Some(pb::DraftChangeRequest { context: None, alert, expected_version }))
        })
        .await
    }

    /// Submits a draft for another officer's approval.
    ///
    /// # Errors
    /// The draft was not found, it is incomplete, or no node responded.
    pub async fn submit_alert(&self, draft: impl Into<AlertName>) -> Result<Stored, Error> {
        let request = |id: &str| pb::SubmitRequest { alert_id: id.into(), ..Default::default() };
        self.write_on(draft.into(), Needs::Id, |record| Ok(Some(request(record.id())))).await
    }

    /// Approves a submitted draft, as the officer has [read](Self::alert) it.
    ///
    /// # Errors
    /// `VERSION_CONFLICT` if it has changed since. Also if this officer may not approve it, or no node responded.
    pub async fn approve_alert(&self, draft: &pb::AlertRecord, note: &str) -> Result<Stored, Error> {
        let (alert_id, expected_version) = (draft.id().to_owned(), draft.version());
        let request = pb::ApproveRequest { context: None, alert_id, expected_version, note: note.into() };
        self.write(request, None).await
    }

    /// Returns a submitted draft to its author, with the reason in `note`.
    ///
    /// # Errors
    /// As [`approve_alert`](Self::approve_alert).
    pub async fn reject_alert(&self, draft: &pb::AlertRecord, note: &str) -> Result<Stored, Error> {
        let (alert_id, expected_version) = (draft.id().to_owned(), draft.version());
        let request = pb::RejectRequest { context: None, alert_id, expected_version, note: note.into() };
        self.write(request, None).await
    }

    /// Puts off an alert's expiry.
    ///
    /// # Errors
    /// The alert was not found, the new expiry is not allowed, or no node responded.
    pub async fn extend_alert(&self, alert: impl Into<AlertName>, retention: Retention) -> Result<Stored, Error> {
        let Retention { reviewed_by, assessment, until } = retention;
        let request = pb::ExtendRequest { reviewed_by, assessment, until: until.map(Into::into), ..Default::default() };
        let request = |id: &str| pb::ExtendRequest { alert_id: id.into(), ..request.clone() };
        self.write_on(alert.into(), Needs::Id, |record| Ok(Some(request(record.id())))).await
    }

    /// Ends an alert, whatever its version.
    ///
    /// # Errors
    /// The alert was not found, the reason is unknown, or no node responded.
    pub async fn cancel_alert(
        &self,
        alert: impl Into<AlertName>,
        reason: impl Into<DeletionReason>,
    ) -> Result<Stored, Error> {
        let request = pb::CancelRequest { reason: Some(reason.into().into()), ..Default::default() };
        let request = |id: &str| pb::CancelRequest { alert_id: id.into(), ..request.clone() };
        self.write_on(alert.into(), Needs::Id, |record| Ok(Some(request(record.id())))).await
    }

    /// `request_for` returns `None` if there is nothing to write.
    async fn write_on<C: Call<Answer = pb::WriteResponse> + Message>(
        &self,
        alert: AlertName,
        needs: Needs,
        mut request_for: impl FnMut(&pb::AlertRecord) -> Result<Option<C>, Error>,
    ) -> Result<Stored, Error> {
        let (began, limit) = (Instant::now(), self.defaults().deadline.unwrap_or(limits::WRITE_DEADLINE));
        let name = hash((&alert, C::METHOD));
        alert.check()?;
        let is_repeated = |basis: &Basis| {
            let request = request_for(&basis.record).ok().flatten();
            request.is_some_and(|request| self.would_repeat(&request))
        };
        let mut earlier = self.unsettled_writes().bases(name).into_iter().find(is_repeated);
        let mut conflicts = 0;
        loop {
            let record = match (earlier.take(), &alert, needs) {
                (Some(basis), ..) => basis.record,
                (None, AlertName::Id(id), Needs::Id) => {
                    let info = Some(pb::RecordInfo { id: id.clone(), ..Default::default() });
                    Arc::new(pb::AlertRecord { info, ..Default::default() })
                }
                _ => Arc::new(self.alert(alert.clone()).await?),
            };
            let Some(request) = request_for(&record)? else {
                let (id, version, state) = (record.id().to_owned(), record.version(), record.state());
                return Ok(Stored { id, version, state, warnings: Vec::new() });
            };
            let pause = backoff(self.routing().random(), conflicts);
            match self.write(request, Some((&alert, Basis { name, record }))).await {
                Err(error) if error.code == codes::VERSION_CONFLICT && began.elapsed() + pause < limit => {
                    sleep(pause).await
                }
                result => return result,
            }
            conflicts += 1;
        }
    }

    async fn write<C: Call<Answer = pb::WriteResponse> + Message>(
        &self,
        request: C,
        on: Option<(&AlertName, Basis)>,
    ) -> Result<Stored, Error> {
        let named = on.as_ref().map(|(name, basis)| (*name, basis.record.id().to_owned()));
        let confirm = async |first: pb::WriteResponse| match self.is_in_effect(&first, named).await {
            Ok(true) => Ok(first),
            Ok(false) => Err(superseded(&format!("version {} of alert {}", first.version, first.alert_id))),
            Err(mut error) => {
                error.maybe_applied = true;
                Err(error)
            }
        };
        self.write_once(request, on.map(|(_, basis)| basis), confirm).await.map(stored)
    }

    /// A caller may mean a new write, not a repetition. The first result serves both only while nothing has followed it.
    /// `named` is the caller's name for the alert, and the id that it stood for.
    async fn is_in_effect(
        &self,
        first: &pb::WriteResponse,
        named: Option<(&AlertName, String)>,
    ) -> Result<bool, Error> {
        let read = async |name: AlertName| match self.alert(name).await {
            Err(error) if error.is_not_found() => Ok(None),
            other => other.map(Some),
        };
        if !first.repeated_request {
            return Ok(true);
        }
        if let Some((name, id)) = named.filter(|(name, _)| !matches!(name, AlertName::Id(_)))
            && read(name.clone()).await?.is_some_and(|record| record.id() != id)
        {
            return Ok(false);
        }
        Ok(read((&first.alert_id).into()).await?.is_some_and(|record| record.version() == first.version))
    }
}

/// The error of a repetition whose first attempt stored `result`.
pub(super) fn superseded(result: &str) -> Error {
    let message =
        format!("an earlier attempt stored {result}, but another write has followed; a further call writes again");
    Error::local(codes::SUPERSEDED, message)
}

/// The alert of `record` after `change`.
fn changed(record: &pb::AlertRecord, change: &mut impl FnMut(&mut pb::Alert)) -> Result<Option<pb::Alert>, Error> {
    let Some(before) = &record.alert else { return Err(Error::protocol("the response has no record")) };
    if record.state() == pb::AlertState::Deleted {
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
    Ok(Some(alert))
}

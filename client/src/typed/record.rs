//! Reads alerts.

use super::{Reference, SourceSystem};
use crate::{AlertClient, Error, codes, pb};

/// Names an alert. Text converts to an id, and a [`Reference`] to a reference.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum AlertName {
    /// The store's id.
    Id(String),
    /// The owner's reference for an alert that has not ended. If several owners use it, it is the caller's own.
    Reference(Reference),
    /// The same, if the caller uses it in several source systems.
    InSystem(SourceSystem, Reference),
}

impl AlertName {
    /// Fails for an id that is likely to be a reference.
    pub(super) fn check(&self) -> Result<(), Error> {
        match self {
            Self::Id(id) if !id.contains(':') && uuid::Uuid::parse_str(id).is_err() => {
                let mut error =
                    Error::local(codes::REQUEST_INVALID, "an alert's id is a UUID; pass a reference as a `Reference`");
                error.grpc = tonic::Code::InvalidArgument;
                Err(error)
            }
            _ => Ok(()),
        }
    }
}

impl<T: AsRef<str> + ?Sized> From<&T> for AlertName {
    fn from(id: &T) -> Self {
        Self::Id(id.as_ref().to_owned())
    }
}

impl From<Reference> for AlertName {
    fn from(reference: Reference) -> Self {
        Self::Reference(reference)
    }
}

/// # Typed API: records
impl AlertClient {
    /// Fetches an alert's current record.
    ///
    /// # Errors
    /// [`NotFound`](crate::ErrorKind::NotFound) if it has ended, or the caller may not see it.
    pub async fn alert(&self, alert: impl Into<AlertName>) -> Result<pb::AlertRecord, Error> {
        let name: AlertName = alert.into();
        name.check()?;
        let (system, reference) = match name {
            AlertName::Id(id) => return self.record(pb::GetRequest::new(id)).await,
            AlertName::Reference(reference) => (String::new(), reference.to_string()),
            AlertName::InSystem(system, reference) => (system.to_string(), reference.to_string()),
        };
        let any = pb::AlertReference { system, reference, ..Default::default() };
        let get = |reference| self.record(pb::GetRequest { reference: Some(reference), ..Default::default() });
        match get(any.clone()).await {
            Err(ambiguous) if ambiguous.faults.iter().any(|it| it.field_path == "reference") => {
                let pb::CallerIdentity { country, authority, .. } = self.who_am_i(Default::default()).await?;
                let own = get(pb::AlertReference { owner: Some(pb::Party::new(country)), authority, ..any }).await;
                own.map_err(|error| if error.is_not_found() { ambiguous } else { error })
            }
            other => other,
        }
    }

    /// A bureau's drafts that await [approval](Self::approve_alert).
    ///
    /// # Errors
    /// The caller may not list alerts, or no node responded.
    pub async fn submitted_drafts(&self) -> Result<Vec<pb::AlertRecord>, Error> {
        let filter = Some(pb::AlertFilter { states: vec![pb::AlertState::PendingReview.into()], ..Default::default() });
        Ok(self.collect_pages(pb::ListRequest { filter, ..Default::default() }, usize::MAX).await?.records)
    }

    pub(super) async fn record(&self, request: pb::GetRequest) -> Result<pb::AlertRecord, Error> {
        let response = self.with_read_level(pb::ReadLevel::Linearizable).get(request).await?;
        response.record.ok_or_else(|| Error::protocol("the response has no record"))
    }
}

//! Reads one alert.

use super::Reference;
use crate::{AlertClient, Error, pb};

/// Names an alert. Text converts to an id, and a [`Reference`] to a reference.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum AlertName {
    /// The store's id.
    Id(String),
    /// The owner's own reference. It fails unless exactly one visible alert has it, and has not ended.
    Reference(Reference),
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
        self.record(match alert.into() {
            AlertName::Id(id) => pb::GetRequest::new(id),
            AlertName::Reference(reference) => pb::GetRequest::by_reference(reference.as_str()),
        })
        .await
    }

    pub(super) async fn record(&self, request: pb::GetRequest) -> Result<pb::AlertRecord, Error> {
        let response = self.with_read_level(pb::ReadLevel::Linearizable).get(request).await?;
        response.record.ok_or_else(|| Error::protocol("the response has no record"))
    }
}

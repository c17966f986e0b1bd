//! A candidate that outlives its search result.

use std::{fmt, str::FromStr, time::SystemTime};

use data_encoding::BASE64URL_NOPAD;
use prost::Message;

use super::Outcome;
use crate::{AlertClient, Error, codes, pb};

/// All that a hit report needs of a [`Candidate`](super::Candidate). Keep it as text, with `to_string` and `parse`,
/// for a later request or another process.
///
/// **The text has the traveller's name and documents**, and is neither encrypted nor signed. Keep it on the server.
#[derive(Clone, PartialEq)]
pub struct SavedCandidate(pub(super) Box<Saved>);

/// Programs store its encoding, so a tag never changes its meaning.
#[derive(Clone, PartialEq, Message)]
pub(super) struct Saved {
    /// The officer, purpose and case of the search.
    #[prost(message, required, tag = "1")]
    pub context: pb::CallContext,
    /// The alert, its version, the search, its receipt and the traveller.
    #[prost(message, required, tag = "2")]
    pub hit: pb::Hit,
    /// The key of the query in its batch.
    #[prost(string, tag = "3")]
    pub query_key: String,
    /// It comes last, so a truncated text lacks it.
    #[prost(message, optional, tag = "4")]
    pub searched_at: Option<prost_types::Timestamp>,
}

impl SavedCandidate {
    /// The alert's id.
    pub fn alert_id(&self) -> &str {
        &self.0.hit.alert_id
    }

    pub(super) async fn record_with(&self, client: &AlertClient) -> Result<pb::AlertRecord, Error> {
        let context = Some(self.0.context.clone());
        client.record(pb::GetRequest { context, ..pb::GetRequest::new(self.alert_id()) }).await
    }

    pub(super) async fn report_with(&self, client: &AlertClient, outcome: Outcome) -> Result<pb::Hit, Error> {
        let Saved { context, hit: found, query_key, searched_at } = (*self.0).clone();
        let at = searched_at.and_then(|at| at.try_into().ok()).unwrap_or_else(SystemTime::now);
        let pb::Hit { alert_id, version_seen, search_id, receipt, traveller, .. } = found;
        let hit = pb::Hit { alert_id, version_seen, search_id, receipt, ..outcome.into_hit(at, traveller) };
        let request = pb::ReportHitRequest { context: Some(context), hit: Some(hit.clone()) };
        // The hit is stored even if the caller has just lost the right to read it.
        Ok(client.report_once(request, Some(&query_key)).await?.hit.unwrap_or(hit))
    }

    /// The audit log must name the officer who acts now.
    fn for_officer_of(&self, client: &AlertClient) -> Self {
        let mut saved = self.clone();
        if !client.defaults().officer_ref.is_empty() {
            saved.0.context.officer_ref.clear();
        }
        saved
    }
}

impl fmt::Display for SavedCandidate {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&BASE64URL_NOPAD.encode(&self.0.encode_to_vec()))
    }
}

/// It has no personal data.
impl fmt::Debug for SavedCandidate {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("SavedCandidate").field("alert_id", &self.alert_id()).finish()
    }
}

impl FromStr for SavedCandidate {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self, Error> {
        let saved = BASE64URL_NOPAD.decode(text.trim().as_bytes()).ok().and_then(|it| Saved::decode(&it[..]).ok());
        let saved = saved.filter(|it| it.searched_at.is_some()).map(|it| Self(it.into()));
        saved.ok_or_else(|| Error::local(codes::REQUEST, "this text is not a saved candidate, or it is truncated"))
    }
}

/// # Typed API: saved candidates
///
/// These calls state the purpose and case of the search, and this handle's officer if it has one.
impl AlertClient {
    /// As [`Candidate::record`](super::Candidate::record).
    ///
    /// # Errors
    /// As there.
    pub async fn record_of(&self, candidate: &SavedCandidate) -> Result<pb::AlertRecord, Error> {
        candidate.for_officer_of(self).record_with(self).await
    }

    /// As [`Candidate::report`](super::Candidate::report).
    ///
    /// # Errors
    /// As there.
    pub async fn report(&self, candidate: &SavedCandidate, outcome: Outcome) -> Result<pb::Hit, Error> {
        candidate.for_officer_of(self).report_with(self, outcome).await
    }
}

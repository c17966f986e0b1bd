//! Search results.

use std::{fmt, ops::Deref, time::SystemTime};

use alert_proto::Findings;
use futures::stream;

use super::{Outcome, SavedCandidate, saved::Saved};
use crate::{AlertClient, BatchAnswer, BatchOptions, Error, call::fill_context, pb, present};

/// The result of a search in one word. Refer everything but [`Clear`](Self::Clear) to an officer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
#[must_use]
pub enum Verdict {
    /// Everything was searched, nothing was found, and nobody was left out.
    Clear,
    /// Everything was searched, and there are candidates.
    Candidates,
    /// There is no candidate, but likely namesakes were left out. One of them may be the subject.
    PersonsLeftOut,
    /// A source or a part of the query was not searched. There may be candidates too.
    NotFullySearched,
    /// As [`Clear`](Self::Clear), but in the data of [`SearchResult::as_of`]. Only a handle from
    /// [`AlertClient::accepting_age`] gets it, and its caller may treat it as clear.
    ClearAsOf,
}

/// The result of one query. `Display` formats it for an officer.
#[derive(Clone)]
#[must_use = "read its verdict"]
pub struct SearchResult {
    client: AlertClient,
    context: pb::CallContext,
    /// The person of the query.
    traveller: Option<pb::Traveller>,
    found: BatchAnswer,
    findings: Findings,
    at: SystemTime,
}

/// # Typed API: searches
impl AlertClient {
    /// Searches for one [`Query`](pb::Query). Pass a [`SearchRequest`](pb::SearchRequest) for further options.
    ///
    /// # Errors
    /// Nothing was searched: the query was rejected, or no node responded.
    pub async fn check(&self, query: impl Into<pb::SearchRequest>) -> Result<SearchResult, Error> {
        let mut request = query.into();
        fill_context(&mut request.context, self.defaults(), self.routing().random());
        let (context, traveller) = (request.context.clone(), request.query.as_ref().and_then(pb::Query::traveller));
        let pb::SearchResponse { answer, sources, warnings, .. } = self.search(request).await?;
        let found = pb::KeyedAnswer { sources, warnings, ..Default::default() };
        Ok(SearchResult::new(self, context, traveller, BatchAnswer { answer: found, context: answer.map(Into::into) }))
    }

    /// Searches for many queries in one batch, and returns their results in the same order. A rejected query is
    /// [`Verdict::NotFullySearched`], and so is each query that was left when the stream failed.
    ///
    /// # Errors
    /// The [batch](Self::search_batch) failed before its first result.
    pub async fn check_all(&self, queries: impl IntoIterator<Item = pb::Query>) -> Result<Vec<SearchResult>, Error> {
        let mut context = None;
        fill_context(&mut context, self.defaults(), self.routing().random());
        let keyed = |(index, query): (usize, _)| pb::KeyedQuery { key: index.to_string(), query: Some(query) };
        let queries = Vec::from_iter(queries.into_iter().enumerate().map(keyed));
        let traveller =
            |it: &pb::KeyedQuery| Some(pb::Traveller { position: it.key.clone(), ..it.query.as_ref()?.traveller()? });
        let mut travellers = Vec::from_iter(queries.iter().map(traveller));
        let options = BatchOptions { context: context.clone(), ..Default::default() };
        let (mut results, mut failure) = (vec![None; queries.len()], Error::protocol("the batch ended early"));
        let mut answers = self.search_batch(options, stream::iter(queries));
        while let Some(found) = answers.next().await {
            match found {
                Ok(found) => {
                    let slot = found.answer.key.parse().ok().and_then(|index: usize| results.get_mut(index));
                    *slot.ok_or_else(|| Error::protocol("a result has an unknown key"))? = Some(found);
                }
                Err(error) if results.iter().all(Option::is_none) => return Err(error),
                Err(error) => {
                    failure = error;
                    break;
                }
            }
        }
        let result = |(index, found): (usize, Option<_>)| {
            let found = found.unwrap_or_else(|| not_searched(index, &failure));
            SearchResult::new(self, context.clone(), travellers[index].take(), found)
        };
        Ok(results.into_iter().enumerate().map(result).collect())
    }
}

fn not_searched(index: usize, failure: &Error) -> BatchAnswer {
    let error = pb::ErrorDetail {
        code: failure.code.clone(),
        message: failure.message.clone(),
        retryable: failure.retryable,
        retry_after: failure.retry_after.and_then(|after| after.try_into().ok()),
        ..Default::default()
    };
    BatchAnswer {
        answer: pb::KeyedAnswer { key: index.to_string(), error: Some(error), ..Default::default() },
        context: None,
    }
}

impl SearchResult {
    fn new(
        client: &AlertClient,
        context: Option<pb::CallContext>,
        traveller: Option<pb::Traveller>,
        found: BatchAnswer,
    ) -> Self {
        let findings = Findings::of_batch(&found.answer, found.context.as_deref());
        Self {
            client: client.clone(),
            context: context.unwrap_or_default(),
            traveller,
            found,
            findings,
            at: SystemTime::now(),
        }
    }

    /// The search's id in the audit log. The results of one batch share it.
    pub fn id(&self) -> &str {
        &self.context.search_id
    }

    /// The verdict.
    pub fn verdict(&self) -> Verdict {
        match self.findings.verdict() {
            "NO_HIT" => Verdict::Clear,
            "NO_HIT_AS_OF" => Verdict::ClearAsOf,
            "CANDIDATES" => Verdict::Candidates,
            "PERSONS_LEFT_OUT" => Verdict::PersonsLeftOut,
            _ => Verdict::NotFullySearched,
        }
    }

    /// The time of the data, if it was not fresh. Later changes are missing, whatever the verdict.
    pub fn as_of(&self) -> Option<SystemTime> {
        self.findings.as_of?.try_into().ok()
    }

    /// Why the search was incomplete; empty if it was complete.
    pub fn reasons(&self) -> &[String] {
        &self.findings.reasons
    }

    /// The number of likely namesakes that were left out, whatever the verdict.
    pub fn persons_left_out(&self) -> u64 {
        self.findings.coincidences
    }

    /// True if persons were left out, unless the store found that many persons match as well as they do.
    pub fn needs_second_look(&self) -> bool {
        let is_weighed = self.found.answer.warnings.iter().any(|it| it.code == Findings::CHANCE_NAMESAKES);
        self.persons_left_out() > 0 && !is_weighed
    }

    /// The candidates of all sources, the strong ones first.
    pub fn candidates(&self) -> Vec<Candidate<'_>> {
        let all = present::strong_first(&self.found.answer.sources);
        all.into_iter().map(|(_, found)| Candidate { result: self, found }).collect()
    }

    /// The node's messages, with the warnings and the result of each source.
    pub fn raw(&self) -> &BatchAnswer {
        &self.found
    }
}

impl fmt::Display for SearchResult {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&present::result(&self.found))
    }
}

/// It has no personal data.
impl fmt::Debug for SearchResult {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("SearchResult").field("id", &self.id()).field("verdict", &self.verdict()).finish()
    }
}

/// An alert that may be about the subject. It has the fields and the [`grade`](pb::Candidate::grade) of its message.
#[derive(Debug, Clone, Copy)]
pub struct Candidate<'a> {
    result: &'a SearchResult,
    found: &'a pb::Candidate,
}

impl Deref for Candidate<'_> {
    type Target = pb::Candidate;

    fn deref(&self) -> &pb::Candidate {
        self.found
    }
}

impl Candidate<'_> {
    /// Fetches the current record, to confirm the identity before acting.
    ///
    /// # Errors
    /// `NOT_FOUND` without [gaps](Error::has_gaps) if the alert has ended since the search.
    pub async fn record(self) -> Result<pb::AlertRecord, Error> {
        self.save().record_with(&self.result.client).await
    }

    /// Reports the outcome to the alert's owner. After an error or a timeout, call it again with the same outcome
    /// within 50 minutes: the hit is stored once, unless another outcome was reported in between.
    ///
    /// The hit's traveller has the query's name, date of birth and document, and in a batch its index as the position.
    /// [`Outcome::with_traveller`] replaces it.
    ///
    /// # Errors
    /// The report was rejected, or no node responded.
    pub async fn report(self, outcome: Outcome) -> Result<pb::Hit, Error> {
        self.save().report_with(&self.result.client, outcome).await
    }

    /// An owned form, to [report](AlertClient::report) the hit in a later request or another process.
    pub fn save(self) -> SavedCandidate {
        let SearchResult { context, found, at, traveller, .. } = self.result;
        let hit = pb::Hit {
            alert_id: self.alert_id.clone(),
            version_seen: self.version,
            search_id: self.result.id().into(),
            receipt: found.context.as_ref().map(|it| it.receipt.clone()).unwrap_or_default(),
            traveller: traveller.clone(),
            ..Default::default()
        };
        let context = pb::CallContext { search_id: String::new(), request_id: None, ..context.clone() };
        let query_key = found.answer.key.clone();
        SavedCandidate(Saved { context, hit, query_key, searched_at: Some((*at).into()) }.into())
    }
}

//! Screens passenger and crew lists: one verdict for each traveller, from searches by name and by every document.
//!
//! ```no_run
//! use alert_client::{AlertClient, BatchOptions, screening};
//! # async fn example(client: AlertClient) -> Result<(), Box<dyn std::error::Error>> {
//! let mut reader = screening::reader();
//! reader.read("flight.edi", std::fs::File::open("flight.edi")?);
//! let result = client.screen(BatchOptions::default(), reader.finish()).await?;
//! for found in &result.travellers {
//!     println!("{}: {}", found.traveller.name(), found.outcome().name());
//! }
//! println!("clear: {}", result.outcome() == screening::Outcome::NoHit);
//! # Ok(())
//! # }
//! ```

use std::cmp::Reverse;

use alert_base::time::civil_date;
pub use alert_formats::manifest::{Document, Manifest, Reader, Role, Traveller};
use futures::{StreamExt, stream};

use crate::{AlertClient, BatchAnswer, BatchOptions, Error, pb, present};

/// A reader for PAXLST, General Aviation Reports, tables and MRZ lines, as of today.
pub fn reader() -> Reader {
    Reader::new(civil_date(jiff::Timestamp::now().as_millisecond().try_into().unwrap_or_default()))
}

/// The verdict on a traveller or on all lists, most urgent first. Only [`Outcome::NoHit`] means clear.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Outcome {
    /// There are candidates. An officer must confirm the identity.
    Candidates,
    /// Something could not be read or searched, so the absence of a candidate proves nothing.
    NotFullySearched,
    /// Likely namesakes were suppressed. One of them may be the person sought.
    PersonsLeftOut,
    /// Fully searched, without a candidate.
    NoHit,
}

impl Outcome {
    /// Its name for programs, as in the JSON of `alertctl search`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Candidates => "CANDIDATES",
            Self::NotFullySearched => "NOT_FULLY_SEARCHED",
            Self::PersonsLeftOut => "PERSONS_LEFT_OUT",
            Self::NoHit => "NO_HIT",
        }
    }
}

/// The result for one traveller.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Screened {
    /// The index of its list in [`Screening::lists`].
    pub list: usize,
    /// Its position in that list, counted from 1.
    pub number: usize,
    /// As read from the list.
    pub traveller: Traveller,
    /// Each alert once, with its best match; the best first.
    pub candidates: Vec<pb::Candidate>,
    /// The number of likely namesakes that were suppressed.
    pub coincidences: u64,
    /// Why the search was incomplete; empty if it was complete.
    pub reasons: Vec<String>,
    /// Warnings about the traveller's data.
    pub warnings: Vec<String>,
}

impl Screened {
    /// The verdict. A traveller with candidates may have [`Screened::reasons`] too.
    pub fn outcome(&self) -> Outcome {
        match (self.candidates.is_empty(), self.reasons.is_empty(), self.coincidences) {
            (false, ..) => Outcome::Candidates,
            (true, false, _) => Outcome::NotFullySearched,
            (true, true, 0) => Outcome::NoHit,
            (true, true, _) => Outcome::PersonsLeftOut,
        }
    }

    fn add(&mut self, found: BatchAnswer) {
        let (verdict, answer) = (present::Verdict::from(&found), found.answer);
        self.coincidences = self.coincidences.max(verdict.coincidences());
        let mut reasons = match verdict {
            present::Verdict::NotFullySearched { reasons, .. } => reasons,
            _ => Vec::new(),
        };
        reasons.retain(|reason| !self.reasons.contains(reason));
        self.reasons.extend(reasons);
        self.warnings.extend(answer.warnings.iter().map(present::fault));
        self.candidates.extend(answer.sources.into_iter().flat_map(|source| source.candidates));
        self.candidates.sort_by(|a, b| a.alert_id.cmp(&b.alert_id).then(b.score.cmp(&a.score)));
        self.candidates.dedup_by(|other, best| other.alert_id == best.alert_id);
        self.candidates.sort_by_key(|candidate| Reverse(candidate.score));
    }
}

/// The result for all lists.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Screening {
    /// The lists with their problems. Their travellers have moved to [`Screening::travellers`].
    pub lists: Vec<Manifest>,
    /// Every traveller, ordered by [`Outcome`], then by best score, then as listed.
    pub travellers: Vec<Screened>,
}

impl Screening {
    /// True if every list is whole, and every traveller was fully searched.
    pub fn is_complete(&self) -> bool {
        !self.lists.is_empty()
            && self.lists.iter().all(|list| list.problems.is_empty())
            && self.travellers.iter().all(|traveller| traveller.reasons.is_empty())
    }

    /// The most urgent verdict. It is never [`Outcome::NoHit`] unless the screening is complete.
    pub fn outcome(&self) -> Outcome {
        let lists = if self.is_complete() { Outcome::NoHit } else { Outcome::NotFullySearched };
        self.travellers.iter().map(Screened::outcome).fold(lists, Outcome::min)
    }
}

/// The searches for one traveller. Sub-queries are independent, so a name shares a query with a document.
fn queries(traveller: &Traveller) -> Vec<pb::Query> {
    let names: Vec<String> =
        traveller.given.iter().chain([&traveller.surname]).filter(|it| !it.is_empty()).cloned().collect();
    let person = |birth_date| pb::PersonQuery {
        names: names.clone(),
        birth_date,
        gender: traveller.gender.map(|gender| pb::Code::new("gender", gender)),
        nationalities: traveller.nationalities.iter().copied().map(pb::Party::new).collect(),
        ..Default::default()
    };
    let other_date = traveller.birth_date.zip(traveller.other_birth_year);
    let other_date = other_date.map(|(date, year)| Some(pb::PartialDate { year: Some(year), ..date }));
    // A zone searches its holder too, with the date of birth.
    let has_name = !names.is_empty() && (traveller.mrz.is_empty() || traveller.birth_date.is_some());
    let mut persons = [traveller.birth_date].into_iter().chain(other_date).filter(|_| has_name).map(person);
    // Lists and alerts often disagree about a document's type, so any type matches.
    let mut documents = traveller.documents.iter().map(|document| pb::DocumentQuery {
        number: document.number.clone(),
        issuing_country: document.country.map(pb::Party::new),
        r#type: None,
    });
    let pairs = std::iter::repeat_with(|| pb::Query {
        person: persons.next(),
        document: documents.next(),
        ..Default::default()
    });
    let mut queries: Vec<_> = pairs.take_while(|query| query.person.is_some() || query.document.is_some()).collect();
    // The number of an identity card is often its holder's national number.
    for card in traveller.documents.iter().filter(|document| document.kind == Some("identity-card")) {
        let person = pb::PersonQuery { national_number: card.number.clone(), ..Default::default() };
        queries.push(pb::Query { person: Some(person), ..Default::default() });
    }
    queries.extend((!traveller.mrz.is_empty()).then(|| pb::Query::mrz(&traveller.mrz)));
    queries
}

impl AlertClient {
    /// Searches for every traveller of `lists` in one batch.
    ///
    /// # Errors
    /// The batch was rejected or no node responded. Nobody is then clear.
    pub async fn screen(&self, options: BatchOptions, mut lists: Vec<Manifest>) -> Result<Screening, Error> {
        let (mut travellers, mut batch, mut unanswered) = (Vec::new(), Vec::new(), Vec::new());
        for (list, manifest) in lists.iter_mut().enumerate() {
            for (number, traveller) in (1..).zip(std::mem::take(&mut manifest.travellers)) {
                let queries = queries(&traveller);
                let (mut reasons, warnings) = (traveller.problems.clone(), traveller.warnings.clone());
                if queries.is_empty() && reasons.is_empty() {
                    reasons.push("it has neither a name nor a document".to_owned());
                }
                for query in queries {
                    batch.push(pb::KeyedQuery { key: batch.len().to_string(), query: Some(query) });
                    unanswered.push(Some(travellers.len()));
                }
                travellers.push(Screened { list, number, traveller, reasons, warnings, ..Screened::default() });
            }
        }
        if !batch.is_empty() {
            let mut answers = self.search_batch(options, stream::iter(batch));
            while let Some(answer) = StreamExt::next(&mut answers).await.transpose()? {
                let asked = answer.answer.key.parse().ok().and_then(|key: usize| unanswered.get_mut(key)?.take());
                if let Some(index) = asked {
                    travellers[index].add(answer);
                }
            }
        }
        for index in unanswered.into_iter().flatten() {
            travellers[index].reasons.push("a search got no response".to_owned());
        }
        travellers.sort_by_key(|found| (found.outcome(), Reverse(found.candidates.first().map(|best| best.score))));
        Ok(Screening { lists, travellers })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_centuries_and_every_document_are_searched() {
        let document = |kind, number: &str| Document { kind: Some(kind), number: number.into(), country: None };
        let child = Traveller {
            surname: "THAWZELIN".into(),
            birth_date: Some(pb::PartialDate::ymd(2024, 5, 11)),
            other_birth_year: Some(1924),
            documents: vec![document("passport", "P1"), document("visa", "V2"), document("identity-card", "I3")],
            ..Traveller::default()
        };
        let queries = queries(&child);
        let persons = || queries.iter().filter_map(|query| query.person.as_ref());
        assert_eq!(Vec::from_iter(persons().filter_map(|person| person.birth_date?.year)), [2024, 1924]);
        assert_eq!(persons().next_back().unwrap().national_number, "I3");
        let numbers = queries.iter().filter_map(|query| Some(query.document.as_ref()?.number.as_str()));
        assert_eq!(Vec::from_iter(numbers), ["P1", "V2", "I3"]);
    }

    #[test]
    fn a_list_with_a_problem_is_never_clear() {
        let mut result = Screening { lists: vec![Manifest::default()], travellers: vec![Screened::default()] };
        assert_eq!(result.outcome(), Outcome::NoHit);
        result.lists[0].problems.push("part 2 is missing".into());
        assert_eq!(result.outcome(), Outcome::NotFullySearched);
        assert_eq!(Screening::default().outcome(), Outcome::NotFullySearched);
    }
}

//! Screens passenger and crew lists: one verdict for each traveller, from searches by name and by every document.
//! [`AlertClient::watch_lists`] also reports each later change of a verdict.
//!
//! ```no_run
//! use alert_client::{AlertClient, BatchOptions, screening};
//! # async fn example(client: AlertClient) -> Result<(), Box<dyn std::error::Error>> {
//! let mut reader = screening::reader();
//! reader.read("flight.edi", std::fs::File::open("flight.edi")?);
//! let result = client.screen_lists(BatchOptions::default(), reader.into_lists(), screening::Namesakes::Count).await?;
//! for found in &result.travellers {
//!     println!("{}: {}", found.traveller.name(), found.outcome().name());
//! }
//! println!("clear: {}", result.outcome() == screening::Outcome::NoHit);
//! # Ok(())
//! # }
//! ```

mod guesses;
mod plan;
mod queries;
mod watch;
mod watched;

use std::collections::BTreeSet;

use alert_base::{spelling::fold, time::civil_date};
pub use alert_formats::{
    Encoding, Layout,
    manifest::{Columns, Document, Extras, List, Manifest, Reader, Role, Traveller},
};
use alert_proto::{Findings, OlderData};
use futures::{StreamExt, stream};

use self::{guesses::FOUND_IN_TEXT, plan::Plan};
pub use self::{
    watch::{News, Watch},
    watched::Update,
};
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

/// What to do with likely namesakes: partial matches on a common name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Namesakes {
    /// Leave them out, and report their number.
    Count,
    /// Return them as candidates.
    Show,
}

/// What a candidate matched on: "document", "registration", "name and date", "name and similar date" or "name alone".
pub fn matched_on(candidate: &pb::Candidate) -> &'static str {
    let Some(why) = &candidate.explanation else { return "not stated" };
    let is_transport = candidate
        .object_class
        .as_ref()
        .is_some_and(|it| matches!(&*it.value, "aircraft" | "boat" | "vehicle" | "number-plate"));
    match &*why.date {
        _ if !why.number_kind.is_empty() && is_transport => "registration",
        _ if !why.number_kind.is_empty() => "document",
        "exact" => "name and date",
        "day-month-swapped" | "digit" | "year" | "year-near" => "name and similar date",
        _ => "name alone",
    }
}

/// The flight and its departure, or else the names of the list's files.
pub fn title(list: &Manifest) -> String {
    let flight = format!("{} {}", list.flight, list.departs);
    if list.flight.is_empty() { list.files.join(", ") } else { flight.trim().to_owned() }
}

/// The result for one traveller.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Screened {
    /// The index of its list in [`Screening::lists`].
    pub list: usize,
    /// Its position in that list, counted from 1. See [`Screened::is_craft`] for 0.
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
    /// The ids of those of its own candidates that a [guess](Self::guesses) has matched too.
    pub also_guessed: Vec<String>,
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

    /// True for a result of the whole list: its aircraft or ship, or [text](Self::guesses) around the table. It is
    /// reported only if it matches. Its name is the surname.
    pub fn is_craft(&self) -> bool {
        self.number == 0
    }

    /// Those of [`Screened::warnings`] that name a match in free text or an unrecognised column. Such a candidate may be
    /// another person than the traveller.
    pub fn guesses(&self) -> impl Iterator<Item = &str> {
        self.warnings.iter().map(String::as_str).filter(|it| it.starts_with(FOUND_IN_TEXT))
    }

    /// Those of [`Screened::warnings`] that name a source or sub-query that was not asked.
    pub fn not_asked(&self) -> impl Iterator<Item = &str> {
        self.warnings.iter().map(String::as_str).filter(|it| it.starts_with(present::NOT_ASKED))
    }

    /// The one of [`Screened::warnings`] that gives the time of the data, if that was not fresh. See
    /// [`AlertClient::accepting_age`].
    pub fn older_data(&self) -> Option<&str> {
        oldest(&self.warnings)
    }

    /// True if persons were left out, unless the store found that many persons match as well as they do.
    pub fn needs_second_look(&self) -> bool {
        self.coincidences > 0 && !self.warnings.iter().any(|it| is_chance(it))
    }

    /// The traveller for a hit report, as `Hit.traveller`. `lists` are the [`Screening::lists`].
    pub fn for_report(&self, lists: &[Manifest]) -> pb::Traveller {
        let mut list = lists.get(self.list).map(title).unwrap_or_default();
        // One file may hold the lists of passengers and crew, and both count from 1.
        if lists.iter().filter(|it| title(it) == list).count() > 1 {
            list += &format!(" (list {})", self.list + 1);
        }
        pb::Traveller {
            list,
            position: if self.is_craft() { String::new() } else { self.number.to_string() },
            name: self.traveller.name(),
            birth_date: self.traveller.birth_date,
            documents: self.traveller.documents.iter().map(queries::of_document).collect(),
            mrz: self.traveller.mrz.clone(),
        }
    }

    /// Lists file some persons as legal entities, so an organisation with exactly the traveller's name stays.
    fn is_other_organisation(&self, candidate: &pb::Candidate) -> bool {
        let words = |name: &str| name.split_whitespace().map(fold).collect::<BTreeSet<_>>();
        candidate.subject_kind() == pb::SubjectKind::Organisation
            && candidate.explanation.as_ref().is_some_and(|why| why.number_kind.is_empty())
            && words(&candidate.title) != words(&self.traveller.name())
    }

    fn add(&mut self, found: BatchAnswer) {
        let older =
            OlderData::as_of(&found.answer.sources, found.context.as_deref()).map(|it| present::older_data(&it));
        let (verdict, answer) = (present::Verdict::from(&found), found.answer);
        let is_weighed = answer.warnings.iter().any(|it| it.code == Findings::CHANCE_NAMESAKES);
        let needs_second_look = self.needs_second_look() || verdict.coincidences() > 0 && !is_weighed;
        self.coincidences = self.coincidences.max(verdict.coincidences());
        let mut reasons = match verdict {
            present::Verdict::NotFullySearched { reasons, .. } => reasons,
            _ => Vec::new(),
        };
        reasons.retain(|reason| !self.reasons.contains(reason));
        self.reasons.extend(reasons);
        for warning in present::query_notes(&answer.warnings).chain(present::not_asked(&answer.warnings)).chain(older) {
            if !self.warnings.contains(&warning) {
                self.warnings.push(warning);
            }
        }
        // One query of the traveller is enough.
        self.warnings.retain(|it| !(needs_second_look && is_chance(it)));
        let candidates = answer.sources.into_iter().flat_map(|source| source.candidates);
        let candidates: Vec<_> = candidates.filter(|candidate| !self.is_other_organisation(candidate)).collect();
        self.add_candidates(candidates);
    }

    fn add_candidates(&mut self, candidates: Vec<pb::Candidate>) {
        self.candidates.extend(candidates);
        self.candidates.sort_by(|a, b| a.alert_id.cmp(&b.alert_id).then(a.rank().cmp(&b.rank())));
        self.candidates.dedup_by(|other, best| {
            let is_same = other.alert_id == best.alert_id;
            let by_number = |it: &pb::Candidate| it.explanation.as_ref().is_some_and(|it| !it.number_kind.is_empty());
            // Only the query with the cleared document has the clearance. It does not excuse a match by another one.
            if is_same {
                let clearance = best.clearance.take().or(other.clearance.take());
                best.clearance = clearance.filter(|_| !by_number(best) && !by_number(other));
            }
            is_same
        });
        self.candidates.sort_by_key(pb::Candidate::rank);
        self.candidates.shrink_to_fit();
    }
}

fn oldest(warnings: &[String]) -> Option<&str> {
    warnings.iter().map(String::as_str).filter(|it| it.starts_with(present::OLDER_DATA)).min()
}

fn is_chance(warning: &str) -> bool {
    warning.strip_suffix(')').is_some_and(|it| it.ends_with(Findings::CHANCE_NAMESAKES))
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

    /// The sources and sub-queries that were not asked, for any traveller.
    pub fn not_asked(&self) -> BTreeSet<&str> {
        self.travellers.iter().flat_map(Screened::not_asked).collect()
    }

    /// The earliest [`Screened::older_data`] of any search.
    pub fn older_data(&self) -> Option<&str> {
        self.travellers
            .iter()
            .map(|it| &it.warnings)
            .chain(self.lists.iter().map(|it| &it.warnings))
            .filter_map(|it| oldest(it))
            .min()
    }

    /// The most urgent verdict. It is never [`Outcome::NoHit`] unless the screening is complete.
    pub fn outcome(&self) -> Outcome {
        let lists = if self.is_complete() { Outcome::NoHit } else { Outcome::NotFullySearched };
        self.travellers.iter().map(Screened::outcome).fold(lists, Outcome::min)
    }
}

impl AlertClient {
    /// Searches for every traveller of `lists` in one batch, with their other names, vehicles and craft.
    ///
    /// # Errors
    /// The batch was rejected or no node responded. Nobody is then clear.
    pub async fn screen_lists(
        &self,
        mut options: BatchOptions,
        lists: Vec<List>,
        namesakes: Namesakes,
    ) -> Result<Screening, Error> {
        // All searches share one id.
        crate::call::fill_context(&mut options.context, self.defaults(), self.routing().random());
        let (mut plan, queries) = Plan::new(lists, namesakes);
        if !plan.is_answered() {
            let mut answers = self.search_batch(options.clone(), stream::iter(queries));
            while let Some(answer) = StreamExt::next(&mut answers).await.transpose()? {
                plan.add(answer);
            }
        }
        plan.search_guesses(self, &options).await;
        Ok(plan.finish())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_best_match_keeps_the_clearance_of_another() {
        let candidate = |score, clearance| pb::Candidate { score, clearance, ..Default::default() };
        let mut screened = Screened::default();
        screened.add_candidates(vec![candidate(80, Some(pb::Clearance::default())), candidate(90, None)]);
        assert_eq!(screened.candidates, [candidate(90, Some(pb::Clearance::default()))]);
    }

    #[test]
    fn travellers_of_two_lists_in_one_file_differ() {
        let lists = vec![Manifest { files: vec!["ship.xlsx".into()], ..Manifest::default() }; 2];
        let [crew, guest] = [0, 1].map(|list| Screened { list, number: 1, ..Screened::default() });
        assert_eq!(present::traveller(&crew.for_report(&lists[..1])), "no. 1 of ship.xlsx");
        assert_ne!(crew.for_report(&lists), guest.for_report(&lists));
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

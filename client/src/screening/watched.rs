//! One traveller under watch. The store compares the results of each query, and this module joins their differences.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use super::Screened;
use crate::{
    BatchAnswer,
    pb::{self, AnswerDifference},
};

/// A new result for one traveller.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct Update {
    /// The traveller, with all present candidates.
    pub screened: Screened,
    /// The candidates of this store that are new, gone or changed. Empty if something else has changed: a candidate
    /// matches better, or the candidates of a live source, the persons left out or the reasons differ.
    pub changes: Vec<pb::CandidateChange>,
    /// The receipt of the response, for a hit report.
    pub receipt: String,
}

pub(super) struct Watched {
    /// The traveller, with the results of its guesses and the problems of its data.
    unwatched: Screened,
    /// The latest result of each of its queries.
    results: Vec<BatchAnswer>,
}

fn find<'a>(screened: &'a Screened, alert_id: &str) -> Option<&'a pb::Candidate> {
    screened.candidates.iter().find(|it| it.alert_id == alert_id)
}

fn candidate_of<'a>(found: &'a BatchAnswer, alert_id: &str) -> Option<&'a pb::Candidate> {
    found.answer.sources.iter().flat_map(|it| &it.candidates).find(|it| it.alert_id == alert_id)
}

fn versions(results: &[BatchAnswer], alert_id: &str) -> impl Iterator<Item = u64> {
    results.iter().filter_map(move |it| candidate_of(it, alert_id)).map(|it| it.version)
}

/// The differences in an alert that the traveller had and still has, so it is neither new nor gone.
fn of_kept(mut of_queries: BTreeSet<i32>, has_new_version: bool) -> Vec<i32> {
    of_queries.remove(&AnswerDifference::NewCandidate.into());
    let has_left_a_query = of_queries.remove(&AnswerDifference::Gone.into());
    // If the alert has moved from one query to another, no query has compared its two versions.
    if has_left_a_query && has_new_version && of_queries.is_empty() {
        of_queries.insert(AnswerDifference::Unspecified.into());
    }
    Vec::from_iter(of_queries)
}

impl Watched {
    /// `screened` includes `results`.
    pub fn new(screened: Screened, results: Vec<BatchAnswer>) -> Self {
        let mut watched = Self { unwatched: screened, results };
        let (own, rest) = (watched.of_queries(), &mut watched.unwatched);
        rest.candidates.retain(|it| find(&own, &it.alert_id).is_none());
        rest.reasons.retain(|it| !own.reasons.contains(it));
        rest.warnings.retain(|it| !own.warnings.contains(it));
        rest.coincidences = rest.coincidences.saturating_sub(own.coincidences);
        watched
    }

    /// True if the latest search of each query was complete.
    pub fn is_complete(&self) -> bool {
        self.of_queries().reasons.is_empty()
    }

    /// The result of the watched queries alone.
    fn of_queries(&self) -> Screened {
        self.with_results(Screened { traveller: self.unwatched.traveller.clone(), ..Screened::default() })
    }

    fn with_results(&self, mut screened: Screened) -> Screened {
        self.results.iter().for_each(|found| screened.add(found.clone()));
        screened
    }

    /// Takes the traveller's results in one message. `None` if they change nothing for the traveller.
    pub fn update(
        &mut self,
        answers: Vec<pb::WatchedAnswer>,
        context: Option<&Arc<pb::AnswerContext>>,
    ) -> Option<Update> {
        let before = self.of_queries();
        let (earlier, mut newest) = (self.results.clone(), Vec::new());
        let mut differences = BTreeMap::<String, BTreeSet<i32>>::new();
        for pb::WatchedAnswer { result, changes, .. } in answers {
            let found = BatchAnswer { answer: result.unwrap_or_default(), context: context.cloned() };
            for change in changes {
                newest.extend(candidate_of(&found, &change.alert_id).cloned());
                differences.entry(change.alert_id).or_default().extend(change.differences);
            }
            if let Some(last) = self.results.iter_mut().find(|it| it.answer.key == found.answer.key) {
                *last = found;
            }
        }
        let after = self.of_queries();
        let change = |(alert_id, of_queries): (String, _)| {
            let differences = match (find(&before, &alert_id), find(&after, &alert_id)) {
                (None, None) => Vec::new(),
                (None, Some(_)) => vec![AnswerDifference::NewCandidate.into()],
                (Some(_), None) => vec![AnswerDifference::Gone.into()],
                (Some(_), Some(_)) => {
                    of_kept(of_queries, versions(&earlier, &alert_id).min() < versions(&self.results, &alert_id).min())
                }
            };
            (!differences.is_empty()).then_some(pb::CandidateChange { alert_id, differences })
        };
        let changes = Vec::from_iter(differences.into_iter().filter_map(change));
        let is_better = |it: &pb::Candidate| find(&before, &it.alert_id).is_none_or(|known| it.rank() < known.rank());
        let summary =
            |it: &Screened| (it.candidates.len(), it.coincidences, it.needs_second_look(), it.reasons.clone());
        if changes.is_empty() && summary(&before) == summary(&after) && !after.candidates.iter().any(is_better) {
            return None;
        }
        // From now on the watch follows that alert.
        self.unwatched.candidates.retain(|it| find(&after, &it.alert_id).is_none());
        let mut screened = self.with_results(self.unwatched.clone());
        for id in self.unwatched.also_guessed.iter().filter(|id| find(&after, id).is_none()) {
            screened
                .reasons
                .push(format!("its other text matched alert {id} too, and is not watched: screen it again"));
        }
        // The best match may come from a query whose new result is still on its way.
        for newer in newest {
            let is_older = |it: &&mut pb::Candidate| it.alert_id == newer.alert_id && it.version < newer.version;
            if let Some(shown) = screened.candidates.iter_mut().find(is_older) {
                *shown = newer;
            }
        }
        Some(Update { screened, changes, receipt: context.map(|it| it.receipt.clone()).unwrap_or_default() })
    }
}

#[cfg(test)]
mod tests {
    use AnswerDifference::{Gone, NewCandidate, OtherAction, Unspecified};

    use super::*;

    /// A result with at most one candidate, of this version and score.
    fn result(key: usize, candidate: Option<(u64, u32)>) -> pb::KeyedAnswer {
        let candidate = candidate.map(|(version, score)| pb::Candidate {
            alert_id: "a".into(),
            version,
            score,
            ..Default::default()
        });
        let (status, candidates) = (pb::SourceStatus::Complete.into(), Vec::from_iter(candidate));
        let sources = vec![pb::SourceAnswer { status, candidates, ..Default::default() }];
        pb::KeyedAnswer { key: key.to_string(), sources, ..Default::default() }
    }

    fn watched(first: [Option<(u64, u32)>; 2]) -> Watched {
        let results = [0, 1].map(|key| BatchAnswer { answer: result(key, first[key]), context: None });
        Watched::new(Screened::default(), results.into())
    }

    /// The differences that the traveller gets, and the version that it is shown.
    fn told(
        watched: &mut Watched,
        key: usize,
        now: Option<(u64, u32)>,
        of_query: AnswerDifference,
    ) -> Option<(Vec<AnswerDifference>, u64)> {
        let changes = vec![pb::CandidateChange { alert_id: "a".into(), differences: vec![of_query.into()] }];
        let answer = pb::WatchedAnswer { result: Some(result(key, now)), changes, is_first: false };
        let Update { screened, changes, .. } = watched.update(vec![answer], None)?;
        let version = screened.candidates.first().map_or(0, |it| it.version);
        Some((changes.iter().flat_map(|it| it.differences()).collect(), version))
    }

    #[test]
    fn a_candidate_is_new_with_its_first_query_and_gone_with_its_last() {
        let traveller = &mut watched([None, None]);
        assert_eq!(told(traveller, 0, Some((1, 99)), NewCandidate), Some((vec![NewCandidate], 1)));
        assert_eq!(told(traveller, 1, Some((1, 80)), NewCandidate), None);
        assert_eq!(told(traveller, 0, None, Gone), None);
        assert_eq!(told(traveller, 1, None, Gone), Some((vec![Gone], 0)));
    }

    #[test]
    fn a_change_shows_the_new_version_before_every_query_has_it() {
        let traveller = &mut watched([Some((1, 99)), Some((1, 80))]);
        assert_eq!(told(traveller, 1, Some((2, 80)), OtherAction), Some((vec![OtherAction], 2)));
    }

    #[test]
    fn an_alert_that_moves_to_another_query_must_be_read_again() {
        for (score, first) in [(70, None), (99, Some((Vec::new(), 2)))] {
            let traveller = &mut watched([Some((1, 80)), None]);
            assert_eq!(told(traveller, 1, Some((2, score)), NewCandidate), first);
            assert_eq!(told(traveller, 0, None, Gone), Some((vec![Unspecified], 2)));
        }
    }

    #[test]
    fn a_traveller_is_not_cleared_of_an_alert_that_a_guess_matched_too() {
        let screened = Screened { also_guessed: vec!["a".into()], ..Screened::default() };
        let first = BatchAnswer { answer: result(0, Some((1, 90))), context: None };
        let gone = pb::WatchedAnswer { result: Some(result(0, None)), ..Default::default() };
        let update = Watched::new(screened, vec![first]).update(vec![gone], None).unwrap();
        assert_eq!(update.screened.outcome(), super::super::Outcome::NotFullySearched);
    }

    #[test]
    fn a_match_by_number_removes_the_clearance_of_another_document() {
        let by_name = pb::Candidate { clearance: Some(Default::default()), ..Default::default() };
        let explanation = Some(pb::Explanation { number_kind: "document".into(), ..Default::default() });
        let by_number = pb::Candidate { explanation, ..Default::default() };
        for (other, is_cleared) in [(by_number, false), (pb::Candidate::default(), true)] {
            for candidates in [vec![by_name.clone(), other.clone()], vec![other, by_name.clone()]] {
                let mut screened = Screened::default();
                screened.add_candidates(candidates);
                assert_eq!(screened.candidates[0].clearance.is_some(), is_cleared);
            }
        }
    }

    #[test]
    fn the_candidate_of_a_guess_stays_and_an_incomplete_result_is_told() {
        let guessed = pb::Candidate { alert_id: "guessed".into(), ..Default::default() };
        let screened = Screened { candidates: vec![guessed.clone()], ..Screened::default() };
        let mut traveller = Watched::new(screened, vec![BatchAnswer { answer: result(0, None), context: None }]);
        assert!(traveller.is_complete());
        let failed = pb::KeyedAnswer { error: Some(Default::default()), ..result(0, None) };
        let update = traveller.update(vec![pb::WatchedAnswer { result: Some(failed), ..Default::default() }], None);
        let screened = update.unwrap().screened;
        assert_eq!((screened.candidates, screened.reasons.len(), traveller.is_complete()), (vec![guessed], 1, false));
    }
}

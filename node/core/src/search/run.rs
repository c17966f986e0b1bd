//! Runs every sub-query of a search and merges the results into one ranked list.

use std::{cmp::Reverse, sync::Arc};

use alert_proto::Grade;
use foldhash::HashMap;

use super::{
    Normaliser, explain,
    index::key::Tail,
    leg::{self, person::Described},
    query::ParsedQuery,
    score::{
        person::Scorer,
        weight::{Ruling, SECOND_LOOK_BITS},
    },
    session::{Counters, LabelSource, Session, unreadable},
};
use crate::{
    alert::{AlertId, Moment, RuleSet, StoredAlert, Viewer, sections},
    limits::SEARCH_CANDIDATES_MAX,
    pb,
    state::{View, ViewError},
};

/// What one call asks for beside the profile.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct SearchLimits {
    /// Most candidates; 0 = the profile's.
    pub max_candidates: u32,
    /// An alert to leave out (a search for duplicates of itself).
    pub except: Option<AlertId>,
}

/// One alert that answers.
#[derive(Debug, Clone, PartialEq)]
pub struct Found {
    /// Its id.
    pub id: AlertId,
    /// 0 to 10000.
    pub score: u32,
    /// How unlikely a chance match is.
    pub grade: Grade,
    /// A number of the query is a number of the alert.
    pub by_number: bool,
    /// Why.
    pub explanation: pb::Explanation,
    /// Value of the list "identity-kind" of the identity that matched; empty for objects.
    pub identity_kind: String,
    /// The name or number that matched, as the alert has it.
    pub title: String,
    /// Where that is a generated name: the closest one that the source gave.
    pub source_title: Option<String>,
    /// The record.
    pub stored: Arc<StoredAlert>,
    tail: Tail,
}

/// The answer of one search, the same on every node at one revision.
#[derive(Debug, Clone, PartialEq)]
pub struct SearchAnswer {
    /// Strong first. Within a grade numbers first, then by score, those with a name that agrees, priority, newest, id.
    pub found: Vec<Found>,
    /// Persons that match but were suppressed: likely namesakes, and rare names with another date of birth.
    pub coincidences: u32,
    /// Those of them that are worth a second look, sorted.
    pub second_looks: Vec<AlertId>,
    /// Set when a limit cut the search short.
    pub truncation: Option<pb::Truncation>,
    /// What it cost.
    pub counters: Counters,
}

/// Runs every leg of `query` over `view` for `viewer`.
pub fn run(
    view: &dyn View,
    query: &ParsedQuery,
    viewer: &Viewer,
    labels: &dyn LabelSource,
    profile: &pb::SearchProfile,
    limits: SearchLimits,
) -> Result<SearchAnswer, ViewError> {
    Batch::new(view, query.normaliser, viewer, labels, profile)?.search(query, limits)
}

/// Searches of one caller on one state that share their work: the view with its cursors, the decisions about labels, and
/// the records read. Each is answered exactly as [`run()`] would.
pub struct Batch<'a> {
    session: Session<'a>,
    normaliser: Normaliser,
    left_out_bits: Option<i32>,
    /// `None` shows outranked alerts too.
    rules: Option<&'a RuleSet>,
}

impl<'a> Batch<'a> {
    /// For queries that were read by `normaliser`, the one of `profile`.
    pub fn new(
        view: &'a dyn View,
        normaliser: Normaliser,
        viewer: &'a Viewer,
        labels: &'a dyn LabelSource,
        profile: &'a pb::SearchProfile,
    ) -> Result<Self, ViewError> {
        Ok(Self {
            session: Session::new(view, normaliser, viewer, labels, profile)?,
            normaliser,
            left_out_bits: None,
            rules: None,
        })
    }

    /// Finds exactly the alerts that are in force at this moment, whether or not a command has applied their start or
    /// expiry. Among those found, priority chooses. A partner gets them all, because it may hide the higher one from
    /// its own officer.
    #[must_use]
    pub fn in_force(mut self, rules: &'a RuleSet, moment: Moment) -> Self {
        (self.rules, self.session.moment) = (self.session.viewer.agreement().is_none().then_some(rules), Some(moment));
        self
    }

    /// Runs every leg of `query`.
    pub fn search(&mut self, query: &ParsedQuery, limits: SearchLimits) -> Result<SearchAnswer, ViewError> {
        if query.normaliser != self.normaliser {
            return Err(ViewError(format!(
                "a query parsed by {:?} is in a batch for {:?}",
                query.normaliser, self.normaliser
            )));
        }
        let most = match limits.max_candidates {
            0 => self.session.profile.max_candidates,
            asked => asked.min(SEARCH_CANDIDATES_MAX),
        };
        self.session.begin(most);
        let mut answer;
        (answer, self.left_out_bits) = search(&mut self.session, query, limits, most as usize)?;
        if let Some(rules) = self.rules {
            answer.drop_outranked(rules, self.session.labels, self.normaliser)?;
        }
        Ok(answer)
    }

    /// The highest weight among the persons that the last search left out, less a cost for their differences.
    pub fn left_out_bits(&self) -> Option<i32> {
        self.left_out_bits
    }

    /// Whether one of those persons is worth a second look. `None` if nobody was left out.
    pub fn needs_second_look(&self) -> Option<bool> {
        self.left_out_bits.map(|bits| bits >= SECOND_LOOK_BITS)
    }
}

/// `most`: so many candidates are shown. Also returns [`Batch::left_out_bits`].
fn search(
    session: &mut Session<'_>,
    query: &ParsedQuery,
    limits: SearchLimits,
    most: usize,
) -> Result<(SearchAnswer, Option<i32>), ViewError> {
    let mut found: HashMap<AlertId, Box<Found>> = HashMap::default();
    numbers(session, query, limits, &mut found)?;
    let mut doubted = persons(session, query, limits, most, &mut found)?;
    doubted.retain(|id, _| !found.contains_key(id));
    let mut found: Vec<Box<Found>> = found.into_values().collect();
    // Of those with the number, whoever has the name too comes first.
    let is_nameless = |found: &Found| found.explanation.tokens.is_empty();
    found.sort_by_cached_key(|found| {
        (!found.by_number, found.grade, Reverse(found.score), is_nameless(found), found.tail.order())
    });
    if found.len() > most {
        session.cut(explain::LIMIT_CANDIDATES, most as u64);
        // Half of the places are for whom a name leads to: a number that stands in many alerts hides nobody.
        let by_number = found.partition_point(|found| found.by_number);
        let others = (found.len() - by_number).min(most / 2);
        found.drain(by_number.min(most - others)..by_number);
        found.truncate(most);
    }
    found.sort_by_key(|found| found.grade);
    let gap = query.gaps.iter().find(|gap| gap.is_certain || found.is_empty());
    let gap = gap.map(|gap| pb::Truncation {
        limit: explain::LIMIT_QUERY.into(),
        limit_value: 0,
        narrow_by: gap.advice.into(),
    });
    let truncation = session.limit.map(|(limit, limit_value)| pb::Truncation {
        limit: limit.into(),
        limit_value,
        narrow_by: query.narrow_by().into(),
    });
    let mut second_looks = Vec::from_iter(doubted.iter().filter(|it| *it.1 >= SECOND_LOOK_BITS).map(|it| *it.0));
    second_looks.sort_unstable();
    let answer = SearchAnswer {
        found: found.into_iter().map(|found| *found).collect(),
        coincidences: doubted.len() as u32,
        second_looks,
        truncation: gap.or(truncation),
        counters: session.counters,
    };
    Ok((answer, doubted.into_values().max()))
}

fn numbers(
    session: &mut Session<'_>,
    query: &ParsedQuery,
    limits: SearchLimits,
    found: &mut HashMap<AlertId, Box<Found>>,
) -> Result<(), ViewError> {
    // Numbers have equal shares, and persons half of all.
    let parts = query.numbers.len() * if query.persons.is_empty() { 1 } else { 2 };
    for (at, number) in query.numbers.iter().enumerate() {
        session.share = (at as u64 + 1, parts as u64);
        for tail in leg::number::gather(session, number)? {
            if limits.except == Some(tail.id) {
                continue;
            }
            let Some(record) = session.record(tail.id)? else { continue };
            if !session.may_score() {
                break;
            }
            let identities = record.section(sections::IDENTITIES).map_err(|error| unreadable(tail.id, error))?;
            let objects = record.section(sections::OBJECTS).map_err(|error| unreadable(tail.id, error))?;
            let Some(scored) = leg::number::score(number, &identities, &objects) else { continue };
            let answer = Found {
                id: tail.id,
                score: scored.score,
                grade: scored.grade(),
                by_number: true,
                explanation: scored.explanation,
                identity_kind: scored.identity_kind,
                title: scored.title,
                source_title: None,
                stored: record,
                tail,
            };
            match found.get_mut(&tail.id) {
                Some(present) if present.score >= answer.score => {}
                _ => {
                    found.insert(tail.id, Box::new(answer));
                }
            }
        }
    }
    Ok(())
}

/// Alerts that persons of the query may mean, into `found`. Returns those that were left out, with their weights.
fn persons(
    session: &mut Session<'_>,
    query: &ParsedQuery,
    limits: SearchLimits,
    most: usize,
    found: &mut HashMap<AlertId, Box<Found>>,
) -> Result<HashMap<AlertId, i32>, ViewError> {
    session.share = (1, 1);
    let mut doubted = HashMap::default();
    for person in &query.persons {
        let scorer = Scorer::new(person, session.profile);
        let mut shown = 0;
        for person in leg::person::search(session, &scorer)?.into_iter().filter(|it| limits.except != Some(it.tail.id))
        {
            let (tail, score) = (person.tail, person.found.score);
            let of_number = found.get(&tail.id).filter(|present| present.by_number).map(|present| present.grade);
            let by_number = of_number.is_some();
            let grade = match person.ruling {
                // A number and a name do not both match by chance.
                Ruling::Show(_) if by_number => Grade::Strong,
                Ruling::Count if let Some(grade) = of_number => grade,
                // One more than can be shown marks the response as truncated.
                Ruling::Show(_) if shown > most => continue,
                Ruling::Show(grade) => grade,
                Ruling::Count if !session.has_started(tail.id)? => continue,
                Ruling::Count => {
                    let bits = doubted.entry(tail.id).or_insert(person.bits);
                    *bits = person.bits.max(*bits);
                    continue;
                }
            };
            if !found.contains_key(&tail.id) && !session.may_score() {
                continue;
            }
            let Some(stored) = session.record(tail.id)? else { continue };
            shown += 1;
            let Described { explanation, identity_kind, title, source_title } = person.describe(&scorer);
            let mut new = Found {
                id: tail.id,
                score,
                grade,
                by_number,
                explanation,
                identity_kind,
                title,
                source_title,
                stored,
                tail,
            };
            if let Some(present) = found.remove(&tail.id) {
                let best = (score.max(present.score), grade.min(present.grade));
                if by_number {
                    new.explanation = both(new.explanation, present.explanation);
                } else if present.score >= score {
                    new = *present;
                }
                (new.score, new.grade) = best;
            }
            found.insert(tail.id, Box::new(new));
        }
    }
    Ok(doubted)
}

fn both(person: pb::Explanation, number: pb::Explanation) -> pb::Explanation {
    let mut notes = number.notes;
    for note in person.notes {
        if !notes.contains(&note) {
            notes.push(note);
        }
    }
    pb::Explanation {
        number_kind: number.number_kind,
        number_how: number.number_how,
        adjustments: number.adjustments.into_iter().chain(person.adjustments).collect(),
        notes,
        ..person
    }
}

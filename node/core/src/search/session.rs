//! The state of a running search: cursors, budgets and visibility. The searches in a batch share everything except the
//! budgets.

use std::{
    cell::RefCell,
    collections::BTreeMap,
    ops::{ControlFlow, RangeInclusive},
    rc::Rc,
    sync::Arc,
};

use foldhash::{HashMap, HashMapExt};

use super::{
    Normaliser, explain,
    index::{
        form::KnownNames,
        key::{self, Head, Tail},
        lexicon::{self, Word},
        signature,
    },
};
use crate::{
    alert::{AlertId, Label, LabelId, Partition, Sight, StoredAlert, Viewer},
    limits::{BATCH_NAMES_KEPT_MAX, BATCH_RECORDS_KEPT_MAX},
    pb,
    state::{Cursor, View, ViewError, family::Family},
};

/// The names of so many postings are judged in the time that one record takes.
const JUDGED_PER_SCORE: u64 = 8;

/// So many postings of each year of birth are read in a list that has everybody of the whole name, whatever the budget.
const OF_EACH_YEAR: u64 = 20;

/// What a list is to the query, which decides what reading it may cost.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ListKind {
    /// It follows from the query alone, and counts against the budget of seeks.
    Planned,
    /// The same, and everybody is in it who has the whole name. Where its postings are too many, the most urgent of each year of
    /// birth are read all the same: years come before priorities in keys, and a search without a date would keep the oldest.
    OfWholeName,
    /// Does not count against the budget of seeks. Typo lists depend on the store, hidden alerts included. The lists of
    /// distant spellings are few, and must not truncate a search.
    Neighbours,
}

/// Where labels come from. A node keeps them in memory; there are few.
pub trait LabelSource {
    /// The label with this number. A number in an index entry always has a label: its absence is an error.
    fn label(&self, id: LabelId) -> Result<Arc<Label>, ViewError>;
}

/// What a search cost.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Counters {
    /// Lists sought.
    pub seeks: u64,
    /// Postings of visible alerts looked at.
    pub postings: u64,
    /// Records read and scored.
    pub scored: u64,
    /// Postings whose names were judged; names that came before in the search do not count.
    pub judged: u64,
    /// Spellings tried beside the query's own.
    pub expansions: u64,
}

/// Searches under way, one after the other, of one caller on one state.
pub struct Session<'a> {
    view: &'a dyn View,
    viewer: &'a Viewer,
    labels: &'a dyn LabelSource,
    /// Weights and budgets.
    pub profile: &'a pb::SearchProfile,
    cursors: BTreeMap<Family, Box<dyn Cursor + 'a>>,
    /// By label: they are numbered one after the other. `None` = not decided yet.
    sights: Vec<Option<Sight>>,
    records: HashMap<AlertId, Option<Arc<StoredAlert>>>,
    /// Names and words that were met, in postings and in records.
    pub names: Rc<RefCell<KnownNames>>,
    /// In how many visible alerts a word stands.
    words: HashMap<Word, u64>,
    /// The years of a list that were read last, if they were read to their end.
    read: Option<Read>,
    /// So many records may be scored: the profile's budget, and in proportion more where the caller asks for more candidates than it
    /// gives.
    scores_max: u64,
    /// So many parts, of how many, of the budgets of postings and scores may be used up by now: a number that stands in many alerts
    /// leaves the rest of the query its share.
    pub share: (u64, u64),
    /// What it cost so far.
    pub counters: Counters,
    /// The first limit that was reached: its name and value.
    pub limit: Option<(&'static str, u64)>,
}

impl<'a> Session<'a> {
    /// For queries that were read by `normaliser`. Refused when the profile in force has another: keys of one version never
    /// meet tokens of another.
    pub fn new(
        view: &'a dyn View,
        normaliser: Normaliser,
        viewer: &'a Viewer,
        labels: &'a dyn LabelSource,
        profile: &'a pb::SearchProfile,
    ) -> Result<Self, ViewError> {
        let (read, kept) = (normaliser.version(), profile.normaliser_version);
        if read != kept {
            return Err(ViewError(format!(
                "the query was parsed by normaliser {read}, but the index uses normaliser {kept}"
            )));
        }
        Ok(Self {
            view,
            viewer,
            labels,
            profile,
            cursors: BTreeMap::new(),
            sights: Vec::new(),
            records: HashMap::new(),
            names: Rc::default(),
            words: HashMap::new(),
            read: None,
            scores_max: u64::from(profile.budget_scores),
            share: (1, 1),
            counters: Counters::default(),
            limit: None,
        })
    }

    /// Makes ready for another query of the same caller on the same state, to be answered by `candidates` at most: budgets and limits
    /// begin anew; what was decided about labels, cursors and records stay.
    pub fn begin(&mut self, candidates: u32) {
        let usual = self.profile.max_candidates.max(1);
        self.scores_max = u64::from(self.profile.budget_scores) * u64::from(candidates.max(usual)) / u64::from(usual);
        self.counters = Counters::default();
        self.limit = None;
        if self.records.len() > BATCH_RECORDS_KEPT_MAX {
            self.records.clear();
        }
        if self.names.borrow().count() > BATCH_NAMES_KEPT_MAX {
            self.names = Rc::default();
            self.words.clear();
        }
    }

    /// The lists that may be sought, open ones first.
    pub fn heads(&self) -> impl Iterator<Item = Head> + use<'a> {
        let normaliser = self.profile.normaliser_version;
        self.viewer.partitions().iter().map(move |partition: &Partition| Head { normaliser, partition: *partition })
    }

    /// Notes that a limit cut the search short; the first one is told.
    pub fn cut(&mut self, limit: &'static str, value: u64) {
        self.limit.get_or_insert((limit, value));
    }

    /// Decided once per label.
    pub fn sight(&mut self, label: LabelId) -> Result<Sight, ViewError> {
        let place = label as usize;
        if let Some(Some(sight)) = self.sights.get(place) {
            return Ok(*sight);
        }
        let sight = self.viewer.sight(self.labels.label(label)?.as_ref());
        if place >= self.sights.len() {
            self.sights.resize(place + 1, None);
        }
        self.sights[place] = Some(sight);
        Ok(sight)
    }

    /// A cursor over one family, made at the first use.
    pub fn cursor(&mut self, family: Family) -> Box<dyn Cursor + 'a> {
        self.read = None;
        self.cursors.remove(&family).unwrap_or_else(|| self.view.cursor(family))
    }

    /// Gives a cursor back for the next use.
    pub fn keep(&mut self, family: Family, cursor: Box<dyn Cursor + 'a>) {
        self.cursors.insert(family, cursor);
    }

    /// Visits the visible postings under `prefix` until `visit` breaks off, of those years alone where the key goes on with a year. Hidden ones
    /// count against nothing.
    pub fn scan(
        &mut self,
        family: Family,
        prefix: &[u8],
        years: Option<RangeInclusive<u16>>,
        kind: ListKind,
        visit: &mut dyn FnMut(Tail, &[u8]) -> ControlFlow<()>,
    ) -> Result<(), ViewError> {
        let budget = u64::from(self.profile.budget_seeks);
        let is_planned = kind != ListKind::Neighbours;
        if is_planned && self.counters.seeks >= budget {
            self.cut(explain::LIMIT_SEEKS, budget);
            return Ok(());
        }
        self.counters.seeks += u64::from(is_planned);
        let read = self.read.take();
        let mut cursor = self.cursor(family);
        let first = years.as_ref().map(|years| *years.start());
        if !first.is_some_and(|first| stands_at(cursor.as_ref(), read.as_ref(), family, prefix, first)) {
            let key = first.map_or_else(|| prefix.to_vec(), |first| key::with_year(prefix.to_vec(), first));
            cursor.seek(&key, prefix)?;
        }
        let budget = self.share_of(self.profile.budget_postings.into());
        let mut is_read = true;
        // A year of birth, and how many of its postings were visited.
        let mut of_year = (0, 0);
        while let Some((key, value)) = cursor.entry() {
            let year = key::year_after(key, prefix.len());
            if let Some(years) = &years
                && year.is_none_or(|year| year > *years.end())
            {
                break;
            }
            let (Some(tail), Some(label)) = (Tail::of_key(family, key), signature::label(value)) else {
                return Err(ViewError(format!("cannot decode an entry of {}", family.name())));
            };
            if self.sight(label)? != Sight::Hidden {
                let year = year.unwrap_or_default();
                if year != of_year.0 {
                    of_year = (year, 0);
                }
                if self.counters.postings >= budget {
                    self.cut(explain::LIMIT_POSTINGS, budget);
                    is_read = false;
                    let next = year.checked_add(1).filter(|_| kind == ListKind::OfWholeName);
                    let Some(next) = next else { break };
                    if of_year.1 >= OF_EACH_YEAR.min(budget) {
                        cursor.seek(&key::with_year(prefix.to_vec(), next), prefix)?;
                        continue;
                    }
                }
                of_year.1 += 1;
                self.counters.postings += 1;
                if visit(tail, value).is_break() {
                    is_read = false;
                    break;
                }
            }
            cursor.next()?;
        }
        self.keep(family, cursor);
        self.read = years.filter(|_| is_read).map(|years| Read { family, prefix: prefix.to_vec(), last: *years.end() });
        Ok(())
    }

    /// The record of a posting, if the caller may see it. An index entry without a record is an error: both are written
    /// in one batch.
    pub fn record(&mut self, id: AlertId) -> Result<Option<Arc<StoredAlert>>, ViewError> {
        if let Some(record) = self.records.get(&id) {
            return Ok(record.clone());
        }
        let Some(bytes) = self.view.get(Family::Alerts, id.as_bytes())? else {
            return Err(ViewError(format!("the index refers to alert {id}, which does not exist")));
        };
        let stored = StoredAlert::decode(&bytes).map_err(|error| unreadable(id, error))?;
        // The label in the posting was tested; the record's own is tested again, so that no stale posting shows anything.
        let record = if self.sight(stored.header.label)? == Sight::Hidden { None } else { Some(Arc::new(stored)) };
        self.records.insert(id, record.clone());
        Ok(record)
    }

    /// In how many visible alerts `word` stands.
    pub fn alerts_with(&mut self, word: Word) -> Result<u64, ViewError> {
        if let Some(count) = self.words.get(&word) {
            return Ok(*count);
        }
        let mut cursor = self.cursor(Family::Lexicon);
        let mut count = 0;
        for head in self.heads() {
            let mut sees = |label| Ok(self.sight(label)? != Sight::Hidden);
            count += lexicon::bearers(cursor.as_mut(), head, &word, &mut sees)?;
        }
        self.keep(Family::Lexicon, cursor);
        self.words.insert(word, count);
        Ok(count)
    }

    /// Takes the names of one posting, which are new to this search, from the budget of scores, at an eighth of a record; `false` when it is used up.
    pub fn may_judge(&mut self) -> bool {
        let budget = self.scores_max;
        if self.counters.judged >= JUDGED_PER_SCORE * budget {
            self.cut(explain::LIMIT_SCORES, budget);
            return false;
        }
        self.counters.judged += 1;
        true
    }

    /// Takes one record from the budget of scores; `false` when the present share of it is used up.
    pub fn may_score(&mut self) -> bool {
        let budget = self.share_of(self.scores_max);
        if self.counters.scored >= budget {
            self.cut(explain::LIMIT_SCORES, budget);
            return false;
        }
        self.counters.scored += 1;
        true
    }

    /// How many more postings may be read before the search is cut.
    pub fn postings_left(&self) -> u64 {
        self.share_of(self.profile.budget_postings.into()).saturating_sub(self.counters.postings)
    }

    fn share_of(&self, budget: u64) -> u64 {
        let (part, parts) = self.share;
        (budget * part).div_ceil(parts)
    }
}

/// Years of one list that have been read: its cursor stands at the first entry behind them.
struct Read {
    family: Family,
    prefix: Vec<u8>,
    last: u16,
}

/// `cursor` stands at the first entry of the list from the year `first` on, so that it need not be sought. Most lists are empty, or
/// have nothing between two years that are asked for.
fn stands_at(cursor: &dyn Cursor, read: Option<&Read>, family: Family, prefix: &[u8], first: u16) -> bool {
    let is_behind = |read: &Read| read.family == family && read.prefix == prefix && read.last < first;
    let is_before = |(key, _): (&[u8], &[u8])| key::year_after(key, prefix.len()) < Some(first);
    read.is_some_and(is_behind) && !cursor.entry().is_some_and(is_before)
}

/// For a record that does not decode.
pub(super) fn unreadable(id: AlertId, error: impl std::fmt::Display) -> ViewError {
    ViewError(format!("alert {id}: {error}"))
}

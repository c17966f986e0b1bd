//! The state of a running search: cursors, budgets and visibility. The searches in a batch share everything except the
//! budgets.

use std::sync::Arc;

use foldhash::{HashMap, HashMapExt};

use super::{
    Normaliser, explain,
    index::{
        key::{Head, Tail},
        signature::NumberSignature,
    },
    names::NameIndex,
};
use crate::{
    alert::{AlertId, Label, LabelId, Moment, Partition, Sight, StoredAlert, Viewer},
    limits::BATCH_RECORDS_KEPT_MAX,
    pb,
    state::{Cursor, View, ViewError, family::Family},
};

/// This many name patterns are scored in the time that one record takes to read.
const PATTERNS_PER_SCORE: u64 = 8;

/// Where labels come from. A node keeps them in memory; there are few.
pub trait LabelSource {
    /// The label with this number. A number in an index entry always has a label: its absence is an error.
    fn label(&self, id: LabelId) -> Result<Arc<Label>, ViewError>;

    /// How `viewer` sees the alerts with this label. A node caches it between searches.
    fn sight(&self, viewer: &Viewer, id: LabelId) -> Result<Sight, ViewError> {
        Ok(viewer.sight(&*self.label(id)?))
    }

    /// The same for [`Viewer::sight_once_started`].
    fn sight_once_started(&self, viewer: &Viewer, id: LabelId) -> Result<Sight, ViewError> {
        Ok(viewer.sight_once_started(&*self.label(id)?))
    }
}

/// What a search cost.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Counters {
    /// Posting lists of numbers that were looked up.
    pub seeks: u64,
    /// Their postings of visible alerts.
    pub postings: u64,
    /// Records read.
    pub scored: u64,
    /// Names of visible alerts that passed the filter.
    pub names: u64,
    /// Their distinct patterns that were scored.
    pub patterns: u64,
}

/// Searches under way, one after the other, of one caller on one state.
pub struct Session<'a> {
    view: &'a dyn View,
    pub viewer: &'a Viewer,
    pub(super) labels: &'a dyn LabelSource,
    /// The viewer's, except for subject access.
    pub(super) partitions: &'static [Partition],
    /// Weights and budgets.
    pub profile: &'a pb::SearchProfile,
    numbers: Option<Box<dyn Cursor + 'a>>,
    /// By label: they are numbered one after the other. `None` = not decided yet.
    sights: Vec<Option<Sight>>,
    /// Without it, only labels decide what is in force.
    pub(super) moment: Option<Moment>,
    /// The labels met so far whose alerts are visible from their start. Only the record says whether that has come.
    scheduled: Vec<LabelId>,
    records: HashMap<AlertId, Option<Arc<StoredAlert>>>,
    /// The number of visible alerts, by frequency key.
    frequencies: HashMap<u64, u64>,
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
            partitions: viewer.partitions(),
            numbers: None,
            sights: Vec::new(),
            moment: None,
            scheduled: Vec::new(),
            records: HashMap::new(),
            frequencies: HashMap::new(),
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
        self.frequencies.clear();
    }

    /// The lists that may be sought, open ones first.
    pub fn heads(&self) -> impl Iterator<Item = Head> + use<'a> {
        let normaliser = self.profile.normaliser_version;
        self.partitions.iter().map(move |partition: &Partition| Head { normaliser, partition: *partition })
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
        let mut sight = self.labels.sight(self.viewer, label)?;
        if self.moment.is_some_and(Moment::has_scheduled)
            && let started = self.labels.sight_once_started(self.viewer, label)?
            && started != Sight::Hidden
        {
            self.scheduled.push(label);
            sight = started;
        }
        if place >= self.sights.len() {
            self.sights.resize(place + 1, None);
        }
        self.sights[place] = Some(sight);
        Ok(sight)
    }

    /// The name index of the state.
    pub fn names(&self) -> Result<&'a NameIndex, ViewError> {
        self.view.names()
    }

    /// Visits the visible postings of a number, as far as the budgets go. Hidden ones count against nothing.
    pub fn scan(&mut self, prefix: &[u8], mut visit: impl FnMut(Tail, NumberSignature)) -> Result<(), ViewError> {
        let budget = u64::from(self.profile.budget_seeks);
        if self.counters.seeks >= budget {
            self.cut(explain::LIMIT_SEEKS, budget);
            return Ok(());
        }
        self.counters.seeks += 1;
        let mut cursor = self.numbers.take().unwrap_or_else(|| self.view.cursor(Family::Number));
        cursor.seek(prefix, prefix)?;
        let budget = self.share_of(self.profile.budget_postings.into());
        while let Some((key, value)) = cursor.entry() {
            let (Some(tail), Some(signature)) = (Tail::of_key(key), NumberSignature::decode(value)) else {
                return Err(ViewError("cannot decode an entry of column family 'number'".into()));
            };
            if self.sight(signature.label)? != Sight::Hidden {
                if self.counters.postings >= budget {
                    self.cut(explain::LIMIT_POSTINGS, budget);
                    break;
                }
                self.counters.postings += 1;
                visit(tail, signature);
            }
            cursor.next()?;
        }
        self.numbers = Some(cursor);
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
        let is_in_force =
            self.moment.map_or(Ok(true), |it| it.is_in_force(&stored)).map_err(|it| unreadable(id, it))?;
        let record = (is_in_force && self.sight(stored.header.label)? != Sight::Hidden).then(|| Arc::new(stored));
        self.records.insert(id, record.clone());
        Ok(record)
    }

    /// False if the alert of a visible posting has not started. It reads the record only if that is possible.
    pub fn has_started(&mut self, id: AlertId) -> Result<bool, ViewError> {
        Ok(self.scheduled.is_empty() || self.record(id)?.is_some())
    }

    /// The number of visible alerts with this frequency key.
    pub fn alerts_with(&mut self, key: u64) -> Result<u64, ViewError> {
        // Subject access takes every name for rare, so that no match is dropped as a namesake.
        if self.partitions.contains(&Partition::Held) {
            return Ok(0);
        }
        if let Some(count) = self.frequencies.get(&key) {
            return Ok(*count);
        }
        let (index, mut sum) = (self.names()?, 0_i64);
        for (label, count) in self.heads().flat_map(|head| index.counts(head, key)) {
            sum +=
                if self.sight(label)? == Sight::Hidden || self.scheduled.contains(&label) { 0 } else { count.into() };
        }
        let sum = u64::try_from(sum).map_err(|_| ViewError("the name index has a negative name frequency".into()))?;
        self.frequencies.insert(key, sum);
        Ok(sum)
    }

    /// Takes up to `wanted` name patterns from the budget of scores, and returns how many it had left.
    pub fn grant_patterns(&mut self, wanted: usize) -> usize {
        let granted = (PATTERNS_PER_SCORE * self.scores_max - self.counters.patterns).min(wanted as u64);
        if granted < wanted as u64 {
            self.cut(explain::LIMIT_SCORES, self.scores_max);
        }
        self.counters.patterns += granted;
        granted as usize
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

    fn share_of(&self, budget: u64) -> u64 {
        let (part, parts) = self.share;
        (budget * part).div_ceil(parts)
    }
}

/// For a record that does not decode.
pub(super) fn unreadable(id: AlertId, error: impl std::fmt::Display) -> ViewError {
    ViewError(format!("alert {id}: {error}"))
}

//! Checks a search of older data against the changes that its state lacked.
//!
//! The index of held data gives every alert of which some version may match. Each is judged by the versions that it had
//! at the time of the search, so an alert that has ended since is still found, and one created later is not. A start, an
//! expiry and a restriction count from their own time, however late a command applied them.

use std::{collections::BTreeMap, sync::Arc};

use super::{
    LabelSource, SearchAnswer, SearchLimits,
    difference::{Shown, compare},
    held,
    query::ParsedQuery,
    run,
    sieve::SingleIndex,
};
use crate::{
    alert::{AlertId, Label, LabelId, Moment, Partition, RuleSet, Sight, StoredAlert, Viewer, lifecycle::effective},
    pb::{self, AnswerDifference as Difference},
    state::{Change, FeedEntries, Meta, View, ViewError, read_erasures_after, read_label, scan_versions},
};

/// A cut-off node knows the replicated time only this well. A change so close to the search counts on both sides of it.
pub const TIME_MARGIN_MS: u64 = 5_000;

/// A search as it was answered.
pub struct Past<'a> {
    pub viewer: &'a Viewer,
    /// Of the state that it read.
    pub revision: u64,
    /// In replicated time.
    pub at_ms: u64,
    pub max_candidates: u32,
    /// The candidates of this query and, in a batch, those of others, with their versions.
    pub shown: &'a BTreeMap<AlertId, u64>,
}

/// The result of a check.
#[derive(Default)]
pub struct Rechecked {
    /// Each has only the fields about its alert.
    pub findings: Vec<pb::Finding>,
    /// Why the check is incomplete.
    pub doubt: Option<&'static str>,
}

/// `label` is that of `version`.
fn finding(id: AlertId, version: u64, label: &Label, differences: Vec<Difference>) -> pb::Finding {
    pb::Finding {
        alert_id: id.to_string(),
        version,
        differences: differences.into_iter().map(Into::into).collect(),
        owner: Some(pb::Party::new(&label.owner_party)),
        owner_authority: Some(pb::Code::new("authority", &label.owner_authority)),
        is_covert: label.partition == Partition::Covert,
        ..Default::default()
    }
}

struct Labels<'a>(&'a dyn View);

impl LabelSource for Labels<'_> {
    fn label(&self, id: LabelId) -> Result<Arc<Label>, ViewError> {
        read_label(self.0, id)
    }
}

/// The differences between the answer that `query` got and the one that it should have got, in the alerts that are
/// still stored.
pub fn recheck(view: &dyn View, rules: &RuleSet, query: &ParsedQuery, past: &Past<'_>) -> Result<Rechecked, ViewError> {
    let mut check = Check { view, rules, query, past, today: None, result: Rechecked::default() };
    for id in held::candidates(view, std::slice::from_ref(query), past.viewer, rules)? {
        check.alert(id)?;
    }
    Ok(check.result)
}

/// How a query matches one version of an alert.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Match {
    /// Not at all, or as one of many chance namesakes.
    None,
    /// The answer only counts the person, who may be worth a second look.
    LeftOut,
    Candidate,
}

struct Check<'a> {
    view: &'a dyn View,
    rules: &'a RuleSet,
    query: &'a ParsedQuery,
    past: &'a Past<'a>,
    /// The same search of the present state, once it is needed.
    today: Option<SearchAnswer>,
    result: Rechecked,
}

impl Check<'_> {
    fn alert(&mut self, id: AlertId) -> Result<(), ViewError> {
        let (current, past) = (held::current(self.view, id)?, self.past);
        let (label, is_changed) =
            (read_label(self.view, current.header.label)?, current.header.revision > past.revision);
        let is_shown = past.shown.contains_key(&id);
        let is_visible = [past.viewer.sight(&label), past.viewer.sight_once_started(&label)] != [Sight::Hidden; 2];
        if (is_changed || is_shown) && past.viewer.is_withheld(&label) || is_shown && !is_changed && !is_visible {
            // The state does not say since when.
            self.result.doubt =
                Some("an agreement or a rule now hides an alert that was shown, or may have been missed");
            return Ok(());
        }
        // The version that the node had, and those that were current within the margin of the search.
        let (current_version, mut had, mut around) = (current.header.version, None, Vec::new());
        let (first_ms, last_ms) = (past.at_ms.saturating_sub(TIME_MARGIN_MS), past.at_ms + TIME_MARGIN_MS);
        scan_versions(self.view, id, current, |stored| {
            let is_had = stored.header.revision <= past.revision;
            if is_had {
                had = Some(stored.clone());
            }
            if is_had || stored.header.changed_at_ms < first_ms {
                around.clear();
            }
            around.extend((is_had || stored.header.changed_at_ms <= last_ms).then_some(stored));
            Ok(())
        })?;
        let Some(last) = around.last() else { return Ok(()) };
        if let Some(had) = had.as_ref().filter(|_| is_shown)
            && let had_match = self.match_alone(id, had)?
            && had_match != Match::None
        {
            let before = Shown::of(had, past.viewer, self.rules, had.header.changed_at_ms)?;
            let after = self.answer_at(id, last, last_ms)?.filter(|it| it.0 >= had_match).map(|it| it.1);
            return self.note(id, had, after.as_ref().map(|_| last), compare(Some(&before), after.as_ref()));
        }
        // If the node had it in force, the search left it out on purpose, for example as a likely namesake.
        let left_out = had.as_ref().map(|it| self.answer_at(id, it, it.header.changed_at_ms)).transpose()?.flatten();
        let starts = around.iter().map(|it| (it, it.header.changed_at_ms.max(first_ms)));
        let mut second_look = None;
        for (stored, at_ms) in starts.chain([(last, last_ms)]).rev() {
            let answer = self.answer_at(id, stored, at_ms)?;
            let Some((alone, after)) = answer.filter(|it| left_out.as_ref() != Some(it)) else { continue };
            let today = if stored.header.version == current_version { self.match_today(id, stored)? } else { None };
            match today.unwrap_or(alone) {
                Match::Candidate => return self.note(id, stored, None, compare(None, Some(&after))),
                Match::LeftOut if left_out.is_none() => _ = second_look.get_or_insert(stored),
                Match::LeftOut | Match::None => {}
            }
        }
        second_look.map_or(Ok(()), |stored| self.note(id, stored, None, vec![Difference::SecondLook]))
    }

    /// Adds a finding about `version`, if there are differences. It also tells of `other`.
    fn note(
        &mut self,
        id: AlertId,
        version: &StoredAlert,
        other: Option<&StoredAlert>,
        differences: Vec<Difference>,
    ) -> Result<(), ViewError> {
        if !differences.is_empty() {
            let label = |it: &StoredAlert| read_label(self.view, it.header.label);
            let mut finding = finding(id, version.header.version, &*label(version)?, differences);
            finding.is_covert |= other.map(label).transpose()?.is_some_and(|it| it.partition == Partition::Covert);
            self.result.findings.push(finding);
        }
        Ok(())
    }

    /// What the query gives for this version at `at_ms`, if no later version replaces it.
    fn answer_at(&self, id: AlertId, stored: &StoredAlert, at_ms: u64) -> Result<Option<(Match, Shown)>, ViewError> {
        if !Moment::at(at_ms).is_in_force(stored)? {
            return Ok(None);
        }
        let restrictions = effective(&stored.to_alert()?.lifecycle.unwrap_or_default(), self.rules, at_ms);
        let label = Label {
            state: pb::AlertState::Active.into(),
            blocked: restrictions.blocked,
            suspended_in: restrictions.suspended_in,
            ..Label::clone(&*read_label(self.view, stored.header.label)?)
        };
        if self.past.viewer.sight(&label) == Sight::Hidden {
            return Ok(None);
        }
        match self.match_alone(id, stored)? {
            Match::None => Ok(None),
            how => Ok(Some((how, Shown::of(stored, self.past.viewer, self.rules, at_ms)?))),
        }
    }

    /// How the ordinary search, which knows the namesakes, treats this current version. `None` if it cannot tell.
    fn match_today(&mut self, id: AlertId, stored: &StoredAlert) -> Result<Option<Match>, ViewError> {
        // The search cannot show it while its start or the end of a restriction waits to be applied.
        if self.past.viewer.sight(&*read_label(self.view, stored.header.label)?) == Sight::Hidden {
            return Ok(None);
        }
        let limits = SearchLimits { max_candidates: self.past.max_candidates, except: None };
        let today = match self.today.take() {
            Some(today) => today,
            None => {
                run(self.view, self.query, self.past.viewer, &Labels(self.view), self.rules.search_profile(), limits)?
            }
        };
        let how = match () {
            () if today.found.iter().any(|it| it.id == id) => Some(Match::Candidate),
            () if today.second_looks.contains(&id) => Some(Match::LeftOut),
            () => today.truncation.is_none().then_some(Match::None),
        };
        self.today = Some(today);
        Ok(how)
    }

    /// The version has no namesakes in an index of its own, so this errs towards a match.
    fn match_alone(&self, id: AlertId, stored: &StoredAlert) -> Result<Match, ViewError> {
        let index = SingleIndex::new(id, stored, self.query.normaliser)?;
        let answer = index.search(self.view, self.query, self.past.viewer, self.rules)?;
        Ok(match () {
            () if !answer.found.is_empty() => Match::Candidate,
            () if answer.coincidences > 0 => Match::LeftOut,
            () => Match::None,
        })
    }
}

/// One change of an alert, from the feed.
struct Step {
    revision: u64,
    at_ms: u64,
    before: Option<LabelId>,
    after: Option<LabelId>,
}

/// The changes of the alerts that were erased after some revision. Only their labels are left to judge them by.
#[derive(Default)]
pub struct Erased {
    steps: BTreeMap<AlertId, Vec<Step>>,
    /// If there are such alerts: the first revision that the feed still has.
    kept_from: u64,
}

impl Erased {
    pub fn after(view: &dyn View, revision: u64) -> Result<Self, ViewError> {
        let mut steps =
            BTreeMap::from_iter(read_erasures_after(view, revision)?.into_iter().map(|it| (it.id, Vec::new())));
        if steps.is_empty() {
            return Ok(Self::default());
        }
        let mut feed = FeedEntries::after(view, revision)?;
        while let Some((revision, entry)) = feed.next_entry()? {
            if let Change::Alert { id, before, after, .. } = entry.change
                && let Some(steps) = steps.get_mut(&id)
            {
                steps.push(Step { revision, at_ms: entry.at_ms, before, after });
            }
        }
        Ok(Self { steps, kept_from: Meta::read(view)?.feed_compacted_before })
    }

    /// [`recheck`] for these alerts. `may_match` says whether any query of the search can match an alert with a label.
    pub fn recheck(
        &self,
        view: &dyn View,
        past: &Past<'_>,
        may_match: impl Fn(&Label) -> bool,
    ) -> Result<Rechecked, ViewError> {
        const DOUBT: &str = "an alert was erased before these searches could be checked against it";
        let mut result =
            Rechecked { doubt: (past.revision + 1 < self.kept_from).then_some(DOUBT), ..Default::default() };
        // An agreement may have ended since, and caused the erasure.
        let viewer = past.viewer.clone().with_every_source();
        let visible = |step: &Step| -> Result<_, ViewError> {
            let label = step.after.map(|it| read_label(view, it)).transpose()?;
            let is_visible = |it: &Arc<Label>| {
                it.state == pb::AlertState::Active as i32 && viewer.sight(it) != Sight::Hidden
                    || viewer.sight_once_started(it) != Sight::Hidden
            };
            Ok(label.filter(is_visible))
        };
        for (id, steps) in &self.steps {
            let is_lacked = |it: &&Step| it.revision > past.revision && it.at_ms <= past.at_ms + TIME_MARGIN_MS;
            let lacked = Vec::from_iter(steps.iter().filter(is_lacked));
            let Some(last) = lacked.last() else { continue };
            if let Some((version, label)) = past.shown.get(id).zip(lacked[0].before)
                && visible(last)?.is_none()
            {
                result.findings.push(finding(*id, *version, &*read_label(view, label)?, vec![Difference::Gone]));
                continue;
            }
            let first = lacked.iter().rposition(|it| it.at_ms + TIME_MARGIN_MS < past.at_ms).unwrap_or(0);
            for step in &lacked[first..] {
                if visible(step)?.is_some_and(|label| past.shown.contains_key(id) || may_match(&label)) {
                    result.doubt = Some(DOUBT);
                }
            }
        }
        Ok(result)
    }
}

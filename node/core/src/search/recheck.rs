//! Checks a search of older data against the changes that its state lacked.
//!
//! The index of held data gives every alert of which some version may match. Each is judged by the versions that it had
//! at the time of the search, so an alert that has ended since is still found, and one created later is not.

use std::{collections::BTreeSet, sync::Arc};

use super::{
    LabelSource, SearchAnswer, SearchLimits,
    held::{self, SeesAll},
    query::ParsedQuery,
    run,
};
use crate::{
    alert::{AlertId, Label, LabelId, RuleSet, Sight, StoredAlert, Viewer},
    pb,
    state::{MemoryView, View, ViewError, read_label, scan_versions},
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
    /// The candidates of this query and, in a batch, those of others.
    pub shown: &'a BTreeSet<AlertId>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// Fresh data would have shown it.
    Missed,
    /// It was shown, but had ended or was no longer for this caller.
    Withdrawn,
    /// An agreement or a rule hides it now, and the state does not say since when.
    Unclear,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Finding {
    pub id: AlertId,
    /// The version that was missed, or shown.
    pub version: u64,
    pub kind: Kind,
}

struct Labels<'a>(&'a dyn View);

impl LabelSource for Labels<'_> {
    fn label(&self, id: LabelId) -> Result<Arc<Label>, ViewError> {
        read_label(self.0, id)
    }
}

/// The differences between the answer that `query` got and the one that it should have got.
pub fn recheck(
    view: &dyn View,
    rules: &RuleSet,
    query: &ParsedQuery,
    past: &Past<'_>,
) -> Result<Vec<Finding>, ViewError> {
    let mut check = Check { view, rules, query, past, today: None };
    let candidates = held::candidates(view, std::slice::from_ref(query), past.viewer, rules)?;
    candidates.into_iter().filter_map(|id| check.alert(id).transpose()).collect()
}

struct Check<'a> {
    view: &'a dyn View,
    rules: &'a RuleSet,
    query: &'a ParsedQuery,
    past: &'a Past<'a>,
    /// The same search of the present state, once it is needed.
    today: Option<SearchAnswer>,
}

impl Check<'_> {
    fn alert(&mut self, id: AlertId) -> Result<Option<Finding>, ViewError> {
        let (current, past) = (held::current(self.view, id)?, self.past);
        let (label, is_changed) =
            (read_label(self.view, current.header.label)?, current.header.revision > past.revision);
        let is_shown = past.shown.contains(&id);
        if (is_changed || is_shown) && past.viewer.is_withheld(&label)
            || is_shown && !is_changed && past.viewer.sight(&label) == Sight::Hidden
        {
            return Ok(Some(Finding { id, version: current.header.version, kind: Kind::Unclear }));
        }
        if !is_changed {
            return Ok(None);
        }
        // The version that the node had, and the ones that it lacked around the time of the search.
        let (current_version, mut had, mut lacked) = (current.header.version, None, Vec::new());
        scan_versions(self.view, id, current, |stored| {
            if stored.header.revision <= past.revision {
                had = Some(stored);
            } else if stored.header.changed_at_ms + TIME_MARGIN_MS < past.at_ms {
                lacked = vec![stored];
            } else if stored.header.changed_at_ms <= past.at_ms + TIME_MARGIN_MS {
                lacked.push(stored);
            }
            Ok(())
        })?;
        let Some(last) = lacked.last() else { return Ok(None) };
        if let Some(had) = had.filter(|_| is_shown)
            && self.matches_alone(id, &had)?
        {
            let finding = Finding { id, version: had.header.version, kind: Kind::Withdrawn };
            return Ok((!self.is_in_force(last)?).then_some(finding));
        }
        for stored in lacked.iter().rev() {
            let version = stored.header.version;
            if self.is_in_force(stored)?
                && if version == current_version {
                    self.matches_today(id, stored)?
                } else {
                    self.matches_alone(id, stored)?
                }
            {
                return Ok(Some(Finding { id, version, kind: Kind::Missed }));
            }
        }
        Ok(None)
    }

    fn is_in_force(&self, stored: &StoredAlert) -> Result<bool, ViewError> {
        let label = read_label(self.view, stored.header.label)?;
        Ok(label.state == pb::AlertState::Active as i32 && self.past.viewer.sight(&label) != Sight::Hidden)
    }

    /// The ordinary search leaves out likely namesakes. If it is truncated, the alert is judged alone.
    fn matches_today(&mut self, id: AlertId, stored: &StoredAlert) -> Result<bool, ViewError> {
        let limits = SearchLimits { max_candidates: self.past.max_candidates, except: None };
        let today = match self.today.take() {
            Some(today) => today,
            None => {
                run(self.view, self.query, self.past.viewer, &Labels(self.view), self.rules.search_profile(), limits)?
            }
        };
        let (is_found, is_truncated) = (today.found.iter().any(|it| it.id == id), today.truncation.is_some());
        self.today = Some(today);
        Ok(is_found || is_truncated && self.matches_alone(id, stored)?)
    }

    /// Searches an index of this version only. It has no namesakes there, so this errs towards a match.
    fn matches_alone(&self, id: AlertId, stored: &StoredAlert) -> Result<bool, ViewError> {
        let mut index = MemoryView::default();
        index.write(held::indexed(id, stored, &stored.to_alert()?, self.query.normaliser));
        let (profile, limits) = (self.rules.search_profile(), SearchLimits::default());
        Ok(!run(&index, self.query, self.past.viewer, &SeesAll(self.view), profile, limits)?.found.is_empty())
    }
}

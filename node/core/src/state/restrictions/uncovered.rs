//! Finds the stored alerts that a new restriction misses. Only new content inherits, so the bureau must hear of them.
//!
//! It reads the name index, which is not replicated state. So no command may use it.

use super::entry::{Scope, category_of};
use crate::{
    alert::{
        AlertId, RuleSet, StoredAlert, Viewer,
        lifecycle::{Step, covers, transition},
    },
    pb,
    search::{Normaliser, duplicates::namesakes, subject_keys::SubjectKeys},
    state::{View, ViewError, alerts::Loaded, family::Family},
};

/// An alert that a restriction misses.
#[derive(Debug)]
#[non_exhaustive]
#[doc(hidden)]
pub struct Uncovered {
    pub id: AlertId,
    /// It may be the same case: it has the same category, and the bureau has lifted none of its restrictions.
    pub may_be_successor: bool,
    /// Its source is hidden for now, even from the bureau.
    pub is_withheld: bool,
}

/// The other alerts with the owner, source and subject of the alert `id` that lack such a restriction. Drafts do not
/// count, because they inherit it at their approval. It is empty unless the viewer keeps the alert.
#[doc(hidden)]
pub fn uncovered(
    view: &dyn View,
    (rules, normaliser): (&RuleSet, Normaliser),
    viewer: &Viewer,
    id: AlertId,
    restriction: &pb::Restriction,
    now_ms: u64,
) -> Result<Vec<Uncovered>, ViewError> {
    let load = |id: AlertId| {
        view.get(Family::Alerts, id.as_bytes())?.map(|it| Loaded::new(view, StoredAlert::decode(&it)?)).transpose()
    };
    let Some(own) = load(id)?.filter(|it| viewer.owns(&it.label)) else { return Ok(Vec::new()) };
    let Some(last) = own.last_content(view, id)? else { return Ok(Vec::new()) };
    let (scope, subjects) = (Scope::of(&last, rules), SubjectKeys::in_any_spelling(&last));
    let mut found = Vec::new();
    for id in namesakes(view, &last, normaliser, viewer, rules)?.into_iter().filter(|it| *it != id) {
        let Some(other) = load(id)? else { continue };
        let restrictions = other.alert.lifecycle.as_ref().map_or(&[][..], |it| &it.restrictions);
        let has_category = category_of(&other.alert) == category_of(&last);
        if transition(other.state(), Step::Restrict).is_ok()
            && Scope::of(&other.alert, rules) == scope
            && (has_category || restriction.kind() != pb::RestrictionKind::Flagged)
            && !restrictions.iter().any(|it| covers(it, restriction, now_ms))
            && !SubjectKeys::in_any_spelling(&other.alert).is_disjoint(&subjects)
        {
            let may_be_successor = has_category && restrictions.iter().all(|it| it.lifted_at.is_none());
            found.push(Uncovered { id, may_be_successor, is_withheld: viewer.is_withheld(&other.label) });
        }
    }
    Ok(found)
}

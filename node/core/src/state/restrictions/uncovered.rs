//! Finds the stored alerts that a new restriction misses. Only new content inherits, so the bureau must hear of them.
//!
//! It reads the name index, which is not replicated state. So no command may use it.

use super::entry::{Scope, category_of};
use crate::{
    alert::{
        AlertId, RuleSet, StoredAlert, Viewer,
        lifecycle::{Step, covers, is_over, transition},
    },
    pb,
    search::{Normaliser, duplicates::namesakes, subject_keys::SubjectKeys},
    state::{View, ViewError, alerts::Loaded, family::Family},
};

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
) -> Result<Vec<AlertId>, ViewError> {
    let load = |id: AlertId| {
        view.get(Family::Alerts, id.as_bytes())?.map(|it| Loaded::new(view, StoredAlert::decode(&it)?)).transpose()
    };
    let Some(own) = load(id)?.filter(|it| viewer.owns(&it.label)) else { return Ok(Vec::new()) };
    let Some(last) = own.last_content(view, id)? else { return Ok(Vec::new()) };
    let (scope, subjects) = (Scope::of(&last, rules), SubjectKeys::in_any_spelling(&last));
    let is_uncovered = |other: &Loaded| {
        let mut restrictions = other.alert.lifecycle.iter().flat_map(|it| &it.restrictions);
        transition(other.state(), Step::Restrict).is_ok()
            && Scope::of(&other.alert, rules) == scope
            && (restriction.kind() != pb::RestrictionKind::Flagged || category_of(&other.alert) == category_of(&last))
            && !restrictions.any(|it| !is_over(it, now_ms) && covers(it, restriction))
            && !SubjectKeys::in_any_spelling(&other.alert).is_disjoint(&subjects)
    };
    let mut found = Vec::new();
    for other in namesakes(view, &last, normaliser, viewer, rules)?.into_iter().filter(|it| *it != id) {
        found.extend(load(other)?.filter(is_uncovered).map(|_| other));
    }
    Ok(found)
}

//! The reporter of a hit as feature version 5 sees it, for a cluster that holds that version and for the replay of its logs.
//!
//! Such a hit names neither an agreement nor a purpose. So an alert counts as gone if any caller of the reporter's
//! authority has lost sight of it.

use super::hit_notices::{Case, Told, lasts};
use crate::{
    alert::{Agreement, Partition, Role, RuleSet, Sight, Viewer, rules::lists},
    pb::{self, AnswerDifference as Difference},
    search::difference::{Shown, compare},
    state::{ViewError, alerts::Loaded, read_agreements, writer::Writer},
};

/// What the step from `before` to `after` tells the reporter. No `after` is an erasure.
pub(super) fn told(
    writer: &Writer<'_>,
    rules: &RuleSet,
    case: &Case,
    before: &Loaded,
    after: Option<&Loaded>,
) -> Result<Told, ViewError> {
    let (viewers, now_ms) = (viewers(writer, rules, case)?, writer.meta.time_ms);
    // Open desks can read the hit, so a covert version of an open alert is never described.
    let is_secret = |it: &Loaded| case.seen.label.partition == Partition::Open && it.label.partition != Partition::Open;
    let shown = |viewer: Option<&Viewer>, version: &Loaded| {
        let is_shown = version.state() == pb::AlertState::Active
            && !version.label.blocked
            && !(case.status.notices.role == Some(Role::SearchOpen) && is_secret(version))
            && viewer.is_none_or(|it| it.sight(&version.label) != Sight::Hidden);
        is_shown.then(|| Shown::at_version_5(&version.alert, viewer, rules, version.stored.header.changed_at_ms))
    };
    // The reporter's rights may have changed since, or it is the owner's bureau, which sees more.
    let all = viewers.iter().map(Some).chain(viewers.is_empty().then_some(None));
    let mut differences =
        Vec::from_iter(all.flat_map(|viewer| {
            compare(shown(viewer, before).as_ref(), after.and_then(|it| shown(viewer, it)).as_ref())
        }));
    if !differences.is_empty() && after.is_some_and(is_secret) {
        differences = vec![Difference::Gone];
    }
    let is_unreachable = case.caller(rules).role == Role::Partner
        && !viewers.iter().flat_map(Viewer::agreement).any(|it| it.in_force(now_ms));
    Ok(Told { open_differences: differences.clone(), differences, is_unreachable })
}

/// The callers of the reporter's authority that could see the version in its hit.
fn viewers(writer: &Writer<'_>, rules: &RuleSet, case: &Case) -> Result<Vec<Viewer>, ViewError> {
    let (caller, mut agreements, mut viewers) = (case.caller(rules), vec![None], Vec::new());
    if caller.role == Role::Partner {
        let all = read_agreements(writer.view())?;
        let lasting = all.iter().filter(|it| lasts(it, writer.meta.time_ms)).map(Agreement::new);
        agreements = lasting.filter(|it| it.is_for(&caller)).map(Some).collect();
    }
    for agreement in agreements {
        let viewer = Viewer::of_authority(caller.clone(), agreement, rules);
        let purposes = rules.list(lists::PURPOSE).into_iter().flat_map(|list| list.entries()).map(|(value, _)| value);
        let purposes = purposes.filter(|purpose| viewer.agreement().is_none_or(|it| it.allows_purpose(purpose)));
        viewers.extend(purposes.map(|purpose| viewer.clone().for_purpose(Some(purpose))));
    }
    viewers.retain(|viewer| viewer.sight(&case.seen.label) != Sight::Hidden);
    Ok(viewers)
}

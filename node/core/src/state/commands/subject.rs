//! Finds other alerts about the same subject and applies the compatibility rules to them.

use crate::{
    alert::{
        AlertId, Label, RuleSet, StoredAlert,
        lifecycle::{Standing, standing},
        may_stand_for,
    },
    mutants::SightMutant,
    pb,
    search::{
        Normaliser, {self},
    },
    state::{Overlay, View, ViewError, exchange::is_followed, family::Family, purposes::as_enforced},
};

/// How `alert` stands beside the other active alerts on its subject, and which these are: those of which the one of lower rank
/// may wait for the other. Two alerts are on the same subject when they share a strong identifier: a document, a national
/// number, a vehicle's or other serial number.
pub(crate) fn standing_of(
    view: &Overlay<'_>,
    rules: &RuleSet,
    normaliser: Normaliser,
    now_ms: u64,
    id: AlertId,
    alert: &pb::Alert,
) -> Result<(Standing, Vec<AlertId>), ViewError> {
    // From feature version 6 no alert waits: the search decides among the alerts that it has found.
    if crate::state::register::is_enabled(view)? && !SightMutant::OutrankedWaits.is_planted() {
        return Ok((Standing::Fits { outranks: Vec::new() }, Vec::new()));
    }
    let mut sharing = search::sharing_an_identifier(view, normaliser, alert)?;
    sharing.retain(|other| *other != id);
    if sharing.is_empty() || is_followed(view, rules, alert)? {
        return Ok((Standing::Fits { outranks: Vec::new() }, Vec::new()));
    }
    let label_of = |alert: &pb::Alert| as_enforced(view, Label::of(alert, pb::AlertState::Active, rules, now_ms));
    let own = label_of(alert)?;
    let rank = rules.rank(&own.category);
    let counts = |label: &Label| {
        let (higher, lower) = if rank < rules.rank(&label.category) { (&own, label) } else { (label, &own) };
        may_stand_for(higher, lower, rules)
    };
    let (mut others, mut categories) = (Vec::new(), Vec::new());
    for other in sharing {
        let Some(bytes) = view.get(Family::Alerts, other.as_bytes())? else { continue };
        let stored = StoredAlert::decode(&bytes)?;
        if stored.header.state != pb::AlertState::Active as i32 {
            continue;
        }
        let alert = stored.to_alert()?;
        let label = label_of(&alert)?;
        if counts(&label) && !is_followed(view, rules, &alert)? {
            others.push(other);
            categories.push(label.category);
        }
    }
    Ok((standing(&own.category, categories.iter().map(String::as_str), rules), others))
}

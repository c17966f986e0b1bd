//! A certificate (local effect) holds for one subject and one request.

use std::collections::{BTreeMap, BTreeSet};

use prost::Message;

use crate::{
    alert::{
        AlertId,
        time::{field_ms, from_ms},
    },
    pb,
    search::subject_keys::SubjectKeys,
    state::{
        ViewError,
        context::{Context, owner_of},
    },
};

pub(super) fn of(alert: &pb::Alert) -> &[pb::LocalEffect] {
    alert.action.as_ref().map_or(&[], |action| &action.local_effects)
}

/// Who asks for what, and under which warrant. A warrant that is only prolonged stays the same.
fn request(alert: &pb::Alert) -> impl PartialEq + use<> {
    let core = alert.core.clone().unwrap_or_default();
    let warrant = pb::DecisionReference { ends_at: None, ..core.decision.unwrap_or_default() };
    let offences = BTreeSet::from_iter(core.offences.iter().map(Message::encode_to_vec));
    (owner_of(alert).0, core.category, alert.action.as_ref().and_then(|it| it.action.clone()), warrant, offences)
}

/// Jurisdiction, reference and time, and the position among certificates that share them.
type CertificateId = (Vec<u8>, usize);

fn ids(alert: &pb::Alert) -> Vec<CertificateId> {
    let mut ids = Vec::<CertificateId>::new();
    for pb::LocalEffect { jurisdiction, certificate_reference, certified_at, .. } in of(alert).iter().cloned() {
        let key =
            pb::LocalEffect { jurisdiction, certificate_reference, certified_at, ..Default::default() }.encode_to_vec();
        let position = ids.iter().filter(|it| it.0 == key).count();
        ids.push((key, position));
    }
    ids
}

/// The certificates that a kept version has with another subject or request than `alert`.
fn outdated(step: &Context<'_, '_>, id: AlertId, alert: &pb::Alert) -> Result<BTreeSet<CertificateId>, ViewError> {
    let certified = |alert: &pb::Alert| (SubjectKeys::of(alert).whole, request(alert));
    let (current, mut found) = (certified(alert), BTreeSet::new());
    super::scan_history(step, id, alert, |version| {
        if !of(&version).is_empty() && certified(&version) != current {
            found.extend(ids(&version));
        }
    })?;
    Ok(found)
}

/// Withdraws the certificates of `alert` that were given for something else. `before` is the last content of the record
/// `id`. Returns true if one has lapsed, or else false if there is a new one.
pub(super) fn lapse(
    step: &Context<'_, '_>,
    (id, before): (AlertId, &pb::Alert),
    alert: &mut pb::Alert,
    is_import: bool,
) -> Result<Option<bool>, ViewError> {
    let now_ms = step.now_ms();
    let holds = |effect: &pb::LocalEffect| {
        field_ms(&effect.withdrawn_at)
            .is_none_or(|at_ms| at_ms > now_ms && Some(at_ms) > field_ms(&effect.certified_at))
    };
    if !of(alert).iter().any(holds) {
        return Ok(None);
    }
    let (outdated, earlier) =
        (outdated(step, id, alert)?, BTreeMap::from_iter(ids(before).into_iter().zip(of(before))));
    let effects = ids(alert).into_iter().zip(alert.action.iter_mut().flat_map(|it| &mut it.local_effects));
    let mut result = None;
    for (id, effect) in effects.filter(|(_, effect)| holds(effect)) {
        match earlier.get(&id) {
            // A file that still has a withdrawn certificate does not renew it.
            Some(old) if !holds(old) && (is_import || outdated.contains(&id)) => effect.withdrawn_at = old.withdrawn_at,
            _ if outdated.contains(&id) => {
                let later = effect.certified_at.filter(|_| field_ms(&effect.certified_at) >= Some(now_ms));
                (effect.withdrawn_at, result) = (later.or(Some(from_ms(now_ms))), Some(true));
            }
            Some(old) if holds(old) => {}
            _ => result = result.or(Some(false)),
        }
    }
    Ok(result)
}

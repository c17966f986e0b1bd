//! Compares two answers about one alert, as one caller sees them. Notices on hits, a port's second check and lists under
//! watch all use [`compare`].
//!
//! `apply` writes notices by it, so a change of its results needs a new feature version.

use std::collections::BTreeSet;

use prost::Message;
use serde::{Deserialize, Serialize};

use super::{
    candidate::CandidateScope,
    subject_keys::{SubjectKey, SubjectKeys, hash, name_keys, object_keys},
};
use crate::{
    alert::{RecordError, RuleSet, StoredAlert, Viewer, lifecycle::action_for, shown_action, tell_apart},
    pb::{self, AnswerDifference as Difference},
};

/// What one caller can learn of one version of an alert, as hashes. A field without the caller's right to it has no effect.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Shown {
    /// Any caller can tell by a search that one of these is lost.
    keys: SubjectKeys,
    /// Each name, date, number and other fact about the subject. A later version may add to them.
    facts: BTreeSet<SubjectKey>,
    action: SubjectKey,
    warnings: SubjectKey,
}

/// The differences between two answers. `None` is an answer without the alert.
pub fn compare(before: Option<&Shown>, after: Option<&Shown>) -> Vec<Difference> {
    match (before, after) {
        (None, None) => Vec::new(),
        (None, Some(_)) => vec![Difference::NewCandidate],
        (Some(_), None) => vec![Difference::Gone],
        (Some(old), Some(new)) => [
            // A further alias or number leaves the person who was stopped the subject.
            (Difference::OtherSubject, !(old.keys.is_within(&new.keys) && old.facts.is_subset(&new.facts))),
            (Difference::OtherAction, old.action != new.action),
            (Difference::OtherWarning, old.warnings != new.warnings),
        ]
        .into_iter()
        .filter_map(|(difference, applies)| applies.then_some(difference))
        .collect(),
    }
}

/// True if neither version has a name, date, number, gender, kind or role that the other lacks.
pub fn is_same_subject(one: &pb::Alert, other: &pb::Alert) -> bool {
    let [one, other] = [one, other].map(|it| (SubjectKeys::of(it).whole, facts(it)));
    one == other
}

fn encoded<'a, M: Message + 'a>(messages: impl IntoIterator<Item = &'a M>) -> Vec<Vec<u8>> {
    messages.into_iter().map(M::encode_to_vec).collect()
}

fn genders_and_roles(alert: &pb::Alert) -> BTreeSet<SubjectKey> {
    let section = alert.identities.iter();
    let genders = section.clone().flat_map(|it| &it.identities).flat_map(|it| &it.gender);
    let roles = hash(("roles", encoded(section.flat_map(|it| &it.roles))));
    genders.map(|it| hash(("gender", it.encode_to_vec()))).chain([roles]).collect()
}

/// The kind of identity that each name has.
fn kinds(alert: &pb::Alert) -> impl Iterator<Item = SubjectKey> {
    alert.identities.iter().flat_map(|it| &it.identities).flat_map(|identity| {
        let kind = identity.kind.as_ref().map(|it| &it.value);
        name_keys(&identity.names).map(move |name| hash(("kind", kind, name)))
    })
}

fn facts(alert: &pb::Alert) -> BTreeSet<SubjectKey> {
    let dates = alert.identities.iter().flat_map(|it| &it.identities).flat_map(|it| &it.birth_dates);
    let dates = dates.map(|it| hash(("born", it.year, it.month, it.day, it.year_to)));
    genders_and_roles(alert).into_iter().chain(kinds(alert)).chain(dates).collect()
}

impl Shown {
    /// For a version that `viewer` sees, at the replicated time `at_ms`.
    pub fn of(stored: &StoredAlert, viewer: &Viewer, rules: &RuleSet, at_ms: u64) -> Result<Self, RecordError> {
        let (alert, agreement) = (stored.to_alert()?, viewer.agreement());
        let may_read = |section| agreement.is_none_or(|it| it.record_field(section));
        let may_have = |section, field| may_read(section) || agreement.is_some_and(|it| it.candidate_field(field));
        let (keys, mut facts) = SubjectKeys::with_all(&alert, &|word| &word.original);
        match may_read("identities") {
            true => facts.extend(self::facts(&alert)),
            false => facts.extend(kinds(&alert).filter(|_| may_have("identities", "identity_kind"))),
        }
        facts.extend(object_keys(&alert).filter(|_| may_read("objects")));

        let shown = shown_action(&alert, viewer, rules, at_ms).unwrap_or_default();
        // National callers get the owner's texts even beside a substitute action.
        let texts = if agreement.is_none() { alert.action.as_ref().unwrap_or(&shown) } else { &shown };
        let core = alert.core.as_ref();
        let action = hash((
            core.and_then(|it| it.category.as_ref()).map(|it| &it.value),
            encoded(core.and_then(|it| it.decision.as_ref())),
            shown.action.as_ref().filter(|_| may_have("action", "action")).map(|it| &it.value),
            encoded(texts.texts.iter().filter(|_| may_have("action", "action_texts"))),
        ));

        let markers = alert.identities.iter().flat_map(|it| &it.markers).filter(|_| may_have("identities", "markers"));
        let (scope, mut notes) =
            (CandidateScope { viewer, rules, now_ms: at_ms, may_have: &|_| true }, Default::default());
        alert.lifecycle.iter().for_each(|lifecycle| scope.add_restrictions(lifecycle, &mut notes));
        let victims = tell_apart(&stored.alert, viewer)?.unwrap_or_default();
        let warnings = hash((BTreeSet::from_iter(encoded(markers)), notes.notes, victims.encode_to_vec()));
        Ok(Self { keys, facts, action, warnings })
    }

    /// The parts that notices of feature version 5 compare. Without a viewer, the action's code does not count.
    pub(crate) fn at_version_5(alert: &pb::Alert, viewer: Option<&Viewer>, rules: &RuleSet, at_ms: u64) -> Self {
        let action = hash((
            alert.core.as_ref().and_then(|it| it.category.as_ref()).map_or("", |it| &it.value),
            encoded(&viewer.and_then(|it| action_for(alert, it.territories(), rules, at_ms).action)),
            encoded(alert.action.iter().flat_map(|it| &it.texts)),
        ));
        Self { keys: SubjectKeys::of(alert), facts: genders_and_roles(alert), action, warnings: Default::default() }
    }
}

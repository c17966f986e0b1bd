//! Finds stored alerts that are similar to a new one. The result warns the creator and never blocks the write.

use std::collections::BTreeSet;

use super::{
    Normaliser, SearchAnswer, SearchLimits, held, identifier,
    index::form::{self, NameForm},
    query::{Gap, Leg, NumberQuery, ParsedQuery, PersonQuery},
    run::run,
    session::LabelSource,
};
use crate::{
    alert::{AlertId, RuleSet, Viewer},
    pb,
    search::normalise::date::{BirthDate, Date},
    state::{View, ViewError},
};

/// Most numbers and names of the alert that are looked for.
const PARTS_MAX: usize = 32;

/// Searches for every number and name of `alert`, read by `normaliser` (the profile's), itself left out when it has an id.
pub fn duplicates(
    view: &dyn View,
    alert: &pb::Alert,
    normaliser: Normaliser,
    viewer: &Viewer,
    labels: &dyn LabelSource,
    profile: &pb::SearchProfile,
) -> Result<SearchAnswer, ViewError> {
    let limits = SearchLimits { except: alert.id.parse().ok(), ..Default::default() };
    run(view, &query(alert, normaliser, PARTS_MAX), viewer, labels, profile, limits)
}

/// The alerts, in any state and whoever may see them, that may share a name or a number with `alert`. No budget applies.
pub(crate) fn namesakes(
    view: &dyn View,
    alert: &pb::Alert,
    normaliser: Normaliser,
    viewer: &Viewer,
    rules: &RuleSet,
) -> Result<BTreeSet<AlertId>, ViewError> {
    let mut query = query(alert, normaliser, usize::MAX);
    for person in &mut query.persons {
        (person.birth_date, person.gender, person.with_coincidences) = (Date::UNKNOWN, 0, true);
        person.nationalities.clear();
    }
    held::candidates(view, &[query], viewer, rules)
}

/// The parts of `alert` that it is compared by, and no others: of victims, descriptions and notes there is nothing in it.
pub fn compared_by(alert: &pb::Alert) -> pb::Alert {
    let identity = |whole: &pb::Identity| pb::Identity {
        kind: whole.kind.clone(),
        names: whole.names.clone(),
        birth_dates: whole.birth_dates.clone(),
        gender: whole.gender.clone(),
        nationalities: whole.nationalities.clone(),
        national_numbers: whole.national_numbers.clone(),
        documents: whole.documents.clone(),
        ..Default::default()
    };
    let organisation = |whole: &pb::OrganisationIdentity| pb::OrganisationIdentity {
        kind: whole.kind.clone(),
        names: whole.names.clone(),
        registration_numbers: whole.registration_numbers.clone(),
        ..Default::default()
    };
    let object = |whole: &pb::Object| pb::Object {
        class: whole.class.clone(),
        detail: whole.detail.clone(),
        numbers: whole.numbers.clone(),
        number_range_to: whole.number_range_to.clone(),
        ..Default::default()
    };
    let identities = alert.identities.as_ref().map(|section| pb::IdentitySection {
        identities: section.identities.iter().map(identity).collect(),
        organisations: section.organisations.iter().map(organisation).collect(),
        ..Default::default()
    });
    let objects = alert
        .objects
        .as_ref()
        .map(|section| pb::ObjectSection { objects: section.objects.iter().map(object).collect() });
    pb::Alert { identities, objects, ..Default::default() }
}

/// The alert as a query for alerts like it.
fn query(alert: &pb::Alert, normaliser: Normaliser, parts_max: usize) -> ParsedQuery {
    let identifiers = identifier::identifiers(alert, normaliser);
    let mut forms = Vec::from_iter(alert.identities.iter().flat_map(|section| form::name_forms(section, normaliser)));
    forms.sort_by_key(|form| form.is_generated);
    let is_cut = identifiers.len().max(forms.len()) > parts_max;
    let gaps = is_cut.then(|| Gap::always("check fewer names and numbers at a time")).into_iter().collect();
    let numbers = identifiers.into_iter().take(parts_max).flat_map(|identifier| {
        let whole = NumberQuery {
            kinds: vec![identifier.kind],
            only_leg: true,
            country: identifier.country,
            only_country: true,
            make: identifier.make,
            model: identifier.model,
            ..NumberQuery::new(normaliser, Leg::Any, &identifier.number)
        };
        [whole.clone()].into_iter().chain(identifier.parts.into_iter().map(move |part| whole.for_part(part)))
    });
    let persons = forms.into_iter().take(parts_max).map(person);
    ParsedQuery { normaliser, numbers: numbers.collect(), persons: persons.collect(), gaps, ..Default::default() }
}

fn person(form: NameForm) -> PersonQuery {
    let stated = form.dates.first().map(|birth| birth.date);
    // One that is about right, or that an alias alone gave, would leave out others that are as likely.
    let is_sure = !form.dates.iter().any(|birth| birth.is_span() || *birth == BirthDate::UNKNOWN);
    let birth_date = stated.filter(|_| is_sure).unwrap_or(Date::UNKNOWN);
    PersonQuery {
        tokens: form.tokens,
        birth_date,
        other_birth_date: Date::UNKNOWN,
        gender: form.traits.gender,
        nationalities: form.traits.nationalities,
        strict: false,
        names_may_be_cut: false,
        with_coincidences: false,
        notes: Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use alert_synth::Generator;

    use super::*;

    #[test]
    fn names_beyond_the_limit_are_a_gap() {
        let mut alert = Generator::new(3).person(1);
        assert!(query(&alert, Normaliser::default(), PARTS_MAX).gaps.is_empty());
        let identities = &mut alert.identities.as_mut().unwrap().identities;
        identities.resize(PARTS_MAX + 1, identities[0].clone());
        assert!(query(&alert, Normaliser::default(), PARTS_MAX).gaps[0].is_certain);
    }

    #[test]
    fn the_parts_that_an_alert_is_compared_by_ask_the_same_as_the_whole() {
        let (generator, normaliser) = (Generator::new(3), Normaliser::default());
        for alert in (0..500).flat_map(|number| [generator.person(number), generator.object(number)]) {
            assert_eq!(
                query(&compared_by(&alert), normaliser, PARTS_MAX),
                query(&alert, normaliser, PARTS_MAX),
                "{:?}",
                alert.core
            );
        }
    }
}

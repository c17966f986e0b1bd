//! Data about the victim of a misused identity. Each category of data is kept only with consent and is removed when the
//! consent is withdrawn (Regulation (EU) 2018/1862 Art. 62).

use super::time::{field_ms, from_ms};
use crate::{pb, search::score::distance::within_one};

/// Takes data out of an identity.
type Remove = fn(&mut pb::Identity);
/// Says whether an identity holds data.
type Holds = fn(&pb::Identity) -> bool;

/// Values of list "victim-field" that are about fields of the identity, with the fields they cover.
const FIELDS: [(&str, Holds, Remove); 8] = [
    ("names", |identity| !identity.names.is_empty(), |identity| identity.names.clear()),
    (
        "birth",
        |identity| !identity.birth_dates.is_empty() || !identity.birth_places.is_empty(),
        |identity| {
            identity.birth_dates.clear();
            identity.birth_places.clear();
        },
    ),
    ("gender", |identity| identity.gender.is_some(), |identity| identity.gender = None),
    ("nationalities", |identity| !identity.nationalities.is_empty(), |identity| identity.nationalities.clear()),
    ("documents", |identity| !identity.documents.is_empty(), |identity| identity.documents.clear()),
    (
        "national-numbers",
        |identity| !identity.national_numbers.is_empty(),
        |identity| identity.national_numbers.clear(),
    ),
    (
        "physical",
        |identity| {
            !identity.physical_marks.is_empty() || identity.height_cm.is_some() || !identity.description.is_empty()
        },
        |identity| {
            identity.physical_marks.clear();
            identity.height_cm = None;
            identity.description.clear();
        },
    ),
    ("addresses", |identity| !identity.addresses.is_empty(), |identity| identity.addresses.clear()),
];

/// The record field with which an agreement grants [`for_officers`].
pub(super) const TELL_APART_FIELD: &str = "victims.how_to_tell_apart";

/// Only the texts on how to tell each victim from the person sought. A text may quote any of the victim's data, so
/// it is left out while a consent is withdrawn.
pub fn for_officers(section: pb::VictimSection) -> Option<pb::VictimSection> {
    let consents = |victim: &pb::Victim| {
        victim.consents.iter().flat_map(|it| &it.field_category).all(|code| has_consent(victim, &code.value))
    };
    let texts =
        section.victims.into_iter().filter(consents).map(|it| it.how_to_tell_apart).filter(|text| !text.is_empty());
    let victims = Vec::from_iter(texts.map(|how_to_tell_apart| pb::Victim { how_to_tell_apart, ..Default::default() }));
    (!victims.is_empty()).then_some(pb::VictimSection { victims })
}

/// Kinds of data that a victim's identity holds without a consent in force.
pub fn without_consent(victim: &pb::Victim) -> Vec<&'static str> {
    let Some(identity) = &victim.identity else { return Vec::new() };
    FIELDS
        .into_iter()
        .filter(|(category, holds, _)| holds(identity) && !has_consent(victim, category))
        .map(|(category, ..)| category)
        .collect()
}

fn has_consent(victim: &pb::Victim, category: &str) -> bool {
    victim.consents.iter().any(|consent| {
        consent.withdrawn_at.is_none() && consent.field_category.as_ref().is_some_and(|code| code.value == category)
    })
}

/// `category` names something that the store keeps of a victim, or that this one consented to.
pub fn concerns(victim: &pb::Victim, category: &str) -> bool {
    let consented = || victim.consents.iter().filter_map(|consent| consent.field_category.as_ref());
    FIELDS.iter().any(|(known, ..)| *known == category) || consented().any(|code| code.value == category)
}

/// Removes the data that a victim's consents covered, and marks these withdrawn at `now_ms`. Empty `categories` (values
/// of the list "victim-field") = all of it. Evidence of a withdrawn consent goes with the data: it may quote them. Once
/// nothing is left of the identity, the words on how to tell victim and offender apart go too.
pub fn withdraw(victim: &mut pb::Victim, categories: &[String], now_ms: u64) {
    let concerns = |category: &str| categories.is_empty() || categories.iter().any(|one| one == category);
    for consent in &mut victim.consents {
        let category = consent.field_category.as_ref().map_or("", |code| code.value.as_str());
        if concerns(category) {
            consent.withdrawn_at.get_or_insert(from_ms(now_ms));
            consent.evidence.clear();
        }
    }
    if let Some(identity) = &mut victim.identity {
        for (_, _, remove) in FIELDS.into_iter().filter(|(category, ..)| concerns(category)) {
            remove(identity);
        }
    }
    let holds_something =
        victim.identity.as_ref().is_some_and(|identity| FIELDS.iter().any(|(_, holds, _)| holds(identity)));
    if categories.is_empty() || !holds_something {
        victim.identity = None;
        victim.how_to_tell_apart.clear();
    }
}

/// What is known of the victims of an alert that has ended: which consents they had withdrawn, should it begin anew.
pub fn withdrawals(victims: &[pb::Victim]) -> Vec<pb::Victim> {
    let withdrawn = victims.iter().map(|victim| {
        let consents = victim.consents.iter().filter(|consent| consent.withdrawn_at.is_some());
        let consents = consents.map(|consent| pb::Consent { evidence: String::new(), ..consent.clone() }).collect();
        pb::Victim { consents, ..Default::default() }
    });
    withdrawn.filter(|victim| !victim.consents.is_empty()).collect()
}

/// Withdraws from the victims of whom a source, or an officer, tells anew whatever was withdrawn `before`. A consent is known by its kind
/// and when it was given: a source may tell of its victims in another order. An officer corrects the list as it stood (`is_correction`):
/// whoever is known again as one who had not withdrawn a consent keeps it, though another did who gave the same at the same time.
/// Withdrawn consents of which nobody tells any more stay, should somebody do so again.
pub fn withdraw_again(victims: &mut Vec<pb::Victim>, before: &[pb::Victim], is_correction: bool) {
    // One who is told of as before has withdrawn nothing since, even if another gave the same consent at the same time.
    let withdrawn = before.iter().flat_map(|victim| &victim.consents).filter(|consent| consent.withdrawn_at.is_some());
    // Whoever is told of as having withdrawn is nobody else in the list.
    let open: Vec<_> = withdrawn.filter(|consent| !is_told_withdrawn(victims, consent)).collect();
    let who = |place| if is_correction { known_again(victims, place, before) } else { None };
    let known: Vec<_> = (0..victims.len()).map(who).collect();
    for (victim, same) in victims.iter_mut().zip(known).filter(|(victim, _)| !before.contains(victim)) {
        for consent in open.iter().filter(|consent| same.is_none_or(|same| !still_gives(same, consent))) {
            withdraw_consent_again(victim, consent);
        }
    }
    for victim in before {
        let withdrawn = victim.consents.iter().filter(|consent| consent.withdrawn_at.is_some());
        let consents: Vec<_> = withdrawn.filter(|consent| !is_told_withdrawn(victims, consent)).cloned().collect();
        if !consents.is_empty() {
            victims.push(pb::Victim { consents, ..Default::default() });
        }
    }
}

/// Who of `before` the victim at `place` is: whoever is like them, or else stood there, if nobody was left out since and no other is like
/// that one. Of those who withdrew no data are left to be known by.
fn known_again<'a>(victims: &[pb::Victim], place: usize, before: &'a [pb::Victim]) -> Option<&'a pb::Victim> {
    let stood_there = before.get(place).filter(|_| victims.len() >= before.len());
    let is_free = |old: &&pb::Victim| !victims.iter().any(|victim| is_like(victim, old));
    before.iter().find(|old| is_like(&victims[place], old)).or_else(|| stood_there.filter(is_free))
}

/// The two share a number, a date of birth, or a name, whose spelling may be what was corrected.
fn is_like(one: &pb::Victim, other: &pb::Victim) -> bool {
    let (Some(one), Some(other)) = (&one.identity, &other.identity) else { return false };
    share(&one.documents, &other.documents)
        || share(&one.national_numbers, &other.national_numbers)
        || share(&one.birth_dates, &other.birth_dates)
        || one.names.iter().any(|name| other.names.iter().any(|known| is_same_name(name, known)))
}

fn share<T: PartialEq>(one: &[T], other: &[T]) -> bool {
    one.iter().any(|item| other.contains(item))
}

/// Each part has one typing error at most.
fn is_same_name(one: &pb::NameForm, other: &pb::NameForm) -> bool {
    let mut parts = one.parts.iter().zip(&other.parts);
    one.parts.len() == other.parts.len()
        && parts.all(|(one, other)| within_one(&one.text, &other.text))
        && within_one(&one.full_text, &other.full_text)
}

/// One of the victims has withdrawn this consent. Another may still give the same.
fn is_told_withdrawn(victims: &[pb::Victim], consent: &pb::Consent) -> bool {
    let mut told = victims.iter().flat_map(|victim| &victim.consents);
    told.any(|one| one.withdrawn_at.is_some() && is_same(one, consent))
}

/// A consent given since the withdrawal holds.
fn withdraw_consent_again(victim: &mut pb::Victim, consent: &pb::Consent) {
    let Some(withdrawn_ms) = field_ms(&consent.withdrawn_at) else { return };
    let is_given_again = victim.consents.iter().any(|new| {
        new.field_category == consent.field_category
            && field_ms(&new.given_at).is_some_and(|given_ms| given_ms > withdrawn_ms)
    });
    if gave(victim, consent) && !is_given_again {
        let category = consent.field_category.as_ref().map_or("", |code| code.value.as_str());
        withdraw(victim, &[category.to_owned()], withdrawn_ms);
    }
}

fn gave(victim: &pb::Victim, consent: &pb::Consent) -> bool {
    victim.consents.iter().any(|one| is_same(one, consent))
}

fn still_gives(victim: &pb::Victim, consent: &pb::Consent) -> bool {
    victim.consents.iter().any(|one| one.withdrawn_at.is_none() && is_same(one, consent))
}

fn is_same(one: &pb::Consent, other: &pb::Consent) -> bool {
    (&one.field_category, &one.given_at) == (&other.field_category, &other.given_at)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn victim() -> pb::Victim {
        let consent = |value: &str| pb::Consent {
            field_category: Some(pb::Code { list: "victim-field".into(), value: value.into() }),
            given_at: Some(from_ms(1)),
            evidence: "form".into(),
            withdrawn_at: None,
        };
        pb::Victim {
            identity: Some(pb::Identity {
                names: vec![pb::NameForm { full_text: "Example".into(), ..Default::default() }],
                height_cm: Some(170),
                ..Default::default()
            }),
            consents: vec![consent("names"), consent("physical")],
            how_to_tell_apart: "scar".into(),
        }
    }

    #[test]
    fn one_category_goes_and_the_other_stays() {
        let mut victim = victim();
        withdraw(&mut victim, &["names".into()], 9);
        let identity = victim.identity.as_ref().unwrap();
        assert!(identity.names.is_empty() && identity.height_cm == Some(170));
        assert_eq!(victim.consents[0].withdrawn_at, Some(from_ms(9)));
        assert_eq!((victim.consents[1].withdrawn_at, victim.consents[1].evidence.as_str()), (None, "form"));
    }

    #[test]
    fn without_categories_nothing_of_the_victim_is_left() {
        let mut victim = victim();
        withdraw(&mut victim, &[], 9);
        assert_eq!((victim.identity, victim.how_to_tell_apart.as_str()), (None, ""));
        assert!(victim.consents.iter().all(|consent| consent.withdrawn_at.is_some() && consent.evidence.is_empty()));
    }

    #[test]
    fn withdrawing_every_category_by_name_leaves_nothing_either() {
        let mut victim = victim();
        withdraw(&mut victim, &["names".into(), "physical".into()], 9);
        assert_eq!((victim.identity, victim.how_to_tell_apart.as_str()), (None, ""));
    }

    #[test]
    fn data_without_consent_is_named() {
        let mut victim = victim();
        assert!(without_consent(&victim).is_empty());
        victim.consents.remove(1);
        assert_eq!(without_consent(&victim), ["physical"]);
        victim.consents[0].withdrawn_at = Some(from_ms(2));
        assert_eq!(without_consent(&victim), ["names", "physical"]);
    }
}

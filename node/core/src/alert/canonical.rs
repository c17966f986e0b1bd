//! Rewrites the codes and countries of a request in their canonical spelling.
//!
//! The API calls this before it validates a request and proposes a command. `apply` never does, because two releases
//! might disagree. A value that matches nothing is left as it is, for validation to report.

use alert_proto::reflect::{Reflect, each_message};

use super::{
    RuleSet, party,
    rules::{CodeList, lists},
};
use crate::pb;

/// Canonicalises every code, party and source system in `message`, at any depth. Authorities are left to
/// [`canonicalise_owner`].
pub fn canonicalise(message: &mut dyn Reflect, rules: &RuleSet) {
    each_message(message, &mut |part| {
        if let Some(code) = part.downcast::<pb::Code>() {
            if rules.list(&code.list).is_none() {
                let name = rules.list_names().find(|name| name.eq_ignore_ascii_case(&code.list));
                replace(&mut code.list, name);
            }
            if code.list != lists::AUTHORITY {
                resolve(&mut code.value, rules.list(&code.list));
            }
        } else if let Some(party) = part.downcast::<pb::Party>() {
            if let Some(code) = party::code_for(&party.code) {
                party.code = code;
            }
        } else {
            plain_fields(part, rules);
        }
    });
}

/// Fields that hold a code as a plain string, or in a `Code` whose list name is optional.
fn plain_fields(part: &mut dyn Reflect, rules: &RuleSet) {
    let resolve_all = |codes: &mut [pb::Code], list: &str| {
        codes.iter_mut().for_each(|code| resolve(&mut code.value, rules.list(list)));
    };
    if let Some(source) = part.downcast::<pb::Source>() {
        resolve(&mut source.system, rules.list(lists::SOURCE_SYSTEM));
    } else if let Some(agreement) = part.downcast::<pb::Agreement>() {
        agreement.sources.iter_mut().for_each(|system| resolve(system, rules.list(lists::SOURCE_SYSTEM)));
    } else if let Some(received) = part.downcast::<pb::ReceivedData>() {
        received.sources.iter_mut().for_each(|system| resolve(system, rules.list(lists::SOURCE_SYSTEM)));
    } else if let Some(rights) = part.downcast::<pb::FieldRights>() {
        for field in &mut rights.fields {
            match field.split_once('.') {
                Some((section, kind)) => {
                    let kind = rules.resolve("attachment-kind", kind);
                    *field = format!("{}.{kind}", section.to_ascii_lowercase());
                }
                None => field.make_ascii_lowercase(),
            }
        }
    } else if let Some(banknote) = part.downcast::<pb::Banknote>() {
        banknote.currency.make_ascii_uppercase();
    } else if let Some(name) = part.downcast::<pb::NameForm>() {
        // ISO 15924 codes are written as "Latn".
        name.script.make_ascii_lowercase();
        if let Some(initial) = name.script.get_mut(..1) {
            initial.make_ascii_uppercase();
        }
    } else if let Some(person) = part.downcast::<pb::PersonQuery>() {
        resolve_all(person.gender.as_mut_slice(), lists::GENDER);
        resolve_all(&mut person.national_number_kinds, "national-number");
    } else if let Some(document) = part.downcast::<pb::DocumentQuery>() {
        resolve_all(document.r#type.as_mut_slice(), "document-type");
    }
}

/// Canonicalises an owner's authority. Ownership compares it with the name in a certificate, so the spelling of
/// `caller_authority` takes precedence over that of the code list.
pub fn canonicalise_owner(owner: &mut pb::Owner, caller_authority: &str, rules: &RuleSet) {
    let Some(authority) = &mut owner.authority else { return };
    if !authority.value.eq_ignore_ascii_case(caller_authority) {
        resolve(&mut authority.value, rules.list(lists::AUTHORITY));
    }
    if authority.value.eq_ignore_ascii_case(caller_authority) {
        replace(&mut authority.value, Some(caller_authority));
    }
}

fn resolve(value: &mut String, list: Option<&CodeList>) {
    let listed = list.and_then(|list| list.resolve(value));
    replace(value, listed);
}

fn replace(text: &mut String, spelling: Option<&str>) {
    if let Some(spelling) = spelling.filter(|spelling| spelling != text) {
        spelling.clone_into(text);
    }
}

#[cfg(test)]
mod tests {
    use alert_synth::Generator;

    use super::*;
    use crate::alert::sample::{self, code, codes, parties, party, rules};

    fn canonical<M: Reflect>(mut message: M) -> M {
        canonicalise(&mut message, rules());
        message
    }

    #[test]
    fn every_code_and_party_of_a_record_is_read_in_any_case() {
        let generator = Generator::new(5);
        let generated = (0..200).flat_map(|number| [generator.person(number), generator.object(number)]);
        for alert in generated.chain([sample::vehicle(), sample::organisation()]) {
            let mut typed = alert.clone();
            each_message(&mut typed, &mut |part| {
                if let Some(code) = part.downcast::<pb::Code>() {
                    let is_listed = rules().list(&code.list).is_some_and(|list| list.entry(&code.value).is_some());
                    if is_listed && code.list != lists::AUTHORITY {
                        (code.list, code.value) = (code.list.to_uppercase(), code.value.to_uppercase());
                    }
                } else if let Some(party) = part.downcast::<pb::Party>() {
                    party.code.make_ascii_lowercase();
                } else if let Some(source) = part.downcast::<pb::Source>() {
                    source.system.make_ascii_lowercase();
                } else if let Some(name) = part.downcast::<pb::NameForm>() {
                    name.script.make_ascii_uppercase();
                }
            });
            assert_ne!(typed, alert);
            assert_eq!(canonical(typed), alert);
        }
    }

    #[test]
    fn every_shipped_value_is_found_in_upper_case_and_with_spaces() {
        for name in rules().list_names() {
            for (value, _) in rules().list(name).unwrap().entries() {
                assert_eq!(rules().resolve(name, &value.to_uppercase().replace('-', " ")), value, "{name}");
            }
        }
    }

    #[test]
    fn labels_and_gender_initials_are_read_and_other_words_stay() {
        for (list, typed, value) in [
            ("category", "Missing person", "missing"),
            ("vehicle-make", "ŠKODA", "skoda"),
            ("gender", "F", "female"),
            ("gender", "m", "male"),
            ("category", "m", "m"),
            ("category", "Mising", "Mising"),
            ("vehicle-make", "Trabant", "Trabant"),
        ] {
            assert_eq!(canonical(pb::Code::new(list, typed)), pb::Code::new(list, value));
        }
    }

    #[test]
    fn an_agreement_is_canonicalised_apart_from_the_names_in_certificates() {
        let rights = |fields: [&str; 2]| Some(pb::FieldRights { fields: fields.map(Into::into).into() });
        let authorities = codes("authority", &["NCA"]);
        let expected = pb::Agreement {
            sources: vec!["UK".into(), "Unlisted".into()],
            record_fields: rights(["identities", "attachments.photo"]),
            authorities,
            ..sample::agreement()
        };
        let typed = pb::Agreement {
            partner: party("France"),
            sources: vec!["uk".into(), "Unlisted".into()],
            categories: codes("category", &["ARREST", "Object Seizure"]),
            record_fields: rights(["Identities", "ATTACHMENTS.PHOTO"]),
            ..expected.clone()
        };
        assert_eq!(canonical(typed), expected);
    }

    #[test]
    fn a_query_needs_no_list_names_and_keeps_unknown_values() {
        let query = |gender: &str, nationalities: &[&str]| pb::PersonQuery {
            gender: code("", gender),
            nationalities: parties(nationalities),
            ..Default::default()
        };
        assert_eq!(canonical(query("F", &["Ivory Coast", "Narnia"])), query("female", &["CI", "Narnia"]));
    }

    #[test]
    fn an_authority_is_spelt_as_in_the_callers_certificate_or_else_as_in_the_list() {
        for (typed, certificate, stored) in [
            ("NCA", "nca", "nca"),
            ("nca", "NCA", "NCA"),
            ("Border Force", "nca", "border-force"),
            ("BKA", "nca", "BKA"),
        ] {
            let mut owner = sample::owner("GB", typed);
            canonicalise_owner(&mut owner, certificate, rules());
            assert_eq!(owner.authority, code("authority", stored));
        }
    }
}

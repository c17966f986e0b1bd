//! Translates the test's values into the API's messages, and back.

use std::sync::LazyLock;

use alert_base::time::{field_ms, from_ms};
use alert_client::pb;
use alert_core::alert::RuleSet;
use alert_test_support::requests::{self, code};

use super::super::{
    content::{
        BUREAUX, Barriers, Category, Content, Hour, Key, ListId, NAMES, PASSPORTS, Query, Reader, SOURCES, Subject,
        Terms, barrier::*,
    },
    model::differences::{Difference, Differences},
};

const HOUR_MS: u64 = 3_600_000;
const FORENAME: &str = "Osric";
const PHONE: &str = "+44 20 7946 010";
const DENIED: [(Barriers, &str); 2] = [(DENY_FR, "FR"), (DENY_DE, "DE")];
const ALLOWED: [(Barriers, &str); 2] = [(OMIT_FR, "FR"), (OMIT_DE, "DE")];
const HANDLING: [(Barriers, &str); 2] =
    [(LAW_ENFORCEMENT, "law-enforcement-only"), (COUNTER_TERRORISM, "counter-terrorism")];
const ONLY_FOR: [(Barriers, &str); 2] = [(POLICE_ONLY, "police-check"), (BORDER_ONLY, "border-control")];

/// The first hour was yesterday. A sync reads the real clock: by that, every end has passed, and no renewal is due.
pub fn hour_ms(hour: Hour) -> u64 {
    static START_MS: LazyLock<u64> =
        LazyLock::new(|| jiff::Timestamp::now().as_second().unsigned_abs() * 1000 - 24 * HOUR_MS);
    *START_MS + hour * HOUR_MS
}

/// The default rules without most unused codes. A node rebuilds its rules for each source record, which would take half
/// of the test's time.
pub fn rules() -> Vec<pb::Rules> {
    use pb::rules::Rules;
    const USED: &str = "UK BILATERAL nca btp border-force home-office england-and-wales scotland northern-ireland \
        forename surname confirmed passport arrest refusal-of-entry missing discreet-check locate serious-crime warrant \
        theft adult-other refuse-entry inform-owner locate-and-report refer-to-border-force law-enforcement-only \
        counter-terrorism police-check border-control alert-management revoked withdrawn error duplicate armed \
        not-possible";
    let is_used = |code: &str| code.is_empty() || USED.split(' ').any(|used| used == code);
    let mut documents = RuleSet::default_rules();
    for rules in documents.iter_mut().flat_map(|it| &mut it.rules) {
        match rules {
            Rules::CodeLists(codes) => {
                codes.lists.iter_mut().for_each(|list| list.entries.retain(|it| is_used(&it.value)))
            }
            Rules::Retention(retention) => retention.rules.retain(|it| is_used(&it.category) && is_used(&it.source)),
            Rules::MinimumFields(minimum) => minimum.rules.retain(|it| is_used(&it.category) && is_used(&it.source)),
            Rules::Compatibility(table) => {
                table.compatible.retain(|it| is_used(&it.a) && is_used(&it.b));
                table.priority.retain(|it| is_used(it));
            }
            _ => {}
        }
    }
    documents
}

fn selected(table: [(Barriers, &str); 2], barriers: Barriers) -> impl Iterator<Item = &str> {
    table.into_iter().filter(move |it| barriers & it.0 != 0).map(|it| it.1)
}

fn barriers_of(table: [(Barriers, &str); 2], has: impl Fn(&str) -> bool) -> Barriers {
    table.into_iter().filter(|it| has(it.1)).map(|it| it.0).sum()
}

fn born(name: usize) -> pb::PartialDate {
    pb::PartialDate::ymd(NAMES[name].1, 5, 17)
}

pub fn owner(authority: &str, phone: u8) -> pb::Owner {
    pb::Owner::new("GB", authority, pb::Contact::staffed_24h("Duty desk", format!("{PHONE}{phone}")))
}

pub fn alert(content: &Content) -> pb::Alert {
    let Content { key, subject, category, barriers, .. } = *content;
    let source = pb::Source {
        source_version: content.version,
        ..pb::Source::new(key.list.source, format!("R/{}", key.reference))
    };
    let warrant = content.warrant.map(|it| format!("W-{it}")).unwrap_or_default();
    let mut core = pb::Core::new(owner(key.list.owner, content.phone), source, category.code(), "serious-crime")
        .with_decision("warrant", warrant, "Example Court")
        .with_offence("theft");
    core.missing_person_case = code("missing-person-case", "adult-other").filter(|_| category == Category::Missing);
    let allow = match barriers & ALLOW {
        0 => Vec::new(),
        ALLOW => vec![pb::Party::new("GB")],
        _ => selected(ALLOWED, !barriers).map(pb::Party::new).collect(),
    };
    let deny = selected(DENIED, barriers).map(pb::Party::new).collect();
    core.distribution = Some(pb::Distribution { allow, deny, no_onward: false }).filter(|it| *it != Default::default());
    core.handling = selected(HANDLING, barriers).map(|it| pb::Code::new("handling", it)).collect();
    core.purposes = selected(ONLY_FOR, barriers).map(|it| pb::Code::new("purpose", it)).collect();
    [core.valid_from, core.requested_expiry] = [content.start, content.end].map(|it| it.map(hour_ms).map(from_ms));
    let identity =
        pb::Identity::new("confirmed", pb::NameForm::new(FORENAME, NAMES[subject.name].0)).born(born(subject.name));
    let action = ["arrest", "refuse-entry", "inform-owner", "discreet-check", "locate-and-report"][category as usize];
    let mut alert = pb::Alert::person(core, identity, action);
    if let Some(passport) = subject.passport {
        alert.add_document(pb::IdentityDocument::new("passport", "GB", PASSPORTS[passport]));
    }
    let armed = pb::Marker { marker: code("warning-marker", "armed"), ..Default::default() };
    alert.identities.get_or_insert_default().markers.extend(content.is_armed.then_some(armed));
    alert
}

/// The inverse of [`alert`]. `None` if the record lacks a field. A partner's record does not say who else gets it.
pub fn content(alert: &pb::Alert) -> Option<Content> {
    let (core, identity) = (alert.core.as_ref()?, alert.identities.as_ref()?.identities.first()?);
    let (owner, source) = (core.owner.as_ref()?, core.source.as_ref()?);
    let (authority, category) = (&owner.authority.as_ref()?.value, &core.category.as_ref()?.value);
    let last_digit = |text: &str| text.bytes().last().map(|it| it - b'0');
    let list = ListId {
        owner: BUREAUX.into_iter().find(|it| it == authority)?,
        source: SOURCES.into_iter().find(|it| *it == source.system)?,
    };
    let parts = &identity.names.first()?.parts;
    let name = NAMES.iter().position(|it| parts.iter().any(|part| part.text == it.0))?;
    let passport = PASSPORTS.iter().position(|it| identity.documents.iter().any(|document| document.number == *it));
    let pb::Distribution { allow, deny, .. } = core.distribution.clone().unwrap_or_default();
    let barriers = barriers_of(DENIED, |code| deny.iter().any(|it| it.code == code))
        | barriers_of(ALLOWED, |code| !allow.is_empty() && allow.iter().all(|it| it.code != code))
        | barriers_of(HANDLING, |code| core.handling.iter().any(|it| it.value == code))
        | barriers_of(ONLY_FOR, |code| core.purposes.iter().any(|it| it.value == code));
    let [start, end] =
        [&core.valid_from, &core.requested_expiry].map(|it| field_ms(it).map(|ms| (ms - hour_ms(0)) / HOUR_MS));
    Some(Content {
        key: Key { list, reference: last_digit(&source.reference)? },
        subject: Subject { name, passport },
        category: Category::ALL.into_iter().find(|it| it.code() == category)?,
        warrant: last_digit(&core.decision.as_ref()?.reference),
        barriers,
        is_armed: !alert.identities.as_ref()?.markers.is_empty(),
        phone: last_digit(&owner.contact.as_ref()?.phone)?,
        start,
        end,
        version: source.source_version,
    })
}

pub fn query(query: Query) -> pb::Query {
    match query {
        Query::Name(name) => pb::Query::person(format!("{FORENAME} {}", NAMES[name].0)).born(born(name)),
        Query::Passport(passport) => pb::Query::document(PASSPORTS[passport]),
    }
}

pub fn differences(told: impl Iterator<Item = pb::AnswerDifference>) -> Differences {
    let translate = |it| match it {
        pb::AnswerDifference::NewCandidate => Difference::NewCandidate,
        pb::AnswerDifference::Gone => Difference::Gone,
        pb::AnswerDifference::OtherSubject => Difference::OtherSubject,
        pb::AnswerDifference::OtherAction => Difference::OtherAction,
        pb::AnswerDifference::OtherWarning => Difference::OtherWarning,
        other => panic!("the store has sent the difference {other:?}"),
    };
    told.map(translate).collect()
}

pub fn country(reader: Reader) -> &'static str {
    ["GB", "GB", "FR", "DE"][reader as usize]
}

pub fn agreement(partner: Reader, terms: Terms) -> pb::Agreement {
    let is_covered = |it: &Category| terms.excluded != Some(*it) && (terms.covert || *it != Category::Covert);
    let categories = Vec::from_iter(Category::ALL.into_iter().filter(is_covered));
    pb::Agreement {
        partner: Some(pb::Party::new(country(partner))),
        covert: categories.contains(&Category::Covert),
        categories: categories.into_iter().map(|it| pb::Code::new("category", it.code())).collect(),
        handling: code("handling", HANDLING[0].1).into_iter().filter(|_| terms.law_enforcement).collect(),
        purposes: ONLY_FOR.map(|it| pb::Code::new("purpose", it.1)).into(),
        may_watch_lists: true,
        ..requests::agreement(&agreement_id(partner))
    }
}

pub fn agreement_id(partner: Reader) -> String {
    format!("agreement-{}", country(partner).to_lowercase())
}

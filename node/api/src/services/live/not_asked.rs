//! Warnings that name the sources and sub-queries that a search left out.

use std::cell::LazyCell;

use alert_core::{
    pb::{self, Leg},
    search::query::{self, ParsedQuery},
};
use alert_proto::Findings;

use super::{admits_purpose, has_ended, known};
use crate::{
    pipeline::{call::Call, read::Reading},
    services::search::parsed,
};

fn warning(message: String) -> pb::Fault {
    pb::Fault { field_path: String::new(), code: Findings::NOT_ASKED.into(), message, warning: true }
}

/// The warning for a source that runs only `legs`, if the query has input for others or there are `guesses`.
fn of_legs(source: &str, query: &pb::Query, legs: &[i32], guesses: Vec<&str>) -> Option<pb::Fault> {
    let has_mrz = !query.mrz.is_empty();
    let inputs = [
        (Leg::Document, "documents", query.document.is_some() || has_mrz),
        (Leg::Person, "names and personal numbers", query.person.is_some() || has_mrz),
        (Leg::Vehicle, "vehicles", query.vehicle.is_some()),
        (Leg::Object, "objects", query.object.is_some()),
    ];
    let given = inputs.into_iter().filter(|(_, _, is_given)| *is_given || !query.any_number.is_empty());
    let left: Vec<_> =
        given.filter(|(leg, ..)| !legs.contains(&(*leg as i32))).map(|(_, name, _)| name).chain(guesses).collect();
    (!left.is_empty()).then(|| warning(format!("{source} was not asked for {}", left.join(", "))))
}

/// The warning for input that the query's own `legs` exclude.
pub fn by_query(reading: &Reading, query: &pb::Query) -> Option<pb::Fault> {
    if query.legs.is_empty() { None } else { of_legs(reading.rules.own_source(), query, &query.legs, Vec::new()) }
}

fn closed_to_purpose(source: &str) -> pb::Fault {
    // Clients of release 0.5.0 recognise it by these words.
    let message = format!("{source} was not asked: it is not open to this purpose");
    pb::Fault { field_path: Findings::PURPOSE_FIELD.into(), ..warning(message) }
}

/// The warnings for followed sources that the call's purpose excludes. Partners get none of their alerts, and a
/// gateway bureau all.
pub fn by_purpose(reading: &Reading) -> impl Iterator<Item = pb::Fault> {
    let purpose = reading.viewer.purpose().filter(|_| reading.agreement.is_none() && !reading.viewer.keeps_foreign());
    purpose.into_iter().flat_map(|purpose| reading.rules.followed_closed_to(purpose)).map(closed_to_purpose)
}

/// One warning for each source that the caller may know of, and that did not get the whole query.
pub fn sources(call: &Call, reading: &Reading, query: &pb::Query, named: &[String]) -> Vec<pb::Fault> {
    let unnamed = |source: &str| {
        let is_named = named.is_empty() || named.iter().any(|name| name.eq_ignore_ascii_case(source));
        (!is_named).then(|| warning(format!("{source} was not asked: the request names other sources")))
    };
    let parsed = LazyCell::new(|| parsed(reading, Some(query)).unwrap_or_default());
    let live = known(call, reading).filter_map(|source| {
        if has_ended(reading, source) {
            return Some(warning(format!("{} was not asked: our agreement with it has ended", source.name)));
        }
        if !admits_purpose(call, reading, source) {
            return Some(closed_to_purpose(&source.name));
        }
        let legs = source.legs.iter().copied().filter(|leg| query.legs.is_empty() || query.legs.contains(leg));
        let legs = Vec::from_iter(legs);
        unnamed(&source.name).or_else(|| of_legs(&source.name, query, &legs, guesses(&parsed, &legs)))
    });
    unnamed(reading.rules.own_source()).into_iter().chain(live).collect()
}

/// The readings within `legs` that our own search tries, and that are not sent.
fn guesses(parsed: &ParsedQuery, legs: &[i32]) -> Vec<&'static str> {
    let runs = |leg: Leg| legs.contains(&leg.into());
    let is_sent = |leg| match leg {
        query::Leg::Document => runs(Leg::Document),
        query::Leg::Person => runs(Leg::Person),
        query::Leg::Vehicle => runs(Leg::Vehicle),
        query::Leg::Object => runs(Leg::Object),
        query::Leg::Any => !legs.is_empty(),
    };
    [
        parsed.numbers.iter().any(|it| it.is_cut && is_sent(it.leg)).then_some("parts of the number"),
        (parsed.has_guessed_name && runs(Leg::Person)).then_some("other readings of the name"),
        (parsed.has_repaired_mrz && (runs(Leg::Person) || runs(Leg::Document))).then_some("the repaired MRZ"),
    ]
    .into_iter()
    .flatten()
    .collect()
}

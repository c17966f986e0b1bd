//! Warnings that name the sources and sub-queries that a search left out.

use alert_core::{
    alert::time::civil_date,
    pb::{self, Leg},
    search::query::parse,
};
use alert_proto::Findings;

use super::{admits_purpose, has_ended, known, query::for_source};
use crate::api::{pipeline::read::Reading, request::call::Call};

fn warning(message: String) -> pb::Fault {
    pb::Fault { field_path: String::new(), code: Findings::NOT_ASKED.into(), message, warning: true }
}

/// The warning for a source that runs only `legs`, if the query has input for others.
fn of_legs(source: &str, query: &pb::Query, legs: &[i32]) -> Option<pb::Fault> {
    let has_mrz = !query.mrz.is_empty();
    let inputs = [
        (Leg::Document, "documents", query.document.is_some() || has_mrz),
        (Leg::Person, "names and personal numbers", query.person.is_some() || has_mrz),
        (Leg::Vehicle, "vehicles", query.vehicle.is_some()),
        (Leg::Object, "objects", query.object.is_some()),
    ];
    let given = inputs.into_iter().filter(|(_, _, is_given)| *is_given || !query.any_number.is_empty());
    let left: Vec<_> = given.filter(|(leg, ..)| !legs.contains(&(*leg as i32))).map(|(_, name, _)| name).collect();
    (!left.is_empty()).then(|| warning(format!("{source} was not asked for {}", left.join(", "))))
}

/// The warning for input that the query's own `legs` exclude.
pub fn by_query(reading: &Reading, query: &pb::Query) -> Option<pb::Fault> {
    if query.legs.is_empty() { None } else { of_legs(reading.rules.own_source(), query, &query.legs) }
}

/// One warning for each source that the caller may know of, and that did not get the whole query.
pub fn sources(call: &Call, reading: &Reading, query: &pb::Query, named: &[String]) -> Vec<pb::Fault> {
    let unnamed = |source: &str| {
        let is_named = named.is_empty() || named.iter().any(|name| name.eq_ignore_ascii_case(source));
        (!is_named).then(|| warning(format!("{source} was not asked: the request names other sources")))
    };
    let live = known(call, reading).filter_map(|source| {
        if has_ended(reading, source) {
            return Some(warning(format!("{} was not asked: our agreement with it has ended", source.name)));
        }
        if !admits_purpose(call, reading, source) {
            return Some(warning(format!("{} was not asked: it is not open to this purpose", source.name)));
        }
        let legs = source.legs.iter().copied().filter(|leg| query.legs.is_empty() || query.legs.contains(leg));
        unnamed(&source.name).or_else(|| {
            let of_legs = of_legs(&source.name, query, &Vec::from_iter(legs));
            if !for_source(query, source).is_some_and(|sent| has_cut_readings(reading, &sent)) {
                return of_legs;
            }
            let start = of_legs.map_or_else(|| format!("{} was not asked for", source.name), |it| it.message + ",");
            Some(warning(format!("{start} parts of the number")))
        })
    });
    unnamed(reading.rules.own_source()).into_iter().chain(live).collect()
}

/// True if our own search also tries a shortened number, which is not sent.
fn has_cut_readings(reading: &Reading, query: &pb::Query) -> bool {
    let parsed = parse(&reading.canonical(query), civil_date(reading.now_ms).year, reading.normaliser);
    parsed.is_ok_and(|parsed| parsed.numbers.iter().any(|number| number.is_cut))
}

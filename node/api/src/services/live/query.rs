//! The part of a query that a live source gets.

use alert_core::{
    alert::time::CivilDate,
    pb::{self, Leg},
    search::{doubts, readings},
};

use crate::outbound::limits::READINGS_MAX;

const LEGS: [Leg; 4] = [Leg::Document, Leg::Person, Leg::Vehicle, Leg::Object];

/// `query` without the input of sub-queries that `source` is not asked; `None` if nothing is left. An MRZ is sent whole
/// if its document or its holder is asked for.
pub fn for_source(query: &pb::Query, source: &pb::LiveSource) -> Option<pb::Query> {
    let runs =
        |leg: Leg| source.legs.contains(&(leg as i32)) && (query.legs.is_empty() || query.legs.contains(&(leg as i32)));
    let text_if = |is_sent: bool, text: &String| if is_sent { text.clone() } else { String::new() };
    let input = pb::Query {
        document: query.document.clone().filter(|_| runs(Leg::Document)),
        mrz: text_if(runs(Leg::Document) || runs(Leg::Person), &query.mrz),
        person: query.person.clone().filter(|_| runs(Leg::Person)),
        vehicle: query.vehicle.clone().filter(|_| runs(Leg::Vehicle)),
        object: query.object.clone().filter(|_| runs(Leg::Object)),
        any_number: text_if(LEGS.into_iter().any(runs), &query.any_number),
        ..Default::default()
    };
    if input == pb::Query::default() {
        return None;
    }
    // Explicit legs also restrict the kinds of number that match, so they are sent only if they restrict anything.
    let is_unrestricted = query.legs.is_empty() && LEGS.into_iter().all(runs);
    let legs = LEGS.into_iter().filter(|leg| !is_unrestricted && runs(*leg)).map(|leg| leg as i32).collect();
    Some(pb::Query { legs, mrz_with_coincidences: query.mrz_with_coincidences, ..input })
}

/// The names and numbers within the texts of `query`, which a source may not read. The n-th query has the n-th
/// reading of each field. Cut readings are guesses, and are not sent.
pub fn other_readings(query: &pb::Query, today: CivilDate) -> Vec<pb::Query> {
    let nth = |n: usize| {
        let (mut other, mut is_new) = (query.clone(), false);
        if let Some(person) = &mut other.person {
            let names = readings::names(&Vec::from_iter(person.names.iter().map(String::as_str)));
            if let Some(name) = names.into_iter().nth(n) {
                (person.names, is_new) = (vec![name], true);
            }
            is_new |= person.birth_date.take_if(|it| doubts::may_be_default_date(it, today)).is_some() && n == 0;
        }
        for text in numbers(&mut other) {
            if let Some(number) = readings::numbers(text).into_iter().filter(|it| !it.is_cut).nth(n) {
                (*text, is_new) = (number.text, true);
            }
        }
        is_new.then_some(other)
    };
    (0..=READINGS_MAX).map_while(nth).collect()
}

fn numbers(query: &mut pb::Query) -> Vec<&mut String> {
    let mut numbers = vec![&mut query.any_number];
    numbers.extend(query.document.as_mut().map(|it| &mut it.number));
    numbers.extend(query.object.as_mut().map(|it| &mut it.number));
    numbers.extend(query.person.as_mut().map(|it| &mut it.national_number));
    if let Some(vehicle) = &mut query.vehicle {
        numbers.extend([&mut vehicle.vin, &mut vehicle.engine_number]);
        numbers.extend(vehicle.plate.as_mut().map(|it| &mut it.number));
    }
    numbers
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_default_date_is_also_left_out() {
        let today = CivilDate { year: 2026, month: 5, day: 17 };
        let born = |birth_date| pb::Query {
            person: Some(pb::PersonQuery { names: vec!["Pim Orlend".into()], birth_date, ..Default::default() }),
            ..Default::default()
        };
        let others = |(year, month, day)| other_readings(&born(Some(pb::PartialDate::ymd(year, month, day))), today);
        for date in [(1900, 1, 1), (1970, 1, 1), (2026, 5, 17)] {
            assert_eq!(others(date), [born(None)]);
        }
        assert_eq!(others((1981, 3, 14)), []);
    }
}

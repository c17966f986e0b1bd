//! The searches for a traveller, and for the aircraft or ship of a list.

use super::{Document, Extras, Traveller};
use crate::pb;

/// The searches for one traveller. Sub-queries are independent, so a name shares a query with a document.
pub(super) fn of_traveller(traveller: &Traveller, extras: &Extras, with_coincidences: bool) -> Vec<pb::Query> {
    let person = |(names, birth_date): (&Vec<String>, _)| pb::PersonQuery {
        names: names.clone(),
        with_coincidences,
        birth_date,
        gender: traveller.gender.map(|gender| pb::Code::new("gender", gender)),
        nationalities: traveller.nationalities.iter().copied().map(pb::Party::new).collect(),
        ..Default::default()
    };
    let other_date = traveller.birth_date.zip(traveller.other_birth_year);
    let other_date = other_date.map(|(date, year)| Some(pb::PartialDate { year: Some(year), ..date }));
    let uncertain = traveller.uncertain_birth_date.filter(|_| traveller.birth_date.is_none());
    let dates: Vec<_> = [traveller.birth_date].into_iter().chain(other_date).chain(uncertain.map(Some)).collect();
    let mut readings = traveller.name_readings(&extras.other_names);
    // A zone searches its holder too, with the date of birth.
    let holder = format!("{}<<{}", traveller.surname, traveller.given.join("<")).replace(' ', "<").to_uppercase();
    let is_holder = |line: &str| {
        let fields = [line.get(..), line.get(5..line.len().min(44)), line.get(60..)];
        fields.into_iter().flatten().any(|field| field.trim_end_matches('<') == holder.trim_end_matches('<'))
    };
    if traveller.birth_date.is_none() && traveller.mrz.lines().any(is_holder) {
        let own = traveller.name_readings(&[]);
        readings.retain(|names| !own.contains(names));
    }
    let mut persons = readings.iter().flat_map(|names| dates.iter().map(move |date| (names, *date))).map(person);
    let mut documents = traveller.documents.iter().map(of_document);
    let pairs = std::iter::repeat_with(|| pb::Query {
        person: persons.next(),
        document: documents.next(),
        ..Default::default()
    });
    let mut queries: Vec<_> = pairs.take_while(|query| query.person.is_some() || query.document.is_some()).collect();
    // The number of an identity card is often its holder's national number.
    for card in traveller.documents.iter().filter(|document| document.kind == Some("identity-card")) {
        let person = pb::PersonQuery { national_number: card.number.clone(), ..Default::default() };
        queries.push(pb::Query { person: Some(person), ..Default::default() });
    }
    queries.extend(
        (!traveller.mrz.is_empty())
            .then(|| pb::Query { mrz_with_coincidences: with_coincidences, ..pb::Query::mrz(&traveller.mrz) }),
    );
    queries.extend(extras.vehicles.iter().map(|number| of_vehicle(number)));
    queries
}

/// Lists and alerts often disagree about a document's type, so any type matches.
pub(super) fn of_document(document: &Document) -> pb::DocumentQuery {
    let issuing_country = document.country.map(pb::Party::new);
    pb::DocumentQuery { number: document.number.clone(), issuing_country, r#type: None }
}

pub(super) fn of_craft(number: &str) -> Vec<pb::Query> {
    let object = |class| pb::ObjectQuery {
        class: Some(pb::Code::new("object-class", class)),
        number: number.to_owned(),
        ..Default::default()
    };
    let (aircraft, boat) = (Some(object("aircraft")), Some(object("boat")));
    // A name is no plate.
    let vehicle = if number.contains(char::is_numeric) { of_vehicle(number) } else { pb::Query::default() };
    vec![pb::Query { object: aircraft, ..vehicle }, pb::Query { object: boat, ..Default::default() }]
}

fn of_vehicle(number: &str) -> pb::Query {
    let plate = Some(pb::NumberPlate { number: number.to_owned(), country: None });
    let is_vin = number.bytes().filter(u8::is_ascii_alphanumeric).count() == 17;
    let vin = if is_vin { number.to_owned() } else { String::new() };
    pb::Query { vehicle: Some(pb::VehicleQuery { plate, vin, ..Default::default() }), ..Default::default() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_uncertain_date_is_searched_with_and_without() {
        let born = Some(pb::PartialDate::ymd(1988, 6, 27));
        let traveller = Traveller { surname: "THAWZELIN".into(), uncertain_birth_date: born, ..Traveller::default() };
        let queries = of_traveller(&traveller, &Extras::default(), false);
        assert_eq!(Vec::from_iter(queries.into_iter().map(|it| it.person.unwrap().birth_date)), [None, born]);
    }

    #[test]
    fn both_centuries_and_every_document_are_searched() {
        let document = |kind, number: &str| Document { kind: Some(kind), number: number.into(), country: None };
        let child = Traveller {
            surname: "THAWZELIN".into(),
            birth_date: Some(pb::PartialDate::ymd(2024, 5, 11)),
            other_birth_year: Some(1924),
            documents: vec![document("passport", "P1"), document("visa", "V2"), document("identity-card", "I3")],
            ..Traveller::default()
        };
        let queries = of_traveller(&child, &Extras::default(), false);
        let persons = || queries.iter().filter_map(|query| query.person.as_ref());
        assert_eq!(Vec::from_iter(persons().filter_map(|person| person.birth_date?.year)), [2024, 1924]);
        assert_eq!(persons().next_back().unwrap().national_number, "I3");
        let numbers = queries.iter().filter_map(|query| Some(query.document.as_ref()?.number.as_str()));
        assert_eq!(Vec::from_iter(numbers), ["P1", "V2", "I3"]);
    }
}

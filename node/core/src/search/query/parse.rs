//! Converts `pb::Query` to [`ParsedQuery`]. Every searchable part is kept, and all validation errors are reported at
//! once.

mod companies;
mod internal_passport;
mod person;
mod readings;
mod zone;

use alert_base::time::CivilDate;
use prost::Message;

use super::{Gap, Leg, NumberQuery, ParsedQuery, typed};
use crate::{
    alert::{check_digit, party},
    limits::{QUERY_BYTES_MAX, QUERY_LEGS_MAX, QUERY_TEXT_BYTES_MAX, SHORT_TEXT_BYTES_MAX},
    pb,
    search::{
        Normaliser,
        identifier::stated,
        normalise::{
            country::Country,
            number::{NumberKind, VIN_CHARS, VIN_TAIL_CHARS},
        },
    },
};

const MISTYPED: &str = "correct the number, whose check digit does not match";

/// Checks a query and reads it by `normaliser`. `reference_year` is the present year: the pivot of two-digit years of birth.
/// What cannot be searched is a warning beside what can. The error is for a query in which nothing can, and holds every
/// fault.
pub fn parse(query: &pb::Query, reference_year: u32, normaliser: Normaliser) -> Result<ParsedQuery, Vec<pb::Fault>> {
    parse_on(query, reference_year, CivilDate { year: reference_year, month: 12, day: 31 }, normaliser)
}

/// As [`parse`]. Nobody is born after `today`.
pub fn parse_on(
    query: &pb::Query,
    reference_year: u32,
    today: CivilDate,
    normaliser: Normaliser,
) -> Result<ParsedQuery, Vec<pb::Fault>> {
    check_size(query)?;
    let mut parser = Parser {
        today,
        legs: legs(query),
        explicit: !query.legs.is_empty(),
        parsed: ParsedQuery { normaliser, ..Default::default() },
        faults: Vec::new(),
    };
    for (at, leg) in query.legs.iter().enumerate() {
        if pb::Leg::try_from(*leg).is_err() || *leg == pb::Leg::Unspecified as i32 {
            parser.fault(&format!("query.legs[{at}]"), "UNKNOWN_CODE", "is not a known leg (sub-query)");
        }
    }
    if let Some(document) = &query.document {
        parser.document(document);
    }
    if !query.mrz.is_empty() {
        parser.zone(query, reference_year);
    }
    if let Some(person) = &query.person {
        parser.person(person);
    }
    if let Some(vehicle) = &query.vehicle {
        parser.vehicle(vehicle);
    }
    if let Some(object) = &query.object {
        parser.object(object);
    }
    if !query.any_number.is_empty() {
        parser.any_number(&query.any_number);
    }
    parser.finish()
}

/// A search costs what its query holds: of one that is too large nothing is searched.
fn check_size(query: &pb::Query) -> Result<(), Vec<pb::Fault>> {
    let bytes = query.encoded_len();
    if bytes > QUERY_BYTES_MAX {
        let message = format!("{bytes} bytes; at most {QUERY_BYTES_MAX} are allowed");
        return Err(vec![fault("query", "TOO_LARGE", message, false)]);
    }
    let legs = query.legs.len();
    if legs > QUERY_LEGS_MAX {
        let message = format!("{legs} legs; at most {QUERY_LEGS_MAX} are allowed");
        return Err(vec![fault("query.legs", "TOO_MANY", message, false)]);
    }
    Ok(())
}

fn legs(query: &pb::Query) -> Vec<Leg> {
    query
        .legs
        .iter()
        .filter_map(|leg| match pb::Leg::try_from(*leg) {
            Ok(pb::Leg::Document) => Some(Leg::Document),
            Ok(pb::Leg::Person) => Some(Leg::Person),
            Ok(pb::Leg::Vehicle) => Some(Leg::Vehicle),
            Ok(pb::Leg::Object) => Some(Leg::Object),
            _ => None,
        })
        .collect()
}

struct Parser {
    today: CivilDate,
    legs: Vec<Leg>,
    explicit: bool,
    parsed: ParsedQuery,
    faults: Vec<pb::Fault>,
}

fn fault(path: &str, code: &str, message: impl Into<String>, warning: bool) -> pb::Fault {
    pb::Fault { field_path: path.into(), code: code.into(), message: message.into(), warning }
}

fn value(code: &Option<pb::Code>) -> String {
    code.as_ref().map(|code| code.value.clone()).unwrap_or_default()
}

impl Parser {
    fn runs(&self, leg: Leg) -> bool {
        !self.explicit || self.legs.contains(&leg)
    }

    /// Something that cannot be searched: a warning if something else can.
    fn fault(&mut self, path: &str, code: &str, message: impl Into<String>) {
        self.faults.push(fault(path, code, message, false));
    }

    /// A sub-query that cannot be searched. If others can, the response says that the search was incomplete.
    fn refuse(&mut self, path: &str, code: &str, message: impl Into<String>) {
        self.fault(path, code, message);
        self.parsed.gaps.push(Gap::always("correct the part of the query that was refused"));
    }

    fn warn(&mut self, path: &str, code: &str, message: impl Into<String>) {
        self.parsed.warnings.push(fault(path, code, message, true));
    }

    /// A country of the query. One that nobody knows (a misread zone, the sign on a car) contradicts no record, and is told.
    fn country(&mut self, path: &str, code: &str) -> Country {
        if !code.trim_matches([' ', '<']).is_empty() && party::lookup(code).is_none() {
            self.warn(path, "UNKNOWN_CODE", "is not a known country or organisation code: searched without it");
        }
        Country::new(code)
    }

    fn party(&mut self, path: &str, party: Option<&pb::Party>) -> Country {
        party.map_or(Country::UNKNOWN, |party| self.country(path, &party.code))
    }

    /// A number of a leg; `None` when there is none, or it is faulty, or its leg is left out.
    fn number(&mut self, leg: Leg, path: &str, text: &str) -> Option<NumberQuery> {
        if text.is_empty() {
            return None;
        }
        if text.len() > QUERY_TEXT_BYTES_MAX {
            self.refuse(path, "TOO_LONG", format!("is longer than {QUERY_TEXT_BYTES_MAX} bytes"));
            return None;
        }
        if let Some((code, message)) = typed::refusal_of_number(text) {
            self.refuse(path, code, message);
            return None;
        }
        let mut number = NumberQuery { only_leg: self.explicit, ..NumberQuery::new(self.parsed.normaliser, leg, text) };
        number.with_other_zeros = typed::with_other_zeros(text, &number.number);
        if number.number.is_empty() {
            self.refuse(path, "NO_CONTENT", "must contain a letter or a digit");
            return None;
        }
        self.runs(leg).then_some(number)
    }

    fn document(&mut self, document: &pb::DocumentQuery) {
        if let Some(mut number) = self.number(Leg::Document, "query.document.number", &document.number) {
            number.country = self.party("query.document.issuing_country", document.issuing_country.as_ref());
            number.document_type = value(&document.r#type);
            self.add_number(number, &document.number);
        } else if document.number.is_empty() {
            self.refuse("query.document.number", "REQUIRED", "a document search needs a number");
        }
    }

    fn vehicle(&mut self, vehicle: &pb::VehicleQuery) {
        let make = stated(vehicle.make.as_ref());
        let model = self.model("query.vehicle.model", &vehicle.model);
        if let Some(mut vin) = self.number(Leg::Vehicle, "query.vehicle.vin", &vehicle.vin) {
            vin.kinds = vec![NumberKind::Vin];
            // Older vehicles have short chassis numbers, so any length is searched.
            let length = vin.number.chars().count();
            if length != VIN_TAIL_CHARS && length != VIN_CHARS {
                self.parsed.gaps.push(Gap::unless_found("give the whole VIN of 17 characters, or its last 8"));
            }
            let refined = vin.normaliser.refine(NumberKind::Vin, vin.number.clone());
            if check_digit::vin(&refined) == Some(false) {
                self.warn("query.vehicle.vin", "CHECK_DIGIT", "the check digit does not match");
                vin.notes.push("check digit of the vehicle identification number failed".into());
            }
            (vin.make, vin.model) = (make.clone(), model.clone());
            self.add_number(vin, &vehicle.vin);
        }
        if let Some(plate) = &vehicle.plate
            && let Some(mut number) = self.number(Leg::Vehicle, "query.vehicle.plate.number", &plate.number)
        {
            number.kinds = vec![NumberKind::Plate];
            number.country = self.party("query.vehicle.plate.country", plate.country.as_ref());
            (number.make, number.model) = (make.clone(), model.clone());
            self.add_number(number, &plate.number);
        }
        if let Some(mut engine) = self.number(Leg::Vehicle, "query.vehicle.engine_number", &vehicle.engine_number) {
            engine.kinds = vec![NumberKind::VehicleEngine, NumberKind::EngineSerial];
            (engine.make, engine.model) = (make, model);
            self.add_number(engine, &vehicle.engine_number);
        }
        let plate = vehicle.plate.as_ref().map_or("", |plate| plate.number.as_str());
        if vehicle.vin.is_empty() && plate.is_empty() && vehicle.engine_number.is_empty() {
            self.refuse("query.vehicle", "REQUIRED", "a vehicle search needs a VIN, plate or engine number");
        }
    }

    fn object(&mut self, object: &pb::ObjectQuery) {
        if let Some(mut number) = self.number(Leg::Object, "query.object.number", &object.number) {
            number.object_class = value(&object.class);
            number.make = stated(object.make.as_ref());
            number.model = self.model("query.object.model", &object.model);
            number.calibre = stated(object.calibre.as_ref());
            let currency = object.currency.as_bytes();
            let is_currency = currency.len() == 3 && currency.iter().all(u8::is_ascii_alphabetic);
            number.currency = self.narrowing("query.object.currency", &object.currency, is_currency);
            let is_amount = object.denomination.parse::<f64>().is_ok_and(f64::is_finite);
            number.denomination = self.narrowing("query.object.denomination", &object.denomination, is_amount);
            let refined = number.normaliser.refine(NumberKind::Imo, number.number.clone());
            if number.object_class == "boat" && check_digit::imo(&refined) == Some(false) {
                self.warn("query.object.number", "CHECK_DIGIT", "the check digit of the IMO number does not match");
                self.parsed.gaps.push(Gap::unless_found(MISTYPED));
            }
            if number.object_class == "container" && check_digit::container(&number.number) == Some(false) {
                self.warn(
                    "query.object.number",
                    "CHECK_DIGIT",
                    "the check digit of the container number does not match",
                );
                self.parsed.gaps.push(Gap::unless_found(MISTYPED));
            }
            self.add_number(number, &object.number);
        } else if object.number.is_empty() {
            self.refuse("query.object.number", "REQUIRED", "an object search needs a number");
        }
    }

    /// What records have in one form alone, in lower case. In another it would contradict them all: it is left out, and
    /// told.
    fn narrowing(&mut self, path: &str, text: &str, has_form: bool) -> String {
        if has_form || text.is_empty() {
            return text.to_lowercase();
        }
        self.warn(path, "BAD_FORMAT", "has an invalid format: searched without it");
        String::new()
    }

    fn model(&mut self, path: &str, text: &str) -> String {
        self.narrowing(path, text, text.len() <= SHORT_TEXT_BYTES_MAX)
    }

    fn any_number(&mut self, text: &str) {
        let explicit = std::mem::take(&mut self.explicit);
        let number = self.number(Leg::Any, "query.any_number", text);
        self.explicit = explicit;
        let Some(number) = number else { return };
        if !explicit {
            self.add_number(number, text);
            return;
        }
        for leg in self.legs.clone() {
            self.add_number(NumberQuery { leg, only_leg: true, ..number.clone() }, text);
        }
    }

    fn finish(mut self) -> Result<ParsedQuery, Vec<pb::Fault>> {
        if self.parsed.numbers.is_empty() && self.parsed.persons.is_empty() {
            if self.faults.is_empty() {
                self.fault("query", "REQUIRED", "contains nothing to search for");
            }
            return Err(self.faults);
        }
        let told = self.faults.into_iter().map(|fault| pb::Fault { warning: true, ..fault });
        self.parsed.warnings.extend(told);
        Ok(self.parsed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::search::normalise::date::Date;

    const YEAR: u32 = 2026;
    fn parse(query: &pb::Query, year: u32) -> Result<ParsedQuery, Vec<pb::Fault>> {
        super::parse(query, year, Normaliser::default())
    }

    const TD3: &str = "P<UTOERIKSSON<<ANNA<MARIA<<<<<<<<<<<<<<<<<<<\nL898902C36UTO7408122F1204159ZE184226B<<<<<10";

    fn codes(faults: &[pb::Fault]) -> Vec<(&str, &str)> {
        faults.iter().map(|fault| (fault.field_path.as_str(), fault.code.as_str())).collect()
    }

    #[test]
    fn a_zone_feeds_the_document_leg_and_the_person_leg() {
        let parsed = parse(&pb::Query { mrz: TD3.into(), ..Default::default() }, YEAR).unwrap();
        assert_eq!(parsed.numbers[0].number, "L898902C3");
        assert_eq!(parsed.numbers[0].document_type, "passport");
        assert_eq!(parsed.persons[0].tokens.len(), 3);
        assert_eq!(parsed.persons[0].birth_date, Date { year: 1974, month: 8, day: 12 });
        assert!(parsed.warnings.is_empty());
        let legs = vec![pb::Leg::Person as i32];
        let restricted = parse(&pb::Query { mrz: TD3.into(), legs, ..Default::default() }, YEAR).unwrap();
        assert!(restricted.numbers.is_empty() && restricted.persons.len() == 1);
    }

    #[test]
    fn a_failed_check_digit_warns_and_the_search_goes_on() {
        let parsed = parse(&pb::Query { mrz: TD3.replace("7408122", "7408132"), ..Default::default() }, YEAR).unwrap();
        assert_eq!(
            codes(&parsed.warnings),
            [("query.mrz.birth_date", "CHECK_DIGIT"), ("query.mrz.composite", "CHECK_DIGIT")]
        );
        assert!(parsed.warnings.iter().all(|warning| warning.warning));
        assert_eq!((parsed.numbers.len(), parsed.persons.len()), (1, 1));
    }

    #[test]
    fn all_faults_are_told_at_once() {
        let query = pb::Query {
            document: Some(pb::DocumentQuery { number: " - ".into(), ..Default::default() }),
            person: Some(pb::PersonQuery {
                names: vec!["x".repeat(2000)],
                birth_date: Some(pb::PartialDate { year: Some(19), month: Some(13), day: Some(1) }),
                ..Default::default()
            }),
            vehicle: Some(pb::VehicleQuery::default()),
            legs: vec![99],
            ..Default::default()
        };
        assert_eq!(
            codes(&parse(&query, YEAR).unwrap_err()),
            [
                ("query.legs[0]", "UNKNOWN_CODE"),
                ("query.document.number", "NO_CONTENT"),
                ("query.person.birth_date.year", "OUT_OF_RANGE"),
                ("query.person.birth_date.month", "OUT_OF_RANGE"),
                ("query.person.names", "TOO_LONG"),
                ("query.vehicle", "REQUIRED"),
            ]
        );
        assert_eq!(codes(&parse(&pb::Query::default(), YEAR).unwrap_err()), [("query", "REQUIRED")]);
    }

    #[test]
    fn a_query_of_many_legs_or_great_length_is_not_searched() {
        let legs = |legs| pb::Query { any_number: "AB 123".into(), legs, ..Default::default() };
        assert_eq!(parse(&legs(vec![1, 2, 3, 4]), YEAR).unwrap().numbers.len(), QUERY_LEGS_MAX);
        assert_eq!(codes(&parse(&legs(vec![1; 5]), YEAR).unwrap_err()), [("query.legs", "TOO_MANY")]);

        let model = |bytes| {
            let object = pb::ObjectQuery { number: "AB 123".into(), model: "x".repeat(bytes), ..Default::default() };
            pb::Query { object: Some(object), ..Default::default() }
        };
        let parsed = parse(&model(SHORT_TEXT_BYTES_MAX + 1), YEAR).unwrap();
        assert_eq!(codes(&parsed.warnings), [("query.object.model", "BAD_FORMAT")], "no record has such a model");
        assert!(parsed.numbers[0].model.is_empty());
        let refused = parse(&model(QUERY_BYTES_MAX), YEAR).unwrap_err();
        assert_eq!(codes(&refused), [("query", "TOO_LARGE")]);
        assert!(refused[0].message.contains("at most 16384"), "{refused:?}");
    }

    #[test]
    fn an_unreadable_zone_stops_a_query_only_when_nothing_else_is_asked() {
        let zone = pb::Query { mrz: "HELLO".into(), ..Default::default() };
        assert_eq!(codes(&parse(&zone, YEAR).unwrap_err()), [("query.mrz", "UNREADABLE")]);
        let both = pb::Query { any_number: "AB 123".into(), ..zone };
        let parsed = parse(&both, YEAR).unwrap();
        assert_eq!(codes(&parsed.warnings), [("query.mrz", "UNREADABLE")]);
        assert_eq!(parsed.numbers[0].number, "AB123");
    }
}

//! Turns an MRZ into document and person sub-queries.

use super::{
    Parser,
    internal_passport::{self, InternalPassport},
};
use crate::{
    limits::QUERY_TEXT_BYTES_MAX,
    pb,
    search::{
        mrz::{self, Mrz},
        normalise::{country::Country, number::NumberKind},
        query::{Gap, Leg, NumberQuery, PersonQuery, typed},
    },
};

const PATH: &str = "query.mrz";

/// Issuers of identity cards that are known, and reported stolen, by the holder's number: Spain's DNI.
const KNOWN_BY_PERSONAL_NUMBER: [&str; 1] = ["ESP"];

impl Parser {
    /// Searches the plain reading and the repaired one. The warnings are those of the better reading.
    pub(super) fn zone(&mut self, query: &pb::Query, reference_year: u32) {
        if query.mrz.len() > QUERY_TEXT_BYTES_MAX {
            return self.refuse(PATH, "TOO_LONG", format!("is longer than {QUERY_TEXT_BYTES_MAX} bytes"));
        }
        let normaliser = self.parsed.normaliser;
        let plain = normaliser.asked_zone(&query.mrz, reference_year);
        let is_intact = plain.as_ref().is_ok_and(|zone| zone.is_understood() && zone.notes.is_empty());
        let respaced = (!is_intact).then(|| mrz::respaced(&query.mrz, reference_year)).flatten();
        let repaired = respaced.and_then(|text| normaliser.asked_zone(&text, reference_year).ok()).map(|mut zone| {
            zone.notes.push("the MRZ's spaces, fillers or line breaks were corrected".into());
            zone
        });
        let (best, other, is_respaced) = match (plain, repaired) {
            (Ok(plain), Some(repaired)) if repaired.rank() < plain.rank() => (repaired, Some(plain), true),
            (Ok(plain), repaired) => (plain, repaired, false),
            (Err(_), Some(repaired)) => (repaired, None, true),
            (Err(error), None) => return self.refuse(PATH, "UNREADABLE", error.to_string()),
        };
        let mut notes = best.notes.clone();
        for check in &best.failed_checks {
            self.warn(&format!("{PATH}.{check}"), "CHECK_DIGIT", format!("the check digit of {check} does not match"));
            notes.push(format!("check digit of {check} failed"));
        }
        best.notes.iter().for_each(|note| self.warn(PATH, "DAMAGED", note.clone()));
        self.country(&format!("{PATH}.issuing_country"), &best.issuing_country);
        self.country(&format!("{PATH}.nationality"), &best.nationality);
        // Only the dates confirm where the fields of a respaced reading start.
        let is_unconfirmed = is_respaced && best.failed_dates() > 0;
        if !best.is_understood() || is_unconfirmed || typed::has_wildcard(&query.mrz) {
            self.parsed.gaps.push(Gap::always("check the MRZ, or search by its name and its document number"));
        }
        let (is_repaired, before) = (other.is_some() || !best.notes.is_empty(), self.parsed.persons.len());
        if let Some(InternalPassport { name, number }) = internal_passport::read(&query.mrz) {
            if number.is_none() {
                self.parsed.gaps.push(Gap::always("check the MRZ, or search by its name and its document number"));
            }
            let (primary, secondary) = (name.split_whitespace().map(str::to_owned).collect(), Vec::new());
            let zone = Mrz { document_number: number.unwrap_or_default(), primary, secondary, ..best.clone() };
            self.zone_numbers(&zone, &notes);
            self.zone_person(&zone, query.mrz_with_coincidences, &notes);
        }
        for zone in [best].into_iter().chain(other) {
            self.zone_numbers(&zone, &notes);
            self.zone_person(&zone, query.mrz_with_coincidences, &notes);
        }
        self.parsed.has_repaired_mrz = is_repaired || self.parsed.persons.len() > before + 1;
    }

    fn zone_numbers(&mut self, zone: &Mrz, notes: &[String]) {
        let number = |leg: Leg, text: &str| NumberQuery {
            country: Country::new(&zone.issuing_country),
            notes: notes.to_vec(),
            ..NumberQuery::new(self.parsed.normaliser, leg, text)
        };
        let mut numbers = vec![NumberQuery {
            only_leg: self.explicit,
            document_type: document_type(&zone.document_code).into(),
            ..number(Leg::Document, &zone.document_number)
        }];
        // A personal number stays when name and passport change, as they do with a marriage.
        let is_card_number = KNOWN_BY_PERSONAL_NUMBER.contains(&zone.issuing_country.as_str());
        let as_document = is_card_number.then_some((Leg::Document, NumberKind::Document));
        for (leg, kind) in as_document.into_iter().chain([(Leg::Person, NumberKind::NationalNumber)]) {
            let personal =
                |text| NumberQuery { kinds: vec![kind], only_leg: true, only_country: true, ..number(leg, text) };
            numbers.extend(zone.personal_numbers.iter().map(String::as_str).map(personal));
        }
        for number in numbers {
            let is_new =
                !self.parsed.numbers.iter().any(|known| (known.leg, &known.number) == (number.leg, &number.number));
            if is_new && self.runs(number.leg) && !number.number.is_empty() {
                self.parsed.numbers.push(number);
            }
        }
    }

    fn zone_person(&mut self, zone: &Mrz, with_coincidences: bool, notes: &[String]) {
        let words: Vec<&str> = zone.secondary.iter().chain(&zone.primary).map(String::as_str).collect();
        let person = PersonQuery {
            tokens: self.parsed.normaliser.tokens(&words),
            birth_date: zone.birth_date,
            other_birth_date: zone.other_birth_date,
            gender: zone.gender,
            nationalities: Some(Country::new(&zone.nationality))
                .filter(|country| country.is_known())
                .into_iter()
                .collect(),
            strict: false,
            names_may_be_cut: zone.names_may_be_cut,
            with_coincidences,
            notes: notes.to_vec(),
        };
        if self.runs(Leg::Person) {
            self.add_person(person.clone(), &words);
            self.add_without_fillers(&person, &zone.primary, &zone.secondary);
        }
    }
}

/// The value of the list "document-type" for a document code of a zone (ICAO 9303 parts 4 to 7).
fn document_type(code: &str) -> &'static str {
    match code.as_bytes() {
        [b'P', ..] => "passport",
        [b'V', ..] => "visa",
        [b'I', b'R'] | [b'A', b'R'] => "residence-permit",
        [b'I' | b'C', ..] => "identity-card",
        _ => "",
    }
}

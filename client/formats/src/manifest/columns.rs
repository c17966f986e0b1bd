//! The meaning of a passenger list's columns. It knows the column names of `import`, and a few more.

use super::headers::{describes, foreign, hinted, is_qualified};
use crate::{
    alerts::{Column, is_same, unnamed},
    error::quoted,
    field,
};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Meaning {
    Surname,
    Given,
    FullName,
    /// A maiden name or an alias.
    OtherName,
    /// "Other names", which are middle names on some forms and aliases on others.
    GivenOrOther,
    Born,
    BornMonthFirst,
    BornAndPlace,
    /// A date of birth that may be another person's.
    SomebodyBorn,
    Sex,
    Nationality,
    Number(Option<&'static str>),
    DocumentType,
    Issuer,
    Mrz,
    Vehicle,

    /// The aircraft or ship.
    Craft,
    Remark,
    Seat,
    Booking,
    Role,
    /// Neither a name nor a number is expected. It is searched as free text.
    Descriptive,
    /// The user has said that it holds nothing to search.
    Unused,
}

/// The user's word on columns. Each is named by its header, or by its letter as in "column C".
#[derive(Debug, Clone, Default)]
pub struct Columns(Vec<(String, Meaning)>);

impl Columns {
    /// Reads the file's column `header` as the known column `column`.
    ///
    /// # Errors
    /// `column` is not a known column.
    pub fn rename(&mut self, header: &str, column: &str) -> Result<(), String> {
        let known = "Surname, Forenames, Full name, Alias, Date of birth, Sex, Nationality, Document number, \
                     Issuing country, MRZ, Registration or Remarks";
        let meaning = meaning(column).ok_or_else(|| format!("{} is not a column; use {known}", quoted(column)))?;
        self.0.push((header.to_owned(), meaning));
        Ok(())
    }

    /// Declares that a column holds nothing to search.
    pub fn ignore(&mut self, header: &str) {
        self.0.push((header.to_owned(), Meaning::Unused));
    }

    fn given(&self, header: &str) -> Option<Meaning> {
        self.0.iter().find(|(name, _)| is_same(name, header)).map(|(_, meaning)| *meaning)
    }

    pub(super) fn by_header(&self, header: &str) -> Option<Meaning> {
        self.given(header).or_else(|| meaning(header))
    }

    pub(super) fn by_position(&self, position: usize) -> Option<Meaning> {
        if self.0.is_empty() { None } else { self.given(&unnamed(position)) }
    }
}

const HINTED_BYTES_MAX: usize = 120;

pub(super) fn meaning(header: &str) -> Option<Meaning> {
    if header.len() > HINTED_BYTES_MAX || header.contains([',', ';', '\t', '|']) {
        return english(header);
    }
    // Another person's date of birth would hide the traveller's alert.
    let is_date = |it: &Meaning| matches!(it, Meaning::Born | Meaning::BornMonthFirst | Meaning::BornAndPlace);
    let own =
        || english(header).map(|it| if is_date(&it) && is_qualified(header) { Meaning::SomebodyBorn } else { it });
    hinted(header).or_else(|| foreign(header)).or_else(own).or_else(|| describes(header))
}

pub(super) fn is_name(meaning: Meaning) -> bool {
    matches!(meaning, Meaning::FullName | Meaning::Surname | Meaning::Given)
}

/// The columns that a layout file may name.
pub(super) fn english(header: &str) -> Option<Meaning> {
    let first_line = header.split_once('\n').and_then(|(line, _)| exactly(line));
    // "Name (next of kin)" is no hint.
    let unbracketed = || exactly(header.split_once('(')?.0).filter(|it| !is_name(*it));
    exactly(header).or(first_line).or_else(unbracketed)
}

pub(super) fn exactly(header: &str) -> Option<Meaning> {
    // Forms number their headers: "4. Family name".
    let header = header.trim_start_matches(|next: char| !next.is_alphabetic() && !",;\t|".contains(next));
    // The IMO's crew and passenger lists.
    if header.eq_ignore_ascii_case("family name, given names") {
        return Some(Meaning::FullName);
    }
    if header.len() > 80 || header.contains([',', ';', '\t', '|']) {
        return None;
    }
    Some(match Column::find(header) {
        Some(Column::Surname) => Meaning::Surname,
        Some(Column::Forenames | Column::MiddleNames) => Meaning::Given,
        Some(Column::FullName) => Meaning::FullName,
        Some(Column::Aliases) => Meaning::OtherName,
        Some(Column::DateOfBirth) => Meaning::Born,
        Some(Column::Sex) => Meaning::Sex,
        Some(Column::Nationality) => Meaning::Nationality,
        Some(Column::DocumentNumber) => Meaning::Number(None),
        Some(Column::PassportNumber) => Meaning::Number(Some("passport")),
        Some(Column::DocumentType) => Meaning::DocumentType,
        Some(Column::IssuingCountry) => Meaning::Issuer,
        Some(Column::Registration | Column::Vin) => Meaning::Vehicle,
        Some(Column::Note) => Meaning::Remark,
        Some(Column::IssueDate | Column::PlaceOfBirth | Column::RegistrationCountry) => Meaning::Descriptive,
        Some(Column::Make | Column::Model | Column::Colour | Column::VehicleType) => Meaning::Descriptive,
        Some(Column::Address | Column::ContactName) => Meaning::Descriptive,
        _ => return by_words(&header.to_lowercase()),
    })
}

/// Recognises headers such as "visa no", "secondpassportnumber" or "passenger name".
fn by_words(header: &str) -> Option<Meaning> {
    let words: Vec<_> = header.split(|next: char| !next.is_alphabetic()).filter(|word| !word.is_empty()).collect();
    let key = words.concat();
    let has = |parts: &[&str]| parts.iter().any(|part| key.contains(part));
    let has_word = |wanted: &[&str]| words.iter().any(|word| wanted.contains(word));
    let is_document = has(&["passport", "doc", "visa", "card", "permit", "licen", "nationalid", "seaman", "seamen"])
        || key.starts_with("td")
        || key.starts_with("id");
    let is_number = has(&["number"])
        || ["no", "nr", "num", "passport", "visa", "document"].iter().any(|end| key.ends_with(end))
        || key.ends_with("id") && !has(&["valid", "paid", "void"]);
    let says_number = has(&["number"]) || has_word(&["no", "nr"]);
    let person = ["passenger", "traveller", "traveler", "pax", "crew"].iter().find_map(|word| key.strip_prefix(word));
    Some(match &*key {
        "" | "no" | "number" | "code" => return None,
        "mrz" | "mrzline" | "machinereadablezone" => Meaning::Mrz,
        "seat" | "seatnumber" | "seatno" => Meaning::Seat,
        "pnr" | "booking" | "bookingreference" | "bookingref" => Meaning::Booking,
        "role" | "type" | "travellertype" | "passengertype" | "paxtype" => Meaning::Role,
        "given" | "first" | "middle" => Meaning::Given,
        "othernames" | "othername" => Meaning::GivenOrOther,
        "last" | "family" | "surnames" => Meaning::Surname,
        "vehicle" | "car" | "trailer" | "coach" | "coachreg" => Meaning::Vehicle,
        "birthday" => Meaning::Born,
        "nat" => Meaning::Nationality,
        _ if has(&["name"]) && has(&["maiden", "birth", "former", "previous", "nick", "married"]) => Meaning::OtherName,
        _ if has(&["birth", "dob"]) && has(&["mmdd"]) && !has(&["yymmdd"]) => Meaning::BornMonthFirst,
        _ if has(&["birth"]) && has(&["date"]) && has(&["place"]) => Meaning::BornAndPlace,
        _ if has(&["birth"]) && has(&["date"]) || key.starts_with("dob") || has_word(&["dob"]) => Meaning::Born,
        _ if person.is_some_and(|rest| ["dob", "sdob", "born", "birthday"].contains(&rest)) => Meaning::Born,
        _ if has_word(&["ship", "vessel", "aircraft", "tail", "imo"]) && !has(&["type", "flag", "list"]) => {
            Meaning::Craft
        }
        _ if has_word(&["plate"]) || has_word(&["vehicle", "car", "trailer"]) && (has(&["reg"]) || says_number) => {
            Meaning::Vehicle
        }
        _ if is_document && says_number => Meaning::Number(field::document_kind(&key)),
        _ if has(&["expir", "valid", "nature"]) || is_document && has(&["date"]) => Meaning::Descriptive,
        _ if key.ends_with("issued") || key.ends_with("issuedon") => Meaning::Descriptive,
        _ if is_document && has(&["type"]) => Meaning::DocumentType,
        _ if has(&["issu"]) && !has(&["date"]) || is_document && has(&["country"]) => Meaning::Issuer,
        _ if is_document && is_number => Meaning::Number(field::document_kind(&key)),

        _ => {
            return person
                .filter(|rest| rest.contains("name"))
                .and_then(|rest| exactly(rest).or_else(|| exactly(rest.strip_prefix('s')?)));
        }
    })
}

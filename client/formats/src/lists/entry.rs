//! An entry of a published list, in the same form for every publisher. A bad value costs that value and earns a
//! [`Flaw`]; it never costs the entry.

use alert_base::{doubts::is_birth_date, limits::SHORT_TEXT_BYTES_MAX, time::CivilDate};
use alert_proto::v1 as pb;

use super::{Item, Unknown, UnknownKind, element::Element, names};
use crate::{error::quoted, field, limits::ENTRY_ITEMS_MAX, numbers};

/// What an entry is about.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it all")]
pub enum Subject {
    #[default]
    Person,
    Organisation,
    Ship,
    Aircraft,
    Vehicle,
}

/// Why the subject is listed.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Listing {
    /// A United Kingdom travel ban.
    TravelBan,
    /// A ship that may not enter a United Kingdom port.
    PortBan,
    /// United Kingdom sanctions with a measure that the reader does not know. It may bar entry.
    UnknownMeasure,
    /// Other sanctions, such as an asset freeze.
    Sanctions,
    /// United Nations sanctions. The list does not say whether travel is banned.
    UnSanctions,
    /// An INTERPOL red notice.
    RedNotice,
    /// An INTERPOL yellow notice.
    YellowNotice,
    /// An INTERPOL-United Nations special notice.
    UnNotice,
    /// Wanted, according to a third party's data set.
    Wanted,
    /// The list gives no ground.
    #[default]
    Other,
}

/// The role of a name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it all")]
pub enum NameKind {
    Primary,
    Variation,
    OriginalScript,
    Birth,
    Former,
    Alias,
    WeakAlias,
}

/// One name of the subject.
#[derive(Debug, Clone, PartialEq)]
pub struct Name {
    /// Its role.
    pub kind: NameKind,
    /// Empty if the list does not divide the name.
    pub given: String,
    /// The surname, or the whole name.
    pub last: String,
    /// A date of birth that is used with this name only.
    pub birth_date: Option<pb::BirthDate>,
}

impl Name {
    /// The whole name.
    pub fn text(&self) -> String {
        format!("{} {}", self.given, self.last).trim().to_owned()
    }
}

/// An identity document or a national number.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Document {
    /// A value of the code list "document-type".
    pub kind: Option<&'static str>,
    /// The number, without the words around it.
    pub number: String,
    /// The issuer.
    pub country: Option<&'static str>,
}

/// The charge of an arrest warrant.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Charge {
    /// The country that issued the warrant.
    pub country: Option<&'static str>,
    /// The charge, followed by its translation.
    pub text: String,
}

/// A value that was left out or changed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Flaw {
    /// A value of the code list "quality-flag".
    pub flag: &'static str,
    /// What happened to which value.
    pub message: String,
}

/// One entry. Countries are canonical party codes.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Entry {
    /// The publisher's key.
    pub reference: String,
    /// Keys that the entry had before entries were merged.
    pub former_references: Vec<String>,
    /// What it is about.
    pub subject: Subject,
    /// Why it is listed.
    pub listing: Listing,
    /// Each name once.
    pub names: Vec<Name>,
    /// Each date of birth once.
    pub birth_dates: Vec<pb::BirthDate>,
    /// A value of the code list "gender".
    pub gender: Option<&'static str>,
    /// Nationalities, or the flag or country of registration of an object.
    pub countries: Vec<&'static str>,
    /// Places of birth.
    pub birth_places: Vec<String>,
    /// Documents and national numbers.
    pub documents: Vec<Document>,
    /// IMO numbers of a ship, or the registration numbers of any other subject.
    pub numbers: Vec<String>,
    /// Height in centimetres.
    pub height_cm: Option<u32>,
    /// Charges of a red notice.
    pub charges: Vec<Charge>,
    /// The sanctions imposed, in the publisher's words.
    pub measures: Vec<String>,
    /// The regime or authority that listed it.
    pub regime: String,
    /// When it was listed.
    pub listed: Option<pb::PartialDate>,
    /// Further facts as free text, each with its label.
    pub notes: Vec<String>,
    /// Values that were left out or changed.
    pub flaws: Vec<Flaw>,
    /// Fields and measures that the reader does not know, each once.
    pub unknown: Vec<Unknown>,
}

/// Adds `value` unless the list has it. Returns false if the list is full.
fn add<T: PartialEq>(list: &mut Vec<T>, value: T) -> bool {
    let is_known = list.contains(&value);
    let has_room = list.len() < ENTRY_ITEMS_MAX;
    if !is_known && has_room {
        list.push(value);
    }
    is_known || has_room
}

impl Entry {
    pub(super) fn new(reference: &str, subject: Subject, listing: Listing) -> Self {
        Self { reference: field::line(reference), subject, listing, ..Self::default() }
    }

    pub(super) fn flaw(&mut self, flag: &'static str, message: String) {
        add(&mut self.flaws, Flaw { flag, message });
    }

    pub(super) fn push<T: PartialEq>(&mut self, list: fn(&mut Self) -> &mut Vec<T>, value: T) {
        if !add(list(self), value) {
            self.flaw("shortened", format!("a list has more than {ENTRY_ITEMS_MAX} values"));
        }
    }

    /// Records the fields of `element` that were neither read nor skipped. A reader calls it last.
    pub(super) fn account_for(&mut self, element: &Element) {
        element.unknown().into_iter().for_each(|unknown| self.push(|entry| &mut entry.unknown, unknown));
    }

    pub(super) fn unknown_measure(&mut self, measure: &str) {
        self.push(|entry| &mut entry.unknown, Unknown::new(UnknownKind::Measure, measure));
    }

    /// The text as one line that the store accepts; empty for a placeholder.
    pub(super) fn short(&mut self, text: &str) -> String {
        if text.contains(char::REPLACEMENT_CHARACTER) {
            self.flaw("unreadable-field", format!("{} has lost a character", quoted(text)));
        }
        let text = field::line(text);
        if text.len() > SHORT_TEXT_BYTES_MAX {
            self.flaw("shortened", format!("{} is longer than {SHORT_TEXT_BYTES_MAX} bytes", quoted(&text)));
        }
        let is_empty = !text.contains(char::is_alphanumeric) || text == "na" || text.eq_ignore_ascii_case("n/a");
        if is_empty { String::new() } else { field::shortened(&text, SHORT_TEXT_BYTES_MAX).to_owned() }
    }

    pub(super) fn name(&mut self, kind: NameKind, given: &str, last: &str) {
        self.dated_name(kind, given, last, None);
    }

    pub(super) fn dated_name(&mut self, kind: NameKind, given: &str, last: &str, birth_date: Option<pb::BirthDate>) {
        let (mut given, mut last) = (self.short(&field::name(given)), self.short(&field::name(last)));
        if last.is_empty() {
            last = std::mem::take(&mut given);
        }
        if !last.is_empty() {
            self.push(|entry| &mut entry.names, Name { kind, given, last, birth_date });
        }
    }

    pub(super) fn country(&mut self, text: &str) -> Option<&'static str> {
        let text = field::line(text);
        if field::is_placeholder(&text) {
            return None;
        }
        let country = field::country(&text);
        if country.is_none() {
            self.flaw("unknown-country", format!("unknown country {}", quoted(&text)));
        }
        country
    }

    pub(super) fn nationality(&mut self, text: &str) {
        if let Some(country) = self.country(text) {
            self.push(|entry| &mut entry.countries, country);
        }
    }

    /// Reads a date of birth. One that cannot be read, or does not exist, is kept as text with its year.
    pub(super) fn date_of_birth(&mut self, text: &str, today: CivilDate) -> Option<pb::BirthDate> {
        let text = self.short(text.trim().trim_start_matches('\''));
        let date = with_unknown_parts(&text).or_else(|| field::date(&text));
        if field::is_placeholder(&text) || date == Some(pb::PartialDate::default()) {
            return None;
        }
        if let Some(date) = date.filter(|date| is_birth_date(date, today)) {
            return Some(date.into());
        }
        self.flaw("unreadable-field", format!("{} is not a date of birth", quoted(&text)));
        let is_year = |year: &u32| is_birth_date(&pb::PartialDate::in_year(*year), today);
        let numbers = text.split(|next: char| !next.is_ascii_digit()).filter_map(|digits| digits.parse().ok());
        let years: Vec<u32> = numbers.filter(is_year).collect();
        let year = years.first().copied().filter(|_| years.len() == 1);
        Some(pb::BirthDate { year, as_given: text, ..Default::default() })
    }

    pub(super) fn born(&mut self, text: &str, today: CivilDate) {
        if let Some(date) = self.date_of_birth(text, today) {
            self.push(|entry| &mut entry.birth_dates, date);
        }
    }

    pub(super) fn birth_place(&mut self, parts: &[&str]) {
        let parts: Vec<_> = parts.iter().map(|part| field::line(part)).filter(|part| !part.is_empty()).collect();
        let place = self.short(&parts.join(", "));
        if !place.is_empty() {
            self.push(|entry| &mut entry.birth_places, place);
        }
    }

    /// Finds the numbers in `text`, which may have words around them.
    fn numbers_in(&mut self, text: &str) -> Vec<String> {
        let text = field::line(text);
        let found = [numbers::find(&text), numbers::among_labels(&text)].concat();
        if found.is_empty() && !field::is_placeholder(&text) {
            self.flaw("unreadable-field", format!("{} has no usable number", quoted(&text)));
        }
        found
    }

    pub(super) fn document(&mut self, kind: Option<&'static str>, text: &str, country: &str) {
        let country = self.country(country);
        for number in self.numbers_in(text) {
            self.push(|entry| &mut entry.documents, Document { kind, number, country });
        }
    }

    pub(super) fn number(&mut self, text: &str) {
        let numbers = match self.subject {
            Subject::Ship => self.numbers_in(text.trim().trim_start_matches("IMO")),
            Subject::Aircraft | Subject::Vehicle => vec![self.short(text)],
            // The whole text stays, because a registration number may be short or have no digit.
            Subject::Person | Subject::Organisation => [vec![self.short(text)], numbers::among_labels(text)].concat(),
        };
        for number in numbers.into_iter().filter(|number| !number.is_empty()) {
            self.push(|entry| &mut entry.numbers, number);
        }
    }

    /// Adds a number that is neither a document's nor an object's registration, such as a tax number or a call sign.
    pub(super) fn other_number(&mut self, text: &str) {
        if matches!(self.subject, Subject::Person | Subject::Organisation) {
            return self.number(text);
        }
        let number = self.short(text);
        if !number.is_empty() {
            self.push(|entry| &mut entry.documents, Document { kind: None, number, country: None });
        }
    }

    fn has_number(&self, number: &str) -> bool {
        let key = numbers::compact(number);
        let mut known = self.documents.iter().map(|document| &document.number).chain(&self.numbers);
        known.any(|known| numbers::compact(known) == key)
    }

    /// Adds the numbers and aliases in free text. Call it after [`Entry::document`], which knows the issuer.
    pub(super) fn remark(&mut self, text: &str) {
        let text = field::line(text);
        for number in if self.subject == Subject::Person { numbers::passports(&text) } else { Vec::new() } {
            if self.documents.iter().all(|known| known.number != number) {
                self.push(|entry| &mut entry.documents, Document { kind: Some("passport"), number, country: None });
            }
        }
        for number in numbers::in_remark(&text).into_iter().take(ENTRY_ITEMS_MAX) {
            if !self.has_number(&number) {
                self.other_number(&number);
            }
        }
        names::in_remark(&text).iter().for_each(|name| self.name(NameKind::WeakAlias, "", name));
    }

    pub(super) fn note(&mut self, label: &str, text: &str) {
        let text = field::line(text);
        if !text.is_empty() {
            self.push(|entry| &mut entry.notes, format!("{label}: {text}"));
        }
    }

    /// The entry, unless it cannot be identified or no search could find it.
    pub(super) fn finish(self, place: impl std::fmt::Display) -> Item {
        // The publisher may have renamed the field that is missing.
        let cause = |lack: &str| {
            let unknown = self.unknown.iter().map(|unknown| format!("; {unknown}"));
            format!("{place}: the entry has {lack}{}", String::from_iter(unknown))
        };
        if self.reference.is_empty() {
            return Item::Unreadable { reference: None, cause: cause("no reference") };
        }
        if self.names.is_empty() && self.documents.is_empty() && self.numbers.is_empty() {
            let cause = cause("neither a name nor a number");
            return Item::Unreadable { reference: Some(self.reference), cause };
        }
        Item::Entry(Box::new(self))
    }
}

/// Reads dd/mm/yyyy or yyyy/mm/dd, where letters or zeros stand for an unknown part: "dd/11/1962", "15/08/19yy".
fn with_unknown_parts(text: &str) -> Option<pb::PartialDate> {
    let part = |text: &str| match text.parse::<u32>() {
        Ok(number) => Some(Some(number).filter(|number| *number > 0)),
        Err(_) => text.chars().all(|next| next.is_ascii_digit() || "dmyxDMYX?-".contains(next)).then_some(None),
    };
    match text.split('/').collect::<Vec<_>>()[..] {
        [day, month, year] | [year, month, day] if year.len() == 4 && month.len() <= 2 && day.len() <= 2 => {
            Some(pb::PartialDate { year: part(year)?, month: part(month)?, day: part(day)? })
        }
        _ => None,
    }
}

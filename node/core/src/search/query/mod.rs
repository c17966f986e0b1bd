//! A parsed query: validated, normalised and split into sub-queries (legs).

mod parse;
mod typed;

pub use parse::{parse, parse_on};

use super::{
    Normaliser,
    index::key::{self, NumberKey},
    normalise::{
        country::Country,
        date::Date,
        name::Token,
        number::{self, NumberKind},
        parts::Part,
    },
};
use crate::{
    alert::{RuleSet, fault, rules::CodeList},
    pb,
};

/// Which leg of a query asks. Legs are independent: none suppresses another.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Leg {
    /// Identity documents.
    Document,
    /// Names, dates of birth, national numbers.
    Person,
    /// Vehicles.
    Vehicle,
    /// Everything else.
    Object,
    /// A number of unknown kind.
    Any,
}

impl Leg {
    /// The kinds of number that the leg asks for; a number that an alert has as another kind is found too, for less.
    pub fn expects(self, kind: NumberKind) -> bool {
        use NumberKind::*;
        match self {
            Self::Any => true,
            Self::Document => matches!(kind, Document),
            Self::Person => matches!(kind, NationalNumber),
            Self::Vehicle => matches!(kind, Vin | Plate | VehicleEngine | Certificate),
            Self::Object => !matches!(kind, NationalNumber | Vin),
        }
    }
}

/// A valid query.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ParsedQuery {
    /// What its names and numbers were read by: it can only be answered from keys and records read by the same.
    pub normaliser: Normaliser,
    /// Numbers to look for, each on its own.
    pub numbers: Vec<NumberQuery>,
    /// Persons to look for, each on its own.
    pub persons: Vec<PersonQuery>,
    /// What was wrong and did not stop the query, for example a failed check digit.
    pub warnings: Vec<pb::Fault>,
    /// Reasons why an empty result would not prove that there is no such alert.
    pub gaps: Vec<Gap>,
    /// True if `persons` has a reading of the typed name beyond those of `readings::names`.
    pub has_guessed_name: bool,
    /// True if the MRZ is also searched in a repaired form.
    pub has_repaired_mrz: bool,
}

/// A part of a query that cannot be searched in full.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Gap {
    /// What the caller should do.
    pub advice: &'static str,
    /// False if the text may be right as it stands, which any candidate suggests.
    pub is_certain: bool,
}

impl Gap {
    pub(super) fn always(advice: &'static str) -> Self {
        Self { advice, is_certain: true }
    }

    fn unless_found(advice: &'static str) -> Self {
        Self { advice, is_certain: false }
    }
}

/// One number to look for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NumberQuery {
    /// What it was read by, and the numbers of records are.
    pub normaliser: Normaliser,
    /// Who asks.
    pub leg: Leg,
    /// As [`Normaliser::plain`] gives it.
    pub number: String,
    /// True for a [cut](alert_base::readings::Number::is_cut) part of the text that was asked.
    pub is_cut: bool,
    /// The same number with more or fewer zeros, which spreadsheets drop and add.
    pub with_other_zeros: Vec<String>,
    /// The kinds that count as asked for; empty = all that the leg expects.
    pub kinds: Vec<NumberKind>,
    /// True: other kinds are left out (explicit `legs`).
    pub only_leg: bool,
    /// Issuer, where the query states one.
    pub country: Country,
    /// True: the same number of another country is no match.
    pub only_country: bool,
    /// Value of the list "document-type", or empty.
    pub document_type: String,
    /// Values of the list "national-number" that a national number may have; empty = any.
    pub national_kinds: Vec<String>,
    /// Value of the list "object-class", or empty.
    pub object_class: String,
    /// Lower case, or empty.
    pub make: String,
    /// Lower case, or empty.
    pub model: String,
    /// Value of the list "calibre", lower case, or empty.
    pub calibre: String,
    /// Lower case, or empty.
    pub currency: String,
    /// Of a banknote, or empty.
    pub denomination: String,
    /// The makes and calibres of all code lists, where one is asked for; empty = not known.
    pub listed: Vec<String>,
    /// Notes on where the number came from, for explanations.
    pub notes: Vec<String>,
}

impl NumberQuery {
    /// A number for one leg, nothing else stated.
    pub fn new(normaliser: Normaliser, leg: Leg, text: &str) -> Self {
        Self {
            normaliser,
            leg,
            number: normaliser.plain(text),
            is_cut: false,
            with_other_zeros: Vec::new(),
            kinds: Vec::new(),
            only_leg: false,
            country: Country::UNKNOWN,
            only_country: false,
            document_type: String::new(),
            national_kinds: Vec::new(),
            object_class: String::new(),
            make: String::new(),
            model: String::new(),
            calibre: String::new(),
            currency: String::new(),
            denomination: String::new(),
            listed: Vec::new(),
            notes: Vec::new(),
        }
    }

    /// The same query for a number within its text.
    pub(super) fn for_part(&self, Part { number, is_cut }: Part) -> Self {
        let with_other_zeros = if is_cut { Vec::new() } else { typed::with_other_zeros(&number, &number) };
        Self { number, is_cut, with_other_zeros, ..self.clone() }
    }

    /// True if the number may be a VIN or its last eight characters.
    pub fn asks_for_vin(&self) -> bool {
        match self.leg {
            // A character may have been left out, or typed twice.
            Leg::Any if self.kinds.is_empty() => {
                let length = self.number.chars().count();
                // Most passport numbers have nine characters.
                (number::VIN_TAIL_CHARS..=number::VIN_CHARS + 1).contains(&length) && length != 9
            }
            Leg::Object => matches!(self.object_class.as_str(), "vehicle" | "trailer" | "caravan"),
            _ => self.expects(NumberKind::Vin),
        }
    }

    /// A record's make or calibre is in a code list. What is in none may be the source's own word for what is asked.
    pub fn is_listed(&self, code: &str) -> bool {
        self.listed.is_empty() || self.listed.iter().any(|listed| listed.eq_ignore_ascii_case(code))
    }

    /// The kind may answer the query.
    pub fn may_be(&self, kind: NumberKind) -> bool {
        !self.only_leg || self.expects(kind)
    }

    /// The kind is what the query asks for.
    pub fn expects(&self, kind: NumberKind) -> bool {
        if self.kinds.is_empty() { self.leg.expects(kind) } else { self.kinds.contains(&kind) }
    }
}

/// One person to look for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PersonQuery {
    /// Tokens of all names, in the query's order.
    pub tokens: Vec<Token>,
    /// Unknown parts are zero.
    pub birth_date: Date,
    /// What the date is if another century is meant; unknown where there is no doubt.
    pub other_birth_date: Date,
    /// b'M', b'F', or 0 when not stated.
    pub gender: u8,
    /// Stated nationalities.
    pub nationalities: Vec<Country>,
    /// Gender and nationality exclude instead of weighing.
    pub strict: bool,
    /// Tokens may be beginnings of names.
    pub names_may_be_cut: bool,
    /// Persons of common names are shown too who agree in part only.
    pub with_coincidences: bool,
    /// Notes on where the person came from, for explanations.
    pub notes: Vec<String>,
}

impl ParsedQuery {
    /// Puts values of the code lists in the place of an officer's own words for a class, make or calibre. What no list
    /// knows would contradict every record: it is left out, and told.
    pub fn read_codes(&mut self, rules: &RuleSet) {
        for number in &mut self.numbers {
            let thing = if number.leg == Leg::Vehicle { "vehicle" } else { "object" };
            let codes =
                [("class", &mut number.object_class), ("make", &mut number.make), ("calibre", &mut number.calibre)];
            for (field, code) in codes.into_iter().filter(|(_, code)| !code.is_empty()) {
                *code = value_meant(rules, field, code).unwrap_or_default().to_owned();
                let message = "is not in any code list: searched without it";
                let warning = fault::warning(format!("query.{thing}.{field}"), fault::UNKNOWN_CODE, message);
                // A vehicle's make is asked for with each of its numbers.
                if code.is_empty() && !self.warnings.contains(&warning) {
                    self.warnings.push(warning);
                }
            }
            if !number.make.is_empty() || !number.calibre.is_empty() {
                let lists = ["make", "calibre"].into_iter().flat_map(|field| lists_of(rules, field));
                number.listed = lists.flat_map(CodeList::entries).map(|(value, _)| value.to_owned()).collect();
            }
        }
    }

    /// Where its first keys lie (of persons: who was born on the day): queries sorted by it seek neighbouring keys one
    /// after the other.
    pub fn place_in_index(&self) -> Vec<u8> {
        match (self.persons.first(), self.numbers.first()) {
            (Some(person), _) => person.birth_date.to_bytes().to_vec(),
            (None, Some(number)) => key::number_hash(NumberKey::Whole, &number.number).to_vec(),
            (None, None) => Vec::new(),
        }
    }

    /// What an officer could ask instead to get a shorter list.
    pub fn narrow_by(&self) -> &'static str {
        let dated = self.persons.iter().all(|person| person.birth_date.is_full());
        let one_name = self.persons.iter().any(|person| person.tokens.len() < 2);
        let says_both = |person: &PersonQuery| person.gender != 0 && !person.nationalities.is_empty();
        let is_strict = self.persons.iter().any(|person| person.strict && says_both(person));
        match self.persons.is_empty() {
            true => "country, kind, make or model of the item",
            false if !dated => "date of birth",
            false if one_name || is_strict => "another name",
            // Also for a passport's zone, which cannot be strict itself.
            false => "a strict search by name, gender and nationality",
        }
    }
}

/// The value that `text` means in the lists of such codes.
fn value_meant<'a>(rules: &'a RuleSet, field: &str, text: &str) -> Option<&'a str> {
    lists_of(rules, field).find_map(|list| list.meant_by(text))
}

/// The lists of such codes; makes have one for each kind of thing, as "firearm-make".
fn lists_of<'a>(rules: &'a RuleSet, field: &str) -> impl Iterator<Item = &'a CodeList> {
    rules.list_names().filter(move |name| name.ends_with(field)).filter_map(move |name| rules.list(name))
}

//! One traveller, and the rules for reading a traveller's fields in every format.

use alert_base::{
    doubts::{self, Doubt, Field},
    mangled,
    readings::is_placeholder_date,
    spelling,
    spreadsheet::is_rounded,
    time::CivilDate,
};
use alert_proto::v1 as pb;

use super::Document;
use crate::{error::quoted, field, limits::TRAVELLER_VALUES_MAX, numbers};

/// A two-digit year has a second reading if that implies no higher age than this.
const AGE_YEARS_MAX: u32 = 110;
/// Each month in English, and then in French, German and Spanish.
const MONTHS: [&str; 12] = [
    "Jan janvier janv januar janner enero ene",
    "Feb fevrier fevr fev februar febrero",
    "Mar mars marz maerz mrz marzo",
    "Apr avril avr abril abr",
    "May mai mayo",
    "Jun juin juni junio",
    "Jul juillet juil juli julio",
    "Aug aout agosto ago",
    "Sep septembre septiembre setiembre",
    "Oct octobre oktober okt octubre",
    "Nov novembre noviembre",
    "Dec decembre dezember dez diciembre dic",
];

/// Why the traveller is on board.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it all")]
pub enum Role {
    #[default]
    Passenger,
    TransitPassenger,
    Crew,
    TransitCrew,
}

impl Role {
    /// Its name in reports.
    pub fn name(self) -> &'static str {
        match self {
            Self::Passenger => "passenger",
            Self::TransitPassenger => "transit-passenger",
            Self::Crew => "crew",
            Self::TransitCrew => "transit-crew",
        }
    }

    /// True for crew, in transit or not.
    pub fn is_crew(self) -> bool {
        matches!(self, Self::Crew | Self::TransitCrew)
    }
}

/// A passenger or crew member. A text that the list does not give is empty.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Traveller {
    /// The line or row in the file; 0 in PAXLST.
    pub line: u64,
    /// Passenger or crew.
    pub role: Role,
    /// The surname, or the whole name.
    pub surname: String,
    /// The given names.
    pub given: Vec<String>,
    /// The date of birth. A two-digit year is the latest one that is not in the future.
    pub birth_date: Option<pb::PartialDate>,
    /// The same two digits a century earlier, if somebody born then may be alive.
    pub other_birth_year: Option<u32>,
    /// A date that may be the traveller's or another person's, as under "Cardholder date of birth".
    pub uncertain_birth_date: Option<pb::PartialDate>,
    /// A value of the code list "gender".
    pub gender: Option<&'static str>,
    /// Canonical party codes.
    pub nationalities: Vec<&'static str>,
    /// Passports, visas and cards.
    pub documents: Vec<Document>,
    /// A machine-readable zone, with its lines separated by line feeds.
    pub mrz: String,
    /// The seat.
    pub seat: String,
    /// The booking reference, which a party shares.
    pub booking: String,
    /// Why a search for this traveller may miss an alert.
    pub problems: Vec<String>,
    /// Irregularities that cannot cause a miss.
    pub warnings: Vec<String>,
}

impl Traveller {
    /// The given names and the surname.
    pub fn name(&self) -> String {
        format!("{} {}", self.given.join(" "), self.surname).trim().to_owned()
    }

    pub(super) fn problem(&mut self, problem: String) {
        if self.problems.len() < TRAVELLER_VALUES_MAX && !self.problems.contains(&problem) {
            self.problems.push(problem);
        }
    }

    pub(super) fn warn(&mut self, warning: String) {
        if self.warnings.len() < TRAVELLER_VALUES_MAX {
            self.warnings.push(warning);
        }
    }

    /// The text of a name or a number; empty if it is a placeholder or a spreadsheet's error.
    pub(super) fn searchable(&mut self, text: &str) -> String {
        let is_error = doubts::is_cell_error(text);
        if doubts::of(Field::Mark, text) == Some(Doubt::Damaged) {
            self.problem(format!("{} is damaged", quoted(text)));
        }
        Some(field::line(text)).filter(|text| !is_error && text.contains(char::is_alphanumeric)).unwrap_or_default()
    }

    /// [`Self::searchable`] for a name, which is not damaged if it is merely double-encoded.
    pub(super) fn searchable_name(&mut self, text: &str) -> String {
        let Some(meant) = mangled::repaired(text) else { return self.searchable(text) };
        self.searchable(&meant);
        field::name(text)
    }

    fn name_part(&mut self, text: &str) -> String {
        // The store repairs the digits that a scanner misread in an MRZ.
        match doubts::of(Field::Name, mangled::repaired(text).as_deref().unwrap_or(text))
            .filter(|_| self.mrz.is_empty())
        {
            None => {}
            Some(Doubt::Damaged) => self.problem(format!("{} is damaged", quoted(text))),
            Some(_) => {
                self.problem(format!("{} is not a name", quoted(text)));
                self.documents_among(text);
            }
        }
        self.searchable_name(text)
    }

    /// "FNU" and "LNU" mean that there is no first or last name.
    pub(super) fn named<'a>(&mut self, surname: &str, given: impl IntoIterator<Item = &'a str>) {
        let is_name = |text: &String| !["", "FNU", "LNU", "N/A"].iter().any(|none| none.eq_ignore_ascii_case(text));
        self.surname = Some(self.name_part(surname)).filter(is_name).unwrap_or_default();
        let given: Vec<_> = given.into_iter().map(|name| self.name_part(name)).filter(is_name).collect();
        self.given = given;
    }

    /// Reads a date with the day first, an ISO date, or YYMMDD.
    pub(super) fn born(&mut self, text: &str, today: CivilDate) {
        let text = with_english_month(&field::line(text));
        if field::is_placeholder(&text) || text.bytes().all(|byte| byte == b'0') {
            return;
        }
        let in_century =
            |date: pb::PartialDate, century: u32| pb::PartialDate { year: date.year.map(|it| century + it), ..date };
        let short = with_short_year(&text);
        let century = today.year / 100 * 100;
        let readings = match short {
            Some(date) => vec![in_century(date, century), in_century(date, century.saturating_sub(100))],
            None => Vec::from_iter(field::date(&text)),
        };
        let is_placeholder = readings.iter().any(|it| is_placeholder_date(it.year, it.month, it.day));
        let mut readings = readings.into_iter().filter(|date| doubts::is_birth_date(date, today));
        match (readings.next(), self.birth_date) {
            (None, _) if is_placeholder => self.warn(format!("searched without the date {}", quoted(&text))),
            (None, _) => self.problem(format!("{} is not a possible date of birth with the day first", quoted(&text))),
            (Some(date), Some(earlier)) if date != earlier => self.problem("it has two dates of birth".to_owned()),
            (date, _) => {
                self.birth_date = date;
                let other = readings.next().and_then(|date| date.year);
                self.other_birth_year = other.filter(|year| year + AGE_YEARS_MAX >= today.year);
            }
        }
    }

    /// An unknown country is left out, so that it matches any.
    pub(super) fn country(&mut self, text: &str) -> Option<&'static str> {
        let text = field::line(text).to_uppercase();
        let country = field::country(&text);
        if country.is_none() && !field::is_placeholder(&text) {
            self.warn(format!("searched without the unknown country {}", quoted(&text)));
        }
        country
    }

    pub(super) fn nationality(&mut self, text: &str) {
        if let Some(country) = self.country(text).filter(|country| !self.nationalities.contains(country)) {
            self.nationalities.push(country);
        }
    }

    pub(super) fn document(&mut self, kind: Option<&'static str>, number: &str, country: &str) {
        let number = self.searchable(number.trim_start_matches(['\'', '=']).trim_matches('"'));
        let number = number.strip_suffix(".0").unwrap_or(&number).to_owned();
        if is_rounded(&number) {
            self.problem(format!("a spreadsheet has rounded the document number {}", quoted(&number)));
        } else if !field::is_placeholder(&number) && !number.eq_ignore_ascii_case("not required") {
            let country = self.country(country);
            if doubts::of(Field::Document(kind), &number).is_some() {
                self.problem(format!("{} is not a document number", quoted(&number)));
                // It would match an alert that has the same placeholder.
                if doubts::is_placeholder_number(&number) {
                    return;
                }
            }
            let readings = [numbers::find(&number), numbers::find(&number.to_uppercase())].concat();
            [number]
                .into_iter()
                .chain(readings)
                .for_each(|number| self.add_document(Document { kind, number, country }));
        }
    }

    /// Adds the document numbers in a text that is not meant to have any. Returns true if it has one.
    pub(super) fn documents_among(&mut self, text: &str) -> bool {
        let found = numbers::among_words(text);
        found
            .iter()
            .for_each(|number| self.add_document(Document { kind: None, number: number.clone(), country: None }));
        !found.is_empty()
    }

    fn add_document(&mut self, document: Document) {
        let key = |it: &Document| (it.kind, it.country, numbers::compact(&it.number));
        if self.documents.iter().any(|known| key(known) == key(&document)) {
            return;
        }
        if self.documents.len() == TRAVELLER_VALUES_MAX {
            return self.problem(format!("it has more than {TRAVELLER_VALUES_MAX} documents"));
        }
        self.documents.push(document);
    }

    pub(super) fn checked(mut self) -> Self {
        let name = self.name();
        if self.mrz.is_empty() && !doubts::identifies(&mangled::repaired(&name).unwrap_or(name)) {
            self.problem("it has no readable name".to_owned());
        }
        self
    }
}

/// "14 de marzo de 1958" as "14 Mar 1958". Any other text stays as it is.
fn with_english_month(text: &str) -> String {
    let words = Vec::from_iter(spelling::words(&text.replace('.', " ")).into_iter().filter(|word| word != "de"));
    let [day, month, year] = &words[..] else { return text.to_owned() };
    let names = MONTHS.iter().map(|names| names.split(' ')).find(|names| names.clone().any(|name| name == month));
    match names.and_then(|mut names| names.next()).filter(|_| field::date(text).is_none()) {
        Some(month) => format!("{} {month} {year}", day.trim_end_matches("er")),
        None => text.to_owned(),
    }
}

/// Reads YYMMDD, DD/MM/YY or DD-Mon-YY. The year of the result is below 100, and a part that is zero is unknown.
pub(super) fn with_short_year(text: &str) -> Option<pb::PartialDate> {
    if text.len() == 6 && text.bytes().all(|byte| byte.is_ascii_digit()) {
        let part = |at: usize| text[at..at + 2].parse::<u32>().ok();
        let known = |at| part(at).filter(|number| *number > 0);
        return Some(pb::PartialDate { year: part(0), month: known(2), day: known(4) });
    }
    let (start, year) = text.split_at_checked(text.len().checked_sub(2)?)?;
    let is_short =
        year.bytes().all(|byte| byte.is_ascii_digit()) && !start.ends_with(|last: char| last.is_ascii_digit());
    let date = field::date(&format!("{start}2000")).filter(|date| is_short && date.day.is_some())?;
    field::date(text).is_none().then_some(pb::PartialDate { year: year.parse().ok(), ..date })
}

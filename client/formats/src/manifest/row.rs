//! Reads a traveller from a row of a table. Every cell is visited, and must be given an [`Account`].

use std::collections::BTreeMap;

use alert_base::{
    doubts::{self, Field},
    spreadsheet::is_rounded,
    time::CivilDate,
};

use super::{
    Extras, List, Role, Traveller,
    columns::{Columns, Meaning},
    guess,
    headers::is_hint,
    list::transport_readings,
    margin::{TIME_YEAR_MAX, is_sentence},
    names,
    traveller::with_short_year,
};
use crate::{
    Error,
    alerts::unnamed,
    error::quoted,
    field,
    limits::NOTES_MAX,
    numbers,
    table::{Cell, CellKind, HIDDEN_ROWS, Row},
};

const ADVICE: &str = "rename it, or pass --column or --ignore-column";

/// What became of a cell, a row or a segment.
#[must_use]
pub(super) enum Account {
    Searched,
    /// It holds no name or number that an alert could match.
    Harmless,
    Doubt(String),
}

pub(super) struct Header<'a> {
    pub row: Row,
    meanings: BTreeMap<usize, Meaning>,
    columns: &'a Columns,
}

/// A traveller whose row is being read.
#[derive(Default)]
struct Draft<'a> {
    traveller: Traveller,
    extras: Extras,
    surnames: Vec<&'a str>,
    given: Vec<&'a str>,
    full: Vec<&'a str>,
    craft: Vec<&'a str>,
    /// A cell of an unrecognised column that may hold the date of birth.
    date: Option<&'a Cell>,
}

/// A row number, a count, a seat or a tick.
pub(super) fn is_trivial(text: &str) -> bool {
    let (letters, digits) = (text.matches(char::is_alphabetic).count(), text.matches(char::is_numeric).count());
    let is_answer = ["yes", "no", "true", "false"].iter().any(|word| word.eq_ignore_ascii_case(text));
    text.is_ascii() && !text.contains("??") && letters <= 1 && letters + digits <= 4
        || is_answer
        || field::is_placeholder(text)
}

pub(super) fn is_date(text: &str) -> bool {
    let date = field::date(text).filter(|date| date.year.is_some_and(|year| (1850..2100).contains(&year)));
    date.or_else(|| with_short_year(text)).is_some_and(|date| date.month <= Some(12) && date.day <= Some(31))
}

/// True for a full date that is too long ago to be one of the journey.
fn may_be_birth_date(text: &str, today: CivilDate) -> bool {
    let year = match with_short_year(text).filter(|_| is_date(text) && text.len() > 6) {
        // Two digits are taken for a year of the journey if they can be.
        Some(date) => date.year.filter(|year| year.abs_diff(today.year % 100) > 1).map(|year| 1900 + year),
        None => field::date(text).filter(|date| date.day.is_some() && is_date(text)).and_then(|date| date.year),
    };
    year.is_some_and(|year| year > TIME_YEAR_MAX && year + 1 < today.year)
}

impl<'a> Header<'a> {
    /// `None` unless the row names a column of names or zones.
    pub fn new(row: &Row, columns: &'a Columns) -> Option<Self> {
        let meanings = row.cells.iter().filter_map(|cell| Some((cell.column, columns.by_header(&cell.text)?)));
        let header = Self { row: row.clone(), meanings: meanings.collect(), columns };
        let is_name = |cell: &Cell| {
            matches!(header.meaning(cell.column), Some(Meaning::Surname | Meaning::FullName | Meaning::Mrz))
        };
        (header.known() > 0 && row.cells.iter().any(is_name)).then_some(header)
    }

    /// The number of recognised headers.
    pub fn known(&self) -> usize {
        self.meanings.len()
    }

    /// The number of headers of names, dates and documents. A traveller's values are hardly ever such words.
    pub fn personal(&self) -> usize {
        use Meaning::{Born, FullName, Given, Nationality, Number, Sex, Surname};
        self.meanings
            .values()
            .filter(|it| matches!(it, Surname | Given | FullName | Born | Sex | Nationality | Number(_)))
            .count()
    }

    /// False for a row of a glossary, such as "Name | As in the passport".
    pub fn is_unmistakable(&self) -> bool {
        let meanings = || self.meanings.values();
        self.personal() > 1
            && meanings().any(|it| Some(it) != meanings().next())
            && self.row.cells.iter().filter(|it| self.meanings.contains_key(&it.column)).all(|it| !is_hint(&it.text))
    }

    pub fn meaning(&self, column: usize) -> Option<Meaning> {
        self.columns.by_position(column).or_else(|| self.meanings.get(&column).copied())
    }

    pub fn width(&self) -> usize {
        self.row.cells.last().map_or(0, |cell| cell.column + 1)
    }

    /// True for a form's unused row, with at most its number and preselected values.
    fn is_blank(&self, row: &Row) -> bool {
        row.cells.iter().all(|cell| match self.meaning(cell.column) {
            None | Some(Meaning::Descriptive | Meaning::Unused) => is_trivial(&cell.text),
            Some(Meaning::DocumentType) => field::document_kind(&cell.text).is_some() && cell.text.len() < 15,
            Some(_) => false,
        })
    }

    /// True for instructions directly below the header, one for each column.
    pub fn is_hints(&self, row: &Row) -> bool {
        let is_name = |cell: &Cell| {
            matches!(self.meaning(cell.column), Some(Meaning::Surname | Meaning::Given | Meaning::FullName))
        };
        let has = |wanted| row.cells.iter().any(|cell| self.meaning(cell.column) == Some(wanted) && is_sentence(cell));
        row.place.line <= self.row.place.line + 1
            && has(Meaning::Born)
            && row.cells.iter().all(|cell| is_sentence(cell) || !is_name(cell) && !cell.text.contains(char::is_numeric))
            && row.cells.iter().any(is_name)
    }

    /// True for sentences outside the columns of names and numbers, or for one that fills a row.
    pub fn is_note(&self, row: &Row) -> bool {
        let is_free = |cell: &Cell| {
            matches!(self.meaning(cell.column), None | Some(Meaning::Descriptive | Meaning::DocumentType))
        };
        let has_given = self.meanings.values().any(|it| *it == Meaning::Given);
        row.cells.iter().all(|cell| is_sentence(cell) && (is_free(cell) || has_given && row.cells.len() == 1))
    }

    /// Adds the row's traveller to the list, with a problem for each doubtful cell.
    pub fn read(&self, row: &Row, role: Role, today: CivilDate, list: &mut List) -> Result<Account, Error> {
        if self.is_blank(row) {
            return Ok(Account::Harmless);
        }
        let mut draft =
            Draft { traveller: Traveller { line: row.place.line, role, ..Traveller::default() }, ..Draft::default() };
        for cell in &row.cells {
            if let Account::Doubt(doubt) = self.read_cell(row, cell, today, &mut draft) {
                draft.traveller.problem(doubt);
            }
        }
        // Trying such a date would hide the traveller's alert if it is another date.
        if let (Some(cell), None, "") = (draft.date, draft.traveller.birth_date, &*draft.traveller.mrz) {
            let column = self.label(cell);
            draft.traveller.problem(format!("{column} is not recognised, and may hold the date of birth: {ADVICE}"));
        }
        let is_short = self.meanings.keys().any(|column| row.width.is_some_and(|width| *column >= width));
        let is_beyond = |cell: &Cell| {
            self.row.width.is_some_and(|width| cell.column >= width) && self.meaning(cell.column).is_none()
        };
        if is_short || row.cells.iter().any(is_beyond) {
            draft.traveller.problem("its row does not have the header's number of cells".to_owned());
        }
        let is_one_zone = self.width() == 1 && (1..=3).contains(&draft.traveller.mrz.lines().count());
        draft.name();
        draft.craft.iter().for_each(|craft| list.add_craft(craft));
        list.add(draft.traveller, draft.extras)?;
        Ok(if !is_one_zone && row.may_hide_rows(self.width()) {
            Account::Doubt(HIDDEN_ROWS.to_owned())
        } else {
            Account::Searched
        })
    }

    fn read_cell<'r>(&self, row: &Row, cell: &'r Cell, today: CivilDate, draft: &mut Draft<'r>) -> Account {
        let (text, traveller) = (cell.text.as_str(), &mut draft.traveller);
        let Some(meaning) = self.meaning(cell.column) else { return self.unknown(row, cell, today, draft) };
        match meaning {
            Meaning::Surname => draft.surnames.push(text),
            Meaning::Given => draft.given.push(text),
            Meaning::FullName => draft.full.push(text),
            Meaning::OtherName | Meaning::GivenOrOther => {
                draft.given.extend((meaning == Meaning::GivenOrOther).then_some(text));
                draft.extras.other_names.extend(other_names(traveller, text));
            }
            Meaning::Born => traveller.born(text, today),
            Meaning::SomebodyBorn => {
                let mut somebody = Traveller::default();
                somebody.born(text, today);
                traveller.uncertain_birth_date = traveller.uncertain_birth_date.or(somebody.birth_date);
                if !self.meanings.values().any(|it| *it == Meaning::Born) {
                    traveller.warn(format!("searched with and without the date in {}", self.label(cell)));
                }
            }
            Meaning::BornMonthFirst => match text.split(['/', '.', '-']).collect::<Vec<_>>()[..] {
                [month, day, year] if month.len() <= 2 => traveller.born(&format!("{day}/{month}/{year}"), today),
                _ => traveller.born(text, today),
            },
            // Many travellers need no visa, and say so.
            Meaning::Number(Some("visa"))
                if text.len() <= 3 && text.chars().all(char::is_alphabetic) && !doubts::is_placeholder(text) => {}
            Meaning::Number(kind) => return self.document(row, cell, kind, traveller),
            Meaning::Mrz => traveller.mrz = format!("{}\n{text}", traveller.mrz).trim().to_owned(),
            Meaning::Vehicle => {
                if !traveller.searchable(text).is_empty() {
                    if !field::is_placeholder(text) && doubts::of(Field::Registered, text).is_some() {
                        traveller.problem(format!("{} is not a registration", quoted(text)));
                    }
                    draft.extras.vehicles.extend(transport_readings(text));
                }
            }
            Meaning::Craft => draft.craft.push(text),
            Meaning::Remark => {
                numbers::passports(text).iter().for_each(|number| traveller.document(None, number, ""));
                draft.extras.other_names.extend(names::in_remark(text));
                draft.extras.has_number_in_remark |= !numbers::among_words(text).is_empty();
                draft.extras.add_text(text);
            }
            Meaning::Descriptive => draft.extras.add_text(text),
            Meaning::BornAndPlace => {
                let words: Vec<_> = text.split([' ', ',', '\n']).filter(|word| !word.is_empty()).collect();
                let mut runs = [3, 1].into_iter().flat_map(|length| words.windows(length)).map(|run| run.join(" "));
                let digits = |text: &str| text.matches(char::is_numeric).count();
                traveller.born(
                    &runs.find(|run| is_date(run) && digits(run) == digits(text)).unwrap_or(text.to_owned()),
                    today,
                );
            }
            Meaning::Booking => {
                traveller.booking = field::line(text);
                draft.extras.add_text(text);
            }
            Meaning::Unused => return Account::Harmless,
            Meaning::Sex
            | Meaning::Nationality
            | Meaning::Seat
            | Meaning::Role
            | Meaning::DocumentType
            | Meaning::Issuer => {
                if text.len() > 4 && field::gender(text).is_none() {
                    draft.extras.add_text(text);
                }
                return self.describe(cell, meaning, traveller);
            }
        }
        Account::Searched
    }

    /// Reads a cell that should hold neither a name nor a number.
    fn describe(&self, cell: &Cell, meaning: Meaning, traveller: &mut Traveller) -> Account {
        let text = cell.text.as_str();
        match meaning {
            Meaning::Sex => traveller.gender = field::gender(text),
            Meaning::Nationality => text.split([';', '|', '/']).for_each(|it| traveller.nationality(it)),
            Meaning::Seat => traveller.seat = field::line(text),
            Meaning::Role if text.to_lowercase().contains("crew") => traveller.role = Role::Crew,
            _ => {}
        }
        if text.len() >= 8 && is_date(text) {
            return Account::Doubt(format!("{} holds a date: the row's cells may have shifted", self.label(cell)));
        }
        let is_time =
            text.split_once(' ').is_some_and(|(date, time)| is_date(date) && time.contains(':') && time.len() <= 11);
        if is_date(text) || is_time || !traveller.documents_among(text) {
            return Account::Harmless;
        }
        Account::Doubt(format!("{} holds {}, which may be a document number", self.label(cell), quoted(text)))
    }

    fn unknown<'r>(&self, row: &Row, cell: &'r Cell, today: CivilDate, draft: &mut Draft<'r>) -> Account {
        draft.date = draft.date.or(may_be_birth_date(&cell.text, today).then_some(cell));
        let (text, extras) = (cell.text.as_str(), &mut draft.extras);
        let is_row_number = self.row.cells.first().is_some_and(|first| cell.column <= first.column)
            && text.parse::<u64>().is_ok_and(|number| number <= row.place.line);
        if is_row_number {
            return Account::Harmless;
        }
        for other in row.cells.iter().filter(|other| other.column.abs_diff(cell.column) == 1) {
            let is_series = numbers::compact(text).chars().count() <= 4
                && other.text.len() > 4
                && other.text.bytes().all(|it| it.is_ascii_digit());
            if is_series && matches!(self.meaning(other.column), None | Some(Meaning::Number(_))) {
                extras.unrecognised.push(field::line(&format!("{text}{}", other.text)));
            }
        }
        let later = row
            .cells
            .iter()
            .skip_while(|it| it.column <= cell.column)
            .take_while(|it| self.meaning(it.column).is_none());
        if let Some(name) = later.take(3).find_map(|other| guess::joined(text, &other.text)) {
            extras.add_text(&name);
        }
        if guess::is_understood(text) {
            return Account::Harmless;
        }
        extras.unrecognised.push(field::line(text));
        // Guesses tolerate few errors, so the traveller's own name must not depend on one.
        let has_whole_name = self.row.cells.iter().any(|it| match self.meaning(it.column) {
            Some(Meaning::Given | Meaning::GivenOrOther | Meaning::Mrz) => true,
            // In many languages, "Name" is the surname.
            Some(Meaning::FullName) => {
                let name = row.text(it.column);
                name.contains([' ', '/', ',']) || name.starts_with(|first| first >= '\u{3040}') || self.has_surname()
            }
            _ => false,
        });
        if !has_whole_name && !text.contains(char::is_numeric) {
            let column = self.label(cell);
            return Account::Doubt(format!("{column} is not recognised, and may hold the given names: {ADVICE}"));
        }
        if is_rounded(text) && self.meanings.values().all(|it| !matches!(it, Meaning::Number(_))) {
            return Account::Doubt(format!("a spreadsheet has rounded the number in {}", self.label(cell)));
        }
        Account::Searched
    }

    fn has_surname(&self) -> bool {
        self.meanings.values().any(|it| *it == Meaning::Surname)
    }

    /// The warning that names the headers without a meaning.
    pub fn unrecognised(&self) -> Option<String> {
        let unknown = self.row.cells.iter().filter(|it| self.meaning(it.column).is_none() && !is_trivial(&it.text));
        let names = Vec::from_iter(unknown.take(NOTES_MAX).map(|it| quoted(&it.text)));
        (!names.is_empty())
            .then(|| format!("columns that are not recognised, and only guessed at: {}", names.join(", ")))
    }

    fn label(&self, cell: &Cell) -> String {
        match self.row.text(cell.column) {
            "" => unnamed(cell.column),
            header => format!("the column {}", quoted(header)),
        }
    }

    fn document(&self, row: &Row, cell: &Cell, kind: Option<&'static str>, traveller: &mut Traveller) -> Account {
        // The n-th columns of type and issuer belong to the n-th column of numbers.
        let nth = self.meanings.range(..cell.column).filter(|(_, it)| matches!(it, Meaning::Number(_))).count();
        let of =
            |wanted| self.meanings.iter().filter(|(_, it)| **it == wanted).nth(nth).map_or("", |(at, _)| row.text(*at));
        let kind = kind.or(field::document_kind(of(Meaning::DocumentType)));
        let parts: Vec<_> =
            cell.text.split([';', '|', '\n']).flat_map(|it| it.split(", ")).flat_map(|it| it.split(" / ")).collect();
        // A line break may also fall within one number.
        if parts.len() > 1 && parts.iter().all(|part| !numbers::among_words(part).is_empty()) {
            parts.into_iter().for_each(|part| traveller.document(kind, part, ""));
        } else {
            traveller.document(kind, &cell.text, of(Meaning::Issuer));
        }
        match cell.kind {
            CellKind::Date => {
                return Account::Doubt("a spreadsheet has turned the document number into a date".to_owned());
            }
            CellKind::Number => {
                traveller.warn("the document number is in a numeric cell, which drops leading zeros".into())
            }
            CellKind::Text => {}
        }
        Account::Searched
    }
}

fn other_names(traveller: &mut Traveller, text: &str) -> Vec<String> {
    if field::is_placeholder(text) || traveller.searchable_name(text).is_empty() {
        return Vec::new();
    }
    text.split([';', '|', '/', '\n']).map(field::name).filter(|value| value.contains(char::is_alphanumeric)).collect()
}

impl Draft<'_> {
    /// Beside a surname, "Name" is the given name. Beside both, it repeats them or is another name.
    fn name(&mut self) {
        // Two columns of whole names may hold one name in two parts, or two names.
        self.full.dedup();
        let whole = self.full.iter().filter(|name| self.full.len() > 1 && name.contains(' '));
        self.extras.other_names.extend(whole.map(|name| field::name(name)));
        let (surname, full) = (self.surnames.join(" "), self.full.join(" "));
        let known: Vec<_> = self
            .surnames
            .iter()
            .chain(&self.given)
            .flat_map(|it| it.split_whitespace())
            .map(numbers::compact)
            .collect();
        let new: Vec<_> = full.split_whitespace().filter(|word| !known.contains(&numbers::compact(word))).collect();
        if surname.is_empty() {
            // Lists often leave the surname out below a relative's.
            if full.is_empty() && !self.given.is_empty() {
                self.traveller.problem("it has no surname; write LNU if there is none".to_owned());
            }
            self.traveller.named(&full, self.given.clone());
        } else if self.given.is_empty() {
            self.traveller.named(&surname, new);
        } else {
            self.traveller.named(&surname, self.given.clone());
            self.extras.other_names.extend((!new.is_empty()).then(|| self.traveller.searchable_name(&full)));
        }
    }
}

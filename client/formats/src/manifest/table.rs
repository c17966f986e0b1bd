//! A passenger list as CSV or a workbook, with a header row. It knows the column names of `import`, and a few more.

use std::collections::BTreeMap;

use alert_base::time::CivilDate;

use super::{Manifest, Role, Traveller};
use crate::{
    Error,
    alerts::Column,
    error::quoted,
    field,
    limits::NOTES_MAX,
    table::{Cell, CellKind, Row, Table},
};

/// A row above the header with this many cells is more than a title.
const TITLE_CELLS_MAX: usize = 2;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Meaning {
    Surname,
    Given,
    FullName,
    Born,
    BornMonthFirst,
    Sex,
    Nationality,
    Number(Option<&'static str>),
    DocumentType,
    Issuer,
    Mrz,
    Seat,
    Booking,
    Role,
    /// Known, and of no use to a search.
    Unused,
}

fn meaning(header: &str) -> Option<Meaning> {
    Some(match Column::find(header) {
        Some(Column::Surname) => Meaning::Surname,
        Some(Column::Forenames | Column::MiddleNames) => Meaning::Given,
        Some(Column::FullName) => Meaning::FullName,
        Some(Column::DateOfBirth) => Meaning::Born,
        Some(Column::Sex) => Meaning::Sex,
        Some(Column::Nationality) => Meaning::Nationality,
        Some(Column::DocumentNumber) => Meaning::Number(None),
        Some(Column::PassportNumber) => Meaning::Number(Some("passport")),
        Some(Column::DocumentType) => Meaning::DocumentType,
        Some(Column::IssuingCountry) => Meaning::Issuer,
        Some(Column::IssueDate | Column::ExpiryDate | Column::PlaceOfBirth | Column::Address) => Meaning::Unused,
        _ => return by_words(header),
    })
}

fn letters(header: &str) -> String {
    header.to_lowercase().chars().filter(char::is_ascii_alphabetic).collect()
}

fn names_a_document(key: &str) -> bool {
    ["passport", "doc", "visa", "card", "permit", "licen", "nationalid"].iter().any(|word| key.contains(word))
        || key.starts_with("td")
        || key.starts_with("id")
}

/// True if an unrecognised column may hold document numbers.
fn may_hold_documents(header: &str) -> bool {
    let key = letters(header);
    names_a_document(&key) && !["date", "expir", "valid", "boarding"].iter().any(|word| key.contains(word))
}

/// Recognises headers such as "Visa no", "SecondPassportNumber" or "Passenger name".
fn by_words(header: &str) -> Option<Meaning> {
    let key = letters(header);
    let has = |words: &[&str]| words.iter().any(|word| key.contains(word));
    let is_document = names_a_document(&key);
    let is_number = has(&["number"])
        || ["no", "nr", "num", "passport", "visa", "document"].iter().any(|end| key.ends_with(end))
        || key.ends_with("id") && !has(&["valid", "paid", "void"]);
    let person = ["passenger", "traveller", "traveler", "pax", "crew"].iter().find_map(|word| key.strip_prefix(word));
    Some(match &*key {
        _ if header.len() > 40 || header.contains([',', ';', '\t', '|']) => return None,
        "mrz" | "mrzline" | "machinereadablezone" => Meaning::Mrz,
        "seat" | "seatnumber" | "seatno" => Meaning::Seat,
        "pnr" | "booking" | "bookingreference" | "bookingref" => Meaning::Booking,
        "role" | "type" | "travellertype" | "passengertype" => Meaning::Role,
        "given" | "first" | "middle" | "othernames" => Meaning::Given,
        "last" | "family" | "surnames" => Meaning::Surname,
        "nat" => Meaning::Nationality,
        _ if has(&["birth", "dob"]) && has(&["mmdd"]) && !has(&["yymmdd"]) => Meaning::BornMonthFirst,
        _ if has(&["birth"]) && has(&["date"]) || key.starts_with("dob") => Meaning::Born,
        _ if is_document && has(&["type"]) => Meaning::DocumentType,
        _ if has(&["issu"]) && !has(&["date"]) || is_document && has(&["country"]) => Meaning::Issuer,
        _ if is_document && is_number => Meaning::Number(field::document_kind(&key)),
        _ => return person.filter(|rest| rest.contains("name")).and_then(meaning),
    })
}

struct Header {
    row: Row,
    columns: Vec<(usize, Meaning)>,
}

impl Header {
    /// `None` unless the row names a column of names or zones.
    fn new(row: &Row) -> Option<Self> {
        let columns: Vec<_> = row.cells.iter().filter_map(|cell| Some((cell.column, meaning(&cell.text)?))).collect();
        let has_name = columns.iter().any(|(_, it)| matches!(it, Meaning::Surname | Meaning::FullName | Meaning::Mrz));
        has_name.then(|| Self { row: row.clone(), columns })
    }

    /// The row's cells in all columns with this meaning, with "" for an empty one.
    fn texts<'a>(&self, row: &'a Row, wanted: Meaning) -> Vec<&'a str> {
        self.columns.iter().filter(|(_, meaning)| *meaning == wanted).map(|(column, _)| row.text(*column)).collect()
    }

    fn traveller(&self, row: &Row, today: CivilDate) -> Traveller {
        let all = |meaning| self.texts(row, meaning);
        let joined = |meaning| field::line(&all(meaning).join(" "));
        let role = if joined(Meaning::Role).to_lowercase().contains("crew") { Role::Crew } else { Role::Passenger };
        let mut traveller = Traveller { line: row.place.line, role, ..Traveller::default() };
        // Beside a surname, "Name" is the given name. Beside both, it repeats them.
        let (surname, mut given, full) = (all(Meaning::Surname).join(" "), all(Meaning::Given), all(Meaning::FullName));
        if surname.trim().is_empty() {
            traveller.named(full.join(" ").trim(), given);
        } else {
            if given.iter().all(|name| name.is_empty()) {
                given =
                    full.into_iter().flat_map(str::split_whitespace).filter(|word| !surname.contains(word)).collect();
            }
            traveller.named(surname.trim(), given);
        }
        all(Meaning::Born).into_iter().for_each(|text| traveller.born(text, today));
        for text in all(Meaning::BornMonthFirst) {
            match text.split('/').collect::<Vec<_>>()[..] {
                [month, day, year] => traveller.born(&format!("{day}/{month}/{year}"), today),
                _ => traveller.born(text, today),
            }
        }
        traveller.gender = field::gender(&joined(Meaning::Sex));
        all(Meaning::Nationality)
            .iter()
            .flat_map(|it| it.split([';', '|', '/']))
            .for_each(|it| traveller.nationality(it));
        let numbers = self.columns.iter().filter_map(|(column, meaning)| match meaning {
            Meaning::Number(kind) => Some((*column, *kind)),
            _ => None,
        });
        // The n-th columns of type and issuer belong to the n-th column of numbers.
        for (nth, (column, kind)) in numbers.enumerate() {
            let of = |meaning| all(meaning).get(nth).copied().unwrap_or_default();
            if let Some(cell) = row.cells.iter().find(|cell| cell.column == column) {
                let kind = kind.or(field::document_kind(of(Meaning::DocumentType)));
                document(&mut traveller, cell, kind, of(Meaning::Issuer));
            }
        }
        traveller.mrz = all(Meaning::Mrz).join("\n").trim().to_owned();
        (traveller.seat, traveller.booking) = (joined(Meaning::Seat), joined(Meaning::Booking));
        let width = self.row.width.unwrap_or(usize::MAX);
        let is_short = self.columns.iter().any(|(column, _)| row.width.is_some_and(|width| *column >= width));
        if is_short || row.cells.iter().any(|cell| cell.column >= width) {
            traveller.problem("its row does not have the header's number of cells".to_owned());
        }
        traveller
    }
}

/// Adds the document numbers of a cell.
pub(super) fn document(traveller: &mut Traveller, cell: &Cell, kind: Option<&'static str>, issuer: &str) {
    match cell.kind {
        CellKind::Date => traveller.problem("a spreadsheet has turned the document number into a date".to_owned()),
        CellKind::Number => {
            traveller.warn("the document number is in a numeric cell, which drops leading zeros".into())
        }
        CellKind::Text => {}
    }
    let numbers: Vec<_> =
        cell.text.split([';', '|', '\n']).flat_map(|it| it.split(", ")).flat_map(|it| it.split(" / ")).collect();
    let issuer = if numbers.len() == 1 { issuer } else { "" };
    numbers.into_iter().for_each(|number| traveller.document(kind, number.trim(), issuer));
}

/// Returns false if no sheet has a header.
pub(super) fn read(table: &mut Table, today: CivilDate, manifest: &mut Manifest) -> Result<bool, Error> {
    let mut header: Option<Header> = None;
    let mut unread = Vec::new();
    // The first row of each sheet that has had no header so far.
    let mut headerless = BTreeMap::new();
    table.read(
        |text| meaning(text).is_some(),
        |row| {
            let current = header.as_ref().filter(|header| header.row.place.sheet == row.place.sheet);
            if current.is_none() && !row.cells.is_empty() {
                headerless.entry(row.place.sheet.clone()).or_insert_with(|| row.place.to_string());
            }
            // A traveller's surname may be "Name" or "Last", so a later header needs several known columns.
            let is_header =
                |new: &Header| current.is_none_or(|old| new.columns.len() > 2 || new.row.cells == old.row.cells);
            match (Header::new(&row).filter(is_header), current) {
                (Some(new), _) => {
                    for cell in row.cells.iter().filter(|cell| meaning(&cell.text).is_none()) {
                        let note = format!("the column {} is not searched", quoted(&cell.text));
                        let notes = if may_hold_documents(&cell.text) {
                            &mut manifest.problems
                        } else {
                            &mut manifest.warnings
                        };
                        if notes.len() < NOTES_MAX && !notes.contains(&note) {
                            notes.push(note);
                        }
                    }
                    headerless.remove(&row.place.sheet);
                    header = Some(new);
                }
                (None, Some(current)) => manifest.add(current.traveller(&row, today))?,
                (None, None) if row.cells.len() > TITLE_CELLS_MAX && unread.is_empty() && is_like_a_traveller(&row) => {
                    unread.push(format!("{}: the row has no header above it, so it was not read", row.place));
                }
                (None, None) => {}
            }
            Ok::<_, Error>(())
        },
    )?;
    if header.is_some() {
        manifest.problems.append(&mut unread);
        let places = headerless.into_values().take(NOTES_MAX);
        manifest.problems.extend(places.map(|place| format!("{place}: the sheet has no header, so it was not read")));
    }
    Ok(header.is_some())
}

/// True unless the row describes the flight.
fn is_like_a_traveller(row: &Row) -> bool {
    !row.cells.iter().any(|cell| cell.text.to_lowercase().contains("flight"))
}

//! The UK General Aviation Report. Users insert rows, so the sections are found by their markers.

use alert_base::time::CivilDate;

use super::{Manifest, Role, Traveller, table::document};
use crate::{
    Error, field,
    table::{Row, Table},
};

const TITLE: &str = "GENERAL AVIATION REPORT";
const TITLE_ROWS_MAX: usize = 3;
/// The first row of the crew, in a report without the marker "CREW".
const CREW_ROW: u64 = 9;
const MARKERS: [&str; 4] = ["CREW", "PASSENGERS", "TOTAL CREW", "TOTAL PASSENGERS"];

/// The positions of a traveller's fields.
struct Columns {
    kind: usize,
    issuer: usize,
    number: usize,
    surname: usize,
    forenames: usize,
    sex: usize,
    born: usize,
    nationality: usize,
}

impl Columns {
    const TEMPLATE: Self =
        Self { kind: 0, issuer: 2, number: 3, surname: 4, forenames: 5, sex: 6, born: 7, nationality: 9 };

    /// Follows a header row, in case columns have been inserted or moved.
    fn of(header: &Row) -> Self {
        let find = |words: &[&str], usual: usize| {
            let has_word = |text: &str| words.iter().any(|word| text.to_uppercase().contains(word));
            header.cells.iter().find(|cell| has_word(&cell.text)).map_or(usual, |cell| cell.column)
        };
        let usual = Self::TEMPLATE;
        Self {
            kind: find(&["TYPE"], usual.kind),
            issuer: find(&["ISSUING"], usual.issuer),
            number: find(&["TD_NUMBER", "DOCUMENT NUMBER"], usual.number),
            surname: find(&["SURNAME"], usual.surname),
            forenames: find(&["FORENAME"], usual.forenames),
            sex: find(&["SEX", "GENDER"], usual.sex),
            born: find(&["DOB", "DATE OF BIRTH"], usual.born),
            nationality: find(&["NATIONALITY"], usual.nationality),
        }
    }
}

fn is_column(text: &str) -> bool {
    ["SURNAME", "FORENAMES", "TD_NUMBER"].iter().any(|name| name.eq_ignore_ascii_case(text))
}

fn is_title(row: &Row) -> bool {
    row.cells.iter().any(|cell| field::line(&cell.text).to_uppercase().starts_with(TITLE))
}

pub(super) fn is_report(table: &mut Table) -> bool {
    table.first_rows(TITLE_ROWS_MAX, is_column).iter().any(is_title)
}

pub(super) fn read(table: &mut Table, today: CivilDate, manifest: &mut Manifest) -> Result<(), Error> {
    let (mut title, mut section): (Option<Row>, Option<Role>) = (None, None);
    let (mut has_crew_total, mut has_passenger_total) = (false, false);
    let mut columns = Columns::TEMPLATE;
    table.read(is_column, |row| {
        let Some(title) = &title else {
            title = Some(row).filter(is_title);
            return Ok(());
        };
        if row.place.sheet != title.place.sheet {
            if row.cells.iter().any(|cell| is_column(&cell.text)) {
                manifest.problems.push(format!("{}: only the first sheet is read", row.place));
            }
            return Ok(());
        }
        let line = row.place.line - title.place.line + 1;
        // A marker starts its row. Elsewhere, "Crew" is a surname or a remark.
        let first = row.cells.first().filter(|cell| cell.column != columns.surname);
        let first = first.map(|cell| field::line(&cell.text).to_uppercase()).unwrap_or_default();
        let marker = MARKERS.into_iter().find(|marker| *marker == first.trim_end_matches([':', '.']));
        match (marker.unwrap_or_default(), line) {
            ("CREW", _) => section = Some(Role::Crew),
            ("PASSENGERS", _) => section = Some(Role::Passenger),
            ("TOTAL CREW", _) => {
                check_total(&row, true, manifest);
                (has_crew_total, section) = (true, None);
            }
            ("TOTAL PASSENGERS", _) => {
                check_total(&row, false, manifest);
                (has_passenger_total, section) = (true, None);
            }
            _ if row.cells.iter().any(|cell| is_column(&cell.text)) => columns = Columns::of(&row),
            (_, 3) => manifest.to = field::line(row.text(1)),
            (_, 4) => (manifest.from, manifest.departs) = (field::line(row.text(1)), time(row.text(3), row.text(5))),
            (_, 5) => manifest.flight = field::line(row.text(1)),
            _ => {
                let has = |column: &usize| !row.text(*column).is_empty();
                let is_crew_row = !has_crew_total && line >= CREW_ROW;
                // A traveller who was typed below a total is still on board.
                let is_stray = line >= CREW_ROW
                    && has(&columns.surname)
                    && [columns.number, columns.forenames, columns.born].iter().any(has);
                let role = section.or(is_crew_row.then_some(Role::Crew)).or(is_stray.then_some(Role::Passenger));
                // A row with only a preselected document type or a note is no traveller.
                let is_filled = has(&columns.surname)
                    || has(&columns.number)
                    || row.cells.iter().any(|cell| cell.column > columns.issuer);
                if let Some(role) = role.filter(|_| is_filled) {
                    manifest.add(traveller(&row, &columns, role, today))?;
                }
            }
        }
        Ok::<_, Error>(())
    })?;
    for (is_there, marker) in [(has_crew_total, "TOTAL CREW"), (has_passenger_total, "TOTAL PASSENGERS")] {
        manifest
            .problems
            .extend((!is_there).then(|| format!("the row {marker} is missing: the report may be cut off")));
    }
    Ok(())
}

/// Compares a total with the travellers above it, if the workbook stores its value.
fn check_total(row: &Row, is_crew: bool, manifest: &mut Manifest) {
    let read = manifest.travellers.iter().filter(|traveller| traveller.role.is_crew() == is_crew).count() as u64;
    if let Some(declared) = row.cells.iter().find_map(|cell| cell.text.parse::<u32>().ok()).map(u64::from) {
        manifest.declared = Some(manifest.declared.unwrap_or(0) + declared);
        if declared != read {
            manifest.problems.push(format!("{}: the total is {declared}, but the section has {read}", row.place));
        }
    }
}

fn traveller(row: &Row, columns: &Columns, role: Role, today: CivilDate) -> Traveller {
    let mut traveller = Traveller { line: row.place.line, role, ..Traveller::default() };
    traveller.named(row.text(columns.surname), [row.text(columns.forenames)]);
    traveller.gender = field::gender(row.text(columns.sex));
    traveller.born(row.text(columns.born), today);
    traveller.nationality(row.text(columns.nationality));
    if let Some(cell) = row.cells.iter().find(|cell| cell.column == columns.number) {
        document(&mut traveller, cell, field::document_kind(row.text(columns.kind)), row.text(columns.issuer));
    }
    traveller
}

/// Joins a date and a time. A time cell reads as a time on the workbook's first day.
fn time(date: &str, time: &str) -> String {
    let Some(day) = field::date(date).and_then(|it| Some((it.year?, it.month?, it.day?))) else {
        return field::line(date);
    };
    let clock: String = time.rsplit('T').next().unwrap_or_default().chars().take(5).collect();
    format!("{}-{:02}-{:02}T{clock}", day.0, day.1, day.2).trim_end_matches('T').to_owned()
}

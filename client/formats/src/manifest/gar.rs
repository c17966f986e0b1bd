//! The UK General Aviation Report. Users insert rows, so the sections are found by their markers.

use std::collections::BTreeMap;

use alert_base::time::CivilDate;

use super::{
    Columns, List, Manifest, Role,
    columns::Meaning,
    margin,
    row::{Account, Header},
};
use crate::{
    Error, Place, field,
    table::{Cell, CellKind, Row, Table},
};

const TITLE: &str = "GENERAL AVIATION REPORT";
const TITLE_ROWS_MAX: usize = 3;
/// The first row of the crew, in a report without the marker "CREW".
const CREW_ROW: u64 = 9;
const MARKERS: [&str; 4] = ["CREW", "PASSENGERS", "TOTAL CREW", "TOTAL PASSENGERS"];

/// The columns of the template, for a section without a header.
const TEMPLATE: &str = "TD_TYPE|NATURE|TD_ISSUING COUNTRY|TD_NUMBER|SURNAME|FORENAMES|SEX|DOB|PLACE OF BIRTH|NATIONALITY|\
                        TD_EXPIRY DATE|ADDRESS";

fn is_column(text: &str) -> bool {
    ["SURNAME", "FORENAMES", "TD_NUMBER"].iter().any(|name| name.eq_ignore_ascii_case(text))
}

fn is_title(row: &Row) -> bool {
    row.cells.iter().any(|cell| field::line(&cell.text).to_uppercase().starts_with(TITLE))
}

pub(super) fn is_report(table: &mut Table) -> bool {
    table.first_rows(TITLE_ROWS_MAX, is_column).iter().any(is_title)
}

fn template(columns: &Columns) -> Result<Header<'_>, Error> {
    let cell = |(column, text): (usize, &str)| Cell { column, text: text.to_owned(), kind: CellKind::Text };
    let row = Row { place: Place::default(), cells: TEMPLATE.split('|').enumerate().map(cell).collect(), width: None };
    Header::new(&row, columns).ok_or_else(|| Error::Invalid("the column SURNAME cannot be left out".to_owned()))
}

/// A further sheet. It is harmless if it explains the columns or lists countries, and has no traveller.
#[derive(Default)]
struct OtherSheet {
    first: Place,
    rows: usize,
    /// Rows that name a column or a country, or hold a sentence.
    guidance_rows: usize,
    has_travellers: bool,
}

impl OtherSheet {
    fn add(&mut self, row: &Row, columns: &Columns, today: CivilDate) {
        let is_guidance = |cell: &Cell| {
            let is_country = cell.text.len() > 3 && field::country(&cell.text).is_some();
            columns.by_header(&cell.text).is_some() || is_country || is_sentence(cell)
        };
        self.rows += 1;
        self.guidance_rows += usize::from(row.cells.iter().any(is_guidance));
        let is_header =
            !row.cells.iter().any(is_sentence) && Header::new(row, columns).is_some_and(|it| it.personal() > 1);
        self.has_travellers |= is_header || margin::has_personal_data(row, today);
    }

    fn account(&self) -> Account {
        if !self.has_travellers && 2 * self.guidance_rows > self.rows {
            return Account::Harmless;
        }
        Account::Doubt("the sheet may list travellers, but only the report's first sheet is read".to_owned())
    }
}

fn is_sentence(cell: &Cell) -> bool {
    cell.text.split_whitespace().count() > 4
}

pub(super) fn read(table: &mut Table, columns: &Columns, today: CivilDate, list: &mut List) -> Result<(), Error> {
    let title =
        table.first_rows(TITLE_ROWS_MAX, is_column).into_iter().find(is_title).map(|row| row.place).unwrap_or_default();
    let (mut section, mut has_crew_total, mut has_passenger_total) = (None, false, false);
    let (mut header, mut others) = (template(columns)?, BTreeMap::new());
    table.read(is_column, |row| {
        if row.place.sheet != title.sheet {
            let new = || OtherSheet { first: row.place.clone(), ..OtherSheet::default() };
            others.entry(row.place.sheet.clone()).or_insert_with(new).add(&row, columns, today);
            return Ok(());
        }
        let line = (row.place.line + 1).saturating_sub(title.line);
        let filled = |is_wanted: fn(Meaning) -> bool| {
            row.cells.iter().any(|cell| header.meaning(cell.column).is_some_and(is_wanted))
        };
        let has_surname = filled(|it| it == Meaning::Surname);
        let has_details = filled(|it| matches!(it, Meaning::Number(_) | Meaning::Given | Meaning::Born));
        // A traveller who was typed below a total, or beside a marker, is still on board.
        let is_stray = line >= CREW_ROW && has_surname && has_details;
        let is_note = !has_surname && !has_details && row.cells.iter().all(is_sentence);
        // A marker starts its row. Elsewhere, "Crew" is a surname or a remark.
        let is_surname = |cell: &&Cell| {
            header.meaning(cell.column) == Some(Meaning::Surname) && cell.text.eq_ignore_ascii_case("crew")
        };
        let first = row.cells.first().filter(|cell| !is_surname(cell));
        let first = first.map(|cell| field::line(&cell.text).to_uppercase()).unwrap_or_default();
        let marker = MARKERS.into_iter().find(|marker| *marker == first.trim_end_matches([':', '.']));
        let manifest = &mut list.manifest;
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
            (_, 3) => manifest.to = field::line(row.text(1)),
            (_, 4) => (manifest.from, manifest.departs) = (field::line(row.text(1)), time(row.text(3), row.text(5))),
            (_, 5) => manifest.flight = field::line(row.text(1)),
            _ => {}
        }
        let role = section.or((!has_crew_total && line >= CREW_ROW).then_some(Role::Crew));
        let account = if let Some(new) = Header::new(&row, columns).filter(|new| new.personal() > 2) {
            header = new;
            margin::read(&row, today, list)
        } else if is_stray || role.is_some() && marker.is_none() && !is_note {
            header.read(&row, role.unwrap_or_default(), today, list)?
        } else if (3..=5).contains(&line) {
            // These rows hold the flight's dates and a telephone number.
            Account::Harmless
        } else {
            margin::read(&row, today, list)
        };
        list.note(&row.place, account);
        Ok::<_, Error>(())
    })?;
    others.values().for_each(|sheet| list.note(&sheet.first, sheet.account()));
    let manifest = &mut list.manifest;
    if super::names::is_placeholder(&manifest.flight) {
        manifest.problems.push("the aircraft's registration is a placeholder".to_owned());
    }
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

/// Joins a date and a time. A time cell reads as a time on the workbook's first day.
fn time(date: &str, time: &str) -> String {
    let Some(day) = field::date(date).and_then(|it| Some((it.year?, it.month?, it.day?))) else {
        return field::line(date);
    };
    let clock: String = time.rsplit('T').next().unwrap_or_default().chars().take(5).collect();
    format!("{}-{:02}-{:02}T{clock}", day.0, day.1, day.2).trim_end_matches('T').to_owned()
}

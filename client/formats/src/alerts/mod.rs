//! Turns the rows of a table into alerts on persons, documents and vehicles.
//!
//! A table is read twice. [`survey`] checks the whole file, so that a wrong layout is refused before any alert is
//! stored. [`read`] then converts the rows.

mod build;
mod columns;
mod header;
mod survey;
mod values;

use alert_base::{fault, time::CivilDate};
use alert_proto::v1 as pb;

pub(crate) use self::header::{is_same, unnamed};
pub use self::{columns::Column, survey::survey};
use self::{
    header::{Headers, Line},
    values::Values,
};
use crate::{
    Error, Place,
    table::{CellKind, Table},
};

/// The code of a warning that a required value was missing and has been assumed.
pub const ASSUMED: &str = "ASSUMED";

/// How to read a table.
#[derive(Debug, Clone)]
pub struct Options {
    /// Values for cells that are empty or absent. For one column, the last value counts.
    pub defaults: Vec<(Column, String)>,
    /// Headers of the file, and the columns that they stand for.
    pub renamed: Vec<(String, Column)>,
    /// Headers of columns to leave out. A column without a header is named by its letter: "column C".
    pub ignored: Vec<String>,
    /// The sheets to read; empty = all.
    pub sheets: Vec<String>,
    /// The country and authority that own a row which names neither.
    pub owner: Option<(String, String)>,
    /// Today's date, which tells a missing child from a missing adult.
    pub today: CivilDate,
}

impl Options {
    /// Options that read every column and sheet, without defaults.
    pub fn new(today: CivilDate) -> Self {
        Self { defaults: Vec::new(), renamed: Vec::new(), ignored: Vec::new(), sheets: Vec::new(), owner: None, today }
    }
}

/// One row as an alert.
#[derive(Debug, Clone, PartialEq)]
pub struct Converted {
    /// `None` if the row has a validation error.
    pub alert: Option<pb::Alert>,
    /// Validation errors and warnings. Their field path is a column's name.
    pub faults: Vec<pb::Fault>,
    /// The row's values by column name, with the defaults that it used. [`convert`] accepts them again.
    pub cells: Vec<(String, String)>,
    /// The defaults that the row did not use. It may need them once it is corrected.
    pub unused_defaults: Vec<(Column, String)>,
    /// The owner and source that identify the alert, as far as the row has them. A rejected row has them too.
    pub origin: (pb::Owner, pb::Source),
}

/// Passes each row below a header to `visit`, until it returns an error.
///
/// # Errors
/// The error of `visit`, or one that [`survey`] reports too.
pub fn read<E: From<Error>>(
    table: &mut Table,
    options: &Options,
    mut visit: impl FnMut(Place, Converted) -> Result<(), E>,
) -> Result<(), E> {
    let mut headers = Headers::new(options);
    table.read(
        |header| options.column(header).is_some(),
        |row| {
            let Line::Data(header) = headers.classify(&row) else { return Ok(()) };
            let mut values = Values::new(options);
            for cell in &row.cells {
                match header.meaning(cell.column, options) {
                    header::Meaning::Known(column) => values.insert(column, &cell.text, cell.kind),
                    header::Meaning::Unknown(name) => values.insert_unknown(&name, &cell.text),
                    header::Meaning::Ignored => {}
                }
            }
            for message in header.doubts(&row) {
                values.faults.push(fault::warning("", fault::UNUSUAL, message));
            }
            if values.is_empty() { Ok(()) } else { visit(row.place, build::alert(values)) }
        },
    )
}

/// As [`read`], but a row whose errors are all in descriptive columns, such as a date of birth, is converted without
/// these cells. Its errors become warnings, and the last argument of `visit` is true.
///
/// # Errors
/// As [`read`].
pub fn read_leniently<E: From<Error>>(
    table: &mut Table,
    options: &Options,
    mut visit: impl FnMut(Place, Converted, bool) -> Result<(), E>,
) -> Result<(), E> {
    let descriptive = [
        Column::DateOfBirth,
        Column::Sex,
        Column::Nationality,
        Column::PlaceOfBirth,
        Column::Address,
        Column::IssuingCountry,
        Column::IssueDate,
        Column::ExpiryDate,
        Column::Colour,
        Column::DecisionDate,
        Column::CaseReference,
        Column::Make,
        Column::Model,
        Column::VehicleType,
        Column::RegistrationCountry,
        Column::Country,
        Column::DocumentType,
        Column::Description,
        Column::OffenceDescription,
        Column::Note,
    ];
    read(table, options, |place, row| {
        let errors: Vec<_> = row.faults.iter().filter(|fault| !fault.warning).cloned().collect();
        let is_descriptive = |error: &pb::Fault| descriptive.iter().any(|column| column.name() == error.field_path);
        if errors.is_empty() || !errors.iter().all(is_descriptive) {
            return visit(place, row, false);
        }
        let mut cells = row.cells;
        cells.retain(|(name, _)| errors.iter().all(|error| error.field_path != *name));
        // The cells have their columns' own names by now.
        let mut row = convert(&cells, &Options { renamed: Vec::new(), ignored: Vec::new(), ..options.clone() });
        row.faults.extend(errors.into_iter().map(|error| pb::Fault { warning: true, ..error }));
        visit(place, row, true)
    })
}

/// Converts one row that is given as column names and values, such as a corrected [`Converted::cells`].
pub fn convert(cells: &[(String, String)], options: &Options) -> Converted {
    build::alert(values_of(cells, options))
}

/// The readable fields of a rejected row, from its [`Converted::cells`]. The result is not a valid alert.
///
/// `None` if the row has surplus cells: its values may be in the wrong columns, or belong to several entries.
pub fn salvage(cells: &[(String, String)], options: &Options) -> Option<pb::Alert> {
    let options = Options { renamed: Vec::new(), ignored: Vec::new(), ..options.clone() };
    cells.iter().all(|(name, _)| options.column(name).is_some()).then(|| build::partial(values_of(cells, &options)))
}

fn values_of<'a>(cells: &[(String, String)], options: &'a Options) -> Values<'a> {
    let mut values = Values::new(options);
    for (name, text) in cells.iter().filter(|(name, text)| !options.ignores(name) && !text.trim().is_empty()) {
        match options.column(name) {
            Some(column) => values.insert(column, text.trim(), CellKind::Text),
            None => values.insert_unknown(name, text),
        }
    }
    values
}

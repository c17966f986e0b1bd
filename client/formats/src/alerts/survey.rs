//! The first pass over a table. It finds the problems that affect the whole file.

use std::{collections::BTreeSet, sync::Arc};

use alert_proto::v1 as pb;

use super::{
    Column, Options,
    header::{Header, Headers, Line, Meaning, is_same},
};
use crate::{
    Error, Place,
    error::quoted,
    limits::NOTES_MAX,
    table::{Cell, CellKind, Row, Table, column_letters},
};

const DATES: [Column; 6] = [
    Column::DateOfBirth,
    Column::IssueDate,
    Column::ExpiryDate,
    Column::DecisionDate,
    Column::ValidFrom,
    Column::AlertExpiry,
];
/// A row above the header with this many cells may be data rather than a title.
const DATA_CELLS_MIN: usize = 3;
/// Unknown columns that an error names.
const UNKNOWN_NAMED_MAX: usize = 10;

/// Checks a table's layout. Returns warnings about the whole file, such as a sheet that is skipped.
///
/// # Errors
/// The table is damaged, has no header, has values in an unknown or repeated column, or writes the month first.
pub fn survey(table: &mut Table, options: &Options) -> Result<Vec<String>, Error> {
    let sheets = table.sheets();
    if let Some(name) = options.sheets.iter().find(|name| !sheets.iter().any(|sheet| is_same(name, &sheet.name))) {
        let names: Vec<_> = sheets.iter().take(NOTES_MAX).map(|sheet| quoted(&sheet.name)).collect();
        return Err(Error::Invalid(format!(
            "there is no sheet {}; the sheets are [{}]",
            quoted(name),
            names.join(", ")
        )));
    }
    let mut survey = Survey::default();
    let mut headers = Headers::new(options);
    table.read(
        |header| options.column(header).is_some(),
        |row| {
            match headers.classify(&row) {
                Line::Unselected => {}
                Line::Title => survey.title(&row, options),
                Line::Header => survey.header(&row),
                Line::Data(header) => survey.data(header, &row, options)?,
            }
            Ok::<_, Error>(())
        },
    )?;
    for sheet in sheets.iter().filter(|sheet| sheet.is_hidden && options.sheets.is_empty()) {
        if survey.sheets_with_data.contains(sheet.name.as_str()) {
            survey.note(format!("sheet {} is hidden, and is read too; --sheet selects sheets", quoted(&sheet.name)));
        }
    }
    survey.finish()
}

#[derive(Default)]
struct Survey {
    notes: Vec<String>,
    has_header: bool,
    is_header_checked: bool,
    /// The rows above the first header of the current sheet.
    title: Option<Title>,
    /// Sheets that have rows but no header.
    headless: Vec<Title>,
    sheets_with_data: BTreeSet<Arc<str>>,
    unknown: Vec<String>,
    dates: DateOrder,
}

struct Title {
    /// The row that is most like a header, the number of its known columns, and its first cells.
    likeliest: (Place, usize, String),
    /// The first row that may be data.
    wide: Option<Place>,
}

impl Survey {
    fn note(&mut self, note: String) {
        if self.notes.len() < NOTES_MAX {
            self.notes.push(note);
        }
    }

    fn title(&mut self, row: &Row, options: &Options) {
        self.headless.extend(self.title.take_if(|title| title.likeliest.0.sheet != row.place.sheet));
        let known = row.cells.iter().filter(|cell| options.column(&cell.text).is_some()).count();
        let described = || {
            let cells: Vec<_> = row.cells.iter().take(4).map(|cell| quoted(&cell.text)).collect();
            (row.place.clone(), known, cells.join(", "))
        };
        let title = self.title.get_or_insert_with(|| Title { likeliest: described(), wide: None });
        if known > title.likeliest.1 {
            title.likeliest = described();
        }
        if row.cells.len() >= DATA_CELLS_MIN {
            title.wide.get_or_insert_with(|| row.place.clone());
        }
    }

    fn header(&mut self, row: &Row) {
        (self.has_header, self.is_header_checked) = (true, false);
        match self.title.take() {
            Some(title) if title.likeliest.0.sheet != row.place.sheet => self.headless.push(title),
            Some(Title { wide: Some(first), .. }) => {
                self.note(format!("{first}: skipped as a title, like every row above the header ({})", row.place));
            }
            _ => {}
        }
    }

    fn data(&mut self, header: &Header, row: &Row, options: &Options) -> Result<(), Error> {
        if !std::mem::replace(&mut self.is_header_checked, true) {
            check(header, options)?;
            self.sheets_with_data.extend(row.place.sheet.clone());
        }
        for cell in &row.cells {
            match header.meaning(cell.column, options) {
                // A value beyond the last header is an error of its row alone.
                Meaning::Unknown(name) if cell.column < header.width() => {
                    let name = quoted(&name);
                    if self.unknown.len() < UNKNOWN_NAMED_MAX && !self.unknown.contains(&name) {
                        self.unknown.push(name);
                    }
                }
                Meaning::Known(column) if DATES.contains(&column) => self.dates.add(&row.place, cell),
                _ => {}
            }
        }
        Ok(())
    }

    fn finish(mut self) -> Result<Vec<String>, Error> {
        self.headless.extend(self.title.take());
        for Title { likeliest: (place, known, cells), .. } in std::mem::take(&mut self.headless) {
            // A sheet with several known columns is meant to be imported.
            if !self.has_header || known >= 2 {
                let what =
                    if place.sheet.is_some() { "no header row" } else { "neither JSON nor CSV with a header row" };
                return Err(Error::Invalid(format!(
                    "{what}: a header names the column Reference and others such as Surname, but {place} has {cells}; \
                     --column 'HEADER=Reference' renames a column"
                )));
            }
            let sheet = quoted(place.sheet.as_deref().unwrap_or_default());
            self.note(format!("sheet {sheet} is skipped: it has no header row with the column Reference"));
        }
        if !self.unknown.is_empty() {
            return Err(Error::Invalid(format!(
                "unknown columns {}: for each, pass --column 'HEADER=COLUMN' or --ignore-column 'HEADER'",
                self.unknown.join(", ")
            )));
        }
        if self.dates.may_be_swapped() {
            let cause = "the dates after the 12th of a month are text, and the others are date cells";
            self.note(format!("{cause}: check that the spreadsheet has not swapped day and month"));
        }
        self.dates.check()?;
        Ok(self.notes)
    }
}

fn check(header: &Header, options: &Options) -> Result<(), Error> {
    let mut seen = BTreeSet::new();
    for (position, meaning) in &header.meanings {
        if let Meaning::Known(column) = meaning
            && !seen.insert(*column)
        {
            let (place, letters) = (&header.place, column_letters(*position));
            return Err(Error::Invalid(format!(
                "{place}: two columns stand for {column}: rename one, or pass --ignore-column 'column {letters}'"
            )));
        }
    }
    if !seen.contains(&Column::Category) && !options.defaults.iter().any(|(column, _)| *column == Column::Category) {
        let advice = "add it, or give one for all rows, such as --set Category=missing";
        return Err(Error::Invalid(format!("{}: the column Category is missing: {advice}", header.place)));
    }
    Ok(())
}

/// Evidence for the order of day and month. In a file that has 11/23/1987, 03/02/1981 is not the 3rd of February.
#[derive(Default)]
struct DateOrder {
    day_first: u64,
    month_first: u64,
    month_first_example: Option<String>,
    ambiguous_example: Option<String>,
    /// Whether there are date cells up to the 12th of a month, and after it.
    has_date_cells: (bool, bool),
}

impl DateOrder {
    fn add(&mut self, place: &Place, cell: &Cell) {
        for text in super::values::items(&cell.text) {
            // The date, without a time of day.
            let text = text.split_once(' ').filter(|(_, time)| time.contains(':')).map_or(text, |(date, _)| date);
            let example = || format!("{} ({place})", quoted(text));
            match text.parse::<pb::PartialDate>() {
                Err(error) if error.is_month_first() => {
                    self.month_first += 1;
                    self.month_first_example.get_or_insert_with(example);
                }
                Ok(pb::PartialDate { day: Some(..=12), .. }) if cell.kind == CellKind::Date => {
                    self.has_date_cells.0 = true
                }
                Ok(_) if cell.kind == CellKind::Date => self.has_date_cells.1 = true,
                Ok(pb::PartialDate { year: Some(year), month: Some(month), day: Some(day) })
                    if !text.starts_with(&year.to_string()) && !text.contains(char::is_alphabetic) =>
                {
                    if day > 12 {
                        self.day_first += 1;
                    } else if day != month {
                        self.ambiguous_example.get_or_insert_with(example);
                    }
                }
                _ => {}
            }
        }
    }

    /// A spreadsheet that expects the other order converts the dates that it can, wrongly, and leaves the rest as text.
    fn may_be_swapped(&self) -> bool {
        self.has_date_cells == (true, false)
            && self.day_first + self.month_first > 0
            && self.ambiguous_example.is_none()
    }

    /// Among more day-first dates, a month-first date is a typing error, and only its row is rejected.
    fn check(self) -> Result<(), Error> {
        match (self.month_first_example, self.ambiguous_example) {
            (Some(month_first), Some(ambiguous)) if self.month_first >= self.day_first => Err(Error::Invalid(format!(
                "{month_first} has the month first, so {ambiguous} is ambiguous: write dates as 23/11/1987 or \
                 1987-11-23"
            ))),
            _ => Ok(()),
        }
    }
}

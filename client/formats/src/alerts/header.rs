//! Finds the header rows of a table, and the meaning of each column.

use std::collections::BTreeMap;

use super::{Column, Options, columns::key};
use crate::{
    Place,
    table::{HIDDEN_ROWS, Row, column_letters},
};

impl Options {
    pub(super) fn column(&self, header: &str) -> Option<Column> {
        let renamed = self.renamed.iter().find(|(name, _)| is_same(name, header));
        renamed.map(|(_, column)| *column).or_else(|| Column::find(header))
    }

    pub(super) fn ignores(&self, header: &str) -> bool {
        self.ignored.iter().any(|name| is_same(name, header))
    }

    /// True if the sheet with this name is read.
    pub fn selects(&self, sheet: &str) -> bool {
        self.sheets.is_empty() || self.sheets.iter().any(|name| is_same(name, sheet))
    }
}

pub(crate) fn is_same(one: &str, other: &str) -> bool {
    let shared = key(one);
    one == other || !shared.is_empty() && shared == key(other)
}

/// What a column of the file holds.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Meaning {
    Known(Column),
    /// With its header, or "column C" if it has none.
    Unknown(String),
    Ignored,
}

pub(super) struct Header {
    pub place: Place,
    /// By position. Columns without a header are absent.
    pub meanings: BTreeMap<usize, Meaning>,
}

impl Header {
    /// A header names the column Reference and at least one other.
    fn of(row: &Row, options: &Options) -> Option<Self> {
        let columns = || row.cells.iter().filter_map(|cell| options.column(&cell.text));
        if !columns().any(|column| column == Column::Reference) || columns().all(|column| column == Column::Reference) {
            return None;
        }
        let meanings = row.cells.iter().map(|cell| (cell.column, meaning(cell.column, &cell.text, options))).collect();
        Some(Self { place: row.place.clone(), meanings })
    }

    pub fn meaning(&self, position: usize, options: &Options) -> Meaning {
        self.meanings.get(&position).cloned().unwrap_or_else(|| meaning(position, &unnamed(position), options))
    }

    /// The number of columns up to the last one with a header.
    pub fn width(&self) -> usize {
        self.meanings.last_key_value().map_or(0, |(position, _)| position + 1)
    }

    /// Signs that a row of CSV is truncated, or has swallowed other rows.
    pub fn doubts(&self, row: &Row) -> Vec<String> {
        let (Some(width), expected) = (row.width, self.width()) else { return Vec::new() };
        let mut doubts = Vec::new();
        if width < expected {
            doubts.push(format!("the row has only {width} of {expected} cells: check that it is complete"));
        }
        if row.may_hide_rows(expected) {
            doubts.push(HIDDEN_ROWS.to_owned());
        }
        doubts
    }
}

pub(crate) fn unnamed(position: usize) -> String {
    format!("column {}", column_letters(position))
}

/// Options name a column by its header or by its letter.
fn meaning(position: usize, header: &str, options: &Options) -> Meaning {
    let letter = unnamed(position);
    if options.ignores(header) || options.ignores(&letter) {
        return Meaning::Ignored;
    }
    let column = options.column(&letter).or_else(|| options.column(header));
    column.map_or_else(|| Meaning::Unknown(header.to_owned()), Meaning::Known)
}

/// The role of a row.
pub(super) enum Line<'a> {
    /// It is on a sheet that was not selected.
    Unselected,
    /// It is above the first header of its sheet.
    Title,
    Header,
    Data(&'a Header),
}

/// Tracks the current header. A sheet may repeat its header, or hold several tables one below the other.
pub(super) struct Headers<'a> {
    options: &'a Options,
    current: Option<Header>,
}

impl<'a> Headers<'a> {
    pub fn new(options: &'a Options) -> Self {
        Self { options, current: None }
    }

    pub fn classify(&mut self, row: &Row) -> Line<'_> {
        if row.place.sheet.as_deref().is_some_and(|sheet| !self.options.selects(sheet)) {
            return Line::Unselected;
        }
        if let Some(header) = Header::of(row, self.options) {
            self.current = Some(header);
            return Line::Header;
        }
        self.current.as_ref().filter(|header| header.place.sheet == row.place.sheet).map_or(Line::Title, Line::Data)
    }
}

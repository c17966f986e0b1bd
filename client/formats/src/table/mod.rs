//! The rows of CSV files and Excel workbooks, as text.

mod delimited;
mod workbook;
mod workbook_notes;
mod workbook_size;

use std::io::{self, Read, Seek};

use tempfile::SpooledTempFile;

use self::{delimited::Delimited, workbook::Workbook};
use crate::{
    Error, Place,
    decode::Stream,
    layout::{Layout, Rewriter},
    limits::{TABLE_BYTES_MAX, TABLE_IN_MEMORY_BYTES, WORKBOOK_BYTES_MAX},
};

/// A CSV file or a workbook. It can be read any number of times.
pub struct Table(Format, Layout);

enum Format {
    Delimited(Delimited),
    Workbook(Box<Workbook>),
}

/// A sheet of a workbook.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Sheet {
    /// The name on its tab.
    pub name: String,
    /// True if Excel does not show it.
    pub is_hidden: bool,
}

/// A row with at least one value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Row {
    /// Where it starts.
    pub place: Place,
    /// The cells that are not empty, from left to right.
    pub cells: Vec<Cell>,
    /// In CSV, the number of cells including the empty ones.
    pub width: Option<usize>,
}

/// A cell with a value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Cell {
    /// Counted from 0.
    pub column: usize,
    /// The value, trimmed.
    pub text: String,
    /// How the value is stored.
    pub kind: CellKind,
}

/// How a workbook stores a value. All cells of CSV are text.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CellKind {
    /// Text. An error is its code, such as `#REF!`.
    Text,
    /// A number, without its format and so without leading zeros. From 16 digits on it reads `1.234E+15`, because the
    /// workbook has lost the last digits.
    Number,
    /// A date, as `1987-11-23` or `1987-11-23T14:30:00`.
    Date,
}

impl Cell {
    /// `None` if the text is blank.
    fn new(column: usize, text: &str, kind: CellKind) -> Option<Self> {
        let is_blank = |character: char| character.is_whitespace() || "\u{feff}\u{200b}\u{1a}\0".contains(character);
        let text = text.trim_matches(is_blank);
        (!text.is_empty()).then(|| Self { column, text: text.to_owned(), kind })
    }
}

impl Row {
    /// The text of a column; empty if the row has none there.
    pub fn text(&self, column: usize) -> &str {
        self.cells.iter().find(|cell| cell.column == column).map_or("", |cell| &cell.text)
    }

    /// True if a cell of several lines looks like rows of a table `width` cells wide, as between two stray quotes.
    pub(crate) fn may_hide_rows(&self, width: usize) -> bool {
        let per_row = width.saturating_sub(1);
        let hides = |cell: &Cell, mark: char| {
            let all = |text: &str| text.matches(mark).count();
            // In prose and addresses, a space or a line break follows a comma.
            let bare = |text: &str| text.split(mark).skip(1).filter(|rest| !rest.starts_with([' ', '\n'])).count();
            let has_date = || cell.text.split(mark).any(|it| crate::field::date(it).is_some_and(|it| it.day.is_some()));
            let Some((_, last)) = cell.text.rsplit_once('\n') else {
                // After a ditto mark, the line break was at the edge of the cell, and has been trimmed.
                let is_at_edge = cell.column == 0 || cell.column >= per_row;
                let is_open = cell.text.ends_with(mark) || cell.text.starts_with(mark);
                return is_at_edge
                    && all(&cell.text) >= per_row.max(1)
                    && (is_open || bare(&cell.text) >= per_row.max(2) || has_date());
            };
            let first = cell.text.lines().next().unwrap_or_default();
            let is_aligned = all(first) + cell.column >= per_row
                && all(last) >= cell.column
                && all(&cell.text) >= per_row * cell.text.lines().skip(1).filter(|line| !line.is_empty()).count();
            // A hidden row with a line break of its own is not aligned.
            let is_broken =
                all(&cell.text) >= per_row && (cell.text.lines().any(|line| line.starts_with(mark)) || has_date());
            let is_short = self.width.is_some_and(|own| own < width) && all(&cell.text) > 0;
            is_aligned || is_broken || is_short || bare(&cell.text) >= per_row || bare(last) >= cell.column.max(2)
        };
        self.cells.iter().any(|cell| ",;\t|^~\x1f".chars().any(|mark| hides(cell, mark)))
    }
}

pub(crate) const HIDDEN_ROWS: &str = "a quoted cell seems to contain other rows: check that its quote is closed";

/// The letters of a column, as a spreadsheet shows them: "A" for 0, "AA" for 26.
pub fn column_letters(column: usize) -> String {
    let before = if column < 26 { String::new() } else { column_letters(column / 26 - 1) };
    format!("{before}{}", char::from(b'A' + (column % 26) as u8))
}

impl Table {
    pub(crate) fn delimited(text: Stream) -> Result<Self, Error> {
        let copy = copy(text, TABLE_BYTES_MAX, "CSV file")?;
        Ok(Self(Format::Delimited(Delimited::new(copy)), Layout::default()))
    }

    pub(crate) fn workbook(zip: Stream) -> Result<Self, Error> {
        let copy = copy(zip, WORKBOOK_BYTES_MAX, "workbook or zip archive")?;
        Ok(Self(Format::Workbook(Box::new(Workbook::open(copy)?)), Layout::default()))
    }

    /// Makes every later read follow `layout`.
    pub fn set_layout(&mut self, layout: Layout) {
        self.1 = layout;
    }

    /// The worksheets of a workbook. CSV has none.
    pub fn sheets(&self) -> Vec<Sheet> {
        match &self.0 {
            Format::Delimited(_) => Vec::new(),
            Format::Workbook(workbook) => workbook.sheets(),
        }
    }

    /// The content of a workbook that is in no cell.
    pub(crate) fn notes(&self) -> Option<&workbook_notes::Notes> {
        match &self.0 {
            Format::Delimited(_) => None,
            Format::Workbook(workbook) => Some(&workbook.notes),
        }
    }

    /// Why records may be missing although the table can be read. `is_column` is as for [`Table::read`].
    ///
    /// # Errors
    /// As [`Table::read`].
    pub fn doubt(&mut self, is_column: impl Fn(&str) -> bool) -> Result<Option<String>, Error> {
        let (mut doubt, mut width) = (None, 2);
        self.read(is_column, |row| {
            width = width.max(row.cells.last().map_or(0, |cell| cell.column + 1));
            if doubt.is_none() && row.may_hide_rows(width) {
                doubt = Some(format!("{}: {HIDDEN_ROWS}", row.place));
            }
            Ok::<_, Error>(())
        })?;
        Ok(doubt)
    }

    /// Up to `count` rows from the top, to detect a layout. Damage ends them early; a full read reports it.
    pub(crate) fn first_rows(&mut self, count: usize, is_column: impl Fn(&str) -> bool) -> Vec<Row> {
        let mut rows = Vec::new();
        let _: Result<(), Option<Error>> = self.read(is_column, |row| {
            rows.push(row);
            if rows.len() < count { Ok(()) } else { Err(None) }
        });
        rows
    }

    /// True if the last row of CSV has fewer cells than the row before it, as in a truncated file.
    ///
    /// # Errors
    /// As [`Table::read`].
    pub fn ends_in_short_row(&mut self, is_column: impl Fn(&str) -> bool) -> Result<bool, Error> {
        let mut widths = (None, None);
        if matches!(self.0, Format::Delimited(_)) {
            self.read(is_column, |row| {
                widths = (widths.1, row.width);
                Ok::<_, Error>(())
            })?;
        }
        Ok(widths.1 < widths.0)
    }

    /// Passes each row of each sheet to `visit`, until it returns an error. `is_column` recognises the column names
    /// that the caller expects. The separator of CSV is the one that reveals most of them.
    ///
    /// # Errors
    /// The error of `visit`, or the table is damaged or has a row that is too long.
    pub fn read<E: From<Error>>(
        &mut self,
        is_column: impl Fn(&str) -> bool,
        mut visit: impl FnMut(Row) -> Result<(), E>,
    ) -> Result<(), E> {
        let (layout, mut rewriter) = (&self.1, Rewriter::new(&self.1));
        let is_column = |text: &str| is_column(text) || layout.names(text);
        let mut visit = |row| rewriter.visit(row, &mut visit);
        match &mut self.0 {
            Format::Delimited(delimited) => delimited.rows(&is_column)?.try_for_each(|row| visit(row?))?,
            Format::Workbook(workbook) => {
                for sheet in workbook.sheets().iter().filter(|sheet| !layout.skips_sheet(&sheet.name)) {
                    workbook.read(&sheet.name, &mut visit)?;
                }
            }
        }
        Ok(rewriter.finish()?)
    }
}

fn copy(stream: Stream, bytes_max: usize, what: &str) -> Result<SpooledTempFile, Error> {
    let mut copy = SpooledTempFile::new(TABLE_IN_MEMORY_BYTES);
    if io::copy(&mut stream.take(bytes_max as u64 + 1), &mut copy)? > bytes_max as u64 {
        return Err(Error::TooLarge(format!("the {what} is larger than {} MiB: split it", bytes_max >> 20)));
    }
    copy.rewind()?;
    Ok(copy)
}

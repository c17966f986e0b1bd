//! Excel workbooks (.xlsx), read cell by cell. No sheet is loaded whole, so a far-away cell costs no memory.

use std::{
    collections::BTreeMap,
    io::{BufReader, Seek},
    sync::Arc,
};

use calamine::{DataRef, ExcelDateTime, Reader, SheetType, SheetVisible, Xlsx};
use tempfile::SpooledTempFile;

use super::{Cell, CellKind, Row, Sheet, workbook_notes::Notes, workbook_size};
use crate::{
    Error, Place,
    limits::{COLUMNS_MAX, ROW_BYTES_MAX, SHEETS_MAX},
};

/// A workbook keeps 15 digits of a number.
const INEXACT_FROM: f64 = 1e15;
/// The day counts that are dates: up to the year 9999.
const DAY_COUNTS: std::ops::Range<f64> = 0.0..2_957_000.0;
/// Stands for a formula whose result the workbook does not store.
const UNCALCULATED: &str = "#UNCALCULATED!";

pub(super) struct Workbook {
    xlsx: Xlsx<BufReader<SpooledTempFile>>,
    has_merged_cells: bool,
    needs_calculation: bool,
    pub notes: Notes,
}

pub(super) fn damaged(error: impl std::fmt::Display) -> Error {
    let cause: String = error.to_string().chars().filter(|character| !character.is_control()).take(200).collect();
    Error::Invalid(format!("the workbook or zip archive is truncated or corrupt ({cause}): get an intact copy"))
}

impl Workbook {
    pub fn open(copy: SpooledTempFile) -> Result<Self, Error> {
        let mut file = BufReader::new(copy);
        let workbook_size::Size { has_merged_cells, needs_calculation, notes, .. } = workbook_size::check(&mut file)?;
        file.rewind()?;
        let xlsx = Xlsx::new(file).map_err(damaged)?;
        if xlsx.sheets_metadata().len() > SHEETS_MAX {
            return Err(Error::TooLarge(format!("the workbook has more than {SHEETS_MAX} sheets: split it")));
        }
        Ok(Self { xlsx, has_merged_cells, needs_calculation, notes })
    }

    pub fn sheets(&self) -> Vec<Sheet> {
        let worksheets = self.xlsx.sheets_metadata().iter().filter(|sheet| sheet.typ == SheetType::WorkSheet);
        worksheets
            .map(|sheet| Sheet { name: sheet.name.clone(), is_hidden: sheet.visible != SheetVisible::Visible })
            .collect()
    }

    pub fn read<E: From<Error>>(&mut self, name: &str, visit: &mut impl FnMut(Row) -> Result<(), E>) -> Result<(), E> {
        let mut merged = Merged::default();
        if self.has_merged_cells {
            let ranges = self.xlsx.merge_cells_by_sheet_name(name).map_err(damaged)?;
            let tall = ranges.iter().filter(|range| range.end.0 > range.start.0);
            merged.last_lines =
                tall.map(|range| ((line(range.start.0), range.start.1 as usize), line(range.end.0))).collect();
        }
        let sheet: Arc<str> = name.into();
        let new_row = |line| Row {
            place: Place { sheet: Some(sheet.clone()), ..Place::line(line) },
            cells: Vec::new(),
            width: None,
        };
        let mut finish = |mut row: Row| {
            if row.cells.is_empty() {
                return Ok(());
            }
            merged.fill(&mut row);
            check_size(&row, row.cells.iter().map(|cell| cell.text.len()).sum())?;
            visit(row)
        };
        let mut reader = self.xlsx.worksheet_cells_reader(name).map_err(damaged)?;
        let (mut row, mut bytes) = (new_row(0), 0);
        while let Some(found) = reader.next_cell_with_formula_metadata().map_err(damaged)? {
            let has_no_value = matches!(found.value, DataRef::Empty);
            let is_stand_in = match &found.value {
                DataRef::Float(number) => *number == 0.0,
                DataRef::DateTime(time) => time.as_f64() == 0.0,
                DataRef::String(text) => text.is_empty(),
                _ => false,
            };
            let is_uncalculated = found.formula.is_some() && (has_no_value || self.needs_calculation && is_stand_in);
            let (text, kind) =
                if is_uncalculated { (UNCALCULATED.to_owned(), CellKind::Text) } else { text_of(found.value) };
            let Some(cell) = Cell::new(found.pos.1 as usize, &text, kind) else { continue };
            if line(found.pos.0) != row.place.line {
                finish(std::mem::replace(&mut row, new_row(line(found.pos.0))))?;
                bytes = 0;
            }
            bytes += cell.text.len();
            row.cells.push(cell);
            check_size(&row, bytes)?;
        }
        finish(row)
    }
}

fn line(row_index: u32) -> u64 {
    u64::from(row_index) + 1
}

fn check_size(row: &Row, bytes: usize) -> Result<(), Error> {
    if bytes > ROW_BYTES_MAX || row.cells.len() > COLUMNS_MAX {
        let limit = format!("{} MiB or {COLUMNS_MAX} columns", ROW_BYTES_MAX >> 20);
        return Err(Error::TooLarge(format!("{}: the row exceeds {limit}", row.place)));
    }
    Ok(())
}

/// Cells that are merged over several rows. The workbook stores the value in the first row only, but it belongs to all.
#[derive(Default)]
struct Merged {
    /// The last line of each range, by its first line and column.
    last_lines: BTreeMap<(u64, usize), u64>,
    /// The ranges that reach the current row: last line and value, by column.
    open: BTreeMap<usize, (u64, Cell)>,
}

impl Merged {
    fn fill(&mut self, row: &mut Row) {
        let line = row.place.line;
        self.open.retain(|_, (last_line, _)| line <= *last_line);
        let inherited: Vec<_> = self.open.values().map(|(_, cell)| cell.clone()).collect();
        for cell in &row.cells {
            if let Some(last_line) = self.last_lines.get(&(line, cell.column)) {
                self.open.insert(cell.column, (*last_line, cell.clone()));
            }
        }
        row.cells.extend(inherited);
        // The sort is stable, so a cell's own value wins.
        row.cells.sort_by_key(|cell| cell.column);
        row.cells.dedup_by_key(|cell| cell.column);
    }
}

fn text_of(value: DataRef<'_>) -> (String, CellKind) {
    match value {
        DataRef::Empty => (String::new(), CellKind::Text),
        DataRef::String(text) | DataRef::DurationIso(text) => (text, CellKind::Text),
        DataRef::SharedString(text) => (text.to_owned(), CellKind::Text),
        DataRef::Bool(value) => (value.to_string().to_uppercase(), CellKind::Text),
        DataRef::Error(error) => (error.to_string(), CellKind::Text),
        DataRef::Int(number) => (number.to_string(), CellKind::Number),
        DataRef::Float(number) => (number_text(number), CellKind::Number),
        DataRef::DateTimeIso(text) => (text, CellKind::Date),
        DataRef::DateTime(time) if time.is_datetime() && DAY_COUNTS.contains(&time.as_f64()) => {
            (date_text(&time), CellKind::Date)
        }
        DataRef::DateTime(other) => (number_text(other.as_f64()), CellKind::Number),
    }
}

fn number_text(number: f64) -> String {
    if number.abs() < INEXACT_FROM { number.to_string() } else { format!("{number:E}").replace('E', "E+") }
}

fn date_text(time: &ExcelDateTime) -> String {
    match time.to_ymd_hms_milli() {
        (year, month, day, 0, 0, 0, _) => format!("{year}-{month:02}-{day:02}"),
        (year, month, day, hour, minute, second, _) => {
            format!("{year}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}")
        }
    }
}

//! Writes a layout file to start from, for a table whose header is not recognised.

use std::fmt::Write;

use super::row::is_date;
use crate::{
    alerts::unnamed,
    error::quoted,
    table::{Cell, Row, Table},
};

/// A header is among the first rows.
const ROWS_MAX: usize = 10;
const COLUMNS_MAX: usize = 40;

/// `None` unless the file has a row of several cells. The layout is of no use until it is filled in, because a wrong
/// guess at the columns would clear everybody.
pub(super) fn layout(table: &mut Table) -> Option<String> {
    let rows = table.first_rows(ROWS_MAX, |_| false);
    let widest = rows.iter().map(|row| row.cells.len()).max().filter(|cells| *cells > 1)?;
    let Row { place, cells, .. } = rows.iter().find(|row| row.cells.len() == widest)?;
    let is_header = !cells.iter().any(|cell| is_date(&cell.text));
    let mut text = String::from("# Name each field's column, and pass this file with --layout.\n");
    for Cell { column, text: value, .. } in cells.iter().take(COLUMNS_MAX) {
        let _ = writeln!(text, "# {}: {}", unnamed(*column), quoted(value));
    }
    let _ = writeln!(text, "header_row = {}\n\n[columns]", if is_header { place.line } else { 0 });
    for field in ["Surname", "Forenames", "\"Date of birth\"", "\"Document number\""] {
        let _ = writeln!(text, "{field} = [\"column ?\"]");
    }
    Some(text)
}

//! Positions in a file.

use std::{fmt, sync::Arc};

use crate::error::quoted;

/// Where a record starts.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Place {
    /// The sheet of a workbook.
    pub sheet: Option<Arc<str>>,
    /// The line, or the row of a sheet, counted from 1.
    pub line: u64,
    /// The number of records that start earlier on the same line.
    pub earlier_on_line: u64,
}

impl Place {
    /// The first record on a line of a text file.
    pub fn line(line: u64) -> Self {
        Self { line, ..Self::default() }
    }
}

impl fmt::Display for Place {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (&self.sheet, self.earlier_on_line) {
            (Some(sheet), _) => write!(formatter, "sheet {}, row {}", quoted(sheet), self.line),
            (None, 0) => write!(formatter, "line {}", self.line),
            (None, earlier) => write!(formatter, "line {}, record {}", self.line, earlier + 1),
        }
    }
}

//! A candidate or a record as labelled rows, for programs that lay it out themselves.

use super::words::field;

/// A heading and its rows. All text has passed through [`one_line`](super::one_line), but is not escaped for HTML.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Sheet {
    /// The first line.
    pub heading: String,
    /// In reading order.
    pub rows: Vec<Row>,
}

/// One labelled value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Row {
    /// In capitals if an officer must not overlook the row.
    pub label: String,
    /// The value, on one line.
    pub text: String,
    /// True if the row gives a detail of an earlier row.
    pub is_detail: bool,
}

impl Sheet {
    pub(super) fn new(heading: String) -> Self {
        Self { heading, rows: Vec::new() }
    }

    pub(super) fn push(&mut self, label: &str, text: &str, is_detail: bool) {
        self.rows.push(Row { label: label.to_owned(), text: text.to_owned(), is_detail });
    }

    /// Wrapped text, with rows indented by `indent` columns and details by two more.
    pub(super) fn text(&self, indent: usize) -> String {
        let rows = self.rows.iter().map(|row| field(&row.label, &row.text, indent + 2 * usize::from(row.is_detail)));
        format!("{}\n{}", self.heading, rows.collect::<String>())
    }
}

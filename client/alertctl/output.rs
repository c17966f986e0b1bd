//! Output. Standard output carries only data, and [`say`] writes messages to standard error.
//!
//! Untrusted text never reaches a terminal as it is. [`Output::message`], [`table`] and [`facts`] put each value on one
//! line, so that it cannot imitate another row. All finished output passes through [`harmless`].

use std::{
    fmt::Display,
    io::{self, Write},
    sync::LazyLock,
};

pub use alert_client::present::harmless;
use alert_client::{
    json::{self, JsonMessage},
    present::{escaped, one_line},
};
use alert_proto::reflect::Reflect;
use comfy_table::{ColumnConstraint, ContentArrangement, Table, Width, presets};

use crate::{cli::Format, exit::Failure};

/// Writes data in the format that was asked for.
#[derive(Debug, Clone, Copy)]
pub struct Output {
    format: Format,
}

impl Output {
    pub fn new(format: Format) -> Self {
        Self { format }
    }

    pub fn is_json(self) -> bool {
        self.format == Format::Json
    }

    pub fn is_csv(self) -> bool {
        self.format == Format::Csv
    }

    /// A message, or what a person reads of it.
    pub fn message<M>(self, message: &M, table: impl FnOnce(&M) -> String) -> Result<(), Failure>
    where
        M: JsonMessage + Reflect + Clone,
    {
        let text = if self.is_json() { json::to_string_pretty(message) } else { table(&escaped(message)) };
        self.text(&text)
    }

    /// A JSON value of the tool's own, or what a person reads of it.
    pub fn value(self, value: &serde_json::Value, table: impl FnOnce() -> String) -> Result<(), Failure> {
        let text = if self.is_json() { format!("{value:#}") } else { table() };
        self.text(&text)
    }

    /// Text, made harmless, with one line feed at its end.
    pub fn text(self, text: &str) -> Result<(), Failure> {
        write_line(text).or_else(broken_pipe).map_err(not_written)
    }

    /// Like [`Self::text`], but it fails if the reader has gone, because the command must not count as complete.
    pub fn event(self, text: &str) -> Result<(), Failure> {
        write_line(text).map_err(not_written)
    }
}

fn write_line(text: &str) -> io::Result<()> {
    #[cfg(test)]
    if crate::model_test::transcript::capture(&text) {
        return Ok(());
    }
    let mut out = io::stdout().lock();
    out.write_all(harmless(text.trim_end()).as_bytes())?;
    out.write_all(b"\n")?;
    out.flush()
}

fn not_written(error: io::Error) -> Failure {
    Failure::failed(format!("standard output: {error}"))
}

/// Talk that may hold words of others, on standard error.
pub fn say(text: impl Display) {
    #[cfg(test)]
    if crate::model_test::transcript::capture(&text) {
        return;
    }
    eprintln!("{}", harmless(&text.to_string()));
}

/// Whoever reads the output may stop reading: that ends the tool quietly. Any other error comes back.
pub fn broken_pipe(error: io::Error) -> io::Result<()> {
    if error.kind() == io::ErrorKind::BrokenPipe {
        std::process::exit(0);
    }
    Err(error)
}

/// `None` unless standard output is a terminal.
pub fn terminal_width() -> Option<u16> {
    static WIDTH: LazyLock<Option<u16>> = LazyLock::new(|| Table::new().width().filter(|width| *width > 0));
    *WIDTH
}

/// A table with a head line. It fits a terminal; in a pipe or a file, each row is one line.
pub fn table<const N: usize>(head: [&str; N], rows: impl IntoIterator<Item = [String; N]>) -> String {
    match terminal_width() {
        Some(width) => fitted(head, &Vec::from_iter(rows), width),
        None => unwrapped(head, rows),
    }
}

/// Wraps cells between words, so that ids can be copied. If that is not enough, each row becomes a list of its cells.
fn fitted<const N: usize>(head: [&str; N], rows: &[[String; N]], width: u16) -> String {
    /// Longer than an alert's id.
    const WORD_MAX: usize = 40;
    /// The least widths of a column of phrases: one that reads well, and one that still reads.
    const PHRASE_MIN: [usize; 2] = [24, 12];
    let plain = unwrapped(head, rows.iter().cloned());
    if rows.is_empty() || plain.lines().all(|line| line.chars().count() <= width.into()) {
        return plain;
    }
    let columns = |phrase_min: usize| -> [usize; N] {
        let needed = |cell: &str| {
            let word = cell.split(' ').map(|word| word.chars().count()).max().unwrap_or_default();
            word.min(WORD_MAX).max(cell.chars().count().min(phrase_min)) + 2
        };
        std::array::from_fn(|at| rows.iter().map(|row| needed(&row[at])).fold(needed(head[at]), usize::max))
    };
    let Some(least) = PHRASE_MIN.into_iter().map(columns).find(|it| it.iter().sum::<usize>() <= width.into()) else {
        let list = |row: &[String; N]| facts(head.into_iter().zip(row.iter().map(|cell| cell.trim().to_owned())));
        return Vec::from_iter(rows.iter().map(list)).join("\n\n");
    };
    let mut table = Table::new();
    table.load_style(presets::NOTHING).set_content_arrangement(ContentArrangement::Dynamic).set_width(width);
    table.set_header(head).add_rows(rows.iter().map(|row| row.iter().map(|cell| one_line(cell))));
    table.set_constraints(least.map(|least| ColumnConstraint::LowerBoundary(Width::Fixed(least as u16))));
    for column in table.column_iter_mut() {
        column.set_padding((0, 2));
    }
    table.trim_fmt()
}

fn unwrapped<const N: usize>(head: [&str; N], rows: impl IntoIterator<Item = [String; N]>) -> String {
    const { assert!(N > 1) };
    let mut table = Table::new();
    table.load_style(presets::NOTHING).set_content_arrangement(ContentArrangement::Disabled);
    // The last column needs no padding. One long cell there would multiply the memory of every row.
    table.set_header(&head[..N - 1]);
    let mut ends = vec![head[N - 1].to_owned()];
    for row in rows {
        table.add_row(row[..N - 1].iter().map(|cell| one_line(cell)));
        ends.push(one_line(&row[N - 1]).into_owned());
    }
    // Every line begins with the padding of its first cell.
    let line = |(line, end): (String, String)| {
        format!("{} {end}", line.strip_prefix(' ').unwrap_or(&line)).trim_end().to_owned()
    };
    table.lines().zip(ends).map(line).collect::<Vec<_>>().join("\n")
}

/// As much of `text` as fits into a table cell; `-o json` has all of it.
pub fn shortened(text: &str, characters_max: usize) -> String {
    match text.char_indices().nth(characters_max) {
        Some((end, _)) => format!("{}...", &text[..end]),
        None => text.to_owned(),
    }
}

/// Two columns without a head: what, and its value.
pub fn facts<'a>(rows: impl IntoIterator<Item = (&'a str, String)>) -> String {
    let rows: Vec<_> = rows.into_iter().filter(|(_, value)| !value.is_empty()).collect();
    let width = rows.iter().map(|(what, _)| what.len()).max().unwrap_or_default();
    let row = |(what, value): &(&str, String)| format!("{what:<width$}  {}", one_line(value));
    rows.iter().map(row).collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use std::borrow::Cow;

    use super::*;

    #[test]
    fn what_a_terminal_would_obey_is_written_out_and_json_stays_the_same() {
        assert!(matches!(harmless("Ægir\tعلی\u{200c}رضا\n"), Cow::Borrowed(_)));
        let written = "\u{1b}[2J \u{9b}31m \u{7f} \u{202e} \u{1fffe}";
        assert_eq!(harmless(written), r"\u001b[2J \u009b31m \u007f \u202e \ud83f\udffe");
        let json = serde_json::to_string(written).unwrap();
        assert_eq!(serde_json::from_str::<String>(&harmless(&json)).unwrap(), written);
    }

    #[test]
    fn no_line_of_a_value_passes_for_another_fact() {
        let told = facts([("why not", "busy\nanswered  yes".to_owned()), ("answered", "no".to_owned())]);
        assert_eq!(told, "why not   busy\\nanswered  yes\nanswered  no");
    }

    #[test]
    fn a_table_fits_the_terminal_and_keeps_ids_whole() {
        let id = "0190a3f2-7c1e-7d55-9b1a-3e5f6a7b8c9d";
        let rows = [[id.to_owned(), "the disk of the audit log is nearly full\nforged".to_owned()]];
        let at = |width| fitted(["ALERT", "WHY"], &rows, width);
        assert_eq!(at(200), unwrapped(["ALERT", "WHY"], rows.clone()));
        let wrapped = format!("{:38}WHY\n{id}  the disk of the audit log is\n{:38}nearly full\\nforged", "ALERT", "");
        assert_eq!(at(70), wrapped);
        assert_eq!(at(50), format!("ALERT  {id}\nWHY    the disk of the audit log is nearly full\\nforged"));
    }

    #[test]
    fn no_line_of_a_cell_passes_for_another_row() {
        let told = unwrapped(["WHY", "BY"], [["check\nforged\trow".to_owned(), "desk".to_owned()]]);
        assert_eq!(told, "WHY                 BY\ncheck\\nforged\\trow  desk");
    }
}

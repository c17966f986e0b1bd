//! Output. Standard output carries only data, and [`say`] writes messages to standard error. Untrusted text is escaped
//! by [`harmless`] before it reaches a terminal.

use std::{
    borrow::Cow,
    fmt::Display,
    io::{self, Write},
};

use alert_base::text::is_forbidden;
use alert_client::json::{self, JsonMessage};
use comfy_table::{ContentArrangement, Table, presets};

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

    /// A message, or what a person reads of it.
    pub fn message<M: JsonMessage>(self, message: &M, table: impl FnOnce(&M) -> String) -> Result<(), Failure> {
        let text = if self.is_json() { json::to_string_pretty(message) } else { table(message) };
        self.text(&text)
    }

    /// A JSON value of the tool's own, or what a person reads of it.
    pub fn value(self, value: &serde_json::Value, table: impl FnOnce() -> String) -> Result<(), Failure> {
        let text = if self.is_json() { format!("{value:#}") } else { table() };
        self.text(&text)
    }

    /// Text, made harmless, with one line feed at its end.
    pub fn text(self, text: &str) -> Result<(), Failure> {
        let mut out = io::stdout().lock();
        let written = out.write_all(harmless(text.trim_end()).as_bytes()).and_then(|()| out.write_all(b"\n"));
        let written = written.and_then(|()| out.flush()).or_else(broken_pipe);
        written.map_err(|error| Failure::failed(format!("standard output: {error}")))
    }
}

/// Talk that may hold words of others, on standard error.
pub fn say(text: impl Display) {
    eprintln!("{}", harmless(&text.to_string()));
}

/// The text with each character that a terminal would obey, or that turns the text around it, written out: `\u001b`. In
/// JSON, where serde escapes some of them alone, that is the same character.
pub fn harmless(text: &str) -> Cow<'_, str> {
    let is_bad = |character| is_forbidden(character, true);
    if !text.contains(is_bad) {
        return Cow::Borrowed(text);
    }
    let mut out = String::with_capacity(text.len() + 64);
    for character in text.chars() {
        if is_bad(character) {
            for unit in character.encode_utf16(&mut [0; 2]) {
                out.push_str(&format!("\\u{unit:04x}"));
            }
        } else {
            out.push(character);
        }
    }
    Cow::Owned(out)
}

/// Whoever reads the output may stop reading: that ends the tool quietly. Any other error comes back.
pub fn broken_pipe(error: io::Error) -> io::Result<()> {
    if error.kind() == io::ErrorKind::BrokenPipe {
        std::process::exit(0);
    }
    Err(error)
}

/// A table with a head line, as wide as its content.
pub fn table<const N: usize>(head: [&str; N], rows: impl IntoIterator<Item = [String; N]>) -> String {
    let mut table = Table::new();
    table.load_style(presets::NOTHING).set_content_arrangement(ContentArrangement::Disabled);
    table.set_header(head);
    for row in rows {
        table.add_row(row);
    }
    // Every line begins with the padding of its first cell.
    let line = |line: &str| line.strip_prefix(' ').unwrap_or(line).trim_end().to_owned();
    table.to_string().lines().map(line).collect::<Vec<_>>().join("\n")
}

/// Two columns without a head: what, and its value.
pub fn facts(rows: impl IntoIterator<Item = (&'static str, String)>) -> String {
    let rows: Vec<_> = rows.into_iter().filter(|(_, value)| !value.is_empty()).collect();
    let width = rows.iter().map(|(what, _)| what.len()).max().unwrap_or_default();
    // Further lines of a value stand below its first one: none passes for another fact.
    let further = format!("\n{:width$}  ", "");
    let row = |(what, value): &(&str, String)| format!("{what:<width$}  {}", value.replace('\n', &further));
    rows.iter().map(row).collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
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
        assert_eq!(told, "why not   busy\n          answered  yes\nanswered  no");
    }
}

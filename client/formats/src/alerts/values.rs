//! The values of one row, read as texts, codes, numbers and dates. A value that nothing reads is a validation error, so
//! none is dropped silently.

use std::collections::BTreeMap;

use alert_base::{fault, spreadsheet::is_rounded};
use alert_proto::v1 as pb;

use super::{ASSUMED, Column, Converted, Options};
use crate::{error::quoted, limits::CELL_ITEMS_MAX, table::CellKind};

/// Ways to write "no value" in any column. "NA" is Namibia and "Null" is a surname.
const BLANKS: &[&str] = &["-", "--", "\u{2013}", "\u{2014}", "n/a", "\\n"];
/// Ways to write "none" or "unknown" in a column that holds neither names nor free text. No default replaces them.
const UNKNOWNS: &[&str] = &["?", "null", "none", "nan", "unknown", "not known", "n/k"];
const ITEM_SEPARATORS: [char; 3] = [';', '|', '\n'];
/// A number cell with fewer digits than a British passport number may have lost leading zeros.
const NUMBER_DIGITS_USUAL: usize = 9;

struct Value {
    text: String,
    kind: CellKind,
    is_read: bool,
    /// The text is one of [`UNKNOWNS`], and reads as empty.
    is_unknown: bool,
}

impl Value {
    fn new(text: &str, kind: CellKind) -> Self {
        Self { text: text.to_owned(), kind, is_read: false, is_unknown: false }
    }
}

pub(super) struct Values<'a> {
    pub options: &'a Options,
    pub faults: Vec<pb::Fault>,
    values: BTreeMap<Column, Value>,
    /// Cells of unknown or repeated columns.
    others: Vec<(String, String)>,
}

/// The items of a cell that holds a list.
pub(super) fn items(text: &str) -> impl Iterator<Item = &str> {
    text.split(ITEM_SEPARATORS).map(str::trim).filter(|item| !item.is_empty())
}

fn is_one_of(text: &str, words: &[&str]) -> bool {
    words.iter().any(|word| word.eq_ignore_ascii_case(text))
}

/// Line breaks, no-break spaces and runs of spaces become one space.
fn one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// A code as the code lists spell it: "land-rover" for "Land Rover".
fn code_value(text: &str) -> String {
    text.to_lowercase().replace('_', " ").split_whitespace().collect::<Vec<_>>().join("-")
}

/// Removes the marks that keep a spreadsheet from converting a value: `="0123"` and `'0123`.
fn without_text_mark(text: &str) -> &str {
    let formula = text.strip_prefix("=\"").and_then(|rest| rest.strip_suffix('"'));
    formula.or_else(|| text.strip_prefix('\'')).unwrap_or(text)
}

/// `#REF!`, `#N/A`, `#NAME?`, or the `####` of a column that is too narrow.
fn is_spreadsheet_error(text: &str) -> bool {
    let Some(rest) = text.strip_prefix('#') else { return false };
    let is_code = rest.ends_with(['!', '?']) && !rest.contains(|next: char| next.is_lowercase() || next == ' ');
    is_code || rest == "N/A" || rest.starts_with("##") && rest.chars().all(|next| next == '#')
}

/// "1981-02-03", "03/02/1981", or "01-Mar", which is what a spreadsheet makes of the registration MAR 1.
fn is_like_a_date(text: &str) -> bool {
    let is_date = |text: &str| text.parse::<pb::PartialDate>().is_ok_and(|date| date.day.is_some());
    let has_letters = text.contains(char::is_alphabetic);
    text.contains(['-', '/']) && (is_date(text) || has_letters && is_date(&format!("{text}-2000")))
}

/// "1981-02-03" or "1981-02-03T10:30:00": the text of a date cell, which is all that a rejects file keeps of it.
fn is_date_cell_text(text: &str) -> bool {
    let date = text.split_once('T').filter(|(_, time)| time.contains(':')).map_or(text, |(date, _)| date);
    date.split('-').map(str::len).eq([4, 2, 2])
        && date.bytes().all(|byte| byte.is_ascii_digit() || byte == b'-')
        && date.parse::<pb::PartialDate>().is_ok_and(|date| date.day.is_some())
}

/// The digits of a whole number that was exported with a number format: 533190426.0 or 533,190,426.
fn plain_digits(text: &str) -> Option<String> {
    let whole = text.strip_suffix(".0").or_else(|| text.strip_suffix(".00")).unwrap_or(text);
    let is_grouped = whole.split(',').skip(1).all(|group| group.len() == 3);
    let digits = whole.replace(',', "");
    (is_grouped && !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit())).then_some(digits)
}

impl<'a> Values<'a> {
    pub fn new(options: &'a Options) -> Self {
        Self { options, faults: Vec::new(), values: BTreeMap::new(), others: Vec::new() }
    }

    pub fn is_empty(&self) -> bool {
        self.values.is_empty() && self.others.is_empty()
    }

    pub fn insert(&mut self, column: Column, text: &str, kind: CellKind) {
        if self.values.contains_key(&column) {
            self.fault(column, fault::DUPLICATE, "appears twice");
            self.others.push((column.name().to_owned(), text.to_owned()));
            return;
        }
        if text.contains(char::REPLACEMENT_CHARACTER) {
            let message = format!("{} has lost a character in an earlier conversion: type it again", quoted(text));
            self.fault(column, fault::BAD_CHARACTER, message);
        } else if is_spreadsheet_error(text) {
            let message = format!("{} is a spreadsheet error, or a formula without a saved result", quoted(text));
            self.fault(column, fault::BAD_FORMAT, message);
        }
        if !is_one_of(text, BLANKS) {
            self.values.insert(column, Value::new(text, kind));
        }
    }

    pub fn insert_unknown(&mut self, name: &str, text: &str) {
        if self.others.is_empty() {
            let message = format!("{} is in no known column: check the row's separators and quotes", quoted(text));
            self.faults.push(fault::fault(name, fault::BAD_FORMAT, message));
        }
        self.others.push((name.to_owned(), text.to_owned()));
    }

    pub fn fault(&mut self, column: Column, code: &str, message: impl Into<String>) {
        self.faults.push(fault::fault(column.name(), code, message));
    }

    /// Warns that a required column has no value, and that `value` is used.
    pub fn assume(&mut self, column: Column, value: &str) {
        let message = format!("has no value, so '{value}' is used; add the column, or pass --set '{column}=VALUE'");
        self.faults.push(fault::warning(column.name(), ASSUMED, message));
    }

    /// True if the row itself has a value in one of the columns.
    pub fn has_any(&self, columns: &[Column]) -> bool {
        columns.iter().any(|column| self.values.get(column).is_some_and(|value| !value.is_unknown))
    }

    /// Makes placeholders such as "unknown" read as empty, in columns that hold neither names nor free text.
    pub fn mark_unknowns(&mut self, columns: &[Column]) {
        for (_, value) in self.values.iter_mut().filter(|(column, _)| columns.contains(column)) {
            value.is_unknown = is_one_of(&value.text, UNKNOWNS);
        }
    }

    /// True if the column says "none" or "unknown". The caller must not assume a value for it.
    pub fn is_unknown(&mut self, column: Column) -> bool {
        self.apply_default(column);
        self.mark_unknowns(&[column]);
        self.values.get(&column).is_some_and(|value| value.is_unknown)
    }

    /// Rejects the row if a required column says "none" or "unknown". Returns true if it does.
    pub fn reject_unknown(&mut self, column: Column, advice: &str) -> bool {
        let is_unknown = self.is_unknown(column);
        if is_unknown {
            let message = format!("is required, but the row has {}: {advice}", quoted(&self.values[&column].text));
            self.fault(column, fault::REQUIRED, message);
        }
        is_unknown
    }

    fn apply_default(&mut self, column: Column) {
        if let Some((_, text)) = self.options.defaults.iter().rfind(|(other, _)| *other == column) {
            self.values.entry(column).or_insert_with(|| Value { is_read: true, ..Value::new(text, CellKind::Text) });
        }
    }

    /// The row's value as written, or else the default; empty if there is neither.
    pub fn long_text(&mut self, column: Column) -> String {
        self.apply_default(column);
        let Some(value) = self.values.get_mut(&column).filter(|value| !value.is_unknown) else { return String::new() };
        value.is_read = true;
        value.text.clone()
    }

    pub fn text(&mut self, column: Column) -> String {
        one_line(&self.long_text(column))
    }

    pub fn optional(&mut self, column: Column) -> Option<String> {
        if self.is_unknown(column) {
            return None;
        }
        Some(self.text(column)).filter(|text| !text.is_empty())
    }

    pub fn list(&mut self, column: Column) -> Vec<String> {
        if self.is_unknown(column) {
            return Vec::new();
        }
        let text = self.long_text(column);
        if text.matches([';', '|', '\n', ',', '/']).count() >= CELL_ITEMS_MAX {
            self.fault(column, fault::TOO_MANY, format!("has more than {CELL_ITEMS_MAX} items"));
            return Vec::new();
        }
        items(&text).map(one_line).collect()
    }

    pub fn code(&mut self, column: Column, list: &str) -> Option<pb::Code> {
        self.optional(column).map(|text| pb::Code::new(list, code_value(&text)))
    }

    pub fn codes(&mut self, column: Column, list: &str) -> Vec<pb::Code> {
        let items = self.list(column);
        let values = items.iter().flat_map(|item| item.split(',')).map(code_value);
        values.filter(|value| !value.is_empty()).map(|value| pb::Code::new(list, value)).collect()
    }

    pub fn party(&mut self, column: Column) -> Option<pb::Party> {
        self.optional(column).map(pb::Party::new)
    }

    /// Commas and slashes separate only codes, because a country's name may contain them.
    pub fn parties(&mut self, column: Column) -> Vec<pb::Party> {
        let split = |item: &String| {
            let codes: Vec<_> = item.split([',', '/']).map(str::trim).collect();
            let parties =
                if codes.iter().all(|code| (1..=3).contains(&code.len())) { codes } else { vec![item.as_str()] };
            parties.into_iter().map(pb::Party::new).collect::<Vec<_>>()
        };
        self.list(column).iter().flat_map(split).collect()
    }

    /// A reference or number that must be exact. Refuses one that a spreadsheet has rounded or turned into a date.
    pub fn identifier(&mut self, column: Column) -> String {
        let text = self.optional(column).unwrap_or_default();
        let is_date_cell = self.values.get(&column).is_some_and(|value| value.kind == CellKind::Date);
        // A text mark, as in '2024-01-15, shows that no spreadsheet has converted the value.
        let is_date = is_date_cell || is_date_cell_text(&text);
        let text = without_text_mark(&text);
        let advice = "format the column as text and enter the value again";
        if is_date {
            let exception = "if the value is right, start it with an apostrophe";
            let message = format!("{} was turned into a date by a spreadsheet: {advice}; {exception}", quoted(text));
            self.fault(column, fault::BAD_FORMAT, message);
        } else if is_rounded(text) {
            self.fault(column, fault::BAD_FORMAT, format!("{} was rounded by a spreadsheet: {advice}", quoted(text)));
        }
        text.to_owned()
    }

    /// A number that is searched for.
    pub fn number(&mut self, column: Column) -> String {
        let text = self.identifier(column);
        // A line break between two numbers must not read as a space within one.
        let lines = self.long_text(column);
        let text =
            if lines.trim().contains('\n') { Vec::from_iter(items(&lines).map(one_line)).join("; ") } else { text };
        let is_number_cell = self.values.get(&column).is_some_and(|value| value.kind == CellKind::Number);
        let number = plain_digits(&text).unwrap_or_else(|| text.clone());
        if (is_number_cell || number != text) && number.len() < NUMBER_DIGITS_USUAL {
            let message = format!("{} is stored as a number: check that it has lost no leading zero", quoted(&number));
            self.faults.push(fault::warning(column.name(), fault::UNUSUAL, message));
        } else if is_like_a_date(&number) {
            let message = format!("{} looks like a date: check that no spreadsheet has converted it", quoted(&number));
            self.faults.push(fault::warning(column.name(), fault::UNUSUAL, message));
        }
        number
    }

    /// 0 if there is no value.
    pub fn whole_number(&mut self, column: Column) -> u64 {
        let parsed = self.optional(column).map_or(Ok(0), |text| plain_digits(&text).unwrap_or(text).parse());
        parsed.map_err(|_| self.fault(column, fault::BAD_FORMAT, "must be a whole number")).unwrap_or_default()
    }

    pub fn dates(&mut self, column: Column) -> Vec<pb::PartialDate> {
        let parsed = self.list(column).into_iter().map(|text| without_text_mark(&text).parse());
        let dates = parsed.collect::<Result<_, alert_proto::InvalidDate>>();
        dates.map_err(|error| self.fault(column, fault::BAD_FORMAT, error.to_string())).unwrap_or_default()
    }

    pub fn date(&mut self, column: Column) -> Option<pb::PartialDate> {
        let dates = self.dates(column);
        if dates.len() > 1 {
            self.fault(column, fault::TOO_MANY, "give one date");
        }
        dates.first().copied()
    }

    /// The start of a day in UTC.
    pub fn time(&mut self, column: Column) -> Option<prost_types::Timestamp> {
        let time = self.date(column)?.start_of_day();
        if time.is_none() {
            self.fault(column, fault::BAD_FORMAT, "needs a real day, a month and a year");
        }
        time
    }

    /// Ends the row. `alert` is `None` if the row has no subject.
    pub fn finish(mut self, alert: Option<pb::Alert>, origin: (pb::Owner, pb::Source)) -> Converted {
        for (column, value) in &self.values {
            if !value.is_read && alert.is_some() && !is_one_of(&value.text, UNKNOWNS) {
                let cause = match column {
                    Column::Country => "is ambiguous: rename the column, for example to Nationality",
                    _ => "cannot be stored without the name, document or vehicle that it belongs to",
                };
                let message = format!("{} {cause}", quoted(&value.text));
                self.faults.push(fault::fault(column.name(), fault::INCONSISTENT, message));
            }
        }
        let unused = self.options.defaults.iter().filter(|(column, _)| !self.values.contains_key(column));
        let unused_defaults = unused.cloned().collect::<BTreeMap<_, _>>().into_iter().collect();
        let known = self.values.into_iter().map(|(column, value)| (column.name().to_owned(), value.text));
        let alert = alert.filter(|_| !fault::blocks(&self.faults));
        Converted { alert, faults: self.faults, cells: known.chain(self.others).collect(), unused_defaults, origin }
    }
}

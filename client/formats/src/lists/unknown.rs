//! A field or a measure that a reader does not know, and whether a search could miss the entry because of it.

use std::fmt;

use alert_base::limits::SHORT_TEXT_BYTES_MAX;

use super::element::is_among;
use crate::field;

/// What a reader does not know.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum UnknownKind {
    /// A field that may hold a name, a number or a date of birth. It is not searched, so it is a gap.
    Unsearched,
    /// A field that holds only a flag, a placeholder, a link or another date.
    Harmless,
    /// A sanction or a ground for the listing.
    Measure,
}

/// A filled field or a measure that the reader does not know.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Unknown {
    /// What it is.
    pub kind: UnknownKind,
    /// The field's path, or the measure's wording.
    pub name: String,
}

impl Unknown {
    pub(super) fn new(kind: UnknownKind, name: &str) -> Self {
        Self { kind, name: field::shortened(&field::line(name), SHORT_TEXT_BYTES_MAX).to_owned() }
    }

    pub(super) fn field(path: &str, text: &str) -> Self {
        let (text, lower) = (text.trim(), path.to_lowercase());
        let is_flag = text.len() <= "false".len() && is_among(text, "true false yes no 0 1");
        let is_link = text.starts_with("http") && text.contains("://") && !text.contains(char::is_whitespace);
        let is_date = text.contains(['-', '/'])
            && !text.contains(char::is_whitespace)
            && field::date(text).is_some_and(|date| date.day.is_some())
            && !["birth", "born", "dob", "d.o.b"].iter().any(|word| lower.contains(word));
        let is_harmless = is_flag || is_link || is_date || field::is_placeholder(text);
        Self::new(if is_harmless { UnknownKind::Harmless } else { UnknownKind::Unsearched }, path)
    }
}

impl fmt::Display for Unknown {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let kind = if self.kind == UnknownKind::Measure { "measure" } else { "field" };
        write!(formatter, "unknown {kind} '{}'", self.name)
    }
}

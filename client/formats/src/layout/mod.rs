//! Layout files. `docs/layouts.md` lists their keys.

mod rows;

use std::{collections::BTreeMap, io::Read, str::FromStr, sync::LazyLock};

use serde::Deserialize;

pub(crate) use self::rows::Rewriter;
use crate::{
    Error,
    alerts::{Column, is_same},
    error::quoted,
    limits::LAYOUT_BYTES_MAX,
    manifest::is_column,
    numbers::compact,
    table::{Row, Table},
};

/// A form's title is in one of its first rows.
const TITLE_ROWS_MAX: usize = 3;

static SHIPPED: LazyLock<[Layout; 3]> = LazyLock::new(|| {
    [
        include_str!("../../layouts/general-aviation-report.toml"),
        include_str!("../../layouts/uk-fal.toml"),
        include_str!("../../layouts/imo-single-window.toml"),
    ]
    .map(|text| text.parse().expect("a shipped layout is valid"))
});

/// A sender's form: its sheets, header, columns and key. The default changes nothing.
#[derive(Debug, Clone, Default)]
pub struct Layout(pub(crate) Box<Keys>);

#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Keys {
    title: String,
    skip_sheets: Vec<String>,
    pub guidance_sheets: Vec<String>,
    header_row: Option<u64>,
    skip_columns: Vec<String>,
    key: Vec<String>,
    /// The form's columns, by the known column that they make.
    columns: BTreeMap<String, Vec<String>>,
    set: BTreeMap<String, String>,
    pub list: ListKeys,
}

/// The keys that only passenger lists have.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct ListKeys {
    pub craft: Option<Address>,
    pub from: Option<Address>,
    pub to: Option<Address>,
    pub departs: Option<[Address; 2]>,
    pub crew: Section,
    pub passengers: Section,
    pub section_header: Vec<String>,
    pub skip_hints: bool,
}

/// The texts of the rows before and after a group of travellers; empty if there is none.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Section {
    pub start: String,
    pub total: String,
}

/// A cell, such as B5.
#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct Address {
    pub column: usize,
    pub line: u64,
}

impl TryFrom<String> for Address {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        let (letters, digits) = text.split_at(text.find(char::is_numeric).unwrap_or(0));
        let (column, line) =
            position(letters).zip(digits.parse().ok().filter(|line| *line > 0)).ok_or("expected a cell, such as B5")?;
        Ok(Self { column, line })
    }
}

/// The position of the column with these letters.
fn position(letters: &str) -> Option<usize> {
    let is_valid = (1..=3).contains(&letters.len()) && letters.bytes().all(|it| it.is_ascii_uppercase());
    is_valid.then(|| letters.bytes().fold(0, |sum, letter| sum * 26 + usize::from(letter - b'A') + 1) - 1)
}

impl FromStr for Layout {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self, Error> {
        let invalid = |cause: String| Error::Invalid(format!("the layout is invalid: {}", cause.trim_end()));
        let keys: Keys = toml::from_str(text).map_err(|error| invalid(error.to_string()))?;
        for name in keys.columns.keys().filter(|name| !is_column(name)).chain(keys.set.keys()) {
            name.parse::<Column>().map_err(invalid)?;
        }
        if let Some((name, _)) = keys.columns.iter().find(|(_, sources)| sources.is_empty()) {
            return Err(invalid(format!("{} needs at least one of the form's columns", quoted(name))));
        }
        let layout = Self(Box::new(keys));
        if layout.required().chain(&layout.0.skip_columns).any(String::is_empty) {
            return Err(invalid("a column's name is empty; name it by its letter, as \"column C\"".to_owned()));
        }
        if !layout.0.title.is_empty() && compact(&layout.0.title).is_empty() {
            return Err(invalid("the title has no letter or digit".to_owned()));
        }
        Ok(layout)
    }
}

impl Layout {
    /// Reads a layout file.
    ///
    /// # Errors
    /// The file cannot be read, is too large, or is no valid layout.
    pub fn read(file: impl Read) -> Result<Self, Error> {
        let mut bytes = Vec::new();
        if file.take(LAYOUT_BYTES_MAX as u64 + 1).read_to_end(&mut bytes)? > LAYOUT_BYTES_MAX {
            return Err(Error::TooLarge(format!("the layout is larger than {} KiB", LAYOUT_BYTES_MAX >> 10)));
        }
        let (text, _, is_damaged) = encoding_rs::UTF_8.decode(&bytes);
        if is_damaged {
            Err(Error::Invalid("the layout is not text: save it as UTF-8".to_owned()))
        } else {
            text.parse()
        }
    }

    /// The values for [`Options::defaults`](crate::alerts::Options::defaults).
    pub fn defaults(&self) -> Vec<(Column, String)> {
        self.0.set.iter().filter_map(|(name, value)| Some((Column::find(name)?, value.clone()))).collect()
    }

    /// The shipped layout whose title the table has.
    pub(crate) fn recognise(table: &mut Table) -> Option<&'static Self> {
        let rows = table.first_rows(TITLE_ROWS_MAX, is_column);
        SHIPPED.iter().find(|layout| rows.iter().any(|row| layout.is_title(row)))
    }

    pub(crate) fn is_title(&self, row: &Row) -> bool {
        row.cells.iter().any(|cell| compact(&cell.text).starts_with(&compact(&self.0.title)))
    }

    pub(crate) fn skips_sheet(&self, sheet: &str) -> bool {
        self.0.skip_sheets.iter().any(|name| is_same(name, sheet))
    }

    /// True if the layout names a column by this header.
    pub(crate) fn names(&self, header: &str) -> bool {
        self.required().chain(&self.0.skip_columns).any(|name| is_same(name, header))
    }

    fn required(&self) -> impl Iterator<Item = &String> {
        self.0.columns.values().flatten().chain(&self.0.key)
    }
}

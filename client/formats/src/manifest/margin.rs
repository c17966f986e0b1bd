//! Accounts for the rows around the travellers: titles, details of the journey and guidance.

use alert_base::time::CivilDate;

use super::{
    List,
    columns::{Meaning, meaning},
    row::Account,
};
use crate::{
    field, numbers,
    table::{Cell, Row},
};

/// A time without a date reads as a time in the first days of a workbook's calendar.
const TIME_YEAR_MAX: u32 = 1904;

/// Each label that ends in a colon or fills a cell, with the value that follows it.
fn labelled(row: &Row) -> impl Iterator<Item = (Meaning, &str)> {
    row.cells.iter().enumerate().filter_map(|(index, cell)| {
        let next = row.cells.get(index + 1).map_or("", |next| next.text.as_str());
        let (label, value) =
            cell.text.split_once(':').filter(|(_, value)| !value.is_empty()).unwrap_or((&cell.text, next));
        Some((meaning(label)?, value.trim()))
    })
}

/// True if the row has a label such as "Flight" or "Port of arrival".
pub(super) fn has_label(row: &Row) -> bool {
    let is_label = |cell: &Cell| {
        let text = cell.text.to_lowercase();
        text.ends_with(':') || text.contains("flight") || text == "operator"
    };
    labelled(row).next().is_some() || row.cells.iter().any(is_label)
}

/// True if a cell is a date of birth or a document number, or lists one among a few other values.
pub(super) fn has_personal_data(row: &Row, today: CivilDate) -> bool {
    let is_explained = |cell: &&Cell| {
        labelled(row).any(|(label, value)| {
            let is_journey = matches!(
                label,
                Meaning::Craft | Meaning::Vehicle | Meaning::Booking | Meaning::Unused | Meaning::Descriptive
            );
            is_journey && !value.is_empty() && cell.text.ends_with(value)
        })
    };
    let is_birth_date = |text: &str| {
        let year = field::date(text).filter(|date| date.day.is_some()).and_then(|date| date.year);
        year.is_some_and(|year| year > TIME_YEAR_MAX && year + 1 < today.year)
    };
    let is_personal = |value: &str| {
        let words: Vec<_> = value.split_whitespace().collect();
        let is_datum = |word: &&str| {
            is_birth_date(word)
                || !word.starts_with('+') && !word.contains('.') && !numbers::among_words(word).is_empty()
        };
        is_birth_date(value) || words.len() <= 6 && words.iter().any(is_datum)
    };
    row.cells
        .iter()
        .filter(|cell| !is_explained(cell))
        .flat_map(|cell| cell.text.split([',', ';', '\t', '|', '\n']))
        .any(is_personal)
}

/// Takes the aircraft or ship from a row that is no traveller's.
pub(super) fn read(row: &Row, today: CivilDate, list: &mut List) -> Account {
    let craft = labelled(row).filter(|(label, _)| matches!(label, Meaning::Craft | Meaning::Vehicle));
    craft.for_each(|(_, value)| list.add_craft(value));
    if has_personal_data(row, today) {
        return Account::Doubt(
            "the row may be a traveller, but it is outside the table, so it was not read".to_owned(),
        );
    }
    Account::Harmless
}

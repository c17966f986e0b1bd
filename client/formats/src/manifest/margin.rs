//! Accounts for the rows around the travellers: titles, details of the journey and guidance.

use alert_base::time::CivilDate;

use super::{
    List,
    columns::{Meaning, meaning},
    row::Account,
};
use crate::{
    field,
    table::{Cell, HIDDEN_ROWS, Row},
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

pub(super) fn is_sentence(cell: &Cell) -> bool {
    cell.text.split_whitespace().count() > 4
}

/// True if a cell may be a date of birth, or lists one among a few other values.
pub(super) fn has_birth_date(row: &Row, today: CivilDate) -> bool {
    let is_birth_date = |text: &str| {
        let year = field::date(text).filter(|date| date.day.is_some()).and_then(|date| date.year);
        year.is_some_and(|year| year > TIME_YEAR_MAX && year + 1 < today.year)
    };
    let is_personal = |value: &str| {
        let words: Vec<_> = value.split_whitespace().collect();
        is_birth_date(value) || words.len() <= 6 && words.into_iter().any(is_birth_date)
    };
    // "Date of registry".
    let is_other_date = |cell: &Cell| {
        let text = cell.text.to_lowercase();
        text.split([' ', ':']).any(|word| word == "date") && !text.contains("birth")
    };
    let unlabelled = (0..row.cells.len()).filter(|at| !row.cells[at.saturating_sub(1)..=*at].iter().any(is_other_date));
    unlabelled.flat_map(|at| row.cells[at].text.split([',', ';', '\t', '|', '\n'])).any(is_personal)
}

/// True for a page number, a time of printing, an end mark or the label of a signature.
pub(super) fn is_footer(row: &Row) -> bool {
    let [cell] = &row.cells[..] else { return false };
    let text = cell.text.to_lowercase();
    let words: Vec<_> = text.split(|next: char| !next.is_alphabetic()).filter(|word| !word.is_empty()).collect();
    !text.contains('\n')
        && matches!(
            words[..],
            ["page", "of"]
                | ["printed"]
                | ["printed", "on" | "at"]
                | ["end", "of", _]
                | ["date", "and", "signature", ..]
        )
}

/// Has every cell searched as free text. A name may be divided between neighbours.
pub(super) fn add_texts(row: &Row, list: &mut List) {
    row.cells.iter().for_each(|cell| list.add_text(&cell.text));
    row.cells
        .windows(2)
        .filter_map(|pair| super::guess::joined(&pair[0].text, &pair[1].text))
        .for_each(|text| list.add_text(&text));
}

/// Reads a row that is no traveller's.
pub(super) fn read(row: &Row, today: CivilDate, list: &mut List) -> Account {
    let craft = labelled(row)
        .filter(|(label, value)| matches!(label, Meaning::Craft | Meaning::Vehicle) && meaning(value).is_none());
    craft.for_each(|(_, value)| list.add_craft(value));
    add_texts(row, list);
    if has_birth_date(row, today) {
        Account::Doubt("the row may be a traveller, but it is outside the table".to_owned())
    } else if row.width.is_some_and(|width| width > 2 && row.may_hide_rows(width)) {
        Account::Doubt(HIDDEN_ROWS.to_owned())
    } else {
        Account::Searched
    }
}

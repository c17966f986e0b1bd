//! Accounts for the rows around the travellers: titles, details of the journey and guidance.

use alert_base::{spelling, time::CivilDate};

use super::{
    List,
    columns::{Meaning, is_name, meaning},
    row::Account,
};
use crate::{
    field, numbers,
    table::{Cell, HIDDEN_ROWS, Row},
};

/// A time without a date reads as a time in the first days of a workbook's calendar.
pub(super) const TIME_YEAR_MAX: u32 = 1904;

/// A label with one of these words gives the date of a file or a ship, unless it also speaks of a birth.
const DATE_WORDS: &str = "date datum fecha exported export printed generated created issued updated revised version \
    report extracted exportiert erstellt gedruckt stand exporte edite imprime genere exportado generado impreso";
const BIRTH_WORDS: [&str; 5] = ["birth", "born", "geb", "naissance", "nacimiento"];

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
        let words = spelling::words(&cell.text);
        let is_as_of = words.windows(2).any(|pair| pair[0] == "as" && ["of", "at"].contains(&&*pair[1]));
        (is_as_of || words.iter().any(|word| DATE_WORDS.split(' ').any(|it| it == word)))
            && !words.iter().any(|word| word == "dob" || BIRTH_WORDS.iter().any(|it| word.starts_with(it)))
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
            ["exported" | "generated" | "created"]
                | ["exported" | "generated" | "created", "on" | "at"]
                | ["page", "of"]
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
    let craft = labelled(row).filter(|(label, value)| {
        matches!(label, Meaning::Craft | Meaning::Vehicle) && meaning(value).is_none_or(|it| it == Meaning::Descriptive)
    });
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

/// True for the name of a sheet that explains the form.
pub(super) fn is_guidance(sheet: &str) -> bool {
    let starts = ["readme", "instruction", "guidance", "howto", "lisezmoi", "anleitung", "leeme", "instrucciones"];
    let name = spelling::fold(sheet);
    name == "help" || starts.iter().any(|start| name.starts_with(start))
}

/// Reads a row of such a sheet. Its sentences and the explanations of columns are no travellers, whatever dates they give
/// as examples.
pub(super) fn read_guidance(row: &Row, today: CivilDate, list: &mut List) -> Account {
    let explained = row.cells.first().and_then(|cell| meaning(&cell.text));
    let values = Row { cells: row.cells.iter().filter(|cell| !is_sentence(cell)).cloned().collect(), ..row.clone() };
    let has_number = values.cells.iter().any(|cell| !numbers::among_words(&cell.text).is_empty());
    if explained.is_none_or(is_name) && (has_birth_date(&values, today) || has_number) {
        return read(row, today, list);
    }
    let pairs = row.cells.windows(2).filter_map(|pair| super::guess::joined(&pair[0].text, &pair[1].text));
    row.cells.iter().map(|cell| cell.text.clone()).chain(pairs).for_each(|text| list.add_aside(&text));
    Account::Searched
}

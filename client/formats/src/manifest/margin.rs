//! Accounts for the rows around the travellers: titles, details of the journey and guidance.

use alert_base::time::CivilDate;

use super::{
    List,
    columns::{Meaning, meaning},
    list::is_aircraft_mark,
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

/// True for a form's numbered labels, such as "1.1 Name of ship", whose values are in the next row.
pub(super) fn is_box_labels(row: &Row) -> bool {
    let is_numbered = |cell: &Cell| {
        cell.text.split_once(' ').is_some_and(|(number, _)| number.contains('.') && number.parse::<f32>().is_ok())
    };
    row.cells.len() > 1 && row.cells.iter().all(is_numbered) && has_label(row)
}

/// `values` with each cell preceded by its label from the row above; `None` if a cell has no label.
pub(super) fn with_labels(labels: &Row, values: &Row) -> Option<Row> {
    let pair = |cell: &Cell| Some([labels.cells.iter().find(|it| it.column == cell.column)?.clone(), cell.clone()]);
    Some(Row { cells: values.cells.iter().map(pair).collect::<Option<Vec<_>>>()?.concat(), ..values.clone() })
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

/// True for "Driver: Maud Orlend", in one cell or two.
fn names_crew(row: &Row) -> bool {
    let parts: Vec<_> =
        row.cells.iter().flat_map(|cell| cell.text.split(':')).filter(|part| !part.is_empty()).collect();
    let is_role = |text: &str| ["DRIVER", "CAPTAIN", "MASTER", "PILOT", "SKIPPER"].contains(&&*numbers::compact(text));
    parts.windows(2).any(|pair| is_role(pair[0]) && pair[1].trim().contains(' '))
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

/// Takes the aircraft or ship from a row that is no traveller's.
pub(super) fn read(row: &Row, today: CivilDate, list: &mut List) -> Account {
    let craft = labelled(row).filter(|(label, _)| matches!(label, Meaning::Craft | Meaning::Vehicle));
    craft.for_each(|(_, value)| list.add_craft(value));
    for cell in row.cells.iter().filter(|cell| !cell.text.ends_with(':')) {
        let words: Vec<_> = cell.text.split_whitespace().collect();
        words.iter().filter(|word| is_aircraft_mark(word)).for_each(|word| list.add_craft(word));
        if let Some(at) = words.iter().position(|word| ["MV", "MS", "MT", "COACH"].contains(&&*numbers::compact(word)))
        {
            list.add_craft(&words[at + 1..].join(" "));
        }
    }
    if has_personal_data(row, today) || names_crew(row) {
        return Account::Doubt(
            "the row may be a traveller, but it is outside the table, so it was not read".to_owned(),
        );
    }
    Account::Harmless
}

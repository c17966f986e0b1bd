//! A passenger list as CSV or a workbook, with a header row. Every row must be given an [`Account`].

use std::collections::BTreeMap;

use alert_base::time::CivilDate;

use super::{
    Columns, List, Role, margin,
    row::{Account, Header},
};
use crate::{
    Error,
    table::{HIDDEN_ROWS, Row, Table},
};

/// Returns false if no sheet has a header.
pub(super) fn read(table: &mut Table, columns: &Columns, today: CivilDate, list: &mut List) -> Result<bool, Error> {
    let mut header: Option<Header> = None;
    // The first row of each sheet that has had no header so far.
    let mut headerless = BTreeMap::new();
    let (mut before_section, mut box_labels) = (0, None);
    table.read(
        |text| columns.by_header(text).is_some(),
        |row| {
            let current = header.as_ref().filter(|header| header.row.place.sheet == row.place.sheet);
            // A traveller's surname may be "Name" or "Last", so a later header needs several known columns.
            let is_header = |new: &Header| {
                current.is_none_or(|old| new.known() > 2 && new.personal() > 1 || new.row.cells == old.row.cells)
            };
            let count = list.manifest.travellers.len();
            let account = match (Header::new(&row, columns).filter(is_header), current, total(&row)) {
                (Some(new), ..) => {
                    let hides_rows = row.may_hide_rows(new.width().max(2)) || margin::has_personal_data(&row, today);
                    headerless.remove(&row.place.sheet);
                    (header, before_section) = (Some(new), count);
                    if hides_rows { Account::Doubt(HIDDEN_ROWS.to_owned()) } else { Account::Harmless }
                }
                (None, Some(_), Some(total)) if total == count || total == count - before_section => Account::Harmless,
                (None, Some(_), Some(total)) => {
                    Account::Doubt(format!("the total is {total}, but the list has {count}"))
                }
                (None, Some(_), None) if margin::is_footer(&row) => margin::read(&row, today, list),
                (None, Some(current), None) => current.read(&row, Role::Passenger, today, list)?,
                (None, None, _) => {
                    headerless.entry(row.place.sheet.clone()).or_insert_with(|| row.place.clone());
                    let labels = std::mem::replace(&mut box_labels, margin::is_box_labels(&row).then(|| row.clone()));
                    let boxes = labels.filter(|_| box_labels.is_none()).and_then(|it| margin::with_labels(&it, &row));
                    if let Some(boxes) = boxes {
                        margin::read(&boxes, today, list)
                    } else if row.cells.len() == 1 || margin::has_label(&row) {
                        margin::read(&row, today, list)
                    } else {
                        Account::Doubt("the row has no header above it, so it was not read".to_owned())
                    }
                }
            };
            list.note(&row.place, account);
            Ok::<_, Error>(())
        },
    )?;
    let rows = std::mem::take(&mut list.manifest.problems);
    if header.is_some() {
        for place in headerless.into_values() {
            list.note(&place, Account::Doubt("the sheet has no header, so it was not read".to_owned()));
        }
        list.manifest.problems.extend(rows);
    }
    Ok(header.is_some())
}

/// The number in a row such as "Total passengers: 12".
fn total(row: &Row) -> Option<usize> {
    let mut words = row.cells.iter().flat_map(|cell| cell.text.split([' ', ':'])).filter(|word| !word.is_empty());
    words.next().filter(|first| first.eq_ignore_ascii_case("total"))?;
    let number = words.next_back()?.parse().ok()?;
    (words.count() <= 1).then_some(number)
}

//! A passenger list as CSV or a workbook, with a header row. Every row must be given an [`Account`].

use alert_base::time::CivilDate;

use super::{
    Columns, List,
    form::Form,
    margin,
    row::{Account, Header},
};
use crate::{
    Error, Layout,
    limits::NOTES_MAX,
    table::{HIDDEN_ROWS, Row, Table},
};

/// Returns false if no sheet has a header.
pub(super) fn read(
    table: &mut Table,
    columns: &Columns,
    layout: &Layout,
    today: CivilDate,
    list: &mut List,
) -> Result<bool, Error> {
    let (mut header, mut form, mut before_section) = (None::<Header>, Form::new(layout), 0);
    let mut above = String::new();
    table
        .sheets()
        .iter()
        .filter(|sheet| !layout.skips_sheet(&sheet.name) && !layout.0.guidance_sheets.contains(&sheet.name))
        .for_each(|sheet| list.add_aside(&sheet.name));
    if let Some(notes) = table.notes() {
        notes.all.iter().flat_map(|note| note.lines()).for_each(|line| list.add_text(line));
        // Forms have logos, so a picture is no doubt.
        if notes.has_pictures {
            list.manifest.warnings.push("its pictures were NOT searched: check that they show no traveller".into());
        }
        if notes.has_embedded_files {
            list.manifest.problems.push("an embedded file was not read: remove it, and screen it separately".into());
        }
    }
    table.read(
        |text| columns.by_header(text).is_some(),
        |row| {
            if header.is_none() {
                header = form.take_section_header().and_then(|row| Header::new(&row, columns));
            }
            let current = header.as_ref().filter(|header| header.row.place.sheet == row.place.sheet);
            if let Some(account) = form.read(&row, current.is_some(), today, list) {
                list.note(&row.place, account);
                return Ok(());
            }
            // A traveller's surname may be "Name" or "Last", so a later header needs several known columns.
            let is_guidance = row.place.sheet.as_deref().is_some_and(margin::is_guidance);
            let is_header = |new: &Header| match current {
                Some(old) => {
                    new.personal() > 1 && (new.known() > 2 || row.cells.len() == new.known())
                        || new.row.cells == old.row.cells
                }
                // A glossary names one column in each row.
                None if is_guidance => new.is_unmistakable(),
                None => header.is_none() || new.personal() > 1 || row.cells.len() == new.known(),
            };
            let count = list.manifest.travellers.len();
            let account = match (Header::new(&row, columns).filter(is_header), current, total(&row)) {
                (Some(new), ..) => {
                    let hides_rows = row.may_hide_rows(new.width().max(2)) || margin::has_birth_date(&row, today);
                    row.cells
                        .iter()
                        .filter(|it| new.meaning(it.column).is_none())
                        .for_each(|it| list.add_header(&it.text));
                    let warnings = &mut list.manifest.warnings;
                    warnings
                        .extend(new.unrecognised().filter(|it| warnings.len() < NOTES_MAX && !warnings.contains(it)));
                    (header, before_section) = (Some(new), count);
                    if hides_rows { Account::Doubt(HIDDEN_ROWS.to_owned()) } else { Account::Harmless }
                }
                (None, Some(_), Some(total)) if total == count || total == count - before_section => Account::Harmless,
                (None, Some(_), Some(total)) => {
                    Account::Doubt(format!("the total is {total}, but the list has {count}"))
                }
                (None, Some(current), None) if current.is_hints(&row) => {
                    if !layout.0.list.skip_hints {
                        margin::add_texts(&row, list);
                    }
                    Account::Harmless
                }
                (None, Some(current), None) if !margin::is_footer(&row) && !current.is_note(&row) => {
                    current.read(&row, form.role, today, list)?
                }
                (None, None, _) if is_guidance => margin::read_guidance(&row, today, list),
                (None, ..) => {
                    // A form may give a surname in one row, and the forename in the next.
                    if let [_, value] = &row.cells[..]
                        && let Some(name) =
                            super::guess::joined(&std::mem::replace(&mut above, value.text.clone()), &value.text)
                    {
                        list.add_text(&name);
                    }
                    margin::read(&row, today, list)
                }
            };
            list.note(&row.place, account);
            Ok::<_, Error>(())
        },
    )?;
    if header.is_none() {
        list.manifest.problems.clear();
        list.texts.clear();
        list.asides.clear();
    }
    form.finish(&mut list.manifest);
    Ok(header.is_some())
}

/// The number in a row such as "Total passengers: 12".
fn total(row: &Row) -> Option<usize> {
    let mut words = row.cells.iter().flat_map(|cell| cell.text.split([' ', ':'])).filter(|word| !word.is_empty());
    words.next().filter(|first| first.eq_ignore_ascii_case("total"))?;
    let number = words.next_back()?.parse().ok()?;
    (words.count() <= 1).then_some(number)
}

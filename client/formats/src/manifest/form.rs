//! The rows of a passenger list that its layout explains: the journey, section markers, totals and guidance.

use alert_base::{doubts, time::CivilDate};

use super::{List, Manifest, Role, margin, row::Account};
use crate::{
    Layout, Place,
    alerts::is_same,
    field,
    layout::{Address, Section},
    table::{Cell, CellKind, Row},
};

pub(super) struct Form<'a> {
    layout: &'a Layout,
    /// Cell addresses count rows from here, because users insert rows above the title.
    title: Option<Place>,
    totals: Vec<Role>,
    /// The role of the current section.
    pub role: Role,
    /// The last row that started a section.
    opened: Option<Place>,
}

impl<'a> Form<'a> {
    pub fn new(layout: &'a Layout) -> Self {
        let role = if layout.0.list.crew.total.is_empty() { Role::Passenger } else { Role::Crew };
        Self { layout, title: None, totals: Vec::new(), role, opened: None }
    }

    fn sections(&self) -> [(Role, &'a Section); 2] {
        [(Role::Crew, &self.layout.0.list.crew), (Role::Passenger, &self.layout.0.list.passengers)]
    }

    /// `None` if the layout says nothing about the row.
    pub fn read(&mut self, row: &Row, is_in_table: bool, today: CivilDate, list: &mut List) -> Option<Account> {
        let sheet = row.place.sheet.as_deref().unwrap_or_default();
        let is_guidance = self.layout.0.guidance_sheets.iter().any(|name| is_same(name, sheet));
        if is_guidance && !margin::has_birth_date(row, today) {
            // A traveller who was typed here has short values.
            let cells = row.cells.iter().filter(|cell| !margin::is_sentence(cell)).cloned().collect();
            margin::add_texts(&Row { cells, ..row.clone() }, list);
            return Some(Account::Searched);
        }
        if self.title.is_none() && self.layout.is_title(row) {
            self.title = Some(row.place.clone());
        }
        for (role, section) in self.sections() {
            match &row.cells[..] {
                [only] if is_same(&only.text, &section.start) => {
                    (self.role, self.opened) = (role, Some(row.place.clone()))
                }
                [first] | [first, _] if is_same(&first.text, &section.total) => {
                    check_total(row, role, &mut list.manifest);
                    row.cells.iter().skip(1).for_each(|cell| list.add_text(&cell.text));
                    self.totals.push(role);
                    self.role = Role::Passenger;
                }
                _ => continue,
            }
            return Some(Account::Harmless);
        }
        (!is_in_table && self.read_journey(row, &mut list.manifest)).then(|| {
            margin::add_texts(row, list);
            Account::Searched
        })
    }

    /// Returns true if the row has one of the journey's cells.
    fn read_journey(&self, row: &Row, manifest: &mut Manifest) -> bool {
        let Some(title) = self.title.as_ref().filter(|title| title.sheet == row.place.sheet) else { return false };
        let keys = &self.layout.0.list;
        let text = |at: Option<Address>| {
            at.filter(|at| at.line == row.place.line + 1 - title.line).map(|at| row.text(at.column))
        };
        let [date, time] = [0, 1].map(|index| text(keys.departs.map(|cells| cells[index])));
        let values = [
            (&mut manifest.flight, text(keys.craft).map(field::line)),
            (&mut manifest.from, text(keys.from).map(field::line)),
            (&mut manifest.to, text(keys.to).map(field::line)),
            (&mut manifest.departs, date.map(|date| local_time(date, time.unwrap_or_default()))),
        ];
        values.into_iter().filter_map(|(field, value)| value.map(|value| *field = value)).count() > 0
    }

    /// The header of a section that has none of its own.
    pub fn take_section_header(&mut self) -> Option<Row> {
        let cell = |(column, text): (usize, &String)| Cell { column, text: text.clone(), kind: CellKind::Text };
        let cells = self.layout.0.list.section_header.iter().enumerate();
        Some(Row { place: self.opened.take()?, cells: cells.map(cell).collect(), width: None })
    }

    pub fn finish(self, manifest: &mut Manifest) {
        if doubts::is_placeholder(&manifest.flight) {
            manifest.problems.push("the craft's registration is a placeholder".to_owned());
        }
        for (role, Section { total, .. }) in self.sections() {
            if !total.is_empty() && !self.totals.contains(&role) {
                manifest.problems.push(format!("the row {total} is missing: the report may be cut off"));
            }
        }
    }
}

/// Compares a total with the travellers above it, if the workbook stores its value.
fn check_total(row: &Row, role: Role, manifest: &mut Manifest) {
    let read = manifest.travellers.iter().filter(|traveller| traveller.role == role).count() as u64;
    if let Some(declared) = row.cells.iter().find_map(|cell| cell.text.parse::<u32>().ok()).map(u64::from) {
        manifest.declared = Some(manifest.declared.unwrap_or(0) + declared);
        if declared != read {
            manifest.problems.push(format!("{}: the total is {declared}, but the section has {read}", row.place));
        }
    }
}

/// Joins a date and a time. A time cell reads as a time on the workbook's first day.
fn local_time(date: &str, time: &str) -> String {
    let Some(day) = field::date(date).and_then(|it| Some((it.year?, it.month?, it.day?))) else {
        return field::line(date);
    };
    let clock: String = time.rsplit('T').next().unwrap_or_default().chars().take(5).collect();
    format!("{}-{:02}-{:02}T{clock}", day.0, day.1, day.2).trim_end_matches('T').to_owned()
}

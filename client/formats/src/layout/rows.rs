//! Rewrites the rows of a sender's form, so that they have the columns that the readers know.

use super::{Layout, position};
use crate::{
    Error, Place,
    alerts::{Column, is_same},
    error::quoted,
    manifest::is_column,
    table::{Cell, CellKind, HIDDEN_ROWS, Row},
};

pub(crate) struct Rewriter<'a> {
    layout: &'a Layout,
    plan: Option<Plan<'a>>,
    has_title: bool,
    /// The first row whose stray quote the readers may no longer see.
    hiding: Option<Place>,
    /// The last row of each sheet that has had no header so far.
    unplanned: Vec<Row>,
    /// A row above a header that looks like a record.
    stray: Option<Place>,
}

/// The changes to the rows below one header.
struct Plan<'a> {
    header: Place,
    width: usize,
    /// The name, position and sources of each new column.
    made: Vec<(&'a str, usize, Vec<usize>)>,
    removed: Vec<usize>,
    /// The number of columns that are added after the last one.
    added: usize,
}

fn by_letter(name: &str) -> Option<usize> {
    position(name.to_uppercase().strip_prefix("COLUMN ")?)
}

impl<'a> Plan<'a> {
    /// `None` if the header lacks a column.
    fn new(layout: &'a Layout, header: &Row) -> Option<Self> {
        let by_header = |name: &str| {
            let mut cells = Vec::from_iter(header.cells.iter().filter(|it| is_same(name, &it.text)));
            // "Passport?" is not "Passport #".
            if cells.len() > 1 {
                cells.retain(|it| it.text == name);
            }
            (cells.len() == 1).then(|| cells[0].column)
        };
        let find = |name: &String| by_letter(name).or_else(|| by_header(name));
        let all = |names: &[String]| names.iter().map(find).collect::<Option<Vec<_>>>();
        let named = layout.required().chain(&layout.0.skip_columns).filter_map(find);
        let width = header.cells.iter().map(|cell| cell.column).chain(named).max()? + 1;
        let removed = layout.0.skip_columns.iter().filter_map(find).collect();
        let mut plan = Self { header: header.place.clone(), width, made: Vec::new(), removed, added: 0 };
        for (name, sources) in &layout.0.columns {
            let sources = all(sources)?;
            plan.removed.extend(&sources);
            let is_free = plan.made.iter().all(|(_, column, _)| *column != sources[0]);
            plan.make(name, is_free.then_some(sources[0]), sources);
        }
        if !layout.0.key.is_empty() {
            let sources = all(&layout.0.key)?;
            let is_only_key = |at: &&usize| {
                Column::find(header.text(**at)).map_or(!is_column(header.text(**at)), |it| it == Column::Reference)
            };
            plan.removed.extend(sources.iter().filter(is_only_key));
            plan.make(Column::Reference.name(), None, sources);
        }
        Some(plan)
    }

    fn make(&mut self, name: &'a str, column: Option<usize>, sources: Vec<usize>) {
        self.made.push((name, column.unwrap_or(self.width + self.added), sources));
        self.added += usize::from(column.is_none());
    }

    fn rewrite(&self, mut row: Row, is_header: bool) -> Row {
        let made = self.made.iter().map(|(name, column, sources)| {
            let cells = Vec::from_iter(sources.iter().filter_map(|at| row.cells.iter().find(|it| it.column == *at)));
            let kind =
                [CellKind::Date, CellKind::Number].into_iter().find(|kind| cells.iter().any(|it| it.kind == *kind));
            let text =
                if is_header { (*name).to_owned() } else { Vec::from_iter(cells.iter().map(|it| &*it.text)).join(" ") };
            Cell { column: *column, text, kind: kind.unwrap_or(CellKind::Text) }
        });
        let made = Vec::from_iter(made.filter(|cell| !cell.text.is_empty()));
        row.cells.retain(|cell| !self.removed.contains(&cell.column));
        row.cells.iter_mut().filter(|cell| cell.column >= self.width).for_each(|cell| cell.column += self.added);
        row.cells.extend(made);
        row.cells.sort_by_key(|cell| cell.column);
        Row { width: row.width.map(|width| width + self.added), ..row }
    }
}

impl<'a> Rewriter<'a> {
    pub fn new(layout: &'a Layout) -> Self {
        Self {
            layout,
            plan: None,
            has_title: layout.0.title.is_empty(),
            hiding: None,
            unplanned: Vec::new(),
            stray: None,
        }
    }

    fn has_columns(&self) -> bool {
        self.layout.required().chain(&self.layout.0.skip_columns).next().is_some() || self.layout.0.header_row.is_some()
    }

    pub fn visit<E>(&mut self, row: Row, visit: &mut impl FnMut(Row) -> Result<(), E>) -> Result<(), E> {
        let layout = self.layout;
        self.has_title = self.has_title || layout.is_title(&row);
        if !self.has_columns() {
            return visit(row);
        }
        // Screening searches the rows around a table. An import does not store them.
        let is_import = !layout.0.key.is_empty() || !layout.0.set.is_empty();
        let is_first = self.plan.as_ref().is_none_or(|plan| plan.header.sheet != row.place.sheet);
        let is_known = |text: &str| layout.names(text) || is_column(text) || Column::find(text).is_some();
        let is_header = || {
            let known = row.cells.iter().filter(|cell| is_known(&cell.text)).count();
            // A traveller's row may have a cell such as "Passport".
            if is_first { known >= row.cells.len().min(2) } else { known > 1 && 2 * known > row.cells.len() }
        };
        let header = match layout.0.header_row {
            Some(0) => is_first.then(|| Row { cells: Vec::new(), ..row.clone() }),
            Some(line) if is_first => (row.place.line == line).then(|| row.clone()),
            _ => is_header().then(|| row.clone()),
        };
        if let Some(header) = header {
            if let Some(plan) = Plan::new(layout, &header) {
                let above = self.unplanned.pop_if(|above| above.place.sheet == row.place.sheet);
                let is_record =
                    |above: &Row| is_import && layout.0.header_row.is_none() && above.cells.len() >= header.cells.len();
                self.stray = self.stray.take().or(above.filter(is_record).map(|above| above.place));
                let is_invented = header.cells.is_empty();
                visit(self.plan.insert(plan).rewrite(header, true))?;
                if !is_invented {
                    return Ok(());
                }
            } else if let Some(plan) = self.plan.as_mut().filter(|_| !is_first) {
                // Another table starts, whose columns must not be skipped by position.
                (plan.made, plan.removed, plan.added) = Default::default();
            }
        }
        let Some(plan) = self.plan.as_ref().filter(|plan| plan.header.sheet == row.place.sheet) else {
            self.unplanned.pop_if(|above| above.place.sheet == row.place.sheet);
            self.unplanned.push(row.clone());
            return visit(row);
        };
        // A footer starts in the first column, whatever that holds above.
        if !is_import
            && matches!(&row.cells[..], [only] if only.column == 0)
            && plan.made.iter().all(|(.., sources)| !sources.contains(&0))
        {
            return visit(row);
        }
        if self.hiding.is_none() && row.width.is_some() && row.may_hide_rows(plan.width.max(2)) {
            self.hiding = Some(row.place.clone());
        }
        Some(plan.rewrite(row, false)).filter(|row| !row.cells.is_empty()).map_or(Ok(()), visit)
    }

    /// Fails if the table is not the form that the layout describes.
    pub fn finish(self) -> Result<(), Error> {
        let lacks = |what: String| Err(Error::Invalid(format!("the file does not fit the layout: {what}")));
        if !self.has_title {
            return lacks(format!("it lacks the title {}", quoted(&self.layout.0.title)));
        }
        if self.has_columns() && self.plan.is_none() {
            let names = Vec::from_iter(self.layout.required().map(|name| quoted(name))).join(", ");
            return lacks(format!("no header has the columns [{names}]; check them and header_row"));
        }
        let is_guidance = |sheet: &&str| self.layout.0.guidance_sheets.iter().any(|name| is_same(name, sheet));
        let mut sheets = self.unplanned.iter().filter_map(|row| row.place.sheet.as_deref());
        if let Some(sheet) = sheets.find(|it| !is_guidance(it)).filter(|_| self.layout.required().next().is_some()) {
            return lacks(format!("sheet {} lacks its header; correct it, or add it to skip_sheets", quoted(sheet)));
        }
        if let Some(place) = &self.stray {
            return lacks(format!("{place} is above the header; if it is no record, set header_row"));
        }
        self.hiding.map_or(Ok(()), |place| Err(Error::Invalid(format!("{place}: {HIDDEN_ROWS}"))))
    }
}

//! Passenger and crew lists: UN/EDIFACT PAXLST, the General Aviation Report, tables and MRZ lines.
//!
//! Whatever can be read is returned, so that it can be searched. Anything that may hide a traveller, a name or a
//! document is a *problem*: the traveller or the list must then not be reported as clear.

mod columns;
mod edifact;
mod form;
mod guess;
mod headers;
mod list;
mod margin;
mod mrz;
mod names;
mod parts;
mod paxlst;
mod row;
mod starter;
mod table;
mod traveller;

use std::io::{Cursor, Read};

use alert_base::time::CivilDate;

pub use self::{
    columns::Columns,
    guess::Guess,
    list::{Extras, List},
    traveller::{Role, Traveller},
};
pub use crate::lists::Document;
use crate::{
    Encoding, Error, Layout,
    decode::{Content, content},
    encoding::decoded,
    limits::{MANIFEST_BYTES_MAX, TRAVELLERS_MAX},
    signature,
    table::Table,
};

const EXPECTED: &str = "expected PAXLST, a General Aviation Report, MRZ lines, or a table with a column such as \
    Surname; --column or --layout names other columns";

/// The travellers of one flight or one file. A text that the list does not give is empty.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Manifest {
    /// The names of the files that it was read from.
    pub files: Vec<String>,
    /// The flight number, or the aircraft's registration.
    pub flight: String,
    /// The port of departure.
    pub from: String,
    /// The port of arrival.
    pub to: String,
    /// The local time of departure, as 2026-08-04T07:30.
    pub departs: String,
    /// The number of travellers that the list declares.
    pub declared: Option<u64>,
    /// In the order of the list.
    pub travellers: Vec<Traveller>,
    /// Why travellers may be missing.
    pub problems: Vec<String>,
    /// Irregularities that hide nobody.
    pub warnings: Vec<String>,
}

/// Reads passenger lists from any number of files, and joins the parts of a PAXLST list in any order.
pub struct Reader {
    today: CivilDate,
    columns: Columns,
    layout: Option<Layout>,
    encoding: Option<Encoding>,
    lists: Vec<List>,
    messages: Vec<paxlst::Message>,
}

impl Reader {
    /// `today` decides the century of a two-digit year of birth.
    pub fn new(today: CivilDate) -> Self {
        Self {
            today,
            columns: Columns::default(),
            layout: None,
            encoding: None,
            lists: Vec::new(),
            messages: Vec::new(),
        }
    }

    /// Renames or ignores columns in every table.
    #[must_use]
    pub fn with_columns(self, columns: Columns) -> Self {
        Self { columns, ..self }
    }

    /// Reads every table by this layout, instead of recognising a shipped one.
    #[must_use]
    pub fn with_layout(self, layout: Layout) -> Self {
        Self { layout: Some(layout), ..self }
    }

    /// Sets the encoding of text without a byte order mark. The default is the one that EDIFACT declares, else UTF-8.
    #[must_use]
    pub fn with_encoding(self, encoding: Option<Encoding>) -> Self {
        Self { encoding, ..self }
    }

    /// Detects the format of a file and reads it. A file that cannot be read becomes a list with that problem.
    pub fn read(&mut self, name: &str, file: impl Read + Send + 'static) {
        let mut list = List::from(Manifest { files: vec![name.to_owned()], ..Manifest::default() });
        let result = self.read_into(&mut list, file);
        let manifest = &mut list.manifest;
        match result {
            Ok(true) => return,
            Ok(false) if manifest.travellers.is_empty() => manifest.problems.push("it lists no traveller".to_owned()),
            Ok(false) => {}
            Err(error) => manifest.problems.push(error.to_string()),
        }
        self.lists.push(list);
    }

    /// Returns true if the file holds PAXLST messages, which are joined later.
    fn read_into(&mut self, list: &mut List, file: impl Read + Send + 'static) -> Result<bool, Error> {
        let mut source = match content(file)? {
            Content::Zip(source) => {
                return self.read_table(Table::workbook(source.into_stream())?, list).map(|()| false);
            }
            Content::Text(source) => source,
        };
        let declared = edifact::character_set(source.head(MANIFEST_BYTES_MAX)?);
        let mut bytes = Vec::new();
        decoded(source, self.encoding, declared)
            .into_stream()
            .take(MANIFEST_BYTES_MAX as u64 + 1)
            .read_to_end(&mut bytes)?;
        if bytes.len() > MANIFEST_BYTES_MAX {
            return Err(Error::TooLarge(format!("the file is larger than {} MiB", MANIFEST_BYTES_MAX >> 20)));
        }
        let text = String::from_utf8_lossy(&bytes);
        let messages = paxlst::read(&text, &list.manifest.files[0], self.today)?;
        if !messages.is_empty() {
            self.messages.extend(messages);
            return Ok(true);
        }
        let result = if mrz::is_zones(&text) {
            mrz::read(&text, &mut list.manifest)
        } else if text.trim().is_empty() {
            Err(Error::Invalid("the file is empty".to_owned()))
        } else {
            self.read_table(Table::delimited(Box::new(Cursor::new(text.into_owned())))?, list)
        };
        result.map(|()| false)
    }

    fn read_table(&self, mut table: Table, list: &mut List) -> Result<(), Error> {
        let layout = self.layout.as_ref().or_else(|| Layout::recognise(&mut table)).cloned().unwrap_or_default();
        table.set_layout(layout.clone());
        if !table::read(&mut table, &self.columns, &layout, self.today, list)? {
            list.starter_layout = starter::layout(&mut table).filter(|_| self.layout.is_none());
            return Err(signature::unsupported("no passenger list", EXPECTED));
        }
        Ok(())
    }

    /// One list for each flight or file.
    pub fn into_lists(self) -> Vec<List> {
        parts::join(self.messages).into_iter().chain(self.lists).collect()
    }
}

pub(crate) fn is_column(header: &str) -> bool {
    columns::english(header).is_some()
}

fn too_many() -> Error {
    Error::TooLarge(format!("the file has more than {TRAVELLERS_MAX} travellers: split it"))
}

impl Manifest {
    fn add(&mut self, traveller: Traveller) -> Result<(), Error> {
        if self.travellers.len() == TRAVELLERS_MAX {
            return Err(too_many());
        }
        self.travellers.push(traveller.checked());
        Ok(())
    }
}

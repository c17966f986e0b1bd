//! Published watch lists: the UK Sanctions List, the UN Consolidated List, INTERPOL's public notices and
//! FollowTheMoney. Each reader yields [`Entry`] values, and [`Destination`] turns them into alerts.
//!
//! A truncated file is an error or an [`Item::Unreadable`], never a shorter list. A filled field or a measure
//! that a reader does not know is an [`Unknown`].

mod alert;
mod element;
mod entry;
mod ftm;
mod ftm_attached;
mod ftm_schema;
mod interpol;
mod names;
mod uk;
mod uk_measures;
mod un;
mod unknown;
mod unsupported;
mod values;
mod xml;

use std::{fmt, io::Read};

use alert_base::time::CivilDate;
use prost_types::Timestamp;

pub use self::{
    alert::Destination,
    entry::{Charge, Document, Entry, Flaw, Listing, Name, NameKind, Subject},
    unknown::{Unknown, UnknownKind},
};
use crate::{
    Encoding, Error, Input,
    decode::{Content, Source, content},
    encoding::decoded,
    error::quoted,
    json::Records,
    limits::HEAD_BYTES,
    signature,
    table::Table,
};

const EXPECTED: &str = "expected the UK Sanctions List, the UN Consolidated List, INTERPOL notices, FollowTheMoney, \
                        or a file that `import` reads";

/// The format of a published list.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Format {
    /// The UK Sanctions List, as XML or CSV.
    UkSanctions,
    /// The UN Security Council Consolidated List, as XML.
    UnConsolidated,
    /// INTERPOL's public notices: result pages or details.
    Interpol,
    /// FollowTheMoney entities.
    FollowTheMoney,
    /// Changes to FollowTheMoney entities. An entity that it does not name is unchanged.
    FollowTheMoneyDelta,
}

impl fmt::Display for Format {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::UkSanctions => "UK Sanctions List",
            Self::UnConsolidated => "UN Consolidated List",
            Self::Interpol => "INTERPOL notices",
            Self::FollowTheMoney => "FollowTheMoney",
            Self::FollowTheMoneyDelta => "FollowTheMoney delta",
        })
    }
}

/// One finding in a list.
#[derive(Debug, Clone, PartialEq)]
pub enum Item {
    /// A listed person, organisation or object.
    Entry(Box<Entry>),
    /// An entry that cannot be read. It is still listed.
    Unreadable {
        /// `None` if it is unknown which entry this is.
        reference: Option<String>,
        /// Where it is, and what is wrong.
        cause: String,
    },
    /// In a delta: the entry with this reference is no longer listed.
    Deleted(String),
    /// In a delta: documents of the entry with this reference, which the delta does not repeat.
    Documents(String, Vec<Document>),
    /// An unknown field outside the entries. It may hold entries of a new kind.
    Unknown(Unknown),
}

/// Facts about a whole list.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Summary {
    /// `None` if no file was a published list.
    pub format: Option<Format>,
    /// The publisher's date, with the time of day if it gives one. Of several files, the oldest.
    pub date: Option<Timestamp>,
    /// Why the files hold only a part of the list.
    pub partial: Option<String>,
}

type Visit<'a> = &'a mut dyn FnMut(Item) -> Result<(), Error>;

/// Reports the unknown fields of an element that is no entry.
fn visit_unknown(element: &element::Element, visit: Visit) -> Result<(), Error> {
    element.unknown().into_iter().map(Item::Unknown).try_for_each(visit)
}

/// Reads one list from one or more files of the same format.
pub struct Reader {
    today: CivilDate,
    encoding: Option<Encoding>,
    summary: Summary,
    notices: interpol::Notices,
}

impl Reader {
    /// `today` decides which dates of birth lie in the future.
    pub fn new(today: CivilDate) -> Self {
        Self { today, encoding: None, summary: Summary::default(), notices: interpol::Notices::default() }
    }

    /// Sets the encoding of text without a byte order mark. The default is the one that XML declares, or else UTF-8.
    #[must_use]
    pub fn with_encoding(self, encoding: Option<Encoding>) -> Self {
        Self { encoding, ..self }
    }

    /// Detects the format and passes each item to `visit`. A file in a format of `import` is returned unread.
    ///
    /// # Errors
    /// The error of `visit`, or the file is truncated, corrupt, too large or of another format. The caller must then
    /// discard the items that it has received.
    pub fn read(
        &mut self,
        file: impl Read + Send + 'static,
        mut visit: impl FnMut(Item) -> Result<(), Error>,
    ) -> Result<Option<Input>, Error> {
        match content(file)? {
            Content::Zip(source) => self.read_table(Table::workbook(source.into_stream())?, &mut visit),
            Content::Text(mut source) => {
                let declared = xml::declared_encoding(source.head(HEAD_BYTES)?);
                self.read_text(decoded(source, self.encoding, declared), &mut visit)
            }
        }
    }

    fn read_text(&mut self, mut source: Source, visit: Visit) -> Result<Option<Input>, Error> {
        let head = String::from_utf8_lossy(source.head(HEAD_BYTES)?).into_owned();
        unsupported::refuse(&head)?;
        let has = |key: &str| head.split(&format!("\"{key}\"")).skip(1).any(|rest| rest.trim_start().starts_with(':'));
        let is_foreign_json = head.trim_start().starts_with(['{', '[']) && !has("core");
        let is_ftm = has("schema") && has("properties") || has("op") && has("entity");
        let (format, date) = if head.trim_start().starts_with('<') {
            let mut xml = xml::Document::open(source.into_stream())?;
            match xml.root.to_lowercase().as_str() {
                "designations" => (Format::UkSanctions, uk::read_xml(&mut xml, self.today, visit)?),
                "consolidated_list" => (Format::UnConsolidated, un::read(&mut xml, self.today, visit)?),
                "html" => return Err(signature::unsupported("an HTML page", "the download may have been refused")),
                _ => return Err(signature::unsupported(&format!("XML of {}", quoted(&xml.root)), EXPECTED)),
            }
        } else if is_foreign_json && is_ftm {
            ftm::read(source.into_stream(), self.today, visit)?
        } else if is_foreign_json && (has("entity_id") || has("_embedded")) {
            self.notices.read(Records::new(source.into_stream()), self.today, visit)?;
            (Format::Interpol, None)
        } else {
            return match Input::from_text(source)? {
                Input::Table(table) => self.read_table(table, visit),
                json @ Input::Json(_) => Ok(Some(json)),
            };
        };
        self.add_file(format, date).map(|()| None)
    }

    fn read_table(&mut self, mut table: Table, visit: Visit) -> Result<Option<Input>, Error> {
        if !uk::is_list(&mut table) {
            return Ok(Some(Input::Table(table)));
        }
        self.summary.partial = self.summary.partial.take().or(table.doubt(uk::is_column)?);
        let date = uk::read_table(&mut table, self.today, visit)?;
        self.add_file(Format::UkSanctions, date).map(|()| None)
    }

    fn add_file(&mut self, format: Format, date: Option<Timestamp>) -> Result<(), Error> {
        if let Some(earlier) = self.summary.format.replace(format).filter(|earlier| *earlier != format) {
            return Err(Error::Invalid(format!("its format is {format}, but an earlier file's is {earlier}")));
        }
        let dates = self.summary.date.into_iter().chain(date);
        self.summary.date = dates.min_by_key(|date| date.seconds);
        Ok(())
    }

    /// Passes on the items that had to wait for the last file.
    ///
    /// # Errors
    /// The error of `visit`.
    pub fn finish(self, mut visit: impl FnMut(Item) -> Result<(), Error>) -> Result<Summary, Error> {
        Ok(Summary { partial: self.notices.finish(&mut visit)?.or(self.summary.partial), ..self.summary })
    }
}

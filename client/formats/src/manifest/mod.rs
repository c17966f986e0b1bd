//! Passenger and crew lists: UN/EDIFACT PAXLST, the General Aviation Report, tables and MRZ lines.
//!
//! Whatever can be read is returned, so that it can be searched. Anything that may hide a traveller, a name or a
//! document is a *problem*: the traveller or the list must then not be reported as clear.

mod edifact;
mod gar;
mod mrz;
mod parts;
mod paxlst;
mod table;
mod traveller;

use std::io::{Cursor, Read};

use alert_base::time::CivilDate;
use encoding_rs::WINDOWS_1252;

pub use self::traveller::{Role, Traveller};
pub use crate::lists::Document;
use crate::{
    Error,
    decode::{Content, content},
    limits::{MANIFEST_BYTES_MAX, TRAVELLERS_MAX},
    signature,
    table::Table,
};

const EXPECTED: &str =
    "expected PAXLST, a General Aviation Report, MRZ lines, or a table with a column such as Surname";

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
    manifests: Vec<Manifest>,
    messages: Vec<paxlst::Message>,
}

impl Reader {
    /// `today` decides the century of a two-digit year of birth.
    pub fn new(today: CivilDate) -> Self {
        Self { today, manifests: Vec::new(), messages: Vec::new() }
    }

    /// Detects the format of a file and reads it. A file that cannot be read becomes a list with that problem.
    pub fn read(&mut self, name: &str, file: impl Read + Send + 'static) {
        let mut manifest = Manifest { files: vec![name.to_owned()], ..Manifest::default() };
        match self.read_into(&mut manifest, file) {
            Ok(true) => return,
            Ok(false) if manifest.travellers.is_empty() => manifest.problems.push("it lists no traveller".to_owned()),
            Ok(false) => {}
            Err(error) => manifest.problems.push(error.to_string()),
        }
        self.manifests.push(manifest);
    }

    /// Returns true if the file holds PAXLST messages, which are joined later.
    fn read_into(&mut self, manifest: &mut Manifest, file: impl Read + Send + 'static) -> Result<bool, Error> {
        let mut table = match content(file)? {
            Content::Zip(source) => Table::workbook(source.into_stream())?,
            Content::Text { source, is_unicode } => {
                let mut bytes = Vec::new();
                source.into_stream().take(MANIFEST_BYTES_MAX as u64 + 1).read_to_end(&mut bytes)?;
                if bytes.len() > MANIFEST_BYTES_MAX {
                    return Err(Error::TooLarge(format!("the file is larger than {} MiB", MANIFEST_BYTES_MAX >> 20)));
                }
                // In a mixture of encodings, the names with invalid bytes are reported as damaged.
                let is_utf8 = is_unicode || bytes.is_ascii() || bytes.utf8_chunks().any(|it| !it.valid().is_ascii());
                let text = if is_utf8 { String::from_utf8_lossy(&bytes) } else { WINDOWS_1252.decode(&bytes).0 };
                let messages = paxlst::read(&text, &manifest.files[0], self.today)?;
                if !messages.is_empty() {
                    self.messages.extend(messages);
                    return Ok(true);
                }
                if mrz::is_zones(&text) {
                    return mrz::read(&text, manifest).map(|()| false);
                }
                if text.trim().is_empty() {
                    return Err(Error::Invalid("the file is empty".to_owned()));
                }
                Table::delimited(Box::new(Cursor::new(bytes)), is_unicode)?
            }
        };
        if gar::is_report(&mut table) {
            gar::read(&mut table, self.today, manifest)?;
        } else if !table::read(&mut table, self.today, manifest)? {
            return Err(signature::unsupported("no passenger list", EXPECTED));
        }
        Ok(false)
    }

    /// One list for each flight or file.
    pub fn finish(self) -> Vec<Manifest> {
        parts::join(self.messages).into_iter().chain(self.manifests).collect()
    }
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

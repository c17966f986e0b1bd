//! One record of the file, parsed into an alert.

use alert_base::fault;
use alert_client::{json, pb};
use alert_formats::{
    Place,
    alerts::{self, Column, Converted, Options},
    json::{self as json_records, Defect},
    limits::RECORD_BYTES_MAX,
};

use super::{
    envelope::{Envelope, member, object},
    repeats::REPEATED_REFERENCE,
};
use crate::limits;

/// The code of a record that cannot be parsed.
const NOT_AN_ALERT: &str = "NOT_AN_ALERT";

/// A record as the file has it, for the rejects file.
pub enum Original {
    /// JSON, or text that should have been JSON.
    Text(String),
    /// A table's values by column name, and the `--set` values that the row has not used.
    Row { cells: Vec<(String, String)>, defaults: Vec<(Column, String)> },
}

pub struct Record {
    pub place: Place,
    pub original: Original,
    /// `None` if the record is rejected here, or once the alert has been sent.
    pub alert: Option<pb::Alert>,
    /// The owner and source that identify the alert, also of a rejected record; `None` if they cannot be read.
    pub origin: Option<(pb::Owner, pb::Source)>,
    pub faults: Vec<pb::Fault>,
    /// The reference, if the record is rejected for repeating it.
    pub repeats: Option<String>,
    /// True if an earlier record has the same owner, source system and reference.
    pub is_known_repeat: bool,
    /// The entries of all the alert's lists.
    entries: usize,
}

impl Record {
    pub fn from_row(place: Place, Converted { alert, faults, cells, unused_defaults, origin }: Converted) -> Self {
        // Each item of a list in a cell becomes a few entries.
        let items = |text: &str| 4 * text.matches([';', '|', ',', '/', '\n']).count();
        let entries = cells.iter().map(|(_, text)| 1 + items(text)).sum();
        let original = Original::Row { cells, defaults: unused_defaults };
        Self { place, original, alert, origin: Some(origin), faults, repeats: None, is_known_repeat: false, entries }
    }

    fn from_text(place: Place, text: String, alert: Option<pb::Alert>, faults: Vec<pb::Fault>, entries: usize) -> Self {
        let origin = alert.as_ref().map_or_else(|| origin_of_invalid(&text), origin_of);
        let original = Original::Text(text);
        Self { place, original, alert, origin, faults, repeats: None, is_known_repeat: false, entries }
    }

    /// Reads an alert, or an entry of a rejects file. `options` apply to a table's row in such an entry.
    pub fn from_json(json_records::Record { place, text, defect }: json_records::Record, options: &Options) -> Self {
        let message = match defect {
            None => match Envelope::open(&text) {
                None => return Self::parse(place, text),
                Some(Ok(envelope)) => return Self::from_envelope(place, envelope, options),
                Some(Err(message)) => message,
            },
            Some(Defect::TooLong) => {
                format!("longer than {RECORD_BYTES_MAX} bytes; the rejects file keeps only its start")
            }
        };
        Self::from_text(place, text, None, vec![fault::fault("", NOT_AN_ALERT, message)], 0)
    }

    fn parse(place: Place, text: String) -> Self {
        let mut entries_left = limits::RECORD.entries_max;
        let (alert, faults) = match json::from_str_within(&text, &mut entries_left) {
            Ok(alert) if text.contains(char::REPLACEMENT_CHARACTER) => {
                let message = "contains U+FFFD, which marks a character that an earlier conversion has lost";
                (Some(alert), vec![fault::warning("", fault::BAD_CHARACTER, message)])
            }
            Ok(alert) => (Some(alert), Vec::new()),
            Err(error) => {
                let code = if error.is_too_large { fault::TOO_LARGE } else { NOT_AN_ALERT };
                let position = match error.line as u64 {
                    0 | 1 => format!("byte {} of the record", error.column),
                    line => format!("line {}", place.line + line - 1),
                };
                (None, vec![fault::fault(error.field_path, code, format!("{}, at {position}", error.message))])
            }
        };
        let entries = if alert.is_some() { limits::RECORD.entries_max - entries_left } else { 0 };
        Self::from_text(place, text, alert, faults, entries)
    }

    /// The cluster would accept an uncorrected entry in two cases, so they are rejected again here.
    fn from_envelope(place: Place, envelope: Envelope, options: &Options) -> Self {
        let mut record = match envelope.original {
            Original::Text(text) => Self::parse(place, text),
            Original::Row { cells, defaults } => {
                // The entry's defaults come last, so they take precedence, as its cells do.
                let options = Options { defaults: [&options.defaults[..], &defaults].concat(), ..options.clone() };
                Self::from_row(place, alerts::convert(&cells, &options))
            }
        };
        if let Some(lost) = record.faults.iter_mut().find(|found| found.code == fault::BAD_CHARACTER) {
            lost.warning = false;
            record.alert = None;
        }
        if record.source().is_some_and(|source| Some(&source.reference) == envelope.repeats.as_ref()) {
            let advice = "change it, or delete the key \"repeats\" to replace the earlier alert";
            record.reject_as_repeat(format!("still has the reference of an earlier record: {advice}"));
        }
        record
    }

    pub fn source(&self) -> Option<&pb::Source> {
        self.origin.as_ref().map(|(_, source)| source)
    }

    /// The readable fields of a rejected record, at least those that decide who may see it.
    pub fn salvage(&self, options: &Options) -> Option<pb::Alert> {
        let text = match &self.original {
            Original::Row { cells, .. } => return alerts::salvage(cells, options),
            Original::Text(text) => text.trim_ascii(),
        };
        let parse = |section: &str, value: &str| {
            let mut entries_left = limits::RECORD.entries_max;
            json::from_str_within::<pb::Alert>(&object([(section, value)]), &mut entries_left).ok()
        };
        let core = member(text, "core")?;
        let fields = ["owner", "category", "handling", "distribution", "jurisdictions", "purposes"]
            .into_iter()
            .filter_map(|key| Some((key, member(core, key)?)))
            .filter(|field| parse("core", &object([*field])).is_some());
        let objects = member(text, "objects").and_then(|value| parse("objects", value)?.objects);
        Some(pb::Alert { objects, ..parse("core", &object(fields))? })
    }

    /// True if the record was read as an alert in JSON, and not as a table's row.
    pub fn is_json_alert(&self) -> bool {
        matches!(self.original, Original::Text(_)) && (self.alert.is_some() || self.origin.is_some())
    }

    pub fn reject_as_repeat(&mut self, message: String) {
        self.repeats = self.source().map(|source| source.reference.clone());
        self.faults.push(fault::fault("core.source.reference", REPEATED_REFERENCE, message));
        self.alert = None;
    }

    /// Estimated memory while the record is in flight. Its text is held as read, as an alert and as a request.
    pub fn memory_bytes(&self) -> usize {
        let text_bytes = match &self.original {
            Original::Text(text) => text.len(),
            Original::Row { cells, .. } => cells.iter().map(|(name, text)| name.len() + text.len()).sum(),
        };
        limits::IMPORT_RECORD_BYTES + 3 * text_bytes + self.entries * limits::IMPORT_ENTRY_BYTES
    }
}

fn origin_of(alert: &pb::Alert) -> Option<(pb::Owner, pb::Source)> {
    let core = alert.core.as_ref()?;
    let (party, authority) = core.owner.as_ref().map(|owner| (owner.party.clone(), owner.authority.clone())).unzip();
    Some((pb::Owner { party: party.flatten(), authority: authority.flatten(), contact: None }, core.source.clone()?))
}

/// Parses only the fields that identify an alert, so that an error in another field does not hide them.
fn origin_of_invalid(text: &str) -> Option<(pb::Owner, pb::Source)> {
    let core = member(text.trim_ascii(), "core")?;
    let only = |name: &str, keys: &[&str]| {
        let all = member(core, name).unwrap_or_default();
        object(keys.iter().filter_map(|key| Some((key, member(all, key)?))))
    };
    let owner = only("owner", &["party", "authority"]);
    let source = only("source", &["system", "reference", "sourceVersion", "source_version"]);
    let alert = object([("core", object([("owner", owner), ("source", source)]))]);
    let mut entries_left = limits::RECORD.entries_max;
    origin_of(&json::from_str_within(&alert, &mut entries_left).ok()?)
}

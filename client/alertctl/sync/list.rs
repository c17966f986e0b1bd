//! The list as alerts in an anonymous temporary file. Memory holds only each entry's key and digest.

use std::{
    collections::{BTreeMap, HashMap, HashSet},
    fs::File,
    io,
    os::unix::fs::FileExt,
    path::PathBuf,
    sync::Arc,
};

use alert_base::{SYNC_KEYWORD_PREFIX, party, spelling::fold};
use alert_client::{pb, present, prost::Message, serde_json};
use alert_formats::{
    Error, Input, Layout,
    alerts::{self, Column, Options},
    lists::{Destination, Format, Item, Reader, Unknown, UnknownKind},
};

use super::{loss::Details, refused, report::Report};
use crate::{command::import::record::Record, exit::Failure, input};

/// What identifies an alert within a source.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Key {
    pub party: String,
    pub authority: String,
    pub reference: String,
}

impl Key {
    pub fn new(owner: &pb::Owner, reference: &str) -> Self {
        let party = owner.party.as_ref().map_or("", |party| &party.code);
        Self {
            party: party::resolve(party).map_or(party, |entry| entry.code).to_owned(),
            authority: fold(owner.authority.as_ref().map_or("", |authority| &authority.value)),
            reference: reference.to_owned(),
        }
    }

    pub fn of(alert: &pb::Alert) -> Self {
        let owner = alert.core.as_ref().and_then(|core| core.owner.clone()).unwrap_or_default();
        Self::new(&owner, source(alert).map_or("", |source| &source.reference))
    }
}

pub fn source(alert: &pb::Alert) -> Option<&pb::Source> {
    alert.core.as_ref()?.source.as_ref()
}

/// Removes the digest from an alert's keywords and returns it. An internal section that is then empty goes too.
pub fn take_digest(alert: &mut pb::Alert) -> Option<u128> {
    let parse = |keyword: &String| u128::from_str_radix(keyword.strip_prefix(SYNC_KEYWORD_PREFIX)?, 16).ok();
    let internal = alert.internal.as_mut()?;
    let digest = internal.keywords.iter().find_map(parse);
    internal.keywords.retain(|keyword| parse(keyword).is_none());
    alert.internal.take_if(|internal| *internal == pb::InternalSection::default());
    digest
}

fn hash(bytes: &[u8]) -> u128 {
    u128::from_le_bytes(blake3::hash(bytes).as_bytes().as_chunks().0[0])
}

pub fn put_digest(alert: &mut pb::Alert, digest: u128) {
    alert.internal.get_or_insert_default().keywords.push(format!("{SYNC_KEYWORD_PREFIX}{digest:032x}"));
}

/// The position of an alert in the temporary file.
#[derive(Debug, Clone, Copy)]
pub struct Slot {
    offset: u64,
    bytes: usize,
}

impl Slot {
    pub fn read(self, file: &File) -> io::Result<pb::Alert> {
        let mut bytes = vec![0; self.bytes];
        file.read_exact_at(&mut bytes, self.offset)?;
        pb::Alert::decode(bytes.as_slice()).map_err(io::Error::other)
    }
}

pub struct Listed {
    pub reference: String,
    pub digest: u128,
    pub source_version: u64,
    pub slot: Slot,
    pub details: Details,
}

pub struct List {
    pub file: Arc<File>,
    file_bytes: u64,
    /// In the order of the files.
    pub entries: Vec<Listed>,
    pub by_key: HashMap<Key, usize>,
    /// Entries by the hash of a reference that they had before a merge. A list may have millions of these.
    by_former_reference: BTreeMap<u128, usize>,
    /// References of entries that cannot be read. They are still listed.
    pub unreadable: HashSet<String>,
    /// References that a delta removes.
    pub deleted: HashSet<String>,
    /// Documents that a delta adds to entries which it does not repeat.
    pub documents: BTreeMap<String, Vec<pb::IdentityDocument>>,
    /// `None` for the formats of `import`.
    pub format: Option<Format>,
    pub is_delta: bool,
    pub date: Option<prost_types::Timestamp>,
    /// Why an entry's absence proves nothing.
    pub partial: Option<String>,
    /// The user has chosen a part of the list.
    pub is_excerpt: bool,
    /// A stray quote may have swallowed entries.
    pub hides_rows: bool,
    /// The files lack entries of which nothing is known.
    pub is_truncated: bool,
}

pub fn temporary_file_failed(error: io::Error) -> Failure {
    Failure::failed(format!("failed to use a temporary file: {error}; check TMPDIR"))
}

impl List {
    pub fn read(
        files: &[PathBuf],
        encoding: Option<alert_formats::Encoding>,
        destination: &Destination,
        options: Options,
        layout: &Layout,
        report: &mut Report,
    ) -> Result<Self, Failure> {
        let list = Self {
            file: Arc::new(tempfile::tempfile().map_err(temporary_file_failed)?),
            file_bytes: 0,
            entries: Vec::new(),
            by_key: HashMap::new(),
            by_former_reference: BTreeMap::new(),
            unreadable: HashSet::new(),
            deleted: HashSet::new(),
            documents: BTreeMap::new(),
            format: None,
            is_delta: false,
            date: None,
            partial: None,
            is_excerpt: false,
            hides_rows: false,
            is_truncated: false,
        };
        let mut builder = Builder { list, destination, ignored: &options.ignored, report };
        let mut reader = Reader::new(destination.today).with_encoding(encoding);
        let mut has_import_format = false;
        for path in files {
            let failed = |error| match error {
                Error::Io(error) => Failure::failed(format!("{}: {error}", path.display())),
                error => refused(format_args!("{}: {error}", path.display())),
            };
            let entries_before = builder.report.entries;
            if let Some(input) = reader.read(input::open(path)?.0, |item| builder.item(item)).map_err(failed)? {
                has_import_format = true;
                builder.import(input, &options, layout).map_err(failed)?;
                if builder.report.entries == entries_before && files.len() > 1 {
                    builder.list.partial = Some(format!("{} is empty", path.display()));
                    builder.list.is_truncated = true;
                }
            }
        }
        let summary = reader.finish(|item| builder.item(item)).map_err(refused)?;
        let Builder { mut list, report, .. } = builder;
        if summary.format.is_some() && (has_import_format && list.partial.is_none() || !options.defaults.is_empty()) {
            return Err(Failure::usage(
                "a published list cannot be combined with --set or with files of other formats",
            ));
        }
        (list.format, list.is_delta) = (summary.format, summary.format == Some(Format::FollowTheMoneyDelta));
        list.date = summary.date;
        list.is_truncated |= summary.partial.is_some();
        list.partial = list.partial.or(summary.partial);
        if report.entries == 0 && list.format.is_none() {
            return Err(refused("the file has no entries; to end a source's alerts, use `cancel`"));
        }
        Ok(list)
    }

    /// Tells this list from any other.
    pub fn hash(&self) -> u64 {
        self.entries.iter().fold(0, |sum, entry| sum.wrapping_add(entry.digest as u64))
    }

    /// The entry that had this reference before a merge.
    pub fn formerly(&self, reference: &str) -> Option<&usize> {
        self.by_former_reference.get(&hash(reference.as_bytes()))
    }

    /// Writes an alert to the temporary file.
    pub fn store(&mut self, mut alert: pb::Alert) -> io::Result<Listed> {
        take_digest(&mut alert);
        alert.id.clear();
        let bytes = alert.encode_to_vec();
        self.file.write_all_at(&bytes, self.file_bytes)?;
        let slot = Slot { offset: self.file_bytes, bytes: bytes.len() };
        self.file_bytes += bytes.len() as u64;
        // These two change without a change of the entry.
        alert.lifecycle = None;
        let source = alert.core.get_or_insert_default().source.get_or_insert_default();
        source.received_at = None;
        let (reference, source_version) = (source.reference.clone(), source.source_version);
        let digest = hash(&alert.encode_to_vec());
        Ok(Listed { reference, digest, source_version, slot, details: Details::of(&alert) })
    }
}

struct Builder<'a> {
    list: List,
    destination: &'a Destination,
    /// Unknown fields that the user has declared to hold nothing to search.
    ignored: &'a [String],
    report: &'a mut Report,
}

impl Builder<'_> {
    fn item(&mut self, item: Item) -> Result<(), Error> {
        match item {
            Item::Entry(mut entry) => {
                entry.unknown.retain(|unknown| !self.is_ignored(unknown));
                entry.unknown.iter().for_each(|unknown| self.report.count_unknown(unknown));
                for flaw in &entry.flaws {
                    self.report.warn(flaw.flag, format_args!("{}: {}", entry.reference, flaw.message));
                }
                let alert = self.destination.alert(&entry);
                if let Some(unknown) = entry.unknown.iter().find(|it| it.kind == UnknownKind::Unsearched) {
                    // The field may name any kind of subject.
                    let mut missing = alert.clone();
                    missing.core.get_or_insert_default().subject_kind = 0;
                    self.report.missing.add(Some(missing));
                    self.report.reject(&entry.reference, &format!("the {unknown} is not searched; the rest is synced"));
                }
                let index = self.add(alert)?;
                self.list
                    .by_former_reference
                    .extend(entry.former_references.iter().map(|former| (hash(former.as_bytes()), index)));
            }
            Item::Unknown(unknown) if self.is_ignored(&unknown) => {}
            Item::Unknown(unknown) => {
                self.report.count_unknown(&unknown);
                if unknown.kind == UnknownKind::Unsearched {
                    self.reject(None, None, &format!("the {unknown} is outside the entries, and is not searched"));
                }
            }
            Item::Unreadable { reference, cause } => self.reject(reference, None, &cause),
            Item::Deleted(reference) => drop(self.list.deleted.insert(reference)),
            Item::Documents(holder, documents) => {
                self.list.documents.entry(holder).or_default().extend(documents.iter().map(Into::into));
            }
        }
        Ok(())
    }

    fn is_ignored(&self, unknown: &Unknown) -> bool {
        unknown.kind != UnknownKind::Measure && self.ignored.iter().any(|it| it.eq_ignore_ascii_case(&unknown.name))
    }

    fn reject(&mut self, reference: Option<String>, alert: Option<pb::Alert>, cause: &str) {
        self.report.entries += 1;
        self.report.missing.add(alert);
        self.report.reject(reference.as_deref().unwrap_or_default(), cause);
        match reference {
            Some(reference) => drop(self.list.unreadable.insert(reference)),
            None => self.list.partial = Some("an entry cannot be identified, so it may be any stored alert".to_owned()),
        }
    }

    /// Of entries with one key, the highest source version counts. Returns the index of the entry that counts.
    fn add(&mut self, alert: pb::Alert) -> io::Result<usize> {
        let key = Key::of(&alert);
        let listed = self.list.store(alert)?;
        let index = *self.list.by_key.entry(key).or_insert(self.list.entries.len());
        match self.list.entries.get_mut(index) {
            None => {
                self.report.entries += 1;
                self.list.entries.push(listed);
            }
            Some(earlier) if listed.source_version > earlier.source_version => *earlier = listed,
            Some(earlier) if listed.source_version < earlier.source_version || listed.digest == earlier.digest => {}
            Some(_) => {
                let alert = listed.slot.read(&self.list.file).ok();
                self.reject(Some(listed.reference), alert, "an earlier entry has the same reference");
            }
        }
        Ok(index)
    }

    fn import(&mut self, input: Input, given: &Options, layout: &Layout) -> Result<(), Error> {
        let mut options = given.clone();
        options.defaults.insert(0, (Column::Source, self.destination.source.clone()));
        match input {
            Input::Json(mut records) => records.try_for_each(|record| {
                let record = record?;
                let is_whole = || serde_json::from_str::<serde::de::IgnoredAny>(&record.text).is_ok();
                let is_whole = record.defect.is_none() && is_whole();
                let record = Record::from_json(record, &options);
                if record.is_json_alert() && !given.defaults.is_empty() {
                    return Err(Error::Invalid("--set cannot change an alert in JSON".to_owned()));
                }
                if !is_whole {
                    self.list.partial = Some(format!("{} is truncated or damaged", record.place));
                }
                self.record(record, &options)
            }),
            Input::Table(mut table) => {
                table.set_layout(layout.clone());
                for note in alerts::survey(&mut table, &options)? {
                    self.report.warn("note", format_args!("{note}"));
                }
                if table.ends_in_short_row(|header| Column::find(header).is_some())? {
                    return Err(Error::Invalid("the last row has too few cells: the file is truncated".to_owned()));
                }
                if let Some(doubt) = table.doubt(|header| Column::find(header).is_some())? {
                    self.list.hides_rows = true;
                    self.list.partial = Some(doubt);
                }
                if table.sheets().iter().any(|sheet| !given.selects(&sheet.name)) {
                    self.list.is_excerpt = true;
                    self.list.partial = Some("--sheet leaves out sheets, which may list other alerts".to_owned());
                }
                alerts::read_leniently(&mut table, &options, |place, row, dropped| {
                    let mut record = Record::from_row(place, row);
                    if let Some(alert) = record.alert.as_mut().filter(|_| dropped) {
                        self.destination.flag(alert, "unreadable-field");
                    }
                    self.record(record, &options)
                })
            }
        }
    }

    fn record(&mut self, mut record: Record, options: &Options) -> Result<(), Error> {
        let reference = record.source().map(|source| source.reference.clone()).filter(|it| !it.is_empty());
        let (Some(mut alert), Some(reference)) = (record.alert.take_if(|_| reference.is_some()), reference.clone())
        else {
            let errors: Vec<_> = record.faults.iter().filter(|fault| !fault.warning).map(present::fault).collect();
            let cause = if errors.is_empty() { "it has no source reference".to_owned() } else { errors.join("; ") };
            let mut alert = record.alert.take().or_else(|| record.salvage(options));
            // The part that could not be read may have any subject or object.
            alert.iter_mut().flat_map(|it| &mut it.core).for_each(|core| core.subject_kind = 0);
            if alert.is_none() {
                self.list.partial.get_or_insert_with(|| format!("{} may hold more than one entry", record.place));
            }
            self.reject(reference, alert, &format!("{}: {cause}", record.place));
            return Ok(());
        };
        for fault in &record.faults {
            self.report.warn(&fault.code, format_args!("{reference}: {}", present::fault(fault)));
        }
        let (core, name) = (alert.core.get_or_insert_default(), &self.destination.source);
        let system = std::mem::replace(&mut core.source.get_or_insert_default().system, name.clone());
        if !system.is_empty() && !system.eq_ignore_ascii_case(name) {
            self.report.warn("source", format_args!("{reference}: its source {system} is replaced by {name}"));
        }
        // The store replaces an authority's label by its value, and the key must be the same on both sides.
        if let Some(authority) = core.owner.as_mut().and_then(|owner| owner.authority.as_mut())
            && self.destination.code("authority", &authority.value).is_none()
        {
            let lists = self.destination.code_lists.lists.iter().filter(|list| list.name == "authority");
            let is_meant =
                |entry: &&pb::CodeEntry| entry.labels.iter().any(|it| fold(&it.text) == fold(&authority.value));
            if let Some(entry) = lists.flat_map(|list| &list.entries).find(is_meant) {
                authority.value.clone_from(&entry.value);
            }
        }
        Ok(self.add(alert).map(drop)?)
    }
}

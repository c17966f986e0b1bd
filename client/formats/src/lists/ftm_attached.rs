//! FollowTheMoney passports and sanctions, kept in an anonymous temporary file until their subject is read.

use std::{
    collections::BTreeMap,
    fs::File,
    io::{self, Read, Seek, SeekFrom, Write},
};

use serde_json::Value;

use super::{
    Entry,
    values::{text, texts},
};
use crate::field;

/// The documents, notes and flaws that other entities give a subject.
#[derive(Default)]
pub(super) struct Attached {
    pub found: Entry,
    pub is_sanctioned: bool,
}

pub(super) struct Attachments {
    file: File,
    /// The offset and length of each entity's JSON, by subject.
    positions: BTreeMap<String, Vec<(u64, usize)>>,
}

impl Attachments {
    pub fn new() -> io::Result<Self> {
        Ok(Self { file: tempfile::tempfile()?, positions: BTreeMap::new() })
    }

    pub fn add(&mut self, entity: &Value) -> io::Result<()> {
        let (offset, json) = (self.file.seek(SeekFrom::End(0))?, entity.to_string());
        let property = if text(&entity["schema"]) == "Sanction" { "entity" } else { "holder" };
        for subject in texts(&entity["properties"][property]) {
            self.positions.entry(subject).or_default().push((offset, json.len()));
        }
        self.file.write_all(json.as_bytes())
    }

    /// A subject that has not been taken.
    pub fn any_subject(&self) -> Option<String> {
        self.positions.keys().next().cloned()
    }

    pub fn take(&mut self, subject: &str) -> io::Result<Attached> {
        let mut attached = Attached::default();
        for (offset, length) in self.positions.remove(subject).unwrap_or_default() {
            let mut json = vec![0; length];
            self.file.seek(SeekFrom::Start(offset))?;
            self.file.read_exact(&mut json)?;
            attached.add(&serde_json::from_slice(&json)?);
        }
        Ok(attached)
    }
}

impl Attached {
    pub fn add(&mut self, entity: &Value) {
        let all = |name: &str| texts(&entity["properties"][name]);
        let schema = text(&entity["schema"]);
        if schema == "Sanction" {
            let facts = ["authority", "program", "authorityId", "provisions", "reason"].into_iter().flat_map(all);
            self.found.note("Listing", &facts.collect::<Vec<_>>().join("; "));
            self.is_sanctioned = true;
        } else if let Some(kind) = field::document_kind(&schema) {
            let [given, surname] = ["givenName", "surname"].map(|name| all(name).collect::<Vec<_>>().join(" "));
            self.found.name(super::NameKind::Alias, &given, &surname);
            let country = all("country").next().unwrap_or_default().to_uppercase();
            all("number")
                .chain(all("passportNumber"))
                .chain(all("personalNumber"))
                .for_each(|it| self.found.document(Some(kind), &it, &country));
        }
    }
}

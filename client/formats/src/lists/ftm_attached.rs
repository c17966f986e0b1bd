//! FollowTheMoney passports and sanctions, kept in an anonymous temporary file until their subject is read.

use std::{
    collections::BTreeMap,
    fs::File,
    io::{self, Read, Seek, SeekFrom, Write},
};

use alert_base::time::CivilDate;
use serde_json::Value;

use super::{
    Entry,
    element::Element,
    ftm_schema::{ATTACHED, ENVELOPE, is_unsearchable},
    values::{items, text},
};
use crate::field;

/// The names, documents and notes that other entities give a subject.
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
        for subject in items(&entity["properties"][property]).iter().map(text).filter(|id| !id.is_empty()) {
            self.positions.entry(subject).or_default().push((offset, json.len()));
        }
        self.file.write_all(json.as_bytes())
    }

    /// A subject that has not been taken.
    pub fn any_subject(&self) -> Option<String> {
        self.positions.keys().next().cloned()
    }

    pub fn take(&mut self, subject: &str, today: CivilDate) -> io::Result<Attached> {
        let mut attached = Attached::default();
        for (offset, length) in self.positions.remove(subject).unwrap_or_default() {
            let mut json = vec![0; length];
            self.file.seek(SeekFrom::Start(offset))?;
            self.file.read_exact(&mut json)?;
            attached.add(&Element::from_json("", &serde_json::from_slice(&json)?), today);
        }
        Ok(attached)
    }
}

impl Attached {
    pub fn add(&mut self, entity: &Element, today: CivilDate) {
        let all = |name: &str| entity.texts(&format!("properties/{name}"));
        let (schema, found) = (entity.first("schema"), &mut self.found);
        if schema == "Sanction" {
            let facts = ["authority", "program", "authorityId", "provisions", "reason"].into_iter().flat_map(all);
            found.note("Listing", &facts.collect::<Vec<_>>().join("; "));
            self.is_sanctioned = true;
        } else if let Some(kind) = field::document_kind(schema) {
            let [given, surname] = ["givenName", "surname"].map(|name| all(name).collect::<Vec<_>>().join(" "));
            found.name(super::NameKind::Alias, &given, &surname);
            all("birthDate").for_each(|date| found.born(date, today));
            let country = all("country").next().unwrap_or_default().to_uppercase();
            let numbers = ["number", "passportNumber", "personalNumber"].into_iter().flat_map(all);
            numbers.for_each(|number| found.document(Some(kind), number, &country));
            all("summary description").for_each(|text| found.remark(text));
        } else if is_unsearchable(schema) || all("holder").next().is_none() {
            return;
        }
        entity.skip(ENVELOPE);
        ATTACHED.iter().for_each(|names| entity.skip_nested(&format!("properties/{names}")));
        found.account_for(entity);
    }

    pub fn add_to(self, entry: &mut Entry) {
        let Entry { names, birth_dates, documents, numbers, notes, flaws, unknown, .. } = self.found;
        names.into_iter().for_each(|name| entry.push(|entry| &mut entry.names, name));
        birth_dates.into_iter().for_each(|date| entry.push(|entry| &mut entry.birth_dates, date));
        documents.into_iter().for_each(|document| entry.push(|entry| &mut entry.documents, document));
        numbers.iter().for_each(|number| entry.other_number(number));
        notes.into_iter().for_each(|note| entry.push(|entry| &mut entry.notes, note));
        flaws.into_iter().for_each(|flaw| entry.flaw(flaw.flag, flaw.message));
        unknown.into_iter().for_each(|unknown| entry.push(|entry| &mut entry.unknown, unknown));
    }
}

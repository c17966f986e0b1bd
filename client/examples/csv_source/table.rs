//! The CSV file, and exact matching against it. An adapter for a real system replaces this module.

use std::{collections::BTreeSet, path::Path};

use alert_base::spelling::{fold, words};
use alert_client::pb::{self, Leg, object::Detail};
use anyhow::{Context, ensure};
use serde::Deserialize;

/// One alert. It is about a person if it has a name, else about a vehicle if it has a VIN or plate, else about a
/// document.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Row {
    reference: String,
    category: String,
    action: String,
    country: String,
    contact: String,
    phone: String,
    forenames: String,
    surname: String,
    born: String,
    document: String,
    vin: String,
    plate: String,
    #[serde(skip)]
    birth_date: Option<pb::PartialDate>,
}

pub struct Table(Vec<Row>);

impl Table {
    /// Reads the whole file. One invalid row refuses it, because a skipped row would be a missed hit.
    pub fn read(path: &Path) -> anyhow::Result<Self> {
        let mut reader = csv::ReaderBuilder::new().trim(csv::Trim::All).from_path(path)?;
        let (mut rows, mut references) = (Vec::new(), BTreeSet::new());
        for (number, row) in (1..).zip(reader.deserialize()) {
            let row = Row::checked(row?).with_context(|| format!("row {number}"))?;
            ensure!(references.insert(row.reference.clone()), "row {number}: an earlier row has the same reference");
            rows.push(row);
        }
        Ok(Self(rows))
    }

    pub fn search(&self, query: &pb::Query, max_candidates: u32) -> pb::SourceAnswer {
        let mut candidates: Vec<_> = self.0.iter().filter_map(|row| row.candidate(query)).collect();
        let limit = |limit: &str, value: u32| pb::Truncation {
            limit: limit.into(),
            limit_value: value.into(),
            ..Default::default()
        };
        // The contract: say COMPLETE only if all of the query was searched, and every match is returned.
        let truncation = if max_candidates > 0 && candidates.len() > max_candidates as usize {
            candidates.truncate(max_candidates as usize);
            Some(limit("candidates", max_candidates))
        } else {
            (!is_understood(query)).then(|| limit("query", 0))
        };
        let status = if truncation.is_some() { pb::SourceStatus::Truncated } else { pb::SourceStatus::Complete };
        pb::SourceAnswer { source: "csv".into(), status: status as i32, truncation, candidates, ..Default::default() }
    }

    pub fn get(&self, id: &str) -> Option<pb::AlertRecord> {
        let row = self.0.iter().find(|row| row.reference == id)?;
        let state = pb::AlertState::Active as i32;
        let info = pb::RecordInfo { id: id.into(), version: 1, state, ..Default::default() };
        Some(pb::AlertRecord { info: Some(info), alert: Some(row.alert()), ..Default::default() })
    }
}

/// False if the query has input that this table cannot be searched by.
fn is_understood(query: &pb::Query) -> bool {
    query.mrz.is_empty()
        && query.object.is_none()
        && query.person.as_ref().is_none_or(|person| person.national_number.is_empty() && !person.names_may_be_cut)
        && query.vehicle.as_ref().is_none_or(|vehicle| vehicle.engine_number.is_empty())
}

impl Row {
    fn checked(mut self) -> anyhow::Result<Self> {
        let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-_./".contains(&byte);
        let is_id = (1..=64).contains(&self.reference.len()) && self.reference.bytes().all(is_plain);
        ensure!(is_id, "the reference must be 1 to 64 letters, digits or - _ . /");
        ensure!(!self.category.is_empty() && !self.action.is_empty(), "the category and the action are required");
        let keys = [&self.name(), &self.document, &self.vin, &self.plate];
        ensure!(keys.iter().any(|key| !fold(key).is_empty()), "a name, document, VIN or plate is required");
        if !self.born.is_empty() {
            self.birth_date = Some(self.born.parse()?);
        }
        Ok(self)
    }

    fn name(&self) -> String {
        format!("{} {}", self.forenames, self.surname).trim().to_owned()
    }

    /// The kind and value of the number that the query asks for, if this row has it.
    fn matching_number(&self, query: &pb::Query) -> Option<(&'static str, &str)> {
        let (document, vehicle) =
            (query.document.clone().unwrap_or_default(), query.vehicle.clone().unwrap_or_default());
        let numbers = [
            (Leg::Document, "document", &self.document, document.number),
            (Leg::Vehicle, "vin", &self.vin, vehicle.vin),
            (Leg::Vehicle, "plate", &self.plate, vehicle.plate.unwrap_or_default().number),
        ];
        numbers.into_iter().find_map(|(leg, kind, held, asked)| {
            let is_match = |asked: &str| {
                let (held, asked) = (fold(held), fold(asked));
                !asked.is_empty() && (held == asked || kind == "vin" && asked.len() == 8 && held.ends_with(&asked))
            };
            (runs(query, leg) && (is_match(&asked) || is_match(&query.any_number))).then_some((kind, held.as_str()))
        })
    }

    /// Every word of the shorter name is in the other, and no known parts of the dates of birth differ.
    fn is_person(&self, person: &pb::PersonQuery) -> bool {
        let [asked, held] = [person.names.join(" "), self.name()].map(|name| BTreeSet::from_iter(words(&name)));
        let [born, recorded] = [person.birth_date, self.birth_date].map(Option::unwrap_or_default);
        let parts = [(born.year, recorded.year), (born.month, recorded.month), (born.day, recorded.day)];
        !asked.is_empty()
            && !held.is_empty()
            && (asked.is_subset(&held) || held.is_subset(&asked))
            && parts.into_iter().all(|(a, b)| a.is_none() || b.is_none() || a == b)
    }

    fn candidate(&self, query: &pb::Query) -> Option<pb::Candidate> {
        let (number_kind, title) = match self.matching_number(query) {
            Some((kind, number)) => (kind, number.to_owned()),
            None => {
                query.person.as_ref().filter(|person| runs(query, Leg::Person) && self.is_person(person))?;
                ("", self.name())
            }
        };
        let alert = self.alert();
        let core = alert.core.unwrap_or_default();
        Some(pb::Candidate {
            alert_id: self.reference.clone(),
            version: 1,
            score: 10_000,
            explanation: Some(pb::Explanation { number_kind: number_kind.into(), ..Default::default() }),
            category: core.category,
            action: alert.action.and_then(|section| section.action),
            owner: core.owner,
            subject_kind: core.subject_kind,
            object_class: alert.objects.and_then(|section| section.objects.first()?.class.clone()),
            title,
            source: core.source,
            name: self.name(),
            birth_dates: self.birth_date.map(Into::into).into_iter().collect(),
            ..Default::default()
        })
    }

    fn alert(&self) -> pb::Alert {
        let contact = pb::Contact { name: self.contact.clone(), phone: self.phone.clone(), ..Default::default() };
        let owner = pb::Owner { party: Some(pb::Party::new(&self.country)), authority: None, contact: Some(contact) };
        let core = pb::Core {
            owner: Some(owner),
            source: Some(pb::Source::new("csv", &self.reference)),
            category: Some(pb::Code::new("category", &self.category)),
            ..Default::default()
        };
        let object = |class: &str, detail| pb::Object {
            class: Some(pb::Code::new("object-class", class)),
            detail: Some(detail),
            ..Default::default()
        };
        let document = pb::IdentityDocument { number: self.document.clone(), ..Default::default() };
        let document = (!self.document.is_empty()).then_some(document);
        let plate = (!self.plate.is_empty()).then(|| pb::NumberPlate { number: self.plate.clone(), country: None });
        let vehicle = pb::Vehicle { vin: self.vin.clone(), plate, ..Default::default() };
        let vehicle = (vehicle != pb::Vehicle::default()).then(|| object("vehicle", Detail::Vehicle(vehicle)));
        let mut objects = Vec::from_iter(vehicle);
        let alert = if self.name().is_empty() {
            objects.extend(document.map(|document| object("document-issued", Detail::Document(document))));
            pb::Alert::object(core, pb::Object::default(), &self.action)
        } else {
            let mut identity = pb::Identity::new("confirmed", pb::NameForm::full(self.name()));
            identity.birth_dates.extend(self.birth_date.map(pb::BirthDate::from));
            identity.documents.extend(document);
            pb::Alert::person(core, identity, &self.action)
        };
        pb::Alert { objects: (!objects.is_empty()).then_some(pb::ObjectSection { objects }), ..alert }
    }
}

fn runs(query: &pb::Query, leg: Leg) -> bool {
    query.legs.is_empty() || query.legs.contains(&(leg as i32))
}

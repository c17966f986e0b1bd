//! FollowTheMoney entities and deltas. Passports and sanctions are entities of their own, in any order, so the file is
//! copied to an anonymous temporary file and read twice.

use std::{
    fs::File,
    io::{self, Read, Seek},
};

use alert_base::time::CivilDate;
use prost_types::Timestamp;
use serde_json::Value;

use super::{
    Entry, Format, Item, Listing, NameKind, Subject, Visit,
    ftm_attached::{Attached, Attachments},
    values::{parse, text, texts, too_large, unreadable},
};
use crate::{Error, decode::Stream, field, json::Records, limits::LIST_BYTES_MAX};

fn records(copy: &mut File) -> Result<Records, Error> {
    copy.rewind()?;
    Ok(Records::new(Box::new(copy.try_clone()?)))
}

/// The entity of a line, which a delta wraps.
fn entity(line: &Value) -> &Value {
    if line.get("op").is_some() { &line["entity"] } else { line }
}

/// Also returns the latest time at which the publisher saw an entity.
pub(super) fn read(file: Stream, today: CivilDate, visit: Visit) -> Result<(Format, Option<Timestamp>), Error> {
    let mut copy = tempfile::tempfile()?;
    if io::copy(&mut file.take(LIST_BYTES_MAX + 1), &mut copy)? > LIST_BYTES_MAX {
        return Err(too_large());
    }
    let mut attached = Attachments::new()?;
    for record in records(&mut copy)? {
        let record = record?;
        if (record.text.contains("\"holder\"") || record.text.contains("\"Sanction\""))
            && let Ok(line) = parse(&record)
            && line["op"] != "DEL"
        {
            attached.add(entity(&line))?;
        }
    }
    let (mut format, mut last_seen) = (Format::FollowTheMoney, String::new());
    for record in records(&mut copy)? {
        let record = record?;
        let line = match parse(&record) {
            Ok(line) => line,
            Err(cause) => {
                visit(unreadable(cause))?;
                continue;
            }
        };
        let (is_delta, entity) = (line.get("op").is_some(), entity(&line));
        if is_delta {
            format = Format::FollowTheMoneyDelta;
        }
        last_seen = last_seen.max(text(&entity["last_seen"]));
        let (id, schema) = (field::line(&text(&entity["id"])), text(&entity["schema"]));
        match subject(&schema).filter(|_| entity["target"] != false) {
            _ if line["op"] == "DEL" => visit(Item::Deleted(id))?,
            Some(subject) => visit(entry(entity, subject, attached.take(&id)?, today).finish(&record.place))?,
            None if is_delta && subject(&schema).is_some() => visit(Item::Deleted(id))?,
            None if schema.is_empty() || entity["target"] == true && !is_unsearchable(&schema) => {
                let cause = format!("{}: the entity's schema is missing or unknown", record.place);
                visit(Item::Unreadable { reference: Some(id).filter(|id| !id.is_empty()), cause })?;
            }
            None => {}
        }
    }
    if format == Format::FollowTheMoneyDelta {
        while let Some(holder) = attached.any_subject() {
            let documents = attached.take(&holder)?.found.documents;
            if !documents.is_empty() {
                visit(Item::Documents(holder, documents))?;
            }
        }
    }
    Ok((format, field::time(&last_seen)))
}

fn subject(schema: &str) -> Option<Subject> {
    Some(match schema {
        "Person" => Subject::Person,
        "Organization" | "Company" | "LegalEntity" | "PublicBody" => Subject::Organisation,
        "Vessel" => Subject::Ship,
        "Airplane" => Subject::Aircraft,
        "Vehicle" => Subject::Vehicle,
        _ => return None,
    })
}

/// Targets that are no person, organisation or means of transport.
fn is_unsearchable(schema: &str) -> bool {
    matches!(schema, "CryptoWallet" | "Security" | "Address" | "BankAccount" | "Position" | "RealEstate" | "Asset")
}

fn entry(entity: &Value, subject: Subject, attached: Attached, today: CivilDate) -> Entry {
    let all = |name: &str| texts(&entity["properties"][name]);
    let has_topic = |topic: &str| all("topics").any(|given| given == topic);
    // Another state's travel ban has no effect here, so this format never means "refuse entry".
    let listing = match () {
        () if has_topic("wanted") => Listing::Wanted,
        () if has_topic("sanction") || attached.is_sanctioned && all("topics").next().is_none() => Listing::Sanctions,
        () => Listing::Other,
    };
    let mut entry = Entry::new(&text(&entity["id"]), subject, listing);
    entry.former_references = texts(&entity["referents"]).collect();
    all("name").for_each(|name| entry.name(NameKind::Primary, "", &name));
    if entry.names.is_empty() {
        let given: Vec<_> =
            ["firstName", "middleName", "fatherName"].iter().filter_map(|name| all(name).next()).collect();
        entry.name(NameKind::Primary, &given.join(" "), &all("lastName").next().unwrap_or_default());
    }
    for (property, kind) in
        [("alias", NameKind::Alias), ("previousName", NameKind::Former), ("weakAlias", NameKind::WeakAlias)]
    {
        all(property).for_each(|name| entry.name(kind, "", &name));
    }
    all("birthDate").for_each(|date| entry.born(&date, today));
    entry.gender = all("gender").find_map(|gender| field::gender(&gender));
    // In this format "na" is Namibia.
    ["nationality", "citizenship", "flag"]
        .into_iter()
        .flat_map(all)
        .for_each(|it| entry.nationality(&it.to_uppercase()));
    all("birthPlace").for_each(|place| entry.birth_place(&[&place]));
    attached.found.documents.into_iter().for_each(|document| entry.push(|entry| &mut entry.documents, document));
    all("passportNumber").for_each(|number| entry.document(Some("passport"), &number, ""));
    all("idNumber").for_each(|number| entry.document(Some("identity-card"), &number, ""));
    all(if subject == Subject::Ship { "imoNumber" } else { "registrationNumber" }).for_each(|it| entry.number(&it));
    if subject == Subject::Aircraft {
        all("serialNumber").for_each(|number| entry.number(&number));
    }
    all("notes").for_each(|text| entry.remark(&text));
    entry.note("Topics", &all("topics").collect::<Vec<_>>().join(", "));
    attached.found.notes.into_iter().for_each(|note| entry.push(|entry| &mut entry.notes, note));
    attached.found.flaws.into_iter().for_each(|flaw| entry.flaw(flaw.flag, flaw.message));
    entry
}

//! FollowTheMoney entities and deltas. Passports and sanctions are entities of their own, in any order, so the file is
//! copied to an anonymous temporary file and read twice.

use std::{
    collections::HashSet,
    fs::File,
    io::{self, Read, Seek},
};

use alert_base::{spelling::words, time::CivilDate};
use prost_types::Timestamp;
use serde_json::Value;

use super::{
    Entry, Format, Item, Listing, Name, NameKind, Subject, Visit,
    element::{Element, is_among},
    ftm_attached::{Attached, Attachments},
    ftm_schema::{ENVELOPE, SHARED_CODES, SUBJECT, TOPICS, is_unsearchable},
    values::{parse, text, too_large, unreadable},
};
use crate::{
    Error,
    decode::Stream,
    field,
    json::Records,
    limits::{ALERT_NAMES_MAX, LIST_BYTES_MAX},
};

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
            Some(subject) => {
                let line = Element::from_json("", &line);
                let entity = if is_delta { line.all("entity")[0] } else { &line };
                let mut entry = entry(entity, subject, attached.take(&id, today)?, today);
                line.skip("op");
                entry.account_for(&line);
                visit(entry.finish(&record.place))?;
            }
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
            let Entry { documents, unknown, .. } = attached.take(&holder, today)?.found;
            unknown.into_iter().map(Item::Unknown).try_for_each(&mut *visit)?;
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

/// True for an identifier that has no field of its own in an alert.
fn is_other_number(property: &str, subject: Subject) -> bool {
    match property {
        "passportNumber" | "idNumber" => false,
        "imoNumber" => subject != Subject::Ship,
        "registrationNumber" => subject == Subject::Ship,
        "serialNumber" => subject != Subject::Aircraft,
        _ if is_among(property, SHARED_CODES) => false,
        "callSign" | "mmsi" | "swiftBic" | "vin" | "uniqueEntityId" | "ibcRuc" => true,
        _ => property.ends_with("Number") || property.ends_with("Code"),
    }
}

/// Adds a name for each part that no whole name has.
fn add_name_parts(properties: &Element, entry: &mut Entry) {
    let all = |name: &str| properties.texts(name).map(str::to_owned).take(ALERT_NAMES_MAX + 1).collect::<Vec<_>>();
    let known: HashSet<_> = entry.names.iter().flat_map(|name| words(&name.text())).collect();
    let is_new = |part: &str| words(part).iter().any(|word| !known.contains(word));
    let primary = entry.names.first().map(Name::text).unwrap_or_default();
    let (given, last) = primary.rsplit_once(' ').unwrap_or((&primary, &primary));
    let or = |parts: Vec<String>, other: &str| if parts.is_empty() { vec![other.to_owned()] } else { parts };
    let (firsts, lasts) = (or(all("firstName"), given), or(all("lastName"), last));
    for (first, last) in firsts.iter().flat_map(|first| lasts.iter().map(move |last| (first, last))) {
        if is_new(first) || is_new(last) {
            entry.name(NameKind::Variation, first, last);
        }
    }
    for middle in
        ["secondName", "middleName", "fatherName", "motherName"].into_iter().flat_map(all).filter(|it| is_new(it))
    {
        entry.name(NameKind::Variation, &format!("{} {middle}", firsts[0]), &lasts[0]);
    }
}

/// The caption usually repeats a name. An entity without a name has a number or its schema there.
fn add_caption(entity: &Element, entry: &mut Entry) {
    let caption = entity.first("caption");
    let known: HashSet<_> = entry.names.iter().flat_map(|name| words(&name.text())).collect();
    let is_name = !caption.contains(char::is_numeric) && !is_among(caption, entity.first("schema"));
    if is_name && words(caption).iter().any(|word| !known.contains(word)) {
        entry.name(NameKind::Variation, "", caption);
    }
}

fn entry(entity: &Element, subject: Subject, mut attached: Attached, today: CivilDate) -> Entry {
    let none = Element::default();
    let properties = entity.all("properties").first().copied().unwrap_or(&none);
    for nested in properties.children.iter().filter(|child| !child.all("schema").is_empty()) {
        attached.add(nested, today);
        nested.read_all();
    }
    let all = |name: &str| properties.texts(name);
    let has_topic = |topic: &str| all("topics").any(|given| given == topic);
    // Another state's travel ban has no effect here, so this format never means "refuse entry".
    let listing = match () {
        () if has_topic("wanted") => Listing::Wanted,
        () if has_topic("sanction") || attached.is_sanctioned && all("topics").next().is_none() => Listing::Sanctions,
        () => Listing::Other,
    };
    let mut entry = Entry::new(entity.first("id"), subject, listing);
    entry.former_references = entity.texts("referents").map(str::to_owned).collect();
    all("name").for_each(|name| entry.name(NameKind::Primary, "", name));
    if entry.names.is_empty() {
        let given: Vec<_> =
            ["firstName", "middleName", "fatherName"].iter().filter_map(|name| all(name).next()).collect();
        entry.name(NameKind::Primary, &given.join(" "), all("lastName").next().unwrap_or_default());
    }
    for (property, kind) in [
        ("alias", NameKind::Alias),
        ("previousName", NameKind::Former),
        ("pastNames", NameKind::Former),
        ("weakAlias", NameKind::WeakAlias),
        ("abbreviation", NameKind::WeakAlias),
    ] {
        all(property).for_each(|name| entry.name(kind, "", name));
    }
    add_name_parts(properties, &mut entry);
    add_caption(entity, &mut entry);
    all("birthDate").for_each(|date| entry.born(date, today));
    entry.gender = all("gender").find_map(field::gender);
    // In this format "na" is Namibia.
    ["nationality", "citizenship", "flag"]
        .into_iter()
        .flat_map(all)
        .for_each(|it| entry.nationality(&it.to_uppercase()));
    all("birthPlace").for_each(|place| entry.birth_place(&[place]));
    entry.note("Topics", &all("topics").collect::<Vec<_>>().join(", "));
    all("topics").filter(|topic| !is_among(topic, TOPICS)).for_each(|topic| entry.unknown_measure(topic));
    attached.add_to(&mut entry);
    all("passportNumber").for_each(|number| entry.document(Some("passport"), number, ""));
    all("idNumber").for_each(|number| entry.document(Some("identity-card"), number, ""));
    all(if subject == Subject::Ship { "imoNumber" } else { "registrationNumber" }).for_each(|it| entry.number(it));
    if subject == Subject::Aircraft {
        all("serialNumber").for_each(|number| entry.number(number));
    }
    let others = properties.children.iter().filter(|property| is_other_number(&property.name, subject));
    others.for_each(|number| entry.other_number(number.read()));
    all("notes summary description").for_each(|text| entry.remark(text));
    entity.skip(ENVELOPE);
    SUBJECT.iter().for_each(|names| properties.skip(names));
    entry
}

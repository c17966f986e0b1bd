//! The UK Sanctions List. XML has one element per entry. CSV has one row per combination of an entry's values.
//! The columns have the names of the elements, so one function reads both.

use std::collections::HashMap;

use alert_base::time::CivilDate;
use prost_types::Timestamp;

use super::{Entry, Item, Listing, NameKind, Subject, Visit, element::Element, uk_measures, xml::Document};
use crate::{
    Error,
    error::quoted,
    field,
    table::{Row, Table},
};

/// The header is within so many rows of the top.
const TITLE_ROWS_MAX: usize = 10;
/// Without one of these columns, a table would lose names, dates, numbers or travel bans.
const REQUIRED_COLUMNS: [&str; 14] = [
    "Unique ID",
    "Name 6",
    "Name 1",
    "Designation Type",
    "Sanctions Imposed",
    "Name 2",
    "Name 3",
    "Name 4",
    "Name 5",
    "Name non-latin script",
    "D.O.B",
    "Passport number",
    "National Identifier number",
    "IMO number",
];

/// The elements of a designation whose children are columns in CSV.
const GROUPS: [&str; 7] = [
    "Names NonLatinNames Addresses/Name NonLatinName Address",
    "Titles PhoneNumbers EmailAddresses Websites CryptoWalletAddresses",
    "IndividualDetails/Individual/DOBs Genders Nationalities Positions",
    "IndividualDetails/Individual/PassportDetails NationalIdentifierDetails/Passport NationalIdentifier",
    "IndividualDetails/Individual/BirthDetails/Location",
    "EntityDetails/Entity/BusinessRegistrationNumbers TypeOfEntities ParentCompanies Subsidiaries",
    "ShipDetails/Ship/IMONumbers HullIdentificationNumbers CurrentBelievedFlagOfShips PreviousFlags \
     CurrentOwnerOperators PreviousOwnerOperators TypeOfShipDetails TonnageOfShipDetails LengthOfShipDetails \
     YearsBuilt",
];
/// Descriptions, contact details and the list's own keys.
const DESCRIPTIVE: &str = "LastUpdated OFSIGroupID DesignationSource Title Position NonLatinScriptType \
    NonLatinScriptLanguage AddressLine1 AddressLine2 AddressLine3 AddressLine4 AddressLine5 AddressLine6 \
    AddressPostalCode AddressCountry PhoneNumber Website EmailAddress CryptoWalletAddress TypeOfEntity PreviousFlag(s) \
    PreviousFlag TypeOfShip TonnageOfShip LengthOfShip YearBuilt Gender";
/// These name other parties, which the entry does not list.
const OTHER_PARTIES: &str = "ParentCompany Subsidiary Subsidiaries CurrentOwnerOperator CurrentOwnerOperator(s) \
    PreviousOwnerOperator PreviousOwnerOperator(s)";

fn start(record: &Element) -> Entry {
    let kind = record.first("IndividualEntityShip DesignationType");
    let mut entry = Entry::new(record.first("UniqueID"), Subject::Person, Listing::Sanctions);
    match field::line(kind).to_lowercase().as_str() {
        "individual" => {}
        "entity" => entry.subject = Subject::Organisation,
        "ship" => entry.subject = Subject::Ship,
        _ => entry.flaw("unreadable-field", format!("unknown type {}; read as a person", quoted(kind))),
    }
    entry
}

/// Adds a designation or a row to its entry.
fn add_record(entry: &mut Entry, record: &Element, today: CivilDate) {
    for group in GROUPS.iter().flat_map(|path| record.all(path)).chain([record]) {
        add_name(entry, group);
        add_details(entry, group, today);
    }
    uk_measures::read(entry, record);
    entry.regime = entry.short(record.first("RegimeName"));
    entry.listed = field::date(record.first("DateDesignated"));
    record.texts("OtherInformation").for_each(|text| entry.remark(text));
    for (label, path) in [
        ("UN reference", "UNReferenceNumber"),
        ("Other information", "OtherInformation"),
        ("Statement of reasons", "UKStatementOfReasons"),
    ] {
        record.texts(path).for_each(|text| entry.note(label, text));
    }
    entry.account_for(record);
}

fn add_name(entry: &mut Entry, group: &Element) {
    let [kind, strength] = ["NameType", "AliasStrength"].map(|name| group.first(name).to_lowercase());
    let kind = match () {
        () if kind.contains("variation") => NameKind::Variation,
        () if kind.contains("primary") => NameKind::Primary,
        () if strength.contains("low") => NameKind::WeakAlias,
        () => NameKind::Alias,
    };
    let given = ["Name1", "Name2", "Name3", "Name4", "Name5"].map(|part| group.first(part));
    entry.name(kind, &given.join(" "), group.first("Name6"));
    group.texts("NameNonLatinScript").for_each(|text| entry.name(NameKind::OriginalScript, "", text));
}

fn add_details(entry: &mut Entry, group: &Element, today: CivilDate) {
    group.texts("DOB").for_each(|text| entry.born(text, today));
    entry.gender = entry.gender.or(field::gender(group.first("Gender")));
    group.texts("Nationality Nationality(ies) CurrentBelievedFlagOfShip").for_each(|text| entry.nationality(text));
    entry.birth_place(&[group.first("TownOfBirth"), group.first("CountryOfBirth")]);
    group.texts("PassportNumber").for_each(|text| entry.document(Some("passport"), text, ""));
    group.texts("NationalIdentifierNumber").for_each(|text| entry.document(Some("identity-card"), text, ""));
    group.texts("IMONumber BusinessRegistrationNumber BusinessRegistrationNumber(s)").for_each(|it| entry.number(it));
    group.texts("HullIdentificationNumber HullIdentificationNumber(HIN)").for_each(|text| entry.other_number(text));
    group.texts("PassportAdditionalInformation").for_each(|text| entry.remark(&format!("passport; {text}")));
    group.texts("NationalIdentifierAdditionalInformation").for_each(|text| entry.remark(text));
    group.skip(DESCRIPTIVE);
    group.skip(OTHER_PARTIES);
}

/// Orders the names, so that XML and CSV give the same entry.
fn finish(mut entry: Entry, place: impl std::fmt::Display) -> Item {
    entry.names.sort_by_key(|name| (name.kind != NameKind::Primary, name.kind == NameKind::OriginalScript));
    entry.documents.sort_by_key(|document| document.kind != Some("passport"));
    entry.finish(place)
}

/// Returns the list's date.
pub(super) fn read_xml(xml: &mut Document, today: CivilDate, visit: Visit) -> Result<Option<Timestamp>, Error> {
    let (mut date, mut count) = (None, 0);
    while let Some(element) = xml.next(&["DateGenerated", "Designation"], visit)? {
        if element.name == "DateGenerated" {
            date = element.text.split_whitespace().next().and_then(field::time);
        } else {
            count += 1;
            let mut entry = start(&element);
            add_record(&mut entry, &element, today);
            visit(finish(entry, format_args!("designation {count}")))?;
        }
    }
    Ok(date)
}

/// A header without case, spaces and punctuation.
fn key(header: &str) -> String {
    header.chars().filter(char::is_ascii_alphanumeric).map(|next| next.to_ascii_lowercase()).collect()
}

pub(super) fn is_column(header: &str) -> bool {
    REQUIRED_COLUMNS.iter().any(|name| name.eq_ignore_ascii_case(header))
}

fn is_header(row: &Row) -> bool {
    let has = |name: &str| row.cells.iter().any(|cell| cell.text.len() < 2 * name.len() && key(&cell.text) == name);
    has("uniqueid") && has("name6")
}

pub(super) fn is_list(table: &mut Table) -> bool {
    table.first_rows(TITLE_ROWS_MAX, is_column).iter().any(is_header)
}

fn check_header(header: &Row) -> Result<(), Error> {
    let keys: Vec<_> = header.cells.iter().map(|cell| key(&cell.text)).collect();
    match REQUIRED_COLUMNS.iter().find(|name| !keys.contains(&key(name))) {
        Some(name) => Err(Error::Invalid(format!("{}: the column '{name}' is missing", header.place))),
        None => Ok(()),
    }
}

/// Each cell is a field with the name of its column.
fn record(header: &Row, row: &Row) -> Element {
    let mut record = Element::default();
    for cell in &row.cells {
        record.children.push(match header.cells.binary_search_by_key(&cell.column, |title| title.column) {
            Ok(at) => Element::new(&header.cells[at].text, &cell.text),
            Err(_) => Element::new(&format!("column {}", cell.column + 1), &cell.text),
        });
    }
    record
}

/// Passes each row below the header to `visit`. Returns the report date above the header.
fn rows(
    table: &mut Table,
    mut visit: impl FnMut(&Element, &Row) -> Result<(), Error>,
) -> Result<Option<Timestamp>, Error> {
    let (mut header, mut date) = (None::<Row>, None);
    table.read(is_column, |row| {
        if is_header(&row) {
            check_header(&row)?;
            header = Some(row);
        } else if let Some(header) = &header {
            if row.width < header.width {
                let message = format!("{}: the row has too few cells; the file is truncated or damaged", row.place);
                return Err(Error::Invalid(message));
            }
            visit(&record(header, &row), &row)?;
        } else if let Some((_, text)) = row.text(0).split_once("Date:") {
            date = field::time(text);
        }
        Ok(())
    })?;
    Ok(date)
}

/// Reads the table twice. The first pass counts the rows of each entry, so that the second holds only the entries whose
/// rows have not ended.
pub(super) fn read_table(table: &mut Table, today: CivilDate, visit: Visit) -> Result<Option<Timestamp>, Error> {
    let mut rows_left: HashMap<String, usize> = HashMap::new();
    rows(table, |record, _| {
        *rows_left.entry(record.first("UniqueID").to_owned()).or_default() += 1;
        Ok(())
    })?;
    if rows_left.is_empty() {
        return Err(Error::Invalid("the table has no row below its header: the file is truncated".to_owned()));
    }
    let mut open: HashMap<String, Entry> = HashMap::new();
    rows(table, |record, row| {
        let (id, new) = (record.first("UniqueID"), start(record));
        let mut entry = open.remove(id).unwrap_or(new);
        add_record(&mut entry, record, today);
        match rows_left.get_mut(id) {
            Some(left) if *left > 1 => {
                *left -= 1;
                open.insert(id.to_owned(), entry);
                Ok(())
            }
            _ => visit(finish(entry, &row.place)),
        }
    })
}

//! The UK Sanctions List. XML has one element per entry. CSV has one row per combination of an entry's values.

use std::collections::HashMap;

use alert_base::time::CivilDate;
use prost_types::Timestamp;

use super::{
    Entry, Item, Listing, NameKind, Subject, Visit,
    xml::{Document, Element},
};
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

fn start(reference: &str, kind: &str) -> Entry {
    let mut entry = Entry::new(reference, Subject::Person, Listing::Sanctions);
    match field::line(kind).to_lowercase().as_str() {
        "individual" => {}
        "entity" => entry.subject = Subject::Organisation,
        "ship" => entry.subject = Subject::Ship,
        _ => entry.flaw("unreadable-field", format!("unknown type {}; read as a person", quoted(kind))),
    }
    entry
}

fn name(entry: &mut Entry, given: [&str; 5], last: &str, kind: &str, strength: &str) {
    let kind = kind.to_lowercase();
    let kind = match () {
        () if kind.contains("variation") => NameKind::Variation,
        () if kind.contains("primary") => NameKind::Primary,
        () if strength.to_lowercase().contains("low") => NameKind::WeakAlias,
        () => NameKind::Alias,
    };
    entry.name(kind, &given.join(" "), last);
}

fn measures(entry: &mut Entry, imposed: &str) {
    for measure in imposed.split('|').map(field::line).filter(|measure| !measure.is_empty()) {
        match measure.to_lowercase().as_str() {
            "travel ban" => entry.listing = Listing::TravelBan,
            "prohibition of port entry" if entry.subject == Subject::Ship => entry.listing = Listing::PortBan,
            _ => {}
        }
        entry.push(|entry| &mut entry.measures, measure);
    }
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
    while let Some(element) = xml.next(&["DateGenerated", "Designation"])? {
        if element.name == "DateGenerated" {
            date = element.text.split_whitespace().next().and_then(field::time);
        } else {
            count += 1;
            visit(finish(designation(&element, today), format_args!("designation {count}")))?;
        }
    }
    Ok(date)
}

fn designation(element: &Element, today: CivilDate) -> Entry {
    let mut entry = start(element.first("UniqueID"), element.first("IndividualEntityShip"));
    for one in element.all("Names/Name") {
        let given = ["Name1", "Name2", "Name3", "Name4", "Name5"].map(|part| one.first(part));
        name(&mut entry, given, one.first("Name6"), one.first("NameType"), one.first("AliasStrength"));
    }
    for text in element.texts("NonLatinNames/NonLatinName/NameNonLatinScript") {
        entry.name(NameKind::OriginalScript, "", text);
    }
    measures(&mut entry, element.first("SanctionsImposed"));
    let is_imposed = |name| element.first(&format!("SanctionsImposedIndicators/{name}")).eq_ignore_ascii_case("true");
    if is_imposed("TravelBan") {
        entry.listing = Listing::TravelBan;
    } else if is_imposed("ProhibitionOfPortEntry") && entry.subject == Subject::Ship {
        entry.listing = Listing::PortBan;
    }
    for person in element.all("IndividualDetails/Individual") {
        person.texts("DOBs/DOB").for_each(|text| entry.born(text, today));
        entry.gender = entry.gender.or(field::gender(person.first("Genders/Gender")));
        person.texts("Nationalities/Nationality").for_each(|text| entry.nationality(text));
        for number in person.texts("PassportDetails/Passport/PassportNumber") {
            entry.document(Some("passport"), number, "");
        }
        for number in person.texts("NationalIdentifierDetails/NationalIdentifier/NationalIdentifierNumber") {
            entry.document(Some("identity-card"), number, "");
        }
        person
            .texts("PassportDetails/Passport/PassportAdditionalInformation")
            .for_each(|text| entry.remark(&format!("passport {text}")));
        for place in person.all("BirthDetails/Location") {
            entry.birth_place(&[place.first("TownOfBirth"), place.first("CountryOfBirth")]);
        }
    }
    for ship in element.all("ShipDetails/Ship") {
        ship.texts("IMONumbers/IMONumber").for_each(|text| entry.number(text));
        ship.texts("CurrentBelievedFlagOfShips/CurrentBelievedFlagOfShip").for_each(|text| entry.nationality(text));
    }
    let numbers = "EntityDetails/Entity/BusinessRegistrationNumbers/BusinessRegistrationNumber";
    element.texts(numbers).for_each(|text| entry.number(text));
    entry.regime = entry.short(element.first("RegimeName"));
    entry.listed = field::date(element.first("DateDesignated"));
    entry.remark(element.first("OtherInformation"));
    entry.note("UN reference", element.first("UNReferenceNumber"));
    entry.note("Other information", element.first("OtherInformation"));
    entry.note("Statement of reasons", element.first("UKStatementofReasons"));
    entry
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

/// The positions of the columns, by [`key`].
struct Header(HashMap<String, usize>);

impl Header {
    fn new(row: &Row) -> Result<Self, Error> {
        let header = Self(row.cells.iter().map(|cell| (key(&cell.text), cell.column)).collect());
        match REQUIRED_COLUMNS.iter().find(|name| !header.0.contains_key(&key(name))) {
            Some(name) => Err(Error::Invalid(format!("{}: the column '{name}' is missing", row.place))),
            None => Ok(header),
        }
    }

    fn text<'a>(&self, row: &'a Row, key: &str) -> &'a str {
        self.0.get(key).map_or("", |column| row.text(*column))
    }
}

/// Passes each row below the header to `visit`. Returns the report date above the header.
fn rows(
    table: &mut Table,
    mut visit: impl FnMut(&Header, &Row) -> Result<(), Error>,
) -> Result<Option<Timestamp>, Error> {
    let (mut header, mut date, mut width) = (None, None, None);
    table.read(is_column, |row| {
        if is_header(&row) {
            (header, width) = (Some(Header::new(&row)?), row.width);
        } else if let Some(header) = &header {
            if row.width < width {
                let message = format!("{}: the row has too few cells; the file is truncated or damaged", row.place);
                return Err(Error::Invalid(message));
            }
            visit(header, &row)?;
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
    rows(table, |header, row| {
        *rows_left.entry(header.text(row, "uniqueid").to_owned()).or_default() += 1;
        Ok(())
    })?;
    if rows_left.is_empty() {
        return Err(Error::Invalid("the table has no row below its header: the file is truncated".to_owned()));
    }
    let mut open: HashMap<String, Entry> = HashMap::new();
    rows(table, |header, row| {
        let text = |key: &str| header.text(row, key);
        let id = text("uniqueid");
        let mut entry = open.remove(id).unwrap_or_else(|| start(id, text("designationtype")));
        add_row(&mut entry, &text, today);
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

fn add_row<'a>(entry: &mut Entry, text: &dyn Fn(&str) -> &'a str, today: CivilDate) {
    let given = ["name1", "name2", "name3", "name4", "name5"].map(text);
    name(entry, given, text("name6"), text("nametype"), text("aliasstrength"));
    entry.name(NameKind::OriginalScript, "", text("namenonlatinscript"));
    measures(entry, text("sanctionsimposed"));
    entry.born(text("dob"), today);
    entry.gender = entry.gender.or(field::gender(text("gender")));
    entry.nationality(text("nationalityies"));
    entry.nationality(text("currentbelievedflagofship"));
    entry.document(Some("passport"), text("passportnumber"), "");
    entry.document(Some("identity-card"), text("nationalidentifiernumber"), "");
    entry.birth_place(&[text("townofbirth"), text("countryofbirth")]);
    entry.number(text("imonumber"));
    entry.number(text("businessregistrationnumbers"));
    entry.regime = entry.short(text("regimename"));
    entry.listed = field::date(text("datedesignated"));
    entry.remark(&format!("passport {}", text("passportadditionalinformation")));
    entry.remark(text("otherinformation"));
    entry.note("UN reference", text("unreferencenumber"));
    entry.note("Other information", text("otherinformation"));
    entry.note("Statement of reasons", text("ukstatementofreasons"));
}

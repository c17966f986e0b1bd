//! The United Nations Security Council Consolidated List.

use alert_base::time::CivilDate;
use alert_proto::v1 as pb;
use prost_types::Timestamp;

use super::{Entry, Listing, NameKind, Subject, Visit, element::Element, xml::Document};
use crate::{Error, field};

/// Descriptions, addresses and the list's own keys and dates.
const DESCRIPTIVE: [&str; 7] = [
    "DATAID VERSIONNUM SORT_KEY SORT_KEY_LAST_MOD HAS_INTERPOL_LINK INTERPOL_LINK SUBMITTED_BY SUBMITTED_ON \
     LAST_REVIEWED_ON",
    "TITLE DESIGNATION LIST_TYPE LAST_DAY_UPDATED LAST_REVIEWED_ON/VALUE",
    "INDIVIDUAL_ADDRESS ENTITY_ADDRESS INDIVIDUAL_PLACE_OF_BIRTH/STREET CITY STATE_PROVINCE ZIP_CODE COUNTRY NOTE",
    "INDIVIDUAL_ALIAS/CITY_OF_BIRTH COUNTRY_OF_BIRTH",
    "INDIVIDUAL_DATE_OF_BIRTH/TYPE_OF_DATE YEAR FROM_YEAR TO_YEAR",
    "INDIVIDUAL_DOCUMENT/TYPE_OF_DOCUMENT TYPE_OF_DOCUMENT2 DATE_OF_ISSUE DATE_OF_EXPIRY",
    "INDIVIDUAL_DOCUMENT/CITY_OF_ISSUE COUNTRY_OF_ISSUE",
];

/// Returns the list's date.
pub(super) fn read(xml: &mut Document, today: CivilDate, visit: Visit) -> Result<Option<Timestamp>, Error> {
    let mut count = 0;
    while let Some(element) = xml.next(&["INDIVIDUAL", "ENTITY"], visit)? {
        count += 1;
        visit(entry(&element, today).finish(format_args!("entry {count}")))?;
    }
    Ok(field::time(&xml.generated))
}

fn entry(element: &Element, today: CivilDate) -> Entry {
    let subject = if element.name == "ENTITY" { Subject::Organisation } else { Subject::Person };
    let mut entry = Entry::new(element.first("REFERENCE_NUMBER"), subject, Listing::UnSanctions);
    // The parts are positions, so none of them is known to be the surname.
    let parts = ["FIRST_NAME", "SECOND_NAME", "THIRD_NAME", "FOURTH_NAME"].map(|part| element.first(part));
    entry.name(NameKind::Primary, "", &parts.join(" "));
    element.texts("NAME_ORIGINAL_SCRIPT").for_each(|text| entry.name(NameKind::OriginalScript, "", text));
    for alias in element.all(&format!("{}_ALIAS", element.name)) {
        let kind = match alias.first("QUALITY").to_lowercase().as_str() {
            "low" => NameKind::WeakAlias,
            "f.k.a." => NameKind::Former,
            _ => NameKind::Alias,
        };
        let born = entry.date_of_birth(alias.first("DATE_OF_BIRTH"), today);
        alias
            .texts("ALIAS_NAME")
            .flat_map(|text| text.split(';'))
            .for_each(|text| entry.dated_name(kind, "", text, born.clone()));
    }
    for date in element.all("INDIVIDUAL_DATE_OF_BIRTH") {
        birth_date(&mut entry, date, today);
    }
    entry.gender = field::gender(element.first("GENDER"));
    element.texts("NATIONALITY/VALUE").chain(element.texts("NATIONALITY2")).for_each(|text| entry.nationality(text));
    for place in element.all("INDIVIDUAL_PLACE_OF_BIRTH") {
        entry.birth_place(&["CITY", "STATE_PROVINCE", "COUNTRY"].map(|part| place.first(part)));
    }
    for document in element.all("INDIVIDUAL_DOCUMENT") {
        let kind = field::document_kind(document.first("TYPE_OF_DOCUMENT"));
        let country = document.texts("ISSUING_COUNTRY").next().unwrap_or_else(|| document.first("COUNTRY_OF_ISSUE"));
        document.texts("NUMBER").for_each(|number| entry.document(kind, number, country));
    }
    for path in ["INDIVIDUAL_DOCUMENT INDIVIDUAL_ALIAS ENTITY_ALIAS INDIVIDUAL_DATE_OF_BIRTH/NOTE", "COMMENTS1"] {
        element.texts(path).for_each(|text| entry.remark(text));
    }
    entry.regime = entry.short(&format!("United Nations Security Council {}", element.first("UN_LIST_TYPE")));
    entry.listed = field::date(element.first("LISTED_ON"));
    entry.note("Comments", element.first("COMMENTS1"));
    DESCRIPTIVE.iter().for_each(|path| element.skip(path));
    entry.account_for(element);
    entry
}

fn birth_date(entry: &mut Entry, element: &Element, today: CivilDate) {
    let text = ["DATE", "YEAR", "FROM_YEAR", "TO_YEAR", "NOTE"].iter().find_map(|name| element.texts(name).next());
    let Some(mut date) = entry.date_of_birth(text.unwrap_or_default(), today) else { return };
    let last_year = element.first("TO_YEAR").parse::<u32>().ok().map(|year| year.min(today.year));
    let qualifier = |value| Some(pb::Code::new("date-qualifier", value));
    if date.year.is_some() && last_year > date.year {
        (date.qualifier, date.year_to) = (qualifier("range"), last_year);
    } else if date.year.is_some() && element.first("TYPE_OF_DATE").eq_ignore_ascii_case("approximately") {
        date.qualifier = qualifier("circa");
    }
    entry.push(|entry| &mut entry.birth_dates, date);
}

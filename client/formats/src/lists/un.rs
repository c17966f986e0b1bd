//! The United Nations Security Council Consolidated List.

use alert_base::time::CivilDate;
use alert_proto::v1 as pb;
use prost_types::Timestamp;

use super::{
    Entry, Listing, NameKind, Subject, Visit,
    xml::{Document, Element},
};
use crate::{Error, field};

/// Returns the list's date.
pub(super) fn read(xml: &mut Document, today: CivilDate, visit: Visit) -> Result<Option<Timestamp>, Error> {
    let mut count = 0;
    while let Some(element) = xml.next(&["INDIVIDUAL", "ENTITY"])? {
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
        alias.first("ALIAS_NAME").split(';').for_each(|text| entry.dated_name(kind, "", text, born.clone()));
    }
    for date in element.all("INDIVIDUAL_DATE_OF_BIRTH") {
        birth_date(&mut entry, date, today);
    }
    entry.gender = field::gender(element.first("GENDER"));
    element.texts("NATIONALITY/VALUE").for_each(|text| entry.nationality(text));
    for place in element.all("INDIVIDUAL_PLACE_OF_BIRTH") {
        entry.birth_place(&["CITY", "STATE_PROVINCE", "COUNTRY"].map(|part| place.first(part)));
    }
    for document in element.all("INDIVIDUAL_DOCUMENT") {
        let kind = field::document_kind(document.first("TYPE_OF_DOCUMENT"));
        let country = document.texts("ISSUING_COUNTRY").next().unwrap_or_else(|| document.first("COUNTRY_OF_ISSUE"));
        entry.document(kind, document.first("NUMBER"), country);
    }
    for path in ["INDIVIDUAL_DOCUMENT/NOTE", "INDIVIDUAL_ALIAS/NOTE", "INDIVIDUAL_DATE_OF_BIRTH/NOTE", "COMMENTS1"] {
        element.texts(path).for_each(|text| entry.remark(text));
    }
    entry.regime = entry.short(&format!("United Nations Security Council {}", element.first("UN_LIST_TYPE")));
    entry.listed = field::date(element.first("LISTED_ON"));
    entry.note("Comments", element.first("COMMENTS1"));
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

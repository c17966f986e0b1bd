//! INTERPOL's public notices: result pages, and the details of single notices.

use std::collections::{BTreeMap, HashSet};

use alert_base::time::CivilDate;
use serde_json::Value;

use super::{
    Charge, Entry, Item, Listing, NameKind, Subject, Visit,
    element::{Element, is_among},
    names,
    values::{items, parse, text, too_large, unreadable},
    visit_unknown,
};
use crate::{
    Error, field,
    json::Records,
    limits::{LIST_BYTES_MAX, NOTICE_SUMMARIES_MAX},
};

/// Descriptions of the subject.
const DESCRIPTIVE: &str = "weight eyes_colors_id hairs_id languages_spoken_ids un_resolution profession main_activity \
    legal_form";
/// These name other parties, which the notice does not list, or places. Their nested fields are not published.
const OTHER_PARTIES_AND_PLACES: &str =
    "father_name father_forename mother_name mother_forename associates administrators adresses addresses";
/// A field of an alias or a document that has one of these words in its name is a description.
const DESCRIPTIVE_WORDS: &str = "type qualification quality date expiry place city country citizenship nationality \
    nationalities authority";

/// The notices of all files. A notice's details replace its summary on a page, so summaries wait until the end.
#[derive(Default)]
pub(super) struct Notices {
    summaries: BTreeMap<String, Item>,
    detailed: HashSet<String>,
    /// The largest `total` of each kind of notice's pages.
    totals: BTreeMap<String, u64>,
    has_filtered_page: bool,
    has_unfiltered_page: bool,
}

impl Notices {
    pub fn read(&mut self, records: Records, today: CivilDate, visit: Visit) -> Result<(), Error> {
        let mut bytes = 0;
        for record in records {
            let record = record?;
            bytes += record.text.len() as u64;
            if bytes > LIST_BYTES_MAX {
                return Err(too_large());
            }
            if self.summaries.len() > NOTICE_SUMMARIES_MAX {
                return Err(Error::TooLarge(format!("the pages hold more than {NOTICE_SUMMARIES_MAX} notices")));
            }
            match parse(&record) {
                Err(cause) => visit(unreadable(cause))?,
                Ok(page) if page["_embedded"].get("notices").is_some() => {
                    self.count(&page);
                    let fields = Element::from_json("", &page);
                    fields.skip_nested("total query _links");
                    fields.skip_nested("_embedded/notices links");
                    visit_unknown(&fields, visit)?;
                    for value in items(&page["_embedded"]["notices"]) {
                        let item = notice(value, today, &record.place);
                        self.summaries.insert(reference(value), item);
                    }
                }
                Ok(value) => {
                    self.detailed.insert(reference(&value));
                    visit(notice(&value, today, &record.place))?;
                }
            }
        }
        Ok(())
    }

    fn count(&mut self, page: &Value) {
        let link = text(&page["_links"]["self"]["href"]);
        let total = self.totals.entry(link.split('?').next().unwrap_or_default().to_owned()).or_default();
        *total = text(&page["total"]).parse().unwrap_or(0).max(*total);
        let mut parameters = page["query"].as_object().into_iter().flatten();
        let is_filtered = parameters.any(|(name, value)| !value.is_null() && name != "page" && name != "resultPerPage");
        self.has_filtered_page |= is_filtered;
        self.has_unfiltered_page |= !is_filtered;
    }

    /// Returns why the notices are only a part of the list.
    pub fn finish(mut self, visit: Visit) -> Result<Option<String>, Error> {
        self.summaries.retain(|reference, _| !self.detailed.contains(reference));
        let count = (self.summaries.len() + self.detailed.len()) as u64;
        self.summaries.into_values().try_for_each(visit)?;
        let total = self.totals.values().fold(0_u64, |sum, total| sum.saturating_add(*total));
        Ok(if count < total {
            Some(format!("the files hold {count} of {total} notices"))
        } else {
            let cause = "the pages answer filtered queries, and none gives the total of the whole list";
            (self.has_filtered_page && !self.has_unfiltered_page).then(|| cause.to_owned())
        })
    }
}

/// Paths write the id with '-' for '/'.
fn reference(value: &Value) -> String {
    field::line(&text(&value["entity_id"])).replace('-', "/")
}

/// Only the notice's own link names its colour. Without the link, its fields may tell.
fn kind(value: &Value) -> Option<(Subject, Listing)> {
    let link = text(&value["_links"]["self"]["href"]);
    let by_link = [
        ("/red/", Subject::Person, Listing::RedNotice),
        ("/yellow/", Subject::Person, Listing::YellowNotice),
        ("/un/entities/", Subject::Organisation, Listing::UnNotice),
        ("/un/", Subject::Person, Listing::UnNotice),
    ];
    let by_field = [
        ("arrest_warrants", Subject::Person, Listing::RedNotice),
        ("date_of_event", Subject::Person, Listing::YellowNotice),
        ("un_reference", Subject::Person, Listing::UnNotice),
    ];
    let found = by_link.into_iter().find(|(part, ..)| link.contains(part));
    let found = found.or_else(|| by_field.into_iter().find(|(name, ..)| value.get(name).is_some()));
    found.map(|(_, subject, listing)| (subject, listing))
}

fn notice(value: &Value, today: CivilDate, place: &crate::Place) -> Item {
    let kind = kind(value);
    let (subject, listing) = kind.unwrap_or_default();
    let mut entry = Entry::new(&reference(value), subject, listing);
    if kind.is_none() {
        entry.flaw("unreadable-field", "the notice's colour is unknown".to_owned());
    }
    let notice = Element::from_json("", value);
    let field = |name: &str| notice.first(name);
    entry.name(NameKind::Primary, field("forename"), field("name"));
    entry.name(NameKind::OriginalScript, field("forename_in_original_script"), field("name_in_original_script"));
    for name in notice.texts("birth_name name_at_birth").filter(|name| !field::is_placeholder(name)) {
        entry.name(NameKind::Birth, field("forename"), name);
    }
    for (path, kind) in [("aliases also_known_as", NameKind::Alias), ("formerly_known_as", NameKind::Former)] {
        notice.all(path).into_iter().for_each(|element| alias(&mut entry, element, kind, today));
    }
    notice.texts("date_of_birth").for_each(|text| entry.born(text, today));
    entry.gender = field::gender(field("sex_id"));
    notice.texts("nationalities").for_each(|code| entry.nationality(code));
    entry.birth_place(&[field("place_of_birth"), field("country_of_birth_id")]);
    let metres = field("height").parse::<f64>().ok().filter(|metres| (0.2..3.0).contains(metres));
    entry.height_cm = metres.map(|metres| (metres * 100.0).round() as u32);
    for warrant in notice.all("arrest_warrants") {
        let country = entry.country(warrant.first("issuing_country_id"));
        let text = field::lines(&format!("{}\n{}", warrant.first("charge"), warrant.first("charge_translation")));
        entry.push(|entry| &mut entry.charges, Charge { country, text });
    }
    notice.all("identity_documents").into_iter().for_each(|element| document(&mut entry, element));
    notice.texts("registration_number").for_each(|text| entry.number(text));
    let remarks = notice.all("summary from_chamber_of_commerce additional_information additional_informations");
    remarks.into_iter().flat_map(Element::read_all).for_each(|text| entry.remark(text));
    // A special notice gets a referral whatever its measures are.
    for measure in notice.all("purposes").into_iter().flat_map(Element::read_all) {
        entry.push(|entry| &mut entry.measures, field::line(measure));
    }
    entry.regime = "INTERPOL".to_owned();
    entry.listed = field::date(field("un_reference_date"));
    entry.note("UN reference", field("un_reference"));
    entry.note("Distinguishing marks", field("distinguishing_marks"));
    entry.note("Missing since", field("date_of_event"));
    entry.note("Missing from", &format!("{} {}", field("place"), field("country")));
    entry.note("Summary", field("summary"));
    notice.skip(DESCRIPTIVE);
    notice.skip_nested(OTHER_PARTIES_AND_PLACES);
    notice.skip_nested("entity_id _links");
    notice.skip_nested("_embedded/links");
    entry.account_for(&notice);
    entry.finish(place)
}

/// The field names of an alias or a document are not published, so they are recognised by their words.
fn with_word<'a>(element: &'a Element, words: &'a str) -> impl Iterator<Item = &'a str> {
    let has_word = move |child: &&Element| child.name.split('_').any(|word| is_among(word, words));
    element.children.iter().filter(has_word).map(Element::read)
}

/// An alias is an object, or a text with one or more names.
fn alias(entry: &mut Entry, alias: &Element, kind: NameKind, today: CivilDate) {
    let born = entry.date_of_birth(alias.first("date_of_birth"), today);
    for [given, last] in [["forename", "name"], ["forename_in_original_script", "name_in_original_script"]] {
        entry.dated_name(kind, alias.first(given), alias.first(last), born.clone());
    }
    names::listed(alias.read()).iter().for_each(|name| entry.name(kind, "", name));
    with_word(alias, DESCRIPTIVE_WORDS).for_each(drop);
}

fn document(entry: &mut Entry, document: &Element) {
    let numbers = with_word(document, "number nr no").chain([document.read()]);
    let numbers: Vec<_> = numbers.filter(|number| !number.is_empty()).collect();
    if numbers.is_empty() {
        entry.flaw("unreadable-field", "an identity document has no number".to_owned());
    }
    let kind = with_word(document, "type").find_map(field::document_kind);
    let country = with_word(document, "country").next().unwrap_or_default();
    numbers.into_iter().for_each(|number| entry.document(kind, number, country));
    with_word(document, DESCRIPTIVE_WORDS).for_each(drop);
}

//! INTERPOL's public notices: result pages, and the details of single notices.

use std::collections::{BTreeMap, HashSet};

use alert_base::time::CivilDate;
use serde_json::Value;

use super::{
    Charge, Entry, Item, Listing, NameKind, Subject, Visit,
    values::{items, parse, text, texts, too_large, unreadable},
};
use crate::{
    Error, field,
    json::Records,
    limits::{LIST_BYTES_MAX, NOTICE_SUMMARIES_MAX},
};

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
    let field = |name: &str| text(&value[name]);
    let kind = kind(value);
    let (subject, listing) = kind.unwrap_or_default();
    let mut entry = Entry::new(&reference(value), subject, listing);
    if kind.is_none() {
        entry.flaw("unreadable-field", "the notice's colour is unknown".to_owned());
    }
    names(&mut entry, value, NameKind::Primary, NameKind::OriginalScript);
    for name in ["birth_name", "name_at_birth"].map(field).iter().filter(|name| !field::is_placeholder(name)) {
        entry.name(NameKind::Birth, &field("forename"), name);
    }
    for alias in items(&value["aliases"]) {
        names(&mut entry, alias, NameKind::Alias, NameKind::Alias);
        entry.name(NameKind::Alias, "", &text(alias));
    }
    entry.born(&field("date_of_birth"), today);
    entry.gender = field::gender(&field("sex_id"));
    texts(&value["nationalities"]).for_each(|code| entry.nationality(&code));
    entry.birth_place(&[&field("place_of_birth"), &field("country_of_birth_id")]);
    let metres = field("height").parse::<f64>().ok().filter(|metres| (0.2..3.0).contains(metres));
    entry.height_cm = metres.map(|metres| (metres * 100.0).round() as u32);
    for warrant in items(&value["arrest_warrants"]) {
        let country = entry.country(&text(&warrant["issuing_country_id"]));
        let text = field::lines(&format!("{}\n{}", text(&warrant["charge"]), text(&warrant["charge_translation"])));
        entry.push(|entry| &mut entry.charges, Charge { country, text });
    }
    items(&value["identity_documents"]).iter().for_each(|value| document(&mut entry, value));
    entry.regime = "INTERPOL".to_owned();
    entry.listed = field::date(&field("un_reference_date"));
    entry.note("UN reference", &field("un_reference"));
    entry.note("Distinguishing marks", &field("distinguishing_marks"));
    entry.note("Missing since", &field("date_of_event"));
    entry.note("Missing from", &format!("{} {}", field("place"), field("country")));
    entry.note("Summary", &field("summary"));
    entry.finish(place)
}

fn names(entry: &mut Entry, value: &Value, latin: NameKind, original: NameKind) {
    entry.name(latin, &text(&value["forename"]), &text(&value["name"]));
    entry.name(original, &text(&value["forename_in_original_script"]), &text(&value["name_in_original_script"]));
}

/// The field names of a document are not published, so they are recognised by their words.
fn document(entry: &mut Entry, value: &Value) {
    let with = |words: &[&str]| {
        let mut fields = value.as_object().into_iter().flatten();
        let found = fields.find(|(name, value)| !value.is_null() && name.split('_').any(|word| words.contains(&word)));
        found.map(|(_, value)| text(value))
    };
    let number = with(&["number", "nr", "no"]).unwrap_or_else(|| text(value));
    if number.is_empty() {
        entry.flaw("unreadable-field", "an identity document has no number".to_owned());
    }
    let kind = with(&["type"]).and_then(|kind| field::document_kind(&kind));
    entry.document(kind, &number, &with(&["country"]).unwrap_or_default());
}

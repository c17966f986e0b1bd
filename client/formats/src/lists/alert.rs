//! Turns an entry into an alert that is valid under the rules of one cluster.
//!
//! A cluster keeps the rules that it was founded with, so it may lack the codes for published lists. Each such code has
//! an older substitute.

use std::collections::HashSet;

use alert_base::{
    limits::{DOCUMENTS_MAX, IDENTITIES_MAX, LIST_ITEMS_MAX, LONG_TEXT_BYTES_MAX, NAME_FORMS_MAX, OBJECTS_MAX},
    time::CivilDate,
};
use alert_proto::v1::{self as pb, object::Detail};

use super::{Document, Entry, Listing, Name, NameKind, Subject, UnknownKind};
use crate::{
    field,
    limits::{ALERT_DATES_MAX, ALERT_NAMES_MAX, ALERT_NUMBERS_MAX},
};

/// Stands in for a field that the cluster's rules require and the list does not have.
const NOT_STATED: &str = "not stated in the list";
const ADULT_YEARS: u32 = 18;
/// Charges of one alert. Each may be as long as a free text.
const CHARGES_MAX: usize = 8;

/// The source and the cluster that alerts are made for.
#[derive(Debug, Clone)]
pub struct Destination {
    /// `Source.system`.
    pub source: String,
    /// The United Kingdom authority that owns the alerts. INTERPOL owns its notices.
    pub authority: String,
    /// The cluster's code lists.
    pub code_lists: pb::CodeLists,
    /// The cluster's rules of minimum fields.
    pub minimum_fields: pb::MinimumFieldRules,
    /// Today's date, which tells a missing child from a missing adult.
    pub today: CivilDate,
}

fn code(list: &str, value: &str) -> Option<pb::Code> {
    Some(pb::Code::new(list, value))
}

impl Destination {
    /// A value of one of the cluster's code lists, in any case.
    pub fn code(&self, list: &str, value: &str) -> Option<&pb::CodeEntry> {
        let list = self.code_lists.lists.iter().find(|known| known.name == list)?;
        list.entries.iter().find(|entry| entry.value.eq_ignore_ascii_case(value) && !entry.withdrawn)
    }

    /// Adds a quality flag once; "incomplete" if the cluster does not know it.
    pub fn flag(&self, alert: &mut pb::Alert, flag: &str) {
        let known = self.code("quality-flag", flag).map_or("incomplete", |entry| &entry.value);
        let (flags, flag) =
            (&mut alert.core.get_or_insert_default().quality_flags, pb::Code::new("quality-flag", known));
        if !flags.contains(&flag) {
            flags.push(flag);
        }
    }

    /// True if the cluster rejects an alert of this category that lacks the field.
    fn requires(&self, category: &str, path: &str) -> bool {
        let rule = |(category, source): (&str, &str)| {
            self.minimum_fields.rules.iter().find(|rule| rule.category == category && rule.source == source)
        };
        let scopes = [(category, &*self.source), ("", &*self.source), (category, ""), ("", "")];
        let rule = scopes.into_iter().find_map(rule).filter(|rule| !rule.accept_with_flags);
        rule.is_some_and(|rule| rule.required.iter().any(|required| required.contains(path)))
    }

    /// Category, reason and action. Only a travel ban on a person means "refuse entry".
    fn meaning(&self, entry: &Entry) -> (&'static str, &'static str, &'static str) {
        let sanctions = if self.code("category", "sanctions").is_some() { "sanctions" } else { "asset-trace" };
        let is_person = entry.subject == Subject::Person;
        match entry.listing {
            Listing::TravelBan if is_person => ("refusal-of-entry", "travel-ban", "refuse-entry"),
            Listing::TravelBan | Listing::PortBan | Listing::UnknownMeasure => {
                (sanctions, "sanctions-listing", "refer-to-border-force")
            }
            Listing::Sanctions => (sanctions, "sanctions-listing", "report-presence"),
            Listing::UnSanctions => ("un-sanctions", "sanctions-listing", "refer-to-border-force"),
            Listing::UnNotice => ("un-sanctions", "interpol-un-special-notice", "refer-to-border-force"),
            Listing::RedNotice => ("arrest", "interpol-red-notice", "arrest-provisional"),
            Listing::YellowNotice => ("missing", "interpol-yellow-notice", "locate-and-report"),
            Listing::Wanted if is_person => ("locate", "watch-listing", "locate-and-report"),
            Listing::Other if is_person => ("locate", "watch-listing", "report-presence"),
            Listing::Wanted | Listing::Other => ("asset-trace", "watch-listing", "report-presence"),
        }
    }

    /// The alert for an entry. The same entry always gives the same alert.
    pub fn alert(&self, entry: &Entry) -> pb::Alert {
        let (category, reason, action) = self.meaning(entry);
        let is_notice = matches!(entry.listing, Listing::RedNotice | Listing::YellowNotice | Listing::UnNotice);
        let (party, authority) = if is_notice { ("XPO", "ipsg") } else { ("GB", &*self.authority) };
        let mut parts = Parts { entry, flags: entry.flaws.iter().map(|flaw| flaw.flag).collect() };
        let has_unknown = entry.unknown.iter().any(|unknown| unknown.kind != UnknownKind::Harmless);
        parts.flags.extend(has_unknown.then_some("unreadable-field"));
        let is_past =
            |date: &pb::PartialDate| alert_base::doubts::is_birth_date(date, self.today) && date.year >= Some(1970);
        let mut core = pb::Core {
            owner: Some(pb::Owner {
                party: Some(pb::Party::new(party)),
                authority: code("authority", authority),
                contact: None,
            }),
            source: Some(pb::Source::new(&self.source, &entry.reference)),
            category: code("category", category),
            reason: code("reason", reason),
            decision: Some(pb::DecisionReference {
                reference: entry.reference.clone(),
                authority: entry.regime.clone(),
                decided_at: entry.listed.filter(is_past).and_then(|date| date.start_of_day()),
                ..Default::default()
            }),
            offences: parts.offences(),
            ..Default::default()
        };
        if core.offences.is_empty() && category == "arrest" {
            parts.flags.push("missing-offences");
            let placeholder = pb::Offence { description: NOT_STATED.to_owned(), ..Default::default() };
            core.offences.extend(self.requires(category, "core.offences").then_some(placeholder));
        }
        if category == "missing" {
            let is_child = |date: &pb::BirthDate| date.year.is_some_and(|year| year + ADULT_YEARS >= self.today.year);
            let case = if entry.birth_dates.iter().any(is_child) { "child-other" } else { "adult-other" };
            core.missing_person_case = code("missing-person-case", case);
        }
        let mut alert = pb::Alert::default();
        let kind = match entry.subject {
            Subject::Person => {
                let mut identities = parts.identities();
                if identities.iter().all(|identity| identity.birth_dates.is_empty()) {
                    parts.flags.push("missing-birth-dates");
                    let placeholder = pb::BirthDate { as_given: NOT_STATED.to_owned(), ..Default::default() };
                    identities[0].birth_dates.extend(self.requires(category, "birth_dates").then_some(placeholder));
                }
                alert.identities = Some(pb::IdentitySection { identities, ..Default::default() });
                pb::SubjectKind::Person
            }
            Subject::Organisation => {
                let organisations = parts.organisations();
                alert.identities = Some(pb::IdentitySection { organisations, ..Default::default() });
                pb::SubjectKind::Organisation
            }
            Subject::Ship | Subject::Aircraft | Subject::Vehicle => {
                alert.objects =
                    Some(pb::ObjectSection { objects: [vec![parts.object()], parts.other_ship_names()].concat() });
                pb::SubjectKind::Object
            }
        };
        alert.core = Some(pb::Core { subject_kind: kind.into(), ..core });
        let measures = Some(parts.long(&entry.measures.join("; "))).filter(|text| !text.is_empty());
        let texts = measures.into_iter().map(|text| pb::LocalisedText { language: "en".to_owned(), text }).collect();
        alert.action = Some(pb::ActionSection { action: code("action", action), texts, local_effects: Vec::new() });
        parts.flags.into_iter().for_each(|flag| self.flag(&mut alert, flag));
        alert
    }
}

impl From<&Document> for pb::IdentityDocument {
    fn from(document: &Document) -> Self {
        Self {
            r#type: code("document-type", document.kind.unwrap_or("other")),
            issuing_country: document.country.map(pb::Party::new),
            number: document.number.clone(),
            ..Default::default()
        }
    }
}

/// Builds the parts of an alert within the store's limits, and collects the quality flags.
struct Parts<'a> {
    entry: &'a Entry,
    flags: Vec<&'static str>,
}

/// Names with the same kind of identity and the same date of birth of their own.
type Group<'a> = (&'static str, Option<&'a pb::BirthDate>, Vec<pb::NameForm>);

impl<'a> Parts<'a> {
    fn at_most<'l, T>(&mut self, list: &'l [T], count: usize) -> &'l [T] {
        self.flags.extend((list.len() > count).then_some("shortened"));
        &list[..list.len().min(count)]
    }

    fn long(&mut self, text: &str) -> String {
        self.flags.extend((text.len() > LONG_TEXT_BYTES_MAX).then_some("shortened"));
        field::shortened(text, LONG_TEXT_BYTES_MAX).to_owned()
    }

    fn offences(&mut self) -> Vec<pb::Offence> {
        let charges = self.at_most(&self.entry.charges, CHARGES_MAX).iter().filter(|charge| !charge.text.is_empty());
        let offence = |charge: &super::Charge| pb::Offence {
            description: self.long(&charge.text),
            place: charge.country.map(|code| pb::Place { country: Some(pb::Party::new(code)), ..Default::default() }),
            ..Default::default()
        };
        charges.map(offence).collect()
    }

    /// At least one group, and the subject's own names first. Weak aliases are the first to be left out.
    fn groups(&mut self) -> Vec<Group<'a>> {
        let kind = |name: &Name| match name.kind {
            NameKind::Alias | NameKind::Former => (1, "alias-good"),
            NameKind::WeakAlias => (2, "alias-low"),
            _ => (0, "confirmed"),
        };
        let mut names: Vec<&Name> = self.entry.names.iter().collect();
        names.sort_by_key(|name| kind(name));
        let mut seen = HashSet::new();
        names.retain(|name| seen.insert(name.text()) || name.birth_date.is_some());
        let mut groups: Vec<Group> = Vec::new();
        for &name in self.at_most(&names, ALERT_NAMES_MAX) {
            let is_whole = name.given.is_empty();
            let form =
                if is_whole { pb::NameForm::full(&name.last) } else { pb::NameForm::new(&name.given, &name.last) };
            let key = (kind(name).1, name.birth_date.as_ref());
            match groups.iter_mut().find(|group| (group.0, group.1) == key && group.2.len() < NAME_FORMS_MAX) {
                Some(group) => group.2.push(form),
                None => groups.push((key.0, key.1, vec![form])),
            }
        }
        if groups.is_empty() {
            groups.push(("confirmed", None, Vec::new()));
        }
        groups
    }

    fn identities(&mut self) -> Vec<pb::Identity> {
        let (entry, groups) = (self.entry, self.groups());
        let nationalities = self.at_most(&entry.countries, LIST_ITEMS_MAX);
        // A name is indexed under a limited number of dates, so further dates repeat the names.
        let mut date_runs: Vec<&[pb::BirthDate]> = entry.birth_dates.chunks(ALERT_DATES_MAX - 1).collect();
        if date_runs.is_empty() {
            date_runs.push(&[]);
        }
        let (mut identities, mut names) = (Vec::new(), 0);
        for (dates, (kind, own_date, forms)) in date_runs.iter().flat_map(|run| groups.iter().map(move |it| (run, it)))
        {
            names += forms.len();
            if names > ALERT_NAMES_MAX || identities.len() == IDENTITIES_MAX - ALERT_NUMBERS_MAX / DOCUMENTS_MAX {
                self.flags.push("shortened");
                break;
            }
            identities.push(pb::Identity {
                kind: code("identity-kind", kind),
                names: forms.clone(),
                birth_dates: own_date.iter().copied().chain(*dates).cloned().collect(),
                gender: entry.gender.and_then(|gender| code("gender", gender)),
                nationalities: nationalities.iter().copied().map(pb::Party::new).collect(),
                ..Default::default()
            });
        }
        for (index, documents) in self.at_most(&entry.documents, ALERT_NUMBERS_MAX).chunks(DOCUMENTS_MAX).enumerate() {
            if index == identities.len() {
                identities.push(pb::Identity { kind: code("identity-kind", "confirmed"), ..Default::default() });
            }
            identities[index].documents = documents.iter().map(Into::into).collect();
            // Lists do not tell the number of an identity card from its holder's personal number.
            let cards = documents.iter().filter(|document| document.kind == Some("identity-card"));
            identities[index].national_numbers.extend(cards.map(|card| pb::NationalNumber {
                kind: code("national-number", "other"),
                country: card.country.map(pb::Party::new),
                number: card.number.clone(),
            }));
        }
        let room = LIST_ITEMS_MAX.saturating_sub(identities[0].national_numbers.len());
        let national = |number: &String| pb::NationalNumber {
            kind: code("national-number", "other"),
            country: None,
            number: number.clone(),
        };
        identities[0].national_numbers.extend(self.at_most(&entry.numbers, room).iter().map(national));
        let place = |text: &String| pb::Place { text: text.clone(), ..Default::default() };
        identities[0].birth_places = self.at_most(&entry.birth_places, LIST_ITEMS_MAX).iter().map(place).collect();
        identities[0].height_cm = entry.height_cm;
        identities[0].description = self.long(&entry.notes.join("\n"));
        identities
    }

    fn organisations(&mut self) -> Vec<pb::OrganisationIdentity> {
        let groups = self.groups();
        let organisation = |(kind, _, names): &Group| pb::OrganisationIdentity {
            kind: code("identity-kind", kind),
            names: names.clone(),
            ..Default::default()
        };
        let mut organisations: Vec<_> = self.at_most(&groups, IDENTITIES_MAX).iter().map(organisation).collect();
        let documents = self.entry.documents.iter().map(|document| &document.number);
        let numbers: Vec<&String> = self.entry.numbers.iter().chain(documents).collect();
        let registration = |number: &&String| pb::RegistrationNumber {
            kind: code("registration-number", "other"),
            country: None,
            number: (*number).clone(),
        };
        organisations[0].registration_numbers =
            self.at_most(&numbers, LIST_ITEMS_MAX).iter().map(registration).collect();
        organisations
    }

    /// A boat has one searchable name, so each further name is an object of its own.
    fn other_ship_names(&mut self) -> Vec<pb::Object> {
        let mut seen = HashSet::new();
        let names = self.entry.names.iter().filter(|_| self.entry.subject == Subject::Ship).map(Name::text);
        let names: Vec<_> = names.filter(|name| seen.insert(name.to_uppercase())).collect();
        let object = |name: &String| {
            let name = field::shortened(name, alert_base::limits::SHORT_TEXT_BYTES_MAX).to_owned();
            pb::Object {
                class: code("object-class", "boat"),
                detail: Some(Detail::Boat(pb::Boat { name, ..Default::default() })),
                description: format!("Another name of {}", names[0]),
                ..Default::default()
            }
        };
        self.at_most(&names, OBJECTS_MAX).iter().skip(1).map(object).collect()
    }

    fn object(&mut self) -> pb::Object {
        let entry = self.entry;
        let numbers = self.at_most(&entry.numbers, LIST_ITEMS_MAX);
        let name = entry.names.first().map(Name::text).unwrap_or_default();
        let name = field::shortened(&name, alert_base::limits::SHORT_TEXT_BYTES_MAX).to_owned();
        let country = entry.countries.first().copied().map(pb::Party::new);
        let first = numbers.first().cloned();
        let (class, number_kind, detail) = match entry.subject {
            Subject::Ship => {
                let boat =
                    pb::Boat { name, imo_number: first.unwrap_or_default(), flag: country, ..Default::default() };
                ("boat", "imo", Detail::Boat(boat))
            }
            // The name of an aircraft or a vehicle is usually its registration.
            Subject::Aircraft => {
                let aircraft = pb::Aircraft { registration: first.unwrap_or(name), country, ..Default::default() };
                ("aircraft", "registration", Detail::Aircraft(aircraft))
            }
            _ => {
                let plate = Some(pb::NumberPlate { number: first.unwrap_or(name), country });
                ("vehicle", "plate", Detail::Vehicle(pb::Vehicle { plate, ..Default::default() }))
            }
        };
        let further = |kind, number| pb::ObjectNumber { kind: code("number-kind", kind), number, country: None };
        let marks = entry.names.iter().skip(numbers.is_empty().into()).map(Name::text);
        let marks = marks.filter(|mark| entry.subject != Subject::Ship && !numbers.contains(mark));
        let others = entry.documents.iter().map(|it| further("other", it.number.clone()));
        let numbers = Vec::from_iter(
            numbers.iter().skip(1).cloned().chain(marks).map(|it| further(number_kind, it)).chain(others),
        );
        let names = entry.names.iter().map(|name| format!("Name: {}", name.text()));
        let description: Vec<_> = names.chain(entry.notes.iter().cloned()).collect();
        pb::Object {
            class: code("object-class", class),
            detail: Some(detail),
            numbers: self.at_most(&numbers, LIST_ITEMS_MAX).to_vec(),
            description: self.long(&description.join("\n")),
            ..Default::default()
        }
    }
}

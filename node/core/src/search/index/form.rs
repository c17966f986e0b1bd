//! An alert's names, each with the personal details recorded under that name.

use alert_base::{mangled, readings};
use smallvec::SmallVec;

use super::name_entry::Traits;
use crate::{
    pb,
    search::{
        Normaliser,
        normalise::{country::Country, date::BirthDate, name::Token},
    },
};

/// Dates of birth: most have one.
pub type Dates = SmallVec<[BirthDate; 2]>;

/// One name of an alert's subject.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NameForm {
    /// Its tokens, in the order of the record.
    pub tokens: Vec<Token>,
    /// Every date of birth that may go with the name.
    pub dates: Dates,
    /// The other details of its identity.
    pub traits: Traits,
    /// Made from another form, which its source gave.
    pub is_generated: bool,
}

/// The kind of identity that belongs to somebody else: its dates and numbers are not the subject's own.
pub const MISUSED: &str = "misused";
/// Kinds that say who the subject is, and not what the subject was called.
const OWN: [&str; 2] = ["confirmed", "unconfirmed"];

/// What one identity of an alert says beside its names.
#[derive(Default)]
struct Identity<'a> {
    pub kind: &'a str,
    pub dates: Dates,
    pub gender: u8,
    pub nationalities: SmallVec<[Country; 4]>,
    pub is_organisation: bool,
}

impl Identity<'_> {
    /// One of its names.
    pub fn form(&self, tokens: Vec<Token>, is_generated: bool) -> NameForm {
        NameForm {
            tokens,
            dates: self.dates.clone(),
            traits: Traits {
                kind: self.kind.into(),
                gender: self.gender,
                nationalities: self.nationalities.to_vec(),
                is_organisation: self.is_organisation,
            },
            is_generated,
        }
    }
}

/// Gives each identity all that goes with its names. Dates of one hold for the aliases too: an alias is the same person, and an alert
/// seldom repeats the date. What is known of a misused identity stays with it.
fn complete(identities: &mut [Identity<'_>]) {
    let shares_dates = |identity: &Identity<'_>| identity.kind != MISUSED && !identity.is_organisation;
    let sharing = identities.iter().filter(|identity| shares_dates(identity));
    let mut own_dates: Dates = sharing.flat_map(|identity| &identity.dates).copied().collect();
    own_dates.sort_unstable();
    own_dates.dedup();
    // A date that goes with an alias alone may be as false as the alias: it contradicts nothing of who has none.
    let are_of_aliases = !identities.iter().any(|identity| OWN.contains(&identity.kind) && !identity.dates.is_empty());
    for identity in identities {
        if shares_dates(identity) {
            let may_be_any = are_of_aliases && !own_dates.is_empty() && identity.dates.is_empty();
            identity.dates =
                may_be_any.then_some(BirthDate::UNKNOWN).into_iter().chain(own_dates.iter().copied()).collect();
        }
        identity.nationalities.retain(|country| country.is_known());
        identity.nationalities.sort_unstable();
        identity.nationalities.dedup();
    }
}

/// All names of the section, those of persons first.
pub fn name_forms(section: &pb::IdentitySection, normaliser: Normaliser) -> Vec<NameForm> {
    let persons = section.identities.iter().map(|person| {
        let identity = Identity {
            kind: kind(&person.kind),
            dates: dates(&person.birth_dates),
            gender: gender(kind(&person.gender)),
            nationalities: person.nationalities.iter().map(|party| Country::new(&party.code)).collect(),
            is_organisation: false,
        };
        (identity, &person.names)
    });
    let organisations = section.organisations.iter().map(|organisation| {
        (Identity { kind: kind(&organisation.kind), is_organisation: true, ..Default::default() }, &organisation.names)
    });
    let (mut identities, names): (Vec<_>, Vec<_>) = persons.chain(organisations).unzip();
    complete(&mut identities);
    let mut forms = Vec::new();
    for (identity, names) in identities.iter().zip(names) {
        for name in names {
            let parts = name.parts.iter().map(|part| (kind(&part.kind), part.text.as_str()));
            let (texts, tokens) = tokens_of(parts, &name.full_text, normaliser);
            if !tokens.is_empty() {
                forms.push(identity.form(tokens, name.origin() == pb::NameOrigin::Generated));
            }
            // "Orlend & Sons (UK)" is one name.
            let others = if identity.is_organisation {
                Vec::from_iter(mangled::repaired_parts(&texts).map(|parts| parts.join(" ")))
            } else {
                readings::names(&texts)
            };
            let others = others.into_iter().map(|text| normaliser.tokens(&[&text]));
            forms.extend(others.filter(|tokens| !tokens.is_empty()).map(|tokens| identity.form(tokens, true)));
        }
    }
    forms
}

/// A placeholder contradicts no date.
fn dates(given: &[pb::BirthDate]) -> Dates {
    let is_placeholder = |date: &pb::BirthDate| readings::is_placeholder_date(date.year, date.month, date.day);
    let unknown = given.iter().any(is_placeholder).then_some(BirthDate::UNKNOWN);
    unknown.into_iter().chain(given.iter().flat_map(BirthDate::all)).collect()
}

/// Of a value of the list "gender": b'M', b'F', or 0 when unknown or neither.
pub fn gender(value: &str) -> u8 {
    match value.chars().next().map(|letter| letter.to_ascii_uppercase()) {
        Some('M') => b'M',
        Some('F') => b'F',
        _ => 0,
    }
}

fn kind(code: &Option<pb::Code>) -> &str {
    code.as_ref().map_or("", |code| code.value.as_str())
}

/// The texts and tokens of a name, by its `parts` (kind and text), or by its full text where these have none.
fn tokens_of<'a>(
    parts: impl Iterator<Item = (&'a str, &'a str)>,
    full_text: &'a str,
    normaliser: Normaliser,
) -> (SmallVec<[&'a str; 8]>, Vec<Token>) {
    let parts: SmallVec<[&str; 8]> = parts.filter(|(kind, _)| *kind != "title").map(|(_, text)| text).collect();
    let tokens = normaliser.tokens(&parts);
    let is_empty = tokens.is_empty() && mangled::repaired_parts(&parts).is_none();
    if is_empty { (smallvec::smallvec![full_text], normaliser.tokens(&[full_text])) } else { (parts, tokens) }
}

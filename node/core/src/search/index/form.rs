//! An alert's names, each with what is known of the person under that name.

use std::{convert::Infallible, sync::Arc};

use bytes::Bytes;
use foldhash::HashMap;
use prost::Message;

use super::signature;
use crate::{
    pb,
    search::Normaliser,
    search::normalise::{
        country::Country,
        date::BirthDate,
        name::{KnownWords, Token},
    },
};

/// One name of an alert's subject.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NameForm {
    /// Its tokens, in the order of the record.
    pub tokens: Arc<[Token]>,
    /// Every date of birth that may go with the name.
    pub dates: Vec<BirthDate>,
    /// Value of the list "identity-kind".
    pub identity_kind: String,
    /// b'M', b'F', or 0 when unknown or neither.
    pub gender: u8,
    /// Known nationalities.
    pub nationalities: Vec<Country>,
    /// The name of an organisation, not of a person.
    pub is_organisation: bool,
    /// Made from another form, which its source gave.
    pub is_generated: bool,
}

/// One name of a record, as its words.
#[derive(Debug, Clone)]
struct ReadName {
    tokens: Arc<[Token]>,
    is_generated: bool,
}

impl ReadName {
    fn new(name: &pb::NameForm, tokens: Vec<Token>) -> Self {
        Self { tokens: tokens.into(), is_generated: name.origin() == pb::NameOrigin::Generated }
    }
}

/// The kind of identity that belongs to somebody else: its dates and numbers are not the subject's own.
pub const MISUSED: &str = "misused";
/// Kinds that say who the subject is, and not what the subject was called.
const OWN: [&str; 2] = ["confirmed", "unconfirmed"];

/// What names need of one identity, its names being read already or not.
struct Subject<'a, Name> {
    kind: &'a Option<pb::Code>,
    names: &'a [Name],
    birth_dates: &'a [pb::BirthDate],
    gender: Option<&'a pb::Code>,
    nationalities: &'a [pb::Party],
}

/// All names of the section. Dates of one identity hold for the aliases too: an alias is the same person, and an alert
/// seldom repeats the date. What is known of a misused identity stays with it.
pub fn name_forms(section: &pb::IdentitySection, normaliser: Normaliser) -> Vec<NameForm> {
    let persons: Vec<_> = section
        .identities
        .iter()
        .map(|identity| Subject {
            kind: &identity.kind,
            names: &identity.names,
            birth_dates: &identity.birth_dates,
            gender: identity.gender.as_ref(),
            nationalities: &identity.nationalities,
        })
        .collect();
    let organisations = section.organisations.iter().map(|organisation| (&organisation.kind, &organisation.names[..]));
    forms(&persons, organisations, |name| {
        Ok::<_, Infallible>(ReadName::new(name, tokens_of(name, normaliser, &mut Token::new)))
    })
    .unwrap_or_else(|never| match never {})
}

/// The part of an identity section that names need, each name as its bytes: candidates of a search share most of theirs,
/// and one that was read before is not decoded again.
#[derive(Clone, PartialEq, prost::Message)]
pub struct NamesOnly {
    #[prost(message, repeated, tag = "1")]
    identities: Vec<IdentityNames>,
    #[prost(message, repeated, tag = "4")]
    organisations: Vec<OrganisationNames>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct IdentityNames {
    #[prost(message, optional, tag = "1")]
    kind: Option<pb::Code>,
    #[prost(bytes = "bytes", repeated, tag = "2")]
    names: Vec<Bytes>,
    #[prost(message, repeated, tag = "3")]
    birth_dates: Vec<pb::BirthDate>,
    #[prost(message, optional, tag = "4")]
    gender: Option<pb::Code>,
    #[prost(message, repeated, tag = "5")]
    nationalities: Vec<pb::Party>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct OrganisationNames {
    #[prost(message, optional, tag = "1")]
    kind: Option<pb::Code>,
    #[prost(bytes = "bytes", repeated, tag = "2")]
    names: Vec<Bytes>,
}

/// Names that candidates of a search have had, by their bytes, and the words they consist of.
#[derive(Debug, Default)]
pub struct KnownNames {
    names: HashMap<Bytes, ReadName>,
    /// By their bytes in postings.
    spelt: HashMap<Vec<u8>, Arc<[Token]>>,
    words: KnownWords,
}

impl KnownNames {
    /// How many names and words there are.
    pub fn count(&self) -> usize {
        self.names.len() + self.spelt.len() + self.words.count()
    }

    /// All names of a section, as [`name_forms`] has them.
    pub fn forms(&mut self, section: &NamesOnly, normaliser: Normaliser) -> Result<Vec<NameForm>, prost::DecodeError> {
        let persons: Vec<_> = section
            .identities
            .iter()
            .map(|identity| Subject {
                kind: &identity.kind,
                names: &identity.names,
                birth_dates: &identity.birth_dates,
                gender: identity.gender.as_ref(),
                nationalities: &identity.nationalities,
            })
            .collect();
        let organisations =
            section.organisations.iter().map(|organisation| (&organisation.kind, &organisation.names[..]));
        forms(&persons, organisations, |name| self.read(name, normaliser))
    }

    /// The token of a word.
    pub fn token(&mut self, word: &str) -> Token {
        self.words.token(word)
    }

    /// The tokens of a name as postings spell it; `None` for bytes that are none.
    pub fn spelt(&mut self, spelt: &[u8]) -> Option<Arc<[Token]>> {
        if let Some(known) = self.spelt.get(spelt) {
            return Some(Arc::clone(known));
        }
        let tokens: Arc<[Token]> = signature::tokens(spelt, |word| self.words.token(word))?.into();
        self.spelt.insert(spelt.to_vec(), Arc::clone(&tokens));
        Some(tokens)
    }

    fn read(&mut self, name: &Bytes, normaliser: Normaliser) -> Result<ReadName, prost::DecodeError> {
        if let Some(known) = self.names.get(name) {
            return Ok(known.clone());
        }
        let decoded = pb::NameForm::decode(name.clone())?;
        let tokens = tokens_of(&decoded, normaliser, &mut |word| self.words.token(word));
        let mut known = ReadName::new(&decoded, tokens);
        // A posting has spelt it: whoever compared that name knows this one.
        if let Some(spelt) = self.spelt.get(signature::spelt(&known.tokens).get(1..).unwrap_or_default())
            && *spelt == known.tokens
        {
            known.tokens = Arc::clone(spelt);
        }
        // A copy of its own, or the name would keep its whole record.
        self.names.insert(Bytes::copy_from_slice(name), known.clone());
        Ok(known)
    }
}

fn forms<'a, Name: 'a, E>(
    persons: &[Subject<'a, Name>],
    organisations: impl Iterator<Item = (&'a Option<pb::Code>, &'a [Name])>,
    mut read: impl FnMut(&Name) -> Result<ReadName, E>,
) -> Result<Vec<NameForm>, E> {
    let mut own_dates: Vec<BirthDate> = persons
        .iter()
        .filter(|person| kind(person.kind) != MISUSED)
        .flat_map(|person| person.birth_dates.iter().flat_map(BirthDate::all))
        .collect();
    own_dates.sort_unstable();
    own_dates.dedup();
    let is_dated = |person: &Subject<'_, Name>| person.birth_dates.iter().flat_map(BirthDate::all).next().is_some();
    // A date that goes with an alias alone may be as false as the alias: it contradicts nothing of who has none.
    let are_of_aliases = !persons.iter().any(|person| OWN.contains(&kind(person.kind)) && is_dated(person));
    let mut forms = Vec::new();
    for person in persons {
        let identity_kind = kind(person.kind).to_owned();
        let dates: Vec<BirthDate> = if identity_kind == MISUSED {
            person.birth_dates.iter().flat_map(BirthDate::all).collect()
        } else {
            let unknown = (are_of_aliases && !own_dates.is_empty() && !is_dated(person)).then_some(BirthDate::UNKNOWN);
            unknown.into_iter().chain(own_dates.iter().copied()).collect()
        };
        let gender = gender(person.gender);
        let mut nationalities: Vec<Country> =
            person.nationalities.iter().map(|party| Country::new(&party.code)).filter(|c| c.is_known()).collect();
        nationalities.sort_unstable();
        nationalities.dedup();
        for name in person.names {
            let ReadName { tokens, is_generated } = read(name)?;
            if !tokens.is_empty() {
                forms.push(NameForm {
                    tokens,
                    dates: dates.clone(),
                    identity_kind: identity_kind.clone(),
                    gender,
                    nationalities: nationalities.clone(),
                    is_organisation: false,
                    is_generated,
                });
            }
        }
    }
    for (kind_of_name, names) in organisations {
        for name in names {
            let ReadName { tokens, is_generated } = read(name)?;
            if !tokens.is_empty() {
                forms.push(NameForm {
                    tokens,
                    dates: Vec::new(),
                    identity_kind: kind(kind_of_name).to_owned(),
                    gender: 0,
                    nationalities: Vec::new(),
                    is_organisation: true,
                    is_generated,
                });
            }
        }
    }
    Ok(forms)
}

/// b'M', b'F', or 0 when unknown or neither.
pub fn gender(code: Option<&pb::Code>) -> u8 {
    match code.and_then(|code| code.value.chars().next()).map(|letter| letter.to_ascii_uppercase()) {
        Some('M') => b'M',
        Some('F') => b'F',
        _ => 0,
    }
}

fn kind(code: &Option<pb::Code>) -> &str {
    code.as_ref().map_or("", |code| code.value.as_str())
}

fn tokens_of(name: &pb::NameForm, normaliser: Normaliser, token: &mut dyn FnMut(&str) -> Token) -> Vec<Token> {
    let parts: Vec<&str> =
        name.parts.iter().filter(|part| kind(&part.kind) != "title").map(|part| part.text.as_str()).collect();
    let tokens = normaliser.tokens_of(&parts, token);
    if tokens.is_empty() { normaliser.tokens_of(&[name.full_text.as_str()], token) } else { tokens }
}

#[cfg(test)]
mod tests {
    use alert_synth::Generator;

    use super::*;

    #[test]
    fn names_are_the_same_whether_all_of_the_section_is_decoded_or_the_names_alone() {
        let (generator, normaliser) = (Generator::new(3), Normaliser::default());
        let mut known = KnownNames::default();
        let mut names = 0;
        for number in 0..500 {
            let section = generator.person(number).identities.unwrap_or_default();
            let whole = name_forms(&section, normaliser);
            let alone = NamesOnly::decode(section.encode_to_vec().as_slice()).unwrap();
            for _ in 0..2 {
                assert_eq!(known.forms(&alone, normaliser).unwrap(), whole, "person {number}");
            }
            names += whole.len();
        }
        assert!(known.names.len() < names, "some names came twice");
    }
}

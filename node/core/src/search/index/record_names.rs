//! Reads the names of a stored alert in place, one at a time. A search scores hundreds of records, and for most of them
//! it needs only the first listed name. Decoding their identities would copy every word.

use std::cell::RefCell;

use prost::Message;
use smallvec::SmallVec;

use super::form::{self, Identity, KnownNames, NameForm, ReadName};
use crate::{
    alert::{RecordError, fields, sections},
    pb,
    search::{
        Normaliser,
        normalise::{country::Country, date::BirthDate},
    },
};

/// Field numbers; a test holds them against the messages.
mod field {
    /// Of `IdentitySection`.
    pub const PERSON: u32 = 1;
    pub const ORGANISATION: u32 = 4;
    /// Of `Identity`; the first two of `OrganisationIdentity` too.
    pub const KIND: u32 = 1;
    pub const NAME: u32 = 2;
    pub const BIRTH_DATE: u32 = 3;
    pub const GENDER: u32 = 4;
    pub const NATIONALITY: u32 = 5;
    /// Of `NameForm`.
    pub const PART: u32 = 1;
    pub const FULL_TEXT: u32 = 2;
    pub const ORIGIN: u32 = 5;
    /// Of `NamePart`.
    pub const PART_KIND: u32 = 1;
    pub const PART_TEXT: u32 = 2;
    /// Of `Code`.
    pub const VALUE: u32 = 2;
    /// Of `Party`.
    pub const PARTY: u32 = 1;
}

/// The identities of a record, their names not read yet.
#[derive(Default)]
pub struct RecordNames<'a> {
    identities: SmallVec<[Identity<'a>; 4]>,
    /// Each an encoded `pb::NameForm`, with the place of its identity.
    names: SmallVec<[(usize, &'a [u8]); 8]>,
}

impl<'a> RecordNames<'a> {
    /// Of an encoded `pb::Alert`; an error where it does not decode.
    pub fn new(alert: &'a [u8]) -> Result<Self, RecordError> {
        let mut read = Self::default();
        for of in [field::PERSON, field::ORGANISATION] {
            for section in contents(alert, sections::IDENTITIES) {
                contents(section?, of).try_for_each(|identity| read.add(identity?, of == field::ORGANISATION))?;
            }
        }
        form::complete(&mut read.identities);
        Ok(read)
    }

    fn add(&mut self, encoded: &'a [u8], is_organisation: bool) -> Result<(), RecordError> {
        let mut identity = Identity { is_organisation, ..Default::default() };
        for field in fields(encoded) {
            match field? {
                (field::KIND, _, code) => identity.kind = text(code, field::VALUE)?,
                (field::NAME, _, name) => self.names.push((self.identities.len(), name)),
                _ if is_organisation => {}
                (field::BIRTH_DATE, _, date) => identity.dates.extend(BirthDate::all(&pb::BirthDate::decode(date)?)),
                (field::GENDER, _, code) => identity.gender = form::gender(text(code, field::VALUE)?),
                (field::NATIONALITY, _, party) => identity.nationalities.push(Country::new(text(party, field::PARTY)?)),
                _ => {}
            }
        }
        self.identities.push(identity);
        Ok(())
    }

    /// All names, as [`form::name_forms`] has them; each is read when it is asked for.
    pub fn forms(
        &self,
        known: &RefCell<KnownNames>,
        normaliser: Normaliser,
    ) -> impl Iterator<Item = Result<NameForm, RecordError>> {
        self.names.iter().filter_map(move |(identity, name)| {
            form_of(&self.identities[*identity], name, &mut known.borrow_mut(), normaliser).transpose()
        })
    }
}

/// `None` for a name without a token.
fn form_of(
    identity: &Identity<'_>,
    name: &[u8],
    known: &mut KnownNames,
    normaliser: Normaliser,
) -> Result<Option<NameForm>, RecordError> {
    let (tokens, is_generated) = match known.recorded.get(name) {
        Some(known) => known.clone(),
        None => {
            let read = read(name, known, normaliser)?;
            known.recorded.insert(name.into(), read.clone());
            read
        }
    };
    Ok((!tokens.is_empty()).then(|| identity.form(tokens, is_generated)))
}

fn read(name: &[u8], known: &mut KnownNames, normaliser: Normaliser) -> Result<ReadName, RecordError> {
    let (mut parts, mut full_text, mut said) = (SmallVec::<[_; 8]>::new(), "", pb::NameForm::default());
    for field in fields(name) {
        match field? {
            (field::PART, _, part) => {
                let kind = contents(part, field::PART_KIND).last().transpose()?.unwrap_or_default();
                parts.push((text(kind, field::VALUE)?, text(part, field::PART_TEXT)?));
            }
            (field::FULL_TEXT, _, text) => full_text = utf8(text)?,
            (field::ORIGIN, whole, _) => said.merge(whole)?,
            _ => {}
        }
    }
    let tokens = form::tokens_of(parts.into_iter(), full_text, normaliser, &mut |word| known.token(word));
    Ok((known.name(tokens), said.origin() == pb::NameOrigin::Generated))
}

/// What each field of this number holds.
fn contents(message: &[u8], number: u32) -> impl Iterator<Item = Result<&[u8], RecordError>> {
    fields(message)
        .filter_map(move |field| field.map(|(own, _, content)| (own == number).then_some(content)).transpose())
}

/// The string in a field; empty where it is absent.
fn text(message: &[u8], number: u32) -> Result<&str, RecordError> {
    utf8(contents(message, number).last().transpose()?.unwrap_or_default())
}

fn utf8(bytes: &[u8]) -> Result<&str, RecordError> {
    std::str::from_utf8(bytes)
        .map_err(|error| RecordError::Alert(format!("an identity contains invalid UTF-8: {error}")))
}

#[cfg(test)]
mod tests {
    use alert_synth::Generator;

    use super::*;

    fn forms(alert: &[u8], known: &RefCell<KnownNames>) -> Result<Vec<NameForm>, RecordError> {
        RecordNames::new(alert)?.forms(known, Normaliser::default()).collect()
    }

    #[test]
    fn names_are_the_same_whether_the_section_is_decoded_or_read_in_place() {
        let (generator, known) = (Generator::new(3), RefCell::default());
        let mut all = Vec::new();
        for number in 0..2_000 {
            let mut alert = generator.person(number);
            let section = alert.identities.get_or_insert_default();
            if let Some(person) = section.identities.first_mut().filter(|_| number % 10 == 0) {
                let names = vec![pb::NameForm { full_text: "Acme Trading".into(), ..Default::default() }];
                section.organisations.push(pb::OrganisationIdentity {
                    kind: person.kind.clone(),
                    names,
                    ..Default::default()
                });
                let first_parts = person.names.iter_mut().filter_map(|name| name.parts.first_mut());
                first_parts
                    .for_each(|part| part.kind = Some(pb::Code { list: "name-part".into(), value: "title".into() }));
            }
            let decoded = form::name_forms(section, Normaliser::default());
            assert_eq!(forms(&alert.encode_to_vec(), &known).unwrap(), decoded, "person {number}");
            all.extend(decoded);
        }
        let says: [fn(&NameForm) -> bool; 5] = [
            |form| form.is_generated,
            |form| form.is_organisation,
            |form| form.dates.len() > 1,
            |form| form.nationalities.len() > 1,
            |form| form.gender == b'F',
        ];
        assert_eq!(says.map(|says| all.iter().any(says)), [true; 5], "each field was there to be compared");
    }

    #[test]
    fn a_damaged_record_is_read_as_the_decoder_reads_it_or_refused() {
        let whole = Generator::new(3).person(7).encode_to_vec();
        let mut refused = 0;
        for (at, flipped) in (0..whole.len()).flat_map(|at| [(at, 0x80), (at, 0x01)]) {
            let mut damaged = whole.clone();
            damaged[at] ^= flipped;
            match (forms(&damaged, &RefCell::default()), pb::Alert::decode(damaged.as_slice())) {
                (Ok(forms), Ok(alert)) => {
                    let decoded = form::name_forms(&alert.identities.unwrap_or_default(), Normaliser::default());
                    assert_eq!(forms, decoded, "byte {at}");
                }
                (Err(error), Ok(_)) => panic!("byte {at}: {error}"),
                (read, Err(_)) => refused += usize::from(read.is_err()),
            }
        }
        assert!(refused > 0);
    }
}

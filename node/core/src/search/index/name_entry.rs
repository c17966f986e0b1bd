//! The value of column family `names`: all that the [name index](crate::search::names) needs of one alert.

use serde::{Deserialize, Serialize};

use super::{
    IndexInput,
    form::{NameForm, name_forms},
    key::Head,
};
use crate::{
    alert::{AlertId, LabelId, Partition, StoredAlert},
    pb,
    search::{
        Normaliser, Normalisers,
        normalise::{
            country::Country,
            date::BirthDate,
            name::{Role, Token},
            retyped,
        },
        session::unreadable,
    },
    state::{View, ViewError, family::Family},
};

/// The names of one active alert.
#[derive(Debug, Serialize, Deserialize)]
pub struct NameEntry {
    pub label: LabelId,
    pub priority: u8,
    pub created_at_ms: u64,
    pub identities: Vec<EntryIdentity>,
}

/// Consecutive names that share their details.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EntryIdentity {
    pub traits: Traits,
    pub dates: Vec<BirthDate>,
    /// Each name is its words, separated by spaces. A word is its [`Role`] as a digit, followed by its letters.
    pub names: Vec<(Origin, String)>,
}

/// The details of an identity that many persons share.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Traits {
    /// Value of the list "identity-kind".
    pub kind: String,
    /// b'M', b'F', or 0 when unknown or neither.
    pub gender: u8,
    pub nationalities: Vec<Country>,
    pub is_organisation: bool,
}

/// Where a name comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Origin {
    Source,
    /// Derived from a name that the source gave.
    Generated,
    /// The [second reading](retyped) of the name before it.
    Retyped,
}

impl NameEntry {
    /// `None` for an alert without names.
    pub fn of(input: &IndexInput<'_>) -> Option<Self> {
        let identities = identities(input.alert, input.normaliser);
        let IndexInput { label, priority, created_at_ms, .. } = *input;
        (!identities.is_empty()).then_some(Self { label, priority, created_at_ms, identities })
    }

    /// Releases before 0.5.0 indexed a double-encoded name only as written. This adds its repaired form from the record.
    pub(in crate::search) fn add_repairs(&mut self, view: &dyn View, head: Head, id: AlertId) -> Result<(), ViewError> {
        let mut names = self.identities.iter().flat_map(|identity| &identity.names);
        // A held entry also has the names of earlier versions.
        if head.partition != Partition::Held
            && names.any(|(_, name)| may_be_double_encoded(name))
            && let Some(normaliser) = Normalisers::default().get(head.normaliser)
            && let Some(record) = view.get(Family::Alerts, id.as_bytes())?
        {
            let alert = StoredAlert::decode(&record).and_then(|record| record.to_alert());
            self.identities = identities(&alert.map_err(|error| unreadable(id, error))?, normaliser);
        }
        Ok(())
    }
}

/// True if the first byte of a UTF-8 sequence, read as Latin-1, is followed by no plain letter. Most second bytes read
/// as signs, which end a word.
fn may_be_double_encoded(words: &str) -> bool {
    let mut rests = words.split(['Ã', 'Ä', 'Å', 'Æ', 'È', 'Ì', 'Î', 'Ï', 'Ð', 'Ñ', 'Ø', 'Ù', 'Ú', 'Û']).skip(1);
    !words.is_ascii() && rests.any(|rest| !rest.starts_with(|next: char| next.is_ascii_alphabetic()))
}

pub(super) fn identities(alert: &pb::Alert, normaliser: Normaliser) -> Vec<EntryIdentity> {
    let mut identities: Vec<EntryIdentity> = Vec::new();
    let forms = alert.identities.iter().flat_map(|section| name_forms(section, normaliser));
    for NameForm { tokens, dates, traits, is_generated } in forms {
        let origin = if is_generated { Origin::Generated } else { Origin::Source };
        let retyped = retyped::name(&tokens, tokens.iter().map(|token| token.original.as_str()));
        let names = [(origin, text(&tokens))].into_iter().chain(retyped.map(|name| (Origin::Retyped, text(&name))));
        match identities.last_mut() {
            Some(last) if last.traits == traits && last.dates == dates[..] => last.names.extend(names),
            _ => identities.push(EntryIdentity { traits, dates: dates.into_vec(), names: names.collect() }),
        }
    }
    identities
}

fn text(tokens: &[Token]) -> String {
    let mut text = String::with_capacity(tokens.iter().map(|token| token.original.len() + 2).sum());
    for token in tokens {
        text.push(char::from(b'0' + token.role as u8));
        text.push_str(&token.original);
        text.push(' ');
    }
    text.pop();
    text
}

/// The token of one word of [`EntryIdentity::names`].
pub fn token(word: &str) -> Result<Token, ViewError> {
    let role = word.bytes().next().and_then(|digit| Role::from_byte(digit.wrapping_sub(b'0')));
    let role = role.ok_or_else(|| ViewError("a word in column family 'names' has no role".into()))?;
    let mut token = Token::new(&word[1..]);
    token.role = role;
    Ok(token)
}

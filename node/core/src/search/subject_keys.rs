//! Hashes that say whether two records have one subject. Order, case and descriptive fields do not matter.
//!
//! They are stored, so they always use the first normaliser.

use std::{cell::Cell, collections::BTreeSet};

use prost::Message;
use serde::{Deserialize, Serialize};

use super::{
    identifier,
    normalise::{name::Token, number::NumberKind, scripts::Script},
    sharing::{is_about_an_object, is_strong, of_subject},
    version::SHIPPED,
};
use crate::{codec, pb};

pub(crate) type SubjectKey = [u8; 16];

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SubjectKeys {
    /// Changes with any name, date of birth or number.
    pub whole: SubjectKey,
    /// Each identifies the subject alone: a strong number, a name with a full date of birth, and `whole`.
    pub identifying: BTreeSet<SubjectKey>,
}

pub(crate) fn hash(value: impl Serialize) -> SubjectKey {
    *blake3::hash(&codec::encode(&value)).as_bytes().first_chunk().expect("a BLAKE3 hash has 32 bytes")
}

/// One way to write a word in Latin script.
type Spelling<'a> = &'a dyn Fn(&Token) -> &str;

/// The sorted words of each name that the source gave.
fn names(forms: &[pb::NameForm], spelling: Spelling<'_>) -> impl Iterator<Item = Vec<String>> {
    forms.iter().filter(|form| form.origin() != pb::NameOrigin::Generated).filter_map(move |form| {
        let parts = form.parts.iter().filter(|part| part.kind.as_ref().is_none_or(|kind| kind.value != "title"));
        let parts =
            parts.map(|part| part.text.as_str()).chain(form.parts.is_empty().then_some(form.full_text.as_str()));
        let tokens = SHIPPED[0].tokens(&Vec::from_iter(parts));
        let spelt =
            tokens.iter().map(|it| if it.script == Script::Latin { spelling(it) } else { it.original.as_str() });
        let mut words = Vec::from_iter(Vec::from_iter(spelt).join(" ").split(' ').map(str::to_owned));
        words.sort_unstable();
        // A placeholder has no words.
        (words != [""]).then_some(words)
    })
}

/// One key for each name that the source gave.
pub(super) fn name_keys(forms: &[pb::NameForm]) -> impl Iterator<Item = SubjectKey> {
    names(forms, &|word| &word.original).map(hash)
}

/// The key of a document's number; `None` if the text has neither letters nor digits.
pub(crate) fn document_key(number: &str) -> Option<SubjectKey> {
    Some(SHIPPED[0].plain(number)).filter(|it| !it.is_empty()).map(hash)
}

/// One key for each number of an object, also of a car that is attached to a person's alert.
pub(super) fn object_keys(alert: &pb::Alert) -> impl Iterator<Item = SubjectKey> {
    let numbers = identifier::of_sections(None, alert.objects.as_ref(), SHIPPED[0]);
    numbers.into_iter().map(|it| hash(("object", it.kind as u8, it.number)))
}

fn identities(alert: &pb::Alert) -> impl Iterator<Item = &pb::Identity> {
    let all = alert.identities.iter().filter(|_| !is_about_an_object(alert)).flat_map(|it| &it.identities);
    all.filter(|it| is_own(it))
}

fn is_own(identity: &pb::Identity) -> bool {
    identity.kind.as_ref().is_none_or(|kind| kind.value != "misused")
}

fn is_full(date: &pb::BirthDate) -> bool {
    // Registers write these days for an unknown one.
    date.year > Some(1901) && date.month.zip(date.day).is_some_and(|day| !matches!(day, (1 | 7, 1) | (12, 31)))
}

/// Each name by its sound, with a full date of birth. A corrected spelling keeps these keys.
pub(crate) fn sounds(alert: &pb::Alert) -> BTreeSet<SubjectKey> {
    let mut keys = BTreeSet::new();
    for identity in identities(alert) {
        for name in names(&identity.names, &|word| word.skeleton()) {
            let dates = identity.birth_dates.iter().filter(|it| is_full(it));
            keys.extend(dates.map(|it| hash((&name, it.year, it.month, it.day))));
        }
    }
    keys
}

/// True if each record has at least two names, dates of birth or numbers, and they share none. No correction of a
/// record does that.
pub(crate) fn are_unrelated(one: &pb::Alert, other: &pb::Alert) -> bool {
    let [one, other] = [one, other].map(|alert| {
        let mut marks = BTreeSet::from_iter(of_subject(alert, SHIPPED[0]).iter().map(|it| hash(&it.number)));
        for identity in identities(alert) {
            marks.extend(names(&identity.names, &|word| word.skeleton()).map(hash));
            marks.extend(identity.birth_dates.iter().map(|it| hash((it.year, it.month, it.day))));
        }
        marks
    });
    one.len().min(other.len()) >= 2 && one.is_disjoint(&other)
}

impl SubjectKeys {
    fn parts(&self) -> impl Iterator<Item = &SubjectKey> {
        self.identifying.iter().filter(|it| **it != self.whole || self.identifying.len() == 1)
    }

    /// True if everything that identifies this subject also identifies `other`.
    pub fn is_within(&self, other: &Self) -> bool {
        self.whole == other.whole
            || !self.identifying.is_empty() && self.parts().all(|it| other.identifying.contains(it))
    }

    pub fn of(alert: &pb::Alert) -> Self {
        Self::spelt(alert, &|word| &word.original)
    }

    /// The identifying keys, also without diacritics: MÜLLER has those of MULLER and of MUELLER.
    pub fn in_any_spelling(alert: &pb::Alert) -> BTreeSet<SubjectKey> {
        let has_others = Cell::new(false);
        let mut keys = Self::spelt(alert, &|word| {
            has_others.set(has_others.get() || word.base != word.original || word.expanded() != word.original);
            &word.original
        })
        .identifying;
        let others: [Spelling<'_>; 2] = [&|word| &word.base, &|word| word.expanded()];
        keys.extend(others.into_iter().filter(|_| has_others.get()).flat_map(|it| Self::spelt(alert, it).identifying));
        keys
    }

    fn spelt(alert: &pb::Alert, spelling: Spelling<'_>) -> Self {
        Self::with_all(alert, spelling).0
    }

    /// Also returns a key for each name, date of birth and number, however little it identifies.
    pub fn with_all(alert: &pb::Alert, spelling: Spelling<'_>) -> (Self, BTreeSet<SubjectKey>) {
        let (mut all, mut identifying) = (BTreeSet::new(), BTreeSet::new());
        let mut add = |key, is_identifying: bool| {
            all.insert(key);
            identifying.extend(is_identifying.then_some(key));
        };
        for it in of_subject(alert, SHIPPED[0]) {
            let issuer =
                (it.country, &it.make, &it.currency, (it.kind == NumberKind::NationalNumber).then_some(&it.type_code));
            add(hash(("number", it.kind as u8, issuer, &it.number, &it.range_to, &it.object_class)), is_strong(&it));
        }
        if let Some(section) = alert.identities.as_ref().filter(|_| !is_about_an_object(alert)) {
            for identity in &section.identities {
                let is_own = is_own(identity);
                for name in names(&identity.names, spelling).map(hash) {
                    add(hash(("name", is_own, name)), false);
                    for date in &identity.birth_dates {
                        add(
                            hash(("born", is_own, name, date.year, date.month, date.day, date.year_to)),
                            is_own && is_full(date),
                        );
                    }
                }
            }
            let organisations = section.organisations.iter().flat_map(|it| names(&it.names, spelling));
            organisations.for_each(|name| add(hash(("organisation", name)), false));
        }
        let is_nameless = all.is_empty();
        let whole = if is_nameless {
            hash((
                alert.identities.as_ref().map(Message::encode_to_vec),
                alert.objects.as_ref().map(Message::encode_to_vec),
            ))
        } else {
            hash(&all)
        };
        identifying.extend((!is_nameless).then_some(whole));
        (Self { whole, identifying }, all)
    }
}

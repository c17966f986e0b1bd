//! All index entries of one alert.

use std::collections::BTreeMap;

use super::{
    form::{self, NameForm},
    key::{self, Head, NumberKey, Tail},
    name_entry::NameEntry,
    range,
    signature::NumberSignature,
};
use crate::{
    alert::{AlertId, LabelId, Partition},
    codec, pb,
    search::{
        Normaliser, identifier,
        normalise::number::{self, NumberKind},
    },
    state::family::Family,
};

/// An active alert, as the index sees it.
#[derive(Debug, Clone, Copy)]
pub struct IndexInput<'a> {
    /// The alert.
    pub id: AlertId,
    /// Which lists it is in.
    pub partition: Partition,
    /// Kept in each value, decides visibility.
    pub label: LabelId,
    /// Of its category; 0 is the highest.
    pub priority: u8,
    /// Replicated time of its creation, milliseconds since 1970.
    pub created_at_ms: u64,
    /// What to derive under.
    pub normaliser: Normaliser,
    /// The record.
    pub alert: &'a pb::Alert,
}

impl IndexInput<'_> {
    /// Its names.
    pub fn forms(&self) -> impl Iterator<Item = NameForm> {
        self.alert.identities.iter().flat_map(|section| form::name_forms(section, self.normaliser))
    }
}

/// Emits every entry (family, key, value) of `input`, each key once, in key order. The same input gives the same
/// entries on every node.
pub fn derive(input: &IndexInput<'_>, emit: &mut dyn FnMut(Family, Vec<u8>, Vec<u8>)) {
    let mut entries = Entries {
        head: Head { normaliser: input.normaliser.version(), partition: input.partition },
        tail: Tail { priority: input.priority, created_at_ms: input.created_at_ms, id: input.id },
        label: input.label,
        numbers: BTreeMap::new(),
    };
    for identifier in identifier::identifiers(input.alert, input.normaliser) {
        entries.number(&identifier);
    }
    for (key, signature) in entries.numbers {
        emit(Family::Number, key, signature.encode());
    }
    if let Some(names) = NameEntry::of(input) {
        emit(Family::Names, entries.head.names(input.id), codec::encode(&names));
    }
}

struct Entries {
    head: Head,
    tail: Tail,
    label: LabelId,
    numbers: BTreeMap<Vec<u8>, NumberSignature>,
}

impl Entries {
    fn number(&mut self, identifier: &identifier::Identifier) {
        let signature = NumberSignature { label: self.label, kind: Some(identifier.kind), country: identifier.country };
        self.number_key(NumberKey::Whole, &identifier.number, signature);
        identifier.parts.iter().for_each(|part| self.number_key(NumberKey::Part, &part.number, signature));
        if identifier.kind == NumberKind::Vin {
            let parts = identifier.parts.iter().filter(|part| !part.is_cut).map(|part| &part.number);
            for tail in parts.chain([&identifier.number]).filter_map(|vin| number::vin_tail(vin)) {
                self.number_key(NumberKey::VinTail, &tail, signature);
            }
        }
        if let Some(to) = &identifier.range_to {
            // No block leads to it where the range crosses a letter.
            self.number_key(NumberKey::Whole, to, signature);
            for block in range::blocks(&identifier.number, to) {
                self.number_key(NumberKey::Block, &block, signature);
            }
        }
    }

    fn number_key(&mut self, what: NumberKey, number: &str, signature: NumberSignature) {
        let key = key::with_tail(self.head.number(key::number_hash(what, number)), self.tail);
        self.numbers.entry(key).and_modify(|present| present.merge(signature)).or_insert(signature);
    }
}

//! All index entries of one alert.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{
    form::{self, NameForm},
    key::{self, Head, NumberKey, Tail},
    name_entry, range,
    signature::NumberSignature,
};
use crate::{
    alert::{AlertId, LabelId, Partition},
    codec, pb,
    search::{
        Normaliser, identifier,
        normalise::{
            country::Country,
            number::{self, NumberKind},
        },
        sharing,
    },
    state::{View, ViewError, family::Family},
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
    let IndexInput { id, partition, label, priority, created_at_ms, normaliser, alert } = *input;
    let placement = Placement { partition, label, tail: Tail { priority, created_at_ms, id } };
    IndexKeys::of(alert, normaliser).emit(placement, emit);
}

/// The part of the index entries that follows from the state, and not from the record.
#[derive(Clone, Copy)]
pub(crate) struct Placement {
    pub partition: Partition,
    pub label: LabelId,
    pub tail: Tail,
}

/// The part of the index entries that follows from the record. Commands carry it, so its form must not change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct IndexKeys {
    normaliser: u32,
    /// By hash, each once.
    numbers: Vec<Number>,
    /// The encoded `NameEntry::identities`; empty if there are none.
    #[serde(with = "serde_bytes")]
    names: Vec<u8>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
struct Number {
    hash: [u8; 8],
    /// As in the encoded signature.
    kind: u8,
    country: Country,
    /// Another alert with this number may be on the same subject.
    is_strong: bool,
}

impl Number {
    fn signature(self, label: LabelId) -> NumberSignature {
        NumberSignature { label, kind: NumberKind::from_byte(self.kind), country: self.country }
    }
}

impl IndexKeys {
    pub fn of(alert: &pb::Alert, normaliser: Normaliser) -> Self {
        let mut numbers = Numbers::default();
        identifier::identifiers(alert, normaliser).iter().for_each(|identifier| numbers.add(identifier));
        let (identities, mut names) = (name_entry::identities(alert, normaliser), Vec::new());
        if !identities.is_empty() {
            codec::encode_into(&identities, &mut names);
        }
        Self { normaliser: normaliser.version(), numbers: numbers.0.into_values().collect(), names }
    }

    pub fn normaliser(&self) -> u32 {
        self.normaliser
    }

    /// At least the encoded size of its lists.
    pub fn bytes_max(&self) -> usize {
        size_of_val(&self.numbers[..]) + self.names.len()
    }

    pub fn emit(
        &self,
        Placement { partition, label, tail }: Placement,
        emit: &mut dyn FnMut(Family, Vec<u8>, Vec<u8>),
    ) {
        let head = Head { normaliser: self.normaliser, partition };
        for number in &self.numbers {
            emit(Family::Number, key::with_tail(&head.number(number.hash), tail), number.signature(label).encode());
        }
        if !self.names.is_empty() {
            // The fields of a `NameEntry`.
            let mut entry = codec::encode(&(label, tail.priority, tail.created_at_ms));
            entry.extend_from_slice(&self.names);
            emit(Family::Names, head.names(tail.id), entry);
        }
    }

    /// False if [`sharing_an_identifier`](sharing::sharing_an_identifier) would certainly find nothing.
    pub fn may_share_an_identifier(&self, view: &dyn View) -> Result<bool, ViewError> {
        let mut cursor = None;
        for number in self.numbers.iter().filter(|number| number.is_strong) {
            for partition in [Partition::Open, Partition::Covert] {
                let prefix = Head { normaliser: self.normaliser, partition }.number(number.hash);
                let cursor = cursor.get_or_insert_with(|| view.cursor(Family::Number));
                cursor.seek(&prefix, &prefix)?;
                if cursor.entry().is_some() {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }
}

#[derive(Default)]
struct Numbers(BTreeMap<[u8; 8], Number>);

impl Numbers {
    fn add(&mut self, identifier: &identifier::Identifier) {
        let signature = NumberSignature { label: 0, kind: Some(identifier.kind), country: identifier.country };
        self.key(NumberKey::Whole, &identifier.number, signature).is_strong |= sharing::is_strong(identifier);
        for part in &identifier.parts {
            self.key(NumberKey::Part, &part.number, signature);
        }
        if identifier.kind == NumberKind::Vin {
            let parts = identifier.parts.iter().filter(|part| !part.is_cut).map(|part| &part.number);
            for tail in parts.chain([&identifier.number]).filter_map(|vin| number::vin_tail(vin)) {
                self.key(NumberKey::VinTail, &tail, signature);
            }
        }
        if let Some(to) = &identifier.range_to {
            // No block leads to it where the range crosses a letter.
            self.key(NumberKey::Whole, to, signature);
            for block in range::blocks(&identifier.number, to) {
                self.key(NumberKey::Block, &block, signature);
            }
        }
    }

    fn key(&mut self, what: NumberKey, number: &str, mut signature: NumberSignature) -> &mut Number {
        let (hash, kind_of) =
            (key::number_hash(what, number), |it: NumberSignature| it.kind.map_or(0, |kind| kind as u8));
        let new = Number { hash, kind: kind_of(signature), country: signature.country, is_strong: false };
        let number = self.0.entry(hash).or_insert(new);
        signature.merge(number.signature(0));
        (number.kind, number.country) = (kind_of(signature), signature.country);
        number
    }
}

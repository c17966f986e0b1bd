//! Collects the writes of one batch in an overlay and keeps the state hash up to date.

use std::{collections::HashMap, sync::Arc};

use super::{
    Meta, Overlay, View, ViewError, Write,
    command::{Done, Outcome},
    family::{self, Family, is_hashed, sys},
    feed::{Change, FeedEntry},
};
use crate::{
    alert::{AlertId, Label, LabelId, RuleSet},
    codec,
    search::Normalisers,
};

const DECODED_LABELS_MAX: usize = 1024;

/// What apply keeps in memory between batches. All of it follows from the state: it may be dropped at any time, and
/// must be when another state is installed.
#[derive(Debug, Default)]
pub struct Caches {
    pub(super) rules: super::RuleCache,
    pub(super) normalisers: Normalisers,
    /// Never iterated, so its order cannot show.
    labels: HashMap<Label, LabelId>,
    decoded_labels: HashMap<Vec<u8>, Arc<Label>>,
    /// No answer to a request that is kept is older than this, in replicated milliseconds; `None` = not known.
    pub(super) requests_since_ms: Option<u64>,
    /// No session that is remembered has been silent since before this; `None` = not known.
    pub(super) sessions_since_ms: Option<u64>,
}

impl Caches {
    /// Empty, on a node that has these normalisers.
    pub fn new(normalisers: Normalisers) -> Self {
        Self { normalisers, ..Self::default() }
    }

    pub(super) fn decode_label(&mut self, bytes: &[u8]) -> Result<Arc<Label>, ViewError> {
        if let Some(label) = self.decoded_labels.get(bytes) {
            return Ok(label.clone());
        }
        let label = Arc::new(Label::decode(bytes)?);
        // A rejected command leaves its label here too, so they have a limit.
        if self.decoded_labels.len() == DECODED_LABELS_MAX {
            self.decoded_labels.clear();
        }
        self.decoded_labels.insert(bytes.into(), label.clone());
        Ok(label)
    }

    /// Forgets everything that follows from the state.
    pub fn clear(&mut self) {
        *self = Self::new(self.normalisers);
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum RunKind {
    /// It has written to a source's record.
    Sync,
    Other,
}

/// The overlay of one batch with its counters.
pub(super) struct Writer<'a> {
    overlay: Overlay<'a>,
    pub meta: Meta,
    /// [`sys::DUE_FROM`].
    due_from: Vec<u8>,
    pub caches: &'a mut Caches,
    /// The current command is part of a run that has reached the change limit.
    pub is_at_limit: bool,
    /// The run that the current command is part of.
    pub run: Option<RunKind>,
}

impl<'a> Writer<'a> {
    pub fn new(base: &'a dyn View, caches: &'a mut Caches) -> Result<Self, ViewError> {
        Ok(Self {
            meta: Meta::read(base)?,
            due_from: read_due_from(base)?,
            overlay: Overlay::new(base),
            caches,
            is_at_limit: false,
            run: None,
        })
    }

    /// The answer of a command that took effect, or had nothing to do.
    pub fn done(&self, id: AlertId, version: u64, state: i32, outcome: Outcome) -> Done {
        Done { id, version, revision: self.meta.revision, state, outcome, repeated: false }
    }

    /// The same, about nothing in particular.
    pub fn done_without_id(&self, outcome: Outcome) -> Done {
        self.done(AlertId::from_bytes([0; 16]), 0, 0, outcome)
    }

    /// What the batch has made of the state so far.
    pub fn view(&self) -> &Overlay<'a> {
        &self.overlay
    }

    /// For writes to column families outside the state hash.
    pub fn unhashed(&mut self) -> &mut Overlay<'a> {
        &mut self.overlay
    }

    /// The rules in force; `None` before the cluster is founded.
    pub fn rules(&mut self) -> Result<Option<Arc<RuleSet>>, ViewError> {
        self.caches.rules.get(&self.overlay, &self.meta)
    }

    pub fn get(&self, family: Family, key: &[u8]) -> Result<Option<Vec<u8>>, ViewError> {
        self.overlay.get(family, key)
    }

    /// Puts (`Some`) or deletes (`None`) a key.
    pub fn set(&mut self, family: Family, key: Vec<u8>, value: Option<Vec<u8>>) -> Result<(), ViewError> {
        let old = if is_hashed(family, &key) { self.overlay.get(family, &key)? } else { None };
        self.replace(family, key, old, value);
        Ok(())
    }

    /// [`Self::set`] for a key whose value `old` was just read.
    pub fn replace(&mut self, family: Family, key: Vec<u8>, old: Option<Vec<u8>>, value: Option<Vec<u8>>) {
        if is_hashed(family, &key) {
            if old == value {
                return;
            }
            if let Some(old) = old {
                self.meta.state_hash = self.meta.state_hash.wrapping_sub(entry_hash(family, &key, &old));
            }
            if let Some(new) = &value {
                self.meta.state_hash = self.meta.state_hash.wrapping_add(entry_hash(family, &key, new));
            }
        }
        self.put(family, key, value);
    }

    /// Puts a key that is known to be absent: saves the look-up.
    pub fn insert(&mut self, family: Family, key: Vec<u8>, value: Vec<u8>) {
        if is_hashed(family, &key) {
            self.meta.state_hash = self.meta.state_hash.wrapping_add(entry_hash(family, &key, &value));
        }
        self.put(family, key, Some(value));
    }

    fn put(&mut self, family: Family, key: Vec<u8>, value: Option<Vec<u8>>) {
        if family == Family::Expiry && value.is_some() && key < self.due_from {
            self.set_due_from(key.clone());
        }
        self.overlay.set(family, key, value);
    }

    pub fn set_due_from(&mut self, key: Vec<u8>) {
        self.due_from.clone_from(&key);
        self.overlay.set(Family::Sys, sys::DUE_FROM.to_vec(), Some(key));
    }

    /// Writes into the feed what the present revision changed.
    pub fn tell(&mut self, change: Change) {
        let entry = FeedEntry { at_ms: self.meta.time_ms, change };
        self.insert(Family::Changes, family::change(self.meta.revision), codec::encode(&entry));
    }

    /// The number of a label, a new one at its first use.
    pub fn intern(&mut self, label: &Label) -> Result<LabelId, ViewError> {
        if let Some(id) = self.caches.labels.get(label) {
            return Ok(*id);
        }
        let bytes = label.encode();
        let by_hash = [sys::LABEL_BY_HASH, blake3::hash(&bytes).as_bytes()].concat();
        let id = match self.get(Family::Sys, &by_hash)? {
            Some(id) => codec::decode(&id)?,
            None => {
                let id = self.meta.next_label;
                self.meta.next_label += 1;
                self.insert(Family::Sys, label_key(id), bytes);
                self.insert(Family::Sys, by_hash, codec::encode(&id));
                id
            }
        };
        self.caches.labels.insert(label.clone(), id);
        Ok(id)
    }

    /// All writes, the counters among them.
    pub fn finish(mut self) -> (Vec<Write>, Meta) {
        self.overlay.set(Family::Sys, sys::META.to_vec(), Some(codec::encode(&self.meta)));
        (self.overlay.into_writes(), self.meta)
    }
}

pub(super) fn read_due_from(view: &dyn View) -> Result<Vec<u8>, ViewError> {
    Ok(view.get(Family::Sys, sys::DUE_FROM)?.unwrap_or_default())
}

/// The label of a number.
pub fn read_label(view: &dyn View, id: LabelId) -> Result<Arc<Label>, ViewError> {
    let bytes = view
        .get(Family::Sys, &label_key(id))?
        .ok_or_else(|| ViewError(format!("label {id} is referenced but does not exist")))?;
    Ok(Arc::new(Label::decode(&bytes)?))
}

fn label_key(id: LabelId) -> Vec<u8> {
    [sys::LABEL_BY_ID, &id.to_be_bytes()].concat()
}

/// The part of one entry in the additive state hash.
pub fn entry_hash(family: Family, key: &[u8], value: &[u8]) -> u128 {
    let mut hasher = blake3::Hasher::new();
    hasher.update(family.name().as_bytes());
    hasher.update(&(key.len() as u64).to_le_bytes());
    hasher.update(key);
    hasher.update(value);
    let bytes = hasher.finalize();
    u128::from_le_bytes(bytes.as_bytes()[..16].try_into().expect("a hash of 32 bytes has a first half"))
}

/// The state hash computed anew from all entries: what `Meta::state_hash` must equal.
pub fn full_hash(view: &dyn View) -> Result<u128, ViewError> {
    let mut sum = 0u128;
    let mut add = |family: Family, prefix: &[u8]| {
        super::scan_prefix(view, family, prefix, |key, value| {
            sum = sum.wrapping_add(entry_hash(family, key, value));
            Ok(true)
        })
    };
    Family::ALL.iter().filter(|family| family.is_primary()).try_for_each(|family| add(*family, b""))?;
    sys::REPLICATED.iter().try_for_each(|prefix| add(Family::Sys, prefix))?;
    Ok(sum)
}

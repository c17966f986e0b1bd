//! The name index in memory. It is derived from column family `names`, and has the same content at every revision.
//!
//! Each partition is a stack of immutable segments. A batch of writes adds a small segment, and marks the alerts that it
//! replaces in older ones. Merges keep the stack low. A clone is a snapshot.
//!
//! How the alerts are divided among segments differs between nodes, and must never affect a response.

mod builder;
pub(super) mod features;
mod merge;
pub(super) mod segment;
pub(super) mod tables;
pub(super) mod word;

use std::{collections::BTreeMap, fmt, sync::Arc};

use fixedbitset::FixedBitSet;

pub use self::merge::{Merge, Merged};
use self::{builder::Builder, segment::Segment};
use super::index::{key::Head, name_entry::NameEntry};
use crate::{
    alert::{AlertId, LabelId, Partition},
    codec,
    state::{View, ViewError, Write, family::Family, scan_prefix},
};

/// The frequency key under which every alert is counted.
pub(super) const ALL_ALERTS: u64 = 0;

/// The names of all alerts at one revision.
#[derive(Clone, Default)]
pub struct NameIndex {
    /// Oldest layer first.
    stacks: BTreeMap<Head, Vec<Layer>>,
}

/// A segment, and the alerts that have been removed from it.
#[derive(Clone)]
pub(super) struct Layer {
    pub segment: Arc<Segment>,
    /// Empty until the first removal.
    removed: Arc<FixedBitSet>,
}

impl Layer {
    fn new(segment: Segment) -> Self {
        Self { segment: Arc::new(segment), removed: Arc::default() }
    }

    /// False if the alert at this position was removed.
    pub fn has(&self, alert: u32) -> bool {
        !self.removed.contains(alert as usize)
    }

    /// Returns the alert's position, if it was here.
    fn remove(&mut self, id: AlertId) -> Option<u32> {
        let alert = self.segment.position_of(id).filter(|alert| self.has(*alert))?;
        Arc::make_mut(&mut self.removed).grow_and_insert(alert as usize);
        Some(alert)
    }
}

impl NameIndex {
    /// Builds the index of `view`.
    pub fn load(view: &dyn View) -> Result<Self, ViewError> {
        let (mut index, mut builders) = (Self::default(), BTreeMap::<Head, Builder>::new());
        scan_prefix(view, Family::Names, b"", |key, value| {
            let (head, id) = parse_key(key)?;
            let (stack, builder) = (index.stacks.entry(head).or_default(), builders.entry(head).or_default());
            if head.partition == Partition::Held && builder.alerts() == merge::HELD_SEGMENT_ALERTS {
                stack.push(std::mem::take(builder).into_layer(head));
            }
            let mut entry: NameEntry = codec::decode(value)?;
            entry.add_repairs(view, head, id)?;
            builder.add(id, entry, stack)?;
            Ok(true)
        })?;
        for (head, builder) in builders {
            index.stacks.entry(head).or_default().push(builder.into_layer(head));
        }
        Ok(index)
    }

    /// The index after a batch of `writes` to any column families.
    pub fn after(self: &Arc<Self>, writes: &[Write]) -> Result<Arc<Self>, ViewError> {
        let of_names = writes.iter().filter(|(family, ..)| *family == Family::Names);
        // The last write of a key counts.
        let changes: BTreeMap<_, _> = of_names.map(|(_, key, value)| (key, value)).collect();
        if changes.is_empty() {
            return Ok(self.clone());
        }
        let (mut next, mut builders) = (Self::clone(self), BTreeMap::<Head, Builder>::new());
        for (key, value) in changes {
            let (head, id) = parse_key(key)?;
            let (stack, builder) = (next.stacks.entry(head).or_default(), builders.entry(head).or_default());
            if let Some((alert, layer)) = stack.iter_mut().find_map(|layer| Some((layer.remove(id)?, layer))) {
                builder.subtract(&layer.segment, alert);
            }
            if let Some(value) = value {
                builder.add(id, codec::decode(value)?, stack)?;
            }
        }
        for (head, builder) in builders {
            merge::push(next.stacks.entry(head).or_default(), builder.into_layer(head));
        }
        Ok(Arc::new(next))
    }

    /// Drops the names of one normaliser version.
    pub fn drop_normaliser(&mut self, version: u32) {
        self.stacks.retain(|head, _| head.normaliser != version);
    }

    /// An estimate of its memory.
    pub fn bytes(&self) -> usize {
        self.stacks.values().flatten().map(|layer| layer.segment.bytes()).sum()
    }

    pub(super) fn layers(&self, head: Head) -> &[Layer] {
        self.stacks.get(&head).map_or(&[], Vec::as_slice)
    }

    /// Numbers whose sum for each label is the number of alerts with this frequency key.
    pub(super) fn counts(&self, head: Head, key: u64) -> impl Iterator<Item = (LabelId, i32)> {
        self.layers(head).iter().flat_map(move |layer| layer.segment.counts.get(key))
    }
}

impl fmt::Debug for NameIndex {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("NameIndex").field("bytes", &self.bytes()).finish()
    }
}

fn parse_key(key: &[u8]) -> Result<(Head, AlertId), ViewError> {
    Head::of_names(key).ok_or_else(|| ViewError("cannot parse a key in column family 'names'".into()))
}

//! Merges segments: small ones during a write, and large ones in the background.

use std::sync::Arc;

use super::{Builder, Head, Layer, NameIndex};
use crate::alert::Partition;

/// A segment is merged with all newer ones unless it is more than this many times their size.
const RATIO: usize = 2;
/// The same while there are few writes. Each segment repeats a search's lookups and comparisons.
const QUIET_RATIO: usize = 32;
/// A purge rebuilds a segment once this part of its alerts has been replaced.
const REPLACED_PART: usize = 16;
/// A segment of [`Partition::Held`] has about this many alerts, and is not merged once it has half of them. Names leave
/// the store from there all day, and each rebuilds only its own segment.
pub(super) const HELD_SEGMENT_ALERTS: usize = if cfg!(test) { 8 } else { 65_536 };
/// A write merges segments below this [size](super::Segment::size), which takes about a millisecond.
const SMALL: usize = 4_096;
/// A write merges only when there are this many small segments, so that a name is copied less often.
const SMALL_LAYERS_MIN: usize = 6;
/// If no background task merges, as during a restore, a write does so when there are this many segments.
const LAYERS_MAX: usize = 200;

/// Adds the segment of a write.
pub(super) fn push(stack: &mut Vec<Layer>, layer: Layer) {
    stack.push(layer);
    let from = if stack.len() > LAYERS_MAX { 0 } else { first_small(stack) };
    if stack.len() - from >= SMALL_LAYERS_MIN
        && let Some(first) = first_due(&stack[from..], RATIO)
    {
        let merged = Builder::merge(&stack.split_off(from + first));
        stack.push(Layer::new(merged));
    }
}

/// Where the small segments at the top begin. A background merge keeps them apart from the others, because a write may
/// take them first.
fn first_small(stack: &[Layer]) -> usize {
    stack.iter().rposition(|layer| layer.segment.size() >= SMALL).map_or(0, |large| large + 1)
}

/// The oldest layer that is due to be merged with all newer ones.
fn first_due(layers: &[Layer], ratio: usize) -> Option<usize> {
    let mut newer: usize = layers.iter().map(|layer| layer.segment.size()).sum();
    layers.split_last()?.1.iter().position(|layer| {
        newer -= layer.segment.size();
        layer.segment.size() <= ratio * newer
    })
}

/// A merge that can run while the index changes.
pub struct Merge {
    head: Head,
    sources: Vec<Layer>,
}

/// Its result.
pub struct Merged {
    merge: Merge,
    layer: Layer,
}

impl Merge {
    /// Takes seconds for millions of names.
    pub fn run(self) -> Merged {
        Merged { layer: Layer::new(Builder::merge(&self.sources)), merge: self }
    }
}

impl NameIndex {
    /// The merges that are due. With `purge`, they also take the names that the store no longer holds out of memory.
    pub fn merges(&self, purge: bool) -> Vec<Merge> {
        self.merges_by(purge, RATIO)
    }

    /// The same while there are few writes. They leave fewer segments.
    pub fn quiet_merges(&self, purge: bool) -> Vec<Merge> {
        self.merges_by(purge, QUIET_RATIO)
    }

    fn merges_by(&self, purge: bool, ratio: usize) -> Vec<Merge> {
        let mut merges = Vec::new();
        for (head, stack) in &self.stacks {
            let is_held = head.partition == Partition::Held;
            let is_full = |layer: &Layer| is_held && layer.segment.alerts.len() >= HELD_SEGMENT_ALERTS / 2;
            let (large, small) = stack.split_at(first_small(stack));
            for layers in
                [small, large].into_iter().flat_map(|layers| layers.chunk_by(|a, b| !is_full(a) && !is_full(b)))
            {
                let first_stale = layers.iter().position(|layer| purge && self.is_stale(*head, layer));
                let first = first_due(layers, if is_held { RATIO } else { ratio }).into_iter().chain(first_stale).min();
                merges.extend(first.map(|first| Merge { head: *head, sources: layers[first..].to_vec() }));
            }
        }
        merges
    }

    /// The earlier names of a changed or ended alert are held with its history. They may stay until the alert has no
    /// entry, or has become covert.
    fn is_stale(&self, head: Head, layer: &Layer) -> bool {
        let is_gone = |at: usize| {
            let has = |other: &Layer| {
                other.segment.position_of(layer.segment.alerts[at].tail.id).is_some_and(|at| other.has(at))
            };
            let is_in = |partition| self.layers(Head { partition, ..head }).iter().any(has);
            !is_in(head.partition) && (is_in(Partition::Covert) || !is_in(Partition::Held))
        };
        layer.removed.count_ones(..) * REPLACED_PART > layer.segment.alerts.len()
            || layer.removed.ones().any(|at| head.partition == Partition::Held || is_gone(at))
    }

    /// Replaces the sources of a merge with its result. Does nothing if another merge has taken one of them.
    pub fn install(&mut self, merged: &Merged) {
        let Merge { head, sources } = &merged.merge;
        let Some(stack) = self.stacks.get_mut(head) else { return };
        let are_sources =
            |layers: &[Layer]| layers.iter().zip(sources).all(|(a, b)| Arc::ptr_eq(&a.segment, &b.segment));
        let Some(first) = stack.windows(sources.len()).position(are_sources) else { return };
        let mut layer = merged.layer.clone();
        for (now, then) in stack.drain(first..first + sources.len()).zip(sources) {
            for alert in now.removed.difference(&then.removed) {
                layer.remove(now.segment.alerts[alert].tail.id);
            }
        }
        stack.insert(first, layer);
    }
}

//! Column families as sorted arrays. A million persons fit in a few gigabytes, with no storage engine.

use std::{collections::BTreeMap, sync::Arc};

use alert_core::{
    search::names::NameIndex,
    state::{Cursor, View, ViewError, Write, family::Family},
};
use anyhow::Result;

use super::Fill;

/// Entries in the order in which they came.
#[derive(Default)]
pub struct Packer {
    families: BTreeMap<Family, Run>,
}

#[derive(Default)]
struct Run {
    bytes: Vec<u8>,
    starts: Vec<u64>,
}

impl Run {
    fn push(&mut self, key: &[u8], value: &[u8]) {
        self.starts.push(self.bytes.len() as u64);
        self.bytes.extend_from_slice(&(key.len() as u16).to_le_bytes());
        self.bytes.extend_from_slice(&(value.len() as u32).to_le_bytes());
        self.bytes.extend_from_slice(key);
        self.bytes.extend_from_slice(value);
    }

    fn entry(&self, start: u64) -> (&[u8], &[u8]) {
        let bytes = &self.bytes[start as usize..];
        let key = usize::from(u16::from_le_bytes([bytes[0], bytes[1]]));
        let value = u32::from_le_bytes([bytes[2], bytes[3], bytes[4], bytes[5]]) as usize;
        (&bytes[6..6 + key], &bytes[6 + key..6 + key + value])
    }
}

impl Fill for Packer {
    /// Each key comes once.
    fn add(&mut self, writes: Vec<Write>) -> Result<()> {
        for (family, key, value) in writes {
            if let Some(value) = value {
                self.families.entry(family).or_default().push(&key, &value);
            }
        }
        Ok(())
    }
}

impl Packer {
    /// Sorts everything.
    pub fn finish(mut self) -> Result<Packed> {
        for run in self.families.values_mut() {
            let mut starts = std::mem::take(&mut run.starts);
            starts.sort_unstable_by(|a, b| run.entry(*a).0.cmp(run.entry(*b).0));
            // Neighbours in key order lie beside each other, as in an engine.
            let mut sorted =
                Run { bytes: Vec::with_capacity(run.bytes.len()), starts: Vec::with_capacity(starts.len()) };
            for start in starts {
                let (key, value) = run.entry(start);
                sorted.push(key, value);
            }
            *run = sorted;
        }
        let packed = Packed { families: self.families, none: Run::default(), names: Arc::default() };
        Ok(Packed { names: super::load_names(&packed)?, ..packed })
    }
}

/// The view.
pub struct Packed {
    families: BTreeMap<Family, Run>,
    none: Run,
    names: Arc<NameIndex>,
}

impl Packed {
    fn run(&self, family: Family) -> &Run {
        self.families.get(&family).unwrap_or(&self.none)
    }
}

impl View for Packed {
    fn names(&self) -> Result<&NameIndex, ViewError> {
        Ok(&self.names)
    }

    fn get(&self, family: Family, key: &[u8]) -> Result<Option<Vec<u8>>, ViewError> {
        let run = self.run(family);
        let at = run.starts.binary_search_by(|start| run.entry(*start).0.cmp(key));
        Ok(at.ok().map(|at| run.entry(run.starts[at]).1.to_vec()))
    }

    fn cursor(&self, family: Family) -> Box<dyn Cursor + '_> {
        Box::new(PackedCursor { run: self.run(family), at: usize::MAX, prefix: Vec::new() })
    }
}

struct PackedCursor<'a> {
    run: &'a Run,
    at: usize,
    prefix: Vec<u8>,
}

impl Cursor for PackedCursor<'_> {
    fn seek(&mut self, key: &[u8], prefix: &[u8]) -> Result<(), ViewError> {
        self.prefix.clear();
        self.prefix.extend_from_slice(prefix);
        self.at = self.run.starts.partition_point(|start| self.run.entry(*start).0 < key);
        Ok(())
    }

    fn entry(&self) -> Option<(&[u8], &[u8])> {
        let entry = self.run.entry(*self.run.starts.get(self.at)?);
        entry.0.starts_with(&self.prefix).then_some(entry)
    }

    fn next(&mut self) -> Result<(), ViewError> {
        self.at += 1;
        Ok(())
    }
}

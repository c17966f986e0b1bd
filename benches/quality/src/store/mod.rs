//! The store to search: column families held as sorted arrays in memory, or in RocksDB.

mod engine;
mod packed;

use std::{
    collections::BTreeMap,
    sync::{Arc, mpsc},
    time::Instant,
};

use alert_core::{
    alert::{Header, Label, LabelId, Partition, StoredAlert},
    pb,
    search::{
        LabelSource, Normaliser,
        index::{
            IndexInput, {self},
        },
        names::NameIndex,
    },
    state::{View, ViewError, Write, family::Family},
};
use anyhow::Result;
use prost::Message;

pub use engine::Database;
pub use packed::Packer;

use crate::population::{Population, id};

/// A store that takes what alerts write.
pub trait Fill {
    /// All writes of some alerts.
    fn add(&mut self, writes: Vec<Write>) -> Result<()>;
}

/// Writes that go to a store together.
const TOGETHER: usize = 800;

/// Puts the population into `store`, and prints what it takes. One thread makes the writes, another stores them.
pub fn fill(population: &Population, store: &mut impl Fill) -> Result<()> {
    let mut sizes = Sizes::default();
    std::thread::scope(|scope| -> Result<()> {
        let (sender, receiver) = mpsc::sync_channel(64);
        let maker = scope.spawn(move || -> Result<()> {
            let mut waiting = Vec::new();
            for (number, alert) in population.all() {
                waiting.extend(writes(number, &alert));
                if waiting.len() >= TOGETHER {
                    sender.send(std::mem::take(&mut waiting))?;
                }
            }
            Ok(sender.send(waiting)?)
        });
        for writes in receiver {
            sizes.count(&writes);
            store.add(writes)?;
        }
        maker.join().map_err(|_| anyhow::anyhow!("the alert generator thread panicked"))?
    })?;
    sizes.print(population.alerts());
    Ok(())
}

/// Entries of each family, and bytes of their keys and values.
#[derive(Default)]
struct Sizes(BTreeMap<Family, (u64, usize)>);

impl Sizes {
    /// Counts what is written.
    fn count(&mut self, writes: &[Write]) {
        for (family, key, value) in writes {
            let (entries, bytes) = self.0.entry(*family).or_default();
            *entries += 1;
            *bytes += key.len() + value.as_ref().map_or(0, Vec::len);
        }
    }

    /// A table, by alert.
    fn print(&self, alerts: u64) {
        eprintln!("\n| column family | entries per alert | bytes per alert |\n|---|--:|--:|");
        for (family, (entries, bytes)) in &self.0 {
            let each = |sum: f64| sum / alerts as f64;
            eprintln!("| {} | {:.2} | {:.0} |", family.name(), each(*entries as f64), each(*bytes as f64));
        }
    }
}

/// Every alert has the one label: visibility is measured elsewhere.
pub struct OneLabel(Arc<Label>);

impl OneLabel {
    pub fn new() -> Self {
        Self(Arc::new(Label {
            state: pb::AlertState::Active as i32,
            partition: Partition::Open,
            source: String::new(),
            owner_party: "GB".into(),
            owner_authority: String::new(),
            category: "arrest".into(),
            subject_kind: 0,
            object_classes: Default::default(),
            handling: Default::default(),
            jurisdictions: Default::default(),
            allow: Default::default(),
            deny: Default::default(),
            suspended_in: Default::default(),
            blocked: false,
            purposes: Default::default(),
        }))
    }
}

impl LabelSource for OneLabel {
    fn label(&self, _: LabelId) -> Result<Arc<Label>, ViewError> {
        Ok(Arc::clone(&self.0))
    }
}

/// All rank alike: the score alone orders what is found.
const PRIORITY: u8 = 5;

/// Everything that one alert puts into the state.
pub fn writes(number: u64, alert: &pb::Alert) -> Vec<Write> {
    let mut writes = Vec::new();
    index::derive(&input(number, alert), &mut |family, key, value| writes.push((family, key, Some(value))));
    writes.push((Family::Alerts, id(number).as_bytes().to_vec(), Some(stored(alert).encode())));
    writes
}

/// Builds the name index of `view`, and prints what that takes.
fn load_names(view: &dyn View) -> Result<Arc<NameIndex>> {
    let started = Instant::now();
    let names = NameIndex::load(view)?;
    eprintln!("built the name index in {:.1?}: {} MiB", started.elapsed(), names.bytes() >> 20);
    Ok(names.into())
}

fn input(number: u64, alert: &pb::Alert) -> IndexInput<'_> {
    IndexInput {
        id: id(number),
        partition: Partition::Open,
        label: 0,
        priority: PRIORITY,
        created_at_ms: number,
        normaliser: Normaliser::default(),
        alert,
    }
}

fn stored(alert: &pb::Alert) -> StoredAlert {
    StoredAlert {
        header: Header {
            data_key_id: 0,
            version: 1,
            revision: 1,
            created_at_ms: 0,
            changed_at_ms: 0,
            state: pb::AlertState::Active as i32,
            label: 0,
            change: "create".into(),
            changed_by: None,
            priority: PRIORITY,
        },
        alert: alert.encode_to_vec(),
    }
}

//! A value that changes often. Buckets limit the versions of one key, so each write takes the next name.

use serde::{Serialize, de::DeserializeOwned};

use crate::{Error, Store};

/// Old generations are deleted after this many writes.
const WRITES_PER_CLEANUP: u64 = 32;
/// A listing that races with a cleanup must still find one generation.
const GENERATIONS_KEPT: u64 = 8;
/// Bounds a cleanup. Under a retention policy, a bucket refuses to delete the generations of whole days.
const DELETED_MAX: usize = 256;

/// The objects `FOLDER/STEM_GENERATION.json`, of which the last counts. Release 0.3.0 rewrote `FOLDER/STEM.json`, which
/// is generation 0. That one stays, so that disks which are rolled back to that release still meet it.
#[derive(Debug, Clone)]
pub struct Register {
    folder: String,
    stem: String,
    generation: u64,
    /// Earlier generations are deleted. Listings skip them, because a versioned bucket scans their delete markers.
    cleaned: u64,
}

impl Register {
    pub(crate) fn new(folder: &str, stem: &str) -> Self {
        Self { folder: folder.into(), stem: format!("{folder}/{stem}"), generation: 0, cleaned: 0 }
    }

    fn name(&self, generation: u64) -> String {
        if generation == 0 { format!("{}.json", self.stem) } else { format!("{}_{generation:020}.json", self.stem) }
    }

    async fn list_from(&self, store: &Store, first: u64, count: usize) -> Result<Vec<u64>, Error> {
        let after = first.checked_sub(1).map(|it| self.name(it));
        let parse = |name: &String| {
            let digits = name.strip_prefix(&self.stem)?.strip_suffix(".json")?.trim_start_matches('_');
            Some(digits.parse().unwrap_or(0)).filter(|it| self.name(*it) == *name)
        };
        Ok(store.list_first(&self.folder, after.as_deref(), count).await?.iter().filter_map(parse).collect())
    }

    /// The value of the last write.
    pub async fn read<T: DeserializeOwned>(&mut self, store: &Store) -> Result<Option<T>, Error> {
        for first in [self.generation, 0, 0] {
            let newest = self.list_from(store, first, usize::MAX).await?.pop();
            self.generation = newest.unwrap_or(0);
            let value = if newest.is_some() { store.get_json(&self.name(self.generation)).await? } else { None };
            if value.is_some() || newest.is_none() && first == 0 {
                return Ok(value);
            }
        }
        Err(Error::Unavailable(format!("{store} lists {}, but does not return it", self.name(self.generation))))
    }

    /// Writes the generation after the last one that was read or written.
    pub async fn write(&mut self, store: &Store, value: &impl Serialize) -> Result<(), Error> {
        let next = self.generation.saturating_add(1);
        store.put_json(&self.name(next), value).await?;
        self.generation = next;
        if next.is_multiple_of(WRITES_PER_CLEANUP) {
            // The next cleanup makes up for a failure.
            let _ = self.delete_before(store, next - GENERATIONS_KEPT).await;
        }
        Ok(())
    }

    async fn delete_before(&mut self, store: &Store, kept: u64) -> Result<(), Error> {
        let count = if store.is_directory() { usize::MAX } else { DELETED_MAX };
        let mut listed =
            self.list_from(store, if self.cleaned < kept { self.cleaned.max(1) } else { 1 }, count).await?;
        listed.retain(|it| (1..kept).contains(it));
        store.delete(listed.iter().map(|it| self.name(*it)).collect()).await?;
        self.cleaned = listed.last().map_or(self.cleaned, |it| it + 1);
        Ok(())
    }
}

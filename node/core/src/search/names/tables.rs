//! Immutable lookup tables, each in two flat arrays.

/// Numbered lists.
pub struct Lists<T> {
    starts: Vec<u32>,
    items: Vec<T>,
}

impl<T: Copy + Default> Lists<T> {
    /// Sorts `items` into `count` lists, and keeps their order within each.
    pub fn new(count: usize, items: impl Iterator<Item = (usize, T)> + Clone) -> Self {
        // Shifted by one, so that filling a list moves its start into the place of the next list's start.
        let mut starts = vec![0_u32; count + 2];
        items.clone().for_each(|(list, _)| starts[list + 2] += 1);
        (2..starts.len()).for_each(|at| starts[at] += starts[at - 1]);
        let mut sorted = vec![T::default(); starts[count + 1] as usize];
        items.for_each(|(list, item)| {
            sorted[starts[list + 1] as usize] = item;
            starts[list + 1] += 1;
        });
        Self { starts, items: sorted }
    }

    /// Copies these lists.
    pub fn of<'a>(lists: impl Iterator<Item = &'a [T]>) -> Self
    where
        T: 'a,
    {
        let (mut starts, mut items) = (vec![0], Vec::new());
        starts.extend(lists.map(|list| {
            items.extend_from_slice(list);
            items.len() as u32
        }));
        Self { starts, items }
    }

    pub fn get(&self, list: usize) -> &[T] {
        &self.items[self.starts[list] as usize..self.starts[list + 1] as usize]
    }

    pub fn bytes(&self) -> usize {
        size_of_val(&self.starts[..]) + size_of_val(&self.items[..])
    }
}

impl Lists<u32> {
    /// Loads the beginnings of these lists. See [`prefetch`].
    pub fn prefetch(&self, lists: &[u32]) {
        let starts = lists.iter().map(|list| self.starts[*list as usize]);
        prefetch(starts.clone());
        prefetch(starts.map(|start| self.items.get(start as usize).copied().unwrap_or(0)));
    }
}

/// A multimap whose keys are hashes.
pub struct HashTable<T> {
    buckets: Lists<(u64, T)>,
}

impl<T: Copy + Default> HashTable<T> {
    pub fn new(entries: impl Iterator<Item = (u64, T)> + Clone) -> Self {
        let count = entries.clone().count() + 1;
        Self { buckets: Lists::new(count, entries.map(|entry| (bucket(entry.0, count), entry))) }
    }

    pub fn get(&self, key: u64) -> impl Iterator<Item = T> {
        let entries = self.buckets.get(bucket(key, self.entries().len() + 1));
        entries.iter().filter(move |entry| entry.0 == key).map(|entry| entry.1)
    }

    /// See [`prefetch`].
    pub fn prefetch(&self, keys: impl Iterator<Item = u64> + Clone) {
        let starts = keys.map(|key| self.buckets.starts[bucket(key, self.entries().len() + 1)]);
        prefetch(starts.clone());
        prefetch(starts.map(|start| self.entries().get(start as usize).map_or(0, |entry| entry.0 as u32)));
    }

    pub fn entries(&self) -> &[(u64, T)] {
        &self.buckets.items
    }

    pub fn bytes(&self) -> usize {
        self.buckets.bytes()
    }
}

fn bucket(key: u64, count: usize) -> usize {
    (((key >> 32) * count as u64) >> 32) as usize
}

/// Loads these values together. Their cache misses overlap, which they do not in a loop that also works on each.
pub fn prefetch(values: impl Iterator<Item = u32>) {
    std::hint::black_box(values.fold(0, |all, value| all ^ value));
}

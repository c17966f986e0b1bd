//! Reads several sorted lists of one column family as one.

use std::{
    cmp::Reverse,
    collections::{BinaryHeap, VecDeque},
};

use super::successor;
use crate::state::{Cursor, View, ViewError, family::Family};

/// Each seek in a list reads twice as many entries as the last one, up to this.
const READ_AHEAD_MAX: usize = 64;

/// A key without its list's prefix, and the value.
type Entry = (Vec<u8>, Vec<u8>);

struct List {
    prefix: Vec<u8>,
    buffered: VecDeque<Entry>,
    /// 0 = the rest of the list is buffered.
    read_ahead: usize,
}

/// A k-way merge. There may be thousands of lists, so they share one cursor.
pub struct Merged<'a> {
    cursor: Box<dyn Cursor + 'a>,
    lists: Vec<List>,
    heads: BinaryHeap<Reverse<(Entry, usize)>>,
}

impl<'a> Merged<'a> {
    /// The entries of the lists with these prefixes whose remaining key is greater than `after`.
    pub fn new(
        view: &'a dyn View,
        family: Family,
        prefixes: impl IntoIterator<Item = Vec<u8>>,
        after: &[u8],
    ) -> Result<Self, ViewError> {
        let lists =
            prefixes.into_iter().map(|prefix| List { prefix, buffered: VecDeque::new(), read_ahead: 1 }).collect();
        let mut merged = Self { cursor: view.cursor(family), lists, heads: BinaryHeap::new() };
        (0..merged.lists.len()).try_for_each(|list| merged.advance(list, after))?;
        Ok(merged)
    }

    /// An entry that several lists have is returned once.
    pub fn next_entry(&mut self) -> Result<Option<Entry>, ViewError> {
        while let Some(Reverse((entry, list))) = self.heads.pop() {
            self.advance(list, &entry.0)?;
            if self.heads.peek().is_none_or(|Reverse((next, _))| *next != entry) {
                return Ok(Some(entry));
            }
        }
        Ok(None)
    }

    fn advance(&mut self, at: usize, after: &[u8]) -> Result<(), ViewError> {
        let List { prefix, buffered, read_ahead } = &mut self.lists[at];
        if buffered.is_empty() && *read_ahead > 0 {
            self.cursor.seek(&successor(&[prefix, after].concat()), prefix)?;
            while let Some((key, value)) = self.cursor.entry().filter(|_| buffered.len() < *read_ahead) {
                buffered.push_back((key[prefix.len()..].to_vec(), value.to_vec()));
                self.cursor.next()?;
            }
            *read_ahead = self.cursor.entry().map_or(0, |_| READ_AHEAD_MAX.min(*read_ahead * 2));
        }
        self.heads.extend(buffered.pop_front().map(|entry| Reverse((entry, at))));
        Ok(())
    }
}

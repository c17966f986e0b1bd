//! A view that counts its reads.

use std::cell::Cell;

use crate::state::{Cursor, MemoryView, View, ViewError, family::Family};

pub struct Counted<'a> {
    view: &'a MemoryView,
    /// Point reads.
    pub gets: Cell<u32>,
    /// Cursors that were made.
    pub cursors: Cell<u32>,
    /// How often any list was sought.
    pub seeks: Cell<u32>,
}

impl<'a> Counted<'a> {
    pub fn new(view: &'a MemoryView) -> Self {
        Self { view, gets: Cell::new(0), cursors: Cell::new(0), seeks: Cell::new(0) }
    }
}

struct CountedCursor<'a> {
    cursor: Box<dyn Cursor + 'a>,
    seeks: &'a Cell<u32>,
}

impl View for Counted<'_> {
    fn get(&self, family: Family, key: &[u8]) -> Result<Option<Vec<u8>>, ViewError> {
        self.gets.set(self.gets.get() + 1);
        self.view.get(family, key)
    }

    fn cursor(&self, family: Family) -> Box<dyn Cursor + '_> {
        self.cursors.set(self.cursors.get() + 1);
        Box::new(CountedCursor { cursor: self.view.cursor(family), seeks: &self.seeks })
    }
}

impl Cursor for CountedCursor<'_> {
    fn seek(&mut self, key: &[u8], prefix: &[u8]) -> Result<(), ViewError> {
        self.seeks.set(self.seeks.get() + 1);
        self.cursor.seek(key, prefix)
    }

    fn entry(&self) -> Option<(&[u8], &[u8])> {
        self.cursor.entry()
    }

    fn next(&mut self) -> Result<(), ViewError> {
        self.cursor.next()
    }
}

//! A view that counts its reads.

use std::cell::Cell;

use crate::{
    search::names::NameIndex,
    state::{Cursor, MemoryView, View, ViewError, family::Family},
};

pub struct Counted<'a> {
    view: &'a MemoryView,
    /// Point reads.
    pub gets: Cell<u32>,
    /// Cursors that were made.
    pub cursors: Cell<u32>,
}

impl<'a> Counted<'a> {
    pub fn new(view: &'a MemoryView) -> Self {
        Self { view, gets: Cell::new(0), cursors: Cell::new(0) }
    }
}

impl View for Counted<'_> {
    fn names(&self) -> Result<&NameIndex, ViewError> {
        self.view.names()
    }

    fn get(&self, family: Family, key: &[u8]) -> Result<Option<Vec<u8>>, ViewError> {
        self.gets.set(self.gets.get() + 1);
        self.view.get(family, key)
    }

    fn cursor(&self, family: Family) -> Box<dyn Cursor + '_> {
        self.cursors.set(self.cursors.get() + 1);
        self.view.cursor(family)
    }
}

//! Sets of blocking keys, represented by the two bytes of each key that signatures store.

use crate::search::normalise::name::Class;

/// Classes as bits, by their last ones: whoever is not there is in none of those that were added.
#[derive(Debug, Clone)]
pub struct ClassBits<const WORDS: usize>([u64; WORDS]);

impl<const WORDS: usize> ClassBits<WORDS> {
    pub const NONE: Self = Self([0; WORDS]);

    fn place(class: u16) -> (usize, u64) {
        let bit = usize::from(class) % (64 * WORDS);
        (bit / 64, 1 << (bit % 64))
    }

    pub fn add(&mut self, class: u16) {
        let (at, bit) = Self::place(class);
        self.0[at] |= bit;
    }

    pub fn may_have(&self, class: u16) -> bool {
        let (at, bit) = Self::place(class);
        self.0[at] & bit != 0
    }
}

/// A few classes, looked up thousands of times.
#[derive(Debug, Clone)]
pub struct Classes {
    bits: ClassBits<4>,
    sorted: Vec<u16>,
}

impl Classes {
    pub const NONE: Self = Self { bits: ClassBits::NONE, sorted: Vec::new() };

    pub fn add(&mut self, classes: impl IntoIterator<Item = Class>) {
        for class in classes {
            self.bits.add(class.short());
            self.sorted.push(class.short());
        }
        self.sorted.sort_unstable();
    }

    pub fn has(&self, class: u16) -> bool {
        self.bits.may_have(class) && self.sorted.binary_search(&class).is_ok()
    }

    pub fn iter(&self) -> impl Iterator<Item = u16> {
        self.sorted.iter().copied()
    }
}

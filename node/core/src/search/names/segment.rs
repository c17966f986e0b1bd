//! An immutable part of the name index, with its own dictionary.

use std::{
    ops::{Range, RangeInclusive},
    sync::Arc,
};

use super::{
    features::{Features, Reading},
    tables::{HashTable, Lists, prefetch},
    word::{Key, Word},
};
use crate::{
    alert::{AlertId, LabelId},
    search::{
        index::{
            key::Tail,
            name_entry::{Origin, Traits},
        },
        normalise::{
            date::{BirthDate, Date},
            name::Token,
        },
    },
};

/// The heap memory of a typical [`Word`].
const WORD_BYTES: usize = 640;

/// A date in the order of a segment's rows: all partial and assigned dates by year, then all other dates.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Day(u32);

impl Day {
    pub const ALL: RangeInclusive<Self> = Self(0)..=Self(u32::MAX);

    pub fn of(date: Date) -> Self {
        Self(u32::from(date.is_a_birthday()) << 31 | u32::from_be_bytes(date.to_bytes()))
    }

    /// As a key of a [`HashTable`], which takes its bucket from the upper bits.
    pub fn hashed(self) -> u64 {
        u64::from(self.0).wrapping_mul(0x9e37_79b9_7f4a_7c15)
    }

    /// The partial dates of these years, or the full ones.
    pub fn of_years(from: u16, to: u16, are_full: bool) -> RangeInclusive<Self> {
        let first = |year| u32::from(are_full) << 31 | u32::from(year) << 16;
        Self(first(from))..=Self(first(to) | 0xffff)
    }
}

/// An indexed alert.
#[derive(Clone, Copy)]
pub struct Alert {
    pub tail: Tail,
    pub label: LabelId,
    pub(super) first_name: u32,
}

/// One name of an alert. The numbers are positions in its segment.
#[derive(Clone, Copy)]
pub struct Name {
    pub alert: u32,
    pub origin: Origin,
    pub(super) first_word: u32,
    pub(super) length: u8,
    pub(super) traits: u32,
    pub(super) dates: u32,
}

impl Name {
    pub(super) fn words<'a>(&self, text: &'a [u32]) -> &'a [u32] {
        &text[self.first_word as usize..][..self.length.into()]
    }
}

/// A name under one of its dates of birth.
#[derive(Clone, Copy)]
pub struct Row<'a> {
    pub name: u32,
    pub words: &'a [u32],
}

/// Rows sorted by date. Each is its number of words, its name and its words, and is identified by its offset. The
/// first two have the bit [`Self::HEAD`].
pub struct Rows(pub(super) Vec<u32>);

impl Rows {
    pub(super) const HEAD: u32 = 1 << 31;

    pub fn at(&self, offset: u32) -> Row<'_> {
        let row = &self.0[offset as usize..];
        Row { name: row[1] & !Self::HEAD, words: &row[2..][..(row[0] & !Self::HEAD) as usize] }
    }

    /// See [`prefetch`].
    pub fn prefetch(&self, offsets: &[u32]) {
        // A row often ends in the next cache line.
        prefetch(offsets.iter().map(|at| self.0[*at as usize] ^ self.0.get(*at as usize + 5).unwrap_or(&0)));
    }

    /// Appends the offsets of the rows in `range` that have a word which passes `test`. To avoid a branch for each row,
    /// `test` also gets numbers that are larger than any word.
    pub fn find(&self, range: Range<u32>, test: impl Fn(u32) -> bool, offsets: &mut Vec<u32>) {
        let cells = &self.0[range.start as usize..range.end as usize];
        for at in (0..cells.len()).filter(|at| test(cells[*at])) {
            let name = cells[..at].iter().rposition(|cell| cell & Self::HEAD != 0);
            offsets.extend(name.map(|name| range.start + name as u32 - 1).filter(|row| offsets.last() != Some(row)));
        }
    }

    /// Replaces `words` with those of these rows.
    pub fn words_of(&self, offsets: &[u32], words: &mut Vec<u32>) {
        words.clear();
        for offset in offsets {
            let own = self.at(*offset).words;
            // A copy of fixed length needs neither a call nor a loop.
            match self.0[*offset as usize + 2..].first_chunk::<4>() {
                Some(four) if own.len() <= 4 => {
                    words.extend_from_slice(four);
                    words.truncate(words.len() - 4 + own.len());
                }
                _ => words.extend_from_slice(own),
            }
        }
    }

    /// The rows in a range of offsets, each with its offset.
    pub fn within(&self, mut range: Range<u32>) -> impl Iterator<Item = (u32, Row<'_>)> + Clone {
        std::iter::from_fn(move || {
            let (offset, row) = (!range.is_empty()).then(|| (range.start, self.at(range.start)))?;
            range.start += 2 + row.words.len() as u32;
            Some((offset, row))
        })
    }
}

/// Some alerts of one partition.
pub struct Segment {
    pub words: Vec<Arc<Word>>,
    /// Copies from `words`, for locality.
    pub features: Vec<Features>,
    pub other_readings: Lists<Reading>,
    /// The words of each [`Key`], each with the parity of its letters.
    pub keys: HashTable<(u32, u32)>,
    /// The offsets of each word's rows, ascending.
    pub postings: Lists<u32>,
    pub rows: Rows,
    pub alerts: Vec<Alert>,
    pub names: Vec<Name>,
    /// Each date with the offset of its first row.
    pub(super) days: Vec<(Day, u32)>,
    /// The words of all names.
    pub(super) text: Vec<u32>,
    pub(super) traits: Vec<Traits>,
    pub(super) dates: Lists<BirthDate>,
    /// Positions in `alerts`, sorted by id.
    pub(super) by_id: Vec<u32>,
    /// By frequency key and label: the alerts added here, less those that were removed from older segments meanwhile.
    pub(super) counts: HashTable<(LabelId, i32)>,
}

impl Segment {
    /// The offsets of the rows with these dates.
    pub fn rows_of(&self, days: &RangeInclusive<Day>) -> Range<u32> {
        let offset = |at: usize| self.days.get(at).map_or(self.rows.0.len() as u32, |(_, offset)| *offset);
        let first = self.days.partition_point(|(day, _)| day < days.start());
        let later = &self.days[first..];
        let later = if days.start() == days.end() { &later[..later.len().min(1)] } else { later };
        offset(first)..offset(first + later.partition_point(|(day, _)| day <= days.end()))
    }

    /// The dates of its rows.
    pub fn days(&self) -> impl Iterator<Item = Day> {
        self.days.iter().map(|(day, _)| *day)
    }

    pub fn names_of(&self, alert: u32) -> &[Name] {
        let first = |alert: u32| self.alerts.get(alert as usize).map_or(self.names.len(), |it| it.first_name as usize);
        &self.names[first(alert)..first(alert + 1)]
    }

    pub fn tokens(&self, name: &Name) -> Vec<Token> {
        name.words(&self.text).iter().map(|word| self.words[*word as usize].token.clone()).collect()
    }

    pub fn traits(&self, name: &Name) -> &Traits {
        &self.traits[name.traits as usize]
    }

    pub fn dates(&self, name: &Name) -> &[BirthDate] {
        self.dates.get(name.dates as usize)
    }

    pub(super) fn position_of(&self, id: AlertId) -> Option<u32> {
        let found = self.by_id.binary_search_by_key(&id, |alert| self.alerts[*alert as usize].tail.id);
        found.ok().map(|at| self.by_id[at])
    }

    pub(super) fn word(&self, text: &str) -> Option<&Arc<Word>> {
        self.keys
            .get(Key::Text(text).hashed())
            .map(|(word, _)| &self.words[word as usize])
            .find(|word| word.text == text)
    }

    /// A measure of the work of merging it.
    pub(super) fn size(&self) -> usize {
        self.text.len() + self.counts.entries().len()
    }

    /// An estimate of its memory.
    pub(super) fn bytes(&self) -> usize {
        self.words.len() * (WORD_BYTES + size_of::<Features>())
            + self.other_readings.bytes()
            + self.keys.bytes()
            + self.postings.bytes()
            + self.dates.bytes()
            + self.counts.bytes()
            + size_of_val(&self.alerts[..])
            + size_of_val(&self.names[..])
            + size_of::<u32>() * (self.rows.0.len() + self.text.len() + self.by_id.len())
    }
}

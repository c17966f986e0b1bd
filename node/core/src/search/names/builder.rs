//! Builds a segment from index entries, or from other segments.

use std::sync::Arc;

use compact_str::CompactString;
use foldhash::{HashMap, fast::RandomState};
use indexmap::{IndexMap, IndexSet};
use smallvec::SmallVec;

use super::{
    ALL_ALERTS, Layer,
    segment::{Alert, Day, Name, Rows, Segment},
    tables::{HashTable, Lists},
    word::Word,
};
use crate::{
    alert::{AlertId, LabelId, Partition},
    search::{
        index::{
            form::Dates,
            key::{Head, Tail},
            name_entry::{NameEntry, Traits},
        },
        normalise::{
            date::{BirthDate, Date},
            name::TOKENS_MAX,
        },
    },
    state::ViewError,
};

/// A name has rows for this many dates. With more it also has an undated row, which every search reads.
const DATES_MAX: usize = 16;

/// A segment under construction.
#[derive(Default)]
pub struct Builder {
    words: IndexMap<CompactString, Arc<Word>, RandomState>,
    traits: IndexSet<Traits, RandomState>,
    dates: IndexSet<Dates, RandomState>,
    alerts: Vec<Alert>,
    names: Vec<Name>,
    text: Vec<u32>,
    counts: HashMap<(u64, LabelId), i32>,
}

impl Builder {
    /// Adds an alert. Words that the `older` layers have are shared with them.
    pub fn add(&mut self, id: AlertId, entry: NameEntry, older: &[Layer]) -> Result<(), ViewError> {
        let NameEntry { label, priority, created_at_ms, identities } = entry;
        let (alert, start) = (self.begin_alert(Tail { priority, created_at_ms, id }, label), self.text.len());
        for identity in identities {
            let traits = self.traits.insert_full(identity.traits).0 as u32;
            let dates = self.dates.insert_full(identity.dates[..].into()).0 as u32;
            for (origin, name) in identity.names {
                let first_word = self.text.len() as u32;
                for text in name.split(' ').take(TOKENS_MAX) {
                    let word = self.word(text, older)?;
                    self.text.push(word);
                }
                let length = (self.text.len() - first_word as usize) as u8;
                self.names.push(Name { alert, origin, first_word, length, traits, dates });
            }
        }
        let keys = self.text[start..].iter().map(|word| self.words[*word as usize].frequency_key).collect();
        self.count(keys, label, 1);
        Ok(())
    }

    /// Takes an alert of an older segment out of the name frequencies.
    pub fn subtract(&mut self, segment: &Segment, alert: u32) {
        let words = segment.names_of(alert).iter().flat_map(|name| name.words(&segment.text));
        let keys = words.map(|word| segment.words[*word as usize].frequency_key).collect();
        self.count(keys, segment.alerts[alert as usize].label, -1);
    }

    /// One segment with the content of `layers`, without their removed alerts.
    pub fn merge(layers: &[Layer]) -> Segment {
        let sum = |of: fn(&Segment) -> usize| layers.iter().map(|layer| of(&layer.segment)).sum();
        let mut builder = Self::default();
        builder.words.reserve(sum(|segment| segment.words.len()));
        builder.alerts.reserve(sum(|segment| segment.alerts.len()));
        builder.names.reserve(sum(|segment| segment.names.len()));
        builder.text.reserve(sum(|segment| segment.text.len()));
        builder.counts.reserve(sum(|segment| segment.counts.entries().len()));
        layers.iter().for_each(|layer| builder.copy(layer));
        builder.finish()
    }

    fn copy(&mut self, layer: &Layer) {
        let from = &*layer.segment;
        let (mut words, mut traits) = (vec![None; from.words.len()], vec![None; from.traits.len()]);
        for (at, old) in (0..).zip(&from.alerts).filter(|(at, _)| layer.has(*at)) {
            let alert = self.begin_alert(old.tail, old.label);
            for name in from.names_of(at) {
                let new_traits = || self.traits.insert_full(from.traits(name).clone()).0 as u32;
                let traits = *traits[name.traits as usize].get_or_insert_with(new_traits);
                let dates = self.dates.insert_full(from.dates(name).into()).0 as u32;
                self.names.push(Name { alert, first_word: self.text.len() as u32, traits, dates, ..*name });
                for at in name.words(&from.text).iter().map(|at| *at as usize) {
                    let new = || self.words.insert_full(from.words[at].text.clone(), from.words[at].clone()).0 as u32;
                    self.text.push(*words[at].get_or_insert_with(new));
                }
            }
        }
        for (key, (label, count)) in from.counts.entries() {
            *self.counts.entry((*key, *label)).or_default() += count;
        }
    }

    fn begin_alert(&mut self, tail: Tail, label: LabelId) -> u32 {
        self.alerts.push(Alert { tail, label, first_name: self.names.len() as u32 });
        self.alerts.len() as u32 - 1
    }

    fn word(&mut self, text: &str, older: &[Layer]) -> Result<u32, ViewError> {
        if let Some(known) = self.words.get_index_of(text) {
            return Ok(known as u32);
        }
        let word = match older.iter().find_map(|layer| layer.segment.word(text)) {
            Some(shared) => shared.clone(),
            None => Arc::new(Word::new(text)?),
        };
        Ok(self.words.insert_full(text.into(), word).0 as u32)
    }

    fn count(&mut self, mut keys: SmallVec<[u64; 16]>, label: LabelId, change: i32) {
        keys.push(ALL_ALERTS);
        keys.sort_unstable();
        keys.dedup();
        keys.into_iter().for_each(|key| *self.counts.entry((key, label)).or_default() += change);
    }

    pub fn alerts(&self) -> usize {
        self.alerts.len()
    }

    /// Held names do not count in the name frequencies, so their segments are independent of each other.
    pub(super) fn into_layer(mut self, head: Head) -> Layer {
        if head.partition == Partition::Held {
            self.counts.clear();
        }
        Layer::new(self.finish())
    }

    fn finish(self) -> Segment {
        let (rows, days) = self.rows();
        let Self { words, traits, dates, mut alerts, mut names, mut text, counts } = self;
        alerts.shrink_to_fit();
        names.shrink_to_fit();
        text.shrink_to_fit();
        let words: Vec<_> = words.into_values().collect();
        let mut by_id: Vec<u32> = (0..alerts.len() as u32).collect();
        by_id.sort_by_key(|alert| alerts[*alert as usize].tail.id);
        let postings = rows.within(0..rows.0.len() as u32);
        let postings = postings.flat_map(|(offset, row)| row.words.iter().map(move |word| (*word as usize, offset)));
        let keys = (0..)
            .zip(&words)
            .flat_map(|(at, word)| word.keys.iter().map(move |key| (*key, (at, word.features.part.parity[0]))));
        let counts = counts.iter().filter(|(_, count)| **count != 0);
        Segment {
            features: words.iter().map(|word| word.features).collect(),
            other_readings: Lists::of(words.iter().map(|word| &word.other_readings[..])),
            keys: HashTable::new(keys),
            postings: Lists::new(words.len(), postings),
            traits: traits.into_iter().collect(),
            dates: Lists::of(dates.iter().map(|dates| &dates[..])),
            counts: HashTable::new(counts.map(|((key, label), count)| (*key, (*label, *count)))),
            words,
            rows,
            days,
            alerts,
            names,
            text,
            by_id,
        }
    }

    fn rows(&self) -> (Rows, Vec<(Day, u32)>) {
        let (mut order, mut size) = (Vec::with_capacity(self.names.len()), 0);
        for (at, name) in (0_u32..).zip(&self.names) {
            let days = days_of(&self.dates[name.dates as usize]);
            size += days.len() * (2 + usize::from(name.length));
            order.extend(days.into_iter().map(|day| (day, at)));
        }
        assert!(u32::try_from(size).is_ok(), "a segment of the name index has more than 16 GiB of rows");
        order.sort_unstable_by_key(|(day, _)| *day);
        let (mut rows, mut days) = (Vec::with_capacity(size), Vec::new());
        for same_day in order.chunk_by(|a, b| a.0 == b.0) {
            days.push((same_day[0].0, rows.len() as u32));
            for (_, at) in same_day {
                let words = self.names[*at as usize].words(&self.text);
                rows.extend([words.len() as u32 | Rows::HEAD, at | Rows::HEAD]);
                rows.extend_from_slice(words);
            }
        }
        (Rows(rows), days)
    }
}

/// The dates under which a name has a row.
fn days_of(dates: &[BirthDate]) -> SmallVec<[Day; 4]> {
    let mut days = SmallVec::new();
    for born in dates.iter().take(DATES_MAX) {
        days.extend(born.index_years().map(|year| Day::of(Date { year, ..born.date })));
    }
    if !(1..=DATES_MAX).contains(&dates.len()) {
        days.push(Day::of(Date::UNKNOWN));
    }
    days.sort_unstable();
    days.dedup();
    days
}

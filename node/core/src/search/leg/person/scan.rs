//! Finds the names of one segment that are worth scoring.
//!
//! Whether a name is found depends only on the query, the name and its dates. Sizes decide only how it is reached: by
//! reading all rows of a date, or through the postings of a word. No list is cut.

use std::ops::Range;

use super::{
    Plan,
    filter::{ByWord, Overlap},
    marks::{Mark, Marks},
};
use crate::search::{
    names::segment::{Row, Segment},
    normalise::name::Role,
    score::{
        assign::Places,
        person::Scorer,
        token::{SAME_LETTERS, SAME_LOOSELY},
    },
};

/// Looking up one word's postings costs as much as reading rows of this total size.
const LOOKUP_COST: usize = 16;
/// Comparing a word, or counting its alerts, costs as much as reading this many of its postings.
const COMPARISON_COST: usize = 12;
/// At the default threshold, more than this many inexact matches are needed to outweigh one conflict.
const MATCHES_PER_CONFLICT: u32 = 3;

/// How the date of a row relates to the query's.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Dated {
    Exact,
    Near,
    /// It may conflict. The row counts only if this word is rare.
    Any(u32),
}

/// A name that is worth scoring.
pub struct Survivor<'a> {
    pub row: Row<'a>,
    pub dated: Dated,
    /// The positions of the words that can match nothing.
    pub unrelated: Places,
    /// Lower for names that are likely to score higher.
    pub distance: u32,
}

/// One query on one segment.
pub struct Scan<'a, 's> {
    segment: &'s Segment,
    plan: &'a Plan,
    scorer: &'a Scorer<'a>,
    marks: Marks,
    survivors: Vec<Survivor<'s>>,
}

impl<'a, 's> Scan<'a, 's> {
    pub fn new(segment: &'s Segment, plan: &'a Plan, scorer: &'a Scorer<'a>) -> Self {
        let mut marks = Marks::new(segment.words.len());
        for (key, mark) in &plan.keys {
            segment.keys.get(*key).for_each(|word| marks.set(word, marks.get(word) | *mark));
        }
        Self { segment, plan, scorer, marks, survivors: Vec::new() }
    }

    /// Returns the survivors by name, and for each name the best date first.
    pub fn run<E>(mut self, is_rare: impl FnMut(u32) -> Result<bool, E>) -> Result<Vec<Survivor<'s>>, E> {
        let (segment, days) = (self.segment, &self.plan.days);
        if self.scorer.query.birth_date.year != 0 {
            self.read_rare_words(is_rare)?;
        }
        self.read_near_dates();
        for day in &days.exact {
            segment.rows.within(segment.rows_of(&(*day..=*day))).for_each(|(_, row)| self.consider(row, Dated::Exact));
        }
        self.survivors.sort_unstable_by_key(|survivor| (survivor.row.name, survivor.dated));
        Ok(self.survivors)
    }

    /// Finds the query's full name under any date.
    fn read_rare_words<E>(&mut self, mut is_rare: impl FnMut(u32) -> Result<bool, E>) -> Result<(), E> {
        let segment = self.segment;
        for word in self.marks.words(Mark::CLOSE) {
            let postings = segment.postings.get(word as usize);
            if postings.len() > COMPARISON_COST && !is_rare(word)? {
                continue;
            }
            for row in postings.iter().map(|offset| segment.rows.at(*offset)) {
                let keyed = row.words.iter().filter(|word| self.marks.get(**word).is(Mark::CLOSE | Mark::HALF));
                if keyed.count() >= row.words.len().min(2) {
                    self.consider(row, Dated::Any(word));
                }
            }
        }
        Ok(())
    }

    fn read_near_dates(&mut self) {
        let (segment, is_single) = (self.segment, self.plan.filter.is_single);
        let leads = Mark::ANCHOR | Mark::HALF;
        let mut anchors = self.marks.words(leads);
        if anchors.is_empty() && !is_single {
            return;
        }
        let short = if is_single { 2 * segment.words.len() } else { LOOKUP_COST * anchors.len() };
        let mut long = Vec::new();
        for range in self.plan.days.near.iter().map(|days| segment.rows_of(days)) {
            if range.len() > short {
                long.push(range);
                continue;
            }
            for (_, row) in segment.rows.within(range) {
                if is_single || row.words.iter().any(|word| self.marks.get(*word).is(leads)) {
                    self.consider(row, Dated::Near);
                }
            }
        }
        if long.is_empty() {
            return;
        }
        if is_single {
            anchors = (0..segment.words.len() as u32).filter(|word| self.filtered(*word).is(leads)).collect();
        }
        let mut offsets = Vec::new();
        anchors.into_iter().for_each(|word| self.postings(word, &long, &mut offsets));
        offsets.into_iter().for_each(|offset| self.consider(segment.rows.at(offset), Dated::Near));
    }

    /// Appends the offsets of a word's rows in `ranges`, unless the word can match nothing.
    fn postings(&mut self, word: u32, ranges: &[Range<u32>], offsets: &mut Vec<u32>) {
        let (mut left, before) = (self.segment.postings.get(word as usize), offsets.len());
        for range in ranges {
            left = &left[left.partition_point(|offset| *offset < range.start)..];
            offsets.extend_from_slice(&left[..left.partition_point(|offset| *offset < range.end)]);
        }
        let count = offsets.len() - before;
        if count > 0 && !leads_to_rows(if count > COMPARISON_COST { self.compared(word) } else { self.filtered(word) })
        {
            offsets.truncate(before);
        }
    }

    fn consider(&mut self, row: Row<'s>, dated: Dated) {
        let (filter, segment) = (&self.plan.filter, self.segment);
        let features = || row.words.iter().map(|word| &segment.features[*word as usize]);
        if dated == Dated::Exact && filter.may_be_a_letter_off(features()) {
            return self.survivors.push(Survivor { row, dated, unrelated: Places::default(), distance: 0 });
        }
        let mut marks: ByWord<Mark> = row.words.iter().map(|word| self.filtered(*word)).collect();
        if !is_enough(filter.overlap(&marks), dated) {
            return;
        }
        marks = row.words.iter().map(|word| self.compared(*word)).collect();
        let overlap = filter.overlap(&marks);
        if !is_enough(overlap, dated) {
            return;
        }
        let compounds = (overlap.compounds != 0).then(|| filter.compounds(&features().collect::<ByWord<_>>(), &marks));
        for (at, mark) in marks.iter_mut().enumerate() {
            *mark = mark.with(mark.matches(), compounds.as_ref().map_or(0, |parts| parts[at]));
        }
        let overlap @ Overlap { matched, missing, conflicts, .. } = filter.overlap(&marks);
        let same = marks.iter().filter(|mark| mark.is(Mark::SAME) || mark.parts() != 0).count() as u32;
        let outweighs = same > conflicts || matched > MATCHES_PER_CONFLICT * conflicts;
        if is_enough(overlap, dated) && (dated == Dated::Exact || outweighs && marks.iter().copied().any(leads_to_rows))
        {
            let is_unrelated =
                |at: &usize| marks[*at].is(Mark::REQUIRED) && marks[*at].matches() | marks[*at].parts() == 0;
            let inexact = marks.iter().filter(|mark| !mark.is(Mark::SAME)).count() as u32;
            let distance = 4 * conflicts + 2 * missing + inexact + if dated == Dated::Exact { 0 } else { 8 };
            self.survivors.push(Survivor {
                row,
                dated,
                unrelated: (0..marks.len()).filter(is_unrelated).collect(),
                distance,
            });
        }
    }

    /// The word's mark, once the filter has seen it.
    fn filtered(&mut self, word: u32) -> Mark {
        let mut mark = self.marks.get(word);
        if !mark.is(Mark::FILTERED) {
            let features = &self.segment.features[word as usize];
            let others = if features.has_other_readings { self.segment.other_readings.get(word as usize) } else { &[] };
            mark |= self.plan.filter.mark(features, others);
            self.marks.set(word, mark);
        }
        mark
    }

    /// The word's mark, once the scorer has seen it. Its sets only shrink, so it does not matter when that happens.
    fn compared(&mut self, word: u32) -> Mark {
        let mut mark = self.filtered(word);
        if mark.is(Mark::COMPARED) || mark.matches() == 0 {
            return mark;
        }
        let (token, query) = (&self.segment.words[word as usize].token, &self.scorer.query.tokens);
        let (mut matches, mut parts) = (0, mark.parts());
        for pairing in self.scorer.pairings_of(token, Places(mark.matches())) {
            // Two particles earn nothing.
            if pairing.query.of(query).chain([token]).any(|token| token.role != Role::Particle) {
                matches |= pairing.query.0;
                mark |= Mark::SAME.when(pairing.points >= SAME_LOOSELY);
            }
            // The scorer pairs equal words before it tries compounds.
            parts &= !if pairing.points >= SAME_LETTERS { pairing.query.0 } else { 0 };
        }
        mark = mark.with(matches & mark.matches(), parts) | Mark::COMPARED;
        self.marks.set(word, mark);
        mark
    }
}

/// Without the exact date, a name needs one such word.
fn leads_to_rows(mark: Mark) -> bool {
    mark.is(Mark::ANCHOR) && mark.matches() != 0 || mark.is(Mark::HALF) && mark.parts() != 0
}

fn is_enough(Overlap { matched, missing, conflicts, .. }: Overlap, dated: Dated) -> bool {
    matched > conflicts
        && match dated {
            Dated::Exact => true,
            Dated::Near => matched > 1 || missing == 0,
            Dated::Any(_) => matched > 1 && conflicts == 0,
        }
}

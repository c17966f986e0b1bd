//! Finds the names of one segment that are worth scoring.
//!
//! Whether a name is found depends only on the query, the name and its dates. Sizes decide only how it is reached: by
//! reading all rows of a date, or through the postings of a word. No list is cut.

use std::ops::Range;

use super::{
    Plan,
    filter::{ByWord, Overlap},
    marks::Mark,
    words::Words,
};
use crate::search::{
    names::segment::{Row, Segment},
    score::{assign::Places, bound::Bound, person::Scorer},
};

/// Looking up one word's postings costs as much as reading rows of this total size.
const LOOKUP_COST: usize = 16;
/// Comparing a word, or counting its alerts, costs as much as reading this many of its postings.
const COMPARISON_COST: usize = 12;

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
    words: Words<'a>,
    survivors: Vec<Survivor<'s>>,
}

impl<'a, 's: 'a> Scan<'a, 's> {
    pub fn new(segment: &'s Segment, plan: &'a Plan, scorer: &'a Scorer<'a>) -> Self {
        Self { segment, plan, scorer, words: Words::new(segment, plan, scorer), survivors: Vec::new() }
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
        for word in self.words.marks.words(Mark::CLOSE) {
            let postings = segment.postings.get(word as usize);
            if postings.len() > COMPARISON_COST && !is_rare(word)? {
                continue;
            }
            for row in postings.iter().map(|offset| segment.rows.at(*offset)) {
                let keyed = row.words.iter().filter(|word| self.words.marks.get(**word).is(Mark::CLOSE | Mark::HALF));
                if keyed.count() >= row.words.len().min(2) {
                    self.consider(row, Dated::Any(word));
                }
            }
        }
        Ok(())
    }

    fn read_near_dates(&mut self) {
        let segment = self.segment;
        let leads = Mark::ANCHOR | Mark::HALF;
        let anchors = self.words.marks.words(leads);
        if anchors.is_empty() {
            return;
        }
        let short = LOOKUP_COST * anchors.len();
        let mut long = Vec::new();
        for range in self.plan.days.near.iter().map(|days| segment.rows_of(days)) {
            if range.len() > short {
                long.push(range);
                continue;
            }
            for (_, row) in segment.rows.within(range) {
                if row.words.iter().any(|word| self.words.marks.get(*word).is(leads)) {
                    self.consider(row, Dated::Near);
                }
            }
        }
        if long.is_empty() {
            return;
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
        if count > 0
            && !leads_to_rows(if count > COMPARISON_COST {
                self.words.compared(word)
            } else {
                self.words.filtered(word)
            })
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
        let mut marks: ByWord<Mark> = row.words.iter().map(|word| self.words.filtered(*word)).collect();
        if !is_enough(filter.overlap(&marks), dated) {
            return;
        }
        marks = row.words.iter().map(|word| self.words.compared(*word)).collect();
        let overlap = filter.overlap(&marks);
        if !is_enough(overlap, dated) {
            return;
        }
        let parts = (overlap.compounds != 0).then(|| filter.compounds(&features().collect::<ByWord<_>>(), &marks));
        set_parts(&mut marks, |at| parts.as_ref().map_or(0, |parts| parts[at]));
        let is_reached = |marks: &[Mark]| dated == Dated::Exact || marks.iter().copied().any(leads_to_rows);
        let overlap @ Overlap { missing, conflicts, .. } = filter.overlap(&marks);
        if !is_enough(overlap, dated) || !is_reached(&marks) {
            return;
        }
        let places =
            |test: &dyn Fn(Mark) -> bool, marks: &[Mark]| (0..marks.len()).filter(|at| test(marks[*at])).collect();
        let bound = Bound {
            points: if dated == Dated::Exact { self.plan.points_if_exact } else { self.plan.points },
            query: Places(filter.required),
            record: places(&|mark| mark.is(Mark::REQUIRED), &marks),
            profile: self.scorer.profile,
        };
        let mut pairings = self.words.singles(row.words, &marks);
        if overlap.compounds != 0 {
            let compounds = self.words.compounds(row.words, &marks);
            set_parts(&mut marks, |at| {
                compounds.iter().filter(|it| it.record.has(at)).fold(0, |all, it| all | it.query.0)
            });
            pairings.extend_from_slice(compounds);
        }
        let unrelated: Places = places(&|mark| mark.is(Mark::REQUIRED) && mark.matches() | mark.parts() == 0, &marks);
        // The scorer takes SUHARTO SUHARTO for SUHARTO.
        let may_be_mononym = filter.is_single && unrelated.is_empty();
        if is_reached(&marks) && (may_be_mononym || bound.is_reached_by(&pairings)) {
            let inexact = marks.iter().filter(|mark| !mark.is(Mark::SAME)).count() as u32;
            let distance = 4 * conflicts + 2 * missing + inexact + if dated == Dated::Exact { 0 } else { 8 };
            self.survivors.push(Survivor { row, dated, unrelated, distance });
        }
    }
}

fn set_parts(marks: &mut [Mark], parts: impl Fn(usize) -> u32) {
    marks.iter_mut().enumerate().for_each(|(at, mark)| *mark = mark.with(mark.matches(), parts(at)));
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

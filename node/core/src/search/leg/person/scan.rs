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
    normalise::{name::TOKENS_MAX, scripts::Script},
    score::{
        assign::{Pairings, Places},
        bound::Bound,
        name::is_a_sound_off,
        person::Scorer,
        spacing::with_attached_letters,
        split::{self, Held},
    },
};

/// Looking up one word's postings costs as much as reading rows of this total size.
const LOOKUP_COST: usize = 32;
/// Comparing a word, or counting its alerts, costs as much as reading this many of its postings.
const COMPARISON_COST: usize = 24;
/// Rows are read in blocks, so that their cache misses overlap.
const BLOCK_ROWS: usize = 128;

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
        let exact = days.exact.iter().flat_map(|day| segment.rows.within(segment.rows_of(&(*day..=*day))));
        self.consider_all(&Vec::from_iter(exact.map(|(offset, _)| offset)), Dated::Exact);
        self.survivors.sort_unstable_by_key(|survivor| (survivor.row.name, survivor.dated));
        Ok(self.survivors)
    }

    /// Finds the query's full name under any date.
    fn read_rare_words<E>(&mut self, mut is_rare: impl FnMut(u32) -> Result<bool, E>) -> Result<(), E> {
        let (segment, close) = (self.segment, self.words.marks.words(Mark::CLOSE));
        segment.postings.prefetch(&close);
        let (mut words, mut offsets) = (Vec::new(), Vec::new());
        for word in close {
            let postings = segment.postings.get(word as usize);
            if postings.len() <= COMPARISON_COST || is_rare(word)? {
                offsets.extend_from_slice(postings);
                words.resize(offsets.len(), word);
            }
        }
        segment.rows.prefetch(&offsets);
        for (word, offset) in words.into_iter().zip(offsets) {
            let name = segment.rows.at(offset).words;
            if name.iter().filter(|word| self.words.marks.is_keyed(**word, Mark::CLOSE | Mark::HALF)).count()
                >= name.len().min(2)
            {
                self.consider_all(&[offset], Dated::Any(word));
            }
        }
        Ok(())
    }

    fn read_near_dates(&mut self) {
        let (segment, leads) = (self.segment, Mark::ANCHOR | Mark::HALF);
        let anchors = self.words.marks.words(leads);
        if anchors.is_empty() {
            return;
        }
        let ranges = self.plan.days.near.iter().map(|days| segment.rows_of(days)).filter(|range| !range.is_empty());
        let (short, long): (Vec<_>, Vec<_>) = ranges.partition(|range| range.len() <= LOOKUP_COST * anchors.len());
        segment.rows.prefetch(&Vec::from_iter(short.iter().map(|range| range.start)));
        let mut offsets = Vec::new();
        for range in short {
            segment.rows.find(range, |word| self.words.marks.is_keyed(word, leads), &mut offsets);
        }
        if !long.is_empty() {
            self.postings(&anchors, &long, &mut offsets);
        }
        self.consider_all(&offsets, Dated::Near);
    }

    /// Appends the offsets of the words' rows in `ranges`, except for words that can match nothing.
    fn postings(&mut self, words: &[u32], ranges: &[Range<u32>], offsets: &mut Vec<u32>) {
        self.segment.postings.prefetch(words);
        let mut found = Vec::new();
        for word in words {
            let mut left = self.segment.postings.get(*word as usize);
            for range in ranges {
                left = &left[count_below(left, range.start)..];
                found.extend(Some((*word, &left[..count_below(left, range.end)])).filter(|it| !it.1.is_empty()));
            }
        }
        self.words.filter_all(&mut Vec::from_iter(found.iter().map(|(word, _)| *word)));
        for (word, rows) in found {
            if leads_to_rows(if rows.len() > COMPARISON_COST {
                self.words.compared(word)
            } else {
                self.words.marks.get(word)
            }) {
                offsets.extend_from_slice(rows);
            }
        }
    }

    fn consider_all(&mut self, offsets: &[u32], dated: Dated) {
        let (rows, mut words) = (&self.segment.rows, Vec::new());
        for block in offsets.chunks(BLOCK_ROWS) {
            rows.prefetch(block);
            rows.words_of(block, &mut words);
            self.words.filter_all(&mut words);
            for row in block.iter().map(|offset| rows.at(*offset)) {
                let marks = row.words.iter().map(|word| self.words.marks.get(*word));
                let may_match = dated == Dated::Exact || self.plan.filter.may_match_several(marks);
                let written = may_match.then(|| self.as_written(row, dated)).flatten();
                let closer = (dated == Dated::Exact).then(|| self.for_closer_look(row)).flatten();
                let booked = closer.or_else(|| self.as_booked(row, dated));
                self.survivors.extend(match (written, booked) {
                    (Some(one), Some(other)) => {
                        Some(Survivor { unrelated: Places(one.unrelated.0 & other.unrelated.0), ..one })
                    }
                    (one, other) => one.or(other),
                });
            }
        }
    }

    /// A row with the exact date, if the scorer's closer look may find it.
    fn for_closer_look(&mut self, row: Row<'s>) -> Option<Survivor<'s>> {
        let (segment, query) = (self.segment, &self.scorer.query.tokens);
        let mut matched = 0;
        for word in row.words {
            if self.words.marks.get(*word).matches() != 0 {
                matched |= self.words.compared(*word).matches();
            }
        }
        let open = Places(self.plan.filter.splittable & !matched);
        let is_a_sound_off = |word: &u32| {
            let known = &segment.words[*word as usize].token;
            (matched != 0 || known.script != Script::Latin) && open.of(query).any(|it| is_a_sound_off(it, known))
        };
        let may_match = (matched != 0 || self.plan.filter.is_single)
            && (matched != 0 && open.0 & self.plan.filter.joined != 0 || row.words.iter().any(is_a_sound_off));
        may_match.then_some(Survivor { row, dated: Dated::Exact, unrelated: Places::default(), distance: 8 })
    }

    /// The row, if the query may be its words run together or cut.
    #[inline(always)]
    fn as_booked(&mut self, row: Row<'s>, dated: Dated) -> Option<Survivor<'s>> {
        let tokens = match dated {
            Dated::Exact => self.plan.filter.splittable,
            Dated::Near => self.plan.filter.joined,
            Dated::Any(_) => 0,
        };
        let is_related = |word: &&u32| {
            let mark = self.words.marks.get(**word);
            mark.matches() | mark.parts() & tokens != 0
        };
        let may_match = tokens != 0 && (dated == Dated::Exact || row.words.iter().filter(is_related).count() > 1);
        may_match.then(|| self.with_pieces(row, dated, tokens))?
    }

    /// `tokens` may be split.
    #[inline(never)]
    fn with_pieces(&mut self, row: Row<'s>, dated: Dated, tokens: u32) -> Option<Survivor<'s>> {
        let (segment, words) = (self.segment, &mut self.words);
        let features = row.words.iter().map(|word| &segment.features[*word as usize]);
        let may_be_cut = dated == Dated::Exact && self.plan.filter.has_first_letters(features);
        let pieces_of = |words: &mut Words<'_>, tokens| {
            let held = ByWord::from_iter(row.words.iter().map(|word| words.held(*word, tokens)));
            let pieces = Places::from_iter((0..held.len()).filter(|at| held[*at].is_some()));
            if dated == Dated::Exact || pieces.len() > 1 || held.contains(&Some(Held::AmongNames)) {
                pieces
            } else {
                Places::default()
            }
        };
        if !may_be_cut && pieces_of(words, tokens).is_empty() {
            return None;
        }
        // Only compared marks are the same in every segment.
        let marks = ByWord::from_iter(row.words.iter().map(|word| words.compared(*word)));
        let open = marks.iter().filter(|it| it.is(Mark::SAME)).fold(tokens, |open, it| open & !it.matches());
        let pieces = pieces_of(words, open);
        let others = Places::from_iter((0..marks.len()).filter(|at| !pieces.has(*at) && marks[*at].matches() == 0));
        let related = marks.len() - others.len();
        if dated == Dated::Exact {
            let name = || ByWord::from_iter(row.words.iter().map(|word| &segment.words[*word as usize].token));
            let is_cut = may_be_cut && (!pieces.is_empty() || split::may_be_cut(&self.scorer.query.tokens, &name()));
            let is_enough = is_cut || !pieces.is_empty() && related > 1;
            return is_enough.then_some(Survivor { row, dated, unrelated: Places::default(), distance: 1 });
        }
        let unrelated = Places::from_iter(others.iter().filter(|at| marks[*at].is(Mark::REQUIRED)));
        // The rest of a word with one piece conflicts with an unrelated word.
        let needed = if pieces.len() == 1 && !unrelated.is_empty() { 3 } else { 2 };
        let is_enough = !pieces.is_empty() && related >= needed && marks.iter().copied().any(leads_to_rows);
        is_enough.then_some(Survivor { row, dated, unrelated, distance: 11 + 4 * unrelated.len() as u32 })
    }

    #[inline(never)]
    fn as_written(&mut self, row: Row<'s>, dated: Dated) -> Option<Survivor<'s>> {
        let (filter, length) = (&self.plan.filter, row.words.len());
        let features = |at: usize| &self.segment.features[row.words[at] as usize];
        if dated == Dated::Exact && filter.may_be_a_letter_off((0..length).map(features)) {
            return Some(Survivor { row, dated, unrelated: Places::default(), distance: 0 });
        }
        let marks = &mut [Mark::default(); TOKENS_MAX][..length];
        marks.iter_mut().zip(row.words).for_each(|(mark, word)| *mark = self.words.marks.get(*word));
        if dated == Dated::Exact && marks.iter().any(|mark| mark.is(Mark::CLOSE)) {
            let name = ByWord::from_iter(row.words.iter().map(|word| self.segment.words[*word as usize].token.clone()));
            if with_attached_letters(&self.scorer.query.tokens, &name).is_some() {
                return Some(Survivor { row, dated, unrelated: Places::default(), distance: 1 });
            }
        }
        let overlap = filter.overlap(marks);
        if !is_enough(overlap, dated) {
            return None;
        }

        if overlap.compounds != 0 {
            // Most of these rows rest on a compound that the features alone rule out.
            let mut possible = Pairings::new();
            filter.compounds(features, marks, &mut possible);
            self.narrowed(dated, &mut ByWord::from_slice(marks), &possible)?;
        }
        marks.iter_mut().zip(row.words).for_each(|(mark, word)| *mark = self.words.compared(*word));
        let mut pairings = Pairings::new();
        if overlap.compounds != 0 {
            filter.compounds(features, marks, &mut pairings);
        }
        let has_compounds = !pairings.is_empty();
        let mut survivor = self.bounded(row, dated, marks, &mut pairings);
        if has_compounds && survivor.is_some() {
            pairings = self.words.compounds(row.words, marks).into();
            survivor = self.bounded(row, dated, marks, &mut pairings);
        }
        survivor
    }

    /// Narrows the parts of `marks` to these compounds. Returns the overlap if it is still enough.
    fn narrowed(&self, dated: Dated, marks: &mut [Mark], compounds: &Pairings) -> Option<Overlap> {
        marks.iter_mut().for_each(|mark| *mark = mark.with(mark.matches(), 0));
        for compound in compounds {
            compound.record.iter().for_each(|at| marks[at] |= Mark::new(0, compound.query.0));
        }
        Some(self.plan.filter.overlap(marks)).filter(|overlap| self.is_possible(marks, *overlap, dated))
    }

    /// Marks only shrink, so a name that fails this once fails it after any further comparison.
    fn is_possible(&self, marks: &[Mark], overlap: Overlap, dated: Dated) -> bool {
        let filter = &self.plan.filter;
        let is_reached = || marks.iter().copied().any(leads_to_rows) && filter.may_match_several(marks.iter().copied());
        is_enough(overlap, dated) && (dated == Dated::Exact || is_reached())
    }

    /// The row, if it can match with its single words and the compounds in `pairings`, to which it narrows `marks`.
    fn bounded(&self, row: Row<'s>, dated: Dated, marks: &mut [Mark], pairings: &mut Pairings) -> Option<Survivor<'s>> {
        let (filter, Overlap { missing, conflicts, .. }) = (&self.plan.filter, self.narrowed(dated, marks, pairings)?);
        let bound = Bound {
            points: if dated == Dated::Exact { self.plan.points_if_exact } else { self.plan.points },
            has_exact_date: dated == Dated::Exact,
            query: Places(filter.required),
            record: (0..marks.len()).filter(|at| marks[*at].is(Mark::REQUIRED)).collect(),
            profile: self.scorer.profile,
        };
        let unrelated: Places =
            bound.record.iter().filter(|at| marks[*at].matches() | marks[*at].parts() == 0).collect();
        self.words.singles(row.words, marks, pairings);
        // The scorer takes SUHARTO SUHARTO for SUHARTO.
        (filter.is_single && unrelated.is_empty() || bound.is_reached_by(pairings)).then(|| {
            let inexact = marks.iter().filter(|mark| !mark.is(Mark::SAME)).count() as u32;
            let distance = 4 * conflicts + 2 * missing + inexact + if dated == Dated::Exact { 0 } else { 8 };
            Survivor { row, dated, unrelated, distance }
        })
    }
}

/// An exponential search, because a dated query needs only the beginning of a list.
fn count_below(sorted: &[u32], limit: u32) -> usize {
    let mut end = 1;
    while sorted.get(end - 1).is_some_and(|offset| *offset < limit) {
        end *= 4;
    }
    sorted[..sorted.len().min(end - 1)].partition_point(|offset| *offset < limit)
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

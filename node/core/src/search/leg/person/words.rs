//! Compares the words of one segment with the query, each at most once.

use foldhash::HashMap;
use smallvec::SmallVec;

use super::{
    Plan,
    filter::ByWord,
    marks::{Mark, Marks},
};
use crate::search::{
    names::{segment::Segment, tables::prefetch},
    normalise::name::{Role, Token},
    score::{
        assign::{Pairing, Pairings, Places},
        person::Scorer,
        split::{self, Held},
        token::{SAME_LETTERS, SAME_LOOSELY},
    },
};

/// In the key of a compound: a word that is no part of it.
const OTHER_WORD: u32 = u32::MAX;

/// The words of a name, and the query tokens that they were compared with.
type CompoundKey = (SmallVec<[u32; 4]>, Places);

/// What one query knows of a segment's words.
pub struct Words<'a> {
    segment: &'a Segment,
    plan: &'a Plan,
    scorer: &'a Scorer<'a>,
    pub marks: Marks,
    /// For each word that matches, its query tokens and points.
    singles: HashMap<u32, SmallVec<[(Places, u32); 2]>>,
    /// For each word and query token that were tried.
    pieces: HashMap<(u32, usize), Option<Held>>,
    compounds: HashMap<CompoundKey, Box<[Pairing]>>,
}

impl<'a> Words<'a> {
    /// Marks the words that share a key with the query.
    pub fn new(segment: &'a Segment, plan: &'a Plan, scorer: &'a Scorer<'a>) -> Self {
        let mut marks = Marks::new(segment.words.len());
        segment.keys.prefetch(plan.lookups.iter().map(|lookup| lookup.key));
        for lookup in &plan.lookups {
            for (word, _) in segment.keys.get(lookup.key).filter(|(_, parity)| lookup.admits(*parity)) {
                marks.add_keyed(word, lookup.mark);
            }
        }
        Self {
            segment,
            plan,
            scorer,
            marks,
            singles: HashMap::default(),
            pieces: HashMap::default(),
            compounds: HashMap::default(),
        }
    }

    /// Lets the filter see all these words. Uses `words` as scratch space.
    pub fn filter_all(&mut self, words: &mut [u32]) {
        let mut new = 0;
        for at in 0..words.len() {
            words[new] = words[at];
            new += usize::from(!self.marks.get(words[at]).is(Mark::FILTERED));
        }
        prefetch(words[..new].iter().map(|word| self.segment.features[*word as usize].first_letters));
        words[..new].iter().for_each(|word| _ = self.filtered(*word));
    }

    /// The word's mark, once the filter has seen it.
    fn filtered(&mut self, word: u32) -> Mark {
        let mut mark = self.marks.get(word);
        if !mark.is(Mark::FILTERED) {
            let features = &self.segment.features[word as usize];
            let others = if features.has_other_readings { self.segment.other_readings.get(word as usize) } else { &[] };
            mark = self.plan.filter.mark(mark, features, others);
            self.marks.set(word, mark);
        }
        mark
    }

    /// A filtered word's mark, once the scorer has seen it. Its sets only shrink, so the order of words has no effect.
    pub fn compared(&mut self, word: u32) -> Mark {
        let mark = self.marks.get(word);
        debug_assert!(mark.is(Mark::FILTERED));
        if mark.is(Mark::COMPARED) || mark.matches() == 0 { mark } else { self.compare(word, mark) }
    }

    fn compare(&mut self, word: u32, mut mark: Mark) -> Mark {
        let (token, query) = (&self.segment.words[word as usize].token, &self.scorer.query.tokens);
        let (mut matches, mut parts) = (0, mark.parts());
        mark = mark.without(Mark::JOINED);
        for pairing in self.scorer.pairings_of(token, Places(mark.matches())) {
            // Two particles earn nothing.
            if pairing.query.of(query).chain([token]).any(|token| token.role != Role::Particle) {
                matches |= pairing.query.0;
                mark |= Mark::SAME.when(pairing.points >= SAME_LOOSELY) | Mark::JOINED.when(pairing.query.len() > 1);
                self.singles.entry(word).or_default().push((pairing.query, pairing.points));
            }
            // The scorer pairs equal names before it tries compounds.
            parts &= !if pairing.points >= SAME_LETTERS && token.role == Role::Name { pairing.query.0 } else { 0 };
        }
        mark = mark.with(matches & mark.matches(), parts) | Mark::COMPARED;
        self.marks.set(word, mark);
        mark
    }

    /// How these query tokens hold the word, if they may be it and others, run together.
    pub fn held(&mut self, word: u32, tokens: u32) -> Option<Held> {
        let tokens = tokens & self.marks.get(word).parts();
        let holders =
            (tokens != 0).then(|| self.plan.filter.may_hold(tokens, &self.segment.features[word as usize]))?;
        let (token, query) = (&self.segment.words[word as usize], &self.scorer.query.tokens);
        let held = |at: usize| *self.pieces.entry((word, at)).or_insert_with(|| split::held(&query[at], &token.token));
        holders.iter().filter_map(held).max()
    }

    /// Appends the pairings of single words of a name, once they are compared.
    pub fn singles(&self, name: &[u32], marks: &[Mark], pairings: &mut Pairings) {
        for at in (0..name.len()).filter(|at| marks[*at].matches() != 0) {
            for (query, points) in self.singles.get(&name[at]).into_iter().flatten().copied() {
                pairings.push(Pairing { points, how: "", query, record: Places::one(at) });
            }
        }
    }

    /// The pairings of those words of a name whose marks have parts.
    pub fn compounds(&mut self, name: &[u32], marks: &[Mark]) -> &[Pairing] {
        let parts: Places = (0..name.len()).filter(|at| marks[*at].parts() != 0).collect();
        let among = Places(marks.iter().fold(0, |all, mark| all | mark.parts()));
        // An article takes the sound of the next word.
        let follows_particle = |at: usize| at > 0 && parts.has(at - 1) && !marks[at - 1].is(Mark::REQUIRED);
        let key = (0..name.len()).map(|at| if parts.has(at) || follows_particle(at) { name[at] } else { OTHER_WORD });
        self.compounds.entry((key.collect(), among)).or_insert_with_key(|(words, _)| {
            let token = |word: &u32| self.segment.words.get(*word as usize).map_or(&self.plan.mask, |word| &word.token);
            let tokens: ByWord<Token> = words.iter().map(token).cloned().collect();
            self.scorer.compounds_of(&tokens, parts, among)[..].into()
        })
    }
}

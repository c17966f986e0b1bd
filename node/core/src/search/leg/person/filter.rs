//! Rules out words and names by their features. The result depends only on the query and on that word or name.

use smallvec::SmallVec;

use super::{
    lanes::{LANES, Readings, Wholes},
    marks::Mark,
};
use crate::search::{
    names::features::{Features, Initials, Part, Reading, is_two_at_most, readings},
    normalise::{
        name::{Role, TOKENS_MAX},
        written,
    },
    score::{
        FULL,
        assign::{Pairing, Pairings, Places},
        join::{JOINED, JOINED_OTHERWISE},
        name::is_optional,
        person::Scorer,
        split,
    },
};

/// One value for each word of a name.
pub type ByWord<T> = SmallVec<[T; TOKENS_MAX]>;

/// The filter of one query.
pub struct Filter {
    tokens: Vec<Features>,
    readings: Vec<Readings>,
    wholes: Vec<Wholes>,
    /// The tokens that may be the beginning of a word: initials, and names that may be cut.
    beginnings: Places,
    /// All tokens as one word.
    whole: Option<Part>,
    first_letters: u32,
    /// The tokens that may be split beside the exact date, and those that may be split beside any.
    pub splittable: u32,
    pub joined: u32,
    /// The tokens that conflict if they match nothing.
    pub required: u32,
    /// The most that a compound earns which has other letters than its token.
    respelt_points: u32,
    /// One matching word can be enough without the exact date.
    needs_one: bool,
    /// The query has only one name to find a record by.
    pub is_single: bool,
}

/// The most that a name can have in common with the query.
#[derive(Clone, Copy)]
pub struct Overlap {
    /// Query tokens that may match.
    pub matched: u32,
    /// Required query tokens that do not.
    pub missing: u32,
    pub conflicts: u32,
    /// The set of query tokens that may match several words together.
    pub compounds: u32,
}

impl Filter {
    pub fn new(scorer: &Scorer<'_>) -> Self {
        let name = &scorer.query.tokens;
        let (mut tokens, mut all) = (Vec::with_capacity(name.len()), Vec::with_capacity(16));
        for (at, token) in name.iter().enumerate() {
            let own = readings(token);
            tokens.push(Features::new(token, &own));
            all.extend(own.into_iter().map(|reading| (reading, 1 << at)));
        }
        all.extend(scorer.joins().iter().map(|join| (Reading::new(join.letters(), join.script), join.run.0)));
        let required = (0..name.len()).filter(|at| name[*at].role != Role::Particle && !is_optional(name, *at));
        let names =
            name.iter().zip(&tokens).filter(|(_, it)| it.role == Role::Name && it.initials != Initials::Certainly);
        let least_lost = scorer.profile.typing_error_points.min(scorer.profile.initial_points);
        Self {
            respelt_points: FULL.saturating_sub(least_lost).max(JOINED_OTHERWISE),
            needs_one: written::is_mononym(required.clone().map(|at| &name[at].base)),
            readings: all.chunks(LANES).map(Readings::new).collect(),
            wholes: Vec::from_iter(tokens.iter().enumerate()).chunks(LANES).map(Wholes::new).collect(),
            whole: joined(tokens.iter()),
            first_letters: tokens.iter().fold(0, |all, token| all | token.first_letters),
            splittable: Places::from_iter((0..name.len()).filter(|at| split::may_split(&name[*at]))).0,
            joined: Places::from_iter((0..name.len()).filter(|at| split::may_be_joined(&name[*at]))).0,
            required: required.collect::<Places>().0,
            beginnings: (0..name.len())
                .filter(|at| scorer.query.names_may_be_cut || tokens[*at].initials == Initials::Certainly)
                .collect(),
            is_single: written::is_mononym(names.map(|(token, _)| &token.base)),
            tokens,
        }
    }

    /// Adds the query tokens that a word may match to the mark that its keys gave it.
    pub fn mark(&self, keyed: Mark, word: &Features, other_readings: &[Reading]) -> Mark {
        let (mut matches, mut parts) = (keyed.matches(), keyed.parts());
        for asked in &self.readings {
            matches |= other_readings.iter().fold(asked.matching(&word.reading), |all, own| all | asked.matching(own));
        }
        parts |= self.wholes.iter().fold(0, |all, asked| all | asked.containing(word));
        for (at, token) in self.beginnings.iter().map(|at| (at, &self.tokens[at])) {
            let may_go_on = token.initials == Initials::Certainly || token.reading.letters & !word.reading.letters == 0;
            matches |= u32::from(may_go_on && token.first_letters & word.first_letters != 0) << at;
        }
        let may_abbreviate = match word.initials {
            Initials::No => false,
            Initials::Perhaps => word.reading.letters & !self.first_letters == 0,
            Initials::Certainly => word.first_letters & self.first_letters != 0,
        };
        if may_abbreviate {
            matches = (1 << self.tokens.len()) - 1;
        }
        // AL is a nickname of ALAN, but too common to find a record by.
        let flags = keyed.when(word.role == Role::Name || keyed.is(Mark::CLOSE | Mark::HALF));
        flags.with(matches, parts) | Mark::JOINED | Mark::REQUIRED.when(word.is_required)
    }

    /// A first, cheaper [`Self::overlap`]: false if one query token at most may match, and another is required.
    pub fn may_match_several(&self, marks: impl Iterator<Item = Mark>) -> bool {
        let (mut once, mut compounds, mut words) = (Mark::default(), 0, 0);
        for mark in marks {
            compounds |= once.parts() & mark.parts();
            once |= mark;
            words += u32::from(mark.matches() != 0) << u32::from(mark.is(Mark::JOINED));
        }
        let all = once.matches() | compounds;
        (all & all.wrapping_sub(1) != 0) & ((words > 1) | (compounds != 0))
            | (self.required & !all == 0) & self.needs_one
    }

    /// Of a name whose words have these marks.
    pub fn overlap(&self, marks: &[Mark]) -> Overlap {
        let (mut once, mut compounds) = (Mark::default(), 0);
        for mark in marks {
            compounds |= once.parts() & mark.parts();
            once |= *mark;
        }
        let is_left = |mark: &&Mark| mark.is(Mark::REQUIRED) & (mark.matches() | mark.parts() & compounds == 0);
        let missing = (self.required & !(once.matches() | compounds)).count_ones();
        let conflicts = missing.min(marks.iter().filter(is_left).count() as u32);
        Overlap { matched: (once.matches() | compounds).count_ones(), missing, conflicts, compounds }
    }

    /// Appends the pairings that several words of a name may have together, with the most points that each can earn.
    pub fn compounds<'a>(&self, word: impl Fn(usize) -> &'a Features, marks: &[Mark], pairings: &mut Pairings) {
        let mut add = |points, query, record| pairings.push(Pairing { points, how: "", query: Places(query), record });
        for first in (0..marks.len()).filter(|at| marks[*at].parts() != 0) {
            let start = word(first);
            let (mut run, mut shared, mut initials) = (start.part, marks[first].parts(), start.first_letters);
            for last in first + 1..marks.len() {
                shared &= marks[last].parts();
                if shared != 0 {
                    (run, initials) = (run.then(&word(last).part), initials | word(last).first_letters);
                }
                let is_listed = marks[first].is(Mark::LISTED) && marks[last].is(Mark::LISTED);
                for at in Places(shared).iter() {
                    let (token, words) = (&self.tokens[at], Places::run(first..last + 1));
                    if is_listed || run.may_be(&token.part) || may_abbreviate(token, start.first_letters, initials) {
                        add(
                            if run.may_spell(&token.part) {
                                self.respelt_points.max(JOINED)
                            } else {
                                self.respelt_points
                            },
                            1 << at,
                            words,
                        );
                    }
                    if shared >> at & 2 != 0 && run.has_letters_of(&token.part.then(&self.tokens[at + 1].part)) {
                        add(self.respelt_points, 3 << at, words);
                    }
                }
                for at in Places(marks[first].parts() & marks[last].parts()).iter().filter(|_| last > first + 1) {
                    if start.part.parity[0] ^ word(last).part.parity[0] == self.tokens[at].part.parity[0] {
                        add(self.respelt_points.max(JOINED), 1 << at, Places(1 << first | 1 << last));
                    }
                }
            }
        }
    }

    /// Those of the `tokens` that are longer than a word, and have nearly all its letters.
    pub fn may_hold(&self, tokens: u32, word: &Features) -> Places {
        let holds = |token: &Features| {
            word.part.length < token.reading.longest && is_two_at_most(word.part.letters & !token.reading.letters)
        };
        Places(tokens).iter().filter(|at| holds(&self.tokens[*at])).collect()
    }

    /// False if a query name or initial begins like none of these words.
    pub fn has_first_letters<'a>(&self, words: impl Iterator<Item = &'a Features>) -> bool {
        let letters = words.fold(0, |all, word| all | word.first_letters);
        self.tokens.iter().all(|token| token.role == Role::Particle || token.first_letters & letters != 0)
    }

    /// False if more than one typo lies between the whole name and the whole query.
    pub fn may_be_a_letter_off<'a>(&self, words: impl Iterator<Item = &'a Features>) -> bool {
        joined(words).zip(self.whole).is_some_and(|(name, query)| name.may_be_a_letter_off(&query))
    }
}

fn joined<'a>(words: impl Iterator<Item = &'a Features>) -> Option<Part> {
    words.map(|word| word.part).reduce(|all, next| all.then(&next))
}

/// False if `token` is not the initials of a run of words. The sets have the first initial, and all of them.
fn may_abbreviate(token: &Features, first: u32, all: u32) -> bool {
    token.first_letters & first != 0
        && match token.initials {
            Initials::No => false,
            Initials::Perhaps => token.reading.letters & !all == 0,
            Initials::Certainly => true,
        }
}

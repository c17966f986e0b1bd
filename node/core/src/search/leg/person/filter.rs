//! Rules out words and names by their features. The result depends only on the query and on that word or name.

use smallvec::{SmallVec, smallvec};

use super::{
    lanes::{LANES, Readings, Wholes},
    marks::Mark,
};
use crate::search::{
    names::features::{Features, Initials, Part, Reading, readings},
    normalise::{
        name::{Role, TOKENS_MAX},
        written,
    },
    score::{assign::Places, name::is_optional, person::Scorer},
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
    /// The tokens that conflict if they match nothing.
    pub required: u32,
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
        Self {
            readings: all.chunks(LANES).map(Readings::new).collect(),
            wholes: Vec::from_iter(tokens.iter().enumerate()).chunks(LANES).map(Wholes::new).collect(),
            whole: joined(tokens.iter()),
            first_letters: tokens.iter().fold(0, |all, token| all | token.first_letters),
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
        flags.with(matches, parts) | Mark::FILTERED | Mark::REQUIRED.when(word.is_required)
    }

    /// A first, cheaper [`Self::overlap`]: false if one query token at most may match, and another is required.
    pub fn may_match_several(&self, marks: impl Iterator<Item = Mark>) -> bool {
        let (matches, compounds) = matched_tokens(marks);
        let all = matches | compounds;
        (all & all.wrapping_sub(1) != 0) | (self.required & !all == 0)
    }

    /// Of a name whose words have these marks.
    pub fn overlap(&self, marks: &[Mark]) -> Overlap {
        let (matches, compounds) = matched_tokens(marks.iter().copied());
        let is_left = |mark: &&Mark| mark.is(Mark::REQUIRED) && mark.matches() | mark.parts() & compounds == 0;
        let missing = (self.required & !(matches | compounds)).count_ones();
        let conflicts = missing.min(marks.iter().filter(is_left).count() as u32);
        Overlap { matched: (matches | compounds).count_ones(), missing, conflicts, compounds }
    }

    /// For each word, those of its [`Mark::parts`] for which the name has the other parts too.
    pub fn compounds(&self, words: &[&Features], marks: &[Mark]) -> ByWord<u32> {
        let mut found: ByWord<u32> = smallvec![0; words.len()];
        for first in 0..words.len() {
            let (mut run, mut shared, mut initials) =
                (words[first].part, marks[first].parts(), words[first].first_letters);
            for last in first + 1..words.len() {
                for at in Places(marks[first].parts() & marks[last].parts()).iter() {
                    if words[first].part.then(&words[last].part).has_letters_of(&self.tokens[at].part) {
                        [first, last].into_iter().for_each(|word| found[word] |= 1 << at);
                    }
                }
                shared &= marks[last].parts();
                if shared != 0 {
                    (run, initials) = (run.then(&words[last].part), initials | words[last].first_letters);
                    let is_listed = marks[first..=last].iter().all(|mark| mark.is(Mark::LISTED));
                    let tokens = if is_listed {
                        shared
                    } else {
                        self.tokens_like(&run, [words[first].first_letters, initials], shared)
                    };
                    found[first..=last].iter_mut().for_each(|found| *found |= tokens);
                }
            }
        }
        found
    }

    /// The tokens `among` that a run of words may match. `initials` are those of its first word, and of all its words.
    fn tokens_like(&self, run: &Part, initials: [u32; 2], among: u32) -> u32 {
        let like = |at: usize| {
            let token = &self.tokens[at];
            let is_abbreviated = token.first_letters & initials[0] != 0
                && match token.initials {
                    Initials::No => false,
                    Initials::Perhaps => token.reading.letters & !initials[1] == 0,
                    Initials::Certainly => true,
                };
            let is_respaced = among >> at & 2 != 0 && run.has_letters_of(&token.part.then(&self.tokens[at + 1].part));
            if is_respaced { 3 << at } else { u32::from(is_abbreviated || run.may_be(&token.part)) << at }
        };
        Places(among).iter().fold(0, |all, at| all | like(at))
    }

    /// False if more than one typo lies between the whole name and the whole query.
    pub fn may_be_a_letter_off<'a>(&self, words: impl Iterator<Item = &'a Features>) -> bool {
        joined(words).zip(self.whole).is_some_and(|(name, query)| name.may_be_a_letter_off(&query))
    }
}

fn joined<'a>(words: impl Iterator<Item = &'a Features>) -> Option<Part> {
    words.map(|word| word.part).reduce(|all, next| all.then(&next))
}

/// The query tokens that may match one word of a name, and those that may match several together.
fn matched_tokens(marks: impl Iterator<Item = Mark>) -> (u32, u32) {
    let (mut once, mut twice) = (Mark::default(), 0);
    for mark in marks {
        twice |= once.parts() & mark.parts();
        once |= mark;
    }
    (once.matches(), twice)
}

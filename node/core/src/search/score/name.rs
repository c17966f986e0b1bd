//! Scores a query's name against one name of a record. Tokens are assigned one to one, best match first.

use std::rc::Rc;

use smallvec::SmallVec;

use super::{
    FULL,
    assign::{Assignment, Pairing, Pairings},
    join::{JOINED_OTHERWISE, Join, Spelling, SpellingBook, joins, may_be},
    spacing,
    token::{self, AskedToken},
};
use crate::{
    pb,
    search::{
        explain,
        normalise::{
            name::{Role, Token},
            scripts::Script,
            written,
        },
    },
};

/// How two names agree.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NameScore {
    /// 0 to 10000, what missing parts take included.
    pub points: u32,
    /// What missing parts took.
    pub missing_points: u32,
    /// One name alone agrees, and one side has more.
    pub is_weak: bool,
    /// How much of it is the name that was asked for.
    pub naming: Naming,
    /// It has every name that was asked for, letter by letter, and may have others.
    pub has_all: bool,
    /// What it lacks.
    pub lacks: Lacks,
    /// Which tokens matched which, in the query's order.
    pairings: Pairings,
}

/// What a name lacks of those that were asked for.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Lacks {
    /// Which tokens of the query, a bit for each. Not those that many leave out, as SINGH and BEGUM.
    pub names: u32,
    /// It has another name instead.
    pub has_another: bool,
}

impl Lacks {
    /// These names, in a record that has so many of its own left over.
    pub fn new(names: u32, record_left: u32) -> Self {
        Self { names, has_another: names != 0 && record_left > 0 }
    }

    /// It has all.
    pub fn is_nothing(self) -> bool {
        self.names == 0
    }
}

/// How much of a record's name is the name that was asked for: what coincidence goes by.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Naming {
    /// All of it, letter by letter: but for order, marks, joins and script.
    Same,
    /// The record has one name, and the query has that and others.
    OneOfSeveral,
    /// The record lacks a name of the query.
    SomeOfSeveral,
    /// The record has a part more, or one is misspelt or spelt otherwise.
    Near,
}

/// More missing parts than this take no more: long names are often given in part.
const MISSING_PARTS_MAX: u32 = 2;
/// One name alone agrees, and one side has more: counts as so many missing parts more.
pub const WEAK_PARTS: u32 = 4;
/// What a particle on one side only takes.
pub const PARTICLE_POINTS: u32 = 50;

/// What so many parts take that one side lacks.
pub fn missing_points(missing: u32, profile: &pb::SearchProfile) -> u32 {
    missing.min(MISSING_PARTS_MAX) * profile.missing_part_points
}

/// The same where one name alone agrees, for `points`: weak evidence for somebody who has more. What the record lacks, the
/// query states: worse than what nobody asked for. A likeness instead of the name itself costs twice.
pub fn weak_points(points: u32, missing: u32, record_lacks: bool, profile: &pb::SearchProfile) -> u32 {
    missing_points(missing, profile)
        + (WEAK_PARTS + u32::from(record_lacks)) * profile.missing_part_points
        + 2 * FULL.saturating_sub(points)
}

/// A name of the query with what comparing it needs, worked out once for all candidates.
pub struct AskedName<'a> {
    tokens: &'a [Token],
    asked: Vec<AskedToken<'a>>,
    joins: Vec<Join>,
    whole: Vec<Rc<Spelling>>,
    book: SpellingBook,
}

impl<'a> AskedName<'a> {
    /// One name.
    pub fn new(tokens: &'a [Token]) -> Self {
        let book = SpellingBook::default();
        let asked = tokens.iter().map(|token| AskedToken::new(tokens, token)).collect();
        let whole = tokens.iter().map(|token| book.of(token.letters())).collect();
        let joins = joins(tokens, &vec![true; tokens.len()], |_| true);
        Self { tokens, asked, joins, whole, book }
    }

    /// What one word of a record is worth to its token `at`; 0 for nothing. Where one is the beginning of the other, the rest may stand beside
    /// it: NASIR ULLAH is NASIRULLAH.
    pub fn likeness(&self, at: usize, word: &Token, may_be_cut: bool, profile: &pb::SearchProfile) -> u32 {
        let asked = &self.tokens[at];
        let begins = |long: &Token, short: &Token| {
            long.skeleton().starts_with(short.skeleton()) || long.loose().starts_with(short.loose())
        };
        let alike = self.asked[at].likeness(word, may_be_cut, profile);
        match alike.or_else(|| token::by_first_half(asked, word, profile)) {
            Some(alike) => alike.points,
            None if self.are_syllables(at, word) => 0,
            None if begins(asked, word) || begins(word, asked) => JOINED_OTHERWISE,
            None => 0,
        }
    }

    /// Its token `at` and neighbours of it are `word` as one, and none of them has a better claim to it alone.
    pub fn is_joined(&self, at: usize, word: &Token, may_be_cut: bool, profile: &pb::SearchProfile) -> bool {
        let whole = self.book.of(word.letters());
        self.joins.iter().filter(|join| join.run.contains(&at)).any(|join| {
            let names = join.run.clone().filter(|at| self.tokens[*at].role != Role::Particle);
            let alone = names.filter_map(|at| self.asked[at].likeness(word, may_be_cut, profile));
            let alone = alone.map(|alike| alike.points).max();
            self.joined(join, word, &whole, profile).is_some_and(|points| Some(points) >= alone)
        })
    }

    /// What one of its joins is worth as `word`, spelt `whole`.
    fn joined(&self, join: &Join, word: &Token, whole: &Spelling, profile: &pb::SearchProfile) -> Option<u32> {
        let are_syllables = join.run.clone().all(|at| self.are_syllables(at, word));
        join.likeness(word, whole, are_syllables, profile)
    }

    /// Its token `at` and `word` are syllables of Vietnamese.
    fn are_syllables(&self, at: usize, word: &Token) -> bool {
        word.script == Script::Latin && self.asked[at].is_written_like(word)
    }

    /// Compares it with a name of a record. `None` when no token agrees.
    pub fn compare(&self, record: &[Token], may_be_cut: bool, profile: &pb::SearchProfile) -> Option<NameScore> {
        let by_words = self.assign(Pairings::new(), record, may_be_cut, profile);
        // Word by word and the best first, one may be taken from the neighbour that it is joined with: of IVAN GEORGIEV GEORGIEV the first
        // GEORGIEV. Such names are few, and are compared again.
        let (respaced, rivals) = (spacing::respaced(self.tokens, record, profile), by_words.rivals_of_joins());
        let by_words = self.judge(record, by_words, profile);
        let is_poor = by_words.as_ref().is_none_or(|score| score.points < spacing::A_LETTER_OFF);
        let mistyped = is_poor.then(|| spacing::a_letter_off(self.tokens, record)).flatten();
        let others = [respaced, mistyped.into_iter().collect(), rivals].into_iter().filter(|first| !first.is_empty());
        let judge = |first| self.judge(record, self.assign(first, record, may_be_cut, profile), profile);
        others.filter_map(judge).fold(by_words, |best, other| {
            let Some(best) = best else { return Some(other) };
            let has_all = best.has_all || other.has_all;
            Some(NameScore { has_all, ..if other.points > best.points { other } else { best } })
        })
    }

    /// Which of its tokens has which of the record's, where the `first` pairings go before all others.
    fn assign(&self, first: Pairings, record: &[Token], may_be_cut: bool, profile: &pb::SearchProfile) -> Assignment {
        let mut assignment = Assignment::new(self.tokens.len(), record.len());
        assignment.take(first);
        // The same letters first: nothing is worth more, and most tokens of most candidates end here. Spellings, errors
        // and joins are worked out for those alone that are left over. Particles wait for them: an article must not be
        // taken from the name that it is joined with, as in ABDULRAHMAN AL-ZAHRANI and عبد الرحمن الزهراني.
        let is_name = |token: &Token| token.role != Role::Particle;
        let is_of_names = |pairing: &Pairing| {
            self.tokens[pairing.query.clone()].iter().any(is_name) && record[pairing.record.clone()].iter().any(is_name)
        };
        let (names, mut particles): (Pairings, Pairings) = self.same(record).into_iter().partition(is_of_names);
        assignment.take(names);
        let has_names =
            |tokens: &[Token], free: &[bool]| tokens.iter().zip(free).any(|(token, free)| *free && is_name(token));
        if assignment.is_open()
            && (has_names(self.tokens, &assignment.query_free) || has_names(record, &assignment.record_free))
        {
            let like = self.like(record, &assignment, may_be_cut, profile);
            let (names, others) = like.into_iter().partition(is_of_names);
            assignment.take(names);
            // Last, or NAJIB ULLAH would be no more than the first half of NAJIBULLAH.
            assignment.take(assignment.alike(|q, r| token::by_first_half(&self.tokens[q], &record[r], profile)));
            particles = others;
        }
        assignment.take(particles);
        assignment
    }

    fn same(&self, record: &[Token]) -> Pairings {
        let mut pairings = Pairings::new();
        for (q, asked) in self.tokens.iter().enumerate() {
            for (r, known) in record.iter().enumerate() {
                if let Some(likeness) = token::same(asked, known) {
                    pairings.push(Pairing::one_to_one(likeness, q, r));
                }
            }
        }
        pairings
    }

    fn like(&self, record: &[Token], left: &Assignment, may_be_cut: bool, profile: &pb::SearchProfile) -> Pairings {
        let query_left: SmallVec<[usize; 8]> = (0..self.tokens.len()).filter(|at| left.query_free[*at]).collect();
        let record_left: SmallVec<[usize; 8]> = (0..record.len()).filter(|at| left.record_free[*at]).collect();
        let mut pairings = left.alike(|q, r| self.asked[q].likeness(&record[r], may_be_cut, profile));
        let joined = |points, query, record| Pairing { points, how: explain::JOINED, query, record };
        if query_left.len() > 1 {
            let joins: SmallVec<[&Join; 8]> =
                self.joins.iter().filter(|join| left.query_free[join.run.clone()].iter().all(|free| *free)).collect();
            for &r in record_left.iter().filter(|_| !joins.is_empty()) {
                let whole = self.book.of(record[r].letters());
                for join in &joins {
                    if let Some(points) = self.joined(join, &record[r], &whole, profile) {
                        pairings.push(joined(points, join.run.clone(), r..r + 1));
                    }
                }
            }
        }
        if record_left.len() > 1 {
            let is_wanted = |run: &[Token]| query_left.iter().any(|q| may_be(run, &self.tokens[*q]));
            for join in joins(record, &left.record_free, is_wanted) {
                for &q in &query_left {
                    let are_syllables = record[join.run.clone()].iter().all(|word| self.are_syllables(q, word));
                    if let Some(points) = join.likeness(&self.tokens[q], &self.whole[q], are_syllables, profile) {
                        pairings.push(joined(points, q..q + 1, join.run.clone()));
                    }
                }
            }
        }
        pairings
    }

    fn judge(&self, record: &[Token], assignment: Assignment, profile: &pb::SearchProfile) -> Option<NameScore> {
        let query = self.tokens;
        let Assignment { mut query_free, mut record_free, mut chosen, .. } = assignment;
        chosen.sort_by_key(|pairing| pairing.query.start);
        let identifies = |token: &Token| token.role == Role::Name;
        let strong = |pairing: &Pairing| {
            query[pairing.query.clone()].iter().any(identifies) || record[pairing.record.clone()].iter().any(identifies)
        };
        // Particles and lone initials agree by chance.
        let (mut earned, mut matched) = (0, 0);
        for pairing in chosen.iter().filter(|pairing| strong(pairing)) {
            earned += pairing.points;
            matched += 1;
        }
        if matched == 0 {
            return None;
        }
        let is_mononym = |name: &[Token]| {
            written::is_mononym(name.iter().filter(|token| token.role != Role::Particle).map(|token| &token.base))
        };
        // SUHARTO SUHARTO is SUHARTO: the second says no more than a particle.
        let repeated: u32 = if matched == 1 && is_mononym(query) && is_mononym(record) {
            query_free.iter_mut().chain(&mut record_free).map(|free| u32::from(std::mem::take(free))).sum()
        } else {
            0
        };
        let left = |tokens: &[Token], free: &[bool], role: fn(Role) -> bool| {
            tokens.iter().zip(free).filter(|(token, free)| **free && role(token.role)).count() as u32
        };
        let counts = |role: Role| role != Role::Particle;
        let (query_left, record_left) = (left(query, &query_free, counts), left(record, &record_free, counts));
        let particles = repeated
            + left(query, &query_free, |role| role == Role::Particle)
            + left(record, &record_free, |role| role == Role::Particle);
        let stated = |tokens: &[Token], free: &[bool]| {
            let is_left = |(token, free): &(&Token, &bool)| **free && counts(token.role) && !token.is_customary();
            tokens.iter().zip(free).filter(is_left).count() as u32
        };
        let conflicts = stated(query, &query_free).min(stated(record, &record_free));
        let missing = query_left.max(record_left) - conflicts;
        let points = earned / (matched + conflicts);
        let is_weak = matched == 1 && missing > 0;
        let taken = if is_weak {
            weak_points(points, missing, query_left > record_left, profile)
        } else {
            missing_points(missing, profile)
        } + particles * PARTICLE_POINTS;
        let is_same = |pairing: &Pairing| match pairing.how {
            explain::EXACT | explain::TRANSLITERATION => true,
            explain::JOINED => pairing.points >= JOINED_OTHERWISE,
            _ => false,
        };
        let has_all = query_left == 0 && chosen.iter().all(is_same);
        let is_lacking = |(token, free): (&Token, &bool)| *free && identifies(token) && !token.is_customary();
        let lacking = query.iter().zip(&query_free).map(is_lacking).enumerate();
        let lacks = Lacks::new(lacking.fold(0, |names, (at, lacks)| names | u32::from(lacks) << at), record_left);
        let naming = if has_all && record_left == 0 {
            Naming::Same
        } else if is_weak && query_left > record_left {
            Naming::OneOfSeveral
        } else if !lacks.is_nothing() {
            Naming::SomeOfSeveral
        } else {
            Naming::Near
        };
        Some(NameScore {
            points: points.saturating_sub(taken),
            missing_points: taken.min(points),
            is_weak,
            naming,
            has_all,
            lacks,
            pairings: chosen,
        })
    }

    /// A score of this name in words, for callers.
    pub fn explain(&self, score: &NameScore, record: &[Token]) -> Vec<pb::TokenMatch> {
        let explain = |pairing: &Pairing| pb::TokenMatch {
            query: text(&self.tokens[pairing.query.clone()]),
            matched: text(&record[pairing.record.clone()]),
            how: pairing.how.to_owned(),
            points: pairing.points,
        };
        score.pairings.iter().map(explain).collect()
    }
}

/// The words of a name, with spaces between them.
pub fn text(tokens: &[Token]) -> String {
    tokens.iter().map(|token| token.original.as_str()).collect::<SmallVec<[_; 8]>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{alert::RuleSet, search::normalise::name::tokens};

    fn points(query: &str, record: &str) -> u32 {
        let rules = RuleSet::defaults();
        let (query, record) = (tokens([query]), tokens([record]));
        let scored = AskedName::new(&query).compare(&record, false, rules.search_profile());
        scored.map_or(0, |score| score.points)
    }

    #[test]
    fn order_changes_nothing_and_parts_may_be_joined() {
        assert_eq!(points("Anna Maria Eriksson", "Eriksson Maria Anna"), FULL);
        assert_eq!(points("Jean-Pierre O'Brien", "OBRIEN JEAN PIERRE"), FULL);
        assert!(points("Jeanpierre Obrien", "Jean Pierre O Brien") >= 9_000);
        assert!(points("Abdul Rahman Said", "Abdulrahman Said") >= 9_000);
        assert!(points("Juan de la Cruz", "Juan Cruz") >= 9_800);
        assert!(points("Li Wei", "Liwei") >= 9_500);
    }

    #[test]
    fn what_one_side_lacks_takes_less_than_what_contradicts() {
        let missing = points("Anna Eriksson", "Anna Maria Eriksson");
        let contradicting = points("Anna Berit Eriksson", "Anna Maria Eriksson");
        assert!(FULL > missing && missing > contradicting, "{missing} {contradicting}");
        assert!(points("John Smith", "John Doe") <= 5_000);
        assert!(points("John", "John Smith") < points("John Smith", "John Peter Smith"));
        assert_eq!(points("Peter Jones", "Anna Eriksson"), 0);
    }

    #[test]
    fn an_e_or_y_between_names_is_an_initial_too() {
        for (initial, name) in [("John E Smith", "John Edward Smith"), ("Ana Y Silva", "Ana Yolanda Silva")] {
            let other = points("John R Smith", "John Robert Smith");
            assert_eq!([points(initial, name), points(name, initial)], [other; 2], "{initial}");
        }
    }

    #[test]
    fn particles_and_initials_alone_are_no_match() {
        assert_eq!(points("de la Rosa", "de la Cruz"), 0);
        assert!(points("J Smith", "John Smith") > 7_500);
    }
}

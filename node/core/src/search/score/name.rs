//! Scores a query's name against one name of a record. Tokens are assigned one to one, best match first.

mod booked;
mod closer;

use std::rc::Rc;

use smallvec::SmallVec;

pub use self::closer::is_a_sound_off;
use super::{
    FULL,
    assign::{Assignment, Pairing, Pairings, Places},
    join::{JOINED_OTHERWISE, Join, Spelling, SpellingBook, joins, may_be},
    spacing,
    token::{self, AskedToken, SAME_LOOSELY},
    word_groups::TITLES,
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
    /// The query has one name, which matches one of the record's in some way.
    pub has_only_name: bool,
    /// How much of it is the name that was asked for.
    pub naming: Naming,
    /// It has every name that was asked for, letter by letter, and may have others.
    pub has_all: bool,
    /// Several names match closely, and none conflicts.
    pub is_full_name: bool,
    /// The names that match have the same letters, and only an extra word or a title keeps the score low.
    pub has_extra_word: bool,
    /// The extra word stands where the record has another one.
    pub has_other_middle_name: bool,
    /// The record tokens that match.
    pub matched: Places,
    /// A token is spelt differently, and that is not the only difference.
    pub is_distant: bool,
    /// The number of name pairs that contradict each other.
    pub conflicts: u32,
    /// The number of further names that only one side has.
    pub missing: u32,
    /// Which tokens matched which, in the query's order.
    pub pairings: Pairings,
    /// The query's tokens that `pairings` refer to, if its joined words were split.
    pub split: Option<Rc<[Token]>>,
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
const WEAK_PARTS: u32 = 4;
/// Tokens with at least these points match closely: by transliteration, or as spellings one letter apart.
pub const CLOSE: u32 = 9_300;
/// A name with fewer points has several differences, or a large one.
const DISTANT_BELOW: u32 = 9_000;
/// What a particle on one side only takes.
const PARTICLE_POINTS: u32 = 50;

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
        let joins = joins(tokens, Places::run(0..tokens.len()), |_| true);
        Self { tokens, asked, joins, whole, book }
    }

    /// Its token `at` and `word` are syllables of Vietnamese.
    fn are_syllables(&self, at: usize, word: &Token) -> bool {
        word.script == Script::Latin && self.asked[at].is_written_like(word)
    }

    /// Its adjacent tokens as compounds.
    pub fn joins(&self) -> &[Join] {
        &self.joins
    }

    /// Every way in which one record word matches the query tokens `among`, singly or joined.
    pub fn pairings_of(&self, word: &Token, among: Places, may_be_cut: bool, profile: &pb::SearchProfile) -> Pairings {
        let (record, mut free) = (std::slice::from_ref(word), Assignment::new(0, 1));
        free.query_free = among;
        let mut pairings = self.like(record, &free, may_be_cut, profile);
        pairings.extend(free.alike(|q, _| token::by_first_half(&self.tokens[q], word, profile)));
        if among.len() > 1 {
            pairings.extend(spacing::respaced(self.tokens, record, profile));
        }
        pairings
    }

    /// Every way in which several of the record's `words` together match the query tokens `among`.
    pub fn compounds_of(
        &self,
        record: &[Token],
        words: Places,
        among: Places,
        profile: &pb::SearchProfile,
    ) -> Pairings {
        let mut pairings = self.joined_in_record(record, words, among, profile);
        pairings.extend(spacing::respaced(self.tokens, record, profile));
        pairings.retain(|pairing| pairing.record.len() > 1 && words.covers(pairing.record));
        pairings
    }

    fn as_written(&self, record: &[Token], may_be_cut: bool, profile: &pb::SearchProfile) -> Option<NameScore> {
        let by_words = self.assign(Pairings::new(), record, may_be_cut, profile);
        // Word by word and the best first, one may be taken from the neighbour that it is joined with: of IVAN GEORGIEV GEORGIEV the first
        // GEORGIEV. Such names are few, and are compared again.
        let (respaced, rivals) = (spacing::respaced(self.tokens, record, profile), by_words.rivals_of_joins());
        let by_words = self.judge(record, by_words, profile);
        let is_poor = by_words.as_ref().is_none_or(|score| score.points < spacing::A_LETTER_OFF);
        // A match with an extra word counts without a date too, which this one does not.
        let may_be_attached = by_words.as_ref().is_some_and(|score| !score.has_extra_word);
        let attached = || may_be_attached.then(|| spacing::with_attached_letters(self.tokens, record))?;
        let mistyped = || spacing::a_letter_off(self.tokens, record).or_else(attached);
        let mistyped = is_poor.then(mistyped).flatten();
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
        let is_of_names =
            |pairing: &Pairing| pairing.query.of(self.tokens).any(is_name) && pairing.record.of(record).any(is_name);
        let (names, mut particles): (Pairings, Pairings) = self.same(record).into_iter().partition(is_of_names);
        assignment.take(names);
        if assignment.is_open()
            && (assignment.query_free.of(self.tokens).any(is_name) || assignment.record_free.of(record).any(is_name))
        {
            let like = self.like(record, &assignment, may_be_cut, profile);
            let (names, others) = like.into_iter().partition(is_of_names);
            assignment.take(names);
            // Last, or NAJIB ULLAH would be no more than the first half of NAJIBULLAH.
            assignment.take(assignment.alike(|q, r| token::by_first_half(&self.tokens[q], &record[r], profile)));
            // J VAN sounds like VAN, but the initial still contradicts another given name.
            let has_initial =
                |places: Places, name| places.len() > 1 && places.of(name).any(|word| word.role == Role::Initial);
            particles = others;
            particles
                .retain(|pairing| !has_initial(pairing.query, self.tokens) && !has_initial(pairing.record, record));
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
        let query_free = left.query_free;
        let record_free: Places = left.record_free.iter().filter(|at| !record[*at].is_mask()).collect();
        let mut pairings =
            left.alike(|q, r| record_free.has(r).then(|| self.asked[q].likeness(&record[r], may_be_cut, profile))?);
        let free_joins: SmallVec<[&Join; 8]> = self.joins.iter().filter(|join| query_free.covers(join.run)).collect();
        for r in record_free.iter().filter(|_| !free_joins.is_empty()) {
            let whole = self.book.of(record[r].letters());
            for join in &free_joins {
                let are_syllables = join.run.iter().all(|at| self.are_syllables(at, &record[r]));
                let points = join.likeness(&record[r], &whole, are_syllables, profile);
                pairings.extend(points.map(|points| joined(points, join.run, Places::one(r))));
            }
        }
        pairings.extend(self.joined_in_record(record, record_free, query_free, profile));
        let (query, record) = ((self.tokens, query_free), (record, record_free));
        pairings.extend(spacing::contracted(record, query, profile).into_iter().map(Pairing::mirrored));
        pairings
    }

    /// The pairings of one query token with record words that it joins or abbreviates.
    fn joined_in_record(
        &self,
        record: &[Token],
        record_free: Places,
        query_free: Places,
        profile: &pb::SearchProfile,
    ) -> Pairings {
        let mut pairings = Pairings::new();
        if record_free.len() > 1 {
            let is_wanted = |run: &[Token]| query_free.of(self.tokens).any(|token| may_be(run, token));
            for join in joins(record, record_free, is_wanted) {
                for q in query_free.iter() {
                    let are_syllables = join.run.of(record).all(|word| self.are_syllables(q, word));
                    let points = join.likeness(&self.tokens[q], &self.whole[q], are_syllables, profile);
                    pairings.extend(points.map(|points| joined(points, Places::one(q), join.run)));
                }
            }
        }
        pairings.extend(spacing::contracted((self.tokens, query_free), (record, record_free), profile));
        pairings
    }

    fn judge(&self, record: &[Token], assignment: Assignment, profile: &pb::SearchProfile) -> Option<NameScore> {
        let query = self.tokens;
        let Assignment { mut query_free, mut record_free, mut chosen, .. } = assignment;
        chosen.sort_by_key(|pairing| pairing.query.iter().next());
        let identifies = |token: &Token| token.role == Role::Name;
        // Particles and lone initials agree by chance.
        let strong =
            |pairing: &&Pairing| pairing.query.of(query).any(identifies) || pairing.record.of(record).any(identifies);
        let earned: u32 = chosen.iter().filter(strong).map(|pairing| pairing.points).sum();
        let matched = chosen.iter().filter(strong).count() as u32;
        if matched == 0 {
            return None;
        }
        let is_mononym = |name: &[Token]| {
            written::is_mononym(name.iter().filter(|token| token.role != Role::Particle).map(|token| &token.base))
        };
        // SUHARTO SUHARTO is SUHARTO: the second says no more than a particle.
        let mut repeated = 0;
        if matched == 1 && is_mononym(query) && is_mononym(record) {
            repeated = (std::mem::take(&mut query_free).len() + std::mem::take(&mut record_free).len()) as u32;
        }
        let (asked, known) = (Unmatched::of(query, query_free), Unmatched::of(record, record_free));
        let conflicts = asked.conflicting.min(known.conflicting);
        let missing = asked.names.max(known.names) - conflicts;
        let points = earned / (matched + conflicts);
        let is_weak = matched == 1 && missing > 0;
        let taken = if is_weak {
            weak_points(points, missing, asked.names > 0, profile)
        } else {
            missing_points(missing, profile)
        } + (repeated + asked.particles + known.particles) * PARTICLE_POINTS;
        let is_same = |pairing: &Pairing| match pairing.how {
            explain::EXACT | explain::TRANSLITERATION => true,
            explain::JOINED => pairing.points >= JOINED_OTHERWISE,
            _ => false,
        };
        let are_close = chosen.iter().filter(strong).all(|pairing| pairing.points >= CLOSE);
        // A compound that merely sounds alike is too little to stand for a whole query.
        let is_one_script = || query[0].script == record[0].script;
        let is_too_little = !are_close && (is_weak || matched == 1 && is_one_script());
        let has_all = asked.names == 0 && chosen.iter().all(is_same) && !is_too_little;
        let names: Places =
            query_free.iter().filter(|at| identifies(&query[*at]) && !query[*at].is_customary()).collect();
        let naming = if has_all && known.names == 0 {
            Naming::Same
        } else if is_weak && asked.names > known.names {
            Naming::OneOfSeveral
        } else if !names.is_empty() {
            Naming::SomeOfSeveral
        } else {
            Naming::Near
        };
        let has_extra_word = chosen.iter().filter(strong).all(|pairing| pairing.points >= SAME_LOOSELY)
            && match conflicts {
                0 => asked.names > 0 && asked.conflicting == 0,
                _ => conflicts < matched && !replaces_outer_name(&chosen, query.len(), record.len()),
            };
        let (points, missing_points) = (points.saturating_sub(taken), taken.min(points));
        let spelt_out = chosen.iter().filter(strong).filter(|pairing| !is_abbreviated(pairing));
        let worst = spelt_out.map(|pairing| pairing.points).min().unwrap_or(FULL);
        Some(NameScore {
            points,
            missing_points,
            is_weak,
            has_only_name: is_weak
                && asked.names == 0
                && chosen.iter().filter(strong).all(|it| it.query.len() == 1 && !is_abbreviated(it)),
            naming,
            has_all,
            is_full_name: are_close && conflicts == 0 && !is_weak && query.len().max(record.len()) > 1,
            has_extra_word,
            has_other_middle_name: has_extra_word
                && replaces_middle_name(&chosen, (query, query_free), (record, record_free)),
            is_distant: worst < SAME_LOOSELY && points < DISTANT_BELOW
                || worst < CLOSE && naming == Naming::SomeOfSeveral,
            matched: Places::run(0..record.len()).without(record_free),
            conflicts,
            missing,
            pairings: chosen,
            split: None,
        })
    }

    /// A score of this name in words, for callers.
    pub fn explain(&self, score: &NameScore, record: &[Token]) -> Vec<pb::TokenMatch> {
        let explain = |pairing: &Pairing| pb::TokenMatch {
            query: text(pairing.query.of(score.split.as_deref().unwrap_or(self.tokens))),
            matched: text(pairing.record.of(record)),
            how: pairing.how.to_owned(),
            points: pairing.points,
        };
        score.pairings.iter().map(explain).collect()
    }
}

impl NameScore {
    /// With no more points than are enough beside the exact date of birth.
    fn for_exact_date(mut self) -> Self {
        if self.points > spacing::A_LETTER_OFF {
            self.pairings.iter_mut().for_each(|it| it.points = spacing::A_LETTER_OFF);
            (self.points, self.missing_points) = (spacing::A_LETTER_OFF, 0);
        }
        let naming = if self.naming == Naming::Same { Naming::Near } else { self.naming };
        Self { naming, has_all: false, is_full_name: false, has_extra_word: false, is_distant: true, ..self }
    }
}

fn is_abbreviated(pairing: &Pairing) -> bool {
    matches!(pairing.how, explain::INITIAL | explain::PREFIX)
}

fn joined(points: u32, query: Places, record: Places) -> Pairing {
    Pairing { points, how: explain::JOINED, query, record }
}

/// The tokens of one name that match nothing, counted by kind.
#[derive(Default)]
struct Unmatched {
    /// Names and initials.
    names: u32,
    /// Those of `names` that conflict with an unmatched name of the other side. Titles and SINGH do not.
    conflicting: u32,
    particles: u32,
}

impl Unmatched {
    fn of(name: &[Token], free: Places) -> Self {
        let mut unmatched = Self::default();
        for (at, token) in free.iter().map(|at| (at, &name[at])) {
            let is_name = token.role != Role::Particle;
            unmatched.particles += u32::from(!is_name);
            unmatched.names += u32::from(is_name);
            unmatched.conflicting += u32::from(is_name && !is_optional(name, at));
        }
        unmatched
    }
}

/// True if token `at` is a title or a customary name such as SINGH, which people add or leave out.
pub fn is_optional(name: &[Token], at: usize) -> bool {
    name[at].is_customary() || at + 1 < name.len() && is_title(&name[at])
}

/// True for a title or a rank.
pub fn is_title(token: &Token) -> bool {
    TITLES.has(if token.script == Script::Latin { token.base.as_str() } else { token.original.as_str() })
}

/// True if both names have an unmatched word at one end, next to the same match. JOHN PAUL SMITH and JOHN PAUL JONES
/// are two persons. An extra word and an omitted middle name are in different places.
fn replaces_outer_name(chosen: &[Pairing], query_tokens: usize, record_tokens: usize) -> bool {
    let beside_free_ends = |tokens: usize, side: fn(&Pairing) -> Places| {
        let first = chosen.iter().min_by_key(|pairing| side(pairing).iter().next());
        let last = chosen.iter().max_by_key(|pairing| side(pairing).iter().last());
        [first.filter(|first| !side(first).has(0)), last.filter(|last| !side(last).has(tokens - 1))]
    };
    let of_record = beside_free_ends(record_tokens, |pairing| pairing.record);
    beside_free_ends(query_tokens, |pairing| pairing.query).iter().any(|end| end.is_some() && of_record.contains(end))
}

/// True if both names have an unmatched word between the same two matches. IMOGEN RUTH PELLOWAY and IMOGEN CLARE
/// PELLOWAY are probably two persons.
fn replaces_middle_name(chosen: &[Pairing], query: (&[Token], Places), record: (&[Token], Places)) -> bool {
    let gaps = |(name, free): (&[Token], Places), side: fn(&Pairing) -> Places| -> SmallVec<[_; 2]> {
        let pairing = |at| chosen.iter().position(|pairing| side(pairing).has(at));
        let between = |at: usize| (0..at).rev().find_map(pairing).zip((at..name.len()).find_map(pairing));
        let names = free.iter().filter(|at| name[*at].role != Role::Particle && !is_optional(name, *at));
        names.filter_map(between).collect()
    };
    let of_record = gaps(record, |pairing| pairing.record);
    gaps(query, |pairing| pairing.query).iter().any(|gap| of_record.contains(gap))
}

/// The words of a name, with spaces between them.
pub fn text<'a>(tokens: impl IntoIterator<Item = &'a Token>) -> String {
    tokens.into_iter().map(|token| token.original.as_str()).collect::<SmallVec<[_; 8]>>().join(" ")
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

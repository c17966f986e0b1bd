//! Scores one query token against one record token.

use std::{
    cell::{OnceCell, RefCell},
    ops::ControlFlow::{self, Break, Continue},
};

use compact_str::CompactString;
use foldhash::HashMap;
use smallvec::SmallVec;

use super::{
    FULL, distance,
    join::JOINED_OTHERWISE,
    sounds_like::{Hearing, firm, vowels_in_doubt},
    word_groups::{ENDINGS, ONE_LETTER_NAMES, SHORT_SURNAMES},
};
use crate::{
    pb,
    search::{
        explain,
        normalise::{
            name::{Role, Token},
            phonetic::key,
            scripts::{Script, cjk, vietnamese},
            variants,
        },
    },
};

/// How two tokens agree.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Likeness {
    /// 0 to 10000.
    pub points: u32,
    /// A word of [`explain`].
    pub how: &'static str,
}

/// Other marks or another script of the same letters.
pub const SAME_LETTERS: u32 = 9_900;
/// The same once marks that are spelt out and doubled letters are reduced.
pub const SAME_LOOSELY: u32 = 9_700;
/// The same consonants in two scripts.
const SAME_ACROSS_SCRIPTS: u32 = 9_300;
/// The beginning of a name that was cut short.
const PREFIX: u32 = 9_000;
/// What a name of the table of variants takes beside what any variant takes: BILL for WILLIAM.
const LISTED: u32 = 500;
/// What each letter between two spellings of the same skeleton takes.
const PER_LETTER: u32 = 250;
/// IVA with a letter left out: enough beside another name and a whole date, or beside two others.
const BRIEF: u32 = 4_800;
/// Tokens shorter than this have no typing errors but [`BRIEF`] ones: LI is not LU.
pub const TYPING_LETTERS_MIN: usize = 3;
/// Each part of a compound whose parts changed places has at least this many letters.
const PART_LETTERS_MIN: usize = 4;
/// Tokens at least this long may have two typing errors.
pub const TWO_ERRORS_LETTERS_MIN: usize = 7;

/// A token of the query with what comparing it needs, worked out once for all candidates, and only when asked for.
pub struct AskedToken<'a> {
    token: &'a Token,
    hearings: OnceCell<Vec<(Hearing, bool)>>,
    /// Its groups in the table of variants.
    listed: &'static [(u64, u32)],
    /// What [`firm`] says of each of its readings.
    firm: SmallVec<[u32; 4]>,
    /// It is a syllable of a Vietnamese name.
    is_vietnamese: bool,
    /// The same of [`Token::spoken`].
    spoken: Option<Box<Self>>,
    /// Words of records that it was compared with, initials apart: candidates share most of theirs.
    compared: RefCell<HashMap<CompactString, Option<Likeness>>>,
}

impl<'a> AskedToken<'a> {
    /// One token of `name`.
    pub fn new(name: &[Token], token: &'a Token) -> Self {
        let firm = readings(token).map(|(word, _)| firm(word)).collect();
        let is_vietnamese = vietnamese::is_word_of(name, token);
        let listed = variants::groups(&variants::key(token, is_vietnamese));
        let (hearings, compared) = Default::default();
        let spoken = token.spoken().map(|spoken| Box::new(Self::new(&[], spoken)));
        Self { token, hearings, listed, firm, is_vietnamese, spoken, compared }
    }

    /// Both are written as their own language writes them, which has one spelling for a name: they differ by mistake, or are two names.
    pub fn is_written_like(&self, record: &Token) -> bool {
        self.token.script.is_syllabic() && self.token.script == record.script
            || self.is_vietnamese && record.is_vietnamese_syllable()
    }

    /// How it and `record` agree, if they do, as [`compare`] says. All words of one query are compared with the same
    /// `may_be_cut` and `profile`.
    pub fn likeness(&self, record: &Token, may_be_cut: bool, profile: &pb::SearchProfile) -> Option<Likeness> {
        // What a word is good for depends on where it stands in its name.
        if record.role != Role::Name {
            return compare(self, record, may_be_cut, profile);
        }
        if let Some(known) = self.compared.borrow().get(&record.original) {
            return *known;
        }
        let likeness = compare(self, record, may_be_cut, profile).or_else(|| self.as_spoken(record, profile));
        let likeness = likeness.or_else(|| self.as_mistyped_in_full(record, profile));
        self.compared.borrow_mut().insert(record.original.clone(), likeness);
        likeness
    }

    /// A typo in the spelling of a passport's MRZ: MUELLERSCHOEM for MÜLLERSCHÖN.
    fn as_mistyped_in_full(&self, record: &Token, profile: &pb::SearchProfile) -> Option<Likeness> {
        let has_marks = |it: &Token| it.script == Script::Latin && it.expanded() != it.base;
        let is_near = (has_marks(self.token) || has_marks(record))
            && record.expanded().len() >= TWO_ERRORS_LETTERS_MIN
            && distance::within_one(self.token.expanded(), record.expanded());
        is_near
            .then(|| Likeness { points: FULL.saturating_sub(profile.typing_error_points), how: explain::TYPING_ERROR })
    }

    /// How the two agree where one is in our letters, and the other is read as it is spoken.
    fn as_spoken(&self, record: &Token, profile: &pb::SearchProfile) -> Option<Likeness> {
        let likeness = match (self.token.script, record.script) {
            (Script::Latin, _) => compare(self, record.spoken()?, false, profile),
            (_, Script::Latin) => compare(self.spoken.as_ref()?, record, false, profile),
            _ => None,
        };
        let points = FULL.saturating_sub(profile.variant_points + LISTED);
        likeness.filter(|likeness| likeness.points >= points).map(|_| Likeness { points, how: explain::VARIANT })
    }

    /// The table of variants has the two as one name.
    fn is_listed_with(&self, record: &Token) -> bool {
        let has = |key: &str| variants::overlap(self.listed, variants::groups(key));
        // Scripts of consonants write a long vowel twice where no Latin spelling does.
        let may_be_loose =
            self.token.script != record.script && record.script != Script::Han && record.loose() != record.base;
        !self.listed.is_empty()
            && (variants::overlap(self.listed, record.variant_groups()) && has(&variants::key(record, false))
                || may_be_loose && has(record.loose()))
    }

    /// The two are heard alike, spelt as two languages spell their sounds: in how many vowels they differ.
    fn heard_as(&self, record: &Token) -> Option<usize> {
        let scripts = [self.token.script, record.script];
        let [most, their_most] = [self.token, record].map(in_doubt);
        let heard = |(query, query_is_part): &(Hearing, bool), (known, known_is_part): &(Hearing, bool)| {
            let (scripts, vowels) = match query.consonants(scripts[0]).min(known.consonants(scripts[1])) {
                0 | 1 => return None,
                // Two consonants say little: their vowels must be there.
                2 => ([Script::Latin; 2], usize::from(scripts[0] != scripts[1])),
                _ if *query_is_part || *known_is_part => (scripts, 0),
                consonants => (scripts, consonants - 2),
            };
            query.vowels_apart(known, scripts, vowels.min(most).min(their_most))
        };
        let hear = |(word, is_part)| (Hearing::of(word), is_part);
        // Most words end here.
        let may_be_heard = |(word, _): &(&str, bool)| self.firm.contains(&firm(word));
        let known = readings(record).filter(may_be_heard).map(hear);
        let asked = || self.hearings.get_or_init(|| readings(self.token).map(hear).collect());
        known.filter_map(|known| asked().iter().filter_map(|query| heard(query, &known)).min()).min()
    }
}

/// See [`vowels_in_doubt`].
pub fn in_doubt(word: &Token) -> usize {
    vowels_in_doubt(word.script, word.original.chars().count())
}

/// How two tokens agree whose letters are the same.
pub fn same(query: &Token, record: &Token) -> Option<Likeness> {
    if query.original == record.original {
        return Some(Likeness { points: FULL, how: explain::EXACT });
    }
    (query.base == record.base).then_some(Likeness { points: SAME_LETTERS, how: explain::TRANSLITERATION })
}

/// Decides one kind of match. `Break` is the final result, and `Continue` passes the pair to the next matcher.
type Matcher = fn(&Pair<'_>) -> Step;
type Step = ControlFlow<Option<Likeness>>;

const MATCHERS: [Matcher; 8] =
    [same_letters, initial, prefix, across_scripts, short_words, other_ending, swapped_parts, spelling];

/// How `asked` and `record` agree, if they do. `may_be_cut`: the query's tokens may be beginnings of names.
pub fn compare(
    asked: &AskedToken<'_>,
    record: &Token,
    may_be_cut: bool,
    profile: &pb::SearchProfile,
) -> Option<Likeness> {
    let pair = Pair { asked, query: asked.token, record, may_be_cut, profile };
    MATCHERS.iter().try_for_each(|matcher| matcher(&pair)).break_value().flatten()
}

/// A query token and a record token.
struct Pair<'a> {
    asked: &'a AskedToken<'a>,
    query: &'a Token,
    record: &'a Token,
    may_be_cut: bool,
    profile: &'a pb::SearchProfile,
}

impl Pair<'_> {
    /// True if `test` holds for the two tokens in either order.
    fn either(&self, test: impl Fn(&Token, &Token) -> bool) -> bool {
        test(self.query, self.record) || test(self.record, self.query)
    }

    fn letters(&self) -> [usize; 2] {
        [self.query, self.record].map(|token| token.letters().chars().count())
    }

    fn has_same_skeleton(&self) -> bool {
        let Self { asked, query, record, .. } = self;
        !asked.is_written_like(record)
            && query.skeletons().any(|asked| !key::is_whole(asked) && record.skeletons().any(|known| known == asked))
            && (!self.either(|token, _| token.script.is_syllabic()) || asked.heard_as(record).is_some())
    }

    /// A variant that loses `more` points than the closest variant.
    fn variant(&self, more: u32) -> Likeness {
        Likeness { points: FULL.saturating_sub(self.profile.variant_points + more), how: explain::VARIANT }
    }
}

/// Ends with this match if `matches`.
fn when(matches: bool, points: u32, how: &'static str) -> Step {
    if matches { Break(Some(Likeness { points, how })) } else { Continue(()) }
}

/// The same letters, apart from diacritics, doubled letters and a second reading.
fn same_letters(pair: &Pair<'_>) -> Step {
    let Pair { query, record, .. } = pair;
    same(query, record).map_or(Continue(()), |same| Break(Some(same)))?;
    let are_alike = match [query.script, record.script] {
        // Compared as Mandarin: in Cantonese 王 and 黃 are both WONG.
        [Script::Han, Script::Han] => false,
        // The North writes 리 where the South writes 이, and both write LEE.
        [Script::Hangul, Script::Hangul] if query.expanded() == record.expanded() => true,
        _ => pair.either(|one, other| one.is_also_read(&other.base)),
    };
    when(are_alike || query.loose() == record.loose(), SAME_LOOSELY, explain::TRANSLITERATION)
}

/// J and JOHN.
fn initial(pair: &Pair<'_>) -> Step {
    if !pair.either(|token, _| token.may_be_initial()) {
        return Continue(());
    }
    // ث is TH by itself, and S in a word of Urdu.
    let begins = |word: &Token, initial: &Token| {
        word.base.starts_with(&initial.base) || word.original.starts_with(initial.original.as_str())
    };
    when(pair.either(begins), FULL.saturating_sub(pair.profile.initial_points), explain::INITIAL)?;
    when(ONE_LETTER_NAMES.pairs(&pair.query.original, &pair.record.original), BRIEF, explain::VARIANT)?;
    Break(None)
}

/// ALEXAN, cut short, and ALEXANDROS.
fn prefix(pair: &Pair<'_>) -> Step {
    when(pair.may_be_cut && begins(pair.query, pair.record), PREFIX, explain::PREFIX)
}

/// True if `word`, with or without its marks spelt out, begins with `start`.
pub fn begins(start: &Token, word: &Token) -> bool {
    word.base.starts_with(&start.base) || word.expanded().starts_with(&start.base)
}

/// MOHAMED and محمد.
fn across_scripts(pair: &Pair<'_>) -> Step {
    let Pair { query, record, .. } = pair;
    // Scripts of consonants have short names: BUTT is two letters there. They write all vowels of some: ROYA.
    let is_written_in_full = || {
        pair.either(|token, _| token.script.is_voiceless())
            && key::with_long_vowels(query.letters()) == key::with_long_vowels(record.letters())
    };
    let is_korean = |korean: &Token, other: &Token| cjk::is_spelling_of(&korean.original, &other.base);
    let matches =
        query.script != record.script && (pair.has_same_skeleton() || is_written_in_full() || pair.either(is_korean));
    when(matches, SAME_ACROSS_SCRIPTS, explain::TRANSLITERATION)
}

/// Words of two letters. LI is not LU, but it is LEE.
fn short_words(pair: &Pair<'_>) -> Step {
    let Pair { asked, query, record, .. } = pair;
    match pair.letters().map(|letters| letters < TYPING_LETTERS_MIN) {
        [false, false] => return Continue(()),
        [true, true] => {
            let is_one = SHORT_SURNAMES.pairs(query.letters(), record.letters()) && !asked.is_written_like(record);
            when(is_one, BRIEF, explain::VARIANT)?;
        }
        _ => {
            when(asked.is_listed_with(record), pair.variant(LISTED).points, explain::VARIANT)?;
            let may_be_brief = |token: &&&Token| {
                let is_whole = token.script == Script::Latin && SHORT_SURNAMES.has(token.letters());
                token.role == Role::Name && !token.script.is_syllabic() && token.letters().len() > 1 && !is_whole
            };
            let is_typo =
                [query, record].iter().all(may_be_brief) && distance::within_one(query.letters(), record.letters());
            when(is_typo, BRIEF, explain::TYPING_ERROR)?;
        }
    }
    Break(None)
}

/// ANNY and ANNIE.
fn other_ending(pair: &Pair<'_>) -> Step {
    let (query, record) = (pair.query.base.as_str(), pair.record.base.as_str());
    let stem = query.bytes().zip(record.bytes()).take_while(|(a, b)| a == b).count();
    let endings = query.get(stem..).zip(record.get(stem..)).filter(|_| stem > 0);
    when(endings.is_some_and(|(one, other)| ENDINGS.pairs(one, other)), pair.variant(0).points, explain::VARIANT)
}

/// ANNEMARIE and MARIEANNE.
fn swapped_parts(pair: &Pair<'_>) -> Step {
    let (query, record) = (pair.query.letters().as_bytes(), pair.record.letters().as_bytes());
    let is_swapped_at = |at: usize| record.starts_with(&query[at..]) && record.ends_with(&query[..at]);
    let mut places = PART_LETTERS_MIN..(query.len() + 1).saturating_sub(PART_LETTERS_MIN);
    let is_latin = pair.query.script == Script::Latin;
    when(is_latin && query.len() == record.len() && places.any(is_swapped_at), JOINED_OTHERWISE, explain::JOINED)
}

/// The best of another spelling, a typo, a phonetic match and the table of variants.
fn spelling(pair: &Pair<'_>) -> Step {
    let Pair { asked, query, record, profile, .. } = pair;
    let shorter = pair.letters().into_iter().min().unwrap_or(0);
    let is_one_script = query.script == record.script;
    let mut errors = distance::errors(query.letters(), record.letters(), LETTERS_APART_MAX);
    if errors > 1 && is_one_script && is_spelt_otherwise(query.script) {
        // One letter of that script is up to three Latin letters.
        errors = errors.min(distance::errors(&query.original, &record.original, LETTERS_APART_MAX));
    }
    let typo_points = match errors {
        // A typo in a short name costs more, because fewer letters agree.
        1 if shorter <= 4 => Some(profile.typing_error_points + profile.typing_error_points / 2),
        1 => Some(profile.typing_error_points),
        2 if shorter >= TWO_ERRORS_LETTERS_MIN => Some(2 * profile.typing_error_points),
        _ => None,
    };
    let typo = typo_points.map(|lost| Likeness { points: FULL.saturating_sub(lost), how: explain::TYPING_ERROR });
    let respelt = pair
        .has_same_skeleton()
        .then(|| distance::errors(query.sounds(), record.sounds(), LETTERS_APART_MAX))
        .filter(|apart| *apart <= spelling_letters(query.skeleton()))
        .map(|apart| pair.variant(PER_LETTER * (apart as u32).saturating_sub(1)));
    let phonetic = || {
        // No language lies between two words of one script without vowels: حديجه is خديجة, but يوسف is not آصف.
        let is_literal = is_one_script && query.script.is_voiceless() && (errors > 2 || shorter < 5);
        let apart = (!is_literal && !asked.is_written_like(record)).then(|| asked.heard_as(record))??;
        Some(pair.variant(PER_LETTER * (2 + apart as u32)))
    };
    let found = typo.into_iter().chain(respelt).max_by_key(|found| found.points).or_else(phonetic);
    let listed = pair.variant(LISTED);
    let is_better = found.is_none_or(|found| found.points < listed.points) && asked.is_listed_with(record);
    Break(if is_better { Some(listed) } else { found })
}

/// How two names agree of which one lacks its second half: JIGNESH is JIGNESHKUMAR as BILL is WILLIAM.
pub fn by_first_half(query: &Token, record: &Token, profile: &pb::SearchProfile) -> Option<Likeness> {
    let (first, alone) = match (key::first_half(&query.base), key::first_half(&record.base)) {
        (Some(first), None) => (first, record),
        (None, Some(first)) => (first, query),
        _ => return None,
    };
    let are_names = [query, record].iter().all(|token| token.role == Role::Name);
    let points = FULL.saturating_sub(profile.variant_points + LISTED);
    (are_names && key::loose(first) == alone.loose()).then_some(Likeness { points, how: explain::VARIANT })
}

/// What a word can be heard as, and whether that is a part of it: its letters, their other reading, what stands beside an
/// article and before an ending.
pub fn readings(token: &Token) -> impl Iterator<Item = (&str, bool)> {
    let other = Some(token.expanded()).filter(|other| *other != token.base);
    let whole = [Some(token.letters()), other].into_iter().flatten().map(|word| (word, false));
    let parts =
        [key::behind_joined_article(&token.base), key::stem(&token.base), key::before_joined_article(&token.base)];
    whole.chain(parts.into_iter().flatten().map(|word| (word, true)))
}

/// Its letters are not those of the romanised word, and each is a sound and not a syllable or a word.
pub fn is_spelt_otherwise(script: Script) -> bool {
    script != Script::Latin && !script.is_syllabic()
}

/// Letters between two spellings of one name, at most.
const LETTERS_APART_MAX: usize = 4;

/// How many letters two spellings of one skeleton may differ in: the more consonants agree, the more vowels may not.
fn spelling_letters(skeleton: &str) -> usize {
    match skeleton.chars().count() {
        0..=2 => 1,
        3 => 3,
        _ => LETTERS_APART_MAX,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{alert::RuleSet, search::normalise::text};

    fn how(query: &str, record: &str) -> &'static str {
        let token = |word: &str| Token::new(&text::words(word)[0]);
        let (rules, query, record) = (RuleSet::defaults(), token(query), token(record));
        let likeness =
            compare(&AskedToken::new(std::slice::from_ref(&query), &query), &record, false, rules.search_profile());
        likeness.map_or("-", |likeness| likeness.how)
    }

    #[test]
    fn each_likeness_has_its_word() {
        for (query, record, expected) in [
            ("Martin", "MARTIN", "exact"),
            ("Muller", "Müller", "transliteration"),
            ("Mueller", "Müller", "transliteration"),
            ("Mueller", "Muller", "transliteration"),
            ("Ivanov", "Иванов", "transliteration"),
            ("Mohamed", "محمد", "transliteration"),
            ("David", "דוד", "transliteration"),
            ("Chan", "陳", "transliteration"),
            ("Taiman", "大文", "transliteration"),
            ("Wong", "王", "transliteration"),
            ("Wong", "黃", "transliteration"),
            ("黃", "王", "-"),
            ("Ho", "賀", "transliteration"),
            ("Martin", "Mattin", "typing-error"),
            ("Martin", "Nartin", "typing-error"),
            ("Alexander", "Aleksandr", "variant"),
            ("Wisniewski", "Wistiewxki", "typing-error"),
            ("Mohamed", "Muhammad", "variant"),
            ("Jovanovic", "Jovanovitch", "variant"),
            ("J", "John", "initial"),
            ("John", "J", "initial"),
            ("J", "Peter", "-"),
            ("حديجه", "خديجة", "variant"),
            ("Anny", "Annie", "variant"),
            ("Annemarie", "Marieanne", "joined"),
            ("Ng", "Wu", "variant"),
            ("I", "Lee", "variant"),
            ("Timofejtjev", "Тимофейчев", "variant"),
            ("Li", "Lu", "-"),
            ("Maria", "Moire", "-"),
            ("Smith", "Jones", "-"),
        ] {
            assert_eq!(how(query, record), expected, "{query} {record}");
        }
    }

    #[test]
    fn a_cut_token_is_a_beginning_only_where_names_may_be_cut() {
        let (asked, known) = (Token::new("ALEXAN"), Token::new("ALEXANDROS"));
        let asked = AskedToken::new(&[], &asked);
        let rules = RuleSet::defaults();
        let profile = rules.search_profile();
        let cut = compare(&asked, &known, true, profile).unwrap();
        assert_eq!(cut.how, "prefix");
        assert_eq!(compare(&asked, &known, false, profile), None);
    }
}

//! Scores one query token against one record token.

use std::cell::{OnceCell, RefCell};

use compact_str::CompactString;
use foldhash::HashMap;
use smallvec::SmallVec;

use super::{
    FULL, distance,
    sounds_like::{Hearing, firm, vowels_in_doubt},
};
use crate::{
    pb,
    search::{
        explain,
        normalise::{
            name::{Role, Token},
            phonetic::{fingerprint::Sketch, key},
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
const SAME_LETTERS: u32 = 9_900;
/// The same once marks that are spelt out and doubled letters are reduced.
const SAME_LOOSELY: u32 = 9_700;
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
/// Tokens at least this long may have two.
pub const TWO_ERRORS_LETTERS_MIN: usize = 7;

/// A token of the query with what comparing it needs, worked out once for all candidates, and only when asked for.
pub struct AskedToken<'a> {
    token: &'a Token,
    hearings: OnceCell<Vec<(Hearing, bool)>>,
    /// Its key in the table of variants, and the letters of the words that are there for it, sorted.
    listed: OnceCell<(CompactString, Vec<Sketch>)>,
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
        let (hearings, listed, compared) = Default::default();
        let spoken = token.spoken().map(|spoken| Box::new(Self::new(&[], spoken)));
        Self { token, hearings, listed, firm, is_vietnamese: vietnamese::is_word_of(name, token), spoken, compared }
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
        self.compared.borrow_mut().insert(record.original.clone(), likeness);
        likeness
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
        let (key, listed) = self.listed.get_or_init(|| {
            let key = variants::key(self.token, self.is_vietnamese);
            let mut letters: Vec<Sketch> = variants::words(&key).map(Sketch::letters).collect();
            letters.sort_unstable();
            (key.into(), letters)
        });
        // Most words end at their letters: looking one up in the table misses the processor's cache twice.
        let has = |letters: &str| listed.binary_search(&Sketch::of_letters(letters)).is_ok();
        // Scripts of consonants write a long vowel twice where no Latin spelling does.
        let may_be_loose = self.token.script != record.script && record.script != Script::Han;
        !listed.is_empty()
            && (has(&record.base) && variants::share_a_group(key, &variants::key(record, false))
                || may_be_loose && has(record.loose()) && variants::share_a_group(key, record.loose()))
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

/// How `asked` and `record` agree, if they do. `may_be_cut`: the query's tokens may be beginnings of names.
pub fn compare(
    asked: &AskedToken<'_>,
    record: &Token,
    may_be_cut: bool,
    profile: &pb::SearchProfile,
) -> Option<Likeness> {
    let query = asked.token;
    let like = |points: u32, how| Some(Likeness { points: points.min(FULL), how });
    if let Some(same) = same(query, record) {
        return Some(same);
    }
    // Two of Chinese characters are compared as Mandarin: in Cantonese 王 and 黃 are both WONG.
    let are_han = [query, record].iter().all(|token| token.script == Script::Han);
    let is_read_alike = || query.is_also_read(&record.base) || record.is_also_read(&query.base);
    // The North writes 리 where the South writes 이, and both LEE.
    let is_spelt_alike =
        || [query.script, record.script] == [Script::Hangul; 2] && query.expanded() == record.expanded();
    if query.loose() == record.loose() || !are_han && is_read_alike() || is_spelt_alike() {
        return like(SAME_LOOSELY, explain::TRANSLITERATION);
    }
    if query.may_be_initial() || record.may_be_initial() {
        // ث is TH by itself, and S in a word of Urdu.
        let begins = |word: &Token, initial: &Token| {
            word.base.starts_with(&initial.base) || word.original.starts_with(initial.original.as_str())
        };
        let same = begins(query, record) || begins(record, query);
        if same {
            return like(FULL.saturating_sub(profile.initial_points), explain::INITIAL);
        }
        // Korea and Taiwan have a name of one letter.
        let is_name = |letter: &Token, name: &Token| letter.original == "I" && matches!(&*name.original, "YI" | "LEE");
        return if is_name(query, record) || is_name(record, query) { like(BRIEF, explain::VARIANT) } else { None };
    }
    if may_be_cut && record.base.starts_with(&query.base) {
        return like(PREFIX, explain::PREFIX);
    }
    let are_written_alike = asked.is_written_like(record);
    let has_syllables = query.script.is_syllabic() || record.script.is_syllabic();
    let same_skeleton = !are_written_alike
        && query.skeletons().any(|asked| !key::is_whole(asked) && record.skeletons().any(|known| known == asked))
        && (!has_syllables || asked.heard_as(record).is_some());
    // Scripts of consonants have short names: BUTT is two letters there. They write all vowels of some: ROYA.
    let is_written_in_full = || {
        [query, record].iter().any(|token| token.script.is_voiceless())
            && key::with_long_vowels(query.letters()) == key::with_long_vowels(record.letters())
    };
    let is_korean = |korean: &Token, other: &Token| cjk::is_spelling_of(&korean.original, &other.base);
    let is_transliterated =
        || same_skeleton || is_written_in_full() || is_korean(query, record) || is_korean(record, query);
    if query.script != record.script && is_transliterated() {
        return like(SAME_ACROSS_SCRIPTS, explain::TRANSLITERATION);
    }
    let (letters, known) = (query.letters().chars().count(), record.letters().chars().count());
    let shorter = letters.min(known);
    let variant = FULL.saturating_sub(profile.variant_points);
    let listed_points = variant.saturating_sub(LISTED);
    if shorter < TYPING_LETTERS_MIN {
        // LI is not LU, but it is LEE.
        if letters.max(known) < TYPING_LETTERS_MIN {
            let is_one = cjk::are_one_short_surname(query.letters(), record.letters()) && !are_written_alike;
            return if is_one { like(BRIEF, explain::VARIANT) } else { None };
        }
        if asked.is_listed_with(record) {
            return like(listed_points, explain::VARIANT);
        }
        let may_be_brief = |token: &Token| {
            let is_whole = token.script == Script::Latin && cjk::is_short_surname(token.letters());
            token.role == Role::Name && !token.script.is_syllabic() && token.letters().len() > 1 && !is_whole
        };
        let is_typed =
            may_be_brief(query) && may_be_brief(record) && distance::errors(query.letters(), record.letters(), 1) == 1;
        return if is_typed { like(BRIEF, explain::TYPING_ERROR) } else { None };
    }
    if is_y_for_ie(&query.base, &record.base) || is_y_for_ie(&record.base, &query.base) {
        return like(variant, explain::VARIANT);
    }
    let mut errors = distance::errors(query.letters(), record.letters(), LETTERS_APART_MAX);
    if errors > 1 && query.script == record.script && is_spelt_otherwise(query.script) {
        // One letter of theirs is up to three of ours.
        errors = errors.min(distance::errors(&query.original, &record.original, LETTERS_APART_MAX));
    }
    // A short name has few letters to be sure of.
    let brief = if shorter <= 4 { profile.typing_error_points / 2 } else { 0 };
    let typing = FULL.saturating_sub(profile.typing_error_points + brief);
    let spelling = same_skeleton
        .then(|| distance::errors(query.sounds(), record.sounds(), LETTERS_APART_MAX))
        .filter(|apart| *apart <= spelling_letters(query.skeleton()))
        .map(|apart| variant.saturating_sub(PER_LETTER * (apart as u32).saturating_sub(1)));
    let typed = match errors {
        1 => Some(typing),
        2 if shorter >= TWO_ERRORS_LETTERS_MIN => Some(typing.saturating_sub(profile.typing_error_points)),
        _ => None,
    };
    let found = match (spelling, typed) {
        (Some(spelling), Some(typed)) if typed > spelling => like(typed, explain::TYPING_ERROR),
        (Some(spelling), _) => like(spelling, explain::VARIANT),
        (None, Some(typed)) => like(typed, explain::TYPING_ERROR),
        (None, None) if are_written_alike => None,
        // No language lies between two words of one script without vowels: حديجه is خديجة, but يوسف is not آصف.
        (None, None) if query.script == record.script && query.script.is_voiceless() && (errors > 2 || shorter < 5) => {
            None
        }
        (None, None) => asked
            .heard_as(record)
            .map(|apart| variant.saturating_sub(PER_LETTER * (2 + apart as u32)))
            .map(|points| Likeness { points, how: explain::VARIANT }),
    };
    if found.is_some_and(|found| found.points >= listed_points) {
        return found;
    }
    let listed = asked.is_listed_with(record).then_some(Likeness { points: listed_points, how: explain::VARIANT });
    listed.or(found)
}

/// ANNY is ANNIE, though it has too few consonants to be told by them.
fn is_y_for_ie(word: &str, other: &str) -> bool {
    word.strip_suffix('Y').is_some_and(|stem| other.strip_suffix("IE") == Some(stem))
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
fn readings(token: &Token) -> impl Iterator<Item = (&str, bool)> {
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

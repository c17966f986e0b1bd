//! Compound names: matches adjacent tokens with one token, as in ABDUL RAHMAN and ABDULRAHMAN, or HYUN MIN and
//! HYEONMIN.

use std::{
    cell::{OnceCell, RefCell},
    rc::Rc,
};

use compact_str::CompactString;
use foldhash::HashMap;

use super::{
    FULL,
    assign::Places,
    distance,
    sounds_like::{Hearing, firm, vowels_in_doubt},
    token::in_doubt,
};
use crate::{
    pb,
    search::normalise::{
        name::{Token, effective},
        phonetic::key,
        scripts::{Script, cjk},
        variants, written,
    },
};

/// Joined names agree a little less than equal ones.
pub const JOINED: u32 = 9_700;
/// Words that one query has met: candidates share most of theirs. Joins are not kept: few come twice.
#[derive(Default)]
pub struct SpellingBook(RefCell<HashMap<CompactString, Rc<Spelling>>>);

impl SpellingBook {
    /// The spelling of these letters.
    pub fn of(&self, letters: &str) -> Rc<Spelling> {
        if let Some(known) = self.0.borrow().get(letters) {
            return Rc::clone(known);
        }
        let spelling = Rc::new(Spelling::new(letters.to_owned()));
        self.0.borrow_mut().insert(letters.into(), Rc::clone(&spelling));
        spelling
    }
}

/// A word or a join, with how it is heard worked out once, and only when asked for.
pub struct Spelling {
    letters: String,
    loose: String,
    /// What [`firm`] says of it.
    firm: u32,
    hearing: OnceCell<Hearing>,
}

impl Spelling {
    fn new(letters: String) -> Self {
        Self { loose: key::loose(&letters), firm: firm(&letters), letters, hearing: OnceCell::new() }
    }

    fn hearing(&self) -> &Hearing {
        self.hearing.get_or_init(|| Hearing::of(&self.letters))
    }
}

/// A run of neighbours as one word; of three also without an article in the middle.
pub struct Join {
    /// Which.
    pub run: Places,
    /// Of these, the last is an article: ABDUL.
    ends_in_article: bool,
    /// The script of the first.
    pub script: Script,
    /// See [`vowels_in_doubt`].
    in_doubt: usize,
    /// The words as one, where they are in Hangul.
    hangul: CompactString,
    spelling: Spelling,
}

/// The joins of those neighbours that are free, and of which `is_wanted` says so.
pub fn joins(tokens: &[Token], free: Places, is_wanted: impl Fn(&[Token]) -> bool) -> Vec<Join> {
    let mut joins = Vec::new();
    for range in written::runs(tokens.len()) {
        let run = &tokens[range.clone()];
        let length = run.len();
        // The article at the end of three belongs to what follows.
        if !free.covers(Places::run(range.clone())) || length > 2 && run[length - 1].is_article() {
            continue;
        }
        if !is_wanted(run) {
            continue;
        }
        // Nobody writes a name in our letters and one in others as one word.
        let in_latin = |is_latin: bool| effective(run).any(|token| (token.script == Script::Latin) == is_latin);
        if in_latin(true) && in_latin(false) {
            continue;
        }
        let (script, in_doubt) = (run[0].script, vowels_in_doubt(run[0].script, length));
        let mut join = |letters: String| {
            let (spelling, ends_in_article) = (Spelling::new(letters), run[length - 1].is_article());
            let hangul =
                run.iter().filter(|word| word.script == Script::Hangul).map(|word| word.original.as_str()).collect();
            joins.push(Join { run: Places::run(range.clone()), ends_in_article, script, in_doubt, hangul, spelling });
        };
        join(concat(run, Token::letters));
        written::in_full(run).into_iter().flatten().for_each(&mut join);
        if length == 2
            && let Some(article) = tokens.get(range.end).and_then(|next| article_before(&run[1], next))
        {
            join(format!("{}{article}", run[0].letters()));
        }
        let has_two_readings = run.iter().any(|token| token.script.is_voiceless() && token.expanded() != token.base);
        if has_two_readings {
            join(concat(run, Token::expanded));
        }
        if length == 3 && run[1].is_article() {
            join(format!("{}{}", run[0].letters(), run[2].letters()));
            if has_two_readings {
                join(format!("{}{}", run[0].expanded(), run[2].expanded()));
            }
        }
    }
    joins
}

/// `false` where no join of `run` is `word`, by their letters alone: it has two that the word lacks, one of these is an L, M or N, and it is no variant.
pub fn may_be(run: &[Token], word: &Token) -> bool {
    let bits = |word: &str| word.bytes().fold(0_u32, |bits, letter| bits | 1 << (letter % 32));
    // An article may be left out, ABDEL is respelt, and the E of OE is none.
    let kept = run.iter().filter(|token| !token.is_article() && !token.base.starts_with("ABD"));
    let sure = kept.fold(0, |sure, token| sure | bits(token.letters()) & bits(token.expanded()));
    let lacking = sure & !(bits(word.letters()) | bits(word.expanded()) | bits("E"));
    let is_listed = || matches!(run, [first, second] if is_listed_with([first.letters(), second.letters()], word));
    lacking.count_ones() <= 1 || lacking & bits("LMN") == 0 || is_listed()
}

/// The words of a run as one, each as `letters` gives it.
fn concat(run: &[Token], letters: fn(&Token) -> &str) -> String {
    let mut joined = String::with_capacity(run.iter().map(|token| letters(token).len()).sum());
    run.iter().for_each(|token| joined.push_str(letters(token)));
    joined
}

/// The Arabic article as it is heard at the end of the word before it: SHAMSUR RASHID is SHAMS AL RASHID, ZIAUL ALAM is ZIA AL ALAM.
fn article_before(article: &Token, next: &Token) -> Option<String> {
    let first = next.letters().chars().next().filter(|first| key::SUN_LETTERS.contains(*first));
    article.is_article().then(|| format!("U{}", first.unwrap_or('L')))
}

/// A join that is spelt otherwise needs so many consonants; so many vowels may differ whatever its length.
const JOIN_CONSONANTS_MIN: usize = 3;
const JOIN_VOWELS_APART_MAX: usize = 2;
/// A join of fewer letters must be the same word to count.
pub const JOIN_LETTERS_MIN: usize = 6;

/// A join and a word that differ by more bytes than this are not compared: no two spellings of one name do.
const JOIN_BYTES_APART_MAX: usize = 8;

/// What a join earns that is heard as the word and spelt otherwise.
pub const JOINED_OTHERWISE: u32 = 9_000;
/// What one earns that the table of variants has for the word: less, for it is not the very name.
const JOINED_LISTED: u32 = 8_900;

impl Join {
    /// The words as one, romanised.
    pub fn letters(&self) -> &str {
        &self.spelling.letters
    }

    /// What the join is worth as `word`, spelt `whole`. `by_letters`: no other spelling counts, as among syllables of Vietnamese, where TUẤN is not
    /// THỊ ANH.
    pub fn likeness(
        &self,
        word: &Token,
        whole: &Spelling,
        by_letters: bool,
        profile: &pb::SearchProfile,
    ) -> Option<u32> {
        let (joined, spelt) = (self.spelling.loose.as_str(), whole.loose.as_str());
        if joined == spelt || self.script != word.script && word.is_also_read(&self.spelling.letters) {
            return Some(JOINED);
        }
        // ABDULLAH is more than ABD AL.
        let may_end_so =
            || spelt.ends_with("SH") || spelt.ends_with(|last| last == 'L' || key::SUN_LETTERS.contains(last));
        if by_letters || self.ends_in_article && !may_end_so() {
            return None;
        }
        if joined.len().abs_diff(spelt.len()) > JOIN_BYTES_APART_MAX {
            return None;
        }
        let near = joined.len() >= JOIN_LETTERS_MIN && joined.len().abs_diff(spelt.len()) <= 1;
        if near && distance::within_one(joined, spelt) {
            return Some(FULL.saturating_sub(profile.typing_error_points));
        }
        let is_korean = match (self.script, word.script) {
            (Script::Latin, Script::Hangul) => cjk::is_spelling_of(&word.original, &self.spelling.letters),
            (Script::Hangul, Script::Latin) => cjk::is_spelling_of(&self.hangul, &word.base),
            _ => false,
        };
        if is_korean || self.is_heard_as(word, whole) {
            return Some(JOINED_OTHERWISE);
        }
        let are_latin = [self.script, word.script] == [Script::Latin; 2];
        (are_latin && self.run.len() == 2 && is_listed_with([&self.spelling.letters, ""], word))
            .then_some(JOINED_LISTED)
    }

    /// Joined and spelt otherwise: HYUN MIN and HYEONMIN.
    fn is_heard_as(&self, word: &Token, whole: &Spelling) -> bool {
        // Most joins end here.
        if self.spelling.firm != whole.firm && self.spelling.firm != firm(word.expanded()) {
            return false;
        }
        let joined = self.spelling.hearing();
        let is_heard = |spelt: &Hearing, scripts: [Script; 2], consonants_min: usize| {
            let consonants = [joined.consonants(scripts[0]), spelt.consonants(scripts[1])];
            // The more consonants agree, the more vowels may not: MOHAMMADHOSSEIN is MUHAMMAD HUSSAIN.
            let vowels_max = consonants[0].min(consonants[1]).saturating_sub(3).max(JOIN_VOWELS_APART_MAX);
            let vowels_max = vowels_max.min(self.in_doubt).min(in_doubt(word));
            consonants[0].max(consonants[1]) >= consonants_min
                && joined.vowels_apart(spelt, scripts, vowels_max).is_some()
        };
        let scripts = [self.script, word.script];
        let is_heard_across = |consonants_min| {
            is_heard(whole.hearing(), scripts, consonants_min)
                || word.expanded() != whole.letters && is_heard(&Hearing::of(word.expanded()), scripts, consonants_min)
        };
        let is_heard_letter_by_letter = || is_heard(whole.hearing(), [Script::Latin; 2], JOIN_CONSONANTS_MIN);
        if self.script == word.script {
            is_heard_letter_by_letter()
        } else if scripts.iter().any(|script| script.is_syllabic()) {
            is_heard_across(JOIN_CONSONANTS_MIN - 1)
        } else {
            // Scripts without vowels say less with as many consonants.
            is_heard_across(JOIN_CONSONANTS_MIN + 1) || is_heard_letter_by_letter() && is_heard_across(0)
        }
    }
}

/// The table of variants has the `halves` as one word, and `word` for it: JUAN JOSE is JUANJO, OUYANG is AU YEUNG.
fn is_listed_with(halves: [&str; 2], word: &Token) -> bool {
    let starts_with_vowel = |word: &str| word.starts_with(key::is_vowel);
    // Looking names up is slow.
    let begin_alike =
        halves[0].get(..2) == word.base.get(..2) || starts_with_vowel(halves[0]) && starts_with_vowel(&word.base);
    begin_alike
        && !word.variant_groups().is_empty()
        && variants::overlap(variants::groups(&halves.concat()), word.variant_groups())
}

#[cfg(test)]
mod tests {
    use alert_synth::Generator;

    use super::*;
    use crate::{
        alert::RuleSet,
        search::{Normaliser, index::form},
    };

    /// Each name of a person against the others: these are the same in other scripts and spellings.
    #[test]
    fn no_join_that_is_worth_anything_is_passed_over_by_its_letters() {
        let (generator, rules, book) = (Generator::new(5), RuleSet::defaults(), SpellingBook::default());
        let (mut alike, mut passed_over) = (0, 0);
        for section in (0..20_000).filter_map(|number| generator.person(number).identities) {
            let forms = form::name_forms(&section, Normaliser::default());
            for name in forms.iter().map(|form| &form.tokens) {
                for join in joins(name, Places::run(0..name.len()), |_| true) {
                    for word in forms.iter().flat_map(|form| form.tokens.iter()) {
                        let is_alike =
                            join.likeness(word, &book.of(word.letters()), false, rules.search_profile()).is_some();
                        let is_kept = may_be(&join.run.of(name).cloned().collect::<Vec<_>>(), word);
                        assert!(is_kept || !is_alike, "{} and {}", join.spelling.letters, word.original);
                        alike += u32::from(is_alike);
                        passed_over += u32::from(!is_kept);
                    }
                }
            }
        }
        assert!(alike > 500 && passed_over > 100_000, "{alike} were alike, {passed_over} passed over");
    }
}

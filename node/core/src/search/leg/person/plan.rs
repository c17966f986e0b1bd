//! Chooses the posting lists that a person query looks up, using only the query and the lexicon.

use std::collections::BTreeSet;

use crate::search::{
    normalise::{
        name::{Class, Role, Token},
        phonetic::key::{self, is_vowel},
        scripts::{self, Script, vietnamese, wade_giles},
        variants, written,
    },
    query::PersonQuery,
    score::{assign::Places, spacing::INITIALS_MAX},
};

/// Letters that each half of a token taken apart keeps, at least; where a letter is a syllable, one.
const SPLIT_LETTERS_MIN: usize = 2;

/// The same where a list is sought for each place, beside a whole date.
const HALF_LETTERS_MIN: usize = 3;

/// Letters of a name that is looked up in the table of variants, at least.
const VARIANT_LETTERS_MIN: usize = 3;

/// Names of more tokens are not looked up by their contractions.
const CONTRACTED_TOKENS_MAX: usize = 4;

/// The skeletons of ABD, ABDUL, BEN and MOHAMMAD.
const COMMON_FIRST_HALVES: [&str; 4] = ["aBD", "aBDL", "BN", "MHMD"];

/// One identifying token of a query with the classes it is sought under.
#[derive(Debug, Clone)]
pub struct PlannedToken {
    /// Its place among the query's tokens.
    pub at: usize,
    /// Of its own skeleton.
    pub class: Class,
    /// The length of that skeleton; 1 where it is the whole token.
    pub signs: usize,
    /// Of other spellings and readings, without `class`.
    pub alternates: Vec<Class>,
    /// Of the same name as a nickname or in another language, without the classes above.
    pub variants: Vec<Class>,
    /// Of its second reading, where its letters have two; among `alternates` too.
    pub other_reading: Option<Class>,
    /// Of Chinese characters in Wade-Giles, and of what may be Wade-Giles in pinyin; among `variants` too.
    pub in_taiwan: Vec<Class>,
    /// The two halves, for each place where it may be two names in the alert.
    pub splits: Vec<Split>,
    /// Of the half that says more, for each place where two names may have been joined.
    pub halves: BTreeSet<Class>,
    /// Of tokens in use one typing error away, without `class` and `alternates`. Filled in by partition, where lists are sought under them.
    pub expansions: BTreeSet<Class>,
}

/// A token as two names.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Split {
    /// Their classes.
    pub halves: [Class; 2],
    /// Thousands bear the first.
    pub is_common: bool,
    /// Where they do, and the second has consonants enough to be sought by: its other spellings. So of BENHACHEM and of
    /// ABDULMAJID, and not of ABDULLAH.
    pub respelt: Option<Vec<Class>>,
}

/// A person query as lists.
#[derive(Debug, Clone)]
pub struct Plan {
    /// Identifying tokens.
    pub tokens: Vec<PlannedToken>,
    /// Neighbouring tokens as one: which (a run of the query's tokens) and its class.
    pub joins: Vec<(Places, Class)>,
    /// Two tokens joined in another order, and the initials of adjacent tokens as one word.
    pub contractions: Vec<(Places, Class)>,
}

/// The plan of a query, before misspelt names are looked up.
pub fn plan(query: &PersonQuery) -> Plan {
    let tokens = query
        .tokens
        .iter()
        .enumerate()
        .filter(|(_, token)| token.role == Role::Name)
        .map(|(at, token)| {
            let class = token.class();
            let is_vietnamese = vietnamese::is_word_of(&query.tokens, token);
            let alternates = if is_vietnamese { Vec::new() } else { alternates(token, class) };
            let other_reading = token.other_skeleton().map(Class::of_skeleton);
            // Names of two letters are the same as too many, but not what is cut short: MD is MOHAMMED. Beside a birthday no list is
            // sought for them, and YI is LEE.
            let has_variants = token.base.chars().count() >= VARIANT_LETTERS_MIN
                || !token.base.contains(is_vowel)
                || query.birth_date.is_a_birthday();
            let key = variants::key(token, is_vietnamese);
            let mut variants = if has_variants { variants::classes(&key) } else { Vec::new() };
            let mut in_taiwan = wade_giles::in_pinyin([&*token.original]);
            in_taiwan.extend(token.wade_giles().map(str::to_owned));
            let in_taiwan: Vec<Class> = in_taiwan.iter().map(|spelling| class_of_word(spelling)).collect();
            variants.extend(&in_taiwan);
            // Scripts without vowels merge repeated consonants.
            variants.extend(key::without_repeats(token.skeleton()).as_deref().map(Class::of_skeleton));
            variants.retain(|variant| *variant != class && !alternates.contains(variant));
            let (splits, halves, expansions) = (splits(token, is_vietnamese), halves(token), BTreeSet::new());
            // Fewer than two consonants say little: ALI beside HEGAZY.
            let signs = if key::is_whole(token.skeleton()) { 1 } else { token.skeleton().chars().count() };
            PlannedToken {
                at,
                class,
                signs,
                alternates,
                variants,
                other_reading,
                in_taiwan,
                splits,
                halves,
                expansions,
            }
        })
        .collect();
    Plan { tokens, joins: joins(&query.tokens), contractions: contractions(&query.tokens) }
}

fn alternates(token: &Token, class: Class) -> Vec<Class> {
    let mut classes: Vec<Class> = Vec::new();
    let others = token.skeletons().skip(1).map(str::to_owned).chain(key::alternates(&token.base));
    let others = others.chain(token.script.is_voiceless().then(|| key::with_repeats(&token.base)).flatten());
    for other in others.map(|skeleton| Class::of_skeleton(&skeleton)) {
        if other != class && !classes.contains(&other) {
            classes.push(other);
        }
    }
    classes
}

/// The token as two, in its own script: ANNAMARIA as ANNA and MARIA, 민준 as 민 and 준. A syllable of Vietnamese is two syllables, or one name.
fn splits(token: &Token, is_vietnamese: bool) -> Vec<Split> {
    let class_of_both = |a: &str, b: &str| {
        let b = scripts::base(b);
        let [first, second] = [&scripts::base(a), &b].map(|half| key::skeleton(half));
        let is_common = COMMON_FIRST_HALVES.contains(&first.as_str()) && !token.script.is_syllabic();
        let is_by_second = is_common && !key::is_whole(&second);
        let respelt = is_by_second.then(|| key::alternates(&b).iter().map(|other| Class::of_skeleton(other)).collect());
        Split { halves: [first, second].map(|half| Class::of_skeleton(&half)), is_common, respelt }
    };
    let is_name = |half: &str| !is_vietnamese || vietnamese::is_syllable(&scripts::base(half));
    let halves = in_two(token, SPLIT_LETTERS_MIN).filter(|(a, b)| is_name(a) && is_name(b));
    let mut splits: Vec<_> = halves.map(|(a, b)| class_of_both(&a, &b)).collect();
    // Arabic letters make an article of the beginning of ILYAS and ELNAZ.
    if let [b'E' | b'I', b'L', _, _, _, ..] = token.original.as_bytes() {
        splits.push(class_of_both("AL", &token.original[2..]));
    }
    if token.script.is_syllabic() {
        for (a, b) in in_two(token, SPLIT_LETTERS_MIN) {
            let (a, b) = (Token::new(&a), Token::new(&b));
            splits.push(class_of_both(a.expanded(), b.expanded()));
            if token.script == Script::Hangul {
                // Passports have SOO as often as SU.
                let spellings = |half: &Token| [half.base.clone(), half.base.replace('U', "OO")];
                for (a, b) in spellings(&a).iter().flat_map(|a| spellings(&b).map(|b| (a, b))) {
                    splits.push(class_of_both(a, &b));
                }
            }
            splits.extend(a.wade_giles().zip(b.wade_giles()).map(|(a, b)| class_of_both(a, b)));
        }
        splits.sort_unstable();
        splits.dedup();
    }
    splits
}

fn halves(token: &Token) -> BTreeSet<Class> {
    let telling = |(a, b): (String, String)| {
        let [a, b] = [a, b].map(|half| key::skeleton(&scripts::base(&half)));
        Class::of_skeleton(if b.len() > a.len() { &b } else { &a })
    };
    let without_second = key::first_half(&token.base).map(class_of_word);
    in_two(token, HALF_LETTERS_MIN).map(telling).chain(without_second).collect()
}

/// The letters on both sides of each place that leaves so many on either; where a letter is a syllable, one.
fn in_two(token: &Token, least: usize) -> impl Iterator<Item = (String, String)> + '_ {
    let letters = token.original.chars().count();
    let least = if token.script.is_syllabic() { 1 } else { least };
    let halves = |at: usize| (token.original.chars().take(at).collect(), token.original.chars().skip(at).collect());
    (least..(letters + 1).saturating_sub(least)).map(halves)
}

fn class_of_word(word: &str) -> Class {
    Class::of_skeleton(&key::skeleton(&scripts::base(word)))
}

/// Of these as one word. An article that was taken off a word of another script is in Latin letters.
fn class_of_join(run: &[&Token]) -> Class {
    let is_of_one_script = run.iter().all(|token| token.script == run[0].script);
    let letters = |token: &&Token| if is_of_one_script { token.original.to_string() } else { token.base.clone() };
    class_of_word(&run.iter().map(letters).collect::<String>())
}

/// Neighbours as one: ABDUL RAHMAN as ABDULRAHMAN, O BRIEN as OBRIEN, VAN DER BERG as VANDERBERG.
fn joins(tokens: &[Token]) -> Vec<(Places, Class)> {
    let mut joins = Vec::new();
    for range in written::runs(tokens.len()) {
        let run = &tokens[range.clone()];
        let mut join = |class: Class| joins.push((Places::run(range.clone()), class));
        join(class_of_join(&run.iter().collect::<Vec<_>>()));
        if let Some(words) = written::in_full(run) {
            words.iter().for_each(|word| join(class_of_word(word)));
            // ABDEL MAGID is ABDELMAJID.
            if run[1].script == Script::Latin {
                key::alternates(&words[0]).iter().for_each(|other| join(Class::of_skeleton(other)));
            }
        }
        // Our letters do not tell whether an H behind a consonant is heard, and one word of another script may: ABDUL
        // HAMID is عبدالحمید.
        if let [before @ .., last] = run
            && last.base.starts_with('H')
            && !before.last().is_some_and(|token| token.base.ends_with(is_vowel))
        {
            let before: String = before.iter().map(|token| token.base.as_str()).collect();
            join(class_of_word(&format!("{before}E{}", last.base)));
        }
        if let [first, second] = run
            && is_syllable(&second.base)
            && let Some(soft) = softened(&first.base)
        {
            join(class_of_word(&format!("{soft}{}", second.base)));
        }
        // Hangul has no W in SUNG WOONG.
        if let [first, second] = run
            && let Some(rest) = second.base.strip_prefix("WOO").filter(|_| is_syllable(&second.base))
        {
            join(class_of_word(&format!("{}U{rest}", first.base)));
        }
        if let [first, second] = run {
            let given_name = wade_giles::in_pinyin([&*first.original, &*second.original]);
            given_name.into_iter().for_each(|word| join(class_of_word(&word)));
        }
        // Without the article in the middle: ABD AL RAHMAN is also ABDRAHMAN, which is ABDURRAHMAN.
        if let [first, article, last] = run
            && article.is_article()
        {
            join(class_of_join(&[first, last]));
        }
    }
    joins
}

/// NEJAD VALI TAVAKOLI as TAVAKOLINEJAD, and JEAN CLAUDE as JC.
fn contractions(tokens: &[Token]) -> Vec<(Places, Class)> {
    let mut contractions = Vec::new();
    if tokens.len() > CONTRACTED_TOKENS_MAX {
        return contractions;
    }
    let is_name = |at: &usize| tokens[*at].role == Role::Name && !tokens[*at].script.is_syllabic();
    let names = || (0..tokens.len()).filter(is_name);
    for (first, second) in names().flat_map(|first| names().map(move |second| (first, second))) {
        if second != first && second != first + 1 {
            contractions
                .push(([first, second].into_iter().collect(), class_of_join(&[&tokens[first], &tokens[second]])));
        }
    }
    for run in written::runs(tokens.len()).filter(|run| run.len() <= INITIALS_MAX && run.len() < tokens.len()) {
        if run.clone().all(|at| is_name(&at)) {
            let initials: String = tokens[run.clone()].iter().map(|token| char::from(token.first_letter())).collect();
            contractions.push((Places::run(run), Class::of_skeleton(&key::skeleton(&initials))));
        }
    }
    contractions
}

/// A Korean syllable as the South spells it today, of one in the spelling of the North: CHONG UN is 정은, JEONGEUN.
fn softened(syllable: &str) -> Option<String> {
    let (hard, soft) =
        [("CH", "J"), ("T", "D"), ("P", "B")].into_iter().find(|(hard, _)| syllable.starts_with(hard))?;
    is_syllable(syllable).then(|| syllable.replacen(hard, soft, 1))
}

/// Its letters may be one syllable of Korean.
fn is_syllable(word: &str) -> bool {
    let rime = word.trim_start_matches(|letter| !is_vowel(letter));
    rime.starts_with(is_vowel) && ["", "N", "NG", "M", "K", "P", "L", "T"].contains(&rime.trim_start_matches(is_vowel))
}

impl Plan {
    /// The `count` tokens that say most: those with the longest skeletons, in the query's order between equals.
    pub fn most_telling(&self, count: usize) -> Vec<&PlannedToken> {
        let mut tokens: Vec<&PlannedToken> = self.tokens.iter().collect();
        tokens.sort_by_key(|token| (std::cmp::Reverse(token.signs), token.at));
        tokens.truncate(count);
        tokens
    }
}

impl PlannedToken {
    /// Its own class and the alternates.
    pub fn classes(&self) -> impl Iterator<Item = Class> + '_ {
        std::iter::once(self.class).chain(self.alternates.iter().copied())
    }
}

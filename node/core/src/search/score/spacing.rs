//! Compares names as letter sequences, ignoring spaces. This finds matches that token-by-token comparison misses.

use smallvec::SmallVec;

use super::{
    FULL,
    assign::{Pairing, Pairings, Places},
    distance,
    join::JOINED,
    word_groups::SHORT_SURNAMES,
};
use crate::{
    pb,
    search::{
        explain,
        normalise::{
            name::{Role, Token, effective},
            phonetic::key::is_vowel,
            scripts::{Script, cjk},
            variants,
        },
    },
};

/// A whole name with one typing error that no word of it is forgiven: enough beside a whole date alone. Brothers and sisters differ so.
pub const A_LETTER_OFF: u32 = 7_200;

/// Runs of words that have the same letters and other spaces: IVANGEORGIEV and IVAN GEORGIEV. In their own script too, for ΜΠ is a B at the beginning
/// of a word alone. A space in another place, as in LET HI and LE THI, is a typing error, and none where it parts other characters: 林安 and 李楠.
pub fn respaced(query: &[Token], record: &[Token], profile: &pb::SearchProfile) -> Pairings {
    let starts = (0..query.len()).flat_map(|q| (0..record.len()).map(move |r| (q, r)));
    let respaced = |(q, r): (usize, usize)| {
        let (asked, known) = (&query[q..], &record[r..]);
        let is_join = |(asked, known): &(usize, usize)| *asked == 1 || *known == 1;
        let as_written = || same_letters(asked, known, |word| &word.original);
        let words = same_letters(asked, known, Token::letters).filter(is_join).or_else(as_written)?;
        let mistyped = (FULL.saturating_sub(profile.typing_error_points), explain::TYPING_ERROR);
        let (points, how) = if is_join(&words) { (JOINED, explain::JOINED) } else { mistyped };
        Some(Pairing { points, how, query: Places::run(q..q + words.0), record: Places::run(r..r + words.1) })
    };
    starts.filter_map(respaced).collect()
}

/// Pairs free tokens of `words` with several free tokens of `parts` that they abbreviate or join in any order: JC and
/// JEAN CLAUDE, TAVAKOLINEJAD and NEJAD VALI TAVAKOLI. `words` is the query side of each pairing.
pub fn contracted(words: (&[Token], Places), parts: (&[Token], Places), profile: &pb::SearchProfile) -> Pairings {
    let mut pairings = Pairings::new();
    let (name, free) = parts;
    for (at, word) in words.1.iter().map(|at| (at, &words.0[at])).filter(|(_, word)| word.role == Role::Name) {
        let mut pair = |points, how, record| pairings.push(Pairing { points, how, query: Places::one(at), record });
        for first in free.iter() {
            let rest = word.letters().strip_prefix(name[first].letters());
            if let Some(second) =
                rest.and_then(|rest| free.iter().find(|at| *at != first && name[*at].letters() == rest))
            {
                pair(JOINED, explain::JOINED, [first, second].into_iter().collect());
            }
            let is_initial_of = |(letter, at): &(u8, usize)| {
                free.has(*at)
                    && name[*at].role == Role::Name
                    && !name[*at].script.is_syllabic()
                    && name[*at].first_letter() == *letter
            };
            let count = word.original.bytes().zip(first..).take_while(is_initial_of).count();
            // The other side may lack the name of the last initial.
            let lacks_one = count + 1 == word.original.len() && is_initials(word);
            if count > 0 && (count == word.original.len() && count <= INITIALS_MAX || lacks_one) {
                pair(FULL.saturating_sub(profile.initial_points), explain::INITIAL, Places::run(first..first + count));
            }
        }
    }
    pairings
}

/// Most initials that are written as one word.
pub const INITIALS_MAX: usize = 3;

/// True if the word can be nothing but initials: JC and JRR, but not ED or NG.
pub fn is_initials(word: &Token) -> bool {
    let letters = word.original.as_str();
    (2..=INITIALS_MAX).contains(&letters.len())
        && letters.chars().all(|letter| letter.is_ascii_uppercase() && !is_vowel(letter))
        && !SHORT_SURNAMES.has(letters)
        && variants::groups(letters).is_empty()
}

/// How many words of each, from the first on, have the same letters; `None` where none do, or the first ones alone.
fn same_letters(one: &[Token], other: &[Token], letters: impl Fn(&Token) -> &str) -> Option<(usize, usize)> {
    let (mut left, mut their_left) = (letters(one.first()?).as_bytes(), letters(other.first()?).as_bytes());
    let mut words = (1, 1);
    // Most end here.
    if left.first() != their_left.first() || left.len() == their_left.len() {
        return None;
    }
    while left != their_left {
        if let Some(rest) = left.strip_prefix(their_left) {
            (left, their_left) = (rest, letters(other.get(words.1)?).as_bytes());
            words.1 += 1;
        } else {
            (their_left, left) = (their_left.strip_prefix(left)?, letters(one.get(words.0)?).as_bytes());
            words.0 += 1;
        }
    }
    Some(words)
}

/// Two names that differ by letters attached to one word, as an unlisted title is: JAN DREVIK and JANADT DREVIK. One
/// side may have further names.
pub fn with_attached_letters(query: &[Token], record: &[Token]) -> Option<Pairing> {
    fn own<'t>(name: &'t [Token], other: &[Token]) -> SmallVec<[&'t str; 4]> {
        effective(name)
            .filter(|word| other.iter().all(|it| it.base != word.base))
            .map(|word| word.original.as_str())
            .collect()
    }
    let (asked, known) = (own(query, record), own(record, query));
    let is_longer = |long: &str, short: &str| {
        let extra = long.len().saturating_sub(short.len());
        long.is_ascii()
            && extra > 1
            && (long.starts_with(short) || short.len() > 2 && extra <= 4 && long.ends_with(short))
    };
    let is_attached = asked.len() < effective(query).count()
        && asked.len().min(known.len()) == 1
        && asked.iter().any(|one| known.iter().any(|other| is_longer(one, other) || is_longer(other, one)));
    let (query, record) = (Places::run(0..query.len()), Places::run(0..record.len()));
    is_attached.then_some(Pairing { points: A_LETTER_OFF, how: explain::TYPING_ERROR, query, record })
}

/// Two whole names one typing error apart, in the characters that were typed: GU KUNSHI and GUO KUNSHI, ثاقب ان and ثاقب خان, 项蕾倩 and 项倩蕾. Word by
/// word that may be too much: the word is short, or the character is several of our letters, or it moves the place where the name is divided.
pub fn a_letter_off(query: &[Token], record: &[Token]) -> Option<Pairing> {
    let script = effective(record).next()?.script;
    let (length, their_length) = (characters(query), characters(record));
    // Most end here.
    if length.abs_diff(their_length) > 1 || length.max(their_length) < characters_min(script) {
        return None;
    }
    let (asked, known) = (beside(query, record), beside(record, query));
    match (&asked[..], &known[..]) {
        ([], _) | (_, []) => return None,
        // J is not K, and WU is not XU.
        ([one], [other]) if is_brief(one) && is_brief(other) => return None,
        ([one], [other]) if are_two_surnames([one, other], [query, record]) => return None,
        _ => {}
    }
    let are_near = |text: &dyn Fn(&Token) -> &str| {
        let [asked, known] = [&asked, &known].map(|words| words.iter().map(|word| text(word)).collect::<String>());
        distance::within_one(&asked, &known)
    };
    let is_off = are_near(&|word| if word.is_article() && script == Script::Arabic { "ال" } else { &word.original })
        || script == Script::Latin && are_near(&Token::letters);
    let (query, record) = (Places::run(0..query.len()), Places::run(0..record.len()));
    is_off.then_some(Pairing { points: A_LETTER_OFF, how: explain::TYPING_ERROR, query, record })
}

fn characters(name: &[Token]) -> usize {
    name.iter().map(|word| word.original.chars().count()).sum()
}

fn is_brief(word: &Token) -> bool {
    !word.script.is_syllabic() && word.original.chars().count() <= 2
}

/// The `words` that two `names` differ in are one syllable each, and the first. 张志明 is not of the family of 陈志明, but 则 is no surname, and so 刘
/// misread. Longer names are mostly Japanese, whose surnames no list here has.
fn are_two_surnames(words: [&Token; 2], names: [&[Token]; 2]) -> bool {
    let is_syllable = |word: &&Token| word.script.is_syllabic() && word.original.chars().count() == 1;
    let is_first = words.iter().zip(names).any(|(word, name)| name.first() == Some(word));
    let are_known = || words.iter().all(|word| cjk::is_surname(&word.original));
    words.iter().all(is_syllable) && is_first && (characters(names[0]) > 3 || are_known())
}

/// The words of `name` that `other` lacks, or has less often.
fn beside<'a>(name: &'a [Token], other: &[Token]) -> SmallVec<[&'a Token; 4]> {
    let mut left: SmallVec<[&Token; 4]> = name.iter().collect();
    for word in other {
        let is_same =
            |own: &&Token| own.original == word.original || own.script == Script::Latin && own.base == word.base;
        if let Some(at) = left.iter().position(is_same) {
            left.remove(at);
        }
    }
    left
}

/// So many characters a name has of which one may be wrong: LI WEI is not LIN WEI. The more a script says with one, the fewer.
fn characters_min(script: Script) -> usize {
    match script {
        Script::Han | Script::Hangul => 3,
        Script::Latin | Script::Cyrillic | Script::Greek => 8,
        Script::Arabic | Script::Hebrew | Script::Tamil | Script::Other => 6,
    }
}

//! How forms, airlines and border systems write names.

use std::ops::Range;

use super::{name::Token, phonetic::key};

/// What they write for a name that is not known, beside rows of X.
const PLACEHOLDERS: [&str; 8] = ["FNU", "LNU", "NFN", "NLN", "NMN", "NXX", "UNK", "UNKNOWN"];
/// What may stand between NO and NAME: NO GIVEN NAME, NO SURNAME, NONAME.
const KINDS_OF_NAME: [&str; 8] = ["", "GIVEN", "FIRST", "FORE", "MIDDLE", "LAST", "FAMILY", "SUR"];

/// Takes out whatever stands for a name that is not known.
pub fn leave_out_placeholders(words: &mut Vec<String>) {
    let mut at = 0;
    while at < words.len() {
        let length = placeholder(&words[at..]);
        words.drain(at..at + length);
        at += usize::from(length == 0);
    }
}

/// How many words, from the first on, stand for a name that is not known.
fn placeholder(words: &[String]) -> usize {
    match words.first() {
        Some(first) if is_placeholder(first) => 1,
        Some(first) if first.starts_with("NO") => {
            (1..=words.len().min(3)).find(|count| says_no_name(&words[..*count].concat())).unwrap_or(0)
        }
        _ => 0,
    }
}

fn is_placeholder(word: &str) -> bool {
    PLACEHOLDERS.contains(&word) || word.len() > 1 && word.bytes().all(|letter| letter == b'X')
}

fn says_no_name(text: &str) -> bool {
    let kind = text.strip_prefix("NO").and_then(|text| text.strip_suffix("NAME"));
    kind.is_some_and(|kind| KINDS_OF_NAME.contains(&kind))
}

/// More neighbours than this are one word only where these are all names of somebody, or all but the first or last.
pub const JOINED_MAX: usize = 3;

/// Which neighbours among so many words of a name may be written as one, the shorter runs first: ABDULRAHMAN SAID,
/// JOHNPAULGEORGERINGO STARR.
pub fn runs(words: usize) -> impl Iterator<Item = Range<usize>> {
    let lengths = (2..=words).filter(move |length| *length <= JOINED_MAX || length + 1 >= words);
    lengths.flat_map(move |length| (0..=words - length).map(move |start| start..start + length))
}

/// All of a name's words are the same: a mononym, which forms that demand two names have twice.
pub fn is_mononym<T: PartialEq>(mut words: impl Iterator<Item = T>) -> bool {
    let first = words.next();
    words.all(|word| Some(word) == first)
}

/// How ABDUL is written apart from the name that belongs to it.
const ABDUL: [&str; 5] = ["ABD", "ABDUL", "ABDEL", "ABDIL", "ABDOUL"];

/// Two names as the words that are made of them where the first is ABDUL, however that is written: ABD RAHMAN and ABDUR RAHMAN are
/// ABDULRAHMAN and ABDURAHMAN, and whatever sounds like these.
pub fn in_full(names: &[Token]) -> Option<[String; 2]> {
    let [first, second] = names else { return None };
    let (first, name) = (first.base.as_str(), second.base.as_str());
    // Its last letter may be the first of the name: ABDUR RAHMAN, ABDUS SALAM.
    let before_name = first.strip_suffix(|last: char| name.starts_with(last));
    let is_abdul = match first {
        // Names of their own, but before a letter whose sound the article takes: ABDI ALI is not ABDULLAH.
        "ABDI" | "ABDU" => name.starts_with(|letter: char| key::SUN_LETTERS.contains(letter)),
        _ => ABDUL.contains(&first) || matches!(before_name, Some("ABDU" | "ABDE" | "ABDI")),
    };
    (is_abdul && !second.is_article()).then(|| [format!("ABDUL{name}"), format!("ABDU{name}")])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_stands_for_a_name_that_is_not_known_is_left_out() {
        for (written, left) in [
            ("SUHARTO NO GIVEN NAME", "SUHARTO"),
            ("NOGIVENNAME SUHARTO", "SUHARTO"),
            ("NO NAME NXX SUHARTO XXXXXXXX", "SUHARTO"),
            ("FNU LNU", ""),
            ("NO NORA GIVEN X", "NO NORA GIVEN X"),
        ] {
            let mut words: Vec<String> = written.split(' ').map(str::to_owned).collect();
            leave_out_placeholders(&mut words);
            assert_eq!(words.join(" "), left, "{written}");
        }
    }

    #[test]

    fn many_names_are_one_word_only_where_these_are_nearly_all() {
        assert!(runs(0).chain(runs(1)).next().is_none());
        assert_eq!(runs(4).collect::<Vec<_>>(), [0..2, 1..3, 2..4, 0..3, 1..4, 0..4]);
        assert_eq!(runs(6).filter(|run| run.len() > JOINED_MAX).collect::<Vec<_>>(), [0..5, 1..6, 0..6]);
    }
}

//! Kurdish in Arabic script (Sorani), which writes all vowels except a short I.

use unicode_normalization::char::is_combining_mark;

use crate::search::normalise::scripts;

/// Letters that Arabic, Persian and Urdu have not.
const LETTERS: [char; 5] = ['ە', 'ۆ', 'ێ', 'ڵ', 'ڕ'];
/// Stands before a vowel that begins a word, and begins no word of Arabic.
const CARRIER: char = 'ئ';
/// Vowels wherever they stand.
const VOWELS: [char; 4] = ['ا', 'ە', 'ۆ', 'ێ'];

/// Whether a word of Arabic letters is Kurdish.
pub(crate) fn is_kurdish(word: &str) -> bool {
    word.contains(LETTERS) || word.strip_prefix(CARRIER).is_some_and(|rest| rest.starts_with(['ا', 'و', 'ی', 'ي', 'ى']))
}

/// It may as well be Persian: an ە is also written as ه with a joiner behind it, which Persian has between two halves of a name.
pub(crate) fn may_be_persian(word: &str) -> bool {
    !word.starts_with(CARRIER) && !word.contains(&LETTERS[1..]) && word.matches(LETTERS[0]).count() == 1
}

/// What each letter of a word reads as.
pub(crate) fn read(word: &str) -> Vec<&'static str> {
    let letters: Vec<char> = word.chars().filter(|letter| !is_combining_mark(*letter) && *letter != 'ـ').collect();
    let mut latin: Vec<&str> = Vec::with_capacity(letters.len());
    for (at, letter) in letters.iter().enumerate() {
        let (before, next) = (at.checked_sub(1).map(|before| letters[before]), letters.get(at + 1));
        let is_glide = at == 0 || [before.as_ref(), next].into_iter().flatten().any(|beside| VOWELS.contains(beside));
        latin.push(match letter {
            'ئ' | 'ع' | 'ء' => "",
            'ە' => "A",
            'ه' if next.is_none() && before != Some('ا') => "A",
            'ۆ' => "O",
            'ێ' => "E",
            // A long U is written twice.
            'و' if latin.last() == Some(&"U") => "",
            'و' if is_glide => "W",
            'و' => "U",
            'ی' | 'ي' | 'ى' if is_glide => "Y",
            'ی' | 'ي' | 'ى' => "I",
            'ڵ' => "L",
            'ڕ' => "R",
            _ => scripts::persian(*letter, false).map_or("", |(first, _)| first),
        });
    }
    latin
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn vowels_are_read_as_they_are_written() {
        for (word, latin) in [
            ("ڕێبوار", "REBWAR"),
            ("ئاسۆ", "ASO"),
            ("ئومێد", "UMED"),
            ("هەڵكەوت", "HALKAWT"),
            ("ڕوویار", "RUYAR"),
            ("داوود", "DAWUD"),
            ("یوسف", "YUSF"),
            ("بێریڤان", "BERIVAN"),
            ("ستێره", "STERA"),
            ("عەلی", "ALI"),
        ] {
            assert_eq!(read(word).concat(), latin, "{word}");
        }
    }

    #[test]
    fn a_word_is_kurdish_by_its_letters() {
        assert!(["بەرزان", "ئازاد", "هێمن"].into_iter().all(is_kurdish));
        assert!(!["آزاد", "برزان", "ڤيكتور", "پژمان"].into_iter().any(is_kurdish));
        assert!(may_be_persian("مەناز") && !may_be_persian("نەبەز"));
    }
}

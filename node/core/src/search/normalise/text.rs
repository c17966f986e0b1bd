//! Splits free text into words. Handles Unicode compatibility forms, case, invisible characters and separators.

use unicode_normalization::UnicodeNormalization;

use super::scripts::Script;

/// Letters of Cyrillic and Greek that look like Latin ones, and these.
pub(super) const FOREIGN: &str = "АВЕКМНОРСТУХІЈЅΑΒΕΖΗΙΚΜΝΟΡΤΥΧ";
pub(super) const TWINS: &str = "ABEKMHOPCTYXIJSABEZHIKMNOPTYX";

/// Invisible formatting characters (zero-width, direction marks, soft hyphen): they say nothing about a name.
fn is_invisible(character: char) -> bool {
    matches!(u32::from(character),
        0x00ad | 0x034f | 0x061c | 0x180b..=0x180e | 0x200b..=0x200f | 0x202a..=0x202e | 0x2060..=0x206f
        | 0xfe00..=0xfe0f | 0xfeff | 0xe0000..=0xe0fff)
}

/// Signs inside a word that are written or left out at will: O'Brien, OBrien; and the marks of `ayn and hamza.
fn is_apostrophe(character: char) -> bool {
    matches!(character, '\'' | '`' | '´' | '\u{2b9}'..='\u{2bf}' | '\u{2018}'..='\u{201b}' | '\u{2032}' | '\u{5f3}' | '\u{5f4}' | '"')
}

/// The words of a name: upper case, composed, without apostrophes; divided at everything that is no letter, mark or
/// digit.
pub fn words(text: &str) -> Vec<String> {
    if text.is_ascii() {
        return ascii_words(text);
    }
    // Most other names are in their one form already, and tables of Unicode need not be asked for each letter four times.
    let is_of = |letters: fn(char) -> bool| text.chars().all(|character| character == ' ' || letters(character));
    if is_of(is_settled) || is_of(is_settled_latin) {
        return text.split(' ').filter(|word| !word.is_empty()).map(str::to_uppercase).collect();
    }
    composed_words(text)
}

/// A letter of Russian, Arabic, Persian, Urdu, Hebrew, Chinese or Korean that no normalisation changes, alone or beside another.
fn is_settled(character: char) -> bool {
    matches!(u32::from(character),
        0x0410..=0x044f | 0x05d0..=0x05ea | 0x0621..=0x064a | 0x0679..=0x06d3 | 0x4e00..=0x9fff | 0xac00..=0xd7a3)
}

/// The same of Latin letters, with the marks of Europe and Vietnam.
fn is_settled_latin(character: char) -> bool {
    matches!(character, 'A'..='Z' | 'a'..='z' | 'À'..='Ö' | 'Ø'..='ö' | 'ø'..='ı' | 'Ł'..='ň' | 'Ŋ'..='ž' | 'Ơ' | 'ơ' | 'Ư' | 'ư' | 'Ș'..='ț' | 'Ạ'..='ỹ')
}

fn composed_words(text: &str) -> Vec<String> {
    let mut words = Vec::new();
    let mut word = String::new();
    // A vowel of Kurdish, in an old way to write it.
    let text = text.replace("ه\u{200c}", "ە");
    // Apostrophes go first: compatibility normalisation takes some of them apart into a space and a mark.
    let visible = text.chars().filter(|character| !is_invisible(*character) && !is_apostrophe(*character));
    for character in visible.nfkc().filter(|character| !is_invisible(*character)).flat_map(char::to_uppercase).nfc() {
        if character.is_alphanumeric() || unicode_normalization::char::is_combining_mark(character) {
            word.push(character);
        } else if !is_apostrophe(character) && !word.is_empty() {
            words.push(std::mem::take(&mut word));
        }
    }
    if !word.is_empty() {
        words.push(word);
    }
    words.into_iter().map(without_twins).collect()
}

/// A Latin word with Latin letters alone, where some of Cyrillic or Greek were typed for them; any other word as it is. An I alone
/// makes no word Latin: Ukrainian is often typed with it.
fn without_twins(word: String) -> String {
    if word.is_ascii() || !word.contains(|letter: char| letter.is_ascii_uppercase() && letter != 'I') {
        return word;
    }
    let latin = |letter: char| {
        if Script::of(letter.encode_utf8(&mut [0; 4])) == Script::Latin {
            return Some(letter);
        }
        FOREIGN.chars().zip(TWINS.chars()).find(|(foreign, _)| *foreign == letter).map(|(_, twin)| twin)
    };
    word.chars().map(latin).collect::<Option<String>>().unwrap_or(word)
}

/// The same where nothing has to be composed, which is most names.
fn ascii_words(text: &str) -> Vec<String> {
    let is_part = |letter: char| letter.is_ascii_alphanumeric() || is_apostrophe(letter);
    let mut words: Vec<String> = text.split(|letter| !is_part(letter)).map(str::to_ascii_uppercase).collect();
    words.retain_mut(|word| {
        word.retain(|letter| !is_apostrophe(letter));
        !word.is_empty()
    });
    words
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn case_spacing_and_invisible_characters_change_nothing() {
        for text in [
            "Jean-Pierre  O'Brien",
            "JEAN PIERRE O’BRIEN",
            "jean\u{200b}-pierre\u{a0}o\u{2bc}brien",
            "jean.pierre,OBrien",
        ] {
            assert_eq!(words(text), ["JEAN", "PIERRE", "OBRIEN"], "{text}");
        }
        assert_eq!(words("Mu\u{308}ller"), words("MÜLLER"));
        assert_eq!(words("ﬁona ＬＩ"), ["FIONA", "LI"]);
        assert!(words(" - . ").is_empty());
    }

    #[test]
    fn letters_that_take_the_short_way_are_read_as_by_the_long_one() {
        for is_settled in [is_settled, is_settled_latin] {
            let settled: Vec<char> = ('\0'..='\u{ffff}').filter(|character| is_settled(*character)).collect();
            let alphabets = &settled[..settled.partition_point(|letter| *letter < '\u{4e00}')];
            let pairs =
                alphabets.iter().flat_map(|first| alphabets.iter().map(move |second| format!("{first}{second}")));
            for text in pairs.chain(settled.iter().map(|letter| format!(" {letter}{letter}  {letter}"))) {
                assert_eq!(words(&text), composed_words(&text));
            }
        }
    }

    #[test]
    fn letters_that_look_like_ours_are_ours_in_a_latin_word() {
        assert_eq!(words("Kеllеr Μüllеr"), ["KELLER", "MÜLLER"]);
        for word in ["АННА", "ΜΑΡΙΑ", "ЩЕРБAКОВ", "ВIКТОР"] {
            assert_eq!(words(word), [word], "Russian, Greek, one Latin A among other letters, a Latin I in Ukrainian");
        }
    }
}

//! Detects text that a program damaged on its way to the store, and repairs double encoding.

use encoding_rs::{MACINTOSH, WINDOWS_1250, WINDOWS_1251};

/// The characters that Windows-1252 has for the bytes 0x80 to 0x9f. Its five unassigned bytes stand for themselves.
const WINDOWS_1252: &str = "€\u{81}‚ƒ„…†‡ˆ‰Š‹Œ\u{8d}Ž\u{8f}\u{90}‘’“”•–—˜™š›œ\u{9d}žŸ";
/// How UTF-8 of accented letters and punctuation begins when read as Mac Roman or as a DOS code page.
const OTHER_CODE_PAGES: [&str; 5] = ["√", "‚Ä", "├", "┼", "ÔÇ"];

/// True if the text looks like UTF-8 that was read in a single-byte encoding, such as "MÃ¼ller" for "Müller".
pub fn is_double_encoded(text: &str) -> bool {
    if text.is_ascii() {
        return false;
    }
    let starts_sequence =
        |start: &&str| text.split(*start).skip(1).any(|rest| rest.starts_with(|c: char| !c.is_ascii()));
    if OTHER_CODE_PAGES.iter().any(starts_sequence) {
        return true;
    }
    // 0xff is never part of UTF-8.
    let bytes: Vec<u8> = text.chars().map(|character| windows_1252(character).unwrap_or(0xff)).collect();
    bytes.utf8_chunks().any(|chunk| is_no_accident(chunk.valid()))
}

fn is_no_accident(decoded: &str) -> bool {
    let mut runs = decoded.split(|character: char| character.is_ascii());
    runs.any(|run| run.chars().count() > 1 || run.chars().any(is_likely_alone))
}

/// The text with each double-encoded word decoded again, or `None` if it has no such word that is whole.
pub fn repaired(text: &str) -> Option<String> {
    if text.is_ascii() {
        return None;
    }
    // Each round makes a word shorter, so the rounds end.
    let last_round = |word: &str| std::iter::successors(decoded(word), |word| decoded(word)).last();
    let words = text.split(' ').map(|word| last_round(word).unwrap_or_else(|| word.to_owned()));
    Some(Vec::from_iter(words).join(" ")).filter(|repaired| repaired != text)
}

/// [`repaired`] for a name in parts. The other parts stay as they are.
pub fn repaired_parts(parts: &[&str]) -> Option<Vec<String>> {
    let each = || parts.iter().map(|part| repaired(part).unwrap_or_else(|| (*part).to_owned())).collect();
    parts.iter().any(|part| repaired(part).is_some()).then(each)
}

fn decoded(word: &str) -> Option<String> {
    [encoding_rs::WINDOWS_1252, WINDOWS_1251, WINDOWS_1250, MACINTOSH].into_iter().find_map(|encoding| {
        let (bytes, _, has_unmappable) = encoding.encode(word);
        let is_likely = if encoding == encoding_rs::WINDOWS_1252 { is_no_accident } else { is_plain_word };
        str::from_utf8(&bytes).ok().filter(|text| !has_unmappable && is_likely(text)).map(str::to_owned)
    })
}

/// True for a Latin word with diacritics, or a word of another script. In code pages whose letters can be the second
/// byte of a sequence, real names decode too: "Měšťan" to "M욝an".
fn is_plain_word(decoded: &str) -> bool {
    let mut others = decoded.chars().filter(|it| !it.is_ascii()).peekable();
    if decoded.contains(|it: char| it.is_ascii_alphabetic()) {
        others.peek().is_some() && others.all(|it| matches!(it, 'À'..='ž' | 'Ơ'..='ư' | 'Ș'..='ț' | 'Ạ'..='ỹ' | '’'))
    } else {
        others.clone().count() > 2 && others.all(char::is_alphabetic)
    }
}

/// True for a word of another script that was read as Latin-1, such as "Ãëåá" for "Глеб". The script is not known.
/// Also for KOI8 that was read as Windows-1251, which inverts the case: "рЕФТПЧ" for "Петров".
pub fn is_misread_script(text: &str) -> bool {
    let is_latin_1 = |word: &str| word.chars().count() > 1 && word.chars().all(|it| ('\u{a1}'..='ÿ').contains(&it));
    let is_inverted = |rest: &str| rest.chars().count() > 2 && rest.chars().all(|it| ('А'..='Я').contains(&it));
    text.split(' ')
        .any(|word| is_latin_1(word) || word.strip_prefix(|it| ('а'..='я').contains(&it)).is_some_and(is_inverted))
}

fn windows_1252(character: char) -> Option<u8> {
    let special = || WINDOWS_1252.chars().zip(0x80..).find(|(known, _)| *known == character).map(|(_, byte)| byte);
    u8::try_from(character).ok().or_else(special)
}

/// Correct text can decode to one character by chance: "ÚŠ" in the name MATÚŠ gives an Arabic letter, and "é »" with a
/// no-break space gives a Chinese one. A Latin letter, a diacritic or another longer sequence is no accident.
fn is_likely_alone(decoded: char) -> bool {
    match decoded {
        '\u{a0}'..='\u{24f}' | 'ə' | '\u{2b9}'..='\u{2bf}' | '\u{300}'..='\u{323}' => true,
        _ => decoded.len_utf8() > 2 && !decoded.encode_utf8(&mut [0; 4]).as_bytes().ends_with(&[0xa0, 0xbb]),
    }
}

/// True if a name holds an HTML or JSON escape in place of a letter, such as "M&uuml;ller" or "M\u00fcller".
pub fn has_escapes(name: &str) -> bool {
    let is_entity = |rest: &str| {
        let entity = rest.split_once(';').map_or("", |(entity, _)| entity.trim_start_matches('#'));
        entity.len() > 1 && entity.bytes().all(|byte| byte.is_ascii_alphanumeric())
    };
    let is_code_unit = |rest: &str| rest.get(..4).is_some_and(|unit| unit.bytes().all(|byte| byte.is_ascii_hexdigit()));
    name.split('&').skip(1).any(is_entity) || name.split("\\u").skip(1).any(is_code_unit)
}

/// True if a name holds what converters write for a letter that the target encoding lacks.
pub fn has_lost_characters(name: &str) -> bool {
    name.contains(['?', '¿', '？', '□', '▯', '\u{fffc}'])
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read_as_windows_1252(text: &str) -> String {
        let special = |byte: u8| WINDOWS_1252.chars().nth(usize::from(byte.checked_sub(0x80)?));
        text.bytes().map(|byte| special(byte).unwrap_or(char::from(byte))).collect()
    }

    #[test]
    fn double_encoding_is_detected_in_every_script_and_correct_text_is_not() {
        let names =
            "Renée|Łukasz|Ștefan|Şahin|Nguyễn|O’Hara|Məmmədov|Иванов|Παππάς|محمد|כהן|王|김민준|शर्मा|Rene\u{301}e";
        for name in names.split('|') {
            let once = read_as_windows_1252(name);
            assert!(!is_double_encoded(name), "{name}");
            assert!(is_double_encoded(&once) && is_double_encoded(&read_as_windows_1252(&once)), "{once}");
            assert_eq!(repaired(name), None);
            for damaged in [&once, &read_as_windows_1252(&once)] {
                assert_eq!(repaired(&format!("Zoë {damaged}")), Some(format!("Zoë {name}")));
            }
        }
        assert!(is_double_encoded("Ren√©e") && is_double_encoded("Ren├®e"));
        for correct in ["MATÚŠ", "JOÃO", "SÃO TOMÉ", "JOSÉ’S", "„Straße“", "«\u{a0}café\u{a0}»", "Åsa Öberg", "√2"]
        {
            assert!(!is_double_encoded(correct) && repaired(correct).is_none(), "{correct}");
        }
        for damaged in ["Ren√©e", "RenГ©e", "RenĂ©e"] {
            assert_eq!(repaired(damaged).as_deref(), Some("Renée"));
        }
        for correct in ["Віктор", "Лі", "Ді", "НІНІ", "SZCZĘŚNIAK", "Měšťan", "Píšťala", "KNĚŽEK"]
        {
            assert_eq!(repaired(correct), None);
        }
    }

    #[test]
    fn escapes_in_a_name_are_detected_and_an_ampersand_is_not() {
        assert!(["M&uuml;ller", "M&#252;ller", r"M\u00fcller"].into_iter().all(has_escapes));
        assert!(!["Smith & Sons; Ltd", "B&Q", r"A\unknown"].into_iter().any(has_escapes));
    }
}

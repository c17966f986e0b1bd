//! Detects text that a program damaged on its way to the store. No search finds such a name or number.

/// The characters that Windows-1252 has for the bytes 0x80 to 0x9f. Its five unassigned bytes stand for themselves.
const WINDOWS_1252: &str = "€\u{81}‚ƒ„…†‡ˆ‰Š‹Œ\u{8d}Ž\u{8f}\u{90}‘’“”•–—˜™š›œ\u{9d}žŸ";
/// How UTF-8 of accented letters and punctuation begins when read as Mac Roman or as a DOS code page.
const OTHER_CODE_PAGES: [&str; 5] = ["√", "‚Ä", "├", "┼", "ÔÇ"];
/// What spreadsheets put in a cell that they cannot compute or display.
const CELL_ERRORS: [&str; 7] = ["#N/A", "#NAME?", "#VALUE!", "#REF!", "#NUM!", "#DIV/0!", "#NULL!"];
/// Shorter numbers that end in ".0" may be real, such as a part's revision.
const FLOAT_DIGITS_MIN: usize = 5;

/// True if a spreadsheet has reformatted the number: scientific notation ("5.33191E+08"), a decimal ending
/// ("533190426.0") or a cell error ("#VALUE!"). A serial number such as "12E345" is not one.
pub fn is_spreadsheet_number(text: &str) -> bool {
    let text = text.trim();
    let is_digits = |part: &str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit());
    if let Some((mantissa, exponent)) = text.split_once(['E', 'e'])
        && is_digits(exponent.strip_prefix(['+', '-']).unwrap_or(exponent))
    {
        match mantissa.split_once(['.', ',']) {
            Some((whole, fraction)) => whole.len() == 1 && is_digits(whole) && is_digits(fraction),
            None => is_digits(mantissa) && exponent.starts_with('+'),
        }
    } else if let Some((whole, fraction)) = text.split_once(['.', ',']) {
        whole.len() >= FLOAT_DIGITS_MIN && is_digits(whole) && matches!(fraction, "0" | "00")
    } else {
        CELL_ERRORS.contains(&text)
    }
}

/// True if the text looks like UTF-8 that was read in a single-byte encoding, such as "MÃ¼ller" for "Müller".
pub(super) fn is_double_encoded(text: &str) -> bool {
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
    bytes.utf8_chunks().any(|chunk| {
        let runs = chunk.valid().split(|character: char| character.is_ascii());
        runs.into_iter().any(|run| run.chars().count() > 1 || run.chars().any(is_likely_alone))
    })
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
pub(super) fn has_escapes(name: &str) -> bool {
    let is_entity = |rest: &str| {
        let entity = rest.split_once(';').map_or("", |(entity, _)| entity.trim_start_matches('#'));
        entity.len() > 1 && entity.bytes().all(|byte| byte.is_ascii_alphanumeric())
    };
    let is_code_unit = |rest: &str| rest.get(..4).is_some_and(|unit| unit.bytes().all(|byte| byte.is_ascii_hexdigit()));
    name.split('&').skip(1).any(is_entity) || name.split("\\u").skip(1).any(is_code_unit)
}

/// True if a name holds what converters write for a letter that the target encoding lacks.
pub(super) fn has_lost_characters(name: &str) -> bool {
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
        }
        assert!(is_double_encoded("Ren√©e") && is_double_encoded("Ren├®e"));
        for correct in ["MATÚŠ", "JOÃO", "SÃO TOMÉ", "JOSÉ’S", "„Straße“", "«\u{a0}café\u{a0}»", "Åsa Öberg", "√2"]
        {
            assert!(!is_double_encoded(correct), "{correct}");
        }
    }

    #[test]
    fn escapes_in_a_name_are_detected_and_an_ampersand_is_not() {
        assert!(["M&uuml;ller", "M&#252;ller", r"M\u00fcller"].into_iter().all(has_escapes));
        assert!(!["Smith & Sons; Ltd", "B&Q", r"A\unknown"].into_iter().any(has_escapes));
    }

    #[test]
    fn reformatted_numbers_are_told_from_serial_numbers() {
        for mangled in ["7.12345E+08", "7,12345e+08", " 7E+11 ", "7.1E11", "1.2E-05", "712345678.0", "#VALUE!"] {
            assert!(is_spreadsheet_number(mangled), "{mangled}");
        }
        for real in ["712345678", "12E345", "1E-5", "E+08", "AB1.2E3", "712.345.000", "712,345,000", "12.0", "#12", ""]
        {
            assert!(!is_spreadsheet_number(real), "{real}");
        }
    }
}

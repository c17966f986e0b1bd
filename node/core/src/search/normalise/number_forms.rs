//! Alternative forms in which a register, an officer or a camera may write a number. An alert is indexed only under its
//! own form, and a search also looks up the alternatives.

use super::{country::Country, number::NumberKind};
use crate::alert::check_digit;

const EGYPT: Country = Country(*b"EG\0");
const GERMANY: Country = Country(*b"DE\0");
const SAUDI_ARABIA: Country = Country(*b"SA\0");
const SPAIN: Country = Country(*b"ES\0");
const SWEDEN: Country = Country(*b"SE\0");
const UNITED_KINGDOM: Country = Country(*b"GB\0");

/// Other ways to write `number`, as [`refine`](super::number::refine) gives it, of `country`, which may be unknown. Each costs a
/// search one more list.
pub fn forms(kind: NumberKind, number: &str, country: Country) -> Vec<String> {
    let of = |issuer: Country, forms: fn(&str) -> Vec<String>| {
        if country.conflicts(issuer) { Vec::new() } else { forms(number) }
    };
    let mut forms = match kind {
        NumberKind::NationalNumber => [of(UNITED_KINGDOM, british), of(SWEDEN, swedish), of(SPAIN, spanish)].concat(),
        NumberKind::Document => of(SPAIN, spanish),
        NumberKind::Plate => {
            [of(GERMANY, german_plate), of(SAUDI_ARABIA, saudi_plate), of(EGYPT, egyptian_plate)].concat()
        }
        NumberKind::EquipmentSerial | NumberKind::Other => handset(number),
        _ => Vec::new(),
    };
    forms.sort_unstable();
    forms.dedup();
    forms.retain(|form| form != number);
    forms
}

/// Digits of the serial in a number of the Police National Computer.
const POLICE_SERIAL_DIGITS: usize = 7;
/// Digits of a criminal record's number: a serial of six, and the year.
const RECORD_DIGITS: usize = 8;
/// Digits of the serial in one that begins with SF.
const SF_SERIAL_DIGITS: usize = 6;
const CENTURIES: [&str; 2] = ["19", "20"];

/// With the year in two or four digits, a serial with or without its leading zeros, with or without the last letter.
/// 2003/0062845E of the Police National Computer is 03/62845E, 064072/62X of a criminal record 64072/62X, and QQ123456C of
/// National Insurance QQ123456.
fn british(number: &str) -> Vec<String> {
    let Some((digits, letter)) = digits_and_letter(number) else {
        return [insurance(number), record_with_year_first(number)].concat();
    };
    let forms = [police(digits), serials(digits, RECORD_DIGITS)].concat();
    forms.into_iter().map(|form| form + letter).collect()
}

/// A year and a serial, the year read as two digits and, where it may be, as four.
fn police(digits: &str) -> Vec<String> {
    let mut forms = Vec::new();
    let mut write = |centuries: &[&str], year_and_serial: &str| {
        let Some((year, serial)) = year_and_serial.split_at_checked(2) else { return };
        for serial in serials(serial, POLICE_SERIAL_DIGITS) {
            forms.extend([""].iter().chain(centuries).map(|century| format!("{century}{year}{serial}")));
        }
    };
    write(&CENTURIES, digits);
    for century in CENTURIES {
        if let Some(rest) = digits.strip_prefix(century) {
            write(&[century], rest);
        }
    }
    forms
}

/// Criminal records that begin with SF: SF39/000083X is SF39/83X.
fn record_with_year_first(number: &str) -> Vec<String> {
    let Some((digits, letter)) = number.strip_prefix("SF").and_then(digits_and_letter) else { return Vec::new() };
    let Some((year, serial)) = digits.split_at_checked(2) else { return Vec::new() };
    serials(serial, SF_SERIAL_DIGITS).into_iter().map(|serial| format!("SF{year}{serial}{letter}")).collect()
}

/// Two letters, six digits, and a letter from A to D that is often left out.
fn insurance(number: &str) -> Vec<String> {
    let bytes = number.as_bytes();
    let is_insurance = (8..=9).contains(&bytes.len())
        && bytes[..2].iter().all(u8::is_ascii_uppercase)
        && bytes[2..8].iter().all(u8::is_ascii_digit);
    match (is_insurance, bytes.get(8)) {
        (true, Some(b'A'..=b'D')) => vec![number[..8].to_owned()],
        (true, None) => ["A", "B", "C", "D"].map(|last| format!("{number}{last}")).into(),
        _ => Vec::new(),
    }
}

/// With the year of birth in two or four digits: 19800101-1234 is 800101-1234.
fn swedish(number: &str) -> Vec<String> {
    if !is_digits(number) {
        return Vec::new();
    }
    match number.len() {
        10 => CENTURIES.map(|century| format!("{century}{number}")).into(),
        12 => CENTURIES.into_iter().filter_map(|century| number.strip_prefix(century)).map(str::to_owned).collect(),
        _ => Vec::new(),
    }
}

/// With and without leading zeros: eight digits and a letter of a citizen (DNI), 01234567L; of a foreigner (NIE) seven, which were
/// eight once, behind an X, Y or Z.
fn spanish(number: &str) -> Vec<String> {
    let (first, rest) = number.split_at(usize::from(number.starts_with(['X', 'Y', 'Z'])));
    let Some((digits, last)) = digits_and_letter(rest) else { return Vec::new() };
    let widths: &[usize] = if first.is_empty() { &[8] } else { &[7, 8] };
    let written = widths.iter().flat_map(|width| serials(digits, *width));
    written.map(|digits| format!("{first}{digits}{last}")).collect()
}

/// The number of a handset (IMEI, 3GPP TS 23.003 section 6.2): fourteen digits alone, with a check digit or
/// the 0 that networks send in its place. One asked for may also end in two digits for the version of the software, with or without
/// the check digit before them; they are never added, so an alert that has them is found by the same digits alone.
fn handset(number: &str) -> Vec<String> {
    if !(14..=17).contains(&number.len()) || !is_digits(number) {
        return Vec::new();
    }
    let handset = &number[..14];
    let whole = check_digit::luhn(handset).map(|digit| format!("{handset}{digit}"));
    let has_check_digit = whole.as_ref().is_some_and(|whole| number.starts_with(whole));
    if number.len() == 17 && !has_check_digit {
        return Vec::new();
    }
    let mut forms = vec![handset.to_owned()];
    // With any other last digit it may be a serial number, and the next one another thing.
    if number.len() != 15 || number.ends_with('0') || has_check_digit {
        forms.extend(whole);
        forms.push(format!("{handset}0"));
    }
    forms
}

/// Most letters of a German district; one or two of the car's own follow, and up to four digits.
const DISTRICT_LETTERS: usize = 3;

/// An umlaut of the district is its letter alone or with an E behind it: MÜ-AB 123 is MUE-AB 123. Which letter had marks is no
/// longer known here.
fn german_plate(number: &str) -> Vec<String> {
    let letters = number.bytes().take_while(u8::is_ascii_uppercase).count();
    // Behind the digits, E is for electric and H for historic.
    let digits = number[letters..].trim_end_matches(['E', 'H']);
    if letters < 2 || !(1..=4).contains(&digits.len()) || !is_digits(digits) {
        return Vec::new();
    }
    let may_have_marks = |at: &usize| matches!(number.as_bytes()[*at], b'A' | b'O' | b'U');
    let respelt = |at: usize| {
        let (district, rest) = number.split_at(at + 1);
        rest.strip_prefix('E').map_or_else(|| format!("{district}E{rest}"), |rest| format!("{district}{rest}"))
    };
    (0..DISTRICT_LETTERS.min(letters - 1)).filter(may_have_marks).map(respelt).collect()
}

/// The letters of Saudi plates, and the Latin ones that are printed below them.
const SAUDI_LETTERS: [&str; 2] = ["ابحدرسصطعقكلمنهوى", "ABJDRSXTEGKLZNHUV"];
/// The letters of Egyptian plates, and the Latin ones that stand for them.
const EGYPTIAN_LETTERS: [&str; 2] = ["ابجدرسصطعفقلمنهوى", "ABGDRSCTEFKLMNHWY"];

fn saudi_plate(number: &str) -> Vec<String> {
    in_the_other_script(number, SAUDI_LETTERS)
}

fn egyptian_plate(number: &str) -> Vec<String> {
    in_the_other_script(number, EGYPTIAN_LETTERS)
}

/// A plate of up to three letters and four digits, with its Arabic letters in Latin ones or these in Arabic ones. Arabic is read
/// from the right: the first letter on the plate stands above the last Latin one. But some put down letter by letter, and either
/// part may come first.
fn in_the_other_script(number: &str, [arabic, latin]: [&str; 2]) -> Vec<String> {
    let (digits, letters): (String, String) = number.chars().partition(char::is_ascii_digit);
    let is_together = number.starts_with(&letters) || number.ends_with(&letters);
    if !is_together || !(1..=4).contains(&digits.len()) || !(1..=3).contains(&letters.chars().count()) {
        return Vec::new();
    }
    let other = |letter: char| {
        let mut pairs = arabic.chars().zip(latin.chars());
        let pair = pairs.find(|(arabic, latin)| letter == *arabic || letter == *latin);
        pair.map(|(arabic, latin)| if letter == arabic { latin } else { arabic })
    };
    let Some(others) = letters.chars().map(other).collect::<Option<String>>() else { return Vec::new() };
    let reversed = others.chars().rev().collect();
    [others, reversed].iter().flat_map(|letters| [format!("{letters}{digits}"), format!("{digits}{letters}")]).collect()
}

/// A serial without the zeros before it, and with as many as make `width` digits; nothing where there is none, or a longer one.
fn serials(digits: &str, width: usize) -> Vec<String> {
    let serial = digits.trim_start_matches('0');
    if !(1..=width).contains(&serial.len()) {
        return Vec::new();
    }
    vec![serial.to_owned(), format!("{serial:0>width$}")]
}

/// Digits, and the one letter behind them.
fn digits_and_letter(number: &str) -> Option<(&str, &str)> {
    let (digits, letter) = number.split_at_checked(number.len().checked_sub(1)?)?;
    (is_digits(digits) && letter.bytes().all(|letter| letter.is_ascii_uppercase())).then_some((digits, letter))
}

fn is_digits(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::search::normalise::number::plain;

    fn national(number: &str) -> Vec<String> {
        forms(NumberKind::NationalNumber, number, Country::UNKNOWN)
    }

    #[test]
    fn a_national_number_is_the_same_however_long_its_year_is_written() {
        let written = ["2003/0062845E", "2003/62845E", "03/0062845E", "03/62845E"].map(plain);
        for (asked, known) in written.iter().flat_map(|asked| written.iter().map(move |known| (asked, known))) {
            assert!(asked == known || national(asked).contains(known), "{asked} {known}");
        }
        for [one, other] in [
            ["2012/0394773H", "2012/394773H"],
            ["064072/62X", "64072/62X"],
            ["SF39/000083X", "SF 39/83X"],
            ["QQ 12 34 56 C", "QQ 12 34 56"],
            ["SF 12 34 56 C", "SF 12 34 56"],
            ["19800101-1234", "800101-1234"],
            ["X-01234567-L", "X1234567L"],
        ] {
            let (one, other) = (plain(one), plain(other));
            assert!(national(&one).contains(&other) && national(&other).contains(&one), "{one} {other}");
        }
        assert!(!national("20030062845E").contains(&"19030062845E".to_owned()), "it says which century");
        for other in ["QQ123456X", "", "A", "0A", "É1A", "345678901234", "X", "XÉ", "SF", "SF1A", "SF390X"] {
            assert_eq!(national(other), [""; 0], "{other}");
        }
        let spanish = forms(NumberKind::NationalNumber, "99999999R", Country::new("ESP"));
        assert_eq!(spanish, [""; 0], "no British number");
    }

    #[test]
    fn a_handset_is_the_same_with_and_without_check_digit_and_version() {
        let forms = |number: &str| forms(NumberKind::Other, number, Country::UNKNOWN);
        let written = ["49015420323751", "490154203237518", "490154203237510"];
        for asked in written.into_iter().chain(["4901542032375101", "49015420323751801"]) {
            let forms = forms(asked);
            assert!(written.iter().all(|known| asked == *known || forms.iter().any(|form| form == known)), "{asked}");
        }
        assert_eq!(forms("490154203237513"), ["49015420323751"], "another thing's number, perhaps");
        assert!(forms("4901542032375").is_empty() && forms("AB015420323751").is_empty());
        assert!(forms("49015420323751301").is_empty());
    }

    #[test]
    fn a_plate_is_respelt_only_where_its_country_may_write_it_so() {
        let forms = |number: &str, country: &str| forms(NumberKind::Plate, &plain(number), Country::new(country));
        assert_eq!(forms("TÜ-X 12", "DE"), ["TUEX12"]);
        assert_eq!(forms("TUE-X 12", "DE"), ["TUX12"]);
        assert_eq!(forms("TÜ-X 12", "GB"), [""; 0]);
        assert!(forms("ا ب ح ١٢٣٤", "SA").contains(&"1234JBA".to_owned()));
        assert!(forms("JBA 1234", "SA").contains(&plain("ا ب ح ١٢٣٤")));
        for plate in ["", "U", "Ü", "12", "BD51 SMR", "AA-229-AA", "가12", "A1B", "ABCD 12", "AB 12345"] {
            assert_eq!(forms(plate, "SA"), [""; 0], "{plate}");
        }
        for plate in ["", "U", "U12", "12", "BD51 SMR", "가12", "BUS", "AB 12345"] {
            assert_eq!(forms(plate, "DE"), [""; 0], "{plate}");
        }
    }
}

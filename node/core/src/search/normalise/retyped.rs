//! Second readings of words that were typed in the wrong alphabet. They are compared beside the plain reading.

use super::{
    name::Token,
    scripts::Script,
    text::{FOREIGN, TWINS},
};

/// Latin letters that ICAO 9303 part 3 allows an MRZ to write with X.
const X_LATIN: [(&str, &str); 2] = [("NXX", "Ñ"), ("UXX", "Ü")];

/// The MRZ spelling of Arabic in ICAO 9303 part 3, longer codes first.
const X_ARABIC: &str = "XAAآ XAEأ XAHة XAYى XTAة XTHث XKHخ XDHذ XSHش XSSص XDZض XTTط XZZظ XEء XIئ XHح \
    Aا Bب Tت Jج Dد Rر Zز Sس Eع Gغ Fف Qق Kك Lل Mم Nن Hه Wو Yي Uؤ Iإ";

/// The name with each such word replaced, or `None` if there is none. `texts` is the name as it was written.
pub fn name<'a>(tokens: &[Token], texts: impl Iterator<Item = &'a str>) -> Option<Vec<Token>> {
    let scripts = texts.flat_map(str::chars).filter(|letter| ('Ͱ'..='ԯ').contains(letter));
    let alphabet = scripts.map(|letter| Script::of(letter.encode_utf8(&mut [0; 4]))).next();
    if alphabet.is_none() && !tokens.iter().any(|token| token.original.contains('X')) {
        return None;
    }
    // XE and XI are common in Latin names, so they do not count as evidence.
    let has_arabic_code =
        |word: &str| X_ARABIC.split(' ').any(|entry| code(entry).len() == 3 && word.contains(code(entry)));
    let is_arabic = tokens.iter().any(|token| has_arabic_code(&token.original) || token.original.contains("XH"));
    let retype = |word: &str| match alphabet {
        Some(script) => without_latin_twins(word, script),
        None if is_arabic => in_arabic(word),
        None => Some(X_LATIN.iter().fold(word.to_owned(), |word, (code, letter)| word.replace(code, letter))),
    };
    let read = |token: &Token| {
        let word = retype(&token.original).filter(|word| *word != token.original);
        word.map_or_else(|| token.clone(), |word| Token::new(&word))
    };
    Some(tokens.iter().map(read).collect::<Vec<_>>()).filter(|read| read != tokens)
}

/// HAYMAK as НАУМАК. `None` if a Latin letter has no look-alike in `script`.
fn without_latin_twins(word: &str, script: Script) -> Option<String> {
    let twin = |letter: char| {
        let is_it = |(foreign, latin): &(char, char)| *latin == letter && Script::of(&foreign.to_string()) == script;
        if letter.is_ascii_alphabetic() {
            Some(FOREIGN.chars().zip(TWINS.chars()).find(is_it)?.0)
        } else {
            Some(letter)
        }
    };
    word.chars().map(twin).collect()
}

/// MXHMD as محمد.
fn in_arabic(mut word: &str) -> Option<String> {
    let mut arabic = String::new();
    while !word.is_empty() {
        let entry = X_ARABIC.split(' ').find(|entry| word.starts_with(code(entry)))?;
        arabic.push_str(&entry[code(entry).len()..]);
        word = &word[code(entry).len()..];
    }
    Some(arabic)
}

/// The Latin part of an entry of [`X_ARABIC`].
fn code(entry: &str) -> &str {
    entry.trim_end_matches(|letter: char| !letter.is_ascii())
}

//! Letters whose pronunciation, and hence their usual Latin spelling, often differs from their transliteration. Tokens
//! are also compared in that reading. It produces no index keys.

/// Letters, and those that are read as they are spoken.
const SPOKEN: &[(&str, &str)] = &[
    // An N before B is an M: AMBREEN.
    ("نب", "مب"),
    // Urdu writes the breath behind a consonant as an H: KHOSA, CHATTHA.
    ("کھ", "ک"),
    ("گھ", "گ"),
    ("تھ", "ت"),
    ("ٹھ", "ٹ"),
    ("دھ", "د"),
    ("ڈھ", "ڈ"),
    ("بھ", "ب"),
    // Too short for its article to be taken off: HAQUE.
    ("الحق", "حق"),
    // Between D and R: RATHOD and RATHOR.
    ("ड\u{93c}", "र"),
    // NARASIMHA, beside SINGH.
    ("ंह", "म्ह"),
    // GAONKAR.
    ("ांव", "ाओं"),
    // As surnames.
    ("缪", "苗"),
    ("繆", "苗"),
    ("卜", "补"),
];

/// The word as it may be spoken, where that is another.
pub fn of(word: &str) -> Option<String> {
    if word.is_ascii() {
        return None;
    }
    let spoken = SPOKEN.iter().find(|(letters, _)| word.contains(letters));
    spoken.map(|(letters, instead)| word.replace(letters, instead))
}

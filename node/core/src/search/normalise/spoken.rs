//! Letters that are often spoken, and so spelt in ours, otherwise than they are read. Words are compared in that reading too; no index key
//! follows from it.

/// Letters, and those that are read as they are spoken.
const SPOKEN: &[(&str, &str)] = &[
    // An N before B is an M: AMBREEN.
    ("نب", "مب"),
    // In Urdu it is the breath of the letter before, and no sound of its own: KHOSA, CHATTHA.
    ("ھ", ""),
    // Between D and R: RATHOD and RATHOR.
    ("ड\u{93c}", "र"),
    // NARASIMHA, beside SINGH.
    ("ंह", "म्ह"),
    // GAONKAR.
    ("ांव", "ाओं"),
    // As surnames.
    ("缪", "苗"),
    ("繆", "苗"),
];

/// The word as it may be spoken, where that is another. Arabic keeps an article before two letters in one word with them: الحق is HAQ.
pub fn of(word: &str) -> Option<String> {
    if word.is_ascii() {
        return None;
    }
    if let Some(rest) = word.strip_prefix("ال").filter(|rest| rest.chars().count() == 2 && !rest.starts_with('ل')) {
        return Some(rest.to_owned());
    }
    let spoken = SPOKEN.iter().find(|(letters, _)| word.contains(letters));
    spoken.map(|(letters, instead)| word.replace(letters, instead)).filter(|word| !word.is_empty())
}

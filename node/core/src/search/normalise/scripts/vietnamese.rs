//! Vietnamese is written in Latin script, so it has no transliteration variants. TUẤN is always TUAN. THÀNH and TIẾN
//! share its consonants but are different names.

use crate::search::normalise::name::Token;

/// What a syllable begins with.
const ONSETS: [&str; 27] = [
    "", "B", "C", "CH", "D", "G", "GH", "GI", "H", "K", "KH", "L", "M", "N", "NG", "NGH", "NH", "P", "PH", "QU", "R",
    "S", "T", "TH", "TR", "V", "X",
];
/// Its vowels, without their marks.
const NUCLEI: [&str; 38] = [
    "A", "E", "I", "O", "U", "Y", "AI", "AO", "AU", "AY", "EO", "EU", "IA", "IE", "IU", "OA", "OE", "OI", "OO", "UA",
    "UE", "UI", "UO", "UU", "UY", "YE", "IEU", "YEU", "OAI", "OAO", "OAY", "OEO", "UAY", "UOI", "UOU", "UYA", "UYE",
    "UYU",
];
/// What it ends in.
const CODAS: [&str; 9] = ["", "C", "CH", "M", "N", "NG", "NH", "P", "T"];

/// These letters, without their marks, are a syllable of Vietnamese. What somebody wrote by ear seldom is: TWAN, FAM.
pub fn is_syllable(letters: &str) -> bool {
    let is_rime = |rime: &str| {
        let (nucleus, coda) = rime.split_at(rime.find(|letter| !"AEIOUY".contains(letter)).unwrap_or(rime.len()));
        NUCLEI.contains(&nucleus) && CODAS.contains(&coda)
    };
    ONSETS.iter().filter_map(|onset| letters.strip_prefix(onset)).any(is_rime)
}

/// `word` is a syllable of a `name` that was written by somebody who knows the language: one of its syllables has a letter that no other
/// language has in such a word, or is the VĂN of most men.
pub fn is_word_of(name: &[Token], word: &Token) -> bool {
    let is_theirs = |letter| matches!(letter, 'Ơ' | 'Ư' | 'Ạ'..='Ỹ');
    let tells =
        |other: &Token| other.original == "VĂN" || other.original.contains(is_theirs) && other.is_vietnamese_syllable();
    name.iter().any(tells) && word.is_vietnamese_syllable()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::search::normalise::name::tokens;

    #[test]
    fn a_name_is_told_by_its_own_marks() {
        for (name, expected) in [
            ("Hoàng Xuân Tuấn", &[true, true, true][..]),
            ("Nguyễn Giàu Quỳnh Haiyen", &[true, true, true, false]),
            ("David Nguyễn", &[false, true]),
            ("Hoang Tuan", &[false, false]),
            // Portuguese, and Yoruba.
            ("João Sá", &[false, false]),
            ("Ọláolúwa Ben", &[false, false]),
        ] {
            let name = tokens([name]);
            assert_eq!(name.iter().map(|word| is_word_of(&name, word)).collect::<Vec<_>>(), expected, "{name:?}");
        }
    }
}

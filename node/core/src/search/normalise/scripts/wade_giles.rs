//! Wade-Giles without apostrophes, as Taiwan's passports write Mandarin: HSIEH CHIEN-HSIUNG is XIE JIANXIONG in pinyin.

use std::{collections::BTreeSet, sync::LazyLock};

use foldhash::HashMap;

use super::cjk;

/// The syllables of pinyin, by how Wade-Giles writes them: CHIEN is JIAN or QIAN.
static SYLLABLES: LazyLock<HashMap<String, Vec<String>>> = LazyLock::new(|| {
    let mut syllables: HashMap<String, Vec<String>> = HashMap::default();
    for pinyin in cjk::pinyin_syllables().collect::<BTreeSet<String>>() {
        syllables.entry(from_pinyin(&pinyin)).or_default().push(pinyin);
    }
    syllables
});

/// The longest is CHUANG.
const LETTERS_MAX: usize = 6;

/// What words of a syllable each are in pinyin, written as one; nothing where one of them is none, or where pinyin writes them alike.
pub fn in_pinyin<const WORDS: usize>(words: [&str; WORDS]) -> Vec<String> {
    let (mut written, mut found) = (String::new(), vec![String::new()]);
    for word in words {
        let syllables = if word.len() > LETTERS_MAX { None } else { SYLLABLES.get(word) };
        let Some(syllables) = syllables else { return Vec::new() };
        found = found.iter().flat_map(|before| syllables.iter().map(move |next| format!("{before}{next}"))).collect();
        written.push_str(word);
    }
    found.retain(|pinyin| *pinyin != written);
    found
}

/// A word of Chinese characters, each in Wade-Giles.
pub fn of_han(word: &str) -> String {
    match word.chars().count() {
        // Surnames have readings of their own.
        1 => from_pinyin(&cjk::han(word).0),
        _ => word.chars().map(|character| from_pinyin(&cjk::pinyin(character))).collect(),
    }
}

/// A syllable of pinyin in Wade-Giles.
fn from_pinyin(pinyin: &str) -> String {
    let vowel = pinyin.find(|letter| "AEIOU".contains(letter)).unwrap_or(pinyin.len());
    let (first, rest) = pinyin.split_at(vowel);
    let (first, rest) = match (first, rest) {
        ("Y", "I") => ("", "I"),
        ("Y", "E") => ("Y", "EH"),
        ("Y", "AN") => ("Y", "EN"),
        ("Y", "OU") => ("Y", "U"),
        ("", "ER") => ("", "ERH"),
        ("Z" | "C", "I") => ("TZ", "U"),
        ("S", "I") => ("SZ", "U"),
        ("ZH" | "CH", "I") => ("CH", "IH"),
        ("SH", "I") => ("SH", "IH"),
        ("R", "I") => ("J", "IH"),
        ("G" | "K", "E") => ("K", "O"),
        ("H", "E") => ("H", "O"),
        ("G" | "K", "UI") => ("K", "UEI"),
        ("G" | "K", "UO") => ("K", "UO"),
        ("H" | "SH", "UO") => (first, "UO"),
        _ => {
            let first = match first {
                "B" => "P",
                "D" => "T",
                "G" => "K",
                "J" | "Q" | "ZH" => "CH",
                "X" => "HS",
                "R" => "J",
                "Z" | "C" => "TS",
                other => other,
            };
            let rest = match rest {
                "IE" => "IEH",
                "UE" => "UEH",
                "IAN" => "IEN",
                "IONG" => "IUNG",
                "ONG" => "UNG",
                "UO" => "O",
                other => other,
            };
            (first, rest)
        }
    };
    format!("{first}{rest}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_of_taiwan_are_read_as_pinyin() {
        assert_eq!(in_pinyin(["HSIEH"]), ["XIE"]);
        assert_eq!(in_pinyin(["CHIEN"]), ["JIAN", "QIAN"]);
        for (words, pinyin) in [
            (["CHIEN", "HSIUNG"], &["JIANXIONG", "QIANXIONG"][..]),
            (["TZU", "I"], &["CIYI", "ZIYI"]),
            (["JUI", "YUAN"], &["RUIYUAN"]),
            (["MING", "LI"], &[]),
            (["JOHN", "LI"], &[]),
        ] {
            assert_eq!(in_pinyin(words), pinyin, "{words:?}");
        }
    }

    #[test]
    fn chinese_characters_are_written_as_in_taiwan() {
        for (word, written) in
            [("謝", "HSIEH"), ("曾", "TSENG"), ("健雄", "CHIENHSIUNG"), ("子軒", "TZUHSUAN"), ("志豪", "CHIHHAO")]
        {
            assert_eq!(of_han(word), written);
        }
    }
}

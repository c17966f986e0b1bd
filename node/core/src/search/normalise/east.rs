//! Chinese, Japanese and Korean names: a syllable a character, often a whole name without spaces.

use std::sync::LazyLock;

use foldhash::HashMap;
use pinyin::ToPinyin;

use super::script::Script;

/// Characters by their Cantonese reading, one reading a line; made by `examples/cantonese.rs`.
const CANTONESE: &str = include_str!("../../../data/cantonese.txt");

static CANTONESE_READINGS: LazyLock<HashMap<char, &str>> = LazyLock::new(|| {
    let lines = CANTONESE.lines().filter_map(|line| line.split_once(' '));
    lines.flat_map(|(reading, characters)| characters.chars().map(move |character| (character, reading))).collect()
});

/// Pinyin without tones, character by character; the other reading is Cantonese, as Hong Kong writes names. What has no reading
/// stays.
pub(super) fn han(word: &str) -> (String, String) {
    if let Some((_, mandarin, cantonese)) =
        HAN_SURNAMES.iter().find(|(surnames, ..)| surnames.split(' ').any(|surname| surname == word))
    {
        return ((*mandarin).to_owned(), (*cantonese).to_owned());
    }
    let (mut mandarin, mut cantonese) = (String::new(), String::new());
    for character in word.chars() {
        let before = mandarin.len();
        mandarin.push_str(&pinyin(character));
        cantonese.push_str(CANTONESE_READINGS.get(&character).copied().unwrap_or(&mandarin[before..]));
    }
    (mandarin, cantonese)
}

/// Without its tone; a character that has no reading stays.
pub(super) fn pinyin(character: char) -> String {
    character.to_pinyin().map_or(character.into(), |reading| reading.plain().replace('ü', "u").to_ascii_uppercase())
}

/// Every syllable of pinyin, many times.
pub(super) fn pinyin_syllables() -> impl Iterator<Item = String> {
    CANTONESE_READINGS.keys().map(|character| pinyin(*character))
}

/// Surnames that are read otherwise than the same character elsewhere, or that Hong Kong spells in a way of their own: in
/// Mandarin and in Cantonese.
const HAN_SURNAMES: &[(&str, &str, &str)] = &[
    ("单 單", "SHAN", "SIN"),
    ("曾", "ZENG", "TSANG"),
    ("仇", "QIU", "KAU"),
    ("解", "XIE", "HAI"),
    ("任", "REN", "YAM"),
    ("朴", "PIAO", "POK"),
    ("查", "ZHA", "CHA"),
    ("盖 蓋", "GE", "KOI"),
    ("区 區", "OU", "AU"),
    ("翟", "ZHAI", "CHAK"),
    ("覃", "QIN", "TAM"),
    ("乐 樂", "YUE", "LOK"),
    ("尉迟 尉遲", "YUCHI", "WAICHI"),
    ("长孙 長孫", "ZHANGSUN", "CHEUNGSUEN"),
    ("繁", "PO", "PO"),
    ("冼", "XIAN", "SIN"),
    ("李", "LI", "LEE"),
    ("罗 羅", "LUO", "LAW"),
    ("谢 謝", "XIE", "TSE"),
    ("徐", "XU", "TSUI"),
    ("崔", "CUI", "TSUI"),
    ("曹", "CAO", "TSO"),
    ("周", "ZHOU", "CHOW"),
    ("顾 顧", "GU", "KOO"),
    ("古", "GU", "KOO"),
];

/// Common surnames that have two of our letters, each as Mandarin, Cantonese, Korean and Vietnamese spell it. The table of variants makes nearly any
/// two such words one name.
const SHORT_SURNAMES: &[&[&str]] = &[
    &["WU", "NG"],
    &["WU", "VU", "VO"],
    &["HU", "WU", "HO"],
    &["HE", "HO", "HA"],
    &["LI", "YI", "I", "RI", "LY"],
    &["LU", "LO"],
    &["DU", "TO", "DO"],
    &["SU", "SO", "TO"],
    &["GU", "KU"],
    &["YE", "IP"],
    &["OU", "AU"],
    &["KO", "GO"],
];

/// These two letters are a whole name, and not one that lacks a third.
pub fn is_short_surname(letters: &str) -> bool {
    are_one_short_surname(letters, letters)
}

/// Both are spellings of one surname of two letters: NG and WU, but not LI and LU.
pub fn are_one_short_surname(one: &str, other: &str) -> bool {
    SHORT_SURNAMES.iter().any(|spellings| spellings.contains(&one) && spellings.contains(&other))
}

/// Surnames of two characters.
const HAN_LONG_SURNAMES: &[&str] = &[
    "欧阳", "歐陽", "司马", "司馬", "上官", "诸葛", "諸葛", "司徒", "夏侯", "皇甫", "尉迟", "尉遲", "公孙", "公孫",
    "慕容", "令狐", "长孙", "長孫", "宇文", "司空", "东方", "東方", "南宫", "南宮", "端木", "百里", "呼延", "赫连",
    "赫連", "澹台", "申屠", "淳于", "闻人", "聞人", "钟离", "鍾離", "濮阳", "濮陽",
];

/// Surname and given name of a whole name written as one word: two to four characters, or two to five Korean syllables.
pub(super) fn parts(word: &str) -> Option<(&str, &str)> {
    let (long, most) = match Script::of(word) {
        Script::Hangul => (HANGUL_LONG_SURNAMES, 5),
        Script::Han => (HAN_LONG_SURNAMES, 4),
        _ => return None,
    };
    if !(2..=most).contains(&word.chars().count()) {
        return None;
    }
    let surname = match long.iter().find(|surname| word.starts_with(**surname) && word != **surname) {
        Some(surname) => surname.len(),
        None => word.chars().next()?.len_utf8(),
    };
    Some(word.split_at(surname))
}

/// Revised Romanisation, syllable by syllable; the other reading spells given names as most passports do.
pub(super) fn hangul(word: &str) -> (String, String) {
    const INITIALS: [&str; 19] =
        ["G", "KK", "N", "D", "TT", "R", "M", "B", "PP", "S", "SS", "", "J", "JJ", "CH", "K", "T", "P", "H"];
    const USUAL_INITIALS: [&str; 19] =
        ["K", "KK", "N", "D", "TT", "L", "M", "B", "PP", "S", "SS", "", "J", "JJ", "CH", "K", "T", "P", "H"];
    const VOWELS: [&str; 21] = [
        "A", "AE", "YA", "YAE", "EO", "E", "YEO", "YE", "O", "WA", "WAE", "OE", "YO", "U", "WO", "WE", "WI", "YU",
        "EU", "UI", "I",
    ];
    const USUAL_VOWELS: [&str; 21] = [
        "A", "AE", "YA", "YAE", "U", "E", "YU", "YE", "O", "WA", "WAE", "OI", "YO", "U", "WO", "WE", "WI", "YU", "EU",
        "EE", "I",
    ];
    const FINALS: [&str; 28] = [
        "", "K", "K", "K", "N", "N", "N", "T", "L", "K", "M", "L", "L", "L", "P", "L", "M", "P", "P", "T", "T", "NG",
        "T", "T", "K", "T", "P", "T",
    ];
    let (mut base, mut expanded) = (String::new(), String::new());
    let usual = HANGUL_SURNAMES.iter().find(|(surname, _)| *surname == word).map(|(_, usual)| *usual);
    for character in word.chars() {
        match u32::from(character).checked_sub(0xac00).map(|offset| offset as usize) {
            Some(syllable) if syllable < 19 * 21 * 28 => {
                let (initial, vowel, last) = (syllable / (21 * 28), syllable / 28 % 21, syllable % 28);
                base.extend([INITIALS[initial], VOWELS[vowel], FINALS[last]]);
                let usual = if character == '우' { "WOO" } else { USUAL_VOWELS[vowel] };
                expanded.extend([USUAL_INITIALS[initial], usual, FINALS[last]]);
            }
            _ => {
                base.push(character);
                expanded.push(character);
            }
        }
    }
    (base, usual.map_or(expanded, str::to_owned))
}

/// Surnames with the Latin spelling that passports usually carry, which is seldom the Revised Romanisation.
const HANGUL_SURNAMES: &[(&str, &str)] = &[
    ("김", "KIM"),
    ("이", "LEE"),
    ("리", "LEE"),
    ("박", "PARK"),
    ("최", "CHOI"),
    ("정", "JUNG"),
    ("강", "KANG"),
    ("조", "CHO"),
    ("윤", "YOON"),
    ("임", "LIM"),
    ("오", "OH"),
    ("신", "SHIN"),
    ("권", "KWON"),
    ("안", "AHN"),
    ("유", "YOO"),
    ("류", "RYU"),
    ("전", "JUN"),
    ("고", "KO"),
    ("문", "MOON"),
    ("백", "PAIK"),
    ("허", "HUR"),
    ("심", "SHIM"),
    ("노", "ROH"),
    ("곽", "KWAK"),
    ("성", "SUNG"),
    ("주", "JOO"),
    ("우", "WOO"),
    ("구", "KU"),
    ("장", "CHANG"),
    ("어", "UH"),
    ("서", "SUH"),
    ("나", "RA"),
];

/// Surnames of two syllables.
const HANGUL_LONG_SURNAMES: &[&str] = &["남궁", "황보", "제갈", "사공", "선우", "서문", "독고"];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn han_is_read_in_mandarin_and_in_cantonese() {
        for (word, mandarin, cantonese) in [
            ("王", "WANG", "WONG"),
            ("吕", "LU", "LUI"),
            ("吳", "WU", "NG"),
            ("曾", "ZENG", "TSANG"),
            ("乐", "YUE", "LOK"),
            ("乐怡", "LEYI", "LOKYEE"),
            ("孫", "SUN", "SUEN"),
            ("小明", "XIAOMING", "SIUMING"),
            ("大文", "DAWEN", "TAIMAN"),
            ("嘉欣", "JIAXIN", "KAYAN"),
            ("子軒", "ZIXUAN", "TSZHIN"),
            ("志強", "ZHIQIANG", "CHIKEUNG"),
            ("欧阳", "OUYANG", "AUYEUNG"),
        ] {
            assert_eq!(han(word), (mandarin.into(), cantonese.into()), "{word}");
        }
    }

    #[test]
    fn a_whole_name_is_divided_after_the_surname() {
        assert_eq!(parts("王小明"), Some(("王", "小明")));
        assert_eq!(parts("申屠敏"), Some(("申屠", "敏")));
        assert_eq!(parts("欧阳修"), Some(("欧阳", "修")));
        assert_eq!(parts("김민준"), Some(("김", "민준")));
        assert_eq!(parts("남궁민수"), Some(("남궁", "민수")));
        assert_eq!(parts("王"), None);
        assert_eq!(parts("WANG"), None);
    }
}

//! Regenerates `data/cantonese.txt`: `make cantonese UNIHAN=<folder>`. `data/NOTICE` lists the sources. The output is
//! deterministic.

use std::collections::{BTreeMap, BTreeSet};

/// How the government of Hong Kong writes the beginnings of syllables in jyutping, the longer ones first.
const FIRST: &[(&str, &str)] = &[
    ("sing", "SHING"),
    ("sek", "SHEK"),
    ("seo", "SHU"),
    ("soe", "SHEU"),
    ("ng", "NG"),
    ("gw", "KW"),
    ("kw", "KW"),
    ("b", "P"),
    ("d", "T"),
    ("g", "K"),
    ("z", "CH"),
    ("c", "CH"),
    ("j", "Y"),
    ("f", "F"),
    ("h", "H"),
    ("k", "K"),
    ("l", "L"),
    ("m", "M"),
    ("n", "N"),
    ("p", "P"),
    ("s", "S"),
    ("t", "T"),
    ("w", "W"),
];

/// The same of what follows them.
const REST: &[(&str, &str)] =
    &[("aa", "A"), ("eoi", "UI"), ("eo", "U"), ("oe", "EU"), ("ou", "O"), ("yun", "UEN"), ("yut", "UET"), ("yu", "U")];

fn main() {
    let [unihan, target] =
        std::env::args().skip(1).collect::<Vec<_>>().try_into().expect("the folder of Unihan and the file to write");
    let read = |name: &str| {
        let path = format!("{unihan}/{name}.txt");
        std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{path}: {error}"))
    };
    let (readings, lists) = (read("Unihan_Readings"), read("Unihan_DictionaryLikeData"));
    // What is written in mainland China, Hong Kong or Taiwan.
    let in_use: BTreeSet<char> = values(&lists, "kUnihanCore2020")
        .filter(|(_, regions)| regions.contains(['G', 'H', 'T']))
        .map(|(character, _)| character)
        .collect();
    let mandarin: BTreeMap<char, &str> = values(&readings, "kMandarin").collect();
    let mut characters: BTreeMap<String, String> = BTreeMap::new();
    for (character, jyutping) in values(&readings, "kCantonese").filter(|(character, _)| in_use.contains(character)) {
        let reading = spell(jyutping, mandarin.get(&character).copied().unwrap_or_default());
        characters.entry(reading).or_default().push(character);
    }
    let lines: String = characters.iter().map(|(reading, characters)| format!("{reading} {characters}\n")).collect();
    std::fs::write(&target, lines).expect("the file can be written");
    eprintln!("{} readings", characters.len());
}

/// Characters with the value that a file of Unihan gives them under `field`.
fn values<'a>(file: &'a str, field: &'a str) -> impl Iterator<Item = (char, &'a str)> {
    file.lines().filter_map(move |line| {
        let mut parts = line.strip_prefix("U+")?.split('\t');
        let character = char::from_u32(u32::from_str_radix(parts.next()?, 16).ok()?)?;
        (parts.next()? == field).then(|| parts.next().map(|value| (character, value)))?
    })
}

/// A syllable as the government of Hong Kong writes it in names.
fn spell(jyutping: &str, pinyin: &str) -> String {
    let syllable = jyutping.trim_end_matches(|tone: char| tone.is_ascii_digit());
    let instead = |from: &[(&str, &'static str)], text: &str| {
        let found = from.iter().find(|(letters, _)| text.starts_with(letters));
        found.map_or((0, ""), |(letters, instead)| (letters.len(), *instead))
    };
    // 子 is TSZ and 志 is CHI: Cantonese has one sound for both, Mandarin has two.
    let is_dental = pinyin.chars().count() == 2 && pinyin.starts_with(['z', 'c']);
    match syllable {
        "zi" | "ci" if is_dental => return "TSZ".to_owned(),
        "si" => return "SZE".to_owned(),
        "ji" => return "YEE".to_owned(),
        _ => {}
    }
    let (used, first) = instead(FIRST, syllable);
    let rest = &syllable[used..];
    let (used, vowels) = instead(REST, rest);
    format!("{first}{vowels}{}", rest[used..].to_uppercase())
}

//! The phonetic key of a name token: its consonant pattern, which different spellings share.
//!
//! Digraphs and letters with the same sound map to one symbol. Vowels are dropped and repeats are collapsed. A leading
//! vowel leaves a marker. A token with fewer than two consonants is used in full. The key of a non-empty token is never
//! empty.

/// Marks a skeleton that is the whole token.
const WHOLE: char = '=';
/// Stands for a vowel at the front.
const FRONT_VOWEL: char = 'a';

/// What one sound leaves.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Sign {
    Vowel,
    Silent,
    One(char),
    Two(char, char),
}

/// The skeleton of a romanised token (letters A to Z; letters of other scripts are kept as consonants).
pub fn skeleton(word: &str) -> String {
    let letters: Vec<char> = word.chars().collect();
    let mut signs = String::with_capacity(letters.len());
    let mut consonants = 0;
    let mut last = None;
    let mut push = |sign: char, last: &mut Option<char>| {
        if *last != Some(sign) {
            signs.push(sign);
            consonants += usize::from(sign != FRONT_VOWEL);
            *last = Some(sign);
        }
    };
    let mut at = 0;
    while at < letters.len() {
        let (sign, used) = sound(&letters, at);
        match sign {
            Sign::Vowel => last = None,
            Sign::Silent => {}
            Sign::One(sign) => push(sign, &mut last),
            Sign::Two(first, second) => {
                push(first, &mut last);
                push(second, &mut last);
            }
        }
        at += used;
    }
    if consonants < 2 { format!("{WHOLE}{}", loose(word)) } else { signs }
}

/// The token as it sounds: consonants as in the skeleton, vowels kept, repeats and spelt-out marks reduced. PHAN and FAN
/// are the same, MOHAMED and MUHAMMAD are two vowels apart.
pub fn sounds(word: &str) -> String {
    let letters: Vec<char> = word.chars().collect();
    let mut sounds = String::with_capacity(letters.len());
    let mut at = 0;
    while at < letters.len() {
        let (sign, used) = sound(&letters, at);
        match sign {
            Sign::Vowel | Sign::One(FRONT_VOWEL) => sounds.push(if letters[at] == 'Y' { 'I' } else { letters[at] }),
            Sign::Silent => {}
            Sign::One(sign) => sounds.push(sign),
            Sign::Two(first, second) => sounds.extend([first, second]),
        }
        at += used;
    }
    loose(&sounds)
}

/// True when the skeleton is the whole token: it says nothing about sound.
pub fn is_whole(skeleton: &str) -> bool {
    skeleton.starts_with(WHOLE)
}

/// Of our capitals; Y is one.
pub fn is_vowel(letter: char) -> bool {
    matches!(letter, 'A' | 'E' | 'I' | 'O' | 'U' | 'Y')
}

/// The sign of the sound that begins at `at`, and how many letters it takes.
fn sound(letters: &[char], at: usize) -> (Sign, usize) {
    let rest = &letters[at..];
    let second = rest.get(1).copied();
    let vowel_at = |offset: usize| rest.get(offset).is_some_and(|letter| is_vowel(*letter));
    let starts = |text: &str| text.chars().zip(rest).filter(|(a, b)| a == *b).count() == text.len();
    match rest[0] {
        // A glide before a vowel at the front: YUSUF, IUSUF, JUSUF; WALID, UALID, OUALID.
        'I' | 'Y' | 'J' if at == 0 && vowel_at(1) => (Sign::One('J'), 1),
        'U' if at == 0 && vowel_at(1) && second != Some('E') => (Sign::One('V'), 1),
        'O' if at == 0 && second == Some('U') && vowel_at(2) => (Sign::One('V'), 2),
        letter if is_vowel(letter) && at == 0 => (Sign::One(FRONT_VOWEL), 1),
        letter if is_vowel(letter) => (Sign::Vowel, 1),
        'T' if starts("TSCH") => (Sign::One('K'), 4),
        'T' if starts("TCH") => (Sign::One('K'), 3),
        'D' if starts("DSCH") => (Sign::One('J'), 4),
        'D' if starts("DZH") => (Sign::One('J'), 3),
        'D' if second == Some('J') => (Sign::One('J'), 2),
        'S' if starts("SZCZ") || starts("SHCH") => (Sign::Two('S', 'K'), 4),
        'S' if starts("SCH") => (Sign::One('S'), 3),
        'S' if matches!(second, Some('H' | 'Z')) => (Sign::One('S'), 2),
        'Z' if second == Some('H') => (Sign::One('S'), 2),
        'S' | 'Z' => (Sign::One('S'), 1),
        'P' if second == Some('H') => (Sign::One('F'), 2),
        'C' if matches!(second, Some('H' | 'K' | 'Z')) => (Sign::One('K'), 2),
        'K' if second == Some('H') => (Sign::One('K'), 2),
        'C' | 'K' | 'Q' => (Sign::One('K'), 1),
        'X' => (Sign::Two('K', 'S'), 1),
        'V' | 'W' => (Sign::One('V'), 1),
        // Not heard at the end, nor after a consonant.
        'H' if rest.len() == 1 || at > 0 && !is_vowel(letters[at - 1]) => (Sign::Silent, 1),
        letter => (Sign::One(letter), 1),
    }
}

/// The token with doubled letters and spelt-out marks reduced: MUELLER and MULLER are MULER.
pub fn loose(word: &str) -> String {
    let spells_out = word.len() > 3;
    let mut reduced = String::with_capacity(word.len());
    for letter in word.chars() {
        let last = reduced.chars().next_back();
        let spelt_out = spells_out && letter == 'E' && matches!(last, Some('A' | 'O' | 'U'));
        if last != Some(letter) && !spelt_out {
            reduced.push(letter);
        }
    }
    reduced
}

/// What stands behind an article that has become one word with its name and has the sound of its first letter: UDDIN is
/// AL-DIN.
pub fn behind_article(word: &str) -> Option<&str> {
    let letters = word.as_bytes();
    let [b'U' | b'E' | b'O', first, second, _, _, ..] = letters else { return None };
    (first == second && SUN_LETTERS.contains(char::from(*first))).then(|| &word[2..])
}

/// First letters whose sound the Arabic article takes on.
pub const SUN_LETTERS: &str = "DNRSTZ";

/// The token as a script would write it that has one letter for O, U and W and one for E, I and Y.
pub fn with_long_vowels(word: &str) -> String {
    let written = |letter| match letter {
        'O' | 'W' => 'U',
        'E' | 'Y' => 'I',
        other => other,
    };
    let mut letters: Vec<char> = word.chars().map(written).collect();
    letters.dedup();
    letters.into_iter().collect()
}

/// Most other skeletons that one token is searched under.
pub const ALTERNATES_MAX: usize = 8;

/// Letters that one language writes where another writes others, the commonest first.
const RESPELT: &[(&str, &str)] =
    &[("CH", "SH"), ("SH", "CH"), ("KH", "H"), ("TH", "S"), ("PH", "V"), ("DH", "Z"), ("TS", "C"), ("TZ", "Z")];

/// The same behind the first letter.
const RESPELT_INSIDE: &[(&str, &str)] =
    &[("W", "U"), ("J", "I"), ("J", "ZH"), ("J", "G"), ("GG", "JJ"), ("Q", "G"), ("H", "KH"), ("H", ""), ("Z", "TS")];

/// Skeletons of other spellings of the same name, for the query side only: sounds that one language writes with letters
/// which another gives to a different sound. Without the token's own skeleton, each once.
pub fn alternates(word: &str) -> Vec<String> {
    let own = skeleton(word);
    let mut found: Vec<String> = Vec::new();
    let mut add = |spelling: String| {
        if spelling.chars().count() >= 2 && found.len() < ALTERNATES_MAX {
            let other = skeleton(&spelling);
            if other != own && !found.contains(&other) {
                found.push(other);
            }
        }
    };
    let letters: Vec<char> = word.chars().collect();
    let first = letters.first().copied().unwrap_or(' ');
    let second = letters.get(1).copied().unwrap_or(' ');
    let tail: String = letters.iter().skip(1).collect();
    for part in [behind_joined_article(word), first_half(word)].into_iter().flatten() {
        add(part.to_owned());
    }
    match first {
        'H' if is_vowel(second) => {
            add(tail.clone());
            add(format!("K{tail}"));
            add(format!("G{tail}"));
        }
        'H' => add(format!("K{tail}")),
        'K' | 'C' if second == 'H' => add(tail.clone()),
        'C' if second != 'Z' => add(format!("TS{tail}")),
        'Y' | 'J' if is_vowel(second) => {
            add(tail.clone());
            add(format!("G{tail}"));
        }
        'G' if is_vowel(second) => {
            add(format!("DJ{tail}"));
            add(format!("H{tail}"));
        }
        'Q' => add(format!("G{tail}")),
        letter if is_vowel(letter) => {
            add(format!("H{word}"));
            add(format!("J{word}"));
        }
        _ => {}
    }
    if let Some(stem) = word.strip_suffix("OFF").or_else(|| word.strip_suffix("EFF")) {
        add(format!("{stem}OV"));
    }
    if tail.contains('V') && word.ends_with('V') {
        add(format!("{}F", &word[..word.len() - 1]));
    }
    // ANDREI is ANDREJ.
    if let Some(stem) = word.strip_suffix(['I', 'Y']).filter(|stem| stem.len() > 3 && stem.ends_with(is_vowel)) {
        add(format!("{stem}J"));
    }
    // What the Maghreb writes with a G, others write with a Q.
    if tail.contains('G') && !tail.contains("NG") {
        add(format!("{first}{}", tail.replace('G', "Q")));
        add(format!("{first}{}", tail.replace('G', "J")));
    }
    if word.contains("CE") || word.contains("CI") || word.contains("CY") {
        add(word.replace("CE", "SE").replace("CI", "SI").replace("CY", "SY"));
    }
    for (letters, instead) in RESPELT.iter().filter(|(letters, _)| word.contains(letters)) {
        add(word.replace(letters, instead));
    }
    for (letters, instead) in RESPELT_INSIDE.iter().filter(|(letters, _)| tail.contains(letters)) {
        add(format!("{first}{}", tail.replace(letters, instead)));
    }
    found
}

/// A skeleton as a script without vowels has it, where that is another: HADAD is חדד, whose two last letters are taken for one sound.
pub fn without_repeats(skeleton: &str) -> Option<String> {
    let mut signs: Vec<char> = skeleton.chars().collect();
    signs.dedup();
    (signs.len() >= 2 && signs.len() < skeleton.chars().count()).then(|| signs.into_iter().collect())
}

/// The other way about: the skeleton of a word of such a script with a vowel between each two letters that are the same.
pub fn with_repeats(word: &str) -> Option<String> {
    let mut voiced = String::with_capacity(word.len() + 1);
    for letter in word.chars() {
        if voiced.ends_with(letter) {
            voiced.push('A');
        }
        voiced.push(letter);
    }
    (voiced != word).then(|| skeleton(&voiced))
}

/// What stands behind the Arabic article where that is written as one word with its name: ELSHAMY. Of ALBERT it is BERT.
pub fn behind_joined_article(word: &str) -> Option<&str> {
    word.strip_prefix("AL").or_else(|| word.strip_prefix("EL")).filter(|rest| rest.len() >= 4)
}

/// What stands before the article that belongs to the next name, as South Asia writes it: NURUL HAQUE is NUR AL-HAQ.
pub fn before_joined_article(word: &str) -> Option<&str> {
    word.strip_suffix("UL").filter(|rest| rest.len() >= 3 && *rest != "ABD")
}

/// Endings of surnames that say whether a woman bears them, and whether as a wife or a daughter, in Czech, Slovak and
/// Lithuanian, with the letters that stand before them at least. Others, as in KOWALSKA, differ by a letter.
const ENDINGS: &[(&str, usize)] =
    &[("OVA", 4), ("IENE", 4), ("AITE", 4), ("UTE", 5), ("YTE", 5), ("AS", 6), ("IS", 6), ("US", 6), ("YS", 6)];

/// A surname without the ending that it has for one gender alone: NOVAK of NOVAKOVA, KAZLAUSK of KAZLAUSKIENE and of KAZLAUSKAS.
pub fn stem(word: &str) -> Option<&str> {
    ENDINGS.iter().find_map(|(ending, letters)| word.strip_suffix(ending).filter(|stem| stem.len() >= *letters))
}

/// What is written onto given names in South Asia, and as often left out.
const SECOND_HALVES: [&str; 7] = ["ULLAH", "ULLA", "OLLAH", "UDDIN", "KUMAR", "BHAI", "BEN"];
/// Letters that stand before it, at least: REUBEN and ABDULLAH are one name.
const FIRST_HALF_LETTERS_MIN: usize = 4;

/// The first half of two names that are written as one, by which alone many are called: JIGNESH of JIGNESHKUMAR, ASAD of ASADULLAH.
pub fn first_half(word: &str) -> Option<&str> {
    SECOND_HALVES
        .iter()
        .find_map(|second| word.strip_suffix(second).filter(|first| first.len() >= FIRST_HALF_LETTERS_MIN))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn same(words: &[&str]) {
        for word in words {
            assert_eq!(skeleton(word), skeleton(words[0]), "{word} and {}", words[0]);
        }
    }

    #[test]
    fn spellings_of_one_name_share_their_skeleton() {
        same(&["MOHAMED", "MUHAMMAD", "MOHAMMED", "MUHAMED", "MEHEMED"]);
        same(&["JOVANOVIC", "JOVANOVICH", "JOVANOVITCH", "JOVANOWITSCH"]);
        same(&["YUSUF", "YOUSSEF", "IUSUF", "JUSUF", "YUSEF"]);
        same(&["WALID", "OUALID", "UALID", "VALID"]);
        same(&["SHCHERBAKOV", "SZCZERBAKOW"]);
        same(&["MUELLER", "MULLER", "MILLER"]);
        same(&["PHILIP", "FILIP", "FILLIP"]);
        same(&["CATHERINE", "KATARINA", "KATHERINE"]);
        same(&["SARRAH", "SARA", "SARAH"]);
    }

    #[test]
    fn what_sounds_alike_is_written_alike() {
        assert_eq!(sounds("PHAN"), sounds("FAN"));
        assert_eq!(sounds("KRYSTYNA"), sounds("CHRISTINA"));
        assert_eq!(sounds("SCHMIDT"), "SMIDT");
        assert_eq!(sounds("MUELLER"), sounds("MULLER"));
    }

    #[test]
    fn short_and_vowel_only_names_keep_themselves() {
        for name in ["LI", "LU", "EO", "AI", "O", "ANNA", "EVA"] {
            assert!(is_whole(&skeleton(name)), "{name}: {}", skeleton(name));
        }
        assert_ne!(skeleton("LI"), skeleton("LU"));
        assert_eq!(skeleton("ANNA"), skeleton("ANA"));
        assert_eq!(skeleton("LEE"), "=LE");
        assert_ne!(skeleton("OMAR"), skeleton("MARIA"), "a vowel at the front leaves its mark");
    }

    #[test]
    fn a_query_also_tries_the_spellings_of_other_languages() {
        assert!(alternates("HASSAN").contains(&skeleton("ASSAN")));
        assert!(alternates("JAMAL").contains(&skeleton("GAMAL")));
        assert!(alternates("CELIA").contains(&skeleton("SELIA")));
        assert!(alternates("DAWUD").contains(&skeleton("DAUD")));
        assert!(alternates("ROMANOFF").contains(&skeleton("ROMANOV")));
        assert!(alternates("OTHMAN").contains(&skeleton("OSMAN")));
        for name in ["HASSAN", "JAMAL", "CELIA", "YVONNE", "XHEVAHIRE", "OTHMANJWHDH"] {
            let found = alternates(name);
            assert!(found.len() <= ALTERNATES_MAX && !found.contains(&skeleton(name)));
        }
    }

    #[test]
    fn only_a_joined_name_has_a_first_half() {
        for (word, half) in
            [("JIGNESHKUMAR", Some("JIGNESH")), ("ASADULLAH", Some("ASAD")), ("HANSABEN", Some("HANSA"))]
        {
            assert_eq!(first_half(word), half);
        }
        for word in ["ABDULLAH", "REUBEN", "KUMAR", "ASAD"] {
            assert_eq!(first_half(word), None, "{word}");
        }
    }

    #[test]
    fn scripts_without_rules_keep_their_letters() {
        assert_eq!(skeleton("王小明"), "王小明");
        assert_eq!(skeleton("王"), "=王");
    }
}

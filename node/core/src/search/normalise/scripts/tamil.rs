//! Tamil consonants. Tamil has one letter each for P and B, T and D, K and G, and S and CH.
//!
//! The sound depends on the letter's position, and in names from Sanskrit on the name itself: தேவி is DEVI or THEVI,
//! and ஆனந்தன் is ANANTHAN or ANANDAN.

/// Takes the vowel of a consonant away.
const PULLI: char = '்';

/// One consonant of a word as it is spelt; `None` where it has one sound. `is_other`: in its other reading.
pub(crate) fn consonant(letters: &[char], at: usize, is_other: bool) -> Option<&'static str> {
    let letter = letters[at];
    let before = at.checked_sub(2).filter(|_| letters[at - 1] == PULLI).map(|before| letters[before]);
    let next = letters.get(at + 2).copied().filter(|_| letters[at + 1] == PULLI);
    let is_doubled = [before, next].contains(&Some(letter));
    let is_after_nose = before.is_some_and(|before| "ஙஞணநமன".contains(before));
    let either = |first, other| Some(if is_other { other } else { first });
    match letter {
        'க' if is_doubled || next == Some('ஷ') => Some("K"),
        // KRISHNA, KUMAR.
        'க' if ["ிரு", "ுமா"].iter().any(|rest| letters[at + 1..].iter().copied().take(3).eq(rest.chars())) => {
            Some("K")
        }
        // SHANKAR, VENKAT, but THANGAVEL.
        'க' if is_after_nose => Some(if matches!(letters.get(at + 1), Some('ட' | 'ர')) { "K" } else { "G" }),
        // MAHESH, MOHAN.
        'க' if letters.starts_with(&['ம', 'க']) || letters.starts_with(&['ம', 'ோ', 'க']) => Some("H"),
        'க' => either("K", "G"),
        'ச' if is_doubled => Some("CH"),
        // LAKSHMI, MEENAKSHI or MEENATCHI.
        'ச' if before == Some('ட') => either("SH", "CH"),
        'ட' if next == Some('ச') => either("K", "T"),
        'ச' if is_after_nose => either("CH", "J"),
        // CHANDRAN.
        'ச' if at == 0 && letters[1..].starts_with(&['ந', PULLI]) => either("S", "CH"),
        // KUMARASAMY, KUMARASWAMY.
        'ச' if letters[at + 1..].starts_with(&['ா', 'ம', 'ி']) => either("S", "SW"),
        'ச' => Some("S"),
        'ட' if is_after_nose => Some("D"),
        'ட' if is_doubled || at == 0 => either("T", "D"),
        'ட' => either("D", "T"),
        'த' if is_doubled => Some("TH"),
        'த' => either("TH", "D"),
        'ப' if is_doubled || at == 0 => either("P", "B"),
        'ப' => either("B", "P"),
        'ஞ' if at == 0 => Some("GN"),
        'ற' if next == Some('ற') => Some("T"),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use crate::search::normalise::scripts::indic::romanise;

    #[test]
    fn a_letter_is_read_by_its_place() {
        for (word, latin) in [
            ("கண்ணன்", "KANNAN"),
            ("தங்கவேல்", "THANGAVEL"),
            ("குமாரசாமி", "KUMARASAMI"),
            ("லட்சுமி", "LAKSHUMI"),
            ("மகேஷ்", "MAHESH"),
            ("ரேவதி", "REVATHI"),
            ("சங்கர்", "SANKAR"),
            ("சிவகுமார்", "SIVAKUMAR"),
        ] {
            assert_eq!(romanise(word).unwrap().0, latin, "{word}");
        }
    }

    #[test]
    fn names_from_sanskrit_have_another_reading() {
        for (word, latin) in [
            ("முருகன்", "MURUGAN"),
            ("தேவி", "DEVI"),
            ("ஆனந்த்", "ANAND"),
            ("கணேஷ்", "GANESH"),
            ("சந்திரன்", "CHANDIRAN"),
            ("சுப்பிரமணியம்", "SUBBIRAMANIYAM"),
        ] {
            assert_eq!(romanise(word).unwrap().1, latin, "{word}");
        }
    }
}

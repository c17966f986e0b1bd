//! Phonetic matching: whether two words may be the same name as spelt in different languages. Examples are SHAHEEN and
//! CHAHINE, HEGAZY and HIJAZI, KHRISTOV and HRISTOV.
//!
//! Each letter or group of letters maps to the sounds that it has in any language whose names use it. Two words may
//! match if their consonants can sound alike, one by one. Differences in their vowels are counted.

use crate::search::normalise::scripts::Script;

/// A set of sounds, one bit each. Sounds that names seldom tell apart are one.
type Sounds = u32;

const B: Sounds = 1;
const D: Sounds = 1 << 1;
const F: Sounds = 1 << 2;
const G: Sounds = 1 << 3;
const H: Sounds = 1 << 4;
/// As in JOHN.
const J: Sounds = 1 << 5;
/// K, and as in CHARLES.
const K: Sounds = 1 << 6;
const L: Sounds = 1 << 7;
const M: Sounds = 1 << 8;
const N: Sounds = 1 << 9;
const P: Sounds = 1 << 10;
const R: Sounds = 1 << 11;
/// S, Z, and as in SHAW.
const S: Sounds = 1 << 12;
const T: Sounds = 1 << 13;
const V: Sounds = 1 << 14;
/// As in WALID, where a vowel may be written.
const W: Sounds = 1 << 15;
/// As in YUSUF, where a vowel may be written.
const Y: Sounds = 1 << 16;
/// As in ZHUKOV.
const ZH: Sounds = 1 << 17;

/// What a letter or group of letters may be heard as.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Heard {
    consonants: Sounds,
    /// The vowel that it may be instead; a blank for none.
    vowel: char,
    /// It counts as a consonant.
    is_consonant: bool,
    /// It may not be heard at all.
    is_mute: bool,
}

impl Heard {
    /// It surely is a consonant.
    fn is_firm(&self) -> bool {
        self.vowel == ' ' && !self.is_mute
    }
}

const fn consonant(consonants: Sounds) -> Heard {
    Heard { consonants, vowel: ' ', is_consonant: true, is_mute: false }
}

const fn vowel(vowel: char) -> Heard {
    Heard { consonants: 0, vowel, is_consonant: false, is_mute: false }
}

/// A consonant that may be a vowel.
const fn glide(consonants: Sounds, vowel: char) -> Heard {
    Heard { vowel, ..consonant(consonants) }
}

/// A vowel that may be a consonant.
const fn semivowel(consonants: Sounds, vowel: char) -> Heard {
    Heard { is_consonant: false, ..glide(consonants, vowel) }
}

const fn mute(consonants: Sounds) -> Heard {
    Heard { is_mute: true, ..consonant(consonants) }
}

const MUTE_J: Heard = Heard { is_mute: true, ..semivowel(J | G | ZH | Y, 'I') };

/// Groups of letters that are one sound, or two, in some language: the longer ones first.
const GROUPS: &[(&str, &[Heard])] = &[
    ("SCHTSCH", &[consonant(S), consonant(K | T)]),
    ("CHTCH", &[consonant(S), consonant(K | T)]),
    ("SHCH", &[consonant(S), consonant(K | T)]),
    ("SZCZ", &[consonant(S), consonant(K | T)]),
    ("TSCH", &[consonant(K | S)]),
    ("DSCH", &[consonant(J | G | ZH)]),
    ("TCH", &[consonant(K | S)]),
    ("DZH", &[consonant(J | G | ZH)]),
    ("SCH", &[consonant(S | K)]),
    // Scandinavian and Dutch write a J after the consonant. In TATJANA it is a sound of its own.
    ("TSJ", &[mute(T), consonant(T | S | K), MUTE_J]),
    ("DZJ", &[mute(D), consonant(J | S | ZH), MUTE_J]),
    ("TJ", &[consonant(T | K), MUTE_J]),
    ("SJ", &[consonant(S), MUTE_J]),
    ("ZJ", &[consonant(S | ZH), MUTE_J]),
    // Hungarian.
    ("CS", &[consonant(K | S), mute(S)]),
    ("ZS", &[consonant(S | ZH), mute(S)]),
    ("SH", &[consonant(S)]),
    ("SZ", &[consonant(S)]),
    ("CZ", &[consonant(K | S)]),
    ("CK", &[consonant(K)]),
    ("CH", &[consonant(K | S | H)]),
    ("KH", &[consonant(K | H)]),
    ("GH", &[consonant(G | K)]),
    ("PH", &[consonant(F | P | V)]),
    ("TH", &[consonant(T | S)]),
    ("DH", &[consonant(D | S)]),
    ("DJ", &[mute(D), glide(J | G | ZH | Y, 'I')]),
    ("DZ", &[mute(D), consonant(D | S | J)]),
    ("ZH", &[consonant(ZH | S | J | K)]),
    // As in HOXHA.
    ("XH", &[consonant(J | K | S | H), mute(S)]),
    ("TS", &[mute(T), consonant(T | S | K)]),
    ("TZ", &[mute(T), consonant(S | K)]),
    ("OU", &[semivowel(W, 'U')]),
    ("OO", &[vowel('U')]),
    ("EE", &[vowel('I')]),
];

/// For each first letter, a bit for each second letter with which it begins a group.
const BEGIN_GROUPS: [u32; 32] = {
    let (mut letters, mut at) = ([0; 32], 0);
    while at < GROUPS.len() {
        let group = GROUPS[at].0.as_bytes();
        letters[group[0] as usize % 32] |= 1 << (group[1] % 32);
        at += 1;
    }
    letters
};

/// [`letter`] of each ASCII character. A lookup avoids a jump that the processor cannot predict.
const LETTERS: [Option<Heard>; 128] = {
    let (mut letters, mut at) = ([None; 128], 0);
    while at < letters.len() {
        letters[at] = letter(at as u8 as char);
        at += 1;
    }
    letters
};

const fn letter(letter: char) -> Option<Heard> {
    Some(match letter {
        'A' | 'E' | 'O' => vowel(letter),
        'I' | 'Y' => semivowel(Y, 'I'),
        'U' => semivowel(W, 'U'),
        'B' => consonant(B | V),
        'C' => consonant(K | S | J),
        'D' => consonant(D),
        'F' => consonant(F | V),
        'G' => consonant(G | J | H | Y),
        'H' => mute(H),
        'J' => glide(J | G | ZH | Y, 'I'),
        'K' => consonant(K | H),
        'L' => consonant(L),
        'M' => consonant(M),
        'N' => consonant(N),
        'P' => consonant(P | B),
        'Q' => consonant(K | G),
        'R' => consonant(R),
        'S' | 'Z' => consonant(S),
        'T' => consonant(T),
        'V' | 'W' => glide(V | F | W, 'U'),
        _ => return None,
    })
}

/// What syllables of Chinese and Korean, and letters of Tamil, are written with, whatever is meant: PARK and BAK, TENG and DENG,
/// CHIN and JIN, JEN and REN.
fn loosely(consonants: Sounds) -> Sounds {
    [B | P, D | T, G | K, J | K, J | R]
        .into_iter()
        .filter(|pair| consonants & pair != 0)
        .fold(consonants, |all, pair| all | pair)
}

/// Sets of sounds, one for each bit of [`Consonants::needed`]. Any sets give correct results; these reject most words.
const CLASSES: [Sounds; 16] = [
    L,
    M,
    N,
    R,
    D,
    T,
    S,
    B | V,
    F | V,
    P | B,
    B | P | F | V,
    K | H,
    G | J | H | Y,
    D | T | S,
    K | S | J | H,
    K | S | J | H | G | ZH | Y | R,
];

/// A summary of a word's consonants. Two words can sound alike only if each offers what the other needs, and their
/// first sounds overlap. The low 16 bits describe the word before its first L, M or N, and the high 16 bits the rest.
#[derive(Debug, Clone, Copy, Default)]
pub struct Consonants {
    /// The classes in which the word certainly has a sound.
    pub needed: u32,
    /// The classes in which it may have one.
    pub offered: u32,
    /// The sounds that may be its first consonant, and [`Self::NONE`].
    pub first: u32,
}

impl Consonants {
    /// In `first`: the word may have no consonant.
    pub const NONE: u32 = 1 << 31;
}

/// The L, M and N of a word in their order, two bits each, and once where one follows itself. No language writes them otherwise: words that
/// differ in this are not heard alike.
pub fn firm(letters: &str) -> u32 {
    let firm = letters.bytes().filter(|letter| matches!(letter, b'L'..=b'N')).map(|letter| u32::from(letter - b'K'));
    firm.fold(0, |all, letter| if all & 3 == letter { all } else { all << 2 | letter })
}

/// A word as it may be heard.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Hearing {
    sounds: Vec<Heard>,
    /// All consonants that may be heard in it.
    heard: Sounds,
    /// Those that surely are: most pairs of words differ in one.
    sure: Sounds,
}

/// Words of more sounds are not compared.
const SOUNDS_MAX: usize = 32;
/// A vowel that a script of consonants does write is in every spelling: to lack it counts as so many others. عابد علي is not ABDUL.
const LONG_VOWEL: usize = 3;

/// In how many vowels a word of so many `letters` of `script` and its Latin spellings differ at most, however many consonants they share. Syllables have
/// few consonants and are told apart by their vowels: 张 is ZHANG or CHEUNG, and not SUNG. Koreans spell each syllable in a way of its own.
pub fn vowels_in_doubt(script: Script, letters: usize) -> usize {
    match script {
        Script::Han | Script::Hangul if letters == 1 => 0,
        Script::Han => letters.saturating_sub(1),
        Script::Hangul => letters,
        _ => SOUNDS_MAX,
    }
}

impl Hearing {
    /// Of a word in Latin capitals; nothing is heard in one that has other letters.
    pub fn of(word: &str) -> Self {
        let mut sounds: Vec<Heard> = Vec::with_capacity(word.len());
        let mut rest = word;
        while let Some(first) = rest.chars().next() {
            // Most letters begin no group: one bit tells.
            let may_begin = rest
                .as_bytes()
                .get(1)
                .is_some_and(|second| BEGIN_GROUPS[first as usize % 32] >> (second % 32) & 1 == 1);
            let groups = if may_begin { GROUPS } else { &[] };
            let begins = |letters: &str| {
                letters.as_bytes().first_chunk::<2>() == rest.as_bytes().first_chunk() && rest.starts_with(letters)
            };
            let group = groups.iter().find(|(letters, _)| begins(letters));
            let (heard, used): (&[Heard], usize) = match (group, first, LETTERS.get(first as usize).copied().flatten())
            {
                (Some((letters, heard)), ..) => (heard, letters.len()),
                // ELENA is YELENA.
                (None, 'Y', _) if sounds.is_empty() => (&[Heard { is_mute: true, ..semivowel(Y, 'I') }], 1),
                (None, 'X', _) => (&[consonant(K | S | H), mute(S)], 1),
                (None, _, Some(heard)) => (&[heard], 1),
                (None, _, None) => return Self::default(),
            };
            for heard in heard {
                // A doubled letter is one sound, but where vowels between two are left out.
                let is_doubled =
                    sounds.last().is_some_and(|last| last.consonants == heard.consonants && last.vowel == heard.vowel);
                sounds.push(if is_doubled { Heard { is_consonant: false, is_mute: true, ..*heard } } else { *heard });
            }
            rest = &rest[used..];
        }
        if sounds.len() > SOUNDS_MAX {
            sounds.clear();
        }
        let heard = sounds.iter().fold(0, |all, heard| all | heard.consonants);
        let sure = sounds.iter().filter(|heard| heard.is_firm() && heard.consonants.count_ones() == 1);
        let sure = sure.fold(0, |all, heard| all | heard.consonants);
        Self { sounds, heard, sure }
    }

    /// The summary of a word that was written in `script`.
    pub fn summary(&self, script: Script) -> Consonants {
        let (mut summary, mut shift) = (Consonants { first: Consonants::NONE, ..Consonants::default() }, 0);
        for heard in self.sounds.iter().filter(|heard| heard.consonants != 0) {
            let sounds = if script.is_loose() { loosely(heard.consonants) } else { heard.consonants };
            if sounds & (L | M | N) != 0 {
                shift = 16;
            }
            let (mut inside, mut touched) = (0, 0);
            for (at, class) in CLASSES.into_iter().enumerate() {
                inside |= u32::from(sounds & !class == 0) << at;
                touched |= u32::from(sounds & class != 0) << at;
            }
            summary.offered |= touched << shift;
            if summary.first & Consonants::NONE != 0 {
                summary.first |= sounds;
            }
            if heard.is_firm() {
                summary.needed |= inside << shift;
                summary.first &= !Consonants::NONE;
            }
        }
        summary
    }

    /// How many consonants it has, a vowel at the front among them, as `script` counts them: Arabic and Hebrew write some of their vowels as
    /// consonants, and a letter twice only where a vowel is between.
    pub fn consonants(&self, script: Script) -> usize {
        let counts = |(at, heard): &(usize, &Heard)| {
            *at == 0 || heard.is_consonant || script.is_voiceless() && heard.consonants != 0
        };
        self.sounds.iter().enumerate().filter(counts).count()
    }

    /// In how many vowels the two differ, at most `limit`, if their consonants may be heard alike. `scripts`: what they were
    /// written in.
    pub fn vowels_apart(&self, other: &Self, scripts: [Script; 2], limit: usize) -> Option<usize> {
        let far = limit + 1;
        let (Some(first), Some(their_first)) = (self.sounds.first(), other.sounds.first()) else { return None };
        let is_loose = scripts[0] != scripts[1] && scripts.iter().any(|script| script.is_loose());
        let consonants = |heard: &Heard| if is_loose { loosely(heard.consonants) } else { heard.consonants };
        // Most words end here: what surely is a consonant is left out on neither side.
        if !is_loose && (self.sure & !other.heard | other.sure & !self.heard) != 0 {
            return None;
        }
        if first.is_firm() && their_first.is_firm() && consonants(first) & their_first.consonants == 0 {
            return None;
        }
        let a_vowel = usize::from(!scripts.iter().any(|script| script.is_voiceless()));
        let left_out = |at: usize, heard: &Heard, script: Script| match heard {
            Heard { is_mute: true, .. } => 0,
            Heard { vowel: ' ', .. } => far,
            // An E stands for those that it does not write; one at the front is often dropped: BRAHIM.
            _ if script.is_voiceless() && heard.vowel != 'E' && at > 0 => LONG_VOWEL,
            _ => a_vowel,
        };
        let mut theirs_left_out = [0; SOUNDS_MAX];
        let mut row = [0; SOUNDS_MAX + 1];
        for (at, heard) in other.sounds.iter().enumerate() {
            theirs_left_out[at] = left_out(at, heard, scripts[1]);
            row[at + 1] = (row[at] + theirs_left_out[at]).min(far);
        }
        for (at, mine) in self.sounds.iter().enumerate() {
            let (mine_alike, mine_left_out) = (consonants(mine), left_out(at, mine, scripts[0]));
            let mut before = row[0];
            row[0] = (row[0] + mine_left_out).min(far);
            let mut nearest = row[0];
            for (at, theirs) in other.sounds.iter().enumerate() {
                let replaced = match (mine_alike & theirs.consonants != 0, mine.vowel, theirs.vowel) {
                    (true, ..) => 0,
                    (_, ' ', _) | (_, _, ' ') => far,
                    (_, a, b) if a == b => 0,
                    _ => a_vowel,
                };
                let best = (before + replaced).min(row[at + 1] + mine_left_out).min(row[at] + theirs_left_out[at]);
                before = std::mem::replace(&mut row[at + 1], best.min(far));
                nearest = nearest.min(best);
            }
            // No way on.
            if nearest >= far {
                return None;
            }
        }
        let apart = row[other.sounds.len()];
        (apart <= limit).then_some(apart)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn across(a: &str, b: &str, script: Script, limit: usize) -> Option<usize> {
        Hearing::of(a).vowels_apart(&Hearing::of(b), [Script::Latin, script], limit)
    }

    fn apart(a: &str, b: &str) -> Option<usize> {
        let found = across(a, b, Script::Latin, 4);
        assert_eq!(across(b, a, Script::Latin, 4), found, "{a} {b} the other way round");
        found
    }

    #[test]
    fn one_name_is_heard_in_the_spellings_of_many_languages() {
        for (a, b) in [
            ("SHAHEEN", "CHAHINE"),
            ("DARWISH", "DARWICH"),
            ("NAJJAR", "NAGGAR"),
            ("HIJAZI", "HEGAZY"),
            ("OTHMAN", "OSMAN"),
            ("OUALID", "WALID"),
            ("YACOUB", "JAKOB"),
            ("KHRISTOV", "HRISTOV"),
            ("SHCHERBOV", "SHTERBOV"),
            ("GUSHCHINA", "GOUCHTCHINA"),
            ("ZHURAVLEV", "JURAVLEV"),
            ("TSVETKO", "CVETKO"),
            ("HAIDENKO", "GAYDENKO"),
            ("WEIZMANN", "VAITZMAN"),
            ("KHUDIAK", "HUDJAK"),
            ("GAMAL", "DJAMEL"),
            ("XHEVDET", "JEVDET"),
            ("HOXHA", "HODJA"),
        ] {
            assert!(apart(a, b).is_some_and(|vowels| vowels <= 2), "{a} {b}: {:?}", apart(a, b));
        }
    }

    #[test]
    fn other_consonants_are_another_name() {
        for (a, b) in [
            ("MARTIN", "MARVIN"),
            ("SMITH", "JONES"),
            ("KAREN", "KALEN"),
            ("TOM", "TIMO"),
            ("ANNA", "ADA"),
            ("BERG", "IURII"),
        ] {
            assert!(apart(a, b).is_none_or(|vowels| vowels > 1), "{a} {b}");
        }
        assert_eq!(apart("王", "WANG"), None);
        assert_eq!(apart(&"AB".repeat(40), &"AB".repeat(40)), None);
    }

    #[test]
    fn scripts_without_vowels_and_syllables_are_heard_loosely() {
        assert!(across("DARWICH", "DERUISH", Script::Arabic, 0).is_some());
        assert!(across("HADAD", "HDD", Script::Hebrew, 0).is_some());
        assert!(across("CHIHHSIEN", "ZHIXIAN", Script::Han, 1).is_some());
        assert!(across("TENG", "DENG", Script::Han, 0).is_some());
        assert_eq!(apart("DENG", "TENG"), None);
    }
}

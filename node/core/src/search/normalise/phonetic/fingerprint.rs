//! A four-byte token fingerprint. It shows whether two tokens are likely to be the same, and rules out most tokens that
//! are more than one typing error apart.

use crate::search::normalise::name::Class;

/// Letters are of so many kinds; rare ones share theirs with a common one.
const KINDS: u32 = 21;
/// Set for each kind of which the word has an odd number.
const ODD: u32 = (1 << KINDS) - 1;
/// L, M, N and R, which no language writes otherwise.
const FIRM: u32 = 1 << (b'L' - b'A') | 1 << (b'M' - b'A') | 1 << (b'N' - b'A') | 1 << (b'R' - b'A');
/// Its length, from this bit on: the last two bits.
const LENGTH: u32 = KINDS;
/// The word is told by its letters.
const IS_WORD: u32 = 1 << 23;
/// Eight bits of its hash, from this bit on: ROMAN and RAMON have the same letters.
const HASH: u32 = 24;

/// What is kept of a word's letters: which of them it has an odd number of, its length by four, and some bits of its hash.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Sketch(u32);

impl Sketch {
    /// No letter.
    pub const NONE: Self = Self(0);

    /// Of a word.
    pub fn of(letters: &str) -> Self {
        let [hash, ..] = Class::of_word(letters).0;
        Self(Self::of_letters(letters).0 | IS_WORD | u32::from(hash) << HASH)
    }

    /// Of its letters and length alone: no hash is worked out.
    pub fn of_letters(letters: &str) -> Self {
        let (mut odd, mut length) = (0_u32, 0);
        for letter in letters.chars() {
            odd ^= 1 << (u32::from(letter).wrapping_sub(u32::from('A')) % KINDS);
            length += 1;
        }
        Self(odd | (length & 3) << LENGTH)
    }

    /// What [`Self::of_letters`] has of it.
    pub fn letters(self) -> Self {
        Self(self.0 & (IS_WORD - 1))
    }

    /// Of letters that other words have too: scripts that leave vowels out.
    pub fn of_like(letters: &str) -> Self {
        Self(Self::of(letters).0 & !IS_WORD)
    }

    /// It stands for one word; `false` where whatever sounds the same is the same.
    pub fn is_word(self) -> bool {
        self.0 & IS_WORD != 0
    }

    /// At most one typing error may lie between the words; `false` is certain.
    pub fn is_near(self, other: Self) -> bool {
        let differing = ((self.0 ^ other.0) & ODD).count_ones();
        let longer = ((self.0 >> LENGTH) & 3).wrapping_sub((other.0 >> LENGTH) & 3) & 3;
        matches!((differing, longer), (0 | 2, 0) | (1, 1 | 3))
    }

    /// At most two typing errors may lie between the words; `false` is certain. A letter of a script without vowels may be two of
    /// ours: KH, SH.
    pub fn is_near_twice(self, other: Self) -> bool {
        let most = if self.is_word() || other.is_word() { 4 } else { 6 };
        self.letters_apart(other) <= most
    }

    /// Of how many letters one word has an odd number and the other has not.
    pub fn letters_apart(self, other: Self) -> u32 {
        ((self.0 ^ other.0) & ODD).count_ones()
    }

    /// [`Self::letters_apart`]; `None` where one of these letters is written alike in every language.
    pub fn respelt(self, other: Self) -> Option<u32> {
        ((self.0 ^ other.0) & FIRM == 0).then(|| self.letters_apart(other))
    }

    /// False if the word has more than two letters; rarely true for a longer word.
    pub fn may_be_initials(self) -> bool {
        (self.0 & ODD).count_ones() <= 2 && matches!(self.0 >> LENGTH & 3, 1 | 2)
    }

    /// False if the word has an L, M, N or R that `letters` lacks. Doubled letters do not affect the result.
    pub fn has_firm_letters_of(self, letters: u32) -> bool {
        self.0 & FIRM & !letters == 0
    }

    /// As it lies in signatures.
    pub fn to_bytes(self) -> [u8; 4] {
        self.0.to_be_bytes()
    }

    /// From a signature.
    pub fn from_bytes(bytes: [u8; 4]) -> Self {
        Self(u32::from_be_bytes(bytes))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn whatever_is_one_typing_error_away_is_near_and_little_else() {
        let near = |a: &str, b: &str| Sketch::of(a).is_near(Sketch::of(b));
        let word = "ALEXANDRA";
        for at in 0..word.len() {
            assert!(near(word, &format!("{}{}", &word[..at], &word[at + 1..])), "left out at {at}");
            for letter in 'A'..='Z' {
                assert!(near(word, &format!("{}{letter}{}", &word[..at], &word[at..])), "{letter} put in at {at}");
                assert!(near(word, &format!("{}{letter}{}", &word[..at], &word[at + 1..])), "{letter} at {at}");
            }
        }
        assert!(near("MARTIN", "MATRIN") && near("محمد", "محمود") && near("", ""));
        for (a, b) in [("MARTIN", "MARTA"), ("SMITH", "JONES"), ("LEE", "KIM"), ("ANNA", "HANNAH"), ("MARTIN", "MARIN")]
        {
            assert_eq!(near(a, b), (a, b) == ("MARTIN", "MARIN"), "{a} {b}");
        }
    }

    #[test]
    fn whatever_is_two_typing_errors_away_is_near_twice() {
        let word = "WISNIEWSKI";
        for (first, second) in (0..word.len()).flat_map(|first| (0..word.len()).map(move |second| (first, second))) {
            let mut letters: Vec<char> = word.chars().collect();
            letters[first] = 'X';
            letters.remove(second);
            let typed: String = letters.into_iter().collect();
            assert!(Sketch::of(word).is_near_twice(Sketch::of(&typed)), "{typed}");
        }
        assert!(!Sketch::of("CHRISTOPHER").is_near_twice(Sketch::of("WALSH")));
    }

    #[test]
    fn bytes_come_back_and_a_likeness_is_no_word() {
        for sketch in [Sketch::of("MARTIN"), Sketch::of("ANNA"), Sketch::of_like("MHMD"), Sketch::NONE] {
            assert_eq!(Sketch::from_bytes(sketch.to_bytes()), sketch);
        }
        assert!(Sketch::of("ANNA").is_word() && !Sketch::of_like("ANNA").is_word());
        for (a, b) in [("ROMAN", "RAMON"), ("SANDRO", "SONDRA"), ("JEAN", "JANE"), ("KARAM", "KEREM")] {
            assert_ne!(Sketch::of(a), Sketch::of(b), "the same letters");
        }
    }
}

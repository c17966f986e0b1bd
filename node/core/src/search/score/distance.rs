//! Edit distance between two words: insertions, deletions, substitutions and transpositions of adjacent letters.

use smallvec::SmallVec;

/// True when at most one typing error lies between the two.
pub fn within_one(a: &str, b: &str) -> bool {
    if a.is_ascii() && b.is_ascii() {
        return letters_within_one(a.as_bytes(), b.as_bytes());
    }
    letters_within_one(&Vec::from_iter(a.chars()), &Vec::from_iter(b.chars()))
}

fn letters_within_one<Letter: Eq>(a: &[Letter], b: &[Letter]) -> bool {
    let front = a.iter().zip(b).take_while(|(x, y)| x == y).count();
    let (a, b) = (&a[front..], &b[front..]);
    match (a, b) {
        ([], []) => true,
        ([_, rest @ ..], shorter) if a.len() == b.len() + 1 => rest == shorter,
        (shorter, [_, rest @ ..]) if b.len() == a.len() + 1 => rest == shorter,
        ([x, more @ ..], [y, others @ ..]) if a.len() == b.len() => {
            more == others || matches!((more, others), ([x2, r @ ..], [y2, s @ ..]) if x == y2 && y == x2 && r == s)
        }
        _ => false,
    }
}

/// Letters of a word that are compared; no name part is longer.
const LETTERS_MAX: usize = 64;

/// The number of typing errors between the two (optimal string alignment), at most `limit + 1`. Words of more than 64
/// letters are compared by their first 64.
pub fn errors(a: &str, b: &str, limit: usize) -> usize {
    if a.is_ascii() && b.is_ascii() {
        let [a, b] = [a, b].map(|word| &word.as_bytes()[..word.len().min(LETTERS_MAX)]);
        return letter_errors(a, b, limit);
    }
    let [a, b] = [a, b].map(|word| SmallVec::<[char; 16]>::from_iter(word.chars().take(LETTERS_MAX)));
    letter_errors(&a, &b, limit)
}

/// Hyyrö's bit-parallel algorithm: each word holds the differences between adjacent cells of one column of the matrix.
fn letter_errors<Letter: Eq>(a: &[Letter], b: &[Letter], limit: usize) -> usize {
    if a.is_empty() || a.len().abs_diff(b.len()) > limit {
        return a.len().abs_diff(b.len()).min(limit + 1);
    }
    let (mut errors, last) = (a.len(), a.len() - 1);
    let (mut rises, mut falls, mut level, mut equal_before) = (u64::MAX, 0_u64, 0_u64, 0);
    for letter in b {
        let equal = a.iter().rev().fold(0, |bits, own| bits << 1 | u64::from(own == letter));
        let transposed = (!level & equal) << 1 & equal_before;
        level = ((equal & rises).wrapping_add(rises) ^ rises) | equal | falls | transposed;
        let (more, fewer) = (falls | !(level | rises), level & rises);
        errors = errors + (more >> last & 1) as usize - (fewer >> last & 1) as usize;
        let more = more << 1 | 1;
        (rises, falls, equal_before) = (fewer << 1 | !(level | more), more & level, equal);
    }
    errors.min(limit + 1)
}

#[cfg(test)]
mod tests {
    use proptest::test_runner::{Config, RngSeed};

    use super::*;

    proptest::proptest! {
        #![proptest_config(Config { rng_seed: RngSeed::Fixed(54), cases: 4_000, ..Default::default() })]
        #[test]
        fn errors_are_those_of_the_plain_algorithm(a in "[ABЖ]{0,6}|[AB]{60,64}", b in "[ABЖ]{0,6}|[AB]{60,64}") {
            for limit in [2, 64] {
                assert_eq!(errors(&a, &b, limit), strsim::osa_distance(&a, &b).min(limit + 1));
            }
        }
    }

    #[test]
    fn both_measures_agree_on_one_error() {
        let words = [
            "", "A", "AB", "BA", "ABC", "ACB", "BAC", "ABCD", "BCD", "ACD", "XBC", "ABX", "LI", "LU", "MARTIN",
            "MARTNI", "MRATIN", "MARTINA",
        ];
        for a in words {
            for b in words {
                assert_eq!(within_one(a, b), errors(a, b, 1) <= 1, "{a} {b}");
                assert_eq!(errors(a, b, 9), errors(b, a, 9));
            }
        }
        assert_eq!(errors("MOHAMED", "MUHAMMAD", 5), 3);
        assert_eq!(errors("SMITH", "SIMTH", 3), 1);
        assert_eq!(errors("ABCDEF", "UVWXYZ", 2), 3);
    }
}

//! The word groups of `data/word-groups.txt`.

use std::sync::LazyLock;

use foldhash::HashMap;
use smallvec::SmallVec;

/// One kind of group.
pub struct Groups(LazyLock<HashMap<&'static str, SmallVec<[usize; 2]>>>);

/// Spellings of one two-letter surname: NG and WU, but not LI and LU.
pub static SHORT_SURNAMES: Groups = Groups(LazyLock::new(|| read("short")));
/// A name of one letter, and its longer spellings.
pub static ONE_LETTER_NAMES: Groups = Groups(LazyLock::new(|| read("letter")));
/// Interchangeable endings.
pub static ENDINGS: Groups = Groups(LazyLock::new(|| read("ending")));
/// Titles and ranks.
pub static TITLES: Groups = Groups(LazyLock::new(|| read("title")));

/// Maps each word of that kind to the numbers of its lines.
fn read(kind: &str) -> HashMap<&'static str, SmallVec<[usize; 2]>> {
    let mut groups: HashMap<_, SmallVec<_>> = HashMap::default();
    for (number, line) in include_str!("../../../data/word-groups.txt").lines().enumerate() {
        let mut words = line.split(' ');
        if words.next() == Some(kind) {
            words.for_each(|word| groups.entry(word).or_default().push(number));
        }
    }
    groups
}

impl Groups {
    /// True if `word` is in a group.
    pub fn has(&self, word: &str) -> bool {
        self.0.contains_key(word)
    }

    /// True if both words are in one group.
    pub fn pairs(&self, one: &str, other: &str) -> bool {
        self.0.get(one).zip(self.0.get(other)).is_some_and(|(one, other)| one.iter().any(|line| other.contains(line)))
    }
}

//! Name variants that neither look nor sound alike: BILL and WILLIAM, IVAN and JOHN, WANG and WONG.
//!
//! The table is a filtered copy of two public collections. `data/NOTICE` names them and explains how to regenerate it.
//! The table is applied only to queries and does not affect index keys, so changing it needs no reindex.

use std::{borrow::Cow, io::Read, ops::Range, sync::LazyLock};

use super::{
    name::{Class, Token},
    phonetic::fingerprint::Sketch,
    scripts::Script,
};

/// Names a line, the groups of one name apart; made by `examples/name_variants.rs`.
const COMPRESSED: &[u8] = include_bytes!("../../../data/name-variants.gz");

/// Most other classes that one name is sought under; the groups with the fewest names come first.
pub const CLASSES_MAX: usize = 24;

/// Stands between the readings of a Chinese character in its [`key`].
pub const READINGS_APART: char = '·';

static TABLE: LazyLock<Table> = LazyLock::new(|| Table::read(COMPRESSED));

/// The groups of names.
#[derive(Default)]
struct Table {
    /// (hash of a name, the group it is in), sorted.
    names: Vec<(u64, u32)>,
    /// Where the names end whose hashes have each of the first sixteen bits: a search among all would miss the cache a dozen times.
    name_ends: Vec<u32>,
    /// Where the classes of each group end.
    ends: Vec<u32>,
    /// Classes of the names of each group, each once.
    classes: Vec<Class>,
    /// Where the words of each group end.
    word_ends: Vec<u32>,
    /// Each name of each group.
    words: Vec<Sketch>,
}

impl Table {
    fn read(compressed: &[u8]) -> Self {
        let mut text = String::new();
        flate2::read::GzDecoder::new(compressed)
            .read_to_string(&mut text)
            .expect("the table is part of the program, and a test reads it");
        let mut table = Self::default();
        for (group, line) in text.lines().enumerate() {
            let first = table.classes.len();
            for name in line.split(' ') {
                table.names.push((hash(name), group as u32));
                // A key that is no Latin spelling: it leads to the group, and nothing to it.
                if !name.is_ascii() {
                    continue;
                }
                table.words.push(Sketch::of(name));
                let class = Class::of_skeleton(&super::phonetic::key::skeleton(name));
                if !table.classes[first..].contains(&class) {
                    table.classes.push(class);
                }
            }
            table.ends.push(table.classes.len() as u32);
            table.word_ends.push(table.words.len() as u32);
        }
        table.names.sort_unstable();
        let end = |first| table.names.partition_point(|(hash, _)| first_bits(*hash) <= first) as u32;
        table.name_ends = (0..=u16::MAX.into()).map(end).collect();
        table
    }

    fn groups(&self, name: &str) -> &[(u64, u32)] {
        let hash = hash(name);
        let near = &self.names[range(&self.name_ends, first_bits(hash))];
        let first = near.iter().take_while(|(known, _)| *known < hash).count();
        let count = near[first..].iter().take_while(|(known, _)| *known == hash).count();
        &near[first..first + count]
    }

    fn classes(&self, group: u32) -> &[Class] {
        &self.classes[range(&self.ends, group)]
    }

    fn words(&self, group: u32) -> &[Sketch] {
        &self.words[range(&self.word_ends, group)]
    }
}

/// The place of one group among all, from where each ends.
fn range(ends: &[u32], group: u32) -> Range<usize> {
    let start = group.checked_sub(1).map_or(0, |before| ends[before as usize] as usize);
    start..ends[group as usize] as usize
}

fn first_bits(hash: u64) -> u32 {
    (hash >> 48) as u32
}

fn hash(name: &str) -> u64 {
    u64::from_be_bytes(Class::of_word(name).0)
}

/// What a word is looked up by: its Latin letters, unless these say less than it does. `is_vietnamese`: it is a syllable of such a name, and
/// keeps its marks, for TIEN is a way to write 张 and TIẾN is none. A Chinese character goes by both its readings, which its simplified form
/// shares: 陈 is TAN in Hokkien and 谈 in Mandarin, but 谈 is not CHEN.
pub fn key(word: &Token, is_vietnamese: bool) -> Cow<'_, str> {
    match word.script {
        Script::Han if word.original.chars().count() == 1 => {
            format!("{}{READINGS_APART}{}", word.base, word.expanded()).into()
        }
        _ if is_vietnamese => word.original.as_str().into(),
        _ => word.base.as_str().into(),
    }
}

/// Every name that is the same as `name` (a [`key`]), as signatures have them.
pub fn words(name: &str) -> impl Iterator<Item = Sketch> + use<> {
    let table = &*TABLE;
    table.groups(name).iter().flat_map(|(_, group)| table.words(*group)).copied()
}

/// Classes of other names that are the same as `name` (a [`key`]), its own included where it is in the table.
pub fn classes(name: &str) -> Vec<Class> {
    let table = &*TABLE;
    let mut groups: Vec<&[Class]> = table.groups(name).iter().map(|(_, group)| table.classes(*group)).collect();
    groups.sort_by_key(|classes| classes.len());
    let mut found = Vec::new();
    for class in groups.into_iter().flatten() {
        if found.len() < CLASSES_MAX && !found.contains(class) {
            found.push(*class);
        }
    }
    found
}

/// The groups that a name (a [`key`]) is in; none for most.
pub fn groups(name: &str) -> &'static [(u64, u32)] {
    TABLE.groups(name)
}

/// True when the two (each a [`key`]) have a group in common: they are one name.
pub fn share_a_group(a: &str, b: &str) -> bool {
    let (a, b) = (groups(a), groups(b));
    a.iter().any(|(_, group)| b.iter().any(|(_, other)| other == group))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nicknames_and_names_of_other_languages_are_the_same_name() {
        for (a, b) in [
            ("BILL", "WILLIAM"),
            ("PEGGY", "MARGARET"),
            ("IVAN", "JOHN"),
            ("MARY", "MARIA"),
            ("WANG", "WONG"),
            ("MHD", "MOHAMMED"),
            ("ABD", "ABDUL"),
            ("TONY", "ANTONY"),
            ("BECKY", "REBEKAH"),
            ("MD", "MUHAMMED"),
            ("KEOGH", "KEHOE"),
        ] {
            assert!(share_a_group(a, b) && share_a_group(b, a), "{a} {b}");
        }
        for (a, b) in [
            ("PETER", "ANNA"),
            ("RON", "ERIN"),
            ("BEN", "MIAN"),
            ("TIẾN", "ZHANG"),
            ("", ""),
            ("NOBODYSNAME", "NOBODYSNAME"),
        ] {
            assert!(!share_a_group(a, b), "{a} {b}");
        }
    }

    #[test]
    fn a_name_is_sought_under_few_classes() {
        let class = |name: &str| Class::of_skeleton(&crate::search::normalise::phonetic::key::skeleton(name));
        assert!(classes("BILL").contains(&class("WILLIAM")));
        for name in ["BILL", "JOHN", "MARIA", "MARGARET", "WANG"] {
            assert!((1..=CLASSES_MAX).contains(&classes(name).len()), "{name}");
        }
        assert!(classes("NOBODYSNAME").is_empty());
    }
}

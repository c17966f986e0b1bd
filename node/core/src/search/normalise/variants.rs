//! Name variants that neither look nor sound alike: BILL and WILLIAM, IVAN and JOHN, WANG and WONG.
//!
//! The table is a filtered copy of two public collections. `data/NOTICE` names them and explains how to regenerate it.
//! The table does not affect stored index entries, so changing it needs no reindex.

use std::{borrow::Cow, hash::BuildHasher, io::Read, ops::Range, sync::LazyLock};

use super::{name::Token, scripts::Script};

/// Names a line, the groups of one name apart; made by `examples/name_variants.rs`.
const COMPRESSED: &[u8] = include_bytes!("../../../data/name-variants.gz");
const COMPANY_WORDS: &str = include_str!("../../../data/company-words.txt");

/// Stands between the readings of a Chinese character in its [`key`].
pub const READINGS_APART: char = '·';

/// Shorter variants are not looked up as two words.
const COMPOUND_LETTERS_MIN: usize = 7;

static TABLE: LazyLock<Table> = LazyLock::new(|| Table::read(COMPRESSED));

/// The groups of names.
#[derive(Default)]
struct Table {
    /// (hash of a name, the group it is in), sorted.
    names: Vec<(u64, u32)>,
    /// Where the names end whose hashes have each of the first sixteen bits: a search among all would miss the cache a dozen times.
    name_ends: Vec<u32>,
    /// For each group, its names that are long enough to be compounds.
    long_names: Vec<Box<str>>,
}

impl Table {
    fn read(compressed: &[u8]) -> Self {
        let mut text = String::new();
        flate2::read::GzDecoder::new(compressed)
            .read_to_string(&mut text)
            .expect("the table is part of the program, and a test reads it");
        let mut table = Self::default();
        let companies = COMPANY_WORDS.lines().filter(|line| !line.starts_with('#'));
        for (group, line) in text.lines().chain(companies).enumerate() {
            table.names.extend(line.split(' ').map(|name| (hash(name), group as u32)));
            let long = line.split(' ').filter(|name| name.is_ascii() && name.len() >= COMPOUND_LETTERS_MIN);
            table.long_names.push(long.collect::<Vec<_>>().join(" ").into());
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
    foldhash::quality::FixedState::default().hash_one(name)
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

/// The groups that a name (a [`key`]) is in; none for most.
pub fn groups(name: &str) -> &'static [(u64, u32)] {
    TABLE.groups(name)
}

/// The variants of which `name` may be a contraction: MARIATERESA of MAITE.
pub fn longer_forms(name: &str) -> impl Iterator<Item = &'static str> {
    let all = groups(name).iter().flat_map(|(_, group)| TABLE.long_names[*group as usize].split_ascii_whitespace());
    all.filter(move |other| other.len() >= name.len() + 2 && other.get(..2) == name.get(..2))
}

/// True if two results of [`groups`] have a group in common.
pub fn overlap(a: &[(u64, u32)], b: &[(u64, u32)]) -> bool {
    a.iter().any(|(_, group)| b.iter().any(|(_, other)| other == group))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn share_a_group(a: &str, b: &str) -> bool {
        overlap(groups(a), groups(b))
    }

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
}

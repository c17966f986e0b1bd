//! Regenerates `data/name-variants.gz`: `make name-variants RIGOUR=<folder> NICKNAMES=<folder>`. `data/NOTICE` lists
//! the sources. The output is deterministic.

use std::{
    collections::{BTreeMap, BTreeSet},
    io::Write,
};

use alert_core::search::normalise::{
    name::Token,
    phonetic::key::skeleton,
    scripts::Script,
    text,
    variants::{self, READINGS_APART},
};

/// Larger groups mix different names.
const NAMES_MAX: usize = 120;
/// Written behind a Chinese surname, they say that it is one.
const FAMILY: [char; 2] = ['姓', '氏'];

fn main() {
    let [rigour, nicknames, more, target] =
        std::env::args().skip(1).collect::<Vec<_>>().try_into().expect("the three sources and the file to write");
    let mut groups = BTreeSet::new();
    let read = |path: &str| std::fs::read_to_string(path).unwrap_or_else(|error| panic!("{path}: {error}"));
    for line in read(&rigour).lines().filter(|line| !line.starts_with('#')) {
        let Some((names, _)) = line.rsplit_once(" => ") else { continue };
        // What shares a skeleton is found without a table, and these are many.
        groups.extend(group(names.split(", ")).filter(has_two_skeletons));
    }
    for line in read(&nicknames).lines().skip(1) {
        let fields: Vec<&str> = line.split(',').collect();
        if let [name, "has_nickname", nickname] = fields.as_slice() {
            groups.extend(group([*name, *nickname].into_iter()));
        }
    }
    for line in read(&more).lines().filter(|line| !line.starts_with('#')) {
        groups.extend(group(line.split(' ')));
    }
    let groups = without_those_inside_others(with_characters(groups));
    let file = std::fs::File::create(&target).expect("the file can be written");
    // No name, no time: the same bytes each time.
    let mut compressed = flate2::GzBuilder::new().write(file, flate2::Compression::best());
    for group in &groups {
        writeln!(compressed, "{}", group.iter().cloned().collect::<Vec<_>>().join(" "))
            .expect("the file can be written");
    }
    compressed.finish().expect("the file can be written");
    eprintln!("{} groups, {} names", groups.len(), groups.iter().map(BTreeSet::len).sum::<usize>());
}

/// The names of one line, where they are worth keeping: single words in scripts that searches read, romanised, and the keys of those
/// that are not looked up so.
fn group<'a>(names: impl Iterator<Item = &'a str>) -> Option<BTreeSet<String>> {
    let (mut kept, mut keys) = (BTreeSet::new(), BTreeSet::new());
    for name in names {
        let words = text::words(name);
        let [word] = words.as_slice() else { continue };
        if !word.chars().all(char::is_alphabetic) || word.ends_with(FAMILY) {
            continue;
        }
        let token = Token::new(word);
        let key = variants::key(&token, token.is_vietnamese_syllable());
        keys.extend((!key.is_ascii() && token.base.is_ascii()).then(|| key.into_owned()));
        let is_read = match token.script {
            Script::Tamil | Script::Other => false,
            // One character is read otherwise in each language: Japan's BEN is MIAN in Mandarin, which is another name. Where
            // Mandarin is meant, the line has that in our letters too.
            Script::Han => word.chars().count() > 1,
            _ => token.base.len() >= 2,
        };
        if is_read && token.base.is_ascii() {
            kept.insert(token.base.clone());
        }
    }
    (2..=NAMES_MAX).contains(&kept.len()).then(|| &kept | &keys)
}

fn has_two_skeletons(names: &BTreeSet<String>) -> bool {
    names.iter().filter(|name| name.is_ascii()).map(|name| skeleton(name)).collect::<BTreeSet<String>>().len() >= 2
}

/// A group that names no Chinese character may be of any that is read as one of its names: CHENG, TAY and ZHENG are 郑.
fn with_characters(groups: BTreeSet<BTreeSet<String>>) -> BTreeSet<BTreeSet<String>> {
    let mut by_mandarin: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for key in groups.iter().flatten() {
        if let Some((mandarin, _)) = key.split_once(READINGS_APART) {
            by_mandarin.entry(mandarin.to_owned()).or_default().insert(key.clone());
        }
    }
    let with_keys = |mut group: BTreeSet<String>| {
        if !group.iter().any(|name| name.contains(READINGS_APART)) {
            let keys: Vec<&String> = group.iter().filter_map(|name| by_mandarin.get(name)).flatten().collect();
            group.extend(keys.into_iter().cloned());
        }
        group
    };
    groups.into_iter().map(with_keys).collect()
}

/// A group that lies within another says nothing more.
fn without_those_inside_others(groups: BTreeSet<BTreeSet<String>>) -> Vec<BTreeSet<String>> {
    let groups: Vec<BTreeSet<String>> = groups.into_iter().collect();
    let mut by_name: BTreeMap<&String, Vec<usize>> = BTreeMap::new();
    for (at, group) in groups.iter().enumerate() {
        for name in group {
            by_name.entry(name).or_default().push(at);
        }
    }
    let is_inside = |at: usize| {
        let group = &groups[at];
        let rarest = group.iter().min_by_key(|name| by_name[name].len());
        rarest.is_some_and(|name| {
            by_name[name]
                .iter()
                .any(|other| *other != at && groups[*other].len() > group.len() && group.is_subset(&groups[*other]))
        })
    };
    let kept: Vec<bool> = (0..groups.len()).map(|at| !is_inside(at)).collect();
    groups.into_iter().zip(kept).filter(|(_, kept)| *kept).map(|(group, _)| group).collect()
}

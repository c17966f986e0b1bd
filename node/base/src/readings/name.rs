//! The names within a name's text: without an attached title, and each of several.

use std::collections::HashSet;

use super::compact;
use crate::mangled;

/// Booking systems attach these to a given name. Hardly any name ends with one.
const TITLES: [&str; 12] = ["MR", "MRS", "MISS", "MSTR", "MDM", "MLLE", "MX", "PROF", "CAPT", "CHD", "INF", "INFT"];
/// Names end with these too: WILLIAMS, ALEXANDR.
const AMBIGUOUS_TITLES: [&str; 10] = ["MS", "DR", "MME", "MASTER", "REV", "SIR", "LORD", "LADY", "HERR", "FRAU"];
const LEADING_TITLES: [&str; 7] = ["MR", "MRS", "MS", "MISS", "MSTR", "DR", "PROF"];
const NAME_LETTERS_MIN: usize = 2;
/// No search compares more words of a name.
const WORDS_MAX: usize = 12;

/// True for a word that introduces another name of the same person.
pub fn is_link(word: &str) -> bool {
    let links = ["AKA", "FKA", "ALIAS", "NEE", "NÉE", "GEB", "VEL", "ÉPOUSE", "EPOUSE", "FORMERLY", "PREVIOUSLY"];
    links.contains(&&*compact(word))
}

/// A word in capitals without each title that may be attached to it. Many results are wrong, as for ADAMS.
pub fn untitled(word: &str) -> impl Iterator<Item = &str> {
    let ends = TITLES.iter().chain(&AMBIGUOUS_TITLES).filter_map(|title| word.strip_suffix(title));
    let starts = LEADING_TITLES.iter().filter_map(|title| word.strip_prefix(title));
    ends.chain(starts.filter(|rest| rest.len() > NAME_LETTERS_MIN))
        .filter(|rest| rest.len() >= NAME_LETTERS_MIN && !is_title(word))
}

/// True for a title that may be attached to a name.
pub fn is_title(word: &str) -> bool {
    TITLES.iter().chain(&AMBIGUOUS_TITLES).any(|title| title.eq_ignore_ascii_case(word))
}

/// The likely readings of a name in `parts`, other than the name as written.
pub fn names(parts: &[&str]) -> Vec<String> {
    if let Some(parts) = mangled::repaired_parts(parts) {
        let others = names(&Vec::from_iter(parts.iter().map(String::as_str)));
        return [parts.join(" ")].into_iter().chain(others).collect();
    }
    // In an undivided name, a slash stands between the surname and the given names.
    let (text, is_divided) = (parts.join(" "), parts.len() > 1);
    let segments = segments(&text, is_divided);
    let mut found = alternatives(&segments);
    for name in found.clone().into_iter().chain([segments.concat()]) {
        let bare = Vec::from_iter(name.iter().map(|word| without_title(word)));
        found.extend((bare != name).then_some(bare));
    }
    let mut seen = HashSet::new();
    found.into_iter().map(|name| name.join(" ")).filter(|name| seen.insert(name.clone())).collect()
}

fn without_title(word: &str) -> &str {
    let rest = |title: &&str| {
        let (rest, end) = word.split_at_checked(word.len().checked_sub(title.len())?)?;
        (rest.len() > NAME_LETTERS_MIN && end.eq_ignore_ascii_case(title)).then_some(rest)
    };
    TITLES.iter().find_map(rest).unwrap_or(word)
}

/// The words between links. A bracket is a segment of its own, and the segment around it goes on.
fn segments(text: &str, is_divided: bool) -> Vec<Vec<&str>> {
    let is_mark = |next: char| next.is_whitespace() || "()[]&+;|@/,".contains(next);
    let has_whole_names = text.split('/').all(|side| side.trim().contains(' '));
    let (mut segments, mut current, mut outer) = (vec![Vec::new()], 0, 0);
    for piece in text.split_inclusive(is_mark) {
        let word = piece.trim_end_matches(is_mark);
        let mark = &piece[word.len()..];
        let is_joint = is_link(word) || word.eq_ignore_ascii_case("and") || word.eq_ignore_ascii_case("or");
        if !is_joint && word.contains(char::is_alphabetic) {
            segments[current].push(word);
        }
        // The slash of "A/L" or "S/O" divides nothing.
        let is_slash = mark == "/" && word.len() != 1 && (is_divided || has_whole_names);
        if matches!(mark, ")" | "]") {
            current = outer;
        } else if is_joint || is_slash || matches!(mark, "(" | "[" | "&" | "+" | ";" | "|" | "@") {
            outer = if matches!(mark, "(" | "[") { current } else { outer };
            current = segments.len();
            segments.push(Vec::new());
        }
    }
    segments.retain(|segment| !segment.is_empty());
    segments
}

/// Another segment is a whole name, or replaces the first or the last word of the main one.
fn alternatives<'t>(segments: &[Vec<&'t str>]) -> Vec<Vec<&'t str>> {
    let count = |name: &[&str]| name.iter().filter(|word| word.len() > 1 && !is_title(word)).count();
    if segments.len() < 2 {
        return Vec::new();
    }
    let Some(main) = segments.iter().find(|segment| count(segment) > 1) else {
        let singles = segments.iter().filter(|segment| count(segment) == 1);
        return if segments.iter().all(|it| it.len() == 1) { singles.cloned().collect() } else { Vec::new() };
    };
    let (whole, main) = (main, &main[..main.len().min(WORDS_MAX)]);
    let mut found = vec![main.to_vec()];
    for other in segments.iter().filter(|other| *other != whole && count(other) > 0) {
        found.push([&main[..main.len() - 1], other].concat());
        found.push(if count(other) > 1 { other.clone() } else { [other, &main[1..]].concat() });
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_of_several_names_is_a_reading() {
        for (parts, name) in [
            (&["Edita Solvaska (née Brenkova)"][..], "Edita Brenkova"),
            (&["Edita", "Solvaska", "formerly", "Brenkova"], "Edita Solvaska"),
            (&["Edita", "Solvaska/Brenkova"], "Edita Brenkova"),
            (&["Nerys (Nell) Wilbrook"], "Nell Wilbrook"),
            (&["Pim & Maud", "Orlend"], "Pim Orlend"),
            (&["Pim Orlend / Edda Harnwick"], "Edda Harnwick"),
            (&["TZOU/MEIMRS"], "TZOU MEI"),
            (&["BjÃ¶rn", "Orlend"], "Björn Orlend"),
        ] {
            assert!(names(parts).contains(&name.to_owned()), "{parts:?}: {:?}", names(parts));
        }
        for name in ["ORLEND/MAUD", "Muthu A/L Rajan", "Orlend, Maud", "John Williams", "Amr Or", "", ")(", "é"] {
            assert_eq!(names(&[name]), [""; 0], "{name}");
        }
    }
}

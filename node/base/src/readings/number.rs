//! The numbers within a text. Punctuation divides it into clauses, and words divide a clause into stretches of groups.

use std::mem;

use super::{compact, is_plain};
use crate::{party, pb};

/// With this many letters and digits, a group may be a number by itself.
const WHOLE_MIN: usize = 6;
/// A shorter rest of a number matches by chance: B-AB 1234 is not AB 1234.
const CUT_MIN: usize = 7;
/// A longer run of letters is a word, and no series.
const SERIES_LETTERS_MAX: usize = 3;
/// The groups of one number within a longer stretch.
const GROUPS_MAX: usize = 5;

/// A number within a text.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Number {
    /// Its groups, separated by spaces.
    pub text: String,
    /// True if the rest of the text may belong to the number, as a series does. Two such readings prove nothing by
    /// being equal: AB 1234567 is not CD 1234567.
    pub is_cut: bool,
}

/// Each reading other than the whole text, once. The cut ones come last.
pub fn numbers(text: &str) -> Vec<Number> {
    if is_plain(text) || text.chars().all(char::is_alphanumeric) {
        return Vec::new();
    }
    let (clauses, mut all, mut found, mut short) = (clauses(text), Vec::new(), Vec::new(), Vec::new());
    for clause in &clauses {
        let first = all.len();
        all.extend(stretches(clause));
        for stretch in all[first..].iter().filter(|stretch| is_number(stretch)) {
            let is_mixed = stretch.iter().any(|group| group.contains(char::is_alphabetic));
            match length(stretch) + usize::from(is_mixed) {
                WHOLE_MIN.. => found.push(number(stretch, false)),
                3.. if is_mixed => found.push(number(stretch, true)),
                3.. => short.push(number(stretch, true)),
                _ => {}
            }
            found.extend(within(stretch));
        }
        // A prefix of four letters is often part of a serial number.
        found.extend(
            (is_number(clause) && clause.len() <= GROUPS_MAX && length(clause) >= WHOLE_MIN)
                .then(|| number(clause, true)),
        );
    }
    // "Series 75, No. 9104826".
    for pair in all.windows(2) {
        if length(pair[0]) <= 4
            && length(pair[1]) >= 5
            && is_number(pair[1])
            && pair[1][0].starts_with(char::is_numeric)
        {
            found.push(number(&pair.concat(), false));
            found.extend(within(&pair.concat()));
        } else if length(pair[1]) <= 2 && length(pair[0]) >= WHOLE_MIN && pair[0].concat().chars().all(char::is_numeric)
        {
            found.push(number(&[pair[1], pair[0]].concat(), true));
        }
    }
    if found.iter().all(|number| number.is_cut) {
        found.extend(short);
        found.extend(clauses.iter().flat_map(|clause| marks(clause)));
    }
    found.sort_by_key(|number| number.is_cut);
    let (whole, mut seen) = (compact(text), foldhash::HashSet::default());
    found.retain(|number| Some(compact(&number.text)).filter(|it| *it != whole).is_some_and(|it| seen.insert(it)));
    found
}

/// Each run of words that may name a ship or an aircraft, as in "Tanker Keldra Bay V.12" or "Falcon G-ABCD".
pub fn craft_names(text: &str) -> Vec<String> {
    let groups = groups(text);
    let runs = (1..GROUPS_MAX).flat_map(|count| groups.windows(count)).filter(|run| !has_digit(&run[..1]));
    let is_word = |group: &&str| length(&[group]) > SERIES_LETTERS_MAX && !has_digit(&[group]);
    runs.filter(|run| run.iter().any(is_word) || !has_digit(run) && length(run) >= 5).map(|run| run.join(" ")).collect()
}

fn number(groups: &[&str], is_cut: bool) -> Number {
    Number { text: groups.join(" "), is_cut }
}

fn groups(text: &str) -> Vec<&str> {
    text.split(|next: char| !next.is_alphanumeric()).filter(|group| !group.is_empty()).collect()
}

fn length(groups: &[&str]) -> usize {
    groups.iter().map(|group| group.chars().count()).sum()
}

fn has_digit(groups: &[&str]) -> bool {
    groups.iter().any(|group| group.contains(char::is_numeric))
}

/// A short plate has two groups.
fn stands_alone(groups: &[&str]) -> bool {
    length(groups) >= 5 || groups.len() > 1 && has_digit(groups) && groups.concat().contains(char::is_alphabetic)
}

fn is_number(groups: &[&str]) -> bool {
    has_digit(groups) && !is_date(groups)
}

fn is_date(groups: &[&str]) -> bool {
    let is_real = |date: pb::PartialDate| date.day.is_some() && date.year.is_some_and(|it| (1900..2100).contains(&it));
    groups.len() == 3 && ["/", "-"].iter().any(|mark| groups.join(mark).parse().is_ok_and(is_real))
}

/// A slash or a comma without a space may be part of a number, as in 2003/0062845E.
fn clauses(text: &str) -> Vec<Vec<&str>> {
    if text.split(' ').all(is_plain) {
        return Vec::from_iter(Some(groups(text)).filter(|clause| !clause.is_empty()));
    }
    let mut parts: Vec<_> = text.split([';', '|', '(', ')', '[', ']', ':', '&', '+', '#', '\n']).collect();
    for mark in [", ", "/ ", " /", " - "] {
        parts = parts.into_iter().flat_map(|part| part.split(mark)).collect();
    }
    let divided = |part| {
        let pieces: Vec<_> = str::split(part, ['/', ',']).map(groups).collect();
        if pieces.iter().all(|piece| stands_alone(piece)) { pieces } else { vec![groups(part)] }
    };
    parts.into_iter().flat_map(divided).filter(|clause| !clause.is_empty()).collect()
}

fn stretches<'c, 't>(clause: &'c [&'t str]) -> impl Iterator<Item = &'c [&'t str]> {
    let is_word = |at: usize| {
        if has_digit(&clause[at..=at]) {
            return false;
        }
        let (key, end) = (compact(clause[at]), clause.len().min(at + 1 + GROUPS_MAX));
        let (before, after) = (&clause[at.saturating_sub(GROUPS_MAX)..at], &clause[at + 1..end]);
        match &*key {
            "NO" | "NR" | "Nº" => length(after) >= 5,
            "AND" | "OR" => stands_alone(before) && stands_alone(after),
            // The owner code of a container.
            _ if key.len() == 4 && key.ends_with('U') => false,
            _ => length(&[&key]) > SERIES_LETTERS_MAX,
        }
    };
    let (ends, mut start) = ((0..clause.len()).filter(move |at| is_word(*at)).chain([clause.len()]), 0);
    ends.map(move |end| &clause[mem::replace(&mut start, end + 1)..end]).filter(|stretch| !stretch.is_empty())
}

/// The numbers in a stretch that has several, or one beside a series, a country, a date or a check digit.
fn within(stretch: &[&str]) -> Vec<Number> {
    let is_whole = |groups: &[&str]| length(groups) >= WHOLE_MIN && has_digit(groups);
    let is_foreign = |side: &[&str]| match side {
        [] => true,
        [code] if code.len() == 3 && !has_digit(side) => party::lookup(&compact(code)).is_some(),
        _ => is_date(side),
    };
    let mut found = Vec::new();
    let wholes = |groups: &[&str]| groups.chunks(1).filter(|group| is_whole(group)).count();
    let (total, is_several, last_whole) = (length(stretch), wholes(stretch) > 1, stretch.chunks(1).rposition(is_whole));
    // A short plate beside a make or a country. Its own groups are not all letters or all digits, as in B-AB 1234.
    let is_mixed = |group: &&str| has_digit(&[group]) && group.contains(char::is_alphabetic);
    if let [first, second, third] = stretch
        && total <= 9
    {
        found.extend((is_mixed(second) && !has_digit(&[first])).then(|| number(&stretch[1..], true)));
        found.extend((is_mixed(first) && !has_digit(&[third])).then(|| number(&stretch[..2], true)));
    }
    for (start, count) in (0..stretch.len()).flat_map(|start| (1..=GROUPS_MAX).map(move |count| (start, count))) {
        let Some(run) = stretch.get(start..start + count).filter(|run| is_whole(run) && !is_date(run)) else {
            continue;
        };
        let (before, after) = (&stretch[..start], &stretch[start + count..]);

        let is_mixed = run.iter().any(|group| group.contains(char::is_alphabetic));
        let is_apart = (is_foreign(before) || is_whole(&before[start - 1..]))
            && (is_foreign(after) || last_whole >= Some(start + count) && is_whole(&run[count - 1..]));
        let is_long = length(run) >= CUT_MIN || count == 1 && (is_mixed || is_several);
        // Some groups of a long row of digits are no number.
        let is_half = length(run) > 8 && 2 * length(run) == total && (before.is_empty() || after.is_empty());
        let goes_on = before.last().into_iter().chain(after.first()).any(|group| has_digit(&[group]));
        let is_fragment = count > 1 && !is_mixed && goes_on && !is_half;
        if is_long && wholes(run) <= 1 && (is_apart || !is_fragment) {
            found.push(number(run, !is_apart));
        }
    }
    found
}

/// A name or a mark without digits, as in "G-ABCD (Cessna)" or "M/V Keldra Bay".
fn marks(clause: &[&str]) -> Vec<Number> {
    let starts = (0..clause.len().min(3)).filter(|start| length(&clause[..*start]) <= 2 && !has_digit(clause));
    starts.map(|start| &clause[start..]).filter(|rest| length(rest) >= 5).map(|rest| number(rest, true)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_told_from_the_text_beside_them() {
        for (text, expected) in [
            ("QK7730415 (FRA)", "QK7730415"),
            ("passport no. QK7730415", "QK7730415"),
            ("fra-QK7730415", "QK7730415"),
            ("QK7730415 01/02/2030", "QK7730415"),
            ("TR5520871 (old: CHXK7TWPM)", "TR5520871|CHXK7TWPM"),
            ("QX11 AAB/QX22 BBC", "QX11 AAB|QX22 BBC"),
            ("QX11 AAB and QX22 BBC", "QX11 AAB|QX22 BBC"),
            ("FX 481207 FX 604417", "FX 481207|FX 604417"),
            ("75 No. 9104826", "9104826|75 9104826"),
            ("AB 1234567", ""),
            ("2003/0062845E", ""),
            ("CSQU 305438 3", ""),
        ] {
            let whole = Vec::from_iter(numbers(text).into_iter().filter(|it| !it.is_cut).map(|it| it.text));
            assert_eq!(whole.join("|"), expected, "{text}");
        }
    }

    #[test]
    fn one_number_in_groups_has_no_other_reading() {
        for text in ["QZ19 XVK", "B-AB 1234", "B-NO 1234", "1234 5678 9012 3456", "533,190,426", "G-ABCD", "", " / "] {
            assert_eq!(numbers(text), [], "{text}");
        }
    }
}

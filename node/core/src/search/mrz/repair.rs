//! Repairs the MRZ of a query. Stored MRZs are never repaired, because index keys depend on them.

use super::{
    Format, Mrz, NoZone, clean,
    fields::{self, layout},
    lines, parse,
};
use crate::search::normalise::date::Date;

/// Characters of a whole zone: 2 lines of 36, 2 of 44, 3 of 30.
const ZONES_CHARS: [usize; 3] = [72, 88, 90];
/// Longest single line that is read, in characters; the longest real one has 44.
const LINE_CHARS_MAX: usize = 48;
/// Digits that tell the line of number and dates from the line of names: half of those that two dates and their checks have.
const LINE_DIGITS_MIN: usize = 7;

/// Rebuilds an MRZ that was typed with spaces for fillers, with trailing fillers cut, or on one line. The date of birth
/// shows where its line starts, and the reading with the best [`Mrz::rank`] wins.
pub fn respaced(text: &str, reference_year: u32) -> Option<String> {
    // A space is a filler or a separator.
    let readings = |part: &str| {
        let as_fillers = clean(&part.trim().replace(char::is_whitespace, "<"));
        [as_fillers, clean(part)].map(|line| line.trim_end_matches('<').to_owned())
    };
    // The last line of a card has only letters, unless one was misread.
    let last_break = text.trim_end().rfind('\n').filter(|_| text.trim().lines().count() == 3);
    let last_line = last_break.or(text.rfind(|character: char| character.is_ascii_digit()).map(|at| at + 1))?;
    let mut attempts = Vec::new();
    for format in [Format::Td3, Format::Td2, Format::French, Format::Td1] {
        let layout = layout(format);
        let end = if format == Format::Td1 { last_line } else { text.len() };
        for (at, _) in
            text[..end].char_indices().filter(|(_, first)| first.is_alphanumeric()).take(layout.line_chars + 1)
        {
            for second in readings(&text[at..end]).into_iter().filter(|line| has_date(line, layout.birth)) {
                for first in readings(&text[..at]).into_iter().filter(|line| line.len() <= layout.line_chars) {
                    let [third, _] = readings(&text[end..]);
                    let lines =
                        [first, second.clone(), third].into_iter().take(if format == Format::Td1 { 3 } else { 2 });
                    let padded: Vec<String> = lines.map(|line| format!("{line:<<0$.0$}", layout.line_chars)).collect();
                    attempts.push(padded.join("\n"));
                }
            }
        }
    }
    let read = attempts.into_iter().filter_map(|text| Some((parse(&text, reference_year).ok()?, text)));
    read.min_by_key(|(zone, _)| zone.rank()).map(|(_, text)| text)
}

/// Reads the zone of a query: as [`parse`] does; with its lines divided anew where they
/// have no format, or where none of their characters is missing and less damage is left; the last line first, where that
/// leaves none; one line of two where the other is missing; or with the date of birth where a character too few or too many
/// has moved it.
pub fn parse_query(text: &str, reference_year: u32) -> Result<Mrz, NoZone> {
    let damage = |zone: &Mrz| (zone.failed_checks.len(), zone.notes.len());
    let parse = |text: &str| parse(text, reference_year);
    let given = parse(text);
    if given.as_ref().is_ok_and(|zone| damage(zone) == (0, 0)) {
        return given;
    }
    let lines: Vec<&str> = text.lines().filter(|line| !line.trim().is_empty()).collect();
    if lines.len() > 1
        && let Ok(mut zone) = parse(&lines.into_iter().rev().collect::<Vec<_>>().join("\n"))
        && damage(&zone) == (0, 0)
    {
        zone.notes.push("the MRZ lines were in reverse order".into());
        return Ok(zone);
    }
    let in_place = |text: &str, zone: Mrz| with_date_in_place(text, reference_year, zone);
    let joined = clean(text);
    if given.is_ok() && !ZONES_CHARS.contains(&joined.len()) {
        return given.map(|zone| in_place(text, zone));
    }
    let (again, note) = if joined.len() <= LINE_CHARS_MAX {
        let missing = "<".repeat(joined.len());
        let has_dates = joined.chars().filter(char::is_ascii_digit).count() >= LINE_DIGITS_MIN;
        let lines = if has_dates { [missing, joined] } else { [joined, missing] };
        (lines.join("\n"), "one of two lines is missing")
    } else {
        (joined, "the MRZ line breaks were corrected")
    };
    match parse(&again) {
        Ok(zone) if given.as_ref().ok().is_none_or(|given| damage(&zone) < damage(given)) => {
            let mut zone = in_place(&again, zone);
            zone.notes.push(note.into());
            Ok(zone)
        }
        _ => given.map(|zone| in_place(text, zone)),
    }
}

/// Mends `zone`, read from `text`, where its line with the date of birth lacks characters or has too many, so that others
/// stand in the date's place: they are put back, or taken out, at each place before it, and the least damage counts. Where
/// that brings no date whose check digit agrees, the zone has none: a false one would hide the holder.
fn with_date_in_place(text: &str, reference_year: u32, mut zone: Mrz) -> Mrz {
    let layout = layout(zone.format);
    let ((at, from, to), length) = (layout.birth, layout.line_chars);
    let Ok(lines) = lines(text) else { return zone };
    let line = &lines[at];
    let failed = |zone: &Mrz| zone.failed_checks.contains(&"birth_date");
    // Other characters satisfy the check digit one time in ten. The date's own last digit then stands behind it.
    let is_in_place = has_date(line, layout.birth) || !failed(&zone) && !is_digit(line, to + 1);
    if line.len() == length || is_in_place {
        return zone;
    }
    let (missing, surplus) = (length.saturating_sub(line.len()), line.len().saturating_sub(length));
    let read = |place: usize| {
        let mut lines = lines.clone();
        lines[at].replace_range(place..place + surplus, &"<".repeat(missing));
        if !has_date(&lines[at], layout.birth) {
            return None;
        }
        parse(&lines.join("\n"), reference_year).ok().filter(|zone| !failed(zone))
    };
    let places = 0..from.min(line.len());
    if let Some(mut read) = places.filter_map(read).min_by_key(|zone| zone.failed_checks.len()) {
        read.notes.push(format!("line {} has missing or extra characters before the date of birth", at + 1));
        // Of the places that were tried, one satisfies the number's check digit by chance.
        if zone.failed_checks.contains(&"document_number") && !read.failed_checks.contains(&"document_number") {
            read.failed_checks.push("document_number");
        }
        return Mrz { has_look_alike: false, ..read };
    }
    zone.notes.push(format!("line {} has missing or extra characters: its date of birth is ignored", at + 1));
    Mrz { birth_date: Date::UNKNOWN, other_birth_date: Date::UNKNOWN, ..zone }
}

/// Seven digits stand in the date's place, itself and its check digit, and none beside them.
fn has_date(line: &str, (_, from, to): fields::Field) -> bool {
    let is_digit = |at: usize| is_digit(line, at);
    (from..=to).all(is_digit) && !is_digit(to + 1) && !from.checked_sub(1).is_some_and(is_digit)
}

fn is_digit(line: &str, at: usize) -> bool {
    line.as_bytes().get(at).is_some_and(u8::is_ascii_digit)
}

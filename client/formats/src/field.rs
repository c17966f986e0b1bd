//! Reads the kinds of field that watch lists and passenger lists share: texts, countries, genders and dates.

use alert_base::{mangled, party, text::is_forbidden};
use alert_proto::v1 as pb;

/// Direction marks and zero-width characters. The joiners stay, because Persian and Indic scripts need them.
fn is_invisible(character: char) -> bool {
    matches!(character, '\u{ad}' | '\u{61c}' | '\u{200b}' | '\u{200e}' | '\u{200f}' | '\u{2060}' | '\u{feff}')
}

/// The text on one line, with single spaces, and without characters that are invisible or that the store rejects.
pub fn line(text: &str) -> String {
    let is_kept = |next: &char| next.is_whitespace() || !(is_invisible(*next) || is_forbidden(*next, false));
    text.chars().filter(is_kept).collect::<String>().split_whitespace().collect::<Vec<_>>().join(" ")
}

/// [`line`] for a name. The node repairs double encoding, and also searches the name as written. It cannot if the
/// damage has control characters or no-break spaces, which no line has. Only such a name is repaired here.
pub(crate) fn name(text: &str) -> String {
    let (written, meant) = (line(text), mangled::repaired(text).map(|it| line(&it)));
    meant.filter(|meant| mangled::repaired(&written).as_ref() != Some(meant)).unwrap_or(written)
}

/// [`line`] for each line of a free text.
pub(crate) fn lines(text: &str) -> String {
    text.split(['\r', '\n']).map(line).filter(|line| !line.is_empty()).collect::<Vec<_>>().join("\n")
}

/// The start of a trimmed text, at most `bytes_max` long. It ends with a whole word if it can.
pub fn shortened(text: &str, bytes_max: usize) -> &str {
    if text.len() <= bytes_max {
        return text;
    }
    let end = (0..=bytes_max).rfind(|end| text.is_char_boundary(*end)).unwrap_or_default();
    text[..end].rsplit_once(' ').map_or(&text[..end], |(words, _)| words).trim_end()
}

/// True for the ways to write "no value". In capitals, "NA" is Namibia.
pub(crate) fn is_placeholder(text: &str) -> bool {
    let words = ["", "-", "--", "?", "n/a", "none", "null", "unknown", "not known"];
    text == "na" || words.iter().any(|word| word.eq_ignore_ascii_case(text))
}

/// The canonical code of a country that is given by its code or name.
pub(crate) fn country(text: &str) -> Option<&'static str> {
    let lower = text.to_lowercase();
    let lower = lower.strip_prefix("former ").unwrap_or(&lower);
    // FollowTheMoney uses the four-letter codes of ISO 3166-3, and subdivisions such as "ge-ab".
    let name = match lower {
        "suhh" => "SU",
        "yucs" => "YU",
        "ddde" => "DD",
        "zrcd" => "CD",
        _ => lower.split_once('-').filter(|(code, _)| code.len() == 2).map_or(lower, |(code, _)| code),
    };
    party::resolve(name).map(|entry| entry.code)
}

/// A value of the code list "gender".
pub(crate) fn gender(text: &str) -> Option<&'static str> {
    match text.trim().to_lowercase().as_str() {
        "m" | "male" => Some("male"),
        "f" | "female" => Some("female"),
        "x" | "other" | "unspecified" => Some("other"),
        _ => None,
    }
}

/// A value of the code list "document-type", from its name in English, French or Spanish.
pub(crate) fn document_kind(text: &str) -> Option<&'static str> {
    let text = text.to_lowercase();
    let kinds = [
        ("passport", "passport"),
        ("passeport", "passport"),
        ("pasaporte", "passport"),
        ("visa", "visa"),
        ("residen", "residence-permit"),
        ("driv", "driving-licence"),
        ("identi", "identity-card"),
        ("id card", "identity-card"),
        ("national id", "identity-card"),
        ("other", "other"),
    ];
    kinds.into_iter().find_map(|(word, kind)| text.contains(word).then_some(kind))
}

/// A date in any common form. An ISO date may be followed by a time or an offset.
pub(crate) fn date(text: &str) -> Option<pb::PartialDate> {
    let text = text.trim().trim_start_matches('\'');
    let iso = text.get(..10).filter(|start| start.split('-').map(str::len).eq([4, 2, 2]));
    iso.unwrap_or(text).parse().ok()
}

/// An ISO time, in UTC unless it has an offset, or else the start of the day that [`date`] reads.
pub(crate) fn time(text: &str) -> Option<prost_types::Timestamp> {
    let day = date(text)?.start_of_day()?;
    Some(text.trim().parse().unwrap_or(day))
}

//! Groups lines into machine-readable zones. The store parses and repairs each zone. Lines are grouped by their
//! content, so a missing line affects one traveller only.

use super::{Manifest, Traveller};
use crate::{Error, field};

/// The lines of a TD1 card have 30 characters, and all others 36 or 44.
const CARD_LINE_MAX: usize = 33;
/// A longer line holds a whole zone.
const LINE_MAX: usize = 60;
const ZONE_CHARACTERS_MAX: usize = 90;
/// The characters that a scanner may add to a line.
const SCAN_ERRORS_MAX: usize = 2;

pub(super) fn is_zones(text: &str) -> bool {
    let is_zone = |line: &str| line.contains("<<") && line.chars().all(|it| it.is_alphanumeric() || "< ".contains(it));
    let is_table = |line: &str| line.trim().eq_ignore_ascii_case("mrz");
    let lines = || text.split(['\r', '\n']).map(str::trim).filter(|line| !line.is_empty()).take(10);
    lines().any(is_zone)
        && !lines().any(|line| is_table(line) || line.contains([',', ';', '\t']) && line.to_lowercase().contains("mrz"))
}

fn digits(text: &str) -> usize {
    text.bytes().filter(u8::is_ascii_digit).count()
}

/// The second line of a passport or visa, with the number and two dates.
fn is_data_line(line: &str) -> bool {
    (CARD_LINE_MAX + 1..=LINE_MAX).contains(&line.len()) && digits(line) >= 10
}

/// The second line of a card, which starts with the date of birth.
fn is_card_data_line(line: &str) -> bool {
    line.len() <= CARD_LINE_MAX && line.get(..7).is_some_and(|start| digits(start) >= 5 || start.starts_with("<<"))
}

pub(super) fn read(text: &str, manifest: &mut Manifest) -> Result<(), Error> {
    let text = text.replace("\r\n", "\n");
    let lines = (1..).zip(text.split(['\r', '\n'])).map(|(number, line)| (number, field::line(line).to_uppercase()));
    let mut lines = lines.filter(|(_, line)| !line.is_empty());
    let mut window: Vec<(u64, String)> = Vec::new();
    loop {
        window.extend(lines.by_ref().take(3 - window.len()));
        let texts: Vec<&str> = window.iter().map(|(_, line)| line.as_str()).collect();
        let (count, name) = match texts[..] {
            [] => return Ok(()),
            [whole, ..] if whole.len() == 90 && !whole.contains(' ') => (1, whole.get(60..)),
            [whole, ..] if whole.len() > LINE_MAX => (1, whole.get(5..44)),
            [first, second, ..] if !is_data_line(first) && is_data_line(second) => (2, first.get(5..)),
            [first, second, third]
                if first.len() <= CARD_LINE_MAX && is_card_data_line(second) && digits(third) < 3 =>
            {
                (3, Some(third))
            }
            _ => (1, None),
        };
        let mut traveller = Traveller { line: window[0].0, mrz: texts[..count].join("\n"), ..Traveller::default() };
        match name.map(|name| name.split_once("<<").unwrap_or((name, ""))) {
            Some((surname, given)) => traveller.named(&surname.replace('<', " "), given.split('<')),
            None => traveller.problem("the line is not part of a complete MRZ".to_owned()),
        }
        let length_max = [ZONE_CHARACTERS_MAX, 44, 30][count - 1] + SCAN_ERRORS_MAX;
        if texts[..count].iter().any(|line| line.trim_end_matches('<').matches(|it| it != ' ').count() > length_max) {
            traveller.problem("a line has text beside the MRZ".to_owned());
        }
        manifest.add(traveller)?;
        window.drain(..count);
    }
}

//! Parses dates as British users type them. A form with two readings is refused, never guessed.

use std::{error::Error, fmt, ops::RangeInclusive, str::FromStr};

use crate::v1::PartialDate;

const MONTHS: [&str; 12] = [
    "january",
    "february",
    "march",
    "april",
    "may",
    "june",
    "july",
    "august",
    "september",
    "october",
    "november",
    "december",
];
const WEEKDAYS: [&str; 7] = ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"];
/// Years of a date of eight digits. None starts with a month's number, so 19871123 and 23111987 each have one reading.
const COMPACT_YEARS: RangeInclusive<u32> = 1800..=2199;
/// No date is longer, in bytes.
const TEXT_BYTES_MAX: usize = 64;

/// The text is not a [`PartialDate`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InvalidDate {
    text: String,
    cause: Cause,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Cause {
    Form,
    ShortYear,
    MonthFirst,
    OutOfRange,
    DayCount,
    TimeOfDay,
}

impl InvalidDate {
    /// True if the text is a date only with the month before the day, such as 11/23/1987.
    pub fn is_month_first(&self) -> bool {
        self.cause == Cause::MonthFirst
    }

    /// How to correct the date. It does not quote the text.
    pub(crate) fn advice(&self) -> &'static str {
        match self.cause {
            Cause::Form => "use 17/05/1990, 17 May 1990, 1990-05-17, May 1990 or 1990, with '?' for unknown parts",
            Cause::ShortYear => "the year needs four digits, as in 17/05/1990",
            Cause::MonthFirst => "the month seems to come first; use day/month/year, as in 17/05/1990",
            Cause::OutOfRange => "no such day, month or year; use '?' for an unknown part, as in ??/05/1990",
            Cause::DayCount => "this looks like a spreadsheet's day count; format the cell as a date",
            Cause::TimeOfDay => "give the date without a time of day",
        }
    }
}

impl fmt::Display for InvalidDate {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "invalid date '{}': {}", self.text, self.advice())
    }
}

impl Error for InvalidDate {}

/// Reads day-first dates ("23/11/1987", "23.11.1987", "23rd November 1987", "23NOV1987"), year-first dates
/// ("1987-11-23", "19871123"), months ("Nov 1987", "1987-11") and years. "?" stands for an unknown part: "1987-??-23".
impl FromStr for PartialDate {
    type Err = InvalidDate;

    fn from_str(text: &str) -> Result<Self, InvalidDate> {
        parse(text).map_err(|cause| InvalidDate { text: text.chars().take(TEXT_BYTES_MAX).collect(), cause })
    }
}

/// A day, month or year.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Part {
    Number { value: u32, digits: usize },
    MonthName(u32),
    Unknown { marks: usize },
}

impl Part {
    fn value(self) -> Option<u32> {
        match self {
            Self::Number { value, .. } | Self::MonthName(value) => Some(value),
            Self::Unknown { .. } => None,
        }
    }

    fn is_year(self) -> bool {
        matches!(self, Self::Number { digits: 4, .. } | Self::Unknown { marks: 4 })
    }
}

fn parse(text: &str) -> Result<PartialDate, Cause> {
    use Part::{MonthName, Number, Unknown};
    if text.len() > TEXT_BYTES_MAX {
        return Err(Cause::Form);
    }
    let text = text.trim().to_lowercase();
    let text = without_midnight(&text)?;
    let none = Unknown { marks: 0 };
    // In the ISO form, any number of marks stands for the year: ??-05-17.
    let is_iso = text.chars().all(|character| matches!(character, '0'..='9' | '?' | '-'));
    let (year, month, day) = match parts(text)?[..] {
        [Number { value, digits: 8 }] => return compact(value),
        [Number { digits: 6 | 2, .. }] => return Err(Cause::ShortYear),
        [Number { digits: 5, .. }] => return Err(Cause::DayCount),
        [year] if year.is_year() => (year, none, none),
        [month, year @ Number { digits: 4, .. }] => (year, month, none),
        [year, month] if year.is_year() => (year, month, none),
        [month @ MonthName(_), day, year] if year.is_year() => (year, month, day),
        [day, month, year @ Number { digits: 4, .. }] => (year, month, day),
        [year, month, day] if year.is_year() => (year, month, day),
        [day, month, year] if year.is_year() => (year, month, day),
        [year @ Unknown { .. }, month] if is_iso => (year, month, none),
        [year @ Unknown { .. }, month, day] if is_iso => (year, month, day),
        [_, _] | [_, _, _] => return Err(Cause::ShortYear),
        _ => return Err(Cause::Form),
    };
    if matches!(day, MonthName(_)) {
        return Err(Cause::Form);
    }
    let date = PartialDate { year: year.value(), month: month.value(), day: day.value() };
    let is_swapped = date.day.is_some() && is_possible(&PartialDate { month: date.day, day: date.month, ..date });
    match date {
        PartialDate { year: None, month: None, day: None } => Err(Cause::Form),
        _ if is_possible(&date) => Ok(date),
        _ if is_swapped && parts(text)?.last() == Some(&year) => Err(Cause::MonthFirst),
        _ => Err(Cause::OutOfRange),
    }
}

/// Checks each part alone. The node checks that the month has the day.
fn is_possible(date: &PartialDate) -> bool {
    date.year.is_none_or(|year| (1000..=9999).contains(&year))
        && date.month.is_none_or(|month| (1..=12).contains(&month))
        && date.day.is_none_or(|day| (1..=31).contains(&day))
}

/// Reads 19871123 or 23111987.
fn compact(digits: u32) -> Result<PartialDate, Cause> {
    let is_date = |date: &PartialDate| is_possible(date) && date.year.is_some_and(|year| COMPACT_YEARS.contains(&year));
    let (first, second, year) = (digits / 1_000_000, digits / 10_000 % 100, digits % 10_000);
    let year_first = PartialDate::ymd(digits / 10_000, digits / 100 % 100, digits % 100);
    match [year_first, PartialDate::ymd(year, second, first)].into_iter().find(is_date) {
        Some(date) => Ok(date),
        None if is_date(&PartialDate::ymd(year, first, second)) => Err(Cause::MonthFirst),
        None => Err(Cause::OutOfRange),
    }
}

/// Removes the "00:00:00" that databases and spreadsheets append to a date. Any other time is refused, because it may
/// be midnight of the next day in another time zone.
fn without_midnight(text: &str) -> Result<&str, Cause> {
    let Some(colon) = text.find(':') else { return Ok(text) };
    let (date, time) = text.split_at(text[..colon].rfind([' ', 't']).ok_or(Cause::Form)?);
    let is_midnight = time[1..].chars().all(|character| matches!(character, '0' | ':' | '.' | '+' | 'z'));
    if is_midnight { Ok(date) } else { Err(Cause::TimeOfDay) }
}

/// Splits lower-case text into its parts. Drops separators, weekdays, "of" and the "rd" of "23rd".
fn parts(mut text: &str) -> Result<Vec<Part>, Cause> {
    let mut parts = Vec::new();
    while let Some(first) = text.chars().next() {
        let is_alike = |next: char| match first {
            '0'..='9' => next.is_ascii_digit(),
            'a'..='z' => next.is_ascii_lowercase(),
            _ => next == first,
        };
        let (run, rest) = text.split_at(text.find(|next| !is_alike(next)).unwrap_or(text.len()));
        text = rest;
        let find_in = |names: &[&str]| names.iter().position(|name| run.len() >= 3 && name.starts_with(run));
        match first {
            '0'..='9' => parts.push(Part::Number { value: run.parse().map_err(|_| Cause::Form)?, digits: run.len() }),
            '?' => parts.push(Part::Unknown { marks: run.len() }),
            // A leading or trailing dash would be an open range: "1987-".
            '-' | '\u{2010}'..='\u{2015}' if parts.is_empty() || rest.is_empty() => return Err(Cause::Form),
            '/' | '.' | ',' | '-' | '\u{2010}'..='\u{2015}' => {}
            _ if first.is_whitespace() || find_in(&WEEKDAYS).is_some() => {}
            _ if matches!(run, "st" | "nd" | "rd" | "th" | "of") && !parts.is_empty() => {}
            _ => parts.push(Part::MonthName(find_in(&MONTHS).ok_or(Cause::Form)? as u32 + 1)),
        }
    }
    Ok(parts)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn british_and_iso_forms_give_the_same_date() {
        let forms = "23/11/1987|23.11.1987|23-11-1987|23 11 1987|23 Nov 1987|23rd November 1987|23NOV1987|23-Nov-1987|\
                     Monday, 23rd of November 1987|November 23, 1987|19871123|23111987|1987-11-23|1987/11/23|\
                     1987 Nov 23| 23\u{a0}nov.\u{a0}1987 |23\u{2013}11\u{2013}1987|23/11/1987 00:00|\
                     1987-11-23T00:00:00Z";
        for form in forms.split('|') {
            assert_eq!(form.parse(), Ok(PartialDate::ymd(1987, 11, 23)), "{form}");
        }
    }

    #[test]
    fn every_day_is_read_day_first_and_has_one_compact_reading() {
        for year in [1901, 1912, 1987, 2001, 2010, 2012, 2020] {
            for (month, day) in (1..=12).flat_map(|month| (1..=31).map(move |day| (month, day))) {
                let name = &MONTHS[month as usize - 1][..3];
                for form in [
                    format!("{day}/{month}/{year}"),
                    format!("{day:02}{name}{year}"),
                    format!("{year}{month:02}{day:02}"),
                    format!("{day:02}{month:02}{year}"),
                ] {
                    assert_eq!(form.parse(), Ok(PartialDate::ymd(year, month, day)), "{form}");
                }
            }
        }
    }

    #[test]
    fn dates_may_lack_any_part_but_not_all() {
        for (forms, year, month, day) in [
            ("1990|1990-??-??|??/??/1990", Some(1990), None, None),
            ("1990-09|Sept 1990|09/1990|??/09/1990", Some(1990), Some(9), None),
            ("1990-??-17|17/??/1990", Some(1990), None, Some(17)),
            ("????-05-17|?-05-17|17/05/????|17 May ????", None, Some(5), Some(17)),
        ] {
            for form in forms.split('|') {
                assert_eq!(form.parse(), Ok(PartialDate { year, month, day }), "{form}");
            }
        }
    }

    #[test]
    fn a_refusal_names_its_cause() {
        for (forms, cause) in [
            ("23/11/87|90-05-17|23 Nov 87|Nov 87|871123|23NOV87|23 Nov|??/05/17", Cause::ShortYear),
            ("11/23/1987|11-23-1987|11231987", Cause::MonthFirst),
            ("1990-13-01|1990-00-01|32/01/1990|13/13/1990|19871323|1987-1988|0000", Cause::OutOfRange),
            ("32104", Cause::DayCount),
            ("1987-11-22T23:00:00Z|23/11/1987 14:30", Cause::TimeOfDay),
            ("|????-??-??|1990-05-17-1|tomorrow|23 Ju 1987|May June 1987|1987-|-1987|c. 1987|:", Cause::Form),
        ] {
            for form in forms.split('|') {
                assert_eq!(parse(form), Err(cause), "{form}");
            }
        }
        let error = "23/11/87".parse::<PartialDate>().unwrap_err();
        assert_eq!(error.to_string(), "invalid date '23/11/87': the year needs four digits, as in 17/05/1990");
    }
}

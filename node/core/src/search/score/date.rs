//! Compares dates of birth.

use crate::{
    pb,
    search::{
        explain,
        normalise::date::{BirthDate, Date},
    },
};

/// How two dates agree, best first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum DateMatch {
    /// All that is stated agrees, and it is a whole date.
    Exact,
    /// Day and month changed places.
    Swapped,
    /// All that the query states agrees, and it states no more than the year, or year and month.
    AsAsked,
    /// The record has a year, a month or a range of years, and the query's date is inside it.
    Within,
    /// One digit of eight differs, two neighbours changed places, or it is the next day.
    Digit,
    /// The year agrees. One side has an assigned date, or one mistake explains the different month or day.
    Year,
    /// The year before or after.
    YearNear,
    /// One side states no year.
    Unknown,
    /// They contradict.
    Conflict,
    /// The query states no date.
    NotAsked,
}

impl DateMatch {
    /// The word for it in explanations.
    pub fn how(self) -> &'static str {
        match self {
            Self::Exact => explain::DATE_EXACT,
            Self::Swapped => explain::DATE_SWAPPED,
            Self::Digit => explain::DATE_DIGIT,
            Self::Year | Self::Within | Self::AsAsked => explain::DATE_YEAR,
            Self::YearNear => explain::DATE_YEAR_NEAR,
            Self::Unknown => explain::DATE_UNKNOWN,
            Self::Conflict => explain::DATE_CONFLICT,
            Self::NotAsked => explain::DATE_NOT_ASKED,
        }
    }

    /// The record has all that the query states of the date, which is not a whole one. Whoever has every name besides is shown, however
    /// little that is: a surname, or a surname and a year.
    pub fn is_all_asked(self) -> bool {
        matches!(self, Self::AsAsked | Self::NotAsked)
    }

    /// True if the dates do not differ in any part.
    pub fn is_consistent(self) -> bool {
        matches!(self, Self::Exact | Self::AsAsked | Self::Within | Self::Unknown | Self::NotAsked)
    }

    /// True if the date is only weak evidence.
    pub fn is_partial(self) -> bool {
        matches!(self, Self::Digit | Self::Within | Self::Year | Self::YearNear | Self::Unknown)
    }

    /// What it takes off the date's share of the score; never positive.
    pub fn points(self, profile: &pb::SearchProfile) -> i32 {
        let points = match self {
            Self::Exact | Self::NotAsked => 0,
            Self::Swapped => profile.date_swapped_points,
            Self::Digit => profile.date_digit_points,
            Self::Within => profile.date_year_points.max(profile.date_unknown_points),
            Self::Year => profile.date_year_points,
            Self::AsAsked => profile.date_year_points / 2,
            Self::YearNear => profile.date_year_near_points,
            Self::Unknown => profile.date_unknown_points,
            Self::Conflict => profile.date_conflict_points,
        };
        points.min(0)
    }
}

/// Programs store the zero of Unix time when they have no date, so it contradicts no other.
pub const UNIX_ZERO: Date = Date { year: 1970, month: 1, day: 1 };

/// Compares a query's date with one date of a record.
pub fn compare(query: Date, birth: BirthDate) -> DateMatch {
    match as_stored(query, birth) {
        DateMatch::Conflict if birth.date == UNIX_ZERO => DateMatch::Unknown,
        agreement => agreement,
    }
}

fn as_stored(query: Date, birth: BirthDate) -> DateMatch {
    if !query.is_known() {
        return DateMatch::NotAsked;
    }
    let date = birth.date;
    if query.year == 0 || date.year == 0 {
        return without_year(query, date);
    }
    if birth.is_span() {
        let (from, to) = (date.year, birth.year_to);
        return match query.year {
            year if (from..=to).contains(&year) => DateMatch::Within,
            year if year + 1 == from || year == to + 1 => DateMatch::YearNear,
            _ => DateMatch::Conflict,
        };
    }
    if query.is_full() && date.is_full() {
        return whole(query, date);
    }
    if stated_parts_conflict(query, date) {
        let is_near = query.year == date.year && is_one_mistake(query, date);
        return if is_near { DateMatch::Year } else { DateMatch::Conflict };
    }
    let as_asked = query.month == 0 || query.day == 0 && query.month == date.month;
    match query.year.abs_diff(date.year) {
        0 if as_asked => DateMatch::AsAsked,
        0 if (query.is_assigned() || date.is_assigned()) && date.month != 0 && date.month != query.month => {
            DateMatch::Year
        }
        0 => DateMatch::Within,
        1 => DateMatch::YearNear,
        _ => DateMatch::Conflict,
    }
}

/// The best agreement of the query's date, or of `other` where that is known, with any of a record's dates; unknown when it
/// has none.
pub fn best(query: Date, other: Date, dates: impl IntoIterator<Item = BirthDate>) -> DateMatch {
    if !query.is_known() {
        return DateMatch::NotAsked;
    }
    // An unknown date is not asked for, which comes last.
    dates.into_iter().map(|birth| compare(query, birth).min(compare(other, birth))).min().unwrap_or(DateMatch::Unknown)
}

/// The best agreement with those of a record's dates that allow the query's date to be true. A record's assigned date
/// allows its whole year.
pub fn best_consistent(query: Date, dates: &[BirthDate]) -> Option<DateMatch> {
    let agreement = |birth: &BirthDate| {
        let is_placeholder = birth.date.is_assigned() && birth.date.year == query.year;
        Some(compare(query, *birth)).filter(|date| date.is_consistent()).or(is_placeholder.then_some(DateMatch::Year))
    };
    dates.iter().filter_map(agreement).min()
}

fn whole(query: Date, date: Date) -> DateMatch {
    let (a, b) = (query.digits(), date.digits());
    let differing = a.iter().zip(b).filter(|(a, b)| **a != *b).count();
    let weak = query.is_assigned() || date.is_assigned();
    // 1968 typed as 1986, 21 as 12.
    let is_turned =
        differing == 2 && (0..a.len() - 1).any(|at| a[at] != b[at] && a[at] == b[at + 1] && a[at + 1] == b[at]);
    match (differing, query.year.abs_diff(date.year)) {
        (0, _) => DateMatch::Exact,
        _ if query.swapped() == Some(date) => DateMatch::Swapped,
        (1, _) => DateMatch::Digit,
        _ if is_turned || is_next(query, date) || is_next(date, query) => DateMatch::Digit,
        (_, 0) if weak => DateMatch::Year,
        (_, 1) if weak || (query.day == date.day && query.month == date.month) => DateMatch::YearNear,
        _ => DateMatch::Conflict,
    }
}

/// The second is the day after the first. A date that came out of another calendar is often a day off.
fn is_next(day: Date, next: Date) -> bool {
    let is_within_month = day.month == next.month && day.day + 1 == next.day;
    day.year == next.year && (is_within_month || day.month + 1 == next.month && day.day >= 28 && next.day == 1)
}

fn without_year(query: Date, date: Date) -> DateMatch {
    if stated_parts_conflict(query, date) { DateMatch::Conflict } else { DateMatch::Unknown }
}

fn stated_parts_conflict(a: Date, b: Date) -> bool {
    // An assigned date stands for "not known" on either side.
    let weak = a.is_assigned() || b.is_assigned();
    let conflict = |a: u8, b: u8| a != 0 && b != 0 && a != b;
    !weak && (conflict(a.month, b.month) || conflict(a.day, b.day))
}

/// What contradicts in two dates, of which one is not whole, may be one mistake, which two whole dates are forgiven:
/// another digit, the next month or day, or day and month that changed places.
fn is_one_mistake(a: Date, b: Date) -> bool {
    let (one, other) = if a.month != 0 && b.month != 0 { (a.month, b.month) } else { (a.day, b.day) };
    let is_digit = one / 10 == other / 10 || one % 10 == other % 10;
    is_digit || one.abs_diff(other) == 1 || a.month == b.day || a.day == b.month
}

#[cfg(test)]
mod tests {
    use super::*;

    fn date(year: u16, month: u8, day: u8) -> Date {
        Date { year, month, day }
    }

    fn how(query: Date, record: Date) -> DateMatch {
        compare(query, BirthDate { date: record, year_to: record.year })
    }

    #[test]
    fn each_way_a_date_can_agree_is_told_apart() {
        let query = date(1974, 8, 12);
        for (record, expected) in [
            (date(1974, 8, 12), DateMatch::Exact),
            (date(1974, 12, 8), DateMatch::Swapped),
            (date(1974, 8, 17), DateMatch::Digit),
            (date(1984, 8, 12), DateMatch::Digit),
            (date(1947, 8, 12), DateMatch::Digit),
            (date(1974, 8, 21), DateMatch::Digit),
            (date(1974, 8, 11), DateMatch::Digit),
            (date(1974, 1, 1), DateMatch::Year),
            (date(1974, 7, 1), DateMatch::Year),
            (date(1974, 12, 31), DateMatch::Year),
            (date(1974, 0, 0), DateMatch::Within),
            (date(1974, 8, 0), DateMatch::Within),
            (date(1974, 8, 30), DateMatch::Conflict),
            (date(1975, 1, 1), DateMatch::YearNear),
            (date(1973, 0, 0), DateMatch::YearNear),
            (date(1974, 3, 5), DateMatch::Conflict),
            (date(1974, 9, 0), DateMatch::Year),
            (date(1974, 12, 0), DateMatch::Year),
            (date(1974, 11, 0), DateMatch::Conflict),
            (date(1990, 8, 0), DateMatch::Conflict),
            (Date::UNKNOWN, DateMatch::Unknown),
            (date(0, 8, 12), DateMatch::Unknown),
            (date(0, 9, 12), DateMatch::Conflict),
        ] {
            assert_eq!(how(query, record), expected, "{record:?}");
        }
        assert_eq!(how(date(1989, 5, 5), date(1990, 5, 5)), DateMatch::YearNear);
        assert_eq!(how(date(1980, 2, 29), date(1980, 3, 1)), DateMatch::Digit, "from another calendar");
        assert_eq!(how(date(1980, 6, 20), date(1980, 6, 19)), DateMatch::Digit);
        assert_eq!(how(date(1980, 2, 27), date(1980, 3, 1)), DateMatch::Conflict);
        assert_eq!(how(Date::UNKNOWN, query), DateMatch::NotAsked);
        assert_eq!(best(query, Date::UNKNOWN, []), DateMatch::Unknown);
        assert_eq!(how(date(1974, 0, 0), query), DateMatch::AsAsked);
        assert_eq!(how(date(1974, 8, 0), query), DateMatch::AsAsked);
        assert_eq!(how(date(1974, 8, 0), date(1974, 0, 0)), DateMatch::Within);
        assert_eq!(how(date(1974, 9, 0), date(1974, 10, 12)), DateMatch::Year);
        assert_eq!(how(date(1974, 0, 13), query), DateMatch::Year);
        assert_eq!(how(date(1974, 0, 30), query), DateMatch::Conflict);
        let span = BirthDate { date: date(1970, 0, 0), year_to: 1975 };
        assert_eq!(compare(query, span), DateMatch::Within);
        assert_eq!(compare(date(1976, 1, 2), span), DateMatch::YearNear);
        assert_eq!(compare(date(1980, 1, 2), span), DateMatch::Conflict);
    }
}

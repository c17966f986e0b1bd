//! The dates of birth that can match a query's date.

use std::ops::RangeInclusive;

use crate::search::{names::segment::Day, normalise::date::Date, query::PersonQuery, score::date::UNIX_ZERO};

/// The rows that a query reads.
pub struct Days {
    /// The query's full date, also with day and month swapped.
    pub exact: Vec<Day>,
    /// Every date that does not conflict. Sorted and disjoint.
    pub near: Vec<RangeInclusive<Day>>,
}

impl Days {
    pub fn of(query: &PersonQuery) -> Self {
        Self::of_dates([query.birth_date, query.other_birth_date])
    }

    fn of_dates(dates: [Date; 2]) -> Self {
        if dates[0].year == 0 {
            return Self { exact: Vec::new(), near: vec![Day::ALL] };
        }
        let (mut exact, mut near) = (Vec::new(), Vec::with_capacity(80));
        near.extend([Day::of_years(0, 0, false), Day::of(UNIX_ZERO)..=Day::of(UNIX_ZERO)]);
        for date in dates.into_iter().filter(|date| date.year != 0) {
            let (before, after) = (date.year - 1, date.year + 1);
            near.push(Day::of_years(before, after, false));
            near.extend((!date.is_a_birthday()).then(|| Day::of_years(before, after, true)));
            if date.is_full() {
                exact.extend([date].into_iter().chain(date.swapped()).map(Day::of));
                let mistyped = date.one_digit_variants().into_iter().chain(date.transposed()).chain(adjacent(date));
                let others = mistyped.chain([before, after].map(|year| Date { year, ..date })).map(Day::of);
                near.extend(others.map(|day| day..=day));
            }
        }
        near.sort_unstable_by_key(|days| *days.start());
        near.dedup_by(|next, kept| {
            let overlaps = next.start() <= kept.end();
            if overlaps {
                *kept = *kept.start()..=*kept.end().max(next.end());
            }
            overlaps
        });
        Self { exact, near }
    }
}

/// The day before and the day after, whatever the length of the month.
fn adjacent(date: Date) -> impl Iterator<Item = Date> {
    let Date { year, month, day } = date;
    let earlier = (28..=31).filter(move |_| day == 1).map(move |last| (month - 1, last));
    let days = [(month, day - 1), (month, day + 1)].into_iter().chain(earlier);
    days.chain((day >= 28).then_some((month + 1, 1))).map(move |(month, day)| Date { year, month, day })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::search::{
        normalise::date::BirthDate,
        score::date::{DateMatch, compare},
    };

    #[test]
    fn every_date_that_does_not_conflict_is_read() {
        let of_year = |year| (0..=12).flat_map(move |month| (0..=31).map(move |day| Date { year, month, day }));
        for asked in [0, 1979, 2000].into_iter().flat_map(of_year) {
            let days = Days::of_dates([asked, Date::UNKNOWN]);
            for date in
                [0, 1879, 1969, 1970, 1978, 1979, 1980, 1997, 1999, 2000, 2001, 2010].into_iter().flat_map(of_year)
            {
                if compare(asked, BirthDate { date, year_to: date.year }) != DateMatch::Conflict {
                    let day = Day::of(date);
                    let is_read = days.exact.contains(&day) || days.near.iter().any(|near| near.contains(&day));
                    assert!(is_read, "{asked:?} does not read {date:?}");
                }
            }
        }
    }
}

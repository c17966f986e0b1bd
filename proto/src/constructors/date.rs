//! Dates with unknown parts.

use std::{error::Error, fmt, str::FromStr};

use crate::v1::{BirthDate, PartialDate};

impl PartialDate {
    /// A full date.
    pub fn ymd(year: u32, month: u32, day: u32) -> Self {
        Self { year: Some(year), month: Some(month), day: Some(day) }
    }

    /// A date of which only the year is known.
    pub fn in_year(year: u32) -> Self {
        Self { year: Some(year), month: None, day: None }
    }
}

/// The text is not a [`PartialDate`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InvalidDate(String);

impl fmt::Display for InvalidDate {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "invalid date '{}': use 1990-05-17, 1990-05 or 1990, with '?' for unknown parts", self.0)
    }
}

impl Error for InvalidDate {}

/// Reads "1990-05-17", "1990-05" or "1990", with "?" for unknown parts: "1990-??-17".
impl FromStr for PartialDate {
    type Err = InvalidDate;

    fn from_str(text: &str) -> Result<Self, InvalidDate> {
        let invalid = || InvalidDate(text.to_owned());
        let mut parts = text.split('-').map(|part| {
            if !part.is_empty() && part.chars().all(|letter| letter == '?') {
                return Ok(None);
            }
            part.parse::<u32>().map(Some).map_err(|_| invalid())
        });
        let year = parts.next().ok_or_else(invalid)??;
        let month = parts.next().transpose()?.flatten();
        let day = parts.next().transpose()?.flatten();
        let is_possible = year.is_none_or(|year| (1000..=9999).contains(&year))
            && month.is_none_or(|month| (1..=12).contains(&month))
            && day.is_none_or(|day| (1..=31).contains(&day))
            && (year, month, day) != (None, None, None);
        if parts.next().is_some() || !is_possible {
            return Err(invalid());
        }
        Ok(Self { year, month, day })
    }
}

impl From<PartialDate> for BirthDate {
    fn from(PartialDate { year, month, day }: PartialDate) -> Self {
        Self { year, month, day, ..Default::default() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dates_may_lack_any_part_but_not_all() {
        assert_eq!("1990-05-17".parse(), Ok(PartialDate::ymd(1990, 5, 17)));
        assert_eq!("1990".parse(), Ok(PartialDate::in_year(1990)));
        assert_eq!("1990-??-17".parse(), Ok(PartialDate { year: Some(1990), month: None, day: Some(17) }));
        for wrong in ["", "90-05-17", "1990-13-01", "17.05.1990", "1990-05-17-1", "????-??-??", "1990-00-01"] {
            assert!(wrong.parse::<PartialDate>().is_err(), "{wrong}");
        }
    }
}

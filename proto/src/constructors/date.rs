//! Dates with unknown parts.

use prost_types::Timestamp;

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

    /// Midnight UTC at the start of this day. `None` if a part is unknown or the month has no such day.
    pub fn start_of_day(&self) -> Option<Timestamp> {
        Timestamp::date(self.year?.into(), self.month?.try_into().ok()?, self.day?.try_into().ok()?).ok()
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
    fn only_a_full_and_real_date_has_a_start() {
        assert_eq!(PartialDate::ymd(1970, 1, 2).start_of_day(), Some(Timestamp { seconds: 86_400, nanos: 0 }));
        assert_eq!(PartialDate::ymd(2023, 2, 29).start_of_day(), None);
        assert_eq!(PartialDate::in_year(1970).start_of_day(), None);
    }
}

//! Parsers for command-line values.

use std::time::Duration;

use alert_client::{pb, present};
use alert_cluster_config::host_and_port;
use jiff::{SignedDuration, Timestamp, civil::DateTime, tz::Offset};
use prost_types::Timestamp as ProtoTime;

/// "500ms", "2s", "1m".
pub fn duration(text: &str) -> Result<Duration, String> {
    let parsed: SignedDuration = text.parse().map_err(|error| format!("{error}"))?;
    match Duration::try_from(parsed) {
        Ok(duration) if !duration.is_zero() => Ok(duration),
        _ => Err("must be greater than zero".to_owned()),
    }
}

/// host:port.
pub fn address(text: &str) -> Result<String, String> {
    host_and_port(text).map(|_| text.to_owned())
}

/// "2026-03-04T05:06:07Z", a date for the beginning of that day in UTC ("04/03/2026", "4 Mar 2026", "2026-03-04"), or
/// a date with a time and its zone ("04/03/2026 14:30 +01:00").
pub fn time(text: &str) -> Result<ProtoTime, String> {
    let day = |text: &str| {
        let date = text.parse::<pb::PartialDate>().map_err(|error| error.to_string())?;
        date.start_of_day().ok_or_else(|| "give a real day, a month and a year, such as 04/03/2026".to_owned())
    };
    let Some(colon) = text.find(':') else { return day(text) };
    let iso =
        text.parse::<Timestamp>().or_else(|_| text.parse::<DateTime>().and_then(|time| Offset::UTC.to_timestamp(time)));
    let time = match (iso, text[..colon].rfind(' ')) {
        (Ok(time), _) => Some(time),
        (Err(_), Some(space)) => {
            let date = Offset::UTC
                .to_datetime(Timestamp::from_second(day(&text[..space])?.seconds).unwrap_or(Timestamp::MAX))
                .date();
            let clock = text[space..]
                .replace(' ', "")
                .to_uppercase()
                .replace("UTC", "Z")
                .replace("GMT", "Z")
                .replace("BST", "+01");
            format!("{date}T{clock}").parse().ok()
        }
        (Err(_), None) => None,
    };
    let time = time.ok_or("give a time with its zone, such as 2026-03-04T05:06:07Z or '04/03/2026 14:30 GMT'")?;
    Ok(ProtoTime { seconds: time.as_second(), nanos: time.subsec_nanosecond() })
}

/// An audit receipt. Refuses one that was copied from table output in its shortened form.
pub fn receipt(text: &str) -> Result<String, String> {
    if text.ends_with(present::ELLIPSIS) {
        return Err("this receipt is shortened: use the full one from the JSON output (-o json)".to_owned());
    }
    Ok(text.to_owned())
}

/// A coded value, where one was given.
pub fn code_if(list: &str, value: Option<String>) -> Option<pb::Code> {
    value.map(|value| pb::Code::new(list, value))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shortened_receipt_is_refused_with_a_hint() {
        assert_eq!(receipt("lon-1-42").unwrap(), "lon-1-42");
        assert!(receipt("0123456789abcdef...").unwrap_err().contains("-o json"));
    }

    #[test]
    fn british_dates_are_read_and_ambiguous_ones_refused() {
        for form in ["02/01/1970", "2.1.1970", "2nd January 1970", "02JAN1970", "19700102"] {
            assert_eq!(time(form).unwrap().seconds, 86_400, "{form}");
        }
        for form in ["2/1/1970 01:30 GMT", "2 Jan 1970 02:30 BST", "2/1/1970 03:30+02:00", "1970-01-02T01:30"] {
            assert_eq!(time(form).unwrap().seconds, 86_400 + 5400, "{form}");
        }
        for (form, cause) in [
            ("02/01/70", "four digits"),
            ("01/23/1970", "month seems to come first"),
            ("Jan 1970", "a real day"),
            ("30/02/1970", "a real day"),
            ("02/01/1970 01:30", "its zone"),
        ] {
            assert!(time(form).unwrap_err().contains(cause), "{form}");
        }
    }

    #[test]
    fn times_are_read_with_and_without_a_time_of_day() {
        assert_eq!(time("1970-01-02").unwrap().seconds, 86_400);
        assert_eq!(time("1970-01-01T01:00:00+01:00").unwrap().seconds, 0);
        assert!(time("tomorrow").is_err());
        assert_eq!(duration("500ms").unwrap(), Duration::from_millis(500));
        assert!(duration("0s").is_err() && duration("-1s").is_err());
    }
}

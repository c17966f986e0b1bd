//! Parsers for command-line values.

use std::{fs, io::Read, path::Path, time::Duration};

use alert_client::{pb, present};
use alert_cluster_config::host_and_port;
use jiff::{SignedDuration, Timestamp, civil::Date, tz::TimeZone};
use prost_types::Timestamp as ProtoTime;

use crate::exit::Failure;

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

/// "2026-03-04T05:06:07Z", or "2026-03-04" for the beginning of that day in UTC.
pub fn time(text: &str) -> Result<ProtoTime, String> {
    let time = match text.parse::<Timestamp>() {
        Ok(time) => time,
        Err(_) => text
            .parse::<Date>()
            .and_then(|date| date.to_zoned(TimeZone::UTC))
            .map_err(|_| "expected a date (2026-03-04) or a time (2026-03-04T05:06:07Z)".to_owned())?
            .timestamp(),
    };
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

/// The text of a file, or of standard input for "-".
pub fn read_text(path: &Path) -> Result<String, Failure> {
    let mut text = String::new();
    let read = if path == Path::new("-") {
        std::io::stdin().lock().read_to_string(&mut text).map(|_| ())
    } else {
        fs::read_to_string(path).map(|read| text = read)
    };
    read.map_err(|error| Failure::usage(format!("{}: {error}", path.display())))?;
    Ok(without_mark(&text).to_owned())
}

/// The text without the byte order mark that some programs put before it.
pub fn without_mark(text: &str) -> &str {
    text.strip_prefix('\u{feff}').unwrap_or(text)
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
    fn times_are_read_with_and_without_a_time_of_day() {
        assert_eq!(time("1970-01-02").unwrap().seconds, 86_400);
        assert_eq!(time("1970-01-01T01:00:00+01:00").unwrap().seconds, 0);
        assert!(time("tomorrow").is_err());
        assert_eq!(duration("500ms").unwrap(), Duration::from_millis(500));
        assert!(duration("0s").is_err() && duration("-1s").is_err());
    }
}

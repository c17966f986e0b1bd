//! The wording of a maintenance lease.

use prost_types::Timestamp;

use crate::v1::Lease;

impl Lease {
    /// The name of its site or node.
    pub fn target(&self) -> &str {
        if self.node.is_empty() { &self.site } else { &self.node }
    }

    /// For example "lon is in maintenance from 2027-01-08T09:00:00Z until 2027-01-08T11:00:00Z, by operator: new racks".
    pub fn describe(&self) -> String {
        let time = |word: &str, time: Option<Timestamp>| {
            time.map(|it| format!(" {word} {}", Timestamp { nanos: 0, ..it })).unwrap_or_default()
        };
        let text = |before: &str, text: &str| if text.is_empty() { String::new() } else { format!("{before}{text}") };
        let parts = [
            time("from", self.since),
            time("until", self.until),
            text(", by ", &self.holder),
            text(": ", &self.reason),
        ];
        format!("{} is in maintenance{}", self.target(), parts.concat())
    }
}

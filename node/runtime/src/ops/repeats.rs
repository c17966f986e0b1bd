//! Summarises repeated log lines. Within one window, a line is written a few times and then only counted.
//!
//! Lines are repeats if they come from the same statement and differ at most in the peer's address. Each statement also
//! has a limit on all its lines, for those with a value that always changes. Debug and trace lines are never held back.

use std::{
    collections::{BTreeMap, HashMap},
    fmt::{self, Write},
    sync::LazyLock,
    time::{Duration, Instant},
};

use parking_lot::Mutex;
use tracing::{
    Event, Level, Subscriber,
    callsite::Identifier,
    field::{Field, Visit},
};
use tracing_subscriber::{Layer, layer::Context};

use super::metric;

/// Starts with a statement's first line. Its summaries are written at the end.
const WINDOW: Duration = Duration::from_secs(10);
/// How often the same line is written in one window.
const SAME_LINES_MAX: u64 = 5;
/// Most lines that one statement writes in one window.
const STATEMENT_LINES_MAX: u64 = 100;
/// The field with the peer's address, whose port differs for every connection.
const PEER_FIELD: &str = "remote";

static WINDOWS: LazyLock<Mutex<HashMap<Identifier, Window>>> = LazyLock::new(Mutex::default);

/// The lines of one statement.
struct Window {
    began: Instant,
    level: Level,
    written: u64,
    lines: BTreeMap<String, Counts>,
    /// Suppressed lines of which none was written, and the last of them.
    others: (u64, String),
}

#[derive(Default)]
struct Counts {
    written: u64,
    suppressed: u64,
}

impl Window {
    fn new(level: Level) -> Self {
        Self { began: Instant::now(), level, written: 0, lines: BTreeMap::new(), others: (0, String::new()) }
    }

    /// Counts a line. True if it is to be written.
    fn admit(&mut self, line: String) -> bool {
        let has_room = self.written < STATEMENT_LINES_MAX;
        if !has_room && !self.lines.contains_key(&line) {
            self.others = (self.others.0 + 1, line);
            return false;
        }
        let counts = self.lines.entry(line).or_default();
        let is_written = has_room && counts.written < SAME_LINES_MAX;
        if is_written {
            counts.written += 1;
            self.written += 1;
        } else {
            counts.suppressed += 1;
        }
        is_written
    }

    /// The suppressed lines, each with its count.
    fn summaries(self) -> impl Iterator<Item = (u64, String)> {
        let repeated = self.lines.into_iter().map(|(line, counts)| (counts.suppressed, line));
        repeated.chain([self.others]).filter(|(count, _)| *count > 0)
    }
}

/// Holds back repeated lines from all other layers.
pub(super) struct Repeats;

impl<S: Subscriber> Layer<S> for Repeats {
    fn event_enabled(&self, event: &Event<'_>, _: Context<'_, S>) -> bool {
        let metadata = event.metadata();
        if *metadata.level() > Level::INFO || metadata.target() == module_path!() {
            return true;
        }
        let mut line = Line::default();
        event.record(&mut line);
        let new = || Window::new(*metadata.level());
        let is_written = WINDOWS.lock().entry(metadata.callsite()).or_insert_with(new).admit(line.0);
        if !is_written {
            metrics::counter!(metric::STDERR_SUPPRESSED).increment(1);
        }
        is_written
    }
}

/// Ends the windows that are due, or all of them, and logs their summaries.
pub(super) fn summarise(all: bool) {
    let is_due = |window: &Window| all || window.began.elapsed() >= WINDOW;
    let ended: Vec<Window> = WINDOWS.lock().extract_if(|_, window| is_due(window)).map(|(_, window)| window).collect();
    for window in ended {
        let level = window.level;
        for (count, line) in window.summaries() {
            match level {
                Level::ERROR => tracing::error!(count, line, "suppressed similar log lines"),
                Level::WARN => tracing::warn!(count, line, "suppressed similar log lines"),
                _ => tracing::info!(count, line, "suppressed similar log lines"),
            }
        }
    }
}

/// An event's message and fields, without the peer's address.
#[derive(Default)]
struct Line(String);

impl Visit for Line {
    fn record_str(&mut self, field: &Field, value: &str) {
        self.record_debug(field, &format_args!("{value}"));
    }

    fn record_debug(&mut self, field: &Field, value: &dyn fmt::Debug) {
        let space = if self.0.is_empty() { "" } else { " " };
        // Writing to a string cannot fail.
        let _ = match field.name() {
            PEER_FIELD => Ok(()),
            "message" => write!(self.0, "{space}{value:?}"),
            name => write!(self.0, "{space}{name}={value:?}"),
        };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_line_is_written_or_counted_and_a_flood_hides_no_other_line() {
        let mut window = Window::new(Level::WARN);
        assert_eq!((0..1000).filter(|_| window.admit("flood".into())).count() as u64, SAME_LINES_MAX);
        assert!(window.admit("rare".into()));
        let written = (0..1000).filter(|number| window.admit(format!("age={number}"))).count() as u64;
        assert_eq!(written, STATEMENT_LINES_MAX - SAME_LINES_MAX - 1);
        assert!(window.lines.len() as u64 <= STATEMENT_LINES_MAX, "memory is bounded");
        let expected = [(1000 - SAME_LINES_MAX, "flood".to_owned()), (1000 - written, "age=999".to_owned())];
        assert_eq!(window.summaries().collect::<Vec<_>>(), expected);
    }
}

//! Keeps the newest log lines in memory for `alertctl diag`. Its archive goes to support, so no line about a caller is kept.

use std::{
    collections::VecDeque,
    io::{self, Write},
};

use parking_lot::Mutex;
use tracing::{Level, Metadata, Span};
use tracing_subscriber::fmt::MakeWriter;

use super::stderr::QueuedStderr;

const BYTES_MAX: usize = 256 * 1024;

static BYTES: Mutex<VecDeque<u8>> = Mutex::new(VecDeque::new());

/// Oldest first.
pub fn recent_log() -> String {
    String::from_utf8_lossy(BYTES.lock().make_contiguous()).into_owned()
}

/// Writes each line to standard error.
pub(super) struct LogWriter {
    pub keeps_line: bool,
}

impl MakeWriter<'_> for LogWriter {
    type Writer = Self;

    fn make_writer(&self) -> Self {
        Self { keeps_line: false }
    }

    /// A line within a call names its caller and search. A summary of repeats quotes any line in its field `line`.
    fn make_writer_for(&self, line: &Metadata<'_>) -> Self {
        let names_caller = line.target() == "security"
            || line.fields().iter().any(|it| matches!(it.name(), "caller" | "remote" | "line"));
        Self { keeps_line: *line.level() <= Level::INFO && !names_caller && Span::current().is_none() }
    }
}

impl Write for LogWriter {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        if self.keeps_line {
            keep(&mut BYTES.lock(), line);
        }
        QueuedStderr.write(line)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

fn keep(bytes: &mut VecDeque<u8>, line: &[u8]) {
    bytes.extend(line);
    while bytes.len() > BYTES_MAX {
        bytes.drain(..bytes.iter().position(|it| *it == b'\n').map_or(bytes.len(), |at| at + 1));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_line_about_a_caller_is_kept_even_as_a_summary_of_repeats() {
        use tracing_subscriber::{fmt, layer::SubscriberExt};

        use crate::ops::repeats::{Repeats, summarise};

        let layer = fmt::layer().with_writer(LogWriter { keeps_line: false });
        tracing::subscriber::with_default(tracing_subscriber::registry().with(Repeats).with(layer), || {
            tracing::info!("an ordinary line");
            for _ in 0..10 {
                tracing::info!(target: "security", system = "secret-desk", "refusal");
                tracing::warn!(caller = "secret-desk", "too many connections");
            }
            summarise(true);
        });
        let log = recent_log();
        assert!(log.contains("an ordinary line") && !log.contains("secret-desk"), "{log}");
    }

    #[test]
    fn the_oldest_lines_go_whole() {
        let mut bytes = VecDeque::new();
        (0..50_000).for_each(|number| keep(&mut bytes, format!("line {number}\n").as_bytes()));
        let bytes = Vec::from(bytes);
        assert!(bytes.len() <= BYTES_MAX && bytes.len() > BYTES_MAX - 20);
        assert!(bytes.starts_with(b"line ") && bytes.ends_with(b"line 49999\n"));
    }
}

//! The drill's clock and its live output.

use std::{
    fmt::Display,
    io::{self, Write},
    sync::{LazyLock, mpsc},
    thread,
    time::Instant,
};

enum Output {
    Line(String),
    /// Dropped when all earlier lines are printed.
    Marker(mpsc::Sender<()>),
}

/// A thread of its own prints, so that a blocked or closed terminal cannot keep a fault from being healed.
static PRINTER: LazyLock<mpsc::Sender<Output>> = LazyLock::new(|| {
    let (sender, receiver) = mpsc::channel();
    thread::spawn(move || {
        for output in receiver {
            match output {
                Output::Line(line) => drop(writeln!(io::stdout(), "{line}")),
                Output::Marker(marker) => drop(marker),
            }
        }
    });
    sender
});

/// Queues a line for standard output. Never blocks.
pub fn say(line: impl Display) {
    let _ = PRINTER.send(Output::Line(line.to_string()));
}

/// Waits until all queued lines are printed.
pub fn flush() {
    let (marker, dropped) = mpsc::channel();
    let _ = PRINTER.send(Output::Marker(marker));
    let _ = dropped.recv();
}

/// Microseconds as seconds.
pub fn seconds(time_us: u64) -> f64 {
    time_us as f64 / 1e6
}

/// The monotonic clock of all observations of one drill.
#[derive(Debug, Clone, Copy)]
pub struct Clock(Instant);

impl Clock {
    pub fn start() -> Self {
        Self(Instant::now())
    }

    pub(crate) fn started(self) -> Instant {
        self.0
    }

    pub fn now_us(self) -> u64 {
        self.0.elapsed().as_micros() as u64
    }

    /// Prints a line with the time.
    pub fn say(self, line: impl Display) {
        say(format_args!("{:>7.1} s  {line}", seconds(self.now_us())));
    }
}

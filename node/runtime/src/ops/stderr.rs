//! Standard error behind a bounded queue. One thread writes, so a stalled reader (a full pipe, a stopped journal)
//! blocks only that thread. Lines that do not fit in the queue are dropped and counted.

use std::{
    backtrace::{Backtrace, BacktraceStatus},
    collections::VecDeque,
    io::{self, ErrorKind, Write},
    thread,
    time::Duration,
};

use parking_lot::{Condvar, Mutex};

use super::metric;

/// Most bytes that wait for standard error.
const QUEUE_BYTES_MAX: usize = 1024 * 1024;
/// How long an exiting process waits for the queue to drain.
const EXIT_TIMEOUT: Duration = Duration::from_secs(3);
/// How long a panicking thread waits for its message to be written, in case the process then aborts.
const PANIC_TIMEOUT: Duration = Duration::from_millis(200);
/// Pause before the next write to a full non-blocking descriptor.
const RETRY_PAUSE: Duration = Duration::from_millis(20);

struct Queue {
    lines: VecDeque<Vec<u8>>,
    /// Includes the line that is being written.
    bytes: usize,
    /// Since the last [`take_dropped`].
    dropped: u64,
    is_started: bool,
    is_closed: bool,
}

static QUEUE: Mutex<Queue> =
    Mutex::new(Queue { lines: VecDeque::new(), bytes: 0, dropped: 0, is_started: false, is_closed: false });
static QUEUED: Condvar = Condvar::new();
static DRAINED: Condvar = Condvar::new();

/// Queues each write as one line. Never blocks.
pub(super) struct QueuedStderr;

impl Write for QueuedStderr {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        let mut queue = QUEUE.lock();
        if queue.bytes + line.len() > QUEUE_BYTES_MAX {
            queue.dropped += 1;
            drop(queue);
            metrics::counter!(metric::STDERR_DROPPED).increment(1);
        } else if !queue.is_closed {
            queue.push(line.to_vec());
        }
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Queue {
    fn push(&mut self, line: Vec<u8>) {
        self.bytes += line.len();
        self.lines.push_back(line);
        QUEUED.notify_one();
    }
}

/// Starts the writing thread, and sends panic messages through the queue too.
pub(super) fn start() -> io::Result<()> {
    thread::Builder::new().name("alert-stderr".into()).spawn(write_lines)?;
    QUEUE.lock().is_started = true;
    std::panic::set_hook(Box::new(|panic| {
        let backtrace = Backtrace::capture();
        let backtrace =
            if backtrace.status() == BacktraceStatus::Captured { backtrace.to_string() } else { String::new() };
        let message = format!("thread '{}' {panic}\n{backtrace}", thread::current().name().unwrap_or("<unnamed>"));
        // The queue takes or drops every line.
        let _ = QueuedStderr.write(message.as_bytes());
        DRAINED.wait_while_for(&mut QUEUE.lock(), |queue| queue.bytes > 0, PANIC_TIMEOUT);
    }));
    Ok(())
}

/// The number of lines dropped since the last call, once the queue has room to report it.
pub(super) fn take_dropped() -> u64 {
    let mut queue = QUEUE.lock();
    if queue.bytes < QUEUE_BYTES_MAX / 2 { std::mem::take(&mut queue.dropped) } else { 0 }
}

/// Writes the queued lines and then `last_line`, and takes no more. Gives up if standard error is blocked.
pub(super) fn close(last_line: Option<&str>) {
    let last_line = last_line.map(|line| format!("{line}\n").into_bytes());
    let mut queue = QUEUE.lock();
    if !queue.is_started {
        return write_line(&last_line.unwrap_or_default());
    }
    queue.is_closed = true;
    if let Some(line) = last_line {
        queue.push(line);
    }
    DRAINED.wait_while_for(&mut queue, |queue| queue.bytes > 0, EXIT_TIMEOUT);
}

fn write_lines() {
    let mut queue = QUEUE.lock();
    loop {
        match queue.lines.pop_front() {
            Some(line) => {
                parking_lot::MutexGuard::unlocked(&mut queue, || write_line(&line));
                queue.bytes -= line.len();
            }
            None => {
                DRAINED.notify_all();
                QUEUED.wait(&mut queue);
            }
        }
    }
}

fn write_line(mut line: &[u8]) {
    while !line.is_empty() {
        match io::stderr().write(line) {
            Ok(written) if written > 0 => line = &line[written..],
            Err(error) if error.kind() == ErrorKind::Interrupted => {}
            Err(error) if error.kind() == ErrorKind::WouldBlock => thread::sleep(RETRY_PAUSE),
            // The reader is gone, or the file's disk is full.
            _ => return metrics::counter!(metric::STDERR_DROPPED).increment(1),
        }
    }
}

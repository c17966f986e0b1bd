//! Measures the time from the proposal of an entry to its answer, whatever delays it.

use std::{collections::VecDeque, time::Duration};

use tokio::time::Instant;

/// Each byte in flight excuses this much. A leader that commits 250 kB a second is busy, and any other would be too.
const ALLOWANCE_PER_BYTE: Duration = Duration::from_micros(4);
/// The last answer counts for this long, so that a light load is measured too.
const ANSWER_COUNTS_FOR: Duration = Duration::from_secs(2);

#[derive(Default)]
pub(super) struct WriteLatency {
    /// The start and size of each entry in flight. Entries are answered in order.
    in_flight: VecDeque<(Instant, u32)>,
    last_answer: Option<(Instant, Duration)>,
}

impl WriteLatency {
    pub fn proposed(&mut self, bytes: usize) {
        self.in_flight.push_back((Instant::now(), bytes as u32));
    }

    pub fn answered(&mut self) {
        self.last_answer = Some((Instant::now(), self.oldest()));
        self.in_flight.pop_front();
    }

    /// Zero while the node is idle.
    pub fn current(&self) -> Duration {
        let last = self.last_answer.filter(|(at, _)| at.elapsed() < ANSWER_COUNTS_FOR);
        self.oldest().max(last.map_or(Duration::ZERO, |(_, latency)| latency))
    }

    fn oldest(&self) -> Duration {
        let allowance = ALLOWANCE_PER_BYTE * self.in_flight.iter().map(|(_, bytes)| bytes).sum();
        self.in_flight.front().map_or(Duration::ZERO, |(at, _)| at.elapsed().saturating_sub(allowance))
    }
}

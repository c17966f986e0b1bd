//! Measures the time from the proposal of an entry to its answer, whatever delays it.

use std::{collections::VecDeque, time::Duration};

use tokio::time::Instant;

/// Each byte in flight excuses this much. A leader that commits 250 kB a second is busy, and any other would be too.
const ALLOWANCE_PER_BYTE: Duration = Duration::from_micros(4);
/// The last answer counts for this long, so that a light load is measured too.
const ANSWER_COUNTS_FOR: Duration = Duration::from_secs(2);
/// In a backlog of expiries, each short command rewrites hundreds of alerts on every node.
const BACKLOG_ALLOWANCE: Duration = Duration::from_secs(1);
/// Longer than the time between two commands of a backlog.
const BACKLOG_COUNTS_FOR: Duration = Duration::from_secs(3);

#[derive(Default)]
pub(super) struct WriteLatency {
    /// The start and size of each entry in flight. Entries are answered in order.
    in_flight: VecDeque<(Instant, u32)>,
    last_answer: Option<(Instant, Duration)>,
    backlog_seen: Option<Instant>,
}

impl WriteLatency {
    pub fn proposed(&mut self, bytes: usize) {
        self.in_flight.push_back((Instant::now(), bytes as u32));
    }

    pub fn answered(&mut self) {
        self.last_answer = Some((Instant::now(), self.oldest()));
        self.in_flight.pop_front();
    }

    pub fn note_backlog(&mut self) {
        self.backlog_seen = Some(Instant::now());
    }

    /// Zero while the node is idle.
    pub fn current(&self) -> Duration {
        let last = self.last_answer.filter(|(at, _)| at.elapsed() < ANSWER_COUNTS_FOR);
        self.oldest().max(last.map_or(Duration::ZERO, |(_, latency)| latency))
    }

    /// When the oldest entry in flight was proposed.
    pub fn oldest_start(&self) -> Option<Instant> {
        self.in_flight.front().map(|(at, _)| *at)
    }

    fn oldest(&self) -> Duration {
        let mut allowance = ALLOWANCE_PER_BYTE * self.in_flight.iter().map(|(_, bytes)| bytes).sum();
        if self.backlog_seen.is_some_and(|at| at.elapsed() < BACKLOG_COUNTS_FOR) {
            allowance += BACKLOG_ALLOWANCE;
        }
        self.in_flight.front().map_or(Duration::ZERO, |(at, _)| at.elapsed().saturating_sub(allowance))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_backlog_excuses_a_second_until_it_ends() {
        let mut latency = WriteLatency::default();
        for (has_backlog, took_ms, counted_ms) in
            [(false, 800, 800), (true, 800, 0), (true, 2500, 1500), (false, 800, 800)]
        {
            if has_backlog {
                latency.note_backlog();
            }
            latency.proposed(0);
            tokio::time::advance(Duration::from_millis(took_ms)).await;
            latency.answered();
            assert_eq!(latency.current(), Duration::from_millis(counted_ms));
        }
    }
}

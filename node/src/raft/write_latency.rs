//! Measures the time from the proposal of an entry to its answer, whatever delays it.

use std::{collections::VecDeque, time::Duration};

use alert_core::state::command::Command;
use tokio::time::Instant;

/// Each byte in flight excuses this much. A leader that commits 250 kB a second is busy, and any other would be too.
const ALLOWANCE_PER_BYTE: Duration = Duration::from_micros(4);
/// These commands are short, but each may rewrite hundreds of alerts on every node.
const TRANSITIONS_ALLOWANCE: Duration = Duration::from_secs(1);
/// The last answer counts for this long, so that a light load is measured too.
const ANSWER_COUNTS_FOR: Duration = Duration::from_secs(2);

/// The time that a command of this encoded size may take on a healthy leader.
pub(super) fn allowance(command: &Command, bytes: usize) -> Duration {
    match command.bare() {
        Command::Due | Command::DueFirst { .. } => TRANSITIONS_ALLOWANCE,
        _ => ALLOWANCE_PER_BYTE * bytes as u32,
    }
}

struct Entry {
    proposed_at: Instant,
    allowance: Duration,
    /// The allowance of the entries that it waits for.
    ahead: Duration,
}

#[derive(Default)]
pub(super) struct WriteLatency {
    /// Entries are answered in order.
    in_flight: VecDeque<Entry>,
    last_answer: Option<(Instant, Duration)>,
}

impl WriteLatency {
    pub fn proposed(&mut self, allowance: Duration) {
        self.in_flight.push_back(Entry { proposed_at: Instant::now(), allowance, ahead: self.allowance() });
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

    fn allowance(&self) -> Duration {
        self.in_flight.iter().map(|entry| entry.allowance).sum()
    }

    fn oldest(&self) -> Duration {
        self.in_flight.front().map_or(Duration::ZERO, |entry| {
            entry.proposed_at.elapsed().saturating_sub(self.allowance().max(entry.ahead + entry.allowance))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn expiries_excuse_themselves_and_the_writes_behind_them_but_no_stall() {
        let mut latency = WriteLatency::default();
        for (first, took_ms, counted_ms) in
            [(Command::Due, 800, 0), (Command::Tick, 800, 800), (Command::Due, 3000, 2000)]
        {
            latency.proposed(allowance(&first, 0));
            latency.proposed(allowance(&Command::Tick, 0));
            tokio::time::advance(Duration::from_millis(took_ms)).await;
            for _ in 0..2 {
                latency.answered();
                assert_eq!(latency.current(), Duration::from_millis(counted_ms), "{first:?}");
            }
        }
    }
}

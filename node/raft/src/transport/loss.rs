//! Detects a link that loses many packets. TCP hides a loss, so it shows only as a ping that waits for a retransmission.
//!
//! Round trips on such a link jump up and down. On a distant or full link they are slow for a while, which is no loss.
//! They also jump if the node is short of CPU, which shows in its own timers.

use std::{collections::VecDeque, time::Duration};

use alert_runtime::limits::SERVED_STALENESS_MAX;
use tokio::time::Instant;

/// The pings of this time are judged together.
const WINDOW: Duration = Duration::from_secs(8);
/// A retransmission adds more than this. Linux waits at least 200 ms for it.
const JUMP: Duration = Duration::from_millis(150);
/// Loss makes round trips turn twice within this many pings. Pauses, bursts and changes of path are further apart.
const JAGGED_PINGS: usize = 12;
/// A link is lossy if the late pings of half a window took this long.
const LOSSY_FROM: Duration = Duration::from_millis(2000);
/// The longest of them may be a pause or an outage, so the others must have taken this long.
const BESIDES_LONGEST: Duration = Duration::from_millis(750);
/// A lossy link stays so until it has been below this for [`WHOLE_AFTER`]. Otherwise leadership would follow chance.
const LOSSY_UNTIL: Duration = Duration::from_millis(1000);
const WHOLE_AFTER: Duration = Duration::from_secs(30);
/// Between two pings while a link is in doubt, so that a verdict takes seconds.
const DOUBT_INTERVAL: Duration = Duration::from_millis(50);
/// A timer of an idle node is late by less than this.
const TIMER_SLACK: Duration = Duration::from_millis(10);
/// A ping waits for the CPU about this often, at both ends together. A timer waits once.
const WAKE_UPS_PER_PING: u32 = 8;

#[derive(Default)]
pub(super) struct Loss {
    /// When each ping was answered, and its round trip.
    pings: VecDeque<(Instant, Duration)>,
    /// When the oldest ping without an answer was sent. A long stall ends its connection, and the wait goes on.
    waiting_since: Option<Instant>,
    lossy_until: Option<Instant>,
    /// When each pause between two pings ended, and how late.
    late_timers: VecDeque<(Instant, Duration)>,
}

impl Loss {
    /// The pause before the next ping has ended this much too late.
    pub fn note_timer(&mut self, lateness: Duration) {
        self.late_timers.retain(|(at, _)| at.elapsed() < WINDOW);
        self.late_timers.push_back((Instant::now(), lateness.saturating_sub(TIMER_SLACK)));
    }

    pub fn note_ping(&mut self) {
        self.waiting_since.get_or_insert_with(Instant::now);
    }

    /// Returns the pause before the next ping, if that should be shorter.
    pub fn note_answer(&mut self) -> Option<Duration> {
        let now = Instant::now();
        self.pings.retain(|(at, _)| now - *at < WINDOW);
        self.pings.push_back((now, now - self.waiting_since.take()?));
        let times = Vec::from_iter(self.pings.iter().map(|(_, time)| *time));
        let late_from = (2 * *times.iter().min()? + JUMP).min(SERVED_STALENESS_MAX);
        let recent = self.pings.iter().filter(|(at, _)| now - *at < WINDOW / 2).map(|(_, time)| *time);
        let late = recent.filter(|it| *it > late_from);
        let (waited, longest): (Duration, _) = (late.clone().sum(), late.max()?);
        let cpu_wait = self.late_timers.iter().map(|(_, lateness)| *lateness).sum::<Duration>();
        let waited = waited.saturating_sub(cpu_wait * WAKE_UPS_PER_PING);
        let steps = times[times.len().saturating_sub(JAGGED_PINGS)..].windows(2);
        let rises = Vec::from_iter(steps.filter(|it| it[0].abs_diff(it[1]) > JUMP).map(|it| it[0] < it[1]));
        if rises.windows(2).filter(|it| it[0] != it[1]).count() >= 2
            && waited >= if self.is_lossy() { LOSSY_UNTIL } else { LOSSY_FROM }
            && waited.saturating_sub(longest) >= BESIDES_LONGEST
        {
            self.lossy_until = Some(now + WHOLE_AFTER);
        }
        Some(DOUBT_INTERVAL)
    }

    pub fn is_lossy(&self) -> bool {
        self.lossy_until.is_some_and(|until| Instant::now() < until)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Pings for this long with these round trips in turn. Returns whether the link was ever judged lossy.
    async fn ping(loss: &mut Loss, round_trips_ms: &[u64], seconds: u64) -> bool {
        let (until, mut was_lossy) = (Instant::now() + Duration::from_secs(seconds), false);
        for round_trip in round_trips_ms.iter().cycle().map(|ms| Duration::from_millis(*ms)) {
            loss.note_ping();
            tokio::time::advance(round_trip).await;
            tokio::time::advance(loss.note_answer().unwrap_or(Duration::from_millis(500))).await;
            was_lossy |= loss.is_lossy();
            if Instant::now() >= until {
                break;
            }
        }
        was_lossy
    }

    #[tokio::test(start_paused = true)]
    async fn only_frequent_retransmissions_make_a_link_lossy_and_it_is_whole_again_after_a_quiet_time() {
        let rare = [[20; 19].as_slice(), &[240]].concat();
        let pauses = [[20; 90].as_slice(), &[3000]].concat();
        let bursts = [[20; 30].as_slice(), &[200, 400, 600, 800, 600, 400, 200]].concat();
        let outages = [[20; 30].as_slice(), &[240, 20, 9000, 240]].concat();
        for harmless in [&[20][..], &[500, 700, 900], &[1400], &rare, &pauses, &bursts, &outages] {
            assert!(!ping(&mut Loss::default(), harmless, 60).await, "{harmless:?}");
        }
        assert!(ping(&mut Loss::default(), &[1400, 2000], 6).await);
        let mut loss = Loss::default();
        for round_trip in [2, 300, 2] {
            assert!(!ping(&mut loss, &[round_trip], 10).await, "the path has changed to {round_trip} ms");
        }
        assert!(ping(&mut loss, &[20, 240, 20, 680, 20], 5).await);
        ping(&mut loss, &[20], 25).await;
        assert!(loss.is_lossy());
        ping(&mut loss, &[20], 20).await;
        assert!(!loss.is_lossy());
    }

    #[tokio::test(start_paused = true)]
    async fn late_pings_are_no_loss_while_the_nodes_own_timers_are_late() {
        for (lateness_ms, is_lossy) in [(2, true), (100, false)] {
            let mut loss = Loss::default();
            for round_trip_ms in [20, 240, 20, 680, 20].repeat(10) {
                loss.note_timer(Duration::from_millis(lateness_ms));
                ping(&mut loss, &[round_trip_ms], 0).await;
            }
            assert_eq!(loss.is_lossy(), is_lossy, "timers that are {lateness_ms} ms late");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_ping_that_is_lost_with_its_connection_counts_as_late() {
        let mut loss = Loss::default();
        ping(&mut loss, &[20], 8).await;
        for _ in 0..2 {
            assert!(!loss.is_lossy());
            loss.note_ping();
            tokio::time::advance(Duration::from_secs(3)).await;
            ping(&mut loss, &[20], 0).await;
            ping(&mut loss, &[20], 0).await;
        }
        assert!(loss.is_lossy());
    }
}

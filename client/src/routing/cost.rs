//! The cost of a read on a node: its expected latency, plus fixed amounts for its site and its role.
//!
//! The client measures both parts itself. So the cost includes other clients' load, and no node has to reveal that.

use std::time::Duration;

use tokio::time::Instant;

/// Each estimate is the minimum of this many samples. One expensive query raises none, but a standing queue raises all.
const SAMPLES: usize = 8;
/// The first health check also opens the connection, and so takes about this many round trips.
const OPENING_ROUND_TRIPS: u32 = 4;
/// Assumed for a node that has not responded yet, unless it is at home.
const DISTANCE_UNKNOWN: Duration = Duration::from_millis(50);
/// The least that a call in flight adds. It spreads a burst before the first response arrives.
const CALL_MIN: Duration = Duration::from_micros(100);
/// Without new samples, the estimate of a node's queue decays, so that the node is tried again.
const QUEUE_HALF_LIFE: Duration = Duration::from_secs(2);
/// Nodes whose costs differ by less than this share the reads.
pub(super) const JITTER: Duration = Duration::from_millis(1);
/// Added for the leader. It exceeds the jitter, so an idle follower at the same distance always wins.
const LEADER: Duration = Duration::from_millis(2);
/// Added outside the client's data centre. It exceeds the leader's amount and the jitter together.
const AWAY: Duration = Duration::from_millis(4);

/// Where a node is, seen from the client's data centre.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Site {
    Home,
    Away,
    /// The client has no data centre.
    Any,
}

#[derive(Debug, Clone, Copy, Default)]
struct Recent {
    samples: [Duration; SAMPLES],
    next: usize,
}

impl Recent {
    fn push(&mut self, sample: Duration) {
        self.samples[self.next] = sample;
        self.next = (self.next + 1) % SAMPLES;
    }

    fn min(&self) -> Duration {
        self.samples.into_iter().min().unwrap_or_default()
    }
}

/// What the client has measured of one node.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Measured {
    /// The latency of its first health check.
    opening: Option<Duration>,
    /// Those of the later ones.
    round_trips: Option<Recent>,
    /// How long its reads have queued, per call in flight.
    queueing: Recent,
    queued_at: Option<Instant>,
}

impl Measured {
    pub fn note_check(&mut self, latency: Duration) {
        match (&mut self.round_trips, self.opening) {
            (Some(recent), _) => recent.push(latency),
            (None, Some(_)) => self.round_trips = Some(Recent { samples: [latency; SAMPLES], next: 0 }),
            (None, None) => self.opening = Some(latency),
        }
    }

    /// No response is faster than the round trip.
    pub fn note_response(&mut self, latency: Duration) {
        if let Some(recent) = self.round_trips.as_mut().filter(|it| latency < it.min()) {
            recent.push(latency);
        }
    }

    /// `queued` excludes the round trip and the work itself. `ahead` calls were in flight when the read was sent.
    pub fn note_read(&mut self, queued: Duration, ahead: usize, now: Instant) {
        self.queueing.push(queued.div_f64((ahead + 1) as f64));
        self.queued_at = Some(now);
    }

    pub fn forget_queue(&mut self) {
        self.queueing = Recent::default();
    }

    pub fn round_trip(&self) -> Option<Duration> {
        self.round_trips.as_ref().map(Recent::min)
    }

    /// The round trip, or a guess at it.
    pub fn distance(&self, site: Site) -> Duration {
        self.round_trip().unwrap_or(match (site, self.opening) {
            (Site::Home, _) => Duration::ZERO,
            (_, Some(opening)) => opening / OPENING_ROUND_TRIPS,
            (_, None) => DISTANCE_UNKNOWN,
        })
    }

    pub fn cost(&self, site: Site, leads: bool, in_flight: usize, now: Instant) -> Duration {
        let age = self.queued_at.map_or(0.0, |at| now.duration_since(at).div_duration_f64(QUEUE_HALF_LIFE));
        let queue = (CALL_MIN + self.queueing.min().mul_f64((-age).exp2())).mul_f64((in_flight + 1) as f64);
        let queue = if leads { LEADER + queue.mul_f64(crate::limits::LEADER_COST) } else { queue };
        self.distance(site) + queue + if site == Site::Away { AWAY } else { Duration::ZERO }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MS: Duration = Duration::from_millis(1);

    #[test]
    fn a_handshake_or_a_late_check_adds_no_distance() {
        let mut measured = Measured::default();
        measured.note_check(60 * MS);
        assert_eq!([Site::Home, Site::Away].map(|site| measured.distance(site)), [Duration::ZERO, 15 * MS]);
        [12, 10, 300].into_iter().for_each(|ms| measured.note_check(ms * MS));
        assert_eq!(measured.round_trip(), Some(10 * MS));
        (0..SAMPLES).for_each(|_| measured.note_check(40 * MS));
        assert_eq!(measured.round_trip(), Some(40 * MS));
    }

    #[test]
    fn only_a_standing_queue_raises_the_cost_and_only_for_a_while() {
        let (mut measured, now) = (Measured::default(), Instant::now());
        let cost = |measured: &Measured, at| measured.cost(Site::Home, false, 0, at);
        for _ in 0..SAMPLES {
            assert_eq!(cost(&measured, now), CALL_MIN);
            measured.note_read(200 * MS, 1, now);
        }
        assert_eq!(cost(&measured, now), CALL_MIN + 100 * MS);
        assert!(cost(&measured, now + 10 * QUEUE_HALF_LIFE) < MS);
    }
}

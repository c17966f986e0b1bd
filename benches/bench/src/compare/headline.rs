//! The summary of a comparison: one row for each workload, beside its peer.

use super::rounds::Results;
use crate::{report::Table, row};

/// Rows are added as the comparisons finish.
pub(super) struct Headline(pub Table);

impl Default for Headline {
    fn default() -> Self {
        let columns = [
            "workload",
            "callers",
            "per second",
            "p50 ms",
            "p99 ms",
            "server CPU us",
            "peer",
            "peer per second",
            "peer p50 ms",
            "x peer",
        ];
        Self(Table::new("Headline", &columns))
    }
}

impl Headline {
    /// Adds contender `ours` beside each of the named `peers`, or alone if none of them ran.
    pub fn add_beside(&mut self, results: &Results, ours: usize, peers: &[&str]) {
        let peers = Vec::from_iter(peers.iter().filter_map(|peer| results.position(peer)));
        if peers.is_empty() {
            self.add(results, ours, usize::MAX);
        }
        peers.into_iter().for_each(|peer| self.add(results, ours, peer));
    }

    /// Adds contender `ours` beside contender `peer`, which is absent if that system is not installed.
    pub fn add(&mut self, results: &Results, ours: usize, peer: usize) {
        let peer = Some(peer).filter(|peer| *peer < results.rounds.len());
        self.0.push(row![
            results.rounds[ours].0.as_str(),
            results.clients.to_string(),
            results.median(ours, |round| round.rate),
            results.median(ours, |round| round.p50_ms),
            results.median(ours, |round| round.p99_ms),
            results.median(ours, |round| round.server_cpu_us),
            peer.map(|peer| results.rounds[peer].0.as_str()),
            peer.map(|peer| results.median(peer, |round| round.rate)),
            peer.map(|peer| results.median(peer, |round| round.p50_ms)),
            peer.map(|peer| results.ratio(ours, peer)),
        ]);
    }
}

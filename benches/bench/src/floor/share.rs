//! Selects the hardware baseline for each kind of rate.

use super::Floors;

/// Records of one batch of [`Floors::rocks_syncs_per_second`].
const BATCH_RECORDS: f64 = 100.0;

/// What this machine can do at all: each rate of a table is shown as a share of it.
#[derive(Debug, Clone, Copy)]
pub struct Floor {
    pub name: &'static str,
    pub per_second: f64,
}

impl Floor {
    /// Of durable writes. One writer waits for the second of three disks and for two calls: its own, and the leader's
    /// to a follower. Many share a sync.
    pub fn of_writes(floors: &Floors, clients: usize) -> Self {
        if clients > 1 {
            return Self::of_records(floors);
        }
        let wait_ms = floors.second_of_three_ms + 2.0 * floors.call_ms;
        Self { name: "fsync on two of three + two empty calls", per_second: 1000.0 / wait_ms }
    }

    /// Of calls that many make at once.
    pub fn of_calls(floors: &Floors) -> Self {
        Self { name: "empty calls, 64 at once", per_second: floors.calls_eight_connections }
    }

    /// Of records that are written and synced many at a time.
    pub fn of_records(floors: &Floors) -> Self {
        Self { name: "RocksDB write + sync", per_second: BATCH_RECORDS * floors.rocks_syncs_per_second }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_writer_waits_for_a_majority_and_many_share_a_sync() {
        let floors =
            Floors { second_of_three_ms: 3.0, call_ms: 0.5, rocks_syncs_per_second: 50.0, ..Floors::default() };
        assert_eq!(Floor::of_writes(&floors, 1).per_second, 250.0);
        assert_eq!(Floor::of_writes(&floors, 64).per_second, 5000.0);
    }
}

//! Decides when to build a checkpoint and how much of the log to purge. openraft's policy counts entries. This one uses
//! bytes and age, because disks fill by bytes and erased data must leave the log within a day.
//!
//! An entry's age is measured from when it was proposed, so restarts do not extend its retention.

use std::{
    collections::BTreeMap,
    sync::{
        Arc, Mutex,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use alert_runtime::health::{Duty, Round};
use alert_storage::{
    checkpoint::CheckpointStore,
    log::LogMarks,
    types::{LogId, NodeId},
};
use openraft::async_runtime::WatchReceiver;
use tokio::sync::watch;

use crate::{Consensus, leadership::ClusterView, options::LogBounds, transport::peers::Peers};

/// Between two looks.
const LOOK_INTERVAL: Duration = Duration::from_secs(1);
/// Longest time that an entry stays in the log.
const LOG_AGE_MAX: Duration = Duration::from_secs(24 * 3600);

/// Between two looks at whether members catch up, in looks.
const CATCH_UP_LOOKS: u32 = 60;

/// Between two looks at the room on the disk, in looks.
const ROOM_LOOKS: u32 = 10;

/// What the policy looks at.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
struct Look {
    applied: u64,
    snapshot: u64,
    purged: u64,
    /// Index up to which every member has the log, on the leader.
    slowest_member: Option<u64>,
    last: u64,
    /// Index up to which each member has the log, on the leader.
    members: BTreeMap<NodeId, u64>,
    /// Lowest last index of the snapshots being sent.
    sending: Option<u64>,
}

/// Builds checkpoints and cuts the log.
pub struct SnapshotPolicy {
    pub(crate) raft: Consensus,
    pub(crate) bounds: LogBounds,
    /// The last entry in the backup store, which is waited for like a member.
    pub(crate) shipped: Arc<AtomicU64>,
    pub(crate) cluster: Arc<ClusterView>,
    pub(crate) peers: Peers,
    pub(crate) marks: Arc<Mutex<LogMarks>>,
    pub(crate) checkpoints: CheckpointStore,
    pub(crate) installing: watch::Receiver<bool>,
    pub(crate) laggards: Laggards,
    pub(crate) looks: u32,
}

impl Duty<()> for SnapshotPolicy {
    async fn round(&mut self, (): &()) -> Round {
        self.looks = self.looks.wrapping_add(1);
        let is_crowded = self.looks.is_multiple_of(ROOM_LOOKS) && self.is_crowded().await;
        let look = self.look();
        if look.applied == 0 || *self.installing.borrow() {
            return Some(LOOK_INTERVAL);
        }
        let (due, upto, sending) = {
            let mut marks = self.marks.lock().expect("held in this block only");
            marks.forget_before(look.purged);
            let now_ms = self.cluster.time_ms().max(marks.newest_ms());
            let due = snapshot_due(&look, &marks, &self.bounds, now_ms);
            let upto = purge_upto(&look, &marks, &self.bounds, now_ms);
            (due, upto, kept_for_sending(&look, &marks, &self.bounds))
        };
        // Also where nothing was applied since: it is built for the room that the old one takes.
        if due || is_crowded {
            tracing::info!(applied = look.applied, snapshot = look.snapshot, is_crowded, "building a snapshot");
            self.raft.trigger().snapshot().await.ok()?;
        }
        if let Some(upto) = upto {
            tracing::info!(upto, purged = look.purged, "purging the Raft log");
            self.raft.trigger().purge_log(upto).await.ok()?;
        }
        if self.looks.is_multiple_of(CATCH_UP_LOOKS) {
            let upto = upto.filter(|_| sending.is_none());
            for member in self.laggards.without_hope(&look, upto.unwrap_or(0)) {
                tracing::warn!(member, "a member lags behind the retained log and will be sent a snapshot");
                self.peers.break_off_appends(member);
            }
        }
        Some(LOOK_INTERVAL)
    }
}

impl SnapshotPolicy {
    /// Whether a new snapshot would give back more room than is left. The one after it has nothing to give back until the
    /// state has rewritten as much again.
    async fn is_crowded(&self) -> bool {
        self.checkpoints.crowds_the_disk().await.unwrap_or_else(|error| {
            tracing::warn!(%error, "failed to measure the disk usage of the latest snapshot");
            false
        })
    }

    fn look(&self) -> Look {
        let metrics = self.raft.data_metrics();
        let now = metrics.borrow_watched();
        let index = |id: Option<LogId>| id.map_or(0, |id| id.index);
        let members = now.replication.iter().flatten().map(|(id, matched)| (*id, index(*matched)));
        let members: BTreeMap<NodeId, u64> = members.collect();
        let slowest = now
            .replication
            .as_ref()
            .map(|_| members.values().copied().fold(self.shipped.load(Ordering::Relaxed), u64::min));
        Look {
            applied: index(now.last_applied),
            snapshot: index(now.snapshot),
            purged: index(now.purged),
            slowest_member: slowest,
            last: index(now.last_log),
            members,
            sending: self.checkpoints.oldest_pinned().map(|id| id.index),
        }
    }
}

/// Members that lack entries which are to be cut, with how many they lacked when last looked at. openraft cuts nothing
/// that is on its way to a member: one that is slow, and never away, would keep the whole log.
#[derive(Default)]
pub(crate) struct Laggards(BTreeMap<NodeId, u64>);

impl Laggards {
    /// Those that have come no nearer to the end of the log since the last call.
    fn without_hope(&mut self, look: &Look, upto: u64) -> Vec<NodeId> {
        let behind = look.members.iter().filter(|(_, matched)| **matched < upto);
        let lags = behind.map(|(id, matched)| (*id, look.last.saturating_sub(*matched))).collect();
        let before = std::mem::replace(&mut self.0, lags);
        let falls_back = |(id, lag): &(&NodeId, &u64)| before.get(*id).is_some_and(|before| *lag >= before);
        self.0.iter().filter(falls_back).map(|(id, _)| *id).collect()
    }
}

fn ms(duration: Duration) -> u64 {
    duration.as_millis() as u64
}

/// Whether what was applied since the last snapshot is much, or old.
fn snapshot_due(look: &Look, marks: &LogMarks, bounds: &LogBounds, now_ms: u64) -> bool {
    let oldest_ms = marks.oldest_after_ms(look.snapshot);
    look.applied > look.snapshot
        && (marks.bytes_after(look.snapshot) >= bounds.snapshot_after_bytes
            || oldest_ms.is_some_and(|at_ms| now_ms.saturating_sub(at_ms) >= ms(bounds.snapshot_after)))
}

/// The end of the snapshot behind which the log stays, because its receiver goes on from there; `None` where none is
/// being sent, or for so long that the log has grown too much meanwhile.
fn kept_for_sending(look: &Look, marks: &LogMarks, bounds: &LogBounds) -> Option<u64> {
    look.sending.filter(|index| marks.bytes_after(*index) <= bounds.sending_bytes)
}

/// How far the log may be cut now, inclusive; `None` where it is not worth while.
fn purge_upto(look: &Look, marks: &LogMarks, bounds: &LogBounds, now_ms: u64) -> Option<u64> {
    // An entry may wait so long for its snapshot, and leaves in the rest of its day.
    let aged = marks.index_at(now_ms.saturating_sub(ms(LOG_AGE_MAX.saturating_sub(bounds.snapshot_after))));
    let budget = marks.index_within(bounds.keep_bytes);
    // Members within the budget are waited for; those further behind get a snapshot.
    let members = look.slowest_member.map_or(budget, |slowest| slowest.max(budget));
    let aged = aged.min(look.snapshot);
    // A thousand entries can be a gigabyte: the budget in bytes outranks the count.
    let counted = look.snapshot.saturating_sub(bounds.keep_entries).max(budget.min(look.snapshot));
    let kept = counted.min(members).max(aged);
    let upto = kept.min(kept_for_sending(look, marks, bounds).unwrap_or(u64::MAX));
    let bytes = marks.bytes_after(look.purged).saturating_sub(marks.bytes_after(upto));
    let worth_while = aged > look.purged
        || upto.saturating_sub(look.purged) >= bounds.cut_entries_min
        || bytes >= bounds.cut_bytes_min;
    (upto > look.purged && worth_while).then_some(upto)
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR_MS: u64 = 3600 * 1000;
    /// When the first entry of [`marks`] was proposed.
    const START_MS: u64 = 1_790_000_000_000;
    /// Soon after the last one.
    const NOW_MS: u64 = START_MS + HOUR_MS;

    /// 10,000 entries of 1 KiB within half an hour.
    fn marks() -> LogMarks {
        let mut marks = LogMarks::default();
        (1..=10_000).for_each(|index| marks.note(index, 1024, Some(START_MS + index * 180)));
        marks
    }

    fn bounds(keep_bytes: u64) -> LogBounds {
        let snapshot_after = Duration::from_millis(12 * HOUR_MS);
        LogBounds { keep_bytes, keep_entries: 100, snapshot_after, ..LogBounds::default() }
    }

    fn look() -> Look {
        Look { applied: 10_000, snapshot: 9_900, ..Look::default() }
    }

    #[test]
    fn the_log_is_kept_for_a_slow_member_within_the_budget_only() {
        let look = Look { slowest_member: Some(4_000), ..look() };
        assert_eq!(purge_upto(&look, &marks(), &bounds(1 << 30), NOW_MS), Some(4_000));
        let cut = purge_upto(&look, &marks(), &bounds(2 << 20), NOW_MS).unwrap();
        assert!(cut > 7_000, "{cut}: too far behind, it gets a snapshot");
        let all_there = Look { slowest_member: Some(10_000), ..look };
        assert_eq!(purge_upto(&all_there, &marks(), &bounds(1 << 30), NOW_MS), Some(9_800));
    }

    #[test]
    fn a_member_is_given_up_when_it_falls_back_behind_the_cut_and_not_while_it_catches_up() {
        let look =
            |last, slow, quick| Look { last, members: BTreeMap::from([(2, slow), (3, quick)]), ..Look::default() };
        let mut laggards = Laggards::default();
        assert!(laggards.without_hope(&look(10_000, 1_000, 9_999), 5_000).is_empty(), "seen for the first time");
        assert!(laggards.without_hope(&look(20_000, 12_000, 19_999), 15_000).is_empty(), "it catches up");
        assert_eq!(laggards.without_hope(&look(30_000, 13_000, 29_999), 25_000), [2]);
        assert!(laggards.without_hope(&look(40_000, 40_000, 39_999), 35_000).is_empty(), "it was given a snapshot");
    }

    #[test]
    fn the_log_after_a_snapshot_being_sent_is_kept_whatever_its_age() {
        let look = Look { slowest_member: Some(0), sending: Some(3_000), ..look() };
        assert_eq!(purge_upto(&look, &marks(), &bounds(0), NOW_MS + 24 * HOUR_MS), Some(3_000));
    }

    #[test]
    fn a_snapshot_that_takes_too_long_to_send_keeps_no_log() {
        let look = Look { slowest_member: Some(0), sending: Some(3_000), ..look() };
        // 7,000 entries of 1 KiB have come since.
        let cut = |sending_bytes| purge_upto(&look, &marks(), &LogBounds { sending_bytes, ..bounds(0) }, NOW_MS);
        assert_eq!(cut(16 << 20), Some(3_000));
        assert_eq!(cut(4 << 20), Some(9_900));
    }

    #[test]
    fn a_few_large_entries_keep_to_the_budget_too() {
        let mut marks = LogMarks::default();
        (1..=300).for_each(|index| marks.note(index, 256 << 10, Some(START_MS + index * 180)));
        let look = Look { applied: 300, snapshot: 300, slowest_member: Some(5), ..Look::default() };
        let bounds = LogBounds { keep_bytes: 16 << 20, ..LogBounds::default() };
        let cut = purge_upto(&look, &marks, &bounds, NOW_MS).unwrap();
        assert!((230..=245).contains(&cut), "{cut}: the last 64 are the budget");
    }

    #[test]
    fn old_entries_go_even_when_a_member_lacks_them() {
        let look = Look { slowest_member: Some(5), ..look() };
        assert_eq!(purge_upto(&look, &marks(), &bounds(1 << 30), NOW_MS), None);
        // Here an entry waits up to 12 hours for its snapshot and leaves within 12 more.
        let half = START_MS + 5_000 * 180 + 12 * HOUR_MS;
        let cut = purge_upto(&look, &marks(), &bounds(1 << 30), half).unwrap();
        assert!((4_600..=5_000).contains(&cut), "{cut}: to within a minute");
        assert_eq!(purge_upto(&look, &marks(), &bounds(1 << 30), half + 12 * HOUR_MS), Some(9_900));
    }

    #[test]
    fn a_restart_makes_no_entry_younger() {
        // What a restarted node knows is what it reads in its log: nothing of when it last built or purged.
        let unsnapshotted = Look { snapshot: 2_000, ..look() };
        let first_after_ms = START_MS + 2_001 * 180;
        let bounds = bounds(1 << 30);
        assert!(!snapshot_due(&unsnapshotted, &marks(), &bounds, first_after_ms + 11 * HOUR_MS));
        assert!(snapshot_due(&unsnapshotted, &marks(), &bounds, first_after_ms + 12 * HOUR_MS + 60_000));
        assert!(!snapshot_due(&Look { snapshot: 10_000, ..look() }, &marks(), &bounds, u64::MAX), "all is covered");
    }

    #[test]
    fn much_log_makes_a_snapshot_due_at_once() {
        let bounds = LogBounds { snapshot_after_bytes: 4 << 20, ..LogBounds::default() };
        assert!(snapshot_due(&Look { snapshot: 2_000, ..look() }, &marks(), &bounds, NOW_MS));
        assert!(!snapshot_due(&Look { snapshot: 9_000, ..look() }, &marks(), &bounds, NOW_MS));
    }

    #[test]
    fn nothing_beyond_the_snapshot_is_cut_and_nothing_for_a_few_entries() {
        let look = Look { snapshot: 500, slowest_member: Some(10_000), ..look() };
        assert_eq!(purge_upto(&look, &marks(), &bounds(0), NOW_MS), None);
        let old = NOW_MS + 13 * HOUR_MS;
        assert_eq!(purge_upto(&look, &marks(), &bounds(0), old), Some(500), "old, but only what a snapshot covers");
    }
}

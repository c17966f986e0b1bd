//! The age of the state after a restart, and the replicated time on a node that is cut off.
//!
//! A running node measures age on the clock since boot, which nobody can set. A restart may be a reboot, so only the wall
//! clock spans it. That clock is in doubt if it shows less time than the clock since boot proves.

use std::time::Duration;

use alert_core::search::recheck::TIME_MARGIN_MS;
use alert_runtime::{limits::CUT_OFF_AFTER, seam::Clock};
use alert_storage::records::{seal, unseal};
use serde::{Deserialize, Serialize};

pub const CLOCK_IN_DOUBT: &str = "it has restarted without a quorum, and its clock is in doubt";
/// The wall clock may lose this much against the clock since boot.
const CLOCK_TOLERANCE_MS: i64 = 5_000;
/// A power loss can take the last changes of the state, so the confirmations of some earlier states are kept too.
const CONFIRMATIONS_MAX: usize = 16;

/// Both clocks, in milliseconds.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub struct Now {
    wall_ms: i64,
    boot_ms: i64,
}

impl Now {
    pub fn of(clock: &dyn Clock) -> Self {
        Self { wall_ms: clock.wall_ms() as i64, boot_ms: clock.boot().as_millis() as i64 }
    }

    pub fn boot(self) -> Duration {
        Duration::from_millis(self.boot_ms as u64)
    }
}

/// A quorum has confirmed that a state with this index was fresh at this time since boot.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
struct Confirmation {
    applied_index: u64,
    boot_ms: i64,
}

/// The content of the file.
#[derive(Debug, Serialize, Deserialize)]
struct Saved {
    epoch: u64,
    at: Now,
    /// The replicated time at `at`.
    cluster_ms: i64,
    /// Oldest first.
    confirmations: Vec<Confirmation>,
}

/// The file of an earlier process.
struct Loaded {
    saved: Saved,
    /// When it was saved, on the present clock since boot. It is negative after a reboot.
    boot_ms: i64,
}

impl Loaded {
    /// The time since the file was saved. The clock that shows more counts.
    fn elapsed_ms(&self, now: Now) -> Option<i64> {
        let (by_wall, by_boot) = (now.wall_ms - self.saved.at.wall_ms, now.boot_ms - self.boot_ms);
        (by_wall + CLOCK_TOLERANCE_MS >= by_boot).then_some(by_wall.max(by_boot))
    }
}

#[derive(Default)]
pub struct Ages {
    loaded: Option<Loaded>,
    confirmations: Vec<Confirmation>,
    /// The replicated time of the last observation, if the state was fresh then.
    fresh_time_ms: Option<u64>,
    /// The replicated time minus the time since boot.
    offset_ms: Option<i64>,
    /// The `offset_ms` that the time of the first search since its last measurement implies.
    first_search_offset_ms: Option<i64>,
    /// A search has proved to be misdated, and that is not yet noted.
    pub was_wrong: bool,
}

/// Whether searches have got the right replicated time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Dating {
    /// All so far have, and later ones will be dated by the clock since boot.
    Right,
    Wrong,
    /// It shows once the node is fresh.
    Unchecked,
}

impl Ages {
    /// A missing or corrupt file, or one of another epoch, means that nothing is known.
    pub fn load(bytes: &[u8], epoch: u64, machine_id: Option<&str>, now: Now) -> Self {
        let saved = unseal::<(Saved, String)>(bytes).map(|(saved, id)| (saved, Some(id)));
        let saved = saved.or_else(|_| unseal::<Saved>(bytes).map(|saved| (saved, None)));
        let loaded = saved.ok().filter(|(it, _)| it.epoch == epoch).map(|(saved, saved_id)| {
            let least_ms = match saved_id.zip(machine_id) {
                // The disk may have moved to a machine that has been running for long.
                Some((before, now)) if before != now => 0,
                // Exact without a reboot, and too little with one.
                _ if now.boot_ms >= saved.at.boot_ms => now.boot_ms - saved.at.boot_ms,
                _ => now.boot_ms,
            };
            Loaded { boot_ms: now.boot_ms - least_ms.max(now.wall_ms - saved.at.wall_ms), saved }
        });
        Self { loaded, ..Self::default() }
    }

    /// The age of a state that no quorum has confirmed to this process.
    pub fn since_restart(&self, applied_index: u64, now: Now) -> Result<Duration, &'static str> {
        let unknown = "it has restarted without a quorum, and does not know the age of its data";
        let loaded = self.loaded.as_ref().ok_or(unknown)?;
        let confirmed =
            loaded.saved.confirmations.iter().rfind(|it| it.applied_index <= applied_index).ok_or(unknown)?;
        let age_ms = loaded.elapsed_ms(now).ok_or(CLOCK_IN_DOUBT)? + loaded.saved.at.boot_ms - confirmed.boot_ms;
        Ok(Duration::from_millis(age_ms.max(0) as u64))
    }

    /// Notes the replicated time of the state. A new one on a fresh node was proposed a moment ago.
    pub fn observe(&mut self, time_ms: u64, age: Option<Duration>, now: Now) {
        let fresh_time_ms = age.is_some_and(|age| age < CUT_OFF_AFTER).then_some(time_ms);
        if self.fresh_time_ms.zip(fresh_time_ms).is_some_and(|(before, after)| before != after) {
            let offset_ms = *self.offset_ms.insert(time_ms as i64 - now.boot_ms);
            self.was_wrong |=
                self.first_search_offset_ms.take().is_some_and(|it| it.abs_diff(offset_ms) > TIME_MARGIN_MS);
        }
        self.fresh_time_ms = fresh_time_ms;
    }

    /// Notes the time that a search got. A clock that stood still while the machine was off shows only afterwards.
    pub fn note_search(&mut self, at_ms: u64, now: Now) {
        self.first_search_offset_ms.get_or_insert(at_ms as i64 - now.boot_ms);
    }

    pub fn dating(&self) -> Dating {
        match self.offset_ms {
            _ if self.was_wrong => Dating::Wrong,
            Some(_) if self.first_search_offset_ms.is_none() => Dating::Right,
            _ => Dating::Unchecked,
        }
    }

    /// The present replicated time. This node's wall clock counts only until the node has seen that time move.
    pub fn cluster_ms(&self, now: Now) -> u64 {
        let from_file = || self.loaded.as_ref().and_then(|it| Some(it.saved.cluster_ms + it.elapsed_ms(now)?));
        self.offset_ms.map(|offset| now.boot_ms + offset).or_else(from_file).unwrap_or(now.wall_ms) as u64
    }

    /// Adds a confirmation, and returns the new file.
    pub fn save(
        &mut self,
        epoch: u64,
        applied_index: u64,
        proven_at: Duration,
        machine_id: Option<&str>,
        now: Now,
    ) -> Vec<u8> {
        self.confirmations.retain(|it| it.applied_index < applied_index);
        self.confirmations.push(Confirmation { applied_index, boot_ms: proven_at.as_millis() as i64 });
        self.confirmations.drain(..self.confirmations.len().saturating_sub(CONFIRMATIONS_MAX));
        let (cluster_ms, confirmations) = (self.cluster_ms(now) as i64, self.confirmations.clone());
        let saved = Saved { epoch, at: now, cluster_ms, confirmations };
        machine_id.map_or_else(|| seal(&saved), |id| seal(&(&saved, id)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn at(wall_s: i64, boot_s: i64) -> Now {
        Now { wall_ms: wall_s * 1000, boot_ms: boot_s * 1000 }
    }

    /// Saved at wall time 5,000 and 1,000 s after boot. Index 7 was then 11 s old, and index 9 was 1 s old.
    fn file() -> Vec<u8> {
        let mut ages = Ages::default();
        ages.save(1, 7, Duration::from_secs(989), None, at(4990, 990));
        ages.save(1, 9, Duration::from_secs(999), None, at(5000, 1000))
    }

    #[test]
    fn the_age_spans_a_restart_and_a_reboot_unless_the_clock_has_lost_time() {
        for (started, now, index, age_s) in [
            (at(5060, 1060), at(5100, 1100), 9, Ok(101)),
            (at(5060, 1060), at(5100, 1100), 8, Ok(111)),
            (at(5060, 20), at(5100, 60), 9, Ok(101)),
            (at(5060, 20), at(5700, 60), 9, Ok(701)),
            (at(5010, 1060), at(5050, 1100), 9, Err(CLOCK_IN_DOUBT)),
            (at(5010, 20), at(5050, 60), 9, Err(CLOCK_IN_DOUBT)),
            (at(5060, 20), at(5070, 60), 9, Err(CLOCK_IN_DOUBT)),
            (at(0, 20), at(5100, 60), 9, Ok(101)),
        ] {
            let age = Ages::load(&file(), 1, None, started).since_restart(index, now);
            assert_eq!(age.map(|it| it.as_secs()), age_s, "{started:?} {now:?}");
        }
    }

    #[test]
    fn the_uptime_of_another_machine_says_nothing_of_the_age() {
        let file = Ages::default().save(1, 9, Duration::from_secs(999), Some("a"), at(5000, 1000));
        let age =
            |machine_id, now| Ages::load(&file, 1, Some(machine_id), now).since_restart(9, now).map(|it| it.as_secs());
        assert_eq!([age("b", at(5060, 2_592_000)), age("b", at(5060, 500))], [Ok(61), Ok(61)]);
        assert_eq!([age("a", at(5060, 2_592_000)), age("b", at(4000, 20))], [Err(CLOCK_IN_DOUBT); 2]);
    }

    #[test]
    fn nothing_is_known_of_an_earlier_state_or_another_epoch_or_from_a_damaged_file() {
        let (now, whole) = (at(5060, 1060), file());
        assert!(Ages::load(&whole, 1, None, now).since_restart(6, now).is_err());
        assert!(Ages::load(&whole, 2, None, now).since_restart(9, now).is_err());
        for length in 0..whole.len() {
            assert!(Ages::load(&whole[..length], 1, None, now).since_restart(9, now).is_err());
        }
    }

    #[test]
    fn a_clock_that_stood_still_during_a_reboot_shows_once_the_node_is_fresh() {
        for (time_ms, dating) in [(5_041_000, Dating::Right), (5_641_000, Dating::Wrong)] {
            let mut ages = Ages::load(&file(), 1, None, at(5020, 20));
            ages.note_search(ages.cluster_ms(at(5030, 30)), at(5030, 30));
            ages.observe(time_ms - 1000, Some(Duration::ZERO), at(5040, 40));
            assert_eq!(ages.dating(), Dating::Unchecked);
            ages.observe(time_ms, Some(Duration::ZERO), at(5041, 41));
            assert_eq!(ages.dating(), dating);
        }
    }

    #[test]
    fn the_replicated_time_does_not_depend_on_a_wrong_wall_clock() {
        let (mut ages, fresh) = (Ages::default(), Some(Duration::ZERO));
        ages.observe(1_000, fresh, at(9000, 10));
        ages.observe(70_000, fresh, at(9001, 11));
        ages.observe(71_000, Some(Duration::from_secs(50)), at(9061, 71));
        assert_eq!(ages.cluster_ms(at(100, 81)), 140_000);
        let file = ages.save(1, 9, Duration::from_secs(11), None, at(9071, 81));
        assert_eq!(Ages::load(&file, 1, None, at(9171, 5)).cluster_ms(at(9171, 5)), 240_000);
    }
}

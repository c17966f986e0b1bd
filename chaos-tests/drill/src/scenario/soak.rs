//! Generates a long scenario of random faults from a seed.

use anyhow::{Context, ensure};
use rand::{Rng, SeedableRng, rngs::StdRng, seq::IndexedRandom};
use serde::{Deserialize, Serialize};

use super::{Fault, Kind, SECONDS_MAX, Scenario, Target, within};

/// The kinds that a soak draws from by default. A local cluster needs neither root nor other programs for them.
pub const SOAK_KINDS: [Kind; 7] =
    [Kind::Kill, Kind::Stop, Kind::Pause, Kind::Isolate, Kind::PartitionOutbound, Kind::PartitionInbound, Kind::Slow];
/// The time without a fault before each fault.
const QUIET_S: f64 = 3.0;
/// Between the starts of overlapping faults.
const STAGGER_S: f64 = 0.5;

/// Leaves enough CPU for the default load.
const BUSY_THREADS_PER_CORE: u32 = 6;

/// The `[random]` table of a scenario.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Random {
    pub duration_s: u32,
    /// The faults that overlap, each on another node.
    pub at_once: usize,
    /// No fault restarts the nodes of the first site, so that a leak shows in their memory.
    #[serde(default)]
    pub spare_first_site: bool,
}

/// The settings of a soak.
#[derive(Debug, Clone)]
pub struct Soak {
    pub seed: u64,
    pub duration_s: f64,
    pub kinds: Vec<Kind>,
    /// `None`: the leader or a follower, at random.
    pub target: Option<Target>,
}

impl Soak {
    /// Replaces the faults of `base` with random ones. They overlap only if its `[random]` table says so.
    pub fn scenario(&self, base: Scenario) -> anyhow::Result<Scenario> {
        within("--duration-s", self.duration_s, 15.0..=SECONDS_MAX)?;
        for kind in [
            Kind::Replace,
            Kind::Restore,
            Kind::Overload,
            Kind::Flood,
            Kind::Surge,
            Kind::FallBehind,
            Kind::Link,
            Kind::SwitchMajority,
            Kind::SiteLoss,
        ] {
            ensure!(!self.kinds.contains(&kind), "a soak cannot repeat the kind {kind}: run its scenario instead");
        }
        ensure!(self.target != Some(Target::Each), "a soak cannot use the target each: choose another");
        let mut random = StdRng::seed_from_u64(self.seed);
        let mut faults: Vec<Fault> = Vec::new();
        let at_once = base.random.map_or(1, |random| random.at_once);
        loop {
            let kind = *self.kinds.choose(&mut random).context("a soak needs a kind of fault: name one in --faults")?;
            let overlapping = &faults[faults.len() - faults.len() % at_once..];
            let is_leader_free = overlapping.iter().all(|fault| fault.target != Some(Target::Leader));
            let role = if random.random_bool(0.6) && is_leader_free { Target::Leader } else { Target::Follower };
            let restarts = matches!(kind, Kind::Kill | Kind::Stop | Kind::DiskFull | Kind::PowerLoss | Kind::Wipe);
            let role = if restarts && base.random.is_some_and(|random| random.spare_first_site) {
                let others = base.cluster.sites.get(1..).unwrap_or_default();
                Target::Site(others.choose(&mut random).context("spare_first_site needs a second site")?.clone())
            } else {
                role
            };
            let after_all_s = faults.iter().map(Fault::end_s).fold(0.0, f64::max) + QUIET_S;
            let at_s = overlapping.last().map_or(after_all_s, |before| before.at_s + STAGGER_S);
            // A node takes several seconds to notice a disk or clock fault.
            let is_gradual = matches!(
                kind,
                Kind::DiskFull | Kind::DiskStall | Kind::ClockJump | Kind::CpuBusy | Kind::SlowAuditDisk
            );
            let for_s = if is_gradual { 10 } else { random.random_range(4..=7) };
            // A hung job is overdue after a minute.
            let for_s = if kind == Kind::StoreHang { 65 } else { for_s };
            let delay_factor = match kind {
                Kind::Slow => 1,
                // On a node without callers, a shorter delay has no visible effect.
                Kind::SlowAuditDisk => 26,
                _ => 6,
            };
            let fault = Fault {
                delay_ms: kind.has_delay().then(|| random.random_range(50..=150) * delay_factor),
                offset_s: (kind == Kind::ClockJump).then(|| random.random_range(60..=3600)),
                threads_per_core: (kind == Kind::CpuBusy).then_some(BUSY_THREADS_PER_CORE),
                ..Fault::new(kind, self.target.clone().unwrap_or(role), at_s, for_s.into())
            };
            if fault.end_s() > self.duration_s {
                let description =
                    format!("{} random faults, {at_once} at a time, from seed {}.", faults.len(), self.seed);
                return Ok(Scenario { description, faults, random: None, ..base });
            }
            faults.push(fault);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_spared_site_is_never_restarted() {
        let random = Some(Random { duration_s: 600, at_once: 1, spare_first_site: true });
        let soak = Soak { seed: 1, duration_s: 600.0, kinds: vec![Kind::Kill, Kind::Wipe], target: None };
        let faults = soak.scenario(Scenario { random, ..Scenario::default() }).unwrap().faults;
        let targets =
            std::collections::BTreeSet::from_iter(faults.into_iter().map(|it| it.target.unwrap().to_string()));
        assert_eq!(Vec::from_iter(targets), ["site:edi", "site:man"]);
    }

    #[test]
    fn a_seed_gives_the_same_valid_faults_one_at_a_time() {
        let of = |seed| {
            let soak = Soak { seed, duration_s: 600.0, kinds: SOAK_KINDS.to_vec(), target: None };
            soak.scenario(Scenario::default()).unwrap()
        };
        let scenario = of(1);
        scenario.validate().unwrap();
        assert_eq!(scenario, of(1));
        assert_ne!(scenario.faults, of(2).faults);
        assert!(scenario.faults.windows(2).all(|pair| pair[0].end_s() < pair[1].at_s));
        assert!(SOAK_KINDS.iter().all(|kind| scenario.uses(|used| used == *kind)));
    }
}

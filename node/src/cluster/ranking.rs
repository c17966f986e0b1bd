//! Ranks the voters as leaders. Every leadership transfer uses this ranking.

use std::time::Duration;

use alert_core::mutants::Mutant;
use alert_raft::transport::link::{Fitness, Offer};
use alert_runtime::limits::SERVED_STALENESS_MAX;
use alert_storage::types::NodeId;

/// A voter is slow if its latency exceeds twice the best one by this much.
const MARGIN: Duration = Duration::from_millis(200);

#[derive(Debug, Clone, Copy)]
pub struct Voter {
    pub id: NodeId,
    pub offer: Offer,
    /// It lacks much of the log.
    pub lags: bool,
    /// The number of members with which its link is broken.
    pub unreached: usize,
    /// The position of its site among the preferred ones.
    pub site: usize,
}

/// Why a leader should hand over.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reason {
    Unfit,
    /// It is impaired or slow.
    Degraded,
    /// Another voter reaches more members.
    Reach,
    Site,
}

/// Returns the best of `others`, and the reason if they are better than the `leader`.
pub fn successors(leader: &Voter, others: &[Voter]) -> (Vec<NodeId>, Option<Reason>) {
    let is_too_slow = |voter: &Voter| voter.offer.latency >= Some(SERVED_STALENESS_MAX);
    let class = |voter: &Voter| {
        // Such a voter would be as impaired once it leads. A slow audit disk, for example, is idle until then.
        let is_no_better = leader.offer.fitness == Fitness::Impaired && is_too_slow(leader) && is_too_slow(voter);
        let fitness = voter.offer.fitness.max(if is_no_better { Fitness::Impaired } else { Fitness::Fit });
        (fitness == Fitness::Unfit, voter.lags, fitness)
    };
    let rank = |voter: &Voter| {
        let rivals = others.iter().chain([leader]).filter(|other| class(other) == class(voter));
        let limit = rivals.filter_map(|other| other.offer.latency).min().map(|fastest| 2 * fastest + MARGIN);
        // A voter of an old release reports no latency, and counts as neither faster nor slower than the leader.
        let is_slow = limit.is_some() && voter.offer.latency.or(leader.offer.latency) > limit;
        let unreached = if Mutant::ReachIgnored.is_planted() { 0 } else { voter.unreached };
        // A member that is cut off answers no search, which is worse than slow writes until those fail searches too.
        ((class(voter), is_slow && is_too_slow(voter)), unreached, is_slow, voter.site)
    };
    let (own, Some(best)) = (rank(leader), others.iter().map(rank).min()) else { return (Vec::new(), None) };
    let reason = match (own, best) {
        (_, (((true, ..), _), ..)) => None,
        ((((true, ..), _), ..), _) => Some(Reason::Unfit),
        _ if best.0 < own.0 => Some(Reason::Degraded),
        _ if (best.0, best.1) < (own.0, own.1) => Some(Reason::Reach),
        _ if (best.0, best.1, best.2) < (own.0, own.1, own.2) => Some(Reason::Degraded),
        _ => (best < own).then_some(Reason::Site),
    };
    (others.iter().filter(|voter| rank(voter) == best).map(|voter| voter.id).collect(), reason)
}

#[cfg(test)]
mod tests {
    use super::{Fitness::*, *};

    /// Node 1 leads. A latency of 0 is unknown.
    fn voters(all: [(Fitness, u64, usize); 3]) -> Vec<Voter> {
        let voter = |(id, (fitness, ms, site))| Voter {
            id,
            offer: Offer { fitness, latency: (ms > 0).then(|| Duration::from_millis(ms)) },
            lags: false,
            unreached: 0,
            site,
        };
        (1..).zip(all).map(voter).collect()
    }

    #[test]
    fn conditions_outrank_latency_and_latency_outranks_the_site() {
        for (all, best, reason) in [
            ([(Fit, 5, 0), (Fit, 1, 0), (Fit, 9, 0)], &[2, 3][..], None),
            ([(Fit, 900, 0), (Fit, 700, 0), (Fit, 400, 0)], &[2, 3], None),
            ([(Fit, 300, 0), (Fit, 5, 1), (Fit, 0, 0)], &[2], Some(Reason::Degraded)),
            ([(Fit, 300, 0), (Impaired, 5, 0), (Unfit, 5, 0)], &[2], None),
            ([(Impaired, 5, 0), (Impaired, 5, 0), (Fit, 300, 1)], &[3], Some(Reason::Degraded)),
            ([(Impaired, 2000, 0), (Fit, 2000, 0), (Fit, 1500, 0)], &[2, 3], None),
            ([(Unfit, 5, 0), (Unfit, 5, 0), (Impaired, 2000, 1)], &[3], Some(Reason::Unfit)),
            ([(Refusing, 5, 0), (Refusing, 5, 0), (Impaired, 5, 1)], &[3], Some(Reason::Degraded)),
            ([(Impaired, 5, 0), (Fit, 2000, 0), (Fit, 1500, 0)], &[2, 3], Some(Reason::Degraded)),
            ([(Unfit, 900, 1), (Unfit, 5, 0), (Unfit, 5, 0)], &[2, 3], None),
            ([(Fit, 5, 2), (Fit, 300, 0), (Fit, 0, 1)], &[3], Some(Reason::Site)),
        ] {
            let all = voters(all);
            assert_eq!(successors(&all[0], &all[1..]), (best.to_vec(), reason), "{all:?}");
        }
    }

    #[test]
    fn reach_outranks_the_site_but_not_fitness() {
        for (third, reason) in [(Fit, Some(Reason::Reach)), (Impaired, None)] {
            let mut all = voters([(Fit, 5, 0), (Fit, 5, 1), (third, 5, 2)]);
            (all[0].unreached, all[1].unreached) = (1, 1);
            assert_eq!(successors(&all[0], &all[1..]).1, reason);
            assert_eq!(successors(&all[2], &all[..2]).1.is_none(), reason.is_some(), "it is not handed back");
        }
    }

    #[test]
    fn reach_outranks_a_latency_that_fails_no_search() {
        for (ms, reason) in [(300, Some(Reason::Reach)), (1500, None)] {
            let mut all = voters([(Fit, 5, 0), (Fit, 5, 0), (Fit, ms, 0)]);
            (all[0].unreached, all[1].unreached) = (1, 1);
            assert_eq!(successors(&all[0], &all[1..]).1, reason);
            assert_eq!(successors(&all[2], &all[..2]).1.is_none(), reason.is_some(), "it is not handed back");
        }
    }

    #[test]
    fn only_an_unfit_leader_hands_over_to_a_lagging_voter() {
        for (fitness, reason) in [(Impaired, None), (Unfit, Some(Reason::Unfit))] {
            let all = voters([(fitness, 900, 1), (Fit, 5, 0), (Fit, 5, 0)]);
            assert_eq!(successors(&all[0], &[Voter { lags: true, ..all[1] }]).1, reason);
        }
    }

    #[test]
    fn leadership_never_returns_while_the_offers_stay_the_same() {
        let kinds = [Fit, Impaired, Refusing, Unfit]
            .map(|fitness| [5, 150, 400, 1100, 3000].map(|ms| [0, 1].map(|site| (fitness, ms, site))));
        let kinds = kinds.as_flattened().as_flattened();
        for number in 0..kinds.len().pow(3) {
            let mut all = voters([0, 1, 2].map(|digit| kinds[number / kinds.len().pow(digit) % kinds.len()]));
            let mut leaders = vec![1];
            while let (best, Some(_)) = successors(&all[0], &all[1..]) {
                assert!(!leaders.contains(&best[0]), "{all:?} after {leaders:?}");
                leaders.push(best[0]);
                all.sort_by_key(|voter| voter.id != best[0]);
            }
        }
    }
}

//! Confirms from the polls that a fault took effect. A command that succeeds does not prove that.

use std::time::Duration;

use alert_harness::traffic::percentile;

use super::timeline::Outage;
use crate::{
    monitor::POLL_TIMEOUT,
    recording::{Injection, Poll, Recording, Status},
    scenario::Kind,
};

/// A node whose applied index does not move for this long, while another node's does, has stalled.
const STALL_MIN_US: u64 = 1_500_000;

/// Returns the evidence for the fault's effect, or the evidence that is missing.
pub(super) fn confirm(recording: &Recording, outages: &[Outage], injection: &Injection) -> Result<String, String> {
    let during = During { recording, outages, injection };
    let (expected, shows): (&str, fn(&During<'_>, u64) -> bool) = match injection.fault.kind {
        Kind::Overload | Kind::Flood if injection.rejected == 0 => {
            return Err("no search of the partner was rejected".to_owned());
        }
        Kind::Overload => return Ok(format!("{} searches of the partner were rejected", injection.rejected)),
        Kind::Flood => {
            let (from, until) = (injection.started_us, injection.healing_us);
            let [before, during] = [from.saturating_sub(until - from)..from, from..until]
                .map(|span| super::service::search_p99_ms(recording, &span));
            let rejected = injection.rejected;
            return Ok(format!(
                "{rejected} calls of the partner were rejected; the national p99 went from {before:.1} to {during:.1} ms"
            ));
        }
        Kind::Surge => return super::surge::effect(injection.surge.as_ref().map(|it| it.undated).unwrap_or_default()),
        Kind::Link if injection.affected_bytes == 0 => return Err("it affected no packet".to_owned()),
        Kind::Link => return Ok(format!("{} bytes were delayed or held back", injection.affected_bytes)),
        Kind::SwitchMajority => {
            let was_voter = |node| injection.targets.iter().any(|it| it.id == node && it.voter);
            let is_demoted = during.statuses().any(|(poll, status)| was_voter(poll.node) && status.is_learner);
            return evidence(is_demoted, "a voter of the site became a read replica");
        }
        Kind::StoreHang => return evidence(during.fails("tasks", None), "a node reported an overdue task"),
        Kind::CpuBusy => {
            let before = during.status_at(injection.started_us).filter(|status| !status.members.is_empty());
            return evidence(
                before.is_some_and(|status| status.members.iter().all(|node| during.is_slower(*node))),
                "every node answered more slowly",
            );
        }
        Kind::DiskLow => ("reported a nearly full disk", |during, node| during.fails("space", Some(node))),
        Kind::Slow => ("answered more slowly", |during, node| during.is_slower(node)),
        Kind::ClockJump => ("had a wrong clock", |during, node| during.has_wrong_clock(node)),
        Kind::DiskStall => ("stalled", |during, node| during.is_down(node) || during.has_stalled(node)),
        Kind::SlowDisk | Kind::SlowAuditDisk => ("slowed down", |during, node| {
            during.fails("disks", Some(node))
                || during.is_down(node)
                || during.has_stalled(node)
                || during.is_slower(node)
                || during.applies_in_steps(node)
        }),
        Kind::Replace | Kind::Wipe => ("left the membership", |during, node| during.is_replaced(node)),
        Kind::Restore | Kind::SiteLoss => ("gave way to a new epoch", |during, _| during.has_new_epoch()),
        // A node that only lost its quorum is not ready either, but it still responds.
        Kind::Kill | Kind::Stop | Kind::Pause | Kind::PowerLoss | Kind::FallBehind => {
            ("stayed down until healing", |during, node| during.is_down(node) && during.ends_silent(node))
        }
        Kind::Isolate | Kind::PartitionOutbound | Kind::PartitionInbound | Kind::DiskFull => {
            ("became unavailable", |during, node| during.is_down(node))
        }
    };
    match injection.targets.iter().find(|target| !shows(&during, target.id)) {
        Some(target) => Err(format!("node {} never {expected}", target.id)),
        None => Ok(format!("every target {expected}")),
    }
}

fn evidence(is_seen: bool, what: &str) -> Result<String, String> {
    if is_seen { Ok(what.into()) } else { Err(format!("not seen: {what}")) }
}

/// The observations around one fault.
struct During<'a> {
    recording: &'a Recording,
    outages: &'a [Outage],
    injection: &'a Injection,
}

impl During<'_> {
    fn covers(&self, poll: &Poll) -> bool {
        (self.injection.started_us..self.injection.healing_us).contains(&poll.called_us)
    }

    fn statuses(&self) -> impl Iterator<Item = (&Poll, &Status)> {
        self.recording.statuses().filter(|(poll, _)| self.covers(poll))
    }

    /// The newest status of a ready node up to a time.
    fn status_at(&self, time_us: u64) -> Option<&Status> {
        let known = self.recording.statuses().filter(|(poll, status)| status.ready && poll.returned_us <= time_us);
        known.map(|(_, status)| status).max_by_key(|status| (status.epoch, status.applied_index))
    }

    fn before_and_after(&self) -> Option<(&Status, &Status)> {
        self.status_at(self.injection.started_us).zip(self.status_at(self.injection.recovered_us.unwrap_or(u64::MAX)))
    }

    fn fails(&self, check: &str, node: Option<u64>) -> bool {
        self.statuses().any(|(poll, status)| {
            node.is_none_or(|node| poll.node == node) && status.failing.iter().any(|it| it == check)
        })
    }

    fn is_down(&self, node: u64) -> bool {
        let Injection { started_us, healing_us, .. } = *self.injection;
        self.outages
            .iter()
            .any(|outage| outage.node == node && outage.from_us < healing_us && outage.until_us > started_us)
    }

    /// True if the node did not answer its last poll before healing.
    fn ends_silent(&self, node: u64) -> bool {
        let mut polls = self.recording.polls.iter().filter(|poll| poll.node == node);
        polls.rfind(|poll| poll.returned_us < self.injection.healing_us).is_some_and(|poll| poll.status.is_none())
    }

    /// The delay applies in both directions. A rise of the median by the delay in one direction is enough.
    fn is_slower(&self, node: u64) -> bool {
        let median = |select: &dyn Fn(&Poll) -> bool| {
            let polls = self.recording.polls.iter().filter(|poll| poll.node == node && select(poll));
            let times = polls.map(|poll| Duration::from_micros(poll.returned_us.saturating_sub(poll.called_us)));
            percentile(&times.collect::<Vec<_>>(), 50)
        };
        let usual = median(&|poll| poll.is_ready() && poll.returned_us < self.injection.started_us);
        let rise = self.injection.fault.delay_ms.map_or(usual / 2, |delay_ms| Duration::from_millis(delay_ms.into()));
        // No poll lasts longer than its timeout.
        median(&|poll| self.covers(poll)) >= usual + rise.min(POLL_TIMEOUT / 2)
    }

    /// The node sees other clocks as wrong, or another node sees its clock as wrong.
    fn has_wrong_clock(&self, node: u64) -> bool {
        self.statuses().any(|(poll, status)| {
            status.failing.iter().any(|check| match check.strip_prefix("clock of node ") {
                Some(other) => poll.node == node || other.parse() == Ok(node),
                None => poll.node == node && check == "time",
            })
        })
    }

    fn has_stalled(&self, node: u64) -> bool {
        let own: Vec<_> = self.statuses().filter(|(poll, _)| poll.node == node).collect();
        let gave_up_leadership = own.windows(2).any(|pair| pair[0].1.leads && !pair[1].1.leads);
        gave_up_leadership
            || own.chunk_by(|one, next| one.1.applied_index == next.1.applied_index).any(|run| {
                let ((first, status), (last, _)) = (run[0], run[run.len() - 1]);
                last.called_us >= first.called_us + STALL_MIN_US
                    && self.status_at(last.called_us).is_some_and(|newest| newest.applied_index > status.applied_index)
            })
    }

    /// Entries are applied after their fsync, so the applied index moves in fewer polls than before the fault.
    fn applies_in_steps(&self, node: u64) -> bool {
        let moving_share = |select: &dyn Fn(&Poll) -> bool| {
            let own: Vec<_> = self.recording.statuses().filter(|(poll, _)| poll.node == node && select(poll)).collect();
            let moves = own.windows(2).filter(|pair| pair[0].1.applied_index != pair[1].1.applied_index);
            moves.count() as f64 / own.len() as f64
        };
        let before = self.recording.measured_from_us..self.injection.started_us;
        moving_share(&|poll| self.covers(poll)) < 0.7 * moving_share(&|poll| before.contains(&poll.called_us))
    }

    fn is_replaced(&self, node: u64) -> bool {
        self.before_and_after().is_some_and(|(before, after)| {
            let has_left = before.members.contains(&node) && !after.members.contains(&node);
            has_left && after.members.len() >= before.members.len()
        })
    }

    fn has_new_epoch(&self) -> bool {
        self.before_and_after().is_some_and(|(before, after)| after.epoch > before.epoch)
    }
}

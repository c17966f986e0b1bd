//! Injects and heals the faults at their times. Every fault that was begun is healed, however the schedule ends.

use std::{collections::BTreeSet, time::Duration};

use alert_harness::process::wait_until;
use anyhow::Context;

use super::Drill;
use crate::{
    cluster::Injector,
    load::{Flood, Surge, listing},
    plan::{Member, Quorum, Step, affected, ids, names},
    recording::{Injection, Listing},
    scenario::{Fault, Kind},
};

/// How long a fault waits for its target while another fault is in place. The wait prolongs that fault.
const OVERLAP_WAIT_LIMIT: Duration = Duration::from_secs(10);

/// A fault that is in place.
struct Active {
    /// Its position in the recording.
    index: usize,
    end_s: f64,
    flood: Option<Flood>,
    surge: Option<Surge>,
}

impl Drill<'_> {
    /// The schedule's time stops while a fault is injected or healed and while the cluster recovers. So faults overlap
    /// exactly as they do in the plan.
    pub(super) async fn run_schedule(&mut self, injector: &mut impl Injector, steps: &[Step]) {
        let mut waiting = steps.iter().map(|step| &step.fault).peekable();
        // Ordered by their end, the earliest last.
        let mut active: Vec<Active> = Vec::new();
        let mut now_s = 0.0;
        loop {
            let next_end_s = active.last().map(|fault| fault.end_s);
            let next = waiting.next_if(|fault| self.is_going_well() && next_end_s.is_none_or(|end| fault.at_s < end));
            let Some(next_s) = next.map(|fault| fault.at_s).or(next_end_s) else { return };
            if self.is_going_well() {
                self.pause(next_s - now_s).await;
                now_s = next_s;
            }
            if let Some(fault) = next {
                let begun = self.inject(injector, fault, &active).await;
                active.extend(begun);
                active.sort_by(|one, other| other.end_s.total_cmp(&one.end_s));
            } else if let Some(ended) = active.pop() {
                self.heal(injector, ended).await;
                if active.is_empty() {
                    self.recover().await;
                }
            }
        }
    }

    /// Returns `None` if nothing was done to the cluster.
    async fn inject(&mut self, injector: &mut impl Injector, fault: &Fault, active: &[Active]) -> Option<Active> {
        let busy = active
            .iter()
            .map(|it| &self.recording.faults[it.index])
            .flat_map(|it| affected(&it.fault, &it.targets))
            .collect();
        let (targets, quorum) = self
            .stop
            .unless_requested(self.resolve(fault, &busy))
            .await
            .and_then(|resolved| self.note(resolved.with_context(|| format!("cannot {fault}"))))?;
        if !self.allows(quorum) {
            self.stop.request(format!("'{fault}' was not injected, because other nodes are not ready ({quorum})"));
            return None;
        }
        self.targeted.lock().extend(ids(&targets));
        self.clock.say(format!("INJECT {fault}: {}", names(&targets)));
        let started_us = self.clock.now_us();
        let (mut flood, mut surge) = (None, None);
        let injected = if fault.kind.is_partner_load() {
            let start = |partner| {
                fault.searches_per_s.map_or_else(|| Flood::saturate(partner), |rate| Flood::start(partner, rate))
            };
            flood = self.clients.partner.as_ref().map(start);
            flood.as_ref().map(drop).context("there is no partner client")
        } else if let (Kind::Surge, Some(client)) = (fault.kind, &self.clients.surge) {
            surge = Some(Surge::start(client).await);
            Ok(())
        } else {
            injector.inject(fault, &targets).await
        };
        let failed = self.note(injected.with_context(|| format!("failed to inject '{fault}'"))).is_none();
        let injected_us = self.clock.now_us();
        self.recording.faults.push(Injection {
            fault: fault.clone(),
            targets,
            started_us,
            injected_us,
            healing_us: injected_us,
            recovered_us: None,
            rejected: 0,
            affected_bytes: 0,
            failed,
            surge: None,
        });
        let (index, scenario) = (self.recording.faults.len() - 1, &self.recording.scenario);
        if !failed && scenario.load.list_during_cut && scenario.cuts_port(fault) {
            let missed = self.stop.unless_requested(self.list_person(index)).await;
            let listing = missed.and_then(|missed| self.note(missed));
            self.recording.listings.extend(listing);
        }
        Some(Active { index, end_s: fault.end_s(), flood, surge })
    }

    /// Lists a person whom the port that fault `index` has cut off then misses.
    async fn list_person(&self, index: usize) -> anyhow::Result<Listing> {
        let node = self.recording.faults[index].targets.first().context("the port has no node")?;
        let site = self.clients.sites.iter().find(|it| it.name == node.site).context("the port has no clients")?;
        let age = Duration::from_secs(self.recording.scenario.load.accept_age_s.into());
        let (bureau, port) = (&self.clients.sites[0].bureau, site.search.at_node(&node.address).accepting_age(age));
        let listing = listing::miss(bureau, &port, index as u64, self.clock, self.recovery_limit()).await?;
        self.clock.say(format!("listed a person, whom a search of older data at {} has missed", node.site));
        Ok(listing)
    }

    /// Gives the second checks as long as a recovery may take.
    pub(super) async fn await_findings(&mut self) {
        for index in 0..self.recording.listings.len() {
            let (bureau, missed) = (&self.clients.sites[0].bureau, &self.recording.listings[index]);
            let found = self.stop.unless_requested(listing::has_finding(bureau, missed, self.recovery_limit())).await;
            self.recording.listings[index].has_finding = found.and_then(|found| self.note(found));
        }
    }

    /// Returns the targets and the quorum without them. The plan assumed a leader and healthy nodes, so this waits for
    /// both.
    async fn resolve(&self, fault: &Fault, busy: &BTreeSet<u64>) -> anyhow::Result<(Vec<Member>, Quorum)> {
        let resolve = || {
            let observed = self.monitor.observed.lock();
            let (topology, mut missing) = (observed.topology(), observed.not_ready());
            let targets = topology.resolve(fault, busy)?;
            missing.extend(busy.iter().copied().chain(affected(fault, &targets)));
            anyhow::Ok((targets, topology.quorum_without(&missing)))
        };
        let limit = if busy.is_empty() { self.recovery_limit() } else { OVERLAP_WAIT_LIMIT };
        let allowed = || async { Ok(resolve().ok().filter(|(_, quorum)| self.allows(*quorum))) };
        // After the limit, one more attempt gives the reason.
        wait_until("a target", limit, allowed).await.or_else(|_| resolve())
    }

    fn allows(&self, quorum: Quorum) -> bool {
        quorum.is_kept() || self.recording.scenario.loses_quorum
    }

    async fn heal(&mut self, injector: &mut impl Injector, active: Active) {
        let injection = &mut self.recording.faults[active.index];
        injection.healing_us = self.clock.now_us();
        self.clock.say(format!("HEAL {}: {}", injection.fault, names(&injection.targets)));
        if injection.fault.kind.is_partner_load() {
            injection.rejected = active.flood.map_or(0, Flood::stop);
            return;
        }
        if let Some(surge) = active.surge {
            self.recording.faults[active.index].surge = self.note(surge.stop().await);
            return;
        }
        injection.affected_bytes = injector.affected_bytes(&injection.fault);
        let healed = injector.heal(&injection.fault, &injection.targets).await;
        let healed = healed.with_context(|| format!("FAILED TO HEAL '{}'", injection.fault));
        self.recording.faults[active.index].failed |= self.note(healed).is_none();
    }

    async fn recover(&mut self) {
        let recovered_us = self.wait_recovered().await;
        for injection in self.recording.faults.iter_mut().filter(|injection| injection.recovered_us.is_none()) {
            injection.recovered_us = recovered_us;
        }
        if recovered_us.is_some() {
            self.targeted.lock().clear();
        }
    }
}

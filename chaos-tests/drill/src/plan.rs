//! Resolves the targets of a scenario's faults, and works out their effect on the quorum.

use std::collections::BTreeSet;

use alert_cluster_config::identity::certifies;
use anyhow::{Context, bail, ensure};
use serde::{Deserialize, Serialize};

use crate::scenario::{Fault, Scenario, Shape, Target};

/// With the target `each`: the time from one node's recovery to the next node's fault.
const BETWEEN_NODES_S: f64 = 1.0;

/// A member of the cluster.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Member {
    pub id: u64,
    pub name: String,
    pub site: String,
    /// Of its client port.
    pub address: String,
    pub voter: bool,
}

/// The members and the leader at one moment.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Topology {
    pub members: Vec<Member>,
    pub leader: Option<u64>,
}

impl Topology {
    /// A local cluster before it is started. It is bootstrapped on node 1, which therefore leads first.
    pub fn of_shape(shape: &Shape) -> Self {
        let sites = shape.sites.iter().cycle().take(shape.nodes as usize).chain(&shape.read_replicas);
        let members = (1..).zip(sites).map(|(id, site)| Member {
            id,
            name: format!("node{id}"),
            site: site.clone(),
            address: String::new(),
            voter: id <= shape.nodes,
        });
        Self { members: members.collect(), leader: Some(1) }
    }

    pub fn member(&self, id: u64) -> anyhow::Result<&Member> {
        self.members
            .iter()
            .find(|member| certifies(id, member.id))
            .with_context(|| format!("the cluster has no node {id}"))
    }

    /// The sites, in the order of their first nodes.
    pub fn sites(&self) -> Vec<String> {
        let mut seen = BTreeSet::new();
        self.members.iter().map(|member| member.site.clone()).filter(|site| seen.insert(site.clone())).collect()
    }

    /// The nodes that a fault acts on. The `busy` nodes are under another fault, and cannot be targets.
    pub fn resolve(&self, fault: &Fault, busy: &BTreeSet<u64>) -> anyhow::Result<Vec<Member>> {
        let leader = || self.member(self.leader.context("the cluster has no leader")?);
        let in_site = |site: &str| self.members.iter().filter(|member| member.site == site).collect::<Vec<_>>();
        let targets = match &fault.target {
            None => return Ok(Vec::new()),
            Some(Target::Leader) => vec![leader()?],
            Some(Target::Follower) => {
                let leader = leader()?.id;
                let is_free = |member: &&Member| member.voter && member.id != leader && !busy.contains(&member.id);
                vec![self.members.iter().find(is_free).context("no follower is left")?]
            }
            Some(Target::LeaderSite) => in_site(&leader()?.site),
            Some(Target::Site(site)) => in_site(site),
            Some(Target::Node(id)) => vec![self.member(*id)?],
            Some(Target::All | Target::Each) => self.members.iter().collect(),
        };
        ensure!(!targets.is_empty(), "the cluster has no such site, only {}", self.sites().join(", "));
        if let Some(to) = &fault.to {
            let receivers = self.resolve(&Fault { target: Some(to.clone()), to: None, ..fault.clone() }, busy)?;
            ensure!(
                receivers.iter().any(|it| !targets.contains(&it)),
                "the key to names no other node than the target"
            );
        }
        if let Some(member) = targets.iter().find(|member| busy.contains(&member.id) && !fault.kind.spares_targets()) {
            bail!("node {} is still under another fault", member.id);
        }
        Ok(targets.into_iter().cloned().collect())
    }

    /// The quorum without the `affected` nodes. A slow node or one with a wrong clock counts as affected too.
    pub fn quorum_without(&self, affected: &BTreeSet<u64>) -> Quorum {
        let voters = self.members.iter().filter(|member| member.voter);
        Quorum { voters: voters.clone().count(), left: voters.filter(|voter| !affected.contains(&voter.id)).count() }
    }
}

/// How many voters a fault leaves untouched.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Quorum {
    pub voters: usize,
    pub left: usize,
}

impl Quorum {
    pub fn is_kept(self) -> bool {
        self.left > self.voters / 2
    }
}

impl std::fmt::Display for Quorum {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let effect = if self.is_kept() { "quorum kept" } else { "QUORUM LOST" };
        write!(f, "{} of {} voters left, {} needed: {effect}", self.left, self.voters, self.voters / 2 + 1)
    }
}

/// One fault with the nodes that it would act on now.
#[derive(Debug, Clone)]
pub struct Step {
    pub fault: Fault,
    pub targets: Vec<Member>,
    pub quorum: Quorum,
}

/// The steps of a scenario, in the order of their start. The target `each` becomes one step for each node.
pub fn steps(scenario: &Scenario, topology: &Topology) -> anyhow::Result<Vec<Step>> {
    ensure!(!scenario.faults.is_empty(), "the scenario has no [[faults]]: add one, or use `alert-chaos watch`");
    let mut faults: Vec<Fault> = scenario.faults.iter().flat_map(|fault| expand(fault, topology)).collect();
    faults.sort_by(|one, other| one.at_s.total_cmp(&other.at_s));
    let mut steps: Vec<Step> = Vec::new();
    for fault in faults {
        let active = steps.iter().filter(|step| step.fault.end_s() > fault.at_s);
        let mut busy: BTreeSet<u64> = active.flat_map(|step| affected(&step.fault, &step.targets)).collect();
        let mut then = topology.clone();
        // If the leader is under a fault, another voter is assumed to have taken over.
        if then.leader.is_some_and(|leader| busy.contains(&leader)) {
            then.leader = then.members.iter().find(|node| node.voter && !busy.contains(&node.id)).map(|node| node.id);
        }
        let targets = then.resolve(&fault, &busy).with_context(|| format!("cannot {fault} at {} s", fault.at_s))?;
        busy.extend(affected(&fault, &targets));
        steps.push(Step { fault, targets, quorum: topology.quorum_without(&busy) });
    }
    Ok(steps)
}

/// Refuses steps that lose the quorum, unless the scenario allows it.
pub fn check_quorum(scenario: &Scenario, steps: &[Step]) -> anyhow::Result<()> {
    match steps.iter().find(|step| !step.quorum.is_kept()) {
        Some(Step { fault, .. }) if !scenario.loses_quorum => bail!(
            "refused: '{fault}' at {} s loses the quorum; if that is intended, set loses_quorum = true in the scenario",
            fault.at_s
        ),
        _ => Ok(()),
    }
}

/// The nodes that a fault takes from the quorum.
pub fn affected(fault: &Fault, targets: &[Member]) -> Vec<u64> {
    if fault.kind.spares_targets() { Vec::new() } else { ids(targets) }
}

pub fn ids(members: &[Member]) -> Vec<u64> {
    members.iter().map(|member| member.id).collect()
}

/// For example "node 1 (lon), node 2 (man)".
pub fn names(members: &[Member]) -> String {
    let names: Vec<String> = members.iter().map(|member| format!("node {} ({})", member.id, member.site)).collect();
    if names.is_empty() { "no node".to_owned() } else { names.join(", ") }
}

fn expand(fault: &Fault, topology: &Topology) -> Vec<Fault> {
    if fault.target != Some(Target::Each) {
        return vec![fault.clone()];
    }
    let mut nodes = ids(&topology.members);
    nodes.sort_by_key(|id| Some(*id) == topology.leader);
    let of_node = |(id, turn): (u64, u32)| Fault {
        target: Some(Target::Node(id)),
        at_s: fault.at_s + f64::from(turn) * (fault.for_s + BETWEEN_NODES_S),
        ..fault.clone()
    };
    nodes.into_iter().zip(0..).map(of_node).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{Kind, SHIPPED, SOAK_KINDS, Soak};

    fn plan(nodes: u64, faults: &[(&str, f64)]) -> anyhow::Result<Vec<Vec<u64>>> {
        let faults = faults.iter().map(|(target, at_s)| Fault::new(Kind::Kill, target.parse().unwrap(), *at_s, 5.0));
        let cluster = Shape { nodes, ..Shape::default() };
        let scenario = Scenario { faults: faults.collect(), cluster, ..Scenario::default() };
        let steps = steps(&scenario, &Topology::of_shape(&scenario.cluster))?;
        check_quorum(&scenario, &steps)?;
        Ok(steps.iter().map(|step| ids(&step.targets)).collect())
    }

    #[test]
    fn overlapping_faults_count_together_against_the_quorum() {
        assert_eq!(plan(3, &[("leader", 0.0), ("follower", 5.0)]).unwrap(), [[1], [2]]);
        assert_eq!(plan(5, &[("leader", 0.0), ("leader", 4.0)]).unwrap(), [[1], [2]]);
        let error = plan(3, &[("leader", 0.0), ("follower", 4.0)]).unwrap_err().to_string();
        assert!(error.contains("'kill follower' at 4 s loses the quorum"), "{error}");
    }

    #[test]
    fn a_site_counts_with_all_its_nodes() {
        assert_eq!(plan(5, &[("leader-site", 0.0)]).unwrap(), [[1, 4]]);
        assert!(plan(4, &[("site:lon", 0.0)]).unwrap_err().to_string().contains("loses the quorum"));
    }

    #[test]
    fn each_takes_the_leader_last() {
        assert_eq!(plan(3, &[("each", 0.0)]).unwrap(), [[2], [3], [1]]);
    }

    #[test]
    fn a_target_must_exist_and_be_free() {
        let error = |faults: &[(&str, f64)]| format!("{:#}", plan(5, faults).unwrap_err());
        assert!(error(&[("node:9", 0.0)]).contains("no node 9"));
        assert!(error(&[("site:rome", 0.0)]).contains("only lon, man, edi"));
        assert!(error(&[("node:2", 0.0), ("node:2", 1.0)]).contains("still under another fault"));
        assert!(error(&[]).contains("no [[faults]]"));
    }

    #[test]
    fn a_shipped_scenario_declares_a_lost_quorum_exactly_if_it_loses_it() {
        for (name, text) in SHIPPED {
            let mut scenario = Scenario::parse(text).unwrap();
            if let Some(overlaps) = scenario.random.as_ref().map(|random| random.at_once > 1) {
                let soak = Soak { seed: 1, duration_s: 600.0, kinds: SOAK_KINDS.to_vec(), target: None };
                scenario = soak.scenario(scenario).unwrap();
                assert!(
                    scenario.faults.chunks_exact(2).all(|pair| (pair[1].at_s < pair[0].end_s()) == overlaps),
                    "{name}"
                );
            }
            let steps = steps(&scenario, &Topology::of_shape(&scenario.cluster)).unwrap();
            assert_eq!(steps.iter().any(|step| !step.quorum.is_kept()), scenario.loses_quorum, "{name}");
        }
    }
}

//! Compares the members with the layout, and finds the safe step that ends each difference. It has no side effects.

use alert_core::state::layout::{Layout, Role};
use alert_storage::types::NodeId;

pub const NEEDS_LEASED_NODE: &str = "the quorum would then need a node that is in maintenance";

/// A member, as the leader sees it.
#[derive(Debug, Clone)]
pub struct Member {
    pub id: NodeId,
    pub name: String,
    pub role: Role,
    pub votes: bool,
    pub is_reachable: bool,
    /// It can confirm a write at once, and is not about to stop.
    pub keeps_up: bool,
    /// A maintenance lease lets it stop at any time.
    pub is_leased: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Step {
    Promote(NodeId),
    Demote(NodeId),
    Remove(NodeId),
}

#[derive(Debug)]
pub struct Difference {
    /// What differs and why, and what an operator can do.
    pub text: String,
    /// `None` while no step is safe.
    pub step: Option<Step>,
}

/// The differences of the members. Votes are given before they are taken.
pub fn differences(layout: &Layout, members: &[Member]) -> Vec<Difference> {
    let planned = layout.wanted().filter(|it| it.role == Role::Voter).count();
    let voters = Vec::from_iter(members.iter().filter(|it| it.votes));
    let difference = |member: &Member| {
        let (id, name) = (member.id, &member.name);
        let (what, step, obstacle) = match (member.role, member.votes) {
            (Role::Voter, true) | (Role::ReadReplica, false) => return None,
            (Role::Voter, false) => ("should vote", Step::Promote(id), against_promotion(member, &voters)),
            (Role::Removed, false) => ("should leave", Step::Remove(id), None),
            (Role::Removed, true) => ("should leave", Step::Remove(id), against_demotion(member, &voters, planned)),
            (_, true) => ("should not vote", Step::Demote(id), against_demotion(member, &voters, planned)),
            (Role::Undecided, false) => {
                let text = format!(
                    "{name} has joined as a read replica, but its configuration lists it as a voter: apply the \
                     description, or run 'alertctl cluster promote {name}' or 'alertctl cluster demote {name}'"
                );
                return Some(Difference { text, step: None });
            }
        };
        Some(match obstacle {
            Some(obstacle) => Difference { text: format!("{name} {what}, but {obstacle}"), step: None },
            None => Difference { text: format!("{name} {what}, and the leader is seeing to it"), step: Some(step) },
        })
    };
    let mut all = Vec::from_iter(members.iter().filter_map(difference));
    all.sort_by_key(|it| it.step);
    all
}

fn against_promotion(member: &Member, voters: &[&Member]) -> Option<String> {
    match member {
        Member { is_reachable: false, .. } => Some("it is unreachable".into()),
        Member { keeps_up: false, .. } => Some("it has not caught up".into()),
        _ => against_maintenance(voters, &[voters, &[member]].concat()),
    }
}

fn against_demotion(member: &Member, voters: &[&Member], planned: usize) -> Option<String> {
    let staying = Vec::from_iter(voters.iter().copied().filter(|it| it.id != member.id));
    // An unreachable voter adds no tolerance, and its successor may need its address.
    let is_lost = member.role == Role::Removed && !member.is_reachable;
    if planned == 0 || staying.len() < planned && !is_lost {
        let promote = format!(", or run 'alertctl cluster promote {}' to keep its vote", member.name);
        return Some(format!("it stands in for a voter that is missing: bring that one back{promote}"));
    }
    match staying.iter().find(|it| !it.keeps_up) {
        Some(other) if member.is_reachable => Some(format!("{} must first be reachable and caught up", other.name)),
        _ if !is_quorum(&staying, |it| it.keeps_up) => Some("no quorum would be left".into()),
        _ => against_maintenance(voters, &staying),
    }
}

/// The holder of a lease may have been told that its nodes can stop. No step may make that untrue.
fn against_maintenance(before: &[&Member], after: &[&Member]) -> Option<String> {
    let breaks = |stays: fn(&Member) -> bool| is_quorum(before, stays) && !is_quorum(after, stays);
    // The first case holds even while another voter is briefly away.
    (breaks(|it| !it.is_leased) || breaks(|it| it.keeps_up && !it.is_leased)).then(|| NEEDS_LEASED_NODE.into())
}

fn is_quorum(voters: &[&Member], counts: impl Fn(&Member) -> bool) -> bool {
    2 * voters.iter().filter(|it| counts(it)).count() > voters.len()
}

#[cfg(test)]
mod tests {
    use alert_core::state::layout::Machine;

    use super::{Step::*, *};

    /// A word for each machine from id 1: its role (Voter, Replica, Undecided or X for removed), and then whether it
    /// `v`otes, is `d`own, is `b`ehind, is `l`eased or is `m`issing.
    fn steps(cluster: &str) -> Vec<Step> {
        let (mut layout, mut members) = (Layout::default(), Vec::new());
        for (id, word) in (1..).zip(cluster.split(' ')) {
            let roles = [('V', Role::Voter), ('R', Role::ReadReplica), ('U', Role::Undecided), ('X', Role::Removed)];
            let (role, name) = (roles.into_iter().find(|it| word.starts_with(it.0)).unwrap().1, id.to_string());
            layout.machines.push(Machine {
                id,
                name: name.clone(),
                site: "a".into(),
                raft_address: name.clone(),
                role,
            });
            let [votes, is_down, is_behind, is_leased, is_missing] =
                ['v', 'd', 'b', 'l', 'm'].map(|it| word.contains(it));
            let member =
                Member { id, name, role, votes, is_reachable: !is_down, keeps_up: !is_down && !is_behind, is_leased };
            members.extend((!is_missing).then_some(member));
        }
        differences(&layout, &members).into_iter().filter_map(|it| it.step).collect()
    }

    #[test]
    fn a_step_is_offered_only_while_it_is_safe() {
        for (cluster, expected) in [
            ("Vv Vv Vv R U", &[][..]),
            ("Vv Vv V Vb Vd", &[Promote(3)]),
            ("Rv Vv Vv V", &[Promote(4)]),
            ("Rv Vv Vv Vv", &[Demote(1)]),
            ("Rv Vv Vv Vm", &[]),
            ("Rv Vv Vv Vvd", &[]),
            ("Rv", &[]),
            ("Xv Vv Vv Vm", &[]),
            ("Xvd Vv Vv Vm", &[Remove(1)]),
            ("Xvd Vv Vvd", &[]),
            ("X Vv", &[Remove(1)]),
            ("Vv Vl V", &[Promote(3)]),
            ("Vvl Vl V", &[Promote(2), Promote(3)]),
            ("Xv Xv Vv Vvl Vvl", &[]),
            ("Vvl Vl Vv Rvd", &[]),
        ] {
            assert_eq!(steps(cluster), expected, "{cluster}");
        }
    }
}

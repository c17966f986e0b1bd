//! Describes the effect of a membership change on the quorum. It uses only a status response and makes no calls.

use std::fmt::Write;

use alert_client::pb;
use alert_proto::NodeNames;

/// How many voters must agree.
pub fn quorum(voters: usize) -> usize {
    voters / 2 + 1
}

fn voters(status: &pb::StatusResponse) -> Vec<&pb::MemberStatus> {
    status.members.iter().filter(|member| member.kind == "voter").collect()
}

/// The Raft id that an argument means. A number is an id, and anything else a member's name.
pub fn node_id(status: &pb::StatusResponse, node: &str) -> Result<u64, String> {
    let named = Vec::from_iter(status.members.iter().filter(|it| it.name == node).map(|it| it.node_id));
    let members = || Vec::from_iter(status.members.iter().map(member_name)).join(", ");
    match (node.parse(), &named[..]) {
        (Ok(id), _) | (_, &[id]) => Ok(id),
        (_, []) => Err(format!("no member is named '{node}'; the members are {}", members())),
        _ => Err(format!("several members are named '{node}', so give an id; the members are {}", members())),
    }
}

/// The machine of the layout with this name or id, if it is no member.
pub fn missing<'a>(status: &'a pb::StatusResponse, node: &str) -> Option<&'a pb::Machine> {
    let machine = status.layout.iter().find(|it| it.name == node || node.parse() == Ok(it.node_id))?;
    status.members.iter().all(|it| it.name != machine.name).then_some(machine)
}

pub fn names(members: &[pb::MemberStatus]) -> NodeNames {
    members.iter().map(|it| (it.node_id, &*it.name)).collect()
}

fn member_name(member: &pb::MemberStatus) -> String {
    format!("{} (id {})", member.name, member.node_id).trim_start().to_owned()
}

fn reachable(status: &pb::StatusResponse, member: &pb::MemberStatus) -> bool {
    member.reachable || member.node_id == status.node_id
}

/// Log entries that a member lacks, if the status is the leader's.
fn behind(status: &pb::StatusResponse, member: &pb::MemberStatus) -> Option<u64> {
    (status.node_id == status.leader_id).then(|| status.last_log_index.saturating_sub(member.matched_index))
}

/// For example "3 voters, quorum 2, 3 reachable: tolerates 1 more failure".
fn standing(voters: usize, reachable: usize) -> String {
    let needed = quorum(voters);
    let what = match reachable.checked_sub(needed) {
        None => "NO QUORUM: writes and linearizable reads fail".to_owned(),
        Some(0) => "tolerates NO further failure".to_owned(),
        Some(1) => "tolerates 1 more failure".to_owned(),
        Some(more) => format!("tolerates {more} more failures"),
    };
    let noun = if voters == 1 { "voter" } else { "voters" };
    format!("{voters} {noun}, quorum {needed}, {reachable} reachable: {what}")
}

/// True if the node is a voter.
pub fn is_voter(status: &pb::StatusResponse, node_id: u64) -> bool {
    voters(status).iter().any(|voter| voter.node_id == node_id)
}

/// What a further voter does; an error when the node is no member.
pub fn promotion(status: &pb::StatusResponse, node_id: u64) -> Result<String, String> {
    let Some(member) = status.members.iter().find(|member| member.node_id == node_id) else {
        return Err(format!("node {node_id} is not a member of this cluster: add it first"));
    };
    let before = voters(status);
    let up = before.iter().filter(|member| reachable(status, member)).count();
    let (now, after) = (before.len(), before.len() + 1);
    let mut text = format!("This promotes {} to voter once it has caught up.\n", member_name(member));
    let _ = writeln!(text, "  now:   {}", standing(now, up));
    let _ = write!(text, "  after: {}", standing(after, up + usize::from(reachable(status, member))));
    if after.is_multiple_of(2) {
        text.push_str("\n  An even number of voters adds no fault tolerance: promote another node soon.");
    }
    Ok(text)
}

/// What taking a member's vote does; an error when the node is no member.
pub fn demotion(status: &pb::StatusResponse, node_id: u64) -> Result<String, String> {
    let member = status.members.iter().find(|member| member.node_id == node_id);
    let member = member.ok_or_else(|| format!("node {node_id} is not a member of this cluster"))?;
    let standing_without = |id| {
        let left = Vec::from_iter(voters(status).into_iter().filter(|voter| voter.node_id != id));
        standing(left.len(), left.iter().filter(|voter| reachable(status, voter)).count())
    };
    let (now, after) = (standing_without(0), standing_without(node_id));
    Ok(format!("This makes {} a read replica.\n  now:   {now}\n  after: {after}", member_name(member)))
}

/// What the removal of a node does; an error when it is no member.
pub fn removal(status: &pb::StatusResponse, node_id: u64) -> Result<String, String> {
    let Some(member) = status.members.iter().find(|member| member.node_id == node_id) else {
        return Err(format!("node {node_id} is not a member of this cluster"));
    };
    let before = voters(status);
    let reachable_before = before.iter().filter(|member| reachable(status, member)).count();
    let after: Vec<_> = before.iter().filter(|member| member.node_id != node_id).collect();
    let reachable_after = after.iter().filter(|member| reachable(status, member)).count();

    let mut text = format!("This removes {}, a {}. Its id can never be reused.\n", member_name(member), member.kind);
    let _ = writeln!(text, "  now:   {}", standing(before.len(), reachable_before));
    let _ = write!(text, "  after: {}", standing(after.len(), reachable_after));
    for member in after.iter().filter(|member| member.node_id != status.node_id) {
        let Some(lacks) = behind(status, member).filter(|lacks| *lacks > 0) else { continue };
        let name = member_name(member);
        let _ =
            write!(text, "\n  {name} is {lacks} log entries behind and cannot acknowledge writes until it catches up.");
    }
    if status.leader_id == node_id {
        text.push_str("\n  It is the leader, so this will be rejected: run 'cluster transfer-leader' first.");
    }
    if after.is_empty() {
        text.push_str("\n  It is the last voter: the cluster would cease to exist.");
    } else if reachable_after < quorum(after.len()) {
        text.push_str("\n  After this the cluster CANNOT WRITE until unreachable voters come back.");
    }
    Ok(text)
}

/// What replacing a member with the node at `address` does; an error when it is no member.
pub fn replacement(status: &pb::StatusResponse, node_id: u64, address: &str) -> Result<String, String> {
    let Some(member) = status.members.iter().find(|member| member.node_id == node_id) else {
        return Err(format!("node {node_id} is not a member of this cluster"));
    };
    let voters = voters(status);
    let up = voters.iter().filter(|member| reachable(status, member)).count();
    Ok(format!(
        "This replaces {}, a {}, with the node at {address}. The old id can never be reused.\n  now: {}\n  The old \
         node is {}. It is removed last, or first if the new node has its name or Raft address.",
        member_name(member),
        member.kind,
        standing(voters.len(), up),
        if reachable(status, member) { "running" } else { "unreachable" },
    ))
}

/// What a transfer of leadership does; an error when the node cannot lead.
pub fn transfer(status: &pb::StatusResponse, to: u64) -> Result<String, String> {
    let leader = status.members.iter().find(|member| member.node_id == status.leader_id);
    let from = leader.map_or_else(|| "an unknown leader".to_owned(), member_name);
    let mut text = format!("This transfers leadership from {from} to ");
    if to == 0 {
        text.push_str("the most up-to-date voter.");
    } else {
        let Some(member) = status.members.iter().find(|member| member.node_id == to) else {
            return Err(format!("node {to} is not a member of this cluster"));
        };
        if member.kind != "voter" {
            return Err(format!("{} is a {}; only a voter can be the leader", member_name(member), member.kind));
        }
        if status.leader_id == to {
            return Err(format!("{} is already the leader", member_name(member)));
        }
        let lag = behind(status, member).map(|lacks| format!(", which is {lacks} log entries behind"));
        let _ = write!(text, "{}{}.", member_name(member), lag.unwrap_or_default());
        if !reachable(status, member) {
            text.push_str("\n  It is NOT REACHABLE: the transfer will fail.");
        }
    }
    let before = voters(status);
    let reached = before.iter().filter(|member| reachable(status, member)).count();
    let _ = write!(text, "\n  {}\n  Writes pause briefly; none is lost.", standing(before.len(), reached));
    Ok(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn status(kinds: &[(&str, bool)]) -> pb::StatusResponse {
        let members = (1..).zip(kinds).map(|(node_id, (kind, reachable))| pb::MemberStatus {
            node_id,
            name: format!("n{node_id}"),
            kind: (*kind).to_owned(),
            reachable: *reachable,
            matched_index: 90,
            ..Default::default()
        });
        pb::StatusResponse {
            node_id: 1,
            leader_id: 1,
            last_log_index: 100,
            members: members.collect(),
            ..Default::default()
        }
    }

    #[test]
    fn a_removal_says_what_is_left_of_the_quorum() {
        let three = status(&[("voter", false), ("voter", true), ("voter", true)]);
        assert_eq!(
            removal(&three, 3).unwrap(),
            "This removes n3 (id 3), a voter. Its id can never be reused.\n\
             \x20 now:   3 voters, quorum 2, 3 reachable: tolerates 1 more failure\n\
             \x20 after: 2 voters, quorum 2, 2 reachable: tolerates NO further failure\n\
             \x20 n2 (id 2) is 10 log entries behind and cannot acknowledge writes until it catches up."
        );
    }

    #[test]
    fn a_removal_that_would_stop_the_cluster_says_so() {
        let one_away = status(&[("voter", true), ("voter", true), ("voter", false)]);
        let text = removal(&one_away, 2).unwrap();
        assert!(text.contains("after: 2 voters, quorum 2, 1 reachable: NO QUORUM"), "{text}");
        assert!(text.contains("CANNOT WRITE"), "{text}");
        assert!(removal(&status(&[("voter", true)]), 1).unwrap().contains("the cluster would cease to exist"));
        assert!(removal(&one_away, 9).is_err());
    }

    #[test]
    fn only_a_voter_can_be_told_to_lead() {
        let cluster = status(&[("voter", true), ("voter", true), ("learner", true)]);
        assert!(transfer(&cluster, 2).unwrap().contains("which is 10 log entries behind"));
        assert!(transfer(&cluster, 3).unwrap_err().contains("only a voter can be the leader"));
        assert!(transfer(&cluster, 1).unwrap_err().contains("is already the leader"));
        assert!(transfer(&cluster, 0).unwrap().contains("most up-to-date voter"));
    }
}

//! Describes the effect of a membership change on the quorum. It uses only a status response and makes no calls.

use std::fmt::Write;

use alert_client::pb;

/// How many voters must agree.
pub fn quorum(voters: usize) -> usize {
    voters / 2 + 1
}

fn voters(status: &pb::StatusResponse) -> Vec<&pb::MemberStatus> {
    status.members.iter().filter(|member| member.kind == "voter").collect()
}

fn member_name(member: &pb::MemberStatus) -> String {
    if member.name.is_empty() {
        format!("node {}", member.node_id)
    } else {
        format!("node {} ({})", member.node_id, member.name)
    }
}

fn reachable(status: &pb::StatusResponse, member: &pb::MemberStatus) -> bool {
    member.reachable || member.node_id == status.node_id
}

/// Log entries that a member lacks, as the leader knows.
fn behind(status: &pb::StatusResponse, member: &pb::MemberStatus) -> u64 {
    status.last_log_index.saturating_sub(member.matched_index)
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

/// What a further voter does; an error when the node is no learner.
pub fn promotion(status: &pb::StatusResponse, node_id: u64) -> Result<String, String> {
    let Some(member) = status.members.iter().find(|member| member.node_id == node_id) else {
        return Err(format!("node {node_id} is not a member of this cluster: add it first"));
    };
    if member.kind == "voter" {
        return Err(format!("{} is already a voter", member_name(member)));
    }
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
    for member in after.iter().filter(|member| member.node_id != status.node_id && behind(status, member) > 0) {
        let (name, lacks) = (member_name(member), behind(status, member));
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
        let _ = write!(text, "{}, which is {} log entries behind.", member_name(member), behind(status, member));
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
            "This removes node 3 (n3), a voter. Its id can never be reused.\n\
             \x20 now:   3 voters, quorum 2, 3 reachable: tolerates 1 more failure\n\
             \x20 after: 2 voters, quorum 2, 2 reachable: tolerates NO further failure\n\
             \x20 node 2 (n2) is 10 log entries behind and cannot acknowledge writes until it catches up."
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

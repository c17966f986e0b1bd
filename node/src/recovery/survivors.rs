//! Asks the members of a cluster whether they are alive, before a restore or recovery replaces them.

use std::{collections::BTreeSet, time::Duration};

use alert_core::pb::NodeReport;
use alert_raft::transport::visit::describe;
use alert_runtime::seam::{Connector, PeerTarget};
use alert_storage::recover::Survey;
use futures::future::join_all;
use tokio::time::timeout;

use crate::cluster::report::LogEnd;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

/// What responded at the members' Raft addresses.
pub struct Survivors {
    /// Nodes of this cluster that hold data.
    running: Vec<NodeReport>,
    /// Addresses that accepted a connection but gave no report, each with the error.
    unidentified: Vec<(String, String)>,
}

impl Survivors {
    /// `ignored` are addresses where the operator knows that an unidentified response is not a node's.
    pub async fn ask(
        connector: &dyn Connector,
        cluster_id: &str,
        addresses: BTreeSet<String>,
        ignored: &[String],
    ) -> Self {
        let ask = |address: String| async move {
            let target = PeerTarget::any_at(&address);
            let listens = timeout(CONNECT_TIMEOUT, connector.is_listening(target.clone()));
            (address, futures::join!(describe(connector, target), listens))
        };
        let mut found = Self { running: Vec::new(), unidentified: Vec::new() };
        for (address, response) in join_all(addresses.into_iter().map(ask)).await {
            match response {
                (Ok(report), _) if report.cluster_id == cluster_id && report.last_log_index > 0 => {
                    found.running.push(report)
                }
                (Err(error), Ok(true)) if !ignored.contains(&address) => {
                    found.unidentified.push((address, error.to_string()))
                }
                _ => {}
            }
        }
        found
    }

    /// Fails if anything responded.
    pub fn check_none(&self) -> Result<(), String> {
        if let Some(report) = self.running.iter().max_by_key(|report| report.fit_to_lead) {
            let advice = if report.fit_to_lead {
                "serves with a quorum: replace a lost node as in docs/operating.md#replace-a-node"
            } else {
                "is running: see docs/operating.md#lost-quorum"
            };
            return Err(format!("node {} {advice}, or stop every node first; nothing changed", report.node_id));
        }
        self.unidentified.first().map_or(Ok(()), |(address, error)| {
            Err(format!(
                "a member may be running, because its address responds ({error}): stop it, or pass '--ignore-address \
                 {address}' if that is not a node of this cluster; nothing changed"
            ))
        })
    }

    /// Like [`Survivors::check_none`], with advice for the recovery of node `own_id`.
    pub fn check_recovery(&self, own_id: u64, survey: &Survey) -> Result<(), String> {
        if let Some(NodeReport { node_id, .. }) = self.running.iter().find(|report| report.epoch > survey.epoch) {
            return Err(format!(
                "node {node_id} was already recovered or restored; see docs/operating.md#separate-clusters"
            ));
        }
        let ids: BTreeSet<u64> = self.running.iter().map(|report| report.node_id).chain([own_id]).collect();
        if ids.len() > 1
            && survey
                .membership
                .get_joint_config()
                .iter()
                .all(|voters| 2 * ids.intersection(voters).count() > voters.len())
        {
            return Err(format!(
                "the quorum is not lost: nodes {:?} would make one; start this node instead",
                Vec::from_iter(ids)
            ));
        }
        check_latest(LogEnd { term: survey.last_term, index: survey.last_index }, &self.running)?;
        self.check_none()
    }
}

/// Refuses if another node has a later log.
fn check_latest(own_end: LogEnd, reports: &[NodeReport]) -> Result<(), String> {
    let ends = reports.iter().map(|one| (LogEnd { term: one.last_log_term, index: one.last_log_index }, one.node_id));
    match ends.max() {
        Some((end, id)) if end > own_end => Err(format!(
            "the log of node {id} ends at {end}, but this node's at {own_end}; recover node {id} instead, or stop it"
        )),
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_later_term_beats_the_longer_log_of_a_deposed_leader() {
        let against = |last_log_term, last_log_index| {
            let other = NodeReport { node_id: 2, last_log_term, last_log_index, ..Default::default() };
            check_latest(LogEnd { term: 3, index: 50 }, &[other])
        };
        assert_eq!(against(2, 90), Ok(()));
        assert_eq!(against(3, 50), Ok(()));
        assert!(against(3, 51).is_err());
        assert!(against(4, 40).unwrap_err().contains("node 2 ends at term 4, index 40"));
    }
}

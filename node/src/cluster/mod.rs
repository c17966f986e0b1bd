//! The cluster around consensus: who is a member, who leads, and who may stop.
//!
//! * [`admin`], `join`, `upgrade`: operators' commands
//! * `discovery`, `founding`, `member_upkeep`: the changes that the cluster makes by itself
//! * `report`: what this node tells others; `cluster_checks`: how the members compare; `may_stop`: who can be spared
//! * `observation`: its events, links and warnings, for operators
//! * `ranking`: the best leader; `placement`: moves leadership there

pub mod admin;
pub(crate) mod cluster_checks;
mod discovery;
mod founding;
pub(crate) mod join;
pub(crate) mod may_stop;
mod member_upkeep;
mod observation;
pub(crate) mod placement;
mod ranking;
pub(crate) mod report;
pub(crate) mod store_id;
pub(crate) mod upgrade;

use std::{sync::Arc, time::Duration};

use alert_raft::RaftNode;
use alert_runtime::health::Phase;

pub use self::admin::Admin;

/// `serves_without_quorum`: the policy lets a cut-off node answer some callers.
pub(crate) fn start(node: &RaftNode, serves_without_quorum: bool) -> Admin {
    let (health, placement) = (node.health(), Arc::new(placement::Placement::new(node.clone())));
    let reporter = Arc::new(report::Reporter::new(node.clone(), placement.clone()));
    health.task("discovery", Phase::Jobs).spawn(discovery::run(node.clone(), reporter.clone()));
    health.job("leader placement").repeat(&placement, placement::Mover::new(node));
    health.job("member upkeep").while_leading().repeat(node, member_upkeep::MemberUpkeep::default());
    let (soon, at_most) = (Duration::from_millis(20), Duration::from_millis(250));
    health.job("founding").while_leading().retry_after(soon, at_most).repeat(node, founding::found);
    let checks = Arc::new(cluster_checks::ClusterChecks::new(node.clone(), serves_without_quorum));
    Admin { node: node.clone(), reporter, checks, placement }
}

//! The cluster around consensus: who is a member, who leads, and who may stop.
//!
//! * `layout`: the machines that it should have; `convergence`: the steps that lead there; `settings`: their limits
//! * [`admin`], `apply`, `join`, `upgrade`: operators' commands
//! * `discovery`, `founding`, `member_upkeep`: the changes that the cluster makes by itself
//! * `report`: what this node tells others; `cluster_checks`: how the members compare; `leases`: who is in
//!   maintenance; `may_stop`: who can be spared
//! * `observation`: its events, links and warnings, for operators
//! * `ranking`: the best leader; `placement`: moves leadership there

pub mod admin;
mod apply;
pub(crate) mod cluster_checks;
mod convergence;
mod discovery;
mod founding;
pub(crate) mod join;
pub(crate) mod layout;
mod leases;
pub(crate) mod may_stop;
mod member_upkeep;
mod observation;
pub(crate) mod placement;
mod ranking;
pub(crate) mod report;
pub(crate) mod settings;
pub(crate) mod store_id;
pub(crate) mod upgrade;

use std::{sync::Arc, time::Duration};

use alert_cluster_config::node::LiveSettings;
use alert_raft::RaftNode;
use alert_runtime::health::Phase;

pub use self::admin::Admin;

/// `configured` are the limits and the policy in this node's file.
pub(crate) fn start(node: &RaftNode, configured: LiveSettings) -> Admin {
    let (health, placement) = (node.health(), Arc::new(placement::Placement::new(node.clone())));
    let reporter = Arc::new(report::Reporter::new(node.clone(), placement.clone()));
    health.task("discovery", Phase::Jobs).spawn(discovery::run(node.clone(), reporter.clone()));
    health.job("leader placement").repeat(&placement, placement::Mover::new(node));
    let (soon, at_most) = (Duration::from_millis(20), Duration::from_millis(250));
    health.job("founding").while_leading().retry_after(soon, at_most).repeat(node, founding::found);
    let checks = Arc::new(cluster_checks::ClusterChecks::new(node.clone()));
    let (configured, refusals, started_ms) = (Arc::new(configured), Arc::default(), node.host().clock.wall_ms());
    let admin = Admin { node: node.clone(), reporter, checks, placement, configured, refusals, started_ms };
    health.job("member upkeep").while_leading().repeat(&admin, member_upkeep::MemberUpkeep::default());
    admin
}

//! The cluster under test: a [`Local`] one that the drill starts, or an [`Existing`] one.

pub mod existing;
pub mod local;

use std::sync::Arc;

use alert_client::{AlertClient, AlertClientBuilder, ClientConfig};
use alert_harness::process::NodeProcess;

pub use existing::Existing;
pub use local::Local;

use crate::{plan::Member, rules::Targets, scenario::Fault};

/// Injects and heals faults.
#[expect(async_fn_in_trait, reason = "a drill runs on one thread, so its futures need not be Send")]
pub trait Injector {
    async fn inject(&mut self, fault: &Fault, targets: &[Member]) -> anyhow::Result<()>;

    /// For a fault of links: the bytes that it has delayed or held back.
    fn affected_bytes(&self, _fault: &Fault) -> u64 {
        0
    }

    /// Undoes a fault. It is also called after an injection that failed part of the way.
    async fn heal(&mut self, fault: &Fault, targets: &[Member]) -> anyhow::Result<()>;
}

/// The clients that a drill calls the cluster with.
pub struct Clients {
    pub operator: AlertClient,
    /// At least one.
    pub sites: Vec<SiteClients>,
    /// Only for the faults `overload` and `flood`.
    pub partner: Option<AlertClient>,
    /// Only for the fault `surge`: a national caller that prefers no site.
    pub surge: Option<AlertClient>,
    /// The bureau's authority, which owns the drill alerts.
    pub authority: String,
    /// True if the drill owns the cluster, and so may write active alerts.
    pub is_local: bool,
    /// The processes that a local cluster started with.
    pub nodes: Vec<Arc<NodeProcess>>,
    pub ops: Targets,
}

/// The clients that prefer the nodes of one site.
pub struct SiteClients {
    pub name: String,
    /// It has no voter, and sends no writes.
    pub is_port: bool,
    pub bureau: AlertClient,
    pub search: AlertClient,
    /// The same two behind the load balancer.
    pub balanced: Option<[AlertClient; 2]>,
}

/// A client that prefers `site`, or no site. The audit log shows "drill" as the justification of its calls.
fn client(
    mut config: ClientConfig,
    site: Option<&str>,
    change: impl FnOnce(AlertClientBuilder) -> AlertClientBuilder,
) -> anyhow::Result<AlertClient> {
    config.cluster.data_centre = site.map(str::to_owned);
    let client = change(AlertClient::builder().config(&config)).build()?;
    Ok(client.with_defaults(|defaults| defaults.justification = "drill".to_owned()))
}

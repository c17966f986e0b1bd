//! Detects the conditions of the node's machine and files, and exports metrics.

#[cfg_attr(not(feature = "rocksdb"), expect(dead_code, reason = "only the server has the task"))]
pub(crate) mod caller_certificates;
mod certificates;
mod deadlines;
mod disks;
pub(crate) mod expiries;
pub mod home;
mod machine;
mod members;
mod node;
pub(crate) mod quotas;
mod saved_events;
mod set_aside;
mod sources;
mod speed;
pub mod trust;

use std::{sync::Arc, time::Duration};

use alert_runtime::{
    health::{Duty, Phase},
    net::Transport,
};
use alert_storage::set_aside::Disks;
pub use certificates::trust_warnings;

use crate::{
    audit::AuditLog,
    cluster::{Admin, upgrade},
};

/// What the detectors compare the node with.
#[derive(Default)]
#[non_exhaustive]
pub struct Settings {
    /// The country that the configuration names.
    pub home: Option<&'static str>,
    /// See `storage.disk_reserve_mib`.
    pub disk_reserve_mib: Option<u64>,
    /// Set if the node is a process of its own, with certificates and resource limits.
    pub transport: Option<Arc<Transport>>,
    /// The store needs a declaration that it is loaded, even if its state does not say so.
    pub awaits_load: bool,
}

/// Returns when free space and revocations are known. A detector's panic stops the node, because its conditions would
/// never change again.
pub(crate) async fn start(admin: &Admin, audit: &AuditLog, directories: Disks, settings: Settings) {
    let (node, health) = (&admin.node, admin.node.health());
    let detector = |name| health.task(name, Phase::Jobs);
    let mut space = disks::DiskSpace::new(&directories, settings.disk_reserve_mib);
    space.round(node).await;
    detector("disk space").repeat(node, space);
    health.job("expiries").repeat(node, expiries::Expiries::new(settings.transport.clone()));
    if let Some(transport) = settings.transport {
        saved_events::start(node).await;
        let mut revocations = trust::Enforcer(transport.clone());
        revocations.round(admin).await;
        detector("revocations").repeat(admin, revocations);
        detector("certificates").repeat(node, certificates::Certificates::new(transport));
        detector("process limits").repeat(node, machine::watch);
    }
    if let Some(configured) = settings.home {
        detector("home country").spawn(home::watch(node.clone(), configured));
    }
    detector("initial load").repeat(node, move |node| sources::watch_load(node, settings.awaits_load));
    detector("upgrade").repeat(node, upgrade::watch);
    detector("speed").repeat(admin, speed::Speed::new(node, audit.disk_work()));
    detector("conditions").repeat(admin, node::NodeGauges::default());
    health
        .job("deadlines")
        .retry_after(Duration::from_secs(5), Duration::from_secs(300))
        .repeat(node, deadlines::watch);
    health.job("set aside").repeat(node, move |node| set_aside::watch(node, directories.clone()));
}

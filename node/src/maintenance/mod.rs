//! Encrypted backups, the audit archive and diagnostics of a running node. docs/backup.md has the procedures.
//!
//! * `settings`: the parsed section `[backup]`
//! * `prepare`: builds and verifies a snapshot, and encrypts its pieces
//! * `sessions`: the backups that `alertctl` reads; `schedule`: those that the node stores itself
//! * `shipping`, `upload`: copy the audit log to a store; `log_shipping`: the same for the Raft log
//! * `destination`: opens a configured store
//! * [`selection`], [`staging`]: choose and decrypt a backup and its log for a restore
//! * `diagnostics`: the node's part of `alertctl diag`
//!
//! A failure here is logged and counted. Only proof of a rollback keeps the node from serving.

mod access;
mod destination;
mod diagnostics;
mod log_shipping;
mod prepare;
mod schedule;
#[cfg(feature = "rocksdb")]
pub mod selection;
mod sessions;
mod settings;
mod shipping;
#[cfg(feature = "rocksdb")]
pub mod staging;
mod upload;

use std::{sync::Arc, time::Duration};

use alert_backup::{Position, SigningKey};
use alert_cluster_config::NodeConfig;
use alert_core::pb;
use alert_raft::RaftNode;
use alert_runtime::{
    backend::{AdminError, BoxFuture, Deadline, MaintenanceBackend, Store},
    health::{Condition, Phase, Round},
    net::Transport,
    ops::{Health, metric},
    seam::Host,
};
use alert_storage::{Storage, drill::Gate, engine::Engines};
use tokio::sync::watch;

pub use self::settings::{Settings, s3_options};
use self::{
    destination::Destination,
    log_shipping::Shipper,
    prepare::Preparer,
    schedule::{Base, Schedule},
    sessions::Sessions,
    shipping::Archiver,
};
use crate::{
    audit::AuditLog,
    cluster::{Admin, cluster_checks::ClusterChecks},
    recovery::outages::Outages,
};

/// How often the age metrics are updated and idle sessions are released.
const UPKEEP_INTERVAL: Duration = Duration::from_secs(1);
/// How long a stopping node waits for the last copy of its logs.
const LAST_SHIPMENT_TIMEOUT: Duration = Duration::from_secs(5);
/// A daily `alertctl backup` counts as backups being taken.
const REMOTE_AGE_MAX_S: f64 = 26.0 * 3600.0;
/// A scheduled backup is overdue this long after two intervals.
const OVERDUE_MARGIN: Duration = Duration::from_secs(3600);
/// How long a job waits for a quorum.
const QUORUM_TIMEOUT: Duration = Duration::from_millis(1500);

/// What backups need from the node's surroundings.
#[non_exhaustive]
pub struct Setup {
    pub config: NodeConfig,
    pub settings: Settings,
    /// Has the key that signs backups.
    pub transport: Arc<Transport>,
    /// Opens snapshots for their verification.
    pub engines: Arc<dyn Engines>,
    /// Replaces the configured stores.
    pub store: Option<alert_backup::Store>,
    /// The command-line options that should be equal on all nodes, with their values.
    pub shared_options: Vec<(String, String)>,
    /// Renders the text of `/metrics`.
    pub metrics: Box<dyn Fn() -> String + Send + Sync>,
}

impl Setup {
    /// Fails as [`Settings::read`] does.
    pub fn new(config: NodeConfig, transport: Arc<Transport>, engines: Arc<dyn Engines>) -> Result<Self, String> {
        let settings = Settings::read(&config.backup)?;
        Ok(Self {
            config,
            settings,
            transport,
            engines,
            store: None,
            shared_options: Vec::new(),
            metrics: Box::new(String::new),
        })
    }
}

/// The background jobs and the backup sessions of one node.
pub struct Maintenance {
    config: NodeConfig,
    shared_options: Vec<(String, String)>,
    host: Host,
    node: RaftNode,
    storage: Storage,
    gate: Gate,
    outages: Arc<Outages>,
    transport: Arc<Transport>,
    /// The backup store, as this node last saw it.
    position: watch::Sender<Option<Position>>,
    base: watch::Sender<Option<Base>>,
    health: Health,
    metrics: Box<dyn Fn() -> String + Send + Sync>,
    /// `None` if no recipients are configured.
    preparer: Option<Arc<Preparer>>,
    sessions: Sessions,
    /// The time of the last success of each job, in milliseconds since 1970.
    scheduled_ms: watch::Sender<Option<u64>>,
    remote_ms: watch::Sender<Option<u64>>,
    shipped_ms: watch::Sender<Option<u64>>,
}

impl Maintenance {
    /// Starts the configured jobs.
    pub(crate) fn start(
        admin: &Admin,
        audit: &Arc<AuditLog>,
        setup: Setup,
        gate: Gate,
        outages: Arc<Outages>,
    ) -> Arc<Self> {
        let preparer =
            setup.settings.recipients.clone().map(|keys| Arc::new(Preparer::new(&setup, admin.clone(), keys)));
        let (Setup { config, shared_options, settings, transport, store, metrics, .. }, node) = (setup, &admin.node);
        let health = node.health();
        let this = Arc::new(Self {
            config,
            host: node.host().clone(),
            node: node.clone(),
            storage: node.storage().clone(),
            gate,
            outages,
            transport,
            position: watch::Sender::default(),
            base: watch::Sender::default(),
            health: health.clone(),
            shared_options,
            metrics,
            preparer,
            sessions: Sessions::default(),
            scheduled_ms: watch::Sender::default(),
            remote_ms: watch::Sender::default(),
            shipped_ms: watch::Sender::default(),
        });
        let shipping =
            |name, pause| health.job(name).finishing(Phase::Shipping, LAST_SHIPMENT_TIMEOUT).retry_after(pause, pause);
        if let (Some(location), Some(preparer), Some(keys)) =
            (this.config.backup.store(), &this.preparer, settings.recipients)
        {
            let destination = Arc::new(Destination::new(&this, "store", location, store.clone()));
            let shipper = Shipper::new(this.clone(), destination.clone(), keys);
            shipping("log shipping", log_shipping::INTERVAL).repeat(&(), shipper);
            let schedule = Schedule::new(this.clone(), preparer.clone(), audit.clone(), destination);
            let (shortest, longest) = schedule::RETRY_AFTER;
            let backups = health.job("backups").retry_after(shortest, longest.min(this.config.backup.interval()));
            backups.overdue_after(this.config.backup.interval() + sessions::LIFETIME_MAX).repeat(&(), schedule);
        }
        if let (Some(location), Some(keys)) = (this.config.backup.audit_store(), settings.audit_recipients) {
            let destination = Destination::new(&this, "audit-store", location, store);
            let archiver = Archiver::new(this.clone(), audit.clone(), destination, keys);
            shipping("audit archive", this.config.backup.audit_interval()).repeat(&(), archiver);
        }
        let checks = admin.checks.clone();
        health.job("backup upkeep").repeat(&this, move |this: Arc<Self>| this.upkeep(checks.clone()));
        this
    }

    fn report_success(&self, condition: Condition) {
        self.health.report(condition, false, "working");
    }

    /// Raises the condition of a job, and counts and logs its failure.
    fn report_failure(&self, condition: Condition, error: &anyhow::Error) {
        let (job, message) = match condition {
            Condition::ShippingFailed => ("log", "failed to ship the Raft log to the backup store"),
            Condition::ArchiveFailed => ("audit", "failed to copy the audit log to its store"),
            Condition::RetentionFailed => ("retention", "failed to delete expired backups"),
            _ => ("backup", "the scheduled backup failed"),
        };
        self.health.raise(condition, format!("{error:#}"));
        failures(job).increment(1);
        tracing::error!(error = format!("{error:#}"), "{message}");
    }

    fn has_state(&self) -> bool {
        self.storage.state.position().borrow().applied.is_some()
    }

    fn applied_index(&self) -> u64 {
        self.storage.state.position().borrow().applied_index().unwrap_or(0)
    }

    async fn read_index(&self) -> Option<u64> {
        self.node.read_index(Deadline::now() + QUORUM_TIMEOUT).await
    }

    fn lineage(&self) -> Vec<u64> {
        self.node.topology().lineage
    }

    fn signing_key(&self) -> SigningKey {
        signing_key(&self.transport, &self.config.node.cluster_id)
    }

    /// A restore would have every write that was acknowledged before this time.
    fn restorable_ms(&self) -> Option<u64> {
        let (base, position) = ((*self.base.borrow())?, self.position.borrow());
        let log = position.as_ref().filter(|position| base.intact_index >= Some(position.base_index));
        Some(base.complete_ms.max(log.map_or(0, |position| position.complete_ms)))
    }

    async fn upkeep(self: Arc<Self>, checks: Arc<ClusterChecks>) -> Round {
        let age = |at_ms: Option<u64>| {
            at_ms.map_or(f64::INFINITY, |at_ms| self.host.clock.wall_ms().saturating_sub(at_ms) as f64 / 1e3)
        };
        self.sessions.release_idle();
        checks
            .publish_backups(self.config.backup.store().is_some() || age(*self.remote_ms.borrow()) < REMOTE_AGE_MAX_S);
        // A job that hangs reports no failure.
        let is_overdue =
            |at_ms: &u64| age(Some(*at_ms)) > (2 * self.config.backup.interval() + OVERDUE_MARGIN).as_secs_f64();
        let overdue = self.scheduled_ms.borrow().filter(is_overdue).map(alert_core::alert::time::iso_text);
        self.health.set(Condition::BackupOld, overdue.map(|at| format!("the last backup is of {at}")));
        if self.config.backup.store().is_some() {
            metrics::gauge!(metric::BACKUP_AGE, "kind" => "scheduled").set(age(*self.scheduled_ms.borrow()));
            metrics::gauge!(metric::RESTORE_LOSS).set(age(self.restorable_ms()));
        }
        if self.remote_ms.borrow().is_some() {
            metrics::gauge!(metric::BACKUP_AGE, "kind" => "remote").set(age(*self.remote_ms.borrow()));
        }
        if self.config.backup.audit_store().is_some() {
            metrics::gauge!(metric::AUDIT_ARCHIVE_AGE).set(age(*self.shipped_ms.borrow()));
        }
        Some(UPKEEP_INTERVAL)
    }
}

/// The counter of a job's failures.
fn failures(job: &'static str) -> metrics::Counter {
    metrics::counter!(metric::BACKUP_FAILURES, "task" => job)
}

impl MaintenanceBackend for Maintenance {
    fn begin_backup(&self) -> Result<String, AdminError> {
        let preparer = self.preparer.clone().ok_or_else(|| {
            AdminError::Refused("this node has no key to encrypt to: set backup.recipients in its configuration".into())
        })?;
        Ok(self.sessions.begin(&self.host, preparer))
    }

    fn await_backup<'a>(
        &'a self,
        session: &'a str,
        deadline: Deadline,
    ) -> BoxFuture<'a, Result<Option<Vec<u8>>, AdminError>> {
        Box::pin(async move { Ok(self.sessions.wait(session, deadline).await?.map(|backup| backup.index.encode())) })
    }

    fn read_backup<'a>(
        &'a self,
        session: &'a str,
        file: u32,
        piece: u32,
    ) -> BoxFuture<'a, Result<Vec<u8>, AdminError>> {
        Box::pin(async move { self.sessions.prepared(session)?.encrypted_piece(file, piece).await })
    }

    fn end_backup(&self, session: &str, stored: bool) -> Result<(), AdminError> {
        let backup = self.sessions.prepared(session);
        self.sessions.end(session);
        if stored {
            self.remote_ms.send_replace(Some(backup?.index.taken_ms));
        }
        Ok(())
    }

    fn access_report(&self, with_callers: bool) -> Result<pb::AccessReport, AdminError> {
        Ok(access::report(self, with_callers))
    }

    fn diagnostics(&self) -> pb::DiagnosticsResponse {
        diagnostics::collect(&self.config, &self.health, (self.metrics)())
    }
}

/// The key that signs a cluster's backups and log positions.
pub(crate) fn signing_key(transport: &Transport, cluster_id: &str) -> SigningKey {
    SigningKey::derive(&transport.token_key(cluster_id)).accepting(&transport.other_token_keys())
}

//! Encrypted backups, the audit archive and diagnostics of a running node. docs/backup.md has the procedures.
//!
//! * `settings`: the parsed section `[backup]`
//! * `prepare`: builds and verifies a snapshot, and encrypts its pieces
//! * `sessions`: the backups that `alertctl` reads; `schedule`: those that the node stores itself
//! * `shipping`: copies the audit log to a store; `log_shipping`: the same for the Raft log
//! * `destination`: opens a configured store; `witness`: compares the node with it
//! * [`selection`], [`staging`]: choose and decrypt a backup and its log for a restore
//! * `diagnostics`: the node's part of `alertctl diag`
//!
//! A failure here is logged and counted. Only proof of a rollback keeps the node from serving.

mod destination;
mod diagnostics;
mod log_shipping;
mod prepare;
mod schedule;
pub mod selection;
mod sessions;
mod settings;
mod shipping;
pub mod staging;
mod witness;

use std::{sync::Arc, time::Duration};

use alert_backup::{Position, SigningKey};
use alert_cluster_config::NodeConfig;
use alert_core::pb;
use futures::future::join_all;
use parking_lot::Mutex;
use tokio::{sync::watch, task::JoinHandle};
use tokio_util::sync::CancellationToken;

pub use self::settings::{Settings, s3_options};
use self::{destination::Destination, prepare::Preparer, schedule::Base, sessions::Sessions};
use crate::{
    assembly::Assembly,
    backend::{AdminError, BoxFuture, Deadline, MaintenanceBackend, Store},
    net::Transport,
    ops::{Health, metric},
    raft::RaftNode,
    seam::Host,
    storage::{Storage, fork::Fork},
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

/// The inputs of [`Maintenance::start`].
pub struct Parts {
    pub config: NodeConfig,
    pub settings: Settings,
    pub assembly: Assembly,
    pub host: Host,
    pub transport: Arc<Transport>,
    pub health: Health,
    /// Renders the text of `/metrics`.
    pub metrics: Box<dyn Fn() -> String + Send + Sync>,
}

/// The background jobs and the backup sessions of one node.
pub struct Maintenance {
    config: NodeConfig,
    host: Host,
    node: RaftNode,
    storage: Storage,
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
    stopping: CancellationToken,
    shipping: Mutex<Vec<JoinHandle<()>>>,
}

impl Maintenance {
    /// Starts the configured jobs, and attaches the backend to the node's services.
    pub fn start(Parts { config, settings, assembly, host, transport, health, metrics }: Parts) -> Arc<Self> {
        let preparer = settings
            .recipients
            .clone()
            .map(|keys| Arc::new(Preparer::new(&config, &assembly, &host, transport.clone(), keys)));
        let this = Arc::new(Self {
            config,
            host,
            node: assembly.node.clone(),
            storage: assembly.storage.clone(),
            transport,
            position: watch::Sender::default(),
            base: watch::Sender::default(),
            health,
            metrics,
            preparer,
            sessions: Sessions::default(),
            scheduled_ms: watch::Sender::default(),
            remote_ms: watch::Sender::default(),
            shipped_ms: watch::Sender::default(),
            stopping: CancellationToken::new(),
            shipping: Mutex::default(),
        });
        if let (Some(location), Some(preparer), Some(keys)) =
            (&this.config.backup.store, &this.preparer, settings.recipients)
        {
            let destination = Arc::new(Destination::new(&this, "store", location));
            this.shipping.lock().push(tokio::spawn(log_shipping::run(this.clone(), destination.clone(), keys)));
            let job = schedule::run(Arc::clone(&this), Arc::clone(preparer), Arc::clone(&assembly.audit), destination);
            tokio::spawn(this.stopping.clone().run_until_cancelled_owned(job));
        }
        if let (Some(location), Some(keys)) = (&this.config.backup.audit_store, settings.audit_recipients) {
            let destination = Destination::new(&this, "audit-store", location);
            let job = shipping::run(Arc::clone(&this), Arc::clone(&assembly.audit), destination, keys);
            this.shipping.lock().push(tokio::spawn(job));
        }
        tokio::spawn(this.stopping.clone().run_until_cancelled_owned(Arc::clone(&this).upkeep()));
        tokio::spawn(this.stopping.clone().run_until_cancelled_owned(assembly.audit.seal_closed_files()));
        assembly.api.maintenance().get_or_init(|| Arc::clone(&this) as _);
        this
    }

    /// Abandons running backups, and copies the last audit records. Call it after the last request.
    pub async fn stop(&self) {
        self.stopping.cancel();
        self.sessions.clear();
        let shipping = join_all(std::mem::take(&mut *self.shipping.lock()));
        if tokio::time::timeout(LAST_SHIPMENT_TIMEOUT, shipping).await.is_err() {
            tracing::warn!(
                "the last audit records or log entries were not copied to the store; the next start copies them"
            );
        }
    }

    /// Sets the check of a job to the result of its last round.
    fn report(&self, check: &'static str, error: Option<&anyhow::Error>) {
        self.health.set_advisory(check, error.is_none(), error.map_or("working".into(), |error| format!("{error:#}")));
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

    fn is_drill(&self) -> bool {
        self.storage.state.read().is_ok_and(|view| matches!(Fork::read(&view), Ok(Some(fork)) if fork.is_drill))
    }

    fn signing_key(&self) -> SigningKey {
        SigningKey::derive(&self.transport.token_key(&self.config.node.cluster_id))
    }

    /// A restore would have every write that was acknowledged before this time.
    fn restorable_ms(&self) -> Option<u64> {
        let (base, position) = ((*self.base.borrow())?, self.position.borrow());
        let log = position.as_ref().filter(|position| base.intact_index >= Some(position.base_index));
        Some(base.complete_ms.max(log.map_or(0, |position| position.complete_ms)))
    }

    async fn upkeep(self: Arc<Self>) {
        let age = |at_ms: Option<u64>| {
            at_ms.map_or(f64::INFINITY, |at_ms| self.host.clock.wall_ms().saturating_sub(at_ms) as f64 / 1e3)
        };
        loop {
            self.sessions.release_idle();
            self.node.publish_backups(
                self.config.backup.store.is_some() || age(*self.remote_ms.borrow()) < REMOTE_AGE_MAX_S,
            );
            // A job that hangs reports no failure.
            let is_overdue =
                |at_ms: &u64| age(Some(*at_ms)) > (2 * self.config.backup.interval() + OVERDUE_MARGIN).as_secs_f64();
            match self.scheduled_ms.borrow().filter(is_overdue) {
                Some(at_ms) => self.health.set_advisory(
                    "backup age",
                    false,
                    format!("the last backup is of {}", alert_core::alert::time::iso_text(at_ms)),
                ),
                None => self.health.clear("backup age"),
            }
            if self.config.backup.store.is_some() {
                metrics::gauge!(metric::BACKUP_AGE, "kind" => "scheduled").set(age(*self.scheduled_ms.borrow()));
                metrics::gauge!(metric::RESTORE_LOSS).set(age(self.restorable_ms()));
            }
            if self.remote_ms.borrow().is_some() {
                metrics::gauge!(metric::BACKUP_AGE, "kind" => "remote").set(age(*self.remote_ms.borrow()));
            }
            if self.config.backup.audit_store.is_some() {
                metrics::gauge!(metric::AUDIT_ARCHIVE_AGE).set(age(*self.shipped_ms.borrow()));
            }
            tokio::time::sleep(UPKEEP_INTERVAL).await;
        }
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

    fn diagnostics(&self) -> pb::DiagnosticsResponse {
        diagnostics::collect(&self.config, &self.health, (self.metrics)())
    }
}

//! Encrypted backups, the audit archive and diagnostics of a running node. docs/backup.md has the procedures.
//!
//! * `settings`: the parsed section `[backup]`
//! * `prepare`: builds and verifies a snapshot, and encrypts its pieces
//! * `sessions`: the backups that `alertctl` reads; `schedule`: those that the node stores itself
//! * `shipping`: copies the audit log to a store
//! * [`staging`]: decrypts a backup for a restore
//! * `diagnostics`: the node's part of `alertctl diag`
//!
//! A failure here is logged and counted. It never stops the node.

mod diagnostics;
mod prepare;
mod schedule;
mod sessions;
mod settings;
mod shipping;
pub mod staging;

use std::{sync::Arc, time::Duration};

use alert_cluster_config::NodeConfig;
use alert_core::pb;
use parking_lot::Mutex;
use tokio::{sync::watch, task::JoinHandle};
use tokio_util::sync::CancellationToken;

pub use self::settings::{Settings, s3_options};
use self::{prepare::Preparer, sessions::Sessions};
use crate::{
    assembly::Assembly,
    backend::{AdminError, BoxFuture, Deadline, MaintenanceBackend},
    ops::{Health, metric},
    seam::Host,
};

/// How often the age metrics are updated and idle sessions are released.
const UPKEEP_INTERVAL: Duration = Duration::from_secs(1);
/// How long a stopping node waits for the last copy of its audit log.
const LAST_SHIPMENT_TIMEOUT: Duration = Duration::from_secs(5);

/// The inputs of [`Maintenance::start`].
pub struct Parts {
    pub config: NodeConfig,
    pub settings: Settings,
    pub assembly: Assembly,
    pub host: Host,
    pub health: Health,
    /// Renders the text of `/metrics`.
    pub metrics: Box<dyn Fn() -> String + Send + Sync>,
}

/// The background jobs and the backup sessions of one node.
pub struct Maintenance {
    config: NodeConfig,
    host: Host,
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
    shipping: Mutex<Option<JoinHandle<()>>>,
}

impl Maintenance {
    /// Starts the configured jobs, and attaches the backend to the node's services.
    pub fn start(Parts { config, settings, assembly, host, health, metrics }: Parts) -> Arc<Self> {
        let preparer = settings.recipients.map(|keys| Arc::new(Preparer::new(&config, &assembly, &host, keys)));
        let this = Arc::new(Self {
            config,
            host,
            health,
            metrics,
            preparer,
            sessions: Sessions::default(),
            scheduled_ms: watch::Sender::default(),
            remote_ms: watch::Sender::default(),
            shipped_ms: watch::Sender::default(),
            stopping: CancellationToken::new(),
            shipping: Mutex::new(None),
        });
        if let (Some(location), Some(preparer)) = (&this.config.backup.store, &this.preparer) {
            let job =
                schedule::run(Arc::clone(&this), Arc::clone(preparer), Arc::clone(&assembly.audit), location.clone());
            tokio::spawn(this.stopping.clone().run_until_cancelled_owned(job));
        }
        if let (Some(location), Some(keys)) = (&this.config.backup.audit_store, settings.audit_recipients) {
            let job = shipping::run(Arc::clone(&this), Arc::clone(&assembly.audit), location.clone(), keys);
            *this.shipping.lock() = Some(tokio::spawn(job));
        }
        tokio::spawn(this.stopping.clone().run_until_cancelled_owned(Arc::clone(&this).upkeep()));
        assembly.api.maintenance().get_or_init(|| Arc::clone(&this) as _);
        this
    }

    /// Abandons running backups, and copies the last audit records. Call it after the last request.
    pub async fn stop(&self) {
        self.stopping.cancel();
        self.sessions.clear();
        let shipping = self.shipping.lock().take();
        if let Some(shipping) = shipping
            && tokio::time::timeout(LAST_SHIPMENT_TIMEOUT, shipping).await.is_err()
        {
            tracing::warn!("the last audit records were not copied to the store; the next start copies them");
        }
    }

    async fn upkeep(self: Arc<Self>) {
        let age = |at_ms: &watch::Sender<Option<u64>>| {
            at_ms.borrow().map_or(f64::INFINITY, |at_ms| self.host.clock.wall_ms().saturating_sub(at_ms) as f64 / 1e3)
        };
        loop {
            self.sessions.release_idle();
            if self.config.backup.store.is_some() {
                metrics::gauge!(metric::BACKUP_AGE, "kind" => "scheduled").set(age(&self.scheduled_ms));
            }
            if self.remote_ms.borrow().is_some() {
                metrics::gauge!(metric::BACKUP_AGE, "kind" => "remote").set(age(&self.remote_ms));
            }
            if self.config.backup.audit_store.is_some() {
                metrics::gauge!(metric::AUDIT_ARCHIVE_AGE).set(age(&self.shipped_ms));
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

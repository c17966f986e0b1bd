//! A configured store. The node and the cluster remember a directory store, so that an empty mount point never
//! passes for a new one.

use std::{path::PathBuf, time::Duration};

use alert_backup::{Owner, S3Options, Store};
use alert_core::state::read_store_id;
use alert_runtime::{
    health::Effect,
    seam::{Host, Lane},
};
use alert_storage::data_directory::replace_file;
use anyhow::bail;
use parking_lot::Mutex;
use tokio::time::Instant;

use super::{Maintenance, s3_options};
use crate::{cluster::store_id, recovery::witness::Witness};

/// After this time the credentials are read again.
const REOPEN_AFTER: Duration = Duration::from_secs(10);
/// The same for a cloud's identity, because each new client requests new credentials.
const REOPEN_WITH_IDENTITY_AFTER: Duration = Duration::from_secs(900);

/// The owner of a bucket is read again after this time.
const OWNED_FOR: Duration = Duration::from_secs(120);

pub struct Destination {
    pub location: String,
    options: S3Options,
    host: Host,
    /// Used instead of the location.
    given: Option<Store>,
    /// The file beside the Raft log that holds the location, once the store has its marker.
    memory: PathBuf,
    opened: Mutex<Option<(Instant, Store)>>,
    claiming: tokio::sync::Mutex<()>,
    owned_at: Mutex<Option<Instant>>,
}

impl Destination {
    /// `key` is the name of the setting.
    pub fn new(node: &Maintenance, key: &str, location: &str, given: Option<Store>) -> Self {
        Self {
            location: location.to_owned(),
            options: s3_options(&node.config.backup),
            host: node.host.clone(),
            given,
            memory: node.config.storage.log_directory.join(format!("used-{key}")),
            opened: Mutex::default(),
            owned_at: Mutex::default(),
            claiming: tokio::sync::Mutex::default(),
        }
    }

    /// Opens the store. Founding a directory store waits for a quorum, and gives `None` until there is one. It needs a
    /// blocking thread, because a mount may stall.
    pub async fn open(&self, node: &Maintenance) -> anyhow::Result<Option<Store>> {
        let (files, memory, location, options) =
            (self.host.files.clone(), self.memory.clone(), self.location.clone(), self.options.clone());
        let kept_for =
            if Store::has_cloud_identity(&location, &options) { REOPEN_WITH_IDENTITY_AFTER } else { REOPEN_AFTER };
        let recent = self.opened.lock().clone().filter(|(at, _)| at.elapsed() < kept_for);
        let recent = self.given.clone().map(|store| (Instant::now(), store)).or(recent);
        let open = move || {
            let was_used = files.read(&memory).is_ok_and(|used| used == location.as_bytes());
            let open = if was_used { Store::open } else { Store::create };
            (recent.map_or_else(|| open(&location, &options).map(|store| (Instant::now(), store)), Ok), was_used)
        };
        let (opened, was_used) = self.host.run(Lane::Read, open).await;
        let store = self.opened.lock().insert(opened?).1.clone();
        Ok((!store.is_directory() || self.check_mount(node, &store, was_used).await?).then_some(store))
    }

    /// Fails unless the directory is the cluster's store. Returns false if that cannot be decided yet.
    async fn check_mount(&self, node: &Maintenance, store: &Store, was_used: bool) -> anyhow::Result<bool> {
        let known_id = || anyhow::Ok(read_store_id(&node.storage.state.read()?, &self.location)?);
        let mut marker = store.marker().await?;
        if marker.is_none() && !was_used {
            let Some(index) = node.read_index().await else { return Ok(false) };
            if !Witness(&node.node).reaches(index).await {
                return Ok(false);
            }
            if known_id()?.is_none() {
                store.mark(&self.host.random_hex(16)).await?;
            }
            marker = store.marker().await?;
        }
        let known = known_id()?;
        let Some(id) = marker.filter(|id| id.is_empty() || known.as_ref().is_none_or(|it| it == id)) else {
            bail!(
                "{store} lacks the marker of this cluster's store: mount it, or make {store}/marker an empty file if \
                 it is new or separate on purpose"
            );
        };
        if !was_used {
            let _claiming = self.claiming.lock().await;
            let (files, memory, location) = (self.host.files.clone(), self.memory.clone(), self.location.clone());
            self.host.run(Lane::Read, move || replace_file(&*files, &memory, location.as_bytes())).await?;
        }
        if known.is_none() && !node.health.has(Effect::Unready) {
            // The next round repeats it after a failure.
            store_id::note(&node.node, self.location.clone(), id).await;
        }
        Ok(true)
    }

    /// True if a cluster has written backups here. A missing directory has none.
    pub async fn is_used(&self) -> anyhow::Result<bool> {
        let (location, options, given) = (self.location.clone(), self.options.clone(), self.given.clone());
        let open = move || given.map_or_else(|| Store::open(&location, &options), Ok);
        match self.host.run(Lane::Read, open).await {
            Err(alert_backup::Error::NotFound(_)) => Ok(false),
            store => Ok(store?.is_used().await?),
        }
    }

    /// Opens the backup store, if it belongs to the node's cluster or can be adopted. Adoption waits for a quorum, and
    /// gives `None` until there is one.
    pub async fn for_backups(&self, node: &Maintenance) -> anyhow::Result<Option<Store>> {
        let Some(store) = self.open(node).await? else { return Ok(None) };
        if !store.is_directory() && self.owned_at.lock().is_some_and(|at| at.elapsed() < OWNED_FOR) {
            return Ok(Some(store));
        }
        let cluster = Owner { cluster_id: node.config.node.cluster_id.clone(), lineage: node.lineage() };
        if let Some(owner) = store.owner().await? {
            owner.check(&cluster, &store)?;
        } else {
            let Some(index) = node.read_index().await else { return Ok(None) };
            store.claim(&cluster, (node.storage.state.epoch(), index)).await?;
        }
        *self.owned_at.lock() = (!cluster.lineage.is_empty()).then(Instant::now);
        Ok(Some(store))
    }
}

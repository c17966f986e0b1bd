//! A configured store. The node remembers having used it, so that an empty mount point never passes for a new store.

use std::{path::PathBuf, time::Duration};

use alert_backup::{Owner, S3Options, Store};
use anyhow::ensure;
use parking_lot::Mutex;
use tokio::time::Instant;

use super::{Maintenance, s3_options};
use crate::{
    seam::{Host, Lane},
    storage::data_directory::replace_file,
};

/// After this time the credentials are read again.
const REOPEN_AFTER: Duration = Duration::from_secs(10);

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
            claiming: tokio::sync::Mutex::default(),
        }
    }

    /// Returns the store, and whether this node has used it. It needs a blocking thread, because a mount may stall.
    async fn open(&self) -> anyhow::Result<(Store, bool)> {
        let (files, memory, location, options) =
            (self.host.files.clone(), self.memory.clone(), self.location.clone(), self.options.clone());
        let recent = self.opened.lock().clone().filter(|(at, _)| at.elapsed() < REOPEN_AFTER);
        let recent = self.given.clone().map(|store| (Instant::now(), store)).or(recent);
        let open = move || {
            let was_used = files.read(&memory).is_ok_and(|used| used == location.as_bytes());
            let open = if was_used { Store::open } else { Store::create };
            (recent.map_or_else(|| open(&location, &options).map(|store| (Instant::now(), store)), Ok), was_used)
        };
        let (opened, was_used) = self.host.run(Lane::Read, open).await;
        let store = self.opened.lock().insert(opened?).1.clone();
        ensure!(
            !was_used || store.is_marked().await?,
            "{store} no longer has its marker: mount it again, or delete {} if it was emptied on purpose",
            self.memory.display()
        );
        Ok((store, was_used))
    }

    async fn remember(&self, store: &Store) -> anyhow::Result<()> {
        let _claiming = self.claiming.lock().await;
        store.mark().await?;
        let (files, memory, location) = (self.host.files.clone(), self.memory.clone(), self.location.clone());
        Ok(self.host.run(Lane::Read, move || replace_file(&*files, &memory, location.as_bytes())).await?)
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
        let (store, was_used) = self.open().await?;
        let cluster = Owner { cluster_id: node.config.node.cluster_id.clone(), lineage: node.lineage() };
        if let Some(owner) = store.owner().await? {
            owner.check(&cluster, &store)?;
        } else {
            let Some(index) = node.read_index().await else { return Ok(None) };
            store.claim(&cluster, (node.storage.state.epoch(), index)).await?;
        }
        if !was_used && !cluster.lineage.is_empty() {
            self.remember(&store).await?;
        }
        Ok(Some(store))
    }

    /// Opens the audit store, which clusters may share.
    pub async fn for_audit(&self) -> anyhow::Result<Store> {
        let (store, was_used) = self.open().await?;
        if !was_used {
            self.remember(&store).await?;
        }
        Ok(store)
    }
}

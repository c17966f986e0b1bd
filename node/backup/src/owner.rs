//! The markers that say whose backups a store holds, and that nodes use it.

use serde::{Deserialize, Serialize};

use crate::{Error, Index, Store, store::BACKUPS};

const OWNER: &str = "owner.json";
const MARKER: &str = "marker";
const MARKER_PREFIX: &str = "alert store ";

/// Identifies a cluster across restores and recoveries.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Owner {
    pub cluster_id: String,
    /// Fingerprints of its members' data directories. Separate clusters have none in common. Empty if unknown.
    pub lineage: Vec<u64>,
}

impl Owner {
    /// The cluster that took a backup.
    pub fn of(index: &Index) -> Self {
        Self { cluster_id: index.cluster_id.clone(), lineage: index.lineage.clone() }
    }

    /// Fails unless `other` is this cluster, which owns `store`.
    pub fn check(&self, other: &Self, store: &Store) -> Result<(), Error> {
        let is_unknown = self.lineage.is_empty() || other.lineage.is_empty();
        if self.cluster_id == other.cluster_id
            && (is_unknown || self.lineage.iter().any(|it| other.lineage.contains(it)))
        {
            return Ok(());
        }
        Err(foreign(store, &self.cluster_id))
    }
}

fn foreign(store: &Store, cluster_id: &str) -> Error {
    Error::Invalid(format!(
        "{store} holds the backups of another cluster, named '{cluster_id}': give each cluster its own directory or prefix"
    ))
}

impl Store {
    /// The id in the marker; `None` without a marker. That of an operator or of release 0.3.0 has an empty id.
    pub async fn marker(&self) -> Result<Option<String>, Error> {
        let id =
            |bytes: Vec<u8>| String::from_utf8_lossy(&bytes).strip_prefix(MARKER_PREFIX).unwrap_or("").trim().into();
        Ok(self.get(MARKER).await?.map(id))
    }

    /// Writes the object by which nodes tell a directory store from a bare mount point, and from another store.
    pub async fn mark(&self, id: &str) -> Result<(), Error> {
        let text = format!("{MARKER_PREFIX}{id}\n");
        match self.objects.put_opts(&MARKER.into(), text.clone().into(), object_store::PutMode::Create.into()).await {
            Ok(_) | Err(object_store::Error::AlreadyExists { .. }) => Ok(()),
            // An exclusive creation needs hard links.
            Err(_) => self.put(MARKER, text.into()).await,
        }
    }

    /// `None` for a new store, and for one that only release 0.2.0 has written to. Also if the record is in cold
    /// storage: [`Store::claim`] then compares the backups, and writes it again.
    pub async fn owner(&self) -> Result<Option<Owner>, Error> {
        match self.get_json(OWNER).await {
            Err(Error::Cold(_)) if !self.catalogue().await?.backups.is_empty() => Ok(None),
            owner => owner,
        }
    }

    /// True if any cluster has written backups here.
    pub async fn is_used(&self) -> Result<bool, Error> {
        Ok(!self.list(BACKUPS).await?.is_empty() || self.get(OWNER).await?.is_some())
    }

    /// Checks that the store belongs to `cluster`. A store without a marker is adopted, unless it has a backup beyond
    /// `reached`, the cluster's epoch and log index.
    pub async fn claim(&self, cluster: &Owner, reached: (u64, u64)) -> Result<(), Error> {
        if let Some(owner) = self.owner().await? {
            return owner.check(cluster, self);
        }
        let backups = self.catalogue().await?.backups;
        backups.iter().try_for_each(|index| Owner::of(index).check(cluster, self))?;
        if cluster.lineage.is_empty() {
            return Ok(());
        }
        if backups.iter().any(|index| index.epoch == reached.0 && index.log_index > reached.1) {
            return Err(foreign(self, &cluster.cluster_id));
        }
        self.put_json(OWNER, cluster).await
    }
}

//! The providers' keys on a node's disk. Members share them while a provider is unreachable.

use std::{collections::BTreeMap, io, path::PathBuf, time::Duration};

use alert_core::pb;
use alert_raft::RaftNode;
use alert_runtime::seam::Lane;
use alert_storage::data_directory::{PROVIDER_KEYS, replace_file};
use futures::future::join_all;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use tokio::time::timeout;

/// `ForwardRequest::method`; no method of the client port has this name.
pub const METHOD: &str = "/alertstore.internal/ProviderKeys";
const PEER_TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Clone, Serialize, Deserialize)]
pub struct KeySet {
    /// A time at which the provider had exactly these keys.
    pub seen_ms: u64,
    pub jwks: Value,
}

/// By issuer.
pub type KeySets = BTreeMap<String, KeySet>;

fn path(node: &RaftNode) -> PathBuf {
    node.storage().directory.log_root().join(PROVIDER_KEYS)
}

/// The content of the file; empty if it cannot be read.
pub async fn read(node: &RaftNode) -> Vec<u8> {
    let (files, path) = (node.host().files.clone(), path(node));
    node.host().run(Lane::Read, move || files.read(&path).unwrap_or_default()).await
}

pub async fn write(node: &RaftNode, sets: &KeySets) -> io::Result<()> {
    let (files, path, bytes) = (node.host().files.clone(), path(node), serde_json::to_vec(sets)?);
    node.host().run(Lane::Read, move || replace_file(&*files, &path, &bytes)).await
}

/// The newest set that another member has.
pub async fn of_members(node: &RaftNode, issuer: &str) -> Option<KeySet> {
    let ask = |id| async move {
        let request = pb::ForwardRequest { method: METHOD.into(), ..Default::default() };
        let answer = node.peers().client(id, PEER_TIMEOUT).await.ok()?.forward(request).await.ok()?;
        serde_json::from_slice::<KeySets>(&answer.into_inner().message).ok()?.remove(issuer)
    };
    let sets = join_all(node.other_members().into_iter().map(|id| timeout(PEER_TIMEOUT, ask(id)))).await;
    let now_ms = node.host().clock.wall_ms();
    sets.into_iter().flatten().flatten().filter(|it| it.seen_ms <= now_ms).max_by_key(|it| it.seen_ms)
}

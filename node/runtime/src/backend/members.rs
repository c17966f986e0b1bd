//! Reads the records of past and present members. Storage writes them, and audit queries need them.

use std::collections::BTreeMap;

use alert_core::{
    codec,
    state::{
        View, ViewError,
        family::{Family, sys},
    },
};
use serde::{Deserialize, Serialize};

/// Every node that ever was a member: its id, and its data directory's incarnation.
///
/// # Errors
/// The state cannot be read.
pub fn read_used_node_ids(view: &dyn View) -> Result<BTreeMap<u64, String>, ViewError> {
    let mut used = BTreeMap::new();
    alert_core::state::scan_prefix(view, Family::Sys, sys::USED_NODE_ID, |key, value| {
        let id = key.get(sys::USED_NODE_ID.len()..).and_then(|id| id.try_into().ok()).map(u64::from_be_bytes);
        let id = id.ok_or_else(|| ViewError("the key of a used node id has an invalid length".into()))?;
        used.insert(id, codec::decode(value)?);
        Ok(true)
    })?;
    Ok(used)
}

/// Where the audit log of a member ends that a restore or recovery dropped.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
pub struct LogEnd {
    /// The time of the restore or recovery.
    pub until_ms: u64,
    /// The highest anchored sequence, or 0.
    pub sequence: u64,
}

/// By Raft id.
pub fn read_log_ends(view: &dyn View) -> Result<BTreeMap<u64, LogEnd>, ViewError> {
    Ok(view.get(Family::Sys, sys::LEFT_BEHIND)?.map(|it| codec::decode(&it)).transpose()?.unwrap_or_default())
}

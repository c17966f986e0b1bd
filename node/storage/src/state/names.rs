//! Builds the name index when a database is opened.

use std::sync::Arc;

use alert_core::{
    search::names::NameIndex,
    state::{Meta, estimate_name_entries, family::Family, scan_prefix},
};
use alert_runtime::ops::resources;

use super::{Database, StateError, StateView};

/// A node's peak memory while it builds the index, rounded up: a base, and an amount per byte of the entries on disk.
/// The finished index takes about half of it.
const MEMORY_BASE_BYTES: u64 = 128 << 20;
const MEMORY_PER_ENTRY_BYTE: u64 = 8;
/// The filters and indexes of the SST files and the prefix filter, which are outside the block cache.
const MEMORY_PER_ALERT_BYTES: u64 = 16;

/// The current state of `database` with its name index. Blocks for seconds per million persons.
pub(super) fn indexed_view(database: &Arc<Database>) -> Result<StateView, StateError> {
    let view = database.view()?;
    let scanning = view.clone().for_long_scans();
    let alerts = require_memory(&scanning, resources::memory_bytes_max())?;
    let names = NameIndex::load(&scanning)?;
    tracing::info!(alerts, mib = names.bytes() >> 20, "built the name index");
    // A merge holds the old and the new segments at once. The caches may never fill, so this is only a warning.
    let needed =
        2 * names.bytes() as u64 + database.engine().cache_bytes() + MEMORY_PER_ALERT_BYTES * view.meta().alerts();
    if let Some(max) = resources::memory_bytes_max().filter(|max| alerts > 0 && *max < needed) {
        tracing::warn!(
            needed_mib = needed >> 20,
            max_mib = max >> 20,
            "the name index and the caches may outgrow the memory limit; raise it, or lower storage.block_cache_mib"
        );
    }
    Ok(view.with_names(Some(names.into())))
}

/// Fails if the index cannot fit, because the kernel would otherwise kill the node without a message. Returns the number
/// of alerts with names.
pub(super) fn require_memory(view: &StateView, bytes_max: Option<u64>) -> Result<u64, StateError> {
    let (mut alerts, mut bytes) = (0, 0);
    scan_prefix(view, Family::Names, b"", |key, value| {
        alerts += 1;
        bytes += (key.len() + value.len()) as u64;
        Ok(true)
    })?;
    require(view, alerts, bytes, bytes_max)
}

/// The same for a database that has yet to be migrated. Reads every record, and writes nothing.
pub(crate) fn require_memory_to_migrate(database: &Arc<Database>, bytes_max: Option<u64>) -> Result<(), StateError> {
    let view = &database.raw_view()?.for_long_scans();
    let (alerts, bytes) = estimate_name_entries(view)?;
    require(view, alerts, bytes, bytes_max).map(drop)
}

fn require(view: &StateView, alerts: u64, entry_bytes: u64, bytes_max: Option<u64>) -> Result<u64, StateError> {
    let base = if alerts > 0 { MEMORY_BASE_BYTES } else { 0 };
    let all = Meta::read(view)?.alerts();
    let needed = base + MEMORY_PER_ENTRY_BYTE * entry_bytes + MEMORY_PER_ALERT_BYTES * all;
    match bytes_max.filter(|max| *max < needed) {
        Some(max) => Err(StateError::Memory { alerts: all, needed_mib: needed.div_ceil(1 << 20), max_mib: max >> 20 }),
        None => Ok(alerts),
    }
}

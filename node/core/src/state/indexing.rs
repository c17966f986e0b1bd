//! Reindexing. A node keeps the index of the normaliser in force, and the part of the next index that it has built.
//!
//! A search profile with a different normaliser does not take effect at once. It is stored as the *next* profile. Each
//! node then builds the next index independently, in order of alert id, and `apply` updates both indexes for the alerts
//! already covered. When every member has finished, the leader proposes
//! [`Command::SwitchNormaliser`](super::command::Command::SwitchNormaliser). That one log entry activates the next
//! profile, and the old index is dropped.
//!
//! A node's progress (`sys::INDEX_BUILD`) is written in the same batch as the index entries, so the two stay consistent
//! across a crash, a restart or a checkpoint. Progress is local to the node: neither it nor the index is part of the
//! state hash.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::{
    Caches, Meta, View, ViewError, Write,
    alerts::{self, Loaded},
    family::{Family, sys},
    scan_from,
    writer::Writer,
};
use crate::{
    alert::{AlertId, RuleSet, StoredAlert},
    codec, limits,
    search::{Normaliser, Normalisers, index::key},
};

/// How far this node has built the index of the next normaliser.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct IndexBuild {
    /// The version that is built.
    pub normaliser: u32,
    /// The last alert that is in it; `None` = none yet.
    pub upto: Option<AlertId>,
    /// Every alert is in it; `upto` says no more.
    pub complete: bool,
}

impl IndexBuild {
    fn of(normaliser: u32) -> Self {
        Self { normaliser, upto: None, complete: false }
    }

    /// As of `view`; `None` while nothing is built.
    pub fn read(view: &dyn View) -> Result<Option<Self>, ViewError> {
        Ok(view.get(Family::Sys, sys::INDEX_BUILD)?.map(|bytes| codec::decode(&bytes)).transpose()?)
    }

    fn write(&self) -> Write {
        (Family::Sys, sys::INDEX_BUILD.to_vec(), Some(codec::encode(self)))
    }

    /// The alert's entries are in the next index, so a change of the alert changes them too.
    fn covers(&self, id: AlertId) -> bool {
        self.complete || self.upto.is_some_and(|upto| id <= upto)
    }
}

/// The families that are keyed by normaliser.
pub fn index_families() -> impl Iterator<Item = Family> {
    [Family::Number, Family::Names].into_iter()
}

/// The normaliser in force.
///
/// # Errors
/// This node does not have it: it must not go on.
pub fn normaliser_in_force(rules: &RuleSet, normalisers: Normalisers) -> Result<Normaliser, ViewError> {
    normalisers.require(rules.search_profile().normaliser_version).map_err(|error| ViewError(error.to_string()))
}

/// The normalisers under which the entries of `id` are kept now.
pub(super) fn kept(writer: &mut Writer<'_>, rules: &RuleSet, id: AlertId) -> Result<Vec<Normaliser>, ViewError> {
    let normalisers = writer.caches.normalisers;
    if is_orphaned(writer.view(), rules, normalisers)? {
        writer.set(Family::Sys, sys::INDEX_BUILD.to_vec(), None)?;
    }
    let view = writer.view();
    let mut kept = vec![normaliser_in_force(rules, normalisers)?];
    if let Some(next) = rules.next_normaliser()
        && let Some(build) = IndexBuild::read(view)?
        && build.normaliser == next
        && build.covers(id)
    {
        kept.extend(normalisers.get(next));
    }
    Ok(kept)
}

/// True when a node that does not have the next normaliser finds an index of it, built under another release: what it
/// cannot keep up it must not leave standing.
fn is_orphaned(view: &dyn View, rules: &RuleSet, normalisers: Normalisers) -> Result<bool, ViewError> {
    match rules.next_normaliser() {
        Some(next) if normalisers.get(next).is_none() => Ok(IndexBuild::read(view)?.is_some()),
        _ => Ok(false),
    }
}

/// What is to be done for the index in the background; each piece small enough to hold up a writer for no longer than an
/// ordinary batch.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum IndexWork {
    /// Remove every entry of these families under these versions.
    Drop(Vec<(Family, u32)>),
    /// Write this: entries, and how far the build is. More follows.
    Write(Vec<Write>),
    /// Nothing, as far as this node can.
    Nothing,
}

/// The next piece of work on the index of `view`. What it answers must be written before anything else changes the state.
pub fn index_work(view: &dyn View, caches: &mut Caches) -> Result<IndexWork, ViewError> {
    let Some(rules) = caches.rules.get(view, &Meta::read(view)?)? else { return Ok(IndexWork::Nothing) };
    let build = IndexBuild::read(view)?;
    let next = rules.next_normaliser();
    let built = build.filter(|build| Some(build.normaliser) == next);
    let unused = unused(view, rules.search_profile().normaliser_version, built)?;
    if !unused.is_empty() {
        return Ok(IndexWork::Drop(unused));
    }
    let Some(normaliser) = next.and_then(|next| caches.normalisers.get(next)) else { return Ok(IndexWork::Nothing) };
    let build = built.unwrap_or(IndexBuild::of(normaliser.version()));
    if build.complete {
        return Ok(IndexWork::Nothing);
    }
    let (mut writes, build) = step(view, normaliser, build)?;
    writes.push(build.write());
    Ok(IndexWork::Write(writes))
}

/// Index entries of versions that nothing uses.
fn unused(view: &dyn View, in_force: u32, built: Option<IndexBuild>) -> Result<Vec<(Family, u32)>, ViewError> {
    let used = BTreeSet::from_iter([Some(in_force), built.map(|build| build.normaliser)].into_iter().flatten());
    let mut unused = Vec::new();
    for family in index_families() {
        let mut cursor = view.cursor(family);
        let mut from = Vec::new();
        loop {
            cursor.seek(&from, b"")?;
            let Some((key, _)) = cursor.entry() else { break };
            let version = key::version_of(key)
                .ok_or_else(|| ViewError(format!("a key in column family '{}' has no version", family.name())))?;
            if !used.contains(&version) {
                unused.push((family, version));
            }
            let Some(next) = key::first_of_version(version + 1) else { break };
            from = next;
        }
    }
    Ok(unused)
}

/// Derives the entries of the next few alerts. Returns them with the progress after them.
fn step(view: &dyn View, normaliser: Normaliser, mut build: IndexBuild) -> Result<(Vec<Write>, IndexBuild), ViewError> {
    let ((chunk, has_more), mut writes) = (next_alerts(view, build.upto)?, Vec::new());
    for (id, loaded) in chunk {
        writes.extend(alerts::index_entries(view, id, &loaded, normaliser)?);
        build.upto = Some(id);
    }
    build.complete = !has_more;
    Ok((writes, build))
}

/// The alerts of one step, and whether more follow.
pub(super) fn next_alerts(
    view: &dyn View,
    after: Option<AlertId>,
) -> Result<(Vec<(AlertId, Loaded)>, bool), ViewError> {
    let mut chunk = Vec::new();
    let mut bytes = 0;
    let from = after.map_or_else(Vec::new, |upto| [upto.as_bytes().as_slice(), &[0]].concat());
    let mut more = false;
    scan_from(view, Family::Alerts, &from, |key, value| {
        more = chunk.len() == limits::INDEX_BUILD_ALERTS || bytes >= limits::INDEX_BUILD_BYTES;
        if more {
            return Ok(false);
        }
        let id =
            AlertId::from_slice(key).ok_or_else(|| ViewError("a key in column family 'alerts' is not an id".into()))?;
        bytes += value.len();
        chunk.push((id, Loaded::new(view, StoredAlert::decode(value)?)?));
        Ok(true)
    })?;
    Ok((chunk, more))
}

//! The erasure list. It records that an erasure happened, but none of the erased data. A restore uses it to repeat the
//! erasures made after the backup, before the node serves any request.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::{
    Caches, EXCHANGE_LEVEL, View, ViewError, Write, alerts,
    context::{Context, Refusal},
    family::{Family, sys},
    read_command_level, scan_prefix,
    writer::Writer,
};
use crate::{
    alert::{AlertId, LabelId, StoredAlert},
    codec,
};

/// One entry of the list.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Erasure {
    pub id: AlertId,
    /// The ground that was given.
    pub ground: String,
    /// Who erased it.
    pub by: String,
    /// Replicated time, milliseconds since 1970.
    pub at_ms: u64,
}

/// The whole list, oldest first.
pub fn read_erasures(view: &dyn View) -> Result<Vec<Erasure>, ViewError> {
    let mut found = Vec::new();
    scan_prefix(view, Family::Sys, sys::ERASED, |_, value| {
        found.push(codec::decode(value)?);
        Ok(true)
    })?;
    Ok(found)
}

/// The erasures after `revision`, oldest first.
pub fn read_erasures_after(view: &dyn View, revision: u64) -> Result<Vec<Erasure>, ViewError> {
    let (mut cursor, mut found) = (view.cursor(Family::Sys), Vec::new());
    cursor.seek(&[sys::ERASED, &revision.saturating_add(1).to_be_bytes()].concat(), sys::ERASED)?;
    while let Some((_, value)) = cursor.entry() {
        found.push(codec::decode(value)?);
        cursor.next()?;
    }
    Ok(found)
}

/// Keeps the labels of an alert that the next revision erases. They say which partners may have a copy of it.
pub(super) fn note_labels(writer: &mut Writer<'_>, id: AlertId, current: LabelId) -> Result<(), ViewError> {
    if read_command_level(writer.view())? < EXCHANGE_LEVEL {
        return Ok(());
    }
    let mut labels = BTreeSet::from([current]);
    scan_prefix(writer.view(), Family::History, id.as_bytes(), |_, value| {
        labels.insert(StoredAlert::decode_header(value)?.label);
        Ok(true)
    })?;
    let key = [sys::ERASED_LABELS, &(writer.meta.revision + 1).to_be_bytes()].concat();
    writer.set(Family::Sys, key, Some(codec::encode(&(id, labels))))
}

/// Visits the alerts erased after a revision, each with its labels, until `visit` returns false. Returns the revision
/// of the last one.
pub fn scan_erased_labels<E: From<ViewError>>(
    view: &dyn View,
    mut after: u64,
    mut visit: impl FnMut(AlertId, BTreeSet<LabelId>) -> Result<bool, E>,
) -> Result<u64, E> {
    let mut cursor = view.cursor(Family::Sys);
    cursor.seek(&[sys::ERASED_LABELS, &after.saturating_add(1).to_be_bytes()].concat(), sys::ERASED_LABELS)?;
    while let Some((key, value)) = cursor.entry() {
        after = key.last_chunk().copied().map_or(after, u64::from_be_bytes);
        let (id, labels) = codec::decode(value).map_err(ViewError::from)?;
        if !visit(id, labels)? {
            break;
        }
        cursor.next()?;
    }
    Ok(after)
}

/// Erases again what another, later state of the same cluster knows to be erased, as the log would: history, index and
/// feed follow. What this state never held is written down all the same, for the next restore, from whatever backup.
pub fn erase_again(base: &dyn View, caches: &mut Caches, erasures: &[Erasure]) -> Result<Vec<Write>, ViewError> {
    let mut writer = Writer::new(base, caches)?;
    let rules = super::read_rules(base)?.ok_or_else(|| ViewError("the state has no rules".into()))?;
    for erasure in erasures {
        writer.meta.time_ms = writer.meta.time_ms.max(erasure.at_ms);
        if alerts::load(&writer, erasure.id)?.is_none() {
            let key = [sys::ERASED, &writer.meta.revision.to_be_bytes(), erasure.id.as_bytes()].concat();
            writer.set(Family::Sys, key, Some(codec::encode(erasure)))?;
            continue;
        }
        let mut step = Context { writer: &mut writer, rules: &rules, caller: None, rules_changed: false };
        match step.erase(erasure.id, &erasure.ground, &erasure.by) {
            Ok(_) => {}
            Err(Refusal::Broken(error)) => return Err(error),
            Err(Refusal::Rejected(rejection)) => {
                return Err(ViewError(format!("alert {} cannot be erased again: {rejection:?}", erasure.id)));
            }
        }
    }
    Ok(writer.finish().0)
}

//! Keeps the index partition [`Partition::Held`]: the subjects and victims that the store holds but does not search.
//!
//! A new version only adds entries. When stored data is removed, the alert's entries are derived again.

use std::collections::BTreeMap;

use super::{
    MemoryView, Overlay, View, ViewError, Write, alerts::scan_versions, family::Family, indexing, writer::Writer,
};
use crate::{
    alert::{AlertId, Partition, RuleSet, StoredAlert},
    codec, pb,
    search::{
        Normaliser,
        held::{subject, victims},
        index::{self, IndexInput, name_entry::NameEntry, signature::NumberSignature},
    },
};

/// The content of a version, and whether it is active.
pub(super) type Version<'a> = (&'a pb::Alert, bool);

/// Adds what the search index stops covering when `after` follows `before`.
pub(super) fn add(
    state: &mut Overlay<'_>,
    id: AlertId,
    normaliser: Normaliser,
    before: Option<Version<'_>>,
    (after, is_active): Version<'_>,
) -> Result<(), ViewError> {
    let stays = |old: &pb::Alert| is_active && old.identities == after.identities && old.objects == after.objects;
    let replaced = before.filter(|(old, was_active)| *was_active && !stays(old)).map(|(old, _)| old);
    let mut entries = Vec::new();
    for alert in replaced.into_iter().chain((!is_active).then_some(after)).map(subject).chain(victims(after)) {
        let input = IndexInput {
            id,
            partition: Partition::Held,
            label: 0,
            priority: 0,
            created_at_ms: 0,
            normaliser,
            alert: &alert,
        };
        index::derive(&input, &mut |family, key, value| entries.push((family, key, value)));
    }
    for (family, key, value) in entries {
        if family == Family::Number {
            // Versions may disagree about the kind and the country.
            state.set(
                family,
                key,
                Some(NumberSignature { label: 0, kind: None, country: Default::default() }.encode()),
            );
            continue;
        }
        let (old, new) = (state.get(family, &key)?, codec::decode::<NameEntry>(&value)?);
        let mut all: NameEntry = codec::decode(old.as_ref().unwrap_or(&value))?;
        let added = Vec::from_iter(new.identities.into_iter().filter(|it| !all.identities.contains(it)));
        if old.is_none() || !added.is_empty() {
            all.identities.extend(added);
            state.set(family, key, Some(codec::encode(&all)));
        }
    }
    Ok(())
}

/// All entries of an alert.
pub(super) fn entries(
    view: &dyn View,
    id: AlertId,
    current: StoredAlert,
    normalisers: &[Normaliser],
) -> Result<Vec<Write>, ViewError> {
    let empty = MemoryView::default();
    let (mut state, mut before) = (Overlay::new(&empty), None);
    scan_versions(view, id, current, |stored| {
        let (alert, is_active) = (stored.to_alert()?, stored.header.state == pb::AlertState::Active as i32);
        for normaliser in normalisers {
            add(
                &mut state,
                id,
                *normaliser,
                before.as_ref().map(|(old, was_active)| (old, *was_active)),
                (&alert, is_active),
            )?;
        }
        before = Some((alert, is_active));
        Ok(())
    })?;
    Ok(state.into_writes())
}

/// Applies `writes`, which remove data from the stored versions of one alert.
pub(super) fn remove(
    writer: &mut Writer<'_>,
    rules: &RuleSet,
    id: AlertId,
    writes: Vec<Write>,
) -> Result<(), ViewError> {
    if writes.is_empty() {
        return Ok(());
    }
    let normalisers = indexing::kept(writer, rules, id)?;
    let derive = |view: &dyn View| match view.get(Family::Alerts, id.as_bytes())? {
        Some(bytes) => entries(view, id, StoredAlert::decode(&bytes)?, &normalisers),
        None => Ok(Vec::new()),
    };
    let mut changes =
        BTreeMap::from_iter(derive(writer.view())?.into_iter().map(|(family, key, _)| ((family, key), None)));
    writes.into_iter().try_for_each(|(family, key, value)| writer.set(family, key, value))?;
    changes.extend(derive(writer.view())?.into_iter().map(|(family, key, value)| ((family, key), value)));
    changes.into_iter().try_for_each(|((family, key), value)| writer.set(family, key, value))
}

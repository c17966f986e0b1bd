//! Source records. They are stored and cached with the rules, so a search reads nothing extra to check them.

use crate::{
    alert::{Caller, SourceRecord, SourceSync},
    codec,
    limits::{SOURCE_MAX_AGE_DEFAULT_MS, SOURCE_RECORDS_MAX},
    state::{
        View, ViewError,
        command::{Outcome, Rejection},
        context::Applied,
        family::{self, Family},
        writer::Writer,
    },
};

/// Every source record, ordered by source and authority.
pub fn read_source_records(view: &dyn View) -> Result<Vec<SourceRecord>, ViewError> {
    let bytes = view.get(Family::Rules, family::SOURCE_RECORDS)?;
    Ok(bytes.map(|bytes| codec::decode(&bytes)).transpose()?.unwrap_or_default())
}

pub(crate) fn put(
    writer: &mut Writer<'_>,
    caller: Option<&Caller>,
    system: &str,
    sync: Option<SourceSync>,
    max_age_ms: Option<u64>,
) -> Applied {
    let authority = &caller.ok_or(Rejection::NotOwner)?.authority;
    let mut records = read_source_records(writer.view())?;
    let old = take(&mut records, system, authority);
    if records.len() >= SOURCE_RECORDS_MAX {
        return Err(Rejection::LimitReached { what: "source records".into() }.into());
    }
    let (sync, synced_at_ms) = match (sync, &old) {
        (Some(sync), _) => (sync, writer.meta.time_ms),
        (None, Some(old)) => (old.sync, old.synced_at_ms),
        (None, None) => return Err(Rejection::NotFound.into()),
    };
    let max_age_ms = max_age_ms.or(old.as_ref().map(|old| old.max_age_ms)).unwrap_or(SOURCE_MAX_AGE_DEFAULT_MS);
    records.push(SourceRecord { system: system.into(), authority: authority.clone(), sync, synced_at_ms, max_age_ms });
    records.sort_by(|a, b| (&a.system, &a.authority).cmp(&(&b.system, &b.authority)));
    store(writer, &records, if old.is_some() { Outcome::Changed } else { Outcome::Created })
}

pub(crate) fn forget(writer: &mut Writer<'_>, caller: Option<&Caller>, system: &str) -> Applied {
    let authority = &caller.ok_or(Rejection::NotOwner)?.authority;
    let mut records = read_source_records(writer.view())?;
    take(&mut records, system, authority).ok_or(Rejection::NotFound)?;
    store(writer, &records, Outcome::Changed)
}

fn take(records: &mut Vec<SourceRecord>, system: &str, authority: &str) -> Option<SourceRecord> {
    let is_it = |record: &SourceRecord| record.system.eq_ignore_ascii_case(system) && record.authority == authority;
    records.iter().position(is_it).map(|position| records.remove(position))
}

fn store(writer: &mut Writer<'_>, records: &[SourceRecord], outcome: Outcome) -> Applied {
    // A new rules revision makes every node reload its cached copy.
    writer.meta.revision += 1;
    writer.meta.rules_revision = writer.meta.revision;
    let value = (!records.is_empty()).then(|| codec::encode(&records));
    writer.set(Family::Rules, family::SOURCE_RECORDS.to_vec(), value)?;
    Ok(writer.done_without_id(outcome))
}

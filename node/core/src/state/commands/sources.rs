//! Source records. They are stored and cached with the rules, so a search reads nothing extra to check them.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::{
    alert::{Caller, MissingEntry, OpenSync, Role, SourceRecord, SourceSync},
    codec,
    limits::{LIST_ITEMS_MAX, SOURCE_MAX_AGE_DEFAULT_MS, SOURCE_RECORDS_MAX},
    state::{
        Meta, REGISTER_LEVEL, SOURCE_GAPS_LEVEL, View, ViewError,
        command::{Outcome, Rejection, SyncStep},
        context::{Applied, Context},
        family::{self, Family},
        read_command_level,
        writer::Writer,
    },
};

/// Every source record, ordered by source and authority.
pub fn read_source_records(view: &dyn View) -> Result<Vec<SourceRecord>, ViewError> {
    let Some(bytes) = view.get(Family::Rules, family::SOURCE_RECORDS)? else { return Ok(Vec::new()) };
    let (mut records, rest): (Vec<SourceRecord>, _) = codec::decode_prefix(&bytes)?;
    if !rest.is_empty() {
        let (gaps, rest): (Vec<_>, _) = codec::decode_prefix(rest)?;
        let mut progress = if rest.is_empty() { Vec::new() } else { codec::decode(rest)? }.into_iter();
        for (record, gap) in records.iter_mut().zip(gaps) {
            ((record.missing, record.gap_revision), record.progress) = (gap, progress.next().unwrap_or_default());
        }
    }
    Ok(records)
}

pub(crate) fn put(
    writer: &mut Writer<'_>,
    caller: Option<&Caller>,
    system: &str,
    sync: Option<SourceSync>,
    max_age_ms: Option<u64>,
) -> Applied {
    let (now_ms, revision) = (writer.meta.time_ms, writer.meta.revision + 1);
    let has_gaps = read_command_level(writer.view())? >= SOURCE_GAPS_LEVEL;
    change(writer, caller, system, sync.is_some(), |record| {
        if let Some(mut sync) = sync {
            if has_gaps {
                if sync.rejected > 0 {
                    record.gap_revision = revision;
                    // These rejections may be anything.
                    if !record.missing.is_empty() {
                        record.missing.insert(None);
                    }
                }
                sync = record.keeping_gap(sync);
            }
            (record.sync, record.synced_at_ms) = (sync, now_ms);
        }
        record.max_age_ms = max_age_ms.unwrap_or(record.max_age_ms);
    })
}

pub(crate) fn put_gap(
    writer: &mut Writer<'_>,
    caller: Option<&Caller>,
    system: &str,
    missing: u64,
    entries: &BTreeSet<Option<MissingEntry>>,
    replaces: Option<u64>,
    completed: Option<SourceSync>,
) -> Applied {
    let (now_ms, revision) = (writer.meta.time_ms, writer.meta.revision + 1);
    change(writer, caller, system, true, |record| {
        // A first sync later replaces its own opening gap, with the revision from before that gap.
        let is_new = record.complete_at_ms().is_none() && record.sync.rejected == 0;
        let opens_first_sync = is_new && replaces.is_some() && completed.is_none();
        if replaces.is_some_and(|known| record.gap_revision <= known) {
            (record.sync.rejected, record.missing) = Default::default();
        } else if record.sync.rejected > 0 && record.missing.is_empty() {
            record.missing.insert(None);
        }
        record.sync.rejected = record.sync.rejected.max(missing);
        if missing > 0 && !opens_first_sync {
            record.gap_revision = revision;
        }
        add_missing(record, entries);
        if let Some(sync) = completed {
            (record.sync, record.synced_at_ms) = (SourceSync { rejected: record.sync.rejected, ..sync }, now_ms);
        }
    })
}

fn add_missing(record: &mut SourceRecord, entries: &BTreeSet<Option<MissingEntry>>) {
    for entry in entries {
        let fits = record.missing.len() < 2 * LIST_ITEMS_MAX || record.missing.contains(entry);
        record.missing.insert(entry.clone().filter(|_| fits));
    }
}

pub(crate) fn note_sync(
    writer: &mut Writer<'_>,
    caller: Option<&Caller>,
    system: &str,
    list_hash: u64,
    step: &SyncStep,
) -> Applied {
    let (now_ms, revision) = (writer.meta.time_ms, writer.meta.revision + 1);
    change(writer, caller, system, true, |record| match step {
        SyncStep::Begin { pending } => {
            // Only a whole list can show that the entries of another, interrupted one are no longer missing.
            let open = OpenSync { list_hash, revision, pending: pending.clone() };
            let earlier = record.progress.open.replace(open).filter(|it| it.list_hash != list_hash);
            if let Some(OpenSync { pending, .. }) = earlier.filter(|it| !it.pending.is_empty()) {
                if record.sync.rejected > 0 && record.missing.is_empty() {
                    record.missing.insert(None);
                }
                add_missing(record, &pending);
                record.sync.rejected = record.sync.rejected.max(1);
            }
        }
        SyncStep::End { is_whole, is_delta } => {
            let progress = &mut record.progress;
            let own = progress.open.take_if(|it| it.list_hash == list_hash);
            progress.listed_from = own.filter(|_| *is_whole).map_or(progress.listed_from, |it| it.revision);
            progress.loaded_at_ms = progress.loaded_at_ms.filter(|_| !is_delta).or(Some(now_ms));
        }
    })
}

fn change(
    writer: &mut Writer<'_>,
    caller: Option<&Caller>,
    system: &str,
    may_create: bool,
    edit: impl FnOnce(&mut SourceRecord),
) -> Applied {
    let authority = &caller.ok_or(Rejection::NotOwner)?.authority;
    let mut records = read_source_records(writer.view())?;
    let old = take(&mut records, system, authority);
    if records.len() >= SOURCE_RECORDS_MAX {
        return Err(Rejection::LimitReached { what: "source records".into() }.into());
    }
    let outcome = if old.is_some() { Outcome::Changed } else { Outcome::Created };
    let new = || SourceRecord {
        system: String::new(),
        authority: authority.clone(),
        sync: SourceSync { list_date_ms: None, entries: 0, rejected: 0 },
        synced_at_ms: 0,
        max_age_ms: SOURCE_MAX_AGE_DEFAULT_MS,
        missing: BTreeSet::new(),
        gap_revision: 0,
        progress: Default::default(),
    };
    let mut record =
        SourceRecord { system: system.into(), ..old.or_else(|| may_create.then(new)).ok_or(Rejection::NotFound)? };
    edit(&mut record);
    records.push(record);
    records.sort_by(|a, b| (&a.system, &a.authority).cmp(&(&b.system, &b.authority)));
    store(writer, &records, outcome)
}

pub(crate) fn forget(writer: &mut Writer<'_>, caller: Option<&Caller>, system: &str) -> Applied {
    let authority = &caller.ok_or(Rejection::NotOwner)?.authority;
    let mut records = read_source_records(writer.view())?;
    let record = take(&mut records, system, authority).ok_or(Rejection::NotFound)?;
    if record.declares_loaded() && read_command_level(writer.view())? >= REGISTER_LEVEL {
        await_load(writer)?;
    }
    store(writer, &records, Outcome::Changed)
}

/// True if the store needs a bureau's declaration that it is loaded, whether or not it has one.
pub fn awaits_load(view: &dyn View) -> Result<bool, ViewError> {
    Ok(view.get(Family::Rules, family::AWAITS_LOAD)?.is_some())
}

pub(crate) fn await_load(writer: &mut Writer<'_>) -> Applied {
    writer.set(Family::Rules, family::AWAITS_LOAD.to_vec(), Some(Vec::new()))?;
    Ok(writer.done_without_id(Outcome::Changed))
}

/// A source record as it was before a sync.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(in crate::state) struct Earlier {
    system: String,
    /// `sync`, `synced_at_ms` and `missing`; `None` before the first sync.
    fields: Option<(SourceSync, u64, BTreeSet<Option<MissingEntry>>)>,
    /// The time and revision of the sync's last write to the record.
    written: (u64, u64),
}

impl Earlier {
    pub fn read(view: &dyn View, caller: &Caller, system: &str) -> Result<Self, ViewError> {
        let record = take(&mut read_source_records(view)?, system, &caller.authority);
        Ok(Self {
            system: system.into(),
            fields: record.map(|it| (it.sync, it.synced_at_ms, it.missing)),
            written: (0, 0),
        })
    }

    pub fn note_write(&mut self, meta: &Meta) {
        self.written = (meta.time_ms, meta.revision);
    }

    /// A record that a later sync has written stays.
    pub fn put_back(self, writer: &mut Writer<'_>, caller: &Caller) -> Applied<()> {
        let Self { system, fields, written } = self;
        let Some(now) = take(&mut read_source_records(writer.view())?, &system, &caller.authority) else {
            return Ok(());
        };
        match fields {
            _ if now.synced_at_ms > written.0 || now.gap_revision > written.1 => return Ok(()),
            Some(fields) => {
                change(writer, Some(caller), &system, false, |it| (it.sync, it.synced_at_ms, it.missing) = fields)
            }
            None => forget(writer, Some(caller), &system),
        }
        .map(drop)
    }
}

/// If the source was synchronised after `since_ms`, marks it as lacking any entry until the next sync.
pub(in crate::state) fn doubt_later_sync(
    step: &mut Context<'_, '_>,
    caller: &Caller,
    system: &str,
    since_ms: u64,
) -> Applied<()> {
    let rules = step.writer.rules()?;
    let mut records = rules.iter().flat_map(|it| it.sources());
    let record = records.find(|it| it.system.eq_ignore_ascii_case(system) && it.authority == caller.authority);
    if record.is_some_and(|it| it.synced_at_ms > since_ms && !it.missing.contains(&None)) {
        put_gap(step.writer, Some(caller), system, 1, &[None].into(), None, None)?;
    }
    Ok(())
}

/// Marks an authority's source as lacking any entry until its next sync, at any feature version.
pub(in crate::state) fn open_gap(writer: &mut Writer<'_>, system: &str, authority: String) -> Applied {
    let keeper = Caller { country: String::new(), authority, system: String::new(), role: Role::Bureau };
    if read_command_level(writer.view())? < SOURCE_GAPS_LEVEL {
        return change(writer, Some(&keeper), system, false, |it| it.sync.rejected = it.sync.rejected.max(1));
    }
    put_gap(writer, Some(&keeper), system, 1, &[None].into(), None, None)
}

fn take(records: &mut Vec<SourceRecord>, system: &str, authority: &str) -> Option<SourceRecord> {
    let is_it = |record: &SourceRecord| record.system.eq_ignore_ascii_case(system) && record.authority == authority;
    records.iter().position(is_it).map(|position| records.remove(position))
}

fn store(writer: &mut Writer<'_>, records: &[SourceRecord], outcome: Outcome) -> Applied {
    // A new rules revision makes every node reload its cached copy.
    writer.meta.revision += 1;
    writer.meta.rules_revision = writer.meta.revision;
    let mut value = codec::encode(&records);
    let has_progress = records.iter().any(|record| record.progress != Default::default());
    if has_progress || records.iter().any(|record| !record.missing.is_empty() || record.gap_revision > 0) {
        value.extend(codec::encode(&Vec::from_iter(records.iter().map(|it| (&it.missing, it.gap_revision)))));
    }
    if has_progress {
        value.extend(codec::encode(&Vec::from_iter(records.iter().map(|it| &it.progress))));
    }
    writer.set(Family::Rules, family::SOURCE_RECORDS.to_vec(), (!records.is_empty()).then_some(value))?;
    Ok(writer.done_without_id(outcome))
}

//! A run is one import or sync. It needs feature version 4.
//!
//! A run stores only ranges of revisions. The feed says which alerts they changed, and the history has the earlier
//! versions. So a run lasts as long as its first feed entry.

pub(super) mod notes;
pub(super) mod undo;

use serde::{Deserialize, Serialize};
pub use undo::{read_lacking_parts, scan_run, version_before};

use super::{
    Change, View, ViewError,
    command::{Command, Outcome, Rejection},
    commands::sources::Earlier,
    context::{Applied, Context},
    exchange::read,
    family::{self, Family, key},
    feed::read_change,
    preview::{Counts, Effect},
    read_label, scan_prefix,
    writer::{RunKind, Writer},
};
use crate::{
    alert::{AlertId, Caller},
    codec,
};

/// The two sets of revisions of a run.
#[derive(Clone, Copy)]
enum Side {
    Made = 0,
    Undone = 1,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Run {
    pub id: AlertId,
    pub by: Caller,
    /// Of the first alert that it changed; empty if there is none.
    pub source: String,
    pub started_ms: u64,
    pub counts: Counts,
    pub undone: u64,
    /// The first and last revision of each side's newest range. Older ranges have keys of their own.
    newest: [Option<(u64, u64)>; 2],
    /// The source record that a sync has replaced, until the undo puts it back.
    record: Option<Earlier>,
}

/// Each authority has its own ids.
fn run_key(caller: &Caller, id: AlertId) -> Vec<u8> {
    key(&[family::RUNS, &family::text(&caller.authority), id.as_bytes()])
}

/// Sorts the newest first.
fn descending(prefix: &[u8], revision: u64) -> Vec<u8> {
    key(&[prefix, &(!revision).to_be_bytes()])
}

fn revision_of(key: &[u8]) -> u64 {
    key.last_chunk().map_or(0, |bytes| !u64::from_be_bytes(*bytes))
}

impl Run {
    /// A run of the caller's authority.
    pub fn read(view: &dyn View, caller: &Caller, id: AlertId) -> Result<Option<Self>, ViewError> {
        read(view, Family::Sources, &run_key(caller, id))
    }

    fn ranges(&self, side: Side) -> Vec<u8> {
        key(&[&run_key(&self.by, self.id), &[side as u8]])
    }

    /// The side's highest revision up to `revision`.
    fn floor(&self, view: &dyn View, side: Side, revision: u64) -> Result<Option<u64>, ViewError> {
        let Some((first, last)) = self.newest[side as usize] else { return Ok(None) };
        if first <= revision {
            return Ok(Some(last.min(revision)));
        }
        let (mut cursor, prefix) = (view.cursor(Family::Sources), self.ranges(side));
        cursor.seek(&descending(&prefix, revision), &prefix)?;
        cursor.entry().map(|(_, last)| Ok(revision.min(codec::decode(last)?))).transpose()
    }

    fn has(&self, view: &dyn View, side: Side, revision: u64) -> Result<bool, ViewError> {
        Ok(self.floor(view, side, revision)? == Some(revision))
    }

    /// Adds every revision since `before`, and stores the run.
    fn extend(mut self, writer: &mut Writer<'_>, side: Side, before: u64) -> Result<(), ViewError> {
        let mut start = before + 1;
        match self.newest[side as usize] {
            Some((first, last)) if last == before => start = first,
            Some((first, last)) => {
                writer.insert(Family::Sources, descending(&self.ranges(side), first), codec::encode(&last))
            }
            None => {}
        }
        self.newest[side as usize] = Some((start, writer.meta.revision));
        writer.set(Family::Sources, run_key(&self.by, self.id), Some(codec::encode(&self)))
    }
}

impl Command {
    /// True for the commands of an import or a sync.
    pub fn can_join_run(&self) -> bool {
        use Command::{Cancel, Create, Extend, Import, NoteSync, PutSourceGap, Update};
        matches!(
            self.kind(),
            Import { .. }
                | Create { .. }
                | Update { .. }
                | Cancel { .. }
                | Extend { .. }
                | PutSourceGap { .. }
                | NoteSync { .. }
        )
    }
}

/// Records the changes of one proposal in its run, which it reads and stores once.
pub(super) struct Recorder {
    run: Run,
    /// The revision before the proposal.
    before: u64,
}

impl Recorder {
    pub fn open(writer: &Writer<'_>, caller: &Caller, id: AlertId) -> Result<Self, ViewError> {
        let (before, started_ms) = (writer.meta.revision, writer.meta.time_ms);
        let (source, counts, undone, newest, record) = Default::default();
        let new = || Run { id, by: caller.clone(), source, started_ms, counts, undone, newest, record };
        Ok(Self { run: Run::read(writer.view(), caller, id)?.unwrap_or_else(new), before })
    }

    /// Records what `execute`, which applies `command`, changes.
    pub fn record(
        &mut self,
        writer: &mut Writer<'_>,
        command: &Command,
        execute: impl FnOnce(&mut Writer<'_>) -> Applied,
    ) -> Applied {
        let (run, before) = (&mut self.run, writer.meta.revision);
        if let (Command::PutSourceGap { system, .. } | Command::NoteSync { system, .. }, None) = (command, &run.record)
        {
            run.record = Some(Earlier::read(writer.view(), &run.by, system)?);
        }
        let replaced = run.counts.overwritten + run.counts.cancelled;
        writer.is_at_limit = replaced > 0 && (1..=replaced).contains(&read_change_limit(writer.view())?);
        writer.run = Some(if run.record.is_some() { RunKind::Sync } else { RunKind::Other });
        let done = execute(writer);
        (writer.is_at_limit, writer.run) = (false, None);
        for revision in before + 1..=writer.meta.revision {
            if let Some(Change::Alert { id, version, after: Some(label), .. }) = read_change(writer.view(), revision)? {
                run.counts.add(&Effect::of(writer.view(), id, version)?);
                if run.source.is_empty() {
                    run.source.clone_from(&read_label(writer.view(), label)?.source);
                }
            }
        }
        if let (Command::PutSourceGap { .. } | Command::NoteSync { .. }, Some(record)) = (command, &mut run.record) {
            record.note_write(&writer.meta);
        }
        done
    }

    /// Stores the run, unless nothing has changed.
    pub fn close(self, writer: &mut Writer<'_>) -> Result<(), ViewError> {
        let Self { run, before } = self;
        if writer.meta.revision == before {
            return Ok(());
        }
        if run.newest[Side::Made as usize].is_none() {
            writer.insert(Family::Sources, descending(family::RUN_STARTS, before + 1), run_key(&run.by, run.id));
        }
        run.extend(writer, Side::Made, before)
    }
}

/// Visits the runs that the caller's authority started before a revision, newest first, each with its first revision.
pub fn scan_runs(
    view: &dyn View,
    caller: &Caller,
    before: u64,
    mut visit: impl FnMut(u64, Run) -> bool,
) -> Result<(), ViewError> {
    let mut cursor = view.cursor(Family::Sources);
    cursor.seek(&descending(family::RUN_STARTS, before.saturating_sub(1)), family::RUN_STARTS)?;
    while let Some((start, key)) = cursor.entry() {
        let run = read::<Run>(view, Family::Sources, key)?.filter(|it| it.by.authority == caller.authority);
        if run.is_some_and(|run| !visit(revision_of(start), run)) {
            break;
        }
        cursor.next()?;
    }
    Ok(())
}

/// Removes the runs whose start has left the feed.
pub(super) fn forget_compacted(writer: &mut Writer<'_>) -> Result<(), ViewError> {
    let (mut cursor, mut keys) = (writer.view().cursor(Family::Sources), Vec::new());
    cursor.seek(
        &descending(family::RUN_STARTS, writer.meta.feed_compacted_before.saturating_sub(1)),
        family::RUN_STARTS,
    )?;
    while let Some((start, run)) = cursor.entry() {
        keys.push(start.to_vec());
        scan_prefix(writer.view(), Family::Sources, run, |key, _| {
            keys.push(key.to_vec());
            Ok(true)
        })?;
        cursor.next()?;
    }
    drop(cursor);
    keys.into_iter().try_for_each(|key| writer.set(Family::Sources, key, None))
}

/// See `pb::ChangeLimit`; 0 = no limit.
pub fn read_change_limit(view: &dyn View) -> Result<u64, ViewError> {
    Ok(read(view, Family::Rules, family::CHANGE_LIMIT)?.unwrap_or(0))
}

pub(super) fn put_limit(step: &mut Context<'_, '_>, alerts: u64) -> Applied {
    step.writer.set(Family::Rules, family::CHANGE_LIMIT.to_vec(), (alerts > 0).then(|| codec::encode(&alerts)))?;
    step.writer.meta.revision += 1;
    Ok(step.writer.done_without_id(Outcome::Changed))
}

impl Context<'_, '_> {
    /// For a command that is about to overwrite or cancel an alert.
    pub(super) fn check_change_limit(&self) -> Applied<()> {
        let what = "alerts that one import or sync may overwrite or cancel (the change limit)";
        if self.writer.is_at_limit { Err(Rejection::LimitReached { what: what.into() }.into()) } else { Ok(()) }
    }
}

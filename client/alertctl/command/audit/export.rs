//! `audit export`: verifies the new records of archives, and writes them as Parquet.
//!
//! Each log has a checkpoint at the destination, which is written after the data. A data file is named after its first
//! record, so a repeated run replaces the files of an interrupted one.

use std::{collections::BTreeMap, fs::DirBuilder, os::unix::fs::DirBuilderExt};

use alert_audit::{LogFile, completeness::Facts};
use alert_backup::Store;
use alert_base::{
    audit::{Anchor, Chain, End, Report, Verifier, called_at_ms, read_frame},
    time::{field_ms, iso_text},
};
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::{
    Export, columns,
    copy::{LogCopy, Source},
    verify::read_anchors,
};
use crate::{
    exit::{Exit, Failure},
    output::{Output, say, table},
};

const ROW_GROUP_RECORDS: usize = 32_768;
const DAY_MS: u64 = 24 * 3600 * 1000;

/// The exported part of one log.
#[derive(Default, Serialize, Deserialize)]
struct Checkpoint {
    first_sequence: u64,
    first_ms: u64,
    last_sequence: u64,
    last_ms: u64,
    /// The hash of the last record.
    head: [u8; 32],
}

fn failed(error: impl ToString) -> Failure {
    Failure::failed(error.to_string())
}

impl Export {
    /// An archive that fails does not stop the others.
    pub async fn run(&self, output: Output) -> Result<Exit, Failure> {
        Store::check(&self.to, &self.stored.s3.options())?;
        if !self.to.contains("://") {
            DirBuilder::new()
                .recursive(true)
                .mode(0o700)
                .create(&self.to)
                .map_err(|error| failed(format!("{}: {error}", self.to)))?;
        }
        let store = Store::open(&self.to, &self.stored.s3.options())?.with_notices(say);
        let (mut logs, mut failure, mut exit) = (Vec::new(), None, Exit::Ok);
        let stored = self.stored.open(None).await?.into_iter().map(|copy| (copy.name.clone(), Ok(copy)));
        for (name, copy) in
            self.archives.iter().map(|it| (it.display().to_string(), LogCopy::in_directory(it))).chain(stored)
        {
            match async { self.export(&store, &copy?).await }.await {
                Ok((log, at, added)) => {
                    let (first, from_ms) = ((at.first_sequence, at.first_ms), field_ms(&self.from).unwrap_or(0));
                    let is_complete = Facts::of_files(first, from_ms).assess().is_complete();
                    if !is_complete {
                        say(format_args!(
                            "MISSING: the export of {log} starts at record {}; use --from if the earlier ones were retired",
                            at.first_sequence
                        ));
                        exit = Exit::Partial;
                    }
                    logs.push(json!({ "log": log, "added": added, "from": iso_text(at.first_ms), "until": iso_text(at.last_ms), "complete": is_complete }));
                }
                Err(error) => {
                    say(format_args!("{name} was not exported: {}", error.message));
                    failure = Some(error.exit);
                }
            }
        }
        let row = |log: &serde_json::Value| {
            ["log", "added", "from", "until"].map(|key| log[key].to_string().replace('"', ""))
        };
        output.value(&json!({ "logs": logs }), || table(["LOG", "ADDED", "FROM", "UNTIL"], logs.iter().map(row)))?;
        Ok(failure.unwrap_or(exit))
    }

    /// Returns the log's name, its new checkpoint, and the number of records added.
    async fn export(&self, store: &Store, copy: &LogCopy) -> Result<(String, Checkpoint, u64), Failure> {
        if copy.node_id == 0 {
            return Err(Failure::usage("it has no valid identity.json; copy the whole audit directory"));
        }
        let log = format!("{}-{}", copy.node_id, copy.log_id.replace(|it: char| !it.is_ascii_alphanumeric(), ""));
        // In a store, a log that was rolled back continues under another name.
        let log = if copy.reader.is_some() { copy.name.clone() } else { log };
        let name = format!("checkpoints/{log}.json");
        let stored = store.get(&name).await?.map(|bytes| serde_json::from_slice(&bytes)).transpose();
        if matches!(stored, Ok(None)) {
            if store.list("records").await?.iter().any(|file| file.contains(&format!("/{log}"))) {
                return Err(failed(format!(
                    "{store} has records of this node, but no {name}; restore that file or the archive's log-id"
                )));
            }
            store.put(&name, serde_json::to_vec(&Checkpoint::default()).map_err(failed)?).await?;
        }
        let mut at: Checkpoint =
            stored.map_err(|error| failed(format!("{name} in {store} is corrupt: {error}")))?.unwrap_or_default();
        let anchors = self.anchors.as_ref().map(|file| read_anchors(file, Some(copy.node_id))).transpose()?;
        if anchors.as_ref().is_some_and(Vec::is_empty) {
            return Err(Failure::usage(format!("--anchors has no anchor of node {}", copy.node_id)));
        }

        let mut files = copy.files.clone();
        files.drain(..files.partition_point(|file| file.first_sequence() <= Some(at.last_sequence)).saturating_sub(1));
        let (report, hashes) = verify(copy, &files, &at, anchors.unwrap_or_default())?;
        if at.first_sequence == 0 {
            (at.first_sequence, at.first_ms) = report.first.ok_or_else(|| Failure::usage("it has no records"))?;
        }
        let (mut added, mut is_closed) = (0, false);
        for ((file, hash), bytes) in files.iter().zip(hashes).zip(copy.read_ahead(files.clone(), Source::read)) {
            let bytes = bytes?;
            if blake3::hash(&bytes) != hash {
                return Err(failed(format!("{} changed during the export", file.path.display())));
            }
            let exported = at.last_sequence;
            for (day, (first, offsets)) in by_day(&bytes, &mut at, &mut is_closed) {
                let frames = offsets.iter().map(|at| read_frame(&bytes[*at..]).expect("it was read before"));
                let mut rows = frames.flat_map(columns::Row::all_of);
                let next_group =
                    || Some(Vec::from_iter(rows.by_ref().take(ROW_GROUP_RECORDS))).filter(|it| !it.is_empty());
                let parquet = columns::encode(std::iter::from_fn(next_group)).map_err(failed)?;
                store
                    .put(&format!("records/day={:.10}/{log}-{first:020}.parquet", iso_text(day * DAY_MS)), parquet)
                    .await?;
            }
            added += at.last_sequence - exported.max(at.first_sequence - 1).min(at.last_sequence);
            store.put(&name, serde_json::to_vec(&at).map_err(failed)?).await?;
        }
        for gap in &copy.marked {
            say(format_args!("warning: {log}: {}; export the archive with --store", gap.reason));
        }
        if !is_closed {
            say(format_args!("open-ended: {log} has no closing record, so its node may have later records"));
        }
        Ok((log, at, added))
    }
}

/// Checks that the files are intact and continue the exported records. Also returns the hash of each file.
fn verify(
    copy: &LogCopy,
    files: &[LogFile],
    at: &Checkpoint,
    anchors: Vec<Anchor>,
) -> Result<(Report, Vec<blake3::Hash>), Failure> {
    let verifier = match at.last_sequence {
        0 => Verifier::unnamed(),
        sequence if files.first().and_then(LogFile::first_sequence) > Some(sequence) => {
            Verifier::going_on(Chain { next_sequence: sequence + 1, head: at.head })
        }
        sequence => Verifier::unnamed().against([Anchor { sequence, head: at.head, at_ms: at.last_ms }]),
    };
    let (mut verifier, mut hashes) = (verifier.against(anchors), Vec::new());
    for (file, bytes) in files.iter().zip(copy.read_ahead(files.to_vec(), Source::read)) {
        let bytes = bytes?;
        if read_frame(&bytes).is_ok_and(|frame| Some(frame.first().sequence) != file.first_sequence()) {
            return Err(failed(format!("{} was renamed", file.path.display())));
        }
        hashes.push(blake3::hash(&bytes));
        verifier.file(
            &file.path.display().to_string(),
            &bytes,
            if hashes.len() == files.len() { End::MayBeCut } else { End::Whole },
        );
    }
    let report = verifier.finish();
    if report.unfinished_bytes > 0 {
        say("warning: an archive ends in an incomplete record; a later run adds it");
    }
    match report.faults.first() {
        Some(_) if report.faults.len() == 1 && report.last_sequence < at.last_sequence => Err(failed(format!(
            "it ends at record {}, but the export has reached record {}",
            report.last_sequence, at.last_sequence
        ))),
        Some(fault) => Err(failed(format!(
            "it is damaged, or does not continue the exported records: {}: {}",
            fault.file, fault.what
        ))),
        None => Ok((report, hashes)),
    }
}

/// For each day, the first sequence and the offsets of the frames after the checkpoint. Advances the checkpoint.
fn by_day(bytes: &[u8], at: &mut Checkpoint, is_closed: &mut bool) -> BTreeMap<u64, (u64, Vec<usize>)> {
    let (mut days, mut offset) = (BTreeMap::new(), 0);
    while let Ok(frame) = read_frame(&bytes[offset..]) {
        let sequence = frame.first().sequence;
        if sequence > at.last_sequence {
            days.entry(called_at_ms(frame.first()) / DAY_MS).or_insert((sequence, Vec::new())).1.push(offset);
            (at.last_sequence, at.last_ms, at.head) =
                (frame.last_sequence(), field_ms(&frame.first().at).unwrap_or(0), frame.hash);
        }
        *is_closed = frame.first().operation == alert_audit::CLOSE;
        offset += frame.length;
    }
    days
}

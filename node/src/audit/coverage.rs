//! Which records a log lacks, and the deletion of retired files.

use std::io;

use alert_audit::{Filter, LogFile, completeness::Gap};
use alert_core::alert::time::field_ms;
use alert_runtime::seam::FileSystem;

use super::{SeamDisk, files::Beginnings, sealing::Sealing};

/// The first sequence and time of each file of a log, oldest first.
pub(super) struct Starts(Vec<(u64, Option<u64>)>);

impl Starts {
    /// Blocks.
    pub fn of(files: &dyn FileSystem, beginnings: &Beginnings, listed: &[LogFile]) -> io::Result<Self> {
        let sequences = listed.iter().map(|file| file.first_sequence().unwrap_or(0));
        Ok(Self(sequences.zip(beginnings.of(files, listed)?).collect()))
    }

    /// The first time of each file.
    pub fn times_ms(&self) -> impl Iterator<Item = Option<u64>> {
        self.0.iter().map(|(_, at_ms)| *at_ms)
    }

    /// The time of the oldest record.
    pub fn first_ms(&self) -> Option<u64> {
        self.0.first()?.1
    }

    /// The records of the file that is named after `first`, in a log that ends with record `head`.
    pub fn unreadable(&self, log_id: String, first: u64, head: u64, error: &io::Error) -> Gap {
        let last = self.0.iter().find(|(next, _)| *next > first).map_or(head, |(next, _)| next - 1);
        Gap::unreadable_file(log_id, first, last, error)
    }

    /// The gap between the record with this sequence and time, which ends its file, and the next file. Sequence 0 stands
    /// for the start of the log.
    pub fn gap_after(&self, log_id: &str, sequence: u64, at_ms: Option<u64>) -> Option<Gap> {
        let &(next, next_ms) = self.0.get(self.0.partition_point(|(first, _)| *first <= sequence))?;
        Gap::deleted(log_id, sequence + 1..next, at_ms, next_ms)
    }
}

/// Deletes the oldest files, as long as all their records and the first record of the next file are from before
/// `before_ms`. Blocks.
pub(super) fn retire(
    files: &dyn FileSystem,
    sealing: &Sealing,

    listed: &[LogFile],
    starts: &Starts,
    before_ms: u64,
) -> io::Result<()> {
    for (file, (_, next_ms)) in listed.iter().zip(starts.0.iter().skip(1)) {
        let mut is_old = next_ms.is_some_and(|next_ms| next_ms < before_ms);
        if is_old {
            // The next file alone proves nothing, because its clock may have been wrong.
            let mut reader = sealing.open(&SeamDisk(files), file, &Filter::default())?;
            for (block, _) in reader.blocks() {
                let records = reader.records(&SeamDisk(files), &block)?;
                is_old &= records.iter().all(|record| field_ms(&record.at).is_some_and(|at_ms| at_ms < before_ms));
            }
        }
        if !is_old {
            break;
        }
        sealing.remove(files, file)?;
        tracing::info!(file = %file.path.display(), "deleted a retired audit file");
    }
    Ok(())
}

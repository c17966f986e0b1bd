//! The task that writes and syncs the queued records.

use std::{
    collections::VecDeque,
    io,
    path::{Path, PathBuf},
    sync::Arc,
};

use alert_core::{
    alert::{AlertId, time::field_ms},
    audit::{self, Chain, GroupEntry},
    mutants::Mutant,
    pb,
};
use alert_runtime::{
    backend::{AuditError, AuditGroup, Receipt, record_of},
    health::{Condition, Health},
    limits,
    ops::metric::{AUDIT_SEQUENCE, AUDIT_SYNC_DURATION, AUDIT_SYNC_SECONDS, AUDIT_SYNCS},
    seam::{AppendFile, Host, Lane},
};
use alert_storage::DiskWork;
use prost::Message;
use tokio::sync::{mpsc, watch};

use super::{
    AuditOptions, events,
    history::History,
    log::{Content, Waiting},
    sealing::Sealing,
    space::{FULL, file_bytes},
};

/// Enough for the frame of most searches.
const FRAME_BYTES_USUAL: usize = 512;
/// A group's frame takes entries until it has this size. So it stays far below [`audit::RECORD_BYTES_MAX`].
const GROUP_FRAME_BYTES: usize = 256 * 1024;

/// The content of one write.
#[derive(Default)]
struct Frames {
    /// A record alone, or the common fields of a group and its entries.
    frames: Vec<(pb::AuditRecord, Vec<GroupEntry>)>,
    records: usize,
    /// The search ids whose attempts were numbered.
    numbered: Vec<AlertId>,
}

/// How often each recent question was attempted on this node.
#[derive(Default)]
pub struct Attempts {
    /// Never iterated, so its random order cannot affect a simulation.
    counts: foldhash::HashMap<AlertId, u32>,
    order: VecDeque<AlertId>,
}

impl Attempts {
    /// Takes back the numbers of records that were not written.
    fn undo(&mut self, numbered: &[AlertId]) {
        for id in numbered {
            self.counts.entry(*id).and_modify(|count| *count = count.saturating_sub(1));
        }
    }

    fn next(&mut self, search_id: AlertId) -> u32 {
        let count = self.counts.entry(search_id).or_default();
        *count += 1;
        let count = *count;
        if count == 1 {
            self.order.push_back(search_id);
            if self.order.len() > limits::AUDIT_RECENT_QUESTIONS
                && let Some(oldest) = self.order.pop_front()
            {
                self.counts.remove(&oldest);
            }
        }
        count
    }
}

/// The end of the log, while it is being written to.
pub struct Open {
    pub chain: Chain,
    pub path: Option<PathBuf>,
    pub file: Option<Box<dyn AppendFile>>,
    /// The size at which the open file is closed.
    pub file_bytes: u64,
}

pub struct Writer {
    pub sealing: Arc<Sealing>,
    pub history: Arc<History>,
    pub work: DiskWork,
    pub host: Host,
    pub options: AuditOptions,
    /// Away while a write is under way.
    pub tail: Option<Open>,
    pub attempts: Attempts,
    pub head: watch::Sender<(u64, [u8; 32])>,
    /// After a failed write or sync nothing more is taken: what is on disk is not known.
    pub failed: Option<AuditError>,
    pub health: Health,
}

impl Writer {
    pub async fn run(mut self, mut waiting: mpsc::UnboundedReceiver<Waiting>) {
        while let Some(first) = waiting.recv().await {
            if matches!(&first.content, Content::Attempts(entries) if entries.len() == 1) {
                // Unary calls that are runnable now can share this fsync.
                alert_runtime::seam::requeue().await;
            }
            let (mut frames, mut callers, mut next) = (Frames::default(), Vec::new(), Some(first));
            while let Some(Waiting { content, reply, .. }) = next {
                callers.push((reply, frames.records..frames.records + content.len()));
                self.add(content, &mut frames);
                next = if frames.records < limits::AUDIT_GROUP_RECORDS_MAX { waiting.try_recv().ok() } else { None };
            }
            match self.write(frames).await {
                Ok(mut receipts) => {
                    for (caller, own) in callers {
                        let own = receipts[own].iter_mut().map(|receipt| Receipt(std::mem::take(&mut receipt.0)));
                        // A caller that has gone needs no receipt; its record stands.
                        let _ = caller.send(Ok(own.collect()));
                    }
                }
                Err(error) => {
                    for (caller, _) in callers {
                        let _ = caller.send(Err(error.clone()));
                    }
                }
            }
        }
    }

    async fn write(&mut self, Frames { mut frames, records, numbered }: Frames) -> Result<Vec<Receipt>, AuditError> {
        if let Some(failed) = self.failed.clone() {
            return Err(failed);
        }
        if records == 0 {
            return Ok(Vec::new());
        }
        let mut tail = self.tail.take().expect("one write at a time, and each gives the tail back");
        let (host, directory, head) = (self.host.clone(), self.options.directory.clone(), self.head.clone());
        let (history, sealing) = (Arc::clone(&self.history), self.sealing.clone());
        let write = move || {
            let mut bytes = Vec::with_capacity(records * FRAME_BYTES_USUAL);
            let mut receipts = Vec::with_capacity(records);
            let (first, before) = (tail.chain.next_sequence, tail.chain.clone());
            for (record, entries) in &mut frames {
                tail.chain.append_group(record, entries, &mut bytes);
                let sequences = record.sequence..tail.chain.next_sequence;
                receipts.extend(sequences.map(|sequence| Receipt::new(&record.node, sequence, &tail.chain.head)));
            }
            let first_ms = frames.first().and_then(|(record, _)| field_ms(&record.at));
            let begun = if first == 1 { history.begin_log(first_ms.unwrap_or(0)) } else { Ok(()) };
            let result = begun.and_then(|()| append(&host, &directory, &mut tail, first, &bytes));
            sealing.note_last_file(&tail.path);
            if result.is_ok() {
                // In this lane, so that the head matches the size that `written` measures.
                head.send_replace((tail.chain.next_sequence - 1, tail.chain.head));
                frames
                    .iter()
                    .for_each(|(record, _)| events::emit(record, &receipts[(record.sequence - first) as usize].0));
            } else {
                tail.chain = before;
            }
            (tail, result.map(|()| receipts))
        };
        self.work.begin();
        let (tail, result) = self.host.run(Lane::Audit, write).await;
        self.work.end();

        self.tail = Some(tail);
        let receipts = result.map_err(|error| self.fail(&error, &numbered))?;
        metrics::gauge!(AUDIT_SEQUENCE).set(self.head.borrow().0 as f64);
        Ok(receipts)
    }

    fn fail(&mut self, error: &io::Error, numbered: &[AlertId]) -> AuditError {
        if error.kind() == io::ErrorKind::StorageFull {
            self.attempts.undo(numbered);
            self.health.raise(Condition::AuditFull, FULL);
            return AuditError::Unwritable(FULL.into());
        }
        let error = AuditError::Unwritable(error.to_string());
        self.health.raise(Condition::AuditUnwritable, error.to_string());
        self.failed.insert(error).clone()
    }

    fn add(&mut self, content: Content, Frames { frames, records, numbered }: &mut Frames) {
        let name = &self.options.node_name;
        let mut number = |search_id| {
            numbered.push(search_id);
            self.attempts.next(search_id)
        };
        *records += content.len();
        match content {
            Content::Attempts(entries) => frames.extend(entries.into_iter().map(|entry| {
                (pb::AuditRecord { attempt: number(entry.search_id), ..record_of(entry, name) }, Vec::new())
            })),
            Content::Group(group) => {
                let AuditGroup { common, entries } = *group;
                let pb::AuditRecord { at, node, caller, operation, revision, outcome, .. } = record_of(common, name);
                let common = pb::AuditRecord { at, node, caller, operation, revision, outcome, ..Default::default() };
                let (count, mut bytes) = (entries.len(), GROUP_FRAME_BYTES);
                for (search_id, entry) in entries {
                    if bytes >= GROUP_FRAME_BYTES {
                        frames.push((common.clone(), Vec::with_capacity(count)));
                        bytes = 0;
                    }
                    bytes += entry.encoded_len();
                    let (_, entries) = frames.last_mut().expect("the first entry starts a frame");
                    entries.push(GroupEntry { attempt: number(search_id), ..entry });
                }
            }
            Content::Records(ready) => frames.extend(ready.into_iter().map(|record| (record, Vec::new()))),
        }
    }
}

/// Appends and syncs; opens the next file when the present one is full. After an error of the kind `StorageFull`,
/// the log is as it was before.
fn append(host: &Host, directory: &Path, tail: &mut Open, first_sequence: u64, bytes: &[u8]) -> io::Result<()> {
    while tail.file.as_ref().is_none_or(|file| file.size_bytes() >= tail.file_bytes) {
        let unfinished = tail.path.clone().filter(|_| tail.file.is_none());
        let path = unfinished.unwrap_or_else(|| directory.join(audit::file_name(first_sequence)));
        tail.file = Some(host.files.open_append(&path)?);
        tail.file_bytes = file_bytes(host.files.usage(directory).map_or(0, |it| it.size_bytes));
        if tail.path.replace(path) != tail.path {
            host.files.sync_directory(directory).map_err(io::Error::other)?;
        }
    }
    let (file, path) = tail.file.as_mut().zip(tail.path.as_ref()).expect("opened above");
    let size_bytes = file.size_bytes();
    if let Err(error) = file.append(bytes) {
        if error.kind() == io::ErrorKind::StorageFull {
            tail.file = None;
            host.files.truncate(path, size_bytes).map_err(io::Error::other)?;
        }
        return Err(error);
    }
    let began = host.clock.boot();
    if !Mutant::AuditNotSynced.is_planted() {
        file.sync().map_err(io::Error::other)?;
    }
    let took_s = host.clock.boot().saturating_sub(began).as_secs_f64();
    metrics::histogram!(AUDIT_SYNC_SECONDS).record(took_s);
    metrics::histogram!(AUDIT_SYNC_DURATION).record(took_s);
    metrics::counter!(AUDIT_SYNCS).increment(1);
    Ok(())
}

//! The audit log writer: a queue, and one task that writes and syncs the queued records.

use std::{
    collections::{HashMap, VecDeque},
    io,
    path::PathBuf,
    sync::Arc,
};

use alert_audit::LogFile;
use alert_core::{
    alert::{
        AlertId,
        time::{field_ms, from_ms},
    },
    audit::{
        Anchor, Chain, Verifier, {self},
    },
    mutants::Mutant,
    pb,
    state::View,
};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, oneshot, watch};

use super::{
    SeamDisk,
    copies::Copies,
    coverage::{self, Starts},
    files::{self, Beginnings, OpenError},
    find::{Finder, Page},
    history::History,
    sealing::{Sealer, Sealing},
};
use crate::{
    backend::{
        AuditBackend, AuditEntry, AuditError, AuditPage, AuditQuestion, AuditSink, AuditVerdict, BoxFuture, Receipt,
        record_of,
    },
    health::{Condition, Duty, Health, Phase},
    limits,
    ops::metric::{AUDIT_SEQUENCE, AUDIT_SYNC_DURATION, AUDIT_SYNC_SECONDS, AUDIT_SYNCS},
    seam::{AppendFile, Host, Lane},
    storage::DiskWork,
};

/// Enough for the frame of most searches.
const FRAME_BYTES_USUAL: usize = 512;

/// Where and whose.
#[derive(Debug, Clone)]
pub struct AuditOptions {
    pub directory: PathBuf,
    pub cluster_id: String,
    pub node_name: String,
    /// Lists the logs that this node has written to. It must be outside `directory`.
    pub history_file: PathBuf,
}

pub(super) enum Content {
    /// The writer numbers them.
    Attempts(Vec<AuditEntry>),
    Records(Vec<pb::AuditRecord>),
}

/// Records that were handed over together. They share one write and one fsync.
struct Waiting {
    content: Content,
    reply: oneshot::Sender<Result<Vec<Receipt>, AuditError>>,
    /// One permit for each record, until the writer takes them.
    _room: OwnedSemaphorePermit,
}

/// The audit log of one node. Dropping it lets the writer finish what is queued.
pub struct AuditLog {
    queue: mpsc::UnboundedSender<Waiting>,
    /// Bounds the queue, in records.
    room: Arc<Semaphore>,
    pub(super) host: Host,
    pub(super) options: AuditOptions,
    pub(super) copies: Copies,
    head: watch::Receiver<(u64, [u8; 32])>,
    beginnings: Arc<Beginnings>,
    sealing: Arc<Sealing>,
    history: Arc<History>,
    work: DiskWork,
}

impl AuditLog {
    /// Opens the log, cutting a torn end, and starts its writer.
    pub async fn open(host: Host, options: AuditOptions) -> Result<Self, OpenError> {
        Self::open_with(host, options, &Health::default()).await
    }

    /// [`Self::open`] for a node, which exits if the log cannot be written.
    pub(crate) async fn open_with(host: Host, options: AuditOptions, health: &Health) -> Result<Self, OpenError> {
        let files = Arc::clone(&host.files);
        let (directory, cluster, node) =
            (options.directory.clone(), options.cluster_id.clone(), options.node_name.clone());
        let tail = host.run(Lane::Audit, move || files::open(&*files, &directory, &cluster, &node)).await?;
        let history = {
            let (own, options, has_records) = (host.clone(), options.clone(), tail.file.is_some());
            host.run(Lane::Audit, move || {
                History::open(&own, options.history_file, &options.directory, has_records)
                    .map_err(|error| OpenError::Io { path: options.directory, error })
            })
        };
        let history = Arc::new(history.await?);
        let (queue, waiting) = mpsc::unbounded_channel();
        let room = Arc::new(Semaphore::new(limits::AUDIT_QUEUE_RECORDS_MAX));
        health.report(Condition::AuditUnwritable, false, "written and synced");
        let (head_sender, head) = watch::channel((tail.chain.next_sequence - 1, tail.chain.head));
        metrics::gauge!(AUDIT_SEQUENCE).set(head.borrow().0 as f64);
        let work = DiskWork::new(host.clock.clone());
        let sealing = Arc::new(Sealing::new(&options.directory, tail.file.clone()));
        let writer = Writer {
            sealing: sealing.clone(),
            history: Arc::clone(&history),
            work: work.clone(),
            host: host.clone(),
            options: options.clone(),
            tail: Some(Open { chain: tail.chain, path: tail.file, file: None }),
            attempts: Attempts::default(),
            head: head_sender,
            failed: None,
            health: health.clone(),
        };
        health.task("audit writer", Phase::Exit).spawn(writer.run(waiting));
        Ok(Self {
            queue,
            room,
            host,
            options,
            head,
            beginnings: Arc::default(),
            copies: Copies::default(),
            sealing,
            history,
            work,
        })
    }

    /// The job that seals closed files.
    pub(crate) fn sealer(&self) -> impl Duty<Host> + use<> {
        let retry_at = tokio::time::Instant::now();
        Sealer { sealing: self.sealing.clone(), queue: Vec::new(), failed: Default::default(), retry_at }
    }

    /// What this log has for its disk to do.
    pub fn disk_work(&self) -> DiskWork {
        self.work.clone()
    }

    /// Returns when all records queued so far are durable, or the log has failed.
    pub async fn flush(&self) {
        // A failure raises a condition.
        let _ = self.make_durable(Content::Records(Vec::new())).await;
    }

    pub(super) async fn make_durable(&self, content: Content) -> Result<Vec<Receipt>, AuditError> {
        let count = match &content {
            Content::Attempts(entries) => entries.len(),
            Content::Records(records) => records.len(),
        };
        let room = Arc::clone(&self.room).try_acquire_many_owned(u32::try_from(count).unwrap_or(u32::MAX));
        let ((reply, receipts), _room) = (oneshot::channel(), room.map_err(|_| AuditError::Overloaded)?);
        let closed = || AuditError::Unwritable("the log is closed".into());
        self.queue.send(Waiting { content, reply, _room }).map_err(|_| closed())?;
        receipts.await.unwrap_or_else(|_| Err(closed()))
    }

    /// The head, and the files up to it, with no half-written record.
    ///
    /// Every response waits for the writer's lane, and years of files take long to list. So that lane only measures
    /// the last file. The listing is repeated if the writer has started another one meanwhile.
    pub async fn written(&self) -> io::Result<((u64, [u8; 32]), Vec<LogFile>)> {
        self.flush().await;
        loop {
            let last = self.sealing.last_file.lock().clone();
            let (files, sealing) = (self.host.files.clone(), self.sealing.clone());
            let list = move || sealing.directory.list(&SeamDisk(&*files));
            let mut written = self.host.run(Lane::Read, list).await?;
            let listed_last = written.iter_mut().rfind(|file| Some(&file.path) == last.as_ref());
            let (files, sealing, head) = (self.host.files.clone(), self.sealing.clone(), self.head.clone());
            let measure = move || {
                let (head, is_same) = (*head.borrow(), *sealing.last_file.lock() == last);
                is_same.then(|| (head, last.map(|path| files.size_bytes(&path))))
            };
            let Some((head, size)) = self.host.run(Lane::Audit, measure).await else { continue };
            if let Some((file, size)) = listed_last.zip(size) {
                file.size_bytes = size?;
            }
            // A file that was emptied is as good as deleted.
            written.retain(|file| file.size_bytes > 0);
            return Ok((head, written));
        }
    }

    /// The files, and where each starts.
    async fn listing(&self) -> io::Result<(Vec<LogFile>, Starts)> {
        let (_, listed) = self.written().await?;
        let (host, beginnings) = (self.host.clone(), Arc::clone(&self.beginnings));
        let read = move || Starts::of(&*host.files, &beginnings, &listed).map(|starts| (listed, starts));
        self.host.run(Lane::Read, read).await
    }

    /// Sequence and hash of the last durable record: what is anchored through Raft.
    pub fn head(&self) -> watch::Receiver<(u64, [u8; 32])> {
        self.head.clone()
    }
}

impl AuditSink for AuditLog {
    fn record(&self, entry: AuditEntry) -> BoxFuture<'_, Result<Receipt, AuditError>> {
        Box::pin(async move { Ok(self.record_all(vec![entry]).await?.remove(0)) })
    }

    fn record_all(&self, entries: Vec<AuditEntry>) -> BoxFuture<'_, Result<Vec<Receipt>, AuditError>> {
        Box::pin(async move {
            if entries.is_empty() {
                return Ok(Vec::new());
            }
            self.make_durable(Content::Attempts(entries)).await
        })
    }

    fn record_intent(&self, entry: AuditEntry) -> BoxFuture<'_, Result<Receipt, AuditError>> {
        let intent = pb::AuditRecord { outcome: audit::PROPOSED.into(), ..record_of(entry, &self.options.node_name) };
        Box::pin(async move { Ok(self.make_durable(Content::Records(vec![intent])).await?.remove(0)) })
    }
}

fn unreadable(error: io::Error) -> AuditError {
    AuditError::Unreadable(error.to_string())
}

impl AuditBackend for AuditLog {
    fn copy_outbox(&self, view: Arc<dyn View + Send + Sync>) -> BoxFuture<'_, Result<(), AuditError>> {
        Box::pin(self.copy_from(view))
    }

    fn coverage(&self) -> BoxFuture<'_, Result<pb::AuditCoverage, AuditError>> {
        Box::pin(async move {
            let (_, starts) = self.listing().await.map_err(unreadable)?;
            let mut missing = self.history.gaps();
            missing.extend(starts.gap_after(&self.history.log_id(), 0, None));
            Ok(pb::AuditCoverage {
                node: self.options.node_name.clone(),
                from: starts.first_ms().map(from_ms),
                until: Some(from_ms(self.host.clock.wall_ms())),
                missing,
                ..Default::default()
            })
        })
    }

    fn retire(&self, before_ms: u64) -> BoxFuture<'_, Result<(), AuditError>> {
        Box::pin(async move {
            let (listed, starts) = self.listing().await.map_err(unreadable)?;
            let (host, directory) = (self.host.clone(), self.options.directory.clone());
            let sealing = self.sealing.clone();
            let retire = move || coverage::retire(&*host.files, &sealing, &directory, &listed, &starts, before_ms);
            self.host.run(Lane::Read, retire).await.map_err(|error| AuditError::Unwritable(error.to_string()))
        })
    }

    fn verify(&self, begun: Option<Chain>, anchors: Vec<Anchor>) -> BoxFuture<'_, Result<AuditVerdict, AuditError>> {
        Box::pin(async move {
            let until = self.host.clock.boot() + limits::AUDIT_FIND_TIME_MAX;
            let (head, written) = self.written().await.map_err(unreadable)?;
            let first = begun.as_ref().map_or(0, |chain| files::holding(&written, chain.next_sequence));
            let mut verifier = match begun {
                Some(chain) => Verifier::going_on(chain),
                None => Verifier::new(&self.options.cluster_id, &self.options.node_name),
            }
            .against(anchors);
            let mut left = written.into_iter().skip(first);
            // One file at a time in memory, and none any more once the caller has gone.
            for file in left.by_ref() {
                let host = self.host.clone();
                let verify = move || files::verify(&*host.files, &file, verifier);
                verifier = self.host.run(Lane::Read, verify).await.map_err(unreadable)?;
                if self.host.clock.boot() >= until {
                    break;
                }
            }
            let is_end = left.next().is_none();
            let report = if is_end { verifier.finish() } else { verifier.so_far() };
            let first_fault = match report.faults.first() {
                Some(fault) => format!("{} at byte {}: {}", fault.file, fault.offset, fault.what),
                // What was written since the last anchor, this node alone knows of.
                None if is_end && head.0 > 0 && head != (report.last_sequence, report.head) => {
                    format!(
                        "the log does not end with record {} as this node wrote it: its end was truncated or rewritten",
                        head.0
                    )
                }
                None => String::new(),
            };
            Ok(AuditVerdict {
                intact: first_fault.is_empty(),
                records: report.records,
                head_hash: report.head,
                anchors_met: report.anchors_met,
                anchored_until_ms: report.anchored_until_ms,
                first_fault,
                next: (!is_end).then_some(report.last_sequence),
            })
        })
    }

    fn find(
        &self,
        question: AuditQuestion,
        from_ms: u64,
        until_ms: u64,
        after: u64,
        limit: usize,
    ) -> BoxFuture<'_, Result<AuditPage, AuditError>> {
        Box::pin(async move {
            let until = self.host.clock.boot() + limits::AUDIT_FIND_TIME_MAX;
            let (written, starts) = self.listing().await.map_err(unreadable)?;
            // The oldest clients of the other calls ignore gaps, so they get an error.
            let (mut missing, reports_damage) = (Vec::new(), matches!(question, AuditQuestion::Matching(_)));
            let mut finder = Finder::new(question, Page { from_ms, until_ms, after, limit });
            let sealing = self.sealing.clone();
            let begin = move || {
                let chosen = finder.choose(&sealing, written);
                (finder, chosen.into_iter())
            };
            let mut left;
            (finder, left) = self.host.run(Lane::Read, begin).await;
            // One file at a time in memory, and none any more once the caller has gone.
            while !finder.is_done()
                && let Some(file) = left.next()
            {
                if self.host.clock.boot() >= until {
                    finder.close();
                }
                let (host, sealing) = (self.host.clone(), self.sealing.clone());
                let first = file.first_sequence().unwrap_or(0);
                let read = move || (finder.read(&*host.files, &sealing, &file), finder);
                let last;
                (last, finder) = self.host.run(Lane::Read, read).await;
                let log_id = self.history.log_id();
                match last {
                    Ok(Some(last)) if !finder.is_done() => {
                        missing.extend(starts.gap_after(&log_id, last.last_sequence, Some(last.last_ms)))
                    }
                    Ok(_) => {}
                    Err(error) if reports_damage => {
                        missing.push(starts.unreadable(log_id, first, self.head.borrow().0, &error))
                    }
                    Err(error) => return Err(unreadable(error)),
                }
            }
            let is_end = left.next().is_none();
            Ok(self.host.run(Lane::Read, move || AuditPage { missing, ..finder.finish(is_end) }).await)
        })
    }
}

/// How often each recent question was attempted on this node.
#[derive(Default)]
struct Attempts {
    /// Never iterated, so its random order cannot affect a simulation.
    counts: HashMap<AlertId, u32>,
    order: VecDeque<AlertId>,
}

impl Attempts {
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
struct Open {
    chain: Chain,
    path: Option<PathBuf>,
    file: Option<Box<dyn AppendFile>>,
}

struct Writer {
    sealing: Arc<Sealing>,
    history: Arc<History>,
    work: DiskWork,
    host: Host,
    options: AuditOptions,
    /// Away while a write is under way.
    tail: Option<Open>,
    attempts: Attempts,
    head: watch::Sender<(u64, [u8; 32])>,
    /// After a failed write or sync nothing more is taken: what is on disk is not known.
    failed: Option<AuditError>,
    health: Health,
}

impl Writer {
    async fn run(mut self, mut waiting: mpsc::UnboundedReceiver<Waiting>) {
        while let Some(first) = waiting.recv().await {
            if matches!(&first.content, Content::Attempts(entries) if entries.len() == 1) {
                // Unary calls that are runnable now can share this fsync.
                crate::seam::requeue().await;
            }
            let (mut records, mut callers, mut next) = (Vec::new(), Vec::new(), Some(first));
            while let Some(Waiting { content, reply, .. }) = next {
                let from = records.len();
                self.add_records(content, &mut records);
                callers.push((reply, from..records.len()));
                next = if records.len() < limits::AUDIT_GROUP_RECORDS_MAX { waiting.try_recv().ok() } else { None };
            }
            match self.write(records).await {
                Ok(mut receipts) => {
                    for (caller, own) in callers {
                        let own = receipts[own].iter_mut().map(|receipt| Receipt(std::mem::take(&mut receipt.0)));
                        // A caller that has gone needs no receipt; its record stands.
                        let _ = caller.send(Ok(own.collect()));
                    }
                }
                Err(error) => {
                    if self.failed.replace(error.clone()).is_none() {
                        tracing::error!(%error, "the audit log cannot be written: this node has stopped serving requests");
                        self.health.raise(Condition::AuditUnwritable, error.to_string());
                    }
                    for (caller, _) in callers {
                        let _ = caller.send(Err(error.clone()));
                    }
                }
            }
        }
    }

    async fn write(&mut self, mut records: Vec<pb::AuditRecord>) -> Result<Vec<Receipt>, AuditError> {
        if let Some(failed) = self.failed.clone() {
            return Err(failed);
        }
        if records.is_empty() {
            return Ok(Vec::new());
        }
        let mut tail = self.tail.take().expect("one write at a time, and each gives the tail back");
        let (host, directory, head) = (self.host.clone(), self.options.directory.clone(), self.head.clone());
        let (history, sealing) = (Arc::clone(&self.history), self.sealing.clone());
        let write = move || {
            let mut bytes = Vec::with_capacity(records.len() * FRAME_BYTES_USUAL);
            let mut receipts = Vec::with_capacity(records.len());
            let first = tail.chain.next_sequence;
            for record in &mut records {
                tail.chain.append(record, &mut bytes);
                receipts.push(Receipt::new(&record.node, record.sequence, &tail.chain.head));
            }
            let first_ms = records.first().and_then(|record| field_ms(&record.at));
            let begun = if first == 1 { history.begin_log(first_ms.unwrap_or(0)) } else { Ok(()) };
            let result = begun.and_then(|()| append(&host, &directory, &mut tail, first, &bytes));
            sealing.note_last_file(&tail.path);
            if result.is_ok() {
                // In this lane, so that the head matches the size that `written` measures.
                head.send_replace((tail.chain.next_sequence - 1, tail.chain.head));
            }
            (tail, result.map(|()| receipts))
        };
        self.work.begin();
        let (tail, result) = self.host.run(Lane::Audit, write).await;
        self.work.end();

        self.tail = Some(tail);
        let receipts = result.map_err(|error| AuditError::Unwritable(error.to_string()))?;
        metrics::gauge!(AUDIT_SEQUENCE).set(self.head.borrow().0 as f64);
        Ok(receipts)
    }

    fn add_records(&mut self, content: Content, records: &mut Vec<pb::AuditRecord>) {
        let name = &self.options.node_name;
        match content {
            Content::Attempts(entries) => records.extend(entries.into_iter().map(|entry| pb::AuditRecord {
                attempt: self.attempts.next(entry.search_id),
                ..record_of(entry, name)
            })),
            Content::Records(ready) => records.extend(ready),
        }
    }
}

/// Appends and syncs; opens the next file when the present one is full.
fn append(
    host: &Host,
    directory: &std::path::Path,
    tail: &mut Open,
    first_sequence: u64,
    bytes: &[u8],
) -> io::Result<()> {
    if tail.file.as_ref().is_some_and(|file| file.size_bytes() >= limits::AUDIT_FILE_BYTES) {
        (tail.file, tail.path) = (None, None);
    }
    if tail.file.is_none() {
        let is_new = tail.path.is_none();
        let path = tail.path.get_or_insert_with(|| directory.join(audit::file_name(first_sequence)));
        tail.file = Some(host.files.open_append(path)?);
        if is_new {
            host.files.sync_directory(directory)?;
        }
    }
    let file = tail.file.as_mut().expect("opened above");
    file.append(bytes)?;
    let began = host.clock.boot();
    if !Mutant::AuditNotSynced.is_planted() {
        file.sync()?;
    }
    let took_s = host.clock.boot().saturating_sub(began).as_secs_f64();
    metrics::histogram!(AUDIT_SYNC_SECONDS).record(took_s);
    metrics::histogram!(AUDIT_SYNC_DURATION).record(took_s);
    metrics::counter!(AUDIT_SYNCS).increment(1);
    Ok(())
}

//! The audit log of one node: the queue of its writer, and the queries of all the logs that it holds.

use std::{io, path::PathBuf, sync::Arc};

use alert_audit::LogFile;
use alert_core::{
    alert::time::from_ms,
    audit::{
        Anchor, Chain, Verifier, {self},
    },
    pb,
    state::View,
};
use alert_runtime::{
    backend::{
        AuditBackend, AuditEntry, AuditError, AuditGroup, AuditPage, AuditQuestion, AuditSink, AuditVerdict, BoxFuture,
        ClosedLog, Receipt, record_of,
    },
    health::{Condition, Duty, Health, Phase},
    limits,
    ops::metric::AUDIT_SEQUENCE,
    seam::{Host, Lane},
};
use alert_storage::DiskWork;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, oneshot, watch};

use super::{
    SeamDisk,
    copies::Copies,
    coverage::{self, Starts},
    files::{self, OpenError},
    find::{Finder, Page},
    held::{self, Held},
    history::History,
    sealing::{Sealer, Sealing},
    writer::{Attempts, Open, Writer},
};

/// A query's cursor has the position of a log above these bits, and a sequence in them.
const SEQUENCE_BITS: u32 = 48;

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
    /// The same, with their common fields stored once.
    Group(Box<AuditGroup>),
    Records(Vec<pb::AuditRecord>),
}

impl Content {
    pub(super) fn len(&self) -> usize {
        match self {
            Self::Attempts(entries) => entries.len(),
            Self::Group(group) => group.entries.len(),
            Self::Records(records) => records.len(),
        }
    }
}

/// Records that were handed over together. They share one write and one fsync.
pub(super) struct Waiting {
    pub content: Content,
    pub reply: oneshot::Sender<Result<Vec<Receipt>, AuditError>>,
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
    /// The logs of this node's former ids, oldest first.
    former: Vec<Held>,
    sealing: Arc<Sealing>,
    history: Arc<History>,
    work: DiskWork,
}

impl AuditLog {
    /// Opens the log, cutting a torn end, and starts its writer. `health` learns if it cannot be written.
    pub async fn open(host: Host, options: AuditOptions, health: &Health) -> Result<Self, OpenError> {
        let (own, given) = (host.clone(), options.clone());
        let open =
            move || files::open(&*own.files, &given.directory, &given).map(|it| (it, held::former(&own, &given)));
        let (tail, former) = host.run(Lane::Audit, open).await?;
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
            tail: Some(Open { chain: tail.chain, path: tail.file, file: None, file_bytes: 0 }),
            attempts: Attempts::default(),
            head: head_sender,
            failed: None,
            health: health.clone(),
        };
        health.task("audit writer", Phase::Exit).spawn(writer.run(waiting));
        Ok(Self { queue, room, host, options, head, former, copies: Copies::default(), sealing, history, work })
    }

    /// For each log, the job that seals its closed files.
    pub(crate) fn sealers(&self) -> Vec<impl Duty<Host> + use<>> {
        let retry_at = tokio::time::Instant::now();
        self.held()
            .into_iter()
            .map(|it| Sealer { sealing: it.sealing, queue: Vec::new(), failed: Default::default(), retry_at })
            .collect()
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
        let room = Arc::clone(&self.room).try_acquire_many_owned(u32::try_from(content.len()).unwrap_or(u32::MAX));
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

    /// Every log that this node holds. The one that it writes to is last.
    pub(crate) fn held(&self) -> Vec<Held> {
        let current = Held {
            former: None,
            log_id: self.history.log_id(),
            closed_at: None,
            members: Default::default(),
            sealing: self.sealing.clone(),
        };
        self.former.iter().cloned().chain([current]).collect()
    }

    /// The files of one log, with no half-written record.
    pub(crate) async fn files(&self, log: &Held) -> io::Result<Vec<LogFile>> {
        if log.former.is_none() {
            return Ok(self.written().await?.1);
        }
        let (files, log) = (self.host.files.clone(), log.clone());
        self.host.run(Lane::Read, move || log.list_former(&*files)).await
    }

    /// The files, and where each starts.
    pub(super) async fn listing(&self, log: &Held) -> io::Result<(Vec<LogFile>, Starts)> {
        let (listed, host, sealing) = (self.files(log).await?, self.host.clone(), log.sealing.clone());
        let read = move || Starts::of(&*host.files, &sealing.beginnings, &listed).map(|starts| (listed, starts));
        self.host.run(Lane::Read, read).await
    }

    /// The id of the log that this node writes to; empty while it has no record.
    pub(crate) fn log_id(&self) -> String {
        self.history.log_id()
    }

    /// Up to `limit` records of that log after a sequence, as they were written.
    pub(crate) async fn records_after(&self, after: u64, limit: usize) -> io::Result<AuditPage> {
        let current = self.held().pop().expect("the present log is the last one");
        let page = Page { from_ms: 0, until_ms: u64::MAX, after, limit };
        self.find_in(&current, AuditQuestion::Matching(Box::default()), page).await
    }

    /// Reads one page from one log.
    async fn find_in(&self, log: &Held, question: AuditQuestion, page: Page) -> io::Result<AuditPage> {
        let until = self.host.clock.boot() + limits::AUDIT_FIND_TIME_MAX;
        let (written, starts) = self.listing(log).await?;
        // The oldest clients of the other calls ignore gaps, so they get an error.
        let (mut missing, reports_damage) =
            (Vec::new(), log.former.is_some() || matches!(question, AuditQuestion::Matching(_)));
        let mut finder = Finder::new(question, page);
        let sealing = log.sealing.clone();
        let begin = move || {
            let chosen = finder.choose(&sealing, written);
            (finder, chosen.into_iter())
        };
        let head = if log.former.is_some() { log.closed_at.unwrap_or(0) } else { self.head.borrow().0 };
        let mut left;
        (finder, left) = self.host.run(Lane::Read, begin).await;
        // One file at a time in memory, and none any more once the caller has gone.
        while !finder.is_done()
            && let Some(file) = left.next()
        {
            if self.host.clock.boot() >= until {
                finder.close();
            }
            let (host, sealing) = (self.host.clone(), log.sealing.clone());
            let first = file.first_sequence().unwrap_or(0);
            let read = move || (finder.read(&*host.files, &sealing, &file), finder);
            let last;
            (last, finder) = self.host.run(Lane::Read, read).await;
            let log_id = log.log_id.clone();
            match last {
                Ok(Some(last)) if !finder.is_done() => {
                    missing.extend(starts.gap_after(&log_id, last.last_sequence, Some(last.last_ms)))
                }
                Ok(_) => {}
                Err(error) if reports_damage => missing.push(starts.unreadable(log_id, first, head.max(first), &error)),
                Err(error) => return Err(error),
            }
        }
        let (is_end, missing) = (left.next().is_none(), missing.into_iter().map(|gap| log.own(gap).into()).collect());
        Ok(self.host.run(Lane::Read, move || AuditPage { missing, ..finder.finish(is_end) }).await)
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

    fn record_group(&self, group: AuditGroup) -> BoxFuture<'_, Result<Vec<Receipt>, AuditError>> {
        match group.entries.len() {
            0 | 1 => self.record_all(group.into_entries()),
            _ => Box::pin(self.make_durable(Content::Group(Box::new(group)))),
        }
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

    fn closed_logs(&self) -> Vec<ClosedLog> {
        let closed = |log: &Held| {
            let (it, sequence) = log.former.clone().zip(log.closed_at)?;
            Some(ClosedLog::new(it.node_id, it.incarnation, sequence, log.members.clone()))
        };
        self.former.iter().filter_map(closed).collect()
    }

    fn coverage(&self) -> BoxFuture<'_, Result<pb::AuditCoverage, AuditError>> {
        Box::pin(async move {
            held::await_comparisons(&self.held(), self.host.clock.wall_ms()).await;
            let (mut missing, mut first_ms) = (self.history.gaps(), None);
            for log in self.held() {
                let (files, own) = (self.host.files.clone(), log.clone());
                missing.extend(self.host.run(Lane::Read, move || own.rollback(&*files)).await);
                match self.listing(&log).await {
                    Ok((_, starts)) => {
                        missing.extend(starts.gap_after(&log.log_id, 0, None).map(|gap| log.own(gap)));
                        first_ms = first_ms.or(starts.first_ms());
                    }
                    Err(error) if log.former.is_some() => missing.push(log.unreadable(&error)),
                    Err(error) => return Err(unreadable(error)),
                }
            }
            Ok(pb::AuditCoverage {
                node: self.options.node_name.clone(),
                log_id: self.held().into_iter().next_back().map(|it| it.log_id).unwrap_or_default(),
                from: first_ms.map(from_ms),
                until: Some(from_ms(self.host.clock.wall_ms())),
                missing: missing.into_iter().map(Into::into).collect(),
                ..Default::default()
            })
        })
    }

    fn retire(&self, before_ms: u64) -> BoxFuture<'_, Result<(), AuditError>> {
        Box::pin(async move {
            for log in self.held().into_iter().rev() {
                let (listed, starts) = match self.listing(&log).await {
                    Err(_) if log.former.is_some() => continue,
                    listing => listing.map_err(unreadable)?,
                };
                let (files, is_former) = (self.host.files.clone(), log.former.is_some());
                match self
                    .host
                    .run(Lane::Read, move || coverage::retire(&*files, &log.sealing, &listed, &starts, before_ms))
                    .await
                {
                    Err(error) if is_former => {
                        tracing::warn!(%error, "failed to retire the files of a former audit log")
                    }
                    retired => retired.map_err(|error| AuditError::Unwritable(error.to_string()))?,
                }
            }
            Ok(())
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
            let (logs, mut missing) = (self.held(), Vec::new());
            let (first, mut after) = ((after >> SEQUENCE_BITS) as usize, after % (1 << SEQUENCE_BITS));
            for (number, log) in (0..).zip(&logs).skip(first) {
                let page = match self.find_in(log, question.clone(), Page { from_ms, until_ms, after, limit }).await {
                    Err(error) if log.former.is_some() => {
                        AuditPage { missing: vec![log.unreadable(&error).into()], ..Default::default() }
                    }
                    page => page.map_err(unreadable)?,
                };
                missing.extend(page.missing);
                let next = match page.next {
                    Some(sequence) => Some(number << SEQUENCE_BITS | sequence),
                    None => log.former.is_some().then_some((number + 1) << SEQUENCE_BITS),
                };
                if !page.records.is_empty() || page.next.is_some() || next.is_none() {
                    return Ok(AuditPage { records: page.records, missing, next });
                }
                after = 0;
            }
            Err(AuditError::Unreadable("the node no longer holds the log of this page token".into()))
        })
    }
}

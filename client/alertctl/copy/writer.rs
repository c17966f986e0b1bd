//! Runs the database on a thread of its own, so that the next alerts are converted while SQLite writes.
//!
//! Jobs run in order. Only `begin`, `put` and checkpoints return before their job has run. Every other method first
//! waits for those jobs, and fails if one of them failed. So a commit never follows a failed write.

use std::{
    collections::VecDeque,
    mem,
    sync::mpsc::{Receiver, Sender, channel},
    thread::{self, JoinHandle},
};

use alert_client::{
    copy::{Status, Storage},
    pb,
};

use super::database::{Database, Row};
use crate::exit::Failure;

/// Rows that are written together, because compiling a statement costs as much as running it.
const ROWS_PER_WRITE: usize = 256;
/// Enough for the rows that are converted during one checkpoint.
const QUEUED_JOBS_MAX: usize = 6;

const PANICKED: &str = "the database's thread ends only after the writer, unless it panics";

type Outcome<T> = Result<T, Failure>;

pub struct Writer {
    /// Put in the open transaction, and not yet queued.
    rows: Vec<Row>,
    /// The results of the queued jobs, oldest first.
    queued: VecDeque<Receiver<Outcome<()>>>,
    /// Declared before the thread, which ends when this is dropped.
    jobs: Sender<Job>,
    _thread: JoinOnDrop,
}

type Job = Box<dyn FnOnce(&mut Database) + Send>;

/// Waits until the database is closed.
struct JoinOnDrop(Option<JoinHandle<()>>);

impl Drop for JoinOnDrop {
    fn drop(&mut self) {
        // The thread has already printed its panic, if it had one.
        drop(self.0.take().map(JoinHandle::join));
    }
}

impl Writer {
    pub fn start(mut database: Database) -> Outcome<Self> {
        let (jobs, queue) = channel::<Job>();
        let run = move || queue.into_iter().for_each(|job| job(&mut database));
        let thread = thread::Builder::new().name("copy-writer".into()).spawn(run);
        let thread = thread.map_err(|error| Failure::failed(format!("failed to start the copy's thread: {error}")))?;
        Ok(Self { rows: Vec::new(), queued: VecDeque::new(), jobs, _thread: JoinOnDrop(Some(thread)) })
    }

    fn send<T: Send + 'static>(&self, job: impl FnOnce(&mut Database) -> T + Send + 'static) -> Receiver<T> {
        let (reply, result) = channel();
        self.jobs.send(Box::new(move |database| drop(reply.send(job(database))))).expect(PANICKED);
        result
    }

    /// Waits until at most `left` jobs are queued, or until one has failed.
    fn wait(&mut self, left: usize) -> Outcome<()> {
        while self.queued.len() > left
            && let Some(result) = self.queued.pop_front()
        {
            result.recv().expect(PANICKED)?;
        }
        Ok(())
    }

    /// Queues `job`. An error is that of an earlier job.
    fn queue(&mut self, job: impl FnOnce(&mut Database) -> Outcome<()> + Send + 'static) -> Outcome<()> {
        self.wait(QUEUED_JOBS_MAX - 1)?;
        self.queued.push_back(self.send(job));
        Ok(())
    }

    fn queue_rows(&mut self) -> Outcome<()> {
        let rows = mem::take(&mut self.rows);
        if rows.is_empty() { Ok(()) } else { self.queue(move |database| database.put(rows)) }
    }

    /// Runs `job` once all queued jobs have succeeded.
    fn run<T: Send + 'static>(&mut self, job: impl FnOnce(&mut Database) -> Outcome<T> + Send + 'static) -> Outcome<T> {
        self.wait(0)?;
        self.send(job).recv().expect(PANICKED)
    }
}

impl Storage for Writer {
    type Error = Failure;

    async fn status(&mut self) -> Outcome<Status> {
        self.run(Database::status)
    }

    async fn begin(&mut self) -> Outcome<()> {
        self.queue(Database::begin)
    }

    async fn put(&mut self, id: &str, record: &pb::AlertRecord) -> Outcome<()> {
        self.rows.push(Row::new(id, record));
        if self.rows.len() < ROWS_PER_WRITE { Ok(()) } else { self.queue_rows() }
    }

    async fn remove(&mut self, id: &str) -> Outcome<()> {
        self.rows.retain(|row| row.id != id);
        let id = id.to_owned();
        self.run(move |database| database.remove(&id))
    }

    async fn clear(&mut self) -> Outcome<()> {
        self.rows.clear();
        self.run(Database::clear)
    }

    async fn commit(&mut self, status: &Status) -> Outcome<()> {
        self.queue_rows()?;
        let status = status.clone();
        self.run(move |database| database.commit(&status))?;
        drop(self.send(Database::checkpoint));
        Ok(())
    }

    async fn rollback(&mut self) -> Outcome<()> {
        self.rows.clear();
        let earlier = self.wait(0);
        self.queued.clear();
        earlier.and(self.run(Database::rollback))
    }

    async fn digest(&mut self) -> Outcome<(u64, String)> {
        self.queue_rows()?;
        self.run(Database::digest)
    }

    async fn scrub(&mut self) -> Outcome<Option<String>> {
        self.run(Database::scrub)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_failed_job_fails_the_commit_and_leaves_no_row() {
        let directory = tempfile::tempdir().unwrap();
        let mut writer = Writer::start(Database::open(&directory.path().join("copy.db"), "a").unwrap()).unwrap();
        let record =
            pb::AlertRecord { info: Some(Default::default()), alert: Some(Default::default()), ..Default::default() };
        // A full disk makes SQLite end the transaction.
        writer.begin().await.unwrap();
        writer.queue(|database| database.rollback().and(Err(Failure::failed("the disk is full")))).unwrap();
        writer.put("id", &record).await.unwrap();
        assert_eq!(writer.commit(&Status::default()).await.unwrap_err().message, "the disk is full");
        assert!(writer.rollback().await.is_err(), "the row was refused");
        assert_eq!(writer.digest().await.unwrap().0, 0);
    }
}

//! The thread that reads the file. It waits when the cluster is slower, so few records are in memory.

use std::{
    io::{self, Read},
    sync::Arc,
};

use alert_client::pb;
use alert_formats::{Encoding, Input, Place, alerts};
use futures::executor::block_on;
use indicatif::{ProgressBar, ProgressStyle};
use tokio::{
    sync::{OwnedSemaphorePermit, Semaphore, mpsc, oneshot},
    task::JoinHandle,
};

use super::{
    record::Record,
    repeats::{self, Seen},
    resume::Checkpoint,
};
use crate::limits::{IMPORT_IN_FLIGHT_BYTES, IMPORT_READ_AHEAD, REJECTED_AT_START_MAX};

#[derive(Clone)]
pub struct Settings {
    pub tables: alerts::Options,
    pub layout: alert_formats::Layout,
    pub encoding: Option<Encoding>,
    pub last_wins: bool,
    pub checkpoint: Checkpoint,
    /// Stop if the first records are all invalid.
    pub stops_early: bool,
}

pub enum Event {
    /// A warning about the whole file.
    Note(String),
    Record(Box<Pending>),
}

/// A record that has been read and not yet reported.
pub struct Pending {
    pub record: Record,
    /// The number under which its alert went to the cluster; `None` if it was rejected here, or is stored.
    pub sent_as: Option<u64>,
    /// An interrupted run has stored it.
    pub is_stored: bool,
    _memory: OwnedSemaphorePermit,
}

/// Why reading stopped before the end of the file.
pub enum Stop {
    Unreadable(alert_formats::Error),
    AllRejected,
    /// `--set` was given, and the record at this place is an alert in JSON.
    SetOnJson(Place),
    /// The receiving side has gone.
    Abandoned,
}

impl From<alert_formats::Error> for Stop {
    fn from(error: alert_formats::Error) -> Self {
        Self::Unreadable(error)
    }
}

/// The receiving side of the thread.
pub struct Reading {
    events: mpsc::UnboundedReceiver<Event>,
    /// Tells the thread that it may read beyond the first records. Dropping it stops the thread there.
    go_on: Option<oneshot::Sender<()>>,
    rejected: u64,
    thread: JoinHandle<Result<(), Stop>>,
}

impl Reading {
    /// Also returns the alerts to send to the cluster.
    pub fn start(
        file: Box<dyn Read + Send>,
        settings: Settings,
        progress: ProgressBar,
    ) -> (Self, mpsc::Receiver<pb::ImportLine>) {
        let (events_in, events) = mpsc::unbounded_channel();
        let (alerts_in, alerts) = mpsc::channel(IMPORT_READ_AHEAD);
        let (go_on, may_go_on) = oneshot::channel();
        let mut sender = Sender {
            events: events_in,
            alerts: alerts_in,
            memory: Arc::new(Semaphore::new(IMPORT_IN_FLIGHT_BYTES)),
            may_go_on: settings.stops_early.then_some(may_go_on),
            seen: Seen::new(),
            last_wins: settings.last_wins,
            count: 0,
            checkpoint: settings.checkpoint,
        };
        let thread = tokio::task::spawn_blocking(move || {
            sender.read(file, settings.encoding, &settings.tables, settings.layout, &progress)
        });
        (Self { events, go_on: Some(go_on), rejected: 0, thread }, alerts)
    }

    pub async fn next(&mut self) -> Option<Event> {
        self.events.recv().await
    }

    /// Takes the outcome of each record, in order. One good record shows that the file is not wrong throughout.
    pub fn settle(&mut self, is_good: bool) {
        self.rejected += u64::from(!is_good);
        if let Some(go_on) = self.go_on.take_if(|_| is_good || self.rejected == REJECTED_AT_START_MAX)
            && is_good
        {
            // The thread may have finished already.
            let _ = go_on.send(());
        }
    }

    /// Call it after the last event.
    pub async fn finish(self) -> Result<(), Stop> {
        let panicked = |error| alert_formats::Error::Io(io::Error::other(format!("failed to read the file: {error}")));
        self.thread.await.map_err(panicked)?
    }
}

struct Sender {
    events: mpsc::UnboundedSender<Event>,
    alerts: mpsc::Sender<pb::ImportLine>,
    /// Bytes that further records may take. It also bounds `events`.
    memory: Arc<Semaphore>,
    may_go_on: Option<oneshot::Receiver<()>>,
    seen: Seen,
    last_wins: bool,
    count: u64,
    checkpoint: Checkpoint,
}

impl Sender {
    fn read(
        &mut self,
        file: Box<dyn Read + Send>,
        encoding: Option<Encoding>,
        options: &alerts::Options,
        layout: alert_formats::Layout,
        progress: &ProgressBar,
    ) -> Result<(), Stop> {
        match Input::open(progress.wrap_read(file), encoding)? {
            Input::Json(mut records) => {
                if !options.sheets.is_empty() {
                    self.emit(Event::Note("--sheet has no effect on JSON".to_owned()))?;
                }
                records.try_for_each(|record| {
                    let record = Record::from_json(record?, options);
                    // Storing the alert without the value could leave out a restriction that the user asked for.
                    if record.is_json_alert() && !options.defaults.is_empty() {
                        return Err(Stop::SetOnJson(record.place));
                    }
                    self.send(record)
                })
            }
            Input::Table(mut table) => {
                table.set_layout(layout);
                // The file has been copied, so the bytes read say nothing about the progress.
                progress.set_style(ProgressStyle::default_spinner());
                progress.unset_length();
                alerts::survey(&mut table, options)?.into_iter().try_for_each(|note| self.emit(Event::Note(note)))?;
                alerts::read(&mut table, options, |place, row| self.send(Record::from_row(place, row)))
            }
        }
    }

    fn emit(&self, event: Event) -> Result<(), Stop> {
        self.events.send(event).map_err(|_| Stop::Abandoned)
    }

    fn send(&mut self, mut record: Record) -> Result<(), Stop> {
        if let Some(may_go_on) = self.may_go_on.take_if(|_| self.count == REJECTED_AT_START_MAX) {
            may_go_on.blocking_recv().map_err(|_| Stop::AllRejected)?;
        }
        self.count += 1;
        repeats::check(&mut self.seen, &mut record, self.last_wins).map_err(alert_formats::Error::Io)?;
        let bytes = record.memory_bytes().min(IMPORT_IN_FLIGHT_BYTES) as u32;
        let memory = block_on(self.memory.clone().acquire_many_owned(bytes)).map_err(|_| Stop::Abandoned)?;
        // A repeat must still follow an earlier record that is sent again.
        let is_stored =
            record.alert.take_if(|_| !record.is_known_repeat && self.checkpoint.has_stored(self.count)).is_some();
        let alert = record.alert.take();
        let sent_as = alert.is_some().then_some(self.count);
        self.emit(Event::Record(Box::new(Pending { record, sent_as, is_stored, _memory: memory })))?;
        match sent_as {
            Some(line) => self.alerts.blocking_send(pb::ImportLine { line, alert }).map_err(|_| Stop::Abandoned),
            None => Ok(()),
        }
    }
}

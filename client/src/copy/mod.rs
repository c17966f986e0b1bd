//! Keeps a national copy: export, follow the feed, acknowledge, and purge when the agreement ends.
//!
//! A service implements [`Storage`] for its database and runs a [`NationalCopy`]. `examples/national_copy.rs` shows
//! both, and `docs/reads.md` explains why the copy is exact.

mod outcome;
mod right;
mod storage;

use std::time::Duration;

use alert_proto::v1::{self as pb, feed_event::Change, watch_response::Item};
use futures::StreamExt;
use tokio::time::{Instant, sleep};

pub use self::{
    outcome::{CopyError, End, Event},
    storage::{State, Status, Storage},
};
use crate::{AlertClient, Error, Gap, Timestamp, codes};

/// The pause before a failed step is tried again.
const PAUSE: Duration = Duration::from_secs(2);
/// Progress marks are acknowledged at most this often, because each acknowledgement is a replicated write.
const IDLE_ACKNOWLEDGE_INTERVAL: Duration = Duration::from_secs(30);

/// A first copy commits after this many alerts.
const EXPORT_COMMIT_ALERTS: usize = 1000;

type Step<T, S> = Result<T, CopyError<<S as Storage>::Error>>;

/// A copy of the alerts that one client may see.
pub struct NationalCopy<S> {
    client: AlertClient,
    storage: S,
    report: Box<dyn FnMut(Event) + Send>,
    once: bool,
    is_registered: bool,
    /// Marks an export as that of the registered copy.
    export_token: Vec<u8>,
    /// Refusals in a row under an agreement that is still active.
    refusals: u32,
    /// The gaps that were last reported.
    gaps: Vec<Gap>,
}

impl<S: Storage> NationalCopy<S> {
    /// A copy under the client's agreement. Nothing happens until it is run.
    pub fn new(client: AlertClient, storage: S) -> Self {
        Self {
            client,
            storage,
            report: Box::new(|event| tracing::info!("{event}")),
            once: false,
            is_registered: false,
            export_token: Vec::new(),
            refusals: 0,
            gaps: Vec::new(),
        }
    }

    /// Passes progress to `report` instead of logging it.
    #[must_use]
    pub fn on_event(self, report: impl FnMut(Event) + Send + 'static) -> Self {
        Self { report: Box::new(report), ..self }
    }

    /// The storage.
    pub fn storage(&self) -> &S {
        &self.storage
    }

    /// Follows the feed until the agreement ends, and waits out any outage. Dropping the future loses nothing.
    ///
    /// # Errors
    /// An error that a retry does not fix.
    pub async fn follow(&mut self) -> Result<End, CopyError<S::Error>> {
        self.run(false).await
    }

    /// Brings the copy up to date, and returns.
    ///
    /// # Errors
    /// The first error, including an outage.
    pub async fn catch_up(&mut self) -> Result<End, CopyError<S::Error>> {
        self.run(true).await
    }

    async fn run(&mut self, once: bool) -> Step<End, S> {
        (self.once, self.refusals, self.is_registered) = (once, 0, false);
        // An earlier run may have been dropped inside a transaction.
        self.storage.rollback().await.map_err(CopyError::Storage)?;
        loop {
            let stepped = self.step().await;
            match self.roll_back_failed(stepped).await {
                Ok(Some(end)) => return Ok(end),
                Ok(None) => {}
                Err(CopyError::Call(error)) if error.retryable && !once => {
                    let pause = error.retry_after.unwrap_or_default().max(PAUSE);
                    (self.report)(Event::Unavailable(error));
                    sleep(pause).await;
                }
                Err(error) => return Err(error),
            }
        }
    }

    async fn roll_back_failed<T>(&mut self, result: Step<T, S>) -> Step<T, S> {
        let Err(error) = result else { return result };
        match (error, self.storage.rollback().await) {
            (CopyError::Call(_), Err(error)) => Err(CopyError::Storage(error)),
            (first, _) => Err(first),
        }
    }

    /// Does what the stored state calls for.
    async fn step(&mut self) -> Step<Option<End>, S> {
        let status = self.status().await?;
        if matches!(status.state, State::Purging | State::Purged) {
            return self.finish_purge(status).await.map(Some);
        }
        let done = if !self.is_registered && !status.agreement.is_empty() {
            self.register(status).await
        } else if status.cursor.is_empty() || status.state == State::Empty {
            self.export(status).await
        } else {
            self.watch(status).await
        };
        match self.roll_back_failed(done).await {
            Err(CopyError::Call(error)) => self.recover(error).await.map(|()| None),
            done => done,
        }
    }

    async fn recover(&mut self, error: Error) -> Step<(), S> {
        match error.code.as_str() {
            codes::AGREEMENT_NOT_IN_FORCE => self.refused(error).await,
            codes::TOKEN_EPOCH | codes::TOKEN_INVALID | codes::TOKEN_FROM_FUTURE => {
                (self.report)(Event::CannotResume(error));
                self.forget_cursor().await?;
                sleep(PAUSE).await;
                Ok(())
            }
            codes::AGREEMENT_UNKNOWN | codes::NOT_PERMITTED => {
                let status = self.status().await?;
                if status.state.is_usable() {
                    self.set_status(&Status { state: State::Suspended, ..status }).await?;
                }
                Err(error.into())
            }
            _ => Err(error.into()),
        }
    }

    /// A storage that has never held a copy belongs to no agreement yet.
    async fn status(&mut self) -> Step<Status, S> {
        let status = self.storage.status().await.map_err(CopyError::Storage)?;
        let (held, agreement) = (&status.agreement, self.client.defaults().agreement_id.clone());
        if !status.cluster.is_empty() && *held != agreement {
            return Err(CopyError::OtherCopy(format!("this is the copy for agreement '{held}', not '{agreement}'")));
        }
        Ok(Status { agreement, ..status })
    }

    async fn set_status(&mut self, status: &Status) -> Step<(), S> {
        self.storage.begin().await.map_err(CopyError::Storage)?;
        self.storage.commit(status).await.map_err(CopyError::Storage)
    }

    /// Makes the next step an export. A suspended copy stays locked until that export is complete.
    async fn forget_cursor(&mut self) -> Step<(), S> {
        // The store may have been restored from a backup that lacks the registration.
        self.is_registered = false;
        let status = self.status().await?;
        let state = if status.state == State::Current { State::Resyncing } else { status.state };
        self.set_status(&Status { state, cursor: Vec::new(), ..status }).await
    }

    /// Replaces the contents in one transaction, so readers keep the old copy until the new one is complete. A first
    /// copy has no readers yet, so it commits as it goes, and resumes from there.
    async fn export(&mut self, mut status: Status) -> Step<Option<End>, S> {
        let is_resumed = !status.cursor.is_empty();
        let mut as_of = Some(std::time::SystemTime::now().into());
        let resume_token = if is_resumed { std::mem::take(&mut status.cursor) } else { self.export_token.clone() };
        let request = pb::ExportRequest { resume_token, ..Default::default() };
        let (client, gaps) = self.client.with_gaps();
        let (mut pages, mut count) = (client.export(request), 0);
        self.storage.begin().await.map_err(CopyError::Storage)?;
        if !is_resumed {
            self.storage.clear().await.map_err(CopyError::Storage)?;
        }
        let mut committed = 0;
        while let Some(page) = pages.next().await.transpose()? {
            bind_cluster(&mut status, &page.answer)?;
            for record in &page.records {
                self.put(record).await?;
            }
            (status.cursor, count) = (page.feed_cursor, count + page.records.len());
            if status.state == State::Empty
                && !page.resume_token.is_empty()
                && count >= committed + EXPORT_COMMIT_ALERTS
            {
                self.storage
                    .commit(&Status { cursor: page.resume_token, ..status.clone() })
                    .await
                    .map_err(CopyError::Storage)?;
                self.storage.begin().await.map_err(CopyError::Storage)?;
                committed = count;
            }
        }
        if status.cursor.is_empty() {
            return Err(Error::protocol("the export ended without a feed cursor; the copy is unchanged").into());
        }
        if is_resumed {
            as_of = self.replay(&client, &mut status).await?;
            if as_of.is_none() {
                self.storage.rollback().await.map_err(CopyError::Storage)?;
                return self.forget_cursor().await.map(|()| None);
            }
        }
        (status.state, status.as_of) = (State::Current, as_of);
        self.note_gaps(gaps.take(), &mut status);
        self.storage.commit(&status).await.map_err(CopyError::Storage)?;
        (self.report)(Event::Exported(count));
        Ok(None)
    }

    /// Applies the feed within the open transaction, because a resumed export may hold alerts that ended long ago.
    /// Returns the time until which the copy is complete, or `None` if the feed demands a new export.
    async fn replay(&mut self, client: &AlertClient, status: &mut Status) -> Step<Option<Timestamp>, S> {
        let mut feed = client.watch(pb::WatchRequest { cursor: status.cursor.clone(), ..Default::default() });
        while let Some(message) = feed.next().await.transpose()? {
            match message.item {
                Some(Item::Events(events)) => {
                    for event in events.events {
                        self.apply(&event).await?;
                        status.cursor = event.cursor;
                    }
                }
                Some(Item::Progress(progress)) if progress.as_of.is_some() => return Ok(progress.as_of),
                Some(Item::Restart(_)) => break,
                _ => {}
            }
        }
        Ok(None)
    }

    /// A copy of a store with gaps stays readable, but is not complete as of any time.
    fn note_gaps(&mut self, gaps: Vec<Gap>, status: &mut Status) {
        status.as_of = status.as_of.filter(|_| gaps.is_empty());
        if gaps != self.gaps {
            self.gaps.clone_from(&gaps);
            (self.report)(Event::Gaps(gaps));
        }
    }

    async fn put(&mut self, record: &pb::AlertRecord) -> Step<(), S> {
        let (Some(info), Some(_)) = (&record.info, &record.alert) else {
            return Err(Error::protocol("the store sent an incomplete record; the copy is unchanged").into());
        };
        self.storage.put(&info.id, record).await.map_err(CopyError::Storage)
    }

    async fn apply(&mut self, event: &pb::FeedEvent) -> Step<(), S> {
        match &event.change {
            Some(Change::Upsert(record)) => self.put(record).await,
            Some(Change::Removal(_)) => self.storage.remove(&event.alert_id).await.map_err(CopyError::Storage),
            // Skipping it would make the copy wrong without a sign.
            None => Err(Error::protocol("the feed has an unknown kind of change; upgrade this client").into()),
        }
    }

    /// Applies the feed until it must be opened again.
    async fn watch(&mut self, mut status: Status) -> Step<Option<End>, S> {
        let (client, gaps) = self.client.with_gaps();
        let mut feed = client.watch(pb::WatchRequest { cursor: status.cursor.clone(), ..Default::default() });
        // `None` while the store may not know of something that the copy holds.
        let mut acknowledged: Option<Instant> = None;
        while let Some(message) = feed.next().await.transpose()? {
            self.refusals = 0;
            let (events, as_of) = match message.item {
                Some(Item::Events(events)) => (events.events, None),
                Some(Item::Progress(progress)) => {
                    status.cursor = progress.cursor;
                    (Vec::new(), progress.as_of)
                }
                Some(Item::Restart(restart)) => {
                    (self.report)(Event::Restarted(restart.code));
                    return self.forget_cursor().await.map(|()| None);
                }
                None => continue,
            };
            bind_cluster(&mut status, &message.answer)?;
            self.storage.begin().await.map_err(CopyError::Storage)?;
            for event in &events {
                self.apply(event).await?;
                status.cursor.clone_from(&event.cursor);
            }
            (status.state, status.as_of) = (State::Current, as_of.or(status.as_of));
            self.note_gaps(gaps.take(), &mut status);
            self.storage.commit(&status).await.map_err(CopyError::Storage)?;

            // Only after the commit: an acknowledgement states that the changes are durable here.
            let is_due = acknowledged.is_none_or(|at| at.elapsed() >= IDLE_ACKNOWLEDGE_INTERVAL);
            if is_due || self.once || !events.is_empty() {
                acknowledged = self.acknowledge(&status.cursor).await?;
            }
            if self.once && as_of.is_some() {
                return Ok(Some(if self.gaps.is_empty() { End::UpToDate } else { End::Incomplete }));
            }
            // A busy feed sends few progress marks, but a new watch begins with one if it has nothing to send.
            if self.once && !events.is_empty() {
                break;
            }
        }
        Ok(None)
    }

    /// Returns when the store recorded the cursor, or `None` if a later acknowledgement must make up for this one.
    async fn acknowledge(&mut self, cursor: &[u8]) -> Result<Option<Instant>, Error> {
        let request = pb::AcknowledgeRequest { cursor: cursor.to_vec(), ..Default::default() };
        match self.client.acknowledge(request).await {
            Ok(_) => Ok(Some(Instant::now())),
            Err(error) if error.retryable && !self.once => {
                (self.report)(Event::NotAcknowledged(error));
                Ok(None)
            }
            Err(error) => Err(error),
        }
    }
}

/// Binds the copy to the cluster of its first response, so that no other cluster can replace or purge it.
fn bind_cluster<E>(status: &mut Status, answer: &Option<pb::AnswerContext>) -> Result<(), CopyError<E>> {
    let (held, cluster) = (&status.cluster, answer.as_ref().map_or("", |answer| &answer.cluster));
    if !held.is_empty() && held != cluster {
        return Err(CopyError::OtherCopy(format!("this is a copy of cluster '{held}', not '{cluster}'")));
    }
    cluster.clone_into(&mut status.cluster);
    Ok(())
}

//! `alertctl copy`: keeps a durable national copy in SQLite. docs/reads.md explains why the copy is exact.

mod database;

use std::{
    path::PathBuf,
    time::{Duration, Instant},
};

use alert_client::{
    Error, codes,
    pb::{self, watch_response::Item},
};
use clap::Args;
use futures::StreamExt;

use self::database::{Database, State};
use crate::{
    App,
    exit::{Exit, Failure},
    output::say,
};

/// The pause before a failed step is tried again.
const PAUSE: Duration = Duration::from_secs(2);
/// Progress marks are acknowledged at most this often, because each acknowledgement is a replicated write.
const IDLE_ACKNOWLEDGE_INTERVAL: Duration = Duration::from_secs(30);
/// How often to try again when calls are refused under an agreement that is neither suspended nor ended. One whose
/// validity has just run out ends a moment later.
const ACTIVE_RETRIES: u32 = 2;

/// Arguments of `copy`.
#[derive(Args)]
pub struct Copy {
    /// The SQLite database; it is created if it does not exist.
    database: PathBuf,
    /// Exit once the copy is up to date, or at the first error; default: follow the feed until stopped.
    #[arg(long)]
    once: bool,
}

/// Why a step did not complete.
enum Stop {
    /// The store or the connection.
    Store(Error),
    /// Anything else; it is never retried.
    Local(Failure),
}

impl From<Error> for Stop {
    fn from(error: Error) -> Self {
        Self::Store(error)
    }
}

impl From<Failure> for Stop {
    fn from(failure: Failure) -> Self {
        Self::Local(failure)
    }
}

struct Keeper<'a> {
    app: &'a App,
    database: Database,
    once: bool,
    /// Refusals in a row under an agreement that is still active.
    refusals: u32,
}

pub async fn run(app: &App, arguments: Copy) -> Result<Exit, Failure> {
    let database = Database::open(&arguments.database, &app.client.defaults().agreement_id)?;
    let mut keeper = Keeper { app, database, once: arguments.once, refusals: 0 };
    loop {
        match keeper.step().await {
            Ok(Some(exit)) => return Ok(exit),
            Ok(None) => {}
            Err(Stop::Store(error)) if error.retryable && !keeper.once => {
                say(format_args!("the store is unavailable ({error}); retrying"));
                tokio::time::sleep(error.retry_after.unwrap_or_default().max(PAUSE)).await;
            }
            Err(Stop::Store(error)) => return Err(error.into()),
            Err(Stop::Local(failure)) => return Err(failure),
        }
    }
}

impl Keeper<'_> {
    /// Does what the stored state calls for. Returns the exit code if the command is finished.
    async fn step(&mut self) -> Result<Option<Exit>, Stop> {
        let status = self.database.status()?;
        if matches!(status.state, State::Purging | State::Purged) {
            return self.finish_purge().await.map(Some);
        }
        let done = if status.cursor.is_empty() { self.export().await } else { self.follow(status.cursor).await };
        let Err(Stop::Store(error)) = done else { return done };
        match error.code.as_str() {
            codes::AGREEMENT_NOT_IN_FORCE => self.refused(error).await,
            codes::TOKEN_EPOCH | codes::TOKEN_INVALID | codes::TOKEN_FROM_FUTURE => {
                say(format_args!("cannot resume ({error}); exporting again"));
                self.database.forget_cursor()?;
                tokio::time::sleep(PAUSE).await;
                Ok(None)
            }
            _ => Err(error.into()),
        }
    }

    /// Replaces the contents in one transaction, so readers keep the old copy until the new one is complete.
    async fn export(&mut self) -> Result<Option<Exit>, Stop> {
        let mut pages = self.app.client.export(pb::ExportRequest::default());
        let (change, mut cursor, mut count) = (self.database.change()?, Vec::new(), 0);
        change.clear()?;
        while let Some(page) = pages.next().await {
            let page = page?;
            change.check_cluster(&page.answer)?;
            page.records.iter().try_for_each(|record| change.put(record))?;
            (cursor, count) = (page.feed_cursor, count + page.records.len());
        }
        if cursor.is_empty() {
            return Err(Failure::failed("the export ended without a feed cursor; the copy is unchanged").into());
        }
        change.commit(&cursor, None)?;
        self.database.shrink_journal()?;
        say(format_args!("exported {count} alerts"));
        Ok(None)
    }

    /// Applies the feed until it must be opened again.
    async fn follow(&mut self, mut cursor: Vec<u8>) -> Result<Option<Exit>, Stop> {
        let mut feed = self.app.client.watch(pb::WatchRequest { cursor: cursor.clone(), ..Default::default() });
        // `None` while the store may not know of something that the copy holds.
        let mut acknowledged: Option<Instant> = None;
        while let Some(message) = feed.next().await {
            let message = message?;
            self.refusals = 0;
            let (events, as_of) = match message.item {
                Some(Item::Events(events)) => (events.events, None),
                Some(Item::Progress(progress)) => {
                    cursor = progress.cursor;
                    (Vec::new(), progress.as_of)
                }
                Some(Item::Restart(restart)) => {
                    say(format_args!("the feed restarted ({}); exporting again", restart.code));
                    self.database.forget_cursor()?;
                    return Ok(None);
                }
                None => continue,
            };
            let change = self.database.change()?;
            change.check_cluster(&message.answer)?;
            for event in &events {
                change.apply(event)?;
                cursor.clone_from(&event.cursor);
            }
            change.commit(&cursor, as_of.as_ref())?;

            // Only after the commit: an acknowledgement states that the changes are durable here.
            let is_due = acknowledged.is_none_or(|at| at.elapsed() >= IDLE_ACKNOWLEDGE_INTERVAL);
            if is_due || self.once || !events.is_empty() {
                acknowledged = self.acknowledge(&cursor).await?;
            }
            if self.once && as_of.is_some() {
                say("the copy is up to date");
                return Ok(Some(Exit::Ok));
            }
            // A busy feed sends no progress marks, but a new watch begins with one if it has nothing to send.
            if self.once && !events.is_empty() {
                break;
            }
        }
        Ok(None)
    }

    /// Returns when the store recorded the cursor, or `None` if a later acknowledgement must make up for this one.
    async fn acknowledge(&self, cursor: &[u8]) -> Result<Option<Instant>, Error> {
        let request = pb::AcknowledgeRequest { cursor: cursor.to_vec(), ..Default::default() };
        match self.app.client.acknowledge(request).await {
            Ok(_) => Ok(Some(Instant::now())),
            Err(error) if error.retryable && !self.once => {
                say(format_args!("not acknowledged yet: {error}"));
                Ok(None)
            }
            Err(error) => Err(error),
        }
    }

    /// Locks the copy, then asks whether it must be purged. An error alone never deletes anything.
    async fn refused(&mut self, refusal: Error) -> Result<Option<Exit>, Stop> {
        self.database.suspend()?;
        let stopped = || {
            let message = format!("{}. The copy is kept, but locked until the agreement is in force", refusal.message);
            Stop::Local(Failure { exit: Exit::NotInForce, message })
        };
        let response = match self.app.client.purge_order(pb::GetPurgeOrderRequest::default()).await {
            Ok(response) => response,
            Err(error) if error.retryable && !self.once => return Err(error.into()),
            Err(error) => {
                say(format_args!("failed to ask for a purge order: {error}"));
                return Err(stopped());
            }
        };
        let agreement = &self.app.client.defaults().agreement_id;
        if response.order.as_ref().is_some_and(|order| order.agreement_id == *agreement) {
            say(format_args!("agreement {agreement} has ended; purging the copy"));
            let change = self.database.change()?;
            change.check_cluster(&response.answer)?;
            change.begin_purge()?;
            return Ok(None);
        }
        self.refusals += 1;
        if response.state() != pb::AgreementState::Active || self.refusals > ACTIVE_RETRIES {
            return Err(stopped());
        }
        tokio::time::sleep(PAUSE).await;
        Ok(None)
    }

    /// Removes the traces of the deleted alerts from the files, and only then sends the proof. Safe to repeat.
    async fn finish_purge(&mut self) -> Result<Exit, Stop> {
        let status = self.database.status()?;
        if status.state == State::Purging {
            while !self.database.scrub()? {
                let blocked = "another program is reading the database, so the purge cannot finish; close that program";
                if self.once {
                    return Err(Failure::failed(format!("{blocked}, then run this command again")).into());
                }
                say(blocked);
                tokio::time::sleep(PAUSE).await;
            }
            let proof = pb::PurgeProof {
                statement: format!(
                    "alertctl copy deleted {} alerts, rewrote the database file and truncated its journal.",
                    status.purged_alerts
                ),
                stated_by: self.app.client.defaults().officer_ref.clone(),
                stated_at: None,
                contents_hash: status.purged_hash,
            };
            self.app.client.confirm_purge(pb::ConfirmPurgeRequest { proof: Some(proof), context: None }).await?;
            self.database.end_purge()?;
        }
        say(format_args!(
            "the agreement has ended: {} alerts are purged, and the store has the proof",
            status.purged_alerts
        ));
        Ok(Exit::Purged)
    }
}

//! The SQLite database of a national copy. Alerts and cursor change in the same transaction.

use std::{
    fmt::Display,
    fs::{File, TryLockError},
    path::{Path, PathBuf},
    time::Duration,
};

use alert_base::time::{iso_text, to_ms};
use alert_client::{
    Timestamp, json,
    pb::{self, feed_event::Change as Event},
    present,
};
use rusqlite::{Connection, OpenFlags, Transaction, TransactionBehavior, params};

use crate::{command::alert::state_name, exit::Failure, files::private};

/// Marks the file as a copy with the schema in `schema.sql` ("ALC1").
const APPLICATION_ID: i32 = 0x414c_4331;
/// How long to wait for another program's lock.
const BUSY_TIMEOUT: Duration = Duration::from_secs(5);

/// The column `status.state`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum State {
    /// No export has completed.
    Empty,
    /// The copy follows the feed.
    Current,
    /// The copy is complete but old, and a new export will replace it.
    Resyncing,
    /// The agreement is not in force, so the view `alerts` is empty.
    Suspended,
    /// The alerts are deleted, but the store does not have the proof yet.
    Purging,
    /// The store has the proof.
    Purged,
}

impl State {
    const ALL: [Self; 6] = [Self::Empty, Self::Current, Self::Resyncing, Self::Suspended, Self::Purging, Self::Purged];

    fn name(self) -> &'static str {
        match self {
            Self::Empty => "empty",
            Self::Current => "current",
            Self::Resyncing => "resyncing",
            Self::Suspended => "suspended",
            Self::Purging => "purging",
            Self::Purged => "purged",
        }
    }
}

/// The row of the table `status`.
pub struct Status {
    pub state: State,
    pub cursor: Vec<u8>,
    pub purged_alerts: i64,
    pub purged_hash: String,
}

pub struct Database {
    connection: Connection,
    path: PathBuf,
    /// Keeps out a second `alertctl copy`. Declared after the connection: closing it releases SQLite's locks too.
    _lock: File,
}

impl From<rusqlite::Error> for Failure {
    fn from(error: rusqlite::Error) -> Self {
        Self::failed(format!("failed to update the copy's database: {error}"))
    }
}

fn unusable(path: &Path, cause: impl Display) -> Failure {
    Failure::usage(format!("{}: {cause}", path.display()))
}

impl Database {
    /// Opens or creates the copy for `agreement`. Any other file is refused and left unchanged.
    pub fn open(path: &Path, agreement: &str) -> Result<Self, Failure> {
        if path.metadata().is_ok_and(|file| !file.is_file()) {
            return Err(unusable(path, "is not a regular file"));
        }
        let lock = private().create(true).truncate(false).open(path).map_err(|error| unusable(path, error))?;
        lock.try_lock().map_err(|error| match error {
            TryLockError::WouldBlock => unusable(path, "another `alertctl copy` is using this file"),
            TryLockError::Error(error) => unusable(path, error),
        })?;
        // SQLite gives some relative names a special meaning, such as ":memory:".
        let absolute = path.canonicalize().map_err(|error| unusable(path, error))?;
        let connection = Connection::open_with_flags(absolute, OpenFlags::SQLITE_OPEN_READ_WRITE)?;
        connection.busy_timeout(BUSY_TIMEOUT)?;
        let inspect = "SELECT application_id, (SELECT count(*) FROM sqlite_schema) FROM pragma_application_id";
        let (id, tables): (i32, i64) = connection
            .query_row(inspect, [], |row| Ok((row.get(0)?, row.get(1)?)))
            .map_err(|error| unusable(path, error))?;
        let is_new = (id, tables) == (0, 0);
        if !is_new && id != APPLICATION_ID {
            return Err(unusable(path, "is a database, but not one of `alertctl copy`; give another file"));
        }
        // Deleted alerts are overwritten, and no temporary file holds any.
        connection.execute_batch(
            "PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA secure_delete = ON;
             PRAGMA temp_store = MEMORY",
        )?;
        let mut database = Self { connection, path: path.to_owned(), _lock: lock };
        if is_new {
            let transaction = database.connection.transaction()?;
            transaction.execute_batch(include_str!("schema.sql"))?;
            transaction.pragma_update(None, "application_id", APPLICATION_ID)?;
            transaction.execute("INSERT INTO status (only_row, agreement) VALUES (1, ?1)", [agreement])?;
            transaction.commit()?;
        }
        // A file that has never held a copy belongs to no agreement yet.
        database.connection.execute("UPDATE status SET agreement = ?1 WHERE cluster = ''", [agreement])?;
        let held: String = database.connection.query_row("SELECT agreement FROM status", [], |row| row.get(0))?;
        if held != agreement {
            return Err(unusable(
                path,
                format!("is the copy for agreement '{held}', not '{agreement}'; give another file"),
            ));
        }
        Ok(database)
    }

    pub fn status(&self) -> Result<Status, Failure> {
        let select = "SELECT state, cursor, purged_alerts, purged_hash FROM status";
        let (name, cursor, purged_alerts, purged_hash): (String, _, _, _) =
            self.connection.query_row(select, [], |row| row.try_into())?;
        let state = State::ALL.into_iter().find(|state| state.name() == name);
        let state = state.ok_or_else(|| unusable(&self.path, format!("has the unknown state '{name}'")))?;
        Ok(Status { state, cursor, purged_alerts, purged_hash })
    }

    /// Begins a transaction. Dropping it changes nothing.
    pub fn change(&mut self) -> Result<Change<'_>, Failure> {
        Ok(Change(self.connection.transaction_with_behavior(TransactionBehavior::Immediate)?))
    }

    /// Makes the next step an export. A suspended copy stays locked until that export is complete.
    pub fn forget_cursor(&self) -> Result<(), Failure> {
        let update = "UPDATE status SET cursor = x'', state = iif(state = ?1, ?2, state)";
        self.connection.execute(update, [State::Current.name(), State::Resyncing.name()])?;
        Ok(())
    }

    /// Hides the alerts from readers, and keeps them.
    pub fn suspend(&self) -> Result<(), Failure> {
        set_state(&self.connection, State::Suspended)
    }

    /// Moves the journal into the database file and truncates it. Returns false if a reader prevents that.
    pub fn shrink_journal(&self) -> Result<bool, Failure> {
        let is_busy: bool = self.connection.query_row("PRAGMA wal_checkpoint(TRUNCATE)", [], |row| row.get(0))?;
        Ok(!is_busy)
    }

    /// Rewrites the file without deleted rows, and empties the journal. Returns false if a reader prevents that.
    pub fn scrub(&self) -> Result<bool, Failure> {
        self.connection.execute_batch("VACUUM")?;
        self.shrink_journal()
    }

    /// Notes that the store has the proof of purge.
    pub fn end_purge(&self) -> Result<(), Failure> {
        set_state(&self.connection, State::Purged)
    }
}

fn set_state(connection: &Connection, state: State) -> Result<(), Failure> {
    connection.execute("UPDATE status SET state = ?1", [state.name()])?;
    Ok(())
}

/// One transaction.
pub struct Change<'a>(Transaction<'a>);

impl Change<'_> {
    /// Binds the copy to the cluster of its first response, so that no other cluster can replace or purge it.
    pub fn check_cluster(&self, answer: &Option<pb::AnswerContext>) -> Result<(), Failure> {
        let cluster = answer.as_ref().map_or("", |answer| &answer.cluster);
        self.0.execute("UPDATE status SET cluster = ?1 WHERE cluster = ''", [cluster])?;
        let held: String = self.0.query_row("SELECT cluster FROM status", [], |row| row.get(0))?;
        if held != cluster {
            return Err(Failure::usage(format!(
                "this is a copy of cluster '{held}', not '{cluster}'; give another file"
            )));
        }
        Ok(())
    }

    pub fn clear(&self) -> Result<(), Failure> {
        Ok(self.0.execute_batch("DELETE FROM stored_alerts")?)
    }

    pub fn put(&self, record: &pb::AlertRecord) -> Result<(), Failure> {
        let (Some(info), Some(alert)) = (&record.info, &record.alert) else {
            return Err(Failure::failed("the store sent an incomplete record; the copy is unchanged"));
        };
        let category = alert.core.as_ref().and_then(|core| core.category.as_ref()).map_or("", |code| &code.value);
        self.0.execute(
            "INSERT OR REPLACE INTO stored_alerts VALUES (?1, ?2, ?3, ?4, ?5, ?6)",
            params![
                info.id,
                i64::try_from(info.version).unwrap_or(i64::MAX),
                state_name(info.state()),
                category,
                present::subject(alert),
                json::to_string(record),
            ],
        )?;
        Ok(())
    }

    pub fn apply(&self, event: &pb::FeedEvent) -> Result<(), Failure> {
        match &event.change {
            Some(Event::Upsert(record)) => self.put(record),
            Some(Event::Removal(_)) => {
                self.0.execute("DELETE FROM stored_alerts WHERE id = ?1", [&event.alert_id])?;
                Ok(())
            }
            // Skipping it would make the copy wrong without a sign.
            None => Err(Failure::failed("the feed has a kind of change that this alertctl does not know; upgrade it")),
        }
    }

    /// Makes the changes durable together with their cursor. `as_of` is the time of a progress mark.
    pub fn commit(self, cursor: &[u8], as_of: Option<&Timestamp>) -> Result<(), Failure> {
        let update = "UPDATE status SET state = ?1, cursor = ?2, as_of = coalesce(?3, as_of)";
        self.0.execute(update, params![State::Current.name(), cursor, as_of.and_then(to_ms).map(iso_text)])?;
        Ok(self.0.commit()?)
    }

    /// Deletes every alert, and keeps their count and hash for the proof: BLAKE3 of the column `record`, ordered by
    /// id, with a line feed after each.
    pub fn begin_purge(self) -> Result<(), Failure> {
        let (mut hasher, mut count) = (blake3::Hasher::new(), 0_i64);
        for record in self.0.prepare("SELECT record FROM stored_alerts ORDER BY id")?.query_map([], |row| row.get(0))? {
            let record: String = record?;
            hasher.update(record.as_bytes()).update(b"\n");
            count += 1;
        }
        self.clear()?;
        let update = "UPDATE status SET state = ?1, cursor = x'', as_of = NULL, purged_alerts = ?2, purged_hash = ?3";
        self.0.execute(update, params![State::Purging.name(), count, hasher.finalize().to_hex().as_str()])?;
        Ok(self.0.commit()?)
    }
}

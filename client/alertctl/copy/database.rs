//! The SQLite database of a national copy. Alerts and cursor change in the same transaction.

use std::{
    fmt::Display,
    fs::{File, TryLockError},
    path::{Path, PathBuf},
    time::Duration,
};

use alert_base::time::{iso_text, to_ms};
use alert_client::{
    copy::{State, Status, Storage},
    json, pb, present,
};
use rusqlite::{Connection, OpenFlags, params};

use crate::{command::alert::state_name, exit::Failure, files::private};

/// Marks the file as a copy with the schema in `schema.sql` ("ALC1").
const APPLICATION_ID: i32 = 0x414c_4331;
/// How long to wait for another program's lock.
const BUSY_TIMEOUT: Duration = Duration::from_secs(5);

pub struct Database {
    connection: Connection,
    path: PathBuf,
    /// The open transaction replaces every alert, so its journal is as large as the copy.
    is_cleared: bool,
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
    /// Opens a copy, or creates one for `agreement`. Any other file is refused and left unchanged.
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
        let mut database = Self { connection, path: path.to_owned(), is_cleared: false, _lock: lock };
        if is_new {
            let transaction = database.connection.transaction()?;
            transaction.execute_batch(include_str!("schema.sql"))?;
            transaction.pragma_update(None, "application_id", APPLICATION_ID)?;
            transaction.execute("INSERT INTO status (only_row, agreement) VALUES (1, ?1)", [agreement])?;
            transaction.commit()?;
        }
        Ok(database)
    }

    /// Moves the journal into the database file and truncates it. Returns false if a reader prevents that.
    fn shrink_journal(&self) -> Result<bool, Failure> {
        let is_busy: bool = self.connection.query_row("PRAGMA wal_checkpoint(TRUNCATE)", [], |row| row.get(0))?;
        Ok(!is_busy)
    }
}

impl Storage for Database {
    type Error = Failure;

    async fn status(&mut self) -> Result<Status, Failure> {
        let select = "SELECT state, as_of, purged_alerts, purged_hash, agreement, cluster, cursor FROM status";
        let mut status = Status::default();
        let (name, as_of, purged): (String, Option<String>, i64);
        (name, as_of, purged, status.purged_hash, status.agreement, status.cluster, status.cursor) =
            self.connection.query_row(select, [], |row| row.try_into())?;
        status.state =
            State::from_name(&name).ok_or_else(|| unusable(&self.path, format!("has the unknown state '{name}'")))?;
        status.as_of = as_of.and_then(|text| text.parse().ok());
        status.purged_alerts = purged.cast_unsigned();
        Ok(status)
    }

    async fn begin(&mut self) -> Result<(), Failure> {
        self.is_cleared = false;
        Ok(self.connection.execute_batch("BEGIN IMMEDIATE")?)
    }

    async fn put(&mut self, id: &str, record: &pb::AlertRecord) -> Result<(), Failure> {
        let (info, alert) = record.info.as_ref().zip(record.alert.as_ref()).expect("the loop checks each record");
        let category = alert.core.as_ref().and_then(|core| core.category.as_ref()).map_or("", |code| &code.value);
        self.connection.execute(
            "INSERT OR REPLACE INTO stored_alerts VALUES (?1, ?2, ?3, ?4, ?5, ?6)",
            params![
                id,
                i64::try_from(info.version).unwrap_or(i64::MAX),
                state_name(info.state()),
                category,
                present::subject(alert),
                json::to_string(record),
            ],
        )?;
        Ok(())
    }

    async fn remove(&mut self, id: &str) -> Result<(), Failure> {
        self.connection.execute("DELETE FROM stored_alerts WHERE id = ?1", [id])?;
        Ok(())
    }

    async fn clear(&mut self) -> Result<(), Failure> {
        self.is_cleared = true;
        Ok(self.connection.execute_batch("DELETE FROM stored_alerts")?)
    }

    async fn commit(&mut self, status: &Status) -> Result<(), Failure> {
        self.connection.execute(
            "UPDATE status SET state = ?1, as_of = ?2, purged_alerts = ?3, purged_hash = ?4, agreement = ?5,
                 cluster = ?6, cursor = ?7",
            params![
                status.state.name(),
                status.as_of.as_ref().and_then(to_ms).map(iso_text),
                status.purged_alerts.cast_signed(),
                status.purged_hash,
                status.agreement,
                status.cluster,
                status.cursor
            ],
        )?;
        self.connection.execute_batch("COMMIT")?;
        if self.is_cleared && status.state == State::Current {
            self.shrink_journal()?;
        }
        Ok(())
    }

    async fn rollback(&mut self) -> Result<(), Failure> {
        if !self.connection.is_autocommit() {
            self.connection.execute_batch("ROLLBACK")?;
        }
        Ok(())
    }

    /// BLAKE3 of the column `record`, ordered by id, with a line feed after each.
    async fn digest(&mut self) -> Result<(u64, String), Failure> {
        let (mut hasher, mut count) = (blake3::Hasher::new(), 0);
        let mut select = self.connection.prepare("SELECT record FROM stored_alerts ORDER BY id")?;
        for record in select.query_map([], |row| row.get::<_, String>(0))? {
            hasher.update(record?.as_bytes()).update(b"\n");
            count += 1;
        }
        Ok((count, hasher.finalize().to_string()))
    }

    /// Rewrites the file without deleted rows, and empties the journal.
    async fn scrub(&mut self) -> Result<Option<String>, Failure> {
        let count = self.status().await?.purged_alerts;
        self.connection.execute_batch("VACUUM")?;
        let statement =
            format!("alertctl copy deleted {count} alerts, rewrote the database file and truncated its journal.");
        Ok(self.shrink_journal()?.then_some(statement))
    }
}

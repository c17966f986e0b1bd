//! The SQLite database of a national copy. Alerts and cursor change in the same transaction.

use std::{
    fmt::Display,
    fs::{File, TryLockError},
    path::{Path, PathBuf},
    time::Duration,
};

use alert_base::time::{iso_text, to_ms};
use alert_client::{
    copy::{State, Status},
    json, pb, present,
};
use rusqlite::{Connection, OpenFlags, params};

use crate::{command::alert::state_name, exit::Failure, files::private, output::say};

/// Marks the file as a copy with the schema in `schema.sql` ("ALC1").
const APPLICATION_ID: i32 = 0x414c_4331;
/// How long to wait for another program's lock.
const BUSY_TIMEOUT: Duration = Duration::from_secs(5);
/// The same for a reader that has outlasted [`BUSY_TIMEOUT`].
const RETRY_TIMEOUT: Duration = Duration::from_millis(100);

/// The journal is moved into the file once it has this many rows and commits, which is about a thousand pages.
const CHECKPOINT_WRITES: usize = 256;

const DELETE: &str = "DELETE FROM stored_alerts WHERE id = ?1";

/// A row of `stored_alerts`.
pub struct Row {
    pub id: String,
    version: i64,
    state: String,
    category: String,
    subject: String,
    record: String,
}

impl Row {
    pub fn new(id: &str, record: &pb::AlertRecord) -> Self {
        let (info, alert) = record.info.as_ref().zip(record.alert.as_ref()).expect("the loop checks each record");
        let category = alert.core.as_ref().and_then(|core| core.category.as_ref()).map_or("", |code| &code.value);
        Self {
            id: id.into(),
            version: i64::try_from(info.version).unwrap_or(i64::MAX),
            state: state_name(info.state()),
            category: category.into(),
            subject: present::subject(alert),
            record: json::to_string(record),
        }
    }
}

/// The methods that [`super::writer::Writer`] calls follow [`alert_client::copy::Storage`].
pub struct Database {
    connection: Connection,
    /// Rows and commits since the last checkpoint.
    journal_writes: usize,
    path: PathBuf,
    page_bytes: i64,
    /// The file or its journal may still hold alerts that were deleted or replaced.
    has_traces: bool,
    is_blocked: bool,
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
        // Deleted alerts are overwritten, and no temporary file holds any. Each row is padded with one page, so larger
        // pages would take more disk, and smaller ones more system calls. The cache holds a first copy's transaction,
        // because SQLite reads and writes its journal again if pages spill.
        connection.execute_batch(
            "PRAGMA page_size = 1024; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA secure_delete = ON;
             PRAGMA temp_store = MEMORY; PRAGMA wal_autocheckpoint = 0; PRAGMA cache_size = -16384",
        )?;
        let page_bytes = connection.query_row("PRAGMA page_size", [], |row| row.get(0))?;
        let mut database = Self {
            connection,
            journal_writes: 0,
            path: path.to_owned(),
            page_bytes,
            has_traces: true,
            is_blocked: false,
            _lock: lock,
        };
        if is_new {
            let transaction = database.connection.transaction()?;
            transaction.execute_batch(include_str!("schema.sql"))?;
            transaction.pragma_update(None, "application_id", APPLICATION_ID)?;
            transaction.execute("INSERT INTO status (only_row, agreement) VALUES (1, ?1)", [agreement])?;
            transaction.commit()?;
        }
        let transaction = database.connection.transaction()?;
        match transaction.query_row("PRAGMA user_version", [], |row| row.get(0))? {
            0 => transaction.execute_batch(include_str!("version-1.sql"))?,
            1 => {}
            _ => return Err(unusable(path, "was written by a later release of alertctl")),
        }
        transaction.commit()?;
        Ok(database)
    }

    /// Sets the age at which the view `status` says "stale".
    pub fn set_max_age(&self, seconds: i64) -> Result<(), Failure> {
        Ok(self.connection.execute("UPDATE stored_status SET max_age_seconds = ?1", [seconds]).map(drop)?)
    }

    pub fn put(&mut self, rows: Vec<Row>) -> Result<(), Failure> {
        // Each row would be committed on its own if `begin` has failed, or if SQLite has rolled back after an error.
        if self.connection.is_autocommit() {
            return Err(Failure::failed("failed to update the copy's database: its transaction has ended"));
        }
        self.journal_writes += rows.len();
        let mut delete = self.connection.prepare(DELETE)?;
        let mut insert =
            self.connection.prepare("INSERT INTO stored_alerts VALUES (?1, ?2, ?3, ?4, zeroblob(?5), ?6, ?7)")?;
        for Row { id, version, state, category, subject, record } in rows {
            self.has_traces |= delete.execute([&id])? > 0;
            insert.execute(params![id, version, state, category, self.page_bytes, subject, record])?;
        }
        Ok(())
    }

    /// Does the work of SQLite's automatic checkpoint, which would delay the commit's return.
    pub fn checkpoint(&mut self) {
        if self.journal_writes >= CHECKPOINT_WRITES {
            self.journal_writes = 0;
            // As in SQLite, a failure is ignored: the journal is durable, and the next checkpoint tries again.
            let _ = self.connection.query_row("PRAGMA wal_checkpoint(PASSIVE)", [], |_| Ok(()));
        }
    }

    /// If a reader prevents it, the next commit or rollback tries again.
    fn remove_traces(&mut self) -> Result<(), Failure> {
        if self.has_traces {
            self.connection.busy_timeout(if self.is_blocked { RETRY_TIMEOUT } else { BUSY_TIMEOUT })?;
            self.has_traces = !self.shrink_journal()?;
            self.connection.busy_timeout(BUSY_TIMEOUT)?;
            if self.has_traces && !self.is_blocked {
                say("warning: removed alerts stay in the files until another program ends its read transaction");
            }
            self.is_blocked = self.has_traces;
        }
        Ok(())
    }

    /// Moves the journal into the database file and truncates it. Returns false if a reader prevents that.
    fn shrink_journal(&self) -> Result<bool, Failure> {
        let is_busy: bool = self.connection.query_row("PRAGMA wal_checkpoint(TRUNCATE)", [], |row| row.get(0))?;
        Ok(!is_busy)
    }

    pub fn status(&mut self) -> Result<Status, Failure> {
        let select =
            "SELECT state, as_of, purged_alerts, purged_hash, agreement, cluster, cursor, copy_id FROM stored_status";
        let mut status = Status::default();
        let (name, as_of, purged): (String, Option<String>, i64);
        (name, as_of, purged, status.purged_hash, status.agreement, status.cluster, status.cursor, status.copy_id) =
            self.connection.query_row(select, [], |row| row.try_into())?;
        status.state =
            State::from_name(&name).ok_or_else(|| unusable(&self.path, format!("has the unknown state '{name}'")))?;
        status.as_of = as_of.and_then(|text| text.parse().ok());
        status.purged_alerts = purged.cast_unsigned();
        Ok(status)
    }

    pub fn begin(&mut self) -> Result<(), Failure> {
        Ok(self.connection.execute_batch("BEGIN IMMEDIATE")?)
    }

    pub fn remove(&mut self, id: &str) -> Result<(), Failure> {
        self.has_traces |= self.connection.execute(DELETE, [id])? > 0;
        Ok(())
    }

    pub fn clear(&mut self) -> Result<(), Failure> {
        self.has_traces = true;
        Ok(self.connection.execute_batch("DELETE FROM stored_alerts")?)
    }

    pub fn commit(&mut self, status: &Status) -> Result<(), Failure> {
        self.journal_writes += 1;
        self.connection.execute(
            "UPDATE stored_status SET state = ?1, as_of = ?2, purged_alerts = ?3, purged_hash = ?4, agreement = ?5,
                 cluster = ?6, cursor = ?7, copy_id = ?8",
            params![
                status.state.name(),
                status.as_of.as_ref().and_then(to_ms).map(iso_text),
                status.purged_alerts.cast_signed(),
                status.purged_hash,
                status.agreement,
                status.cluster,
                status.cursor,
                status.copy_id
            ],
        )?;
        self.connection.execute_batch("COMMIT")?;
        self.remove_traces()
    }

    pub fn rollback(&mut self) -> Result<(), Failure> {
        if !self.connection.is_autocommit() {
            self.connection.execute_batch("ROLLBACK")?;
        }
        self.remove_traces()
    }

    /// BLAKE3 of the column `record`, ordered by id, with a line feed after each.
    pub fn digest(&mut self) -> Result<(u64, String), Failure> {
        let (mut hasher, mut count) = (blake3::Hasher::new(), 0);
        let mut select = self.connection.prepare("SELECT record FROM stored_alerts ORDER BY id")?;
        for record in select.query_map([], |row| row.get::<_, String>(0))? {
            hasher.update(record?.as_bytes()).update(b"\n");
            count += 1;
        }
        Ok((count, hasher.finalize().to_string()))
    }

    /// Rewrites the file without deleted rows, and empties the journal.
    pub fn scrub(&mut self) -> Result<Option<String>, Failure> {
        let count = self.status()?.purged_alerts;
        self.connection.execute_batch("VACUUM")?;
        let statement =
            format!("alertctl copy deleted {count} alerts, rewrote the database file and truncated its journal.");
        Ok(self.shrink_journal()?.then_some(statement))
    }
}

#[cfg(test)]
mod tests {
    use alert_client::copy::Storage;

    use super::{super::writer::Writer, *};

    fn names_in_files(path: &Path) -> std::collections::BTreeSet<usize> {
        let bytes = ["db", "db-wal"].map(|suffix| std::fs::read(path.with_extension(suffix)).unwrap()).concat();
        String::from_utf8_lossy(&bytes).split("<N").filter_map(|rest| rest.split_once("N>")?.0.parse().ok()).collect()
    }

    #[tokio::test]
    async fn no_part_of_a_removed_alert_stays_in_the_files() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("copy.db");
        let database = Database::open(&path, "a").unwrap();
        assert_eq!(database.page_bytes, 1024);
        let (mut database, mut held) = (Writer::start(database).unwrap(), Vec::new());
        database.begin().await.unwrap();
        for number in 0..6000_usize {
            let alert =
                Some(pb::Alert { id: format!("<N{number}N>").repeat(4 + number * 31 % 97), ..Default::default() });
            let record = pb::AlertRecord { info: Some(Default::default()), alert, ..Default::default() };
            database.put(&number.to_string(), &record).await.unwrap();
            held.push(number);
            if number > 2000 {
                database.remove(&held.swap_remove(number * 7919 % held.len()).to_string()).await.unwrap();
            }
        }
        database.commit(&Status::default()).await.unwrap();
        assert_eq!(names_in_files(&path), std::collections::BTreeSet::from_iter(held));
    }

    #[tokio::test]
    async fn a_file_of_release_0_2_keeps_its_alerts_and_goes_stale_without_a_writer() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("copy.db");
        let reader = Connection::open(&path).unwrap();
        reader.execute_batch(include_str!("schema.sql")).unwrap();
        reader.pragma_update(None, "application_id", APPLICATION_ID).unwrap();
        let fill = "INSERT INTO status VALUES (1, 'a', 'dev', 'current', x'07', '2020-01-01T00:00:00Z', 0, '');
                    INSERT INTO stored_alerts VALUES ('id', 2, 'active', 'arrest', 'Name', '{}')";
        reader.execute_batch(fill).unwrap();
        let mut database = Writer::start(Database::open(&path, "a").unwrap()).unwrap();
        let query = "SELECT status.state || ' ' || subject || record FROM status, alerts";
        let shown = || reader.query_row(query, [], |row| row.get::<_, String>(0)).unwrap();
        let (mut status, max_age) = (database.status().await.unwrap(), Duration::from_secs(900));
        assert_eq!((&*shown(), &status.cursor[..], status.is_current(max_age)), ("stale Name{}", &[7][..], false));
        status.as_of = Some(std::time::SystemTime::now().into());
        database.begin().await.unwrap();
        database.commit(&status).await.unwrap();
        assert_eq!((&*shown(), status.is_current(max_age)), ("current Name{}", true));
    }
}

//! `backup fetch-audit`: decrypts archived logs into directories. A repeated run adds what is new.

use std::{
    collections::BTreeMap,
    fs::{self, DirBuilder},
    os::unix::fs::DirBuilderExt,
    path::{Path, PathBuf},
};

use alert_audit::{Directory, Disk, LogFile, RealDisk};
use alert_backup::S3Options;
use alert_base::{
    audit::{LOG_ID_FILE, read_frame},
    time::field_ms,
};
use serde_json::json;

use crate::{
    arguments::time,
    command::audit::copy::{FETCHED, IDENTITY, LogCopy, Source, failure, name_of},
    exit::{Exit, Failure},
    output::{Output, say, table},
};

#[derive(clap::Args)]
pub struct Fetch {
    /// A directory, s3://BUCKET/PREFIX or azure://ACCOUNT/CONTAINER/PREFIX?OPTIONS.
    store: String,
    /// A file with an age secret key. May be repeated.
    #[arg(long, value_name = "FILE", required = true)]
    identity: Vec<PathBuf>,
    /// A new or empty directory, or that of an earlier run. It gets one subdirectory per log.
    #[arg(long, value_name = "DIRECTORY")]
    to: PathBuf,
    /// Only the logs of this node; default: all.
    #[arg(long)]
    node_id: Option<u64>,
    /// Leave out the sealed files that end before this time.
    #[arg(long, value_parser = time)]
    from: Option<prost_types::Timestamp>,
    /// Leave out the sealed files that begin after this time.
    #[arg(long, value_parser = time)]
    until: Option<prost_types::Timestamp>,
}

impl Fetch {
    pub async fn run(&self, output: Output, s3: &S3Options) -> Result<Exit, Failure> {
        if self.to.read_dir().into_iter().flatten().flatten().any(|it| !it.path().join(FETCHED).exists()) {
            return Err(Failure::usage(format!("{} is not empty: choose a new directory", self.to.display())));
        }
        let mut logs = Vec::new();
        let copies = LogCopy::in_store(&self.store, s3, &self.identity, self.node_id).await?;
        for copy in &copies {
            let directory = self.to.join(&copy.name);
            let (bytes, problems) = self.fetch(copy, &directory)?;
            // Alone, the directory of a later archive must not pass as the whole log.
            let abandoned =
                copies.iter().filter(|it| it.is_abandoned && !copy.is_abandoned && it.log_id == copy.log_id);
            if let Some(until_ms) = abandoned.map(|it| it.abandoned_ms).max_by_key(|it| it.unwrap_or(u64::MAX)) {
                let mark = until_ms.map(|it| it.to_string()).unwrap_or_default();
                RealDisk
                    .replace(&directory.join(alert_audit::ROLLED_BACK), mark.as_bytes())
                    .map_err(|error| Failure::failed(format!("{}: {error}", directory.display())))?;
            }
            logs.push((directory.display().to_string(), bytes, problems));
        }
        let values = logs.iter().map(
            |(directory, bytes, problems)| json!({ "directory": directory, "bytes": bytes, "problems": problems }),
        );
        output.value(&json!({ "logs": Vec::from_iter(values) }), || {
            table(["DIRECTORY", "BYTES"], logs.iter().map(|log| [log.0.clone(), log.1.to_string()]))
        })?;
        logs.iter().flat_map(|log| &log.2).for_each(say);
        Ok(if logs.iter().all(|log| log.2.is_empty()) { Exit::Ok } else { Exit::Partial })
    }

    /// Returns the bytes added, and what is missing or corrupt.
    fn fetch(&self, copy: &LogCopy, directory: &Path) -> Result<(u64, Vec<String>), Failure> {
        let made = DirBuilder::new()
            .recursive(true)
            .mode(0o700)
            .create(directory)
            .and_then(|()| RealDisk.replace(&directory.join(FETCHED), b""));
        let held = made
            .and_then(|()| Directory::new(directory).list(&RealDisk))
            .map_err(|error| Failure::failed(format!("{}: {error}", directory.display())))?;
        let held = BTreeMap::from_iter(held.iter().map(|it| (it.first_sequence(), it.size_bytes)));
        let (from_ms, until_ms) = (field_ms(&self.from).unwrap_or(0), field_ms(&self.until).unwrap_or(u64::MAX));
        // One unbroken run of files, so that it can be verified.
        let first = copy.files.iter().position(|it| copy.span(it).is_none_or(|it| it.max_ms >= from_ms)).unwrap_or(0);
        let mut files = copy.files[first..].to_vec();
        let last = files.iter().rposition(|it| copy.span(it).is_some_and(|it| it.min_ms < until_ms)).unwrap_or(0);
        let end = (last..files.len()).find(|at| copy.span(&files[*at]).is_some_and(|it| it.min_ms >= until_ms));
        files.truncate(end.unwrap_or(usize::MAX));

        let mut problems = Vec::from_iter(files.windows(2).filter_map(|pair| {
            let (last, next) = (copy.span(&pair[0])?.last_sequence, pair[1].first_sequence()?);
            (last + 1 < next).then(|| format!("{}: records {} to {} are missing", copy.name, last + 1, next - 1))
        }));
        files.retain(|file| held.get(&file.first_sequence()) < Some(&file.size_bytes));
        files.extend([IDENTITY, LOG_ID_FILE].map(|name| LogFile {
            path: name.into(),
            size_bytes: 0,
            is_indexed: false,
        }));
        let (directory, mut bytes) = (directory.to_owned(), 0);
        for fetched in copy.read_ahead(files, move |source| fetch_file(source, &directory)) {
            let (added, found) = fetched?;
            bytes += added;
            problems.extend(found);
        }
        Ok((bytes, problems))
    }
}

fn fetch_file(source: Source, directory: &Path) -> Result<(u64, Vec<String>), Failure> {
    let path = directory.join(name_of(&source.file.path));
    let held = fs::read(&path).unwrap_or_default();
    let (content, problems) = match source.reader.as_ref().filter(|_| !source.file.is_indexed) {
        Some(reader) => reader.read_plain(name_of(&path), unbroken(&held, &source.file).into())?,
        None => match source.read() {
            Err(corrupt) if corrupt.exit == Exit::Failed => (Vec::new(), vec![corrupt.message]),
            content => (content?, Vec::new()),
        },
    };
    // The store may have lost what an earlier run fetched.
    if content.len() > held.len() {
        RealDisk.replace(&path, &content).map_err(failure)?;
    }
    Ok((content.len().saturating_sub(held.len()) as u64, problems))
}

/// The records of `bytes` before the first hole.
fn unbroken<'a>(bytes: &'a [u8], file: &LogFile) -> &'a [u8] {
    let (mut end, mut next) = (0, file.first_sequence());
    while let Ok(frame) = read_frame(&bytes[end..])
        && Some(frame.first().sequence) == next
    {
        (end, next) = (end + frame.length, frame.last_sequence().checked_add(1));
    }
    &bytes[..end]
}

//! Lists, verifies and decrypts backups.

use std::{
    fs::{DirBuilder, File},
    io::{self, Write},
    os::unix::fs::{DirBuilderExt, OpenOptionsExt},
    path::Path,
};

use futures::{StreamExt, stream};

use crate::{
    Error, Identities, Index, IndexFile, Store, limits,
    store::{BACKUPS, Pieces, index_name},
};

/// The backups in a store.
#[derive(Debug, Default)]
pub struct Catalogue {
    /// Oldest state first.
    pub backups: Vec<Index>,
    /// One message for each index that cannot be read or parsed.
    pub unreadable: Vec<String>,
    /// The backups whose index is in cold storage, and that were taken before a readable one.
    pub cold: Vec<ColdBackup>,
}

/// All that is known of a backup without its index.
#[derive(Debug)]
pub struct ColdBackup {
    pub id: String,
    pub taken_ms: u64,
    pub problem: String,
}

impl ColdBackup {
    /// A node starts each id with the time.
    fn new(name: &str, problem: String) -> Self {
        let id = name.rsplit('/').next().unwrap_or(name).trim_end_matches(".json");
        let time = id.split('-').next().and_then(|it| it.parse::<jiff::Timestamp>().ok());
        Self { id: id.into(), taken_ms: time.map_or(u64::MAX, |it| it.as_millisecond() as u64), problem }
    }
}

impl Catalogue {
    /// Returns the backup `id`, or the one with the newest state.
    pub fn select(&self, id: Option<&str>) -> Result<&Index, Error> {
        let found = match (id, self.unreadable.first()) {
            (Some(id), _) => self.backups.iter().find(|index| index.id == id),
            (None, Some(reason)) => {
                return Err(Error::Corrupt(format!("the newest backup is unknown, so name one: {reason}")));
            }
            (None, None) => self.backups.last(),
        };
        found.ok_or_else(|| {
            Error::NotFound(match id {
                Some(id) => format!("the store has no readable backup '{id}'; see 'alertctl backup list'"),
                None => "the store has no complete backup".into(),
            })
        })
    }
}

impl Store {
    /// Reads the indexes of all complete backups.
    pub async fn catalogue(&self) -> Result<Catalogue, Error> {
        self.indexes(BACKUPS).await
    }

    pub(crate) async fn indexes(&self, folder: &str) -> Result<Catalogue, Error> {
        let mut catalogue = Catalogue::default();
        for name in self.list(folder).await? {
            if !name.ends_with(".json") {
                continue;
            }
            // Another writer may have deleted it since the listing.
            let bytes = match self.get(&name).await {
                Ok(Some(bytes)) => bytes,
                Ok(None) => continue,
                Err(Error::Cold(reason)) => {
                    catalogue.cold.push(ColdBackup::new(&name, reason));
                    continue;
                }
                Err(error) => return Err(error),
            };
            match Index::decode(&name, &bytes) {
                Ok(index) if index_name(folder, &index.id) == name => catalogue.backups.push(index),
                Ok(index) => catalogue.unreadable.push(format!("{name} holds the index of backup '{}'", index.id)),
                Err(error) => catalogue.unreadable.push(error.to_string()),
            }
        }
        catalogue.backups.sort_by_key(Index::position);
        let newest_ms = catalogue.backups.iter().map(|it| it.taken_ms / 1000 * 1000).max().unwrap_or(0);
        let may_be_newest = catalogue.cold.extract_if(.., |it| folder == BACKUPS && it.taken_ms >= newest_ms);
        catalogue.unreadable.extend(may_be_newest.map(|it| it.problem));
        Ok(catalogue)
    }

    /// Reads every piece of a backup and checks its checksum. With `identities`, it also decrypts each file and checks
    /// it against the checksum that the node computed. Returns one message for each corrupt file.
    pub async fn verify(&self, index: &Index, identities: Option<&Identities>) -> Result<Vec<String>, Error> {
        let (pieces, mut problems) = (self.pieces().await?, Vec::new());
        for file in &index.files {
            match self.read_file(index, file, &pieces, identities, &mut io::sink()).await {
                Err(Error::Corrupt(problem) | Error::Cold(problem)) => problems.push(problem),
                other => other?,
            }
        }
        Ok(problems)
    }

    /// Decrypts the files that `is_wanted` selects into the directory `to`, readable only by the owner.
    pub async fn extract(
        &self,
        index: &Index,
        identities: &Identities,
        to: &Path,
        is_wanted: impl Fn(&str) -> bool,
    ) -> Result<(), Error> {
        let pieces = self.pieces().await?;
        for file in index.files.iter().filter(|file| is_wanted(&file.name)) {
            let mut output = Synced(create_private(&to.join(&file.name))?);
            self.read_file(index, file, &pieces, Some(identities), &mut output).await?;
        }
        Ok(())
    }

    /// Decrypts one small file of a backup into memory.
    pub async fn read_small(&self, index: &Index, identities: &Identities, name: &str) -> Result<Vec<u8>, Error> {
        let file = index.files.iter().find(|file| file.name == name && file.size_bytes <= limits::OBJECT_BYTES_MAX);
        let file = file.ok_or_else(|| Error::Corrupt(format!("backup {} has no {name}", index.id)))?;
        let mut content = Vec::new();
        self.read_file(index, file, &self.pieces().await?, Some(identities), &mut content).await?;
        Ok(content)
    }

    async fn read_file(
        &self,
        index: &Index,
        file: &IndexFile,
        pieces: &Pieces,
        identities: Option<&Identities>,
        output: &mut impl Write,
    ) -> Result<(), Error> {
        let reads = stream::iter(0..file.pieces()).map(|piece| self.read_piece(file, piece, pieces));
        let (mut reads, mut hasher) = (reads.buffered(limits::TRANSFERS_MAX), blake3::Hasher::new());
        while let Some(encrypted) = reads.next().await {
            let encrypted = encrypted?;
            if let Some(identities) = identities {
                let plaintext = identities.decrypt(&format!("{} of backup {}", file.name, index.id), &encrypted)?;
                hasher.update(&plaintext);
                output.write_all(&plaintext).map_err(Error::io(Path::new(&file.name)))?;
            }
        }
        if identities.is_some() && index.file_id(hasher.finalize().as_bytes()) != file.id {
            return Err(Error::Corrupt(format!("{}: the decrypted content differs from the node's file", file.name)));
        }
        Ok(())
    }

    /// Returns the first intact copy of a piece.
    async fn read_piece(&self, file: &IndexFile, piece: u32, pieces: &Pieces) -> Result<Vec<u8>, Error> {
        let (mut problem, mut cold) = (format!("piece {piece} is missing"), None);
        for name in pieces.get(&(file.id.clone(), piece)).into_iter().flatten() {
            match self.get_intact(name).await {
                Ok(Some(encrypted)) => return Ok(encrypted),
                Ok(None) => {}
                Err(Error::Corrupt(corrupt)) => problem = corrupt,
                Err(error @ Error::Cold(_)) => cold = Some(error),
                Err(error) => return Err(error),
            }
        }
        Err(cold.unwrap_or_else(|| Error::Corrupt(format!("{}: {problem}", file.name))))
    }
}

/// Syncs each write. Gigabytes of dirty pages would stall the fsyncs of a node on the same disk.
pub(crate) struct Synced(pub File);

impl Write for Synced {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let written = self.0.write(bytes)?;
        self.flush().map(|()| written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.0.sync_data()
    }
}

/// Creates a new file and its directories, accessible only to the owner.
pub(crate) fn create_private(path: &Path) -> Result<File, Error> {
    let parent = path.parent().unwrap_or(path);
    DirBuilder::new().recursive(true).mode(0o700).create(parent).map_err(Error::io(parent))?;
    File::options().write(true).create_new(true).mode(0o600).open(path).map_err(Error::io(path))
}

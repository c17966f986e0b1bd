//! Stores a backup.

use std::collections::BTreeSet;

use futures::{StreamExt, future::BoxFuture, stream::FuturesUnordered};

use crate::{
    Error, Index, Owner, Store, limits,
    store::{BACKUPS, PENDING, index_name, piece_name},
};

/// Supplies the encrypted pieces of a backup.
pub trait Source: Sync {
    /// Returns a piece of the file at position `file` in the index.
    fn piece(&self, file: u32, piece: u32) -> BoxFuture<'_, Result<Vec<u8>, Error>>;
}

/// What a backup added to the store.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Written {
    pub pieces: u64,
    pub bytes: u64,
}

impl Store {
    /// Copies the pieces that the store lacks, and then writes the index. After a failure, the next backup reuses the
    /// pieces that were copied.
    pub async fn write(&self, index: &Index, source: &dyn Source) -> Result<Written, Error> {
        self.claim(&Owner::of(index), (index.epoch, index.log_index)).await?;
        let pending = index_name(PENDING, &index.id);
        self.put(&pending, index.encode()).await?;
        let mut written = Written::default();
        // The second pass replaces pieces that another writer's retention deleted before it saw the pending index.
        for _ in 0..2 {
            self.copy_missing(index, source, &mut written).await?;
        }
        self.put(&index_name(BACKUPS, &index.id), index.encode()).await?;
        self.delete(vec![pending]).await?;
        Ok(written)
    }

    async fn copy_missing(&self, index: &Index, source: &dyn Source, written: &mut Written) -> Result<(), Error> {
        let mut stored: BTreeSet<(String, u32)> = self.pieces().await?.into_keys().collect();
        let mut missing = Vec::new();
        for (position, file) in (0..).zip(&index.files) {
            let pieces = (0..file.pieces()).filter(|piece| stored.insert((file.id.clone(), *piece)));
            missing.extend(pieces.map(|piece| (position, piece)));
        }
        let (mut missing, mut copies) = (missing.into_iter(), FuturesUnordered::new());
        loop {
            while copies.len() < limits::TRANSFERS_MAX
                && let Some((file, piece)) = missing.next()
            {
                copies.push(self.copy(index, source, file, piece));
            }
            let Some(bytes) = copies.next().await else { return Ok(()) };
            written.bytes += bytes?;
            written.pieces += 1;
        }
    }

    async fn copy(&self, index: &Index, source: &dyn Source, file: u32, piece: u32) -> Result<u64, Error> {
        let encrypted = source.piece(file, piece).await?;
        let bytes = encrypted.len() as u64;
        self.put(&piece_name(&index.files[file as usize].id, piece, &encrypted), encrypted).await?;
        Ok(bytes)
    }
}

//! Stores a backup.

use std::collections::BTreeSet;

use futures::{StreamExt, future::BoxFuture, stream::FuturesUnordered};

use crate::{
    Error, Index, Owner, Safety, Store, limits,
    safety::Proof,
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
    /// The pieces that it replaced because they were in cold storage.
    pub cold_pieces: u64,
}

impl Store {
    /// Copies the pieces that the store cannot return, and then writes the index. After a failure, the next backup
    /// reuses the pieces that were copied.
    pub async fn write(&self, index: &Index, source: &dyn Source) -> Result<Written, Error> {
        self.claim(&Owner::of(index), (index.epoch, index.log_index)).await?;
        let pending = index_name(PENDING, &index.id);
        self.put(&pending, index.encode()).await?;
        let copies = self.copies_of(index).await?.into_values().flatten().collect::<Vec<_>>();
        let found = self.safety_of_all(copies.clone(), Proof::Readable).await?;
        let unusable =
            BTreeSet::from_iter(copies.into_iter().zip(&found).filter(|it| *it.1 != Safety::Safe).map(|it| it.0));
        let cold_pieces = found.iter().filter(|it| **it == Safety::Cold).count() as u64;
        let mut written = Written { cold_pieces, ..Written::default() };
        // The second pass replaces pieces that another writer's retention deleted before it saw the pending index.
        for _ in 0..2 {
            self.copy_missing(index, source, &unusable, &mut written).await?;
        }
        self.put(&index_name(BACKUPS, &index.id), index.encode()).await?;
        // A store may refuse to delete young objects. Retention deletes them once no backup needs them.
        let _ = self.delete(unusable.into_iter().chain([pending]).collect()).await;
        Ok(written)
    }

    async fn copy_missing(
        &self,
        index: &Index,
        source: &dyn Source,
        unusable: &BTreeSet<String>,
        written: &mut Written,
    ) -> Result<(), Error> {
        let mut stored = self.pieces().await?;
        stored.retain(|_, names| names.iter().any(|name| !unusable.contains(name)));
        let mut stored = BTreeSet::from_iter(stored.into_keys());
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

//! Verification without a secret key, as a node runs it on a schedule.

use crate::{
    Error, Index, Segment, Store,
    limits::VERIFIED_PIECES_MAX,
    store::{BACKUPS, index_name},
};

impl Store {
    /// Checks a bounded number of a backup's pieces, in a circle that starts after `cursor`. Deletes the corrupt ones,
    /// so that [`Store::write`] uploads them again, and returns their names.
    pub async fn drop_corrupt_pieces(&self, index: &Index, cursor: &mut String) -> Result<Vec<String>, Error> {
        let mut pieces = self.pieces().await?;
        let keys = index.files.iter().flat_map(|file| (0..file.pieces()).map(|piece| (file.id.clone(), piece)));
        let mut names: Vec<_> = keys.filter_map(|key| pieces.remove(&key)).flatten().collect();
        names.sort();
        let start = names.partition_point(|name| name <= cursor);
        names.rotate_left(start);
        names.truncate(VERIFIED_PIECES_MAX);
        let mut corrupt = Vec::new();
        for name in names {
            if !self.is_intact(&name).await? {
                corrupt.push(name.clone());
            }
            *cursor = name;
        }
        self.delete(corrupt.clone()).await?;
        Ok(corrupt)
    }

    /// False if the store has lost the index of this backup or one of its pieces. It reads only names.
    pub async fn holds(&self, index: &Index) -> Result<bool, Error> {
        let pieces = self.pieces().await?;
        let is_whole = index
            .files
            .iter()
            .all(|file| (0..file.pieces()).all(|piece| pieces.contains_key(&(file.id.clone(), piece))));
        Ok(is_whole && self.list(BACKUPS).await?.contains(&index_name(BACKUPS, &index.id)))
    }

    /// Reads the log of `epoch` after `index`, and returns the index up to which it is intact.
    pub async fn verify_log(&self, epoch: u64, index: u64) -> Result<u64, Error> {
        let mut intact = Vec::new();
        for segment in self.segments(epoch, index).await? {
            if self.is_intact(&segment.name).await? {
                intact.push(segment);
            }
        }
        Ok(Segment::reach(&intact, index))
    }

    async fn is_intact(&self, name: &str) -> Result<bool, Error> {
        match self.get_intact(name).await {
            Err(Error::Corrupt(_)) => Ok(false),
            found => Ok(found?.is_some()),
        }
    }
}

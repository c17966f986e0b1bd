//! Verification without a secret key, as a node runs it on a schedule.

use crate::{
    Error, Index, Safety, Segment, Store,
    limits::VERIFIED_PIECES_MAX,
    safety::Proof,
    store::{BACKUPS, Pieces, index_name},
};

impl Store {
    /// The listed copies of each piece of a backup; none for a missing piece.
    pub(crate) async fn copies_of(&self, index: &Index) -> Result<Pieces, Error> {
        let listed = self.pieces().await?;
        let keys = index.files.iter().flat_map(|file| (0..file.pieces()).map(|piece| (file.id.clone(), piece)));
        Ok(keys.map(|key| (key.clone(), listed.get(&key).cloned().unwrap_or_default())).collect())
    }

    /// Checks a bounded number of a backup's pieces, in a circle that starts after `cursor`. Deletes the unusable ones,
    /// so that [`Store::write`] uploads them again, and returns their names.
    pub async fn drop_corrupt_pieces(&self, index: &Index, cursor: &mut String) -> Result<Vec<String>, Error> {
        let mut names: Vec<_> = self.copies_of(index).await?.into_values().flatten().collect();
        names.sort();
        let start = names.partition_point(|name| name <= cursor);
        names.rotate_left(start);
        names.truncate(VERIFIED_PIECES_MAX);
        let mut corrupt = Vec::new();
        for name in names {
            if self.safety(&name, Proof::NamedChecksum).await? != Safety::Safe {
                corrupt.push(name.clone());
            }
            *cursor = name;
        }
        self.delete(corrupt.clone()).await?;
        Ok(corrupt)
    }

    /// False if the store cannot return the index of this backup or one of its pieces. It reads one byte of each.
    pub async fn holds(&self, index: &Index) -> Result<bool, Error> {
        let pieces = self.copies_of(index).await?;
        let found = self.safety_of_all(pieces.values().flatten().cloned().collect(), Proof::Readable).await?;
        let mut found = found.into_iter();
        let has_copy =
            |names: &Vec<String>| found.by_ref().take(names.len()).filter(|it| *it == Safety::Safe).count() > 0;
        let is_whole = pieces.values().all(has_copy);
        Ok(is_whole && self.safety(&index_name(BACKUPS, &index.id), Proof::Readable).await? == Safety::Safe)
    }

    /// Reads the log of `epoch` after `index`, and returns the index up to which it is intact.
    pub async fn verify_log(&self, epoch: u64, index: u64) -> Result<u64, Error> {
        self.log_reach(epoch, index, Proof::NamedChecksum).await
    }

    /// As [`Self::verify_log`], but it reads only one byte of each segment.
    pub async fn readable_log(&self, epoch: u64, index: u64) -> Result<u64, Error> {
        self.log_reach(epoch, index, Proof::Readable).await
    }

    async fn log_reach(&self, epoch: u64, index: u64, proof: Proof<'_>) -> Result<u64, Error> {
        let segments = self.segments(epoch, index).await?;
        let found = self.safety_of_all(segments.iter().map(|it| it.name.clone()).collect(), proof).await?;
        let safe = segments.into_iter().zip(found).filter(|it| it.1 == Safety::Safe).map(|it| it.0);
        Ok(Segment::reach(&Vec::from_iter(safe), index))
    }
}

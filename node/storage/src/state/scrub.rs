//! Reads the whole state in small steps. The engine checks each block, and the state hash is computed again.

use alert_core::state::{
    ViewError, entry_hash,
    family::{Family, is_hashed},
    scan_from,
};

use super::StateView;

/// One pass over one snapshot of the state. Whatever it finds marks the state as corrupt.
pub struct Scrub {
    view: StateView,
    /// The families that are left; the first is being read.
    families: &'static [Family],
    next_key: Vec<u8>,
    hash: u128,
}

impl Scrub {
    pub fn new(view: StateView) -> Self {
        Self { view: view.for_long_scans(), families: Family::ALL, next_key: Vec::new(), hash: 0 }
    }

    /// Reads about `bytes_max` bytes. Returns true when the pass is complete and has found nothing wrong. Blocks.
    ///
    /// # Errors
    /// The state is corrupt, or a snapshot has replaced it.
    pub fn step(&mut self, bytes_max: usize) -> Result<bool, ViewError> {
        let mut bytes = 0;
        while let Some((&family, rest)) = self.families.split_first() {
            let mut stopped_at = None;
            scan_from(&self.view, family, &self.next_key, |key, value| {
                if bytes >= bytes_max {
                    stopped_at = Some(key.to_vec());
                    return Ok(false);
                }
                bytes += key.len() + value.len();
                if is_hashed(family, key) {
                    self.hash = self.hash.wrapping_add(entry_hash(family, key, value));
                }
                Ok(true)
            })?;
            if let Some(key) = stopped_at {
                self.next_key = key;
                return Ok(false);
            }
            (self.families, self.next_key) = (rest, Vec::new());
        }
        let (found, recorded) = (self.hash, self.view.meta().state_hash);
        if found != recorded {
            let reason = format!("its entries hash to {found:032x}, but its state hash is {recorded:032x}");
            self.view.damage().note_corruption(reason.clone());
            return Err(ViewError(reason));
        }
        Ok(true)
    }
}

//! Collects the gaps of responses that have no field for them.

use std::sync::Arc;

use alert_proto::Gap;
use parking_lot::Mutex;

/// The gaps of the reads that were made through one handle. See [`crate::AlertClient::with_gaps`].
#[derive(Debug, Clone, Default)]
pub struct Gaps(Arc<Mutex<Vec<Gap>>>);

impl Gaps {
    /// Returns the gaps of all responses and stream messages since the last call.
    pub fn take(&self) -> Vec<Gap> {
        std::mem::take(&mut self.0.lock())
    }

    pub(crate) fn note(&self, gaps: &[Gap]) {
        let mut known = self.0.lock();
        for gap in gaps {
            if !known.iter().any(|known| known.is_same(gap)) {
                known.push(gap.clone());
            }
        }
    }
}

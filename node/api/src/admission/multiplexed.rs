//! Allows one multiplexed stream per connection, so that the stream's limits are also limits of the connection.

use std::{collections::BTreeSet, sync::Arc};

use parking_lot::Mutex;

use crate::request::peer::Peer;

/// The connections that have a stream. Each connection allocates its own [`Peer`], whose address identifies it.
#[derive(Clone, Default)]
pub(super) struct StreamSlots(Arc<Mutex<BTreeSet<usize>>>);

/// Held while the stream is open.
pub struct StreamSlot {
    slots: StreamSlots,
    /// Keeps the address in use.
    connection: Peer,
}

impl StreamSlots {
    /// `None` if the connection already has a stream.
    pub fn take(&self, connection: &Peer) -> Option<StreamSlot> {
        let is_free = self.0.lock().insert(address(connection));
        is_free.then(|| StreamSlot { slots: self.clone(), connection: connection.clone() })
    }
}

impl Drop for StreamSlot {
    fn drop(&mut self) {
        self.slots.0.lock().remove(&address(&self.connection));
    }
}

fn address(connection: &Peer) -> usize {
    Arc::as_ptr(&connection.0).addr()
}

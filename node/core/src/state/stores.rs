//! The identities of the directory stores that the cluster writes backups and audit archives to.

use super::{
    View, ViewError,
    command::Outcome,
    context::Applied,
    family::{Family, STORE_ID},
    writer::Writer,
};
use crate::codec;

fn key(location: &str) -> Vec<u8> {
    [STORE_ID, location.trim_end_matches('/').as_bytes()].concat()
}

/// `None` until the cluster has used a store at `location`.
pub fn read_store_id(view: &dyn View, location: &str) -> Result<Option<String>, ViewError> {
    Ok(view.get(Family::Rules, &key(location))?.map(|bytes| codec::decode(&bytes)).transpose()?)
}

/// The first id stays, so a leader without its mount cannot replace the store.
pub(super) fn note(writer: &mut Writer<'_>, location: &str, id: &str) -> Applied {
    if read_store_id(writer.view(), location)?.is_some() {
        return Ok(writer.done_without_id(Outcome::Unchanged));
    }
    writer.set(Family::Rules, key(location), Some(codec::encode(&id)))?;
    writer.meta.revision += 1;
    Ok(writer.done_without_id(Outcome::Changed))
}

//! How the submitter of an alert under review was verified. The alert itself has only the name.

use super::{
    View, ViewError,
    family::{Family, SUBMITTERS},
    writer::Writer,
};
use crate::{
    alert::{AlertId, time::field_ms},
    codec, pb,
};

fn key(id: AlertId) -> Vec<u8> {
    [SUBMITTERS, id.as_bytes()].concat()
}

/// `None` deletes the entry.
pub(super) fn note(writer: &mut Writer<'_>, id: AlertId, verified_by: Option<String>) -> Result<(), ViewError> {
    let value = verified_by.map(|it| codec::encode(&(writer.meta.time_ms, it)));
    writer.set(Family::Rules, key(id), value)
}

/// The time must match, because an undo can bring back an earlier submission.
pub(super) fn verified_by(view: &dyn View, id: AlertId, review: &pb::Review) -> Result<Option<String>, ViewError> {
    let entry = view.get(Family::Rules, &key(id))?.map(|it| codec::decode::<(u64, String)>(&it)).transpose()?;
    Ok(entry.filter(|it| Some(it.0) == field_ms(&review.submitted_at)).map(|it| it.1))
}

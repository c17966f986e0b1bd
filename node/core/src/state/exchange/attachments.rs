//! Tells the owner's attachments of a followed alert from those that our bureau has added.

use std::collections::BTreeSet;

use prost::Message;

use super::read;
use crate::{
    alert::{AlertId, StoredAlert, attachment::parse_hash, sections, with_section},
    codec, pb,
    state::{
        View, ViewError,
        family::{self, Family},
        read_attachment,
        writer::Writer,
    },
};

fn key(id: AlertId) -> Vec<u8> {
    family::key(&[family::OWNERS_ATTACHMENTS, id.as_bytes()])
}

fn of(alert: &pb::Alert) -> &[pb::AttachmentReference] {
    alert.attachments.as_ref().map_or(&[], |section| &section.attachments)
}

pub(super) fn hashes(alert: &pb::Alert) -> BTreeSet<String> {
    of(alert).iter().map(|it| it.content_hash.clone()).collect()
}

pub(super) fn read_owners(view: &dyn View, id: AlertId) -> Result<BTreeSet<String>, ViewError> {
    Ok(read(view, Family::Sources, &key(id))?.unwrap_or_default())
}

pub(super) fn note_owners(writer: &mut Writer<'_>, id: AlertId, hashes: &BTreeSet<String>) -> Result<(), ViewError> {
    writer.set(Family::Sources, key(id), (!hashes.is_empty()).then(|| codec::encode(hashes)))
}

pub(in crate::state) fn forget(writer: &mut Writer<'_>, id: AlertId) -> Result<(), ViewError> {
    note_owners(writer, id, &BTreeSet::new())
}

/// Adds our own attachments of `before` to the owner's new `alert`, and to `content`, which encodes it.
pub(super) fn keep_own(
    view: &dyn View,
    (id, before): (AlertId, &pb::Alert),
    alert: &mut pb::Alert,
    content: Vec<u8>,
) -> Result<Vec<u8>, ViewError> {
    let owners = &read_owners(view, id)? | &hashes(alert);
    let own = Vec::from_iter(of(before).iter().filter(|it| !owners.contains(&it.content_hash)).cloned());
    if own.is_empty() {
        return Ok(content);
    }
    let section = alert.attachments.get_or_insert_default();
    section.attachments.extend(own);
    Ok(with_section(&content, sections::ATTACHMENTS, Some(&section.encode_to_vec()))?)
}

/// The owner's attachments of the record `id` whose content is not stored.
pub fn read_absent_attachments(
    view: &dyn View,
    id: AlertId,
    stored: &StoredAlert,
) -> Result<Vec<pb::AttachmentReference>, ViewError> {
    let mut absent = Vec::new();
    for reference in stored.section::<pb::AttachmentSection>(sections::ATTACHMENTS)?.attachments {
        if let Some(hash) = parse_hash(&reference.content_hash)
            && read_attachment(view, id, &hash)?.is_none()
            && read_owners(view, id)?.contains(&reference.content_hash)
        {
            absent.push(reference);
        }
    }
    Ok(absent)
}

//! Remembers cleared namesakes. A hit with the outcome `not-the-subject` clears the holder of each document that it names.

use std::collections::BTreeSet;

use super::{
    Found,
    difference::is_same_subject,
    normalise::country::Country,
    query::{Leg, NumberQuery, ParsedQuery},
    subject_keys::document_key,
};
use crate::{
    alert::AlertId,
    pb,
    state::{HitStatus, View, ViewError, hits_with_document, is_cleared, read_hit, read_version},
};

/// The latest clearance for a document of `query`. Only hits that pass `is_visible` count, so it reveals no other.
///
/// There is none if a later hit has found the subject with that document, or if the subject has changed. Nor is there
/// one for a match by number, because the document itself may be the reason for the alert.
pub fn latest<E: From<ViewError>>(
    view: &dyn View,
    query: &ParsedQuery,
    found: &Found,
    is_visible: impl Fn(AlertId) -> Result<bool, E>,
) -> Result<Option<pb::Clearance>, E> {
    let is_document = |it: &&NumberQuery| matches!(it.leg, Leg::Document | Leg::Any) && !it.is_cut && !found.by_number;
    let (documents, mut ids) = (Vec::from_iter(query.numbers.iter().filter(is_document)), BTreeSet::new());
    for document in &documents {
        ids.extend(hits_with_document(view, &document.number, Some(found.id))?);
    }
    let is_asked = |named: &&pb::DocumentQuery| {
        let (key, country) = (document_key(&named.number), Country::of(named.issuing_country.as_ref()));
        documents.iter().any(|it| document_key(&it.number) == key && !it.country.conflicts(country))
    };
    // Ids sort by time.
    for id in ids.into_iter().rev() {
        let Some(hit) = read_hit(view, id)? else { continue };
        let Some(document) = hit.traveller.iter().flat_map(|it| &it.documents).find(is_asked) else { continue };
        if !is_visible(id)? {
            continue;
        }
        if !is_cleared(&hit) {
            break;
        }
        if has_subject_of(view, found, hit.version_seen)? {
            return Ok(Some(pb::Clearance {
                document_number: document.number.clone(),
                officer: HitStatus::read(view, id)?.officer,
                hit_id: hit.id,
                cleared_at: hit.reported_at,
                cleared_by: hit.reported_by,
                authority: hit.reporting_authority,
            }));
        }
    }
    Ok(None)
}

fn has_subject_of(view: &dyn View, found: &Found, version: u64) -> Result<bool, ViewError> {
    if version == found.stored.header.version {
        return Ok(true);
    }
    let Some(seen) = read_version(view, found.id, version)? else { return Ok(false) };
    Ok(is_same_subject(&seen.to_alert()?, &found.stored.to_alert()?))
}

//! What readers of the audit log need from the cluster: the gaps that auditors have accepted, and the readable names of
//! verified officers. Both need feature version 5.

use prost::Message;

use super::{
    View, ViewError,
    command::{Outcome, Rejection},
    context::Applied,
    family::{ACCEPTED_AUDIT_GAPS, Family, OFFICER_NAMES, key},
    scan_prefix,
    writer::Writer,
};
use crate::{codec, pb};

/// With the limits on their texts, this many fit into one response.
const ACCEPTED_GAPS_MAX: usize = 500;

/// Each acceptance, after the hash of its gap.
pub fn read_accepted_gaps(view: &dyn View) -> Result<Vec<(Vec<u8>, pb::AcceptedAuditGap)>, ViewError> {
    let mut accepted = Vec::new();
    scan_prefix(view, Family::Rules, ACCEPTED_AUDIT_GAPS, |key, value| {
        let acceptance = pb::AcceptedAuditGap::decode(value)
            .map_err(|error| ViewError(format!("failed to decode an accepted audit gap: {error}")))?;
        accepted.push((key[ACCEPTED_AUDIT_GAPS.len()..].to_vec(), acceptance));
        Ok(true)
    })?;
    Ok(accepted)
}

/// The first acceptance of a gap stays on record.
pub(super) fn accept_gap(writer: &mut Writer<'_>, hash: &[u8; 32], acceptance: &[u8]) -> Applied {
    let key = key(&[ACCEPTED_AUDIT_GAPS, hash]);
    if writer.get(Family::Rules, &key)?.is_some() {
        return Ok(writer.done_without_id(Outcome::Unchanged));
    }
    if read_accepted_gaps(writer.view())?.len() >= ACCEPTED_GAPS_MAX {
        return Err(Rejection::LimitReached { what: format!("{ACCEPTED_GAPS_MAX} accepted audit gaps") }.into());
    }
    writer.set(Family::Rules, key, Some(acceptance.to_vec()))?;
    Ok(writer.done_without_id(Outcome::Changed))
}

fn name_key(verified_by: &str, officer: &str) -> Vec<u8> {
    key(&[OFFICER_NAMES, verified_by.as_bytes(), &[0], officer.as_bytes()])
}

/// The last name that a token of this officer had.
pub fn read_officer_name(view: &dyn View, verified_by: &str, officer: &str) -> Result<Option<String>, ViewError> {
    Ok(view.get(Family::Rules, &name_key(verified_by, officer))?.map(|bytes| codec::decode(&bytes)).transpose()?)
}

pub(super) fn name_officer(writer: &mut Writer<'_>, verified_by: &str, officer: &str, name: &str) -> Applied {
    writer.set(Family::Rules, name_key(verified_by, officer), Some(codec::encode(&name)))?;
    Ok(writer.done_without_id(Outcome::Changed))
}

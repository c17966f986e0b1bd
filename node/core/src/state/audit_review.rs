//! What readers of the audit log need from the cluster: the gaps that auditors have accepted, and the readable names of
//! verified officers. Both need feature version 5.

use prost::Message;

use super::{
    DAY_MS, REGISTER_LEVEL, View, ViewError,
    command::{Outcome, Rejection},
    context::Applied,
    family::{ACCEPTED_AUDIT_GAPS, Family, OFFICER_NAMES, key},
    read_command_level, scan_prefix,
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

/// The last name that a token of an officer had.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OfficerName {
    pub name: String,
    /// The last day on which the officer called, in days since 1970. `None` before feature version 6.
    pub day: Option<u64>,
}

impl OfficerName {
    fn decode(bytes: &[u8]) -> Result<Self, ViewError> {
        let (name, rest) = codec::decode_prefix(bytes)?;
        Ok(Self { name, day: (!rest.is_empty()).then(|| codec::decode(rest)).transpose()? })
    }
}

pub fn read_officer_name(view: &dyn View, verified_by: &str, officer: &str) -> Result<Option<OfficerName>, ViewError> {
    view.get(Family::Rules, &name_key(verified_by, officer))?.map(|bytes| OfficerName::decode(&bytes)).transpose()
}

fn store_name(writer: &mut Writer<'_>, key: Vec<u8>, name: &str) -> Result<(), ViewError> {
    let mut value = codec::encode(&name);
    if read_command_level(writer.view())? >= REGISTER_LEVEL {
        value.extend(codec::encode(&(writer.meta.time_ms / DAY_MS)));
    }
    writer.set(Family::Rules, key, Some(value))
}

pub(super) fn name_officer(writer: &mut Writer<'_>, verified_by: &str, officer: &str, name: &str) -> Applied {
    store_name(writer, name_key(verified_by, officer), name)?;
    Ok(writer.done_without_id(Outcome::Changed))
}

fn read_names(view: &dyn View) -> Result<Vec<(Vec<u8>, OfficerName)>, ViewError> {
    let mut names = Vec::new();
    scan_prefix(view, Family::Rules, OFFICER_NAMES, |key, value| {
        names.push((key.to_vec(), OfficerName::decode(value)?));
        Ok(true)
    })?;
    Ok(names)
}

/// For the start of feature version 6. Each officer may have called until now.
pub(super) fn date_names(writer: &mut Writer<'_>) -> Result<(), ViewError> {
    read_names(writer.view())?.into_iter().try_for_each(|(key, it)| store_name(writer, key, &it.name))
}

/// Deletes the names of the officers whose audit records are all from before `before_ms`.
pub(super) fn retire_names(writer: &mut Writer<'_>, before_ms: u64) -> Result<(), ViewError> {
    let mut names = read_names(writer.view())?;
    names.retain(|(_, it)| it.day.is_some_and(|day| day < before_ms / DAY_MS));
    names.into_iter().try_for_each(|(key, _)| writer.set(Family::Rules, key, None))
}

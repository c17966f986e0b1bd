//! The callers and the officer policy that operators store in the cluster. They need feature version 5.
//!
//! Both share one version, so a node watches one key, and a change is checked against the state that was previewed.

use std::collections::BTreeMap;

use prost::Message;

use super::{
    REGISTER_LEVEL, View, ViewError,
    command::{Done, Outcome, Rejection},
    context::Applied,
    exchange::read,
    family::{ADDED_CALLERS, CALLERS_VERSION, Family, OFFICER_POLICY, REMOVED_CALLERS},
    read_command_level, scan_prefix,
    writer::Writer,
};
use crate::{codec, pb};

/// The number of changes so far.
pub fn read_version(view: &dyn View) -> Result<u64, ViewError> {
    Ok(read(view, Family::Rules, CALLERS_VERSION)?.unwrap_or(0))
}

/// By name.
pub fn read_callers(view: &dyn View) -> Result<BTreeMap<String, pb::AddedCaller>, ViewError> {
    let mut callers = BTreeMap::new();
    scan_prefix(view, Family::Rules, ADDED_CALLERS, |_, value| {
        let caller: pb::AddedCaller = decode(value)?;
        callers.insert(caller.name.clone(), caller);
        Ok(true)
    })?;
    Ok(callers)
}

pub fn read_officer_policy(view: &dyn View) -> Result<Option<pb::OfficerPolicy>, ViewError> {
    view.get(Family::Rules, OFFICER_POLICY)?.map(|bytes| decode(&bytes)).transpose()
}

fn decode<M: Message + Default>(bytes: &[u8]) -> Result<M, ViewError> {
    M::decode(bytes).map_err(|error| ViewError(format!("cannot decode a caller or the officer policy: {error}")))
}

pub(super) fn put_caller(
    writer: &mut Writer<'_>,
    name: &str,
    caller: Option<Vec<u8>>,
    expected_version: u64,
) -> Applied {
    let key = [ADDED_CALLERS, name.as_bytes()].concat();
    let removed = writer.get(Family::Rules, &key)?.filter(|_| caller.is_none());
    let removed = removed.map(|bytes| decode::<pb::AddedCaller>(&bytes)).transpose()?;
    let done = put(writer, key, caller, expected_version)?;
    // The members of a group keep their certificates, when it gives way to another group.
    if let Some(removed) = removed.filter(|it| !it.is_group)
        && read_command_level(writer.view())? >= REGISTER_LEVEL
    {
        let value = codec::encode(&(writer.meta.time_ms, removed.encode_to_vec()));
        writer.set(Family::Rules, [REMOVED_CALLERS, &done.version.to_be_bytes()].concat(), Some(value))?;
    }
    Ok(done)
}

/// Each caller that an operator has removed, after the time of its removal.
pub fn read_removed_callers(view: &dyn View) -> Result<Vec<(u64, pb::AddedCaller)>, ViewError> {
    let mut removed = Vec::new();
    scan_prefix(view, Family::Rules, REMOVED_CALLERS, |_, value| {
        let (at_ms, caller): (u64, Vec<u8>) = codec::decode(value)?;
        removed.push((at_ms, decode(&caller)?));
        Ok(true)
    })?;
    Ok(removed)
}

pub(super) fn put_officer_policy(writer: &mut Writer<'_>, policy: Option<Vec<u8>>, expected_version: u64) -> Applied {
    put(writer, OFFICER_POLICY.to_vec(), policy, expected_version)
}

fn put(writer: &mut Writer<'_>, key: Vec<u8>, value: Option<Vec<u8>>, expected_version: u64) -> Applied {
    let current = read_version(writer.view())?;
    if expected_version != current {
        return Err(Rejection::VersionConflict { current }.into());
    }
    if writer.view().get(Family::Rules, &key)?.as_deref() == value.as_deref() {
        return Ok(Done { version: current, ..writer.done_without_id(Outcome::Unchanged) });
    }
    writer.set(Family::Rules, key, value)?;
    writer.set(Family::Rules, CALLERS_VERSION.to_vec(), Some(codec::encode(&(current + 1))))?;
    writer.meta.revision += 1;
    writer.meta.rules_revision = writer.meta.revision;
    Ok(Done { version: current + 1, ..writer.done_without_id(Outcome::Changed) })
}

//! The certificates that every node must refuse, and the machines that must not rejoin.

use std::collections::BTreeSet;

use super::{
    View, ViewError,
    command::{Outcome, Rejection},
    context::Applied,
    family::{BARRED, Family, REVOKED},
    writer::Writer,
};
use crate::codec;

/// A longer list belongs in a CRL.
const REVOKED_MAX: usize = 2000;

/// Serial numbers, each with its issuer as in `pb::RevokedCertificate`.
pub type Revoked = BTreeSet<(String, Vec<u8>)>;

/// The list as of `view`.
pub fn read_revoked(view: &dyn View) -> Result<Revoked, ViewError> {
    Ok(view.get(Family::Rules, REVOKED)?.map(|bytes| codec::decode(&bytes)).transpose()?.unwrap_or_default())
}

pub(super) fn revoke(writer: &mut Writer<'_>, serial: &str, issuer: &[u8], undo: bool) -> Applied {
    let mut revoked = read_revoked(writer.view())?;
    let before = revoked.len();
    if undo {
        revoked.retain(|(listed, by)| !(listed == serial && (issuer.is_empty() || by == issuer)));
    } else {
        revoked.insert((serial.into(), issuer.into()));
    }
    if revoked.len() == before {
        return Ok(writer.done_without_id(Outcome::Unchanged));
    }
    if revoked.len() > REVOKED_MAX {
        return Err(Rejection::LimitReached { what: "revoked certificates".into() }.into());
    }
    writer.set(Family::Rules, REVOKED.to_vec(), Some(codec::encode(&revoked)))?;
    writer.meta.revision += 1;
    Ok(writer.done_without_id(Outcome::Changed))
}

/// The Raft ids of the members that an operator has removed for good.
pub fn read_barred(view: &dyn View) -> Result<BTreeSet<u64>, ViewError> {
    Ok(view.get(Family::Rules, BARRED)?.map(|bytes| codec::decode(&bytes)).transpose()?.unwrap_or_default())
}

pub(super) fn bar(writer: &mut Writer<'_>, node_id: u64) -> Applied {
    let mut barred = read_barred(writer.view())?;
    if !barred.insert(node_id) {
        return Ok(writer.done_without_id(Outcome::Unchanged));
    }
    writer.set(Family::Rules, BARRED.to_vec(), Some(codec::encode(&barred)))?;
    writer.meta.revision += 1;
    Ok(writer.done_without_id(Outcome::Changed))
}

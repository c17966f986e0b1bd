//! What the owner of a followed source has last stated. It needs feature version 4.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::{following, read, reload_rules};
use crate::{
    codec,
    state::{
        View, ViewError,
        context::Applied,
        family::{self, Family},
        writer::Writer,
    },
};

/// The terms under which a source's alerts are stored.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct OwnerTerms {
    /// The purposes of the owner's agreement that our code list has.
    pub purposes: BTreeSet<String>,
    /// The lineage of the owner's cluster; empty = not known.
    pub lineage: BTreeSet<u64>,
}

fn key(source: &str) -> Vec<u8> {
    family::of_source(family::OWNER_TERMS, source)
}

/// `None` until the owner has been asked.
pub fn read_owner_terms(view: &dyn View, source: &str) -> Result<Option<OwnerTerms>, ViewError> {
    read(view, Family::Rules, &key(source))
}

/// Other purposes start a new export, because every alert carries them. That also migrates the alerts of release 0.3.0.
pub(super) fn note(writer: &mut Writer<'_>, source: &str, sequence: u64, terms: &OwnerTerms) -> Applied<()> {
    let mut state = following::fenced(writer.view(), source, sequence)?;
    let before = read_owner_terms(writer.view(), source)?;
    if before.as_ref().is_none_or(|before| before.purposes != terms.purposes) {
        state.progress.export_again();
        // Until the export ends, a search for a new purpose misses alerts.
        if before.is_some() {
            state.progress.as_of_ms = 0;
        }
        reload_rules(writer);
    }
    state.store(writer)?;
    Ok(writer.set(Family::Rules, key(source), Some(codec::encode(terms)))?)
}

pub(super) fn forget(writer: &mut Writer<'_>, source: &str) -> Result<(), ViewError> {
    read_owner_terms(writer.view(), source)?.map_or(Ok(()), |_| writer.set(Family::Rules, key(source), None))
}

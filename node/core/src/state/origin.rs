//! Reads the table that leads from an owner's reference to its alert.

use super::{
    View, ViewError,
    commands::upsert::SourceEntry,
    context::owner_of,
    family::{self, Family},
};
use crate::{
    alert::{AlertId, Label},
    pb,
};

/// The scope within which a reference is unique: an owner and a source system, in their stored spelling.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Origin {
    /// The owner's canonical party code.
    pub party: String,
    /// The owner's authority.
    pub authority: String,
    /// The source system.
    pub system: String,
}

impl Origin {
    /// The origin of a record.
    pub fn of(alert: &pb::Alert) -> Self {
        let (party, authority) = owner_of(alert);
        let source = alert.core.as_ref().and_then(|core| core.source.as_ref());
        Self {
            party,
            authority: authority.into(),
            system: source.map(|source| source.system.clone()).unwrap_or_default(),
        }
    }
}

impl From<&Label> for Origin {
    fn from(label: &Label) -> Self {
        Self {
            party: label.owner_party.clone(),
            authority: label.owner_authority.clone(),
            system: label.source.clone(),
        }
    }
}

/// The alert that last had this reference, and whether it still has it.
pub fn read_reference(view: &dyn View, origin: &Origin, reference: &str) -> Result<Option<(AlertId, bool)>, ViewError> {
    let key = family::source(&origin.party, &origin.authority, &origin.system, reference);
    let entry = view.get(Family::Sources, &key)?.as_deref().map(SourceEntry::decode).transpose()?;
    Ok(entry.map(|entry| (entry.id, entry.live)))
}

//! The sources that the United Kingdom receives under agreements.

use serde::{Deserialize, Serialize};

use super::party;
use crate::pb;

/// What its agreement currently allows for a received source.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReceivedState {
    /// The agreement is in force.
    Open,
    /// The agreement is suspended or outside its validity. The alerts are hidden, and can still be kept up to date.
    Withheld,
    /// The agreement has ended. The remaining alerts are hidden, and writes are refused.
    Erasing,
    /// No alert is left. Writes are refused until another agreement names the source.
    Erased,
}

/// A source and the one agreement that governs it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReceivedSource {
    /// `Source.system`; compared without case.
    pub system: String,
    /// The id of the agreement.
    pub agreement: String,
    /// What the agreement allows.
    pub state: ReceivedState,
}

impl ReceivedSource {
    /// True for the alerts of this source. An agreement never governs an alert that the home party owns.
    pub fn governs(&self, system: &str, owner_party: &str, home: &str) -> bool {
        owner_party != home && self.system.eq_ignore_ascii_case(system)
    }

    /// True if the store may hold alerts of this source that nobody may see.
    pub fn is_hidden(&self) -> bool {
        matches!(self.state, ReceivedState::Withheld | ReceivedState::Erasing)
    }

    /// True if its agreement has ended.
    pub fn has_ended(&self) -> bool {
        matches!(self.state, ReceivedState::Erasing | ReceivedState::Erased)
    }
}

/// True if the partner is an organisation, whose sources carry the alerts of many owners.
pub fn is_with_organisation(agreement: &pb::Agreement) -> bool {
    let partner = agreement.partner.as_ref().and_then(|partner| party::lookup(&partner.code));
    partner.is_some_and(|partner| partner.kind == party::PartyKind::Organisation)
}

/// The source systems that an agreement names as received.
pub fn received_systems(agreement: &pb::Agreement) -> &[String] {
    agreement.received.as_ref().map_or(&[], |received| &received.sources)
}

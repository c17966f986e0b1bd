//! The caller's identity, taken from its certificate.

use std::fmt;

pub use alert_base::role::Role;
use serde::{Deserialize, Serialize};

/// A caller, from its certificate: C = country, O = authority, CN = system, OU = role.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Caller {
    /// ISO 3166-1 alpha-2 or an organisation's code.
    pub country: String,
    /// Value of the code list "authority".
    pub authority: String,
    /// The system's own name.
    pub system: String,
    /// What it may do.
    pub role: Role,
}

impl fmt::Display for Caller {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}/{}/{} ({})", self.country, self.authority, self.system, self.role.name())
    }
}

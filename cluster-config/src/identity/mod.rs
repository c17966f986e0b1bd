//! The identity in a certificate, and which certificate authority (CA) may assert it.
//!
//! A certificate's subject names one country (C), authority (O), system (CN) and role (OU). The subject alone is not
//! trusted. Each trust [`Anchor`] is limited to the identities that it may assert, so a partner's CA cannot certify a
//! node or another country. A node's certificate also carries its id, as the subject alternative name
//! `alertstore:node:ID`, unless a rule binds its name to a node.
//!
//! * [`roles`]: the role names
//! * `subject`: parses a certificate's subject
//! * `mapping`: derives an identity from another kind of subject, or from a SAN URI
//! * `added`: the callers that operators add to the running cluster
//! * `revocation`: a CA's CRLs and denied serial numbers
//! * `anchor`: finds the issuing CA and checks that it may assert that identity

mod added;
mod anchor;
mod callers;
mod crl_order;
mod deny_list;
mod error;
mod mapping;
mod revocation;
pub mod roles;
mod subject;

pub use added::{AddedCaller, AddedCallers, Example};
pub use anchor::{Anchor, Anchors, Binding};
pub use callers::{RecentCaller, RecentCallers};
pub use deny_list::{DenyList, Issued};
pub use error::IdentityError;
pub use mapping::IdentityRule;
pub use revocation::{CrlVersions, Revocations};
pub(crate) use revocation::{
    hierarchy::{Combined, TrustEntry, combine, is_above},
    history::{History, Record},
    split_denied,
};
use rustls_pki_types::{CertificateDer, UnixTime};
pub use subject::{Subject, caller_patterns, is_country, is_name, normal_serial};
pub(crate) use subject::{is_ordinary_server, parse as parse_certificate};

/// What a node's number looks like among its certificate's names: this and the number.
pub const NODE_URI_PREFIX: &str = "alertstore:node:";

/// The holder of a certificate that one of our trust anchors vouched for, within what it may assert.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Identity {
    /// C: a country or organisation, in capital letters.
    pub country: String,
    /// O: the authority.
    pub authority: String,
    /// CN: the system; a node's name.
    pub system: String,
    /// OU: one of [`roles::KNOWN`].
    pub role: String,
    /// Set for nodes, and for them alone.
    pub node_id: Option<u64>,
    /// Serial number of the certificate: small hexadecimal digits without leading zeros.
    pub serial: String,
    /// Name of the anchor that vouched.
    pub anchor: String,
}

/// Who presented `chain` (its own certificate first), by the anchors of the port it came to, now.
///
/// The handshake has checked the same before ([`crate::tls`]); this tells what it found.
pub fn peer_identity(chain: &[CertificateDer<'_>], anchors: &Anchors) -> Result<Identity, IdentityError> {
    anchors.identify(chain, UnixTime::now())
}

/// When the first certificate of `chain` runs out, in seconds since 1970.
pub fn expires_s(chain: &[CertificateDer<'_>]) -> Result<i64, IdentityError> {
    let ends = chain.iter().map(subject::expires_s).collect::<Result<Vec<_>, _>>()?;
    ends.into_iter().min().ok_or(IdentityError::NoCertificate)
}

/// Checks that `chain`, which a TLS client has verified against the cluster's authority, is that of a node, and of
/// `node_id` where one is expected. Returns its number.
pub fn check_node(chain: &[CertificateDer<'_>], node_id: Option<u64>) -> Result<u64, IdentityError> {
    let certificate = chain.first().ok_or(IdentityError::NoCertificate)?;
    let found = subject::node_id(certificate)?;
    match node_id {
        Some(expected) if !certifies(found, expected) => Err(IdentityError::OtherNode { expected, found }),
        _ => Ok(found),
    }
}

/// A node that rejoins after the loss of its disk adds this to its Raft id: node 3 becomes 1000003.
pub const REJOIN_ID_STEP: u64 = 1_000_000;

/// True if the certificate of node `certified_id` is valid for this Raft id: its own, or one that it gets by rejoining.
pub fn certifies(certified_id: u64, raft_id: u64) -> bool {
    certified_id == raft_id || certified_id == first_id(raft_id)
}

/// The id that a node had before it first rejoined.
pub fn first_id(raft_id: u64) -> u64 {
    Some(raft_id % REJOIN_ID_STEP).filter(|id| *id != 0).unwrap_or(raft_id)
}

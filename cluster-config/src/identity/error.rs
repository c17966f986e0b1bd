//! Reasons for rejecting a certificate. Each message is one sentence for the log. It quotes nothing from an untrusted
//! certificate except the serial number.

/// Why a certificate was refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum IdentityError {
    /// Nothing was presented.
    #[error("no certificate was presented")]
    NoCertificate,
    /// Not a certificate.
    #[error("the certificate cannot be read: {reason}")]
    Unreadable {
        /// What the parser said.
        reason: String,
    },
    /// No anchor of this port vouches for it.
    #[error("certificate {serial} was issued by a CA that this port does not trust")]
    UntrustedIssuer {
        /// Of the certificate.
        serial: String,
    },
    /// Too late.
    #[error("certificate {serial} has expired")]
    Expired {
        /// Of the certificate.
        serial: String,
    },
    /// Too early.
    #[error("certificate {serial} is not valid yet")]
    NotValidYet {
        /// Of the certificate.
        serial: String,
    },
    /// Its extended key usage forbids it.
    #[error("certificate {serial} was not issued for clients")]
    NotForClients {
        /// Of the certificate.
        serial: String,
    },
    /// Any other failure of the chain.
    #[error("certificate {serial} is invalid: {reason}")]
    Invalid {
        /// Of the certificate.
        serial: String,
        /// What the verifier said.
        reason: String,
    },
    /// On the deny list.
    #[error("certificate {serial} is on the deny list")]
    Denied {
        /// Of the certificate, or of an intermediate one.
        serial: String,
    },
    /// On a CRL of its CA.
    #[error("certificate {serial} has been revoked by its CA")]
    Revoked {
        /// Of the certificate, or of an intermediate one.
        serial: String,
    },
    /// It became valid before the caller that it fits was removed.
    #[error(
        "certificate {serial} may be that of a removed caller, because it became valid before the removal; have a new \
         one issued, or admit this one with 'alertctl caller change --certificate'"
    )]
    OfRemovedCaller {
        /// Of the certificate.
        serial: String,
    },
    /// A part of the subject is missing, repeated or of the wrong form.
    #[error(
        "the subject of certificate {serial} has {what}; reissue it, or correct the CA's identity rules or the added callers"
    )]
    Subject {
        /// Of the certificate.
        serial: String,
        /// For example "no organisational unit (OU)".
        what: String,
    },
    /// A node's number is missing, repeated, wrong, or where none belongs.
    #[error("certificate {serial} has {what}")]
    NodeNumber {
        /// Of the certificate.
        serial: String,
        /// For example "the role node but no node id".
        what: &'static str,
    },
    /// The anchor may not give this role on this port.
    #[error("the CA '{anchor}' may not grant the role '{role}' here, only {allowed}")]
    RoleNotAllowed {
        /// The anchor's name.
        anchor: String,
        /// What the certificate says.
        role: String,
        /// What it might have said.
        allowed: String,
    },
    /// The anchor may not speak for this country.
    #[error("the CA '{anchor}' may not assert the country '{country}', only {allowed}")]
    CountryNotAllowed {
        /// The anchor's name.
        anchor: String,
        /// What the certificate says.
        country: String,
        /// What it might have said.
        allowed: String,
    },
    /// The anchor may not speak for this authority.
    #[error("the CA '{anchor}' may not assert the authority '{authority}', only {allowed}")]
    AuthorityNotAllowed {
        /// The anchor's name.
        anchor: String,
        /// What the certificate says.
        authority: String,
        /// What it might have said.
        allowed: String,
    },
    /// A server that is no node of the cluster.
    #[error("the server's certificate has the role '{role}', not 'node'")]
    NotANode {
        /// What the certificate says.
        role: String,
    },
    /// Another node answers at this address.
    #[error("expected node {expected} at this address, but found node {found}")]
    OtherNode {
        /// Who should be there.
        expected: u64,
        /// Who is there.
        found: u64,
    },
}

//! Mutual TLS 1.3, configured from PEM files.
//!
//! * [`NodeTls`]: a node's two ports and its connector to other nodes
//! * [`ClientTls`]: a client's connector
//! * `live_source`: a node's connectors to live sources
//! * `trusted`: all CAs of a node; `trust`: its client CAs
//! * `verifier`: applies the checks of [`crate::identity`] during the handshake
//! * `ca`: a CA with its CRLs, and the detection of chain files
//! * `files`: reading certificates and keys
//!
//! Session resumption is disabled, because a resumed session would skip the certificate check and the deny list.
//! Connections are long-lived, so a full handshake costs little.

mod ca;
mod client;
mod files;
mod forms;
mod live_source;
mod node;
mod trust;
mod trusted;
mod verifier;

use std::{path::PathBuf, sync::Arc};

pub use ca::CaStatus;
pub use client::{ClientPem, ClientTls};
pub use files::read_token_keys;
pub use node::{NodeTls, NodeTlsSet};
use rustls::{AlertDescription, CertificateError, OtherError, crypto::CryptoProvider};
use rustls_pki_types::{CertificateDer, ServerName};
#[cfg(feature = "cli")]
pub(crate) use trusted::Trust;

use crate::{
    address::host_and_port,
    fault::Fault,
    identity::{IdentityError, normal_serial},
};

/// The protocol of gRPC, offered on every port.
const ALPN_HTTP2: &[u8] = b"h2";
/// Also offered on the HTTP port.
const ALPN_HTTP1: &[u8] = b"http/1.1";

/// Why TLS cannot be set up.
#[derive(Debug, thiserror::Error)]
pub enum TlsError {
    /// Configuration lacks a file's name.
    #[error("tls.{field} is missing")]
    Missing {
        /// The field.
        field: &'static str,
    },
    /// A file cannot be read, or holds something else.
    #[error("tls.{field}: {path}: {reason}", path = path.display())]
    File {
        /// The key of the configuration that names it.
        field: &'static str,
        /// The file.
        path: PathBuf,
        /// One sentence.
        reason: String,
    },
    /// The files do not go together.
    #[error("{0}")]
    Unfit(String),
}

/// What a reload did.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reload {
    /// The files and settings are the same as before.
    Unchanged,
    /// New connections use the new ones. The caller revalidates those that are open.
    Changed,
}

/// The name to expect in the certificate of the server at host:port.
pub fn server_name(address: &str) -> Result<ServerName<'static>, TlsError> {
    let (host, _) = host_and_port(address).map_err(TlsError::Unfit)?;
    ServerName::try_from(host.to_owned()).map_err(|_| TlsError::Unfit(format!("'{host}' is not a valid host name")))
}

/// Why a handshake failed, in one sentence for the log: ours ([`crate::identity::IdentityError`]) where we refused the
/// other end.
pub fn explain(error: &std::io::Error) -> String {
    let inner = error.get_ref().and_then(|inner| inner.downcast_ref::<rustls::Error>());
    match inner {
        Some(rustls::Error::InvalidCertificate(CertificateError::Other(OtherError(ours)))) => ours.to_string(),
        // These two stay rustls' own, so that the other side gets the alert that says as much.
        Some(rustls::Error::InvalidCertificate(CertificateError::UnknownIssuer)) => {
            "the certificate was issued by a CA that this port does not trust".to_owned()
        }
        Some(rustls::Error::InvalidCertificate(CertificateError::Expired)) => "the certificate has expired".to_owned(),
        Some(rustls::Error::NoCertificatesPresented) => IdentityError::NoCertificate.to_string(),
        _ => error.to_string(),
    }
}

/// True if a handshake failed because the caller rejected this node's certificate.
pub fn is_distrust(error: &std::io::Error) -> bool {
    use AlertDescription as Alert;
    matches!(
        error.get_ref().and_then(|inner| inner.downcast_ref()),
        // Some TLS libraries send their alert before they have switched keys.
        Some(
            rustls::Error::DecryptError
                | rustls::Error::AlertReceived(
                    Alert::UnknownCA
                        | Alert::BadCertificate
                        | Alert::CertificateUnknown
                        | Alert::CertificateExpired
                        | Alert::CertificateRevoked
                        | Alert::UnsupportedCertificate
                        | Alert::DecryptError
                )
        )
    )
}

pub(crate) fn to_pem(certificates: &[CertificateDer<'_>]) -> String {
    String::from_iter(certificates.iter().map(|certificate| {
        let lines = String::from_iter(certificate.chunks(48).map(|it| data_encoding::BASE64.encode(it) + "\n"));
        format!("-----BEGIN CERTIFICATE-----\n{lines}-----END CERTIFICATE-----\n")
    }))
}

/// What is wrong with the deny list of a section `[tls]`.
pub(crate) fn deny_faults(deny_serials: &[String]) -> impl Iterator<Item = Fault> {
    let wrong = deny_serials.iter().enumerate().filter(|(_, serial)| normal_serial(serial).is_none());
    wrong.map(|(index, serial)| {
        let message = format!("'{serial}' is not a serial number in hexadecimal digits");
        Fault::at(format!("tls.deny_serials[{index}]"), message)
    })
}

/// The one source of cryptography.
pub(crate) fn provider() -> Arc<CryptoProvider> {
    use rustls::crypto::ring::{self, kx_group};

    // rustls prefers P-384, which makes each handshake cost several times as much CPU.
    let kx_groups = vec![kx_group::X25519, kx_group::SECP256R1, kx_group::SECP384R1];
    #[allow(deprecated, reason = "ring has no post-quantum key exchange; see docs/limits.md")]
    Arc::new(CryptoProvider { kx_groups, ..ring::default_provider() })
}

#[test]
fn the_preferred_key_exchange_is_x25519() {
    assert_eq!(provider().kx_groups[0].name(), rustls::NamedGroup::X25519);
}

/// Reads a certificate with its intermediates. Fails unless `key` is its private key.
#[cfg(feature = "cli")]
pub(crate) fn read_chain(
    certificate: &std::path::Path,
    key: &std::path::Path,
) -> Result<Vec<CertificateDer<'static>>, TlsError> {
    use files::{Files, Named};
    Ok(Files::default().certified_key(Named::given(certificate, "certificate"), Named::given(key, "key"))?.cert)
}

/// The certificates in a file's content, in any form that a node reads.
#[cfg(feature = "cli")]
pub(crate) fn read_certificates(content: &[u8]) -> Result<Vec<CertificateDer<'static>>, TlsError> {
    files::Files::default().certificates(files::Named::in_memory(content, "ca"))
}

//! TLS for the node's HTTP clients.

use std::{fs, path::Path};

use reqwest::Certificate;

/// Call it before an HTTP client is built.
pub fn install_tls_provider() {
    // reqwest uses the process's default provider. An error means that it is already installed.
    #[allow(deprecated, reason = "ring has no post-quantum key exchange; see docs/limits.md")]
    let _ = tokio_rustls::rustls::crypto::ring::default_provider().install_default();
}

pub fn read_cas(path: &Path) -> Result<Vec<Certificate>, String> {
    let pem = fs::read(path).map_err(|error| format!("{}: {error}", path.display()))?;
    parse_cas(&pem).ok_or_else(|| format!("{} holds no PEM certificate", path.display()))
}

/// `None` unless there is at least one.
pub fn parse_cas(pem: &[u8]) -> Option<Vec<Certificate>> {
    Certificate::from_pem_bundle(pem).ok().filter(|cas| !cas.is_empty())
}

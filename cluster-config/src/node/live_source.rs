//! The certificates with which a node calls live sources: `tls.live_sources`.

use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::TlsSection;
use crate::fault::Fault;

/// This node's client identity at one live source, and the CA of that source's servers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LiveSourceTls {
    /// The source's name in the replicated rules, in any case.
    pub name: String,
    /// A client certificate that the source admits (PEM, with its intermediates). Never a node certificate.
    pub certificate: PathBuf,
    /// Its private key (PEM).
    pub key: PathBuf,
    /// The CA of the source's servers (PEM), optionally followed by its CRL.
    pub ca: PathBuf,
}

impl LiveSourceTls {
    /// The certificate, key and CA, each with its field.
    pub(crate) fn files(&self) -> [(&'static str, &Path); 3] {
        [
            ("live_sources.certificate", &self.certificate),
            ("live_sources.key", &self.key),
            ("live_sources.ca", &self.ca),
        ]
    }

    pub(super) fn resolve_paths(&mut self, directory: &Path) {
        for path in [&mut self.certificate, &mut self.key, &mut self.ca] {
            *path = directory.join(&*path);
        }
    }
}

pub(super) fn validate(tls: &TlsSection, faults: &mut Vec<Fault>) {
    let sources = tls.live_sources.as_deref().unwrap_or_default();
    if tls.plaintext && !sources.is_empty() {
        faults.push(Fault::at("tls.live_sources", "cannot be used with tls.plaintext = true; remove one of the two"));
    }
    for (index, source) in sources.iter().enumerate() {
        if sources[..index].iter().any(|earlier| earlier.name.eq_ignore_ascii_case(&source.name)) {
            let message = format!("'{}' is listed twice; remove one entry", source.name);
            faults.push(Fault::at(format!("tls.live_sources[{index}].name"), message));
        }
    }
}

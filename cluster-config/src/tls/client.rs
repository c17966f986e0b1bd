//! TLS configuration of a client.

use std::{
    fmt,
    sync::{Arc, Mutex, PoisonError},
};

use rustls::ClientConfig;

use super::{
    Reload, TlsError,
    ca::{Ca, CaSource},
    files::{Files, Named},
    node::{CLUSTER_ANCHOR, connector_config},
    verifier::NodeVerifier,
};
use crate::{
    client::ClientTlsSection,
    identity::{Anchors, Binding},
};

/// A client's certificates as PEM text, for example from a secret store.
#[derive(Clone)]
pub struct ClientPem {
    certificate: Vec<u8>,
    key: Vec<u8>,
    cluster_ca: Vec<u8>,
}

impl ClientPem {
    /// The contents of the files `tls.certificate`, `tls.key` and `tls.cluster_ca`.
    pub fn new(certificate: impl Into<Vec<u8>>, key: impl Into<Vec<u8>>, cluster_ca: impl Into<Vec<u8>>) -> Self {
        Self { certificate: certificate.into(), key: key.into(), cluster_ca: cluster_ca.into() }
    }
}

impl fmt::Debug for ClientPem {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("ClientPem").finish_non_exhaustive()
    }
}

/// A client's TLS, which can be read again while it runs.
#[derive(Debug)]
pub struct ClientTls {
    section: ClientTlsSection,
    current: Mutex<Loaded>,
}

#[derive(Debug)]
struct Loaded {
    config: Arc<ClientConfig>,
    files: Files,
    is_from_memory: bool,
    warning: Option<String>,
}

impl ClientTls {
    /// Reads the files that `section` names.
    pub fn open(section: &ClientTlsSection) -> Result<Self, TlsError> {
        Ok(Self { section: section.clone(), current: Mutex::new(read(section, None)?) })
    }

    /// Uses `pem` instead of the files of `section`. The section's deny list applies.
    pub fn from_pem(section: &ClientTlsSection, pem: &ClientPem) -> Result<Self, TlsError> {
        Ok(Self { section: section.clone(), current: Mutex::new(read(section, Some(pem))?) })
    }

    /// What a new connection uses. It talks to nodes of the cluster only.
    pub fn config(&self) -> Arc<ClientConfig> {
        self.current.lock().unwrap_or_else(PoisonError::into_inner).config.clone()
    }

    /// Set if the cluster CA's file is a chain file: the warning, with the remedy.
    pub fn warning(&self) -> Option<String> {
        self.current.lock().unwrap_or_else(PoisonError::into_inner).warning.clone()
    }

    /// Reads all the files again. When anything is wrong with them, what was in use stays in use.
    pub fn reload(&self) -> Result<Reload, TlsError> {
        self.load(None)
    }

    /// Uses `pem` from now on, and reads no more files. An error changes nothing.
    pub fn replace(&self, pem: &ClientPem) -> Result<Reload, TlsError> {
        self.load(Some(pem))
    }

    fn load(&self, pem: Option<&ClientPem>) -> Result<Reload, TlsError> {
        let mut current = self.current.lock().unwrap_or_else(PoisonError::into_inner);
        if current.is_from_memory && pem.is_none() {
            return Ok(Reload::Unchanged);
        }
        let read = read(&self.section, pem)?;
        if read.files == current.files {
            return Ok(Reload::Unchanged);
        }
        *current = read;
        Ok(Reload::Changed)
    }
}

fn read(section: &ClientTlsSection, pem: Option<&ClientPem>) -> Result<Loaded, TlsError> {
    let [certificate, key, file] = match pem {
        Some(pem) => [
            Named::in_memory(&pem.certificate, "certificate"),
            Named::in_memory(&pem.key, "key"),
            Named::in_memory(&pem.cluster_ca, "cluster_ca"),
        ],
        None => [
            Named::required(&section.certificate, "certificate")?,
            Named::required(&section.key, "key")?,
            Named::required(&section.cluster_ca, "cluster_ca")?,
        ],
    };
    let mut files = Files::default();
    let key = files.certified_key(certificate, key)?;
    let cluster =
        Ca::read(&mut files, &CaSource { name: CLUSTER_ANCHOR, file, crl: None, deny_serials: &[], rules: &[] })?;
    let nodes = vec![cluster.anchor(Binding::nodes())?];
    let nodes = Anchors::new(nodes, section.deny_serials.iter().map(String::as_str)).map_err(TlsError::Unfit)?;
    let verifier = NodeVerifier::new(&cluster.certificates, Arc::new(nodes)).map_err(TlsError::Unfit)?;
    let config = Arc::new(connector_config(Arc::new(key), Arc::new(verifier))?);
    Ok(Loaded { config, files, is_from_memory: pem.is_some(), warning: cluster.status.sibling_warning })
}

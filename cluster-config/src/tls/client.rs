//! TLS configuration of a client.

use std::sync::{Arc, Mutex, PoisonError};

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
    warning: Option<String>,
}

impl ClientTls {
    /// Reads the files that `section` names.
    pub fn open(section: &ClientTlsSection) -> Result<Self, TlsError> {
        Ok(Self { section: section.clone(), current: Mutex::new(read(section)?) })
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
        let mut current = self.current.lock().unwrap_or_else(PoisonError::into_inner);
        let read = read(&self.section)?;
        if read.files == current.files {
            return Ok(Reload::Unchanged);
        }
        *current = read;
        Ok(Reload::Changed)
    }
}

fn read(section: &ClientTlsSection) -> Result<Loaded, TlsError> {
    let mut files = Files::default();
    let key = files
        .certified_key(Named::required(&section.certificate, "certificate")?, Named::required(&section.key, "key")?)?;
    let file = Named::required(&section.cluster_ca, "cluster_ca")?;
    let cluster =
        Ca::read(&mut files, &CaSource { name: CLUSTER_ANCHOR, file, crl: None, deny_serials: &[], rules: &[] })?;
    let nodes = vec![cluster.anchor(Binding::nodes())?];
    let nodes = Anchors::new(nodes, section.deny_serials.iter().map(String::as_str)).map_err(TlsError::Unfit)?;
    let verifier = NodeVerifier::new(&cluster.certificates, Arc::new(nodes)).map_err(TlsError::Unfit)?;
    let config = Arc::new(connector_config(Arc::new(key), Arc::new(verifier))?);
    Ok(Loaded { config, files, warning: cluster.status.sibling_warning })
}

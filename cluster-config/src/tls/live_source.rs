//! TLS for a node's calls to live sources. Each source has its own client identity and its own CA.

use std::sync::Arc;

use rustls::{ClientConfig, RootCertStore, client::WebPkiServerVerifier};

use super::{
    TlsError,
    files::{Files, Named},
    node::connector_config,
    provider,
};
use crate::{expiry::End, identity::check_node, node::LiveSourceTls};

/// Also returns the ends of the certificate and of the CA.
pub(super) fn connector(
    files: &mut Files,
    source: &LiveSourceTls,
) -> Result<(ClientConfig, [Option<End>; 2]), TlsError> {
    let [certificate, key, ca] = source.files().map(|(field, path)| Named::given(path, field));
    let identity = files.certified_key(certificate, key)?;
    if check_node(&identity.cert, None).is_ok() {
        return Err(certificate.fault("is a node certificate; use a client certificate that the source admits"));
    }
    let (certificates, crls) = files.ca(ca)?;
    let ends = [End::of(&identity.cert), End::of(&certificates)];
    let mut roots = RootCertStore::empty();
    for root in certificates {
        roots.add(root).map_err(|error| ca.fault(format!("has an unusable certificate: {error}")))?;
    }
    let verifier = WebPkiServerVerifier::builder_with_provider(Arc::new(roots), provider())
        .with_crls(crls)
        .allow_unknown_revocation_status()
        .build()
        .map_err(|error| ca.fault(format!("is unusable: {error}")))?;
    Ok((connector_config(Arc::new(identity), verifier)?, ends))
}

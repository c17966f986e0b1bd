//! The identity in the user's certificate. It selects the menu and grants nothing: the nodes check every call.

use alert_client::{
    ClientConfig,
    rustls::pki_types::{CertificateDer, pem::PemObject},
};
use alert_cluster_config::{identity::Subject, plaintext};

pub struct Caller {
    pub authority: String,
    pub role: String,
}

impl Caller {
    /// `None` if only the nodes' identity rules can interpret the certificate.
    pub fn of(config: &ClientConfig) -> Option<Self> {
        if config.tls.plaintext {
            let claimed = config.tls.plaintext_as.as_deref().unwrap_or(plaintext::DEFAULT_CLIENT);
            let identity = plaintext::parse(&plaintext::client_line(claimed).ok()?).ok()?;
            return Some(Self { authority: identity.authority, role: identity.role });
        }
        let subject = Subject::of(&CertificateDer::from_pem_file(config.tls.certificate.as_ref()?).ok()?).ok()?;
        Some(Self { authority: subject.authority, role: subject.role })
    }
}

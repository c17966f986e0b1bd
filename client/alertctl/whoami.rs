//! The caller's own identity. The nodes' rules decide it, so it is asked of a node.

use alert_client::{
    ClientConfig, pb,
    rustls::pki_types::{CertificateDer, pem::PemObject},
    tonic::Code,
};
use alert_cluster_config::{identity::Subject, plaintext};

use crate::{
    App,
    exit::{Exit, Failure},
    output::facts,
};

impl App {
    /// `None` if the node is of a release before 0.5.0, and the certificate does not state an identity.
    pub async fn identity(&self) -> Result<Option<pb::CallerIdentity>, Failure> {
        match self.client.who_am_i(Default::default()).await {
            Ok(identity) => Ok(Some(identity)),
            Err(error) if error.grpc == Code::Unimplemented => Ok(stated_in(&self.config)),
            Err(error) => Err(error.into()),
        }
    }
}

fn stated_in(config: &ClientConfig) -> Option<pb::CallerIdentity> {
    let [country, authority, system, role, certificate_serial] = if config.tls.plaintext {
        let claimed = config.tls.plaintext_as.as_deref().unwrap_or(plaintext::DEFAULT_CLIENT);
        let it = plaintext::parse(&plaintext::client_line(claimed).ok()?).ok()?;
        [it.country, it.authority, it.system, it.role, it.serial]
    } else {
        let it = Subject::of(&CertificateDer::from_pem_file(config.tls.certificate.as_ref()?).ok()?).ok()?;
        [it.country, it.authority, it.system, it.role, it.serial]
    };
    Some(pb::CallerIdentity { answer: None, country, authority, system, role, certificate_serial })
}

/// `alertctl whoami`.
pub async fn run(app: &App) -> Result<Exit, Failure> {
    let identity = app.client.who_am_i(Default::default()).await.map_err(|error| match error.grpc {
        Code::Unimplemented => {
            Failure::failed("the node runs a release before 0.5.0, which does not tell a caller its identity")
        }
        _ => error.into(),
    })?;
    app.output.message(&identity, |it| {
        let pb::CallerIdentity { country, authority, system, role, certificate_serial, .. } = it.clone();
        facts([
            ("country", country),
            ("authority", authority),
            ("system", system),
            ("role", role),
            ("certificate", certificate_serial),
        ])
    })?;
    Ok(Exit::Ok)
}

//! A client's configuration: `client.toml`, for the client crate and `alertctl`.

use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use crate::{
    address::{host_and_port, is_loopback},
    fault::Fault,
    identity::roles,
    load::Config,
    plaintext,
    settings::{Section, SectionDoc, settings},
    tls::deny_faults,
};

settings! {
    /// The cluster to connect to.
    required ClusterSection {
        /// Nodes to contact first (host:port of their client port). The client discovers the other nodes from them.
        seeds: Vec<String>;
        /// This client's data centre. Nodes in the same data centre are preferred. If unset: no preference.
        data_centre: Option<String>, example "\"lon\"";
        /// The expected cluster id. Any other cluster is rejected. If unset: any cluster is accepted.
        cluster_id: Option<String>, example "\"uk-alerts\"";
    }
}

settings! {
    /// Defaults for the call context, used when the program does not set its own values.
    optional CallerSection {
        /// The officer or system behind the calls, as the caller's own directory names it.
        officer: Option<String> = None, example "\"officer-0815\"";
        /// The purpose of the calls: a value from the code list "purpose".
        purpose: Option<String> = None, example "\"border-control\"";
        /// Partners: the agreement that the calls are made under.
        agreement_id: Option<String> = None, example "\"agreement-fr\"";
    }
}

settings! {
    /// This client's certificate and the certificate authority (CA) that it trusts.
    optional ClientTlsSection {
        /// Disables TLS, for development. Allowed only if every seed is a loopback address.
        plaintext: bool = false;
        /// The identity that this client claims when TLS is disabled, as country/authority/system/role. If unset:
        /// GB/nca/development/bureau.
        plaintext_as: Option<String> = None, example "\"FR/dgpn/desk/partner\"";
        /// The client's certificate (PEM, with its intermediates).
        certificate: Option<PathBuf> = None, example "\"/etc/alertstore/tls/client.pem\"";
        /// The client's private key (PEM). Only the file's owner and group may have access to it.
        key: Option<PathBuf> = None, example "\"/etc/alertstore/tls/client.key\"";
        /// The cluster CA's certificate (PEM). The client connects only to nodes with a certificate from this CA.
        /// Append the CA's CRL to the file to reject revoked nodes.
        cluster_ca: Option<PathBuf> = None, example "\"/etc/alertstore/tls/cluster-ca.pem\"";
        /// The host name to expect in every node's certificate. Set it if the seeds are a tunnel or load balancer that
        /// the certificates do not name. If unset: the host that is dialled.
        server_name: Option<String> = None, example "\"node1.alerts.example\"";
        /// Serial numbers (hexadecimal) of node certificates to reject. Read when the client starts.
        deny_serials: Vec<String> = Vec::new();
    }
}

/// All that a client is told when it starts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ClientConfig {
    /// The cluster.
    pub cluster: ClusterSection,
    /// Who calls.
    #[serde(default)]
    pub caller: CallerSection,
    /// Trust.
    #[serde(default)]
    pub tls: ClientTlsSection,
}

impl ClientConfig {
    /// The file of a caller that has a directory of its own.
    pub fn of_caller(cluster_id: &str, seeds: Vec<String>, name: &str, role: &str, country: &str) -> Self {
        let purpose = match role {
            roles::OPERATOR => "cluster-operation",
            roles::SEARCH | roles::SEARCH_OPEN | roles::PARTNER => "border-control",
            _ => "alert-management",
        };
        let [certificate, key, cluster_ca] = crate::signing_request::CALLER_FILES.map(|it| Some(it.into()));
        Self {
            cluster: ClusterSection { seeds, data_centre: None, cluster_id: Some(cluster_id.into()) },
            caller: CallerSection {
                officer: Some(name.into()),
                purpose: Some(purpose.into()),
                agreement_id: (role == roles::PARTNER).then(|| format!("agreement-{}", country.to_lowercase())),
            },
            tls: ClientTlsSection { certificate, key, cluster_ca, ..Default::default() },
        }
    }
}

impl Config for ClientConfig {
    const SECTIONS: &'static [SectionDoc] = &[
        SectionDoc::of::<ClusterSection>("cluster"),
        SectionDoc::of::<CallerSection>("caller"),
        SectionDoc::of::<ClientTlsSection>("tls"),
    ];

    fn parse(text: &str, origin: &str) -> Result<Self, crate::ConfigError> {
        crate::load::parse(text, origin)
    }

    fn validate(&self) -> Vec<Fault> {
        let mut faults = Vec::new();
        self.cluster.check_bounds("cluster", &mut faults);
        self.seeds(&mut faults);
        self.files(&mut faults);
        faults
    }

    fn resolve_paths(&mut self, directory: &Path) {
        let tls = &mut self.tls;
        for path in [&mut tls.certificate, &mut tls.key, &mut tls.cluster_ca].into_iter().flatten() {
            *path = directory.join(&*path);
        }
    }

    fn sample() -> Self {
        let tls = |name: &str| Some(PathBuf::from("/etc/alertstore/tls").join(name));
        Self {
            cluster: ClusterSection {
                seeds: (1..=3).map(|node| format!("node{node}.alerts.example:7100")).collect(),
                data_centre: Some("lon".to_owned()),
                cluster_id: None,
            },
            caller: CallerSection::default(),
            tls: ClientTlsSection {
                certificate: tls("client.pem"),
                key: tls("client.key"),
                cluster_ca: tls("cluster-ca.pem"),
                ..ClientTlsSection::default()
            },
        }
    }
}

impl ClientConfig {
    fn seeds(&self, faults: &mut Vec<Fault>) {
        if self.cluster.seeds.is_empty() {
            faults.push(Fault::at("cluster.seeds", "is empty; name at least one node"));
        }
        for (index, seed) in self.cluster.seeds.iter().enumerate() {
            let path = format!("cluster.seeds[{index}]");
            match host_and_port(seed) {
                Err(message) => faults.push(Fault::at(path, message)),
                Ok((host, _)) if self.tls.plaintext && !is_loopback(host) => {
                    let message = format!("{host} is not a loopback address, which tls.plaintext = true requires");
                    faults.push(Fault::at(path, message));
                }
                Ok(_) => {}
            }
        }
    }

    fn files(&self, faults: &mut Vec<Fault>) {
        if let Some(Err(message)) = self.tls.plaintext_as.as_deref().map(plaintext::client_line) {
            faults.push(Fault::at("tls.plaintext_as", message));
        }
        for (path, set) in [
            ("tls.certificate", self.tls.certificate.is_some()),
            ("tls.key", self.tls.key.is_some()),
            ("tls.cluster_ca", self.tls.cluster_ca.is_some()),
        ] {
            if self.tls.plaintext && set {
                faults.push(Fault::at(path, "cannot be used with tls.plaintext = true; remove one of the two"));
            } else if !self.tls.plaintext && !set {
                faults.push(Fault::at(path, "is missing (for development on loopback: tls.plaintext = true)"));
            }
        }
        faults.extend(deny_faults(&self.tls.deny_serials));
    }
}

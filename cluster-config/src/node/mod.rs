//! A node's configuration: `node.toml`.
//!
//! * `sections`: the field definitions
//! * `raft_times`: Raft timers, derived from the round-trip time
//! * `validate`: constraints between fields; `ca_validate`: those of a CA's deny list and identity rules

mod backup;
mod ca_validate;
mod compare;
mod environment;
mod live;
mod live_source;
mod raft_times;
mod sections;
mod validate;

use std::path::Path;

pub use backup::{BackupSection, NO_STORE};
pub use environment::Environment;
pub use live::LiveSettings;
pub use live_source::LiveSourceTls;
pub use raft_times::RaftTimes;
pub use sections::{
    AdvertiseSection, ClientCa, ClusterSection, LimitsSection, ListenSection, LogFormat, LogSection, NodeSection,
    PolicySection, RaftSection, StorageSection, TlsSection,
};
use serde::{Deserialize, Serialize};

use crate::{fault::Fault, identity::roles, load::Config, settings::SectionDoc};

/// All that a node is told when it starts.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NodeConfig {
    /// Which node of which cluster.
    pub node: NodeSection,
    /// Where it listens.
    pub listen: ListenSection,
    /// How others reach it.
    #[serde(default)]
    pub advertise: AdvertiseSection,
    /// How the cluster forms, and where its leader runs.
    #[serde(default)]
    pub cluster: ClusterSection,
    /// What it keeps, and where.
    #[serde(default)]
    pub storage: StorageSection,
    /// Encrypted backups and the audit archive.
    #[serde(default, skip_serializing_if = "BackupSection::is_unused")]
    pub backup: BackupSection,
    /// Raft's timing.
    #[serde(default)]
    pub raft: RaftSection,
    /// Whom it trusts, and how it shows who it is.
    #[serde(default)]
    pub tls: TlsSection,
    /// How much work it takes on.
    #[serde(default)]
    pub limits: LimitsSection,
    /// What the authority that runs it has decided.
    #[serde(default)]
    pub policy: PolicySection,
    /// Its own messages.
    #[serde(default)]
    pub log: LogSection,
}

impl NodeConfig {
    /// host:port at which clients reach this node.
    pub fn client_address(&self) -> String {
        self.advertise.client.clone().unwrap_or_else(|| self.listen.client.to_string())
    }

    /// host:port at which other nodes reach this node.
    pub fn raft_address(&self) -> String {
        self.advertise.raft.clone().unwrap_or_else(|| self.listen.raft.to_string())
    }

    /// Raft's timers.
    pub fn raft_times(&self) -> RaftTimes {
        RaftTimes::of(&self.raft)
    }
}

impl ClusterSection {
    /// The Raft addresses of all listed members.
    pub fn addresses(&self) -> impl Iterator<Item = &String> {
        self.initial_members.iter().chain(self.other_members.iter().flatten())
    }
}

impl ClientCa {
    pub(crate) fn is_national(&self) -> bool {
        self.roles.iter().any(|role| role != roles::PARTNER)
    }
}

impl TlsSection {
    /// True if rules say which certificates are nodes. The cluster CA may then issue to others too.
    pub(crate) fn names_nodes(&self) -> bool {
        self.cluster_identities.iter().flatten().any(|rule| rule.node_id().is_some())
    }

    /// The one country whose client CAs grant national roles; `None` if there is no such CA.
    pub fn home_country(&self) -> Option<&str> {
        let national = self.client_cas.iter().filter(|ca| ca.is_national());
        // In an invalid file that names several, the errors are about the others.
        national.flat_map(|ca| &ca.countries).map(String::as_str).min_by_key(|country| *country != roles::HOME_COUNTRY)
    }

    /// The files that it names, each with its field.
    pub fn files(&self) -> impl Iterator<Item = (&'static str, &Path)> {
        let own = [
            ("certificate", &self.certificate),
            ("key", &self.key),
            ("cluster_ca", &self.cluster_ca),
            ("cluster_crl", &self.cluster_crl),
            ("token_key", &self.token_key),
        ];
        let own = own.into_iter().filter_map(|(field, path)| Some((field, path.as_deref()?)));
        let crls = self.client_cas.iter().filter_map(|authority| Some(("client_cas.crl", authority.crl.as_deref()?)));
        let own = own.chain(self.live_sources.iter().flatten().flat_map(LiveSourceTls::files));
        own.chain(self.client_cas.iter().map(|authority| ("client_cas", authority.path.as_path()))).chain(crls)
    }
}

impl Config for NodeConfig {
    const SECTIONS: &'static [SectionDoc] = &[
        SectionDoc::of::<NodeSection>("node"),
        SectionDoc::of::<ListenSection>("listen"),
        SectionDoc::of::<AdvertiseSection>("advertise"),
        SectionDoc::of::<ClusterSection>("cluster"),
        SectionDoc::of::<StorageSection>("storage"),
        SectionDoc::of::<BackupSection>("backup"),
        SectionDoc::of::<RaftSection>("raft"),
        SectionDoc::of::<TlsSection>("tls"),
        SectionDoc::list_of::<ClientCa>("tls.client_cas"),
        SectionDoc::of::<LimitsSection>("limits"),
        SectionDoc::of::<PolicySection>("policy"),
        SectionDoc::of::<LogSection>("log"),
    ];

    fn parse(text: &str, origin: &str) -> Result<Self, crate::ConfigError> {
        crate::load::parse(text, origin)
    }

    fn validate(&self) -> Vec<Fault> {
        validate::faults_of(self)
    }

    fn resolve_paths(&mut self, directory: &Path) {
        let storage = &mut self.storage;
        for path in [&mut storage.log_directory, &mut storage.state_directory, &mut storage.audit_directory] {
            *path = directory.join(&*path);
        }
        self.backup.resolve_paths(directory);
        let tls = &mut self.tls;
        for path in [&mut tls.certificate, &mut tls.key, &mut tls.cluster_ca, &mut tls.token_key].into_iter().flatten()
        {
            *path = directory.join(&*path);
        }
        tls.live_sources.iter_mut().flatten().for_each(|source| source.resolve_paths(directory));
        let crls = tls.client_cas.iter_mut().map(|authority| &mut authority.crl);
        for path in crls.chain([&mut tls.cluster_crl]).flatten() {
            *path = directory.join(&*path);
        }
        for authority in &mut tls.client_cas {
            authority.path = directory.join(&authority.path);
        }
    }

    fn sample() -> Self {
        sections::sample()
    }
}

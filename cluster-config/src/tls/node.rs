//! TLS configuration of a node.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, PoisonError, RwLock},
};

use rustls::{
    CertificateError, ClientConfig, Error, ServerConfig,
    client::{Resumption, danger::ServerCertVerifier},
    server::NoServerSessionStorage,
    sign::{CertifiedKey, SingleCertAndKey},
    version::TLS13,
};
use rustls_pki_types::UnixTime;

use super::{
    ALPN_HTTP1, ALPN_HTTP2, Reload, TlsError,
    ca::CaStatus,
    files::{Files, Named},
    live_source, provider, server_name,
    trusted::{Lists, Trust},
    verifier::{ClientVerifier, NodeVerifier},
};
use crate::{
    expiry::{End, Expiry, Kind},
    identity::{self, AddedCallers, Anchors, CrlVersions, DenyList, History, RecentCallers},
    node::{LiveSourceTls, NodeConfig, TlsSection},
};

/// Name of the cluster's own authority among the anchors.
pub(super) const CLUSTER_ANCHOR: &str = "cluster";

/// Everything that connections of a node need, read at one time.
#[derive(Debug)]
pub struct NodeTlsSet {
    /// For the port of clients and operators.
    pub client_port: Arc<ServerConfig>,
    /// Who may come to it.
    pub client_anchors: Arc<Anchors>,
    /// For the HTTP port, which admits the same callers as the client port.
    pub http_port: Arc<ServerConfig>,
    /// For the port of other nodes.
    pub raft_port: Arc<ServerConfig>,
    /// Who may come to it: nodes.
    pub raft_anchors: Arc<Anchors>,
    /// For connections to other nodes. Verifies that the other end is a node of the name asked for; that it is the
    /// node meant is for [`crate::identity::peer_identity`] after the handshake.
    pub connector: Arc<ClientConfig>,
    /// For connections to live sources, by source name in lower case.
    pub live_sources: BTreeMap<String, Arc<ClientConfig>>,
    /// Seals the tokens and cursors given to clients.
    pub token_key: [u8; 32],
    /// When this node's certificate, or one that vouches for it, runs out, in seconds since 1970.
    pub expires_s: i64,
    /// The cluster CA, then the client CAs.
    pub cas: Vec<CaStatus>,
    other_token_keys: Vec<[u8; 32]>,
    key: Arc<CertifiedKey>,
    verifier: Arc<NodeVerifier>,
    files: Files,
    trust: Trust,
    /// By source name: the ends of its certificate and of its CA.
    source_ends: BTreeMap<String, [Option<End>; 2]>,
    faults: Vec<String>,
    source_entries: Vec<LiveSourceTls>,
}

/// A node's TLS, which can be read again while it runs.
#[derive(Debug)]
pub struct NodeTls {
    own: Own,
    section: Mutex<TlsSection>,
    current: RwLock<Arc<NodeTlsSet>>,
    /// The history against which the current set was checked.
    history: Mutex<History>,
}

/// What this node's certificate has to say, from its start to its end.
#[derive(Debug)]
struct Own {
    node_id: u64,
    name: String,
    /// host:port at which clients reach it, and other nodes.
    addresses: [String; 2],
    lists: Lists,
}

impl NodeTls {
    /// Reads the files that `config.tls` names, and checks that the certificate is that of this node, at the addresses
    /// where others reach it.
    pub fn open(config: &NodeConfig) -> Result<Self, TlsError> {
        let own = Own {
            node_id: config.node.id,
            addresses: [config.client_address(), config.raft_address()],
            name: config.node.name.clone(),
            lists: Lists::default(),
        };
        let set = NodeTlsSet::read(&config.tls, &own, &History::default(), None)?;
        Ok(Self {
            history: Mutex::default(),
            own,
            section: Mutex::new(config.tls.clone()),
            current: RwLock::new(Arc::new(set)),
        })
    }

    /// The cluster's own revocations. They outlast reloads.
    pub fn deny_list(&self) -> &DenyList {
        &self.own.lists.denied
    }

    /// The callers that operators have added to the cluster. They outlast reloads.
    pub fn added_callers(&self) -> &AddedCallers {
        &self.own.lists.added
    }

    /// Everything in this node's files that expires, and the certificates of its recent callers.
    pub fn expiries(&self, now_s: i64) -> Vec<Expiry> {
        let set = self.current();
        let mut ends = vec![(Kind::Node, self.own.name.clone(), End::of(&set.key.cert))];
        for (name, [own, ca]) in &set.source_ends {
            ends.extend([(Kind::Source, name.clone(), *own), (Kind::Ca, format!("of the source {name}"), *ca)]);
        }
        let own = ends.into_iter().filter_map(|(kind, name, end)| Some(Expiry::new(kind, &name, end?, now_s)));
        own.chain(Expiry::of_cas(&set.cas, now_s))
            .chain(Expiry::of_callers(&self.callers().list(now_s), now_s))
            .collect()
    }

    /// The certificates that were presented at the client port and the HTTP port.
    pub fn callers(&self) -> &RecentCallers {
        &self.own.lists.recent
    }

    /// Fails if a record of `earlier` is unreadable, or if a CRL in force is older than one of them; a partner with
    /// such a CRL is refused instead. Returns the newest versions known.
    pub fn require_crls(&self, earlier: CrlVersions) -> Result<CrlVersions, TlsError> {
        let section = self.section.lock().unwrap_or_else(PoisonError::into_inner);
        let mut checked = self.history.lock().unwrap_or_else(PoisonError::into_inner);
        let mut history = checked.clone();
        history.extend(History::decode(&earlier).map_err(TlsError::Unfit)?.records().cloned());
        if history != *checked {
            let set = NodeTlsSet::read(&section, &self.own, &history, None)?;
            *self.current.write().unwrap_or_else(PoisonError::into_inner) = Arc::new(set);
        }
        *checked = self.current().trust.advance(history);
        Ok(checked.encode())
    }

    /// What a new connection uses.
    pub fn current(&self) -> Arc<NodeTlsSet> {
        self.current.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Checks that peers and clients would accept this node's certificate now.
    pub fn check_own(&self) -> Result<(), TlsError> {
        let set = self.current();
        check_own(&set.key, &set.raft_anchors, &set.verifier, &self.own)
    }

    /// Reads all the files again. When anything is wrong with them, what was in use stays in use.
    pub fn reload(&self) -> Result<Reload, TlsError> {
        let section = self.section.lock().unwrap_or_else(PoisonError::into_inner).clone();
        self.reload_with(&section)
    }

    /// As [`Self::reload`], with a section that was read again: for new authorities and a new deny list.
    pub fn reload_with(&self, section: &TlsSection) -> Result<Reload, TlsError> {
        // Held to the end: two reloads at a time must not leave the older one's files in use.
        let mut known = self.section.lock().unwrap_or_else(PoisonError::into_inner);
        let mut checked = self.history.lock().unwrap_or_else(PoisonError::into_inner);
        let history = self.current().trust.advance(checked.clone());
        let set = NodeTlsSet::read(section, &self.own, &history, Some(&self.current()))?;
        if set.files == self.current().files && *section == *known {
            return Ok(Reload::Unchanged);
        }
        *checked = history;
        *self.current.write().unwrap_or_else(PoisonError::into_inner) = Arc::new(set);
        *known = section.clone();
        Ok(Reload::Changed)
    }
}

impl NodeTlsSet {
    /// The later lines of the token key file. Tokens and signatures under these keys are accepted, but not made.
    pub fn other_token_keys(&self) -> &[[u8; 32]] {
        &self.other_token_keys
    }

    /// A text that is equal on nodes that admit the same callers with the same identities.
    pub fn trust_summary(&self) -> String {
        Vec::from_iter(self.client_anchors.summary().into_iter().chain(self.trust.lost_crls().to_vec())).join("\n")
    }

    /// This node's own certificate.
    pub fn issued(&self) -> Option<identity::Issued> {
        Some(identity::Issued::read(self.key.cert.first()?).ok()?.0)
    }

    /// One sentence for each partner and live source whose files are not in force.
    pub fn faults(&self) -> &[String] {
        &self.faults
    }

    /// One sentence for each revoked CA that is still in a CA file, each CRL that is in force but in no file, each CA
    /// of a partner that has another entry's rights, and each CA that is not supported.
    pub fn warnings(&self) -> Vec<String> {
        self.trust.warnings()
    }

    /// One sentence for each CA whose delta CRLs are not applied.
    pub fn delta_warnings(&self) -> Vec<String> {
        self.trust.delta_warnings()
    }

    fn read(section: &TlsSection, own: &Own, history: &History, before: Option<&Self>) -> Result<Self, TlsError> {
        let mut files = Files::default();
        let key = files.certified_key(
            Named::required(&section.certificate, "certificate")?,
            Named::required(&section.key, "key")?,
        )?;
        let key = Arc::new(key);
        let trust =
            Trust::read(&mut files, section, key.cert.first(), &own.lists, history, before.map(|it| &it.trust))?;
        let mut other_token_keys = files.secrets(Named::required(&section.token_key, "token_key")?)?;
        let token_key = other_token_keys.remove(0);

        let (mut faults, mut live_sources, mut source_ends) =
            (trust.faults().to_vec(), BTreeMap::new(), BTreeMap::new());
        let source_entries = section.live_sources.clone().unwrap_or_default();
        for entry in &source_entries {
            let name = entry.name.to_ascii_lowercase();
            match live_source::connector(&mut files, entry) {
                Ok((connector, ends)) => {
                    source_ends.insert(name.clone(), ends);
                    live_sources.insert(name, Arc::new(connector));
                }
                Err(error) => {
                    let kept =
                        before.filter(|it| it.source_entries.contains(entry)).and_then(|it| it.live_sources.get(&name));
                    let effect = if kept.is_some() { "keeps its earlier files" } else { "is unreachable" };
                    faults.push(format!("the live source '{name}' {effect}: {error}"));
                    source_ends.extend(kept.and(before).map(|it| (name.clone(), it.source_ends[&name])));
                    live_sources.extend(kept.map(|it| (name, it.clone())));
                }
            }
        }
        let (client_anchors, raft_anchors) = (trust.client_anchors.clone(), trust.raft_anchors.clone());
        let verifier =
            Arc::new(NodeVerifier::new(&trust.cluster.certificates, raft_anchors.clone()).map_err(TlsError::Unfit)?);
        check_own(&key, &raft_anchors, &verifier, own)?;
        let expires_s = identity::expires_s(&key.cert).map_err(|error| TlsError::Unfit(error.to_string()))?;

        let client_port = server_config(key.clone(), client_anchors.clone())?;
        let mut http_port = client_port.clone();
        // Common HTTP/2 clients fail their calls in flight on a GOAWAY, so a client that offers both gets HTTP/1.1.
        http_port.alpn_protocols.insert(0, ALPN_HTTP1.to_vec());

        Ok(Self {
            client_port: Arc::new(client_port),
            http_port: Arc::new(http_port),
            raft_port: Arc::new(server_config(key.clone(), raft_anchors.clone())?),
            connector: Arc::new(connector_config(key.clone(), verifier.clone())?),
            live_sources,
            source_entries,
            cas: trust.cas(),
            trust,
            source_ends,
            faults,
            client_anchors,
            raft_anchors,
            token_key,
            other_token_keys,
            expires_s,
            key,
            verifier,
            files,
        })
    }
}

/// A node with a wrong certificate would start and then be refused by every other, or by whoever calls it: better to
/// say so at once.
fn check_own(key: &CertifiedKey, nodes: &Anchors, verifier: &NodeVerifier, own: &Own) -> Result<(), TlsError> {
    let unfit = |reason: String| TlsError::Unfit(format!("this node's own certificate is unusable: {reason}"));
    let now = UnixTime::now();
    let identity = nodes.identify(&key.cert, now).map_err(|error| match error {
        identity::IdentityError::Subject { .. } => unfit(format!(
            "{error}. An ordinary certificate needs a rule in tls.cluster_identities: \
             {{ subject = [\"DNS=HOST\"], authority = \"NAME\", role = \"node:{}\" }}",
            identity::first_id(own.node_id)
        )),
        error => unfit(error.to_string()),
    })?;
    if let Some(found) = identity.node_id.filter(|found| !identity::certifies(*found, own.node_id)) {
        return Err(unfit(format!("it is for node {found}, but node.id is {}", own.node_id)));
    }
    let (certificate, intermediates) = key.cert.split_first().expect("an empty chain identifies nobody");
    for address in &own.addresses {
        verifier.verify_server_cert(certificate, intermediates, &server_name(address)?, &[], now).map_err(|error| {
            unfit(format!("callers that connect to {address} will reject it, because {}", why_no_server(&error)))
        })?;
    }
    Ok(())
}

fn why_no_server(error: &Error) -> String {
    use CertificateError as E;
    match error {
        Error::InvalidCertificate(E::NotValidForName | E::NotValidForNameContext { .. }) => {
            "this host is not among its subject alternative names".to_owned()
        }
        Error::InvalidCertificate(E::InvalidPurpose | E::InvalidPurposeContext { .. }) => {
            "it was not issued for servers".to_owned()
        }
        other => other.to_string(),
    }
}

fn server_config(key: Arc<CertifiedKey>, anchors: Arc<Anchors>) -> Result<ServerConfig, TlsError> {
    let mut config = ServerConfig::builder_with_provider(provider())
        .with_protocol_versions(&[&TLS13])
        .map_err(|error| TlsError::Unfit(error.to_string()))?
        .with_client_cert_verifier(Arc::new(ClientVerifier::new(anchors)))
        .with_cert_resolver(Arc::new(SingleCertAndKey::from(key)));
    config.alpn_protocols = vec![ALPN_HTTP2.to_vec()];
    config.session_storage = Arc::new(NoServerSessionStorage {});
    config.send_tls13_tickets = 0;
    Ok(config)
}

pub(super) fn connector_config(
    key: Arc<CertifiedKey>,
    verifier: Arc<dyn ServerCertVerifier>,
) -> Result<ClientConfig, TlsError> {
    let mut config = ClientConfig::builder_with_provider(provider())
        .with_protocol_versions(&[&TLS13])
        .map_err(|error| TlsError::Unfit(error.to_string()))?
        .dangerous() // rustls' word for a verifier of one's own; ours only adds to rustls' own.
        .with_custom_certificate_verifier(verifier)
        .with_client_cert_resolver(Arc::new(SingleCertAndKey::from(key)));
    config.alpn_protocols = vec![ALPN_HTTP2.to_vec()];
    config.resumption = Resumption::disabled();
    Ok(config)
}

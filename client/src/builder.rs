//! The client builder.

use std::{sync::Arc, time::Duration};

use alert_cluster_config::{
    ClientConfig,
    client::ClientTlsSection,
    host_and_port, plaintext,
    tls::{ClientPem, ClientTls},
};
use tokio::runtime::Handle;

use crate::{
    call::CallDefaults,
    client::AlertClient,
    connector::{Connector, PlaintextLoopback, TlsConnector},
    error::Error,
    limits,
    random::Random,
    routing::{Cluster, ConnectionSettings, Routing},
};

/// Builds an [`AlertClient`]. Seeds and a transport (TLS, plaintext or a custom connector) are required. Every other
/// setting has a default.
#[must_use]
#[derive(Default)]
pub struct AlertClientBuilder {
    seeds: Vec<String>,
    security: Security,
    pem: Option<ClientPem>,
    data_centre: Option<String>,
    reads_only_at_home: bool,
    cluster_id: Option<String>,
    connections_per_node: Option<usize>,
    without_multiplexing: bool,
    connect_timeout: Option<Duration>,
    look_at_certificates: Option<Duration>,
    defaults: CallDefaults,
    seed: Option<u64>,
}

#[derive(Default)]
enum Security {
    #[default]
    NotSaid,
    Section(ClientTlsSection),
    Connector(Arc<dyn Connector>),
}

impl AlertClientBuilder {
    /// Applies a configuration file: seeds, cluster id, data centre, TLS and caller.
    pub fn config(mut self, config: &ClientConfig) -> Self {
        self.seeds.clone_from(&config.cluster.seeds);
        self.data_centre.clone_from(&config.cluster.data_centre);
        self.cluster_id.clone_from(&config.cluster.cluster_id);
        let caller = &config.caller;
        self.defaults.officer_ref = caller.officer.clone().unwrap_or_default();
        self.defaults.purpose = caller.purpose.clone().unwrap_or_default();
        self.defaults.agreement_id = caller.agreement_id.clone().unwrap_or_default();
        self.tls(config.tls.clone())
    }

    /// Addresses (host:port) of some nodes. The client discovers the other nodes from them.
    pub fn seeds<S: Into<String>>(mut self, seeds: impl IntoIterator<Item = S>) -> Self {
        self.seeds = seeds.into_iter().map(Into::into).collect();
        self
    }

    /// Uses mutual TLS with PEM files. The files are read when the client is built and checked every minute. To rotate
    /// a certificate, overwrite its files.
    pub fn tls(mut self, files: ClientTlsSection) -> Self {
        self.security = Security::Section(files);
        self
    }

    /// Uses mutual TLS with certificates from memory. They take the place of the files in [`config`](Self::config) or
    /// [`tls`](Self::tls), whose `server_name` and `deny_serials` still apply. Rotate them with
    /// [`AlertClient::replace_certificates`].
    pub fn tls_pem(mut self, pem: ClientPem) -> Self {
        if matches!(self.security, Security::NotSaid) {
            self.security = Security::Section(ClientTlsSection::default());
        }
        self.pem = Some(pem);
        self
    }

    /// The expected cluster id. No call goes to another cluster. Default: the cluster that the seeds belong to.
    pub fn cluster_id(mut self, cluster_id: impl Into<String>) -> Self {
        self.cluster_id = Some(cluster_id.into());
        self
    }

    /// Uses plaintext, which is allowed for loopback addresses only. The caller is a United Kingdom bureau. For another
    /// caller, pass [`PlaintextLoopback::calling_as`] to [`AlertClientBuilder::connector`].
    pub fn plaintext_loopback(self) -> Self {
        self.connector(Arc::new(PlaintextLoopback::default()))
    }

    /// Uses a custom connector, for tests and simulation.
    pub fn connector(mut self, connector: Arc<dyn Connector>) -> Self {
        self.security = Security::Connector(connector);
        self
    }

    /// The client's data centre. Its nodes get the reads until they are busy.
    pub fn data_centre(mut self, name: impl Into<String>) -> Self {
        self.data_centre = Some(name.into());
        self
    }

    /// Sends reads only to nodes in the client's [data centre](Self::data_centre). They fail while none of those
    /// serves, and if only a load balancer is reachable. Writes still go to the leader.
    pub fn reads_only_at_home(mut self) -> Self {
        self.reads_only_at_home = true;
        self
    }

    /// Connections to each node, 1 to 32; default 1. Raise it if one connection's flow control or its single task
    /// limits throughput.
    pub fn connections_per_node(mut self, connections: usize) -> Self {
        self.connections_per_node = Some(connections);
        self
    }

    /// Sends every call as a unary RPC. By default, searches, gets and writes share one stream per connection, which
    /// costs the client and the node less CPU.
    pub fn without_multiplexing(mut self) -> Self {
        self.without_multiplexing = true;
        self
    }

    /// Timeout for opening a connection, including the handshake; default 4 s.
    pub fn connect_timeout(mut self, timeout: Duration) -> Self {
        self.connect_timeout = Some(timeout);
        self
    }

    /// How often the certificate files are checked for changes; default 60 s.
    pub fn look_at_certificates_every(mut self, interval: Duration) -> Self {
        self.look_at_certificates = Some(interval);
        self
    }

    /// Disables hedging. By default, a slow read is also sent to a second node, for at most one read in ten.
    pub fn without_hedges(mut self) -> Self {
        self.defaults.without_hedges = true;
        self
    }

    /// The officer or system that makes the calls.
    pub fn officer_ref(mut self, officer: impl Into<String>) -> Self {
        self.defaults.officer_ref = officer.into();
        self
    }

    /// The purpose of the calls: a value of the code list "purpose".
    pub fn purpose(mut self, purpose: impl Into<String>) -> Self {
        self.defaults.purpose = purpose.into();
        self
    }

    /// For partners: the agreement that calls are made under.
    pub fn agreement_id(mut self, agreement: impl Into<String>) -> Self {
        self.defaults.agreement_id = agreement.into();
        self
    }

    /// One deadline for every call; default: 5 s for reads, 15 s for writes, 60 s for administration, attachments,
    /// audit logs and statistics.
    pub fn deadline(mut self, deadline: Duration) -> Self {
        self.defaults.deadline = Some(deadline);
        self
    }

    /// Seeds the random numbers for jitter, the session id and search ids, so that a simulation is repeatable. Default:
    /// a seed from the operating system. Never set it outside a simulation: two clients with the same seed share a
    /// session.
    pub fn seed(mut self, seed: u64) -> Self {
        self.seed = Some(seed);
        self
    }

    /// Builds the client. Connections open on first use. Node discovery starts immediately, as a task on the current
    /// Tokio runtime.
    ///
    /// # Errors
    /// `CONFIGURATION` if there are no seeds, an address is malformed, no transport is set, a PEM file is unusable, a
    /// setting is out of range, or there is no Tokio runtime.
    ///
    /// ```
    /// use alert_client::{AlertClient, codes};
    ///
    /// # #[tokio::main(flavor = "current_thread")]
    /// # async fn main() {
    /// let client = AlertClient::builder()
    ///     .seeds(["127.0.0.1:7001", "127.0.0.1:7002"])
    ///     .plaintext_loopback()
    ///     .officer_ref("officer-4711")
    ///     .purpose("border-control")
    ///     .build()
    ///     .unwrap();
    /// assert_eq!(client.defaults().officer_ref, "officer-4711");
    /// assert_eq!(client.nodes().len(), 2, "only the seeds are known before discovery");
    ///
    /// let Err(error) = AlertClient::builder().seeds(["no-port"]).plaintext_loopback().build() else { panic!() };
    /// assert_eq!(error.code, codes::CONFIGURATION);
    /// assert_eq!(error.message, "'no-port' is not host:port");
    /// # }
    /// ```
    pub fn build(self) -> Result<AlertClient, Error> {
        if self.seeds.is_empty() {
            return Err(Error::configuration("no seeds: at least one node's address is needed"));
        }
        for seed in &self.seeds {
            host_and_port(seed).map_err(Error::configuration)?;
        }
        let connections_per_node = self.connections_per_node.unwrap_or(1);
        if !(1..=limits::CONNECTIONS_PER_NODE_MAX).contains(&connections_per_node) {
            return Err(Error::configuration(format!(
                "connections per node must be 1 to {}, got {connections_per_node}",
                limits::CONNECTIONS_PER_NODE_MAX
            )));
        }
        if self.defaults.deadline.is_some_and(|deadline| deadline.is_zero()) {
            return Err(Error::configuration("the deadline must be greater than zero"));
        }
        if self.reads_only_at_home && self.data_centre.is_none() {
            return Err(Error::configuration("reads can stay at home only if the client has a data centre"));
        }
        if Handle::try_current().is_err() {
            return Err(Error::configuration("no Tokio runtime: build the client inside one, or use BlockingClient"));
        }
        let mut tls = None;
        let connector: Arc<dyn Connector> = match self.security {
            Security::NotSaid => {
                return Err(Error::configuration(
                    "no transport is configured: set TLS certificates or enable plaintext",
                ));
            }
            Security::Section(section) if section.plaintext => {
                let caller = section.plaintext_as.as_deref().unwrap_or(plaintext::DEFAULT_CLIENT);
                Arc::new(PlaintextLoopback::calling_as(caller).map_err(Error::configuration)?)
            }
            Security::Section(section) => {
                let opened = match &self.pem {
                    Some(pem) => ClientTls::from_pem(&section, pem),
                    None => ClientTls::open(&section),
                };
                let opened = opened.map_err(|error| Error::configuration(error.to_string()))?;
                let connector = TlsConnector::new(tls.insert(Arc::new(opened)).clone());
                Arc::new(connector.expecting(section.server_name).map_err(Error::configuration)?)
            }
            Security::Connector(connector) => connector,
        };
        if self.pem.is_some() && tls.is_none() {
            return Err(Error::configuration("tls_pem cannot be combined with plaintext or a custom connector"));
        }
        let settings = ConnectionSettings {
            connector,
            connections_per_node,
            multiplexes: !self.without_multiplexing,
            connect_timeout: self.connect_timeout.unwrap_or(limits::CONNECT_TIMEOUT),
        };
        let cluster = Cluster {
            seeds: self.seeds,
            data_centre: self.data_centre,
            reads_only_at_home: self.reads_only_at_home,
            cluster_id: self.cluster_id,
        };
        let routing = Routing::new(settings, cluster, Random::new(self.seed));
        let look_at_certificates = self.look_at_certificates.unwrap_or(limits::CERTIFICATE_INTERVAL);
        if look_at_certificates.is_zero() {
            return Err(Error::configuration("the certificate check interval must be greater than zero"));
        }
        Ok(AlertClient::start(routing, self.defaults, tls, look_at_certificates))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn refusal(builder: AlertClientBuilder) -> String {
        match builder.build() {
            Ok(_) => panic!("built"),
            Err(error) => error.message.clone(),
        }
    }

    #[tokio::test]
    async fn a_client_says_in_one_sentence_what_is_wrong_with_its_settings() {
        let builder = AlertClient::builder;
        assert!(refusal(builder().plaintext_loopback()).contains("no seeds"));
        assert!(refusal(builder().seeds(["127.0.0.1:1"])).contains("no transport is configured"));
        assert!(refusal(builder().seeds(["node-1"]).plaintext_loopback()).contains("'node-1'"));
        assert!(refusal(builder().seeds(["a b:1"]).plaintext_loopback()).contains("'a b:1'"));
        let missing = ClientTlsSection {
            cluster_ca: Some("/nowhere/ca.pem".into()),
            certificate: Some("/nowhere/client.pem".into()),
            key: Some("/nowhere/client.key".into()),
            ..ClientTlsSection::default()
        };
        assert!(refusal(builder().seeds(["n:1"]).tls(missing)).contains("/nowhere/client.pem"));
        assert!(refusal(builder().seeds(["n:1"]).tls(ClientTlsSection::default())).contains("tls.certificate"));
        assert!(refusal(builder().seeds(["n:1"]).plaintext_loopback().reads_only_at_home()).contains("data centre"));
        let many = builder().seeds(["n:1"]).plaintext_loopback().connections_per_node(0);
        assert!(refusal(many).contains("1 to 32"));
    }

    #[test]
    fn a_client_without_a_runtime_is_refused_not_a_panic() {
        assert!(refusal(AlertClient::builder().seeds(["n:1"]).plaintext_loopback()).contains("runtime"));
    }
}

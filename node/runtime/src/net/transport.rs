//! Mutual TLS, or plain text on loopback (development only), and the identity of a connection's peer.

use std::{io, sync::Arc, time::Duration};

use alert_cluster_config::{
    NodeConfig,
    identity::{self, Anchors, Identity},
    plaintext,
    tls::{NodeTls, Reload, TlsError, is_distrust, server_name},
};
use alert_core::alert::{Caller, Role};
use rustls_pki_types::{CertificateDer, UnixTime};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::TcpStream,
    time::timeout,
};
use tokio_rustls::{TlsAcceptor, TlsConnector};

use super::held::HeldConnections;
use crate::seam::{Io, PeerIdentity, PeerTarget};

/// Time that a handshake may take.
pub(super) const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);

/// Which trust anchors a port accepts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Port {
    /// Clients and operators.
    Client,
    /// The same callers, over HTTP/JSON.
    Http,
    /// Nodes.
    Raft,
}

/// How this node's connections are secured.
pub enum Transport {
    /// TLS 1.3 with certificates on both sides.
    Tls { tls: Box<NodeTls>, clients: HeldConnections, nodes: HeldConnections },
    /// Plain text; the line this node sends first.
    Plaintext { line: String },
}

impl Transport {
    /// As configured.
    pub fn open(config: &NodeConfig) -> Result<Self, TlsError> {
        if config.tls.plaintext {
            let line = plaintext::line(
                "GB",
                "plaintext",
                &config.node.name,
                Role::Node.name(),
                Some(identity::first_id(config.node.id)),
            );
            return Ok(Self::Plaintext { line });
        }
        let tls = Box::new(NodeTls::open(config)?);
        Ok(Self::Tls { tls, clients: HeldConnections::default(), nodes: HeldConnections::default() })
    }

    /// The key that seals tokens. Plain text has nothing to hide: there it follows from the cluster's id.
    pub fn token_key(&self, cluster_id: &str) -> [u8; 32] {
        match self {
            Self::Tls { tls, .. } => tls.current().token_key,
            Self::Plaintext { .. } => *blake3::hash(cluster_id.as_bytes()).as_bytes(),
        }
    }

    /// The other keys under which tokens and signatures are accepted.
    pub fn other_token_keys(&self) -> Vec<[u8; 32]> {
        self.tls().map(|tls| tls.current().other_token_keys().to_vec()).unwrap_or_default()
    }

    /// The certificates and CAs; `None` without TLS.
    pub fn tls(&self) -> Option<&NodeTls> {
        match self {
            Self::Tls { tls, .. } => Some(tls),
            Self::Plaintext { .. } => None,
        }
    }

    /// Reads all that `config.tls` names again: certificates, CAs, CRLs, deny lists, identity rules and the token key.
    /// Closes the connections that they no longer admit, or that they give another identity.
    pub fn reload(&self, config: &NodeConfig) -> Result<Reload, TlsError> {
        match self {
            Self::Tls { tls, .. } => {
                let reload = tls.reload_with(&config.tls)?;
                self.check_held(Port::Client);
                self.check_held(Port::Raft);
                Ok(reload)
            }
            Self::Plaintext { .. } => Ok(Reload::Unchanged),
        }
    }

    /// Fails if the files of a partner or live source are not in force.
    pub fn check_partners(&self) -> Result<(), TlsError> {
        let faults = self.tls().map(|tls| tls.current().faults().join("; ")).unwrap_or_default();
        if faults.is_empty() { Ok(()) } else { Err(TlsError::Unfit(format!("only partners are affected: {faults}"))) }
    }

    /// Refuses these certificates from now on, and closes their connections.
    pub fn deny(&self, revoked: alert_core::state::Revoked) {
        if let Some(tls) = self.tls() {
            tls.deny_list()
                .set(revoked.into_iter().map(|(serial, issuer)| identity::Issued { serial, issuer }).collect());
            self.check_held(Port::Client);
            self.check_held(Port::Raft);
        }
    }

    /// Replaces the added callers, and closes the connections that lose their identity.
    pub fn admit(&self, callers: Vec<identity::AddedCaller>) {
        if let Some(tls) = self.tls() {
            tls.added_callers().set(callers);
            self.check_held(Port::Client);
        }
    }

    /// Ends the connections of `port`, to other nodes too where it is theirs, whose certificates are no longer good.
    pub(super) fn check_held(&self, port: Port) {
        if let Self::Tls { tls, clients, nodes } = self {
            let set = tls.current();
            match port {
                Port::Client => clients.check(&set.client_anchors),
                // Its connections are held and checked with those of the client port.
                Port::Http => {}
                Port::Raft => nodes.check(&set.raft_anchors),
            }
        }
    }

    /// The server's side of a new connection. `None` if the peer hung up before its first byte, as a TCP health check
    /// does.
    pub(super) async fn accept(
        &self,
        mut stream: TcpStream,
        port: Port,
    ) -> io::Result<Option<(Box<dyn Io>, PeerIdentity)>> {
        let handshake = async {
            if !stream.peek(&mut [0]).await.is_ok_and(|bytes| bytes > 0) {
                return Ok(None);
            }
            stream.set_nodelay(true)?;
            match self {
                Self::Plaintext { .. } => {
                    let identity = plaintext::parse(&read_line(&mut stream).await?).map_err(io::Error::other)?;
                    Ok(Some((Box::new(stream) as Box<dyn Io>, identity)))
                }
                Self::Tls { tls, clients, nodes } => {
                    let set = tls.current();
                    let (config, held) = match port {
                        Port::Client => (&set.client_port, clients),
                        Port::Http => (&set.http_port, clients),
                        Port::Raft => (&set.raft_port, nodes),
                    };
                    let remote = stream.peer_addr()?;
                    let stream = TlsAcceptor::from(Arc::clone(config)).accept(stream).await.inspect_err(|error| {
                        if port != Port::Raft && is_distrust(error) {
                            tls.callers().note_distrust(remote.ip(), UnixTime::now());
                        }
                    })?;
                    let chain = owned(stream.get_ref().1.peer_certificates().unwrap_or_default());
                    held.hold(chain, remote.to_string(), Box::new(stream), || anchors(tls, port)).map(Some)
                }
            }
        };
        let Some((stream, identity)) = within(handshake).await? else { return Ok(None) };
        let peer = peer(identity)?;
        if port == Port::Raft && peer.node_id.is_none() {
            return Err(io::Error::other(format!("{} is not a node, and this port is for nodes only", peer.caller)));
        }
        Ok(Some((stream, peer)))
    }

    /// The client's side: this node calls another.
    pub(super) async fn connect(&self, target: &PeerTarget, segment_bytes_max: Option<u32>) -> io::Result<Box<dyn Io>> {
        let connection = async {
            let mut stream = match segment_bytes_max {
                Some(bytes) => alert_cluster_config::resolve::connect_with_segments(&target.address, bytes).await?,
                None => alert_cluster_config::resolve::connect(&target.address).await?,
            };
            stream.set_nodelay(true)?;
            match self {
                Self::Plaintext { line } => {
                    stream.write_all(line.as_bytes()).await?;
                    Ok(Box::new(stream) as Box<dyn Io>)
                }
                Self::Tls { tls, nodes, .. } => {
                    let name = server_name(&target.address).map_err(io::Error::other)?;
                    let connector = TlsConnector::from(Arc::clone(&tls.current().connector));
                    let stream = connector.connect(name, stream).await?;
                    let chain = owned(stream.get_ref().1.peer_certificates().unwrap_or_default());
                    let (stream, peer) =
                        nodes.hold(chain, target.address.clone(), Box::new(stream), || anchors(tls, Port::Raft))?;
                    let (expected, found) = (target.node_id, peer.node_id.unwrap_or(0));
                    if expected != 0 && !identity::certifies(found, expected) {
                        return Err(io::Error::other(identity::IdentityError::OtherNode { expected, found }));
                    }
                    Ok(stream)
                }
            }
        };
        within(connection).await
    }
}

/// The anchors that are in force for `port` now.
fn anchors(tls: &NodeTls, port: Port) -> Arc<Anchors> {
    let set = tls.current();
    Arc::clone(match port {
        Port::Client | Port::Http => &set.client_anchors,
        Port::Raft => &set.raft_anchors,
    })
}

fn owned(chain: &[CertificateDer<'_>]) -> Vec<CertificateDer<'static>> {
    chain.iter().map(|certificate| certificate.clone().into_owned()).collect()
}

async fn within<T>(handshake: impl Future<Output = io::Result<T>>) -> io::Result<T> {
    let late = |_| io::Error::new(io::ErrorKind::TimedOut, "the handshake timed out");
    timeout(HANDSHAKE_TIMEOUT, handshake).await.map_err(late)?
}

async fn read_line(stream: &mut TcpStream) -> io::Result<String> {
    let mut line = Vec::new();
    loop {
        match stream.read_u8().await? {
            b'\n' => break,
            byte if line.len() < plaintext::LINE_BYTES_MAX => line.push(byte),
            _ => return Err(io::Error::other("the first line is too long")),
        }
    }
    String::from_utf8(line).map_err(io::Error::other)
}

fn peer(identity: Identity) -> io::Result<PeerIdentity> {
    let role = identity.role.parse().map_err(io::Error::other)?;
    Ok(PeerIdentity {
        caller: Caller { country: identity.country, authority: identity.authority, system: identity.system, role },
        node_id: identity.node_id,
        certificate_serial: identity.serial,
    })
}

//! The simulated network: turmoil's TCP behind the node's and the client's seams. There is no TLS. A node is identified
//! by its address. Clients share hosts, so each is identified by a port that only it calls.

use std::{
    collections::{BTreeMap, BTreeSet},
    io,
    net::{IpAddr, Ipv4Addr},
    sync::Arc,
    time::Duration,
};

use alert_core::alert::{Caller, Role};
use alert_runtime::seam::{Accepted, Connector, Io, Listener, PeerIdentity, PeerTarget, SourceConnector, SourceTarget};
use futures::future::{BoxFuture, select_all, try_join_all};
use parking_lot::Mutex;
use rand::{SeedableRng, rngs::SmallRng};
use tokio::time::sleep;
use turmoil::net::{TcpListener, TcpStream};

use super::shaping::{self, Shape};

/// Ports of every node.
pub const CLIENT_PORT: u16 = 7001;
pub const RAFT_PORT: u16 = 7002;

/// The hosts of all clients. Client number N runs on host N modulo their count.
pub(super) const CLIENT_HOSTS: [&str; 2] = ["clients-a", "clients-b"];
/// Client number N reaches a node's client port at this port plus N.
const FIRST_OWN_PORT: u16 = 8000;
const CLIENTS_MAX: u16 = 24;

/// A connection attempt that nobody answers is given up after this.
const SILENCE: Duration = Duration::from_secs(3);

/// A node's name in the simulated network.
pub fn node_name(id: u64) -> String {
    format!("node-{id}")
}

/// host:port of a node's port.
pub fn address(id: u64, port: u16) -> String {
    format!("{}:{port}", node_name(id))
}

/// Who is who, and which ways are cut. Clones share it.
#[derive(Clone, Default)]
pub struct Directory(Arc<Mutex<Known>>);

#[derive(Default)]
struct Known {
    nodes: BTreeMap<IpAddr, PeerIdentity>,
    /// By number. A client's name is its certificate's serial.
    clients: Vec<PeerIdentity>,
    /// (from, to) by host name: messages do not arrive.
    cut: BTreeSet<(String, String)>,
    /// Both directions of the connections that a host opens to a node. `None` in a run that shapes no link.
    shapes: Option<BTreeMap<(String, u64), Shapes>>,
}

type Shapes = [Arc<Mutex<Shape>>; 2];

impl Directory {
    /// With `is_shaped`, [`Self::shape`] acts on the links between nodes.
    pub fn new(is_shaped: bool) -> Self {
        Self(Arc::new(Mutex::new(Known { shapes: is_shaped.then(BTreeMap::new), ..Known::default() })))
    }

    /// Sets the added round trip and the bandwidth of the connections that one node opens to another.
    pub fn shape(&self, from: u64, to: u64, round_trip: Duration, bits_per_second: Option<u32>) {
        for shape in self.shapes(&node_name(from), to).expect("the run shapes its links") {
            let mut shape = shape.lock();
            (shape.delay, shape.bits_per_second) = (round_trip / 2, bits_per_second);
        }
    }

    /// Limits the size of the packets from one node to another, on the connections of both.
    pub fn limit_packets(&self, from: u64, to: u64, bytes_max: Option<usize>) {
        self.change_direction(from, to, |shape| shape.packet_bytes_max = bytes_max);
    }

    /// Loses packets from one node to another, likewise.
    pub fn lose_packets(&self, from: u64, to: u64, percent: u32, chance: &mut SmallRng) {
        self.change_direction(from, to, |shape| shape.loss = Some((percent, SmallRng::from_rng(chance))));
    }

    fn change_direction(&self, from: u64, to: u64, mut change: impl FnMut(&mut Shape)) {
        let [own, theirs] =
            [(from, to), (to, from)].map(|(a, b)| self.shapes(&node_name(a), b).expect("the run shapes its links"));
        [&own[0], &theirs[1]].into_iter().for_each(|shape| change(&mut shape.lock()));
    }

    /// A new process has a new clock, and shapes hold times.
    pub fn forget_shapes(&self, host: &str) {
        self.0.lock().shapes.iter_mut().for_each(|shapes| shapes.retain(|(from, _), _| from != host));
    }

    fn shapes(&self, from: &str, to: u64) -> Option<Shapes> {
        Some(self.0.lock().shapes.as_mut()?.entry((from.to_owned(), to)).or_default().clone())
    }

    /// Notes a node.
    pub fn add_node(&self, id: u64, ip: IpAddr) {
        let name = node_name(id);
        let caller = Caller { country: "GB".into(), authority: "test".into(), system: name.clone(), role: Role::Node };
        self.0.lock().nodes.insert(ip, PeerIdentity { caller, node_id: Some(id), certificate_serial: name });
    }

    /// Notes a client, or replaces the one of that name. Returns the position of its host in [`CLIENT_HOSTS`].
    pub(super) fn add_client(&self, name: &str, caller: Caller) -> usize {
        let peer = PeerIdentity { caller, node_id: None, certificate_serial: name.to_owned() };
        let (known, clients) = (self.client_number(name), &mut self.0.lock().clients);
        let number = known.unwrap_or(clients.len());
        assert!(number < CLIENTS_MAX.into(), "raise CLIENTS_MAX");
        match clients.get_mut(number) {
            Some(client) => *client = peer,
            None => clients.push(peer),
        }
        number % CLIENT_HOSTS.len()
    }

    fn client_number(&self, name: &str) -> Option<usize> {
        self.0.lock().clients.iter().position(|client| client.certificate_serial == name)
    }

    /// Notes that messages from one host to another do not arrive.
    pub fn cut(&self, from: &str, to: &str, is_cut: bool) {
        let mut known = self.0.lock();
        let way = (from.to_owned(), to.to_owned());
        if is_cut {
            known.cut.insert(way)
        } else {
            known.cut.remove(&way)
        };
    }

    /// The peer at `ip` that has called `port`.
    fn identify(&self, ip: IpAddr, port: u16) -> Option<PeerIdentity> {
        let known = self.0.lock();
        match port.checked_sub(FIRST_OWN_PORT) {
            Some(number) => known.clients.get(usize::from(number)).cloned(),
            None => known.nodes.get(&ip).cloned(),
        }
    }

    fn is_cut(&self, from: &str, to: &str) -> bool {
        let known = self.0.lock();
        let way = |a: &str, b: &str| known.cut.contains(&(a.to_owned(), b.to_owned()));
        way(from, to) || way(to, from)
    }
}

/// A node's port.
pub struct SimListener {
    listeners: Vec<TcpListener>,
    directory: Directory,
    port: u16,
}

impl SimListener {
    pub async fn bind(directory: Directory, port: u16) -> io::Result<Self> {
        let own_ports = (FIRST_OWN_PORT..FIRST_OWN_PORT + CLIENTS_MAX).filter(|_| port == CLIENT_PORT);
        let listeners = own_ports.chain([port]).map(|port| TcpListener::bind((Ipv4Addr::UNSPECIFIED, port)));
        Ok(Self { listeners: try_join_all(listeners).await?, directory, port })
    }
}

impl Listener for SimListener {
    fn accept(&mut self) -> BoxFuture<'_, io::Result<Accepted>> {
        Box::pin(async {
            loop {
                let accepts = self.listeners.iter().map(|listener| Box::pin(listener.accept()));
                let (stream, from) = select_all(accepts).await.0?;
                // The Raft port takes nodes only, as the certificates have it.
                match self.directory.identify(from.ip(), stream.local_addr()?.port()) {
                    Some(mut peer) => {
                        // Only the partner's nodes call a client port.
                        if self.port == CLIENT_PORT && peer.node_id.take().is_some() {
                            peer.caller = crate::clients::Task::WatchPartner.caller("store");
                        }
                        return Ok(Accepted { stream: Box::new(stream), peer, remote_address: from.to_string() });
                    }
                    None => drop(stream),
                }
            }
        })
    }
}

/// Connects from one host to others.
#[derive(Clone)]
pub struct SimConnector {
    pub directory: Directory,
    /// The name of a node or of a client.
    pub from: String,
}

impl SimConnector {
    async fn open(self, address: String) -> io::Result<TcpStream> {
        let (host, port) = address.rsplit_once(':').ok_or_else(|| io::Error::other("an address is host:port"))?;
        let port: u16 = port.parse().map_err(io::Error::other)?;
        let client = self.directory.client_number(&self.from);
        let from = client.map_or(&*self.from, |number| CLIENT_HOSTS[number % CLIENT_HOSTS.len()]);
        let port = client.filter(|_| port == CLIENT_PORT).map_or(port, |number| FIRST_OWN_PORT + number as u16);
        if self.directory.is_cut(from, host) {
            // Nothing tells a caller that its packets are lost.
            sleep(SILENCE).await;
            return Err(io::ErrorKind::TimedOut.into());
        }
        TcpStream::connect((host, port)).await
    }
}

impl Connector for SimConnector {
    fn connect(&self, target: PeerTarget) -> BoxFuture<'static, io::Result<Box<dyn Io>>> {
        self.open_peer(target, None)
    }

    fn connect_with_segments(&self, target: PeerTarget, bytes_max: u32) -> BoxFuture<'static, io::Result<Box<dyn Io>>> {
        self.open_peer(target, Some(bytes_max))
    }
}

impl SimConnector {
    fn open_peer(&self, target: PeerTarget, segment_bytes: Option<u32>) -> BoxFuture<'static, io::Result<Box<dyn Io>>> {
        let this = self.clone();
        Box::pin(async move {
            let target = PeerTarget { node_id: alert_cluster_config::identity::first_id(target.node_id), ..target };
            if target.node_id != 0 && target.address != address(target.node_id, RAFT_PORT) {
                return Err(io::Error::other("the other end has the certificate of another node"));
            }
            let shapes = this.directory.shapes(&this.from, target.node_id);
            let mut stream = this.open(target.address).await?;
            let Some([there, back]) = shapes else { return Ok(Box::new(stream) as Box<dyn Io>) };
            let (near, mut far) = shaping::connection(there, back, segment_bytes);
            tokio::spawn(async move { tokio::io::copy_bidirectional(&mut far, &mut stream).await });
            Ok(Box::new(near))
        })
    }
}

impl alert_client::Connector for SimConnector {
    fn connect(&self, address: &str) -> alert_client::BoxFuture<io::Result<Box<dyn alert_client::Io>>> {
        let (this, address) = (self.clone(), address.to_owned());
        Box::pin(async move { Ok(Box::new(this.open(address).await?) as Box<dyn alert_client::Io>) })
    }
}

impl SourceConnector for SimConnector {
    fn connect(&self, target: SourceTarget) -> BoxFuture<'static, io::Result<Box<dyn Io>>> {
        Connector::connect(self, PeerTarget::any_at(&target.address))
    }
}

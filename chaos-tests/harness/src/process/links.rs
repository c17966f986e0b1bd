//! Network partitions without root. A small TCP proxy in front of each node's ports identifies the process behind each
//! connection. It holds back the bytes of a partitioned link, delays those of a slow link and paces those of a thin one.
//!
//! A partitioned link drops no data and closes no connection, which is how total packet loss looks to an application.
//! Both ends wait, and resume when the link heals. A new connection over a partitioned link opens, because the kernel
//! accepts it for the proxy, but carries no data. Each direction can be partitioned separately.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    net::SocketAddr,
    path::PathBuf,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use alert_cluster_config::NodeConfig;
use anyhow::Context;
use rand::{Rng, SeedableRng, rngs::SmallRng};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::{
        TcpListener, TcpStream,
        tcp::{OwnedReadHalf, OwnedWriteHalf},
    },
    sync::{Mutex, mpsc, watch},
    task::{JoinHandle, JoinSet},
    time::{Instant, sleep_until},
};

use super::{LocalCluster, NodeProcess, socket_inode::socket_inode};

/// Stands for this process, and so for every client in it.
pub const CLIENTS: u64 = 0;
/// Where the proxies of a node listen, counted from its client port.
const CLIENT_PROXY: u16 = 3;
const RAFT_PROXY: u16 = 4;
/// Bytes that are carried at a time.
const CHUNK_BYTES: usize = 64 * 1024;
/// The same on a thin link.
const PACKET_BYTES: usize = 4096;

/// The payload of one TCP segment.
const SEGMENT_BYTES: usize = 1448;
/// Linux retransmits after this time plus a round trip.
const RETRANSMISSION_MIN: Duration = Duration::from_millis(200);

/// Chunks on their way over a slow link, at most.
const CHUNKS_UNDER_WAY: usize = 256;

/// What is wrong with which directed links: (from, to).
#[derive(Debug, Clone, Default)]
struct Faults {
    cut: BTreeSet<(u64, u64)>,
    late: BTreeMap<(u64, u64), Duration>,
    thin: BTreeMap<(u64, u64), Arc<Bandwidth>>,
    impaired: Vec<Arc<Impaired>>,
    bytes: Arc<AtomicU64>,
}

/// What is wrong with some directed links. TCP hides a lost packet, so each fault shows as bytes that are late.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct Impairment {
    pub is_cut: bool,
    pub delay: Duration,
    /// A lost packet arrives after a retransmission timeout, and holds back its connection until then.
    pub loss_percent: f64,
    /// All the links share it.
    pub kbit_per_s: Option<u32>,
    /// A larger packet is sent again in vain, and holds back its connection until the fault ends.
    pub packet_bytes_max: Option<usize>,
}

/// An [`Impairment`] that is in place.
#[derive(Debug)]
pub struct Impaired {
    links: BTreeSet<(u64, u64)>,
    settings: Impairment,
    bandwidth: Option<Bandwidth>,
    /// Packets so far, which decide the losses.
    packets: AtomicU64,
    bytes: AtomicU64,
}

impl Impaired {
    /// The bytes that it has delayed or held back.
    pub fn affected_bytes(&self) -> u64 {
        self.bytes.load(Ordering::Relaxed)
    }

    fn holds_back(&self, bytes: usize) -> bool {
        self.settings.is_cut || self.settings.packet_bytes_max.is_some_and(|most| bytes > most)
    }

    /// Waits for the bandwidth, and returns the further delay of these bytes.
    async fn send(&self, bytes: usize) -> Duration {
        let Impairment { delay, loss_percent, kbit_per_s, .. } = self.settings;
        if let Some(bandwidth) = &self.bandwidth {
            bandwidth.send(bytes).await;
        }
        // The golden ratio spreads the losses evenly, without a period.
        let is_lost = |_| {
            let draw = self.packets.fetch_add(1, Ordering::Relaxed).wrapping_add(1).wrapping_mul(0x9e37_79b9_7f4a_7c15);
            100.0 * (draw as f64) < loss_percent * u64::MAX as f64
        };
        let has_loss = (0..bytes.div_ceil(SEGMENT_BYTES)).filter(|packet| is_lost(*packet)).count() > 0;
        if self.holds_back(bytes) || has_loss || !delay.is_zero() || kbit_per_s.is_some() {
            self.bytes.fetch_add(bytes as u64, Ordering::Relaxed);
        }
        if !has_loss {
            return delay;
        }
        // A retransmission can be lost too, and then the wait doubles.
        let mut random = SmallRng::seed_from_u64(self.packets.load(Ordering::Relaxed));
        let further_losses = (0..4).take_while(|_| random.random_bool(loss_percent / 100.0)).count();
        delay + (2 * delay + RETRANSMISSION_MIN) * ((2 << further_losses) - 1)
    }
}

/// The capacity of one directed link. Its connections take turns.
#[derive(Debug)]
struct Bandwidth {
    kbit_per_s: u32,
    free_at: Mutex<Instant>,
}

impl Bandwidth {
    /// Returns when the link has sent this many more bytes.
    async fn send(&self, bytes: usize) {
        let mut free_at = self.free_at.lock().await;
        // A timer that fires late must not lower the rate.
        let start = (*free_at).max(Instant::now() - Duration::from_millis(2));
        *free_at = start + Duration::from_millis(8 * bytes as u64) / self.kbit_per_s;
        sleep_until(*free_at).await;
    }
}

impl Faults {
    fn carries(&self, link: (u64, u64), bytes: usize) -> bool {
        !self.cut.contains(&link) && self.impairments(link).all(|it| !it.holds_back(bytes))
    }

    fn impairments(&self, link: (u64, u64)) -> impl Iterator<Item = &Arc<Impaired>> {
        self.impaired.iter().filter(move |it| it.links.contains(&link))
    }
}

/// The links between the nodes of a cluster, and between its clients and each node. Dropping it closes all of them.
#[derive(Default)]
pub struct Links {
    faults: watch::Sender<Faults>,
    nodes: Nodes,
    owners: Owners,
    /// By the address that they listen on.
    proxies: BTreeMap<SocketAddr, JoinHandle<()>>,
}

/// The nodes behind proxies. Each proxy also sees the nodes that are added later.
type Nodes = watch::Sender<Vec<Process>>;

/// A node's id, and a function that returns its current process id.
type Process = (u64, Box<dyn Fn() -> Option<u32> + Send + Sync>);

impl Links {
    /// Puts proxies in front of all nodes of a cluster that is written and not yet started, on the current runtime.
    pub async fn of(cluster: &LocalCluster) -> anyhow::Result<Self> {
        let mut links = Self::default();
        for node in cluster.nodes() {
            links.add(&node).await?;
        }
        Ok(links)
    }

    /// Puts proxies in front of a node that is not yet started. They replace those of an earlier node at its addresses.
    pub async fn add(&mut self, node: &Arc<NodeProcess>) -> anyhow::Result<()> {
        let config = node.config()?;
        let (client, raft) = (config.listen.client, config.listen.raft);
        let at = |offset| SocketAddr::new(client.ip(), client.port() + offset);
        let process = node.clone();
        self.add_process(node.id(), move || process.pid());
        // No member dials a client port. A lookup for each reconnecting client would stall all links.
        self.listen(at(CLIENT_PROXY), Some(CLIENTS), node.id(), client).await?;
        self.listen(at(RAFT_PROXY), None, node.id(), raft).await?;
        node.configure(|config: &mut NodeConfig| {
            config.advertise.client = Some(at(CLIENT_PROXY).to_string());
            config.advertise.raft = Some(at(RAFT_PROXY).to_string());
        })
    }

    /// Opens another proxy to a node's client port, and returns its address. Its connections count as coming from
    /// `from`, a number that no node has. So the links of a group of clients can be cut or delayed separately.
    pub async fn add_client_link(&mut self, from: u64, node: &NodeProcess) -> anyhow::Result<SocketAddr> {
        let behind = node.config()?.listen.client;
        self.listen(SocketAddr::new(behind.ip(), 0), Some(from), node.id(), behind).await
    }

    /// Makes the connections of a process count as coming from node `id`.
    pub fn add_process(&self, id: u64, pid: impl Fn() -> Option<u32> + Send + Sync + 'static) {
        self.nodes.send_modify(|nodes| nodes.push((id, Box::new(pid))));
    }

    /// Opens a proxy at `at` to the port `behind` of node `to`, and returns its address.
    pub async fn listen(
        &mut self,
        at: SocketAddr,
        from: Option<u64>,
        to: u64,
        behind: SocketAddr,
    ) -> anyhow::Result<SocketAddr> {
        if let Some(earlier) = self.proxies.remove(&at) {
            earlier.abort();
            // Its port is free once the task has ended.
            let _ = earlier.await;
        }
        let listener = TcpListener::bind(at).await.with_context(|| at.to_string())?;
        let address = listener.local_addr()?;
        let proxy = Proxy {
            from,
            to,
            behind,
            nodes: self.nodes.clone(),
            owners: self.owners.clone(),
            faults: self.faults.clone(),
        };
        self.proxies.insert(address, tokio::spawn(proxy.run(listener)));
        Ok(address)
    }

    /// Undoes [`Self::cut`] for one direction of one link.
    pub fn reconnect(&self, from: u64, to: u64) {
        self.faults.send_modify(|faults| {
            faults.cut.remove(&(from, to));
        });
    }

    /// Nothing that `from` sends reaches `to` any more.
    pub fn cut(&self, from: u64, to: u64) {
        self.faults.send_modify(|faults| {
            faults.cut.insert((from, to));
        });
    }

    /// What `from` sends reaches `to` later by `time`.
    pub fn delay(&self, from: u64, to: u64, time: Duration) {
        self.faults.send_modify(|faults| {
            faults.late.insert((from, to), time);
        });
    }

    /// Limits the bandwidth from `from` to `to`.
    pub fn throttle(&self, from: u64, to: u64, kbit_per_s: u32) {
        self.faults.send_modify(|faults| {
            faults.thin.insert((from, to), Arc::new(Bandwidth { kbit_per_s, free_at: Instant::now().into() }));
        });
    }

    /// Impairs these links, each given as (from, to), until [`Self::repair`].
    pub fn impair(&self, links: BTreeSet<(u64, u64)>, settings: Impairment) -> Arc<Impaired> {
        let bandwidth = settings.kbit_per_s.map(|kbit_per_s| Bandwidth { kbit_per_s, free_at: Instant::now().into() });
        let impaired = Arc::new(Impaired { links, settings, bandwidth, packets: 0.into(), bytes: 0.into() });
        self.faults.send_modify(|faults| faults.impaired.push(impaired.clone()));
        impaired
    }

    pub fn repair(&self, impaired: &Arc<Impaired>) {
        self.faults.send_modify(|faults| faults.impaired.retain(|it| !Arc::ptr_eq(it, impaired)));
    }

    /// Neither hears the other.
    pub fn cut_both_ways(&self, one: u64, other: u64) {
        self.cut(one, other);
        self.cut(other, one);
    }

    /// The node hears no other node, and none hears it. Clients still reach it.
    pub fn part_from_nodes(&self, node: u64) {
        for other in self.nodes.borrow().iter().filter(|other| other.0 != node) {
            self.cut_both_ways(node, other.0);
        }
    }

    /// The node is cut off from everybody.
    pub fn isolate(&self, node: u64) {
        self.part_from_nodes(node);
        self.cut_both_ways(CLIENTS, node);
    }

    /// The TCP payload of all links in both directions, since the last [`Self::heal`].
    pub fn bytes_sent(&self) -> u64 {
        self.faults.borrow().bytes.load(Ordering::Relaxed)
    }

    /// All links carry again, without delay.
    pub fn heal(&self) {
        self.faults.send_replace(Faults::default());
    }
}

impl Drop for Links {
    fn drop(&mut self) {
        self.proxies.values().for_each(JoinHandle::abort);
    }
}

/// The last result of [`open_files`]. One scan serves a whole burst of connections, at all proxies.
type Owners = Arc<Mutex<BTreeMap<PathBuf, u64>>>;

struct Proxy {
    /// The sender of every connection. `None`: it is looked up for each connection.
    from: Option<u64>,
    to: u64,
    behind: SocketAddr,
    nodes: Nodes,
    owners: Owners,
    faults: watch::Sender<Faults>,
}

impl Proxy {
    /// Which node's process has the connection from `peer` to `here`; [`CLIENTS`] for any other process.
    async fn process_of(&self, peer: SocketAddr, here: SocketAddr) -> anyhow::Result<u64> {
        let socket = PathBuf::from(format!("socket:[{}]", socket_inode(peer, here)?));
        let mut owners = self.owners.lock().await;
        if !owners.contains_key(&socket) {
            let pids = self.nodes.borrow().iter().filter_map(|(id, pid)| Some((*id, pid()?))).collect();
            *owners = tokio::task::spawn_blocking(|| open_files(pids)).await?;
        }
        Ok(owners.get(&socket).copied().unwrap_or(CLIENTS))
    }

    async fn run(self, listener: TcpListener) {
        // Its connections end with it.
        let mut connections = JoinSet::new();
        while let Ok((near, peer)) = listener.accept().await {
            while connections.try_join_next().is_some() {}
            let Ok(here) = near.local_addr() else { continue };
            let from = if let Some(from) = self.from { Ok(from) } else { self.process_of(peer, here).await };
            let from = match from {
                Ok(from) => from,
                Err(error) => {
                    eprintln!("a connection from {peer} is refused: {error:#}");
                    continue;
                }
            };
            let (to, behind, faults) = (self.to, self.behind, self.faults.clone());
            connections.spawn(async move {
                let both = |faults: &Faults| faults.carries((from, to), 0) && faults.carries((to, from), 0);
                if faults.subscribe().wait_for(both).await.is_err() {
                    return;
                }
                let Ok(far) = TcpStream::connect(behind).await else { return };
                if near.set_nodelay(true).is_err() || far.set_nodelay(true).is_err() {
                    return;
                }
                // A caller's maximum segment size holds for its packets in both directions.
                let segment_bytes = socket2::SockRef::from(&near).tcp_mss().map_or(CHUNK_BYTES, |it| it as usize);
                let most = if segment_bytes < SEGMENT_BYTES { segment_bytes } else { CHUNK_BYTES };
                let ((near_in, near_out), (far_in, far_out)) = (near.into_split(), far.into_split());
                tokio::join!(
                    carry(near_in, far_out, (from, to), most, faults.subscribe()),
                    carry(far_in, near_out, (to, from), most, faults.subscribe()),
                );
            });
        }
    }
}

/// Carries bytes while the link is whole; an end is a message like any other.
async fn carry(
    from: OwnedReadHalf,
    to: OwnedWriteHalf,
    link: (u64, u64),
    chunk_bytes: usize,
    faults: watch::Receiver<Faults>,
) {
    let (sender, receiver) = mpsc::channel(CHUNKS_UNDER_WAY);
    let delay = faults.clone();
    tokio::join!(take(from, sender, link, chunk_bytes, delay), give(receiver, to, link, faults));
}

/// Empty at the end of the stream.
type Chunk = (Instant, Vec<u8>);

async fn take(
    mut from: OwnedReadHalf,
    chunks: mpsc::Sender<Chunk>,
    link: (u64, u64),
    chunk_bytes: usize,
    faults: watch::Receiver<Faults>,
) {
    let mut chunk = vec![0; chunk_bytes];
    loop {
        let thin = faults.borrow().thin.get(&link).cloned();
        let is_thin = thin.is_some() || faults.borrow().impairments(link).any(|it| it.bandwidth.is_some());
        let most = if is_thin { PACKET_BYTES.min(chunk_bytes) } else { chunk_bytes };
        let count = from.read(&mut chunk[..most]).await.unwrap_or(0);
        faults.borrow().bytes.fetch_add(count as u64, Ordering::Relaxed);
        if let Some(bandwidth) = thin {
            bandwidth.send(count).await;
        }
        let mut late = faults.borrow().late.get(&link).copied().unwrap_or_default();
        let impairments = Vec::from_iter(faults.borrow().impairments(link).cloned());
        for impaired in impairments {
            late += impaired.send(count).await;
        }
        if chunks.send((Instant::now() + late, chunk[..count].to_vec())).await.is_err() || count == 0 {
            return;
        }
    }
}

async fn give(
    mut chunks: mpsc::Receiver<Chunk>,
    mut to: OwnedWriteHalf,
    link: (u64, u64),
    mut faults: watch::Receiver<Faults>,
) {
    while let Some((due, chunk)) = chunks.recv().await {
        sleep_until(due).await;
        if faults.wait_for(|faults| faults.carries(link, chunk.len())).await.is_err() {
            return;
        }
        if chunk.is_empty() {
            let _ = to.shutdown().await;
            return;
        }
        if to.write_all(&chunk).await.is_err() {
            return;
        }
    }
}

/// The open files of each node's process, as `/proc` names them. Blocks.
fn open_files(pids: Vec<(u64, u32)>) -> BTreeMap<PathBuf, u64> {
    let of_node = |(id, pid)| {
        let files = fs::read_dir(format!("/proc/{pid}/fd")).into_iter().flatten().flatten();
        files.filter_map(move |file| Some((fs::read_link(file.path()).ok()?, id)))
    };
    pids.into_iter().flat_map(of_node).collect()
}

#[cfg(test)]
mod tests {
    use std::{net::Ipv4Addr, time::Duration};

    use tokio::time::timeout;

    use super::*;

    /// An echo behind a proxy that stands for node 1.
    async fn echo() -> (SocketAddr, watch::Sender<Faults>, Vec<JoinHandle<()>>) {
        let server = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.unwrap();
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.unwrap();
        let (behind, before) = (server.local_addr().unwrap(), listener.local_addr().unwrap());
        let faults = watch::Sender::new(Faults::default());
        let proxy = Proxy {
            from: None,
            to: 1,
            behind,
            nodes: Nodes::default(),
            owners: Owners::default(),
            faults: faults.clone(),
        };
        let serving = tokio::spawn(async move {
            while let Ok((stream, _)) = server.accept().await {
                tokio::spawn(async move {
                    let (mut from, mut to) = stream.into_split();
                    tokio::io::copy(&mut from, &mut to).await
                });
            }
        });
        (before, faults, vec![tokio::spawn(proxy.run(listener)), serving])
    }

    async fn says_back(stream: &mut TcpStream, text: &[u8]) -> bool {
        stream.write_all(text).await.unwrap();
        hears(stream, text).await
    }

    async fn hears(stream: &mut TcpStream, text: &[u8]) -> bool {
        let mut heard = vec![0; text.len()];
        match timeout(Duration::from_millis(200), stream.read_exact(&mut heard)).await {
            Ok(read) => read.is_ok() && heard == text,
            Err(_) => false,
        }
    }

    #[tokio::test]
    async fn a_cut_link_is_silent_and_goes_on_where_it_was_when_it_heals() {
        let (before, faults, _serving) = echo().await;
        let mut stream = TcpStream::connect(before).await.unwrap();
        assert!(says_back(&mut stream, b"one").await);
        for link in [(CLIENTS, 1), (1, CLIENTS)] {
            faults.send_modify(|faults| {
                faults.cut.insert(link);
            });
            assert!(!says_back(&mut stream, b"two").await, "{link:?}");
            let mut newcomer = TcpStream::connect(before).await.unwrap();
            assert!(!says_back(&mut newcomer, b"new").await, "{link:?}");
            faults.send_replace(Faults::default());
            assert!(hears(&mut stream, b"two").await && hears(&mut newcomer, b"new").await, "{link:?}");
        }
        faults.send_modify(|faults| {
            faults.cut.insert((2, 1));
        });
        assert!(says_back(&mut stream, b"three").await, "the link of another node");
    }

    #[tokio::test]
    async fn a_size_limit_holds_back_only_the_connection_with_a_large_packet_and_a_loss_is_late() {
        let (before, faults, _serving) = echo().await;
        let links = Links { faults, nodes: Nodes::default(), owners: Owners::default(), proxies: BTreeMap::new() };
        let impair = |settings| links.impair([(CLIENTS, 1)].into(), settings);
        let limit = impair(Impairment { packet_bytes_max: Some(100), ..Impairment::default() });
        let (mut large, mut small) =
            (TcpStream::connect(before).await.unwrap(), TcpStream::connect(before).await.unwrap());
        assert!(!says_back(&mut large, &[7; 101]).await && says_back(&mut small, &[7; 100]).await);
        assert_eq!(limit.affected_bytes(), 101);
        links.repair(&limit);
        assert!(hears(&mut large, &[7; 101]).await);

        let loss = impair(Impairment { loss_percent: 5.0, ..Impairment::default() });
        let delays = futures::future::join_all((0..1000).map(|_| loss.send(1))).await;
        assert!((45..=55).contains(&delays.iter().filter(|it| **it >= RETRANSMISSION_MIN).count()));
    }

    #[tokio::test]
    async fn a_slow_link_delivers_everything_later() {
        let (before, faults, _serving) = echo().await;
        let mut stream = TcpStream::connect(before).await.unwrap();
        let late = Duration::from_millis(50);
        faults.send_modify(|faults| {
            faults.late.insert((CLIENTS, 1), late);
        });
        let sent = Instant::now();
        assert!(says_back(&mut stream, b"one").await);
        assert!(sent.elapsed() >= late);
    }
}

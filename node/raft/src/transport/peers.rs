//! Keeps connections open to every other member. Each peer has four, so that heartbeats and read indexes never wait
//! behind entries, entries never wait behind a snapshot, and none of them waits behind a forwarded request.

use std::{
    collections::{BTreeMap, BTreeSet},
    future::ready,
    sync::{Arc, Mutex},
    time::Duration,
};

use alert_core::pb::{
    PeerPong, RaftHello, peer_link_service_client::PeerLinkServiceClient, raft_service_client::RaftServiceClient,
};
use alert_runtime::{
    health::Phase,
    seam::{Connector, PeerTarget},
};
use alert_storage::types::{Node, NodeId};
use arc_swap::ArcSwap;
use futures::{FutureExt, StreamExt, TryFutureExt, future::OptionFuture, stream::FuturesUnordered};
use http::Uri;
use thiserror::Error;
use tokio::{
    sync::{mpsc, watch},
    task::JoinHandle,
    time::{Instant, sleep, timeout},
};

use super::{
    append_stream::AppendLink,
    channel::Channel,
    handshake::Hello,
    link::{
        Heard, Links, Measured, Progress, Reports, {self},
    },
    loss::Loss,
    ports,
};
use crate::{
    limits::{DIAL_PAUSE, RAFT_MESSAGE_BYTES_MAX},
    options::Timings,
};

/// The segment size on a path that drops large packets. Linux falls back to the same size when it probes a path's MTU.
const SMALL_SEGMENT_BYTES: u32 = 1024;

/// What a connection is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum ConnectionKind {
    /// Log entries.
    Append,
    /// Only small messages: heartbeats, votes, read indexes and transfers of leadership.
    Control,
    /// Snapshots.
    Snapshot,
    /// Forwarded calls.
    Forward,
}

impl ConnectionKind {
    const ALL: [Self; 4] = [Self::Append, Self::Control, Self::Snapshot, Self::Forward];
}

/// Why a peer cannot be talked to.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum PeerError {
    #[error("node {0} is not a member")]
    Unknown(NodeId),
    #[error("no connection to node {node_id}: {reason}")]
    Unreachable { node_id: NodeId, reason: String },
}

/// A connection that has said hello.
#[derive(Clone)]
pub struct Connection {
    channel: Channel,
    origin: Uri,
    /// Set on [`ConnectionKind::Append`].
    pub append: Option<AppendLink>,
    /// The highest feature version that the peer's release supports.
    pub command_level_supported: u32,
    /// The newest wire version that both ends speak.
    pub wire_version: u32,
    /// Follows the bytes that the peer receives, on [`ConnectionKind::Append`] and [`ConnectionKind::Snapshot`].
    pub progress: Progress,
}

impl Connection {
    /// A client on it.
    pub fn client(&self) -> RaftServiceClient<Channel> {
        client(self.channel.clone(), self.origin.clone())
    }

    /// A client of the link service on it.
    pub fn link_client(&self) -> PeerLinkServiceClient<Channel> {
        PeerLinkServiceClient::with_origin(self.channel.clone(), self.origin.clone())
    }

    /// Measures the link until the connection ends.
    async fn run(
        &self,
        kind: ConnectionKind,
        reports: Reports,
        state: &PeerState,
        hello: &Hello,
        ping_interval: Duration,
    ) {
        let measuring = async {
            match kind {
                ConnectionKind::Control => {
                    // A port's link has no room for the pings of that measurement.
                    let loss = || (!hello.port_links.has(state.node_id)).then_some(&state.loss);
                    link::ping(self.link_client(), &state.heard, &hello.held, loss, ping_interval).await
                }
                _ => self.progress.follow(reports, &state.bytes_arrived_at).await,
            }
        };
        tokio::select! {
            biased;
            () = self.channel.closed() => {}
            Some(()) = OptionFuture::from(self.append.as_ref().map(AppendLink::ended)) => {}
            never = measuring => match never {},
        }
    }
}

fn client(channel: Channel, origin: Uri) -> RaftServiceClient<Channel> {
    RaftServiceClient::with_origin(channel, origin)
        .max_decoding_message_size(RAFT_MESSAGE_BYTES_MAX)
        .max_encoding_message_size(RAFT_MESSAGE_BYTES_MAX)
}

/// What the four connections to a peer share.
struct PeerState {
    node_id: NodeId,
    node: ArcSwap<Node>,
    last_contact: Mutex<Option<Instant>>,
    last_fault: Mutex<String>,
    heard: parking_lot::Mutex<Option<Heard>>,
    /// When the peer last reported that entries or a snapshot arrive.
    bytes_arrived_at: parking_lot::Mutex<Option<Instant>>,
    /// On a port's link, the other connections wait for the control connection, and then for this.
    may_dial: tokio::sync::Mutex<()>,
    /// See [`Peers::set_blocked`].
    is_blocked: watch::Sender<bool>,
    loss: parking_lot::Mutex<Loss>,
}

struct Peer {
    state: Arc<PeerState>,
    connections: BTreeMap<ConnectionKind, watch::Receiver<Option<Connection>>>,
    tasks: Vec<JoinHandle<()>>,
}

impl Drop for Peer {
    fn drop(&mut self) {
        self.tasks.iter().for_each(JoinHandle::abort);
    }
}

struct Inner {
    hello: Arc<Hello>,
    connector: Arc<dyn Connector>,
    timings: Timings,
    came_up: mpsc::UnboundedSender<NodeId>,
    table: Mutex<BTreeMap<NodeId, Arc<Peer>>>,
}

/// The pool. Clones share it.
#[derive(Clone)]
pub struct Peers(Arc<Inner>);

impl Peers {
    /// An empty pool. `came_up` hears of each peer whose entries can flow again.
    pub fn new(
        hello: Arc<Hello>,
        connector: Arc<dyn Connector>,
        timings: Timings,
        came_up: mpsc::UnboundedSender<NodeId>,
    ) -> Self {
        Self(Arc::new(Inner { hello, connector, timings, came_up, table: Mutex::default() }))
    }

    /// Starts connecting to a peer, unless that is under way. Comes back at once.
    pub fn ensure(&self, node_id: NodeId, node: &Node) {
        if node_id == self.0.hello.node_id() {
            return;
        }
        let mut table = self.0.table.lock().expect("held in this function only");
        table.entry(node_id).or_insert_with(|| self.0.start(node_id, node));
    }

    /// The members in effect: new ones are connected to, new addresses taken up, others dropped.
    pub fn set_members(&self, members: &BTreeMap<NodeId, Node>) {
        {
            let mut table = self.0.table.lock().expect("held in this block only");
            table.retain(|id, _| members.contains_key(id));
            for (id, peer) in table.iter() {
                if let Some(node) = members.get(id).filter(|node| **node != **peer.state.node.load()) {
                    peer.state.node.store(Arc::new((*node).clone()));
                }
            }
        }
        members.iter().for_each(|(id, node)| self.ensure(*id, node));
    }

    /// Opens connections outside the pool.
    pub fn connector(&self) -> &dyn Connector {
        &*self.0.connector
    }

    /// Ends every connection.
    pub fn close(&self) {
        self.0.table.lock().expect("held for this line only").clear();
    }

    fn peer(&self, node_id: NodeId) -> Result<Arc<Peer>, PeerError> {
        let table = self.0.table.lock().expect("held for this line only");
        table.get(&node_id).cloned().ok_or(PeerError::Unknown(node_id))
    }

    /// A connection to `node_id`, waiting up to `patience` for one to come up.
    ///
    /// # Errors
    /// No such peer, or no connection in time.
    pub async fn connection(
        &self,
        node_id: NodeId,
        kind: ConnectionKind,
        patience: Duration,
    ) -> Result<Connection, PeerError> {
        let peer = self.peer(node_id)?;
        let mut up = peer.connections[&kind].clone();
        let connection = match timeout(patience, up.wait_for(Option::is_some)).await {
            Ok(Ok(connection)) => connection.clone(),
            Ok(Err(_)) | Err(_) => None,
        };
        connection.ok_or_else(|| {
            let reason = peer.state.last_fault.lock().expect("held for this line only").clone();
            PeerError::Unreachable { node_id, reason }
        })
    }

    /// A client on the [`ConnectionKind::Forward`] connection. It waits as [`Self::connection`] does.
    pub async fn client(&self, node_id: NodeId, wait: Duration) -> Result<RaftServiceClient<Channel>, String> {
        let connection = self.connection(node_id, ConnectionKind::Forward, wait).await;
        Ok(connection.map_err(|error| error.to_string())?.client())
    }

    /// A peer answered something just now.
    pub fn note_contact(&self, node_id: NodeId) {
        if let Ok(peer) = self.peer(node_id) {
            *peer.state.last_contact.lock().expect("held for this line only") = Some(Instant::now());
        }
    }

    /// When a peer last answered.
    pub fn last_contact(&self, node_id: NodeId) -> Option<Instant> {
        let peer = self.peer(node_id).ok()?;
        *peer.state.last_contact.lock().expect("held for this line only")
    }

    /// Breaks off what entries are on their way to a peer; its stream begins anew after a pause.
    pub fn break_off_appends(&self, node_id: NodeId) {
        let Ok(peer) = self.peer(node_id) else { return };
        let connection = peer.connections[&ConnectionKind::Append].borrow();
        if let Some(link) = connection.as_ref().and_then(|it| it.append.as_ref()) {
            link.give_up();
        }
    }

    /// True while the control connection to a peer stands.
    pub fn reachable(&self, node_id: NodeId) -> bool {
        self.peer(node_id).is_ok_and(|peer| peer.connections[&ConnectionKind::Control].borrow().is_some())
    }

    /// The latest measurements of a connected peer.
    pub fn measured(&self, node_id: NodeId) -> Option<Measured> {
        let measured = self.peer(node_id).ok()?.state.heard.lock().as_ref().map(|it| it.measured);
        measured.filter(|_| self.reachable(node_id))
    }

    /// The broken links that a peer has reported.
    pub fn links_of(&self, node_id: NodeId) -> Option<Links> {
        self.peer(node_id).ok()?.state.heard.lock().as_ref()?.links.clone()
    }

    /// Notes whether large packets to a peer may be dropped. While they are, its connections have small
    /// segments. That is slower, so the link still counts as broken.
    pub(crate) fn set_blocked(&self, node_id: NodeId, is_blocked: bool) {
        if let Ok(peer) = self.peer(node_id) {
            peer.state.is_blocked.send_replace(is_blocked);
        }
    }

    /// Among the connected peers.
    pub(crate) fn blocked(&self) -> BTreeSet<NodeId> {
        let is_blocked = |peer: &Peer| {
            *peer.state.is_blocked.borrow() && peer.connections[&ConnectionKind::Control].borrow().is_some()
        };
        let table = self.0.table.lock().expect("held in this function only");
        table.iter().filter(|(_, peer)| is_blocked(peer)).map(|(id, _)| *id).collect()
    }

    pub(crate) fn is_lossy(&self, node_id: NodeId) -> bool {
        self.peer(node_id).is_ok_and(|peer| peer.state.loss.lock().is_lossy())
    }

    /// True if this node or the peer is a port.
    pub fn is_port_link(&self, node_id: NodeId) -> bool {
        self.0.hello.port_links.has(node_id)
    }

    /// The timings of the link with a peer.
    pub(crate) fn timings(&self, node_id: NodeId) -> Timings {
        self.0.timings(node_id)
    }

    /// True if entries could flow to a peer, and it answers pings or receives entries.
    pub(crate) fn is_linked(&self, node_id: NodeId) -> bool {
        let Ok(peer) = self.peer(node_id) else { return false };
        let heard_at = peer.state.heard.lock().as_ref().map(|it| it.at);
        let limit = self.0.timings.no_progress + self.round_trip(node_id) + self.0.ping_interval(node_id);
        [ConnectionKind::Control, ConnectionKind::Append].iter().all(|kind| peer.connections[kind].borrow().is_some())
            && (heard_at.is_some_and(|at| at.elapsed() < limit) || self.bytes_arrived_within(node_id, limit))
    }

    pub(crate) fn bytes_arrived_within(&self, node_id: NodeId, time: Duration) -> bool {
        self.peer(node_id).is_ok_and(|peer| peer.state.bytes_arrived_at.lock().is_some_and(|at| at.elapsed() < time))
    }

    /// Pings a peer now, which updates what it reports; `None` if it does not answer within `limit`.
    pub(crate) async fn ping(&self, node_id: NodeId, limit: Duration) -> Option<PeerPong> {
        let connection = self.connection(node_id, ConnectionKind::Control, Duration::ZERO).await.ok()?;
        let (pong, mut now) = timeout(limit, link::ping_once(&mut connection.link_client())).await.ok()??;
        self.note_contact(node_id);
        let peer = self.peer(node_id).ok()?;
        let mut heard = peer.state.heard.lock();
        now.measured.round_trip = heard.as_ref().unwrap_or(&now).measured.round_trip;
        *heard = Some(now);
        Some(pong)
    }

    /// The round trip to a peer; zero if it is not known.
    pub fn round_trip(&self, node_id: NodeId) -> Duration {
        self.measured(node_id).map_or(Duration::ZERO, |measured| measured.round_trip)
    }

    /// How long any call to this peer waits for its reply.
    pub fn reply_timeout(&self, node_id: NodeId) -> Duration {
        self.timings(node_id).no_progress + self.round_trip(node_id)
    }

    /// The round trip in which this node reaches a majority of `voters`; `None` if it reaches none.
    pub fn quorum_round_trip(&self, voters: impl Iterator<Item = NodeId>) -> Option<Duration> {
        let round_trip = |id| match self.measured(id) {
            _ if id == self.0.hello.node_id() => Duration::ZERO,
            measured => measured.map_or(Duration::MAX, |measured| measured.round_trip),
        };
        let mut round_trips: Vec<_> = voters.map(round_trip).collect();
        round_trips.sort();
        round_trips.get(round_trips.len() / 2).copied().filter(|round_trip| *round_trip < Duration::MAX)
    }

    /// Why the last attempt to connect to a peer failed; empty when none did.
    pub fn last_fault(&self, node_id: NodeId) -> String {
        self.peer(node_id)
            .map(|peer| peer.state.last_fault.lock().expect("held for this line only").clone())
            .unwrap_or_default()
    }

    /// Asks a node outside the membership who it is: its hello.
    ///
    /// # Errors
    /// It cannot be reached, or is refused.
    pub async fn interview(&self, node_id: NodeId, address: &str) -> Result<RaftHello, PeerError> {
        let dialled = timeout(self.0.timings.connect_max(), self.0.dial(node_id, address.to_owned(), "", false)).await;
        let (_, _, hello) = dialled
            .unwrap_or_else(|_| Err(timed_out(address)))
            .map_err(|reason| PeerError::Unreachable { node_id, reason })?;
        Ok(hello)
    }
}

impl Inner {
    fn timings(&self, node_id: NodeId) -> Timings {
        self.hello.port_links.timings(node_id, self.timings)
    }

    fn ping_interval(&self, node_id: NodeId) -> Duration {
        link::PING_INTERVAL * if self.hello.port_links.has(node_id) { ports::PATIENCE } else { 1 }
    }

    fn start(self: &Arc<Self>, node_id: NodeId, node: &Node) -> Arc<Peer> {
        let state = Arc::new(PeerState {
            node_id,
            node: ArcSwap::from_pointee(node.clone()),
            last_contact: Mutex::default(),
            last_fault: Mutex::default(),
            heard: Default::default(),
            bytes_arrived_at: Default::default(),
            may_dial: Default::default(),
            is_blocked: Default::default(),
            loss: Default::default(),
        });
        let senders = ConnectionKind::ALL.map(|kind| (kind, watch::Sender::new(None)));
        let connections = BTreeMap::from_iter(senders.iter().map(|(kind, up)| (*kind, up.subscribe())));
        let mut tasks = Vec::new();
        for (kind, up) in senders {
            let (inner, state, control) = (self.clone(), state.clone(), connections[&ConnectionKind::Control].clone());
            tasks.push(
                self.hello
                    .health
                    .task("peer connection", Phase::Exit)
                    .spawn(async move { inner.keep_up(node_id, kind, &state, &up, control).await }),
            );
        }
        Arc::new(Peer { state, connections, tasks })
    }

    /// Connects, says hello, publishes the connection, waits for its end; for as long as the peer is a member.
    async fn keep_up(
        &self,
        node_id: NodeId,
        kind: ConnectionKind,
        state: &PeerState,
        up: &watch::Sender<Option<Connection>>,
        mut control: watch::Receiver<Option<Connection>>,
    ) {
        let mut pause = DIAL_PAUSE.0;
        let (mut failures, mut last_address) = (0, String::new());
        let mut attempts = FuturesUnordered::new();
        let (mut blocked, mut is_slow) = (state.is_blocked.subscribe(), false);
        loop {
            let is_of_port = self.hello.port_links.has(node_id);
            let mut turn = None;
            if is_of_port && kind != ConnectionKind::Control {
                tokio::select! {
                    _ = control.wait_for(Option::is_some).map(drop) => turn = Some(state.may_dial.lock().await),
                    () = self.hello.port_links.until_not(node_id) => continue,
                }
            }
            let timings = self.timings(node_id);
            // The membership in effect knows the newest address and incarnation.
            let mut node = self.hello.member(node_id).unwrap_or_else(|| (**state.node.load()).clone());
            node.raft_address = self.hello.advertisements.raft_address(node_id, &node, failures);
            // A slow attempt goes on beside the next one, because over a long link every attempt is slow.
            // A TLS handshake has large packets too, so it may be they that make the attempts time out.
            // On a port's thin link, a timeout is no sign of that.
            let is_small = *blocked.borrow() || is_slow && !is_of_port && failures % 4 == 3;
            let attempt = self.connect(node_id, kind, node.clone(), is_small).map_ok(move |it| (it, is_small));
            attempts.push(timeout(timings.connect_max(), attempt));
            let mut finished = attempts.by_ref().filter_map(|attempt| ready(attempt.ok()));
            let outcome = timeout(timings.connect, finished.next()).await.ok().flatten();
            drop(turn);
            is_slow = outcome.is_none();
            match outcome.unwrap_or_else(|| Err(timed_out(&node.raft_address))) {
                Ok(((connection, driver, reports), is_small)) => {
                    attempts.clear();
                    if is_small && failures > 0 {
                        state.is_blocked.send_replace(true);
                    }
                    (pause, failures) = (DIAL_PAUSE.0, 0);
                    *state.last_contact.lock().expect("held for this line only") = Some(Instant::now());
                    state.last_fault.lock().expect("held for this line only").clear();
                    tracing::debug!(node_id, ?kind, address = node.raft_address, "connected to a peer");
                    if let Some(Connection { append: Some(replaced), .. }) = up.send_replace(Some(connection.clone())) {
                        replaced.give_up();
                    }
                    if kind == ConnectionKind::Append {
                        // Nobody listens any more when the node stops.
                        let _ = self.came_up.send(node_id);
                    }
                    // A node that joins is dialled before the membership says that it is a port.
                    let is_of_port = is_of_port || self.hello.port_links.has(node_id);
                    // The size does not matter to small messages, and a mere suspicion must not interrupt a snapshot.
                    let adapts = kind != ConnectionKind::Control && (kind != ConnectionKind::Snapshot || is_small);
                    tokio::select! {
                        biased;
                        () = connection.run(kind, reports, state, &self.hello, self.ping_interval(node_id)) => {}
                        // A voter needs a voter's timeouts. This connection serves until its successor is there.
                        () = self.hello.port_links.until_not(node_id), if is_of_port => {
                            driver.detach();
                            continue;
                        }
                        () = blocked.wait_for(|it| *it != is_small).map(drop), if adapts => {
                            driver.detach();
                            continue;
                        }
                    }
                    up.send_replace(None);
                    drop(driver);
                    tracing::debug!(node_id, ?kind, "lost the connection to a peer");
                    // Only a leader sends entries, so this is how a follower notices that large messages stall.
                    if kind == ConnectionKind::Forward && !is_of_port && answers(&control, timings.connect).await {
                        state.is_blocked.send_replace(true);
                    }
                }
                Err(reason) => {
                    failures += 1;
                    up.send_if_modified(|replaced| replaced.take().is_some());
                    let mut last = state.last_fault.lock().expect("held for these lines only");
                    // Two addresses that fail in turn are logged once each.
                    if *last != reason && (failures <= 2 || node.raft_address == last_address) {
                        tracing::warn!(peer = node.name, node_id, reason, "cannot connect to a peer");
                    }
                    *last = reason;
                    last_address = node.raft_address;
                }
            }
            if !is_slow {
                sleep(pause).await;
            }
            pause = (pause * 2).min(DIAL_PAUSE.1);
        }
    }

    async fn connect(
        &self,
        node_id: NodeId,
        kind: ConnectionKind,
        node: Node,
        is_small: bool,
    ) -> Result<(Connection, DriverGuard, Reports), String> {
        let (mut connection, driver, _) =
            self.dial(node_id, node.raft_address.clone(), &node.incarnation, is_small).await?;
        let append = (kind == ConnectionKind::Append).then(|| {
            AppendLink::open(connection.client(), connection.progress.clone(), self.timings(node_id).no_progress)
        });
        let reports = matches!(kind, ConnectionKind::Append | ConnectionKind::Snapshot)
            .then(|| link::request_reports(connection.link_client()));
        let (append, reports) = tokio::join!(OptionFuture::from(append), OptionFuture::from(reports));
        connection.append = append.transpose().map_err(|status| status.message().to_owned())?;
        Ok((connection, driver, reports.flatten()))
    }

    /// Connects and says hello.
    async fn dial(
        &self,
        node_id: NodeId,
        address: String,
        incarnation: &str,
        is_small: bool,
    ) -> Result<(Connection, DriverGuard, RaftHello), String> {
        let target = PeerTarget { node_id, address: address.clone() };
        let connecting = match is_small {
            true => self.connector.connect_with_segments(target, SMALL_SEGMENT_BYTES),
            false => self.connector.connect(target),
        };
        let stream = connecting.await.map_err(|error| format!("{address}: {error}"))?;
        let (channel, driver) = Channel::open(stream, self.timings(node_id).no_progress)
            .await
            .map_err(|error| format!("{address}: {error}"))?;
        let driver = DriverGuard(Some(driver));
        let origin: Uri = format!("http://node-{node_id}").parse().expect("a name with a number is a URI");
        let said = self.hello.say(node_id, incarnation);
        let mut request = tonic::Request::new(said.clone());
        self.hello.add_held(node_id, request.metadata_mut());
        let answer = client(channel.clone(), origin.clone()).hello(request).await;
        let (headers, answer, _) = answer.map_err(|status| status.message().to_owned())?.into_parts();
        self.hello.check_answer(&said, &answer).map_err(|error| error.to_string())?;
        if !incarnation.is_empty() {
            self.hello.check_held(&headers).map_err(|error| error.to_string())?;
        }
        let wire_version = super::handshake::wire_version(&answer).map_err(|error| error.to_string())?;
        let connection = Connection {
            channel,
            origin,
            append: None,
            progress: Progress::default(),
            command_level_supported: super::handshake::supported_level(node_id, &headers)
                .map_err(|error| error.to_string())?,
            wire_version,
        };
        Ok((connection, driver, answer))
    }
}

/// True if the peer answers a ping on this connection within `limit`.
async fn answers(connection: &watch::Receiver<Option<Connection>>, limit: Duration) -> bool {
    let Some(mut client) = connection.borrow().as_ref().map(Connection::link_client) else { return false };
    matches!(timeout(limit, link::ping_once(&mut client)).await, Ok(Some(_)))
}

fn timed_out(address: &str) -> String {
    format!("{address}: the connection attempt timed out")
}

/// Ends a connection's driver when the connection is given up.
struct DriverGuard(Option<tokio::task::AbortHandle>);

impl DriverGuard {
    /// The connection then ends with its last call.
    fn detach(mut self) {
        self.0 = None;
    }
}

impl Drop for DriverGuard {
    fn drop(&mut self) {
        self.0.iter().for_each(|driver| driver.abort());
    }
}

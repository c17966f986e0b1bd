//! An in-memory network: streams are pipes, and the test controls connectivity.

use std::{
    collections::{BTreeMap, BTreeSet},
    future::Future,
    io,
    pin::Pin,
    sync::{
        Arc, Mutex,
        atomic::{AtomicU64, Ordering},
    },
    task::{Context, Poll},
    time::Duration,
};

use alert_core::alert::{Caller, Role};
use alert_runtime::seam::{Accepted, Connector, Io, Listener, PeerIdentity, PeerTarget, Ridden, Rider};
use alert_storage::types::NodeId;
use rand::{SeedableRng, rngs::SmallRng};
use tokio::{io::duplex, sync::mpsc};
use tokio_util::{
    io::InspectWriter,
    sync::{CancellationToken, WaitForCancellationFutureOwned},
};

use super::shaping::{self, Shape};

const PIPE_BYTES: usize = 256 << 10;

#[derive(Default)]
struct State {
    listeners: BTreeMap<String, (NodeId, mpsc::UnboundedSender<Accepted>)>,
    /// Open connections, in the order in which they were opened.
    open: Vec<Open>,
    cut: BTreeSet<(NodeId, NodeId)>,
    /// By sender and receiver.
    shapes: BTreeMap<(NodeId, NodeId), Arc<parking_lot::Mutex<Shape>>>,
}

/// An open connection.
struct Open {
    from: NodeId,
    to: NodeId,
    /// Cancelled, it breaks.
    alive: CancellationToken,
    /// Bytes that its opener sent.
    sent: Arc<AtomicU64>,
}

/// The network. Clones share it.
#[derive(Clone, Default)]
pub struct Pipes(Arc<Mutex<State>>);

fn pair(a: NodeId, b: NodeId) -> (NodeId, NodeId) {
    (a.min(b), a.max(b))
}

impl Pipes {
    /// `node` listens at `address`; a listener there before hears nothing more.
    pub fn listen(&self, node: NodeId, address: &str) -> Box<dyn Listener> {
        let (sender, receiver) = mpsc::unbounded_channel();
        self.0.lock().unwrap().listeners.insert(address.to_owned(), (node, sender));
        Box::new(PipeListener { receiver })
    }

    /// What `node` connects with.
    pub fn connector(&self, node: NodeId) -> Arc<dyn Connector> {
        Arc::new(PipeConnector { network: self.clone(), node })
    }

    /// Breaks what is open between two nodes; attempts to connect hang.
    pub fn cut(&self, a: NodeId, b: NodeId) {
        let mut state = self.0.lock().unwrap();
        state.cut.insert(pair(a, b));
        state.break_where(|one, other| pair(one, other) == pair(a, b));
    }

    /// Bytes that `from` has sent on each connection that it has open to `to`, in the order in which they were opened.
    pub fn sent(&self, from: NodeId, to: NodeId) -> Vec<u64> {
        let state = self.0.lock().unwrap();
        // Its opener holds the counter for as long as it holds the connection.
        let is_held = |open: &&Open| Arc::strong_count(&open.sent) > 1 && !open.alive.is_cancelled();
        let between = state.open.iter().filter(is_held).filter(|open| (open.from, open.to) == (from, to));
        between.map(|open| open.sent.load(Ordering::Relaxed)).collect()
    }

    /// Shapes the link between two nodes. The first call for a pair must come before they connect.
    pub fn shape(&self, a: NodeId, b: NodeId, round_trip: Duration, bits_per_second: Option<u32>) {
        let mut state = self.0.lock().unwrap();
        for direction in [(a, b), (b, a)] {
            let mut shape = state.shapes.entry(direction).or_default().lock();
            (shape.delay, shape.bits_per_second) = (round_trip / 2, bits_per_second);
        }
    }

    /// Limits the size of the packets in one direction of a link that is [shaped](Self::shape).
    pub fn limit_packets(&self, from: NodeId, to: NodeId, bytes_max: Option<usize>) {
        self.0.lock().unwrap().shapes[&(from, to)].lock().packet_bytes_max = bytes_max;
    }

    /// Loses packets in both directions of a link that is [shaped](Self::shape).
    pub fn lose_packets(&self, a: NodeId, b: NodeId, percent: u32, seed: u64) {
        let (state, mut chance) = (self.0.lock().unwrap(), SmallRng::seed_from_u64(seed));
        [(a, b), (b, a)]
            .iter()
            .for_each(|it| state.shapes[it].lock().loss = Some((percent, SmallRng::from_rng(&mut chance))));
    }

    /// The two nodes reach each other again.
    pub fn heal(&self, a: NodeId, b: NodeId) {
        self.0.lock().unwrap().cut.remove(&pair(a, b));
    }

    /// The node is gone: its connections break, its address refuses.
    pub fn kill(&self, node: NodeId) {
        let mut state = self.0.lock().unwrap();
        state.listeners.retain(|_, (listener, _)| *listener != node);
        state.break_where(|one, other| one == node || other == node);
    }
}

impl State {
    fn break_where(&mut self, which: impl Fn(NodeId, NodeId) -> bool) {
        self.open.retain(|open| {
            if which(open.from, open.to) {
                open.alive.cancel();
            }
            !open.alive.is_cancelled()
        });
    }
}

struct PipeListener {
    receiver: mpsc::UnboundedReceiver<Accepted>,
}

impl Listener for PipeListener {
    fn accept(&mut self) -> Pin<Box<dyn Future<Output = io::Result<Accepted>> + Send + '_>> {
        Box::pin(async move { self.receiver.recv().await.ok_or_else(|| io::Error::other("closed")) })
    }
}

struct PipeConnector {
    network: Pipes,
    node: NodeId,
}

type Connecting = Pin<Box<dyn Future<Output = io::Result<Box<dyn Io>>> + Send>>;

impl Connector for PipeConnector {
    fn connect(&self, target: PeerTarget) -> Connecting {
        self.open(target, None)
    }

    fn connect_with_segments(&self, target: PeerTarget, bytes_max: u32) -> Connecting {
        self.open(target, Some(bytes_max))
    }
}

impl PipeConnector {
    fn open(&self, target: PeerTarget, segment_bytes: Option<u32>) -> Connecting {
        let (network, from) = (self.network.clone(), self.node);
        Box::pin(async move {
            // TCP and TLS take one round trip each.
            let delay = network.0.lock().unwrap().shapes.get(&(from, target.node_id)).map(|shape| shape.lock().delay);
            if let Some(delay) = delay {
                tokio::time::sleep(delay * 4).await;
            }
            let connected = {
                let mut state = network.0.lock().unwrap();
                let refused = || io::Error::from(io::ErrorKind::ConnectionRefused);
                let (to, accept) = state.listeners.get(&target.address).cloned().ok_or_else(refused)?;
                if state.cut.contains(&pair(from, to)) {
                    None
                } else {
                    let alive = CancellationToken::new();
                    let (ours, theirs) = match state.shapes.get(&(from, to)) {
                        Some(there) => {
                            shaping::connection(there.clone(), state.shapes[&(to, from)].clone(), segment_bytes)
                        }
                        None => duplex(PIPE_BYTES),
                    };
                    let sent = Arc::<AtomicU64>::default();
                    state.open.push(Open { from, to, alive: alive.clone(), sent: sent.clone() });
                    let ours = InspectWriter::new(ours, move |bytes: &[u8]| {
                        sent.fetch_add(bytes.len() as u64, Ordering::Relaxed);
                    });
                    let caller = Caller {
                        country: "GB".into(),
                        authority: "test".into(),
                        system: format!("node-{from}"),
                        role: Role::Node,
                    };
                    let peer = PeerIdentity { caller, node_id: Some(from), certificate_serial: format!("{from:x}") };
                    let stream = breakable(theirs, alive.clone());
                    let accepted = Accepted { stream, peer, remote_address: format!("pipe of node {from}") };
                    accept.send(accepted).map_err(|_| refused())?;
                    Some(breakable(ours, alive))
                }
            };
            match connected {
                Some(stream) => Ok(stream),
                None => std::future::pending().await,
            }
        })
    }
}

/// One end of a connection that a test can break.
fn breakable(stream: impl Io, alive: CancellationToken) -> Box<dyn Io> {
    Box::new(Ridden::new(Box::new(stream), Breakable(Box::pin(alive.cancelled_owned()))))
}

/// Ends a stream when a test says so.
struct Breakable(Pin<Box<WaitForCancellationFutureOwned>>);

impl Rider for Breakable {
    fn before_read(&mut self, context: &mut Context<'_>) -> io::Result<()> {
        match self.0.as_mut().poll(context) {
            Poll::Ready(()) => Err(io::ErrorKind::ConnectionReset.into()),
            Poll::Pending => Ok(()),
        }
    }
}

//! Routing: the nodes and their connections, the topology, and node selection.
//!
//! tonic's load balancer keeps dead endpoints in rotation, so the client does its own. A call picks a node here,
//! reports the result, and picks another node for its next attempt.

mod choice;
mod cost;
mod identity;
mod latency;
mod node;
mod paths;
pub(crate) mod progress;
mod reach;
mod standing;
mod topology;
mod watcher;

use std::{
    collections::BTreeMap,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};

use alert_proto::v1 as pb;
use parking_lot::Mutex;
use tokio::{
    sync::{Notify, watch},
    time::{Instant, timeout},
};

pub use self::{choice::NodeView, standing::Trouble, topology::TopologyView};
use self::{identity::Seeds, node::Said, paths::Paths};
pub(crate) use self::{
    identity::{is_same_cluster, separate_cluster},
    latency::{Expected, Latencies},
    node::{Batched, Node},
    standing::pause,
    watcher::Watcher,
};
use crate::{codes, connector::Connector, error::Error, random::Random};

/// How connections are made and kept.
#[derive(Clone)]
pub(crate) struct ConnectionSettings {
    pub connector: Arc<dyn Connector>,
    pub connections_per_node: usize,
    pub multiplexes: bool,
    pub connect_timeout: Duration,
}

/// What the settings say of the cluster.
pub(crate) struct Cluster {
    pub seeds: Vec<String>,
    /// Reads prefer nodes of this data centre.
    pub data_centre: Option<String>,
    /// They use no other.
    pub reads_only_at_home: bool,
    /// No call goes to another cluster than this.
    pub cluster_id: Option<String>,
}

/// The nodes, and what is known about them.
pub(crate) struct Routing {
    settings: ConnectionSettings,
    cluster: Cluster,
    /// By address; a node stays for as long as the topology or the seeds name it.
    nodes: Mutex<BTreeMap<String, Arc<Node>>>,
    paths: Mutex<Paths>,
    view: watch::Sender<Arc<TopologyView>>,
    seeds: watch::Sender<Seeds>,
    /// Set once most seeds have named the adopted cluster.
    had_seed_majority: AtomicBool,
    refresh: Notify,
    /// Why the last look at a node found no cluster.
    failed_look: Mutex<Option<Error>>,
    /// When the last call looked for a node; wakes the watcher when that was long ago.
    used_at: Mutex<Instant>,
    watcher_rests: AtomicBool,
    latencies: Latencies,
    random: Random,
}

impl Routing {
    pub fn new(settings: ConnectionSettings, cluster: Cluster, random: Random) -> Self {
        Self {
            settings,
            cluster,
            nodes: Mutex::new(BTreeMap::new()),
            paths: Mutex::default(),
            view: watch::Sender::new(Arc::new(TopologyView::default())),
            seeds: watch::Sender::default(),
            had_seed_majority: AtomicBool::new(false),
            refresh: Notify::new(),
            failed_look: Mutex::new(None),
            used_at: Mutex::new(Instant::now()),
            watcher_rests: AtomicBool::new(false),
            latencies: Latencies::default(),
            random,
        }
    }

    pub fn random(&self) -> &Random {
        &self.random
    }

    pub fn latencies(&self) -> &Latencies {
        &self.latencies
    }

    /// What is known of the cluster now.
    pub fn view(&self) -> Arc<TopologyView> {
        self.view.borrow().clone()
    }

    /// Asks the refresher for a new look soon.
    pub fn refresh_soon(&self) {
        self.refresh.notify_one();
    }

    /// The node at `address`, whether or not the topology names it.
    pub fn node(&self, address: &str) -> Arc<Node> {
        if node::is_path(address) {
            let path = self.paths().into_iter().find(|it| it.address() == address);
            // A closed path is not kept.
            return path.unwrap_or_else(|| Arc::new(Node::new(address, &self.settings)));
        }
        let mut nodes = self.nodes.lock();
        match nodes.get(address) {
            Some(node) => node.clone(),
            None => {
                let node = Arc::new(Node::new(address, &self.settings));
                nodes.insert(address.to_owned(), node.clone());
                node
            }
        }
    }

    /// The node that is thought to lead, unless nobody is there.
    pub fn leader(&self) -> Option<Arc<Node>> {
        self.note_use();
        let node = self.route_to_leader(&self.view())?;
        node.is_reachable(Instant::now()).then_some(node)
    }

    /// Comes back when another node than the one at `address` leads in a later term than the one known now.
    pub async fn leader_moved_from(&self, address: &str) {
        let mut view = self.view.subscribe();
        let term = view.borrow_and_update().term();
        let moved = |view: &Arc<TopologyView>| {
            view.term() > term && view.leader_address().is_some_and(|leader| leader != address)
        };
        if view.wait_for(moved).await.is_err() {
            std::future::pending::<()>().await;
        }
    }

    /// A call looks for a node: the nodes are looked after closely for a while.
    fn note_use(&self) {
        *self.used_at.lock() = Instant::now();
        if self.watcher_rests.swap(false, Ordering::Relaxed) {
            self.refresh.notify_one();
        }
    }

    fn unused_for(&self) -> Duration {
        self.used_at.lock().elapsed()
    }

    /// The next calls get new connections; those under way keep theirs to their end.
    pub fn renew_connections(&self) {
        self.nodes.lock().values().for_each(|node| node.renew_connections());
        self.paths().iter().for_each(|node| node.renew_connections());
        self.view.send_modify(|view| *view = Arc::new(view.without_refusals()));
    }

    /// Calls cannot go to the node at `address`.
    fn note_refusal(&self, address: &str, why: Error) {
        self.view.send_if_modified(|view| match view.with_refusal(address, why) {
            Some(changed) => {
                *view = Arc::new(changed);
                true
            }
            None => false,
        });
    }

    /// A look at the node at `address` found no cluster.
    fn note_failed_look(&self, address: &str, mut why: Error) {
        why.node = Some(node::host_and_port(address).to_owned());
        *self.failed_look.lock() = Some(why);
    }

    /// Waits for a first leader to be known, for a short time only.
    pub async fn first_look(&self, at_most: Duration) {
        let mut view = self.view.subscribe();
        if view.borrow().leader_address().is_none() {
            self.refresh_soon();
            let _ = timeout(at_most, view.wait_for(|view| view.leader_address().is_some())).await;
        }
    }

    /// False while calls depend on the topology, and no node has sent one.
    pub fn has_found_cluster(&self) -> bool {
        self.cluster.cluster_id.is_none() && !self.cluster.reads_only_at_home || self.view().topology().is_some()
    }

    /// Waits until the seeds agree on a cluster, and fails if no call may be sent.
    pub async fn find_cluster(&self, at_most: Duration) -> Result<(), Error> {
        let began = Instant::now();
        self.hear_seeds(at_most / 2).await?;
        if !self.has_found_cluster() {
            let found = self.find_named_cluster(began, at_most).await;
            self.check_seeds().and(found)?;
        }
        let view = self.view();
        let mut members = view.topology().into_iter().flat_map(|topology| &topology.nodes).peekable();
        let are_foreign =
            members.peek().is_some() && members.all(|one| self.is_foreign_node(&self.node(&one.client_address)));
        if are_foreign && self.usable(&view).is_empty() { Err(separate_cluster("every known node")) } else { Ok(()) }
    }

    /// Waits until a node of the configured cluster has answered. Fails at once when every seed belongs to another
    /// cluster or refuses this client's certificate.
    async fn find_named_cluster(&self, began: Instant, at_most: Duration) -> Result<(), Error> {
        self.refresh_soon();
        let mut view = self.view.subscribe();
        let seeds = self.cluster.seeds.as_slice();
        let known = |view: &Arc<TopologyView>| view.topology().is_some() || view.refused_by_all(seeds).is_some();
        if timeout(at_most.saturating_sub(began.elapsed()), view.wait_for(known)).await.is_err() {
            let why = self.view().refused_by_any().cloned().or_else(|| self.failed_look.lock().clone());
            return Err(Error::deadline(at_most, why));
        }
        self.view().refused_by_all(seeds).cloned().map_or(Ok(()), Err)
    }

    /// Refuses the answer of a node that belongs to another cluster than the one configured. A node that names no nodes
    /// belongs to none yet.
    pub fn check_cluster(&self, address: &str, topology: &pb::Topology) -> Result<(), Error> {
        let other = &topology.cluster_id;
        match &self.cluster.cluster_id {
            Some(expected) if expected != other && !topology.nodes.is_empty() => {
                let message = format!("{address} belongs to cluster '{other}', but '{expected}' is configured");
                Err(Error::local(codes::OTHER_CLUSTER, message))
            }
            _ => Ok(()),
        }
    }

    /// How many nodes a call can go to.
    pub fn node_count(&self) -> usize {
        self.for_reads(&self.view()).len().max(1)
    }

    /// Follows what a refusing node says about who leads.
    pub fn follow(&self, hint: &pb::LeaderHint) {
        self.view.send_if_modified(|view| match view.with_hint(hint) {
            Some(changed) => {
                *view = Arc::new(changed);
                true
            }
            None => false,
        });
        self.seek_leader();
    }

    /// True for an answer that another node may better: its node has no quorum, or belongs to another cluster.
    pub fn is_doubtful(&self, answer: &pb::AnswerContext) -> bool {
        answer.without_quorum || self.check_answer(answer).is_err()
    }

    /// Takes in what the node at `address` answered.
    pub fn learn(&self, address: &str, topology: pb::Topology) {
        let is_member = !topology.nodes.is_empty();
        self.node(address).set_said(if is_member { Said::Topology(Arc::new(topology.clone())) } else { Said::Nothing });
        if let Err(why) = self.check_cluster(address, &topology) {
            self.note_refusal(address, why);
        } else if !is_member {
            let why = Error::local(codes::NODE_NOT_READY, format!("{address} belongs to no cluster"));
            self.note_failed_look(address, why);
        } else if self.view().topology().is_some() || self.cluster.seeds.iter().all(|seed| seed != address) {
            // The seeds choose the first cluster together.
            self.adopt(topology);
        }
        self.count_seeds();
    }

    fn adopt(&self, topology: pb::Topology) {
        if self.is_fork(topology.epoch) {
            return;
        }
        let mut learnt = false;
        self.view.send_if_modified(|view| match view.with_answer(topology, Instant::now()) {
            Some(changed) => {
                *view = Arc::new(changed);
                learnt = true;
                true
            }
            None => false,
        });
        if learnt {
            let view = self.view();
            let known = view.addresses(&self.cluster.seeds);
            // Connections to nodes that left the cluster close when their last call ends.
            self.nodes.lock().retain(|address, _| {
                known.iter().any(|(other, _)| other == address) || self.cluster.seeds.iter().any(|seed| seed == address)
            });
        }
    }
}

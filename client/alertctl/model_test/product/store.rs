//! The real state machine over a state in memory, without consensus.

use std::sync::{Arc, atomic::AtomicU64};

use alert_core::{
    alert::{AlertId, Caller, Header, StoredAlert},
    pb,
    state::{
        Caches, MemoryView, Meta, View, apply,
        command::{Answer, Batch, Command, Proposal},
        family::Family,
    },
};
use alert_runtime::{
    backend::{
        Applied, BoxFuture, ClusterAbout, Deadline, ForwardError, ForwardedCaller, Leadership, Level, NodeAbout,
        ProposeError, ReadError, ReadHandle, Store,
    },
    seam::Clock,
};
use alert_test_support::fakes::FakeClock;
use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::watch;
use tonic::Status;

pub const CLUSTER_ID: &str = "model";
pub const ADDRESS: &str = "127.0.0.1:1";

pub struct State {
    pub view: Arc<MemoryView>,
    pub meta: Arc<Meta>,
    pub caches: Caches,
}

pub struct MemoryStore {
    pub state: Mutex<State>,
    pub clock: Arc<FakeClock>,
    pub epoch: u64,
    leadership: watch::Sender<Leadership>,
    applied: watch::Sender<Applied>,
    ready: watch::Sender<bool>,
}

impl MemoryStore {
    pub fn new(view: Arc<MemoryView>, now_ms: u64, epoch: u64) -> Self {
        let meta = Arc::new(Meta::read(&*view).unwrap());
        Self {
            clock: Arc::new(FakeClock(AtomicU64::new(now_ms))),
            epoch,
            leadership: watch::Sender::new(Leadership::Me { term: 1 }),
            applied: watch::Sender::new(Applied { index: meta.revision, revision: meta.revision }),
            ready: watch::Sender::new(true),
            state: Mutex::new(State { view, meta, caches: Caches::default() }),
        }
    }

    pub fn view(&self) -> Arc<MemoryView> {
        self.state.lock().view.clone()
    }

    pub fn header(&self, id: AlertId) -> Option<Header> {
        self.view().get(Family::Alerts, id.as_bytes()).unwrap().map(|it| StoredAlert::decode_header(&it).unwrap())
    }

    /// Applies a command that the node or the test proposes itself.
    pub fn run(&self, caller: Option<Caller>, command: Command) {
        let rules_revision = self.state.lock().meta.rules_revision;
        self.apply(Proposal { caller, request: None, rules_revision, command }).unwrap();
    }

    fn apply(&self, proposal: Proposal) -> Answer {
        let State { view, meta, caches } = &mut *self.state.lock();
        let batch = Batch { proposed_at_ms: self.clock.wall_ms(), proposals: vec![proposal] };
        let mut effects = apply(&**view, caches, &[batch]).unwrap();
        Arc::make_mut(view).write(effects.writes);
        *meta = Arc::new(effects.meta);
        self.applied.send_replace(Applied { index: meta.revision, revision: meta.revision });
        effects.answers.remove(0).remove(0)
    }
}

impl Store for MemoryStore {
    fn propose(&self, proposal: Proposal, _: Deadline) -> BoxFuture<'_, Result<Answer, ProposeError>> {
        Box::pin(async { Ok(self.apply(proposal)) })
    }

    fn read(&self, _: Level, _: Deadline) -> BoxFuture<'_, Result<ReadHandle, ReadError>> {
        let State { view, meta, .. } = &*self.state.lock();
        Box::pin(std::future::ready(Ok(ReadHandle {
            view: view.clone(),
            applied_index: meta.revision,
            meta: meta.clone(),
            proven_at: Some(self.clock.boot()),
            without_quorum: false,
        })))
    }

    fn leadership(&self) -> watch::Receiver<Leadership> {
        self.leadership.subscribe()
    }

    fn applied(&self) -> watch::Receiver<Applied> {
        self.applied.subscribe()
    }

    fn ready(&self) -> watch::Receiver<bool> {
        self.ready.subscribe()
    }

    fn topology(&self) -> pb::Topology {
        let nodes = vec![pb::TopologyNode { node_id: 1, client_address: ADDRESS.into(), ..Default::default() }];
        let (cluster_id, epoch) = (CLUSTER_ID.into(), self.epoch);
        pb::Topology { cluster_id, epoch, leader_id: 1, term: 1, nodes, answered_by: 1, ..Default::default() }
    }

    fn lineage(&self) -> u64 {
        0
    }

    fn node(&self) -> NodeAbout {
        NodeAbout { node_id: 1, name: "node-1".into(), data_centre: "lon".into() }
    }

    fn cluster(&self) -> ClusterAbout {
        ClusterAbout { cluster_id: CLUSTER_ID.into(), epoch: self.epoch }
    }

    fn forward(
        &self,
        _: pb::LeaderHint,
        _: &'static str,
        _: Bytes,
        _: ForwardedCaller,
        _: Deadline,
    ) -> BoxFuture<'_, Result<Result<Bytes, Status>, ForwardError>> {
        unreachable!("the only node leads")
    }
}

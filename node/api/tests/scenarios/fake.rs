//! A fake for consensus.

use std::{
    collections::VecDeque,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use alert_api::Api;
use alert_core::{
    pb,
    state::{
        Caches, FLOOR_LEVEL, MemoryView, Meta, apply,
        command::{Answer, Batch, Command, Proposal},
        founding_for,
    },
};
use alert_runtime::{
    backend::{
        Applied, BoxFuture, ClusterAbout, Deadline, ForwardError, ForwardedCaller, Leadership, Level, NodeAbout,
        ProposeError, ReadError, ReadHandle, Store, forward_answer, forward_request,
    },
    seam::Clock,
};
pub use alert_test_support::fakes::{FakeAdmin, FakeAudit, FakeClock};
use bytes::Bytes;
use parking_lot::Mutex;
use tokio::sync::watch;
use tonic::Status;

/// What several nodes share in place of consensus.
pub struct Replicated {
    state: Mutex<(MemoryView, Caches)>,
}

impl Default for Replicated {
    fn default() -> Self {
        Self::of("GB")
    }
}

impl Replicated {
    pub fn of(home: &str) -> Self {
        Self::at(FLOOR_LEVEL, home)
    }

    /// A cluster that was founded at this feature version.
    pub fn at(level: u32, home: &str) -> Self {
        let (mut view, mut caches) = (MemoryView::default(), Caches::default());
        let proposal = |command| Proposal { caller: None, request: None, rules_revision: 0, command };
        let proposals = [Command::Enable { level }, founding_for(home)].map(proposal).into();
        let batch = Batch { proposed_at_ms: 0, proposals };
        view.write(apply(&view, &mut caches, &[batch]).unwrap().writes);
        Self { state: Mutex::new((view, caches)) }
    }
}

/// A node's store: one state machine for all nodes, and switches for what may go wrong.
pub struct FakeStore {
    replicated: Arc<Replicated>,
    clock: Arc<FakeClock>,
    node: NodeAbout,
    pub cluster: Mutex<ClusterAbout>,
    pub lineage: Mutex<Vec<u64>>,
    pub leadership: watch::Sender<Leadership>,
    pub applied: watch::Sender<Applied>,
    pub ready: watch::Sender<bool>,
    /// How old reads say that they are.
    pub staleness: Mutex<Option<Duration>>,
    /// Refuses reads of these kinds of level.
    pub no_quorum: Mutex<bool>,
    /// Outcomes of the next proposals, instead of applying them; `None` = apply.
    pub next_proposals: Mutex<VecDeque<Option<ProposeError>>>,
    /// Applied right before the next proposal: what another call had under way.
    pub overtaken_by: Mutex<Option<Proposal>>,
    /// Applied, but the answer is lost.
    pub lose_answers: Mutex<usize>,
    /// Applied, and no answer comes.
    pub hangs: Mutex<bool>,
    /// Each proposal takes this long to commit.
    pub delay: Mutex<std::time::Duration>,
    /// Where calls are sent on to.
    pub peer: Mutex<Option<Api>>,
    /// The levels that reads asked for.
    pub levels: Mutex<Vec<Level>>,
    /// Each read occupies its task for this many milliseconds. Needs paused time.
    pub read_takes_ms: Mutex<u64>,
    /// Commands that were applied.
    pub proposals: AtomicU64,
    /// Entries of the state that were read.
    pub reads: Arc<AtomicU64>,
}

impl FakeStore {
    pub fn new(replicated: Arc<Replicated>, clock: Arc<FakeClock>, node_id: u64) -> Self {
        let node = NodeAbout { node_id, name: format!("node-{node_id}"), data_centre: "dc-a".into() };
        let cluster = ClusterAbout { cluster_id: "test-cluster".into(), epoch: 1 };
        Self {
            replicated,
            clock,
            node,
            cluster: Mutex::new(cluster),
            leadership: watch::Sender::new(Leadership::Me { term: 1 }),
            applied: watch::Sender::new(Applied::default()),
            ready: watch::Sender::new(true),
            staleness: Mutex::new(Some(Duration::ZERO)),
            no_quorum: Mutex::new(false),
            next_proposals: Mutex::new(VecDeque::new()),
            overtaken_by: Mutex::new(None),
            lose_answers: Mutex::new(0),
            lineage: Mutex::default(),
            hangs: Mutex::new(false),
            delay: Mutex::default(),
            peer: Mutex::new(None),
            levels: Mutex::new(Vec::new()),
            read_takes_ms: Mutex::new(0),
            proposals: AtomicU64::new(0),
            reads: Arc::default(),
        }
    }

    /// Applies one proposal as consensus would.
    pub fn apply(&self, proposal: Proposal) -> Answer {
        let mut state = self.replicated.state.lock();
        let (view, caches) = &mut *state;
        let batch = Batch { proposed_at_ms: self.clock.wall_ms(), proposals: vec![proposal] };
        let effects = apply(view, caches, &[batch]).unwrap();
        view.write(effects.writes);
        self.proposals.fetch_add(1, Ordering::Relaxed);
        let applied = Applied { index: effects.meta.revision, revision: effects.meta.revision };
        self.applied.send_replace(applied);
        effects.answers[0][0].clone()
    }

    /// The records in the audit outbox, each with the ids that it changed.
    pub fn committed(&self) -> Vec<(pb::AuditRecord, Vec<String>)> {
        use alert_core::state::outbox::{read_item, read_queues};
        let (view, id) = (self.view(), self.node.node_id);
        let items = read_queues(&view)
            .unwrap()
            .remove(&id)
            .unwrap_or_default()
            .flat_map(|number| read_item(&view, id, number).unwrap());
        items
            .map(|it| {
                (prost::Message::decode(&it.record[..]).unwrap(), it.changed.into_iter().map(|(id, _)| id).collect())
            })
            .collect()
    }

    /// Goes back to an earlier state, in a new epoch.
    pub fn restore(&self, view: MemoryView) {
        *self.replicated.state.lock() = (view, Caches::default());
        self.cluster.lock().epoch += 1;
    }

    /// Loses the entries of a column family.
    pub fn remove_all(&self, family: alert_core::state::family::Family) {
        let writes = Vec::from_iter(self.view().entries(family).map(|(key, _)| (family, key.to_vec(), None)));
        self.replicated.state.lock().0.write(writes);
    }

    pub fn view(&self) -> MemoryView {
        self.replicated.state.lock().0.clone()
    }
}

impl Store for FakeStore {
    fn propose(&self, proposal: Proposal, _: Deadline) -> BoxFuture<'_, Result<Answer, ProposeError>> {
        Box::pin(async move {
            if let Some(Some(error)) = self.next_proposals.lock().pop_front() {
                return Err(error);
            }
            if let Some(other) = self.overtaken_by.lock().take() {
                self.apply(other).unwrap();
            }
            let delay = *self.delay.lock();
            if !delay.is_zero() {
                tokio::time::sleep(delay).await;
            }
            let answer = self.apply(proposal);
            if *self.hangs.lock() {
                std::future::pending::<()>().await;
            }
            let mut lose = self.lose_answers.lock();
            if *lose > 0 {
                *lose -= 1;
                return Err(ProposeError::MaybeApplied);
            }
            Ok(answer)
        })
    }

    fn read(&self, level: Level, deadline: Deadline) -> BoxFuture<'_, Result<ReadHandle, ReadError>> {
        Box::pin(async move {
            self.levels.lock().push(level);
            let takes_ms = *self.read_takes_ms.lock();
            if takes_ms > 0 {
                self.clock.0.fetch_add(takes_ms, Ordering::Relaxed);
                // The first poll moves the clock. Like computation, this lets no other task run.
                let _ = futures::FutureExt::now_or_never(tokio::time::advance(Duration::from_millis(takes_ms)));
            }
            let without_quorum = *self.no_quorum.lock();
            if without_quorum && !matches!(level, Level::Session { .. } | Level::Local) {
                return Err(ReadError::NoQuorum);
            }
            let view = self.view();
            let meta = Meta::read(&view).unwrap();
            if let Level::Session { revision } = level
                && revision > meta.revision
            {
                tokio::time::sleep_until(deadline).await;
                return Err(ReadError::DeadlineExceeded);
            }
            Ok(ReadHandle {
                view: Arc::new(super::costs::Counted(view, self.reads.clone())),
                applied_index: meta.revision,
                meta: Arc::new(meta),
                proven_at: (*self.staleness.lock()).map(|staleness| self.clock.boot().saturating_sub(staleness)),
                without_quorum,
            })
        })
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
        pb::Topology {
            cluster_id: self.cluster.lock().cluster_id.clone(),
            answered_by: 1,
            lineage: self.lineage.lock().clone(),
            ..Default::default()
        }
    }

    fn lineage(&self) -> u64 {
        self.lineage.lock().first().copied().unwrap_or(0)
    }

    fn node(&self) -> NodeAbout {
        self.node.clone()
    }

    fn cluster(&self) -> ClusterAbout {
        self.cluster.lock().clone()
    }

    fn forward(
        &self,
        _: pb::LeaderHint,
        method: &'static str,
        message: Bytes,
        caller: ForwardedCaller,
        deadline: Deadline,
    ) -> BoxFuture<'_, Result<Result<Bytes, Status>, ForwardError>> {
        let peer = self.peer.lock().clone();
        Box::pin(async move {
            let Some(peer) = peer else { return Err(ForwardError::Unreachable("no route".into())) };
            let request = forward_request(method, message, &caller, deadline);
            Ok(forward_answer(peer.handle_forwarded(request).await))
        })
    }
}

//! Fixture: an in-process cluster on virtual time, connected by pipes, with disks that survive node restarts.

use std::{
    collections::{BTreeMap, VecDeque},
    path::PathBuf,
    sync::{
        Arc, Mutex,
        atomic::{AtomicI64, Ordering},
    },
    time::Duration,
};

use alert_api::{Api, ApiOptions, TokenSealer};
use alert_core::{
    alert::{Caller, Role},
    codec, pb,
    state::{
        command::{Answer, Command, Proposal},
        family::{Family, sys},
    },
};
use alert_node::{
    assembly::{Assembly, AssemblyError, Blueprint, Extras},
    audit::AuditOptions,
    cluster::Admin,
    recovery::rejoin::Rejoin,
};
use alert_raft::{RaftNode, RaftOptions, Timings, options::LogBounds, time_guard::TimeBounds};
use alert_runtime::{
    backend::{AdminBackend, Leadership, Level, ProposeError, ReadError, ReadHandle, Store},
    health::{Condition, Effect, Health},
    seam::{Accepted, Blocking, Clock, Host, Lane, OsRandom, PeerIdentity, RealFiles},
};
use alert_storage::{
    Stopped, Storage, backup,
    data_directory::DirectoryOptions,
    engine::{Engines, memory::MemoryEngines},
    recover,
    set_aside::Disks,
    state::Release,
    types::{Node, NodeId},
};
pub use alert_test_support::START_MS;
use alert_test_support::{MemoryListener, files::copy_tree};
use tokio::{
    io::{DuplexStream, duplex},
    sync::mpsc,
    task::JoinHandle,
    time::{Instant, sleep},
};

use super::pipes::Pipes;

/// Runs work where it is submitted: virtual time stands still meanwhile. A lane that is held keeps its work back.
#[derive(Default)]
struct Inline {
    held: Mutex<BTreeMap<Lane, VecDeque<Work>>>,
}

type Work = Box<dyn FnOnce() + Send>;

impl Blocking for Inline {
    fn submit(&self, lane: Lane, work: Work) {
        if let Some(held) = self.held.lock().unwrap().get_mut(&lane) {
            held.push_back(work);
            return;
        }
        work();
    }
}

/// Virtual time, with a wall clock that a test may set wrong.
pub struct TestClock {
    start: Instant,
    skew_ms: AtomicI64,
}

impl Clock for TestClock {
    fn wall_ms(&self) -> u64 {
        let elapsed = self.start.elapsed().as_millis() as i64;
        (START_MS as i64 + elapsed + self.skew_ms.load(Ordering::Relaxed)) as u64
    }

    fn boot(&self) -> Duration {
        self.start.elapsed()
    }
}

/// The key of every node's tokens.
pub const TOKEN_KEY: [u8; 32] = [3; 32];

/// The cluster.
pub struct World {
    pub pipes: Pipes,
    start: Instant,
    /// What outlives a node: a directory for each disk that it has had.
    disks: BTreeMap<NodeId, PathBuf>,
    root: tempfile::TempDir,
    clocks: BTreeMap<NodeId, Arc<TestClock>>,
    nodes: BTreeMap<NodeId, Assembly>,
    client_ports: BTreeMap<NodeId, mpsc::UnboundedSender<Accepted>>,
    pub api: ApiOptions,
    /// Nodes run with `--rejoin`. See [`Self::supervise`].
    pub rejoins: bool,
    /// The stopped nodes that wait for the leader's consent to a new identity.
    renewals: BTreeMap<NodeId, JoinHandle<()>>,
    disks_replaced: u32,
    hosts: BTreeMap<NodeId, Host>,
    blocking: BTreeMap<NodeId, Arc<Inline>>,
    engines: MakeEngines,
    pub log: LogBounds,
    pub time: TimeBounds,
    pub audit_retention: Option<Duration>,
    /// A node's release, where it is not this one.
    pub releases: BTreeMap<NodeId, Release>,
    /// Of a snapshot being sent; `None` = as fast as it goes.
    pub snapshot_bytes_per_second: Option<u64>,
    /// A node further behind refuses reads at once; `None` = as shipped.
    pub lag_entries_max: Option<u64>,
    /// The longest election time-out; all other times follow from it.
    pub election_max: Duration,
    /// `cluster.initial_members` of the nodes that start from now on.
    pub initial_members: Vec<String>,
    pub other_members: Vec<String>,
    /// A node's site, where it is not "a".
    pub sites: BTreeMap<NodeId, &'static str>,
    pub preferred_sites: Vec<String>,
}

/// Otherwise, a test with several cases would keep simulating the clusters of the earlier ones.
impl Drop for World {
    fn drop(&mut self) {
        #[cfg(target_env = "gnu")]
        alert_test_support::files::skip_exit_handlers();
        self.renewals.values().for_each(JoinHandle::abort);
        for node in std::mem::take(&mut self.nodes).into_values() {
            tokio::spawn(async move { node.stop().await });
        }
    }
}

/// Makes the engines of a node.
pub type MakeEngines = fn(&Host) -> Arc<dyn Engines>;

/// Every engine, by name.
pub fn kinds() -> Vec<(&'static str, MakeEngines)> {
    vec![
        ("memory", |host| Arc::new(MemoryEngines::new(host.files.clone()))),
        #[cfg(feature = "rocksdb")]
        ("rocksdb", |_| Arc::new(alert_storage::engine::rocks::RocksEngines::new(Default::default()))),
    ]
}

/// Opens a disk, once the node that had it before has let go of all of it.
async fn open(parts: impl Fn() -> (Blueprint, Extras)) -> Result<Assembly, AssemblyError> {
    for _ in 0..1000 {
        let (blueprint, extras) = parts();
        match Assembly::open(blueprint, extras).await {
            Err(error) if error.to_string().contains("in use") => sleep(Duration::from_millis(1)).await,
            opened => return opened,
        }
    }
    panic!("the disk is still in use");
}

pub fn soon(seconds: u64) -> Instant {
    Instant::now() + Duration::from_secs(seconds)
}

impl World {
    pub fn new() -> Self {
        Self::on(|host| Arc::new(MemoryEngines::new(host.files.clone())))
    }

    /// On other engines than those in memory.
    pub fn on(engines: MakeEngines) -> Self {
        Self {
            pipes: Pipes::default(),
            start: Instant::now(),
            disks: BTreeMap::new(),
            root: tempfile::tempdir().unwrap(),
            clocks: BTreeMap::new(),
            nodes: BTreeMap::new(),
            client_ports: BTreeMap::new(),
            api: ApiOptions::default(),
            rejoins: false,
            renewals: BTreeMap::new(),
            disks_replaced: 0,
            hosts: BTreeMap::new(),
            blocking: BTreeMap::new(),
            engines,
            log: LogBounds::default(),
            time: TimeBounds::default(),
            audit_retention: None,
            releases: BTreeMap::new(),
            snapshot_bytes_per_second: None,
            lag_entries_max: None,
            election_max: Duration::from_secs(1),
            initial_members: Vec::new(),
            other_members: Vec::new(),
            sites: BTreeMap::new(),
            preferred_sites: Vec::new(),
        }
    }

    /// Voters 1 to `voters`, node 1 the first leader.
    pub async fn of(voters: u64) -> Self {
        Self::new().formed(voters).await
    }

    /// The same, configured to follow any jump of a majority of the clocks.
    pub async fn following_clocks(voters: u64) -> Self {
        let century = Duration::from_secs(100 * 365 * 24 * 3600);
        let mut world = Self::new();
        world.time = TimeBounds { step_max: century, downtime_max: century };
        world.formed(voters).await
    }

    /// The same with what was set before.
    pub async fn formed(mut self, voters: u64) -> Self {
        let world = &mut self;
        world.form().await;
        for id in 2..=voters {
            world.start(id).await;
            world.join(1, id).await.unwrap();
            world.admin(1).promote(id, soon(30)).await.unwrap();
        }
        self
    }

    /// Node 1 is a cluster.
    pub async fn form(&mut self) {
        self.start(1).await;
        let formed = self.admin(1).init(soon(30)).await.unwrap();
        assert!(formed.formed_now);
    }

    pub fn assembly(&self, id: NodeId) -> &Assembly {
        &self.nodes[&id]
    }

    pub fn api(&self, id: NodeId) -> Api {
        self.nodes[&id].api.clone()
    }

    pub fn admin(&self, id: NodeId) -> Admin {
        self.nodes[&id].admin.clone()
    }

    pub fn health(&self, id: NodeId) -> &Health {
        self.nodes[&id].node.health()
    }

    /// A connection of `peer` to a node's client port.
    pub fn connect(&self, id: NodeId, peer: PeerIdentity) -> DuplexStream {
        let (client, server) = duplex(1 << 20);
        assert!(
            self.client_ports[&id]
                .send(Accepted { stream: Box::new(server), peer, remote_address: "memory".into() })
                .is_ok()
        );
        client
    }

    pub fn address(id: NodeId) -> String {
        format!("node-{id}:1")
    }

    pub fn join_request(id: NodeId) -> pb::AddLearnerRequest {
        pb::AddLearnerRequest {
            node_id: id,
            name: format!("node-{id}"),
            raft_address: Self::address(id),
            client_address: format!("node-{id}:2"),
            data_centre: "a".into(),
            context: None,
        }
    }

    pub async fn join(&self, leader: NodeId, id: NodeId) -> Result<(), alert_runtime::backend::AdminError> {
        let data_centre = self.sites.get(&id).copied().unwrap_or("a").into();
        self.admin(leader)
            .add_learner(pb::AddLearnerRequest { data_centre, ..Self::join_request(id) }, soon(10))
            .await
            .map(drop)
    }

    /// Starts a node on its disk, a new one the first time.
    pub async fn start(&mut self, id: NodeId) {
        self.try_start(id).await.unwrap();
    }

    /// The same, where the node may refuse.
    pub async fn try_start(&mut self, id: NodeId) -> Result<(), AssemblyError> {
        let disk = self.disks.entry(id).or_insert_with(|| self.root.path().join(format!("node-{id}"))).clone();
        let (directory, node) = (self.directories(id), self.entry(id));
        let start = self.start;
        let clock = self.clocks.entry(id).or_insert_with(|| Arc::new(TestClock { start, skew_ms: AtomicI64::new(0) }));
        let host = Host {
            clock: clock.clone(),
            random: Arc::new(OsRandom),
            files: Arc::new(RealFiles),
            blocking: self.blocking.entry(id).or_default().clone(),
        };
        let mut options =
            RaftOptions::new("test", directory.node_id, node, Timings::for_election_timeout(self.election_max));
        options.cluster.other_members = Some(self.other_members.clone());
        options.cluster.initial_members.clone_from(&self.initial_members);
        options.cluster.preferred_data_centres.clone_from(&self.preferred_sites);
        options.log = self.log;
        options.time = self.time;
        options.audit_retention = self.audit_retention;
        options.snapshot_bytes_per_second = self.snapshot_bytes_per_second;
        if let Some(lag_entries_max) = self.lag_entries_max {
            options.reads.lag_entries_max = lag_entries_max;
        }
        let engines = (self.engines)(&host);
        self.hosts.insert(id, host.clone());
        let release = self.releases.get(&id).copied().unwrap_or_default();
        let audit = AuditOptions {
            directory: disk.join("audit"),
            cluster_id: "test".into(),
            node_name: format!("node-{id}"),
            history_file: disk.join("log/audit-history.json"),
        };
        let parts = || {
            let blueprint = Blueprint {
                host: host.clone(),
                engines: engines.clone(),
                directories: directory.clone(),
                audit: audit.clone(),
                raft: RaftOptions { health: Health::default(), admits_rejoins: self.rejoins, ..options.clone() },
                connector: self.pipes.connector(id),
                sealer: TokenSealer::new(TOKEN_KEY, host.random.clone()),
                options: self.api,
            };
            let rejoin = self.rejoins.then(|| Rejoin::new(&blueprint, self.initial_members.clone()));
            let mut extras = Extras::default();
            (extras.release, extras.rejoin, extras.monitor.disk_reserve_mib) = (release, rejoin, Some(0));
            (blueprint, extras)
        };
        let (rejoin, (connect, connections)) = (parts().1.rejoin, mpsc::unbounded_channel());
        let assembly = match (open(parts).await, rejoin) {
            (Err(error), Some(rejoin)) => {
                let damage = rejoin.damage(&error).await.ok_or(error)?;
                self.renewals.insert(id, tokio::spawn(async move { rejoin.renew(damage).await.unwrap() }));
                return Ok(());
            }
            (opened, _) => opened?,
        };
        assembly.serve_peers(self.pipes.listen(id, &Self::address(id)));
        assembly.serve_callers(Box::new(MemoryListener(connections)));
        self.client_ports.insert(id, connect);
        self.nodes.insert(id, assembly);
        Ok(())
    }

    fn entry(&self, id: NodeId) -> Node {
        Node {
            raft_address: Self::address(id),
            client_address: format!("node-{id}:2"),
            name: format!("node-{id}"),
            data_centre: self.sites.get(&id).copied().unwrap_or("a").into(),
            incarnation: String::new(),
        }
    }

    /// With the Raft id that a rejoin has left there.
    fn directories(&self, id: NodeId) -> DirectoryOptions {
        let disk = &self.disks[&id];
        let data = DirectoryOptions {
            log: disk.join("log"),
            state: disk.join("state"),
            cluster_id: "test".into(),
            node_id: id,
        };
        let disks = Disks { data, audit: disk.join("audit") };
        DirectoryOptions { node_id: disks.raft_id(&RealFiles), ..disks.data }
    }

    /// Starts each node again that has exited for a rejoin, as systemd would.
    pub async fn supervise(&mut self) {
        for id in self.running() {
            if let Some(reason) = self.health(id).cause(Effect::Exit) {
                assert!(self.health(id).is_raised(Condition::RejoinAgreed), "node {id} has failed: {reason}");
                self.kill(id).await;
                self.start(id).await;
            }
        }
        for (id, renewal) in Vec::from_iter(self.renewals.extract_if(.., |_, it| it.is_finished())) {
            renewal.await.unwrap();
            self.start(id).await;
        }
    }

    /// The node is gone from one moment to the next; its disk stays.
    pub async fn kill(&mut self, id: NodeId) {
        self.pipes.kill(id);
        self.nodes.remove(&id).unwrap().stop().await;
    }

    /// Takes a backup of the stopped node `from`, and restores it on a new disk of `to`.
    pub async fn restore(&mut self, from: NodeId, to: NodeId) {
        let (host, source, spare) = (self.host(from), self.directories(from), tempfile::tempdir().unwrap());
        let (engines, copy) =
            ((self.engines)(&host), DirectoryOptions { state: spare.path().join("copy"), ..source.clone() });
        backup::salvage(&Stopped::open(&host, &engines, &source).unwrap(), &copy.state).await.unwrap();
        backup::take(&*host.files, &*engines, &copy, &spare.path().join("backup")).unwrap();
        self.wipe(to);
        let highest = 1000 * u64::from(self.disks_replaced) * alert_cluster_config::identity::REJOIN_ID_STEP;
        let options = backup::RestoreOptions {
            directories: DirectoryOptions { node_id: backup::derived_id(to, highest), ..self.directories(to) },
            audit_directory: self.disk(to).join("audit"),
            node: self.entry(to),
            from: spare.path().join("backup"),
            erasures: Vec::new(),
            replay: Default::default(),
            is_drill: false,
        };
        backup::restore(&host, &engines, &options).await.unwrap();
    }

    /// Stops a node and recovers it, without asking the other members.
    pub async fn recover(&mut self, id: NodeId) {
        let entry = self.node(id).options().node.clone();
        self.kill(id).await;
        let (host, options) = (self.host(id), self.directories(id));
        let engines = (self.engines)(&host);
        let survey = recover::survey(&Stopped::open(&host, &engines, &options).unwrap()).await.unwrap();
        let storage = Storage::open(&host, &engines, &options).unwrap();
        recover::recover(&host, &storage, &survey, entry).await.unwrap();
        storage.close().await.unwrap();
    }

    /// The node's disk is replaced by an empty one.
    pub fn wipe(&mut self, id: NodeId) {
        self.disks_replaced += 1;
        self.disks.insert(id, self.root.path().join(format!("node-{id}-replaced-{}", self.disks_replaced)));
    }

    /// A copy of the node's disk, as it is now.
    pub fn copy_disk(&self, id: NodeId) -> PathBuf {
        let copy = self.root.path().join(format!("node-{id}-copy"));
        copy_tree(&self.disks[&id], &copy);
        copy
    }

    /// The node's disk is replaced by a copy of it.
    pub fn put_back(&mut self, id: NodeId, copy: PathBuf) {
        self.disks.insert(id, copy);
    }

    /// Where a node keeps its log and its state.
    pub fn disk(&self, id: NodeId) -> PathBuf {
        self.disks[&id].clone()
    }

    pub fn node(&self, id: NodeId) -> RaftNode {
        self.nodes[&id].node.clone()
    }

    pub fn storage(&self, id: NodeId) -> Storage {
        self.nodes[&id].storage.clone()
    }

    /// Members that run.
    pub fn running(&self) -> Vec<NodeId> {
        self.nodes.keys().copied().collect()
    }

    /// The world that a node runs in.
    pub fn host(&self, id: NodeId) -> Host {
        self.hosts[&id].clone()
    }

    pub fn set_skew(&self, id: NodeId, skew_ms: i64) {
        self.clocks[&id].skew_ms.store(skew_ms, Ordering::Relaxed);
    }

    /// From now on a node's work on this lane waits.
    pub fn hold(&self, id: NodeId, lane: Lane) {
        self.blocking[&id].held.lock().unwrap().entry(lane).or_default();
    }

    /// Does one piece of the work that waits, if there is any.
    pub fn do_one(&self, id: NodeId, lane: Lane) {
        let work = self.blocking[&id].held.lock().unwrap().get_mut(&lane).and_then(VecDeque::pop_front);
        if let Some(work) = work {
            work();
        }
    }

    /// Does the work that waits, and no more waits.
    pub fn release(&self, id: NodeId, lane: Lane) {
        let held = self.blocking[&id].held.lock().unwrap().remove(&lane);
        held.into_iter().flatten().for_each(|work| work());
    }

    /// Cuts a node's log up to `index`, which its snapshot covers.
    pub async fn cut_log(&self, id: NodeId, index: u64) {
        self.node(id).consensus().trigger().purge_log(index).await.unwrap();
        self.until_status(id, "its log is cut", |status| status.purged_index >= index).await;
    }

    /// Waits until a node takes proposals, and says which.
    pub async fn leader(&self) -> NodeId {
        for _ in 0..10_000 {
            for (id, Assembly { node, .. }) in &self.nodes {
                if matches!(*node.leadership().borrow(), Leadership::Me { .. }) {
                    return *id;
                }
            }
            sleep(Duration::from_millis(5)).await;
        }
        panic!("no leader for 50 s");
    }

    /// Waits until `holds`.
    pub async fn until(&self, what: &str, holds: impl Fn(&Self) -> bool) {
        for _ in 0..10_000 {
            if holds(self) {
                return;
            }
            sleep(Duration::from_millis(5)).await;
        }
        panic!("not within 50 s: {what}");
    }

    /// Waits until a node's status shows it.
    pub async fn until_status(&self, id: NodeId, what: &str, holds: impl Fn(&pb::StatusResponse) -> bool) {
        for _ in 0..10_000 {
            if holds(&self.admin(id).status().await.unwrap()) {
                return;
            }
            sleep(Duration::from_millis(5)).await;
        }
        panic!("node {id} not within 50 s: {what}");
    }

    /// Waits until a node serves reads.
    pub async fn until_ready(&self, id: NodeId) {
        self.until("it is ready", |world| *world.node(id).ready().borrow()).await;
    }

    /// A change that a test can read back: the head of an audit chain.
    pub async fn write(&self, id: NodeId, key: u64, value: u64) -> Result<Answer, ProposeError> {
        self.write_until(id, key, value, soon(5)).await
    }

    pub async fn write_until(
        &self,
        id: NodeId,
        key: u64,
        value: u64,
        deadline: Instant,
    ) -> Result<Answer, ProposeError> {
        self.node(id).propose(proposal(key, value), deadline).await
    }

    /// The value last written under `key`, on this node at this level.
    pub async fn read(&self, id: NodeId, level: Level, key: u64) -> Result<Option<u64>, ReadError> {
        Ok(value_of(&self.node(id).read(level, soon(5)).await?, key))
    }
}

pub fn proposal(key: u64, value: u64) -> Proposal {
    let command = Command::AnchorAudit { node_id: key, sequence: value, head: [0; 32] };
    Proposal { caller: Some(caller()), request: None, rules_revision: 0, command }
}

pub fn caller() -> Caller {
    Caller { country: "GB".into(), authority: "test".into(), system: "test".into(), role: Role::Bureau }
}

pub fn value_of(handle: &ReadHandle, key: u64) -> Option<u64> {
    let key = [sys::AUDIT_ANCHOR, &key.to_be_bytes()].concat();
    let bytes = handle.view.get(Family::Sys, &key).unwrap()?;
    let (sequence, _, _): (u64, [u8; 32], u64) = codec::decode(&bytes).unwrap();
    Some(sequence)
}

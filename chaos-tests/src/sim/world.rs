//! One simulated cluster with its clients, and the controls to step, crash, partition and heal it.

use std::{
    cell::RefCell,
    collections::{BTreeMap, BTreeSet},
    net::SocketAddr,
    rc::Rc,
    sync::{Arc, atomic::Ordering::Relaxed},
    time::{Duration, UNIX_EPOCH},
};

use alert_client::AlertClient;
use alert_core::alert::Caller;
use alert_raft::options::LogBounds;
use rand::{Rng, SeedableRng, rngs::SmallRng};
use turmoil::{Builder, Protocol, Segment, Sim};

use super::{
    client_hosts::ClientHosts,
    machine::{Machine, START_MS},
    net::{CLIENT_HOSTS, CLIENT_PORT, Directory, SimConnector, address, node_name},
    observer::Observer,
    process::{self, Surroundings},
    time::{STEP_US, SimTime},
};
use crate::{
    clients::{Alerts, Client, Recorder, Task},
    faults::{Kind, Operator, Plan},
    report::Timeline,
};

/// How a node stands.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Standing {
    Runs,
    /// Starts again at this moment, unless told before.
    Down {
        until_us: u64,
    },
    /// Its disk cannot be believed: it must not come back under its id.
    Condemned,
}

/// Part of a stream on its way: from where, to where, and its place in the stream.
pub type Message = (SocketAddr, SocketAddr, u64);

/// Everything of one run.
pub struct World {
    pub sim: Sim<'static>,
    pub time: SimTime,
    pub timeline: Timeline,
    pub observer: Observer,
    pub recorder: Recorder,
    pub alerts: Alerts,
    pub operator: Operator,
    pub machines: BTreeMap<u64, Arc<Machine>>,
    pub standing: BTreeMap<u64, Standing>,
    pub random: SmallRng,
    pub directory: Directory,
    pub(super) around: Surroundings,
    /// Made at the end of the run.
    pub(super) rollback: Option<super::backups::Rollback>,
    seed: u64,
    client_hosts: ClientHosts,
    /// Pairs of hosts between which something is wrong.
    pub broken: BTreeSet<(String, String)>,
}

impl World {
    pub fn new(seed: u64, plan: &Plan) -> Self {
        let mut sim = Builder::new()
            .tick_duration(Duration::from_micros(STEP_US))
            .simulation_duration(Duration::from_secs(3600))
            .epoch(UNIX_EPOCH + Duration::from_millis(START_MS))
            .min_message_latency(Duration::from_millis(1))
            .max_message_latency(plan.latency_max)
            .tcp_capacity(4096)
            .rng_seed(seed)
            .build();
        sim.set_message_latency_curve(5.0);
        let time = SimTime::default();
        let timeline = Timeline::new({
            let time = time.clone();
            move || time.now_us()
        });
        let observer = Observer::new(time.clone(), timeline.clone());
        let recorder = Recorder::new(time.clone(), timeline.clone());
        let directory = Directory::new(plan.lasting.is_some() || plan.broken_links.is_some());
        let around = Surroundings {
            directory: directory.clone(),
            observer: observer.clone(),
            timeline: timeline.clone(),
            objects: Default::default(),
            recipient: alert_backup::generate_identity().1,
            log: LogBounds {
                snapshot_after_bytes: plan.snapshot_after_bytes,
                keep_bytes: plan.snapshot_after_bytes / 2,
                keep_entries: if plan.faults.contains(&Kind::Install) { 5 } else { 20 },
                // A run has some hundreds of entries.
                cut_entries_min: 10,
                ..LogBounds::default()
            },
        };
        Self {
            operator: Operator::new(observer.clone(), timeline.clone()),
            client_hosts: ClientHosts::start(&mut sim),
            sim,
            time,
            timeline,
            observer,
            recorder,
            alerts: Alerts::default(),
            machines: BTreeMap::new(),
            standing: BTreeMap::new(),
            random: SmallRng::seed_from_u64(seed ^ 0xFA_0175),
            directory,
            around,
            rollback: None,
            seed,
            broken: BTreeSet::new(),
        }
    }

    /// A machine with a node on it. Clients do not know it yet.
    pub fn add_node(&mut self, id: u64) {
        let machine = Machine::new(id, self.seed.wrapping_mul(31).wrapping_add(id), self.time.clone());
        self.machines.insert(id, machine.clone());
        self.standing.insert(id, Standing::Runs);
        let around = self.around.clone();
        let name = node_name(id);
        self.sim.host(name.as_str(), move || process::run(machine.clone(), around.clone()));
        self.directory.add_node(id, self.sim.lookup(name.as_str()));
    }

    pub fn add_operator(&mut self, seeds: Vec<u64>) {
        let connector = SimConnector { directory: self.directory.clone(), from: "operator".into() };
        let run = self.operator.clone().run(connector, self.seed ^ 0x0BE2, seeds);
        self.client_hosts.spawn(self.directory.add_client("operator", Operator::caller()), run);
    }

    /// A client that nobody has started.
    pub fn client(&mut self, number: u32, task: Task) -> Client {
        let name = format!("client-{number}");
        Client {
            task,
            connector: SimConnector { directory: self.directory.clone(), from: name.clone() },
            name,
            number,
            seed: self.seed.wrapping_mul(1009).wrapping_add(u64::from(number)),
            recorder: self.recorder.clone(),
            alerts: self.alerts.clone(),
        }
    }

    pub fn start_client<F>(&mut self, name: &str, task: Task, work: F)
    where
        F: Future<Output = turmoil::Result> + 'static,
    {
        self.client_hosts.spawn(self.directory.add_client(name, task.caller(name)), work);
    }

    /// Runs `work` to its end on a new client of `nodes`.
    pub(super) fn call<T: 'static, F: Future<Output = Result<T, alert_client::Error>>>(
        &mut self,
        caller: Caller,
        nodes: &[u64],
        work: impl FnOnce(AlertClient) -> F + 'static,
    ) -> Result<T, String> {
        let (name, result) = ("caller", Rc::new(RefCell::new(None)));
        let connector = Arc::new(SimConnector { directory: self.directory.clone(), from: name.into() });
        let builder = AlertClient::builder().seeds(Vec::from_iter(nodes.iter().map(|id| address(*id, CLIENT_PORT))));
        let builder =
            builder.connector(connector).seed(self.random.random()).officer_ref("sim").purpose("border-control");
        let slot = result.clone();
        self.client_hosts.spawn(self.directory.add_client(name, caller.clone()), async move {
            slot.replace(Some(work(builder.build()?).await));
            Ok(())
        });
        self.step_until(Duration::from_secs(60), |_| result.borrow().is_some())?;
        result.take().ok_or(format!("{caller} waited in vain"))?.map_err(|error| format!("{caller}: {error}"))
    }

    /// One millisecond. Machines whose power went in the middle of their work are taken down, nodes whose time has come
    /// start again.
    pub fn step(&mut self) -> Result<(), String> {
        self.time.step();
        self.sim.step().map_err(|error| error.to_string())?;
        let ids: Vec<u64> = self.machines.keys().copied().collect();
        let now_us = self.time.now_us();
        for id in ids {
            let name = node_name(id);
            match self.standing[&id] {
                Standing::Runs if !self.machines[&id].disk.is_powered() => {
                    self.timeline.note("fault", format!("node {id} lost power during a disk operation"));
                    self.take_down(id, 1_000_000);
                }
                Standing::Runs if !self.sim.is_host_running(name.as_str()) => {
                    // As a supervisor would: it is started again after a while.
                    self.take_down(id, 1_500_000);
                }
                Standing::Down { until_us } if until_us <= now_us => self.start(id),
                _ => {}
            }
        }
        Ok(())
    }

    /// Steps until `holds` or `limit` has passed; says whether it holds.
    pub fn step_until(&mut self, limit: Duration, mut holds: impl FnMut(&mut Self) -> bool) -> Result<bool, String> {
        let end_us = self.time.now_us() + limit.as_micros() as u64;
        while self.time.now_us() < end_us {
            self.step()?;
            if holds(self) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// The process is gone at once; it starts again later.
    pub fn take_down(&mut self, id: u64, for_us: u64) {
        self.sim.crash(node_name(id).as_str());
        self.observer.gone(id);
        self.standing.insert(id, Standing::Down { until_us: self.time.now_us() + for_us });
    }

    /// The process is gone and does not come back.
    pub fn condemn(&mut self, id: u64, why: &str) {
        if self.standing.get(&id) == Some(&Standing::Runs) {
            self.sim.crash(node_name(id).as_str());
        }
        self.observer.gone(id);
        self.timeline.note("fault", format!("node {id} must not restart: {why}"));
        self.standing.insert(id, Standing::Condemned);
    }

    pub fn start(&mut self, id: u64) {
        self.machines[&id].disk.restore_power();
        self.machines[&id].paused.store(false, Relaxed);
        self.standing.insert(id, Standing::Runs);
        self.sim.bounce(node_name(id).as_str());
    }

    pub fn start_if_down(&mut self, id: u64) {
        if matches!(self.standing.get(&id), Some(Standing::Down { .. })) {
            self.start(id);
        }
    }

    pub fn runs(&self, id: u64) -> bool {
        self.standing.get(&id) == Some(&Standing::Runs)
    }

    /// Nodes that run now.
    pub fn running(&self) -> Vec<u64> {
        self.standing.iter().filter(|(_, standing)| **standing == Standing::Runs).map(|(id, _)| *id).collect()
    }

    pub fn pick(&mut self, from: &[u64]) -> Option<u64> {
        if from.is_empty() { None } else { Some(from[self.random.random_range(0..from.len())]) }
    }

    /// Every other host.
    pub fn others(&self, name: &str) -> Vec<String> {
        let nodes = self.machines.keys().map(|id| node_name(*id));
        nodes.chain(CLIENT_HOSTS.map(String::from)).filter(|other| other != name).collect()
    }

    /// Takes a way between two hosts for a fault; false when there is one already.
    pub fn take_way(&mut self, a: &str, b: &str) -> bool {
        let pair = if a < b { (a.to_owned(), b.to_owned()) } else { (b.to_owned(), a.to_owned()) };
        self.broken.insert(pair)
    }

    pub fn free_way(&mut self, a: &str, b: &str) {
        let pair = if a < b { (a.to_owned(), b.to_owned()) } else { (b.to_owned(), a.to_owned()) };
        self.broken.remove(&pair);
        self.directory.cut(a, b, false);
        self.directory.cut(b, a, false);
    }

    /// What has been sent between these pairs of hosts and has not arrived.
    pub fn under_way(&self, ways: &[(String, String)]) -> BTreeSet<Message> {
        let ends = |(a, b): &(String, String)| (self.sim.lookup(a.as_str()), self.sim.lookup(b.as_str()));
        let pairs: BTreeSet<_> = ways.iter().map(ends).flat_map(|(a, b)| [(a, b), (b, a)]).collect();
        let mut messages = BTreeSet::new();
        self.sim.links(|links| {
            for sent in links.filter(|link| pairs.contains(&link.pair())).flatten() {
                if let Protocol::Tcp(Segment::Data(place, _)) = sent.protocol() {
                    let (from, to) = sent.pair();
                    messages.insert((from, to, *place));
                }
            }
        });
        messages
    }

    /// Notes for connectors that messages from `a` do not reach `b`.
    pub fn note_cut(&self, a: &str, b: &str) {
        self.directory.cut(a, b, true);
    }
}

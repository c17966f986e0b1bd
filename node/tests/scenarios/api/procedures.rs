//! The procedures of the manual in random order. The operator follows the printed advice. After each one, the cluster
//! must have its layout and every write. `PROCEDURE_SEEDS=100` tries more seeds.

use std::{collections::BTreeMap, time::Duration};

use alert_core::{alert::Role, pb};
use alert_runtime::backend::{AdminBackend, Level};
use rand::{
    Rng, SeedableRng,
    rngs::SmallRng,
    seq::{IndexedRandom, IteratorRandom, SliceRandom},
};
use tokio::time::{Instant, sleep};

use super::{caller, change, cluster::call};
use crate::raft::world::{World, soon};

const SITES: [&str; 3] = ["lon", "man", "edi"];
const POLL: Duration = Duration::from_millis(250);
/// Above the ids of the nodes, whose own anchors share the key space.
const FIRST_KEY: u64 = 500;

#[derive(Debug, Clone, Copy)]
enum Procedure {
    Grow,
    Shrink,
    Drain,
    Switch,
    LoseDisk,
    LoseSite,
    Recover,
    Restore,
}

/// A generated cluster, and what its operator intends.
pub(super) struct Operator {
    pub world: World,
    /// By machine: whether it should vote.
    pub intended: BTreeMap<u64, bool>,
    random: SmallRng,
    writes: u64,
    calls: u64,
}

/// The argument of a command that a message names.
fn advice<'a>(text: &'a str, command: &str) -> impl Iterator<Item = &'a str> {
    Vec::from_iter(text.split(&format!("'alertctl cluster {command} ")).skip(1))
        .into_iter()
        .flat_map(|it| it.split('\'').next())
}

impl Operator {
    /// The two data centres of docs/sites.md.
    pub async fn start(seed: u64) -> Self {
        let (mut world, intended) = (World::new(), [(1, true), (2, true), (3, true), (4, false)].into());
        (world.rejoins, world.sites) = (true, (1..).zip(["lon", "lon", "man", "man"]).collect());
        let mut this = Self { world, intended, random: SmallRng::seed_from_u64(seed), writes: 0, calls: 0 };
        this.generate();
        this.start_stopped().await;
        this.settle().await;
        this
    }

    /// Nodes get these files when they next start.
    pub fn generate(&mut self) {
        let addresses =
            |votes| self.intended.iter().filter(move |it| *it.1 == votes).map(|it| World::address(*it.0)).collect();
        (self.world.initial_members, self.world.other_members) = (addresses(true), addresses(false));
    }

    pub fn description(&self) -> pb::Layout {
        let machine = |(&node_id, &votes)| pb::Machine {
            node_id,
            name: format!("node-{node_id}"),
            site: self.world.sites[&node_id].into(),
            raft_address: World::address(node_id),
            votes,
            ..Default::default()
        };
        pb::Layout {
            cluster_id: "test".into(),
            machines: self.intended.iter().map(machine).collect(),
            ..Default::default()
        }
    }

    pub async fn apply(&self, layout: pb::Layout) -> Vec<String> {
        let admin = self.world.admin(self.world.leader().await);
        let changes = admin.apply_layout(layout.clone(), None, soon(5)).await.unwrap().changes;
        admin.apply_layout(layout, Some(changes), soon(5)).await.unwrap().changes
    }

    pub async fn drain(&mut self, request: pb::DrainSiteRequest) -> Result<tonic::Response<pb::Sites>, tonic::Status> {
        self.calls += 1;
        let request = pb::DrainSiteRequest { context: request.context.or(change(self.calls)), ..request };
        let api = self.world.api(self.world.leader().await);
        api.call(call(caller(Role::Operator, "nca"), request)).await
    }

    async fn undrain_as_advised(&mut self, text: &str) {
        for site in advice(text, "undrain") {
            self.drain(pb::DrainSiteRequest { site: site.into(), undo: true, ..Default::default() }).await.unwrap();
        }
    }

    async fn start_stopped(&mut self) {
        let mut stopped = Vec::from_iter(self.intended.keys().copied().filter(|id| !self.world.running().contains(id)));
        stopped.shuffle(&mut self.random);
        for id in stopped {
            self.world.start(id).await;
        }
    }

    /// The detail of one of the leader's checks; empty if it has none.
    pub async fn check(&self, name: &str) -> String {
        let checks = self.world.admin(self.world.leader().await).status().await.unwrap().checks;
        checks.into_iter().find(|it| it.name == name && (!it.ok || it.warning().is_some())).unwrap_or_default().detail
    }

    /// Waits until the cluster is as intended and healthy, and checks its data.
    pub async fn settle(&mut self) {
        let began = Instant::now();
        loop {
            sleep(POLL).await;
            self.world.supervise().await;
            let admin = self.world.admin(self.world.leader().await);
            let (layout, loss) = (self.check("layout").await, self.check("loss").await);
            if loss.contains("'alertctl cluster accept-loss'") {
                let _ = admin.accept_loss(loss, soon(5)).await;
            }
            let id_of = |name: &str| name.trim_start_matches("node-").parse().unwrap();
            for gone in advice(&layout, "remove").map(id_of).filter(|id| !self.intended.contains_key(id)) {
                let _ = admin.remove(gone, soon(5)).await;
            }
            if layout.contains("in maintenance") {
                self.undrain_as_advised(&self.check("drain").await).await;
            }
            let status = admin.status().await.unwrap();
            let members = BTreeMap::from_iter(status.members.iter().map(|it| (id_of(&it.name), it.kind == "voter")));
            let failing = Vec::from_iter(status.checks.iter().filter(|it| !it.ok));
            let is_ready = |id| self.world.running().contains(id) && self.world.health(*id).ready().0;
            if members == self.intended && failing.is_empty() && self.intended.keys().all(is_ready) {
                break;
            }
            assert!(began.elapsed().as_secs() < 120, "{members:?} is not {:?}: {failing:#?}", self.intended);
        }
        for id in self.world.running().into_iter().filter(|id| !self.intended.contains_key(id)) {
            self.world.kill(id).await;
        }
        // A drained leader hands over as soon as it can.
        sleep(Duration::from_secs(4)).await;
        self.writes += 1;
        self.world.write(self.world.leader().await, FIRST_KEY + self.writes, 1).await.unwrap().unwrap();
        for (id, key) in self.intended.keys().flat_map(|id| (1..=self.writes).map(move |key| (*id, FIRST_KEY + key))) {
            assert_eq!(self.world.read(id, Level::Linearizable, key).await, Ok(Some(1)), "write {key} on node {id}");
        }
    }

    fn count(&self, votes: bool) -> usize {
        self.intended.values().filter(|it| **it == votes).count()
    }

    fn pick(&mut self, is_fit: impl Fn(bool) -> bool) -> Option<u64> {
        self.intended.iter().filter(|it| is_fit(*it.1)).map(|it| *it.0).choose(&mut self.random)
    }

    fn at_site(&self, site: &str) -> Vec<u64> {
        self.intended.keys().copied().filter(|id| self.world.sites[id] == site).collect()
    }

    /// Stops a node, and replaces its disk, or else empties its log and state.
    pub async fn lose_disk(&mut self, id: u64) {
        if self.world.running().contains(&id) {
            self.world.kill(id).await;
        }
        if self.random.random() {
            return self.world.wipe(id);
        }
        ["log", "state"].iter().for_each(|it| std::fs::remove_dir_all(self.world.disk(id).join(it)).unwrap());
    }

    /// Starts the only node with data, and then the others with empty disks. A read replica may never come back.
    async fn continue_on(&mut self, survivor: u64) {
        for id in Vec::from_iter(self.intended.keys().copied().filter(|id| *id != survivor)) {
            self.lose_disk(id).await;
        }
        if let Some(id) = self.pick(|votes| !votes).filter(|id| *id != survivor && self.random.random_ratio(1, 3)) {
            self.intended.remove(&id);
        }
        self.world.start(survivor).await;
        self.start_stopped().await;
    }

    async fn recover(&mut self, survivor: u64) {
        for id in self.world.running().into_iter().filter(|id| *id != survivor) {
            self.world.kill(id).await;
        }
        self.world.recover(survivor).await;
        self.continue_on(survivor).await;
    }

    pub async fn switch(&mut self, replica: u64, voter: u64) {
        let [replica_id, voter_id] = [replica, voter].map(|id| self.world.node(id).id());
        let admin = self.world.admin(self.world.leader().await);
        if let Err(refusal) = admin.promote(replica_id, soon(30)).await {
            self.undrain_as_advised(&refusal.to_string()).await;
            admin.promote(replica_id, soon(30)).await.unwrap();
        }
        // A drained leader may be handing over, and a voter takes over only once it knows that it is one.
        for attempt in 0.. {
            let admin = self.world.admin(self.world.leader().await);
            match admin.demote(voter_id, soon(10)).await.map_err(|error| error.to_string()) {
                Ok(_) => break,
                Err(error) if attempt == 10 => panic!("{error}"),
                Err(error) if error.contains("transfer leadership first") => {
                    if admin.transfer_leader(0, soon(10)).await.is_err() {
                        self.undrain_as_advised(&self.check("drain").await).await;
                    }
                }
                Err(error) => self.undrain_as_advised(&error).await,
            }
            sleep(4 * POLL).await;
        }
        self.intended.extend([(replica, true), (voter, false)]);
    }

    async fn maintain(&mut self, site: &str) {
        let request = pb::DrainSiteRequest { site: site.into(), ..Default::default() };
        if let Err(refusal) = self.drain(request.clone()).await {
            self.undrain_as_advised(refusal.message()).await;
            // It is still refused if all voters are there.
            let _ = self.drain(request).await;
        }
        sleep(Duration::from_secs(4)).await;
        let (leader, sites) = (self.world.leader().await, vec![site.into()]);
        let asked = pb::MayStopTogetherRequest { sites, ..Default::default() };
        if self.world.admin(leader).may_stop_together(asked).await.unwrap().may_stop {
            for id in self.at_site(site) {
                self.world.kill(id).await;
            }
            self.writes += 1;
            self.world.write(leader, FIRST_KEY + self.writes, 1).await.unwrap().unwrap();
            self.start_stopped().await;
        }
    }

    async fn run(&mut self, procedure: Procedure) {
        let any = self.pick(|_| true).unwrap();
        let site = self.world.sites[&any];
        match procedure {
            Procedure::Grow if self.intended.len() < 6 => {
                let (id, votes) = (self.world.sites.len() as u64 + 1, self.count(true) < 5 && self.random.random());
                self.world.sites.insert(id, SITES.choose(&mut self.random).unwrap());
                self.intended.insert(id, votes);
                self.generate();
                self.apply(self.description()).await;
                self.world.start(id).await;
            }
            Procedure::Grow | Procedure::Shrink => {
                let can_spare_voter = self.count(true) > 3;
                if let Some(id) = self.pick(|votes| !votes || can_spare_voter) {
                    self.intended.remove(&id);
                    self.generate();
                    self.apply(self.description()).await;
                }
            }
            Procedure::Drain => self.maintain(site).await,
            Procedure::Switch => {
                if let Some((replica, voter)) = self.pick(|votes| !votes).zip(self.pick(|votes| votes)) {
                    self.switch(replica, voter).await;
                }
            }
            Procedure::LoseDisk => {
                self.lose_disk(any).await;
                self.start_stopped().await;
            }
            Procedure::LoseSite => {
                let (lost, left): (Vec<u64>, Vec<u64>) =
                    self.intended.keys().partition(|id| self.world.sites[id] == site);
                let Some(&survivor) = left.choose(&mut self.random) else { return };
                if 2 * left.iter().filter(|id| self.intended[id]).count() <= self.count(true) {
                    return self.recover(survivor).await;
                }
                for id in lost {
                    self.lose_disk(id).await;
                }
                self.start_stopped().await;
            }
            Procedure::Recover => self.recover(any).await,
            Procedure::Restore => {
                let leader = self.world.leader().await;
                for id in self.world.running() {
                    self.world.kill(id).await;
                }
                self.world.restore(leader, any).await;
                self.continue_on(any).await;
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_cluster_returns_to_its_layout_after_procedures_in_any_order() {
    use Procedure::*;
    for seed in 0..std::env::var("PROCEDURE_SEEDS").map_or(2, |it| it.parse().unwrap()) {
        let mut operator = Operator::start(seed).await;
        let mut procedures = [Grow, Grow, Shrink, Drain, Switch, LoseDisk, LoseSite, Recover, Restore];
        procedures.shuffle(&mut operator.random);
        for procedure in procedures {
            println!("seed {seed}: {procedure:?} on {:?} at {:?}", operator.intended, operator.world.sites);
            operator.run(procedure).await;
            operator.settle().await;
        }
    }
}

//! Two states of one node each exchange alerts and hits, while either is restored from an old backup. A restore breaks
//! the invariants of the main cluster, so these two have a world of their own.

use std::{
    cell::Cell,
    collections::{BTreeMap, BTreeSet},
    path::PathBuf,
    rc::Rc,
    sync::Arc,
    time::Duration,
};

use alert_client::{AlertClient, Error, pb, present};
use alert_core::alert::{Caller, Role};
use alert_node::assembly::Blueprint;
use alert_storage::{Stopped, backup, backup::RestoreOptions, data_directory::DirectoryOptions};
use alert_synth::{codes::some_code, plain};
use rand::{Rng, seq::SliceRandom};
use tokio::time::sleep;

use super::{
    World,
    exchange::{follow, french},
    machine::{Machine, START_MS},
    net::{CLIENT_PORT, RAFT_PORT, address, node_name},
    process::{self, Surroundings},
};
use crate::{
    clients::{Task, agreement},
    faults::{Operator, Plan},
    validate::Findings,
};

const RULE: &str = "after a restore, two stores agree or list their differences";
const OWNER: u64 = 1;
const FOLLOWER: u64 = 2;
const SECOND: Duration = Duration::from_secs(1);
const TRIES: u32 = 60;

/// What a node does before it next starts.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Before {
    Nothing,
    Backup,
    Restore,
}

impl Before {
    pub(super) async fn prepare(self, node: &mut Blueprint) -> turmoil::Result {
        let path = |name: &str| PathBuf::from("/spare").join(name);
        match self {
            Before::Nothing => {}
            Before::Backup => {
                backup::salvage(&Stopped::open(&node.host, &node.engines, &node.directories)?, &path("copy")).await?;
                let copy = DirectoryOptions { state: path("copy"), ..node.directories.clone() };
                backup::take(&*node.host.files, &*node.engines, &copy, &path("backup"))?;
            }
            Before::Restore => {
                (node.directories.log, node.directories.state) = (path("log"), path("state"));
                (node.audit.directory, node.audit.history_file) = (path("audit"), path("history"));
                node.raft.node_id += 100;
                node.directories.node_id = node.raft.node_id;
                let options = RestoreOptions {
                    directories: node.directories.clone(),
                    audit_directory: node.audit.directory.clone(),
                    node: node.raft.node.clone(),
                    from: path("backup"),
                    erasures: Vec::new(),
                    replay: Default::default(),
                    is_drill: false,
                };
                backup::restore(&node.host, &node.engines, &options).await?;
            }
        }
        Ok(())
    }
}

async fn run_node(machine: Arc<Machine>, around: Surroundings, before: Before) -> turmoil::Result {
    let mut node = process::blueprint(&machine, &around);
    (node.raft.has_backup_store, node.raft.has_audit_store) = (false, false);
    node.raft.home = if machine.id == OWNER { "GB" } else { "FR" };
    if before == Before::Nothing {
        node.raft.cluster.initial_members = vec![address(machine.id, RAFT_PORT)];
    }
    before.prepare(&mut node).await?;
    let assembly = super::process::open_plain(node).await?;
    process::serve(&assembly, &node_name(machine.id), &around.directory).await?;
    Err(assembly.failed().await.to_string().into())
}

fn bureau(node: u64) -> Caller {
    if node == OWNER { Task::Write.caller("owner") } else { french(Role::Bureau) }
}

/// One store, as its bureau sees it.
#[derive(Debug)]
struct Side {
    /// For each alert; `None` = not fully searched.
    found: Vec<Option<usize>>,
    /// The reporter's messages, by hit.
    hits: BTreeMap<String, BTreeSet<String>>,
    comparison: pb::Comparison,
}

pub(super) async fn search(api: &AlertClient, number: u64) -> Result<Vec<pb::SourceAnswer>, Error> {
    Ok(api.search(pb::SearchRequest::new(pb::Query::document(plain::passport(number)))).await?.sources)
}

async fn hits(api: &AlertClient) -> Result<Vec<pb::Hit>, Error> {
    Ok(api.hits(Default::default()).await?.hits)
}

struct States {
    world: World,
    alerts: u64,
}

impl States {
    fn wait_until_it_serves(&mut self, node: u64) -> Result<(), String> {
        self.world.call(bureau(node), &[node], async |api| {
            while api.comparisons(Default::default()).await.is_err() {
                sleep(SECOND / 5).await;
            }
            Ok(())
        })
    }

    /// A new alert and, by chance, a cancellation. Then hits and messages on what has arrived.
    fn work(&mut self) -> Result<(), String> {
        self.alerts += 1;
        let (number, cancelled) = (self.alerts, self.world.random.random_range(2..12));
        self.world.call(bureau(OWNER), &[OWNER], async move |api| {
            api.create(pb::CreateRequest::new(plain::person(number, format!("R-{number}")))).await?;
            for found in search(&api, cancelled).await?.into_iter().flat_map(|it| it.candidates) {
                api.cancel(pb::CancelRequest {
                    alert_id: found.alert_id,
                    reason: some_code("deletion-reason", "revoked"),
                    ..Default::default()
                })
                .await?;
            }
            Ok(())
        })?;
        let pauses = [(); 2].map(|()| Duration::from_millis(self.world.random.random_range(0..2500)));
        self.world.call(bureau(FOLLOWER), &[FOLLOWER], async move |api| {
            sleep(pauses[0]).await;
            for found in
                [search(&api, 1).await?, search(&api, number).await?].concat().into_iter().flat_map(|it| it.candidates)
            {
                let (search_id, outcome) = (found.alert_id.clone(), some_code("hit-outcome", "not-the-subject"));
                let hit = pb::Hit {
                    alert_id: found.alert_id,
                    version_seen: found.version,
                    search_id,
                    outcome,
                    ..Default::default()
                };
                api.report_hit(pb::ReportHitRequest { context: None, hit: Some(hit) }).await?;
            }
            for hit in hits(&api).await? {
                api.converse(pb::ConverseRequest {
                    context: None,
                    hit_id: hit.id,
                    text: format!("round {number}"),
                    ..Default::default()
                })
                .await?;
            }
            sleep(pauses[1]).await;
            Ok(())
        })
    }

    fn read(&mut self, node: u64) -> Result<Side, String> {
        let alerts = self.alerts;
        self.world.call(bureau(node), &[node], async move |api| {
            let mut found = Vec::new();
            for number in 1..=alerts {
                let response = pb::SearchResponse { sources: search(&api, number).await?, ..Default::default() };
                let is_complete = present::Verdict::from(&response).is_complete();
                found.push(is_complete.then(|| response.sources[0].candidates.len()));
            }
            let hits = hits(&api).await?.into_iter().map(|hit| {
                let texts = BTreeSet::from_iter(hit.conversation.iter().map(|it| it.text.clone()));
                assert_eq!(texts.len(), hit.conversation.len(), "a message is stored twice: {hit:?}");
                (hit.id, texts)
            });
            Ok(Side {
                found,
                hits: hits.collect(),
                comparison: api.comparisons(Default::default()).await?.comparisons.pop().unwrap_or_default(),
            })
        })
    }

    fn cut_off_follower(&self, is_cut: bool) {
        self.world.directory.cut(&node_name(FOLLOWER), &node_name(OWNER), is_cut);
    }

    /// Until the owner accepts its loss, the follower must give no negative result.
    fn accept_losses(&mut self) -> Result<(), String> {
        for node in [FOLLOWER, OWNER] {
            self.world.step_until(5 * SECOND, |_| false)?;
            if self.read(FOLLOWER)?.found.contains(&Some(0)) {
                return Err(format!("there is no hit before node {node} has accepted its loss"));
            }
            self.world.call(Caller { country: bureau(node).country, ..Operator::caller() }, &[node], async |api| {
                let checks = api.admin().status().await?.checks;
                api.admin()
                    .accept_loss(&checks.into_iter().find(|it| it.name == "loss").unwrap_or_default().detail)
                    .await
            })?;
        }
        Ok(())
    }

    fn run(&mut self, order: [u64; 4]) -> Result<(), String> {
        let next = Rc::new(Cell::new(Before::Nothing));
        for id in [OWNER, FOLLOWER] {
            let (world, next) = (&mut self.world, next.clone());
            let (machine, around) = (Machine::new(id, world.random.random(), world.time.clone()), world.around.clone());
            world.sim.host(node_name(id), move || run_node(machine.clone(), around.clone(), next.get()));
            world.directory.add_node(id, world.sim.lookup(node_name(id)));
        }
        self.wait_until_it_serves(OWNER)?;
        self.world.call(Task::Policy.caller("policy"), &[OWNER], async |api| {
            api.put_agreement(pb::PutAgreementRequest { agreement: Some(agreement(false)), ..Default::default() }).await
        })?;
        follow(&mut self.world, &[FOLLOWER], vec![address(OWNER, CLIENT_PORT)])?;
        self.work()?;
        let mut restored_s = 0;
        for (index, node) in order.into_iter().enumerate() {
            next.set(if order[..index].contains(&node) { Before::Restore } else { Before::Backup });
            // A follower that is restored last has only its backup to go by.
            self.cut_off_follower(index == 3 && node == FOLLOWER);
            self.world.sim.bounce(node_name(node));
            restored_s = (START_MS / 1000 + self.world.time.now_us() / 1_000_000) as i64;
            self.wait_until_it_serves(node)?;
            self.work()?;
        }
        self.accept_losses()?;
        self.cut_off_follower(false);

        let mut last = String::new();
        for _ in 0..TRIES {
            self.world.step_until(SECOND, |_| false)?;
            let (owner, mut follower) = (self.read(OWNER)?, self.read(FOLLOWER)?);
            last = format!("{owner:?} against {follower:?}");
            // Only a hit whose alert the owner has lost may be missing there.
            let listed = &follower.comparison.differences;
            follower.hits.retain(|id, _| !listed.iter().any(|it| it.hit_id == *id && it.reason.contains("NOT_FOUND")));
            if (&owner.found, &owner.hits, &owner.comparison.differences) == (&follower.found, &follower.hits, listed)
                && !owner.found.contains(&None)
                && owner.comparison.compared_at.is_some_and(|at| at.seconds >= restored_s)
            {
                return Ok(());
            }
        }
        Err(last)
    }
}

/// Each side is backed up and later restored, in an order that the seed decides.
pub fn check(seed: u64, plan: &Plan, findings: &mut Findings) {
    let (mut states, mut order) =
        (States { world: World::new(seed, plan), alerts: 0 }, [OWNER, OWNER, FOLLOWER, FOLLOWER]);
    order.shuffle(&mut states.world.random);
    findings.checked += 1;
    if let Err(what) = states.run(order) {
        findings.violation(RULE, states.world.time.now_us(), format!("in the order {order:?}: {what}"));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_stores_agree_after_each_was_restored() {
        // In seed 208, the owner loses a message that the follower has before a recovered one.
        // In seed 9027, the restored follower cannot reach the owner at first.
        for seed in [0, 208, 9027] {
            let mut findings = Findings::default();
            check(seed, &Plan::of(seed), &mut findings);
            assert!(findings.violations.is_empty(), "seed {seed}: {:?}", findings.violations);
        }
    }
}

//! Does each step with the product's own code: `alertctl sync`, the client, the services and the state machine.

pub mod executor;
pub mod hits;
mod node;
pub mod readers;
mod records;
mod restore;
mod store;
pub mod watch;

use std::{
    collections::{BTreeMap, BTreeSet},
    io::Write,
    sync::{Arc, LazyLock, atomic::Ordering},
};

use alert_base::{
    SYNC_KEYWORD_PREFIX,
    fault::{HELD_BACK, MAYBE_RENUMBERED},
    mutants::SightMutant,
};
use alert_client::{Error, json, pb, prost::Message};
use alert_core::{
    alert::{AlertId, Header, Role},
    state::{COMMAND_LEVEL, MemoryView, command::Command, next_due_ms, read_agreement, read_source},
};
use alert_test_support::requests::{caller, code};
use clap::Parser;
use futures::stream;

use self::{node::Node, readers::Station, store::MemoryStore};
use super::{
    content::{BUREAUX, Content, ListId, Reader, Terms},
    model::Model,
    step::{Edit, Kind, Name, Outcome, Step, StepId},
    transcript,
};
use crate::{exit::Exit, output::say, sync};

const STEP_MS: u64 = 1000;

#[derive(Parser)]
struct SyncCommand {
    #[command(flatten)]
    arguments: sync::Sync,
}

/// A new cluster with two agreements.
static FOUNDED: LazyLock<Arc<MemoryView>> = LazyLock::new(|| {
    let store = MemoryStore::new(Arc::default(), records::hour_ms(0), 1);
    store.run(None, Command::Found { rules: records::rules().iter().map(Message::encode_to_vec).collect() });
    store.run(None, Command::Enable { level: COMMAND_LEVEL });
    agree(&store, Reader::France, Terms::FRANCE);
    agree(&store, Reader::Germany, Terms::GERMANY);
    apply_due(&store);
    store.view()
});

fn agree(store: &MemoryStore, partner: Reader, terms: Terms) {
    let agreement = records::agreement(partner, terms);
    let expected_version = read_agreement(&*store.view(), &agreement.id).unwrap().map_or(0, |it| it.version);
    let command = Command::PutAgreement { agreement: agreement.encode_to_vec(), expected_version };
    store.run(Some(caller(Role::Policy, "home-office")), command);
}

fn apply_due(store: &MemoryStore) {
    while next_due_ms(&*store.view()).unwrap().is_some_and(|at_ms| at_ms <= store.clock.0.load(Ordering::Relaxed)) {
        store.run(None, Command::Due);
    }
}

fn warned(faults: &[pb::Fault], plain: Outcome, held_back: Outcome) -> Outcome {
    faults.iter().for_each(|it| say(alert_client::present::fault(it)));
    if faults.iter().any(|it| [HELD_BACK, MAYBE_RENUMBERED].contains(&it.code.as_str())) { held_back } else { plain }
}

fn written(response: pb::WriteResponse) -> Outcome {
    warned(&response.warnings, Outcome::Done, Outcome::Restricted)
}

pub struct Product {
    pub node: Node,
    pub stations: [Station; 4],
    ids: BTreeMap<Name, AlertId>,
    /// The version of each alert after each step.
    versions: BTreeMap<(Name, StepId), u64>,
    /// The owner and id of each step's run.
    runs: BTreeMap<StepId, (&'static str, String)>,
    /// The state before each step.
    states: BTreeMap<StepId, Arc<MemoryView>>,
    /// The alerts that the last undo or restore changed.
    pub undone: BTreeSet<Name>,
}

impl Product {
    pub fn new() -> Self {
        let node = Node::start(MemoryStore::new(FOUNDED.clone(), records::hour_ms(0), 1));
        let (ids, versions, runs, states, undone) = Default::default();
        Self { node, stations: Reader::ALL.map(Station::new), ids, versions, runs, states, undone }
    }

    pub fn name(&self, id: &str) -> Option<Name> {
        let id: AlertId = id.parse().ok()?;
        self.ids.iter().find(|it| *it.1 == id).map(|it| *it.0)
    }

    fn header(&self, name: Name) -> Option<Header> {
        self.ids.get(&name).and_then(|id| self.node.store.header(*id))
    }

    pub fn has_expired(&self, name: Name) -> bool {
        self.header(name).is_some_and(|it| it.state == pb::AlertState::Expired as i32)
    }

    /// True until the store has applied the alert's start.
    pub fn is_scheduled(&self, name: Name) -> bool {
        self.header(name).is_some_and(|it| it.state == pb::AlertState::Scheduled as i32)
    }

    /// 0 after an erasure.
    pub fn version(&self, name: Name) -> u64 {
        self.header(name).map_or(0, |it| it.version)
    }

    /// Learns the ids and versions of the model's alerts after a step.
    pub fn identify(&mut self, model: &Model, step: StepId) -> Result<(), String> {
        for alert in model.alerts.values() {
            if !self.ids.contains_key(&alert.name) {
                let id = read_source(&*self.node.store.view(), &records::alert(&alert.content)).unwrap();
                let id = id.filter(|id| self.ids.values().all(|it| it != id));
                self.ids.insert(
                    alert.name,
                    id.ok_or_else(|| format!("MISSED: the store has not created {}", alert.content))?,
                );
            }
            let header = self.node.store.header(self.ids[&alert.name]);
            self.versions.extend(header.map(|it| ((alert.name, step), it.version)));
        }
        Ok(())
    }

    /// `model` has not run the step yet. It only tells the hour, and the owner and content of the step's alert.
    pub async fn run(&mut self, id: StepId, step: &Step, model: &Model) -> Result<Outcome, String> {
        self.node.store.clock.0.fetch_add(STEP_MS, Ordering::Relaxed);
        self.states.insert(id, self.node.store.view());
        let result = match *step {
            Step::Put(content) => {
                let client = &self.node.bureau(content.key.list.owner).client;
                client.create(pb::CreateRequest::new(records::alert(&content))).await.map(written)
            }
            Step::Import(line) => self.import(id, line).await,
            Step::Sync { list, ref lines, is_partial } => return self.sync(id, list, lines, is_partial).await,
            Step::Undo(run) => self.undo(run).await,
            Step::Wait { due } => {
                self.node.store.clock.0.store(records::hour_ms(model.hour + 1), Ordering::Relaxed);
                self.node.store.run(None, Command::Tick);
                if due {
                    apply_due(&self.node.store);
                }
                Ok(Outcome::Done)
            }
            Step::Agree(partner, terms) => {
                agree(&self.node.store, partner, terms);
                Ok(Outcome::Done)
            }
            Step::Restore(step) => {
                let earlier = self.states.range(step..).next().expect("this step has started").1;
                let (store, changed) = restore::restore(&self.node.store, earlier);
                self.undone = changed.iter().filter_map(|id| self.name(&id.to_string())).collect();
                self.node = Node::start(store);
                self.stations = Reader::ALL.map(Station::new);
                Ok(Outcome::Done)
            }
            _ => {
                let name = step.target().expect("the other steps name an alert");
                self.change(name, model.alerts[&name].content.key.list.owner, step).await
            }
        };
        result.or_else(|error| {
            if error.retryable || error.maybe_applied || error.is_unavailable() {
                return Err(format!("the call failed: {error}"));
            }
            say(&error);
            Ok(warned(&error.faults, Outcome::Refused, Outcome::Refused))
        })
    }

    async fn import(&mut self, id: StepId, line: Content) -> Result<Outcome, Error> {
        let (client, run) = self.node.bureau(line.key.list.owner).client.with_new_run();
        self.runs.insert(id, (line.key.list.owner, run));
        let mut alert = records::alert(&line);
        // To a sync, this keyword marks its own alerts.
        if SightMutant::SyncCancelsAny.is_planted() {
            alert.internal.get_or_insert_default().keywords.push(format!("{SYNC_KEYWORD_PREFIX}0"));
        }
        let lines = stream::iter([pb::ImportLine { line: 1, alert: Some(alert) }]);
        let outcome = client.import(lines).next().await.expect("each line has an outcome")?;
        Ok(match outcome.status() {
            pb::ImportStatus::Unchanged => Outcome::Unchanged,
            pb::ImportStatus::Rejected => warned(&outcome.faults, Outcome::Refused, Outcome::HeldBack),
            _ => warned(&outcome.faults, Outcome::Done, Outcome::Restricted),
        })
    }

    async fn sync(&mut self, id: StepId, list: ListId, lines: &[Content], is_partial: bool) -> Result<Outcome, String> {
        let mut file = tempfile::NamedTempFile::new().unwrap();
        let text: String = lines.iter().map(|line| json::to_string(&records::alert(line)) + "\n").collect();
        file.write_all(text.as_bytes()).unwrap();
        let words = ["sync", "--source", list.source, file.path().to_str().unwrap()];
        let command = SyncCommand::parse_from(words.into_iter().chain(is_partial.then_some("--partial")));
        let exit = match sync::run(self.node.bureau(list.owner), command.arguments).await {
            Err(failure) if failure.exit != Exit::Partial => return Err(format!("the sync failed: {failure}")),
            result => result.inspect_err(|failure| say(failure)).unwrap_or(Exit::Partial),
        };
        let output = transcript::take();
        self.runs
            .extend(output.rsplit_once("To undo this run: alertctl undo ").map(|it| (id, (list.owner, it.1.into()))));
        say(&output);
        Ok(if exit == Exit::Ok { Outcome::Done } else { Outcome::Refused })
    }

    async fn undo(&mut self, run: StepId) -> Result<Outcome, Error> {
        self.undone.clear();
        let Some((owner, run_id)) = self.runs.get(&run).cloned() else { return Ok(Outcome::Refused) };
        let response = self.node.bureau(owner).client.undo(pb::UndoRequest { run_id, ..Default::default() }).await?;
        for outcome in response.outcomes {
            let name = self.name(&outcome.alert_id);
            say(format_args!("{name:?}: {:?} {}", outcome.status(), outcome.problem));
            self.undone.extend(name.filter(|_| {
                matches!(
                    outcome.status(),
                    pb::UndoStatus::Cancelled | pb::UndoStatus::Restored | pb::UndoStatus::AlreadyUndone
                )
            }));
        }
        Ok(Outcome::Done)
    }

    /// A step on one stored alert.
    async fn change(&self, name: Name, owner: &str, step: &Step) -> Result<Outcome, Error> {
        let (client, alert_id) = (&self.node.bureau(owner).client, self.ids[&name].to_string());
        let (context, expected_version) = (None, self.version(name));
        match *step {
            Step::Edit(_, edit) => {
                let record = client.get(pb::GetRequest::new(alert_id)).await?.record;
                let alert = record.and_then(|it| it.alert).and_then(|stored| edited(stored, edit));
                return client.update(pb::UpdateRequest { context, alert, expected_version }).await.map(written);
            }
            Step::Revert { to, revive, .. } => {
                let to_version = self.versions[&(name, to)];
                let request = pb::RevertRequest { context, alert_id, expected_version, to_version, revive };
                return client.revert(request).await.map(written);
            }
            Step::Restrict { kind, whole_person, .. } => {
                let restriction =
                    Some(pb::Restriction { whole_person: whole_person.then_some(true), ..restriction(kind) });
                client.restrict(pb::RestrictRequest { context, alert_id, expected_version, restriction }).await?
            }
            Step::Lift(_, kind) => {
                let listed = client.restrictions(Default::default()).await?.alerts;
                let own = listed.into_iter().filter(|it| it.alert_id == alert_id).flat_map(|it| it.restrictions);
                let mut outcome = Outcome::Refused;
                for restriction_number in own.filter(|it| it.kind == restriction(kind).kind).map(|it| it.number) {
                    let alert_id = alert_id.clone();
                    client
                        .lift_restriction(pb::LiftRestrictionRequest {
                            alert_id,
                            restriction_number,
                            ..Default::default()
                        })
                        .await?;
                    outcome = Outcome::Done;
                }
                return Ok(outcome);
            }
            Step::Cancel(_, reason) => {
                let reason = code("deletion-reason", reason);
                client.cancel(pb::CancelRequest { context, alert_id, expected_version, reason }).await?
            }
            Step::Erase(_) => client.erase(pb::EraseRequest { context, alert_id, ground: "Order 9".into() }).await?,
            Step::Transfer(_) => {
                let record = client.get(pb::GetRequest::new(&alert_id)).await?.record;
                let authority = code("authority", BUREAUX[usize::from(owner == BUREAUX[0])]);
                let new_owner = record.and_then(|it| it.alert?.core?.owner).map(|it| pb::Owner { authority, ..it });
                client
                    .transfer_owner(pb::TransferOwnerRequest { context, alert_id, expected_version, new_owner })
                    .await?
            }
            _ => unreachable!("{step} names no alert"),
        };
        Ok(Outcome::Done)
    }
}

/// An officer changes one field of the stored record, and keeps its keywords.
fn edited(stored: pb::Alert, edit: Edit) -> Option<pb::Alert> {
    let content = edit.apply(records::content(&stored)?);
    Some(pb::Alert { id: stored.id, internal: stored.internal, ..records::alert(&content) })
}

fn restriction(kind: Kind) -> pb::Restriction {
    let (kind, territories) = match kind {
        Kind::Blocked => (pb::RestrictionKind::Blocked, Vec::new()),
        Kind::SuspendedInFrance => (pb::RestrictionKind::Suspended, vec![pb::Party::new("FR")]),
    };
    let (requested_by, decision) = ("High Court".into(), "Order 17".into());
    pb::Restriction { kind: kind.into(), territories, requested_by, decision, ..Default::default() }
}

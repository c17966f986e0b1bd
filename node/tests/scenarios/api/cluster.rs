//! The services on real consensus: the nodes of `raft`'s tests on virtual time, called directly without a connection.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex},
    time::Duration,
};

use alert_api::{AnswerStream, Api};
use alert_core::{
    alert::{AlertId, Caller, attachment::hash_of},
    pb,
    state::command::{Command, Done, Proposal},
};
use alert_raft::RaftNode;
use alert_runtime::backend::Store;
use prost::Message;
use tonic::{Request, Response, Status};

pub(super) use super::calls::{call, stream};
use super::{nca, person, reference};
use crate::raft::world::{World, soon};

pub(super) const LEARNER: u64 = 4;
pub(super) const PHOTO: &[u8] = b"no photo of anybody";

/// Nodes that are alive, with their services. Shared with the tasks of a test.
pub(super) type Alive = Arc<Mutex<BTreeMap<u64, (RaftNode, Api)>>>;

/// A cluster with services.
pub(super) struct Cluster {
    pub world: World,
    pub alive: Alive,
}

impl Cluster {
    /// Of `world`, whose nodes run already.
    pub fn over(world: World, ids: impl IntoIterator<Item = u64>) -> Self {
        let cluster = Self { world, alive: Alive::default() };
        ids.into_iter().for_each(|id| cluster.serve(id));
        cluster
    }

    fn serve(&self, id: u64) {
        self.alive.lock().unwrap().insert(id, (self.world.node(id), self.world.api(id)));
    }

    /// Of three voters, which `world` runs already, and [`LEARNER`].
    pub async fn with_learner(mut world: World) -> Self {
        world.start(LEARNER).await;
        world.join(1, LEARNER).await.unwrap();
        world.until_ready(LEARNER).await;
        Self::over(world, [1, 2, 3, LEARNER])
    }

    pub async fn start(&mut self, id: u64) {
        self.world.start(id).await;
        self.serve(id);
    }

    pub async fn kill(&mut self, id: u64) {
        self.alive.lock().unwrap().remove(&id).unwrap();
        self.world.kill(id).await;
    }

    pub fn api(&self, id: u64) -> Api {
        self.alive.lock().unwrap()[&id].1.clone()
    }

    /// A change by the National Crime Agency, made at whichever node leads.
    pub async fn run(&self, command: Command) -> Done {
        run(&self.alive, command).await.expect("the state machine takes the change")
    }

    pub async fn put_agreement(&self, agreement: &pb::Agreement) {
        self.run(Command::PutAgreement { agreement: agreement.encode_to_vec(), expected_version: 0 }).await;
    }

    /// An alert for arrest; its id holds its number.
    pub async fn create(&self, number: u64) -> AlertId {
        self.create_alert(number, &person(number, "arrest")).await
    }

    /// The same with [`PHOTO`]. Gives the revision at which all of it was there.
    pub async fn create_with_photo(&self, number: u64) -> (AlertId, u64) {
        let attachments = Some(pb::AttachmentSection { attachments: vec![reference(PHOTO, "photo")] });
        let id = self.create_alert(number, &pb::Alert { attachments, ..person(number, "arrest") }).await;
        let hash = hash_of(PHOTO);
        self.run(Command::PutAttachmentChunk { id, hash, number: 0, bytes: PHOTO.into() }).await;
        (id, self.run(Command::SealAttachment { id, hash }).await.revision)
    }

    async fn create_alert(&self, number: u64, alert: &pb::Alert) -> AlertId {
        let id = AlertId::from_bytes([number as u8; 16]);
        self.run(Command::Create { id, alert: alert.encode_to_vec(), as_draft: false }).await;
        id
    }
}

/// The same for tasks: `Err` = the state machine refused.
pub(super) async fn run(alive: &Alive, command: Command) -> Result<Done, alert_core::state::command::Rejection> {
    loop {
        let nodes: Vec<RaftNode> = alive.lock().unwrap().values().map(|(node, _)| node.clone()).collect();
        for node in nodes {
            let proposal = Proposal { caller: Some(nca()), request: None, rules_revision: 0, command: command.clone() };
            // Not the leader, or an outcome that is not known: what these tests do may be done twice.
            if let Ok(answer) = node.propose(proposal, soon(2)).await {
                return answer;
            }
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// A stream of messages of `caller`, as a connection brings it.
pub(super) fn messages<M: Clone + Send + 'static>(caller: Caller, messages: &[M]) -> Request<AnswerStream<M>> {
    stream(caller, Box::pin(futures::stream::iter(Vec::from_iter(messages.iter().cloned().map(Ok)))))
}

/// What was answered, without its envelope.
pub(super) fn answered<T>(result: Result<Response<T>, Status>) -> Result<T, Status> {
    result.map(Response::into_inner)
}

//! Handles requests from other nodes. A peer needs a node certificate and a completed handshake, and is served only
//! while the handshake matches the membership.

use std::{cmp::Ordering, pin::Pin, sync::Arc, time::Duration};

use alert_core::pb::{
    DescribeRequest, EnrolRequest, ForwardRequest, ForwardResponse, InitRequest, InitResponse, NodeReport, PeerLoss,
    PeerPong, PeerRejoin, PeerRejoinAnswer, RaftFrame, RaftHello, SnapshotChunk, SnapshotInstalled, SnapshotManifest,
    SnapshotWanted, raft_service_server::RaftService,
};
use alert_runtime::{
    backend::{AdminError, ReadError},
    health::{Condition, Effect, Phase},
    seam::PeerIdentity,
};
use alert_storage::{
    state::StateError,
    types::{NodeId, TypeConfig},
};
use futures::{Stream, StreamExt};
use openraft::{
    async_runtime::WatchReceiver,
    raft::{AppendEntriesRequest, TransferLeaderRequest, VoteRequest},
};
use serde::de::DeserializeOwned;
use tokio::{
    task::coop::unconstrained,
    time::{Instant, sleep},
};
use tonic::{Request, Response, Status, Streaming};

use super::{
    divergence,
    limits::APPEND_WORK_WINDOW,
    node::Inner,
    read::confirm,
    server::{ConnectionInfo, SaidHello},
    transport::{
        handshake::{HelloError, wire_version},
        link::Offer,
        wire::{self, frame},
    },
};

/// Looks at a disk that stands still, within the time after which it counts as such.
const DISK_LOOKS: u32 = 32;

/// Answers the calls on the Raft port that are not consensus. The caller has been checked.
#[tonic::async_trait]
pub trait PeerHandler: Send + Sync + 'static {
    /// A caller's request that another node forwards to the leader.
    async fn forwarded(&self, request: ForwardRequest) -> ForwardResponse;
    async fn form(&self) -> Result<InitResponse, AdminError>;
    async fn describe(&self, request: Request<DescribeRequest>) -> Response<NodeReport>;
    async fn enrol(&self, request: EnrolRequest) -> Result<NodeReport, String>;
    async fn rejoin(&self, peer: PeerIdentity, request: PeerRejoin) -> anyhow::Result<PeerRejoinAnswer>;
    async fn record_loss(&self, evidence: PeerLoss) -> Result<(), AdminError>;
    async fn anchor_audit(&self, node_id: NodeId, head: (u64, [u8; 32])) -> Result<(), String>;
    fn next_index(&self, normaliser: u32) -> Result<wire::IndexReply, StateError>;
    fn pong(&self) -> (PeerPong, Offer);
}

/// The service.
#[derive(Clone)]
pub struct RaftRpc {
    pub(super) handler: Arc<dyn PeerHandler>,
    pub(super) node: Arc<Inner>,
}

fn decode<T: DeserializeOwned>(frame: &RaftFrame) -> Result<T, Status> {
    wire::decode(&frame.payload).map_err(|error| Status::invalid_argument(error.to_string()))
}

/// Consensus has stopped: to a peer that is as if the node were gone.
fn stopped(error: impl std::fmt::Display) -> Status {
    Status::unavailable(error.to_string())
}

impl RaftRpc {
    /// Who calls, as its hello on this connection said.
    pub(super) fn caller<T>(&self, request: &Request<T>) -> Result<SaidHello, Status> {
        let info = connection(request)?;
        let said = info.hello.get().ok_or_else(|| Status::failed_precondition("the handshake must come first"))?;
        if !said.knows_us {
            return Err(Status::failed_precondition(
                "this connection was opened only to identify the node; open a new connection",
            ));
        }
        self.check(said)?;
        Ok(said.clone())
    }

    /// Who calls, where it has to be a member by what this node knows: the leader knows.
    pub(super) fn member<T>(&self, request: &Request<T>) -> Result<SaidHello, Status> {
        let said = self.caller(request)?;
        match self.node.hello.member(said.node_id) {
            Some(_) => Ok(said),
            None => Err(Status::permission_denied(format!("node {} is not a member of this cluster", said.node_id))),
        }
    }

    /// Who asks for a vote, unless this node may have forgotten its earlier votes.
    fn candidate<T>(&self, request: &Request<T>) -> Result<SaidHello, Status> {
        if self.node.options.health.has(Effect::DoNotVote) {
            return Err(Status::failed_precondition("this node's disk was rolled back, so it does not vote"));
        }
        self.caller(request)
    }

    fn check(&self, said: &SaidHello) -> Result<(), Status> {
        if self.node.options.health.is_raised(Condition::LogDiverged) {
            return Err(Status::failed_precondition(
                "a disk was rolled back: this node has stopped taking part in consensus",
            ));
        }
        let checked = self.node.hello.check_member(said.node_id, &said.incarnation);
        checked.map_err(|error| Status::permission_denied(error.to_string()))
    }

    /// Keeps entries from consensus while the log's disk stands still: waiting for the disk, it would keep in memory
    /// whatever it is sent, also when the sender has given up and sends the same again.
    async fn check_disk(&self) -> Result<(), Status> {
        let (log_work, no_progress) = (self.node.storage.log.disk_work(), self.node.options.timings.no_progress);
        if log_work.age() < no_progress {
            return Ok(());
        }
        // Refused at once, the sender would try again at once.
        while log_work.age() >= no_progress {
            sleep(no_progress / DISK_LOOKS).await;
        }
        Err(Status::unavailable("this node's Raft log disk has stalled"))
    }

    async fn append_one(self, said: SaidHello, frame_in: Result<RaftFrame, Status>) -> Result<RaftFrame, Status> {
        self.check(&said)?;
        self.check_disk().await?;
        let request = decode(&frame_in?)?;
        Ok(frame(&self.append_entries(&said, request).await?))
    }

    async fn append_entries(
        &self,
        said: &SaidHello,
        request: wire::AppendRequest,
    ) -> Result<wire::AppendReply, Status> {
        self.check_history(&request)?;
        self.node.detector.heard(request.vote);
        let request = AppendEntriesRequest::<TypeConfig>::try_from(request)
            .map_err(|error| Status::invalid_argument(error.to_string()))?;
        let range = wire::LogRange::from(&request);
        let result = self.node.raft.append_entries(request).await.map_err(stopped)?;
        Ok(wire::AppendReply::new(result, range, said.wire_version))
    }

    async fn vote_request(&self, request: &Request<RaftFrame>) -> Result<VoteRequest<TypeConfig>, Status> {
        self.candidate(request)?;
        let asked: wire::VoteAsked = decode(request.get_ref())?;
        self.node.raft.with_raft_state(move |state| asked.into_request(*state.vote_ref())).await.map_err(stopped)
    }

    /// Keeps this node from following a leader that lacks what is committed here.
    fn check_history(&self, request: &wire::AppendRequest) -> Result<(), Status> {
        let leader = request.vote;
        let committed = {
            let metrics = self.node.raft.metrics();
            let now = metrics.borrow_watched();
            // Consensus refuses all others; and who led before need not know what was committed since.
            let is_followed = match leader.term.cmp(&now.current_term) {
                Ordering::Less => false,
                Ordering::Equal => now.current_leader.is_none_or(|known| known == leader.node_id),
                Ordering::Greater => true,
            };
            now.local_committed.filter(|_| is_followed)
        };
        let Some(ours) = committed else { return Ok(()) };
        let Some(theirs) = divergence::contradiction(request, ours.into()) else { return Ok(()) };
        let (node_id, leader, theirs) = (self.node.hello.node_id(), leader.node_id, theirs.into());
        let error = HelloError::OtherLog { node_id, ours, leader, theirs };
        self.node.hello.leave(&error);
        Err(Status::failed_precondition(error.to_string()))
    }
}

pub(super) fn connection<T>(request: &Request<T>) -> Result<&ConnectionInfo, Status> {
    request.extensions().get::<ConnectionInfo>().ok_or_else(|| Status::internal("the connection has no peer identity"))
}

/// The node id in the caller's certificate.
fn require_node<T>(request: &Request<T>) -> Result<NodeId, Status> {
    let node_id = connection(request)?.peer.node_id;
    node_id.ok_or_else(|| Status::permission_denied("this port accepts only node certificates"))
}

type FrameStream = Pin<Box<dyn Stream<Item = Result<RaftFrame, Status>> + Send>>;

#[tonic::async_trait]
impl RaftService for RaftRpc {
    type AppendStream = FrameStream;

    async fn hello(&self, request: Request<RaftHello>) -> Result<Response<RaftHello>, Status> {
        let info = connection(&request)?.clone();
        let certificate = require_node(&request)?;
        let (headers, _, hello) = request.into_parts();
        let check_held =
            |()| if hello.to_incarnation.is_empty() { Ok(()) } else { self.node.hello.check_held(&headers) };
        if let Err(error) = self.node.hello.check_caller(&hello, certificate).and_then(check_held) {
            tracing::warn!(remote = info.remote_address, %error, "rejected a node's handshake");
            return Err(Status::permission_denied(error.to_string()));
        }
        let answer = self.node.hello.say(hello.node_id, &hello.incarnation);
        let said = SaidHello {
            wire_version: wire_version(&hello).map_err(|error| Status::permission_denied(error.to_string()))?,
            node_id: hello.node_id,
            incarnation: hello.incarnation,
            knows_us: !hello.to_incarnation.is_empty(),
        };
        if info.hello.set(said).is_err() {
            return Err(Status::failed_precondition("this connection has already completed its handshake"));
        }
        let mut response = Response::new(answer);
        self.node.hello.add_held(hello.node_id, response.metadata_mut());
        let supported = self.node.storage.state.release().command_level;
        response.metadata_mut().insert(wire::FEATURE_VERSION_HEADER, supported.into());
        Ok(response)
    }

    async fn form(&self, request: Request<InitRequest>) -> Result<Response<InitResponse>, Status> {
        let info = connection(&request)?;
        if !info.peer.node_id.is_some_and(|id| alert_cluster_config::identity::certifies(id, self.node.hello.node_id()))
        {
            return Err(Status::permission_denied("only the node itself or an operator may initialise the cluster"));
        }
        tracing::info!(remote = info.remote_address, "received a request to initialise the cluster");
        self.handler.form().await.map(Response::new).map_err(|error| Status::failed_precondition(error.to_string()))
    }

    async fn describe(&self, request: Request<DescribeRequest>) -> Result<Response<NodeReport>, Status> {
        require_node(&request)?;
        Ok(self.handler.describe(request).await)
    }

    async fn enrol(&self, request: Request<EnrolRequest>) -> Result<Response<NodeReport>, Status> {
        require_node(&request)?;
        self.handler.enrol(request.into_inner()).await.map(Response::new).map_err(Status::failed_precondition)
    }

    async fn append(&self, request: Request<Streaming<RaftFrame>>) -> Result<Response<FrameStream>, Status> {
        let said = self.caller(&request)?;
        let service = self.clone();
        // In order, many at once: each is answered when it is on disk. The first fault ends the stream.
        // A request must reach consensus in its first poll. One that tokio's cooperative budget deferred would be
        // overtaken, and the leader would take the next one's conflict for a loss of acknowledged entries.
        let replies = request
            .into_inner()
            .map(move |frame| unconstrained(service.clone().append_one(said.clone(), frame)))
            .buffered(APPEND_WORK_WINDOW)
            .scan(false, |ended, reply| {
                let item = (!*ended).then(|| {
                    *ended = reply.is_err();
                    reply
                });
                futures::future::ready(item)
            })
            .take_until(self.node.options.health.stopping(Phase::Consensus).cancelled_owned());
        Ok(Response::new(Box::pin(replies)))
    }

    async fn heartbeat(&self, request: Request<RaftFrame>) -> Result<Response<RaftFrame>, Status> {
        let said = self.caller(&request)?;
        let reply = self.append_entries(&said, decode(request.get_ref())?).await?;
        tracing::trace!(from = said.node_id, "heartbeat");
        let reply = wire::HeartbeatReply { reply, wall_clock_ms: self.node.clocks.own_ms() };
        Ok(Response::new(frame(&reply)))
    }

    async fn vote(&self, request: Request<RaftFrame>) -> Result<Response<RaftFrame>, Status> {
        let response = self.node.raft.vote(self.vote_request(&request).await?).await.map_err(stopped)?;
        Ok(Response::new(frame(&wire::VoteReply::from(response))))
    }

    async fn pre_vote(&self, request: Request<RaftFrame>) -> Result<Response<RaftFrame>, Status> {
        let mut response = self.node.raft.pre_vote(self.vote_request(&request).await?).await.map_err(stopped)?;
        response.vote_granted &= !self.node.detector.rejects_pre_votes();
        Ok(Response::new(frame(&wire::VoteReply::from(response))))
    }

    async fn transfer_leader(&self, request: Request<RaftFrame>) -> Result<Response<RaftFrame>, Status> {
        let from = self.caller(&request)?.node_id;
        let asked: wire::TransferAsked = decode(request.get_ref())?;
        self.node.cluster.explain_next_leader(format!("node {from} transferred leadership"));
        let response =
            self.node.raft.handle_transfer_leader(TransferLeaderRequest::from(asked)).await.map_err(stopped)?;
        Ok(Response::new(frame(&wire::TransferReply::from(response))))
    }

    async fn read_index(&self, request: Request<RaftFrame>) -> Result<Response<RaftFrame>, Status> {
        let said = self.caller(&request)?;
        let asked: wire::ReadIndexAsked = decode(request.get_ref())?;
        self.node.clocks.note(said.node_id, asked.wall_clock_ms);
        self.node.cluster.low_disks.note(said.node_id, &request);
        let reply = if let Some(index) = confirm::by_follower(&self.node.raft, said.node_id, request.metadata()).await {
            wire::ReadIndexReply::Index(index)
        } else if self.node.cluster.leads() {
            let deadline = Instant::now() + Duration::from_millis(asked.patience_ms);
            match self.node.pump.index(deadline).await {
                Ok(index) => wire::ReadIndexReply::Index(index),
                Err(ReadError::Stopped) => return Err(stopped("this node is stopping")),
                Err(_) if !self.node.cluster.leads() => wire::ReadIndexReply::NotLeader(self.node.cluster.leader_id()),
                Err(_) => wire::ReadIndexReply::NoQuorum,
            }
        } else {
            wire::ReadIndexReply::NotLeader(self.node.cluster.leader_id())
        };
        Ok(Response::new(frame(&reply)))
    }

    async fn forward(&self, request: Request<ForwardRequest>) -> Result<Response<ForwardResponse>, Status> {
        self.member(&request)?;
        Ok(Response::new(self.handler.forwarded(request.into_inner()).await))
    }

    async fn next_index(&self, request: Request<RaftFrame>) -> Result<Response<RaftFrame>, Status> {
        self.caller(&request)?;
        let asked: wire::IndexAsked = decode(request.get_ref())?;
        let reply = self.handler.next_index(asked.normaliser).map_err(stopped)?;
        Ok(Response::new(frame(&reply)))
    }

    async fn hash_mark(&self, request: Request<RaftFrame>) -> Result<Response<RaftFrame>, Status> {
        self.caller(&request)?;
        let view = self.node.storage.state.read().map_err(stopped)?;
        Ok(Response::new(frame(&alert_core::state::read_hash_mark(&view).map_err(stopped)?)))
    }

    async fn anchor_audit(&self, request: Request<RaftFrame>) -> Result<Response<RaftFrame>, Status> {
        // A node speaks for its own log only.
        let said = self.member(&request)?;
        self.handler.anchor_audit(said.node_id, decode(request.get_ref())?).await.map_err(Status::unavailable)?;
        Ok(Response::new(frame(&())))
    }

    async fn snapshot_offer(&self, request: Request<SnapshotManifest>) -> Result<Response<SnapshotWanted>, Status> {
        let said = self.caller(&request)?;
        self.node.snapshots.offer(said.node_id, request.into_inner()).await.map(Response::new)
    }

    async fn snapshot_files(
        &self,
        request: Request<Streaming<SnapshotChunk>>,
    ) -> Result<Response<SnapshotInstalled>, Status> {
        let said = self.caller(&request)?;
        self.node.snapshots.files(said.node_id, request.into_inner()).await.map(Response::new)
    }
}

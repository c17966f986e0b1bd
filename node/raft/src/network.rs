//! openraft's network clients: handles on the pool of open connections. Creating one does not connect, because openraft
//! creates them inside its core, again for each vote.

use std::{future::Future, sync::Arc, time::Duration};

use alert_core::codec::CodecError;
use alert_storage::{
    checkpoint::Checkpoint,
    types::{Node, NodeId, TypeConfig, Vote},
};
use bytes::Bytes;
use futures::{Stream, StreamExt, stream};
use openraft::{
    OptionalSend,
    base::{BoxFuture, BoxStream},
    errors::{NetworkError, RPCError, ReplicationClosed, StreamingError, Timeout, Unreachable},
    network::{RPCOption, RPCTypes, RaftNetworkFactory, RaftNetworkV2},
    raft::{
        AppendEntriesRequest, AppendError, AppendResult, SnapshotResponse, TransferLeaderRequest,
        TransferLeaderResponse, VoteRequest, VoteResponse,
    },
};
use serde::{Serialize, de::DeserializeOwned};
use tokio::{
    task::JoinSet,
    time::{Instant, timeout, timeout_at},
};
use tonic::{Code, Status};

use super::{
    delivery::Delivery,
    limits::APPEND_WINDOW,
    snapshot::send::SnapshotSender,
    state_machine::Snapshot,
    transport::{
        append_stream::LinkError,
        clocks::VoterClocks,
        peers::{ConnectionKind, PeerError, Peers},
        ports, wire,
    },
};

type Error = RPCError<TypeConfig>;
type Appended = Result<AppendResult<TypeConfig>, Error>;

/// Makes the handles.
#[derive(Clone)]
pub struct Network {
    pub(super) own_id: NodeId,
    pub(super) peers: Peers,
    pub(super) clocks: Arc<VoterClocks>,
    pub(super) snapshots: SnapshotSender,
    pub(super) delivery: Delivery,
}

/// What a handle carries.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Traffic {
    Entries,
    Heartbeats,
    Snapshots,
}

/// A handle on the connections to one peer.
pub struct PeerHandle {
    network: Network,
    target: NodeId,
    traffic: Traffic,
    /// Heartbeats in flight. Each ends with its reply and the time of arrival.
    heartbeats: JoinSet<(Appended, Instant)>,
    sent_to_port_at: Option<Instant>,
    /// The port's last reply accepted a heartbeat.
    port_accepts: bool,
}

impl RaftNetworkFactory<TypeConfig> for Network {
    type Network = PeerHandle;

    async fn new_client(&mut self, target: NodeId, node: &Node) -> PeerHandle {
        self.handle(target, node, Traffic::Entries)
    }

    async fn new_heartbeat_client(&mut self, target: NodeId, node: &Node) -> PeerHandle {
        self.handle(target, node, Traffic::Heartbeats)
    }

    async fn new_snapshot_client(&mut self, target: NodeId, node: &Node) -> PeerHandle {
        self.handle(target, node, Traffic::Snapshots)
    }
}

impl Network {
    pub fn new(own_id: NodeId, peers: Peers, clocks: Arc<VoterClocks>, snapshots: SnapshotSender) -> Self {
        Self { own_id, peers, clocks, snapshots, delivery: Delivery::default() }
    }

    fn handle(&self, target: NodeId, node: &Node, traffic: Traffic) -> PeerHandle {
        self.peers.ensure(target, node);
        PeerHandle {
            network: self.clone(),
            target,
            traffic,
            heartbeats: JoinSet::new(),
            sent_to_port_at: None,
            port_accepts: false,
        }
    }
}

/// A call on the control connection.
#[derive(Debug, Clone, Copy)]
enum Call {
    Heartbeat,
    Vote,
    PreVote,
    Transfer,
}

fn unreachable(error: &PeerError) -> Error {
    RPCError::Unreachable(Unreachable::from_string(error.to_string()))
}

fn malformed(error: &CodecError) -> Error {
    RPCError::Network(NetworkError::from_string(error.to_string()))
}

fn from_status(status: &Status) -> Error {
    match status.code() {
        // The peer is there and refuses, or its connection is gone: no use in trying again at once.
        Code::Unavailable | Code::PermissionDenied | Code::FailedPrecondition | Code::Unauthenticated => {
            RPCError::Unreachable(Unreachable::from_string(status.message()))
        }
        _ => RPCError::Network(NetworkError::from_string(status.message())),
    }
}

impl Network {
    /// One call on the control connection. It waits up to `connect` for the connection, and then for the reply until
    /// the peer counts as stalled.
    async fn call<Q: Serialize, A: DeserializeOwned>(
        &self,
        target: NodeId,
        call: Call,
        request: &Q,
        connect: Duration,
    ) -> Result<A, Error> {
        let frame = wire::frame(request);
        let connection = self.peers.connection(target, ConnectionKind::Control, connect).await;
        let mut client = connection.map_err(|error| unreachable(&error))?.client();
        let reply = async {
            match call {
                Call::Heartbeat => client.heartbeat(frame).await,
                Call::Vote => client.vote(frame).await,
                Call::PreVote => client.pre_vote(frame).await,
                Call::Transfer => client.transfer_leader(frame).await,
            }
        };
        let limit = self.peers.reply_timeout(target);
        let reply = timeout(limit, reply).await.map_err(|_| self.timed_out(target, rpc_type(call), limit))?;
        let reply = reply.map_err(|status| from_status(&status))?.into_inner();
        self.peers.note_contact(target);
        wire::decode(&reply.payload).map_err(|error| malformed(&error))
    }

    /// Fails while this node resigns from the term of `request`.
    #[expect(clippy::result_large_err, reason = "openraft sets the type")]
    fn check_may_send(&self, request: &AppendEntriesRequest<TypeConfig>) -> Result<(), Error> {
        match self.delivery.is_silent(request.vote.leader_id.term) {
            true => Err(RPCError::Unreachable(Unreachable::from_string("this leader is stepping down"))),
            false => Ok(()),
        }
    }

    fn timed_out(&self, target: NodeId, action: RPCTypes, timeout: Duration) -> Error {
        RPCError::Timeout(Timeout { action, id: self.own_id, target, timeout })
    }

    /// Sends one heartbeat and returns its own reply.
    pub(super) async fn heartbeat(
        self,
        target: NodeId,
        request: AppendEntriesRequest<TypeConfig>,
        connect: Duration,
    ) -> Appended {
        self.check_may_send(&request)?;
        let range = wire::LogRange::from(&request);
        let answer: wire::HeartbeatReply =
            self.call(target, Call::Heartbeat, &wire::AppendRequest::from(request), connect).await?;
        self.clocks.note(target, answer.wall_clock_ms);
        answer.reply.into_result(range).map_err(|error| malformed(&error))
    }
}

impl PeerHandle {
    /// Sends a heartbeat and returns the next reply within `interval`, which on a long link answers an earlier one. So
    /// heartbeats keep their rate at any distance. The replies renew openraft's lease, on which no read relies.
    async fn pipelined_heartbeat(&mut self, request: AppendEntriesRequest<TypeConfig>, interval: Duration) -> Appended {
        if self.network.peers.is_port_link(self.target) {
            return self.heartbeat_to_port(request, interval);
        }
        let call = self.network.clone().heartbeat(self.target, request, interval);
        self.heartbeats.spawn(async { (call.await, Instant::now()) });
        let until = Instant::now() + interval;
        while let Ok(Some(Ok((reply, arrived)))) = timeout_at(until, self.heartbeats.join_next()).await {
            if arrived.elapsed() < interval {
                return reply;
            }
        }
        Err(self.network.timed_out(self.target, RPCTypes::AppendEntries, interval))
    }

    /// A port gets one heartbeat at a time, and few. It is part of no quorum, so its last reply stands for the others.
    #[expect(clippy::result_large_err, reason = "openraft sets the type")]
    fn heartbeat_to_port(&mut self, request: AppendEntriesRequest<TypeConfig>, interval: Duration) -> Appended {
        if let Some(Ok((reply, _))) = self.heartbeats.try_join_next() {
            self.port_accepts = matches!(reply, Ok(Ok(_)));
            // A conflict would be taken as one with this request, not with its own.
            if matches!(reply, Err(_) | Ok(Err(AppendError::HigherVote(_)))) {
                return reply;
            }
        }
        let matched = request.prev_log_id;
        if self.heartbeats.is_empty() && self.sent_to_port_at.is_none_or(|at| at.elapsed() >= ports::HEARTBEAT_INTERVAL)
        {
            let call = self.network.clone().heartbeat(self.target, request, interval);
            self.heartbeats.spawn(async { (call.await, Instant::now()) });
            self.sent_to_port_at = Some(Instant::now());
        }
        match self.port_accepts {
            true => Ok(Ok(matched)),
            false => Err(self.network.timed_out(self.target, RPCTypes::AppendEntries, interval)),
        }
    }
}

fn rpc_type(call: Call) -> RPCTypes {
    match call {
        Call::Heartbeat => RPCTypes::AppendEntries,
        Call::Vote | Call::PreVote => RPCTypes::Vote,
        Call::Transfer => RPCTypes::TransferLeader,
    }
}

impl RaftNetworkV2<TypeConfig> for PeerHandle {
    type SnapshotData = Checkpoint;

    async fn append_entries(&mut self, request: AppendEntriesRequest<TypeConfig>, option: RPCOption) -> Appended {
        self.network.clone().heartbeat(self.target, request, option.soft_ttl()).await
    }

    fn stream_append<'s, S>(
        &'s mut self,
        input: S,
        option: RPCOption,
    ) -> BoxFuture<'s, Result<BoxStream<'s, Appended>, Error>>
    where
        S: Stream<Item = AppendEntriesRequest<TypeConfig>> + OptionalSend + Unpin + 'static,
    {
        if self.traffic == Traffic::Heartbeats {
            let interval = option.hard_ttl();
            let replies = stream::unfold((self, input), move |(handle, mut input)| async move {
                let reply = handle.pipelined_heartbeat(input.next().await?, interval).await;
                Some((reply, (handle, input)))
            });
            return Box::pin(async { Ok(Box::pin(replies) as BoxStream<'s, _>) });
        }
        let (network, target) = (self.network.clone(), self.target);
        Box::pin(async move {
            let connection = network.peers.connection(target, ConnectionKind::Append, option.hard_ttl()).await;
            let connection = connection.map_err(|error| unreachable(&error))?;
            let link = connection.append.expect("a connection for entries is published with its stream");
            // Submitting here, where the input is pulled, makes the order of the wire that of the pulls; `buffered`
            // bounds the window, keeps the order of replies, and drops the input with itself.
            let replies = input
                .map(move |request| {
                    let range = wire::LogRange::from(&request);
                    let may_send = network.check_may_send(&request);
                    let reply = may_send.map(|()| link.submit(wire::encode(&wire::AppendRequest::from(request))));
                    let network = network.clone();
                    async move {
                        let payload: Bytes = reply?.wait().await.map_err(|error| match error {
                            LinkError::Ended(_) => RPCError::Unreachable(Unreachable::from_string(error.to_string())),
                            LinkError::NoProgress(timeout) => {
                                network.timed_out(target, RPCTypes::AppendEntries, timeout)
                            }
                        })?;
                        network.peers.note_contact(target);
                        let reply = wire::decode::<wire::AppendReply>(&payload);
                        reply.and_then(|reply| reply.into_result(range)).map_err(|error| malformed(&error))
                    }
                })
                .buffered(APPEND_WINDOW);
            Ok(Box::pin(replies) as BoxStream<'s, _>)
        })
    }

    async fn vote(
        &mut self,
        request: VoteRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, Error> {
        let answer: wire::VoteReply =
            self.network.call(self.target, Call::Vote, &wire::VoteAsked::from(request), option.soft_ttl()).await?;
        Ok(answer.into())
    }

    async fn pre_vote(
        &mut self,
        request: VoteRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, Error> {
        let answer: wire::VoteReply =
            self.network.call(self.target, Call::PreVote, &wire::VoteAsked::from(request), option.soft_ttl()).await?;
        Ok(answer.into())
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: Snapshot,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        _option: RPCOption,
    ) -> Result<SnapshotResponse<TypeConfig>, StreamingError<TypeConfig>> {
        let _noted = self.network.delivery.sends_snapshot(self.target);
        let sending = self.network.snapshots.send(&self.network.peers, self.target, vote, snapshot);
        tokio::select! {
            biased;
            closed = cancel => Err(StreamingError::Closed(closed)),
            sent = sending => match sent {
                Ok(vote) => Ok(SnapshotResponse::new(vote)),
                Err(reason) => {
                    tracing::warn!(target_node = self.target, reason, "failed to send a snapshot");
                    // Whatever it was: wait before the next attempt. A time-out would be tried again at once.
                    Err(StreamingError::Unreachable(Unreachable::from_string(reason)))
                }
            },
        }
    }

    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<TransferLeaderResponse<TypeConfig>, Error> {
        let answer: wire::TransferReply = self
            .network
            .call(self.target, Call::Transfer, &wire::TransferAsked::from(request), option.soft_ttl())
            .await?;
        Ok(answer.into())
    }
}

//! The traits through which the services reach the rest of the node. `alert-raft` implements [`Store`]. In
//! `alert-node`, `cluster` implements [`AdminBackend`], and `audit` implements [`AuditSink`] and [`AuditBackend`]. Tests
//! and the simulator supply their own.

pub mod gate;
pub mod members;
pub mod older;
mod record;

use std::{sync::Arc, time::Duration};

use alert_core::{
    alert::{AlertId, Caller},
    audit::{self, Anchor, Chain},
    codec, pb,
    search::Normalisers,
    state::{
        Meta, View,
        command::{Answer, Proposal},
    },
};
use bytes::Bytes;
use data_encoding::HEXLOWER;
pub use futures::future::BoxFuture;
use serde::{Deserialize, Serialize};
use thiserror::Error;
use tokio::sync::watch;
use tonic::{Code, Status};

pub use self::record::{AuditGroup, limit_request, record_of};

/// When a call gives up. Virtual time under the simulator.
pub type Deadline = tokio::time::Instant;

/// How fresh a read must be. Entitlements and tokens are the services' business; the store only serves or refuses.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Level {
    /// All that was acknowledged before the call.
    Linearizable,
    /// Never older than this revision (out of a token of this cluster and epoch).
    Session { revision: u64 },
    /// Includes every write acknowledged longer ago than this before the call reached the node.
    Bounded(Duration),
    /// Whatever is here.
    Local,
}

/// A consistent state to answer from.
#[derive(Clone)]
pub struct ReadHandle {
    pub view: Arc<dyn View + Send + Sync>,
    /// The state machine's counters, read from the view itself, once for all who read it.
    pub meta: Arc<Meta>,
    /// Read from the view itself.
    pub applied_index: u64,
    /// What the state is as fresh as, as time since boot: when the newest quorum-confirmed probe was *sent* whose index
    /// the view has applied. `None` = never proven. Given at every level, `local` too: a node that cannot prove that its
    /// state is younger than a second serves no partner, since a suspended agreement may be unknown to it.
    pub proven_at: Option<Duration>,
    /// True when no quorum can be reached at present, and none has confirmed the state for this read.
    pub without_quorum: bool,
}

impl ReadHandle {
    /// How old the state may be at `boot` (time since boot); `None` = nothing is proven.
    pub fn age_at(&self, boot: Duration) -> Option<Duration> {
        Some(boot.saturating_sub(self.proven_at?))
    }
}

/// Why a read cannot be served here.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum ReadError {
    /// Restarted and not yet confirmed by a quorum, installing a snapshot, not yet part of a cluster.
    #[error("this node is not ready: {reason}")]
    NotReady { reason: String },
    /// Too far behind to be worth waiting for.
    #[error("this node is {lag_entries} log entries behind")]
    Behind { lag_entries: u64 },
    /// The token names a revision that the cluster has not reached.
    #[error("the token refers to a revision that this cluster has not reached")]
    TokenFromFuture,
    /// The level needs a quorum and there is none.
    #[error("no quorum can be reached; see docs/operating.md#lost-quorum")]
    NoQuorum,
    /// The deadline came first.
    #[error("the deadline passed while waiting for the read level")]
    DeadlineExceeded,
    /// The node is stopping.
    #[error("this node is stopping")]
    Stopped,
}

/// Why a proposal has no answer.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum ProposeError {
    /// No leader is known. Nothing was proposed.
    #[error("there is no leader at present")]
    NoLeader,
    /// Another node leads. Nothing was proposed.
    #[error("this node is not the leader")]
    NotLeader { hint: Option<pb::LeaderHint> },
    /// Proposed, and the outcome cannot be known here. Safe to repeat under the same request id only.
    #[error("the outcome is unknown: the write may have been applied; retry with the same request id")]
    MaybeApplied,
    /// The queue is full. Nothing was proposed.
    #[error("the proposal queue is full")]
    Overloaded { retry_after: Duration },
    /// The deadline came before the proposal left the queue. Nothing was proposed.
    #[error("the deadline passed before the write was proposed")]
    DeadlineExceeded,
    /// The node is stopping. Nothing was proposed.
    #[error("this node is stopping")]
    Stopped,
}

/// Who leads, as far as this node knows.
#[derive(Debug, Clone, PartialEq, Default)]
pub enum Leadership {
    /// Nobody known.
    #[default]
    Unknown,
    /// This node, and it takes proposals now.
    Me { term: u64 },
    /// Another node.
    Other(pb::LeaderHint),
}

impl Leadership {
    /// The leader's term; 0 if no leader is known.
    pub fn term(&self) -> u64 {
        match self {
            Self::Unknown => 0,
            Self::Me { term } => *term,
            Self::Other(hint) => hint.term,
        }
    }
}

/// This node, as its configuration says.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NodeAbout {
    pub node_id: u64,
    pub name: String,
    pub data_centre: String,
}

/// The cluster this node is part of.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ClusterAbout {
    pub cluster_id: String,
    /// Grows when the store is restored from a backup.
    pub epoch: u64,
}

/// How far this node has applied the log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Applied {
    pub index: u64,
    pub revision: u64,
}

/// Who called the node that forwards, believed only from a node's certificate. `ForwardRequest.caller` is this,
/// encoded by the core's `codec`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ForwardedCaller {
    pub caller: Caller,
    pub certificate_serial: String,
}

/// The replicated store as the services see it.
pub trait Store: Send + Sync + 'static {
    /// Proposes one command and waits for its answer. Many may be under way at once: they share log entries.
    fn propose(&self, proposal: Proposal, deadline: Deadline) -> BoxFuture<'_, Result<Answer, ProposeError>>;

    /// [`Self::propose`] with one answer for each member of a group. By default they are proposed one by one.
    fn propose_group(
        &self,
        proposal: Proposal,
        deadline: Deadline,
    ) -> BoxFuture<'_, Result<Vec<Answer>, ProposeError>> {
        let each = proposal.into_plain().into_iter().map(move |proposal| self.propose(proposal, deadline));
        Box::pin(futures::future::try_join_all(each))
    }

    /// A state that satisfies `level`.
    fn read(&self, level: Level, deadline: Deadline) -> BoxFuture<'_, Result<ReadHandle, ReadError>>;

    /// Who leads; changes wake those who hold a call until there is a leader.
    fn leadership(&self) -> watch::Receiver<Leadership>;

    /// How far this node is; wakes watchers of the feed.
    fn applied(&self) -> watch::Receiver<Applied>;

    /// True while reads may be served (after the first quorum-confirmed probe, not while a snapshot is installed).
    fn ready(&self) -> watch::Receiver<bool>;

    /// The nodes and their addresses; `answered_by` set to this node.
    fn topology(&self) -> pb::Topology;

    /// On the leader: why the cluster has no disk space for new alerts.
    fn disk_shortage(&self) -> Option<String> {
        None
    }

    /// The normalisers that this node can read queries by.
    fn normalisers(&self) -> Normalisers {
        Normalisers::default()
    }

    /// This node.
    fn node(&self) -> NodeAbout;

    /// The cluster.
    fn cluster(&self) -> ClusterAbout;

    /// True while the node sends its callers away and has no connection to a quorum. A write then waits in vain.
    fn is_isolated(&self) -> bool {
        false
    }

    /// The first fingerprint of the cluster's lineage; 0 = not known.
    fn lineage(&self) -> u64 {
        0
    }

    /// Sends a call on to the leader, once. `Ok` is what the leader's `Api::handle_forwarded` answered.
    ///
    /// # Errors
    /// [`ForwardError`] says whether the call may have reached the leader.
    fn forward(
        &self,
        to: pb::LeaderHint,
        method: &'static str,
        message: Bytes,
        caller: ForwardedCaller,
        deadline: Deadline,
    ) -> BoxFuture<'_, Result<Result<Bytes, Status>, ForwardError>>;
}

/// Why a forwarded call brought no answer.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum ForwardError {
    /// Not sent.
    #[error("the leader cannot be reached: {0}")]
    Unreachable(String),
    /// Sent, and no answer came.
    #[error("the connection to the leader was lost while the request was in flight")]
    Broken,
}

/// One attempt of one question or change, for the audit log.
#[derive(Debug, Clone, PartialEq)]
pub struct AuditEntry {
    /// One audit record each; retries and hedges are attempts of the same record.
    pub search_id: AlertId,
    /// This node's wall clock, milliseconds since 1970.
    pub at_ms: u64,
    pub caller: Caller,
    pub certificate_serial: String,
    pub context: pb::CallContext,
    /// See `pb::AuditRecord`.
    pub officer_verified_by: String,
    /// "search", "get", "create"...
    pub operation: &'static str,
    /// The request's protobuf bytes without its context, and without the record's content where the call is a change
    /// (an audit log must not keep what is erased elsewhere).
    pub asked: Vec<u8>,
    pub disclosed: Vec<pb::AuditDisclosure>,
    pub revision: u64,
    pub outcome: tonic::Code,
    /// Whatever the outcome, it may have changed what nothing else tells of: all that was asked is kept.
    pub may_have_changed: bool,
    /// Only a closing record has them.
    pub members: Vec<pb::AuditMember>,
}

/// What was found in a stretch of the audit log.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct AuditPage {
    /// Records missing between the files that were read.
    pub missing: Vec<pb::AuditGap>,
    pub records: Vec<pb::AuditRecord>,
    /// What the next stretch comes after; `None` = there is none.
    pub next: Option<u64>,
}

/// Names an answer in the audit log: `<node>-<sequence>-<begin of the record's hash>`. Without the hash it could name a
/// record of another log: a replaced machine may have the old one's name, and its log begins with 1 again.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Receipt(pub String);

impl Receipt {
    /// Of the record with this hash, at this place in the log of `node`.
    pub fn new(node: &str, sequence: u64, hash: &[u8; 32]) -> Self {
        Self(audit::receipt(node, sequence, hash))
    }

    /// The record's place in its log; `None` for what is no receipt, or a sealed one.
    pub fn sequence(&self) -> Option<u64> {
        let (place, hash) = self.0.rsplit_once('-')?;
        let (_, sequence) = place.rsplit_once('-')?;
        let hash = HEXLOWER.decode(hash.as_bytes()).ok()?;
        if hash.len() == audit::RECEIPT_HASH_BYTES { sequence.parse().ok() } else { None }
    }
}

/// The audit log could not take or give a record.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum AuditError {
    /// The log cannot be written: nothing may leave this node.
    #[error("the audit log cannot be written: {0}")]
    Unwritable(String),
    /// Too many records wait to become durable.
    #[error("the audit log's queue is full")]
    Overloaded,
    /// The log cannot be read.
    #[error("the audit log cannot be read: {0}")]
    Unreadable(String),
}

/// Takes audit records.
pub trait AuditSink: Send + Sync + 'static {
    /// Comes back when the record is durable: only then may the answer leave.
    fn record(&self, entry: AuditEntry) -> BoxFuture<'_, Result<Receipt, AuditError>>;

    /// Records several entries. Returns their receipts in order, when all are durable.
    fn record_all(&self, entries: Vec<AuditEntry>) -> BoxFuture<'_, Result<Vec<Receipt>, AuditError>> {
        Box::pin(futures::future::try_join_all(entries.into_iter().map(|entry| self.record(entry))))
    }

    /// [`Self::record_all`], in one frame. Release 0.5.0 cannot read that, so it needs feature version 6.
    fn record_group(&self, group: AuditGroup) -> BoxFuture<'_, Result<Vec<Receipt>, AuditError>> {
        self.record_all(group.into_entries())
    }

    /// Durably records that a write is about to be proposed. Needed only before feature version 3.
    fn record_intent(&self, entry: AuditEntry) -> BoxFuture<'_, Result<Receipt, AuditError>>;
}

/// What an auditor asks of this node's log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AuditQuestion {
    /// Every record given out of one alert.
    WhoSaw { alert_id: AlertId },
    /// The same for an alert of a live source ("SOURCE:ID").
    WhoSawRemote { alert_id: String },
    /// Everything one caller asked. Empty fields match all.
    WhatDidAsk { country: String, authority: String, system: String, role: String },
    /// Everything that the partners of `country` asked under an agreement. Pages are large, and a request's attempts may
    /// be spread over two of them.
    UnderAgreement { agreement_id: String, country: String },
    /// The matching records as they are in the log, with their attempts not merged.
    Matching(Box<alert_audit::Filter>),
    /// The record that this receipt names, at this place in the log.
    Receipt { receipt: Receipt, sequence: u64 },
    /// The committed record with this receipt.
    Change(Receipt),
}

/// What a check of the chain found.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AuditVerdict {
    pub intact: bool,
    pub records: u64,
    pub head_hash: [u8; 32],
    /// Anchors that the log bears out.
    pub anchors_met: u64,
    /// When the newest of these was made, milliseconds since 1970.
    pub anchored_until_ms: Option<u64>,
    /// In words; empty when intact.
    pub first_fault: String,
    /// The record that the next part comes after; `None` = the log was checked to its end.
    pub next: Option<u64>,
}

/// A log of one of this node's former ids, which ends with a closing record.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct ClosedLog {
    pub node_id: u64,
    pub incarnation: String,
    /// Of the closing record.
    pub sequence: u64,
    pub members: alert_audit::Members,
}

impl ClosedLog {
    pub fn new(node_id: u64, incarnation: String, sequence: u64, members: alert_audit::Members) -> Self {
        Self { node_id, incarnation, sequence, members }
    }
}

/// Reads the audit log of this node.
pub trait AuditBackend: Send + Sync + 'static {
    /// Returns when every record in the outbox of `view` is durable in this log.
    fn copy_outbox(&self, view: Arc<dyn View + Send + Sync>) -> BoxFuture<'_, Result<(), AuditError>>;

    /// The period that the log covers, and its gaps as far as they show without reading the files.
    fn coverage(&self) -> BoxFuture<'_, Result<pb::AuditCoverage, AuditError>>;

    /// The complete logs that [`Self::find`] reads beside the current one.
    fn closed_logs(&self) -> Vec<ClosedLog> {
        Vec::new()
    }

    /// Deletes the oldest files whose records are all from before `before_ms`.
    fn retire(&self, before_ms: u64) -> BoxFuture<'_, Result<(), AuditError>>;

    /// Checks the chain, from its first record or from where `begun` ended, and that it holds what the cluster remembers
    /// of it. A long log takes several calls.
    fn verify(&self, begun: Option<Chain>, anchors: Vec<Anchor>) -> BoxFuture<'_, Result<AuditVerdict, AuditError>>;

    /// Records that answer `question`, of times in `[from_ms, until_ms)`, each with its attempts, whose first attempt has
    /// a sequence above `after`, in order, at most `limit`. There may be fewer, and more behind them: a log may be long.
    fn find(
        &self,
        question: AuditQuestion,
        from_ms: u64,
        until_ms: u64,
        after: u64,
        limit: usize,
    ) -> BoxFuture<'_, Result<AuditPage, AuditError>>;
}

/// Why an administrative action was not done.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum AdminError {
    /// Only the leader does this.
    #[error("only the leader can perform this action")]
    NotLeader { hint: Option<pb::LeaderHint> },
    /// The node is not in a state for it: not formed yet, a change is under way, the learner lags...
    #[error("{0}")]
    Refused(String),
    /// No such node.
    #[error("no node {0} in this cluster")]
    UnknownNode(u64),
    /// The request itself is wrong.
    #[error("{0}")]
    Invalid(String),
    /// The deadline came first; the action may still take effect.
    #[error("the deadline passed; check the cluster status before retrying")]
    DeadlineExceeded,
    /// The action may still take effect, under another leader.
    #[error("leadership changed during the action; check the cluster status before retrying")]
    Unsettled,
    /// The node does not serve yet, or not now: the same call may succeed later.
    #[error("{0}")]
    NotReady(String),
    /// It failed inside the node.
    #[error("{0}")]
    Failed(String),
}

impl From<ProposeError> for AdminError {
    fn from(error: ProposeError) -> Self {
        match error {
            ProposeError::NotLeader { hint } => Self::NotLeader { hint },
            ProposeError::MaybeApplied => Self::Unsettled,
            error => Self::NotReady(error.to_string()),
        }
    }
}

impl From<ReadError> for AdminError {
    fn from(error: ReadError) -> Self {
        match error {
            ReadError::DeadlineExceeded => Self::DeadlineExceeded,
            ReadError::NotReady { .. }
            | ReadError::Behind { .. }
            | ReadError::NoQuorum
            | ReadError::Stopped
            | ReadError::TokenFromFuture => Self::NotReady(error.to_string()),
        }
    }
}

/// Administration of the cluster: for operators.
pub trait AdminBackend: Send + Sync + 'static {
    /// Forms a cluster of this one node; repeated, says so and does nothing.
    fn init(&self, deadline: Deadline) -> BoxFuture<'_, Result<pb::InitResponse, AdminError>>;
    fn status(&self) -> BoxFuture<'_, Result<pb::StatusResponse, AdminError>>;
    /// Adds the empty node at an address.
    fn join(&self, node: pb::JoinRequest, deadline: Deadline) -> BoxFuture<'_, Result<pb::JoinResponse, AdminError>>;
    fn add_learner(
        &self,
        node: pb::AddLearnerRequest,
        deadline: Deadline,
    ) -> BoxFuture<'_, Result<pb::MembershipResponse, AdminError>>;
    fn promote(&self, node_id: u64, deadline: Deadline) -> BoxFuture<'_, Result<pb::MembershipResponse, AdminError>>;
    fn remove(&self, node_id: u64, deadline: Deadline) -> BoxFuture<'_, Result<pb::MembershipResponse, AdminError>>;
    /// To a node, or (0) to the best caught-up voter; comes back when it leads.
    fn transfer_leader(
        &self,
        to_node_id: u64,
        deadline: Deadline,
    ) -> BoxFuture<'_, Result<pb::TransferLeaderResponse, AdminError>>;
    /// Sets the replicated time to the voters' clocks.
    fn set_time(&self, deadline: Deadline) -> BoxFuture<'_, Result<pb::SetTimeResponse, AdminError>>;
    /// The replicated revocations that this node has put into force.
    fn enforced_revocations(&self) -> alert_core::state::Revoked;
    /// Fails if a connected member uses the certificate.
    fn check_unused<'a>(
        &'a self,
        certificate: &'a alert_cluster_config::identity::Issued,
    ) -> BoxFuture<'a, Result<(), AdminError>>;
    fn versions(&self) -> Result<pb::Versions, AdminError>;
    /// Says whether the quorum can spare a node, or (0) this one.
    fn may_stop(&self, node_id: u64) -> BoxFuture<'_, Result<pb::MayStopResponse, AdminError>> {
        Box::pin(async move { Err(AdminError::UnknownNode(node_id)) })
    }
    /// Says whether the quorum can spare these sites and nodes at once.
    fn may_stop_together(
        &self,
        _asked: pb::MayStopTogetherRequest,
    ) -> BoxFuture<'_, Result<pb::MayStopTogetherResponse, AdminError>> {
        Box::pin(async { Err(AdminError::Refused("this node knows no sites".into())) })
    }
    /// This node's newest events, its links and its warnings.
    fn observe(&self, _asked: &pb::ObservationRequest) -> Result<pb::Observation, AdminError> {
        Err(AdminError::Refused("this node keeps no events".into()))
    }
    /// Makes a voter a read replica.
    fn demote(&self, node_id: u64, _deadline: Deadline) -> BoxFuture<'_, Result<pb::MembershipResponse, AdminError>> {
        Box::pin(async move { Err(AdminError::UnknownNode(node_id)) })
    }
    /// Compares a layout with the one in force. With `expected_changes`, it also applies it, if those are the changes.
    fn apply_layout(
        &self,
        _layout: pb::Layout,
        _expected_changes: Option<Vec<String>>,
        _deadline: Deadline,
    ) -> BoxFuture<'_, Result<pb::LayoutChanges, AdminError>> {
        Box::pin(async { Err(AdminError::Refused("this node keeps no layout".into())) })
    }
    /// Enables the feature version of this release, even if nodes hold it.
    fn finalise_upgrade(&self, deadline: Deadline) -> BoxFuture<'_, Result<pb::FinaliseUpgradeResponse, AdminError>>;
    /// Accepts the possible loss that the status describes as `loss`.
    fn accept_loss(
        &self,
        loss: String,
        deadline: Deadline,
    ) -> BoxFuture<'_, Result<pb::AcceptLossResponse, AdminError>>;
    fn trigger_snapshot(&self, deadline: Deadline) -> BoxFuture<'_, Result<pb::TriggerSnapshotResponse, AdminError>>;
}

/// Encrypted backups and diagnostics of this node: for operators.
pub trait MaintenanceBackend: Send + Sync + 'static {
    /// Starts to build and verify a snapshot. Returns the id of the session.
    fn begin_backup(&self) -> Result<String, AdminError>;
    /// Returns the backup's index, or `None` if the verification is still running after a short wait.
    fn await_backup<'a>(
        &'a self,
        session: &'a str,
        deadline: Deadline,
    ) -> BoxFuture<'a, Result<Option<Vec<u8>>, AdminError>>;
    /// Returns one piece, encrypted to the recipients in this node's configuration.
    fn read_backup<'a>(&'a self, session: &'a str, file: u32, piece: u32)
    -> BoxFuture<'a, Result<Vec<u8>, AdminError>>;
    fn end_backup(&self, session: &str, stored: bool) -> Result<(), AdminError>;
    fn diagnostics(&self) -> pb::DiagnosticsResponse;
    fn access_report(&self, _with_callers: bool) -> Result<pb::AccessReport, AdminError> {
        Err(AdminError::Refused("this node lists no callers and no settings".into()))
    }
}

/// The message that carries a call to the leader.
pub fn forward_request(
    method: &'static str,
    message: Bytes,
    caller: &ForwardedCaller,
    deadline: Deadline,
) -> pb::ForwardRequest {
    pb::ForwardRequest {
        method: method.into(),
        message,
        caller: codec::encode(caller).into(),
        deadline_ms: i64::try_from(deadline.saturating_duration_since(Deadline::now()).as_millis()).unwrap_or(i64::MAX),
    }
}

/// What the leader answered, on the node that sent the call on.
pub fn forward_answer(response: pb::ForwardResponse) -> Result<Bytes, Status> {
    match Code::from(i32::try_from(response.code).unwrap_or(Code::Unknown as i32)) {
        Code::Ok => Ok(response.message),
        code => Err(Status::with_details(code, response.error, response.error_details)),
    }
}

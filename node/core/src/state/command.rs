//! The commands in the Raft log, and their responses.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::{HashMark, Loss};
use crate::{
    alert::{AlertId, Caller, SourceSync, attachment::ContentHash},
    codec,
};

/// One log entry of the store: commands that are applied together, in order, at one replicated time.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Batch {
    /// The leader's proposal for the time, milliseconds since 1970. The stamp is max(previous stamp, this).
    pub proposed_at_ms: u64,
    /// At most `limits::ENTRY_COMMANDS_MAX`. The members of a group count, but the last group may exceed that.
    pub proposals: Vec<Proposal>,
}

impl Batch {
    /// [`Batch::proposed_at_ms`] of an encoded batch, without decoding the rest.
    pub fn proposed_at_ms_of(encoded: &[u8]) -> Option<u64> {
        codec::decode_prefix(encoded).ok().map(|(proposed_at_ms, _)| proposed_at_ms)
    }
}

/// One command with the caller it is made for.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proposal {
    /// `None` for the store's own commands (what falls due).
    pub caller: Option<Caller>,
    /// Makes a retry have one effect.
    pub request: Option<RequestKey>,
    /// `Meta::rules_revision` that the leader validated the command under. When it has moved, the leader does so again.
    pub rules_revision: u64,
    /// What to do.
    pub command: Command,
}

impl Proposal {
    /// Proposals with the same effect, none of which is prepared or a group.
    pub fn into_plain(self) -> Vec<Self> {
        let Self { caller, request, rules_revision, command } = self;
        command
            .into_plain()
            .into_iter()
            .map(|command| Self { caller: caller.clone(), request, rules_revision, command })
            .collect()
    }
}

/// (session, sequence) of a caller, with a hash of what was asked.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RequestKey {
    /// Chosen at random by the client process.
    pub session: [u8; 16],
    /// Grows with each new request of the session.
    pub sequence: u64,
    /// BLAKE3 (first 16 bytes) of the method and the request without its context.
    pub content_hash: [u8; 16],
}

/// A change of the store. Byte fields are protobuf messages of the contract, made once by the leader. `serde_bytes` gives
/// the same bytes as a list of numbers does, and copies them in one piece.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Command {
    /// A new alert. `alert` is an encoded `pb::Alert` without its lifecycle section.
    Create {
        id: AlertId,
        #[serde(with = "serde_bytes")]
        alert: Vec<u8>,
        as_draft: bool,
    },
    /// New content. Refused unless `expected_version` is the current one.
    Update {
        id: AlertId,
        expected_version: u64,
        #[serde(with = "serde_bytes")]
        alert: Vec<u8>,
    },
    /// Create or update by (owner, source system, reference); an older or equal source version changes nothing.
    Import {
        id: AlertId,
        #[serde(with = "serde_bytes")]
        alert: Vec<u8>,
        /// Of a source without versions, the hash of the line as it sent it: the same line again changes nothing.
        /// 0 = a source with versions.
        line_hash: u64,
    },
    /// Draft -> pending review.
    Submit { id: AlertId, expected_version: u64, by: String, note: String },
    /// Pending review -> active, scheduled or waiting.
    Approve { id: AlertId, expected_version: u64, by: String, note: String },
    /// Pending review -> draft.
    Reject { id: AlertId, expected_version: u64, by: String, note: String },
    /// Moves the end of the alert. `until_ms` absent: one more period of its category.
    Extend { id: AlertId, expected_version: u64, until_ms: Option<u64>, reviewed_by: String, assessment: String },
    /// Adds a restriction (encoded `pb::Restriction`). Version 0 = whatever is current.
    Restrict { id: AlertId, expected_version: u64, restriction: Vec<u8> },
    /// Lifts one restriction.
    LiftRestriction { id: AlertId, expected_version: u64, number: u32, by: String },
    /// Ends the alert. Version 0 = whatever is current.
    Cancel { id: AlertId, expected_version: u64, reason: String, by: String },
    /// Removes the alert and its history.
    Erase { id: AlertId, ground: String, by: String },
    /// Removes data that a victim agreed to have kept. Empty categories = all of that victim's.
    WithdrawConsent { id: AlertId, expected_version: u64, victim_index: u32, field_categories: Vec<String> },
    /// Hands the alert to another owner (encoded `pb::Owner`).
    TransferOwner { id: AlertId, expected_version: u64, owner: Vec<u8> },
    /// Links two alerts (encoded `pb::Link`).
    Link { id: AlertId, link: Vec<u8> },
    /// Removes a link.
    Unlink { id: AlertId },
    /// Handles what has fallen due at the stamp: activation, expiry, restrictions, history to purge.
    Due,
    /// Creates or replaces an agreement (encoded `pb::Agreement`). Expected version 0 = create.
    PutAgreement { agreement: Vec<u8>, expected_version: u64 },
    /// Suspends, resumes or ends an agreement: `pb::AgreementState` as a number, with an encoded `pb::PurgeProof`.
    SetAgreementState { id: String, state: i32, purge_proof: Option<Vec<u8>> },
    /// Replaces the rules of one kind (encoded `pb::Rules`).
    PutRules { rules: Vec<u8>, expected_version: u64 },
    /// A hit: reports it, or adds to its conversation (encoded `pb::Hit` / `pb::HitMessage`).
    ReportHit { id: AlertId, hit: Vec<u8> },
    /// Adds a message; `answers` marks the hit answered.
    HitMessage { id: AlertId, message: Vec<u8>, answers: bool },
    /// How far a caller's copy is, under an agreement ("" = none). `oldest_ms`: replicated time of the oldest change that
    /// it had to wait for and acknowledges now; absent = none.
    AcknowledgeFeed { agreement: String, revision: u64, oldest_ms: Option<u64> },
    /// Sequence and hash of the last record of one node's audit log.
    AnchorAudit { node_id: u64, sequence: u64, head: [u8; 32] },
    /// Drops feed entries older than this revision.
    CompactFeed { before_revision: u64 },
    /// Nothing; moves the replicated time.
    Tick,
    /// A chunk of an attachment that the alert's record names.
    PutAttachmentChunk {
        id: AlertId,
        hash: ContentHash,
        number: u32,
        #[serde(with = "serde_bytes")]
        bytes: Vec<u8>,
    },
    /// All chunks are there: from now on the attachment may be fetched.
    SealAttachment { id: AlertId, hash: ContentHash },
    /// The rules that a cluster begins with: encoded `pb::Rules`, one of each kind. Does nothing once there are rules.
    Found { rules: Vec<Vec<u8>> },
    /// Puts the next search profile into force, if it is one with this normaliser. Proposed once every member has built
    /// its index.
    SwitchNormaliser { version: u32 },
    /// From now on commands up to this level may follow. Proposed once every member knows them.
    Enable { level: u32 },
    /// Starts a comparison of state hashes: each node notes its own hash at this point of the log.
    MarkHash,
    /// Ends it with the hash that a majority of the voters noted. A node that noted another one has diverged.
    ConfirmHash { mark: HashMark },
    /// Sets the replicated time, forward or back. Only an operator can cause this.
    SetTime { to_ms: u64 },
    /// Allows all nodes to delete audit records from before this time.
    RetireAudit { before_ms: u64 },
    /// Creates or changes the caller's record of a source. `None` keeps the current value.
    PutSource { system: String, sync: Option<SourceSync>, max_age_ms: Option<u64> },
    /// Deletes the caller's record of a source.
    ForgetSource { system: String },
    /// Records that the writes of a period may be lost.
    ReportLoss { loss: Loss },
    /// An operator accepts the loss of exactly this period.
    AcceptLoss { loss: Loss },
    /// `Found` for a cluster outside the United Kingdom. It also enables feature version 3.
    FoundAbroad { home: String, rules: Vec<Vec<u8>> },
    /// The exchange with partners' stores.
    Exchange(Box<super::exchange::ExchangeCommand>),
    /// A command with its `pb::AuditRecord`, which goes to the outbox if the command changes anything.
    Audited {
        /// The node that took the call.
        node_id: u64,
        #[serde(with = "serde_bytes")]
        record: Vec<u8>,
        command: Box<Command>,
    },
    /// Drops the items of the audit outbox that enough nodes have copied.
    TrimOutbox { before: super::outbox::Positions },
    /// Revokes a certificate on every node, or undoes that.
    RevokeCertificate { serial: String, issuer: Vec<u8>, undo: bool },
    /// Records the entries of a list that are not stored. See `pb::PutSourceGapRequest`. Feature version 4.
    PutSourceGap {
        system: String,
        missing: u64,
        entries: BTreeSet<Option<crate::alert::MissingEntry>>,
        replaces: Option<u64>,
        sync: Option<SourceSync>,
    },
    /// Handles these due items ahead of earlier ones. They are keys of column family `expiry`. Feature version 4.
    DueFirst { keys: Vec<Vec<u8>> },
    /// Sets an agreement's daily quota for the whole cluster; 0 = no limit. Feature version 4.
    PutClusterQuota { agreement: String, per_day: u64 },
    /// Reserves at least `calls` of that quota, or all that is left. Feature version 4.
    ReserveQuota { agreement: String, calls: u64 },
    /// A command of one import or sync. It stands inside `Audited`. Feature version 4.
    InRun { run: AlertId, command: Box<Command> },
    /// Undoes what a run did to one alert. Feature version 4.
    Undo { run: AlertId, id: AlertId, by: String },
    /// See `pb::ChangeLimit`. Feature version 4.
    PutChangeLimit { alerts: u64 },
    /// Gives the directory store at `location` an id, unless it has one. Feature version 4.
    NoteStore { location: String, id: String },
    /// `Submit` or `Approve` by a verified officer. Feature version 4.
    VerifiedReview { id: AlertId, expected_version: u64, by: String, note: String, verified_by: String, approves: bool },
    /// Records that only an operator may add this member's machine again. Feature version 4.
    BarRejoin { node_id: u64 },
    /// The content of an earlier version, for an alert that may have been cancelled since. Feature version 5.
    Revert {
        id: AlertId,
        expected_version: u64,
        #[serde(with = "serde_bytes")]
        alert: Vec<u8>,
    },
    /// Sets the categories that need two officers. Feature version 5.
    PutApprovalRule { categories: BTreeSet<String> },
    /// An `Update` of the alert `of` that awaits approval as the draft `id`. Feature version 5.
    DraftChange {
        id: AlertId,
        of: AlertId,
        expected_version: u64,
        #[serde(with = "serde_bytes")]
        alert: Vec<u8>,
    },
    /// Stores an encoded `pb::AddedCaller`, or removes it. Feature version 5.
    PutCaller { name: String, caller: Option<Vec<u8>>, expected_version: u64 },
    /// Stores an encoded `pb::OfficerPolicy`, or removes it. Feature version 5.
    PutOfficerPolicy { policy: Option<Vec<u8>>, expected_version: u64 },
    /// The settings of sites, and the checks of their searches. Feature version 5.
    Site(Box<super::sites::SiteCommand>),
    /// A `Create` or an `Import`, with what the leader has derived from its record.
    Prepared { prepared: Box<super::prepared::Prepared>, command: Box<Command> },
    /// The lines of one import message. They share the caller, the run and the audit record, and each has its own answer.
    /// It has no request id.
    Group { commands: Vec<Command> },
    /// Stores an encoded `pb::AcceptedAuditGap` under the hash of its gap. Feature version 5.
    AcceptAuditGap { hash: [u8; 32], acceptance: Vec<u8> },
    /// Stores the readable name of a verified officer. Feature version 5.
    NameOfficer { verified_by: String, officer: String, name: String },
    /// Replaces the acknowledgement of a check's warnings. Feature version 5.
    AcknowledgeWarnings { check: String, acknowledgement: Option<super::warnings::Acknowledgement> },
    /// A `Restrict`, with the stored alerts that it reaches as of a revision. Feature version 6.
    RestrictAll { id: AlertId, expected_version: u64, restriction: Vec<u8>, others: Vec<AlertId>, as_of: u64 },
    /// A `Revert` that also takes the bureau's cancellation back. Feature version 6.
    Revive {
        id: AlertId,
        expected_version: u64,
        #[serde(with = "serde_bytes")]
        alert: Vec<u8>,
    },
    /// The start or the end of a sync. Feature version 6.
    NoteSync { system: String, list_hash: u64, step: SyncStep },
    /// An `Import` with its position among the lines of its sender. Feature version 6.
    Ordered { position: LinePosition, command: Box<Command> },
    /// Replaces `Prepared` from feature version 6.
    PreparedWithKeys { prepared: Box<super::prepared::PreparedWithKeys>, command: Box<Command> },
    /// The store gives no negative result unless a bureau has declared it loaded. Feature version 6.
    AwaitLoad,
    /// The state hashes differ and none has a majority. It holds until the next `ConfirmHash`. Feature version 6.
    DoubtHash,
    /// Marks these notices on a hit as read, and may add an encoded `pb::HitMessage`. Without `reads_covert`, their
    /// covert differences stay unread. Feature version 6.
    AcknowledgeNotices { id: AlertId, notice_ids: Vec<u64>, message: Option<Vec<u8>>, reads_covert: bool },
    /// Changes the intended machines. It replaces `BarRejoin` and `SiteCommand::Demote` from feature version 6.
    Layout(Box<super::layout::LayoutEdit>),
    /// Takes or renews a maintenance lease. It replaces `SiteCommand::Drain` from feature version 6.
    TakeLease(Box<super::leases::Lease>),
    /// Feature version 6.
    EndLease(super::leases::Target),
    /// Updates the list of callers' certificates. Feature version 6.
    NoteCertificates { admitted: Vec<super::caller_certificates::CallerCertificate>, refused: Vec<[u8; 32]> },
}

/// See `pb::SyncStep`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum SyncStep {
    Begin { pending: BTreeSet<Option<crate::alert::MissingEntry>> },
    End { is_whole: bool, is_delta: bool },
}

/// See `pb::ImportRequest::positions`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LinePosition {
    pub sender: u64,
    pub position: u64,
}

impl Command {
    /// The command that this one wraps.
    fn inner(&self) -> Option<&Self> {
        match self {
            Self::Audited { command, .. }
            | Self::InRun { command, .. }
            | Self::Ordered { command, .. }
            | Self::Prepared { command, .. }
            | Self::PreparedWithKeys { command, .. } => Some(command),
            _ => None,
        }
    }

    /// This command and those inside it.
    pub(super) fn layers(&self) -> impl Iterator<Item = &Self> {
        std::iter::successors(Some(self), |it| it.inner())
    }

    /// The command without its audit record, its run, its position and what is prepared of it.
    pub fn bare(&self) -> &Self {
        self.layers().last().unwrap_or(self)
    }

    /// The commands of a group, or else this one. Each gets an answer.
    pub fn members(&self) -> &[Self] {
        if let Self::Group { commands } = self.bare() { commands } else { std::slice::from_ref(self) }
    }

    /// The first of [`Self::members`], bare. All are of its kind.
    pub fn kind(&self) -> &Self {
        self.members().first().unwrap_or(self).bare()
    }

    pub(super) fn position(&self) -> Option<LinePosition> {
        self.layers().find_map(|it| if let Self::Ordered { position, .. } = it { Some(*position) } else { None })
    }

    fn into_plain(self) -> Vec<Self> {
        let each = |inner: Box<Self>, wrap: &dyn Fn(Box<Self>) -> Self| {
            inner.into_plain().into_iter().map(|command| wrap(Box::new(command))).collect()
        };
        match self {
            Self::Audited { node_id, record, command } => {
                each(command, &|command| Self::Audited { node_id, record: record.clone(), command })
            }
            Self::InRun { run, command } => each(command, &|command| Self::InRun { run, command }),
            Self::Ordered { position, command } => each(command, &|command| Self::Ordered { position, command }),
            Self::Prepared { command, .. } | Self::PreparedWithKeys { command, .. } => vec![*command],
            Self::Group { commands } => commands.into_iter().flat_map(Self::into_plain).collect(),
            plain => vec![plain],
        }
    }

    pub(super) fn run(&self) -> Option<AlertId> {
        match self {
            Self::Audited { command, .. } => command.run(),
            Self::InRun { run, .. } => Some(*run),
            _ => None,
        }
    }

    /// True if one call makes many such commands, which have one audit record.
    pub fn shares_record(&self) -> bool {
        matches!(self.kind(), Self::Import { .. } | Self::Undo { .. })
    }
}

/// What a command came to; kept under its request id.
pub type Answer = Result<Done, Rejection>;

/// A command that took effect, or had nothing to do.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Done {
    /// The alert (or link, or hit) concerned; all zero where there is none.
    pub id: AlertId,
    /// Its version after the command; 0 when it is gone. For agreements and rules: their version.
    pub version: u64,
    /// Revision of the state machine after the command.
    pub revision: u64,
    /// `pb::AlertState` as a number; 0 where it does not apply.
    pub state: i32,
    /// What happened.
    pub outcome: Outcome,
    /// This answer was kept from an earlier command with the same request id.
    pub repeated: bool,
}

impl Done {
    /// True if this very command changed the store.
    pub fn is_new_change(&self) -> bool {
        !self.repeated && self.outcome != Outcome::Unchanged
    }
}

/// What happened.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    /// A new record.
    Created,
    /// A record changed.
    Changed,
    /// It was so already.
    Unchanged,
}

/// Why the state refused a command. docs/errors.md maps each to its gRPC code.
///
/// Rejections are stored and count in the state hash, so their texts must never change. `rejections.rs` of `alert-api`
/// rewords them for callers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Rejection {
    /// No such alert, link, hit or agreement, for this caller.
    NotFound,
    /// The id is taken.
    AlreadyExists,
    /// Another version is current.
    VersionConflict { current: u64 },
    /// (source system, reference) belongs to another alert of the same owner.
    DuplicateSource,
    /// The store holds a newer source version.
    OlderSource { current: u64 },
    /// Not possible from the state the alert is in (`pb::AlertState` as a number); 0 where it is not about an alert.
    WrongState { state: i32 },
    /// The caller does not own the alert.
    NotOwner,
    /// A code that the lists in force do not hold, or no longer.
    UnknownCode { field_path: String, list: String, value: String },
    /// A limit of the record is reached.
    LimitReached { what: String },
    /// The request itself is wrong in the light of the state.
    Invalid { field_path: String, message: String },
    /// The same request id came with other content.
    RequestIdReused,
    /// The request id lies outside the window that is kept.
    RequestExpired,
    /// The cluster has no rules yet: it is being formed.
    NotFounded,
    /// The rules have changed since the leader validated the command: it does so again, and proposes again.
    RulesChanged,
    /// The bureau has cancelled, erased or transferred the alert of this list entry. It needs feature version 6.
    HeldBack {
        /// The entry has a new reference and no warrant, so it may be a new case.
        is_guess: bool,
    },
}

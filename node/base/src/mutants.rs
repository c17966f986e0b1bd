//! Mutants: deliberate bugs that prove that the simulator detects errors. They exist only in builds with debug
//! assertions. In a release build [`Mutant::is_planted`] is the constant `false`, and the compiler removes them.

use std::cell::Cell;

macro_rules! mutants {
    ($($(#[$doc:meta])* $variant:ident = $name:literal;)*) => {
        /// One planted bug.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Mutant { $($(#[$doc])* $variant,)* }

        impl Mutant {
            /// Every one.
            pub const ALL: &[Mutant] = &[$(Mutant::$variant,)*];

            /// Its name on the command line.
            pub const fn name(self) -> &'static str {
                match self { $(Mutant::$variant => $name,)* }
            }
        }
    };
}

mutants! {
    /// Entries are acknowledged before their fsync.
    AcknowledgeBeforeSync = "acknowledge-before-fsync";
    /// A vote is not synced.
    VoteNotSynced = "vote-not-synced";
    /// A linearizable read is answered from whatever is here.
    LocalAsLinearizable = "local-as-linearizable";
    /// The age of a state counts from the probe's answer, not from when it was sent.
    BoundFromAnswer = "bound-from-answer";
    /// A snapshot lacks the kept answers to requests.
    SnapshotWithoutRequests = "snapshot-without-requests";
    /// A failed fsync of the log is taken for a good one.
    SyncErrorIgnored = "fsync-error-ignored";
    /// A node with another disk under its old id is taken for the old one.
    WipedDiskAccepted = "wiped-disk-accepted";
    /// The leadership goes to a node that lacks entries.
    TransferWithoutCatchUp = "transfer-without-catch-up";
    /// A node votes before it has the log.
    VoterWithoutLearner = "voter-without-learner";
    /// A feed goes on one change too late.
    FeedOffByOne = "feed-off-by-one";
    /// Index entries are written after the state that they belong to.
    IndexInSecondBatch = "index-in-second-batch";
    /// A repeated call comes under a new request id.
    RetryWithoutRequestId = "retry-without-request-id";
    /// The pointer to the state in use is renamed without an fsync of its directory.
    PointerNotSynced = "pointer-without-directory-fsync";
    /// A follower shows what the caller may not know of.
    FilterSkippedOnFollower = "filter-skipped-on-follower";
    /// An answer leaves before its audit record is synced.
    AuditNotSynced = "audit-not-synced";
    /// An erased alert stays in the index.
    ErasedKeyLeft = "erased-key-left";
    /// Node 2 applies each entry with a time one millisecond later, so its state diverges.
    ApplyDiverges = "apply-diverges";
    /// A write's audit record goes only to the log of the node that took the call.
    AuditNotReplicated = "audit-not-replicated";
    /// The audit outbox is trimmed without waiting for the copies.
    OutboxTrimmedEarly = "outbox-trimmed-early";
    /// A node that has set its data aside starts again with its old id and incarnation.
    RejoinKeepsIdentity = "rejoin-keeps-identity";
    /// The leader takes a follower's ReadIndex request as confirmation, without checking its term or the quorum.
    AnyFollowerConfirms = "any-follower-confirms";
    /// A node that was added as a voter is ready while it is still a learner.
    ReadyBeforeVoting = "ready-before-voting";
    /// Log shipping advances its position past a segment that the store has refused.
    ShippingIgnoresFailure = "shipping-ignores-failure";
    /// A node serves although its backup store has a later history.
    WitnessIgnored = "witness-ignored";
    /// A followed source keeps the alerts that its owner has removed.
    RemovalNotFollowed = "removal-not-followed";
    /// A leader that commits nothing keeps sending heartbeats.
    StalledLeaderStays = "stalled-leader-stays";
    /// A leader that has stepped down takes part in the next election.
    ResignedLeaderCampaigns = "resigned-leader-campaigns";
    /// The ranking of leaders ignores broken links.
    ReachIgnored = "reach-ignored";
    /// A prepared command stores no time of expiry.
    PreparedNeverExpires = "prepared-never-expires";
    /// Once found: what others have committed is applied before it is on this node's disk.
    AppliedBeforeSync = "applied-before-own-fsync";
    /// Once found: the name of a new log is not synced.
    LogNameNotSynced = "log-without-directory-fsync";
    /// Once found: a reply from before a pause counts as heard after it.
    ReplyFromBefore = "reply-from-before";
    /// Once found: a clock that fell silent vouches for others half a minute long.
    SilentClockCounts = "silent-clock-counts";
}

thread_local! {
    static PLANTED: Cell<Option<Mutant>> = const { Cell::new(None) };
    static PLANTED_SIGHT: Cell<Option<SightMutant>> = const { Cell::new(None) };
}

impl Mutant {
    /// True for a bug that the nodes really had. Some showed in one seed of hundreds: they are planted one by one.
    pub fn was_real(self) -> bool {
        self >= Self::AppliedBeforeSync
    }

    /// True on a thread where it was planted.
    #[inline]
    pub fn is_planted(self) -> bool {
        cfg!(debug_assertions) && PLANTED.get() == Some(self)
    }

    /// From now on this thread's nodes have this bug, and no other.
    ///
    /// # Panics
    /// In a program without debug assertions, which has no planted bugs.
    pub fn plant(mutant: Option<Mutant>) {
        assert!(
            cfg!(debug_assertions) || mutant.is_none(),
            "this program has no mutants: build it with debug assertions"
        );
        PLANTED.set(mutant);
    }
}

/// A bug in who finds an alert. Release 0.5.0 had each. The model test of `alertctl` must detect them, and the simulator
/// need not, so they are no [`Mutant`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SightMutant {
    /// A list's content replaces the limits that the bureau has set.
    ListDropsLimits,
    /// An outranked alert leaves the index.
    OutrankedWaits,
    /// A restriction reaches every category.
    BlockSpansCategories,
    /// A restriction misses the alerts that were stored before it.
    BlockSkipsStored,
    /// A restriction misses the later alerts of other sources.
    BlockStaysInSource,
    /// A list revives an alert that the bureau has cancelled.
    CancelledReturns,
    /// A list revives an erased alert.
    ErasedReturns,
    /// A sync cancels an alert that no sync wrote.
    SyncCancelsAny,
    /// An entry that is held back counts as rejected.
    DecidedIsGap,
    /// An alert is a candidate until `Due` expires it.
    ExpiryAwaitsDue,
    /// An alert is no candidate until `Due` starts it.
    StartAwaitsDue,
    /// A restore forgets the decisions about the alerts that it cancels.
    RestoreDropsDecisions,
}

impl SightMutant {
    /// True on a thread where it was planted.
    #[inline]
    pub fn is_planted(self) -> bool {
        cfg!(debug_assertions) && PLANTED_SIGHT.get() == Some(self)
    }

    /// From now on this thread has this bug, and no other of its type.
    #[cfg(debug_assertions)]
    pub fn plant(mutant: Option<Self>) {
        PLANTED_SIGHT.set(mutant);
    }
}

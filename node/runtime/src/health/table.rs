//! The table of conditions. docs/monitoring.md repeats it, and a test compares the two.

/// What a raised condition does. A condition without effects only fails its check.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Effect {
    /// The check passes with a warning.
    Warn,
    /// `/readyz` and the gRPC health service fail.
    Unready,
    /// Callers are told to reconnect, so that a load balancer can choose another node.
    SendAway,
    /// The node serves no read, proposes nothing, forms no cluster and stores no backup.
    RefuseCalls,
    /// New alerts are refused while the quorum depends on this node.
    RefuseAlerts,
    /// As the leader, the node keeps writes queued for its successor.
    HoldWrites,
    /// A voter without this effect takes over leadership, if the condition lasts.
    AvoidLeading,
    /// Any voter without this effect takes over leadership at once.
    DoNotLead,
    /// The node grants no votes.
    DoNotVote,
    /// With `--rejoin`, the node asks to replace its data.
    Rejoin,
    /// The process exits with an error.
    Exit,
}

macro_rules! conditions {
    ($($(#[$doc:meta])* $name:ident: $check:literal $(, $effect:ident)*;)*) => {
        /// A problem of a node. Of several with the same effect, the first gives the reason.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        #[non_exhaustive]
        pub enum Condition {
            $($(#[$doc])* $name,)*
        }

        impl Condition {
            /// Every row of the table.
            pub const ALL: &[Self] = &[$(Self::$name),*];

            /// The name of its check. `N` stands for a member's id.
            pub const fn check(self) -> &'static str {
                match self {
                    $(Self::$name => $check,)*
                }
            }

            /// Its effects.
            pub const fn effects(self) -> &'static [Effect] {
                match self {
                    $(Self::$name => &[$(Effect::$effect),*],)*
                }
            }
        }

        /// For each effect, the bits of the conditions that have it.
        const MASKS: [u128; Effect::Exit as usize + 1] = {
            let mut masks = [0; _];
            $($(masks[Effect::$effect as usize] |= Condition::$name.bit();)*)*
            masks
        };
    };
}

conditions! {
    Starting: "started", Unready, AvoidLeading;
    Stopping: "started", Unready, SendAway, DoNotLead;
    /// The node was told to stop, and waits until the quorum can spare it.
    StopDelayed: "stop";
    AuditUnwritable: "audit", Unready, SendAway, DoNotLead, Exit;
    /// The node keeps running, because freeing space needs it.
    AuditFull: "audit", Unready, SendAway, DoNotLead;
    ConsensusStopped: "consensus", Unready, SendAway, DoNotLead, Exit;
    /// A peer has shown that this disk or its own was rolled back. The node records that, and then stops consensus.
    LogDiverged: "consensus", Unready, SendAway, DoNotLead, DoNotVote;
    TaskFailed: "tasks", Unready, SendAway, DoNotLead, Exit;
    TaskRestarted: "tasks";
    TaskOverdue: "tasks";
    StateDamaged: "state", Unready, SendAway, RefuseCalls, DoNotLead, Rejoin;
    /// On the leader: the state hashes differ, and no majority says which is right.
    HashesDiffer: "state";
    /// The leader has committed that finding, so every read has a gap.
    StateInDoubt: "state";
    SnapshotDamaged: "snapshot", AvoidLeading, Rejoin;
    NoLeader: "leader", Unready;
    NoReads: "reads", Unready, SendAway, AvoidLeading;
    /// The members know this node by another data directory.
    UnknownDisk: "quorum", Unready, SendAway, RefuseCalls, DoNotLead;
    /// No erasure or revocation reaches it any more.
    Removed: "quorum", Unready, SendAway, RefuseCalls, DoNotLead;
    /// A later epoch has everything that this node has.
    Superseded: "quorum", Unready, SendAway, RefuseCalls, DoNotLead;
    /// This node is a fork of a cluster that may still work.
    Fork: "quorum", Unready, SendAway, RefuseCalls, AvoidLeading;
    /// The backup store may have a history that this node lacks.
    StoreUnchecked: "quorum", Unready, SendAway, RefuseCalls, AvoidLeading;
    /// The backup store shows that this cluster was replaced, or a loss of which searches do not warn yet.
    UnreportedLoss: "quorum", Unready, SendAway, RefuseCalls, AvoidLeading;
    /// The backup store proves a rollback.
    RolledBack: "quorum", Unready, SendAway, RefuseCalls, DoNotLead, DoNotVote;
    /// It may still lead, because the cause is often the present leader.
    CutOff: "quorum", Unready, SendAway;
    /// The last ReadIndex requests have failed, as they do during an election.
    QuorumLate: "quorum";
    AwaitsPromotion: "promotion", Unready;
    DiskStalled: "disks", Unready, SendAway, HoldWrites, DoNotLead;
    DiskSlow: "disks", Unready, SendAway, AvoidLeading;
    DiskLow: "space", RefuseAlerts, AvoidLeading;
    QuorumLacksSpace: "space";
    /// Callers are not sent away: open connections work, and new ones may fail on every node.
    CertificateInvalid: "certificate", Unready, DoNotLead;
    FilesExhausted: "files", Unready, AvoidLeading;
    OtherHome: "home", Unready, SendAway, DoNotLead;
    RejoinWaits: "rejoin";
    RejoinAgreed: "rejoin", Unready, SendAway, DoNotLead, Exit;
    DataSetAside: "set aside", Warn;
    SetAsideUndeleted: "set aside";
    FormationWaits: "formation";
    AddressOutdated: "address";
    /// On the leader: the membership is not as intended.
    LayoutDiffers: "layout";
    SettingsInvalid: "settings";
    /// All nodes see a wrong time at once. Taking them out of service would turn it into an outage.
    TimeWrong: "time";
    PossibleLoss: "loss";
    NotLoaded: "load";
    ForkConflict: "fork";
    Drill: "drill", Warn;
    AgreementLapses: "agreements", Warn;
    NextIndexUnreadable: "next index";
    TrustProblem: "trust";
    ReloadFailed: "reload";
    NoTolerance: "tolerance", Warn;
    MajoritySite: "sites", Warn;
    TrustDiffers: "trust settings";
    TrustUncompared: "trust settings", Warn;
    TokenKeyDiffers: "token key";
    TokenKeyUncompared: "token key", Warn;
    BackupFailed: "backups";
    NoBackupYet: "backups", Warn;
    NoBackups: "backups", Warn;
    BackupOld: "backup age";
    RetentionFailed: "backup retention";
    ShippingFailed: "log shipping";
    ArchiveFailed: "audit archive";
    ArchiveIncomplete: "audit archive", Warn;
    VersionsKept: "backup retention";
    AuditFills: "audit space", Warn;
    MemberUnreachable: "node N";
    ClockSkew: "clock of node N";
    CallersRefused: "callers refused", Warn;
    CallersExpiring: "callers expiring", Warn;
    AwaitsRestart: "restart", Warn;
    OptionsChanged: "restart", Warn;
    ProviderKeysOld: "sign-in", Warn;
    ProviderKeysMissing: "sign-in";
    PolicyUnmatched: "officer policy", Warn;
    QuotaLow: "quotas", Warn;
    BackupsGoCold: "backup retention", Warn;
    ExpiresSoon: "expiry", Warn;
    DeltaCrls: "trust", Warn;
    CallersOutOfBounds: "added callers", Warn;
    /// On the leader: entries wait, and no quorum receives them.
    CommitsStalled: "commits";
    /// The node is cut off, and a policy lets it answer some searches. A balancer should prefer a fresh node.
    Stale: "older data", Warn, SendAway;
    /// A maintenance lease covers this node.
    Drained: "drain", Warn, AvoidLeading;
    /// Leases cover only other nodes, which may be down.
    OthersDrained: "drain", Warn;
    RecheckPending: "recheck", Warn;
    SearchesUnchecked: "unchecked searches", Warn;
    LargeMessagesDropped: "large messages", Warn;
    PacketsLost: "packet loss", Warn;
    LogFilterInvalid: "log filter", Warn;
    /// The data is of a release before 0.5.0, and no leader has raised its feature version yet.
    BelowFloor: "upgrade", Unready;
    UpgradeHeld: "upgrade", Warn;
    OpsPortClosed: "ops port";
}

const _: () = assert!(Condition::ALL.len() <= u128::BITS as usize, "the raised conditions fit two atomic words");

impl Condition {
    pub(super) const fn bit(self) -> u128 {
        1 << self as u32
    }

    /// The failures of every start, stop or failover. They are no errors in the log.
    pub(super) const ORDINARY: u128 = Self::IN_TRANSITION
        | Self::NoLeader.bit()
        | Self::NoReads.bit()
        | Self::StoreUnchecked.bit()
        | Self::CutOff.bit()
        | Self::QuorumLate.bit()
        | Self::AwaitsPromotion.bit()
        | Self::FormationWaits.bit()
        | Self::LayoutDiffers.bit()
        | Self::RejoinWaits.bit()
        | Self::StopDelayed.bit()
        | Self::MemberUnreachable.bit();

    pub(super) const IN_TRANSITION: u128 = Self::Starting.bit() | Self::Stopping.bit();

    /// The causes of unreadiness that leave a node able to serve older data.
    pub(super) const STALE_ONLY: u128 =
        Self::NoLeader.bit() | Self::CutOff.bit() | Self::NoReads.bit() | Self::StoreUnchecked.bit();
}

impl Effect {
    /// One bit for each effect of the `raised` conditions.
    pub(super) fn bits_of(raised: u128) -> u32 {
        (0..).zip(MASKS).fold(0, |bits, (effect, mask)| bits | u32::from(raised & mask != 0) << effect)
    }

    pub(super) const fn mask(self) -> u128 {
        MASKS[self as usize]
    }
}

//! The cluster feature version (*level* in the code), which decides the commands that the store may use. A release that
//! adds a command, or a new form of one, raises the version. The leader proposes [`Command::Enable`] in a new cluster, and
//! when an operator finalises an upgrade. It proposes no command of that version earlier. A rolling upgrade therefore
//! never gives a node an entry that it cannot read.

use prost::Message;

use super::{
    View, ViewError,
    command::{Command, Outcome},
    context::Applied,
    exchange::ExchangeCommand,
    family::{Family, sys},
    sites::SiteCommand,
    writer::Writer,
};
use crate::{
    codec,
    pb::{self, rules::Rules},
};

/// The highest level that this release knows.
pub const COMMAND_LEVEL: u32 = 6;
/// The lowest level at which a cluster serves calls: that of release 0.5.0. `apply` still knows every earlier one,
/// because a restore replays old logs.
pub const FLOOR_LEVEL: u32 = 5;
/// The feature version that introduced received sources, purge deadlines and the count of late changes.
pub const AGREEMENT_DUTIES_LEVEL: u32 = 2;
/// The feature version that introduced source records.
pub const SOURCE_RECORDS_LEVEL: u32 = 2;
/// The feature version that introduced live sources.
const LIVE_SOURCES_LEVEL: u32 = 2;

/// The feature version that introduced other home parties, enforced purposes and the exchange with partners' stores.
pub const EXCHANGE_LEVEL: u32 = 3;
/// The feature version from which a write carries its audit record.
pub const OUTBOX_LEVEL: u32 = 3;
/// The feature version from which a source record has the categories of its missing entries.
pub const SOURCE_GAPS_LEVEL: u32 = 4;
/// The feature version from which the erasure of an ended source reads only that source's alerts.
pub(super) const SWEEP_BY_LABEL_LEVEL: u32 = 4;
/// The feature version from which starts and restrictions overtake a backlog of expiries.
pub(super) const DUE_FIRST_LEVEL: u32 = 4;
/// The feature version that introduced quotas for the whole cluster.
pub const CLUSTER_QUOTA_LEVEL: u32 = 4;
/// The feature version from which a followed alert is its owner's record, and decisions are bound to a subject.
pub const OWNERS_RECORD_LEVEL: u32 = 4;
/// The feature version that introduced runs, their undo and the change limit.
pub const RUNS_LEVEL: u32 = 4;
/// The feature version from which a lapsed agreement can be renewed until its purge deadline.
pub(super) const RENEWAL_LEVEL: u32 = 4;
/// The feature version from which a restriction outlasts its alert.
pub const RESTRICTIONS_LEVEL: u32 = 5;
/// The feature version from which one alert can return to an earlier version.
pub const REVERT_LEVEL: u32 = 5;
/// The feature version from which the reporter of a hit is told of its alert's end.
pub(super) const HIT_NOTICES_LEVEL: u32 = 5;
/// The feature version that introduced the two-officer rule and draft changes.
pub const APPROVAL_LEVEL: u32 = 5;
/// The feature version from which the cluster stores callers and an officer policy.
pub const CALLERS_LEVEL: u32 = 5;
/// The feature version that introduced the settings of sites.
pub const SITES_LEVEL: u32 = 5;
/// The feature version from which a warning can be acknowledged.
pub const WARNINGS_LEVEL: u32 = 5;
/// The feature version that introduced prepared commands, groups, and one deduplication time key per entry.
pub(super) const GROUPS_LEVEL: u32 = 5;
/// The feature version that introduced accepted audit gaps, officers' names and pinned anchors.
pub const AUDIT_REVIEW_LEVEL: u32 = 5;
/// The feature version that introduced the register of decisions and the progress of syncs, and from which the read
/// decides priority.
pub const REGISTER_LEVEL: u32 = 6;
/// The feature version from which a group of searches has one frame in the audit log.
pub const AUDIT_GROUPS_LEVEL: u32 = 6;
/// The feature version from which notices have all differences and stay unread until a call names them, and from which a
/// hit has its traveller, purpose and agreement.
pub const DIFFERENCES_LEVEL: u32 = 6;
/// The feature version from which the results of a second check are findings, and no hits.
pub const FINDINGS_LEVEL: u32 = 6;
/// The feature version that introduced lists under watch.
pub const LIST_WATCH_LEVEL: u32 = 6;
/// The feature version that introduced the layout, leases and the list of callers' certificates.
pub const LAYOUT_LEVEL: u32 = 6;
/// A node saves the id of its machine with the age of its state.
pub const MACHINE_ID_LEVEL: u32 = 6;
/// A node saves its events in a file.
pub const SAVED_EVENTS_LEVEL: u32 = 6;

// No match here has a wildcard, so that a new command does not compile until it has a feature version.
#[deny(clippy::wildcard_enum_match_arm, clippy::match_wildcard_for_single_variants)]
impl Command {
    /// The feature version that introduced it, or that of a command inside it if that is higher.
    pub fn level(&self) -> u32 {
        // No recursion: in some optimised builds, Rust 1.95 compiles `inner.level().max(3)` to 3 for every command.
        let (mut command, mut level) = (self, self.own_level());
        while let Self::Audited { command: inner, .. } | Self::InRun { command: inner, .. } = command {
            (command, level) = (inner, level.max(inner.own_level()));
        }
        command.members().iter().map(Self::own_level).fold(level, u32::max)
    }

    /// Ignores a command inside it.
    fn own_level(&self) -> u32 {
        match self {
            Self::Create { .. }
            | Self::Update { .. }
            | Self::Import { .. }
            | Self::Submit { .. }
            | Self::Approve { .. }
            | Self::Reject { .. }
            | Self::Extend { .. }
            | Self::Restrict { .. }
            | Self::LiftRestriction { .. }
            | Self::Cancel { .. }
            | Self::Erase { .. }
            | Self::WithdrawConsent { .. }
            | Self::TransferOwner { .. }
            | Self::Link { .. }
            | Self::Unlink { .. }
            | Self::Due
            | Self::PutAgreement { .. }
            | Self::SetAgreementState { .. }
            | Self::ReportHit { .. }
            | Self::HitMessage { .. }
            | Self::AcknowledgeFeed { .. }
            | Self::AnchorAudit { .. }
            | Self::CompactFeed { .. }
            | Self::Tick
            | Self::PutAttachmentChunk { .. }
            | Self::SealAttachment { .. }
            | Self::Found { .. }
            | Self::SwitchNormaliser { .. }
            | Self::Enable { .. } => 0,
            // It is a cluster's first command, and enables its own feature version.
            Self::FoundAbroad { .. } => 0,
            Self::MarkHash | Self::ConfirmHash { .. } | Self::SetTime { .. } | Self::RetireAudit { .. } => 1,
            Self::PutRules { rules, .. } => match pb::Rules::decode(rules.as_slice()).ok().and_then(|it| it.rules) {
                Some(Rules::LiveSources(_)) => LIVE_SOURCES_LEVEL,
                Some(
                    Rules::CodeLists(_)
                    | Rules::Retention(_)
                    | Rules::Compatibility(_)
                    | Rules::SearchProfile(_)
                    | Rules::MinimumFields(_),
                )
                | None => 0,
            },
            Self::PutSource { .. } | Self::ForgetSource { .. } => SOURCE_RECORDS_LEVEL,
            Self::ReportLoss { .. } | Self::RevokeCertificate { .. } | Self::AcceptLoss { .. } => 3,
            Self::Exchange(command) => match **command {
                ExchangeCommand::PutRules { .. }
                | ExchangeCommand::Receive { .. }
                | ExchangeCommand::ReportRemoteHit { .. }
                | ExchangeCommand::SyncHit { .. }
                | ExchangeCommand::NoteHitChanges { .. }
                | ExchangeCommand::RegisterCopy { .. }
                | ExchangeCommand::ProvePurge { .. } => EXCHANGE_LEVEL,
                ExchangeCommand::NoteTerms { .. }
                | ExchangeCommand::CloseReview { .. }
                | ExchangeCommand::PutLinks { .. }
                | ExchangeCommand::RecoverHit { .. }
                | ExchangeCommand::NoteComparison { .. }
                | ExchangeCommand::ReportComparison { .. } => OWNERS_RECORD_LEVEL,
            },
            Self::Audited { .. } | Self::TrimOutbox { .. } => OUTBOX_LEVEL,
            Self::PutSourceGap { .. } => SOURCE_GAPS_LEVEL,
            Self::InRun { .. } | Self::Undo { .. } | Self::PutChangeLimit { .. } | Self::NoteStore { .. } => RUNS_LEVEL,
            Self::VerifiedReview { .. } | Self::BarRejoin { .. } => 4,
            Self::Revert { .. } => REVERT_LEVEL,
            Self::PutApprovalRule { .. } | Self::DraftChange { .. } => APPROVAL_LEVEL,
            Self::PutCaller { .. } | Self::PutOfficerPolicy { .. } => CALLERS_LEVEL,
            Self::Site(command) => match **command {
                SiteCommand::PutMaxAge { .. }
                | SiteCommand::Drain { .. }
                | SiteCommand::Demote { .. }
                | SiteCommand::ReportRecheck { .. }
                | SiteCommand::ReportUnchecked(_) => SITES_LEVEL,
                SiteCommand::ReportFinding { .. } | SiteCommand::CloseFinding { .. } => FINDINGS_LEVEL,
            },
            Self::AcknowledgeNotices { .. } => DIFFERENCES_LEVEL,
            Self::Layout(_) | Self::TakeLease(_) | Self::EndLease(_) | Self::NoteCertificates { .. } => LAYOUT_LEVEL,
            Self::AcknowledgeWarnings { .. } => WARNINGS_LEVEL,
            Self::Prepared { .. } | Self::Group { .. } => GROUPS_LEVEL,
            Self::AcceptAuditGap { .. } | Self::NameOfficer { .. } => AUDIT_REVIEW_LEVEL,
            Self::RestrictAll { .. }
            | Self::Revive { .. }
            | Self::NoteSync { .. }
            | Self::Ordered { .. }
            | Self::AwaitLoad
            | Self::DoubtHash
            | Self::PreparedWithKeys { .. } => REGISTER_LEVEL,
            Self::DueFirst { .. } => DUE_FIRST_LEVEL,
            Self::PutClusterQuota { .. } | Self::ReserveQuota { .. } => CLUSTER_QUOTA_LEVEL,
        }
    }
}

/// The level that the store uses.
pub fn read_command_level(view: &dyn View) -> Result<u32, ViewError> {
    let bytes = view.get(Family::Sys, sys::COMMAND_LEVEL)?;
    Ok(bytes.map(|bytes| codec::decode(&bytes)).transpose()?.unwrap_or(0))
}

/// A level never falls: the log holds commands of it.
pub(super) fn enable(writer: &mut Writer<'_>, level: u32) -> Applied {
    let before = read_command_level(writer.view())?;
    if level <= before {
        return Ok(writer.done_without_id(Outcome::Unchanged));
    }
    if before < EXCHANGE_LEVEL && level >= EXCHANGE_LEVEL {
        super::purposes::begin_relabelling(writer)?;
    }
    writer.set(Family::Sys, sys::COMMAND_LEVEL.to_vec(), Some(codec::encode(&level)))?;
    if before < OWNERS_RECORD_LEVEL && level >= OWNERS_RECORD_LEVEL {
        super::decisions::migration::begin(writer)?;
        super::commands::hit_status::migrate(writer)?;
    }
    if before < RESTRICTIONS_LEVEL && level >= RESTRICTIONS_LEVEL {
        super::restrictions::migration::begin(writer)?;
    }
    if before < REGISTER_LEVEL && level >= REGISTER_LEVEL {
        super::register::migration::begin(writer)?;
        super::audit_review::date_names(writer)?;
    }
    if before < LAYOUT_LEVEL && level >= LAYOUT_LEVEL {
        super::leases::migrate(writer)?;
    }
    Ok(writer.done_without_id(Outcome::Changed))
}

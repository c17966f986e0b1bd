//! Each command's effect on access. The matches have no wildcard, so a new command does not compile without one.

#![deny(clippy::wildcard_enum_match_arm, clippy::match_wildcard_for_single_variants)]

use crate::state::{command::Command, exchange::ExchangeCommand, sites::SiteCommand};

/// The texts name the command in a restore's list of dropped changes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Access {
    /// It can withdraw access or end a withdrawal, or it makes a version that such a command names.
    MayWithdraw(&'static str),
    /// A restore repeats it from the erasure list.
    Erases,
    /// It withdraws nothing.
    Keeps(&'static str),
    /// Bookkeeping, or a change that the store makes or fetches again by itself.
    Recurs,
}

impl Command {
    pub(super) fn access(&self) -> Access {
        use Access::{Erases, Keeps, MayWithdraw, Recurs};
        match self {
            Self::Audited { command, .. } | Self::InRun { command, .. } | Self::Prepared { command, .. } => {
                command.access()
            }
            Self::Ordered { command, .. } | Self::PreparedWithKeys { command, .. } => command.access(),
            Self::RestrictAll { .. } => MayWithdraw("restrict"),
            Self::Revive { .. } => MayWithdraw("revert"),
            Self::NoteSync { .. } => Keeps("record source"),
            Self::Group { .. } => MayWithdraw("import line"),
            Self::Exchange(command) => command.access(),
            Self::Site(command) => match **command {
                SiteCommand::PutMaxAge { .. } => Keeps("set a site's maximum age"),
                SiteCommand::ReportRecheck { .. } => Keeps("report hit"),
                SiteCommand::ReportUnchecked(_) => Keeps("report unchecked searches"),
                SiteCommand::Drain { .. } | SiteCommand::Demote { .. } => Keeps("drain a site or demote a voter"),
            },
            Self::AcknowledgeWarnings { .. } => Keeps("acknowledge a warning"),
            Self::Erase { .. } => Erases,
            Self::WithdrawConsent { .. } => MayWithdraw("withdraw consent"),
            Self::Import { .. } => MayWithdraw("import line"),
            Self::Update { .. } => MayWithdraw("update"),
            Self::Cancel { .. } => MayWithdraw("cancel"),
            Self::Revert { .. } => MayWithdraw("revert"),
            Self::Undo { .. } => MayWithdraw("undo"),
            Self::Restrict { .. } => MayWithdraw("restrict"),
            Self::LiftRestriction { .. } => MayWithdraw("lift restriction"),
            Self::TransferOwner { .. } => MayWithdraw("transfer owner"),
            Self::Extend { .. } => MayWithdraw("extend"),
            Self::PutAgreement { .. } | Self::SetAgreementState { .. } => MayWithdraw("change agreement"),
            Self::PutRules { .. } => MayWithdraw("change rules"),
            Self::PutChangeLimit { .. } => MayWithdraw("set change limit"),
            Self::RevokeCertificate { .. } => MayWithdraw("change revocations"),
            Self::PutCaller { .. } => MayWithdraw("change caller"),
            Self::PutOfficerPolicy { .. } => MayWithdraw("set officer policy"),
            Self::BarRejoin { .. } => MayWithdraw("remove member"),
            Self::Enable { .. } => MayWithdraw("enable feature version"),
            Self::Create { .. } => MayWithdraw("create"),
            Self::PutApprovalRule { .. } => MayWithdraw("set approval rule"),
            Self::DraftChange { .. } => MayWithdraw("draft change"),
            Self::Submit { .. } | Self::Approve { .. } | Self::Reject { .. } | Self::VerifiedReview { .. } => {
                MayWithdraw("review draft")
            }
            Self::Link { .. } | Self::Unlink { .. } => Keeps("link or unlink"),
            Self::SealAttachment { .. } => Keeps("put attachment"),
            Self::ReportHit { .. } => Keeps("report hit"),
            Self::HitMessage { .. } => Keeps("write on hit"),
            Self::PutSource { .. } | Self::PutSourceGap { .. } | Self::ForgetSource { .. } => Keeps("record source"),
            Self::PutClusterQuota { .. } => Keeps("set quota"),
            Self::SetTime { .. } => Keeps("set time"),
            Self::NoteStore { .. } => Keeps("note backup store"),
            Self::RetireAudit { .. } => Keeps("retire audit records"),
            Self::AcceptAuditGap { .. } => Keeps("accept an audit gap"),
            Self::Due
            | Self::NameOfficer { .. }
            | Self::DueFirst { .. }
            | Self::Tick
            | Self::AcknowledgeFeed { .. }
            | Self::AnchorAudit { .. }
            | Self::CompactFeed { .. }
            | Self::PutAttachmentChunk { .. }
            | Self::Found { .. }
            | Self::FoundAbroad { .. }
            | Self::SwitchNormaliser { .. }
            | Self::MarkHash
            | Self::ConfirmHash { .. }
            | Self::ReportLoss { .. }
            | Self::AcceptLoss { .. }
            | Self::TrimOutbox { .. }
            | Self::ReserveQuota { .. } => Recurs,
        }
    }
}

impl ExchangeCommand {
    fn access(&self) -> Access {
        use Access::{Keeps, MayWithdraw, Recurs};
        match self {
            Self::PutRules { .. } => MayWithdraw("change exchange rules"),
            Self::Receive { .. } | Self::NoteTerms { .. } => MayWithdraw("receive from a followed source"),
            Self::ReportRemoteHit { .. } => Keeps("report hit"),
            Self::RegisterCopy { .. } => Keeps("register copy"),
            Self::ProvePurge { .. } => Keeps("prove purge"),
            Self::CloseReview { .. } => Keeps("close review"),
            Self::SyncHit { .. }
            | Self::NoteHitChanges { .. }
            | Self::PutLinks { .. }
            | Self::RecoverHit { .. }
            | Self::NoteComparison { .. }
            | Self::ReportComparison { .. } => Recurs,
        }
    }
}

//! The table of public operations: gRPC path, audit log name, permitted roles and default read level. It is checked
//! before anything else in a request.

use alert_core::alert::{Caller, Role};

use crate::{
    admission::Class,
    errors::{ApiError, ApiResult, ErrorCode},
};

/// What a call does to the store.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// Reads at a level; the level when the caller names none.
    Read(DefaultLevel),
    /// Changes the store under a request id.
    Write,
    /// Changes the store or the cluster, keyed by its content: no request id.
    KeyedWrite,
}

/// How fresh a read is when the caller does not say.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DefaultLevel {
    /// Searches: one second.
    Bounded,
    /// Everything else.
    Linearizable,
}

/// The gaps that a call reports.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum GapScope {
    None,
    /// Those of the store as a whole.
    Store,
    /// Also those of single sources.
    All,
}

/// One public call.
#[derive(Debug)]
pub struct Operation {
    /// Full method name.
    pub method: &'static str,
    /// In the audit log, in spans and metrics.
    pub name: &'static str,
    pub kind: Kind,
    /// Roles that may make it.
    pub roles: &'static [Role],
}

const READERS: &[Role] = &[Role::Bureau, Role::Search, Role::SearchOpen, Role::Partner];
const DOMESTIC: &[Role] = &[Role::Bureau, Role::Search, Role::SearchOpen];
const BUREAU: &[Role] = &[Role::Bureau];
const POLICY: &[Role] = &[Role::Policy];
const PARTNER: &[Role] = &[Role::Partner];
const PURGERS: &[Role] = &[Role::Partner, Role::Policy];
const SUBJECT_ACCESS: &[Role] = &[Role::SubjectAccess];
const AUDIT_READERS: &[Role] = &[Role::Auditor, Role::SubjectAccess];
const LOG_READERS: &[Role] = &[Role::Auditor, Role::SubjectAccess, Role::Policy];
const AUDITOR: &[Role] = &[Role::Auditor];
const RULE_READERS: &[Role] = &[Role::Policy, Role::Bureau, Role::Search, Role::SearchOpen];
const SOURCE_READERS: &[Role] = &[Role::Policy, Role::Operator, Role::Bureau, Role::Search, Role::SearchOpen];
const OPERATOR: &[Role] = &[Role::Operator];
const CALLERS: &[Role] = &[
    Role::Operator,
    Role::Bureau,
    Role::Search,
    Role::SearchOpen,
    Role::Partner,
    Role::Auditor,
    Role::Policy,
    Role::SubjectAccess,
];
const COUNTERS: &[Role] = &[Role::Bureau, Role::Policy];

macro_rules! operations {
    ($($(#[$doc:meta])* $variant:ident = $service:literal / $method:literal, $name:literal, $kind:expr, $roles:ident;)*) => {
        $(#[allow(missing_docs)]
        pub static $variant: Operation = Operation {
            method: concat!("/alertstore.v1.", $service, "/", $method),
            name: $name,
            kind: $kind,
            roles: $roles,
        };)*

        /// Every operation.
        pub static ALL: &[&Operation] = &[$(&$variant,)*];
    };
}

const LINEARIZABLE: Kind = Kind::Read(DefaultLevel::Linearizable);
const BOUNDED: Kind = Kind::Read(DefaultLevel::Bounded);

operations! {
    VALIDATE = "AlertService"/"Validate", "validate", LINEARIZABLE, BUREAU;
    CHECK_DUPLICATES = "AlertService"/"CheckDuplicates", "check-duplicates", BOUNDED, BUREAU;
    CREATE = "AlertService"/"Create", "create", Kind::Write, BUREAU;
    UPDATE = "AlertService"/"Update", "update", Kind::Write, BUREAU;
    SUBMIT = "AlertService"/"Submit", "submit", Kind::Write, BUREAU;
    APPROVE = "AlertService"/"Approve", "approve", Kind::Write, BUREAU;
    REJECT = "AlertService"/"Reject", "reject", Kind::Write, BUREAU;
    EXTEND = "AlertService"/"Extend", "extend", Kind::Write, BUREAU;
    RESTRICT = "AlertService"/"Restrict", "restrict", Kind::Write, BUREAU;
    LIFT_RESTRICTION = "AlertService"/"LiftRestriction", "lift-restriction", Kind::Write, BUREAU;
    CANCEL = "AlertService"/"Cancel", "cancel", Kind::Write, BUREAU;
    ERASE = "AlertService"/"Erase", "erase", Kind::Write, BUREAU;
    WITHDRAW_CONSENT = "AlertService"/"WithdrawConsent", "withdraw-consent", Kind::Write, BUREAU;
    LINK = "AlertService"/"Link", "link", Kind::Write, BUREAU;
    UNLINK = "AlertService"/"Unlink", "unlink", Kind::Write, BUREAU;
    TRANSFER_OWNER = "AlertService"/"TransferOwner", "transfer-owner", Kind::Write, BUREAU;
    GET = "AlertService"/"Get", "get", LINEARIZABLE, READERS;
    LIST = "AlertService"/"List", "list", LINEARIZABLE, READERS;
    HISTORY = "AlertService"/"History", "history", LINEARIZABLE, DOMESTIC;
    DUE_FOR_REVIEW = "AlertService"/"DueForReview", "due-for-review", LINEARIZABLE, BUREAU;
    LIST_DECISION_REVIEWS = "DecisionService"/"ListReviews", "list-decision-reviews", LINEARIZABLE, BUREAU;
    CLOSE_DECISION_REVIEW = "DecisionService"/"CloseReview", "close-decision-review", Kind::Write, BUREAU;
    LIST_RESTRICTIONS = "RestrictionService"/"List", "list-restrictions", LINEARIZABLE, BUREAU;
    REVERT = "RevertService"/"Revert", "revert", Kind::Write, BUREAU;
    BEFORE_RUN = "RevertService"/"BeforeRun", "before-run", LINEARIZABLE, BUREAU;
    HITS_OF_UNDO = "RevertService"/"HitsOfUndo", "hits-of-undo", LINEARIZABLE, BUREAU;
    DRAFT_CHANGE = "ApprovalService"/"DraftChange", "draft-change", Kind::Write, BUREAU;
    GET_APPROVAL_RULE = "ApprovalService"/"GetRule", "get-approval-rule", LINEARIZABLE, COUNTERS;
    PUT_APPROVAL_RULE = "ApprovalService"/"PutRule", "put-approval-rule", Kind::Write, POLICY;
    IMPORT = "AlertService"/"Import", "import", Kind::KeyedWrite, BUREAU;
    EXPORT = "AlertService"/"Export", "export", LINEARIZABLE, READERS;
    PUT_ATTACHMENT = "AlertService"/"PutAttachment", "put-attachment", Kind::Write, BUREAU;
    GET_ATTACHMENT = "AlertService"/"GetAttachment", "get-attachment", LINEARIZABLE, READERS;
    SEARCH = "SearchService"/"Search", "search", BOUNDED, READERS;
    SEARCH_BATCH = "SearchService"/"SearchBatch", "search-batch", BOUNDED, READERS;
    WATCH = "FeedService"/"Watch", "watch", LINEARIZABLE, READERS;
    ACKNOWLEDGE = "FeedService"/"Acknowledge", "acknowledge-feed", Kind::Write, READERS;
    REPORT_HIT = "HitService"/"Report", "report-hit", Kind::Write, READERS;
    ANSWER_HIT = "HitService"/"Answer", "answer-hit", Kind::Write, BUREAU;
    CONVERSE = "HitService"/"Converse", "converse-hit", Kind::Write, READERS;
    GET_HIT = "HitService"/"Get", "get-hit", LINEARIZABLE, READERS;
    LIST_HITS = "HitService"/"List", "list-hits", LINEARIZABLE, READERS;
    PUT_AGREEMENT = "AgreementService"/"Put", "put-agreement", Kind::Write, POLICY;
    GET_AGREEMENT = "AgreementService"/"Get", "get-agreement", LINEARIZABLE, POLICY;
    LIST_AGREEMENTS = "AgreementService"/"List", "list-agreements", LINEARIZABLE, POLICY;
    SUSPEND_AGREEMENT = "AgreementService"/"Suspend", "suspend-agreement", Kind::Write, POLICY;
    RESUME_AGREEMENT = "AgreementService"/"Resume", "resume-agreement", Kind::Write, POLICY;
    END_AGREEMENT = "AgreementService"/"End", "end-agreement", Kind::Write, POLICY;
    REPORT_AGREEMENT = "AgreementService"/"Report", "report-agreement", LINEARIZABLE, POLICY;
    AGREEMENT_USAGE = "AgreementService"/"Usage", "agreement-usage", BOUNDED, POLICY;
    GET_PURGE_ORDER = "AgreementService"/"GetPurgeOrder", "get-purge-order", LINEARIZABLE, PARTNER;
    CONFIRM_PURGE = "AgreementService"/"ConfirmPurge", "confirm-purge", Kind::Write, PARTNER;
    PUT_CLUSTER_QUOTA = "QuotaService"/"Put", "put-cluster-quota", Kind::Write, POLICY;
    GET_CLUSTER_QUOTA = "QuotaService"/"Get", "get-cluster-quota", LINEARIZABLE, POLICY;
    PUT_RULES = "RuleService"/"Put", "put-rules", Kind::Write, POLICY;
    GET_RULES = "RuleService"/"Get", "get-rules", LINEARIZABLE, RULE_READERS;
    PUT_SOURCE = "SourceService"/"Put", "put-source", Kind::Write, BUREAU;
    PUT_SOURCE_GAP = "SourceGapService"/"Put", "put-source", Kind::Write, BUREAU;
    LIST_SOURCES = "SourceService"/"List", "list-sources", LINEARIZABLE, SOURCE_READERS;
    GET_EXCHANGE = "ExchangeService"/"Get", "get-exchange", LINEARIZABLE, SOURCE_READERS;
    PUT_EXCHANGE_RULES = "ExchangeService"/"PutRules", "put-exchange-rules", Kind::Write, POLICY;
    SCOPED_SEARCH = "ExchangeService"/"Search", "search", BOUNDED, PARTNER;
    GET_TERMS = "ExchangeService"/"GetTerms", "get-terms", LINEARIZABLE, PARTNER;
    GET_FOLLOW_TERMS = "FollowService"/"GetTerms", "get-terms", LINEARIZABLE, PARTNER;
    GET_DIGEST = "FollowService"/"GetDigest", "get-digest", LINEARIZABLE, PARTNER;
    GET_LINKS = "FollowService"/"GetLinks", "get-links", LINEARIZABLE, PARTNER;
    REPORT_COMPARISON = "FollowService"/"ReportComparison", "report-comparison", Kind::KeyedWrite, PARTNER;
    LIST_RECIPIENTS = "SharingService"/"ListRecipients", "list-recipients", LINEARIZABLE, BUREAU;
    LIST_COMPARISONS = "SharingService"/"ListComparisons", "list-comparisons", LINEARIZABLE, COUNTERS;
    PREVIEW_ALERTS = "ChangeService"/"PreviewAlerts", "preview-alerts", LINEARIZABLE, BUREAU;
    PREVIEW_POLICY = "ChangeService"/"PreviewPolicy", "preview-policy", LINEARIZABLE, POLICY;
    LIST_RUNS = "ChangeService"/"ListRuns", "list-runs", LINEARIZABLE, BUREAU;
    UNDO = "ChangeService"/"Undo", "undo", Kind::KeyedWrite, BUREAU;
    PREVIEW_UNDO = "ChangeService"/"PreviewUndo", "preview-undo", LINEARIZABLE, BUREAU;
    GET_CHANGE_LIMIT = "ChangeService"/"GetLimit", "get-change-limit", LINEARIZABLE, COUNTERS;
    PUT_CHANGE_LIMIT = "ChangeService"/"PutLimit", "put-change-limit", Kind::Write, POLICY;
    GET_INBOX = "InboxService"/"Get", "get-inbox", LINEARIZABLE, READERS;
    LIST_ERASURES = "ExchangeService"/"ListErasures", "list-erasures", BOUNDED, PARTNER;
    LIST_HIT_CHANGES = "ExchangeService"/"ListHitChanges", "list-hit-changes", BOUNDED, READERS;
    LIST_RECENT_HITS = "ExchangeService"/"ListRecentHits", "list-recent-hits", LINEARIZABLE, READERS;
    GET_HIT_DELIVERIES = "ExchangeService"/"GetHitDeliveries", "get-hit-deliveries", LINEARIZABLE, READERS;
    REGISTER_COPY = "ExchangeService"/"RegisterCopy", "register-copy", Kind::KeyedWrite, PARTNER;
    CONFIRM_COPY_PURGE = "ExchangeService"/"ConfirmCopyPurge", "confirm-copy-purge", Kind::KeyedWrite, PURGERS;
    LIST_COPIES = "ExchangeService"/"ListCopies", "list-copies", LINEARIZABLE, POLICY;
    WHO_SAW = "AuditService"/"WhoSaw", "who-saw", LINEARIZABLE, AUDITOR;
    WHAT_DID_ASK = "AuditService"/"WhatDidAsk", "what-did-ask", LINEARIZABLE, AUDITOR;
    FIND_AUDIT = "AuditQueryService"/"Find", "find-audit", LINEARIZABLE, AUDIT_READERS;
    FIND_SUBJECT = "SubjectAccessService"/"Find", "subject-access", LINEARIZABLE, SUBJECT_ACCESS;
    VERIFY_AUDIT = "AuditService"/"Verify", "verify-audit", LINEARIZABLE, AUDITOR;
    RECOGNISE_ALERTS = "AuditLookupService"/"Recognise", "recognise-alerts", LINEARIZABLE, LOG_READERS;
    SUBJECT_HITS = "AuditLookupService"/"SubjectHits", "list-subject-hits", LINEARIZABLE, SUBJECT_ACCESS;
    AUDIT_ANCHORS = "AuditService"/"Anchors", "audit-anchors", LINEARIZABLE, AUDITOR;
    RETIRE_AUDIT = "AuditService"/"Retire", "retire-audit", Kind::Write, POLICY;
    ACCEPT_AUDIT_GAP = "AuditReviewService"/"AcceptGap", "accept-audit-gap", Kind::Write, AUDITOR;
    DESCRIBE_AUDIT = "AuditReviewService"/"Describe", "describe-audit", LINEARIZABLE, LOG_READERS;
    STATISTICS = "StatisticsService"/"Report", "statistics", LINEARIZABLE, COUNTERS;
    BEGIN_BACKUP = "MaintenanceService"/"BeginBackup", "begin-backup", Kind::KeyedWrite, OPERATOR;
    AWAIT_BACKUP = "MaintenanceService"/"AwaitBackup", "await-backup", BOUNDED, OPERATOR;
    READ_BACKUP = "MaintenanceService"/"ReadBackup", "read-backup", BOUNDED, OPERATOR;
    END_BACKUP = "MaintenanceService"/"EndBackup", "end-backup", Kind::KeyedWrite, OPERATOR;
    DIAGNOSTICS = "MaintenanceService"/"Diagnostics", "diagnostics", BOUNDED, OPERATOR;
    INIT_CLUSTER = "ClusterService"/"Init", "init-cluster", Kind::KeyedWrite, OPERATOR;
    CLUSTER_STATUS = "ClusterService"/"Status", "cluster-status", BOUNDED, OPERATOR;
    JOIN = "ClusterService"/"Join", "join", Kind::KeyedWrite, OPERATOR;
    ADD_LEARNER = "ClusterService"/"AddLearner", "add-learner", Kind::KeyedWrite, OPERATOR;
    PROMOTE = "ClusterService"/"Promote", "promote", Kind::KeyedWrite, OPERATOR;
    REMOVE_NODE = "ClusterService"/"Remove", "remove-node", Kind::KeyedWrite, OPERATOR;
    TRANSFER_LEADER = "ClusterService"/"TransferLeader", "transfer-leader", Kind::KeyedWrite, OPERATOR;
    SET_TIME = "ClusterService"/"SetTime", "set-time", Kind::KeyedWrite, OPERATOR;
    TRIGGER_SNAPSHOT = "ClusterService"/"TriggerSnapshot", "trigger-snapshot", Kind::KeyedWrite, OPERATOR;
    ACCEPT_LOSS = "RecoveryService"/"AcceptLoss", "accept-loss", Kind::KeyedWrite, OPERATOR;
    REVOKE_CERTIFICATE = "TrustService"/"Revoke", "revoke-certificate", Kind::Write, OPERATOR;
    LIST_REVOCATIONS = "TrustService"/"List", "list-revocations", BOUNDED, OPERATOR;
    WHO_AM_I = "CallerService"/"WhoAmI", "who-am-i", BOUNDED, CALLERS;
    LIST_CALLERS = "CallerService"/"List", "list-callers", LINEARIZABLE, OPERATOR;
    PREVIEW_CALLER = "CallerService"/"Preview", "preview-caller", LINEARIZABLE, OPERATOR;
    PUT_CALLER = "CallerService"/"Put", "put-caller", Kind::Write, OPERATOR;
    GET_OFFICER_POLICY = "CallerService"/"GetOfficerPolicy", "get-officer-policy", LINEARIZABLE, OPERATOR;
    PREVIEW_OFFICER_POLICY = "CallerService"/"PreviewOfficerPolicy", "preview-officer-policy", LINEARIZABLE, OPERATOR;
    PUT_OFFICER_POLICY = "CallerService"/"PutOfficerPolicy", "put-officer-policy", Kind::Write, OPERATOR;
    LIST_EXPIRIES = "CallerService"/"ListExpiries", "list-expiries", BOUNDED, OPERATOR;
    GET_VERSIONS = "UpgradeService"/"GetVersions", "get-versions", BOUNDED, OPERATOR;
    MAY_STOP = "ShutdownService"/"MayStop", "may-stop", BOUNDED, OPERATOR;
    LIST_SITES = "SiteService"/"List", "list-sites", LINEARIZABLE, SOURCE_READERS;
    PUT_MAX_AGE = "SiteService"/"PutMaxAge", "put-max-age", Kind::Write, POLICY;
    DRAIN_SITE = "SiteService"/"Drain", "drain-site", Kind::Write, OPERATOR;
    MAY_STOP_TOGETHER = "SiteService"/"MayStopTogether", "may-stop-together", BOUNDED, OPERATOR;
    DEMOTE = "SiteService"/"Demote", "demote", Kind::KeyedWrite, OPERATOR;
    OBSERVE = "ObservationService"/"Get", "observe", BOUNDED, OPERATOR;
    ACKNOWLEDGE_WARNINGS = "ObservationService"/"AcknowledgeWarnings", "acknowledge-warnings", Kind::Write, OPERATOR;
    ACCESS_REPORT = "AccessService"/"Report", "access-report", BOUNDED, OPERATOR;
    FINALISE_UPGRADE = "UpgradeService"/"FinaliseUpgrade", "finalise-upgrade", Kind::KeyedWrite, OPERATOR;
}

/// Only nodes send it, on behalf of a partner.
pub static RESERVE_QUOTA: Operation =
    Operation { method: "ReserveQuota", name: "reserve-quota", kind: Kind::KeyedWrite, roles: PARTNER };

/// Only nodes send it, on behalf of a verified officer.
pub static NAME_OFFICER: Operation =
    Operation { method: "NameOfficer", name: "name-officer", kind: Kind::KeyedWrite, roles: CALLERS };

impl Operation {
    /// Refuses a caller whose role does not open this call.
    pub fn permit(&self, caller: &Caller) -> ApiResult<()> {
        if self.roles.contains(&caller.role) {
            return Ok(());
        }
        Err(refusal(match caller.role {
            Role::Node => "a node certificate is valid only on the Raft port; use a client certificate".into(),
            Role::Operator if self.roles == [Role::Policy] => format!("'{}' needs the role policy", self.name),
            Role::Operator => {
                "the operator role administers nodes and cannot read alerts; this call needs another role".into()
            }
            Role::Auditor => "the auditor role can only read the audit log and accept its gaps".into(),
            Role::Policy => format!("the policy role manages agreements and rules; it may not call '{}'", self.name),
            Role::Partner => format!("partners may not call '{}'", self.name),
            role => format!("'{}' is not permitted for the role {}", self.name, role.name()),
        }))
    }

    /// Among which streams it counts, if it is one that reads.
    pub(crate) fn stream_class(&self) -> Option<Class> {
        match self.kind {
            Kind::Read(_) if self.name == SEARCH_BATCH.name => Some(Class::Batch),
            Kind::Read(_) => Some(Class::Feed),
            Kind::Write | Kind::KeyedWrite => None,
        }
    }

    /// Calls that it counts as under an agreement's quota. By some of them a partner hears what was withdrawn and tells of
    /// hits: whatever its searches have used up, these stay open.
    pub fn counts_as(&self, is_relayed: bool) -> u32 {
        let open = [&WATCH, &ACKNOWLEDGE, &REPORT_HIT, &CONVERSE, &LIST_ERASURES, &REGISTER_COPY];
        let of_stores = [&GET_DIGEST, &GET_LINKS, &REPORT_COMPARISON];
        u32::from(!(self.is_one_of(&open) || self.reads_hits() || is_relayed && self.is_one_of(&of_stores)))
    }

    fn reads_hits(&self) -> bool {
        self.is_one_of(&[&GET_HIT, &LIST_HITS, &LIST_RECENT_HITS, &LIST_HIT_CHANGES, &GET_HIT_DELIVERIES, &GET_INBOX])
    }

    /// Every read that a bureau or a partner may make reports all gaps, unless it is listed here.
    pub(crate) fn gap_scope(&self) -> GapScope {
        let without_alerts = [
            &VALIDATE,
            &GET_RULES,
            &GET_EXCHANGE,
            &GET_CHANGE_LIMIT,
            &GET_APPROVAL_RULE,
            &LIST_RUNS,
            &PREVIEW_ALERTS,
            &PREVIEW_UNDO,
            &BEFORE_RUN,
            &HITS_OF_UNDO,
            &WHO_AM_I,
            &LIST_CALLERS,
            &LIST_SITES,
            &PREVIEW_CALLER,
            &GET_OFFICER_POLICY,
            &PREVIEW_OFFICER_POLICY,
        ];
        if !matches!(self.kind, Kind::Read(_)) || self.outlives_agreement() || self.is_one_of(&without_alerts) {
            GapScope::None
        } else if self.reads_hits()
            || self.is_one_of(&[&LIST_RESTRICTIONS])
            || !self.roles.iter().any(|role| matches!(role, Role::Bureau | Role::Partner))
        {
            GapScope::Store
        } else {
            GapScope::All
        }
    }

    /// True for the calls that read alerts in bulk.
    pub fn is_bulk(&self) -> bool {
        self.is_one_of(&[&EXPORT, &WATCH, &LIST, &REGISTER_COPY, &GET_DIGEST, &GET_LINKS, &REPORT_COMPARISON])
    }

    /// True for the calls that a partner's store makes for every purpose of its agreement. That store enforces each
    /// alert's purposes itself.
    pub fn spans_purposes(&self) -> bool {
        self.is_one_of(&[&EXPORT, &WATCH, &ACKNOWLEDGE, &REPORT_HIT, &GET_DIGEST, &GET_LINKS])
    }

    pub fn is_one_of(&self, operations: &[&Operation]) -> bool {
        operations.iter().any(|operation| std::ptr::eq(*operation, self))
    }

    /// True for a change that may have taken effect though its call broke off, and of which the audit log alone tells who made
    /// it. Hits and places in the feed, which partners change too, name their caller themselves.
    pub fn may_have_changed(&self) -> bool {
        !matches!(self.kind, Kind::Read(_)) && !self.roles.contains(&Role::Partner)
    }

    /// True for the calls that a partner may make while its agreement is not in force. They disclose no alert.
    pub fn outlives_agreement(&self) -> bool {
        self.is_one_of(&[&GET_PURGE_ORDER, &CONFIRM_PURGE, &GET_TERMS, &GET_FOLLOW_TERMS, &CONFIRM_COPY_PURGE])
    }

    /// True when the call carries a request id.
    pub fn needs_request_id(&self) -> bool {
        self.kind == Kind::Write
    }
}

fn refusal(message: impl Into<String>) -> Box<ApiError> {
    ApiError::new(ErrorCode::NotPermitted, message)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use prost::Message;

    use super::*;

    fn caller(country: &str, role: Role) -> Caller {
        Caller { country: country.into(), authority: "a".into(), system: "s".into(), role }
    }

    /// Calls of nodes, and the question where the nodes are, which programs ask to find their way: without a context.
    /// The multiplexed stream only carries other calls, each with its own context.
    const APART: [&str; 4] = ["RaftService", "PeerLinkService", "TopologyService", "MultiplexService"];

    fn contract() -> prost_types::FileDescriptorSet {
        prost_types::FileDescriptorSet::decode(alert_proto::DESCRIPTOR_SET).unwrap()
    }

    #[test]
    fn every_public_call_of_the_contract_is_in_the_table() {
        let declared: BTreeSet<String> = contract()
            .file
            .iter()
            .flat_map(|file| &file.service)
            .filter(|service| !APART.contains(&service.name()))
            .flat_map(|service| {
                service.method.iter().map(|method| format!("/alertstore.v1.{}/{}", service.name(), method.name()))
            })
            .collect();
        assert_eq!(declared, ALL.iter().map(|operation| operation.method.to_string()).collect());
    }

    #[test]
    fn every_public_request_has_a_context_and_every_answer_says_where_it_comes_from() {
        let contract = contract();
        let has = |message: &str, field: &str, kind: &str| {
            let mut messages = contract.file.iter().flat_map(|file| &file.message_type);
            let name = message.rsplit('.').next().unwrap();
            let message = messages.find(|message| message.name() == name).unwrap();
            message.field.iter().any(|one| one.name() == field && one.type_name() == kind)
        };
        let services = contract.file.iter().flat_map(|file| &file.service);
        for service in services.filter(|service| !APART.contains(&service.name())) {
            for method in &service.method {
                let call = format!("{}/{}", service.name(), method.name());
                assert!(has(method.input_type(), "context", ".alertstore.v1.CallContext"), "{call} without a context");
                assert!(
                    has(method.output_type(), "answer", ".alertstore.v1.AnswerContext"),
                    "{call} without an answer"
                );
            }
        }
    }

    #[test]
    fn an_operator_an_auditor_and_a_node_open_no_call_on_alerts() {
        for operation in ALL.iter().filter(|operation| operation.method.contains("AlertService")) {
            for role in [Role::Operator, Role::Auditor, Role::Node, Role::Policy, Role::SubjectAccess] {
                assert!(operation.permit(&caller("GB", role)).is_err(), "{} {role:?}", operation.name);
            }
        }
    }

    #[test]
    fn partners_open_what_they_may_and_no_more() {
        let open: Vec<_> =
            ALL.iter().filter(|o| o.permit(&caller("FR", Role::Partner)).is_ok()).map(|o| o.name).collect();
        assert_eq!(
            open,
            [
                "get",
                "list",
                "export",
                "get-attachment",
                "search",
                "search-batch",
                "watch",
                "acknowledge-feed",
                "report-hit",
                "converse-hit",
                "get-hit",
                "list-hits",
                "get-purge-order",
                "confirm-purge",
                "search",
                "get-terms",
                "get-terms",
                "get-digest",
                "get-links",
                "report-comparison",
                "get-inbox",
                "list-erasures",
                "list-hit-changes",
                "list-recent-hits",
                "get-hit-deliveries",
                "register-copy",
                "confirm-copy-purge",
                "who-am-i"
            ]
        );
    }

    #[test]
    fn no_call_about_hits_counts_against_an_agreement() {
        let of_partners = ALL.iter().filter(|it| it.roles.contains(&Role::Partner));
        let about_hits = of_partners.filter(|it| it.name.contains("hit") || it.name.contains("inbox"));
        assert_eq!(Vec::from_iter(about_hits.map(|it| it.counts_as(false))), [0; 8]);
    }

    #[test]
    fn of_a_change_that_broke_off_the_audit_log_tells_unless_partners_make_it() {
        assert!([&CREATE, &IMPORT, &PUT_RULES, &PUT_AGREEMENT].iter().all(|change| change.may_have_changed()));
        assert!(![&SEARCH, &EXPORT, &REPORT_HIT, &ACKNOWLEDGE].iter().any(|other| other.may_have_changed()));
    }
}

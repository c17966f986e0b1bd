//! Validates the context of every public request and reports all validation errors at once.

use std::any::Any;

use alert_cluster_config::identity::Example;
use alert_core::{
    alert::{
        AlertId, Caller, Role,
        rules::lists,
        validate::{bad_character, is_forbidden},
    },
    pb,
    search::duplicates::compared_by,
};
use alert_runtime::limits::CONTEXT_TEXT_BYTES_MAX;
use prost::Message;

use super::operations::Operation;
use crate::errors::{ApiError, ApiResult, ErrorCode, fault};

/// A context that was found complete.
#[derive(Debug, Clone, PartialEq)]
pub struct Context {
    /// The same over retries and hedges of one question.
    pub search_id: AlertId,
    /// (session, sequence), where the call carries one.
    pub request: Option<([u8; 16], u64)>,
    /// As the caller sent it, with who asks on one line.
    pub message: pb::CallContext,
}

impl Context {
    /// Checks `context` for `caller` and `operation`, and takes it if it is valid.
    pub fn check(operation: &Operation, caller: &Caller, context: &mut Option<pb::CallContext>) -> ApiResult<Self> {
        let Some(message) = context else {
            let missing = fault(
                "context",
                "REQUIRED",
                "every request needs a context that identifies the officer and the purpose",
            );
            return Err(ApiError::faulty(ErrorCode::ContextInvalid, vec![missing]));
        };
        // These stand beside others' words in lists. No search fails for a character that got into them.
        let is_bad = |character: char| is_forbidden(character, false);
        for text in [&mut message.on_behalf_of, &mut message.officer_ref, &mut message.case_ref] {
            if text.contains(is_bad) {
                *text = text.replace(is_bad, " ");
            }
        }
        let mut faults = Vec::new();
        let mut required = |field: &str, what: &str| {
            faults.push(fault(format!("context.{field}"), "REQUIRED", what));
        };

        let search_id = message.search_id.parse::<AlertId>();
        if message.search_id.is_empty() {
            required("search_id", "a UUID chosen by the caller is required; keep it the same when retrying a request");
        }
        if message.officer_ref.trim().is_empty() {
            required("officer_ref", "the officer or system making the request is required");
        }
        let purpose = message.purpose.clone().unwrap_or_default();
        if purpose.value.is_empty() {
            required("purpose", "a code from the list 'purpose' is required");
        }
        if caller.role == Role::Partner && message.agreement_id.is_empty() {
            required("agreement_id", "partners must specify an agreement");
        }
        if operation.needs_request_id() && message.request_id.is_none() {
            required("request_id", "a write needs a request id, so that a retry is applied at most once");
        }

        if !message.search_id.is_empty() && search_id.is_err() {
            faults.push(fault("context.search_id", "MALFORMED", "must be a hyphenated UUID"));
        }
        if !purpose.value.is_empty() && !purpose.list.is_empty() && !purpose.list.eq_ignore_ascii_case(lists::PURPOSE) {
            faults.push(fault("context.purpose.list", "WRONG_LIST", "the purpose must come from the list 'purpose'"));
        }
        let request = message.request_id.as_ref().map(|id| (<[u8; 16]>::try_from(id.session.as_slice()), id.sequence));
        if let Some((session, sequence)) = &request {
            if session.is_err() {
                faults.push(fault("context.request_id.session", "MALFORMED", "must be 16 random bytes"));
            }
            if *sequence == 0 {
                faults.push(fault("context.request_id.sequence", "OUT_OF_RANGE", "must be at least 1"));
            }
        }
        for (field, text) in [
            ("on_behalf_of", &message.on_behalf_of),
            ("officer_ref", &message.officer_ref),
            ("purpose.value", &purpose.value),
            ("case_ref", &message.case_ref),
            ("justification", &message.justification),
            ("agreement_id", &message.agreement_id),
        ] {
            if text.len() > CONTEXT_TEXT_BYTES_MAX {
                let limit = format!("must be at most {CONTEXT_TEXT_BYTES_MAX} bytes");
                faults.push(fault(format!("context.{field}"), "TOO_LONG", limit));
            }
            // The justification is for the audit log alone, in the officer's words: no search fails for a character of it.
            if field != "justification"
                && let Some(message) = bad_character(text, false)
            {
                faults.push(fault(format!("context.{field}"), "BAD_CHARACTER", message));
            }
        }

        match (search_id, faults.is_empty()) {
            (Ok(search_id), true) => {
                let request = request.and_then(|(session, sequence)| Some((session.ok()?, sequence)));
                Ok(Self { search_id, request, message: std::mem::take(message) })
            }
            _ => Err(ApiError::faulty(ErrorCode::ContextInvalid, faults)),
        }
    }

    /// Why the caller asks.
    pub fn purpose(&self) -> &str {
        self.message.purpose.as_ref().map_or("", |purpose| &purpose.value)
    }
}

/// A message that can be encoded without knowing its type.
pub trait Encode: Any + Send + Sync {
    fn encoded(&self) -> Vec<u8>;
}

impl<M: Message + 'static> Encode for M {
    fn encoded(&self) -> Vec<u8> {
        self.encode_to_vec()
    }
}

/// A request that carries a context. The pipeline takes it as a trait object, so that it is compiled only once.
pub trait PublicRequest: Encode {
    /// Takes the context out: what is left is what was asked.
    fn take_context(&mut self) -> Option<pb::CallContext>;

    /// Puts it back, to send the call on.
    fn set_context(&mut self, context: pb::CallContext);

    /// What the audit log keeps of the request (without its context) when that is not the whole: content of records,
    /// messages and notes is left out, so that an erasure does not leave it there.
    fn for_audit(&self) -> Option<Vec<u8>> {
        None
    }
}

macro_rules! public_requests {
    ($($request:ident $($keep:expr)?;)*) => {
        $(impl PublicRequest for pb::$request {
            fn take_context(&mut self) -> Option<pb::CallContext> {
                self.context.take()
            }

            fn set_context(&mut self, context: pb::CallContext) {
                self.context = Some(context);
            }

            $(fn for_audit(&self) -> Option<Vec<u8>> {
                let keep: fn(&Self) -> Self = $keep;
                Some(keep(self).encode_to_vec())
            })?
        })*
    };
}

public_requests! {
    ValidateRequest |asked| Self { alert: strip(&asked.alert), ..Self::default() };
    CheckDuplicatesRequest |asked| Self { alert: compared(&asked.alert), ..Self::default() };
    CreateRequest |asked| Self { alert: strip(&asked.alert), as_draft: asked.as_draft, ..Self::default() };
    UpdateRequest |asked| {
        let expected_version = asked.expected_version;
        Self { alert: strip(&asked.alert), expected_version, ..Self::default() }
    };
    SubmitRequest |asked| Self { note: String::new(), ..asked.clone() };
    ApproveRequest |asked| Self { note: String::new(), ..asked.clone() };
    RejectRequest |asked| Self { note: String::new(), ..asked.clone() };
    ExtendRequest |asked| Self { assessment: String::new(), ..asked.clone() };
    RestrictRequest |asked| {
        let restriction = asked.restriction.clone();
        let restriction = restriction.map(|whole| pb::Restriction { decision: String::new(), ..whole });
        Self { restriction, ..asked.clone() }
    };
    LiftRestrictionRequest;
    CancelRequest;
    EraseRequest;
    WithdrawConsentRequest;
    LinkRequest |asked| Self { note: String::new(), ..asked.clone() };
    UnlinkRequest;
    TransferOwnerRequest;
    GetRequest;
    ListRequest;
    HistoryRequest;
    DueForReviewRequest;
    ImportRequest |asked| {
        let line = |line: &pb::ImportLine| pb::ImportLine { line: line.line, alert: strip(&line.alert) };
        Self { lines: asked.lines.iter().map(line).collect(), ..Self::default() }
    };
    ExportRequest;
    PutAttachmentRequest |asked| Self { chunk: Vec::new(), ..asked.clone() };
    GetAttachmentRequest;
    SearchRequest;
    SearchBatchRequest;
    WatchRequest;
    AcknowledgeRequest;
    ReportHitRequest |asked| {
        let hit = asked.hit.clone().map(|hit| pb::Hit {
            reason_not_possible: String::new(),
            report: None,
            conversation: Vec::new(),
            ..hit
        });
        Self { hit, ..Self::default() }
    };
    AnswerHitRequest |asked| Self { hit_id: asked.hit_id.clone(), ..Self::default() };
    ConverseRequest |asked| Self { hit_id: asked.hit_id.clone(), ..Self::default() };
    GetHitRequest;
    ListHitsRequest;
    PutAgreementRequest;
    GetAgreementRequest;
    ListAgreementsRequest;
    SuspendAgreementRequest;
    ResumeAgreementRequest;
    EndAgreementRequest;
    AgreementReportRequest;
    AgreementUsageRequest;
    GetPurgeOrderRequest;
    ConfirmPurgeRequest;
    PutRulesRequest;
    GetRulesRequest;
    PutSourceRequest;
    PutSourceGapRequest;
    PutClusterQuotaRequest;
    GetClusterQuotaRequest;
    ListSourcesRequest;
    WhoSawRequest;
    WhatDidAskRequest;
    FindAuditRequest;
    SubjectAccessRequest;
    VerifyAuditRequest;
    AuditAnchorsRequest;
    RecogniseAlertsRequest;
    SubjectHitsRequest;
    RetireAuditRequest;
    AcceptAuditGapRequest;
    DescribeAuditRequest;
    StatisticsRequest;
    BeginBackupRequest;
    AwaitBackupRequest |_asked| Self::default();
    ReadBackupRequest |asked| Self { session: String::new(), ..asked.clone() };
    EndBackupRequest |asked| Self { session: String::new(), ..asked.clone() };
    DiagnosticsRequest;
    InitRequest;
    StatusRequest;
    JoinRequest;
    AddLearnerRequest;
    PromoteRequest;
    RemoveRequest;
    TransferLeaderRequest;
    TriggerSnapshotRequest;
    SetTimeRequest;
    GetVersionsRequest;
    FinaliseUpgradeRequest;
    AcceptLossRequest;
    MayStopRequest;
    MayStopTogetherRequest;
    DemoteRequest;
    ListSitesRequest;
    PutMaxAgeRequest;
    DrainSiteRequest;
    ObservationRequest;
    AcknowledgeWarningsRequest;
    AccessReportRequest;
    RevokeCertificateRequest;
    ListRevocationsRequest;
    WhoAmIRequest;
    ListCallersRequest;
    PreviewCallerRequest |asked| Self { edit: without_key(&asked.edit), ..asked.clone() };
    PutCallerRequest |asked| Self { edit: without_key(&asked.edit), ..asked.clone() };
    GetOfficerPolicyRequest;
    PreviewOfficerPolicyRequest |asked| Self { remove: asked.remove, ..Self::default() };
    PutOfficerPolicyRequest;
    ListExpiriesRequest;
    GetExchangeRequest;
    PutExchangeRulesRequest;
    GetTermsRequest;
    GetFollowTermsRequest;
    GetDigestRequest;
    GetLinksRequest;
    ReportComparisonRequest |_asked| Self::default();
    ListRecipientsRequest;
    ListComparisonsRequest;
    GetInboxRequest;
    PreviewAlertsRequest |_asked| Self::default();
    PreviewPolicyRequest;
    ListRunsRequest;
    UndoRequest |asked| Self { run_id: asked.run_id.clone(), ..Self::default() };
    PreviewUndoRequest;
    GetChangeLimitRequest;
    PutChangeLimitRequest;
    ListDecisionReviewsRequest;
    CloseDecisionReviewRequest;
    ListRestrictionsRequest;
    RevertRequest;
    BeforeRunRequest;
    HitsOfUndoRequest;
    DraftChangeRequest |asked| {
        let expected_version = asked.expected_version;
        Self { alert: strip(&asked.alert), expected_version, ..Self::default() }
    };
    GetApprovalRuleRequest;
    PutApprovalRuleRequest;
    ListErasuresRequest;
    ListHitChangesRequest;
    ListRecentHitsRequest;
    GetHitDeliveriesRequest;
    RegisterCopyRequest;
    ConfirmCopyPurgeRequest;
    ListCopiesRequest;
}

/// It is audited as the search that it carries.
impl PublicRequest for pb::ScopedSearchRequest {
    fn take_context(&mut self) -> Option<pb::CallContext> {
        self.context.take()
    }

    fn set_context(&mut self, context: pb::CallContext) {
        self.context = Some(context);
    }

    fn for_audit(&self) -> Option<Vec<u8>> {
        Some(pb::SearchRequest { context: None, ..self.search.clone().unwrap_or_default() }.encode_to_vec())
    }
}

/// The file of a certificate may also hold its private key.
fn without_key(edit: &Option<pb::CallerEdit>) -> Option<pb::CallerEdit> {
    let edit = edit.clone()?;
    let certificate = Example::read(&edit.certificate).map(|it| it.to_pem()).unwrap_or_default().into();
    Some(pb::CallerEdit { certificate, ..edit })
}

/// Of a record only which one it is.
fn strip(alert: &Option<pb::Alert>) -> Option<pb::Alert> {
    let alert = alert.as_ref()?;
    let source = alert.core.as_ref().and_then(|core| core.source.clone());
    let core = source.map(|source| pb::Core { source: Some(source), ..Default::default() });
    Some(pb::Alert { id: alert.id.clone(), core, ..Default::default() })
}

/// Of a record that others are compared with: which one it is, and what they are searched by.
fn compared(alert: &Option<pb::Alert>) -> Option<pb::Alert> {
    let pb::Alert { identities, objects, .. } = compared_by(alert.as_ref()?);
    Some(pb::Alert { identities, objects, ..strip(alert)? })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::request::operations;

    fn caller(role: Role) -> Caller {
        Caller { country: "GB".into(), authority: "met".into(), system: "s".into(), role }
    }

    fn complete() -> pb::CallContext {
        pb::CallContext {
            search_id: "0190b0a2-7c3d-7000-8000-000000000001".into(),
            officer_ref: "PC 1".into(),
            purpose: Some(pb::Code { list: "purpose".into(), value: "border-control".into() }),
            ..Default::default()
        }
    }

    fn paths(result: ApiResult<Context>) -> Vec<String> {
        result.unwrap_err().faults.into_iter().map(|fault| fault.field_path).collect()
    }

    #[test]
    fn a_missing_context_is_refused() {
        assert_eq!(paths(Context::check(&operations::SEARCH, &caller(Role::Search), &mut None)), ["context"]);
    }

    #[test]
    fn all_faults_of_a_context_come_at_once() {
        let mut empty = Some(pb::CallContext::default());
        assert_eq!(
            paths(Context::check(&operations::REPORT_HIT, &caller(Role::Partner), &mut empty)),
            [
                "context.search_id",
                "context.officer_ref",
                "context.purpose",
                "context.agreement_id",
                "context.request_id"
            ]
        );
    }

    #[test]
    fn a_request_id_is_sixteen_bytes_and_a_number_above_zero() {
        let mut context = complete();
        context.request_id = Some(pb::RequestId { session: vec![1; 15], sequence: 0 });
        assert_eq!(
            paths(Context::check(&operations::CREATE, &caller(Role::Bureau), &mut Some(context.clone()))),
            ["context.request_id.session", "context.request_id.sequence"]
        );
        context.request_id = Some(pb::RequestId { session: vec![1; 16], sequence: 1 });
        let checked = Context::check(&operations::CREATE, &caller(Role::Bureau), &mut Some(context)).unwrap();
        assert_eq!(checked.request, Some(([1; 16], 1)));
    }

    #[test]
    fn who_asks_is_named_on_one_line_and_why_in_any_words() {
        let mut context = complete();
        context.justification = "stopped at gate 4,\r\nno papers".into();
        context.officer_ref = "PC 1\u{1b}[2J".into();
        context.case_ref = "7\n8".into();
        let kept =
            Context::check(&operations::SEARCH, &caller(Role::Search), &mut Some(context.clone())).unwrap().message;
        assert_eq!((kept.officer_ref.as_str(), kept.case_ref.as_str()), ("PC 1 [2J", "7 8"));
        assert_eq!(kept.justification, context.justification);
        context.officer_ref = "\u{1b}".into();
        let refused = Context::check(&operations::SEARCH, &caller(Role::Search), &mut Some(context));
        assert_eq!(paths(refused), ["context.officer_ref"], "nobody is named");
    }

    #[test]
    fn the_audit_log_keeps_no_words_about_an_alert() {
        const WORDS: &str = "words about the subject";
        let words = || WORDS.to_owned();
        let victim = pb::Victim { how_to_tell_apart: words(), ..Default::default() };
        let identity = pb::Identity { description: words(), ..Default::default() };
        let alert = pb::Alert {
            identities: Some(pb::IdentitySection { identities: vec![identity], ..Default::default() }),
            victims: Some(pb::VictimSection { victims: vec![victim] }),
            internal: Some(pb::InternalSection { note: words(), ..Default::default() }),
            ..Default::default()
        };
        let restriction = pb::Restriction { decision: words(), ..Default::default() };
        let hit = pb::Hit {
            reason_not_possible: words(),
            conversation: vec![pb::HitMessage { text: words(), ..Default::default() }],
            ..Default::default()
        };
        let kept = [
            pb::CheckDuplicatesRequest { alert: Some(alert), ..Default::default() }.for_audit(),
            pb::SubmitRequest { note: words(), ..Default::default() }.for_audit(),
            pb::ApproveRequest { note: words(), ..Default::default() }.for_audit(),
            pb::RejectRequest { note: words(), ..Default::default() }.for_audit(),
            pb::ExtendRequest { assessment: words(), ..Default::default() }.for_audit(),
            pb::RestrictRequest { restriction: Some(restriction), ..Default::default() }.for_audit(),
            pb::LinkRequest { note: words(), ..Default::default() }.for_audit(),
            pb::ReportHitRequest { hit: Some(hit), ..Default::default() }.for_audit(),
        ];
        for (position, kept) in kept.into_iter().enumerate() {
            let kept = kept.unwrap_or_else(|| panic!("request {position} is kept whole"));
            assert!(!kept.windows(WORDS.len()).any(|bytes| bytes == WORDS.as_bytes()), "request {position}");
        }
    }

    #[test]
    fn a_read_needs_no_request_id() {
        assert!(Context::check(&operations::SEARCH, &caller(Role::Search), &mut Some(complete())).is_ok());
    }
}

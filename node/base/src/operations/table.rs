//! The table of operations. A new RPC needs its proto, a row here, a handler and a client method.
//!
//! A row is `Method(Request) -> Reply = handler, "audit name", Kind, ROLES, "/http/path" [properties];`
//!
//! * A stream of messages is written `[Message]`.
//! * The handler is a method of the node's `Api`. With `unary`, the request implements `Operate`. With `administer`, it
//!   implements `Administer`, and is never forwarded. Followers forward every other write to the leader.
//! * The path is optional. Over HTTP, an export and a watch return the first message of their stream.
//! * The properties are fields of [`Operation`](super::Operation).

/// Calls the macro `$generate` with all rows, grouped by service.
#[macro_export]
macro_rules! operation_table {
    ($generate:ident) => {
        $generate! {
            SearchService {
                Search(SearchRequest) -> SearchResponse = search,
                    "search", BoundedRead, READERS, "/v1/search" [search, multiplexed];
                SearchBatch([SearchBatchRequest]) -> [SearchBatchResponse] = batch_stream,
                    "search-batch", BoundedRead, READERS, "/v1/search/batch" [search];
                WatchList(WatchListRequest) -> [WatchListResponse] = watch_list_stream,
                    "watch-list", BoundedRead, READERS, "/v1/search/watch" [search];
            }
            AlertService {
                Validate(ValidateRequest) -> ValidateResponse = unary,
                    "validate", Read, BUREAU, "/v1/alerts/validate" [no_gaps];
                CheckDuplicates(CheckDuplicatesRequest) -> CheckDuplicatesResponse = unary,
                    "check-duplicates", BoundedRead, BUREAU, "/v1/alerts/check-duplicates";
                Create(CreateRequest) -> WriteResponse = unary,
                    "create", Write, BUREAU, "/v1/alerts/create" [multiplexed];
                Update(UpdateRequest) -> WriteResponse = unary,
                    "update", Write, BUREAU, "/v1/alerts/update" [multiplexed];
                Submit(SubmitRequest) -> WriteResponse = unary,
                    "submit", Write, BUREAU, "/v1/alerts/submit" [review, multiplexed];
                Approve(ApproveRequest) -> WriteResponse = unary,
                    "approve", Write, BUREAU, "/v1/alerts/approve" [review, multiplexed];
                Reject(RejectRequest) -> WriteResponse = unary,
                    "reject", Write, BUREAU, "/v1/alerts/reject" [multiplexed];
                Extend(ExtendRequest) -> WriteResponse = unary,
                    "extend", Write, BUREAU, "/v1/alerts/extend" [multiplexed];
                Restrict(RestrictRequest) -> WriteResponse = unary,
                    "restrict", Write, BUREAU, "/v1/alerts/restrict" [multiplexed];
                LiftRestriction(LiftRestrictionRequest) -> WriteResponse = unary,
                    "lift-restriction", Write, BUREAU, "/v1/alerts/lift-restriction" [multiplexed];
                Cancel(CancelRequest) -> WriteResponse = unary,
                    "cancel", Write, BUREAU, "/v1/alerts/cancel" [multiplexed];
                Erase(EraseRequest) -> WriteResponse = unary, "erase", Write, BUREAU, "/v1/alerts/erase" [multiplexed];
                WithdrawConsent(WithdrawConsentRequest) -> WriteResponse = unary,
                    "withdraw-consent", Write, BUREAU, "/v1/alerts/withdraw-consent" [multiplexed];
                Link(LinkRequest) -> LinkResponse = unary, "link", Write, BUREAU, "/v1/alerts/link" [multiplexed];
                Unlink(UnlinkRequest) -> WriteResponse = unary,
                    "unlink", Write, BUREAU, "/v1/alerts/unlink" [multiplexed];
                TransferOwner(TransferOwnerRequest) -> WriteResponse = unary,
                    "transfer-owner", Write, BUREAU, "/v1/alerts/transfer-owner" [multiplexed];
                Get(GetRequest) -> GetResponse = unary, "get", Read, READERS, "/v1/alerts/get" [multiplexed];
                List(ListRequest) -> ListResponse = unary, "list", Read, READERS, "/v1/alerts/list" [bulk];
                History(HistoryRequest) -> HistoryResponse = unary, "history", Read, DOMESTIC, "/v1/alerts/history";
                DueForReview(DueForReviewRequest) -> ListResponse = unary,
                    "due-for-review", Read, BUREAU, "/v1/alerts/due-for-review";
                Import([ImportRequest]) -> [ImportResponse] = import_stream, "import", KeyedWrite, BUREAU;
                Export(ExportRequest) -> [ExportResponse] = export_stream,
                    "export", Read, READERS, "/v1/alerts/export" [bulk, any_purpose];
                PutAttachment([PutAttachmentRequest]) -> PutAttachmentResponse = put_attachment_stream,
                    "put-attachment", Write, BUREAU;
                GetAttachment(GetAttachmentRequest) -> [GetAttachmentResponse] = get_attachment_stream,
                    "get-attachment", Read, READERS;
            }
            DecisionService {
                ListReviews(ListDecisionReviewsRequest) -> DecisionReviews = unary,
                    "list-decision-reviews", Read, BUREAU, "/v1/decisions/list";
                CloseReview(CloseDecisionReviewRequest) -> WriteResponse = unary,
                    "close-decision-review", Write, BUREAU, "/v1/decisions/close";
            }
            RestrictionService {
                List(ListRestrictionsRequest) -> RestrictedAlerts = unary,
                    "list-restrictions", Read, BUREAU, "/v1/restrictions/list" [store_gaps];
            }
            RevertService {
                Revert(RevertRequest) -> WriteResponse = unary, "revert", Write, BUREAU, "/v1/changes/revert";
                BeforeRun(BeforeRunRequest) -> AlertsBeforeRun = unary,
                    "before-run", Read, BUREAU, "/v1/changes/before-run" [no_gaps];
                HitsOfUndo(HitsOfUndoRequest) -> AlertsWithHits = unary,
                    "hits-of-undo", Read, BUREAU, "/v1/changes/hits-of-undo" [no_gaps];
            }
            ApprovalService {
                DraftChange(DraftChangeRequest) -> WriteResponse = unary,
                    "draft-change", Write, BUREAU, "/v1/approval/draft-change";
                GetRule(GetApprovalRuleRequest) -> ApprovalRule = unary,
                    "get-approval-rule", Read, COUNTERS, "/v1/approval/rule" [no_gaps];
                PutRule(PutApprovalRuleRequest) -> ApprovalRule = unary, "put-approval-rule", Write, POLICY;
            }
            FeedService {
                Watch(WatchRequest) -> [WatchResponse] = watch_stream,
                    "watch", Read, READERS, "/v1/feed/watch" [bulk, any_purpose, quota_free];
                Acknowledge(AcknowledgeRequest) -> AcknowledgeResponse = unary,
                    "acknowledge-feed", Write, READERS, "/v1/feed/acknowledge" [any_purpose, quota_free, multiplexed];
            }
            HitService {
                Report(ReportHitRequest) -> HitResponse = unary,
                    "report-hit", Write, READERS, "/v1/hits/report" [any_purpose, quota_free, multiplexed];
                Answer(AnswerHitRequest) -> HitResponse = unary,
                    "answer-hit", Write, BUREAU, "/v1/hits/answer" [multiplexed];
                Converse(ConverseRequest) -> HitResponse = unary,
                    "converse-hit", Write, READERS, "/v1/hits/converse" [quota_free, multiplexed];
                Get(GetHitRequest) -> HitResponse = unary,
                    "get-hit", Read, READERS, "/v1/hits/get" [quota_free, store_gaps];
                List(ListHitsRequest) -> ListHitsResponse = unary,
                    "list-hits", Read, READERS, "/v1/hits/list" [quota_free, store_gaps];
            }
            AgreementService {
                Put(PutAgreementRequest) -> AgreementResponse = unary, "put-agreement", Write, POLICY;
                Get(GetAgreementRequest) -> AgreementResponse = unary, "get-agreement", Read, POLICY;
                List(ListAgreementsRequest) -> ListAgreementsResponse = unary, "list-agreements", Read, POLICY;
                Suspend(SuspendAgreementRequest) -> AgreementResponse = unary, "suspend-agreement", Write, POLICY;
                Resume(ResumeAgreementRequest) -> AgreementResponse = unary, "resume-agreement", Write, POLICY;
                End(EndAgreementRequest) -> AgreementResponse = unary, "end-agreement", Write, POLICY;
                Report(AgreementReportRequest) -> AgreementReport = unary, "report-agreement", Read, POLICY;
                Usage(AgreementUsageRequest) -> AgreementUsage = unary, "agreement-usage", BoundedRead, POLICY;
                GetPurgeOrder(GetPurgeOrderRequest) -> PurgeOrderResponse = unary,
                    "get-purge-order", Read, PARTNER, "/v1/copies/purge-order" [outlives_agreement];
                ConfirmPurge(ConfirmPurgeRequest) -> PurgeOrderResponse = unary,
                    "confirm-purge", Write, PARTNER [outlives_agreement];
            }
            QuotaService {
                Put(PutClusterQuotaRequest) -> ClusterQuotaResponse = unary, "put-cluster-quota", Write, POLICY;
                Get(GetClusterQuotaRequest) -> ClusterQuotaResponse = unary, "get-cluster-quota", Read, POLICY;
            }
            RuleService {
                Put(PutRulesRequest) -> RulesResponse = unary, "put-rules", Write, POLICY;
                Get(GetRulesRequest) -> RulesResponse = unary,
                    "get-rules", Read, RULE_READERS, "/v1/rules/get" [no_gaps];
            }
            SourceService {
                Put(PutSourceRequest) -> PutSourceResponse = unary, "put-source", Write, BUREAU;
                List(ListSourcesRequest) -> ListSourcesResponse = unary,
                    "list-sources", Read, SOURCE_READERS, "/v1/sources/list";
            }
            SourceGapService {
                Put(PutSourceGapRequest) -> PutSourceResponse = unary, "put-source-gap", Write, BUREAU;
            }
            ExchangeService {
                Get(GetExchangeRequest) -> ExchangeResponse = unary, "get-exchange", Read, SOURCE_READERS [no_gaps];
                PutRules(PutExchangeRulesRequest) -> ExchangeResponse = unary, "put-exchange-rules", Write, POLICY;
                Search(ScopedSearchRequest) -> ScopedSearchResponse = unary, "search", BoundedRead, PARTNER [search];
                GetTerms(GetTermsRequest) -> Terms = unary,
                    "get-terms", Read, PARTNER, "/v1/copies/terms" [outlives_agreement];
                ListErasures(ListErasuresRequest) -> ErasedAlerts = unary,
                    "list-erasures", BoundedRead, PARTNER, "/v1/copies/erasures" [quota_free];
                ListHitChanges(ListHitChangesRequest) -> HitChanges = unary,
                    "list-hit-changes", BoundedRead, READERS, "/v1/hits/changes" [quota_free, store_gaps];
                ListRecentHits(ListRecentHitsRequest) -> ListHitsResponse = unary,
                    "list-recent-hits", Read, READERS [quota_free, store_gaps];
                GetHitDeliveries(GetHitDeliveriesRequest) -> HitDeliveries = unary,
                    "get-hit-deliveries", Read, READERS [quota_free, store_gaps];
                RegisterCopy(RegisterCopyRequest) -> CopiesResponse = unary,
                    "register-copy", KeyedWrite, PARTNER, "/v1/copies/register" [bulk, quota_free];
                ConfirmCopyPurge(ConfirmCopyPurgeRequest) -> CopiesResponse = unary,
                    "confirm-copy-purge", KeyedWrite, PURGERS, "/v1/copies/confirm-purge" [outlives_agreement];
                ListCopies(ListCopiesRequest) -> CopiesResponse = unary, "list-copies", Read, POLICY;
            }
            FollowService {
                GetTerms(GetFollowTermsRequest) -> FollowTerms = unary, "get-terms", Read, PARTNER [outlives_agreement];
                GetDigest(GetDigestRequest) -> RangeDigest = unary,
                    "get-digest", Read, PARTNER [bulk, any_purpose, quota_free_if_relayed];
                GetLinks(GetLinksRequest) -> AlertLinks = unary,
                    "get-links", Read, PARTNER [bulk, any_purpose, quota_free_if_relayed];
                ReportComparison(ReportComparisonRequest) -> ReportComparisonResponse = unary,
                    "report-comparison", KeyedWrite, PARTNER [bulk, quota_free_if_relayed];
            }
            SharingService {
                ListRecipients(ListRecipientsRequest) -> Recipients = unary,
                    "list-recipients", Read, BUREAU, "/v1/sharing/recipients";
                ListComparisons(ListComparisonsRequest) -> Comparisons = unary,
                    "list-comparisons", Read, COUNTERS, "/v1/sharing/comparisons";
            }
            ChangeService {
                PreviewAlerts(PreviewAlertsRequest) -> AlertsPreview = unary,
                    "preview-alerts", Read, BUREAU, "/v1/changes/preview-alerts" [no_gaps];
                PreviewPolicy(PreviewPolicyRequest) -> PolicyPreview = unary, "preview-policy", Read, POLICY;
                ListRuns(ListRunsRequest) -> Runs = unary, "list-runs", Read, BUREAU, "/v1/changes/runs" [no_gaps];
                Undo(UndoRequest) -> UndoResponse = unary, "undo", KeyedWrite, BUREAU, "/v1/changes/undo";
                PreviewUndo(PreviewUndoRequest) -> UndoResponse = unary,
                    "preview-undo", Read, BUREAU, "/v1/changes/preview-undo" [no_gaps];
                GetLimit(GetChangeLimitRequest) -> ChangeLimit = unary, "get-change-limit", Read, COUNTERS [no_gaps];
                PutLimit(PutChangeLimitRequest) -> ChangeLimit = unary, "put-change-limit", Write, POLICY;
            }
            InboxService {
                Get(GetInboxRequest) -> Inbox = unary,
                    "get-inbox", Read, READERS, "/v1/hits/inbox" [quota_free, store_gaps];
            }
            AuditService {
                WhoSaw(WhoSawRequest) -> AuditRecords = unary, "who-saw", Read, AUDITOR;
                WhatDidAsk(WhatDidAskRequest) -> AuditRecords = unary, "what-did-ask", Read, AUDITOR;
                Verify(VerifyAuditRequest) -> VerifyAuditResponse = unary, "verify-audit", Read, AUDITOR;
                Anchors(AuditAnchorsRequest) -> AuditAnchorsResponse = unary, "audit-anchors", Read, AUDITOR;
                Retire(RetireAuditRequest) -> RetireAuditResponse = unary, "retire-audit", Write, POLICY;
            }
            AuditQueryService {
                Find(FindAuditRequest) -> AuditRecords = unary, "find-audit", Read, AUDIT_READERS;
            }
            SubjectAccessService {
                Find(SubjectAccessRequest) -> SubjectAccessResponse = unary, "subject-access", Read, SUBJECT_ACCESS;
            }
            AuditLookupService {
                Recognise(RecogniseAlertsRequest) -> RecognisedAlerts = unary, "recognise-alerts", Read, LOG_READERS;
                SubjectHits(SubjectHitsRequest) -> ListHitsResponse = unary, "list-subject-hits", Read, SUBJECT_ACCESS;
            }
            AuditReviewService {
                AcceptGap(AcceptAuditGapRequest) -> AcceptAuditGapResponse = unary, "accept-audit-gap", Write, AUDITOR;
                Describe(DescribeAuditRequest) -> AuditDescription = unary, "describe-audit", Read, LOG_READERS;
            }
            StatisticsService {
                Report(StatisticsRequest) -> StatisticsResponse = unary, "statistics", Read, COUNTERS;
            }
            MaintenanceService {
                BeginBackup(BeginBackupRequest) -> BeginBackupResponse = administer,
                    "begin-backup", KeyedWrite, OPERATOR;
                AwaitBackup(AwaitBackupRequest) -> AwaitBackupResponse = administer,
                    "await-backup", BoundedRead, OPERATOR;
                ReadBackup(ReadBackupRequest) -> ReadBackupResponse = administer, "read-backup", BoundedRead, OPERATOR;
                EndBackup(EndBackupRequest) -> EndBackupResponse = administer, "end-backup", KeyedWrite, OPERATOR;
                Diagnostics(DiagnosticsRequest) -> DiagnosticsResponse = administer,
                    "diagnostics", BoundedRead, OPERATOR;
            }
            ClusterService {
                Init(InitRequest) -> InitResponse = administer, "init-cluster", KeyedWrite, OPERATOR;
                Status(StatusRequest) -> StatusResponse = administer,
                    "cluster-status", BoundedRead, OPERATOR, "/v1/status";
                Join(JoinRequest) -> JoinResponse = administer, "join", KeyedWrite, OPERATOR [announced];
                AddLearner(AddLearnerRequest) -> MembershipResponse = administer,
                    "add-learner", KeyedWrite, OPERATOR [announced];
                Promote(PromoteRequest) -> MembershipResponse = administer, "promote", KeyedWrite, OPERATOR [announced];
                Remove(RemoveRequest) -> MembershipResponse = administer,
                    "remove-node", KeyedWrite, OPERATOR [announced];
                TransferLeader(TransferLeaderRequest) -> TransferLeaderResponse = administer,
                    "transfer-leader", KeyedWrite, OPERATOR;
                SetTime(SetTimeRequest) -> SetTimeResponse = administer, "set-time", KeyedWrite, OPERATOR [announced];
                PreviewLayout(PreviewLayoutRequest) -> LayoutChanges = administer,
                    "preview-layout", BoundedRead, OPERATOR;
                ApplyLayout(ApplyLayoutRequest) -> LayoutChanges = administer,
                    "apply-layout", KeyedWrite, OPERATOR [announced];
                TriggerSnapshot(TriggerSnapshotRequest) -> TriggerSnapshotResponse = administer,
                    "trigger-snapshot", KeyedWrite, OPERATOR;
            }
            RecoveryService {
                AcceptLoss(AcceptLossRequest) -> AcceptLossResponse = administer,
                    "accept-loss", KeyedWrite, OPERATOR [announced];
            }
            TrustService {
                Revoke(RevokeCertificateRequest) -> RevokedCertificates = unary, "revoke-certificate", Write, OPERATOR;
                List(ListRevocationsRequest) -> RevokedCertificates = administer,
                    "list-revocations", BoundedRead, OPERATOR;
            }
            CallerService {
                WhoAmI(WhoAmIRequest) -> CallerIdentity = unary,
                    "who-am-i", BoundedRead, CALLERS, "/v1/callers/whoami" [no_gaps];
                List(ListCallersRequest) -> AddedCallers = unary,
                    "list-callers", Read, OPERATOR, "/v1/callers/list" [no_gaps];
                Preview(PreviewCallerRequest) -> CallerChange = unary,
                    "preview-caller", Read, OPERATOR, "/v1/callers/preview" [no_gaps];
                Put(PutCallerRequest) -> CallerChange = unary, "put-caller", Write, OPERATOR, "/v1/callers/put";
                GetOfficerPolicy(GetOfficerPolicyRequest) -> StoredOfficerPolicy = unary,
                    "get-officer-policy", Read, OPERATOR, "/v1/officer-policy/get" [no_gaps];
                PreviewOfficerPolicy(PreviewOfficerPolicyRequest) -> OfficerPolicyChange = unary,
                    "preview-officer-policy", Read, OPERATOR, "/v1/officer-policy/preview" [no_gaps];
                PutOfficerPolicy(PutOfficerPolicyRequest) -> OfficerPolicyChange = unary,
                    "put-officer-policy", Write, OPERATOR, "/v1/officer-policy/put";
                ListExpiries(ListExpiriesRequest) -> Expiries = unary,
                    "list-expiries", BoundedRead, OPERATOR, "/v1/expiries";
            }
            UpgradeService {
                GetVersions(GetVersionsRequest) -> Versions = administer, "get-versions", BoundedRead, OPERATOR;
                FinaliseUpgrade(FinaliseUpgradeRequest) -> FinaliseUpgradeResponse = administer,
                    "finalise-upgrade", KeyedWrite, OPERATOR [announced];
            }
            ShutdownService {
                MayStop(MayStopRequest) -> MayStopResponse = administer, "may-stop", BoundedRead, OPERATOR;
            }
            SiteService {
                List(ListSitesRequest) -> Sites = unary, "list-sites", Read, SOURCE_READERS, "/v1/sites/list" [no_gaps];
                PutMaxAge(PutMaxAgeRequest) -> Sites = unary, "put-max-age", Write, POLICY, "/v1/sites/put-max-age";
                Drain(DrainSiteRequest) -> Sites = unary, "drain-site", Write, OPERATOR, "/v1/sites/drain";
                MayStopTogether(MayStopTogetherRequest) -> MayStopTogetherResponse = administer,
                    "may-stop-together", BoundedRead, OPERATOR, "/v1/sites/may-stop";
                Demote(DemoteRequest) -> MembershipResponse = administer, "demote", KeyedWrite, OPERATOR [announced];
                ListFindings(ListFindingsRequest) -> ListFindingsResponse = unary,
                    "list-findings", Read, SOURCE_READERS, "/v1/findings/list" [no_gaps];
                CloseFinding(CloseFindingRequest) -> CloseFindingResponse = unary,
                    "close-finding", Write, CLOSERS, "/v1/findings/close";
            }
            ObservationService {
                Get(ObservationRequest) -> Observation = administer,
                    "observe", BoundedRead, OPERATOR, "/v1/observation";
                AcknowledgeWarnings(AcknowledgeWarningsRequest) -> AcknowledgedWarnings = unary,
                    "acknowledge-warnings", Write, OPERATOR, "/v1/warnings/acknowledge";
            }
            AccessService {
                Report(AccessReportRequest) -> AccessReport = administer, "access-report", BoundedRead, OPERATOR;
            }
        }
    };
}

/// The type, or the name, of a row's `Message` or `[Message]`.
#[macro_export]
macro_rules! row_message {
    (name of $([$streamed:ident])? $($single:ident)?) => {
        stringify!($($streamed)? $($single)?)
    };
    ($([$streamed:ident])? $($single:ident)?) => {
        alert_proto::v1::$($streamed)? $($single)?
    };
}

//! Calls for agreements, rules and statistics.

use crate::call::calls;

calls! {
    /// Creates an agreement or a new version of one.
    write put_agreement(PutAgreementRequest) -> AgreementResponse;
    /// Returns one agreement.
    read agreement(GetAgreementRequest) -> AgreementResponse;
    /// Lists all agreements.
    read agreements(ListAgreementsRequest) -> ListAgreementsResponse;
    /// Suspends an agreement. Every node stops serving under it within 1 s of the acknowledgement.
    write suspend_agreement(SuspendAgreementRequest) -> AgreementResponse;
    /// Resumes a suspended agreement.
    write resume_agreement(ResumeAgreementRequest) -> AgreementResponse;
    /// Ends an agreement permanently: erases the alerts received under it, and orders the partner to purge.
    write end_agreement(EndAgreementRequest) -> AgreementResponse;
    /// Counts the hits, actions and late changes under an agreement.
    scan agreement_report(AgreementReportRequest) -> AgreementReport;
    /// Counts a partner's requests in one node's audit log; select the node with [`at_node`](crate::AlertClient::at_node).
    ask agreement_usage(AgreementUsageRequest) -> AgreementUsage;
    /// Sets an agreement's daily quota for the whole cluster.
    write put_cluster_quota(PutClusterQuotaRequest) -> ClusterQuotaResponse;
    /// Returns that quota and its use.
    read cluster_quota(GetClusterQuotaRequest) -> ClusterQuotaResponse;
    /// For partners: whether the caller's agreement has ended, so that its copies must be purged.
    ask purge_order(GetPurgeOrderRequest) -> PurgeOrderResponse;
    /// For partners: stores the proof that the calling system has purged its copy.
    write confirm_purge(ConfirmPurgeRequest) -> PurgeOrderResponse;
}

calls! {
    /// Stores a new version of one kind of rules.
    write put_rules(PutRulesRequest) -> RulesResponse;
    /// Returns the rules of one kind.
    read rules(GetRulesRequest) -> RulesResponse;
}

calls! {
    /// Counts alerts and hits by category.
    scan statistics(StatisticsRequest) -> StatisticsResponse;
}

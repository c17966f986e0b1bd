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
    /// Ends an agreement permanently, with the partner's proof that its copies are purged.
    write end_agreement(EndAgreementRequest) -> AgreementResponse;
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

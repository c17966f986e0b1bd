//! Calls for the exchange with partners: its rules, hit delivery and registered copies.

use crate::call::calls;

calls! {
    /// Returns the cluster's country, the exchange rules and the state of each followed source.
    read exchange(GetExchangeRequest) -> ExchangeResponse;
    /// Replaces the exchange rules.
    write put_exchange_rules(PutExchangeRulesRequest) -> ExchangeResponse;
    /// Lists the hits that were reported or got a message after a cursor.
    read hit_changes(ListHitChangesRequest) -> HitChanges;
    /// For partners: the terms of the agreement.
    ask terms(GetTermsRequest) -> Terms;
    /// For partners: the erased alerts that a copy with history must erase too.
    read erasures(ListErasuresRequest) -> ErasedAlerts;
    /// Returns a page of the hits that were reported after a time.
    read recent_hits(ListRecentHitsRequest) -> ListHitsResponse;
    /// Says whether hits on foreign alerts have reached their owners.
    read hit_deliveries(GetHitDeliveriesRequest) -> HitDeliveries;
    /// For partners: registers a copy. [`NationalCopy`](crate::copy::NationalCopy) does this itself.
    write register_copy(RegisterCopyRequest) -> CopiesResponse;
    /// Stores the proof that one copy is purged.
    write confirm_copy_purge(ConfirmCopyPurgeRequest) -> CopiesResponse;
    /// Lists the copies under an agreement.
    read copies(ListCopiesRequest) -> CopiesResponse;
    /// Says which partners get one of your alerts, and why the others do not.
    read recipients(ListRecipientsRequest) -> Recipients;
    /// Says how each followed source, and each store that follows this one, differs from the owner's store.
    read comparisons(ListComparisonsRequest) -> Comparisons;
    /// Returns the hits that wait for either side, most urgent first.
    read inbox(GetInboxRequest) -> Inbox;
    /// Returns a page of the foreign alerts whose certificates or restrictions need a review.
    read decision_reviews(ListDecisionReviewsRequest) -> DecisionReviews;
    /// Closes such a review, and leaves the alert as it is.
    write close_decision_review(CloseDecisionReviewRequest) -> WriteResponse;
}

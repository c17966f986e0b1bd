//! Calls for the alert lifecycle.

use crate::call::calls;

calls! {
    /// Returns all validation errors of a record. Changes nothing.
    read validate(ValidateRequest) -> ValidateResponse;
    /// Finds alerts that may be about the same subject. The result is advisory and never blocks a write.
    read check_duplicates(CheckDuplicatesRequest) -> CheckDuplicatesResponse;
    /// Creates an alert; the store assigns its id.
    write create(CreateRequest) -> WriteResponse;
    /// Replaces an alert's content sections. Fails with `VERSION_CONFLICT` if `expected_version` is not current.
    write update(UpdateRequest) -> WriteResponse;
    /// Stores an update as a draft with an id of its own, to be submitted and approved.
    write draft_change(DraftChangeRequest) -> WriteResponse;
    /// Returns the categories in which a new alert, or a change of subject or action, needs two officers.
    read approval_rule(GetApprovalRuleRequest) -> ApprovalRule;
    /// Replaces those categories.
    write put_approval_rule(PutApprovalRuleRequest) -> ApprovalRule;
    /// Submits a draft for review.
    write submit(SubmitRequest) -> WriteResponse;
    /// Approves an alert under review.
    write approve(ApproveRequest) -> WriteResponse;
    /// Returns an alert under review to its drafter.
    write reject(RejectRequest) -> WriteResponse;
    /// Extends an alert after a review.
    write extend(ExtendRequest) -> WriteResponse;
    /// Suspends, blocks or flags an alert, in some territories or in all.
    write restrict(RestrictRequest) -> WriteResponse;
    /// Returns a page of your restricted alerts, including ended and erased ones.
    read restrictions(ListRestrictionsRequest) -> RestrictedAlerts;
    /// Lifts a restriction.
    write lift_restriction(LiftRestrictionRequest) -> WriteResponse;
    /// Ends an alert. A tombstone without personal data remains, and auditors can still read the history.
    write cancel(CancelRequest) -> WriteResponse;
    /// Removes an alert and its history everywhere.
    write erase(EraseRequest) -> WriteResponse;
    /// Withdraws a victim's consent to storing their data.
    write withdraw_consent(WithdrawConsentRequest) -> WriteResponse;
    /// Links two alerts.
    write link(LinkRequest) -> LinkResponse;
    /// Removes a link.
    write unlink(UnlinkRequest) -> WriteResponse;
    /// Transfers an alert to another owner.
    write transfer_owner(TransferOwnerRequest) -> WriteResponse;
    /// Returns one full record. This is the second step of a search and has its own audit record.
    read get(GetRequest) -> GetResponse;
    /// Returns a page of records.
    read list(ListRequest) -> ListResponse;
    /// Returns the retained versions of an alert.
    read history(HistoryRequest) -> HistoryResponse;
    /// Lists alerts that expire soon unless they are extended.
    read due_for_review(DueForReviewRequest) -> ListResponse;
}

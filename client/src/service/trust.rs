//! Who may call. All but `who_am_i` need the role "operator".

use crate::call::calls;

calls! {
    /// Revokes a certificate, or undoes that.
    write revoke_certificate(RevokeCertificateRequest) -> RevokedCertificates;
    /// Lists the revocations that one node enforces.
    ask revocations(ListRevocationsRequest) -> RevokedCertificates;
}

calls! {
    /// Returns the identity that the nodes give this client's certificate.
    ask who_am_i(WhoAmIRequest) -> CallerIdentity;
    /// Lists the callers that operators have added.
    read added_callers(ListCallersRequest) -> AddedCallers;
    /// Says what [`put_caller`](Self::put_caller) would do.
    read preview_caller(PreviewCallerRequest) -> CallerChange;
    /// Adds, changes or removes a caller.
    write put_caller(PutCallerRequest) -> CallerChange;
    /// Returns the officer policy that the cluster stores.
    read officer_policy(GetOfficerPolicyRequest) -> StoredOfficerPolicy;
    /// Says what [`put_officer_policy`](Self::put_officer_policy) would do.
    read preview_officer_policy(PreviewOfficerPolicyRequest) -> OfficerPolicyChange;
    /// Replaces or removes that policy.
    write put_officer_policy(PutOfficerPolicyRequest) -> OfficerPolicyChange;
    /// Lists everything that expires, as one node knows it; select the node with [`at_node`](crate::AlertClient::at_node).
    ask expiries(ListExpiriesRequest) -> Expiries;
}

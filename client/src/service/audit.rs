//! Audit log queries. Each node keeps its own log, so select the node with
//! [`AlertClient::at_node`](crate::AlertClient::at_node).

use crate::call::calls;

calls! {
    /// Lists every disclosure of one alert.
    ask who_saw(WhoSawRequest) -> AuditRecords;
    /// Lists the requests of one caller.
    ask what_did_ask(WhatDidAskRequest) -> AuditRecords;
    /// Lists the records that match a filter, one for each attempt.
    ask find_audit(FindAuditRequest) -> AuditRecords;
    /// Finds the alerts on one person in a part of the store; see [`AlertClient::pages`](crate::AlertClient::pages).
    read subject_access(SubjectAccessRequest) -> SubjectAccessResponse;
    /// Lists the hits on an alert that a subject access request has found.
    read subject_hits(SubjectHitsRequest) -> ListHitsResponse;
    /// Verifies the hash chain of one node's log.
    ask verify_audit(VerifyAuditRequest) -> VerifyAuditResponse;
    /// Returns the replicated anchors (chain heads) of the nodes' logs, for verifying log files offline.
    read audit_anchors(AuditAnchorsRequest) -> AuditAnchorsResponse;
    /// Says which of the alerts that audit records name the store knows.
    read recognise_alerts(RecogniseAlertsRequest) -> RecognisedAlerts;
    /// Lists the accepted audit gaps, and describes the alerts and officers that audit records name.
    read describe_audit(DescribeAuditRequest) -> AuditDescription;
    /// Records that the records of an audit gap are lost for good. Needs the role "auditor", and a justification.
    write accept_audit_gap(AcceptAuditGapRequest) -> AcceptAuditGapResponse;
    /// Lets every node delete audit files with only older records. Needs the role "policy".
    write retire_audit(RetireAuditRequest) -> RetireAuditResponse;
}

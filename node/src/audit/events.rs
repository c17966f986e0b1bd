//! Repeats refusals and administration as log events with the target `security`. An event names the caller's
//! certificate, and has nothing from the request.

use alert_core::pb;

use super::own::OFFICER;

/// Logs the record if it is a refusal or an administrative action.
pub(super) fn emit(record: &pb::AuditRecord, receipt: &str) {
    let Some(caller) = &record.caller else { return };
    macro_rules! event {
        ($message:literal) => {
            tracing::info!(
                target: "security",
                operation = record.operation,
                outcome = record.outcome,
                country = caller.country.as_ref().map(|it| &it.code),
                authority = caller.authority,
                system = caller.system,
                role = caller.role,
                serial = caller.certificate_serial,
                receipt = if record.receipt.is_empty() { receipt } else { &record.receipt },
                $message
            )
        };
    }
    // Repeated lines are limited for each statement, so a flood of refusals hides no administration.
    match (record.outcome.as_str(), caller.role.as_str()) {
        ("PermissionDenied" | "Unauthenticated" | "ResourceExhausted" | "InvalidArgument", _) => event!("refusal"),
        (_, "operator" | "policy") => event!("administration"),
        (_, "node") if record.context.as_ref().is_some_and(|it| [OFFICER, "rejoin"].contains(&&*it.officer_ref)) => {
            event!("administration")
        }
        _ => {}
    }
}

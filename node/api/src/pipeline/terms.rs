//! Refuses the calls that an agreement or the rule on bulk copies does not allow.

use alert_core::{
    alert::{Agreement, Role, Viewer},
    pb,
};
use alert_runtime::backend::ReadHandle;

use super::viewers::has_copied;
use crate::{
    errors::{ApiError, ApiResult, ErrorCode, fault},
    pipeline::call::Call,
};

/// Checks that an agreement is in force at each of the `times_ms`, and allows the purpose. By the replicated time it
/// begins on every node alike; by this node's clock it ends in time where nothing is applied any more.
pub fn check_in_force(
    stored: &pb::Agreement,
    terms: Option<&Agreement>,
    purpose: &str,
    times_ms: [u64; 2],
) -> ApiResult<()> {
    let terms = terms.ok_or_else(|| purge_ordered("the agreement no longer covers this authority"))?;
    if !times_ms.into_iter().all(|at_ms| terms.in_force(at_ms)) {
        let why = match stored.state() {
            pb::AgreementState::Active => "the agreement is outside its validity period",
            pb::AgreementState::Suspended => "the agreement is suspended",
            pb::AgreementState::Ended => return Err(purge_ordered("the agreement has ended")),
            pb::AgreementState::Unspecified => "the agreement is not in force",
        };
        return Err(ApiError::new(ErrorCode::AgreementNotInForce, why));
    }
    if !terms.allows_purpose(purpose) {
        return Err(ApiError::plain(ErrorCode::PurposeNotAllowed));
    }
    Ok(())
}

/// A bureau can still list its own alerts. Any other bulk read is refused.
pub fn without_bulk_right(
    call: &Call,
    handle: &ReadHandle,
    viewer: &Viewer,
    agreement: Option<&pb::Agreement>,
) -> ApiResult<Viewer> {
    const WHY: &str = "the exchange rules do not allow this caller to export, watch or list alerts";
    if call.caller().role == Role::Bureau && call.operation.is::<pb::ListRequest>() {
        return Ok(viewer.clone().owned_only());
    }
    Err(if has_copied(call, handle, agreement)? {
        purge_ordered(WHY)
    } else {
        ApiError::new(ErrorCode::NotPermitted, WHY)
    })
}

/// The code is that of a suspension, so that older clients still stop.
fn purge_ordered(why: &str) -> Box<ApiError> {
    let mut error = ApiError::new(ErrorCode::AgreementNotInForce, why);
    let order = "delete every alert held under this agreement, then send the proof of purge";
    error.faults.push(fault("context.agreement_id", "PURGE_ORDERED", order));
    error
}

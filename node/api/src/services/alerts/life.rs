//! Lifecycle writes: those that leave an alert's content unchanged.

use alert_core::{
    alert::{AlertId, canonicalise_owner, rules::lists, validate::validate_owner},
    pb,
    state::command::Command,
};
use prost::Message;

use crate::{
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::{
        api::Api,
        call::Call,
        read::Reading,
        redact::{free_text, known, parse_id, short_text, time_ms},
        unary::Operate,
        write::Judged,
    },
};

/// A change of one alert: the id is checked, the command is made, proposed and answered.
macro_rules! life {
    ($($request:ident = |$this:ident, $call:ident, $id:ident| $command:expr;)*) => {
        $(impl Operate for pb::$request {
            async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
                let ($this, $call) = (self, call);
                let $id = parse_id("alert_id", &self.alert_id)?;
                let command: Command = $command;
                api.change_and_warn(call, |_| Ok((command, Vec::new()))).await
            }
        })*
    };
}

life! {
    SubmitRequest = |this, call, id| review(call, id, this.expected_version, &this.note, false)?;
    RejectRequest = |this, call, id| Command::Reject {
        id,
        expected_version: this.expected_version,
        by: officer(call),
        note: free_text("note", &this.note)?,
    };
    ExtendRequest = |this, call, id| Command::Extend {
        id,
        expected_version: this.expected_version,
        until_ms: time_ms("until", &this.until)?,
        reviewed_by: match this.reviewed_by.as_str() {
            "" => officer(call),
            reviewer => short_text("reviewed_by", reviewer)?,
        },
        assessment: assessment(this)?,
    };
    LiftRestrictionRequest = |this, call, id| Command::LiftRestriction {
        id,
        expected_version: this.expected_version,
        number: this.restriction_number,
        by: officer(call),
    };
    EraseRequest = |this, call, id| Command::Erase {
        id,
        ground: ground(this)?,
        by: officer(call),
    };
}

/// A submission or an approval.
fn review(call: &Call, id: AlertId, expected_version: u64, note: &str, approves: bool) -> ApiResult<Command> {
    let (by, note, verified_by) = (officer(call), free_text("note", note)?, call.officer.namespace());
    Ok(match approves {
        _ if call.officer.is_verified() => {
            Command::VerifiedReview { id, expected_version, by, note, verified_by, approves }
        }
        true => Command::Approve { id, expected_version, by, note },
        false => Command::Submit { id, expected_version, by, note },
    })
}

impl Operate for pb::ApproveRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let command = review(call, parse_id("alert_id", &self.alert_id)?, self.expected_version, &self.note, true)?;
        api.change_and_warn(call, |_| Ok((command, Vec::new()))).await
    }
}

impl Operate for pb::WithdrawConsentRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let id = parse_id("alert_id", &self.alert_id)?;
        let (expected_version, victim_index) = (self.expected_version, self.victim_index);
        api.change(call, |here| {
            let value = |code: &pb::Code| here.rules.resolve("victim-field", &code.value).to_owned();
            let field_categories = self.field_categories.iter().map(value).collect();
            Ok((Command::WithdrawConsent { id, expected_version, victim_index, field_categories }, Vec::new()))
        })
        .await
    }
}

impl Operate for pb::CancelRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        api.change_and_warn(call, |here| cancellation(self, here, officer(call))).await
    }
}

pub(crate) fn cancellation(request: &pb::CancelRequest, here: &Reading, by: String) -> Judged {
    let id = parse_id("alert_id", &request.alert_id)?;
    let reason = request.reason.as_ref().map_or("", |reason| reason.value.as_str());
    if reason.is_empty() {
        return Err(ApiError::field("reason", "REQUIRED", "a code from the list 'deletion-reason' is required"));
    }
    let reason = known("reason", lists::DELETION_REASON, reason, &here.rules)?.into();
    Ok((Command::Cancel { id, expected_version: request.expected_version, reason, by }, Vec::new()))
}

impl Operate for pb::TransferOwnerRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let id = parse_id("alert_id", &self.alert_id)?;
        let owner = self.new_owner.as_ref().ok_or_else(|| {
            ApiError::field("new_owner", "REQUIRED", "the party and authority of the new owner are required")
        })?;
        api.change(call, |here| {
            let mut owner = here.canonical(owner);
            canonicalise_owner(&mut owner, &call.caller().authority, &here.rules);
            let faults = validate_owner(&owner, &here.rules);
            let warnings = ApiError::unless_valid(ErrorCode::RequestInvalid, "new_owner", faults)?;
            let (expected_version, owner) = (self.expected_version, owner.encode_to_vec());
            Ok((Command::TransferOwner { id, expected_version, owner }, warnings))
        })
        .await
    }
}

/// Who stands behind the call, as the context says.
pub(crate) fn officer(call: &Call) -> String {
    call.context.message.officer_ref.clone()
}

fn assessment(request: &pb::ExtendRequest) -> ApiResult<String> {
    match request.assessment.trim() {
        "" => Err(ApiError::field("assessment", "REQUIRED", "an individual assessment is required to extend an alert")),
        _ => free_text("assessment", &request.assessment),
    }
}

fn ground(request: &pb::EraseRequest) -> ApiResult<String> {
    match request.ground.trim() {
        "" => Err(ApiError::field(
            "ground",
            "REQUIRED",
            "the ground for erasure is required; do not include the data to be erased",
        )),
        _ => free_text("ground", &request.ground),
    }
}

//! Tells the author of a write what it has caused beside the new version.

use alert_core::{
    alert::fault::{HELD_BACK, LIMITS_KEPT, OPEN_HITS, STILL_RESTRICTED, warning},
    pb,
    state::{Notified, View, command::Done, register::effects},
};

use crate::{
    errors::ApiResult,
    pipeline::{api::Api, call::Call, read::Reading, write::Judged},
};

/// `view` is the state after the write, or after its preview.
pub(crate) fn warnings_of(view: &dyn View, done: &Done) -> ApiResult<Vec<pb::Fault>> {
    let (effects, Notified { hits, unreachable, .. }) =
        (effects(view, done.id, done.version)?, Notified::by(view, done)?);
    let all = [
        (
            effects.is_held_back,
            "lifecycle.restrictions",
            HELD_BACK,
            "a decision about other content hides this alert; see 'alertctl restrictions' and 'alertctl decisions'",
        ),
        (
            effects.has_kept_limits,
            "core",
            LIMITS_KEPT,
            "this alert keeps the narrower audience that the bureau has given it",
        ),
        (
            effects.has_detached_restriction,
            "restriction_number",
            STILL_RESTRICTED,
            "the restriction stays for the subject that this alert had before; to end it, lift it again",
        ),
    ];
    let mut warnings =
        Vec::from_iter(all.into_iter().filter(|it| it.0).map(|(_, path, code, text)| warning(path, code, text)));
    if hits > 0 {
        let mut message = format!("open hits whose reporters get a notice: {hits}; see 'alertctl hit list'");
        if unreachable > 0 {
            message += &format!(". No agreement in force lets {unreachable} of them read it, so call those partners");
        }
        warnings.push(warning("alert", OPEN_HITS, message));
    }
    Ok(warnings)
}

impl Api {
    /// [`Api::change`], with the warnings for the new version.
    pub(super) async fn change_and_warn(
        &self,
        call: &Call,
        judge: impl FnOnce(&Reading) -> Judged,
    ) -> ApiResult<pb::WriteResponse> {
        let here = self.here(call).await?;
        let (done, warnings) = self.propose_judged(call, &here, judge(&here)).await?;
        let mut response = self.write_response(call, &done, warnings).await?;
        response.warnings.extend(warnings_of(&*self.applied_here(call).await?, &done)?);
        Ok(response)
    }
}

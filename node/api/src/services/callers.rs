//! A caller's own identity, and the callers and the officer policy that operators store in the cluster.

use std::sync::Arc;

use alert_core::{
    alert::Caller,
    pb,
    state::{
        LAYOUT_LEVEL,
        callers::{read_callers, read_officer_policy, read_removed_callers, read_version},
        command::{Command, Rejection},
    },
};
use alert_runtime::backend::{ReadHandle, Receipt};
use prost::Message;

use crate::{
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::{
        access::{AccessBackend, Circumstances},
        api::Api,
        call::Call,
        read::Reading,
        unary::Operate,
    },
};

const EDIT_BYTES_MAX: usize = 32 * 1024;
const POLICY_BYTES_MAX: usize = 256 * 1024;

impl Api {
    fn access_backend(&self) -> ApiResult<&Arc<dyn AccessBackend>> {
        self.access().get().ok_or_else(|| ApiError::new(ErrorCode::Unimplemented, "this node manages no callers"))
    }

    /// A call may wait for a newer state than it was admitted under, as on a node that catches up. So may a stream.
    pub(crate) fn check_still_admitted(&self, call: &Call, handle: &ReadHandle) -> ApiResult<()> {
        if handle.meta.rules_revision <= call.access_revision
            || self.access_backend()?.still_admits(&*handle.view, call.caller(), call.access_revision)?
        {
            return Ok(());
        }
        let message = "this caller's entry or the officer policy has changed during the call; retry";
        Err(ApiError::new(ErrorCode::Behind, message))
    }

    /// For a response that comes from no state, and so has no audit record.
    fn unaudited(&self, call: &Call) -> Option<pb::AnswerContext> {
        Some(pb::AnswerContext { receipt: String::new(), ..self.answer_context(call, 0, Receipt(String::new())) })
    }

    fn caller_change(&self, call: &Call, here: &Reading, edit: Option<&pb::CallerEdit>) -> ApiResult<pb::CallerChange> {
        let name = edit.and_then(|it| it.caller.as_ref()).map(|it| &it.name);
        let (edit, name) = edit.zip(name).ok_or_else(|| ApiError::field("edit.caller", "REQUIRED", "is required"))?;
        if edit.encoded_len() > EDIT_BYTES_MAX {
            return Err(ApiError::field("edit", "TOO_LONG", format!("must be at most {EDIT_BYTES_MAX} bytes")));
        }
        if edit.caller.as_ref().is_some_and(|it| it.is_described) {
            here.require_level(LAYOUT_LEVEL)?;
        }
        let (view, cluster_id) = (&*here.handle.view, &self.store().cluster().cluster_id);
        let callers = &read_callers(view)?;
        if edit.remove && !callers.contains_key(name) {
            return Err(ApiError::new(
                ErrorCode::NotFound,
                "no added caller has this name; one in the nodes' files is removed there",
            ));
        }
        let given = Circumstances {
            callers,
            removed: &read_removed_callers(view)?,
            operator: call.caller(),
            home: here.rules.home(),
            cluster_id,
            now_ms: here.now_ms,
        };
        let backend = self.access_backend()?;
        let after = backend.check_caller(edit, &given);
        let after = after.map_err(|why| ApiError::field("edit.caller", "INVALID", why))?;
        let (before, version) = (callers.get(name).cloned(), read_version(view)?);
        let is_still_admitted = edit.remove && before.as_ref().is_some_and(|it| backend.is_shadowed(it));
        let change = pb::CallerChange { before, after, version, is_still_admitted, ..Default::default() };
        let warnings = backend.side_effects(&change, read_officer_policy(view)?.as_ref(), &given);
        Ok(pb::CallerChange { warnings, ..change })
    }

    fn policy_change(
        &self,
        here: &Reading,
        policy: Option<&pb::OfficerPolicy>,
        remove: bool,
    ) -> ApiResult<pb::OfficerPolicyChange> {
        if remove == policy.is_some() {
            return Err(ApiError::field("policy", "INVALID", "give either a policy or remove"));
        }
        if policy.is_some_and(|it| it.encoded_len() > POLICY_BYTES_MAX) {
            return Err(ApiError::field("policy", "TOO_LONG", format!("must be at most {POLICY_BYTES_MAX} bytes")));
        }
        let view = &*here.handle.view;
        let change = self.access_backend()?.check_officer_policy(
            read_officer_policy(view)?.as_ref(),
            policy,
            &read_callers(view)?,
        );
        let change = change.map_err(|why| ApiError::field("policy", "INVALID", why))?;
        Ok(pb::OfficerPolicyChange { version: read_version(view)?, ..change })
    }
}

fn check_version(expected: Option<u64>, current: u64) -> ApiResult<()> {
    if expected.is_some_and(|it| it != current) { Err(Rejection::VersionConflict { current }.into()) } else { Ok(()) }
}

impl Operate for pb::WhoAmIRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let Caller { country, authority, system, role } = call.caller().clone();
        let (role, certificate_serial) = (role.name().into(), call.peer.certificate_serial.clone());
        Ok(pb::CallerIdentity { answer: api.unaudited(call), country, authority, system, role, certificate_serial })
    }
}

impl Operate for pb::ListExpiriesRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        Ok(pb::Expiries { expiries: api.access_backend()?.expiries()?, answer: api.unaudited(call) })
    }
}

impl Operate for pb::ListCallersRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let (reading, access) = (api.reading(call, self.read.as_ref()).await?, api.access_backend()?);
        let callers = Vec::from_iter(read_callers(&*reading.handle.view)?.into_values());
        Ok(pb::AddedCallers {
            out_of_bounds: callers.iter().filter_map(|it| Some((it.name.clone(), access.out_of_bounds(it)?))).collect(),
            callers,
            version: read_version(&*reading.handle.view)?,
            enforced_version: access.enforced_version(),
            in_files: access.in_files(),
            answer: Some(api.disclose(call, &reading, Vec::new()).await?),
        })
    }
}

impl Operate for pb::PreviewCallerRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let reading = api.reading(call, self.read.as_ref()).await?;
        let change = api.caller_change(call, &reading, self.edit.as_ref())?;
        Ok(pb::CallerChange { answer: Some(api.disclose(call, &reading, Vec::new()).await?), ..change })
    }
}

impl Operate for pb::PutCallerRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let (here, mut change) = (api.here(call).await?, pb::CallerChange::default());
        let judged = api.caller_change(call, &here, self.edit.as_ref()).and_then(|found| {
            check_version(self.expected_version, found.version)?;
            change = found;
            let name = change.after.iter().chain(&change.before).map(|it| it.name.clone()).next().unwrap_or_default();
            let caller = change.after.as_ref().map(Message::encode_to_vec);
            Ok((Command::PutCaller { name, caller, expected_version: change.version }, Vec::new()))
        });
        let (done, _) = api.propose_judged(call, &here, judged).await?;
        Ok(pb::CallerChange { answer: Some(api.written(call, &done).await?), version: done.version, ..change })
    }
}

impl Operate for pb::GetOfficerPolicyRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let reading = api.reading(call, self.read.as_ref()).await?;
        let (policy, version) = (read_officer_policy(&*reading.handle.view)?, read_version(&*reading.handle.view)?);
        Ok(pb::StoredOfficerPolicy { answer: Some(api.disclose(call, &reading, Vec::new()).await?), policy, version })
    }
}

impl Operate for pb::PreviewOfficerPolicyRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let reading = api.reading(call, self.read.as_ref()).await?;
        let change = api.policy_change(&reading, self.policy.as_ref(), self.remove)?;
        Ok(pb::OfficerPolicyChange { answer: Some(api.disclose(call, &reading, Vec::new()).await?), ..change })
    }
}

impl Operate for pb::PutOfficerPolicyRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let (here, mut change) = (api.here(call).await?, pb::OfficerPolicyChange::default());
        let judged = api.policy_change(&here, self.policy.as_ref(), self.remove).and_then(|found| {
            check_version(self.expected_version, found.version)?;
            change = found;
            let policy = self.policy.as_ref().map(Message::encode_to_vec);
            Ok((Command::PutOfficerPolicy { policy, expected_version: change.version }, Vec::new()))
        });
        let (done, _) = api.propose_judged(call, &here, judged).await?;
        Ok(pb::OfficerPolicyChange { answer: Some(api.written(call, &done).await?), version: done.version, ..change })
    }
}

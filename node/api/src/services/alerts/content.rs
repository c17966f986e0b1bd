//! Validate, create and update: the requests that carry a record.

use std::borrow::Cow;

use alert_core::{
    alert::{
        AlertId, Sight, canonicalise, canonicalise_owner,
        fault::{TOO_LARGE, TOO_MANY, blocks, fault},
        party,
        validate::{quality_flags, validate, validate_followed, validate_update},
    },
    pb,
    state::{Origin, approval::refusal_to_edit, command::Command, exchange::is_followed, prepared::Shortcut},
};
use alert_runtime::limits::RECORD_BYTES_COPIED_UNCHECKED_MAX;
use prost::Message;

use super::origins::respell;
use crate::{
    errors::{ApiError, ApiResult, ErrorCode},
    pipeline::{
        api::Api,
        call::Call,
        read::Reading,
        redact::parse_id,
        unary::Operate,
        write::{Judge, Judged},
    },
};

/// A larger record is not prepared, so that a command never outgrows a log entry for that.
const PREPARED_RECORD_BYTES_MAX: usize = 4096;

/// A record in the form that the log carries, and what validation warned of.
pub(crate) struct Prepared {
    /// Encoded, without what the store itself keeps.
    pub content: Vec<u8>,
    pub warnings: Vec<pb::Fault>,
    /// Only from [`Api::prepare_new`].
    pub shortcut: Option<Shortcut>,
}

/// Checks a record under the rules of `here`, flags what it falls short of where its source may, and encodes its
/// content. The id and the life cycle are the store's. `old`: the content that it replaces.
pub(crate) fn prepare(alert: &pb::Alert, old: Option<&pb::Alert>, here: &Reading) -> Result<Prepared, Vec<pb::Fault>> {
    let (alert, warnings) = checked(alert, old, here)?;
    Ok(Prepared { content: alert.encode_to_vec(), warnings, shortcut: None })
}

/// The record of [`prepare`] before it is encoded, with its warnings.
fn checked<'a>(
    alert: &'a pb::Alert,
    old: Option<&pb::Alert>,
    here: &Reading,
) -> Result<(Cow<'a, pb::Alert>, Vec<pb::Fault>), Vec<pb::Fault>> {
    let faults = match old {
        None => {
            let mut faults = validate(alert, &here.rules, here.now_ms);
            faults.extend(foreign_owner(alert, here));
            faults
        }
        // The owner of a followed alert has other code lists.
        Some(old) if here.rules.followed(&Origin::of(old).system).is_some() => {
            validate_followed(alert, &here.rules, here.now_ms)
        }
        Some(old) => validate_update(old, alert, &here.rules, here.now_ms),
    };
    if blocks(&faults) {
        return Err(faults);
    }
    let mut own = Cow::Borrowed(alert);
    if !alert.id.is_empty() || alert.lifecycle.is_some() || alert.data_key_id != 0 {
        own = Cow::Owned(pb::Alert { id: String::new(), lifecycle: None, data_key_id: 0, ..alert.clone() });
    }
    let flags = quality_flags(&own, &here.rules);
    if !flags.is_empty()
        && let Some(core) = own.to_mut().core.as_mut()
    {
        core.quality_flags.extend(flags);
    }
    Ok((own, faults))
}

/// The record with canonical codes. A record beyond a size limit is not copied: validation refuses it anyway, and it
/// may take hundreds of times its encoded size in memory.
fn canonical<'a>(alert: Cow<'a, pb::Alert>, here: &Reading) -> Cow<'a, pb::Alert> {
    let is_excess = |fault: &pb::Fault| [TOO_LARGE, TOO_MANY].contains(&fault.code.as_str());
    if alert.encoded_len() > RECORD_BYTES_COPIED_UNCHECKED_MAX
        && validate(&alert, &here.rules, here.now_ms).iter().any(is_excess)
    {
        return alert;
    }
    let mut alert = alert.into_owned();
    canonicalise(&mut alert, &here.rules);
    if let Some(owner) = alert.core.as_mut().and_then(|core| core.owner.as_mut()) {
        canonicalise_owner(owner, &here.viewer.caller().authority, &here.rules);
    }
    Cow::Owned(alert)
}

/// An authority brings in its own alerts alone.
fn foreign_owner(alert: &pb::Alert, here: &Reading) -> Option<pb::Fault> {
    let owner = alert.core.as_ref()?.owner.as_ref()?;
    let (party, authority) = (&owner.party.as_ref()?.code, &owner.authority.as_ref()?.value);
    let caller = here.viewer.caller();
    (!here.viewer.keeps(&party::canonical(party), authority)).then(|| {
        let own = format!("{}/{}", caller.country, caller.authority);
        fault(
            "core.owner",
            "NOT_OWNER",
            format!("the owner is {party}/{authority}, but the caller is {own}; submit only your own alerts"),
        )
    })
}

fn required(alert: &Option<pb::Alert>) -> ApiResult<&pb::Alert> {
    alert.as_ref().ok_or_else(|| ApiError::field("alert", "REQUIRED", "the record is required"))
}

pub(super) fn refuse(faults: Vec<pb::Fault>) -> Box<ApiError> {
    match ApiError::unless_valid(ErrorCode::RecordInvalid, "alert", faults) {
        Err(error) => error,
        Ok(_) => ApiError::internal("a record was rejected without a validation error"),
    }
}

impl Api {
    /// [`prepare`] for a new alert. It also interprets the record, once for all nodes.
    pub(super) fn prepare_new(
        &self,
        alert: &pb::Alert,
        here: &Reading,
        is_import: bool,
    ) -> ApiResult<Result<Prepared, Vec<pb::Fault>>> {
        let (alert, warnings) = match checked(alert, None, here) {
            Ok(checked) => checked,
            Err(faults) => return Ok(Err(faults)),
        };
        let content = alert.encode_to_vec();
        let has_room = content.len() <= PREPARED_RECORD_BYTES_MAX;
        let shortcut = || Shortcut::of(&*here.handle.view, &alert, (&here.rules, here.normaliser), is_import);
        Ok(Ok(Prepared { content, warnings, shortcut: has_room.then(shortcut).transpose()?.flatten() }))
    }

    /// The canonical form of a record that is identified by its source and reference.
    pub(super) fn canonical_record<'a>(
        &self,
        here: &Reading,
        sent: Cow<'a, pb::Alert>,
    ) -> ApiResult<Cow<'a, pb::Alert>> {
        let (origin, mut alert) = (Origin::of(&sent), canonical(sent, here));
        if let Cow::Owned(alert) = &mut alert {
            self.keep_stored_origin(here, &origin, alert)?;
        }
        Ok(alert)
    }
}

impl Operate for pb::ValidateRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let alert = required(&self.alert)?;
        let reading = api.reading(call, self.read.as_ref()).await?;
        let alert = api.canonical_record(&reading, Cow::Borrowed(alert))?;
        let faults = prepare(&alert, None, &reading).map_or_else(|faults| faults, |prepared| prepared.warnings);
        let answer = Some(api.disclose(call, &reading, Vec::new()).await?);
        Ok(pb::ValidateResponse { answer, faults })
    }
}

impl Judge for pb::CreateRequest {
    fn judge(&self, api: &Api, here: &Reading) -> Judged {
        let alert = required(&self.alert)?;
        let alert = api.canonical_record(here, Cow::Borrowed(alert))?;
        let prepared = if self.as_draft { prepare(&alert, None, here) } else { api.prepare_new(&alert, here, false)? };
        let Prepared { content, warnings, shortcut } = prepared.map_err(refuse)?;
        let command = Command::Create { id: api.new_id(), alert: content, as_draft: self.as_draft };
        Ok((Shortcut::around(shortcut, command), warnings))
    }
}

impl Operate for pb::CreateRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let alert = required(&self.alert)?;
        if !alert.id.is_empty() {
            return Err(ApiError::field(
                "alert.id",
                "INVALID",
                "must be empty: the store assigns the id of a new record",
            ));
        }
        api.change_and_warn(call, |here| self.judge(api, here)).await
    }
}

/// Checks the fields of an update that need no state, and returns the alert's id.
pub(super) fn check_update(alert: &Option<pb::Alert>, expected_version: u64) -> ApiResult<AlertId> {
    let id = parse_id("alert.id", &required(alert)?.id)?;
    if expected_version == 0 {
        let message = "the version that the update is based on is required";
        return Err(ApiError::field("expected_version", "REQUIRED", message));
    }
    Ok(id)
}

/// [`prepare`] for an officer's new content of the alert `id`.
pub(super) fn prepare_update(api: &Api, here: &Reading, id: AlertId, alert: &Option<pb::Alert>) -> ApiResult<Prepared> {
    let alert = required(alert)?;
    let old = api.find(here, id)?.filter(|seen| seen.sight == Sight::Owner);
    let old = old.map(|seen| seen.stored.to_alert()).transpose()?;
    if let Some(old) = &old
        && let Some(rejection) = refusal_to_edit(&*here.handle.view, id, old)?
    {
        return Err(rejection.into());
    }
    let (as_sent, sent, mut alert) = (alert, Origin::of(alert), canonical(Cow::Borrowed(alert), here));
    // Our code lists may have come to spell the owner's part differently.
    if let (Cow::Owned(alert), Some(old)) = (&mut alert, &old)
        && is_followed(&*here.handle.view, &here.rules, old)?
    {
        *alert = pb::Alert { action: alert.action.take(), internal: alert.internal.take(), ..as_sent.clone() };
    }
    // An update that leaves the origin as it is must not move the record to another spelling of it.
    if let Cow::Owned(alert) = &mut alert
        && old.as_ref().is_some_and(|old| Origin::of(old) == sent)
    {
        respell(alert, &sent);
    }
    prepare(&alert, old.as_ref(), here).map_err(refuse)
}

impl Judge for pb::UpdateRequest {
    fn judge(&self, api: &Api, here: &Reading) -> Judged {
        let id = parse_id("alert.id", &required(&self.alert)?.id)?;
        let Prepared { content, warnings, .. } = prepare_update(api, here, id, &self.alert)?;
        Ok((Command::Update { id, expected_version: self.expected_version, alert: content }, warnings))
    }
}

impl Operate for pb::UpdateRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        check_update(&self.alert, self.expected_version)?;
        api.change_and_warn(call, |here| self.judge(api, here)).await
    }
}

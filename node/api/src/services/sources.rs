//! Source records.

use std::time::Duration;

use alert_core::{
    alert::{MissingEntry, Role, SourceRecord, SourceSync, rules::lists, time::from_ms},
    limits::{CODE_BYTES_MAX, LIST_ITEMS_MAX},
    pb,
    state::{
        REGISTER_LEVEL,
        command::{Command, SyncStep},
        read_command_level,
    },
};

use crate::{
    errors::{ApiError, ApiResult, duration},
    pipeline::{api::Api, call::Call, read::Reading, redact::time_ms, unary::Operate},
};

impl Operate for pb::PutSourceRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let here = api.here(call).await?;
        let judged = command(self, &here).map(|command| (command, Vec::new()));
        let (done, _) = api.propose_judged(call, &here, judged).await?;
        Ok(pb::PutSourceResponse { answer: Some(api.written(call, &done).await?) })
    }
}

impl Operate for pb::PutSourceGapRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let here = api.here(call).await?;
        let (done, _) = api.propose_judged(call, &here, gap_command(self, &here).map(|it| (it, Vec::new()))).await?;
        Ok(pb::PutSourceResponse { answer: Some(api.written(call, &done).await?) })
    }
}

fn gap_command(request: &pb::PutSourceGapRequest, here: &Reading) -> ApiResult<Command> {
    let pb::PutSourceGapRequest { missing, replaces, .. } = *request;
    let sync = request.sync.map(from_proto).transpose()?;
    if sync.is_some_and(|sync| sync.rejected != missing) {
        return Err(ApiError::field("sync.rejected", "INVALID", "must equal missing"));
    }
    if request.step.is_some() && (sync.is_some() || replaces.is_some()) {
        return Err(ApiError::field("step", "INCONSISTENT", "cannot be combined with sync or replaces"));
    }
    if missing == 0 && sync.is_none() && request.step.is_none() {
        return Err(ApiError::field("missing", "OUT_OF_RANGE", "must be at least 1"));
    }
    if request.source.eq_ignore_ascii_case(alert_proto::Gap::INITIAL_LOAD) {
        return Err(ApiError::field("source", "INVALID", "this name is reserved"));
    }
    if request.entries.len() > LIST_ITEMS_MAX {
        return Err(ApiError::field("entries", "TOO_MANY", format!("at most {LIST_ITEMS_MAX} are allowed")));
    }
    let entries = request
        .entries
        .iter()
        .map(|alert| Some(MissingEntry::of(here.canonical(alert), &here.rules)))
        .chain(request.entries.is_empty().then_some(None))
        .filter(|_| missing > 0)
        .collect();
    let system = system(&request.source, here)?;
    if let Some(pb::SyncStep { list_hash, has_ended, is_whole, is_delta }) = request.step {
        here.require_level(REGISTER_LEVEL)?;
        let step = if has_ended { SyncStep::End { is_whole, is_delta } } else { SyncStep::Begin { pending: entries } };
        return Ok(Command::NoteSync { system, list_hash, step });
    }
    Ok(Command::PutSourceGap { system, missing, entries, replaces, sync })
}

fn from_proto(pb::SourceSync { list_date, entries, rejected }: pb::SourceSync) -> ApiResult<SourceSync> {
    Ok(SourceSync { list_date_ms: time_ms("sync.list_date", &list_date)?, entries, rejected })
}

fn system(source: &str, here: &Reading) -> ApiResult<String> {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-_./:+".contains(&byte);
    if !(1..=CODE_BYTES_MAX).contains(&source.len()) || !source.bytes().all(is_plain) {
        let message = format!("must be 1 to {CODE_BYTES_MAX} letters, digits or - _ . / : +");
        return Err(ApiError::field("source", "BAD_FORMAT", message));
    }
    Ok(here.rules.resolve(lists::SOURCE_SYSTEM, source).to_owned())
}

fn command(request: &pb::PutSourceRequest, here: &Reading) -> ApiResult<Command> {
    let system = system(&request.source, here)?;
    if request.forget == (request.sync.is_some() || request.max_age.is_some()) {
        return Err(ApiError::field("forget", "INVALID", "give either forget, or a sync or a maximum age"));
    }
    if request.forget {
        return Ok(Command::ForgetSource { system });
    }
    let sync = request.sync.map(from_proto).transpose()?;
    let max_age_ms = request.max_age.map(|age| {
        let ms = Duration::try_from(age).ok().and_then(|age| u64::try_from(age.as_nanos().div_ceil(1_000_000)).ok());
        ms.ok_or_else(|| ApiError::field("max_age", "OUT_OF_RANGE", "is negative or too long"))
    });
    Ok(Command::PutSource { system, sync, max_age_ms: max_age_ms.transpose()? })
}

impl Operate for pb::ListSourcesRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let reading = api.reading(call, self.read.as_ref()).await?;
        let caller = reading.viewer.caller();
        let mut sources = Vec::new();
        for record in reading.rules.sources() {
            let is_own = caller.role == Role::Bureau && caller.authority == record.authority;
            if is_own || matches!(caller.role, Role::Policy | Role::Operator) || api.relies_on(&reading, record)? {
                // The counts include alerts that other callers may not see.
                let with_counts = is_own || caller.role == Role::Policy;
                sources.push(to_proto(record, reading.now_ms, with_counts));
            }
        }
        let records_steps = read_command_level(&*reading.handle.view)? >= REGISTER_LEVEL;
        let answer = Some(api.disclose(call, &reading, Vec::new()).await?);
        Ok(pb::ListSourcesResponse { answer, sources, is_enabled: true, records_steps })
    }
}

fn to_proto(record: &SourceRecord, now_ms: u64, with_counts: bool) -> pb::SourceRecord {
    let SourceSync { list_date_ms, entries, rejected } = record.sync;
    let (entries, rejected) = if with_counts { (entries, rejected) } else { (0, 0) };
    pb::SourceRecord {
        source: record.system.clone(),
        authority: record.authority.clone(),
        last_sync: Some(pb::SourceSync { list_date: list_date_ms.map(from_ms), entries, rejected }),
        synced_at: record.complete_at_ms().map(from_ms),
        max_age: (record.max_age_ms > 0).then(|| duration(Duration::from_millis(record.max_age_ms))),
        is_stale: record.is_stale(now_ms) || record.complete_at_ms().or(record.progress.loaded_at_ms).is_none(),
        is_unfinished: record.progress.pending().next().is_some(),
    }
}

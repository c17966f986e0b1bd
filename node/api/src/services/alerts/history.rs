//! The versions of one alert. Versions that were not visible to the viewer at the time are omitted.

use alert_core::{
    alert::{AlertId, Header, Sight, StoredAlert, subject_name},
    pb,
    state::{
        PARENT_EXTENDED,
        family::{self, Family},
        read_version,
    },
};
use alert_runtime::limits::ANSWER_BYTES_MAX;

use super::Page;
use crate::{
    admission::Class,
    errors::ApiResult,
    pipeline::{
        api::Api,
        call::Call,
        read::Reading,
        redact::{Seen, given_record, parse_id, size},
        unary::Operate,
        worker::Gone,
    },
};

impl Operate for pb::HistoryRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let id = parse_id("alert_id", &self.alert_id)?;
        let page = Page::open(api, call, self.page_size, &self.page_token, id.as_bytes())?;
        let after = page.after_number();
        let reading = api.reading(call, self.read.as_ref()).await?;
        // A page of versions is too much reading for the threads that answer calls.
        let (api_there, size) = (api.clone(), page.size);
        let work = move |state: &Reading, gone: &Gone| api_there.versions(state, id, after, size, gone);
        let (reading, told) = api.work_on(call, Class::Batch, reading, work).await?;
        let next_page_token = if told.goes_on { page.next(api, &told.last.to_be_bytes()) } else { Vec::new() };
        let answer = Some(api.disclose(call, &reading, told.disclosed).await?);
        Ok(pb::HistoryResponse { answer, entries: told.entries, next_page_token })
    }
}

/// One page of versions.
struct Told {
    entries: Vec<pb::HistoryEntry>,
    disclosed: Vec<pb::AuditDisclosure>,
    /// The last version that was looked at.
    last: u64,
    /// There may be more behind it.
    goes_on: bool,
}

/// Names one version of an alert for people.
#[derive(Default)]
pub(super) struct Summary {
    pub version: u64,
    pub reference: String,
    pub subject: String,
}

impl Api {
    /// The content of a version that the viewer owns; `None` for a tombstone too.
    pub(super) fn own_version(&self, reading: &Reading, id: AlertId, version: u64) -> ApiResult<Option<pb::Alert>> {
        let Some(stored) = read_version(&*reading.handle.view, id, version)? else { return Ok(None) };
        let (is_own, alert) = (self.sight(reading, &stored.header)? == Sight::Owner, stored.to_alert()?);
        Ok((is_own && alert.lifecycle.as_ref().is_none_or(|it| it.tombstone.is_none())).then_some(alert))
    }

    pub(super) fn summary(&self, reading: &Reading, id: AlertId, version: u64) -> ApiResult<Option<Summary>> {
        Ok(self.own_version(reading, id, version)?.map(|alert| Summary {
            version,
            subject: subject_name(&alert, &reading.rules),
            reference: alert.core.and_then(|core| core.source).unwrap_or_default().reference,
        }))
    }

    /// The summary of the current version, or of the one before a tombstone.
    pub(super) fn last_summary(&self, reading: &Reading, id: AlertId, current: &Header) -> ApiResult<Option<Summary>> {
        let is_ended = [pb::AlertState::Expired, pb::AlertState::Deleted].map(i32::from).contains(&current.state);
        self.summary(reading, id, current.version - u64::from(is_ended))
    }

    /// The versions above `after` that this viewer could see in their time, at most `limit`.
    fn versions(&self, reading: &Reading, id: AlertId, after: u64, limit: usize, gone: &Gone) -> ApiResult<Told> {
        let current = self.find_or_refuse(reading, id)?;
        let mut versions = superseded(reading, id, after, limit)?;
        if versions.len() < limit && current.stored.header.version > after {
            versions.push(current.stored);
        }
        let goes_on = versions.len() >= limit;
        let mut told = Told { entries: Vec::new(), disclosed: Vec::new(), last: after, goes_on };
        let mut bytes = 0;
        for stored in versions {
            gone.check()?;
            if bytes >= ANSWER_BYTES_MAX {
                told.goes_on = true;
                break;
            }
            told.last = stored.header.version;
            let sight = self.sight(reading, &stored.header)?;
            if sight == Sight::Hidden {
                continue;
            }
            let seen = Seen { id, sight, stored };
            let record = self.record(reading, &seen)?;
            bytes += size(&record);
            told.disclosed.extend(given_record(id, &record));
            told.entries.push(pb::HistoryEntry {
                record: Some(record),
                change: change(&seen).into(),
                changed_by: changed_by(reading, &seen),
            });
        }
        Ok(told)
    }
}

/// Superseded versions above `after`, oldest first, at most `limit`.
fn superseded(reading: &Reading, id: AlertId, after: u64, limit: usize) -> ApiResult<Vec<StoredAlert>> {
    let mut versions = Vec::new();
    let mut cursor = reading.handle.view.cursor(Family::History);
    cursor.seek(&family::history(id, after.saturating_add(1)), id.as_bytes())?;
    while versions.len() < limit
        && let Some((_, value)) = cursor.entry()
    {
        versions.push(StoredAlert::decode(value)?);
        cursor.next()?;
    }
    Ok(versions)
}

/// How a version came to be. That an open alert has a parent may be a secret.
fn change(seen: &Seen) -> &str {
    match seen.stored.header.change.as_str() {
        PARENT_EXTENDED if seen.sight != Sight::Owner => "extend",
        change => change,
    }
}

/// Whose call made a version. Which system of another authority it was is the owner's business.
fn changed_by(reading: &Reading, seen: &Seen) -> String {
    match (&seen.stored.header.changed_by, seen.sight) {
        (None, _) => "the store".into(),
        (Some(caller), Sight::Owner) => caller.to_string(),
        (Some(caller), _) if caller == reading.viewer.caller() => caller.to_string(),
        (Some(caller), _) => format!("{}/{}", caller.country, caller.authority),
    }
}

//! Lists the alerts that the caller's bureau must review before they expire. An alert that is not extended is deleted
//! automatically.

use alert_core::{
    alert::{
        AlertId, Sight,
        time::{add_months, field_ms, subtract_months},
    },
    pb,
    state::{
        catalogue::scan_expiries,
        exchange::is_followed,
        family::{self, Due, parse_due},
    },
};
use prost::Message;

use super::{Page, Room};
use crate::{
    admission::Class,
    errors::ApiResult,
    pipeline::{
        api::Api,
        call::Call,
        read::Reading,
        redact::{Seen, given_record, size, time_ms},
        unary::Operate,
        worker::Gone,
    },
};

impl Operate for pb::DueForReviewRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let before_ms = time_ms("before", &self.before)?;
        let question = self.before.as_ref().map(Message::encode_to_vec).unwrap_or_default();
        let page = Page::open(api, call, self.page_size, &self.page_token, &question)?;
        let reading = api.reading(call, self.read.as_ref()).await?;

        let (scanner, after, limit) = (api.clone(), page.after.clone(), page.size);
        let work =
            move |state: &Reading, gone: &Gone| scanner.scan_due(state, before_ms, after.as_deref(), limit, gone);
        let (reading, (records, disclosed, last)) = api.work_on(call, Class::Batch, reading, work).await?;

        let next_page_token = last.map(|last| page.next(api, &last)).unwrap_or_default();
        let answer = Some(api.disclose(call, &reading, disclosed).await?);
        Ok(pb::ListResponse { answer, records, next_page_token })
    }
}

/// Records, what was disclosed, and the last key looked at when there may be more.
type DueFound = (Vec<pb::AlertRecord>, Vec<pb::AuditDisclosure>, Option<Vec<u8>>);

impl Api {
    /// The viewer's own alerts by the time of their end. Without `before_ms`: those inside the warning time of their
    /// retention rule.
    fn scan_due(
        &self,
        reading: &Reading,
        before_ms: Option<u64>,
        after: Option<&[u8]>,
        limit: usize,
        gone: &Gone,
    ) -> ApiResult<DueFound> {
        // A month more than any rule warns before: months differ in length.
        let latest_ms = before_ms.unwrap_or_else(|| add_months(reading.now_ms, reading.rules.warn_months_max() + 1));
        let (mut records, mut disclosed, mut room) = (Vec::new(), Vec::new(), Room::new(limit, gone));
        let labels =
            self.labels(reading).select(&reading.handle.meta, |it| reading.viewer.sight(it) == Sight::Owner)?;
        // Only its owner can extend a followed alert, whose label has the purposes of the owner's agreement.
        let mirrored = self.labels(reading).select(&reading.handle.meta, |it| {
            reading.viewer.sight(it) == Sight::Owner
                && (it.purposes.is_empty() || reading.rules.followed(&it.source).is_none())
        })?;
        // A token of an earlier release may stand at another kind of due item.
        let after = after.map(parse_due).transpose()?.map(|(at_ms, due, id)| match due {
            Due::Expire => (at_ms, id),
            _ => (at_ms, AlertId::from_bytes([if due < Due::Expire { 0 } else { u8::MAX }; 16])),
        });
        let mut last = None;
        scan_expiries(&*reading.handle.view, &labels, &mirrored, after, |at_ms, id| -> ApiResult<bool> {
            if at_ms >= latest_ms {
                return Ok(false);
            }
            if let Some(seen) = self.find(reading, id)?
                && seen.sight == Sight::Owner
                && !is_followed(&*reading.handle.view, &reading.rules, &seen.stored.to_alert()?)?
                && (before_ms.is_some() || is_warned(reading, &seen)?)
            {
                let record = self.record(reading, &seen)?;
                room.take(size(&record));
                disclosed.extend(given_record(id, &record));
                records.push(record);
            }
            last = room.is_over().then(|| family::due(at_ms, Due::Expire, id));
            Ok(last.is_none())
        })?;
        Ok((records, disclosed, last))
    }
}

/// True when the owner is to be warned of the alert's end by now.
fn is_warned(reading: &Reading, seen: &Seen) -> ApiResult<bool> {
    let alert = seen.stored.to_alert()?;
    let core = alert.core.unwrap_or_default();
    let category = core.category.map(|category| category.value).unwrap_or_default();
    let source = core.source.map(|source| source.system).unwrap_or_default();
    let months = reading.rules.retention(&category, &source).warn_months_before;
    let expires_ms = alert.lifecycle.as_ref().and_then(|lifecycle| field_ms(&lifecycle.expires_at));
    Ok(expires_ms.is_some_and(|expires| subtract_months(expires, months) <= reading.now_ms))
}

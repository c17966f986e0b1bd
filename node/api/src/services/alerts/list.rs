//! Lists alerts in id order, one page at a time. Exports use the same scan.

use alert_core::{
    alert::{AlertId, Sight},
    pb,
    state::catalogue::scan_alerts,
};
use prost::Message;

use super::{Filter, Page, Room};
use crate::{
    admission::Class,
    errors::ApiResult,
    pipeline::{
        api::Api,
        call::Call,
        extent::Interest,
        read::Reading,
        redact::{Seen, given_record, size},
        unary::Operate,
        worker::Gone,
    },
};

/// What a scan found.
pub(super) struct Found {
    pub records: Vec<pb::AlertRecord>,
    pub disclosed: Vec<pb::AuditDisclosure>,
    /// The last id looked at; `None` when the scan came to the end.
    pub last: Option<AlertId>,
}

impl Api {
    /// Up to `limit` records that the viewer sees and the filter takes, in the order of ids, on a thread; and the state that they
    /// are of.
    pub(super) async fn scan(
        &self,
        call: &Call,
        class: Class,
        reading: Reading,
        filter: &Filter,
        after: Option<AlertId>,
        limit: usize,
    ) -> ApiResult<(Reading, Found)> {
        let (api, filter) = (self.clone(), filter.clone());
        let work = move |state: &Reading, gone: &Gone| api.scan_here(state, &filter, after, limit, gone);
        self.work_on(call, class, reading, work).await
    }

    fn scan_here(
        &self,
        reading: &Reading,
        filter: &Filter,
        after: Option<AlertId>,
        limit: usize,
        gone: &Gone,
    ) -> ApiResult<Found> {
        let filter = filter.resolve(self, reading)?;
        let labels = self
            .labels(reading)
            .select(&reading.handle.meta, |it| filter.takes(it) && reading.viewer.sight(it) != Sight::Hidden)?;
        let mut found = Found { records: Vec::new(), disclosed: Vec::new(), last: None };
        let mut room = Room::new(limit, gone);
        scan_alerts(&*reading.handle.view, &filter.selection(labels), after, |id, stored| -> ApiResult<bool> {
            if let Some(stored) = stored {
                let record = self.record(reading, &Seen { id, sight: self.sight(reading, &stored.header)?, stored })?;
                room.take(size(&record));
                found.disclosed.extend(given_record(id, &record));
                found.records.push(record);
            }
            found.last = room.is_over().then_some(id);
            Ok(found.last.is_none())
        })?;
        Ok(found)
    }
}

impl Operate for pb::ListRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let filter = Filter::new(self.filter.as_ref())?;
        call.asks_for(Interest::of_filter(self.filter.as_ref()));
        let question = self.filter.as_ref().map(Message::encode_to_vec).unwrap_or_default();
        let page = Page::open(api, call, self.page_size, &self.page_token, &question)?;
        let after = page.after.as_deref().and_then(AlertId::from_slice);
        let reading = api.reading(call, self.read.as_ref()).await?;
        let (reading, found) = api.scan(call, Class::Batch, reading, &filter, after, page.size).await?;
        let next_page_token = found.last.map(|last| page.next(api, last.as_bytes())).unwrap_or_default();
        let answer = Some(api.disclose(call, &reading, found.disclosed).await?);
        Ok(pb::ListResponse { answer, records: found.records, next_page_token })
    }
}

//! New and changed hits, and their delivery to foreign owners.

use std::collections::BTreeSet;

use alert_core::{
    alert::{AlertId, time::from_ms},
    limits::PAGE_RECORDS_MAX,
    pb,
    state::{Change, FeedEntries, exchange::read_delivery},
};

use crate::{
    admission::Class,
    errors::{ApiError, ApiResult},
    pipeline::{
        api::Api,
        call::Call,
        read::Reading,
        redact::{parse_id, time_ms},
        unary::Operate,
        worker::Gone,
    },
    request::tokens::TokenKind,
    services::{
        alerts::Room,
        hits::{ShownHit, reads_covert_notices},
    },
};

impl Operate for pb::ListHitChangesRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let cluster = api.store().cluster();
        let after: Option<u64> = api.sealer().open(TokenKind::HitChanges, &cluster, &self.cursor).ok();
        let (reading, finder) = (api.reading(call, self.read.as_ref()).await?, api.clone());
        let work = move |state: &Reading, gone: &Gone| {
            let kept = after.filter(|after| after + 1 >= state.handle.meta.feed_compacted_before);
            kept.map(|after| finder.changed_hits(state, after, gone)).transpose()
        };
        let (reading, changed) = api.work_on(call, Class::Feed, reading, work).await?;
        let is_reset = changed.is_none();
        let Changed { hits, findings, reached } =
            changed.unwrap_or(Changed { reached: reading.handle.meta.revision, ..Changed::default() });
        let answer = api.answer_poll(call, &reading, hits.is_empty() && findings.is_empty()).await?;
        let cursor = api.sealer().seal(TokenKind::HitChanges, &cluster, reached);
        let [hit_ids, finding_ids] = [hits, findings].map(|ids| ids.iter().map(AlertId::to_string).collect());
        Ok(pb::HitChanges { answer: Some(answer), hit_ids, cursor, is_reset, finding_ids })
    }
}

#[derive(Default)]
struct Changed {
    hits: BTreeSet<AlertId>,
    findings: BTreeSet<AlertId>,
    /// The last revision that was examined.
    reached: u64,
}

impl Api {
    /// The viewer's hits and findings that changed after a revision.
    fn changed_hits(&self, reading: &Reading, after: u64, gone: &Gone) -> ApiResult<Changed> {
        let mut entries = FeedEntries::after(&*reading.handle.view, after)?;
        let (mut changed, mut room) = (Changed::default(), Room::new(PAGE_RECORDS_MAX, gone));
        while let Some((revision, entry)) = entries.next_entry()? {
            let is_new = match entry.change {
                Change::Hit { id } => self.find_hit(reading, id)?.is_some() && changed.hits.insert(id),
                Change::CovertNotice { id } => {
                    let is_read = |it: ShownHit| reads_covert_notices(reading, &it.hit);
                    self.find_hit(reading, id)?.is_some_and(is_read) && changed.hits.insert(id)
                }
                Change::Finding { id } => self.find_finding(reading, id)?.is_some() && changed.findings.insert(id),
                _ => false,
            };
            if is_new {
                room.take(0);
            }
            if room.is_over() {
                return Ok(Changed { reached: revision, ..changed });
            }
        }
        Ok(Changed { reached: after.max(reading.handle.meta.revision), ..changed })
    }
}

impl Operate for pb::ListRecentHitsRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        // Ids sort by time.
        let after = time_ms("from", &self.from)?.map(|from_ms| AlertId::from_time_and_random(from_ms, [0; 10]));
        let Self { read, page_token, .. } = self.clone();
        let request = pb::ListHitsRequest { read, page_token, page_size: u32::MAX, ..Default::default() };
        api.list_hits(call, &request, after).await
    }
}

impl Operate for pb::GetHitDeliveriesRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        if self.hit_ids.len() > PAGE_RECORDS_MAX {
            return Err(ApiError::field("hit_ids", "TOO_MANY", format!("at most {PAGE_RECORDS_MAX} ids are allowed")));
        }
        let ids: Vec<_> = self.hit_ids.iter().map(|id| parse_id("hit_ids", id)).collect::<ApiResult<_>>()?;
        let (reading, finder) = (api.reading(call, self.read.as_ref()).await?, api.clone());
        let work = move |state: &Reading, _: &Gone| {
            let mut deliveries = Vec::new();
            for id in ids {
                if let Some(delivery) = read_delivery(&*state.handle.view, id)?
                    && let Some(ShownHit { hit, .. }) = finder.find_hit(state, id)?
                {
                    let messages_waiting = delivery.messages_waiting(&hit, state.rules.home()) as u32;
                    let is_known =
                        state.rules.connections().iter().any(|it| it.name.eq_ignore_ascii_case(&delivery.source));
                    deliveries.push(pb::HitDelivery {
                        hit_id: hit.id,
                        source: delivery.source,
                        delivered_at: delivery.delivered.map(|(_, at_ms)| from_ms(at_ms)),
                        messages_waiting,
                        problem: if is_known { delivery.problem } else { "the rules no longer name it".into() },
                    });
                }
            }
            Ok(deliveries)
        };
        let (reading, deliveries) = api.work_on(call, Class::Batch, reading, work).await?;
        Ok(pb::HitDeliveries { answer: Some(api.disclose(call, &reading, Vec::new()).await?), deliveries })
    }
}

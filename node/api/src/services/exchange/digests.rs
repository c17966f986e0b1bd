//! The digests with which a partner's store checks its copy, and the links of the alerts in it.

use alert_core::{
    alert::{AlertId, Sight, party, time::from_ms},
    limits::PAGE_RECORDS_MAX,
    pb,
    state::{
        Hits,
        catalogue::{Selection, scan_alerts},
        exchange::digest::{Entries, Entry, digest},
        scan_hits,
    },
};

use crate::{
    admission::Class,
    errors::{ApiError, ApiResult},
    pipeline::{
        api::Api,
        call::Call,
        read::Reading,
        redact::{given_link, parse_id},
        unary::Operate,
        worker::Gone,
    },
    services::alerts::Room,
};

impl Operate for pb::GetDigestRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let after = (!self.after.is_empty()).then(|| parse_id("after", &self.after)).transpose()?;
        let (reading, finder, of_hits) = (api.reading(call, None).await?, api.clone(), self.of_hits);
        let work = move |state: &Reading, gone: &Gone| finder.range(state, of_hits, after, gone);
        let (reading, (entries, last)) = api.work_on(call, Class::Feed, reading, work).await?;
        let listed = entries.iter().filter(|_| self.with_entries);
        let listed = Vec::from_iter(listed.map(|(id, it)| pb::DigestEntry {
            id: id.to_string(),
            version: it.version,
            links: it.links,
        }));
        Ok(pb::RangeDigest {
            answer: Some(api.answer_poll(call, &reading, listed.is_empty()).await?),
            last: last.map(|id| id.to_string()).unwrap_or_default(),
            digest: digest(&entries),
            entries: listed,
            read_at: Some(from_ms(reading.now_ms)),
        })
    }
}

impl Api {
    /// The entries after an id, and the range's last id. That is never the id of anything hidden.
    fn range(
        &self,
        reading: &Reading,
        of_hits: bool,
        after: Option<AlertId>,
        gone: &Gone,
    ) -> ApiResult<(Entries, Option<AlertId>)> {
        let (view, viewer) = (&*reading.handle.view, &reading.viewer);
        let (mut entries, mut last, mut room) = (Entries::new(), None, Room::new(self.range_entries(), gone));
        let mut take = |id, entry: Option<Entry>| -> ApiResult<bool> {
            if let Some(entry) = entry {
                entries.insert(id, entry);
                room.take(0);
                last = room.is_over().then_some(id);
            }
            Ok(last.is_none())
        };
        if of_hits {
            scan_hits(view, Hits::Concerning(viewer), after, |id| {
                take(id, self.find_hit(reading, id)?.map(|it| Entry::of_hit(&it.hit)))
            })?;
        } else {
            // A store does not copy its own country's alerts.
            let country = party::canonical(&viewer.caller().country);
            let labels = self
                .labels(reading)
                .select(&reading.handle.meta, |it| viewer.sight(it) != Sight::Hidden && it.owner_party != country)?;
            scan_alerts(view, &Selection::new(labels, None), after, |id, stored| {
                let Some(stored) = stored else { return Ok(true) };
                take(id, Some(Entry::of_alert(stored.header.version, &self.links(reading, id, &stored)?)))
            })?;
        }
        Ok((entries, last))
    }
}

impl Operate for pb::GetLinksRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        if self.alert_ids.len() > PAGE_RECORDS_MAX {
            return Err(ApiError::field(
                "alert_ids",
                "TOO_MANY",
                format!("at most {PAGE_RECORDS_MAX} ids are allowed"),
            ));
        }
        let ids: Vec<_> = self.alert_ids.iter().map(|id| parse_id("alert_ids", id)).collect::<ApiResult<_>>()?;
        let (reading, finder) = (api.reading(call, None).await?, api.clone());
        let work = move |state: &Reading, _: &Gone| {
            let (mut found, mut disclosed) = (pb::AlertLinks::default(), Vec::new());
            for id in ids {
                let links = finder.find(state, id)?.map(|seen| finder.links(state, id, &seen.stored)).transpose()?;
                disclosed.extend(links.iter().flatten().filter_map(|link| given_link(link, id)));
                found.links.extend(links.into_iter().flatten());
                found.covered += 1;
                if found.links.len() >= PAGE_RECORDS_MAX {
                    break;
                }
            }
            Ok((found, disclosed))
        };
        let (reading, (found, disclosed)) = api.work_on(call, Class::Feed, reading, work).await?;
        let answer = match disclosed.is_empty() {
            true => api.answer_poll(call, &reading, true).await?,
            false => api.disclose(call, &reading, disclosed).await?,
        };
        Ok(pb::AlertLinks { answer: Some(answer), ..found })
    }
}

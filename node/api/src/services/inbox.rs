//! The hits that wait for a reply, most urgent first.

use std::collections::BTreeMap;

use alert_core::{
    alert::{AlertId, Sight, subject_name, time::from_ms},
    limits::PAGE_RECORDS_MAX,
    pb,
    state::{HitStatus, Hits, hit_subject, read_version, scan_hits},
};
use alert_runtime::limits::ANSWER_BYTES_MAX;
use prost::Message;

use super::hits::{Part, ShownHit, given};
use crate::{
    admission::Class,
    errors::{ApiError, ApiResult},
    pipeline::{
        api::Api,
        call::Call,
        read::Reading,
        redact::{Seen, parse_id},
        unary::Operate,
        worker::Gone,
    },
};

const IDS_MAX: usize = 100;

impl Operate for pb::GetInboxRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        if self.hit_ids.len() > IDS_MAX {
            return Err(ApiError::field("hit_ids", "TOO_MANY", format!("at most {IDS_MAX} ids are allowed")));
        }
        let ids: Vec<_> = self.hit_ids.iter().map(|id| parse_id("hit_ids", id)).collect::<ApiResult<_>>()?;
        let (reading, finder) = (api.reading(call, self.read.as_ref()).await?, api.clone());
        let limit = if self.limit == 0 { PAGE_RECORDS_MAX } else { PAGE_RECORDS_MAX.min(self.limit as usize) };
        let work = move |state: &Reading, gone: &Gone| finder.inbox(state, &ids, limit, gone);
        let (reading, inbox) = api.work_on(call, Class::Batch, reading, work).await?;
        let disclosed = inbox.entries.iter().flat_map(|it| &it.hit).map(given).collect();
        Ok(pb::Inbox { answer: Some(api.disclose(call, &reading, disclosed).await?), ..inbox })
    }
}

pub(super) fn abridged(hit: pb::Hit) -> pb::Hit {
    let report = hit.report.map(|it| pb::HitReport {
        place: it.place,
        time: it.time,
        contact: it.contact,
        ..Default::default()
    });
    pb::Hit { report, conversation: Vec::new(), receipt: String::new(), reason_not_possible: String::new(), ..hit }
}

impl Api {
    fn inbox(&self, reading: &Reading, ids: &[AlertId], limit: usize, gone: &Gone) -> ApiResult<pb::Inbox> {
        let (view, mut ranked) = (&*reading.handle.view, BTreeMap::new());
        let mut rank = |id| -> ApiResult<bool> {
            gone.check()?;
            // A hit may be listed only for a covert notice.
            if let Some(ShownHit { hit, status, part }) = self.find_hit(reading, id)?
                && (!ids.is_empty() || status.turn(&hit) != pb::HitTurn::Nobody)
            {
                let comes_first = part == Part::Reporter && status.has_notice();
                let is_unread = |it: &&pb::HitMessage| it.notice.as_ref().is_some_and(|it| it.is_unread);
                let unread = Vec::from_iter(hit.conversation.iter().filter(is_unread).cloned());
                ranked.insert((!comes_first, status.rank(&hit, &reading.rules), id), (abridged(hit), status, unread));
            }
            if ranked.len() > limit + 1 {
                ranked.pop_last();
            }
            Ok(true)
        };
        match ids {
            [] => scan_hits(view, Hits::Unanswered(&reading.viewer), None, rank)?,
            ids => ids.iter().try_for_each(|id| rank(*id).map(drop))?,
        }
        let (mut entries, mut bytes) = (Vec::new(), 0);
        while entries.len() < limit
            && bytes < ANSWER_BYTES_MAX
            && let Some((_, (hit, status, unread_notices))) = ranked.pop_first()
        {
            let alert = self.alert_seen(reading, &hit)?.unwrap_or_default();
            let (subject, core) = (subject_name(&alert, &reading.rules), alert.core.unwrap_or_default());
            let entry = pb::InboxEntry {
                turn: status.turn(&hit).into(),
                due_at: status.due_ms(&hit).map(from_ms),
                is_urgent: status.has_notice() || HitStatus::is_urgent(&hit, &reading.rules),
                officer: status.officer,
                subject,
                category: core.category,
                owner: core.owner,
                hit: Some(hit),
                unread_notices,
            };
            bytes += entry.encoded_len();
            entries.push(entry);
        }
        let open_findings = self.count_open_findings(reading, gone)?;
        Ok(pb::Inbox { answer: None, entries, is_truncated: !ranked.is_empty(), open_findings })
    }

    /// The redacted version that a hit is about, if it was visible to the viewer. The reporter must know whom
    /// it stopped, whatever the alert has become.
    fn alert_seen(&self, reading: &Reading, hit: &pb::Hit) -> ApiResult<Option<pb::Alert>> {
        let id = hit_subject(&hit.alert_id);
        let Some(stored) = read_version(&*reading.handle.view, id, hit.version_seen)? else { return Ok(None) };
        match self.sight(reading, &stored.header)? {
            Sight::Hidden => Ok(None),
            sight => Ok(self.record(reading, &Seen { id, sight, stored })?.alert),
        }
    }
}

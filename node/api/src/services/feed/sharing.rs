//! Tracks the feed position that each caller acknowledges, and checks it against the agreement's sharing timescale.

use std::time::Duration;

use alert_core::{
    alert::{Agreement, Sight, Viewer, time::from_ms},
    pb,
    state::{Acknowledgement, Change, FeedEntries, command::Command, read_acknowledgement, read_acknowledgements},
};
use alert_runtime::{
    backend::{Deadline, Level},
    limits::{PAGE_SCAN_TIME_MAX, SCAN_ENTRIES_PER_CHECK},
};

use super::{
    cursor::open_cursor,
    event::{as_told, is_compacted},
};
use crate::{
    admission::Class,
    errors::{ApiError, ApiResult, ErrorCode, duration},
    pipeline::{api::Api, call::Call, read::Reading, unary::Operate, worker::Gone},
};

impl Operate for pb::AcknowledgeRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let revision = open_cursor(api, &self.cursor)?.revision;
        // Under an agreement in force, as far as a quorum knows.
        let reading = api.reading_at(call, Level::Linearizable).await?;
        if revision > reading.handle.meta.revision {
            return Err(ApiError::plain(ErrorCode::TokenFromFuture));
        }
        let agreement = reading.agreement.as_ref().map(|agreement| agreement.id.clone()).unwrap_or_default();
        let held = read_acknowledgement(&*reading.handle.view, &agreement, call.caller())?;
        // A copy that acknowledges for the first time has waited for nothing yet.
        let oldest_ms = match held.filter(|held| held.revision < revision) {
            None => None,
            Some(held) => {
                let (looking, state) = (api.clone(), reading.clone());
                let work = move |gone: &Gone| looking.first_shared(&state, &held, revision, gone);
                api.work(call, Class::Feed, work).await?
            }
        };
        let rules_revision = reading.handle.meta.rules_revision;
        let command = Command::AcknowledgeFeed { agreement, revision, oldest_ms };
        let done = api.propose(call, rules_revision, command).await?;
        Ok(pb::AcknowledgeResponse { answer: Some(api.written(call, &done).await?) })
    }
}

impl Api {
    /// Replicated time of the first change after those that `held` acknowledges, up to revision `until`, that concerns what
    /// the viewer may see. Where changes after them are no longer kept, any of these may have been one, and as old as the
    /// acknowledgement. Where there are more than there is time for, the first that was not looked at counts as one.
    fn first_shared(
        &self,
        reading: &Reading,
        held: &Acknowledgement,
        until: u64,
        gone: &Gone,
    ) -> ApiResult<Option<u64>> {
        if is_compacted(reading, held.revision) {
            return Ok(Some(held.at_ms));
        }
        let labels = self.labels(reading);
        let mut entries = FeedEntries::after(&*reading.handle.view, held.revision)?;
        let (mut looked_at, late) = (0usize, Deadline::now() + PAGE_SCAN_TIME_MAX);
        while let Some((revision, entry)) = entries.next_entry()? {
            gone.check()?;
            if revision > until {
                break;
            }
            looked_at += 1;
            if looked_at.is_multiple_of(SCAN_ENTRIES_PER_CHECK) && Deadline::now() >= late {
                return Ok(Some(entry.at_ms));
            }
            let Change::Alert { before, after, .. } = as_told(self, reading, revision, entry.change)? else { continue };
            for label in [before, after].into_iter().flatten() {
                if reading.viewer.sight(&*labels.get(label)?) != Sight::Hidden {
                    return Ok(Some(entry.at_ms));
                }
            }
        }
        Ok(None)
    }

    /// How far each caller is whom an agreement covers.
    pub(crate) async fn acknowledgements(
        &self,
        call: &Call,
        reading: &Reading,
        agreement: &pb::Agreement,
    ) -> ApiResult<Vec<pb::FeedAcknowledgement>> {
        let timescale = agreement.sharing_timescale.and_then(|timescale| Duration::try_from(timescale).ok());
        let mut told = Vec::new();
        for (caller, kept) in read_acknowledgements(&*reading.handle.view, &agreement.id)? {
            let viewer = Viewer::of_authority(caller.clone(), Some(Agreement::new(agreement)), &reading.rules);
            // Nothing is shared with a caller whom the agreement no longer covers.
            if viewer.agreement().is_none() {
                continue;
            }
            let (api, mut state, held) = (self.clone(), reading.clone(), kept.clone());
            state.viewer = viewer.into();
            let work = move |gone: &Gone| api.first_shared(&state, &held, u64::MAX, gone);
            let waiting = self.work(call, Class::Feed, work).await?;
            let waiting = waiting.map(|since_ms| Duration::from_millis(reading.now_ms.saturating_sub(since_ms)));
            told.push(pb::FeedAcknowledgement {
                authority: caller.authority,
                system: caller.system,
                ..told_of(&kept, waiting, timescale)
            });
        }
        Ok(told)
    }
}

fn told_of(kept: &Acknowledgement, waiting: Option<Duration>, timescale: Option<Duration>) -> pb::FeedAcknowledgement {
    let slowest = Duration::from_millis(kept.slowest_ms);
    pb::FeedAcknowledgement {
        first_acknowledged_at: Some(from_ms(kept.since_ms)),
        acknowledged_at: Some(from_ms(kept.at_ms)),
        slowest: Some(duration(slowest)),
        slowest_acknowledged_at: (kept.slowest_at_ms > 0).then(|| from_ms(kept.slowest_at_ms)),
        oldest_waiting: waiting.map(duration),
        within_timescale: timescale.map(|most| slowest <= most && waiting.is_none_or(|waiting| waiting <= most)),
        ..Default::default()
    }
}

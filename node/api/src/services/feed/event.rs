//! Turns a range of feed entries into events for one caller.
//!
//! A revision that makes or keeps an alert visible to the watch is an upsert. A revision that hides it (deletion,
//! erasure, restriction or a label change) is a removal, and all removals look the same. An alert that has since been
//! cancelled or suspended is never shown: an older version of an alert that is no longer visible is also reported as a
//! removal. An attachment added after its alert is an upsert of the existing version, for callers that may fetch it.
//! So is a link that comes or goes, for a partner's store that sees both alerts.

use std::{collections::BTreeMap, sync::Arc};

use alert_core::{
    alert::{AlertId, LabelId, Sight, StoredAlert},
    pb,
    state::{
        Change, FeedEntries,
        family::{self, Family},
    },
};
use alert_runtime::{
    backend::Deadline,
    limits::{ANSWER_BYTES_MAX, PAGE_SCAN_TIME_MAX, SCAN_ENTRIES_PER_CHECK, WATCH_EVENTS_PER_MESSAGE},
};

use super::cursor::{Scope, feed_cursor};
use crate::{
    errors::ApiResult,
    pipeline::{
        api::Api,
        read::Reading,
        redact::{Seen, given_record, size},
        worker::Gone,
    },
    services::alerts::Filter,
};

/// What was found among the changes of one stretch.
#[derive(Default)]
pub struct Stretch {
    pub events: Vec<pb::FeedEvent>,
    pub disclosed: Vec<pb::AuditDisclosure>,
    /// Looked at up to here.
    pub read: u64,
}

/// Somebody's look at a state.
pub struct Look {
    pub api: Api,
    pub reading: Reading,
    pub filter: Arc<Filter>,
    pub scope: Scope,
    /// What each label that was met is for this caller.
    sights: BTreeMap<LabelId, Sight>,
}

impl Look {
    /// At this state, with this filter.
    pub fn new(api: Api, reading: Reading, filter: Arc<Filter>, scope: Scope) -> Self {
        Self { api, reading, filter, scope, sights: BTreeMap::new() }
    }

    /// The changes after `after`, as far as one message takes: so many events, so many bytes or so much time. Not so many
    /// changes, or the ends of messages would tell how many are hidden.
    pub fn stretch(&mut self, after: u64, gone: &Gone) -> ApiResult<Stretch> {
        let mut stretch = Stretch { read: after, ..Stretch::default() };
        let reading = self.reading.clone();
        let mut entries = FeedEntries::after(&*reading.handle.view, after)?;
        let (mut looked_at, mut bytes) = (0usize, 0);
        let until = Deadline::now() + PAGE_SCAN_TIME_MAX;
        while stretch.events.len() < WATCH_EVENTS_PER_MESSAGE && bytes < ANSWER_BYTES_MAX {
            gone.check()?;
            let Some((revision, entry)) = entries.next_entry()? else {
                // Nothing after it in this state: revisions without an entry of their own are behind us too.
                stretch.read = self.reading.handle.meta.revision;
                return Ok(stretch);
            };
            if let Change::Alert { id, version, before, after } = as_told(&self.api, &reading, revision, entry.change)?
                && let Some(change) = self.event(id, version, before, after)?
            {
                if let pb::feed_event::Change::Upsert(record) = &change {
                    bytes += size(record);
                    stretch.disclosed.extend(given_record(id, record));
                }
                stretch.events.push(pb::FeedEvent {
                    cursor: feed_cursor(&self.api, revision, self.scope),
                    alert_id: id.to_string(),
                    change: Some(change),
                });
            }
            stretch.read = revision;
            looked_at += 1;
            if looked_at.is_multiple_of(SCAN_ENTRIES_PER_CHECK) && Deadline::now() >= until {
                break;
            }
        }
        Ok(stretch)
    }

    /// What one change of an alert is for this caller.
    fn event(
        &mut self,
        id: AlertId,
        version: u64,
        before: Option<LabelId>,
        after: Option<LabelId>,
    ) -> ApiResult<Option<pb::feed_event::Change>> {
        let removal = pb::feed_event::Change::Removal(pb::FeedRemoval {});
        let (was_seen, sight) = (self.sight(before)? != Sight::Hidden, self.sight(after)?);
        if sight == Sight::Hidden {
            return Ok(was_seen.then_some(removal));
        }
        let Some(stored) = self.version(id, version)? else { return Ok(Some(removal)) };
        let record = self.api.record(&self.reading, &Seen { id, sight, stored })?;
        Ok(Some(pb::feed_event::Change::Upsert(record)))
    }

    /// What the caller sees of an alert under a label; nothing of one that the filter leaves out.
    fn sight(&mut self, label: Option<LabelId>) -> ApiResult<Sight> {
        let Some(label) = label else { return Ok(Sight::Hidden) };
        if let Some(sight) = self.sights.get(&label) {
            return Ok(*sight);
        }
        let value = self.api.labels(&self.reading).get(label)?;
        let sight = if self.filter.takes(&value) { self.reading.viewer.sight(&value) } else { Sight::Hidden };
        self.sights.insert(label, sight);
        Ok(sight)
    }

    /// A version of an alert, unless the alert has gone out of the caller's sight since.
    fn version(&self, id: AlertId, version: u64) -> ApiResult<Option<StoredAlert>> {
        let Some(current) = self.api.find(&self.reading, id)? else { return Ok(None) };
        if current.stored.header.version == version {
            return Ok(Some(current.stored));
        }
        let bytes = self.reading.handle.view.get(Family::History, &family::history(id, version))?;
        Ok(bytes.map(|bytes| StoredAlert::decode(&bytes)).transpose()?)
    }
}

/// The change of `revision` as the feed tells it: an attachment that the viewer may fetch now as the version that its alert
/// has, once more. Where the alert has changed since, the later change tells of both.
pub fn as_told(api: &Api, reading: &Reading, revision: u64, change: Change) -> ApiResult<Change> {
    let is_store = reading.agreement.is_some() && reading.viewer.purpose().is_none();
    let (id, hash) = match change {
        Change::Attachment { alert, hash } => (alert, Some(hash)),
        // If the other alert has changed since, it may have been hidden at the time. Its own event has the same effect.
        Change::Linked { ends: (id, other) }
            if is_store && api.find(reading, other)?.is_some_and(|it| it.stored.header.revision < revision) =>
        {
            (id, None)
        }
        _ => return Ok(change),
    };
    let Some(seen) = api.find(reading, id)? else { return Ok(change) };
    let header = &seen.stored.header;
    if header.revision > revision
        || hash.map(|hash| api.shown_attachment(reading, &seen, &hash)).transpose()? == Some(None)
    {
        return Ok(change);
    }
    let label = Some(header.label);
    Ok(Change::Alert { id, version: header.version, before: label, after: label })
}

/// True when changes after `revision` are no longer kept.
pub fn is_compacted(reading: &Reading, revision: u64) -> bool {
    revision + 1 < reading.handle.meta.feed_compacted_before
}

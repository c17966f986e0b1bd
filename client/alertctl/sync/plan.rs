//! Compares the list with the source's alerts in the store.

use std::collections::HashMap;

use alert_base::{spelling::fold, time::field_ms};
use alert_client::{Gap, StreamExt, Timestamp, codes, pb};
use alert_formats::lists::Destination;

use super::{
    list::{Key, List, source, take_digest, temporary_file_failed},
    loss::{Details, Loss},
};
use crate::{App, exit::Failure};

/// A stored alert that has not ended.
pub struct Held {
    pub id: String,
    pub key: Key,
    /// Its internal section, which stays unless the entry has one.
    pub notes: Option<Box<pb::InternalSection>>,
    digest: Option<u128>,
    source_version: u64,
    is_due: bool,
    details: Details,
}

impl Held {
    pub fn is_synchronised(&self) -> bool {
        self.digest.is_some()
    }
}

/// An entry to write, with the stored alert that it replaces.
#[derive(Debug, Clone, Copy)]
pub struct Write {
    pub entry: usize,
    pub held: Option<usize>,
}

/// The difference. Numbers are indexes into [`Plan::held`] and [`List::entries`].
#[derive(Default)]
pub struct Plan {
    /// The cluster's country.
    pub home: String,
    pub held: Vec<Held>,
    pub writes: Vec<Write>,
    /// Still listed, and in the second half of their retention period.
    pub due: Vec<usize>,
    pub gone: Vec<usize>,
    /// Not listed either, but no sync has written them.
    pub of_others: Vec<usize>,
    pub unchanged: usize,
    pub loss: Loss,
    /// The date of the newest published list that wrote an alert.
    newest_date: Option<Timestamp>,
    /// The reference of an entry with a lower source version than its alert.
    older_entry: Option<String>,
}

impl Plan {
    pub async fn new(app: &App, destination: &Destination, list: &mut List) -> Result<Self, Failure> {
        let mut plan = Self { home: app.home().await?, ..Self::default() };
        let states = [pb::AlertState::Active, pb::AlertState::Waiting, pb::AlertState::Scheduled].map(Into::into);
        let filter =
            pb::AlertFilter { sources: vec![destination.source.clone()], states: states.into(), ..Default::default() };
        // A stale read would miss alerts to remove, whatever --read-level says.
        let read = Some(pb::ReadOptions { level: pb::ReadLevel::Linearizable.into(), ..Default::default() });
        let (client, gaps) = app.client.with_gaps();
        let mut pages =
            client.export(pb::ExportRequest { filter: Some(filter), read: read.clone(), ..Default::default() });
        let authority = destination.code("authority", &destination.authority);
        let is_gateway = authority.and_then(|entry| entry.attributes.get("gateway")).is_some_and(|it| it == "true");
        let own = fold(&destination.authority);
        let now_ms = u64::try_from(jiff::Timestamp::now().as_millisecond()).unwrap_or_default();
        while let Some(page) = pages.next().await {
            let records = match page {
                // No alert has this source yet.
                Err(error)
                    if error.code == codes::UNKNOWN_CODE
                        && error.faults.iter().any(|it| it.field_path == "filter.sources") =>
                {
                    break;
                }
                page => page?.records,
            };
            for record in records {
                let (info, alert) = (record.info.unwrap_or_default(), record.alert.unwrap_or_default());
                let key = Key::of(&alert);
                let is_kept_by_caller = if key.party == plan.home { key.authority == own } else { is_gateway };
                if is_kept_by_caller {
                    plan.hold(list, key, info, alert, now_ms).map_err(temporary_file_failed)?;
                }
            }
        }
        // The export of a withheld source that no code list has fails without a gap.
        client.sources(pb::ListSourcesRequest { read, ..Default::default() }).await?;
        let is_own = |gap: &Gap| gap.source.eq_ignore_ascii_case(&destination.source);
        if let Some(gap) = gaps.take().into_iter().find(|it| it.code == Gap::SOURCE_WITHHELD && is_own(it)) {
            list.partial = Some(format!("the source's alerts cannot be listed: {}", gap.reason));
        }
        plan.compare(list);
        Ok(plan)
    }

    fn hold(
        &mut self,
        list: &mut List,
        key: Key,
        info: pb::RecordInfo,
        mut alert: pb::Alert,
        now_ms: u64,
    ) -> std::io::Result<()> {
        let digest = take_digest(&mut alert);
        let source = source(&alert).cloned().unwrap_or_default();
        if digest.is_some() && list.format.is_some() {
            self.newest_date = self.newest_date.into_iter().chain(source.source_changed_at).max_by_key(|it| it.seconds);
        }
        if list.is_delta {
            keep_documents(list, &key, &alert)?;
        }
        let is_due = is_due(&alert, now_ms);
        let details = Details::of(&alert);
        let notes = alert.internal.map(Box::new);
        let source_version = source.source_version;
        self.held.push(Held { id: info.id, key, notes, digest, source_version, is_due, details });
        Ok(())
    }

    fn compare(&mut self, list: &List) {
        let by_key =
            self.held.iter().enumerate().filter_map(|(index, held)| Some((*list.by_key.get(&held.key)?, index)));
        let mut held_of: HashMap<usize, usize> = by_key.collect();
        for (index, held) in self.held.iter().enumerate() {
            let reference = &held.key.reference;
            let merged_into = list.formerly(reference);
            // An entry with a new reference keeps its alert, unless it has one already.
            let mut is_renamed = || merged_into.is_some_and(|entry| *held_of.entry(*entry).or_insert(index) == index);
            let is_listed = list.by_key.contains_key(&held.key) || list.unreadable.contains(reference) || is_renamed();
            if !is_listed && (!list.is_delta || merged_into.is_some() || list.deleted.contains(reference)) {
                if held.is_synchronised() { &mut self.gone } else { &mut self.of_others }.push(index);
            } else if held.is_due {
                self.due.push(index);
            }
        }
        for (held, entry) in self.held.iter().map(|held| (held, list.by_key.get(&held.key))) {
            let changed = entry.map(|entry| &list.entries[*entry]).filter(|listed| held.digest != Some(listed.digest));
            self.loss.add(held.details, changed.map_or(held.details, |listed| listed.details));
        }
        for (entry, listed) in list.entries.iter().enumerate() {
            let index = held_of.get(&entry).copied();
            let held = index.map(|index| &self.held[index]);
            if held.is_some_and(|held| listed.source_version < held.source_version) {
                self.older_entry.get_or_insert_with(|| listed.reference.clone());
            }
            if held.is_some_and(|held| held.digest == Some(listed.digest)) {
                self.unchanged += 1;
            } else {
                self.writes.push(Write { entry, held: index });
            }
        }
    }

    /// Why the list is older than the store's. The alerts' dates count too, because a sync may have gone unrecorded.
    pub fn older(&self, list: &List, recorded: Option<Timestamp>) -> Option<String> {
        let newest = recorded.into_iter().chain(self.newest_date).max_by_key(|date| date.seconds);
        if let Some((date, newest)) = list.date.zip(newest).filter(|(date, newest)| date.seconds < newest.seconds) {
            return Some(format!("the list of {date} is older than the store's of {newest}"));
        }
        self.older_entry
            .as_ref()
            .map(|entry| format!("the list is older than the store's: {entry} has a lower version"))
    }
}

/// True in the second half of the retention period, unless the owner has set an end of its own.
fn is_due(alert: &pb::Alert, now_ms: u64) -> bool {
    let (Some(core), Some(lifecycle)) = (&alert.core, &alert.lifecycle) else { return false };
    let has_own_end = core.requested_expiry.is_some()
        || !core.parent_alert_id.is_empty()
        || core.decision.as_ref().is_some_and(|decision| decision.ends_at.is_some());
    let extended = lifecycle.extensions.last().and_then(|extension| field_ms(&extension.recorded_at));
    let period = field_ms(&lifecycle.valid_from).max(extended).zip(field_ms(&lifecycle.expires_at));
    !has_own_end && period.is_some_and(|(start, end)| now_ms > start.midpoint(end))
}

/// A delta lists a person and a passport separately, and repeats neither when only the other changes. So the new
/// content is the listed or else the stored alert, with the documents of both.
fn keep_documents(list: &mut List, key: &Key, held: &pb::Alert) -> std::io::Result<()> {
    let entry = list.by_key.get(key).or_else(|| list.formerly(&key.reference)).copied();
    let added = list.documents.remove(&key.reference).unwrap_or_default();
    let mut alert = match entry {
        Some(entry) => list.entries[entry].slot.read(&list.file)?,
        None if added.is_empty() || list.deleted.contains(&key.reference) => return Ok(()),
        None => held.clone(),
    };
    let stored = held.identities.iter().flat_map(|section| &section.identities).flat_map(|it| it.documents.clone());
    let identities = alert.identities.as_mut().map(|section| &mut section.identities[..]).unwrap_or_default();
    let mut is_changed = false;
    for document in stored.chain(added) {
        let is_known = identities.iter().flat_map(|it| &it.documents).any(|known| known.number == document.number);
        if let Some(first) = identities.first_mut().filter(|_| !is_known) {
            first.documents.push(document);
            is_changed = true;
        }
    }
    if is_changed {
        let listed = list.store(alert)?;
        match entry {
            Some(entry) => list.entries[entry] = listed,
            None => {
                list.by_key.insert(key.clone(), list.entries.len());
                list.entries.push(listed);
            }
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use alert_base::time::from_ms;

    use super::*;

    #[test]
    fn an_alert_is_renewed_once_in_the_second_half_of_its_period() {
        let lifecycle =
            pb::Lifecycle { valid_from: Some(from_ms(0)), expires_at: Some(from_ms(36)), ..Default::default() };
        let mut alert = pb::Alert { core: Some(pb::Core::default()), lifecycle: Some(lifecycle), ..Default::default() };
        assert_eq!([18, 19].map(|now| is_due(&alert, now)), [false, true]);
        let lifecycle = alert.lifecycle.as_mut().unwrap();
        lifecycle.extensions.push(pb::Extension { recorded_at: Some(from_ms(20)), ..Default::default() });
        lifecycle.expires_at = Some(from_ms(56));
        assert_eq!([38, 39].map(|now| is_due(&alert, now)), [false, true]);
        alert.core.as_mut().unwrap().requested_expiry = Some(from_ms(56));
        assert!(!is_due(&alert, 39), "the owner's own end stays");
    }
}

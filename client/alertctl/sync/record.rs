//! Keeps the source's record, from which reads report that the source is stale or lacks entries.

use alert_base::limits::LIST_ITEMS_MAX;
use alert_client::{pb, prost::Message};
use alert_formats::lists::Destination;

use crate::{App, exit::Failure};

/// Bounds the request, whatever the file holds.
const ENTRY_BYTES_MAX: usize = 2048;

/// The entries of a list that are not stored.
#[derive(Default)]
pub struct Missing {
    pub count: u64,
    /// Only the fields that decide which reads they concern, without repeats.
    entries: Vec<pb::Alert>,
}

impl Missing {
    /// `None` for an entry that cannot be read.
    pub fn add(&mut self, alert: Option<pb::Alert>) {
        self.count += 1;
        let pb::Alert { core, identities, objects, .. } = alert.unwrap_or_default();
        let pb::Core { owner, category, handling, distribution, jurisdictions, purposes, subject_kind, .. } =
            core.unwrap_or_default();
        let owner = owner.map(|it| pb::Owner { party: it.party, ..Default::default() });
        let objects = objects.unwrap_or_default().objects.into_iter();
        let mut objects = Vec::from_iter(objects.map(|it| pb::Object { class: it.class, ..Default::default() }));
        objects.dedup();
        // A kind of subject narrows the gap. With names, an entry about an object may be meant for a person. Of several
        // classes, one may be misspelt.
        let is_object = subject_kind == pb::SubjectKind::Object as i32;
        let has_names = identities.is_some_and(|it| it != pb::IdentitySection::default());
        let is_plain = if is_object { !has_names && objects.len() == 1 } else { objects.is_empty() };
        let subject_kind = if is_plain { subject_kind } else { 0 };
        let coarse = pb::Core { category, handling, ..Default::default() };
        let exact = pb::Core { owner, distribution, jurisdictions, purposes, subject_kind, ..coarse.clone() };
        // With fewer fields, more callers learn of the gap.
        for (core, objects, room) in [
            (Some(exact), Some(pb::ObjectSection { objects }), LIST_ITEMS_MAX / 2),
            (Some(coarse), None, LIST_ITEMS_MAX - 1),
            (None, None, LIST_ITEMS_MAX),
        ] {
            let entry = pb::Alert { core, objects, ..Default::default() };
            if self.entries.contains(&entry) {
                return;
            }
            if self.entries.len() < room && entry.encoded_len() <= ENTRY_BYTES_MAX {
                return self.entries.push(entry);
            }
        }
    }
}

pub struct Record<'a> {
    app: &'a App,
    source: String,
    /// As it was before this sync.
    pub before: Option<pb::SourceRecord>,
    /// The revision at which it was read.
    revision: u64,
    /// False before feature version 6.
    pub records_steps: bool,
}

impl<'a> Record<'a> {
    pub async fn read(app: &'a App, Destination { source, authority, .. }: &Destination) -> Result<Self, Failure> {
        let response = app.client.sources(pb::ListSourcesRequest::default()).await?;
        let is_ours = |it: &pb::SourceRecord| it.source.eq_ignore_ascii_case(source) && it.authority == *authority;
        let before = response.sources.into_iter().find(is_ours);
        let revision = response.answer.map_or(0, |it| it.revision);
        Ok(Self { app, source: source.clone(), before, revision, records_steps: response.records_steps })
    }

    pub async fn put_max_age(&self, max_age: prost_types::Duration) -> Result<(), Failure> {
        let request =
            pb::PutSourceRequest { source: self.source.clone(), max_age: Some(max_age), ..Default::default() };
        self.app.client.put_source(request).await?;
        Ok(())
    }

    /// With `replace`, no other entry is missing. A complete `sync` is recorded in the same step.
    pub async fn put_gap(&self, missing: &Missing, replace: bool, sync: Option<pb::SourceSync>) -> Result<(), Failure> {
        let replaces = replace.then_some(self.revision);
        let (source, entries) = (self.source.clone(), missing.entries.clone());
        let request = pb::PutSourceGapRequest {
            context: None,
            source,
            missing: missing.count,
            entries,
            replaces,
            sync,
            step: None,
        };
        self.app.client.put_source_gap(request).await?;
        Ok(())
    }

    /// Records the start of a sync with the entries that it must write, or its end.
    pub async fn put_step(&self, step: pb::SyncStep, pending: &Missing) -> Result<(), Failure> {
        if self.records_steps {
            let (source, missing, entries) = (self.source.clone(), pending.count, pending.entries.clone());
            let request = pb::PutSourceGapRequest { source, missing, entries, step: Some(step), ..Default::default() };
            self.app.client.put_source_gap(request).await?;
        }
        Ok(())
    }

    /// True if the source has had neither a complete sync nor a gap.
    pub fn is_new(&self) -> bool {
        self.before.as_ref().is_none_or(|it| it.synced_at.is_none()) && self.rejected_before() == 0
    }

    fn rejected_before(&self) -> u64 {
        self.before.as_ref().and_then(|it| it.last_sync).map_or(0, |it| it.rejected)
    }
}

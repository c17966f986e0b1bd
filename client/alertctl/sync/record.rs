//! Keeps the source's record, from which reads report that the source is stale or lacks entries.

use std::collections::BTreeSet;

use alert_client::{pb, tonic::Code};
use alert_formats::lists::Destination;

use crate::{App, exit::Failure, output::say};

/// The entries of a list that are not stored.
#[derive(Default)]
pub struct Missing {
    pub count: u64,
    /// An empty text is an unknown category.
    categories: BTreeSet<String>,
}

impl Missing {
    /// `None` for an entry that cannot be read.
    pub fn add(&mut self, alert: Option<pb::Alert>) {
        self.count += 1;
        let category = alert.and_then(|alert| alert.core?.category).unwrap_or_default().value;
        let fits = self.categories.len() < alert_base::limits::LIST_ITEMS_MAX
            && category.len() <= alert_base::limits::CODE_BYTES_MAX;
        self.categories.insert(if fits { category } else { String::new() });
    }
}

pub struct Record<'a> {
    app: &'a App,
    source: String,
    /// As it was before this sync.
    pub before: Option<pb::SourceRecord>,
}

impl<'a> Record<'a> {
    /// `None` while the cluster has no source records, during an upgrade.
    pub async fn read(
        app: &'a App,
        Destination { source, authority, .. }: &Destination,
    ) -> Result<Option<Self>, Failure> {
        let response = match app.client.sources(pb::ListSourcesRequest::default()).await {
            Err(error) if error.grpc == Code::Unimplemented => return Ok(None),
            response => response?,
        };
        let is_ours = |it: &pb::SourceRecord| it.source.eq_ignore_ascii_case(source) && it.authority == *authority;
        let before = response.sources.into_iter().find(is_ours);
        Ok(response.is_enabled.then(|| Self { app, source: source.clone(), before }))
    }

    pub async fn put(
        &self,
        sync: Option<pb::SourceSync>,
        max_age: Option<prost_types::Duration>,
    ) -> Result<(), Failure> {
        self.app
            .client
            .put_source(pb::PutSourceRequest { source: self.source.clone(), sync, max_age, ..Default::default() })
            .await?;
        Ok(())
    }

    /// With `replace`, no other entry is missing. A complete `sync` is recorded in the same step.
    pub async fn put_gap(&self, missing: &Missing, replace: bool, sync: Option<pb::SourceSync>) -> Result<(), Failure> {
        let (source, categories) = (self.source.clone(), missing.categories.iter().cloned().collect());
        let request =
            pb::PutSourceGapRequest { context: None, source, missing: missing.count, categories, replace, sync };
        match self.app.client.put_source_gap(request).await {
            Err(error) if error.grpc == Code::Unimplemented => {}
            response => return Ok(response.map(drop)?),
        }
        // An older node can only record a sync, which would make an existing source fresh.
        if sync.is_none() && self.before.is_some() {
            say("warning: the missing entries are not recorded, so searches may NOT report them: upgrade every node, \
                 then sync again");
            return Ok(());
        }
        let rejected = if replace { missing.count } else { missing.count.max(self.rejected_before()) };
        self.put(Some(pb::SourceSync { rejected, ..sync.unwrap_or_default() }), None).await
    }

    pub fn rejected_before(&self) -> u64 {
        self.before.as_ref().and_then(|it| it.last_sync).map_or(0, |it| it.rejected)
    }
}

//! The alert filter of a list, export or watch. Every condition except expiry is evaluated on the label alone.

use std::collections::BTreeSet;

use alert_core::{
    alert::{Label, StoredAlert, Viewer, party, sections, time::field_ms},
    limits::SEARCH_BYTES_MAX,
    pb,
};
use prost::Message;

use crate::api::{
    errors::{ApiError, ApiResult},
    pipeline::redact::time_ms,
};

/// `pb::AlertFilter` as sets; an empty set takes everything.
#[derive(Debug, Clone, Default)]
pub(crate) struct Filter {
    categories: BTreeSet<String>,
    object_classes: BTreeSet<String>,
    owners: BTreeSet<String>,
    states: BTreeSet<i32>,
    sources: BTreeSet<String>,
    expires_before_ms: Option<u64>,
}

impl Filter {
    /// From the contract; absent = everything.
    pub fn new(filter: Option<&pb::AlertFilter>) -> ApiResult<Self> {
        let Some(filter) = filter else { return Ok(Self::default()) };
        if filter.encoded_len() > SEARCH_BYTES_MAX {
            return Err(ApiError::field("filter", "TOO_LARGE", format!("must be at most {SEARCH_BYTES_MAX} bytes")));
        }
        let values = |codes: &[pb::Code]| codes.iter().map(|code| code.value.clone()).collect();
        Ok(Self {
            categories: values(&filter.categories),
            object_classes: values(&filter.object_classes),
            owners: filter.owners.iter().map(|owner| party::canonical(&owner.code)).collect(),
            states: filter.states.iter().copied().collect(),
            sources: filter.sources.iter().cloned().collect(),
            expires_before_ms: time_ms("filter.expires_before", &filter.expires_before)?,
        })
    }

    /// Refuses to sort alerts by what the viewer is not shown of them: which ones it got would say it all the same.
    pub fn check_rights(&self, viewer: &Viewer) -> ApiResult<()> {
        let sees_objects = viewer.agreement().is_none_or(|agreement| agreement.record_field("objects"));
        if sees_objects || self.object_classes.is_empty() {
            return Ok(());
        }
        let message = "the agreement does not allow reading an alert's objects or filtering by them";
        Err(ApiError::field("filter.object_classes", "INVALID", message))
    }

    /// True when it looks at more than the label.
    pub fn needs_record(&self) -> bool {
        self.expires_before_ms.is_some()
    }

    /// What the label says.
    pub fn takes(&self, label: &Label) -> bool {
        let named = |set: &BTreeSet<String>, value: &String| set.is_empty() || set.contains(value);
        named(&self.categories, &label.category)
            && named(&self.owners, &label.owner_party)
            && named(&self.sources, &label.source)
            && (self.states.is_empty() || self.states.contains(&label.state))
            && (self.object_classes.is_empty() || !self.object_classes.is_disjoint(&label.object_classes))
    }

    /// What the record says beyond its label.
    pub fn takes_record(&self, stored: &StoredAlert) -> ApiResult<bool> {
        let Some(before) = self.expires_before_ms else { return Ok(true) };
        let lifecycle: pb::Lifecycle = stored.section(sections::LIFECYCLE)?;
        Ok(field_ms(&lifecycle.expires_at).is_some_and(|expires| expires < before))
    }
}

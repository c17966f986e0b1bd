//! The references of alerts and the readable names of officers, which audit records do not hold.

use std::collections::{BTreeMap, BTreeSet};

use alert_client::pb;

use crate::{App, exit::Failure, output::say};

/// The most alerts, and the most officers, that one call describes.
const NAMES_MAX: usize = 1000;

/// An officer as audit records name one. Without `verified_by`, the name is only the caller's claim.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Officer {
    pub officer_ref: String,
    pub verified_by: String,
}

impl Officer {
    pub fn of(record: &pb::AuditRecord) -> Self {
        let officer_ref = record.context.as_ref().map(|it| it.officer_ref.clone()).unwrap_or_default();
        Self { officer_ref, verified_by: record.officer_verified_by.clone() }
    }
}

#[derive(Default)]
pub struct Names {
    references: BTreeMap<String, String>,
    officers: BTreeMap<Officer, String>,
}

/// Reads the node's own state, so that it needs no quorum. The description is empty if the call fails.
pub async fn describe(app: &App, request: pb::DescribeAuditRequest) -> pb::AuditDescription {
    let read = Some(pb::ReadOptions { level: pb::ReadLevel::Local.into(), ..Default::default() });
    app.client.describe_audit(pb::DescribeAuditRequest { read, ..request }).await.unwrap_or_else(|error| {
        say(format_args!("warning: failed to look up names and accepted gaps: {error}"));
        Default::default()
    })
}

/// Replaces an alert's reference with its id, and an authority's name with its code.
pub async fn resolve(app: &App, context: Option<pb::CallContext>, filter: &mut pb::AuditFilter) -> Result<(), Failure> {
    let is_id = filter.alert_id.is_empty() || uuid::Uuid::parse_str(&filter.alert_id).is_ok();
    let reference = if is_id { String::new() } else { filter.alert_id.clone() };
    let authority_name = filter.caller.as_ref().map(|it| it.authority.clone()).unwrap_or_default();
    if reference.is_empty() && authority_name.is_empty() {
        return Ok(());
    }
    let request = pb::DescribeAuditRequest { context, reference, authority_name, ..Default::default() };
    let found = describe(app, request).await;
    if let Some(caller) = filter.caller.as_mut().filter(|_| !found.authority.is_empty()) {
        caller.authority = found.authority;
    }
    match &found.alerts_with_reference[..] {
        [id] => filter.alert_id.clone_from(id),
        // An alert of a live source.
        [] if is_id || filter.alert_id.contains(':') => {}
        [] => {
            return Err(Failure::failed(
                "this is no alert id, and no alert with this reference was found; an alert that is covert, blocked or \
                 erased, or has a handling code, needs its id",
            ));
        }
        ids => {
            return Err(Failure::failed(format!(
                "several alerts have this reference; ask for each: {}",
                ids.join(", ")
            )));
        }
    }
    Ok(())
}

impl Names {
    pub async fn look_up(
        app: &App,
        context: Option<pb::CallContext>,
        alert_ids: BTreeSet<String>,
        officers: BTreeSet<Officer>,
    ) -> Self {
        let alert_ids = Vec::from_iter(alert_ids.into_iter().take(NAMES_MAX));
        let verified = Vec::from_iter(officers.into_iter().filter(|it| !it.verified_by.is_empty()).take(NAMES_MAX));
        if alert_ids.is_empty() && verified.is_empty() {
            return Self::default();
        }
        let to_wire = |Officer { officer_ref, verified_by }| pb::AuditOfficer { officer_ref, verified_by };
        let officers = verified.iter().cloned().map(to_wire).collect();
        let request =
            pb::DescribeAuditRequest { context, alert_ids: alert_ids.clone(), officers, ..Default::default() };
        let found = describe(app, request).await;
        Self {
            references: alert_ids.into_iter().zip(found.alerts.into_iter().map(|it| it.reference)).collect(),
            officers: verified.into_iter().zip(found.officer_names).collect(),
        }
    }

    pub fn reference(&self, alert_id: &str) -> Option<&str> {
        self.references.get(alert_id).map(String::as_str).filter(|it| !it.is_empty())
    }

    /// True if another officer's subject starts with `start` too.
    pub fn has_other_subject(&self, officer: &Officer, start: &str) -> bool {
        self.officers.keys().any(|it| it.officer_ref != officer.officer_ref && it.officer_ref.starts_with(start))
    }

    pub fn officer(&self, officer: &Officer) -> Option<&str> {
        self.officers.get(officer).map(String::as_str).filter(|it| !it.is_empty())
    }
}

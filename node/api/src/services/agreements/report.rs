//! The replicated part of the report on an agreement: hits, actions and late changes.

use std::{collections::BTreeMap, ops::Range};

use alert_core::{
    alert::{
        Agreement, Caller, Partition, Role, Viewer,
        rules::{attributes, lists},
        shown_action,
        time::field_ms,
    },
    pb,
    state::{
        catalogue::{HitEvent, scan_hit_events},
        is_overdue, read_hit, read_late_changes, read_version,
    },
};

use super::named_agreement;
use crate::{
    admission::Class,
    errors::ApiResult,
    pipeline::{api::Api, call::Call, read::Reading, unary::Operate, worker::Gone},
    services::{alerts::Room, statistics::time_range},
};

impl Operate for pb::AgreementReportRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let span = time_range(&self.from, &self.until)?;
        let reading = api.reading(call, self.read.as_ref()).await?;
        let agreement = named_agreement(&reading, &self.agreement_id)?;
        let late_changes = read_late_changes(&*reading.handle.view, &agreement.id, &span)?;
        let mut counter = Counter::new(api.clone(), reading.clone(), &agreement, span);
        // One state, counted in pieces so that other work runs in between.
        while let Some(from) = counter.next.take() {
            counter = api.work(call, Class::Batch, move |gone: &Gone| counter.count(&from, gone)).await?;
        }
        let answer = Some(api.disclose(call, &reading, Vec::new()).await?);
        let actions = counter.actions.into_values().collect();
        Ok(pb::AgreementReport { answer, late_changes, actions, ..counter.report })
    }
}

struct Counter {
    api: Api,
    reading: Reading,
    terms: Agreement,
    /// The part of the requested time range in which the agreement was valid.
    span: Range<u64>,
    /// Where the count continues; `None` = it is complete.
    next: Option<Vec<u8>>,
    report: pb::AgreementReport,
    actions: BTreeMap<String, pb::ActionCount>,
}

impl Counter {
    fn new(api: Api, reading: Reading, agreement: &pb::Agreement, span: Range<u64>) -> Self {
        let from_ms = field_ms(&agreement.valid_from).unwrap_or(0);
        let until_ms = field_ms(&agreement.ended_at).or(field_ms(&agreement.valid_until)).unwrap_or(u64::MAX);
        let agreed = |action: &pb::Code| {
            (
                action.value.clone(),
                pb::ActionCount { action: Some(action.clone()), is_agreed: true, ..Default::default() },
            )
        };
        Self {
            api,
            reading,
            terms: Agreement::new(agreement),
            span: span.start.max(from_ms)..span.end.min(until_ms),
            next: Some(Vec::new()),
            report: pb::AgreementReport::default(),
            actions: agreement.actions_expected.iter().map(agreed).collect(),
        }
    }

    /// Counts the next hits, for as long as one page may take.
    fn count(mut self, from: &[u8], gone: &Gone) -> ApiResult<Self> {
        let view = self.reading.handle.view.clone();
        let mut room = Room::new(usize::MAX, gone);
        self.next = scan_hit_events(&*view, &self.span.clone(), from, |event, id| -> ApiResult<bool> {
            if event == HitEvent::Reported {
                self.hit(&read_hit(&*view, id)?.unwrap_or_default())?;
            }
            Ok(!room.is_over())
        })?;
        gone.check()?;
        Ok(self)
    }

    fn hit(&mut self, hit: &pb::Hit) -> ApiResult<()> {
        let (reading, rules) = (&self.reading, &self.reading.rules);
        let labels = self.api.label_of(reading, hit)?.zip(self.api.label_seen(reading, hit)?);
        // The policy role does not know of covert alerts.
        let Some((_, seen)) = labels.filter(|(now, seen)| [now, seen].iter().all(|it| it.partition == Partition::Open))
        else {
            return Ok(());
        };
        let mut received = rules.received().iter().filter(|source| source.agreement == self.terms.id);
        self.report.hits_on_received +=
            u64::from(received.any(|source| source.governs(&seen.source, &seen.owner_party, rules.home())));

        let reporter = Caller {
            country: hit.reported_by.clone().unwrap_or_default().code,
            authority: hit.reporting_authority.clone().unwrap_or_default().value,
            system: String::new(),
            role: Role::Partner,
        };
        let viewer = Viewer::of_authority(reporter, Some(self.terms.clone()), rules);
        if viewer.agreement().is_none() || !viewer.is_concerned(&seen) {
            return Ok(());
        }
        self.report.hits += 1;
        let is_late = is_overdue(hit, reading.now_ms) || field_ms(&hit.answered_at) > field_ms(&hit.answer_due_at);
        self.report.hits_answered_late += u64::from(is_late);

        // An outcome that needs neither a report nor a reason says that the subject was not found.
        let outcome = hit.outcome.as_ref().map_or("", |outcome| &outcome.value);
        let needs = |name| rules.attribute(lists::HIT_OUTCOME, outcome, name) == Some("true");
        if !needs(attributes::NEEDS_REPORT) && !needs(attributes::NEEDS_REASON) {
            return Ok(());
        }
        let Ok(id) = hit.alert_id.parse() else { return Ok(()) };
        let Some(stored) = read_version(&*reading.handle.view, id, hit.version_seen)? else { return Ok(()) };
        let shown = shown_action(&stored.to_alert()?, &viewer, rules, field_ms(&hit.reported_at).unwrap_or(0));
        let Some(asked) = shown.and_then(|shown| shown.action) else { return Ok(()) };
        let row = self.actions.entry(asked.value.clone()).or_default();
        row.expected += 1;
        match hit.report.as_ref().and_then(|report| report.action_taken.as_ref()) {
            Some(taken) if taken.value == asked.value => row.taken += 1,
            Some(_) => row.other_taken += 1,
            None => {}
        }
        row.action = Some(asked);
        Ok(())
    }
}

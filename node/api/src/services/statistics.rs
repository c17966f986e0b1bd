//! Statistics: counts of the alerts visible to the caller, without personal data. They cover either the current state
//! or a period. For a period they count alerts created and ended, and hits reported and answered, by category.

use std::{collections::BTreeMap, ops::Range};

use alert_core::{
    alert::{AlertId, Label, Partition, Role, Sight},
    pb,
    state::{
        View, catalogue,
        catalogue::{AlertEvent, HitEvent},
        read_hit,
    },
};
use alert_runtime::{backend::Deadline, limits::PAGE_SCAN_TIME_MAX};
use prost_types::Timestamp;

use crate::{
    admission::Class,
    errors::{ApiError, ApiResult},
    pipeline::{api::Api, call::Call, read::Reading, redact::time_ms, unary::Operate, worker::Gone},
};

impl Operate for pb::StatisticsRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let span = span(self)?;
        let reading = api.reading(call, self.read.as_ref()).await?;
        let mut counter = Counter::new(api.clone(), reading.clone(), span);
        // One state, counted in turns: what others wait for is done in between.
        while let Some(place) = counter.next.take() {
            let work = move |gone: &Gone| counter.count(place, Deadline::now() + PAGE_SCAN_TIME_MAX, gone);
            counter = api.work(call, Class::Batch, work).await?;
        }
        let answer = Some(api.disclose(call, &reading, Vec::new()).await?);
        Ok(pb::StatisticsResponse { answer, rows: counter.rows() })
    }
}

/// The stretch of time that was asked for; `None` = now.
fn span(request: &pb::StatisticsRequest) -> ApiResult<Option<Range<u64>>> {
    if request.from.is_none() && request.until.is_none() {
        return Ok(None);
    }
    time_range(&request.from, &request.until).map(Some)
}

/// The fields `from` and `until` of a request, in milliseconds since 1970.
pub(super) fn time_range(from: &Option<Timestamp>, until: &Option<Timestamp>) -> ApiResult<Range<u64>> {
    let from = time_ms("from", from)?.unwrap_or(0);
    let until = time_ms("until", until)?.unwrap_or(u64::MAX);
    if until <= from {
        return Err(ApiError::field("until", "INCONSISTENT", "must be later than 'from'"));
    }
    Ok(from..until)
}

/// The key of the catalogue at which a count continues.
pub enum Place {
    Alerts(Vec<u8>),
    Hits(Vec<u8>),
}

pub struct Counter {
    api: Api,
    reading: Reading,
    span: Option<Range<u64>>,
    /// `None` = everything is counted.
    pub next: Option<Place>,
    /// By measure, category and state.
    counts: BTreeMap<(&'static str, String, i32), u64>,
}

impl Counter {
    pub fn new(api: Api, reading: Reading, span: Option<Range<u64>>) -> Self {
        Self { api, reading, span, next: Some(Place::Alerts(Vec::new())), counts: BTreeMap::new() }
    }

    /// Counts from `place` on until it is time for others. Work whose caller has gone is dropped.
    pub fn count(mut self, place: Place, until: Deadline, gone: &Gone) -> ApiResult<Self> {
        let reading = self.reading.clone();
        let view = &*reading.handle.view;
        let api = self.api.clone();
        let labels = api.labels(&reading);
        let counted = labels.select(&reading.handle.meta, |label| self.may_count(label))?;
        let goes_on = || gone.check().map(|()| Deadline::now() < until);
        self.next = match (self.span.clone(), place) {
            (None, _) => {
                for (id, count) in
                    catalogue::count_alerts(view)?.into_iter().filter(|(id, _)| counted.binary_search(id).is_ok())
                {
                    let label = labels.get(id)?;
                    self.add("alerts", &label, label.state, count);
                }
                None
            }
            (Some(span), Place::Alerts(from)) => {
                let next = catalogue::count_events(view, &counted, &span, &from, |event, id, count| {
                    let label = labels.get(id)?;
                    let (measure, state) = if event == AlertEvent::Created {
                        ("alerts-created", 0)
                    } else {
                        ("alerts-ended", label.state)
                    };
                    self.add(measure, &label, state, count);
                    goes_on()
                })?;
                Some(next.map_or(Place::Hits(Vec::new()), Place::Alerts))
            }
            (Some(span), Place::Hits(from)) => {
                let visit = |event, id| self.hit(view, event, id).and_then(|()| goes_on());
                catalogue::scan_hit_events(view, &span, &from, visit)?.map(Place::Hits)
            }
        };
        Ok(self)
    }

    pub fn rows(self) -> Vec<pb::StatisticsRow> {
        let row = |((measure, category, state), count): ((&str, String, i32), u64)| pb::StatisticsRow {
            measure: measure.into(),
            agreement_id: String::new(),
            category: Some(pb::Code { list: "category".into(), value: category }),
            state,
            count,
        };
        self.counts.into_iter().filter(|(_, count)| *count > 0).map(row).collect()
    }

    fn add(&mut self, measure: &'static str, label: &Label, state: i32, count: u64) {
        *self.counts.entry((measure, label.category.clone(), state)).or_default() += count;
    }

    fn hit(&mut self, view: &dyn View, event: HitEvent, id: AlertId) -> ApiResult<()> {
        let hit = read_hit(view, id)?.unwrap_or_default();
        // What was found while the alert was covert is not counted by who may not know of such alerts.
        if let Some(label) = self.api.label_of(&self.reading, &hit)?
            && self.may_count(&label)
            && self.api.label_seen(&self.reading, &hit)?.is_some_and(|seen| self.may_count(&seen))
        {
            self.add(if event == HitEvent::Reported { "hits-reported" } else { "hits-answered" }, &label, 0, 1);
        }
        Ok(())
    }

    /// Whoever may not know of an alert does not count it. The policy role sees no alert and counts the open ones.
    fn may_count(&self, label: &Label) -> bool {
        match self.reading.viewer.caller().role {
            Role::Policy => label.partition == Partition::Open && !self.reading.viewer.is_withheld(label),
            _ => self.reading.viewer.sight(label) != Sight::Hidden,
        }
    }
}

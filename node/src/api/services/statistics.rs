//! Statistics: counts of the alerts visible to the caller, without personal data. They cover either the current state
//! or a period. For a period they count alerts created and ended, and hits reported and answered, by category.

use std::{collections::BTreeMap, ops::Range};

use alert_core::{
    alert::{AlertId, Label, Partition, Role, Sight, StoredAlert, time::field_ms},
    pb::{self, statistics_service_server::StatisticsService},
    state::{Hits, View, read_hit, scan_hits},
};
use prost_types::Timestamp;
use tonic::Request;

use super::Reply;
use crate::{
    api::{
        admission::Class,
        errors::{ApiError, ApiResult},
        pipeline::{
            read::Reading,
            redact::{scan_alerts, time_ms},
            unary::{Api, Operate},
            worker::Gone,
        },
        request::{
            call::Call,
            operations::{self, Operation},
        },
    },
    backend::Deadline,
    limits::{PAGE_SCAN_TIME_MAX, SCAN_ENTRIES_PER_CHECK},
};

#[tonic::async_trait]
impl StatisticsService for Api {
    async fn report(&self, request: Request<pb::StatisticsRequest>) -> Reply<pb::StatisticsResponse> {
        self.unary(request).await
    }
}

impl Operate for pb::StatisticsRequest {
    const OPERATION: &'static Operation = &operations::STATISTICS;
    type Reply = pb::StatisticsResponse;

    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let span = span(self)?;
        let reading = api.reading(call, self.read.as_ref()).await?;
        let mut counter = Counter::new(api.clone(), reading.clone(), span);
        // One state, counted in turns: what others wait for is done in between.
        while let Some(place) = counter.next {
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

/// Where a count goes on: with the first alert or hit, or after this one.
#[derive(Clone, Copy)]
enum Place {
    Alerts(Option<AlertId>),
    Hits(Option<AlertId>),
}

struct Counter {
    api: Api,
    reading: Reading,
    span: Option<Range<u64>>,
    /// `None` = everything is counted.
    next: Option<Place>,
    /// By measure, category and state.
    counts: BTreeMap<(&'static str, String, i32), u64>,
}

impl Counter {
    fn new(api: Api, reading: Reading, span: Option<Range<u64>>) -> Self {
        Self { api, reading, span, next: Some(Place::Alerts(None)), counts: BTreeMap::new() }
    }

    /// Counts from `place` on until it is time for others. Work whose caller has gone is dropped.
    fn count(mut self, place: Place, until: Deadline, gone: &Gone) -> ApiResult<Self> {
        let reading = self.reading.clone();
        let view = &*reading.handle.view;
        let (mut looked_at, mut stopped) = (0usize, None);
        let mut goes_on = |here: Place| -> ApiResult<bool> {
            looked_at += 1;
            if looked_at.is_multiple_of(SCAN_ENTRIES_PER_CHECK) {
                gone.check()?;
                stopped = (Deadline::now() >= until).then_some(here);
            }
            Ok(stopped.is_none())
        };
        let then = match place {
            Place::Alerts(after) => {
                scan_alerts(view, after, |id, value| {
                    self.alert(value)?;
                    goes_on(Place::Alerts(Some(id)))
                })?;
                self.span.is_some().then_some(Place::Hits(None))
            }
            Place::Hits(after) => {
                scan_hits(view, Hits::All, after, |id| -> ApiResult<bool> {
                    self.hit(view, id)?;
                    goes_on(Place::Hits(Some(id)))
                })?;
                None
            }
        };
        self.next = stopped.or(then);
        Ok(self)
    }

    fn rows(self) -> Vec<pb::StatisticsRow> {
        let row = |((measure, category, state), count): ((&str, String, i32), u64)| pb::StatisticsRow {
            measure: measure.into(),
            agreement_id: String::new(),
            category: Some(pb::Code { list: "category".into(), value: category }),
            state,
            count,
        };
        self.counts.into_iter().map(row).collect()
    }

    fn add(&mut self, measure: &'static str, label: &Label, state: i32) {
        *self.counts.entry((measure, label.category.clone(), state)).or_default() += 1;
    }

    /// True for a time in the stretch that was asked for.
    fn is_within(&self, at_ms: Option<u64>) -> bool {
        self.span.as_ref().zip(at_ms).is_some_and(|(span, at_ms)| span.contains(&at_ms))
    }

    fn alert(&mut self, value: &[u8]) -> ApiResult<()> {
        let header = StoredAlert::decode_header(value)?;
        let label = self.api.labels(&self.reading).get(header.label)?;
        if !self.may_count(&label) {
            return Ok(());
        }
        if self.span.is_none() {
            self.add("alerts", &label, label.state);
            return Ok(());
        }
        if self.is_within(Some(header.created_at_ms)) {
            self.add("alerts-created", &label, 0);
        }
        let has_ended = [pb::AlertState::Expired as i32, pb::AlertState::Deleted as i32].contains(&header.state);
        // A tombstone does not change any more: its last change was the end.
        if has_ended && self.is_within(Some(header.changed_at_ms)) {
            self.add("alerts-ended", &label, header.state);
        }
        Ok(())
    }

    fn hit(&mut self, view: &dyn View, id: AlertId) -> ApiResult<()> {
        let hit = read_hit(view, id)?.unwrap_or_default();
        // What was found while the alert was covert is not counted by who may not know of such alerts.
        if let Some(label) = self.api.label_of(&self.reading, &hit)?
            && self.may_count(&label)
            && self.api.label_seen(&self.reading, &hit)?.is_some_and(|seen| self.may_count(&seen))
        {
            if self.is_within(field_ms(&hit.reported_at)) {
                self.add("hits-reported", &label, 0);
            }
            if self.is_within(field_ms(&hit.answered_at)) {
                self.add("hits-answered", &label, 0);
            }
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

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use alert_core::state::command::Command;
    use prost::Message;

    use super::*;
    use crate::{
        api::tests::{World, context, nca, person},
        backend::ForwardedCaller,
    };

    #[tokio::test]
    async fn a_count_of_many_turns_counts_everything_once() {
        const MANY: u64 = SCAN_ENTRIES_PER_CHECK as u64 + 1;
        let world = World::new();
        for number in 1..=MANY {
            let id = AlertId::from_bytes(u128::from(number).to_be_bytes());
            let alert = person(number, "arrest").encode_to_vec();
            world.run(nca(), Command::Create { id, alert, as_draft: false });
            let hit = pb::Hit { alert_id: id.to_string(), version_seen: 1, ..Default::default() };
            world.run(nca(), Command::ReportHit { id, hit: hit.encode_to_vec() });
        }
        let mut request = pb::StatisticsRequest { context: context(), ..Default::default() };
        let peer = ForwardedCaller { caller: nca(), certificate_serial: String::new() };
        let soon = Deadline::now() + Duration::from_secs(60);
        let call = Call::enter(&operations::STATISTICS, peer, soon, &mut request).unwrap();
        let reading = world.api.reading(&call, None).await.unwrap();

        let mut counter = Counter::new(world.api.clone(), reading, Some(0..u64::MAX));
        let mut turns = 0;
        while let Some(place) = counter.next {
            // Each is over at its first look at the clock.
            counter = counter.count(place, Deadline::now(), &Gone::default()).unwrap();
            turns += 1;
        }
        let counts: Vec<_> = counter.rows().into_iter().map(|row| (row.measure, row.count)).collect();
        assert_eq!(counts, [("alerts-created".to_owned(), MANY), ("hits-reported".to_owned(), MANY)]);
        assert_eq!(turns, 4);
    }
}

//! Finds every alert on one person, for a subject access request.

use std::collections::BTreeSet;

use alert_core::{
    alert::AlertId,
    limits::PAGE_RECORDS_MAX,
    pb,
    search::{held, query::ParsedQuery},
    state::{Hits, hits_with_document, read_hit, scan_hits},
};
use alert_runtime::{
    backend::Deadline,
    limits::{ANSWER_BYTES_MAX, PAGE_SCAN_TIME_MAX},
};
use prost::Message;

use super::{
    alerts::{Page, Room},
    search::parsed,
};
use crate::{
    admission::Class,
    errors::{ApiError, ApiResult},
    pipeline::{
        api::Api,
        call::Call,
        read::Reading,
        redact::{given, info, parse_id},
        unary::Operate,
        worker::Gone,
    },
};

const QUERIES_MAX: usize = 16;

impl Operate for pb::SubjectAccessRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        if !(1..=QUERIES_MAX).contains(&self.queries.len()) {
            return Err(ApiError::field(
                "queries",
                "OUT_OF_RANGE",
                format!("give 1 to {QUERIES_MAX} names and numbers"),
            ));
        }
        let is_dated = |person: &pb::PersonQuery| {
            person.birth_date.is_some_and(|date| date.year.and(date.month).and(date.day).is_some())
        };
        if self
            .queries
            .iter()
            .filter_map(|query| query.person.as_ref())
            .any(|person| !person.names.is_empty() && !is_dated(person))
        {
            return Err(ApiError::field("queries.person.birth_date", "REQUIRED", "a name needs a full date of birth"));
        }
        let asked = Self { queries: self.queries.clone(), ..Self::default() };
        let page = Page::open(api, call, 0, &self.page_token, &asked.encode_to_vec())?;
        let (reading, from) = (api.reading(call, self.read.as_ref()).await?, page.after.clone().unwrap_or_default());
        let work = move |state: &Reading, gone: &Gone| scan(state, &asked.queries, from, gone);
        let (reading, (mut found, disclosed)) = api.work_on(call, Class::Batch, reading, work).await?;
        if !found.next_page_token.is_empty() {
            found.next_page_token = page.next(api, &found.next_page_token);
        }
        found.incomplete.extend(reading.state_gaps().into_iter().map(|gap| gap.reason));
        Ok(pb::SubjectAccessResponse { answer: Some(api.disclose(call, &reading, disclosed).await?), ..found })
    }
}

impl Operate for pb::SubjectHitsRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let alert = parse_id("alert_id", &self.alert_id)?;
        let page = Page::open(api, call, 0, &self.page_token, alert.as_bytes())?;
        let (after, size) = (page.after.as_deref().and_then(AlertId::from_slice), page.size);
        let work = move |state: &Reading, gone: &Gone| {
            let (mut hits, mut last, mut room) = (Vec::new(), None, Room::new(size, gone));
            scan_hits(&*state.handle.view, Hits::Of(alert), after, |id| -> ApiResult<bool> {
                hits.extend(read_hit(&*state.handle.view, id)?.inspect(|hit| room.take(hit.encoded_len())));
                last = room.is_over().then_some(id);
                Ok(last.is_none())
            })?;
            Ok((hits, last))
        };
        let (reading, (hits, last)) =
            api.work_on(call, Class::Batch, api.reading(call, self.read.as_ref()).await?, work).await?;
        let disclosed = hits.iter().map(|hit| given(alert, hit.version_seen)).collect();
        let next_page_token = last.map(|last| page.next(api, last.as_bytes())).unwrap_or_default();
        Ok(pb::ListHitsResponse { answer: Some(api.disclose(call, &reading, disclosed).await?), hits, next_page_token })
    }
}

/// The page's token is the bare key of the next alert.
fn scan(
    reading: &Reading,
    queries: &[pb::Query],
    from: Vec<u8>,
    gone: &Gone,
) -> ApiResult<(pb::SubjectAccessResponse, Vec<pb::AuditDisclosure>)> {
    let queries = queries.iter().map(|query| parsed(reading, Some(query))).collect::<ApiResult<Vec<_>>>()?;
    let (mut page, mut disclosed) =
        (pb::SubjectAccessResponse { next_page_token: from, ..Default::default() }, Vec::new());
    let until = Deadline::now() + PAGE_SCAN_TIME_MAX / 2;
    loop {
        let step = gone.watch(&*reading.handle.view, |view| {
            held::step(view, &page.next_page_token, &queries, &reading.viewer, &reading.rules)
        })?;
        for held in step.held {
            disclosed.push(given(held.id, held.version));
            let record = pb::AlertRecord {
                info: Some(info(reading, held.id, &held.current)),
                alert: Some(held.alert),
                ..Default::default()
            };
            page.alerts.push(pb::HeldAlert {
                record: Some(record),
                matched_version: held.version,
                restricted_because: held.restricted_because.into_iter().map(Into::into).collect(),
            });
        }
        page.scanned += step.scanned;
        page.coincidences += step.coincidences;
        page.incomplete
            .extend(step.truncation.map(|it| format!("the search reached its limit '{}': {}", it.limit, it.narrow_by)));
        page.incomplete.dedup();
        page.next_page_token = step.next.unwrap_or_default();
        if page.next_page_token.is_empty() {
            add_hits(reading, &queries, &mut page)?;
            disclosed.extend(page.hits.iter().map(super::hits::given));
        }
        if page.next_page_token.is_empty() || Deadline::now() >= until || page.encoded_len() >= ANSWER_BYTES_MAX {
            return Ok((page, disclosed));
        }
    }
}

/// Adds the hits whose traveller has a document with a number of `queries`, without their reports and conversations.
fn add_hits(reading: &Reading, queries: &[ParsedQuery], page: &mut pb::SubjectAccessResponse) -> ApiResult<()> {
    let (view, mut ids) = (&*reading.handle.view, BTreeSet::new());
    for number in queries.iter().flat_map(|it| &it.numbers).filter(|it| !it.is_cut) {
        ids.extend(hits_with_document(view, &number.number, None)?);
    }
    if ids.len() > PAGE_RECORDS_MAX {
        page.incomplete
            .push(format!("only the last {PAGE_RECORDS_MAX} of {} hits on these documents are listed", ids.len()));
    }
    for id in ids.into_iter().rev().take(PAGE_RECORDS_MAX).rev() {
        page.hits.extend(read_hit(view, id)?.map(super::inbox::abridged));
    }
    Ok(())
}

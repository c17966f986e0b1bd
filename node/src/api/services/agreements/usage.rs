//! A partner's searches and disclosures, counted from this node's audit log. The policy role gets counts only.

use alert_core::{
    alert::{Partition, time::field_ms},
    pb,
    state::read_version,
};
use prost::Message;

use super::named_agreement;
use crate::{
    api::{
        admission::Class,
        errors::ApiResult,
        pipeline::{
            read::Reading,
            unary::{Api, Operate},
            worker::Gone,
        },
        request::{
            call::Call,
            operations::{
                Operation, {self},
            },
        },
        services::{
            alerts::{Page, Room},
            statistics::time_range,
        },
    },
    backend::{AuditPage, AuditQuestion, Level},
};

impl Operate for pb::AgreementUsageRequest {
    const OPERATION: &'static Operation = &operations::AGREEMENT_USAGE;
    type Reply = pb::AgreementUsage;

    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        let span = time_range(&self.from, &self.until)?;
        let asked = Self { page_token: Vec::new(), ..self.clone() }.encode_to_vec();
        let page = Page::open(api, call, 0, &self.page_token, &asked)?;
        let after = page.after_number();
        let here = api.reading_at(call, Level::Local).await?;
        let agreement = named_agreement(&here, &self.agreement_id)?;
        let country = agreement.partner.unwrap_or_default().code;
        let question = AuditQuestion::UnderAgreement { agreement_id: agreement.id, country };
        let AuditPage { records, next, missing } =
            api.audit_log().find(question, span.start, span.end, after, usize::MAX).await?;
        let reached = records.iter().max_by_key(|record| field_ms(&record.at)).and_then(|record| record.at);

        let (mut left, mut requests) = (records.into_iter(), Vec::new());
        while !left.as_slice().is_empty() {
            let (counter, state) = (api.clone(), here.clone());
            let work = move |gone: &Gone| {
                let mut room = Room::new(usize::MAX, gone);
                for record in left.by_ref() {
                    requests.extend(counter.count_request(&state, &record, agreement.covert)?);
                    // Each disclosure costs a look-up.
                    if (0..=record.disclosed.len()).any(|_| room.is_over()) {
                        break;
                    }
                }
                Ok((left, requests))
            };
            (left, requests) = api.work(call, Class::Batch, work).await?;
        }
        let coverage = Some(api.audit_coverage(&*here.handle.view, missing).await?);
        let next_page_token = next.map(|last| page.next(api, &last.to_be_bytes())).unwrap_or_default();
        let answer = Some(api.disclose(call, &here, Vec::new()).await?);
        Ok(pb::AgreementUsage { answer, requests, reached, next_page_token, coverage })
    }
}

impl Api {
    /// `None` for a request with nothing to count. `has_covert`: the agreement covers covert alerts.
    fn count_request(
        &self,
        reading: &Reading,
        record: &pb::AuditRecord,
        has_covert: bool,
    ) -> ApiResult<Option<pb::RequestCount>> {
        let mut count = pb::RequestCount { is_refused: record.outcome == "PermissionDenied", ..Default::default() };
        if record.outcome == "Ok" {
            if record.operation == operations::SEARCH.name {
                count.searches = 1;
            } else if record.operation == operations::SEARCH_BATCH.name {
                let batch = pb::SearchBatchRequest::decode(record.asked.as_slice()).unwrap_or_default();
                count.searches = batch.queries.len() as u32;
            }
        }
        // These calls return the partner's own reports, and name the alert only for auditors.
        let hits = [
            &operations::REPORT_HIT,
            &operations::CONVERSE,
            &operations::GET_HIT,
            &operations::LIST_HITS,
            &operations::LIST_RECENT_HITS,
        ];
        if hits.iter().all(|operation| operation.name != record.operation) {
            for disclosure in &record.disclosed {
                let counter = match disclosure.what.as_str() {
                    "candidate" => &mut count.candidates,
                    "record" | "attachment" => &mut count.records,
                    _ => continue,
                };
                // An erased alert may have been covert.
                *counter += u32::from(self.was_open(reading, disclosure)?.unwrap_or(!has_covert));
            }
        }
        Ok((count != pb::RequestCount::default()).then(|| pb::RequestCount { key: key(record), ..count }))
    }

    /// Whether the disclosed version was of an open category; `None` if it is no longer stored.
    fn was_open(&self, reading: &Reading, disclosure: &pb::AuditDisclosure) -> ApiResult<Option<bool>> {
        let Ok(id) = disclosure.alert_id.parse() else { return Ok(None) };
        let Some(stored) = read_version(&*reading.handle.view, id, disclosure.version)? else { return Ok(None) };
        Ok(Some(self.labels(reading).get(stored.header.label)?.partition == Partition::Open))
    }
}

/// The same for all attempts of a request that had the same outcome.
fn key(record: &pb::AuditRecord) -> u64 {
    let request = pb::AuditRecord {
        search_id: record.search_id.clone(),
        caller: record.caller.clone(),
        context: record.context.clone(),
        operation: record.operation.clone(),
        asked: record.asked.clone(),
        asked_hash: record.asked_hash.clone(),
        outcome: record.outcome.clone(),
        ..Default::default()
    };
    let hash = blake3::hash(&request.encode_to_vec());
    u64::from_le_bytes(*hash.as_bytes().first_chunk().expect("a BLAKE3 hash is longer than 8 bytes"))
}

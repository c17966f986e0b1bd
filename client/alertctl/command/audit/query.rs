//! One query of the nodes' logs and of archives. They are read side by side in time, so memory stays bounded.

use std::collections::HashSet;

use alert_audit::Filter;
use alert_base::{
    audit::{Question, merge_attempts},
    time::field_ms,
};
use alert_client::{AlertClient, Pages, StreamExt, pb};
use prost::Message;

use super::{
    copy::LogCopy,
    coverage::Coverage,
    nodes,
    scan::{Scan, Scans, Wanted},
    source,
};
use crate::{App, exit::Failure};

const PAGE_RECORDS: u32 = 1000;
/// Records wait for other attempts of their request until they have this many bytes. Then the older half goes.
const PENDING_BYTES_MAX: usize = 8 << 20;

#[derive(Clone, Default)]
pub struct Query {
    pub request: pb::FindAuditRequest,
    /// In place of the filter.
    pub receipt: Option<String>,
    pub archives: Vec<LogCopy>,
    /// Nodes that an earlier query has already reported as missing.
    pub skipped: Vec<String>,
    /// It is one of several queries with a common coverage, which the age of its alert does not narrow.
    pub is_part: bool,
}

enum Log {
    Node { address: String, pages: Pages<pb::AuditRecords> },
    Archive(Box<Scan>),
}

fn time_of(record: &pb::AuditRecord) -> u64 {
    field_ms(&record.at).unwrap_or(0)
}

impl Query {
    fn at_node(&self, client: &AlertClient, address: String) -> Log {
        let (client, page_size) = (client.at_node(&address), PAGE_RECORDS);
        let pages = match self.receipt.clone() {
            None => client.pages(pb::FindAuditRequest { page_size, ..self.request.clone() }),
            Some(receipt) => {
                let pb::FindAuditRequest { context, from, until, .. } = self.request.clone();
                client.pages(pb::WhatDidAskRequest { context, receipt, from, until, page_size, ..Default::default() })
            }
        };
        Log::Node { address, pages }
    }

    /// Passes one record for each request to `visit`, oldest first. Without `app`, only the archives are read. A node that
    /// does not answer is a gap in the coverage, unless none answers.
    pub async fn run(
        &self,
        app: Option<&App>,
        mut visit: impl FnMut(pb::AuditRecord) -> Result<(), Failure>,
    ) -> Result<Coverage, Failure> {
        let mut is_empty = true;
        let note = |record| {
            is_empty = false;
            visit(record)
        };
        let mut coverage = self.read(app, note).await?;
        if let Some(app) = app {
            let alert_id = self.request.filter.as_ref().map(|it| it.alert_id.as_str());
            let alert_id = alert_id.filter(|id| !self.is_part && !id.is_empty());
            coverage.add_review(app, self.request.context.clone(), alert_id).await;
        }
        // With a gap, the answer is already marked as incomplete, and the gap may hold a former source's records.
        if is_empty && !coverage.assess().has_unaccepted_gap() {
            source::check(self, app).await?;
        }
        Ok(coverage)
    }

    /// [`Self::run`] without the review of its gaps, and the check of an empty answer.
    pub(super) async fn read(
        &self,
        app: Option<&App>,
        mut visit: impl FnMut(pb::AuditRecord) -> Result<(), Failure>,
    ) -> Result<Coverage, Failure> {
        let pb::FindAuditRequest { filter, from, until, .. } = &self.request;
        if field_ms(until).is_some_and(|until| field_ms(from) > Some(until)) {
            return Err(Failure::usage("the time range ends before it starts"));
        }
        let filter = Filter::new(filter.clone().unwrap_or_default()).map_err(|(field, why)| match app {
            Some(_) => Failure::failed(format!("REQUEST_INVALID: {field}: {why}")),
            None => Failure::usage(format!("{field}: {why}")),
        })?;
        let (mut logs, mut unheard, mut coverage) =
            (Vec::new(), Vec::new(), Coverage::new(app, &self.archives, from, until));
        if let Some(app) = app {
            for (address, responded) in nodes::probe(app, &self.skipped).await? {
                match responded {
                    Ok(()) => logs.push((None, self.at_node(&app.client, address))),
                    Err(error) => unheard.push((address, Failure::from(error))),
                }
            }
        }
        let node_count = logs.len() + unheard.len();
        let wanted = self
            .receipt
            .as_deref()
            .and_then(Wanted::of_receipt)
            .unwrap_or_else(|| Wanted::new(filter.clone(), &coverage));
        let mut scans = Scans::new(&self.archives, wanted);
        // A rejected write no longer names the alert that its intent named.
        let mut pass_on =
            |records| merge_attempts(records).into_iter().filter(|it| filter.matches(it)).try_for_each(&mut visit);
        let mut pending = Pending::default();
        loop {
            if logs.iter().all(|(reached_ms, _)| reached_ms.is_some())
                && (node_count == 0 || unheard.len() < node_count)
            {
                logs.extend(
                    scans.due(&coverage).into_iter().map(|scan| (Some(scan.from_ms), Log::Archive(Box::new(scan)))),
                );
            }
            let Some(oldest) = (0..logs.len()).min_by_key(|place| logs[*place].0) else { break };
            let (reached_ms, log) = &mut logs[oldest];
            let records = match log {
                Log::Archive(scan) => scan.next_block()?,
                Log::Node { address, pages } => match pages.next().await {
                    None => None,
                    Some(Ok(page)) => {
                        coverage.facts.add_node(page.coverage);
                        Some(page.records)
                    }
                    Some(Err(error)) => {
                        unheard.push((address.clone(), Failure::from(error)));
                        None
                    }
                },
            };
            if let Some(records) = records {
                *reached_ms = Some(records.last().map_or(reached_ms.unwrap_or(0), time_of));
                pass_on(pending.add(records))?;
            } else if let (_, Log::Archive(scan)) = logs.remove(oldest) {
                scan.finish(&mut coverage);
            }
        }
        if unheard.len() == node_count
            && let Some((_, failure)) = unheard.pop()
        {
            return Err(failure);
        }
        unheard.iter().for_each(|(address, failure)| coverage.add_unreachable(address, &failure.message));
        pass_on(pending.records)?;
        Ok(coverage)
    }
}

#[derive(Default)]
struct Pending {
    records: Vec<pb::AuditRecord>,
    bytes: usize,
}

impl Pending {
    /// Returns the records that have waited long enough, with all known attempts of their requests.
    fn add(&mut self, records: Vec<pb::AuditRecord>) -> Vec<pb::AuditRecord> {
        self.bytes += records.iter().map(Message::encoded_len).sum::<usize>();
        self.records.extend(records);
        if self.bytes < PENDING_BYTES_MAX {
            return Vec::new();
        }
        self.records.sort_by_cached_key(time_of);
        let mut due = Vec::from_iter(self.records.drain(..self.records.len() / 2));
        let questions: HashSet<_> = due.iter().map(Question::of).collect();
        due.extend(self.records.extract_if(.., |record| questions.contains(&Question::of(record))));
        self.bytes = self.records.iter().map(Message::encoded_len).sum();
        due
    }
}

//! `alertctl agreement report`: joins the replicated counts with those in every node's audit log.

use std::collections::{HashMap, HashSet};

use alert_audit::{Filter, count_request};
use alert_base::{audit::merge_attempts, time::field_ms};
use alert_client::{Pages, StreamExt, Timestamp, pb};
use clap::Args;

use super::audit::{
    copy::{Archives, LogCopy},
    coverage::Coverage,
    nodes,
    scan::{Scan, Scans, Wanted},
};
use crate::{
    App,
    arguments::time,
    exit::{Exit, Failure},
    output::{facts, say, table},
};

/// The attempts of one request are at most this far apart, in milliseconds.
const ATTEMPTS_WITHIN_MS: u64 = 10 * 60 * 1000;

const LOOKUPS_PER_CALL: usize = 1000;
/// Records from an archive that are counted together.
const PAGE_RECORDS: usize = 4096;

/// Arguments of `agreement report`.
#[derive(Args)]
pub struct Report {
    /// The agreement's id.
    id: String,
    /// Count from this time on; default: from the beginning.
    #[arg(long, value_parser = time)]
    from: Option<Timestamp>,
    /// Count before this time; default: until now.
    #[arg(long, value_parser = time)]
    until: Option<Timestamp>,
    #[command(flatten)]
    archives: Archives,
}

/// Sums over requests. A request that reached several nodes counts once.
#[derive(Default)]
struct Usage {
    /// Searches, candidates, records and refusals.
    sums: [u64; 4],
    /// By key: the end of the page that had the request, and what has been counted for it.
    recent: HashMap<u64, (u64, [u32; 4])>,
}

impl Usage {
    fn add(&mut self, request: &pb::RequestCount, reached_ms: u64) {
        let counts = [request.searches, request.candidates, request.records, request.is_refused.into()];
        let (at_ms, counted) = self.recent.entry(request.key).or_default();
        *at_ms = reached_ms.max(*at_ms);
        // Two attempts may have found different numbers of alerts. The larger one counts.
        for ((sum, counted), count) in self.sums.iter_mut().zip(counted).zip(counts) {
            *sum += u64::from(count.saturating_sub(*counted));
            *counted = count.max(*counted);
        }
    }

    /// Forgets the requests that no page after `reached_ms` can repeat.
    fn forget(&mut self, reached_ms: u64) {
        self.recent.retain(|_, (at_ms, _)| *at_ms + ATTEMPTS_WITHIN_MS >= reached_ms);
    }
}

enum Log {
    Node(String, Pages<pb::AgreementUsage>),
    Archive(Box<Scan>),
}

/// Counts the next records of an archive, as a node counts its own; `None` at the end.
async fn archived_page(app: &App, scan: &mut Scan, has_covert: bool) -> Result<Option<pb::AgreementUsage>, Failure> {
    let (mut records, mut open) = (Vec::new(), HashSet::new());
    while records.len() < PAGE_RECORDS
        && let Some(more) = scan.next_block()?
    {
        records.extend(more);
    }
    let records = merge_attempts(records);
    let disclosed = HashSet::<_>::from_iter(records.iter().filter(|_| has_covert).flat_map(|it| it.disclosed.clone()));
    for alerts in Vec::from_iter(disclosed).chunks(LOOKUPS_PER_CALL) {
        let found = app
            .client
            .recognise_alerts(pb::RecogniseAlertsRequest { alerts: alerts.into(), ..Default::default() })
            .await?;
        open.extend(alerts.iter().zip(found.known).filter(|(_, is_open)| *is_open).map(|(it, _)| it.clone()));
    }
    let count = |record| count_request(record, |it| Ok(!has_covert || open.contains(it))).transpose();
    let requests = records.iter().filter_map(count).collect::<Result<_, Failure>>()?;
    Ok(records.last().map(|last| pb::AgreementUsage { requests, reached: last.at, ..Default::default() }))
}

/// Reads all logs side by side in time, so that memory does not grow with the time range.
async fn usage(app: &App, arguments: &Report, copies: &[LogCopy], coverage: &mut Coverage) -> Result<Usage, Failure> {
    let mut usage = Usage::default();
    let (agreement_id, from, until) = (arguments.id.clone(), arguments.from, arguments.until);
    let request = pb::AgreementUsageRequest { agreement_id, from, until, ..Default::default() };
    let mut logs = Vec::new();
    for (address, responded) in nodes::probe(app, &[]).await? {
        match responded {
            Ok(()) => {
                logs.push((None, Log::Node(address.clone(), app.client.at_node(&address).pages(request.clone()))))
            }
            Err(error) => coverage.add_unreachable(&address, &Failure::from(error).message),
        }
    }
    let mut agreement = pb::Agreement::default();
    if !copies.is_empty() {
        let all = app.client.agreements(Default::default()).await?.agreements;
        agreement = all
            .into_iter()
            .find(|it| it.id == arguments.id)
            .ok_or_else(|| Failure::failed("the agreement is not listed"))?;
    }
    let caller = Some(pb::AuditCaller { country: agreement.partner, role: "partner".into(), ..Default::default() });
    let filter = Filter::new(pb::AuditFilter { agreement_id: agreement.id, caller, ..Default::default() });
    let mut scans = Scans::new(copies, Wanted::new(filter.expect("it has no id, number or name"), coverage));
    loop {
        if logs.iter().all(|(reached_ms, _)| reached_ms.is_some()) {
            logs.extend(scans.due(coverage).into_iter().map(|scan| (Some(scan.from_ms), Log::Archive(Box::new(scan)))));
        }
        logs.sort_by_key(|(reached_ms, _)| std::cmp::Reverse(*reached_ms));
        let Some((reached_ms, mut log)) = logs.pop() else { return Ok(usage) };
        usage.forget(reached_ms.unwrap_or(0));
        let page = match &mut log {
            Log::Archive(scan) => archived_page(app, scan, agreement.covert).await?,
            Log::Node(address, pages) => match pages.next().await.transpose() {
                Ok(page) => page.inspect(|page| coverage.facts.add_node(page.coverage.clone())),
                Err(error) => {
                    coverage.add_unreachable(address, &Failure::from(error).message);
                    None
                }
            },
        };
        if let Some(page) = page {
            let reached_ms = field_ms(&page.reached).or(reached_ms).unwrap_or(0);
            page.requests.iter().for_each(|request| usage.add(request, reached_ms));
            logs.push((Some(reached_ms), log));
        } else if let Log::Archive(scan) = log {
            scan.finish(coverage);
        }
    }
}

pub async fn run(app: &App, arguments: Report) -> Result<Exit, Failure> {
    let (agreement_id, from, until) = (arguments.id.clone(), arguments.from, arguments.until);
    let request = pb::AgreementReportRequest { agreement_id, from, until, ..Default::default() };
    let report = app.client.agreement_report(request).await?;
    let copies = arguments.archives.open(Some(app)).await?;
    let mut coverage = Coverage::new(Some(app), &copies, &from, &until);
    let [searches, candidates, records, refused] = usage(app, &arguments, &copies, &mut coverage).await?.sums;
    coverage.add_review(app, None, None).await;
    let counts = [
        ("searches", "searches", searches),
        ("candidatesDisclosed", "candidates disclosed", candidates),
        ("recordsDisclosed", "records disclosed", records),
        ("requestsRefused", "requests refused", refused),
        ("hits", "hits by the partner", report.hits),
        ("hitsAnsweredLate", "  not answered in time", report.hits_answered_late),
        ("hitsOnReceived", "hits on received alerts", report.hits_on_received),
        ("lateChanges", "changes acknowledged late", report.late_changes),
    ];
    let name = |row: &pb::ActionCount| row.action.clone().unwrap_or_default().value;
    let none_taken = |row: &pb::ActionCount| row.expected.saturating_sub(row.taken + row.other_taken);

    let mut value = serde_json::json!({ "agreement": arguments.id });
    counts.iter().for_each(|(key, _, count)| value[*key] = (*count).into());
    let action = |row: &pb::ActionCount| {
        serde_json::json!({
            "action": name(row),
            "isAgreed": row.is_agreed,
            "expected": row.expected,
            "taken": row.taken,
            "otherTaken": row.other_taken,
            "noneTaken": none_taken(row),
        })
    };
    value["actions"] = report.actions.iter().map(action).collect();
    coverage.add_to(&mut value);
    app.output.value(&value, || {
        let rows = report.actions.iter().map(|row| {
            let [expected, taken, other, none] =
                [row.expected, row.taken, row.other_taken, none_taken(row)].map(|count| count.to_string());
            [name(row), if row.is_agreed { "yes" } else { "no" }.to_owned(), expected, taken, other, none]
        });
        let actions = table(["ACTION", "AGREED", "EXPECTED", "TAKEN", "OTHER ACTION", "NO ACTION"], rows);
        let counts = facts(counts.map(|(_, label, count)| (label, count.to_string())));
        if report.actions.is_empty() { counts } else { format!("{counts}\n\n{actions}") }
    })?;

    let exit = coverage.report(app.output);
    if !coverage.assess().gaps.is_empty() {
        say("Some audit records could not be read, so searches, disclosures and refusals are lower bounds.");
    }
    Ok(exit)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_hedged_search_counts_once_and_old_keys_are_forgotten() {
        let search = |key, candidates| pb::RequestCount { key, searches: 1, candidates, ..Default::default() };
        let mut usage = Usage::default();
        for (key, candidates) in [(1, 2), (2, 0), (1, 3), (1, 1)] {
            usage.add(&search(key, candidates), 1000);
            usage.forget(1000 + ATTEMPTS_WITHIN_MS);
        }
        assert_eq!(usage.sums, [2, 3, 0, 0]);
        usage.forget(1001 + ATTEMPTS_WITHIN_MS);
        assert!(usage.recent.is_empty());
    }
}

//! `alertctl agreement report`: joins the replicated counts with those in every node's audit log.

use std::collections::HashMap;

use alert_base::time::field_ms;
use alert_client::{StreamExt, Timestamp, pb};
use clap::Args;

use super::audit::{coverage::Coverage, nodes};
use crate::{
    App,
    arguments::time,
    exit::{Exit, Failure},
    output::{facts, say, table},
};

/// The attempts of one request are at most this far apart, in milliseconds.
const ATTEMPTS_WITHIN_MS: u64 = 10 * 60 * 1000;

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

/// Reads all logs side by side in time, so that memory does not grow with the time range.
async fn usage(app: &App, arguments: &Report, coverage: &mut Coverage) -> Result<Usage, Failure> {
    let mut usage = Usage::default();
    let (agreement_id, from, until) = (arguments.id.clone(), arguments.from, arguments.until);
    let request = pb::AgreementUsageRequest { agreement_id, from, until, ..Default::default() };
    let mut logs = Vec::new();
    for (address, responded) in nodes::probe(app, &[]).await? {
        match responded {
            Ok(()) => logs.push((0, app.client.at_node(&address).pages(request.clone()), address)),
            Err(error) => coverage.add_unreachable(&address, &Failure::from(error).message),
        }
    }
    loop {
        logs.sort_by(|a, b| (b.0, &b.2).cmp(&(a.0, &a.2)));
        let Some((reached_ms, mut pages, address)) = logs.pop() else { return Ok(usage) };
        usage.forget(reached_ms);
        match pages.next().await {
            Some(Ok(page)) => {
                let reached_ms = field_ms(&page.reached).unwrap_or(reached_ms);
                page.requests.iter().for_each(|request| usage.add(request, reached_ms));
                coverage.add_node(app, page.coverage);
                logs.push((reached_ms, pages, address));
            }
            Some(Err(error)) => coverage.add_unreachable(&address, &Failure::from(error).message),
            None => {}
        }
    }
}

pub async fn run(app: &App, arguments: Report) -> Result<Exit, Failure> {
    let (agreement_id, from, until) = (arguments.id.clone(), arguments.from, arguments.until);
    let request = pb::AgreementReportRequest { agreement_id, from, until, ..Default::default() };
    let report = app.client.agreement_report(request).await?;
    let mut coverage = Coverage::between(&from, &until);
    let [searches, candidates, records, refused] = usage(app, &arguments, &mut coverage).await?.sums;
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

    let gaps = coverage.gaps();
    gaps.iter().for_each(|gap| say(format_args!("MISSING: {}", alert_client::present::one_line(&gap.reason))));
    if gaps.is_empty() {
        return Ok(Exit::Ok);
    }
    say("Some audit records could not be read, so searches, disclosures and refusals are lower bounds.");
    Ok(Exit::Partial)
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

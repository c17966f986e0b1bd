//! Lists a person while a port is cut off, and looks for the finding of the port's second check.
//!
//! It runs on local clusters only, because the alert is active.

use std::time::Duration;

use alert_client::{AlertClient, OlderData, pb};
use alert_harness::{process::wait_until, traffic::create};
use alert_synth::plain;
use anyhow::{Context, ensure};
use parking_lot::Mutex;

use crate::{progress::Clock, recording::Listing};

/// Creates the alert of the synthetic person `number`, and searches until `port` answers from older data.
pub async fn miss(
    bureau: &AlertClient,
    port: &AlertClient,
    number: u64,
    clock: Clock,
    limit: Duration,
) -> anyhow::Result<Listing> {
    let person = plain::person(number, format!("LISTED-{number}"));
    let query = alert_synth::query_for(&person).context("the person has no name")?;
    let alert = create(bureau, person).await.context("failed to list a person")?.alert_id;
    wait_until("a search of older data at the port", limit, || async {
        let searched_us = clock.now_us();
        let search_id = format!("00000000-0000-4000-8000-{searched_us:012x}");
        let context = Some(pb::CallContext { search_id: search_id.clone(), ..Default::default() });
        let Ok(found) = port.search(pb::SearchRequest { context, ..pb::SearchRequest::new(query.clone()) }).await
        else {
            return Ok(None);
        };
        let mut candidates = found.sources.iter().flat_map(|source| &source.candidates);
        ensure!(candidates.all(|it| it.alert_id != alert), "the port has the new alert, so it is not cut off");
        let listing = Listing { alert: alert.clone(), search_id, searched_us, has_finding: None };
        Ok(OlderData::as_of(&found.sources, found.answer.as_ref()).map(|_| listing))
    })
    .await
}

/// Waits for an open finding that names the alert as a new candidate of the search. Fails if it cannot read findings.
pub async fn has_finding(bureau: &AlertClient, listing: &Listing, limit: Duration) -> anyhow::Result<bool> {
    let is_it = |finding: &pb::Finding| {
        finding.alert_id == listing.alert
            && finding.differences().eq([pb::AnswerDifference::NewCandidate])
            && finding.searches.iter().any(|it| it.search_id == listing.search_id)
    };
    let last_error = Mutex::new(None);
    let found = wait_until("the finding", limit, || async {
        // The findings of one drill fit into one page.
        let page = bureau.findings(pb::ListFindingsRequest::default()).await;
        let is_found = page.as_ref().is_ok_and(|page| page.findings.iter().any(is_it));
        *last_error.lock() = page.err();
        Ok(is_found.then_some(()))
    })
    .await;
    last_error.into_inner().map_or(Ok(found.is_ok()), |error| Err(error).context("failed to list the findings"))
}

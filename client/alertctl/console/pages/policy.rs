//! Agreements, and the ages of the sources.

use std::time::SystemTime;

use alert_client::{
    Gap, pb, present,
    state::{Freshness, Standing},
};
use futures::{StreamExt, stream};
use maud::{Markup, html};

use crate::{
    command::{
        exchange,
        sources::{
            age, {self},
        },
    },
    console::{
        Console,
        html::{
            Page, cells, count, facts,
            panel::{
                Tone, panel, tag, {self},
            },
            table, time,
        },
    },
};

/// Concurrent calls for the details of agreements.
const CALLS_IN_FLIGHT: usize = 8;

pub async fn agreements(console: &Console<'_>) -> Page {
    let client = &console.app.client;
    let body = match client.agreements(pb::ListAgreementsRequest::default()).await {
        Err(error) => panel::failure("The agreements could not be listed", error),
        Ok(response) => {
            let cards = stream::iter(&response.agreements).map(async |listed| {
                let request = pb::GetAgreementRequest { agreement_id: listed.id.clone(), ..Default::default() };
                let feed = match client.agreement(request).await {
                    Ok(details) => feed(&details.acknowledgements),
                    Err(error) => panel::failure("The partner's feed progress could not be fetched", error),
                };
                let request = pb::AgreementReportRequest { agreement_id: listed.id.clone(), ..Default::default() };
                let hits = match client.agreement_report(request).await {
                    Ok(report) => late_hits(&report),
                    Err(error) => panel::failure("The partner's hits could not be counted", error),
                };
                let request = pb::GetClusterQuotaRequest { agreement_id: listed.id.clone(), ..Default::default() };
                let quota = match client.cluster_quota(request).await {
                    Ok(quota) => html! { p { (crate::command::agreement::cluster_quota(&quota)) } },
                    Err(error) => panel::failure("The quota for the whole cluster could not be fetched", error),
                };
                agreement(listed, &client.agreement_warnings(listed).await, html! { (quota) (hits) (feed) })
            });
            let cards: Vec<_> = cards.buffered(CALLS_IN_FLIGHT).collect().await;
            html! {
                (panel::quorum_caution(&response.answer))
                p { (count(cards.len(), "agreement")) ". Change them with " code { "alertctl agreement" } "." }
                @for card in cards { (card) }
            }
        }
    };
    Page { title: "Agreements", section: "agreements", body }
}

fn agreement(agreement: &pb::Agreement, warnings: &[String], progress: Markup) -> Markup {
    let (tone, state) = match Standing::of(agreement, SystemTime::now()) {
        Standing::Suspended => (Tone::Caution, "Suspended"),
        Standing::Ended if agreement.purge_proof.is_none() => (Tone::Caution, "Ended, purge not proved"),
        Standing::Ended => (Tone::Found, "Ended"),
        Standing::Unknown => (Tone::Caution, "State not known"),
        Standing::NotYetInForce => (Tone::Found, "Not yet in force"),
        Standing::Lapsed => (Tone::Caution, "Lapsed"),
        Standing::InForce if !warnings.is_empty() => (Tone::Caution, "In force, with a warning"),
        Standing::InForce => (Tone::Clear, "In force"),
    };
    let values = |codes: &[pb::Code]| Vec::from_iter(codes.iter().map(|code| code.value.replace('-', " "))).join(", ");
    let or = |text: String, empty: &str| if text.is_empty() { empty.to_owned() } else { text };
    let owners = Vec::from_iter(agreement.owners.iter().map(present::country)).join(", ");
    let quota = agreement.quota.unwrap_or_default();
    let quota = [(quota.per_second.into(), "second"), (quota.per_day, "day")].into_iter().filter(|(max, _)| *max > 0);
    let quota = Vec::from_iter(quota.map(|(max, period)| format!("{max} calls a {period}"))).join(", ");
    html! {
        article.candidate {
            h2 { (present::one_line(&agreement.id)) " " (tag(tone, state)) }
            @if !warnings.is_empty() { (panel::list(warnings)) }
            (facts([
                ("Partner", present::country(&agreement.partner.clone().unwrap_or_default())),
                ("Authorities", or(values(&agreement.authorities), "All")),
                ("Alerts owned by", or(owners, "This country")),
                ("Sources", or(agreement.sources.join(", "), "All")),
                ("Categories", or(values(&agreement.categories), "None")),
                ("Object classes", or(values(&agreement.object_classes), "All")),
                ("Covert alerts", if agreement.covert { "Yes" } else { "No" }.to_owned()),
                ("Purposes", or(values(&agreement.purposes), "None")),
                ("Legal regime", agreement.legal_regime.clone()),
                ("Transfer basis", agreement.transfer_basis.clone()),
                ("Quota on each node", or(quota, "No limit")),
                ("Sharing timescale", duration(agreement.sharing_timescale)),
                ("Valid from", time(&agreement.valid_from)),
                ("Valid until", time(&agreement.valid_until)),
                ("Version", agreement.version.to_string()),
            ]))
            (progress)
        }
    }
}

/// The policy role may count hits, but not read them.
fn late_hits(report: &pb::AgreementReport) -> Markup {
    let tone = if report.hits_answered_late == 0 { Tone::Clear } else { Tone::Caution };
    let late = format!("{} overdue or answered late", report.hits_answered_late);
    html! { p { "Hits reported by the partner: " (report.hits) " " (tag(tone, &late)) } }
}

fn duration(duration: Option<prost_types::Duration>) -> String {
    duration.map(|duration| age(duration.seconds)).unwrap_or_default()
}

fn feed(acknowledgements: &[pb::FeedAcknowledgement]) -> Markup {
    let rows = html! {
        @for copy in acknowledgements {
            tr {
                (cells([format!("{} {}", copy.authority, copy.system), time(&copy.acknowledged_at)]))
                (cells([copy.slowest, copy.oldest_waiting].map(duration)))
                td { @match copy.within_timescale {
                    Some(true) => (tag(Tone::Clear, "Met")),
                    Some(false) => (tag(Tone::Caution, "Missed")),
                    None => "None agreed",
                } }
            }
        }
    };
    let head = ["System", "Last acknowledged", "Slowest change", "Oldest waiting", "Timescale"];
    html! { @if !acknowledgements.is_empty() { (table("The partner's copies", &head, rows)) } }
}

pub async fn sources(console: &Console<'_>) -> Page {
    let (client, gaps) = console.app.client.with_gaps();
    let body = match client.sources(pb::ListSourcesRequest::default()).await {
        Ok(response) => source_ages(&response, &gaps.take()),
        Err(error) => panel::failure("The sources could not be listed", error),
    };
    let followed = match console.app.client.exchange(Default::default()).await {
        Ok(response) if response.followed.is_empty() => html! {},
        Ok(response) => {
            let rows = html! { @for it in &response.followed {
                tr { (cells([&it.name, &exchange::state(it), &time(&it.as_of), &it.problem])) }
            } };
            table("Sources that follow a partner's feed", &["Source", "State", "As of", "Last failure"], rows)
        }
        Err(error) => panel::failure("The followed sources could not be listed", error),
    };
    Page { title: "Sources", section: "sources", body: html! { (followed) (body) } }
}

fn source_ages(response: &pb::ListSourcesResponse, gaps: &[Gap]) -> Markup {
    let counted = |state| response.sources.iter().filter(|it| Freshness::of(it, gaps) == state).count();
    let (stale, incomplete) = (counted(Freshness::Stale), counted(Freshness::Incomplete));
    let rows = html! {
        @for source in &response.sources {
            @let [name, authority, _, ages @ ..] = sources::row(source, gaps);
            tr {
                (cells([name, authority]))
                td { (match Freshness::of(source, gaps) {
                    Freshness::Fresh => tag(Tone::Clear, "Fresh"),
                    Freshness::Stale => tag(Tone::Caution, "Stale"),
                    Freshness::Incomplete => tag(Tone::Caution, "Incomplete"),
                }) }
                (cells(ages))
            }
        }
    };
    let head = ["Source", "Authority", "State", "List date", "Last sync", "Age", "Maximum age", "Entries", "Rejected"];
    html! {
        (panel::quorum_caution(&response.answer))
        @if stale > 0 {
            (panel(Tone::Caution, &count(stale, "stale source"), html! {
                p { "Searches are incomplete until the authority runs " code { "alertctl sync" } "." }
            }))
        }
        @if incomplete > 0 {
            (panel(Tone::Caution, &count(incomplete, "incomplete source"), html! {
                p { "Searches are incomplete until a sync has stored every entry of the list." }
            }))
        }
        @if response.sources.is_empty() {
            p { "No synchronised list is visible to you." }
        } @else {
            (table("Synchronised lists", &head, rows))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nothing_is_green_that_needs_attention() {
        let active = pb::Agreement { state: pb::AgreementState::Active.into(), ..Default::default() };
        let lapsing = agreement(&active, &["renew or end it".into()], html! {});
        let last_sync = Some(pb::SourceSync { entries: 31, rejected: 1, ..Default::default() });
        let sources = vec![pb::SourceRecord { last_sync, ..Default::default() }];
        let sources = source_ages(&pb::ListSourcesResponse { sources, ..Default::default() }, &[]);
        for (page, expected) in [(lapsing, "renew or end it"), (sources, "1 incomplete source")] {
            assert!(page.0.contains(expected) && !page.0.contains(Tone::Clear.class()), "{}", page.0);
        }
    }
}

//! Agreements, and the ages of the sources.

use alert_client::{pb, present};
use futures::{StreamExt, stream};
use jiff::Timestamp;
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
                agreement(listed, html! { (quota) (hits) (feed) })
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

fn agreement(agreement: &pb::Agreement, progress: Markup) -> Markup {
    let now_s = Timestamp::now().as_second();
    let (tone, state) = match agreement.state() {
        pb::AgreementState::Suspended => (Tone::Caution, "Suspended"),
        pb::AgreementState::Ended if agreement.purge_proof.is_none() => (Tone::Caution, "Ended, purge not proved"),
        pb::AgreementState::Ended => (Tone::Found, "Ended"),
        pb::AgreementState::Unspecified => (Tone::Caution, "State not known"),
        _ if agreement.valid_from.is_some_and(|from| now_s < from.seconds) => (Tone::Found, "Not yet in force"),
        _ if agreement.valid_until.is_some_and(|until| now_s >= until.seconds) => (Tone::Caution, "Lapsed"),
        pb::AgreementState::Active => (Tone::Clear, "In force"),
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
    let body = match console.app.client.sources(pb::ListSourcesRequest::default()).await {
        Ok(response) => source_ages(&response),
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

fn source_ages(response: &pb::ListSourcesResponse) -> Markup {
    let stale = response.sources.iter().filter(|source| source.is_stale).count();
    let rows = html! {
        @for source in &response.sources {
            @let [name, authority, _, ages @ ..] = sources::row(source);
            tr {
                (cells([name, authority]))
                td { (if source.is_stale { tag(Tone::Caution, "Stale") } else { tag(Tone::Clear, "Fresh") }) }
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
        @if response.sources.is_empty() {
            p { "No synchronised list is visible to you." }
        } @else {
            (table("Synchronised lists", &head, rows))
        }
    }
}

//! Hits that wait for their owner's answer.

use alert_client::{AlertClient, Error, StreamExt, pb, present};
use jiff::Timestamp;
use maud::{Markup, html};

use crate::{
    command::sources::age,
    console::{
        Console,
        html::{
            Page, cells, code, count,
            panel::{
                Tone, panel, tag, {self},
            },
            table, time,
        },
        limits::ROWS_MAX,
    },
};

/// Hits of one call.
const PAGE_HITS: u32 = 500;

/// The hits that match `wanted`, until there are [`ROWS_MAX`]. A page token is left if more may exist.
pub async fn list(
    client: &AlertClient,
    request: pb::ListHitsRequest,
    wanted: impl Fn(&pb::Hit) -> bool,
) -> Result<pb::ListHitsResponse, Error> {
    let mut pages = client.pages(pb::ListHitsRequest { page_size: PAGE_HITS, ..request });
    let mut found = pb::ListHitsResponse::default();
    while found.hits.len() < ROWS_MAX
        && let Some(page) = pages.next().await.transpose()?
    {
        found.hits.extend(page.hits.into_iter().filter(&wanted));
        found = pb::ListHitsResponse { hits: found.hits, ..page };
    }
    Ok(found)
}

/// The seconds by which the answer to a hit is late; `None` if it is not.
fn overdue_s(hit: &pb::Hit, now_s: i64) -> Option<i64> {
    let due = hit.answer_due_at.filter(|_| hit.answered_at.is_none())?;
    (now_s >= due.seconds).then(|| now_s - due.seconds)
}

pub async fn overdue(console: &Console<'_>) -> Page {
    let request = pb::ListHitsRequest { unanswered_only: true, ..Default::default() };
    let body = match list(&console.app.client, request, |_| true).await {
        Ok(response) => unanswered(response, Timestamp::now().as_second()),
        Err(error) => panel::failure("The hits could not be listed", error),
    };
    Page { title: "Overdue hits", section: "hits", body }
}

fn unanswered(mut response: pb::ListHitsResponse, now_s: i64) -> Markup {
    response.hits.sort_by_key(|hit| hit.answer_due_at.map_or(i64::MAX, |due| due.seconds));
    let late = response.hits.iter().filter(|hit| overdue_s(hit, now_s).is_some()).count();
    let is_complete = response.next_page_token.is_empty();
    let scope = html! { p { "This covers hits on your alerts, and hits that your authority reported." } };
    let rows = html! {
        @for hit in &response.hits {
            @let by = present::party(&hit.reported_by.clone().unwrap_or_default());
            tr {
                td { (match overdue_s(hit, now_s) {
                    Some(seconds) => tag(Tone::Caution, &format!("Overdue by {}", age(seconds))),
                    None => html! { "Waiting" },
                }) }
                (cells([time(&hit.answer_due_at), code(&hit.outcome)]))
                (cells([&format!("{by} {}", code(&hit.reporting_authority)), &hit.id, &hit.alert_id]))
            }
        }
    };
    html! {
        (panel::quorum_caution(&response.answer))
        @if !is_complete {
            (panel(Tone::Caution, "The list is incomplete", html! {
                p { "List all with " code { "alertctl hit list" } "." }
            }))
        }
        @if late > 0 {
            (panel(Tone::Caution, &count(late, "overdue hit"), scope))
        } @else if is_complete {
            (panel(Tone::Clear, "No answer is overdue", scope))
        }
        @if !response.hits.is_empty() {
            (table("Unanswered hits", &["State", "Answer due", "Outcome", "Reported by", "Hit", "Alert"], rows))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_unanswered_hit_past_its_deadline_is_overdue() {
        let at = |seconds| Some(prost_types::Timestamp { seconds, nanos: 0 });
        let hit = pb::Hit { answer_due_at: at(1000), ..Default::default() };
        assert_eq!((overdue_s(&hit, 999), overdue_s(&hit, 1060)), (None, Some(60)));
        assert_eq!(overdue_s(&pb::Hit { answered_at: at(1030), ..hit.clone() }, 1060), None);
        let page = unanswered(pb::ListHitsResponse { hits: vec![hit], ..Default::default() }, 1600).into_string();
        assert!(page.contains("1 overdue hit") && page.contains("Overdue by 10 min"), "{page}");
    }
}

//! The inbox: unread notices, open findings, the hits that wait for either side, and recently answered ones.

use std::{collections::HashSet, time::SystemTime};

use alert_client::{AlertClient, Error, StreamExt, codes, pb, present, state::HitStatus};
use data_encoding::HEXLOWER;
use jiff::Timestamp;
use maud::{Markup, html};

use super::finding;
use crate::{
    command::sources::age,
    console::{
        Console,
        form::Form,
        html::{
            Page, cells, code, count, live,
            panel::{
                Tone, live_panel, tag, {self},
            },
            table, time,
        },
        limits::ROWS_MAX,
    },
    deliveries::Deliveries,
    findings, inbox,
};

/// Hits of one call.
const PAGE_HITS: u32 = 500;
/// An answered hit is listed for this long after its report.
const RECENT_S: i64 = 7 * 24 * 3600;

/// The answered hits whose pages this console has shown since their answer, by id.
pub type Opened = HashSet<String>;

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

/// The next cursor, and what has changed since the one in `form`. `None` means that anything may have.
pub async fn changes(client: &AlertClient, form: &Form) -> (String, Option<pb::HitChanges>) {
    let cursor = HEXLOWER.decode(form.get("cursor").as_bytes()).unwrap_or_default();
    let changes = client.hit_changes(pb::ListHitChangesRequest { cursor, ..Default::default() }).await.ok();
    let cursor = changes.as_ref().map(|changes| HEXLOWER.encode(&changes.cursor)).unwrap_or_default();
    (cursor, changes.filter(|changes| !changes.is_reset))
}

/// With a cursor in `form`, the page is empty unless a hit or a finding has changed. So an idle tab adds nothing to the
/// audit log.
pub async fn inbox(console: &Console<'_>, form: &Form) -> Page {
    let (client, now_s) = (&console.app.client, Timestamp::now().as_second());
    let page = |body| Page { title: "Hits", section: "hits", body };
    let (cursor, changes) = changes(client, form).await;
    if changes.is_some_and(|changes| changes.hit_ids.is_empty() && changes.finding_ids.is_empty()) {
        return page(live("hits", &[("cursor", &cursor)], html! {}));
    }
    page(match load(client, now_s).await {
        Ok((response, deliveries)) => {
            let findings = finding::open(response.open_findings, findings::open(client, &response, ROWS_MAX).await);
            let opened = console.opened.lock().clone();
            let is_new = |hit: &pb::Hit| super::hit::is_reporter(console, hit) && !opened.contains(&hit.id);
            let hits = content(&response, &deliveries, SystemTime::now(), &is_new);
            live("hits", &[("cursor", &cursor)], html! { (unread(&response)) (findings) (hits) })
        }
        Err(error) if error.code == codes::NOT_PERMITTED => panel::failure("The hits could not be listed", error),
        Err(error) => {
            live("hits", &[], live_panel(Tone::Failed, "The hits could not be listed", panel::cause(&error.into())))
        }
    })
}

async fn load(client: &AlertClient, now_s: i64) -> Result<(pb::Inbox, Deliveries), Error> {
    let mut all = inbox::waiting(client, ROWS_MAX).await?;
    let from = Some(prost_types::Timestamp { seconds: now_s - RECENT_S, nanos: 0 });
    let mut request = pb::ListRecentHitsRequest { from, ..Default::default() };
    let mut answered = Vec::new();
    loop {
        let page = client.recent_hits(request.clone()).await?;
        answered.extend(page.hits.into_iter().filter(|hit| hit.answered_at.is_some()));
        answered.drain(..answered.len().saturating_sub(ROWS_MAX));
        request.page_token = page.next_page_token;
        if request.page_token.is_empty() {
            break;
        }
    }
    answered.sort_by_key(|hit| std::cmp::Reverse(hit.answered_at.map(|at| at.seconds)));
    inbox::append(client, &mut all.entries, &answered).await?;
    let deliveries = Deliveries::of(client, &inbox::hits(&all.entries)).await?;
    Ok((all, deliveries))
}

/// Only a hit's own page can mark a notice as read, because this one changes while it is read.
fn unread(response: &pb::Inbox) -> Markup {
    let of_entry =
        |entry| HitStatus::of(entry).unread_notices.into_iter().map(move |notice| (HitStatus::of(entry), notice));
    let notices = Vec::from_iter(response.entries.iter().flat_map(of_entry));
    let body = html! {
        @for (words, notice) in &notices {
            p { strong { (words.subject) " " (notice.heading) } br; (notice.text) }
        }
        p { "Open the hit to mark its notices as read." }
    };
    html! { @if !notices.is_empty() { (live_panel(Tone::Caution, &count(notices.len(), "unread notice"), body)) } }
}

/// `is_new` says whether the user has yet to read the answer to a hit.
fn content(
    response: &pb::Inbox,
    deliveries: &Deliveries,
    now: SystemTime,
    is_new: &dyn Fn(&pb::Hit) -> bool,
) -> Markup {
    let (answered, waiting): (Vec<_>, Vec<_>) =
        response.entries.iter().partition(|it| it.turn() == pb::HitTurn::Nobody);
    let late = waiting.iter().filter(|hit| HitStatus::of(hit).overdue(now).is_some()).count();
    let (tone, heading) = match (late, waiting.len()) {
        _ if response.is_truncated => (Tone::Caution, "The list is incomplete: use alertctl hit list".to_owned()),
        (0, 0) => (Tone::Clear, "No hit waits for an answer".to_owned()),
        (0, all) => (Tone::Found, count(all, "unanswered hit")),
        (_, all) => (Tone::Caution, format!("{}, {all} unanswered", count(late, "overdue hit"))),
    };
    let scope = html! { p { "This covers hits on your alerts, and hits that your authority reported." } };
    let head = |time| ["Hit", "State", time, "Subject", "Outcome", "Reported by"];
    let rows = |hits: &[&pb::InboxEntry]| html! { @for hit in hits { (row(hit, deliveries, now, is_new)) } };
    html! {
        (live_panel(tone, &heading, scope))
        (panel::quorum_caution(&response.answer))
        form method="post" action="hit" {
            @if !waiting.is_empty() { (table("Unanswered hits", &head("Answer due"), rows(&waiting))) }
            @if !answered.is_empty() { (table("Answered hits of the last week", &head("Answered"), rows(&answered))) }
        }
    }
}

fn row(entry: &pb::InboxEntry, deliveries: &Deliveries, now: SystemTime, is_new: &dyn Fn(&pb::Hit) -> bool) -> Markup {
    let (hit, words) = (&entry.hit.clone().unwrap_or_default(), HitStatus::of(entry));
    let subject = present::one_line(if words.subject.is_empty() { &hit.alert_id } else { &words.subject });
    let by =
        format!("{} {}", present::party(&hit.reported_by.clone().unwrap_or_default()), code(&hit.reporting_authority));
    html! {
        tr {
            td { button.secondary id={ "hit-" (hit.id) } name="hit" value=(hit.id) {
                "Open" span.unseen { " hit " (hit.id) }
            } }
            td {
                @if entry.turn() == pb::HitTurn::Nobody { "Answered" } @else { "Waiting for the " (words.waits_for()) }
                @if let Some(late) = words.overdue(now) {
                    " " (tag(Tone::Caution, &format!("Overdue by {}", age(late.as_secs() as i64))))
                }
                @if !entry.unread_notices.is_empty() { " " (tag(Tone::Caution, "Unread notice")) }
                @if hit.answered_at.is_some() && is_new(hit) { " " (tag(Tone::Found, "Answer not opened here")) }
                @if deliveries.is_waiting(hit) { " " (tag(Tone::Caution, "Not delivered")) }
            }
            (cells([time(&entry.due_at.or(hit.answered_at.filter(|_| entry.turn() == pb::HitTurn::Nobody)))]))
            td { (subject) div { (words.category) } @if !words.traveller.is_empty() { div { "Traveller: " (words.traveller) } } }
            td { (present::one_line(&code(&hit.outcome))) div { (words.place) } }
            td { (present::one_line(&by)) div { (words.officer) } div { (words.contact) } }
        }
    }
}

#[cfg(test)]
mod tests {
    use alert_client::state::entry_of;

    use super::*;

    #[test]
    fn only_an_unanswered_hit_past_its_deadline_is_overdue() {
        let at = |seconds| Some(prost_types::Timestamp { seconds, nanos: 0 });
        let hit = pb::Hit { answer_due_at: at(1000), ..Default::default() };
        let time = |seconds| SystemTime::UNIX_EPOCH + std::time::Duration::from_secs(seconds);
        let overdue_s = |hit: &pb::Hit, now| Some(HitStatus::of(&entry_of(hit)).overdue(time(now))?.as_secs());
        assert_eq!((overdue_s(&hit, 999), overdue_s(&hit, 1060)), (None, Some(60)));
        assert_eq!(overdue_s(&pb::Hit { answered_at: at(1030), ..hit.clone() }, 1060), None);
        let inbox = pb::Inbox { entries: vec![entry_of(&hit)], ..Default::default() };
        let page = content(&inbox, &Deliveries::default(), time(1600), &|_| false).into_string();
        assert!(page.contains("1 overdue hit") && page.contains("Overdue by 10 min"), "{page}");
    }
}

//! One hit with its conversation, and the forms to answer it, add a message, or mark notices as read.

use alert_client::{
    AlertClient, Error, pb, present,
    state::{self, HitStatus},
};
use alert_cluster_config::identity::roles::BUREAU;
use maud::{Markup, html};
use uuid::Uuid;

use super::{candidates, hit_news};
use crate::{
    console::{
        Console,
        form::Form,
        html::{
            Page, code, count, facts,
            fields::post,
            panel::{self, Tone, panel},
            time,
        },
    },
    deliveries::Deliveries,
    inbox,
};

pub async fn submit(console: &Console<'_>, mut form: Form) -> Page {
    let client = &console.app.client;
    let outcome = match form.get("send") {
        "" => html! {},
        "read" => match mark_as_read(client, &form).await {
            Ok(_) => panel(Tone::Clear, "Marked as read", html! {}),
            Err(error) => panel::failure("Not marked as read", error),
        },
        _ if form.get("text").is_empty() => {
            form.errors.push(("text", "Enter a message".to_owned()));
            panel(Tone::Failed, "Not sent", form.error_list())
        }
        _ => match send(client, &form).await {
            Ok(response) if state::is_discarded(form.get("text"), &response) => {
                panel(Tone::Caution, "Your message is not stored", html! { p { (state::DISCARDED) } })
            }
            Ok(_) => {
                ["text", "key"].into_iter().for_each(|name| form.set(name, ""));
                panel(Tone::Clear, "Your message is stored", html! {})
            }
            Err(error) if error.maybe_applied => panel::failure("It may not have arrived: send it again", error),
            Err(error) => panel::failure("Not sent", error),
        },
    };
    if form.get("key").is_empty() {
        form.set("key", Uuid::now_v7().to_string());
    }
    let mut may_answer = console.caller().is_none_or(|caller| caller.role == BUREAU);
    let mut notices = html! {};
    let shown = match client.hit(pb::GetHitRequest { hit_id: form.text("hit"), ..Default::default() }).await {
        Ok(response) => {
            let hit = response.hit.unwrap_or_default();
            console.opened.lock().extend(hit.answered_at.map(|_| hit.id.clone()));
            let deliveries = Deliveries::after_write(client, &hit).await;
            let entry = client.inbox_entry(&hit).await;
            notices = html! { (hit_news::watch(&hit)) (unread(console, &entry)) };
            // The owner abroad answers a hit that has reached it.
            may_answer &= entry.due_at.is_some() && (!deliveries.is_foreign(&hit) || deliveries.is_waiting(&hit));
            content(
                console,
                &pb::Hit { answer_due_at: entry.due_at.or(hit.answer_due_at), ..hit },
                HitStatus::of(&entry),
                &deliveries,
            )
        }
        Err(error) => panel::failure("The hit could not be fetched", error),
    };
    let fields = html! {
        (form.hidden(&["hit", "key"]))
        (form.textarea("text", "Message", ""))
        @if may_answer { button #answer name="send" value="answer" { "Send as the answer" } " " }
        button #say .secondary name="send" value="say" { "Send as a message" }
    };
    let body = html! { p { a href="hits" { "Back to the hits" } } (notices) (outcome) (shown) div.narrow { (post("hit", fields)) } };
    Page { title: "Hit", section: "hits", body }
}

/// The unread notices, with a button for their reporter. It names exactly these, so a later one stays unread.
pub fn unread(console: &Console<'_>, entry: &pb::InboxEntry) -> Markup {
    let (notices, hit) = (HitStatus::of(entry).unread_notices, entry.hit.clone().unwrap_or_default());
    if notices.is_empty() {
        return html! {};
    }
    let button = html! {
        input type="hidden" name="hit" value=(hit.id);
        input type="hidden" name="notices" value=(inbox::ids(&notices));
        button #read name="send" value="read" { "Mark as read" }
    };
    let body = html! {
        @for notice in &notices { p { strong { (notice.heading) } br; (notice.text) } }
        @if is_reporter(console, &hit) { (post("hit", button)) } @else { p { "The reporter has not confirmed reading this." } }
    };
    panel(Tone::Caution, &count(notices.len(), "unread notice"), body)
}

pub fn is_reporter(console: &Console<'_>, hit: &pb::Hit) -> bool {
    console.caller().is_none_or(|caller| state::is_reported_by(hit, caller))
}

async fn mark_as_read(client: &AlertClient, form: &Form) -> Result<pb::HitResponse, Error> {
    let notice_ids = form.get("notices").split(' ').filter_map(|id| id.parse().ok()).collect();
    let (context, hit_id) = (Some(form.context()), form.text("hit"));
    client.converse(pb::ConverseRequest { context, hit_id, notice_ids, text: String::new() }).await
}

/// A form that is sent twice adds one message. It marks no notice as read.
async fn send(client: &AlertClient, form: &Form) -> Result<pb::HitResponse, Error> {
    let key = blake3::hash(["hit", "key", "send", "text"].map(|name| form.get(name)).join(" ").as_bytes());
    let request_id = Some(pb::RequestId { session: key.as_bytes()[..16].to_vec(), sequence: 1 });
    let context = Some(pb::CallContext { request_id, ..form.context() });
    let (hit_id, text) = (form.text("hit"), form.text("text"));
    match form.get("send") {
        "answer" => client.answer_hit(pb::AnswerHitRequest { context, hit_id, text }).await,
        _ => client.converse(pb::ConverseRequest { context, hit_id, text, notice_ids: Vec::new() }).await,
    }
}

fn content(console: &Console<'_>, hit: &pb::Hit, words: HitStatus, deliveries: &Deliveries) -> Markup {
    html! {
        (undelivered(hit, deliveries).unwrap_or_default())
        (facts([
            ("Subject", words.subject.clone()),
            ("Category", words.category.clone()),
            ("Waits for", words.waits_for()),
            ("Officer", words.officer),
            ("Owner's contact", words.owners_contact),
        ]))
        (details(hit))
        (facts([("Answered", time(&hit.answered_at)), ("Delivery", deliveries.text(hit))]))
        form method="post" action="record" target="_blank" {
            input type="hidden" name="hit" value=(hit.id);
            input type="hidden" name="alert" value=(hit.alert_id);
            input type="hidden" name="version" value=(hit.version_seen);
            input type="hidden" name="search-id" value=(hit.search_id);
            input type="hidden" name="traveller" value=(candidates::traveller_field(hit.traveller.as_ref()));
            // The alert may be visible only for the purpose that it was found for.
            @if let Some(purpose) = hit.purpose.as_ref().filter(|_| is_reporter(console, hit)) {
                input type="hidden" name="purpose" value=(purpose.value);
            }
            button.secondary { "Open the record (new tab)" }
        }
        h2 { "Conversation" }
        @if hit.conversation.is_empty() { p { "No messages yet." } }
        @for message in &hit.conversation {
            @let from = present::party(&message.from.clone().unwrap_or_default());
            article.candidate {
                h3 { (present::one_line(&format!("{from} {}, {}", message.sent_by, time(&message.sent_at)))) }
                @for line in message.text.lines() { p { (present::one_line(line)) } }
            }
        }
    }
}

/// A warning while the owner abroad lacks the report or a message.
pub fn undelivered(hit: &pb::Hit, deliveries: &Deliveries) -> Option<Markup> {
    let body = html! { p { (deliveries.text(hit)) } p { "The store keeps trying. If it is urgent, call the owner." } };
    deliveries.is_waiting(hit).then(|| panel(Tone::Caution, "Stored here, but not yet with the owner", body))
}

pub fn details(hit: &pb::Hit) -> Markup {
    let mut report = hit.report.clone().unwrap_or_default();
    let place = report.place.take().unwrap_or_default();
    let by = present::party(&hit.reported_by.clone().unwrap_or_default());
    facts([
        ("Hit", hit.id.clone()),
        ("Alert", format!("{} version {}", hit.alert_id, hit.version_seen)),
        ("Traveller", hit.traveller.as_ref().map(present::traveller).unwrap_or_default()),
        ("Outcome", code(&hit.outcome)),
        ("Reported by", format!("{by} {}, {}", code(&hit.reporting_authority), time(&hit.reported_at))),
        ("Place", present::summary(&pb::Place { country: None, ..place.clone() })),
        ("Country", place.country.as_ref().map(present::country).unwrap_or_default()),
        ("Time", time(&report.time.take())),
        ("Action taken", code(&report.action_taken.take())),
        ("Circumstances", std::mem::take(&mut report.circumstances)),
        ("Contact", report.contact.take().as_ref().map(present::summary).unwrap_or_default()),
        ("Other details", present::summary(&report)),
        ("Why not possible", hit.reason_not_possible.clone()),
        ("Answer due", time(&hit.answer_due_at)),
    ])
}

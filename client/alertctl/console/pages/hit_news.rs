//! The top of every page of a hit: the end of its alert, and the notices that arrive while the page is open.
//!
//! It has no button to mark a notice as read, because it changes while it is read.

use alert_client::{
    pb,
    state::{self, HitStatus, alert_has_ended},
};
use maud::{Markup, html};

use super::hits;
use crate::{
    console::{
        Console,
        form::Form,
        html::{
            Page, count,
            fields::post,
            live,
            panel::{self, Tone, live_panel},
        },
    },
    inbox,
};

const PATH: &str = "hit-news";

/// For a page that shows `hit` with its unread notices.
pub fn watch(hit: &pb::Hit) -> Markup {
    let shown = inbox::ids(&HitStatus::of(&state::entry_of(hit)).unread_notices);
    live(PATH, &[("hit", &hit.id), ("shown", &shown), ("cursor", "")], content(hit, &shown))
}

/// What `live.js` fetches.
pub async fn refresh(console: &Console<'_>, form: &Form) -> Page {
    let (client, hit_id, shown) = (&console.app.client, form.text("hit"), form.get("shown"));
    let (cursor, changes) = hits::changes(client, form).await;
    let (cursor, content) = if changes.is_some_and(|it| !it.hit_ids.contains(&hit_id)) {
        (cursor, html! {})
    } else {
        match client.hit(pb::GetHitRequest { hit_id: hit_id.clone(), ..Default::default() }).await {
            Ok(response) => (cursor, content(&response.hit.unwrap_or_default(), shown)),
            Err(error) => {
                let body = html! { p { "The alert may have ended or changed." } (panel::cause(&error.into())) };
                (String::new(), live_panel(Tone::Failed, "Notices cannot be checked", body))
            }
        }
    };
    let body = live(PATH, &[("hit", &hit_id), ("shown", shown), ("cursor", &cursor)], content);
    Page { title: "Hit", section: "hits", body }
}

/// `shown` has the ids of the notices that the rest of the page shows.
fn content(hit: &pb::Hit, shown: &str) -> Markup {
    let mut notices = HitStatus::of(&state::entry_of(hit)).unread_notices;
    notices.retain(|notice| !shown.split(' ').any(|id| id == notice.id.to_string()));
    let open = html! { input type="hidden" name="hit" value=(hit.id); button #reopen { "Open the hit again" } };
    html! {
        // Without an element, `live.js` would keep the last content.
        div {
            @if alert_has_ended(hit) {
                (live_panel(Tone::Failed, "This alert has ended, or is no longer available", html! {
                    p { "Check with its owner before you act on it." }
                }))
            }
            @if !notices.is_empty() {
                (live_panel(Tone::Caution, &count(notices.len(), "new notice"), html! {
                    @for notice in &notices { p { strong { (notice.heading) } br; (notice.text) } }
                    (post("hit", open))
                }))
            }
        }
    }
}

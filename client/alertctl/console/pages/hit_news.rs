//! The top of every page of a hit: the end of its alert, and the notices and messages that arrive while the page is open.
//!
//! It has no button to mark a notice as read, because it changes while it is read.

use alert_client::{
    Error, ErrorKind, pb,
    state::{self, HitStatus, alert_has_ended},
};
use maud::{Markup, html};

use super::hits;
use crate::{
    console::{
        Console,
        form::Form,
        html::{
            count,
            fields::post,
            lines, live,
            panel::{self, Tone, live_panel},
            time,
        },
    },
    inbox,
};

const PATH: &str = "hit-news";

/// What a page knows of its hit. `live.js` sends it back with each refresh.
struct Known {
    hit_id: String,
    /// The ids of the notices that the rest of the page shows.
    shown: String,
    /// The number of messages that the rest of the page shows; `None` if it is not about them.
    messages: Option<usize>,
    has_ended: bool,
}

impl Known {
    fn live(&self, cursor: &str, content: Markup) -> Markup {
        let messages = self.messages.map(|count| count.to_string()).unwrap_or_default();
        let ended = if self.has_ended { "yes" } else { "" };
        let fields = [
            ("hit", &*self.hit_id),
            ("shown", &self.shown),
            ("messages", &messages),
            ("ended", ended),
            ("cursor", cursor),
        ];
        live(PATH, &fields, content)
    }

    /// The news in `hit`, or the reason why there may be some.
    fn update(&mut self, hit: Result<&pb::Hit, Error>) -> Markup {
        self.has_ended = match &hit {
            Ok(hit) => alert_has_ended(hit),
            Err(error) => self.has_ended || error.kind() == ErrorKind::NotFound,
        };
        html! {
            // Without an element, `live.js` would keep the last content.
            div {
                @if self.has_ended {
                    (live_panel(Tone::Failed, "This alert has ended, or is no longer available", html! {
                        p { "Check with its owner before you act on it." }
                    }))
                }
                @match hit {
                    Ok(hit) => (self.news(hit)),
                    Err(error) => (live_panel(Tone::Failed, "Notices cannot be checked", html! {
                        p { "This page may be out of date." } (panel::cause(&error.into()))
                    })),
                }
            }
        }
    }

    fn news(&self, hit: &pb::Hit) -> Markup {
        let mut notices = HitStatus::of(&state::entry_of(hit)).unread_notices;
        notices.retain(|notice| !self.shown.split(' ').any(|id| id == notice.id.to_string()));
        let messages = Vec::from_iter(messages(hit).skip(self.messages.unwrap_or(usize::MAX)));
        let heading = match notices.len() {
            0 => count(messages.len(), "new message"),
            new => count(new, "new notice"),
        };
        let open = html! { input type="hidden" name="hit" value=(hit.id); button #reopen { "Open the hit again" } };
        html! {
            @if !notices.is_empty() || !messages.is_empty() {
                (live_panel(Tone::Caution, &heading, html! {
                    @for notice in &notices { p { strong { (notice.heading) } br; (notice.text) } }
                    @for message in messages { p { strong { "Message, " (time(&message.sent_at)) } br; (lines(&message.text)) } }
                    (post("hit", open))
                }))
            }
        }
    }
}

fn messages(hit: &pb::Hit) -> impl Iterator<Item = &pb::HitMessage> {
    hit.conversation.iter().filter(|it| it.notice.is_none())
}

/// For a page that shows `hit` with its unread notices.
pub fn watch(hit: &pb::Hit) -> Markup {
    let shown = inbox::ids(&HitStatus::of(&state::entry_of(hit)).unread_notices);
    let mut known = Known { hit_id: hit.id.clone(), shown, messages: Some(messages(hit).count()), has_ended: false };
    let content = known.update(Ok(hit));
    known.live("", content)
}

/// For any other page of the hit in `form`, and for `live.js`.
pub async fn refresh(console: &Console<'_>, form: &Form) -> Markup {
    let mut known = Known {
        hit_id: form.text("hit"),
        shown: form.text("shown"),
        messages: form.get("messages").parse().ok(),
        has_ended: form.given("ended").is_some(),
    };
    let (cursor, changes) = hits::changes(&console.app.client, form).await;
    if changes.is_some_and(|it| !it.hit_ids.contains(&known.hit_id)) {
        return known.live(&cursor, html! {});
    }
    let request = pb::GetHitRequest { hit_id: known.hit_id.clone(), ..Default::default() };
    let (cursor, content) = match console.app.client.hit(request).await {
        Ok(response) => (cursor, known.update(Ok(&response.hit.unwrap_or_default()))),
        Err(error) => (String::new(), known.update(Err(error))),
    };
    known.live(&cursor, content)
}

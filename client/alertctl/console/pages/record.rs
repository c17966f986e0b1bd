//! One alert in full, with its photos and the form for a hit report.

use alert_client::{pb, present};
use data_encoding::BASE64;
use maud::{Markup, html};

use super::{candidates, hit_news, hit_report};
use crate::console::{
    Console,
    form::{CONTEXT_FIELDS, Form},
    html::{
        Page, code, facts, is_action, is_warning,
        panel::{
            Tone, panel, {self},
        },
        provenance, restore_line_breaks, rows,
    },
};

/// Formats that cannot hold scripts.
const PHOTO_TYPES: [&str; 4] = ["image/gif", "image/jpeg", "image/png", "image/webp"];

pub async fn show(console: &Console<'_>, mut form: Form) -> Page {
    let (client, gaps) = &console.app.client.with_gaps();
    let request =
        pb::GetRequest { context: Some(form.context()), with_links: true, ..pb::GetRequest::new(form.get("alert")) };
    let (response, ()) = tokio::join!(client.get(request), console.code_lists.load(client));
    let record = match response {
        Ok(mut response) => {
            console.code_lists.instruct_record(client, &mut response.record).await;
            record(console, &mut form, &response).await
        }
        Err(error) if error.is_not_found() && !error.has_gaps() => {
            panel::failure("This alert is no longer available", error)
        }
        Err(error) => panel::failure("The record could not be fetched", error),
    };
    let gaps = Vec::from_iter(gaps.take().iter().map(ToString::to_string));
    let body = html! {
        @if form.given("hit").is_some() { (hit_news::refresh(console, &form).await) }
        (candidates::back_to_results(&form))
        @if !gaps.is_empty() { (panel(Tone::Caution, "May be out of date", panel::list(gaps))) }
        (record)
        // An officer who has acted must be able to report it, even if the alert has ended since.
        h2 #report { "Report a hit" }
        (hit_report::fields(console, &form))
    };
    Page { title: "Alert record", section: "search", body }
}

/// Also sets the version in `form` to the one that is shown.
async fn record(console: &Console<'_>, form: &mut Form, response: &pb::GetResponse) -> Markup {
    let record = response.record.clone().unwrap_or_default();
    let (alert, info) = (record.alert.clone().unwrap_or_default(), record.info.clone().unwrap_or_default());
    let has_changed = form.given("version").is_some_and(|seen| seen != info.version.to_string());
    let is_active = info.state() == pb::AlertState::Active;
    if is_active {
        form.set("version", info.version.to_string());
    }
    let mut sheet = present::record_sheet(&record);
    for action in record.shown_action.iter().chain(&alert.action) {
        restore_line_breaks(&mut sheet, &action.texts);
    }
    let urgent = [is_warning, is_action].into_iter().flat_map(|is| sheet.rows.iter().filter(move |row| is(row)));
    let attachments = alert.attachments.iter().flat_map(|section| &section.attachments);
    let (photos, others): (Vec<_>, Vec<_>) = attachments.partition(|it| PHOTO_TYPES.contains(&it.media_type.as_str()));
    let photo = match photos.iter().find(|photo| photo.content_hash == form.get("photo")) {
        Some(wanted) => photo(console, form, wanted).await,
        None => html! {},
    };
    let photo_buttons = html! {
        // Enter in the report presses the form's first button.
        button form=(hit_report::FORM_ID) hidden {}
        @for (number, photo) in (1..).zip(&photos) {
            button.secondary form=(hit_report::FORM_ID) formaction="record" name="photo" value=(photo.content_hash) {
                "Show image " (number)
            }
            " "
        }
    };
    html! {
        @if !is_active {
            (panel(Tone::Caution, "This alert is not in force", html! { p { "Do not act on it." } }))
        } @else if has_changed {
            (panel(Tone::Caution, "This alert has changed since your search", html! { p { "Read the action again." } }))
        }
        article.candidate {
            h2 { (present::subject(&alert)) }
            p.note { (sheet.heading) }
            (rows(urgent))
            (photo)
            @if !photos.is_empty() { p { (photo_buttons) } }
            @for other in others {
                p.note {
                    "An attachment of the type " (present::one_line(&other.media_type)) " cannot be shown here. Fetch it with "
                    code { "alertctl attachment get" } "."
                }
            }
            p { a href="#report" { "Report a hit" } }
        }
        h2 { "Full record" }
        (rows(&sheet.rows))
        @for link in &response.links { (linked(form, link, &info.id)) }
        (provenance(&response.answer))
    }
}

/// Its subject is not named, because each fetch is a disclosure.
fn linked(form: &Form, link: &pb::Link, own_id: &str) -> Markup {
    let other = if link.alert_a == own_id { &link.alert_b } else { &link.alert_a };
    html! {
        form method="post" action="record" target="_blank" {
            (facts([("Linked alert", format!("{} {}", code(&link.kind), link.note))]))
            (form.hidden(&CONTEXT_FIELDS))
            (form.hidden(&["search-id"]))
            button.secondary name="alert" value=(other) { "Open the linked alert (new tab)" }
        }
    }
}

/// Fetched only on request, because each fetch is a disclosure. It is part of the page, so it has no URL.
async fn photo(console: &Console<'_>, form: &Form, photo: &pb::AttachmentReference) -> Markup {
    let request = pb::GetAttachmentRequest {
        context: Some(form.context()),
        alert_id: form.text("alert"),
        content_hash: photo.content_hash.clone(),
        ..Default::default()
    };
    match console.app.client.get_attachment(request).await {
        Ok(found) => html! {
            img.photo alt={ "Attached image " (present::one_line(&photo.description)) }
                src={ "data:" (photo.media_type) ";base64," (BASE64.encode(&found.content)) };
            // It may show someone other than the subject, such as the victim of a misused identity.
            (facts([("Kind of image", code(&photo.kind)), ("Description", photo.description.clone())]))
        },
        Err(error) => panel::failure("The image could not be fetched", error),
    }
}

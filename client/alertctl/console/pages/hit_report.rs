//! Reports a hit. One search, traveller, alert and outcome give at most one hit, however often the form is sent.

use std::time::SystemTime;

use alert_client::{AlertClient, Error, codes, pb, present, state};
use maud::{Markup, html};

use super::{candidates, hit, hit_news, hits};
use crate::{
    arguments::{
        code_if, {self},
    },
    console::{
        Console,
        form::{FieldError, Form},
        html::{
            Page, code, facts,
            panel::{
                Tone, panel, {self},
            },
        },
    },
    deliveries::Deliveries,
    traveller,
};

/// Buttons elsewhere on the page submit this form too, to keep what was typed.
pub const FORM_ID: &str = "report-form";

/// The default outcomes, for partners, who may not read the code lists.
const OUTCOMES: [(&str, &str); 4] = [
    ("confirmed", "Confirmed"),
    ("action-taken", "Action taken"),
    ("not-possible", "Action not possible"),
    ("not-the-subject", "Not the subject"),
];

/// Paths in a hit that the store may reject, each with the name and label of its field in the form.
const FAULT_FIELDS: [(&str, &str, &str); 8] = [
    ("report.contact.name", "contact", "Contact"),
    ("report.contact", "phone", "Telephone"),
    ("report.place.country", "country", "Country"),
    ("report.time", "when", "Time"),
    ("report.action_taken", "taken", "Action taken"),
    ("report.circumstances", "circumstances", "Circumstances"),
    ("reason_not_possible", "reason", "Why the action was not possible"),
    ("report", "place", "Place"),
];

pub fn fields(console: &Console<'_>, form: &Form) -> Markup {
    let mut outcomes = console.code_lists.choices("hit-outcome");
    if outcomes.is_empty() {
        outcomes.extend(OUTCOMES.map(|(value, label)| (value.to_owned(), label.to_owned())));
    }
    let fields = html! {
        (candidates::candidate_fields(form))
        (facts(candidates::traveller(form).map(|it| ("Traveller", present::traveller(&it)))))
        (form.select("outcome", "Outcome", "Choose an outcome", &outcomes))
        (form.input("place", "Place", "For example, Dover Eastern Docks, lane 4"))
        (form.input("country", "Country (optional)", ""))
        (form.input("when", "Time (optional)", "For example, 04/03/2026 14:30 GMT. If empty: the current time"))
        (form.code(console, "action", ["taken", "Action taken", "None"]))
        (form.textarea("circumstances", "Circumstances (optional)", ""))
        (form.input("contact", "Contact (optional)", "The person or desk that the owner can call"))
        (form.input("phone", "Telephone (optional)", "With the country calling code"))
        (form.textarea("reason", "If the action was not possible, why not?", ""))
        button #send { "Send the report" }
    };
    html! { form #(FORM_ID) .narrow method="post" action="report" autocomplete="off" spellcheck="false" { (fields) } }
}

pub async fn submit(console: &Console<'_>, mut form: Form) -> Page {
    let hit = hit(&mut form);
    let page = |form: &Form, body| Page {
        title: "Report a hit",
        section: "search",
        body: html! { (candidates::back_to_results(form)) (body) },
    };
    let again = |form: &Form, problem| page(form, html! { (problem) (fields(console, form)) });
    if !form.errors.is_empty() {
        return again(&form, panel(Tone::Failed, "Not reported", form.error_list()));
    }
    let (client, context) = (&console.app.client, form.context());
    // The request id covers concurrent submissions, but the store forgets it after an hour.
    // A failed lookup must not keep a hit from being reported.
    if let Ok(Some(earlier)) =
        earlier(client, &context, &hit, |it| repeats(&hit, it) || repeats_earlier(&form, &hit, it)).await
    {
        return again(&form, already_reported(console, &earlier));
    }
    let keyed = pb::CallContext { request_id: Some(request_id(&hit)), ..context.clone() };
    let mut error = match client.report_hit(pb::ReportHitRequest { context: Some(keyed), hit: Some(hit.clone()) }).await
    {
        Ok(response) => {
            let hit = response.hit.unwrap_or(hit);
            let deliveries = Deliveries::after_write(client, &hit).await;
            let done = hit::undelivered(&hit, &deliveries).unwrap_or_else(|| {
                panel(Tone::Clear, "Hit reported", html! { p { "The alert's owner can now read your report." } })
            });
            let next = html! { p { "The answer will appear under " a href="hits" { "Hits" } "." } };
            return page(&form, html! { (notices(console, &hit)) (done) (next) (hit::details(&hit)) });
        }
        Err(error) => error,
    };
    if matches!(error.code.as_str(), codes::REQUEST_ID_REUSED | codes::REQUEST_EXPIRED) {
        // The request id has the traveller. Before feature version 6, the stored hit has none.
        let is_repeated = |it: &pb::Hit| repeats(&hit, it) || it.traveller.is_none() && has_same_outcome(&hit, it);
        match earlier(client, &context, &hit, is_repeated).await {
            Ok(Some(earlier)) => return again(&form, already_reported(console, &earlier)),
            Ok(None) => {}
            // An earlier submission arrived, and its result is unknown.
            Err(_) => error.maybe_applied = true,
        }
    }
    for fault in error.faults.iter().filter(|fault| !fault.warning) {
        form.errors.push(field_error(fault));
    }
    let problem = if error.maybe_applied {
        let advice = html! { p { "Send it again. It will not be stored twice." } (panel::cause(&error.into())) };
        panel(Tone::Caution, "The report may not have arrived", advice)
    } else if form.errors.is_empty() {
        panel::failure("Not reported", error)
    } else {
        panel(Tone::Failed, "Not reported", form.error_list())
    };
    again(&form, problem)
}

fn field_error(fault: &pb::Fault) -> FieldError {
    let path = fault.field_path.trim_start_matches("hit.");
    match FAULT_FIELDS.iter().find(|(prefix, ..)| path.starts_with(prefix)) {
        Some((_, "place", _)) if fault.code == "REQUIRED" => ("place", "Enter the place of the hit".to_owned()),
        Some((_, name, label)) => (name, format!("{label}: {}", present::one_line(&fault.message))),
        None => ("outcome", present::fault_in_words(fault)),
    }
}

fn hit(form: &mut Form) -> pb::Hit {
    if form.get("outcome").is_empty() {
        form.errors.push(("outcome", "Choose an outcome".to_owned()));
    }
    let country = form.given("country").map(pb::Party::new);
    let place = pb::Place { text: form.text("place"), country, ..Default::default() };
    let contact = pb::Contact { name: form.text("contact"), phone: form.text("phone"), ..Default::default() };
    let report = pb::HitReport {
        contact: Some(contact).filter(|contact| *contact != pb::Contact::default()),
        place: Some(place).filter(|place| *place != pb::Place::default()),
        time: form.parse("when", "Time", arguments::time),
        action_taken: code_if("action", form.given("taken")),
        circumstances: form.text("circumstances"),
        ..Default::default()
    };
    // Not every outcome needs a report, but a report needs a time.
    let report = Some(report).filter(|report| *report != pb::HitReport::default());
    pb::Hit {
        alert_id: form.text("alert"),
        version_seen: form.get("version").parse().unwrap_or_default(),
        search_id: form.text("search-id"),
        receipt: form.text("receipt"),
        outcome: code_if("hit-outcome", form.given("outcome")),
        reason_not_possible: form.text("reason"),
        traveller: candidates::traveller(form),
        report: report.map(|it| pb::HitReport { time: it.time.or_else(|| Some(SystemTime::now().into())), ..it }),
        ..Default::default()
    }
}

fn request_id(hit: &pb::Hit) -> pb::RequestId {
    let traveller = candidates::traveller_field(hit.traveller.as_ref());
    let key = format!("console hit {} {} {} {traveller}", hit.search_id, hit.alert_id, code(&hit.outcome));
    let key = blake3::hash(key.as_bytes());
    pb::RequestId { session: key.as_bytes()[..16].to_vec(), sequence: 1 }
}

/// The latest stored hit on the alert of `hit` that `is_repeated`.
async fn earlier(
    client: &AlertClient,
    context: &pb::CallContext,
    hit: &pb::Hit,
    is_repeated: impl Fn(&pb::Hit) -> bool,
) -> Result<Option<pb::Hit>, Error> {
    let request =
        pb::ListHitsRequest { context: Some(context.clone()), alert_id: hit.alert_id.clone(), ..Default::default() };
    Ok(hits::list(client, request, is_repeated).await?.hits.pop())
}

/// Compares two hits on one alert. All travellers of an upload share one search id, and several may match one alert.
fn repeats(hit: &pb::Hit, stored: &pb::Hit) -> bool {
    let is_from_list = hit.traveller.as_ref().is_some_and(|it| !it.list.is_empty());
    has_same_outcome(hit, stored) && (!is_from_list || traveller::is_same(&hit.traveller, &stored.traveller))
}

/// "Back to the results" searches again, under a new id.
fn repeats_earlier(form: &Form, hit: &pb::Hit, stored: &pb::Hit) -> bool {
    stored.outcome == hit.outcome && form.get(candidates::EARLIER).split_whitespace().any(|id| id == stored.search_id)
}

fn has_same_outcome(hit: &pb::Hit, stored: &pb::Hit) -> bool {
    stored.search_id == hit.search_id && stored.outcome == hit.outcome
}

fn notices(console: &Console<'_>, hit: &pb::Hit) -> Markup {
    html! { (hit_news::watch(hit)) (hit::unread(console, &state::entry_of(hit))) }
}

fn already_reported(console: &Console<'_>, stored: &pb::Hit) -> Markup {
    let advice = html! {
        p { "This report is stored, and has not been changed. To add to it, open it under " a href="hits" { "Hits" } "." }
    };
    html! {
        (notices(console, stored))
        (panel(Tone::Found, "Already reported", advice))
        (hit::details(stored))
        h2 { "Report another outcome" }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_travellers_who_match_one_alert_give_two_hits() {
        let reported = |list: &str, position: &str, reason: &str| {
            let mut form = Form::from_urlencoded(b"search-id=s&alert=a&outcome=not-possible");
            let traveller = pb::Traveller { list: list.into(), position: position.into(), ..Default::default() };
            form.set("traveller", candidates::traveller_field(Some(&traveller)));
            form.set("reason", reason);
            hit(&mut form)
        };
        let (stored, other) = (reported("ZZ12", "12", "left"), reported("ZZ12", "1", "left"));
        assert_eq!((&stored.report, &*stored.traveller.as_ref().unwrap().position), (&None, "12"));
        assert!(repeats(&reported("ZZ12", "12", "had left"), &stored));
        assert!(!repeats(&other, &stored));
        assert_ne!(request_id(&stored), request_id(&other));
        let single = reported("", "", "left");
        assert!(repeats(&reported("", "", "had left"), &pb::Hit { traveller: None, ..single }), "a single search");
    }
}

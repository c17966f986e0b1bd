//! Parts of a result that searches and passenger lists share.

use alert_client::{pb, present, prost::Message};
use data_encoding::BASE64;
use maud::{Markup, html};

use super::search::QUERY_FIELDS;
use crate::console::{
    form::{CONTEXT_FIELDS, Form},
    html::{
        panel::{Tone, list, panel},
        restore_line_breaks, rows,
    },
};

pub const CONFIRM: &str = "A candidate is not a hit. Confirm the identity before you act.";
/// The fields that name a candidate and the search that found it.
const CANDIDATE_FIELDS: [&str; 5] = ["alert", "version", "search-id", "receipt", "traveller"];

/// The field with the ids of the searches that "Back to the results" has repeated.
pub const EARLIER: &str = "earlier-searches";

/// The search that found a candidate.
pub struct Origin<'a> {
    pub search_id: &'a str,
    pub receipt: &'a str,
    /// Set if several sources answered.
    pub source_name: Option<&'a str>,
    /// Who was searched for. With a list, the record opens in a new tab, because the result of an upload cannot be shown
    /// again.
    pub traveller: Option<&'a pb::Traveller>,
}

/// The value of the hidden field "traveller".
pub fn traveller_field(traveller: Option<&pb::Traveller>) -> String {
    traveller.map(|it| BASE64.encode(&it.encode_to_vec())).unwrap_or_default()
}

/// The traveller in that field.
pub fn traveller(form: &Form) -> Option<pb::Traveller> {
    pb::Traveller::decode(&BASE64.decode(form.given("traveller")?.as_bytes()).ok()?[..]).ok()
}

pub fn not_fully_searched(reasons: &[String]) -> Markup {
    let body = html! { p { strong { "There may be an alert that is not shown here." } } (list(reasons)) };
    panel(Tone::Caution, "Not fully searched", body)
}

/// One candidate, with the button that opens its record.
pub fn card(form: &Form, candidate: &pb::Candidate, origin: &Origin<'_>) -> Markup {
    let mut sheet = present::candidate_sheet(candidate);
    restore_line_breaks(&mut sheet, &candidate.action_texts);
    let (version, traveller) = (candidate.version.to_string(), traveller_field(origin.traveller));
    let is_from_list = origin.traveller.is_some_and(|it| !it.list.is_empty());
    let values = [&candidate.alert_id, &version, origin.search_id, origin.receipt, &traveller];
    html! {
        article.candidate {
            h3 { (sheet.heading) }
            @if let Some(source) = origin.source_name { p.note { "From " (present::one_line(source)) } }
            (rows(&sheet.rows))
            form method="post" action="record" target=[is_from_list.then_some("_blank")] {
                @for (name, value) in CANDIDATE_FIELDS.iter().zip(values) {
                    input type="hidden" name=(name) value=(value);
                }
                (search_fields(form))
                (form.hidden(&[EARLIER]))
                button {
                    "Open the record" span.unseen { " of " (sheet.heading) }
                    @if is_from_list { " (new tab)" }
                }
            }
        }
    }
}

/// Hidden fields that repeat the search.
pub fn search_fields(form: &Form) -> Markup {
    html! { (form.hidden(&QUERY_FIELDS)) (form.hidden(&CONTEXT_FIELDS)) }
}

/// Hidden fields that pass the candidate and its search on to the next page.
pub fn candidate_fields(form: &Form) -> Markup {
    html! { (form.hidden(&CANDIDATE_FIELDS)) (search_fields(form)) (form.hidden(&[EARLIER, "hit"])) }
}

/// A button that repeats the search. Results are not cached, so the browser's own button cannot return to them.
pub fn back_to_results(form: &Form) -> Markup {
    html! {
        @if QUERY_FIELDS.iter().any(|name| !form.get(name).is_empty()) {
            form method="post" action="search" {
                (search_fields(form))
                input type="hidden" name=(EARLIER) value={ (form.get(EARLIER)) " " (form.get("search-id")) };
                button #back .secondary { "Back to the results" }
            }
        }
    }
}

/// The negative verdict. It says `complete` only if every source got the whole query.
pub fn no_hit(complete: &str, not_asked: &[impl AsRef<str>]) -> Markup {
    if not_asked.is_empty() {
        return panel(Tone::Clear, "No hit", html! { p { (complete) } });
    }
    panel(Tone::Clear, "No hit in the sources that were asked", list(not_asked))
}

//! The search form and its results.

use alert_client::{pb, present};
use maud::{Markup, html};
use uuid::Uuid;

use super::candidates::{
    Origin, {self},
};
use crate::{
    arguments::code_if,
    command::search::country_echoes,
    console::{
        Console,
        form::Form,
        html::{
            Page, cells, count,
            fields::post,
            panel::{
                Tone, list, panel, tag, {self},
            },
            provenance, table, time,
        },
    },
};

/// The fields of the query.
pub const QUERY_FIELDS: [&str; 12] = [
    "name",
    "born",
    "gender",
    "nationality",
    "namesakes",
    "document",
    "issuer",
    "mrz",
    "plate",
    "plate-country",
    "vin",
    "number",
];

/// Fields that only refine another one, which is then required.
const REFINEMENTS: [(&[&str], &str, &str); 3] = [
    (&["born", "gender", "nationality"], "name", "Enter a name, or clear the person's other details"),
    (&["issuer"], "document", "Enter the document number, or clear the issuing country"),
    (&["plate-country"], "plate", "Enter the number plate, or clear its country"),
];

pub fn page(console: &Console<'_>, form: &Form, results: Markup) -> Page {
    let fields = html! {
        div.columns {
            fieldset {
                legend { "Person" }
                (form.input("name", "Name", "All names, in any order or script"))
                (form.input("born", "Date of birth", "For example 23/11/1987, or 1987"))
                (form.code(console, "gender", ["gender", "Gender", "Any"]))
                (form.input("nationality", "Nationality", ""))
            }
            fieldset {
                legend { "Document" }
                (form.input("document", "Document number", "Passport, identity card or visa"))
                (form.input("issuer", "Issuing country", "Name or code, such as France or FR"))
                (form.textarea("mrz", "Machine-readable zone (MRZ)", "Finds the document and its holder"))
            }
            fieldset {
                legend { "Vehicle or object" }
                (form.input("plate", "Number plate", "With or without spaces"))
                (form.input("plate-country", "Country of the plate", "Name or code"))
                (form.input("vin", "VIN, or its last 8 characters", ""))
                (form.input("number", "Any other number", ""))
            }
        }
        (form.checkbox("namesakes", "Also show likely namesakes"))
        (form.context_fields(console))
        button #search { "Search" }
    };
    let body = html! {
        @if results.0.is_empty() {
            p { "Fill in what you know. Each part is searched on its own." }
        } @else {
            (results)
            h2 { "Change the search" }
            p { a href="search" { "Start a new search" } }
        }
        (post("search", fields))
    };
    Page { title: "Search", section: "search", body }
}

pub async fn submit(console: &Console<'_>, mut form: Form) -> Page {
    let query = query(&mut form);
    if !form.errors.is_empty() {
        return page(console, &form, panel::not_searched(form.error_list()));
    }
    let search_id = Uuid::now_v7().to_string();
    let (echoes, traveller) = (country_echoes(&query), query.traveller());
    let context = Some(pb::CallContext { search_id: search_id.clone(), ..form.context() });
    let results = match console.app.client.search(pb::SearchRequest { context, ..pb::SearchRequest::new(query) }).await
    {
        Ok(mut response) => {
            let found = response.sources.iter_mut().flat_map(|it| &mut it.candidates);
            console.code_lists.instruct(&console.app.client, found).await;
            results(&form, &search_id, &response, &echoes, traveller.as_ref())
        }
        Err(error) => panel::not_searched(panel::cause(&error.into())),
    };
    page(console, &form, results)
}

/// Builds the query. Input that would be ignored is an error, because the result could then read as "no hit".
fn query(form: &mut Form) -> pb::Query {
    let birth_date =
        form.parse("born", "Date of birth", |text| text.parse::<pb::PartialDate>().map_err(|error| error.to_string()));
    for (refinements, required, message) in REFINEMENTS {
        if form.get(required).is_empty() && refinements.iter().any(|name| !form.get(name).is_empty()) {
            form.errors.push((required, message.to_owned()));
        }
    }
    let party = |name| form.given(name).map(pb::Party::new);
    let with_coincidences = form.given("namesakes").is_some();
    let plate = form.given("plate").map(|number| pb::NumberPlate { number, country: party("plate-country") });
    let vehicle = pb::VehicleQuery { vin: form.text("vin"), plate, ..Default::default() };
    let query = pb::Query {
        person: form.given("name").map(|name| pb::PersonQuery {
            names: vec![name],
            birth_date,
            gender: code_if("gender", form.given("gender")),
            nationalities: party("nationality").into_iter().collect(),
            with_coincidences,
            ..Default::default()
        }),
        document: form.given("document").map(|number| pb::DocumentQuery {
            number,
            r#type: None,
            issuing_country: party("issuer"),
        }),
        mrz: form.text("mrz"),
        mrz_with_coincidences: with_coincidences && form.given("mrz").is_some(),
        vehicle: Some(vehicle).filter(|vehicle| *vehicle != pb::VehicleQuery::default()),
        any_number: form.text("number"),
        ..Default::default()
    };
    if query == pb::Query::default() && form.errors.is_empty() {
        form.errors.push(("name", "Enter a name, a document, a vehicle or a number".to_owned()));
    }
    query
}

fn results(
    form: &Form,
    search_id: &str,
    response: &pb::SearchResponse,
    echoes: &[String],
    traveller: Option<&pb::Traveller>,
) -> Markup {
    let receipt = response.answer.as_ref().map_or("", |answer| &answer.receipt);
    let notes = response.warnings.iter().filter(|it| it.code != alert_proto::Findings::NOT_ASKED);
    let notes = notes.map(present::fault_in_words).chain(echoes.iter().cloned()).collect::<Vec<_>>();
    let terms = QUERY_FIELDS.iter().filter(|name| **name != "namesakes").filter_map(|name| form.given(name));
    let terms = Vec::from_iter(terms);
    let sources = html! {
        @for source in &response.sources {
            @let status = source.status().as_str_name().trim_start_matches("SOURCE_STATUS_").replace('_', " ");
            @let tone = if source.status() == pb::SourceStatus::Complete { Tone::Clear } else { Tone::Caution };
            tr {
                (cells([&source.source]))
                td { (tag(tone, &status.to_lowercase())) }
                (cells([source.candidates.len().to_string(), time(&source.as_of)]))
            }
        }
    };
    html! {
        (verdict(response))
        p { "Searched for: " strong { (present::one_line(&terms.join(", ").replace('\n', " "))) } }
        @if !notes.is_empty() { div.inset { h2 { "Notes on your search" } (list(notes)) } }
        @for (source, candidate) in present::strong_first(&response.sources) {
            @let source_name = (response.sources.len() > 1).then_some(source.source.as_str());
            (candidates::card(form, candidate, &Origin { search_id, receipt, source_name, traveller }))
        }
        (table("Sources", &["Source", "Search", "Candidates", "Data as of"], sources))
        (provenance(&response.answer))
    }
}

fn verdict(response: &pb::SearchResponse) -> Markup {
    let verdict = present::Verdict::from(response);
    let reasons = match &verdict {
        present::Verdict::NotFullySearched { reasons, .. } => reasons.clone(),
        _ => Vec::new(),
    };
    let (found, namesakes) = (verdict.count(), verdict.coincidences());
    let not_asked = Vec::from_iter(present::not_asked(&response.warnings));
    let left_out = html! {
        @if namesakes > 0 {
            p { "Left out as likely namesakes: " (namesakes) ". One of them may be the person sought." }
            p { "To see them, tick " a href="#namesakes" { "Also show likely namesakes" } " and search again." }
        }
    };
    html! {
        @if !reasons.is_empty() { (candidates::not_fully_searched(&reasons)) }
        @if found > 0 {
            (panel(Tone::Found, &count(found, "candidate"), html! { p { (candidates::CONFIRM) } (left_out) }))
        } @else if namesakes > 0 {
            (panel(Tone::Caution, "Likely namesakes left out", left_out))
        } @else if reasons.is_empty() {
            (candidates::no_hit("Every source was searched in full.", &not_asked))
        }
        @if !verdict.is_clear() && !not_asked.is_empty() { div.inset { (list(&not_asked)) } }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(sources: Vec<pb::SourceAnswer>, without_quorum: bool) -> String {
        let answer = Some(pb::AnswerContext { without_quorum, ..Default::default() });
        verdict(&pb::SearchResponse { sources, answer, ..Default::default() }).into_string()
    }

    #[test]
    fn no_hit_is_shown_only_after_a_complete_search() {
        let source = |status: i32| pb::SourceAnswer { source: "X".into(), status, ..Default::default() };
        let complete = source(pb::SourceStatus::Complete.into());
        assert!(shown(vec![complete.clone()], false).contains("No hit"));
        // The last status is one that this release does not know.
        let incomplete = [0, 2, 3, 4, 5, 6, 99].map(|status| shown(vec![complete.clone(), source(status)], false));
        for page in incomplete.into_iter().chain([shown(vec![], false), shown(vec![complete.clone()], true)]) {
            assert!(page.contains("Not fully searched") && !page.to_lowercase().contains("no hit"), "{page}");
            assert!(!page.contains(Tone::Clear.class()), "{page}");
        }
        let namesakes = shown(vec![pb::SourceAnswer { coincidences: 1, ..complete }], false);
        assert!(namesakes.contains("Likely namesakes left out") && !namesakes.contains("No hit"), "{namesakes}");
    }

    #[test]
    fn input_that_would_not_be_searched_is_an_error() {
        for (body, field) in [
            ("name=+", "name"),
            ("plate=AB1&born=1987", "name"),
            ("name=A&born=13/13/1987", "born"),
            ("name=A&issuer=FR", "document"),
            ("vin=12345678&plate-country=FR", "plate"),
        ] {
            let mut form = Form::from_urlencoded(body.as_bytes());
            query(&mut form);
            assert_eq!(Vec::from_iter(form.errors.iter().map(|(name, _)| *name)), [field], "{body}");
        }
    }
}

//! Screens an uploaded passenger list.

use std::{io::Cursor, mem::take};

use alert_client::{
    BatchOptions, pb, present,
    screening::{
        Outcome, Screened, Screening, title, {self},
    },
};
use maud::{Markup, html};
use uuid::Uuid;

use super::candidates::{
    Origin, {self},
};
use crate::{
    command::screen::{born, columns, details, documents, position},
    console::{
        Console,
        form::Form,
        html::{
            Page, cells, count,
            panel::{
                Tone, list, panel, tag, {self},
            },
            table,
        },
        limits::UPLOAD_BYTES_MAX,
    },
};

/// The label and the description of each choice beside UTF-8.
const ENCODINGS: [(&str, &str); 19] = [
    ("windows-1252", "Western European, as Excel saves CSV in the UK"),
    ("utf-16le", "Unicode, little-endian"),
    ("utf-16be", "Unicode, big-endian"),
    ("windows-1256", "Arabic"),
    ("windows-1257", "Baltic"),
    ("windows-1250", "Central European"),
    ("iso-8859-2", "Central European"),
    ("gb18030", "Chinese, simplified"),
    ("big5", "Chinese, traditional"),
    ("windows-1251", "Cyrillic"),
    ("iso-8859-5", "Cyrillic"),
    ("koi8-r", "Cyrillic"),
    ("windows-1253", "Greek"),
    ("windows-1255", "Hebrew"),
    ("shift_jis", "Japanese"),
    ("euc-kr", "Korean"),
    ("windows-874", "Thai"),
    ("windows-1254", "Turkish"),
    ("windows-1258", "Vietnamese"),
];

pub fn page(console: &Console<'_>, form: &Form, results: Markup) -> Page {
    let hint = format!(
        "PAXLST with all its parts, a General Aviation Report, a table with a header row, or MRZ lines. Up to {} MiB.",
        UPLOAD_BYTES_MAX >> 20
    );
    let files = html! { input type="file" id="files" name="files" multiple aria-describedby="files-help"; };
    let layout = html! { input type="file" id="layout" name="layout" aria-describedby="layout-help"; };
    let encodings = ENCODINGS.map(|(label, description)| (label.to_owned(), format!("{description} ({label})")));
    let body = html! {
        @if !results.0.is_empty() { (results) h2 { "Screen another list" } }
        form method="post" action="screen" enctype="multipart/form-data" autocomplete="off" spellcheck="false" {
            (form.field("files", "Passenger or crew list", &hint, files))
            (form.select("encoding", "Encoding of the list (--encoding)", "UTF-8, or as the file states", &encodings))
            (form.field("layout", "Layout file (--layout)", "Describes a form that is not recognised.", layout))
            (form.textarea("columns", "Columns to rename (--column)", "One on each line, such as PPT No=Passport number"))
            (form.textarea("ignored", "Columns to ignore (--ignore-column)", "One header on each line"))
            (form.checkbox("namesakes", "Also show likely namesakes"))
            (form.context_fields(console))
            button #screen { "Screen the list" }
        }
    };
    Page { title: "Screen a passenger list", section: "screen", body }
}

pub async fn submit(console: &Console<'_>, mut form: Form) -> Page {
    let files = take(&mut form.files);
    if files.is_empty() {
        form.errors.push(("files", "Choose a file".to_owned()));
    }
    let [renamed, ignored] = ["columns", "ignored"].map(|name| {
        Vec::from_iter(form.get(name).lines().map(|line| line.trim().to_owned()).filter(|line| !line.is_empty()))
    });
    let columns = columns(&renamed, &ignored).map_err(|error| form.errors.push(("columns", error))).unwrap_or_default();
    let reader =
        screening::reader().with_columns(columns).with_encoding(form.parse("encoding", "Encoding", str::parse));
    if !form.errors.is_empty() {
        return page(console, &form, panel::not_searched(form.error_list()));
    }
    let mut reader = match form.layout.take().map(|file| screening::Layout::read(&file[..])) {
        None => reader,
        Some(Ok(layout)) => reader.with_layout(layout),
        Some(Err(error)) => {
            form.errors.push(("layout", error.to_string()));
            return page(console, &form, panel::not_searched(form.error_list()));
        }
    };
    let read = tokio::task::spawn_blocking(move || {
        files.into_iter().for_each(|(name, content)| reader.read(&name, Cursor::new(content)));
        reader.into_lists()
    });
    let Ok(lists) = read.await else {
        return page(console, &form, panel::not_searched(html! { p { "The files could not be read." } }));
    };
    let search_id = Uuid::now_v7().to_string();
    let context = Some(pb::CallContext { search_id: search_id.clone(), ..form.context() });
    let namesakes = form.given("namesakes").map_or(screening::Namesakes::Count, |_| screening::Namesakes::Show);
    let results =
        match console.app.client.screen_lists(BatchOptions { context, ..Default::default() }, lists, namesakes).await {
            Ok(mut screening) => {
                let found = screening.travellers.iter_mut().flat_map(|it| &mut it.candidates);
                console.code_lists.instruct(&console.app.client, found).await;
                results(&form, &search_id, &screening)
            }
            Err(error) => panel::not_searched(panel::cause(&error.into())),
        };
    page(console, &form, results)
}

fn notes(found: &Screened) -> String {
    let details = details(found);
    let warnings = found.warnings.iter().filter(|it| !details.contains(it));
    Vec::from_iter(details.iter().chain(warnings).map(String::as_str)).join("; ")
}

fn results(form: &Form, search_id: &str, screening: &Screening) -> Markup {
    let Screening { lists, travellers } = screening;
    let position = |found| position(lists, found);
    let warnings = lists.iter().flat_map(|it| it.warnings.iter().map(move |text| format!("{}: {text}", title(it))));
    let warnings: Vec<_> = warnings.collect();
    let rows = html! {
        @for found in travellers {
            tr {
                td { (match found.outcome() {
                    Outcome::Candidates => tag(Tone::Found, &count(found.candidates.len(), "candidate")),
                    Outcome::NotFullySearched => tag(Tone::Caution, "Not fully searched"),
                    Outcome::PersonsLeftOut => tag(Tone::Caution, "Likely namesakes left out"),
                    Outcome::NoHit => tag(Tone::Clear, "No hit"),
                }) }
                (cells([position(found), Some(found.traveller.line).filter(|it| *it > 0).map(|it| it.to_string()).unwrap_or_default()]))
                (cells([found.traveller.name(), born(found), documents(found)]))
                (cells([found.traveller.seat.clone(), notes(found)]))
            }
        }
    };
    html! {
        (verdict(screening))
        @if !warnings.is_empty() { div.inset { h2 { "Notes on the list" } (list(warnings)) } }
        @for found in travellers.iter().filter(|found| !found.candidates.is_empty()) {
            @let traveller = format!("{}: {} {}", position(found), found.traveller.name(), born(found));
            h2 { "Traveller " (present::one_line(&traveller)) }
            @let reported = found.for_report(lists);
            @let origin = Origin { search_id, receipt: "", source_name: None, traveller: Some(&reported) };
            @for candidate in &found.candidates { (candidates::card(form, candidate, &origin)) }
        }
        @if !travellers.is_empty() {
            @let caption = format!("{} read", count(travellers.len(), "traveller"));
            (table(&caption, &["Result", "No.", "Line", "Name", "Born", "Documents", "Seat", "Notes"], rows))
        }
    }
}

fn verdict(screening: &Screening) -> Markup {
    let travellers = |wanted: fn(&Screened) -> bool| screening.travellers.iter().filter(|it| wanted(it)).count();
    let (found, left_out) = (travellers(|it| !it.candidates.is_empty()), travellers(|it| it.coincidences > 0));
    let lists = screening.lists.iter();
    let problems = lists.flat_map(|it| it.problems.iter().map(move |problem| format!("{}: {problem}", title(it))));
    let unsearched = Some(travellers(|it| !it.reasons.is_empty())).filter(|unsearched| *unsearched > 0);
    let unsearched =
        unsearched.map(|it| format!("{} could not be fully searched: see the table", count(it, "traveller")));
    html! {
        @if !screening.is_complete() { (candidates::not_fully_searched(&Vec::from_iter(problems.chain(unsearched)))) }
        @if found > 0 {
            @let heading = format!("Candidates for {}", count(found, "traveller"));
            (panel(Tone::Found, &heading, html! { p { (candidates::CONFIRM) } }))
        }
        @if left_out > 0 {
            (panel(Tone::Caution, "Likely namesakes left out", html! {
                p { "Likely namesakes were left out for " (count(left_out, "traveller")) "." }
                p { "To see them, tick " a href="#namesakes" { "Also show likely namesakes" } " and screen again." }
            }))
        }
        @if screening.outcome() == Outcome::NoHit {
            (candidates::no_hit("Every traveller was searched in full.", &Vec::from_iter(screening.not_asked())))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_offered_encoding_exists() {
        for (label, _) in ENCODINGS {
            label.parse::<screening::Encoding>().unwrap();
        }
    }
}

//! The page frame and the components that pages share.

pub mod fields;
pub mod panel;

use alert_client::{
    pb,
    present::{self, Row, one_line},
};
use maud::{DOCTYPE, Markup, html};

use super::{Console, pages};

/// The content of a page.
pub struct Page {
    /// Static, because the browser stores titles in its history.
    pub title: &'static str,
    /// The path of the menu entry that the page belongs to.
    pub section: &'static str,
    pub body: Markup,
}

/// The whole document.
pub fn frame(console: &Console<'_>, page: &Page) -> Markup {
    html! {
        (DOCTYPE)
        html lang="en-GB" {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width, initial-scale=1";
                title { (page.title) " – Alert store" }
                link rel="icon" href="data:,";
                link rel="stylesheet" href="console.css";
            }
            body {
                a.skip href="#main" { "Skip to main content" }
                header { div.width {
                    strong { "Alert store" }
                    span {
                        (one_line(&console.app.client.defaults().officer_ref))
                        @if console.app.has_officer_token { " · with an officer's token" }
                        @if let Some(caller) = console.caller() { " · " (caller.authority) " · role: " (caller.role) }
                    }
                } }
                nav aria-label="Sections" { div.width {
                    @for section in pages::menu(console) {
                        a href=(section.path) aria-current=[(section.path == page.section).then_some("page")] {
                            (section.name)
                        }
                    }
                } }
                main #main .width tabindex="-1" { h1 { (page.title) } (page.body) }
                footer { div.width {
                    span { "Searches, and views of alerts, are recorded in the audit log." }
                    a href="all" { "All pages" }
                    form method="post" action="close" { button.secondary { "Close the console" } }
                } }
            }
        }
    }
}

/// Content that `live.js` keeps up to date from `path`. It posts `fields` back, and keeps the content if the response
/// has none. Once a minute, it leaves out the field `cursor`.
pub fn live(path: &str, fields: &[(&str, &str)], content: Markup) -> Markup {
    let fields = form_urlencoded::Serializer::new(String::new()).extend_pairs(fields).finish();
    html! {
        label.choice.pause { input #pause type="checkbox"; "Pause updates" }
        p #announcement .unseen role="status" {}
        div #offline hidden {
            (panel::live_panel(panel::Tone::Failed, "The console does not respond", html! {
                p { "This page is out of date. Check that " code { "alertctl console" } " is running." }
            }))
        }
        div #live data-path=(path) data-fields=(fields) { (content) }
        script type="module" src="live.js" {}
    }
}

/// A table of rows that are already markup.
pub fn table(caption: &str, head: &[&str], rows: Markup) -> Markup {
    html! {
        table {
            caption { (caption) }
            thead { tr { @for name in head { th scope="col" { (name) } } } }
            tbody { (rows) }
        }
    }
}

/// Table cells of untrusted text.
pub fn cells<T: AsRef<str>>(values: impl IntoIterator<Item = T>) -> Markup {
    html! { @for value in values { td { (one_line(value.as_ref())) } } }
}

/// The rows of a candidate or a record. Warnings, the action and a clearance are emphasised.
pub fn rows<'a>(rows: impl IntoIterator<Item = &'a Row>) -> Markup {
    html! {
        dl {
            @for row in rows {
                div.detail[row.is_detail].warning[is_warning(row)].action[is_action(row)].cleared[row.label == "CLEARED"] {
                    dt { (match row.label.as_str() {
                        "why" => "Why it matched",
                        _ if is_action(row) => "Action to take",
                        label => label,
                    }) }
                    dd { (lines(&row.text)) }
                }
            }
        }
    }
}

/// A sheet escapes the line breaks of an action's instructions, which a page can show.
pub fn restore_line_breaks(sheet: &mut present::Sheet, texts: &[pb::LocalisedText]) {
    for it in texts.iter().filter(|it| it.text.contains('\n')) {
        sheet.rows.iter_mut().for_each(|row| row.text = row.text.replace(&*one_line(&it.text), &it.text));
    }
}

pub fn is_warning(row: &Row) -> bool {
    // A candidate has the word in capitals, and a record does not.
    let is_misused = row.label == "identity" && row.text.to_lowercase().starts_with("misused");
    matches!(row.label.as_str(), "WARNING" | "RESTRICTED" | "ENDED" | "VICTIM") || is_misused
}

pub fn is_action(row: &Row) -> bool {
    !row.is_detail && row.label.eq_ignore_ascii_case("action")
}

/// Untrusted text with its line breaks. Use it only within a cell, where no line can pass for another field.
pub fn lines(text: &str) -> Markup {
    html! { @for (number, line) in text.lines().enumerate() { @if number > 0 { br; } (one_line(line)) } }
}

/// Labelled values of untrusted text. Empty values are left out.
pub fn facts<'a>(facts: impl IntoIterator<Item = (&'a str, String)>) -> Markup {
    html! {
        dl { @for (label, text) in facts { @if !text.is_empty() { div { dt { (label) } dd { (lines(&text)) } } } } }
    }
}

/// The responding node, the staleness and the receipt.
pub fn provenance(answer: &Option<pb::AnswerContext>) -> Markup {
    html! { @if let Some(answer) = answer { p.note { (present::provenance(&present::escaped(answer))) } } }
}

/// A time in UTC; empty if it is absent.
pub fn time(time: &Option<prost_types::Timestamp>) -> String {
    time.as_ref().map(present::time).unwrap_or_default()
}

/// A code as words; empty if it is absent.
pub fn code(code: &Option<pb::Code>) -> String {
    code.as_ref().map(|code| code.value.replace('-', " ")).unwrap_or_default()
}

/// "1 node", "2 nodes".
pub fn count(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_misused_identity_is_a_warning_in_a_candidate_and_in_a_record() {
        for (kind, warnings) in [("misused", 1), ("confirmed", 0)] {
            let kind = Some(pb::Code::new("identity-kind", kind));
            let candidate = pb::Candidate { identity_kind: kind.clone(), ..Default::default() };
            let identities = vec![pb::Identity { kind, ..Default::default() }];
            let identities = Some(pb::IdentitySection { identities, ..Default::default() });
            let record =
                pb::AlertRecord { alert: Some(pb::Alert { identities, ..Default::default() }), ..Default::default() };
            for sheet in [present::candidate_sheet(&candidate), present::record_sheet(&record)] {
                assert_eq!(sheet.rows.iter().filter(|row| is_warning(row)).count(), warnings, "{sheet:?}");
            }
        }
    }
}

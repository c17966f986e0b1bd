//! The open findings of second checks, and one finding with the form to close it.

use alert_client::{Error, pb};
use alert_cluster_config::identity::roles::BUREAU;
use maud::{Markup, html};

use crate::{
    console::{
        Console,
        form::Form,
        html::{
            Page, cells, count, facts,
            fields::post,
            panel::{self, Tone, live_panel, panel},
            table,
        },
        limits::ROWS_MAX,
    },
    findings::{self, HEAD, SEARCH_HEAD},
};

/// The part of the page *Hits*; empty if no finding is open. That page is replaced as it refreshes, so it has no field.
pub fn open(open_count: u64, found: Result<pb::ListFindingsResponse, Error>) -> Markup {
    let heading = count(open_count as usize, "open finding");
    let found = match found {
        Ok(found) if found.findings.is_empty() => return html! {},
        Ok(found) => found,
        Err(error) => return live_panel(Tone::Failed, &format!("{heading}, not listed"), panel::cause(&error.into())),
    };
    let rows = html! {
        @for finding in &found.findings {
            tr {
                (cells(&findings::row(finding)[2..]))
                td { button.secondary id={ "finding-" (finding.id) } name="finding" value=(finding.id) {
                    "Open" span.unseen { " finding " (finding.id) }
                } }
            }
        }
    };
    html! {
        (live_panel(Tone::Caution, &heading, html! {
            p { "A port answered from older data, and its second check found another answer or was incomplete." }
            @if !found.next_page_token.is_empty() { p { "The list is incomplete: use alertctl finding list." } }
        }))
        form method="post" action="finding" { (table("Open findings", &[&HEAD[2..], &HEAD[..1]].concat(), rows)) }
    }
}

pub async fn submit(console: &Console<'_>, mut form: Form) -> Page {
    let (client, finding_id) = (&console.app.client, form.text("finding"));
    let outcome = match (form.given("close"), form.given("note")) {
        (None, _) => html! {},
        (Some(_), None) => {
            form.errors.push(("note", "Enter what was done about it".to_owned()));
            panel(Tone::Failed, "Not closed", form.error_list())
        }
        (Some(_), Some(note)) => {
            let request =
                pb::CloseFindingRequest { context: Some(form.context()), finding_id: finding_id.clone(), note };
            match client.close_finding(request).await {
                Ok(_) => panel(Tone::Clear, "The finding is closed", html! {}),
                Err(error) if error.maybe_applied => panel::failure("It may not be closed: try again", error),
                Err(error) => panel::failure("Not closed", error),
            }
        }
    };
    let shown = match findings::one(client, &finding_id, ROWS_MAX).await {
        Ok(Some(finding)) => content(console, &form, &finding),
        Ok(None) => panel(Tone::Failed, "There is no such finding", html! {}),
        Err(error) => panel::failure("The finding could not be fetched", error),
    };
    Page {
        title: "Finding",
        section: "hits",
        body: html! { p { a href="hits" { "Back to the hits" } } (outcome) (shown) },
    }
}

fn content(console: &Console<'_>, form: &Form, finding: &pb::Finding) -> Markup {
    let may_close = finding.closed_at.is_none() && console.caller().is_none_or(|caller| caller.role == BUREAU);
    let fields = html! {
        (form.hidden(&["finding"]))
        (form.textarea("note", "What was done about it?", ""))
        button #close name="close" value="yes" { "Close the finding" }
    };
    let searches = html! { @for search in &finding.searches { tr { (cells(findings::search_row(search))) } } };
    html! {
        (facts(findings::facts(finding)))
        @if may_close { div.narrow { (post("finding", fields)) } }
        @if !finding.searches.is_empty() { (table("Searches", &SEARCH_HEAD, searches)) }
        @if (ROWS_MAX as u64) < finding.search_count { p.note { "For all searches, use alertctl finding get." } }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_open_finding_is_a_caution_with_a_button() {
        let differences = vec![pb::AnswerDifference::NewCandidate.into()];
        let findings = vec![pb::Finding { id: "f".into(), differences, ..Default::default() }];
        let page = open(1, Ok(pb::ListFindingsResponse { findings, ..Default::default() })).into_string();
        assert!(
            ["1 open finding", "not shown", r#"name="finding" value="f""#].iter().all(|it| page.contains(it)),
            "{page}"
        );
        assert_eq!(open(0, Ok(Default::default())).into_string(), "");
    }
}

//! The disclosures of one alert, from the audit logs of all nodes.

use alert_base::{
    audit::merge_attempts,
    time::{field_ms, iso_text},
};
use alert_client::pb;
use jiff::Timestamp;
use maud::{Markup, html};
use uuid::Uuid;

use crate::{
    arguments,
    command::audit,
    console::{
        Console,
        form::Form,
        html::{
            Page, cells, code, count,
            fields::post,
            panel::{
                Tone, list, panel, {self},
            },
            table, time,
        },
        limits::ROWS_MAX,
    },
};

const FAILED: &str = "The audit log was not searched";

pub fn page(console: &Console<'_>, form: &Form, results: Markup) -> Page {
    let fields = html! {
        div.columns {
            (form.input("alert", "Alert id", "As shown in the alert's record"))
            (form.input("from", "From (optional)", "For example, 04/03/2026"))
            (form.input("until", "Before (optional)", "For example, 05/03/2026 14:30 GMT"))
        }
        (form.context_fields(console))
        button #find { "Find disclosures" }
    };
    Page { title: "Who saw an alert", section: "who-saw", body: html! { (results) (post("who-saw", fields)) } }
}

pub async fn submit(console: &Console<'_>, mut form: Form) -> Page {
    let alert_id = Uuid::parse_str(form.get("alert")).map(|id| id.to_string()).unwrap_or_default();
    if alert_id.is_empty() {
        form.errors.push(("alert", "Enter the alert's id, which is a UUID".to_owned()));
    }
    let (from, until) = (form.parse("from", "From", arguments::time), form.parse("until", "Before", arguments::time));
    if !form.errors.is_empty() {
        return page(console, &form, panel(Tone::Failed, FAILED, form.error_list()));
    }
    let context = Some(form.context());
    let request = pb::WhoSawRequest { context, alert_id: alert_id.clone(), from, until, ..Default::default() };
    let (records, coverage) = match audit::disclosures(console.app, request).await {
        Ok(found) => found,
        Err(failure) => return page(console, &form, panel::failure(FAILED, failure)),
    };
    let records = merge_attempts(records);
    let mut gaps = Vec::from_iter(coverage.gaps().into_iter().map(gap));
    if coverage.has_silent_node {
        gaps.push("nodes of release 0.1.0 do not report missing records".to_owned());
    }
    if records.len() > ROWS_MAX {
        gaps.push(format!("only the newest {ROWS_MAX} are shown: narrow the period"));
    }
    let covered = coverage.covered().map(|node| match (node.from, node.retired_before) {
        (None, _) => format!("{}: no records", node.node),
        (_, None) => format!("{}: {} to {}", node.node, time(&node.from), time(&node.until)),
        _ => format!("{}: to {}; retired before {}", node.node, time(&node.until), time(&node.retired_before)),
    });
    let rows = html! { @for record in records.iter().rev().take(ROWS_MAX) { tr { (cells(row(record, &alert_id))) } } };
    let head = ["When", "Caller", "Officer", "Reason", "Operation", "Disclosed", "Receipt"];
    let results = html! {
        @if !gaps.is_empty() { (panel(Tone::Caution, "The answer is incomplete", list(&gaps))) }
        (panel(Tone::Found, &format!("{} found", count(records.len(), "disclosure")), html! {
            p { "Logs searched:" } (list(covered))
        }))
        @if !records.is_empty() { (table("Disclosures, newest first", &head, rows)) }
        h2 { "Change the query" }
    };
    page(console, &form, results)
}

fn gap(gap: &pb::AuditGap) -> String {
    let time = |time, unknown: &str| field_ms(time).map_or(unknown.to_owned(), iso_text);
    match gap.node_id {
        0 => gap.reason.clone(),
        id => format!(
            "node {id} from {} to {}: {}",
            time(&gap.from, "its start"),
            time(&gap.until, "its end"),
            gap.reason
        ),
    }
}

fn row(record: &pb::AuditRecord, alert_id: &str) -> [String; 7] {
    let (caller, context) = (record.caller.clone().unwrap_or_default(), record.context.clone().unwrap_or_default());
    let at = record.at.and_then(|at| Timestamp::from_second(at.seconds).ok());
    let disclosed = record.disclosed.iter().filter(|it| it.alert_id == alert_id);
    let reason = [code(&context.purpose), context.case_ref, context.justification];
    [
        at.map(|at| at.strftime("%Y-%m-%d %H:%M:%S UTC").to_string()).unwrap_or_default(),
        format!("{} {} {}", caller.country.unwrap_or_default().code, caller.authority, caller.system),
        context.officer_ref,
        Vec::from_iter(reason.into_iter().filter(|part| !part.is_empty())).join("; "),
        record.operation.clone(),
        Vec::from_iter(disclosed.map(|it| format!("{}, version {}", it.what, it.version))).join("; "),
        record.receipt.clone(),
    ]
}

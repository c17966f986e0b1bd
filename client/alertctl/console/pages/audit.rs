//! An auditor's queries of the logs of all nodes.

use std::collections::{BTreeSet, VecDeque};

use alert_client::{json, pb};
use jiff::Timestamp;
use maud::{Markup, html};
use uuid::Uuid;

use crate::{
    arguments,
    command::audit::{
        coverage::Explained,
        names::{Names, Officer},
        query::Query,
    },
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
    output::shortened,
};

const FAILED: &str = "The audit log was not searched";

const CELL_CHARACTERS_MAX: usize = 300;

#[derive(Clone, Copy, PartialEq)]
pub enum Kind {
    WhoSaw,
    Requests,
    Receipt,
}

impl Kind {
    pub fn page(self, console: &Console<'_>, form: &Form, results: Markup) -> Page {
        let (title, section, button) = match self {
            Self::WhoSaw => ("Who saw an alert", "who-saw", "Find disclosures"),
            Self::Requests => ("Searches and requests", "requests", "Find requests"),
            Self::Receipt => ("Check a receipt", "receipt", "Check the receipt"),
        };
        let fields = html! {
            div.columns {
                @match self {
                    Self::WhoSaw => (form.input("alert", "Alert id", "A UUID, or SOURCE:ID for a remote alert")),
                    Self::Receipt => (form.input("receipt", "Receipt", "In full, as its holder received it")),
                    Self::Requests => {
                        (form.input("by", "Officer", "As named by the calling system"))
                        (form.input("authority", "Authority", "As in its certificate"))
                        (form.input("for-case", "Case of the request", "The reference that the officer gave"))
                        (form.input("number", "Number searched for", "Only letters and digits count"))
                        (form.input("name", "Name searched for", "Other spellings are not found"))
                    }
                }
                @if self != Self::Receipt {
                    (form.input("from", "From (optional)", "For example, 04/03/2026"))
                    (form.input("until", "Before (optional)", "For example, 05/03/2026 14:30 GMT"))
                }
            }
            (form.context_fields(console))
            button #find { (button) }
        };
        Page { title, section, body: html! { (results) (post(section, fields)) } }
    }

    /// Records an error in the form if it names nothing to look for.
    fn query(self, form: &mut Form) -> Query {
        let (mut filter, mut receipt) = (pb::AuditFilter::default(), None);
        let error = match self {
            Self::WhoSaw => {
                let remote = form.given("alert").filter(|id| id.contains(':')).unwrap_or_default();
                filter.alert_id = Uuid::parse_str(form.get("alert")).map_or(remote, |id| id.to_string());
                ("alert", "Enter the alert's id, which is a UUID or SOURCE:ID")
            }
            Self::Requests => {
                [filter.officer_ref, filter.case_ref, filter.number, filter.name] =
                    ["by", "for-case", "number", "name"].map(|name| form.text(name));
                filter.caller =
                    form.given("authority").map(|authority| pb::AuditCaller { authority, ..Default::default() });
                ("by", "Enter an officer, an authority, a case, a number or a name")
            }
            Self::Receipt => {
                receipt = form.parse("receipt", "Receipt", arguments::receipt);
                ("receipt", "Enter the receipt")
            }
        };
        if receipt.is_none() && filter == pb::AuditFilter::default() && form.errors.is_empty() {
            form.errors.push((error.0, error.1.to_owned()));
        }
        let (from, until) =
            (form.parse("from", "From", arguments::time), form.parse("until", "Before", arguments::time));
        let request = pb::FindAuditRequest {
            context: Some(form.context()),
            filter: Some(filter),
            from,
            until,
            ..Default::default()
        };
        Query { request, receipt, ..Query::default() }
    }
}

pub async fn submit(kind: Kind, console: &Console<'_>, mut form: Form) -> Page {
    let query = kind.query(&mut form);
    if !form.errors.is_empty() {
        return kind.page(console, &form, panel(Tone::Failed, FAILED, form.error_list()));
    }
    let (mut records, mut total) = (VecDeque::new(), 0);
    let keep = |record| {
        records.push_front(record);
        records.truncate(ROWS_MAX);
        total += 1;
        Ok(())
    };
    let coverage = match query.run(Some(console.app), keep).await {
        Ok(coverage) => coverage,
        Err(failure) => return kind.page(console, &form, panel::failure(FAILED, failure)),
    };
    let alert_id = query.request.filter.unwrap_or_default().alert_id;
    let (assessment, mut gaps, mut accepted) = (coverage.assess(), Vec::new(), Vec::new());
    for (gap, acceptance) in &assessment.gaps {
        let Explained { is_accepted, extent, reason, sequel } = coverage.explain(gap, acceptance.as_ref());
        match is_accepted {
            true => accepted.push(format!("{extent}: {reason}. {sequel}")),
            false => gaps.push(format!("{extent}: {reason}")),
        }
    }
    let alert_ids = match alert_id.as_str() {
        "" => records.iter().flat_map(|it| &it.disclosed).map(|it| it.alert_id.clone()).collect(),
        id => BTreeSet::from([id.to_owned()]),
    };
    let officers = records.iter().map(Officer::of).collect();
    let names = Names::look_up(console.app, query.request.context, alert_ids, officers).await;
    if total > ROWS_MAX {
        gaps.push(format!("only the newest {ROWS_MAX} are shown: narrow the period"));
    }
    let covered = coverage.covered().map(|node| match (node.from, node.retired_before) {
        (None, _) => format!("{}: no records", node.node),
        (_, None) => format!("{}: {} to {}", node.node, time(&node.from), time(&node.until)),
        _ => format!("{}: to {}; retired before {}", node.node, time(&node.until), time(&node.retired_before)),
    });
    let mut head = vec!["When", "Caller", "Officer", "Reason", "Operation", "Disclosed", "Receipt"];
    head.extend(records.iter().any(|it| !it.officer_verified_by.is_empty()).then_some("Officer verified by"));
    let rows = html! { @for record in &records { tr { (cells(&row(record, &alert_id, &names)[..head.len()])) } } };
    let (tone, headline) = match kind {
        Kind::WhoSaw => (Tone::Found, format!("{} found", count(total, "disclosure"))),
        Kind::Requests => (Tone::Found, format!("{} found", count(total, "request"))),
        Kind::Receipt if total > 0 => {
            gaps.clear();
            accepted.clear();
            (Tone::Found, "The receipt matches its record".into())
        }
        Kind::Receipt if gaps.is_empty() && accepted.is_empty() => (Tone::Failed, "No record has this receipt".into()),
        Kind::Receipt => (Tone::Caution, "The receipt could not be checked".into()),
    };
    let results = html! {
        @if !gaps.is_empty() { (panel(Tone::Caution, "The answer is incomplete", list(&gaps))) }
        @if !accepted.is_empty() { (panel(Tone::Caution, "Lost records, accepted by an auditor", list(&accepted))) }
        (panel(tone, &headline, html! {
            @if let Some(reference) = names.reference(&alert_id) { p { "Alert: " (reference) } }
            p { "Logs searched:" } (list(covered))
        }))
        @if !records.is_empty() { div.audit { (table("Records, newest first", &head, rows)) } }
        h2 { "Change the query" }
    };
    kind.page(console, &form, results)
}

fn row(record: &pb::AuditRecord, alert_id: &str, names: &Names) -> [String; 8] {
    let (caller, context) = (record.caller.clone().unwrap_or_default(), record.context.clone().unwrap_or_default());
    let at = record.at.and_then(|at| Timestamp::from_second(at.seconds).ok());
    let disclosed =
        record.disclosed.iter().filter(|it| alert_id.is_empty() || it.alert_id.eq_ignore_ascii_case(alert_id));
    let disclosed = disclosed.map(|it| match alert_id {
        "" => match names.reference(&it.alert_id) {
            Some(reference) => format!("{} {reference} ({}), version {}", it.what, it.alert_id, it.version),
            None => format!("{} {}, version {}", it.what, it.alert_id, it.version),
        },
        _ => format!("{}, version {}", it.what, it.version),
    });
    let mut operation = vec![record.operation.clone()];
    operation.extend((record.outcome != "Ok").then(|| format!("({})", record.outcome)));
    if let Some(asked) = json::asked(record).filter(|_| alert_id.is_empty()) {
        let text = format!("{:#}", asked.get("query").unwrap_or(&asked)).replace(['"', '{', '}', '[', ']'], "");
        operation.extend(text.split_whitespace().map(str::to_owned));
    }
    let reason = [code(&context.purpose), context.case_ref, context.justification];
    [
        at.map(|at| at.strftime("%Y-%m-%d %H:%M:%S UTC").to_string()).unwrap_or_default(),
        format!("{} {} {}", caller.country.unwrap_or_default().code, caller.authority, caller.system),
        match names.officer(&Officer::of(record)) {
            Some(name) => format!("{name} ({})", context.officer_ref),
            None => context.officer_ref,
        },
        Vec::from_iter(reason.into_iter().filter(|part| !part.is_empty())).join("; "),
        shortened(&operation.join(" "), CELL_CHARACTERS_MAX),
        shortened(&Vec::from_iter(disclosed).join("; "), CELL_CHARACTERS_MAX),
        record.receipt.clone(),
        if record.officer_verified_by.is_empty() { "nobody" } else { &record.officer_verified_by }.into(),
    ]
}

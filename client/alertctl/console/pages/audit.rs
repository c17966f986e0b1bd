//! An auditor's queries of the logs of all nodes.

use std::collections::{BTreeSet, VecDeque};

use alert_audit::Filter;
use alert_client::{
    codes, pb,
    present::one_line,
    state::{AuditSummary, AuditTotals},
};
use jiff::Timestamp;
use maud::{Markup, html};
use uuid::Uuid;

use crate::{
    arguments,
    command::audit::{
        coverage::Explained,
        names::{self, Names, Officer},
        query::Query,
    },
    console::{
        Console,
        form::{CONTEXT_FIELDS, Form},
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

/// A cell with more items hides them until it is opened.
const ITEMS_SHOWN_MAX: usize = 8;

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
                    Self::WhoSaw => (form.input("alert", "Alert", "Its reference or id, or SOURCE:ID for a remote alert")),
                    Self::Receipt => (form.input("receipt", "Receipt", "In full, as its holder received it")),
                    Self::Requests => {
                        (form.input("by", "Officer", "As named by the calling system"))
                        (form.input("authority", "Authority", "Its name or code"))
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
                filter.alert_id = Uuid::parse_str(form.get("alert")).map_or(form.text("alert"), |id| id.to_string());
                ("alert", "Enter the alert's reference or id")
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
    let mut query = kind.query(&mut form);
    if !form.errors.is_empty() {
        return kind.page(console, &form, panel(Tone::Failed, FAILED, form.error_list()));
    }
    let terms = query.request.filter.get_or_insert_default();
    if let Err(failure) = names::resolve(console.app, Some(form.context()), terms).await {
        return kind.page(console, &form, panel::failure(FAILED, failure));
    }
    let filter = Filter::new(terms.clone()).unwrap_or_default();
    let (mut records, mut total, mut written) = (VecDeque::new(), 0, AuditTotals::default());
    let keep = |record| {
        written.add(&record);
        records.push_front(record);
        records.truncate(ROWS_MAX);
        total += 1;
        Ok(())
    };
    let coverage = match query.run(Some(console.app), keep).await {
        Ok(coverage) => coverage,
        Err(failure) if kind == Kind::Receipt && failure.message.starts_with(codes::REQUEST_INVALID) => {
            return kind.page(console, &form, panel::failure("This receipt is not valid", failure));
        }
        Err(failure) => return kind.page(console, &form, panel::failure(FAILED, failure)),
    };
    let alert_id = filter.alert_id();
    let (assessment, mut gaps, mut accepted) = (coverage.assess(), Vec::new(), Vec::new());
    for (gap, acceptance) in &assessment.gaps {
        let Explained { is_accepted, extent, reason, sequel } = coverage.explain(gap, acceptance.as_ref());
        match is_accepted {
            true => accepted.push(format!("{extent}: {reason}. {sequel}")),
            false => gaps.push(format!("{extent}: {reason}")),
        }
    }
    let alert_ids = match alert_id {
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
    let has_verification = head.len() > 7;
    let rows = html! { @for record in &records { (row(record, &filter, &names, has_verification)) } };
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
            @if !alert_id.is_empty() {
                p { "Alert: " (one_line(names.reference(alert_id).unwrap_or_default())) " " (one_line(alert_id)) }
            }
            @if kind == Kind::Requests { (list(written.lines())) }
            p { "Logs searched:" } (list(covered))
        }))
        @if !records.is_empty() {
            form.audit method="post" action="who-saw" {
                (form.hidden(&CONTEXT_FIELDS))
                (table("Records, newest first", &head, rows))
            }
        }
        h2 { "Change the query" }
    };
    kind.page(console, &form, results)
}

/// All of `items`, each on a line.
fn folded(items: Vec<Markup>, noun: &str) -> Markup {
    let lines = html! { @for item in &items { div { (item) } } };
    html! { @if items.len() > ITEMS_SHOWN_MAX { details { summary { (count(items.len(), noun)) } (lines) } } @else { (lines) } }
}

fn row(record: &pb::AuditRecord, filter: &Filter, names: &Names, has_verification: bool) -> Markup {
    let (caller, context) = (record.caller.clone().unwrap_or_default(), record.context.clone().unwrap_or_default());
    let (at, alert_id) = (record.at.and_then(|at| Timestamp::from_second(at.seconds).ok()), filter.alert_id());
    let summary = AuditSummary::of(record, alert_id, |query| filter.seeks(query));
    let disclosed =
        record.disclosed.iter().filter(|it| alert_id.is_empty() || it.alert_id.eq_ignore_ascii_case(alert_id));
    let disclosed = disclosed.map(|it| {
        html! {
            (one_line(&it.what))
            // These two name a source.
            @if matches!(it.what.as_str(), "query" | "older-data") { " " (one_line(&it.alert_id)) } @else {
                @if alert_id.is_empty() {
                    " " button.link name="alert" value=(it.alert_id) title="Who saw this alert" {
                        (one_line(names.reference(&it.alert_id).unwrap_or(&it.alert_id)))
                    }
                }
                ", version " (it.version)
            }
        }
    });
    let reason = [code(&context.purpose), context.case_ref, context.justification];
    let verified_by = if record.officer_verified_by.is_empty() { "nobody" } else { &record.officer_verified_by };
    let who = [
        at.map(|at| at.strftime("%Y-%m-%d %H:%M:%S UTC").to_string()).unwrap_or_default(),
        format!("{} {} {}", caller.country.unwrap_or_default().code, caller.authority, caller.system),
        match names.officer(&Officer::of(record)) {
            Some(name) => format!("{name} ({})", context.officer_ref),
            None => context.officer_ref,
        },
        Vec::from_iter(reason.into_iter().filter(|part| !part.is_empty())).join("; "),
    ];
    html! {
        tr {
            (cells(who))
            td {
                strong { (one_line(&record.operation)) }
                @if record.outcome != "Ok" { " (" (one_line(&record.outcome)) ")" }
                div { (one_line(&summary.counts())) }
                @if alert_id.is_empty() && summary.sync.is_none() {
                    (folded(summary.asked.iter().map(|it| html! { (one_line(it)) }).collect(), "value"))
                }
            }
            td { (folded(disclosed.collect(), "alert")) }
            (cells([&*record.receipt].into_iter().chain(has_verification.then_some(verified_by))))
        }
    }
}

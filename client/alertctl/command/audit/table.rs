//! Audit records for people: a short row for each, with its details indented below it.

use std::collections::BTreeMap;

use alert_audit::Filter;
use alert_base::time::{field_ms, iso_text};
use alert_client::{
    pb,
    present::{self, WIDTH, one_line},
    state::AuditSummary,
};

use super::names::{Names, Officer};
use crate::output::{shortened, terminal_width};

const OFFICER_CHARACTERS_MAX: usize = 28;
/// The part of a provider's subject that stands beside a readable name.
const SUBJECT_CHARACTERS: usize = 6;
/// For a request, and for a justification.
const TEXT_CHARACTERS_MAX: usize = 160;
pub const DISCLOSURES_SHOWN_MAX: usize = 3;

/// The requests of each officer at each caller: their number, and the time of the last.
#[derive(Default)]
pub struct Summary(BTreeMap<(Officer, String), (usize, u64)>);

impl Summary {
    pub fn add(&mut self, record: &pb::AuditRecord) {
        let (count, last_ms) = self.0.entry((Officer::of(record), caller(&record.caller))).or_default();
        (*count, *last_ms) = (*count + 1, field_ms(&record.at).unwrap_or(0).max(*last_ms));
    }

    pub fn requests(&self) -> usize {
        self.0.values().map(|(count, _)| count).sum()
    }

    pub fn officers(&self) -> impl Iterator<Item = Officer> {
        self.0.keys().map(|(officer, _)| officer.clone())
    }

    /// The officer with the most requests comes first.
    pub fn table(&self, names: &Names) -> String {
        let mut entries = Vec::from_iter(&self.0);
        entries.sort_by_key(|(_, (count, _))| std::cmp::Reverse(*count));
        let rows = entries.into_iter().map(|((officer, caller), (count, last_ms))| {
            let (cell, in_full) = (officer_cell(officer, names), &officer.officer_ref);
            let details = match (officer.verified_by.as_str(), names.officer(officer)) {
                ("", _) if cell == *in_full => String::new(),
                ("", _) => format!("claimed to be {in_full}"),
                (by, None) => format!("{in_full}, verified by {by}"),
                (by, Some(name)) => format!("{in_full}, verified by {by}, is named {name}"),
            };
            ([cell, verified_cell(officer), caller.clone(), count.to_string(), time(*last_ms)], details)
        });
        lay_out(["OFFICER", VERIFIED, "CALLER", "REQUESTS", "LAST (UTC)"], rows.collect())
    }
}

/// `filter` has selected them.
pub fn records(records: &[pb::AuditRecord], filter: &Filter, names: &Names) -> String {
    let rows = records.iter().map(|record| {
        let (officer, when) = (Officer::of(record), time(field_ms(&record.at).unwrap_or(0)));
        let (name, verified) = (officer_cell(&officer, names), verified_cell(&officer));
        ([when, name, verified, record.operation.clone(), record.receipt.clone()], details(record, filter, names))
    });
    lay_out(["WHEN (UTC)", "OFFICER", VERIFIED, "OPERATION", "RECEIPT"], rows.collect())
}

/// It needs a column of its own, because a claimed name could imitate a mark.
const VERIFIED: &str = "VERIFIED";

fn verified_cell(officer: &Officer) -> String {
    if officer.verified_by.is_empty() { "no" } else { "yes" }.into()
}

fn officer_cell(officer: &Officer, names: &Names) -> String {
    let subject = String::from_iter(officer.officer_ref.chars().take(SUBJECT_CHARACTERS));
    match names.officer(officer) {
        Some(name) if names.has_other_subject(officer, &subject) => format!("{name} ({})", officer.officer_ref),
        Some(name) => format!("{} ({subject})", fitted(name, OFFICER_CHARACTERS_MAX - SUBJECT_CHARACTERS - 3)),
        None => fitted(&officer.officer_ref, OFFICER_CHARACTERS_MAX),
    }
}

fn fitted(text: &str, characters_max: usize) -> String {
    if text.chars().count() <= characters_max { text.into() } else { shortened(text, characters_max - 3) }
}

fn time(at_ms: u64) -> String {
    format!("{:.19}", iso_text(at_ms).replace('T', " "))
}

pub fn caller(caller: &Option<pb::AuditCaller>) -> String {
    let pb::AuditCaller { country, authority, system, .. } = caller.clone().unwrap_or_default();
    format!("{}/{authority}/{system}", country.unwrap_or_default().code)
}

/// The caller's own words come last, so that they cannot pass for another detail.
fn details(record: &pb::AuditRecord, filter: &Filter, names: &Names) -> String {
    let alert_id = filter.alert_id();
    let context = record.context.clone().unwrap_or_default();
    let mut disclosed = Vec::from_iter(record.disclosed.iter().filter_map(|it| match alert_id {
        "" => Some(format!("{} {}", it.what, names.reference(&it.alert_id).unwrap_or(&it.alert_id))),
        _ if !it.alert_id.eq_ignore_ascii_case(alert_id) => None,
        _ if it.version == 0 => Some(it.what.clone()),
        _ => Some(format!("{}, version {}", it.what, it.version)),
    }));
    if disclosed.len() > DISCLOSURES_SHOWN_MAX {
        let more = disclosed.split_off(DISCLOSURES_SHOWN_MAX).len();
        disclosed.push(format!("and {more} more"));
    }
    let summary = AuditSummary::of(record, alert_id, |query| filter.seeks(query));
    let parts = [
        ("", caller(&record.caller)),
        ("outcome ", if record.outcome == "Ok" { String::new() } else { record.outcome.clone() }),
        ("", if record.attempts.len() > 1 { format!("{} attempts", record.attempts.len()) } else { String::new() }),
        ("", summary.counts()),
        ("", disclosed.join(", ")),
        ("purpose ", context.purpose.unwrap_or_default().value),
        ("asked: ", shortened(&summary.asked.join(", "), TEXT_CHARACTERS_MAX)),
        ("case ", context.case_ref),
        ("why: ", shortened(&context.justification, TEXT_CHARACTERS_MAX)),
    ];
    let given = parts.into_iter().filter(|(_, text)| !text.is_empty());
    Vec::from_iter(given.map(|(label, text)| format!("{label}{text}"))).join("; ")
}

/// The text on lines that no row starts like.
pub fn indented(text: &str) -> impl Iterator<Item = String> + use<> {
    let lines =
        present::wrap(&one_line(text), terminal_width().map_or(WIDTH, usize::from).clamp(20, WIDTH) - 2).into_iter();
    lines.filter(|line| !line.is_empty()).map(|line| format!("  {line}"))
}

/// The column [`VERIFIED`] is shown only if some officer is. On a narrow terminal, the last column gets its own line.
fn lay_out<const N: usize>(head: [&str; N], rows: Vec<([String; N], String)>) -> String {
    let is_shown = |column: &usize| head[*column] != VERIFIED || rows.iter().any(|(cells, _)| cells[*column] == "yes");
    let columns = Vec::from_iter((0..N).filter(is_shown));
    let rows = Vec::from_iter([(head.map(str::to_owned), String::new())].into_iter().chain(rows));
    let width = |column: usize| rows.iter().map(|(cells, _)| one_line(&cells[column]).chars().count()).max();
    let (widths, mut lines) = (Vec::from_iter((0..N).map(|column| width(column).unwrap_or(0))), Vec::new());
    let needed: usize = columns.iter().map(|&column| widths[column] + 2).sum();
    let is_narrow = terminal_width().is_some_and(|width| needed - 2 > width.into());
    let (columns, below) = columns.split_at(columns.len() - usize::from(is_narrow));
    for (cells, details) in &rows {
        let padded = columns.iter().map(|&column| format!("{:1$}  ", one_line(&cells[column]), widths[column]));
        lines.push(String::from_iter(padded).trim_end().to_owned());
        lines.extend(below.iter().flat_map(|&column| indented(&cells[column])));
        lines.extend(indented(details));
    }
    lines.join("\n")
}

#[cfg(test)]
mod tests {
    use prost::Message;

    use super::*;

    #[test]
    fn a_record_is_in_words_fits_the_width_and_forges_no_row() {
        let birth_date = Some("12/08/1974".parse().unwrap());
        let person = Some(pb::PersonQuery { names: vec!["Anna Eriksson".into()], birth_date, ..Default::default() });
        let justification = format!("x\n2027-01-01 00:00:00  forged {}", "word ".repeat(100));
        let record = pb::AuditRecord {
            context: Some(pb::CallContext { officer_ref: "f".repeat(43), justification, ..Default::default() }),
            operation: "search".into(),
            asked: pb::SearchRequest::new(pb::Query { person, ..Default::default() }).encode_to_vec(),
            receipt: "change-1799117000000-9f86d081".into(),
            officer_verified_by: "https://sign-in.example".into(),
            outcome: "Ok".into(),
            ..Default::default()
        };
        let text = records(&[record], &Filter::default(), &Names::default());
        assert!(text.contains("birth date 1974-08-12") && text.contains("names Anna Eriksson"), "{text}");
        assert!(text.lines().all(|line| line.chars().count() <= WIDTH + 2) && !text.contains('{'), "{text}");
        assert_eq!(text.lines().filter(|line| !line.starts_with("  ")).count(), 2, "{text}");
    }
}

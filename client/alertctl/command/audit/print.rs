//! Prints the records of a query as they arrive.

use alert_base::time::{field_ms, iso_text};
use alert_client::{json, pb};
use serde_json::Value;

use super::coverage::Coverage;
use crate::{
    exit::{Exit, Failure},
    output::{Output, shortened, table},
};

/// Most characters of a request in a table.
const ASKED_CHARACTERS_MAX: usize = 160;
/// A longer answer is printed in parts: as several tables, or as one JSON document with a record on each line.
const PART_RECORDS: usize = 2000;

pub struct Printer {
    output: Output,
    part: Vec<pb::AuditRecord>,
    has_begun: bool,
}

impl Printer {
    pub fn new(output: Output) -> Self {
        Self { output, part: Vec::new(), has_begun: false }
    }

    /// True before the first record.
    pub fn is_empty(&self) -> bool {
        self.part.is_empty()
    }

    pub fn push(&mut self, record: pb::AuditRecord) -> Result<(), Failure> {
        if self.part.len() == PART_RECORDS {
            self.print_part(",")?;
        }
        self.part.push(record);
        Ok(())
    }

    /// In JSON, `end` follows the last record.
    fn print_part(&mut self, end: &str) -> Result<(), Failure> {
        let (part, has_begun) = (std::mem::take(&mut self.part), std::mem::replace(&mut self.has_begun, true));
        if !self.output.is_json() {
            return self.output.text(&to_table(&part));
        }
        let lines = Vec::from_iter(part.iter().map(|record| to_value(record).to_string())).join(",\n");
        self.output.text(&format!("{}{lines}{end}", if has_begun { "" } else { "{\"records\":[\n" }))
    }

    /// Prints the rest, and then the coverage.
    pub fn finish(mut self, coverage: &Coverage) -> Result<Exit, Failure> {
        let mut value = json::to_value(&pb::AuditRecords::default());
        if self.has_begun {
            coverage.add_to(&mut value);
            self.print_part(&format!("\n],\"covered\":{},\"missing\":{}}}", value["covered"], value["missing"]))?;
        } else {
            if self.output.is_json() && !self.is_empty() {
                value["records"] = self.part.iter().map(to_value).collect();
            }
            coverage.add_to(&mut value);
            self.output.value(&value, || to_table(&self.part))?;
        }
        Ok(coverage.report(self.output))
    }
}

fn to_value(record: &pb::AuditRecord) -> Value {
    let mut value = json::to_value(record);
    value["question"] = json::asked(record).unwrap_or_default();
    value
}

fn to_table(records: &[pb::AuditRecord]) -> String {
    let rows = records.iter().map(|record| {
        let caller = record.caller.clone().unwrap_or_default();
        let context = record.context.clone().unwrap_or_default();
        [
            field_ms(&record.at).map(iso_text).unwrap_or_default(),
            record.receipt.clone(),
            format!("{}/{}/{}", caller.country.unwrap_or_default().code, caller.authority, caller.system),
            context.officer_ref,
            [context.purpose.unwrap_or_default().value, context.justification].join(" ").trim_end().to_owned(),
            record.operation.clone(),
            record.outcome.clone(),
            record.disclosed.len().to_string(),
            record.attempts.len().to_string(),
            json::asked(record)
                .map(|question| shortened(&question.to_string(), ASKED_CHARACTERS_MAX))
                .unwrap_or_default(),
        ]
    });
    let head =
        ["WHEN", "RECEIPT", "CALLER", "OFFICER", "WHY", "OPERATION", "OUTCOME", "DISCLOSED", "ATTEMPTS", "ASKED"];
    if records.iter().all(|it| it.officer_verified_by.is_empty()) {
        return table(head, rows);
    }
    let rows = rows.zip(records).map(|(row, record)| after_officer(row, verified_by(record)));
    table(after_officer(head, "VERIFIED BY"), rows)
}

/// It needs a column of its own, because a claimed name could imitate a mark.
pub fn verified_by(record: &pb::AuditRecord) -> String {
    if record.officer_verified_by.is_empty() { "nobody" } else { &record.officer_verified_by }.into()
}

fn after_officer<T>(row: [T; 10], cell: T) -> [T; 11] {
    let [when, receipt, caller, officer, why, operation, outcome, disclosed, attempts, asked] = row;
    [when, receipt, caller, officer, cell, why, operation, outcome, disclosed, attempts, asked]
}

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

/// A claimed name cannot imitate the mark, because such a name gets a mark too.
pub fn officer(record: &pb::AuditRecord) -> String {
    let name = record.context.as_ref().map_or("", |it| &it.officer_ref);
    match &*record.officer_verified_by {
        "" if name.is_ascii() && !name.contains('(') => name.into(),
        "" => format!("{name} (claimed)"),
        _ => format!("{name} (verified)"),
    }
}

fn to_table(records: &[pb::AuditRecord]) -> String {
    let rows = records.iter().map(|record| {
        let caller = record.caller.clone().unwrap_or_default();
        let context = record.context.clone().unwrap_or_default();
        [
            field_ms(&record.at).map(iso_text).unwrap_or_default(),
            record.receipt.clone(),
            format!("{}/{}/{}", caller.country.unwrap_or_default().code, caller.authority, caller.system),
            officer(record),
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
    table(head, rows)
}

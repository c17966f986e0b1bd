//! Prints the records of a query as they arrive.

use std::collections::BTreeSet;

use alert_audit::Filter;
use alert_client::{json, pb, present::one_line, state::AuditTotals};
use serde_json::Value;

use super::{
    coverage::Coverage,
    names::Names,
    table::{self, DISCLOSURES_SHOWN_MAX, Summary},
};
use crate::{
    App,
    exit::{Exit, Failure},
    output::Output,
};

/// A longer answer is printed in parts: as several tables with the summary last, or as one JSON document with a record
/// on each line.
const PART_RECORDS: usize = 2000;

pub struct Printer {
    output: Output,
    filter: Filter,
    part: Vec<pb::AuditRecord>,
    summary: Summary,
    totals: AuditTotals,
    has_begun: bool,
}

impl Printer {
    pub fn new(output: Output, filter: Filter) -> Self {
        Self {
            output,
            filter,
            part: Vec::new(),
            summary: Summary::default(),
            totals: AuditTotals::default(),
            has_begun: false,
        }
    }

    /// True before the first record.
    pub fn is_empty(&self) -> bool {
        self.part.is_empty()
    }

    pub fn push(&mut self, record: pb::AuditRecord) -> Result<(), Failure> {
        if self.part.len() == PART_RECORDS {
            self.print_part(",")?;
        }
        if !self.output.is_json() {
            self.summary.add(&record);
            self.totals.add(&record);
        }
        self.part.push(record);
        Ok(())
    }

    /// In JSON, `end` follows the last record.
    fn print_part(&mut self, end: &str) -> Result<(), Failure> {
        let (part, has_begun) = (std::mem::take(&mut self.part), std::mem::replace(&mut self.has_begun, true));
        if !self.output.is_json() {
            return self.output.text(&table::records(&part, &self.filter, &Names::default()));
        }
        let lines = Vec::from_iter(part.iter().map(|record| to_value(record).to_string())).join(",\n");
        self.output.text(&format!("{}{lines}{end}", if has_begun { "" } else { "{\"records\":[\n" }))
    }

    /// Prints the rest, and then the coverage. Without `app`, no names are looked up.
    pub async fn finish(mut self, app: Option<&App>, coverage: &Coverage) -> Result<Exit, Failure> {
        if !self.output.is_json() {
            self.output.text(&self.text(app, coverage).await)?;
        } else if self.has_begun {
            let mut rest = Value::Null;
            coverage.add_to(&mut rest);
            self.print_part(&format!("\n],{}", &rest.to_string()[1..]))?;
        } else {
            let mut value = json::to_value(&pb::AuditRecords::default());
            if !self.is_empty() {
                value["records"] = self.part.iter().map(to_value).collect();
            }
            coverage.add_to(&mut value);
            self.output.value(&value, String::new)?;
        }
        Ok(coverage.report(self.output))
    }

    async fn text(&self, app: Option<&App>, coverage: &Coverage) -> String {
        let disclosed = self.part.iter().flat_map(|record| record.disclosed.iter().take(DISCLOSURES_SHOWN_MAX));
        let alert_ids = match self.filter.alert_id() {
            "" => disclosed.map(|it| it.alert_id.clone()).collect(),
            id => BTreeSet::from([id.to_owned()]),
        };
        let officers = BTreeSet::from_iter(self.summary.officers());
        let count = |count: usize, noun: &str| format!("{count} {noun}{}", if count == 1 { "" } else { "s" });
        let found = format!("{} by {}", count(self.summary.requests(), "request"), count(officers.len(), "officer"));
        let names = match app {
            Some(app) => Names::look_up(app, None, alert_ids, officers).await,
            None => Names::default(),
        };
        let subject = match (self.filter.alert_id(), names.reference(self.filter.alert_id())) {
            ("", _) => String::new(),
            (id, None) => format!("Alert {id}\n"),
            (id, Some(reference)) => format!("Alert {} ({id})\n", one_line(reference)),
        };
        let caution = if coverage.assess().gaps.is_empty() { "" } else { "; INCOMPLETE, see the gaps below" };
        let totals = self.totals.lines().into_iter().filter(|_| self.filter.alert_id().is_empty());
        let totals = String::from_iter(totals.map(|line| format!("\n{}", one_line(&line))));
        let headline = format!("{subject}{found}{caution}{totals}");
        let (summary, rows) = (self.summary.table(&names), table::records(&self.part, &self.filter, &names));
        match (self.is_empty(), self.has_begun) {
            (true, _) => headline,
            (false, false) => format!("{headline}\n\n{summary}\n\n{rows}"),
            (false, true) => format!("{rows}\n\n{headline}\n\n{summary}"),
        }
    }
}

fn to_value(record: &pb::AuditRecord) -> Value {
    let mut value = json::to_value(record);
    value["question"] = json::asked(record).unwrap_or_default();
    value
}

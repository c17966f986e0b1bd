//! Counts the outcomes of an import, prints its errors and warnings, and writes the summary.

use std::{
    collections::BTreeMap,
    path::Path,
    time::{Duration, Instant},
};

use alert_base::fault;
use alert_client::{pb, present};
use alert_formats::Place;
use indicatif::{HumanDuration, ProgressBar};
use serde_json::json;

use super::{
    record::Record,
    repeats::{REPEATED_REFERENCE, Seen, Sighting, hash},
};
use crate::{
    exit::Failure,
    limits::{SHOWN_KINDS_MAX, SHOWN_PER_KIND_MAX},
    output::{Output, facts, say},
};

const PROGRESS_RECORDS: u64 = 100;
/// Without a terminal, the progress is printed this often.
const PROGRESS_LINE_INTERVAL: Duration = Duration::from_secs(30);

pub struct Tally {
    is_check: bool,
    progress: ProgressBar,
    started: Instant,
    printed: Instant,
    created: u64,
    updated: u64,
    /// In a check: the valid records.
    unchanged: u64,
    rejected: u64,
    warnings: u64,
    held_back: usize,
    /// Rejected records by the code of their first error.
    reasons: BTreeMap<String, u64>,
    /// Printed errors and warnings by kind, so that a frequent one does not hide a rare one.
    shown: BTreeMap<(bool, String, String), u64>,
    not_shown: u64,
    /// The alerts that the records have led to, by id.
    alerts: Seen,
}

impl Tally {
    pub fn new(is_check: bool, progress: ProgressBar) -> Self {
        Self {
            is_check,
            progress,
            started: Instant::now(),
            printed: Instant::now(),
            created: 0,
            updated: 0,
            unchanged: 0,
            rejected: 0,
            warnings: 0,
            held_back: 0,
            reasons: BTreeMap::new(),
            shown: BTreeMap::new(),
            not_shown: 0,
            alerts: Seen::new(),
        }
    }

    pub fn records(&self) -> u64 {
        self.created + self.updated + self.unchanged + self.rejected
    }

    pub fn has_accepted(&self) -> bool {
        self.records() > self.rejected
    }

    pub fn has_rejected(&self) -> bool {
        self.rejected > 0
    }

    /// True if a stored record has inherited a restriction.
    pub fn has_held_back(&self) -> bool {
        self.held_back > 0
    }

    /// Prints a warning about the whole file.
    pub fn note(&mut self, note: &str) {
        self.warnings += 1;
        self.progress.suspend(|| say(format_args!("warning: {note}")));
    }

    /// Adds the cluster's errors and warnings to the record, and reports it. Returns true if it was accepted.
    pub fn add(&mut self, record: &mut Record, outcome: pb::ImportOutcome) -> Result<bool, Failure> {
        let status = outcome.status();
        let is_accepted = !matches!(status, pb::ImportStatus::Rejected | pb::ImportStatus::Unspecified);
        *match status {
            pb::ImportStatus::Created => &mut self.created,
            pb::ImportStatus::Updated => &mut self.updated,
            pb::ImportStatus::Unchanged => &mut self.unchanged,
            pb::ImportStatus::Rejected | pb::ImportStatus::Unspecified => &mut self.rejected,
        } += 1;
        record.faults.extend(outcome.faults);
        // Errors first: scripts read the reason from the first entry.
        record.faults.sort_by_key(|fault| fault.warning);
        if !outcome.alert_id.is_empty() {
            self.warn_if_same_alert(record, &outcome.alert_id).map_err(|error| Failure::failed(error.to_string()))?;
        }
        if let Some(first) = record.faults.iter().find(|fault| !fault.warning && !is_accepted) {
            *self.reasons.entry(first.code.clone()).or_default() += 1;
        }
        // The warnings of a rejected record are in the rejects file.
        let shows_warnings = is_accepted || self.is_check;
        for fault in record.faults.iter().filter(|fault| shows_warnings || !fault.warning) {
            self.show(&record.place, fault);
        }
        if self.records().is_multiple_of(PROGRESS_RECORDS) {
            self.show_progress();
        }
        Ok(is_accepted)
    }

    fn show_progress(&mut self) {
        let (bar, counts) = (&self.progress, format!("{} records, {} rejected", self.records(), self.rejected));
        if bar.is_hidden() && self.printed.elapsed() >= PROGRESS_LINE_INTERVAL {
            let percent = (100 * bar.position()).checked_div(bar.length().unwrap_or(0));
            let left = percent.map(|percent| format!(", {percent} %, about {} left", HumanDuration(bar.eta())));
            say(format_args!("{counts}{}", left.unwrap_or_default()));
            self.printed = Instant::now();
        }
        bar.set_message(counts);
    }

    /// Only the store knows that a code and its label in a code list are equal. The alert's id reveals such a repeat.
    fn warn_if_same_alert(&mut self, record: &mut Record, alert_id: &str) -> std::io::Result<()> {
        let key = hash(alert_id.as_bytes());
        let Some(earlier) = self.alerts.get(key)? else {
            return self.alerts.put(key, &Sighting { place: record.place.clone(), version: 0, content: 0 });
        };
        if !record.is_known_repeat {
            let message = format!("has the same owner and reference as {}: only one of them is stored", earlier.place);
            record.faults.push(fault::warning("core.source.reference", REPEATED_REFERENCE, message));
        }
        Ok(())
    }

    fn show(&mut self, place: &Place, fault: &pb::Fault) {
        self.warnings += u64::from(fault.warning);
        self.held_back += usize::from(fault.code == fault::HELD_BACK && fault.field_path == "lifecycle.restrictions");
        let field = fault.field_path.replace(|character: char| character.is_ascii_digit(), "");
        let kind = (fault.warning, fault.code.clone(), field);
        if !self.is_check {
            if self.shown.get(&kind).map_or(self.shown.len() >= SHOWN_KINDS_MAX, |shown| *shown >= SHOWN_PER_KIND_MAX) {
                self.not_shown += 1;
                return;
            }
            *self.shown.entry(kind).or_default() += 1;
        }
        let label = if fault.warning { "warning" } else { "rejected" };
        // A line feed from the file must not imitate another message.
        let text = present::fault(fault).replace('\n', "\\n");
        self.progress.suspend(|| say(format_args!("{label}: {place}: {text}")));
    }

    pub fn report(&self, output: Output, rejected_file: Option<&Path>) -> Result<(), Failure> {
        if self.not_shown > 0 {
            eprintln!("{} more errors and warnings like these are not shown: import --check shows all", self.not_shown);
        }
        crate::command::restrictions::warn_of_held_back(self.held_back);
        let (records, seconds) = (self.records(), self.started.elapsed().as_secs_f64());
        if records > 0 {
            eprintln!("{records} lines in {seconds:.1} s, {} per second", (records as f64 / seconds).round());
        }
        let counts: &[_] = if self.is_check {
            &[("valid", self.unchanged), ("rejected", self.rejected)]
        } else {
            &[
                ("created", self.created),
                ("updated", self.updated),
                ("unchanged", self.unchanged),
                ("rejected", self.rejected),
            ]
        };
        let path = rejected_file.map(|path| path.display().to_string());
        let mut value = json!({ "reasons": self.reasons, "warnings": self.warnings, "rejectedFile": path });
        counts.iter().for_each(|(name, count)| value[*name] = json!(count));
        output.value(&value, || {
            let reasons: Vec<_> = self.reasons.iter().map(|(code, count)| format!("{code} {count}")).collect();
            facts(counts.iter().map(|(name, count)| (*name, count.to_string())).chain([
                ("because", reasons.join(", ")),
                ("rejected lines", path.clone().unwrap_or_default()),
                ("warnings", if self.warnings > 0 { self.warnings.to_string() } else { String::new() }),
            ]))
        })
    }
}

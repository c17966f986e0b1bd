//! Counts and prints what a sync did, or would do.

use std::{collections::BTreeMap, fmt};

use alert_client::present::one_line;
use alert_formats::lists::{Unknown, UnknownKind};
use serde_json::json;

use super::{list::List, plan::Plan, record::Missing};
use crate::{
    command::{open_hits, restrictions::warn_of_held_back, sources::day},
    exit::Failure,
    limits::{SHOWN_KINDS_MAX, SHOWN_PER_KIND_MAX, SYNC_REJECTIONS_SHOWN_MAX},
    output::{Output, facts, say},
};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Change {
    Added,
    Revived,
    Updated,
    Renewed,
    Cancelled,
}

impl Change {
    const ALL: [Self; 5] = [Self::Added, Self::Revived, Self::Updated, Self::Renewed, Self::Cancelled];

    pub fn name(self) -> &'static str {
        ["added", "revived", "updated", "renewed", "cancelled"][self as usize]
    }
}

#[derive(Default)]
pub struct Report {
    source: String,
    is_quiet: bool,
    is_dry_run: bool,
    format: String,
    list_date: Option<String>,
    /// References, by [`Change`].
    changes: [Vec<String>; 5],
    unchanged: usize,
    /// The number of warnings of each kind.
    warnings: BTreeMap<String, u64>,
    /// How often the list has each unknown field or measure.
    unknown: BTreeMap<Unknown, u64>,
    /// Entries in the list, readable or not.
    pub entries: usize,
    pub rejected: usize,
    /// Unlike `rejected`, without failed renewals and cancellations.
    pub missing: Missing,
    /// References of alerts that are not in the files, and were not removed.
    pub kept: Vec<String>,
    /// References of the written alerts that an earlier decision hides.
    pub hidden: Vec<String>,
    /// References of the entries that are absent on purpose: the bureau has ended them, or their own end has passed.
    pub ended: Vec<String>,
    /// Those of `ended` that may be new cases.
    pub maybe_renumbered: Vec<String>,
    /// How many of the kept alerts no sync has written.
    pub of_others: usize,
    /// How many of the changed or cancelled alerts have open hits.
    pub with_open_hits: usize,
    /// Why the source may still differ from the list.
    pub incomplete: Option<String>,
    pub is_recorded: bool,
}

impl Report {
    pub fn new(source: &str, is_dry_run: bool) -> Self {
        Self { source: source.to_owned(), is_dry_run, ..Self::default() }
    }

    /// One that prints no warning or rejection.
    pub fn quiet() -> Self {
        Self { is_quiet: true, ..Self::default() }
    }

    pub fn add(&mut self, change: Change, reference: &str) {
        self.changes[change as usize].push(reference.to_owned());
    }

    pub fn count(&self, change: Change) -> usize {
        self.changes[change as usize].len()
    }

    pub fn warn(&mut self, kind: &str, message: fmt::Arguments<'_>) {
        let is_shown_kind = self.warnings.len() < SHOWN_KINDS_MAX;
        let count = self.warnings.entry(kind.to_owned()).or_default();
        *count += 1;
        if *count <= SHOWN_PER_KIND_MAX && is_shown_kind && !self.is_quiet {
            say(one_line(&format!("warning: {message}")));
        }
    }

    pub fn count_unknown(&mut self, unknown: &Unknown) {
        let has_room = self.unknown.len() < SHOWN_KINDS_MAX || self.unknown.contains_key(unknown);
        let name = if has_room { unknown.name.clone() } else { "(others)".to_owned() };
        *self.unknown.entry(Unknown { kind: unknown.kind, name }).or_default() += 1;
    }

    pub fn reject(&mut self, reference: &str, cause: &str) {
        self.rejected += 1;
        if self.rejected <= SYNC_REJECTIONS_SHOWN_MAX && !self.is_quiet {
            say(one_line(&format!("{}: {cause}", format!("rejected {reference}").trim_end())));
        }
    }

    pub fn describe(&mut self, list: &List, plan: &Plan) {
        self.format = list.format.map_or("import format".to_owned(), |format| format.to_string());
        self.list_date = list.date.as_ref().map(day);
        self.unchanged = plan.unchanged;
    }

    pub fn print(&self, output: Output) -> Result<(), Failure> {
        for (kind, count) in self.warnings.iter().filter(|(_, count)| **count > SHOWN_PER_KIND_MAX) {
            say(format_args!("warning: {} more of the kind {kind}", count - SHOWN_PER_KIND_MAX));
        }
        let mut warnings = self.warnings.clone();
        for (unknown, count) in &self.unknown {
            let advice = match unknown.kind {
                UnknownKind::Unsearched => {
                    "searches report a gap; upgrade alertctl, or pass it to --ignore-column if it has no name or number"
                }
                UnknownKind::Harmless => "it holds no name or number",
                UnknownKind::Measure => "check the action of these alerts",
            };
            let entries = if *count == 1 { "entry" } else { "entries" };
            say(one_line(&format!("warning: {unknown} in {count} {entries}: {advice}")));
            *warnings.entry(unknown.to_string()).or_default() += count;
        }
        let changes = Change::ALL.map(|change| (change.name(), &self.changes[change as usize]));
        let held_back =
            [(if output.is_json() { "heldBack" } else { "held back" }, &self.ended), ("hidden", &self.hidden)];
        let held_back = held_back.into_iter().filter(|it| !it.1.is_empty());
        let changes = || changes.into_iter().chain([("kept", &self.kept)]).chain(held_back.clone());
        let counts = changes().map(|(name, references)| (name, references.len()));
        let counts: Vec<_> = counts.chain([("unchanged", self.unchanged), ("rejected", self.rejected)]).collect();
        let mut value = json!({
            "source": self.source, "format": self.format, "listDate": self.list_date, "entries": self.entries,
            "dryRun": self.is_dry_run, "complete": self.incomplete.is_none(), "incompleteBecause": self.incomplete,
            "recorded": self.is_recorded, "warnings": warnings,
        });
        counts.iter().for_each(|(name, count)| value[name] = json!(count));
        if output.is_json() {
            changes().for_each(|(name, references)| value["references"][name] = json!(references));
        }
        output.value(&value, || {
            let lines = changes().filter(|_| self.is_dry_run).flat_map(|(name, references)| {
                references.iter().map(move |reference| format!("{name:<9}  {}\n", one_line(reference)))
            });
            let head = [
                ("source", self.source.clone()),
                ("format", self.format.clone()),
                ("list date", self.list_date.clone().unwrap_or_default()),
                ("entries", self.entries.to_string()),
            ];
            let facts = facts(head.into_iter().chain(counts.iter().map(|(name, count)| (*name, count.to_string()))));
            format!("{}\n{facts}", lines.collect::<String>()).trim_start().to_owned()
        })?;
        warn_of_held_back(self.hidden.len());
        for reference in &self.maybe_renumbered {
            say(one_line(&format!(
                "warning: {reference} is NOT stored: it looks like an entry that the bureau has ended, under a new \
                 number. If it is a new case, give it its own start date, or add it with 'alertctl put'"
            )));
        }
        if self.of_others > 0 {
            say(format_args!(
                "warning: kept {} alerts that are not in the list, because no sync wrote them; --dry-run names them",
                self.of_others
            ));
        }
        if self.with_open_hits > 0 {
            say(format_args!("warning: {}", open_hits::summary(self.with_open_hits)));
        }
        if let Some(cause) = &self.incomplete {
            let removed = if self.count(Change::Cancelled) == 0 { ", and removes nothing" } else { "" };
            say(one_line(&format!("The sync is incomplete{removed}: {cause}.")));
        }
        if self.is_dry_run {
            say("Dry run: nothing was changed.");
        }
        Ok(())
    }
}

//! Checks each search of older data again, once the node has caught up.
//!
//! The audit log is the journal: a response leaves only after its record is durable, and that record has the query, the
//! caller and a mark. A file keeps the position up to which the log is checked. The cluster stores each finding once, so
//! the work after that position can be repeated after a crash.

use std::{
    collections::BTreeMap,
    sync::{Arc, atomic::Ordering::SeqCst},
    time::Duration,
};

use alert_core::{
    alert::time::field_ms,
    pb,
    search::recheck::Erased,
    state::{FINDINGS_LEVEL, ViewError, read_command_level, read_rules, sites::Unchecked},
};
use alert_raft::RaftNode;
use alert_runtime::{
    backend::{AuditSink, ReadHandle},
    health::{Condition, Duty, Round},
    ops::metric,
    seam::Lane,
};
use alert_storage::{
    data_directory::replace_file,
    records::{seal, unseal},
};
use serde::{Deserialize, Serialize};
use tokio::time::Instant;

use super::{
    OlderData,
    dates::{Dates, MISDATED},
    report,
    search::{self, Checked, Search},
};
use crate::audit::AuditLog;

const FILE: &str = "rechecked-until";
const INTERVAL: Duration = Duration::from_millis(250);
/// Between two passes. A node on a slow link may need one all the time.
const PASS_INTERVAL: Duration = Duration::from_secs(5);
/// Without searches of older data the position still moves on, so that a restart has little to read.
const IDLE_INTERVAL: Duration = Duration::from_secs(60);
const PAGE_RECORDS: usize = 4096;

/// Every search of older data up to this record is checked or reported.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
struct Position {
    log_id: String,
    sequence: u64,
    /// In replicated time.
    at_ms: u64,
}

/// One pass over the log.
#[derive(Clone, Copy)]
struct Pass {
    /// Its last record.
    sequence: u64,
    /// The time since boot at which that record was durable. The state must be fresher.
    written_at: Duration,
    /// `OlderData::reads`, if the records of all those reads are in this pass.
    reads: Option<u64>,
}

pub struct Recheck {
    audit: Arc<AuditLog>,
    /// `None` until this node's site first has a maximum age.
    position: Option<Position>,
    pass: Option<Pass>,
    dates: Dates,
    /// The value of `OlderData::reads` that is dealt with; `None` after a start.
    checked_reads: Option<u64>,
    moved_at: Option<Instant>,
}

impl Recheck {
    pub async fn load(older: &OlderData, audit: Arc<AuditLog>) -> Self {
        let (files, path) = (older.node.host().files.clone(), older.node.storage().directory.log_root().join(FILE));
        let read = move || files.exists(&path).then(|| unseal(&files.read(&path).unwrap_or_default()));
        // With a corrupt file the whole log is checked.
        let whole = |_| Position { log_id: audit.log_id(), sequence: 0, at_ms: 0 };
        let position = older.node.host().run(Lane::Snapshot, read).await.map(|read| read.unwrap_or_else(whole));
        let head = audit.head().borrow().0;
        let dates = Dates::load(&older.node, head).await;
        let mut recheck = Self { audit, position, pass: None, dates, checked_reads: None, moved_at: None };
        if recheck.position.is_some() {
            recheck.arm(older).await;
        }
        recheck
    }

    /// Lets the node answer from older data.
    async fn arm(&mut self, older: &OlderData) -> Option<()> {
        if !older.is_armed.load(SeqCst) {
            self.dates.begin(&older.node, self.head()).await?;
            older.is_armed.store(true, SeqCst);
        }
        Some(())
    }

    fn head(&self) -> u64 {
        self.audit.head().borrow().0
    }

    async fn move_to(&mut self, older: &OlderData, sequence: u64, at_ms: u64) -> Option<()> {
        let (node, position) = (&older.node, Position { log_id: self.audit.log_id(), sequence, at_ms });
        let (files, path, bytes) =
            (node.host().files.clone(), node.storage().directory.log_root().join(FILE), seal(&position));
        let saved = node.host().run(Lane::Snapshot, move || replace_file(&*files, &path, &bytes)).await;
        saved.inspect_err(|error| tracing::warn!(%error, "failed to save the position of the recheck")).ok()?;
        (self.position, self.moved_at) = (Some(position), Some(Instant::now()));
        Some(())
    }

    async fn note(&self, node: &RaftNode, detail: String) -> Option<()> {
        self.audit.record(self.audit.own_entry(node.options().home, report::OPERATION, detail)).await.ok().map(drop)
    }

    /// Checks the next page of a pass. Returns the last sequence that it has dealt with.
    async fn page(&self, node: &RaftNode, state: ReadHandle, from: &Position, pass: Pass) -> Option<u64> {
        let lost = |reason: &str, until_ms| Unchecked {
            node: node.options().node.name.clone(),
            searches: 0,
            from_ms: from.at_ms,
            until_ms,
            reason: reason.into(),
        };
        let is_other_log = from.log_id != self.audit.log_id();
        if is_other_log || pass.sequence < from.sequence {
            let reason = "its audit log was replaced or rolled back, and may have had searches of older data";
            report::unchecked(node, &self.audit, lost(reason, state.meta.time_ms)).await?;
            // New records may have the numbers of lost ones.
            return Some(0);
        }
        let page = self.audit.records_after(from.sequence, PAGE_RECORDS).await;
        let page =
            page.inspect_err(|error| tracing::warn!(%error, "failed to read the audit log for the recheck")).ok()?;
        let until = page.next.unwrap_or(u64::MAX).min(pass.sequence);
        let records = Vec::from_iter(page.records.into_iter().filter(|it| it.sequence <= until));
        if (records.len() as u64) < until - from.sequence {
            let until_ms = records.last().and_then(|it| field_ms(&it.at)).unwrap_or(state.meta.time_ms);
            let reason = "records of its audit log are missing or unreadable, and may be searches of older data";
            report::unchecked(node, &self.audit, lost(reason, until_ms)).await?;
        }
        let searches = Vec::from_iter(records.into_iter().filter_map(Search::of));
        if !searches.is_empty() {
            self.check(node, state, searches).await?;
        }
        Some(until)
    }

    async fn check(&self, node: &RaftNode, state: ReadHandle, searches: Vec<Search>) -> Option<()> {
        let (normalisers, has_findings) =
            (node.storage().state.normalisers(), read_command_level(&*state.view).ok()? >= FINDINGS_LEVEL);
        let check = move || {
            let view = &*state.view;
            let rules = read_rules(view)?.ok_or_else(|| ViewError("the state has no rules".into()))?;
            let erased = Erased::after(view, searches.iter().map(|it| it.record.revision).min().unwrap_or(0))?;
            searches
                .into_iter()
                .map(|it| search::check(view, &rules, normalisers, &erased, it))
                .collect::<Result<Vec<_>, _>>()
        };
        let checked = node.host().run(Lane::Read, check).await;
        let checked = checked.inspect_err(|error| tracing::error!(%error, "failed to check searches again")).ok()?;
        let here = |finding| {
            let (name, site) = (node.options().node.name.clone(), node.options().node.data_centre.clone());
            pb::Finding { node: name, site, ..finding }
        };
        let mut summary = Summary::default();
        for Checked { search, queries, findings, mut doubts } in checked {
            if self.dates.is_in_doubt(search.record.sequence) {
                doubts.insert(MISDATED);
            }
            summary.queries += queries;
            *summary.results.entry("clear").or_default() +=
                if findings.is_empty() && doubts.is_empty() { queries } else { 0 };
            for finding in findings.into_iter().map(here) {
                *summary.results.entry(result_of(&finding)).or_default() += 1;
                if has_findings {
                    summary.findings.push(finding);
                } else if !report::hit(node, &self.audit, &search, &finding).await? {
                    doubts
                        .insert("a finding could not be stored: its alert was erased, or has too many unanswered hits");
                }
            }
            *summary.results.entry("unchecked").or_default() += if doubts.is_empty() { 0 } else { queries };
            for reason in doubts {
                if has_findings {
                    let searches = vec![search.named("")];
                    summary.findings.push(here(pb::Finding { doubt: reason.into(), searches, ..Default::default() }));
                    continue;
                }
                let (node, at_ms) = (node.options().node.name.clone(), search.at_ms);
                let new = Unchecked { node, searches: 0, from_ms: at_ms, until_ms: at_ms, reason: reason.into() };
                let known = summary.unchecked.entry(reason).or_insert(new);
                (known.searches, known.until_ms) = (known.searches + queries, at_ms.max(known.until_ms));
            }
        }
        report::findings(node, &self.audit, summary.findings).await?;
        for unchecked in summary.unchecked.into_values() {
            report::unchecked(node, &self.audit, unchecked).await?;
        }
        let count = |result| summary.results.get(result).copied().unwrap_or(0);
        let detail = format!(
            "checked {} searches of older data again: {} missed candidates, {} withdrawn alerts shown, \
             {} changed alerts shown, {} not fully checked",
            summary.queries,
            count("missed"),
            count("withdrawn"),
            count("changed"),
            count("unchecked")
        );
        tracing::info!("{detail}");
        summary
            .results
            .into_iter()
            .for_each(|(result, count)| metrics::counter!(metric::RECHECKS, "result" => result).increment(count));
        self.note(node, detail).await
    }
}

/// The label of `metric::RECHECKS`.
fn result_of(finding: &pb::Finding) -> &'static str {
    match finding.differences().next() {
        Some(pb::AnswerDifference::NewCandidate) => "missed",
        Some(pb::AnswerDifference::Gone) => "withdrawn",
        _ => "changed",
    }
}

/// The results of one page.
#[derive(Default)]
struct Summary {
    queries: u64,
    /// By the label of `metric::RECHECKS`.
    results: BTreeMap<&'static str, u64>,
    findings: Vec<pb::Finding>,
    /// The doubts at feature version 5, by reason.
    unchecked: BTreeMap<&'static str, Unchecked>,
}

impl Duty<Arc<OlderData>> for Recheck {
    async fn round(&mut self, older: &Arc<OlderData>) -> Round {
        let (node, state) = (&older.node, older.node.newest().ok()?);
        let time_ms = state.meta.time_ms;
        let Some(position) = self.position.clone() else {
            if older.max_age(&state).ok()?.is_some() {
                // With this record the log has an id, so that its loss will show.
                self.note(node, "this node may now answer searches from older data".into()).await?;
                self.move_to(older, self.head(), time_ms).await?;
                self.checked_reads = Some(0);
                self.arm(older).await?;
            }
            return Some(INTERVAL);
        };
        self.arm(older).await?;
        if let Some(sequence) = self.dates.review(older, &self.audit, position.sequence).await? {
            self.move_to(older, sequence, position.at_ms).await?;
            (self.pass, self.checked_reads) = (None, None);
            return Some(Duration::ZERO);
        }
        // In this order: each record up to `head` is of a counted read, and each counted read has ended if none is pending.
        let (head, reads) = (self.head(), older.reads.load(SeqCst));
        let have_all_ended = Arc::strong_count(&older.pending) == 1;
        let is_due = |interval| self.moved_at.is_none_or(|at| at.elapsed() >= interval);
        let is_pending = self.checked_reads != Some(reads);
        let waits =
            "searches of older data may be waiting for their second check; the node does it once it has caught up";
        node.health().set(Condition::RecheckPending, is_pending.then_some(waits));
        match self.pass {
            None if is_pending && is_due(PASS_INTERVAL) => {
                self.audit.flush().await;
                let reads = have_all_ended.then_some(reads);
                self.pass = Some(Pass { sequence: self.head(), written_at: node.host().clock.boot(), reads });
            }
            None if !is_pending && head > position.sequence && is_due(IDLE_INTERVAL) => {
                self.move_to(older, head, time_ms).await?;
            }
            Some(pass) if state.proven_at >= Some(pass.written_at) && node.served().is_ok() => {
                let sequence = self.page(node, state, &position, pass).await?;
                let is_over = sequence >= pass.sequence;
                self.move_to(older, sequence, if is_over { time_ms } else { position.at_ms }).await?;
                if !is_over {
                    return Some(Duration::ZERO);
                }
                (self.pass, self.checked_reads) = (None, pass.reads);
            }
            _ => {}
        }
        Some(INTERVAL)
    }
}

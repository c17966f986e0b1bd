//! Queries this node's audit log. Returns one record per audited request, with its retries grouped together.

use std::{
    collections::{BTreeMap, VecDeque},
    io,
    time::Duration,
};

use alert_audit::{Block, Filter, LogFile, Selector};
use alert_core::{
    alert::{Role, time::field_ms},
    audit::{PROPOSED, Question, merge_attempts},
    pb,
};
use alert_runtime::{
    backend::{AuditPage, AuditQuestion},
    limits::{ANSWER_BYTES_MAX, AUDIT_ATTEMPTS_WITHIN, AUDIT_RECENT_QUESTIONS, AUDIT_USAGE_BYTES_MAX},
    seam::FileSystem,
};
use prost::Message;

use super::{SeamDisk, files, sealing::Sealing};

/// Times `[from_ms, until_ms)`, and at most `limit` records whose first attempt has a sequence above `after`.
#[derive(Debug, Clone, Copy)]
pub struct Page {
    pub from_ms: u64,
    pub until_ms: u64,
    pub after: u64,
    pub limit: usize,
}

/// Gathers one page while the log is read.
pub struct Finder {
    question: AuditQuestion,
    page: Page,
    selector: Selector,
    /// Questions met lately, and whether they belong to this page.
    recent: BTreeMap<Question, bool>,
    order: VecDeque<(u64, Question)>,
    found: Vec<pb::AuditRecord>,
    questions: usize,
    bytes: usize,
    /// The record that the page ends with, as its next one begins: the first attempt of its last question; while it has room, the last
    /// record looked at.
    last: u64,
    /// When the last question of the page was first attempted.
    last_ms: u64,
    /// Takes no further question, whatever room it has.
    is_closed: bool,
    is_done: bool,
}

/// Tag and length before a short message within another, in bytes.
const FIELD_BYTES: usize = 2;

fn ms(duration: Duration) -> u64 {
    duration.as_millis() as u64
}

/// Too far for attempts of one question, in either direction: a clock that was ahead is put right.
fn are_apart(one_ms: u64, other_ms: u64) -> bool {
    one_ms.abs_diff(other_ms) > ms(AUDIT_ATTEMPTS_WITHIN)
}

impl Finder {
    /// Nothing found yet.
    pub fn new(question: AuditQuestion, mut page: Page) -> Self {
        if let AuditQuestion::Change(receipt) = &question
            && let Some(at_ms) = alert_core::audit::change_receipt_ms(&receipt.0)
        {
            (page.from_ms, page.until_ms) = (page.from_ms.max(at_ms), page.until_ms.min(at_ms.saturating_add(1)));
        }
        let (recent, order) = (BTreeMap::new(), VecDeque::new());
        let (found, last) = (Vec::new(), page.after);
        Self {
            selector: Selector::new(filter(&question), page.from_ms..page.until_ms),
            question,
            page,
            recent,
            order,
            found,
            questions: 0,
            bytes: 0,
            last,
            last_ms: 0,
            is_closed: false,
            is_done: false,
        }
    }

    /// Time is over: what is read from now on is looked through for late attempts of the questions found, and for nothing else. Not
    /// before the next page would begin later than this one did.
    pub fn close(&mut self) {
        self.is_closed = self.last > self.page.after;
    }

    fn is_full(&self) -> bool {
        let bytes_max = if matches!(self.question, AuditQuestion::UnderAgreement { .. }) {
            AUDIT_USAGE_BYTES_MAX
        } else {
            ANSWER_BYTES_MAX
        };
        self.is_closed || self.questions >= self.page.limit || self.bytes >= bytes_max
    }

    /// The reader of such pages merges attempts itself, so a page looks neither back nor ahead.
    fn is_one_pass(&self) -> bool {
        matches!(self.question, AuditQuestion::UnderAgreement { .. } | AuditQuestion::Matching(_))
    }

    /// Which files of a log to read. Any file may hold a late copy of a committed record, so only its index can exclude it.
    pub fn choose(&self, sealing: &Sealing, listed: Vec<LogFile>) -> Vec<LogFile> {
        if let AuditQuestion::Receipt { sequence, .. } = self.question {
            let place = files::holding(&listed, sequence);
            // The outcome of an intent may be in the next file.
            return listed.into_iter().skip(place).take(2).collect();
        }
        let (first, margin) = (files::holding(&listed, self.page.after), ms(AUDIT_ATTEMPTS_WITHIN));
        // Earlier files matter only for the attempts of requests on the page before.
        let resumed_ms = listed.get(first).and_then(|file| sealing.span(file)).map_or(0, |span| span.min_ms);
        let is_needed = |place: &usize| {
            sealing.span(&listed[*place]).is_none_or(|span| {
                let from_ms = self.page.from_ms.max(if *place < first { resumed_ms } else { 0 });
                let precedes_gap =
                    listed.get(place + 1).is_some_and(|next| next.first_sequence() != Some(span.last_sequence + 1));
                precedes_gap
                    || span.min_ms <= self.page.until_ms.saturating_add(margin)
                        && span.max_ms.saturating_add(margin) >= from_ms
            })
        };
        let skipped = if self.is_one_pass() { first } else { 0 };
        (skipped..listed.len()).filter(is_needed).map(|place| listed[place].clone()).collect()
    }

    /// Reads the blocks of the next file that the page needs. Returns the file's last block.
    pub fn read(&mut self, files: &dyn FileSystem, sealing: &Sealing, file: &LogFile) -> io::Result<Option<Block>> {
        let disk = SeamDisk(files);
        let mut reader = sealing.open(&disk, file, self.selector.filter())?;
        let mut blocks = reader.blocks();
        // Gaps between files are found by their names.
        let is_named_right = blocks.first().map(|(block, _)| block.first_sequence) == file.first_sequence();
        if !is_named_right || blocks.iter().skip(1).any(|(block, _)| !block.follows) {
            let message = format!("{}: it was renamed, or its hash chain is broken", file.path.display());
            return Err(io::Error::new(io::ErrorKind::InvalidData, message));
        }
        for (block, has_terms) in &blocks {
            let may_match = match self.question {
                AuditQuestion::Receipt { sequence, .. } => {
                    (block.first_sequence..=block.last_sequence).contains(&sequence)
                }
                _ => *has_terms && !(self.is_one_pass() && block.last_sequence <= self.page.after),
            };
            let goes_on = match self.selector.needs(block, may_match) {
                true => reader.records(&disk, block)?.into_iter().all(|record| self.visit(record)),
                false => self.advance(block.last_sequence, block.last_ms),
            };
            if !goes_on {
                break;
            }
        }
        Ok(blocks.pop().map(|(block, _)| block))
    }

    /// Moves on to a record; false if the page ends before it.
    fn advance(&mut self, sequence: u64, at_ms: u64) -> bool {
        let (is_full, awaits_outcome) = (self.is_full(), self.selector.awaits_outcome(at_ms));
        self.is_done = match self.question {
            AuditQuestion::Receipt { sequence: wanted, .. } => sequence > wanted && !awaits_outcome,
            AuditQuestion::Matching(_) => is_full && !awaits_outcome,
            AuditQuestion::UnderAgreement { .. } => is_full,
            _ => is_full && are_apart(at_ms, self.last_ms),
        };
        if !is_full && !self.is_done {
            self.last = self.last.max(sequence);
        }
        !self.is_done
    }

    /// Looks at the next record of the log; false when the page is complete.
    fn visit(&mut self, record: pb::AuditRecord) -> bool {
        let (at_ms, is_full) = (field_ms(&record.at).unwrap_or(0), self.is_full());
        self.forget(at_ms);
        if self.is_one_pass() && record.sequence <= self.page.after {
            return true;
        }
        if !self.advance(record.sequence, at_ms) {
            return false;
        }
        let may_match = match &self.question {
            AuditQuestion::Change(receipt) | AuditQuestion::Receipt { receipt, .. } => record.receipt == receipt.0,
            _ => !(is_full && self.is_one_pass()),
        };
        if !self.selector.takes(&record, may_match) {
            return true;
        }
        if let AuditQuestion::Matching(_) = self.question {
            // An intent keeps room for its outcome.
            self.bytes += record.encoded_len() * if record.outcome == PROPOSED { 2 } else { 1 };
            self.questions += 1;
            self.found.push(record);
            return true;
        }
        let key = Question::of(&record);
        let ours = match self.recent.get(&key) {
            Some(ours) => *ours,
            None => {
                let ours = record.sequence > self.page.after && !is_full;
                if ours {
                    (self.questions, self.last_ms) = (self.questions + 1, at_ms);
                }
                self.recent.insert(key.clone(), ours);
                self.order.push_back((at_ms, key));
                ours
            }
        };
        if ours {
            // What was disclosed is told twice: by the attempt and by the question.
            let disclosed: usize = record.disclosed.iter().map(|one| one.encoded_len() + FIELD_BYTES).sum();
            self.bytes += record.encoded_len() + disclosed;
            self.found.push(record);
        }
        true
    }

    /// The page is complete.
    pub fn is_done(&self) -> bool {
        self.is_done
    }

    /// An attempt that comes so late is a question of its own.
    fn forget(&mut self, now_ms: u64) {
        while let Some((at_ms, _)) = self.order.front()
            && (self.order.len() > AUDIT_RECENT_QUESTIONS || are_apart(now_ms, *at_ms))
        {
            if let Some((_, key)) = self.order.pop_front() {
                self.recent.remove(&key);
            }
        }
    }

    /// The page's records, each with its attempts, in the order of the log. `is_end`: all files chosen were read.
    pub fn finish(self, is_end: bool) -> AuditPage {
        let is_last = !self.is_full() && (is_end || self.is_done);
        let is_merged = !matches!(self.question, AuditQuestion::Matching(_));
        let mut records = if is_merged { merge_attempts(self.found) } else { self.found };
        // A rejected write no longer names the alert that its intent named.
        if let AuditQuestion::WhoSaw { .. } = self.question {
            records.retain(|record| self.selector.filter().matches(record));
        }
        records.sort_by_key(|record| record.sequence);
        AuditPage { records, next: (!is_last).then_some(self.last), missing: Vec::new() }
    }
}

fn filter(question: &AuditQuestion) -> Filter {
    let mut terms = pb::AuditFilter::default();
    let of = |country: String| pb::AuditCaller { country: Some(pb::Party::new(country)), ..Default::default() };
    match question.clone() {
        AuditQuestion::Matching(filter) => return *filter,
        AuditQuestion::WhoSaw { alert_id } => terms.alert_id = alert_id.to_string(),
        AuditQuestion::WhoSawRemote { alert_id } => terms.alert_id = alert_id,
        AuditQuestion::WhatDidAsk { country, authority, system, role } => {
            terms.caller = Some(pb::AuditCaller { authority, system, role, ..of(country) })
        }
        AuditQuestion::UnderAgreement { agreement_id, country } => {
            terms.caller = Some(pb::AuditCaller { role: Role::Partner.name().into(), ..of(country) });
            terms.agreement_id = agreement_id;
        }
        AuditQuestion::Change(_) | AuditQuestion::Receipt { .. } => {}
    }
    Filter::new(terms).expect("the alert id was parsed, and there is no number or name")
}

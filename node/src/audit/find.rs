//! Queries this node's audit log. Returns one record per audited request, with its retries grouped together.

use std::{
    collections::{BTreeMap, VecDeque},
    io,
    time::Duration,
};

use alert_core::{
    alert::{Role, time::field_ms},
    audit::{Question, Selection, discloses, is_by, merge_attempts},
    pb,
};

use prost::Message;

use super::files::{self, Beginnings};
use crate::{
    backend::{AuditPage, AuditQuestion},
    limits::{ANSWER_BYTES_MAX, AUDIT_ATTEMPTS_WITHIN, AUDIT_RECENT_QUESTIONS, AUDIT_USAGE_BYTES_MAX},
    seam::{FileInfo, FileSystem},
};

/// Times `[from_ms, until_ms)`, and at most `limit` records whose first attempt has a sequence above `after`.
#[derive(Debug, Clone, Copy)]
pub struct Page {
    pub from_ms: u64,
    pub until_ms: u64,
    pub after: u64,
    pub limit: usize,
}

impl Page {
    /// Whether the file at `place` may hold something of the page. `begun` says when each file begins, as far as that is known; `first`
    /// is the place of the one that the page goes on in.
    fn reaches(&self, place: usize, first: usize, begun: &[Option<u64>]) -> bool {
        let began = begun[..=place].iter().rev().find_map(|at_ms| *at_ms);
        let ended = begun[place + 1..].iter().find_map(|at_ms| *at_ms);
        let (Some(began), Some(ended)) = (began, ended) else { return true };
        // Attempts of questions of the page before are to be known as such.
        let from_ms = if place < first { self.from_ms.max(begun[first].unwrap_or(0)) } else { self.from_ms };
        let margin = ms(AUDIT_ATTEMPTS_WITHIN);
        // Where the next file begins earlier a clock was put right on the way: its records may be of any time.
        ended < began || began <= self.until_ms.saturating_add(margin) && ended.saturating_add(margin) >= from_ms
    }
}

/// Gathers one page while the log is read.
pub struct Finder {
    question: AuditQuestion,
    page: Page,
    selection: Selection,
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
    pub fn new(question: AuditQuestion, page: Page) -> Self {
        let (recent, order) = (BTreeMap::new(), VecDeque::new());
        let (found, last) = (Vec::new(), page.after);
        Self {
            question,
            page,
            selection: Selection::default(),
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
        let bytes_max = if self.is_for_counting() { AUDIT_USAGE_BYTES_MAX } else { ANSWER_BYTES_MAX };
        self.is_closed || self.questions >= self.page.limit || self.bytes >= bytes_max
    }

    /// The reader of such pages merges attempts itself, so a page looks neither back nor ahead.
    fn is_for_counting(&self) -> bool {
        matches!(self.question, AuditQuestion::UnderAgreement { .. })
    }

    /// Which files of a log to read.
    pub fn choose(
        &self,
        files: &dyn FileSystem,
        beginnings: &Beginnings,
        listed: Vec<FileInfo>,
    ) -> io::Result<Vec<FileInfo>> {
        if let AuditQuestion::Receipt { sequence, .. } = self.question {
            let place = files::holding(&listed, sequence);
            // The outcome of an intent may be in the next file.
            return Ok(listed.into_iter().skip(place).take(2).collect());
        }
        let first = files::holding(&listed, self.page.after);
        let begun = beginnings.of(files, &listed)?;
        let skipped = if self.is_for_counting() { first } else { 0 };
        let chosen =
            listed.into_iter().enumerate().skip(skipped).filter(|(place, _)| self.page.reaches(*place, first, &begun));
        Ok(chosen.map(|(_, file)| file).collect())
    }

    /// Looks at the next record of the log; false when the page is complete.
    pub fn visit(&mut self, record: pb::AuditRecord) -> bool {
        let at_ms = field_ms(&record.at).unwrap_or(0);
        self.forget(at_ms);
        let is_full = self.is_full();
        let is_past = matches!(self.question, AuditQuestion::Receipt { sequence, .. } if record.sequence > sequence);
        if self.is_for_counting() && record.sequence <= self.page.after {
            return true;
        }
        if is_full && (self.is_for_counting() || are_apart(at_ms, self.last_ms)) || is_past && !self.selection.is_open()
        {
            self.is_done = true;
            return false;
        }
        if !is_full {
            self.last = self.last.max(record.sequence);
        }
        let matches = (self.page.from_ms..self.page.until_ms).contains(&at_ms) && answers(&self.question, &record);
        if !self.selection.takes(&record, matches) {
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
        let mut records = merge_attempts(self.found);
        // A rejected write no longer names the alert that its intent named.
        if let AuditQuestion::WhoSaw { .. } = self.question {
            records.retain(|record| answers(&self.question, record));
        }
        records.sort_by_key(|record| record.sequence);
        AuditPage { records, next: (!is_last).then_some(self.last), missing: Vec::new() }
    }
}

fn answers(question: &AuditQuestion, record: &pb::AuditRecord) -> bool {
    match question {
        AuditQuestion::WhoSaw { alert_id } => discloses(record, &alert_id.to_string()),
        AuditQuestion::WhoSawRemote { alert_id } => discloses(record, alert_id),
        AuditQuestion::WhatDidAsk { country, authority, system, role } => {
            is_by(record, [country, authority, system, role])
        }
        AuditQuestion::UnderAgreement { agreement_id, country } => {
            record.context.as_ref().is_some_and(|context| context.agreement_id == *agreement_id)
                && is_by(record, [country, "", "", Role::Partner.name()])
        }
        AuditQuestion::Receipt { receipt, .. } => record.receipt == receipt.0,
    }
}

#[cfg(test)]
mod tests {
    use alert_core::alert::time::from_ms;

    use super::{super::tests::everything, *};

    #[test]
    fn a_remote_alert_is_found_by_its_source_name_in_any_case() {
        let given = pb::AuditDisclosure { alert_id: "ABROAD:R1".into(), version: 1, what: "candidate".into() };
        let record = pb::AuditRecord { disclosed: vec![given], ..Default::default() };
        let is_found = |id: &str| answers(&AuditQuestion::WhoSawRemote { alert_id: id.into() }, &record);
        assert_eq!(["ABROAD:R1", "abroad:R1", "ABROAD:r1", "OTHER:R1"].map(is_found), [true, true, false, false]);
    }

    #[test]
    fn a_file_is_left_out_only_where_it_is_certain_that_it_holds_nothing_of_the_page() {
        const HOUR_MS: u64 = 60 * 60 * 1000;
        let read = |begun: [u64; 6], from: u64, until: u64, first: usize| {
            let page = Page { from_ms: from * HOUR_MS, until_ms: until * HOUR_MS, after: 0, limit: 10 };
            let begun = begun.map(|hour| Some(hour * HOUR_MS));
            (0..begun.len()).filter(|place| page.reaches(*place, first, &begun)).collect::<Vec<_>>()
        };
        // The last one has no end yet.
        assert_eq!(read([10, 20, 30, 40, 50, 60], 32, 35, 0), [2, 5]);
        assert_eq!(read([10, 20, 30, 40, 50, 60], 0, 99, 3), [2, 3, 4, 5], "a later page");
        // The third began while the clock was ahead, or behind.
        assert_eq!(read([10, 20, 99, 40, 50, 60], 32, 35, 0), [1, 2, 5]);
        assert_eq!(read([10, 20, 0, 40, 50, 60], 22, 25, 0), [1, 2, 5]);
    }

    #[test]
    fn a_page_that_time_cuts_still_tells_what_a_later_attempt_gave_out() {
        let record = |sequence, search_id: &str, outcome: &str| pb::AuditRecord {
            sequence,
            search_id: search_id.into(),
            at: Some(from_ms(sequence * 1000)),
            outcome: outcome.into(),
            ..Default::default()
        };
        let log = [record(1, "a", "Unavailable"), record(2, "b", "Ok"), record(3, "a", "Ok")];
        let page = |after| {
            let page = Page { from_ms: 0, until_ms: u64::MAX, after, limit: 10 };
            let mut finder = Finder::new(everything(), page);
            for (number, record) in log.iter().enumerate() {
                if number > 0 {
                    finder.close();
                }
                finder.visit(record.clone());
            }
            let page = finder.finish(true);
            let told = page.records.iter().map(|record| (record.search_id.clone(), record.outcome.clone()));
            (told.collect::<Vec<_>>(), page.next)
        };
        let told = |search_id: &str| (search_id.to_owned(), "Ok".to_owned());
        assert_eq!(page(0), (vec![told("a")], Some(1)));
        assert_eq!(page(1), (vec![told("b")], Some(2)));
    }
}

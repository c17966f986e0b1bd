//! Reads the copies of logs for one query. From a store, it reads only the files that no node has answered for.

use std::{ops::Range, vec};

use alert_audit::{
    Block, CLOSE, Disk, FileReader, Filter, Indexes, LogFile, Members, Selector,
    completeness::{Archive, Run},
};
use alert_base::audit::{End, change_receipt_ms};
use alert_client::pb;

use super::{
    copy::{LogCopy, Source, failure},
    coverage::Coverage,
};
use crate::{
    exit::{Exit, Failure},
    output::say,
};

/// The outcome of an intent may be this much later than the period.
const MARGIN_MS: u64 = 10 * 60 * 1000;

/// What a query looks for.
#[derive(Clone)]
pub struct Wanted {
    filter: Filter,
    period_ms: Range<u64>,
    receipt: Option<String>,
    sequence: Option<u64>,
}

impl Wanted {
    pub fn new(filter: Filter, coverage: &Coverage) -> Self {
        Self { filter, period_ms: coverage.facts.period_ms(), receipt: None, sequence: None }
    }

    /// `None` for a partner's receipt, which only a node can decrypt.
    pub fn of_receipt(receipt: &str) -> Option<Self> {
        let (period_ms, sequence) = match change_receipt_ms(receipt) {
            Some(at_ms) => (at_ms..at_ms.saturating_add(1), None),
            None => {
                let (place, hash) = receipt.rsplit_once('-')?;
                u32::from_str_radix(hash, 16).ok()?;
                (0..u64::MAX, Some(place.rsplit_once('-')?.1.parse().ok()?))
            }
        };
        Some(Self { filter: Filter::default(), period_ms, receipt: Some(receipt.into()), sequence })
    }

    fn may_be_in(&self, first: u64, last: u64) -> bool {
        self.sequence.is_none_or(|it| (first..=last).contains(&it))
    }

    fn selector(&self) -> Selector {
        Selector::new(self.filter.clone(), self.period_ms.clone())
    }
}

/// Hands out each file at most once.
pub struct Scans {
    wanted: Wanted,
    /// Each with the files that were handed out; `None` once all are.
    copies: Vec<(LogCopy, Option<Vec<bool>>)>,
    /// See `Facts::version`.
    version: Option<usize>,
}

impl Scans {
    pub fn new(copies: &[LogCopy], wanted: Wanted) -> Self {
        Self {
            wanted,
            copies: copies.iter().map(|it| (it.clone(), Some(vec![false; it.files.len()]))).collect(),
            version: None,
        }
    }

    /// The scans that the gaps found so far call for. Call it once every node has sent a page or failed.
    pub fn due(&mut self, coverage: &Coverage) -> Vec<Scan> {
        let mut scans = Vec::new();
        if self.version.replace(coverage.facts.version()) == self.version {
            return scans;
        }
        for (copy, state) in &mut self.copies {
            let (Some(taken), unread, mut files) = (state.as_mut(), copy.unread(), Vec::new()) else { continue };
            let is_whole = coverage.facts.needs_whole(&unread);
            let first = |place: usize| copy.files.get(place).and_then(|it| it.first_sequence()).unwrap_or(u64::MAX);
            let is_needed = |place: usize| {
                let first_ms = copy.span(&copy.files[place]).map_or(0, |it| it.min_ms);
                coverage.facts.needs_file(&unread, first(place)..first(place + 1), first_ms)
            };
            for (place, is_taken) in taken.iter_mut().enumerate() {
                if !*is_taken && (is_whole || is_needed(place)) {
                    *is_taken = true;
                    files.push(copy.files[place].clone());
                }
            }
            if is_whole || !files.is_empty() {
                scans.push(Scan::new(copy, files, is_whole, self.wanted.clone()));
            }
            state.take_if(|_| is_whole);
        }
        scans
    }
}

struct Opened {
    disk: Box<dyn Disk>,
    reader: FileReader,
    blocks: vec::IntoIter<(Block, bool)>,
    /// Read only from the last files.
    last: Option<pb::AuditRecord>,
}

impl Opened {
    /// Blocks.
    fn new(source: Source, wanted: &Wanted, last_files: &[LogFile]) -> Result<Self, Failure> {
        let (is_remote, is_late) = (source.reader.is_some(), last_files.contains(&source.file));
        // The copy may have been taken during a write. In a store, the next file shows the hole.
        let end = if is_remote || last_files.last() == Some(&source.file) { End::MayBeCut } else { End::Whole };
        let (disk, file) = source.open()?;
        let mut reader = Indexes::default().open(&*disk, file, &wanted.filter, end).map_err(failure)?;
        if let Some(error) = &reader.index_error {
            let remedy = if is_remote { "" } else { ". `audit seal` rebuilds the index" };
            say(format_args!("warning: {error}; the whole file was read instead{remedy}"));
        }
        let (mut blocks, selector) = (reader.blocks(), wanted.selector());
        for (block, may_match) in &mut blocks {
            *may_match &= wanted.may_be_in(block.first_sequence, block.last_sequence);
            if is_remote && selector.needs(block, *may_match) {
                reader.prefetch(&*disk, block).map_err(failure)?;
            }
        }
        let last = if is_late { reader.last_record(&*disk).map_err(failure)? } else { None };
        Ok(Self { disk, reader, blocks: blocks.into_iter(), last })
    }
}

/// One pass over some files of a copy.
pub struct Scan {
    /// No record is older, as far as is known.
    pub from_ms: u64,
    archive: Archive,
    /// The files that their spans rule out.
    skipped: Vec<Run>,
    receipt: Option<String>,
    selector: Selector,
    files: Box<dyn Iterator<Item = Result<Opened, Failure>> + Send>,
    open: Option<Opened>,
}

impl Scan {
    fn new(copy: &LogCopy, mut files: Vec<LogFile>, is_whole: bool, wanted: Wanted) -> Self {
        let mut skipped = Vec::new();
        files.retain(|file| {
            let Some((span, first_sequence)) = copy.span(file).zip(file.first_sequence()) else { return true };
            let is_needed = copy.files.last() == Some(file)
                || span.min_ms < wanted.period_ms.end.saturating_add(MARGIN_MS)
                    && span.max_ms >= wanted.period_ms.start
                    && wanted.may_be_in(first_sequence, span.last_sequence);
            let (first_ms, last_ms) = (span.min_ms, span.max_ms);
            skipped.extend((!is_needed).then_some(Run {
                may_follow: true,
                first_sequence,
                first_ms,
                last_sequence: span.last_sequence,
                last_ms,
            }));
            is_needed
        });
        // The very last may have no whole record.
        let last_files = files[files.len().saturating_sub(2)..].to_vec();
        Self {
            from_ms: files.first().and_then(|it| copy.span(it)).map_or(0, |it| it.min_ms),
            archive: Archive { is_whole, ..copy.unread() },
            skipped,
            receipt: wanted.receipt.clone(),
            selector: wanted.selector(),
            files: copy.read_ahead(files, move |source| Opened::new(source, &wanted, &last_files)),
            open: None,
        }
    }

    /// The selected records of the next block that is read; `None` at the end.
    pub fn next_block(&mut self) -> Result<Option<Vec<pb::AuditRecord>>, Failure> {
        loop {
            if let Some(Opened { disk, reader, blocks, .. }) = &mut self.open
                && let Some((block, _)) = blocks.find(|(block, may_match)| self.selector.needs(block, *may_match))
            {
                let mut records = reader.records(&**disk, &block).map_err(failure)?;
                records.retain(|record| {
                    self.selector.takes(record, self.receipt.as_ref().is_none_or(|it| *it == record.receipt))
                });
                return Ok(Some(records));
            }
            match self.files.next() {
                None => return Ok(None),
                // Its records then count as missing.
                Some(Err(damage)) if damage.exit == Exit::Failed && self.archive.is_stored() => {
                    say(format_args!("warning: {damage}"));
                    self.archive.is_closed = false;
                }
                Some(next) => self.enter(next?),
            }
        }
    }

    fn enter(&mut self, mut next: Opened) {
        let Some((first, _)) = next.blocks.as_mut_slice().first_mut() else { return };
        first.follows = self.archive.last_sequence() + 1 < first.first_sequence
            || self.open.as_ref().is_none_or(|before| before.reader.links().1 == next.reader.links().0);
        for &(Block { follows, first_sequence, first_ms, last_sequence, last_ms, .. }, _) in next.blocks.as_slice() {
            self.archive.push(Run { may_follow: follows, first_sequence, first_ms, last_sequence, last_ms });
        }
        if let Some(last) = next.last.take() {
            self.archive.is_closed = self.archive.is_whole && last.operation == CLOSE;
            self.archive.node = last.node.clone();
            self.archive.members = if self.archive.is_closed { Members::of_closing(last) } else { Members::default() };
        }
        self.open = Some(next);
    }

    pub fn archive(&self) -> &Archive {
        &self.archive
    }

    /// Call it after the last block.
    pub fn finish(mut self, coverage: &mut Coverage) {
        self.archive.insert(self.skipped);
        coverage.facts.add_archive(self.archive);
    }
}

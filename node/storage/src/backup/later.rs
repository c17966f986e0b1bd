//! The shipped log after the point where the exact replay ends. A restore or recovery repeats it without a log
//! position, and a restore to an earlier time then returns the content of alerts to that time.

use std::{
    collections::{BTreeMap, BTreeSet},
    io::{self, Error},
};

use alert_core::{
    alert::time::iso_text,
    codec,
    state::{
        Caches, Erasure, View,
        command::{Batch, Command},
        erase_again, read_erasures,
        repeat::{KINDS, Repeat, name_of, reopenable},
        rewind::{Rewind, Rewound},
    },
};

use super::LogSegment;
use crate::{
    fork::Fork,
    inspect::batch_of,
    left_behind::LeftBehind,
    state::{StateStore, StateView, Worked},
    types::Payload,
};

/// Erasures that are written in one batch.
const ERASURES_AT_ONCE: usize = 256;
/// Lines of one list of the report.
const LINES_MAX: usize = 100;

const WENT_BACK: &str = "These alerts have their earlier content again";
const CANCELLED: &str = "These alerts were created later, and are cancelled";
const KEPT: &str = "CHECK these alerts, which keep their later version";
const NOT_REPEATED: &str = "CHECK these later commands, which were skipped or refused";
const DECISIONS: &str = "The later log has these decisions (--reopen takes a kind or a name)";

/// The operator's exceptions.
#[derive(Debug, Clone, Default)]
#[cfg_attr(feature = "rocksdb", derive(clap::Args))]
#[non_exhaustive]
pub struct Choices {
    /// Skip the later commands on an alert, an agreement, a certificate's serial number or caller:NAME, or those of a
    /// kind: cancellations, restrictions, updates, agreements, rules or revocations. May be repeated.
    #[cfg_attr(feature = "rocksdb", arg(long, value_name = "NAME", value_delimiter = ',', requires = "identity"))]
    pub reopen: Vec<String>,
    /// Keep the latest content of this alert. A name here also overrides a kind in --reopen. May be repeated.
    #[cfg_attr(feature = "rocksdb", arg(long, value_name = "NAME", value_delimiter = ',', requires = "identity"))]
    pub keep: Vec<String>,
}

/// Whose entries are added.
#[derive(Clone, Copy)]
pub enum Epoch {
    /// The state's own. `is_exact`: the state is the one that the cluster had before the first entry. `until_ms`: the
    /// content goes back to the state before the first entry after this time.
    Own { is_exact: bool, until_ms: Option<u64> },
    /// The content goes back to the state before it, at the latest.
    Other,
}

#[derive(Default)]
pub struct Later {
    pub erasures: Vec<Erasure>,
    /// False if a part of the later log is missing.
    pub is_complete: bool,
    /// The log is only read, for the report.
    pub is_dry_run: bool,
    pub left_behind: LeftBehind,
    reopen: BTreeSet<String>,
    keep: BTreeSet<String>,
    /// The names in `reopen` and `keep` that nothing has had so far.
    unknown: BTreeSet<String>,
    /// The state whose content returns.
    earlier: Option<StateView>,
    /// By title and kind: the first lines, and whether there are more.
    lists: BTreeMap<(&'static str, &'static str), (BTreeSet<String>, bool)>,
    /// The callers' commands by name and caller, with their number and their first and last time.
    commands: BTreeMap<(String, String), (u64, u64, u64)>,
}

impl Later {
    pub fn new(choices: &Choices, is_complete: bool) -> Self {
        let [reopen, keep] = [&choices.reopen, &choices.keep]
            .map(|all| BTreeSet::from_iter(all.iter().map(|it| it.to_ascii_lowercase())));
        // Scripts for earlier releases pass `--keep mixed`, which is the default.
        let names = reopen.iter().chain(keep.iter().filter(|it| *it != "mixed"));
        let unknown = names.filter(|it| !KINDS.contains(&it.as_str())).cloned().collect();
        Self { reopen, keep, unknown, is_complete, ..Self::default() }
    }

    /// Repeats the entries of one epoch from the index `next` on.
    pub fn add(
        &mut self,
        state: &StateStore,
        epoch: Epoch,
        mut next: u64,
        segments: impl Iterator<Item = io::Result<LogSegment>>,
    ) -> io::Result<()> {
        let (first, mut repeat, shared) = (state.read()?, Repeat::default(), self.earlier.clone());
        (repeat.reopen, repeat.keep) = (self.reopen.clone(), self.keep.clone());
        let (since_ms, until_ms) = match epoch {
            Epoch::Own { is_exact, until_ms } => {
                repeat.is_exact = is_exact;
                (0, until_ms.unwrap_or(u64::MAX))
            }
            Epoch::Other => {
                repeat.unknown_versions = shared.as_ref().map(|it| [it as &dyn View, &first]);
                self.earlier.get_or_insert(first.clone());
                // The restore that began the state's epoch has dealt with everything before it.
                (Fork::read(&first).map_err(Error::other)?.map_or(0, |it| it.at_ms), u64::MAX)
            }
        };
        for segment in segments {
            let (segment, mut batches) = (segment?, Vec::new());
            if next > 0 && *segment.indexes().start() > next {
                (self.is_complete, repeat.is_exact) = (false, false);
            }
            for entry in segment.entries().map_err(Error::other)?.iter().filter(|it| it.log_id.index >= next) {
                if let Payload::Membership(it) = &entry.payload {
                    self.left_behind.members.extend(it.nodes().map(|(id, node)| (*id, node.incarnation.clone())));
                }
                let Some(batch) = batch_of(entry) else { continue };
                let Ok(batch) = codec::decode::<Batch>(batch) else {
                    self.repeat(state, &mut repeat, &mut batches)?;
                    self.list(NOT_REPEATED, "", format!("entry {}: it cannot be decoded", entry.log_id.index));
                    repeat.is_exact = false;
                    continue;
                };
                if batch.proposed_at_ms > until_ms && self.earlier.is_none() {
                    self.repeat(state, &mut repeat, &mut batches)?;
                    self.earlier = Some(state.read()?);
                }
                if batch.proposals.iter().any(|it| matches!(it.command, Command::SwitchNormaliser { .. })) {
                    self.repeat(state, &mut repeat, &mut batches)?;
                    while !self.is_dry_run && state.work_on_index()? != Worked::Nothing {}
                }
                batches.extend((batch.proposed_at_ms >= since_ms).then_some(batch));
            }
            self.repeat(state, &mut repeat, &mut batches)?;
            next = next.max(segment.indexes().end() + 1);
            self.erasures.extend(segment.erasures);
        }
        Ok(())
    }

    fn repeat(&mut self, state: &StateStore, repeat: &mut Repeat<'_>, batches: &mut Vec<Batch>) -> io::Result<()> {
        let view = state.read()?;
        batches.iter().for_each(|batch| self.note(&view, batch));
        let batches = batches.drain(..);
        if !self.is_dry_run && batches.len() > 0 {
            state.apply_batch(repeat.run(&view, &mut Caches::new(state.normalisers()), batches), state.raft_meta())?;
        }
        repeat.problems.drain(..).for_each(|line| self.list(NOT_REPEATED, "", line));
        // A failed read must not pass for an entry that cannot be applied.
        state.damage().map_or(Ok(()), |damage| Err(Error::other(damage)))
    }

    fn note(&mut self, view: &dyn View, batch: &Batch) {
        for proposal in &batch.proposals {
            let members = proposal.command.members();
            if let Command::AnchorAudit { node_id, sequence, .. } = proposal.command {
                self.left_behind.anchors.push((node_id, sequence));
            }
            if let Some(caller) = &proposal.caller {
                let key = (name_of(proposal.command.kind()), caller.to_string());
                let seen = self.commands.entry(key).or_insert((0, batch.proposed_at_ms, 0));
                (seen.0, seen.2) = (seen.0 + members.len() as u64, batch.proposed_at_ms);
            }
            for (kind, name) in members.iter().filter_map(|it| reopenable(view, it)) {
                self.unknown.remove(&name.to_ascii_lowercase());
                self.list(DECISIONS, kind, format!("{kind} {name}"));
            }
        }
    }

    fn list(&mut self, title: &'static str, kind: &'static str, line: String) {
        let (lines, has_more) = self.lists.entry((title, kind)).or_default();
        lines.insert(line);
        *has_more |= lines.len() > LINES_MAX && lines.pop_last().is_some();
    }

    /// Applies the erasures that the log has not repeated.
    pub fn erase(&self, state: &StateStore) -> io::Result<()> {
        let known = BTreeSet::from_iter(read_erasures(&state.read()?).map_err(Error::other)?.iter().map(|it| it.id));
        let by_id =
            BTreeMap::from_iter(self.erasures.iter().filter(|it| !known.contains(&it.id)).map(|it| (it.id, it)));
        let mut missing = Vec::from_iter(by_id.into_values().cloned());
        missing.sort_by_key(|it| it.at_ms);
        for erasures in missing.chunks(ERASURES_AT_ONCE) {
            let writes = erase_again(&state.read()?, &mut Caches::new(state.normalisers()), erasures);
            state.apply_batch(writes.map_err(Error::other)?, state.raft_meta())?;
        }
        Ok(())
    }

    /// Returns the content of alerts to the chosen time, if the log went beyond it.
    pub(super) fn rewind(&mut self, state: &StateStore) -> io::Result<()> {
        let Some(earlier) = self.earlier.take() else { return Ok(()) };
        let keep = self.keep.iter().filter_map(|it| it.parse().ok()).collect();
        let mut rewind = Rewind::new(&state.read()?, &earlier, &keep).map_err(Error::other)?;
        let caches = &mut Caches::new(state.normalisers());
        while let Some(writes) = rewind.next_writes(&state.read()?, caches).map_err(Error::other)? {
            state.apply_batch(writes, state.raft_meta())?;
        }
        for (id, outcome) in rewind.outcomes {
            let title = match outcome {
                Rewound::WentBack => WENT_BACK,
                Rewound::Cancelled => CANCELLED,
                Rewound::Kept => KEPT,
            };
            self.unknown.remove(&id.to_string().to_ascii_lowercase());
            self.list(title, "", id.to_string());
        }
        Ok(())
    }

    /// Fails for a name in the operator's choices that has had no effect.
    pub fn check_names(&self) -> io::Result<()> {
        let Some(name) = self.unknown.first() else { return Ok(()) };
        let (kinds, decisions) = (KINDS.join(", "), self.section(DECISIONS));
        Err(Error::other(format!("'{name}' names no later change, and is none of {kinds}{decisions}")))
    }

    fn section(&self, title: &str) -> String {
        let lists = self.lists.iter().filter(|(key, _)| key.0 == title).map(|(_, list)| list);
        let lines =
            lists.flat_map(|(lines, has_more)| lines.iter().map(String::as_str).chain(has_more.then_some("...")));
        titled(title, lines)
    }

    /// Lines for the operator, each after a line feed. They have no personal data.
    pub fn report(&self) -> String {
        let mut text = [WENT_BACK, CANCELLED, KEPT, NOT_REPEATED, DECISIONS].map(|it| self.section(it)).concat();
        let commands = self.commands.iter().map(|((name, caller), (count, from_ms, to_ms))| {
            format!("{count} x {name}, by {caller}, from {} to {}", iso_text(*from_ms), iso_text(*to_ms))
        });
        text += &titled("All later requests", commands);
        if !self.is_complete {
            text += "\nCAUTION: the later log is missing or incomplete, so access may be open again. Repeat later revocations, \
                     suspensions, restrictions and cancellations before you let callers in.";
        }
        text
    }
}

/// Empty without lines.
fn titled(title: &str, lines: impl Iterator<Item = impl std::fmt::Display>) -> String {
    let lines = String::from_iter(lines.map(|line| format!("\n  {line}")));
    if lines.is_empty() { lines } else { format!("\n{title}:{lines}") }
}

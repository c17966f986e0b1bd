//! The part of the shipped log that a restore or recovery does not replay. Its erasures and withdrawals of access still
//! take effect, and the rest is listed.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::Write,
    io,
};

use alert_core::{
    alert::time::iso_text,
    codec,
    state::{
        Caches, Erasure,
        command::{Batch, Command, Proposal},
        erase_again, read_erasures,
        withdrawals::{KINDS, LaterLog, Upgrade, Withdrawal, keep},
    },
};

use super::{LogSegment, renew};
use crate::{inspect::batch_of, left_behind::LeftBehind, state::StateStore, types::Payload};

/// Erasures or withdrawals that are written in one batch.
const CHANGES_AT_ONCE: usize = 256;

/// Stands for every [mixed](Withdrawal::is_mixed) change.
const MIXED: &str = "mixed";

/// The operator's decisions about later withdrawals of access, by name or kind.
#[derive(Debug, Clone, Default)]
#[cfg_attr(feature = "rocksdb", derive(clap::Args))]
#[non_exhaustive]
pub struct Choices {
    /// Also drop a later withdrawal of access. Give an alert's or agreement's id, a certificate's serial number, or a
    /// kind: cancellations, restrictions, updates, agreements, rules, revocations or mixed. May be repeated.
    #[cfg_attr(feature = "rocksdb", arg(long, value_name = "NAME", value_delimiter = ',', requires = "identity"))]
    pub reopen: Vec<String>,
    /// Keep a later change that withdrew access but also did something else. An id overrides a kind in --reopen.
    #[cfg_attr(feature = "rocksdb", arg(long, value_name = "NAME", value_delimiter = ',', requires = "identity"))]
    pub keep: Vec<String>,
}

fn list<'a>(all: impl IntoIterator<Item = &'a Withdrawal>) -> String {
    String::from_iter(BTreeSet::from_iter(
        all.into_iter().map(|it| format!("\n  {} {} {}", it.kind(), it.name, it.detail).trim_end().to_owned()),
    ))
}

#[derive(Default)]
#[doc(hidden)]
pub struct Dropped {
    pub erasures: Vec<Erasure>,
    /// False if a part of the later log is missing.
    pub is_complete: bool,
    pub left_behind: LeftBehind,
    consents: Vec<Proposal>,
    kept: Vec<Withdrawal>,
    reopened: Vec<Withdrawal>,
    /// One line for each command and caller.
    commands: String,
    unclear: String,
    upgrade: Upgrade,
}

impl Dropped {
    /// Reads the entries of one epoch from the index `next` on, as changes of `state`.
    pub fn add(
        &mut self,
        state: &StateStore,
        mut next: u64,
        segments: impl Iterator<Item = io::Result<LogSegment>>,
    ) -> io::Result<()> {
        let view = state.read()?;
        let mut log = LaterLog::new(&view, state.normalisers());
        self.upgrade.begin(&mut log).map_err(io::Error::other)?;
        for segment in segments {
            let segment = segment?;
            let mut entries = segment.entries().map_err(io::Error::other)?;
            entries.retain(|it| it.log_id.index >= next);
            self.is_complete &= next == 0 || *segment.indexes().start() <= next;
            next = next.max(segment.indexes().end() + 1);
            self.erasures.extend(segment.erasures);
            for entry in &entries {
                if let Payload::Membership(it) = &entry.payload {
                    self.left_behind.members.extend(it.nodes().map(|(id, node)| (*id, node.incarnation.clone())));
                }
            }
            for batch in entries.iter().filter_map(batch_of) {
                let batch: Batch = codec::decode(batch).map_err(io::Error::other)?;
                for proposal in &batch.proposals {
                    if let Command::AnchorAudit { node_id, sequence, .. } = proposal.command {
                        self.left_behind.anchors.push((node_id, sequence));
                    }
                }
                log.add(batch).map_err(io::Error::other)?;
            }
        }
        self.kept.extend(log.withdrawals().map_err(io::Error::other)?);
        self.upgrade.note(&log, &self.erasures).map_err(io::Error::other)?;
        self.consents.extend(log.consents);
        self.unclear.extend(log.unclear.iter().map(|id| format!("\n  {id}")));
        for ((name, caller), (count, from_ms, to_ms)) in log.commands {
            let _ = write!(
                self.commands,
                "\n  {count} x {name}, by {caller}, from {} to {}",
                iso_text(from_ms),
                iso_text(to_ms)
            );
        }
        Ok(())
    }

    /// Fails for a name that no withdrawal has, and for a mixed change that the operator has not named.
    pub fn choose(&mut self, Choices { reopen, keep }: &Choices) -> io::Result<()> {
        // Higher for a more specific name; 0 if none fits.
        let fit = |it: &Withdrawal, names: &[String]| {
            let words = [it.kind(), if it.is_mixed { MIXED } else { it.kind() }, &it.name];
            words
                .iter()
                .rposition(|word| names.iter().any(|name| name.eq_ignore_ascii_case(word)))
                .map_or(0, |at| at + 1)
        };
        let known = || KINDS.into_iter().chain([MIXED]).chain(self.kept.iter().map(|it| it.name.as_str()));
        if let Some(name) = reopen.iter().chain(keep).find(|name| !known().any(|it| it.eq_ignore_ascii_case(name))) {
            return Err(io::Error::other(format!(
                "'{name}' names no later withdrawal, and is none of {}, {MIXED}{}",
                KINDS.join(", "),
                list(&self.kept)
            )));
        }
        let open = list(self.kept.iter().filter(|it| it.is_mixed && fit(it, reopen) + fit(it, keep) == 0));
        if !open.is_empty() {
            return Err(io::Error::other(format!(
                "these later changes withdrew access, but also granted some, or concern a replaced subject or a \
                 reissued alert. Run the command again, and pass each name, or '{MIXED}' for all, to --keep (the later \
                 version) or --reopen (the earlier one):{open}"
            )));
        }
        self.reopened.extend(self.kept.extract_if(.., |it| fit(it, reopen) > fit(it, keep)));
        Ok(())
    }

    /// Writes without a log entry, so the state keeps its position.
    pub fn store(&self, state: &StateStore) -> io::Result<()> {
        self.upgrade.needed_by(&self.kept).map(|it| renew::run(state, it)).transpose()?;
        // Each needs the owner of its time, which a kept update may change. It is rejected if there is no such consent.
        let withdraw_consents = || self.consents.iter().try_for_each(|it| renew::run(state, it.clone()).map(drop));
        withdraw_consents()?;
        let caches = &mut Caches::new(state.normalisers());
        for withdrawals in self.kept.chunks(CHANGES_AT_ONCE) {
            state.apply_batch(
                keep(&state.read()?, caches, withdrawals).map_err(|it| io::Error::other(it.0))?,
                state.raft_meta(),
            )?;
        }
        if self.kept.iter().any(|it| it.kind() == "updates") {
            withdraw_consents()?;
        }
        let known =
            BTreeSet::from_iter(read_erasures(&state.read()?).map_err(io::Error::other)?.into_iter().map(|it| it.id));
        let by_id =
            BTreeMap::from_iter(self.erasures.iter().filter(|it| !known.contains(&it.id)).map(|it| (it.id, it)));
        let mut missing = Vec::from_iter(by_id.into_values().cloned());
        missing.sort_by_key(|it| it.at_ms);
        for erasures in missing.chunks(CHANGES_AT_ONCE) {
            state.apply_batch(
                erase_again(&state.read()?, caches, erasures).map_err(io::Error::other)?,
                state.raft_meta(),
            )?;
        }
        Ok(())
    }

    /// Lines for the operator, each after a line feed. They have no personal data.
    pub fn report(&self) -> String {
        let parts = [
            ("These later withdrawals of access stay in force (--reopen takes a kind or a name):", list(&self.kept)),
            ("These are REOPENED:", list(&self.reopened)),
            (
                "CHECK these alerts. A later request could not be repeated, and may have withdrawn access:",
                self.unclear.clone(),
            ),
            ("All later requests, including any above. Their other effects are dropped:", self.commands.clone()),
        ];
        let mut text = String::from_iter(
            parts.iter().filter(|it| !it.1.is_empty()).map(|(title, lines)| format!("\n{title}{lines}")),
        );
        if self.upgrade.needed_by(&self.kept).is_some() {
            text += "\nThe state takes feature version 5, which the cluster had reached, to keep its restrictions and \
                     rules. Release 0.4.0 cannot open it; to go back, restore with that release.";
        }
        if !self.is_complete {
            text += "\nCAUTION: the later log is missing or incomplete, so access may be open again. Repeat later revocations, \
                     suspensions, restrictions and cancellations before you let callers in.";
        }
        text
    }
}

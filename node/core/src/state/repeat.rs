//! Repeats the log entries after the point where the exact replay of a restore or recovery ends.
//!
//! Every command takes effect, so a new one needs no code here. While the state is the one that the cluster had, the
//! entries are applied unchanged. After a hole or a skipped command, and in another epoch, they are adapted first.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::{self, Debug, Write as _},
    panic::{AssertUnwindSafe, catch_unwind},
};

use prost::Message;

use super::{
    COMMAND_LEVEL, Caches, Effects, Meta, Overlay, View, ViewError, Write, apply, callers,
    command::{Batch, Command, Proposal},
    commands::policy::version_of,
    exchange::{ExchangeCommand, Progress, read_following},
    family::Family,
    read_agreement, read_hash_mark, read_rules, read_source, rule_kind,
};
use crate::{
    alert::{AlertId, StoredAlert},
    pb,
};

/// The kinds of [`reopenable`] commands.
pub const KINDS: [&str; 6] = ["rules", "updates", "restrictions", "cancellations", "agreements", "revocations"];

/// The kind and the name by which an operator can skip a command. The name has no personal data. Any other command,
/// such as an erasure or a withdrawal of consent, is never skipped.
pub fn reopenable(view: &dyn View, command: &Command) -> Option<(&'static str, String)> {
    Some(match command.bare() {
        Command::Cancel { id, .. } => ("cancellations", id.to_string()),
        Command::Restrict { id, .. } | Command::RestrictAll { id, .. } => ("restrictions", id.to_string()),
        Command::Update { id, .. }
        | Command::Revert { id, .. }
        | Command::Revive { id, .. }
        | Command::Undo { id, .. }
        | Command::TransferOwner { id, .. }
        | Command::DraftChange { of: id, .. } => ("updates", id.to_string()),
        Command::Import { alert, .. } => ("updates", read_source(view, &decode(alert).ok()?).ok()??.to_string()),
        Command::PutAgreement { agreement, .. } => ("agreements", decode::<pb::Agreement>(agreement).ok()?.id),
        Command::SetAgreementState { id, .. } => ("agreements", id.clone()),
        Command::PutRules { rules, .. } => ("rules", variant(&rule_kind(&decode(rules).ok()?)).replace(' ', "-")),
        Command::Exchange(it) if matches!(**it, ExchangeCommand::PutRules { .. }) => ("rules", "exchange".into()),
        Command::PutApprovalRule { .. } => ("rules", "approval".into()),
        Command::PutOfficerPolicy { .. } => ("rules", "officer-policy".into()),
        Command::RevokeCertificate { serial, .. } => ("revocations", serial.clone()),
        Command::BarRejoin { node_id } => ("revocations", format!("node {node_id}")),
        Command::PutCaller { name, .. } => ("revocations", format!("caller:{name}")),
        _ => return None,
    })
}

/// The command's name in words, such as "put agreement".
pub fn name_of(command: &Command) -> String {
    match command.bare() {
        Command::Exchange(command) => format!("exchange: {}", variant(command)),
        Command::Site(command) => format!("site: {}", variant(command)),
        command => variant(command),
    }
}

/// The name of an enum's variant in words. Its fields are never formatted.
fn variant(value: &impl Debug) -> String {
    struct FirstWrite(String);
    impl fmt::Write for FirstWrite {
        fn write_str(&mut self, name: &str) -> fmt::Result {
            for letter in name.chars() {
                self.0.extend((letter.is_ascii_uppercase() && !self.0.is_empty()).then_some(' '));
                self.0.push(letter.to_ascii_lowercase());
            }
            Err(fmt::Error)
        }
    }
    let mut name = FirstWrite(String::new());
    let _ = write!(name, "{value:?}");
    name.0
}

/// Repeats the entries of one epoch.
#[derive(Default)]
pub struct Repeat<'a> {
    /// The state is the one on which the cluster applied the next entry.
    pub is_exact: bool,
    /// For another epoch: the state that it is assumed to share, and the state before its first entry. It may not
    /// know of the versions between them.
    pub unknown_versions: Option<[&'a dyn View; 2]>,
    /// The kinds and names of the commands to skip, in lower case.
    pub reopen: BTreeSet<String>,
    /// Names that `reopen` does not reach by their kind.
    pub keep: BTreeSet<String>,
    /// The commands that were skipped or that failed, without personal data. The caller may drain it.
    pub problems: Vec<String>,
    /// The last expected version with which a command made a new version.
    accepted: BTreeMap<Versioned, u64>,
    /// The revision before the first adapted command.
    adapted_from: Option<u64>,
}

/// Something whose version a command can expect.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Versioned {
    Alert(AlertId),
    Agreement(String),
    Rules(pb::RuleKind),
    ExchangeRules,
    Callers,
}

impl Versioned {
    fn read(&self, view: &dyn View) -> Result<u64, ViewError> {
        Ok(match self {
            Self::Alert(id) => match view.get(Family::Alerts, id.as_bytes())? {
                Some(bytes) => StoredAlert::decode_header(&bytes)?.version,
                None => 0,
            },
            Self::Agreement(id) => read_agreement(view, id)?.map_or(0, |it| it.version),
            Self::Rules(kind) => read_rules(view)?.map_or(0, |it| version_of(&it, *kind)),
            Self::ExchangeRules => read_rules(view)?.map_or(0, |it| it.exchange().version),
            Self::Callers => callers::read_version(view)?,
        })
    }
}

/// The version that a command expected, and the one that it met here.
struct Expectation {
    of: Versioned,
    expected: u64,
    current: u64,
}

impl Repeat<'_> {
    /// The writes of the next entries.
    pub fn run(
        &mut self,
        base: &dyn View,
        caches: &mut Caches,
        batches: impl IntoIterator<Item = Batch>,
    ) -> Vec<Write> {
        let mut view = Overlay::new(base);
        for mut batch in batches {
            // A comparison of hashes says nothing about the new node's health, but it shows a state that differs.
            batch.proposals.retain(|it| {
                let Command::ConfirmHash { mark } = it.command else { return true };
                self.is_exact &=
                    read_hash_mark(&view).is_ok_and(|own| own.is_none_or(|own| own.round != mark.round || own == mark));
                false
            });
            let mut commands = batch.proposals.iter().flat_map(|it| it.command.members());
            self.is_exact = self.is_exact && !commands.any(|it| self.is_reopened(&view, it));
            self.is_exact = self.is_exact && execute(&mut view, caches, &batch).is_ok();
            for proposal in batch.proposals.into_iter().filter(|_| !self.is_exact).collect::<Vec<_>>() {
                let name = describe(&view, proposal.command.kind());
                if let Err(error) = self.run_adapted(&mut view, caches, batch.proposed_at_ms, proposal) {
                    self.problems.push(format!("{name}: {}", error.0));
                }
            }
        }
        view.into_writes()
    }

    fn is_reopened(&self, view: &dyn View, command: &Command) -> bool {
        !self.reopen.is_empty()
            && reopenable(view, command).is_some_and(|(kind, name)| {
                let name = name.to_ascii_lowercase();
                self.reopen.contains(&name) || self.reopen.contains(kind) && !self.keep.contains(&name)
            })
    }

    fn run_adapted(
        &mut self,
        view: &mut Overlay<'_>,
        caches: &mut Caches,
        proposed_at_ms: u64,
        mut proposal: Proposal,
    ) -> Result<(), ViewError> {
        let (meta, mut expectations) = (Meta::read(view)?, Vec::new());
        self.adapted_from.get_or_insert(meta.revision);
        if !self.adapt(view, &mut proposal.command, &mut expectations)? {
            return Ok(());
        }
        proposal.rules_revision = meta.rules_revision;
        let batch = Batch { proposed_at_ms, proposals: vec![proposal] };
        let answers = execute(view, caches, &batch)?;
        for (command, answer) in batch.proposals[0].command.members().iter().zip(answers) {
            self.problems.extend(answer.err().map(|it| format!("{}: {}", describe(view, command), variant(&it))));
        }
        for Expectation { of, expected, current } in expectations {
            if of.read(view)? > current {
                self.accepted.insert(of, expected);
            }
        }
        Ok(())
    }

    /// Fits a command to a state that differs from the one it was made for. Returns false if it is to be skipped.
    fn adapt(&mut self, view: &dyn View, command: &mut Command, met: &mut Vec<Expectation>) -> Result<bool, ViewError> {
        match command {
            Command::Audited { command, .. } | Command::InRun { command, .. } | Command::Ordered { command, .. } => {
                self.adapt(view, command, met)
            }
            // What is prepared holds only under the rules that the command names.
            Command::Prepared { command: plain, .. } | Command::PreparedWithKeys { command: plain, .. } => {
                *command = std::mem::replace(plain, Command::Tick);
                self.adapt(view, command, met)
            }
            Command::Group { commands } => {
                for mut member in std::mem::take(commands) {
                    commands.extend(self.adapt(view, &mut member, met)?.then_some(member));
                }
                Ok(!commands.is_empty())
            }
            _ if self.is_reopened(view, command) => {
                self.problems.push(format!("{}: REOPENED", describe(view, command)));
                Ok(false)
            }
            // Their positions are those of another history. An audit record that is copied twice is read once.
            Command::TrimOutbox { .. } | Command::AcknowledgeFeed { .. } => Ok(false),
            Command::WithdrawConsent { expected_version, .. } => {
                *expected_version = 0;
                Ok(true)
            }
            // Its leader has not seen the alerts that changed here since then.
            Command::RestrictAll { id, expected_version, as_of, .. } => {
                *as_of = self.adapted_from.unwrap_or(0).min(*as_of);
                Ok(*expected_version == 0 || self.fit(view, Versioned::Alert(*id), expected_version, met)?)
            }
            // A review is not adapted, because it must not approve a version that its officer has not seen.
            Command::Update { id, expected_version: version @ 1.., .. }
            | Command::Revert { id, expected_version: version @ 1.., .. }
            | Command::Revive { id, expected_version: version @ 1.., .. }
            | Command::Cancel { id, expected_version: version @ 1.., .. }
            | Command::Extend { id, expected_version: version @ 1.., .. }
            | Command::Restrict { id, expected_version: version @ 1.., .. }
            | Command::LiftRestriction { id, expected_version: version @ 1.., .. }
            | Command::TransferOwner { id, expected_version: version @ 1.., .. }
            | Command::DraftChange { of: id, expected_version: version @ 1.., .. } => {
                self.fit(view, Versioned::Alert(*id), version, met)
            }
            Command::PutCaller { name, caller: Some(_), .. } if self.has_missed_the_removal_of(name)? => {
                self.problems.push(format!("{}: another epoch has removed it", describe(view, command)));
                Ok(false)
            }
            Command::PutCaller { expected_version, .. } | Command::PutOfficerPolicy { expected_version, .. } => {
                self.fit(view, Versioned::Callers, expected_version, met)
            }
            Command::PutAgreement { agreement, expected_version } => {
                self.fit(view, Versioned::Agreement(decode::<pb::Agreement>(agreement)?.id), expected_version, met)
            }
            Command::PutRules { rules, expected_version } => {
                self.fit(view, Versioned::Rules(rule_kind(&decode(rules)?)), expected_version, met)
            }
            Command::Exchange(command) => match &mut **command {
                ExchangeCommand::PutRules { rules } => {
                    let mut document = decode::<pb::ExchangeRules>(rules)?;
                    let fits = self.fit(view, Versioned::ExchangeRules, &mut document.version, met);
                    *rules = document.encode_to_vec();
                    fits
                }
                ExchangeCommand::NoteTerms { source, sequence, .. } => {
                    *sequence = read_following(view, source)?.unwrap_or_default().sequence;
                    Ok(true)
                }
                // The position stays, so that the follower fetches the changes in a hole again.
                ExchangeCommand::Receive { source, sequence, progress, .. } => {
                    let own = read_following(view, source)?.unwrap_or_default();
                    *sequence = own.sequence;
                    *progress = progress.take().map(|it| Progress { right: it.right, ..own.progress });
                    Ok(true)
                }
                _ => Ok(true),
            },
            _ => Ok(true),
        }
    }

    fn has_missed_the_removal_of(&self, caller: &str) -> Result<bool, ViewError> {
        let Some([shared, first]) = self.unknown_versions else { return Ok(false) };
        Ok(callers::read_callers(shared)?.contains_key(caller) && !callers::read_callers(first)?.contains_key(caller))
    }

    /// The state may lack versions, so a higher expected version counts as the current one. A lower one is still a
    /// conflict. Returns false if the cluster had refused the command, because another had replaced that version.
    fn fit(
        &self,
        view: &dyn View,
        of: Versioned,
        version: &mut u64,
        met: &mut Vec<Expectation>,
    ) -> Result<bool, ViewError> {
        let (expected, current) = (*version, of.read(view)?);
        if self.accepted.get(&of).is_some_and(|last| expected <= *last) {
            return Ok(false);
        }
        let unknown = match self.unknown_versions {
            Some([shared, first]) => of.read(first)?.saturating_sub(of.read(shared)?),
            None => 0,
        };
        *version = current.min(expected.saturating_add(unknown));
        met.push(Expectation { of, expected, current });
        Ok(true)
    }
}

/// Writes nothing if it fails. The entry may be the reason for the restore, so even a panic only skips it.
fn execute(
    view: &mut Overlay<'_>,
    caches: &mut Caches,
    batch: &Batch,
) -> Result<Vec<super::command::Answer>, ViewError> {
    let is_unknown = |it: &Proposal| matches!(it.command, Command::Enable { level } if level > COMMAND_LEVEL);
    if batch.proposals.iter().any(is_unknown) {
        return Err(ViewError("this release lacks that feature version".into()));
    }
    let applied = catch_unwind(AssertUnwindSafe(|| apply(view, caches, std::slice::from_ref(batch))));
    let applied = applied.unwrap_or_else(|_| Err(ViewError("the state machine panicked".into())));
    let Effects { writes, mut answers, .. } = applied.inspect_err(|_| caches.clear())?;
    writes.into_iter().for_each(|(family, key, value)| view.set(family, key, value));
    Ok(answers.remove(0))
}

fn describe(view: &dyn View, command: &Command) -> String {
    let name = match command.bare() {
        Command::Erase { id, .. } | Command::WithdrawConsent { id, .. } => Some(format!(" {id}")),
        other => reopenable(view, other).map(|(_, name)| format!(" {name}")),
    };
    name_of(command) + &name.unwrap_or_default()
}

fn decode<M: Message + Default>(bytes: &[u8]) -> Result<M, ViewError> {
    M::decode(bytes).map_err(|error| ViewError(format!("cannot decode a command: {error}")))
}

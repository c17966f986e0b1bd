//! Keeps the withdrawals of access in a part of the log that a restore or recovery drops.
//!
//! * `access`: says of each command whether it can withdraw access
//! * [`LaterLog`]: applies those commands to an overlay, so that rejected and reversed ones have no effect
//! * `compare`: finds where the overlay grants less than the restored state; `keep`: stores that
//! * `upgrade`: says whether that needs a later feature version

mod access;
mod compare;
mod keep;
mod upgrade;

use std::collections::{BTreeMap, BTreeSet};

pub use keep::{KINDS, Withdrawal, keep};
use prost::Message;
pub use upgrade::Upgrade;

use self::access::Access;
use super::{
    Caches, Meta, Overlay, View, ViewError, apply,
    approval::DraftChange,
    callers,
    command::{Batch, Command, Proposal, Rejection},
    commands::{policy::version_of, upsert::read_source_entry},
    exchange::{ExchangeCommand, read_following, read_mirrored_records},
    family::Family,
    read_agreement, read_rules, rule_kind,
};
use crate::{
    alert::{AlertId, StoredAlert},
    pb,
    search::Normalisers,
};

/// The entries of one epoch after the restored state.
pub struct LaterLog<'a> {
    base: &'a dyn View,
    latest: Overlay<'a>,
    caches: Caches,
    changed: BTreeSet<AlertId>,
    /// The last expected version with which a command on each alert succeeded.
    accepted: BTreeMap<AlertId, u64>,
    /// The same for the callers and the officer policy.
    accepted_for_callers: Option<u64>,
    /// The restrictions of ended alerts, which no version shows. A later lift does not remove them from this list.
    late_restrictions: Vec<(AlertId, pb::Restriction)>,
    /// Alerts with a command that the overlay refuses, but that the cluster may have accepted.
    pub unclear: BTreeSet<AlertId>,
    /// Each keeps its caller, whose right is checked again.
    pub consents: Vec<Proposal>,
    /// The callers' commands by name and caller, with their number and their first and last time.
    pub commands: BTreeMap<(&'static str, String), (u64, u64, u64)>,
}

impl<'a> LaterLog<'a> {
    pub fn new(base: &'a dyn View, normalisers: Normalisers) -> Self {
        let (accepted, unclear, changed, consents, commands) = Default::default();
        Self {
            base,
            latest: Overlay::new(base),
            caches: Caches::new(normalisers),
            changed,
            accepted,
            accepted_for_callers: None,
            late_restrictions: Vec::new(),
            unclear,
            consents,
            commands,
        }
    }

    /// Takes the next entry.
    pub fn add(&mut self, Batch { proposed_at_ms, proposals }: Batch) -> Result<(), ViewError> {
        for mut proposal in proposals.into_iter().flat_map(Proposal::into_plain) {
            let access = proposal.command.access();
            if let (Access::MayWithdraw(name) | Access::Keeps(name), Some(caller)) = (access, &proposal.caller) {
                let seen = self.commands.entry((name, caller.to_string())).or_insert((0, proposed_at_ms, 0));
                (seen.0, seen.2) = (seen.0 + 1, proposed_at_ms);
            }
            if let Command::WithdrawConsent { expected_version, .. } = bare_mut(&mut proposal.command) {
                *expected_version = 0;
                self.consents.push(Proposal { request: None, ..proposal.clone() });
            }
            if matches!(access, Access::MayWithdraw(_)) {
                self.apply(proposed_at_ms, proposal)?;
            }
        }
        Ok(())
    }

    fn apply(&mut self, proposed_at_ms: u64, mut proposal: Proposal) -> Result<(), ViewError> {
        if let Command::Audited { command, .. } = proposal.command {
            proposal.command = *command;
        }
        let mut target = None;
        let of_callers = match proposal.command.bare() {
            Command::PutCaller { expected_version, .. } | Command::PutOfficerPolicy { expected_version, .. } => {
                Some(*expected_version)
            }
            _ => None,
        };
        if !self.adapt(bare_mut(&mut proposal.command), &mut target)? {
            return Ok(());
        }
        proposal.rules_revision = Meta::read(&self.latest)?.rules_revision;
        let restriction = match proposal.command.bare() {
            Command::Restrict { restriction, .. } => Some(decode(restriction)?),
            _ => None,
        };
        let effects = apply(&self.latest, &mut self.caches, &[Batch { proposed_at_ms, proposals: vec![proposal] }])?;
        if effects.answers[0][0].as_ref().is_ok_and(|done| done.is_new_change()) {
            self.accepted_for_callers = of_callers.or(self.accepted_for_callers);
        }
        let ended = [pb::AlertState::Expired, pb::AlertState::Deleted].map(i32::from);
        let on_ended = effects.answers[0][0].iter().find(|done| done.is_new_change() && ended.contains(&done.state));
        // Such a restriction leaves the version as it is.
        let is_late = on_ended.is_some() && restriction.is_some();
        self.late_restrictions.extend(on_ended.map(|done| done.id).zip(restriction));
        match (target, &effects.answers[0][0]) {
            (Some((id, expected @ 1..)), Ok(done)) if done.is_new_change() && !is_late => {
                self.accepted.extend([(id, expected)])
            }
            (Some((id, _)), Err(Rejection::Invalid { .. } | Rejection::NotOwner | Rejection::NotFound)) => {
                self.unclear.extend([id])
            }
            _ => {}
        }
        for (family, key, value) in effects.writes {
            self.changed.extend(AlertId::from_slice(&key).filter(|_| family == Family::Alerts));
            self.latest.set(family, key, value);
        }
        Ok(())
    }

    /// Returns false for a new alert, so that the memory grows only with the restored alerts that change.
    ///
    /// The overlay lacks the versions of skipped commands. So a higher expected version counts as the current one, and
    /// a lower one is still a conflict. `target` gets the alert and the version that the command names.
    fn adapt(&self, command: &mut Command, target: &mut Option<(AlertId, u64)>) -> Result<bool, ViewError> {
        let (view, lower) = (&self.latest, |expected: &mut u64, current: u64| *expected = current.min(*expected));
        let sequence_of = |source| Ok::<_, ViewError>(read_following(view, source)?.unwrap_or_default().sequence);
        match command {
            Command::Import { alert, .. } | Command::Create { alert, .. } => {
                let entry = read_source_entry(view, &decode(alert)?)?;
                *target = entry.filter(|it| it.live).map(|it| (it.id, 0));
                return Ok(entry.is_some());
            }
            Command::Update { id, expected_version, .. }
            | Command::Revert { id, expected_version, .. }
            | Command::Cancel { id, expected_version, .. }
            | Command::Extend { id, expected_version, .. }
            | Command::Restrict { id, expected_version, .. }
            | Command::LiftRestriction { id, expected_version, .. }
            | Command::TransferOwner { id, expected_version, .. } => {
                let Some(bytes) = view.get(Family::Alerts, id.as_bytes())? else { return Ok(false) };
                if self.accepted.get(id).is_some_and(|last| (1..=*last).contains(expected_version)) {
                    return Ok(false);
                }
                *target = Some((*id, *expected_version));
                lower(expected_version, StoredAlert::decode_header(&bytes)?.version);
            }
            Command::DraftChange { of, expected_version, .. } => {
                let Some(bytes) = view.get(Family::Alerts, of.as_bytes())? else { return Ok(false) };
                // Its content is out of date if a later command has been accepted on the same version.
                if self.accepted.get(of).is_some_and(|last| *expected_version <= *last) {
                    return Ok(false);
                }
                lower(expected_version, StoredAlert::decode_header(&bytes)?.version);
            }
            // The approval of a new alert withdraws nothing.
            Command::Submit { id, .. }
            | Command::Approve { id, .. }
            | Command::Reject { id, .. }
            | Command::VerifiedReview { id, .. } => {
                let Some(bytes) = view.get(Family::Alerts, id.as_bytes())? else { return Ok(false) };
                return Ok(DraftChange::read(view, *id, &StoredAlert::decode(&bytes)?.to_alert()?)?.is_some());
            }
            // Each epoch counts this version anew, so only an earlier command of this log proves a conflict.
            Command::PutCaller { expected_version, .. } | Command::PutOfficerPolicy { expected_version, .. } => {
                if self.accepted_for_callers.is_some_and(|last| *expected_version <= last) {
                    return Ok(false);
                }
                *expected_version = callers::read_version(view)?;
            }
            Command::PutAgreement { agreement, expected_version } => {
                let id = decode::<pb::Agreement>(agreement)?.id;
                lower(expected_version, read_agreement(view, &id)?.map_or(0, |it| it.version));
            }
            Command::PutRules { rules, expected_version } => {
                let kind = rule_kind(&decode(rules)?);
                lower(expected_version, read_rules(view)?.map_or(0, |it| version_of(&it, kind)));
                return Ok(kind != pb::RuleKind::SearchProfile);
            }
            Command::Exchange(command) => match &mut **command {
                ExchangeCommand::PutRules { rules } => {
                    let mut document = decode::<pb::ExchangeRules>(rules)?;
                    lower(&mut document.version, read_rules(view)?.map_or(0, |it| it.exchange().version));
                    *rules = document.encode_to_vec();
                }
                ExchangeCommand::NoteTerms { source, sequence, .. } => lower(sequence, sequence_of(source)?),
                ExchangeCommand::Receive { source, sequence, changes, .. } => {
                    lower(sequence, sequence_of(source)?);
                    changes.retain(|(remote, _)| {
                        !read_mirrored_records(view, source, *remote).is_ok_and(|it| it.is_empty())
                    });
                }
                _ => {}
            },
            _ => {}
        }
        Ok(true)
    }
}

fn decode<M: Message + Default>(bytes: &[u8]) -> Result<M, ViewError> {
    M::decode(bytes).map_err(|error| ViewError(format!("cannot decode a command: {error}")))
}

fn bare_mut(command: &mut Command) -> &mut Command {
    match command {
        Command::Audited { command, .. } | Command::InRun { command, .. } => bare_mut(command),
        bare => bare,
    }
}

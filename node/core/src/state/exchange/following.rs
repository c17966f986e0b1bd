//! The position in a followed feed. It commits with the alerts, so any leader continues where the last one stopped.

use serde::{Deserialize, Serialize};

use super::{Incoming, mirror, read, reload_rules};
use crate::{
    alert::{Agreement, AlertId, ReceivedState, RuleSet, time::iso_text},
    codec, pb,
    state::{
        Caches, View, ViewError, Write,
        command::Rejection,
        commands::received,
        context::{Applied, Context},
        family::{
            Family, {self},
        },
        read_agreement, scan_prefix,
        writer::Writer,
    },
};

/// The next step of a follower.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Phase {
    #[default]
    Export,
    /// Cancel the alerts that the export did not contain.
    Prune,
    Watch,
}

/// What the partner's agreement allows.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Right {
    #[default]
    Granted,
    /// The alerts are hidden until the follower has caught up again.
    Suspended,
    /// The partner has ordered a purge.
    Ended,
}

/// The part of the state that the leader decides.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    pub phase: Phase,
    /// The export's resume token, and in later phases the feed's cursor.
    pub position: Vec<u8>,
    /// The position in the partner's list of erasures.
    pub erasure_cursor: Vec<u8>,
    /// Counts the exports.
    pub generation: u64,
    /// The sum of the rule versions, ours and the partner's, at the start of the export.
    pub rules_version: u64,
    pub right: Right,
    /// Every change from before this time is stored; 0 = there is no complete copy.
    pub as_of_ms: u64,
    /// The alerts are erased or being erased, and the partner has no proof of it yet.
    pub owes_proof: bool,
    /// The last failure; empty after a success.
    pub problem: String,
}

impl Progress {
    /// Makes a new export the next step.
    pub fn export_again(&mut self) {
        (self.phase, self.position, self.generation) = (Phase::Export, Vec::new(), self.generation + 1);
    }
}

/// The state of one followed source.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Following {
    pub name: String,
    /// Grows with each change of this state.
    pub sequence: u64,
    pub progress: Progress,
    /// Alerts that arrived in an earlier generation than this were erased with their source.
    pub erased_before: u64,
    /// The partner's alerts that could not be stored, and the reason for the latest.
    pub rejected: u64,
    pub rejection: String,
}

impl Following {
    /// True if the copy was complete, but is older than its maximum age.
    pub fn is_stale(&self, rules: &RuleSet, now_ms: u64) -> bool {
        self.progress.as_of_ms > 0 && now_ms.saturating_sub(self.progress.as_of_ms) > rules.max_age_ms(&self.name)
    }

    /// Why a search may miss alerts of this source.
    fn shortfall(&self, rules: &RuleSet, now_ms: u64) -> Option<String> {
        let Progress { right, as_of_ms, .. } = self.progress;
        Some(match right {
            _ if rules.followed(&self.name).is_none() => "it is being removed".into(),
            Right::Suspended => "the partner has suspended its agreement".into(),
            Right::Ended => "the partner has ended our right to a copy".into(),
            _ if as_of_ms == 0 && self.progress.phase == Phase::Watch => {
                "the partner has not confirmed that the copy is complete".into()
            }
            _ if as_of_ms == 0 => "its first copy is not complete".into(),
            _ if self.is_stale(rules, now_ms) => {
                format!("it was last up to date at {}", iso_text(as_of_ms))
            }
            _ if self.rejected > 0 => "some of its alerts could not be stored".into(),
            Right::Granted => return None,
        })
    }

    pub(super) fn store(mut self, writer: &mut Writer<'_>) -> Result<(), ViewError> {
        self.sequence += 1;
        writer.set(Family::Rules, family::of_source(family::FOLLOWING, &self.name), Some(codec::encode(&self)))
    }
}

/// The state of a followed source.
pub fn read_following(view: &dyn View, source: &str) -> Result<Option<Following>, ViewError> {
    read(view, Family::Rules, &family::of_source(family::FOLLOWING, source))
}

/// The followed sources that make a search incomplete, each with the reason. Once our own agreement has ended, its
/// source is no longer part of the store.
pub fn shortfalls(view: &dyn View, rules: &RuleSet, now_ms: u64) -> Result<Vec<(Following, String)>, ViewError> {
    let mut found = Vec::new();
    for name in rules.followed_names() {
        let Some(state) = read_following(view, name)? else { continue };
        let received = rules.received().iter().find(|source| source.system.eq_ignore_ascii_case(name));
        let closed = received.filter(|source| source.state != ReceivedState::Open);
        let reason = match closed.map(|source| read_agreement(view, &source.agreement)).transpose()?.flatten() {
            Some(ours) if ours.state() == pb::AgreementState::Ended => None,
            Some(ours) if !Agreement::new(&ours).in_force(now_ms) => {
                Some(format!("agreement {} is not in force", ours.id))
            }
            _ => state.shortfall(rules, now_ms),
        };
        found.extend(reason.map(|reason| (state, reason)));
    }
    Ok(found)
}

/// What the partner allows for a received source.
pub(in crate::state) fn right(view: &dyn View, source: &str) -> Result<Right, ViewError> {
    Ok(read_following(view, source)?.unwrap_or_default().progress.right)
}

pub(super) fn names(view: &dyn View) -> Result<Vec<String>, ViewError> {
    let mut names = Vec::new();
    scan_prefix(view, Family::Rules, family::FOLLOWING, |_, value| {
        names.push(codec::decode::<Following>(value)?.name);
        Ok(true)
    })?;
    Ok(names)
}

/// For a source that was added to the rules or removed from them.
pub(super) fn restart(writer: &mut Writer<'_>, source: &str) -> Result<(), ViewError> {
    let mut state = Following { name: source.into(), ..read_following(writer.view(), source)?.unwrap_or_default() };
    state.progress.export_again();
    state.progress.as_of_ms = 0;
    state.store(writer)
}

/// The writes that make every followed source incomplete until its owner confirms the copy again. They are for a
/// restore or recovery, which may have lost changes that the owner has sent.
pub fn unconfirm_sources(base: &dyn View, caches: &mut Caches) -> Result<Vec<Write>, ViewError> {
    let mut writer = Writer::new(base, caches)?;
    for name in names(base)? {
        let Some(mut state) = read_following(base, &name)? else { continue };
        state.progress.as_of_ms = 0;
        state.store(&mut writer)?;
    }
    Ok(writer.finish().0)
}

/// For a received source whose erasure begins.
pub(in crate::state) fn note_erasure(writer: &mut Writer<'_>, source: &str) -> Result<(), ViewError> {
    let Some(mut state) = read_following(writer.view(), source)? else { return Ok(()) };
    state.progress.export_again();
    (state.progress.as_of_ms, state.progress.owes_proof, state.erased_before) = (0, true, state.progress.generation);
    state.store(writer)
}

/// The state, if it is the one that a command is based on.
pub(super) fn fenced(view: &dyn View, source: &str, sequence: u64) -> Applied<Following> {
    let state = read_following(view, source)?.ok_or(Rejection::NotFound)?;
    if state.sequence != sequence {
        return Err(Rejection::VersionConflict { current: state.sequence }.into());
    }
    Ok(state)
}

pub(super) fn receive(
    step: &mut Context<'_, '_>,
    source: &str,
    sequence: u64,
    changes: Vec<(AlertId, Incoming)>,
    progress: Option<Progress>,
) -> Applied<()> {
    let mut state = fenced(step.writer.view(), source, sequence)?;
    for (remote, change) in changes {
        mirror::apply(step, &mut state, remote, change)?;
    }
    let right = state.progress.right;
    let has_same_right = progress.as_ref().is_some_and(|progress| progress.right == right);
    match progress {
        Some(progress) => Following { progress, ..state }.store(step.writer)?,
        None => {
            step.writer.set(Family::Rules, family::of_source(family::FOLLOWING, source), None)?;
            reload_rules(step.writer);
        }
    }
    if !has_same_right {
        received::refresh(step.writer)?;
    }
    Ok(())
}

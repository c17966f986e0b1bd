//! Rebuilds the index of a backup from an older release.
//!
//! That release may have used a normaliser that this one lacks, so no node could start on the backup. A restore has
//! exclusive access to the state. It changes the normaliser as a running cluster does, without waiting for other
//! members. Nothing else changes.

use alert_core::{
    pb,
    search::Normaliser,
    state::{
        Caches, ViewError, apply,
        command::{Batch, Command, Proposal, Rejection},
        read_rules,
    },
};
use prost::Message;

use crate::state::{StateError, StateStore, Worked};

/// Makes the index anew where this release lacks the normaliser that it is kept by. Reads every alert then. Blocks.
pub(super) fn renew_index(state: &StateStore) -> Result<(), StateError> {
    let rules = read_rules(&state.read()?)?;
    let in_force = rules.map(|rules| rules.search_profile().normaliser_version);
    if in_force.is_none_or(|version| state.normalisers().get(version).is_some()) {
        return Ok(());
    }
    change_normaliser(state, Normaliser::default().version())
}

/// Puts the search profile into force with this normaliser, whose index is built before, and drops the old index.
pub(super) fn change_normaliser(state: &StateStore, normaliser_version: u32) -> Result<(), StateError> {
    let rules = read_rules(&state.read()?)?.ok_or_else(|| ViewError("the state has no rules".into()))?;
    let expected_version = rules.next_profile().map_or(rules.versions().search_profile, |next| next.version);
    let profile = pb::SearchProfile { normaliser_version, ..*rules.search_profile() };
    let document = pb::Rules { version: expected_version, rules: Some(pb::rules::Rules::SearchProfile(profile)) };
    let put = Command::PutRules { rules: document.encode_to_vec(), expected_version };
    for command in [put, Command::SwitchNormaliser { version: normaliser_version }] {
        if let Some(refused) = run(state, Proposal { caller: None, request: None, rules_revision: 0, command })? {
            return Err(ViewError(format!("failed to change the backup's normaliser: {refused:?}")).into());
        }
        while state.work_on_index()? != Worked::Nothing {}
    }
    Ok(())
}

/// Applies a proposal without a log entry, so the state keeps its position. Returns its rejection, if any.
fn run(state: &StateStore, proposal: Proposal) -> Result<Option<Rejection>, StateError> {
    let view = state.read()?;
    let proposal = Proposal { rules_revision: view.meta().rules_revision, ..proposal };
    let batch = Batch { proposed_at_ms: view.meta().time_ms, proposals: vec![proposal] };
    let effects = apply(&view, &mut Caches::new(state.normalisers()), &[batch])?;
    state.apply_batch(effects.writes, state.raft_meta())?;
    Ok(effects.answers.into_iter().flatten().find_map(Result::err))
}

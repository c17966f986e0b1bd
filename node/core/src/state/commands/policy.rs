//! Agreements and rules: replicated, versioned data.

use prost::Message;

use super::{hit_notices, purge, received};
use crate::{
    alert::{
        AlertId, Role, RuleSet, received_systems,
        time::{field_ms, from_ms},
    },
    pb,
    state::{
        AGREEMENT_DUTIES_LEVEL, Meta, View, ViewError,
        command::{Outcome, Rejection},
        context::{Applied, Context, invalid, undecodable},
        family::{self, Family, sys},
        feed::Change,
        indexing::IndexBuild,
        level::RENEWAL_LEVEL,
        read_command_level,
        rules::rule_kind,
        scan_prefix,
    },
};

const IS_PAST: &str = "is in the past; give a later time, or end the agreement";
const NO_ID: AlertId = AlertId::from_bytes([0; 16]);

/// An agreement has ended. It is in no state of an alert, so none is named.
const AGREEMENT_ENDED: Rejection = Rejection::WrongState { state: pb::AlertState::Unspecified as i32 };

fn check_version(current: u64, expected: u64) -> Applied<()> {
    match (current, expected) {
        (current, expected) if current == expected => Ok(()),
        (0, _) => Err(Rejection::NotFound.into()),
        (_, 0) => Err(Rejection::AlreadyExists.into()),
        (current, _) => Err(Rejection::VersionConflict { current }.into()),
    }
}

pub(crate) fn put_agreement(step: &mut Context<'_, '_>, agreement: &[u8], expected_version: u64) -> Applied {
    let mut agreement = pb::Agreement::decode(agreement).map_err(undecodable)?;
    step.check_rules()?;
    let current = read_agreement(step.writer.view(), &agreement.id)?;
    check_version(current.as_ref().map_or(0, |current| current.version), expected_version)?;
    match &current {
        Some(current) if current.state() == pb::AgreementState::Ended => {
            return Err(AGREEMENT_ENDED.into());
        }
        // Its state changes by suspend, resume and end alone.
        Some(current) => (agreement.state, agreement.purge_proof) = (current.state, current.purge_proof.clone()),
        None => (agreement.state, agreement.purge_proof) = (pb::AgreementState::Active as i32, None),
    }
    (agreement.ended_at, agreement.purged_copies) = (None, Vec::new());
    if has_duties(step)? {
        complete_terms(&mut agreement, current.as_ref(), step.now_ms())?;
        let has_passed = |at_ms: Option<u64>| at_ms.is_some_and(|at_ms| at_ms <= step.now_ms());
        // Without its sources, a lapsed agreement would no longer hide their alerts.
        if has_passed(current.as_ref().and_then(lapses_ms))
            && has_passed(field_ms(&agreement.valid_until))
            && read_command_level(step.writer.view())? >= RENEWAL_LEVEL
        {
            return Err(invalid("agreement.valid_until", IS_PAST));
        }
        received::check_claims(step, &agreement, current.as_ref())?;
    } else {
        // An older release drops these fields when it decodes the command.
        (agreement.received, agreement.purge_within) = (None, None);
    }
    hit_notices::follow_terms(step, &agreement)?;
    store_agreement(step, agreement, expected_version)
}

fn has_duties(step: &Context<'_, '_>) -> Result<bool, ViewError> {
    Ok(read_command_level(step.writer.view())? >= AGREEMENT_DUTIES_LEVEL)
}

/// Fills in the terms that a write leaves out. A client of an older release does not know them, and must not clear them.
fn complete_terms(agreement: &mut pb::Agreement, current: Option<&pb::Agreement>, now_ms: u64) -> Applied<()> {
    if agreement.received.is_none() {
        agreement.received = current.and_then(|current| current.received.clone());
    }
    agreement.purge_within = agreement.purge_within.or(current.and_then(|current| current.purge_within));
    if lapses_ms(agreement).is_some_and(|at_ms| at_ms <= now_ms) {
        // A mistyped date must not erase anything.
        return Err(invalid("agreement.valid_until", IS_PAST));
    }
    Ok(())
}

/// When the received sources of an agreement are hidden. One without any only falls out of force, and never ends.
fn lapses_ms(agreement: &pb::Agreement) -> Option<u64> {
    let ends = agreement.state() != pb::AgreementState::Ended && !received_systems(agreement).is_empty();
    field_ms(&agreement.valid_until).filter(|_| ends)
}

/// When an agreement ends by itself, unless it is renewed.
fn ends_ms(agreement: &pb::Agreement, level: u32) -> Option<u64> {
    let at_ms = lapses_ms(agreement)?;
    if level < RENEWAL_LEVEL { Some(at_ms) } else { field_ms(&purge::order(agreement, Some(at_ms), 0).proof_due_at) }
}

/// Ends the agreements that can no longer be renewed. Returns true if there were any.
pub(crate) fn end_lapsed(step: &mut Context<'_, '_>) -> Applied<bool> {
    let (mut has_ended, level) = (false, read_command_level(step.writer.view())?);
    for mut agreement in read_agreements(step.writer.view())? {
        if let Some(at_ms) = ends_ms(&agreement, level).filter(|at_ms| *at_ms <= step.now_ms()) {
            let ended_at = if level < RENEWAL_LEVEL { agreement.valid_until } else { Some(from_ms(at_ms)) };
            (agreement.state, agreement.ended_at) = (pb::AgreementState::Ended as i32, ended_at);
            let version = agreement.version;
            store_agreement(step, agreement, version)?;
            has_ended = true;
        }
    }
    Ok(has_ended)
}

pub(crate) fn store_agreement(step: &mut Context<'_, '_>, mut agreement: pb::Agreement, version: u64) -> Applied {
    agreement.version = version + 1;
    let meta = &mut step.writer.meta;
    meta.revision += 1;
    meta.agreements_revision = meta.revision;
    step.writer.tell(Change::Agreement { id: agreement.id.clone() });
    step.writer.set(Family::Agreements, family::agreement(&agreement.id), Some(agreement.encode_to_vec()))?;
    received::refresh(step.writer)?;
    crate::state::exchange::copies::review(step.writer, step.rules, &agreement)?;
    let outcome = if version == 0 { Outcome::Created } else { Outcome::Changed };
    Ok(step.done(NO_ID, version + 1, agreement.state, outcome))
}

pub(crate) fn set_agreement_state(
    step: &mut Context<'_, '_>,
    id: &str,
    state: i32,
    purge_proof: Option<&[u8]>,
) -> Applied {
    let mut agreement = read_agreement(step.writer.view(), id)?.ok_or(Rejection::NotFound)?;
    if agreement.state == state && purge_proof.is_none() {
        return Ok(step.done(NO_ID, agreement.version, state, Outcome::Unchanged));
    }
    if agreement.state() == pb::AgreementState::Ended && state != pb::AgreementState::Ended as i32 {
        return Err(AGREEMENT_ENDED.into());
    }
    let has_duties = has_duties(step)?;
    if has_duties && state == pb::AgreementState::Ended as i32 && agreement.state != state {
        agreement.ended_at = Some(from_ms(step.now_ms()));
    }
    agreement.state = state;
    if let Some(proof) = purge_proof {
        let proof = pb::PurgeProof::decode(proof).map_err(undecodable)?;
        match step.caller.filter(|caller| has_duties && caller.role == Role::Partner) {
            Some(partner) => purge::add_proof(step.writer.view(), &mut agreement, partner, proof, step.now_ms())?,
            None => agreement.purge_proof = Some(proof),
        }
    }
    let version = agreement.version;
    store_agreement(step, agreement, version)
}

pub(crate) fn put_rules(step: &mut Context<'_, '_>, rules: &[u8], expected_version: u64) -> Applied {
    let mut rules = pb::Rules::decode(rules).map_err(undecodable)?;
    let kind = rule_kind(&rules);
    step.check_rules()?;
    check_version(version_of(step.rules, kind), expected_version)?;
    rules.version = expected_version + 1;
    let meta = &mut step.writer.meta;
    meta.revision += 1;
    meta.rules_revision = meta.revision;
    step.writer.tell(Change::Rules { kind: kind as i32 });
    if let Some(pb::rules::Rules::SearchProfile(profile)) = &rules.rules {
        let next = Some(profile.normaliser_version)
            .filter(|version| *version != step.rules.search_profile().normaliser_version);
        if next != step.rules.next_normaliser() {
            // What was built for another next profile is no longer written by apply: it is out of date from here on.
            step.writer.set(Family::Sys, sys::INDEX_BUILD.to_vec(), None)?;
        }
        let waiting = next.map(|_| rules.encode_to_vec());
        let waits = waiting.is_some();
        step.writer.set(Family::Rules, family::next_rules(kind as i32), waiting)?;
        if waits {
            return Ok(step.done(NO_ID, rules.version, 0, Outcome::Changed));
        }
    }
    step.writer.set(Family::Rules, family::rules(kind as i32), Some(rules.encode_to_vec()))?;
    Ok(step.done(NO_ID, rules.version, 0, Outcome::Changed))
}

/// Puts the next search profile into force. A profile that was replaced or withdrawn meanwhile stays out.
pub(crate) fn switch_normaliser(step: &mut Context<'_, '_>, version: u32) -> Applied {
    let Some(next) = step.rules.next_profile().filter(|_| step.rules.next_normaliser() == Some(version)) else {
        return Ok(step.writer.done_without_id(Outcome::Unchanged));
    };
    step.writer.caches.normalisers.require(version).map_err(|error| ViewError(error.to_string()))?;
    // Whoever applies entries completes the index first. Searches must never meet half of one.
    let build = IndexBuild::read(step.writer.view())?;
    if !build.is_some_and(|build| build.normaliser == version && build.complete) {
        return Err(ViewError(format!("cannot switch to normaliser {version}: its index is not complete")).into());
    }
    let kind = pb::RuleKind::SearchProfile as i32;
    let meta = &mut step.writer.meta;
    meta.revision += 1;
    meta.rules_revision = meta.revision;
    step.writer.tell(Change::Rules { kind });
    step.writer.set(Family::Rules, family::rules(kind), Some(next.encode_to_vec()))?;
    step.writer.set(Family::Rules, family::next_rules(kind), None)?;
    step.writer.set(Family::Sys, sys::INDEX_BUILD.to_vec(), None)?;
    Ok(step.done(NO_ID, next.version, 0, Outcome::Changed))
}

pub(crate) fn version_of(rules: &RuleSet, kind: pb::RuleKind) -> u64 {
    let versions = rules.versions();
    match kind {
        pb::RuleKind::CodeLists => versions.code_lists,
        pb::RuleKind::Retention => versions.retention,
        pb::RuleKind::Compatibility => versions.compatibility,
        pb::RuleKind::SearchProfile => rules.next_profile().map_or(versions.search_profile, |next| next.version),
        pb::RuleKind::MinimumFields => versions.minimum_fields,
        pb::RuleKind::LiveSources => rules.live_sources_version(),
        pb::RuleKind::Unspecified => 0,
    }
}

/// One agreement, whatever its state.
pub fn read_agreement(view: &dyn View, id: &str) -> Result<Option<pb::Agreement>, ViewError> {
    let bytes = view.get(Family::Agreements, &family::agreement(id))?;
    bytes.map(|bytes| decode_agreement(&bytes)).transpose()
}

/// Every agreement, by id.
pub fn read_agreements(view: &dyn View) -> Result<Vec<pb::Agreement>, ViewError> {
    let mut agreements = Vec::new();
    scan_prefix(view, Family::Agreements, b"", |_, value| {
        agreements.push(decode_agreement(value)?);
        Ok(true)
    })?;
    Ok(agreements)
}

/// When the next agreement begins or lapses; 0 while received sources have work pending.
pub(crate) fn next_agreement_ms(view: &dyn View) -> Result<Option<u64>, ViewError> {
    let now_ms = Meta::read(view)?.time_ms;
    let agreements = read_agreements(view)?;
    if received::has_work(view, &agreements, now_ms)? {
        return Ok(Some(0));
    }
    let begin = agreements.iter().filter_map(|agreement| field_ms(&agreement.valid_from));
    let level = read_command_level(view)?;
    let ends = agreements.iter().filter_map(|it| ends_ms(it, level));
    Ok(begin.chain(agreements.iter().filter_map(lapses_ms)).filter(|at_ms| *at_ms > now_ms).chain(ends).min())
}

fn decode_agreement(bytes: &[u8]) -> Result<pb::Agreement, ViewError> {
    pb::Agreement::decode(bytes).map_err(|error| ViewError(format!("agreement: {error}")))
}

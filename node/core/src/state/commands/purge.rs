//! The order to purge that follows the end of an agreement, and the partner's proofs.

use crate::{
    alert::{
        Agreement, Caller,
        time::{LATEST_MS, field_ms, from_ms},
    },
    limits::{LIST_ITEMS_MAX, PURGE_WITHIN_DEFAULT_S},
    pb,
    state::{View, command::Rejection, context::Applied, read_acknowledgements},
};

/// The partner's order to purge, if the agreement has ended.
pub fn purge_order(agreement: &pb::Agreement, now_ms: u64) -> Option<pb::PurgeOrder> {
    (agreement.state() == pb::AgreementState::Ended).then(|| order(agreement, field_ms(&agreement.ended_at), now_ms))
}

/// An order that was given at `ordered_ms`. If that is unknown, the proof is due at once.
pub(crate) fn order(agreement: &pb::Agreement, ordered_ms: Option<u64>, now_ms: u64) -> pb::PurgeOrder {
    let within_s = agreement.purge_within.map_or(PURGE_WITHIN_DEFAULT_S, |within| within.seconds);
    let within_ms = within_s.unsigned_abs().saturating_mul(1000);
    let due_ms = ordered_ms.map(|at_ms| at_ms.saturating_add(within_ms).min(LATEST_MS));
    pb::PurgeOrder {
        agreement_id: agreement.id.clone(),
        proof_due_at: due_ms.map(from_ms),
        is_overdue: agreement.purge_proof.is_none() && due_ms.is_none_or(|due_ms| due_ms <= now_ms),
    }
}

/// Records one system's proof before feature version 3.
/// The agreement has its proof once every system that acknowledged the feed has sent one.
pub(super) fn add_proof(
    view: &dyn View,
    agreement: &mut pb::Agreement,
    caller: &Caller,
    proof: pb::PurgeProof,
    now_ms: u64,
) -> Applied<()> {
    let is_of =
        |copy: &pb::PurgedCopy, caller: &Caller| copy.authority == caller.authority && copy.system == caller.system;
    let proof = Some(pb::PurgeProof { stated_at: Some(from_ms(now_ms)), ..proof });
    // A proof is evidence, so a later one never replaces it.
    if agreement.purged_copies.iter().any(|copy| is_of(copy, caller)) {
        return Ok(());
    }
    if agreement.purged_copies.len() >= LIST_ITEMS_MAX {
        return Err(Rejection::LimitReached { what: "proofs of purge for one agreement".into() }.into());
    }
    let (authority, system) = (caller.authority.clone(), caller.system.clone());
    agreement.purged_copies.push(pb::PurgedCopy { authority, system, proof: proof.clone() });
    let terms = Agreement::new(agreement);
    let is_complete = read_acknowledgements(view, &agreement.id)?
        .iter()
        .filter(|(keeper, _)| terms.is_for(keeper))
        .all(|(keeper, _)| agreement.purged_copies.iter().any(|copy| is_of(copy, keeper)));
    if is_complete && agreement.purge_proof.is_none() {
        agreement.purge_proof = proof;
    }
    Ok(())
}

//! The register of partners' copies. Each copy owes its own proof of purge once it has lost its right.

use prost::Message;
use serde::{Deserialize, Serialize};

use super::read;
use crate::{
    alert::{
        Agreement, Caller, RuleSet,
        time::{field_ms, from_ms},
    },
    codec,
    limits::LIST_ITEMS_MAX,
    pb,
    state::{
        EXCHANGE_LEVEL, View, ViewError,
        command::Rejection,
        commands::{policy, purge},
        context::{Applied, Context, undecodable},
        family::{self, Family},
        read_acknowledgements, read_agreement, read_command_level,
        writer::Writer,
    },
};

/// Copies under one agreement. At this limit, a new one replaces the oldest that is purged.
const COPIES_MAX: usize = 256;

/// One copy that a partner holds or held.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NationalCopy {
    pub holder: Caller,
    /// Empty for what the holder took without registering an id.
    pub id: String,
    registered_ms: u64,
    /// When it lost its right.
    ordered_ms: Option<u64>,
    /// An encoded `pb::PurgeProof`.
    proof: Option<Vec<u8>>,
}

impl NationalCopy {
    /// True if `caller` holds it and has not purged it.
    pub fn is_held_by(&self, caller: &Caller) -> bool {
        self.holder == *caller && self.proof.is_none()
    }

    /// `pb::RegisteredCopy::name`.
    pub fn name(&self) -> String {
        format!("{}/{}/{}", self.holder.authority, self.holder.system, self.id).trim_end_matches('/').to_owned()
    }

    /// The order that applies if it has lost its right.
    pub fn order(&self, agreement: &pb::Agreement, now_ms: u64) -> pb::PurgeOrder {
        purge::order(agreement, self.ordered_ms.or(field_ms(&agreement.ended_at)), now_ms)
    }

    /// Its state. A proof for the whole agreement counts for every copy.
    pub fn to_proto(&self, agreement: &pb::Agreement, rules: &RuleSet, now_ms: u64) -> pb::RegisteredCopy {
        let proof = self.proof.as_deref().and_then(|bytes| Message::decode(bytes).ok());
        let proof = proof.or_else(|| agreement.purge_proof.clone());
        let is_ordered = proof.is_none() && !may_hold_copy(&self.holder, agreement, rules);
        let order = is_ordered.then(|| self.order(agreement, now_ms));
        pb::RegisteredCopy { name: self.name(), registered_at: Some(from_ms(self.registered_ms)), order, proof }
    }
}

/// False if the partner's system must purge its copies. A suspension only locks them.
pub fn may_hold_copy(holder: &Caller, agreement: &pb::Agreement, rules: &RuleSet) -> bool {
    agreement.state() != pb::AgreementState::Ended
        && Agreement::new(agreement).is_for(holder)
        && rules.allows_bulk_copy(holder)
}

fn is_of(purged: &pb::PurgedCopy, holder: &Caller) -> bool {
    purged.authority == holder.authority && purged.system == holder.system
}

/// The registered copies, and an unnamed one for each other system that has acknowledged the feed.
pub fn read_copies(view: &dyn View, agreement: &pb::Agreement) -> Result<Vec<NationalCopy>, ViewError> {
    let mut copies: Vec<NationalCopy> = read(view, Family::Rules, &family::copies(&agreement.id))?.unwrap_or_default();
    for (holder, acknowledged) in read_acknowledgements(view, &agreement.id)? {
        if copies.iter().all(|copy| copy.holder != holder) {
            let purged = agreement.purged_copies.iter().find(|purged| is_of(purged, &holder));
            let proof = purged.and_then(|purged| purged.proof.as_ref()).map(Message::encode_to_vec);
            let registered_ms = acknowledged.since_ms;
            copies.push(NationalCopy { holder, id: String::new(), registered_ms, ordered_ms: None, proof });
        }
    }
    Ok(copies)
}

fn store(writer: &mut Writer<'_>, agreement: &pb::Agreement, copies: &[NationalCopy]) -> Result<(), ViewError> {
    writer.set(Family::Rules, family::copies(&agreement.id), (!copies.is_empty()).then(|| codec::encode(&copies)))
}

/// Starts the deadline of each copy that has lost its right, and stops that of each copy that has regained it.
pub(in crate::state) fn review(
    writer: &mut Writer<'_>,
    rules: &RuleSet,
    agreement: &pb::Agreement,
) -> Result<(), ViewError> {
    if read_command_level(writer.view())? < EXCHANGE_LEVEL {
        return Ok(());
    }
    let mut copies = read_copies(writer.view(), agreement)?;
    let lost_ms = field_ms(&agreement.ended_at).unwrap_or(writer.meta.time_ms);
    for copy in &mut copies {
        copy.ordered_ms = (!may_hold_copy(&copy.holder, agreement, rules)).then(|| copy.ordered_ms.unwrap_or(lost_ms));
    }
    store(writer, agreement, &copies)
}

pub(super) fn register(
    step: &mut Context<'_, '_>,
    agreement: &str,
    holder: Caller,
    id: String,
    was_unnamed: bool,
) -> Applied<()> {
    let agreement = read_agreement(step.writer.view(), agreement)?.ok_or(Rejection::NotFound)?;
    let mut copies = read_copies(step.writer.view(), &agreement)?;
    if copies.iter().any(|copy| copy.is_held_by(&holder) && copy.id == id) {
        return Ok(());
    }
    copies.retain(|copy| copy.holder != holder || !(copy.id == id || was_unnamed && copy.id.is_empty()));
    if copies.len() >= COPIES_MAX {
        let purged = copies.iter().position(|copy| copy.proof.is_some());
        copies.remove(purged.ok_or(Rejection::LimitReached { what: "copies under one agreement".into() })?);
    }
    copies.push(NationalCopy { holder, id, registered_ms: step.now_ms(), ordered_ms: None, proof: None });
    Ok(store(step.writer, &agreement, &copies)?)
}

/// An ended agreement has its proof once every copy has one. A later proof never replaces an earlier one.
pub(super) fn prove(
    step: &mut Context<'_, '_>,
    agreement: &str,
    holder: &Caller,
    id: &str,
    proof: &[u8],
) -> Applied<()> {
    let before = read_agreement(step.writer.view(), agreement)?.ok_or(Rejection::NotFound)?;
    let stated_at = Some(from_ms(step.now_ms()));
    let proof = pb::PurgeProof { stated_at, ..Message::decode(proof).map_err(undecodable)? };
    let mut copies = read_copies(step.writer.view(), &before)?;
    if let Some(copy) = copies.iter_mut().find(|copy| copy.is_held_by(holder) && copy.id == id) {
        copy.proof = Some(proof.encode_to_vec());
    }
    store(step.writer, &before, &copies)?;
    if before.state() != pb::AgreementState::Ended || copies.iter().any(|copy| copy.is_held_by(holder)) {
        return Ok(());
    }
    let mut agreement = before.clone();
    let purged = &mut agreement.purged_copies;
    if purged.len() < LIST_ITEMS_MAX && !purged.iter().any(|purged| is_of(purged, holder)) {
        let (authority, system) = (holder.authority.clone(), holder.system.clone());
        purged.push(pb::PurgedCopy { authority, system, proof: Some(proof.clone()) });
    }
    if copies.iter().all(|copy| copy.proof.is_some()) {
        agreement.purge_proof.get_or_insert(proof);
    }
    if agreement != before {
        policy::store_agreement(step, agreement, before.version)?;
    }
    Ok(())
}

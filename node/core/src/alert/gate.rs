//! Decides whether our agreements allow calls to a live or followed source.

use super::{Agreement, party, received_systems};
use crate::pb;

/// The agreements that govern one source: those that name it as received, or else all with its party.
#[derive(Debug, Clone, Default)]
pub struct Gate(Vec<(Agreement, pb::AgreementState)>);

/// What a [`Gate`] allows at one time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Passage<'a> {
    Open,
    /// This agreement is suspended or outside its validity.
    Closed(&'a str),
    /// This agreement has ended, and none replaces it.
    Ended(&'a str),
}

impl Gate {
    pub fn of(source: &pb::LiveSource, agreements: &[pb::Agreement]) -> Self {
        let code = |party: &Option<pb::Party>| party.as_ref().map(|party| party::canonical(&party.code));
        let names = |it: &pb::Agreement| received_systems(it).iter().any(|it| it.eq_ignore_ascii_case(&source.name));
        let is_named = agreements.iter().any(names);
        let governs = |it: &&pb::Agreement| if is_named { names(it) } else { code(&it.partner) == code(&source.party) };
        Self(agreements.iter().filter(governs).map(|it| (Agreement::new(it), it.state())).collect())
    }

    /// False if no agreement governs the source. It is then always open.
    pub fn is_governed(&self) -> bool {
        !self.0.is_empty()
    }

    /// One suspended agreement closes the gate, even if another is in force.
    pub fn passage(&self, now_ms: u64) -> Passage<'_> {
        let first = |wanted| self.0.iter().find(|(_, state)| *state == wanted).map(|(terms, _)| terms.id.as_str());
        if let Some(id) = first(pb::AgreementState::Suspended) {
            return Passage::Closed(id);
        }
        if self.0.iter().any(|(terms, _)| terms.in_force(now_ms)) {
            return Passage::Open;
        }
        let closed = first(pb::AgreementState::Active).map(Passage::Closed);
        closed.or(first(pb::AgreementState::Ended).map(Passage::Ended)).unwrap_or(Passage::Open)
    }
}

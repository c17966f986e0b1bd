//! Before feature version 5, a state has no two-officer rule and no officer policy, and a restriction ends with its
//! alert. So a state from before that upgrade takes the version if the cluster had reached it, and something that stays
//! in force needs it.

use super::{LaterLog, Withdrawal, keep::Step};
use crate::{
    alert::StoredAlert,
    state::{
        APPROVAL_LEVEL, CALLERS_LEVEL, Erasure, Meta, RESTRICTIONS_LEVEL, ViewError,
        alerts::Loaded,
        command::{Batch, Command, Proposal},
        decisions::is_restricted,
        family::Family,
        read_command_level,
    },
};

const LEVEL: u32 = RESTRICTIONS_LEVEL;
const _: () = assert!(APPROVAL_LEVEL == LEVEL && CALLERS_LEVEL == LEVEL);

/// What the later epochs have shown so far.
#[derive(Debug, Default)]
#[doc(hidden)]
pub struct Upgrade {
    /// They have the feature version, and the restored state does not.
    is_reached: bool,
    erases_restricted: bool,
}

impl Upgrade {
    fn proposal() -> Proposal {
        Proposal { caller: None, request: None, rules_revision: 0, command: Command::Enable { level: LEVEL } }
    }

    /// For an empty log, because an epoch does not repeat the upgrade of an earlier one.
    pub fn begin(&self, log: &mut LaterLog<'_>) -> Result<(), ViewError> {
        log.add(Batch { proposed_at_ms: 0, proposals: Vec::from_iter(self.is_reached.then(Self::proposal)) })
    }

    /// For a complete log.
    pub fn note(&mut self, log: &LaterLog<'_>, erasures: &[Erasure]) -> Result<(), ViewError> {
        let base = log.base;
        self.is_reached |= read_command_level(base)? < LEVEL && read_command_level(&log.latest)? >= LEVEL;
        let now_ms = Meta::read(base)?.time_ms;
        for erasure in erasures.iter().filter(|_| self.is_reached) {
            if let Some(bytes) = base.get(Family::Alerts, erasure.id.as_bytes())? {
                let last = Loaded::new(base, StoredAlert::decode(&bytes)?)?.last_content(base, erasure.id)?;
                self.erases_restricted |= last.is_some_and(|it| is_restricted(&it, now_ms));
            }
        }
        Ok(())
    }

    /// The proposal to apply before the kept withdrawals and the erasures, if any.
    pub fn needed_by(&self, kept: &[Withdrawal]) -> Option<Proposal> {
        let needs =
            |it: &Withdrawal| matches!(it.step, Step::Restrict(..) | Step::ApprovalRule(_) | Step::OfficerPolicy(_));
        (self.is_reached && (self.erases_restricted || kept.iter().any(needs))).then(Self::proposal)
    }
}

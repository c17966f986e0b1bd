//! The execution context of a command (writer, rules and caller), and its permission checks.

use prost::Message;

use super::{
    ViewError, alerts,
    alerts::Loaded,
    command::{Answer, Done, Outcome, Rejection},
    family::Family,
    writer::Writer,
};
use crate::{
    alert::{
        AlertId, Caller, RecordError, RuleSet, Sight, StoredAlert, Viewer,
        lifecycle::{Next, Step, WrongState, transition},
        party,
    },
    codec::CodecError,
    pb,
};

/// One command in the making.
pub(super) struct Context<'w, 'a> {
    pub writer: &'w mut Writer<'a>,
    pub rules: &'w RuleSet,
    /// `None`: the store itself.
    pub caller: Option<&'w Caller>,
    /// The command was validated under other rules than those in force.
    pub rules_changed: bool,
}

/// A rejection, or a state that cannot be read.
pub(super) enum Refusal {
    Rejected(Rejection),
    Broken(ViewError),
}

impl Refusal {
    /// Another rejection in place of this one. A state that cannot be read stays what it is: the node stops.
    pub fn told_as(self, other: Rejection) -> Self {
        match self {
            Self::Rejected(_) => Self::Rejected(other),
            broken @ Self::Broken(_) => broken,
        }
    }
}

/// What executing a command, or a part of one, comes to.
pub(super) type Applied<T = Done> = Result<T, Refusal>;

impl From<ViewError> for Refusal {
    fn from(error: ViewError) -> Self {
        Self::Broken(error)
    }
}

impl From<Rejection> for Refusal {
    fn from(rejection: Rejection) -> Self {
        Self::Rejected(rejection)
    }
}

impl From<RecordError> for Refusal {
    fn from(error: RecordError) -> Self {
        Self::Broken(error.into())
    }
}

impl From<CodecError> for Refusal {
    fn from(error: CodecError) -> Self {
        Self::Broken(error.into())
    }
}

impl From<WrongState> for Refusal {
    fn from(error: WrongState) -> Self {
        Self::Rejected(Rejection::WrongState { state: error.state as i32 })
    }
}

/// Bytes that the leader made do not decode: the log is of another version. The node stops.
pub(super) fn undecodable(error: prost::DecodeError) -> Refusal {
    Refusal::Broken(ViewError(format!("cannot decode a command: {error}")))
}

/// An answer for the caller, or an error that stops the node.
pub(super) fn answered(applied: Applied) -> Result<Answer, ViewError> {
    match applied {
        Ok(done) => Ok(Ok(done)),
        Err(Refusal::Rejected(rejection)) => Ok(Err(rejection)),
        Err(Refusal::Broken(error)) => Err(error),
    }
}

/// A field of the request that is wrong in the light of the state.
pub(super) fn invalid(field_path: &str, message: &str) -> Refusal {
    Rejection::Invalid { field_path: field_path.into(), message: message.into() }.into()
}

/// Refuses a list that has grown beyond so many entries or bytes.
pub(super) fn check_length<M: Message>(list: &[M], entries_max: usize, bytes_max: usize, what: &str) -> Applied<()> {
    let bytes: usize = list.iter().map(M::encoded_len).sum();
    if list.len() > entries_max || bytes > bytes_max {
        return Err(Rejection::LimitReached { what: what.into() }.into());
    }
    Ok(())
}

/// Canonical party and authority of the owner that `alert` names; empty where it names none.
pub(super) fn owner_of(alert: &pb::Alert) -> (String, &str) {
    let owner = alert.core.as_ref().and_then(|core| core.owner.as_ref());
    let party = owner.and_then(|owner| owner.party.as_ref()).map_or("", |party| party.code.as_str());
    let authority = owner.and_then(|owner| owner.authority.as_ref()).map_or("", |code| code.value.as_str());
    (party::canonical(party), authority)
}

impl Context<'_, '_> {
    pub fn now_ms(&self) -> u64 {
        self.writer.meta.time_ms
    }

    pub fn done(&self, id: AlertId, version: u64, state: i32, outcome: Outcome) -> Done {
        self.writer.done(id, version, state, outcome)
    }

    /// The answer about an alert as it stands after all that followed from its change: one that waited for it may
    /// outrank it by now.
    pub fn done_as_stored(&self, id: AlertId, outcome: Outcome) -> Applied {
        let bytes = self.writer.get(Family::Alerts, id.as_bytes())?.ok_or(Rejection::NotFound)?;
        let header = StoredAlert::decode_header(&bytes)?;
        Ok(self.done(id, header.version, header.state, outcome))
    }

    /// The alert, if the caller may take this step with it from the state it is in, and `expected_version` (0 = any)
    /// is current.
    pub fn load_for(&self, id: AlertId, expected_version: u64, step: Step) -> Applied<(Loaded, Next)> {
        let loaded = self.load_owned(id)?;
        if expected_version != 0 && expected_version != loaded.version() {
            return Err(Rejection::VersionConflict { current: loaded.version() }.into());
        }
        let next = transition(loaded.state(), step)?;
        if matches!(step, Step::Update | Step::TransferOwner | Step::WithdrawConsent) {
            super::approval::refuse_edit(self.writer.view(), id, &loaded.alert)?;
        }
        Ok((loaded, next))
    }

    /// The alert, if it is the caller's to change. One it may not see is not found.
    pub fn load_owned(&self, id: AlertId) -> Applied<Loaded> {
        let loaded = alerts::load(self.writer, id)?.ok_or(Rejection::NotFound)?;
        self.check_owned(&loaded)?;
        Ok(loaded)
    }

    /// It is the caller's to change.
    pub fn check_owned(&self, loaded: &Loaded) -> Applied<()> {
        let Some(caller) = self.caller else { return Ok(()) };
        let viewer = Viewer::of_authority(caller.clone(), None, self.rules);
        if viewer.owns(&loaded.label) {
            Ok(())
        } else if viewer.sight(&loaded.label) == Sight::Hidden {
            Err(Rejection::NotFound.into())
        } else {
            Err(Rejection::NotOwner.into())
        }
    }

    /// The caller may keep alerts of the owner that `alert` names.
    pub fn check_owner_named(&self, alert: &pb::Alert) -> Applied<()> {
        let (party, authority) = owner_of(alert);
        if self.may_keep(&party, authority) { Ok(()) } else { Err(Rejection::NotOwner.into()) }
    }

    pub fn may_keep(&self, party: &str, authority: &str) -> bool {
        let Some(caller) = self.caller else { return true };
        // Only a gateway needs the rules, which are slower to consult.
        let keeps = |viewer: Viewer| viewer.keeps(party, authority);
        keeps(Viewer::new(caller.clone(), None)) || keeps(Viewer::of_authority(caller.clone(), None, self.rules))
    }

    /// Leaves it to the leader to validate again when the rules have changed since it did: nodes of two releases would
    /// not all find the same faults.
    pub fn check_rules(&self) -> Applied<()> {
        if self.rules_changed { Err(Rejection::RulesChanged.into()) } else { Ok(()) }
    }
}

//! Stores withdrawals in a restored state, through the handlers of the original commands.

use std::collections::BTreeSet;

use prost::Message;

use crate::{
    alert::{
        AlertId, Caller, Role,
        lifecycle::{self, transition},
    },
    pb,
    state::{
        Caches, View, ViewError, Write, alerts, approval, callers,
        commands::{
            policy::{put_rules, store_agreement, version_of},
            sources,
        },
        context::{Applied, Context, Refusal, undecodable},
        exchange, read_agreement, restrictions, revocations, rule_kind,
        writer::Writer,
    },
};

/// The values of [`Withdrawal::kind`].
pub const KINDS: [&str; 6] = ["rules", "updates", "restrictions", "cancellations", "agreements", "revocations"];

#[derive(Debug)]
pub(super) enum Step {
    Rules(pb::Rules),
    ExchangeRules(pb::ExchangeRules),
    /// The categories that need two officers.
    ApprovalRule(BTreeSet<String>),
    Content(AlertId, Vec<u8>),
    Restrict(AlertId, Box<pb::Restriction>),
    Cancel {
        id: AlertId,
        reason: String,
        by: String,
    },
    /// Leaves the state as it is.
    Terms(Box<pb::Agreement>),
    /// Takes the state, and leaves the terms unless it ends the agreement.
    Close(Box<pb::Agreement>),
    SuspendSource,
    /// With the issuer.
    Revoke(Vec<u8>),
    /// With the Raft id of a removed member.
    Bar(u64),
    /// Removes or replaces the added caller of this name.
    Caller(String, Option<Box<pb::AddedCaller>>),
    OfficerPolicy(pb::OfficerPolicy),
}

/// One change that has withdrawn access.
#[derive(Debug)]
pub struct Withdrawal {
    /// An alert's or agreement's id, a source, a kind of rules, a caller or a serial number. It has no personal data.
    pub name: String,
    /// For an alert: its last change.
    pub detail: String,
    /// It also grants access or changes the subject, or the cancelled alert was issued again. Neither choice is safe.
    pub is_mixed: bool,
    pub(super) step: Step,
    pub(super) at_ms: u64,
}

impl Withdrawal {
    pub fn kind(&self) -> &'static str {
        KINDS[match self.step {
            Step::Rules(_) | Step::ExchangeRules(_) | Step::ApprovalRule(_) | Step::OfficerPolicy(_) => 0,
            Step::Content(..) => 1,
            Step::Restrict(..) => 2,
            Step::Cancel { .. } => 3,
            Step::Terms(_) | Step::Close(_) | Step::SuspendSource => 4,
            Step::Revoke(_) | Step::Bar(_) | Step::Caller(..) => 5,
        }]
    }

    fn store(&self, step: &mut Context<'_, '_>) -> Applied<()> {
        // Its parent's cancellation, or that of another epoch, may have come first.
        if let Step::Content(id, _) | Step::Restrict(id, _) | Step::Cancel { id, .. } = self.step
            && alerts::load(step.writer, id)?.is_none_or(|it| it.is_ended())
        {
            if let Step::Restrict(_, restriction) = &self.step
                && alerts::load(step.writer, id)?.is_some()
            {
                restrictions::restrict_ended(step, id, 0, restriction)?;
            }
            return Ok(());
        }
        match &self.step {
            Step::Rules(rules) => {
                put_rules(step, &rules.encode_to_vec(), version_of(step.rules, rule_kind(rules))).map(drop)
            }
            Step::ExchangeRules(rules) => {
                let rules = pb::ExchangeRules { version: step.rules.exchange().version, ..rules.clone() };
                exchange::put_rules(step, &rules.encode_to_vec())
            }
            Step::ApprovalRule(categories) => approval::put_rule(step, categories).map(drop),
            Step::Content(id, content) => {
                let (loaded, alert) = (step.load_owned(*id)?, pb::Alert::decode(&content[..]).map_err(undecodable)?);
                if alerts::ends_ms(&alert) <= Some(step.now_ms()) {
                    return step.cancel(*id, 0, "expired", "").map(drop);
                }
                let next = transition(loaded.state(), lifecycle::Step::Update)?;
                step.replace(*id, (&loaded, &loaded.alert), next, content.clone(), alert, "update").map(drop)
            }
            Step::Restrict(id, restriction) => step.restrict(*id, 0, &restriction.encode_to_vec(), None).map(drop),
            Step::Cancel { id, reason, by } => {
                let label = step.load_owned(*id)?.label;
                // A sync gives this reason. Its other changes are dropped, so the source equals neither list.
                for record in
                    step.rules.sources().iter().filter(|it| reason == "withdrawn" && it.covers(&label, step.rules))
                {
                    let (country, authority) = (step.rules.home().into(), record.authority.clone());
                    let keeper = Caller { country, authority, system: String::new(), role: Role::Bureau };
                    sources::doubt_later_sync(step, &keeper, &record.system, 0)?;
                }
                step.cancel(*id, 0, reason, by).map(drop)
            }
            Step::Terms(new) | Step::Close(new) => {
                use pb::AgreementState::{Ended, Suspended};
                let (current, new) = (read_agreement(step.writer.view(), &new.id)?, (**new).clone());
                let (version, state) = current.as_ref().map_or((0, Suspended), |it| (it.version, it.state()));
                let in_state = |it, state: pb::AgreementState| pb::Agreement { state: state.into(), ..it };
                match self.step {
                    _ if state == Ended => return Ok(()),
                    Step::Terms(_) => store_agreement(step, in_state(new, state), version),
                    _ if new.state() == Ended => {
                        // An end erases the sources that the agreement had just before.
                        store_agreement(step, in_state(new.clone(), Suspended), version)?;
                        store_agreement(step, new, version + 1)
                    }
                    _ => store_agreement(step, in_state(current.unwrap_or(new), Suspended), version),
                }
                .map(drop)
            }
            Step::SuspendSource => Ok(exchange::following::suspend(step.writer, &self.name)?),
            Step::Caller(name, caller) => {
                let version = callers::read_version(step.writer.view())?;
                // Another epoch may have removed it.
                let exists = callers::read_callers(step.writer.view())?.contains_key(name);
                let caller = caller.as_ref().filter(|_| exists).map(|it| it.encode_to_vec());
                callers::put_caller(step.writer, name, caller, version).map(drop)
            }
            Step::OfficerPolicy(policy) => {
                let version = callers::read_version(step.writer.view())?;
                callers::put_officer_policy(step.writer, Some(policy.encode_to_vec()), version).map(drop)
            }
            Step::Bar(node_id) => revocations::bar(step.writer, *node_id).map(drop),
            Step::Revoke(issuer) => revocations::revoke(step.writer, &self.name, issuer, false).map(drop),
        }
    }
}

/// The writes that put `withdrawals` into force. Fails if the state refuses one.
pub fn keep(base: &dyn View, caches: &mut Caches, withdrawals: &[Withdrawal]) -> Result<Vec<Write>, ViewError> {
    let mut writer = Writer::new(base, caches)?;
    for it in withdrawals {
        writer.meta.time_ms = writer.meta.time_ms.max(it.at_ms);
        let rules = writer.rules()?.ok_or_else(|| ViewError("the state has no rules".into()))?;
        match it.store(&mut Context { writer: &mut writer, rules: &rules, caller: None, rules_changed: false }) {
            Ok(()) => {}
            Err(Refusal::Broken(error)) => return Err(error),
            Err(Refusal::Rejected(rejection)) => {
                let name = &it.name;
                return Err(ViewError(format!(
                    "cannot keep the change of {name} ({rejection:?}): pass '--reopen {name}', and repeat it by hand"
                )));
            }
        }
    }
    Ok(writer.finish().0)
}

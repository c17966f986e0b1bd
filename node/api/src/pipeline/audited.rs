//! Puts the audit record of a write into its Raft entry, so that both commit together.

use std::time::Duration;

use alert_core::{
    alert::AlertId,
    audit::{PROPOSED, change_receipt},
    mutants::Mutant,
    pb,
    state::{
        command::{Command, Proposal},
        family,
        family::Family,
    },
};
use alert_runtime::{
    backend::{AuditEntry, Deadline, Leadership, Receipt, limit_request, record_of},
    limits::AUDIT_CARRIED_BYTES_MAX,
};
use prost::Message;

use super::write::changed;
use crate::{
    errors::ApiResult,
    pipeline::{api::Api, call::Call},
};

/// How long an administrative action waits for its record. Some actions must also work without a quorum.
const ANNOUNCE_TIMEOUT: Duration = Duration::from_secs(1);

/// The record that every command of one call carries.
#[derive(Debug)]
pub struct Carried {
    record: Vec<u8>,
    /// Set if no direct record follows a change, because the response says no more than this record.
    pub receipt: Option<Receipt>,
}

impl Api {
    /// Adds the call's record to `command`.
    pub(super) async fn with_record(&self, call: &Call, command: Command) -> ApiResult<Command> {
        // No caller sees a chunk before its attachment is sealed.
        if matches!(command, Command::PutAttachmentChunk { .. }) {
            return Ok(command);
        }
        let entry = |named| self.audit_entry(call, named, 0, tonic::Code::Ok);
        if call.carried.get().is_none() && Mutant::AuditNotReplicated.is_planted() {
            let _stage = call.trace.stage("audit");
            let named = Vec::from_iter(alert_of(&command).map(|id| changed(id, 0)));
            Box::pin(call.intent.get_or_try_init(|| self.audit_sink().record_intent(entry(named)))).await?;
            return Ok(command);
        }
        let linked = self.linked_alerts(call, &command).await?;
        let node = self.store().node();
        let carried = call.carried.get_or_init(|| {
            let (entry, is_whole) = (entry(linked), alert_of(&command).is_some() && !call.intent.initialized());
            let (at_ms, mut record) = (entry.at_ms, record_of(entry, &node.name));
            // The lines of an import are in the command already.
            limit_request(
                &mut record,
                if matches!(command.kind(), Command::Import { .. }) { 0 } else { AUDIT_CARRIED_BYTES_MAX },
            );
            let is_whole = is_whole && record.asked_hash.is_empty();
            let record = pb::AuditRecord { attempt: is_whole.into(), ..record }.encode_to_vec();
            Carried { receipt: is_whole.then(|| Receipt(change_receipt(at_ms, &record))), record }
        });
        let run = call.run.or(matches!(command.kind(), Command::Import { .. }).then_some(call.context.search_id));
        let command = match run.filter(|_| command.can_join_run()) {
            Some(run) => Command::InRun { run, command: Box::new(command) },
            None => command,
        };
        Ok(Command::Audited { node_id: node.node_id, record: carried.record.clone(), command: Box::new(command) })
    }

    /// Both ends of the link that a command makes or removes.
    async fn linked_alerts(&self, call: &Call, command: &Command) -> ApiResult<Vec<pb::AuditDisclosure>> {
        let link = match command {
            Command::Link { link, .. } => Some(link.clone()),
            Command::Unlink { id } => {
                Box::pin(self.here(call)).await?.handle.view.get(Family::Links, &family::link(*id))?
            }
            _ => None,
        };
        let ends = link
            .and_then(|link| pb::Link::decode(&link[..]).ok())
            .into_iter()
            .flat_map(|link| [link.alert_a, link.alert_b]);
        Ok(ends.filter_map(|id| id.parse().ok()).map(super::redact::told_of).collect())
    }

    /// Adds a record to a command that the store makes on its own.
    pub(crate) fn with_own_record(&self, entry: AuditEntry, command: Command) -> Command {
        let node = self.store().node();
        let record = pb::AuditRecord { attempt: 1, ..record_of(entry, &node.name) }.encode_to_vec();
        Command::Audited { node_id: node.node_id, record, command: Box::new(command) }
    }

    /// Proposes the record of an administrative action that changes replicated state. A membership entry cannot carry a
    /// record. But this entry precedes it in the log, so the action cannot commit without it.
    pub(crate) async fn announce(&self, call: &Call) -> ApiResult<()> {
        let leads = matches!(*self.store().leadership().borrow(), Leadership::Me { .. });
        if !leads || !call.operation.announced {
            return Ok(());
        }
        let (node, entry) = (self.store().node(), self.audit_entry(call, Vec::new(), 0, tonic::Code::Ok));
        let record =
            pb::AuditRecord { outcome: PROPOSED.into(), ..record_of(entry.clone(), &node.name) }.encode_to_vec();
        let command = Command::Audited { node_id: node.node_id, record, command: Box::new(Command::Tick) };
        let proposal = Proposal { caller: None, request: None, rules_revision: 0, command };
        let deadline = call.deadline.min(Deadline::now() + ANNOUNCE_TIMEOUT);
        if !matches!(self.store().propose(proposal, deadline).await, Ok(Ok(_))) {
            call.intent.get_or_try_init(|| self.audit_sink().record_intent(entry)).await?;
        }
        Ok(())
    }
}

/// The alert that the command changes, if that is known before it is applied.
fn alert_of(command: &Command) -> Option<AlertId> {
    match command.bare() {
        Command::Create { id, .. }
        | Command::Update { id, .. }
        | Command::Submit { id, .. }
        | Command::Approve { id, .. }
        | Command::VerifiedReview { id, .. }
        | Command::Reject { id, .. }
        | Command::Extend { id, .. }
        | Command::Restrict { id, .. }
        | Command::RestrictAll { id, .. }
        | Command::LiftRestriction { id, .. }
        | Command::Cancel { id, .. }
        | Command::Erase { id, .. }
        | Command::WithdrawConsent { id, .. }
        | Command::TransferOwner { id, .. } => Some(*id),
        Command::Exchange(command) => match **command {
            alert_core::state::exchange::ExchangeCommand::CloseReview { id, .. } => Some(id),
            _ => None,
        },
        _ => None,
    }
}

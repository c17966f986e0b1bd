//! Overlaps the two fsyncs of a write to one alert: its audit record is synced while the Raft log is.

use std::pin::pin;

use alert_core::{
    alert::AlertId,
    pb,
    state::command::{Command, Done},
};
use futures::{future::maybe_done, poll};

use super::{unary::Api, write::changed};
use crate::{
    api::{errors::ApiResult, request::call::Call},
    backend::Receipt,
};

impl Api {
    /// Proposes `command`. Returns when it is applied and an audit record that names its alert is durable.
    pub(super) async fn propose_audited(
        &self,
        call: &Call,
        rules_revision: u64,
        command: Command,
    ) -> ApiResult<(Done, pb::AnswerContext)> {
        let id = alert_of(&command);
        let mut proposed = pin!(maybe_done(self.propose(call, rules_revision, command)));
        // A write that is refused at once, as by a full queue, must not add work for the audit log.
        let _ = poll!(proposed.as_mut());
        let is_refused = proposed.as_mut().output_mut().is_some_and(|done| done.is_err());
        let id = id.filter(|_| !is_refused && call.begin_intent());
        let (intent, ()) = tokio::join!(biased; self.intend(call, id), proposed.as_mut());
        let done = proposed.take_output().expect("the join has completed the proposal")?;
        // A repeated create returns the id of its first attempt, which the intent does not name.
        if let Some(receipt) = intent.filter(|_| id == Some(done.id)) {
            let outcome = self.audit_entry(call, vec![changed(done.id, done.version)], done.revision, tonic::Code::Ok);
            if self.audit_sink().record_soon(outcome).is_ok() {
                call.begin_audit();
                let context = self.write_context(call, done.revision, receipt);
                return Ok((done, context));
            }
        }
        let context = self.written(call, &done).await?;
        Ok((done, context))
    }

    /// `None` if there is no alert to name, or the record failed. The outcome is then synced before the response.
    async fn intend(&self, call: &Call, id: Option<AlertId>) -> Option<Receipt> {
        let entry = self.audit_entry(call, vec![changed(id?, 0)], 0, tonic::Code::Ok);
        let _stage = call.trace.stage("audit");
        self.audit_sink().record_intent(entry).await.ok()
    }
}

/// The alert that the command changes, if that is known before it is applied.
fn alert_of(command: &Command) -> Option<AlertId> {
    match command {
        Command::Create { id, .. }
        | Command::Update { id, .. }
        | Command::Submit { id, .. }
        | Command::Approve { id, .. }
        | Command::Reject { id, .. }
        | Command::Extend { id, .. }
        | Command::Restrict { id, .. }
        | Command::LiftRestriction { id, .. }
        | Command::Cancel { id, .. }
        | Command::Erase { id, .. }
        | Command::WithdrawConsent { id, .. }
        | Command::TransferOwner { id, .. } => Some(*id),
        _ => None,
    }
}

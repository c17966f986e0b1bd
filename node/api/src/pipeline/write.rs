//! The write path: forward to the leader, propose to the Raft log, and return a typed response.

use std::{pin::pin, sync::Arc, time::Duration};

use alert_core::{
    alert::AlertId,
    pb,
    state::{
        View,
        command::{Command, Done, Proposal, Rejection},
        done_before,
    },
};
use alert_runtime::{
    backend::{Deadline, ForwardError, Leadership, Level, Receipt},
    limits::LEADER_POLL,
};
use bytes::Bytes;
use futures::{
    FutureExt,
    future::{Either, select},
};
use prost::Message;
use tonic::Status;

use super::{
    api::Api,
    erased::{AnyOperate, AnyReply, reply_of},
    read::Reading,
    unary::{Operate, Refusal, too_late_for_a_change},
};
use crate::{
    errors::{ApiError, ApiResult, ErrorCode, detail_of},
    pipeline::call::Call,
};

/// Behind a load balancer, an isolated node holds a write only this long, so that its caller can try another node.
const HOLD_MIN: Duration = Duration::from_secs(1);

/// A change as the rules here see it: the command, and what is to be said of it; or why it is refused.
pub(crate) type Judged = ApiResult<(Command, Vec<pb::Fault>)>;

/// A request that becomes one command, in the same way for its preview and for its write.
pub(crate) trait Judge {
    fn judge(&self, api: &Api, here: &Reading) -> Judged;
}

impl Api {
    /// Makes a change wherever the leader is: here, or there by sending the call on. While there is no leader the call
    /// is held. An attempt whose outcome is not known is repeated under the same request id, which has one effect.
    pub(crate) async fn through_leader<M: Operate>(&self, call: &Call, message: &M) -> Result<M::Reply, Refusal> {
        self.any_through_leader(call, message).await.map(reply_of::<M>)
    }

    pub(super) async fn any_through_leader(&self, call: &Call, message: &dyn AnyOperate) -> Result<AnyReply, Refusal> {
        let mut leadership = self.store().leadership();
        let mut maybe_applied = false;
        let mut encoded: Option<Bytes> = None;
        let mut isolated = pin!(async {
            tokio::time::sleep(HOLD_MIN).await;
            while !(self.health().is_polled() && self.store().is_isolated()) {
                tokio::time::sleep(LEADER_POLL).await;
            }
        });
        let unknown = || Refusal::Here(ApiError::plain(ErrorCode::MaybeApplied));
        loop {
            let leader = leadership.borrow_and_update().clone();
            let held = match leader {
                Leadership::Me { .. } => {
                    let attempt = pin!(tokio::time::timeout_at(call.deadline, message.start(self, call)));
                    let Either::Left((outcome, _)) = select(attempt, &mut isolated).await else {
                        return Err(unknown());
                    };
                    match outcome {
                        Ok(Ok(reply)) => return Ok(reply),
                        Ok(Err(error)) => hold_or_fail(error, &mut maybe_applied)?,
                        Err(_) => return Err(Refusal::Here(too_late_for_a_change())),
                    }
                }
                Leadership::Other(hint) => {
                    let mut bytes = encoded.get_or_insert_with(|| with_context(call, message)).clone();
                    let stage = call.trace.stage("forward");
                    if let Some(context) = stage.context() {
                        context.add_to_message(&mut bytes);
                    }
                    if let Some(run) = call.run {
                        pb::RunMetadata { run_id: run.to_string() }.add_to_message(&mut bytes);
                    }
                    let peer = call.peer.clone();
                    let method = call.operation.method;
                    let attempt = self.store().forward(hint.clone(), method, bytes, peer, call.deadline);
                    let Either::Left((outcome, _)) = select(attempt, &mut isolated).await else {
                        return Err(unknown());
                    };
                    match outcome {
                        Ok(Ok(reply)) => {
                            return message
                                .decode_reply(reply)
                                .map_err(|error| Refusal::Here(ApiError::internal(error)));
                        }
                        Ok(Err(status)) => at_leader(status, &mut maybe_applied)?,
                        Err(ForwardError::Unreachable(_)) => {
                            Box::new(ApiError { leader: Some(hint), ..*ApiError::plain(ErrorCode::NotLeader) })
                        }
                        Err(ForwardError::Broken) => {
                            maybe_applied = true;
                            ApiError::plain(ErrorCode::MaybeApplied)
                        }
                    }
                }
                Leadership::Unknown => ApiError::plain(ErrorCode::NoLeader),
            };
            if isolated.as_mut().now_or_never().is_some() || !until_leader_changes(&mut leadership, call.deadline).await
            {
                return Err(if maybe_applied { unknown() } else { Refusal::Here(held) });
            }
        }
    }

    /// Changes one alert as `judge` says.
    pub(crate) async fn change(
        &self,
        call: &Call,
        judge: impl FnOnce(&Reading) -> Judged,
    ) -> ApiResult<pb::WriteResponse> {
        let here = self.here(call).await?;
        let (done, warnings) = self.propose_judged(call, &here, judge(&here)).await?;
        self.write_response(call, &done, warnings).await
    }

    /// Audits the change of one alert, unless its record has committed with it.
    pub(crate) async fn write_response(
        &self,
        call: &Call,
        done: &Done,
        warnings: Vec<pb::Fault>,
    ) -> ApiResult<pb::WriteResponse> {
        let answer =
            match call.carried.get().and_then(|carried| carried.receipt.clone()).filter(|_| done.is_new_change()) {
                Some(receipt) => {
                    call.begin_audit();
                    self.write_context(call, done.revision, receipt)
                }
                None => self.written(call, done).await?,
            };
        Ok(pb::WriteResponse {
            answer: Some(answer),
            alert_id: done.id.to_string(),
            version: done.version,
            state: done.state,
            warnings,
            repeated_request: done.repeated,
        })
    }

    /// Puts a change through the log that was judged by the rules of `here`. One that they refuse may have been made by
    /// an earlier attempt, before they changed or its time passed: it is answered like that one.
    pub(crate) async fn propose_judged(
        &self,
        call: &Call,
        here: &Reading,
        judged: Judged,
    ) -> ApiResult<(Done, Vec<pb::Fault>)> {
        let refusal = match judged {
            Ok((command, warnings)) => {
                return Ok((self.propose(call, here.handle.meta.rules_revision, command).await?, warnings));
            }
            Err(refusal) => refusal,
        };
        let Some(request) = call.request_key() else { return Err(refusal) };
        let done = done_before(&*here.handle.view, call.caller(), &request)?;
        done.map(|done| (done, Vec::new())).ok_or(refusal)
    }

    /// Puts one command through the log.
    pub(crate) async fn propose(&self, call: &Call, rules_revision: u64, command: Command) -> ApiResult<Done> {
        self.propose_as(call, rules_revision, command).await?.map_err(Into::into)
    }

    /// The same for a command that may be repeated as often as it likes, and is one of several of its call.
    pub(crate) async fn propose_unkeyed(&self, call: &Call, rules_revision: u64, command: Command) -> ApiResult<Done> {
        let proposal = Proposal { caller: Some(call.caller().clone()), request: None, rules_revision, command };
        self.propose_if_room(call, proposal).await?.map_err(Into::into)
    }

    /// The same, with the state machine's rejection as it is.
    pub(crate) async fn propose_as(
        &self,
        call: &Call,
        rules_revision: u64,
        command: Command,
    ) -> ApiResult<Result<Done, Rejection>> {
        let proposal =
            Proposal { caller: Some(call.caller().clone()), request: call.request_key(), rules_revision, command };
        self.propose_if_room(call, proposal).await
    }

    /// [`Self::propose_as`] for one of many commands of a call. It waits while the proposal queue is full.
    pub(crate) async fn propose_patiently(
        &self,
        call: &Call,
        rules_revision: u64,
        command: impl Fn() -> Command,
    ) -> ApiResult<Result<Done, Rejection>> {
        patiently(|| self.propose_as(call, rules_revision, command())).await
    }

    /// The same for several commands, which travel as one.
    pub(crate) async fn propose_group(
        &self,
        call: &Call,
        rules_revision: u64,
        commands: impl Fn() -> Vec<Command>,
    ) -> ApiResult<Vec<Result<Done, Rejection>>> {
        let (caller, group) = (|| Some(call.caller().clone()), || Command::Group { commands: commands() });
        let proposal = || Proposal { caller: caller(), request: None, rules_revision, command: group() };
        patiently(|| self.propose_group_if_room(call, proposal())).await
    }

    /// The state as this node has it, for its rules. Decides nothing that apply does not decide again.
    pub(crate) async fn here(&self, call: &Call) -> ApiResult<Reading> {
        let handle = self.store().read(Level::Local, call.deadline).await?;
        self.look(call, handle, Level::Local)
    }

    /// What this node has applied, to read back what a change has come to.
    pub(crate) async fn applied_here(&self, call: &Call) -> ApiResult<Arc<dyn View + Send + Sync>> {
        let read = self.store().read(Level::Local, call.deadline).await;
        // The change stands, whatever keeps it from being read back.
        let read = read.map_err(|error| Box::new(ApiError { maybe_applied: true, ..*Box::<ApiError>::from(error) }));
        Ok(read?.view)
    }

    /// Makes the audit record of a change durable and gives the context of its answer.
    pub(crate) async fn written(&self, call: &Call, done: &Done) -> ApiResult<pb::AnswerContext> {
        let changed = (done.id != NO_ID).then(|| changed(done.id, done.version));
        self.written_all(call, done.revision, changed.into_iter().collect()).await
    }

    /// The same for several records.
    pub(crate) async fn written_all(
        &self,
        call: &Call,
        revision: u64,
        changed: Vec<pb::AuditDisclosure>,
    ) -> ApiResult<pb::AnswerContext> {
        let receipt = self
            .audit(call, changed, revision, tonic::Code::Ok)
            .await
            .map_err(|error| Box::new(ApiError { maybe_applied: true, ..*error }))?;
        Ok(self.write_context(call, revision, receipt))
    }

    /// The context of a write's response.
    fn write_context(&self, call: &Call, revision: u64, receipt: Receipt) -> pb::AnswerContext {
        let context = self.answer_context(call, revision, receipt);
        pb::AnswerContext { level: pb::ReadLevel::Linearizable as i32, ..context }
    }

    /// A fresh id: the time and randomness of this node, the leader. A retry under the same request id is answered
    /// with the id of the first attempt.
    pub fn new_id(&self) -> AlertId {
        self.host().id_at(self.host().clock.wall_ms())
    }
}

/// Repeats `attempt` while the proposal queue is full.
async fn patiently<T, F: Future<Output = ApiResult<T>>>(attempt: impl Fn() -> F) -> ApiResult<T> {
    loop {
        match attempt().await {
            Err(error) if error.code == ErrorCode::Overloaded => {
                tokio::time::sleep(error.retry_after.unwrap_or(Duration::from_millis(10))).await;
            }
            other => return other,
        }
    }
}

/// In answers about what is no alert.
pub(crate) const NO_ID: AlertId = AlertId::from_bytes([0; 16]);

/// What a change did, for the audit log.
pub(crate) fn changed(id: AlertId, version: u64) -> pb::AuditDisclosure {
    pb::AuditDisclosure { alert_id: id.to_string(), version, what: "change".into() }
}

/// True for a refusal that comes of the state machine: it settles what an earlier attempt under the same request id did.
/// All else is said before the log is asked, where an earlier attempt may still be on its way.
fn settles(code: tonic::Code) -> bool {
    use tonic::Code;
    matches!(code, Code::Aborted | Code::FailedPrecondition | Code::AlreadyExists | Code::NotFound)
}

/// Errors that another leader, or the same one a moment later, may not give are held; the others go to the caller. A
/// change that new rules have overtaken is judged by them in the next attempt.
fn hold_or_fail(error: Box<ApiError>, maybe_applied: &mut bool) -> Result<Box<ApiError>, Refusal> {
    match error.code {
        ErrorCode::NotLeader | ErrorCode::NoLeader | ErrorCode::RulesChanged => Ok(error),
        ErrorCode::MaybeApplied => {
            *maybe_applied = true;
            Ok(error)
        }
        code => {
            let open = *maybe_applied && !settles(code.row().grpc);
            Err(Refusal::Here(Box::new(ApiError { maybe_applied: error.maybe_applied || open, ..*error })))
        }
    }
}

/// The same for what the leader answered to a call sent on.
fn at_leader(status: Status, maybe_applied: &mut bool) -> Result<Box<ApiError>, Refusal> {
    let Some(mut detail) = detail_of(&status) else { return Err(Refusal::AtLeader(status)) };
    let is = |code: ErrorCode| detail.code == code.row().name;
    if is(ErrorCode::NotLeader) || is(ErrorCode::NoLeader) {
        return Ok(ApiError::plain(ErrorCode::NoLeader));
    }
    if is(ErrorCode::RulesChanged) {
        return Ok(ApiError::plain(ErrorCode::RulesChanged));
    }
    if is(ErrorCode::MaybeApplied) {
        *maybe_applied = true;
        return Ok(ApiError::plain(ErrorCode::MaybeApplied));
    }
    if *maybe_applied && !settles(status.code()) && !detail.maybe_applied {
        detail.maybe_applied = true;
        return Err(Refusal::AtLeader(alert_proto::status::with_detail(
            status.code(),
            status.message().into(),
            &detail,
        )));
    }
    Err(Refusal::AtLeader(status))
}

/// False when `give_up` came first. Looks again after a while even without a change: the leader may be the same and
/// take calls again.
async fn until_leader_changes(leadership: &mut tokio::sync::watch::Receiver<Leadership>, give_up: Deadline) -> bool {
    let wake = Deadline::now() + LEADER_POLL;
    if wake >= give_up {
        return false;
    }
    tokio::select! {
        biased;
        changed = leadership.changed() => if changed.is_err() {
            // The store is gone; so will this node be.
            tokio::time::sleep_until(wake).await;
        },
        () = tokio::time::sleep_until(wake) => {}
    }
    // A leader that changes again and again must not turn this into a busy loop.
    tokio::time::sleep(Duration::from_millis(1)).await;
    true
}

/// The call as it came, encoded, to be sent on.
fn with_context(call: &Call, message: &dyn AnyOperate) -> Bytes {
    let mut bytes = message.encoded_with(call.context.message.clone());
    bytes.extend(call.officer.encode_to_vec());
    bytes.into()
}

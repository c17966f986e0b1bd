//! `apply` turns commands into writes and responses. The result is the same on every node, however the log entries are
//! divided between calls.

use super::{
    Meta, View, ViewError, Write, approval, audit, callers,
    command::{Answer, Batch, Command, LinePosition, Outcome, Proposal, Rejection},
    commands::{hits, links, policy, sources},
    context::{Applied, Context, answered},
    due, feed, hash_check, level, loss,
    outbox::Pending,
    requests::{self, Seen, TimeKeys},
    rules,
    runs::{self, Recorder},
    writer::{Caches, Writer},
};
use crate::alert::lifecycle::Step;

/// What applying a chunk of log entries comes to. The node writes it all in one engine batch.
#[derive(Debug)]
pub struct Effects {
    /// Every change, indexes, feed and counters included.
    pub writes: Vec<Write>,
    /// One answer for each command of each batch, and for each member of a group.
    pub answers: Vec<Vec<Answer>>,
    /// The counters after the chunk.
    pub meta: Meta,
}

/// Applies log entries in order on top of `base`. A `ViewError` means that this node cannot go on: the state cannot be
/// read, or a command is of a newer version.
pub fn apply(base: &dyn View, caches: &mut Caches, batches: &[Batch]) -> Result<Effects, ViewError> {
    let mut writer = Writer::new(base, caches)?;
    let mut answers = Vec::with_capacity(batches.len());
    for batch in batches {
        // Only `SetTime` moves the replicated time back, whatever a leader's clock says.
        writer.meta.time_ms = writer.meta.time_ms.max(batch.proposed_at_ms);
        let mut times = TimeKeys::new(writer.view())?;
        requests::expire(&mut writer, &times)?;
        let mut batch_answers = Vec::with_capacity(batch.proposals.len());
        let mut records = Pending::default();
        for proposal in &batch.proposals {
            apply_proposal(&mut writer, proposal, &mut records, &mut times, &mut batch_answers)?;
        }
        records.store(&mut writer)?;
        times.store(&mut writer)?;
        answers.push(batch_answers);
    }
    let (writes, meta) = writer.finish();
    Ok(Effects { writes, answers, meta })
}

/// Adds one answer for each member of the proposal.
fn apply_proposal(
    writer: &mut Writer<'_>,
    proposal: &Proposal,
    records: &mut Pending,
    times: &mut TimeKeys,
    answers: &mut Vec<Answer>,
) -> Result<(), ViewError> {
    let kept = match proposal.caller.as_ref().zip(proposal.request.as_ref()) {
        None => None,
        Some((caller, request)) => match requests::seen(writer.view(), caller, request)? {
            Seen::Before(answer) => {
                answers.extend(std::iter::repeat_n(answer, proposal.command.members().len()));
                return Ok(());
            }
            Seen::New(place) => Some((place, request)),
        },
    };
    let run = proposal.caller.as_ref().zip(proposal.command.run());
    let mut run = run.map(|(caller, id)| Recorder::open(writer, caller, id)).transpose()?;
    for command in proposal.command.members() {
        let (revision, execute) =
            (writer.meta.revision, |writer: &mut Writer<'_>| execute_member(writer, proposal, command));
        let answer = answered(match &mut run {
            Some(run) => run.record(writer, command.bare(), execute),
            None => execute(writer),
        })?;
        if let Ok(done) = &answer {
            records.add(writer.view(), &proposal.command, revision, done)?;
        }
        answers.push(answer);
    }
    run.map_or(Ok(()), |run| run.close(writer))?;
    // These two are proposed again under the same request id.
    if let Some(((place, request), answer)) = kept.zip(answers.last())
        && !matches!(answer, Err(Rejection::RulesChanged | Rejection::NotFounded))
    {
        requests::keep(writer, times, place, request, answer)?;
    }
    Ok(())
}

fn execute_member(writer: &mut Writer<'_>, proposal: &Proposal, command: &Command) -> Applied {
    let rules = writer.rules()?;
    execute_without_rules(writer, proposal).unwrap_or_else(|| {
        let rules = &rules.ok_or(Rejection::NotFounded)?;
        let rules_changed = proposal.rules_revision != writer.meta.rules_revision;
        let mut step = Context { writer, rules, caller: proposal.caller.as_ref(), rules_changed };
        match super::prepared::execute(&mut step, command)? {
            Some(done) => Ok(done),
            None => execute(&mut step, command.bare().clone(), command.position()),
        }
    })
}

/// What is done the same whatever the rules say; `None` for all else.
fn execute_without_rules(writer: &mut Writer<'_>, proposal: &Proposal) -> Option<Applied> {
    Some(match proposal.command.bare() {
        Command::Found { rules } => rules::found(writer, rules),
        Command::FoundAbroad { home, rules } => rules::found_abroad(writer, home, rules),
        Command::Tick => Ok(writer.done_without_id(Outcome::Unchanged)),
        Command::AcknowledgeFeed { agreement, revision, oldest_ms } => {
            feed::acknowledge(writer, proposal.caller.as_ref(), agreement, *revision, *oldest_ms)
        }
        Command::AnchorAudit { node_id, sequence, head } => audit::anchor(writer, *node_id, *sequence, *head),
        Command::CompactFeed { before_revision } => feed::compact(writer, *before_revision),
        Command::Enable { level } => level::enable(writer, *level),
        Command::DoubtHash => hash_check::doubt(writer),
        Command::MarkHash => hash_check::mark(writer),
        Command::ConfirmHash { mark } => hash_check::confirm(writer, *mark),
        Command::SetTime { to_ms } => set_time(writer, *to_ms),
        Command::BarRejoin { node_id } => super::revocations::bar(writer, *node_id),
        Command::Layout(edit) => super::layout::edit(writer, (**edit).clone()),
        Command::TakeLease(lease) => super::leases::take(writer, (**lease).clone()),
        Command::EndLease(target) => super::leases::end(writer, target),
        Command::NoteCertificates { admitted, refused } => super::caller_certificates::note(writer, admitted, refused),
        Command::NoteStore { location, id } => super::stores::note(writer, location, id),
        Command::RetireAudit { before_ms } => audit::retire(writer, proposal.caller.as_ref(), *before_ms),
        Command::PutSource { system, sync, max_age_ms } => {
            sources::put(writer, proposal.caller.as_ref(), system, *sync, *max_age_ms)
        }
        Command::PutSourceGap { system, missing, entries, replaces, sync } => {
            sources::put_gap(writer, proposal.caller.as_ref(), system, *missing, entries, *replaces, *sync)
        }
        Command::NoteSync { system, list_hash, step } => {
            sources::note_sync(writer, proposal.caller.as_ref(), system, *list_hash, step)
        }
        Command::AwaitLoad => sources::await_load(writer),
        Command::ForgetSource { system } => sources::forget(writer, proposal.caller.as_ref(), system),
        Command::ReportLoss { loss } => loss::report(writer, *loss),
        Command::AcceptLoss { loss } => loss::accept(writer, *loss),
        Command::TrimOutbox { before } => super::outbox::trim(writer, before),
        Command::RevokeCertificate { serial, issuer, undo } => {
            super::revocations::revoke(writer, serial, issuer, *undo)
        }
        Command::PutClusterQuota { agreement, per_day } => super::quota::put(writer, agreement, *per_day),
        Command::ReserveQuota { agreement, calls } => super::quota::reserve(writer, agreement, *calls),
        Command::PutCaller { name, caller, expected_version } => {
            callers::put_caller(writer, name, caller.clone(), *expected_version)
        }
        Command::PutOfficerPolicy { policy, expected_version } => {
            callers::put_officer_policy(writer, policy.clone(), *expected_version)
        }
        Command::AcceptAuditGap { hash, acceptance } => super::audit_review::accept_gap(writer, hash, acceptance),
        Command::NameOfficer { verified_by, officer, name } => {
            super::audit_review::name_officer(writer, verified_by, officer, name)
        }
        _ => return None,
    })
}

fn set_time(writer: &mut Writer<'_>, to_ms: u64) -> Applied {
    writer.meta.time_ms = to_ms;
    // Both bounds assume that the time only moves forward.
    (writer.caches.requests_since_ms, writer.caches.sessions_since_ms) = (None, None);
    Ok(writer.done_without_id(Outcome::Changed))
}

fn execute(step: &mut Context<'_, '_>, command: Command, position: Option<LinePosition>) -> Applied {
    match command {
        Command::Link { id, link } => links::link(step, id, &link),
        Command::Unlink { id } => links::unlink(step, id),
        Command::Exchange(command) => super::exchange::execute(step, *command),
        Command::Site(command) => super::sites::execute(step, *command),
        Command::AcknowledgeWarnings { check, acknowledgement } => {
            super::warnings::acknowledge(step, check, acknowledgement)
        }
        Command::Due => due::earliest(step),
        Command::DueFirst { keys } => due::first(step, keys),
        Command::Audited { command, .. }
        | Command::InRun { command, .. }
        | Command::Ordered { command, .. }
        | Command::Prepared { command, .. }
        | Command::PreparedWithKeys { command, .. } => execute(step, *command, position),
        Command::Group { .. } => Err(ViewError("a group is inside another group".into()).into()),
        Command::Undo { run, id, by } => runs::undo::undo(step, run, id, &by),
        Command::PutChangeLimit { alerts } => runs::put_limit(step, alerts),
        Command::PutAgreement { agreement, expected_version } => {
            policy::put_agreement(step, &agreement, expected_version)
        }
        Command::SetAgreementState { id, state, purge_proof } => {
            policy::set_agreement_state(step, &id, state, purge_proof.as_deref())
        }
        Command::PutRules { rules, expected_version } => policy::put_rules(step, &rules, expected_version),
        Command::PutAttachmentChunk { id, hash, number, bytes } => step.put_attachment_chunk(id, hash, number, bytes),
        Command::SealAttachment { id, hash } => step.seal_attachment(id, hash),
        Command::ReportHit { id, hit } => hits::report(step, id, &hit),
        Command::HitMessage { id, message, answers } => {
            hits::message(step, id, Some(&message), answers, hits::NoticesRead::default())
        }
        Command::AcknowledgeNotices { id, notice_ids, message, reads_covert } => hits::message(
            step,
            id,
            message.as_deref(),
            false,
            hits::NoticesRead { notice_ids: &notice_ids, reads_covert },
        ),
        Command::SwitchNormaliser { version } => policy::switch_normaliser(step, version),
        Command::Found { .. }
        | Command::FoundAbroad { .. }
        | Command::Tick
        | Command::AcknowledgeFeed { .. }
        | Command::AnchorAudit { .. }
        | Command::CompactFeed { .. }
        | Command::MarkHash
        | Command::DoubtHash
        | Command::ConfirmHash { .. }
        | Command::SetTime { .. }
        | Command::RetireAudit { .. }
        | Command::NoteStore { .. }
        | Command::BarRejoin { .. }
        | Command::Layout(_)
        | Command::TakeLease(_)
        | Command::EndLease(_)
        | Command::NoteCertificates { .. }
        | Command::PutSource { .. }
        | Command::PutSourceGap { .. }
        | Command::NoteSync { .. }
        | Command::ForgetSource { .. }
        | Command::AwaitLoad
        | Command::ReportLoss { .. }
        | Command::AcceptLoss { .. }
        | Command::TrimOutbox { .. }
        | Command::RevokeCertificate { .. }
        | Command::PutClusterQuota { .. }
        | Command::ReserveQuota { .. }
        | Command::PutCaller { .. }
        | Command::PutOfficerPolicy { .. }
        | Command::AcceptAuditGap { .. }
        | Command::NameOfficer { .. }
        | Command::Enable { .. } => unreachable!("done by execute_without_rules"),
        Command::Create { id, alert, as_draft } => step.create(id, alert, as_draft),
        Command::Update { id, expected_version, alert } => step.update(id, expected_version, alert),
        Command::Revert { id, expected_version, alert } => step.revert(id, expected_version, alert, false),
        Command::Revive { id, expected_version, alert } => step.revert(id, expected_version, alert, true),
        Command::PutApprovalRule { categories } => approval::put_rule(step, &categories),
        Command::DraftChange { id, of, expected_version, alert } => {
            approval::draft(step, id, of, expected_version, alert)
        }
        Command::Import { id, alert, line_hash } => step.import(id, alert, line_hash, position),
        Command::Submit { id, expected_version, by, note } => step.submit(id, expected_version, by, note, None),
        Command::VerifiedReview { id, expected_version, by, note, verified_by, approves } => match approves {
            false => step.submit(id, expected_version, by, note, Some(verified_by)),
            true => step.review(Step::Approve, id, expected_version, by, note, Some(verified_by)),
        },
        Command::Approve { id, expected_version, by, note } => {
            step.review(Step::Approve, id, expected_version, by, note, None)
        }
        Command::Reject { id, expected_version, by, note } => {
            step.review(Step::Reject, id, expected_version, by, note, None)
        }
        Command::Extend { id, expected_version, until_ms, reviewed_by, assessment } => {
            step.extend(id, expected_version, until_ms, reviewed_by, assessment)
        }
        Command::Restrict { id, expected_version, restriction } => {
            step.restrict(id, expected_version, &restriction, None)
        }
        Command::RestrictAll { id, expected_version, restriction, others, as_of } => {
            step.restrict(id, expected_version, &restriction, Some((others, as_of)))
        }
        Command::LiftRestriction { id, expected_version, number, by } => step.lift(id, expected_version, number, by),
        Command::Cancel { id, expected_version, reason, by } => step.cancel(id, expected_version, &reason, &by),
        Command::Erase { id, ground, by } => step.erase(id, &ground, &by),
        Command::WithdrawConsent { id, expected_version, victim_index, field_categories } => {
            step.withdraw_consent(id, expected_version, victim_index, &field_categories)
        }
        Command::TransferOwner { id, expected_version, owner } => step.transfer_owner(id, expected_version, &owner),
    }
}

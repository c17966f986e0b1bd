//! Import: a stream of lines, each with its own independent outcome. Lines are keyed by (owner, source, reference), so
//! they are idempotent and need no request id.

use std::borrow::Cow;

use alert_core::{
    alert::{Sight, attachment, lifecycle::is_over, validate::validate_restriction},
    pb,
    state::{
        command::{Answer, Command, Done, LinePosition, Outcome, Rejection},
        prepared::Shortcut,
        read_source, register,
    },
};
use alert_runtime::{
    limits::{IMPORT_LINES_IN_FLIGHT, IMPORT_LINES_PER_MESSAGE_MAX, IMPORT_MESSAGES_IN_FLIGHT},
    seam::Lane,
};
use futures::{FutureExt, StreamExt, TryStreamExt, future::ready, stream};
use prost::Message;
use tonic::{Request, Response};

use super::{prepare, warnings_of};
use crate::{
    errors::{ApiError, ApiResult, ErrorCode, fault},
    pipeline::{
        api::Api,
        call::Call,
        read::Reading,
        stream::{AnswerStream, over},
        unary::{Change, Operate},
        write::{Judge, Judged, changed},
    },
    services::Reply,
};

/// A group leaves room in its log entry for other writes.
const GROUP_BYTES_MAX: usize = alert_core::limits::ENTRY_BYTES_MAX / 2;

impl Api {
    /// Works on several messages at once; a slow store holds the stream back.
    pub(crate) async fn import_stream(
        &self,
        request: Request<AnswerStream<pb::ImportRequest>>,
    ) -> Reply<AnswerStream<pb::ImportResponse>> {
        let (call, _, messages) = self.enter_streams(request).await?;
        let call = std::sync::Arc::new(call);
        let api = self.clone();
        let answers = messages
            .map(move |message| {
                let (api, call) = (api.clone(), call.clone());
                async move {
                    let message = message?;
                    if call.is_over() {
                        return Err(over());
                    }
                    let step = call.step(&message);
                    let change = Change::begin(&api, &step);
                    let result = api.through_leader(&step, &message).await;
                    change.end(result).await
                }
            })
            .buffer_unordered(IMPORT_MESSAGES_IN_FLIGHT);
        Ok(Response::new(Box::pin(answers)))
    }
}

/// One message of the stream, on the leader.
impl Operate for pb::ImportRequest {
    async fn operate(&self, api: &Api, call: &Call) -> ApiResult<Self::Reply> {
        if self.lines.len() > IMPORT_LINES_PER_MESSAGE_MAX {
            let message = format!("a message may hold at most {IMPORT_LINES_PER_MESSAGE_MAX} lines");
            return Err(ApiError::field("lines", "TOO_MANY", message));
        }
        if !self.positions.is_empty() && self.positions.len() != self.lines.len() {
            return Err(ApiError::field("positions", "INCONSISTENT", "must have one number for each line, or none"));
        }
        let here = api.here(call).await?;
        let (rules_revision, checked_at) = (here.handle.meta.rules_revision, here.handle.meta.revision);
        let (sender, is_ordered) = (self.sender, self.sender != 0 && register::is_enabled(&*here.handle.view)?);
        let position =
            |at| self.positions.get(at).filter(|_| is_ordered).map(|&position| LinePosition { sender, position });
        let lines = Vec::from_iter(self.lines.iter().cloned().zip((0..).map(position)));
        let checker = api.clone();
        let checked = api.host().run(Lane::Read, move || {
            lines
                .into_iter()
                .map(|(line, position)| Checked::new(&checker, line, position, &here))
                .collect::<ApiResult<Vec<_>>>()
        });
        let checked = checked.await?;
        let answers = api.import_in_groups(call, rules_revision, &checked).await?;
        let lines = checked.into_iter().zip(answers).enumerate();
        let mut results: Vec<(pb::ImportOutcome, Option<Done>)> = stream::iter(lines)
            .map(|(at, (checked, answer))| match answer {
                None | Some(Err(Rejection::RulesChanged)) => {
                    Box::pin(api.import_line(call, rules_revision, checked, &self.lines[at])).left_future()
                }
                Some(answer) => ready(Ok(result_of(self.lines[at].line, answer, checked.faults))).right_future(),
            })
            .buffer_unordered(IMPORT_LINES_IN_FLIGHT)
            .try_collect()
            .await?;
        let view = api.applied_here(call).await?;
        for (outcome, done) in &mut results {
            // A line that is resent after a failover is unchanged, and still held back.
            if let Some(done) = done {
                outcome.faults.extend(warnings_of(&*view, done)?);
            }
        }

        let revision = results.iter().filter_map(|(_, done)| Some(done.as_ref()?.revision)).max();
        // With every line refused, the answer is as new as the state that they were checked in.
        let revision = revision.unwrap_or(checked_at);
        let changes = results.iter().filter_map(|(_, done)| done.as_ref());
        let changes = changes.filter(|done| done.outcome != Outcome::Unchanged);
        let changes = changes.map(|done| changed(done.id, done.version)).collect();
        let mut outcomes: Vec<_> = results.into_iter().map(|(outcome, _)| outcome).collect();
        outcomes.sort_by_key(|outcome| outcome.line);
        Ok(pb::ImportResponse { answer: Some(api.written_all(call, revision, changes).await?), outcomes })
    }
}

/// A line after validation.
struct Checked {
    /// What the log carries; `None` when the line is refused.
    content: Option<Vec<u8>>,
    /// As `Command::Import` has it.
    line_hash: u64,
    position: Option<LinePosition>,
    shortcut: Option<Shortcut>,
    faults: Vec<pb::Fault>,
}

impl Checked {
    fn command(&self, api: &Api) -> Option<Command> {
        let command = Command::Import { id: api.new_id(), alert: self.content.clone()?, line_hash: self.line_hash };
        let command = Shortcut::around(self.shortcut.clone(), command);
        // A source version orders the lines by itself.
        Some(match self.position.filter(|_| self.line_hash != 0) {
            Some(position) => Command::Ordered { position, command: Box::new(command) },
            None => command,
        })
    }

    fn new(api: &Api, line: pb::ImportLine, position: Option<LinePosition>, here: &Reading) -> ApiResult<Self> {
        let refused = |faults| Ok(Self { content: None, line_hash: 0, position, shortcut: None, faults });
        let Some(sent) = line.alert else {
            return refused(vec![fault("alert", "REQUIRED", "the record is required")]);
        };
        let source = sent.core.as_ref().and_then(|core| core.source.as_ref());
        let Some(source) = source.filter(|source| !source.system.is_empty() && !source.reference.is_empty()) else {
            let message = "an imported record needs a source system and reference to identify it";
            return refused(vec![fault("core.source", "REQUIRED", message)]);
        };
        // Of the line as sent, so that the hash depends neither on the release nor on the code lists.
        let line_hash = if source.source_version == 0 { hash_of(&sent) } else { 0 };
        let alert = &*api.canonical_record(here, Cow::Owned(sent))?;
        // New content of an own alert may hold the codes that it had before.
        let held = read_source(&*here.handle.view, alert)?;
        let held = held.map(|id| api.find(here, id)).transpose()?.flatten().filter(|seen| seen.sight == Sight::Owner);
        let old = held.map(|seen| seen.stored.to_alert()).transpose()?;
        let prepared = match &old {
            Some(old) => prepare(alert, Some(old), here),
            None => api.prepare_new(alert, here, true)?.and_then(|mut prepared| {
                let (content, warnings) = restrictions(alert, here)?;
                prepared.shortcut.take_if(|_| !content.is_empty());
                prepared.content.extend(content);
                prepared.warnings.extend(warnings);
                Ok(prepared)
            }),
        };
        match prepared {
            Ok(it) => {
                Ok(Self { content: Some(it.content), line_hash, position, shortcut: it.shortcut, faults: it.warnings })
            }
            Err(faults) => refused(faults),
        }
    }
}

impl Judge for pb::ImportLine {
    fn judge(&self, api: &Api, here: &Reading) -> Judged {
        let checked = Checked::new(api, self.clone(), None, here)?;
        match checked.command(api) {
            Some(command) => Ok((command, checked.faults)),
            None => Err(ApiError::faulty(ErrorCode::RecordInvalid, checked.faults)),
        }
    }
}

/// The restrictions that a new alert brings along, encoded to follow its content: what is kept from somebody where it comes from is not
/// shown here even for a moment. Those that are over stay behind. Also returns their validation warnings.
fn restrictions(alert: &pb::Alert, here: &Reading) -> Result<(Vec<u8>, Vec<pb::Fault>), Vec<pb::Fault>> {
    let all = alert.lifecycle.iter().flat_map(|lifecycle| &lifecycle.restrictions);
    let restrictions: Vec<_> = all.filter(|restriction| !is_over(restriction, here.now_ms)).cloned().collect();
    if restrictions.is_empty() {
        return Ok((Vec::new(), Vec::new()));
    }
    let mut warnings = Vec::new();
    for restriction in &restrictions {
        let faults = validate_restriction(restriction, &here.rules, here.now_ms);
        let checked = ApiError::unless_valid(ErrorCode::RecordInvalid, "lifecycle.restrictions", faults);
        warnings.extend(checked.map_err(|refused| refused.faults)?);
    }
    let lifecycle = Some(pb::Lifecycle { restrictions, ..Default::default() });
    Ok((pb::Alert { lifecycle, ..Default::default() }.encode_to_vec(), warnings))
}

/// Tells one line of a source from its next one. Never 0.
fn hash_of(alert: &pb::Alert) -> u64 {
    let hash = attachment::hash_of(&alert.encode_to_vec());
    u64::from_le_bytes(*hash.first_chunk().expect("32 bytes begin with 8")).max(1)
}

impl Api {
    /// Proposes the valid lines together, and returns the answer to each line that it has proposed.
    async fn import_in_groups(
        &self,
        call: &Call,
        rules_revision: u64,
        lines: &[Checked],
    ) -> ApiResult<Vec<Option<Answer>>> {
        let (mut answers, mut rest) = (Vec::with_capacity(lines.len()), lines);
        while !rest.is_empty() {
            let mut bytes = 0;
            let fits = |line: &&Checked| {
                bytes +=
                    line.content.as_ref().map_or(0, Vec::len) + line.shortcut.as_ref().map_or(0, Shortcut::bytes_max);
                bytes <= GROUP_BYTES_MAX
            };
            let group;
            (group, rest) = rest.split_at(rest.iter().take(IMPORT_LINES_IN_FLIGHT).take_while(fits).count().max(1));
            let commands = || group.iter().filter_map(|line| line.command(self)).collect();
            let mut given = match group.iter().any(|line| line.content.is_some()) {
                true => self.propose_group(call, rules_revision, commands).await?.into_iter(),
                false => Vec::new().into_iter(),
            };
            answers.extend(group.iter().map(|line| line.content.as_ref().and_then(|_| given.next())));
        }
        Ok(answers)
    }

    /// Proposes one line. An error here is the node's, not the line's: it ends the message, which may be sent again.
    async fn import_line(
        &self,
        call: &Call,
        mut rules_revision: u64,
        mut checked: Checked,
        line: &pb::ImportLine,
    ) -> ApiResult<(pb::ImportOutcome, Option<Done>)> {
        let answer = loop {
            let Some(command) = checked.command(self) else { return Ok((rejected(line.line, checked.faults), None)) };
            match self.propose_patiently(call, rules_revision, || command.clone()).await {
                // New rules have overtaken the line: it is judged by them.
                Ok(Err(Rejection::RulesChanged)) => {
                    let here = Box::pin(self.here(call)).await?;
                    rules_revision = here.handle.meta.rules_revision;
                    checked = Checked::new(self, line.clone(), checked.position, &here)?;
                }
                other => break other?,
            }
        };
        Ok(result_of(line.line, answer, checked.faults))
    }
}

fn result_of(line: u64, answer: Answer, warnings: Vec<pb::Fault>) -> (pb::ImportOutcome, Option<Done>) {
    let done = answer.as_ref().ok().cloned();
    (outcome_of(line, answer.map_err(Into::into), warnings), done)
}

fn rejected(line: u64, faults: Vec<pb::Fault>) -> pb::ImportOutcome {
    pb::ImportOutcome { line, status: pb::ImportStatus::Rejected as i32, faults, ..Default::default() }
}

/// `faults` are the line's warnings.
pub(crate) fn outcome_of(line: u64, answer: ApiResult<Done>, mut faults: Vec<pb::Fault>) -> pb::ImportOutcome {
    match answer {
        Ok(done) => {
            let status = match done.outcome {
                Outcome::Created => pb::ImportStatus::Created,
                Outcome::Changed => pb::ImportStatus::Updated,
                Outcome::Unchanged => pb::ImportStatus::Unchanged,
            };
            pb::ImportOutcome {
                line,
                status: status as i32,
                alert_id: done.id.to_string(),
                version: done.version,
                faults,
            }
        }
        Err(error) => {
            if error.faults.is_empty() {
                faults.push(fault("alert", error.code.row().name, error.message));
            } else {
                faults.extend(error.faults);
            }
            rejected(line, faults)
        }
    }
}

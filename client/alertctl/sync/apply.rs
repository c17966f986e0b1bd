//! Writes the difference. Entries go through the import stream; the few that it cannot write get a call of their own.

use std::{collections::HashSet, fs::File, io};

use alert_client::{Error, Timestamp, codes, pb, present};
use alert_formats::lists::Destination;
use futures::{StreamExt, stream};
use parking_lot::Mutex;

use super::{
    list::{List, Slot, put_digest, temporary_file_failed},
    plan::{Held, Plan, Write},
    repair::repair,
    report::{Change, Report},
};
use crate::{
    App,
    exit::Failure,
    limits::{SYNC_CALLS_IN_FLIGHT, SYNC_REPAIRS_MAX},
    preview::{Total, is_full},
};

/// What is needed to make an entry's alert.
struct Draft {
    slot: Slot,
    digest: u128,
    list_date: Option<Timestamp>,
    notes: Option<Box<pb::InternalSection>>,
}

impl Draft {
    fn alert(&self, file: &File) -> io::Result<pb::Alert> {
        let mut alert = self.slot.read(file)?;
        alert.internal = alert.internal.or_else(|| self.notes.as_deref().cloned());
        put_digest(&mut alert, self.digest);
        let source = alert.core.get_or_insert_default().source.get_or_insert_default();
        source.source_changed_at = self.list_date.or(source.source_changed_at);
        Ok(alert)
    }
}

/// The call that writes an entry outside the stream.
#[derive(Clone, Copy)]
enum Call<'a> {
    /// The entry has validation errors, which may be repaired.
    Import,
    /// An import does not revive an alert that has ended.
    Create,
    /// As `Create`, but the alert has expired. Its restrictions still apply, and only the store can read them.
    CreateExpired,
    /// An import changes neither a reference, nor content whose source version is the same.
    Update(&'a Held),
    /// A dry run.
    Validate,
}

struct Writer<'a> {
    app: &'a App,
    destination: &'a Destination,
    list: &'a List,
    plan: &'a Plan,
    revive_expired: bool,
    /// The entries that were repaired, with their errors.
    repaired: Mutex<Vec<String>>,
    /// In a dry run: the valid writes that are not previewed yet.
    valid: Mutex<pb::PreviewAlertsRequest>,
    total: Total,
}

/// The change and the alert's id, or the reason for the rejection.
type Written = Result<(Change, String), String>;

pub async fn apply(
    app: &App,
    destination: &Destination,
    list: &List,
    plan: &Plan,
    revive_expired: bool,
    report: &mut Report,
) -> Result<(), Failure> {
    let written = Writer {
        app,
        destination,
        list,
        plan,
        revive_expired,
        repaired: Mutex::default(),
        valid: Mutex::default(),
        total: Total::default(),
    }
    .write_all(report)
    .await?;

    // An import of a foreign alert has started a new period already.
    let due = plan.due.iter().map(|index| &plan.held[*index]);
    let due = due.filter(|held| held.key.party == plan.home || !written.contains(&held.id));
    let extend = |held: &Held| {
        app.client.extend(pb::ExtendRequest {
            alert_id: held.id.clone(),
            reviewed_by: app.client.defaults().officer_ref.clone(),
            assessment: format!("Still listed in {}", destination.source),
            ..Default::default()
        })
    };
    each(due, extend, Change::Renewed, report).await?;

    let gone = plan.gone.iter().map(|index| &plan.held[*index]).filter(|held| !written.contains(&held.id));
    each(gone, |held| app.client.cancel(cancellation(held)), Change::Cancelled, report).await
}

fn cancellation(held: &Held) -> pb::CancelRequest {
    let reason = Some(pb::Code::new("deletion-reason", "withdrawn"));
    pb::CancelRequest { alert_id: held.id.clone(), reason, ..Default::default() }
}

/// Has the store validate and preview the plan, and counts it as done. Revivals count as additions.
pub async fn predict(
    app: &App,
    destination: &Destination,
    list: &List,
    plan: &Plan,
    report: &mut Report,
) -> Result<Option<pb::Preview>, Failure> {
    let writer = &Writer {
        app,
        destination,
        list,
        plan,
        revive_expired: false,
        repaired: Mutex::default(),
        valid: Mutex::default(),
        total: Total::default(),
    };
    let calls = plan.writes.iter().map(|write| async move { (write, writer.write_one(*write, Call::Validate).await) });
    let mut results = stream::iter(calls).buffered(SYNC_CALLS_IN_FLIGHT);
    while let Some((write, written)) = results.next().await {
        let reference = &list.entries[write.entry].reference;
        match written? {
            Ok((change, _)) => report.add(change, reference),
            Err(cause) => report.reject(reference, &cause),
        }
    }
    writer.report_repairs(report);
    for (change, alerts) in [(Change::Renewed, &plan.due), (Change::Cancelled, &plan.gone)] {
        alerts.iter().for_each(|index| report.add(change, &plan.held[*index].key.reference));
    }
    for index in &plan.gone {
        writer.preview(|it| it.cancellations.push(cancellation(&plan.held[*index]))).await?;
    }
    let rest = std::mem::take(&mut *writer.valid.lock());
    writer.total.ask(&app.client, rest).await?;
    Ok(writer.total.take())
}

/// Separates the rejection of one alert from a failure that ends the run.
fn rejection<T>(result: Result<T, Error>) -> Result<Result<T, Error>, Failure> {
    match result {
        Err(error) if error.retryable || error.maybe_applied || error.is_unavailable() => Err(error.into()),
        result => Ok(result),
    }
}

async fn each<'a, F: Future<Output = Result<pb::WriteResponse, Error>>>(
    alerts: impl Iterator<Item = &'a Held>,
    call: impl Fn(&Held) -> F,
    change: Change,
    report: &mut Report,
) -> Result<(), Failure> {
    let call = &call;
    let calls = alerts.map(|held| async move { (held, call(held).await) });
    let mut results = stream::iter(calls).buffer_unordered(SYNC_CALLS_IN_FLIGHT);
    while let Some((held, result)) = results.next().await {
        match rejection(result)? {
            Ok(_) => report.add(change, &held.key.reference),
            // It has ended meanwhile.
            Err(error) if error.is_not_found() || error.code == codes::WRONG_STATE => {}
            Err(error) => report.reject(&held.key.reference, &format!("not {}: {error}", change.name())),
        }
    }
    Ok(())
}

impl<'a> Writer<'a> {
    fn draft(&self, write: Write) -> Draft {
        let listed = &self.list.entries[write.entry];
        let notes = write.held.and_then(|held| self.plan.held[held].notes.clone());
        let list_date = self.list.date.filter(|_| self.list.format.is_some());
        Draft { slot: listed.slot, digest: listed.digest, list_date, notes }
    }

    /// Returns the ids of the alerts that were written.
    async fn write_all(&self, report: &mut Report) -> Result<HashSet<String>, Failure> {
        let (mut streamed, mut singles, mut ids) = (Vec::new(), Vec::new(), HashSet::new());
        let reference = |write: Write| &self.list.entries[write.entry].reference;
        let mut settle = |write: Write, written: Written| match written {
            Ok((change, id)) => {
                report.add(change, reference(write));
                ids.insert(id);
            }
            Err(cause) => {
                report.missing.add(self.list.entries[write.entry].slot.read(&self.list.file).ok());
                report.reject(reference(write), &cause);
            }
        };
        for &write in &self.plan.writes {
            match write.held.map(|held| &self.plan.held[held]) {
                Some(held) if held.key.reference != *reference(write) => singles.push((write, Call::Update(held))),
                _ => streamed.push(write),
            }
        }
        if !streamed.is_empty() {
            let (file, drafts) = (self.list.file.clone(), Vec::from_iter(streamed.iter().map(|it| self.draft(*it))));
            // If the file cannot be read, the empty line is rejected, and its single call reports the error.
            let lines =
                (0..).zip(drafts).map(move |(line, draft)| pb::ImportLine { line, alert: draft.alert(&file).ok() });
            let (mut outcomes, mut count) = (self.app.client.import(stream::iter(lines)), 0);
            while let Some(outcome) = StreamExt::next(&mut outcomes).await.transpose()? {
                let write =
                    *streamed.get(outcome.line as usize).ok_or_else(|| Failure::failed("unknown import line"))?;
                match self.imported(write, outcome) {
                    Ok(written) => settle(write, Ok(written)),
                    Err(call) => singles.push((write, call)),
                }
                count += 1;
            }
            if count != streamed.len() {
                return Err(Failure::failed("the cluster ended the import early"));
            }
        }
        let calls = singles.into_iter().map(|(write, call)| async move { (write, self.write_one(write, call).await) });
        let mut results = stream::iter(calls).buffer_unordered(SYNC_CALLS_IN_FLIGHT);
        while let Some((write, written)) = results.next().await {
            settle(write, written?);
        }
        self.report_repairs(report);
        Ok(ids)
    }

    async fn preview(&self, add: impl FnOnce(&mut pb::PreviewAlertsRequest)) -> Result<(), Error> {
        let full = {
            let mut request = self.valid.lock();
            add(&mut request);
            is_full(&request).then(|| std::mem::take(&mut *request))
        };
        let Some(request) = full else { return Ok(()) };
        self.total.ask(&self.app.client, request).await.map(drop)
    }

    fn report_repairs(&self, report: &mut Report) {
        self.repaired.lock().iter().for_each(|errors| report.warn("left-out", format_args!("{errors}")));
    }

    /// The change that an import made, or else the call to try next.
    fn imported(&self, write: Write, outcome: pb::ImportOutcome) -> Result<(Change, String), Call<'a>> {
        let has_expired = |fault: &pb::Fault| fault.code == "INVALID" && fault.field_path.ends_with("core.source");
        match outcome.status() {
            pb::ImportStatus::Created => Ok((Change::Added, outcome.alert_id)),
            pb::ImportStatus::Updated => Ok((Change::Updated, outcome.alert_id)),
            pb::ImportStatus::Unchanged => {
                // A former reference still leads to the renamed alert, which now belongs to another entry.
                let own = write.held.map(|held| &self.plan.held[held]).filter(|held| held.id == outcome.alert_id);
                Err(own.map_or(Call::Create, Call::Update))
            }
            _ if outcome.faults.iter().any(has_expired) => Err(Call::CreateExpired),
            _ => Err(Call::Import),
        }
    }

    async fn write_one(&self, write: Write, mut call: Call<'a>) -> Result<Written, Failure> {
        let mut alert = self.draft(write).alert(&self.list.file).map_err(temporary_file_failed)?;
        let mut first_errors = None;
        for _ in 0..=SYNC_REPAIRS_MAX {
            let faults = match call {
                Call::Validate => {
                    let request = pb::ValidateRequest { alert: Some(alert.clone()), ..Default::default() };
                    let response = rejection(self.app.client.validate(request).await)?;
                    let faults = response.map_or_else(|error| faults_of(&error), |response| response.faults);
                    if !alert_base::fault::blocks(&faults) {
                        self.preview(|it| match write.held {
                            Some(held) => {
                                let alert = Some(pb::Alert { id: self.plan.held[held].id.clone(), ..alert });
                                it.updates.push(pb::UpdateRequest { alert, ..Default::default() });
                            }
                            None => it.creations.push(pb::CreateRequest::new(alert)),
                        })
                        .await?;
                        return Ok(Ok((
                            if write.held.is_some() { Change::Updated } else { Change::Added },
                            String::new(),
                        )));
                    }
                    faults
                }
                Call::Import => {
                    let line = pb::ImportLine { line: 0, alert: Some(alert.clone()) };
                    let outcome = StreamExt::next(&mut self.app.client.import(stream::iter([line]))).await;
                    let outcome = outcome.ok_or_else(|| Failure::failed("the cluster ended the import early"))??;
                    match self.imported(write, outcome.clone()) {
                        Ok(written) => return Ok(Ok(written)),
                        Err(Call::Import) => outcome.faults,
                        Err(next) => {
                            call = next;
                            continue;
                        }
                    }
                }
                Call::CreateExpired if !self.revive_expired => {
                    return Ok(Err("its alert has expired, and a new one would lack its restrictions: raise its \
                                   source version to keep them, or pass --revive-expired to drop them"
                        .into()));
                }
                Call::Create | Call::CreateExpired
                    if alert.lifecycle.as_ref().is_some_and(|it| !it.restrictions.is_empty()) =>
                {
                    return Ok(
                        Err("its alert has ended; to revive it with its restrictions, raise its version".into()),
                    );
                }
                Call::Create | Call::CreateExpired => {
                    match rejection(self.app.client.create(pb::CreateRequest::new(alert.clone())).await)? {
                        Ok(response) => return Ok(Ok((Change::Revived, response.alert_id))),
                        // An import line that was resent after a lost response has created it.
                        Err(error) if error.code == codes::DUPLICATE_SOURCE => {
                            return Ok(Ok((Change::Added, String::new())));
                        }
                        Err(error) => faults_of(&error),
                    }
                }
                Call::Update(held) => match rejection(self.update(held, alert.clone()).await)? {
                    Ok(id) => return Ok(Ok((Change::Updated, id))),
                    Err(error) => faults_of(&error),
                },
            };
            let errors: Vec<_> = faults.into_iter().filter(|fault| !fault.warning).collect();
            let is_first = first_errors.is_none();
            let first =
                first_errors.get_or_insert_with(|| errors.iter().map(present::fault).collect::<Vec<_>>().join("; "));
            let Some(repaired) = repair(&alert, &errors, self.destination) else { break };
            let reference = &self.list.entries[write.entry].reference;
            self.repaired.lock().extend(is_first.then(|| format!("{reference}: left out {first}")));
            alert = repaired;
        }
        Ok(Err(first_errors.unwrap_or_default()))
    }

    /// Reads the alert again, because an update replaces its local effects, and one may have been certified meanwhile.
    async fn update(&self, held: &Held, mut alert: pb::Alert) -> Result<String, Error> {
        let record = self.app.client.get(pb::GetRequest::new(&held.id)).await?.record.unwrap_or_default();
        let effects = &mut alert.action.get_or_insert_default().local_effects;
        if effects.is_empty() {
            *effects = record.alert.and_then(|alert| alert.action).unwrap_or_default().local_effects;
        }
        alert.id.clone_from(&held.id);
        let expected_version = record.info.unwrap_or_default().version;
        let request = pb::UpdateRequest { alert: Some(alert), expected_version, context: None };
        Ok(self.app.client.update(request).await?.alert_id)
    }
}

fn faults_of(error: &Error) -> Vec<pb::Fault> {
    if error.faults.is_empty() {
        vec![alert_base::fault::fault("", &error.code, &error.message)]
    } else {
        error.faults.clone()
    }
}

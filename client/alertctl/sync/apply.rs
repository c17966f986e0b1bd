//! Writes the difference. Entries go through the import stream; the few that it cannot write get a call of their own.

use std::{collections::HashSet, fs::File, io};

use alert_base::fault::{HELD_BACK, MAYBE_RENUMBERED};
use alert_client::{Timestamp, codes, pb, present};
use alert_formats::lists::Destination;
use futures::{StreamExt, stream};
use parking_lot::Mutex;

use super::{
    list::{List, Slot, put_digest, temporary_file_failed},
    plan::{Held, Plan, Write},
    repair::repair,
    report::{Change, Report},
    target::{Outcome, Stored, Target, has_ended},
};
use crate::{
    exit::Failure,
    limits::{SYNC_CALLS_IN_FLIGHT, SYNC_REPAIRS_MAX},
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
    /// The entry has validation errors, which may be repaired. Or it was held back as a renumbered one, and the store
    /// may have seen since that the list still has the former number.
    Import,
    /// An import does not revive an alert that has ended.
    Create,
    /// As `Create`, but the alert has expired. Its restrictions still apply, and only the store can read them.
    CreateExpired,
    /// An import changes neither a reference, nor content whose source version is the same.
    Update(&'a Held),
}

struct Writer<'a> {
    target: Target<'a>,
    destination: &'a Destination,
    list: &'a List,
    plan: &'a Plan,
    revive_expired: bool,
    /// The entries that were repaired, with their errors.
    repaired: Mutex<Vec<String>>,
}

/// The change and its alert.
type Written = Result<(Change, Stored), Refused>;

enum Refused {
    /// The bureau has cancelled, erased or transferred the entry's alert.
    HeldBack {
        /// It may be a new case.
        is_guess: bool,
    },
    /// With the reason.
    Rejected(String),
}

/// True if the entry sets an end of its own, which has passed.
fn is_over(alert: &pb::Alert) -> bool {
    let ends = alert.core.iter().flat_map(|it| [it.requested_expiry, it.decision.as_ref().and_then(|it| it.ends_at)]);
    ends.flatten().any(|it| it.seconds <= jiff::Timestamp::now().as_second())
}

pub async fn apply(
    target: Target<'_>,
    destination: &Destination,
    list: &List,
    plan: &Plan,
    revive_expired: bool,
    report: &mut Report,
) -> Result<(), Failure> {
    let (written, superseded) = Writer { target, destination, list, plan, revive_expired, repaired: Mutex::default() }
        .write_all(report)
        .await?;

    // An import of a foreign alert has started a new period already.
    let due = plan.due.iter().map(|index| &plan.held[*index]);
    let due = due.filter(|held| !superseded.iter().any(|it| plan.held[*it].id == held.id));
    let due = due.filter(|held| held.key.party == plan.home || !written.contains(&held.id));
    let extension = |held: &Held| pb::ExtendRequest {
        alert_id: held.id.clone(),
        reviewed_by: target.client.defaults().officer_ref.clone(),
        assessment: format!("Still listed in {}", destination.source),
        ..Default::default()
    };
    count(due.clone().zip(target.extend(due.map(extension)).await?), Change::Renewed, report);

    let gone =
        plan.gone.iter().chain(&superseded).map(|index| &plan.held[*index]).filter(|held| !written.contains(&held.id));
    count(gone.clone().zip(target.cancel(gone.map(cancellation)).await?), Change::Cancelled, report);
    Ok(())
}

fn cancellation(held: &Held) -> pb::CancelRequest {
    let reason = Some(pb::Code::new("deletion-reason", "withdrawn"));
    pb::CancelRequest { alert_id: held.id.clone(), reason, ..Default::default() }
}

fn describe(faults: &[pb::Fault]) -> String {
    Vec::from_iter(faults.iter().map(present::fault)).join("; ")
}

fn count<'a>(outcomes: impl Iterator<Item = (&'a Held, Outcome)>, change: Change, report: &mut Report) {
    for (held, outcome) in outcomes {
        match outcome {
            Ok(stored) => {
                report.with_open_hits += usize::from(stored.has_open_hits);
                report.add(change, &held.key.reference);
            }
            Err(faults) if has_ended(&faults) => {}
            Err(faults) => report.reject(&held.key.reference, &format!("not {}: {}", change.name(), describe(&faults))),
        }
    }
}

impl<'a> Writer<'a> {
    fn draft(&self, write: Write) -> Draft {
        let listed = &self.list.entries[write.entry];
        let notes = write.held.and_then(|held| self.plan.held[held].notes.clone());
        let list_date = self.list.date.filter(|_| self.list.format.is_some());
        Draft { slot: listed.slot, digest: listed.digest, list_date, notes }
    }

    /// Returns the ids of the alerts that were written, and the stored alerts whose entries have become ended ones.
    async fn write_all(&self, report: &mut Report) -> Result<(HashSet<String>, Vec<usize>), Failure> {
        let (mut ids, mut superseded) = (HashSet::new(), Vec::new());
        let reference = |write: Write| &self.list.entries[write.entry].reference;
        let mut settle = |write: Write, written: Written| match written {
            Ok((change, Stored { id, is_held_back, has_open_hits, damage })) => {
                for fault in damage {
                    report.warn(&fault.code, format_args!("{}: {}", reference(write), present::fault(&fault)));
                }
                report.with_open_hits += usize::from(has_open_hits);
                report.hidden.extend(is_held_back.then(|| reference(write).clone()));
                report.add(change, reference(write));
                ids.insert(id);
            }
            Err(refused) => match (refused, self.list.entries[write.entry].slot.read(&self.list.file).ok()) {
                (Refused::Rejected(cause), alert) if !alert.as_ref().is_some_and(is_over) => {
                    report.missing.add(alert);
                    report.reject(reference(write), &cause);
                }
                (refused, _) => {
                    if matches!(refused, Refused::HeldBack { is_guess: true }) {
                        report.maybe_renumbered.push(reference(write).clone());
                    }
                    report.ended.push(reference(write).clone());
                    let is_removable =
                        |it: &usize| report.incomplete.is_none() && self.plan.held[*it].is_synchronised();
                    superseded.extend(write.held.filter(is_removable));
                }
            },
        };
        // The store tells a new entry from a renumbered one only once it has seen the others. So the stored entries go
        // first, and those that it holds back get a second try.
        let (stored, mut rest): (Vec<_>, Vec<_>) = self.plan.writes.iter().copied().partition(|it| it.held.is_some());
        let mut defer = |write, written| match written {
            Err(Refused::HeldBack { .. }) => rest.push(write),
            written => settle(write, written),
        };
        self.write_each(stored, &mut defer).await?;
        self.write_each(rest, &mut settle).await?;
        self.repaired.lock().iter().for_each(|errors| report.warn("left-out", format_args!("{errors}")));
        Ok((ids, superseded))
    }

    async fn write_each(&self, writes: Vec<Write>, settle: &mut impl FnMut(Write, Written)) -> Result<(), Failure> {
        let (mut streamed, mut singles) = (Vec::new(), Vec::new());
        for write in writes {
            match write.held.map(|held| &self.plan.held[held]) {
                Some(held) if held.key.reference != self.list.entries[write.entry].reference => {
                    singles.push((write, Call::Update(held)))
                }
                _ => streamed.push(write),
            }
        }
        if !streamed.is_empty() {
            let (file, drafts) = (self.list.file.clone(), Vec::from_iter(streamed.iter().map(|it| self.draft(*it))));
            // If the file cannot be read, the empty line is rejected, and its single call reports the error.
            let lines =
                (0..).zip(drafts).map(move |(line, draft)| pb::ImportLine { line, alert: draft.alert(&file).ok() });
            let (mut outcomes, mut count) = (self.target.import(lines), 0);
            while let Some(outcome) = outcomes.next().await.transpose()? {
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
        Ok(())
    }

    /// The change that an import made, or else the call to try next.
    fn imported(&self, write: Write, outcome: pb::ImportOutcome) -> Result<(Change, Stored), Call<'a>> {
        let has_expired = |fault: &pb::Fault| fault.code == "INVALID" && fault.field_path.ends_with("core.source");
        match outcome.status() {
            pb::ImportStatus::Created => Ok((Change::Added, Stored::new(outcome.alert_id, &outcome.faults))),
            pb::ImportStatus::Updated => Ok((Change::Updated, Stored::new(outcome.alert_id, &outcome.faults))),
            pb::ImportStatus::Unchanged => {
                // A former reference still leads to the renamed alert, which now belongs to another entry.
                let own = write.held.map(|held| &self.plan.held[held]).filter(|held| held.id == outcome.alert_id);
                Err(own.map_or(Call::Create, Call::Update))
            }
            // The preview only validates an oversized line.
            pb::ImportStatus::Unspecified if self.target.preview.is_some() => {
                Ok((if write.held.is_some() { Change::Updated } else { Change::Added }, Stored::default()))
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
                Call::Import => {
                    let line = pb::ImportLine { line: 0, alert: Some(alert.clone()) };
                    let outcome = self.target.import([line].into_iter()).next().await;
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
                    let advice = "its alert has expired: raise its source version, or pass --revive-expired";
                    return Ok(Err(Refused::Rejected(advice.into())));
                }
                Call::Create | Call::CreateExpired
                    if alert.lifecycle.as_ref().is_some_and(|it| !it.restrictions.is_empty()) =>
                {
                    let advice = "its alert has ended; to revive it with its restrictions, raise its version";
                    return Ok(Err(Refused::Rejected(advice.into())));
                }
                Call::Create | Call::CreateExpired => {
                    match self.target.create(&alert).await? {
                        Ok(stored) => return Ok(Ok((Change::Revived, stored))),
                        // An import line that was resent after a lost response has created it.
                        Err(faults) if faults.iter().any(|it| it.code == codes::DUPLICATE_SOURCE) => {
                            return Ok(Ok((Change::Added, Stored::default())));
                        }
                        Err(faults) => faults,
                    }
                }
                Call::Update(held) => match self.target.update(&held.id, &alert).await? {
                    Ok(stored) => return Ok(Ok((Change::Updated, stored))),
                    Err(faults) => faults,
                },
            };
            let errors: Vec<_> = faults.into_iter().filter(|fault| !fault.warning).collect();
            if let Some(error) = errors.iter().find(|it| [HELD_BACK, MAYBE_RENUMBERED].contains(&it.code.as_str())) {
                return Ok(Err(Refused::HeldBack { is_guess: error.code == MAYBE_RENUMBERED }));
            }
            let is_first = first_errors.is_none();
            let first = first_errors.get_or_insert_with(|| describe(&errors));
            let Some(repaired) = repair(&alert, &errors, self.destination) else { break };
            let reference = &self.list.entries[write.entry].reference;
            self.repaired.lock().extend(is_first.then(|| format!("{reference}: left out {first}")));
            alert = repaired;
        }
        Ok(Err(Refused::Rejected(first_errors.unwrap_or_default())))
    }
}

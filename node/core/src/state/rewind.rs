//! Returns the content of alerts to an earlier time, for a restore that has repeated the whole log.
//!
//! Only alerts are written, as new versions. So no other part of the state can go back, whichever command wrote it.

use std::collections::{BTreeMap, BTreeSet};

use prost::Message;

use super::{
    Caches, Change, Meta, Overlay, RESTRICTIONS_LEVEL, RUNS_LEVEL, View, ViewError, Write,
    alerts::{self, Loaded, ends_ms},
    approval::{self, APPROVED},
    command::Rejection,
    commands::{
        additions::keep_withdrawals,
        sources,
        upsert::{Line, read_source_entry},
    },
    context::{Applied, Context, Refusal},
    decisions::is_restricted,
    exchange::lineage::came_from_feed,
    family::{self, Family},
    preview::{Audiences, Reach},
    read_attachment, read_command_level, read_rules, read_version,
    register::{
        self, Author,
        ends::{self, Verdict},
    },
    runs::undo::{self, UNDO},
    scan_prefix,
    writer::Writer,
};
use crate::{
    alert::{
        AlertId, Label, RuleSet, StoredAlert,
        attachment::references,
        lifecycle::{Step, transition},
        limits::Limits,
        time::field_ms,
    },
    pb,
    search::subject_keys::SubjectKeys,
};

/// A batch ends with the alert that reaches this size.
const BATCH_BYTES: usize = 1 << 20;

/// What became of an alert that changed after the earlier state.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Rewound {
    WentBack,
    /// It was created later.
    Cancelled,
    /// It has its latest content, because the earlier one is unsafe or refused, or because the operator said so.
    Kept,
}

pub struct Rewind<'a> {
    earlier: &'a dyn View,
    revision: u64,
    keep: BTreeSet<AlertId>,
    /// The newest change is at the end, and goes back first.
    pending: Vec<AlertId>,
    /// They get another turn if another alert has changed, which may have held their reference or been their child.
    refused: Vec<AlertId>,
    has_progress: bool,
    /// The source records that no longer describe their alerts, by source and authority.
    gaps: BTreeSet<(String, String)>,
    /// It lacks the alerts whose content is as it was.
    pub outcomes: BTreeMap<AlertId, Rewound>,
}

impl<'a> Rewind<'a> {
    /// `latest` must have grown out of `earlier`. Reads the header of every alert, because the feed may be compacted.
    pub fn new(latest: &dyn View, earlier: &'a dyn View, keep: &BTreeSet<AlertId>) -> Result<Self, ViewError> {
        let (revision, mut changed) = (Meta::read(earlier)?.revision, Vec::new());
        scan_prefix(latest, Family::Alerts, b"", |key, value| {
            let changed_at = StoredAlert::decode_header(value)?.revision;
            changed.extend(AlertId::from_slice(key).filter(|_| changed_at > revision).map(|id| (changed_at, id)));
            Ok(true)
        })?;
        changed.sort_unstable();
        let (pending, keep) = (changed.into_iter().map(|(_, id)| id).collect(), keep.clone());
        let (refused, has_progress, gaps, outcomes) = Default::default();
        Ok(Self { earlier, revision, keep, pending, refused, has_progress, gaps, outcomes })
    }

    /// The next batch, which `latest` must have before the next call; `None` at the end.
    pub fn next_writes(&mut self, latest: &dyn View, caches: &mut Caches) -> Result<Option<Vec<Write>>, ViewError> {
        if self.pending.is_empty() && std::mem::take(&mut self.has_progress) {
            self.pending.extend(self.refused.drain(..).rev());
        }
        let Some(rules) = &read_rules(latest)? else { return Ok(None) };
        if self.pending.is_empty() {
            let Some((system, authority)) = self.gaps.pop_first() else { return Ok(None) };
            let mut writer = Writer::new(latest, caches)?;
            super::context::answered(sources::open_gap(&mut writer, &system, authority))?.ok();
            return Ok(Some(writer.finish().0));
        }
        let audiences = Audiences::read([(latest, rules); 2], Meta::read(latest)?.time_ms)?;
        let (mut batch, mut bytes) = (Overlay::new(latest), 0);
        while bytes < BATCH_BYTES
            && let Some(id) = self.pending.pop()
        {
            // Each alert has its own writer, so that an unsafe result can be discarded.
            let mut writer = Writer::new(&batch, caches)?;
            let step = &mut Context { writer: &mut writer, rules, caller: None, rules_changed: false };
            let (outcome, writes) = (self.rewind(step, id, &audiences), writer.finish().0);
            match outcome {
                Ok(None) => drop(self.outcomes.remove(&id)),
                Ok(Some(outcome)) => {
                    self.outcomes.insert(id, outcome);
                    self.has_progress = true;
                    for (family, key, value) in writes {
                        bytes += key.len() + value.as_ref().map_or(0, Vec::len);
                        batch.set(family, key, value);
                    }
                }
                Err(Refusal::Rejected(_)) => {
                    caches.clear();
                    self.outcomes.insert(id, Rewound::Kept);
                    self.refused.push(id);
                }
                Err(Refusal::Broken(error)) => return Err(error),
            }
        }
        Ok(Some(batch.into_writes()))
    }

    /// After any rejection, the alert keeps its latest version.
    fn rewind(&mut self, step: &mut Context<'_, '_>, id: AlertId, audiences: &Audiences) -> Applied<Option<Rewound>> {
        let (view, rules) = (step.writer.view(), step.rules);
        let latest = alerts::load(step.writer, id)?.ok_or(Rejection::NotFound)?;
        if latest.is_ended() {
            // A sync gives this reason. Its cancellations stay, but its list may be the mistake.
            let tombstone = latest.alert.lifecycle.clone().unwrap_or_default().tombstone.unwrap_or_default();
            if tombstone.reason.is_some_and(|it| it.value == ends::UNLISTED)
                && latest.stored.header.change == "cancel"
                && let Some(last) = read_version(view, id, latest.version() - 1)?
            {
                self.doubt_source(&Loaded::new(view, last)?.label, rules);
            }
            return Ok(None);
        }
        if came_from_feed(view, id, &latest.alert)? {
            return Ok(None);
        }
        // The history has no data whose consent was withdrawn, unlike the earlier state.
        let (mut earlier, mut later) = (None, Vec::new());
        alerts::scan_versions(view, id, latest.stored.clone(), |it| {
            if it.header.revision <= self.revision {
                earlier = Some(it)
            } else {
                later.push(it)
            }
            Ok(())
        })?;
        let earlier = earlier.map(|it| Loaded::new(view, it)).transpose()?;
        let content = earlier.as_ref().map(|it| earlier_content(it, &later, &latest, rules));
        if matches!(&content, Some(Ok(alert)) if *alert == content_of(&latest.alert)) {
            return Ok(None);
        }
        earlier.iter().chain([&latest]).for_each(|it| self.doubt_source(&it.label, rules));
        if self.keep.contains(&id) {
            return Err(unsafe_to_go_back());
        }
        let Some((earlier, alert)) = earlier.zip(content.transpose()?) else {
            return self.cancel(step, id, latest).map(|()| Some(Rewound::Cancelled));
        };
        if latest.state() != pb::AlertState::Draft && approval::forbids_return(step, &latest.alert, &alert)? {
            return Err(unsafe_to_go_back());
        }
        self.replace(step, id, (&earlier, &latest), alert)?;
        let result = alerts::load(step.writer, id)?.ok_or(Rejection::NotFound)?;
        if shows_more(&latest, &result, audiences, step.now_ms()) {
            return Err(unsafe_to_go_back());
        }
        Ok(Some(Rewound::WentBack))
    }

    fn doubt_source(&mut self, label: &Label, rules: &RuleSet) {
        let label = in_force(label);
        let records = rules.sources().iter().filter(|it| it.covers(&label, rules));
        self.gaps.extend(records.map(|it| (it.system.clone(), it.authority.clone())));
    }

    fn cancel(&self, step: &mut Context<'_, '_>, id: AlertId, latest: Loaded) -> Applied<()> {
        // Before feature version 5 its restrictions would end with it, and the next import would show it.
        let level = read_command_level(step.writer.view())?;
        if level < RESTRICTIONS_LEVEL && is_restricted(&latest.alert, step.now_ms()) {
            return Err(unsafe_to_go_back());
        }
        let alert = latest.alert.clone();
        // Before feature version 4, only the earlier state knows the ended alert that had the reference.
        if let Some(mut predecessor) = read_source_entry(self.earlier, &alert)?
            && level < RUNS_LEVEL
        {
            predecessor.live = false;
            undo::remove(step, id, latest, "restore")?;
            step.put_source(id, &alert, false)?;
            return step.release_source(id, &alert, Some(predecessor));
        }
        undo::remove(step, id, latest, "restore")
    }

    fn replace(
        &self,
        step: &mut Context<'_, '_>,
        id: AlertId,
        (earlier, latest): (&Loaded, &Loaded),
        alert: pb::Alert,
    ) -> Applied<()> {
        let (next, mut before) = (transition(latest.state(), Step::Update)?, latest.alert.clone());
        // The bureau may have cancelled or erased the earlier subject's entry under another reference since.
        if SubjectKeys::of(&alert).whole != SubjectKeys::of(&latest.alert).whole
            && register::is_enabled(step.writer.view())?
            && let Verdict::HeldBack { is_guess } = ends::judge(step, id, &alert)?
        {
            return Err(ends::held_back(is_guess));
        }
        // Each category has its own period.
        if earlier.label.category != latest.label.category && category(&alert) == category(&earlier.alert) {
            before.lifecycle.get_or_insert_default().valid_from =
                earlier.alert.lifecycle.as_ref().and_then(|it| it.valid_from);
        }
        step.replace(id, (latest, &before), next, alert.encode_to_vec(), alert.clone(), UNDO)?;

        // Neither a later line nor a reference that it gave counts as stored, so the later file applies again.
        let entry = read_source_entry(self.earlier, &earlier.alert)?.filter(|it| it.id == id);
        step.forget_source(id, &latest.alert)?;
        step.forget_source(id, &alert)?;
        step.insert_source(id, &alert, Line { hash: entry.map_or(0, |it| it.line_hash), position: None });

        for hash in references(&alert).into_keys() {
            if read_attachment(step.writer.view(), id, &hash)?.is_none()
                && read_attachment(self.earlier, id, &hash)?.is_some()
            {
                scan_prefix(self.earlier, Family::Attachments, &family::attachment(id, &hash), |key, value| {
                    step.writer.set(Family::Attachments, key.to_vec(), Some(value.to_vec())).map(|()| true)
                })?;
                step.writer.meta.revision += 1;
                step.writer.tell(Change::Attachment { alert: id, hash });
            }
        }
        Ok(())
    }
}

fn unsafe_to_go_back() -> Refusal {
    Rejection::WrongState { state: 0 }.into()
}

fn content_of(alert: &pb::Alert) -> pb::Alert {
    pb::Alert { lifecycle: None, ..alert.clone() }
}

fn category(alert: &pb::Alert) -> Option<&pb::Code> {
    alert.core.as_ref()?.category.as_ref()
}

fn files(alert: &pb::Alert) -> &[pb::AttachmentReference] {
    alert.attachments.as_ref().map_or(&[], |it| &it.attachments)
}

/// The label without the state and the restrictions, which may change again.
fn in_force(label: &Label) -> Label {
    Label { state: pb::AlertState::Active.into(), blocked: false, suspended_in: BTreeSet::new(), ..label.clone() }
}

/// The content of `earlier`, with the bureau's decisions from the `later` versions, of which `latest` is the last.
fn earlier_content(earlier: &Loaded, later: &[StoredAlert], latest: &Loaded, rules: &RuleSet) -> Applied<pb::Alert> {
    let (mut alert, last) = (content_of(&earlier.alert), content_of(&latest.alert));
    if alert == last {
        return Ok(alert);
    }
    // Content that was not in force must not come into force without a review.
    let is_draft = |it: &Loaded| matches!(it.state(), pb::AlertState::Draft | pb::AlertState::PendingReview);
    if earlier.is_ended() || is_draft(earlier) && !is_draft(latest) {
        return Err(unsafe_to_go_back());
    }
    let mut previous = alert.clone();
    for stored in later {
        let version = stored.to_alert()?;
        if version.lifecycle.as_ref().is_some_and(|it| it.tombstone.is_some()) {
            continue;
        }
        let is_edit = ["update", APPROVED].contains(&stored.header.change.as_str());
        if is_edit && Author::of(Some(&previous), &version) == Author::Bureau {
            keep_edit(&mut alert, &previous, &version)?;
        }
        previous = version;
    }
    for file in alert.attachments.iter_mut().flat_map(|it| &mut it.attachments) {
        let kept = files(&last).iter().find(|it| it.content_hash == file.content_hash);
        file.handling = kept.and_then(|it| it.handling.clone()).or(file.handling.take());
    }
    alert.core.get_or_insert_default().owner = last.core.as_ref().and_then(|it| it.owner.clone());
    if let Some(action) = &mut alert.action {
        action.local_effects = last.action.iter().flat_map(|it| it.local_effects.clone()).collect();
    }
    keep_withdrawals(&last, &mut alert, Vec::new(), false)?;
    Limits::of(&last, rules).impose(&mut alert, Some(&last), rules).map_err(|_| unsafe_to_go_back())?;
    Ok(alert)
}

/// Gives `alert` the subject that the edit from `before` to `after` corrected, and drops the attachments that it removed.
fn keep_edit(alert: &mut pb::Alert, before: &pb::Alert, after: &pb::Alert) -> Applied<()> {
    let [own, wrong, corrected] = [&*alert, before, after].map(|it| SubjectKeys::of(it).whole);
    if corrected != wrong && corrected != own {
        let kind = |alert: &pb::Alert| alert.core.as_ref().map(|it| it.subject_kind);
        // The corrected subject may not be the one that the earlier content is about.
        if own != wrong || kind(alert) != kind(after) {
            return Err(unsafe_to_go_back());
        }
        (alert.identities, alert.objects) = (after.identities.clone(), after.objects.clone());
    }
    let has = |alert: &pb::Alert, hash: &str| files(alert).iter().any(|it| it.content_hash == hash);
    if let Some(section) = &mut alert.attachments {
        section.attachments.retain(|it| !has(before, &it.content_hash) || has(after, &it.content_hash));
    }
    alert.attachments.take_if(|it| it.attachments.is_empty() && after.attachments.is_none());
    Ok(())
}

/// True if `result` is shown to someone new, sooner or for longer than `latest`.
fn shows_more(latest: &Loaded, result: &Loaded, audiences: &Audiences, now_ms: u64) -> bool {
    let starts_ms = |it: &Loaded| field_ms(&it.alert.lifecycle.as_ref()?.valid_from).map(|at_ms| at_ms.max(now_ms));
    let mut reach = Reach::default();
    reach.add(audiences, Some(&in_force(&latest.label)), &in_force(&result.label), 1);
    // The period of a draft begins anew with each version.
    let is_longer = starts_ms(result) < starts_ms(latest) || ends_ms(&result.alert) > ends_ms(&latest.alert);
    reach.disclosed > 0 || is_longer && latest.state() != pb::AlertState::Draft
}

//! Keeps a followed source equal to what the partner shares: export, cancel what the export lacked, then watch.

use std::{sync::Arc, time::Duration};

use alert_core::{
    alert::{AlertId, Passage, ReceivedState, time::field_ms},
    mutants::Mutant,
    pb,
    pb::{feed_event::Change, watch_response::Item},
    state::{
        exchange::{
            ExchangeCommand, Following, Incoming, Phase, Progress, Right, outdated_mirrors, read_following,
            read_mirrored_id, read_mirrored_records, read_owner_terms,
        },
        family::Family,
    },
};
use alert_runtime::{backend::Deadline, health::Round};
use tokio::{sync::watch, time::sleep};

use super::{
    compare::{Comparer, Diverged, Position},
    courier::{Courier, Here, Problem, Step, TIMEOUT},
    feed, incoming,
    supplements::Supplements,
    terms::{OTHER_LINEAGE, Terms},
};
use crate::{
    outbound::link::Failure,
    pipeline::write::{NO_ID, changed},
};

/// The pause between two attempts doubles while nothing arrives.
const PAUSE_MIN: Duration = Duration::from_millis(100);
const PAUSE_MAX: Duration = Duration::from_secs(4);
/// The timeout of a message doubles up to this, because a full one takes long on a thin link.
const SILENCE_MAX: Duration = Duration::from_secs(160);
/// One command takes changes until it has this many, or this many bytes.
const COMMAND_CHANGES: usize = 64;
const COMMAND_BYTES: usize = 256 * 1024;
/// An idle feed's progress is stored this many times within the source's maximum age.
const MARKS_PER_MAX_AGE: u64 = 4;
/// How often the partner is asked for erasures. Such an alert has left the feed before.
const ERASURES_INTERVAL: Duration = Duration::from_secs(10);

/// The least time between two repairs, because each exports everything.
const REPAIR_INTERVAL: Duration = Duration::from_secs(3600);

/// In place of `Progress::rules_version`.
const NEEDS_REPAIR: u64 = u64::MAX;
const DIVERGED: &str = "a comparison found it missing or outdated";
const PARTNER_GAP: &str = "the partner's store reports that it may lack alerts";

struct Follower<'a> {
    courier: &'a Courier,
    state: Following,
    stored_cursor: watch::Sender<Vec<u8>>,
    pause: Duration,
    silence_max: Duration,
    erasures_due: Deadline,
    marked_at_ms: u64,
    supplements: &'a Supplements,
    /// See [`Comparer::caught_up`].
    caught_up: watch::Sender<Option<u64>>,
    /// The comparison since the last export, and the result that the owner has.
    comparison: Option<(Position, Option<pb::Comparison>)>,
    repair_due: Deadline,
}

/// Never returns.
pub async fn run(courier: Courier) -> Round {
    let (stored_cursor, cursors) = watch::channel(Vec::new());
    let follower = Follower {
        courier: &courier,
        state: Following::default(),
        stored_cursor,
        pause: PAUSE_MIN,
        silence_max: TIMEOUT,
        erasures_due: Deadline::now(),
        marked_at_ms: 0,
        supplements: &Supplements::default(),
        caught_up: watch::Sender::new(None),
        comparison: None,
        repair_due: Deadline::now(),
    };
    tokio::join!(follower.run(), feed::acknowledge(&courier, cursors));
    None
}

/// The record that gets the next content of a partner's alert, unless that is a new one.
fn record_of(here: &Here, source: &str, remote: AlertId) -> Step<Option<AlertId>> {
    let Some(id) = read_mirrored_records(&*here.view, source, remote)?.pop() else { return Ok(None) };
    Ok(here.view.get(Family::Alerts, id.as_bytes())?.map(|_| id))
}

impl Follower<'_> {
    async fn run(mut self) {
        loop {
            if let Err(problem) = self.attempt().await
                && problem.to_string() != self.state.progress.problem
            {
                tracing::warn!(source = self.courier.source.name, %problem, "failed to follow a partner's feed");
                // If this fails too, the source still goes stale by its age.
                let _ = self
                    .update(|progress| {
                        progress.problem = problem.to_string();
                        if progress.problem == OTHER_LINEAGE {
                            progress.as_of_ms = 0;
                        }
                    })
                    .await;
            }
            sleep(self.pause).await;
            self.pause = (self.pause * 2).min(PAUSE_MAX);
        }
    }

    /// Does what the stored state calls for, until the terms must be read again.
    async fn attempt(&mut self) -> Step {
        let (here, name) = (self.courier.here().await?, &self.courier.source.name);
        let Some(state) = read_following(&*here.view, name)? else { return Ok(()) };
        self.state = state;
        if here.rules.followed(name).is_none() {
            self.prune().await?;
            return self.commit(Vec::new(), None).await;
        }
        let received = here.rules.received().iter().find(|source| source.system.eq_ignore_ascii_case(name));
        let received = received.ok_or_else(|| Problem::Here("no agreement has it in received.sources".into()))?;
        match received.state {
            ReceivedState::Erasing => return Ok(()),
            ReceivedState::Erased if self.state.progress.owes_proof => return self.prove_purge(&here).await,
            _ if matches!(self.courier.passage(&here), Passage::Ended(_)) => return Ok(()),
            _ => {}
        }
        let terms = Arc::new(Terms::ask(self.courier, &here, received).await?);
        let right = match self.state.progress.right {
            _ if terms.told.is_purge_ordered => Right::Ended,
            Right::Granted if terms.told.is_in_force => Right::Granted,
            _ => Right::Suspended,
        };
        if right != self.state.progress.right {
            return self.update(|progress| progress.right = right).await;
        }
        if terms.lacks_purpose && !terms.told.is_purge_ordered {
            return Err(Problem::Here(
                "the partner's agreement lacks the source's purpose in our exchange rules".into(),
            ));
        }
        if terms.told.is_purge_ordered || !terms.told.is_in_force {
            return Ok(());
        }
        self.courier.check_agreement(&here)?;
        self.note(&here, &terms).await?;
        match self.copy(&here, &terms).await {
            Err(Problem::Source(Failure::Refused("TOKEN_INVALID" | "TOKEN_EPOCH" | "TOKEN_FROM_FUTURE"))) => {
                self.update(Progress::export_again).await
            }
            Err(problem @ Problem::Source(Failure::TimedOut)) => {
                self.silence_max = (self.silence_max * 2).min(SILENCE_MAX);
                Err(problem)
            }
            result => result,
        }
    }

    /// Stores the owner's terms if they are new.
    async fn note(&mut self, here: &Here, terms: &Terms) -> Step {
        let stored = read_owner_terms(&*here.view, &self.state.name)?;
        if stored.as_ref() == Some(&terms.owner) {
            return Ok(());
        }
        let (source, sequence, terms) = (self.state.name.clone(), self.state.sequence, terms.owner.clone());
        self.courier.propose(ExchangeCommand::NoteTerms { source, sequence, terms }).await?;
        self.reload().await
    }

    /// Reads the state after one command. If anything else has changed it meanwhile, the next command must fail.
    async fn reload(&mut self) -> Step {
        let stored = read_following(&*self.courier.here().await?.view, &self.state.name)?.unwrap_or_default();
        self.state = Following { sequence: self.state.sequence + 1, ..stored };
        Ok(())
    }

    fn copy_id(&self) -> String {
        format!("{}.{}", self.courier.api.store().cluster().cluster_id, self.state.name.to_ascii_lowercase())
    }

    async fn prove_purge(&mut self, here: &Here) -> Step {
        let statement = "Every alert of this copy is erased from the store, with its history. Disks and backups \
                         follow within the store's erasure limits.";
        let stated_by = here.rules.own_source().into();
        let proof = Some(pb::PurgeProof { statement: statement.into(), stated_by, ..Default::default() });
        self.courier.call(pb::ConfirmCopyPurgeRequest { copy: self.copy_id(), proof, ..Default::default() }).await?;
        self.update(|progress| progress.owes_proof = false).await
    }

    async fn copy(&mut self, here: &Here, terms: &Arc<Terms>) -> Step {
        if self.state.progress.phase == Phase::Export {
            // The agreement may have changed just before the export, so the terms are read again after it.
            self.comparison = None;
            return self.export(here, terms).await;
        }
        if self.state.progress.phase == Phase::Prune {
            let count = self.prune().await?;
            if count > 0 {
                tracing::warn!(
                    source = self.state.name,
                    count,
                    "cancelled the alerts that a partner's new export lacks"
                );
            }
            self.update(|progress| progress.phase = Phase::Watch).await?;
        }
        match self.state.progress.phase {
            Phase::Watch => Box::pin(self.watch_and_compare(terms)).await,
            _ => Ok(()),
        }
    }

    async fn watch_and_compare(&mut self, terms: &Arc<Terms>) -> Step {
        self.caught_up.send_replace(None);
        let (courier, supplements) = (self.courier, self.supplements);
        let comparer = Comparer { courier, terms, supplements, caught_up: self.caught_up.subscribe() };
        let (mut position, mut sent) = self.comparison.take().unwrap_or((Position::start_after(Duration::ZERO), None));
        let result = tokio::select! {
            biased;
            result = self.watch(terms) => result.map(|()| None),
            diverged = comparer.run(&mut position) => Ok(Some(diverged)),
            never = comparer.report(&mut sent) => match never {},
            never = supplements.run(courier, terms) => match never {},
        };
        self.comparison = Some((position, sent));
        let Some(diverged) = result? else { return Ok(()) };
        self.repair(diverged).await
    }

    /// Lists the alerts as missing, which makes searches incomplete until a new export has stored them.
    async fn repair(&mut self, diverged: Diverged) -> Step {
        tracing::warn!(
            source = self.state.name,
            count = diverged.len(),
            "a followed source differs from its owner's store"
        );
        let changes = diverged.into_iter().flat_map(|(id, [_, theirs])| {
            let missing = theirs.map(|version| Incoming::Rejected { version, reason: DIVERGED.into() });
            // Our version may be the higher one.
            [Incoming::Removed].into_iter().chain(missing).map(move |change| (id, change))
        });
        // As after a change of the rules, the rejected alerts are tried again.
        self.state.progress.rules_version = NEEDS_REPAIR;
        self.store(changes.collect(), self.progress()).await
    }

    async fn export(&mut self, here: &Here, terms: &Arc<Terms>) -> Step {
        let mut token = self.state.progress.position.clone();
        if token.is_empty() {
            let request = pb::RegisterCopyRequest { copy_id: self.copy_id(), ..Default::default() };
            token = self.courier.call(request).await?.export_token;
            self.state.progress.rules_version = terms.rules_version(here);
        }
        let mut pages = feed::export(self.courier, here, token, self.silence_max).await?;
        while self.state.progress.phase == Phase::Export {
            let page = pages.next().await?;
            if !terms.cover(&page.answer, &self.courier.here().await?) {
                break;
            }
            let (phase, position) = match (page.resume_token.is_empty(), page.feed_cursor.is_empty()) {
                (false, _) => (Phase::Export, page.resume_token),
                (true, false) => (Phase::Prune, page.feed_cursor),
                (true, true) => return Err(Failure::Malformed.into()),
            };
            let records = page.records.into_iter().map(|it| (it.info.clone().unwrap_or_default().id, Some(it)));
            self.receive(records.collect(), terms, Progress { phase, position, ..self.progress() }).await?;
        }
        Ok(())
    }

    /// Returns the number of alerts that it removed.
    async fn prune(&mut self) -> Step<usize> {
        let (mut next, mut count) = (Some(NO_ID), 0);
        while let Some(from) = next {
            let (here, state) = (self.courier.here().await?, self.state.clone());
            let ids;
            (ids, next) = self.courier.work(&here, move |here| outdated_mirrors(&*here.view, &state, from)).await?;
            count += ids.len();
            if !ids.is_empty() {
                self.store(ids.into_iter().map(|id| (id, Incoming::Removed)).collect(), self.progress()).await?;
            }
        }
        Ok(count)
    }

    async fn watch(&mut self, terms: &Arc<Terms>) -> Step {
        let (courier, cursor) = (self.courier, self.state.progress.position.clone());
        let mut messages = feed::watch(courier, &courier.here().await?, cursor, self.silence_max).await?;
        if messages.has_gaps && self.state.progress.as_of_ms > 0 {
            self.update(|it| (it.as_of_ms, it.problem) = (0, PARTNER_GAP.into())).await?;
        }
        loop {
            let (message, here) = (messages.next().await?, courier.here().await?);
            if !terms.cover(&message.answer, &here) || !messages.is_current(courier, &here) {
                return Ok(());
            }
            let version = self.state.progress.rules_version;
            if self.state.rejected > 0
                && version != terms.rules_version(&here)
                && (version != NEEDS_REPAIR || Deadline::now() >= self.repair_due)
            {
                if version == NEEDS_REPAIR {
                    self.repair_due = Deadline::now() + REPAIR_INTERVAL;
                }
                return self.update(Progress::export_again).await;
            }
            match message.item.ok_or(Failure::Malformed)? {
                Item::Restart(_) => return self.update(Progress::export_again).await,
                Item::Progress(mark) => self.mark(mark, messages.has_gaps, &here).await?,
                Item::Events(events) => {
                    let (mut records, mut progress) = (Vec::new(), self.progress());
                    for event in events.events {
                        progress.position = event.cursor;
                        records.push(match event.change.ok_or(Failure::Malformed)? {
                            Change::Upsert(record) => (event.alert_id, Some(record)),
                            Change::Removal(_) if Mutant::RemovalNotFollowed.is_planted() => continue,
                            Change::Removal(_) => (event.alert_id, None),
                        });
                    }
                    let upserts = records.iter().filter_map(|(id, it)| {
                        Some((id.parse().ok()?, it.as_ref()?.alert.as_ref()?.attachments.is_some()))
                    });
                    let upserts = Vec::from_iter(upserts);
                    // The command may be applied even if it seems to fail.
                    let result = self.receive(records, terms, progress).await;
                    self.supplements.links.add(upserts.iter().map(|(id, _)| *id));
                    self.supplements.attachments.add(upserts.iter().filter(|(_, has_any)| *has_any).map(|(id, _)| *id));
                    result?;
                }
            }
        }
    }

    /// A mark with a time says that the copy has caught up.
    async fn mark(&mut self, mark: pb::FeedProgress, has_gaps: bool, here: &Here) -> Step {
        let Some(as_of_ms) = field_ms(&mark.as_of).map(|at_ms| at_ms.min(here.now_ms)) else { return Ok(()) };
        if Deadline::now() >= self.erasures_due {
            self.erase().await?;
        }
        (self.pause, self.silence_max) = (PAUSE_MIN, TIMEOUT);
        self.caught_up.send_replace(field_ms(&mark.as_of));
        let before = &self.state.progress;
        let (as_of_ms, problem) = if has_gaps { (0, PARTNER_GAP) } else { (as_of_ms, "") };
        let interval_ms = here.rules.max_age_ms(&self.state.name) / MARKS_PER_MAX_AGE;
        // With gaps the stored time stays at 0, but the cursor must still move.
        let age_ms =
            if has_gaps { here.now_ms.abs_diff(self.marked_at_ms) } else { as_of_ms.abs_diff(before.as_of_ms) };
        if age_ms >= interval_ms || before.right != Right::Granted || before.problem != problem {
            let (position, problem) = (mark.cursor, problem.into());
            let progress = Progress { position, as_of_ms, right: Right::Granted, problem, ..self.progress() };
            self.commit(Vec::new(), Some(progress)).await?;
            self.marked_at_ms = here.now_ms;
        }
        Ok(())
    }

    /// Repeats the partner's next erasures.
    async fn erase(&mut self) -> Step {
        let cursor = self.state.progress.erasure_cursor.clone();
        let page = self.courier.call(pb::ListErasuresRequest { cursor, ..Default::default() }).await?;
        if page.alert_ids.is_empty() {
            (self.state.progress.erasure_cursor, self.erasures_due) =
                (page.cursor, Deadline::now() + ERASURES_INTERVAL);
            return Ok(());
        }
        let changes: Option<_> = page.alert_ids.iter().map(|id| Some((id.parse().ok()?, Incoming::Erased))).collect();
        self.store(changes.ok_or(Failure::Malformed)?, Progress { erasure_cursor: page.cursor, ..self.progress() })
            .await
    }

    /// Stores records by the partner's ids. `None` is a removal.
    async fn receive(
        &mut self,
        records: Vec<(String, Option<pb::AlertRecord>)>,
        terms: &Arc<Terms>,
        progress: Progress,
    ) -> Step {
        let (here, api) = (self.courier.here().await?, self.courier.api.clone());
        self.courier.check_agreement(&here)?;
        if let Some(shortage) = api.store().disk_shortage().filter(|_| records.iter().any(|(_, it)| it.is_some())) {
            return Err(Problem::Here(shortage));
        }
        let (source, terms) = (self.state.name.clone(), terms.clone());
        let convert = move |here: &Here| {
            let convert = |(id, record): (String, Option<_>)| {
                let id = id.parse().ok()?;
                let convert = |record| incoming::convert(record, (id, api.new_id()), &source, &terms, here);
                Some((id, record.map_or(Incoming::Removed, convert)))
            };
            Ok(records.into_iter().map(convert).collect::<Option<Vec<_>>>())
        };
        let changes = self.courier.work(&here, convert).await?.ok_or(Failure::Malformed)?;
        self.store(changes, progress).await?;
        self.pause = PAUSE_MIN;
        Ok(())
    }

    /// The stored progress, without its problem.
    fn progress(&self) -> Progress {
        Progress { problem: String::new(), ..self.state.progress.clone() }
    }

    async fn update(&mut self, change: impl FnOnce(&mut Progress)) -> Step {
        let mut progress = self.progress();
        change(&mut progress);
        self.commit(Vec::new(), Some(progress)).await
    }

    /// Commits `changes` in commands of bounded size, the last of which has the new position.
    async fn store(&mut self, changes: Vec<(AlertId, Incoming)>, progress: Progress) -> Step {
        let (mut part, mut bytes) = (Vec::new(), 0);
        for change in changes {
            if part.len() == COMMAND_CHANGES || bytes >= COMMAND_BYTES {
                self.commit(std::mem::take(&mut part), Some(self.progress())).await?;
                bytes = 0;
            }
            if let (_, Incoming::Alert { content, .. }) = &change {
                bytes += content.len();
            }
            part.push(change);
        }
        self.commit(part, Some(progress)).await
    }

    async fn commit(&mut self, changes: Vec<(AlertId, Incoming)>, progress: Option<Progress>) -> Step {
        let (courier, source) = (self.courier, self.state.name.clone());
        let (here, mut named) = (courier.here().await?, Vec::new());
        for (remote, change) in &changes {
            let ids = match change {
                Incoming::Erased => read_mirrored_records(&*here.view, &source, *remote)?,
                Incoming::Alert { new_id, .. } => vec![record_of(&here, &source, *remote)?.unwrap_or(*new_id)],
                _ => Vec::from_iter(read_mirrored_id(&*here.view, &source, *remote)?),
            };
            named.extend(ids.into_iter().map(|id| changed(id, 0)));
        }

        let cursor =
            progress.as_ref().filter(|it| it.phase == Phase::Watch && it.position != self.state.progress.position);
        let (cursor, sequence) = (cursor.map(|it| it.position.clone()), self.state.sequence);
        courier.receive(&here, named, ExchangeCommand::Receive { source, sequence, changes, progress }).await?;
        if let Some(cursor) = cursor {
            self.stored_cursor.send_replace(cursor);
        }
        self.reload().await
    }
}

//! Decides when each hit in the outbox is exchanged with its source.

use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

use alert_core::{
    alert::{AlertId, time::field_ms},
    limits::PAGE_RECORDS_MAX,
    pb,
    state::{
        HitStatus,
        exchange::{
            Delivery, ExchangeCommand, HitSync, read_delivered_hits, read_delivery, read_hit_cursor,
            read_open_deliveries, read_owner_terms,
        },
        read_hit,
    },
};
use alert_runtime::{backend::Deadline, health::Round};
use futures::{StreamExt, stream};
use tokio::time::sleep;

use super::{
    POLL,
    courier::{Courier, Here, Problem, Step},
    hit::Exchange,
    terms::OTHER_LINEAGE,
};
use crate::outbound::link::Failure;

/// How often the source is asked for changed hits while an answer is awaited, and otherwise.
const CHANGES_INTERVAL: Duration = Duration::from_secs(1);
const IDLE_CHANGES_INTERVAL: Duration = Duration::from_secs(5);
/// An unchanged cursor is stored this often, so that the source's feed does not outlive it.
const CURSOR_INTERVAL: Duration = Duration::from_secs(3600);
/// A refused hit is retried, and a source without a list of changes is polled, after a tenth of the hit's idle time.
const RETRY_MIN: Duration = Duration::from_secs(1);
const RETRY_MAX: Duration = Duration::from_secs(300);
/// Such a source is polled for this long after the last message about an answered hit.
const FOLLOW_UP: Duration = Duration::from_secs(7 * 24 * 3600);
const HITS_IN_FLIGHT_MAX: usize = 8;

struct Deliverer {
    courier: Courier,
    /// The newest cursor, and when one was last stored.
    cursor: Option<(Vec<u8>, Deadline)>,
    changes_due: Deadline,
    /// The result of the last request for changes: whether the source lists them, or why it cannot be called.
    lists_changes: Step<bool>,
    /// When each hit is next tried, and whether its last attempt failed.
    retries: BTreeMap<AlertId, (Deadline, bool)>,
}

/// Never returns.
pub async fn run(courier: Courier) -> Round {
    let mut deliverer = Deliverer {
        courier,
        cursor: None,
        changes_due: Deadline::now(),
        lists_changes: Ok(true),
        retries: BTreeMap::new(),
    };
    loop {
        if let Err(problem) = deliverer.round().await {
            tracing::debug!(source = deliverer.courier.source.name, %problem, "failed to read the outbox of hits");
        }
        sleep(POLL).await;
    }
}

/// True for a failure that says nothing about the hit.
pub fn is_outage(problem: &Problem) -> bool {
    use Failure::{Drill, Refused, Throttled, TimedOut, Unreachable};
    matches!(
        problem,
        Problem::Here(_)
            | Problem::Source(Drill | TimedOut | Unreachable | Throttled(_) | Refused("AGREEMENT_NOT_IN_FORCE"))
    )
}

impl Deliverer {
    async fn round(&mut self) -> Step {
        let (here, source) = (self.courier.here().await?, self.courier.source.name.clone());
        let stored = read_hit_cursor(&*here.view, &source)?;
        let open = self.courier.work(&here, move |here| read_open_deliveries(&*here.view, &source)).await?;
        // No hit goes to a followed source before its cluster is recognised.
        let lineage = read_owner_terms(&*here.view, &self.courier.source.name)?.unwrap_or_default().lineage;
        let must_recognise = !lineage.is_empty() && self.lists_changes.is_ok() && open.iter().any(|it| self.is_due(it));
        if must_recognise || Deadline::now() >= self.changes_due && (stored.is_some() || !open.is_empty()) {
            self.lists_changes = match self.note_changes(&here, stored, &lineage).await {
                Err(problem) if is_outage(&problem) || !lineage.is_empty() => Err(problem),
                result => Ok(result.is_ok()),
            };
            let is_idle = open.is_empty() || self.lists_changes == Ok(false);
            self.changes_due = Deadline::now() + if is_idle { IDLE_CHANGES_INTERVAL } else { CHANGES_INTERVAL };
        }
        self.retries.retain(|id, _| open.binary_search_by_key(id, |(id, _)| *id).is_ok());
        let due: Vec<_> = open.iter().filter(|it| self.is_due(it)).map(|(id, _)| *id).collect();
        let attempts: Vec<_> = due.iter().map(|id| self.sync(*id)).collect();
        let results: Vec<_> = stream::iter(attempts).buffered(HITS_IN_FLIGHT_MAX).collect().await;
        for (id, result) in due.into_iter().zip(results) {
            let (pause, has_failed) = result.unwrap_or((RETRY_MIN, true));
            self.retries.insert(id, (Deadline::now() + pause, has_failed));
            self.changes_due = self.changes_due.min(Deadline::now() + CHANGES_INTERVAL);
        }
        Ok(())
    }

    fn is_due(&self, (id, has_work): &(AlertId, bool)) -> bool {
        match self.retries.get(id) {
            Some((at, has_failed)) if *at > Deadline::now() => *has_work && !has_failed,
            _ => *has_work || self.lists_changes == Ok(false),
        }
    }

    /// Marks the hits that have changed at the source.
    async fn note_changes(&mut self, here: &Here, stored: Option<Vec<u8>>, lineage: &BTreeSet<u64>) -> Step {
        self.courier.check_agreement(here)?;
        let (cursor, mut stored_at) = self.cursor.clone().unwrap_or((stored.unwrap_or_default(), Deadline::now()));
        let changes =
            self.courier.call(pb::ListHitChangesRequest { cursor: cursor.clone(), ..Default::default() }).await?;
        if !lineage.is_empty() && changes.answer.as_ref().is_none_or(|answer| !lineage.contains(&answer.lineage)) {
            return Err(Problem::Here(OTHER_LINEAGE.into()));
        }
        // A live source may have erased a finished hit without telling us.
        if changes.is_reset && here.rules.followed(&self.courier.source.name).is_some() {
            self.recheck_all(here, cursor).await?;
        }
        if changes.is_reset || !changes.hit_ids.is_empty() || stored_at.elapsed() >= CURSOR_INTERVAL {
            // A hit that was delivered before the source's upgrade has another id there, so all are fetched.
            let is_ours = |id: &AlertId| read_delivery(&*here.view, *id).is_ok_and(|delivery| delivery.is_some());
            let ids = changes.hit_ids.iter().take(PAGE_RECORDS_MAX).filter_map(|id| id.parse().ok());
            let hits: Vec<_> = ids.filter(is_ours).collect();
            let (source, cursor) = (self.courier.source.name.clone(), changes.cursor.clone());
            let has_others = changes.is_reset || hits.len() < changes.hit_ids.len();
            self.courier.propose(ExchangeCommand::NoteHitChanges { source, cursor, hits, has_others }).await?;
            stored_at = Deadline::now();
        }
        self.cursor = Some((changes.cursor, stored_at));
        Ok(())
    }

    /// A restore at the source may have lost any hit. The old `cursor` stays, so that a new leader starts again.
    async fn recheck_all(&self, here: &Here, cursor: Vec<u8>) -> Step {
        let source = self.courier.source.name.clone();
        let all = self.courier.work(here, move |here| read_delivered_hits(&*here.view, &source)).await?;
        for hits in all.chunks(PAGE_RECORDS_MAX) {
            let (source, cursor, hits) = (self.courier.source.name.clone(), cursor.clone(), hits.to_vec());
            self.courier.propose(ExchangeCommand::NoteHitChanges { source, cursor, hits, has_others: false }).await?;
        }
        Ok(())
    }

    /// Exchanges one hit and stores the result. Returns the pause until the next attempt, and whether this one failed.
    async fn sync(&self, id: AlertId) -> Step<(Duration, bool)> {
        let here = self.courier.here().await?;
        let (Some(hit), Some(before)) = (read_hit(&*here.view, id)?, read_delivery(&*here.view, id)?) else {
            return Ok((RETRY_MIN, false));
        };
        let mut sync =
            HitSync { delivery: Delivery { problem: String::new(), ..before.clone() }, ..Default::default() };
        let status = HitStatus::read(&*here.view, id)?;
        let result = match &self.lists_changes {
            Ok(_) => Exchange { courier: &self.courier, here: &here, hit: &hit, status: &status }.run(&mut sync).await,
            Err(outage) => Err(outage.clone()),
        };
        let last_ms = field_ms(hit.conversation.last().map_or(&hit.reported_at, |message| &message.sent_at));
        let idle = Duration::from_millis(here.now_ms.saturating_sub(last_ms.unwrap_or(0)));
        let mut pause = (idle / 10).clamp(RETRY_MIN, RETRY_MAX);
        let is_listed = self.lists_changes == Ok(true);
        let is_answered = sync.is_answered || hit.answered_at.is_some();
        // The owner may owe a reply to a later message.
        let is_reopened = hit.answered_at.is_some() && status.due_ms(&hit).is_some();
        sync.is_finished |=
            is_answered && (!is_reopened || result.is_ok()) && (idle >= FOLLOW_UP || result.is_ok() && is_listed);
        if let Err(problem) = &result {
            sync.delivery.problem = problem.to_string();
            if is_outage(problem) || self.lists_changes.is_err() {
                (pause, sync.is_finished) = (RETRY_MIN, false);
            }
            if sync.delivery.problem != before.problem {
                tracing::warn!(source = before.source, %problem, "failed to exchange a hit with its owner");
            }
        }
        if result.is_ok() || sync.is_finished || sync.delivery != before {
            let changed =
                pb::AuditDisclosure { alert_id: hit.alert_id, version: hit.version_seen, what: "change".into() };
            let changed = Vec::from_iter((!sync.messages.is_empty()).then_some(changed));
            self.courier.receive(&here, changed, ExchangeCommand::SyncHit { id, sync }).await?;
        }
        Ok((pause, result.is_err()))
    }
}

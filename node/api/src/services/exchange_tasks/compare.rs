//! Compares a followed source with its owner's store, one range of ids at a time, and reports the result to the owner.
//!
//! It runs while the feed is watched, and resumes at the same range after it was cancelled.

use std::{collections::BTreeMap, convert::Infallible, time::Duration};

use alert_core::{
    alert::{AlertId, time::field_ms},
    limits::PAGE_RECORDS_MAX,
    pb,
    state::{DIFFERENCES_LEVEL, read_command_level},
    state::{
        exchange::{
            Checks, ExchangeCommand,
            digest::{Entries, Entry, Held, digest},
            read_comparison, read_delivery, read_hit_cursor, read_mirrored_id,
        },
        read_hit,
    },
};
use alert_runtime::backend::Deadline;
use prost::Message;
use tokio::{
    sync::watch,
    time::{sleep, sleep_until},
};

use super::{
    POLL,
    courier::{Courier, Here, Step},
    supplements::Supplements,
    terms::Terms,
};
use crate::{outbound::link::Failure, services::live::untrusted};

const INTERVAL: Duration = Duration::from_secs(24 * 3600);
const RETRY: Duration = Duration::from_secs(10);
const REPORT_INTERVAL: Duration = Duration::from_secs(2);
/// Covers the difference between the clocks of the owner's nodes.
const CLOCK_MARGIN_MS: u64 = 2000;

/// Our entry and the owner's, by the owner's id.
type Differences = BTreeMap<AlertId, [Option<Entry>; 2]>;

/// The alerts that differ although the feed has caught up, each with our version and the owner's.
pub type Diverged = Vec<(AlertId, [Option<u64>; 2])>;

/// The position of a comparison. Hits come first.
pub struct Position {
    due: Deadline,
    of_hits: bool,
    after: Option<AlertId>,
}

impl Position {
    pub fn start_after(pause: Duration) -> Self {
        Self { due: Deadline::now() + pause, of_hits: true, after: None }
    }
}

struct Range {
    differences: Differences,
    last: Option<AlertId>,
    /// When the owner read it.
    read_at_ms: u64,
}

impl Range {
    fn versions(&self) -> impl Iterator<Item = (AlertId, [Option<u64>; 2])> {
        let all = self.differences.iter().map(|(id, both)| (*id, both.map(|it| Some(it?.version))));
        all.filter(|(_, [ours, theirs])| ours != theirs)
    }
}

pub struct Comparer<'a> {
    pub courier: &'a Courier,
    pub terms: &'a Terms,
    pub supplements: &'a Supplements,
    /// Every change from before this time of the owner is stored; `None` until the feed has caught up.
    pub caught_up: watch::Receiver<Option<u64>>,
}

impl Comparer<'_> {
    /// Returns only when alerts have diverged. Everything else is repaired on the way.
    pub async fn run(&self, position: &mut Position) -> Diverged {
        self.wait_for_feed(0).await;
        loop {
            sleep_until(position.due).await;
            match self.step(position).await {
                Ok(diverged) if diverged.is_empty() => sleep(POLL).await,
                Ok(diverged) => return diverged,
                Err(problem) => {
                    tracing::warn!(source = self.courier.source.name, %problem, "failed to compare a source with its owner");
                    sleep(RETRY).await;
                }
            }
        }
    }

    async fn wait_for_feed(&self, at_ms: u64) {
        // The sender outlives the comparer.
        let _ = self.caught_up.clone().wait_for(|it| *it >= Some(at_ms)).await;
    }

    async fn step(&self, position: &mut Position) -> Step<Diverged> {
        let mut range = self.compare(position).await?;
        if position.of_hits {
            self.repair_hits(&range).await?;
        } else if range.versions().next().is_some() {
            // A change that was in flight has arrived by the second look.
            self.wait_for_feed(range.read_at_ms + CLOCK_MARGIN_MS).await;
            let (first, second) = (BTreeMap::from_iter(range.versions()), self.compare(position).await?);
            let diverged = Vec::from_iter(second.versions().filter(|(id, both)| first.get(id) == Some(both)));
            if !diverged.is_empty() {
                return Ok(diverged);
            }
            range.last = range.last.into_iter().chain(second.last).min();
        }
        match range.last {
            Some(_) => position.after = range.last,
            None if position.of_hits => (position.of_hits, position.after) = (false, None),
            None => {
                let (source, epoch) = (self.courier.source.name.clone(), self.courier.api.store().cluster().epoch);
                self.courier.propose(ExchangeCommand::NoteComparison { source, epoch }).await?;
                *position = Position::start_after(INTERVAL);
            }
        }
        Ok(Vec::new())
    }

    /// Asks for the range's entries only if its digests differ.
    async fn compare(&self, &Position { of_hits, after, .. }: &Position) -> Step<Range> {
        let mut with_entries = false;
        loop {
            let request = pb::GetDigestRequest {
                context: None,
                of_hits,
                after: after.map(|id| id.to_string()).unwrap_or_default(),
                with_entries,
            };
            let told = self.courier.call(request).await?;
            let here = self.terms.check(self.courier, &told.answer).await?;
            let (last, read_at_ms) = (told.last.parse().ok(), field_ms(&told.read_at).ok_or(Failure::Malformed)?);
            if !told.last.is_empty() && last <= after {
                return Err(Failure::Malformed.into());
            }
            let source = self.courier.source.name.clone();
            let read = move |here: &Here| match of_hits {
                true => Held::hits(&*here.view, &source, (after, last)),
                false => Held::alerts(&*here.view, &source, (after, last), here.now_ms),
            };
            let Held { entries: ours, last, incomplete } = self.courier.work(&here, read).await?;
            self.supplements.attachments.add(incomplete);
            if digest(&ours) == told.digest {
                return Ok(Range { differences: Differences::new(), last, read_at_ms });
            }
            if std::mem::replace(&mut with_entries, true) {
                let theirs: Option<Entries> = told
                    .entries
                    .iter()
                    .map(|it| Some((it.id.parse().ok()?, Entry { version: it.version, links: it.links })))
                    .collect();
                let theirs = theirs.filter(|it| digest(it) == told.digest).ok_or(Failure::Malformed)?;
                let ids = ours.keys().chain(theirs.keys()).filter(|id| last.is_none_or(|last| **id <= last));
                let both = ids.map(|id| (*id, [ours.get(id).copied(), theirs.get(id).copied()]));
                let differences = Differences::from_iter(both.filter(|(_, [ours, theirs])| ours != theirs));
                self.supplements.links.add(differences.keys().copied().filter(|_| !of_hits));
                return Ok(Range { differences, last, read_at_ms });
            }
        }
    }

    /// Each side removes old hits by its own rules. So we fetch hits only after our restore, and the owner gets one
    /// again only while it has the alert.
    async fn repair_hits(&self, range: &Range) -> Step {
        let (here, source) = (self.courier.here().await?, &self.courier.source.name);
        let epoch = Checks::read(&*here.view, source)?.compared.map_or(1, |(_, epoch)| epoch);
        let mut to_exchange = Vec::new();
        for (&id, [ours, theirs]) in &range.differences {
            if ours.is_some() {
                let alert = read_delivery(&*here.view, id)?.and_then(|it| it.alert_id.parse().ok());
                let held = alert.map(|alert| read_mirrored_id(&*here.view, source, alert)).transpose()?.flatten();
                to_exchange.extend((theirs.is_some() || held.is_some()).then_some(id));
            } else if epoch != self.courier.api.store().cluster().epoch && read_hit(&*here.view, id)?.is_none() {
                self.recover_hit(&here, id).await?;
            }
        }
        for hits in to_exchange.chunks(PAGE_RECORDS_MAX) {
            let (cursor, source) = (read_hit_cursor(&*here.view, source)?.unwrap_or_default(), source.clone());
            self.courier
                .propose(ExchangeCommand::NoteHitChanges { source, cursor, hits: hits.into(), has_others: false })
                .await?;
        }
        Ok(())
    }

    async fn recover_hit(&self, here: &Here, id: AlertId) -> Step {
        let (courier, source) = (self.courier, self.courier.source.name.clone());
        let request = pb::GetHitRequest { hit_id: id.to_string(), ..Default::default() };
        let response = courier.disclose(courier.context(here), request).await?;
        let alert_id = response.hit.as_ref().map(|it| it.alert_id.clone()).unwrap_or_default();
        let hit = untrusted::hit(response, &courier.source)?;
        let changed =
            pb::AuditDisclosure { alert_id: hit.alert_id.clone(), version: hit.version_seen, what: "change".into() };
        let has_travellers = read_command_level(&*here.view)? >= DIFFERENCES_LEVEL;
        // The owner never had the reporter's authority or purpose.
        let hit = pb::Hit {
            id: id.to_string(),
            alert_id,
            reported_by: Some(pb::Party::new(here.rules.home())),
            reporting_authority: None,
            answered_at: None,
            conversation: Vec::new(),
            traveller: hit.traveller.filter(|_| has_travellers),
            purpose: None,
            agreement_id: String::new(),
            ..hit
        };
        courier.receive(here, vec![changed], ExchangeCommand::RecoverHit { source, id, hit: hit.encode_to_vec() }).await
    }

    /// Tells the owner whenever the result differs from the one that was last `sent`.
    pub async fn report(&self, sent: &mut Option<pb::Comparison>) -> Infallible {
        loop {
            sleep(REPORT_INTERVAL).await;
            match self.report_once(sent).await {
                Ok(()) => {}
                Err(problem) => {
                    tracing::warn!(source = self.courier.source.name, %problem, "failed to report a comparison to the owner");
                    sleep(RETRY).await;
                }
            }
        }
    }

    async fn report_once(&self, sent: &mut Option<pb::Comparison>) -> Step {
        let (here, source) = (self.courier.here().await?, self.courier.source.name.clone());
        let epoch = self.courier.api.store().cluster().epoch;
        let comparison =
            Some(self.courier.work(&here, move |here| read_comparison(&*here.view, &source, epoch)).await?);
        if comparison != *sent {
            // A call that fails may still be stored.
            *sent = None;
            self.courier.call(pb::ReportComparisonRequest { context: None, comparison: comparison.clone() }).await?;
            *sent = comparison;
        }
        Ok(())
    }
}

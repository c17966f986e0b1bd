//! Checks that active alerts are found and cancelled ones are not, on every node and in the feed.
//!
//! It runs on local clusters only, because officers could find an active alert. Each round creates one alert, cancels
//! the one before, waits out the freshness bound, and looks for both.

use std::{collections::BTreeSet, convert::Infallible, time::Duration};

use alert_client::{
    AlertClient,
    copy::{NationalCopy, Status, Storage},
    pb,
    present::Verdict,
};
use alert_synth::known;
use futures::future::join_all;
use tokio::time::{sleep, timeout};

use crate::{plan::Member, progress::Clock, recording::Sighting};

/// The store promises one second.
const FRESH_AFTER: Duration = Duration::from_millis(1050);

/// An alert whose last write was acknowledged.
struct Written {
    id: String,
    query: pb::Query,
    is_active: bool,
}

pub struct Probe {
    bureau: AlertClient,
    searcher: AlertClient,
    copy: NationalCopy<Ids>,
    clock: Clock,
    deadline: Duration,
    rounds: u64,
    active: Option<Written>,
}

impl Probe {
    pub fn new(bureau: &AlertClient, searcher: &AlertClient, clock: Clock, deadline: Duration) -> Self {
        Self {
            copy: NationalCopy::new(searcher.clone(), Ids::default()),
            bureau: bureau.with_deadline(deadline),
            searcher: searcher.with_deadline(deadline),
            deadline,
            clock,
            rounds: 0,
            active: None,
        }
    }

    /// Exports the stored alerts, for as long as the export makes progress.
    pub async fn export(&mut self) -> anyhow::Result<()> {
        // A copy without an agreement cannot be suspended or purged.
        let _ = self.copy.catch_up().await?;
        if let count @ 1.. = self.copy.storage().committed.len() {
            self.clock.say(format!("exported {count} alerts"));
        }
        Ok(())
    }

    /// A failed call or an incomplete search gives no sighting: the store promises nothing for those.
    pub async fn round(&mut self, members: &[Member]) -> Vec<Sighting> {
        let written_us = self.clock.now_us();
        let (cancelled, created) = (self.cancel().await, self.create().await);
        sleep(FRESH_AFTER).await;
        let has_feed = matches!(timeout(self.deadline, self.copy.catch_up()).await, Ok(Ok(_)));
        let mut sightings = Vec::new();
        for alert in cancelled.iter().chain(&created) {
            let searches =
                join_all(members.iter().map(|node| search(self.searcher.at_node(&node.address), alert))).await;
            let searches = members.iter().zip(searches).filter_map(|(node, found)| Some((Some(node.id), found?)));
            let feed = has_feed.then(|| (None, self.copy.storage().committed.contains(&alert.id)));
            sightings.extend(searches.chain(feed).map(|(node, found)| Sighting {
                alert: alert.id.clone(),
                is_active: alert.is_active,
                written_us,
                seen_us: self.clock.now_us(),
                node,
                found,
            }));
        }
        self.active = created;
        sightings
    }

    async fn create(&mut self) -> Option<Written> {
        self.rounds += 1;
        let alert = known::numbered("probe", self.rounds);
        let query = alert_synth::query_for(&alert)?;
        let id = self.bureau.create(pb::CreateRequest::new(alert)).await.ok()?.alert_id;
        Some(Written { id, query, is_active: true })
    }

    async fn cancel(&mut self) -> Option<Written> {
        let (alert, reason) = (self.active.take()?, Some(pb::Code::new("deletion-reason", "located")));
        self.bureau
            .cancel(pb::CancelRequest { alert_id: alert.id.clone(), reason, ..Default::default() })
            .await
            .ok()?;
        Some(Written { is_active: false, ..alert })
    }
}

async fn search(node: AlertClient, alert: &Written) -> Option<bool> {
    let response = node.search(pb::SearchRequest::new(alert.query.clone())).await.ok()?;
    let mut candidates = response.sources.iter().flat_map(|source| &source.candidates);
    Verdict::from(&response).is_complete().then(|| candidates.any(|candidate| candidate.alert_id == alert.id))
}

/// A copy that keeps only the ids of its alerts.
#[derive(Default)]
struct Ids {
    committed: BTreeSet<String>,
    open: BTreeSet<String>,
    status: Status,
}

impl Storage for Ids {
    type Error = Infallible;

    async fn status(&mut self) -> Result<Status, Infallible> {
        Ok(self.status.clone())
    }

    async fn begin(&mut self) -> Result<(), Infallible> {
        self.open.clone_from(&self.committed);
        Ok(())
    }

    async fn put(&mut self, id: &str, _: &pb::AlertRecord) -> Result<(), Infallible> {
        self.open.insert(id.to_owned());
        Ok(())
    }

    async fn remove(&mut self, id: &str) -> Result<(), Infallible> {
        self.open.remove(id);
        Ok(())
    }

    async fn clear(&mut self) -> Result<(), Infallible> {
        self.open.clear();
        Ok(())
    }

    async fn commit(&mut self, status: &Status) -> Result<(), Infallible> {
        (self.committed, self.status) = (std::mem::take(&mut self.open), status.clone());
        Ok(())
    }

    async fn rollback(&mut self) -> Result<(), Infallible> {
        Ok(())
    }

    async fn digest(&mut self) -> Result<(u64, String), Infallible> {
        unreachable!("a copy without an agreement is never purged")
    }

    async fn scrub(&mut self) -> Result<Option<String>, Infallible> {
        unreachable!("a copy without an agreement is never purged")
    }
}

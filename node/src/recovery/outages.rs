//! The periods in which this node did not serve. They tell old machines that were rebooted after a restore from a
//! quorum that served throughout.

use std::{path::PathBuf, sync::Arc, time::Duration};

use alert_core::state::FeedEntries;
use alert_raft::RaftNode;
use alert_runtime::{
    health::{Phase, Round},
    seam::Lane,
};
use alert_storage::data_directory::replace_file;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::time::Instant;

const INTERVAL: Duration = Duration::from_millis(250);
/// A shorter interruption, such as an election, is no outage.
pub(super) const OUTAGE_MIN: Duration = Duration::from_secs(10);
const OUTAGES_MAX: usize = 64;
/// After this much service, a node counts as the real cluster again. So a forgotten restore cannot stop it.
const PROBATION_MS: u64 = 3_600_000;

#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
struct Outage {
    from_ms: u64,
    /// `None` while it lasts.
    to_ms: Option<u64>,
    /// The state's revision at its start.
    revision: u64,
}

/// The content of `outages.json`.
#[derive(Default, Serialize, Deserialize)]
struct Record {
    outages: Vec<Outage>,
    /// When the node last served, to within [`OUTAGE_MIN`]. The state's time says less: an idle cluster seldom writes.
    served_ms: u64,
    /// The start and the end of the current period of service.
    #[serde(skip)]
    served: Option<(Instant, Instant)>,
    #[serde(skip)]
    is_unsaved: bool,
}

pub struct Outages {
    node: RaftNode,
    file: PathBuf,
    record: Mutex<Record>,
}

/// The outage that includes `at_ms`, unless the node has served for long since.
fn outage_at(outages: &[Outage], at_ms: u64, now_ms: u64) -> Option<Outage> {
    let first = outages.iter().position(|it| it.from_ms < at_ms && it.to_ms.is_none_or(|to_ms| at_ms < to_ms))?;
    let next_starts = outages[first + 1..].iter().map(|it| it.from_ms).chain([now_ms]);
    let served = outages[first..].iter().zip(next_starts).filter_map(|(it, next_ms)| next_ms.checked_sub(it.to_ms?));
    (served.sum::<u64>() < PROBATION_MS).then_some(outages[first])
}

impl Outages {
    pub fn start(node: &RaftNode) -> Arc<Self> {
        let file = node.storage().directory.log_root().join("outages.json");
        let record: Record =
            node.host().files.read(&file).ok().and_then(|it| serde_json::from_slice(&it).ok()).unwrap_or_default();
        let served_ms = record.served_ms;
        // Saved at once, because the state's time may move on although the node does not serve.
        let this = Arc::new(Self { node: node.clone(), file, record: Record { is_unsaved: true, ..record }.into() });
        this.begin(&mut this.record.lock().outages, served_ms);
        node.health().task("service period", Phase::Jobs).repeat(&this, Self::note_service);
        node.health().job("outage record").repeat(&this, Self::save);
        this
    }

    /// An empty node has no outage, because it knows nothing of the cluster's past.
    fn begin(&self, outages: &mut Vec<Outage>, served_ms: u64) {
        if let Some(view) = self.node.storage().state.read().ok().filter(|it| it.meta().time_ms > 0)
            && let Some(last_ms) = outages.last().map_or(Some(0), |it| it.to_ms)
        {
            let from_ms = view.meta().time_ms.max(served_ms).max(last_ms);
            outages.drain(..outages.len().saturating_sub(OUTAGES_MAX));
            outages.push(Outage { from_ms, to_ms: None, revision: view.meta().revision });
        }
    }

    async fn note_service(self: Arc<Self>) -> Round {
        let (is_serving, now_ms, record) =
            (self.node.is_serving(), self.node.host().clock.wall_ms(), &mut *self.record.lock());
        if let Some((_, until)) = record.served.take_if(|(_, until)| until.elapsed() >= OUTAGE_MIN) {
            self.begin(&mut record.outages, now_ms.saturating_sub(until.elapsed().as_millis() as u64));
        }
        if is_serving {
            record.served = Some((record.served.map_or_else(Instant::now, |it| it.0), Instant::now()));
            if let Some(last) = record.outages.last_mut().filter(|it| it.to_ms.is_none()) {
                (last.to_ms, record.is_unsaved) = (Some(now_ms), true);
            }
            if now_ms.abs_diff(record.served_ms) >= OUTAGE_MIN.as_millis() as u64 {
                (record.served_ms, record.is_unsaved) = (now_ms, true);
            }
        }
        Some(INTERVAL)
    }

    /// Apart from [`Self::note_service`], because the disk may stall.
    async fn save(self: Arc<Self>) -> Round {
        if std::mem::take(&mut self.record.lock().is_unsaved) {
            let bytes = serde_json::to_vec(&*self.record.lock()).expect("it has only numbers");
            let (files, file) = (self.node.host().files.clone(), self.file.clone());
            if let Err(error) = self.node.host().run(Lane::Snapshot, move || replace_file(&*files, &file, &bytes)).await
            {
                tracing::warn!(%error, "failed to record the period of service");
            }
        }
        Some(INTERVAL)
    }

    /// The length of the current period of service.
    pub fn served_for(&self) -> Option<Duration> {
        self.record.lock().served.map(|(since, _)| since.elapsed())
    }

    /// When this node first served at or after `at_ms`; `None` if it has not.
    pub fn served_from(&self, at_ms: u64) -> Option<u64> {
        let outages = &self.record.lock().outages;
        outages.iter().rfind(|it| it.from_ms <= at_ms).map_or(Some(at_ms), |it| Some(it.to_ms?.max(at_ms)))
    }

    /// `None` unless this node was out of service at `at_ms` and has served little since. Otherwise, whether its feed
    /// has changes from after that time.
    pub fn was_out_at(&self, at_ms: u64) -> Option<bool> {
        let outage = outage_at(&self.record.lock().outages, at_ms, self.node.host().clock.wall_ms())?;
        let has_changes = || {
            let view = self.node.storage().state.read()?;
            let mut feed = FeedEntries::after(&view, outage.revision)?;
            while let Some((_, entry)) = feed.next_entry()? {
                if entry.at_ms > at_ms {
                    return Ok(true);
                }
            }
            anyhow::Ok(false)
        };
        Some(has_changes().unwrap_or(true))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_time_in_service_ends_the_probation() {
        let json = r#"[{"from_ms":10,"to_ms":50,"revision":1},{"from_ms":60,"to_ms":9000000,"revision":2}]"#;
        let outages: Vec<Outage> = serde_json::from_str(json).unwrap();
        assert_eq!([5, 20, 55].map(|at_ms| outage_at(&outages, at_ms, 9_000_100)), [None, Some(outages[0]), None]);
        assert_eq!(outage_at(&outages, 20, 9_000_000 + PROBATION_MS), None);
    }
}

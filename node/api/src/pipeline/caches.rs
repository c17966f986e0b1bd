//! In-memory caches shared between requests. All are derived from the state and can be dropped at any time.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use alert_core::{
    alert::{AlertId, Label, LabelId, RuleSet, Sight, Viewer},
    search::{
        LabelSource, Normaliser,
        sieve::{Sieve, SingleIndex},
    },
    state::{FLOOR_LEVEL, Meta, Origin, RuleCache, View, ViewError, read_command_level, read_label, read_version},
};
use parking_lot::{Mutex, RwLock};

use super::{
    sights::{Sights, When},
    viewers::Viewers,
};
use crate::errors::{ApiError, ApiResult, ErrorCode};

const CHANGED_ALERTS_MAX: usize = 1024;
const SIEVES_BYTES_MAX: usize = 256 << 20;
/// A sieve that no call has asked for in this time makes room for a new one.
const SIEVE_IDLE_MS: u64 = 60_000;

/// Rules by the revision at which they last changed; labels by number.
#[derive(Default)]
pub struct Caches {
    rules: Mutex<RuleCache>,
    /// A label's number is given once and never changes, so what was read once stays true until the store is restored
    /// from a backup: hence the epoch.
    labels: RwLock<(u64, BTreeMap<LabelId, Arc<Label>>)>,
    origins: Mutex<Origins>,
    pub viewers: Viewers,
    /// The versions that the latest revisions made, by epoch, revision and normaliser. Every list under watch needs each.
    changed: Mutex<BTreeMap<(u64, u64, u32), Arc<SingleIndex>>>,
    /// By the hash of a list and of its basis. A caller that polls would otherwise pay for one in each call.
    sieves: Mutex<BTreeMap<[u8; 32], KeptSieve>>,
}

struct KeptSieve {
    sieve: Arc<Sieve>,
    bytes: usize,
    used_ms: u64,
}

/// The origins of the first `labels` labels of an epoch.
#[derive(Default)]
struct Origins {
    epoch: u64,
    labels: LabelId,
    origins: Arc<BTreeSet<Origin>>,
}

impl Caches {
    /// The rules in force in `view`. Every call about alerts needs them, so none is served below the floor.
    pub fn rules(&self, view: &dyn View, meta: &Meta) -> ApiResult<Arc<RuleSet>> {
        let rules = self.rules.lock().get(view, meta)?.ok_or_else(ApiError::not_founded)?;
        if read_command_level(view)? < FLOOR_LEVEL {
            let message = format!("the leader has not yet enabled feature version {FLOOR_LEVEL}; retry shortly");
            return Err(ApiError::new(ErrorCode::NodeNotReady, message));
        }
        Ok(rules)
    }

    /// Every origin that an alert has ever had in `view`, and perhaps some of a newer state.
    pub fn origins(&self, epoch: u64, view: &dyn View, meta: &Meta) -> ApiResult<Arc<BTreeSet<Origin>>> {
        let mut known = self.origins.lock();
        if known.epoch != epoch {
            *known = Origins { epoch, ..Origins::default() };
        }
        for id in known.labels..meta.next_label {
            let origin = Origin::from(&*read_label(view, id)?);
            if !known.origins.contains(&origin) {
                Arc::make_mut(&mut known.origins).insert(origin);
            }
            known.labels = id + 1;
        }
        Ok(Arc::clone(&known.origins))
    }

    /// The index of the version that `revision` made; `None` if that version has been erased since.
    pub(crate) fn changed_alert(
        &self,
        (epoch, revision): (u64, u64),
        normaliser: Normaliser,
        view: &dyn View,
        (id, version): (AlertId, u64),
    ) -> Result<Option<Arc<SingleIndex>>, ViewError> {
        let key = (epoch, revision, normaliser.version());
        if let Some(index) = self.changed.lock().get(&key) {
            return Ok(Some(index.clone()));
        }
        let Some(stored) = read_version(view, id, version)? else { return Ok(None) };
        let (index, mut changed) = (Arc::new(SingleIndex::new(id, &stored, normaliser)?), self.changed.lock());
        if changed.len() >= CHANGED_ALERTS_MAX {
            changed.pop_first();
        }
        changed.insert(key, index.clone());
        Ok(Some(index))
    }

    /// A full cache takes no further sieve, because polls in turn would each evict the next one needed.
    pub(crate) fn sieve(&self, key: [u8; 32], now_ms: u64, build: impl FnOnce() -> Sieve) -> Arc<Sieve> {
        if let Some(kept) = self.sieves.lock().get_mut(&key) {
            kept.used_ms = now_ms;
            return kept.sieve.clone();
        }
        let sieve = Arc::new(build());
        let (bytes, mut sieves) = (sieve.bytes(), self.sieves.lock());
        sieves.retain(|_, it| now_ms.abs_diff(it.used_ms) < SIEVE_IDLE_MS);
        if bytes + sieves.values().map(|it| it.bytes).sum::<usize>() <= SIEVES_BYTES_MAX {
            sieves.insert(key, KeptSieve { sieve: sieve.clone(), bytes, used_ms: now_ms });
        }
        sieve
    }

    /// Labels as `view` knows them.
    pub fn labels<'a>(&'a self, epoch: u64, view: &'a dyn View, sights: &'a Sights) -> Labels<'a> {
        Labels { cache: self, epoch, view, sights }
    }
}

/// Labels of one view, through the cache.
pub struct Labels<'a> {
    cache: &'a Caches,
    epoch: u64,
    view: &'a dyn View,
    sights: &'a Sights,
}

impl Labels<'_> {
    /// The sorted numbers of the labels of `meta`'s state that pass `test`.
    pub fn select(&self, meta: &Meta, test: impl Fn(&Label) -> bool) -> Result<Vec<LabelId>, ViewError> {
        (0..meta.next_label).filter_map(|id| self.get(id).map(|label| test(&label).then_some(id)).transpose()).collect()
    }

    /// One label.
    pub fn get(&self, id: LabelId) -> Result<Arc<Label>, ViewError> {
        {
            let labels = self.cache.labels.read();
            if labels.0 == self.epoch
                && let Some(label) = labels.1.get(&id)
            {
                return Ok(Arc::clone(label));
            }
        }
        let label = read_label(self.view, id)?;
        let mut labels = self.cache.labels.write();
        if labels.0 != self.epoch {
            *labels = (self.epoch, BTreeMap::new());
        }
        labels.1.insert(id, Arc::clone(&label));
        Ok(label)
    }
}

impl LabelSource for Labels<'_> {
    fn label(&self, id: LabelId) -> Result<Arc<Label>, ViewError> {
        self.get(id)
    }

    fn sight(&self, viewer: &Viewer, id: LabelId) -> Result<Sight, ViewError> {
        self.sights.get(viewer, (id, When::Now), || Ok(viewer.sight(&*self.get(id)?)))
    }

    fn sight_once_started(&self, viewer: &Viewer, id: LabelId) -> Result<Sight, ViewError> {
        self.sights.get(viewer, (id, When::OnceStarted), || Ok(viewer.sight_once_started(&*self.get(id)?)))
    }
}

//! Gathers each caller's unary and HTTP searches that arrive together, so that they form a group like those of a frame.

use std::{collections::BTreeMap, mem, sync::Arc};

use alert_runtime::{backend::ForwardedCaller, limits::GROUP_SEARCHES_MAX, seam::requeue};
use parking_lot::Mutex;
use tokio::sync::oneshot;

use super::group::{AcceptedSearch, Outcome};
use crate::admission::CallerKey;

type Search = AcceptedSearch<oneshot::Sender<Outcome>>;

/// A group that has not started yet.
pub(crate) struct Open {
    key: CallerKey,
    pub peer: ForwardedCaller,
    searches: Mutex<Vec<Search>>,
}

/// Each caller's newest open group.
#[derive(Default)]
pub(crate) struct Gathering(Mutex<BTreeMap<CallerKey, Arc<Open>>>);

impl Gathering {
    /// Returns the group if it is a new one, which the caller must [close](Self::close).
    pub fn join(&self, peer: ForwardedCaller, search: Search) -> Option<Arc<Open>> {
        let (key, mut groups) = (CallerKey::from(&peer.caller), self.0.lock());
        if let Some(group) = groups.get(&key).filter(|group| group.peer == peer)
            && let mut searches = group.searches.lock()
            && searches.len() < GROUP_SEARCHES_MAX
        {
            searches.push(search);
            return None;
        }
        let group = Arc::new(Open { key, peer, searches: Mutex::new(vec![search]) });
        groups.insert(key, group.clone());
        Some(group)
    }

    /// Returns the group's searches. No timer is involved: it waits only for the tasks that are runnable now.
    pub async fn close(&self, group: &Arc<Open>) -> Vec<Search> {
        requeue().await;
        let mut groups = self.0.lock();
        if groups.get(&group.key).is_some_and(|newest| Arc::ptr_eq(newest, group)) {
            groups.remove(&group.key);
        }
        mem::take(&mut *group.searches.lock())
    }
}

//! The one list of named checks, for `/readyz`, the status, the console and the metrics.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex},
};

use alert_core::pb::Check;
use tokio::sync::watch;

/// The checks of this node. Cheap to clone; all clones are one.
///
/// A node is *live* while nothing has broken that only a restart or an operator can mend, and *ready* when it can
/// answer callers as well.
#[derive(Debug, Clone, Default)]
pub struct Health {
    inner: Arc<Mutex<Inner>>,
    is_ready: watch::Sender<bool>,
}

#[derive(Debug, Default)]
struct Inner {
    live: BTreeMap<&'static str, Check>,
    ready: BTreeMap<&'static str, Check>,
    advisory: BTreeMap<&'static str, Check>,
    /// The latest checks of consensus. They do not affect readiness.
    cluster: Vec<Check>,
}

impl Health {
    /// Sets a check of liveness.
    pub fn set_live(&self, name: &'static str, ok: bool, detail: impl Into<String>) {
        self.change(|inner| drop(inner.live.insert(name, Check { name: name.into(), ok, detail: detail.into() })));
    }

    /// Sets a check of readiness.
    pub fn set_ready(&self, name: &'static str, ok: bool, detail: impl Into<String>) {
        self.change(|inner| drop(inner.ready.insert(name, Check { name: name.into(), ok, detail: detail.into() })));
    }

    /// Sets a check that is listed with those of readiness, but does not affect it.
    pub fn set_advisory(&self, name: &'static str, ok: bool, detail: impl Into<String>) {
        self.lock().advisory.insert(name, Check { name: name.into(), ok, detail: detail.into() });
    }

    /// Sets an advisory check that passes, but names a risk.
    pub fn warn(&self, name: &'static str, risk: &str) {
        self.lock().advisory.insert(name, Check::warn(name, risk));
    }

    /// Removes an advisory check.
    pub fn clear(&self, name: &str) {
        self.lock().advisory.remove(name);
    }

    /// Replaces the checks of consensus.
    pub fn set_cluster(&self, checks: Vec<Check>) {
        self.lock().cluster = checks;
    }

    /// All checks of liveness hold, and which they are.
    pub fn live(&self) -> (bool, Vec<Check>) {
        let checks = Vec::from_iter(self.lock().live.values().cloned());
        (checks.iter().all(|check| check.ok), checks)
    }

    /// Live, and all checks of readiness hold. Not ready before the first check is set.
    pub fn ready(&self) -> (bool, Vec<Check>) {
        let inner = self.lock();
        (*self.is_ready.borrow(), inner.merged(inner.cluster.clone()))
    }

    /// The list, with newer checks of consensus.
    pub fn checks_with(&self, cluster: Vec<Check>) -> Vec<Check> {
        self.lock().merged(cluster)
    }

    /// True unless a check of readiness with another name fails.
    pub fn is_ready_apart_from(&self, names: &[&str]) -> bool {
        self.lock().ready.iter().all(|(name, check)| check.ok || names.contains(name))
    }

    /// The verdict of [`Health::ready`], as it changes.
    pub fn watch_ready(&self) -> watch::Receiver<bool> {
        self.is_ready.subscribe()
    }

    fn change(&self, change: impl FnOnce(&mut Inner)) {
        let mut inner = self.lock();
        change(&mut inner);
        let now = !inner.ready.is_empty() && inner.live.values().chain(inner.ready.values()).all(|check| check.ok);
        self.is_ready.send_if_modified(|before| std::mem::replace(before, now) != now);
    }

    fn lock(&self) -> std::sync::MutexGuard<'_, Inner> {
        self.inner.lock().expect("nothing panics while it holds the checks")
    }
}

impl Inner {
    /// Two checks of one name become one, which has the details of each that fails.
    fn merged(&self, mut checks: Vec<Check>) -> Vec<Check> {
        for own in [&self.live, &self.ready, &self.advisory].into_iter().flat_map(BTreeMap::values) {
            match checks.iter_mut().find(|check| check.name == own.name) {
                Some(same) if same.ok || same.detail.is_empty() && !own.ok => *same = own.clone(),
                Some(same) if !own.ok && same.detail != own.detail => {
                    same.detail = format!("{}; {}", own.detail, same.detail)
                }
                Some(_) => {}
                None => checks.push(own.clone()),
            }
        }
        checks
    }
}

/// One line for each check.
pub fn lines(checks: &[Check]) -> String {
    let line = |check: &Check| match check.warning() {
        Some(risk) => format!("[WARNING] {}: {risk}\n", check.name),
        None => format!("[{}] {}: {}\n", if check.ok { "ok" } else { "FAILED" }, check.name, check.detail),
    };
    checks.iter().map(line).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_is_not_ready_before_its_checks_say_so() {
        let health = Health::default();
        assert!(health.live().0);
        assert!(!health.ready().0);
        health.set_ready("quorum", true, "confirmed");
        assert!(health.ready().0);
        health.set_live("log", false, "fsync failed");
        assert!(!health.ready().0);
        assert_eq!(health.ready().1.len(), 2);
    }
}

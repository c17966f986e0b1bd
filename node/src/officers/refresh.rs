//! Keeps the providers' keys current. During an outage, they come from this node's disk or from another member.

use std::{sync::Arc, time::Duration};

use tokio::{
    sync::Mutex,
    time::{Instant, timeout},
};

use super::{
    Policy,
    provider::{Fetch, Provider},
    stored::{self, KeySet, KeySets},
    token::Keys,
};
use crate::{
    health::{Condition, Round},
    raft::RaftNode,
};

/// A key that its provider has withdrawn is accepted for this long.
const INTERVAL: Duration = Duration::from_secs(60);
const RETRY_INTERVAL: Duration = Duration::from_secs(5);
/// Bounds the requests that tokens with unknown keys cause.
const PAUSE_MIN: Duration = Duration::from_millis(500);

struct Refresher {
    policy: Arc<Policy>,
    node: RaftNode,
    /// The sets in force, and whether they are on disk.
    sets: Mutex<(KeySets, bool)>,
}

impl Policy {
    /// Loads the stored keys, and starts a job for each provider.
    pub async fn start(self: &Arc<Self>, node: &RaftNode) {
        let sets: KeySets = serde_json::from_slice(&stored::read(node).await).unwrap_or_default();
        let refresher =
            Arc::new(Refresher { policy: self.clone(), node: node.clone(), sets: Mutex::new((sets.clone(), true)) });
        for provider in self.providers.values().cloned() {
            if let Some(set) = sets.get(&provider.settings.issuer) {
                provider.keys.store(Keys::of(&set.jwks).into());
            }
            provider.wanted.notify_one();
            let job = node.health().job("sign-in keys").overdue_after(5 * INTERVAL);
            job.repeat(&refresher, move |it: Arc<Refresher>| it.round(provider.clone()));
        }
        refresher.report();
    }
}

impl Refresher {
    async fn round(self: Arc<Self>, provider: Arc<Provider>) -> Round {
        let has_failed = provider.fetched.borrow().iter().any(|it| it.error.is_some());
        let _ = timeout(if has_failed { RETRY_INTERVAL } else { INTERVAL }, provider.wanted.notified()).await;
        let began = Instant::now();
        let error = self.update(&provider).await.err().map(|error| format!("{error:#}"));
        provider.fetched.send_replace(Some(Fetch { began, error }));
        self.report();
        Some(PAUSE_MIN)
    }

    async fn update(&self, provider: &Provider) -> anyhow::Result<()> {
        let issuer = &provider.settings.issuer;
        let (found, result) = match provider.fetch().await {
            Ok(jwks) => (Some(KeySet { seen_ms: self.node.host().clock.wall_ms(), jwks }), Ok(())),
            Err(error) => (stored::of_members(&self.node, issuer).await, Err(error)),
        };
        let (sets, is_stored) = &mut *self.sets.lock().await;
        let old = sets.get(issuer);
        if let Some(set) = found.filter(|new| result.is_ok() || old.is_none_or(|old| old.seen_ms < new.seen_ms)) {
            if old.is_none_or(|old| old.jwks != set.jwks) {
                provider.keys.store(Keys::of(&set.jwks).into());
                *is_stored = false;
            }
            sets.insert(issuer.clone(), set);
        }
        if !*is_stored {
            stored::write(&self.node, sets).await?;
            *is_stored = true;
        }
        result
    }

    fn report(&self) {
        let (mut old, mut missing) = (Vec::new(), Vec::new());
        for (name, provider) in &self.policy.providers {
            let error = provider.fetched.borrow().as_ref().and_then(|it| it.error.clone());
            if provider.keys.load().is_empty() {
                let why = error.unwrap_or("it has not sent a usable key".into());
                missing.push(format!("no token of the provider '{name}' can be verified: {why}"));
            } else {
                old.extend(error.map(|error| format!("failed to refresh the keys of the provider '{name}': {error}")));
            }
        }
        for (condition, problems) in [(Condition::ProviderKeysOld, old), (Condition::ProviderKeysMissing, missing)] {
            self.node.health().set(condition, (!problems.is_empty()).then(|| problems.join("; ")));
        }
    }
}

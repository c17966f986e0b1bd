//! Keeps the providers' keys current. During an outage, they come from this node's disk or from another member.

use std::{sync::Arc, time::Duration};

use alert_raft::RaftNode;
use alert_runtime::health::{Condition, Round};
use tokio::{
    sync::Mutex,
    task::JoinHandle,
    time::{Instant, timeout},
};

use super::{
    Policy,
    provider::{Fetch, Provider},
    stored::{self, KeySet, KeySets},
    token::Keys,
};

/// A key that its provider has withdrawn is accepted for this long.
const INTERVAL: Duration = Duration::from_secs(60);
const RETRY_INTERVAL: Duration = Duration::from_secs(5);
/// Bounds the requests that tokens with unknown keys cause.
const PAUSE_MIN: Duration = Duration::from_millis(500);

/// A provider of a policy in force.
struct Watched {
    name: String,
    provider: Arc<Provider>,
    job: JoinHandle<()>,
}

#[derive(Default)]
struct InForce {
    providers: Vec<Watched>,
    /// Why the stored policy is unusable.
    problem: Option<String>,
}

pub(super) struct Refresher {
    node: RaftNode,
    /// The providers in the node's file. Only they supply the keys of their issuers.
    of_file: Vec<Arc<Provider>>,
    in_force: parking_lot::Mutex<InForce>,
    /// The sets in force, and whether they are on disk.
    sets: Mutex<(KeySets, bool)>,
}

impl Refresher {
    /// Loads the stored keys.
    pub async fn new(node: &RaftNode, of_file: Option<&Policy>) -> Arc<Self> {
        let sets: KeySets = serde_json::from_slice(&stored::read(node).await).unwrap_or_default();
        let of_file = of_file.iter().flat_map(|it| it.providers.values().cloned()).collect();
        Arc::new(Self { node: node.clone(), of_file, in_force: Default::default(), sets: Mutex::new((sets, true)) })
    }

    /// Runs a job for each provider of `policies`, and ends the others.
    pub async fn keep_current(self: &Arc<Self>, policies: Vec<&Policy>, problem: Option<String>) {
        // With this lock, no job is ended while it writes the file.
        let sets = self.sets.lock().await;
        let mut earlier = std::mem::take(&mut self.in_force.lock().providers);
        let watch = |(name, provider): (&String, &Arc<Provider>)| {
            if let Some(at) = earlier.iter().position(|it| Arc::ptr_eq(&it.provider, provider)) {
                return earlier.swap_remove(at);
            }
            if let Some(set) = sets.0.get(&provider.settings.issuer) {
                provider.keys.store(Keys::of(&set.jwks).into());
            }
            provider.wanted.notify_one();
            let (job, own) = (self.node.health().job("sign-in keys").overdue_after(5 * INTERVAL), provider.clone());
            let job = job.repeat(self, move |it: Arc<Self>| it.round(own.clone()));
            Watched { name: name.clone(), provider: provider.clone(), job }
        };
        let providers = policies.into_iter().flat_map(|it| &it.providers).map(watch).collect();
        earlier.iter().for_each(|it| it.job.abort());
        *self.in_force.lock() = InForce { providers, problem };
        self.report();
    }

    async fn round(self: Arc<Self>, provider: Arc<Provider>) -> Round {
        let has_failed = provider.fetched.borrow().iter().any(|it| it.error.is_some());
        let _ = timeout(if has_failed { RETRY_INTERVAL } else { INTERVAL }, provider.wanted.notified()).await;
        let began = Instant::now();
        let error = self.update(&provider).await.err().map(|error| format!("{error:#}"));
        provider.fetched.send_replace(Some(Fetch { began, error }));
        self.report();
        Some(PAUSE_MIN)
    }

    async fn update(&self, provider: &Arc<Provider>) -> anyhow::Result<()> {
        let issuer = &provider.settings.issuer;
        let is_of_file = self.of_file.iter().any(|it| Arc::ptr_eq(it, provider));
        let source = self.of_file.iter().find(|it| !is_of_file && it.settings.issuer == *issuer).unwrap_or(provider);
        let (found, result) = match source.fetch().await {
            Ok(jwks) => (Some(KeySet { seen_ms: self.node.host().clock.wall_ms(), jwks }), Ok(())),
            Err(error) => (stored::of_members(&self.node, issuer).await, Err(error)),
        };
        let (sets, is_stored) = &mut *self.sets.lock().await;
        let old = sets.get(issuer);
        if let Some(set) = found.filter(|new| result.is_ok() || old.is_none_or(|old| old.seen_ms < new.seen_ms)) {
            if old.is_none_or(|old| old.jwks != set.jwks) {
                // Both policies may have this issuer.
                let in_force = self.in_force.lock();
                let alike = in_force.providers.iter().filter(|it| it.provider.settings.issuer == *issuer);
                alike.for_each(|it| it.provider.keys.store(Keys::of(&set.jwks).into()));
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
        let in_force = self.in_force.lock();
        let (mut old, mut missing) = (Vec::new(), Vec::from_iter(in_force.problem.clone()));
        for Watched { name, provider, .. } in &in_force.providers {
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

//! Keeps the providers' keys current. A copy on disk lets a node restart during a provider's outage.

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};

use serde_json::Value;
use tokio::{
    sync::Mutex,
    time::{Instant, timeout},
};

use super::{
    Policy,
    provider::{Fetch, Provider},
    token::Keys,
};
use crate::{
    health::{Condition, Health, Round},
    seam::{Host, Lane},
    storage::data_directory::{PROVIDER_KEYS, replace_file},
};

/// A key that its provider has withdrawn is accepted for this long.
const INTERVAL: Duration = Duration::from_secs(60);
const RETRY_INTERVAL: Duration = Duration::from_secs(5);
/// Bounds the requests that tokens with unknown keys cause.
const PAUSE_MIN: Duration = Duration::from_millis(500);

struct Refresher {
    policy: Arc<Policy>,
    host: Host,
    health: Health,
    file: PathBuf,
    /// The JWK sets in that file, by issuer.
    stored: Mutex<BTreeMap<String, Value>>,
}

impl Policy {
    /// Loads the keys that are stored in `directory`, and starts a job for each provider.
    pub async fn start(self: &Arc<Self>, host: &Host, health: &Health, directory: &Path) {
        let (files, file) = (host.files.clone(), directory.join(PROVIDER_KEYS));
        let (bytes, file) = host.run(Lane::Read, move || (files.read(&file).unwrap_or_default(), file)).await;
        let stored = Mutex::new(serde_json::from_slice(&bytes).unwrap_or_default());
        let refresher =
            Arc::new(Refresher { policy: self.clone(), host: host.clone(), health: health.clone(), file, stored });
        for provider in self.providers.values().cloned() {
            if let Some(set) = refresher.stored.lock().await.get(&provider.settings.issuer) {
                provider.keys.store(Keys::of(set).into());
            }
            provider.wanted.notify_one();
            let job = health.job("sign-in keys").overdue_after(5 * INTERVAL);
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
        let set = provider.fetch().await?;
        provider.keys.store(Keys::of(&set).into());
        let mut stored = self.stored.lock().await;
        let mut next = stored.clone();
        next.insert(provider.settings.issuer.clone(), set);
        if next != *stored {
            let (files, file, bytes) = (self.host.files.clone(), self.file.clone(), serde_json::to_vec(&next)?);
            self.host.run(Lane::Read, move || replace_file(&*files, &file, &bytes)).await?;
            *stored = next;
        }
        Ok(())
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
            self.health.set(condition, (!problems.is_empty()).then(|| problems.join("; ")));
        }
    }
}
